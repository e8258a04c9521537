#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""search_quality.py --bin DIR: with little work, which is counted and not timed, hbal --search goes a good part of the way from the
step-by-step plan to the bound that it proves for as many steps and as much data. That holds both the search and the bound.
"""
import argparse
import pathlib
import re
import subprocess
import sys
import tempfile

MAKE = pathlib.Path(__file__).resolve().parents[1] / "bench/make_cluster.py"
CASES = [(500, "drbd", 0.5), (160, "skewed", 0.5), (160, "mixed", 0.55)]  # nodes, kind, share of the way


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", required=True, type=pathlib.Path)
    hbal = parser.parse_args().bin / "hbal"
    for nodes, kind, least in CASES:
        with tempfile.NamedTemporaryFile() as file:
            subprocess.run([sys.executable, MAKE, str(nodes), str(10 * nodes), "--kind", kind], stdout=file, check=True)
            output = subprocess.check_output([hbal, "-t", file.name, "--search-steps=6000000", "--move-price=0", "--data-price=0"], text=True)
        found, plain, *bounds = map(float, re.findall(r"\d+\.\d+", output[output.index("this plan:"):]))
        share = (plain - found) / (plain - max(bounds))
        print(f"{nodes} nodes, {kind}: {plain} to {found}, {share:.2f} of the way to {max(bounds)}")
        if not least <= share <= 1:
            sys.exit(f"expected {least} to 1")


if __name__ == "__main__":
    main()
