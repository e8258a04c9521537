#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""hfdb under write load, during planned outages, and near FoundationDB's limits of space. The inputs are synthetic or edited recordings."""
import dataclasses
import json
import pathlib
import re
import sys
import tempfile
import unittest

from fdb_layouts import GIB
from fdb_placement_test import changed, database, two_regions
from fdb_states_test import REDWOOD, drain, run, state, texts

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness

HEALTHY = "wiggle-fills-the-disks/control"  # storage on node-1 to node-3
PROBES = {"read_seconds": 0.001, "commit_seconds": 0.01}
MEMORY = ["--set=databaseConfiguration.storage_engine=memory", *REDWOOD[1:]]


def files_of(layout, **cluster):
    return {"current": layout.resource(), "kube": layout.kube(), "status": dataclasses.replace(layout, status=cluster).database()}


def roles(files, kind):
    return [(process, role) for process in files["status"]["cluster"]["processes"].values() for role in process["roles"] if role["role"] == kind]


def loaded(files, seconds):
    """Of 96.5 GB that are free, the ratekeeper keeps 5 GB as its reserve, and 1.5 GB for the queue."""
    for process in files["status"]["cluster"]["processes"].values():
        if process["class_type"] == "log":
            process["disk"] = {"total_bytes": 100e9, "free_bytes": 96.5e9}
    for _, role in roles(files, "log"):
        role.update(input_bytes={"hz": 90e9 / seconds}, queue_disk_total_bytes=100e9, queue_disk_available_bytes=96.5e9)
    return files


def drain_storage(files):
    process, _ = roles(files, "storage")[0]
    return run(files, "drain", "--temporary", "--node", process["locality"]["machineid"])


def log_time(plan):
    return min((one["left"] for one in plan["weakest"] if one["what"] == "log time"), default=None)


def conditions(report):
    return {one["subject"]["condition"] for one in report["findings"]}


def stopped(files, node):
    """The inputs during the planned outage of the node."""
    cluster = files["status"]["cluster"]
    cluster["processes"] = {key: one for key, one in cluster["processes"].items() if one["locality"]["machineid"] != node}
    cluster["maintenance_zone"] = node
    for pod in files["kube"]["items"]:
        if pod.get("spec", {}).get("nodeName") == node:
            del pod["spec"]["nodeName"]
            pod["status"] = {"phase": "Pending"}
    return files


def check(saved, files, status):
    return run(files, "check", "-", program="hplan", input=json.dumps(saved), status=status)


def regions_with_satellite():
    layout = changed(two_regions(), {f"other-log-{i}" for i in range(1, 8)}, is_coordinator=True)
    layout.pods = [dataclasses.replace(pod, used=5) for pod in layout.pods]
    layout.configuration["regions"][0] = {"satellite_redundancy_mode": "one_satellite_single",
                                          "datacenters": [{"id": "east", "priority": 1}, {"id": "west", "satellite": 1}]}
    return layout


