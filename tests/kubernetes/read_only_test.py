#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Plans and monitoring with the manual's read-only role, on a real control plane. The test writes what the operators and the kubelets would."""
import pathlib
import re
import shutil
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import databases
import harness
from alerts import expect_alerts
from control_plane import start_for_module
from databases import NAMESPACE
from plugin import LIMITED, blocks, create_documented_account, documented_roles, grant, local_exec
from server import ROOT, documents, resource, wait_for

STATELESS_EDITS = {
    "tc/shop": ["tidb.replicas=3", "tidb.requests.cpu=2", "tidb.requests.memory=8Gi", "tidb.config.log.level=warn", "tidb.labels.team=payments"],
    "fdb/orders": ["processCounts.stateless=10", "processCounts.stateless=8",
                   "processes.stateless.podTemplate.spec.containers=[{name: foundationdb, resources: {requests: {cpu: 1, memory: 8Gi}}}]"],
}
OTHER_EDITS = {
    "tc/shop": ["tikv.replicas=4", "pd.replicas=5", "tikv.requests.cpu=3", "pd.requests.cpu=1", "version=v8.5.3", "pd.config.log.level=warn"],
    "fdb/orders": ["processCounts.storage=5", "processCounts.log=4", "version=7.3.71", "databaseConfiguration.redundancy_mode=triple",
                   "processes.storage.volumeClaimTemplate.spec.resources.requests.storage=200Gi", "processGroupsToRemove=[storage-1]"],
}
OPERATORS = {
    "tidb-controller-manager": ({"app.kubernetes.io/name": "tidb-operator", "app.kubernetes.io/component": "controller-manager"},
                                "pingcap/tidb-operator:v1.6.6"),
    "fdb-operator": ({"app": "fdb-operator"}, "foundationdb/fdb-kubernetes-operator:v2.33.0"),
    "tidb-operator": ({"app": "tidb-operator"}, "pingcap/tidb-operator:v2.0.0"),
}
MONITORING = ROOT / "examples/monitoring"
RULES = (MONITORING / "alerts.yaml").read_text()
KURED_RULE = next(block for block in blocks("yaml", (ROOT / "docs/nodes.md").read_text()) if "DatabaseNotHealthy" in block)
CLUSTERS = ("ledger", "orders", "shop")
SHOP = resource("TidbCluster", "shop", NAMESPACE, "pingcap.com/v1alpha1")


def start_operators():
    home = server.namespace("operators")
    for name, (labels, image) in OPERATORS.items():
        template = {"metadata": {"labels": labels}, "spec": {"containers": [{"name": labels.get("app.kubernetes.io/name", "manager"), "image": image}]}}
        deployment = server.create(resource("Deployment", name, home, "apps/v1", labels, spec={"selector": {"matchLabels": labels}, "template": template}))

        def is_ready(name=name, deployment=deployment):
            for pod in server.list("Pod", home):
                if pod["metadata"]["name"].startswith(name) and "nodeName" in pod["spec"]:
                    server.start_pod(pod)
            return server.get(deployment)["status"].get("readyReplicas")

        wait_for(f"{name} is ready", is_ready)


def write_tidb_status():
    status = {one["metadata"]["name"].removeprefix("shop-"): {"phase": "Normal", "statefulSet": one["status"]}
              for one in server.list("StatefulSet", NAMESPACE, "apps/v1")}
    members = {f"shop-pd-{i}": {"name": f"shop-pd-{i}", "id": str(i + 1), "health": True} for i in range(3)}
    status["pd"].update(synced=True, members=members, leader=members["shop-pd-0"])
    status["tikv"].update(synced=True, bootStrapped=True, stores={str(i + 1): {"id": str(i + 1), "podName": f"shop-tikv-{i}", "state": "Up"} for i in range(3)})
    server.patch(SHOP, {"status": status})


