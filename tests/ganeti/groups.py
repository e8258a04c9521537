#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""hbal on a site with several node groups, the short outage of a node, and the meaning of "fullest". Usage: groups.py --bin DIR [TEST...]"""
import json
import pathlib
import random
import re
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from fake_master import FakeMaster
from harness import IS_LONG
from master_test import MasterTest, main

DISK = [(10240, "xenvg")]
OUTAGE = ("-E", "--no-disk-moves")
BRIEFLY = "--search-steps=2000"


def site(groups="abc"):
    """Group a has the nodes a0 to a3. The instance a-db0 runs on a0 with its secondary on a1, and so on, and a-web runs on a1."""
    master = FakeMaster({f"{group}{i}": {"xenvg": 400000} for group in groups for i in range(4)})
    master.groups = {f"uuid-{group}": {"name": group, "diskparams": {}} for group in groups}
    for name, node in master.nodes.items():
        node["group.uuid"] = f"uuid-{name[0]}"
    for group in groups:
        for i in range(4):
            master.add(f"{group}-db{i}", "drbd", [f"{group}{i}", f"{group}{(i + 1) % 4}"], DISK, memory=8192)
        master.add(f"{group}-web", "sharedfile", [f"{group}1"], [(1024, "loop")])
    return master


def add_stopped(master, node, memory):
    free = master.node_row(node)["mfree"]
    master.add("idle", "plain", [node], DISK, memory=memory)
    master.instances["idle"]["running"] = False
    master.nodes[node]["fields"]["mfree"] = free


def moves(plan):
    return [(step["subject"]["name"], step["to"]) for step in plan["steps"]]


def moved_groups(plan):
    return {name[0] for name, _ in moves(plan)}


def users(master, node):
    return {name for name, nodes in master.places().items() if node in nodes}


def texts(plan, kind, code):
    return [one["text"] for one in plan.get(kind, []) if one["code"] == code]


class SiteTest(MasterTest):
    def plan(self, master, *words, status=0, tool="hbal"):
        done = self.run_tool(tool, *words, "--json", master=master)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return json.loads(done.stdout)

    def summary(self, master, *words):
        return self.run_tool("hbal", *words, "--summary", master=master).stdout


