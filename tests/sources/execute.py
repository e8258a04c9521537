#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""hbal -X and hsqueeze -X against a master in memory. Usage: execute.py --bin DIR [TEST...]"""
import json
import pathlib
import re
import signal
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from fake_master import FakeMaster
from master_test import HTOOLS, MasterTest, main


def lopsided():
    """Balancing it takes several job sets, with disk moves, migrations on shared storage and a forthcoming instance."""
    master = FakeMaster({f"n{i}.example": {"xenvg": 400000} for i in range(1, 7)})
    for i in range(8):
        master.add(f"db{i}.example", "drbd", [f"n{1 + i % 2}.example", f"n{2 - i % 2}.example"], [(10240, "xenvg")], memory=2048 + 512 * i)
    for i in range(3):
        master.add(f"web{i}.example", "sharedfile", ["n1.example"], [(1024, "loop")], memory=4096, forthcoming=i == 2)
    return master


def idle():
    master = FakeMaster({f"n{i}": {"xenvg": 400000} for i in range(1, 5)})
    for i in range(4):
        master.add(f"web{i}", "sharedfile", [f"n{i + 1}"], [(1024, "loop")])
    return master


def crowded():
    """n3 is on standby, and the others have no free memory left."""
    master = FakeMaster({f"n{i}": {"xenvg": 400000} for i in range(1, 4)})
    master.nodes["n3"].update(offline=True, powered=False, tags=["htools:standby:auto"])
    for i in range(8):
        master.add(f"web{i}", "sharedfile", [f"n{i % 2 + 1}"], [(1024, "loop")], memory=15000)
    return master


def without_times(sets):
    return [[[{**opcode, "reason": [entry[:2] for entry in opcode["reason"]]} for opcode in job] for job in jobs] for jobs in sets]


def predicted(master, text):
    places = master.places()
    for name, nodes in re.findall(r"^ +\d+\. (\S+) +\S+ +=> (\S+)", text, re.MULTILINE):
        full = "" if name in places else ".example"
        places[name + full] = [node + full for node in nodes.split(":")]
    return places


