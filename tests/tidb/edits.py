#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""htidb on edits as users make them: live objects, manifests, --set, heterogeneous clusters, groups and pd-ctl output."""
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import tomllib
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
import yaml
from manifests import LOADER, Htidb, codes, edited, group, groups, part, run_tests, subjects, tidb_cluster


class Case(unittest.TestCase):
    def setUp(self):
        self.htidb = Htidb()

    def plan(self, *assignments, words=(), **files):
        files.setdefault("current", tidb_cluster())
        return self.htidb.plan(*(f"--set={one}" for one in assignments), *words, **files)

    def revisions(self, current, desired):
        """A directory of the plugin, in which an omitted object counts as deleted."""
        saved = pathlib.Path(tempfile.mkdtemp(dir=self.htidb.directory))
        (saved / "current.json").write_text("".join(map(json.dumps, current)))
        (saved / "main").write_text("".join(map(json.dumps, desired)))
        harness.as_saved_input(saved, saved / "main")
        return saved

    def assert_error(self, text, *words, **files):
        done = self.htidb.run("plan", *words, **files)
        self.assertEqual(done.returncode, 1, done.stdout)
        self.assertIn(text, done.stderr)


class NoChangeIsHidden(Case):
    def test_a_new_unknown_field_is_a_change(self):
        files = {"current": tidb_cluster(), "desired": tidb_cluster(newFeature=True)}
        plan = self.plan(**files)
        self.assertEqual(plan["result"], "changes")
        self.assertRegex(plan["headline"], r"adds spec\.newFeature, which the CRD does not have")
        done = self.htidb.run("plan", "--quiet-if-nothing", "--detailed-exit-code", **files)
        self.assertEqual(done.returncode, 3)
        self.assertIn("spec.newFeature", done.stdout.splitlines()[0])
        self.assertIn("spec.newFeature", self.htidb.run("plan", "--format=brief", **files).stderr)

    def test_an_unknown_field_that_stays_is_no_change(self):
        self.assertEqual(self.plan(current=tidb_cluster(newFeature=True), desired=tidb_cluster(newFeature=True))["result"], "no_change")

    def test_inherited_fields_restart_the_pods_that_they_reach(self):
        for assignment, pods in [("podSecurityContext.runAsUser=1000", 9), ("spec.imagePullSecrets=[{name: a}]", 9),
                                 ("startScriptVersion=v2", 9), ("helper.image=alpine", 2), ("enableDynamicConfiguration=true", 4),
                                 ("tidb.tlsClient.enabled=true", 5), ("configUpdateStrategy=InPlace", 0)]:
            with self.subTest(assignment):
                self.assertEqual(len(subjects(self.plan(assignment), "restart-pod")), pods)

    def test_an_upgrade_names_tiflash(self):
        tiflash = {"replicas": 1, "storageClaims": [{"resources": {"requests": {"storage": "1Gi"}}}]}
        plan = self.plan("version=v8.5.2", current=tidb_cluster(tiflash=tiflash))
        self.assertTrue("shop-tiflash-0" in subjects(plan, "restart-pod") or "tiflash" in plan["headline"])

    def test_edits_without_steps(self):
        self.assertEqual(self.plan("pvReclaimPolicy=Delete")["result"], "changes")
        self.assertEqual(self.plan("pvReclaimPolicy=Retain")["result"], "no_change")
        self.assertIn("ignores", self.plan("tikv.image=mirror/tikv:v8.5.2")["headline"])

    def test_destructive_edits_are_blocked(self):
        for assignment, code in [("tlsCluster.enabled=true", "U-FIELD-CHANGE"), ("clusterDomain=a.example", "U-FIELD-CHANGE"),
                                 ("tidb.storageVolumes=[{name: log, storageSize: 1Gi, mountPath: /log}]", "U-VOLUME-LIST")]:
            with self.subTest(assignment):
                plan = self.plan(assignment)
                self.assertEqual((plan["result"], plan["steps"], plan["blocked"][0]["code"]), ("blocked", [], code))
                allowed = self.plan(assignment, words=["--allow-unsafe"])
                self.assertIn((code, "danger"), [(one["code"], one["severity"]) for one in allowed["warnings"]])

    def test_a_path_that_names_nothing_is_an_error(self):
        for path, nearest, current in [("tikv.replica", "replicas", tidb_cluster()), ("tlsCluster.enable", "enabled", tidb_cluster()),
                                       ("tiflash.replica", "replicas", tidb_cluster()), ("kv.replica", "replicas", groups()),
                                       ("kv.version", "template.spec.version", groups())]:
            with self.subTest(path):
                self.assert_error(f'"{nearest}"', f"--set={path}=1", current=current)

    def test_edits_of_groups(self):
        for assignment, pods in [("kv.template.metadata.annotations.at=noon", 4), ("kv.spec.template.spec.image=mirror/tikv", 4),
                                 ("kv.template.spec.overlay.pod.metadata.labels.a=b", 0), ("kv.template.spec.preStop.image=x", 4)]:
            with self.subTest(assignment):
                plan = self.plan(assignment, current=groups())
                self.assertEqual((plan["result"], len(subjects(plan, "restart-pod"))), ("changes", pods))
        self.assertIn("W-SUSPEND", codes(self.plan("shop.suspendAction.suspendCompute=true", current=groups())))
        self.assertIn("B-IMMUTABLE", codes(self.plan("shop.tlsCluster.enabled=true", current=groups())))
        self.assertEqual(len(subjects(self.htidb.plan(self.revisions(groups(), groups()[:3])), "scale-in")), 2)


