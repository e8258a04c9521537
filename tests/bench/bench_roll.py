#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""bench_roll.py --bin DIR [--limit SECONDS]: CPU seconds and peak memory of kubectl-ballast roll -A, as a Markdown table.
FoundationDB and TiDB clusters alternate, with 30 to 45 pods each on random nodes, local volumes and a PodDisruptionBudget.
There are 10 other pods for each node, in Deployments of 20 with a budget.
A second table has one database with a pod on each of 100 and of 1,000 nodes. It gives the check of one wave, which the script repeats, and
the whole plan. In its last rows, the operator has yet to replace every volume, which the check simulates.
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
        pods = place(storage=rng.randint(16, 31), log=6, stateless=8)
        return make_fdb(rng, f"db{i}", zones, pods, "triple")

    databases = [database(i) for i in range(count)]
    others = [Deployment(f"app{i}", rng.sample(list(zones), 20)) for i in range(nodes // 2)]
    budgets = [one.budget("maxUnavailable", 2) for one in databases] + [one.budget("maxUnavailable", "25%") for one in others]
    Pool(zones, databases, others, budgets, set(zones)).write(directory)


def prepare_one(directory, count, kind):
    """The hosts are the fault domains, which gives the most waves."""
    zones = {f"n{i}": f"z{i % 3}" for i in range(count)}
    data, rest = list(zones)[:count * 9 // 10], list(zones)[count * 9 // 10:]
    if kind == "TiDB":
        database = Tidb("db", zones, {"pd": rest[:5], "tikv": data, "tidb": rest[5:]}, 3, ["host"])
        database.regions = [(i, (i + 1) % len(data), (i + 2) % len(data)) for i in range(len(data))]
    else:
        database = make_fdb(random.Random(1), "db", zones, {"storage": data, "log": rest[::2], "stateless": rest[1::2]}, "triple")
        database.is_reconciled = kind == "FoundationDB"
    Pool(zones, [database], [], [], set(zones)).write(directory)


def print_growth(command, limit):
    print("\n| database | command | 100 pods, CPU s | 1,000 pods, CPU s | ratio |\n|---|---|---|---|---|")
    for kind in ("TiDB", "FoundationDB", "FoundationDB in a replacement"):
        with tempfile.TemporaryDirectory() as name, ThreadPoolExecutor(2) as pool:
            directories = [pathlib.Path(name, size) for size in ("100", "1000")]
            for directory in directories:
                prepare_one(directory, int(directory.name), kind)
            for title, options in (("one wave", ["--node=n7"]), ("whole plan", [])):
                results = list(pool.map(bench_plugin.run_on_first_core, directories, [command + options] * 2, (10, 1), [limit] * 2))
                if not all(itertools.chain(*results)):
                    sys.exit(f"bench: the roll of {kind} failed, was blocked or took more than {limit} CPU seconds")
                small, large = (sum(run.cpu for run in runs) / len(runs) for runs in results)
                print(f"| {kind} | {title} | {small:.3f} | {large:.3f} | {large / small:.1f} |", flush=True)


def main():
    args = measured.parser(__doc__, 120).parse_args()
    command = [pathlib.Path(args.bin).resolve() / "kubectl-ballast", "roll", "-A", "--json"]
    databases, nodes = (5, 50), (100, 1000)
    with tempfile.TemporaryDirectory() as name:
        directories = [pathlib.Path(name, str(count)) for count in databases]
        # Another process writes the files, because the peak memory of this one would count for its children.
        with ProcessPoolExecutor(1) as pool:
            list(pool.map(prepare, directories, nodes, databases))
        # Ten small runs share a core with the large ones, so that other load slows all sizes alike.
        with ThreadPoolExecutor(2) as pool:
            results = list(pool.map(lambda directory, count: bench_plugin.run_on_first_core(directory, command, count, args.limit), directories, (10, 1)))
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
    print_growth(command, args.limit)


if __name__ == "__main__":
    main()
