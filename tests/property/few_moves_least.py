#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""property_few_moves_oracle --clusters 200 | few_moves_least.py > few_moves_least.txt

The cheapest repair, and the cheapest way to room, of any length on the clusters of few_moves_oracle.cpp, among plans that move
each instance at most once. An exact solver (CP-SAT, `pip install ortools`) gives the cheapest end that is right; one to which
no order of its moves leads is ruled out, and the solver asked again. It shares nothing with the planners. Tests need only its answers:
question, seed, steps (-1: no plan), MiB, and "open" where the time was not enough to rule out something cheaper.
"""
import collections
import functools
import itertools
import sys

from ortools.sat.python import cp_model

NODES, MEMORY, DISK = range(20), 16500, 300000
MOST_STEPS = {"repair": 12, "room": 5}
SECONDS = 8  # for each number of steps
STEP = 10**7  # MiB: fewer steps come before less data
Instance = collections.namedtuple("Instance", "memory disk tag home is_on_unit")


def instance_of(line):
    row = line.split("|")
    return Instance(int(row[1]), int(row[2]) if row[7] else 0, row[9], (int(row[6][1:]), int(row[7][1:]) if row[7] else None), len(row) > 13)


def disk_of(one):
    """What nodes hold less than: a storage unit, unlike a node's disk, may be filled to the last MiB."""
    return DISK + one.is_on_unit


def spots_of(one):
    """With what each costs; what has no home yet may be anywhere for nothing."""
    for spot in ((a, b) for a in NODES for b in (NODES if one.disk else [None]) if a != b):
        new = len(set(spot) - set(one.home or spot))
        if new < 2:
            yield spot, 0 if one.home in (spot, None) else STEP + new * one.disk


def figures(placed, node):
    """Free memory and disk, what lacks for N+1, conflicts of tags."""
    runs = [one for one, spot in placed if spot[0] == node]
    peers = collections.Counter()
    for one, spot in placed:
        peers[spot[0]] += one.memory * (spot[1] == node)
    free = MEMORY - sum(one.memory for one in runs)
    disk = disk_of(placed[0][0]) - sum(one.disk for one, spot in placed if node in spot)
    return free, disk, max(0, max(peers.values()) + 1 - free), len(runs) - len({one.tag for one in runs})


def takes(others, one, spot, node):
    (_, _, lacked, had), (free, disk, lacks, conflicts) = figures(others, node), figures([*others, (one, spot)], node)
    return free > (0 if node == spot[0] else one.memory) and disk > 0 and (lacked or not lacks) and conflicts == had


def passes(others, one, spot):
    """A new primary beside the old secondary: on the way the instance runs on that."""
    return spot[1] is None or spot[1] != one.home[1] or spot == one.home or takes(others, one, one.home[::-1], spot[1])


def can_move(others, one, spot):
    def wrong(at, node):
        _, _, lacks, conflicts = figures([*others, (one, at)], node)
        return conflicts + (lacks > 0), conflicts + lacks / MEMORY

    gaining = [node for node in (spot[1:] if spot[0] == one.home[0] else spot) if node is not None]
    return passes(others, one, spot) and all(takes(others, one, spot, n) and wrong(spot, n) <= wrong(one.home, n) for n in gaining)


def has_order(instances, moves):
    @functools.cache
    def goes_on(made):
        placed = [(one, moves[i] if i in made else one.home) for i, one in enumerate(instances)]
        return len(made) == len(moves) or any(
            can_move(placed[:i] + placed[i + 1:], instances[i], moves[i]) and goes_on(made | {i}) for i in moves.keys() - made)

    return goes_on(frozenset())


