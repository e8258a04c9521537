#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""What Ganeti's move code reads, from the source to the verdict and the recheck of -X. Usage: move_inputs.py --bin DIR [TEST...]"""
import json
import pathlib
import re
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from fake_master import FakeMaster, JobFailure
from master_test import MasterTest, main

RESTARTS = {"be/always_failover": True}


def empty(nodes=3, hypervisor="xen-pvm", disk_mib=400000):
    return FakeMaster({f"n{i}": {"xenvg": disk_mib} for i in range(1, nodes + 1)}, hypervisor)


def draining(hypervisor="xen-pvm", **fields):
    """render and wiki must leave n1. `fields` apply to render."""
    master = empty(hypervisor=hypervisor)
    master.add("render", "drbd", ["n1", "n2"], [(1024, "xenvg")])
    master.add("wiki", "drbd", ["n1", "n2"], [(1024, "xenvg")])
    master.instances["render"]["fields"].update(fields)
    master.nodes["n1"]["drained"] = True
    return master


def piled():
    """Six of the instances leave n1 one after the other, for both other nodes."""
    master = empty()
    for i in range(9):
        master.add(f"web{i}", "rbd", ["n1"], [(1024, "pool")], memory=4096)
    return master


def overcommitted(version):
    """n2 reports enough free memory to take over db, but only because cache has not touched its own."""
    master = empty(nodes=2)
    master.add("db", "drbd", ["n1", "n2"], [(1024, "xenvg")], memory=32000)
    master.add("cache", "plain", ["n2"], [(1024, "xenvg")], memory=32000)
    master.nodes["n2"]["fields"]["mfree"] = 60000
    master.version = version
    return master


def save_rapi(master, directory):
    """The remote API nests the parameters, and does not name an instance's hypervisor."""
    def nested(row, prefix, key):
        return {**row, key: {name.removeprefix(prefix): value for name, value in row.items() if name.startswith(prefix)}}
    instances = [nested(master.instance_row(name), "be/", "beparams") for name in master.instances]
    info = master.call_QueryClusterInfo()
    bodies = {"info": info, "nodes": [nested(master.node_row(name), "ndp/", "ndparams") for name in master.nodes],
              "instances": [{**{key: value for key, value in row.items() if key != "hypervisor"}, "oper_ram": None} for row in instances],
              "groups": [{"uuid": uuid, "alloc_policy": "preferred", "ipolicy": info["ipolicy"], "tags": [], **group}
                         for uuid, group in master.groups.items()]}
    for name, body in bodies.items():
        (directory / f"{name}.json").write_text(json.dumps(body))


class InputTest(MasterTest):
    def sources(self, master):
        """The words and the master for each source that has the parameters."""
        save_rapi(master, self.work)
        self.succeed("hscan", "--storage", master=master)
        return [([], master), (["--ignore-storage"], master), (["-m", "file://."], None), (["-t", "LOCAL.data"], None),
                (["-t", "LOCAL.data", "--ignore-storage"], None)]

    def summary(self, *words, master=None):
        return " ".join(self.succeed("hbal", "--summary", *words, master=master).stdout.split())


