#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Plans everyday edits with the manual's read-only role, on a real control plane. The test writes what the operators and the kubelets would."""
import pathlib
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import databases
import harness
from control_plane import start_for_module
from databases import NAMESPACE
from plugin import LIMITED, documented_roles, grant
from server import resource, wait_for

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
}


def start_operators():
    for name, (labels, image) in OPERATORS.items():
        template = {"metadata": {"labels": labels}, "spec": {"containers": [{"name": labels.get("app.kubernetes.io/name", "manager"), "image": image}]}}
        deployment = server.create(resource("Deployment", name, NAMESPACE, "apps/v1", labels, spec={"selector": {"matchLabels": labels}, "template": template}))

        def is_ready(name=name, deployment=deployment):
            for pod in server.list("Pod", NAMESPACE):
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
    server.patch(resource("TidbCluster", "shop", NAMESPACE, "pingcap.com/v1alpha1"), {"status": status})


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
    global server
    server = start_for_module()
    server.install_crds(use_public=False)
    server.namespace(NAMESPACE)
    databases.add_local_volumes(server)
    databases.start_tidb(server)
    write_tidb_status()
    manifest = server.directory / "fdb.yaml"
    manifest.write_text((databases.EXAMPLES / "fdb.yaml").read_text().replace("stateless: -1", "stateless: 9").replace("1Gi", "8Gi"))
    databases.start_fdb(server, server.directory, manifest)
    bind_fdb_claims()
    start_operators()
    grant(server, [role for role in documented_roles() if role["metadata"]["name"] == "ballast-read"])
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


if __name__ == "__main__":
    harness.main()
