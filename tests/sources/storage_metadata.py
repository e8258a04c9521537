#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""DRBD metadata, the default storage file and warnings about storage data. Usage: storage_metadata.py --bin DIR [TEST...]

LvmMaster follows ComputeDiskSizePerVG and GenerateDiskTemplate in Ganeti's lib/cmdlib/instance_storage.py."""
import collections
import json
import os
import pathlib
import random
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from fake_master import METADATA, POLICY, FakeMaster, JobFailure
from master_test import MasterTest, main
from storage_from import allocation

SEEDS = range(20 if os.environ.get("BALLAST_LONG") else 1)
ROOMY = {f"n{i}": {"xenvg": 40960, "ssd": 20480} for i in (1, 2, 3)}


class LvmMaster(FakeMaster):
    """Adds node groups, drbd:metavg, extents of 4 MiB and volumes that belong to no instance."""

    def __init__(self, volume_groups, metavg="xenvg", second_group=(), second_metavg=None):
        super().__init__(volume_groups)
        self.metavg, self.second_group, self.orphans = metavg, second_group, collections.Counter()
        self.groups = {"uuid-a": {}}
        if second_group:
            self.groups["uuid-b"] = {"drbd": {"metavg": second_metavg} if second_metavg else {"resync-rate": 1}}

    def group_of(self, node):
        return "uuid-b" if node in self.second_group else "uuid-a"

    def create(self, name, template, nodes, disks):
        """Returns whether Ganeti and LVM accept the disks, which are dictionaries as in a request."""
        required = collections.Counter()
        for disk in disks:
            required[disk["vg"]] += disk["size"] + (METADATA if template == "drbd" else 0)
        is_admitted = all(self.free(node, group) >= size for node in nodes for group, size in required.items())
        default = self.groups[self.group_of(nodes[0])].get("drbd", {}).get("metavg", self.metavg)
        self.add(name, template, nodes, [(disk["size"], disk["vg"]) for disk in disks], memory=256)
        self.instances[name]["metadata"] = [disk.get("metavg", default) for disk in disks] if template == "drbd" else []
        return is_admitted and all(self.free(node, group) >= 0 for node in nodes for group in [*required, *self.instances[name]["metadata"]])

    def free(self, node, group):
        here = [one for one in self.instances.values() if node in one["nodes"]]
        used = sum(-(-size // 4) * 4 for one in here for size, place in one["disks"] if place == group)
        used += sum(METADATA * one["metadata"].count(group) for one in here)
        return self.nodes[node]["groups"].get(group, 0) - used - self.orphans[node, group]

    def node_row(self, name):
        return {**super().node_row(name), "group.uuid": self.group_of(name), "group": self.group_of(name)}

    def disk_objects(self, name):
        disks = super().disk_objects(name)
        for disk, group in zip(disks, self.instances[name]["metadata"], strict=False):
            disk["children"][1]["logical_id"][0] = group
        return disks

    def group_rows(self):
        return [{"uuid": uuid, "name": uuid[-1], "alloc_policy": "preferred", "ipolicy": POLICY, "tags": [], "networks": [], "diskparams": own}
                for uuid, own in self.groups.items()]

    def configuration(self):
        whole = super().configuration()
        whole["cluster"]["diskparams"] = {"drbd": {"metavg": self.metavg}}
        return {**whole, "nodegroups": {row["uuid"]: row for row in self.group_rows()}}

    def request(self, request):
        return {**super().request(request), "nodegroups": {row["uuid"]: row for row in self.group_rows()}}

    def call_Query(self, what, fields, condition):
        if what != "group":
            return super().call_Query(what, fields, condition)
        return {"fields": [], "data": [[[0, row[field]] for field in fields] for row in self.group_rows()]}

    def call_QueryClusterInfo(self):
        return {**super().call_QueryClusterInfo(), "diskparams": {"drbd": {"metavg": self.metavg}}}


def disk(size, vg, **more):
    return {"size": size, "mode": "rw", "vg": vg, **more}


def new_instance(name, template, disks):
    total = sum(one["size"] + (METADATA if template == "drbd" else 0) for one in disks)
    return {**allocation(template, 0), "name": name, "memory": 256, "disks": disks, "disk_space_total": total}


class LvmTest(MasterTest):
    def scan(self, master):
        self.file = self.work / "var/lib/ballast/LOCAL.data"
        self.file.parent.mkdir(parents=True, exist_ok=True)
        self.succeed("hscan", "--storage", "-d", self.file.parent, master=master)
        return master

    def configure(self, master):
        path = self.work / "var/lib/ganeti/config.data"
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(json.dumps(master.configuration()))

    def hail(self, master, request, *words):
        (self.work / "request.json").write_text(json.dumps(master.request(request)))
        return json.loads(self.succeed("hail", "request.json", "--no-capacity-checks", *words).stdout)

    def free_in(self, name):
        rows = [line.split("|") for line in (self.work / name).read_text().split("\n\n")[1].splitlines()]
        return {(row[0], unit.split(",")[3]): int(unit.split(",")[0]) for row in rows for unit in row[15].split(";") if "lvm-vg" in unit}

    @staticmethod
    def really_free(master):
        return {(node, group): master.free(node, group) for node in master.nodes for group in master.nodes[node]["groups"]}

    def plan(self, tool, *words, **options):
        return json.loads(self.run_tool(tool, "--json", *words, **options).stdout)

    @staticmethod
    def mirrored(size=4096):
        master = LvmMaster(ROOMY)
        master.create("db", "drbd", ["n1", "n2"], [disk(size, "ssd")])
        return master


class NewDisks(LvmTest):
    def fill(self, seed):
        """Adds single instances and batches to small volume groups until most requests fail."""
        rng, groups = random.Random(seed), ["xenvg", "ssd", "nvme"]
        sizes = {f"n{i}": {group: 4 * rng.randint(60, 500) for group in groups if group == "xenvg" or rng.random() < 0.85} for i in range(6)}
        master = self.scan(LvmMaster(sizes, rng.choice(groups), ["n3", "n4", "n5"], rng.choice([None, *groups])))
        placed = 0
        for step in range(20):
            batch = [new_instance(f"i{step}-{i}", rng.choice(["drbd", "drbd", "plain"]),
                                  [disk(rng.randint(1, 300), rng.choice(groups), **rng.choice([{}, {}, {"metavg": rng.choice(groups)}]))
                                   for _ in range(rng.randint(1, 2))]) for i in range(rng.choice([1, 1, 3]))]
            self.configure(master)
            answer = self.hail(master, batch[0] if len(batch) == 1 else {"type": "multi-allocate", "instances": batch}, "--save=seen")
            self.assertNotIn("Warning", answer["info"])
            if len(batch) > 1 and not answer["success"]:
                continue  # Like htools, hail rejects a whole batch if one instance fits in no node group.
            chosen = dict(answer["result"][0]) if len(batch) > 1 else {batch[0]["name"]: answer["result"]}
            for one in batch:
                if chosen.get(one["name"]):
                    self.assertTrue(master.create(one["name"], one["disk_template"], chosen[one["name"]], one["disks"]), (seed, one))
                    placed += 1
                else:
                    self.assertEqual(self.places_for(master, one), [], (seed, one))
            self.assertEqual(self.free_in("seen.post-ialloc"), self.really_free(master), (seed, step))
        return placed

    @staticmethod
    def places_for(master, one):
        pairs = [[a, b] for a in master.nodes for b in master.nodes if a != b and master.group_of(a) == master.group_of(b)]
        places = [nodes for nodes in (pairs if one["required_nodes"] == 2 else [[node] for node in master.nodes])
                  if master.create("trial", one["disk_template"], nodes, one["disks"])]
        del master.instances["trial"]
        return places

    def test_hail_accepts_exactly_what_ganeti_accepts(self):
        for seed in SEEDS:
            self.assertGreater(self.fill(seed), 3)

    def test_admission_check_in_the_group_of_the_data(self):
        master = self.scan(LvmMaster({name: {"xenvg": 4096, "ssd": 768} for name in ("n1", "n2")}))
        self.assertTrue(self.hail(master, new_instance("a", "drbd", [disk(640, "ssd")]))["success"])
        self.assertIn("a needs 772 MiB in drbd8/ssd", self.hail(master, new_instance("a", "drbd", [disk(644, "ssd")]))["info"])

    def test_snapshot_records_metavg_of_each_node_group(self):
        sizes = {"n1": {"xenvg": 9000, "ssd": 64}, "n2": {"xenvg": 9000, "ssd": 64}, "n3": {"xenvg": 2000, "ssd": 64}, "n4": {"xenvg": 2000}}
        master = self.scan(LvmMaster(sizes, "ssd", ["n3", "n4"], "xenvg"))
        for words in ([], ["-t", self.file]):
            self.assertEqual(sorted(self.hail(master, new_instance("a", "drbd", [disk(1024, "xenvg")]), *words)["result"]), ["n3", "n4"])

    def test_new_secondary_of_a_plain_instance(self):
        master = LvmMaster({"n1": ROOMY["n1"], "n2": {"xenvg": 64, "ssd": 900000}, "n3": {"xenvg": 128, "ssd": 1024}})
        master.create("a", "plain", ["n1"], [disk(1024, "ssd")])
        self.scan(master)
        self.assertEqual(self.hail(master, {"type": "allocate-secondary", "name": "a"})["result"], "n3")

    def test_hspace_counts_metadata(self):
        master = self.scan(LvmMaster({name: {"xenvg": 3 * METADATA, "ssd": 900000} for name in ("n1", "n2")}))
        keys = self.succeed("hspace", "--machine-readable", "--no-capacity-checks", "--default-storage=drbd8=ssd", master=master).stdout
        self.assertIn("HTS_ALLOC_INSTANCES=3\n", keys)


class Tiers(LvmTest):
    def steps(self, master, target):
        self.scan(master)
        live, saved = (self.plan("hcheck", f"--what-if=tier=db:{target}", *words, **options)
                       for words, options in (([], {"master": master}), (["-t", self.file], {})))
        self.assertEqual(live["steps"], saved["steps"])
        return live

    def test_conversion_needs_metadata_on_the_primary_and_passes_admission_on_the_secondary(self):
        for xenvg, ssd, is_possible in ((128, 1152, True), (124, 1152, False), (128, 1148, False)):
            master = LvmMaster({"n1": {"xenvg": xenvg, "ssd": 1024}, "n2": {"xenvg": 4096, "ssd": ssd}})
            master.create("db", "plain", ["n1"], [disk(1024, "ssd")])
            plan = self.steps(master, "drbd8/ssd")
            self.assertEqual(len(plan["steps"]), is_possible, (xenvg, ssd))
            if is_possible:
                self.assertEqual({unit: one["used"] for unit, one in plan["after"]["n2"]["storage_bytes"].items() if "drbd8" in unit},
                                 {"drbd8/ssd": 1024 << 20, "drbd8/xenvg": METADATA << 20})

    def test_copied_disk_gets_its_metadata_in_metavg(self):
        master = LvmMaster({name: {**ROOMY["n1"], "nvme": 128} for name in ("n1", "n2")})
        master.create("db", "drbd", ["n1", "n2"], [disk(128, "ssd")])
        plan = self.steps(master, "drbd8/nvme")
        self.assertIn("vg=nvme,metavg=xenvg", json.dumps(plan["steps"][0]["commands"]))
        self.assertEqual(plan["after"]["n1"]["storage_bytes"]["drbd8/xenvg"]["used"], METADATA << 20)


class Snapshots(LvmTest):
    MARKED = "128,drbd8,xenvg;128,drbd8,xenvg,metadata;128,drbd8,ssd;128,drbd8,xenvg,metadata"

    def with_disks(self, column):
        master = LvmMaster(ROOMY)
        master.create("db", "drbd", ["n1", "n2"], [disk(128, "xenvg"), disk(128, "ssd")])
        self.scan(master)
        self.assertIn("|" + self.MARKED + "|migration=live\n", self.file.read_text())
        (self.work / "edited.data").write_text(self.file.read_text().replace(self.MARKED, column).replace(",metavg=xenvg", ""))
        return self.run_tool("hbal", "-t", "edited.data", "-S", "saved")

    def test_unmarked_metadata_of_earlier_releases(self):
        self.assertEqual(self.with_disks("256,drbd8,xenvg;128,drbd8,ssd;128,drbd8,xenvg").stderr.count("Warning"), 0)
        saved = (self.work / "saved.original").read_text()
        self.assertIn("|256,drbd8,xenvg;128,drbd8,ssd;128,drbd8,xenvg,metadata|migration=live\n", saved)
        self.assertIn("drbd8,ssd,metavg=xenvg", saved)

    def test_misplaced_mark(self):
        for column in ("128,drbd8,ssd,metadata", "1,drbd8,ssd;64,drbd8,ssd,metadata", "1,lvm-vg,ssd;128,drbd8,ssd,metadata",
                       self.MARKED + ";128,drbd8,ssd,metadata"):
            done = self.with_disks(column)
            self.assertEqual(done.returncode, 1)
            self.assertRegex(done.stderr, r"edited.data:\d+:\d+: disks entry .*metadata must be")

    def test_disk_use_after_a_drain(self):
        master = self.scan(self.mirrored())
        plan = self.plan("hbal", "-O", "n2", "-E", "-S", "saved", master=master)
        self.assertEqual([plan[when]["n2"]["disk_bytes"]["used"] >> 20 for when in ("before", "after")], [4096 + METADATA, 0])
        self.assertIn("|40960|40960|", next(line for line in (self.work / "saved.balanced").read_text().splitlines() if line.startswith("n2")))
        plan = self.plan("hbal", "-O", "n2", "-E", "--ignore-storage", master=master)
        self.assertEqual(plan["after"]["n2"]["disk_bytes"]["used"], 0)
        self.succeed("hbal", "-O", "n2", "-E", "--ignore-storage", "--report=page.html", master=master)


class Warnings(LvmTest):
    def codes(self, master, *words):
        """The codes of the plan's warnings, which --quiet-if-nothing must print, too."""
        warnings = self.plan("hbal", "--max-length=0", *words, master=master)["warnings"]
        for tool, more in (("hbal", ["--max-length=0"]), ("hcheck", [])):
            said = self.succeed(tool, "--quiet-if-nothing", *more, *words, master=master).stderr
            self.assertEqual(said, "".join(f"{tool}: warning: {one['text']}\n" for one in warnings))
        return [one["code"] for one in warnings]

    def test_volumes_left_on_a_node_are_not_credited(self):
        for has_configuration in (False, True):
            master = self.scan(self.mirrored())
            master.instances["db"]["nodes"][1] = "n3"
            if has_configuration:
                self.configure(master)
            self.assertEqual(self.codes(master, "--storage-from", self.file), [])
            master.orphans.update({("n2", "ssd"): 4096, ("n2", "xenvg"): METADATA})
            self.assertEqual(self.codes(master, "--storage-from", self.file), ["STORAGE_FILE_STALE"])
            self.assertEqual(self.codes(master), [])
            self.assertIn("stale", self.hail(master, allocation("plain", 1, vg="ssd"), "--save=seen")["info"])
            self.assertEqual(self.free_in("seen.pre-ialloc"), self.really_free(master))

    def test_doctor_finds_leftover_metadata(self):
        master = self.mirrored(4097)
        master.orphans["n3", "xenvg"] = METADATA
        self.scan(master)
        findings = self.plan("hcheck", "--doctor", "-t", self.file)["findings"]
        self.assertEqual([one["subject"]["node"] for one in findings if one["code"] == "unit-space-unaccounted"], ["n3"])

    def test_doctor_reports_mirrors_and_a_stale_file(self):
        def found():
            findings = self.plan("hcheck", "--doctor", master=master)["findings"]
            return [(one["code"], one["severity"]) for one in findings if one["code"].startswith(("mirror", "storage-file"))]

        def fail(_):
            raise JobFailure("no answer from n2")

        master = self.scan(self.mirrored())
        for state, expected in (("in sync", []), ("syncing", [("mirror-syncing", "note")]), ("degraded", [("mirror-degraded", "error")])):
            master.instances["db"]["mirror"] = state
            self.assertEqual(found(), expected)
        master.op_instance_query_data = fail
        master.orphans["n3", "xenvg"] = METADATA
        self.assertEqual(sorted(found()), [("mirror-state-unknown", "warning"), ("storage-file-stale", "warning")])

    def test_disks_in_another_group_without_a_file(self):
        def fail(_):
            raise JobFailure("no answer")

        master = self.mirrored()
        self.assertEqual(self.codes(master), [])
        master.op_node_query_storage = fail
        self.assertEqual(self.codes(master), ["NO_STORAGE_FILE"])
        self.configure(master)
        self.assertEqual(self.codes(master), ["NO_STORAGE_FILE"])
        self.assertIn("There are disks in ssd", self.hail(master, allocation("plain", 1, vg="ssd"))["info"])
        self.assertEqual(self.codes(master, "--ignore-storage"), [])
        master.create("db", "drbd", ["n1", "n2"], [disk(4096, "xenvg")])
        self.configure(master)
        self.assertEqual(self.codes(master), [])

    def test_contradictions_in_a_snapshot(self):
        self.scan(self.mirrored())
        self.file.write_text(self.file.read_text().replace("|4224|", "|5000|"))
        self.assertEqual(self.codes(None, "-t", self.file), ["STORAGE_DATA"])

    def test_default_file_can_be_switched_off(self):
        master, request = self.scan(self.mirrored()), allocation("plain", 30000, vg="ssd")
        self.assertFalse(self.hail(master, request)["success"])
        self.assertTrue(self.hail(master, request, "--ignore-storage")["success"])

    def test_unusable_default_file(self):
        master, request = self.scan(self.mirrored()), allocation("plain", 30000, vg="ssd")
        for text, cause in ((self.file.read_text().replace("uuid-a", "uuid-z"), "another cluster"), ("broken", "LOCAL.data")):
            self.file.write_text(text)
            (self.work / "var/lib/ganeti/config.data").unlink(missing_ok=True)
            self.assertEqual(self.hail(master, request), self.hail(master, request, "--ignore-storage"))
            self.configure(master)
            self.assertRegex(self.hail(master, request)["info"], f"Warning: .*{cause}.*The file is ignored")

    def test_configured_file_is_no_warning_with_a_snapshot(self):
        self.scan(self.mirrored())
        (self.work / "ballast.toml").write_text(f'[hcheck]\nstorage-from = "{self.file}"\n')
        self.environment["BALLAST_CONFIG"] = str(self.work / "ballast.toml")
        self.assertEqual(self.succeed("hcheck", "-t", self.file).stderr, "")


if __name__ == "__main__":
    main()
