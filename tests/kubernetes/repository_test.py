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

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
from action_test import TOOLS, install_tools
from layouts import Layout, application, application_set, bootstrap, chart, commit, database, flux, git, helm_release, store_patch, thing, web, write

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
                           status=None, cwd=self.root, env={"PATH": path or f"{TOOLS}{os.pathsep}{os.environ['PATH']}"})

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
                self.assertEqual(self.gate(layout.files(True))[0], 3, self.text)
                is_readable = layout.package in ("plain", "overlay", "chart") and (layout.deployer, layout.place) != ("none", "values file")
                verdict = "not-read" if not is_readable else "blocked" if layout.harm == "stores" else "deleted"
                self.assertIn(verdict, [row["verdict"] for row in self.rows], self.text)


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
        self.assertEqual(self.gate(secret("b", "a")), [3, "tc/shop unsafe"])
        self.assertIn("U-NOT-READ", self.findings())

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

    def test_only_what_is_reached_needs_a_renderer(self):
        self.start(chart("chart") | {"plain/db.yaml": database(name="cart")})
        (self.outside / "git").symlink_to(shutil.which("git"))
        self.assertEqual(self.gate({"plain/db.yaml": database(4, "cart")}, path=str(self.outside)), [2, "tc/cart no-danger"])
        self.assertEqual(self.gate(chart("chart", 4), path=str(self.outside))[0], 1)
        self.assertIn("needs helm", self.text)

    def test_link_to_a_directory(self):
        self.start({"prod/db.yaml": flux("db", "current"), "one/db.yaml": database(), "two/db.yaml": database(2)})
        (self.root / "current").symlink_to("one")
        commit(self.root, {})
        shutil.copytree(self.root, self.outside / "base", symlinks=True)
        (self.root / "current").unlink()
        (self.root / "current").symlink_to("two")
        harness.run("kubectl-ballast", "plan", "--offline", "-R", "-f", ".", "--previous", "../base", cwd=self.root, status=3)
        self.assertEqual(self.gate({}), [3, "tc/shop@prod blocked"])

    def test_git_details(self):
        self.start({".gitattributes": "*.yaml export-ignore", "db.yaml": database()})
        git(self.root, "branch", "change")
        commit(self.root, {"later.yaml": database(name="later")})
        git(self.root, "switch", "change")
        self.assertEqual(self.gate({"db.yaml": None}), [3, "tc/shop deleted"])
        self.assertIn("neither revision has this path", self.run_gate("-f", "typo").stderr)


