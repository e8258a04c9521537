#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Inputs that are old, or that cover only a part of their subject, pass no check."""
import json
import os
import pathlib
import sys
import tempfile
import time
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
from evidence_inputs import DAY, NOW, State, files_of, listed, stamp

RESTARTS = {"fdb": "processes.storage.podTemplate.spec.terminationGracePeriodSeconds=40", "v1": "version=v8.5.4", "v2": "kv.template.spec.resources.cpu=2"}
SIZES = {"fdb": "processCounts.storage", "v1": "tikv.replicas", "v2": "kv.replicas"}
HEALTH = {"fdb": "analyze", "v1": "show", "v2": "show"}


def inputs(system, **state):
    return files_of(State(system, **state), harness.OPTIONS.bin)


def run(system, files, *words, status=0, age_s=0):
    with tempfile.TemporaryDirectory() as directory:
        for name, document in files.items():
            path = pathlib.Path(directory, name)
            path.write_text(json.dumps(document))
            os.utime(path, (time.time() - age_s,) * 2)
        options = [f"--{name.split('-')[0]}={name}" for name in files]
        done = harness.run("hfdb" if system == "fdb" else "htidb", *words, *options, cwd=directory, status=status)
        return done.stdout if "--json" in words else done.stdout + done.stderr


def plan(system, files, edit):
    return json.loads(run(system, files, "plan", "--json", "--set", edit, status=(0, 3)))


def open_checks(document):
    return {check["code"] for check in document["checks"] if check["result"] != "passed"}


class Coverage(unittest.TestCase):
    def test_a_part_of_the_volumes_does_not_clear_a_block(self):
        for system, size in SIZES.items():
            for state, edit in (({"cordoned": (0,)}, RESTARTS[system]), ({"free_volumes": 0}, f"{size}=5")):
                self.assertNotIn("scheduling", open_checks(plan(system, inputs(system), edit)))
                files = inputs(system, **state)
                self.assertEqual(plan(system, files, edit)["result"], "blocked")
                storage_class, *volumes = files["pvs"]["items"]
                elsewhere = [one for one in volumes if "w0-1" not in json.dumps(one)]
                for index, items in enumerate(([], [storage_class], volumes, elsewhere, [storage_class, *elsewhere])):
                    with self.subTest(system=system, edit=edit, part=index):
                        self.assertIn("scheduling", open_checks(plan(system, files | {"pvs": listed(items)}, edit)))

    def test_a_provisioned_volume_must_be_listed(self):
        for system, edit in RESTARTS.items():
            files = inputs(system)
            files["pvs"]["items"][0]["provisioner"] = "ebs.csi.aws.com"
            self.assertNotIn("scheduling", open_checks(plan(system, files, edit)))
            files["pvs"] = listed([one for one in files["pvs"]["items"] if "w0-1" not in json.dumps(one)])
            self.assertIn("scheduling", open_checks(plan(system, files, edit)))

    def test_the_node_of_each_pod_must_be_listed(self):
        for system, edit in RESTARTS.items():
            files = inputs(system)
            for items in ([], files["nodes"]["items"][1:]):
                self.assertIn("scheduling", open_checks(plan(system, files | {"nodes": listed(items)}, edit)))

    def test_a_list_of_only_the_ready_pods_hides_no_failure(self):
        files = inputs("v2", down=(("tikv", 0),))
        files["kube"] = listed([one for one in files["kube"]["items"] if one["metadata"]["name"] != "kv-tikv-abcde0"])
        self.assertIn("replicas", open_checks(plan("v2", files, RESTARTS["v2"])))

    def test_a_removal_needs_all_settings_and_rules(self):
        for system in ("v1", "v2"):
            files, edit = inputs(system), f"{SIZES[system]}=3"
            default = files["pd-rules"][0]
            table = default | {"group_id": "TiDB_DDL_7", "start_key": "74", "end_key": "75"}
            halves = [default | {"end_key": "74"}, table | {"end_key": ""}]
            self.assertNotIn("free-space", open_checks(plan(system, files | {"pd-rules": halves}, edit)))
            for part in ({"pd-config": files["pd-config"]["replication"]}, {"pd-rules": [table]}, {"pd-rules": default}, {"pd-rules": halves[1:]}):
                with self.subTest(system=system, part=part):
                    self.assertIn("free-space", open_checks(plan(system, files | part, edit)))

    def test_limits_of_unknown_stores(self):
        for store, expected in (("100", []), ("999", ["W-STORE-LIMIT-UNKNOWN"])):
            found = plan("v1", inputs("v1") | {"pd-limits": {store: {"add-peer": 30}}}, "tikv.replicas=5")
            self.assertEqual([one["code"] for one in found["warnings"]], expected)

    def test_mistyped_columns_of_a_ganeti_snapshot(self):
        snapshot = ("g|u|preferred||{group}\n\na|8192|0|7168|9000|8000|4|M|u\nb|8192|0|8192|9000|8000|4|{role}|u\n\n"
                    "web|1024|1000|1|running|Y|a|b|drbd||1|-|N|{instance}\n\n\ng|1,1,1,1,1,1|1,1,1,1,1,1;9999,9,9999,9,9,9|drbd|4.0|32.0|{policy}\n")
        valid = {"group": "", "role": "N", "instance": "migration=live|x", "policy": "resync-rate=100"}
        for change in ({}, {"instance": "migraton=live"}, {"instance": "migration:live"}, {"instance": "migration=live|migration=failover"},
                       {"policy": "resync_rate=100"}, {"policy": "migration_bandwidth=32"}, {"group": "|resync-rate=100"}):
            with self.subTest(change=change):
                text = snapshot.format(**valid | change)
                self.assertEqual("input" in open_checks(harness.plan("hbal", "-t", "-", input=text)), bool(change))
                self.assertEqual("is ignored" in harness.run("hbal", "-t", "-", input=text).stderr, bool(change))
        self.assertIn("unknown role", harness.run("hbal", "-t", "-", input=snapshot.format(**valid | {"role": "y"}), status=1).stderr)


