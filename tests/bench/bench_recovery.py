#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Measures hbal --recover, the N+1 verdict and --minimize=cost on generated clusters. The parts are:

starts   120 crashes, against integer programs that ignore the order of the steps; needs the SCIP solver (pip install pyscipopt)
speed    a crash among 1,000 nodes, against the default plan with -E
verdict  200 tight clusters with mixed storage, against an exact packing
cost     20 clusters, against the greedy plan
busy     the same for clusters that are nearly as full as N+1 allows
daily    5 clusters that gain or lose one instance on each of 40 days
"""
import collections
import importlib.util
import pathlib
import random
import statistics
import subprocess
import sys
import tempfile

import measured

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import crash_model


def most_placed(items, optional, capacity):
    """`items` maps a name to its size and its possible bins. All must be placed, except the `optional` ones, which are counted."""
    from pyscipopt import Model, quicksum
    model = Model()
    placed = {(name, one): model.addVar(vtype="B") for name, (_, bins) in items.items() for one in bins}
    for name, (_, bins) in items.items():
        count = quicksum(placed[name, one] for one in bins)
        model.addCons(count <= 1 if name in optional else count == 1)
    for one in sorted({one for _, one in placed}):
        model.addCons(quicksum(items[name][0] * chosen for (name, where), chosen in placed.items() if where == one) <= capacity(one))
    model.setObjective(quicksum(chosen for (name, _), chosen in placed.items() if name in optional), "maximize")
    model.hideOutput()
    model.optimize()
    return round(model.getObjVal())


def starts(hbal, first):
    if not importlib.util.find_spec("pyscipopt"):
        return "skipped, because pyscipopt is not installed"
    total = collections.Counter()
    for seed in range(first, first + 120):
        cluster = crash_model.random_crash(random.Random(seed), seed % 3)
        down, steps = cluster.down(), cluster.ask(hbal, "--recover")["steps"]
        running = {name: (one.memory, cluster.hosts_of(one)) for name, one in cluster.guests.items() if one.is_up}
        total["possible starts"] += most_placed(running, down, cluster.memory.get)
        while steps and not steps[0]["cost"]["bytes"]:
            total["migrations"] += steps[0]["from"]["primary"] not in cluster.crashed
            cluster.run(steps.pop(0))
        total["starts before any copy"] += len(down) - len(cluster.down())
        bare = {name: (one.disk, [(node, one.group) for node in cluster.mirrors_of(one)]) for name in cluster.bare() for one in [cluster.guests[name]]}
        total["possible mirrors"] += most_placed(bare, bare, lambda unit, cluster=cluster: cluster.free_space(*unit))
        for step in steps:
            cluster.run(step)
        total["restored mirrors"] += len(bare.keys() - cluster.bare())
        total["missing mirrors that fit"] += sum(bool(cluster.mirrors_of(cluster.guests[name])) for name in cluster.bare())
    return dict(total)


def speed(hbal, first):
    results = {}
    for kind in ("drbd", "mixed", "shared"):
        make = [sys.executable, pathlib.Path(__file__).with_name("make_cluster.py"), "1000", "10000", f"--kind={kind}", f"--seed={first}"]
        rows = [line.split("|") for line in subprocess.check_output(make, text=True).split("\n")]
        rows[2][1:8] = "000000Y"
        with tempfile.NamedTemporaryFile("w") as file:
            file.write("\n".join(map("|".join, rows)))
            file.flush()
            for option in ("--recover", "-E"):
                results[f"{kind} {option}"] = f"{measured.least([hbal, '-t', file.name, option, '--fail-on=never']).cpu:.2f} CPU s"
    return results


def verdict(hbal, first):
    total = collections.Counter()
    for seed in range(first, first + 200):
        rng = random.Random(seed)
        cluster = crash_model.random_cluster(rng, rng.uniform(0.7, 0.95), rng.choice([0.3, 0.6, 0.9]))
        passes, states = crash_model.judge_verdict(cluster, cluster.ask(hbal))
        is_true = states[-1] and (all(states) or not states[0])
        total[f"{'passes' if passes else 'fails'} {'rightly' if passes == is_true else 'falsely'}"] += 1
        total["redundant before and after, but not in between"] += states[-1] and not is_true
    return dict(total)


def roomy_cluster(rng):
    return crash_model.random_cluster(rng, rng.uniform(0.5, 0.7), 0, space_gib=[4000])


def fullest_memory(nodes):
    return max((node["memory_bytes"]["used"] + node["memory_reserved_bytes"]) / node["memory_bytes"]["total"] for node in nodes.values())


def cost(hbal, first, generate=roomy_cluster):
    shares, copied = collections.defaultdict(list), collections.Counter()
    for seed in range(first, first + 20):
        cluster = generate(random.Random(seed))
        if seed % 2 and len(cluster.memory) > 3:  # The node is new.
            cluster.guests = {name: one for name, one in cluster.guests.items() if "n0" not in (one.primary, one.secondary)}
        plans = {"greedy": cluster.ask(hbal), "cost": cluster.ask(hbal, "--minimize=cost")}
        shares["before"].append(fullest_memory(plans["cost"]["before"]))
        for name, plan in plans.items():
            shares[name].append(fullest_memory(plan["after"]))
            copied[name] += plan["totals"]["bytes"]
    means = ", ".join(f"{name} {statistics.mean(values):.0%}" for name, values in shares.items())
    return f"mean of the fullest memory with its N+1 reserve: {means}; copying: {copied['cost'] / copied['greedy']:.1%}"


def busy(hbal, first):
    return cost(hbal, first, lambda rng: crash_model.random_cluster(rng, rng.uniform(0.85, 0.95), 0, space_gib=[4000]))


def daily(hbal, first):
    """No change breaks N+1, so no copy is a repair. The first run, which balances the cluster, does not count."""
    results = []
    for seed in range(first, first + 5):
        rng = random.Random(seed)
        cluster, days = roomy_cluster(rng), collections.Counter()
        for day in range(41):
            plan = cluster.ask(hbal, "--minimize=cost")
            days.update(copies=bool(day and plan["totals"]["bytes"]), moves=bool(day and plan["steps"]))
            for step in plan["steps"]:
                cluster.place(step)
            if rng.random() < 0.5 and len(cluster.guests) > len(cluster.memory):
                del cluster.guests[rng.choice(list(cluster.guests))]
                continue
            for _ in range(1000):
                if f"new{day}" not in cluster.guests:
                    cluster.add(rng, f"new{day}", 0)
        results.append(f"{len(cluster.memory)} nodes: copies on {days['copies']} days, any move on {days['moves']}")
    return "; ".join(results)


def main():
    parts = {part.__name__: part for part in (starts, speed, verdict, cost, busy, daily)}
    parser = measured.parser(__doc__, 30)
    parser.add_argument("--first-seed", type=int, default=850001)
    parser.add_argument("--only", action="append", choices=parts, help="run this part; repeatable")
    options = parser.parse_args()
    for name in options.only or parts:
        print(f"{name}: {parts[name](pathlib.Path(options.bin) / 'hbal', options.first_seed)}", flush=True)


if __name__ == "__main__":
    main()
