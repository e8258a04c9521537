#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""What hfdb and htidb print and write in a scheduled job: default options, shared metrics, and the messages beside `brief` rows."""
import json
import os
import pathlib
import pty
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness

DATA = harness.ROOT / "data"
DENSITY, HEALTHY = DATA / "fdb/density", DATA / "tidb/state/fig1-healthy"
INPUTS = {
    "hfdb": ["--current", DENSITY / "cluster.yaml", "--kube", DENSITY / "pods.json", "--status", DENSITY / "status.json", "--now=2026-03-01T12:00:00Z"],
    "htidb": ["--current", DATA / "tidb/figures/values-fig1.yaml", "--kube", HEALTHY / "kube.json", "--now=2019-03-04T10:00:00Z",
              *(f"--pd={file}" for file in sorted(HEALTHY.glob("pd-*.json")))],
}
HEALTH = {"hfdb": "analyze", "htidb": "show"}
GROW = {"hfdb": "--set=processCounts.storage=5", "htidb": "--set=tidb.replicas=5"}


class Case(unittest.TestCase):
    def setUp(self):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.directory = pathlib.Path(directory.name)
        self.configure("")

    def configure(self, text):
        (self.directory / "ballast.toml").write_text(text)

    def call(self, tool, command, *words, **options):
        return harness.run(tool, command, *INPUTS[tool], "--config=ballast.toml", *words, cwd=self.directory, **options)

    def on_terminal(self, stream, *words):
        """What the command writes to `stream` if that is a terminal. It must fit the terminal's buffer."""
        reader, writer = pty.openpty()
        self.addCleanup(os.close, reader)
        self.addCleanup(os.close, writer)
        self.call(*words, **{stream: writer})
        os.write(writer, b"\0")
        text = b""
        while not text.endswith(b"\0"):
            text += os.read(reader, 4096)
        return text[:-1].decode()


