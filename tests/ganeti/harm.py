#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""hbal --minimize does the urgent work first and no avoidable harm, on small, tight clusters with crashed and drained nodes.

The model here knows only memory. It follows each command of a plan, and computes the times from the manual.

Usage: harm.py --bin DIR [--seeds N] [--first SEED]      4 seeds by default, 3000 with BALLAST_LONG=1."""
import argparse
import collections
import dataclasses
import itertools
import json
import math
import os
import pathlib
import random
import subprocess
import sys

UUID = "0a0a0a0a-1111-4222-8333-444444444444"
SEARCH = ("--minimize=time", "--search-steps=10000")
# The short form includes these. Their drains tempt a restart, or their second runs a repair that fixes nothing or gains little.
# Seed 896 is such a case too, but takes longer than all of these together, so only the long form has it.
HARD_SEEDS = {8, 428, 439, 1204, 1252, 2346, 2919}
seen = collections.Counter()


@dataclasses.dataclass
class Guest:
    memory: int
    disk: int
    primary: str
    secondary: str
    always_failover: bool


@dataclasses.dataclass
class Cluster:
    memory: int
    nodes: list[str]
    guests: dict[str, Guest]
    crashed: str = ""
    drained: str = ""

    def free(self, node):
        return self.memory - sum(guest.memory for guest in self.guests.values() if guest.primary == node)

    def shortfalls(self):
        def needed(node, peer):
            return sum(guest.memory for guest in self.guests.values() if (guest.primary, guest.secondary) == (peer, node))
        return {node: max(0, *(needed(node, peer) - self.free(node) + 1 for peer in self.nodes))
                for node in self.nodes if node not in (self.crashed, self.drained)}

    def down(self):
        return [name for name, guest in self.guests.items() if guest.primary == self.crashed]

    def text(self):
        lines = [f"main|{UUID}|preferred||", ""]
        for node in self.nodes:
            disk = 2**22 - sum(guest.disk for guest in self.guests.values() if guest.secondary and node in (guest.primary, guest.secondary))
            values = "0|0|0|0|0|0|Y" if node == self.crashed else f"{self.memory}|0|{self.free(node)}|{2**22}|{disk}|64|N"
            lines.append(f"{node}|{values}|{UUID}|8")
        lines.append("")
        for name, guest in self.guests.items():
            status = "ERROR_nodeoffline" if guest.primary == self.crashed else "running"
            lines.append(f"{name}|{guest.memory}|{guest.disk}|1|{status}|Y|{guest.primary}|{guest.secondary}|{'drbd' if guest.secondary else 'rbd'}"
                         f"||1|-|N|migration={'failover' if guest.always_failover else 'live'}")
        return "\n".join(lines) + "\n\n"

    def plan(self, hbal, *words):
        command = [hbal, "-t", "/dev/stdin", "--json", "--fail-on=never", *["-O", self.drained] * bool(self.drained), *words]
        return json.loads(subprocess.run(command, input=self.text(), capture_output=True, text=True, check=True).stdout)

    def copy(self):
        return dataclasses.replace(self, guests={name: dataclasses.replace(guest) for name, guest in self.guests.items()})


def random_cluster(rng):
    cluster = Cluster(64 * 1024, [f"n{i}" for i in range(rng.randint(4, 7))], {})
    shared, restarted = rng.choice([0, 0, 0.3]), rng.choice([0, 0, 0.2, 1])
    weights = [rng.uniform(0.3, 1) for _ in cluster.nodes]
    for number in range(int(len(cluster.nodes) * rng.uniform(4, 8))):
        primary, memory = rng.choices(cluster.nodes, weights)[0], rng.choice([2, 4, 4, 8, 16]) * 1024
        secondary = "" if rng.random() < shared else rng.choice([node for node in cluster.nodes if node != primary])
        if memory < cluster.free(primary):
            cluster.guests[f"vm{number}"] = Guest(memory, rng.choice([10, 40, 200]) * 1024, primary, secondary, rng.random() < restarted)
    cluster.crashed, cluster.drained = rng.choice([("", ""), ("n1", ""), ("", "n2")])
    return cluster


def places_of(step):
    """The nodes of the instance after each command of the step."""
    (old, mirror), (new, new_mirror) = ((step[side]["primary"], step[side].get("secondary", "")) for side in ("from", "to"))
    if not mirror or new == old or {new, new_mirror} == {old, mirror}:
        return [(new, new_mirror)]
    if new_mirror == old:
        return [(old, new), (new, old)]
    return [(mirror, old), (mirror, new)] * (new != mirror) + [(mirror, old)] * (new == mirror) + [(new, new_mirror)]


def codes_of(plan):
    return {one["code"] for key in ("warnings", "notes") for one in plan.get(key, [])}


def faults_after(start, plan):
    """What the goals count, the most important first."""
    end = start.copy()
    for step in plan["steps"]:
        guest = end.guests[step["subject"]["name"]]
        guest.primary, guest.secondary = places_of(step)[-1]
    offline = {start.crashed, start.drained} - {""}
    places = [node for guest in end.guests.values() for node in (guest.primary, guest.secondary) if node in offline]
    shortfalls = [mib for mib in end.shortfalls().values() if mib]
    return (len(end.down()), places.count(start.crashed), len(places) + len(shortfalls),
            sum(guest.primary in offline for guest in end.guests.values()) + len(places) + sum(shortfalls) / start.memory,
            any(code.startswith("NO_TAKEOVER") for code in codes_of(plan)))


def restarts_to_repair(hbal, start, plan, *words):
    """The goals rank above a restart, so the plan may have one if it would otherwise leave more faults."""
    names = {step["subject"]["name"] for step in plan["steps"] if step["reason"]["code"] == "REPAIR" and step["from"]["primary"] != step["to"]["primary"]
             and start.guests[step["subject"]["name"]].always_failover and step["from"]["primary"] not in (start.crashed, start.drained)}
    if names and faults_after(start, plan) < faults_after(start, start.plan(hbal, *words, f"--exclude-instances={','.join(names)}")):
        return names
    return set()


def harm_of(cluster, plan, may_make_room, may_restart=(), is_greedy=False):
    """Applies the plan, and yields what is wrong with it. A greedy step may start an instance and then copy its disks."""
    has_copied = False
    for step in plan["steps"]:
        name = step["subject"]["name"]
        guest, before, seconds = cluster.guests[name], cluster.shortfalls(), 0
        is_leaving = bool({guest.primary, guest.secondary} & {cluster.crashed, cluster.drained} - {""})
        if step["cost"]["bytes"] and not has_copied:
            has_copied = True
            for one in (cluster.guests[down] for down in cluster.down() if not (is_greedy and down == name)):
                if any(cluster.free(node) > one.memory for node in ([one.secondary] if one.secondary else before)):
                    yield f"step {step['n']} copies while an instance that fits is down"
        for primary, secondary in places_of(step):
            if primary == guest.primary:
                seconds += 30 + math.ceil(guest.disk / 40)
                if primary == cluster.crashed:
                    yield f"step {step['n']} copies from the crashed node"
            else:
                seconds += 30 + (0 if guest.always_failover or guest.primary == cluster.crashed else math.ceil(guest.memory / 32))
                if guest.always_failover and before.get(guest.primary) == 0 and name not in may_restart:
                    yield f"step {step['n']} restarts {name} for balance"
            guest.primary, guest.secondary = primary, secondary
            if any(mib > before[node] for node, mib in cluster.shortfalls().items()):
                seen["a deeper shortfall"] += 1
                until_copy = itertools.takewhile(lambda later: not later["cost"]["bytes"], plan["steps"][step["n"] - 1:])
                if not is_leaving and not (may_make_room and any(later["from"]["primary"] == cluster.crashed for later in until_copy)):
                    yield f"step {step['n']} deepens an N+1 shortfall"
                if all(check["result"] != "failed" for check in plan["checks"] if check["code"] in ("n-plus-one", "policy")):
                    yield f"step {step['n']} deepens an N+1 shortfall, and the plan does not say so"
        if step["from"]["primary"] != cluster.crashed and any(command["text"].startswith("gnt-instance failover") for command in step["commands"]):
            yield f"the commands of step {step['n']} restart {name}"
        if step["cost"]["seconds_at_least"] != seconds:
            yield f"step {step['n']} takes {seconds} s, not {step['cost']['seconds_at_least']}"


def faults_of(plan):
    names = ("n1_cnt", "offline_all_cnt", "offline_pri_cnt")
    return [metric["after"] - metric["before"] for metric in plan["score"]["metrics"] if metric["name"] in names]


def check(hbal, seed):
    rng = random.Random(seed)
    start = random_cluster(rng)
    words = ["-E"] * (bool(start.crashed or start.drained) and rng.random() < 0.5)
    greedy, plan, end = start.plan(hbal, *words), start.plan(hbal, *words, *SEARCH, "--parallel=1"), start.copy()
    yield from harm_of(end, plan, "-E" not in words, restarts_to_repair(hbal, start, plan, *words, *SEARCH, "--parallel=1"))
    seen["an instance that stays down"] += bool(end.down())
    if bool(end.down()) != ("STAYS_DOWN" in codes_of(plan)):
        yield f"STAYS_DOWN does not agree with the instances that stay down: {end.down()}"
    of_greedy = list(harm_of(start.copy(), greedy, False, is_greedy=True))
    deepening = [fault for fault in of_greedy if fault.endswith("deepens an N+1 shortfall")]
    seen["deepens"] += bool(deepening)
    yield from (f"greedy: {fault}" for fault in of_greedy if fault not in deepening)
    if sum(step["cost"]["seconds_at_least"] for step in plan["steps"] if step["cost"]["bytes"] or step["ganeti"]["migrated_bytes"]) \
            > plan["totals"].get("seconds_at_least", 0):
        yield "transfers overlap with --parallel=1"
    second = end.plan(hbal, *words, *SEARCH)
    seen["a small gain"] += "SMALL_GAIN" in codes_of(second)
    if second["steps"] and second["score"]["after"] > 0.95 * second["score"]["before"] and min(faults_of(second)) >= 0:
        yield "the second run gains too little"
    if limit := plan["totals"].get("seconds_at_least", 0) // 3:
        limited = (*words, *SEARCH, "--parallel=1", f"--max-time={limit}")
        short = start.plan(hbal, *limited)
        yield from (f"--max-time: {fault}" for fault in harm_of(start.copy(), short, "-E" not in words, restarts_to_repair(hbal, start, short, *limited)))
        seen["a shortened plan"] += bool(short["steps"])
        if short["totals"].get("seconds_at_least", 0) > limit:
            yield "the plan exceeds --max-time"


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", type=pathlib.Path, required=True)
    parser.add_argument("--seeds", type=int, default=3000 if os.environ.get("BALLAST_LONG") else 4)
    parser.add_argument("--first", type=int, default=1)
    options = parser.parse_args()
    seeds = sorted(HARD_SEEDS.union(range(options.first, options.first + options.seeds)))
    faults = [f"seed {seed}: {fault}" for seed in seeds for fault in check(options.bin / "hbal", seed)]
    # The clusters must provoke the harm that the greedy plan may do.
    kinds = ("deepens", "a deeper shortfall", "a small gain", "a shortened plan", "an instance that stays down")
    faults += [f"no cluster had this case: {kind}" for kind in kinds if not seen[kind]]
    print(*faults, dict(seen), sep="\n")
    return 1 if faults else 0


if __name__ == "__main__":
    sys.exit(main())
