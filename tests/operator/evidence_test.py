#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""hfdb and htidb pass a check only on inputs that are current, about this cluster, and sufficient."""
import argparse
import copy
import dataclasses
import json
import os
import pathlib
import random
import subprocess
import sys
import tempfile
import unittest

from evidence_inputs import (
    DAY,
    NOW,
    State,
    components_of,
    files_of,
    listed,
    random_state,
    stamp,
)

SYSTEMS = ("fdb", "v1", "v2")
DOUBTS = {"status-disagrees", "W-INPUTS-DISAGREE", "W-INPUT-OUTDATED"}
OPTIONS = argparse.Namespace()


def commands_of(state):
    """Each is the words of one plan."""
    drain = ["drain", "--node", state.node(2), *["--permanent"] * (state.system == "fdb")]
    fewer, more = state.stores - 1, state.stores + 1
    edits = {
        "fdb": [f"processCounts.storage={fewer}", f"processCounts.storage={more}", "processCounts.log=5", "version=7.1.61", "version=7.3.63",
                "processGroupsToRemove=[storage-1]", "processGroupsToRemove=[storage-3]", "databaseConfiguration.redundancy_mode=triple",
                "storageServersPerPod=2", "processes.general.customParameters=[knob_x=1]"],
        "v1": [f"tikv.replicas={fewer}", f"tikv.replicas={more}", "pd.replicas=5", "pd.replicas=2", "tidb.replicas=1", "tidb.replicas=3",
               "version=v8.5.4", "tikv.requests.cpu=2", "pd.requests.cpu=2"],
        "v2": [f"kv.replicas={fewer}", f"kv.replicas={more}", "meta.replicas=5", "sql.replicas=1", "sql.replicas=3",
               *(f"{group}.template.spec.resources.cpu=2" for group in ("kv", "meta", "sql"))]}
    return [["plan"], drain, *(["plan", "--set", edit] for edit in edits[state.system])]


def run(system, words, files):
    """A document that is a string is written as it is."""
    with tempfile.TemporaryDirectory() as directory:
        arguments = []
        for name, document in files.items():
            pathlib.Path(directory, name).write_text(document if isinstance(document, str) else json.dumps(document, indent=1))
            arguments += ["--" + name.split("-")[0], name]
        return subprocess.run([OPTIONS.bin / ("hfdb" if system == "fdb" else "htidb"), *words, *arguments], cwd=directory, capture_output=True,
                              text=True, env=os.environ | {"BALLAST_CONFIG": ""}, check=False)


def inputs(state):
    return files_of(state, OPTIONS.bin)


def codes(plan):
    return {one["code"] for key in ("warnings", "blocked", "assumptions") for one in plan.get(key, [])}


def checks_with(plan, *results):
    return {check["code"] for check in plan["checks"] if check["result"] in results}


class Case(unittest.TestCase):
    def plan(self, system, files, *words):
        done = run(system, [*(words or ["plan"]), "--json"], files)
        self.assertIn(done.returncode, (0, 3), done.stdout + done.stderr)
        return json.loads(done.stdout)

    def error(self, system, files):
        done = run(system, ["plan"], files)
        self.assertEqual(done.returncode, 1, done.stdout)
        return done.stderr


