#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Which files of an earlier run the planners replace, and who can read what they write."""
import pathlib
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness

DATA = harness.ROOT / "data"
BILLING, ORDERS = DATA / "tidb/billing", DATA / "fdb/orders"
THREE_STAGES = ["--set=tikv.replicas=9", "--then", "--set=version=v8.5.6", "--then", "--set=tidb.replicas=3"]
TWO_STAGES = ["--set=tidb.replicas=4", "--then", "--set=pd.replicas=5"]
BLOCKED = ["--set=tikv.replicas=2"]


class InDirectory(unittest.TestCase):
    def setUp(self):
        temporary = tempfile.TemporaryDirectory()
        self.addCleanup(temporary.cleanup)
        self.work = pathlib.Path(temporary.name)

    def run_tool(self, *words, status=(0, 3)):
        return harness.run(*words, cwd=self.work, umask=0o022, status=status)


class Stages(InDirectory):
    def write(self, edit, directory="stages", **options):
        return self.run_tool("htidb", "plan", BILLING, *edit, "--stages", directory, **options)

    def content(self, directory="stages"):
        return {file.name: file.read_text() for file in (self.work / directory).iterdir()}

    def test_a_second_run_leaves_only_its_own_stages(self):
        self.write(THREE_STAGES)
        for number, edit in enumerate((TWO_STAGES, ["--set=tikv.replicas=9"], BLOCKED, THREE_STAGES)):
            fresh = self.work / f"fresh-{number}"
            fresh.mkdir()
            self.write(edit, fresh)
            self.write(edit)
            self.assertEqual(self.content(), self.content(fresh))

    def test_no_directory_is_created_without_stages(self):
        self.write(BLOCKED)
        self.assertEqual(list(self.work.iterdir()), [])

    def test_files_of_the_user_are_kept(self):
        self.write(THREE_STAGES)
        for name in ("03-stage.yaml", "kustomization.yaml"):
            (self.work / "stages" / name).write_text("mine")
        self.assertIn("renamed stages/03-stage.yaml to 03-stage.yaml.orig, because --stages", self.write(BLOCKED).stderr)
        self.assertEqual(self.content(), {"03-stage.yaml.orig": "mine", "kustomization.yaml": "mine"})

    def test_a_stage_of_unknown_origin_is_an_error(self):
        self.write(THREE_STAGES)
        (self.work / "stages/.ballast-stages").unlink()
        before = self.content()
        self.assertIn("03-stage.yaml could be mistaken for a stage", self.write(TWO_STAGES, status=1).stderr)
        self.assertEqual(self.content(), before)

    def test_an_unlisted_stage_with_the_same_content_needs_no_backup(self):
        self.write(THREE_STAGES)
        before = self.content()
        (self.work / "stages/.ballast-stages").unlink()
        self.write(THREE_STAGES)
        self.assertEqual(self.content(), before)

    def test_a_stage_that_is_an_input_stays(self):
        self.write(THREE_STAGES)
        before = self.content()
        self.assertIn("is an input of this run", self.write(["-f", "stages/01-stage.yaml"], status=1).stderr)
        self.assertEqual(self.content(), before)

    def test_a_state_in_the_same_directory_stays(self):
        self.write([*THREE_STAGES, "--write-state=stages"])
        self.write(BLOCKED)
        self.assertLessEqual({".ballast-state", "current.yaml"}, self.content().keys())


class Modes(InDirectory):
    def modes(self):
        return {str(path.relative_to(self.work)): path.stat().st_mode & 0o777 for path in self.work.rglob("*")}

    def write_everything(self):
        for tool, inputs, edit in (("htidb", BILLING, "tikv.replicas=9"), ("hfdb", ORDERS, "processCounts.storage=9")):
            options = [f"--{name}={tool}-{name}" for name in ("write-state", "stages", "save-plan", "report", "output")]
            self.run_tool(tool, "plan", inputs, "--set", edit, *options)
            self.run_tool("hplan", "after", f"{tool}-save-plan", inputs, f"--output={tool}-after")
        self.run_tool("htidb", "convert", BILLING, "--to=clusters", "--output=converted")
        self.run_tool("hfdb", "groups", ORDERS, "--write-status=status")

    def test_new_files_are_private(self):
        self.write_everything()
        self.assertEqual(len(list(self.work.iterdir())), 14)
        self.assertEqual({name: mode for name, mode in self.modes().items() if mode & 0o077}, {})

    def test_existing_files_keep_their_mode(self):
        self.write_everything()
        for path in self.work.rglob("*"):
            path.chmod(path.stat().st_mode | 0o040)
        before = self.modes()
        self.write_everything()
        self.assertEqual(self.modes(), before)

    def test_metrics_and_the_files_of_ganeti_follow_the_umask(self):
        self.run_tool("hfdb", "status", ORDERS, "--metrics=health.prom")
        self.run_tool("htidb", "plan", BILLING, "--metrics=plan.prom")
        options = [f"--{name}=hbal-{name}" for name in ("metrics", "save", "save-plan", "report", "output")]
        self.run_tool("hbal", "-t", DATA / "ganeti/office.data", *options)
        self.assertEqual(list(self.modes().values()), [0o644] * 8)


if __name__ == "__main__":
    harness.main()
