#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Several volume groups without a storage file. Usage: volume_groups.py --bin DIR [TEST...]"""
import json
import pathlib
import random
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from fake_master import FakeMaster, JobFailure
from master_test import MasterTest, main

GROUPS = {"n1": {"xenvg": 204800, "ssd": 102400}, "n2": {"xenvg": 204800, "ssd": 102400}, "n3": {"xenvg": 204800, "ssd": 15360},
          "n4": {"xenvg": 409600}}
MODES = ([], ["--minimize=data"], ["--minimize=cost"], ["--repair"], ["--search-steps=300"], ["-O", "n1", "-E"],
         ["-O", "n1", "-E", "--minimize=data", "--move-non-redundant"], ["-O", "n2", "--ignore-soft-errors"])


class NoQueries(FakeMaster):
    def op_node_query_storage(self, opcode):
        raise JobFailure("no storage today")


class StalledQueue(FakeMaster):
    is_stalled = False

    def run_job(self, opcodes):
        number = super().run_job(opcodes)
        if self.is_stalled:
            self.jobs[number] = ["queued", [None]]
        return number


class WithFirmware(FakeMaster):
    """The last disk of each instance is its firmware disk. Ganeti 4.0 says so in its disk objects and in the field disk.roles."""
    has_field = True

    def roles(self, name):
        return ["data"] * (len(self.instances[name]["disks"]) - 1) + ["firmware"]

    def instance_row(self, name):
        return super().instance_row(name) | ({"disk.roles": self.roles(name)} if self.has_field else {})

    def disk_objects(self, name):
        return [disk | {"role": role} for disk, role in zip(super().disk_objects(name), self.roles(name), strict=True)]


def crowded(kind=FakeMaster, group="ssd"):
    master = kind(GROUPS)
    for i in range(6):
        master.add(f"db{i}", "drbd", ["n1", "n2"], [(10240, group)], memory=8192)
    return master


def copied(plan):
    """The instances whose disks get a new node."""
    moves = [step for step in plan["steps"] if step["subject"]["kind"] == "instance" and "to" in step]
    return {step["subject"]["name"] for step in moves if set(step["to"].values()) - set(step["from"].values())}


class VolumeGroupTest(MasterTest):
    def write_configuration(self, master):
        path = self.work / "var/lib/ganeti/config.data"
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(json.dumps(master.configuration()))

    def plan(self, *words, tool="hbal", master=None):
        done = self.run_tool(tool, "--json", *words, master=master)
        self.assertIn(done.returncode, (0, 3), done.stdout + done.stderr)
        return json.loads(done.stdout)

    def scanned(self, master, *words):
        self.succeed("hscan", *words, master=master)
        return (self.work / "LOCAL.data").read_text()


