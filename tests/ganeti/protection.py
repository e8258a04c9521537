#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""The default plan of hbal does no avoidable harm, by the model of model/greedy_harm.py.

Usage: protection.py --bin DIR [TEST...]. BALLAST_FIRST_SEED selects other clusters."""
import os
import pathlib
import random
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "model"))
import crash_model
import harness
from greedy_harm import Replay
from takeovers import GIB, POLICY, healthy_cluster

FIRST = int(os.environ.get("BALLAST_FIRST_SEED", "0"))
SEEDS = range(FIRST, FIRST + (600 if harness.IS_LONG else 12))


def snapshot(*instances, nodes="abcd", crashed=""):
    """Each node is a letter and has 60 GiB. An instance is (name, GiB, "primary" or "primary secondary", further columns by name)."""
    rows, used = [], dict.fromkeys(nodes, 0)
    for name, gib, place, more in ((*one, {})[:4] for one in instances):
        primary, _, secondary = place.partition(" ")
        status = "ERROR_nodeoffline" if primary in crashed else more.get("status", "running")
        used[primary] += gib
        rows.append(f"{name}|{gib * GIB}|1024|1|{status}|Y|{primary}|{secondary}|{'drbd' if secondary else 'rbd'}|{more.get('tag', '')}|1|-|N"
                    f"|migration={more.get('migration', 'live')}")
    lines = [f"{node}|0|0|0|0|0|0|Y|g|12" if node in crashed else f"{node}|{60 * GIB}|0|{(60 - used[node]) * GIB}|900000|800000|16|N|g|12" for node in nodes]
    return "\n".join(["main|g|preferred||", "", *lines, "", *rows, "", "htools:iextags:service", "", POLICY, "main" + POLICY, ""])


def hbal(text, *words):
    return harness.run("hbal", "-t", "/dev/stdin", *words, input=text, status=(0, 3)).stdout


def harm_of(text, *words, offline=()):
    """The harm of all steps, and the cluster after them."""
    cluster = Replay(text, offline)
    steps = cluster.steps_in(hbal(text, *words, *(f"-O{node}" for node in offline)))
    return set().union(*map(cluster.make, steps)), cluster


SMALL = [(f"small{i}", 8, "bc"[i % 2]) for i in range(10)]
RESTARTS = {"migration": "failover"}


class Takeovers(unittest.TestCase):
    def test_random_healthy_clusters(self):
        for seed in SEEDS:
            with self.subTest(seed=seed):
                rng = random.Random(seed)
                templates = rng.choice([("drbd", "plain", "rbd"), ("drbd", "rbd", "rbd", "sharedfile"), ("rbd",)])
                harm, end = harm_of(healthy_cluster(rng, templates, load=(0.45, 0.7)))
                self.assertEqual((harm, end.takeovers()), (set(), set(end.nodes)))

    def test_the_next_best_move_is_taken(self):
        harm, end = harm_of(snapshot(("big", 44, "a"), *SMALL))
        self.assertEqual(harm, set())
        self.assertEqual([sum(one.primary == node for one in end.instances.values()) for node in "ad"], [2, 2])

    def test_soft_errors_may_be_ignored(self):
        self.assertIn("ends a takeover", harm_of(snapshot(("big", 44, "a"), *SMALL), "--ignore-soft-errors")[0])

    def test_a_drain_keeps_a_takeover_if_it_can(self):
        text = snapshot(("big", 44, "a"), *SMALL[:6], ("leaving", 20, "e"), nodes="abcde")
        harm, end = harm_of(text, "-E", offline="e")
        self.assertEqual(harm, set())
        self.assertIn(end.instances["leaving"].primary, "bc")

    def test_a_drain_gives_up_a_takeover_if_it_must(self):
        harm, end = harm_of(snapshot(("big", 44, "a"), *SMALL, ("leaving", 24, "e"), nodes="abcde"), "-E", offline="e")
        self.assertEqual((harm, end.instances["leaving"].primary), ({"evacuates at the cost of a takeover"}, "d"))


class Restarts(unittest.TestCase):
    def primaries(self, *instances, offline=()):
        return [one.primary for one in harm_of(snapshot(*instances, nodes="ab"), offline=offline)[1].instances.values()]

    def test_balance_restarts_nothing(self):
        for more in (RESTARTS, {"status": "ERROR_up"}):
            for place in ("a", "a b"):
                self.assertEqual(self.primaries(("one", 8, place, more), ("two", 8, place, more)), ["a", "a"])

    def test_an_equal_instance_that_migrates_is_moved_instead(self):
        self.assertEqual(self.primaries(("one", 8, "a b", RESTARTS), ("two", 8, "a b")), ["a", "b"])

    def test_a_pause_is_no_restart(self):
        self.assertEqual(self.primaries(("one", 8, "a", {"migration": "non-live"}), ("two", 8, "a", RESTARTS)), ["b", "a"])

    def test_a_drain_or_a_repair_may_restart(self):
        tagged = {**RESTARTS, "tag": "service:dns"}
        self.assertEqual(self.primaries(("one", 8, "a", RESTARTS), offline="a"), ["b"])
        self.assertEqual(self.primaries(("one", 8, "a", tagged), ("two", 8, "a", tagged)), ["b", "a"])


class Crashes(unittest.TestCase):
    def test_random_crashes_start_as_many_as_a_recovery(self):
        for seed in SEEDS[:len(SEEDS) // 4]:
            with self.subTest(seed=seed):
                rng = random.Random(seed)
                cluster = crash_model.random_cluster(rng, rng.uniform(0.5, 0.95), rng.choice([0, 0.3]), keeps_n1=seed % 2 == 0).without("n0")
                text = cluster.text()
                start = Replay(text)
                most = start.starts_before_a_copy(start.steps_in(hbal(text, "--recover")))
                for words in ([], ["--search-steps=2000"], ["--max-time=9h", "--search-steps=2000"]):
                    self.assertGreaterEqual(start.starts_before_a_copy(start.steps_in(hbal(text, *words))), most, words)
                # A start, and a migration that makes room for one, matter more than a takeover.
                self.assertLessEqual(harm_of(text)[0], {"evacuates at the cost of a takeover", "ends a takeover"})

    def test_commands_do_not_restart_a_started_instance(self):
        commands = hbal(snapshot(("shop", 4, "d a"), ("wiki", 4, "d a"), ("git", 4, "d a"), crashed="d"), "-C")
        self.assertEqual(commands.count("gnt-instance failover"), 3)
        self.assertEqual(commands.partition("replace-disks")[0].count("gnt-instance failover"), 3)

    def test_nothing_is_copied_from_a_crashed_node(self):
        harm, end = harm_of(snapshot(("stuck", 30, "d a"), ("plenty", 40, "a b"), crashed="d"), "-E")
        self.assertEqual((harm, end.instances["stuck"].primary), (set(), "d"))


if __name__ == "__main__":
    harness.main()
