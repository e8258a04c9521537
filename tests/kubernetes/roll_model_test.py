#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Compares the waves of `roll` with a brute-force model on small random node pools.

The model shares nothing with the planners. It lists every team, Region and set of coordinators, and tries every set of nodes as a wave.
The nodes are full, so every pod returns to its node after a wave."""
import argparse
import collections
import itertools
import os
import pathlib
import random
import re
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "operator"))
import harness
from fdb_layouts import REPLICAS
from fdb_outage_test import Model, Region
from roll_pools import COORDINATORS, Fdb, names, random_pool, select_coordinators, waves


class FdbJudge:
    """Follows one database through a plan. A negative margin means that the database is unavailable."""

    def __init__(self, database):
        self.name, self.model = f"{database.namespace}/fdb/db", Model(database.layout, [Region("", [], "", 0)])
        self.recovered = self.model.with_new_logs(set())
        self.coordinators = {pod for pod in self.model.pods if pod.is_coordinator}
        # The pods of a node fail together, so one candidate stands for all of them.
        candidates = {pod.node: pod for pod in self.model.pods if pod.kind != "stateless"}.values()
        self.choices = [set(pods) for pods in itertools.combinations(candidates, COORDINATORS[self.model.mode]) if select_coordinators(self.model.mode, pods)]

    def can_survive(self, nodes, is_first):
        """Only the first wave can rely on the current logs, because any wave can cause a recovery."""
        down = self.model.members("node", nodes)
        best = min(self.choices, key=lambda pods: len(pods & down))
        return self.recovered.is_available(down, best) or (is_first and self.model.is_available(down, self.coordinators))

    def change_coordinators(self, step):
        """Returns whether the operator accepts the coordinators of the step's command."""
        self.model = self.recovered
        self.coordinators = self.model.members("ip", re.findall(r"([\d.]+):4501", step["commands"][0]["text"]))
        return self.coordinators == self.model.members("name", names(step)) == select_coordinators(self.model.mode, self.coordinators)

    def take_down(self, nodes):
        model, self.model = self.model, self.recovered
        down = model.members("node", nodes)
        if not model.is_available(down, self.coordinators):
            return -1
        return model.recovered(down).tolerated("zone", REPLICAS[model.mode], down, self.coordinators)


