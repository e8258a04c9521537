#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Measures how soon hbal --minimize answers on clusters of 3 to 12 nodes, and prints Markdown tables.

Each plan is compared with the greedy plan of htools by CPU time, and with the plan of --earlier by CPU time, gain, copying and duration.
Every value is a ratio of two runs on the same cluster.
"""
import collections
import json
import math
import pathlib
import random
import statistics
import tempfile

import measured
from bench_minimize import by_dependencies, make_cluster

KINDS = ("drbd", "new", "mixed", "skewed", "paired")


def figures(hbal, data, mode):
    run = measured.run([hbal, "--json", "--threads=1", "-t", data, f"--minimize={mode}"])
    plan = json.loads(run.output)
    return {"CPU": run.cpu, "gain": plan["score"]["before"] - plan["score"]["after"], "copying": plan["totals"]["bytes"], "duration": by_dependencies(plan)}


def ratio(ours, theirs):
    if theirs == 0:
        return math.inf if ours else 1
    return ours / theirs


def clusters(folder, seeds):
    """The same cluster for Ballast and for htools, which cannot read storage units."""
    for index, seed in enumerate(seeds):
        nodes = 3 + index % 10
        kind = KINDS[(index + index // 10) % len(KINDS)]
        words = [nodes, nodes * random.Random(seed).randint(4, 9), seed, f"--kind={kind}"]
        make_cluster(folder / "ours", *words, *["--storage"] * (index % 3 == 2))
        make_cluster(folder / "theirs", *words)
        yield f"{nodes} nodes, {words[1]} instances, {kind}"


def main():
    parser = measured.parser(__doc__, 60)
    parser.add_argument("--earlier", type=pathlib.Path, help="directory of the programs of an earlier release")
    parser.add_argument("--first-seed", type=int, default=1)
    parser.add_argument("--clusters", type=int, default=20)
    options = parser.parse_args()
    pairs = collections.defaultdict(list)
    print("| cluster | mode | CPU s | ratios |\n|---|---|---|---|")
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        for label in clusters(folder, range(options.first_seed, options.first_seed + options.clusters)):
            htools = options.reference and measured.run([pathlib.Path(options.reference) / "hbal", "-t", folder / "theirs"], options.limit)
            for mode in ("cost", "time"):
                ours = figures(pathlib.Path(options.bin) / "hbal", folder / "ours", mode)
                earlier = figures(options.earlier / "hbal", folder / "ours", mode) if options.earlier else {}
                row = {key: (ours[key], value) for key, value in earlier.items()} | ({"CPU to htools": (ours["CPU"], htools.cpu)} if htools else {})
                print(f"| {label} | {mode} | {ours['CPU']:.2f} |", ", ".join(f"{key} {ratio(*pair):.3f}" for key, pair in row.items()), "|", flush=True)
                for key, pair in row.items():
                    pairs[mode, key].append(pair)
    print("\n| mode | ratio | median | least | most | of the totals |\n" + "|---" * 6 + "|")
    for (mode, key), values in pairs.items():
        ratios = [ratio(*pair) for pair in values]
        total = ratio(*map(sum, zip(*values, strict=True)))
        print(f"| {mode} | {key} | {statistics.median(ratios):.3f} | {min(ratios):.3f} | {max(ratios):.3f} | {total:.3f} |")


if __name__ == "__main__":
    main()