class LiveObjects(Case):
    def live(self):
        live = edited(tidb_cluster(), "spec.tidb.config", '[log]\n  level = "info"\n  [log.file]\n    max-backups = 3\n')
        live["spec"]["pd"] |= {"baseImage": "pingcap/pd", "startTimeout": 30, "initWaitTime": 0, "config": ""}
        return live

    def test_defaults_and_toml_spelling_are_no_change(self):
        for config in ({"log": {"level": "info"}}, "# quiet\n[log]\nlevel = 'info'\n"):
            self.assertEqual(self.plan(current=self.live(), desired=edited(tidb_cluster(), "spec.tidb.config", config))["result"], "no_change")

    def test_one_setting_is_one_change(self):
        plan = self.plan("tidb.config.log.level=warn", current=self.live())
        self.assertEqual(plan["steps"][0]["changes"], [{"path": "spec.tidb.config.log.level", "from": "info", "to": "warn"}])

    def test_invalid_toml_is_reported(self):
        plan = self.plan("tidb.config='level ='", current=self.live())
        self.assertEqual((plan["result"], codes(plan)), ("blocked", {"B-INVALID-SPEC"}))

    def test_apply_keeps_what_was_never_applied(self):
        manifest = tidb_cluster()
        live = edited(manifest, "spec.tikv.nodeSelector", {"disk": "ssd"})
        self.assertEqual(self.plan(current=live, desired=manifest)["result"], "changes")
        live["metadata"]["annotations"] = {"kubectl.kubernetes.io/last-applied-configuration": json.dumps(manifest)}
        self.assertEqual(self.plan(current=live, desired=manifest)["result"], "no_change")

    def test_other_objects_are_skipped(self):
        others = [{"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "a"}},
                  {"apiVersion": "postgresql.cnpg.io/v1", "kind": "Cluster", "metadata": {"name": "b"}, "spec": {}}]
        plan = self.plan(current=[tidb_cluster("other"), tidb_cluster()], desired=[*others, tidb_cluster()])
        self.assertEqual(plan["result"], "no_change")
        self.assert_error("did you mean", current=[tidb_cluster(), edited(part(), "kind", "TiDBCluster")])

    def test_the_namespace(self):
        elsewhere = edited(tidb_cluster(), "metadata.namespace", "test")
        self.assert_error("E014", current=tidb_cluster(), desired=elsewhere)
        self.assertEqual(self.plan(words=["-n", "test"], current=[tidb_cluster(), elsewhere], desired=elsewhere)["cluster"]["namespace"], "test")

    def test_a_foreign_statefulset_is_left_alone(self):
        def statefulset(name, replicas, kind, owner):
            return {"kind": "StatefulSet", "spec": {"replicas": replicas},
                    "metadata": {"name": name, "namespace": "db", "ownerReferences": [{"kind": kind, "name": owner}]}}
        kube = [statefulset("shop-tidb", 2, "TidbCluster", "shop"), statefulset("shop-tidb-dashboard", 1, "TidbDashboard", "shop"),
                statefulset("shop-tikv-hot-tikv", 3, "TidbCluster", "shop-tikv-hot")]
        self.assertEqual(self.plan(kube=kube)["result"], "no_change")

    def test_a_saved_directory(self):
        saved = self.htidb.directory / "saved"
        saved.mkdir()
        (saved / "current.json").write_text(json.dumps(tidb_cluster()))
        index = {"format": 1, "kind": "TidbCluster", "files": {"current": ["current.json"]}, "set": ["tidb.replicas=3"],
                 "assumptions": [{"code": "A-NO-NODES", "text": "new pods can be scheduled"}]}
        (saved / "index.json").write_text(json.dumps(index))
        plan = self.htidb.plan("--current", "saved")
        self.assertEqual(subjects(plan, "scale-out"), ["shop-tidb-2"])
        self.assertIn("A-NO-NODES", [one["code"] for one in plan["assumptions"]])

    def test_write_state_writes_all_files_or_none(self):
        state = self.htidb.directory / "state"
        (state / "kube.json").mkdir(parents=True)
        self.assert_error("kube.json", "--write-state", "state", current=tidb_cluster(), desired=tidb_cluster())
        self.assertEqual(os.listdir(state), ["kube.json"])


def store(number, pod, **labels):
    return {"store": {"id": number, "address": f"{pod}.peer.db.svc:20160", "state_name": "Up",
                      "labels": [{"key": key, "value": value} for key, value in labels.items()]}}


class AbsentConfig(Case):
    """Without a config, operator v1 mounts the ConfigMap NAME-COMPONENT, but does not write it."""

    def cluster(self, component, config, strategy="RollingUpdate"):
        return edited(tidb_cluster(configUpdateStrategy=strategy), f"spec.{component}.config", config)

    def mounting(self, name):
        pod = {"containers": [{"name": "tidb"}], "volumes": [{"name": "config", "configMap": {"name": name}}]}
        return {"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": "shop-tidb", "namespace": "db"},
                "spec": {"replicas": 2, "template": {"spec": pod}}}

    def test_an_empty_config_restarts_the_pods(self):
        for component, pods in [("pd", 3), ("tikv", 4), ("tidb", 2)]:
            for config in ({}, ""):
                plan = self.plan(current=self.cluster(component, None), desired=self.cluster(component, config))
                self.assertEqual(len(subjects(plan, "restart-pod")), pods)
                self.assertNotIn("W-NOT-PLANNED", codes(plan))

    def test_in_place_it_overwrites_the_config_map(self):
        plan = self.plan(current=self.cluster("tikv", None, "InPlace"), desired=self.cluster("tikv", {}, "InPlace"))
        self.assertEqual([step["action"] for step in plan["steps"]], ["update-configmap"])
        self.assertIn("W-CONFIG-REPLACED", codes(plan))

    def test_a_removal_restarts_the_pods_without_their_config_map(self):
        self.assertEqual(codes(self.plan("tikv.config=null")), {"U-CONFIG-REMOVED"})
        self.assertEqual(len(subjects(self.plan("tikv.config=null", words=["--allow-unsafe"]), "restart-pod")), 4)

    def test_the_mounted_name_decides_and_not_the_strategy(self):
        plan = self.plan("tidb.config=null", kube=self.mounting("shop-tidb"))
        self.assertEqual((subjects(plan, "restart-pod"), codes(plan)), ([], {"W-FIELD-IGNORED"}))
        in_place = self.cluster("tidb", {}, "InPlace")
        self.assertIn("U-CONFIG-REMOVED", codes(self.plan("tidb.config=null", current=in_place, kube=self.mounting("shop-tidb-6130373"))))
        self.assertIn("W-NOT-PLANNED", codes(self.plan("tidb.config=null", current=in_place)))

    def test_the_start_script_is_not_written_either(self):
        plan = self.plan("tidb.plugins=[audit]", current=self.cluster("tidb", None))
        self.assertEqual((plan["steps"], codes(plan)), ([], {"W-FIELD-IGNORED"}))

    def test_new_pods_have_no_config_map(self):
        self.assertIn("W-CONFIG-MISSING", codes(self.plan(desired=[tidb_cluster(), edited(part(), "spec.tikv.config", None)])))
        self.assertNotIn("W-CONFIG-MISSING", codes(self.plan(desired=[tidb_cluster(), part()])))

    def test_the_other_components_treat_an_empty_config_as_none(self):
        storage = {"requests": {"storage": "1Gi"}}
        for component, block in [("tiflash", {"storageClaims": [{"resources": storage}]}), ("ticdc", {}), ("pump", storage)]:
            sides = [tidb_cluster(**{component: block | {"replicas": 1, "config": config}}) for config in (None, {})]
            for current, desired in (sides, sides[::-1]):
                self.assertEqual(self.plan(current=current, desired=desired)["result"], "no_change")


