#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""bench_roll.py --bin DIR [--limit SECONDS]: CPU seconds and peak memory of kubectl-ballast roll -A, as a Markdown table.
FoundationDB and TiDB clusters alternate, with 30 to 45 pods each on random nodes, local volumes and a PodDisruptionBudget.
There are 10 other pods for each node, in Deployments of 20 with a budget. The last row has one FoundationDB cluster with a pod on every node.
kubectl is replaced by a script that prints prepared files; its CPU time is included. The ratio compares a row with the first.
There is no other program to compare with; --reference is accepted and not used.
"""
import itertools
import json
import pathlib
import random
import sys
import tempfile
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "kubernetes"))
import bench_plugin
import measured
from recorded import owned
from roll_pools import Pool, Tidb, Workload, make_fdb, waves


class Deployment(Workload):
    def objects(self):
        for i, node in enumerate(self.nodes):
            yield owned(bench_plugin.pod(f"{self.name}-{i}", "apps", {"app": self.name}, node, "app", "500m"), "ReplicaSet", self.name)


def prepare(directory, nodes, count):
    rng = random.Random(1)
    zones = {f"n{i}": f"z{i % 3}" for i in range(nodes)}

    def place(**counts):
        free = iter(rng.sample(list(zones), sum(counts.values())))
        return {kind: list(itertools.islice(free, pods)) for kind, pods in counts.items()}

    def database(i):
        if i % 2:
            return Tidb(f"db{i}", zones, place(pd=5, tikv=rng.randint(17, 32), tidb=8), 3, ["zone", "host"])
        pods = place(storage=nodes - 100, log=50, stateless=50) if count == 1 else place(storage=rng.randint(16, 31), log=6, stateless=8)
        return make_fdb(rng, f"db{i}", zones, pods, "triple")

    databases = [database(i) for i in range(count)]
    others = [Deployment(f"app{i}", rng.sample(list(zones), 20)) for i in range(nodes // 2)]
    budgets = [one.budget("maxUnavailable", 2) for one in databases] + [one.budget("maxUnavailable", "25%") for one in others]
    Pool(zones, databases, others, budgets, set(zones)).write(directory)


def main():
    args = measured.parser(__doc__, 120).parse_args()
    command = [pathlib.Path(args.bin).resolve() / "kubectl-ballast", "roll", "-A", "--json"]
    databases, nodes = (5, 50, 1), (100, 1000, 1000)
    with tempfile.TemporaryDirectory() as name:
        directories = [pathlib.Path(name, str(count)) for count in databases]
        # Another process writes the files, because the peak memory of this one would count for its children.
        with ProcessPoolExecutor(1) as pool:
            list(pool.map(prepare, directories, nodes, databases))
        # Ten small runs share a core with the large ones, so that other load slows all sizes alike.
        with ThreadPoolExecutor(3) as pool:
            results = list(pool.map(lambda directory, count: bench_plugin.run_on_first_core(directory, command, count, args.limit), directories, (10, 1, 1)))
    print("| databases | nodes | waves | CPU, s | ratio | peak, MiB |\n|---|---|---|---|---|---|")
    seconds = []
    for count, size, runs in zip(databases, nodes, results, strict=True):
        row = f"the roll of {size} nodes with {count} databases"
        if not all(runs):
            sys.exit(f"bench: {row} failed, was blocked or took more than {args.limit} CPU seconds")
        plan = json.loads(runs[0].output)
        if sorted(itertools.chain(*waves(plan))) != sorted(f"n{i}" for i in range(size)) or len({entry["where"] for entry in plan["weakest"]}) != count:
            sys.exit(f"bench: {row} does not cover every node and database")
        seconds.append(sum(run.cpu for run in runs) / len(runs))
        print(f"| {count} | {size} | {len(waves(plan))} | {seconds[-1]:.3f} | {seconds[-1] / seconds[0]:.1f} | {max(run.mib for run in runs):.1f} |")


if __name__ == "__main__":
    main()
