#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""In a --current directory, every file is used or named as skipped, and no file name decides between copies."""

import copy
import json
import pathlib
import sys
import tempfile
import textwrap
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
from evidence_inputs import NOW, State, files_of, listed, stamp

TOOLS = {"fdb": "hfdb", "v1": "htidb"}
SKIPPED = "A-SKIPPED-FILES"


def inputs(system):
    return {f"{name}.json": document for name, document in files_of(State(system), harness.OPTIONS.bin).items()}


def run(system, files, *words, status=(0, 3)):
    """A document that is text or bytes is written as it is."""
    with tempfile.TemporaryDirectory() as directory:
        for name, document in files.items():
            text = document if isinstance(document, (str, bytes)) else json.dumps(document, indent=1)
            pathlib.Path(directory, name).write_bytes(text if isinstance(text, bytes) else text.encode())
        return harness.run(TOOLS[system], *words, "--current", ".", "--now", stamp(NOW), cwd=directory, status=status)


def drain(system, files):
    plan = json.loads(run(system, files, "drain", "--temporary", "--node", State(system).node(2), "--json").stdout)
    return {key: plan.get(key) for key in ("fingerprint", "verdict", "checks", "warnings", "assumptions")}


def edited(document, edit):
    document = copy.deepcopy(document)
    edit(document)
    return document


def crd(system, field):
    group, kind = ("apps.foundationdb.org", "FoundationDBCluster") if system == "fdb" else ("pingcap.com", "TidbCluster")
    spec = {"type": "object", "properties": {field: {"type": "string"}}}
    versions = [{"name": "v1beta2" if system == "fdb" else "v1alpha1", "schema": {"openAPIV3Schema": {"properties": {"spec": spec}}}}]
    return {"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "metadata": {"name": f"clusters.{group}"},
            "spec": {"group": group, "names": {"kind": kind}, "versions": versions}}


class Copies(unittest.TestCase):
    def expect_error(self, system, files, first, second):
        for one, other in ((first, second), (second, first)):
            error = run(system, files | {"a-copy.json": one, "z-copy.json": other}, "plan", status=1).stderr
            self.assertIn("a-copy.json", error)
            self.assertIn("z-copy.json", error)

    def test_responses_of_pd_without_a_worse_one(self):
        edits = [("pd-rules", lambda rules: rules[0].update(count=1)),
                 ("pd-rules", lambda rules: rules.append(rules[0] | {"id": "extra"})),
                 ("pd-config", lambda config: config["replication"].update({"max-replicas": 1})),
                 ("pd-members", lambda members: members.update(leader=next(one for one in members["members"] if one["name"] != members["leader"]["name"]))),
                 ("pd-stores", lambda stores: stores["stores"][0]["store"].update(labels=[{"key": "zone", "value": "moon"}]))]
        for name, edit in edits:
            with self.subTest(name):
                files = inputs("v1")
                original = files.pop(f"{name}.json")
                self.expect_error("v1", files, original, edited(original, edit))
        self.expect_error("v1", inputs("v1"), ["balance-region-scheduler"], ["balance-leader-scheduler"])

    def test_objects_without_a_worse_one(self):
        for system in TOOLS:
            with self.subTest(system):
                files = inputs(system)
                self.expect_error(system, files, crd(system, "old"), crd(system, "new"))
                nodes = files.pop("nodes.json")
                self.expect_error(system, files, nodes, edited(nodes, lambda one: one["items"][0]["status"]["allocatable"].update(cpu="1")))

    def test_values_files(self):
        self.expect_error("v1", {}, {"tikv": {"replicas": 3}}, {"tikv": {"replicas": 4}})

    def test_the_worse_object_counts(self):
        for system in TOOLS:
            files = inputs(system)
            tainted = edited(files["nodes.json"], lambda one: one["items"][2].update(spec={"taints": [{"key": "broken", "effect": "NoSchedule"}]}))
            for name in ("a-copy.json", "z-copy.json"):
                with self.subTest(system=system, name=name):
                    warnings = json.dumps(drain(system, files | {name: tainted})["warnings"])
                    self.assertRegex(warnings, rf"taints true \(\S*{name}:\d+\), not .*nodes.json")

    def test_equal_copies_change_nothing(self):
        files = inputs("v1")
        copies = {f"copy-{name}": document for name, document in files.items() if name != "current.json"}
        self.assertEqual(drain("v1", files | copies), drain("v1", files))


