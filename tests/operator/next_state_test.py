#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""A written state is the input with the steps applied, and a complete input for the next question."""
import json
import pathlib
import random
import shutil
import sys
import tempfile
import unittest

import yaml

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness

DATA = harness.ROOT / "data"
STORED = harness.ROOT / "tests/compat/releases/2026-12-31-a4a716e5/stored"
SEEDS = range(20 if harness.IS_LONG else 3)


def objects_in(*files):
    documents = [yaml.load(file.read_text(), getattr(yaml, "CSafeLoader", yaml.SafeLoader)) for file in files]
    return {(item["kind"], item["metadata"]["name"]): item for document in documents for item in document.get("items", [document])}


def contents(directory):
    return {path.name: path.read_text() for path in directory.iterdir()}


def open_checks(plan):
    return {check["code"] for check in plan["checks"] if check["result"] != "passed"}


class RoundTrip:
    """The tests for both databases."""

    def setUp(self):
        self.scratch = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.live = shutil.copytree(self.sample, self.scratch / "live")

    def plan(self, current, *words):
        return harness.plan(self.tool, "plan", "--current", current, *words)

    def state(self, current, *words):
        directory = pathlib.Path(tempfile.mkdtemp(dir=self.scratch))
        self.plan(current, *words, "--write-state", directory)
        return directory

    def problems(self, current):
        findings = harness.plan(self.tool, "status", "--current", current)["findings"]
        return {finding["code"] for finding in findings if finding["severity"] != "note"} - {"claim-left-over"}

    def edit_object(self, file, kind, change):
        items = list(objects_in(self.live / file).values())
        change(next(item for item in items if item["kind"] == kind))
        (self.live / file).write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": items}))

    def assert_bound(self, objects):
        for (kind, _), pod in objects.items():
            for volume in pod["spec"].get("volumes", []) if kind == "Pod" else []:
                name = volume["persistentVolumeClaim"]["claimName"]
                bound = objects["PersistentVolume", objects["PersistentVolumeClaim", name]["spec"]["volumeName"]]["spec"]
                self.assertEqual(bound["claimRef"]["name"], name)
                rule = bound["nodeAffinity"]["required"]["nodeSelectorTerms"][0]["matchExpressions"][0]
                self.assertIn(objects["Node", pod["spec"]["nodeName"]]["metadata"]["labels"][rule["key"]], rule["values"])

    def test_an_unsafe_edit_leaves_an_open_check(self):
        self.assertEqual(self.plan(self.live, self.unsafe)["verdict"], "unsafe")
        state = self.state(self.state(self.live, self.unsafe))
        self.assertNotEqual(harness.plan(self.tool, "status", "--current", state)["summary"]["verdict"], "healthy")
        for words in (["plan", self.grow], ["roll"]):
            self.assertIn("input", open_checks(harness.plan(self.tool, *words, "--current", state)), words)

    def test_a_stop_after_the_last_unsafe_step_leaves_an_open_check(self):
        steps = len(self.plan(self.live, self.unsafe)["steps"])
        state = self.state(self.live, self.unsafe, f"--stop-after={steps}")
        self.assertIn("input", open_checks(self.plan(state, self.grow)))

    def test_chains_of_edits_settle(self):
        untouched = objects_in(self.live / "nodes.yaml", self.live / "operator.yaml")
        for seed in SEEDS:
            state, time = self.live, self.plan(self.live)["now"]
            for edit in random.Random(seed).sample([self.grow, self.restart, *self.other_edits], 3):
                with self.subTest(seed=seed, edit=edit):
                    state = self.state(state, edit)
                    again = self.plan(state)
                    self.assertEqual((again["verdict"], open_checks(again), self.problems(state)), ("unchanged", set(), set()))
                    self.assertGreaterEqual(again["now"], time)
                    time = again["now"]

                    objects = objects_in(state / "kube.json")
                    self.assertEqual({key: objects.get(key) for key in untouched}, untouched)
                    self.assert_bound(objects)

    def test_no_steps_change_no_object(self):
        given = objects_in(*(path for path in self.live.glob("*.yaml") if path.name != "cluster.yaml"))
        self.assertEqual(objects_in(self.state(self.live) / "kube.json"), given)

    def test_faults_remain(self):
        self.edit_object("nodes.yaml", "Node", lambda node: node["status"]["conditions"].append({"type": "DiskPressure", "status": "True"}))
        self.edit_object("operator.yaml", "Deployment", lambda operator: operator["spec"].update(replicas=0))
        self.assertTrue(self.problems(self.live))
        self.assertLessEqual(self.problems(self.live), self.problems(self.state(self.live, self.grow)))

    def test_missing_inputs_stay_unknown(self):
        for name in ("pods.yaml", "nodes.yaml", "volumes.yaml", self.response):
            with self.subTest(name):
                partial = shutil.copytree(self.live, self.scratch / name, ignore=shutil.ignore_patterns(name))
                state = self.state(self.state(partial, self.grow))
                self.assertEqual(open_checks(self.plan(state, self.restart)), open_checks(self.plan(partial, self.restart)))

    def test_a_capture_keeps_its_time_and_its_failed_queries(self):
        saved = shutil.copytree(STORED / f"saved-{self.tool[1:]}", self.scratch / "saved")
        index = json.loads((saved / "index.json").read_text())
        index["assumptions"].append({"code": "A-QUERY-FAILED", "text": "the failed queries would have shown no problem"})
        (saved / "index.json").write_text(json.dumps(index))

        again = self.plan(self.state(self.state(saved)))
        self.assertIn("A-QUERY-FAILED", [assumption["code"] for assumption in again["assumptions"]])
        self.assertGreaterEqual(again["now"], index["time"])
        harness.run(self.tool, "plan", "--current", self.live, "--write-state", saved, status=1)

    def test_named_files_beside_the_original_nodes_and_volumes(self):
        state = self.state(self.state(self.live, self.grow), self.other_edits[0])
        originals = ["--nodes", self.live / "nodes.yaml", "--pvs", self.live / "volumes.yaml"]
        named = self.plan(*self.named_files(state), "--kube", state / "kube.json", *originals, self.restart)
        self.assertEqual(named["checks"], self.plan(state, self.restart)["checks"])

    def test_the_nodes_and_local_volumes_of_a_goal(self):
        self.edit_object("volumes.yaml", "StorageClass", lambda disks: disks.update(provisioner="kubernetes.io/no-provisioner", allowVolumeExpansion=False))
        pods = objects_in(self.live / "pods.yaml")
        volumes = objects_in(self.live / "volumes.yaml")
        for (kind, name), volume in volumes.items():
            if kind == "PersistentVolume":
                rule = volume["spec"]["nodeAffinity"]["required"]["nodeSelectorTerms"][0]["matchExpressions"][0]
                rule.update(key="kubernetes.io/hostname", values=[pods["Pod", name.removeprefix("pv-")]["spec"]["nodeName"]])
        (self.live / "volumes.yaml").write_text(json.dumps({"kind": "List", "items": list(volumes.values())}))

        state = self.scratch / "state"
        self.assertTrue(self.plan(self.live, self.goal, "--write-state", state)["goal"]["nodes"])
        self.assert_bound(objects_in(state / "kube.json"))
        self.assertEqual(self.plan(state, self.goal)["steps"], [])

    def test_an_older_state_is_replaced(self):
        expected = contents(self.state(self.live))
        older = [shutil.copytree(STORED / name, self.scratch / name) for name in ("fdb-state", "tidb-state")]
        for directory in [*older, self.state(self.live, self.grow)]:
            self.plan(self.live, "--write-state", directory)
            self.assertEqual(contents(directory), expected)

    def test_files_of_the_user_are_kept(self):
        state = self.state(self.live)
        for name in ("kube.json", "notes.md"):
            (state / name).write_text("mine")
        done = harness.run(self.tool, "plan", "--current", self.live, "--write-state", state)
        self.assertIn("kube.json.orig", done.stderr)
        self.assertEqual({name for name, text in contents(state).items() if text == "mine"}, {"kube.json.orig", "notes.md"})

    def test_inputs_are_not_overwritten(self):
        state = self.state(self.live)
        before = contents(state)
        harness.run(self.tool, "plan", "--current", state, self.grow, "--write-state", state, status=1)
        self.assertEqual(contents(state), before)

    def test_inputs_of_other_names_are_superseded(self):
        for path in list(self.live.iterdir()):
            path.rename(path.with_name("my-" + path.name))
        before = contents(self.live)
        self.plan(self.live, self.grow, "--write-state", self.live)
        self.assertLessEqual(before.items(), contents(self.live).items())
        self.assertEqual(self.plan(self.live, self.grow)["verdict"], "unchanged")