class TidbJudge:
    def __init__(self, database):
        self.name, self.servers = f"{database.namespace}/tc/db", set(database.nodes["tidb"])
        self.raft_groups = [database.nodes["pd"], *([database.nodes["tikv"][store] for store in region] for region in database.regions)]

    def can_survive(self, nodes, _is_first):
        return self.take_down(nodes) >= 0

    def take_down(self, nodes):
        if self.servers <= nodes:
            return -1
        return min(sum(node not in nodes for node in group) - (len(group) // 2 + 1) for group in self.raft_groups)


def judges(pool):
    return [FdbJudge(database) if isinstance(database, Fdb) else TidbJudge(database) for database in pool.databases]


def exceeded_limits(pool, nodes):
    budgets = [f"budget {budget.namespace}/{budget.name}" for budget in pool.budgets if sum(node in nodes for node in budget.nodes) > budget.allowed]
    return budgets + ["--max-nodes"] * (0 < pool.max_nodes < len(nodes))


def search(pool):
    """Returns the nodes that can go down, and the fewest waves for them, by breadth-first search."""
    databases = judges(pool)
    subsets = [frozenset(nodes) for size in range(len(pool.selected)) for nodes in itertools.combinations(pool.selected, size + 1)]
    first = [nodes for nodes in subsets if not exceeded_limits(pool, nodes) and all(one.can_survive(nodes, True) for one in databases)]
    later = [nodes for nodes in first if all(one.can_survive(nodes, False) for one in databases)]
    possible, reached = frozenset().union(*first), {frozenset()}
    for count in range(len(possible) + 1):
        if possible in reached:
            return possible, count
        reached = {done | nodes for done in reached for nodes in (later if count else first)}
    raise AssertionError("several nodes can only go down first, which the generator must avoid")


def faults(pool, possible, plan):
    databases = {judge.name: judge for judge in judges(pool)}
    blocked = {node for entry in plan["blocked"] for node in names(entry)}
    if (listed := sorted(itertools.chain(blocked, *waves(plan)))) != sorted(pool.selected):
        yield f"coverage: the plan lists {listed} instead of {sorted(pool.selected)}"
    if blocked & possible:
        yield f"blocked: {sorted(blocked & possible)} can go down"
    weakest = plan.get("weakest", [])
    stated = {(entry["step"], entry["where"]): entry["left"] for entry in (weakest if isinstance(weakest, list) else [weakest])}
    for step in plan["steps"]:
        if step["action"] == "change-coordinators" and not databases[step["subject"]["group"]].change_coordinators(step):
            yield f"coordinators: the operator rejects {names(step)}"
        if step["action"] == "drain-node":
            nodes = set(names(step))
            yield from (f"limit: {names(step)} exceeds {limit}" for limit in exceeded_limits(pool, nodes))
            for name, judge in databases.items():
                margin, left = judge.take_down(nodes), stated.pop((step["n"], name), 0)
                if margin < 0:
                    yield f"unsafe: {name} is unavailable without {names(step)}"
                elif left > margin:
                    yield f"margin: {name} tolerates {margin} more failures without {names(step)}, but the plan states {left}"
    if stated:
        yield f"margin: {stated} belongs to no wave"


def plans(pool):
    """The plan of each program that can see all databases of the pool."""
    with tempfile.TemporaryDirectory() as directory:
        pool.write(pathlib.Path(directory))
        commands = {"kubectl-ballast": ["-A"]}
        if len(pool.databases) == 1:
            files = ["--nodes=nodes", "--pvs=persistentvolumes", "--kube=pods", "--kube=persistentvolumeclaims", "--kube=poddisruptionbudgets"]
            if isinstance(pool.databases[0], Fdb):
                commands["hfdb"] = [*files, "--current=foundationdbclusters", "--status=db0/status"]
            else:
                commands["htidb"] = [*files, "--current=tidbclusters", *(f"--pd=db0/{query}" for query in pool.databases[0].responses())]
        environment = {"FILES": directory, "PATH": f"{directory}{os.pathsep}{os.environ['PATH']}"}
        return {program: harness.plan(program, "roll", *words, *pool.options(), cwd=directory, env=environment) for program, words in commands.items()}


Case = collections.namedtuple("Case", "seed program pool possible fewest plan")


class RandomPools(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cases = []
        for seed in range(harness.OPTIONS.seed, harness.OPTIONS.seed + harness.OPTIONS.count):
            pool = random_pool(random.Random(seed))
            possible, fewest = search(pool)
            try:
                cls.cases += [Case(seed, program, pool, possible, fewest, plan) for program, plan in plans(pool).items()]
            except AssertionError as error:
                raise AssertionError(f"seed {seed}") from error

    def needs_many_pools(self):
        if harness.OPTIONS.count < 80:
            self.skipTest("the checks of the generator and the judge need --count 80 or more")

    def test_plans_are_safe_and_complete(self):
        found = [f"seed {case.seed}, {case.program}: {text}" for case in self.cases for text in faults(case.pool, case.possible, case.plan)]
        self.assertEqual(len(found), 0, "\n".join(["", *found]))

    def test_plans_have_the_fewest_waves(self):
        longer = {case.seed: f"{len(waves(case.plan))} instead of {case.fewest}" for case in self.cases if len(waves(case.plan)) > case.fewest}
        print(f"{len(longer)} of {harness.OPTIONS.count} pools have more waves than needed; by seed: {longer}")
        self.assertLessEqual(len(longer), 0.05 * harness.OPTIONS.count)
        # A shorter plan would show that the search misses some waves.
        self.assertEqual([case.seed for case in self.cases if len(waves(case.plan)) < case.fewest], [])

    def test_pools_are_varied(self):
        self.needs_many_pools()
        seen = collections.Counter(case.program for case in self.cases)
        for _, program, pool, possible, fewest, plan in self.cases:
            if program == "kubectl-ballast":
                seen.update({database.layout.mode for database in pool.databases if isinstance(database, Fdb)})
                seen.update({"non-trivial": 1 < fewest < len(possible), "blocked": possible != pool.selected, "options": bool(pool.options()),
                             "new coordinators": any(step["action"] == "change-coordinators" for step in plan["steps"])})
        print(dict(seen))
        self.assertGreater(seen["non-trivial"], 0.6 * harness.OPTIONS.count)
        self.assertEqual([key for key in (*seen, *REPLICAS, "hfdb", "htidb") if not seen[key]], [])

    def test_judge_rejects_damaged_plans(self):
        self.needs_many_pools()
        seen = set()
        for case in self.cases[:100]:
            steps = case.plan["steps"]
            drains = [step for step in steps if step["action"] == "drain-node"]
            if not 2 <= len(drains) == case.fewest:
                continue
            first, second = drains[:2]
            merged = first | {"targets": [{"name": name} for name in names(first)[1:] + names(second)]}
            damages = {"merged waves": {"steps": [merged if step is first else step for step in steps if step is not second]},
                       "old coordinators": {"steps": [step for step in steps if step["action"] != "change-coordinators"]},
                       "missing wave": {"steps": [step for step in steps if step is not first]},
                       "blocked wave": {"blocked": [first]},
                       "high margin": {"weakest": {"step": first["n"], "where": judges(case.pool)[0].name, "left": 1}}}
            for name, damage in damages.items():
                kinds = {text.split(":")[0] for text in faults(case.pool, case.possible, case.plan | {"weakest": []} | damage)}
                seen |= {(name, kind) for kind in kinds}
                if name == "merged waves":
                    self.assertTrue(kinds & {"unsafe", "limit"}, f"seed {case.seed}: the judge accepts fewer waves than its minimum")
        self.assertLessEqual({("merged waves", "unsafe"), ("merged waves", "limit"), ("old coordinators", "unsafe"), ("missing wave", "coverage"),
                              ("blocked wave", "blocked"), ("high margin", "margin")}, seen)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1, help="the seed of the first pool")
    parser.add_argument("--count", type=int, default=200 if harness.IS_LONG else 80, help="the number of pools")
    harness.main(parser)
