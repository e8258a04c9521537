#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""The objects that the plugin trims give the same results as the complete objects."""

import json
import shutil

from databases import write_program
from recorded import JOINING, PluginTest, example, main, owned
from server import as_list, documents, resource

KUBECTL = JOINING + """scope=own
for word; do
  case $word in --all-namespaces) scope=all ;; --field-selector=*) scope=other ;; -*) ;; *) last=$word ;; esac
done
file=$RESPONSES/${last%%.*}.$scope
if [ -f "$file" ]; then . "$file"; else echo '{"kind": "List", "items": []}'; fi"""
HOST = "kubernetes.io/hostname"
NODES = [f"node-{number}" for number in range(9)]
TIME = "2026-01-01T00:00:00Z"
SECRET = {"name": "PASSWORD", "value": "a-secret"}
OPERATORS = {
    "hfdb": {
        "initContainers": [{"name": "binaries", "image": "foundationdb/fdb-kubernetes-monitor:7.3.69"}],
        "containers": [{"name": "manager", "image": "foundationdb/fdb-kubernetes-operator:v2.33.0", "args": ["--label-selector=$(TEAM)"],
                        "env": [SECRET, {"name": "TEAM", "value": "team!=web"}]}],
    },
    "htidb": {"containers": [{"name": "tidb-operator", "image": "pingcap/tidb-operator:v1.6.1", "env": [SECRET],
                              "command": ["/usr/local/bin/tidb-controller-manager", "-cluster-scoped=true"]}]},
}


def condition(kind, status):
    return {"type": kind, "status": status, "lastTransitionTime": TIME}


