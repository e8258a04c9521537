#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""htidb drain: quorum, replicas, local volumes and the order of the preparations."""
import copy
import json

from databases import PD_RESPONSES
from recorded import PluginTest, example, main, pod, tidb_labels
from server import actions, as_list, assumptions, resource


class Drain(PluginTest):
    """Pod i of every component starts on node ni, and shop-pd-1 is the PD leader."""

    def setUp(self):
        super().setUp()
        self.pd = copy.deepcopy(PD_RESPONSES)
        self.volumes, self.claims, self.zone_labels = [], [], {}
        for one in self.pods:
            name = one["metadata"]["name"]
            one["spec"]["nodeName"] = f"n{name[-1]}"
            self.add_volume(name)
        (self.cluster,) = example("tidb.yaml")

    def add_volume(self, name):
        claim = f"{name.split('-')[1]}-{name}"
        self.claims.append(resource("PersistentVolumeClaim", claim, "db", spec={"volumeName": name}))
        self.volumes.append(resource("PersistentVolume", name, status={"phase": "Bound"},
                                     spec={"capacity": {"storage": "100Gi"}, "claimRef": {"namespace": "db", "name": claim}}))

    def place(self, name, node):
        next(one for one in self.pods if one["metadata"]["name"] == name)["spec"]["nodeName"] = node

    def drain(self, *words, without=(), cpu="64"):
        nodes = [resource("Node", f"n{i}", labels={"kubernetes.io/hostname": f"n{i}"} | self.zone_labels.get(i, {}),
                          status={"allocatable": {"cpu": cpu, "memory": "256Gi", "pods": "110"}}) for i in range(4)]
        files = [("current", as_list([self.cluster])), ("kube", as_list(self.pods + self.claims)), ("nodes", as_list(nodes)),
                 ("pvs", as_list(self.volumes)), *(("pd", json.dumps(one)) for one in self.pd.values())]
        self.inputs = []
        for i, (option, text) in enumerate(files):
            (self.directory / f"{i}.json").write_text(text)
            self.inputs += [] if option in without else [f"--{option}", self.directory / f"{i}.json"]
        self.done = self.run_tool("htidb", "drain", "--json", *self.inputs, *words)
        return json.loads(self.done.stdout)

    def results(self, plan):
        return {check["code"]: check["result"] for check in plan["checks"] if check["result"] != "passed"}

    def blocks(self, *words):
        codes = [block["code"] for block in self.drain(*words).get("blocked", [])]
        self.assertEqual(self.done.returncode, 3 if codes else 0)
        return codes

    def test_leaders_move_first(self):
        plan = self.drain("--node", "n1", "--fail-on", "unchecked")
        self.assertEqual((self.done.returncode, self.results(plan)), (0, {}))
        self.assertEqual(actions(plan), ["cordon-node", "transfer-leader", "evict-leaders", "move-pod", "move-pod", "move-pod"])
        self.assertEqual([command.split()[-2:] for command in plan["start_commands"]],
                         [["cordon", "n1"], ["transfer", "shop-pd-0"], ["evict-leader-scheduler", "2"]])
        self.assertNotIn("transfer-leader", actions(self.drain("--node", "n0")))

    def test_local_volume_or_full_nodes(self):
        term = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": ["n2"]}]}
        next(one for one in self.volumes if one["metadata"]["name"] == "shop-tikv-2")["spec"]["nodeAffinity"] = {
            "required": {"nodeSelectorTerms": [term]}}
        plan = self.drain("--node", "n2")
        self.assertEqual((actions(plan)[-2:], self.results(plan)), (["move-pod", "stop-pod"], {}))
        self.assertRegex(plan["warnings"][0]["text"], "shop-tikv-2 stays Pending.* local to n2")
        self.assertEqual(actions(self.drain("--node", "n0", cpu="100m"))[-3:], ["stop-pod"] * 3)

    def test_missing_input_is_not_safe(self):
        for option, checks in (("pvs", {"scheduling", "survival"}), ("nodes", {"scheduling", "survival"}), ("pd", {"quorum", "replicas"})):
            self.assertEqual(self.results(self.drain("--node", "n0", without=[option])), dict.fromkeys({"completion", *checks}, "not_checked"))
        self.assertIn("--kube", self.drain("--node", "n0", without=["kube"])["message"])
        self.assertIn('no node "n9"', self.drain("--node", "n9")["message"])
        self.assertEqual(self.drain("--node", "n3")["result"], "no_change")

    def test_quorum(self):
        self.assertEqual(self.blocks("--node", "n0", "--node", "n2"), ["U-PD-QUORUM", "U-REGION-MAJORITY"])
        self.pd["health"][2]["health"] = False
        self.assertEqual((self.blocks("--node", "n0"), self.blocks("--node", "n2")), (["U-PD-QUORUM"], []))
        plan = self.drain("--node", "n0", "--allow-unsafe", "--fail-on", "danger")
        self.assertEqual((self.done.returncode, actions(plan)[0]), (3, "cordon-node"))

    def test_failed_store(self):
        self.pd["store"]["stores"][2]["store"]["state_name"] = "Disconnected"
        self.assertEqual((self.blocks("--node", "n0"), self.blocks("--node", "n2")), (["U-REGION-MAJORITY"], []))

    def test_two_stores_on_one_host(self):
        self.cluster["spec"]["tikv"]["replicas"] = 4
        self.pods.append(pod("shop-tikv-3", tidb_labels("tikv"), "tikv"))
        self.place("shop-tikv-3", "n0")
        self.add_volume("shop-tikv-3")
        stores = self.pd["store"]["stores"]
        stores.append({"store": {"id": 4, "address": "shop-tikv-3.shop-tikv-peer.db.svc:20160", "state_name": "Up"},
                       "status": {"capacity": "100GiB", "available": "60GiB"}})
        self.pd["store"]["count"] = 4
        self.assertEqual(self.blocks("--node", "n0"), ["U-REGION-MAJORITY"])
        self.pd["config"]["replication"]["location-labels"] = "host"
        self.pd["placement-rules"][0]["location_labels"] = ["host"]  # PD copies the setting to its default rule.
        for i, store in enumerate(stores):
            store["store"]["labels"] = [{"key": "host", "value": f"n{i % 3}"}]
        self.assertEqual(self.results(self.drain("--node", "n0")), {"replicas": "not_checked"})
        stores[2]["store"]["labels"][0]["value"] = "n1"  # Two hosts cannot separate three replicas.
        self.assertEqual(self.blocks("--node", "n0"), ["U-REGION-MAJORITY"])

    def test_store_of_another_cluster(self):
        self.pd["store"]["stores"].append({"store": {"id": 9, "address": "far-tikv-0.far-tikv-peer.qa.svc:20160", "state_name": "Up"}, "status": {}})
        self.pd["store"]["count"] = 4
        self.assertIn("far-tikv-0", assumptions(self.drain("--node", "n0"))["A-OTHER-NODES"])

    def label_nodes(self, zones):
        self.zone_labels = {i: {"topology.kubernetes.io/zone": zone} for i, zone in enumerate(zones)}
        for volume in self.volumes:  # Otherwise the pods would leave a drained zone for good.
            zone = {"key": "topology.kubernetes.io/zone", "operator": "In", "values": [zones[int(volume["metadata"]["name"][-1])]]}
            volume["spec"]["nodeAffinity"] = {"required": {"nodeSelectorTerms": [{"matchExpressions": [zone]}]}}

    def test_zone_of_the_nodes(self):
        self.label_nodes("abca")
        plan = self.drain("--zone", "a", "--fail-on", "unchecked")
        self.assertEqual((self.done.returncode, plan["start_commands"][0]), (0, "kubectl cordon -l 'topology.kubernetes.io/zone=a'"))
        self.assertRegex(self.done.stdout, "failure of no other PD member and of no other TiKV store")
        self.assertEqual(self.blocks("--zone", "a", "--node", "n1"), ["U-PD-QUORUM", "U-REGION-MAJORITY", "W-SERVICE-EMPTY"])
        self.assertIn("its zones are a, b", self.drain("--zone", "x")["message"])
        self.label_nodes("abad")
        self.assertEqual(self.blocks("--zone", "a"), ["U-PD-QUORUM", "U-REGION-MAJORITY"])
        self.assertEqual(self.drain("--zone", "d")["result"], "no_change")

    def test_zone_of_the_stores(self):
        stores = self.pd["store"]["stores"]
        for store, zone in zip(stores, "abc", strict=True):
            store["store"]["labels"] = [{"key": "zone", "value": zone}]
        self.assertEqual(self.drain("--zone", "b")["start_commands"][0], "kubectl cordon n1")
        self.place("shop-pd-0", "n3")
        self.assertIn("shop-pd-0", assumptions(self.drain("--zone", "b"))["A-OTHER-NODES"])
        stores.append({"store": {"id": 9, "address": "far-tikv-0.far-tikv-peer.qa.svc:20160", "state_name": "Up",
                                 "labels": [{"key": "zone", "value": "b"}]}, "status": {}})
        self.pd["store"]["count"] = 4
        self.assertEqual(self.blocks("--zone", "b"), ["U-REGION-MAJORITY"])
        self.pd["config"]["replication"]["location-labels"] = "zone"
        self.pd["placement-rules"][0]["location_labels"] = ["zone"]
        self.assertEqual(self.blocks("--zone", "b"), [])

    def test_last_tidb_pods(self):
        self.place("shop-tidb-1", "n0")
        self.assertEqual(self.blocks("--node", "n0"), ["W-SERVICE-EMPTY"])
        self.assertEqual([one["code"] for one in self.drain("--node", "n0", "--allow-unsafe", "--fail-on", "danger")["warnings"]], ["W-SERVICE-EMPTY"])
        self.assertEqual(self.done.returncode, 3)

    def test_rollout(self):
        self.cluster["status"] = {"tikv": {"phase": "Upgrade"}}
        self.assertIn(("W-DRAIN-IN-ROLLOUT", "danger"), [(one["code"], one["severity"]) for one in self.drain("--node", "n0")["warnings"]])

    def test_saved_plan_of_a_zone_is_valid(self):
        self.label_nodes("abca")
        self.drain("--zone", "a", "--save-plan", self.saved, "--now", "0")
        self.assertIn('steps are valid. The verdict is still "safe"', self.run_tool("hplan", "check", self.saved, *self.inputs, "--now", "0").stdout)

    def test_saved_plan_is_checked_again(self):
        self.drain("--node", "n0", "--save-plan", self.saved)
        self.assertEqual(self.run_tool("hplan", "check", self.saved, *self.inputs).returncode, 0)
        self.pd["health"][2]["health"] = False
        self.drain("--node", "n0")
        done = self.run_tool("hplan", "check", self.saved, *self.inputs)
        self.assertEqual(done.returncode, 3)
        self.assertIn('The verdict is now "blocked"', done.stdout)


if __name__ == "__main__":
    main()
