#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Operators that are newer than Ballast, the user's own CRDs, and the schema files."""
import copy
import dataclasses
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

import yaml

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
import schema_files

DENSITY = harness.ROOT / "data/fdb/density"
LOADER = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
LATER = {"type": "object", "properties": {"on": {"type": "boolean"}}}


@dataclasses.dataclass
class System:
    operator: str
    tool: str
    example: str
    kind: str
    pod_part: str  # a mapping that reaches the pods
    count: str

    def objects(self, changes=None):
        items = list(filter(None, yaml.load_all((harness.ROOT / "tests/kubernetes/examples" / self.example).read_text(), LOADER)))
        for path, value in ({self.pod_part + ".runAsUser": 1000} | (changes or {})).items():
            node = next(one for one in items if one["kind"] == self.kind)["spec"]
            *parents, last = path.split(".")
            for key in parents:
                node = node.setdefault(key, {})
            node[last] = copy.deepcopy(value)
        if self.operator == "fdb":
            items[0]["spec"]["processes"]["general"]["podTemplate"]["spec"].setdefault("containers", [])
        return items

    def crd(self, path, schema):
        """The recorded CRD with another schema at `path`. None removes the field."""
        spec = node = schema_files.specs(self.operator)[self.kind]
        *parents, last = path.split(".")
        for key in parents:
            node = node.get("additionalProperties") or node["properties"][key]
        node["properties"] = {key: one for key, one in (node["properties"] | {last: schema}).items() if one is not None}
        group, version = self.objects()[0]["apiVersion"].split("/")
        versions = [{"name": version, "storage": True, "schema": {"openAPIV3Schema": {"properties": {"spec": spec}}}}]
        return {"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "metadata": {"name": f"{self.kind.lower()}s.{group}"},
                "spec": {"group": group, "names": {"kind": self.kind}, "versions": versions}}

    def next_release(self):
        major, minor, _ = schema_files.release(self.operator, "Newest").split(".")
        return f"v{major}.{int(minor) + 1}.0" + ("" if self.operator == "fdb" else "-alpha.1")


SYSTEMS = FDB, TIDB, _ = (
    System("fdb", "hfdb", "fdb.yaml", "FoundationDBCluster", "processes.general.podTemplate.spec.securityContext", "processCounts.storage"),
    System("tidb1", "htidb", "tidb.yaml", "TidbCluster", "tikv.podSecurityContext", "tikv.replicas"),
    System("tidb2", "htidb", "tidb-v2.yaml", "TiKVGroup", "template.spec.overlay.pod.spec.securityContext", "replicas"))


