#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""hspace must not count DRBD instances that take the memory which other instances need after a node failure."""
import json
import pathlib
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness

GIB = 1024
POLICY = "|4096,1,1024,1,1,1|128,1,128,1,0,0;65536,8,1048576,16,8,12|drbd,plain,sharedfile|8.0|32.0"
NEW = ("--disk-template=drbd", "--standard-alloc=1g,4g,1", "--tiered-alloc=1g,4g,1")
UNITS = {"sharedfile": "sharedfile,pool", "plain": "lvm-vg,ssd", "drbd": "drbd8,ssd"}


def snapshot(*templates, has_units=True, auto_balance="Y", plain_gib=28):
    """A group of four nodes with 60 GiB of memory for each template. Every node runs one instance of that template."""
    groups, nodes, instances = [], [], []
    for template in templates:
        memory_gib = {"drbd": 20, "plain": plain_gib}.get(template, 28)
        groups.append(f"{template}|{template}|preferred||")
        for n in range(4):
            units = "".join(f";900000,1000000,{unit}" for unit in UNITS.values())[1:]
            nodes.append(f"{template}{n}|{60 * GIB}|0|{(60 - memory_gib) * GIB}|1000000|900000|16|{'N' if nodes else 'M'}|{template}|12||N|0|1|1.0"
                         + f"|{units}" * has_units)
            secondary = f"{template}{(n + 1) % 4}" if template == "drbd" else ""
            instances.append(f"vm-{template}{n}|{memory_gib * GIB}|1024|1|running|{auto_balance}|{template}{n}|{secondary}|{template}||1|-|N"
                             + f"|1024,{UNITS[template]}" * has_units)
    return "\n".join([*groups, "", *nodes, "", *instances, "", "", POLICY, *(template + POLICY for template in templates), ""])


class Headroom(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def hspace(self, text, *args):
        (self.directory / "cluster.data").write_text(text)
        return harness.run("hspace", "-t", "cluster.data", *NEW, *args, cwd=self.directory).stdout

    def summary(self, text, *args):
        return json.loads(self.hspace(text, "--json", *args))["summary"]

    def test_both_runs_leave_a_healthy_cluster(self):
        clusters = [snapshot(template, has_units=has_units) for template in ("sharedfile", "plain") for has_units in (True, False)]
        for text in (*clusters, snapshot("drbd", auto_balance="N"), snapshot("drbd", "plain")):
            for options in ((), ("--thorough",), ("--no-worse",)):
                with self.subTest(text=text, options=options):
                    self.assertGreater(self.summary(text, "-S", "full", *options)["standard_instances"], 0)
                    for run in ("standard", "tiered"):
                        health = harness.run("hcheck", "-t", self.directory / f"full.{run}", "--no-simulation", "--machine-readable").stdout
                        self.assertIn("HCHECK_INIT_CLUSTER_GN1_FAIL=0", health.split())

    def test_the_limit_is_named(self):
        self.assertIn("could no longer be evacuated, because instance vm-sharedfile", " ".join(self.hspace(snapshot("sharedfile"), "--explain").split()))

    def test_the_keys_of_htools_have_the_tested_count(self):
        def count(text, *args):
            return int(self.hspace(text, "--machine-readable", *args).partition("HTS_ALLOC_INSTANCES=")[2].split()[0])

        text = snapshot("sharedfile", has_units=False)
        self.assertEqual(count(text), self.summary(text)["standard_instances"])
        self.assertLess(count(text), count(text, "--no-capacity-checks"))

    def test_a_group_without_global_redundancy_bars_only_itself(self):
        stuck, both, mirrored = (self.summary(snapshot(*groups, plain_gib=40))["standard_instances"] for groups in (["plain"], ["plain", "drbd"], ["drbd"]))
        self.assertEqual((stuck, both), (0, mirrored))

    def test_another_arrangement_must_pass_too(self):
        # Two nodes must keep 28 GiB free, so they take no primary of 12 GiB. The other two take at most two each.
        question = (snapshot("sharedfile"), "--standard-alloc=1g,12g,1", "--nodes-for=5", "--add-node=sharedfile0")
        self.assertEqual(self.summary(*question, "--no-capacity-checks")["nodes_to_add"], 0)
        self.assertEqual(self.summary(*question)["nodes_to_add"], 1)


if __name__ == "__main__":
    harness.main()
