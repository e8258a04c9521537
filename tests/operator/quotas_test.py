#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""A ResourceQuota among the inputs is compared with what the plan needs."""

import json
import pathlib
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness

SAMPLES = {"hfdb": harness.ROOT / "data/fdb/orders", "htidb": harness.ROOT / "data/tidb/billing"}
TWO_MORE = {"hfdb": "--set=processCounts.storage=7", "htidb": "--set=tikv.replicas=8"}
ONE_MORE = {"hfdb": "--set=processCounts.storage=6", "htidb": "--set=tikv.replicas=7"}
SAFE, EXCEEDED, OPEN = ("safe", []), ("unsafe", ["U-QUOTA"]), ("unchecked", ["A-QUOTA"])


def quota(key, hard, used=None, namespace="db", **spec):
    status = {} if used is None else {"status": {"hard": {key: str(hard)}, "used": {key: str(used)}}}
    return {"apiVersion": "v1", "kind": "ResourceQuota", "metadata": {"name": "team", "namespace": namespace},
            "spec": {"hard": {key: str(hard)}} | spec} | status


def judge(tool, given, *words):
    plan = harness.plan(tool, *words, "--current", SAMPLES[tool], input=json.dumps(given))
    return plan["verdict"], sorted({one["code"] for one in plan["warnings"] + plan["assumptions"] if "QUOTA" in one["code"]})


class Quotas(unittest.TestCase):
    def test_each_amount_at_its_limit(self):
        for tool, edit in TWO_MORE.items():
            extra = harness.plan(tool, "plan", SAMPLES[tool], edit)["totals"]["extra"]
            needs = {"pods": 2, "count/pods": 2, "persistentvolumeclaims": 2, "cpu": extra["cpu_milli"] / 1000,
                     "requests.memory": extra["memory_bytes"], "requests.storage": extra["volume_bytes"]}
            for key, need in needs.items():
                with self.subTest(tool=tool, key=key):
                    self.assertEqual(judge(tool, quota(key, 100 + need, 100), "plan", "-", edit), SAFE)
                    self.assertEqual(judge(tool, quota(key, 99 + need, 100), "plan", "-", edit), EXCEEDED)

    def test_a_replacement_needs_capacity_meanwhile(self):
        for words in (["plan", "-", "--set=storageServersPerPod=2"], ["drain", "-", "--permanent", "--node=node-2"]):
            for key in ("pods", "limits.memory", "persistentvolumeclaims"):
                with self.subTest(words, key=key):
                    self.assertEqual(judge("hfdb", quota(key, 20, 20), *words), OPEN if key == "persistentvolumeclaims" else EXCEEDED)
                    self.assertEqual(judge("hfdb", quota(key, "1Ti", 20), *words), SAFE)

    def test_larger_limits(self):
        words = ["plan", "-", "--set=tikv.limits.memory=40Gi"]
        self.assertEqual(judge("htidb", quota("limits.memory", "201Gi", "200Gi"), *words), EXCEEDED)
        self.assertEqual(judge("htidb", quota("limits.memory", "500Gi", "200Gi"), *words), SAFE)

    def test_a_restart_needs_only_a_quota_that_is_kept(self):
        words = ["plan", "-", "--set=version=v8.5.6"]
        self.assertEqual(judge("htidb", quota("pods", 11, 11), *words), SAFE)
        self.assertEqual(judge("htidb", quota("pods", 10, 11), *words), ("unsafe", ["U-QUOTA"]))

    def test_a_roll_agrees_with_a_drain(self):
        for tool, drain in (("hfdb", ["drain", "--temporary"]), ("htidb", ["drain"])):
            for given, result in ((quota("pods", 11, 11), SAFE), (quota("pods", 5, 11), ("blocked", [])),
                                  (quota("pods", 5, 11, scopes=["PriorityClass"]), OPEN)):
                for words in (["roll"], [*drain, "--node=node-2"]):
                    self.assertEqual(judge(tool, given, *words, "-"), result, (tool, words))

    def test_pods_must_state_what_a_quota_caps(self):
        for words in (["plan", "-", TWO_MORE["htidb"]], ["drain", "-", "--node=node-2"], ["roll", "-"],
                      ["plan", "-", "--set=tikv.config.log.level=debug"]):
            self.assertEqual(judge("htidb", quota("limits.cpu", 400, 0), *words), OPEN, words)
            # A roll also stops the TiDB servers, whose container slowlog has no requests.
            self.assertEqual(judge("htidb", quota("requests.cpu", 400, 0), *words), OPEN if words[0] == "roll" else SAFE, words)
        limited = ["plan", "-", "--set=tikv.limits.cpu=4"]
        self.assertEqual(judge("htidb", quota("limits.cpu", 400, 0), *limited)[1], [])
        # The operator adds the pods before it changes their template.
        self.assertEqual(judge("htidb", quota("limits.cpu", 400, 0), *limited, TWO_MORE["htidb"])[1], ["A-QUOTA"])

    def test_an_invalid_amount_is_an_error(self):
        for tool, edit in TWO_MORE.items():
            for given in (quota("pods", "lots"), quota("pods", 20, "some")):
                done = harness.run(tool, "plan", SAMPLES[tool], "-", edit, input=json.dumps(given), status=1)
                self.assertRegex(done.stderr, r"standard input:1:\d+: .*pods")
            self.assertEqual(judge(tool, quota("requests.storage", "1Ei", 0), "plan", "-", edit), SAFE)

    def test_later_stages_count_the_earlier_ones(self):
        for tool in SAMPLES:
            for hard, result in ((22, SAFE), (21, EXCEEDED)):
                self.assertEqual(judge(tool, quota("pods", hard, 20), "plan", "-", ONE_MORE[tool], "--then", TWO_MORE[tool]), result)

    def test_without_a_status_the_pods_count(self):
        for hard, result in ((13, SAFE), (12, EXCEEDED)):
            self.assertEqual(judge("htidb", quota("pods", hard), "plan", "-", TWO_MORE["htidb"]), result)

    def test_quotas_that_may_not_apply(self):
        for given, result in ((quota("pods", 1, 1, "other"), SAFE), (quota("pods", 1, 1, scopes=["Terminating"]), SAFE),
                              (quota("pods", 0, 0, scopes=["BestEffort"]), SAFE),
                              (quota("gold.storageclass.storage.k8s.io/requests.storage", 0, 0), SAFE),
                              (quota("pods", 1, 1, scopes=["NotTerminating"]), EXCEEDED), (quota("pods", 1, 1, scopes=["PriorityClass"]), OPEN)):
            for tool, edit in TWO_MORE.items():
                self.assertEqual(judge(tool, given, "plan", "-", edit), result, given)


if __name__ == "__main__":
    harness.main()
