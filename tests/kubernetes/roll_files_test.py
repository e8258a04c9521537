#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""hfdb roll and htidb roll on the sample databases: the selection, what blocks a roll, budgets, and saved plans."""
import json
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

from server import as_list, documents, resource

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness


def steps(plan, action):
    return [step for step in plan["steps"] if step["action"] == action]


def names(step):
    return [one["name"] for one in (step["subject"], *step.get("targets", []))]


def waves(plan):
    return [names(step) for step in steps(plan, "drain-node")]


def codes(items):
    return {one["code"] for one in items}


def local_volume(namespace, claim, node):
    term = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": [node]}]}
    return resource("PersistentVolume", claim, spec={"claimRef": {"namespace": namespace, "name": claim},
                                                     "nodeAffinity": {"required": {"nodeSelectorTerms": [term]}}})


class Sample(unittest.TestCase):
    def setUp(self):
        temporary = tempfile.TemporaryDirectory()
        self.addCleanup(temporary.cleanup)
        self.saved = pathlib.Path(temporary.name, "plan.json")
        self.inputs = shutil.copytree(harness.ROOT / "data" / self.sample, self.saved.with_name("inputs"))

    def write(self, name, items):
        (self.inputs / f"{name}.json").write_text(as_list(items))

    def ask(self, command, *words):
        return harness.plan(self.tool, command, "--current", self.inputs, *words)

    def budget(self, labels, **spec):
        self.write("budgets", [resource("PodDisruptionBudget", "b", self.namespace, "policy/v1", spec=spec | {"selector": {"matchLabels": labels}})])

    def drain_warnings(self, node):
        return codes(self.ask("drain", "--temporary", "--node", node)["warnings"])

    def budget_notes(self):
        return {code for code in codes(self.ask("status")["findings"]) if code.startswith("N-BUDGET")}


