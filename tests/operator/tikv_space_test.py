#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""When TiKV stores reject writes or cannot join, for each command. Every harmful case has a similar one that is harmless."""
import json
import pathlib
import sys
import tempfile
import time
import unittest

from complete_clusters import Tidb

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness

RESERVE = "tikv.config.storage.reserve-space"
RESTART = "tikv.annotations.restarted=now"
BIGGER_SET = ("+big.tikv.requests.storage=1Ti", "tikv.replicas=0")


def cluster(gib=100, free=60, used=None, reserve=None, limit=None, release="8.5.5"):
    """Six equal stores, two in each zone. The stores 0 and 3 share a zone."""
    one = Tidb(harness.ROOT / "data", 1, int(time.time()))
    one.resource["spec"]["configUpdateStrategy"] = "RollingUpdate"
    del one.budget["spec"]["selector"]["matchLabels"]["app.kubernetes.io/instance"]  # It also covers a new set.
    tikv = one.resource["spec"]["tikv"]
    tikv["requests"]["storage"] = f"{gib}Gi"
    if reserve is not None:
        tikv["config"] = f'[storage]\nreserve-space = "{reserve}GB"\n'
    if limit:
        tikv["limits"] = {"storage": f"{limit}Gi"}
    for pod in one.data_pods:
        one.claim_of(pod)["spec"]["resources"]["requests"]["storage"] = f"{gib}Gi"
        one.store(pod)["store"]["version"] = release
        one.store(pod)["status"].update(capacity=f"{limit or gib}GiB", available=f"{free}GiB", used_size=f"{used or (limit or gib) - free}GiB")
    return one


def with_full_stores(*ordinals):
    one = cluster()
    for ordinal in ordinals:
        one.store(f"ledger-tikv-{ordinal}")["status"].update(available="2GiB", used_size="98GiB")
    return one


def ask(one, *words):
    with tempfile.TemporaryDirectory() as directory:
        one.write(pathlib.Path(directory))
        return json.loads(harness.run("htidb", *words, "--current", f"{directory}/files", "--json", status=(0, 3)).stdout)


def plan(one, *edits):
    return ask(one, "plan", *(edit if edit.startswith("--") else f"--set={edit}" for edit in edits))


def conditions(one):
    """Only the stores of these clusters have a budget, which has nothing to do with their space."""
    report = ask(one, "status")
    return {finding["subject"]["condition"] for finding in report["findings"] if "subject" in finding} - {"budget-missing"}


def forecast(document):
    return next(step["tidb"]["forecast"] for step in document["steps"] if "forecast" in step["tidb"])


class Case(unittest.TestCase):
    def check(self, document, verdict, code=None):
        findings = document["warnings"] + document["blocked"] + document["assumptions"]
        self.assertEqual(document["verdict"], verdict, findings)
        if code:
            self.assertIn(code, {one["code"] for one in findings})