class Downtime(InputTest):
    def test_every_source_reports_it(self):
        for master, code, names in ((draining(), None, []), (draining(**RESTARTS), "RESTARTED", ["render"]),
                                    (draining("xen-hvm"), "PAUSED", ["render", "wiki"]),
                                    (draining(status="ERROR_up"), "MARKED_DOWN", ["render"]),
                                    (draining(status="ADMIN_down", **RESTARTS), None, [])):
            for words, live in self.sources(master):
                with self.subTest(code=code, words=words, live=bool(live)):
                    plan = json.loads(self.succeed("hbal", "-E", "--json", *words, master=live).stdout)
                    risks = {(step["subject"]["name"], risk["code"]) for step in plan["steps"] for risk in step.get("risks", [])}
                    self.assertEqual(risks, {(name, code) for name in names})
                    results = [check["result"] for check in plan["checks"] if check["code"] == "downtime"]
                    self.assertEqual(results, ["failed" if code else "passed"])
                    summary = self.summary("-E", *words, master=live)
                    self.assertIn("Downtime: " if code else "no instance is shut down", summary)
                    self.assertNotIn("unless it has", summary)

    def test_hypervisor_of_the_instance_counts(self):
        master = draining("kvm")
        master.instances["render"]["fields"]["hypervisor"] = "xen-hvm"
        self.assertRegex(self.summary("-E", master=master), r"Downtime: instance render(?!,| and)")

    def test_new_secondary_restarts_nothing(self):
        master = draining(**RESTARTS)
        master.instances["render"]["nodes"].reverse()
        self.assertIn("no instance is shut down", self.summary("-E", "--restricted-migration", master=master))

    def test_plain_snapshot_claims_less(self):
        self.succeed("hscan", master=draining(**RESTARTS))
        self.assertNotIn("=", (self.work / "LOCAL.data").read_text())
        summary = self.summary("-E", "-t", "LOCAL.data")
        self.assertNotIn("no instance is shut down", summary)
        self.assertIn("if all instances can migrate live", summary)

    def test_other_tools_and_derived_plans(self):
        master = draining(**RESTARTS)
        master.nodes["n1"]["drained"] = False
        self.assertIn("Downtime: instance render", self.succeed("hroller", "--summary", master=master).stdout)
        master = draining(**RESTARTS)
        self.succeed("hbal", "-E", "--save-plan=plan.json", master=master)
        self.assertIn("Downtime: instance render", self.succeed("hplan", "resume", "plan.json", "--summary", master=master).stdout)

    def test_exec_warns(self):
        master = draining(**RESTARTS)
        self.assertIn("render has always_failover, so Ganeti restarts it", self.succeed("hbal", "-E", "-X", master=master).stderr)

    def test_saved_plan_is_invalid_after_a_change(self):
        for change, text in ((lambda master: master.instances["render"]["fields"].update(RESTARTS), "would restart render"),
                             (lambda master: master.nodes["n3"]["fields"].update({"group.uuid": "uuid-b"}), "node group lab")):
            with self.subTest(text):
                master = draining()
                master.groups["uuid-b"] = {"name": "lab"}
                self.succeed("hbal", "-E", "--save-plan=plan.json", master=master)
                self.succeed("hplan", "check", "plan.json", master=master)
                change(master)
                done = self.run_tool("hplan", "check", "plan.json", master=master)
                self.assertEqual(done.returncode, 3)
                self.assertIn(text, " ".join(done.stdout.split()))


