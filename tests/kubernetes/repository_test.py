#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""kubectl ballast plan --offline --base on whole repositories, with real git, kustomize and Helm."""
import argparse
import http.server
import json
import os
import pathlib
import random
import shutil
import subprocess
import sys
import tempfile
import threading
import unittest

import yaml

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
from action_test import TOOLS, install_tools
from layouts import Layout, application, application_set, bootstrap, chart, commit, database, flux, git, helm_release, store_patch, thing, web, write
from server import GO_SETTINGS

REGISTRY = {"kind": "HelmRepository", "name": "charts"}


def fdb(size="200Gi"):
    claim = {"volumeClaimTemplate": {"spec": {"resources": {"requests": {"storage": size}}}}}
    return thing("FoundationDBCluster", "orders", "db", "apps.foundationdb.org/v1beta2", spec={"version": "7.1.67", "processes": {"general": claim}})


def operator(image, *arguments, replicas=1):
    container = {"name": "manager", "image": image, "command": ["/manager", *arguments]}
    return thing("Deployment", "operator", "admin", "apps/v1", spec={"replicas": replicas, "template": {"spec": {"containers": [container]}}})


class Gate(unittest.TestCase):
    def start(self, files):
        self.outside = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.root = self.outside / "checkout"
        self.root.mkdir()
        commit(self.root, files)

    def run_gate(self, *words, path=None):
        return harness.run("kubectl-ballast", "plan", "--offline", "--base=main", "--fail-on=danger", "--detailed-exit-code", *words,
                           status=None, cwd=self.root, env=GO_SETTINGS | {"PATH": path or f"{TOOLS}{os.pathsep}{os.environ['PATH']}"})

    def gate(self, edit, *words, path=None):
        """The exit status, then "CLUSTER VERDICT" for each row. The edit is undone afterwards."""
        write(self.root, edit)
        done = self.run_gate("--json", *words, path=path)
        git(self.root, "reset", "--hard")
        git(self.root, "clean", "-fd")
        self.assertIn("tables", done.stdout, done.stderr)
        self.rows = json.loads(done.stdout)["tables"]["clusters"]
        self.text = "\n".join(row["summary"] for row in self.rows)
        return [done.returncode, *(f"{row['cluster']} {row['verdict']}" for row in self.rows)]

    def findings(self):
        plan = self.rows[0]["document"]
        return {one["code"]: one["text"] for one in plan["warnings"] + plan["assumptions"]}


class RandomLayouts(Gate):
    def test_harm_fails_and_other_edits_are_silent(self):
        for seed in range(harness.OPTIONS.seed, harness.OPTIONS.seed + harness.OPTIONS.count):
            layout = Layout.draw(random.Random(seed))
            with self.subTest(seed=seed, layout=layout):
                self.start(layout.files(False) | web("red"))
                self.assertEqual(self.gate(web("blue"))[0], 0, self.text)
                status = self.gate(layout.files(True))[0]
                verdicts = [row["verdict"] for row in self.rows]
                if layout.package in ("plain", "overlay", "chart"):
                    self.assertEqual((status, ("blocked" if layout.harm == "stores" else "deleted") in verdicts), (3, True), self.text)
                else:
                    self.assertEqual((status, verdicts[0]), (2, "unchecked") if layout.harm == "stores" else (3, "not-read"), self.text)