class Balancing(MasterTest):
    @unittest.skipUnless(HTOOLS.exists(), "needs Debian's ganeti-htools-3.0")
    def test_same_jobs_and_output_as_htools(self):
        for words in ([], ["--reason", "rack 4", "--priority=low", "-l", "3"], ["--first-job-group", "--priority=high"],
                      ["-O", "n1.example", "-E"]):
            with self.subTest(words):
                theirs, ours = lopsided(), lopsided()
                wanted = self.succeed("hbal", "-X", *words, master=theirs, htools=True)
                done = self.succeed("hbal", "-X", *words, master=ours)
                self.assertTrue(theirs.sets)
                self.assertEqual(without_times(ours.sets), without_times(theirs.sets))
                self.assertEqual(done.stdout, wanted.stdout)
                # Unlike htools, hbal names the instance that a drain leaves behind.
                warning = r"Warning: the plan leaves 1 instance on n1.*\n" if "-E" in words else ""
                self.assertRegex(done.stderr, f"^{re.escape(wanted.stderr)}{warning}$")

    def test_reaches_the_printed_state(self):
        for words in ([], ["--search-steps=2000"], ["-O", "n1", "-E"]):
            with self.subTest(words):
                master = lopsided()
                done = self.succeed("hbal", "-X", *words, master=master)
                self.assertGreater(len(master.sets), 1)
                self.assertEqual(master.places(), predicted(lopsided(), done.stdout))

    def test_only_the_flag_executes(self):
        master = lopsided()
        self.succeed("hbal", "-C", master=master)
        self.assertEqual(self.run_tool("hbal", "-X", "--add-node", "default,1,1t,64g,16", master=master).returncode, 2)
        (self.work / "defaults.toml").write_text("[hbal]\nexec = true\n")
        self.assertIn("pass -X on the command line", self.run_tool("hbal", "--config", "defaults.toml", master=master).stderr)
        self.environment["BALLAST_EXEC"] = "true"
        self.assertIn("pass -X on the command line", self.run_tool("hbal", master=master).stderr)
        self.assertEqual(master.sets, [])

    def test_storage_units_keep_disks_off_nodes_without_their_volume_group(self):
        def cluster():
            master = FakeMaster({"n1": {"xenvg": 100000, "ssd": 50000}, "n2": {"xenvg": 100000, "ssd": 50000}, "n3": {"xenvg": 900000},
                                 "n4": {"xenvg": 100000, "ssd": 50000}})
            for i in range(4):
                master.add(f"db{i}", "drbd", ["n1", "n2"], [(10240, "ssd")])
            return master
        self.assertIn("Not enough disk space on target node n3 vg ssd", self.run_tool("hbal", "-X", master=cluster()).stderr)
        master = cluster()
        self.succeed("hscan", "--storage", master=master)
        self.succeed("hbal", "-X", "--storage-from", "LOCAL.data", master=master)
        self.assertEqual({node for nodes in master.places().values() for node in nodes}, {"n1", "n2", "n4"})

    def test_failed_job_stops_the_run(self):
        master = lopsided()
        master.on_submit = lambda: master.rejected.update(dict.fromkeys(master.instances, "Disk 0 is degraded"))
        done = self.run_tool("hbal", "-X", master=master)
        self.assertEqual((done.returncode, len(master.sets)), (1, 2))
        self.assertRegex(done.stderr, r"job \d+ \(\w+\.example\) ended with status error: Disk 0 is degraded")
        self.assertIn("Aborting in job set 2 of", done.stderr)

    def test_cancelled_job_stops_the_run(self):
        master = lopsided()
        master.on_poll = lambda: "canceled"
        done = self.run_tool("hbal", "-X", master=master)
        self.assertEqual((done.returncode, len(master.sets)), (1, 1))
        self.assertIn("ended with status canceled", done.stderr)

    def test_drained_queue(self):
        master = lopsided()
        master.on_submit = lambda: [[False, "Job queue is drained, refusing job"]] * len(master.sets[-1])
        done = self.run_tool("hbal", "-X", master=master)
        self.assertEqual((done.returncode, len(master.sets)), (1, 1))
        self.assertIn("Job submission error: Job queue is drained", done.stderr)

    def test_lost_master_names_the_running_jobs(self):
        master = lopsided()
        answer = master.luxi
        master.luxi = lambda message: None if b"QueryJobs" in message else answer(message)
        done = self.run_tool("hbal", "-X", master=master)
        self.assertEqual((done.returncode, len(master.sets)), (1, 1))
        self.assertIn("These jobs may still be running: 1", done.stderr)

    def test_cluster_that_changed_during_planning(self):
        master, reads = lopsided(), []

        def migrate_all_on_second_read():
            reads.append(1)
            for instance in master.instances.values() if len(reads) == 2 else []:
                instance["nodes"].reverse()
        master.on_read = migrate_all_on_second_read
        done = self.run_tool("hbal", "-X", master=master)
        self.assertEqual((done.returncode, master.sets), (1, []))
        self.assertIn("No job was submitted", done.stderr)

    def test_stop_file(self):
        master = lopsided()
        master.on_submit = (self.work / "stop").touch
        self.assertIn("stop exists): 1 of", self.succeed("hbal", "-X", master=master).stdout)
        self.assertIn("stop exists): 0 of", self.succeed("hbal", "-X", master=master).stdout)
        self.assertEqual(len(master.sets), 1)

    def test_stop_does_not_separate_instances_that_belong_together(self):
        for words in ([], ["--first-job-group"]):
            master = FakeMaster({"n1": {"xenvg": 400000}, "n2": {"xenvg": 400000}})
            for name in ("app", "cache"):
                master.add(name, "sharedfile", ["n1"], [(1024, "loop")], tags=["ballast:together:shop"])
            master.on_submit = (self.work / "stop").touch
            (self.work / "stop").unlink(missing_ok=True)
            self.succeed("hbal", "-X", "-O", "n1", "-E", *words, master=master)
            self.assertEqual(master.places(), {"app": ["n2"], "cache": ["n2"]})

    def test_sigint_waits_for_the_job_set(self):
        master, statuses = lopsided(), ["running", "waiting", "queued"]
        master.on_submit = lambda: self.process.send_signal(signal.SIGINT)
        master.on_poll = lambda: statuses.pop() if statuses else None
        done = self.succeed("hbal", "-X", master=master)
        self.assertEqual((len(master.sets), statuses), (1, []))
        self.assertIn("Cancel request registered", done.stdout)
        self.assertIn("Exiting early due to user request (SIGINT)", done.stdout)

    def test_sigterm_exits_at_once(self):
        for words, status in (([], 2), (["--detailed-exit-code"], 1)):
            master = lopsided()
            master.on_poll = lambda: self.process.send_signal(signal.SIGTERM) or "running"
            done = self.run_tool("hbal", "-X", *words, master=master)
            self.assertEqual((done.returncode, len(master.sets)), (status, 1))
            self.assertIn("Got job IDs 1", done.stdout)

    def test_json_stays_one_document(self):
        master = lopsided()
        master.on_poll = lambda: "error"
        done = self.run_tool("hbal", "-X", "--json", master=master)
        self.assertEqual((done.returncode, json.loads(done.stdout)["kind"]), (1, "plan"))
        self.assertIn("Got job IDs", done.stderr)


