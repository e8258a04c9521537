#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""TiFlash, TiCDC, TiProxy, Pump and the PD microservices.

The expectations come from reading the source of TiDB Operator v1.6.6 and v2.0.0. No recording of the operator covers these components."""
import argparse
import itertools
import json
import os
import random
import sys
import unittest

from manifests import Htidb, codes, edited, group, groups, subjects, tidb_cluster

OPTIONS = argparse.Namespace()
TIFLASH = {"replicas": 2, "storageClaims": [{"resources": {"requests": {"storage": "10Gi"}}}]}
NAMES = {"tso": "pdms[name=tso]", "scheduling": "pdms[name=scheduling]"}
V1_ORDER = ["tso", "scheduling", "pd", "tiproxy", "tiflash", "tikv", "pump", "tidb", "ticdc"]
POD_ACTIONS = ("restart-pod", "scale-in", "scale-out")


def whole_cluster():
    return edited(tidb_cluster(tiflash=TIFLASH, ticdc={"replicas": 2}, tiproxy={"replicas": 2},
                               pump={"replicas": 2, "requests": {"storage": "1Gi"}},
                               pdms=[{"name": "tso", "replicas": 2}, {"name": "scheduling", "replicas": 1}]), "spec.pd.mode", "ms")


def all_groups():
    return groups() + [group("TiFlashGroup", "flash", 2), group("TiCDCGroup", "cdc", 2), group("TiProxyGroup", "proxy", 2),
                       group("TSOGroup", "clock", 2), group("SchedulingGroup", "sched", 1)]


def with_tiflash_stores(*states, **status):
    stores = {str(90 + n): {"id": str(90 + n), "podName": f"shop-tiflash-{n}", "state": state, "lastTransitionTime": "2025-03-01T10:00:00Z"}
              for n, state in enumerate(states)}
    return edited(whole_cluster(), "status.tiflash", {"stores": stores, **status})


def steps_of(plan, component, *actions):
    return [step for step in plan["steps"] if step["tidb"]["component"] == component and (not actions or step["action"] in actions)]


def pod_steps(plan):
    return [(step["action"], step["subject"]["name"]) for step in plan["steps"] if step["action"] in POD_ACTIONS]


def order_of(plan, action):
    return [name for name, _ in itertools.groupby(step["tidb"]["component"] for step in plan["steps"] if step["action"] == action)]


def text_of(step):
    return json.dumps([step.get("substeps"), step.get("waits_for")])


class Case(unittest.TestCase):
    def setUp(self):
        self.htidb = Htidb(OPTIONS.bin)

    def plan(self, *assignments, words=(), **files):
        files.setdefault("current", whole_cluster())
        return self.htidb.plan(*(f"--set={one}" for one in assignments), *words, **files)


class OperatorV1(Case):
    def test_an_unchanged_cluster_has_no_steps(self):
        self.assertEqual(self.plan(desired=whole_cluster())["result"], "no_change")

    def test_an_upgrade_restarts_every_pod_in_the_operators_order(self):
        plan = self.plan("version=v8.5.2")
        self.assertEqual(order_of(plan, "restart-pod"), V1_ORDER)
        self.assertEqual(len(subjects(plan, "restart-pod")), 20)
        self.assertNotIn("W-NOT-PLANNED", codes(plan))

    def test_a_new_cluster_creates_every_component(self):
        plan = self.htidb.plan(desired=whole_cluster())
        self.assertEqual(order_of(plan, "create-statefulset"), V1_ORDER)
        self.assertNotIn("W-NOT-PLANNED", codes(plan))

    def test_suspension_has_its_own_order(self):
        self.assertEqual(order_of(self.plan("suspendAction.suspendStatefulSet=true"), "delete-statefulset"),
                         ["tidb", "tiflash", "ticdc", "tikv", "pump", "pd", "tso", "scheduling", "tiproxy"])

    def test_a_tiflash_store_is_drained_without_leader_eviction(self):
        plan = self.plan("tiflash.replicas=1", current=with_tiflash_stores("Up", "Up"))
        (step,) = plan["steps"]
        self.assertIn("delete store 91 in PD", text_of(step))
        self.assertIn("data0-shop-tiflash-1", text_of(step))
        self.assertNotIn("evict", text_of(step))
        self.assertIn("W-TIFLASH-REPLICAS-NOT-CHECKED", codes(plan))

    def test_a_down_tiflash_store_gets_a_failover_pod(self):
        plan = self.plan(current=with_tiflash_stores("Down", "Up"))
        self.assertEqual([(step["action"], step["subject"]["name"]) for step in plan["steps"]],
                         [("failover-mark", "shop-tiflash-0"), ("scale-out", "shop-tiflash-2")])

    def test_an_empty_tiflash_statefulset_is_recreated(self):
        plan = self.plan("tiflash.replicas=2", current=edited(whole_cluster(), "spec.tiflash.replicas", 0))
        self.assertEqual([step["action"] for step in plan["steps"]], ["delete-statefulset", "create-statefulset"])

    def test_the_first_tiflash_volume_expands(self):
        plan = self.plan("tiflash.storageClaims[0].resources.requests.storage=20Gi")
        self.assertEqual(subjects(plan, "expand-volume"), ["data0-shop-tiflash-0", "data0-shop-tiflash-1"])
        self.assertNotIn("W-NOT-PLANNED", codes(plan))

    def test_a_busy_tiflash_holds_back_later_upgrades(self):
        current = with_tiflash_stores("Up", "Up", phase="Upgrade")
        self.assertIn("B-GATE", codes(self.plan("tikv.version=v8.5.2", current=current)))
        self.assertNotIn("B-GATE", codes(self.plan("tiproxy.version=v8.5.2", current=current)))

    def test_ticdc_drains_unless_the_versions_are_too_far_apart(self):
        self.assertIn("drain the capture", text_of(self.plan("ticdc.replicas=1")["steps"][0]))
        self.assertNotIn("W-TICDC-NO-DRAIN", codes(self.plan("ticdc.version=v9.0.0")))
        self.assertIn("W-TICDC-NO-DRAIN", codes(self.plan("ticdc.version=v10.0.0")))

    def test_tiproxy_reloads_its_configuration(self):
        plan = self.plan("tiproxy.config={log: {level: warn}}")
        self.assertEqual([step["action"] for step in plan["steps"]], ["update-configmap"])

    def test_adding_pump_restarts_tidb_afterwards(self):
        plan = self.plan("pump={replicas: 1, requests: {storage: 1Gi}}", current=tidb_cluster())
        self.assertEqual([name for name, _ in itertools.groupby(step["tidb"]["component"] for step in plan["steps"])], ["pump", "tidb"])
        self.assertEqual(subjects(plan, "restart-pod"), ["shop-tidb-1", "shop-tidb-0"])

    def test_tidb_waits_for_an_available_pump(self):
        self.assertIn("B-COMPONENT-DOWN", codes(self.plan("tidb.replicas=3", current=edited(whole_cluster(), "spec.pump.replicas", 0))))

    def test_pump_goes_offline_before_its_pod_is_removed(self):
        self.assertIn("offline", text_of(self.plan("pump.replicas=1")["steps"][0]))

    def test_microservices_are_scaled_to_zero_when_pd_leaves_their_mode(self):
        plan = self.plan("pd.mode=null")
        self.assertEqual(subjects(plan, "scale-in"), ["shop-tso-1", "shop-tso-0", "shop-scheduling-0"])

    def test_a_dropped_component_keeps_running(self):
        plan = self.plan("ticdc=null")
        self.assertEqual(plan["steps"], [])
        self.assertIn("W-COMPONENT-DROPPED", codes(plan))

    def test_a_heterogeneous_part_can_hold_tiflash(self):
        objects = [tidb_cluster(), tidb_cluster("olap", cluster={"name": "shop"}, tiflash=TIFLASH)]
        self.assertEqual(pod_steps(self.plan("olap.tiflash.replicas=1", current=objects)), [("scale-in", "olap-tiflash-1")])

    def test_each_stage_upgrades_one_component(self):
        # Pump and TiProxy need versions that exist, because no stage of a rejected edit is written.
        current = edited(edited(whole_cluster(), "spec.version", "v8.1.1"), "spec.tiproxy.version", "v1.3.0")
        self.plan("version=v8.1.2", "tiproxy.version=v1.3.1", words=["--stages", "stages"], current=current)
        stages = sorted((self.htidb.directory / "stages").glob("*.yaml"))
        self.assertEqual(len(stages), len(V1_ORDER))
        for before, after, component in zip(["current", *stages], stages, V1_ORDER, strict=False):
            plan = self.htidb.plan("--current", str(before), "--desired", str(after))
            self.assertEqual(order_of(plan, "restart-pod"), [component])


class OperatorV2(Case):
    def upgrade(self, *left_out):
        names = [one["metadata"]["name"] for one in all_groups()[1:]]
        return self.plan(*(f"{name}.template.spec.version=v8.5.2" for name in names if name not in left_out), current=all_groups())

    def test_versions_change_in_the_order_of_the_upgrade_policy(self):
        plan = self.upgrade()
        phases = {c: [step["phase"] for step in steps_of(plan, c)] for c in V1_ORDER if c != "pump"}
        for before, after in [("pd", "tso"), ("pd", "scheduling"), ("tso", "tiflash"), ("tiflash", "tikv"), ("tikv", "tidb")]:
            self.assertLess(max(phases[before]), min(phases[after]))
        self.assertEqual([min(phases[c]) for c in ("pd", "ticdc", "tiproxy")], [1, 1, 1])

    def test_a_forgotten_group_blocks_those_after_it(self):
        for name in ("flash", "clock"):
            plan = self.upgrade(name)
            self.assertIn("B-GATE", codes(plan))
            self.assertEqual(steps_of(plan, "tikv") + steps_of(plan, "tidb"), [])
        self.assertNotIn("B-GATE", codes(self.upgrade("cdc", "proxy")))

    def test_ticdc_and_tiproxy_add_an_instance_first(self):
        for component in ("ticdc", "tiproxy"):
            self.assertEqual(steps_of(self.upgrade(), component, *POD_ACTIONS)[0]["action"], "scale-out")

    def test_a_tiflash_instance_goes_offline(self):
        (step,) = self.plan("flash.replicas=1", current=all_groups())["steps"]
        self.assertIn("spec.offline: true", text_of(step))


class RandomEdits(Case):
    def resume(self, stop, assignments, current):
        """Plans again from the state after `stop` steps."""
        state = f"state-{len(list(self.htidb.directory.iterdir()))}"
        self.plan(*assignments, words=["--write-state", state, "--stop-after", str(stop)], current=current)
        return self.htidb.plan(*(f"--{name}={state}/{name}.{ending}" for name, ending in
                                 [("current", "yaml"), ("desired", "yaml"), ("kube", "json")]))

    def test_a_written_state_resumes_with_the_remaining_steps(self):
        for seed in range(OPTIONS.first_seed, OPTIONS.first_seed + OPTIONS.seeds):
            draw = random.Random(seed)
            assignments = ["version=v8.5.2"] * draw.randrange(2)
            for name in draw.sample(["tso", "scheduling", "tiproxy", "tiflash", "pump", "ticdc"], 3):
                edit = draw.choice([f"replicas={draw.randint(1, 4)}", "requests.cpu=2", "version=v8.5.3"])
                assignments.append(f"{NAMES.get(name, name)}.{edit}")
            with self.subTest(seed=seed, assignments=assignments):
                plan = self.plan(*assignments)
                stop = draw.randint(0, len(plan["steps"]))
                self.assertEqual(pod_steps(self.resume(stop, assignments, whole_cluster())), pod_steps({"steps": plan["steps"][stop:]}))

    def test_groups_reach_their_desired_state(self):
        for seed in range(OPTIONS.first_seed, OPTIONS.first_seed + OPTIONS.seeds):
            draw = random.Random(seed)
            assignments = [f"{name}.{edit}" for name in ("flash", "cdc", "proxy", "clock", "sched")
                           for edit in (f"replicas={draw.randint(0, 4)}", "template.spec.resources.cpu=2") if draw.randrange(2)]
            with self.subTest(seed=seed, assignments=assignments):
                self.assertEqual(self.resume(1000, assignments, all_groups())["steps"], [])


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", required=True)
    parser.add_argument("--seeds", type=int, default=25 if os.environ.get("BALLAST_LONG") else 8)
    parser.add_argument("--first-seed", type=int, default=0)
    _, rest = parser.parse_known_args(namespace=OPTIONS)
    unittest.main(argv=[sys.argv[0], *rest])
