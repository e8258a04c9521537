#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""No tool prints a control or direction character of its input, and escaping changes no data for programs."""
import json
import pathlib
import subprocess
import sys
import tempfile
import unicodedata
import unittest

import yaml

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness

DATA = harness.ROOT / "data"
NAME = "a\x1b[2J\x1b[31m\x07\x9b\u202e\U000e0041z"
ESCAPED = r"a\u001b[2J\u001b[31m\u0007\u009b\u202e"
GANETI_TOOLS = ("hbal", "hcheck", "hinfo", "hroller", "hspace", "hsqueeze")


class ControlCharacters(unittest.TestCase):
    def setUp(self):
        temporary = tempfile.TemporaryDirectory()
        self.addCleanup(temporary.cleanup)
        self.work = pathlib.Path(temporary.name)

    def printed(self, *words):
        done = harness.run(*words, cwd=self.work, status=None)
        text = done.stdout + done.stderr
        self.assertEqual({c for c in text if unicodedata.category(c) in ("Cc", "Cf")} - {"\n", "\t"}, set(), words)
        return done

    def write_snapshot(self, name):
        nodes = [f"{name}{n}|16384|512|{15872 if n else 11776}|400000|300000|8|{'N' if n else 'M'}|{name}u|10" for n in range(3)]
        instances = [f"{name}i{n}|1024|5000|1|running|Y|{name}0|{name}1|drbd||1" for n in range(4)]
        (self.work / "cluster.data").write_text("\n".join([f"{name}|{name}u|preferred||", "", *nodes, "", *instances, "", "", ""]))

    def test_formats_of_htools(self):
        self.write_snapshot(NAME)
        for tool in GANETI_TOOLS:
            self.printed(tool, "-t", "cluster.data", "-v", "-v")
        for words in (["hbal", "-p", "-C"], ["hinfo", "-v", "-p", "--print-instances"], ["hroller"], ["hcheck", "--machine-readable"]):
            self.assertIn(ESCAPED, self.printed(*words, "-t", "cluster.data").stdout)

    def test_ordinary_names_keep_their_bytes(self):
        self.write_snapshot("zürich-東京")
        self.assertIn("zürich-東京0", self.printed("hroller", "-t", "cluster.data").stdout)

    def test_machine_readable_values_survive_eval(self):
        self.write_snapshot("bob's;echo oops;'")
        lines = self.printed("hcheck", "-t", "cluster.data", "--machine-readable").stdout
        shell = subprocess.run(["sh", "-c", 'eval "$1"; echo "$HCHECK_GROUP_UUID_0"', "sh", lines], capture_output=True, text=True, check=True)
        self.assertEqual(shell.stdout, "bob's;echo oops;'u\n")

    def test_errors(self):
        commands = [*([tool, "-t"] for tool in GANETI_TOOLS), ["hail"], ["hplan", "show"], ["hfdb", "plan"], ["htidb", "plan"]]
        for words in commands:
            self.assertIn(r"\u009b\u202e", self.printed(*words, NAME).stderr)
        for tool in (*GANETI_TOOLS, "hail", "hscan", "hplan", "hfdb", "htidb", "kubectl-ballast"):
            self.printed(tool, f"--{NAME}")

    def test_name_of_a_database(self):
        status = json.loads((DATA / "fdb/orders/status.json").read_text())
        status["cluster"]["connection_string"] = NAME + status["cluster"]["connection_string"]
        (self.work / "status.json").write_text(json.dumps(status))
        self.assertIn(ESCAPED, self.printed("hfdb", "groups", "status.json").stdout)

    def test_yaml_and_json_keep_the_value(self):
        cluster = next(yaml.safe_load_all((DATA / "tidb/billing/cluster.yaml").read_text()))
        cluster["spec"]["annotations"] = {"note": NAME}
        (self.work / "cluster.yaml").write_text(yaml.safe_dump(cluster))
        text = self.printed("htidb", "convert", "cluster.yaml", "--to=clusters").stdout
        self.assertEqual(next(yaml.safe_load_all(text))["spec"]["annotations"], {"note": NAME})
        (self.work / "again.yaml").write_text(text)
        self.assertEqual(self.printed("htidb", "convert", "again.yaml", "--to=clusters").stdout, text)

        request = json.loads((harness.ROOT / "tests/golden/hail/desired-location/request.json").read_text())
        for group in request["nodegroups"].values():
            group["name"] += NAME
        (self.work / "request.json").write_text(json.dumps(request, ensure_ascii=False), encoding="utf-8")
        self.assertIn(NAME, json.loads(self.printed("hail", "request.json").stdout)["info"])

    def test_colours_of_a_plan_stay(self):
        text = harness.run("htidb", "plan", DATA / "tidb/billing", "--set=tikv.replicas=9", "--color=always").stdout
        self.assertIn("\x1b[0m", text)
        self.assertNotIn(r"\u001b", text)


if __name__ == "__main__":
    harness.main()