def model_of(instances):
    model, choices, held = cp_model.CpModel(), {}, collections.defaultdict(list)
    for i, one in enumerate(instances):
        for spot, cost in spots_of(one):
            is_there = model.NewBoolVar("")
            choices[i, spot] = is_there, cost
            for key, amount in ((i, 1), ((spot[0], one.tag), 1), (("memory", spot[0]), one.memory), (spot, one.memory),
                                (("disk", spot[0]), one.disk), (("disk", spot[1]), one.disk)):
                held[key].append(amount * is_there)
        model.Add(sum(held[i]) == 1)
    for node in NODES:
        reserved = model.NewIntVar(0, MEMORY, "")
        model.Add(sum(held["memory", node]) + reserved < MEMORY)
        model.Add(sum(held["disk", node]) < disk_of(instances[0]))
        for primary in NODES:
            model.Add(sum(held[primary, node]) <= reserved)
        for tag in sorted({one.tag for one in instances}):
            model.Add(sum(held[node, tag]) <= 1)
    return model, choices


def require_leaving(model, choices, instances, new):
    """Follows from the model, but the solver is slow to see it: so many leave a node at least before it can take the new one."""
    for node in NODES:
        there = [i for i, one in enumerate(instances) if node in one.home]
        for role, spot in enumerate([(node, -1), (-1, node)][:2 if new.disk else 1]):
            def does(staying, spot=spot, node=node):
                free, disk, lacks, _ = figures([(instances[i], instances[i].home) for i in staying] + [(new, spot)], node)
                return free > 0 and disk > 0 and not lacks

            staying = max((n for n in range(len(there) + 1) if any(map(does, itertools.combinations(there, n)))), default=-1)
            is_host = model.NewBoolVar("")
            model.Add(is_host == sum(choices[len(instances), at][0] for at, _ in spots_of(new) if at[role] == node))
            model.Add(sum(choices[i, instances[i].home][0] for i in there) <= staying).OnlyEnforceIf(is_host)


def least(instances, wanted, most_steps):
    model, choices = model_of(instances + wanted)
    for (i, spot), (is_there, cost) in choices.items():  # spares many rounds: a barred way stays so until somebody leaves
        if cost and not passes([(one, one.home) for k, one in enumerate(instances) if k != i], instances[i], spot):
            model.AddBoolOr([~is_there] + [~choices[k, one.home][0] for k, one in enumerate(instances) if k != i and spot[1] in one.home])
    for new in wanted:
        require_leaving(model, choices, instances, new)
    steps = sum(1 - choices[i, one.home][0] for i, one in enumerate(instances))
    model.Minimize(sum(is_there * (cost % STEP) for is_there, cost in choices.values()))
    solver = cp_model.CpSolver()
    solver.parameters.num_workers = 1
    solver.parameters.cp_model_probing_level = solver.parameters.symmetry_level = solver.parameters.linearization_level = 0
    verdict = "proven"
    for count in range(1, most_steps + 1):
        rest = model.Clone()
        rest.Add(steps == count)
        solver.parameters.max_time_in_seconds = SECONDS
        while (status := solver.Solve(rest)) != cp_model.INFEASIBLE:
            solver.parameters.max_time_in_seconds = max(0, solver.parameters.max_time_in_seconds - solver.WallTime())
            if status != cp_model.OPTIMAL:
                verdict = "open"
            if status == cp_model.UNKNOWN:
                break
            end = [(i, spot) for (i, spot), (is_there, cost) in choices.items() if cost and solver.Value(is_there)]
            if has_order(instances, dict(end)):
                return count, round(solver.ObjectiveValue()), verdict
            rest.AddBoolOr([~choices[key][0] for key in end])
    return -1, 0, verdict


def main():
    for case in sys.stdin.read().split("# ")[1:]:
        question, seed, memory, disk = case.split()[:4]
        wanted = [Instance(int(memory), int(disk), "", None, "drbd8" in case)] if question == "room" else []
        found = least([instance_of(line) for line in case.split("\n\n")[2].splitlines()], wanted, MOST_STEPS[question])
        print(question, seed, *found, flush=True)


if __name__ == "__main__":
    main()