def bind_fdb_claims():
    """These pods have bypassed the scheduler, which would have chosen their volumes."""
    free = [one for one in server.list("PersistentVolume") if "claimRef" not in one["spec"]]
    for claim in server.list("PersistentVolumeClaim", NAMESPACE, selector="foundationdb.org/fdb-cluster-name"):
        name = claim["metadata"]["name"]
        node = server.get(resource("Pod", name.removesuffix("-data"), NAMESPACE))["spec"]["nodeName"]
        volume = next(one for one in free if one["metadata"]["name"].startswith(node))
        free.remove(volume)
        server.patch(claim, {"spec": {"volumeName": volume["metadata"]["name"]}})


def setUpModule():
    global server, kubeconfig, with_exec
    server = start_for_module()
    server.install_crds(use_public=False)
    server.namespace(NAMESPACE)
    databases.add_local_volumes(server)
    databases.start_tidb(server)
    write_tidb_status()
    databases.start_tidb_v2(server)
    manifest = server.directory / "fdb.yaml"
    manifest.write_text((databases.EXAMPLES / "fdb.yaml").read_text().replace("stateless: -1", "stateless: 9").replace("1Gi", "8Gi"))
    databases.start_fdb(server, server.directory, manifest)
    bind_fdb_claims()
    start_operators()
    kubeconfig = create_documented_account(server, server.directory)
    grant(server, [resource("ClusterRole", "limited", rules=role["rules"]) for role in documented_roles() if role["metadata"]["name"] == "ballast-read"])
    (server.directory / "exec").mkdir()
    with_exec = local_exec(server, server.directory / "exec", databases.write_tools(server.directory))
    wait_for("all PVCs are bound", lambda: all(one["status"]["phase"] == "Bound" for one in server.list("PersistentVolumeClaim", NAMESPACE)))


class ReadOnlyAccount(unittest.TestCase):
    def check(self, edits, verdicts):
        for cluster, assignments in edits.items():
            for assignment in assignments:
                with self.subTest(assignment):
                    plan = server.plan("kubectl", "ballast", "plan", cluster, "--set", assignment, *LIMITED)
                    self.assertLessEqual({"A-NO-DRY-RUN", "A-NO-DATABASE-STATUS"}, {one["code"] for one in plan["assumptions"]})
                    self.assertTrue(plan["steps"], plan["headline"])
                    self.assertTrue(plan["assessment"].startswith(verdicts), plan["assessment"])

    def test_edits_of_stateless_pods_are_safe(self):
        self.check(STATELESS_EDITS, "Safe")

    def test_other_harmless_edits_need_no_review(self):
        self.check(OTHER_EDITS, ("Safe", "No danger found. Not checked: "))

    def test_no_stop_of_a_data_pod_is_called_safe_without_the_status(self):
        self.check({"fdb/orders": ["processGroupsToRemove=[storage-2]"], "tc/shop": ["tikv.requests.memory=16Gi"]}, "No danger found. Not checked: ")


class OneNamespace(unittest.TestCase):
    def test_an_operator_in_another_namespace_is_assumed_to_run(self):
        server.run("kubectl", "create", "rolebinding", "team", "-n", NAMESPACE, "--clusterrole=ballast-read", "--user=team").check_returncode()
        for tool, cluster in (("htidb", "shop"), ("hfdb", "orders")):
            with self.subTest(cluster):
                saved, state = (server.directory / f"{cluster}-{name}" for name in ("saved", "state"))
                status = ["kubectl-ballast", "status", cluster, "-n", NAMESPACE, "--as=team"]
                done = server.run(*status, "--fail-on=unchecked", environment=with_exec)
                self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

                server.plan(*status, "--save", saved, environment=with_exec)
                server.plan(tool, "plan", "--current", saved, "--write-state", state)
                for inputs in (saved, state):
                    report = server.plan(tool, "status", "--current", inputs)
                    self.assertEqual(report["summary"]["verdict"], "healthy", report["findings"])
                    self.assertIn("A-NO-DEPLOYMENTS", [finding["code"] for finding in report["assumptions"]])


