#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""The manual's two complete samples, as they are and with one fault at a time."""

import contextlib
import json
import pathlib
import shutil
import sys
import tempfile
import unittest

import yaml

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness


class CompleteSamples(unittest.TestCase):
    """The manual's samples have every input. They are dated in the past, so no result may depend on their age."""

    SAMPLES = (("hfdb", "fdb/orders", "processCounts.storage=7", "version=7.4.5"), ("htidb", "tidb/billing", "tikv.replicas=9", "version=v8.5.6"))

    def test_changes_are_safe(self):
        for tool, sample, *edits in self.SAMPLES:
            for words in (*(["plan", "--set", edit] for edit in edits), ["drain", "--node=node-1"], ["drain", "--temporary", "--node=node-2"], ["roll"]):
                with self.subTest(sample=sample, words=words):
                    plan = harness.plan(tool, *words, "--current", harness.ROOT / "data" / sample)
                    self.assertEqual(plan["verdict"], "safe")
                    assumed = {one["code"] for one in plan["assumptions"]}
                    self.assertIn("A-INPUT-TIME", assumed)
                    self.assertFalse(assumed & {"A-NODES", "A-OPERATOR", "log-rate-unknown", "A-SKIPPED-FILES"})

    def test_cache_without_a_memory_limit(self):
        """The stores request 16 GiB, and the nodes have 64 GiB."""
        plans = [harness.plan("htidb", "plan", "--current", harness.ROOT / "data/tidb/billing", f"--set=tikv.config.storage.block-cache.capacity={size}GB")
                 for size in (8, 16, 100)]
        self.assertEqual([plan["verdict"] for plan in plans], ["safe", "unchecked", "unsafe"])

    def test_status_has_no_open_check(self):
        for tool, sample, *_ in self.SAMPLES:
            with self.subTest(sample=sample):
                report = harness.plan(tool, "status", "--current", harness.ROOT / "data" / sample)
                self.assertEqual(report["summary"]["verdict"], "healthy")
                self.assertEqual([one for one in report["findings"] if one["code"] != "N-STATE"], [])
                self.assertFalse(report.get("assumptions"))

    def test_saved_plans_pass_their_check(self):
        """PD's cluster ID is beyond 2^53, so a saved plan returns it as a number."""
        saved = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "plan.json"
        for tool, sample, edit, _ in self.SAMPLES:
            for words in (["plan", "--set", edit], ["drain", "--temporary", "--node=node-2"], ["roll"]):
                with self.subTest(sample=sample, words=words):
                    harness.run(tool, *words, "--current", harness.ROOT / "data" / sample, "--save-plan", saved)
                    harness.run("hplan", "check", saved, "--current", harness.ROOT / "data" / sample)


class Faults:
    """A copy of a sample, with the faults that both databases can have."""

    def setUp(self):
        self.work = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.inputs = shutil.copytree(harness.ROOT / "data" / self.sample, self.work / "inputs")

    @contextlib.contextmanager
    def edited(self, name):
        text = (self.inputs / name).read_text()
        document = json.loads(text) if name.endswith(".json") else yaml.load(text, yaml.CSafeLoader)
        yield document
        (self.inputs / name).write_text(json.dumps(document))

    def replace(self, name, old, new):
        (self.inputs / name).write_text((self.inputs / name).read_text().replace(old, new, 1))

    def ask(self, *words):
        return harness.plan(self.tool, *words, "--current", self.inputs)

    def verdict(self, *words):
        answer = self.ask(*words)
        return answer.get("verdict") or answer["summary"]["verdict"]

    def test_node_that_the_list_lacks(self):
        with self.edited("nodes.yaml") as nodes:
            nodes["items"] = [one for one in nodes["items"] if one["metadata"]["name"] != "node-1"]
        for words in (["status"], ["roll"], ["drain", "--temporary", "--node=node-2"]):
            self.assertEqual(self.verdict(*words), "unchecked", words)

    def test_cluster_that_is_being_deleted(self):
        with self.edited("cluster.yaml") as cluster:
            cluster["metadata"]["deletionTimestamp"] = "2026-12-01T11:59:00Z"
        self.assertEqual(self.verdict("drain", "--temporary", "--node=node-2"), "unsafe")

    def test_operator_without_the_pods_of_the_database(self):
        (self.inputs / "pods.yaml").unlink()
        self.assertEqual(self.verdict("status"), "unchecked")