class Skipped(unittest.TestCase):
    def test_named_without_an_effect(self):
        others = {"README.md": "# Inputs", "notes.txt": "from Monday", "inputs.zip": b"PK\x03\x04\x00", "all.tar.gz": b"\x1f\x8b", ".hidden": "{}",
                  "kube.json.bak": "{}", "empty.txt": "", "none.json": "[]"}
        for system, foreign in (("fdb", {"stores": []}), ("v1", {"client": {}})):
            with self.subTest(system):
                files = inputs(system)
                more = files | others | {"other-database.json": foreign}
                plan = drain(system, more)
                (text,) = [one["text"] for one in plan["assumptions"] if one["code"] == SKIPPED]
                self.assertEqual(set(text.split(": ")[1].split(", ")), set(more) - set(files))
                self.assertEqual(plan["checks"], drain(system, files)["checks"])
                self.assertIn("README.md", run(system, more, "status", "--json").stdout)
                done = run(system, more, "status")
                self.assertEqual(("README.md" in done.stdout, done.stderr), (True, ""))
                for command in ("plan", "status"):
                    done = run(system, more, command, "--quiet-if-nothing", "--fail-on", "unchecked", status=0)
                    self.assertEqual(done.stdout + done.stderr, "")


class SavedForms(unittest.TestCase):
    def expect_same(self, system, files, other):
        self.assertEqual(drain(system, other), drain(system, files))

    def test_text_around_a_response(self):
        forms = {"notice": lambda text: 'Defaulted container "main" out of: main, init (init)\n' + text,
                 "indented": lambda text: textwrap.indent(text, "    "),
                 "shell": lambda text: f"[me@host ~]$ kubectl get\n{text}\n[me@host ~]$ \n",
                 "fdbcli": lambda text: f"Using cluster file `/fdb.cluster'.\n\nThe database is available.\n\nfdb> status json\n{text}\nfdb> exit\n"}
        for system in TOOLS:
            files = inputs(system)
            for form, wrap in forms.items():
                with self.subTest(system=system, form=form):
                    self.expect_same(system, files, {name.replace(".json", ".txt"): wrap(json.dumps(one, indent=1)) for name, one in files.items()})

    def test_session_of_pd_ctl(self):
        files = inputs("v1")
        session = "".join(f"» {name}\n{json.dumps(one, indent=1)}\n\n" for name, one in files.items() if name.startswith("pd-"))
        session += "» scheduler config evict-leader-scheduler\n[404] scheduler not found\n» "
        self.expect_same("v1", files, {name: one for name, one in files.items() if not name.startswith("pd-")} | {"session.log": session})

    def test_lists(self):
        def dumped(items):
            lists = [listed([{key: value for key, value in one.items() if key not in ("apiVersion", "kind")}]) |
                     {"apiVersion": one.get("apiVersion", "v1"), "kind": one["kind"] + "List"} for one in items]
            log = "==== START logs for container a of pod db/a ====\nError: retrying\n==== END logs for container a of pod db/a ====\n"
            return "".join(json.dumps(one, indent=1) + "\n" + log for one in lists)

        for system in TOOLS:
            files = inputs(system)
            for form in (list, dumped):
                with self.subTest(system=system, form=form):
                    self.expect_same(system, files, {name: form(one["items"]) if "items" in one else one for name, one in files.items()})


if __name__ == "__main__":
    harness.main()
