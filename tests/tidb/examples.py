#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Plans the examples in data/tidb. examples/cases.json lists the arguments, the exit status and the file with the steps of each one."""
import argparse
import difflib
import json
import pathlib
import subprocess
import sys

EXPECTED = pathlib.Path(__file__).resolve().parent / "examples"
INPUTS = EXPECTED.parents[2] / "data" / "tidb"


def problems_of(program, case):
    done, again = (subprocess.run([program, "plan", *case["args"], "--format", "brief"], cwd=INPUTS, capture_output=True, text=True, check=False)
                   for _ in range(2))
    wanted = (EXPECTED / case["expect"]).read_text()
    if done.returncode != case["exit"] or done.stdout != wanted:
        diff = "".join(difflib.unified_diff(wanted.splitlines(True), done.stdout.splitlines(True), "expected", "got"))
        yield f"case {case['id']}: exit {done.returncode}, expected {case['exit']}\n{diff}{done.stderr}"
    if again.stdout != done.stdout:
        yield f"case {case['id']}: two runs differ"


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", required=True, type=pathlib.Path)
    program = parser.parse_args().bin.resolve() / "htidb"
    cases = json.loads((EXPECTED / "cases.json").read_text())
    problems = [problem for case in cases for problem in problems_of(program, case)]
    print(*problems, f"{len(cases)} examples, {len(problems)} problems", sep="\n")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