class Rendering(Gate):
    def test_namesakes_are_two_databases(self):
        layout = Layout("overlay", "flux", "overlay", "bootstrap", True, "", "stores")
        self.start(layout.files(False))
        self.assertEqual(self.gate(layout.files(True)), [3, "tc/shop@clusters/prod blocked"])
        self.assertEqual(self.gate(layout.files(True), "--accept=db/tc/shop@clusters/prod=blocked")[0], 2)
        self.assertEqual(self.gate(layout.files(True), "-f", "clusters/staging"), [0])
        self.assertEqual(self.gate({"apps/base/db.yaml": database(namespace=None, version="v8.5.3")}),
                         [2, "tc/shop@clusters/prod no-danger", "tc/shop@clusters/staging no-danger"])

    def test_moves(self):
        self.start({"old/db.yaml": database()})
        self.assertEqual(self.gate({"old/db.yaml": None, "new/db.yaml": database()}), [2, "tc/shop unchecked"])
        self.start(bootstrap("prod") | bootstrap("staging") | {"prod/db.yaml": flux("db", "db"), "db/db.yaml": database()})
        self.assertEqual(self.gate({"prod/db.yaml": flux("db", "data"), "db/db.yaml": None, "data/db.yaml": database()}), [0])
        self.assertEqual(self.gate({"prod/db.yaml": None, "staging/db.yaml": flux("db", "db")})[:2], [3, "tc/shop@prod deleted"])
        self.assertEqual(self.gate({"db/kustomization.yaml": {"resources": []}}), [3, "tc/shop deleted"])
        self.assertEqual(self.gate({"prod/db.yaml": flux("data", "db")}), [3, "tc/shop unsafe"])
        self.assertIn("U-DEPLOYER-CHANGES", self.findings())

    def test_deployer_gets_its_namespace(self):
        self.start({"prod/db.yaml": flux("db", "db") | {"metadata": {"name": "db"}}, "db/db.yaml": database()})
        self.assertEqual(self.gate({"prod/db.yaml": flux("db", "db")}), [0])

    def test_deployer_without_a_spec_deploys_nothing(self):
        empty = {key: value for key, value in flux("web", "web").items() if key != "spec"}
        self.start(web("red") | {"prod/db.yaml": flux("db", "db"), "prod/web.yaml": flux("web", "web"), "db/db.yaml": database()})
        self.assertEqual(self.gate({"prod/web.yaml": empty}), [0])

    def test_new_object_without_steps(self):
        self.start({})
        self.assertEqual(self.gate({"db.yaml": thing("Cluster", "ledger", "db", "core.pingcap.com/v1alpha1", spec={})})[0], 2)

    def test_patch_sets_the_path_of_a_deployer(self):
        patch = {"target": {"kind": "Kustomization"}, "patch": "- op: replace\n  path: /spec/path\n  value: ./db"}
        self.start({"base/kustomization.yaml": {"resources": ["apps.yaml"]}, "base/apps.yaml": flux("apps", "unset", targetNamespace="eu"),
                    "prod/kustomization.yaml": {"resources": ["../base"], "patches": [patch]}, "db/db.yaml": database()})
        self.assertEqual((self.gate({"db/db.yaml": database(4)}), self.rows[0]["namespace"]), ([2, "tc/shop no-danger"], "eu"))

    def test_external_artifact(self):
        def generator(directory):
            copies = [{"from": f"@all/apps/{directory}/**", "to": "@artifact/live/"}]
            return {"prod/artifacts.yaml": thing("ArtifactGenerator", "all", api="source.extensions.fluxcd.io/v1beta1",
                                                 spec={"artifacts": [{"name": "apps", "copy": copies}]})}
        self.start(generator("eu") | {"apps/eu/db.yaml": database(), "apps/us/web.yaml": thing("Service", "web"),
                                      "prod/apps.yaml": flux("apps", "live", sourceRef={"kind": "ExternalArtifact", "name": "apps"}, targetNamespace="eu")})
        self.assertEqual((self.gate({"apps/eu/db.yaml": database(4)}), self.rows[0]["namespace"]), ([2, "tc/shop no-danger"], "eu"))
        self.assertEqual(self.gate(generator("us")), [3, "tc/shop deleted"])

    def test_root_that_deploys_itself_counts_once(self):
        self.start({"argo/root.yaml": application("root", "argo"), "argo/db.yaml": application("db", "db"), "db/db.yaml": database()})
        self.assertEqual(self.gate({"db/db.yaml": database(4)}), [2, "tc/shop no-danger"])
        self.assertEqual(self.gate({"argo/db.yaml": None}), [3, "tc/shop deleted"])

    def test_component_of_a_deployer(self):
        component = {"apiVersion": "kustomize.config.k8s.io/v1alpha1", "kind": "Component", "resources": ["db.yaml"]}
        self.start({"prod/app.yaml": flux("app", "app", components=["../parts/data"]), "app/kustomization.yaml": {"resources": []},
                    "parts/data/kustomization.yaml": component, "parts/data/db.yaml": database()})
        self.assertEqual(self.gate({"parts/data/db.yaml": database(2)}), [3, "tc/shop blocked"])
        self.assertEqual(self.gate({"prod/app.yaml": flux("app", "app")}), [3, "tc/shop deleted"])

    def test_packaged_subchart(self):
        about = {"apiVersion": "v2", "name": "all", "version": "1.0.0", "dependencies": [{"name": "data", "version": "1.0.0"}]}
        self.start({"all/Chart.yaml": about, "all/values.yaml": {}})
        write(self.outside, chart("data"))
        subprocess.run([TOOLS / "helm", "package", self.outside / "data", "-d", self.root / "all/charts"], check=True, capture_output=True)
        commit(self.root, {})
        self.assertEqual(self.gate({"all/values.yaml": {"data": {"stores": 2}}}), [3, "tc/shop blocked"])

    def test_git_generator(self):
        template = application("{{path.basename}}", "chart", "{{path.basename}}", helm={"values": "stores: {{size.stores}}"})
        self.start(chart("chart") | {"set.yaml": application_set({"git": {"files": [{"path": "teams/**/team.yaml"}]}}, template),
                                     "teams/a/team.yaml": {"size": {"stores": 3}}, "teams/b/team.yaml": {"size": {"stores": 3}}})
        self.assertEqual((self.gate({"teams/b/team.yaml": {"size": {"stores": 2}}}), self.rows[0]["namespace"]), ([3, "tc/shop blocked"], "b"))
        self.assertEqual(self.gate({"teams/a/team.yaml": None}), [3, "tc/shop deleted"])

    def test_encrypted_variable(self):
        def secret(size, other):
            return {"prod/secret.yaml": thing("Secret", "values", stringData={"STORES": f"ENC[{size}]", "OTHER": f"ENC[{other}]"})}
        self.start(secret("a", "a") | {"prod/db.yaml": flux("db", "db", postBuild={"substituteFrom": [{"kind": "Secret", "name": "values"}]}),
                                       "db/db.yaml": database("${STORES}")})
        self.assertEqual(self.gate(secret("a", "b")), [0])
        self.assertEqual(self.gate({"db/db.yaml": database("${STORES}", version="v8.5.3")}), [2, "tc/shop unchecked"])
        self.assertIn("${STORES}", self.findings()["A-NOT-RENDERED"])
        self.assertEqual(self.gate(secret("b", "a")), [2, "tc/shop unchecked"])
        self.assertIn("${STORES}", self.findings()["W-RELATED-CHANGE"])

    def test_unknown_value_is_not_held_against_the_author(self):
        def orders(storage, **spec):
            return {"db/db.yaml": fdb() | {"spec": fdb()["spec"] | {"processCounts": {"storage": storage}} | spec}}
        deployer = {"prod/db.yaml": flux("db", "db", postBuild={"substituteFrom": [{"kind": "Secret", "name": "values"}]}),
                    "prod/secret.yaml": thing("Secret", "values", stringData={"P": "ENC[a]", "MODE": "double"})}
        for spec, verdict in (({"version": "${P}"}, "unchecked"), ({"version": "seven"}, "unchecked"),
                              ({"databaseConfiguration": {"redundancy_mode": "${MODE}"}}, "no-danger")):
            self.start(deployer | orders(5, **spec))
            self.assertEqual(self.gate(orders(6, **spec)), [2, f"fdb/orders {verdict}"], self.text)
            self.assertEqual(self.gate(orders("six", **spec)), [1, "fdb/orders error"], self.text)
        tidb = {"baseImage": "${P}/tidb", "replicas": 2, "config": "token-limit = ${P}", "nodeSelector": {"pool": "${P}"}}
        self.assertEqual(self.gate({"db/new.yaml": database(tidb=tidb)}), [2, "tc/shop unchecked"], self.text)

    def test_unknown_value_hides_no_danger(self):
        def orders(mode, **spec):
            configuration = {"redundancy_mode": mode} | spec.get("databaseConfiguration", {})
            return {"db.yaml": fdb() | {"spec": fdb()["spec"] | spec | {"databaseConfiguration": configuration}}}
        container = {"name": "foundationdb", "ports": [{"containerPort": "${V}"}], "resources": "${V}"}
        for spec in ({"version": "${V}"}, {"version": "7.1.${V}"}, {"mainContainer": {"enableTls": "${V}"}}, {"storageServersPerPod": "${V}"},
                     {"databaseConfiguration": {"storage_engine": "${V}", "storage": "${V}"}},
                     {"processes": {"general": {"podTemplate": {"spec": {"containers": [container]}}}}}):
            self.start(orders("triple", **spec))
            self.assertEqual(self.gate(orders("single", **spec)), [3, "fdb/orders unsafe"], self.text)
        self.start(orders("${V}"))
        self.assertEqual(self.gate(orders("${V}", processCounts={"storage": 1})), [2, "fdb/orders caution"], self.text)
        self.assertEqual(self.gate(orders("${W}")), [2, "fdb/orders unchecked"], self.text)
        for spec in ({"enableDynamicConfiguration": "${V}"}, {"imagePullPolicy": "${V}"}, {"tlsCluster": {"enabled": "${V}"}}):
            self.start({"db.yaml": database(**spec)})
            self.assertEqual(self.gate({"db.yaml": database(2, **spec)}), [3, "tc/shop blocked"], self.text)

    def test_unknown_name_hides_no_danger(self):
        def shop(stores, metadata):
            return {"db.yaml": database(stores) | {"metadata": database()["metadata"] | metadata}}
        for metadata in ({"name": "${N}"}, {"name": "shop-${N}"}, {"namespace": "${N}"}):
            self.start(shop(3, metadata))
            row = "tc/" + metadata.get("name", "shop")
            self.assertEqual(self.gate(shop(2, metadata)), [3, f"{row} blocked"], self.text)
            self.assertEqual(self.gate(shop(4, metadata)), [2, f"{row} unchecked"], self.text)

    def test_variable_that_becomes_unknown(self):
        self.start({"prod/db.yaml": flux("db", "db", postBuild={"substituteFrom": [{"kind": "ConfigMap", "name": "sizes"}]}),
                    "prod/sizes.yaml": thing("ConfigMap", "sizes", data={"STORES": "5"}), "db/db.yaml": database("${STORES}")})
        self.assertEqual((self.gate({"prod/sizes.yaml": None}), self.rows[0]["document"]["steps"]), ([2, "tc/shop unchecked"], []))

    def test_nothing_is_fetched_or_run(self):
        server = http.server.HTTPServer(("127.0.0.1", 0), lambda *_: calls.append(1))
        calls, address = [], f"http://127.0.0.1:{server.server_port}"
        threading.Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        self.start({"app/kustomization.yaml": {"resources": ["db.yaml"]}, "app/db.yaml": database()} | chart("chart"))
        write(self.outside, {"private.yaml": database(name="private"), "run": f"#!/bin/sh\ntouch {self.outside}/ran"})
        (self.outside / "run").chmod(0o755)
        plugin = thing("Plugin", "a", api="example.org/v1")
        plugin["metadata"]["annotations"] = {"config.kubernetes.io/function": f"exec: {{path: {self.outside}/run}}"}
        for more in ({"bases": [f"{address}/a.yaml", "../../private.yaml", str(self.outside / "private.yaml"), "link.yaml"]}, {"Components": [f"{address}/a"]},
                     {"patches": [{"Path": f"{address}/a.yaml"}]}, {"transformers": ["plugin.yaml"]}, {"transformers": ["builtin.yaml"]},
                     {"configMapGenerator": [{"name": "a", "files": [f"a={address}/a{{"]}]}, {"helmCharts": [{"name": "a", "repo": address}]}):
            (self.root / "app/link.yaml").symlink_to(self.outside / "private.yaml")
            result = self.gate({"app/kustomization.yaml": {"resources": ["db.yaml"]} | more, "app/plugin.yaml": plugin,
                                "app/builtin.yaml": thing("PatchTransformer", "a", api="builtin", path=f"{address}/a.yaml")})
            self.assertEqual((calls, [one for one in result[1:] if "tc/private" in one]), ([], []), more)
        about = {"apiVersion": "v2", "name": "data", "version": "1.0.0", "dependencies": [{"name": "cache", "version": "1.0.0", "repository": address}]}
        self.assertEqual(self.gate({"chart/Chart.yaml": about, "chart/values.schema.json": json.dumps({"$ref": address})})[:2], [0, "chart/cache unchecked"])
        self.assertEqual((calls, (self.outside / "ran").exists()), ([], False))

    def test_missing_renderer(self):
        self.start(chart("chart") | {"plain/db.yaml": database(name="cart")})
        (self.outside / "git").symlink_to(shutil.which("git"))
        self.assertEqual(self.gate({"plain/db.yaml": database(4, "cart")}, path=str(self.outside)), [2, "file/chart/Chart.yaml unchecked", "tc/cart no-danger"])
        self.assertEqual(self.gate(chart("chart", 4), path=str(self.outside))[0], 1)
        self.assertIn("needs helm", self.text)

    def test_no_renderer_starts_without_a_database(self):
        self.start(bootstrap("prod") | web("red") | {"prod/web.yaml": flux("web", "web")})
        write(self.outside, {name: f"#!/bin/sh\n: > {self.outside}/ran" for name in ("kubectl", "helm")})
        for name in ("kubectl", "helm"):
            (self.outside / name).chmod(0o755)
        path = f"{self.outside}{os.pathsep}{os.environ['PATH']}"
        for edit, has_run in ((web("blue"), False), ({"prod/db.yaml": database()}, True)):
            self.gate(edit, path=path)
            self.assertEqual((self.outside / "ran").exists(), has_run)

    def test_unchanged_application_is_not_rendered(self):
        self.start(bootstrap("prod") | web("red") | {"prod/web.yaml": flux("web", "web"), "prod/db.yaml": database()})
        write(self.outside, {"kubectl": f'#!/bin/sh\necho "$@" >> {self.outside}/calls\nexec {TOOLS}/kubectl "$@"'})
        (self.outside / "kubectl").chmod(0o755)
        for edit, is_rendered in (({"prod/db.yaml": database(4)}, False), (web("blue"), True)):
            self.gate(edit, path=f"{self.outside}{os.pathsep}{os.environ['PATH']}")
            self.assertEqual("/web\n" in (self.outside / "calls").read_text(), is_rendered)

    def test_values_file_anywhere(self):
        for name, environment in (("db/prod.yaml", "db/prod.yaml"), ("db/envs/prod.yaml", "db/envs"), ("deploy/prod/settings.yaml", "deploy")):
            self.start(chart("db") | {name: {"stores": 4}, "compose.yaml": {"services": {}, "version": 3}})
            self.assertEqual(self.gate({name: {"stores": 2}}), [3, f"tc/shop@{environment} blocked"])
            self.assertEqual([self.gate(edit) for edit in ({name: {"stores": 4, "web": "blue"}}, {"compose.yaml": None})], [[0], [0]])
        self.start(chart("db") | {"all.yaml": {"stores": 4, "web": "red", "cache": "small"}})
        self.assertEqual(self.gate({"all.yaml": {"stores": 2, "web": "red", "cache": "small"}})[0], 3)

    def test_chart_that_a_pipeline_completes(self):
        files = chart("db") | {"db/Chart.yaml": {"apiVersion": "v2", "name": "data", "version": "$VERSION"}, "prod.yaml": {"stores": 4, "key": "a"},
                               "db/templates/key.yaml": '# {{ required "give a key" .Values.key }}'}
        self.start(files)
        self.assertEqual(self.gate({"prod.yaml": {"stores": 5, "key": "a"}}), [2, "tc/shop no-danger"])
        self.assertEqual(self.gate({"db/values.yaml": {"stores": 3, "color": "red"}}), [0])
        self.start(files | {"prod.yaml": None})
        self.assertEqual(self.gate({"db/values.yaml": {"stores": 2}}), [2, "file/db/Chart.yaml unchecked"])

    def test_new_kustomization_omits_a_database(self):
        self.start({"apps/data/db.yaml": database(), "apps/data/web.yaml": thing("Service", "web")})
        for name, listed in (("apps/data", "web.yaml"), ("apps", "data/web.yaml")):
            self.assertEqual(self.gate({f"{name}/kustomization.yaml": {"resources": [listed]}}), [3, "tc/shop deleted"])
        self.assertEqual(self.gate({"apps/data/kustomization.yaml": {"resources": ["db.yaml"]}}), [0])
        commit(self.root, {"apps/data/kustomization.yaml": {"resources": ["db.yaml"]}})
        self.assertEqual(self.gate({"apps/kustomization.yaml": {"resources": []}}), [3, "tc/shop deleted"])

    def test_manifest_moves_beside_its_chart_or_kustomization(self):
        self.start(chart("db") | {"db/templates/cluster.yaml": database()})
        self.assertEqual(self.gate({"db/templates/cluster.yaml": None, "db/old.yaml": database()})[:2], [2, "tc/shop unchecked"])
        self.start({"db/kustomization.yaml": {"resources": ["db.yaml"]}, "db/db.yaml": database()})
        self.assertEqual(self.gate({"db/kustomization.yaml": {"resources": []}, "db/db.yaml": None, "db/old.yaml": database()}), [2, "tc/shop unchecked"])

    def test_directory_loses_its_kustomization(self):
        self.start(bootstrap("prod") | {"prod/db.yaml": flux("db", "db"), "db/db.yaml": database()})
        self.assertEqual(self.gate({"prod/flux-system/kustomization.yaml": None}), [0])
        self.start({"db/kustomization.yaml": {"resources": ["db.yaml"]}, "db/db.yaml": database()})
        self.assertEqual(self.gate({"db/kustomization.yaml": None}), [0])

    def test_files_that_a_deployer_reads(self):
        self.start(bootstrap("prod") | {"prod/db.yaml": flux("db", "db"), "db/db.yaml": database(), ".sourceignore": "old/"})
        self.assertEqual(self.gate({"db/db.yaml": None, "db/old/db.yaml": database()})[0], 3)
        self.assertEqual([self.gate({".sourceignore": rules}) for rules in ("/db/*.yaml", "*.md")], [[3, "tc/shop deleted"], [0]])
        self.start(chart("db") | {"app.yaml": application("db", "db"),
                                  "db/.argocd-source.yaml": {"helm": {"valueFiles": ["../a.yaml"]}}, "a.yaml": {"stores": 4}})
        self.assertEqual(self.gate({"a.yaml": {"stores": 2}}), [3, "tc/shop blocked"])

    def test_source_moves_out_of_sight(self):
        self.start({"app.yaml": application("db", "db"), "db/db.yaml": database()})
        self.assertEqual(self.gate({"app.yaml": application("db", "db", repoURL="git@git.example.invalid:team/fleet")}), [0])
        for source in ({"repoURL": "https://other.example.invalid/someone/fleet.git"}, {"targetRevision": "v1"}):
            self.assertEqual(self.gate({"app.yaml": application("db", "db", **source)}), [3, "tc/shop unsafe"])
            self.assertIn("U-NOT-READ", self.findings())

    def test_undefined_source(self):
        self.start(bootstrap("prod") | {"prod/db.yaml": flux("db", "db"), "db/db.yaml": database()})
        self.assertEqual(self.gate({"prod/db.yaml": flux("db", "db", sourceRef={"kind": "GitRepository", "name": "typo"})}), [2, "tc/shop unchecked"])

    def test_kustomization_beside_a_chart(self):
        for source, status in (({}, 1), ({"helm": {"releaseName": "db"}}, 0)):
            self.start(chart("db") | {"app.yaml": application("db", "db", **source)})
            self.assertEqual(self.gate({"db/kustomization.yaml": {"resources": ["missing.yaml"]}})[0], status, self.text)

    def test_nearest_crd_applies(self):
        def crd(*keys):
            fields = {key: {"x-kubernetes-preserve-unknown-fields": True} for key in (*database()["spec"], *keys)}
            versions = [{"name": "v1alpha1", "schema": {"openAPIV3Schema": {"properties": {"spec": {"type": "object", "properties": fields}}}}}]
            return thing("CustomResourceDefinition", "tidbclusters.pingcap.com", api="apiextensions.k8s.io/v1",
                         spec={"group": "pingcap.com", "names": {"kind": "TidbCluster"}, "versions": versions})
        files, template = chart("db"), "db/templates/cluster.yaml"
        self.start(files | {"db/crds/crd.yaml": crd("later"), "older/crd.yaml": crd()})
        self.assertEqual([self.gate({template: files[template] + f"  {key}: 1\n"})[0] for key in ("later", "wrong")], [2, 1])

    def test_link_to_a_directory(self):
        self.start({"prod/db.yaml": flux("db", "current"), "one/db.yaml": database(), "two/db.yaml": database(2)})
        (self.root / "current").symlink_to("one")
        commit(self.root, {})
        shutil.copytree(self.root, self.outside / "base", symlinks=True)
        (self.root / "current").unlink()
        (self.root / "current").symlink_to("two")
        harness.run("kubectl-ballast", "plan", "--offline", "-R", "-f", ".", "--previous", "../base", cwd=self.root, status=3)
        self.assertEqual(self.gate({}), [3, "tc/shop@prod blocked"])

    def test_no_error_or_copy_quotes_a_secret(self):
        def secret(value):
            return {"db/secret.yaml": f"apiVersion: v1\nkind: Secret\nmetadata: {{name: login}}\nstringData:\n  P: {value}\n"}
        top = {"resources": ["db.yaml", "secret.yaml"]}
        copy = {"source": {"kind": "Secret", "fieldPath": "stringData.P", "options": {"delimiter": ":", "index": 1}},
                "targets": [{"select": {"kind": "TidbCluster"}, "fieldPaths": ["spec.tidb.env.0.value"]}]}
        tidb = {"baseImage": "pingcap/tidb", "replicas": 2, "config": {}, "env": [{"name": "P", "value": "x"}]}
        self.start({"db/kustomization.yaml": top, "db/db.yaml": database(tidb=tidb)} | secret("user:CANARY123"))
        for edit in ({"db/kustomization.yaml": top | {"secretGenerator": [{"name": "other", "literals": ["p=CANARY456", "user"]}]}},
                     {"db/kustomization.yaml": top | {"replacements": [copy]}}, secret("*CANARY789")):
            with self.subTest(edit):
                self.gate(edit)
                self.assertNotIn("CANARY", self.text)

    def test_unrelated_large_file(self):
        self.start({"db.yaml": database()})
        with (self.root / "dump.json").open("wb") as file:
            file.truncate(513 << 20)
        self.assertEqual(self.gate({"db.yaml": database(4)}), [2, "tc/shop no-danger"])

    def test_git_details(self):
        self.start({".gitattributes": "*.yaml export-ignore", "db.yaml": database()})
        git(self.root, "branch", "change")
        commit(self.root, {"later.yaml": database(name="later")})
        git(self.root, "switch", "change")
        self.assertEqual(self.gate({"db.yaml": None}), [3, "tc/shop deleted"])
        self.assertIn("neither revision has this path", self.run_gate("-f", "typo").stderr)


