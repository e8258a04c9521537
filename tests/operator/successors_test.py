#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""A plan, a drain or a roll is safe only if each stopped pod is admitted and scheduled again, and only if the inputs show that."""
import json
import pathlib
import sys
import tempfile
import time
import unittest

from complete_clusters import HOST, KUBECTL, Fdb, Tidb, owned_by

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness

ENFORCE = "pod-security.kubernetes.io/enforce"
TAINT = {"key": "retired", "effect": "NoSchedule"}
HARDENED = {"allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]}, "runAsNonRoot": True, "runAsUser": 1000,
            "seccompProfile": {"type": "RuntimeDefault"}}


def add(cluster, kind, name, namespace=None, labels=None, **fields):
    metadata = {"name": name, "labels": labels or {}} | ({} if kind == "Namespace" else {"namespace": namespace or cluster.namespace})
    cluster.objects.append({"apiVersion": "v1", "kind": kind, "metadata": metadata} | fields)


def limit(cluster, name="limits", kind="Container", **fields):
    add(cluster, "LimitRange", name, spec={"limits": [{"type": kind} | fields]})


def quota(cluster, key, hard, used):
    add(cluster, "ResourceQuota", "team", spec={"hard": {key: hard}}, status={"hard": {key: hard}, "used": {key: used}})


def own_node(cluster):
    return cluster.node_of(cluster.victim)


def add_web_pod(cluster, node, has_owner=True):
    metadata = {"name": "web-0", "namespace": "web", "uid": "1", "labels": {"app": "web"},
                "ownerReferences": [owned_by("apps/v1", "ReplicaSet", "web")] if has_owner else []}
    cluster.add_running_pod(metadata, {"containers": [{"name": "web", "image": "web"}]}, node)


def tie_volumes(cluster, key):
    """Each volume names its node with the label of a CSI driver."""
    cluster.add_volumes(is_local=True)
    for node in cluster.of_kind("Node"):
        node["metadata"]["labels"][key] = node["metadata"]["labels"][HOST]
    for volume in cluster.of_kind("PersistentVolume"):
        volume["spec"]["nodeAffinity"]["required"]["nodeSelectorTerms"][0]["matchExpressions"][0]["key"] = key


class SuccessorTest(unittest.TestCase):
    def cluster(self, kind=Tidb):
        return kind(harness.ROOT / "data", 1, int(time.time()))

    def run_tool(self, cluster, *words, is_plugin=False, denied=(), failing=()):
        with tempfile.TemporaryDirectory() as name:
            directory = pathlib.Path(name)
            cluster.write(directory)
            if is_plugin:
                (directory / "real").write_text(KUBECTL)
                failures = "".join(f'case "$*" in *{one}*) echo "Error from server (ServiceUnavailable): later" >&2; exit 1 ;; esac\n' for one in failing)
                (directory / "kubectl").write_text(f'#!/bin/sh\n{failures}exec {directory}/real "$@"\n')
                for program in ("real", "kubectl"):
                    (directory / program).chmod(0o755)
                for resource in denied:
                    (directory / f"api/{resource}.denied").touch()
                scope = [cluster.name, "-n", cluster.namespace] if words[0] == "plan" else ["-A"]
                environment = {"API": str(directory / "api"), "PATH": f"{directory}:{harness.environment()['PATH']}"}
                return harness.run("kubectl-ballast", *words, *scope, "--json", env=environment, status=None)
            (directory / "files/namespaces.json").write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": cluster.of_kind("Namespace")}))
            return harness.run(cluster.tool, *words, "--current", directory / "files", "--json", status=None)

    def ask(self, cluster, *words, **options):
        """The verdict, and the codes of the findings."""
        done = self.run_tool(cluster, *words, **options)
        if done.returncode == 1:
            return "error", set()
        plan = json.loads(done.stdout)
        for row in plan.get("tables", {}).get("clusters", []):
            if not row.get("document"):
                return row["verdict"], set()
            plan = row["document"]
            break
        return plan["verdict"], {one["code"] for one in plan["warnings"] + plan["assumptions"] + plan["blocked"]}

    @staticmethod
    def outages(cluster, node=None):
        node = node or own_node(cluster)["metadata"]["name"]
        return ["drain", "--temporary", "--node", node], ["roll", "--node", node]

    def assert_outages(self, cluster, verdicts, node=None):
        for words in self.outages(cluster, node):
            for is_plugin in (False, True):
                self.assertIn(self.ask(cluster, *words, is_plugin=is_plugin)[0], verdicts.split(), (cluster.db, words, is_plugin))

    def assert_edit(self, cluster, words, verdict, code=None):
        for is_plugin in (False, True):
            found, codes = self.ask(cluster, "plan", *words, is_plugin=is_plugin)
            self.assertEqual((found, code is None or code in codes), (verdict, True), (words, is_plugin, codes))