class Age(unittest.TestCase):
    def test_inputs_from_long_before_now_pass_no_check(self):
        for system, size in SIZES.items():
            files = inputs(system)
            for words in ([HEALTH[system]], ["plan", f"--set={size}=5"]):
                run(system, files, *words, "--fail-on=unchecked", "--now", NOW + 300)
                self.assertIn("but --now is", run(system, files, *words, "--fail-on=unchecked", "--now", NOW + 900, status=3))

    def test_the_clock_shows_that_nothing_is_collected(self):
        now = int(time.time())
        for system, health in HEALTH.items():
            fresh, old = inputs(system, time=now), inputs(system, time=now - DAY)
            self.assertEqual(run(system, fresh, health, "--quiet-if-nothing"), "")
            self.assertIn("check the job", run(system, old, health, "--quiet-if-nothing"))
            self.assertIn("check the job", run(system, old, health, "--fail-on=unchecked"))
            undated = {name: fresh[name] for name in ("current", "kube")}
            self.assertNotIn("check the job", run(system, undated, health, "--quiet-if-nothing"))
            self.assertIn("check the job", run(system, undated, health, "--quiet-if-nothing", age_s=DAY))

    def test_a_plan_states_the_time_of_old_inputs(self):
        now = int(time.time())
        noon = now // DAY * DAY - DAY // 2
        for system, size in SIZES.items():
            words = ["plan", f"--set={size}=5", "--fail-on=unchecked"]
            self.assertNotIn("inputs from", run(system, inputs(system, time=now), *words))
            self.assertIn(f"inputs from {stamp(noon)[:10]}", run(system, inputs(system, time=noon), *words))


if __name__ == "__main__":
    harness.main()
