#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""--storage-from, hail -t and hscan's snapshots against a master in memory. Usage: storage_from.py --bin DIR [TEST...]"""
import json
import pathlib
import random
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from fake_master import FakeMaster
from master_test import MasterTest, main

TWO_GROUPS = {"n1": {"xenvg": 204800, "ssd": 51200}, "n2": {"xenvg": 204800, "ssd": 51200}, "n3": {"xenvg": 819200}}
THREE_GROUPS = {f"n{i}": {"xenvg": 409600, "ssd": 204800, "nvme": 102400} for i in range(1, 5)}


def allocation(template, size, **disk):
    return {"type": "allocate", "name": "new", "disk_template": template, "group_name": None, "tags": [], "vcpus": 1, "memory": 1024,
            "spindle_use": 1, "disks": [{"size": size, "mode": "rw", **disk}], "disk_space_total": size, "nics": [],
            "required_nodes": 2 if template == "drbd" else 1}


def evacuation(name, mode):
    return {"type": "node-evacuate", "instances": [name], "evac_mode": mode}


def change_at_random(master, rng, name):
    """Adds, removes, grows or moves an instance."""
    kind = rng.choice(["add", "add", "remove", "grow", "move"]) if master.instances else "add"
    nodes = [node for node in master.nodes if "ssd" in master.nodes[node]["groups"]]
    if kind == "add":
        template, groups = rng.choice(["plain", "drbd"]), list(master.nodes["n1"]["groups"])
        master.add(name, template, rng.sample(nodes, 2 if template == "drbd" else 1),
                   [(1024 * rng.randint(1, 3), rng.choice(groups)) for _ in range(rng.randint(1, 2))], memory=256)
        return
    chosen = rng.choice(list(master.instances))
    instance = master.instances[chosen]
    if kind == "remove":
        del master.instances[chosen]
    elif kind == "grow":
        instance["disks"][0] = (instance["disks"][0][0] + 1024, instance["disks"][0][1])
    else:
        instance["nodes"] = rng.sample(nodes, len(instance["nodes"]))


class StorageTest(MasterTest):
    def scan(self, master):
        self.succeed("hscan", "--storage", master=master)
        return master

    def write_configuration(self, master):
        path = self.work / "var/lib/ganeti/config.data"
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(json.dumps(master.configuration()))

    def hail(self, master, request, *words):
        (self.work / "request.json").write_text(json.dumps(master.request(request)))
        return self.run_tool("hail", "request.json", "--no-capacity-checks", *words)

    def answer(self, master, request, *words):
        done = self.hail(master, request, "--storage-from=LOCAL.data", *words)
        self.assertEqual(done.returncode, 0, done.stderr)
        return json.loads(done.stdout)

    def free_space(self, master):
        """What hail takes to be free, minus what is free, by (node, volume group); and whether it says that the file is stale."""
        info = self.answer(master, allocation("plain", 1, vg="xenvg"), "--save=seen")["info"]
        rows = [line.split("|") for line in (self.work / "seen.pre-ialloc").read_text().split("\n\n")[1].splitlines()]
        units = [(row[0], unit.split(",")) for row in rows for unit in row[15].split(";")]
        return {(node, unit[3]): int(unit[0]) - master.free(node, unit[3]) for node, unit in units if unit[2] == "lvm-vg"}, "stale" in info


