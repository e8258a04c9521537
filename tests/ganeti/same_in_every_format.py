#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Each Ganeti tool gives the same numbers and moves in every format, on random clusters with DRBD, plain and shared storage.

The default text is parsed and compared with the JSON. Each format also writes the plan or the metrics, and its snapshots, which must all be
equal. Asking for those files must not change what a format prints.
"""
import argparse
import json
import pathlib
import random
import re
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "model"))
import harness
import takeovers
from allocator_request import ALLOCATION, request_of
from ganeti_rules import sections

DOCUMENTS = [[], *(["--format", word] for word in ("text", "brief", "json", "markdown", "html"))]
PLANS = [*DOCUMENTS, ["--format", "shell"], ["--summary"]]
REPORTS = [*DOCUMENTS, ["--summary"], ["--machine-readable"]]
SAVE_PLAN, METRICS, SAVE = ["--save-plan", "plan.json"], ["--metrics", "metrics.prom"], ["-S", "saved"]
HEALTH_KEYS = {"N1_FAIL": "nodes_not_n1_happy", "CONFLICT_TAGS": "nodes_with_conflicts", "OFFLINE_PRI": "instances_with_primary_offline",
               "OFFLINE_SEC": "instances_with_secondary_offline", "GN1_FAIL": "nodes_not_evacuable"}


def drawn_cluster(draw):
    """Half of the clusters are healthy. The others may be overfull, have guests that have not touched their memory, or an offline node."""
    if draw.random() < 0.5:
        return takeovers.healthy_cluster(draw, load=(0.1, 0.5))
    blocks = sections(takeovers.random_cluster(draw, ("drbd", "drbd", "plain", "rbd"), 1, (3, 6), (0.3, 0.7), 0.1))
    nodes = [line.split("|") for line in blocks[1]]
    for row in nodes:
        if draw.random() < 0.3:
            row[3] = str(int(row[1]) - int(row[2]))
    if draw.random() < 0.5:
        nodes[-1][7] = "Y"
    blocks[1] = ["|".join(row) for row in nodes]
    return "\n".join("".join(line + "\n" for line in block) for block in blocks)


def run(files, tool, *words):
    """Returns the standard output, and the files that the run has written."""
    with tempfile.TemporaryDirectory() as directory:
        for name, content in files.items():
            (pathlib.Path(directory) / name).write_text(content)
        done = harness.run(tool, *words, cwd=directory, status=(0, 1, 3))
        written = {path.name: path.read_text() for path in pathlib.Path(directory).iterdir() if path.name not in files}
    if "plan.json" in written:
        written["plan.json"] = json.loads(written["plan.json"])["steps"]
    if "metrics.prom" in written:
        written["metrics.prom"] = [line for line in written["metrics.prom"].splitlines() if not re.match(r"#|\w*(timestamp|findings)", line)]
    return done.stdout, written


def moves_of(commands):
    """The action, the new secondary if there is one, and the instance."""
    return re.findall(r"gnt-instance (migrate|failover|replace-disks -n \S+) (?:.* )?(\S+)", commands)


def nodes_of(steps, *actions):
    """The nodes of each phase that has such steps."""
    phases = {}
    for step in steps:
        if step["action"] in actions:
            phases.setdefault(step["phase"], []).append(step["subject"]["name"])
    return [sorted(nodes) for nodes in phases.values()]


def keys_of(text):
    return dict(line.split("=", 1) for line in text.splitlines())


class SameInEveryFormat(unittest.TestCase):
    def inputs(self):
        """Yields the files, and the options that read them. Every third cluster is an allocator request."""
        for seed in range(harness.OPTIONS.seed, harness.OPTIONS.seed + harness.OPTIONS.count):
            text = drawn_cluster(random.Random(seed))
            files = {"cluster.data": text, "request.json": json.dumps(request_of(text, ALLOCATION, without_instances=["master"]))}
            yield seed, files, ["-I", "request.json"] if seed % 3 == 0 else ["-t", "cluster.data"]

    def compare(self, files, command, formats, saving):
        """Returns the default text, and the files that every format writes."""
        text, expected = run(files, *command, *saving)
        self.assertEqual(run(files, *command)[0], text)
        for words in formats:
            self.assertEqual(run(files, *command, *words, *saving)[1], expected, words)
        return text, expected

    def each(self, check):
        for seed, files, source in self.inputs():
            with self.subTest(seed=seed):
                check(files, source)

    def test_hbal(self):
        def check(files, source):
            text, written = self.compare(files, ["hbal", *source], PLANS, SAVE + SAVE_PLAN)
            self.assertEqual(written.pop("plan.json"), steps := json.loads(run(files, "hbal", *source, "--json")[0])["steps"])
            self.assertEqual(run(files, "hbal", *source, *SAVE)[1], written)
            moved = re.findall(r"(?m)^ +\d+\. (\S+) +\S+ +=> (\S+)", text)
            self.assertEqual(moved, [(step["subject"]["name"], ":".join(step["to"].values())) for step in steps])
        self.each(check)

    def test_hroller(self):
        def check(files, source):
            text, written = self.compare(files, ["hroller", *source, "--no-headers", "-f"], PLANS, SAVE + SAVE_PLAN)
            self.assertEqual([sorted(line.split(",")) for line in text.splitlines()], nodes_of(written.get("plan.json", []), "reboot"))
        self.each(check)

    def test_hsqueeze(self):
        def check(files, _):
            source = ["-t", "cluster.data"]
            text, written = self.compare(files, ["hsqueeze", *source, "--no-headers"], PLANS, SAVE + SAVE_PLAN)
            steps = written.pop("plan.json")
            self.assertEqual(sorted(text.split()), sorted(node for nodes in nodes_of(steps, "power_off", "power_on") for node in nodes))
            commands, saved = run(files, "hsqueeze", *source, "-C", *SAVE)
            self.assertEqual(saved, written)
            self.assertEqual(moves_of(commands), moves_of("\n".join(command["text"] for step in steps for command in step["commands"])))
        self.each(check)

    def test_hspace(self):
        def check(files, source):
            command = ["hspace", *source, "--disk-template=drbd", "--standard-alloc=20g,4g,1", "--tiered-alloc=100g,8g,2", "-l", "30"]
            text, written = self.compare(files, command, REPORTS, SAVE + METRICS)
            summary, keys = json.loads(run(files, *command, "--json")[0])["summary"], keys_of(run(files, *command, "--machine-readable")[0])
            counts = [int(keys["HTS_ALLOC_INSTANCES"]), int(re.search(r"(\d+) instances allocated", text)[1]), written["saved.standard"].count("\nnew-")]
            self.assertEqual(counts, [summary["standard_instances"]] * 3)
            self.assertEqual(sum(map(int, re.findall(r"(\d+) instances of spec", text))), summary["tiered_instances"])
        self.each(check)

    def test_hcheck(self):
        def check(files, source):
            command = ["hcheck", *source, "--min-disk=0.97"]
            text, _ = self.compare(files, command, [*REPORTS, ["--doctor"]], METRICS)
            summary, keys = json.loads(run(files, *command, "--json")[0])["summary"], keys_of(run(files, *command, "--machine-readable")[0])
            for prefix, counts in (("INIT", summary["initial"]), ("FINAL", summary.get("final", summary["initial"]))):
                self.assertEqual({name: int(keys[f"HCHECK_{prefix}_CLUSTER_{key}"]) for key, name in HEALTH_KEYS.items()},
                                 {name: counts[name] for name in HEALTH_KEYS.values()})
            printed = re.findall(r": (\d+)\n", text.partition("Cluster statistics initially")[2])[:len(HEALTH_KEYS)]
            self.assertEqual(list(map(int, printed)), [summary["initial"][name] for name in HEALTH_KEYS.values()])
            statuses = {harness.run("hcheck", source[0], "-", *command[3:], *words, input=files[source[1]], status=None).returncode for words in REPORTS}
            self.assertEqual(statuses, {0} if summary["is_healthy"] else {1, 3})
        self.each(check)

    def test_hinfo(self):
        def check(files, source):
            text, _ = self.compare(files, ["hinfo", *source], DOCUMENTS, METRICS)
            summary = json.loads(run(files, "hinfo", *source, "--json")[0])["summary"]
            self.assertAlmostEqual(float(re.search(r"Cluster score: (\S+)", text)[1]), summary["score"], places=7)
            self.assertEqual("Cluster is N+1 happy" in text, summary["is_n1_happy"])
        self.each(check)

    def test_hail(self):
        def check(files, _):
            cluster = takeovers.Cluster(files["cluster.data"])
            node = next(iter(cluster.instances.values())).primary
            leaving = [one.name for one in cluster.instances.values() if node in (one.primary, one.secondary)]
            evacuation = {"type": "node-evacuate", "evac_mode": "all", "instances": leaving}
            for request, more in ((ALLOCATION, []), (evacuation, [["--plan", "other.json"], ["--report", "other.html"]])):
                given = {"request.json": json.dumps(request_of(files["cluster.data"], request))}
                expected = run(given, "hail", "request.json", *SAVE)
                self.assertIn("success", json.loads(expected[0]))
                for words in (["--format", "json"], ["--explain"], *more):
                    text, written = run(given, "hail", "request.json", *SAVE, *words)
                    self.assertEqual((text, {name: written[name] for name in expected[1]}), expected, words)
        self.each(check)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=100 if harness.IS_LONG else 9)
    harness.main(parser)
