#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""hbal -X and hsqueeze -X against a master in memory. Usage: execute.py --bin DIR [TEST...]"""
import json
import pathlib
import re
import signal
import subprocess
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import packaged
from fake_master import FakeMaster, JobFailure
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


def mirrored(count=1, running=True):
    """Draining n2 gives each instance a new secondary on n3."""
    master = FakeMaster({f"n{i}": {"xenvg": 400000} for i in range(1, 4)})
    for i in range(count):
        master.add(f"db{i}", "drbd", ["n1", "n2"], [(10240, "xenvg")])
        master.instances[f"db{i}"]["running"] = running
    return master


def fail_copies(master):
    """Ganeti keeps the new secondary if the copy fails."""
    def replace_disks(opcode):
        FakeMaster.op_instance_replace_disks(master, opcode)
        master.instances[opcode["instance_name"]]["mirror"] = "degraded"
        raise JobFailure("DRBD device disk/0 is degraded!", "OpExecError")
    master.op_instance_replace_disks = replace_disks
    return master


def as_htools_submits(sets):
    """Leaves out the times, the version, and the target of DRBD migrations."""
    def plain(opcode):
        return {**opcode, "reason": [entry[:2] for entry in opcode["reason"]],
                **({"target_node": None} if opcode["instance_name"].startswith("db") else {})}
    return packaged.without_version([[list(map(plain, job)) for job in jobs] for jobs in sets])


def without_ids(text):
    return re.sub(r"(?<=Got job IDs ).*", "", text)


def predicted(master, text):
    places = master.places()
    for name, nodes in re.findall(r"^ +\d+\. (\S+) +\S+ +=> (\S+)", text, re.MULTILINE):
        full = "" if name in places else ".example"
        places[name + full] = [node + full for node in nodes.split(":")]
    return places