class Groups(SiteTest):
    def test_a_name_gives_the_plan_of_its_group(self):
        for words in (["-O", "b1", "-E"], ["-O", "b1"], ["-O", "b1", "--repair"], ["-O", "b1", "-E", "--minimize=data", BRIEFLY],
                      ["--make-room=instance=b-db1,memory=+2g"], ["--make-room=memory=4g", "-O", "b3"], ["--add-node=b2"],
                      ["--add-node=b2", "--minimize=cost", BRIEFLY], ["--select-instances=b-web,b-db1"], ["--explain=b-db0"],
                      ["--explain=b2"], ["--explain=node=b2"], ["--explain=b"], ["--explain=b-db0", "-O", "a1"]):
            with self.subTest(words):
                master = site()
                master.nodes["c0"]["drained"] = True
                found, named = self.plan(master, *words), self.plan(master, *words, "-G", "b")
                for document in (found, named):
                    document.pop("seal", None)
                    document.get("options", {}).pop("group", None)
                self.assertEqual(found, named)

    def test_a_forbidden_unit_names_the_group_of_its_node(self):
        master = site()
        for i in range(4):
            master.nodes[f"b{i}"]["groups"]["ssd"] = 100000
        master.add("b-fast", "drbd", ["b0", "b1"], [(10240, "ssd")])
        master.nodes["c0"]["drained"] = True
        self.assertEqual([name for name, _ in moves(self.plan(master, "--repair", "--forbid-unit=drbd8/ssd@b1"))], ["b-fast"])
        self.assertEqual(self.plan(master, "--only-storage=drbd8/ssd")["cluster"], {"group": "b"})

    def test_names_in_two_groups_give_one_plan_for_both(self):
        master = site()
        master.nodes["b0"]["drained"] = True
        words = ("-O", "a1", "-O", "c2", "-E")
        plan = self.plan(master, *words, "--save-plan=plan.json")
        self.assertEqual(moves(plan), [move for group in "ac" for move in moves(self.plan(master, *words, "-G", group))])
        self.assertEqual((plan["cluster"], {name[0] for name in plan["before"]}), ({"groups": ["a", "c"]}, {"a", "c"}))
        for command in ("show", "check", "resume", "undo"):
            self.succeed("hplan", command, "plan.json", master=None if command == "show" else master)
        self.assertNotRegex(self.succeed("hplan", "check", "plan.json", master=master).stdout, r"\bb0\b")
        self.assertNotIn("exit 3\n", self.succeed("hplan", "resume", "plan.json", "--format=shell", master=master).stdout[-20:])

        for name in ("brief", "shell", "markdown", "html", "text"):
            shown = self.succeed("hbal", *words, f"--format={name}", master=master).stdout
            self.assertTrue("a-db1" in shown and "c-db2" in shown, name)
        self.succeed("hbal", *words, "-Ccommands.sh", "-S", "state", master=master)
        self.assertEqual((self.work / "commands.sh").read_text(), self.succeed("hbal", *words, "--format=shell", master=master).stdout)
        self.assertEqual(self.plan(None, "-t", "state.balanced", *words)["steps"], [])
        self.assertEqual(len(self.plan(master, *words, "-l4", status=3)["steps"]), 4)

    def test_a_drain_does_not_overlook_a_secondary_from_another_group(self):
        master = site()
        master.add("a-split", "drbd", ["a0", "b1"], DISK)
        self.assertEqual([one["subject"]["name"] for one in self.plan(master, "-O", "b1", "-E", status=3)["blocked"]], ["a-split"])
        self.assertIn("a-split", " ".join(texts(self.plan(master, "-O", "b1", *OUTAGE), "warnings", "NO_MIRROR")))

    def test_tasks_without_names_cover_all_groups(self):
        for words in (["-E"], ["--repair"], ["-E", "--move-non-redundant"], ["--max-time=4h", BRIEFLY], ["--repair", "--exclude-instances=b-web"]):
            with self.subTest(words):
                master = site()
                master.nodes["a1"]["drained"] = master.nodes["c2"]["drained"] = True
                self.succeed("hbal", *words, "-X", master=master)
                self.assertEqual(users(master, "a1") | users(master, "c2"), set())
        self.assertEqual(self.plan(site(), "--explain=group")["summary"]["group"], "a, b, c")

    def test_a_repair_moves_a_forthcoming_instance_off_a_drained_node(self):
        master = site()
        master.add_node("b4", {"xenvg": 400000})
        master.nodes["b4"].update({"group.uuid": "uuid-b", "drained": True})
        master.add("b-next", "drbd", ["b0", "b4"], DISK, forthcoming=True)
        self.succeed("hbal", "--repair", "-X", master=master)
        self.assertEqual(users(master, "b4"), set())

    def test_only_the_plain_plan_asks_for_a_group(self):
        for words in ([], ["--no-disk-moves"], ["--exclude-instances=a-web"]):
            self.assertIn("Found multiple node groups", self.run_tool("hbal", *words, master=site()).stderr)
        for words in (["--explain=nothing"], ["--make-room=instance=nothing,memory=+1g"], ["--only-storage=drbd8/nothing"], ["-O", "nothing"]):
            done = self.run_tool("hbal", *words, master=site())
            self.assertEqual((done.returncode, "nothing" in done.stderr, "-G" in done.stderr), (1, True, False), done.stderr)

    def test_a_nightly_job_or_a_recovery_that_avoids_a_node_serves_the_other_groups(self):
        for words in (["--recover"], ["--minimize=cost", BRIEFLY]):
            master = site()
            master.nodes["c2"]["offline"] = True
            self.assertIn("c", moved_groups(self.plan(master, *words, "-O", "a1")))

    def test_a_new_instance_goes_where_it_needs_the_fewest_moves(self):
        master = site()
        for name in ("a", "c"):
            for i in range(4):
                master.add(f"{name}-big{i}", "plain", [f"{name}{i}"], DISK, memory=36000)
        plan = self.plan(master, "--make-room=memory=16g", "--fail-on=never")
        self.assertEqual((plan["cluster"], plan["steps"]), ({"group": "b"}, []))
        self.plan(master, "--make-room=memory=100g", status=1)

    def test_all_instances_start_before_any_group_copies(self):
        for words in (["--recover"], ["-E"], ["--minimize=cost", BRIEFLY]):
            with self.subTest(words):
                master = site()
                master.nodes["a1"]["offline"] = master.nodes["c1"]["offline"] = True
                first = self.plan(master, *words)["steps"][:4]
                self.assertEqual({(step["subject"]["name"], step["cost"]["bytes"]) for step in first},
                                 {(name, 0) for name in ("a-db1", "a-web", "c-db1", "c-web")})
                self.succeed("hbal", *words, "-X", master=master)
                self.assertEqual(users(master, "a1") | users(master, "c1"), set())

    def test_a_recovery_counts_all_groups(self):
        master = site()
        master.nodes["a1"]["offline"] = master.nodes["c1"]["offline"] = True
        master.add("c-lost", "plain", ["c1"], DISK)
        self.assertEqual(self.plan(master, "--recover", status=3)["headline"], "Start 4 of 5 instances that are down, and restore 4 of 4 mirrors.")
        done = self.run_tool("hbal", "--recover", "-X", master=master)
        self.assertEqual((done.returncode, "c-lost stays down" in done.stderr), (3, True), done.stderr)

    def test_an_execution_verifies_exactly_its_groups(self):
        for degraded, status in (("a-db3", 1), ("b-db3", 0), ("c-db3", 1)):
            master = site()
            master.instances[degraded]["mirror"] = "degraded"
            done = self.run_tool("hbal", "-O", "a1", "-O", "c1", "-E", "-X", master=master)
            self.assertEqual(done.returncode, status, done.stderr)