class Admission(SuccessorTest):
    def test_pod_security(self):
        for kind in (Fdb, Tidb):
            cluster = self.cluster(kind)
            add(cluster, "Namespace", cluster.namespace, labels={ENFORCE: "baseline"})
            self.assert_outages(cluster, "safe")
            cluster.find("Namespace", cluster.namespace)["metadata"]["labels"][ENFORCE] = "restricted"
            self.assert_outages(cluster, "blocked")
            self.assert_edit(cluster, cluster.restart, "unsafe", "U-ADMISSION")

    def test_an_edit_is_judged_by_its_own_template(self):
        cluster = self.cluster()
        add(cluster, "Namespace", "db", labels={ENFORCE: "restricted"})
        fix = ["--set", "pd.securityContext=" + json.dumps(HARDENED)]
        self.assertFalse({"U-ADMISSION", "W-NO-RETURN"} & self.ask(cluster, "plan", *fix)[1])
        # The operator adds the pods first.
        self.assertIn("U-ADMISSION", self.ask(cluster, "plan", *fix, "--set", "pd.replicas=5")[1])

    def test_a_webhook_hardens_the_pods_again(self):
        cluster = self.cluster()
        add(cluster, "Namespace", "db", labels={ENFORCE: "restricted"})
        for pod in cluster.of_kind("Pod"):
            pod["spec"]["containers"][0]["securityContext"] = HARDENED
        self.assert_outages(cluster, "safe")
        self.assert_edit(cluster, ["--set", "tikv.privileged=true"], "unsafe", "U-ADMISSION")

    def test_the_container_that_sets_sysctls_is_privileged(self):
        cluster = self.cluster()
        add(cluster, "Namespace", "db", labels={ENFORCE: "baseline"})
        self.assert_edit(cluster, ["--set", 'tikv.annotations={"tidb.pingcap.com/sysctl-init": "true"}', "--set",
                                   'tikv.podSecurityContext.sysctls=[{"name": "net.ipv4.tcp_syncookies", "value": "0"}]'], "unsafe", "U-ADMISSION")

    def test_a_request_above_the_default_limit(self):
        cluster = self.cluster()
        limit(cluster, default={"memory": "16Gi"}, defaultRequest={"memory": "1Gi"})
        self.assert_edit(cluster, ["--set", "tikv.requests.memory=16Gi"], "safe")
        self.assert_edit(cluster, ["--set", "tikv.requests.memory=17Gi"], "unsafe", "U-ADMISSION")
        limit(cluster, "other", default={"memory": "20Gi"}, defaultRequest={"memory": "1Gi"})
        self.assert_edit(cluster, ["--set", "tikv.requests.memory=17Gi"], "unchecked", "A-LIMIT-RANGE")

    def test_the_size_of_new_and_expanded_claims(self):
        for kind, edit in ((Tidb, "tikv.requests.storage=9Ti"), (Tidb, "tikv.replicas=7"), (Fdb, "processCounts.storage=9")):
            for most, is_rejected in (("9Ti", False), ("1Gi", True)):
                cluster = self.cluster(kind)
                limit(cluster, kind="PersistentVolumeClaim", max={"storage": most})
                self.assertEqual("U-ADMISSION" in self.ask(cluster, "plan", "--set", edit)[1], is_rejected, (edit, most))
        self.assert_outages(cluster, "safe")

    def test_a_quota_demands_amounts_of_the_operators_containers(self):
        cluster = self.cluster()
        quota(cluster, "requests.cpu", "400", "0")
        edit = ["--set", "tikv.requests.cpu=1", "--set", "tikv.separateRocksDBLog=true"]
        self.assert_edit(cluster, [*edit, "--set", "tikv.logTailer.requests.cpu=50m"], "safe")
        # Only the plugin knows that there is no LimitRange.
        self.assertEqual([self.ask(cluster, "plan", *edit, is_plugin=is_plugin)[0] for is_plugin in (False, True)], ["unchecked", "unsafe"])
        limit(cluster, defaultRequest={"cpu": "50m"})
        self.assert_edit(cluster, edit, "safe")

    def test_defaults_count_against_a_quota(self):
        for hard, verdict, outage in (("200Gi", "safe", "safe"), ("107Gi", "unsafe", "blocked")):
            cluster = self.cluster()
            quota(cluster, "limits.memory", hard, "100Gi")
            limit(cluster, default={"memory": "8Gi"}, defaultRequest={"memory": "1Gi"})
            self.assert_edit(cluster, ["--set", "tikv.replicas=7"], verdict)
            self.assert_outages(cluster, outage)
        for words in (["plan", "--set", "tikv.replicas=7"], *self.outages(cluster)):
            self.assertIn("with the defaults of the LimitRange limits", self.run_tool(cluster, *words).stdout, words)


