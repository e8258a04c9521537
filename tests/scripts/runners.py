#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""The golden runner masks only Ballast's present version, a test run lists what it skipped, CI reports every stage, and the linter misses no edit."""
import contextlib
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest
from unittest import mock

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "scripts/support"))
import golden
import harness
import lint

CTEST_FILE = """
add_test(complete echo fine)
add_test(partial sh -c "echo skipped: no zsh; echo fine")
add_test(whole sh -c "echo starting; echo no browser; exit 77")
set_tests_properties(whole PROPERTIES SKIP_RETURN_CODE 77)
"""


def matches(got, want):
    return golden.with_expected_version(got, want) == want


class Runners(unittest.TestCase):
    def test_only_the_present_version_is_masked(self):
        for line in (b'"tool_version": "%b"', b"<sub>hbal %b, group", b"hfdb (Ballast) version %b", b"3.0.2-3, Ballast %b"):
            self.assertTrue(matches(line % golden.VERSION, line % b"0.0.1"))
            self.assertFalse(matches(line % b"0.0.2", line % b"0.0.1"))
        self.assertFalse(matches(b"version " + golden.VERSION, b"version 0.0.1"))

    def test_the_checksum_is_masked_only_with_the_version(self):
        plan = b'"tool_version": "%b", "seal": "%064d"'
        self.assertTrue(matches(plan % (golden.VERSION, 1), plan % (b"0.0.1", 2)))
        self.assertFalse(matches(plan % (golden.VERSION, 1), plan % (golden.VERSION, 2)))

    def test_skipped_tests_are_listed_with_their_reasons(self):
        with tempfile.TemporaryDirectory() as directory:
            pathlib.Path(directory, "CTestTestfile.cmake").write_text(CTEST_FILE)
            subprocess.run(["ctest", "--quiet", "--output-junit", "report.xml"], cwd=directory, check=True)
            listed = subprocess.check_output([sys.executable, harness.ROOT / "scripts/support/skipped_tests.py", "report.xml"], cwd=directory, text=True)
        self.assertEqual(listed.splitlines()[2:], ["  partial (in part): no zsh", "  whole: no browser"])

    def test_a_failed_stage_stops_no_other_and_fails_the_run(self):
        start = ". scripts/support/common.sh; . scripts/support/stages.sh; broken() { false; echo unreachable; }"
        for first, result, status in (("true;", "passed", 0), ("broken;", "FAILED", 1), ("exit 3;", "FAILED", 1)):
            done = subprocess.run(["bash", "-c", f"{start}; stage first {first} stage second echo printed"], cwd=harness.ROOT,
                                  capture_output=True, text=True, check=False)
            self.assertEqual(done.returncode, status, done.stderr)
            self.assertNotRegex(done.stderr, r"\d", "the times have missed the table")
            self.assertRegex(done.stdout, rf"^printed\n\nstage .*\nfirst +{result} +\d+ s +\d+ s\nsecond +passed ")

    def test_a_required_stage_that_fails_ends_the_run(self):
        line = ". scripts/support/common.sh; . scripts/support/stages.sh; stage a false; required_stage b true; required_stage c false; stage d true"
        done = subprocess.run(["bash", "-c", line], cwd=harness.ROOT, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertRegex(done.stdout, r"\na +FAILED .*\nb +passed .*\nc +FAILED .*\ntotal ")

    def test_a_mistyped_argument_does_not_start_all_tests(self):
        for word in ("--quik", "quick", "-Runit", "--tests-regex=unit", "-R"):
            # --help ends the script before it builds anything.
            done = subprocess.run([harness.ROOT / "scripts/test", "-j2", "--timeout", "5", word, "--help"], capture_output=True, text=True, check=False)
            self.assertEqual(done.returncode, 2, word)
            self.assertIn(word, done.stderr)


@unittest.skipUnless(shutil.which("clang-tidy-22") and shutil.which("clang++-22"), "clang-tidy is not installed")
class TidyCache(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.enterContext(mock.patch.object(lint, "PASSED_UNITS", self.directory / "cache"))

    def lint(self, checkout, header="int* const p = 0;  // NOLINT", check="modernize-use-nullptr"):
        """Whether a unit with this header passes, and whether clang-tidy ran."""
        (self.directory / checkout / "build/tidy").mkdir(parents=True, exist_ok=True)
        with contextlib.chdir(self.directory / checkout), mock.patch.object(subprocess, "run", wraps=subprocess.run) as run:
            pathlib.Path(".clang-tidy").write_text(f"Checks: '-*,{check}'\nWarningsAsErrors: '*'\n")
            pathlib.Path("a.hpp").write_text(f"#pragma once\n{header}\n")
            pathlib.Path("a.cpp").write_text('#include "a.hpp"\ntypedef int Count;\n')
            passes = lint.tidy_unit("a", ["a.cpp", "a.hpp"], {}, pathlib.Path("build"), ["-std=c++23"])
        return passes, any(call.args[0][0] == lint.TIDY for call in run.call_args_list)

    def test_checkouts_share_a_pass(self):
        self.assertEqual([self.lint("one"), self.lint("the other")], [(True, True), (True, False)])

    def test_a_pass_hides_no_later_finding(self):
        self.assertEqual(self.lint("one"), (True, True))
        for _ in range(2):
            self.assertEqual(self.lint("one", header="int* const p = 0;"), (False, True))
        self.assertEqual(self.lint("one", check="modernize-use-using"), (False, True))


if __name__ == "__main__":
    harness.main()