class Balancing(MasterTest):
    @unittest.skipUnless(HTOOLS.exists(), "needs the distribution's htools")
    def test_same_jobs_and_output_as_htools(self):
        for words in ([], ["--reason", "rack 4", "--priority=low", "-l", "3"], ["--first-job-group", "--priority=high"],
                      ["-O", "n1.example", "-E"]):
            with self.subTest(words):
                theirs, ours = lopsided(), lopsided()
                wanted = self.succeed("hbal", "-X", *words, master=theirs, htools=True)
                done = self.succeed("hbal", "-X", "--fail-on=never", *words, master=ours)
                self.assertTrue(theirs.sets)
                self.assertEqual(as_htools_submits(ours.sets), as_htools_submits(theirs.sets))
                self.assertEqual(without_ids(done.stdout), without_ids(wanted.stdout))
                # Unlike htools, hbal names the instance that a drain leaves behind.
                warning = r"Warning: the plan leaves 1 instance on n1.*\nhbal: Blocked in part: .*\n" if "-E" in words else ""
                self.assertRegex(done.stderr, f"^{re.escape(wanted.stderr)}{warning}$")

    def test_reaches_the_printed_state(self):
        for words in ([], ["--search-steps=2000"], ["-O", "n1", "-E", "--fail-on=never"]):
            with self.subTest(words):
                master = lopsided()
                done = self.succeed("hbal", "-X", *words, master=master)
                self.assertGreater(len(master.sets), 1)
                self.assertEqual(master.places(), predicted(lopsided(), done.stdout))

    def test_only_the_flag_executes(self):
        master = lopsided()
        self.succeed("hbal", "-C", master=master)
        self.assertEqual(self.run_tool("hbal", "-X", "--add-node", "default,1,1t,64g,16", master=master).returncode, 1)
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
        self.assertIn("Not enough disk space on target node n3 vg ssd", self.run_tool("hbal", "-X", "--ignore-storage", master=cluster()).stderr)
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
        master.luxi = lambda message: None if master.sets else answer(message)
        done = self.run_tool("hbal", "-X", master=master)
        self.assertEqual((done.returncode, len(master.sets)), (1, 1))
        self.assertRegex(done.stderr, r"These jobs may still be running: \d")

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
        for words, count in (([], 1), ([], 0), (["--detailed-exit-code"], 0)):
            done = self.run_tool("hbal", "-X", *words, master=master)
            self.assertEqual(done.returncode, 3)
            self.assertIn(f"stop exists): {count} of", done.stdout)

    def test_lost_response_to_a_submission(self):
        master = lopsided()
        answer = master.luxi
        master.luxi = lambda message: [answer(message), None][b"SubmitManyJobs" in message]
        done = self.run_tool("hbal", "-X", master=master)
        self.assertEqual((done.returncode, len(master.sets)), (1, 1))
        self.assertIn("they may be running", done.stderr)

    def test_full_standard_output(self):
        master = lopsided()
        with open("/dev/full", "w") as full:
            done = self.run_tool("hbal", "-X", master=master, stdout=full)
        self.assertEqual((done.returncode, master.sets), (1, []))

    def crashed_master(self):
        """n1 is down. The instance lost has its secondary on n5, which is down too."""
        master = mirrored(6)
        master.add_node("n4", {"xenvg": 400000})
        master.add("lost", "drbd", ["n1", "n5"], [(10240, "xenvg")], memory=8192)
        master.add_node("n5", {"xenvg": 400000})
        master.nodes["n1"]["offline"] = master.nodes["n5"]["offline"] = True
        return master

    def test_the_default_plan_starts_what_it_can_after_a_crash(self):
        master = self.crashed_master()
        done = self.run_tool("hbal", "-X", master=master)
        self.assertNotEqual(done.returncode, 0)
        self.assertEqual([name for name, nodes in master.places().items() if "n1" in nodes], ["lost"])
        self.assertIn("lost stays down on n1", done.stderr)

    def test_steps_that_do_not_depend_on_a_dead_node_still_run(self):
        master = self.crashed_master()
        done = self.run_tool("hbal", "-X", "--repair", master=master)
        self.assertEqual(done.returncode, 1)
        self.assertEqual([name for name, nodes in master.places().items() if "n1" in nodes], ["lost"])
        self.assertNotIn("skipping", done.stderr)
        self.assertNotIn("lost", {job[0]["instance_name"] for jobs in master.sets for job in jobs})

    def test_a_step_that_ganeti_would_reject_is_skipped(self):
        master = mirrored(3)
        master.instances["db1"]["mirror"] = "degraded"
        done = self.run_tool("hbal", "-X", "-O", "n1", "-E", "--no-disk-moves", master=master)
        self.assertEqual(done.returncode, 1)
        self.assertEqual(re.findall(r"skipping move \d+ \((\w+)\)", done.stderr), ["db1"])
        self.assertEqual({name: nodes[0] for name, nodes in master.places().items()}, {"db0": "n2", "db1": "n1", "db2": "n2"})
        self.assertNotIn("db1", {job[0]["instance_name"] for jobs in master.sets for job in jobs})

    def test_rerun_after_a_failed_copy(self):
        for running in (True, False):
            master = fail_copies(mirrored(running=running))
            for _ in range(2):
                done = self.run_tool("hbal", "-X", "-O", "n2", "-E", master=master)
                self.assertEqual((done.returncode, len(master.sets)), (1, 1))
                self.assertIn("activate-disks --wait-for-sync db0", done.stderr)
            master.op_instance_activate_disks = lambda _, master=master: master.instances["db0"].update(mirror="in sync")
            master.run_job([{"OP_ID": "OP_INSTANCE_ACTIVATE_DISKS", "instance_name": "db0", "wait_for_sync": True}])
            self.succeed("hbal", "-X", "-O", "n2", "-E", master=master)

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
        done = self.run_tool("hbal", "-X", master=master)
        self.assertEqual((done.returncode, len(master.sets), statuses), (3, 1, []))
        self.assertIn("Cancel request registered", done.stdout)
        self.assertIn("Exiting early due to user request (SIGINT)", done.stdout)

    def test_sigterm_exits_at_once(self):
        for words in ([], ["--detailed-exit-code"]):
            master = lopsided()
            master.on_poll = lambda: self.process.send_signal(signal.SIGTERM) or "running"
            done = self.run_tool("hbal", "-X", *words, master=master)
            self.assertEqual((done.returncode, len(master.sets)), (3, 1))
            self.assertIn("Got job IDs", done.stdout)

    def test_json_stays_one_document(self):
        master = lopsided()
        master.on_poll = lambda: "error"
        done = self.run_tool("hbal", "-X", "--json", master=master)
        self.assertEqual((done.returncode, json.loads(done.stdout)["kind"]), (1, "plan"))
        self.assertIn("Got job IDs", done.stderr)


def two_halves():
    """Draining a2 and b2 takes one copy among the a nodes, and three in a row among the b nodes."""
    master = FakeMaster({f"{half}{i}": {"xenvg": 400000} for half in "ab" for i in (1, 2, 3)})
    for half, count in (("a", 1), ("b", 3)):
        for i in range(1, 4):
            master.nodes[f"{half}{i}"]["tags"] = [f"ballast:pin:{half}"]
        for i in range(count):
            master.add(f"{half}-db{i}", "drbd", [f"{half}1", f"{half}2"], [(10240, "xenvg")], tags=[f"ballast:pin:{half}"])
    return master


