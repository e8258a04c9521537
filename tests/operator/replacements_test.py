#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""`htidb drain --permanent` under operator v1, on generated clusters. The golden cases replace-* cover operator v2."""

import json
import pathlib
import random
import shlex
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
from complete_clusters import ZONE
from laws.clusters import Shape, draw_shape
from laws.trials import build
from survival_test import Clusters

REJECTED = ("unsafe", "blocked")
STORE, MEMBER = "shop-tikv-1", "shop-pd-1"
CLUSTER_ID = build(Shape("tidb")).files()["member"]["header"]["cluster_id"]


def scaling(plan):
    return [f"{step['action']} {step['subject']['name']}" for step in plan["steps"] if step["action"].startswith("scale-")]


class Replacements(Clusters):
    db = "tidb"

    def cluster(self, **shape):
        """Returns it with the node of STORE, which also has MEMBER."""
        cluster = build(Shape("tidb", **{"domain": "zone", "has_zone_rule": True, "has_host_rule": True, "spares": 6} | shape))
        node = cluster.host_of[STORE]
        cluster.pod(MEMBER)["spec"]["nodeName"] = cluster.host_of[MEMBER] = node
        return cluster, node

    def drain(self, cluster, node, *words):
        return self.ask(self.write(cluster), "drain", "--permanent", "--node", node, *words)

    def kill(self, cluster, node):
        cluster.lose_node(cluster.find("Node", node), 600)
        for pod in (pod for pod, host in cluster.host_of.items() if host == node):
            cluster.set_ready(pod, False, 600)
            if "-tidb-" not in pod:
                cluster.lose_server(pod)

    def test_random_clusters_end_without_the_node_and_with_their_size(self):
        accepted = 0
        for seed in range(60 if harness.IS_LONG else 12):
            with self.subTest(seed=seed):
                draw = random.Random(seed)
                cluster = build(draw_shape("tidb", draw))
                node = cluster.host_of[draw.choice(cluster.data_pods)]
                if draw.random() < 0.5:
                    self.kill(cluster, node)
                accepted += self.follow(cluster, node)
        self.assertGreater(accepted, 3)

    def follow(self, cluster, node):
        inputs, saved = self.write(cluster), self.new_directory() / "plan.json"
        plan = self.ask(inputs, "drain", "--permanent", "--node", node, "--save-plan", saved)
        if plan["verdict"] in REJECTED:
            self.assertEqual([step for step in plan["steps"] if plan["blocked"] and step.get("commands") and "by_hand" in step["tidb"]], [])
            return False

        old = {pod for pod, host in cluster.host_of.items() if host == node and "-tidb-" not in pod}
        self.assertEqual({step["subject"]["name"] for step in plan["steps"] if step["reason"]["code"] == "VOLUME_REPLACED"}, old)
        end = self.new_directory() / "end"
        end.write_text(harness.run("hplan", "after", saved, inputs).stdout)
        again = harness.plan("htidb", "drain", end, "--permanent", "--node", node)
        self.assertEqual(again["steps"], [])
        self.assertEqual(harness.plan("htidb", "plan", end)["steps"], [])
        self.assertEqual(len(harness.plan("hplan", "check", saved, end)["made"]), len(plan["steps"]))
        return True

    def test_the_only_store_of_a_zone_needs_a_temporary_one(self):
        plan = self.drain(*self.cluster(data_pods=3, hosts=3, spares=9))
        self.assertNotIn(plan["verdict"], REJECTED, plan["assessment"])
        stores = [step for step in scaling(plan) if "tikv" in step]
        self.assertEqual((stores[0], stores[-1]), ("scale-out shop-tikv-3", "scale-in shop-tikv-3"))

    def test_missing_nodes_are_named_and_suffice(self):
        cluster, node = self.cluster(data_pods=3, hosts=3, spares=0)
        (block,) = self.drain(cluster, node)["blocked"]
        self.assertRegex(block["remedies"][0]["text"], rf"^add \d nodes? (like {node}|with)")

    def test_the_quorum_of_pd_is_kept(self):
        cluster, node = self.cluster()
        cluster.lose_server("shop-pd-2")
        plan = self.drain(cluster, node)
        self.assertEqual(([block["code"] for block in plan["blocked"]], plan["steps"]), (["U-PD-QUORUM"], []))
        self.kill(cluster, node)
        self.assertEqual(self.drain(cluster, node)["blocked"][0]["code"], "B-PD-NO-QUORUM")

    def test_no_member_is_replaced_while_the_operator_restarts_pods(self):
        cluster, node = self.cluster()
        cluster.resource["spec"]["version"] = "v8.5.6"
        self.assertIn("U-OPERATOR-BUSY", [block["code"] for block in self.drain(cluster, node)["blocked"]])

    def test_other_changes_need_a_stage_of_their_own(self):
        inputs, words = self.write(self.cluster()[0]), ["plan", "--permanent", "--set=pd.requests.storage=5Gi"]
        self.assertIn("B-NOT-ALONE", [block["code"] for block in self.ask(inputs, *words, "--set=tidb.replicas=4")["blocked"]])
        self.assertNotIn(self.ask(inputs, *words, "--then", "--set=tidb.replicas=4")["verdict"], REJECTED)

    def test_the_last_replicas_are_not_deleted(self):
        cluster, node = self.cluster()
        self.kill(cluster, node)
        cluster.lose_server("shop-tikv-2")
        self.assertIn(self.drain(cluster, node)["verdict"], REJECTED)

    def test_a_dead_node_needs_force(self):
        cluster, node = self.cluster()
        self.assertNotIn("--force", json.dumps(self.drain(cluster, node)["steps"]))
        self.kill(cluster, node)
        plan = self.drain(cluster, node)
        self.assertNotIn(plan["verdict"], REJECTED, plan["assessment"])
        self.assertIn(f"delete pod {STORE} --ignore-not-found --force", json.dumps(plan["steps"]))
        self.assertNotIn("evict-leader", json.dumps(plan["steps"]))

    def recreate(self, cluster, pod, zone):
        """The pod has a new PVC on an empty node, and has not joined yet."""
        node = next(name for name, own in cluster.zone_of.items() if own == zone and name not in cluster.host_of.values())
        cluster.pod(pod)["spec"]["nodeName"] = cluster.host_of[pod] = node
        cluster.pod(pod)["metadata"]["creationTimestamp"] = cluster.stamp(10)
        cluster.set_ready(pod, False, 10)

    def test_hplan_follows_every_state(self):
        cluster, node = self.cluster()
        saved, zone = self.new_directory() / "plan.json", cluster.find("Node", node)["metadata"]["labels"][ZONE]
        plan = self.drain(cluster, node, "--save-plan", saved)
        self.assertEqual(scaling(plan), [f"{action} {pod}" for pod in (MEMBER, STORE) for action in ("scale-in", "scale-out")])

        def expect(steps):
            self.assertEqual(harness.plan("hplan", "check", saved, self.write(cluster), status=0).get("made", []), list(range(1, steps + 1)))

        expect(0)
        cluster.find("Node", node)["spec"]["unschedulable"] = True
        expect(1)
        member = cluster.members.pop(1)
        expect(1)
        self.recreate(cluster, MEMBER, zone)
        expect(2)
        cluster.members.append(member | {"member_id": 999, "health": False})
        expect(2)
        cluster.members[-1]["health"] = True
        cluster.set_ready(MEMBER, True, 5)
        expect(3)

        store = cluster.store(STORE)
        store["store"]["state_name"] = "Offline"
        expect(3)
        store["store"]["state_name"] = "Tombstone"
        store["status"].update(region_count=0, leader_count=0, region_size=0)
        expect(3)
        self.recreate(cluster, STORE, zone)
        expect(4)
        store["store"].update(state_name="Up", id=99)
        cluster.set_ready(STORE, True, 5)
        expect(5)

    def run_commands(self, text, state, listed, owner=STORE, cluster_id=CLUSTER_ID):
        """Runs shell text against a PD whose store 2 has this state. Returns the exit status and the deletions."""
        directory = self.new_directory()
        stores = [{"store": {"id": number, "address": f"{STORE}.peer:20160", "state_name": "Up"}} for number in listed]
        (directory / "pd-ctl").write_text(f"""#!/bin/sh
case "$3 ${{4-}}" in
  'store 2') echo '{json.dumps({"store": {"state_name": state, "address": f"{owner}.peer:20160"}, "status": {}})}' ;;
  'store delete') echo "$*" >>{directory}/removed ;;
  'member ') echo '{json.dumps({"header": {"cluster_id": cluster_id}})}' ;;
  'store ') echo '{json.dumps({"stores": stores})}' ;;
esac
""")
        (directory / "kubectl").write_text(f"""#!/bin/sh
case "$*" in
  *delete*) echo "$*" >>{directory}/deleted ;;
  'get node'*) echo '{{"spec": {{"unschedulable": true}}}}' ;;
  *) exit 1 ;;
esac
""")
        for name in ("pd-ctl", "kubectl"):
            (directory / name).chmod(0o755)
        (directory / "deleted").touch()
        (directory / "script").write_text(text)
        environment = harness.environment()
        environment["PATH"] = f"{directory}:{environment['PATH']}"
        done = subprocess.run(["sh", directory / "script", "--timeout=0"], env=environment, capture_output=True, check=False)
        self.has_removed_store = (directory / "removed").exists()
        return done.returncode, (directory / "deleted").read_text()

    def test_no_volume_is_deleted_before_its_store_is_tombstone(self):
        cluster = build(Shape("tidb", domain="zone", voters=1, hosts=9))
        words = ["drain", self.write(cluster), "--permanent", "--node", cluster.host_of[STORE]]
        script = harness.run("htidb", *words, "--format=shell").stdout
        pasted = "\n".join(command["text"] for step in harness.plan("htidb", *words)["steps"] for command in step.get("commands", []))
        # In the last case, the script is run again after the pod has got a new store.
        for state, listed in (("Offline", [2]), ("Offline", []), ("Down", [2]), ("Tombstone", [99])):
            self.assertEqual(self.run_commands(script, state, listed), (4, ""))
            self.assertEqual(self.run_commands(pasted, state, listed)[1], "")
        for text in (script, pasted):
            self.assertIn(f"delete pvc tikv-{STORE}", self.run_commands(text, "Tombstone", [])[1])

    def test_no_store_of_another_cluster_is_deleted(self):
        cluster = build(Shape("tidb", domain="zone", voters=1, hosts=9))
        words = ["drain", self.write(cluster), "--permanent", "--node", cluster.host_of[STORE]]
        pasted = "\n".join(command["text"] for step in harness.plan("htidb", *words)["steps"] for command in step.get("commands", []))
        for owner, cluster_id, is_removed in ((STORE, CLUSTER_ID, True), ("other-tikv-1", CLUSTER_ID, False), (STORE, CLUSTER_ID // 2, False)):
            for text in (harness.run("htidb", *words, "--format=shell").stdout, pasted):
                self.run_commands(text, "Up", [2], owner, cluster_id)
                self.assertEqual(self.has_removed_store, is_removed, (owner, cluster_id))

    def test_a_second_run_does_not_scale_out_again(self):
        cluster, node = self.cluster(data_pods=3)
        steps = harness.plan("htidb", "drain", self.write(cluster), "--permanent", "--node", node)["steps"]
        gates = next(step["done_when"] for step in steps if step["action"] == "scale-out" and step["reason"]["code"] == "SPARE_REPLICA")
        for claims, status in ((cluster.of_kind("PersistentVolumeClaim"), 1), ([], 0)):
            kubectl = f"kubectl() {{ case $* in *pvc*) echo {shlex.quote(json.dumps({'items': claims}))} ;; *) return 1 ;; esac; }}"
            script = "\n".join([kubectl, " && ".join(f"{{ {gate['command']}; }}" for gate in gates)])
            self.assertEqual(subprocess.run(["sh", "-c", script], capture_output=True, check=False).returncode, status)

    def test_every_format_has_the_commands(self):
        cluster, node = self.cluster()
        inputs = self.write(cluster)
        for name in ("text", "json", "markdown", "html", "shell", "brief"):
            output = harness.run("htidb", "drain", inputs, "--permanent", "--node", node, "--format", name).stdout
            for part in ("store delete 2", "member delete id 102", "Tombstone"):
                self.assertIn(part, output, name)


if __name__ == "__main__":
    harness.main()