class Placement(SuccessorTest):
    def test_a_volume_ties_its_pod_to_a_tainted_node(self):
        for kind in (Fdb, Tidb):
            cluster = self.cluster(kind)
            tie_volumes(cluster, "topology.topolvm.io/node")
            self.assert_outages(cluster, "safe")
            own_node(cluster)["spec"]["taints"] = [TAINT]
            self.assert_outages(cluster, "blocked")

    def test_a_zonal_volume_needs_one_node_of_its_zone(self):
        cluster = self.cluster()
        own_node(cluster)["spec"]["taints"] = [TAINT]
        self.assertNotIn("B-NODE", self.ask(cluster, *self.outages(cluster)[0])[1])
        for node in cluster.of_kind("Node"):
            if node["metadata"]["labels"]["topology.kubernetes.io/zone"] == own_node(cluster)["metadata"]["labels"]["topology.kubernetes.io/zone"]:
                node["spec"]["taints"] = [TAINT]
        self.assert_outages(cluster, "blocked")

    def test_a_default_request_no_longer_fits(self):
        for cpus, verdict in (("1", "safe"), ("17", "blocked")):
            cluster = self.cluster()
            limit(cluster, defaultRequest={"cpu": cpus})
            self.assert_outages(cluster, verdict)

    def test_a_default_request_counts_for_an_edit(self):
        for kind in (Fdb, Tidb):
            for size, verdicts in (("1Gi", ["safe"]), ("200Gi", ["blocked", "unsafe"])):
                cluster = self.cluster(kind)
                for node in cluster.of_kind("Node"):
                    node["status"]["allocatable"]["ephemeral-storage"] = "100Gi"
                limit(cluster, defaultRequest={"ephemeral-storage": size})
                for is_plugin in (False, True):
                    self.assertIn(self.ask(cluster, "plan", *cluster.restart, is_plugin=is_plugin)[0], verdicts, (cluster.db, size, is_plugin))

    def test_a_shortage_names_the_limit_range_that_causes_it(self):
        for kind in (Fdb, Tidb):
            cluster = self.cluster(kind)
            for node in cluster.of_kind("Node"):
                node["status"]["allocatable"]["ephemeral-storage"] = "100Gi"
            limit(cluster, "a-harmless", defaultRequest={"cpu": "10m"})
            limit(cluster, "scratch", defaultRequest={"ephemeral-storage": "200Gi"})
            for words in (["plan", *cluster.restart], *self.outages(cluster)):
                text = self.run_tool(cluster, *words).stdout
                self.assertRegex(text, "insufficient ephemeral-storage[^,]* with the defaults of the LimitRange scratch", (cluster.db, words))
                self.assertNotIn("a-harmless", text)

    def test_a_stated_request_is_not_blamed_on_a_limit_range(self):
        cluster = self.cluster()
        limit(cluster, defaultRequest={"cpu": "1"})
        text = self.run_tool(cluster, "plan", "--set", "tikv.requests.cpu=17").stdout
        self.assertIn("insufficient cpu: 17 requested, at most", text)

    def test_only_the_running_pod_tolerates_the_taint(self):
        for kind in (Fdb, Tidb):
            cluster = self.cluster(kind)
            tie_volumes(cluster, "openebs.io/nodename")
            own_node(cluster)["spec"]["taints"] = [TAINT]
            for pod in cluster.of_kind("Pod"):
                pod["spec"]["tolerations"] = [{"key": "retired", "operator": "Exists"}]
            self.assert_outages(cluster, "unchecked")
            self.assertIn("A-TOLERATION", self.ask(cluster, *self.outages(cluster)[0])[1])

    def test_the_template_selects_other_nodes_than_the_running_pod(self):
        for kind in (Fdb, Tidb):
            cluster = self.cluster(kind)
            selector = {"nodeSelector": {"disk": "nvme"}}
            cluster.resource["spec"] |= selector if kind is Tidb else {"processes": {"general": {"podTemplate": {"spec": selector | {"containers": []}}}}}
            for statefulset in cluster.of_kind("StatefulSet"):
                statefulset["spec"].setdefault("template", {}).setdefault("spec", {}).update(selector)
            self.assertIn("B-NODE", self.ask(cluster, *self.outages(cluster)[0])[1], cluster.db)

    def test_an_edit_can_add_the_toleration(self):
        cluster = self.cluster()
        tie_volumes(cluster, "openebs.io/nodename")
        own_node(cluster)["spec"]["taints"] = [TAINT]
        self.assertIn(self.ask(cluster, "plan", *cluster.restart)[0], ("blocked", "unsafe"))
        self.assert_edit(cluster, ["--set", 'tolerations=[{"key": "retired", "operator": "Exists"}]'], "safe")


