#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""A roll and a temporary drain name the pods of other applications whose emptyDir volumes they delete."""
import unittest

from complete_clusters import Fdb, Tidb, owned_by
from written_cluster import AT_NOW, FORMATS, WrittenCluster, harness, text_of

SCRATCH = {"name": "scratch", "emptyDir": {}}


class EmptyDirs(WrittenCluster):
    def add_pod(self, name, owner="ReplicaSet", volumes=(SCRATCH,)):
        metadata = {"name": name, "namespace": "web", "ownerReferences": [owned_by("apps/v1", owner, "web")]}
        self.cluster.add_running_pod(metadata, {"containers": [{"name": "web", "image": "web"}], "volumes": list(volumes)}, self.node)

    def warnings(self, *question):
        return [one["text"] for one in self.document(*question)["warnings"] if one["code"] == "W-EMPTYDIR"]

    def test_every_format_names_the_pod(self):
        self.add_pod("uploads-0")
        self.write()
        for question in ((self.planner, "roll"), (self.plugin, "roll"), (self.planner, "drain", f"--node={self.node}", "--temporary")):
            for words in FORMATS:
                with self.subTest((question[1:], words)):
                    self.assertIn("emptyDir volumes of web/uploads-0", text_of(question[0](*question[1:], *words)))

    def test_other_pods_are_not_named(self):
        self.add_pod("agent", owner="DaemonSet")
        self.add_pod("stateless", volumes=())
        self.cluster.pod(self.cluster.target)["spec"]["volumes"].append(SCRATCH)
        self.write()
        self.assertEqual(self.warnings(self.planner, "roll"), [])
        self.assertEqual(self.warnings(self.plugin, "roll"), [])

    def test_only_the_nodes_of_the_roll_count(self):
        self.add_pod("uploads-0")
        self.write()
        self.assertEqual(self.warnings(self.planner, "roll", f"--node={self.cluster.operator_node}"), [])

    def test_the_summary_has_only_the_first_pods(self):
        for letter in "abcdefgh":
            self.add_pod(f"uploads-{letter}")
        self.write()
        self.assertNotIn("uploads-h", self.planner("roll").stdout)
        self.assertIn("uploads-h", self.planner("roll", "-v").stdout)

    def test_a_saved_pool_keeps_the_volumes(self):
        self.add_pod("uploads-0")
        self.write()
        self.plugin("roll", "--save=pool", "--save-plan=plan.json")
        self.assertIn("emptyDir", (self.work / "pool/pool.json").read_text())
        self.run_tool("hplan", "check", "plan.json", "pool", AT_NOW, status=0)


class FdbEmptyDirs(EmptyDirs, unittest.TestCase):
    sample = Fdb


class TidbEmptyDirs(EmptyDirs, unittest.TestCase):
    sample = Tidb


if __name__ == "__main__":
    harness.main()