class Logs(unittest.TestCase):
    def test_the_deadline_and_the_window_follow_the_write_rate(self):
        for seconds, verdict, window in ((590, "unsafe", 240), (610, "safe", 240), (2400, "safe", 1140), (20000, "safe", 3600)):
            with self.subTest(seconds):
                plan = drain(loaded(state(HEALTHY), seconds), 1)
                self.assertAlmostEqual(log_time(plan), seconds, delta=1)
                self.assertEqual(plan["verdict"], verdict)
                self.assertIn(f"fdbcli --exec 'maintenance on node-1 {window}'", plan["start_commands"])
                self.assertEqual("log-deadline" in texts(plan, "danger"), seconds < 600)
                self.assertEqual("outage-deadline" in texts(plan, "warning"), 600 < seconds < 3600)

    def test_the_peak_includes_the_healing_after_a_short_window(self):
        layout = database("double", 3)
        layout.pods = [dataclasses.replace(pod, used=45) for pod in layout.pods]
        short, full = (drain_storage(loaded(files_of(layout), seconds))["totals"]["fullest_disk_percent"] for seconds in (700, 20000))
        self.assertTrue(short >= 67 > full, (short, full))

    def test_an_unknown_log_time_is_named(self):
        files = files_of(database("double", 4))
        self.assertIn("log-rate-unknown", [one["code"] for one in drain_storage(files)["assumptions"]])
        for process, role in roles(loaded(files, 20000), "log"):
            del process["disk"], role["queue_disk_total_bytes"]
        self.assertEqual({drain_storage(files)["verdict"], run(files, "roll")["verdict"]}, {"unchecked"})
        self.assertIn("space-unknown", conditions(run(files, "status")))
        restart = run(files, "plan", "--set=processes.storage.podTemplate.spec.terminationGracePeriodSeconds=45")
        self.assertIn("log-size-unknown", [one["code"] for one in restart["assumptions"]])

    def test_the_higher_of_two_rates_counts(self):
        files = loaded(files_of(database("double", 4)), 3000)
        rate = sum(role["input_bytes"]["hz"] for _, role in roles(files, "log")) / 2
        files["status"]["cluster"]["workload"] = {"bytes": {"written": {"hz": 1.5 * rate}}}
        self.assertAlmostEqual(log_time(drain_storage(files)), 2000, delta=1)

    def test_an_edit_must_leave_the_logs_enough_time(self):
        shrink = "--set=processes.log.volumeClaimTemplate.spec.resources.requests.storage=8Gi"
        restart = "--set=processes.storage.podTemplate.spec.terminationGracePeriodSeconds=45"
        for seconds, edit, severity in ((2400, shrink, "warning"), (30, restart, "danger")):
            files = loaded(files_of(database("double", 4), workload={"bytes": {"written": {"hz": 90e9 / seconds}}}), seconds)
            self.assertIn("log-deadline", texts(run(files, "plan", edit), severity))

    def test_only_a_storage_server_holds_the_logs_back(self):
        plan = drain(loaded(state(HEALTHY), 100), 5)
        self.assertEqual((plan["verdict"], log_time(plan)), ("safe", None))

    def test_the_knobs_of_the_log_count(self):
        files = loaded(files_of(database("double", 4)), 9000)
        for process in files["status"]["cluster"]["processes"].values():
            process["command_line"] = "fdbserver --knob_tlog_spill_threshold=31500000000"
        node = roles(files, "storage")[0][0]["locality"]["machineid"]
        self.assertAlmostEqual(log_time(run(files, "drain", "--temporary", "--node", node)), 6000, delta=1)

    def test_a_deadline_without_space_to_heal_needs_review(self):
        self.assertEqual(drain(loaded(state("wiggle-fills-the-disks/input"), 2400), 1)["verdict"], "caution")

    def test_the_primary_logs_keep_the_writes_of_the_remote_region(self):
        plan = run(loaded(files_of(two_regions()), 300), "drain", "--temporary", "--zone=west")
        self.assertRegex(texts(plan, "danger")["log-deadline"], "disk of log-")
        self.assertAlmostEqual(log_time(plan), 300, delta=1)

    def test_a_long_maintenance_is_shortened(self):
        files = loaded(state(HEALTHY, maintenance_zone="node-1", maintenance_seconds_remaining=3500), 2400)
        plan = drain(files, 1)
        self.assertIn("fdbcli --exec 'maintenance on node-1 1140'", plan["start_commands"])
        self.assertEqual(texts(plan, "danger"), {})

    def test_a_roll_must_be_faster_than_the_logs(self):
        files = loaded(state(HEALTHY), 2400)
        self.assertEqual([run(files, "roll", "--max-nodes=1", f"--node-minutes={n}")["verdict"] for n in (5, 25, 45)], ["safe", "caution", "unsafe"])

    def test_the_fullest_disk_includes_the_logs(self):
        files = loaded(state(HEALTHY), 2400)
        self.assertGreater(drain(loaded(state(HEALTHY), 300), 1)["totals"]["fullest_disk_percent"], 90)
        roles(files, "log")[0][0]["disk"]["free_bytes"] = 20e9
        self.assertEqual(run(files, "status")["summary"]["fullest_disk_percent"], 80)