class ByDependencies(MasterTest):
    DRAIN = ("-X", "-E", "-O", "a2", "-O", "b2")

    @staticmethod
    def hold(master, name, polls=40):
        """The job of this instance seems to run for so many polls. Returns a list that gets the instances submitted meanwhile."""
        answer, meanwhile, left = master.luxi, [], [polls]

        def luxi(message):
            request, response = json.loads(message), answer(message)
            held = [number for number, ops in master.opcodes.items() if ops[0].get("instance_name") == name]
            if request["method"] != "QueryJobs" or request["args"][1] != ["status"] or not set(held) & set(request["args"][0]) or not left[0]:
                return response
            left[0] -= 1
            meanwhile[:] = [job[0]["instance_name"] for jobs in master.sets for job in jobs if job[0]["instance_name"] != name]
            reply = json.loads(response[:-1])
            reply["result"][request["args"][0].index(held[0])] = ["running"]
            return json.dumps(reply).encode() + response[-1:]
        master.luxi = luxi
        return meanwhile

    def test_reaches_the_printed_state(self):
        for words in (["--parallel=2"], ["--minimize=time", "--search-steps=20000"], ["--minimize=data", "--search-steps=20000", "-O", "n1", "-E"]):
            with self.subTest(words):
                master = lopsided()
                done = self.succeed("hbal", "-X", *words, master=master)
                self.assertEqual(master.places(), predicted(lopsided(), done.stdout))
                self.assertRegex(done.stdout, r"(?s)\n0 of (\d+) steps done, about .* left\n.*\n\1 of \1 steps done\n")
                self.assertRegex(done.stdout, r"\nJob \d+ moves \w")

    def test_one_run_covers_all_node_groups(self):
        master = two_halves()
        master.groups["uuid-b"] = {"name": "second", "diskparams": {}}
        for name in ("b1", "b2", "b3"):
            master.nodes[name]["group.uuid"] = "uuid-b"
        self.succeed("hbal", "-X", "-O", "a2", "-O", "b2", "--minimize=cost", "--search-steps=2000", "--max-time=4h", "--format=brief",
                     "--quiet-if-nothing", master=master)
        self.assertEqual({tuple(sorted(nodes)) for nodes in master.places().values()}, {("a1", "a3"), ("b1", "b3")})

    def test_a_slow_copy_holds_up_only_its_nodes(self):
        master = two_halves()
        meanwhile = self.hold(master, "a-db0")
        self.succeed("hbal", *self.DRAIN, "--parallel=2", master=master)
        self.assertEqual(len(meanwhile), 3)

    def test_limit_on_copies(self):
        master = two_halves()
        self.succeed("hbal", *self.DRAIN, "--parallel=1", "--no-instance-moves", master=master)
        self.assertEqual([len(jobs) for jobs in master.sets], [1] * 4)

    def test_limit_on_live_migrations(self):
        for parallel, sizes in ((1, [1, 1]), (2, [2])):
            master = FakeMaster({f"{half}{i}": {"xenvg": 400000} for half in "ab" for i in (1, 2)})
            for half in "ab":
                master.add(f"{half}-db", "drbd", [f"{half}2", f"{half}1"], [(10240, "xenvg")])
            self.succeed("hbal", *self.DRAIN, f"--parallel={parallel}", "--no-disk-moves", "--fail-on=never", master=master)
            self.assertEqual([len(jobs) for jobs in master.sets], sizes)

    def test_first_job_group(self):
        by_sets, master = lopsided(), lopsided()
        self.succeed("hbal", "-X", "--first-job-group", master=by_sets)
        self.succeed("hbal", "-X", "--first-job-group", "--parallel=1", master=master)
        self.assertEqual(master.places(), by_sets.places())

    def test_failure_starts_nothing_more_and_follows_the_running_jobs(self):
        master = fail_copies(two_halves())
        self.hold(master, "a-db0")
        done = self.run_tool("hbal", *self.DRAIN, "--parallel=2", "--no-instance-moves", master=master)
        self.assertEqual((done.returncode, len(master.sets)), (1, 1))
        self.assertRegex(done.stderr, r"(?s)\(b-db\d\) ended with status error.*\(a-db0\) ended with status error")
        self.assertIn("These mirrors are not in sync", done.stderr)

    def test_degraded_mirror_after_a_successful_job(self):
        master = mirrored(2)
        master.on_submit = lambda: [one.update(mirror="degraded") for one in master.instances.values()] and None
        master.op_instance_replace_disks = lambda opcode: master.instances[opcode["instance_name"]].update(nodes=["n1", "n3"])
        done = self.run_tool("hbal", "-X", "-E", "-O", "n2", "--no-instance-moves", "--parallel=2", master=master)
        self.assertEqual((done.returncode, len(master.sets)), (1, 1))
        self.assertIn("These mirrors are not in sync", done.stderr)

    def test_change_while_another_job_runs(self):
        master = two_halves()
        self.hold(master, "a-db0")
        master.on_submit = lambda: master.add("intruder", "sharedfile", ["b3"], [(1024, "loop")]) and None
        done = self.run_tool("hbal", *self.DRAIN, "--parallel=2", master=master)
        self.assertEqual((done.returncode, len(master.sets)), (1, 1))
        self.assertIn("intruder was added on b3", done.stderr)

    def test_stop_file_and_sigint(self):
        for stop in (lambda: self.process.send_signal(signal.SIGINT), (self.work / "stop").touch):
            master = two_halves()
            master.on_submit = stop
            done = self.run_tool("hbal", *self.DRAIN, "--parallel=2", "--no-instance-moves", master=master)
            self.assertIn("2 of 4 steps started", done.stdout)
            self.assertEqual((done.returncode, len(master.sets)), (3, 1))

    def test_stop_does_not_separate_instances_that_belong_together(self):
        master = FakeMaster({"n1": {"xenvg": 400000}, "n2": {"xenvg": 400000}})
        for name in ("app", "cache"):
            master.add(name, "sharedfile", ["n1"], [(1024, "loop")], tags=["ballast:together:shop"])
        master.on_submit = (self.work / "stop").touch
        self.succeed("hbal", "-X", "-O", "n1", "-E", "--minimize=time", master=master)
        self.assertEqual(master.places(), {"app": ["n2"], "cache": ["n2"]})

    def test_resume_after_steps_that_ran_out_of_order(self):
        master = two_halves()
        words = ("-E", "-O", "a2", "-O", "b2", "--no-instance-moves", "--parallel=2", "--rate=100", "--json")
        text = self.succeed("hbal", *words, master=master).stdout
        (self.work / "plan.json").write_text(text)
        for step in [step for step in json.loads(text)["steps"] if step["subject"]["name"].startswith("b")][:2]:
            master.instances[step["subject"]["name"]]["nodes"] = [step["to"]["primary"], step["to"]["secondary"]]
        for more, copies in (([], 1), (["--parallel=1"], 2)):
            rest = json.loads(self.succeed("hplan", "resume", "--json", "--rate=100", *more, "plan.json", master=master).stdout)
            self.assertEqual(len(rest["steps"]), 2)
            self.assertAlmostEqual(rest["totals"]["seconds_at_least"], copies * rest["steps"][0]["cost"]["seconds_at_least"], delta=1)


