#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""bench_rebalancer.py --bin DIR [--roadef DIR] [NAME...]: hbal and Meta's Rebalancer on the ROADEF clusters.

Needs the PyPI package `rebalancer`, which needs Python 3.12: run this file inside such a virtual environment. Both programs
balance memory and vCPUs under capacities and exclusion tags. Rebalancer gets as many moves as hbal's greedy plan has, and at most
--limit seconds. The spreads are standard deviations over the nodes, of the share of memory in use and of vCPUs per physical CPU.
"""
import importlib.util
import os
import pathlib
import re
import statistics
import sys
import tempfile
import time

import measured
from bench_shapes import ROADEF, ROADEF_FILES, unpack_roadef

FORMULAS = {"linear": 1, "variance": 6}  # LINEAR and RELATIVE_UTIL_VARIANCE; the package takes enums as numbers
# The search uses no more moves than the greedy plan. Without prices it uses all of them, as Rebalancer may.
HBAL_RUNS = {"hbal": [], "hbal with search": ["--search-steps=500000", "--move-price=0", "--data-price=0"]}
ABSOLUTE_LIMIT = 1
VCPU_RATIO = 4.0


class Cluster:
    """A text snapshot whose instances are all on shared storage."""

    def __init__(self, text):
        self.sections = text.split("\n\n")
        self.nodes, self.instances = ({row[0]: row for row in (line.split("|") for line in section.splitlines())}
                                      for section in self.sections[1:3])
        self.start = {name: row[6] for name, row in self.instances.items()}
        self.capacity = {"memory": {name: float(row[1]) - float(row[2]) for name, row in self.nodes.items()},
                         "cpu": {name: VCPU_RATIO * float(row[6]) for name, row in self.nodes.items()}}
        self.demand = {"memory": {name: float(row[1]) for name, row in self.instances.items()},
                       "cpu": {name: float(row[3]) for name, row in self.instances.items()}}

    def used(self, placement, resource):
        used = dict.fromkeys(self.nodes, 0.0)
        for name, node in placement.items():
            used[node] += self.demand[resource][name]
        return used

    def spread(self, placement, resource):
        return statistics.pstdev(used / self.capacity[resource][node] for node, used in self.used(placement, resource).items())

    def text(self, placement):
        used = self.used(placement, "memory")
        nodes = ("|".join([*row[:3], str(int(self.capacity["memory"][name] - used[name])), *row[4:]]) for name, row in self.nodes.items())
        instances = ("|".join([*row[:6], placement[name], *row[7:]]) for name, row in self.instances.items())
        return "\n\n".join([self.sections[0], "\n".join(nodes), "\n".join(instances), *self.sections[3:]])


def rebalance(cluster, formula, moves, seconds):
    """Returns the placement and the CPU seconds of the solver."""
    solver = importlib.import_module("rebalancer").ProblemSolver(service_name="bench", service_scope="bench")
    residents, services = {node: [] for node in cluster.nodes}, {}
    for name, row in cluster.instances.items():
        residents[row[6]].append(name)
        if row[9]:
            services.setdefault(row[9], []).append(name)
    solver.set_log_level("ERR").set_object_name("vm").set_container_name("node").set_assignment(residents)
    for resource, weight in (("memory", 1.0), ("cpu", VCPU_RATIO)):  # hbal's score weighs the two in this ratio
        solver.add_object_dimension(resource, cluster.demand[resource])
        solver.add_container_dimension(resource, cluster.capacity[resource])
        solver.add_constraint({"capacitySpec": {"name": f"fit-{resource}", "scope": "node", "dimension": resource}})
        solver.add_goal({"balanceSpec": {"name": resource, "scope": "node", "dimension": resource, "formula": formula}}, weight)
    if services:
        solver.add_partition("service", services)
        solver.add_constraint({"groupCountSpec": {"name": "apart", "scope": "node", "partitionName": "service",
                                                  "limit": {"type": ABSOLUTE_LIMIT, "globalLimit": 1.0}}})
    solver.add_solver({"localSearchSolverSpec": {"moveTypeList": [{"singleMoveTypeSpec": {}}, {"swapMoveTypeSpec": {}}],
                                                 "solveTime": seconds, "stopAfterMoves": moves}})
    start = time.process_time()
    placement = solver.solve()["assignment"]
    return placement, time.process_time() - start


def compare(name, path, args):
    hbal = [os.path.join(args.bin, "hbal"), "--threads", "1", "--ignore-dynu", "-t", str(path)]
    cluster = Cluster(path.read_text())
    results = {}
    for label, options in HBAL_RUNS.items():
        run = measured.least([*hbal, *options], args.limit)
        if run is None:
            sys.exit(f"bench: hbal did not finish on {name}")
        steps = re.findall(r"^ *\d+\. (\S+) +\S+ +=> (\S+)", run.output.decode(), re.MULTILINE)
        results[label] = ({**cluster.start, **dict(steps)}, run.cpu)
        if not options:
            moves = len(steps)
    for label, formula in FORMULAS.items():
        results[f"Rebalancer, {label}"] = rebalance(cluster, formula, moves, args.limit)
    for label, (placement, cpu) in results.items():
        path.write_text(cluster.text(placement))
        score = re.search(rb"Initial score: (\S+)", measured.run([*hbal, "-l", "0"]).output)[1]
        moved = sum(placement[one] != node for one, node in cluster.start.items())
        print(f"| {name}: {label} | {cpu:.2f} | {moved} | {float(score):.4f} | {cluster.spread(placement, 'memory'):.4f} "
              f"| {VCPU_RATIO * cluster.spread(placement, 'cpu'):.4f} |", flush=True)


def main():
    parser = measured.parser(__doc__, 60)
    parser.add_argument("--roadef", type=pathlib.Path, default=ROADEF, help="directory of the ROADEF snapshots (NAME.data.gz)")
    parser.add_argument("names", nargs="*", default=ROADEF_FILES)
    args = parser.parse_args()
    if importlib.util.find_spec("rebalancer") is None or not args.roadef.is_dir():
        print(f"bench: skipping Rebalancer: it needs the Python package rebalancer and the directory {args.roadef}", file=sys.stderr)
        return
    print("| cluster and solver | CPU s | instances moved | hbal's score | memory spread | vCPU spread |\n|---|---|---|---|---|---|")
    with tempfile.TemporaryDirectory() as folder:
        path = pathlib.Path(folder, "cluster.data")
        for name in args.names:
            unpack_roadef(args.roadef, name, path)
            compare(name, path, args)


if __name__ == "__main__":
    main()
