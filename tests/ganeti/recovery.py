#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""hbal --recover, the N+1 verdict and --minimize=cost, against the model of support/crash_model.py. Usage: recovery.py --bin DIR [TEST...]"""
import collections
import json
import os
import pathlib
import random
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
from crash_model import GROUPS, Cluster, Guest, judge_verdict, random_cluster, random_crash

SEEDS = range(400 if os.environ.get("BALLAST_LONG") else 8)
SHORT = "--search-steps=10000"


def plan_of(cluster, *words):
    return cluster.ask(harness.program("hbal"), *words)


def guest(gib, primary, secondary="", disk_gib=10, **fields):
    return Guest(gib * 1024, disk_gib * 1024, "hdd", "drbd" if secondary else "sharedfile", primary, secondary, **fields)


def cluster_of(nodes, **guests):
    """Each node is a letter and has 64 GiB. The node x has crashed."""
    return Cluster(dict.fromkeys(nodes, 65536), {(node, group): 1000 * 1024 for node in nodes for group in GROUPS}, guests, ("x",))


def recovered(cluster, *words):
    end = cluster.without(*cluster.crashed)
    for step in plan_of(cluster, "--recover", *words)["steps"]:
        end.run(step)
    return end


class Recovery(unittest.TestCase):
    def test_random_crashes(self):
        for seed in SEEDS:
            with self.subTest(seed=seed):
                rng = random.Random(seed)
                cluster = random_crash(rng, seed % 3).without(*["n0", "n1"][:rng.choice([1, 1, 1, 2])])
                for one in cluster.guests.values():
                    one.minmem = one.memory // rng.choice([1, 1, 2])
                plan = plan_of(cluster, "--recover")
                for step in plan["steps"]:
                    cluster.run(step)
                for one in map(cluster.guests.get, cluster.down()):
                    self.assertTrue(all(cluster.free(node) < one.minmem for node in cluster.hosts_of(one)), one)
                self.assertFalse([name for name in cluster.bare() if cluster.mirrors_of(cluster.guests[name])])
                lost = {name for name, one in cluster.guests.items() if one.secondary in cluster.crashed}
                self.assertEqual({block["subject"]["name"] for block in plan.get("blocked", [])}, {*cluster.down(), *lost})

    def test_rules_hold(self):
        def pairs(cluster, kind):
            counts = collections.Counter((one.tags, one.primary) for one in cluster.guests.values() if kind in one.tags)
            return sum(count * (count - 1) for count in counts.values())
        for seed in SEEDS[::4]:
            with self.subTest(seed=seed):
                rng = random.Random(seed)
                cluster = random_crash(rng, 2)
                for one in cluster.guests.values():
                    one.tags = rng.choice(["", "", "", f"ballast:apart:a{rng.randrange(6)}", f"ballast:together:{one.primary}"])
                end = recovered(cluster)
                self.assertLessEqual(pairs(end, "apart"), pairs(cluster, "apart"))
                self.assertEqual(pairs(end, "together"), pairs(cluster, "together"))
                answer = cluster.without().ask(harness.program("hcheck"), "--what-if=node=n0", "--reserve=memory=2g")
                down = [row for row in answer["tables"]["affected_instances"] if not row["runs_on"] and cluster.guests[row["name"]].is_up]
                self.assertEqual(len(down), len(recovered(cluster, "-E", "--reserve=memory=2g").down()))

    def test_chain_of_migrations(self):
        cluster = cluster_of("abcx", db=guest(32, "x", "a"), dns=guest(1, "x", "c"), shop=guest(16, "a", "b"), files=guest(32, "a", "b"),
                             mail=guest(8, "b", "c"), build=guest(48, "b", "a"), logs=guest(48, "c", "x"))
        for words in (["--recover"], ["--minimize=time", SHORT]):
            self.assertEqual([step["subject"]["name"] for step in plan_of(cluster, *words)["steps"][:4]], ["dns", "mail", "shop", "db"])
        for words in (["-E"], ["--exclude-instances=mail", "--no-disk-moves"], ["-l3"]):
            end = recovered(cluster, *words)
            self.assertEqual((end.down(), end.guests["mail"].primary), (["db"], "b"))

    def test_rival_migrates_and_companions_start_together(self):
        cluster = cluster_of("abx", db1=guest(1, "x", "a", tags="ballast:apart:db"), db2=guest(1, "a", tags="ballast:apart:db"),
                             app=guest(1, "x", tags="ballast:together:shop"), cache=guest(1, "x", "b", tags="ballast:together:shop"))
        self.assertEqual([one.primary for one in recovered(cluster).guests.values()], list("abbb"))

    def test_instance_with_minmem_starts_last(self):
        end = recovered(cluster_of("ax", base=guest(44, "a"), elastic=guest(12, "x", minmem=2048), rigid=guest(16, "x")))
        self.assertEqual((end.down(), end.guests["elastic"].memory), ([], 4096))

    def test_a_migration_comes_before_minmem(self):
        cluster = cluster_of("abx", db=guest(32, "x", "a", minmem=2048), web=guest(40, "a", "b"))
        self.assertEqual(recovered(cluster).guests["db"].memory, 32 * 1024)
        notes = {note["code"]: note["text"] for note in plan_of(cluster, "--recover", "-E")["notes"]}
        self.assertIn("db starts with 24576 of its 32768 MiB", notes["REDUCED_MEMORY"])

    def test_commands_do_not_migrate_from_a_crashed_node(self):
        text = cluster_of("abx", db=guest(1, "x", "a"), web=guest(1, "x")).text().replace("ERROR_nodeoffline", "running")
        commands = harness.run("hbal", "-t", "/dev/stdin", "--recover", "-C", input=text).stdout
        self.assertEqual((commands.count("gnt-instance failover"), commands.count("gnt-instance migrate")), (2, 0))

    def test_a_time_limit_that_prevents_a_repair_is_named(self):
        cluster = cluster_of("abcd", db=guest(40, "a", "b", 400), web=guest(40, "b", "a", 400)).without()
        self.assertIn("--max-time", str(plan_of(cluster, "--minimize=cost", "--max-time=1h", SHORT)["notes"]))

    def test_instance_with_minmem_gets_the_most_memory(self):
        for roomiest in "abc":
            others = {node: guest(40 if node == roomiest else 50, node) for node in "abc"}
            self.assertEqual(recovered(cluster_of("abcx", elastic=guest(32, "x", minmem=2048), **others)).guests["elastic"].memory, 24 * 1024)

    def test_mirrors_are_packed(self):
        cluster = cluster_of("abcx", **{f"vm{i}": guest(1, "a", "x", gib) for i, gib in enumerate([500, 490, 330, 330, 330])})
        cluster.space["a", "hdd"] *= 2
        self.assertEqual(recovered(cluster).bare(), [])

    def test_exceeded_limits_are_named(self):
        plan = plan_of(cluster_of("abx", db=guest(40, "x", "a"), web=guest(40, "b", "x")), "--recover")
        self.assertIn({"code": "LIMITS_EXCEEDED", "text": "Soft limits exceeded afterwards: N+1 on a, b."}, plan["notes"])