class Parameters(InputTest):
    def saved(self, *words, master=None):
        self.succeed("hbal", "-S", "out", "--repair", *words, master=master)
        return re.findall(r"\|((?:resync-rate|migration_bandwidth|software_version)=[^|\n]*)", (self.work / "out.original").read_text())

    def test_rates_are_inherited_by_key(self):
        wide, fixed = {"net-custom": "--max-buffers 36k"}, {"disk-custom": "--c-plan-ahead 0"}
        for hypervisor, own, bandwidth, resync in (("kvm", {}, 250, 40960), ("xen-pvm", {"metavg": "ssd"}, 0, 40960),
                                                   ("kvm", {"resync-rate": 2048, **fixed}, 250, 2048),
                                                   ("kvm", {"resync-rate": 614400, "net-custom": "--max-buffers=8000", **fixed}, 250, 160000),
                                                   ("kvm", {"resync-rate": 2048, "dynamic-resync": True, **wide}, 250, 90000),
                                                   ("kvm", {"disk-custom": "--c-fill-target 1M  --c-max-rate=200M", **wide}, 250, 204800),
                                                   ("kvm", {"disk-custom": "--c-max-rate 4096 --c-plan-ahead 0", **wide}, 250, 61440),
                                                   ("kvm", {"disk-custom": "--c-max-rate", **wide}, 250, 102400)):
            master = draining(hypervisor)
            master.hvparams["kvm"]["migration_bandwidth"] = 250
            master.drbd["c-max-rate"] = 90000
            master.groups["uuid-a"]["diskparams"] = {"drbd": own}
            for words, live in self.sources(master):
                with self.subTest(own=own, words=words):
                    self.assertEqual(self.saved(*words, master=live),
                                     [f"migration_bandwidth={bandwidth}", "software_version=3.0.2", f"resync-rate={resync}"])

    def test_greedy_plan_saves_them_only_if_a_move_interrupts_an_instance(self):
        for words in ([], ["--json"]):
            for fields, expected in (({}, 0), (RESTARTS, 1)):
                self.run_tool("hbal", "-S", "out", *words, master=draining(**fields))
                text = (self.work / "out.original").read_text()
                self.assertEqual((text.count("migration=failover"), text.count("software_version=")), (expected, expected))

    def test_odd_values_of_a_master_are_unknown(self):
        master = draining("kvm", **{"be/always_failover": "yes"})
        master.hvparams, master.drbd, master.version = [], {"resync-rate": -1}, None
        self.assertEqual(self.saved(master=master), [])
        self.assertIn("if all instances can migrate live", self.summary("-E", master=master))

    def test_bad_value_in_a_file(self):
        self.succeed("hscan", "--storage", master=draining(status="ERROR_nodeoffline", admin_state="down", **{"be/minmem": 512}))
        text = (self.work / "LOCAL.data").read_text()
        for good, bad in (("migration=live", "migration=warm"), ("resync-rate=40960", "resync-rate=0"),
                          ("minmem=512", "minmem=1g"), ("admin_state=down", "admin_state=off"),
                          ("migration_bandwidth=0", "migration_bandwidth=1g")):
            with self.subTest(bad):
                (self.work / "bad.data").write_text(text.replace(good, bad, 1))
                before = text[:text.index(good) + good.index("=") + 1].split("\n")
                done = self.run_tool("hbal", "-t", "bad.data")
                self.assertEqual(done.returncode, 1)
                self.assertIn(f"bad.data:{len(before)}:{len(before[-1]) + 1}: {bad.split('=')[0]} is", done.stderr)

    def test_lists_may_end_in_a_semicolon(self):
        self.succeed("hscan", "--storage", master=draining())
        text, count = re.subn(r"(,(?:drbd8|lvm-vg),[^|\n]*)", r"\1;", (self.work / "LOCAL.data").read_text())
        (self.work / "ended.data").write_text(text)
        self.assertEqual((count, self.summary("-t", "ended.data")), (5, self.summary("-t", "LOCAL.data")))

    def test_saved_free_memory_follows_the_moves(self):
        for words in ([], ["--minimize=time"]):
            with self.subTest(words):
                master = piled()
                self.succeed("hbal", "-X", "-S", "out", *words, master=master)
                rows = [line.split("|") for line in (self.work / "out.balanced").read_text().split("\n\n")[1].splitlines()]
                self.assertNotEqual(master.places(), piled().places())
                self.assertEqual({row[0]: int(row[3]) for row in rows}, {name: master.node_row(name)["mfree"] for name in master.nodes})


