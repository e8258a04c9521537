#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""--set accepts every path that a plan prints, and the printed changes give the same plan as the manifest that they came from."""
import argparse
import json
import pathlib
import random
import re
import sys
import tempfile
import unittest

import yaml

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness

DATA = harness.ROOT / "data"
NOW = "--now=2026-12-01T12:00:00Z"
# A step also lists what the operator writes: a ConfigMap, a PVC, the status, and the lines and arguments of a server's configuration.
OUTSIDE_SPEC = re.compile(r"data[.-]|status\.|fdbserver |.* line \d+$")
CHANGE = re.compile(r"^ +(?:change: )?([A-Za-z]\S*\.\S+): .* -> ", re.MULTILINE)


def pod_fields(rng):
    """Fields of a pod with dots in their keys, and lists with and without names."""
    return {"nodeSelector": {"example.com/pool": f"db-{rng.randrange(9)}"},
            "tolerations": [{"key": f"taint.{i}", "operator": "Exists"} for i in range(rng.randint(1, 3))]}


def variables(rng):
    return [{"name": name, "value": rng.choice(["200", "true", "a, b=c", "x"])} for name in sorted(rng.sample(["GOGC", "A_B", "tz.name"], 2))]


def some(rng, fields):
    return dict(rng.sample(sorted(fields.items()), rng.randint(1, len(fields))))


def config(rng):
    return f'[log]\nlevel = "{rng.choice(["warn", "error"])}"\n[server.labels]\n"example.com/rack" = "r{rng.randrange(9)}"\n'


def edit_fdb(rng, documents):
    amounts = {"cpu": "2", "memory": f"{rng.randint(9, 16)}Gi"}
    container = {"name": "foundationdb"} | some(rng, {"env": variables(rng), "resources": {"requests": amounts, "limits": amounts}})
    pod = some(rng, pod_fields(rng) | {"securityContext": {"supplementalGroups": [1, 2]}}) | {"containers": [container]}
    general = some(rng, {"podTemplate": {"metadata": {"labels": {"example.com/team": "a"}}, "spec": pod},
                         "customParameters": ["cache_memory=3GiB", f"knob_max_outstanding={rng.randint(100, 200)}"],
                         "volumeClaimTemplate": {"spec": {"resources": {"requests": {"storage": "200G"}}}}})
    documents[0]["spec"] |= {"processes": {"general": general}} | some(rng, {
        "storageServersPerPod": 2, "processGroupsToRemove": ["log-1"], "databaseConfiguration": {"logs": 4},
        "automationOptions": {"maxConcurrentReplacements": 2}, "coordinatorSelection": [{"processClass": "log", "priority": 2}]})


def edit_v1(rng, documents):
    spec = documents[0]["spec"]
    spec["version"] = rng.choice([spec["version"], "v8.5.2"])
    spec["tikv"] |= some(rng, pod_fields(rng) | {"replicas": 4, "config": config(rng), "annotations": {"example.com/a": "1"}})
    spec["tidb"] |= some(rng, {"env": variables(rng), "limits": {"memory": "8Gi"}, "service": {"type": "NodePort"},
                               "additionalContainers": [{"name": "tail", "image": "busybox", "args": ["tail", "-f"]}]})


def edit_v2(rng, documents):
    group = next(one for one in documents if one["kind"] == "TiKVGroup")["spec"]
    group["replicas"] += rng.randrange(2)
    pod = some(rng, pod_fields(rng) | {"containers": [{"name": "tikv", "env": variables(rng)}]})
    template = group["template"]["spec"]
    template |= some(rng, {"config": config(rng), "overlay": {"pod": {"metadata": {"labels": {"example.com/team": "a"}}, "spec": pod}}})
    template["volumes"][0]["storage"] = rng.choice(["100Gi", "200Gi"])


def edit_values(rng, documents):
    values = documents[0]
    values["tikv"]["extra"][rng.randrange(2)]["replicas"] += 1
    values["tikv"] |= some(rng, pod_fields(rng) | {"config": config(rng), "annotations": {"example.com/a": "1"}})
    values["pd"]["resources"]["requests"]["memory"] = f"{rng.randint(2, 4)}Gi"


def outcome(plan):
    return {"verdict": plan["verdict"], "steps": [(step["action"], step["subject"]) for step in plan["steps"]],
            "differences": sorted(json.dumps(one, sort_keys=True) for one in plan["differences"])}


def assignment(change):
    return f"--set={change['path']}={json.dumps(change.get('to'))}"


class PrintedPaths(unittest.TestCase):
    def setUp(self):
        self.scratch = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def check(self, tool, current, edit):
        first = harness.OPTIONS.seed
        accepted = set()
        for seed in range(first, first + (60 if harness.IS_LONG else 8)):
            with self.subTest(seed=seed):
                documents = list(yaml.safe_load_all(current.read_text()))
                edit(random.Random(seed), documents)
                desired = self.scratch / "new.yaml"
                desired.write_text(yaml.safe_dump_all(documents))
                command = [tool, "plan", current, NOW, "--show-values"]
                plan = harness.plan(*command, "-f", desired)
                self.assertTrue(plan["differences"])
                self.assertEqual(outcome(harness.plan(*command, *map(assignment, plan["differences"]))), outcome(plan))

                # A step also lists the fields that follow from the edit.
                changes = plan["differences"] + [change for step in plan["steps"] for change in step.get("changes", [])]
                by_path = {change["path"]: change for change in changes if not OUTSIDE_SPEC.match(change["path"])}
                text = "".join(harness.run(*command, "-f", desired, *style, status=(0, 3)).stdout for style in ([], ["-v"]))
                printed = {path for path in CHANGE.findall(text) if not OUTSIDE_SPEC.match(path)}
                self.assertTrue(printed)
                self.assertLessEqual(printed, set(by_path))
                for path in sorted(set(by_path) - accepted - {one["path"] for one in plan["differences"]}):
                    harness.plan(*command, "-f", desired, assignment(by_path[path]))
                    accepted.add(path)

    def test_fdb(self):
        self.check("hfdb", DATA / "fdb/orders/cluster.yaml", edit_fdb)

    def test_operator_v1(self):
        self.check("htidb", DATA / "tidb/shop/cluster.yaml", edit_v1)

    def test_operator_v2(self):
        groups = self.scratch / "groups.yaml"
        groups.write_text(harness.run("htidb", "convert", "--to=groups", DATA / "tidb/shop/cluster.yaml").stdout)
        self.check("htidb", groups, edit_v2)

    def test_values(self):
        self.check("htidb", DATA / "tidb/figures/values-fig5.yaml", edit_values)


if __name__ == "__main__":
    parser = argparse.ArgumentParser()
    parser.add_argument("--seed", type=int, default=1, help="the first seed")
    harness.main(parser)