class FoundationDb(Sample):
    """Storage runs on node-1 to node-3, and logs on node-4 to node-7. The volumes are local."""
    tool, sample, namespace = "hfdb", "fdb/density", "fdb"

    def setUp(self):
        super().setUp()
        self.nodes = [resource("Node", f"node-{i}", labels={"kubernetes.io/hostname": f"node-{i}", "pool": "db" if i < 8 else "web"},
                               status={"allocatable": {"cpu": "64", "memory": "256Gi", "pods": "110"}}) for i in range(1, 13)]
        self.write("nodes", self.nodes)
        pods = [one for one in json.loads((self.inputs / "pods.json").read_text())["items"] if one["kind"] == "Pod"]
        self.write("volumes", [local_volume("fdb", f"{pod['metadata']['name']}-data", pod["spec"]["nodeName"]) for pod in pods])

    def edit_status(self, edit):
        status = json.loads((self.inputs / "status.json").read_text())
        edit(status["cluster"])
        (self.inputs / "status.json").write_text(json.dumps(status))

    def test_idle_nodes_are_spread_over_the_waves(self):
        plan = self.ask("roll")
        self.assertEqual((plan["verdict"], [len(wave) for wave in waves(plan)]), ("safe", [3, 3, 3, 3]))
        self.assertEqual(len(waves(self.ask("roll", "--max-nodes", "2"))), 6)

    def test_selectors(self):
        counts = {"pool=db": 7, "pool==web": 5, "pool!=db": 5, "pool in (db, web),!spot": 12, "pool,pool notin (x,web)": 7}
        self.assertEqual({one: sum(map(len, waves(self.ask("roll", "-l", one)))) for one in counts}, counts)
        for words, message in ((["-l", "pool=x"], "no node matches"), (["-l", "pool in db"], "expected a label"), (["-l", ""], "expected a label"),
                               (["--node", "node-99"], "no node named")):
            self.assertIn(message, harness.run("hfdb", "roll", "--current", self.inputs, *words, status=1).stderr)

    def test_released_abbreviations_stay_unique(self):
        self.assertEqual(self.ask("plan", "--max", "500", "--se", "storageServersPerPod=2")["options"]["max_passes"], 500)

    def test_drain_is_one_wave(self):
        commands = [one["text"] for step in self.ask("roll", "--node", "node-2")["steps"] for one in step.get("commands", [])]
        local = [re.sub("kubectl .* -- fdbcli --timeout=40", "fdbcli", text) for text in commands]
        self.assertEqual(local[:3], self.ask("drain", "--temporary", "--node", "node-2")["start_commands"])

    def test_states_of_nodes(self):
        self.nodes[7]["status"]["conditions"] = [{"type": "Ready", "status": "Unknown"}]
        self.nodes[8]["spec"] = {"unschedulable": True}
        for node in self.nodes[9:]:
            node["metadata"]["labels"]["node-role.kubernetes.io/control-plane"] = ""
        self.write("nodes", self.nodes)
        plan = self.ask("roll", "-l", "pool=web")
        self.assertEqual([(one["code"], one["subject"]["name"]) for one in plan["blocked"]], [("B-NODE", "node-8")])
        self.assertEqual([names(step) for step in steps(plan, "uncordon-node")], [["node-10"], ["node-11"], ["node-12"]])

    def test_replica_on_an_unready_node_is_missing(self):
        self.nodes[2]["status"]["conditions"] = [{"type": "Ready", "status": "Unknown"}]
        self.write("nodes", self.nodes)
        self.assertFalse(self.ask("status")["summary"]["is_fully_replicated"])
        self.assertIn("degraded", codes(self.ask("plan", "--set", "processes.general.customParameters=[cache_memory=3GiB]")["warnings"]))

    def test_skipped_cluster_gets_no_new_pods(self):
        (cluster,) = documents((self.inputs / "cluster.yaml").read_text())
        cluster["spec"]["skip"] = True
        (self.inputs / "cluster.yaml").write_text(json.dumps(cluster, default=str))
        self.assertEqual(codes(self.ask("roll")["blocked"]), {"B-NOT-RECONCILED"})
        self.assertEqual(self.ask("drain", "--temporary", "--node", "node-2")["verdict"], "blocked")

    def test_idle_operator_recreates_no_pods(self):
        for replicas, flags, is_idle in ((1, [], False), (0, [], True), (1, ["--allow-automount-service-account-token=false"], True)):
            container = {"name": "manager", "image": "foundationdb/fdb-kubernetes-operator:v2.33.0", "args": flags}
            spec = {"replicas": replicas, "template": {"spec": {"containers": [container]}}}
            self.write("operator", [resource("Deployment", "operator", "fdb", "apps/v1", spec=spec)])
            self.assertEqual(("B-NOT-RECONCILED" in codes(self.ask("roll")["blocked"]), "W-NO-RETURN" in self.drain_warnings("node-2")), (is_idle, is_idle))

    def test_operator_that_is_not_available(self):
        spec = {"template": {"spec": {"containers": [{"name": "manager", "image": "foundationdb/fdb-kubernetes-operator:v2.33.0"}]}}}
        for available, verdict in (("True", "safe"), ("False", "blocked")):
            status = {"conditions": [{"type": "Available", "status": available}]}
            self.write("operator", [resource("Deployment", "operator", "fdb", "apps/v1", spec=spec, status=status)])
            self.assertEqual(self.ask("drain", "--temporary", "--node", "node-2")["verdict"], verdict)

    def test_pod_must_be_able_to_return_to_its_volume(self):
        self.write("others", [resource("Pod", "queue", "other", spec={"nodeName": "node-9", "volumes": [{"persistentVolumeClaim": {"claimName": "c"}}]}),
                              local_volume("other", "c", "node-9")])
        for spec in ({}, {"unschedulable": True}, {"taints": [{"key": "old", "effect": "NoSchedule"}]}):
            self.nodes[8]["spec"] = spec
            self.write("nodes", self.nodes)
            self.assertEqual([one["subject"]["name"] for one in self.ask("roll")["blocked"]], ["node-9"] * bool(spec))

    def test_drain_lifts_the_cordon_but_no_other_taint(self):
        for key, is_stranded in (("node.kubernetes.io/unschedulable", False), ("node.kubernetes.io/disk-pressure", True), ("old", True)):
            self.nodes[1]["spec"] = {"unschedulable": True, "taints": [{"key": key, "effect": "NoSchedule"}]}
            self.write("nodes", self.nodes)
            self.assertEqual("W-NO-RETURN" in self.drain_warnings("node-2"), is_stranded)
            self.assertNotIn("W-NO-RETURN", self.drain_warnings("node-3"))

    def test_data_without_a_volume(self):
        items = json.loads((self.inputs / "pods.json").read_text())["items"]
        self.write("pods", [one for one in items if one["metadata"]["name"] != "sample-cluster-storage-2-data"])
        self.assertIn("outage-no-volume", codes(self.ask("roll")["warnings"]))
        self.assertIn("outage-no-volume", self.drain_warnings("node-2"))

    def test_healing_blocks_even_with_all_replicas(self):
        """A pod that has moved to another node can share its zone with the other replica of its data."""
        self.edit_status(lambda cluster: cluster["data"]["state"].update(healthy=False, name="healing"))
        plan = self.ask("roll")
        self.assertEqual((codes(plan["blocked"]), plan["steps"]), ({"B-DEGRADED"}, []))

    def test_rebalancing_that_is_off_stays_off(self):
        self.assertTrue(steps(self.ask("roll"), "resume-rebalancing"))
        self.edit_status(lambda cluster: cluster.update(data_distribution_disabled_for_rebalance=True))
        self.assertFalse(steps(self.ask("roll"), "resume-rebalancing"))

    def test_script_accepts_no_danger(self):
        self.edit_status(lambda cluster: cluster.setdefault("qos", {}).update(worst_data_lag_storage_server={"seconds": 500}))
        self.assertIn("fdb/fdb/sample-cluster outage-lag danger", self.ask("roll")["objects"]["finding"])
        self.assertNotRegex(harness.run("hfdb", "roll", "--current", self.inputs, "--format", "shell", status=3).stdout, "reviewed=.*outage-lag")

    def test_other_pods(self):
        stranger = resource("Pod", "x-log-1", "other", labels={"foundationdb.org/fdb-process-group-id": "log-1"}, spec={"nodeName": "node-9"})
        bare = resource("Pod", "debug", "other", spec={"nodeName": "node-9"})
        bare["metadata"]["uid"] = "1"
        for pod, verdict in ((stranger, "unchecked"), (bare, "caution")):
            self.write("others", [pod])
            self.assertEqual((self.ask("roll")["verdict"], self.ask("roll", "-l", "pool=db")["verdict"]), (verdict, "safe"))

    def test_budgets(self):
        for least, count, notes in ((7, 0, {"N-BUDGET-BLOCKS"}), (6, 7, set()), (5, 4, {"N-BUDGET-TOO-LOOSE"})):
            self.budget({}, minAvailable=least)
            self.assertEqual((len(waves(self.ask("roll", "-l", "pool=db"))), self.budget_notes()), (count, notes))
            self.assertEqual("W-BUDGET" in codes(self.ask("drain", "--temporary", "--node", "node-2")["warnings"]), count == 0)

    def budget_commands(self):
        return " && ".join(one["action"] for one in self.ask("status")["findings"] if "action" in one)

    def test_printed_budget(self):
        creation = r"^kubectl -n fdb create poddisruptionbudget sample-cluster --min-available=6 --selector='\S+class in \(log,storage\)'"
        self.assertRegex(self.budget_commands(), creation + "$")
        self.budget({}, minAvailable=5)
        self.assertRegex(self.budget_commands(), creation + " && kubectl -n fdb delete poddisruptionbudget b$")
        self.budget({}, minAvailable=6)
        self.assertEqual(self.budget_commands(), "")

    def test_budgets_of_two_classes_add_up(self):
        self.write("budgets", [resource("PodDisruptionBudget", name, "fdb", "policy/v1", spec={
            "minAvailable": least, "selector": {"matchLabels": {"foundationdb.org/fdb-process-class": name}}}) for name, least in (("log", 3), ("storage", 2))])
        self.assertEqual(self.budget_notes(), {"N-BUDGET-TOO-LOOSE"})

    def test_prepared_node_counts_only_if_it_is_cordoned(self):
        """node-4 has a log and node-2 a storage server, and any two stateful pods can be coordinators."""
        (self.inputs / "volumes.json").unlink()  # A pod with a local volume could not return to a node that stays cordoned.
        for is_cordoned, label in ((True, "false"), (False, "true"), (True, "true")):
            self.nodes[3]["spec"] = {"unschedulable": is_cordoned}
            self.nodes[3]["metadata"]["labels"]["ballast/prepared"] = label
            self.write("nodes", self.nodes)
            for words in (["roll"], ["roll", "--node=node-2"], ["drain", "--temporary", "--node=node-2"]):
                self.assertEqual(self.ask(*words)["steps"] == [], is_cordoned and label == "true", words)
        self.assertEqual(self.ask("roll", "--node=node-2", "--node=node-4")["blocked"], [])

    def test_loss_without_preparation(self):
        plan = self.ask("roll")
        for wave in waves(plan):
            alone = self.ask("roll", *(f"--node={node}" for node in wave))
            self.assertEqual(alone["objects"]["database"]["fdb/fdb/sample-cluster"]["loss_at_once"], "")
        self.assertIn("no replica", plan["objects"]["database"]["fdb/fdb/sample-cluster"]["loss_at_once"])

    def test_no_budget_during_a_scale_out(self):
        (cluster,) = documents((self.inputs / "cluster.yaml").read_text())
        cluster["spec"].setdefault("processCounts", {})["storage"] = 6
        (self.inputs / "cluster.yaml").write_text(json.dumps(cluster, default=str))
        self.assertEqual((self.budget_notes(), self.budget_commands()), (set(), ""))

    def test_duration(self):
        """Three of the four waves stop a storage server, and then pause for 70 s."""
        plan = self.ask("roll", "--node-minutes=10", "--save-plan", self.saved)
        self.assertEqual((plan["verdict"], plan["totals"]["seconds_at_least"]), ("safe", 4 * 600 + 3 * 70))
        harness.run("hplan", "check", self.saved, "--current", self.inputs)
        self.assertIn("W-TIME-LIMIT", codes(self.ask("roll", "--node-minutes=60")["warnings"]))

    def test_picture_of_the_waves(self):
        for i, node in enumerate(self.nodes):
            node["metadata"]["labels"]["topology.kubernetes.io/zone"] = f"<z{i % 2}>"
        self.write("nodes", self.nodes)
        page = harness.run("hfdb", "roll", "--current", self.inputs, "--format=html").stdout
        head, *rows = re.findall(r"<tr>(.*)</tr>", page.partition('<table class="pods">')[2].partition("</table>")[0])
        self.assertIn("zone &lt;z0&gt;</th><th>zone &lt;z1&gt;", head)
        self.assertEqual([[re.findall(r"node-\d+", cell) for cell in row.split("<td>")[1:]] for row in rows],
                         [[[node for node in wave if int(node[5:]) % 2 == rest] for rest in (1, 0)] for wave in waves(self.ask("roll"))])

    def test_check_notices_another_database_of_the_same_name(self):
        (cluster,) = documents((self.inputs / "cluster.yaml").read_text())
        for uid in ("staging", "production"):
            cluster["metadata"]["uid"] = uid
            (self.inputs / "cluster.yaml").write_text(json.dumps(cluster, default=str))
            if not self.saved.exists():
                self.ask("roll", "--save-plan", self.saved)
        self.assertIn("staging", harness.run("hplan", "check", self.saved, "--current", self.inputs, status=3).stdout)

    def test_unreadable_budget_is_no_permission(self):
        self.budget({}, maxUnavailable="one")
        self.assertEqual(codes(self.ask("roll")["blocked"]), {"B-BUDGET"})

    def test_budget_without_its_pods_is_not_checked(self):
        self.budget({"app": "web"}, maxUnavailable=0)
        self.assertEqual(self.ask("roll")["verdict"], "unchecked")

    def test_saved_plan(self):
        plan = self.ask("roll", "-l", "pool=db", "--save-plan", self.saved)
        for form in ("text", "markdown", "html", "shell"):
            self.assertIn(plan["headline"], harness.run("hplan", "show", self.saved, "--format", form).stdout)
        lines = harness.run("hplan", "show", self.saved, "--format", "brief").stdout.splitlines()
        self.assertEqual([line.split("\t")[2].split(",") for line in lines], waves(plan))
        harness.run("hplan", "check", self.saved, "--current", self.inputs)
        self.budget({}, minAvailable=6)
        self.assertIn("allows 1 eviction", harness.run("hplan", "check", self.saved, "--current", self.inputs, status=3).stdout)

    def test_check_notices_a_node_that_joined_the_pool(self):
        self.ask("roll", "-l", "pool=db", "--save-plan", self.saved)
        for pool, status in (("web", 0), ("db", 3)):
            self.write("new-node", [resource("Node", "newcomer", labels={"pool": pool})])
            output = harness.run("hplan", "check", self.saved, "--current", self.inputs, status=status).stdout
        self.assertIn("new nodes of the pool: newcomer", " ".join(output.split()))

    def test_script_needs_a_command(self):
        script = harness.run("hfdb", "roll", "--current", self.inputs, "--format", "shell").stdout
        done = subprocess.run(["sh", "-c", script], cwd=self.inputs, env=harness.environment(), capture_output=True, text=True, check=False)
        self.assertEqual((done.returncode, "the command for each node is missing" in done.stderr), (2, True))


