#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""hfdb judges space, teams, logs and the storage wiggle by where the replicas must go."""
import argparse
import dataclasses
import itertools
import pathlib
import sys
import unittest

from fdb_layouts import Layout, Pod

WIGGLE = {"storage_migration_type": "gradual", "perpetual_storage_wiggle": 1}
ROCKSDB = "databaseConfiguration.storage_engine=ssd-rocksdb-v1"


def database(mode, storage, logs=5, configuration=None, spec=None, **fields):
    """Each pod has its own node and zone, and the data halls take turns. The log pods are the coordinators."""
    halls = itertools.cycle("abc" if mode == "three_data_hall" else [""])
    coordinators = {"double": 3, "triple": 5, "three_data_hall": 9}[mode]
    pods = [Pod("storage", i, f"s{i}", f"s{i}", next(halls), **fields) for i in range(1, storage + 1)]
    pods += [Pod("log", i, f"l{i}", f"l{i}", next(halls), is_coordinator=i <= coordinators, has_log=True) for i in range(1, logs + 1)]
    pods += [Pod("stateless", i, f"t{i}", f"t{i}", next(halls)) for i in range(1, 4)]
    if mode == "three_data_hall":
        spec = {"processes": {"general": {"customParameters": ["locality_data_hall=$HALL"]}}}
    return Layout(pods, {"redundancy_mode": mode, "storage_engine": "ssd-2"} | (configuration or {}), spec or {})


def two_regions():
    regions = [{"datacenters": [{"id": "east", "priority": 1}]}, {"datacenters": [{"id": "west", "priority": 0}]}]
    layout = database("double", 4, logs=9, used=75, configuration={"usable_regions": 2, "regions": regions}, spec={"dataCenter": "east"})
    east = [dataclasses.replace(pod, center="east", is_coordinator=pod.kind == "log" and pod.number <= 5) for pod in layout.pods]
    west = [dataclasses.replace(pod, center="west", is_own=False, node="w" + pod.node, zone="w" + pod.zone, disk=500,
                                is_coordinator=pod.kind == "log" and pod.number <= 4)
            for pod in layout.pods]
    return dataclasses.replace(layout, pods=east + west)


def changed(layout, names, **fields):
    return dataclasses.replace(layout, pods=[dataclasses.replace(pod, **fields) if pod.name in names else pod for pod in layout.pods])


class Case(unittest.TestCase):
    program = None

    def plan(self, layout, *assignments):
        return layout.run(self.program, "plan", *(f"--set={one}" for one in assignments))

    def finding(self, plan, code, severity=None):
        found = [one for one in (plan.get("blocked", []) if severity is None else plan["warnings"]) if one["code"] == code and one.get("severity") == severity]
        self.assertTrue(found, plan["assessment"])
        return found[0]["text"]

    def assert_passes(self, plan, check=None):
        self.assertEqual(plan["result"], "changes", plan["assessment"])
        self.assertEqual([one for one in plan["checks"] if one["result"] == "failed" and one["origin"] != "inherited"], [])
        if check:
            self.assertIn((check, "passed"), {(one["code"], one["result"]) for one in plan["checks"]})


class Space(Case):
    def test_each_data_hall_holds_a_whole_replica(self):
        halls = database("three_data_hall", 6, logs=9, used=55)
        self.assertIn("110 % of the storage disks of data hall c", self.finding(self.plan(halls, "processCounts.storage=5"), "no-space"))
        halls = database("three_data_hall", 9, logs=9, used=62)
        self.assertIn("93 %", self.finding(self.plan(halls, "processCounts.storage=8"), "tight-space", "danger"))
        self.assert_passes(self.plan(database("three_data_hall", 6, logs=9, used=30), "processCounts.storage=5"), "free-space")

    def test_the_remedy_leaves_enough_space(self):
        plan = self.plan(database("double", 6, used=58), "processCounts.storage=3")
        self.assertEqual(plan["blocked"][0]["remedies"][0]["set"], ["processCounts.storage=5"])

    def test_a_large_zone_holds_only_one_replica(self):
        layout = changed(database("double", 4, used=55), {"storage-1"}, disk=1000, used=165)
        self.assertIn("outside zone s1", self.finding(self.plan(layout, "processCounts.storage=3"), "tight-space", "danger"))
        self.assert_passes(self.plan(layout, "processCounts.storage=5"))

    def test_each_region_holds_all_replicas(self):
        plan = self.plan(two_regions(), "processCounts.storage=3")
        self.assertIn("100 % of the storage disks in east", self.finding(plan, "no-space"))

    def test_the_disks_of_other_objects_count(self):
        layout = database("double", 4, used=70)
        self.finding(self.plan(layout, "processCounts.storage=3"), "no-space")
        layout.pods += [Pod("storage", i, f"o{i}", f"o{i}", is_own=False, used=0) for i in range(1, 6)]
        for count in (3, -1):
            self.assert_passes(self.plan(layout, f"processCounts.storage={count}"))

    def test_a_memory_engine_is_limited_by_its_memory(self):
        layout = database("double", 5, used=0.85, memory=1, configuration={"storage_engine": "memory"})
        self.assertIn("memory stores", self.finding(self.plan(layout, "processCounts.storage=4"), "no-space"))
        self.assertIn("low-space", str(changed(layout, {"storage-2"}, used=0.93).run(self.program, "analyze")))
        self.assertNotIn("low-space", str(layout.run(self.program, "analyze")))

    def test_the_data_of_a_lost_server_needs_space_too(self):
        remove = "processGroupsToRemove=[storage-2]"
        self.assert_passes(self.plan(changed(database("double", 5), {"storage-2"}, is_down=True), remove, "processCounts.storage=4"), "free-space")
        full = changed(database("double", 5, used=70), {"storage-2"}, is_down=True)
        self.assertIn("88 %", self.finding(self.plan(full, remove, "processCounts.storage=4"), "tight-space", "danger"))