class Orders(Faults, unittest.TestCase):
    tool, sample = "hfdb", "fdb/orders"

    @contextlib.contextmanager
    def first_storage_server(self):
        with self.edited("status.json") as status:
            yield next(one for one in status["cluster"]["processes"].values() if one["locality"]["instance_id"] == "storage-1")

    def test_restart_does_not_repair_a_disk(self):
        with self.first_storage_server() as process:
            process["messages"] = [{"name": "io_error"}]
        self.assertEqual(self.verdict("plan", "--set=version=7.4.5"), "unsafe")
        self.assertIn(self.verdict("plan", "--set=processGroupsToRemove=[storage-1]"), ("safe", "existing-problem"))

    def test_scale_in_while_a_full_disk_stops_the_writes(self):
        with self.first_storage_server() as process:
            process["disk"]["free_bytes"] = 3 * 10**9
            process["roles"][0].update(kvstore_free_bytes=3 * 10**9, kvstore_available_bytes=3 * 10**9)
        self.assertEqual([self.verdict("plan", f"--set=processCounts.storage={count}") for count in (4, 6)], ["unsafe", "existing-problem"])

    def test_bounce_while_a_pod_crashes(self):
        """The status still lists its process."""
        with self.edited("pods.yaml") as pods:
            status = next(one for one in pods["items"] if one["metadata"]["name"] == "orders-storage-1")["status"]
            status["conditions"] = [{"type": "Ready", "status": "False"}]
            status["containerStatuses"][0].update(ready=False, state={"waiting": {"reason": "CrashLoopBackOff"}})
        self.assertEqual(self.verdict("plan", "--set=version=7.4.5"), "caution")


class Billing(Faults, unittest.TestCase):
    tool, sample = "htidb", "tidb/billing"

    def test_saved_roll_of_another_database(self):
        self.ask("roll", "--save-plan", self.work / "plan.json")
        for name in ("cluster.yaml", "pd.json"):
            self.replace(name, "7300000000000000001", "7300000000000000002")
        self.assertIn("7300000000000000002 instead of", harness.run("hplan", "check", self.work / "plan.json", "--current", self.inputs, status=3).stdout)

    def test_new_single_point_of_failure(self):
        def expect(edit, verdict):
            plan = self.ask("plan", "--set", edit)
            self.assertEqual((plan["verdict"], "W-SINGLE-HOST" in [one["code"] for one in plan["warnings"]]), (verdict, verdict != "safe"), edit)

        expect("tidb.replicas=3", "safe")
        expect("+extra.tidb.replicas=1", "safe")
        expect("tidb.replicas=1", "caution")
        expect("tidb.nodeSelector.kubernetes.io/hostname=node-7", "caution")
        (self.inputs / "volumes.yaml").unlink()  # They tie the members of PD to their zones.
        expect("pd.nodeSelector.kubernetes.io/hostname=node-7", "unsafe")

    def test_zone_labels_within_one_availability_zone(self):
        self.assertEqual(self.ask("plan", "--set=tikv.replicas=5")["fault_domains"]["before"]["unit"], "availability zone")
        (self.inputs / "volumes.yaml").unlink()
        with self.edited("nodes.yaml") as nodes:
            for node in nodes["items"]:
                node["metadata"]["labels"]["topology.kubernetes.io/zone"] = "east"
        self.assertEqual(self.ask("plan", "--set=tikv.replicas=5")["fault_domains"]["before"], {"unit": "PD zone", "survives_zone_loss": False})

    def test_a_fix_grows_until_it_is_accepted_and_announces_its_review(self):
        self.assertEqual(self.verdict("plan", "--set=tikv.replicas=2", "--set=+more.tikv.replicas=1"), "unsafe")
        fixes = [one for one in self.ask("plan", "--set=tikv.replicas=2")["blocked"][0]["remedies"] if one.get("set")]
        self.assertEqual([(self.verdict("plan", "--set=tikv.replicas=2", "--set", *one["set"]), "needs review" in one["text"]) for one in fixes],
                         [("caution", True), ("safe", False)])

    def test_no_budget_is_printed_while_a_store_is_down(self):
        self.replace("pd.json", '"Up"', '"Down"')
        (finding,) = [one for one in self.ask("status")["findings"] if one["code"] == "N-BUDGET-TOO-LOOSE"]
        self.assertNotIn("action", finding)


if __name__ == "__main__":
    harness.main()
