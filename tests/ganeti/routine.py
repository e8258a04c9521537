#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Routine balancing: storage units on which the greedy search is stuck, and clusters with several node groups."""
import json
import pathlib
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness

BRIEFLY = "--search-steps=20000"
CRON = ("--minimize=cost", "--max-time=4h", BRIEFLY)
# Each instance has its two nodes, its GiB and its unit. In the first two, every node has two primaries and two secondaries.
UNEVEN = [("ab", 30, "ssd"), ("ac", 30, "ssd"), ("ba", 20, "ssd"), ("ca", 10, "ssd"),
          ("bd", 40, "hdd"), ("dc", 40, "hdd"), ("db", 20, "hdd"), ("cd", 20, "hdd")]
EVEN = [(nodes, 10, "ssd") for nodes, _, _ in UNEVEN]
LOPSIDED = [("ab", 20, "hdd")] * 8


def snapshot(groups, ssd_gib):
    nodes, instances = [], []
    for group, placed in groups.items():
        for node in "abcd":
            total = {"ssd": 1024 * ssd_gib, "hdd": 1024000}
            free = {unit: mib - sum(1024 * gib for on, gib, used in placed if node in on and used == unit) for unit, mib in total.items()}
            memory = 64512 - 1024 * sum(on[0] == node for on, _, _ in placed)
            nodes.append(f"{group}-{node}|65536|1024|{memory}|{sum(total.values())}|{sum(free.values())}|32|N|u-{group}|8||N|0|1|1.0|"
                         + ";".join(f"{free[unit]},{mib},drbd8,{unit}" for unit, mib in total.items()))
        instances += [f"{group}{i}|1024|{1024 * gib}|1|running|Y|{group}-{on[0]}|{group}-{on[1]}|drbd||1|-|N|{1024 * gib},drbd8,{unit}"
                      for i, (on, gib, unit) in enumerate(placed)]
    return "\n".join([*(f"{group}|u-{group}|preferred||" for group in groups), "", *nodes, "", *instances, "", "", ""])


def fullest_ssd(plan):
    return max(gauge["used"] / gauge["total"] for gauge in (node["storage_bytes"]["drbd8/ssd"] for node in plan["after"].values()))


def moves(plan):
    return [(step["subject"]["name"], step["to"]) for step in plan["steps"]]


