#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""The IDs that a plan invents for new process groups decide nothing.

fdb_random_ids.json.xz is a recording of the code of operator 2.33 on its own mocks, which drew the IDs. It has the exports before an edit
that replaces the log pods, and after each reconcile of that edit and of a scale-out."""
import json
import lzma
import pathlib
import random
import re
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
from laws.clusters import Shape
from laws.trials import build

HERE = pathlib.Path(__file__).resolve().parent
GROUP_ID = re.compile(r"\b(log|stateless|storage)-(\d+)\b")
UPGRADE, GROW = "--set=version=7.4.5", "--set=processCounts.storage=7"
ONE_AT_A_TIME, TWO_AT_A_TIME = (f"--set=automationOptions.maxConcurrentReplacements={limit}" for limit in (1, 2))


def groups_of(plan, action):
    return [group["name"] for step in plan["steps"] if step["action"] == action for group in [step["subject"], *step.get("targets", [])]]


class NewGroups(unittest.TestCase):
    def setUp(self):
        self.scratch = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.live = self.directory(build(Shape("fdb", voters=5, spares=6, is_unified=True)).files())

    def directory(self, files=None):
        directory = pathlib.Path(tempfile.mkdtemp(dir=self.scratch))
        for name, document in (files or {}).items():
            (directory / f"{name}.json").write_text(json.dumps(document))
        return directory

    def plan(self, *words, name="plan.json"):
        return harness.plan("hfdb", "plan", self.live, *words, "--save-plan", self.scratch / name)

    def state(self, *words):
        """The predicted state, with random five-digit IDs for the new process groups."""
        directory = self.directory()
        invented = groups_of(harness.plan("hfdb", "plan", self.live, *words, "--write-state", directory), "add-process-group")
        numbers = dict(zip(invented, random.Random(str(words)).sample(range(10_000, 100_000), len(invented)), strict=True))
        for file in directory.iterdir():
            file.write_text(GROUP_ID.sub(lambda found: f"{found[1]}-{numbers.get(found[0], found[2])}", file.read_text()))
        return directory

    def check(self, state, *words):
        return harness.plan("hplan", "check", self.scratch / "plan.json", "--current", state, *words)

    def assert_valid(self, check):
        self.assertEqual((check["problems"], check.get("drift_at_end", [])), ([], []))

    def test_next_stage_may_start(self):
        self.plan(UPGRADE, "--then", GROW)
        self.assertEqual(self.check(self.state(UPGRADE))["stage"], {"applied": 1, "count": 2, "state": "finished", "next_may_start": True})

    def test_every_state_of_a_replacement_in_waves(self):
        edit = ("--set=logServersPerPod=2", TWO_AT_A_TIME)
        done = 0
        for step in self.plan(*edit)["steps"]:
            with self.subTest(step=step["n"]):
                self.assert_valid(check := self.check(self.state(*edit, f"--stop-after={step['n']}")))
                done = len(check.get("made", []))
        self.assertGreater(done, 10)

    def test_unplanned_replacement_of_a_new_group(self):
        self.plan(GROW)
        state = self.state(GROW)
        new = re.search(r"storage-\d{5}", (state / "cluster.yaml").read_text())[0]
        problems = self.check(state, GROW, f"--set=processGroupsToRemove=[{new}]")["problems"]
        self.assertIn(new, json.dumps(problems))

    def test_coordinators_of_another_class(self):
        self.plan(UPGRADE)
        saved = self.scratch / "plan.json"
        plan = json.loads(saved.read_text())
        plan["after"]["coordinators"][0] = plan["after"]["coordinators"][0].replace("-log-", "-storage-")
        saved.write_text(json.dumps(plan))
        self.assertEqual([drift["name"] for drift in self.check(self.state(UPGRADE))["drift_at_end"]], ["coordinators"])

    def test_random_ids_do_not_show_that_later_stages_have_run(self):
        self.plan(UPGRADE, "--then", GROW, "--then", "--set=processCounts.storage=6")
        self.assertEqual(self.check(self.state(UPGRADE))["stage"]["applied"], 1)

    def test_plans_with_other_invented_ids_are_equivalent(self):
        plan = self.plan(UPGRADE)
        invented = set(groups_of(plan, "add-process-group"))
        text = GROUP_ID.sub(lambda found: f"{found[1]}-{99 - int(found[2])}" if found[0] in invented else found[0], json.dumps(plan))
        (self.scratch / "other.json").write_text(text)
        self.assertTrue(harness.plan("hplan", "diff", self.scratch / "plan.json", self.scratch / "other.json")["same"])

    def test_new_pods_get_new_volumes(self):
        files = build(Shape("fdb", data_pods=12, spares=9, has_local_disks=True)).files()
        used = {pod["spec"].get("nodeName") for pod in files["pods"]["items"] if "storage" in pod["metadata"]["name"]}
        for node in files["nodes"]["items"]:
            node["metadata"]["labels"]["generation"] = "old" if node["metadata"]["name"] in used else "new"
        self.live = self.directory(files)
        plan = self.plan("--set=processes.storage.podTemplate.spec.nodeSelector={generation: new}", ONE_AT_A_TIME)
        self.assertEqual(plan["blocked"], [])
        self.assertEqual(set(groups_of(plan, "add-process-group")) & set(groups_of(plan, "drop-process-group")), set())

    def test_plan_of_0_7_0_that_reuses_ids(self):
        self.live = harness.ROOT / "data/fdb/orders"
        (self.scratch / "plan.json").write_bytes(lzma.decompress((HERE / "fdb_reused_ids.json.xz").read_bytes()))
        self.assert_valid(self.check(self.live))
        self.assert_valid(self.check(self.state("--set=storageServersPerPod=2", ONE_AT_A_TIME)))

    def test_ids_that_the_operator_drew(self):
        recording = json.loads(lzma.decompress((HERE / "fdb_random_ids.json.xz").read_bytes()))
        first, second = ([f"--set={edit}" for edit in stage] for stage in recording["edits"])
        self.live = self.directory(recording["start"])
        self.plan(*first, "--then", *second)
        for number, exports in enumerate(recording["stages"], 1):
            for reconcile, files in enumerate(exports, 1):
                with self.subTest(stage=number, reconcile=reconcile):
                    self.assert_valid(check := self.check(self.directory(files)))
                    self.assertEqual(check["stage"]["applied"], number)
            self.assertEqual((check["stage"]["state"], check["stage"]["next_may_start"]), ("finished", number == 1))


if __name__ == "__main__":
    harness.main()