class ShortOutage(SiteTest):
    def test_it_is_complete_in_every_format(self):
        words = ("-O", "b1", *OUTAGE)
        for more in ([], ["--minimize=data", BRIEFLY], ["--minimize=cost", BRIEFLY]):
            plan = self.plan(site(), *words, *more, "--save-plan=plan.json")
            self.assertEqual(({name for name, _ in moves(plan)}, plan["totals"]["bytes"]), ({"b-db1", "b-web"}, 0))
            self.assertEqual(texts(plan, "warnings", "NO_MIRROR"), ["2 instances have no mirror while b1 is off: b-db0, b-db1"])
        for name in ("text", "brief", "markdown", "html", "shell"):
            shown = self.succeed("hbal", *words, f"--format={name}", master=site()).stdout
            self.assertTrue(name == "text" or "gnt-instance migrate -f -n b1 b-web" in shown, name)
        self.assertTrue(shown.endswith('echo "all $steps steps are done"\n'))
        self.succeed("hplan", "show", "plan.json")
        self.succeed("hplan", "check", "plan.json", master=site())

    def test_the_printed_commands_are_the_way_back(self):
        for style in (["--summary"], []):
            master = site()
            master.instances["b-db1"]["running"] = False
            done = self.succeed("hbal", "-O", "b1", *OUTAGE, "-X", *style, master=master)
            commands = re.findall(r"(?m)^ +gnt-instance (\w+) -f -n (\S+) (\S+)$", done.stdout + done.stderr)
            self.assertEqual(sorted(commands), [("failover", "b1", "b-db1"), ("migrate", "b1", "b-web")])
            for _, node, name in commands:
                master.op_instance_migrate({"instance_name": name, "target_node": node})
            self.assertEqual(master.places(), site().places())

    def test_it_stays_complete_while_the_node_is_off(self):
        master = site()
        master.nodes["b1"]["drained"] = True
        self.succeed("hbal", "-O", "b1", *OUTAGE, "-X", "--save-plan=plan.json", master=master)
        for flags in ({}, {"drained": False, "offline": True}):
            master.nodes["b1"].update(flags)
            self.succeed("hbal", "-O", "b1", *OUTAGE, "-X", master=master)
            self.succeed("hplan", "check", "plan.json", master=master)
            script = self.succeed("hplan", "resume", "plan.json", "--format=shell", master=master).stdout
            self.assertIn("gnt-instance migrate -f -n b1 b-db1", script)
            done = subprocess.run(["sh", "-c", script], env=self.environment, cwd=self.work, capture_output=True, text=True, check=False)
            self.assertEqual(done.returncode, 0, done.stderr)
        self.plan(master, "--recover", *OUTAGE, status=3)

    def test_only_a_primary_blocks(self):
        master = site()
        master.add("b-local", "plain", ["b1"], DISK)
        plan = self.plan(master, "-O", "b1", *OUTAGE, status=3)
        self.assertEqual([one["subject"]["name"] for one in plan["blocked"]], ["b-local"])
        self.assertIn("1 of 3 instances stays", plan["headline"])
        self.assertEqual(self.run_tool("hbal", "-O", "b1", *OUTAGE, "-X", master=master).returncode, 3)
        plan = self.plan(site(), "-O", "b1", "-O", "b2", *OUTAGE, status=3)
        self.assertEqual([one["subject"]["name"] for one in plan["blocked"]], ["b-db1"])

    def test_random_sites(self):
        tasks = [[], [], ["--minimize=data", BRIEFLY], ["--minimize=cost", BRIEFLY], [BRIEFLY], ["--move-non-redundant"]]
        for seed in range(200 if IS_LONG else 12):
            draw = random.Random(seed)
            master = site()
            for i in range(draw.randrange(16)):
                group, template = draw.choice("abc"), draw.choice(["drbd"] * 6 + ["sharedfile"] * 3 + ["plain"])
                nodes = [f"{group}{k}" for k in draw.sample(range(4), 2 if template == "drbd" else 1)]
                master.add(f"{group}-vm{i}", template, nodes, [(1024, "loop")] if template == "sharedfile" else DISK, memory=draw.choice([2048, 8192]))
                master.instances[f"{group}-vm{i}"]["running"] = draw.random() < 0.8
            off = draw.sample(sorted(master.nodes), draw.randint(1, 3))
            task = draw.choice(tasks)
            with self.subTest(seed=seed, task=task, off=off):
                # Every node has the memory for any migration, so only the disks can keep an instance.
                stuck = {name for name, one in master.instances.items() if one["template"] != "sharedfile" and set(one["nodes"]) <= set(off)}
                done = self.run_tool("hbal", *(f"-O{node}" for node in off), *OUTAGE, *task, "-X", "--json", master=master)
                self.assertEqual(done.returncode, 3 if stuck else 0, done.stderr)
                self.assertEqual({name for name, nodes in master.places().items() if nodes[0] in off}, stuck)
                bare = {name for text in texts(json.loads(done.stdout), "warnings", "NO_MIRROR") for name in text.split(": ")[1].split(", ")}
                self.assertEqual(bare, {name for name, nodes in master.places().items() if set(nodes[1:]) & set(off)} - stuck)


