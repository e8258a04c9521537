#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""status and hplan check accept every state that a harmless plan predicts, and no state after a harmful step."""

import dataclasses
import json
import pathlib
import re
import shutil
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness

DATA = harness.ROOT / "data"
EXIT_STATUS = {"healthy": 0, "unchecked": 0, "caution": 2, "unhealthy": 3}


@dataclasses.dataclass(frozen=True)
class Change:
    tool: str
    current: str
    sets: tuple


HARMLESS = [
    Change("hfdb", "fdb/density", ("storageServersPerPod=2",)),
    Change("hfdb", "fdb/density", ("processCounts.storage=2",)),
    Change("hfdb", "fdb/density", ("processGroupsToRemove=[log-1]",)),
    Change("hfdb", "fdb/density", ("version=7.4.5",)),
    Change("hfdb", "fdb/density", ("processes.general.customParameters=[knob_max_trace_lines=100000]",)),
    Change("htidb", "tidb/ledger", ("version=v8.5.6",)),
    Change("htidb", "tidb/ledger", ("tikv.replicas=8", "tidb.replicas=1")),
    Change("htidb", "tidb/ledger", ("pd.replicas=5", "tikv.requests.storage=600Gi")),
    Change("htidb", "tidb/shop", ("+big.tikv.requests.storage=1Ti", "tikv.replicas=0")),
    Change("htidb", "tidb/figures/values-fig1.yaml", ("tikv.replicas=5", "tidb.replicas=3")),
]
# Each with the action that does the harm.
HARMFUL = [
    (Change("hfdb", "fdb/density", ("processes.general.customParameters=[memory=8]",)), "kill-processes"),
    (Change("htidb", "tidb/ledger", ("tidb.replicas=3", "tikv.config.storage.engine=nothing", "configUpdateStrategy=RollingUpdate")), "restart-pod"),
]


class States(unittest.TestCase):
    def setUp(self):
        temporary = tempfile.TemporaryDirectory()
        self.addCleanup(temporary.cleanup)
        self.directory = pathlib.Path(temporary.name)
        self.saved = self.directory / "plan.json"

    def states(self, change):
        """Saves the plan, and yields the directory of the state after each of its steps."""
        words = ["plan", "--current", DATA / change.current, *(f"--set={one}" for one in change.sets)]
        self.plan = harness.plan(change.tool, *words, "--save-plan", self.saved)
        self.assertTrue(self.plan["steps"], change)
        for step in self.plan["steps"]:
            state = self.directory / "state"
            shutil.rmtree(state, ignore_errors=True)
            harness.run(change.tool, *words, "--stop-after", step["n"], "--write-state", state, status=(0, 3))
            yield step, state

    def check(self, state, *options, status):
        return harness.run("hplan", "check", self.saved, "--current", state, *options, status=status).stdout

    def health(self, change, state):
        """The verdict of status, on which the first line, the JSON, the metric and the exit statuses must agree."""
        words = [change.tool, "status", "--current", state]
        report = json.loads(harness.run(*words, "--json", status=0).stdout)
        verdict = report["summary"]["verdict"]
        # With the time of the state, the report does not depend on the clock.
        words += ["--now", self.plan["now"]] if self.plan.get("now", "") > "2000" else []
        metrics = self.directory / "health.prom"
        done = harness.run(*words, "--metrics", metrics, "--fail-on=danger", "--detailed-exit-code", status=EXIT_STATUS[verdict])
        self.assertRegex(done.stdout.splitlines()[0], rf"Z: {verdict}\b")
        self.assertIn(f'verdict="{verdict}"}} 1', metrics.read_text())
        return verdict

    def test_harmless_changes(self):
        for change in HARMLESS:
            for step, state in self.states(change):
                with self.subTest(change=change, step=step["n"]):
                    self.check(state, "--fail-on", "danger", status=0)
                    self.assertNotEqual(self.health(change, state), "unhealthy")

    def test_instances_whose_names_the_plan_did_not_know(self):
        groups = self.directory / "groups.yaml"
        groups.write_text(harness.run("htidb", "convert", "--to", "groups", "--current", DATA / "tidb/shop").stdout)
        for step, state in self.states(Change("htidb", groups, ("+TiKVGroup/big.replicas=1", "shop-tidb.template.spec.resources.cpu=3"))):
            with self.subTest(step=step["n"]):
                self.check(state, "--fail-on", "danger", status=0)

    def test_copy_of_a_set_that_has_changed_since(self):
        _, state = next(self.states(HARMLESS[8]))
        (state / "desired.yaml").unlink()
        self.assertNotIn("big", (state / "current.yaml").read_text().split("status:")[0])
        self.check(state, status=0)

    def test_harm_outlasts_its_step(self):
        for change, action in HARMFUL:
            has_run = False
            for step, state in self.states(change):
                has_run = has_run or step["action"] == action
                with self.subTest(change=change, step=step["n"]):
                    output = self.check(state, "--fail-on", "danger", status=3)
                    self.assertRegex(output.splitlines()[0], "not safe|blocked")
                    if has_run:
                        self.assertIn("HARM_DONE", self.check(state, status=3))
            self.assertTrue(has_run)

    def test_unsafe_plan_does_not_read_as_a_pass(self):
        for change, _ in HARMFUL:
            next(self.states(change))
            output = self.check(DATA / change.current, "--fail-on", "danger", status=3)
            self.assertTrue(output.startswith("The plan is still not safe."), output)
            self.assertNotIn("HARM_DONE", output)

    def test_any_order_of_the_pods(self):
        change = Change("hfdb", "fdb/density", ("processGroupsToRemove=[storage-1,storage-3]",))
        state = next(state for step, state in self.states(change) if step["action"] == "delete-process-group-resources")
        # The two pods change names, so the one that the plan deletes last is gone first.
        for file in state.iterdir():
            file.write_text(re.sub("storage-([13])", lambda match: f"storage-{4 - int(match[1])}", file.read_text()))
        self.check(state, status=0)

    def test_a_step_that_the_plan_lacks_still_fails(self):
        _, state = next(self.states(HARMLESS[2]))
        self.assertIn("log-2", self.check(state, "--set=processGroupsToRemove=[log-1,log-2]", status=3))

    def test_state_directory_of_an_early_release(self):
        stored = next((harness.ROOT / "tests/compat/releases").glob("*-5d5f29b4")) / "stored"
        harness.run("hplan", "check", stored / "tidb-grow.json", "--current", stored / "tidb-state")


if __name__ == "__main__":
    harness.main()
