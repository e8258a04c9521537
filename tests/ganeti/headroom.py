#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""hbal --minimize=cost gives the nodes free capacity, and every aim searches within every limit.

The objective is computed here from the manual's formula, on a model of its own. The searches are heuristics, so a larger budget may lose
a tenth of the gain of a smaller one, but it may never leave more faults.

Usage: headroom.py --bin DIR [--first SEED] [--count N] [TEST...]"""
import argparse
import itertools
import json
import math
import pathlib
import random
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "model"))
import harness
from crash_model import GROUPS
from plan_faults import placement_faults, space_faults, warnings_of
from recovery import cluster_of, guest, plan_of

COST = "--minimize=cost"
LIMITS = {"--max-time": lambda plan: plan["totals"].get("seconds_at_least", 0), "--max-data": lambda plan: plan["totals"]["bytes"] >> 20,
          "--max-steps": lambda plan: len(plan["steps"]),
          "--max-per-node": lambda plan: max((max(node["in"], node["out"]) >> 20 for node in plan["totals"].get("per_node", [])), default=0)}


def seeds():
    return range(harness.OPTIONS.first, harness.OPTIONS.first + harness.OPTIONS.count)


def after(cluster, plan):
    end = cluster.without()
    for step in plan["steps"]:
        end.place(step)
    return end


def random_cluster(rng, tightness):
    """The nodes are unevenly filled. From a tightness of about 0.6 on, some fail N+1 or have a nearly full unit."""
    nodes = "abcdefg"[:rng.randint(4, 7)]
    cluster = cluster_of(nodes).without()
    weights = [rng.uniform(0.4, 1.6) for _ in nodes]
    for number in range(400):
        primary, secondary = rng.choices(nodes, weights, k=2)
        new = guest(rng.choice([1, 2, 4, 4, 8, 16]), primary, secondary, rng.choice([10, 20, 40, 80, 160]))
        if primary != secondary and cluster.free(primary) > new.memory and all(cluster.free_space(node, "hdd") > 170 * 1024 * (1 - tightness) + new.disk
                                                                               for node in (primary, secondary)):
            cluster.guests[f"vm{number}"] = new
        if sum(one.memory for one in cluster.guests.values()) > tightness * sum(cluster.memory.values()):
            break
    return cluster


def fullest_memory(cluster):
    return max(1 - (cluster.free(node) - cluster.reserved(node)) / mib for node, mib in cluster.memory.items())


def objective(plan, moment="after"):
    """The nodes are equal, so the formula needs no sizes. It leaves out the vCPUs, of which these clusters have plenty."""
    nodes = list(plan[moment].values())
    gauges = [[node["memory_bytes"] for node in nodes], *([node["storage_bytes"][f"drbd8/{group}"] for node in nodes] for group in GROUPS)]
    plain = [[gauge["used"] / gauge["total"] for gauge in row] for row in gauges]
    shares = [*(share + node["memory_reserved_bytes"] / node["memory_bytes"]["total"] for share, node in zip(plain[0], nodes, strict=True)),
              *itertools.chain(*plain[1:])]
    mean = sum(node["primaries"] for node in nodes) / len(nodes)

    points = len(nodes) * 100 * (sum(share**5 for share in shares) / len(nodes)) ** 0.2
    points += 150 * len(nodes) ** 0.5 * sum(share**20 for share in shares) ** 0.15
    crowded = [100 * max(0, share - 0.8) for share in shares]
    points += sum(2.5 * percent + (percent**2 - max(0, percent - 12) ** 2) / 4 for percent in crowded)
    points += sum(1.5 * 50 * max(0, gauge["used"] - 0.9 * gauge["total"]) / (3600 * 40 * 2**20) for row in gauges[1:] for gauge in row)
    points += sum(700 * max(0, sum(row) / len(row) / 4 - share) for row in plain for share in row)
    points += sum(8 * (node["primaries"] / mean - 1) ** 2 for node in nodes)
    steps = plan["steps"] if moment == "after" else []
    return points + sum(4.2 + (50 * step["ganeti"]["copy_seconds"] + 6 * step["ganeti"]["other_seconds"]) / 3600 for step in steps)


def peak(plan, moment, names):
    nodes = [node for name, node in plan[moment].items() if name in names]
    return max(*((node["memory_bytes"]["used"] + node["memory_reserved_bytes"]) / node["memory_bytes"]["total"] for node in nodes),
               *(unit["used"] / unit["total"] for node in nodes for unit in node["storage_bytes"].values()))


def faults(plan):
    return placement_faults(plan), len(warnings_of(plan, "NO_TAKEOVER", "NO_TAKEOVER_NOW")), space_faults(plan)


def one_full_node():
    """All nodes run six instances and hold six mirrors, so the greedy search is stuck."""
    pairs = list(itertools.permutations("abcd", 2)) * 2
    return cluster_of("abcd", **{f"vm{i}": guest(8 if pair[0] == "a" else 1, *pair, 50) for i, pair in enumerate(pairs)}).without()


class Headroom(unittest.TestCase):
    def test_a_full_node_is_relieved_although_the_counts_are_even(self):
        cluster = one_full_node()
        self.assertEqual(plan_of(cluster)["steps"], [])
        plan = plan_of(cluster, COST)
        self.assertEqual(plan["totals"]["bytes"], 0)
        self.assertLess(fullest_memory(after(cluster, plan)), 0.6)
        self.assertRegex(plan["headline"], r"the fullest node goes from 78 % \(memory of a, with its N\+1 reserve\) to")

    def test_an_empty_plan_says_what_is_fullest_and_why_nothing_helps(self):
        for words, code, reason in (((), "SMALL_GAIN", "evenly filled"), (("--max-time=1",), "BEYOND_LIMITS", "--max-time"),
                                    (("--select-instances=vm4",), "SMALL_GAIN", "no instance of a may move")):
            with self.subTest(reason):
                cluster = one_full_node()
                for one in cluster.guests.values() if not words else ():
                    one.memory = 8 * 1024
                plan = plan_of(cluster, COST, *words)
                self.assertRegex(plan["headline"], "^Nothing to do.*the fullest node is at .* %")
                self.assertIn(reason, next(note["text"] for note in plan["notes"] if note["code"] == code))

    def test_a_small_limit_still_makes_progress(self):
        cluster = cluster_of("abc", **{f"vm{i}": guest(1, "a") for i in range(36)}).without()
        self.assertEqual(len(plan_of(cluster, COST, "-l1")["steps"]), 1)

    def test_a_filling_unit_is_relieved_however_long_the_copy_takes(self):
        cluster = cluster_of("abcd", **{f"vm{i}": guest(1, *("ab", "ac", "ad")[i % 3], 31) for i in range(30)}).without()
        plan = plan_of(cluster, COST, "--rate=2")
        self.assertGreater(after(cluster, plan).free_space("a", "hdd"), cluster.free_space("a", "hdd"))

    def test_a_plan_says_if_only_its_limits_prevent_a_repair(self):
        cluster = cluster_of("abc", **{f"vm{i}": guest(12, *("ab", "ba")[i % 2]) for i in range(6)}).without()
        self.assertIn("BEYOND_LIMITS", [note["code"] for note in plan_of(cluster, COST, "--max-data=1g")["notes"]])
        self.assertNotIn("BEYOND_LIMITS", [note["code"] for note in plan_of(cluster, COST, "--max-data=1000g")["notes"]])

    def test_instances_that_stay_together_move_together(self):
        cluster = one_full_node()
        for one in cluster.guests.values():
            one.tags = f"ballast:together:{one.secondary}" if one.primary == "a" else ""
        end = after(cluster, plan_of(cluster, COST))
        self.assertLess(fullest_memory(end), fullest_memory(cluster) - 0.1)
        self.assertEqual(len({(one.tags, one.primary) for one in end.guests.values() if one.tags}), 3)

    def test_measured_load_is_spread(self):
        cluster = cluster_of("abcd", **{one + other: guest(1, one, other) for one, other in itertools.permutations("abcd", 2)}).without()
        with tempfile.NamedTemporaryFile("w") as loads:
            print(*(f"{name} {8 if name[0] == 'a' else 0.1} 1 1 1" for name in cluster.guests), sep="\n", file=loads, flush=True)
            end = after(cluster, plan_of(cluster, COST, "-U", loads.name))
        self.assertEqual(len({end.guests[name].primary for name in ("ab", "ac", "ad")}), 3)

    def test_a_second_run_has_nothing_to_do(self):
        for seed, mode in itertools.product(seeds(), (COST, "--repair")):
            rng = random.Random(seed)
            cluster = random_cluster(rng, rng.uniform(0.4, 0.75))
            self.assertEqual(plan_of(after(cluster, plan_of(cluster, mode)), mode)["steps"], [], (seed, mode))

    def test_an_offline_node_that_keeps_its_instances_excuses_no_fuller_peak(self):
        for seed in seeds():
            rng = random.Random(seed)
            cluster = random_cluster(rng, rng.uniform(0.3, 0.5))
            online = set(cluster.memory)
            cluster.memory["z"] = 65536
            cluster.space.update({("z", group): 1000 * 1024 for group in GROUPS})
            cluster.guests["stays"] = guest(1, "z")
            plan = plan_of(cluster, COST, "-Oz", "--exclude-instances=stays")
            if faults(plan_of(cluster, COST, "-Oz", "-l0")) == faults(plan):
                self.assertLessEqual(peak(plan, "after", online), peak(plan, "before", online) + 1e-9, seed)

    def test_a_repair_is_quick_rather_than_short(self):
        # One copy of the large disk would restore N+1 on b, and so do two migrations.
        guests = {"large": guest(24, "a", "b", 800), **{f"vm{i}": guest(8, "b", "cd"[i % 2]) for i in range(6)}}
        plan = plan_of(cluster_of("abcd", **guests).without(), "--repair")
        self.assertEqual((plan["totals"]["bytes"], faults(plan)[0]), (0, (0, 0)))


class Budgets(unittest.TestCase):
    def limited_plans(self, cluster, rng, *words):
        """The plans for a rising series of one limit, which ends without a limit."""
        whole = plan_of(cluster, *words)
        option, spent = rng.choice([limit for limit in LIMITS.items() if limit[1](whole)] or list(LIMITS.items()))
        for share in (rng.uniform(0.1, 0.4), rng.uniform(0.5, 0.9)):
            limit = math.ceil(share * spent(whole))
            plan = plan_of(cluster, *words, f"{option}={limit}")
            self.assertLessEqual(spent(plan), limit, option)
            yield f"{option}={limit}", plan
        yield "--max-length=-1", whole

    def test_a_larger_budget_never_gives_a_worse_plan(self):
        for seed in seeds():
            rng = random.Random(seed)
            plans = list(self.limited_plans(random_cluster(rng, rng.uniform(0.4, 0.7)), rng, COST))
            for (less, small), (more, large) in itertools.pairwise(plans):
                with self.subTest(seed=seed, less=less, more=more):
                    self.assertLessEqual(faults(large), faults(small))
                    if faults(large) == faults(small):
                        gain = objective(small, "before") - objective(small)
                        self.assertLessEqual(objective(large), objective(small) + abs(gain) / 10 + 1)

    def test_a_limit_that_the_plan_keeps_changes_nothing(self):
        for seed in seeds():
            cluster = random_cluster(random.Random(seed), 0.45)
            self.assertEqual(plan_of(cluster, COST, "--max-time=100h")["steps"], plan_of(cluster, COST)["steps"], seed)

    def test_no_plan_is_further_from_the_goals_than_a_repair(self):
        for seed in seeds():
            rng = random.Random(seed)
            cluster = random_cluster(rng, rng.uniform(0.6, 0.8))
            for limit, repair in self.limited_plans(cluster, rng, "--repair", "--parallel=4"):
                mode = rng.choice([COST, COST, "--minimize=time", "--minimize=data"])
                with self.subTest(seed=seed, mode=mode, limit=limit):
                    self.assertLessEqual(faults(plan_of(cluster, mode, limit)), faults(repair))

    def test_every_aim_takes_every_limit(self):
        cluster = cluster_of("abcd", **{f"vm{i}": guest(6, *("ab", "ba")[i % 2], 10 + 10 * i) for i in range(10)}).without()
        aims = ("--search-steps=5000", "--minimize=time", "--minimize=data", COST, "--only-above=disk=30%", "--only-storage=drbd8/hdd", "--repair -O a")
        for aim, (option, spent) in itertools.product(aims, LIMITS.items()):
            with self.subTest(aim=aim, option=option):
                limit = spent(plan_of(cluster, *aim.split())) * 2 // 3
                self.assertIn(spent(plan_of(cluster, *aim.split(), f"{option}={limit}")), range(1, limit + 1))

    def test_room_is_made_within_the_limits(self):
        cluster = cluster_of("abc", **{f"{node}{i}": guest(6, node) for node in "abc" for i in range(6)}).without()
        room = ("hbal", "-t", "-", "--json", "--make-room=memory=30g,template=drbd,disk=1g@hdd")
        self.assertTrue(json.loads(harness.run(*room, "--max-time=1h", input=cluster.text()).stdout)["steps"])
        self.assertIn("within the limits", harness.run(*room, "--max-time=1m", input=cluster.text(), status=1).stderr)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--first", type=int, default=1)
    parser.add_argument("--count", type=int, default=100 if harness.IS_LONG else 5)
    harness.main(parser)