class Trimming:
    """A cluster in the namespace db, with one expandable volume on the node of each pod. Its operator runs elsewhere."""

    def setUp(self):
        super().setUp()
        write_program(self.directory / "bin/kubectl", KUBECTL)
        (self.directory / "new.json").write_text(as_list(example(self.manifest)))
        state = self.directory / "state"
        self.run_tool(self.tool, "plan", self.creates, self.directory / "new.json", "--write-state", state)
        self.clusters = documents((state / self.state_file).read_text())
        self.objects = json.loads((state / "kube.json").read_text())["items"]
        self.status = ["--status", state / "status.json"] if self.tool == "hfdb" else []
        self.complete_objects()
        for number, one in enumerate(self.of_kind("Pod")):
            one["spec"]["nodeName"] = NODES[number]
        for claim in self.of_kind("PersistentVolumeClaim"):
            self.add_volume(claim)
        size = {"cpu": "16", "memory": "64Gi", "pods": "110"}
        self.objects += [resource("Node", name, labels={HOST: name}, spec={}, status={"allocatable": size, "conditions": [condition("Ready", "True")]})
                         for name in NODES]
        self.disks = resource("StorageClass", "disks", version="storage.k8s.io/v1", provisioner="disks.example", allowVolumeExpansion=True,
                              volumeBindingMode="WaitForFirstConsumer")
        self.disks["metadata"]["annotations"] = {"storageclass.kubernetes.io/is-default-class": "true"}
        spec = json.loads(json.dumps(OPERATORS[self.tool]))
        self.operator = resource("Deployment", "operator", "system", "apps/v1", spec={"replicas": 1, "template": {"spec": spec}},
                                 status={"conditions": [condition("Available", "True")]})
        self.operator_pod = owned(resource("Pod", "operator-1", "system", spec=spec | {"nodeName": NODES[-1]},
                                           status={"phase": "Running", "conditions": [condition("Ready", "True")]}), "ReplicaSet", "operator")
        shop = resource("Deployment", "web-shop", "system", "apps/v1", spec={"template": {"spec": {"containers": [{"image": "shop", "env": [SECRET]}]}}})
        self.objects += [self.disks, self.operator, self.operator_pod, shop]
        self.denied = set()

    def complete_objects(self):
        pass

    def of_kind(self, *kinds):
        return [one for one in self.objects if one["kind"] in kinds]

    def add_volume(self, claim):
        name = claim["metadata"]["name"]
        node = next(one["spec"]["nodeName"] for one in self.of_kind("Pod") if one["metadata"]["name"] in name)
        claim["spec"]["volumeName"] = name
        term = {"matchExpressions": [{"key": HOST, "operator": "In", "values": [node]}]}
        self.objects.append(resource("PersistentVolume", name, status={"phase": "Bound"}, spec={
            "capacity": {"storage": "200Gi"}, "storageClassName": "disks", "claimRef": {"namespace": "db", "name": name},
            "nodeAffinity": {"required": {"nodeSelectorTerms": [term]}}}))

    def serve_objects(self):
        everything = self.clusters + self.objects
        for kind in {one["kind"] for one in everything}:
            plural = kind.lower() + ("es" if kind.endswith("s") else "s")
            items = [one for one in everything if one["kind"] == kind]
            own = [one for one in items if one["metadata"].get("namespace", "db") == "db"]
            for scope, listed in (("all", items), ("own", own), ("other", [one for one in items if one not in own])):
                self.respond(f"{plural}.{scope}", as_list(listed))
                if (kind, scope) in self.denied:
                    self.respond(f"{plural}.{scope}", "", f'{plural} is forbidden: User "ci" cannot list resource "{plural}"', 1)

    def compare(self, *questions):
        """Asks the planner about the saved directory, and about a copy with the complete objects. Returns the last result."""
        self.serve_objects()
        done = self.run_tool("kubectl-ballast", "status", "-n", "db", "--no-exec", "--save", self.saved)
        self.assertIn(done.returncode, (0, 3), done.stderr)
        self.kube = (self.saved / "kube.json").read_text()
        self.assertNotIn(SECRET["value"], self.kube)
        self.assertNotIn("web-shop", self.kube)
        complete = shutil.copytree(self.saved, self.directory / "complete", dirs_exist_ok=True)
        namespaced = [one for one in self.objects if "namespace" in one["metadata"] and (one["kind"], "own") not in self.denied]
        for name, items in (("kube", namespaced), ("nodes", self.of_kind("Node")), ("pvs", self.of_kind("PersistentVolume", "StorageClass"))):
            (complete / f"{name}.json").write_text(as_list(items))
        for words in (["status"], ["drain", "--temporary", "--node", NODES[0]], self.restart, *questions):
            results = []
            for directory in (self.saved, complete):
                done = self.run_tool(self.tool, *words, "--current", directory, *self.status, "--json")
                self.assertIn(done.returncode, (0, 3), done.stderr)
                plan = json.loads(done.stdout.replace(str(directory), "INPUTS"))  # The command of a route names them.
                results.append({key: value for key, value in plan.items() if key not in ("fingerprint", "seal")})
            self.assertEqual(*results, words)
        return results[0]

    def saved_object(self, name):
        return next(one for one in json.loads(self.kube)["items"] if one["metadata"]["name"] == name)

    def test_stopped_operator(self):
        self.operator["spec"]["replicas"] = 0
        self.objects.remove(self.operator_pod)
        self.compare()
        self.assertEqual(self.saved_object("operator")["spec"]["replicas"], 0)

    def test_account_that_may_not_list_deployments(self):
        self.denied = {("Deployment", "all"), ("Deployment", "own")}
        self.operator_pod["status"] |= {"conditions": [condition("Ready", "False")],
                                        "containerStatuses": [{"state": {"waiting": {"reason": "CrashLoopBackOff"}}}]}
        self.compare()
        self.assertEqual(self.saved_object("operator-1")["status"], self.operator_pod["status"])

    def test_account_of_one_namespace(self):
        self.denied = {("Deployment", "all")}
        self.operator["metadata"]["namespace"] = "db"
        self.compare()
        self.assertEqual(self.saved_object("operator")["status"], self.operator["status"])

    def test_unhealthy_nodes_and_volumes(self):
        first, second, *_ = self.of_kind("Node")
        first["spec"]["taints"] = [{"key": "broken", "effect": "NoSchedule", "timeAdded": TIME}]
        second["status"]["conditions"] = [condition("DiskPressure", "True"), condition("Ready", "Unknown")]
        self.of_kind("PersistentVolume")[0]["metadata"]["deletionTimestamp"] = TIME
        self.compare()
        self.assertIn("DiskPressure", (self.saved / "nodes.json").read_text())

    def test_budget_that_also_covers_a_failed_neighbour(self):
        neighbour = resource("Pod", "client", "db", spec={"nodeName": NODES[-1], "containers": [{"name": "app", "env": [SECRET]}]},
                             status={"phase": "Running", "conditions": [condition("Ready", "False")]})
        count = len(self.of_kind("Pod")) - 1
        self.objects += [owned(neighbour, "ReplicaSet", "client"),
                         resource("PodDisruptionBudget", "all", "db", "policy/v1", spec={"minAvailable": count, "selector": {}})]
        self.compare()


