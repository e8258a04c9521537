#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""hspace names the rule that limits it, its tiered run equals that of htools, and hinfo lists each storage unit of each node."""
import pathlib
import re
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness

GIB = 1024
TIB = 1024 * GIB
WIDE = "128,1,1024,1,0,1;131072,32,4194304,16,8,12"


def node(name, memory=128 * GIB, disk=4 * TIB, cpus=64, spindles=32, units="", group="main"):
    return f"{name}|{memory}|0|{memory}|{disk}|{disk}|{cpus}|{'M' if name == 'a' else 'N'}|{group}|{spindles}||N|0|1|1.0" + f"|{units}" * bool(units)


def snapshot(nodes, ranges=WIDE, other_templates=None):
    """The group `other` exists only if its policy's templates are given."""
    policy = "|4096,1,10240,1,1,1|{}|{}|4.0|8.0".format
    groups = {"main": "drbd,plain,rbd"} | ({"other": other_templates} if other_templates else {})
    return "\n".join([*(f"{name}|{name}|preferred||" for name in groups), "", *nodes, "", "", "",
                      policy(ranges, groups["main"]), *(name + policy(ranges, templates) for name, templates in groups.items()), ""])


def equal_nodes(**values):
    return snapshot([node(name, **values) for name in "abc"])


def ssd(mib):
    return f"{mib},{mib},drbd8,ssd"


def hspace(text, *args, **options):
    return harness.run("hspace", "-t", "-", *args, input=text, **options).stdout


def report(tool, text, *args):
    return harness.plan(tool, "-t", "-", *args, input=text, status=(0, 1))


class Limits(unittest.TestCase):
    DRBD = ("--disk-template=drbd", "--standard-alloc=10g,4g,1")
    CASES = (
        ("the spindle ratio", equal_nodes(spindles=1)),
        ("the spindle ratio", equal_nodes(spindles=1, units=ssd(TIB))),
        ("the vCPU ratio", equal_nodes(cpus=1)),
        ("the vCPU ratio", equal_nodes(), "--max-cpu=0.1"),
        ("disk space", equal_nodes(disk=45 * GIB)),
        ("--min-disk", equal_nodes(disk=100 * GIB), "--min-disk=0.5"),
        ("drbd8/ssd", equal_nodes(units=ssd(45 * GIB))),
        ("--min-disk on drbd8/ssd", equal_nodes(units=ssd(100 * GIB)), "--min-disk=0.5"),
        ("memory", equal_nodes()),
        ("memory", equal_nodes(), "--disk-template=plain", "--no-capacity-checks"),
        ("N+1", equal_nodes(), "--disk-template=plain"),
        ("the memory reserve", equal_nodes(), "--reserve=memory=100g"),
        ("the instance policy", equal_nodes(), "--standard-alloc=10g,4g,33"),
        ("the instance policy", equal_nodes(), "--disk-template=file"),
        ("the rule that forbids drbd8/ssd", equal_nodes(units=ssd(TIB)), "--forbid-unit=drbd8/ssd"),
    )

    def test_every_output_names_the_rule(self):
        for limit, text, *options in self.CASES:
            with self.subTest(limit=limit, options=options):
                words = (*self.DRBD, *options)
                self.assertIn(f"; the limit is {limit}.", hspace(text, *words, "--summary").splitlines()[0])
                self.assertTrue(hspace(text, *words, "--format=brief").splitlines()[0].endswith(f", limited by {limit}"))
                found = report("hspace", text, *words)
                self.assertEqual(found["summary"]["standard_limited_by"], limit)
                for unit in found["tables"].get("units", []):
                    self.assertEqual(unit["ended_by"], limit)
                self.assertEqual(report("hspace", text, *words, "--nodes-for=150", "--add-node=a")["summary"]["limited_by"], limit)

    def test_htools_keeps_its_reason(self):
        self.assertIn("HTS_ALLOC_FAIL_REASON=FAILDISK", hspace(equal_nodes(spindles=1), *self.DRBD, "--machine-readable").split())

    def test_nodes_that_never_take_the_instance_do_not_outvote_full_ones(self):
        nodes = [*(node(name, cpus=1) for name in "ab"), *(node(name, group="other") for name in "cdef")]
        self.assertEqual(report("hspace", snapshot(nodes, other_templates="rbd"), *self.DRBD)["summary"]["standard_limited_by"], "the vCPU ratio")

    def test_a_unit_on_one_node_is_not_called_full(self):
        text = snapshot([node("a", units=ssd(TIB)), node("b", units=f"{TIB},{TIB},drbd8,hdd")])
        summary = report("hspace", text, *self.DRBD, "--default-storage=drbd8=ssd")["summary"]
        self.assertEqual(summary["standard_limited_by"], "the number of nodes with drbd8/ssd")

    def test_a_run_that_is_cut_short_has_no_limit(self):
        summary = report("hspace", equal_nodes(), *self.DRBD, "--tiered-alloc=20g,8g,2", "-l2")["summary"]
        self.assertEqual((summary["standard_limited_by"], summary["tiered_limited_by"]), (None, None))