class Takeover(unittest.TestCase):
    def test_tools_agree_with_an_exact_packing(self):
        seen = set()
        for seed in SEEDS:
            with self.subTest(seed=seed):
                rng = random.Random(seed)
                cluster = random_cluster(rng, rng.uniform(0.7, 0.95), 0.8)
                for one in cluster.guests.values():
                    one.template = one.template.replace("plain", "sharedfile")
                harmless = cluster.ask(harness.program("hcheck"), "--what-if=each")["summary"]["what_if_each"]["harmless"]
                self.assertEqual(harmless, sum(map(cluster.can_lose, cluster.memory)))
                self.assertEqual(not recovered(cluster.without("n0"), "-E").down(), cluster.can_lose("n0"))
                passes, states = judge_verdict(cluster.without(), plan_of(cluster))
                self.assertEqual(passes, states[-1] and (all(states) or not states[0]))
                seen.add(passes)
                if states[0]:
                    self.assertTrue(all(judge_verdict(cluster, plan_of(cluster, "--minimize=" + rng.choice(["time", "cost"]), SHORT))[1]))
        self.assertEqual(seen, {True, False})

    def test_no_plan_uses_up_the_room(self):
        cluster = cluster_of("abc", db=guest(48, "a"), **{f"app{i}": guest(8, "b") for i in range(7)})
        for words in ([], ["--minimize=time", SHORT], ["--minimize=data", SHORT], ["--minimize=cost", SHORT]):
            plan = plan_of(cluster, *words)
            passes, states = judge_verdict(cluster.without(), plan)
            self.assertEqual((passes, all(states), bool(plan["steps"])), (True, True, True))
        self.assertFalse(judge_verdict(cluster.without(), plan_of(cluster, "--ignore-soft-errors"))[0])


class SavedPlans(unittest.TestCase):
    def check(self, plan, snapshot, status):
        with tempfile.NamedTemporaryFile("w") as file:
            print(snapshot, end="", file=file, flush=True)
            return harness.plan("hplan", "check", "-t", file.name, "-", input=json.dumps(plan), status=status)

    def test_drain_cannot_migrate_from_a_node_that_has_crashed_since(self):
        cluster = cluster_of("abx", vm=guest(2, "x", "a"))
        plan = plan_of(cluster.without(), "-E", "-O", "x")
        self.check(plan, cluster.without().text(), status=0)
        self.assertIn("--recover", self.check(plan, cluster.text(), status=3)["problems"][0]["text"])


class Cost(unittest.TestCase):
    def copied_gib(self, cluster):
        return plan_of(cluster, "--minimize=cost", SHORT)["totals"]["bytes"] >> 30

    def test_new_node_gets_the_small_disks(self):
        cluster = cluster_of("abc", **{f"vm{i}": guest(2, *("ab", "ba")[i % 2], 10 if i > 3 else 200) for i in range(12)})
        cluster.space = {unit: 4 * mib for unit, mib in cluster.space.items()}
        self.assertIn(self.copied_gib(cluster), range(20, 81))
        self.assertGreater(plan_of(cluster)["totals"]["bytes"] >> 30, 200)

    def test_small_imbalance_is_copied_only_to_repair(self):
        cluster = cluster_of("abc", **{f"vm{i}": guest(2, *pair) for i, pair in enumerate(["ab", "bc", "ca", "ab", "ba"])})
        self.assertGreater(plan_of(cluster)["totals"]["bytes"], 0)
        self.assertEqual(self.copied_gib(cluster), 0)
        cluster.guests["vm3"].memory = cluster.guests["vm4"].memory = 33 * 1024
        self.assertIn(self.copied_gib(cluster), (10, 20))


if __name__ == "__main__":
    harness.main()