class Deletion(Gate):
    """The expected results follow the source of kustomize-controller, helm-controller and Argo CD."""

    def test_flux_kustomization(self):
        for spec, removed, emptied in (({}, "deleted", "deleted"), ({"prune": False}, "caution", "caution"), ({"suspend": True}, "caution", "deleted"),
                                       ({"deletionPolicy": "Orphan"}, "caution", "deleted"),
                                       ({"prune": False, "deletionPolicy": "Delete"}, "deleted", "caution")):
            with self.subTest(spec):
                self.start(bootstrap("prod") | {"prod/db.yaml": flux("db", "db", **spec), "db/db.yaml": database()})
                self.assertEqual([self.gate({name: None})[1] for name in ("prod/db.yaml", "db/db.yaml")], [f"tc/shop {removed}", f"tc/shop {emptied}"])
                for edit in ({"prod/db.yaml": flux("data", "db", **spec)}, {"prod/db.yaml": None, "archive/db.yaml": flux("db", "db", **spec)}):
                    self.assertEqual(self.gate(edit)[0], 3 if removed == "deleted" else 2, self.text)

    def test_helm_release(self):
        self.start(bootstrap("prod") | chart("db") | {"prod/db.yaml": helm_release("db", "db")})
        for edit in ({"prod/db.yaml": helm_release("db", "db", releaseName="data")}, {"prod/db.yaml": None, "archive/db.yaml": helm_release("db", "db")},
                     {"db/Chart.yaml": {"apiVersion": "v2", "name": "other", "version": "1.0.0"}}):
            self.assertEqual(self.gate(edit), [3, "tc/shop unsafe"])
        self.assertEqual(self.gate({"prod/db.yaml": helm_release("db", "db", suspend=True)}), [2, "tc/shop unchecked"])
        remote = helm_release("db", "tidb-cluster", REGISTRY)
        self.start(bootstrap("prod") | {"prod/db.yaml": remote})
        self.assertEqual(self.gate({"prod/db.yaml": None, "archive/db.yaml": remote}), [3, "HelmRelease/db not-read"])

    def test_object_becomes_a_hook(self):
        def annotated(one, annotations):
            return one | {"metadata": one["metadata"] | {"annotations": annotations}}
        argo, helm, keep = {"argocd.argoproj.io/hook": "PostSync"}, {"helm.sh/hook": "post-install"}, {"helm.sh/resource-policy": "keep"}
        space, fast = thing("Namespace", "db"), thing("StorageClass", "fast")
        in_chart = {"data/Chart.yaml": {"apiVersion": "v2", "name": "data", "version": "1.0.0"}, "prod/db.yaml": helm_release("db", "./data")}
        for deployer, directory, hook in (({}, "data", helm), (in_chart, "data/templates", helm),
                                          ({"argo/db.yaml": application("db", "data", deletes=False)}, "data", argo)):
            objects = {f"{directory}/db.yaml": database(), f"{directory}/space.yaml": space, f"{directory}/class.yaml": fast}
            self.start(deployer | objects)
            for name, one in objects.items():
                self.assertEqual(self.gate({name: annotated(one, hook)}), [3, "tc/shop unsafe" if one is fast else "tc/shop deleted"], self.text)
                self.assertIn("hook", json.dumps(self.rows))

        # Helm keeps the object, unless the hook itself deletes it in an upgrade.
        self.start(in_chart | {"data/templates/db.yaml": annotated(database(), keep)})
        for hook, result in ((helm, [2, "tc/shop caution"]), ({"helm.sh/hook": "post-upgrade"}, [3, "tc/shop deleted"])):
            self.assertEqual(self.gate({"data/templates/db.yaml": annotated(database(), keep | hook)}), result)
        self.start({"argo/root.yaml": application("root", "apps"), "apps/db.yaml": application("db", "db"), "db/db.yaml": database()})
        self.assertEqual(self.gate({"apps/db.yaml": annotated(application("db", "db"), argo)})[0], 3)
        # Flux's Kustomization knows no hooks.
        self.start({"prod/db.yaml": flux("db", "db"), "db/db.yaml": database()})
        self.assertEqual(self.gate({"db/db.yaml": annotated(database(4), helm)}), [2, "tc/shop no-danger"], self.text)
        # An old hook matters when the cluster is edited.
        for hook, result in ((helm, [2, "tc/shop unchecked"]), ({"helm.sh/hook": "post-upgrade"}, [3, "tc/shop deleted"]), (argo, [3, "tc/shop deleted"])):
            self.start({"db/db.yaml": annotated(database(), hook)} | web("red"))
            self.assertEqual(self.gate({"db/db.yaml": annotated(database(4), hook)}), result)
            self.assertEqual(self.gate(web("blue")), [0])

    def test_release_moves_to_another_namespace(self):
        self.start(chart("db") | {"db/templates/cluster.yaml": database(), "prod/db.yaml": helm_release("db", "db", releaseName="db")})
        self.assertEqual(self.gate({"prod/db.yaml": helm_release("db", "db", releaseName="db", targetNamespace="db")}), [3, "tc/shop unsafe"])

    def test_application(self):
        for deletes, renamed, emptied in ((True, 3, "deleted"), (False, 2, "may-be-deleted")):
            self.start({"app.yaml": application("db", "db", deletes=deletes), "db/db.yaml": database()})
            self.assertEqual(self.gate({"app.yaml": application("data", "db", deletes=deletes)})[0], renamed)
            self.assertEqual(self.gate({"db/db.yaml": None}), [3, f"tc/shop {emptied}"])

    def test_application_set(self):
        template = application("{{path.basename}}", "{{path}}", deletes=False)
        for preserves, status in ((False, 3), (True, 2)):
            self.start({"set.yaml": application_set({"git": {"directories": [{"path": "apps/*"}]}}, template,
                                                    syncPolicy={"preserveResourcesOnDeletion": preserves}),
                        "apps/orders/db.yaml": database()})
            for target in ("apps/orders-db", "archive"):
                self.assertEqual(self.gate({"apps/orders/db.yaml": None, f"{target}/db.yaml": database()})[0], status)

    def test_selectors_of_generators(self):
        def listed(enabled):
            return {"list": {"elements": [{"name": "db", "enabled": enabled}]}}

        def cluster(name, tier):
            labels = {"argocd.argoproj.io/secret-type": "cluster", "example.org/tier": tier}
            return {f"{name}/secret.yaml": thing("Secret", name, metadata={"name": name, "labels": labels})}
        selector = {"selector": {"matchLabels": {"enabled": "true"}}}
        for generator in (lambda one: listed(one) | selector,
                          lambda one: {"merge": {"mergeKeys": ["name"], "generators": [listed("no"), listed(one)]}} | selector):
            self.start({"set.yaml": application_set(generator("true"), application("{{name}}", "db")), "db/db.yaml": database()})
            self.assertEqual(self.gate({"set.yaml": application_set(generator("false"), application("{{name}}", "db"))}), [3, "tc/shop deleted"])
        self.start(cluster("eu", "data") | {"db/db.yaml": database(), "set.yaml": application_set(
            {"clusters": {"selector": {"matchLabels": {"example.org/tier": "data"}}}}, application("{{name}}", "db", cluster="{{name}}"))})
        self.assertEqual([self.gate(cluster(name, "web")) for name in ("eu", "us")], [[3, "tc/shop deleted"], [0]])


