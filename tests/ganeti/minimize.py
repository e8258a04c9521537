#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""hbal --minimize keeps its promises on random clusters, with drains, rules, loads and storage units.

Each plan is compared with the greedy plan. It may break a promise only if its note names a higher rule, and it is measurably better than
the greedy plan on that rule. Random orders that the plan's dependencies allow are then replayed, by the independent models and by hplan check,
which knows N+1 and the storage units.

Usage: minimize.py --bin DIR [--seeds N] [--first SEED]      One seed for each kind of cluster by default, 400 with BALLAST_LONG=1."""
import argparse
import itertools
import json
import os
import pathlib
import random
import statistics
import subprocess
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "bench"))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "model"))
from admin_rules import first_fault, order_by_waits, random_rules
from bench_minimize import by_dependencies, by_job_sets, fullest, make_cluster
from plan_faults import kept_rules
from ganeti_rules import replay, sections

KINDS = ["drbd", "new", "mixed", "drained", "skewed", "paired", "drained"]
FAULTS = ("n1_cnt", "offline_all_cnt", "offline_pri_cnt", "pri_tags_score", "location_score", "location_exclusion_score")


def broken_promises(plan, greedy, goal):
    if plan["totals"]["bytes"] > greedy["totals"]["bytes"] if goal == "data" else by_dependencies(plan) > by_job_sets(greedy):
        yield f"the greedy plan takes less {goal}"
    if plan["score"]["after"] > greedy["score"]["after"] + 1e-8:
        yield "the score is higher"
    yield from (f"{name} is fuller" for name, share in fullest(plan).items() if share > fullest(greedy)[name] + 0.02 + 1e-9)
    for ours, theirs in zip(plan["score"]["metrics"], greedy["score"]["metrics"], strict=False):
        if ours["name"] in FAULTS and ours["after"] > theirs["after"]:
            yield f"{ours['name']} is higher"
    ours, theirs = ([warning["code"] for warning in one.get("warnings", [])].count("RULE_BROKEN") for one in (plan, greedy))
    if ours > theirs:
        yield "more rules are broken"


def crowded_job_sets(plan):
    for _, steps in itertools.groupby(plan["steps"], lambda step: step["phase"]):
        nodes = [node for step in steps for node in {*step["from"].values(), *step["to"].values()}]
        if len(nodes) > len(set(nodes)):
            yield "a job set uses a node twice"


def reordered(plan, rng):
    """Instances that move together stay adjacent, because a plan file requires that."""
    is_joined = any("joined" in step["ganeti"] for step in plan["steps"])
    order = plan["steps"] if is_joined else order_by_waits(rng, plan["steps"])
    steps = [{**step, "n": n, "phase": n, "waits_for": [], "unprotected": []} for n, step in enumerate(order, 1)]
    # The scores on the way depend on the order.
    for step in steps:
        step["ganeti"] = {key: value for key, value in step["ganeti"].items() if key != "score_after"}
    return {**plan, "steps": steps}


def check(binaries, folder, seed):
    """Returns the faults, how many times faster than the greedy plan the plan is, and the rules that excuse a broken promise."""
    rng, data = random.Random(seed), folder / "cluster.data"
    nodes, kind = rng.randint(10, 16), KINDS[seed % len(KINDS)]
    make_cluster(data, nodes, 8 * nodes, seed, f"--kind={kind}", f"--loads={folder / 'loads'}", *["--storage"] * (seed % 3 == 0),
                 *["--racks=4"] * (seed % 5 == 0))
    text, rules = data.read_text(), []
    words = ["-t", data, *["-U", folder / "loads"] * (seed % 4 == 0), *["-E"] * (seed % len(KINDS) == 6)]
    if seed % 2:
        rules = random_rules(rng, *([line.split("|")[0] for line in block] for block in sections(text)[1:3]))
        (folder / "rules.yaml").write_text(json.dumps({"rules": rules}))
        words += ["--rules", folder / "rules.yaml"]

    def plan_of(*more):
        return json.loads(subprocess.run([binaries / "hbal", "--json", *words, *more], capture_output=True, check=True).stdout)
    goal = rng.choice(["time", "data"])
    search = [f"--minimize={goal}", "--search-steps=100000", "--parallel=1000"]
    greedy, plan = plan_of(), plan_of(*search, "--threads=1")
    faults = [*crowded_job_sets(plan), first_fault(text, rules, plan, seed)]
    broken = list(broken_promises(plan, greedy, goal))
    excuses = kept_rules(plan, greedy) if broken else []
    faults += [] if excuses else broken
    speedup = by_job_sets(greedy) / by_dependencies(plan) if plan["steps"] else 1
    if plan["steps"] != plan_of(*search, "--threads=2")["steps"]:
        faults.append("the plan depends on the number of threads")
    for _ in range(5):
        other = reordered(plan, rng)
        (folder / "other.json").write_text(json.dumps(other))
        checked = subprocess.run([binaries / "hplan", "check", "-t", data, folder / "other.json", "--json"], capture_output=True, text=True, check=False)
        faults += [replay(text, other), checked.stdout if json.loads(checked.stdout)["problems"] else None]
    return [fault for fault in faults if fault], speedup, excuses


def loses_to_other_goal(binaries):
    """On this small cluster, single walks end in local optima that are 40 % apart."""
    data = pathlib.Path(__file__).resolve().parents[2] / "data/ganeti/two-tiers.data"
    command = [binaries / "hbal", "--json", "-t", data, "--parallel=1000"]
    by_time, by_data = (json.loads(subprocess.check_output([*command, f"--minimize={goal}"])) for goal in ("time", "data"))
    return by_data["totals"]["bytes"] > by_time["totals"]["bytes"] or by_dependencies(by_time) > by_dependencies(by_data)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", type=pathlib.Path, required=True)
    parser.add_argument("--seeds", type=int, default=400 if os.environ.get("BALLAST_LONG") else len(KINDS))
    parser.add_argument("--first", type=int, default=1)
    options = parser.parse_args()
    failures, speedups = 0, []
    with tempfile.TemporaryDirectory() as folder:
        for seed in range(options.first, options.first + options.seeds):
            faults, speedup, excuses = check(options.bin, pathlib.Path(folder), seed)
            print(f"seed {seed}: {speedup:.1f} times faster", *(f"excused, because it {rule}" for rule in excuses), *faults, sep="\n  ", flush=True)
            failures += bool(faults)
            speedups += [] if excuses else [speedup]
    if loses_to_other_goal(options.bin):
        sys.exit("--minimize gives a better plan for one goal if it is asked for the other.")
    # The greedy plan keeps every promise too, so the search must be seen to gain.
    median = statistics.median(speedups or [0])
    print(f"{failures} of {options.seeds} seeds failed. In the median of {len(speedups)} that no rule excuses, the plan is {median:.1f} times faster.")
    return 1 if failures or median < 2.5 or len(speedups) < options.seeds // 2 else 0


if __name__ == "__main__":
    sys.exit(main())