class Observations(unittest.TestCase):
    def test_a_full_disk_does_not_overrule_a_commit(self):
        layout = changed(database("double", 4), {"storage-1"}, used=96)
        self.assertFalse(run(files_of(layout), "status")["summary"]["commits"])
        report = run(files_of(layout, latency_probe=PROBES), "status")
        self.assertTrue(report["summary"]["commits"])
        self.assertEqual(conditions(report) & {"unavailable", "space-exhausted"}, {"space-exhausted"})

    def test_a_probe_does_not_overrule_lost_data(self):
        layout = changed(database("double", 6), {"storage-5", "storage-6"}, is_down=True)
        for left, kind in ((0, "unavailable"), (1, "beyond-tolerance")):
            report = run(files_of(dataclasses.replace(layout, replicas_left=left), latency_probe=PROBES), "status")
            self.assertEqual(conditions(report) & {"unavailable", "beyond-tolerance"}, {kind})

    def test_a_probe_is_newer_than_the_recovery_state(self):
        for probes in (PROBES, {}):
            files = state(HEALTHY, latency_probe=probes, recovery_state={"name": "initializing_transaction_servers"})
            files["status"]["client"]["database_status"]["available"] = False
            self.assertEqual(run(files, "status")["summary"]["is_available"], bool(probes))
            self.assertNotEqual(drain(files, 1)["verdict"], "safe")

    def test_a_recent_commit_outranks_the_note_of_the_operator(self):
        files = state(HEALTHY)
        files["current"]["status"]["health"] = {"fullReplication": True}
        self.assertTrue(run(files, "status")["summary"]["is_available"])
        self.assertNotEqual(drain(files, 1)["verdict"], "safe")

    def test_an_old_generation_survives_on_its_satellite(self):
        for tolerance in (1, -1):
            old = {"current": False, "log_replication_factor": 2, "log_fault_tolerance": -1,
                   "satellite_log_replication_factor": 2, "satellite_log_fault_tolerance": tolerance}
            files = files_of(two_regions(), logs=[{"log_replication_factor": 2, "log_fault_tolerance": 1}, old])
            self.assertEqual(run(files, "status")["summary"]["commits"], tolerance == 1)

    def test_a_stopped_pod_has_the_hall_of_its_node(self):
        container = {"name": "foundationdb", "env": [{"name": "ENABLE_NODE_WATCH", "value": "true"}]}
        general = {"customParameters": ["locality_data_hall=$NODE_LABEL_HALL"], "podTemplate": {"spec": {"containers": [container]}}}
        layout = dataclasses.replace(database("three_data_hall", 9, logs=9), spec={"processes": {"general": general}})
        down = [pod for pod in layout.pods if pod.hall == layout.pods[0].hall]
        files = files_of(dataclasses.replace(changed(layout, {pod.name for pod in down}, is_down=True), replicas_left=2))
        for pod in down:
            stopped(files, pod.node)["status"]["cluster"].pop("maintenance_zone")
        halls = {pod.node: pod.hall for pod in layout.pods}
        files["nodes"] = {"kind": "List", "items": [{"kind": "Node", "metadata": {"name": node, "labels": {"hall": hall}}} for node, hall in halls.items()]}
        self.assertTrue(run(files, "status")["summary"]["is_readable"])

    def test_each_server_has_its_own_engine(self):
        layout = changed(database("double", 4, used=0.5, engine="ssd-2"), {"storage-1", "storage-2"}, engine="memory", memory=1)
        summary = run(files_of(layout), "status")["summary"]
        self.assertEqual((summary["commits"], summary["fullest_disk_percent"]), (True, 50))

    def test_the_age_of_a_failure_proves_nothing(self):
        for servers in (21, 200):
            layout = dataclasses.replace(changed(database("double", servers), {"storage-20"}, is_down=True), replicas_left=2)
            node = next(pod.node for pod in layout.pods if pod.name == "storage-19")
            self.assertIn("replicas-unverified", texts(run(files_of(layout), "drain", "--temporary", "--node", node), "warning"))
            self.assertFalse(run(files_of(layout), "status")["summary"]["is_fully_replicated"])
            self.assertTrue(run(files_of(changed(layout, {"storage-20"}, used=0)), "status")["summary"]["is_fully_replicated"])
            excluded = layout.configuration | {"excluded_servers": [{"locality": "locality_instance_id:storage-20"}]}
            self.assertTrue(run(files_of(layout, configuration=excluded), "status")["summary"]["is_fully_replicated"])


