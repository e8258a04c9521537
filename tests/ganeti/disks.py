#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Tier moves of single disks, drains with plain instances, and questions about growth, on clusters with two volume groups.

Usage: disks.py --bin DIR [--first SEED] [--count N] [TEST...]"""
import argparse
import dataclasses
import itertools
import json
import pathlib
import random
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
from crash_model import GROUPS, random_cluster
from goals import after, codes
from recovery import cluster_of, guest, plan_of

GIB = 1024
METADATA_MIB = 128


def seeds():
    return range(harness.OPTIONS.first, harness.OPTIONS.first + harness.OPTIONS.count)


def snapshot(**instances):
    """The nodes a, b and c each have 400 GiB of ssd and 1000 GiB of hdd. An instance is its nodes, and then its disks as (GiB, group)."""
    totals, nodes, rows = {"hdd": 1000 * GIB, "ssd": 400 * GIB}, [], []
    free = {node: dict(totals) for node in "abc"}
    for name, (place, *disks) in instances.items():
        template, kind, more = ("drbd", "drbd8", METADATA_MIB) if place[1:] else ("plain", "lvm-vg", 0)
        sizes = [(gib * GIB + more, group) for gib, group in disks]
        for node, (mib, group) in itertools.product(place, sizes):
            free[node][group] -= mib
        rows.append(f"{name}|1024|{sum(mib for mib, _ in sizes)}|1|running|Y|{place[0]}|{place[1:]}|{template}||1|-|N|"
                    + ";".join(f"{mib - more},{kind},{group}" + f";{more},{kind},{group},metadata" * bool(more) for mib, group in sizes))
    for node, left in free.items():
        units = ";".join(f"{left[group]},{totals[group]},{kind},{group}" for kind in ("drbd8", "lvm-vg") for group in GROUPS)
        memory = 65536 - GIB * sum(place[0] == node for place, *_ in instances.values())
        nodes.append(f"{node}|65536|0|{memory}|{sum(totals.values())}|{sum(left.values())}|32|N|g|8||N|0|1|1.0|{units}")
    return "\n".join(["main|g|preferred||", "", *nodes, "", *rows, "", ""])


def layout(text):
    """The units of each node, and the nodes, the template and the disks of each instance."""
    nodes, instances = ([line.split("|") for line in block.splitlines()] for block in text.split("\n\n")[1:3])
    return [sorted(row[15].split(";")) for row in nodes], [(row[0], *row[6:9], row[13]) for row in instances]


def hplan(text, verb, plan, *words, status=0):
    with tempfile.NamedTemporaryFile("w") as saved:
        print(plan, file=saved, flush=True)
        return harness.run("hplan", verb, "-t", "-", saved.name, *words, input=text, status=status).stdout


class Tiers(unittest.TestCase):
    def check(self, start, question, end, copied_gib):
        plan = harness.run("hcheck", "-t", "-", "--json", "--what-if", "tier=" + question, input=start).stdout
        self.assertEqual(json.loads(plan)["totals"]["bytes"], copied_gib << 30)
        self.assertEqual(layout(hplan(start, "after", plan)), layout(end))
        self.assertEqual(json.loads(hplan(end, "resume", plan, "--json"))["steps"], [])
        self.assertEqual(layout(hplan(end, "after", hplan(end, "undo", plan, "--json"))), layout(start))

    def test_only_the_disks_that_move_are_charged(self):
        start, end = (snapshot(db=("ab", (300, "ssd"), (50, group))) for group in ("hdd", "ssd"))
        self.check(start, "db:drbd8/ssd", end, 100)
        too_large = snapshot(db=("ab", (300, "ssd"), (100, "hdd")))
        self.assertEqual(codes(harness.plan("hcheck", "-t", "-", "--what-if", "tier=db:ssd", input=too_large, status=3), "blocked"), {"NO_ROOM"})

    def test_a_plan_is_stale_once_another_disk_has_moved(self):
        start, now = (snapshot(db=("ab", (10, group), (50, "hdd"))) for group in ("ssd", "hdd"))
        plan = harness.run("hcheck", "-t", "-", "--json", "--what-if", "tier=db:ssd,disk=1", input=start).stdout
        self.assertIn("other_state", hplan(now, "check", plan, "--json", status=3))

    def test_metadata_needs_a_second_copy_on_both_nodes(self):
        start = snapshot(db=("ab", (490, "hdd"))).replace("hdd,metadata", "ssd,metadata")
        words = "hcheck", "-t", "-", "--what-if", "tier=db:hdd,from=ssd"
        least = {one["what"]: one.get("left") for one in harness.plan(*words, input=start)["weakest"]}
        self.assertEqual(least["free space"], (20 * GIB - 2 * METADATA_MIB) << 20)
        self.assertEqual(codes(harness.plan(*words, "-O", "b", input=start, status=3), "blocked"), {"NO_ROOM"})

    def test_one_disk(self):
        start, end = (snapshot(db=("a", (600, "hdd"), (20, group), (10, "hdd"))) for group in ("hdd", "ssd"))
        self.check(start, "db:ssd,disk=1", end, 20)

    def test_conversion_keeps_the_volume_groups(self):
        plain, drbd = (snapshot(db=(place, (300, "ssd"), (700, "hdd"))) for place in ("a", "ab"))
        self.check(plain, "db:drbd", drbd, 1000)
        self.check(drbd, "db:plain", plain, 0)

    def test_retiring_a_volume_group_converts_nothing(self):
        start, end = (snapshot(db=("ab", (20, group), (700, "hdd")), dns=("c", (10, group)), log=("c", (5, "hdd"))) for group in ("ssd", "hdd"))
        self.check(start, "*:hdd,from=ssd", end, 50)

    def test_wrong_questions(self):
        for question, cause in (("db:ssd,disk=1", "has a disk 1"), ("db:ssd,disk=x", "number of a disk"), ("db:drbd,disk=0", "one template"),
                                ("db:ssd,from=nvme", "from=nvme"), ("db:ssd,from=ssd", "the same"), ("db:nvme", "lvm-vg/ssd")):
            self.assertIn(cause, harness.run("hcheck", "-t", "-", "--what-if", "tier=" + question, input=snapshot(db=("a", (1, "hdd"))), status=1).stderr)


class Drains(unittest.TestCase):
    # The score sends the mirror of wiki to b, which alone can take etcd.
    CLUSTER = cluster_of("abcd", etcd=dataclasses.replace(guest(4, "a", disk_gib=900), template="plain"), wiki=guest(4, "d", "a", 90),
                         log=guest(4, "d", "a", 9), web=guest(4, "c", "d", 200))
    CLUSTER.space["b", "hdd"] = 980 * GIB

    def test_searches_keep_the_space_and_name_the_node(self):
        for words in (["-E"], ["-E", "--minimize=data"], ["--minimize=time"], ["-E", "--search-steps=5000"], ["--repair"],
                      ["-E", "--ignore-storage", "--minimize=cost"]):
            with self.subTest(words):
                plan = plan_of(self.CLUSTER, "-O", "a", *words)
                end = after(self.CLUSTER, plan)
                self.assertEqual([name for name, one in end.guests.items() if "a" in (one.primary, one.secondary)], ["etcd"])
                if "--ignore-storage" not in words:
                    self.assertGreaterEqual(end.free_space("b", "hdd"), 900 * GIB)
                if "-E" in words:
                    self.assertRegex(json.dumps(plan["blocked"]), "gnt-instance move -n [bcd] etcd")

    def test_moves_on_request(self):
        plan = plan_of(self.CLUSTER, "-O", "a", "-E", "--move-non-redundant")
        self.assertEqual((plan["steps"][-1]["action"], plan["steps"][-1]["to"], codes(plan, "blocked")), ("move", {"primary": "b"}, set()))
        self.assertIn("MOVE_DOWNTIME", codes(plan, "notes"))
        self.assertIn(("downtime", "failed"), {(check["code"], check["result"]) for check in plan["checks"]})
        hplan(self.CLUSTER.text(), "check", json.dumps(plan))
        for limit in ("--exclude-instances=etcd", "--max-data=500g", "-l2", "--no-instance-moves"):
            self.assertEqual(after(self.CLUSTER, plan_of(self.CLUSTER, "-O", "a", "-E", "--move-non-redundant", limit)).guests["etcd"].primary, "a", limit)
        self.assertEqual(after(self.CLUSTER, plan_of(self.CLUSTER.without("a"), "-E", "--move-non-redundant")).guests["etcd"].primary, "a")

    def test_a_node_with_a_plain_instance_can_leave_on_request(self):
        text = snapshot(**{f"vm{node}": (node, (10, "hdd")) for node in "abc"})
        harness.run("hcheck", "-t", "-", "--what-if", "leave=1", input=text, status=3)
        harness.run("hcheck", "-t", "-", "--what-if", "leave=1", "--move-non-redundant", input=text)


class Growth(unittest.TestCase):
    def test_new_instances_with_two_disks(self):
        text = snapshot(db=("a", (300, "ssd"), (100, "hdd")))
        for disks, count in (("50g@ssd+100g@hdd", 2 + 8 + 8), ("50g@ssd+400g@hdd", 2 + 2 + 2)):
            report = harness.plan("hspace", "-t", "-", "--disk-template=plain", "--no-capacity-checks", f"--standard-alloc={disks},1g,1", input=text)
            self.assertEqual(report["summary"]["standard_instances"], count)
        for disks, status in (("390g@ssd+900g@hdd", 3), ("900g@ssd+390g@hdd", 1), ("250g@ssd,disk=250g@ssd", 1), ("1g@nvme", 1)):
            harness.run("hbal", "-t", "-", "--make-room", f"memory=1g,disk={disks}", input=text, status=status)

    def test_room_is_promised_only_where_it_was_checked(self):
        start = snapshot(db=("a", (100, "ssd")))
        plan = harness.run("hbal", "-t", "-", "--json", "--make-room", "instance=db,disk0=+100g", input=start).stdout
        self.assertIn("GROW_COMMAND", codes(json.loads(hplan(start, "resume", plan, "--json")), "notes"))
        rest = json.loads(hplan(snapshot(db=("a", (100, "ssd")), new=("a", (250, "ssd"))), "resume", plan, "--json"))
        self.assertNotIn("GROW_COMMAND", codes(rest, "notes"))
        self.assertIn("ROOM_UNKNOWN", codes(rest, "warnings"))
        for disk, status in (("1g", 0), ("900g", 1)):
            harness.run("hbal", "-t", "-", "--make-room", f"memory=1g,disk={disk}@ssd", input=snapshot(), status=status)

    def test_a_disk_grows_in_its_own_unit(self):
        text = snapshot(db=("ab", (100, "ssd"), (100, "hdd")), web=("ca", (200, "ssd")), dns=("c", (150, "ssd")))
        free = 100 * GIB - 2 * METADATA_MIB
        for growth, moves in ((f"disk0=+{free}", 0), ("disk1=900g", 0)):
            self.assertEqual(len(harness.plan("hbal", "-t", "-", "--make-room", f"instance=db,{growth}", input=text)["steps"]), moves)
        for growth, cause in ((f"disk0=+{free + 1}", "a lacks 4 MiB of drbd8/ssd"), ("disk=+1g", "2 disks"),
                              ("disk1=100g", "already has"), ("memory=1t", "policy")):
            self.assertIn(cause, harness.run("hbal", "-t", "-", "--make-room", f"instance=db,{growth}", input=text, status=1).stderr)

    def test_growth_keeps_n_plus_one(self):
        def is_sound(cluster, name, memory, disk):
            grown = cluster.without()
            one = grown.guests[name]
            one.memory, one.disk = memory, one.disk + disk
            return grown.is_redundant() and all(grown.free(node) > grown.reserved(node) and grown.free_space(node, one.group) >= 0 for node in grown.memory)
        with_moves = 0
        for seed in seeds():
            rng = random.Random(seed)
            while not (cluster := random_cluster(rng, 0.7, 0.3, space_gib=(900, 1200))).is_redundant():
                pass
            name = rng.choice([name for name, one in cluster.guests.items() if one.memory < 16 * GIB])
            memory, disk = rng.choice([16, 24, 32]) * GIB, rng.choice([10, 200, 400]) * GIB
            plan = harness.plan("hbal", "-t", "-", "--make-room", f"instance={name},memory={memory},disk=+{disk}", input=cluster.text(), status=(0, 1))
            self.assertEqual(plan.get("steps") == [], is_sound(cluster, name, memory, disk), seed)
            if plan.get("steps"):
                with_moves += 1
                self.assertTrue(is_sound(after(cluster, plan), name, memory, disk), seed)
        self.assertGreater(with_moves, 0)

    def test_nodes_to_add_equal_trying_each_number(self):
        answers = []
        for seed in seeds():
            rng = random.Random(seed)
            cluster = random_cluster(rng, rng.uniform(0.3, 0.6), 0.1, space_gib=(1000, 1500, 2000))
            size = f"{rng.choice([20, 100, 300])}g@ssd+{rng.choice([50, 200, 400])}g@hdd,{rng.choice([4, 16, 24])}g,{rng.choice([1, 8])}"
            words = ["-t", "-", "--disk-template", rng.choice(["drbd", "plain"]), "--standard-alloc", size, "--tiered-alloc=1g,32g,1"]
            summary = harness.plan("hspace", *words, "--nodes-for=25", "--add-node=n1", input=cluster.text(), status=(0, 1))["summary"]
            answer, repacked = summary["nodes_to_add"], summary["instances_needing_moves"]
            units = "".join(f";{cluster.space['n1', group]},{kind},{group}" for group in GROUPS for kind in ("drbd8", "lvm-vg"))
            node = f"{sum(cluster.space['n1', group] for group in GROUPS)},{cluster.memory['n1']},32{units};{2**30},sharedfile,pool"
            counts = (harness.plan("hspace", *words, *[f"--add-node=main,{count},{node}"] * (count > 0), input=cluster.text()) for count in range(40))
            # A plain run moves nothing, so it lacks exactly the instances that need moves.
            placed = (one["summary"]["standard_instances"] for one in counts)
            enough = (added for added, count in enumerate(placed) if count >= 25 or (added, count) == (answer, 25 - repacked))
            self.assertEqual(answer, next(enough, None), seed)
            answers.append(answer)
        print("Nodes to add:", *answers)
        self.assertTrue(any(answers))

    def test_the_deciding_resource_is_named(self):
        for size, resource in (("100g@ssd+10g@hdd,1g,1", "drbd8/ssd"), ("10g@ssd+300g@hdd,1g,1", "drbd8/hdd"), ("1g@ssd,16g,1", "memory")):
            report = harness.plan("hspace", "-t", "-", "--disk-template=drbd", "--standard-alloc", size, "--nodes-for=12", "--add-node=a",
                                  input=snapshot(db=("ab", (1, "hdd"))))
            self.assertEqual(report["summary"]["limited_by"], resource)


class SmallFaults(unittest.TestCase):
    def test_an_error_is_json_only_on_request(self):
        text = snapshot(**{f"vm{node}": (node, (900, "hdd")) for node in "abc"}).replace("|N|g|", "|M|g|", 1)
        self.assertEqual(harness.run("hroller", "-t", "-", "--format=markdown", input=text, status=1).stdout, "")
        self.assertEqual(harness.plan("hroller", "-t", "-", input=text, status=1)["kind"], "error")

    def test_nic_mode_ext(self):
        request = json.loads((harness.ROOT / "data/ganeti/new-instance.json").read_text())
        for mode, status in (("ext", 0), ("other", 1)):
            request["request"]["nics"] = [{"mode": mode}]
            harness.run("hail", "-t", harness.ROOT / "data/ganeti/office.data", "-", input=json.dumps(request), status=status)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--first", type=int, default=1)
    parser.add_argument("--count", type=int, default=50 if harness.IS_LONG else 3)
    harness.main(parser)
