#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""A FoundationDBCluster from version control has no status. The database's own status then shows what runs."""
import json
import pathlib
import sys
import tempfile
import unittest

import yaml

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness

ORDERS = harness.ROOT / "data/fdb/orders"


class ManifestAndStatus(unittest.TestCase):
    def setUp(self):
        self.work = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.status = json.loads((ORDERS / "status.json").read_text())

    def write(self, name, document):
        (self.work / name).write_text(json.dumps(document))
        return self.work / name

    def manifest(self, name, storage=5, metadata=(), **fields):
        live = yaml.safe_load((ORDERS / "cluster.yaml").read_text())
        spec = live["spec"] | {"processCounts": live["spec"]["processCounts"] | {"storage": storage}} | fields
        return self.write(name, {"apiVersion": live["apiVersion"], "kind": live["kind"], "metadata": {"name": "orders", "namespace": "db"} | dict(metadata),
                                 "spec": spec})

    def status_option(self):
        return f"--status={self.write('status.json', self.status)}"

    def test_the_edit_is_planned_on_the_running_groups(self):
        for metadata in ({}, {"uid": "5a4c0f1e-3f0b-4c53-9d0e-000000000003"}):
            current = self.manifest("base.json", metadata=metadata)
            plan = harness.plan("hfdb", "plan", "--current", current, "--set=processCounts.storage=4", self.status_option())
            self.assertEqual((plan["totals"].get("added", 0), plan["totals"]["removed"]), (0, 1))

    def test_a_cluster_with_another_prefix_is_new(self):
        plan = harness.plan("hfdb", "plan", "--current", self.manifest("base.json", processGroupIDPrefix="east"), self.status_option())
        self.assertEqual(plan["totals"]["added"], 9)

    def test_full_disks_block_hfdb_and_the_offline_plugin(self):
        for process in self.status["cluster"]["processes"].values():
            total = process["disk"]["total_bytes"]
            process["disk"]["free_bytes"] = free = total // 16
            for role in (one for one in process["roles"] if one["role"] == "storage"):
                role.update(kvstore_free_bytes=free, kvstore_available_bytes=free, kvstore_used_bytes=total - free)
        base, smaller = self.manifest("base.json"), self.manifest("smaller.json", storage=4)

        gate = ["kubectl-ballast", "plan", "--offline", "--previous", base, "-f", smaller, "--fail-on=danger"]
        harness.run(*gate, status=0)
        for command in ([*gate, "--"], ["hfdb", "plan", "--current", base, "-f", smaller]):
            self.assertIn("[no-space]", harness.run(*command, self.status_option(), status=3).stdout)

    def test_a_status_without_the_groups_cannot_judge_two_manifests(self):
        self.status["cluster"]["processes"] = {}
        base, smaller = self.manifest("base.json"), self.manifest("smaller.json", storage=1)
        for command in (["kubectl-ballast", "plan", "--offline", "--previous", base, "-f", smaller, "--"], ["hfdb", "plan", "--current", base, "-f", smaller]):
            self.assertIn("lists no process", harness.run(*command, self.status_option(), status=1).stderr)


if __name__ == "__main__":
    harness.main()