class Configuration(Case):
    def metrics_after(self, *words, **options):
        self.call(*words, **options)
        return (self.directory / "both.prom").read_text()

    def test_a_quiet_default_keeps_the_report_as_json_and_on_a_terminal(self):
        for tool, health in HEALTH.items():
            self.configure(f"[{tool}]\nquiet-if-nothing = true")
            self.assertEqual(self.call(tool, "plan", "--json").stdout, "")
            self.assertEqual(json.loads(self.call(tool, health, "--json").stdout)["kind"], "report")
            self.assertTrue(self.on_terminal("stdout", tool, health))
            self.configure("")
            self.assertTrue(self.call(tool, health, "--json", env={"BALLAST_QUIET_IF_NOTHING": "true"}).stdout)

    def test_a_quiet_job_prints_nothing_about_a_healthy_cluster(self):
        for tool, health in HEALTH.items():
            self.configure(f"[{tool}]\nquiet-if-nothing = true")
            for done in self.call(tool, health), self.call(tool, health, "--json", "--quiet-if-nothing"):
                self.assertEqual(done.stdout + done.stderr, "")

    def test_a_health_report_keeps_the_metrics_of_the_plan(self):
        for tool, health in HEALTH.items():
            self.configure(f"[{tool}]\nmetrics = 'both.prom'")
            (self.directory / "both.prom").unlink(missing_ok=True)
            planned = self.metrics_after(tool, "plan", GROW[tool])
            self.assertRegex(planned, "\nballast_plan_steps[ {]")
            self.assertIn(planned, self.metrics_after(tool, health))
            failed = self.metrics_after(tool, health, "--kube=absent.json", status=1)
            self.assertIn(planned, failed)
            self.assertIn('verdict="error"', failed)
            self.assertNotIn('verdict="healthy"', failed)

    def test_the_tool_section_gives_a_health_report_metrics_and_a_gate(self):
        for tool, health in HEALTH.items():
            self.configure(f"[{tool}]\nmetrics = 'both.prom'\nfail-on = 'unchecked'")
            self.assertIn("\nballast_health{", self.metrics_after(tool, health))
            harness.run(tool, health, *INPUTS[tool][:2], "--config=ballast.toml", cwd=self.directory, status=3)

    def test_a_shared_file_has_the_latest_metrics_of_each_kind(self):
        for tool, health in HEALTH.items():
            self.configure(f"[{tool}]\nmetrics = 'both.prom'")
            for words in ["plan", GROW[tool]], [health], [health], ["plan"]:
                shared = self.metrics_after(tool, *words)
            alone = [self.call(tool, command, "--metrics=-", "--output=text").stdout for command in ("plan", health)]
            self.assertEqual(shared, "".join(alone))

    def test_a_subcommand_section_applies_to_it_alone(self):
        for tool, health in HEALTH.items():
            self.configure(f"[{tool}.{health}]\nquiet-if-nothing = true\n[hplan.check]\nfail-on = 'danger'")
            self.assertEqual(self.call(tool, health, "--json").stdout, "")
            self.assertTrue(self.call(tool, "plan").stdout)

    def test_a_subcommand_section_overrides_only_the_tool_section(self):
        sections = ["[hfdb]\noutput = 'tool'\n", "[hfdb.plan]\noutput = 'subcommand'\n"]
        for order in sections, reversed(sections):
            self.configure("".join(order))
            for command, env, file in ("plan", {}, "subcommand"), ("groups", {}, "tool"), ("plan", {"BALLAST_OUTPUT": "variable"}, "variable"):
                self.call("hfdb", command, env=env)
                (self.directory / file).unlink()  # This fails if the output went elsewhere.

    def test_a_wrong_section_is_an_error(self):
        for text, message in (("[hfdb.analyse]\njson = true", ":1:1: .*analyze"), ("[hfdb.plan]\ndomains = 3", r":2:1: .*\[hfdb.spread\]"),
                              ("[hbal.plan]\njson = true", ":1:1: "), ("[hfdb.]\njson = true", ":1:1: ")):
            self.configure(text)
            self.assertRegex(self.call("hfdb", "plan", status=1).stderr, message)


class Brief(Case):
    def labels(self, tool, *words, **options):
        return {line.split(": ")[1] for line in self.call(tool, "plan", "--format=brief", *words, **options).stderr.splitlines()}

    def test_a_harmless_plan_has_no_message(self):
        for tool, edit in GROW.items():
            self.assertEqual(self.labels(tool, edit), set())

    def test_a_terminal_gets_the_verdict(self):
        for tool, edit in GROW.items():
            self.assertIn(f"{tool}: verdict: ", self.on_terminal("stderr", tool, "plan", "--format=brief", edit))

    def test_a_block_or_a_danger_is_reported(self):
        for tool, edit in ("hfdb", "version=7.1.57"), ("htidb", "tikv.replicas=2"):
            self.assertLessEqual({"verdict", "blocked"}, self.labels(tool, "--set", edit, status=3))
        self.assertLessEqual({"verdict", "danger"}, self.labels("hfdb", "--set=databaseConfiguration.redundancy_mode=single", status=3))

    def test_a_failed_gate_prints_the_verdict(self):
        for tool, edit in GROW.items():
            self.assertIn("verdict", self.labels(tool, edit, "--fail-on=unchecked", status=3))

    def test_a_quiet_job_warns_about_stale_input(self):
        self.assertIn("warning", self.labels("hfdb", "--quiet-if-nothing", "--now=2026-11-01T12:00:00Z"))

    def test_a_job_gets_warnings_only_if_it_asks(self):
        edit = "--set=storageServersPerPod=2"
        self.assertEqual(self.labels("hfdb", edit), set())
        for option in "--brief-verdict", "-v":
            self.assertLessEqual({"verdict", "warning"}, self.labels("hfdb", edit, option))


if __name__ == "__main__":
    harness.main()
