#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""The shortcuts of hail --explain and hspace must not change a count, or give advice that is wrong."""
import json
import pathlib
import re
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "bench"))
import harness
from bench_advice import GIB, POOL_FREE_MIB, POOLS, message, site, wanted

INCOMPLETE = "better advice may exist"


class InDirectory(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def run_on(self, text, tool, *args, **options):
        (self.directory / "site.data").write_text(text)
        return harness.run(tool, "-t", "site.data", *args, cwd=self.directory, **options)

    def hspace(self, text, *args):
        return json.loads(self.run_on(text, "hspace", "--json", *args).stdout)


class Explanation(InDirectory):
    def explain(self, text, request):
        run = self.run_on(text, "hail", "--explain", "--save-explanation=why.json", "-", input=message(request))
        return run.stderr, json.loads((self.directory / "why.json").read_text())

    def test_a_limited_search_says_so_and_its_sizes_fit(self):
        text = site(20, 1)
        said, report = self.explain(text, wanted(32, 2700))
        self.assertIn(INCOMPLETE, said)
        self.assertEqual(report["summary"]["with_incomplete_advice"], 1)

        sizes = {row["way"]: row for row in report["tables"]["ways"]}
        self.assertGreater(sizes["after_moves"]["disk_bytes"], 1.1 * sizes["smaller"]["disk_bytes"])
        for way in ("less_disk", "smaller", "after_moves"):
            size = sizes[way]
            spec = f"memory={size['memory_bytes'] >> 20}m,disk={size['disk_bytes'] >> 20}m,vcpus={size['vcpus']},template=drbd"
            plan = json.loads(self.run_on(text, "hbal", "--json", "--default-storage=drbd8=ssd", "--make-room", spec, status=(0, 3)).stdout)
            self.assertLessEqual(len(plan["steps"]), size["moves"], way)

    def test_a_hopeless_search_is_complete(self):
        # Even the smallest instance of the policy lacks disk space, and no move can free any.
        text = re.sub(r"\d+,\d+,drbd8,ssd", "10,10,drbd8,ssd", site(20, 1, shared=1))
        said, report = self.explain(text, wanted(32, 2700))
        self.assertIn("No sequence of up to 5 moves", said)
        self.assertNotIn(INCOMPLETE, said)
        self.assertNotIn("with_incomplete_advice", report["summary"])

    def test_each_rejected_instance_gets_advice(self):
        instances = [wanted(32, 2700, f"new{n}") for n in range(3)]
        _, report = self.explain(site(20, 1), {"type": "multi-allocate", "group_name": "group0", "instances": instances})
        self.assertEqual([row["instance"] for row in report["tables"]["ways"] if row["way"] == "smaller"], ["new0", "new1", "new2"])

    def test_global_n1_names_the_stuck_instance_for_all_candidates(self):
        _, report = self.explain(site(20, 1, shared=0.3, giant_gib=300), wanted(4, 10))
        causes = {row["why"] for row in report["tables"]["candidates"]}
        self.assertEqual(causes, {"node node0 could no longer be evacuated, because instance vm0 (307200 MiB) would fit nowhere else"})


class Pool(InDirectory):
    def test_both_runs_end_when_the_pool_is_full(self):
        text = site(8, 1).replace(str(POOL_FREE_MIB), str(1030 * GIB))
        for template, kind in POOLS.items():
            summary = self.hspace(text, f"--disk-template={template}", "--standard-alloc=40g,2g,1", "--tiered-alloc=100g,2g,1", "-S", "full")["summary"]
            self.assertEqual((summary["standard_instances"], summary["tiered_instances"]), (25, 11))
            for run, left_gib in (("standard", 30), ("tiered", 0)):
                free = re.findall(rf"(\d+),\d+,{kind},pool[;\n]", (self.directory / f"full.{run}").read_text().split("\n\n")[1] + "\n")
                self.assertEqual(free, [str(left_gib * GIB)] * 8)

    def test_every_node_shows_what_was_taken_from_a_pool_with_space_left(self):
        count = self.hspace(site(8, 1), "--disk-template=rbd", "--standard-alloc=40g,16g,1", "-S", "full")["summary"]["standard_instances"]
        self.assertGreater(count, 8)
        self.assertEqual((self.directory / "full.standard").read_text().count(f"{POOL_FREE_MIB - count * 40 * GIB},"), 8)

    def test_a_summary_leaves_the_tiered_run_in_the_files(self):
        self.run_on(site(8, 1), "hspace", "--summary", "--disk-template=rbd", "-S", "full")
        self.assertTrue((self.directory / "full.tiered").exists())


class NodesFor(InDirectory):
    def test_few_trials_find_the_least_number(self):
        text = site(8, 1)
        for template, size in (("rbd", "20g,16g,2"), ("rbd", "20g,1g,8"), ("drbd", "200g@ssd,4g,1")):
            with self.subTest(size=size):
                words = [f"--disk-template={template}", f"--standard-alloc={size}"]
                report = self.hspace(text, *words, "--nodes-for=400", "--add-node=node1")
                added = report["summary"]["nodes_to_add"]
                self.assertGreater(added, 8)
                self.assertLessEqual(len(report["tables"]["added_nodes"]), 4)
                counts = [int(self.run_on(text, "hspace", *words, "--summary", f"--add-node=node1,{number}").stdout.split()[0])
                          for number in (added - 1, added)]
                self.assertLess(counts[0], 400)
                self.assertGreaterEqual(counts[1] + report["summary"]["instances_needing_moves"], 400)

    def test_a_full_pool_ends_the_search(self):
        text = site(8, 1).replace(str(POOL_FREE_MIB), str(1030 * GIB))
        run = self.run_on(text, "hspace", "--disk-template=rbd", "--standard-alloc=40g,2g,1", "--nodes-for=30", "--add-node=node1", status=1)
        self.assertIn("25 fit; the limit is rados/pool", " ".join(run.stdout.split()))


if __name__ == "__main__":
    harness.main()
