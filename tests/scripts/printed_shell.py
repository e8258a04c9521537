#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""The scripts that the programs print pass shellcheck: those that the golden cases hold, and those of some further commands."""
import json
import pathlib
import re
import shutil
import subprocess
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import golden
import harness

COMMANDS = (
    "hbal -t data/ganeti/split-units.data",
    "hcheck -t tests/scripts/tiers.data --what-if tier=*:drbd8/ssd --default-storage lvm-vg=xenvg",
    "hsqueeze -t tests/scripts/standby.data --minimal-resources=100",
    "hfdb drain --current data/fdb/density --node node-2 --permanent",
    "hfdb roll --current data/fdb/density",
    "htidb drain --current data/tidb/ledger --node node-1",
    "htidb drain data/tidb/billing --node node-0 --permanent",
    "htidb roll --current data/tidb/ledger",
)
# Each pattern matches the code of a harmless finding, followed by its line with a ^ at its position.
ACCEPTED = (
    r"SC2034 .*\^resumed=",  # All plans share the code that sets this variable, but only some steps read it.
    r"SC2016 .*\|\| failed \d+ .*\^'",  # The error message quotes the command without expanding it.
    r"SC2015 .*\^&&.*\|\| failed \d+ ",  # The step fails if any command of the chain fails.
)


@unittest.skipUnless(shutil.which("shellcheck"), "shellcheck is not installed")
class PrintedScripts(unittest.TestCase):
    def check(self, script):
        self.assertTrue(script.startswith("#!"), script[:200])
        done = subprocess.run(["shellcheck", "--norc", "--format=json1", "-"], input=script, capture_output=True, encoding="utf-8", check=False)
        self.assertIn(done.returncode, (0, 1), done.stderr)
        lines, problems = script.split("\n"), []
        for finding in json.loads(done.stdout)["comments"]:
            line, column = lines[finding["line"] - 1], finding["column"] - 1
            text = f"SC{finding['code']} {line[:column]}^{line[column:]}"
            if not any(re.match(pattern, text) for pattern in ACCEPTED):
                problems.append(f"line {finding['line']}: {finding['message']}\n    {text}")
        if problems:
            self.fail("\n".join(problems))

    def test_golden_scripts(self):
        paths = [path for pattern in ("*/*/stdout", "*/*/want/*") for path in sorted(golden.GOLDEN.glob(pattern)) if path.read_bytes().startswith(b"#!")]
        self.assertTrue(paths)
        for path in paths:
            with self.subTest(str(path.relative_to(golden.GOLDEN))):
                self.check(path.read_text())

    def test_further_commands(self):
        for command in COMMANDS:
            with self.subTest(command):
                self.check(harness.run(*command.split(), "--format=shell", status=(0, 3), cwd=harness.ROOT).stdout)


if __name__ == "__main__":
    harness.main()
