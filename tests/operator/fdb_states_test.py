#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""hfdb on degraded and half-changed databases.

Each status in fdb_states.json.xz was recorded from FoundationDB 7.3.79, and the Kubernetes objects were written to match.
A `control` is a similar database without the problem."""
import copy
import json
import lzma
import pathlib
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness

STATES = json.loads(lzma.decompress(pathlib.Path(__file__).with_name("fdb_states.json.xz").read_bytes()))
REDWOOD = [f"--set=databaseConfiguration.{one}" for one in ("storage_engine=ssd-redwood-1", "storage_migration_type=gradual", "perpetual_storage_wiggle=1")]


def state(name, **cluster):
    """The inputs of a recording, with other values for the given keys of the status."""
    files = copy.deepcopy(STATES[name])
    files["status"]["cluster"] |= cluster
    return files


def run(files, *words, program="hfdb", **options):
    with tempfile.TemporaryDirectory() as directory:
        for option, document in files.items():
            pathlib.Path(directory, option).write_text(json.dumps(document))
        return harness.plan(program, *words, *(f"--{option}={option}" for option in files), cwd=directory, **options)


def drain(files, *numbers):
    return run(files, "drain", "--temporary", *(f"--node=node-{number}" for number in numbers))


def texts(document, severity):
    return {one["code"]: one["text"] for one in document.get("warnings", document.get("findings", [])) if one["severity"] == severity}


class Space(unittest.TestCase):
    def test_the_data_must_fit_while_the_wiggle_empties_a_server(self):
        plan = run(state("wiggle-fills-the-disks/input"), "plan", *REDWOOD)
        self.assertEqual(plan["verdict"], "unsafe")
        self.assertAlmostEqual(plan["totals"]["fullest_disk_percent"], 97, delta=2)  # as observed
        self.assertEqual(run(state("wiggle-fills-the-disks/control"), "plan", *REDWOOD)["verdict"], "safe")

    def test_a_running_wiggle_is_reported_with_the_way_to_stop_it(self):
        files = state("wiggle-fills-the-disks/input")
        for configuration in (files["status"]["cluster"]["configuration"], files["current"]["spec"]["databaseConfiguration"]):
            configuration |= {"storage_engine": "ssd-redwood-1", "storage_migration_type": "gradual", "perpetual_storage_wiggle": 1}
        report = run(files, "analyze")
        self.assertIn("perpetual_storage_wiggle to 0", texts(report, "error")["replicas-do-not-fit"])
        self.assertEqual(report["summary"]["unconverted_servers"], 3)
        self.assertEqual([run(files, "plan", "--quiet-if-nothing")["verdict"], drain(files, 5)["verdict"]], ["unsafe", "unsafe"])

    def test_the_wiggle_copies_all_data(self):
        files = state("wiggle-fills-the-disks/control")
        self.assertEqual(run(files, "plan", REDWOOD[-1])["totals"]["bytes"], 2 * files["status"]["cluster"]["data"]["total_kv_size_bytes"])

    def test_a_running_exclusion_must_fit(self):
        files = state("running-exclusion-skips-space/input")
        plan = run(files, "plan")
        self.assertEqual(plan["blocked"][0]["code"], "no-space")
        self.assertIn("include", texts(plan, "danger")["replicas-do-not-fit"])
        self.assertIn("replicas-do-not-fit", texts(run(files, "analyze"), "error"))
        self.assertEqual(texts(run(files, "plan", "--set=processCounts.storage=4"), "danger"), {})
        self.assertEqual(run(state("running-exclusion-skips-space/control"), "plan")["verdict"], "safe")

    def test_a_full_log_disk_stops_commits_once_it_has_a_log(self):
        for node, commits in (("node-5", True), ("node-7", False)):
            files = state("wiggle-fills-the-disks/control", latency_probe={})
            for process in files["status"]["cluster"]["processes"].values():
                if process["machine_id"] == node:
                    process["disk"]["free_bytes"] = 1000
            self.assertEqual(run(files, "analyze")["summary"]["commits"], commits)
            self.assertEqual(drain(files, 6)["verdict"], "unsafe" if commits else "blocked")

    def test_data_moves_to_log_pods(self):
        files = state("data-moves-to-log-pods/input")
        self.assertIn("log disks", texts(drain(files, 1, 2), "danger")["replicas-do-not-fit"])
        self.assertEqual(drain(files, 1)["verdict"], "safe")
        self.assertIn("maintenance-expiry", texts(drain(files, 1), "warning"))
        plan = run(state("wiggle-fills-the-disks/control"), "plan", "--set=processCounts.storage=1")
        self.assertEqual(plan["verdict"], "caution")
        self.assertIn("storage-on-logs", texts(plan, "warning"))


class Failures(unittest.TestCase):
    def test_a_replica_is_down_until_it_has_been_copied(self):
        for name, verdict, zones in (("distribution-off", "blocked", 0), ("maintenance-expired", "blocked", 0), ("control", "safe", 1)):
            with self.subTest(name):
                files = state(f"dead-replica-counts-as-healed/{name}")
                self.assertEqual(drain(files, 3)["verdict"], verdict)
                summary = run(files, "analyze")["summary"]
                self.assertEqual((summary["zone_failures"], summary["is_fully_replicated"]), (zones, zones == 1))
                self.assertEqual(run(files, "plan", "--set=version=7.3.78")["verdict"] in ("unsafe", "blocked"), zones == 0)

    def test_a_dead_pod_without_data_is_no_risk(self):
        self.assertEqual(run(state("healed-failure-still-counts/input"), "plan", "--set=version=7.3.78", "--operator-version=2.33")["verdict"], "safe")

    def test_only_the_operator_can_confirm_the_exclusion_of_a_dead_pod(self):
        plan = run(state("dead-replica-counts-as-healed/control"), "plan", "--set=processGroupsToRemove=[storage-1]")
        self.assertIn("exclusionTimestamp", str(next(step["done_when"] for step in plan["steps"] if step["action"] == "exclude")))

    def test_a_passing_recovery_is_a_wait_and_an_old_one_a_block(self):
        files = state("passing-recovery-blocks/input")
        restart = "--set=processes.general.customParameters=[cache_memory=3GiB]"
        plan = run(files, "plan", restart)
        self.assertEqual(plan["result"], "changes")
        self.assertIn("recovery-state", [step["reason"]["code"] for step in plan["steps"]])
        files["status"]["cluster"]["recovery_state"]["seconds_since_last_recovered"] = 3600
        self.assertEqual(run(files, "plan", restart)["result"], "blocked")

    def test_the_version_jump_of_a_recovery_is_no_lag(self):
        for age, lag, result in ((14, 102, "changes"), (14, 300, "blocked"), (3600, 102, "blocked")):
            files = state("passing-recovery-blocks/control", qos={"worst_durability_lag_storage_server": {"seconds": lag}})
            files["status"]["cluster"]["recovery_state"]["seconds_since_last_recovered"] = age
            self.assertEqual(run(files, "plan", "--set=databaseConfiguration.resolvers=1")["result"], result)

    def test_a_distributor_that_is_starting_leaves_the_replication_open(self):
        files = state("passing-recovery-blocks/input", data={"team_trackers": []})
        self.assertEqual(run(files, "plan", "--set=processGroupsToRemove=[log-1]")["verdict"], "unchecked")
        self.assertFalse(run(files, "analyze")["summary"]["is_fully_replicated"])

    def test_an_exclusion_causes_a_recovery_only_if_it_displaces_a_role(self):
        for group, expected in (("log-1", set()), ("log-2", {"exclude"}), ("storage-1", set())):
            plan = run(state("wiggle-fills-the-disks/control"), "plan", f"--set=processGroupsToRemove=[{group}]")
            actions = {plan["steps"][n - 1]["action"] for one in plan["warnings"] if one["code"] == "recovery" for n in one["steps"]}
            self.assertEqual(actions - {"change-coordinators"}, expected, group)

    def test_a_stalled_database_is_not_safe(self):
        files = state("stalled-database-is-safe/input")
        self.assertIn("unavailable", texts(drain(files, 5), "danger"))
        self.assertFalse(run(files, "analyze")["summary"]["commits"])
        for probe, verdict in (("commit", "blocked"), ("read", "blocked"), ("batch_priority_transaction_start", "safe")):
            self.assertEqual(drain(state("stalled-database-is-safe/control", messages=[{"name": f"{probe}_probe_timeout"}]), 5)["verdict"], verdict)

    def test_a_locked_database_is_an_existing_problem(self):
        self.assertEqual(drain(state("stalled-database-is-safe/control", database_lock_state={"locked": True}), 5)["verdict"], "existing-problem")

    def test_young_pods_do_not_hide_an_outage(self):
        self.assertEqual(run(state("young-pods-hide-an-outage/input"), "plan")["verdict"], "blocked")

    def test_a_saved_plan_is_checked_against_the_present_state(self):
        saved = json.dumps(drain(state("dead-replica-counts-as-healed/control"), 3))
        for name, status in (("control", 0), ("maintenance-expired", 3)):
            run(state(f"dead-replica-counts-as-healed/{name}"), "check", "-", program="hplan", input=saved, status=status)


class Drains(unittest.TestCase):
    def test_the_pause_follows_the_roles(self):
        files = state("wiggle-fills-the-disks/control")
        self.assertNotIn("availability", [one["what"] for one in drain(files, 1)["weakest"]])
        next(one for one in files["status"]["cluster"]["processes"].values() if one["machine_id"] == "node-1")["roles"].append({"role": "resolver"})
        self.assertIn("availability", [one["what"] for one in drain(files, 1)["weakest"]])
        self.assertIn("fdbcli --exec 'datadistribution disable rebalance'", drain(files, 1)["start_commands"])

    def test_the_pending_work_of_the_operator_counts(self):
        files = state("wiggle-fills-the-disks/input")
        files["current"]["spec"]["databaseConfiguration"]["perpetual_storage_wiggle"] = 1
        self.assertIn("replicas-do-not-fit", texts(drain(files, 5), "danger"))

    def test_a_disk_with_errors_is_no_reserve(self):
        files = state("wiggle-fills-the-disks/control")
        next(one for one in files["status"]["cluster"]["processes"].values() if one["machine_id"] == "node-1")["messages"] = [{"name": "io_error"}]
        self.assertEqual(["failing-disk" in texts(drain(files, node), "danger") for node in (1, 2, 5)], [False, True, False])
        self.assertEqual(run(files, "roll")["verdict"], "unsafe")

    def test_an_unexplained_lack_of_tolerance_blocks_a_drain(self):
        tolerance = {"max_zone_failures_without_losing_availability": 0, "max_zone_failures_without_losing_data": 0}
        self.assertEqual(drain(state("wiggle-fills-the-disks/control", fault_tolerance=tolerance), 1)["verdict"], "blocked")

    def test_no_maintenance_while_failures_are_ignored(self):
        files = state("wiggle-fills-the-disks/control", data_distribution_disabled_for_ss_failures=True)
        self.assertEqual(drain(files, 1)["start_commands"], ["kubectl cordon node-1"])


class Samples(unittest.TestCase):
    density = ("--current", harness.ROOT / "data/fdb/density")
    halls = harness.ROOT / "data/fdb/halls"
    hall = ("--current", halls / "hall-a.yaml", "--status", halls / "status.json")

    def check_after(self, step, edit):
        with tempfile.TemporaryDirectory() as directory:
            saved = harness.plan("hfdb", "plan", *self.density, "--set", edit, f"--stop-after={step}", "--write-state", directory)
            return harness.plan("hplan", "check", "--current", directory, "-", input=json.dumps(saved), status=0)

    def test_findings_about_an_edit_last_while_it_rolls_out(self):
        self.assertEqual([self.check_after(step, "storageServersPerPod=4")["verdict"] for step in (1, 10, 21)], ["caution", "caution", "unchanged"])

    def test_new_coordinators_may_get_any_address(self):
        self.assertEqual(self.check_after(29, "version=7.4.5")["verdict"], "unchanged")

    def test_spread_has_the_verdict_of_its_plan(self):
        self.assertEqual(harness.plan("hfdb", "spread", *self.density, "--domains=2")["summary"]["verdict"], "caution")
        for level, status in (("danger", 0), ("unchecked", 3)):
            harness.run("hfdb", "spread", *self.density, "--domains=2", f"--fail-on={level}", status=status)

    def test_headline_names_the_objects_that_are_edited(self):
        peers = [f"--peer={self.halls}/hall-{one}.yaml" for one in "bc"]
        self.assertIn("only fdb/sample-a of", harness.plan("hfdb", "plan", *self.hall, *peers, "--set=version=7.3.70")["headline"])

    def test_drain_without_pods_says_what_the_status_shows(self):
        self.assertIn("the database stays available", harness.plan("hfdb", "drain", "--temporary", *self.hall, "--zone=az1")["assessment"])


if __name__ == "__main__":
    harness.main()
