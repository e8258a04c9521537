#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""What a plan still shows and does without the values that may be passwords. free_text_test.py checks that it never has them."""
import copy
import hashlib
import json
import pathlib
import shutil
import sys
import tempfile
import unittest

import yaml

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
from complete_clusters import Fdb, Tidb

NOW = 1796126400
HIDDEN = {"hidden": True}
OLD, NEW, UNCHANGED = "first-made-up", "second-made-up", "third-made-up"


class Rotation:
    """The live object has one password, and next.yaml has another."""

    def setUp(self):
        temporary = tempfile.TemporaryDirectory()
        self.addCleanup(temporary.cleanup)
        self.work = pathlib.Path(temporary.name)
        self.cluster = self.sample(harness.ROOT / "data", 1, NOW)
        self.set_password(self.cluster.resource["spec"], OLD)
        self.cluster.write(self.work)
        for name, password in (("earlier.yaml", OLD), ("next.yaml", NEW)):
            manifest = copy.deepcopy({key: value for key, value in self.cluster.resource.items() if key != "status"})
            self.set_password(manifest["spec"], password)
            (self.work / name).write_text(yaml.safe_dump(manifest))

    def run_tool(self, *words, status=(0, 3), **options):
        return harness.run(*words, cwd=self.work, status=status, **options)

    def plan(self, *words, **options):
        return self.run_tool(self.cluster.tool, "plan", "files", f"--now={NOW}", *words, **options)

    def change(self, *words):
        (difference,) = json.loads(self.plan("--json", *words).stdout)["differences"]
        return difference.get("from"), difference.get("to")

    def hplan(self, command, state, *words, **options):
        now = [f"--now={NOW}"] if state == "files" else []
        return self.run_tool("hplan", command, "plan.json", f"--current={state}", *now, *words, **options)

    def test_a_plan_says_what_happens_to_the_field(self):
        self.assertEqual(self.change("-f", "next.yaml"), (HIDDEN, HIDDEN))
        self.assertEqual(self.change(f"--set={self.list_path}=null"), (HIDDEN, None))
        self.assertIn(f"{self.field}: changed", self.plan("-f", "next.yaml").stdout)
        self.assertIn(f"{self.field}: removed", self.plan(f"--set={self.list_path}=null").stdout)

    def test_only_the_new_value_of_an_assignment_is_repeated(self):
        self.assertEqual(self.change(self.assignment(NEW)), (HIDDEN, NEW))
        self.assertEqual(self.change(self.assignment(f"{OLD}-again")), (HIDDEN, f"{OLD}-again"))

    def test_show_values_prints_both_values(self):
        self.assertEqual(self.change("-f", "next.yaml", "--show-values"), (OLD, NEW))
        self.assertIn(f"{OLD} -> {NEW}", self.plan("-f", "next.yaml", "--show-values").stdout)

    def test_show_values_is_no_default(self):
        (self.work / "ballast.toml").write_text(f"[{self.cluster.tool}]\nshow-values = true\n")
        for environment in ({"BALLAST_SHOW_VALUES": "true"}, {"BALLAST_CONFIG": "ballast.toml"}):
            self.assertIn("pass --show-values on the command line", self.plan("-f", "next.yaml", env=environment, status=1).stderr)

    def test_a_saved_plan_is_checked_with_its_manifest(self):
        self.plan("-f", "next.yaml", "--save-plan=plan.json", "--write-state=applied")
        before = json.loads(self.hplan("check", "files", "-f", "next.yaml", "--json").stdout)
        self.assertTrue(before["same_snapshot"])
        self.assertEqual(before["steps_that_hold"], before["steps"])
        self.assertIn("done or no longer needed", self.hplan("check", "applied", "-f", "next.yaml").stdout)
        self.assertIn("with -f", self.hplan("check", "files", status=1).stderr)

    def test_the_earlier_manifest_does_not_pass_for_the_applied_edit(self):
        self.plan("-f", "next.yaml", "--save-plan=plan.json")
        self.assertIn("still has the value from before", self.hplan("check", "files", "-f", "earlier.yaml", status=1).stderr)

    def test_a_chain_needs_no_manifest_for_an_assignment(self):
        self.plan(self.assignment(NEW), "--save-plan=plan.json")
        state = self.hplan("after", "files").stdout
        again = self.run_tool(self.cluster.tool, "plan", "-", self.assignment(NEW), "--json", input=state)
        self.assertEqual(json.loads(again.stdout)["steps"], [])

    def test_undo_asks_for_the_earlier_manifest(self):
        self.plan("-f", "next.yaml", "--save-plan=plan.json", "--write-state=applied")
        self.assertIn("assuming that it has finished", self.hplan("undo", "files", "-f", "next.yaml", "-v").stdout.replace("\n", " "))
        self.assertIn("give the earlier manifests with -f", self.hplan("undo", "applied", status=1).stderr)
        undo = json.loads(self.hplan("undo", "applied", "-f", "earlier.yaml", "--json", "--show-values").stdout)
        self.assertEqual([(one["from"], one["to"]) for one in undo["differences"]], [(NEW, OLD)])

    def test_a_procedure_is_checked_with_its_manifests(self):
        edits = ["-f", "next.yaml", "--then", *self.cluster.removal]
        self.plan(*edits, "--save-plan=plan.json")
        self.assertIn("steps are valid", self.hplan("check", "files", *edits).stdout)

    def save_as_earlier_release(self, *words):
        """Release 0.8.0 saved all values, and repeated them in its sentences."""
        plan = json.loads(self.plan(*words, "--show-values", "--json").stdout)
        del plan["seal"]
        plan.update(tool_version="0.8.0", headline=f"Change the login from {OLD} to {NEW}.")
        plan["warnings"].append({"code": "N-ADVICE", "severity": "note", "text": f'{NEW} differs from "{UNCHANGED}"'})
        plan["seal"] = hashlib.sha256(json.dumps(plan, sort_keys=True, separators=(",", ":"), ensure_ascii=False).encode()).hexdigest()
        (self.work / "plan.json").write_text(json.dumps(plan))
        return plan

    def test_a_plan_of_an_earlier_release_is_printed_without_its_values(self):
        self.plan("--set=version=" + self.cluster.resource["spec"]["version"], "--save-plan=other.json")
        for edit, given in ((["-f", "next.yaml"], ["-f", "next.yaml"]), ([self.assignment(NEW)], [])):
            stored = self.save_as_earlier_release(*edit)
            commands = [["show", "plan.json"], ["diff", "plan.json", "other.json"]]
            commands += [[command, "plan.json", "files", f"--now={NOW}", *given] for command in ("check", "resume", "undo")]
            for command in commands:
                shown = self.run_tool("hplan", *command, "--show-values")
                for style in (["-v"], ["--json"], ["--format=markdown", "--summary"], ["--format=html"]):
                    done = self.run_tool("hplan", *command, *style, status=shown.returncode)
                    self.assertNotRegex(done.stdout + done.stderr, f"{OLD}|{NEW}|{UNCHANGED}|checksum mismatch", command + style)
            self.assertEqual(json.loads(self.run_tool("hplan", "show", "plan.json", "--json", "--show-values").stdout), stored)
            self.assertEqual(json.loads(self.run_tool("hplan", "show", "plan.json", "--json").stdout)["verdict"], stored["verdict"])
            self.assertIn("steps are valid", self.hplan("check", "files", *given).stdout)


