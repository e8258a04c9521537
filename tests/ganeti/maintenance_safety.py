#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""hsqueeze and hroller keep the protection of random healthy clusters, and give one result in every format.

The clusters have DRBD, plain and shared storage, and up to three node groups. The models in tests/model judge the results.
"""
import argparse
import collections
import itertools
import json
import pathlib
import random
import re
import subprocess
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "model"))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "scripts"))
import fake_ganeti
import ganeti_rules
import ganeti_scripts
import harness
import maintenance
import mixed_sites
import takeovers
from fake_master import FakeMaster
from master_test import MasterTest

LIGHT = {"templates": ("drbd", "plain", *["rbd"] * 12, *["sharedfile"] * 6), "nodes": (3, 7), "load": (0.05, 0.55)}
GIB = takeovers.GIB


def clusters(name, **shape):
    for number in range(harness.OPTIONS.count):
        rng = random.Random(f"{name} {harness.OPTIONS.seed} {number}")
        yield number, takeovers.healthy_cluster(rng, groups=rng.randint(1, 3), **shape)


def sites(name, load):
    for number in range(harness.OPTIONS.count):
        yield number, mixed_sites.mixed_site(random.Random(f"{name} {harness.OPTIONS.seed} {number}"), load)


def snapshot(nodes, instances):
    """Nodes are (name, GiB, group, role), with the role S for standby. Instances are (name, GiB, template, nodes...)."""
    groups = sorted({node[2] for node in nodes})
    free = {node[0]: node[1] - sum(one[1] for one in instances if one[3] == node[0]) for node in nodes}
    return "\n".join([
        *(f"{group}|{group}|preferred||" for group in groups), "",
        *(f"{name}|{gib * GIB}|0|{free[name] * GIB}|900000|800000|16|{role.replace('S', 'Y')}|{group}|12|{'htools:standby:auto' * (role == 'S')}"
          for name, gib, group, role in nodes), "",
        *(f"{name}|{gib * GIB}|1024|1|running|Y|{primary}|{''.join(secondary)}|{template}||1" for name, gib, template, primary, *secondary in instances),
        "", "", takeovers.POLICY, *(group + takeovers.POLICY for group in groups), ""])


def output(tool, text, *words):
    return harness.run(tool, "-t", "-", *words, input=text).stdout


def plan_of(tool, text, *words):
    return harness.plan(tool, "-t", "-", *words, input=text)


def subjects(plan, action):
    return [step["subject"]["name"] for step in plan["steps"] if step["action"] == action]


def squeeze_of(text, *words):
    return maintenance.read_squeeze(text, output("hsqueeze", text, "-C", *words))


def only_group(text, uuid):
    groups, nodes, instances, *rest = ganeti_rules.sections(text)
    nodes = [line for line in nodes if line.split("|")[8] == uuid]
    names = {line.split("|")[0] for line in nodes}
    instances = [line for line in instances if line.split("|")[6] in names]
    return "\n".join("".join(line + "\n" for line in block) for block in (groups, nodes, instances, *rest))


def has_idle_node(text):
    """Whether some node is plainly not needed: its instances can migrate live, and any other node of its group could run them all."""
    cluster = takeovers.Cluster(text)
    for name, node in cluster.nodes.items():
        others = [other for other in cluster.nodes if other != name and cluster.group[other] == cluster.group[name]]
        used = sum(one.memory for one in cluster.instances.values() if cluster.group[one.primary] == cluster.group[name])
        is_free = all(one.template in ganeti_rules.SHARED and not cluster.is_restarted_by_a_move(one.name) for one in cluster.held_by(node))
        if is_free and not node.is_master and len(others) > 1 and all(cluster.nodes[other].total > used + 4 * GIB for other in others):
            return True
    return False


class Squeezing(MasterTest):
    def test_default_plans_do_no_harm(self):
        powered_off = held_back = 0
        for number, text in clusters("squeeze", **LIGHT):
            with self.subTest(number):
                listed, plan = squeeze_of(text), plan_of("hsqueeze", text)
                self.assertEqual(maintenance.squeeze_faults(text, listed), set(), text)
                self.assertIsNone(ganeti_rules.replay(text, plan), text)
                self.assertTrue(listed.off or not has_idle_node(text), text)
                powered_off += len(listed.off)

                # The listing, the commands and the plan agree.
                self.assertEqual(output("hsqueeze", text, "--no-headers").split(), listed.on + listed.off)
                self.assertEqual((subjects(plan, "power_on"), subjects(plan, "power_off")), (listed.on, listed.off))
                cluster, places = takeovers.Cluster(text), []
                for name, commands in listed.jobs:
                    maintenance.run_job(cluster, name, commands)
                    places.append((name, cluster.place(cluster.instances[name])))
                self.assertEqual([(step["subject"]["name"], step["to"]) for step in plan["steps"] if step["subject"]["kind"] == "instance"], places)

                bare = squeeze_of(text, "--target-resources=0")
                self.assertEqual(maintenance.squeeze_faults(text, bare, keeps_reserve=False), set(), text)
                held_back += "ends a takeover" in maintenance.squeeze_faults(text, bare)
        self.assertGreater(powered_off, harness.OPTIONS.count / 2)
        self.assertGreater(held_back, harness.OPTIONS.count / 4, "--target-resources=0 must give the reserve up")

    def test_mixed_sites_keep_the_goals_of_a_repair(self):
        switched = collections.Counter()
        for number, text in sites("goals", (0.05, 0.6)):
            for words in ([], ["--minimal-resources=0.5", "--target-resources=8"], ["--minimal-resources=16"]):
                with self.subTest(number, words=words):
                    listed, plan = squeeze_of(text, *words), plan_of("hsqueeze", text, *words)
                    self.assertEqual(maintenance.squeeze_faults(text, listed), set(), text)
                    self.assertIsNone(ganeti_rules.replay(text, plan), text)
                    switched.update(on=len(listed.on), off=len(listed.off))
        self.assertGreater(switched["off"], harness.OPTIONS.count)
        self.assertGreater(switched["on"], harness.OPTIONS.count / 4)

    def test_the_run_after_a_power_on_fills_the_node(self):
        text = snapshot([("n1", 16, "a", "M"), ("n2", 16, "a", "S")], [("web1", 7, "rbd", "n1"), ("web2", 8, "rbd", "n1")]).replace("|Y|a|", "|N|a|")
        self.assertEqual(len(squeeze_of(text).jobs), 1)
        plan = plan_of("hsqueeze", text.replace("htools:standby:auto", ""))
        self.assertEqual((plan["steps"], [one["code"] for one in plan["blocked"]]), ([], ["NOT_ENOUGH_CAPACITY"]))
        self.assertIn("hbal", plan["blocked"][0]["remedies"][0]["text"])

    def test_a_node_below_the_target_is_relieved(self):
        text = snapshot([(f"n{i}", 32, "a", "N" if i else "M") for i in range(5)], [(f"vm{i}", 4, "rbd", "n0") for i in range(7)])
        listed = squeeze_of(text, "--target-resources=12")
        self.assertEqual(len(listed.off), 3)
        self.assertEqual(len(listed.jobs), len({name for name, _ in listed.jobs}), "each instance moves once")

    def test_each_group_is_planned_alone(self):
        for number, text in itertools.islice(clusters("groups", **LIGHT), harness.OPTIONS.count // 2):
            with self.subTest(number):
                whole = squeeze_of(text)
                parts = [squeeze_of(only_group(text, uuid)) for uuid in sorted(set(takeovers.Cluster(text).group.values()))]
                self.assertEqual(whole.jobs, [job for part in parts for job in part.jobs], text)
                self.assertCountEqual(whole.off, [node for part in parts for node in part.off], text)

    def test_a_failure_that_strands_one_instance_must_not_strand_more(self):
        text = snapshot([("big", 128, "a", "M"), ("n2", 32, "a", "N"), ("n3", 32, "a", "N")],
                        [("huge", 100, "rbd", "big"), ("vm1", 20, "rbd", "big"), ("vm2", 4, "rbd", "n2")])
        self.assertEqual(len(squeeze_of(text).off), 1)

    def test_one_group_grows_while_another_shrinks(self):
        master = FakeMaster({name: {"xenvg": 400000} for name in ("a1", "a2", "a3", "b1", "b2", "b3")})
        master.groups["uuid-b"] = {"name": "lab", "diskparams": {}}
        master.nodes["a3"].update(offline=True, powered=False, tags=["htools:standby:auto"])
        for i in range(8):
            master.add(f"web{i}", "sharedfile", [f"a{i % 2 + 1}"], [(1024, "loop")], memory=15330)
        for i in (1, 2, 3):
            master.nodes[f"b{i}"]["group.uuid"] = "uuid-b"
            master.add(f"test{i}", "sharedfile", [f"b{i}"], [(1024, "loop")])
        listing = self.succeed("hsqueeze", master=master).stdout
        self.assertEqual(listing, "'Nodes to online'\na3\n'Nodes to offline'\nb3\n")
        # The size of a3 is not known before it is on, so the shortage of its group remains.
        self.assertEqual(self.run_tool("hsqueeze", "-X", master=master).returncode, 3)
        self.assertEqual([name for name, node in master.nodes.items() if node["offline"] or not node["powered"]], ["b3"])
        self.assertIn(master.places()["test3"], (["b1"], ["b2"]))

    def test_commands_change_the_flags_as_ganeti_demands(self):
        text = snapshot([("a1", 16, "a", "M"), ("a2", 16, "a", "S"), *((f"b{i}", 16, "b", "N") for i in (1, 2, 3))],
                        [("web1", 7, "sharedfile", "a1"), ("web2", 8, "sharedfile", "a1"), *((f"test{i}", 1, "sharedfile", f"b{i}") for i in (1, 2, 3))])
        commands = output("hsqueeze", text, "-C").partition("Commands to run:")[2]
        ganeti_scripts.install_stand_ins(self.work)
        model = takeovers.Cluster(text)
        # A failed migration must not lead to a power cut.
        for failing, off in (("", ["b3"]), ("test3", [])):
            cluster = fake_ganeti.Cluster([fake_ganeti.Node(name, offline=node.is_off, powered=not node.is_off) for name, node in model.nodes.items()],
                                          [fake_ganeti.Instance(one.name, one.primary, "", one.template) for one in model.instances.values()])

            def before_change(words, cluster=cluster, failing=failing):
                if "--offline=no" in words:  # The stand-in for socat does not wait.
                    for _ in range(fake_ganeti.POLLS + 1):
                        cluster.pass_time()
                return "exit 1" if failing in words else None

            with ganeti_scripts.serving(ganeti_scripts.Master(cluster, before_change=before_change), self.work):
                subprocess.run(["sh", "-c", commands], env=ganeti_scripts.script_environment(self.work, self.work / "bin"), capture_output=True, check=False)
            self.assertEqual(cluster.harm, [])
            self.assertEqual([name for name, node in cluster.nodes.items() if node.offline], off)
            self.assertEqual([name for name, node in cluster.nodes.items() if not node.powered], off)

    def test_saved_plan_is_rejected_once_it_crosses_groups(self):
        nodes = [("n1", 16, "a", "M"), ("n2", 16, "a", "N"), ("n3", 16, "a", "N"), ("far", 16, "b", "N")]
        instances = [(f"vm{i}", 1, "rbd", f"n{i}") for i in (1, 2, 3)]
        (self.work / "plan.json").write_text(json.dumps(plan_of("hsqueeze", snapshot(nodes, instances))))
        harness.run("hplan", "check", "-t", "-", self.work / "plan.json", input=snapshot(nodes, instances))
        regrouped = snapshot([(name, gib, "b" if name == "n3" else group, role) for name, gib, group, role in nodes], instances)
        for command in ("check", "resume"):
            done = harness.run("hplan", command, "-t", "-", self.work / "plan.json", input=regrouped, status=3)
            self.assertIn("which is in the node group a", " ".join((done.stdout + done.stderr).split()))


class Rebooting(unittest.TestCase):
    def listing_and_plan(self, text, *words):
        """Also checks that they have the same groups and moves, and name the same instances as unable to leave."""
        done = harness.run("hroller", "-t", "-", "--print-moves", "--no-headers", *words, input=text)
        listed, plan = maintenance.read_reboots(done.stdout), plan_of("hroller", text, *words)
        planned = [([], {}) for _ in range(plan["steps"][0]["ganeti"]["reboot_groups"])]
        for step in plan["steps"]:
            nodes, moves = planned[step["ganeti"]["reboot_group"] - 1]
            if step["action"] == "reboot":
                nodes.append(step["subject"]["name"])
            elif step["reason"]["code"] == "EMPTY_NODE" and set(step["from"].values()) != set(step["to"].values()):
                moves[step["subject"]["name"]] = (step["to"]["primary"], step["to"].get("secondary"))
        self.assertEqual(listed, planned, text)
        self.assertEqual(re.findall(r"^Warning: (\S+) is ", done.stderr, re.MULTILINE), [one["subject"]["name"] for one in plan["blocked"]], text)
        self.assertIsNone(ganeti_rules.replay(text, plan), text)
        return listed, plan

    def test_no_mirrored_instance_is_stopped(self):
        planned = 0
        for number, text in clusters("reboot", load=(0.35, 0.65)):
            cluster = takeovers.Cluster(text)
            # Leaving out a node in the middle makes htools move its instances too.
            tagged = re.sub(r"^(node\d[^1]\|.*\|12\|)", r"\1old", text, flags=re.MULTILINE)
            for words in ([], ["--node-tags=old"], ["--full-evacuation"], ["--ignore-non-redundant"]):
                with self.subTest(number, words=words):
                    done = harness.run("hroller", "-t", "-", *words, input=tagged, status=(0, 1))
                    if done.returncode:  # A healthy cluster need not have the capacity for its plain instances.
                        self.assertRegex(done.stderr, "^Error: (Not enough capacity|Failed to migrate)")
                        continue
                    listed, plan = self.listing_and_plan(tagged, *words)
                    self.assertEqual([name for name in subjects(plan, "stop") if cluster.instances[name].template == "drbd"], [], tagged)
                    self.assertEqual(maintenance.reboot_faults(tagged, listed, migrates=not plan["blocked"]), set(), tagged)
                    planned += 1
        self.assertGreater(planned, 2 * harness.OPTIONS.count)

    def test_mixed_sites_stop_only_what_cannot_migrate(self):
        pinned = 0
        for number, text in sites("stops", (0.2, 0.9)):
            site = maintenance.Site(text)
            gpus = {name for name, one in site.instances.items() if one.runs and "gpu:" in site.instance_rows[name][9]}
            for words in ([], ["--ignore-non-redundant"], ["--ignore-non-redundant", "--full-evacuation"], ["--skip-non-redundant"]):
                with self.subTest(number, words=words):
                    done = harness.run("hroller", "-t", "-", *words, input=text, status=(0, 1))
                    if done.returncode:
                        self.assertNotEqual(words, ["--ignore-non-redundant"], "this option always gives a plan")
                        self.assertRegex(done.stderr, "^Error: (Not enough capacity|Failed to migrate|Cannot create node graph)")
                        self.assertFalse(any(f"can take {name} " in done.stderr for name in gpus), done.stderr)
                        continue
                    plan = plan_of("hroller", text, *words)
                    self.assertIsNone(ganeti_rules.replay(text, plan), text)
                    self.assertEqual(maintenance.needless_stops(text, plan), [], text)
                    self.assertFalse(gpus & {one["subject"]["name"] for one in plan["blocked"]}, text)
                    for name in gpus & set(subjects(plan, "stop")):
                        is_asked_for = site.instances[name].template == "plain" and "--ignore-non-redundant" in words
                        self.assertTrue(is_asked_for or f"Warning: {name} is stopped while" in done.stderr, text)
                        pinned += 1
        self.assertGreater(pinned, harness.OPTIONS.count / 4)

    def test_packing_beside_the_reserve(self):
        """First fit puts `small` on n3, and then only the memory of `db` is left for `large`."""
        for order in itertools.permutations([("small", 4, "rbd", "n1"), ("large", 8, "rbd", "n1")]):
            text = snapshot([("n1", 64, "a", "M"), ("n3", 9, "a", "N"), ("n4", 5, "a", "N"), ("n2", 17, "a", "N")], [("db", 16, "drbd", "n1", "n2"), *order])
            self.assertEqual(subjects(self.listing_and_plan(text)[1], "stop"), [])

    def test_every_format_names_the_instance_that_cannot_leave(self):
        for order in itertools.permutations([("db", 16, "drbd", "n1", "n2"), ("shop", 8, "rbd", "n1")]):
            text = snapshot([("n1", 64, "a", "M"), ("n2", 20, "a", "N")], order)
            self.assertEqual(subjects(self.listing_and_plan(text)[1], "stop"), ["shop"])
            for name in ("brief", "markdown", "html", "shell"):
                done = harness.run("hroller", "-t", "-", "--format", name, input=text, status=3)
                self.assertRegex(" ".join(done.stdout.split()), r"shop\S* is stopped while", name)

    def test_migration_needs_no_disk_space(self):
        text = snapshot([("n1", 64, "a", "M"), ("n2", 64, "a", "N")], [("db", 16, "drbd", "n1", "n2")]).replace("|800000|", "|0|")
        self.assertEqual(subjects(self.listing_and_plan(text)[1], "migrate"), ["db", "db"])

    def test_split_instance_migrates_to_its_secondary(self):
        text = snapshot([("n1", 64, "a", "M"), ("n2", 64, "a", "N"), ("far", 64, "b", "N")], [("db", 16, "drbd", "n1", "far")])
        for words in ([], ["-G", "a"]):
            self.assertEqual(subjects(self.listing_and_plan(text, *words)[1], "migrate"), ["db", "db"])


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=400 if harness.IS_LONG else 40)
    parser.add_argument("tests", nargs="*", metavar="CLASS[.TEST]")
    options = harness.parse_args(parser)
    MasterTest.bin = options.bin
    sys.exit(not unittest.main(argv=["test", *options.tests], exit=False).result.wasSuccessful())