class SavedPlans(MasterTest):
    def test_copy_is_done_only_if_its_mirror_is_in_sync(self):
        master = fail_copies(mirrored())
        self.run_tool("hbal", "-X", "-O", "n2", "-E", "--save-plan", "plan.json", master=master)
        for mirror, status in (("degraded", 3), ("syncing", 3), ("in sync", 0)):
            master.instances["db0"]["mirror"] = mirror
            done = self.run_tool("hplan", "check", "--json", "plan.json", master=master)
            check = json.loads(done.stdout)
            self.assertEqual((done.returncode, check.get("made"), check.get("sync_unknown")), (status, None if status else [1], None))
            self.assertEqual(self.run_tool("hplan", "resume", "plan.json", master=master).returncode, status)

    def test_step_that_failed_halfway_is_not_passed_over(self):
        master = fail_copies(lopsided())
        self.run_tool("hbal", "-X", "--save-plan", "plan.json", master=master)
        degraded = [name for name, one in master.instances.items() if one["mirror"] == "degraded"]
        steps = json.loads((self.work / "plan.json").read_text())["steps"]
        self.assertNotIn(master.places()[degraded[0]], [list(step["to"].values()) for step in steps if step["subject"]["name"] == degraded[0]])
        done = self.run_tool("hplan", "resume", "plan.json", master=master)
        self.assertEqual(done.returncode, 3)
        self.assertIn(f"the disks of {degraded[0]} are degraded", done.stderr)

    def test_file_does_not_confirm_a_copy(self):
        master = mirrored(2)
        self.succeed("hbal", "-O", "n2", "-E", "--save-plan", "plan.json", master=master)
        for made in ([1], [1, 2]):
            self.succeed("hbal", "-X", "-O", "n2", "-E", "--first-job-group", master=master)
            self.succeed("hscan", master=master)
            words = ["-t", "LOCAL.data", "plan.json"]
            self.assertEqual(json.loads(self.succeed("hplan", "check", "--json", *words).stdout)["sync_unknown"], made)
            self.assertIn("does not show whether", self.succeed("hplan", "check", *words).stdout)
            rest = json.loads(self.succeed("hplan", "resume", "--json", *words).stdout)
            self.assertIn("SYNC_UNKNOWN", [warning["code"] for warning in rest["warnings"]])
            self.assertEqual([step["commands"][0]["use"] for step in rest["steps"]], ["wait"] * (2 - len(made)))
        script = self.succeed("hplan", "resume", "--shell", *words).stdout
        self.assertEqual(subprocess.run(["sh", "-c", script], capture_output=True, check=False).returncode, 3)

    def test_undo_keeps_the_options_of_the_search(self):
        master = lopsided()
        self.succeed("hbal", "-l", "2", "--min-gain", "0.02", "--exclude-instances", "db0", "--save-plan", "plan.json", master=master)
        options = json.loads(self.succeed("hplan", "undo", "--json", "plan.json", master=master).stdout)["options"]
        self.assertEqual((options["max-length"], options["min-gain"], options.get("exclude-instances")), (2, 0.02, None))

    def test_finished_steps_are_not_blamed_if_their_space_was_taken(self):
        master = mirrored()
        master.add_node("n4", {"xenvg": 400000})
        master.nodes["n2"]["drained"] = True
        self.succeed("hbal", "-X", "-E", "--save-plan", "plan.json", master=master)
        master.add("big", "plain", ["n2"], [(395000, "xenvg")])
        check = json.loads(self.succeed("hplan", "check", "--json", "--fail-on=never", "plan.json", master=master).stdout)
        self.assertEqual(set(re.findall(r"\bn\d\b", json.dumps(check["drift"]))), {"n2"})