class EditsThatPodsMayNotSurvive(Case):
    def assumed(self, *assignments):
        return {one["code"] for one in self.plan(*assignments)["assumptions"]}

    def test_settings_that_cannot_change(self):
        for assignment, expected in [("tikv.config.rocksdb.wal-dir=/wal", {"U-CONFIG-SETTING"}),
                                     ("tikv.config.storage.api-version=2", {"U-CONFIG-SETTING", "U-SETTING-REJECTED"}),
                                     ("tikv.config.storage.api-version=1", set()), ("tikv.config.storage.engine=partitioned-raft-kv", {"W-FIELD-IGNORED"}),
                                     ("tidb.config.mem-quota-query=1024", {"W-FIELD-IGNORED"}), ("pd.config.data-dir=/pd", {"W-FIELD-IGNORED"})]:
            with self.subTest(assignment):
                self.assertEqual(codes(self.plan(assignment)), expected)

    def test_ipv6_cannot_be_enabled_later(self):
        self.assertIn("U-FIELD-CHANGE", codes(self.plan("preferIPv6=true")))
        self.assertNotIn("U-FIELD-CHANGE", codes(self.plan("preferIPv6=false", current=tidb_cluster(preferIPv6=True))))

    def test_volumes_grow_only_after_a_scale_in(self):
        self.assertIn("W-EXPANSION-WAITS", codes(self.plan("tikv.requests.storage=200Gi", "tikv.replicas=3")))
        self.assertNotIn("W-EXPANSION-WAITS", codes(self.plan("tikv.requests.storage=200Gi", "tikv.replicas=5")))

    def test_versions_that_a_component_lacks(self):
        self.assertIn("W-VERSION-MISSING", codes(self.plan("tiproxy={replicas: 2}")))
        self.assertNotIn("W-VERSION-MISSING", codes(self.plan("tiproxy={replicas: 2, version: v1.3.2}")))
        binlog = tidb_cluster(version="v8.1.1", pump={"replicas": 2, "requests": {"storage": "1Gi"}})
        self.assertIn("W-VERSION-MISSING", codes(self.plan("version=v8.5.1", current=binlog)))
        self.assertNotIn("W-VERSION-MISSING", codes(self.plan("version=v8.1.2", current=binlog)))

    def test_what_cannot_be_checked_is_named(self):
        for code, doubtful, harmless in [("A-RELEASE-NOTES", "version=v9.0.0", "version=v8.5.2"),
                                         ("A-REFERENCE", "tidb.priorityClassName=high", "tidb.labels.priority=high"),
                                         ("A-STORE-CAPACITY", "tikv.limits.storage=10Gi", "tikv.limits.cpu=8"),
                                         ("A-NEW-SETTINGS", "+big.tikv.baseImage=mirror/tikv", "+big.tikv.replicas=3")]:
            with self.subTest(code):
                self.assertIn(code, self.assumed(doubtful))
                self.assertNotIn(code, self.assumed(harmless))