class FreeSpace(StorageTest):
    def after_changes(self, groups, seed, with_configuration):
        master, rng = FakeMaster(groups), random.Random(seed)
        for i in range(6):
            change_at_random(master, rng, f"old{i}")
        self.scan(master)
        for i in range(10):
            change_at_random(master, rng, f"new{i}")
        if with_configuration:
            self.write_configuration(master)
        return self.free_space(master)

    def test_exact_with_two_volume_groups(self):
        for seed in range(8):
            errors, _ = self.after_changes(TWO_GROUPS, seed, False)
            self.assertEqual(set(errors.values()), {0}, (seed, errors))

    def test_exact_with_the_masters_configuration(self):
        for seed in range(8):
            errors, is_stale = self.after_changes(THREE_GROUPS, seed, True)
            self.assertEqual((set(errors.values()), is_stale), ({0}, False), (seed, errors))

    def test_otherwise_never_too_high_and_reported_as_stale(self):
        inexact = 0
        for seed in range(8):
            errors, is_stale = self.after_changes(THREE_GROUPS, seed, False)
            self.assertLessEqual(max(errors.values()), 0, (seed, errors))
            self.assertTrue(is_stale or not any(errors.values()), (seed, errors))
            inexact += any(errors.values())
        self.assertGreater(inexact, 0)

    def test_volume_groups_of_equal_size(self):
        master = self.scan(FakeMaster({name: {"ssd": 51200, "xenvg": 51200} for name in ("n1", "n2")}))
        master.add("a", "plain", ["n1"], [(10240, "ssd")])
        self.assertEqual(self.free_space(master), ({("n1", "ssd"): 0, ("n1", "xenvg"): -10240, ("n2", "ssd"): 0, ("n2", "xenvg"): 0}, True))

    def test_instance_recreated_on_another_volume_group(self):
        master = FakeMaster(TWO_GROUPS)
        master.add("a", "plain", ["n1"], [(10240, "xenvg")])
        self.scan(master).add("a", "plain", ["n1"], [(10240, "ssd")])
        self.assertTrue(self.free_space(master)[1])
        self.write_configuration(master)
        errors, is_stale = self.free_space(master)
        self.assertEqual((set(errors.values()), is_stale), ({0}, False))

    def test_configuration_of_another_cluster_is_ignored(self):
        master, other = FakeMaster(TWO_GROUPS), FakeMaster(THREE_GROUPS)
        master.add("a", "plain", ["n1"], [(10240, "ssd")])
        other.add("a", "plain", ["n1"], [(10240, "xenvg")])
        self.write_configuration(other)
        self.assertEqual(set(self.free_space(self.scan(master))[0].values()), {0})


class Allocation(StorageTest):
    def test_ten_fit_and_the_eleventh_is_rejected(self):
        master = self.scan(FakeMaster(TWO_GROUPS))
        for i in range(10):
            answer = self.answer(master, allocation("plain", 10240, vg="ssd"))
            self.assertNotIn("stale", answer["info"])
            self.assertGreaterEqual(master.free(answer["result"][0], "ssd"), 10240)
            master.add(f"vm{i}", "plain", answer["result"], [(10240, "ssd")])
        answer = self.answer(master, allocation("plain", 10240, vg="ssd"))
        self.assertFalse(answer["success"])
        self.assertRegex(answer["info"], r"new needs 10240 MiB in lvm-vg/ssd. Available: 0 MiB on n\d")

    def test_n_plus_one_counts_per_volume_group(self):
        master = self.scan(FakeMaster(TWO_GROUPS))
        master.add("a", "plain", ["n1"], [(40960, "ssd")])
        (self.work / "request.json").write_text(json.dumps(master.request(allocation("plain", 20480, vg="ssd"))))
        response = self.succeed("hail", "request.json", "--storage-from=LOCAL.data").stdout
        self.assertIn("new (1024 MiB of memory, 20480 MiB of disk) could not be recreated", response)

    def test_new_node_offers_its_default_volume_group(self):
        master = self.scan(FakeMaster(TWO_GROUPS))
        master.add_node("n4", {"xenvg": 1000000, "ssd": 900000})
        answer = self.answer(master, allocation("plain", 900000, vg="xenvg"))
        self.assertEqual(answer["result"], ["n4"])
        self.assertIn("LOCAL.data is stale: it has no storage units for n4", answer["info"])
        self.assertFalse(self.answer(master, allocation("plain", 900000, vg="ssd"))["success"])

    def test_new_drbd_instance_is_evacuated_to_its_volume_group(self):
        master = self.scan(FakeMaster({**TWO_GROUPS, "n4": {"xenvg": 20480, "ssd": 20480}}))
        master.add("db", "drbd", ["n1", "n2"], [(10240, "ssd")])
        self.assertEqual(self.answer(master, evacuation("db", "secondary-only"))["result"][0], [["db", "default", ["n1", "n4"]]])

    def test_rbd_and_ext_keep_working(self):
        master = FakeMaster(TWO_GROUPS)
        master.add("pool", "rbd", ["n1"], [(10240, "rbd")])
        master.add("san", "ext", ["n1"], [(10240, "netapp")])
        self.scan(master)
        for name in ("pool", "san"):
            self.assertEqual(len(self.answer(master, evacuation(name, "primary-only"))["result"][0]), 1)
        self.assertTrue(self.answer(master, allocation("rbd", 10240))["success"])
        self.assertTrue(self.answer(master, allocation("ext", 10240, provider="netapp"))["success"])

    def test_unusable_files(self):
        master = FakeMaster(TWO_GROUPS)
        self.succeed("hscan", "-d", ".", master=master)
        (self.work / "LOCAL.data").rename(self.work / "plain.data")
        self.scan(FakeMaster({"other": {"xenvg": 1024}}))
        for name, cause in (("missing.data", "missing.data"), ("plain.data", "create it with `hscan --storage`"),
                            ("LOCAL.data", "none of this cluster's nodes")):
            done = self.hail(master, allocation("plain", 1, vg="ssd"), f"--storage-from={name}")
            self.assertEqual((done.returncode, done.stdout), (1, ""))
            self.assertIn(cause, done.stderr)


