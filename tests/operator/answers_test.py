#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""The last line of an output, the unit of fault tolerance, the growth of the data, goals, metrics and the difference of two days."""
import json
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import time
import unittest

from complete_clusters import KUBECTL, ZONE, Fdb, Tidb, listed

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness

DATA = harness.ROOT / "data"


def in_one_line(text):
    return " ".join(text.split())


class ClusterTest(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.fdb, self.tidb = (kind(DATA, 1, int(time.time())) for kind in (Fdb, Tidb))

    def written(self, cluster):
        directory = pathlib.Path(tempfile.mkdtemp(dir=self.directory))
        cluster.write(directory)
        return directory / "files"

    def ask(self, cluster, *words):
        return harness.plan(cluster.tool, *words, "--current", self.written(cluster))

    def text(self, cluster, *words):
        return in_one_line(harness.run(cluster.tool, *words, "--current", self.written(cluster), status=(0, 3)).stdout)

    def plugin(self, clusters, *words, status=(0, 3)):
        """One stand-in for kubectl serves all the clusters."""
        api = pathlib.Path(tempfile.mkdtemp(dir=self.directory))
        for cluster in clusters:
            for file in (self.written(cluster).parent / "api").iterdir():
                text, merged = file.read_text(), api / file.name
                if merged.exists():
                    items = json.loads(merged.read_text())["items"] + json.loads(text)["items"]
                    text = listed(list({(one["metadata"].get("namespace"), one["metadata"]["name"]): one for one in items}.values()))
                merged.write_text(text)
        (api / "kubectl").write_text(KUBECTL)
        (api / "kubectl").chmod(0o755)
        return harness.run("kubectl-ballast", *words, env={"API": str(api), "PATH": f"{api}:{harness.environment()['PATH']}"}, status=status).stdout

    def fail_pod(self, cluster, pod):
        cluster.crash(pod)
        cluster.lose_server(pod)


class LastLine(ClusterTest):
    def test_one_blocked_drain_holds_back_all(self):
        drain = ["drain", "--node", "node-1", "--temporary"]
        self.assertIn("kubectl cordon node-1", self.plugin([self.fdb, self.tidb], *drain, status=0))
        self.fail_pod(self.tidb, "ledger-tikv-3")
        # The failure closes TiDB's budget, which holds up the drain for both clusters.
        self.assertIn("Blocked: 2 of 2 clusters", self.plugin([self.fdb, self.tidb], *drain, status=3))
        self.tidb.objects.remove(self.tidb.budget)
        for options in ([], ["-v"], ["-o", "markdown"], ["-o", "markdown", "--summary"]):
            text = self.plugin([self.fdb, self.tidb], *drain, *options, status=3)
            self.assertEqual(text.splitlines()[-1].strip("*"), "Blocked: 1 of 2 clusters (db/tc/ledger). Do not drain node-1.")
            self.assertNotRegex(text, "kubectl (cordon|drain)|maintenance on")

    def test_status_ends_with_the_worst_verdict(self):
        self.fail_pod(self.fdb, self.fdb.victim)
        self.assertEqual(self.plugin([self.fdb, self.tidb], "status", "-A").splitlines()[-1], "Unhealthy: 1 of 2 clusters (fdb/fdb/sample-cluster).")

    def test_only_a_question_for_the_reader_needs_review(self):
        for assignment, start in (("tikv.replicas=5", "No danger found. Not checked"), ("tikv.baseImage=mirror/kv", "Needs review. Not checked")):
            plan = harness.plan("htidb", "plan", "--current", DATA / "tidb/shop", "--set", assignment)
            self.assertEqual((plan["verdict"], plan["assessment"][:len(start)]), ("unchecked", start))

    def test_stateless_pods_need_no_status_but_a_healthy_database(self):
        self.fdb.withheld.add("database")
        self.assertEqual(self.ask(self.fdb, "plan", "--set=processCounts.stateless=2")["verdict"], "safe")
        self.assertEqual(self.ask(self.fdb, "plan", "--set=processCounts.stateless=2", "--set=processCounts.storage=6")["verdict"], "unchecked")
        self.fdb.resource["status"]["health"] = {"available": True}
        self.assertNotEqual(self.ask(self.fdb, "plan", "--set=processCounts.stateless=2")["verdict"], "safe")


class Tolerance(ClusterTest):
    def test_a_zone_of_foundationdb_is_a_host(self):
        plan = self.ask(self.fdb, "plan", "--set=processCounts.storage=6")
        self.assertEqual(plan["fault_domains"]["after"], {"unit": "host", "survives_zone_loss": False})
        self.assertIn("the loss of 1 host throughout, but not of an availability zone", plan["assessment"])
        self.assertNotIn("any 1 zone", self.text(self.fdb, "drain", "--temporary", "--zone=west", "-v"))

    def test_a_crashed_pod_counts_although_the_status_lists_it(self):
        self.fdb.crash(self.fdb.victim)
        self.assertEqual(self.ask(self.fdb, "status")["summary"]["host_failures"], 0)
        self.assertEqual(self.ask(self.fdb, "plan", "--set=processCounts.storage=6")["tolerance"]["before"], 0)

    def test_a_majority_on_one_host_is_reported(self):
        for component in ("pd", "tikv"):
            self.setUp()
            first, second = (self.tidb.pod(f"{self.tidb.name}-{component}-{i}") for i in (0, 1))
            second["spec"]["nodeName"] = first["spec"]["nodeName"]
            self.assertIn("majority-on-host", [one["code"] for one in self.ask(self.tidb, "status")["findings"]])
        self.assertEqual(self.ask(self.tidb, "plan", "--set=tidb.replicas=3")["tolerance"]["before"], 0)

    def test_a_new_key_alone_needs_review(self):
        plan = self.ask(self.fdb, "plan", f"--set=faultDomain.key={ZONE}")
        self.assertEqual(plan["verdict"], "caution")
        self.assertIn("fault-domain-unused", [one["code"] for one in plan["warnings"]])

    def test_tidb_needs_more_than_its_regions(self):
        self.assertTrue(self.ask(self.tidb, "status")["summary"]["survives_zone_loss"])
        plan = self.ask(self.tidb, "plan", f"--set=tidb.nodeSelector.{ZONE}=east")
        self.assertEqual([plan["fault_domains"][when]["survives_zone_loss"] for when in ("before", "after")], [True, False])

    def test_growth_agrees_with_the_removal_of_a_pod(self):
        for cluster in (self.fdb, self.tidb):
            for pod in cluster.data_pods:
                cluster.fill(pod, 0.2)
            factor = self.ask(cluster, "status")["summary"]["growth_factor"]
            for share, is_harmful in ((0.95, False), (1.06, True)):
                for pod in cluster.data_pods:
                    cluster.fill(pod, 0.2 * factor * share)
                self.assertEqual(self.ask(cluster, "plan", *cluster.removal)["verdict"] in ("unsafe", "blocked"), is_harmful, (cluster.db, share))


class Goals(ClusterTest):
    def test_the_plugin_plans_a_goal_that_hplan_can_check(self):
        for cluster in (self.fdb, self.tidb):
            saved, file = self.directory / cluster.db, self.directory / "plan.json"
            file.write_text(self.plugin([cluster], "plan", cluster.name, "-n", cluster.namespace, "--goal=data=4", "--save", saved, "--json", status=0))
            harness.run("hplan", "check", "--current", saved, file)
            (assignment, *_) = json.loads(file.read_text())["goal"]["set"]
            for options in ([], ["-v"], ["--format=markdown"], ["--format=markdown", "--summary"], ["--format=html"]):
                self.assertRegex(harness.run("hplan", "show", file, *options).stdout, f"--set ('|&#39;)?{assignment}")

    def test_two_zones_need_nodes_in_a_third(self):
        for node in self.fdb.of_kind("Node"):
            node["metadata"]["labels"][ZONE] = node["metadata"]["labels"][ZONE].replace("north", "east")
        plan = self.ask(self.fdb, "plan", "--goal=zone")
        self.assertEqual((plan["blocked"][0]["code"], list(plan["goal"]["nodes"])), ("B-GOAL-NODES", ["new-zone-1"]))

    def test_an_unreachable_goal_is_blocked(self):
        self.assertEqual(self.ask(self.fdb, "plan", "--goal=hosts=3")["blocked"][0]["code"], "B-GOAL-UNREACHED")

    def test_a_failure_is_no_reason_for_more_replicas(self):
        self.fail_pod(self.tidb, self.tidb.victim)
        plan = self.ask(self.tidb, "plan", "--goal=hosts=1")
        self.assertEqual((plan["verdict"], plan["goal"]["set"], plan["goal"]["commands"]), ("blocked", [], []))

    def test_commands_for_pd_need_review(self):
        plan = self.ask(self.tidb, "plan", "--goal=hosts=2")
        self.assertEqual((plan["verdict"], [one["code"] for one in plan["warnings"]]), ("caution", ["W-GOAL-COMMANDS"]))
        self.assertRegex(self.text(self.tidb, "plan", "--goal=hosts=2", "--format=shell"), "max-replicas 5.{,12} exit 3$")

    def test_a_lucky_placement_protects_against_no_zone(self):
        plan = self.ask(self.fdb, "plan", "--goal=zone", "--goal=hosts=2")
        self.assertTrue(plan["verdict"] == "blocked" or plan["fault_domains"]["after"]["unit"] == "availability zone", plan["goal"])

    def test_errors(self):
        for cluster in (self.fdb, self.tidb):
            cluster.withheld.add("database")
            self.assertIn("status of the database", harness.run(cluster.tool, "plan", "--current", self.written(cluster), "--goal=zone", status=1).stderr)
        for goal in ("", "rack", "hosts=0", "hosts=1.5", "data=0.5", "data=nan", "data=1e9"):
            self.assertIn("--goal", harness.run("hfdb", "plan", "--current", DATA / "fdb/density", "--goal", goal, status=(1, 2)).stderr)


class TwoDays(ClusterTest):
    def saved(self, cluster, *options):
        directory = tempfile.mkdtemp(dir=self.directory)
        self.plugin([cluster], "status", cluster.name, "-n", cluster.namespace, "--save", directory, *options)
        return directory

    def test_databases(self):
        for cluster in (self.fdb, self.tidb):
            night, blind = self.saved(cluster), self.saved(cluster, "--no-exec")
            self.assertTrue(harness.plan("hplan", "diff", night, self.saved(cluster))["same"])
            for pod in cluster.data_pods:
                cluster.fill(pod, 0.35)
            self.fail_pod(cluster, cluster.victim)
            morning = self.saved(cluster)
            diff = harness.plan("hplan", "diff", night, morning)
            self.assertLessEqual({"pod-failed", "replicas-missing"}, {one["code"] for one in diff["appeared"]})
            self.assertEqual(diff["ended"], [])
            margins = {one["name"]: one["after"] - one["before"] for one in diff["margins"] if one["after"] is not None}
            self.assertTrue(margins["data_bytes"] > 0 > margins["host_failures"], margins)
            self.assertEqual(harness.plan("hplan", "diff", morning, night)["ended"], diff["appeared"])
            self.assertEqual(harness.plan("hplan", "diff", morning, blind)["ended"], [])

    def test_metrics_have_the_same_names(self):
        file = self.directory / "databases.prom"
        self.plugin([self.fdb, self.tidb], "status", "-A", "--metrics", file)
        names = [{line.partition("{")[0] for line in file.read_text().splitlines() if f'kind="{kind}"' in line} for kind in ("fdb", "tc")]
        self.assertEqual(*names)
        rules = (harness.ROOT / "examples/monitoring/alerts-exec.yaml").read_text()
        self.assertLessEqual(set(re.findall(r"ballast_\w+", rules)), names[0])
        self.plugin([self.fdb, self.tidb], "status", "-A", "--metrics", file, "--no-exec")
        self.assertNotIn("host_failures", file.read_text())

    @unittest.skipUnless(shutil.which("promtool"), "the alert rules need promtool, from the package prometheus")
    def test_alert_rules(self):
        for words in (["check", "rules", "alerts.yaml", "alerts-exec.yaml"], ["test", "rules", "alerts-test.yaml"]):
            subprocess.run(["promtool", *words], cwd=harness.ROOT / "examples/monitoring", check=True)


class Summaries(ClusterTest):
    def test_a_new_set_shows_what_sets_it_apart(self):
        edit = ["plan", "--set=+big.tikv.requests.storage=2Ti", "--set=tikv.replicas=0"]
        self.assertIn("2Ti (ledger-tikv has 500Gi)", self.text(self.tidb, *edit))
        self.assertEqual({"disk_percent" in one["after"] for one in self.ask(self.tidb, *edit)["pods"] if "before" not in one}, {True})
        banner = self.text(self.tidb, *edit, "--format=html").partition("<header")[2].partition("</header>")[0]
        self.assertIn("Cannot be undone", banner)
        self.assertNotIn("uid", banner)

    def test_a_stuck_upgrade_keeps_its_progress(self):
        self.tidb.resource["spec"]["version"] = "v8.5.6"
        for pod in self.tidb.coordinators[1:]:
            self.fail_pod(self.tidb, pod)
        report = self.ask(self.tidb, "status")
        self.assertIn("blocked", [one["code"] for one in report["findings"]])
        self.assertEqual([report["summary"][key] for key in ("pods_done", "pods_desired", "pods_left")], [0, 11, 11])

    def test_a_failed_group_has_its_times(self):
        self.fail_pod(self.fdb, self.fdb.victim)
        self.assertRegex(self.text(self.fdb, "status"), r"\(CrashLoopBackOff\) since \S+ \(.* ago\); the operator replaces it from \S+ \(in 1 h 5\d min\)")
        self.assertNotIn("7200", self.ask(self.fdb, "plan")["headline"])

    def test_pods_that_do_not_fit(self):
        for cluster in (self.fdb, self.tidb):
            for node in cluster.of_kind("Node"):
                node["status"]["allocatable"]["pods"] = str(sum(pod["spec"]["nodeName"] == node["metadata"]["name"] for pod in cluster.of_kind("Pod")) or 1)
        text = self.text(self.tidb, "plan", "--set=tidb.replicas=9")
        self.assertIn("Blocked: ", text)
        self.assertNotRegex(text, "outage|harm")
        text = self.text(self.fdb, "plan", "--set=storageServersPerPod=2")
        self.assertIn("lower automationOptions.maxConcurrentReplacements", text)
        text = self.text(self.fdb, "plan", "--set=processCounts.storage=11")
        self.assertIn("add 4 nodes like", text)  # Two nodes are empty, and each takes one of the six pods.

    def test_no_new_node_repairs_n_plus_one(self):
        words = ["hspace", "-t", DATA / "ganeti/office.data", "--nodes-for=2", "--add-node=hv10"]
        for options in ([], ["--no-worse"]):
            self.assertIn("N+1 fails on 2 nodes", in_one_line(harness.run(*words, *options, status=(0, 1)).stdout))

    def test_a_shrink_replaces_nothing(self):
        spread = ["--set=faultDomain.distribution.enabled=true", "--set=faultDomain.distribution.desiredFaultDomains=4", "--set=processCounts.storage=10"]
        harness.run("hfdb", "plan", "--current", DATA / "fdb/density", *spread, "--write-state", self.directory / "spread")
        totals = harness.plan("hfdb", "plan", "--current", self.directory / "spread", "--set=processCounts.storage=7")["totals"]
        self.assertEqual((totals["removed"], totals["replaced"]), (3, 0))

    def test_summaries_of_a_recovery_and_a_spread(self):
        crashed = self.directory / "crashed.data"
        crashed.write_text(re.sub(r"(?m)^(hv03[^|]*)(\|\d+){6}\|N", r"\1|0|0|0|0|0|0|Y", (DATA / "ganeti/office.data").read_text()))
        for words, fact in ((["hbal", "-t", crashed, "--recover", "--summary"], "1-3. Start 3 instances"),
                            (["hfdb", "spread", "--current", DATA / "fdb/density", "--domains=3"], "replaces 7 pods")):
            text = harness.run(*words, env={"COLUMNS": "80"}).stdout
            self.assertIn(fact, text)
            self.assertLessEqual(max(map(len, text.splitlines())), 80, text)


if __name__ == "__main__":
    harness.main()