class NamesAndStatus(Case):
    def health(self, names):
        return [[{"name": name, "member_id": i + 1, "health": i > 0} for i, name in enumerate(names)]]

    def test_members_with_host_names(self):
        names = [f"shop-pd-{i}.shop-pd-peer.db.svc.a.example" for i in range(3)]
        current = tidb_cluster(clusterDomain="a.example")
        self.assertIn("U-PD-QUORUM", codes(self.plan("pd.version=v8.5.2", current=current, pd=self.health(names))))
        gates = self.plan("pd.replicas=2", current=current)["steps"][0]["done_when"]
        self.assertTrue(any(names[2] in gate["command"] for gate in gates))

    def test_members_of_a_group(self):
        plan = self.plan("meta.template.spec.resources.cpu=2", words=["--allow-unsafe"], current=groups(),
                         pd=self.health(["meta-aaaaaa", "meta-bbbbbb", "meta-cccccc"]))
        self.assertEqual(sorted(subjects(plan, "restart-pod")), ["meta-pd-aaaaaa", "meta-pd-bbbbbb", "meta-pd-cccccc"])

    def test_status_of_heterogeneous_clusters(self):
        def with_status(cluster, own, peers):
            def stores(pods):
                return {str(number): {"id": str(number), "podName": pod, "state": "Up"} for number, pod in pods.items()}
            return cluster | {"status": {"tikv": {"statefulSet": {"replicas": len(own)}, "stores": stores(own), "peerStores": stores(peers)}}}
        main, big = {i + 1: f"shop-tikv-{i}" for i in range(4)}, {i + 7: f"big-tikv-{i}" for i in range(3)}
        current = [with_status(part(), big, main), with_status(tidb_cluster(), main, big)]
        self.assertEqual(self.plan(current=current, desired=current)["result"], "no_change")
        self.assertIn("B-TIKV-MAXREPLICAS", codes(self.plan("tikv.replicas=0", "big.tikv.replicas=2", current=current)))

    def test_the_address_of_pd(self):
        stores = {"stores": [store(i + 1, f"kv-tikv-aaaaa{i}") for i in range(4)]}
        for url, assignment, words, files in [
                ("http://meta-pd.db:2379", "kv.replicas=3", [], {"current": groups(), "pd": stores}),
                ("https://shop-pd.db:2379 --cacert", "tikv.replicas=3", [], {"current": tidb_cluster(tlsCluster={"enabled": True})}),
                ("http://shop-pd.db:2379", "tikv.replicas=5", [], {"current": part(replicas=4)}),
                ("http://localhost:2379", "tikv.replicas=3", ["--pd-url=http://localhost:2379"], {})]:
            with self.subTest(url):
                self.assertIn(f"pd-ctl -u {url}", json.dumps(self.plan(assignment, words=words, **files)["steps"]))

    def test_placement_rules(self):
        def pd(slow):
            rule = {"group_id": "pd", "id": "fast", "count": 3, "label_constraints": [{"key": "disk", "op": "in", "values": ["ssd"]}]}
            return [{"stores": [store(i + 1, f"shop-tikv-{i}", disk="hdd" if i == slow else "ssd") for i in range(4)]}, [rule]]
        self.assertIn("U-PLACEMENT-RULE", codes(self.plan("tikv.replicas=3", pd=pd(slow=0))))
        self.assertEqual(self.plan("tikv.replicas=3", pd=pd(slow=3))["result"], "changes")