class Properties(Case):
    def assert_no_better(self, complete, other):
        doubted = checks_with(complete, "failed", "not_checked")
        self.assertEqual(doubted & checks_with(other, "passed"), set())
        if doubted:
            self.assertTrue(checks_with(other, "failed", "not_checked"), f"nothing is left of {doubted}")

    def test_worse_input_never_passes_a_check(self):
        for seed in range(OPTIONS.seed, OPTIONS.seed + OPTIONS.seeds):
            for system in SYSTEMS:
                rng = random.Random(f"{system} {seed}")
                state = random_state(system, rng)
                files, older = inputs(state), inputs(state.earlier())
                words = [*rng.choice(commands_of(state))]
                complete = self.plan(system, files, *words)
                self.assertFalse(codes(complete) & DOUBTS, (seed, state, complete["warnings"]))
                self.assertEqual([check for check in complete["checks"] if check.get("needs")], [], (seed, state, words))
                for name in files:
                    with self.subTest(seed=seed, state=state, words=words, input=name):
                        self.try_removed(system, words, files, name, complete)
                        # PD's settings have neither a time nor an identity, and volumes have no time.
                        if name not in ("pd-config", "pd-rules", "pvs") and files[name] != older[name]:
                            self.assert_no_better(complete, self.plan(system, files | {name: older[name]}, *words))

    def try_removed(self, system, words, files, name, complete):
        if name == "current" or (name == "kube" and words[0] == "drain"):
            return
        given = {key: value for key, value in files.items() if key != name}
        plan = self.plan(system, given, *words, "--now", complete["now"])
        self.assert_no_better(complete, plan)
        for key in given:
            option = "--" + key.split("-")[0] + "".join(f" {part.upper()}" for part in key.split("-")[1:])
            for check in plan["checks"]:
                self.assertNotIn(option, (check.get("needs") or "").split(" and "), check)

    def test_foreign_input_is_an_error(self):
        for seed in range(OPTIONS.seed, OPTIONS.seed + max(1, OPTIONS.seeds // 10)):
            for system in SYSTEMS:
                state = random_state(system, random.Random(f"{system} {seed}"))
                files = inputs(state)
                # Without a status that lists them, nothing tells the stores of a namesake from ours.
                unmarked = {"pd-config", "pd-rules"}
                for change, same in (({"namespace": "staging"}, {"nodes"}), ({"site": 2}, {"pd-stores"} if system == "v2" else set())):
                    foreign = inputs(dataclasses.replace(state, down=(), **change))
                    for name in files.keys() - unmarked - same:
                        with self.subTest(seed=seed, state=state, change=change, input=name):
                            self.assertRegex(self.error(system, files | {name: foreign[name]}), r":\d+:\d+: (E014|F016)")

    def test_one_pod_down_is_no_contradiction(self):
        for system in SYSTEMS:
            for component in components_of(system):
                for pods_exist in (True, False):
                    state = State(system, down=((component, 0),), pods_exist=pods_exist)
                    files = inputs(state)
                    for words in commands_of(state):
                        with self.subTest(state=state, words=words):
                            plan = self.plan(system, files, *words)
                            self.assertFalse(codes(plan) & (DOUBTS | {"A-STATUS-BEHIND"}), plan["warnings"])
                            self.assertEqual([check for check in plan["checks"] if check.get("needs")], [])

    def test_complete_inputs_of_a_healthy_cluster_pass(self):
        for system, edit in (("fdb", "processGroupsToRemove=[storage-3]"), ("v1", "tikv.replicas=3"), ("v2", "kv.replicas=3")):
            plan = self.plan(system, inputs(State(system)), "plan", "--set", edit)
            self.assertEqual(checks_with(plan, "failed", "not_checked"), set(), plan["checks"])
            self.assertIn("free-space", checks_with(plan, "passed"))


class Disagreements(Case):
    def texts(self, plan, code):
        return " ".join(one["text"] for key in ("warnings", "assumptions") for one in plan[key] if one["code"] == code)

    def test_an_old_store_list_does_not_hide_a_failure(self):
        state = State("v1", down=(("tikv", 0),))
        files = inputs(state) | {"pd-stores": inputs(State("v1", time=NOW - 300))["pd-stores"]}
        plan = self.plan("v1", files, "drain", "--node", state.node(3))
        self.assertIn("U-REGION-MAJORITY", codes(plan))
        self.assertRegex(self.texts(plan, "W-INPUTS-DISAGREE"), r"Disconnected \(current:\d+, which is newer\), not Up \(pd-stores:\d+\)")
        self.assertIn("inputs disagree", run("v1", ["show"], files).stdout)

    def test_a_status_that_lags_is_no_doubt(self):
        files = inputs(State("v1"))
        files["current"]["status"]["tikv"]["stores"]["100"] |= {"state": "Down", "lastTransitionTime": stamp(NOW - 3600)}
        plan = self.plan("v1", files, "plan", "--set=tikv.replicas=3")
        self.assertEqual(checks_with(plan, "failed", "not_checked"), set())
        self.assertIn("not Down", self.texts(plan, "A-STATUS-BEHIND"))

    def test_the_worse_source_counts_without_times(self):
        files = inputs(State("v1"))
        files["current"]["status"]["pd"]["members"]["shop-pd-0"]["health"] = False
        self.assertIn("U-PD-QUORUM", codes(self.plan("v1", files, "drain", "--node", "w1-1")))

    def test_an_old_pod_list_does_not_hide_an_edit(self):
        state = State("v1")
        plan = self.plan("v1", inputs(state) | {"kube": inputs(state.earlier())["kube"]}, "plan", "--set=tikv.replicas=3")
        self.assertIn("scale-in", [step["action"] for step in plan["steps"]])

    def test_the_order_of_two_store_lists_does_not_matter(self):
        files = inputs(State("v1", used_gib=74))
        lists = [json.dumps(files["pd-stores"]), json.dumps(inputs(State("v1", time=NOW - 60))["pd-stores"])]
        for both in (lists, lists[::-1], [text.replace("last_heartbeat_ts", "other") for text in lists[::-1]]):
            self.assertIn("W-DRAIN-NO-ROOM", codes(self.plan("v1", files | {"pd-stores": "\n".join(both)}, "plan", "--set=tikv.replicas=3")))

    def test_the_order_of_two_pod_lists_does_not_matter(self):
        for system, component in (("v1", "tidb"), ("fdb", "stateless")):
            files = inputs(State(system, down=((component, 0),)))
            lists = [files.pop("kube"), inputs(State(system))["kube"]]
            for first, second in (lists, lists[::-1]):
                plan = self.plan(system, files | {"kube-a": first, "kube-b": second})
                self.assertRegex(" ".join(self.texts(plan, code) for code in DOUBTS), r"with Ready False \([^)]*\), not")

    def test_the_status_supplies_tombstones(self):
        files = inputs(State("v1"))
        tikv = files["current"]["status"]["tikv"]
        tikv["tombstoneStores"] = {"103": tikv["stores"].pop("103") | {"state": "Tombstone"}}
        files["pd-stores"]["stores"].pop()
        plan = self.plan("v1", files, "plan", "--set=tikv.replicas=3")
        self.assertFalse(codes(plan) & (DOUBTS | {"B-STORE-UNKNOWN"}))
        self.assertIn("scale-in", [step["action"] for step in plan["steps"]])

    def test_an_old_database_status_gives_neither_health_nor_time(self):
        files = inputs(State("fdb", down=(("storage", 0), ("storage", 1)))) | {"status": inputs(State("fdb", time=NOW - 20 * DAY))["status"]}
        plan = self.plan("fdb", files, "plan", "--set=processGroupsToRemove=[storage-3]")
        self.assertEqual(plan["result"], "blocked")
        self.assertEqual(plan["now"], stamp(NOW - 60))
        self.assertLessEqual({"W-INPUT-OUTDATED", "reported-unhealthy"}, codes(plan))
        self.assertIn("already has the time", run("fdb", ["analyze"], inputs(State("fdb")) | {"status": files["status"]}).stdout)

    def test_a_plan_from_the_worse_inputs_can_be_replayed(self):
        for state, name, edit in ((State("fdb", stores=5, down=(("log", 0), ("log", 1)), pods_exist=False), "status", "processGroupsToRemove=[storage-1]"),
                                  (State("fdb", down=(("log", 0),), pods_exist=False, free_volumes=0), "kube", "version=7.3.63")):
            self.assertTrue(codes(self.plan("fdb", inputs(state) | {name: inputs(state.earlier())[name]}, "plan", "--set", edit)) & DOUBTS)

    def test_an_input_that_was_given_is_not_asked_for(self):
        for system, edit in (("fdb", "processCounts.storage=3"), ("v1", "tikv.replicas=3")):
            files = inputs(State(system))
            files["kube"]["items"] = [item for item in files["kube"]["items"] if item["kind"] != "Pod"]
            needs = {check.get("needs") for check in self.plan(system, files, "plan", "--set", edit)["checks"]}
            self.assertEqual(needs - {None}, {"all pods in --kube"})

    def test_the_only_pod_of_a_component_may_be_gone(self):
        files = inputs(State("v1", down=(("tidb", 0), ("tidb", 1)), pods_exist=False))
        self.assertFalse(codes(self.plan("v1", files, "plan", "--set=tikv.replicas=3")) & (DOUBTS | {"A-PODS-NOT-LISTED"}))


class Identities(Case):
    def test_the_error_names_both_clusters(self):
        files = inputs(State("v1")) | {"pd-stores": inputs(State("v1", namespace="staging"))["pd-stores"]}
        self.assertRegex(self.error("v1", files), r"pd-stores:1:1: .*db/shop.*staging/shop")

    def test_lists_may_contain_other_clusters(self):
        for system in SYSTEMS:
            files, other = inputs(State(system)), inputs(State(system, namespace="staging"))
            for name in ("kube", "pvs"):
                files[name] = listed(other[name]["items"] + files[name]["items"])
            self.assertFalse(codes(self.plan(system, files)) & DOUBTS)

    def test_a_joined_cluster_may_have_no_store_of_its_own(self):
        files = inputs(State("v1"))
        joined = copy.deepcopy(files["current"]) | {"metadata": {"name": "reports", "namespace": "bi"}, "status": {}}
        joined["spec"] = {"version": "v8.5.1", "cluster": {"name": "shop", "namespace": "db"}, "tidb": {"replicas": 1}}
        self.plan("v1", {"current": joined} | {name: files[name] for name in ("pd-stores", "pd-members", "pd-health")},
                  "plan", "--set", "tidb.replicas=2")

    def test_jq_may_round_the_ids(self):
        files = inputs(State("v1"))
        for name in ("pd-members", "pd-health"):
            files[name] = json.loads(json.dumps(files[name]), parse_int=lambda text: int(float(text)))
        self.assertFalse(codes(self.plan("v1", files)) & DOUBTS)

    def test_the_plan_records_the_identity(self):
        files = inputs(State("v1"))
        cluster = self.plan("v1", files)["cluster"]
        self.assertEqual((cluster["uid"], cluster["cluster_id"]), (files["current"]["metadata"]["uid"], files["current"]["status"]["clusterID"]))
        self.assertEqual(self.plan("fdb", inputs(State("fdb")))["cluster"]["uid"], State("fdb").uid("bank"))


class SavedResponses(Case):
    def test_a_notice_is_skipped(self):
        for system in ("fdb", "v1"):
            files = inputs(State(system))
            notices = 'Defaulted container "pd" out of: pd, init (init)\r\nWarning: v1 is deprecated: use v2\n'
            self.assertEqual(self.plan(system, {name: notices + json.dumps(one) for name, one in files.items()}), self.plan(system, files))

    def test_an_error_is_a_failed_query(self):
        forbidden = 'Error from server (Forbidden): pods is forbidden: User "a" cannot list resource "pods"'
        for system in ("fdb", "v1"):
            files = inputs(State(system))
            texts = [forbidden, "Warning: x\nerror: unable to upgrade connection", 'Failed to get store: [500] "leader is nil"', "[503] no leader",
                     "Usage:\n  pd-ctl health [flags]\n\n[503] no leader", "ERROR: Unable to open a database", json.dumps(listed([])) + "\n" + forbidden]
            for name in files:
                for text in texts:
                    with self.subTest(system=system, input=name, text=text):
                        error = self.error(system, files | {name: text})
                        self.assertIn("the query that wrote this file failed", error)
                        self.assertIn(text.splitlines()[-1], error)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", required=True, type=lambda path: pathlib.Path(path).resolve())
    parser.add_argument("--seed", type=int, default=1, help="the first seed")
    parser.add_argument("--seeds", type=int, default=300 if os.environ.get("BALLAST_LONG") else 2)
    _, rest = parser.parse_known_args(namespace=OPTIONS)
    unittest.main(argv=[sys.argv[0], *rest])


if __name__ == "__main__":
    main()
