#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""What a database survives before and after a change, and how far that depends on the scheduler."""

import json
import pathlib
import shlex
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
from complete_clusters import ZONE
from laws.clusters import Shape
from laws.faults import FAULTS
from laws.trials import build


def warnings(plan):
    return {warning["code"]: warning["text"] for warning in plan["warnings"]}


class Clusters(unittest.TestCase):
    db = ""

    def new_directory(self):
        return pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def write(self, cluster=None, without="", **shape):
        directory = self.new_directory()
        for name, value in (cluster or build(Shape(self.db, **shape))).files().items():
            if name != without:
                (directory / f"{name}.json").write_text(json.dumps(value))
        return directory

    def ask(self, inputs, *words):
        return harness.plan(f"h{self.db}", *words, "--current", inputs)

    def state(self, inputs, *words):
        directory = self.new_directory()
        self.ask(inputs, "plan", *words, "--write-state", directory)
        return directory

    def expect(self, plan, verdict, code=None):
        self.assertEqual(plan["verdict"], verdict, plan["assessment"])
        if code:
            self.assertIn(code, [finding["code"] for finding in plan["warnings"] + plan["assumptions"]])


class Tidb(Clusters):
    db = "tidb"
    PIN = f"nodeSelector.{ZONE}=zone-a"

    def test_servers_in_one_zone(self):
        inputs = self.write(domain="zone")
        self.expect(self.ask(inputs, "plan", f"--set=tidb.{self.PIN}"), "caution", "W-SURVIVAL-LOST")
        new_set = ["--set=+new.tidb.replicas=2", f"--set=new.tidb.{self.PIN}"]
        self.expect(self.ask(inputs, "plan", *new_set), "safe")
        self.assertIn("W-SURVIVAL-LOST", warnings(self.ask(inputs, "plan", *new_set, "--set=tidb.replicas=0")))

    def test_fewer_hosts_count_only_for_the_weakest_component(self):
        for replicas, verdict in ((3, "safe"), (5, "caution")):
            self.expect(self.ask(self.write(zones=1, replicas=replicas, voters=5, servers=3), "plan", "--set=tidb.replicas=2"), verdict)

    def test_space_to_restore_a_host(self):
        """Two stores are left in each zone, so one of them must be able to hold the data of both."""
        for fill, lacks_space in ((0.2, False), (0.35, True)):
            plan = self.ask(self.write(domain="zone", hosts=9, data_pods=9, fill=fill), "plan", "--set=tikv.replicas=6")
            self.expect(plan, "safe")
            self.assertEqual("W-RESTORE-SPACE" in warnings(plan), lacks_space)

    def test_smaller_disks_must_restore_a_host_too(self):
        for size, lacks_space in (("500Gi", False), ("250Gi", True)):
            stages = "--set=+new.tikv.replicas=6", f"--set=new.tikv.requests.storage={size}", "--then", "--set=tikv.replicas=0"
            self.assertEqual("W-RESTORE-SPACE" in warnings(self.ask(self.write(domain="zone", spares=6), "plan", *stages)), lacks_space)

    def test_a_shortage_of_today_is_not_that_of_the_change(self):
        self.assertNotIn("W-RESTORE-SPACE", warnings(self.ask(self.write(domain="zone", fill=0.5), "plan", "--set=tidb.replicas=3")))

    def test_unknown_zones_leave_a_check_open(self):
        self.expect(self.ask(self.write(domain="zone", voters=5), "plan", "--set=pd.replicas=4"), "unsafe", "W-PD-ISOLATION-LOST")
        self.expect(self.ask(self.write(without="nodes", domain="zone", voters=5), "plan", "--set=pd.replicas=4"), "unchecked", "A-SURVIVAL")
        cluster = build(Shape("tidb", domain="zone", voters=5))
        del cluster.find("Node", "node-00")["metadata"]["labels"][ZONE]
        self.expect(self.ask(self.write(cluster), "plan", "--set=pd.replicas=4"), "unchecked", "A-SURVIVAL-PLACES")
        for edit in ("pd.replicas=4", f"tidb.{self.PIN}"):
            self.expect(self.ask(self.write(cluster, without="store"), "plan", f"--set={edit}"), "unchecked", "A-SURVIVAL-PLACES")

    def test_a_failure_does_not_hide_a_loss(self):
        cluster = build(Shape("tidb", domain="zone", voters=5))
        FAULTS["crashed-pod"](cluster, "shop-pd-2")
        self.assertIn("W-PD-ISOLATION-LOST", warnings(self.ask(self.write(cluster), "plan", "--set=pd.replicas=4")))

    def test_the_printed_rule_settles_the_choice(self):
        for naming in range(3):
            inputs = self.write(domain="zone", spares=6, naming=naming)
            plan = self.ask(inputs, "plan", "--set=pd.replicas=5")
            self.expect(plan, "unchecked", "A-SCHEDULER-CHOICE")
        rule = shlex.split("--set" + warnings(plan)["W-SCHEDULER-CHOICE"].partition("--set")[2])
        self.expect(self.ask(self.state(inputs, *rule), "plan", "--set=pd.replicas=5"), "safe")
        # The operator would add the members before they have the rule.
        self.assertNotEqual(self.ask(inputs, "plan", *rule, "--set=pd.replicas=5")["verdict"], "safe")

    def test_the_rule_of_a_new_set_counts_its_own_pods(self):
        inputs = self.write(domain="zone", has_zone_rule=True, spares=1)
        self.expect(self.ask(inputs, "plan", "--set=+next.tikv.replicas=3", "--set=tikv.replicas=0"), "safe")

    def test_a_saved_plan_may_have_other_nodes(self):
        inputs, saved = self.write(domain="zone"), self.new_directory() / "plan.json"
        plan = self.ask(inputs, "plan", "--set=tidb.replicas=3")
        del plan["seal"]
        plan["steps"] = json.loads(json.dumps(plan["steps"]).replace(plan["steps"][0]["tidb"]["placement"]["node"], "node-00"))
        saved.write_text(json.dumps(plan))
        self.assertNotIn("not valid", harness.run("hplan", "check", saved, "--current", inputs, status=None).stdout)

    def test_a_preference_decides_where_restarted_pods_go(self):
        preference = [{"weight": 1, "preference": {"matchExpressions": [{"key": ZONE, "operator": "In", "values": ["zone-a"]}]}}]
        edit = f"--set=tidb.affinity.nodeAffinity.preferredDuringSchedulingIgnoredDuringExecution={json.dumps(preference)}"
        self.expect(self.ask(self.write(domain="zone"), "plan", edit), "unchecked", "W-SCHEDULER-CHOICE")

    def test_a_goal_has_the_rules_that_it_needs(self):
        for hosts, needs_rules in ((9, True), (6, False)):
            plan = self.ask(self.write(domain="zone", hosts=hosts, spares=1, has_local_disks=True), "plan", "--goal=hosts=2")
            self.assertEqual(list(warnings(plan)), ["W-GOAL-COMMANDS"])
            self.assertEqual(ZONE in " ".join(plan["goal"]["set"]), needs_rules)

    def test_a_drained_pod_waits_or_stays_on_its_new_node(self):
        shape = {"zones": 1, "hosts": 3, "spares": 0, "data_pods": 3}
        self.expect(self.ask(self.write(**shape, has_local_disks=True), "drain", "--node=node-02"), "safe", "W-STAYS-PENDING")
        self.expect(self.ask(self.write(**shape), "drain", "--node=node-02"), "caution", "W-SINGLE-HOST")

    def test_a_drained_pod_moves_to_an_unknown_zone(self):
        cluster = build(Shape("tidb", domain="zone", hosts=3, spares=1, data_pods=3))
        del cluster.find("Node", "node-03")["metadata"]["labels"][ZONE]
        self.expect(self.ask(self.write(cluster), "drain", "--node=node-01"), "unchecked", "A-SURVIVAL-PLACES")

    def test_every_state_of_an_unsafe_edit_is_in_doubt(self):
        state = self.state(self.write(domain="zone"), "--set=tikv.config.storage.block-cache.capacity=900GB", "--stop-after=3")
        self.assertIn("A-UNSAFE-STATE", json.dumps(self.ask(state, "plan")["assumptions"]))