class Recovery(InputTest):
    @staticmethod
    def crashed():
        """n3 is down. db starts on n1 only after web has left it."""
        master = empty()
        for name, nodes, memory in (("db", ["n3", "n1"], 30000), ("dns", ["n3", "n2"], 1000), ("web", ["n1", "n2"], 20000)):
            master.add(name, "drbd", nodes, [(1024, "xenvg")], memory=memory)
        master.add("base", "plain", ["n1"], [(1024, "xenvg")], memory=20000)
        master.nodes["n3"]["offline"] = True
        return master

    def test_every_source_says_what_starts(self):
        master = empty(nodes=2)
        master.add("base", "rbd", ["n1"], [(1024, "pool")], memory=55000)
        for name, template, memory, fields in (("retired", "rbd", 4000, {"admin_state": "down"}), ("wiki", "rbd", 8000, {"be/minmem": 2000}),
                                               ("router", "diskless", 4000, {"be/auto_balance": False})):
            master.add(name, template, ["n2"], [(1024, "pool")] * (template == "rbd"), memory=memory)
            master.instances[name]["fields"].update(fields, status="ERROR_nodeoffline")
        master.nodes["n2"]["offline"] = True
        for words, live in self.sources(master):
            with self.subTest(words=words):
                plan = json.loads(self.succeed("hbal", "--recover", "--json", "--save-plan=plan.json", *words, master=live).stdout)
                self.assertEqual([step["subject"]["name"] for step in plan["steps"]], ["router", "wiki", "retired"])
                self.succeed("hplan", "check", "plan.json", *words, master=live)

    def test_failed_job_stops_only_its_dependents(self):
        for refused, left in ((None, []), ("dns", ["dns"]), ("web", ["db"]), ("db", ["db"])):
            for words in (["--recover"], ["--minimize=time", "--search-steps=1000"]):
                with self.subTest(refused, words=words):
                    master = self.crashed()
                    master.rejected = {refused: "a bridge is missing"} if refused else {}
                    done = self.run_tool("hbal", "-X", *words, master=master)
                    self.assertEqual([name for name, nodes in master.places().items() if "n3" in nodes], left)
                    self.assertEqual((done.returncode, re.findall(r"(\w+) is still down: ", done.stderr)), (len(left), left))
                    self.assertEqual("The final check passed" in done.stdout, not left)

    def test_instance_that_moves_but_does_not_start_gets_its_mirror(self):
        master = self.crashed()
        def migrate(opcode):
            FakeMaster.op_instance_migrate(master, opcode)
            if opcode["instance_name"] == "dns":
                master.instances["dns"]["fields"]["status"] = "ERROR_down"
                raise JobFailure("Could not start instance", "OpExecError")
        master.op_instance_migrate = migrate
        for status, reason in ((1, "Could not start instance"), (3, "gnt-instance startup")):
            done = self.run_tool("hbal", "--recover", "-X", master=master)
            self.assertEqual((done.returncode, master.places()["dns"], master.places()["db"]), (status, ["n2", "n1"], ["n1", "n2"]))
            self.assertRegex(done.stderr, f"dns is still down: .*{reason}")

    def test_migration_with_a_degraded_mirror_still_makes_room(self):
        master = self.crashed()
        def migrate(opcode):
            FakeMaster.op_instance_migrate(master, opcode)
            if opcode["instance_name"] == "web":
                master.instances["web"]["mirror"] = "degraded"
        master.op_instance_migrate = migrate
        done = self.run_tool("hbal", "--recover", "-X", master=master)
        self.assertEqual((done.returncode, master.places()["db"][0]), (1, "n1"))

    def test_failed_hook_is_named(self):
        master = self.crashed()
        def migrate(_):
            raise JobFailure([["n1", "instance-migrate-pre.d/check", "no bridge"]], "HooksAbort")
        master.op_instance_migrate = migrate
        self.assertIn("the hook instance-migrate-pre.d/check rejected it: no bridge", self.run_tool("hbal", "--recover", "-X", master=master).stderr)

    def test_instance_that_cannot_move_fails_the_run(self):
        master = self.crashed()
        master.add("scratch", "plain", ["n3"], [(1024, "xenvg")])
        self.assertEqual(self.run_tool("hbal", "--recover", "--fail-on=danger", master=master).returncode, 3)
        done = self.run_tool("hbal", "--recover", "-X", master=master)
        self.assertEqual((done.returncode, done.stderr.splitlines()[-1]), (3, "  scratch stays down on n3: its disks are only on that node"))


