#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""A database of several TidbClusters, of which an input may show only some. PingCAP's procedures pass the gate at every step."""
import functools
import itertools
import json
import pathlib
import sys
import tempfile
import unittest

from manifests import codes, edited, tidb_cluster

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness

ORIGIN = edited(edited(tidb_cluster(), "spec.tikv.replicas", 3), "spec.tidb.service", {"type": "ClusterIP"})
ALONE = edited(ORIGIN, "metadata.name", "clone")
CLONE = edited(ALONE, "spec.cluster", {"name": "shop"})
REMOTE = tidb_cluster(**ORIGIN["spec"], acrossK8s=True, clusterDomain="b.example", cluster={"name": "first", "namespace": "east", "clusterDomain": "a.example"})


def without(cluster, components="tidb tikv pd"):
    return functools.reduce(lambda one, name: edited(one, f"spec.{name}.replicas", 0), components.split(), cluster)


def run(before, after, *command):
    with tempfile.TemporaryDirectory() as directory:
        for name, objects in (("old.yaml", before), ("new.yaml", after)):
            other = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "other", "namespace": "db"}}
            pathlib.Path(directory, name).write_text("\n---\n".join(map(json.dumps, objects or [other])))
        return harness.run(*command, cwd=directory, status=(0, 3))


def gate(before, after):
    return run(before, after, "kubectl-ballast", "plan", "--offline", "--previous=old.yaml", "-f", "new.yaml", "--fail-on=danger")


def plan(before, after):
    return json.loads(run(before, after, "htidb", "plan", "--current=old.yaml", "--desired=new.yaml", "--json").stdout)


class Procedures(unittest.TestCase):
    def assert_passes(self, *revisions):
        for number, (before, after) in enumerate(itertools.pairwise(revisions), 1):
            with self.subTest(step=number):
                done = gate(before, after)
                self.assertEqual(done.returncode, 0, done.stdout)

    def test_the_replacement_of_nodes(self):
        emptied = [[without(ORIGIN, components), CLONE] for components in ("", "tidb", "tidb tikv", "tidb tikv pd")]
        self.assert_passes([ORIGIN], *emptied, [without(ORIGIN), ALONE])

    def test_the_exit_from_several_kubernetes_clusters(self):
        self.assert_passes([REMOTE], [without(REMOTE)], [])

    def test_the_exit_one_component_at_a_time(self):
        self.assert_passes(*([without(REMOTE, components)] for components in ("", "tidb", "tidb tikv", "tidb tikv pd")))

    def test_steps_out_of_order_fail(self):
        suspended = edited(ORIGIN, "spec.suspendAction.suspendStatefulSet", True)
        for name, before, after in (
                ("the origin still has stores", [without(ORIGIN, "tidb"), CLONE], [without(ORIGIN, "tidb"), ALONE]),
                ("the origin is emptied in the same edit", [ORIGIN, CLONE], [without(ORIGIN), ALONE]),
                ("the clone has no PD", [without(ORIGIN), without(CLONE, "pd")], [without(ORIGIN), without(ALONE, "pd")]),
                ("the last PD members go", [without(ORIGIN, "tidb tikv"), without(CLONE, "pd")], [without(ORIGIN), without(CLONE, "pd")]),
                ("the clone still names the origin", [without(ORIGIN), CLONE], [CLONE]),
                ("nothing shows that the other cluster is the clone", [without(ORIGIN), ALONE], [ALONE]),
                ("the origin is deleted with its pods", [without(ORIGIN, "tidb"), ALONE], [ALONE]),
                ("a part is deleted with its pods", [REMOTE], []),
                ("a suspended cluster is deleted", [suspended], []),
                ("a whole database is scaled to 0", [ORIGIN], [without(ORIGIN)])):
            with self.subTest(name):
                self.assertEqual(gate(before, after).returncode, 3)


class UnseenParts(unittest.TestCase):
    def test_their_stores_are_not_checked(self):
        for cluster in (REMOTE, CLONE, edited(ORIGIN, "spec.pdAddresses", ["http://pd.example:2379"])):
            found = plan([cluster], [without(cluster, "tikv")])
            self.assertEqual((found["verdict"], found["totals"]["removed"]), ("unchecked", 3), found["checks"])
            self.assertIn("A-OTHER-PARTS", [one["code"] for one in found["assumptions"]])

    def test_a_status_shows_their_stores(self):
        def stores(name, ids):
            return {str(i): {"id": str(i), "podName": f"{name}-tikv-{i - ids[0]}", "state": "Up"} for i in ids}
        for peers, is_blocked in (((4, 5, 6), False), ((4, 5), True)):
            current = REMOTE | {"status": {"tikv": {"stores": stores("shop", (1, 2, 3)), "peerStores": stores("first", peers)}}}
            self.assertEqual("B-TIKV-MAXREPLICAS" in codes(plan([current], [without(REMOTE, "tikv")])), is_blocked)


if __name__ == "__main__":
    harness.main()