class ReleasedForms(Case):
    def test_deleting_a_part_with_stores_is_blocked_and_staged_safely(self):
        def deletion(deleted, *words):
            return self.htidb.plan(self.revisions([tidb_cluster(), deleted], [tidb_cluster()]), *words)

        self.assertEqual(self.plan(current=[tidb_cluster(), part()], desired=tidb_cluster())["result"], "no_change")
        plan = deletion(part(), "--stages=stages")
        self.assertEqual(plan["blocked"][0]["code"], "U-DELETE-WITH-DATA")
        self.assertEqual(plan["blocked"][0]["remedies"][0]["set"], ["big.tikv.replicas=0"])
        first, second = sorted((self.htidb.directory / "stages").glob("*.yaml"))
        self.assertEqual(yaml.load(first.read_text(), LOADER)["items"], [tidb_cluster(), part(replicas=0)])
        self.assertIn("kubectl -n db delete tidbcluster big", second.read_text())
        self.assertNotEqual(deletion(part(replicas=0))["result"], "blocked")

    def test_one_manifest_leaves_the_other_objects_alone(self):
        plan = self.plan(current=[tidb_cluster(), part()], desired=part(replicas=4))
        self.assertEqual([step["subject"]["name"] for step in plan["steps"]], ["big-tikv-3"])
        plan = self.plan(current=groups(), desired=group("TiKVGroup", "new", 1))
        self.assertEqual((len(subjects(plan, "create-statefulset")), subjects(plan, "scale-in")), (1, []))

    def test_a_remedy_leads_to_manifests_of_the_same_operator(self):
        for target, current, assignment, kind in [("clusters", [tidb_cluster()], "tikv.replicas=2", "TidbCluster"),
                                                  ("groups", groups(), "kv.replicas=2", "TiKVGroup")]:
            with self.subTest(target):
                remedy = self.plan(assignment, current=current)["blocked"][0]["remedies"][0]["set"]
                desired = self.htidb.convert(target, *(f"--set={one}" for one in [assignment, *remedy]), current=current)
                self.assertEqual([one["kind"] for one in desired[len(current):]], [kind])
                self.assertEqual(self.plan(current=current, desired=desired)["result"], "changes")

    def test_a_fractional_quantity_is_written_as_a_string(self):
        (cluster,) = self.htidb.convert("clusters", "--set=tikv.requests.cpu=0.5", current=tidb_cluster())
        self.assertEqual(cluster["spec"]["tikv"]["requests"]["cpu"], "0.5")

    def test_each_stage_can_be_planned_from_the_one_before(self):
        for current, assignments, removals in [([tidb_cluster()], ["+big.tikv.replicas=3", "tikv.replicas=0"], [4]),
                                               (groups(), ["+TiKVGroup/big.replicas=3", "kv.replicas=0"], [1] * 4)]:
            directory = f"stages-{len(current)}"
            self.plan(*assignments, words=["--stages", directory], current=current)
            counts = []
            for stage in sorted((self.htidb.directory / directory).glob("*.yaml")):
                desired = yaml.load(stage.read_text(), LOADER)
                plan = self.plan(current=current, desired=desired)
                counts.append((plan["result"], len(subjects(plan, "create-statefulset")), len(subjects(plan, "scale-in"))))
                current = desired
            self.assertEqual(counts, [("changes", 1, 0)] + [("changes", 0, count) for count in removals])

    def test_more_than_99_stages_sort_in_order(self):
        self.plan("kv.replicas=3", words=["--stages=stages"], current=edited(groups(), [2, "spec", "replicas"], 104))
        stages = [yaml.load(path.read_text(), LOADER) for path in sorted((self.htidb.directory / "stages").glob("*.yaml"))]
        self.assertEqual([stage["items"][2]["spec"]["replicas"] for stage in stages], list(range(103, 2, -1)))