class Rates(InputTest):
    START = (1000, " - INFO: Waiting for instance wiki to sync disks")

    def test_finished_jobs_give_the_rate(self):
        master = draining()
        for seconds in (5, 64, 128, 1024):
            job = master.run_job([{"OP_ID": "OP_INSTANCE_REPLACE_DISKS", "instance_name": "wiki", "remote_node": "n2"}])
            master.logs[job] = [self.START, (1000 + seconds, " - INFO: Instance wiki's disks are in sync")]
        self.assertIn("disk copies at 8.0 MiB/s, as measured in 3 finished copy jobs", self.summary("-E", master=master))
        self.assertEqual(json.loads(self.succeed("hbal", "-E", "--json", master=master).stdout)["steps"][0]["ganeti"]["copy_seconds"], 128)
        self.assertNotIn("as measured", self.summary("-E", "--rate=5", master=master))

    def test_running_copy_updates_the_time(self):
        master = draining()
        for one in master.instances.values():
            one["disks"] = [(102400, "xenvg")]
        def poll():
            if len(master.jobs) in master.logs:
                return None
            master.logs[len(master.jobs)] = [self.START, (1360, " - INFO: - device disk/0:  2.00% done, 9m 3s remaining (estimated)")]
            return "running"
        master.on_poll = poll
        self.assertRegex(self.succeed("hbal", "-E", "-X", "--parallel=1", master=master).stdout, r"0 of 2 steps done, about 9 h")


class Recheck(InputTest):
    CHANGES = (("nodes", {"group.uuid": "uuid-b"}, "is now in another node group"), ("nodes", {"vm_capable": False}, "vm_capable"),
               ("nodes", {"ndp/exclusive_storage": True}, "exclusive_storage"), ("instances", RESTARTS, "always_failover"),
               ("instances", {"disk_template": "ext"}, "disk template"), ("instances", {"be/memory": 8192}, "was resized"))

    @staticmethod
    def change(master, kind, fields):
        for name, one in getattr(master, kind).items():
            if name != "n1":
                one["fields"].update(fields)

    def test_change_during_the_run(self):
        for words in ([], ["--parallel=4"]):
            for kind, fields, text in self.CHANGES:
                with self.subTest(text, words=words):
                    master = piled()
                    master.on_submit = lambda master=master, kind=kind, fields=fields: self.change(master, kind, fields)
                    done = self.run_tool("hbal", "-X", *words, master=master)
                    self.assertEqual((done.returncode, len(master.sets)), (1, 1))
                    self.assertIn(text, done.stderr)

    def test_change_during_the_search(self):
        for kind, fields, text in self.CHANGES:
            with self.subTest(text):
                master = piled()
                reads = []
                def second_read(master=master, kind=kind, fields=fields, reads=reads):
                    reads.append(None)
                    if len(reads) == 2:
                        self.change(master, kind, fields)
                master.on_read = second_read
                done = self.run_tool("hbal", "-X", master=master)
                self.assertEqual((done.returncode, master.sets), (1, []))
                self.assertIn(text, done.stderr)

    def test_instance_that_has_moved_may_change(self):
        master = piled()
        master.on_submit = lambda: master.instances[master.sets[-1][0][0]["instance_name"]]["fields"].update(RESTARTS)
        self.succeed("hbal", "-X", master=master)

    def test_checks_are_announced(self):
        master = piled()
        lines = self.succeed("hbal", "-X", "--parallel=4", master=master).stdout.splitlines()
        self.assertLess(lines.index("Checking the cluster before the first job"), lines.index("Got job IDs 1"))
        self.assertEqual(lines[-2:], ["Checking the final placement and the mirrors", "The final check passed"])
        self.assertNotIn("Checking", self.succeed("hbal", "-X", "--parallel=4", master=master).stdout)


