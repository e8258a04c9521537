#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""With -I, the output format does not change the result, and a node that is not vm_capable is not called offline.

Usage: allocator_source.py --bin DIR
"""
import argparse
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

SPEC = {"memory-size": 4096, "cpu-count": 1, "disk-size": 1024, "disk-count": 1, "nic-count": 1, "spindle-use": 1}
POLICY = {"minmax": [{"min": SPEC, "max": {**SPEC, "memory-size": 16384}}], "std": SPEC, "disk-templates": ["drbd"],
          "vcpu-ratio": 4, "spindle-ratio": 32}
NODE = {"offline": False, "drained": False, "vm_capable": True, "group": "g", "tags": [],
        "ndparams": {"exclusive_storage": False, "spindle_count": 4}}
INSTANCE = {"memory": 12288, "vcpus": 1, "disk_space_total": 1152, "disks": [{"size": 1024}], "disk_template": "drbd",
            "admin_state": "up", "spindle_use": 1, "tags": [], "nics": []}
CALLED_OFFLINE = r'ctl is offline|node is offline|empty-offline|offline": (true|1)|offline\{.*\} 1|-4294967296'


def request(units=False, control=None):
    """Three instances on a and b. If they count twice, b fails N+1."""
    nodes = {}
    for name, memory, disk in (("a", 36864, 3456), ("b", 0, 3456), ("c", 0, 0)):
        nodes[name] = {**NODE, "total_memory": 65536, "reserved_memory": 4096, "free_memory": 61440 - memory, "total_disk": 99000,
                       "free_disk": 99000 - disk, "total_cpus": 16, "reserved_cpus": 1, "free_spindles": 0, "total_spindles": 4}
        if units:
            nodes[name]["storage"] = [{"sunit": ["drbd8", "vg", []], "free": 99000 - disk, "total": 99000}]
    if control is not None:
        nodes["ctl"] = {**NODE, "vm_capable": False, **control}
    return {"version": 2, "cluster_tags": [], "enabled_hypervisors": ["kvm"], "nodes": nodes,
            "nodegroups": {"g": {"name": "main", "alloc_policy": "preferred", "networks": [], "tags": [], "ipolicy": POLICY}},
            "instances": {name: {**INSTANCE, "nodes": ["a", "b"]} for name in ("i1", "i2", "i3")},
            "request": {**INSTANCE, "type": "allocate", "name": "new", "required_nodes": 2}}


class Case(unittest.TestCase):
    programs = None

    def setUp(self):
        temporary = tempfile.TemporaryDirectory()
        self.addCleanup(temporary.cleanup)
        self.directory = pathlib.Path(temporary.name)

    def given(self, document):
        (self.directory / "request.json").write_text(json.dumps(document))

    def tool(self, command):
        name, *words = command.split()
        environment = {**os.environ, "BALLAST_CONFIG": "", "GANETI_ROOTDIR": str(self.directory)}
        return subprocess.run([self.programs / name, *words, "-I", "request.json"], cwd=self.directory, env=environment,
                              capture_output=True, text=True, check=False)

    def assert_formats_agree(self):
        steps = json.loads(self.tool("hbal --json --save-plan plan.json").stdout)["steps"]
        self.assertTrue(steps)
        self.assertEqual(self.tool("hbal").stdout.count(" => "), len(steps))
        self.assertEqual([self.tool(f"hcheck {form}").returncode for form in ("", "--json", "--format brief")], [0, 0, 0])
        self.assertIn("HTS_OK=1", self.tool("hspace --machine-readable").stdout)
        self.assertEqual([self.tool(f"hplan check plan.json {form}").returncode for form in ("", "--json")], [0, 0])
        self.assertEqual(self.tool("hbal").stderr, "")

    def test_instances_count_once_with_storage_units(self):
        self.given(request(units=True))
        self.assert_formats_agree()

    def test_instances_count_once_without_storage_units(self):
        self.given(request())
        self.assert_formats_agree()

    def test_a_node_that_is_not_vm_capable_is_not_offline(self):
        self.given(request(control={}))
        for command in ("hcheck --doctor --json", "hcheck --format brief", "hcheck --format markdown", "hinfo --json",
                        "hinfo --metrics /dev/stdout --output text", "hbal --json", "hbal --format brief -v", "hbal --explain i1",
                        "hbal --explain i1 --json", "hroller -f --json", "hspace --explain --json", "hcheck --what-if each"):
            with self.subTest(command):
                done = self.tool(command)
                self.assertEqual(done.returncode, 0, done.stderr)
                self.assertIsNone(re.search(CALLED_OFFLINE, done.stdout))
        self.assertEqual(self.tool("hcheck -q --doctor --quiet-if-nothing").stdout, "")
        self.assertEqual(self.tool("hcheck").returncode, 0)

    def test_such_a_node_can_still_be_offline(self):
        self.given(request(control={"offline": True}))
        self.assertIn("empty-offline-node", self.tool("hcheck --doctor").stdout)
        self.given(request(control={}))
        self.assertIn("empty-offline-node", self.tool("hcheck --doctor -O ctl").stdout)

    def test_input_without_effect_is_reported_in_the_plan(self):
        self.given(request(units=True))
        (self.directory / "empty").write_text("\n")
        for option, code in (("-U empty", "EMPTY_INPUT"), ("--rules empty", "EMPTY_INPUT"), ("--default-storage drdb=vg", "UNKNOWN_STORAGE_UNIT")):
            with self.subTest(option):
                self.assertIn("Warning: " + option.split()[0], self.tool(f"hbal {option}").stderr)
                self.assertIn(code, [warning["code"] for warning in json.loads(self.tool(f"hbal --json {option}").stdout)["warnings"]])

    def test_a_misspelled_storage_unit_is_an_error(self):
        self.given(request(units=True))
        for command in ("hbal --default-storage drbd8=gv", "hspace --default-storage drbd8=gv", "hbal --reserve drbd8/gv=1g",
                        "hbal --forbid-unit drbd8/gv", "hbal --only-storage drbd8/gv", "hcheck --what-if unit=drbd8/gv"):
            with self.subTest(command):
                done = self.tool(command)
                self.assertEqual(done.returncode, 1)
                self.assertIn("drbd8/gv", done.stderr)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", required=True, type=pathlib.Path)
    Case.programs = parser.parse_args().bin.resolve()
    unittest.main(argv=sys.argv[:1])
