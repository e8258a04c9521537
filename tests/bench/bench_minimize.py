#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Compares hbal --minimize with the greedy plan, and prints Markdown tables.

The first table is --minimize=time on 24 clusters of 12 to 160 nodes, with and without new nodes, loads and storage units. The times are
hbal's estimates at Ganeti's default rates. A step occupies every node that the instance is on before or after it. The greedy plan runs by
job sets, as htools runs it. The other plan runs by its dependencies, with no limit on parallel transfers. No order of its steps can be
faster than the total of its busiest node. As a check that does not rest on hbal's model, "by disks alone" times the same plans with 30 s
for each step and copies at 100 MiB/s.

The second table compares --minimize=data with the optimum on small clusters. It needs the SCIP solver (pip install pyscipopt).
"""
import collections
import importlib.util
import itertools
import json
import math
import pathlib
import statistics
import subprocess
import sys
import tempfile

import measured

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "model"))
from plan_faults import kept_rules

MAKE = pathlib.Path(__file__).resolve().with_name("make_cluster.py")
NODES = (12, 40, 100, 20, 60, 160)


def seconds_of(step):
    return step["cost"]["seconds_at_least"]


def disk_seconds_of(step):
    return 30 + step["cost"]["bytes"] / (100 * 2**20)


def by_job_sets(plan, seconds=seconds_of):
    return sum(max(map(seconds, steps)) for _, steps in itertools.groupby(plan["steps"], lambda step: step["phase"]))


def by_dependencies(plan, seconds=seconds_of):
    ends = {}
    for step in plan["steps"]:
        ends[step["n"]] = max((ends[wait["step"]] for wait in step.get("waits_for", [])), default=0) + seconds(step)
    return max(ends.values(), default=0)


def busiest_node(plan):
    busy = collections.Counter()
    for step in plan["steps"]:
        busy.update(dict.fromkeys({*step["from"].values(), *step["to"].values()}, seconds_of(step)))
    return max(busy.values(), default=0)


def fullest(plan):
    """The largest used share of memory, and of each storage unit or of the disk."""
    shares = collections.defaultdict(float)
    for node in plan["after"].values():
        gauges = {"memory": node["memory_bytes"], **node.get("storage_bytes", {"disk": node["disk_bytes"]})}
        for name, gauge in gauges.items():
            if gauge["total"] and not node.get("offline"):
                shares[name] = max(shares[name], gauge["used"] / gauge["total"])
    return shares


def make_cluster(path, nodes, instances, seed, *words):
    """In a small cluster, a large instance may find no place. A derived seed is then used."""
    for attempt in range(20):
        command = [sys.executable, MAKE, str(nodes), str(instances), f"--seed={seed + 10**6 * attempt}", "--varied", *words]
        made = subprocess.run(command, capture_output=True, check=False)
        if made.returncode == 0:
            path.write_bytes(made.stdout)
            return
    sys.exit(made.stderr.decode())


def plan_of(hbal, *words):
    """The plan, and the CPU seconds of all threads."""
    run = measured.run([hbal, "--json", *words])
    return json.loads(run.output), run.cpu


def compare_times(hbal, folder, first_seed, count):
    print("| cluster | greedy score | score | greedy GiB | GiB | greedy hours | hours | times faster | by disks alone | time / busiest node | CPU s |")
    print("|---" * 11 + "|")
    speedups, disk_speedups, slacks = [], [], []
    for index in range(count):
        nodes = NODES[index % len(NODES)]
        has_new, has_loads, has_units = (index // 3 >> bit & 1 for bit in range(3))
        make_cluster(folder / "data", nodes, 10 * nodes, first_seed + index, f"--loads={folder / 'loads'}",
                     *["--kind=new"] * has_new, *["--storage"] * has_units)
        words = ["-t", folder / "data", *["-U", folder / "loads"] * has_loads]
        greedy, _ = plan_of(hbal, *words)
        plan, cpu = plan_of(hbal, *words, "--minimize=time", "--parallel=1000000")
        has_conflict = bool(kept_rules(plan, greedy))
        assert has_conflict or plan["score"]["after"] <= greedy["score"]["after"] + 1e-8
        assert has_conflict or all(share <= fullest(greedy)[name] + 0.02 + 1e-9 for name, share in fullest(plan).items())
        speedups.append(by_job_sets(greedy) / by_dependencies(plan))
        disk_speedups.append(by_job_sets(greedy, disk_seconds_of) / by_dependencies(plan, disk_seconds_of))
        slacks.append(by_dependencies(plan) / busiest_node(plan))
        name = ", ".join([f"{nodes} nodes", *["new nodes"] * has_new, *["loads"] * has_loads, *["units"] * has_units, *["a rule comes first"] * has_conflict])
        print(f"| {name} | {greedy['score']['after']:.2f} | {plan['score']['after']:.2f} | {greedy['totals']['bytes'] / 2**30:,.0f} "
              f"| {plan['totals']['bytes'] / 2**30:,.0f} | {by_job_sets(greedy) / 3600:.1f} | {by_dependencies(plan) / 3600:.2f} "
              f"| {speedups[-1]:.1f} | {disk_speedups[-1]:.1f} | {slacks[-1]:.2f} | {cpu:.1f} |", flush=True)
    print(f"\nTimes faster: median {statistics.median(speedups):.1f}, worst {min(speedups):.1f}. "
          f"By disks alone: median {statistics.median(disk_speedups):.1f}. "
          f"Time / busiest node: median {statistics.median(slacks):.2f}.\n")


def least_data(text, greedy, seconds):
    """A lower bound on the MiB of any plan that is as good as the greedy one, and whether it is the proven optimum.

    The model is a mixed-integer second-order cone program over final placements. It ignores whether steps can reach them."""
    from pyscipopt import Model, quicksum
    nodes, instances = ([line.split("|") for line in block.splitlines()] for block in text.split("\n\n")[1:3])
    names, model = [node[0] for node in nodes], Model()
    pairs = list(itertools.permutations(names, 2))

    def node_values(is_at, largest):
        """By metric, the weight and the value of each node. `is_at` and `largest` give numbers or expressions."""
        rows = []
        for name, memory, own, _, disk, _, cpus, _, _, spindles, *rest in nodes:
            def total(column, ends, peer=None, name=name):
                return sum((float(one[column]) if column else 1) * is_at(one, pair) for one in instances for pair in pairs
                           if name in [pair[end] for end in ends] and peer in (None, pair[0]))
            reserved = largest([total(1, [1], peer) for peer in names if peer != name], float(memory))
            rows.append(((float(own) + total(1, [0])) / float(memory), total(2, [0, 1]) / float(disk), reserved / float(memory),
                         (float(rest[3]) + total(3, [0])) / float(cpus), total(0, [0]), total(0, [0, 1]),
                         total(0, [0, 1]) / (32 * float(spindles))))
        return list(zip((1, 1, 1, 1, 3, 1, 1), zip(*rows, strict=False), strict=False))

    start = node_values(lambda one, pair: pair == (one[6], one[7]), lambda values, _: max(values))
    score = sum(weight * statistics.pstdev(values) for weight, values in start) + sum(start[2][1]) / 4
    assert math.isclose(score, greedy["score"]["before"], abs_tol=1e-6), "the model does not compute the score of hbal"

    def largest(values, most):
        result, choices = model.addVar(), [model.addVar(vtype="B") for _ in values]
        model.addCons(quicksum(choices) == 1)
        for value, choice in zip(values, choices, strict=False):
            model.addCons(result >= value)
            model.addCons(result <= value + most * (1 - choice))
        return result

    placed = {(one[0], pair): model.addVar(vtype="B") for one in instances for pair in pairs}
    for one in instances:
        model.addCons(quicksum(placed[one[0], pair] for pair in pairs) == 1)
    metrics = node_values(lambda one, pair: placed[one[0], pair], largest)
    score = quicksum(metrics[2][1]) / 4
    for weight, values in metrics:
        deviation, offsets = model.addVar(), [model.addVar(lb=None) for _ in values]
        for offset, value in zip(offsets, values, strict=False):
            model.addCons(offset == 100 * (value - quicksum(values) / len(values)))
        model.addCons(quicksum(offset * offset for offset in offsets) <= len(values) * deviation * deviation)
        score += weight * deviation / 100
    model.addCons(score <= greedy["score"]["after"] + 1e-8)
    for memory, disk, reserved in zip(*(values for _, values in metrics[:3]), strict=False):
        model.addCons(memory <= fullest(greedy)["memory"] + 0.02)
        model.addCons(disk <= min(1, fullest(greedy)["disk"] + 0.02))
        model.addCons(memory + reserved <= 1)
    model.setObjective(quicksum(int(one[2]) * len(set(pair) - {one[6], one[7]}) * placed[one[0], pair] for one in instances for pair in pairs))
    model.hideOutput()
    model.setParam("timing/clocktype", 1)  # CPU time
    model.setParam("limits/time", seconds)
    model.optimize()
    return model.getDualbound(), model.getStatus() == "optimal"


def compare_data(hbal, folder, first_seed, count, seconds):
    print("| small cluster | greedy GiB | GiB | least GiB | proven | above the least |\n" + "|---" * 6 + "|")
    gaps = []
    for index in range(count):
        make_cluster(folder / "data", 4, 16, first_seed + index)
        greedy, _ = plan_of(hbal, "-t", folder / "data")
        mib = plan_of(hbal, "-t", folder / "data", "--minimize=data")[0]["totals"]["bytes"] / 2**20
        least, is_proven = least_data((folder / "data").read_text(), greedy, seconds)
        assert least <= mib + 1
        gaps.append(0 if mib <= least + 1 else mib / least - 1 if least > 1 else math.inf)
        print(f"| 4 nodes, 16 instances, seed {first_seed + index} | {greedy['totals']['bytes'] / 2**30:.0f} | {mib / 1024:.0f} | {least / 1024:.0f} "
              f"| {'yes' if is_proven else 'no'} | {gaps[-1]:.0%} |", flush=True)
    print(f"\nAbove the least: median {statistics.median(gaps):.0%}, worst {max(gaps):.0%}.")


def main():
    parser = measured.parser(__doc__, 30)
    parser.add_argument("--first-seed", type=int, default=5401)
    parser.add_argument("--clusters", type=int, default=24, help="rows of the first table")
    parser.add_argument("--small-clusters", type=int, default=12, help="rows of the second table")
    options = parser.parse_args()
    hbal = pathlib.Path(options.bin) / "hbal"
    with tempfile.TemporaryDirectory() as folder:
        if options.clusters:
            compare_times(hbal, pathlib.Path(folder), options.first_seed, options.clusters)
        if options.small_clusters and importlib.util.find_spec("pyscipopt"):
            compare_data(hbal, pathlib.Path(folder), options.first_seed, options.small_clusters, options.limit)
        elif options.small_clusters:
            print("The comparison with the optimum was skipped, because pyscipopt is not installed.")


if __name__ == "__main__":
    main()
