#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Ganeti scripts that stop early, against the model in fake_ganeti.py.

After any command, hplan resume must lead to the state of an undisturbed run. A script with --max-time must stop at the end of its window."""
import argparse
import copy
import json
import pathlib
import random
import re
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
from fake_ganeti import Cluster, Disk, Instance, Node
from ganeti_scripts import Master, Script, cluster_before, install_stand_ins, scratch_directory, state_of

GROUP_MIB = 100000
TYPES = {"drbd": "drbd8", "plain": "lvm-vg", "sharedfile": "sharedfile"}
ROUTES = [("drbd", "drbd8/ssd"), ("plain", "drbd8/ssd"), ("drbd", "lvm-vg/ssd"), ("sharedfile", "drbd8/ssd"), ("plain", "lvm-vg/ssd"), ("plain", "drbd")]


def cluster_of(*instances):
    return Cluster([Node(f"n{i}") for i in (1, 2, 3)], instances)


def snapshot_of(cluster):
    def taken(one, disk):
        return disk.size + 128 * (one.template == "drbd")
    lines = ["main|u1|preferred||", ""]
    for name in cluster.nodes:
        here = [one for one in cluster.instances.values() if name in (one.primary, one.secondary)]
        free = {group: GROUP_MIB - sum(taken(one, disk) for one in here for disk in one.disks if disk.group == group) for group in ("xenvg", "ssd")}
        units = "".join(f"{mib},{GROUP_MIB},{kind},{group};" for group, mib in free.items() for kind in ("drbd8", "lvm-vg"))
        memory = 31744 - 2048 * sum(one.running and one.primary == name for one in here)
        lines.append(f"{name}|32768|1024|{memory}|{2 * GROUP_MIB}|{sum(free.values())}|8|N|u1|16||N|0|1|1.0|{units}900000,900000,sharedfile,/srv")
    lines.append("")
    for one in cluster.instances.values():
        disks = ";".join(f"{taken(one, disk)},{TYPES[one.template]},{disk.group or '/srv'}" for disk in one.disks)
        lines.append(f"{one.name}|2048|{sum(taken(one, disk) for disk in one.disks)}|1|{'running' if one.running else 'ADMIN_down'}|Y|"
                     f"{one.primary}|{one.secondary}|{one.template}||1|-|N|{disks}")
    return "\n".join([*lines, "", "", ""])


class ScriptTest(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(scratch_directory()))
        install_stand_ins(self.folder)

    def script(self, plan, start):
        return Script("", plan, start, self.folder, lambda command: harness.run(*command.split()).stdout)

    def on(self, cluster, *words, **options):
        (self.folder / "now.data").write_text(snapshot_of(cluster))
        return harness.run(*words, "-t", self.folder / "now.data", "--json", **options).stdout

    def hplan(self, verb, plan, cluster, *words, **options):
        (self.folder / "saved.json").write_text(plan)
        return self.on(cluster, "hplan", verb, self.folder / "saved.json", *words, **options)

    def finish(self, plan, start, status=0):
        master = Master(copy.deepcopy(start))
        done = self.script(plan, start).run(master)
        self.assertEqual((done.returncode, master.cluster.harm), (status, []), done.stderr)
        return master


class Interrupted(ScriptTest):
    def tier_plan(self, start, target):
        return self.on(start, "hcheck", "--what-if", f"tier=db:{target}", "--default-storage", "lvm-vg=xenvg")

    def check_every_command(self, plan, start, status=0):
        whole = self.finish(plan, start, status)
        now, earlier, seen = copy.deepcopy(start), plan, set()
        self.assertGreater(len(whole.changes), 1)
        for words in whole.changes[:-1]:
            now.run(words)
            if words[1] == "replace-disks":
                now.instances[words[-1]].resync = 2
            if snapshot_of(now) in seen and not harness.IS_LONG:
                continue
            seen.add(snapshot_of(now))
            with self.subTest(after=words, snapshot=snapshot_of(now)):
                rest = self.hplan("resume", plan, now, "--strict", status=status)
                self.assertEqual(state_of(self.finish(rest, now, status).cluster), state_of(whole.cluster))
                self.assertIn("PARTLY_DONE", [warning["code"] for warning in json.loads(rest)["warnings"]])
                self.hplan("check", rest, now, status=status)
                self.hplan("check", plan, now, status=status if words[1] == "shutdown" else 3)
                # A resumed plan can be interrupted too.
                again = self.hplan("resume", earlier, now, status=status)
                self.assertEqual(*([step["commands"] for step in json.loads(one)["steps"]] for one in (rest, again)))
                earlier = rest
        return len(whole.changes) - 1

    def test_tier_moves(self):
        count = 0
        for seed in range(harness.OPTIONS.first, harness.OPTIONS.first + (18 if harness.IS_LONG else 4)):
            rng, (template, target) = random.Random(seed), ROUTES[seed % len(ROUTES)]
            groups = ["xenvg", *rng.choices(["xenvg", "ssd"], k=rng.randint(0, 2) if harness.IS_LONG else int(seed % 4 < 2))]
            rng.shuffle(groups)
            disks = [Disk("" if template == "sharedfile" else group, rng.choice([1024, 1024, 2048]), f"db/{i}") for i, group in enumerate(groups)]
            start = cluster_of(Instance("db", "n1", "n2" * (template == "drbd"), template, disks=disks))
            count += self.check_every_command(self.tier_plan(start, target), start)
        if harness.IS_LONG:
            print(f"{count} interruptions")

    def test_move_of_several_commands(self):
        for running in (True, False):
            start = cluster_of(Instance("db", "n1", "n2", "drbd", running, [Disk("xenvg", 1024, "db")]))
            # One move leaves a disk on an offline node, so the script ends as an unfinished task.
            self.check_every_command(self.on(start, "hbal", "-O", "n1", "-O", "n2", "-l", "1", status=3), start, status=3)

    def test_changes_by_somebody_else(self):
        now = cluster_of(one := Instance("db", "n1", "n2", "drbd", disks=[Disk("xenvg", 1024, "db")]))
        plan = self.tier_plan(now, "ssd")
        one.running = False

        one.disks.append(Disk("ssd", 1024, "other data"))
        master = Master(now)
        done = self.script(self.hplan("resume", plan, now), now).run(master)
        self.assertEqual((done.returncode, master.changes), (1, []), "a disk that only looks like the copy must not be overwritten")
        self.assertIn("finish it with hplan resume", self.hplan("undo", plan, now, status=3))

        one.disks[1].size = 4096
        self.assertIn("db is shut down", self.hplan("resume", plan, now, status=3))

        one.disks = [Disk("ssd", 1024, "db")]
        self.assertEqual(json.loads(self.hplan("resume", plan, now, "--made", "1"))["steps"], [])
        undo = self.hplan("undo", plan, now)
        self.assertIn("db is shut down", undo)
        self.assertEqual(json.loads(undo)["verdict"], "caution")


class Window(ScriptTest):
    WORDS = ("hbal", "-t", harness.ROOT / "data/ganeti/office.data", "--minimize=time", "--search-steps=5000", "--max-time=1h", "--rate=200")

    def test_header_and_warning(self):
        done = harness.run(*self.WORDS, "--format=shell", "--save-plan", self.folder / "saved.json")
        plan = harness.plan(*self.WORDS)
        self.assertEqual(json.loads((self.folder / "saved.json").read_text()), plan)
        hours, minutes = re.search(r"# Total: .* about (\d+) h(?: (\d+) min)?", done.stdout).groups(0)
        self.assertAlmostEqual(3600 * int(hours) + 60 * int(minutes), sum(step["cost"]["seconds_at_least"] for step in plan["steps"]), delta=60)
        self.assertIn("--parallel=1", done.stderr)
        self.assertEqual(harness.run(*self.WORDS, "--format=shell", "--parallel=1").stderr, "")

    def test_stops_between_steps(self):
        plan = harness.plan(*self.WORDS)
        script = self.script(json.dumps(plan), cluster_before(plan, " -t data/ganeti/office.data"))
        (self.folder / "bin/date").write_text('#!/bin/sh\nread -r now < "$FAKE/clock"; echo "$now"\n')
        (self.folder / "bin/date").chmod(0o755)
        (self.folder / "clock").write_text("0\n")
        seconds = {}

        def pass_time(_):
            seconds[script.current_step()] = plan["steps"][script.current_step() - 1]["cost"]["seconds_at_least"]
            (self.folder / "clock").write_text(f"{sum(seconds.values())}\n")
        master, arguments = script.master(before_change=pass_time), []
        for _ in plan["steps"]:
            before = sum(seconds.values())
            done = script.run(master, *arguments)
            spent = sum(seconds.values()) - before
            self.assertLessEqual(spent, 3600)
            if done.returncode != 4:
                break
            self.assertGreater(spent + plan["steps"][len(seconds)]["cost"]["seconds_at_least"], 3600)
            arguments = re.search(r"--resume-from \d+", done.stderr)[0].split()
        self.assertTrue(arguments)
        self.assertEqual((done.returncode, len(seconds)), (0, len(plan["steps"])), done.stderr)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--first", type=int, default=0, help="the first seed")
    harness.main(parser)
