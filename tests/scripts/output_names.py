#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""An output never destroys a log that a stream is redirected to, nor another output of the same run."""
import pathlib
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness

HBAL = f"hbal -t {harness.ROOT}/data/ganeti/office.data -l 1"
HTIDB = f"htidb plan {harness.ROOT}/data/tidb/billing --set tikv.replicas=9"
# Each writer, and a text of its output.
WRITERS = [(f"{HBAL} --metrics ", "# HELP"), (f"{HBAL} --save-plan ", '"seal"'), (f"{HBAL} -C", "#!/bin/sh"), (f"{HBAL} --output ", "Initial score"),
           (f"{HTIDB} --report ", "<html"), (f"{HTIDB} --metrics ", "# HELP"), (f"{HBAL} --json | hplan show - --output ", "Move")]
STREAMS = [("/dev/stdout", 1), ("/dev/stderr", 2), ("/proc/self/fd/1", 1), ("/dev/fd/2", 2), ("/dev/fd/7", 7), ("log", 1), ("link", 2)]


class OutputNames(unittest.TestCase):
    def setUp(self):
        self.work = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.work / "link").symlink_to("log")

    def shell(self, line):
        return subprocess.run(["sh", "-c", line], cwd=self.work, env=harness.environment(), capture_output=True, text=True, check=False)

    def test_a_name_of_a_stream_means_that_stream(self):
        for number, (writer, mark) in enumerate(WRITERS):
            for name, descriptor in harness.sample(STREAMS, 3, number):
                with self.subTest(writer + name):
                    self.shell(f"echo earlier >log; {{ {writer}{name}; echo later >&{descriptor}; }} {descriptor}>>log")
                    log = (self.work / "log").read_text()
                    self.assertTrue(log.startswith("earlier\n") and log.endswith("later\n") and mark in log, log[:300])

    def test_two_outputs_with_one_name_are_an_error(self):
        lines = [f"{HBAL} --save-plan log --report log", f"{HBAL} --output ./log --metrics link", f"{HBAL} -Clog --output {self.work}/log",
                 f"{HBAL} -S state --save-plan state.balanced", f"{HBAL} --save-plan - --report /dev/stdout",
                 f"{HTIDB} --save-plan log --report log", f"BALLAST_METRICS=log {HTIDB} --output log"]
        for line in lines:
            done = self.shell(line)
            self.assertEqual((done.returncode, [path.name for path in self.work.iterdir()]), (1, ["link"]), line)
            self.assertIn("both write to", done.stderr)

    def test_a_file_of_a_written_directory_stays(self):
        done = self.shell(f"{HTIDB} --write-state state --output state/current.yaml")
        self.assertEqual(done.returncode, 1)
        self.assertIn("TidbCluster", (self.work / "state/current.yaml").read_text())

    def test_several_outputs_may_be_discarded(self):
        self.assertEqual(self.shell(f"{HBAL} --save-plan /dev/null --report /dev/null --output /dev/null").returncode, 0)

    def test_an_error_replaces_an_earlier_script(self):
        for line in (f"{HBAL} -O mistyped", f"{HTIDB} --set mistyped=1", "hplan show mistyped.json"):
            (self.work / "script.sh").write_text("exit 0\n")
            self.assertEqual(self.shell(f"{line} --format shell --output script.sh; sh script.sh").returncode, 1, line)
            self.assertEqual(self.shell(f"{line} --format shell --mistyped | sh").returncode, 1, line)
            self.assertEqual(self.shell(f"BALLAST_FORMAT=shell {line} --mistyped | sh").returncode, 1, line)
        self.assertIn("has not made a plan", self.shell(f"{HBAL} -Cscript.sh; {HBAL} -O mistyped -Cscript.sh; sh script.sh").stderr)
        self.assertEqual(self.shell(f"echo notes >log; {HBAL} -O mistyped -Clog; cat log").stdout, "notes\n")
        self.assertEqual(self.shell(f"{HBAL} --format shell --output missing/script.sh | sh").returncode, 1)


if __name__ == "__main__":
    harness.main()