class OtherPods(SuccessorTest):
    def test_each_role_keeps_its_majority(self):
        for role in ("control-plane", "controlplane", "master", "etcd"):
            cluster = self.cluster()
            for number in range(3):
                cluster.add_node(f"server-{number}", "east")
                cluster.objects[-1]["metadata"]["labels"][f"node-role.kubernetes.io/{role}"] = "true"
            for is_plugin in (False, True):
                self.assertEqual(self.ask(cluster, "drain", "--node", "server-0", "--node", "server-1", is_plugin=is_plugin)[0], "blocked", role)

    def test_a_closed_budget_of_another_namespace(self):
        for kind in (Fdb, Tidb):
            cluster = self.cluster(kind)
            add_web_pod(cluster, own_node(cluster)["metadata"]["name"])
            self.assert_outages(cluster, "safe")
            add(cluster, "PodDisruptionBudget", "web", "web", spec={"minAvailable": 1, "selector": {"matchLabels": {"app": "web"}}})
            self.assert_outages(cluster, "blocked")
            cluster.pod("web-0")["spec"]["nodeName"] = "spare-west"
            self.assert_outages(cluster, "safe")
            self.assert_outages(cluster, "blocked", "spare-west")

    def test_a_pod_without_a_controller(self):
        for node in (None, "spare-west"):
            cluster = self.cluster()
            add_web_pod(cluster, node or own_node(cluster)["metadata"]["name"], has_owner=False)
            self.assert_outages(cluster, "caution", node)


class UnreadInputs(SuccessorTest):
    def test_a_denied_list_leaves_a_check_open(self):
        for kind in (Fdb, Tidb):
            cluster = self.cluster(kind)
            for is_local in (False, True):
                cluster.add_volumes(is_local)
                for resource in ("resourcequotas", "limitranges", "namespaces", "persistentvolumeclaims", "poddisruptionbudgets"):
                    edits = [] if resource == "poddisruptionbudgets" else [["plan", *cluster.restart]]
                    for words in [*edits, *self.outages(cluster)]:
                        self.assertEqual(self.ask(cluster, *words, is_plugin=True, denied=[resource])[0], "unchecked", (cluster.db, is_local, resource, words))

    def test_only_the_volumes_are_requested_if_only_they_are_missing(self):
        for kind in (Fdb, Tidb):
            cluster = self.cluster(kind)
            cluster.objects = [one for one in cluster.objects if one["kind"] != "PersistentVolume"]
            for words in (["plan", *cluster.restart], *self.outages(cluster)):
                checks = json.loads(self.run_tool(cluster, *words).stdout)["checks"]
                self.assertEqual({check["needs"] for check in checks if "needs" in check}, {"the volumes of the pods in --pvs"}, (cluster.db, words))

    def test_a_failed_list_is_an_error(self):
        cluster = self.cluster()
        for resource in ("resourcequotas", "limitranges", "deployments", "poddisruptionbudgets"):
            self.assertEqual(self.ask(cluster, "plan", *cluster.restart, is_plugin=True, failing=[resource])[0], "error", resource)

    def test_a_missing_operator_counts_only_if_it_matters(self):
        recreation = ["--set", 'processes.general.podTemplate.spec.terminationGracePeriodSeconds=90']
        for kind, dependent, independent in ((Fdb, recreation, "processCounts.storage=9"), (Tidb, ["--set", "tikv.requests.storage=9Ti"], "tidb.replicas=3")):
            cluster = self.cluster(kind)
            self.assertEqual(self.ask(cluster, "plan", *dependent)[0], "safe")
            cluster.objects = [one for one in cluster.objects if not one["metadata"]["name"].startswith(("fdb-operator", "tidb-controller"))]
            self.assertEqual([self.ask(cluster, "plan", *words)[0] for words in (dependent, ["--set", independent])], ["unchecked", "safe"])


if __name__ == "__main__":
    harness.main()
