#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""The library, the programs and the plugin make the same plan from the same inputs and options, on random clusters.

ask_library calls the public API. The plugin either works offline, or reads a script that stands in for kubectl.
"""
import argparse
import json
import os
import pathlib
import random
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "operator"))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "kubernetes"))
import harness
import roll_pools
from complete_clusters import json_values
from laws.clusters import COUNT_PATH, NOW, Edit
from laws.trials import Case

COMMON_OPTIONS = ["--allow-unsafe", "--assume-healthy", "--rate=80", "--parallel=3"]
OPTIONS = {
    "fdb": [*COMMON_OPTIONS, "--new-pod-zones=existing", "--assume-recoveries", "--ids=random-note", "--operator-version=2.10",
            "--operator-flag=minimum-recovery-time-for-exclusion=30"],
    "tidb": [*COMMON_OPTIONS, "--scale-order=set-order", "--auto-failover=false", "--max-replicas=3", "--operator-version=v1.5.4",
             "--pd-url=http://pd.example:2379", "--features=VolumeModifying"],
}
FILE_OPTIONS = {"cluster": "current", "nodes": "nodes", "volumes": "pvs", "pods": "kube", "budgets": "kube", "operator": "kube"}
RESPONSE_OPTION = {"fdb": "status", "tidb": "pd"}


def answer(program, *words, **options):
    """The exit status, and the plans or else None."""
    done = harness.run(program, *words, status=(0, 1, 3), **options)
    if done.returncode == 1:
        return 1, None
    # The plugin may put the plan into the row of a table.
    documents = list(json_values(done.stdout))
    return done.returncode, [one if one["kind"] == "plan" else one["tables"]["clusters"][0]["document"] for one in documents]


def gated(program, *words, **options):
    return answer(program, *words, "--json", "--fail-on=danger", **options)


def without_commands(result):
    """A route starts with the command that asked for it, and the checksum covers that."""
    def stripped(part):
        omitted = {"seal", "command"} if "stages" in part else {"seal"}
        return {key: value for key, value in part.items() if key not in omitted}

    status, plans = result
    return status, json.loads(json.dumps(plans), object_hook=stripped)


def substance(result):
    """An offline comparison has assumptions and an origin of its own, but they change no step and no block."""
    status, plans = result
    return status, plans and [(plan["steps"], plan.get("blocked"), plan["totals"]) for plan in plans]


def manifest_in(directory):
    """The custom resource as version control has it."""
    live = json.loads((directory / "cluster.json").read_text())
    return {key: live[key] for key in ("apiVersion", "kind", "spec")} | {"metadata": {key: live["metadata"][key] for key in ("name", "namespace")}}


class Agreement(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.work = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.seeds = range(harness.OPTIONS.seed, harness.OPTIONS.seed + harness.OPTIONS.count)
        self.with_steps = 0

    def tearDown(self):
        self.assertGreater(self.with_steps, 0)

    def assert_same(self, first, second, question):
        self.assertEqual(first, second, question)
        self.with_steps += '"action"' in json.dumps(first)

    def cases(self):
        for seed in self.seeds:
            for db in OPTIONS:
                case = Case(self.work / f"{db}-{seed}", db, seed, 0)
                draw = case.random("agreement")
                yield case, draw, case.either(draw)[0]

    def test_library_and_planners(self):
        for case, draw, directory in self.cases():
            first, second = case.edits[:2]
            node = draw.choice(sorted(case.cluster.host_of.values()))
            questions = [("plan", edit.options) for edit in case.edits]
            questions += [("plan", [*first.options, "--then", *second.options]), ("plan", ["--goal=data=2"]), ("drain", [f"--node={node}"])]
            for command, question in questions:
                options = draw.sample(COMMON_OPTIONS if command == "drain" else OPTIONS[case.db], draw.randint(0, 3))
                words = [f"--current={directory}", *question, f"--now={NOW}", *options]
                self.assert_same(answer("ask_library", f"h{case.db}", *words), gated(f"h{case.db}", command, *words), words)
            self.assertEqual(answer("ask_library", f"h{case.db}", f"--current={directory}", "--help"), (1, None))

    def test_offline_plugin_and_planners(self):
        for case, draw, directory in self.cases():
            inputs = [f"--{FILE_OPTIONS.get(file.stem, RESPONSE_OPTION[case.db])}={file}" for file in sorted(directory.iterdir()) if file.stem != "cluster"]
            manifest = manifest_in(directory)
            base = case.save("base.json", json.dumps(manifest))
            if draw.random() < 0.5:
                inputs = [word for word in inputs if word.startswith(f"--{RESPONSE_OPTION[case.db]}=")]
            for edit in (one for one in case.edits if not one.adds_object):
                desired = case.save("desired.json", json.dumps(edit.applied_to(manifest)))
                options = [*inputs, f"--now={NOW}", *draw.sample(OPTIONS[case.db], draw.randint(0, 3))]
                words = [f"--current={base}", f"--desired={desired}", *options]
                plugin = answer("kubectl-ballast", "plan", "--offline", "--previous", base, "-f", desired, "--json", "--fail-on=danger", "--", *options)
                program = gated(f"h{case.db}", "plan", *words)
                self.assert_same(substance(plugin), substance(program), words)
                self.assert_same(without_commands(answer("ask_library", f"h{case.db}", *words)), without_commands(program), words)

    def test_what_stops_a_planner_stops_the_gate(self):
        for case, _, directory in self.cases():
            manifest = manifest_in(directory)
            base = case.save("base.json", json.dumps(manifest))
            desired = case.save("desired.json", json.dumps(Edit("grow", "routine", {COUNT_PATH[case.db]: 15}).applied_to(manifest)))
            gate = ["kubectl-ballast", "plan", "--offline", "--previous", base, "--json", "--fail-on=danger", "-f"]
            for option in (RESPONSE_OPTION[case.db], "kube", "nodes", "pvs", "name", "namespace"):
                harness.run(f"h{case.db}", "plan", "--current", base, "-f", desired, f"--{option}=typo", status=1)
                harness.run(*gate, desired, "--", f"--{option}=typo", status=1)

            downgrade = "--set=version=" + {"fdb": "7.1.67", "tidb": "v7.5.1"}[case.db]
            program = gated(f"h{case.db}", "plan", "--current", base, "-f", base, downgrade)
            self.assertEqual(program[0], 3)
            self.assertEqual(substance(answer(*gate, base, "--", downgrade)), substance(program))
            self.with_steps += '"action"' in json.dumps(program)

    def test_live_plugin_and_planners(self):
        zones = {f"n{i}": f"z{i % 3}" for i in range(9)}
        for seed in self.seeds:
            draw = random.Random(seed)
            database = None
            while not database:
                database = roll_pools.random_database(draw, "db", zones)
            db = "fdb" if isinstance(database, roll_pools.Fdb) else "tidb"
            files, saved = self.work / f"files-{seed}", self.work / f"saved-{seed}"
            roll_pools.Pool(zones, [database], [], [], set(zones)).write(files)
            options = [f"--now={NOW}", *draw.sample(OPTIONS[db], draw.randint(1, 4))]

            edit = f"--set={COUNT_PATH[db]}={draw.randint(3, 9)}"
            plugin = answer("kubectl-ballast", "plan", "-n", "db", f"--save={saved}", "--json", "--fail-on=danger", "--", edit, *options,
                            env={"FILES": str(files), "PATH": f"{files}:{os.environ['PATH']}"})
            words = [f"--current={saved}", edit, *options]
            self.assert_same(without_commands(plugin), without_commands(gated(f"h{db}", "plan", *words)), words)
            self.assert_same(without_commands(plugin), without_commands(answer("ask_library", f"h{db}", *words)), words)

    def test_library_and_hbal(self):
        for seed in self.seeds:
            draw = random.Random(seed)
            for kind in ("drbd", "mixed", "shared", "drained", "light"):
                snapshot = self.work / f"{kind}-{seed}.data"
                snapshot.write_text(with_placement_rules(ganeti_cluster(kind, draw), draw))
                self.assert_same(answer("ask_library", "hbal", snapshot), gated("hbal", "-t", snapshot, "-G", "default"), snapshot.read_text())


def ganeti_cluster(kind, draw):
    """The generator fails if the instances that it has drawn do not fit."""
    while True:
        nodes = draw.randint(5, 10)
        words = [nodes, nodes * draw.randint(4, 8), f"--seed={draw.randrange(10**6)}", f"--kind={kind}", *["--storage"] * draw.randint(0, 1)]
        done = subprocess.run([sys.executable, harness.ROOT / "tests/bench/make_cluster.py", *map(str, words)], capture_output=True, text=True, check=False)
        if "no room" not in done.stderr:
            done.check_returncode()
            return done.stdout


def with_placement_rules(snapshot, draw):
    """Tags two pairs of instances, whose rules may be broken already."""
    groups, nodes, instances, rest = snapshot.split("\n\n", 3)
    rows = [line.split("|") for line in instances.splitlines()]
    for row, tag in zip(draw.sample(rows, 4), ["ballast:apart:a"] * 2 + ["ballast:together:b"] * 2, strict=True):
        row[9] = ",".join(filter(None, [row[9], tag]))
    return "\n\n".join([groups, nodes, "\n".join("|".join(row) for row in rows), rest])


if __name__ == "__main__":
    parser = argparse.ArgumentParser()
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=20 if harness.IS_LONG else 1)
    harness.main(parser)