class FoundationDb(Trimming, PluginTest):
    tool, manifest, creates, state_file = "hfdb", "fdb.yaml", "--current", "cluster.yaml"
    restart = ("plan", "--set", "processes.general.podTemplate.spec.terminationGracePeriodSeconds=60")

    def test_operator_without_the_binaries_of_an_upgrade(self):
        self.denied = {("Deployment", "all"), ("Deployment", "own")}
        self.compare(["plan", "--set", "version=7.4.5"])

    def test_operator_of_other_clusters(self):
        self.clusters[0]["metadata"]["labels"] = {"team": "web"}
        self.assertIn("team!=web", json.dumps(self.compare()))


class Tidb(Trimming, PluginTest):
    tool, manifest, creates, state_file = "htidb", "tidb.yaml", "--desired", "current.yaml"
    restart = ("plan", "--set", "version=v8.5.3")
    growth = ("plan", "--set", "pd.requests.storage=40Gi")

    def complete_objects(self):
        self.objects = self.of_kind("StatefulSet", "Pod")
        for one in self.of_kind("StatefulSet"):
            owned(one, "TidbCluster", "shop", "pingcap.com/v1alpha1")
        for one in self.of_kind("Pod"):
            name, labels = one["metadata"]["name"], one["metadata"]["labels"]
            owned(one, "StatefulSet", name.rsplit("-", 1)[0])
            # Without the operator's labels, a PVC is trimmed.
            if (component := labels["app.kubernetes.io/component"]) != "tidb":
                self.objects.append(resource("PersistentVolumeClaim", f"{component}-{name}", "db", spec={"storageClassName": "disks"},
                                             status={"phase": "Bound", "capacity": {"storage": "10Gi"}}))
        self.clusters[0]["spec"]["pd"]["storageClassName"] = "disks"

    def codes_of_growth(self):
        return [one["code"] for one in self.compare(self.growth).get("warnings", [])]

    def test_volumes_of_one_host_grow_if_their_class_allows_it(self):
        self.assertNotIn("W-STORAGE-IGNORED", self.codes_of_growth())
        self.disks["allowVolumeExpansion"] = False
        self.assertIn("W-STORAGE-IGNORED", self.codes_of_growth())

    def test_a_feature_gate_in_a_variable(self):
        container = self.operator["spec"]["template"]["spec"]["containers"][0]
        container |= {"args": ["-features=$(GATES)"], "env": [SECRET, {"name": "GATES", "value": "VolumeReplacing=true"}]}
        self.assertIn("VOLUME_REPLACED", [step["reason"]["code"] for step in self.compare(self.growth)["steps"]])

    def test_static_local_volumes_do_not_grow(self):
        self.disks["provisioner"] = "kubernetes.io/no-provisioner"
        self.assertIn("W-STORAGE-IGNORED", self.codes_of_growth())


if __name__ == "__main__":
    main()
