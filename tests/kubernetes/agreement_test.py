#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""One question has one verdict and one exit status, however it is asked and printed.

The clusters are generated, and a script stands in for kubectl. In the short form, each question gets another third of the formats.
"""
import argparse
import copy
import json
import os
import pathlib
import random
import shlex
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
import roll_pools
from clusters_test import DENIED
from databases import write_program
from server import as_list

DATA = pathlib.Path(__file__).resolve().parents[2] / "data"
BILLING, ORDERS = f"--current={DATA}/tidb/billing", f"--current={DATA}/fdb/orders"
PLUGIN = "kubectl-ballast"
TABLE_FORMATS = [["--format=text"], ["--format=brief"], ["--json"], ["--format=markdown"]]
PLAN_FORMATS = [*TABLE_FORMATS, ["--format=markdown", "--summary"], ["--format=shell"], ["--format=html"]]
# Each policy has its option, its value, and the verdicts that fail it.
DANGERS = {"blocked", "unsafe", "deleted", "unhealthy"}
DANGER = ("fail-on", "danger", DANGERS)
UNCHECKED = ("fail-on", "unchecked", DANGERS | {"caution", "unchecked"})
DETAILED = ("detailed-exit-code", "true", DANGERS)
NEVER = ("fail-on", "never", set())
DENY_DRY_RUN = f'case "$*" in *--dry-run*) printf %s {shlex.quote(DENIED)} >&2; exit 1 ;; esac\n'
ZONES = {f"n{i}": f"z{i % 3}" for i in range(6)}


def verdict_in(text):
    document = json.loads(text)
    if "clusters" in document.get("tables", {}):
        return document["tables"]["clusters"][0]["verdict"]
    return document.get("verdict") or document["summary"]["verdict"]


def flag_of(policy):
    option, value, _ = policy
    return f"--{option}" if value == "true" else f"--{option}={value}"


def status_for(verdict, policy):
    if verdict in policy[2]:
        return 3
    return 2 if policy is DETAILED and verdict not in ("unchanged", "healthy") else 0


class Questions(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.plan = self.directory / "plan.json"
        self.environment, self.questions = {}, 0

    def ask(self, *words, status=(0, 2, 3), env=None):
        return harness.run(*words, status=status, env=self.environment | (env or {}), cwd=self.directory)

    def verdict(self, *words, **options):
        return verdict_in(self.ask(*words, "--json", **options).stdout)

    def defaults(self, tool, option, value):
        """The same option as a variable, and in a configuration file."""
        file = self.directory / "ballast.toml"
        file.write_text(f"[{tool}]\n{option} = {value}\n")
        return [{f"BALLAST_{option.upper().replace('-', '_')}": value}, {"BALLAST_CONFIG": str(file)}]

    def assert_agreement(self, tool, words, formats, policy):
        """Returns the verdict."""
        verdict = self.verdict(*words, flag_of(policy))
        status = status_for(verdict, policy)
        self.questions += 1
        for output in harness.sample(formats, 3, self.questions):
            self.ask(*words, flag_of(policy), *output, status=status)
            if policy is DANGER:
                self.ask(*words, *output, status=status)
        for env in harness.sample(self.defaults(tool, *policy[:2]), 2, self.questions):
            self.assertEqual(self.verdict(*words, status=status, env=env), verdict, (words, env))
        return verdict

    def serve(self, tool):
        """Makes a cluster with one database and its budget. Returns the manifests of both."""
        nodes = list(ZONES)
        database = roll_pools.Tidb("db", ZONES, {"pd": nodes[:3], "tikv": nodes, "tidb": nodes[3:]}, 3, ["zone", "host"])
        if tool == "hfdb":
            database = roll_pools.make_fdb(random.Random(1), "db", ZONES, {"storage": nodes, "log": nodes[:4]}, "double")
        budget = database.budget("maxUnavailable", 2)
        files = self.directory / tool
        roll_pools.Pool(ZONES, [database], [], [budget], set(ZONES)).write(files)
        write_program(files / "kubectl", DENY_DRY_RUN + roll_pools.KUBECTL)
        self.environment = {"FILES": str(files), "PATH": f"{files}:{os.environ['PATH']}"}
        return [{key: value for key, value in next(iter(part.objects())).items() if key != "status"} for part in (database, budget)]

    def comparison(self, base, head):
        (self.directory / "base.json").write_text(as_list(base))
        (self.directory / "head.json").write_text(as_list(head))
        return [PLUGIN, "plan", "--previous=base.json", "-f", "head.json", "--no-exec"]


class Planners(Questions):
    def test_plans_and_their_checks(self):
        for verdict, policy, tool, command, inputs, question in [
            ("safe", UNCHECKED, "hfdb", "plan", ORDERS, "--set=storageServersPerPod=2"),
            ("blocked", DANGER, "hfdb", "plan", ORDERS, "--goal=hosts=3"),
            ("safe", DETAILED, "hfdb", "roll", ORDERS, "--max-nodes=1"),
            ("unsafe", DANGER, "htidb", "plan", BILLING, "--set=version=v8.1.0"),
            ("blocked", NEVER, "htidb", "plan", BILLING, "--set=tikv.replicas=2"),
            ("caution", UNCHECKED, "htidb", "plan", BILLING, "--goal=hosts=2"),
            ("blocked", DETAILED, "htidb", "plan", BILLING, "--set=tikv.replicas=2"),
        ]:
            with self.subTest(question):
                words = [tool, command, inputs, question, f"--save-plan={self.plan}"]
                self.assertEqual(self.assert_agreement(tool, words, PLAN_FORMATS, policy), verdict)
                check = ["hplan", "check", inputs, self.plan]
                self.assertEqual(self.assert_agreement("hplan", check, TABLE_FORMATS, policy), verdict)

    def test_resume_says_what_the_planner_says(self):
        for tool, inputs, question in [("htidb", BILLING, "--set=pvReclaimPolicy=Delete"), ("htidb", BILLING, "--goal=hosts=2"),
                                       ("hfdb", ORDERS, "--goal=data=40"), ("hfdb", ORDERS, "--goal=zone")]:
            planned = self.ask(tool, "plan", inputs, question, "--detailed-exit-code", f"--save-plan={self.plan}")
            rest = self.ask("hplan", "resume", inputs, self.plan, "--detailed-exit-code", "--json", status=planned.returncode)
            saved, today = json.loads(self.plan.read_text()), json.loads(rest.stdout)
            for key in ("verdict", "goal", "blocked", "warnings", "assumptions", "steps"):
                self.assertEqual(today.get(key), saved.get(key), (question, key))

    def test_check_states_the_age_of_the_inputs(self):
        planned = self.ask("htidb", "plan", BILLING, "--set=tidb.replicas=3", f"--save-plan={self.plan}", "--json")
        (age,) = (entry["text"] for entry in json.loads(planned.stdout)["assumptions"] if entry["code"] == "A-INPUT-TIME")
        for output in TABLE_FORMATS:
            self.assertIn(age, self.ask("hplan", "check", BILLING, self.plan, *output).stdout)

    def test_check_notices_a_missed_goal(self):
        self.ask("htidb", "plan", BILLING, "--goal=data=4", f"--save-plan={self.plan}")
        self.assertNotIn("W-GOAL-MISSED", self.ask("hplan", "check", BILLING, self.plan, "--json").stdout)
        smaller = [f"--set={one.partition('=')[0]}=7" for one in json.loads(self.plan.read_text())["goal"]["set"]]
        self.assertIn("W-GOAL-MISSED", self.ask("hplan", "check", BILLING, self.plan, "--json", *smaller).stdout)

    def test_check_rejects_a_spread(self):
        self.ask("hfdb", "spread", ORDERS, "--domains=3", f"--save-plan={self.plan}")
        self.ask("hplan", "check", ORDERS, self.plan, status=1)

    def test_a_file_option_writes_or_warns(self):
        commands = [["hfdb", ORDERS, *words.split()] for words in ("plan", "status", "groups", "spread --domains=3", "roll", "fix-addresses")]
        for words in [*commands, ["htidb", BILLING, "show"], ["htidb", BILLING, "convert", "--to=list"]]:
            for option in ("--save-plan", "--metrics", "--report"):
                self.plan.unlink(missing_ok=True)
                errors = self.ask(*words, f"{option}={self.plan}", status=(0, 1, 3)).stderr
                self.assertNotEqual(self.plan.exists(), f"{option} has no effect" in errors or f"{option} belongs to" in errors, (words, option))
        for env in self.defaults("hfdb", "save-plan", "plan.json"):
            self.assertNotIn("--save-plan", self.ask("hfdb", "status", ORDERS, env=env).stderr)


class Plugin(Questions):
    def assert_same_for_all(self, tool, words, formats, policy):
        verdict = self.assert_agreement(tool, [*words, "-n", "db"], formats, policy)
        self.assertEqual(self.assert_agreement(tool, [*words, "-A"], TABLE_FORMATS, policy), verdict)
        return verdict

    def test_comparisons(self):
        for tool, policy, index, edit in [
            ("htidb", DANGER, 0, lambda spec: spec["tikv"].update(replicas=5)),
            ("htidb", DANGER, 0, lambda spec: spec["tikv"].update(replicas=9)),
            ("htidb", DANGER, 0, lambda spec: spec.update(version="v7.1.0")),
            ("htidb", NEVER, 0, lambda spec: spec.update(version="v7.1.0")),
            ("hfdb", UNCHECKED, 0, lambda spec: spec.update(storageServersPerPod=2)),
            ("hfdb", DETAILED, 1, lambda spec: spec.update(maxUnavailable=4)),
        ]:
            with self.subTest(tool=tool, policy=flag_of(policy)):
                base = self.serve(tool)
                head = copy.deepcopy(base)
                edit(head[index]["spec"])
                words = self.comparison(base, head)
                verdict = self.assert_same_for_all(tool, words, PLAN_FORMATS, policy)
                self.ask(*words, "-n", "db", flag_of(policy), f"--save-plan={self.plan}", "--save=saved", status=status_for(verdict, policy))
                self.assertNotEqual(verdict, "unchanged")
                self.assertEqual(verdict_in(self.plan.read_text()), verdict)
                self.assertEqual(self.verdict("hplan", "check", "--current=saved", self.plan), verdict)

    def test_a_comment_has_the_status_of_its_plan(self):
        comment = ["--format=markdown", "--summary"]
        for tool, edit in [
            ("htidb", lambda spec: spec["tikv"].update(replicas=2)),
            ("htidb", lambda spec: spec["pd"].update(replicas=1)),
            ("htidb", lambda spec: spec["tikv"].update(storageClassName="other")),
            ("htidb", lambda spec: spec.update(version="v7.1.0")),
            ("hfdb", lambda spec: spec.update(storageServersPerPod=2)),
            ("hfdb", lambda spec: spec.update(version="7.1.0")),
        ]:
            base = self.serve(tool)
            head = copy.deepcopy(base)
            edit(head[0]["spec"])
            for access in (["--offline"], ["-n", "db"]):
                plan = json.loads(self.ask(*self.comparison(base, head), *access, "--json").stdout)
                if "tables" in plan:
                    plan = plan["tables"]["clusters"][0]["document"]

                words = [*self.comparison(base, head), *access]
                with self.subTest(tool=tool, access=access, headline=plan["headline"]):
                    for policy in (DANGER, UNCHECKED):
                        self.assertEqual(self.assert_agreement(tool, words, [*TABLE_FORMATS, comment], policy), plan["verdict"])
                    for name in sorted({one["code"] for one in plan.get("blocked", []) + plan["warnings"]} | {plan["verdict"]}):
                        accept = f"--accept=db/{'fdb' if tool == 'hfdb' else 'tc'}/{head[0]['metadata']['name']}={name}"
                        status = self.ask(*words, accept, flag_of(UNCHECKED), "--json").returncode
                        self.ask(*words, accept, flag_of(UNCHECKED), *comment, status=status)

    def test_deletion(self):
        for tool in ("hfdb", "htidb"):
            words = [*self.comparison(self.serve(tool), []), "--offline"]
            self.assertEqual(self.assert_agreement(tool, words, TABLE_FORMATS, DANGER), "deleted")
            for env in self.defaults(tool, "fail-on", "dagner"):
                self.assertIn("dagner", self.ask(*words, env=env, status=1).stderr)

    def test_random_edits_and_drains_need_no_option(self):
        draw = random.Random(harness.OPTIONS.seed)
        for tool in ("hfdb", "htidb"):
            base = self.serve(tool)
            head = copy.deepcopy(base)
            edit = {"version": draw.choice(["7.1.0", "7.3.70", "7.4.5"]), "storageServersPerPod": draw.randint(1, 2)}
            if tool == "htidb":
                edit = {"version": draw.choice(["v7.1.0", "v8.5.6"]), "tikv": head[0]["spec"]["tikv"] | {"replicas": draw.randint(2, 7)}}
            head[0]["spec"].update(edit)
            nodes = [f"--node={node}" for node in draw.sample(sorted(ZONES), draw.randint(1, 3))]
            for words in (self.comparison(base, head), [PLUGIN, "drain", *nodes], [PLUGIN, "roll", *nodes]):
                self.assert_same_for_all(tool, words, [draw.choice(PLAN_FORMATS)], DANGER)

    def test_health_and_drain(self):
        self.serve("htidb")
        self.assertEqual(self.assert_same_for_all("htidb", [PLUGIN, "status", "--no-exec"], TABLE_FORMATS, UNCHECKED), "unchecked")
        self.assertEqual(self.assert_same_for_all("htidb", [PLUGIN, "drain", "--node=n0", "--node=n1"], PLAN_FORMATS, DETAILED), "blocked")

    def test_roll_obeys_the_defaults(self):
        self.serve("htidb")
        self.assert_agreement("htidb", [PLUGIN, "roll", "-A"], PLAN_FORMATS, DETAILED)
        waves = [len(roll_pools.waves(json.loads(self.ask(PLUGIN, "roll", "-A", "--json", env=env).stdout)))
                 for env in [{}, *self.defaults("htidb", "max-nodes", "1")]]
        self.assertEqual(waves, [3, 6, 6])

    def test_files_of_a_table(self):
        deletion = self.comparison(self.serve("htidb"), [])
        self.assertIn("--save-plan has no effect", self.ask(*deletion, "-n", "db", f"--save-plan={self.plan}").stderr)
        self.ask(PLUGIN, "status", "-A", "--metrics=flag.prom")
        self.ask(PLUGIN, "status", "-A", env={"BALLAST_METRICS": "default.prom"})
        self.assertEqual(*((self.directory / name).read_text() for name in ("flag.prom", "default.prom")))

    def test_options_reach_the_planner(self):
        self.serve("htidb")
        self.assertEqual(json.loads(self.ask(PLUGIN, "plan", "-n", "db", "--json").stdout)["options"], {"name": "db", "namespace": "db"})
        self.assertNotIn("ballast-plan", self.ask(PLUGIN, "plan", "-n", "db", "-o", "text", env={"BALLAST_FORMAT": "json"}).stdout)
        self.assertEqual(len(roll_pools.waves(json.loads(self.ask(PLUGIN, "roll", "-A", "--", "--node=n0", "--json").stdout))), 1)
        self.ask(PLUGIN, "plan", "-n", "db", "--", BILLING, status=1)
        self.ask(PLUGIN, "roll", "-A", env={"BALLAST_FAIL_ON": "dagner"}, status=1)

    def test_stages_of_manifests_and_assignments(self):
        cluster, _ = self.serve("htidb")
        cluster["spec"]["tidb"]["replicas"] = 4
        (self.directory / "next.json").write_text(json.dumps(cluster))
        words = [PLUGIN, "plan", "-n", "db", "--set=tidb.replicas=2", "--then", "-f", "next.json", "--stages=stages", "--json"]
        stages = json.loads(self.ask(*words).stdout)["stages"]
        self.assertEqual([(one["totals"].get("removed", 0), one["totals"].get("added", 0)) for one in stages], [(1, 0), (0, 2)])
        self.assertEqual(len(list((self.directory / "stages").glob("*.yaml"))), 2)

    def test_a_route_can_be_pasted(self):
        self.serve("hfdb")
        route = json.loads(self.ask(PLUGIN, "plan", "-n", "db", "--set=version=7.4.5", "--set=storageServersPerPod=2", "--json").stdout)["route"]
        words = shlex.split(route["command"])
        self.assertEqual(words[:2], ["kubectl", "ballast"])
        stages = json.loads(self.ask(PLUGIN, *words[2:], "--json", status=0).stdout)["stages"]
        self.assertEqual([one["verdict"] for one in stages], [one["verdict"] for one in route["stages"]])

    def test_order_of_options(self):
        self.serve("htidb")
        options = ["--goal=hosts=1", f"--save-plan={self.plan}"]
        self.assertEqual(*(self.ask(PLUGIN, "plan", *order, status=(0, 1, 3)).returncode for order in (options, options[::-1])))


class Defaults(Questions):
    def test_old_inputs_need_attention_but_keep_their_verdict(self):
        self.assertEqual(self.verdict("hfdb", "status", ORDERS), "healthy")
        self.assertEqual(self.verdict("hfdb", "status", ORDERS, "--metrics=out.prom"), "healthy")
        self.assertRegex((self.directory / "out.prom").read_text(), r"(?m)^ballast_cluster_needs_attention.* 1$")

    def test_a_deletion_fails_although_it_has_no_script(self):
        words = [*self.comparison(self.serve("htidb"), []), "-n", "db"]
        self.assertRegex(self.ask(*words, "--format=shell", status=3).stdout, "^#!/bin/sh\necho .*\nexit 3\n$")

    def test_a_usage_error_is_an_error(self):
        self.serve("htidb")
        for scope in (["-n", "db"], ["-A"]):
            self.ask(PLUGIN, "plan", *scope, "--", "--max-passes=9", status=1)
            self.ask(PLUGIN, "plan", *scope, "--detailed-exitcode", status=1)

    def test_a_drain_is_an_eviction(self):
        self.serve("hfdb")
        words = [PLUGIN, "drain", "-n", "db", "--node=n0", "--node=n1"]
        self.assertEqual(self.assert_agreement("hfdb", words, PLAN_FORMATS, DANGER), "blocked")
        self.assertEqual(*(json.loads(self.ask(*words, *more, "--json").stdout)["blocked"] for more in ([], ["--temporary"])))
        self.assertIn("processGroupsToRemove", self.ask(*words, "--permanent", "--json").stdout)
        self.ask(*words, "--permanent", "--temporary", status=1)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    harness.main(parser)