class WatchScripts(Case):
    def holds(self, gate, output):
        kubectl = self.htidb.directory / "kubectl"
        kubectl.write_text('#!/bin/sh\ncat "$(dirname "$0")/output"\n')
        kubectl.chmod(0o755)
        (self.htidb.directory / "output").write_text(json.dumps(output))
        environment = os.environ | {"PATH": f"{self.htidb.directory}:{os.environ['PATH']}"}
        return subprocess.run(["sh", "-c", gate["command"]], env=environment, capture_output=True, check=False).returncode == 0

    def test_the_first_condition_is_the_edit_itself(self):
        for assignment, before, path, value in [
                ("tidb.version=v8.5.2", tidb_cluster(), "spec.tidb.version", "v8.5.2"),
                ("tikv.requests.cpu=0.5", tidb_cluster(), "spec.tikv.requests.cpu", "500m"),
                ("tidb.config.log.level=warn", tidb_cluster(), "spec.tidb.config", '[log]\n  level = "warn"\n'),
                ("tikv.tolerations=[{key: a}]", tidb_cluster(), "spec.tikv.tolerations", [{"key": "a"}]),
                ("kv.template.spec.resources.cpu=2", groups()[2], "spec.template.spec.resources.cpu", "2")]:
            with self.subTest(assignment):
                plan = self.plan(assignment, current=groups() if assignment.startswith("kv.") else before)
                gate = plan["steps"][0]["done_when"][0]
                self.assertFalse(self.holds(gate, before))
                self.assertTrue(self.holds(gate, edited(before, path, value)))

    def test_a_restart_needs_a_new_pod_if_no_revision_is_known(self):
        gate = self.plan("tidb.requests.cpu=2")["steps"][1]["done_when"][0]
        self.assertFalse(self.holds(gate, {"metadata": {"creationTimestamp": "2025-02-01T00:00:00Z"}}))
        self.assertTrue(self.holds(gate, {"metadata": {"creationTimestamp": "2025-03-01T12:05:00Z"}}))

    def test_every_step_of_a_group_has_a_condition(self):
        plan = self.plan("kv.template.spec.resources.cpu=2", "kv.replicas=3", "sql.template.spec.resources.cpu=1", current=groups())
        self.assertEqual([step["action"] for step in plan["steps"] if not step.get("done_when") and step["action"] != "mark-instance"], [])