class Routine(unittest.TestCase):
    def cluster(self, ssd_gib=100, **groups):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.data = self.folder / "cluster.data"
        self.data.write_text(snapshot(groups, ssd_gib))
        return "hbal", "-t", self.data

    def hplan(self, verb, plan):
        (self.folder / "plan.json").write_text(json.dumps(plan))
        return harness.run("hplan", verb, "-t", self.data, self.folder / "plan.json").stdout

    def test_empty_plan_names_the_fullest_unit(self):
        self.assertRegex(harness.run(*self.cluster(x=UNEVEN), "--summary").stdout, r"(?s)^Nothing to do.*drbd8/ssd, with 90 % on x-a.*--minimize")

    def test_cron_relieves_a_unit_once(self):
        hbal = self.cluster(x=UNEVEN)
        plan = harness.plan(*hbal, *CRON)
        self.assertLessEqual(fullest_ssd(plan), 0.75)
        self.data.write_text(self.hplan("after", plan))
        self.assertEqual(harness.plan(*hbal, *CRON)["steps"], [])

    def test_aims_for_the_score_name_the_unit_that_they_leave(self):
        for mode in ("--search", "--minimize=time", "--minimize=data"):
            with self.subTest(mode):
                notes = harness.plan(*self.cluster(x=UNEVEN), mode, BRIEFLY)["notes"]
                self.assertRegex(" ".join(note["text"] for note in notes if note["code"] == "UNEVEN_UNIT"), "drbd8/ssd.*--minimize=cost")

    def test_other_imbalance_does_not_hide_a_unit(self):
        hbal = self.cluster(x=[*UNEVEN, ("bc", 1, "hdd"), ("bd", 1, "hdd"), ("cd", 1, "hdd")])
        self.assertLessEqual(fullest_ssd(harness.plan(*hbal, "--minimize=cost", BRIEFLY)), 0.75)

    def test_a_unit_is_relieved_within_each_limit(self):
        for limit, total, most in (("--max-time=30m", "seconds_at_least", 1800), ("-l3", "steps", 3), ("--max-data=10g", "bytes", 10 << 30)):
            plan = harness.plan(*self.cluster(x=UNEVEN), "--minimize=cost", BRIEFLY, limit)
            self.assertLessEqual(fullest_ssd(plan), 0.8)
            self.assertLessEqual(plan["totals"][total], most)

    def test_cron_reports_an_exchange_that_exceeds_its_window(self):
        quiet = ("--minimize=cost", "--max-time=1m", BRIEFLY, "--format=brief", "--quiet-if-nothing")
        self.assertIn("--max-time", harness.run(*self.cluster(x=UNEVEN), *quiet).stderr)
        self.assertEqual(harness.run(*self.cluster(ssd_gib=120, x=UNEVEN), *quiet).stderr, "")

    def test_a_disk_on_a_missing_unit_is_reported(self):
        plan = harness.plan(*self.cluster(x=[*EVEN, ("ab", 10, "sdd")]))
        self.assertEqual([one["code"] for one in plan["warnings"] if "x8" in one["text"] and "drbd8/sdd" in one["text"]][-1:], ["STORAGE_DATA"])

    def test_cron_copies_no_large_disk_for_a_unit_with_free_space(self):
        large = [(nodes, 100 * gib if unit == "ssd" else gib, unit) for nodes, gib, unit in UNEVEN]
        self.assertEqual(fullest_ssd(harness.plan(*self.cluster(ssd_gib=12000, x=large), "--minimize=cost", BRIEFLY)), 0.75)

    def test_migrations_that_gain_enough_are_not_followed_by_copies(self):
        hbal = self.cluster(ssd_gib=120, x=[*UNEVEN, *[("ab", 1, "hdd"), ("cd", 1, "hdd")] * 2])
        totals = harness.plan(*hbal, "--minimize=time", BRIEFLY)["totals"]
        self.assertEqual((totals["steps"] > 0, totals["bytes"]), (True, 0))

    def test_cron_covers_all_groups(self):
        hbal = self.cluster(w=EVEN, x=LOPSIDED, y=[], z=UNEVEN)
        plan = harness.plan(*hbal, *CRON)
        self.assertEqual(moves(plan), [move for group in "xz" for move in moves(harness.plan(*hbal, *CRON, "-G", group))])
        self.assertEqual({name[0] for name, _ in moves(plan)}, {"x", "z"})
        self.assertNotIn("Nothing to do", plan["headline"])
        for verb in ("check", "resume", "undo"):
            self.hplan(verb, plan)
        self.data.write_text(self.hplan("after", plan))
        done = harness.run(*hbal, *CRON, "--format=brief", "--quiet-if-nothing")
        self.assertEqual(done.stdout + done.stderr, "")
        self.assertIn("Found multiple node groups", harness.run(*hbal, status=1).stderr)

    def test_groups_share_the_limits(self):
        hbal = (*self.cluster(x=LOPSIDED, y=LOPSIDED), "--minimize=time", BRIEFLY)
        plan = harness.plan(*hbal, "--parallel=1", "--max-time=2h")
        self.assertLessEqual(sum(step["cost"]["seconds_at_least"] for step in plan["steps"]), 7200)
        self.assertEqual({name[0] for name, _ in moves(plan)}, {"x", "y"})
        self.assertEqual([name[0] for name, _ in moves(harness.plan(*hbal, "-l2", "-O", "y-a"))], ["y", "y"])


if __name__ == "__main__":
    harness.main()