class Snapshot(Case):
    def test_threshold_is_the_larger_of_the_setting_and_a_twentieth(self):
        stopped = {"server-full", "space-exhausted"}
        self.assertEqual(conditions(cluster(10, 4.8)), stopped)
        self.assertEqual(conditions(cluster(10, 5.2)), {"reserve-near"})
        self.assertEqual(conditions(cluster(10, 6.5)), set())
        self.assertEqual(conditions(cluster(100, 4.3, reserve=1)), stopped | {"space-low"})
        self.assertEqual(conditions(cluster(100, 7, reserve=1)), {"space-low"})
        self.assertEqual(conditions(cluster(100, 1, reserve=0)), {"space-low"})

    def test_empty_store_that_stays_offline(self):
        one = cluster()
        one.resource["spec"]["tikv"]["replicas"] = 5
        one.store("ledger-tikv-5")["store"]["state_name"] = "Offline"
        one.fill("ledger-tikv-5", 0)
        self.assertNotIn("unsettled", conditions(one))
        one.resource["status"]["tikv"]["stores"][str(one.store("ledger-tikv-5")["store"]["id"])]["lastTransitionTime"] = one.stamp(3 * 86400)
        one.settle = lambda: None
        self.assertIn("unsettled", conditions(one))

    def test_old_release_has_no_threshold(self):
        self.assertNotIn("server-full", conditions(cluster(10, 4.8, release="5.1.5")))

    def test_limited_store_of_an_older_release_hides_its_placeholder(self):
        self.assertIn("server-full", conditions(cluster(100, 5.5, limit=20, release="7.5.1")))
        self.assertNotIn("server-full", conditions(cluster(100, 5.5, limit=20)))

    def test_writes_stop_only_if_two_zones_have_a_full_store(self):
        self.assertNotIn("space-exhausted", conditions(with_full_stores(0, 3)))
        self.assertIn("space-exhausted", conditions(with_full_stores(0, 1)))
        self.assertEqual(ask(with_full_stores(0), "status")["summary"]["tolerated_failure"]["count"], 0)

    def test_unknown_space_is_an_open_check(self):
        one = cluster()
        one.store("ledger-tikv-0")["status"].update(capacity="0B", available="0B")
        self.check(ask(one, "drain", "--node", "node-4"), "unchecked", "A-STORE-SIZES")
        self.check(plan(one, "tidb.replicas=3"), "safe")

    def test_no_store_is_blamed_for_an_eviction_without_evidence(self):
        def evictions():
            return " ".join(found["text"] for found in ask(one, "status")["findings"] if found.get("subject") == {"condition": "balancing-stopped"})

        one = cluster()
        one.schedulers.append("evict-leader-scheduler")
        for pod in one.data_pods[:2]:
            one.store(pod)["status"]["leader_count"] = 0
        self.assertTrue(evictions())
        self.assertNotIn("ledger-tikv", evictions())
        one.extra_answers["scheduler config evict-leader-scheduler"] = {"store-id-ranges": {str(one.store("ledger-tikv-1")["store"]["id"]): []}}
        self.assertIn("ledger-tikv-1", evictions())
        self.assertNotIn("ledger-tikv-0", evictions())


class Stops(Case):
    def test_store_without_its_claim(self):
        one = cluster()
        one.objects.remove(one.claim_of("ledger-tikv-3"))
        self.assertIn(("W-CLAIM-MISSING", "danger"), [(found["code"], found["severity"]) for found in plan(one, RESTART)["warnings"]])
        for command in ("drain", "roll"):
            self.check(ask(one, command, "--node", "node-3"), "unsafe", "W-CLAIM-MISSING")
        self.check(ask(one, "drain", "--node", "node-4"), "existing-problem")

    def test_time_includes_the_eviction_timeout_of_a_down_store(self):
        one, timeout = cluster(), 1500 * 60
        self.assertLess(plan(one, RESTART)["totals"].get("seconds_at_least", 0), timeout)
        one.store("ledger-tikv-5")["store"]["state_name"] = "Down"
        self.assertGreaterEqual(plan(one, RESTART)["totals"].get("seconds_at_least", 0), timeout)

    def test_beside_a_full_store(self):
        self.check(plan(with_full_stores(3), RESTART), "unsafe", "W-WRITES-STOP")
        for command in ("drain", "roll"):
            self.check(ask(with_full_stores(3), command, "--node", "node-4"), "blocked", "W-WRITES-STOP")
            self.check(ask(with_full_stores(3), command, "--node", "node-3"), "existing-problem")
        self.check(plan(with_full_stores(3), "tidb.annotations.restarted=now"), "existing-problem")

    def test_restart_creates_a_missing_placeholder(self):
        nodes = ("--node", "node-3", "--node", "node-4")
        self.check(plan(cluster(10, 5.5, used=0.1), RESTART), "unsafe", "W-WRITES-STOP")
        self.check(ask(cluster(10, 5.5, used=0.1), "roll", *nodes), "blocked", "W-WRITES-STOP")
        self.check(plan(cluster(10, 5.5), RESTART), "caution", "W-STORE-TIGHT")
        self.check(plan(cluster(10, 7.5, used=0.1), RESTART), "safe")
        self.check(ask(cluster(10, 7.5, used=0.1), "roll", *nodes), "safe")