class TidbRotation(Rotation, unittest.TestCase):
    sample, list_path, field = Tidb, "tidb.env", "env[LOGIN].value"

    def set_password(self, spec, password):
        spec["tidb"]["env"] = [{"name": "LOGIN", "value": password}]

    def assignment(self, password):
        return f"--set=tidb.env[LOGIN].value={password}"

    def test_ordinary_settings_keep_their_values(self):
        manifest = yaml.safe_load((self.work / "earlier.yaml").read_text())
        manifest["spec"]["tidb"]["config"] = '[log]\nlevel = "warn"\nexpensive-threshold = 250000\n'
        (self.work / "next.yaml").write_text(yaml.safe_dump(manifest))
        plan = json.loads(self.plan("-f", "next.yaml", "--json").stdout)
        self.assertEqual({one["to"] for one in plan["differences"]}, {"warn", 250000})
        self.assertEqual({one["to"] for step in plan["steps"] for one in step.get("changes", [])}, {"warn", "250000"})


class FdbRotation(Rotation, unittest.TestCase):
    sample, list_path, field = Fdb, "processes.general.customParameters", "tls_password"

    def set_password(self, spec, password):
        spec["processes"] = {"general": {"customParameters": [f"tls_password={password}"]}}

    def assignment(self, password):
        return f"--set={self.list_path}=[tls_password={password}]"

    def test_an_ordinary_knob_keeps_its_value(self):
        text = (self.work / "earlier.yaml").read_text()
        (self.work / "next.yaml").write_text(text.replace("- tls_password", "- knob_max_outstanding=123456\n      - tls_password"))
        self.assertEqual(self.change("-f", "next.yaml"), (None, "123456"))

    def test_a_route_that_repeats_the_password_has_no_assignments(self):
        route = json.loads(self.plan("--set=dataCenter=east", "--json").stdout)["route"]
        self.assertIn("--show-values", route["text"])
        self.assertEqual((route["command"], [stage["set"] for stage in route["stages"]]), ("", [[], []]))
        self.assertIn(OLD, json.loads(self.plan("--set=dataCenter=east", "--json", "--show-values").stdout)["route"]["command"])

    def test_a_goal_that_repeats_the_password_is_checked_with_its_manifest(self):
        directory = shutil.copytree(harness.ROOT / "data/fdb/orders", self.work / "orders")
        resource = yaml.safe_load((directory / "cluster.yaml").read_text())
        resource["spec"]["processes"] = {"general": {"volumeClaimTemplate": {"metadata": {"annotations": {"login": OLD}}}}}
        (directory / "cluster.yaml").write_text(yaml.safe_dump(resource))
        text = self.run_tool("hfdb", "plan", "orders", "--goal=data=40", "--save-plan=plan.json", "--write-state=applied").stdout
        self.assertIn("--show-values", text)
        self.assertNotIn(OLD, text + (self.work / "plan.json").read_text())
        self.assertIn("Give the edited manifests with -f", self.hplan("check", "orders", status=1).stderr.replace("\n  ", " "))
        self.assertIn("steps are valid", self.hplan("check", "orders", "-f", "applied/cluster.yaml").stdout)


if __name__ == "__main__":
    harness.main()