class Tiers(unittest.TestCase):
    """The expected values come from runs that try every size. Those of CASES are the output of Ganeti htools 3.0.2."""
    UNEQUAL = (node("a", 24 * GIB, 300 * GIB, 4), node("b", 9 * GIB, 500 * GIB, 8), node("c", 16 * GIB, 90 * GIB, 2), node("d", 30 * GIB, 200 * GIB, 3))
    SMALL = "128,1,1024,1,0,1;16384,8,409600,16,8,12"
    TWO_RANGES = "8192,2,102400,1,0,1;16384,8,409600,16,8,12;512,1,1024,1,0,1;4096,2,51200,16,8,12"
    CASES = (
        (SMALL, "--disk-template=plain", "16320,204544,8,12=1 9152,204544,8,12=1"),
        (SMALL, "--disk-template=drbd", "16320,204544,8,12=1 9152,91904,8,12=1"),
        (SMALL, "--disk-template=rbd", "16384,409600,8,12=1 14272,409600,8,12=1 9152,409600,7,12=1 8128,409600,7,12=1 128,409600,3,12=1"),
        (SMALL, "--disk-template=plain --no-capacity-checks", "16384,306944,8,12=1 16320,204544,8,12=1 9152,91904,8,12=1 8128,1024,7,12=1"),
        (TWO_RANGES, "--disk-template=plain", "16320,204544,8,12=1 9152,204544,8,12=1 4096,51200,2,12=1 4096,40704,2,12=1"),
        (TWO_RANGES, "--disk-template=drbd", "16320,204544,8,12=1 8192,102400,8,12=1 960,1024,2,12=1"),
    )

    def test_the_sizes_equal_those_of_htools(self):
        for ranges, options, expected in self.CASES:
            with self.subTest(ranges=ranges, options=options):
                keys = hspace(snapshot(self.UNEQUAL, ranges), "--machine-readable", *options.split())
                self.assertEqual(re.search("HTS_TSPEC='(.*)'", keys)[1], expected)

    def test_a_size_counts_although_a_smaller_one_fails_the_n_plus_one_test(self):
        keys = hspace((pathlib.Path(__file__).parent / "tier_window.data").read_text(), "--machine-readable", "--disk-template=plain")
        self.assertIn("HTS_TSPEC='131072,1842944,32,12=4 38848,1024,32,12=2 32704,1024,32,12=1 14272,1024,32,12=1'", keys)


class NodeUnits(unittest.TestCase):
    TEXT = snapshot([node("a", units="1024,4096,drbd8,ssd;0,0,file,/srv"), node("b", units="3072,8192,drbd8,hdd;4096,4096,drbd8,ssd")])
    ROWS = (("a", "drbd8/ssd", 4, 1, 75), ("b", "drbd8/hdd", 8, 3, 62.5), ("b", "drbd8/ssd", 4, 4, 0))

    def hinfo(self, *args):
        return harness.run("hinfo", "-t", "-", *args, input=self.TEXT).stdout

    def test_json(self):
        rows = [tuple(row.values()) for row in report("hinfo", self.TEXT)["tables"]["node_units"]]
        expected = [(name, unit, size << 30, free << 30, used) for name, unit, size, free, used in self.ROWS]
        self.assertCountEqual(rows, [*expected, ("a", "file//srv", 0, 0, None)])

    def test_formats_for_people(self):
        for word in ("text", "brief", "markdown", "html"):
            words = " ".join(re.sub(r"<[^>]*>|\|", " ", self.hinfo(f"--format={word}")).split())
            for name, unit, size, free, used in self.ROWS:
                self.assertIn(f"{name} {unit} {size}.0 GiB {free}.0 GiB {used}", words, word)

    def test_metrics(self):
        path = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "out.prom"
        self.hinfo("--metrics", path)
        lines = path.read_text().splitlines()
        self.assertIn("# HELP ballast_hinfo_node_units_free_bytes Free space of a storage unit on a node.", lines)
        for name, unit, size, free, used in self.ROWS:
            for column, value in (("total_bytes", size << 30), ("free_bytes", free << 30), ("used_percent", used)):
                self.assertIn(f'ballast_hinfo_node_units_{column}{{node="{name}",unit="{unit}",cluster="a"}} {value}', lines)

    def test_storage_without_a_reported_size_has_no_row(self):
        text = self.TEXT.replace("\n\n\n\n", "\n\nvm|1024|1024|1|running|Y|a||rbd||1|-|N\n\n\n")
        tables = report("hinfo", text)["tables"]
        for name in ("units", "node_units"):
            self.assertTrue(tables[name])
            self.assertNotIn("rados/*", [row["unit"] for row in tables[name]])


if __name__ == "__main__":
    harness.main()
