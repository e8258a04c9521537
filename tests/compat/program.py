#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""program.py RELEASE PROGRAM: a release's program.cpp, built with today's libraries, finds the steps of the plans that the release stored.

The program prints one line for each step: the name of the stored plan, the action and the subject.
"""
import json
import pathlib
import shlex
import sys

import observe


def main():
    release, program = (pathlib.Path(argument).resolve() for argument in sys.argv[1:])
    with observe.workspace(program.parent, release) as (run, directory):
        done = run(shlex.quote(str(program)))
        printed = done.stdout.splitlines()
        stored = [f"{name} {step['action']} {step['subject']['name']}" for name in dict.fromkeys(line.split()[0] for line in printed)
                  for step in json.loads((directory / f"stored/{name}.json").read_text())["steps"]]
    if done.returncode != 0 or not printed or printed != stored:
        sys.exit(f"status {done.returncode}: {done.stderr}\nprinted: {printed}\nstored:  {stored}")
    print(f"{len(printed)} steps equal those that {release.name} stored")


if __name__ == "__main__":
    main()