class Live(VolumeGroupTest):
    def test_hcheck_uses_the_storage_file_if_the_queue_is_stalled(self):
        master = crowded(StalledQueue)
        path = self.work / "var/lib/ballast/LOCAL.data"
        path.parent.mkdir(parents=True)
        path.write_text(self.scanned(master, "--storage"))
        words = ("hcheck", "--no-simulation", "--machine-readable")
        expected = self.succeed(*words, master=master).stdout
        master.is_stalled = True
        done = self.succeed(*words, master=master)
        self.assertEqual(done.stdout, expected)
        self.assertIn(f"did not finish within 10 s. Using {path} instead.", done.stderr)
        report = json.loads(self.run_tool("hcheck", "--doctor", "--json", "--timeout=1", master=master).stdout)
        self.assertIn("mirror-state-unknown", [finding["code"] for finding in report["findings"]])
        self.assertEqual([status for status, _ in master.jobs.values() if status != "success"], ["canceled"] * 3)

    def test_hscan_records_the_firmware_disk(self):
        master = WithFirmware(GROUPS)
        master.add("uefi", "drbd", ["n1", "n2"], [(10240, "xenvg"), (32, "xenvg")])
        master.add("pool", "rbd", ["n1"], [(10240, "rbd"), (32, "rbd")])
        self.assertRegex(self.scanned(master), r"\nuefi\|.*\|firmware_size=160\npool\|.*\|firmware_size=32\n")
        for master.has_field in (True, False):
            self.assertRegex(self.scanned(master, "--storage"), r"\nuefi\|.*;32,drbd8,xenvg,firmware;.*\npool\|.*\|firmware_size=32\|")
        self.assertNotIn("firmware", self.scanned(master))

    def test_exec_respects_both_volume_groups(self):
        master = crowded()
        self.assertEqual(self.succeed("hbal", "-X", master=master).stderr, "")
        self.assertEqual([sum(node in nodes for nodes in master.places().values()) for node in ("n3", "n4")], [1, 0])

    def test_hscan_records_the_units_and_plans_as_the_live_cluster(self):
        master = crowded()
        master.add("pool", "rbd", ["n1"], [(10240, "rbd")])
        master.add("san", "ext", ["n1"], [(10240, "netapp")])
        self.assertEqual(self.scanned(master), self.scanned(master, "--storage"))
        for tool, words in (("hbal", []), ("hbal", ["-O", "n1", "-E", "--fail-on=never"]), ("hroller", ["--print-moves", "--fail-on=never"]),
                            ("hspace", ["--standard-alloc=20g,1g,1", "--machine-readable"])):
            self.assertEqual(self.succeed(tool, "-t", "LOCAL.data", *words).stdout, self.succeed(tool, *words, master=master).stdout, tool)
        moved = {step["subject"]["name"] for step in self.plan("-t", "LOCAL.data", "-O", "n1", "-E")["steps"]}
        self.assertLessEqual({"pool", "san"}, moved)

    def test_hspace_counts_rbd_without_an_rbd_instance(self):
        words = ["--disk-template=rbd", "--standard-alloc=10g,8g,1", "--machine-readable", "--no-capacity-checks"]
        counts = [[line for line in self.succeed("hspace", *words, *more, master=crowded()).stdout.splitlines() if "HTS_ALLOC_INSTANCES" in line]
                  for more in ([], ["--ignore-storage"])]
        self.assertEqual(*counts)
        self.assertNotIn("HTS_ALLOC_INSTANCES=0", counts[0])

    def test_one_volume_group_gets_no_job(self):
        for has_configuration in (False, True):
            master = crowded(group="xenvg")
            if has_configuration:
                self.write_configuration(master)
            self.assertEqual(self.scanned(master), self.scanned(master, "--ignore-storage"))
            self.assertEqual(self.succeed("hbal", master=master).stdout, self.succeed("hbal", "--ignore-storage", master=master).stdout)
            self.assertEqual(master.jobs, {})

    def test_configuration_shows_what_a_foreign_volume_hides(self):
        master = crowded()
        for name in ("n1", "n2"):
            master.nodes[name]["fields"] = {"dfree": 100000}
        self.write_configuration(master)
        self.assertIn("drbd8,ssd", self.scanned(master))
        self.assertEqual(len(copied(self.plan(master=master))), 1)

    def test_queries_come_before_an_old_default_file(self):
        master = crowded()
        (self.work / "var/lib/ballast").mkdir(parents=True)
        self.succeed("hscan", "--storage", "-d", "var/lib/ballast", master=master)
        master.nodes["n3"]["groups"]["ssd"] = 4096
        self.assertEqual(copied(self.plan(master=master)), set())
        self.assertEqual(len(copied(self.plan(master=crowded(NoQueries)))), 1)

    def test_failed_query_copies_nothing(self):
        master = crowded(NoQueries)
        done = self.succeed("hbal", "-X", master=master)
        self.assertIn("no storage today", done.stderr)
        self.assertEqual({tuple(nodes) for nodes in master.places().values()}, {("n1", "n2"), ("n2", "n1")})

    def test_hscan_after_a_failed_query(self):
        master = crowded(NoQueries)
        self.assertEqual(self.scanned(master), self.scanned(master, "--ignore-storage"))
        (self.work / "LOCAL.data").unlink()
        for name in ("n1", "n2"):
            master.nodes[name]["fields"] = {"dfree": 100000}
        self.write_configuration(master)
        self.assertEqual(self.run_tool("hscan", master=master).returncode, 1)
        self.assertFalse((self.work / "LOCAL.data").exists())


class WithoutUnits(VolumeGroupTest):
    def test_no_mode_copies_a_disk_of_another_volume_group(self):
        blind, others = set(), set()
        for seed in range(4):
            rng = random.Random(seed)
            master = FakeMaster({f"n{i}": {"xenvg": 409600, "ssd": 102400} for i in range(1, 6)})
            for i in range(12):
                template, group = rng.choice(["drbd", "drbd", "plain"]), rng.choice(["xenvg", "ssd"])
                nodes = rng.sample(["n1", "n2"] if group == "ssd" else ["n1", "n2", "n3"], 2 if template == "drbd" else 1)
                master.add(f"{group}{i}", template, nodes, [(1024 * rng.randint(1, 9), group)], memory=1024 * rng.randint(2, 8))
            self.scanned(master, "--ignore-storage")
            for words in MODES:
                names = copied(self.plan("-t", "LOCAL.data", *words))
                self.assertEqual([name for name in names if name.startswith("ssd")], [], (seed, words))
                others |= names
            blind |= copied(self.plan("-t", "LOCAL.data", "--ignore-storage"))
        self.assertTrue(any(name.startswith("ssd") for name in blind))
        self.assertTrue(others, "the disks that the used space of n3 accounts for may be copied")

    def test_drain_still_migrates(self):
        self.scanned(crowded(), "--ignore-storage")
        for words in ([], ["--minimize=data"]):
            plan = self.plan("-t", "LOCAL.data", "-O", "n1", "-E", *words)
            self.assertEqual([step["to"]["primary"] for step in plan["steps"] if "to" in step], ["n2"] * 6, words)
            self.assertIn("NO_STORAGE_FILE", [warning["code"] for warning in plan["warnings"]])

    def test_hroller_migrates_but_does_not_copy(self):
        master = crowded()
        master.add("single", "plain", ["n1"], [(10240, "ssd")])
        self.scanned(master, "--ignore-storage")
        self.assertIn("single", copied(self.plan("-t", "LOCAL.data", "--ignore-storage", tool="hroller")))
        self.assertNotRegex(self.run_tool("hroller", "-t", "LOCAL.data", "--print-moves").stdout, r"single n\d")
        plan = self.plan("-t", "LOCAL.data", "--ignore-non-redundant", tool="hroller")
        self.assertIn("db0", [step["subject"]["name"] for step in plan["steps"] if "to" in step])


if __name__ == "__main__":
    main()
