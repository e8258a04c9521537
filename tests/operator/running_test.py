#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""The rules judge what will run: an edit keeps its findings after it was applied, and a pause hides nothing."""
import copy
import json
import pathlib
import sys
import tempfile
import unittest

import yaml

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness

DENSITY = harness.ROOT / "data/fdb/density"
LEDGER = harness.ROOT / "data/tidb/ledger"
POD = "processes.general.podTemplate.spec"
CACHE = "[storage.block-cache]\ncapacity = '{}'\n"


def sets(*assignments):
    return [f"--set={one}" for one in assignments]


def findings(plan, severities=("danger",)):
    return {one["rule"] for one in plan.get("warnings", []) if "rule" in one and one["severity"] in severities}


def container(name, memory):
    return f"[{{name: {name}, resources: {{requests: {{memory: {memory}}}, limits: {{memory: {memory}}}}}}}]"


class Case(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def state(self, tool, current, *words):
        state = pathlib.Path(tempfile.mkdtemp(dir=self.directory))
        harness.run(tool, "plan", "--current", current, *words, "--write-state", state, status=(0, 3))
        return state

    def file(self, document):
        path = pathlib.Path(tempfile.mkdtemp(dir=self.directory), "input.json")
        path.write_text(json.dumps(document))
        return path


class FoundationDb(Case):
    def applied(self, *edit, current=DENSITY):
        return self.state("hfdb", current, *sets(*edit), "--stop-after=1")

    def test_a_danger_stays_after_the_edit_is_applied(self):
        for rule, edit in (
                ("setting-rejected", "processes.general.customParameters=[memory=8]"),
                ("custom-identity", "processes.general.customParameters=[locality_zoneid=a]"),
                ("oversized-caches", "processes.general.customParameters=[cache_memory=9GiB, memory=12GiB]"),
                ("tiny-memory-limit", f"{POD}.containers={container('foundationdb', '16Mi')}"),
                ("root-forbidden", f"{POD}.securityContext.runAsNonRoot=true"),
                ("malformed-image", "mainContainer.imageConfigs=[{baseImage: example.com/Fdb}]"),
                ("invalid-zone-source", "faultDomain.valueFrom=RACK"),
                ("missing-certificate", "mainContainer.enableTls=true")):
            with self.subTest(rule):
                self.assertIn(rule, findings(harness.plan("hfdb", "plan", "--current", DENSITY, *sets(edit))))
                state = self.applied(edit)
                plan = harness.plan("hfdb", "plan", "--current", state)
                self.assertIn(rule, findings(plan))
                self.assertIn(plan["verdict"], ("unsafe", "blocked"))

    def test_the_conditions_are_enough(self):
        state = self.applied("processes.general.customParameters=[memory=8]")
        status = json.loads((state / "status.json").read_text())
        for process in status["cluster"]["processes"].values():
            del process["command_line"]
        self.assertEqual(findings(harness.plan("hfdb", "plan", "--current", state, "--status", self.file(status))), {"setting-rejected", "setting-misread"})

    def test_a_command_line_shows_that_a_warning_is_new(self):
        state = self.applied("processes.general.customParameters=[knob_max_outstandng=128]")
        self.assertEqual(findings(harness.plan("hfdb", "plan", "--current", state), ("warning",)), {"setting-ignored"})

    def test_a_fault_that_runs_is_inherited(self):
        cache = "cache_memory=9GiB, memory=12GiB"
        running = self.state("hfdb", DENSITY, *sets(f"processes.general.customParameters=[{cache}]"))
        state = self.applied(f"processes.general.customParameters=[{cache}, knob_max_outstanding=128]", current=running)
        plan = harness.plan("hfdb", "plan", "--current", state)
        self.assertTrue(plan["steps"])
        self.assertEqual(findings(plan, ("danger", "warning")), set())

    def test_a_whole_pod_shows_what_is_new(self):
        state = self.applied(f"{POD}.terminationGracePeriodSeconds=0")
        for seconds, expected in ((30, {"no-grace-period"}), (0, set())):
            pods = json.loads((state / "kube.json").read_text())
            for pod in (one["spec"] for one in pods["items"] if one["kind"] == "Pod"):
                pod["terminationGracePeriodSeconds"] = seconds
                pod["containers"][0].setdefault("env", []).append({"name": "FDB_PUBLIC_IP", "valueFrom": {"fieldRef": {"fieldPath": "status.podIP"}}})
            plan = harness.plan("hfdb", "plan", "--current", state, "--kube", self.file(pods))
            self.assertEqual(findings(plan, ("danger", "warning")), expected)

    def test_a_harmless_rollout_reports_only_its_terminating_pod(self):
        for edit in ("processes.general.customParameters=[cache_memory=3GiB]", f"{POD}.terminationGracePeriodSeconds=60", "storageServersPerPod=2"):
            for step in harness.plan("hfdb", "plan", "--current", DENSITY, *sets(edit))["steps"]:
                with self.subTest(edit, step=step["n"]):
                    plan = harness.plan("hfdb", "plan", "--current", self.state("hfdb", DENSITY, *sets(edit), f"--stop-after={step['n']}"))
                    found = [(one["severity"], one["text"]) for one in plan["warnings"] if "rule" in one and one["severity"] in ("danger", "warning")]
                    terminating = ("warning", f"pod sample-cluster-{step['subject']['name']} is Terminating")
                    self.assertEqual(found, [terminating] if step["action"] == "delete-pod" else [])

    def test_one_bad_value_replaces_another(self):
        cluster = yaml.safe_load((self.applied(f"{POD}.containers={container('foundationdb', '16Mi')}") / "cluster.yaml").read_text())
        del cluster["status"]
        plan = harness.plan("hfdb", "plan", "--current", self.file(cluster), *sets(f"{POD}.containers={container('foundationdb', '32Mi')}"))
        self.assertIn("tiny-memory-limit", findings(plan))

    def test_a_paused_cluster_is_planned_as_resumed(self):
        edit = "processGroupsToRemoveWithoutExclusion=[storage-1,storage-2]"
        paused = self.state("hfdb", DENSITY, *sets("skip=true"))
        self.assertTrue(yaml.safe_load((paused / "cluster.yaml").read_text())["spec"]["skip"])
        self.assertEqual(harness.plan("hfdb", "plan", "--current", paused)["result"], "skipped")
        for words in (["plan", *sets(edit)], ["drain", "--permanent", "--class=log"]):
            with self.subTest(words[0]):
                plan, resumed = (harness.plan("hfdb", *words, "--current", paused, *sets(f"skip={skip}")) for skip in ("true", "false"))
                self.assertTrue(plan["steps"])
                self.assertEqual(*([(step["action"], step["subject"]) for step in one["steps"]] for one in (plan, resumed)))
                self.assertIn("W-PAUSED", [one["code"] for one in plan["warnings"]])
        harness.run("hfdb", "plan", "--current", paused, *sets(edit), "--fail-on=danger", status=3)


class Tidb(Case):
    def setUp(self):
        super().setUp()
        self.base = self.state("htidb", LEDGER, *sets("configUpdateStrategy=RollingUpdate", "tikv.limits.memory=16Gi"))

    def halfway(self, *edit):
        """The inputs after each step, with the edit in the live object, for as long as TiKV has pods to restart."""
        steps = harness.plan("htidb", "plan", "--current", self.base, *sets(*edit))["steps"]
        last = max(one["n"] for one in steps if one["action"] == "restart-pod" and one["subject"]["group"].startswith("tikv"))
        first = min(one["n"] for one in steps if one["action"] == "update-template")
        for step in (first, last - 1):
            state = self.state("htidb", self.base, *sets(*edit), f"--stop-after={step}")
            cluster = yaml.safe_load((state / "desired.yaml").read_text()) | {"status": yaml.safe_load((state / "current.yaml").read_text())["status"]}
            kube = json.loads((state / "kube.json").read_text())
            for one in (one for one in kube["items"] if one["kind"] == "StatefulSet"):
                is_rolling = one["status"]["currentRevision"] != one["status"]["updateRevision"]
                component = one["metadata"]["name"].removeprefix("ledger-")
                cluster["status"][component] |= {"statefulSet": one["status"], "phase": "Upgrade" if is_rolling else "Normal"}
            yield cluster, kube

    def plan(self, cluster, kube, *edit):
        return harness.plan("htidb", "plan", "--current", self.file(cluster), *(["--kube", self.file(kube)] if kube else []), *sets(*edit))

    def test_a_danger_stays_after_the_edit_is_applied(self):
        for rule, edit in (
                ("setting-rejected", "tikv.config=" + json.dumps("[raftstore]\nstore-pool-size = 'many'")),
                ("oversized-block-cache", "tikv.config=" + json.dumps(CACHE.format("20GB"))),
                ("tiny-memory-limit", "tikv.limits.memory=16Mi"),
                ("debug-mode", "tikv.annotations.runmode=debug"),
                ("root-forbidden", "tikv.podSecurityContext.runAsNonRoot=true"),
                ("malformed-image", "tikv.baseImage=example.com/Tikv"),
                ("version-prefix", "version=8.5.6")):
            for cluster, kube in self.halfway(edit):
                for objects in (kube, None):
                    with self.subTest(rule, has_pods=bool(objects)):
                        plan = self.plan(cluster, objects)
                        self.assertIn(rule, findings(plan))
                        self.assertIn(plan["verdict"], ("unsafe", "blocked"))

    def test_the_images_of_the_pods_show_a_downgrade(self):
        cluster, kube = list(self.halfway("version=v8.1.0"))[-1]
        self.assertIn("W-DOWNGRADE", [one["code"] for one in self.plan(cluster, kube)["warnings"]])

    def test_the_old_config_map_shows_what_is_new(self):
        config = CACHE.format("20GB") + "[raftstore]\nstore-pool-sizes = 4\n"
        cluster, kube = next(self.halfway("tikv.config=" + json.dumps(config)))
        for old, expected in ((config, set()), (CACHE.format("20GB"), {"setting-ignored"}), ("", {"setting-ignored", "oversized-block-cache"})):
            objects = copy.deepcopy(kube)
            for pod in (one for one in objects["items"] if one["kind"] == "Pod" and "tikv" in one["metadata"]["name"]):
                pod["spec"]["volumes"] = [{"name": "config", "configMap": {"name": "ledger-tikv-1234567"}}]
                pod["spec"]["containers"][0]["resources"] = {"limits": {"memory": "16Gi"}}
            objects["items"].append({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "ledger-tikv-1234567", "namespace": "db"},
                                     "data": {"config-file": old}})
            self.assertEqual(findings(self.plan(cluster, objects), ("danger", "warning")), expected)

    def test_a_restart_reads_a_config_map_that_was_updated_in_place(self):
        state = self.state("htidb", LEDGER, *sets("tikv.config=" + json.dumps("[raftstore]\nstore-pool-size = 'many'")))
        self.assertEqual(findings(harness.plan("htidb", "plan", "--current", state, *sets("tikv.annotations.a=b"))), {"setting-rejected"})
        self.assertEqual(findings(harness.plan("htidb", "plan", "--current", state, *sets("tidb.annotations.a=b"))), set())

    def test_a_harmless_rollout_has_no_findings(self):
        for edit in ("tikv.config=" + json.dumps(CACHE.format("8GB")), "tikv.limits.memory=24Gi", "tikv.annotations.a=b"):
            for cluster, kube in self.halfway(edit):
                with self.subTest(edit):
                    self.assertEqual(findings(self.plan(cluster, kube), ("danger", "warning")), set())

    def test_one_bad_value_replaces_another(self):
        for rule, field, old, new in (("version-prefix", "version", "8.5.1", "8.5.2"), ("tiny-memory-limit", "tikv.limits.memory", "16Mi", "32Mi"),
                                      ("invalid-service-type", "tidb.service.type", "Loadbalancer", "Nodeport")):
            with self.subTest(rule):
                cluster = yaml.safe_load((self.state("htidb", self.base, *sets(f"{field}={old}")) / "desired.yaml").read_text())
                self.assertIn(rule, findings(self.plan(cluster, None, f"{field}={new}")))
                self.assertEqual(findings(self.plan(cluster, None, "annotations.a=b")), set())

    def test_the_end_of_the_sql_service_is_a_danger(self):
        harness.run("htidb", "plan", "--current", LEDGER, *sets("tidb.replicas=0"), "--fail-on=danger", status=3)

    def test_undo_names_what_it_does_not_restore(self):
        flash = self.state("htidb", LEDGER, *sets("tiflash={replicas: 3, storageClaims: [{resources: {requests: {storage: 9Gi}}}]}"))
        for edit, code in (("tiflash.replicas=2", "TOMBSTONES"), ("tikv.requests.storage=600Gi", "VOLUMES_GROWN")):
            saved = self.file(harness.plan("htidb", "plan", "--current", flash, *sets(edit)))
            self.assertIn(code, [one["code"] for one in harness.plan("hplan", "undo", saved, "--current", flash)["notes"]])


if __name__ == "__main__":
    harness.main()
