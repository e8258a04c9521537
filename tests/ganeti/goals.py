#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""The verdict, the doctor, hplan check, hbal --repair and --minimize agree about the goals, and --repair is as good as an exact search.

Usage: goals.py --bin DIR [--first SEED] [--count N] [TEST...]"""
import argparse
import collections
import itertools
import json
import pathlib
import random
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
from crash_model import GROUPS, Cluster
from recovery import cluster_of, guest, plan_of

CRON = ("--minimize=cost", "--max-time=12h", "--format=brief", "--quiet-if-nothing")
TAGS = "--exclusion-tags=svc"


def tight_cluster(rng):
    """It passes the N+1 check of DRBD, and has the memory for any failure in total, but some instance would find no node."""
    while True:
        nodes = [f"n{i}" for i in range(rng.randint(3, 6))]
        cluster = Cluster({node: rng.choice([48, 64, 96]) * 1024 + 512 for node in nodes}, dict.fromkeys(itertools.product(nodes, GROUPS), 10**8), {})
        most = rng.uniform(0.88, 0.99) * (sum(cluster.memory.values()) - max(cluster.memory.values()))
        shared = rng.choice([0.3, 0.6, 0.95])
        for number in range(5 * len(nodes)):
            cluster.add(rng, f"vm{number}", shared)
            if sum(one.memory for one in cluster.guests.values()) > most:
                del cluster.guests[f"vm{number}"]
        if not cluster.is_redundant():
            return cluster


def moves_of(cluster, one):
    """The places that a move takes the instance through. A new primary beside the old secondary is reached through that secondary."""
    first, second = one.primary, one.secondary
    if second:
        yield [(second, first)]
    for node in sorted(set(cluster.memory) - {first, second}):
        if one.template == "sharedfile":
            yield [(node, "")]
        elif second:
            yield from ([(first, node)], [(node, first)], [(second, node)], [(second, ""), (node, second)])


def has_repair(cluster, moves, seen):
    """Tries all sequences of moves after each of which every node passes the N+1 check of DRBD."""
    state = tuple(sorted((one.memory, one.template, one.primary, one.secondary) for one in cluster.guests.values()))
    if seen.get(state, -1) >= moves:
        return False
    if state not in seen and cluster.is_redundant():
        return True
    seen[state] = moves
    for one in cluster.guests.values() if moves else ():
        home = one.primary, one.secondary
        for places in list(moves_of(cluster, one)):
            is_valid = True
            for place in places:
                one.primary, one.secondary = place
                is_valid = is_valid and all(cluster.free(node) > cluster.reserved(node) for node in place if node)
            is_found = is_valid and has_repair(cluster, moves - 1, seen)
            one.primary, one.secondary = home
            if is_found:
                return True
    return False


def after(cluster, plan):
    end = cluster.without(*cluster.crashed)
    for step in plan["steps"]:
        end.place(step)
    return end


def codes(document, key):
    return {entry["code"] for entry in document.get(key, [])}


def conflicts(cluster):
    return sum(count - 1 for count in collections.Counter((one.primary, one.tags) for one in cluster.guests.values() if one.tags).values())


def ring():
    """A balanced cluster, in which only a goal is a reason to move."""
    return cluster_of("abcd", **{one + other: guest(1, one, other) for one, other in itertools.permutations("abcd", 2)})


def violations():
    """For each goal: the code of the plan, that of the doctor, and a cluster that violates it."""
    for warning, finding, tag in (("EXCLUSION_CONFLICT", "exclusion-conflict", "svc:x"), ("RULE_BROKEN", "rule-broken", "ballast:apart:x")):
        cluster = ring()
        cluster.guests["ab"].tags = cluster.guests["ac"].tags = tag
        yield warning, finding, cluster
    cluster = ring()
    cluster.space["a", "hdd"] = 61 * 1024
    yield "NEARLY_FULL", "unit-nearly-full", cluster
    cluster = ring()
    cluster.guests |= {"large": guest(44, "a"), **{node: guest(20, node) for node in "bcd"}}
    yield "NO_TAKEOVER_NOW", "node-not-evacuable", cluster


class Agreement(unittest.TestCase):
    def cron(self, cluster, *words):
        done = harness.run("hbal", "-t", "-", *CRON, *words, input=cluster.text())
        return done.stdout + done.stderr

    def test_every_command_knows_every_goal(self):
        self.assertEqual(self.cron(ring()), "")
        with tempfile.NamedTemporaryFile("w") as saved:
            print(json.dumps(plan_of(ring(), TAGS)), file=saved, flush=True)
            for warning, finding, cluster in violations():
                with self.subTest(warning):
                    unchanged = plan_of(cluster, TAGS, "-l", "0")
                    self.assertIn(warning, codes(unchanged, "warnings"))
                    self.assertIn("failed", {check["result"] for check in unchanged["checks"]})
                    self.assertIn(warning, json.dumps(cluster.ask(harness.program("hplan"), "check", saved.name)))
                    self.assertIn(finding, codes(cluster.ask(harness.program("hcheck"), TAGS, "--doctor"), "findings"))
                    self.assertIn("warning", self.cron(cluster, TAGS, "-l", "0"))
                    self.assertIn("NOT_MENDED", codes(plan_of(cluster, TAGS, "--repair", "-l", "0"), "blocked"))
                    for mode in ("--repair", "--minimize=cost", "--minimize=time"):
                        end = after(cluster, plan_of(cluster, TAGS, mode))
                        self.assertTrue(end.is_redundant() and not conflicts(end), mode)
                        self.assertTrue(all(end.free_space(*unit) > 0.05 * mib for unit, mib in end.space.items()), mode)

    def test_cron_refills_an_empty_node_and_then_rests(self):
        for places in ("a a a b b b", "ab ba ab", "ab ba ab ba ab ba"):
            with self.subTest(places):
                cluster = cluster_of("abc", **{f"vm{i}": guest(8, *place) for i, place in enumerate(places.split())})
                end = after(cluster, plan_of(cluster, "--minimize=cost"))
                self.assertIn("c", {one.primary for one in end.guests.values()})
                self.assertEqual(self.cron(end), "")

    def test_balancing_fills_no_unit(self):
        cluster = cluster_of("abc", **{f"vm{i}": guest(2, *("ab", "ba")[i % 2]) for i in range(12)})
        cluster.space["c", "hdd"] = 41 * 1024
        self.assertIn("NEARLY_FULL", codes(plan_of(cluster), "warnings"))
        self.assertEqual(after(cluster, plan_of(cluster, "--minimize=time")).free_space("c", "hdd"), 11 * 1024)
        self.assertIn(after(cluster, plan_of(cluster, "--minimize=cost")).free_space("c", "hdd"), range(11 * 1024, 41 * 1024))


class ExactSearch(unittest.TestCase):
    def test_repair_of_takeovers(self):
        counts = collections.Counter()
        for seed in range(harness.OPTIONS.first, harness.OPTIONS.first + harness.OPTIONS.count):
            cluster = tight_cluster(random.Random(seed))
            plan = plan_of(cluster, "--repair")
            end = after(cluster, plan)
            self.assertEqual({block["subject"]["name"] for block in plan.get("blocked", [])}, {node for node in end.memory if not end.can_lose(node)}, seed)
            self.assertTrue(all(end.free(node) > end.reserved(node) for node in end.memory), seed)
            if len(plan["steps"]) == 1 and end.is_redundant():
                self.assertTrue(has_repair(cluster, 1, {}), seed)
            is_fixable = (end.is_redundant() and len(plan["steps"]) <= 3) or has_repair(cluster, 3, {})
            counts[is_fixable, end.is_redundant()] += 1
        fixable = counts[True, True] + counts[True, False]
        print(f"--repair fixed {counts[True, True]} of the {fixable} clusters that three moves can fix, and {counts[False, True]} others. "
              f"It named the failures of the remaining {counts[True, False] + counts[False, False]}.")
        self.assertGreaterEqual(counts[True, True], max(1, 0.95 * fixable))

    def test_recovery_makes_the_fewest_conflicts(self):
        for seed in range(harness.OPTIONS.first, harness.OPTIONS.first + harness.OPTIONS.count):
            rng = random.Random(seed)
            down = {f"vm{i}": guest(rng.choice([2, 4, 6, 8]), "x", tags=f"svc:{i}") for i in range(6)}
            cluster = cluster_of("abcx", **down, **{f"{node}{i}": guest(1, node, tags=f"svc:{i}") for node in "abc" for i in rng.sample(range(6), 3)})
            for node, pair in zip("abc", ("01", "23", "45"), strict=True):
                cluster.memory[node] = sum(down[f"vm{i}"].memory for i in pair) + rng.choice([3, 5, 7]) * 1024
            end = after(cluster, plan_of(cluster, TAGS, "--recover", "-E"))
            possible = []
            for hosts in itertools.product("abc", repeat=len(down)):
                for one, host in zip(down.values(), hosts, strict=True):
                    one.primary = host
                if all(cluster.free(node) >= 0 for node in "abc"):
                    possible.append(conflicts(cluster))
            self.assertEqual((end.down(), conflicts(end)), ([], min(possible)), seed)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--first", type=int, default=1)
    parser.add_argument("--count", type=int, default=120 if harness.IS_LONG else 6)
    harness.main(parser)