class Suspension(Case):
    def test_it_stops_only_the_pods_of_its_own_tidb_cluster(self):
        for name in ("shop", "big"):
            plan = self.plan(f"{name}.tikv.suspendAction.suspendStatefulSet=true", current=[tidb_cluster(), part()])
            self.assertEqual(subjects(plan, "delete-statefulset"), [f"{name}-tikv"])
            self.assertTrue(plan["headline"].startswith("Incomplete plan"))


class Groups(Case):
    def test_a_group_with_stores_is_drained_before_it_is_deleted(self):
        files = {"current": [*groups(), group("TiKVGroup", "old", 3)], "desired": groups()}
        plan = self.htidb.plan(self.revisions(**files), "--stages=stages")
        self.assertEqual((plan["steps"], [block["code"] for block in plan["blocked"]]), ([], ["B-DELETE-WITH-STORES"]))
        self.assertIn("scale it to 0", plan["blocked"][0]["remedies"][0]["text"])
        state, actions = files["current"], []
        for path in sorted((self.htidb.directory / "stages").glob("*.yaml")):
            stage = yaml.load(path.read_text(), LOADER)["items"]
            actions.append([step["action"] for step in self.htidb.plan(self.revisions(state, stage))["steps"]])
            state = stage
        self.assertEqual(actions, [["scale-in"]] * 3 + [["delete-statefulset"]])

    def test_changes_wait_for_the_end_of_a_suspension(self):
        suspended = edited(groups(), [0, "spec", "suspendAction"], {"suspendCompute": True})
        self.assertEqual(self.plan(current=suspended, desired=suspended)["result"], "no_change")
        waiting = self.plan("kv.replicas=5", current=suspended)
        self.assertEqual((waiting["steps"], len(waiting["deferred"])), ([], 1))
        self.assertNotEqual(waiting["result"], "no_change")
        resumed = self.plan("kv.replicas=5", "shop.suspendAction=null", current=suspended)
        self.assertEqual([(step["phase"], step["action"]) for step in resumed["steps"]], [(1, "start-pods")] * 3 + [(2, "scale-out")])

    def test_the_remedy_for_an_overlay_without_spec(self):
        spread = [{"type": "EvenlySpread", "evenlySpread": {"topologies": [{"topology": {"zone": zone}} for zone in "ab"]}}]
        current = edited(groups(), [3, "spec", "schedulePolicies"], spread)
        edit = "sql.template.spec.overlay.pod.metadata.labels.a=b"
        block = self.plan(edit, current=current)["blocked"][0]
        self.assertEqual(block["code"], "B-INSTANCE-SYNC")
        self.assertEqual(self.plan(edit, *block["remedies"][0]["set"], current=current)["blocked"], [])