class Accounting(Gate):
    def test_no_database(self):
        self.start(web("red"))
        self.assertEqual(self.gate({"README.md": ""}), [0, "- unchecked"])
        self.assertEqual(self.gate({"README.md": ""}, "--fail-on=unchecked")[0], 3)
        self.assertEqual(self.gate({"README.md": ""}, "-f", "web"), [3, "- not-read"])

    def test_other_tools(self):
        helmfile = "releases:\n- name: data\n  chart: pingcap/tidb-cluster\n"
        program = 'import "@pulumi/pulumi";\nnew pingcap.TidbCluster("shop", size)'
        for files, definition, inputs, unrelated in (
                ({"ops/helmfile.yaml": helmfile}, "ops/helmfile.yaml", ["ops/envs/prod.yaml"], "web/app.yaml"),
                ({"roles/db.yaml.j2": "kind: TidbCluster\nreplicas: {{ stores }}"}, "roles/db.yaml.j2", ["vars.yaml"], "main.tf"),
                ({"main.tf": 'kind = "FoundationDBCluster"'}, "main.tf", ["envs/prod.tfvars"], "web/app.ts"),
                ({"ops/Pulumi.yaml": "name: ops", "ops/db.ts": program}, "ops/db.ts", ["ops/lib/size.ts", "ops/Pulumi.prod.yaml"], "web/app.ts")):
            with self.subTest(definition):
                self.start(files | {"db.yaml": database()})
                for name in inputs:
                    self.assertEqual((self.gate({name: "stores: 2"}), "command" in self.text), ([2, f"file/{name} unchecked"], True))
                self.assertEqual(self.gate(dict.fromkeys(inputs, "stores: 2") | {definition: files[definition] + "\n"})[::2], [2])
                self.assertEqual(self.gate({inputs[0]: "stores: 2"}, "--fail-on=unchecked")[0], 3)
                self.assertEqual(self.gate({definition: None}), [3, f"file/{definition} not-read"])
                self.assertEqual(self.gate({definition: None}, f"--accept=file/{definition}=not-read")[0], 2)
                self.assertEqual(self.gate({definition: None, "moved/" + definition: files[definition]})[0], 2)
                self.assertEqual(self.gate({unrelated: "stores: 2" if definition.endswith(".ts") else "color: red"})[0], 0)
                self.assertNotIn("changes no database", self.run_gate().stdout)

    def test_files_that_deploy_a_manifest(self):
        self.start({"data/db.yaml": database(), "main.tf": 'resource "kubectl_manifest" "db" { yaml_body = file("${path.module}/data/db.yaml") }',
                    "apps.yaml": helm_release("apps", "argocd-apps", REGISTRY, values={"applications": {"db": {"source": {"path": "data"}}}}),
                    "fleet.yml": thing("GitRepo", "all", api="fleet.cattle.io/v1alpha1", spec={"paths": ["data"]})})
        for name, content in (("prod.tfvars", "count = 0"), ("apps.yaml", helm_release("apps", "argocd-apps", REGISTRY)), ("fleet.yml", None)):
            self.assertEqual(self.gate({name: content})[0], 2, name)
        for name, text in (("wait.sh", "kubectl wait tidbcluster/shop"), ("db_test.go", "// kind: TidbCluster")):
            self.assertEqual(self.gate({name: text}), [0])
        self.assertEqual(self.gate({"web.yaml": helm_release("web", "nginx", REGISTRY)}), [0, "HelmRelease/web unchecked"])

    def test_inputs_of_an_application_set_that_are_not_evaluated(self):
        files, plain = {"git": {"files": [{"path": "teams/*.yaml"}]}}, application("db", "chart")
        computed = application("db", "chart", helm={"parameters": [{"name": "color", "value": "{{ .stores | default 3 }}"}]})
        patched = application_set(files, plain, templatePatch="spec: {source: {helm: {values: 'stores: {{ .stores }}'}}}")
        for one in (application_set(files, computed), application_set({"merge": {"generators": [files]}}, computed), patched):
            self.start(chart("chart") | {"set.yaml": one, "teams/a.yaml": {"stores": 3}})
            self.assertEqual([self.gate(edit)[0] for edit in ({"teams/a.yaml": {"stores": 2}}, web("red"))], [2, 0])
        self.assertEqual(self.gate({"set.yaml": application_set({"plugin": {"input": "a"}}, plain)}), [3, "tc/shop unsafe"])
        self.start(chart("chart") | {"set.yaml": application_set({"plugin": {"input": "a"}}, plain)})
        self.assertEqual((self.gate({"set.yaml": application_set({"plugin": {"input": "b"}}, plain)})[0], "a generator" in self.text), (2, True))

    def test_application_with_a_computed_name(self):
        def regions(name, *names):
            return {"set.yaml": application_set({"list": {"elements": [{"region": one} for one in names]}}, application(name, "chart"))}
        files = chart("chart")
        files["chart/templates/cluster.yaml"] = files["chart/templates/cluster.yaml"].replace("shop", "{{ .Release.Name }}")
        self.start(files | regions("r-{{.region | lower}}", "eu", "us"))
        self.assertEqual(self.gate(regions("r-{{.region | lower}}", "us")), [3, "tc/r-eu deleted"])
        self.assertEqual(self.gate(regions("r-{{.region}}", "eu", "us"))[0], 2)
        self.assertEqual(self.gate(regions("r-{{.region | sha1sum}}", "eu", "us"))[0], 3)
        self.assertIn("ApplicationSet/all", self.findings()["A-NOT-RENDERED"])

    def test_settings_of_a_deployer_that_is_not_in_the_repository(self):
        self.start({"data/db.yaml": database(), "data/fleet.yaml": {"defaultNamespace": "db"}})
        for edit, status in (({".sourceignore": "/data/"}, 2), ({".sourceignore": "*.md"}, 0), ({"data/fleet.yaml": {"defaultNamespace": "qa"}}, 2),
                             ({"data/.argocd-source.yaml": {"kustomize": {"namePrefix": "a"}}}, 2)):
            self.assertEqual(self.gate(edit)[0], status, edit)

    def test_broken_deployer(self):
        good = {"app.yaml": application("db", "db", "orders")}
        broken = {"app.yaml": "apiVersion: argoproj.io/v1alpha1\nkind: Application\nspec: ["}
        for before, after, status in ((good, broken, 1), (broken, good, 2)):
            self.start(before | {"db/db.yaml": database(namespace=None)})
            self.assertEqual((self.gate(after)[0], "deletes" in self.text), (status, False), self.text)

    def test_broken_patch_of_another_application(self):
        files = {"kustomization.yaml": {"resources": ["db.yaml", "web.yaml"], "patches": [{"path": "patch.yaml"}]}, "db.yaml": database(),
                 "web.yaml": thing("Service", "web"), "patch.yaml": thing("Service", "web", spec={})}
        self.start(files)
        self.assertEqual(self.gate({"patch.yaml": "kind: Service\nspec: ["})[0], 0, self.text)

    def test_database_inside_another_object(self):
        for kind, spec in (("Object", {"forProvider": {"manifest": database()}}), ("HelmChart", {"chart": "tidb-cluster"})):
            self.start({"wrapper.yaml": thing(kind, "data", api="example.org/v1", spec=spec)})
            self.assertEqual(self.gate({"wrapper.yaml": None}), [3, f"{kind}/data not-read"])

    def test_deployer_inside_another_object(self):
        def tenants(inputs, **spec):
            return {"tenants.yaml": thing("ResourceSet", "tenants", api="fluxcd.controlplane.io/v1", spec={"inputs": inputs} | spec)}
        for spec in ({"resources": [flux("db", "<< inputs.path >>")]}, {"resources": [helm_release("db", "data", REGISTRY)]},
                     {"resourcesTemplate": yaml.safe_dump(application("db", "<< inputs.path >>"))}):
            self.start(tenants(["east", "west"], **spec) | {"db/db.yaml": database()})
            for edit in (tenants(["east"], **spec), tenants([]), {"tenants.yaml": None}):
                self.assertEqual(self.gate(edit), [2, "ResourceSet/tenants unchecked"], spec)
            self.assertEqual(self.gate({"db/db.yaml": database(4)}), [2, "tc/shop no-danger"])
        reference = {"dependsOn": [{"apiVersion": "kustomize.toolkit.fluxcd.io/v1", "kind": "Kustomization", "name": "db"}]}
        self.start(tenants(["east"], **reference) | {"db/db.yaml": database()})
        self.assertEqual(self.gate(tenants([], **reference)), [0])

    def test_broken_renderings(self):
        files = {"kustomization.yaml": {"resources": ["db.yaml", "web"]}, "db.yaml": database()} | web("red")
        self.start(files)
        self.assertEqual(self.gate({"web/settings.yaml": "kind: ConfigMap\ndata: ["})[0], 0)
        self.assertEqual(self.gate({"web/settings.yaml": "kind: ConfigMap\ndata: [", "db.yaml": database(2)})[:2], [3, "tc/shop blocked"])
        self.assertEqual(self.gate({"db.yaml": "kind: TidbCluster\nspec: ["}), [1, "file/kustomization.yaml error"])
        self.start(files | {"db.yaml": "kind: TidbCluster\nspec: ["})
        self.assertEqual(self.gate(files), [2, "file/kustomization.yaml unchecked"])
        self.assertEqual(self.gate({"kustomization.yaml": {"resources": ["web"]}}), [3, "file/kustomization.yaml may-be-deleted"])

    def test_branch_of_a_template_that_no_values_select(self):
        files, template = chart("db"), "db/templates/cluster.yaml"
        self.start(files)
        self.assertEqual(self.gate({template: files[template] + "{{- if .Values.live }}\n  paused: true\n{{- end }}"}), [2, f"file/{template} unchecked"])

    def test_kustomization_around_a_remote_database(self):
        for remote in ({"resources": ["https://git.example.invalid/team/tidb-cluster"]}, {"helmCharts": [{"name": "tidb-cluster", "namespace": "db"}]}):
            self.start({"base/kustomization.yaml": remote, "prod/kustomization.yaml": {"resources": ["../base"]}, "other/db.yaml": database()})
            for edit, status in (({"namePrefix": "a-"}, 2), ({"resources": ["../base", "web.yaml"]}, 0)):
                result = self.gate({"prod/kustomization.yaml": {"resources": ["../base"]} | edit, "prod/web.yaml": thing("Service", "web")})
                self.assertEqual(result[0], status, (remote, edit))

    def test_database_of_a_remote_base(self):
        overlay = {"resources": ["https://git.example.invalid/team/data//prod?ref=v1"], "patches": store_patch(3)}
        self.start({"kustomization.yaml": overlay})
        self.assertEqual(self.gate({"kustomization.yaml": overlay | {"patches": store_patch(2)}}), [2, "file/kustomization.yaml unchecked"])
        self.start({"kustomization.yaml": overlay | {"resources": ["db.yaml"]}, "db.yaml": database()})
        self.assertEqual(self.gate({"kustomization.yaml": overlay})[:2], [3, "file/kustomization.yaml not-read"])


