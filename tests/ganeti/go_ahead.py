#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Without any option, the Ganeti tools exit with 0 only if the task is complete and no danger was found.

The clusters are random. A FakeMaster runs the jobs, so its own record shows whether a drain is complete.
"""
import argparse
import json
import pathlib
import random
import re
import subprocess
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
from fake_master import FakeMaster
from master_test import MasterTest

FORMATS = ["brief", "json", "markdown", "html", "shell"]
OFFICE = str(harness.ROOT / "data/ganeti/office.data")


def drawn_master(draw):
    names = [f"n{i}" for i in range(draw.randint(3, 5))]
    master = FakeMaster({name: {"xenvg": 400000} for name in names})
    for i in range(draw.randint(4, 9)):
        template = draw.choice(["drbd"] * 6 + ["plain"])
        master.add(f"vm{i}", template, draw.sample(names, 2 if template == "drbd" else 1), [(draw.choice([10240, 51200]), "xenvg")], draw.choice([1024, 4096]))
    return master


def partial_drain():
    master = FakeMaster({name: {"xenvg": 400000} for name in ("ash", "elm", "oak")})
    master.add("shop", "drbd", ["oak", "elm"], [(10240, "xenvg")])
    master.add("archive", "plain", ["oak"], [(10240, "xenvg")])
    master.nodes["oak"]["drained"] = True
    return master


def staying(master, node):
    return [name for name, nodes in master.places().items() if node in nodes]


class GoAhead(MasterTest):
    def status(self, *words, **options):
        return self.run_tool(*words, **options).returncode

    def run_script(self, text):
        """No Ganeti command exists here, so a script that starts cannot exit with 3."""
        return subprocess.run(["/bin/sh"], input=text, capture_output=True, text=True, check=False, env={"PATH": str(self.work)})

    def test_a_drain_passes_only_if_it_empties_the_node(self):
        outcomes = set()
        for number in range(harness.OPTIONS.count):
            draw = random.Random(f"{harness.OPTIONS.seed} {number}")
            master = drawn_master(draw)
            node = draw.choice(sorted(master.nodes)[1:])
            words = draw.choice([["-E"], ["-E", "-O", node], ["-E", "--minimize=data"], ["-E", "-l", "2"]])
            master.nodes[node]["drained"] = "-O" not in words

            statuses = {self.status("hbal", *words, *form, "--save-plan=plan.json", master=master) for form in ([], ["--format", draw.choice(FORMATS)])}
            statuses |= {self.status("hbal", *words, master=master), self.status("hplan", "show", "plan.json")}
            statuses |= {self.status("hplan", verb, "plan.json", master=master) for verb in ("check", "resume")}
            statuses.add(self.status("hbal", *words, "-X", master=master))
            self.assertEqual(statuses, {3 if staying(master, node) else 0}, (number, words, master.places()))
            outcomes |= statuses
        self.assertEqual(outcomes, {0, 3})

    def test_the_status_follows_the_verdict_in_every_format(self):
        for number in range(harness.OPTIONS.count // 2):
            draw = random.Random(f"{harness.OPTIONS.seed} {number}")
            master = drawn_master(draw)
            for tool, words in [("hbal", []), ("hbal", ["--repair"]), ("hroller", ["--ignore-non-redundant"]),
                                ("hsqueeze", [f"--minimal-resources={draw.choice([1, 1000])}"])]:
                verdict = json.loads(self.run_tool(tool, *words, "--json", master=master).stdout)["verdict"]
                wanted = 3 if verdict in ("blocked", "unsafe") else 0
                self.assertEqual(self.status(tool, *words, "--format", draw.choice(FORMATS), master=master), wanted, (number, tool, words))
                self.assertEqual(self.status(tool, *words, master=master), wanted if tool == "hbal" else 0, (number, tool, words))

    def test_a_partial_drain_makes_its_possible_moves(self):
        for words, status, left in [([], 3, ["archive"]), (["--fail-on=never"], 0, ["archive"]), (["--fail-on=unchecked"], 3, ["shop", "archive"])]:
            master = partial_drain()
            script = self.run_tool("hbal", "-E", "--format=shell", *words, master=master).stdout
            self.assertEqual("No step was started" in self.run_script(script).stderr, "shop" in left)
            self.assertEqual((self.status("hbal", "-E", "-X", *words, master=master), staying(master, "oak")), (status, left))

    def test_an_execution_empties_the_nodes_that_it_names(self):
        master = partial_drain()
        master.nodes["oak"]["drained"] = False
        self.assertTrue(self.run_tool("hbal", "-O", "oak", "--format=shell", master=master).stdout.endswith("\nexit 3\n"))
        self.assertEqual((self.status("hbal", "-O", "oak", "-X", master=master), staying(master, "oak")), (3, ["archive"]))

    def test_a_drain_without_evac_mode_is_unfinished_too(self):
        for words in ([], ["-O", "oak"], ["-O", "oak", "--minimize=cost"]):
            master = partial_drain()
            master.nodes["oak"]["drained"] = not words
            self.assertEqual(self.status("hbal", *words, "--summary", master=master), 3, words)
            self.assertEqual(self.status("hbal", *words, "-X", master=master), 3, words)

    def test_a_further_offline_node_does_not_end_a_resumed_drain(self):
        self.succeed("hbal", "-t", OFFICE, "-O", "hv03", "-E", "--save-plan=plan.json", "--fail-on=never")
        resume = ["hplan", "resume", "plan.json", "-t", OFFICE, "--json", "-O", "hv08"]
        added, both = self.run_tool(*resume), self.run_tool(*resume, "-O", "hv03")
        self.assertEqual((added.returncode, added.stdout), (3, both.stdout))

    def test_room_that_hail_rejects_is_blocked(self):
        done = self.run_tool("hbal", "-t", OFFICE, "--make-room=memory=14g,disk=20g", "--json")
        self.assertEqual((done.returncode, [block["code"] for block in json.loads(done.stdout)["blocked"]]), (3, ["ROOM_REJECTED"]))

    def test_printed_commands_power_no_node_off_after_a_failure(self):
        master = FakeMaster({name: {"xenvg": 400000} for name in ("ash", "elm", "oak", "fir")})
        for name in master.nodes:
            master.add(f"{name}-vm", "rbd", [name], [(1024, "xenvg")], 512)
        commands = self.succeed("hsqueeze", "-C", "--target-resources=0", master=master).stdout
        for failing in ("nothing", "gnt-instance", "test"):
            stand_ins = f"shopt -s expand_aliases; alias gnt-instance=: gnt-node=echo socat=: test=: {failing}=false\n"
            done = subprocess.run(["/bin/bash"], input=stand_ins + commands, capture_output=True, text=True, check=False, env={"PATH": str(self.work)})
            self.assertEqual((done.returncode == 0, "power -f off" in done.stdout), (failing == "nothing",) * 2, commands)

    def test_a_script_follows_the_stop_file_and_the_first_job_group(self):
        plan = json.loads(self.succeed("hbal", "-t", OFFICE, "--json").stdout)
        self.succeed("hbal", "-t", OFFICE, "--first-job-group", "-Cfirst.sh")
        script = (self.work / "first.sh").read_text()
        self.assertIn(f"\nsteps={sum(step['phase'] == 1 for step in plan['steps'])}\n", script)

        (self.work / "stop").touch()
        passing_checks = re.sub(r"(?m)^require .*$", "", script)
        done = subprocess.run(["sh"], input=passing_checks, capture_output=True, text=True, check=False,
                              env=harness.environment({"BALLAST_STOP_FILE": str(self.work / "stop")}))
        self.assertEqual((done.returncode, done.stdout), (3, ""), done.stderr)

    def test_the_stop_file_leaves_the_task_unfinished(self):
        master = partial_drain()
        del master.instances["archive"]
        (self.work / "stop").touch()
        self.assertEqual((self.status("hbal", "-E", "-X", master=master), staying(master, "oak")), (3, ["shop"]))

    def test_a_resumed_drain_that_skips_a_step_is_blocked(self):
        master = partial_drain()
        master.add("archive", "drbd", ["elm", "oak"], [(10240, "xenvg")])
        self.succeed("hbal", "-E", "--save-plan=plan.json", master=master)
        master.instances["archive"]["nodes"] = ["ash", "oak"]
        done = self.run_tool("hplan", "resume", "plan.json", "--json", master=master)
        self.assertEqual((done.returncode, json.loads(done.stdout)["verdict"]), (3, "blocked"))

    def test_a_blocked_reboot_does_not_start(self):
        done = self.run_script(self.run_tool("hroller", "-t", OFFICE, "--format=shell").stdout)
        self.assertEqual((done.returncode, done.stdout), (3, ""))
        self.assertNotIn("No step was started", self.succeed("hroller", "-t", OFFICE, "--format=shell", "--fail-on=never").stdout)

    def test_only_the_text_of_htools_hides_an_unhealthy_cluster(self):
        words = ["hcheck", "-t", OFFICE, "--no-simulation"]
        options = [[], ["--summary"], ["--json"], ["--fail-on=danger"], ["--json", "--fail-on=never"], ["--machine-readable"]]
        self.assertEqual([self.status(*words, *more) for more in options], [0, 3, 3, 3, 0, 1])

    def test_an_edited_plan_does_not_pass(self):
        text = self.succeed("hbal", "-t", OFFICE, "--json").stdout
        (self.work / "plan.json").write_text(text.replace("gnt-instance migrate -f", "gnt-instance remove -f", 1))
        for words in (["show"], *([verb, OFFICE] for verb in ("check", "resume", "undo", "after"))):
            self.assertEqual([self.status("hplan", *words, "plan.json", *more) for more in ([], ["--fail-on=never"])], [3, 0], words)
        done = self.run_script(self.run_tool("hplan", "resume", OFFICE, "plan.json", "--format=shell").stdout)
        self.assertEqual((done.returncode, done.stdout), (3, ""))


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=100 if harness.IS_LONG else 16)
    MasterTest.bin = harness.parse_args(parser).bin
    sys.exit(not unittest.main(argv=["test"], exit=False).result.wasSuccessful())