class Accounting(Gate):
    def test_no_database(self):
        self.start(web("red"))
        self.assertEqual(self.gate({"README.md": ""}), [0, "- unchecked"])
        self.assertEqual(self.gate({"README.md": ""}, "--fail-on=unchecked")[0], 3)

    def test_unread_files(self):
        helmfile = "releases:\n- name: data\n  chart: pingcap/tidb-cluster\n"
        self.start({"db.yaml": database(), "helmfile.yaml": helmfile, "roles/db.yaml.j2": "kind: TidbCluster\nreplicas: {{ stores }}",
                    "vars.yaml": "stores: 3"})
        for name, text in (("helmfile.yaml", "releases: []"), ("vars.yaml", "stores: 2"), ("roles/db.yaml.j2", None),
                           ("main.tf", 'kind = "FoundationDBCluster"')):
            self.assertEqual(self.gate({name: text}), [3, f"file/{name} not-read"])
            self.assertEqual(self.gate({name: text}, f"--accept=file/{name}=not-read")[0], 2)
        self.assertEqual(self.gate({"wait.sh": "kubectl wait tidbcluster/shop"}), [0])
        self.assertEqual(self.gate({"web.yaml": helm_release("web", "nginx", REGISTRY)}), [0, "HelmRelease/web unchecked"])

    def test_inputs_of_an_application_set_that_are_not_followed(self):
        files, plain = {"git": {"files": [{"path": "teams/*.yaml"}]}}, application("db", "chart")
        computed = application("db", "chart", helm={"parameters": [{"name": "stores", "value": "{{ .stores | default 3 }}"}]})
        patched = application_set(files, plain)
        patched["spec"]["templatePatch"] = "spec: {source: {helm: {values: 'stores: {{ .stores }}'}}}"
        for one in (application_set(files, computed), application_set({"merge": {"generators": [files]}}, computed), patched):
            self.start(chart("chart") | {"set.yaml": one, "teams/a.yaml": {"stores": 3}})
            self.assertEqual([self.gate(edit)[0] for edit in ({"teams/a.yaml": {"stores": 2}}, web("red"))], [3, 0])

        def cluster(name, tier):
            return {f"{name}/secret.yaml": thing("Secret", name,
                                                 metadata={"name": name, "labels": {"argocd.argoproj.io/secret-type": "cluster", "tier": tier}})}
        self.start(chart("chart") | cluster("eu", "data") | {"set.yaml": application_set({"clusters": {"selector": {"matchLabels": {"tier": "data"}}}}, plain)})
        self.assertEqual([self.gate(cluster(name, "web"))[0] for name in ("eu", "us")], [3, 0])

    def test_settings_beside_the_manifests(self):
        self.start({"data/db.yaml": database(), "data/fleet.yaml": {"defaultNamespace": "db"}})
        for edit, status in (({".sourceignore": "/data/"}, 3), ({".sourceignore": "*.md"}, 0),
                             ({"data/.argocd-source.yaml": {"kustomize": {"namePrefix": "a"}}}, 3),
                             ({"data/fleet.yaml": {"defaultNamespace": "qa"}}, 3), ({"data/fleet.yaml": {"defaultNamespace": "db", "dependsOn": []}}, 0)):
            self.assertEqual(self.gate(edit)[0], status, edit)

    def test_database_inside_another_object(self):
        for kind, spec in (("Object", {"forProvider": {"manifest": database()}}), ("HelmChart", {"chart": "tidb-cluster"})):
            self.start({"wrapper.yaml": thing(kind, "data", api="example.org/v1", spec=spec)})
            self.assertEqual(self.gate({"wrapper.yaml": None}), [3, f"{kind}/data not-read"])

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

    def test_database_of_a_remote_base(self):
        overlay = {"resources": ["https://git.example.invalid/team/data//prod?ref=v1"], "patches": store_patch(3)}
        self.start({"kustomization.yaml": overlay})
        self.assertEqual(self.gate({"kustomization.yaml": overlay | {"patches": store_patch(2)}}), [3, "file/kustomization.yaml not-read"])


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

    def test_remote_chart_that_defines_the_storage_class(self):
        self.start({"db/db.yaml": database(), "infra/csi.yaml": helm_release("csi", "csi-driver", REGISTRY, values={"storageClasses": [{"name": "fast"}]})})
        self.assertIn("tc/shop unchecked", self.gate({"infra/csi.yaml": None}))

    def test_each_environment_has_its_own_objects(self):
        self.start({f"{name}/{path}": content for name in ("prod", "staging") for path,
                    content in (("db/db.yaml", database()), ("ns.yaml", thing("Namespace", "db")))})
        self.assertEqual(self.gate({"prod/ns.yaml": None}), [3, "tc/shop@prod deleted"])

    def test_less_capacity_is_not_assumed(self):
        for before, after, limit in ((database(6), database(4), "under 53 % full"), (fdb(), fdb("20Gi"), "under 8 % full")):
            self.start({"db.yaml": before})
            self.assertEqual((self.gate({"db.yaml": after})[0], self.rows[0]["verdict"]), (2, "unchecked"))
            self.assertIn(limit, self.findings()["W-LESS-CAPACITY"])


if __name__ == "__main__":
    install_tools()
    parser = argparse.ArgumentParser()
    parser.add_argument("--seed", type=int, default=0)
    parser.add_argument("--count", type=int, default=30, help="the number of random layouts")
    harness.main(parser)
