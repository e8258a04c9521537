#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""The plugin with a base revision, and with input that it cannot follow."""
import copy
import json
import os
import random
import re
import subprocess

from clusters_test import DENIED, FLUX, HELM, ReadOnlyTest, pods_of, tidb
from recorded import example, main
from server import assumptions, resource

SYNC = "argocd.argoproj.io/sync-options"
ARGO = {"annotations": {"argocd.argoproj.io/tracking-id": "team_a:pingcap.com/TidbCluster:db/shop"}}


def application(*options, kind="Application", name="a"):
    spec = {"destination": {"namespace": "db"}, "syncPolicy": {"syncOptions": list(options)}}
    spec = spec if kind == "Application" else {"template": {"metadata": {"name": name}, "spec": spec}}
    return resource(kind, "a", "team", "argoproj.io/v1alpha1", spec=spec)


def edited(item, path, value):
    item = node = copy.deepcopy(item)
    *parents, last = path.split(".")
    for key in parents:
        node = node.setdefault(key, {})
    node[last] = value
    return item


class Comparison(ReadOnlyTest):
    def setUp(self):
        super().setUp()
        self.edit_kubectl("  api-resources*)", "  *--raw=*) last=discovery ;;\n  api-resources*)")

    def serve_operator(self):
        """Without it, whether the operator runs is an open check."""
        container = {"name": "tidb-operator", "image": "pingcap/tidb-operator:v1.6.6"}
        self.serve(deployments=[{"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "tidb-controller-manager", "namespace": "tidb-admin"},
                                 "spec": {"template": {"spec": {"containers": [container]}}}}])

    def write(self, name, documents):
        (self.directory / name).write_text("".join(f"---\n{one if isinstance(one, str) else json.dumps(one, indent=1)}\n" for one in documents))
        return name

    def compare(self, base, head, *words):
        """The exit status, then "CLUSTER VERDICT" for each row. With --offline, there is no kubectl to run."""
        words = ["plan", "-f", self.write("head.yaml", head), "--fail-on=danger", "--json", *words]
        words += [] if base is None else ["--previous", self.write("base.yaml", base)]
        if "--offline" in words:
            done = subprocess.run([self.binaries / "kubectl-ballast", *words], cwd=self.directory, env={"PATH": os.devnull, "BALLAST_CONFIG": ""},
                                  capture_output=True, text=True, check=False)
        else:
            done = self.run_tool("kubectl-ballast", *words, "-A", "--no-exec", cwd=self.directory)
        self.output = done.stdout
        self.assertIn("tables", done.stdout, done.stderr)
        self.rows = json.loads(done.stdout)["tables"]["clusters"]
        return [done.returncode, *(f"{row['cluster']} {row['verdict']}" for row in self.rows)]

    def offline(self, base, head, *words):
        return self.compare(base, head, "--offline", *words)

    def test_every_kind_is_planned_and_deleted(self):
        (orders,), ledger = example("fdb.yaml"), example("tidb-v2.yaml")
        base = [tidb("shop"), orders, *ledger]
        grown = [tidb("shop", tikv=4), edited(orders, "spec.processCounts.storage", 4), *ledger[:3], edited(ledger[3], "spec.replicas", 3)]
        labels = ["cluster/ledger", "fdb/orders", "tc/shop"]
        for before, after, status, verdict in ((base, base, 0, "unchanged"), (base, grown, 0, "no-danger"), (base, [], 3, "deleted")):
            self.assertEqual(self.offline(before, after, "--fail-on=unchecked"), [status, *(f"{label} {verdict}" for label in labels)])
        self.assertEqual(self.offline(ledger, ledger[1:]), [3, "cluster/ledger deleted"])
        self.assertEqual(self.offline(ledger, [*ledger[:2], ledger[3]]), [3, "cluster/ledger blocked"])
        self.assertEqual(self.offline([tidb("shop")], [tidb("shop", "qa")]), [3, "tc/shop deleted", "tc/shop no-danger"])
        self.assertEqual(self.offline([], []), [3, "- not-read"])

    def test_removed_parts_that_the_planner_would_leave_alone(self):
        ledger = example("tidb-v2.yaml")
        self.assertEqual(self.offline(ledger, ledger[:1]), [3, "cluster/ledger deleted"])
        self.assertEqual(self.offline(ledger[1:], ledger[1:2]), [3, "cluster/ledger deleted"])

    def test_group_cannot_change_its_cluster(self):
        ledger = example("tidb-v2.yaml")
        moved = [*ledger[:2], edited(ledger[2], "spec.cluster.name", "legder"), ledger[3]]
        self.assertEqual(self.offline(ledger, moved)[:2], [3, "cluster/legder unsafe"])

    def test_paused_operator(self):
        for cluster, key, label in ((example("fdb.yaml")[0], "spec.skip", "fdb/orders"), (tidb("shop"), "spec.paused", "tc/shop")):
            paused = edited(cluster, key, True)
            self.assertEqual(self.offline([cluster], [paused]), [0, f"{label} caution"])
            self.assertEqual(self.offline([paused], [cluster]), [0, f"{label} unchecked"])
        skipped = edited(example("fdb.yaml")[0], "spec.skip", True)
        self.assertEqual(self.offline([skipped], [edited(skipped, "spec.databaseConfiguration.redundancy_mode", "single")]), [3, "fdb/orders unsafe"])

    def test_only_a_cluster_of_the_same_database_is_a_successor(self):
        origin, other = tidb("shop"), tidb("cart")
        for component in ("pd", "tikv", "tidb"):
            origin["spec"][component]["replicas"] = 0
        for cluster_id, status in (("7", 0), ("8", 3)):
            self.serve(tidbclusters=[origin | {"status": {"clusterID": "7"}}, other | {"status": {"clusterID": cluster_id}}], pods=pods_of("cart"))
            self.assertEqual(self.compare([origin, other], [other])[0], status, self.output)

    def test_version_is_removed(self):
        shop = edited(tidb("shop"), "spec.tikv.baseImage", "pingcap/tikv")
        self.assertEqual(self.offline([shop], [edited(shop, "spec.version", "")]), [0, "tc/shop unchecked"])

    def test_unreadable_cluster_disappears(self):
        broken = "kind: TidbCluster\nmetadata: {name: shop}\nspec: ["
        self.assertEqual(self.offline([broken], []), [3, "- may-be-deleted"])
        self.assertEqual(self.offline([broken], [tidb("shop")])[:2], [0, "- unchecked"])

    def test_subdirectory_is_not_skipped_silently(self):
        for revision in ("old", "new"):
            (self.directory / revision / "db").mkdir(parents=True)
        self.write("old/db/shop.yaml", [tidb("shop")])
        words = ("kubectl-ballast", "plan", "-f", "new", "--previous", "old", "--offline")
        self.assertRegex(self.run_tool(*words, cwd=self.directory).stdout, "open check .*old/db.*-R")
        self.assertIn("deleted", self.run_tool(*words, "-R", cwd=self.directory).stdout)

    def test_one_of_two_equal_clusters_is_removed(self):
        for words in (["--offline"], []):
            self.assertEqual(self.compare([tidb("shop"), tidb("shop", tikv=4)], [tidb("shop")], *words), [3, "tc/shop may-be-deleted"])
        for directory in ("old/prod", "old/qa", "new/qa"):
            (self.directory / directory).mkdir(parents=True)
            self.write(f"{directory}/db.yaml", [tidb("shop")])
        done = self.run_tool("kubectl-ballast", "plan", "-R", "-f", "new", "--previous", "old", "-A", "--no-exec", "--fail-on=danger", cwd=self.directory)
        self.assertEqual(done.returncode, 3, done.stdout)

    def test_premise_passes_no_check(self):
        self.offline([tidb("shop")], [edited(tidb("shop"), "spec.version", "v8.5.3")])
        results = {check["code"]: check["result"] for check in self.rows[0]["document"]["checks"]}
        self.assertEqual({results[code] for code in ("completion", "quorum", "replicas", "scheduling")}, {"not_checked"})
        setting = edited(tidb("shop"), "spec.tikv.env", [{"name": "MALLOC_CONF", "value": "prof:true"}])
        self.assertEqual(self.offline([tidb("shop")], [setting], "--fail-on=unchecked"), [3, "tc/shop unchecked"])
        self.assertEqual(self.offline([tidb("shop")], [tidb("shop", tikv=2)]), [3, "tc/shop blocked"])

    def test_namespace_or_crd_takes_its_clusters_along(self):
        clusters = [tidb("shop"), *example("fdb.yaml"), tidb("cart", "qa")]
        for holder, deleted in ((resource("Namespace", "qa"), ["tc/cart"]), (resource("Namespace", "web"), []),
                                (resource("CustomResourceDefinition", "tidbclusters.pingcap.com"), ["tc/shop", "tc/cart"])):
            self.offline([holder, *clusters], clusters)
            self.assertEqual([row["cluster"] for row in self.rows if row["verdict"] == "deleted"], deleted)

    def test_annotation_keeps_a_cluster_only_for_its_tool(self):
        kept = [tidb("shop", annotations={"helm.sh/resource-policy": "keep"})]
        for words, expected in (([], [3, "tc/shop deleted"]), (["--applied-by=helm"], [0, "tc/shop caution"]),
                                (["--applied-by=flux"], [3, "tc/shop may-be-deleted"])):
            self.assertEqual(self.offline(kept, [], *words), expected)

    def test_acceptance_is_for_one_finding_of_one_cluster(self):
        base, head = [tidb("shop"), tidb("shop", "qa")], [tidb("shop", "qa", tikv=2)]
        for accepted, status in ((["db/tc/shop=deleted"], 3), (["db/tc/shop=deleted", "qa/tc/shop=deleted"], 3),
                                 (["db/tc/shop=deleted", "qa/tc/shop=blocked"], 0)):
            self.assertEqual(self.offline(base, head, *(f"--accept={one}" for one in accepted))[0], status)
        self.assertEqual([row["accepted"] for row in self.rows], [["deleted"], ["blocked"]])
        for wrong in ("shop", "db/tc/shop=error"):
            self.assertEqual(self.run_tool("kubectl-ballast", "plan", "-f", "-", "--accept", wrong).returncode, 1)

    def offered(self, *words):
        """The entries that the text offers for the last comparison."""
        text = self.run_tool("kubectl-ballast", "plan", "--offline", "-f", "head.yaml", "--previous", "base.yaml", "--fail-on=danger", *words,
                             cwd=self.directory).stdout
        return re.search(r"intended, accept (.*)\.\n", text)[1].split(", ")

    def test_each_offered_finding_is_needed(self):
        (orders,) = example("fdb.yaml")
        older = edited(tidb("shop", tikv=2), "spec.version", "v7.5.0")
        starved = edited(edited(older, "spec.tidb.requests.cpu", "2"), "spec.tidb.limits.cpu", "1")
        variables = edited(tidb("shop"), "spec.tidb.env", [{"name": "A", "value": "1"}, {"name": "B $(b)=", "value": "2"}])
        broken = edited(edited(orders, "spec.processes.general.customParameters", ["memory=lots"]),
                        "spec.databaseConfiguration.redundancy_mode", "three_data_hall")
        for base, head, level in ((tidb("shop"), starved, "danger"), (tidb("shop"), variables, "unchecked"), (orders, broken, "danger")):
            strict = f"--fail-on={level}"
            self.assertEqual(self.offline([base], [head], strict)[0], 3, self.output)
            entries = [f"--accept={one}" for one in self.offered(strict)]
            self.assertGreater(len(entries), 1, entries)
            self.assertEqual(self.offline([base], [head], strict, *entries)[0], 0)
            for missing in entries:
                others = [one for one in entries if one != missing]
                self.assertEqual(self.offline([base], [head], strict, *others)[0], 3)
                self.assertEqual(self.offered(strict, *others), [missing.removeprefix("--accept=")])

    def test_an_accepted_block_hides_no_danger(self):
        blocked, moved = tidb("shop", tikv=2), edited(tidb("shop"), "spec.pd.dataSubDir", "data")
        for head, status in ((blocked, 0), (moved, 0), (edited(blocked, "spec.version", "v7.5.0"), 3),
                             (edited(moved, "spec.tikv.storageVolumes", [{"name": "raft", "storageSize": "1Gi", "mountPath": "/raft"}]), 3)):
            self.assertEqual(self.offline([tidb("shop")], [head], "--accept=db/tc/shop=blocked"), [status, "tc/shop blocked"])

    def test_findings_behind_a_block_need_their_own_entries(self):
        entries = ["db/tc/shop=B-TIKV-MAXREPLICAS", "db/tc/shop=U-DATA-SUBDIR"]
        for component in ("pd", "tikv"):
            head = edited(tidb("shop", tikv=2), f"spec.{component}.dataSubDir", "data")
            for accepted, status in ((entries[0], 3), (entries[1], 3), (", ".join(entries), 0)):
                self.assertEqual(self.offline([tidb("shop")], [head], "--accept", accepted)[0], status, (component, accepted))

    def test_an_entry_that_matches_nothing_is_named(self):
        self.offline([tidb("shop")], [tidb("shop", tikv=4)])
        for form in ("text", "json"):
            done = self.run_tool("kubectl-ballast", "plan", "--offline", "-f", "head.yaml", "--previous", "base.yaml", "-o", form,
                                 "--accept=db/tc/shop=W-DOWNGRADE", cwd=self.directory)
            self.assertIn("Accepted, but not found: db/tc/shop=W-DOWNGRADE.", done.stdout + done.stderr)

    def test_a_wrong_name_of_a_rule_gets_a_hint(self):
        self.offline([tidb("shop")], [tidb("shop", tikv=4)])
        for name, hint in (("invalid-mounts", "did you mean invalid-mount?"), ("less-memory", "A-LESS-MEMORY"), ("never-pulled", "unchecked:PATH")):
            done = self.run_tool("kubectl-ballast", "plan", "--offline", "-f", "head.yaml", "--previous", "base.yaml", f"--accept=db/tc/shop={name}",
                                 cwd=self.directory)
            self.assertIn(hint, done.stdout)

    def test_near_misses(self):
        for version, kind, is_near in (
                ("pingcap.com/v1alpha1", "TiDBCluster", True), ("pingcap.io/v1alpha1", "TidbCluster", True), (None, "TidbCluster", True),
                ("pingcap.com/v1alpha1", None, True), ("pingcap.com/v1", "TidbCluster", True), ("pingcap.com", "TidbCluster", True),
                ("foundationdb.org/v1beta2", "FoundationDBCluster", True), ("apps.foundationdb.org/v1beta2", "FDBCluster", True),
                ("pingcap.com/v1alpha1", "TiKVGroup", True), ("core.pingcap.com/v1alpha1", "TikvGroup", True), ("v1", "TidbCluster", True),
                ("pingcap.com/v1alpha1", "DMCluster", False), ("pingcap.com/v1alpha1", "TidbMonitor", False),
                ("core.pingcap.com/v1alpha1", "TiKV", False), ("apps.foundationdb.org/v1beta2", "FoundationDBBackup", False),
                ("rds.services.k8s.aws/v1alpha1", "DBCluster", False), ("postgresql.cnpg.io/v1", "Cluster", False)):
            other = {key: value for key, value in (tidb("cart") | {"apiVersion": version, "kind": kind}).items() if value}
            result = self.offline([tidb("shop")], [tidb("shop"), other])
            self.assertEqual((result[0], len(self.rows), "head.yaml:" in self.rows[0]["summary"]), (is_near, 1 + is_near, is_near), (version, kind))

    def test_unreadable_documents(self):
        broken = "kind: ConfigMap\ndata: ["
        self.assertEqual(self.offline([tidb("shop")], [broken, tidb("shop")]), [1, "- error", "tc/shop unchanged"])
        self.assertRegex(self.rows[0]["summary"], r"^head\.yaml:[34]:")
        self.assertEqual(self.compare(None, [broken, tidb("shop")])[:2], [1, "- error"])
        self.assertEqual(self.offline([tidb("shop")], [broken]), [1, "- error", "tc/shop unchecked"])
        for head in ([broken, tidb("shop")], [tidb("shop")]):
            self.assertEqual(self.offline([broken, tidb("shop")], head), [0, "- unchecked", "tc/shop unchanged"])
        self.assertEqual(self.offline([tidb("shop")], [tidb("shop", tikv=2), tidb("shop")]), [1, "tc/shop error"])
        done = self.run_tool("kubectl-ballast", "plan", "-f", "absent.yaml", "-o", "markdown")
        self.assertRegex(f"{done.returncode} {done.stdout}", r"(?s)^1 .*\| error \| .*absent\.yaml")

    def test_errors_name_the_line(self):
        (orders,) = example("fdb.yaml")
        for cluster, path, value in ((tidb("shop"), "spec.tidb.nodeSelecter", "wrong"), (tidb("shop"), "spec.tikv.replicas", "wrong"),
                                     (tidb("shop"), "metadata.lables", "wrong"), (orders, "spec.processes.general.customParameters", ["wrong"])):
            self.serve(tidbclusters=[tidb("shop")], foundationdbclusters=[orders])
            for words in (["--offline"], []):
                self.assertEqual(self.compare([cluster], [resource("Secret", "a"), edited(cluster, path, value)], *words)[0], 1)
                lines = (self.directory / "head.yaml").read_text().splitlines()
                place = f"head.yaml:{next(i for i, line in enumerate(lines, 1) if 'wrong' in line)}:"
                self.assertIn(place, self.rows[0]["summary"])
            self.assertIn(place, self.run_tool("kubectl-ballast", "plan", "-f", "head.yaml", "--no-exec", cwd=self.directory).stderr)

    def test_mistakes_of_the_base_revision(self):
        newer = edited(tidb("shop"), "spec.tidb.laterField", 1)
        self.assertEqual(self.offline([newer], [edited(newer, "spec.tikv.replicas", 4)])[0], 0)
        self.assertEqual(self.offline([tidb("shop")], [newer], "--accept=db/tc/shop=schema"), [0, "tc/shop unchecked"])
        self.assertEqual((self.rows[0]["accepted"], "desired.json" in self.output), (["schema"], False))
        mislabelled = edited(tidb("shop"), "metadata.labels", {"team": "a b"})
        self.assertEqual(self.offline([tidb("shop")], [mislabelled], "--accept=db/tc/shop=schema"), [1, "tc/shop error"])
        self.assertEqual(self.offline([tidb("shop", tikv="many")], [tidb("shop")]), [0, "tc/shop unchecked"])
        self.assertEqual(self.offline([tidb("shop", tikv="many")], [tidb("shop", tikv="more")]), [1, "tc/shop error"])

    def test_crd_of_the_cluster(self):
        fields = {key: {"x-kubernetes-preserve-unknown-fields": True} for key in (*tidb("shop")["spec"], "later")}
        versions = [{"name": "v1alpha1", "schema": {"openAPIV3Schema": {"properties": {"spec": {"type": "object", "properties": fields}}}}}]
        self.serve(customresourcedefinitions=[{"kind": "CustomResourceDefinition", "metadata": {"name": "tidbclusters.pingcap.com"},
                                               "spec": {"group": "pingcap.com", "names": {"kind": "TidbCluster"}, "versions": versions}}])
        newer = [edited(tidb("shop"), "spec.later", 1)]
        self.assertEqual(self.compare([tidb("shop")], newer), [0, "tc/shop unchecked"])
        for _ in range(2):
            self.assertEqual(self.save("-f", self.directory / "head.yaml").returncode, 0)
        self.assertIn("Incomplete plan", self.run_tool("htidb", "plan", "--current", self.saved, "--desired", self.directory / "head.yaml").stdout)
        self.respond("customresourcedefinitions", "", DENIED, 1)
        self.assertEqual(self.compare([tidb("shop")], newer), [1, "tc/shop error"])
        self.assertEqual(self.compare([tidb("shop")], [tidb("shop", tikv=4)])[0], 0)

    def test_untouched_clusters_do_not_fail(self):
        self.serve(tidbclusters=[tidb(name, **FLUX) for name in ("cart", "left", "shop", "wiki")],
                   pods=[one for name in ("cart", "left", "shop", "wiki") for one in pods_of(name)])
        base = [tidb("cart", tikv=2), tidb("shop"), tidb("wiki", tikv=4)]
        released = [edited(one, "metadata.labels", {"helm.sh/chart": "db-2.0.0"}) for one in base]
        self.assertEqual(self.compare(None, base)[0], 3)
        self.assertEqual(self.compare(base, released, "--fail-on=unchecked", "--detailed-exit-code"),
                         [0, "tc/cart existing-problem", "tc/left existing-problem", "tc/wiki drift", "tc/shop unchanged"])
        self.assertEqual(self.compare(base, [tidb("cart", tikv=1), *base[1:]])[:2], [3, "tc/cart blocked"])
        self.assertEqual(self.compare(base, base[:2])[:2], [3, "tc/wiki may-be-deleted"])

    def test_chart_renames_its_only_cluster_without_a_base_revision(self):
        self.serve(tidbclusters=[tidb("shop", **HELM)], pods=[])
        for labels, status in (({}, 3), ({"app.kubernetes.io/instance": "second"}, 0)):
            self.write("head.yaml", ["# Source: db/templates/cluster.yaml\n" + json.dumps(tidb("cart", labels=labels))])
            done = self.run_tool("kubectl-ballast", "plan", "-f", "head.yaml", "--no-exec", "--fail-on=danger", cwd=self.directory)
            self.assertEqual(done.returncode, status, done.stdout + done.stderr)

    def test_live_value_of_a_secret_is_not_shown(self):
        self.serve(tidbclusters=[edited(tidb("shop", **FLUX), "spec.schedulerName", "canary-old")], pods=[])
        spec = {"path": "db", "postBuild": {"substituteFrom": [{"kind": "Secret", "name": "values"}]}}
        for revision in ("old", "new"):
            (self.directory / revision / "db").mkdir(parents=True)
            self.write(f"{revision}/db/shop.yaml", [edited(tidb("shop"), "spec.schedulerName", "a-${NAME}")])
            self.write(f"{revision}/flux.yaml", [resource("Kustomization", "a", "flux", "kustomize.toolkit.fluxcd.io/v1", spec=spec),
                                                 resource("Secret", "values", "flux", stringData={"NAME": f"canary-{revision}"})])
        done = self.run_tool("kubectl-ballast", "plan", "-R", "-f", "new", "--previous", "old", "-A", "--no-exec", "-v", cwd=self.directory)
        self.assertEqual(("schedulerName" in done.stdout, "canary" in done.stdout + done.stderr), (True, False), done.stdout + done.stderr)

    def test_drift_that_helm_keeps(self):
        chart = edited(tidb("shop"), "spec.tikv.requests.cpu", "2000m")
        for stores, verdict in ((3, "unchanged"), (4, "drift")):
            self.serve(tidbclusters=[tidb("shop", tikv=stores, **HELM)], pods=[])
            self.assertEqual(self.compare([chart], [chart]), [0, f"tc/shop {verdict}"])

    def test_read_only_account_is_told_no_permission(self):
        upgraded = [edited(tidb("shop"), "spec.version", "v8.5.3")]
        self.assertEqual(self.compare([tidb("shop")], upgraded), [0, "tc/shop unchecked"])
        self.serve_operator()
        self.assertEqual(self.compare([tidb("shop")], upgraded), [0, "tc/shop no-danger"])
        self.assertEqual(self.compare([tidb("shop")], upgraded, "--fail-on=unchecked"), [3, "tc/shop unchecked"])
        self.assertNotRegex(self.output, "permission|access to (the status|pd-ctl)")

    def test_failed_discovery(self):
        self.serve(foundationdbclusters=example("fdb.yaml"))
        self.respond("tidbclusters", "", "error: the server doesn't have a resource type \"tidbclusters\"\n", 1)
        for output, error, expected in (("", "ServiceUnavailable", [1, "tc/* error"]), ("", "NotFound", [0]),
                                        ('{"resources": [{"name": "tidbclusters"}]}', "", [1, "tc/* error"]), ('{"resources": []}', "", [0])):
            self.respond("discovery", output, error and f"Error from server ({error}): the request failed\n", int(bool(error)))
            self.assertEqual([one for one in self.compare(None, example("fdb.yaml")) if not str(one).startswith("fdb/")], expected)

    def test_sync_options(self):
        self.serve_operator()
        self.serve(tidbclusters=[tidb("shop", **ARGO)])
        for words in (["--offline"], []):
            for options, expected in ((["Force=true", "Replace=true"], [3, "tc/shop deleted"]), (["Force=true"], [0, "tc/shop unchecked"]),
                                      (["Later=true"], [0, "tc/shop unchecked"]), (["Prune=false"], [0, "tc/shop no-danger"])):
                annotated = tidb("shop", tikv=4, annotations={SYNC: ", ".join(options)})
                self.assertEqual(self.compare([tidb("shop")], [annotated], *words), expected)
                deployer = application(*options)
                result = self.compare([tidb("shop"), deployer], [tidb("shop", tikv=4), deployer], *words)
                self.assertEqual([one for one in result if one != "- unchecked"], expected)

    def test_application_replaces_the_object(self):
        live = edited(tidb("shop", **ARGO), "spec.tikv.limits", {"memory": "8Gi"})
        live["metadata"]["managedFields"] = [{"manager": "argocd-controller", "operation": "Apply", "fieldsV1": {"f:spec": {"f:version": {}}}},
                                             {"manager": "edit", "operation": "Update", "fieldsV1": {"f:spec": {"f:tikv": {"f:limits": {}}}}}]
        self.serve(tidbclusters=[live])
        for options, restarts in (([], 0), (["Replace=true"], 3)):
            self.compare(None, [tidb("shop"), application(*options)])
            self.assertEqual(self.rows[0]["document"]["totals"]["restarted"], restarts)

    def test_deployers(self):
        flux = resource("Kustomization", "a", "flux", "kustomize.toolkit.fluxcd.io/v1", spec={"path": "a"})
        moved = edited(flux, "spec.path", "b")
        for head, row in (([flux], "- not-read"), ([moved], "Kustomization/a unchecked"), ([], "Kustomization/a unchecked")):
            self.assertEqual(self.offline([flux], head, "--fail-on=unchecked"), [3, row])
        self.serve(tidbclusters=[tidb("cart", **FLUX), tidb("shop", **ARGO)])
        self.assertEqual(self.compare([flux], []), [3, "tc/cart may-be-deleted"])
        for name, rows in (("a", ["tc/shop unchecked"]), ("{{path.basename}}", ["tc/shop unchecked"]), ("web-{{name}}", ["- unchecked"])):
            self.assertEqual(self.compare([], [application(kind="ApplicationSet", name=name)]), [0, *rows])
        self.compare(None, [tidb("cart"), edited(flux, "spec.patches", [{"patch": "x"}])])
        self.assertIn("spec.patches", assumptions(self.rows[0]["document"])["A-SYNC-OPTION"])

    def test_sample_of_nodes_gives_the_result_of_all(self):
        """A named cluster is planned on all nodes. Few nodes have capacity, a volume, the right pool or a zone without a rival."""
        verdicts = set()
        for seed in range(40):
            rng = random.Random(seed)
            nodes, others, volumes = [], [], []
            for i in range(40):
                labels = {"kubernetes.io/hostname": f"n{i}", "topology.kubernetes.io/zone": f"z{i % 4}", "pool": rng.choice("aaaaab")}
                nodes.append(resource("Node", f"n{i}", labels=labels, status={"allocatable": {"cpu": "16", "memory": "64Gi", "pods": "110"}}))
                container = {"resources": {"requests": {"cpu": "15" if rng.random() < 0.7 else "1"}}}
                others.append(resource("Pod", f"job-{i}", "batch", spec={"nodeName": f"n{i}", "containers": [container]}))
                term = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": [f"n{i}"]}]}
                if i == 0 or rng.random() < 0.3:
                    volumes.append(resource("PersistentVolume", f"v{i}", spec={
                        "storageClassName": "local", "capacity": {"storage": "1Ti"}, "nodeAffinity": {"required": {"nodeSelectorTerms": [term]}}}))
            for i in rng.sample(range(36, 40), rng.choice([0, 3, 4])):
                term = {"topologyKey": "topology.kubernetes.io/zone", "namespaces": ["db"], "labelSelector": {}}
                others[i]["spec"]["affinity"] = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}
            live = tidb("shop")
            live["spec"]["tikv"] |= rng.choice([{}, {"storageClassName": "local"}, {"nodeSelector": {"pool": "b"}}])
            self.serve(tidbclusters=[tidb("cart"), live], nodes=nodes, pods=pods_of("cart", first_node=5) + pods_of("shop"), none=others,
                       persistentvolumes=volumes)
            self.compare(None, [tidb("cart"), edited(live, "spec.tikv.replicas", 5)])
            sampled = next(row["document"] for row in self.rows if row["cluster"] == "tc/shop")
            whole = json.loads(self.run_tool("kubectl-ballast", "plan", "shop", "-f", "head.yaml", "--no-exec", "--json", cwd=self.directory).stdout)
            self.assertEqual(sampled["checks"], whole["checks"], seed)
            verdicts.add(whole["verdict"])
        self.assertEqual(verdicts, {"blocked", "unchecked"})


if __name__ == "__main__":
    main()
