#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""The verdict separates a change from the state of its cluster: in plans, in hplan check, and in health reports."""
import argparse
import html
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

import yaml

ROOT = pathlib.Path(__file__).resolve().parents[2]
DENSITY = ROOT / "data/fdb/density"
NOW = "2026-03-01T12:00:00Z"
KNOB = "processes.general.customParameters=[knob_max_trace_lines=2000000]"
MORE_CPU = "processes.storage.podTemplate.spec.containers=[{name: foundationdb, resources: {requests: {cpu: 2, memory: 8Gi}}}]"
NO_REPLACEMENT = "automationOptions.replacements.enabled=false"


class Case(unittest.TestCase):
    bin = None

    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def run_tool(self, tool, *words):
        return subprocess.run([self.bin / tool, *words], cwd=self.directory, capture_output=True, text=True, check=False,
                              env=os.environ | {"BALLAST_CONFIG": ""})

    def write(self, name, document):
        (self.directory / name).write_text(json.dumps(document))
        return name

    def judge(self, tool, *words):
        """The verdict, the origins of the findings by check, and the exit statuses of both values of --fail-on."""
        runs = [self.run_tool(tool, *words, "--json", f"--fail-on={level}") for level in ("danger", "unchecked")]
        self.document = json.loads(runs[0].stdout)
        self.assertIn("verdict", self.document, runs[0].stderr)
        origins = {(check["code"], check["origin"]) for check in self.document["checks"] if "origin" in check}
        return self.document["verdict"], origins, [run.returncode for run in runs]

    def assert_report(self, command, verdict, statuses, is_quiet=False):
        """The metrics are written whether or not the report is quiet."""
        quiet = self.run_tool(*command, "--quiet-if-nothing", "--metrics", "health.prom")
        self.assertEqual((quiet.returncode, quiet.stdout + quiet.stderr == ""), (statuses[0], is_quiet), quiet.stdout + quiet.stderr)
        self.assertRegex((self.directory / "health.prom").read_text(), rf'\nballast_health{{namespace="\w+",cluster="[\w-]+",verdict="{verdict}"}} 1\n')
        self.assertEqual([self.run_tool(*command, f"--fail-on={level}").returncode for level in ("danger", "unchecked")], statuses)
        self.assertEqual(json.loads(self.run_tool(*command, "--json").stdout)["summary"]["verdict"], verdict)


