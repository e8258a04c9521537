#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""The numbers that htools gets wrong, on clusters that are small enough to count by hand. No command here selects a format."""
import json
import pathlib
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
from allocator_request import ALLOCATION, request_of

GIB = 1024
POLICY = "|1024,1,1024,1,1,1|128,1,128,1,0,0;65536,16,1048576,16,8,12|drbd,plain,rbd|16.0|64.0"
DRBD = ["--disk-template=drbd", "--standard-alloc=10g,4g,1"]


def cluster(nodes, instances, offline="", untouched="", memory=17, disk=1000):
    """Nodes are letters. An instance is (name, GiB of memory, its nodes), has 10 GiB of disk, and is on rbd if it has one node."""
    lines = ["main|uuid|preferred||", ""]
    for node in nodes:
        used = sum(gib for _, gib, at in instances if at[0] == node and node not in untouched)
        free_disk = disk - sum(10 for *_, at in instances if node in at and len(at) == 2)
        lines.append(f"{node}|{memory * GIB}|0|{(memory - used) * GIB}|{disk * GIB}|{free_disk * GIB}|16|{'Y' if node in offline else 'N'}|uuid|12")
    lines.append("")
    lines += [f"{name}|{gib * GIB}|{10 * GIB}|1|running|Y|{at[0]}|{at[1:]}|{'drbd' if at[1:] else 'rbd'}|" for name, gib, at in instances]
    return "\n".join([*lines, "", "", POLICY, f"main{POLICY}", ""])


def keys(tool, text, *words, source="-t"):
    done = harness.run(tool, source, "-", "--machine-readable", *words, input=text, status=(0, 1))
    return {key.split("_", 1)[1]: value for key, value in (line.split("=", 1) for line in done.stdout.splitlines())}


def evacuate(text, mode, *names):
    """The new nodes of the instances that move, the reasons of the others, and the operations of each job."""
    request = request_of(text, {"type": "node-evacuate", "evac_mode": mode, "instances": names})
    moved, failed, jobs = json.loads(harness.run("hail", "-", input=json.dumps(request)).stdout)["result"]
    return {name: "".join(nodes) for name, _, nodes in moved}, dict(failed), [[one["OP_ID"].removeprefix("OP_INSTANCE_") for one in job] for job in jobs]


class Capacity(unittest.TestCase):
    def test_drbd_instances_leave_room_for_the_restart_of_shared_ones(self):
        # One of b, c and d must stay free for big. The other two run 3 instances each, and all nodes but a can be their secondaries.
        text = cluster("abcd", [("big", 16, "a")])
        self.assertEqual(keys("hspace", text, *DRBD)["ALLOC_INSTANCES"], "6")
        self.assertEqual(keys("hspace", text, *DRBD, "--no-capacity-checks")["ALLOC_INSTANCES"], "8")

    def test_limit_is_exact(self):
        text, words = cluster("abc", [("vm", 1, "ab")], memory=20), [*DRBD, "--tiered-alloc=10g,12g,1"]
        most = int(keys("hspace", text, *words)["TRL_INST_CNT"]) - 1
        self.assertGreater(most, 3)
        for limit in (-3, *range(most + 2)):
            self.assertEqual(int(keys("hspace", text, *words, f"-l{limit}")["TRL_INST_CNT"]) - 1, most if limit < 0 else min(limit, most))
        self.assertIn("no instances allocated", harness.run("hspace", "-t", "-", *words, "-l0", input=text).stdout)

    def test_allocator_request_counts_each_instance_once(self):
        text = cluster("abc", [("web", 4, "ab"), ("db", 6, "bc")])
        request = json.dumps(request_of(text, ALLOCATION))
        self.assertEqual(keys("hspace", request, *DRBD, source="-I")["INI_MEM_INST"], str(10 * GIB))
        self.assertEqual(keys("hcheck", request, source="-I")["INIT_CLUSTER_NEED_REBALANCE"], "0")

    def test_saved_snapshot_has_the_free_memory_after_the_moves(self):
        with tempfile.TemporaryDirectory() as directory:
            harness.run("hbal", "-t", "-", "-S", "out", input=cluster("ab", [("web", 4, "ab"), ("db", 4, "ab")]), cwd=directory)
            nodes = (pathlib.Path(directory) / "out.balanced").read_text().split("\n\n")[1]
        self.assertEqual([int(line.split("|")[3]) for line in nodes.splitlines()], [13 * GIB, 13 * GIB])


