#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""The four uses of several sets, from --set to the staged manifests, with heterogeneous TidbClusters and with groups."""
import json
import pathlib
import re
import unittest

import yaml
from manifests import LOADER, Htidb, codes, run_tests, subjects

DATA = pathlib.Path(__file__).resolve().parent / "several_sets"
USES = yaml.load((DATA / "uses.yaml").read_text(), LOADER)
NODES = f"--nodes={DATA / 'nodes.yaml'}"


def nodes_of_new_sets(plan):
    return {step["tidb"]["set"]: sorted(re.findall(r" on ([a-z]+-\d)", json.dumps(step["tidb"]["placements"])))
            for step in plan["steps"] if step["action"] == "create-statefulset"}


class Clusters(unittest.TestCase):
    form = "clusters"
    one_more = "{}.{}.replicas={}"

    def setUp(self):
        self.htidb = Htidb()
        self.current = list(yaml.load_all((DATA / f"{self.form}.yaml").read_text(), LOADER))

    def check(self, name, component="tikv"):
        use = USES[name]
        words = [f"--set={one}" for one in use[self.form]]
        plan = self.htidb.plan(*words, NODES, "--stages=stages", current=self.current)
        self.assertEqual(plan["result"], "changes")
        self.assertEqual(nodes_of_new_sets(plan), use["nodes"])
        self.assertEqual((len(subjects(plan, "scale-in")), subjects(plan, "restart-pod")), (use["removed"], []))
        self.assertNotIn("N-PROPOSAL", json.dumps(plan))

        # The stages add every new set before they remove a store, and they end at the manifests that convert writes.
        state, counts = self.current, []
        for path in sorted((self.htidb.directory / "stages").glob("*.yaml")):
            stage = yaml.load(path.read_text(), LOADER)["items"]
            part = self.htidb.plan(NODES, current=state, desired=stage)
            self.assertEqual(part["result"], "changes")
            self.assertNotIn("danger", [one["severity"] for one in part["warnings"]])
            counts.append((len(subjects(part, "create-statefulset")), len(subjects(part, "scale-in"))))
            state = stage
        # Operator v2 would take all surplus stores offline at once, so each has its own stage.
        removals = [(0, 1)] * use["removed"] if self.form == "groups" else [(0, use["removed"])] * (use["removed"] > 0)
        self.assertEqual(counts, [(1, 0)] * len(use["nodes"]) + removals)
        final = self.htidb.convert(self.form, *words, current=self.current)
        self.assertEqual(self.htidb.plan(current=state, desired=final)["result"], "no_change")

        # The nodes have no capacity for one more pod of any new set.
        for new, nodes in use["nodes"].items():
            too_many = self.htidb.plan(*words, "--set", self.one_more.format(new, component, len(nodes) + 1), NODES, current=self.current)
            self.assertIn("U-CAPACITY", codes(too_many))
        return plan

    def test_bigger_local_disks(self):
        self.check("bigger local disks")

    def test_exact_counts_per_zone(self):
        self.check("exact counts per zone")

    def test_mixed_node_sizes(self):
        self.check("mixed node sizes")

    def test_isolated_tidb_servers(self):
        self.assertIn("olap-tidb", subjects(self.check("isolated TiDB servers", "tidb"), "create-service"))


class Groups(Clusters):
    form = "groups"
    one_more = "{0}.replicas={2}"


if __name__ == "__main__":
    run_tests(__doc__)