class Fdb(Clusters):
    db = "fdb"
    ZONED = {"domain": "zone", "is_unified": True, "replicas": 2, "voters": 4}

    def test_a_fourth_storage_pod_shares_a_zone(self):
        self.expect(self.ask(self.write(replicas=2, data_pods=3), "plan", "--set=processCounts.storage=4"), "caution", "W-SURVIVAL-LOST")
        self.expect(self.ask(self.write(**self.ZONED, data_pods=3), "plan", "--set=processCounts.storage=4"), "safe")

    def test_status_promises_what_a_drain_confirms(self):
        for fill, hosts in ((0.2, 2), (0.6, 1)):
            inputs = self.write(data_pods=5, voters=5, fill=fill)
            summary = self.ask(inputs, "status")["summary"]
            drain = self.ask(inputs, "drain", "--temporary", "--node=node-00", "--node=node-01")
            self.assertEqual((summary["host_failures"], summary["survives_zone_loss"], drain["verdict"] != "unsafe"), (hosts, hosts == 2, hosts == 2))

    def test_a_full_disk_does_not_hide_a_loss(self):
        cluster = build(Shape("fdb", cpus=32, data_pods=9, voters=5, fill=0.54))
        FAULTS["full-disk"](cluster, "shop-storage-2")
        self.expect(self.ask(self.write(cluster), "plan", "--set=processCounts.storage=8"), "caution", "W-SURVIVAL-LOST")

    def test_an_applied_template_has_steps(self):
        cluster = build(Shape("fdb", **self.ZONED))
        cluster.resource["metadata"]["generation"] += 1
        cluster.resource["spec"]["processes"]["storage"]["podTemplate"]["spec"]["terminationGracePeriodSeconds"] = 60
        self.assertEqual(self.ask(self.write(cluster), "plan")["totals"].get("recreated"), 6)

    def test_three_zones_need_no_spare(self):
        self.expect(self.ask(self.write(**self.ZONED), "plan", "--set=version=7.3.70"), "safe")

    def test_every_state_of_an_accepted_plan_passes_its_check(self):
        pod = "--set=processes.storage.podTemplate"
        full = {"zones": 1, "hosts": 4, "spares": 1, "data_pods": 4, "replicas": 2, "has_host_rule": True}
        for shape, edit in ((self.ZONED, f"{pod}.spec.terminationGracePeriodSeconds=60"), (self.ZONED, f"{pod}.metadata.labels.team=blue"),
                            (full, "--set=processGroupsToRemove=[storage-1,storage-2]")):
            inputs, saved = self.write(**shape), self.new_directory() / "plan.json"
            plan = self.ask(inputs, "plan", edit, "--save-plan", saved)
            self.expect(plan, "caution" if shape is full else "safe")
            for step in plan["steps"]:
                with self.subTest(edit=edit, step=step["n"]):
                    harness.run("hplan", "check", saved, "--current", self.state(inputs, edit, f"--stop-after={step['n']}"))


if __name__ == "__main__":
    harness.main()