class Health(unittest.TestCase):
    def test_offline_secondaries_are_counted_by_instance(self):
        text = cluster("abc", [("web", 1, "ac"), ("db", 1, "ac"), ("mail", 1, "bc")], offline="c")
        self.assertEqual(keys("hcheck", text)["INIT_CLUSTER_OFFLINE_SEC"], "3")

    def test_node_without_instances_is_no_problem(self):
        text = cluster("abc", [("web", 1, "ab")], offline="c")
        harness.run("hcheck", "-t", "-", input=text)
        request = json.dumps(request_of(text, ALLOCATION, without_instances=["master"]))
        self.assertEqual(harness.plan("hcheck", "-I", "-", input=request, status=0)["summary"]["initial"]["nodes_offline"], 1)

    def test_disk_below_min_disk_is_unhealthy(self):
        text = cluster("ab", [("web", 1, "ab")], disk=11)
        harness.run("hcheck", "-t", "-", "--min-disk=0.05", input=text)
        done = harness.run("hcheck", "-t", "-", "--min-disk=0.15", input=text, status=1)
        self.assertIn("Cluster is not healthy: True", done.stdout)
        self.assertIn("90 % full on a", done.stderr)

    def test_untouched_memory_is_not_free(self):
        text = cluster("ab", [("web", 10, "ab"), ("db", 10, "ba")], untouched="ab")
        for words in ([], ["--corrected-n1"], ["--corrected-n1=no"]):
            self.assertEqual(keys("hcheck", text, *words)["INIT_CLUSTER_N1_FAIL"], "2")

    def test_summary_names_each_problem_once(self):
        text = cluster("abcd", [("web", 10, "ab"), ("db", 10, "bc"), ("mail", 1, "cd")], offline="d")
        lines = harness.run("hcheck", "-t", "-", "--summary", input=text, status=3, env={"COLUMNS": "200"}).stdout.splitlines()
        self.assertEqual(len(lines), 3, lines)
        self.assertRegex(lines[1], r"^error: b needs 10240 MiB .* if a fails.*: web \[node-not-n1-happy\]$")
        self.assertRegex(lines[2], r"^warning: d is offline .*: mail; .*\[secondary-on-offline-node\]$")


class Evacuation(unittest.TestCase):
    def test_nothing_migrates_to_a_drained_secondary(self):
        moved, failed, _ = evacuate(cluster("abc", [("web", 1, "ab"), ("db", 1, "ac")], offline="b"), "primary-only", "web", "db")
        self.assertEqual((moved, failed), ({"db": "ca"}, {"web": "the secondary node b is drained"}))

    def test_instance_leaves_two_drained_nodes_from_its_primary(self):
        moved, _, jobs = evacuate(cluster("abcd", [("web", 1, "ab")], offline="ab"), "all", "web")
        self.assertEqual((sorted(moved["web"]), jobs), (["c", "d"], [["REPLACE_DISKS", "MIGRATE", "REPLACE_DISKS"]]))

    def test_one_of_three_nodes_is_emptied_in_place(self):
        for offline in ("a", ""):
            moved, failed, _ = evacuate(cluster("abc", [("web", 1, "ab"), ("db", 1, "ca")], offline=offline), "all", "web", "db")
            self.assertEqual((moved, failed), ({"web": "bc", "db": "cb"}, {}))

    def test_instance_that_would_stay_on_the_evacuated_node_fails(self):
        moved, failed, _ = evacuate(cluster("abc", [("web", 1, "ab"), ("db", 1, "ca")], offline="b"), "all", "web", "db")
        self.assertEqual((moved, sorted(failed)), ({}, ["db", "web"]))


if __name__ == "__main__":
    harness.main()
