#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""One run of the plugin over several clusters: its rows, its exit status and its calls of kubectl."""
import collections
import copy
import json
import os
import pathlib
import re
import shutil
import unittest.mock

import yaml
from recorded import PluginTest, example, main, pod, tidb_labels
from server import actions, as_list, assumptions, resource

DENIED = 'Error from server (Forbidden): x is forbidden: User "ci" cannot list resource "x"\n'
HELM = {"annotations": {"meta.helm.sh/release-name": "a"}}
FLUX = {"labels": {"kustomize.toolkit.fluxcd.io/name": "a", "kustomize.toolkit.fluxcd.io/namespace": "flux"}}
NODES = [resource("Node", f"n{i}", status={"allocatable": {"cpu": "64", "memory": "256Gi", "pods": "110"}}) for i in range(4)]


def tidb(name, namespace="db", tikv=3, **metadata):
    (cluster,) = example("tidb.yaml")
    cluster["metadata"].update(name=name, namespace=namespace, **copy.deepcopy(metadata))
    cluster["spec"]["tikv"]["replicas"] = tikv
    return cluster


def pods_of(name, namespace="db", first_node=0):
    pods = []
    for component, count in (("pd", 3), ("tikv", 3), ("tidb", 2)):
        for i in range(count):
            one = pod(f"{name}-{component}-{i}", tidb_labels(component, name), component)
            one["metadata"]["namespace"] = namespace
            one["spec"]["nodeName"] = f"n{first_node + i}"
            pods.append(one)
    return pods


class ReadOnlyTest(PluginTest):
    """The account may list all namespaces, but may not make a dry run."""

    def setUp(self):
        super().setUp()
        self.edit_kubectl("  *--all-namespaces*)", "  *--dry-run*) last=dry-run ;;\n  *--field-selector*)")
        self.respond("dry-run", "", DENIED, 1)

    def edit_kubectl(self, old, new):
        program = self.directory / "bin/kubectl"
        program.write_text(program.read_text().replace(old, new, 1))


class JoinedLists(ReadOnlyTest):
    def setUp(self):
        super().setUp()
        self.edit_kubectl("names=", '[ -n "$IS_PART" ] || echo "$*" >> "$RESPONSES/calls"\nexport IS_PART=yes\nnames=')
        self.edit_kubectl("  while [", '  . "$RESPONSES/joined"\n  while [')
        claim = resource("PersistentVolumeClaim", "tikv-shop-tikv-0", "db", labels=tidb_labels("tikv"))
        self.lists = {"pods": pods_of("shop"), "persistentvolumeclaims": [claim], "statefulsets": [], "poddisruptionbudgets": [],
                      "nodes": NODES, "namespaces": [resource("Namespace", "db")], "persistentvolumes": [], "storageclasses": [], "deployments": []}
        self.serve(**self.lists)

    def read(self, before_joining=""):
        """The outcome and the saved objects. The shell code runs at the start of each joined call."""
        (self.directory / "joined").write_text(before_joining)
        (self.directory / "calls").write_text("")
        shutil.rmtree(self.saved, ignore_errors=True)
        done = self.run_tool("kubectl-ballast", "analyze", "tc/shop", "-n", "db", "--no-exec", "--save", self.saved)
        self.calls = re.findall(r"(?m)^get (?:-\S+ )?(\S+)", (self.directory / "calls").read_text())
        files = {path.name: json.loads(path.read_text()) for path in self.saved.glob("*.json")}
        return done.returncode, done.stderr, assumptions(files.pop("index.json", {})), files

    def test_one_call_for_each_scope(self):
        self.assertEqual(self.read("exit 1"), self.read())
        self.assertEqual([call.count(",") + 1 for call in self.calls], [1, 6, 5, 1], self.calls)

    def test_each_list_fails_after_its_first_object(self):
        for name, items in self.lists.items():
            for errors in (DENIED, "error: etcd is unavailable\n"):
                with self.subTest(name, errors=errors):
                    self.serve(**self.lists)
                    self.respond(name, as_list(items[:1]), errors, 1)
                    self.assertEqual(self.read(), self.read("exit 1"))

    def test_doubtful_output_is_not_taken_for_empty_lists(self):
        expected = self.read()
        self.assertIn("tikv-shop-tikv-0", str(expected))
        two_kinds = [NODES[0], *self.lists["namespaces"]]
        for output in ("", as_list([]), as_list(NODES), as_list(two_kinds)[:-2], as_list([*two_kinds, {}])):
            with self.subTest(output):
                self.assertEqual(self.read(f"echo '{output}'; exit"), expected)

    def test_invalid_object_fails_its_list(self):
        for name in ("pods", "nodes"):
            self.serve(**self.lists)
            self.respond(name, as_list(self.lists[name]).replace('"name":', '"name"'))
            self.assertIn(f"kubectl get {name} did not print a JSON List", self.read()[1])

    def test_invalid_object_is_named(self):
        self.serve(**self.lists)
        crashed = {"kind": "Pod", "metadata": {"name": "app", "namespace": "media"}, "status": {"message": "hunter2"}}
        self.respond("pods", as_list([*self.lists["pods"], crashed]).replace("hunter2", "hunter2\t"))
        errors = self.read()[1]
        self.assertIn("media/app, at status.message: invalid JSON: ", errors)
        self.assertNotIn("hunter2", errors)

    def test_timeout_costs_one_more_call(self):
        timeout = "Unable to connect to the server: i/o timeout"
        self.read(f"echo '{timeout}' >&2; exit 1")
        self.assertEqual(sum("," in call for call in self.calls), 1)
        for name in self.lists:
            self.respond(name, "", timeout, 1)
        self.assertIn(timeout, self.read()[1])
        self.assertEqual(len(self.calls), 3, self.calls)


