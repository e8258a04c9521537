#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""No command succeeds by answering another question than the user's."""
import json
import pathlib
import sys
import tempfile
import unittest

import yaml

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness

BILLING, ORDERS = harness.ROOT / "data/tidb/billing", harness.ROOT / "data/fdb/orders"


def manifest_of(sample):
    resource = yaml.safe_load((sample / "cluster.yaml").read_text())
    return {key: resource[key] for key in ("apiVersion", "kind", "metadata", "spec")}


class Questions(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def file(self, name, *documents):
        path = self.directory / name
        path.write_text("\n".join(map(json.dumps, documents)))
        return path

    def test_one_manifest_has_nothing_to_compare_with(self):
        manifest = self.file("tidb.json", manifest_of(BILLING))
        for words in (["htidb", "plan", manifest], ["htidb", "plan", manifest, BILLING / "nodes.yaml"], ["hfdb", "plan", "-f", ORDERS / "cluster.yaml"]):
            self.assertIn("nothing to compare", harness.run(*words, status=1).stderr)
        self.assertEqual(harness.plan("htidb", "plan", manifest, "-f", manifest)["verdict"], "unchanged")
        self.assertTrue(harness.plan("htidb", "plan", "-f", manifest, status=0)["steps"])

    def test_an_omitted_cluster_stays(self):
        state = self.directory / "state"
        added = harness.plan("htidb", "plan", BILLING, "--set=+extra.tidb.replicas=1", "--write-state", state, status=0)
        main = manifest_of(BILLING)
        main["spec"]["tidb"]["replicas"] += 1
        totals = harness.plan("htidb", "plan", state, "-f", self.file("main.json", main), status=0)["totals"]
        self.assertEqual((totals["added"], totals.get("removed", 0)), (1, 0))
        for inputs in ([BILLING], [state, "-f", BILLING / "cluster.yaml"]):
            self.assertEqual(harness.plan("hplan", "undo", *inputs, self.file("plan.json", added))["differences"][0]["path"], added["differences"][0]["path"])

    def test_a_saved_drain_keeps_its_kind(self):
        for words, removes in ([], False), (["--temporary"], False), (["--permanent"], True):
            saved = harness.plan("hfdb", "drain", ORDERS, "--node=node-2", *words, status=0)
            self.assertEqual(bool(saved["totals"].get("replaced")), removes)
            rest = harness.plan("hplan", "resume", ORDERS, self.file("plan.json", saved), status=0)
            self.assertEqual(rest["steps"], saved["steps"])
        self.assertIn("MARKS_STAY", harness.run("hplan", "undo", ORDERS, self.directory / "plan.json", "--json").stdout)

    def test_a_replacement_needs_its_option(self):
        for word in ("--class=storage", "--condition=MissingProcesses", "--set=processCounts.storage=6"):
            self.assertIn("--permanent", harness.run("hfdb", "drain", ORDERS, "--node=node-2", word, status=1).stderr)

    def test_the_commands_of_a_drain_are_whole_and_end_their_lines(self):
        for tool, sample, node in ("hfdb", ORDERS, "node-2"), ("htidb", BILLING, "node-1"):
            notes = harness.plan(tool, "drain", sample, "--node", node)["notes"]
            commands = [note["text"].partition(" run: ")[2] for note in notes if " run: " in note["text"]]
            self.assertGreaterEqual(len(commands), 3)
            for words, columns in ([], "100"), (["-v"], "100"), ([], "50"):
                text = harness.run(tool, "drain", sample, "--node", node, *words, env={"COLUMNS": columns}).stdout
                for command in commands:
                    self.assertIn(f" {command}\n", text)

    def test_the_undo_of_tidb_uses_the_live_inputs(self):
        saved = self.file("plan.json", harness.plan("htidb", "plan", BILLING, "--set=tikv.replicas=9"))
        state = self.file("state.json", harness.plan("hplan", "after", BILLING, saved))
        direct = harness.plan("htidb", "plan", state, "--set=tikv.replicas=6")
        for inputs in (BILLING, state):
            undo = harness.plan("hplan", "undo", inputs, saved)
            self.assertEqual((undo["verdict"], undo["totals"]), (direct["verdict"], direct["totals"]))
        # The undo is a plan of its own, none of whose steps has run.
        self.assertNotIn("made", harness.plan("hplan", "check", state, self.file("undo.json", undo), status=0))

    def test_a_check_misses_the_manifest_beside_an_assignment(self):
        manifest = manifest_of(BILLING)
        manifest["spec"]["tikv"]["replicas"] = 9
        saved = self.file("plan.json", harness.plan("htidb", "plan", BILLING, "-f", self.file("new.json", manifest), "--set=tidb.replicas=3"))
        for verb in ("check", "resume", "after"):
            self.assertIn("spec.tikv.replicas", harness.run("hplan", verb, BILLING, saved, status=1).stderr)

        words = [saved, "-f", self.directory / "new.json"]
        self.assertEqual(harness.plan("hplan", "resume", BILLING, *words)["steps"], json.loads(saved.read_text())["steps"])
        state = self.file("state.json", harness.plan("hplan", "after", BILLING, *words))
        self.assertEqual(harness.plan("hplan", "resume", state, *words, status=0)["steps"], [])
        for edit in (words, [saved], [saved, "-f", self.file("old.json", manifest_of(BILLING))]):
            self.assertEqual(harness.plan("hplan", "undo", state, *edit)["totals"]["removed"], 4, edit)

    def test_a_running_cluster_is_not_created(self):
        manifest = self.file("tidb.json", manifest_of(BILLING))
        for evidence in ("pd.json", "pods.yaml"):
            self.assertIn("this cluster runs", harness.run("htidb", "plan", "-f", manifest, BILLING / evidence, status=1).stderr)

    def test_other_stores_do_not_match_a_manifest(self):
        manifest = manifest_of(BILLING)
        manifest["spec"]["tikv"]["replicas"] = 9
        self.assertIn("nothing to compare", harness.run("htidb", "plan", self.file("tidb.json", manifest), BILLING / "pd.json", status=1).stderr)

    def test_a_stage_that_may_not_start_fails_the_check(self):
        first = ["htidb", "plan", BILLING, "--set=version=v8.5.6"]
        saved = self.file("plan.json", harness.plan(*first, "--then", "--set=tidb.replicas=3"))
        for name, words, status in ("running", ["--stop-after=1"], 3), ("finished", [], 0):
            harness.run(*first, "--write-state", self.directory / name, *words)
            self.assertEqual(harness.plan("hplan", "check", self.directory / name, saved, status=status)["stage"]["state"], name)


if __name__ == "__main__":
    harness.main()