class Fullest(SiteTest):
    def test_every_summary_counts_stopped_instances(self):
        master = site("a")
        add_stopped(master, "a2", 40960)
        # a2 has 4 GiB of its own, 8 GiB of a-db2, 40 GiB of the stopped instance and 8 GiB of reserve, out of 64 GiB.
        self.assertIn("93 % (memory of a2, with its N+1 reserve and stopped", self.plan(master, "-O", "a0", "-E", "--minimize=cost", BRIEFLY)["headline"])
        self.assertRegex(self.summary(master, "-O", "a0", "-E"), r"memory with its N\+1 reserve and stopped instances: (stays at )?93 % \(a2\)")

    def test_a_forthcoming_disk_counts(self):
        master = site("a")
        master.add("a-next", "plain", ["a2"], [(300000, "xenvg")], forthcoming=True)
        self.assertIn("80 % (disk of a2)", self.plan(master, "-O", "a0", *OUTAGE, "--minimize=cost", BRIEFLY)["headline"])
        self.assertIn("disk: stays at 80 % (a2)", self.summary(master, "-O", "a0", *OUTAGE))

    def test_the_verdict_says_if_a_start_would_break_n_plus_one(self):
        master = site("a")
        master.add("a-other", "drbd", ["a3", "a1"], DISK, memory=8192)
        add_stopped(master, "a1", 36864)
        self.assertIn("Afterwards, a1 would fail N+1 if its stopped instances were started.",
                      self.summary(master, "-O", "a0", *OUTAGE))


if __name__ == "__main__":
    main()
