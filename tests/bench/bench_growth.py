#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Runs tests/fuzz/growth.py and bombs.py with their limits on CPU time, and fails if one is exceeded."""
import argparse
import pathlib
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--reference", help="ignored, because nothing is compared with htools")
    parser.add_argument("case", nargs="*", help="only the cases of growth.py whose names begin with this")
    options = harness.parse_args(parser)

    def fails(script, *words):
        return subprocess.call([sys.executable, harness.ROOT / "tests/fuzz" / script, "--bin", options.bin, "--timed", *words]) != 0

    return any([fails("growth.py", "--table", *options.case), not options.case and fails("bombs.py")])


if __name__ == "__main__":
    sys.exit(main())
