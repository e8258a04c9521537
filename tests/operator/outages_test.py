#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Where the pods of drained nodes stay, and what a drain and a roll make of that."""

import collections
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
from laws.clusters import Shape
from laws.trials import build
from survival_test import Clusters, warnings


def waves(plan):
    return [[one["name"] for one in (step["subject"], *step.get("targets", []))] for step in plan["steps"] if step["action"] == "drain-node"]


def moves(plan):
    return {pod: place["node_after"] for pod, place in plan["objects"]["pod"].items() if "node_after" in place}


class Tidb(Clusters):
    db, replicas = "tidb", 3

    def shape(self, **changes):
        """Each of the three hosts has a vote and a replica."""
        return Shape(self.db, **{"zones": 1, "hosts": 3, "spares": 0, "cpus": 64, "data_pods": 3, "replicas": self.replicas} | changes)

    def small_pool(self, without="", **changes):
        return self.write(build(self.shape(**changes)), without)

    def single_outages(self, inputs):
        return [self.ask(inputs, *words, "--node=node-01") for words in (["drain", "--temporary"], ["roll"])]

    def test_one_outage_crowds_the_other_hosts(self):
        for plan in self.single_outages(self.small_pool()):
            self.assertEqual(plan["verdict"], "caution")
            self.assertIn("required pod anti-affinity or another node", warnings(plan)["W-SINGLE-HOST"])

    def test_drain_reports_the_lower_tolerance(self):
        tolerance = self.single_outages(self.small_pool())[0]["tolerance"]
        self.assertEqual((tolerance["before"], tolerance["after"]), (1, 0))

    def test_roll_that_would_get_stuck_has_no_waves(self):
        plan = self.ask(self.small_pool(), "roll")
        self.assertEqual(([block["code"] for block in plan["blocked"]], plan["steps"], moves(plan)), (["B-NO-SAFE-ORDER"], [], {}))
        forced = self.ask(self.small_pool(), "roll", "--allow-unsafe")
        self.assertEqual((forced["verdict"], len(waves(forced))), ("unsafe", 3))

    def test_each_fix_makes_the_roll_safe(self):
        for fix in ({"has_host_rule": True}, {"has_local_disks": True}, {"spares": 1}):
            inputs = self.small_pool(**fix)
            for plan in (self.ask(inputs, "roll"), *self.single_outages(inputs)):
                self.assertEqual(plan["verdict"], "safe", fix)

    def test_pods_move_on_from_wave_to_wave(self):
        """The empty node would fit into the first wave, but the evicted pods need it. It then has pods of its own to evict."""
        plan = self.ask(self.small_pool(spares=1, servers=3), "roll")
        self.assertEqual([len(wave) for wave in waves(plan)], [1, 1, 1, 1])
        after = collections.Counter(place.get("node_after", place["node"]) for place in plan["objects"]["pod"].values())
        self.assertEqual((sorted(after.values()), after[waves(plan)[-1][0]]), ([3, 3, 3], 0))

    def test_missing_input_is_an_open_check(self):
        for without in ("nodes", "volumes"):
            for plan in self.single_outages(self.small_pool(without)):
                self.assertEqual(plan["verdict"], "unchecked", without)

    def test_saved_roll_is_judged_with_its_moves(self):
        """Without the empty node, the same waves are no longer safe."""
        saved = self.new_directory() / "plan.json"
        inputs = self.small_pool(spares=1)
        self.ask(inputs, "roll", "--save-plan", saved)
        harness.run("hplan", "check", saved, "--current", inputs, status=0)
        harness.run("hplan", "check", saved, "--current", self.small_pool(), status=3)

    def test_rule_of_the_pool_is_a_danger_if_allowed(self):
        cluster = build(self.shape(spares=2, has_local_disks=True))
        cluster.add_control_plane(cluster.nodes[-3:], cluster.nodes[-1])
        plan = self.ask(self.write(cluster), "drain", "--temporary", "--node=node-02", "--allow-unsafe")
        self.assertEqual((plan["verdict"], bool(plan["steps"])), ("unsafe", True))
        self.assertIn("control plane", warnings(plan)["W-NODE-HELD"])


class Fdb(Tidb):
    db, replicas = "fdb", 2

    def test_operator_replaces_a_coordinator_that_shares_its_host(self):
        for plan in self.single_outages(self.small_pool(hosts=4, data_pods=4, voters=4)):
            self.assertEqual(plan["verdict"], "safe")


class Stores(Clusters):
    db = "tidb"

    def test_pods_compete_for_the_last_capacity(self):
        """Only node-02 has free capacity, for the store or for the TiDB server. PD's pod cannot move."""
        cluster = build(Shape("tidb", zones=1, hosts=3, spares=0, cpus=64, data_pods=3, servers=2))
        for node in ("node-00", "node-02"):
            cluster.find("Node", node)["status"]["allocatable"]["cpu"] = "9200m"
        cluster.find("Pod", "shop-pd-1")["spec"]["nodeSelector"] = {"kubernetes.io/hostname": "node-01"}
        for words in (["drain"], ["roll"]):
            self.assertIn("TiKV survives", warnings(self.ask(self.write(cluster), *words, "--node=node-01"))["W-SINGLE-HOST"])

    def test_stores_that_the_roll_brings_together(self):
        """Without an empty node, some later wave stops two stores. It waits for PD, and its script accepts that."""
        plan = self.ask(self.write(zones=1, hosts=4, spares=0, cpus=64, data_pods=4), "roll")
        self.expect(plan, "safe", "A-STORES-JOIN")
        self.assertIn("every Region has a majority", " ".join(step.get("detail", "") for step in plan["steps"]))
        self.assertTrue(plan["objects"]["finding"]["db/tc/shop A-REGION-PLACEMENT"]["is_acceptable"])

    def test_budget_counts_the_pods_that_have_moved(self):
        """The budget allows one store at a time. At first, the empty nodes could join any wave."""
        plan = self.ask(self.write(hosts=6, spares=3, domain="zone", has_budgets=True, has_host_rule=True, servers=3), "roll")
        self.assertEqual(plan["verdict"], "safe")
        self.assertGreater(len(waves(plan)), 6)


if __name__ == "__main__":
    harness.main()