class Fdb(RoundTrip, unittest.TestCase):
    tool, sample, response, goal = "hfdb", DATA / "fdb/orders", "status.json", "--goal=data=4"
    grow, restart = "--set=processCounts.storage=6", "--set=version=7.3.70"
    unsafe = "--set=processes.general.customParameters=[memory=1MiB]"
    other_edits = ("--set=storageServersPerPod=2", "--set=processCounts.log=5", "--set=processes.general.podTemplate.metadata.labels.team=blue")

    def named_files(self, state):
        return [state / "cluster.yaml", "--status", state / "status.json"]

    def test_restarted_processes_get_their_localities(self):
        status = json.loads((self.state(self.live, "--set=dataHall=a") / "status.json").read_text())
        self.assertEqual({process["locality"].get("data_hall") for process in status["cluster"]["processes"].values()}, {"a"})

    def test_an_earlier_restart_does_not_delay_the_next_edit(self):
        state = self.state(self.live, "--set=processes.general.customParameters=[knob_max_trace_lines=2000000]")
        before, after = ([step["action"] for step in self.plan(current, "--set=processCounts.storage=4")["steps"]] for current in (self.live, state))
        self.assertEqual(after, before)

    def test_a_drain_doubts_pods_without_a_node(self):
        (self.live / "nodes.yaml").unlink()
        node = next(item for (kind, _), item in objects_in(self.live / "pods.yaml").items() if kind == "Pod")["spec"]["nodeName"]
        for state, is_doubted in ((self.live, False), (self.state(self.live, self.grow), True)):
            for words in (["drain", "--temporary", "--node", node], ["roll"]):
                plan = harness.plan(self.tool, *words, "--current", state)
                self.assertEqual("A-NODE-NOT-LISTED" in {entry["code"] for entry in plan["assumptions"]}, is_doubted, words)
                self.assertFalse(is_doubted and plan["verdict"] == "safe")

    def test_peers_follow_a_change_of_coordinators(self):
        halls = DATA / "fdb/halls"
        state = self.state(halls / "hall-a.yaml", *(f"--peer={halls}/hall-{hall}.yaml" for hall in "bc"), "--status", halls / "status.json",
                           "--set=processGroupsToRemove=[az1-log-1]", "--peer-set=processCounts.storage=5", "--save-plan", self.scratch / "plan.json")
        harness.run("hplan", "check", "--current", state, self.scratch / "plan.json")
        again = self.plan(self.state(state), "--peer-set=processCounts.storage=5")
        self.assertIn("3 FoundationDBClusters", again["headline"])
        self.assertEqual((again["verdict"], again["steps"]), ("unchanged", []))