class Edits(Case):
    def test_reserve(self):
        self.check(plan(cluster(free=40), f"{RESERVE}=10GB"), "safe")
        self.check(plan(cluster(free=40), f"{RESERVE}=45GB"), "unsafe", "W-WRITES-STOP")
        # The new placeholder takes 7.2 GiB, and the old one frees 1 GiB.
        self.check(plan(cluster(free=40), f"{RESERVE}=36GB"), "unsafe", "W-WRITES-STOP")
        # Here it does not fit, so the store has 9.5 GiB free until its next restart.
        self.check(plan(cluster(10, 8.5), f"{RESERVE}=9GB"), "caution", "W-STORE-TIGHT")

    def test_reserve_that_waits_for_a_restart(self):
        one = cluster(free=40)
        one.resource["spec"]["configUpdateStrategy"] = "InPlace"
        self.check(plan(one, f"{RESERVE}=45GB"), "unsafe", "W-WRITES-STOP")
        self.check(plan(one, f"{RESERVE}=10GB"), "safe")

    def test_limit(self):
        self.check(plan(cluster(), "tikv.limits.storage=80Gi"), "safe")
        self.check(plan(cluster(), "tikv.limits.storage=48Gi"), "caution", "W-STORE-TIGHT")
        self.check(plan(cluster(), "tikv.limits.storage=44Gi"), "unsafe", "W-WRITES-STOP")

    def test_growth(self):
        growth = "tikv.requests.storage=200Gi"
        grown = plan(cluster(free=30), growth)
        self.check(grown, "safe")
        self.assertEqual(forecast(grown)["after"]["fullest_store"]["percent"], 35)
        self.check(plan(cluster(limit=100), growth), "caution", "W-CAPACITY-CAPPED")
        self.check(plan(cluster(limit=100), *BIGGER_SET), "caution", "W-CAPACITY-CAPPED")
        self.check(plan(cluster(limit=100), growth, "tikv.limits.storage=200Gi"), "safe")

    def test_growth_counts_a_new_volume_once(self):
        extra = plan(cluster(), "tikv.requests.storage=150Gi", "tikv.replicas=9")["totals"]["extra"]
        self.assertEqual(extra["volume_bytes"], (6 * 50 + 3 * 150) << 30)

    def test_growth_ends_a_rejection(self):
        grown = plan(cluster(10, 4.5), "tikv.requests.storage=50Gi")
        self.check(grown, "safe")
        self.assertEqual(grown["steps"][-1]["tidb"]["rejecting_stores"], 0)
        self.assertIn("N-WRITES-RESUME", [note["code"] for note in grown["notes"]])

    def test_repair_must_relieve_every_store(self):
        self.check(plan(cluster(free=12), "tikv.requests.storage=200Gi"), "safe")
        self.check(plan(cluster(free=12), "tikv.replicas=9"), "safe")
        self.check(plan(cluster(free=12), "tikv.requests.storage=105Gi"), "existing-problem")
        one = cluster(10, 4.5)
        one.set_ready("ledger-tidb-0", False, 3600)
        self.check(plan(one, "tikv.requests.storage=50Gi"), "existing-problem")

    def test_restart_that_ends_a_rejection(self):
        self.check(plan(cluster(10, 4.5), f"{RESERVE}=0MB"), "existing-problem")
        self.check(plan(cluster(10, 4.5), RESTART), "unsafe", "W-WRITES-STOP")

    def test_new_stores_that_reject_writes(self):
        manifest = harness.ROOT / "tests/kubernetes/examples/tidb.yaml"
        for size, status in (("1Gi", 3), ("10Gi", 0)):
            harness.run("htidb", "plan", "--desired", manifest, "--set=tikv.config={}", f"--set=tikv.requests.storage={size}", "--fail-on=danger",
                        status=status)

    def test_written_state_has_the_new_sizes(self):
        with tempfile.TemporaryDirectory() as directory:
            plan(cluster(free=30), "tikv.requests.storage=200Gi", f"--write-state={directory}")
            report = json.loads(harness.run("htidb", "status", "--current", directory, "--json").stdout)
        self.assertEqual(report["summary"]["fullest_store"]["percent"], 35)

    def test_pd_fills_small_stores_beyond_their_reserve(self):
        self.check(plan(cluster(10, 6.5), "tikv.replicas=3"), "unsafe", "W-WRITES-STOP")
        self.check(plan(cluster(10, 6.5), "tikv.replicas=5"), "caution", "W-STORE-TIGHT")
        self.check(plan(cluster(10, 6.5, reserve=0), "tikv.replicas=3"), "safe")
        # The placeholder of 1 GiB is in the used size, but it does not move.
        self.check(plan(cluster(10, 7.6), "tikv.replicas=3"), "safe")

    def test_small_new_stores(self):
        one = cluster(used=1)
        self.check(plan(one, "+big.tikv.replicas=3", "big.tikv.requests.storage=7Gi"), "caution", "W-STORE-TIGHT")
        # With the loss of 2 % that the running file systems show, 6,200 MiB are too few.
        for pod in one.data_pods:
            one.store(pod)["status"].update(capacity="98GiB", available="97GiB")
        self.check(plan(one, "+big.tikv.replicas=3", "big.tikv.requests.storage=6200Mi"), "unsafe", "W-WRITES-STOP")
        self.check(plan(one, "+big.tikv.replicas=1", "big.tikv.requests.storage=6200Mi"), "unsafe", "W-SETTINGS-CONFLICT")

    def test_new_set_with_a_large_reserve(self):
        self.check(plan(cluster(free=80), *BIGGER_SET, f"big.{RESERVE}=850GB"), "unsafe", "W-WRITES-STOP")