class Regions(unittest.TestCase):
    def test_a_drain_names_the_failover(self):
        plan = run(files_of(regions_with_satellite()), "drain", "--temporary", "--zone=east")
        self.assertIn("from east to west", texts(plan, "warning")["failover"])

    def test_a_roll_keeps_the_region_running(self):
        plan = run(files_of(regions_with_satellite()), "roll")
        self.assertGreaterEqual(plan["totals"]["phases"], 4)
        self.assertNotIn("failover", texts(plan, "warning"))


class Space(unittest.TestCase):
    def test_the_overhead_of_the_memory_engine_is_open_until_a_server_shows_it(self):
        layout = database("double", 5, used=0.3, engine="ssd-2")
        self.assertIn("overhead", texts(run(files_of(layout), "plan", *MEMORY), "warning")["space-unchecked"])
        for overhead in (1.1, 3):
            files = files_of(changed(layout, {"storage-1"}, engine="memory", memory=1))
            roles(files, "storage")[0][1]["kvstore_free_bytes"] = int(GIB * (1 - 0.3 * overhead))
            plan = run(files, "plan", *MEMORY)
            self.assertNotIn("space-unchecked", texts(plan, "warning"))
            self.assertEqual(plan["verdict"] == "unsafe", overhead == 3)

    def test_unconverted_servers_fill_their_memory(self):
        for used, peak in ((0.4, 60), (0.66, 99)):
            layout = database("double", 3, used=used, memory=1, engine="memory", configuration={"storage_engine": "memory"})
            plan = run(files_of(layout), "plan", *REDWOOD)
            self.assertEqual((plan["totals"]["fullest_disk_percent"], plan["verdict"] == "unsafe"), (peak, peak > 85))

    def test_one_disk_pauses_the_wiggle(self):
        plan = run(files_of(changed(database("double", 4, used=62), {"storage-2"}, used=76)), "plan", *REDWOOD)
        self.assertIn("storage-2 is 76 %", texts(plan, "warning")["wiggle-paused"])
        self.assertEqual(plan["totals"]["fullest_disk_percent"], 76)

    def test_one_empty_server_is_no_team(self):
        for used, pods, is_stuck in ((94.5, 4, True), (94.5, 5, False), (93, 4, False)):
            plan = run(files_of(database("double", 3, used=used)), "plan", f"--set=processCounts.storage={pods}")
            self.assertEqual("no-receiving-team" in texts(plan, "warning"), is_stuck)

    def test_large_files_bring_an_exclusion_near_its_rejection(self):
        for size in (0.4, 1.4):
            files = files_of(database("double", 5, used=0.4, memory=1, configuration={"storage_engine": "memory"}))
            for _, role in roles(files, "storage"):
                role["kvstore_used_bytes"] = int(size * GIB)
            warnings = texts(run(files, "plan", "--set=processCounts.storage=4"), "warning")
            self.assertEqual(re.findall(r"\d+\.\d %", warnings.get("exclusion-margin", "")), ["87.5 %"] * (size > 1))

    def test_a_roll_reports_its_copies_and_survives_fuller_disks(self):
        saved = run(files_of(database("triple", 6, used=40)), "roll")
        self.assertEqual((saved["totals"]["bytes"], saved["totals"]["fullest_disk_percent"]), (240 * GIB, 60))
        self.assertEqual(check(saved, files_of(database("triple", 6, used=50)), 0)["verdict"], "caution")
        check(saved, files_of(database("triple", 6, used=60)), 3)


