#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Inputs add up, and the way in which one is given does not change the plan."""
import copy
import json
import pathlib
import shutil
import sys
import tempfile
import unittest

import yaml

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness

BILLING, ORDERS = harness.ROOT / "data/tidb/billing", harness.ROOT / "data/fdb/orders"
SAMPLES = (("htidb", BILLING, "--set=tikv.replicas=7"), ("hfdb", ORDERS, "--set=processCounts.storage=6"))
NOW = "--now=2026-12-01T12:00:00Z"

FDB_MANIFEST = {"apiVersion": "apps.foundationdb.org/v1beta2", "kind": "FoundationDBCluster", "metadata": {"name": "ferry", "namespace": "db"},
                "spec": {"version": "7.3.63", "processCounts": {"storage": 4}}}
V2_CLUSTER = {"apiVersion": "core.pingcap.com/v1alpha1", "kind": "Cluster", "metadata": {"name": "shop", "namespace": "db"}, "spec": {}}

# Helm 3.19 and 4.2 printed these, apart from the first. The long lines of the log are shortened.
HELM_PREAMBLES = (
    "WARNING: Kubernetes configuration file is group-readable. This is insecure. Location: /ci/kubeconfig\n",
    "Pulled: registry.example/db:1.0.0\nDigest: sha256:3d83601fb2ba40ee8facb1a85e3bdb37d1bdd53355d93f680ee093ffaf1853b3\n",
    'install.go:225: 2027-01-10 10:57:06.615045486 +0000 UTC m=+0.066177393 [debug] Original chart version: "1.0.0"\n\n',
    'level=DEBUG msg="Original chart version" version=1.0.0\nlevel=DEBUG msg=GET id=1 header="   \\"User-Agent\\": \\"Helm/4.2.0\\""\n')
HELM_HEADER = ('Release "r" does not exist. Installing it now.\nNAME: r\nLAST DEPLOYED: Sun Jan 10 10:57:07 2027\nNAMESPACE: db\n'
               "STATUS: pending-install\nREVISION: 1\nTEST SUITE: None\nUSER-SUPPLIED VALUES:\nkind: big\n\nCOMPUTED VALUES:\ntikv:\n  replicas: 1\n\n"
               "HOOKS:\n---\n# Source: db/templates/h.yaml\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: h\nMANIFEST:\n")
HELM_NOTES = "\nNOTES:\nRun this: kubectl get: x\nError: messages are in the log.\n---\nkind: TidbCluster\n"


def export_of(sample):
    return yaml.safe_load((sample / "cluster.yaml").read_text())


def group(kind, name, replicas):
    volumes = [] if kind == "TiDBGroup" else [{"name": "data", "mounts": [{"type": "data"}], "storage": "100Gi"}]
    return {"apiVersion": "core.pingcap.com/v1alpha1", "kind": kind, "metadata": {"name": name, "namespace": "db"},
            "spec": {"cluster": {"name": "shop"}, "replicas": replicas, "template": {"spec": {"version": "v8.5.1", "volumes": volumes}}}}


V2_OBJECTS = [V2_CLUSTER, group("PDGroup", "pd", 3), group("TiKVGroup", "kv", 3), group("TiDBGroup", "sql", 2), group("TiDBGroup", "batch", 1)]


def outcome(*words, **options):
    plan = harness.plan(*words, NOW, **options)
    return {key: plan.get(key) for key in ("verdict", "steps", "totals", "checks")}