@unittest.skipUnless(shutil.which("promtool"), "the alert rules need promtool, from the package prometheus")
class Monitoring(unittest.TestCase):
    """The script of the example CronJob runs here, with its account and a stand-in for curl."""

    pod = documents((MONITORING / "cronjob.yaml").read_text())[0]["spec"]["jobTemplate"]["spec"]["template"]["spec"]

    def run_job(self, path=None):
        home = server.directory / "job"
        databases.write_program(home / "curl", 'for word; do case $word in @*) cat "${word#@}" ;; esac; done')
        environment = {"HOME": str(home), "KUBECONFIG": str(kubeconfig), "PATH": f"{home}:{path or server.environment['PATH']}"}
        done = server.run(*self.pod["containers"][0]["command"], environment=environment)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def change(self, item, key, fields, subresource=""):
        before = server.get(item)[key]
        self.addCleanup(server.patch, item, {key: {name: before.get(name) for name in fields}}, subresource)
        server.patch(item, {key: fields}, subresource)

    def break_queries(self):
        self.addCleanup(databases.write_tools, server.directory)
        databases.write_program(server.directory / "bin/pd-ctl", "echo '[503] redirect finds no leader'")
        databases.write_program(server.directory / "bin/fdbcli", "echo 'Specified timeout reached'; exit 1")

    def expect(self, metrics, minutes, alert, clusters):
        expect_alerts(RULES, metrics, minutes, [(alert, cluster) for cluster in clusters])
        expect_alerts(KURED_RULE, metrics, 5, [("DatabaseNotHealthy", cluster) for cluster in clusters])

    def test_the_job_has_the_documented_account_and_the_strictest_pod_security(self):
        server.get(resource("ServiceAccount", self.pod["serviceAccountName"], "ballast"))
        server.patch(resource("Namespace", "ballast"), {"metadata": {"labels": {"pod-security.kubernetes.io/warn": "restricted"}}})
        done = server.run("kubectl", "apply", "--dry-run=server", "--validate=strict", "--warnings-as-errors", "-f", MONITORING / "cronjob.yaml")
        self.assertEqual(done.returncode, 0, done.stderr)

    def test_healthy_databases_are_silent_for_a_day(self):
        metrics = self.run_job()
        self.assertIn("exec was denied", metrics)
        self.expect(metrics, 24 * 60, None, [])
        for name in set(re.findall(r"ballast_\w+", RULES + KURED_RULE)):
            self.assertCountEqual(re.findall(name + r'{.*cluster="(\w+)"', metrics), CLUSTERS, name)

    def test_dead_databases_with_ready_pods(self):
        self.change(SHOP, "status", {"pd": {"synced": False}})
        self.change(server.list("PDGroup", NAMESPACE, "core.pingcap.com/v1alpha1")[0], "status", {"readyReplicas": 0}, "/status")
        orders = resource("FoundationDBCluster", "orders", NAMESPACE, "apps.foundationdb.org/v1beta2")
        self.change(orders, "status", {"health": {"available": None, "healthy": None}}, "/status")
        self.break_queries()
        for path in (None, with_exec["PATH"]):
            self.expect(self.run_job(path), 15, "DatabaseUnhealthy", CLUSTERS)

    def test_failed_queries_alone_are_no_outage(self):
        self.break_queries()
        self.expect(self.run_job(with_exec["PATH"]), 65, "DatabaseNeedsAttention", CLUSTERS)

    def test_a_lasting_caution(self):
        self.change(SHOP, "spec", {"paused": True})
        metrics = self.run_job()
        expect_alerts(RULES, metrics, 30, [])
        self.expect(metrics, 65, "DatabaseNeedsAttention", ["shop"])


if __name__ == "__main__":
    harness.main()