class SavedPlans(unittest.TestCase):
    def test_a_drain_is_valid_during_its_outage_unless_that_does_harm(self):
        for name in (HEALTHY, "wiggle-fills-the-disks/input"):
            saved = drain(state(name), 1)
            check(saved, stopped(state(name), "node-1"), 0)
            self.assertIn("log-time", texts(check(saved, stopped(loaded(state(name), 100), "node-1"), 3), "danger"))
            check(saved, stopped(state(name, messages=[{"name": "commit_probe_timeout"}]), "node-1"), 3)

    def test_a_saved_window_must_suit_the_present_load(self):
        saved = drain(loaded(state(HEALTHY), 3000), 1)
        for seconds, status in ((2500, 0), (1500, 3)):
            files = loaded(state(HEALTHY), seconds)
            files["status"]["client"]["timestamp"] += 1
            check(saved, files, status)

    def test_a_finished_plan_fails_if_the_database_has_stopped(self):
        with tempfile.TemporaryDirectory() as directory:
            saved = json.dumps(run(state(HEALTHY), "plan", *REDWOOD, "--write-state", directory))
            harness.run("hplan", "check", "--current", directory, "-", input=saved, status=0)
            path = pathlib.Path(directory, "status.json")
            status = json.loads(path.read_text())
            status["cluster"]["messages"] = [{"name": "commit_probe_timeout"}]
            path.write_text(json.dumps(status))
            harness.run("hplan", "check", "--current", directory, "-", input=saved, status=3)

    def test_the_operator_may_include_in_another_order(self):
        """With recoveries, the operator includes all groups at the end instead of one by one."""
        edit = ("plan", "--set=storageServersPerPod=2")
        saved = json.dumps(run(self.settled(), *edit))
        for step in run(self.settled(), *edit, "--assume-recoveries")["steps"]:
            if step["action"] == "delete-process-group-resources":
                with tempfile.TemporaryDirectory() as directory:
                    run(self.settled(), *edit, "--assume-recoveries", f"--stop-after={step['n']}", "--write-state", directory)
                    harness.run("hplan", "check", "--current", directory, "-", input=saved, status=0)

    def test_only_a_displaced_role_makes_the_operator_wait(self):
        for group, waits in (("storage-1", False), ("log-2", True)):
            plan = run(self.settled(), "plan", f"--set=processGroupsToRemove=[{group}]")
            self.assertEqual(plan["totals"]["seconds_at_least"] >= 600, waits, group)

    def test_an_inclusion_follows_as_soon_as_it_is_allowed(self):
        files = self.settled()
        files["status"]["cluster"]["recovery_state"]["seconds_since_last_recovered"] = 407
        plan = run(files, "plan", "--set=processGroupsToRemove=[storage-1]")
        self.assertEqual(plan["totals"]["seconds_at_least"], 600 - 407)

    def test_a_plan_with_the_old_waits_is_still_valid(self):
        saved = run(self.settled(), "plan", "--set=storageServersPerPod=2", "--assume-recoveries")
        del saved["options"]["assume_recoveries"]
        for step in saved["steps"]:
            step["fdb"].pop("timing_model", None)
        # Only the checksum of this imitation is wrong.
        self.assertEqual(check(saved, self.settled(), 3)["problems"], [])

    @staticmethod
    def settled():
        files = state(HEALTHY)
        files["status"]["cluster"]["recovery_state"]["seconds_since_last_recovered"] = 3600
        return files


if __name__ == "__main__":
    harness.main()
