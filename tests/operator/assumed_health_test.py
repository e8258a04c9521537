#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""--assume-healthy is never a default, and never hides what the inputs show."""
import json
import unittest

from complete_clusters import Fdb, Tidb
from written_cluster import AT_NOW, FORMATS, WrittenCluster, harness, text_of

OPTION, CODE = "--assume-healthy", "A-HEALTH-WAIVED"
PASSING = {"unchanged", "safe", "no-danger", "existing-problem"}


class AssumedHealth(WrittenCluster):
    def questions(self):
        stages = [*self.cluster.restart, "--then", *self.cluster.removal]
        return [(self.planner, "plan", *self.cluster.restart), (self.planner, "plan", *self.cluster.removal), (self.planner, "plan", *stages),
                (self.planner, "drain", f"--node={self.node}"), (self.planner, "roll"),
                (self.plugin, "plan", self.cluster.name, *self.cluster.restart), (self.plugin, "roll")]

    def break_cluster(self):
        self.cluster.crash(self.cluster.victim)
        self.cluster.lose_server(self.cluster.victim)
        self.write()

    def test_a_healthy_cluster_gets_the_same_plan(self):
        self.write()
        for question in self.questions():
            with self.subTest(question[1:]):
                plain, assumed = self.document(*question), self.document(*question, OPTION)
                self.assertEqual((assumed["verdict"], assumed["steps"], assumed["assumptions"]), (plain["verdict"], plain["steps"], plain["assumptions"]))

    def test_a_plan_is_unchanged_or_names_what_was_waived(self):
        self.break_cluster()
        for question in self.questions():
            with self.subTest(question[1:]):
                plain, assumed = self.document(*question), self.document(*question, OPTION)
                if CODE in json.dumps(assumed):
                    self.assertNotIn(assumed["verdict"], PASSING)
                else:
                    self.assertEqual((assumed["verdict"], assumed["steps"]), (plain["verdict"], plain["steps"]))

    def test_every_format_names_the_option_and_the_problem(self):
        self.break_cluster()
        waiver = next(one for one in self.document(self.planner, "plan", *self.cluster.restart, OPTION)["assumptions"] if one["code"] == CODE)
        for words in FORMATS:
            with self.subTest(words):
                text = text_of(self.planner("plan", *self.cluster.restart, OPTION, "--fail-on=unchecked", *words, status=3))
                self.assertIn("assume-healthy", text)
                self.assertIn(waiver["text"].partition(": ")[2][:30], text)

    def test_a_saved_plan_meets_a_later_problem(self):
        self.write()
        self.planner("plan", *self.cluster.restart, OPTION, "--save-plan=plan.json")
        self.break_cluster()
        for command in ("check", "resume"):
            done = self.run_tool("hplan", command, "plan.json", "live/files", AT_NOW, "--fail-on=unchecked", status=3)
            self.assertIn("these problems clear (--assume-healthy)", text_of(done))

    def test_health_reports_ignore_it(self):
        self.break_cluster()
        for ask, *words in ((self.planner, "status"), (self.planner, self.analysis), (self.plugin, "status"), (self.plugin, "analyze")):
            for style in ([], ["--json"]):
                with self.subTest((words, style)):
                    plain = ask(*words, *style)
                    assumed = ask(*words, *style, passed=[OPTION]) if ask == self.plugin else ask(*words, *style, OPTION)
                    self.assertEqual((assumed.returncode, assumed.stdout), (plain.returncode, plain.stdout))

    def test_a_default_is_ignored_with_a_warning(self):
        self.break_cluster()
        (self.work / "ballast.toml").write_text("".join(f"[{tool}]\nassume-healthy = true\n" for tool in ("hfdb", "htidb", "hplan")))
        self.planner("plan", *self.cluster.restart, "--save-plan=plan.json")
        check = (lambda *words, **options: self.run_tool("hplan", *words, **options), "check", "plan.json", "live/files", AT_NOW)
        for ask, *words in (*self.questions(), (self.plugin, "status"), (self.plugin, "status", "-A"), check):
            plain = ask(*words)
            for default in ({"BALLAST_CONFIG": "ballast.toml"}, {"BALLAST_ASSUME_HEALTHY": "true"}):
                with self.subTest((words, default)):
                    done = ask(*words, env=default)
                    self.assertEqual((done.returncode, done.stdout), (plain.returncode, plain.stdout))
                    self.assertIn("assume-healthy is ignored", done.stderr)


class FdbHealth(AssumedHealth, unittest.TestCase):
    sample, analysis = Fdb, "analyze"

    def test_a_blocked_outage_becomes_unchecked(self):
        self.break_cluster()
        for question in ((self.planner, "drain", f"--node={self.node}", "--temporary"), (self.planner, "roll"), (self.plugin, "roll")):
            with self.subTest(question[1:]):
                self.assertEqual(self.document(*question)["verdict"], "blocked")
                assumed = self.document(*question, OPTION)
                self.assertNotIn(assumed["verdict"], PASSING)
                self.assertIn(CODE, [one["code"] for one in assumed["assumptions"]])


class TidbHealth(AssumedHealth, unittest.TestCase):
    sample, analysis = Tidb, "show"

    def setUp(self):
        super().setUp()
        # The operator then waits for a store that is down, and the option waives that block.
        self.cluster.resource["metadata"]["annotations"] = {"tidb.pingcap.com/tikv-check-all-stores-up-before-upgrade": "true"}


if __name__ == "__main__":
    harness.main()