class Omissions(Gate):
    TEMPLATE = "db/templates/cluster.yaml"

    def guarded(self, condition):
        return {self.TEMPLATE: f"{{{{ if {condition} }}}}\n{chart('db')[self.TEMPLATE]}{{{{ end }}}}"}

    def statuses(self, *edits):
        return [self.gate(edit)[0] for edit in edits]

    def test_release_is_rendered_as_its_deployer_upgrades_it(self):
        for deployer, status in ((helm_release("db", "db"), 3), (None, 3), (application("db", "db"), 2)):
            self.start(chart("db") | {"prod/db.yaml": deployer})
            self.assertEqual(self.statuses(self.guarded(".Release.IsInstall")), [status])
        self.start({})
        self.assertEqual(self.gate(chart("db") | self.guarded(".Release.IsInstall") | {"prod/db.yaml": helm_release("db", "db")}), [2, "tc/shop no-danger"])

    def test_lookup(self):
        guarded = self.guarded('not (lookup "v1" "ConfigMap" "db" "stop")')
        self.start(chart("db") | {"prod/db.yaml": helm_release("db", "db")})
        self.assertEqual(self.statuses(guarded, {"db/templates/web.yaml": '# {{ lookup "v1" "Secret" "db" "web" }}'}), [2, 0])
        self.assertIn("changes no database", self.run_gate().stdout)
        commit(self.root, guarded)
        self.assertEqual(self.statuses(*({"prod/map.yaml": thing("ConfigMap", name, "db")} for name in ("stop", "web"))), [2, 0])
        self.assertNotIn("changes no database", self.run_gate().stdout)
        commit(self.root, {"prod/map.yaml": thing("ConfigMap", "stop", "db")})
        self.assertEqual(self.statuses({"prod/map.yaml": None, "archive/map.yaml": thing("ConfigMap", "stop", "db")}), [2])

    def test_upgrade_that_needs_a_lookup_is_still_planned(self):
        guard = '{{ if and .Release.IsUpgrade (not (lookup "v1" "Secret" "db" "x")) }}{{ fail "give the password" }}{{ end }}'
        self.start(chart("db") | {"prod/db.yaml": helm_release("db", "db"), "db/templates/guard.yaml": guard})
        self.assertEqual(self.statuses({"prod/db.yaml": helm_release("db", "db", values={"stores": 1})}), [3])

    def test_other_source_of_an_unknown_variable(self):
        def deployer(name):
            return {"prod/db.yaml": flux("db", "db", postBuild={"substituteFrom": [{"kind": "ConfigMap", "name": name}]})}
        for stores, status in (("${STORES}", 2), ("${STORES:=3}", 2), (3, 0)):
            self.start(deployer("big") | {"db/db.yaml": database(stores)})
            self.assertEqual(self.statuses(deployer("small")), [status])

    def test_variable_of_a_script(self):
        for files, command in (({"db.yaml": database("${STORES}")}, "envsubst <db.yaml | kubectl apply -f -"),
                               (chart("db"), "helm upgrade db ./db --set stores=$STORES")):
            self.start(files | {"deploy.sh": f"export STORES=5\n{command}"})
            self.assertEqual(self.statuses(*({"deploy.sh": f"export {text}\n{command}"} for text in ("STORES=1", "STORES=5\nCOLOR=red"))), [2, 0])

    def test_layered_values(self):
        script = "helm upgrade db ./db -f common.yaml"
        self.start(chart("db") | self.guarded(".Values.enabled") | {"db/values.yaml": {"stores": 3, "color": "red"}, "deploy.sh": script,
                                                                    "common.yaml": {"enabled": True}, "prod.yaml": {"stores": 5}})
        self.assertEqual(self.statuses({"prod.yaml": {"stores": 1}}, {"prod.yaml": None}, {"deploy.sh": f"{script} --set stores=1"}), [2, 2, 2])
        self.assertEqual(self.statuses({"prod.yaml": {"stores": 5, "color": "blue"}}, {"deploy.sh": f"{script} --wait --set color=blue"}), [0, 0])
        self.assertIn("file/prod.yaml unchecked", self.gate({"prod.yaml": {"stores": 1}, "common.yaml": {"enabled": True, "stores": 4}}))

    def test_encrypted_values_turn_the_database_on(self):
        def files(text="a", **values):
            return {"prod/db.yaml": [helm_release("db", "db", valuesFrom=[{"kind": "Secret", "name": "values"}], values=values),
                                     thing("Secret", "values", stringData={"values.yaml": f"ENC[{text}]"})]}
        self.start(chart("db") | self.guarded(".Values.enabled") | files())
        self.assertEqual(self.statuses(files("b"), files(stores=1), {"prod/db.yaml": None}, files(color="red")), [2, 2, 2, 0])

    def test_files_that_are_not_resolved(self):
        for name in ("../env/*.yaml", "../env/$ARGOCD_APP_NAME.yaml", "secrets://../env/db.yaml"):
            self.start(chart("db") | {"app.yaml": application("db", "db", helm={"valueFiles": [name]}), "env/db.yaml": {"stores": 5}})
            self.assertEqual(self.statuses({"env/db.yaml": {"stores": 1}}, {"other/db.yaml": {"stores": 1}}), [2, 0], name)

    def test_setting_that_is_not_applied(self):
        self.start(chart("db") | {"app.yaml": application("db", "db")})
        self.assertEqual(self.gate({"app.yaml": application("db", "db", helm={"kubeVersion": "1.20"})}), [2, "input/omitted unchecked"])

    def test_transformers(self):
        def patch(stores):
            return {"db/size.json": store_patch(stores)[0]["patch"]}
        files = patch(3) | {"db/db.yaml": database(), "db/kustomization.yaml": {"resources": ["db.yaml"], "transformers": ["../parts"]},
                            "parts/kustomization.yaml": {"resources": ["size.yaml"]}}
        for api, status in (("builtin", 3), ("example.org/v1", 2)):
            self.start(files | {"parts/size.yaml": thing("PatchTransformer", "size", api=api, path="size.json", target={"kind": "TidbCluster"})})
            self.assertEqual(self.statuses(patch(2), web("red")), [status, 0])

    def test_patch_that_only_kustomize_4_takes(self):
        good, old = ({"kustomization.yaml": {"resources": ["db.yaml", "web.yaml"], "patches": [entry]}} for entry in ({"path": "p.yaml"}, "p.yaml"))
        for before, after in ((good, old), (old, good)):
            self.start(before | {"db.yaml": database(), "p.yaml": database(4), "web.yaml": thing("Deployment", "web")})
            self.assertEqual(self.statuses(after, {"README.md": ""}), [2, 0])

    def test_file_without_an_effect_is_no_release(self):
        self.start(chart("db") | {"db/values.yaml": {"stores": 3, "type": "a"}, "db/ci/web.yaml": {"type": "b"}, "db/values.schema.json": '{"type": "object"}',
                                  "db/eu.yaml": {"stores": 4}, "db/us.yaml": {"stores": 4}})
        self.assertEqual(self.statuses({"db/ci/web.yaml": None}, {"db/us.yaml": {"stores": 2}}), [0, 3])
        self.assertEqual(self.gate({self.TEMPLATE: chart("db")[self.TEMPLATE].replace("v8.5.2", "v8.5.3")}),
                         [2, "tc/shop@db no-danger", "tc/shop@db/eu.yaml no-danger"])

    def test_script_beside_a_rendered_database(self):
        self.start({"data/db.yaml": database()})
        command = "helm install operator pingcap/tidb-operator && kubectl apply -f data/db.yaml"
        self.assertEqual(self.gate({"up.sh": command, ".github/workflows/up.yml": {"jobs": {"up": {"steps": [{"run": command}]}}}}), [0])