class Case(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def write(self, name, objects):
        (self.directory / name).write_text("".join(f"---\n{json.dumps(one)}\n" for one in objects))
        return self.directory / name

    def judge(self, system, before, after, *words):
        """Returns "stopped", "unplanned" or "planned", on which the planner and the plugin must agree."""
        old, new = self.write("old.yaml", before), self.write("new.yaml", after)
        results = []
        for command in ([system.tool, "plan", "--current", old, "--desired", new], ["kubectl-ballast", "plan", "--offline", "--previous", old, "-f", new]):
            done = harness.run(*command, "--fail-on=danger", *words, status=(0, 1, 3))
            results.append("stopped" if done.returncode else "unplanned" if "Incomplete plan" in done.stdout else "planned")
            self.output = done.stdout + done.stderr
        self.assertEqual(*results, self.output)
        return results[0]


class OwnCrd(Case):
    def test_a_field_of_only_that_crd_is_not_checked(self):
        for system, path in [(one, path) for one in SYSTEMS for path in ("later", one.pod_part + ".later")]:
            with self.subTest(system.operator, path=path):
                crd, plain = system.crd(path, LATER), system.objects()
                on, off, empty, typo, text = (system.objects({path: value}) for value in ({"on": True}, {"on": False}, {}, {"no": True}, {"on": "a"}))
                self.assertEqual(self.judge(system, plain, on), "stopped")
                for before, after in ((plain, on), (plain, off), (plain, empty), (on, off), (on, plain)):
                    self.assertEqual(self.judge(system, before, [crd, *after]), "unplanned", self.output)
                self.assertEqual(self.judge(system, on, [crd, *system.objects({path: {"on": True}, system.count: 7})]), "planned")
                self.assertNotIn(".later", self.output)
                for wrong in (typo, text):
                    self.assertEqual(self.judge(system, plain, [crd, *wrong]), "stopped")

    def test_a_field_that_it_lacks_is_rejected(self):
        for system in SYSTEMS:
            path = system.pod_part + ".fsGroup"
            before, after = system.objects(), system.objects({path: 7})
            self.assertEqual(self.judge(system, before, after), "planned")
            self.assertEqual(self.judge(system, before, [system.crd(path, None), *after], "--operator-version", system.next_release()), "stopped")

    def test_set_follows_the_crd_in_kube(self):
        for system in (FDB, TIDB):
            file = self.write("old.yaml", system.objects())
            words = (system.tool, "plan", "--current", file, "--desired", file, "--kube", self.write("crd.yaml", [system.crd("later", LATER)]))
            self.assertRegex(harness.plan(*words, "--set=later.on=true")["headline"], r"^Incomplete plan.*spec\.later")
            harness.run(*words, "--set=latter.on=true", status=1)

    def test_an_invalid_crd_is_an_error(self):
        for system in (FDB, TIDB):
            for schema in ("string", {"type": "array"}, {"type": 1}, {"type": "text"}, {"type": "object", "properties": []}):
                self.assertEqual(self.judge(system, system.objects(), [system.crd("later", schema), *system.objects()]), "stopped")
                self.assertRegex(self.output, r"new\.yaml:2:\d+: the CRD of \w+ has an invalid schema")

    def test_a_wrong_type_in_a_pod_is_an_error(self):
        for system in SYSTEMS:
            self.assertEqual(self.judge(system, system.objects(), system.objects({system.pod_part + ".fsGroup": "7"})), "stopped")

    def test_templates_of_v1beta1_are_checked(self):
        for path, result in ((FDB.pod_part + ".later", "stopped"), ("later", "unplanned")):
            sides = ([one | {"apiVersion": "apps.foundationdb.org/v1beta1"} for one in FDB.objects(edit)] for edit in ({}, {path: 1}))
            self.assertEqual(self.judge(FDB, *sides), result)


class NewerOperator(Case):
    def test_it_may_have_any_field(self):
        for system in SYSTEMS:
            sides = system.objects(), system.objects({"later": 1})
            for before, after in (sides, reversed(sides)):
                self.assertEqual(self.judge(system, before, after, "--operator-version", system.next_release()), "unplanned")
        harness.run("kubectl-ballast", "plan", "--offline", "--previous", self.write("old.yaml", TIDB.objects()),
                    "-f", self.write("new.yaml", TIDB.objects({"later": 1})), "--", "--operator-version", TIDB.next_release())

    def test_one_release_is_not_applied_to_two_operators(self):
        file = self.write("both.yaml", FDB.objects() + TIDB.objects())
        done = harness.run("kubectl-ballast", "plan", "--offline", "--previous", file, "-f", file, "--operator-version=1.50", status=1)
        self.assertIn("is for one operator", done.stderr)

    def test_only_steps_are_qualified(self):
        for system in SYSTEMS:
            for edit in ({}, {system.count: 7}):
                plan = harness.plan(system.tool, "plan", "--current", self.write("old.yaml", system.objects({"later": 1})), "--desired",
                                    self.write("new.yaml", system.objects({"later": 1} | edit)), "--operator-version", system.next_release())
                unchecked = {one["code"] for one in plan["checks"] if one["result"] == "not_checked"}
                self.assertEqual(unchecked & {"operator", "input"}, {"operator"} if edit else set(), system.operator)

    def test_health_is_the_same(self):
        pod = {"spec": {"containers": [{"name": "manager", "image": f"foundationdb/fdb-kubernetes-operator:{FDB.next_release()}"}]}}
        operator = {"kind": "Deployment", "metadata": {"name": "operator", "namespace": "fdb"}, "spec": {"template": pod}}
        cluster = yaml.load((DENSITY / "cluster.yaml").read_text(), yaml.SafeLoader)
        cluster["spec"]["later"] = 1
        now = json.loads((DENSITY / "status.json").read_text())["client"]["timestamp"]
        inputs = ("--current", self.write("cluster.yaml", [cluster]), "--status", DENSITY / "status.json", "--kube", DENSITY / "pods.json",
                  "--kube", self.write("operator.yaml", [operator]), "--now", now)
        done = harness.run("hfdb", "analyze", *inputs, "--quiet-if-nothing")
        self.assertEqual(done.stdout + done.stderr, "")
        harness.run("hfdb", "plan", *inputs, "--fail-on=unchecked")
        known, newer = (harness.run("htidb", "show", "--current", self.write("tidb.yaml", TIDB.objects(edit)), "--now=0", *words, status=None)
                        for edit, words in (({}, []), ({"later": 1}, ["--operator-version", TIDB.next_release()])))
        self.assertEqual((newer.returncode, newer.stdout, newer.stderr), (0, known.stdout, known.stderr))


class SeveralOperators(Case):
    def test_the_namespace_option_selects_the_operator_and_its_flags(self):
        def operator(namespace, release, *flags):
            container = {"name": "manager", "image": f"foundationdb/fdb-kubernetes-operator:{release}", "args": [f"--watch-namespace={namespace}", *flags]}
            return {"kind": "Deployment", "metadata": {"name": namespace, "namespace": "operators"},
                    "spec": {"template": {"spec": {"containers": [container], "initContainers": [{"name": "copy", "image": "monitor:7.3.69"}]}}}}

        (cluster,) = FDB.objects()
        cluster["metadata"].pop("namespace", None)
        operators = [operator("prod", "v2.33.0", "--allow-host-network=false"), operator("qa", "v2.10.0")]
        inputs = ("--current", self.write("cluster.yaml", [cluster]), "--kube", self.write("operators.yaml", operators))
        for words, expected in ((["-n", "prod"], {"operator-forbids"}), (["-n", "qa"], {"operator-detected"}),
                                (["-n", "dev"], {"operator-inactive", "operator-version"}), ([], {"operator-version"})):
            with self.subTest(words):
                plan = harness.plan("hfdb", "plan", *inputs, *words, "--set", "processes.general.podTemplate.spec.hostNetwork=true")
                codes = {one["code"] for one in plan["blocked"] + plan["warnings"] + plan["assumptions"]}
                self.assertEqual({code for code in codes if code.startswith("operator-")}, expected)


class SchemaFiles(Case):
    def derive(self, path):
        return subprocess.check_output([sys.executable, harness.ROOT / "scripts/support/derive_schema.py", path], text=True)

    def test_only_the_structure_is_kept(self):
        later = {"type": "object", "description": "text", "required": ["a", "b"],
                 "properties": {"a": {"type": "boolean", "default": True}, "b": {"type": "integer", "maximum": 7}}}
        types = json.loads(self.derive(self.write("crd.yaml", [TIDB.crd("later", later)])))
        self.assertEqual(types["later"], {"type": "object", "properties": {"a": "boolean", "b": "b"}, "required": ["b"]})
        self.assertEqual(types["b"], {"type": "integer", "maximum": 7})

    def test_they_follow_from_the_public_crds(self):
        crds = pathlib.Path(os.environ.get("BALLAST_SHARED") or harness.ROOT.parent / "shared") / "samples/kubernetes/crds"
        if not crds.is_dir():
            self.skipTest("the operators' CRDs are missing; see tests/README.md")
        for operator in schema_files.OPERATORS:
            file = schema_files.schema_file(operator, "Recorded")
            self.assertEqual(self.derive(crds / f"{file.stem.replace('-', '-v')}.yaml.gz"), file.read_text())


if __name__ == "__main__":
    harness.main()