class Snapshots(StorageTest):
    @staticmethod
    def uneven(hypervisor):
        master = FakeMaster(TWO_GROUPS, hypervisor)
        for i in range(4):
            master.add(f"db{i}", "drbd", ["n1", "n2"], [(4096, "ssd" if i % 2 else "xenvg")], memory=12288)
        return master

    def test_text_data_is_matched_by_name(self):
        master = self.scan(self.uneven("xen-pvm"))
        answer = json.loads(self.hail(master, evacuation("db0", "primary-only"), "-t", "LOCAL.data").stdout)
        self.assertEqual([job[0]["instance_name"] for job in answer["result"][2]], ["db0"])
        master.add("later", "drbd", ["n1", "n2"], [(4096, "ssd")])
        done = self.hail(master, evacuation("later", "primary-only"), "-t", "LOCAL.data")
        self.assertEqual((done.returncode, done.stdout), (1, ""))
        self.assertIn('names instance "later"', done.stderr)

    def test_kvm_snapshot_gives_the_live_plan(self):
        master = self.uneven("kvm")
        self.succeed("hscan", master=master)
        live = self.succeed("hbal", master=master).stdout
        self.assertIn("Cluster score improved", live)
        self.assertEqual(self.succeed("hbal", "-t", "LOCAL.data").stdout, live)

    def test_old_file_gives_the_results_of_a_fresh_snapshot(self):
        master = self.scan(self.uneven("xen-pvm"))
        (self.work / "LOCAL.data").rename(self.work / "old.data")
        master.add("later", "plain", ["n2"], [(20480, "ssd")])
        self.scan(master)
        for tool, words in (("hbal", []), ("hcheck", []), ("hspace", ["--default-storage=lvm-vg=ssd", "--disk-template=plain"])):
            fresh = self.run_tool(tool, "-t", "LOCAL.data", *words)
            done = self.run_tool(tool, "--storage-from", "old.data", *words, master=master)
            self.assertTrue(fresh.stdout, fresh.stderr)
            self.assertEqual((done.returncode, done.stdout), (fresh.returncode, fresh.stdout))

    def test_new_disks_default_to_the_default_volume_group(self):
        master = self.scan(self.uneven("xen-pvm"))
        for tool, words in (("hspace", ["--standard-alloc=100g,1g,1"]), ("hbal", ["--make-room=memory=1g,disk=100g"])):
            named = self.succeed(tool, "--storage-from=LOCAL.data", "--default-storage=drbd8=xenvg", *words, master=master)
            self.assertEqual(self.succeed(tool, "--storage-from=LOCAL.data", *words, master=master).stdout, named.stdout)

    def test_node_that_was_drained_during_the_scan(self):
        master = FakeMaster(TWO_GROUPS)
        master.nodes["n2"]["drained"] = True
        self.scan(master).nodes["n2"]["drained"] = False
        errors, is_stale = self.free_space(master)
        self.assertEqual((errors["n2", "ssd"], is_stale), (0, False))

    def test_hplan_applies_the_recorded_file(self):
        master = self.scan(self.uneven("xen-pvm"))
        self.succeed("hbal", "--storage-from=LOCAL.data", "--save-plan=plan.json", master=master)
        self.assertIn("drbd8/ssd", self.succeed("hplan", "check", "plan.json", master=master).stdout)

    def test_crashed_node(self):
        master = self.uneven("xen-pvm")
        master.nodes["n2"]["responds"] = False
        done = self.run_tool("hbal", master=master)
        self.assertEqual(done.returncode, 1)
        self.assertIn("gnt-node modify -O yes n2", done.stderr)


if __name__ == "__main__":
    main()