class Squeezing(MasterTest):
    @unittest.skipUnless(HTOOLS.exists(), "needs Debian's ganeti-htools-3.0")
    def test_same_jobs_as_htools_except_for_auto_promote(self):
        theirs, ours = idle(), idle()
        wanted = self.succeed("hsqueeze", "-X", master=theirs, htools=True)
        self.assertEqual(self.succeed("hsqueeze", "-X", master=ours).stdout, wanted.stdout)
        for opcode in theirs.sets[-1][0][:-1]:
            opcode["auto_promote"] = True
        self.assertEqual(without_times(ours.sets), without_times(theirs.sets))

    def test_power_off(self):
        master = idle()
        master.nodes["n2"]["tags"].append("no-oob")
        done = self.succeed("hsqueeze", "-X", master=master)
        off = {name for name, node in master.nodes.items() if node["offline"]}
        self.assertEqual(off, set(re.findall(r"^n\d$", done.stdout, re.MULTILINE)))
        self.assertEqual({name for name, node in master.nodes.items() if not node["powered"]}, off - {"n2"})
        self.assertFalse(off & {nodes[0] for nodes in master.places().values()})
        self.assertIn("could not switch the power of n2", done.stderr)

    def test_failed_move_powers_nothing_off(self):
        master = idle()
        master.rejected["web2"] = "migration failed"
        self.assertEqual(self.run_tool("hsqueeze", "-X", master=master).returncode, 1)
        self.assertTrue(all(node["powered"] and not node["offline"] for node in master.nodes.values()))

    def test_power_on_waits_for_the_boot(self):
        master = crowded()
        master.nodes["n3"]["boot_polls"] = 1
        self.assertIn("Waiting for n3 to boot", self.succeed("hsqueeze", "-X", master=master).stdout)
        self.assertFalse(master.nodes["n3"]["offline"])
        # Ganeti reports the size of n3 only now, so the next run moves instances there.
        self.succeed("hsqueeze", "-X", master=master)
        self.assertIn(["n3"], master.places().values())

    def test_next_run_leaves_standby_nodes_off(self):
        master = idle()
        self.succeed("hsqueeze", "-X", master=master)
        count = len(master.sets)
        self.assertEqual(self.succeed("hsqueeze", "-X", master=master).stdout, "'No action'\n")
        self.assertEqual(len(master.sets), count)

    def test_node_that_never_boots(self):
        master = crowded()
        master.nodes["n3"]["boot_polls"] = 1000
        master.on_submit = lambda: (self.work / "stop").touch() if len(master.sets) == 3 else None
        done = self.run_tool("hsqueeze", "-X", master=master)
        self.assertEqual((done.returncode, master.places()), (1, crowded().places()))
        self.assertIn("fails to report its version", done.stderr)


if __name__ == "__main__":
    main()
