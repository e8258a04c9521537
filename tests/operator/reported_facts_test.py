#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""The tools follow what FoundationDB and PD report, for any layout, and a guess decides no verdict."""
import argparse
import itertools
import json
import pathlib
import random
import sys
import unittest

from pipelines_test import BILLING, ORDERS, Pipes, documents_in, pd_on_plain_hosts

DISK = 10**12


def bare_metal(hosts=6, disks=1, per_disk=4, fill=0.6, foreign=0.0, kind="storage", mode="triple", coordinators=5, seed=1):
    """A healthy status. `fill` and `foreign` are the shares of each disk that the stores and other files take."""
    rng = random.Random(seed)
    replicas = {"double": 2, "triple": 3}[mode]
    processes = {}
    for host, disk in itertools.product(range(1, hosts + 1), range(disks)):
        used = int(DISK * fill * rng.uniform(0.9998, 1.0002)) // per_disk
        for port in range(4500 + disk * per_disk, 4500 + (disk + 1) * per_disk):
            roles = [{"role": "storage", "stored_bytes": used // 2, "kvstore_used_bytes": used}]
            roles += [{"role": "log"}] * (port == 4500) + [{"role": "cluster_controller"}] * (port == 4500 and host == 1)
            processes[f"{host}-{port}"] = {
                "address": f"10.1.0.{host}:{port}", "class_type": kind, "version": "7.3.63", "roles": roles,
                "locality": {"machineid": f"db{host}", "zoneid": f"db{host}"},
                "disk": {"total_bytes": DISK, "free_bytes": int(DISK * (1 - foreign)) - used * per_disk}}
    tolerance = min(replicas - 1, hosts - replicas, (coordinators - 1) // 2)
    addresses = [f"10.1.0.{host}:4500" for host in range(1, coordinators + 1)]
    state = {"healthy": True, "name": "healthy", "min_replicas_remaining": replicas}
    stored = sum(process["roles"][0]["stored_bytes"] for process in processes.values())
    return {
        "client": {"database_status": {"available": True, "healthy": True},
                   "coordinators": {"quorum_reachable": True, "coordinators": [{"address": one, "reachable": True} for one in addresses]}},
        "cluster": {
            "connection_string": "shop:a@" + ",".join(addresses), "processes": processes, "messages": [],
            "configuration": {"redundancy_mode": mode, "storage_engine": "ssd-2", "usable_regions": 1},
            "data": {"state": state, "team_trackers": [{"state": state}], "total_kv_size_bytes": stored // replicas},
            "logs": [{"log_replication_factor": replicas, "log_fault_tolerance": replicas - 1}],
            "fault_tolerance": {"max_zone_failures_without_losing_availability": tolerance},
            "latency_probe": {"read_seconds": 0.001, "commit_seconds": 0.001},
            "recovery_state": {"name": "fully_recovered", "seconds_since_last_recovered": 9000}}}


def processes_of(status):
    return status["cluster"]["processes"].values()


def codes(plan):
    return {one["code"] for one in plan["warnings"]}


class FoundationDb(Pipes):
    def drain(self, status, *hosts):
        return self.answer("hfdb drain --temporary - " + " ".join(f"--node db{host}" for host in hosts), (0, 3), json.dumps(status))

    def test_disk_that_compresses(self):
        """The files are 2.5 times as large as the used third of each disk."""
        status = bare_metal(fill=0.87)
        for process in processes_of(status):
            process["locality"]["disk_id"] = "data"
            process["disk"]["free_bytes"] = int(DISK * 0.65)
        summary = self.summary(status)
        self.assertEqual((summary["verdict"], summary["fullest_disk_percent"]), ("unchecked", 35))

    def test_host_whose_data_would_not_fit_elsewhere(self):
        for fill, is_tight in ((0.3, False), (0.72, True)):
            self.assertEqual("stop all commits" in self.report(bare_metal(hosts=3, fill=fill, mode="double", coordinators=3)), is_tight)

    def summary(self, status):
        return self.answer("hfdb status - --fail-on never", text=json.dumps(status))["summary"]

    def report(self, status):
        return self.shell("hfdb status - --fail-on never", text=json.dumps(status)).stdout

    def test_every_disk_and_every_process_counts_once(self):
        layouts = ((1, 1), (1, 4), (4, 1), (2, 2), (3, 2), (2, 8), (12, 1))
        for (disks, per_disk), kind, (fill, verdict) in itertools.product(layouts, ("storage", "unset"), ((0.35, "unchecked"), (0.6, "unsafe"))):
            with self.subTest(disks=disks, per_disk=per_disk, kind=kind, fill=fill):
                status = bare_metal(disks=disks, per_disk=per_disk, fill=fill, kind=kind)
                summary = self.summary(status)
                self.assertEqual((summary["verdict"], summary["fullest_disk_percent"]), ("unchecked", round(100 * fill)))
                plan = self.drain(status, 5, 6)
                self.assertEqual((plan["verdict"], plan["totals"]["restarted"]), (verdict, 2 * disks * per_disk))
                self.assertNotIn("disks-unknown", codes(plan))

    def test_a_doubt_about_disks_is_an_open_check_only_if_it_matters(self):
        self.assertNotIn("disks-unknown", codes(self.drain(bare_metal(fill=0.05, foreign=0.1), 5, 6)))
        status = bare_metal(fill=0.5, foreign=0.12)
        self.assertIn("disks-unknown", codes(self.drain(status, 5, 6)))
        self.assertIn("Needs review", self.shell("hfdb drain --temporary --node db5 --node db6 -", text=json.dumps(status)).stdout)
        self.assertIn("locality_disk_id", self.report(status))
        self.assertEqual((self.summary(status)["fullest_disk_percent"], self.summary(status)["host_failures"]), (62, 1))

    def test_disk_ids_and_write_counters_settle_the_doubt(self):
        for edit, verdict in ((lambda process, port: process["locality"].update(disk_id="sda"), "unsafe"),
                              (lambda process, port: process["locality"].update(disk_id=f"sd{port}"), "unchecked"),
                              (lambda process, port: process["disk"].update(writes={"counter": port * 1000, "hz": 20}), "unchecked")):
            status = bare_metal(fill=0.5, foreign=0.12)
            for process in processes_of(status):
                edit(process, int(process["address"].split(":")[1]))
            plan = self.drain(status, 5, 6)
            self.assertEqual(plan["verdict"], verdict)
            self.assertNotIn("disks-unknown", codes(plan))

    def test_datasets_share_the_free_space_of_their_pool(self):
        def pooled(fill, **locality):
            status = bare_metal(fill=fill)
            for number, process in enumerate(processes_of(status)):
                role = process["roles"][0]
                role["kvstore_used_bytes"] += (number % 4 * 2 - 3) * 10**8
                process["disk"]["total_bytes"] = process["disk"]["free_bytes"] + role["kvstore_used_bytes"]
                process["locality"].update(locality)
            return status

        plan = self.drain(pooled(0.6), 5, 6)
        self.assertIn("disks-unknown", codes(plan))
        self.assertEqual(plan["totals"]["fullest_disk_percent"], self.drain(bare_metal(fill=0.6), 5, 6)["totals"]["fullest_disk_percent"])
        self.assertEqual(self.drain(pooled(0.6, disk_id="tank"), 5, 6)["verdict"], "unsafe")
        self.assertIn("disks-differ", {note["code"] for note in self.drain(pooled(0.2), 5, 6)["notes"]})
        self.assertRegex(self.report(pooled(0.2)), "If they do, the fullest disk is at 20 %.*if not, the fullest disk is at 6 %")

    def test_containers_with_their_own_machine_ids_share_a_disk(self):
        status = bare_metal(fill=0.6)
        for key, process in status["cluster"]["processes"].items():
            process["locality"]["machineid"] = key
            process["disk"]["writes"] = {"counter": 10**6 * int(key.split("-")[0]), "hz": 20}
        plan = self.answer("hfdb drain --temporary - --zone db5 --zone db6", (0, 3), json.dumps(status))
        self.assertEqual(plan["totals"]["fullest_disk_percent"], self.drain(bare_metal(fill=0.6), 5, 6)["totals"]["fullest_disk_percent"])

    def test_status_says_if_the_fullest_disk_is_that_of_a_log(self):
        status = bare_metal(fill=0.29)
        log = {"role": "log", "queue_disk_total_bytes": DISK // 10, "queue_disk_available_bytes": DISK * 55 // 1000}
        status["cluster"]["processes"]["log"] = status["cluster"]["processes"]["1-4501"] | {
            "address": "10.1.0.1:4600", "class_type": "log", "roles": [log], "disk": {"total_bytes": DISK // 10, "free_bytes": DISK * 55 // 1000}}
        self.assertIn("45 % (a log disk; the fullest storage disk is at 29 %)", self.report(status))

    def test_a_small_layout_is_no_recovery(self):
        for layout in ({"hosts": 4, "coordinators": 3}, {"hosts": 9, "coordinators": 3}, {"hosts": 4, "coordinators": 1, "mode": "double"}):
            with self.subTest(**layout):
                plan = self.drain(bare_metal(fill=0.2, **layout), 4)
                self.assertEqual(plan["verdict"], "unchecked")
                self.assertNotIn("restart-while-degraded", codes(plan))
        self.assertEqual(self.drain(bare_metal(hosts=3, coordinators=3), 3)["verdict"], "blocked")

        unexplained = bare_metal(fill=0.2)
        unexplained["cluster"]["fault_tolerance"]["max_zone_failures_without_losing_availability"] = 1
        self.assertEqual(self.drain(unexplained, 6)["verdict"], "blocked")

    def test_maintenance_is_no_outage(self):
        for layout in ({"hosts": 4, "coordinators": 3}, {"hosts": 2, "coordinators": 1}):
            status = bare_metal(mode="double", fill=0.2, **layout)
            status["cluster"] |= {"maintenance_zone": "db2", "fault_tolerance": {"max_zone_failures_without_losing_availability": 0}}
            self.assertEqual(self.summary(status)["verdict"], "caution")

        status = bare_metal(fill=0.2)
        status["cluster"]["maintenance_zone"] = "db2"
        self.assertEqual((self.drain(status, 2)["verdict"], self.drain(status, 6)["verdict"]), ("unchecked", "blocked"))

        status["cluster"]["processes"] = {key: one for key, one in status["cluster"]["processes"].items() if not key.startswith("2-")}
        coordinators = status["client"]["coordinators"]["coordinators"]
        coordinators[1]["reachable"] = False
        self.assertEqual((self.summary(status)["verdict"], self.drain(status, 6)["verdict"]), ("caution", "blocked"))
        coordinators[1]["reachable"], coordinators[2]["reachable"] = True, False
        self.assertEqual(self.summary(status)["verdict"], "unhealthy")

    def test_a_stalled_recovery_says_what_it_lacks(self):
        status = bare_metal(hosts=2, coordinators=1)
        status["client"]["database_status"]["available"] = False
        status["cluster"]["recovery_state"] = {"name": "recruiting_transaction_servers", "required_logs": 3}
        self.assertRegex(self.report(status), "recruiting_transaction_servers.*needs 3 logs.*2 zones: db1, db2")

        status["cluster"]["recovery_state"] = {"name": "locking_old_transaction_servers"}
        status["cluster"]["logs"][0]["log_interfaces"] = [{"healthy": False, "address": "10.1.0.3:4500"}, {"healthy": True, "address": "10.1.0.1:4500"}]
        self.assertRegex(self.drain(status, 1)["blocked"][0]["text"], r"locking_old_transaction_servers.*\(missing: 10.1.0.3:4500\)")

    def test_a_lost_region_is_named(self):
        status = bare_metal(fill=0.2)
        regions = [{"datacenters": [{"id": name, "priority": priority}]} for name, priority in (("east", 1), ("west", 0))]
        status["cluster"]["configuration"] |= {"usable_regions": 2, "regions": regions}
        status["client"]["coordinators"]["coordinators"][4] = {"address": "10.2.0.1:4500", "reachable": False}
        for process in processes_of(status):
            process["locality"]["dcid"] = "east"
        self.assertIn("region west has no running process", self.report(status))

    def test_a_mode_that_is_not_modelled_gets_no_forecast(self):
        for mode in ("three_datacenter", "three_data_hall_fallback"):
            status = bare_metal(fill=0.2)
            status["cluster"]["configuration"]["redundancy_mode"] = mode
            summary = self.summary(status)
            self.assertEqual((summary.get("host_failures"), summary["zone_failures"]), (None, 2))
            self.assertIn(f"does not model the mode {mode}", self.report(status))

    def test_version_6_2_counts_no_replicas_while_it_is_healthy(self):
        status = bare_metal(fill=0.2)
        del status["cluster"]["data"]["state"]["min_replicas_remaining"]
        self.assertEqual((self.summary(status)["verdict"], self.drain(status, 6)["verdict"]), ("unchecked", "unchecked"))

    def test_the_connection_string_is_escaped(self):
        status = bare_metal()
        status["cluster"]["connection_string"] = "\x1b[2J" + status["cluster"]["connection_string"]
        self.assertNotIn("\x1b", self.report(status))

    def test_everyday_messages_need_a_review_only_if_they_bear_on_the_plan(self):
        grow, shrink = "plan --set processCounts.stateless=12", "plan --set processCounts.storage=4"
        move, reboot = "plan --set 'coordinatorSelection=[{processClass: storage}]'", "drain --temporary --node node-2"
        for message, sentence, harmless, affected in (
            ({"name": "batch_priority_transaction_start_probe_timeout"}, "batch priority", reboot, shrink),
            ({"name": "client_issues", "issues": [{"name": "incorrect_cluster_file_contents"}]}, "some clients", grow, move),
            ({"name": "status_incomplete", "reasons": [{"description": "Unknown performance state."}]}, "a part of its status", grow, reboot),
        ):
            with self.subTest(message["name"]):
                [status] = documents_in(f"{ORDERS}/status.json")
                status["cluster"] |= {"messages": [message], "qos": {}}
                self.shell(f"cp {ORDERS}/* $T; cat > $T/status.json", text=json.dumps(status))
                self.assertRegex(self.shell("hfdb status $T").stdout, f"(?s): healthy.*{sentence}")
                plan = self.answer(f"hfdb {harmless} $T")
                self.assertEqual(plan["verdict"], "safe")
                self.assertIn(sentence, json.dumps(plan["notes"]))
                self.assertEqual(self.answer(f"hfdb {affected} $T")["verdict"], "existing-problem")
                if harmless == reboot:
                    self.assertIn(sentence, json.dumps(self.answer("hfdb roll $T")["notes"]))


class Pd(Pipes):
    def test_a_store_that_pd_lists_without_labels_has_none(self):
        self.shell(f"htidb plan {BILLING} --set tikv.replicas=12 --write-state $T/grown")
        shrink = "htidb plan $T/grown --set tikv.replicas=6"
        self.assertEqual(self.answer(shrink)["verdict"], "safe")

        documents = documents_in(self.tmp / "grown/pd-store.json")
        for entry in next(one for one in documents if "stores" in one)["stores"]:
            if int(entry["store"]["address"].split(".")[0].split("-")[-1]) < 6:
                del entry["store"]["labels"]
        (self.tmp / "grown/pd-store.json").write_text("\n".join(map(json.dumps, documents)))
        self.assertNotEqual(self.answer(shrink, (0, 3))["verdict"], "safe")
        self.assertIn("PD asks for the label zone", self.shell("htidb status $T/grown").stdout)

    def test_any_location_label_can_name_a_zone(self):
        expected = self.answer("htidb drain --zone east -", text=pd_on_plain_hosts())
        for label in ("az", "dc", "rack"):
            with self.subTest(label):
                text = pd_on_plain_hosts().replace('"zone', f'"{label}').replace(",zone", f",{label}")
                self.assertEqual(self.answer("htidb drain --zone east -", text=text)["steps"], expected["steps"])
                self.assertEqual(self.answer("htidb drain --zone east --zone west -", 3, text)["verdict"], "blocked")

    def test_ipv6_hosts_have_their_members(self):
        text = pd_on_plain_hosts()
        for host in "123":
            text = text.replace(f"10.0.0.{host}", f"[2001:db8::{host}]")
        plan = self.answer("htidb drain --node 2001:db8::1 --node '[2001:db8::2]' -", 3, text)
        self.assertIn("U-PD-QUORUM", {block["code"] for block in plan["blocked"]})

    @staticmethod
    def stores(*kinds):
        sizes = {"capacity": "100GiB", "available": "75GiB", "used_size": "20GiB", "region_count": 500, "region_size": 40000}
        return json.dumps({"count": len(kinds), "stores": [
            {"store": {"id": n, "address": f"10.0.0.{n}:20160", "state_name": state, "labels": [{"key": "engine", "value": engine}] * bool(engine)},
             "status": {} if engine else sizes} for n, (state, engine) in enumerate(kinds, 1)]})

    def test_a_removal_that_lacks_stores_does_not_blame_their_space(self):
        report = self.shell("htidb status -", text=self.stores(("Offline", ""), ("Up", ""), ("Up", ""))).stdout
        self.assertIn("only 2 other stores for 3 replicas", report)
        self.assertNotIn("below 80 %", report)

    def test_tiflash_needs_one_compute_node(self):
        text = self.stores(*[("Up", "")] * 3, *[("Up", "tiflash_compute")] * 2)
        self.assertNotIn("W-TIFLASH-UNREADABLE", codes(self.answer("htidb drain --node 10.0.0.4 -", text=text)))
        self.assertIn("W-TIFLASH-UNREADABLE", codes(self.answer("htidb drain --node 10.0.0.4 --node 10.0.0.5 -", text=text)))


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", required=True, type=pathlib.Path)
    options, rest = parser.parse_known_args()
    Pipes.bin = options.bin.resolve()
    unittest.main(argv=[sys.argv[0], *rest])