class Clusters(ReadOnlyTest):
    def setUp(self):
        super().setUp()
        self.edit_kubectl("for word;", 'echo "$*" >> "$RESPONSES/calls"\nfor word;')
        self.serve(tidbclusters=[tidb("cart"), tidb("shop")], pods=pods_of("cart") + pods_of("shop"))

    def plugin(self, *words, manifests=()):
        source = ["-f", "-"] if manifests else []
        return self.run_tool("kubectl-ballast", *words, *source, "--no-exec", input=as_list(manifests))

    def rows(self, *words, **options):
        """The exit status, then "NAMESPACE CLUSTER VERDICT" for each row."""
        done = self.plugin(*words, "--json", **options)
        self.document = json.loads(done.stdout)
        self.assertIn("clusters", self.document.get("tables", {}), done.stderr)
        return [done.returncode, *(f"{row['namespace']} {row['cluster']} {row['verdict']}" for row in self.document["tables"]["clusters"])]

    def test_status_adds_the_progress(self):
        grown = tidb("shop", tikv=4) | {"status": {"tikv": {"statefulSet": {"replicas": 3}}}}
        self.serve(tidbclusters=[tidb("cart"), grown], pods=pods_of("cart") + pods_of("shop"))
        self.assertEqual(self.rows("analyze"), self.rows("status"))
        summaries = {row["cluster"]: row["summary"] for row in self.document["tables"]["clusters"]}
        self.assertEqual(["tikv 3/4" in text for text in (summaries["tc/shop"], self.plugin("status", "shop").stdout, summaries["tc/cart"])],
                         [True, True, False], summaries)

    def test_connection_flags_reach_every_call(self):
        flags = ["--server=https://api.example.invalid", "--token=private", "--insecure-skip-tls-verify"]
        done = self.plugin("plan", "--json", *flags, manifests=[tidb("shop", tikv=4)])
        calls = next(self.directory.rglob("calls")).read_text().splitlines()
        self.assertEqual(({" ".join(flags) in call for call in calls}, "private" in done.stdout + done.stderr), ({True}, False))

    def test_rename_of_the_only_cluster_of_a_deployer(self):
        self.serve(tidbclusters=[tidb("shop", **FLUX)])
        self.assertEqual(self.rows("plan", "-A", "--fail-on=danger", manifests=[tidb("cart")])[:2], [3, "db tc/shop may-be-deleted"])

    def test_quota_is_read_if_that_is_allowed(self):
        def verdict(*manifests):
            return json.loads(self.plugin("plan", "--json", manifests=[tidb("shop", tikv=5), *manifests]).stdout)["verdict"]
        unlimited = verdict()
        self.serve(resourcequotas=[resource("ResourceQuota", "team", "db", spec={"hard": {"pods": "17"}}, status={"used": {"pods": "16"}})])
        self.assertEqual(verdict(), "unsafe")
        self.assertEqual(verdict(resource("ResourceQuota", "team", "db", spec={"hard": {"pods": "18"}})), unlimited)
        self.respond("resourcequotas", "", DENIED, 1)
        self.assertEqual(verdict(), unlimited)

    def test_roll_reads_the_quotas(self):
        def findings():
            plan = json.loads(self.plugin("roll", "-n", "db", "--json").stdout)
            return {one["code"] for one in plan["warnings"] + plan["assumptions"] + plan["blocked"]}
        self.serve(nodes=NODES)
        unlimited = findings()
        self.serve(resourcequotas=[resource("ResourceQuota", "team", "db", spec={"hard": {"pods": "5"}}, status={"used": {"pods": "16"}})])
        self.assertEqual(findings() - unlimited, {"B-NODE"})
        self.respond("resourcequotas", "", DENIED, 1)
        self.assertEqual(findings(), unlimited | {"A-NO-ADMISSION"})

    def test_worst_row_decides(self):
        self.assertEqual(self.rows("plan", manifests=[tidb("cart"), tidb("shop", tikv=2)]), [3, "db tc/shop blocked", "db tc/cart unchanged"])
        grown = [tidb("cart"), tidb("shop", tikv=4)]
        for option, status in (("--fail-on=danger", 0), ("--fail-on=unchecked", 3), ("--detailed-exit-code", 2)):
            rows = self.rows("plan", option, manifests=grown)
            self.assertEqual((rows[0], "db tc/shop unchecked" in rows), (status, True))

    def test_row_has_the_plan_of_the_single_cluster(self):
        manifests = [tidb("cart"), tidb("shop", tikv=4)]
        self.rows("plan", manifests=manifests)
        alone = json.loads(self.plugin("plan", "shop", "--json", manifests=manifests).stdout)
        inside = self.document["tables"]["clusters"][0]["document"]
        self.assertEqual((alone["format"], len(alone["steps"])), ("ballast-plan", 1))
        for key in ("format", "checks", "assumptions", "totals", "headline"):
            self.assertEqual(inside[key], alone[key])

    def test_broken_cluster_fails_the_run(self):
        broken = tidb("shop", tikv="many")
        self.assertEqual(self.rows("plan", manifests=[tidb("cart", tikv=2), broken]), [1, "db tc/shop error", "db tc/cart blocked"])
        done = self.plugin("plan", "-o", "markdown", "--summary", "--quiet-if-nothing", manifests=[tidb("cart"), broken])
        self.assertRegex(done.stdout, r"\| db \| tc/shop \| error \| .*replicas")
        self.assertIn("tc/shop", done.stderr)

    def test_unreadable_namespace_or_kind(self):
        manifests = [tidb("shop"), tidb("shop", "staging")]
        self.respond("pods@--all-namespaces", "", DENIED, 1)
        self.respond("pods@--namespace=staging", "", "error: etcd is unavailable\n", 1)
        self.assertEqual(self.rows("plan", manifests=manifests), [1, "staging tc/shop error", "db tc/shop unchanged"])
        self.respond("foundationdbclusters", "", DENIED, 1)
        for command in ("plan", "analyze"):
            self.assertEqual(self.rows(command, "-n", "db")[:2], [1, "db fdb/* error"])

    def test_each_resource_is_listed_once(self):
        namespaces = ["db", "qa", "staging"]
        pods = [one for namespace in namespaces for one in pods_of("shop", namespace)]
        pods[-1]["status"] = {"phase": "Running", "conditions": [{"type": "Ready", "status": "False"}]}
        self.serve(tidbclusters=[tidb("shop", namespace) for namespace in namespaces], pods=pods, nodes=NODES,
                   namespaces=[resource("Namespace", name) for name in namespaces])
        self.assertEqual(self.rows("analyze", "-A", "--fail-on", "danger"),
                         [3, "staging tc/shop unhealthy", "db tc/shop unchecked", "qa tc/shop unchecked"])
        calls = [line.split() for line in (self.directory / "calls").read_text().splitlines()]
        counts = collections.Counter(next(word for word in call[1:] if word[0] != "-") for call in calls if call[0] == "get")
        self.assertEqual((set(counts.values()), counts["pods"], counts["nodes"]), ({1}, 1, 1), counts)

    def test_dropped_cluster(self):
        for marks, verdict in ((HELM, "deleted"), (FLUX, "may-be-deleted")):
            (orders,) = example("fdb.yaml")
            orders["metadata"].update(marks)
            self.serve(tidbclusters=[tidb("shop", **marks)], foundationdbclusters=[orders])
            self.assertEqual(self.rows("plan", "--fail-on", "danger", manifests=[tidb("shop")]),
                             [3, f"db fdb/orders {verdict}", "db tc/shop unchanged"])

    def test_release_in_several_namespaces(self):
        shop = tidb("shop", **HELM)
        self.serve(tidbclusters=[shop])
        other = tidb("other", "qa", annotations={"meta.helm.sh/release-name": "b"})
        self.respond("tidbclusters@--all-namespaces", as_list([shop, tidb("cart", "qa", **HELM), other]))
        expected = [3, "qa tc/cart deleted", "db tc/shop unchanged"]
        for words in ([], ["-n", "db"]):
            self.assertEqual(self.rows("plan", *words, "--fail-on", "danger", manifests=[tidb("shop")]), expected)
        self.respond("tidbclusters@--all-namespaces", "", DENIED, 1)
        self.assertEqual(json.loads(self.plugin("plan", "--json", manifests=[tidb("shop")]).stdout)["result"], "no_change")

    def test_deployer_instead_of_manifests(self):
        for version, kind, marks in (
                ("helm.toolkit.fluxcd.io/v2", "HelmRelease", {"labels": {"helm.toolkit.fluxcd.io/name": "a", "helm.toolkit.fluxcd.io/namespace": "flux"}}),
                ("kustomize.toolkit.fluxcd.io/v1", "Kustomization", FLUX),
                ("argoproj.io/v1alpha1", "Application", {"annotations": {"argocd.argoproj.io/tracking-id": "a:pingcap.com/TidbCluster:db/cart"}})):
            self.serve(tidbclusters=[tidb("cart", **marks), tidb("shop")])
            own, unrelated = ({"apiVersion": version, "kind": kind, "metadata": {"name": name, "namespace": "flux"}} for name in "ab")
            self.assertEqual(self.rows("plan", "-A", "--fail-on", "unchecked", manifests=[tidb("shop"), own])[:2], [3, "db tc/cart unchecked"])
            self.assertEqual(self.rows("plan", "-A", manifests=[tidb("shop"), unrelated]), [0, "db tc/cart unchecked", "db tc/shop unchanged"])
            self.assertEqual(self.rows("plan", "-A", manifests=[tidb("shop"), tidb("cart"), own]), [0, "db tc/cart unchanged", "db tc/shop unchanged"])

    def test_helm_release_that_helm_wrote_last(self):
        entry = {"manager": "helm", "operation": "Update", "fieldsV1": {"f:spec": {}}}
        self.serve(tidbclusters=[tidb("shop", labels={"helm.toolkit.fluxcd.io/name": "a"}, managedFields=[entry])])
        done = self.plugin("plan", "shop", "--json", "--applied-by", "flux", manifests=[tidb("shop", tikv=4)])
        self.assertIn("by Helm", assumptions(json.loads(done.stdout))["A-APPLIED-BY"])

    def test_file_of_one_flux_cluster_is_an_excerpt(self):
        self.serve(tidbclusters=[tidb("cart", **FLUX), tidb("shop", **FLUX)])
        (self.directory / "shop.json").write_text(json.dumps(tidb("shop")))
        done = self.plugin("plan", "-f", self.directory / "shop.json", "--json", "--quiet-if-nothing")
        self.assertIn("TidbCluster/cart", assumptions(json.loads(done.stdout))["A-DELETION-NOT-PLANNED"])

    def test_other_namespaces(self):
        self.serve(tidbclusters=[tidb("shop", **HELM), tidb("shop", "old", **HELM)])
        self.assertEqual(self.rows("plan", "-A", manifests=[tidb("shop")]), [3, "old tc/shop deleted", "db tc/shop unchanged"])
        self.serve(tidbclusters=[tidb("shop")])
        done = self.plugin("plan", "-n", "db", "--json", manifests=[tidb("shop"), tidb("cart", "qa")])
        self.assertIn("TidbCluster/cart", assumptions(json.loads(done.stdout))["A-OTHER-NAMESPACES"])

    def test_kind_that_cannot_be_listed_may_be_pruned(self):
        self.serve(tidbclusters=[tidb("shop", **HELM)])
        self.respond("foundationdbclusters", "", DENIED, 1)
        done = self.plugin("plan", "--json", manifests=[tidb("shop")])
        self.assertIn("FoundationDBCluster", assumptions(json.loads(done.stdout))["A-DELETION-NOT-PLANNED"])

    def test_clusters_share_the_free_capacity(self):
        self.serve(nodes=NODES)
        for cart, expected in ((3, False), (4, True)):
            self.rows("plan", manifests=[tidb("cart", tikv=cart), tidb("shop", tikv=4)])
            self.assertEqual("A-SHARED-CAPACITY" in assumptions(self.document["tables"]["clusters"][0]["document"]), expected)

    def test_pods_of_other_namespaces_count_as_for_one_cluster(self):
        """They are merged for speed. The only free node has 64 cores and room for 110 pods."""
        term = {"topologyKey": "host", "labelSelector": {"matchLabels": {"app": "job"}}, "namespaces": ["batch"]}
        avoids = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}
        nodes = [one | {"spec": {"unschedulable": True}} for one in NODES[:3]] + [copy.deepcopy(NODES[3])]
        nodes[3]["metadata"]["labels"] = {"host": "n3"}
        for count, cpu, affinity, is_blocked in ((109, "1m", {}, False), (110, "1m", {}, True), (2, "20", {}, False), (2, "32", {}, True),
                                                 (1, "1m", avoids, True)):
            spec = {"nodeName": "n3", "containers": [{"name": "job", "resources": {"requests": {"cpu": cpu}}}]}
            self.serve(nodes=nodes, none=[resource("Pod", f"job-{i}", "batch", labels={"app": "job"}, spec=spec) for i in range(count)])
            live, grown = tidb("shop"), tidb("shop", tikv=4)
            live["spec"]["tikv"]["affinity"] = grown["spec"]["tikv"]["affinity"] = affinity
            self.serve(tidbclusters=[tidb("cart"), live])
            for name in ([], ["shop"]):
                self.assertEqual(self.plugin("plan", *name, manifests=[tidb("cart"), grown]).returncode, 3 * is_blocked, (count, cpu, name))

    def test_quiet_and_options_for_one_cluster(self):
        done = self.plugin("plan", "-n", "db", "--quiet-if-nothing")
        self.assertEqual((done.returncode, done.stdout, done.stderr), (0, "", ""))
        for option in (["--set", "tikv.replicas=4"], ["--save", self.saved], ["-o", "shell"], ["--report", self.saved]):
            done = self.plugin("plan", "-n", "db", *option)
            self.assertEqual((done.returncode, done.stdout.splitlines()[-1:]), (1, ["exit 1"] * ("shell" in option)))
            self.assertIn("name one of tc/cart, tc/shop", done.stderr)

    def test_health_from_cron(self):
        def report(*words):
            done = self.plugin("analyze", "-A", "--quiet-if-nothing", "--metrics", metrics, *words)
            return done.returncode, bool(done.stdout + done.stderr), re.findall(r'cluster="(\w+)",kind="tc",verdict="(\w+)"', metrics.read_text())

        metrics = self.directory / "health.prom"
        clusters = [tidb("cart"), tidb("shop")]
        for cluster in clusters:
            name = cluster["metadata"]["name"]
            members = {f"{name}-pd-{i}": {"name": f"{name}-pd-{i}", "id": str(i + 1), "health": True} for i in range(3)}
            stores = {str(i + 1): {"id": str(i + 1), "podName": f"{name}-tikv-{i}", "state": "Up"} for i in range(3)}
            cluster["status"] = {"pd": {"synced": True, "members": members}, "tikv": {"synced": True, "stores": stores}}
        self.serve(tidbclusters=clusters)
        self.assertEqual(report(), (0, False, [("cart", "unchecked"), ("shop", "unchecked")]))
        self.assertEqual(report("--fail-on=unchecked")[:2], (3, True))
        clusters[1]["status"]["tikv"]["stores"]["2"]["state"] = "Down"
        self.serve(tidbclusters=clusters)
        self.assertEqual(report("--fail-on=danger"), (3, True, [("shop", "unhealthy"), ("cart", "unchecked")]))

    def test_the_health_table_fits_the_terminal(self):
        self.serve(tidbclusters=[tidb("cart"), tidb("shop")])
        with unittest.mock.patch.dict(os.environ, COLUMNS="80"):
            lines = self.plugin("analyze", "-A").stdout.splitlines()
        self.assertIn(max(map(len, lines)), range(60, 81), lines)

    def test_saved_plan_keeps_its_assignments(self):
        plan, unedited = self.directory / "plan.json", self.directory / "unedited"
        self.plugin("plan", "tc/shop", "-n", "db", "--save", unedited)
        for assignment in ("tikv.replicas=4", "+big.tikv.replicas=1"):
            self.plugin("plan", "tc/shop", "-n", "db", "--set", assignment, "--save", self.saved, "--save-plan", plan)
            self.assertEqual(json.loads(plan.read_text())["options"]["set"], [assignment])
            for directory in (unedited, self.saved):
                done = self.run_tool("hplan", "check", "--json", "--current", directory, plan)
                self.assertEqual((done.returncode, done.stderr, "made" in json.loads(done.stdout)), (0, "", False), done.stdout)

    def test_drain(self):
        self.serve(tidbclusters=[tidb("cart"), tidb("shop"), tidb("shop", "qa")], nodes=[*NODES, resource("Node", "idle")],
                   pods=pods_of("cart", first_node=1) + pods_of("shop") + pods_of("shop", "qa"))
        self.assertEqual(self.rows("drain", "--node", "n0"), [0, "db tc/shop unchecked", "qa tc/shop unchecked"])
        self.assertEqual(self.rows("drain", "--node", "n0", "--node", "n1"), [3, "db tc/shop blocked", "qa tc/shop blocked", "db tc/cart unchecked"])
        self.assertEqual(self.rows("drain", "--node", "idle"), [0])
        self.assertIn('no node named "n9"', self.plugin("drain", "--node", "n9").stderr)
        self.respond("pods", "", DENIED, 1)
        self.assertEqual(self.rows("drain", "--node", "n0")[:2], [1, "db tc/cart error"])

    def test_drain_of_a_zone(self):
        nodes = [resource("Node", f"n{i}", labels={"topology.kubernetes.io/zone": zone}) for i, zone in enumerate("abbcd")]
        self.serve(tidbclusters=[tidb("cart"), tidb("shop", "qa")], nodes=nodes, pods=pods_of("cart", first_node=1) + pods_of("shop", "qa"))
        self.assertEqual(self.rows("drain", "--zone", "b"), [3, "db tc/cart blocked", "qa tc/shop blocked"])
        self.assertIn("Drain zone a temporarily for shop", self.plugin("drain", "--zone", "a").stdout)
        self.assertEqual(self.rows("drain", "--zone", "d"), [0])
        self.assertEqual(self.rows("drain", "--zone", "x"), [1, "db tc/cart error", "qa tc/shop error"])

    def test_temporary_drain_of_both_kinds(self):
        data = pathlib.Path(__file__).resolve().parents[2] / "data/fdb/density"
        pods = [one for one in json.loads((data / "pods.json").read_text())["items"] if one["kind"] == "Pod"] + pods_of("shop", "fdb")
        for one in pods:
            one["status"] = one["status"] | {"conditions": [{"type": "Ready", "status": "True"}]}
        zones = {"n0": "a", "n1": "b", "n2": "c", "node-2": "a"}
        nodes = [resource("Node", name, labels={"topology.kubernetes.io/zone": zones.get(name, "d")}) for name in {one["spec"]["nodeName"] for one in pods}]
        self.serve(tidbclusters=[tidb("shop", "fdb")], foundationdbclusters=[yaml.safe_load((data / "cluster.yaml").read_text())], pods=pods, nodes=nodes)
        self.respond("fdbcli", (data / "status.json").read_text())
        done = self.run_tool("kubectl-ballast", "drain", "--zone", "a", "--temporary", "--json")
        self.assertIn(done.returncode, (0, 3), done.stdout)
        steps = {row["cluster"]: [step["action"] for step in row["document"]["steps"]] for row in json.loads(done.stdout)["tables"]["clusters"]}
        self.assertIn("stop-processes", steps["fdb/sample-cluster"])
        self.assertIn("evict-leaders", steps["tc/shop"])

    def test_version_of_the_foundationdb_operator(self):
        for version, expected in (("v1.30.0", True), ("v2.33.0", False)):
            operator = pod("operator", {})
            operator["spec"]["containers"][0]["image"] = f"foundationdb/fdb-kubernetes-operator:{version}"
            self.serve(foundationdbclusters=example("fdb.yaml"), pods=[operator])
            done = self.plugin("plan", "fdb/orders", "-n", "db", "--json")
            self.assertEqual(f"Operator {version[1:]} is not modelled" in done.stdout, expected, done.stdout + done.stderr)

    def test_flags_of_the_foundationdb_operator(self):
        operator = pod("operator", {})
        operator["spec"]["containers"][0] |= {"image": "foundationdb/fdb-kubernetes-operator:v2.33.0", "args": ["--allow-host-network=false"]}
        self.serve(foundationdbclusters=example("fdb.yaml"), pods=[operator])
        done = self.plugin("plan", "fdb/orders", "-n", "db", "--json", "--set", "processes.general.podTemplate.spec.hostNetwork=true")
        self.assertIn("operator-forbids", done.stdout, done.stderr)

    def test_scope_of_the_foundationdb_operator(self):
        def watching(**source):
            return {"env": [{"name": "WATCH_NAMESPACE", **source}]}

        (orders,) = example("fdb.yaml")
        orders["metadata"]["labels"] = {"team": "a"}
        own_namespace = watching(valueFrom={"fieldRef": {"fieldPath": "metadata.namespace"}})
        for settings, is_watched in (({}, True), (own_namespace, True), (watching(value="qa"), False), ({"args": ["--watch-namespace", "qa"]}, False),
                                     (watching(value="qa") | {"args": ["--watch-namespace=db"]}, True), ({"args": ["--label-selector=team=b"]}, False),
                                     ({"args": ["--label-selector", "team in (a,b)"]}, True), ({"args": ["--label-selector=!team"]}, False),
                                     (own_namespace | {"args": ["--watch-namespace=$(WATCH_NAMESPACE)"]}, True)):
            operator = pod("operator", {})
            operator["spec"]["containers"][0] |= {"image": "foundationdb/fdb-kubernetes-operator:v2.33.0"} | settings
            self.serve(foundationdbclusters=[orders], pods=[operator])
            plan = json.loads(self.plugin("plan", "fdb/orders", "-n", "db", "--json").stdout)
            self.assertEqual(all(one["code"] != "operator-inactive" for one in plan["warnings"]), is_watched, settings)

    def test_certificate_of_the_foundationdb_operator(self):
        for name, is_missing in (("FDB_TLS_CERTIFICATE_FILE", False), ("FDB_TLS_PASSWORD", True)):
            operator = pod("operator", {})
            operator["spec"]["containers"][0] |= {"image": "foundationdb/fdb-kubernetes-operator:v2.33.0", "env": [{"name": name, "value": "private"}]}
            self.serve(foundationdbclusters=example("fdb.yaml"), pods=[operator])
            done = self.plugin("plan", "fdb/orders", "-n", "db", "--json", "--set", "mainContainer.enableTls=true", "--save", self.directory / name)
            self.assertEqual("does not set FDB_TLS_CERTIFICATE_FILE" in done.stdout, is_missing, done.stderr)
            self.assertNotIn("private", (self.directory / name / "kube.json").read_text())

    def test_foundationdb_cluster_without_pods(self):
        (orders,) = example("fdb.yaml")
        orders["status"] = {"configured": True, "processGroups": [{"processGroupID": "storage-1", "processClass": "storage"}]}
        labels = {"foundationdb.org/fdb-cluster-name": "other", "foundationdb.org/fdb-process-group-id": "storage-1"}
        neighbour, remote = pod("other-storage-1", labels), pod("other-storage-1", labels)
        remote["metadata"]["namespace"] = "qa"
        claim = resource("PersistentVolumeClaim", "other-storage-1-data", "db", labels=labels)
        plans = []
        for pods, claims in (([], []), ([remote], []), ([neighbour], []), ([], [claim])):
            self.serve(foundationdbclusters=[orders], pods=pods, persistentvolumeclaims=claims, nodes=NODES)
            done = self.plugin("plan", "fdb/orders", "-n", "db", "--json")
            self.assertIn(done.returncode, (0, 3), done.stderr)
            plans.append(json.loads(done.stdout))
            self.assertIn("A-NO-PODS", assumptions(plans[-1]))
            self.assertEqual(actions(plans[-1]), actions(plans[0]))

    def plan_helm_config(self, live, wanted, previous=None):
        """Returns the TiKV config that Helm leaves, the number of restarts, and the assumptions."""
        def with_config(config, **metadata):
            cluster = tidb("shop", **metadata)
            cluster["spec"]["tikv"]["config"] = config
            return cluster

        stored = with_config(live, managedFields=[{"manager": "helm", "operation": "Update", "fieldsV1": {"f:spec": {}}}], **HELM)
        self.serve(tidbclusters=[stored], pods=pods_of("shop"))
        (self.directory / "previous.json").write_text(json.dumps(with_config(previous)))
        flags = [] if previous is None else ["--previous", self.directory / "previous.json"]
        done = self.plugin("plan", "-n", "db", "--json", "--save", self.saved, *flags, manifests=[with_config(wanted)])
        self.assertIn(done.returncode, (0, 3), done.stderr)
        plan, (desired,) = json.loads(done.stdout), json.loads((self.saved / "desired.json").read_text())["items"]
        codes = {code: text for code, text in assumptions(plan).items() if code in ("A-CHART-CONFIG", "A-CONFIG-KEYS-LOST")}
        return desired["spec"]["tikv"]["config"], plan["totals"]["restarted"], codes

    def test_helm_replaces_a_config_with_its_changed_keys(self):
        text, storage = '[storage]\n  reserve-space = "2GB"\n', {"storage": {"reserve-space": "2GB"}}
        self.assertEqual(self.plan_helm_config(text, storage, storage), (text, 0, {}))
        self.assertEqual(self.plan_helm_config("", {}), ("", 0, {}))
        for previous, expected in ((None, {"A-CHART-CONFIG", "A-CONFIG-KEYS-LOST"}), (storage, {"A-CONFIG-KEYS-LOST"})):
            config, restarts, codes = self.plan_helm_config(text, storage | {"log-level": "error"}, previous)
            self.assertEqual((config, restarts, codes.keys()), ({"log-level": "error"}, 3, expected))
            self.assertIn("spec.tikv.config.storage.reserve-space", codes["A-CONFIG-KEYS-LOST"])

    def test_keys_that_helm_lost_do_not_return(self):
        text, chart = 'log-level = "error"\n', {"log-level": "error", "storage": {"reserve-space": "2GB"}}
        config, restarts, codes = self.plan_helm_config(text, chart, chart)
        self.assertEqual((config, restarts, codes.keys()), (text, 0, {"A-CONFIG-KEYS-LOST"}))
        # Removing a lost key from the chart empties the live config.
        self.assertEqual(self.plan_helm_config(text, {"log-level": "error"}, chart)[:2], ({}, 3))
        # Only the previous revision shows that edit.
        config, restarts, codes = self.plan_helm_config(text, {"log-level": "error"})
        self.assertEqual((config, restarts, codes.keys()), (text, 0, {"A-CHART-CONFIG"}))


if __name__ == "__main__":
    main()
