#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""The verdict covers the releases of all components, TiFlash's tables and TiCDC's changefeeds."""
import json
import unittest

from manifests import Htidb, codes, edited, group, groups, run_tests, v2_object
from pd_clusters import inputs, node, pod, rule, store

UNREADABLE = "W-TIFLASH-UNREADABLE"
RESTART = "--set=tiflash.annotations.restarted=now"


def with_tiflash(count, labels=(), states=("Up",) * 4):
    """Four TiFlash stores in the zones a, b, a and b, and one table with `count` replicas."""
    stores = [store(i, zone) for i, zone in enumerate("abc")]
    stores += [store(i, pod=f"tiflash-{i}", state=state, labels={"engine": "tiflash", "zone": "ab"[i % 2], "host": f"flash-{i}"})
               for i, state in enumerate(states)]
    table = rule("tiflash/table-1-r", count, "learner", ("7480", "7490"), labels, engine=["tiflash"])
    return inputs(stores, [rule(), table] if count else None)


def ask(*words, **files):
    return json.loads(Htidb().run(*words, "--json", **files).stdout)


def results(plan, check):
    return {one["result"] for one in plan["checks"] if one["code"] == check}


def nodes(*ordinals):
    return [f"--node=of-tiflash-{i}" for i in ordinals]


class Tiflash(unittest.TestCase):
    def test_restart(self):
        for count, fails in ((0, False), (1, True), (2, False)):
            self.assertEqual(UNREADABLE in codes(ask("plan", RESTART, **with_tiflash(count))), fails, count)

    def test_failed_store_counts_until_it_has_restarted(self):
        self.assertIn(UNREADABLE, codes(ask("plan", RESTART, **with_tiflash(2, states=("Disconnected", "Up", "Up")))))
        self.assertNotIn(UNREADABLE, codes(ask("plan", RESTART, **with_tiflash(2, states=("Up", "Up", "Disconnected")))))

    def test_missing_rules(self):
        files = with_tiflash(2)
        del files["pd"][2]
        self.assertEqual(results(ask("plan", RESTART, **files), "replicas"), {"not_checked"})

    def test_groups_restart_together(self):
        files = with_tiflash(2)
        for i, one in enumerate(files["pd"][0]["stores"]):
            name = "kv-tikv" if i < 3 else f"{'ab'[i % 2]}-tiflash"
            one["store"]["address"] = f"{name}-abcde{i}.{name}-peer.db:20160"
        current = [*edited(groups(), [2, "spec", "replicas"], 3), group("TiFlashGroup", "a", 2), group("TiFlashGroup", "b", 2)]
        desired = current
        for index, fails in ((4, False), (5, True)):
            desired = edited(desired, [index, "spec", "template", "spec", "resources"], {"cpu": "2"})
            self.assertEqual(UNREADABLE in codes(ask("plan", current=current, desired=desired, pd=files["pd"])), fails)

    def test_a_scale_in_below_the_replicas_of_a_table_needs_sql(self):
        for left, labels in (1, ("zone",)), (1, ()), (0, ("zone",)):
            (block,) = ask("plan", f"--set=tiflash.replicas={left}", **with_tiflash(2, labels))["blocked"]
            sql, stay = block["remedies"]
            (command,) = sql["commands"]
            self.assertRegex(command, f'^mysql .*SET TIFLASH REPLICA {left}".* WHERE REPLICA_COUNT > {left}')
            self.assertEqual("LOCATION LABELS" in command, bool(left and labels))
            self.assertNotIn("blocked_by", sql)
            self.assertEqual(stay["set"], ["tiflash.replicas=2"])

    def test_drain(self):
        for count, labels, stopped, expected in ((1, (), [0], {"failed"}), (2, (), [0], set()), (2, (), [0, 2], {"failed"}),
                                                 (2, ["zone"], [0, 2], {"not_checked"}), (2, ["zone"], [0, 1], {"failed"})):
            self.assertEqual(results(ask("drain", *nodes(*stopped), **with_tiflash(count, labels)), "replicas"), expected, (count, labels, stopped))

    def test_roll(self):
        for count, waves in ((1, 4), (2, 4), (3, 2)):
            files = with_tiflash(count)
            plan = ask("roll", *nodes(0, 1, 2, 3), nodes=[node(one["spec"]["nodeName"], "a") for one in files["kube"]], **files)
            self.assertIn(f"{waves} waves", plan["headline"])
            self.assertEqual(UNREADABLE in codes(plan), count == 1)


