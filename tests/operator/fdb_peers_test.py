#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Which fields of a patch without a name hfdb also applies to the objects of --peer."""
import json
import pathlib
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness

HALLS = harness.ROOT / "data/fdb/halls"


class Peers(unittest.TestCase):
    def outcome(self, *words, patch=None):
        if patch:
            file = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "patch.json"
            file.write_text(json.dumps({"spec": patch}))
            words = (*words, "--desired", file)
        plan = harness.plan("hfdb", "plan", "--current=hall-a.yaml", "--peer=hall-b.yaml", "--peer=hall-c.yaml", "--status=status.json",
                            "--now=2026-03-01T12:00:00Z", *words, cwd=HALLS)
        return plan["result"], [(step["action"], step.get("targets")) for step in plan["steps"]]

    def test_a_shared_field_applies_to_all_objects(self):
        for patch, edit in ({"version": "7.4.1"}, "version=7.4.1"), ({"databaseConfiguration": {"logs": 5}}, "databaseConfiguration.logs=5"), (
                {"routing": {"useDNSInClusterFile": True}}, "routing.useDNSInClusterFile=true"):
            outcome = self.outcome(patch=patch)
            self.assertEqual(outcome[0], "changes")
            self.assertEqual(outcome, self.outcome("--set", edit, "--peer-set", edit))

    def test_a_count_applies_to_one_object(self):
        self.assertEqual(self.outcome(patch={"processCounts": {"storage": 5}}), self.outcome("--set=processCounts.storage=5"))
        derived = "--set=processCounts.storage=0", "--peer-set=processCounts.storage=0"
        self.assertEqual(self.outcome(*derived, patch={"databaseConfiguration": {"storage": 9}}),
                         self.outcome(*derived, "--set=databaseConfiguration.storage=9"))

    def test_peer_set_overrides_the_patch(self):
        self.assertEqual(self.outcome("--peer-set=version=7.4.1", patch={"version": "7.4.1"})[0], "changes")
        self.assertEqual(self.outcome("--peer-set=version=7.3.69", patch={"version": "7.4.1"})[0], "blocked")
        self.assertEqual(self.outcome("--set=version=7.4.1")[0], "blocked")

    def test_a_mixed_patch_is_split(self):
        self.assertEqual(self.outcome(patch={"version": "7.3.70", "processCounts": {"storage": 5}}),
                         self.outcome("--set=version=7.3.70", "--peer-set=version=7.3.70", "--set=processCounts.storage=5"))


if __name__ == "__main__":
    harness.main()