class Tidb(RoundTrip, unittest.TestCase):
    tool, sample, response, goal = "htidb", DATA / "tidb/billing", "pd.json", "--goal=data=2"
    grow, restart = "--set=tikv.replicas=9", "--set=version=v8.5.6"
    unsafe = "--set=tikv.config.storage.block-cache.capacity=900GB"
    other_edits = ("--set=tikv.requests.storage=600Gi", "--set=pd.replicas=5", "--set=tidb.requests.cpu=2", "--set=+big.tikv.replicas=3")

    def named_files(self, state):
        return [state / "current.yaml", "--desired", state / "desired.yaml", *(f"--pd={path}" for path in state.glob("pd-*.json"))]

    def test_ordinals_are_used_again(self):
        state = self.state(self.state(self.state(self.live, self.grow), "--set=tikv.replicas=6"), self.grow)
        objects = objects_in(state / "kube.json")
        self.assert_bound(objects)
        self.assertEqual(objects["PodDisruptionBudget", "billing-tikv"]["status"]["expectedPods"], 9)
        self.assertEqual((self.plan(state)["verdict"], self.problems(state)), ("unchanged", set()))

    def test_a_suspended_cluster_is_consistent(self):
        again = self.plan(self.state(self.live, "--set=suspendAction.suspendStatefulSet=true"))
        self.assertEqual((again["steps"], again.get("warnings", [])), ([], []))

    def test_tiflash(self):
        tiflash = "{baseImage: pingcap/tiflash, replicas: 2, storageClaims: [{resources: {requests: {storage: 100Gi}}}]}"
        state = self.state(self.state(self.live, f"--set=tiflash={tiflash}"), "--set=tiflash.replicas=3", self.restart)
        self.assert_bound(objects_in(state / "kube.json"))
        self.assertEqual((self.plan(state)["verdict"], self.problems(state)), ("unchanged", set()))

    def test_groups(self):
        groups = self.scratch / "groups"
        shutil.copytree(self.live, groups, ignore=shutil.ignore_patterns("cluster.yaml", "pods.yaml", "pd.json", "operator.yaml", "budgets.yaml"))
        (groups / "desired.yaml").write_text(harness.run("htidb", "convert", "--current", self.live, "--to", "groups").stdout)
        state = self.state(groups)
        for edit in ("replicas=8", "template.spec.resources.cpu=3", "replicas=7"):
            state = self.state(state, f"--set=billing-tikv.{edit}")
            self.assertEqual(self.plan(state)["steps"], [])
        objects = objects_in(state / "kube.json")
        self.assert_bound(objects)
        self.assertEqual(sum(kind == "PersistentVolumeClaim" and "tikv" in name for kind, name in objects), 7)


if __name__ == "__main__":
    harness.main()
