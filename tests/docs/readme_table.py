#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Runs each command in the README's table of designs. Every code span in its result must be in the output, apart from the spacing."""
import pathlib
import re
import shlex
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness


def rows():
    table = re.search(r"^\| question \| command \| result \|\n.*\n((?:\|.*\n)+)", (harness.ROOT / "README.md").read_text(), re.MULTILINE)
    return [line.strip("| ").split(" | ") for line in table[1].splitlines()]


class Designs(unittest.TestCase):
    def test_each_command_prints_its_result(self):
        self.assertGreaterEqual(len(rows()), 5)
        for _, command, result in rows():
            with self.subTest(command):
                self.assertRegex(result, r"^`[^`]+`(<br>`[^`]+`)*$", "a result must consist of quoted output")
                words = harness.run(*shlex.split(command.strip("`")), cwd=harness.ROOT).stdout.split()
                for quote in re.findall(r"`([^`]+)`", result):
                    # The spaces keep "7 replacements" from matching "17 replacements".
                    self.assertIn(f" {quote} ", f" {' '.join(words)} ")


if __name__ == "__main__":
    harness.main()