class FoundationDB(Case):
    def setUp(self):
        super().setUp()
        self.run_tool("hfdb", "plan", "--current", DENSITY / "cluster.yaml", "--kube", DENSITY / "pods.json", "--status", DENSITY / "status.json",
                      "--now", NOW, "--set", "processCounts.storage=6", "--write-state", "six")
        self.cluster = yaml.safe_load((self.directory / "six/cluster.yaml").read_text())
        self.status, self.kube = (json.loads((self.directory / f"six/{name}.json").read_text()) for name in ("status", "kube"))

    def inputs(self):
        return ["--current", self.write("cluster.json", self.cluster), "--status", self.write("status.json", self.status),
                "--kube", self.write("kube.json", self.kube)]

    def nodes(self):
        nodes = [{"kind": "Node", "metadata": {"name": f"node-{i}"}, "status": {"allocatable": {"cpu": "64", "memory": "256Gi"}}} for i in range(20)]
        standard = {"kind": "StorageClass", "provisioner": "csi.example.com", "volumeBindingMode": "WaitForFirstConsumer",
                    "metadata": {"name": "standard", "annotations": {"storageclass.kubernetes.io/is-default-class": "true"}}}
        return self.write("nodes.json", {"items": [*nodes, standard]})

    def fail_storage(self, *names):
        since = self.status["client"]["timestamp"] - 300
        for group in self.cluster["status"]["processGroups"]:
            if group["processGroupID"] in names:
                group["processGroupConditions"] = [{"type": kind, "timestamp": since} for kind in ("MissingProcesses", "PodFailing")]
        for pod in self.kube["items"]:
            if pod["kind"] == "Pod" and pod["metadata"]["name"].endswith(names):
                # A pod that was just created would count as starting.
                pod["metadata"]["creationTimestamp"] = "2026-01-01T00:00:00Z"
                for container in pod["status"].get("containerStatuses", []):
                    container["ready"] = False
        database = self.status["cluster"]
        database["processes"] = {key: one for key, one in database["processes"].items() if one["locality"]["instance_id"] not in names}
        for part in (database["data"], *database["data"]["team_trackers"]):
            part["state"] = {"healthy": False, "name": "healing", "min_replicas_remaining": 1}
        self.status["client"]["database_status"]["healthy"] = False
        self.cluster["status"]["health"] = {"available": True}

    def plan(self, *edits):
        return self.judge("hfdb", "plan", *self.inputs(), *(f"--set={edit}" for edit in edits))

    def test_a_change_inherits_cures_or_worsens_a_failure(self):
        self.fail_storage("storage-5")
        _, origins, statuses = self.plan(NO_REPLACEMENT, "processCounts.storage=7")
        self.assertEqual((origins, statuses[0]), ({("fault-tolerance", "inherited")}, 0))
        # Without the nodes, the replacement may never start.
        self.assertEqual(self.plan("processGroupsToRemove=[storage-5]")[1], {("fault-tolerance", "inherited")})
        _, origins, statuses = self.judge("hfdb", "plan", *self.inputs(), "--nodes", self.nodes(), "--set=processGroupsToRemove=[storage-5]")
        self.assertEqual((origins, statuses[0]), ({("fault-tolerance", "cured")}, 0))
        self.assertEqual(self.plan(KNOB), ("unsafe", {("fault-tolerance", "inherited"), ("fault-tolerance", "worsened")}, [3, 3]))

    def test_healing_is_a_wait(self):
        self.fail_storage("storage-5")
        for edit in ("version=7.3.70", MORE_CPU, "processGroupsToRemove=[storage-4]", "databaseConfiguration.logs=2"):
            with self.subTest(edit):
                self.assertEqual(self.plan(NO_REPLACEMENT, edit)[2][0], 0, self.document.get("assessment"))
                self.assertIn("healing", [step["reason"]["code"] for step in self.document["steps"]])

    def test_a_database_that_cannot_heal_is_blocked(self):
        self.fail_storage("storage-5")
        healing = json.dumps(self.status)

        def fill(database):
            for process in database["processes"].values():
                process.get("disk", {})["free_bytes"] = 10**8
                for role in process["roles"]:
                    role["kvstore_free_bytes"] = role["kvstore_available_bytes"] = 10**8

        def join_zones(database):
            for process in database["processes"].values():
                if process["class_type"] in ("storage", "log"):
                    process["locality"]["zoneid"] = "node-1"

        obstacles = {"full disks": fill, "one zone": join_zones, "no distribution": lambda database: database.update(data_distribution_disabled=True),
                     "lost data": lambda database: database["data"]["team_trackers"][0]["state"].update(min_replicas_remaining=0)}
        for name, obstacle in obstacles.items():
            with self.subTest(name):
                self.status = json.loads(healing)
                obstacle(self.status["cluster"])
                self.assertEqual(self.plan(NO_REPLACEMENT, "databaseConfiguration.logs=2")[0], "blocked")
                self.assertNotIn("healing", [step["reason"]["code"] for step in self.document["steps"]])

    def test_wasted_work_and_downtime_are_no_dangers(self):
        verdict, _, statuses = self.plan("processCounts.storage=5", "processCounts.log=6")
        self.assertEqual((verdict, statuses), ("caution", [0, 3]), self.document["assessment"])
        self.run_tool("hfdb", "plan", *self.inputs(), "--set", "databaseConfiguration.redundancy_mode=single", "--write-state", "one")
        single = ["--current", "one/cluster.yaml", "--status", "one/status.json", "--kube", "one/kube.json"]
        verdict, _, statuses = self.judge("hfdb", "plan", *single, "--set", MORE_CPU)
        self.assertEqual((verdict, statuses), ("caution", [0, 3]), self.document["assessment"])

    def test_a_recreated_pod_is_no_cure(self):
        self.fail_storage("storage-5")
        self.assertEqual(self.judge("hfdb", "plan", *self.inputs(), "--nodes", self.nodes(), "--set=version=7.3.70")[1], {("fault-tolerance", "inherited")})

    def test_an_incomplete_status_shows_no_fault_tolerance(self):
        del self.status["cluster"]["data"], self.status["cluster"]["logs"]
        self.status["cluster"]["messages"] = [{"name": "status_incomplete"}]
        self.plan("version=7.3.70")
        results = {(check["result"], check.get("origin")) for check in self.document["checks"] if check["code"] == "fault-tolerance"}
        self.assertEqual(results, {("not_checked", None), ("failed", "inherited")})

    def test_an_upgrade_stays_safe_while_it_runs(self):
        upgrade = ["plan", *self.inputs(), "--set", "version=7.4.1"]
        self.run_tool("hfdb", *upgrade, "--save-plan", "plan.json")
        for step in range(1, len(json.loads((self.directory / "plan.json").read_text())["steps"])):
            self.run_tool("hfdb", *upgrade, "--write-state", "later", "--stop-after", str(step))
            later = ["--current=later/cluster.yaml", "--kube=later/kube.json", "--status=later/status.json"]
            report = json.loads(self.run_tool("hplan", "check", "plan.json", *later, "--json").stdout)
            self.assertNotIn(report["verdict"], ("unsafe", "blocked"), f"after step {step}: {report.get('assessment')}")

    def test_check_finds_a_new_danger(self):
        self.run_tool("hfdb", "plan", *self.inputs(), "--set", "processGroupsToRemove=[storage-4]", "--save-plan", "plan.json")
        self.assertEqual(self.run_tool("hplan", "check", "plan.json", *self.inputs()).returncode, 0)
        self.status["cluster"]["data_distribution_disabled"] = True
        done = self.run_tool("hplan", "check", "plan.json", *self.inputs(), "--json")
        report = json.loads(done.stdout)
        self.assertEqual((done.returncode, report["problems"], report["verdict"]), (3, [], "unsafe"))
        self.assertFalse(report["same_snapshot"])
        self.assertIn({"code": "settings", "from": "safe", "to": "unsafe"}, report["changed_checks"])

    def test_health_report(self):
        self.assert_report(["hfdb", "analyze", *self.inputs(), "--now", NOW], "healthy", [0, 0], is_quiet=True)
        for count in (2, 4):
            self.assert_report(["hfdb", "analyze", *self.inputs()[:count], "--now", NOW], "unchecked", [0, 3], is_quiet=True)
        (self.directory / "failed.json").write_text("ERROR: Could not communicate with a quorum of coordination servers\n")
        done = self.run_tool("hfdb", "analyze", *self.inputs()[:2], "--status", "failed.json", "--metrics", "health.prom")
        self.assertEqual((done.returncode, re.findall(r'verdict="(\w+)"', (self.directory / "health.prom").read_text())), (1, ["error"]))
        self.fail_storage("storage-5")
        self.assert_report(["hfdb", "analyze", *self.inputs(), "--now", NOW], "unhealthy", [3, 3])


