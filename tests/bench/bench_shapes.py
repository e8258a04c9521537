#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""bench_shapes.py --bin DIR [--seed N] [--roadef DIR] [NODES...]: the cost of one greedy step on clusters of different shapes.

Each cluster has ten instances per node, in about a hundred sizes. The ratio compares a step with a step on the first shape of the
same size, in the same run. Loading is subtracted. The ROADEF files follow if their directory exists.
"""
import gzip
import os
import pathlib
import subprocess
import sys
import tempfile

import measured

HERE = pathlib.Path(__file__).resolve().parent
ROADEF = pathlib.Path(os.environ.get("BALLAST_SHARED", HERE.parents[2] / "shared")) / "samples/roadef"
ROADEF_FILES = ["a2_2", "b_01", "b_04"]
# Name: options of make_cluster.py, options of hbal.
SHAPES = {
    "no load data": ("", ""),
    "measured loads": ("", "-U LOADS"),
    "`--ignore-dynu`": ("", "--ignore-dynu"),
    "shared storage, loads": ("--kind shared", "-U LOADS"),
    "mixed, tags, racks, loads": ("--kind mixed --racks 4", "-U LOADS"),
    "half of the nodes empty": ("--kind half", ""),
    "exclusive storage": ("--exclusive", ""),
}


def unpack_roadef(directory, name, path):
    path.write_bytes(gzip.decompress((directory / f"{name}.data.gz").read_bytes()))


def print_row(name, nodes, command, limit, baseline):
    """Returns the CPU seconds of one step, or None if the run did not finish."""
    loading, whole = measured.least([*command, "-l", "0"], limit), measured.least(command, limit)
    if loading is None or whole is None:
        print(f"| {name} | {nodes} | not finished | - | - | - | - |", flush=True)
        return None
    steps = whole.output.count(b" => ")
    step = (whole.cpu - loading.cpu) / max(steps, 1)
    ratio = "-" if baseline is None else f"{step / (baseline or step):.1f}"
    print(f"| {name} | {nodes} | {whole.cpu:.2f} | {whole.mib:.0f} | {steps} | {step * 1000:.2f} | {ratio} |", flush=True)
    return step


def main():
    parser = measured.parser(__doc__, 60)
    parser.add_argument("--seed", default="1")
    parser.add_argument("--roadef", type=pathlib.Path, default=ROADEF, help="directory of the ROADEF snapshots (NAME.data.gz)")
    parser.add_argument("nodes", nargs="*", type=int, default=[100, 300, 1000])
    args = parser.parse_args()
    print("| shape | nodes | CPU s | peak MiB | steps | ms per step | ratio |\n|---|---|---|---|---|---|---|")
    with tempfile.TemporaryDirectory() as folder:
        cluster, loads = pathlib.Path(folder, "cluster.data"), pathlib.Path(folder, "loads")
        hbal = [os.path.join(args.bin, "hbal"), "--threads", "1", "-t", str(cluster)]
        for nodes in args.nodes:
            baseline = 0  # the first shape is its own baseline
            for name, (shape, options) in SHAPES.items():
                cluster.write_bytes(subprocess.check_output([sys.executable, HERE / "make_cluster.py", str(nodes), str(10 * nodes), "--varied",
                                                             "--seed", args.seed, "--loads", loads, *shape.split()]))
                words = [str(loads) if word == "LOADS" else word for word in options.split()]
                step = print_row(name, nodes, hbal + words, args.limit, baseline)
                baseline = step if baseline == 0 else baseline
        if not args.roadef.is_dir():
            print(f"bench: skipping the ROADEF files: {args.roadef} does not exist", file=sys.stderr)
            return
        for name in ROADEF_FILES:
            unpack_roadef(args.roadef, name, cluster)
            nodes = len(cluster.read_text().split("\n\n")[1].splitlines())
            print_row(f"ROADEF {name}", nodes, [*hbal, "--ignore-dynu"], args.limit, None)


if __name__ == "__main__":
    main()