class Recruitment(Case):
    def test_logs_fall_back_to_storage_processes(self):
        for count, code in ((2, "logs-on-storage"), (-1, "class-removed")):
            plan = self.plan(database("triple", 8), f"processCounts.log={count}")
            self.assertEqual(plan["verdict"], "caution")
            self.finding(plan, code, "warning")

    def test_a_hall_cannot_lose_its_last_storage_server(self):
        plan = self.plan(database("three_data_hall", 3, logs=9), "processCounts.storage=2")
        self.assertIn("the log pods in c", self.finding(plan, "storage-on-logs", "danger"))

    def test_the_hall_that_lacks_coordinators_is_named(self):
        plan = self.plan(database("three_data_hall", 3, logs=9), "processCounts.log=8", "coordinatorSelection=[{processClass: log}]")
        self.assertIn("3 in a, 3 in b, 2 in c", self.finding(plan, "coordinators"))


class Engines(Case):
    def test_the_wiggle_needs_space_and_a_spare_server(self):
        self.assert_passes(self.plan(database("triple", 4, used=60, configuration=WIGGLE), ROCKSDB))
        self.assertIn("there are 3", self.finding(self.plan(database("triple", 3, configuration=WIGGLE), ROCKSDB), "wiggle-paused", "warning"))
        full = database("triple", 4, used=76, configuration=WIGGLE)
        self.assertIn("76 %", self.finding(self.plan(full, ROCKSDB), "wiggle-paused", "warning"))
        # Older releases do not pause, so the other three servers overflow.
        self.assertIn("101 %", self.finding(self.plan(dataclasses.replace(full, version="7.3.43"), ROCKSDB), "replicas-do-not-fit", "danger"))

    def test_a_shrink_can_stall_a_conversion(self):
        converting = WIGGLE | {"storage_engine": "ssd-rocksdb-v1"}
        self.finding(self.plan(database("triple", 4, engine="ssd-2", configuration=converting), "processCounts.storage=3"), "wiggle-paused", "warning")
        self.assert_passes(self.plan(database("triple", 4, engine="ssd-rocksdb-v1", configuration=converting), "processCounts.storage=3"))
        self.assertIn("3 servers left to convert", str(database("triple", 3, engine="ssd-2", configuration=converting).run(self.program, "analyze")))

    def test_the_data_must_fit_the_engine_of_the_wiggle(self):
        plan = self.plan(database("double", 4, configuration=WIGGLE), "databaseConfiguration.perpetual_storage_wiggle_engine=memory")
        self.assertIn("storage_memory", self.finding(plan, "replicas-do-not-fit", "danger"))

    def test_an_aggressive_migration_is_a_caution(self):
        self.finding(self.plan(database("double", 4), ROCKSDB, "databaseConfiguration.storage_migration_type=aggressive"), "engine-aggressive", "warning")

    def test_names_that_only_the_crd_allows_are_rejected(self):
        for assignment in ("storage_engine=custom", "perpetual_storage_wiggle_engine=ssd-rocksdb-experimental"):
            self.finding(self.plan(database("double", 4, configuration=WIGGLE), "databaseConfiguration." + assignment), "configure-refused")


