#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""`scripts/check full` goes on where it stopped, its results hold only for the same content, and a release demands them."""
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

import yaml

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness

FILES = {
    ".gitignore": "build\n",
    "CHANGELOG.md": "## Unreleased\n\n- A change.\n",
    "build/CTestTestfile.cmake": 'add_test(a/first sh -c "echo first >>runs")\nadd_test(a/second sh -c "echo second >>runs; test -f fixed")\n',
}
START = ". scripts/support/common.sh; . scripts/support/stages.sh; . scripts/support/full_check.sh"
TESTS = "stage seeds recorded seeds resumed_ctest --test-dir build"
ALL_PASS = 'for name in "${full_stages[@]}"; do recorded "$name" true; done'
COMMIT = "git add . && git -c user.name=test -c user.email=test@example.org -c commit.gpgsign=false commit -qm change"


class FullCheck(unittest.TestCase):
    def setUp(self):
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.environment = {name: value for name, value in os.environ.items() if not name.startswith("GIT_")} | {"XDG_CACHE_HOME": str(directory / "cache")}
        self.root = directory / "a checkout"
        shutil.copytree(harness.ROOT / "scripts", self.root / "scripts")
        (self.root / "build").mkdir()
        for name, text in FILES.items():
            (self.root / name).write_text(text)
        self.shell(f"git init -q && {COMMIT}")

    def shell(self, line, status=0):
        done = subprocess.run(["bash", "-c", f"{START}; {line}; exit"], cwd=self.root, env=self.environment, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True, check=False)
        self.assertEqual(done.returncode, status, done.stdout)
        return done.stdout

    def started_tests(self, status):
        runs = self.root / "build/runs"
        runs.write_text("")
        self.shell(TESTS, status)
        return sorted(runs.read_text().split())

    def test_only_what_has_not_passed_runs_again(self):
        self.assertEqual(self.started_tests(1), ["first", "second"])
        self.assertEqual(self.started_tests(1), ["second"])
        self.assertIn("seeds", self.shell("missing_stages").split())
        (self.root / "build/fixed").touch()
        self.assertEqual(self.started_tests(0), ["second"])
        self.assertEqual(self.started_tests(0), [])
        self.assertNotIn("seeds", self.shell("missing_stages").split())

        (self.root / "new.cpp").touch()
        self.assertEqual(self.started_tests(0), ["first", "second"])
        self.shell(COMMIT)
        self.assertEqual(self.started_tests(0), [])

    def test_a_stage_that_is_killed_or_disturbed_has_not_passed(self):
        self.shell('die() { kill "$BASHPID"; }; stage seeds recorded seeds die', 1)
        self.assertIn("changed during", self.shell("stage seeds recorded seeds touch new.cpp", 1))
        for change in ("true", "rm new.cpp"):
            self.assertIn("seeds", self.shell(f"{change}; missing_stages").split())

    def test_a_pass_on_other_content_is_forgotten_after_a_failure_too(self):
        self.shell('edit() { touch new.cpp; resumed_ctest --test-dir build; }; stage seeds recorded seeds edit', 1)
        (self.root / "new.cpp").unlink()
        self.assertEqual(self.started_tests(1), ["first", "second"])

    def test_a_skipped_test_is_tried_again_and_named_at_the_release(self):
        skipping = FILES["build/CTestTestfile.cmake"].replace("test -f fixed", "test -f fixed || (echo skipped: no browser; exit 77)")
        (self.root / "build/CTestTestfile.cmake").write_text(skipping + "set_tests_properties(a/second PROPERTIES SKIP_RETURN_CODE 77)\n")
        self.assertEqual(self.started_tests(0), ["first", "second"])
        self.assertIn("a/second: no browser", self.shell(f"{ALL_PASS}; scripts/tag --dry-run 1.0.0"))
        (self.root / "build/fixed").touch()
        self.assertEqual(self.started_tests(0), ["second"])
        self.assertNotIn("a/second", self.shell("scripts/tag --dry-run 1.0.0"))

    def test_a_release_demands_every_stage(self):
        self.assertIn("fuzz", self.shell("recorded seeds true; scripts/tag --dry-run 1.0.0", 1))
        self.shell(f"{ALL_PASS}; scripts/tag --dry-run 1.0.0")
        self.shell(f"touch new.cpp; {COMMIT}; scripts/tag --dry-run 1.0.0", 1)

    def test_the_workflow_and_the_script_have_every_stage(self):
        stages = self.shell("missing_stages").split()
        workflow = yaml.safe_load((harness.ROOT / ".github/workflows/full.yml").read_text())
        self.assertEqual(workflow["jobs"]["check"]["strategy"]["matrix"]["stage"], stages)
        # The script rejects an unknown stage before it reads --help.
        self.shell(f"scripts/check {' '.join(stages)} --help")
        self.shell("scripts/check sedes --help", 2)


if __name__ == "__main__":
    harness.main()