class Tidb(Sample):
    tool, sample, namespace = "htidb", "tidb/ledger", "db"

    def move(self, name, node):
        items = [item for one in documents((self.inputs / "pods.yaml").read_text()) for item in one.get("items", [one])]
        next(one for one in items if one["metadata"]["name"] == name)["spec"]["nodeName"] = node
        (self.inputs / "pods.yaml").write_text(as_list(items))

    def test_leader_is_followed_through_the_waves(self):
        plan = self.ask("roll")
        self.assertEqual([(step["phase"], *names(step)) for step in steps(plan, "transfer-leader")], [(1, "ledger-pd-0"), (2, "ledger-pd-1")])
        self.assertEqual(plan["verdict"], "unchecked")

    def test_pod_on_an_unready_node_counts_as_down(self):
        self.write("nodes", [resource("Node", f"node-{i}", status={"conditions": [{"type": "Ready", "status": "Unknown" if i == 1 else "True"}]})
                             for i in range(6)])
        self.assertEqual(codes(self.ask("roll", "--node", "node-2")["blocked"]), {"B-DEGRADED"})
        for node in ("node-1", "node-2"):
            self.assertEqual([self.ask(command, "--node", node)["verdict"] for command in ("drain", "roll")], ["blocked", "blocked"])
        self.assertIn("pod-not-ready", codes(self.ask("status")["findings"]))

    def test_empty_list_of_stores(self):
        (self.inputs / "pd.json").write_text('{"count": 0, "stores": []}')
        self.assertEqual(codes(self.ask("roll")["blocked"]), {"B-DEGRADED"})

    def test_node_that_can_never_go_down(self):
        self.move("ledger-pd-1", "node-0")
        plan = self.ask("roll")
        self.assertEqual([(one["code"], one["subject"]["name"]) for one in plan["blocked"]], [("U-PD-QUORUM", "node-0")])
        self.assertEqual(sum(map(len, waves(plan))), 5)
        plan = self.ask("roll", "--allow-unsafe")
        self.assertEqual((plan["verdict"], waves(plan)[0]), ("unsafe", ["node-0"]))

    def test_budgets(self):
        for most, notes in ((0, {"N-BUDGET-BLOCKS"}), (1, set()), (2, {"N-BUDGET-TOO-LOOSE"})):
            self.budget({}, maxUnavailable=most)
            self.assertEqual(self.budget_notes(), notes)
            self.assertEqual("W-BUDGET" in codes(self.ask("drain", "--node", "node-3")["warnings"]), most == 0)


if __name__ == "__main__":
    harness.main()