class TiDB(Case):
    def setUp(self):
        super().setUp()
        self.run_tool("htidb", "plan", "--current", ROOT / "data/tidb/shop/cluster.yaml", "--set", "tikv.replicas=5", "--now", NOW, "--write-state", "five")
        self.cluster = yaml.safe_load((self.directory / "five/current.yaml").read_text())
        del self.cluster["metadata"]["annotations"]["ballast/state"]  # The written pods stand for observed ones.
        self.kube = json.loads((self.directory / "five/kube.json").read_text())
        members = {f"shop-pd-{i}": {"name": f"shop-pd-{i}", "id": str(i + 1), "health": True} for i in range(3)}
        self.cluster["status"]["pd"] = {"synced": True, "members": members, "leader": members["shop-pd-0"]}
        self.cluster["status"]["tikv"] |= {"synced": True, "stores": {
            str(i + 1): {"id": str(i + 1), "podName": f"shop-tikv-{i}", "state": "Up", "lastTransitionTime": NOW} for i in range(5)}}
        for item in self.kube["items"]:
            if item["kind"] == "Pod":
                item["spec"]["nodeName"] = "node-" + item["metadata"]["name"][-1]

    def inputs(self):
        return ["--current", self.write("cluster.json", self.cluster), "--kube", self.write("kube.json", self.kube), "--now", NOW, "--auto-failover=false"]

    def store_list(self, count=5):
        stores = [{"store": {"id": int(one["id"]), "address": one["podName"] + ":20160", "state_name": one["state"]},
                   "status": {"capacity": "100GiB", "available": "90GiB", "used_size": "10GiB", "last_heartbeat_ts": NOW}}
                  for one in self.cluster["status"]["tikv"]["stores"].values()]
        return self.write("stores.json", {"stores": stores[:count]})

    def fail_store(self, number):
        self.cluster["status"]["tikv"]["stores"][str(number + 1)]["state"] = "Down"

    def plan(self, *edits):
        return self.judge("htidb", "plan", *self.inputs(), *(f"--set={edit}" for edit in edits))

    def save(self, *words):
        self.assertEqual(self.run_tool("htidb", *words, *self.inputs(), "--save-plan", "plan.json", "--fail-on=never").returncode, 0)

    def check(self, *words):
        return self.run_tool("hplan", "check", "plan.json", *self.inputs(), *words)

    def test_a_change_inherits_cures_or_worsens_a_failure(self):
        self.fail_store(4)
        self.assertEqual(self.plan(), ("existing-problem", {("service", "inherited")}, [0, 0]))
        self.assertEqual(self.plan("tidb.service.type=NodePort"), ("existing-problem", {("service", "inherited")}, [0, 0]))
        self.assertEqual(self.plan("tidb.replicas=1"), ("caution", {("service", "inherited"), ("service", "introduced")}, [0, 3]))
        # Without PD's stores and configuration, the removal may never finish.
        self.assertIn(("service", "inherited"), self.plan("tikv.replicas=4")[1])
        config = self.write("config.json", {"replication": {"max-replicas": 3, "enable-placement-rules": "false"}, "schedule": {}})
        pd = ["--pd", self.store_list(), "--pd", config]
        self.assertIn(("service", "cured"), self.judge("htidb", "plan", *self.inputs(), *pd, "--set=tikv.replicas=4")[1])
        self.assertEqual(self.plan("tidb.requests.cpu=2"), ("caution", {("service", "inherited"), ("service", "worsened")}, [0, 3]))
        self.fail_store(0)
        verdict, origins, statuses = self.plan("version=v8.5.2")
        self.assertEqual((verdict, ("replicas", "worsened") in origins, statuses), ("unsafe", True, [3, 3]))

    def test_a_store_list_without_an_up_store_is_a_contradiction(self):
        self.judge("htidb", "drain", *self.inputs(), "--pd", self.store_list(4), "--node", "node-3")
        self.assertIn("W-INPUTS-DISAGREE", [warning["code"] for warning in self.document["warnings"]])

    def test_check_reports_the_verdict_of_resume(self):
        self.save("plan", "--set", "version=v8.5.2")
        self.assertEqual([self.check(*words).returncode for words in ([], ["--fail-on=danger"], ["--fail-on=unchecked"])], [0, 0, 3])
        self.fail_store(0)
        report = json.loads(self.check("--json").stdout)
        resumed = json.loads(self.run_tool("hplan", "resume", "plan.json", *self.inputs(), "--json").stdout)
        self.assertEqual([report[key] for key in ("verdict", "assessment", "checks")], [resumed[key] for key in ("verdict", "assessment", "checks")])
        for name in ("text", "markdown", "html"):
            done = self.check("--format", name)
            text = html.unescape(done.stdout)
            self.assertEqual((done.returncode, 'The verdict is now "not safe"' in text, "RESTART-WITH-DOWN" in done.stdout), (3, True, True), name)

    def test_check_rejects_a_danger_that_the_saved_plan_has_too(self):
        self.fail_store(0)
        self.save("plan", "--set", "version=v8.5.2")
        self.assertEqual([self.check().returncode, self.check("--fail-on=never").returncode], [3, 0])

    def test_steps_behind_a_new_block_are_not_done(self):
        self.save("drain", "--node", "node-0")
        self.fail_store(4)
        done = self.check("--json")
        report = json.loads(done.stdout)
        self.assertEqual((done.returncode, report["verdict"], report["steps_that_hold"], "made" in report), (3, "blocked", 0, False))

    def test_another_cluster_is_rejected(self):
        self.cluster["metadata"]["uid"] = "first"
        self.save("plan", "--set", "version=v8.5.2")
        own = json.dumps([self.cluster, self.kube])
        for old, new in (('"db"', '"staging"'), ("shop", "cart"), ("first", "second")):
            self.cluster, self.kube = json.loads(own.replace(old, new))
            for command in ("check", "resume", "undo"):
                with self.subTest(f"{command} on {new}"):
                    done = self.run_tool("hplan", command, "plan.json", *self.inputs())
                    self.assertEqual((done.returncode, done.stdout), (1, ""))
                    self.assertIn(new.strip('"'), done.stderr)

    def test_health_report(self):
        self.assert_report(["htidb", "show", *self.inputs(), "--pd", self.store_list()], "healthy", [0, 0], is_quiet=True)
        self.assert_report(["htidb", "show", *self.inputs()], "unchecked", [0, 3], is_quiet=True)
        self.assert_report(["htidb", "show", "--current", ROOT / "data/tidb/shop/cluster.yaml"], "unchecked", [0, 3])
        self.fail_store(4)
        self.assert_report(["htidb", "show", *self.inputs()], "unhealthy", [3, 3])


class Ganeti(Case):
    def test_a_repair_is_a_cure(self):
        self.assertEqual(self.judge("hbal", "-t", ROOT / "data/ganeti/office.data"), ("safe", {("n-plus-one", "cured")}, [0, 0]))

    def test_check_has_a_verdict_and_rejects_another_cluster(self):
        tiers = ROOT / "data/ganeti/two-tiers.data"
        self.run_tool("hbal", "-t", tiers, "--ignore-storage", "--save-plan", "plan.json")
        self.assertEqual(self.judge("hplan", "check", "-t", tiers, "plan.json"), ("unchecked", set(), [0, 3]))
        (self.directory / "other.data").write_text(tiers.read_text().replace("rack", "row"))
        done = self.run_tool("hplan", "check", "-t", "other.data", "plan.json")
        self.assertEqual((done.returncode, "another cluster" in done.stderr), (1, True))


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", required=True, type=pathlib.Path)
    arguments, rest = parser.parse_known_args()
    Case.bin = arguments.bin.resolve()
    unittest.main(argv=[sys.argv[0], *rest])
