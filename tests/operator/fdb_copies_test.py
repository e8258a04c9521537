#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""FoundationDB's data is where a plan has copied it, and protects the database only once it is there.

fdb_halls.json.xz has the statuses of nine hosts with FoundationDB 7.3.79 before, during and after `configure three_data_hall`."""
import json
import lzma
import pathlib
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
from fdb_procedures_test import THREE_HALLS
from fdb_sites import database_files, merged
from laws.clusters import Shape
from laws.trials import build

RECORDED = json.loads(lzma.decompress(pathlib.Path(__file__).with_name("fdb_halls.json.xz").read_bytes()))
GROW, SHRINK = "--set=processCounts.storage=9", "--set=processCounts.storage=6"


def mode(name):
    return f"--set=databaseConfiguration.redundancy_mode={name}"


def stored_bytes(directory):
    processes = json.loads(next(directory.glob("status*.json")).read_text())["cluster"]["processes"].values()
    return [role["stored_bytes"] for process in processes for role in process["roles"] if role["role"] == "storage"]


class Copies(unittest.TestCase):
    def setUp(self):
        self.scratch = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def directory(self, files=None):
        directory = pathlib.Path(tempfile.mkdtemp(dir=self.scratch))
        for name, document in (files or {}).items():
            (directory / f"{name}.json").write_text(json.dumps(document))
        return directory

    def in_halls(self, redundancy):
        """Nine storage pods on hosts in three data halls."""
        spec = merged(THREE_HALLS, {"databaseConfiguration": {"redundancy_mode": redundancy}})
        return self.directory(database_files(harness.program("hfdb"), {"bank": spec}))

    def state(self, live, *words):
        directory = self.directory()
        harness.plan("hfdb", "plan", live, *words, "--write-state", directory)
        return directory

    def health(self, directory):
        return harness.plan("hfdb", "status", directory)["summary"]

    def blocks_of_drain(self, directory, *words):
        return [block["code"] for block in harness.plan("hfdb", "drain", directory, "--temporary", *words)["blocked"]]

    def test_scale_out_fills_the_new_disks(self):
        live = self.directory(build(Shape("fdb")).files())
        after = stored_bytes(self.state(live, GROW))
        self.assertAlmostEqual(sum(after) / sum(stored_bytes(live)), 1, places=3)
        self.assertGreater(min(after), 0.7 * max(after))
        out, back = (stage["totals"]["bytes"] for stage in harness.plan("hfdb", "plan", live, GROW, "--then", SHRINK)["stages"])
        self.assertAlmostEqual(back / out, 1, delta=0.3)

    def test_scale_out_ends_a_lack_of_space(self):
        live = self.directory(build(Shape("fdb", fill=0.91, spares=6)).files())
        self.assertIn("less than 10 %", harness.run("hfdb", "status", live).stdout)
        self.assertEqual(self.health(self.state(live, "--set=processCounts.storage=12"))["verdict"], "healthy")

    def test_nothing_moves_without_rebalancing(self):
        files = build(Shape("fdb")).files()
        files["status-json"]["cluster"]["data_distribution_disabled_for_rebalance"] = True
        live = self.directory(files)
        self.assertEqual(harness.plan("hfdb", "plan", live, GROW)["totals"]["bytes"], 0)
        self.assertEqual(stored_bytes(self.state(live, GROW)).count(0), 3)

    def test_bytes_of_each_change_of_the_mode(self):
        # Real servers in this layout moved 44 % of the replicas, and fetched 55 % of the stored bytes.
        for before, after, least, most in (("triple", "three_data_hall", 0.4, 0.6), ("double", "three_data_hall", 0.5, 1.5),
                                           ("double", "triple", 0.49, 1.5), ("three_data_hall", "triple", 0, 0)):
            with self.subTest(before=before, after=after):
                live = self.in_halls(before)
                share = harness.plan("hfdb", "plan", live, mode(after))["totals"]["bytes"] / sum(stored_bytes(live))
                self.assertTrue(least <= share <= most, share)

    def test_unknown_halls_give_an_unknown_amount(self):
        live = self.directory(build(Shape("fdb", hosts=9, data_pods=9)).files())
        self.assertIsNone(harness.plan("hfdb", "plan", live, mode("three_data_hall"), "--allow-unsafe")["totals"].get("bytes"))

    def test_hall_may_fail_only_after_the_copy(self):
        live, edit = self.in_halls("triple"), mode("three_data_hall")
        saved = self.scratch / "plan.json"
        harness.plan("hfdb", "plan", live, edit, "--then", "--set=processCounts.stateless=12", "--save-plan", saved)

        def stage(state):
            return harness.plan("hplan", "check", saved, "--current", state)["stage"]

        for step in harness.plan("hfdb", "plan", live, edit)["steps"]:
            with self.subTest(step=step["n"]):
                moving = self.state(live, edit, f"--stop-after={step['n']}")
                self.assertFalse(self.health(moving)["survives_zone_loss"])
                self.assertIn("outage", self.blocks_of_drain(moving, "--zone=a"))
                self.assertEqual(stage(moving)["state"], "running")
        moved = self.state(live, edit)
        self.assertTrue(self.health(moved)["survives_zone_loss"])
        self.assertEqual(self.blocks_of_drain(moved, "--zone=a"), [])
        self.assertTrue(stage(moved)["next_may_start"])

        # The operator has finished long before the database.
        status = json.loads((moved / "status.json").read_text())
        status["cluster"]["data"] |= {key: RECORDED["moving"]["cluster"]["data"][key] for key in ("state", "team_trackers", "moving_data")}
        (moved / "status.json").write_text(json.dumps(status))
        self.assertEqual(stage(moved), {"applied": 1, "count": 2, "state": "running", "next_may_start": False})

    def test_failed_server_does_not_look_like_that_copy(self):
        live = self.directory(database_files(harness.program("hfdb"), {"bank": THREE_HALLS}, is_degraded=True))
        self.assertNotIn("three data halls", harness.run("hfdb", "status", live, status=3).stdout)

    def test_third_replica_counts_only_after_the_copy(self):
        live = self.in_halls("double")
        last = len(harness.plan("hfdb", "plan", live, mode("triple"))["steps"])
        self.assertEqual(self.health(self.state(live, mode("triple"), f"--stop-after={last}"))["host_failures"], 1)
        self.assertEqual(self.health(self.state(live, mode("triple")))["host_failures"], 2)

    def test_recorded_servers(self):
        plan = harness.plan("hfdb", "plan", self.in_halls("triple"), mode("three_data_hall"))
        wait = plan["steps"][0]["done_when"][-1]["command"]
        hall = next(iter(RECORDED["after"]["cluster"]["processes"].values()))["locality"]["data_hall"]
        for moment, status in RECORDED.items():
            with self.subTest(moment):
                directory = self.directory({"status": status})
                self.assertEqual("outage" in self.blocks_of_drain(directory, f"--zone={hall}"), moment != "after")
                done = subprocess.run(["sh", "-c", f"fdbcli() {{ cat status.json; }}; {wait}"], cwd=directory, capture_output=True, check=False)
                self.assertEqual(done.returncode == 0, moment == "after")


if __name__ == "__main__":
    harness.main()