class SetInsideConfig(Case):
    """Operator v1 drops the keys of a mapping that its Go types lack, and v2 accepts only text."""

    TEXT = "# Keep it.\n[raft-engine]\nenable = true\nratio = 1.0\n"
    EXPECTED = {"raft-engine": {"enable": True, "ratio": 1.0}, "log": {"level": "warn"}}

    def cases(self):
        storage = [{"resources": {"requests": {"storage": "1Gi"}}}]
        yield "clusters", [edited(tidb_cluster(), "spec.tikv.config", self.TEXT)], "tikv.config", [0, "spec", "tikv", "config"]
        mapping = edited(tidb_cluster(), "spec.tikv.config", tomllib.loads(self.TEXT))
        yield "clusters", [mapping], "tikv.config", [0, "spec", "tikv", "config"]
        yield "clusters", [tidb_cluster(), edited(part(), "spec.tikv.config", self.TEXT)], "big.tikv.config", [1, "spec", "tikv", "config"]
        tiflash = tidb_cluster(tiflash={"replicas": 1, "storageClaims": storage, "config": {"proxy": self.TEXT}})
        yield "clusters", [tiflash], "tiflash.config.proxy", [0, "spec", "tiflash", "config", "proxy"]
        services = edited(tidb_cluster(pdms=[{"name": "tso", "replicas": 1, "config": self.TEXT}]), "spec.pd.mode", "ms")
        yield "clusters", [services], "pdms[tso].config", [0, "spec", "pdms", 0, "config"]
        path = [2, "spec", "template", "spec", "config"]
        yield "groups", edited(groups(), path, self.TEXT), "kv.template.spec.config", path

    def test_written_manifests_keep_every_setting_as_text(self):
        for number, (form, current, prefix, path) in enumerate(self.cases()):
            with self.subTest(prefix, number=number):
                assignment = f"--set={prefix}.log.level=warn"
                self.htidb.plan(assignment, f"--stages=stages-{number}", f"--write-state=state-{number}", current=current)
                last_stage = yaml.load(max((self.htidb.directory / f"stages-{number}").glob("*.yaml")).read_text(), LOADER)
                for value in (self.htidb.convert(form, assignment, current=current), last_stage.get("items", [last_stage]),
                              list(yaml.load_all((self.htidb.directory / f"state-{number}/desired.yaml").read_text(), LOADER))):
                    for key in path:
                        value = value[key]
                    self.assertIsInstance(value, str)
                    self.assertEqual(tomllib.loads(value), self.EXPECTED)

    def test_other_configurations_stay_as_they_are_written(self):
        current = edited(tidb_cluster(), "spec.tikv.config", self.TEXT)
        spec = self.htidb.convert("clusters", "--set=tidb.config.log.level=warn", current=current)[0]["spec"]
        self.assertEqual((spec["tikv"]["config"], spec["pd"]["config"]), (self.TEXT, {}))

    def test_groups_keep_the_setting_that_v1_would_add(self):
        converted = self.htidb.convert("groups", "--set=tidb.config.log.file.max-backups=3", current=tidb_cluster())
        self.assertIn("max-backups = 3", converted[-1]["spec"]["template"]["spec"]["config"])


class VersionPrefix(unittest.TestCase):
    def test_a_custom_image_does_not_hide_the_danger_for_an_official_one(self):
        current = edited(tidb_cluster(), "spec.pd.baseImage", "registry.example.org/mine/placement")
        self.assertEqual(Htidb().plan("--set=version=8.5.2", current=current)["verdict"], "unsafe")


if __name__ == "__main__":
    run_tests(__doc__)
