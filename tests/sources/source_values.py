#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Values that htools reads wrongly or drops: memory, policies, roles and monitoring data. Usage: source_values.py --bin DIR [TEST...]"""
import json
import pathlib
import re
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from fake_master import POLICY, FakeMaster
from master_test import MasterTest, main

SNAPSHOT = """\
main|id|preferred||

n1|65536|1024|60416|102400|102400|4|M|id|12
n2|65536|1024|64512|102400|102400|4|N|id|12
n3|65536|1024|64512|102400|102400|4|{role}|id|12

web|4096|1024|1|running|Y|n1||sharedfile|
old|4096|1024|1|ADMIN_down|Y|n1||sharedfile|


{policies}"""
SIZES = "1024,1,1024,1,1,1|128,1,1024,1,1,1;32768,8,1048576,16,8,12"


def policy_line(owner, vcpu_ratio):
    return f"{owner}|{SIZES}|plain,sharedfile|{vcpu_ratio}|32.0\n"


class SourceValues(MasterTest):
    def write(self, role="N", policies=""):
        (self.work / "c.data").write_text(SNAPSHOT.format(role=role, policies=policies))

    def column(self, field, *words):
        table = self.succeed("hbal", "-l", "0", f"-pname,{field}", *words).stderr
        return re.findall(r"(?m)^ *n\d +(\S+)$", table)[:3]

    def measured(self, collector, data_by_node):
        report = {"name": collector, "version": "B", "format_version": 1, "timestamp": 1, "kind": 0}
        (self.work / "mond.json").write_text(json.dumps([{"node": node, "reports": [{**report, "data": data}]} for node, data in data_by_node.items()]))
        return ["-t", "c.data", "--mond", "--mond-data=mond.json", *(["--mond-xen"] if "xen" in collector else [])]

    def test_remote_api_counts_the_configured_memory(self):
        master = FakeMaster({name: {"xenvg": 102400} for name in ("n1", "n2", "n3")})
        master.add("web", "plain", ["n1"], [(1024, "xenvg")], memory=2048)
        parameters = {"exclusive_storage": False, "spindle_count": 12, "cpu_speed": 1.0}
        backend = {"maxmem": 8192, "minmem": 2048, "vcpus": 1, "auto_balance": True, "spindle_use": 1}
        responses = {"groups": [{"uuid": "uuid-a", "name": "default", "alloc_policy": "preferred", "ipolicy": POLICY, "tags": []}],
                     "nodes": [{**master.node_row(name), "ndparams": parameters} for name in master.nodes],
                     "instances": [{**master.instance_row("web"), "oper_ram": 2048, "beparams": backend}], "info": master.call_QueryClusterInfo()}
        for name, body in responses.items():
            (self.work / f"{name}.json").write_text(json.dumps(body))
        for words in ([], ["--state-of-record"]):
            self.assertEqual(self.column("imem", "-m", "file://.", *words), ["8192", "0", "0"])

    def test_group_without_a_line_has_the_clusters_policy(self):
        def fitting(policies):
            self.write(policies=policies)
            words = ["--disk-template=plain", "--standard-alloc=1g,1g,1", "--no-capacity-checks", "--machine-readable"]
            return int(re.search(r"HTS_ALLOC_INSTANCES=(\d+)", self.succeed("hspace", "-t", "c.data", *words).stdout)[1])

        # Of the 12 CPUs, the nodes use 3 and the instances 2.
        self.assertEqual(fitting(policy_line("", 1.0)), 7)
        self.assertEqual(fitting(policy_line("main", 2.0) + policy_line("", 1.0)), 19)
        self.assertEqual(fitting(""), 43)

    def test_unknown_role_is_an_error_with_its_position(self):
        for role in ("y", "", "D"):
            self.write(role)
            for words in ([], ["--json"]):
                done = self.run_tool("hbal", "-t", "c.data", *words)
                self.assertEqual(done.returncode, 1)
                self.assertIn("c.data:5:37: node n3 has the unknown role", done.stderr)

    def test_only_an_offline_node_may_lack_its_report(self):
        words = self.measured("cpu-avg-load", {node: {"cpu_number": 4, "cpus": [], "cpu_total": 2.5} for node in ("n1", "n2")})
        self.write()
        for tool in ("hbal", "hinfo"):
            done = self.run_tool(tool, *words)
            self.assertEqual((done.returncode, done.stdout), (1, ""))
            self.assertRegex(done.stderr, "mond.json: .* from n3")
        self.write("Y")
        self.assertEqual(self.column("cload", *words)[:2], ["2.500", "2.500"])

    def test_only_a_stopped_xen_instance_may_lack_its_load(self):
        self.write()
        done = self.run_tool("hbal", *self.measured("xen-cpu-avg-load", {"n1": {}, "n2": {}, "n3": {}}))
        self.assertEqual(done.returncode, 1)
        self.assertRegex(done.stderr, "mond.json: .* for web;")
        self.assertEqual(self.column("cload", *self.measured("xen-cpu-avg-load", {"n1": {"web": 0.75}, "n2": {}, "n3": {}}))[0], "0.750")


if __name__ == "__main__":
    main()