class AppliedEdits(Case):
    """The manifest has a setting that the processes have not read yet."""

    @staticmethod
    def halfway(one):
        one.find("StatefulSet", "ledger-tikv")["status"]["updateRevision"] = "ledger-tikv-new"
        return one

    def test_outdated_pods_may_have_another_reserve(self):
        self.assertIn("space-unknown", conditions(self.halfway(cluster(10, 4.5, reserve=1))))
        self.assertNotIn("space-unknown", conditions(self.halfway(cluster(10, 7, reserve=1))))
        raised = conditions(self.halfway(cluster(free=40, reserve=45)))
        self.assertEqual(raised & {"danger-ahead", "server-full"}, {"danger-ahead"})

    def test_reserve_that_was_lowered_in_place(self):
        one = cluster(10, 4.5, reserve=1)
        self.check(ask(one, "drain", "--node", "node-4"), "safe")
        one.resource["spec"]["configUpdateStrategy"] = "InPlace"
        self.check(ask(one, "drain", "--node", "node-4"), "unchecked", "A-STORE-RESERVE")

    def test_new_pods_read_a_fatal_setting(self):
        one = cluster()
        one.resource["spec"]["tikv"]["config"] = '[storage]\nreserve-space = "2Gi"\n'
        self.check(plan(one, "tikv.replicas=9"), "safe")
        one.resource["spec"]["configUpdateStrategy"] = "InPlace"
        self.check(plan(one, "tikv.replicas=9"), "unsafe", "U-SETTING-REJECTED")

    def test_empty_set_proves_no_setting(self):
        with tempfile.TemporaryDirectory() as directory:
            plan(cluster(), "+big.tikv.replicas=0", f"big.{RESERVE}=2Gi", f"--write-state={directory}")
            self.check(harness.plan("htidb", "plan", "--current", f"{directory}/desired.yaml", "--set=big.tikv.replicas=3"), "unsafe", "U-SETTING-REJECTED")


class Releases(Case):
    def test_stores_that_are_newer_than_their_set(self):
        self.check(plan(cluster(release="9.0.0"), "tikv.replicas=9"), "unsafe", "W-VERSION-OLDER")

    def test_new_set(self):
        self.check(plan(cluster(), *BIGGER_SET, "big.version=v8.1.2"), "unsafe", "W-VERSION-OLDER")
        self.check(plan(cluster(), *BIGGER_SET, "big.version=v8.5.1"), "safe")
        self.check(plan(cluster(), *BIGGER_SET, "big.version=nightly"), "unchecked", "A-STORE-RELEASE")
        self.check(plan(cluster(), *BIGGER_SET, "big.version=v9.0.0"), "caution", "W-VERSION-SKEW")
        self.check(plan(cluster(), "+olap.tidb.replicas=2", "olap.version=v8.1.2"), "caution", "W-VERSION-OLDER")

    def test_store_that_is_upgraded_meanwhile(self):
        one = cluster()
        one.store("ledger-tikv-0")["store"]["version"] = "8.1.2"
        self.check(plan(one, "+big.tikv.replicas=3", "big.version=v8.1.2"), "caution", "W-VERSION-OLDER")


if __name__ == "__main__":
    harness.main()