class UntouchedMemory(InputTest):
    def fails_n1(self, *words, master=None):
        output = self.run_tool("hcheck", "--machine-readable", "--no-simulation", "--no-capacity-checks", *words, master=master).stdout
        return re.search(r"HCHECK_INIT_CLUSTER_N1_FAIL=(\d+)", output)[1] != "0"

    def test_detected_from_every_source_and_release(self):
        for version in ("3.0.2", "3.1.0~rc2", "3.1.1", ""):
            for words, live in self.sources(overcommitted(version)):
                with self.subTest(version, words=words):
                    self.assertTrue(self.fails_n1(*words, master=live))

    def test_old_setting_is_accepted_without_effect(self):
        (self.work / "old.toml").write_text('[hcheck]\ncorrected-n1 = "no"\n')
        for option in ("--corrected-n1=no", "--config=old.toml"):
            self.assertTrue(self.fails_n1(option, master=overcommitted("3.0.2")))
            self.assertIn("--corrected-n1=no is ignored", self.run_tool("hcheck", option, master=overcommitted("3.0.2")).stderr)

    def test_hail_marks_the_node(self):
        wanted = {"type": "allocate", "name": "new", "memory": 128, "vcpus": 1, "disks": [{"size": 1024}], "disk_space_total": 1024,
                  "disk_template": "plain", "required_nodes": 1, "nics": [], "tags": [], "spindle_use": 1}
        (self.work / "request.json").write_text(json.dumps(overcommitted("").request(wanted)))
        self.assertRegex(self.succeed("hail", "-p", "request.json").stderr, r"(?m)^ \* ")


class Advice(InputTest):
    def test_diskless_instance_that_stays(self):
        master = draining()
        master.add("router", "diskless", ["n1"])
        summary = self.summary("-E", "--fail-on=never", master=master)
        self.assertIn("does not move diskless instances", summary)
        self.assertIn("gnt-instance migrate -n NODE router", summary)
        self.assertNotIn("excluded", summary)

    def test_explained_disk_size_fits(self):
        master = empty(disk_mib=10240)
        def hail(size, *words):
            wanted = {"type": "allocate", "name": "new", "memory": 1024, "vcpus": 1, "disks": [{"size": size}], "nics": [], "tags": [],
                      "disk_space_total": size + 128, "disk_template": "drbd", "required_nodes": 2, "spindle_use": 1}
            (self.work / "request.json").write_text(json.dumps(master.request(wanted)))
            return self.succeed("hail", *words, "request.json")
        for has_units in (False, True):
            if has_units:
                self.succeed("hscan", "--storage", master=master)
            words = ["--storage-from=LOCAL.data"] if has_units else []
            sizes = re.findall(r"(\d+) MiB of disk\.|, disk (\d+) MiB, \d+ virtual CPUs?\.", hail(20000, "--explain", *words).stderr)
            self.assertEqual(len(sizes), 2)
            for size in map("".join, sizes):
                self.assertTrue(json.loads(hail(int(size), *words).stdout)["success"], size)

    def test_policy_counts_disks_without_metadata(self):
        for size, is_allowed in ((1048576, True), (1048580, False)):
            master = empty(disk_mib=4000000)
            master.add("db", "drbd", ["n1", "n2"], [(size, "xenvg")])
            sources = self.sources(master)
            (self.work / "plain").mkdir(exist_ok=True)
            self.succeed("hscan", "-d", "plain", master=master)
            for words, live in [*sources, (["-t", "plain/LOCAL.data"], None)]:
                with self.subTest(size=size, words=words):
                    output = self.run_tool("hcheck", "--doctor", "--json", *words, master=live).stdout
                    self.assertEqual("instance-against-policy" not in [one["code"] for one in json.loads(output)["findings"]], is_allowed)


if __name__ == "__main__":
    main()