class Releases(unittest.TestCase):
    @staticmethod
    def pinned(component, version):
        cluster = edited(with_tiflash(2)["current"], "spec.ticdc", {"replicas": 2})
        return edited(cluster, f"spec.{component}.version", version)

    def test_component_that_stays_behind(self):
        for component in ("pd", "tiflash", "tikv", "tidb", "ticdc"):
            current = edited(self.pinned(component, "v7.5.1"), "spec.version", "v7.5.1")
            self.assertEqual(results(ask("plan", "--set=version=v8.5.1", current=current), "version"), {"failed"}, component)
            patched = ask("plan", "--set=version=v7.5.2", current=current)
            self.assertEqual(results(patched, "version"), {"passed"}, component)
            self.assertEqual("W-VERSION-LEFT-BEHIND" in codes(patched), component in ("tiflash", "ticdc"))

    def test_existing_gap(self):
        for component, version, is_gap in (("tiflash", "v7.5.1", True), ("tiflash", "v8.5.0", False), ("ticdc", "v9.0.0", False)):
            report = ask("status", current=self.pinned(component, version))
            self.assertEqual("W-VERSION-SKEW" in {one["code"] for one in report["findings"]}, is_gap, version)
        behind = self.pinned("tiflash", "v7.5.1")
        self.assertEqual(codes(ask("plan", "--set=tidb.replicas=3", current=behind)), {"W-NOT-SETTLED"})
        self.assertEqual(codes(ask("plan", "--set=tiflash.version=v8.5.1", current=behind)), set())


class Changefeeds(unittest.TestCase):
    def test_drain_needs_another_ready_pod_of_a_recent_release(self):
        for fields, is_ready, expected in (({}, True, "passed"), ({}, False, "not_checked"), ({"replicas": 1}, True, "not_checked"),
                                           ({"version": "v6.1.0"}, True, "not_checked"), ({"gracefulShutdownTimeout": "1s"}, True, "not_checked")):
            files = with_tiflash(2)
            ticdc = files["current"]["spec"]["ticdc"] = {"replicas": 2} | fields
            files["kube"] += [pod(f"ticdc-{i}", is_ready or i > 0) for i in range(ticdc["replicas"])]
            self.assertEqual(results(ask("plan", "--set=ticdc.annotations.restarted=now", **files), "changefeeds"), {expected}, fields)


class Groups(unittest.TestCase):
    def test_stores_may_leave_together(self):
        plan = ask("plan", "--set=kv.replicas=3", current=edited(groups(), [2, "spec", "replicas"], 6))
        self.assertNotIn("W-LEAVE-TOGETHER", codes(plan))
        self.assertEqual(results(plan, "free-space"), {"not_checked"})

    def test_placement_policy(self):
        three, one = (v2_object("PlacementPolicy", "hot", {"cluster": {"name": "shop"}, "rules": [{"name": "a", "role": "voter", "count": count}]})
                      for count in (3, 1))
        current = [three, *groups()]
        self.assertEqual(codes(ask("plan", current=current, desired=current)), set())
        for desired in ([one, *groups()], [one], [groups()[0], one]):
            plan = ask("plan", current=current, desired=desired)
            self.assertEqual((codes(plan), plan["steps"]), ({"W-NOT-PLANNED"}, []))
            self.assertNotIn("No changes", plan["headline"])


if __name__ == "__main__":
    run_tests(__doc__)
