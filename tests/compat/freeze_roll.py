#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Saves the script of a roll, and the lock and the state directory that it leaves when the user's command fails on the first node.

freeze.py runs this in a process of its own, because it has imported the release's test modules, and this needs today's.
kubernetes/roll_records_test.py resumes and aborts these runs.
"""
import argparse
import json
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "kubernetes"))
from roll_faults_test import MemoryTest, harness
from rolls.memory import Fdb, Tidb


def stopped_roll(kind):
    test = MemoryTest()
    test.setUp()
    try:
        test.begin(kind)
        test.roll("false", status=1)
        files = {str(file.relative_to(test.state)): file.read_text() for file in sorted(test.state.rglob("*")) if file.is_file()}
        return {"script": test.script.read_text(), "lock": test.cluster.lock()["data"], "directory": files}
    finally:
        test.doCleanups()


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("output", type=pathlib.Path)
    output = harness.parse_args(parser).output
    output.write_text(json.dumps({kind.__name__: stopped_roll(kind) for kind in (Fdb, Tidb)}, indent=1) + "\n")


if __name__ == "__main__":
    main()
