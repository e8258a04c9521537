#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""The nightly rebalance settles: each move is worth its price, repairs come first, and no run reverts hbal's own advice.

Usage: nights.py --bin DIR [--first SEED] [--count N] [TEST...]"""
import argparse
import itertools
import json
import pathlib
import random
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "model"))
import harness
from site_model import Host, Machine, Site, random_site

COST = "--minimize=cost"
CRON = (COST, "--max-time=4h")
REBALANCES = (COST, "--minimize=time", "--minimize=data")


def seeds():
    return range(harness.OPTIONS.first, harness.OPTIONS.first + harness.OPTIONS.count)


def hbal(site, *words):
    return harness.run("hbal", "-t", "-", "--fail-on=never", *words, input=site.text()).stdout


def plan_of(site, *words):
    return json.loads(hbal(site, "--json", *words))


def moved(plan):
    return [step["subject"]["name"] for step in plan["steps"]]


def texts(plan, key, code):
    return " ".join(entry["text"] for entry in plan.get(key, []) if entry["code"] == code)


def site_of(hosts, machines):
    return Site(hosts, {f"vm{number}": one for number, one in enumerate(machines)})


def two_racks(small=1000):
    """Each instance needs a replica in the rack with the small disks."""
    hosts = {"a1": Host(space=small, rack="a"), "a2": Host(space=small, rack="a"), "b1": Host(space=3000, rack="b"), "b2": Host(space=3000, rack="b")}
    pairs = [pair for one, other in itertools.product(("a1", "a2"), ("b1", "b2")) for pair in ((one, other), (other, one))]
    return site_of(hosts, [Machine(4, *pair, disk=100) for pair in pairs * 2])


def without_racks(site):
    for host in site.hosts.values():
        host.rack = ""
    return site


class Objective(unittest.TestCase):
    def test_an_even_cluster_stays_as_it_is_however_full(self):
        for count in (36, 40, 43, 44):
            hosts = {f"n{i}": Host(memory=100) for i in range(10)}
            with self.subTest(percent=2 * count):
                self.assertEqual(moved(plan_of(site_of(hosts, [Machine(2, host) for host in hosts for _ in range(count)]), COST)), [])

    def test_even_volume_groups_stay_as_they_are(self):
        hosts = {f"n{i}": Host(space=1000) for i in range(6)}
        site = site_of(hosts, [Machine(1, *pair, disk=43) for pair in itertools.permutations(hosts, 2) for _ in range(2)])
        self.assertEqual((site.peak(), moved(plan_of(site, COST))), (0.86, []))

    def test_a_repair_does_not_collect_small_gains(self):
        hosts = {f"n{i}": Host() for i in range(8)}
        site = site_of(hosts, [Machine(2, host) for number, host in enumerate(hosts) for _ in range(28 + number % 3)])
        site.machines["vm0"].tag = site.machines["vm1"].tag = "dns"
        plan = plan_of(site, COST)
        self.assertEqual(len(moved(plan)), 1)
        self.assertIn("This fixes the exclusion tag conflict on n0", plan["headline"])

    def test_a_month_of_nights(self):
        for seed, load in itertools.product(seeds(), (0.5, 0.7)):
            rng = random.Random(seed)
            site = random_site(rng, load, ("east", "west"), (4, 7))
            site = site.after(plan_of(site, COST))
            steps = 0
            for night in range(30 if harness.IS_LONG else 6):
                site.change(rng, f"new{night}")
                plan = plan_of(site, *CRON)
                end = site.after(plan)
                steps += len(plan["steps"])
                with self.subTest(seed=seed, load=load, night=night):
                    self.assertTrue(all(site.machines[name].migrates or site.machines[name].primary == end.machines[name].primary for name in moved(plan)))
                    if any(end.peak(group) > site.peak(group) + 1e-6 for group in site.groups()):
                        self.assertTrue(moved(plan_of(site, "--repair", "-G", "east")) + moved(plan_of(site, "--repair", "-G", "west")))
                site = end
            self.assertLessEqual(steps, 2 * (night + 1), (seed, load))


class PriceOfGoals(unittest.TestCase):
    def hopeless(self, memory, disk):
        """No node can take over `large`, so b fails N+1 whatever happens to `other`."""
        return Site({name: Host(64, 9000) for name in "abc"},
                    {"large": Machine(40, "a", "b"), "other": Machine(memory, "a", "b", disk),
                     "b-local": Machine(40, "b", template="plain"), "c-local": Machine(40, "c", template="plain")})

    def test_a_copy_must_lower_a_violation_substantially(self):
        for mode, (memory, disk, is_copied) in itertools.product((COST, "--repair"), ((1, 4000, False), (1, 200, False), (8, 4000, False), (8, 100, True))):
            with self.subTest(mode=mode, memory=memory, disk=disk):
                plan = plan_of(self.hopeless(memory, disk), mode)
                self.assertEqual(plan["totals"]["bytes"] >> 30 >= disk, is_copied)
                self.assertIn("N+1 fails now on b", texts(plan, "warnings", "NOT_N_PLUS_ONE"))

    def test_a_useless_copy_does_not_ride_along_with_a_repair(self):
        site = self.hopeless(1, 4000)
        site.machines |= {name: Machine(1, "c", tag="dns") for name in ("dns1", "dns2")}
        for mode in (COST, "--repair"):
            plan = plan_of(site, mode)
            self.assertEqual((texts(plan, "warnings", "EXCLUSION_CONFLICT"), "other" in moved(plan)), ("", False), mode)

    def test_a_copy_of_any_size_ends_a_violation(self):
        site = Site({name: Host(64, 9000) for name in "abc"}, {"large": Machine(30, "a", "b", 4000), "local": Machine(40, "b", template="plain")})
        for mode in (COST, "--repair"):
            self.assertLess(site.after(plan_of(site, mode)).memory_share("b"), 1, mode)

    def test_only_a_repair_restarts_for_a_location_conflict(self):
        hosts = {f"n{i}": Host(rack=f"r{i % 2}") for i in range(4)}
        site = Site(hosts, {"pbx1": Machine(4, "n0", "n1", tag="pbx", migrates=False), "pbx2": Machine(4, "n2", "n3", tag="pbx", migrates=False),
                            "dns1": Machine(4, "n1", "n2", tag="dns"), "dns2": Machine(4, "n1", "n0", tag="dns")})
        for mode in (*REBALANCES, "--repair"):
            with self.subTest(mode):
                plan = plan_of(site, mode)
                end = site.after(plan)
                restarts = (end.machines["pbx1"].primary, end.machines["pbx2"].primary) != ("n0", "n2")
                self.assertEqual((restarts, "pbx" in texts(plan, "warnings", "LOCATION_CONFLICT")), (mode == "--repair", mode != "--repair"))
                self.assertEqual(texts(plan, "warnings", "EXCLUSION_CONFLICT"), "")
        self.assertEqual(texts(plan_of(site, *CRON), "notes", "BEYOND_LIMITS"), "")


class Groups(unittest.TestCase):
    def site(self):
        """Each group has an exclusion conflict, and an empty node that invites many migrations."""
        site = Site({}, {})
        for group in ("east", "north", "west"):
            site.hosts |= {f"{group}{i}": Host(group=group) for i in range(4)}
            site.machines |= {f"{group}-vm{i}": Machine(8, f"{group}{i % 3}", tag=group * (i in (0, 3))) for i in range(33)}
        return site

    def test_the_repairs_of_all_groups_come_first(self):
        site = self.site()
        for mode, limit in itertools.product((COST, "--minimize=time"), ("--max-steps=3", "--max-steps=8", "--max-time=4h")):
            with self.subTest(mode=mode, limit=limit):
                plan = plan_of(site, mode, limit)
                self.assertEqual([name.split("-")[0] for name in moved(plan)[:3]], ["east", "north", "west"])
                self.assertEqual(texts(plan, "warnings", "EXCLUSION_CONFLICT"), "")
                self.assertEqual(texts(plan, "notes", "PLAN_LIMITS").count("limited"), 1)
                self.assertNotIn("repair", plan["options"])

    def test_a_repaired_group_is_balanced_in_the_same_run(self):
        site = self.site()
        end = site.after(plan_of(site, *CRON))
        self.assertLess(max(map(end.peak, end.groups())), 0.6)
        self.assertEqual(moved(plan_of(end, *CRON)), [])

    def test_the_higher_goal_gets_the_budget(self):
        site = self.site()
        for name in ("east-vm3", "north-vm3"):
            site.machines[name].primary = site.machines[name].primary[:-1] + "1"
        for name, host in site.hosts.items():
            host.rack = "r1" if name.endswith("3") else "r0"
        self.assertEqual([name.split("-")[0] for name in moved(plan_of(site, COST, "--max-steps=1"))], ["west"])


class NarrowAims(unittest.TestCase):
    def test_they_keep_the_racks_apart(self):
        for aim in ("--only-storage=drbd8/vg", "--only-above=disk=70%"):
            with self.subTest(aim):
                self.assertEqual(moved(plan_of(two_racks(), aim)), [])
                self.assertTrue(moved(plan_of(without_racks(two_racks()), aim)))
        self.assertIn("would cause a location conflict", texts(plan_of(two_racks(), "--only-above=disk=70%"), "blocked", "NOT_MENDED"))

    def test_a_level_is_not_reached_by_overfilling_another_resource(self):
        """The only node with free space would be at 94 % with the reserve."""
        site = Site({"a": Host(64, 1000), "b": Host(64, 4000), "c": Host(64, 4000)},
                    {"db": Machine(20, "b", "a", 880, migrates=False), "local": Machine(40, "c", template="plain")})
        plan = plan_of(site, "--only-above=disk=80%")
        self.assertEqual(moved(plan), [])
        self.assertIn("could move, but that would", texts(plan, "blocked", "NOT_MENDED"))
        site.machines["local"].memory = 20
        self.assertEqual(moved(plan_of(site, "--only-above=disk=80%")), ["db"])

    def test_advice_is_given_only_if_it_does_something(self):
        self.assertIn("no allowed copy", texts(plan_of(two_racks(), COST), "notes", "UNEVEN_UNIT"))
        self.assertIn("--only-storage drbd8/vg", texts(plan_of(without_racks(two_racks(1500)), COST), "notes", "UNEVEN_UNIT"))

    def test_the_next_night_copies_nothing_back(self):
        for seed, load in itertools.product(seeds(), (0.55, 0.7)):
            site = random_site(random.Random(seed), load, sizes=(5, 8))
            site = site.after(plan_of(site, COST))
            level = int(100 * max(map(site.disk_share, site.hosts))) - 5
            for aim in ("--only-storage=drbd8/vg", f"--only-above=disk={level}%"):
                with self.subTest(seed=seed, load=load, aim=aim):
                    first = plan_of(site, aim)
                    self.assertEqual(texts(first, "warnings", "LOCATION_CONFLICT") + texts(first, "warnings", "NO_TAKEOVER"), "")
                    night = plan_of(site.after(first), *CRON)
                    for step in night["steps"]:
                        home = site.machines[step["subject"]["name"]]
                        self.assertFalse(step["cost"]["bytes"] and set(step["to"].values()) == {home.primary, home.secondary}, step["subject"])


class Summary(unittest.TestCase):
    def crowded(self, **fields):
        hosts = {"a": Host(64, rack="r0"), "b": Host(64, rack="r1"), "c": Host(64, rack="r1"), "d": Host(64, rack="r1")}
        return site_of(hosts, [Machine(12, "a", secondary, **fields) for secondary in "bcdb"] + [Machine(8, "b", "a")])

    def test_it_says_once_what_is_fullest(self):
        site = self.crowded()
        for cluster in (site, site.after(plan_of(site, COST))):
            self.assertEqual(hbal(cluster, COST, "--summary").lower().count("fullest"), 1)

    def test_the_fullest_memory_includes_the_reserve(self):
        self.assertIn("87 % (memory of a, with its N+1 reserve)", " ".join(hbal(self.crowded(), COST, "--summary").split()))
        self.assertIn("memory with its N+1 reserve: 87 % (a)", hbal(self.crowded(), "--summary"))

    def test_an_empty_plan_names_the_obstacle(self):
        pinned = self.crowded(migrates=False)
        del pinned.machines["vm4"]
        for site, obstacle in ((pinned, "would restart an instance"), (two_racks(), "would cause a location conflict"),
                               (without_racks(two_racks(1500)), "would gain too little")):
            with self.subTest(obstacle):
                self.assertIn(obstacle, texts(plan_of(site, COST), "notes", "SMALL_GAIN"))


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--first", type=int, default=1)
    parser.add_argument("--count", type=int, default=20 if harness.IS_LONG else 2)
    harness.main(parser)