class Dependencies(Gate):
    def test_operator_upgrades(self):
        tiflash = {"baseImage": "pingcap/tiflash", "replicas": 2, "storageClaims": [{"resources": {"requests": {"storage": "10Gi"}}}]}
        for install in (lambda version: operator(f"pingcap/tidb-operator:{version}", f"-tidb-discovery-image=pingcap/tidb-operator:{version}"),
                        lambda version: helm_release("operator", "tidb-operator", REGISTRY, {"version": version})):
            self.start({"db/db.yaml": database(tiflash=tiflash), "infra/operator.yaml": install("v1.4.6")})
            for version, restarts in (("v1.4.7", 0), ("v1.5.5", 2)):
                self.assertEqual(self.gate({"infra/operator.yaml": install(version)})[0], 2)
                self.assertEqual(self.rows[0]["document"]["totals"].get("restarted", 0), restarts)
            for lost in (None, install("v2.0.0")):
                self.assertEqual(self.gate({"infra/operator.yaml": lost}), [3, "tc/shop unsafe"])
                self.assertIn("U-OPERATOR-LOST", self.findings())
        self.start({"db/db.yaml": fdb(), "infra/operator.yaml": operator("foundationdb/fdb-kubernetes-operator:v1.44.0")})
        self.gate({"infra/operator.yaml": operator("foundationdb/fdb-kubernetes-operator:v2.33.0")})
        self.assertGreater(self.rows[0]["document"]["totals"]["replaced"], 0)

    def test_operator_stops_watching(self):
        for cluster, image, flags in ((database(), "pingcap/tidb-operator:v1.6.6", ["-cluster-scoped=false", "-selector=team=a"]),
                                      (fdb(), "foundationdb/fdb-kubernetes-operator:v2.33.0", ["--watch-namespace=qa", "--label-selector=team=a"])):
            self.start({"db/db.yaml": cluster, "infra/operator.yaml": operator(image)})
            for edited, code in (*((operator(image, flag), "U-OPERATOR-LOST") for flag in flags), (operator(image, replicas=0), "W-OPERATOR-STOPPED"),
                                 (operator(image, "-v=4"), "W-RELATED-CHANGE")):
                self.gate({"infra/operator.yaml": edited})
                self.assertIn(code, self.findings())

    def test_objects_in_use(self):
        used = {"infra/class.yaml": thing("StorageClass", "fast"), "infra/tls.yaml": thing("Secret", "shop-tikv-cluster-secret", "db")}
        self.start(used | {"db/db.yaml": database(tlsCluster={"enabled": True}), "infra/other.yaml": thing("Secret", "shop-tikv-cluster-secret", "qa")})
        for name in used:
            self.assertEqual(self.gate({name: None}), [3, "tc/shop unsafe"])
            self.assertIn("U-DEPENDENCY-REMOVED", self.findings())
        self.assertEqual(self.gate({"infra/other.yaml": None}), [0])
        self.assertEqual(self.gate({"infra/tls.yaml": thing("Certificate", "a", "db", spec={"secretName": "shop-tikv-cluster-secret"})}),
                         [2, "tc/shop unchecked"])
        for labels, result in (({"app": "web"}, [0]), ({"app.kubernetes.io/component": "tikv"}, [2, "tc/shop unchecked"]), ({}, [2, "tc/shop unchecked"])):
            self.assertEqual(self.gate({"net.yaml": thing("NetworkPolicy", "a", "db", spec={"podSelector": {"matchLabels": labels}})}), result)

    def test_claims_of_the_pods(self):
        group = {"cluster": {"name": "ledger"}, "replicas": 3,
                 "template": {"spec": {"version": "v8.5.2", "volumes": [{"name": "data", "storage": "10Gi", "mounts": [{"type": "data"}]}]}}}
        ledger = [thing("Cluster", "ledger", "db", "core.pingcap.com/v1alpha1", spec={}),
                  *(thing(kind, "main", "db", "core.pingcap.com/v1alpha1", spec=group) for kind in ("PDGroup", "TiKVGroup"))]
        results = {"tikv-shop-tikv-0": [3, "tc/shop unsafe"], "pd-shop-pd-2": [3, "tc/shop unsafe"], "tikv-shop-tikv-3": [2, "tc/shop unchecked"],
                   "orders-storage-4711-data": [3, "fdb/orders unsafe"], "data-main-tikv-x7k2pq": [3, "cluster/ledger unsafe"],
                   "tikv-my-shop-tikv-0": [0], "uploads": [0]}
        self.start({"db/shop.yaml": database(), "db/orders.yaml": fdb(), "db/ledger.yaml": ledger} |
                   {f"db/{name}.yaml": thing("PersistentVolumeClaim", name, "db") for name in results})
        for name, result in results.items():
            self.assertEqual(self.gate({f"db/{name}.yaml": None}), result, name)

    def test_quota_of_the_repository(self):
        quota = thing("ResourceQuota", "team", "db", spec={"hard": {"pods": "10"}})
        self.start({"db.yaml": [database(), quota]})
        self.assertEqual(self.gate({"db.yaml": [database(4), quota]}), [2, "tc/shop no-danger"])
        for stores in (14, 8):
            self.assertEqual(self.gate({"db.yaml": [database(stores), quota]}), [3, "tc/shop unsafe"])
        self.assertEqual(self.gate({"db.yaml": [database(4), quota | {"spec": {"hard": {"pods": "lots"}}}]}), [1, "tc/shop error"], self.text)
        self.assertIn("db.yaml:", self.text)
        self.assertEqual(self.gate({"db.yaml": [database(2), quota | {"spec": {"hard": {"pods": "${N}"}}}]}), [3, "tc/shop blocked"], self.text)

    def test_one_of_two_equal_objects_is_removed(self):
        self.start({"db/db.yaml": database(), "db/class.yaml": thing("StorageClass", "fast"), "infra/class.yaml": thing("StorageClass", "fast")})
        self.assertEqual(self.gate({"db/class.yaml": None}), [2, "tc/shop unchecked"])
        self.assertEqual(self.gate({"db/class.yaml": None, "infra/class.yaml": None}), [3, "tc/shop unsafe"])

    def test_config_map_comes_with_the_cluster(self):
        shop = database(tidb={"baseImage": "pingcap/tidb", "replicas": 2})
        shop["metadata"]["annotations"] = {"pingcap.com/tidb.shop-tidb.sha": "1a2b"}
        self.start({})
        self.assertEqual([self.gate({"db.yaml": [shop, thing("ConfigMap", name, "db")]})[0] for name in ("shop-tidb-1a2b", "shop-tidb")], [2, 3])

    def test_deployer_of_a_dependency_is_renamed(self):
        for held, prunes, result in ((thing("Namespace", "db"), True, [3, "tc/shop unsafe"]), (thing("Namespace", "db"), False, [0]),
                                     (thing("Namespace", "web"), True, [0]), (thing("StorageClass", "fast"), True, [2, "tc/shop unchecked"]),
                                     (operator("pingcap/tidb-operator:v1.6.6"), True, [2, "tc/shop unchecked"])):
            self.start({"prod/db.yaml": flux("db", "db"), "db/db.yaml": database(),
                        "prod/infra.yaml": flux("infra", "infra", prune=prunes), "infra/one.yaml": held})
            self.assertEqual(self.gate({"prod/infra.yaml": flux("platform", "infra", prune=prunes)}), result, held)

    def test_namespaces_of_the_operator_and_the_deployer(self):
        for prunes, result in ((True, [3, "tc/shop unsafe"]), (False, [2, "tc/shop unchecked"])):
            spaces = {f"infra/{name}.yaml": thing("Namespace", name) for name in ("admin", "flux-system")}
            self.start(spaces | {"prod/all.yaml": [flux("db", "db"), flux("infra", "infra", prune=prunes)], "db/db.yaml": database(),
                                 "infra/operator.yaml": operator("pingcap/tidb-operator:v1.6.6")})
            self.assertEqual([self.gate({name: None}) for name in spaces], [result] * 2)

    def test_remote_chart_that_defines_the_storage_class(self):
        self.start({"db/db.yaml": database(), "infra/csi.yaml": helm_release("csi", "csi-driver", REGISTRY, values={"storageClasses": [{"name": "fast"}]})})
        self.assertIn("tc/shop unchecked", self.gate({"infra/csi.yaml": None}))

    def test_each_environment_has_its_own_objects(self):
        self.start({f"{name}/{path}": content for name in ("prod", "staging") for path,
                    content in (("db/db.yaml", database()), ("ns.yaml", thing("Namespace", "db")))})
        self.assertEqual(self.gate({"prod/ns.yaml": None}), [3, "tc/shop@prod deleted"])

    def test_secret_moves_to_another_environment(self):
        secret, shop = thing("Secret", "shop-tikv-cluster-secret", "db"), database(tlsCluster={"enabled": True})
        self.start({"prod/db.yaml": shop, "staging/db.yaml": shop, "prod/tls.yaml": secret})
        self.assertEqual(self.gate({"prod/tls.yaml": None, "staging/tls.yaml": secret})[:2], [3, "tc/shop@prod unsafe"])
        self.assertEqual(self.gate({"prod/tls.yaml": None, "prod/secrets/tls.yaml": secret})[0], 0)

        def overlays(home):
            return {f"{name}/kustomization.yaml": {"resources": ["db.yaml"] * (name == "prod") + ["../tls"] * (name == home)} for name in ("prod", "staging")}
        self.start(overlays("prod") | {"prod/db.yaml": shop, "tls/kustomization.yaml": {"resources": ["tls.yaml"]}, "tls/tls.yaml": secret})
        self.assertEqual(self.gate(overlays("staging")), [3, "tc/shop unsafe"])

    def test_applications_with_one_destination_share_the_operator(self):
        self.start({"db/app.yaml": application("db", "db"), "db/db.yaml": database(),
                    "infra/app.yaml": application("infra", "infra"), "infra/operator.yaml": operator("pingcap/tidb-operator:v1.6.6")})
        self.assertEqual(self.gate({"infra/operator.yaml": None}), [3, "tc/shop unsafe"])

    def test_less_capacity_is_not_assumed(self):
        for before, after, limit in ((database(6), database(4), "under 53 % full"), (fdb(), fdb("20Gi"), "under 8 % full")):
            self.start({"db.yaml": before})
            self.assertEqual((self.gate({"db.yaml": after})[0], self.rows[0]["verdict"]), (2, "unchecked"))
            self.assertIn(limit, self.findings()["W-LESS-CAPACITY"])


if __name__ == "__main__":
    install_tools()
    parser = argparse.ArgumentParser()
    parser.add_argument("--seed", type=int, default=0)
    parser.add_argument("--count", type=int, default=15 if harness.IS_LONG else 2, help="the number of random layouts")
    harness.main(parser)
