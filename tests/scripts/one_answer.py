#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""One question has one verdict and one exit status: in every format, with every default spelled out, and through every printed script.

The questions are random, for the Ganeti tools, both planners, hplan and the plugin. The response in JSON is the standard for all others.
Only the text of htools may have another status, and only as `status_of_htools` says.
"""
import argparse
import collections
import json
import os
import pathlib
import random
import re
import shlex
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "ganeti"))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "operator"))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "kubernetes"))
import harness
import roll_pools
from laws.clusters import COUNT_PATH
from laws.trials import Case
from random_commands import Commands

REPORT_FORMATS = ["text", "brief", "markdown", "html"]
PLAN_FORMATS = [*REPORT_FORMATS, "shell"]
GREEDY = ["--min-score=1e-9", "--min-gain=0.01", "--min-gain-limit=0.1", "--min-disk=0", "--threads=1"]
GANETI_DEFAULTS = {
    "hbal": ["--fail-on=danger", "--timeout=60", "--priority=normal", *GREEDY],
    "hcheck": ["--fail-on=danger", "--timeout=60", "--machine-readable=no", "--parallel=1", *GREEDY],
    "hroller": ["--fail-on=danger", "--timeout=60", "--parallel=1"],
    "hsqueeze": ["--fail-on=danger", "--timeout=60", "--parallel=1", "--priority=normal"],
    "hspace": ["--timeout=60", "--machine-readable=no", "--min-disk=0"],
    "hinfo": ["--timeout=60"],
}
SHARED_DEFAULTS = ["--fail-on=danger", "--color=auto"]
PLAN_DEFAULTS = {"fdb": ["--ids=lowest", "--new-pod-zones=own", "--distribution-scope=cluster"],
                 "tidb": ["--pd-failover-period=5m", "--tikv-failover-period=5m", "--stuck-after=10m"]}
# Each of these only adds an output or leaves one out.
SIDE_OPTIONS = ["--metrics=side.prom", "--quiet-if-nothing", "-v"]
OPENINGS = {"blocked": "Blocked", "unsafe": "Not safe", "caution": "Needs review", "existing-problem": "Needs review",
            "unchecked": "(No danger found|Needs review)", "no-danger": "No danger found"}


def verdict_in(document):
    """The verdict of a plan, a report or each row of a table."""
    rows = document.get("tables", {}).get("clusters")
    return document.get("verdict") or document.get("summary", {}).get("verdict") or (rows and [row["verdict"] for row in rows])


def status_of_htools(tool, words, status, document):
    """The one other status that the text of htools may have, because the named shell test of Ganeti demands it."""
    blocks = {block["code"] for block in document.get("blocked", [])}
    has_danger = any(check.get("danger") for check in document.get("checks", []))
    own_options = ("-E", "--repair", "--recover", "--minimize", "--search", "--only-", "--make-room", "--doctor", "--what-if")
    if status != 3 or has_danger or any(word.startswith(own_options) for word in words):
        return status
    if tool == "hcheck":  # htools-balancing.test and htools-hcheck.test
        return 0 if "--no-simulation" in words else 1
    exempt = {"hbal": "STAYS" if "-O" in words else "",  # htools-hbal.test
              "hroller": "STAYS",  # htools-hroller.test
              "hsqueeze": "NOT_ENOUGH_CAPACITY"}  # htools-hsqueeze.test
    return 0 if blocks == {exempt[tool]} else status


class OneAnswer(unittest.TestCase):
    def setUp(self):
        self.work = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.env = {"GANETI_ROOTDIR": str(self.work), "BALLAST_STOP_FILE": str(self.work / "stop")}
        self.statuses = collections.Counter()

    def tearDown(self):
        print(f"{self.id().rpartition('.')[2]}: questions by status: {dict(sorted(self.statuses.items()))}", flush=True)
        self.assertGreaterEqual(set(self.statuses), {0, 1, 3}, "the law must meet every kind of result")

    def seeds(self):
        return range(harness.OPTIONS.seed, harness.OPTIONS.seed + harness.OPTIONS.count)

    def call(self, command, *options):
        """The options come before those that the plugin passes on to a planner."""
        end = command.index("--") if "--" in command else len(command)
        return harness.run(*command[:end], *options, *command[end:], status=None, cwd=self.work, env=self.env)

    def check_script(self, script, status, question):
        """No command of a cluster is installed, so a script that starts its steps is judged by its last line."""
        self.assertTrue(script.startswith("#!/bin/sh\n"), question)
        ending = script.splitlines()[-1]
        starts = "\nif begin 1 " in script and "No step was started" not in script
        if not starts and "# This script drains nodes" not in script:
            done = subprocess.run(["/bin/sh"], input=script, capture_output=True, text=True, check=False, env={"PATH": str(self.work)})
            ending = f"exit {done.returncode}" if done.returncode else ""
        # A script that only watches an operator also fails if it cannot see the end of the change.
        is_unconfirmed = status == 0 and "# This script changes nothing." in script
        if not is_unconfirmed:
            self.assertEqual(ending if ending.startswith("exit ") else "exit 0", f"exit {status}", f"{question}\n{script[-600:]}")

    def check(self, command, formats, defaults, sides=(), text_status=None):
        """Asks in every way, and returns the JSON document. `text_status` gives the exception for the default text."""
        question = shlex.join(map(str, command))
        first = self.call(command, "--json")
        status, document = first.returncode, json.loads(first.stdout)
        self.statuses[status] += 1
        self.assertIn(status, (0, 1, 3), question)

        for options in (defaults, sides):
            done = self.call(command, "--json", *options)
            self.assertEqual(done.returncode, status, f"{question} {options}\n{done.stderr}")
            if done.stdout or "--quiet-if-nothing" not in options:
                again = json.loads(done.stdout)
                self.assertEqual((again["kind"], verdict_in(again), list(again.get("tables", []))),
                                 (document["kind"], verdict_in(document), list(document.get("tables", []))), f"{question} {options}")

        for name in formats:
            done = self.call(command, f"--format={name}")
            allowed = {status, text_status(status, document)} if text_status and name == "text" else {status}
            self.assertIn(done.returncode, allowed, f"{question} --format={name}\n{done.stderr}")
            if name == "shell":
                self.check_script(done.stdout, status, question)
            elif document["kind"] == "plan" and document["verdict"] in OPENINGS and not (text_status and name == "text"):
                words = done.stdout + done.stderr
                is_only_steps = name == "brief" and document["system"] != "ganeti"
                self.assertTrue(is_only_steps or re.search(OPENINGS[document["verdict"]], words), f"{question} --format={name}\n{words}")
        return document

    def check_hplan(self, document, inputs):
        if document["kind"] != "plan":
            return
        (self.work / "plan.json").write_text(json.dumps(document))
        shown = self.check(["hplan", "show", "plan.json"], PLAN_FORMATS, ["--fail-on=danger"], ["-v"])
        self.assertEqual(shown["verdict"], document["verdict"])
        self.check(["hplan", "check", "plan.json", *inputs], REPORT_FORMATS, ["--fail-on=danger"])
        if document["system"] != "pool":
            self.check(["hplan", "resume", "plan.json", *inputs], PLAN_FORMATS, ["--fail-on=danger"], ["-v"])

    def check_ganeti(self, tool, *words):
        is_plan = tool in ("hbal", "hroller", "hsqueeze") or any(word.startswith("--what-if=tier") for word in words)
        sides = {"hbal": SIDE_OPTIONS, "hcheck": SIDE_OPTIONS, "hsqueeze": SIDE_OPTIONS[1:]}.get(tool, ["-v"])
        command = [tool, "-t", "site.data", *words]
        document = self.check(command, PLAN_FORMATS if is_plan else REPORT_FORMATS, GANETI_DEFAULTS[tool], sides,
                              lambda status, document: status_of_htools(tool, words, status, document))
        if document["kind"] != "plan":
            return document

        question = shlex.join(command)
        text = self.call(command, "--fail-on=danger", *["-Cscript.sh"] * (tool in ("hbal", "hsqueeze")))
        self.assertEqual(text.returncode, 3 if document["verdict"] in ("blocked", "unsafe") else 0, question)
        # htools-balancing.test demands silence here. The text itself says that N+1 fails.
        is_silent = document["verdict"] == "existing-problem" and not document["steps"] and "not N+1 happy" in text.stdout
        opening = re.search(rf"(?m)^{tool}: (Blocked|Not safe|Needs review|No danger found)", text.stderr)
        if document["verdict"] in OPENINGS and not is_silent:
            self.assertRegex(opening[1] if opening else text.stderr, OPENINGS[document["verdict"]], question)
        else:
            self.assertIsNone(opening, question)
        if tool in ("hbal", "hsqueeze"):
            self.assertEqual((self.work / "script.sh").read_text(), self.call(command, "--format=shell").stdout, question)
        return document

    def test_ganeti_tools_and_hplan(self):
        for seed in self.seeds():
            draw = random.Random(seed)
            site = Commands(draw, self.work)
            while len(site.site.nodes) > 12:
                site = Commands(draw, self.work)
            node = site.node()
            tasks = [f"-G {site.group()}", f"-O {node} -E", f"-O {node} -l 1", f"-O {node} --minimize=cost --search-steps=100", "--recover",
                     "--make-room=memory=8g", f"-O {node} --only-above=memory=70%"]
            losses = ["", "--no-simulation", "--doctor", f"--what-if=node={node}", f"-O {node}",
                      *site.with_units(f"--what-if=tier={site.instance()}:{site.unit()}")]
            with self.subTest(seed=seed):
                for task in (f"-O {node}", "-O mistyped -E", *draw.sample(tasks, 2)):
                    self.check_hplan(self.check_ganeti("hbal", *task.split()), ["-t", "site.data"])
                for task in draw.sample(losses, 3):
                    self.check_ganeti("hcheck", *task.split())
                self.check_ganeti("hroller", *site.one("", "--ignore-non-redundant", f"--ignore-non-redundant -O {node}"))
                self.check_ganeti("hsqueeze", *site.one("", "--minimal-resources=40", "--target-resources=0"))
                self.check_ganeti(*site.one("hinfo", "hspace --standard-alloc=500g,16g,4 --tiered-alloc=500g,16g,4 -l 2"))

    def test_planners_and_hplan(self):
        for seed in self.seeds():
            for db in PLAN_DEFAULTS:
                case = Case(self.work / f"{db}-{seed}", db, seed, 0)
                draw, tool = case.random("asking"), f"h{db}"
                inputs = draw.choice([case.healthy, case.faulty])
                node = draw.choice(sorted(case.cluster.host_of.values()))
                downgrade = "--set=version=" + {"fdb": "7.1.67", "tidb": "v7.5.1"}[db]
                edits = [draw.choice(case.edits).options, draw.choice([[downgrade], ["--set=mistyped=1"]])]
                with self.subTest(seed=seed, db=db):
                    for edit in edits:
                        plan = self.check([tool, "plan", inputs, *edit], PLAN_FORMATS, SHARED_DEFAULTS + PLAN_DEFAULTS[db], SIDE_OPTIONS)
                        self.check_hplan(plan, [inputs])
                    question = draw.choice([["drain", f"--node={node}"], ["roll", f"--node={node}"]])
                    self.check([tool, question[0], inputs, question[1]], PLAN_FORMATS, SHARED_DEFAULTS, SIDE_OPTIONS)
                    self.check([tool, "drain", inputs, "--node=mistyped"], ["text", "shell"], SHARED_DEFAULTS)
                    self.check([tool, "plan", inputs, downgrade], ["text"], SHARED_DEFAULTS)
                    self.check([tool, "status", inputs], REPORT_FORMATS, SHARED_DEFAULTS, SIDE_OPTIONS)

    def test_plugin(self):
        zones = {f"n{i}": f"z{i % 3}" for i in range(9)}
        for seed in self.seeds():
            draw, database = random.Random(seed), None
            while not database:
                database = roll_pools.random_database(draw, "db", zones)
            db = "fdb" if isinstance(database, roll_pools.Fdb) else "tidb"
            files = self.work / f"files-{seed}"
            roll_pools.Pool(zones, [database], [], [], set(zones)).write(files)
            self.env |= {"FILES": str(files), "PATH": f"{files}:{os.environ['PATH']}"}
            edits = [f"{COUNT_PATH[db]}={draw.randint(3, 9)}", {"fdb": "processCounts.log=1", "tidb": "tikv.replicas=1"}[db], "mistyped=1"]
            with self.subTest(seed=seed, db=db):
                for edit in edits:
                    self.check(["kubectl-ballast", "plan", "-n", "db", "--", f"--set={edit}"], ["shell", draw.choice(REPORT_FORMATS)],
                               SHARED_DEFAULTS, SIDE_OPTIONS)
                self.check(["kubectl-ballast", "drain", "-n", "db", "--zone=z0", "--zone=z1"], ["text", "shell"], SHARED_DEFAULTS)
                self.check(["kubectl-ballast", "status", "-n", "db"], REPORT_FORMATS, SHARED_DEFAULTS, SIDE_OPTIONS)
                self.check(["kubectl-ballast", "status", "-n", "db", "--save=saved"], ["text"], SHARED_DEFAULTS)
                self.check(["kubectl-ballast", "status", "-A"], ["text"], SHARED_DEFAULTS, SIDE_OPTIONS)
                self.check(["kubectl-ballast", "roll", "-n", "db"], ["text", "shell"], SHARED_DEFAULTS)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=30 if harness.IS_LONG else 2)
    harness.main(parser)