class Squeezing(MasterTest):
    @unittest.skipUnless(HTOOLS.exists(), "needs the distribution's htools")
    def test_same_moves_and_result_as_htools(self):
        theirs, ours = idle(), idle()
        # By default, htools would leave one node, and no reserve for its failure.
        wanted = self.succeed("hsqueeze", "-X", "--target-resources=0", master=theirs, htools=True)
        done = self.succeed("hsqueeze", "-X", "--target-resources=0", master=ours)
        self.assertEqual(done.stdout.split("Got job IDs")[0], wanted.stdout.split("Got job IDs")[0])
        # The order differs, because one node is drained after the other.
        moves = [[jobs for jobs in master.sets if "instance_name" in jobs[0][0]] for master in (ours, theirs)]
        self.assertCountEqual(*map(as_htools_submits, moves))
        self.assertEqual(ours.nodes, theirs.nodes)

    def test_instance_that_arrives_just_before_the_drain(self):
        master = idle()

        def arrive(opcode):
            master.add("late", "drbd", ["n1", opcode["name"]], [(1024, "xenvg")])
        master.op_tags_set = arrive
        done = self.run_tool("hsqueeze", "-X", master=master)
        self.assertEqual(done.returncode, 1)
        self.assertIn("late was added", done.stderr)
        self.assertTrue(all(node["powered"] and not node["offline"] and not node["drained"] for node in master.nodes.values()))

    def test_broken_power_switch_does_not_keep_other_nodes_offline(self):
        master = crowded()
        master.add_node("n4", {"xenvg": 400000})
        master.nodes["n4"].update(offline=True, powered=False, tags=["htools:standby:auto"])
        master.nodes["n3"]["tags"].append("no-oob")
        done = self.run_tool("hsqueeze", "-X", master=master)
        self.assertEqual((done.returncode, master.nodes["n3"]["offline"], master.nodes["n4"]["offline"]), (1, True, False))

    def test_power_off(self):
        master = idle()
        master.nodes["n2"]["tags"].append("no-oob")
        done = self.run_tool("hsqueeze", "-X", "--target-resources=0", master=master)
        self.assertEqual(done.returncode, 1)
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
        self.assertIn("Waiting for n3 to boot", self.succeed("hsqueeze", "-X", "--fail-on=never", master=master).stdout)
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