class TemporaryDrain(Case):
    def drain(self, layout, *nodes):
        return layout.run(self.program, "drain", "--temporary", *(f"--node={node}" for node in nodes))

    def test_maintenance_mode_is_for_the_storage_of_one_zone(self):
        layout = database("triple", 8)
        self.assertEqual(self.drain(layout, "s1")["start_commands"], ["kubectl cordon s1", "fdbcli --exec 'maintenance on s1 3600'"])
        self.assertEqual(self.drain(layout, "t1")["start_commands"], ["kubectl cordon t1"])
        self.assertEqual(self.drain(layout, "s1", "s2")["start_commands"], ["kubectl cordon s1 s2"])
        self.finding(self.drain(layout, "s1", "s2"), "outage-copies", "warning")
        self.finding(self.drain(database("triple", 8, used=70), "s1", "s2"), "replicas-do-not-fit", "danger")

    def test_replicas_that_are_missing_count_as_down(self):
        layout = database("double", 4)
        down = changed(layout, {"storage-2"}, is_down=True)
        for degraded in (down, dataclasses.replace(layout, replicas_left=1), dataclasses.replace(layout, status={"maintenance_zone": "s2"})):
            self.finding(self.drain(degraded, "s1"), "outage")
        unnoticed = dataclasses.replace(down, replicas_left=2)
        self.finding(self.drain(unnoticed, "s1"), "outage")
        self.assertEqual(self.drain(changed(unnoticed, {"storage-2"}, used=0), "s1")["result"], "changes")

    def test_a_pod_that_is_going_down_counts_as_down(self):
        layout = database("triple", 8)
        for failing in (changed(layout, {"storage-3"}, is_terminating=True), dataclasses.replace(layout, status={"maintenance_zone": "s3"})):
            plan = self.drain(failing, "s1", "s2")
            self.finding(plan, "outage")
            self.assertEqual(plan["before"]["tolerance"]["nodes"], 1)

    def test_the_other_servers_must_bear_the_outage(self):
        layout = database("double", 4)
        lagging = dataclasses.replace(layout, status={"qos": {"worst_data_lag_storage_server": {"seconds": 200}}})
        self.finding(self.drain(lagging, "s1"), "outage-lag", "danger")
        self.assert_passes(self.drain(lagging, "t1"))
        self.finding(self.drain(changed(layout, {"log-1"}, used=94), "s1"), "tight-space", "danger")

    def test_the_other_region_must_be_able_to_take_over(self):
        def drain_east(layout):
            west = {f"other-log-{i}" for i in range(1, 8)}
            layout = changed(layout, west, is_coordinator=True)
            layout.configuration["regions"][0] = {"satellite_redundancy_mode": "one_satellite_single",
                                                  "datacenters": [{"id": "east", "priority": 1}, {"id": "west", "satellite": 1}]}
            return layout.run(self.program, "drain", "--temporary", "--zone=east")

        self.assertEqual(drain_east(two_regions())["result"], "changes")
        self.finding(drain_east(dataclasses.replace(two_regions(), status={"datacenter_lag": {"seconds": 7200}})), "outage-lag", "danger")
        unnoticed = dataclasses.replace(changed(two_regions(), {f"other-storage-{i}" for i in range(1, 5)}, is_down=True), replicas_left=2)
        self.finding(drain_east(unnoticed), "outage")

    def test_a_failed_coordinator_is_replaced_first(self):
        layout = changed(database("three_data_hall", 9, logs=9), {"log-1"}, is_down=True)
        nodes = ("l2", "l5", "l8", "s2", "s5", "s8", "l3")
        self.assertEqual({one["code"] for one in self.drain(layout, *nodes)["blocked"]}, {"B-DEGRADED"})
        plan = layout.run(self.program, "drain", "--temporary", "--allow-unsafe", *(f"--node={node}" for node in nodes))
        self.assertIn("change-coordinators", [step["action"] for step in plan["steps"]])

    def test_a_cordon_can_start_a_replacement(self):
        replacements = {"taintReplacementOptions": [{"key": "*", "durationInSeconds": 60}], "taintReplacementTimeSeconds": 60}
        plan = self.drain(database("double", 4, spec={"automationOptions": {"replacements": replacements}}), "s1")
        self.assertIn("2 min", self.finding(plan, "outage-taint", "warning"))

    def test_the_operator_may_end_the_maintenance(self):
        layout = database("double", 4, spec={"automationOptions": {"maintenanceModeOptions": {"resetMaintenanceMode": True}}})
        self.finding(self.drain(layout, "s1"), "maintenance-reset", "warning")

    def test_a_pending_rollout_adds_to_the_outage(self):
        layout = database("double", 4)
        self.assert_passes(self.drain(layout, "s1"), "fault-tolerance")
        layout.spec = {"version": "7.4.5"}
        self.finding(self.drain(layout, "s1"), "outage-overlap", "danger")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", required=True, type=pathlib.Path)
    options, rest = parser.parse_known_args()
    Case.program = options.bin.resolve() / "hfdb"
    unittest.main(argv=[sys.argv[0], *rest])
