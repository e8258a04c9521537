#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Whole tasks of docs/ganeti.md: a hardware refresh, a nightly health check, and a comparison of two snapshots.

Usage: tasks.py --bin DIR [TEST...]"""
import json
import pathlib
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
from harness import run

OFFICE = harness.ROOT / "data/ganeti/office.data"
TIERS = harness.ROOT / "data/ganeti/two-tiers.data"
SIZE = ("--disk-template=drbd", "--standard-alloc=100g,8g,4")


def snapshot(instances, down=""):
    """Three nodes with 1000 GiB each. An instance is (name, disk in GiB, primary, secondary)."""
    nodes = []
    for node in "abc":
        free = 1024 * (1000 - sum(one[1] for one in instances if node in one[2:]))
        memory = 64512 - 4096 * sum(one[2] == node for one in instances)
        sizes = "0|0|0|0|0|0|Y" if node == down else f"65536|1024|{memory}|1024000|{free}|16|{'M' if node == 'a' else 'N'}"
        nodes.append(f"{node}.lan|{sizes}|g1|8||N|0|1|1.0\n")
    guests = [f"{name}.lan|4096|{1024 * disk}|1|running|Y|{first}.lan|{second}.lan|drbd||1|-|N\n" for name, disk, first, second in instances]
    return f"main|g1|preferred||\n\n{''.join(nodes)}\n{''.join(guests)}\n\n"


class Task(unittest.TestCase):
    def file(self, text):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        path = pathlib.Path(directory.name) / "file"
        path.write_text(text)
        return path


class Refresh(Task):
    @classmethod
    def setUpClass(cls):
        cls.plan = run("hbal", "-t", OFFICE, "--add-node=hv10,2", "-O", "hv01", "-O", "hv02", "-E", "--json").stdout

    def after(self, source=OFFICE):
        return run("hplan", "after", "-t", source, "-", input=self.plan)

    def test_the_result_feeds_the_other_tools(self):
        after = self.after()
        self.assertIn("hroller needs -f", after.stderr)
        health = harness.plan("hcheck", "-t", "-", input=after.stdout, status=0)["summary"]
        self.assertEqual(health["nodes"], 12)
        self.assertEqual({key for key, count in health["initial"].items() if count}, {"nodes_offline"})
        self.assertRegex(run("hspace", "-t", "-", *SIZE, "--summary", input=after.stdout).stdout, r"^\d+ more instances fit; the limit is ")
        self.assertIn("new-2", run("hroller", "-t", "-", "-f", input=after.stdout).stdout)

    def test_the_plan_names_the_master_and_the_simulated_nodes(self):
        plan = json.loads(self.plan)
        self.assertLessEqual({"MASTER_DRAINED", "SIMULATED_NODES"}, {one["code"] for one in plan["warnings"] + plan["notes"]})

    def test_nodes_are_not_added_twice(self):
        once = self.after().stdout
        self.assertEqual(self.after(self.file(once)).stdout, once)

    def test_real_nodes_under_other_names_get_a_warning(self):
        text = OFFICE.read_text()
        model = next(line for line in text.splitlines(keepends=True) if line.startswith("hv10"))
        self.assertIn("in addition to hv11", self.after(self.file(text.replace(model, model + model.replace("hv10", "hv11")))).stderr)

    def test_check_and_resume_do_not_simulate_nodes(self):
        for command, status in (("check", 3), ("resume", 3)):
            self.assertIn("lacks new-1", run("hplan", command, "-t", OFFICE, "-", input=self.plan, status=status).stderr)


class Capacity(Task):
    def test_the_first_line_answers(self):
        words = ("hspace", "-t", TIERS, *SIZE, "--default-storage=drbd8=vg-ssd", "--summary")
        self.assertEqual(run(*words).stdout.splitlines()[0], "15 more instances fit; the limit is drbd8/vg-ssd.")
        self.assertIn("15 more instances fit", run(*words, "--format=markdown").stdout.splitlines()[0])
        self.assertIn("At least 3 more", run(*words, "-l", "3").stdout)
        self.assertIn("N+1 already fails on hv01, hv02", run("hspace", "-t", OFFICE, "--summary").stdout)
        self.assertIn("the disk size of --standard-alloc is ignored", run("hspace", "-t", TIERS, "--standard-alloc=200g,16g,4", "--summary").stdout)

    def test_the_variable_of_other_tools_has_no_effect(self):
        self.assertIn("HTS_OK=1", run("hspace", "-t", OFFICE, "--machine-readable", env={"BALLAST_SUMMARY": "true"}).stdout)


class Nightly(Task):
    FULL = snapshot([("db", 450, "a", "b"), ("mail", 450, "c", "a")])

    def check(self, *words, **options):
        done = run("hcheck", "-t", "-", "--quiet-if-nothing", *words, input=self.FULL, **options)
        return done.stdout + done.stderr

    def test_a_share_just_above_the_limit_does_not_look_equal_to_it(self):
        done = run("hcheck", "-t", "-", "--summary", "--min-disk=0.15", input=snapshot([("db", 854, "a", "b")]), status=3)
        self.assertIn("over 85 % full on a (--min-disk allows 85 %)", done.stdout)

    def test_min_disk_is_reported(self):
        self.assertEqual(self.check("--doctor", "--summary", "--min-disk=0.05"), "")
        for words in (["--doctor", "--summary"], ["--doctor", "-q"], ["--summary"], []):
            self.assertIn("90 % full on a", self.check(*words, "--min-disk=0.15", status=3 if words else 1))
        self.assertNotIn("No problems", self.check("--doctor", "--summary", "--min-disk=0.15", status=3))

    def test_summary_has_the_advice(self):
        office = ["hcheck", "-t", harness.ROOT / "data/ganeti/office.data", "--doctor"]
        advice = "    -> move the secondary of one of them (gnt-instance replace-disks -n), or a primary away from hv01\n"
        summary = run(*office, "--summary", status=3).stdout
        self.assertIn(advice, summary)
        self.assertLess(summary.rindex("error: "), summary.index("note: "))
        self.assertNotIn("->", run(*office, "--format=brief", status=3).stdout)

    def test_summary_names_the_nodes_that_must_not_fail(self):
        done = run("hcheck", "-t", harness.ROOT / "data/ganeti/office.data", "--what-if=each", "--summary", status=3)
        self.assertIn("but not hv01, hv02, hv05, hv06, hv07.", done.stdout)

    def test_min_disk_is_repaired(self):
        plan = harness.plan("hbal", "-t", "-", "--repair", "--min-disk=0.15", input=snapshot(
            [("db", 400, "a", "b"), ("mail", 400, "c", "a"), ("web", 100, "a", "b")]))
        self.assertEqual(plan["headline"], "Fix the lack of disk space on a, by moving 1 instance in node group main.")

    def test_fail_on(self):
        self.check("--min-disk=0.15", "--fail-on=danger", status=3)
        self.check("--min-disk=0.15", "--fail-on=unchecked", status=3)
        self.assertEqual(self.check("--fail-on=unchecked"), "")
        for words in ([], ["-q", "--no-simulation"], ["--what-if=node=hv01"]):
            run("hcheck", "-t", OFFICE, *words, "--fail-on=danger", status=3)
        run("hcheck", "-t", OFFICE, env={"BALLAST_FAIL_ON": "danger"}, status=1)

    def test_hint_at_text_data(self):
        self.assertIn("-t FILE", run("hbal", "-f", OFFICE, status=2).stderr)


class Overnight(Task):
    NIGHT = snapshot([("db", 100, "c", "a"), ("mail", 100, "a", "b")])
    MORNING = snapshot([("db", 100, "a", "c"), ("mail", 200, "a", "b"), ("ci", 50, "b", "a")], down="c")

    def diff(self, first, second, *words):
        return run("hplan", "diff", self.file(first), self.file(second), *words)

    def test_one_line_for_each_event(self):
        done = self.diff(self.NIGHT, self.MORNING, "--quiet-if-nothing")
        lines = done.stdout.splitlines()
        self.assertEqual(lines[0], "1 node went offline, 1 instance failed over, 1 instance was resized and 1 instance was added.")
        self.assertIn("  db failed over from c:a to a:c", lines)
        self.assertLessEqual(len(lines), 7)
        self.assertEqual(done.stderr, "")
        self.assertIn("a: primaries: 1 before, now 2", self.diff(self.NIGHT, self.MORNING, "-v").stdout)

    def test_silence(self):
        self.assertEqual(self.diff(self.NIGHT, self.NIGHT, "--quiet-if-nothing").stdout, "")

    def test_different_clusters(self):
        self.assertIn("no node in common", self.diff(self.NIGHT, OFFICE.read_text()).stderr)
        billing, ledger = (harness.ROOT / "data/tidb" / name for name in ("billing", "ledger"))
        self.assertIn("different clusters", run("hplan", "diff", billing, ledger).stderr)
        self.assertEqual(run("hplan", "diff", billing, billing).stderr, "")


if __name__ == "__main__":
    harness.main()
