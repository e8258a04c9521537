#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Edits whose outcome depends on something outside the edited object: other objects, the operator's flags, the database or a StorageClass.

The expectations are model-labelled from the source of the FoundationDB operator 2.33, and of TiDB Operator v1.6.6 and v2.0.0."""
import copy
import json
import pathlib
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import findings
import harness
from fdb_procedures_test import BASE, IN_REGIONS, RENAMED, regions
from fdb_sites import database_files, manifest, merged, operator_deployment, run
from laws.clusters import Shape
from laws.trials import build
from survival_test import Clusters

KNOB = "--set=processes.general.customParameters.cache_memory=3GiB"


def codes(plan, *sections):
    return {one["code"] for section in sections for one in plan.get(section, [])}


class FoundationDb(unittest.TestCase):
    def files(self, sites):
        return database_files(harness.program("hfdb"), sites)

    def alone(self, sites):
        return {option: value for option, value in self.files(sites).items() if not option.startswith("peer")}

    def plan(self, files, *words):
        output = run(harness.program("hfdb"), files, "plan", "--json", *words).stdout
        findings.note(output)
        return json.loads(output)

    def with_operator(self, files, **settings):
        files["kube"]["items"][-1] = operator_deployment(**settings)
        return files

    def test_a_shared_field_needs_all_objects(self):
        failover = f"databaseConfiguration.regions={json.dumps(regions(0, 1))}"
        files = self.files(IN_REGIONS)
        self.assertEqual(self.plan(files, "--set", failover, "--peer-set", failover)["verdict"], "safe")
        blocked = self.plan(files, "--set", failover)
        self.assertIn("--peer-set", blocked["blocked"][0]["remedies"][0]["text"])

        del files["peer-3"]
        for plan in self.plan(files, "--set", failover, "--peer-set", failover), self.plan(self.alone(IN_REGIONS), "--set", failover):
            self.assertEqual(plan["verdict"], "unchecked")
            self.assertIn("peers-agree", codes(plan, "assumptions"))

    def test_a_local_field_or_a_single_object_needs_no_peer(self):
        self.assertEqual(self.plan(self.alone(IN_REGIONS), KNOB)["verdict"], "safe")
        self.assertEqual(self.plan(self.files({"bank": BASE}), "--set=databaseConfiguration.resolvers=2")["verdict"], "safe")

    def with_pod_spec(self, **fields):
        return self.files({"bank": merged(BASE, {"processes": {"general": {"podTemplate": {"spec": {"containers": [], **fields}}}}})})

    def test_a_second_change_hides_no_item_that_has_only_a_name(self):
        files, pod = self.with_pod_spec(imagePullSecrets=[{"name": "registry"}]), "processes.general.podTemplate.spec"
        for others in ([], [f"--set={pod}.terminationGracePeriodSeconds=60"]):
            plan = self.plan(files, f"--set={pod}.imagePullSecrets=null", *others)
            self.assertEqual(plan["verdict"], "unchecked")
            self.assertIn(f"spec.{pod}.imagePullSecrets[registry].name", [one["path"] for one in plan["differences"]])

    def test_the_template_of_a_class_drops_the_service_account(self):
        files, pod = self.with_pod_spec(serviceAccountName="monitor"), "--set=processes.storage.podTemplate.spec"
        edit = [f"{pod}.containers=[]", f"{pod}.terminationGracePeriodSeconds=60"]
        plan = self.plan(files, *edit)
        self.assertLessEqual({"pod-permissions", "own-template"}, codes(plan, "warnings", "notes"))
        self.assertEqual(self.plan(files, *edit, f"{pod}.serviceAccountName=monitor")["verdict"], "safe")

    def test_objects_disagree_without_a_fight(self):
        plan = self.plan(self.files(IN_REGIONS), "--set=lockOptions.disableLocks=true")
        self.assertEqual(plan["verdict"], "caution")
        self.assertIn("objects-disagree", codes(plan, "warnings"))

    def test_the_prefix_of_another_object(self):
        for files in self.files(IN_REGIONS), self.alone(IN_REGIONS):
            self.assertIn("prefix-taken", codes(self.plan(files, "--set=processGroupIDPrefix=dc2"), "warnings"))
            self.assertNotIn("prefix-taken", codes(self.plan(files, "--set=processGroupIDPrefix=dc9"), "warnings"))

    def test_a_new_peer_must_join_the_database(self):
        files = self.files({"bank": RENAMED["bank"]})
        seed = RENAMED["vault"]["seedConnectionString"]
        for text, errors in (seed, set()), (None, {"F016"}), ("other:id@10.9.9.9:4501", {"F016"}):
            peer = manifest("vault", merged(RENAMED["vault"], {"seedConnectionString": text}))
            self.assertEqual(codes(self.plan(files | {"peer": peer}), "errors"), errors)

    def test_a_new_region_without_a_seed(self):
        for seed, is_open in (None, True), (IN_REGIONS["dc2"]["seedConnectionString"], False):
            plan = self.plan({"desired": manifest("dc2", merged(IN_REGIONS["dc2"], {"seedConnectionString": seed}))})
            self.assertEqual("first-object" in codes(plan, "assumptions"), is_open)

        status = self.files({"dc1": IN_REGIONS["dc1"]})["status"]
        unseeded = manifest("dc2", merged(IN_REGIONS["dc2"], {"seedConnectionString": None}))
        self.assertIn("seed-missing", codes(self.plan({"current": unseeded, "status": status}), "warnings"))

    def test_an_operator_that_cannot_work_hides_nothing(self):
        files = self.with_operator(self.files({"bank": BASE}), libraries=["7.3.63"])
        self.assertEqual(codes(self.plan(files, "--set=version=7.1.67"), "blocked"), {"operator-binaries", "downgrade"})

        files["kube"]["items"][-1]["spec"]["replicas"] = 0
        plan = self.plan(files, "--set=processGroupsToRemoveWithoutExclusion=[storage-1,storage-2,storage-3]")
        self.assertIn("operator-stopped", codes(plan, "blocked"))
        self.assertIn("data-loss", codes(plan, "warnings"))

    def test_the_selector_must_match_all_resources(self):
        def sharded(spec):
            files = self.with_operator(self.files({"bank": spec}), args=["--label-selector=shard=one"])
            files["current"]["metadata"]["labels"] = {"shard": "one"}
            return files

        labelled = sharded(BASE | {"labels": {"resourceLabels": {"shard": "one"}}})
        self.assertEqual(self.plan(labelled, KNOB)["verdict"], "safe")
        unlabelled = self.plan(labelled, "--set=labels=null")
        self.assertEqual(unlabelled["verdict"], "unsafe")
        self.assertIn("resourceLabels", unlabelled["headline"])
        for edit in KNOB, "--set=labels.resourceLabels.shard=one":
            self.assertEqual(codes(self.plan(sharded(BASE), edit), "blocked"), {"operator-selector"})

    def test_only_allow_lifts_a_ban(self):
        denied = self.files(IN_REGIONS)
        denied["current"]["spec"]["lockOptions"] = {"denyList": [{"id": "dc1"}]}
        block = self.plan(denied, KNOB, "--set=lockOptions.denyList=null")["blocked"][0]
        self.assertEqual(block["code"], "lock")
        self.assertEqual(self.plan(denied, KNOB, "--set", *block["remedies"][0]["set"])["verdict"], "safe")

        by_another = self.alone(IN_REGIONS)
        by_another["current"]["status"]["locks"] = {"lockDenyList": ["dc1"]}
        self.assertEqual(codes(self.plan(by_another, KNOB), "blocked"), {"lock"})

    def test_a_gradual_migration_needs_the_wiggle(self):
        files = self.files({"bank": BASE})
        edit = "--set=databaseConfiguration.storage_engine=ssd-redwood-1", "--set=databaseConfiguration.storage_migration_type=gradual"
        idle = self.plan(files, *edit)
        self.assertEqual((idle["verdict"], idle["totals"]["bytes"]), ("caution", 0))
        self.assertNotIn("engine-change", codes(idle, "warnings"))
        self.assertGreater(self.plan(files, *edit, "--set=databaseConfiguration.perpetual_storage_wiggle=1")["totals"]["bytes"], 0)


class LogicalFaultDomains(Clusters):
    db = "fdb"

    def packed(self, mode, spares):
        inputs = self.write(hosts=6, spares=spares, cpus=32, replicas=2, data_pods=6, voters=4, servers=3)
        return inputs, ["--set", f"faultDomain.distribution={{enabled: true, desiredFaultDomains: 3, mode: {mode}}}"]

    def test_each_domain_gets_a_node_of_its_own(self):
        for mode in "preferred", "required":
            inputs, edit = self.packed(mode, spares=6)
            pods = [one for one in json.loads((self.state(inputs, *edit) / "kube.json").read_text())["items"] if one["kind"] == "Pod"]
            places = {(pod["metadata"].get("labels", {}).get("foundationdb.org/distribution-key"), pod["spec"]["nodeName"]) for pod in pods}
            places = {(domain, node) for domain, node in places if domain}
            self.assertEqual((len(places), len(dict(places)), len({node for _, node in places})), (9, 9, 9))

    def test_required_domains_need_enough_nodes(self):
        inputs, edit = self.packed("required", spares=0)
        self.assertIn("unschedulable", codes(self.ask(inputs, "plan", *edit), "blocked"))


class TaintedNodes(Clusters):
    db = "tidb"

    def test_the_pods_of_a_tainted_node_must_fit_together(self):
        # Without the spare node, only node-02 has free capacity, and only for one of the two large pods.
        for spares, is_stranded in (0, True), (1, False):
            cluster = build(Shape("tidb", zones=1, hosts=3, spares=spares, cpus=10, data_pods=3))
            cluster.find("Node", "node-00")["spec"]["taints"] = [{"key": "retired", "effect": "NoSchedule"}]
            for words in ["drain", "--node=node-00"], ["roll", "--node=node-00"]:
                plan = self.ask(self.write(cluster), *words)
                self.assertEqual(("W-NO-RETURN" in codes(plan, "warnings"), plan["verdict"] == "unsafe"), (is_stranded, is_stranded), words)


class StorageClasses(Clusters):
    db = "tidb"
    UPGRADE = "--set=version=v8.5.6"

    def cluster(self):
        return build(Shape("tidb", domain="zone", has_host_rule=True, has_zone_rule=True))

    def expect_block(self, cluster, *edit):
        plan = self.ask(self.write(cluster), "plan", *edit)
        self.assertEqual(plan["blocked"][0]["code"], "B-STORAGE-CLASS")
        self.assertTrue(plan["blocked"][0]["remedies"])

    def test_a_store_restarts_only_if_the_class_of_its_pvc_exists(self):
        self.expect(self.ask(self.write(self.cluster()), "plan", self.UPGRADE), "safe")
        for name in "legacy", "":
            cluster = self.cluster()
            cluster.claim_of(cluster.data_pods[1])["spec"]["storageClassName"] = name
            self.expect_block(cluster, self.UPGRADE)
            self.expect(self.ask(self.write(cluster), "plan", "--set=tidb.replicas=3"), "safe")

    def test_the_status_reports_a_class_that_is_gone(self):
        cluster = self.cluster()
        self.assertNotIn("storage-class-missing", codes(self.ask(self.write(cluster), "status"), "findings"))
        cluster.claim_of(cluster.data_pods[1])["spec"]["storageClassName"] = "legacy"
        self.assertIn("storage-class-missing", codes(self.ask(self.write(cluster), "status"), "findings"))

    def test_other_pvcs_of_the_pod_count_too(self):
        cluster = self.cluster()
        share = copy.deepcopy(cluster.claim_of(cluster.data_pods[0]))
        share["metadata"] = {"name": "backups", "namespace": cluster.namespace}
        share["spec"] = share["spec"] | {"storageClassName": "", "volumeName": "share"}
        cluster.objects.append(share)
        cluster.resource["spec"]["tikv"]["additionalVolumes"] = [{"name": "backups", "persistentVolumeClaim": {"claimName": "backups"}}]
        self.expect_block(cluster, self.UPGRADE)

    def test_a_missing_class_in_the_spec_stops_later_components(self):
        cluster = self.cluster()
        cluster.resource["spec"]["tikv"]["storageClassName"] = "legacy"
        self.expect_block(cluster, "--set=tidb.replicas=3")

    def test_volumes_without_their_classes(self):
        cluster = self.cluster()
        cluster.objects.remove(cluster.find("StorageClass", "disks"))
        self.expect(self.ask(self.write(cluster), "plan", self.UPGRADE), "unchecked", "A-CLASSES-EXIST")


def group(kind, replicas=2, **fields):
    template = {"version": "v1.3.2" if kind == "TiProxyGroup" else "v8.5.2", **fields}
    if kind in ("PDGroup", "TiKVGroup"):
        template["volumes"] = [{"name": "data", "mounts": [{"type": "data"}], "storage": "100Gi"}]
    return {"apiVersion": "core.pingcap.com/v1alpha1", "kind": kind, "metadata": {"name": kind.lower(), "namespace": "db"},
            "spec": {"cluster": {"name": "shop"}, "replicas": replicas, "template": {"spec": template}}}


class Groups(Clusters):
    def add(self, new, pd=None, **cluster):
        directory = self.new_directory()
        objects = [{"apiVersion": "core.pingcap.com/v1alpha1", "kind": "Cluster", "metadata": {"name": "shop", "namespace": "db"}, "spec": cluster},
                   group("PDGroup", 3, **(pd or {})), group("TiKVGroup", 3), group("TiDBGroup")]
        added = copy.deepcopy(new)
        added["metadata"]["name"] = "new"
        for name, items in ("current", objects), ("desired", [*objects, added]):
            (directory / name).write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": items}))
        return harness.plan("htidb", "plan", "--current=current", "--desired=desired", cwd=directory)

    def test_tso_needs_the_mode_ms(self):
        self.assertEqual(codes(self.add(group("TSOGroup")), "blocked"), {"B-PD-MODE"})
        self.assertEqual(codes(self.add(group("TSOGroup"), pd={"mode": "ms"}), "blocked"), set())

    def test_the_signing_gate_needs_a_key_pair(self):
        gates = [{"name": "SessionTokenSigning"}]
        plan = self.add(group("TiDBGroup"), featureGates=gates)
        self.assertEqual((plan["verdict"], codes(plan, "warnings") & {"W-NO-SIGNING-KEY"}), ("unsafe", {"W-NO-SIGNING-KEY"}))
        for keys in {"tlsCluster": {"enabled": True}}, {"security": {"sessionTokenSigningCertKeyPair": {"name": "keys"}}}:
            self.assertNotIn("W-NO-SIGNING-KEY", codes(self.add(group("TiDBGroup"), featureGates=gates, **keys), "warnings"))

    def test_tiproxy_needs_the_gate_even_with_tls(self):
        for gates, is_warned in ([], True), ([{"name": "SessionTokenSigning"}], False):
            plan = self.add(group("TiProxyGroup"), featureGates=gates, tlsCluster={"enabled": True})
            self.assertEqual("session-token-keys" in [one.get("rule") for one in plan["warnings"]], is_warned)


if __name__ == "__main__":
    harness.main()