class WithFiles(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def file(self, name, *documents):
        path = self.directory / name
        path.parent.mkdir(exist_ok=True)
        path.write_text(yaml.safe_dump_all(documents))
        return path

    def saved(self, *words):
        path = self.directory / "plan.json"
        path.write_text(json.dumps(harness.plan(*words, NOW)))
        return path


class OneObject(WithFiles):
    def test_it_never_matches_without_evidence(self):
        for tool, sample, _ in SAMPLES:
            export = self.file(f"{tool}/cluster.yaml", export_of(sample))
            others = [path for path in sample.iterdir() if path.name not in ("cluster.yaml", "pods.yaml", "pd.json", "status.json")]
            for words in ([export], ["--current", export], ["-"], [export.parent], [export, *others]):
                self.assertIn("nothing to compare", harness.run(tool, "plan", *words, input=export.read_text(), status=1).stderr)
            self.assertEqual(outcome(tool, "plan", export, sample / "pods.yaml")["verdict"], "unchanged")

    def test_groups_never_match_without_their_pods(self):
        export = self.file("groups.yaml", *(one | {"status": {"observedGeneration": 1}} for one in V2_OBJECTS))
        self.assertIn("nothing to compare", harness.run("htidb", "plan", export, status=1).stderr)

    def test_the_stores_contradict_an_edited_version(self):
        export = export_of(BILLING)
        export["spec"]["version"] = "v8.5.6"
        self.assertIn("runs v8.5.5", harness.run("htidb", "plan", self.file("cluster.yaml", export), BILLING / "pd.json", status=1).stderr)

    def test_the_other_exports_contradict_an_edit(self):
        template = {"spec": {"containers": [{"name": "foundationdb", "resources": {"requests": {"memory": "1Gi"}}}]}}
        for tool, sample, edit in (("htidb", BILLING, {"tlsCluster": {"enabled": True}}),
                                   ("hfdb", ORDERS, {"processes": {"general": {"podTemplate": template}}})):
            shutil.copytree(sample, self.directory / tool)
            export = export_of(sample)
            export["spec"] |= edit
            self.file(f"{tool}/cluster.yaml", export)
            self.assertIn("differs from the running cluster", harness.run(tool, "plan", self.directory / tool, status=1).stderr)


class EditOfManifest(WithFiles):
    def test_every_kind_of_edit_is_for_a_running_cluster(self):
        manifest = self.file("cluster.yaml", FDB_MANIFEST)
        grow = "--set=processCounts.storage=6"
        for edit in ([grow], ["--set=version=7.1.67"], [grow, "--then", "--set=processCounts.log=5"]):
            self.assertEqual(outcome("hfdb", "plan", manifest, *edit), outcome("hfdb", "plan", manifest, "-f", manifest, *edit), edit)
        self.assertEqual(outcome("hfdb", "plan", manifest, grow)["totals"]["added"], 2)
        self.assertGreater(outcome("hfdb", "plan", "-f", manifest, grow)["totals"]["added"], 6)

    def test_a_saved_plan_keeps_its_meaning(self):
        manifest = self.file("cluster.yaml", FDB_MANIFEST)
        for inputs in ([manifest], ["-f", manifest]):
            saved = self.saved("hfdb", "plan", *inputs, "--set=processCounts.storage=6")
            harness.run("hplan", "check", manifest, saved, NOW)
            self.assertEqual(outcome("hplan", "resume", manifest, saved)["steps"], json.loads(saved.read_text())["steps"])


class Options(WithFiles):
    def test_an_option_adds_to_a_directory(self):
        for tool, sample, edit in SAMPLES:
            expected = outcome(tool, "plan", sample, edit)
            for option, name in (("--kube", "pods.yaml"), ("--nodes", "nodes.yaml"), ("--pvs", "volumes.yaml")):
                with self.subTest(tool=tool, option=option):
                    objects = yaml.safe_load((sample / name).read_text())
                    part = shutil.copytree(sample, self.directory / f"{tool}{option}")
                    self.file(f"{part.name}/{name}", objects | {"items": objects["items"][:-1]})
                    # One object is in both files.
                    rest = self.file("rest.yaml", objects | {"items": objects["items"][-2:]})
                    self.assertEqual(outcome(tool, "plan", part, option, rest, edit), expected)
                    self.assertEqual(outcome(tool, "plan", sample, option, sample / name, edit), expected)
            self.assertEqual(outcome(tool, "plan", sample, "--current", sample / "cluster.yaml", edit), expected)

    def test_a_response_adds_to_those_of_a_directory(self):
        response = self.file("config.yaml", {"replication": {"max-replicas": 3}})
        self.assertEqual(outcome("htidb", "drain", BILLING, "--node=node-1", "--pd", response), outcome("htidb", "drain", BILLING, "--node=node-1"))

    def test_an_option_adds_to_a_stream(self):
        budget = self.file("budget.yaml", {"apiVersion": "policy/v1", "kind": "PodDisruptionBudget", "metadata": {"name": "web", "namespace": "db"},
                                           "spec": {"maxUnavailable": 1, "selector": {"matchLabels": {"app": "web"}}}})
        for tool, sample, edit in SAMPLES:
            stream = harness.run("hplan", "after", sample, self.saved(tool, "plan", sample, edit), NOW).stdout
            self.assertEqual(outcome(tool, "drain", "-", "--node=node-2", "--kube", budget, input=stream),
                             outcome(tool, "drain", "-", "--node=node-2", input=stream))

    def test_a_current_group_adds_to_a_directory(self):
        directory = self.file("live/current.yaml", *V2_OBJECTS[:-1]).parent
        last = self.file("last.yaml", V2_OBJECTS[-1])
        expected = outcome("htidb", "plan", self.file("all.yaml", *V2_OBJECTS), "--set=batch.replicas=2")
        for words in ([directory, "--current", last], ["--current", last, "--current", directory]):
            self.assertEqual(outcome("htidb", "plan", *words, "--set=batch.replicas=2"), expected)

    def test_a_replaced_cluster_is_not_dropped_in_silence(self):
        export = export_of(ORDERS)
        export["metadata"]["labels"] = {"team": "shop"}
        self.assertIn("replaces it", harness.run("hfdb", "plan", ORDERS, "--current", self.file("other.yaml", export), status=1).stderr)

    def test_a_node_in_two_formats_is_not_counted_twice(self):
        nodes = self.file("short.yaml", {"nodes": [{"name": "node-1"}]})
        self.assertIn("node-1", harness.run("htidb", "plan", BILLING, "--nodes", nodes, status=1).stderr)


class OmittedGroups(WithFiles):
    def test_they_stay(self):
        live, grown = self.file("live.yaml", *V2_OBJECTS), group("TiKVGroup", "kv", 4)
        alone, beside = self.file("alone.yaml", grown), self.file("beside.yaml", V2_CLUSTER, grown)
        for before in ([], ["--set=sql.replicas=3", "--then"]):
            self.assertEqual(outcome("htidb", "plan", live, *before, "-f", beside), outcome("htidb", "plan", live, *before, "-f", alone))
        without_cluster = self.file("groups.yaml", *V2_OBJECTS[1:])
        self.assertEqual(outcome("htidb", "plan", without_cluster, "-f", alone)["totals"].get("removed", 0), 0)

    def test_a_saved_deletion_is_still_to_do(self):
        live, new = self.file("saved/current.yaml", *V2_OBJECTS), self.file("new.yaml", *V2_OBJECTS[:-1])
        harness.as_saved_input(live.parent, new)
        saved = self.saved("htidb", "plan", live.parent)
        rest = outcome("hplan", "resume", live, "-f", new, saved)
        self.assertEqual(rest["totals"]["removed"], 1)

    def test_the_gate_finds_their_deletion(self):
        old, new = self.file("old.yaml", *V2_OBJECTS), self.file("new.yaml", *V2_OBJECTS[:-1])
        self.assertIn("1 pod to remove", harness.run("kubectl-ballast", "plan", "--offline", "-f", new, "--previous", old, status=(0, 3)).stdout)


class HelmOutput(WithFiles):
    def setUp(self):
        super().setUp()
        manifest = {key: export_of(BILLING)[key] for key in ("apiVersion", "kind", "spec")} | {"metadata": {"name": "billing", "namespace": "db"}}
        self.old = self.file("old.yaml", manifest)
        manifest = copy.deepcopy(manifest)
        manifest["spec"]["tidb"]["replicas"] += 2
        self.rendered = "---\n# Source: db/templates/cluster.yaml\n" + yaml.safe_dump(manifest)

    def results(self, text, status=0):
        return [harness.run("htidb", "plan", self.old, "-f", "-", input=text, status=status).stdout,
                harness.run("kubectl-ballast", "plan", "--offline", "--previous", self.old, "-f", "-", input=text, status=status).stdout]

    def test_both_programs_skip_the_messages(self):
        expected = self.results(self.rendered)
        release = HELM_HEADER + self.rendered + HELM_NOTES
        for text in (*(preamble + self.rendered for preamble in HELM_PREAMBLES), self.rendered + HELM_PREAMBLES[0],
                     release, "".join(HELM_PREAMBLES) + release, release.replace("\n", "\r\n")):
            self.assertEqual(self.results(text), expected, text)

    def test_both_programs_reject_a_failed_rendering(self):
        error = "Error: YAML parse error on db/templates/other.yaml\n"
        for text in (error, error + self.rendered, self.rendered + "---\n" + error):
            self.results(text, status=1)

    def test_a_manifest_before_the_output_is_read(self):
        manifest = self.rendered.split("\n", 2)[2]
        other = "---\n# Source: db/templates/map.yaml\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: other\n"
        for printed in self.results(manifest + other):
            self.assertIn("2 pods to add", printed)


if __name__ == "__main__":
    harness.main()
