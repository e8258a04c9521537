#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Changes from the manuals of both operators that need a prerequisite or several stages. Each is given as one edit.

A test names its page, and expects the manual's way as a fix or a route. That way must then be accepted when it is planned as printed.
The expectations are model-labelled from the manuals of the FoundationDB operator 2.33 and of TiDB Operator v1.6 and v2.0.
The clusters are generated, with a pod template and a node pool for each class or component. FoundationDB has random IDs and DNS names.
"""

import json
import pathlib
import random
import shlex
import sys

import yaml

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
from complete_clusters import ZONE
from laws.clusters import Shape
from laws.fdb import DrawnFdb
from laws.tidb import DrawnTidb
from survival_test import Clusters

REJECTED = ("unsafe", "blocked")
CLASS_LABEL = "foundationdb.org/fdb-process-class"
CERTIFICATE_FILES = [{"name": f"FDB_TLS_{name}_FILE", "value": f"/certs/{name}"} for name in ("CERTIFICATE", "KEY")]


class Pools:
    """Each pod has a node of its own, in the pool of its class or component."""

    def scheduling_rules(self, labels):
        pool = labels.get(CLASS_LABEL) or labels["app.kubernetes.io/component"]
        return super().scheduling_rules(labels) | {"nodeSelector": {"pool": pool}}

    def place(self, pod):
        self.host_of[pod] = self.grow(pod.split("-")[-2], 1)
        return self.host_of[pod]

    def grow(self, pool, count, cpus=16):
        self.node_cpus = cpus
        node = ""
        for _ in range(count):
            number = sum(node.startswith(pool + "-") for node in self.zone_of)
            node = f"{pool}-{number}"
            self.zone_of[node] = self.zones[number % len(self.zones)]
            self.add_node(node, self.zone_of[node])
            self.find("Node", node)["metadata"]["labels"]["pool"] = pool
        return node

    def add_class(self, name, provisioner):
        self.find("StorageClass", "disks")["provisioner"] = provisioner
        self.objects.append(self.find("StorageClass", "disks") | {"metadata": {"name": name}, "parameters": {"type": name}})


class PooledFdb(Pools, DrawnFdb):
    def add_group(self, kind, number):
        return super().add_group(kind, random.Random(f"{kind}{number}").randrange(10000, 99999))


class PooledTidb(Pools, DrawnTidb):
    pass


def fields(stage):
    return {assignment.split("=")[0].split("[")[0] for assignment in stage}


class Changes(Clusters):
    def edit(self, inputs, values):
        words = [f"--set={path}={value if isinstance(value, str) else json.dumps(value)}" for path, value in values.items()]
        plan = self.ask(inputs, "plan", *words)
        self.assertNotEqual(plan["verdict"], "safe", plan["assessment"])
        return plan, words

    def route(self, inputs, values):
        """The assignments of each stage."""
        plan, _ = self.edit(inputs, values)
        self.assertIn("route", list(plan), plan["assessment"])
        followed = harness.plan(*shlex.split(plan["route"]["command"]))
        self.assertNotIn(followed["verdict"], REJECTED, followed["assessment"])
        return [stage["set"] for stage in plan["route"]["stages"]]

    def fix(self, inputs, values, assignment):
        plan, words = self.edit(inputs, values)
        (fix,) = (fix for fix in plan["blocked"][0]["remedies"] if assignment in fix.get("set", []))
        self.assertNotIn(self.ask(inputs, "plan", *words, *(f"--set={one}" for one in fix["set"]))["verdict"], REJECTED)
        return plan


class Fdb(Changes):
    db = "fdb"
    CLASSES = ("storage", "log", "stateless")

    def cluster(self, spares=9, **shape):
        cluster = PooledFdb(Shape("fdb", hosts=0, spares=1, data_pods=9, voters=9, servers=4, is_unified=True, has_host_rule=True, has_zone_rule=True, **shape))
        for pool in self.CLASSES:
            cluster.grow(pool, spares)
        cluster.operator["spec"]["template"]["spec"]["containers"][0]["env"] = CERTIFICATE_FILES
        return self.write(cluster)

    def certificates(self, secret):
        values = {}
        for kind in self.CLASSES:
            pod = f"processes.{kind}.podTemplate.spec"
            values[f"{pod}.volumes"] = [{"name": "certs", "secret": {"secretName": secret}}]
            values[f"{pod}.containers[0].volumeMounts"] = [{"name": "certs", "mountPath": "/certs"}]
            values[f"{pod}.containers[0].env"] = CERTIFICATE_FILES
        return values

    def after(self, *stages, **shape):
        words = [word for values in stages for word in ("--then", *(f"--set={path}={json.dumps(value)}" for path, value in values.items()))]
        return self.state(self.cluster(**shape), *words[1:])

    def test_tls_needs_certificates_first(self):
        """tls.md"""
        first, last = self.route(self.cluster(), self.certificates("certs") | {"trustedCAs": ["old"], "mainContainer.enableTls": True})
        self.assertEqual((len(first), last), (10, ["mainContainer.enableTls=true"]))

    def test_another_ca_is_trusted_before_the_certificates_change(self):
        """tls.md: Defining a CA File"""
        old, new = (f"-----BEGIN CERTIFICATE-----\n{text}\n-----END CERTIFICATE-----\n" for text in ("b2xk", "bmV3"))
        inputs = self.after(self.certificates("certs") | {"trustedCAs": [old]}, {"mainContainer.enableTls": True})
        (both,), _, last = self.route(inputs, self.certificates("new-certs") | {"trustedCAs": [new]})
        self.assertEqual((json.loads(both.removeprefix("trustedCAs=")), fields(last)), ([old, new], {"trustedCAs"}))

    def test_pods_change_after_an_upgrade(self):
        """warnings.md: FDB version upgrades"""
        values = {f"processes.{kind}.podTemplate.spec.terminationGracePeriodSeconds": 90 for kind in self.CLASSES}
        first, last = self.route(self.cluster(), values | {"version": "7.4.5"})
        self.assertEqual((first, len(last)), (["version=7.4.5"], 3))

    def test_the_density_changes_after_an_upgrade(self):
        """warnings.md, and customization.md: Running Multiple Storage Servers per Pod"""
        self.assertEqual(self.route(self.cluster(), {"storageServersPerPod": 2, "version": "7.4.5"}), [["version=7.4.5"], ["storageServersPerPod=2"]])

    def test_another_engine_needs_a_migration_type(self):
        """scaling.md, which refers to FoundationDB's configuration manual"""
        self.fix(self.cluster(), {"databaseConfiguration.storage_engine": "ssd-redwood-1"}, "databaseConfiguration.storage_migration_type=gradual")

    def test_another_engine_comes_after_an_upgrade(self):
        """warnings.md: FDB version upgrades"""
        first, last = self.route(self.cluster(), {"databaseConfiguration.storage_engine": "ssd-redwood-1", "version": "7.4.5"})
        self.assertEqual(first, ["version=7.4.5"])
        self.assertIn("databaseConfiguration.storage_migration_type=gradual", last)

    def test_halls_come_before_the_mode(self):
        """fault_domains.md: Three-Data-Hall Replication"""
        first, last = self.route(self.cluster(replicas=3), {"databaseConfiguration.redundancy_mode": "three_data_hall"})
        self.assertIn("locality_data_hall=$NODE_LABEL_TOPOLOGY_KUBERNETES_IO_ZONE", first[0])
        self.assertEqual(last, ["databaseConfiguration.redundancy_mode=three_data_hall"])

    def test_the_data_center_comes_before_the_region(self):
        """fault_domains.md: Multi-Region Replication"""
        first, last = self.route(self.cluster(), {"dataCenter": "dc1", "databaseConfiguration.regions": [{"datacenters": [{"id": "dc1", "priority": 1}]}]})
        self.assertIn("locality_dcid=dc1", first[0])
        self.assertIn("databaseConfiguration.regions", fields(last))

    def test_resources_get_a_label_before_it_selects_them(self):
        """customization.md: Resource Labeling"""
        stages = self.route(self.cluster(), {"labels.matchLabels": {"this-cluster": "shop"}})
        self.assertEqual([fields(stage) for stage in stages], [{"labels.resourceLabels"}, {"labels.matchLabels"}, {"labels.resourceLabels"}])

    def test_both_class_labels_exist_for_a_while(self):
        """customization.md: Per-Resource Labels"""
        first, last = self.route(self.cluster(), {"labels.processClassLabels": ["this-class"]})
        self.assertEqual((json.loads(first[0].split("=")[1]), fields(last)), ([CLASS_LABEL, "this-class"], {"labels.processClassLabels"}))

    def test_another_fault_domain_needs_deletions_one_by_one(self):
        """fault_domains.md, and replacements_and_deletions.md: Deletion mode"""
        watch = {f"processes.{kind}.podTemplate.spec.containers[0].env": [{"name": "ENABLE_NODE_WATCH", "value": "true"}] for kind in self.CLASSES}
        first, last = self.route(self.after(watch, replicas=2), {"faultDomain": {"key": ZONE, "valueFrom": "$NODE_LABEL_TOPOLOGY_KUBERNETES_IO_ZONE"}})
        self.assertIn("automationOptions.deletionMode=ProcessGroup", first)
        self.assertEqual(last, ["automationOptions.deletionMode=null"])


class Tidb(Changes):
    db = "tidb"

    def cluster(self, spares=6, provisioner="pd.csi.storage.gke.io", **shape):
        cluster = PooledTidb(Shape("tidb", hosts=0, spares=1, domain="zone", has_host_rule=True, has_zone_rule=True, **shape))
        for pool, count in (("tikv", spares), ("pd", 3), ("tidb", 2)):
            cluster.grow(pool, count)
        cluster.add_class("fast", provisioner)
        return cluster

    def at_version(self, version):
        inputs = self.write(self.cluster())
        for file in inputs.iterdir():
            file.write_text(file.read_text().replace("8.5.5", version))
        return inputs

    def test_an_upgrade_stops_at_a_release_and_goes_alone(self):
        """upgrade-a-tidb-cluster.md, which refers to TiDB's upgrade paths"""
        stages = self.route(self.at_version("5.4.3"), {"tidb.replicas": 3, "version": "v8.5.6"})
        self.assertEqual(stages, [["version=v8.1.2"], ["version=v8.5.6"], ["tidb.replicas=3"]])

    def test_smaller_volumes_get_a_set_with_its_protection(self):
        """deploy-heterogeneous-tidb-cluster.md"""
        inputs, directory = self.write(self.cluster(has_budgets=True)), self.new_directory()
        self.assertEqual(self.route(inputs, {"tikv.requests.storage": "400Gi"})[1], ["tikv.replicas=0"])

        self.ask(inputs, "plan", "--set=tikv.requests.storage=400Gi", "--stages", directory)
        for file in sorted(directory.glob("*.yaml")):
            _, added, budget = yaml.safe_load_all(file.read_text())
            rule, _ = added["spec"]["tikv"]["affinity"]["podAntiAffinity"]["requiredDuringSchedulingIgnoredDuringExecution"]
            self.assertEqual(rule["labelSelector"]["matchLabels"]["app.kubernetes.io/instance"], added["metadata"]["name"])
            self.assertEqual(budget["spec"]["selector"]["matchExpressions"][0]["values"], ["shop", added["metadata"]["name"]])
            self.expect(self.ask(inputs, "plan", "-f", file), "safe")
            inputs = self.state(inputs, "-f", file)

    def test_bigger_machines_get_a_new_set(self):
        """replace-nodes-for-local-disk.md"""
        cluster = self.cluster(spares=0, provisioner="local.example.com", has_local_disks=True)
        cluster.grow("tikv", 6, cpus=32)
        first, *rest = self.route(self.write(cluster), {"tikv.requests.cpu": "24", "tikv.requests.storage": "2000Gi"})
        self.assertEqual((first[0], rest), ("+shop-tikv-set-2.tikv.replicas=6", [["tikv.replicas=0"], ["tikv=null"]]))

    def test_a_route_says_how_many_nodes_are_missing(self):
        """replace-nodes-for-local-disk.md: Prerequisites"""
        for spares, missing in ((0, 6), (4, 2)):
            cluster = self.cluster(spares=spares)
            route = self.edit(self.write(cluster), {"tikv.storageClassName": "fast"})[0]["route"]
            self.assertEqual([stage["verdict"] for stage in route["stages"]], ["unchecked"] * 3)
            self.assertIn(f"add {missing} nodes", route["text"])
            cluster.grow("tikv", missing)
            self.assertEqual(len(self.route(self.write(cluster), {"tikv.storageClassName": "fast"})), 3)

    def test_ebs_volumes_are_modified_in_place(self):
        """The release notes of v1.4.0: VolumeModifying"""
        plan, words = self.edit(inputs := self.write(self.cluster(provisioner="ebs.csi.aws.com")), {"tikv.storageClassName": "fast"})
        self.assertIn("VolumeModifying", plan["blocked"][0]["remedies"][0]["text"])
        self.assertNotIn("route", list(plan))
        self.assertNotIn(self.ask(inputs, "plan", *words, "--features=VolumeModifying")["verdict"], REJECTED)

    def test_the_volumes_of_pd_are_replaced(self):
        """The release notes of v1.6.1: VolumeReplace"""
        self.fix(self.write(self.cluster()), {"pd.storageClassName": "fast", "tikv.storageClassName": "fast"}, "enablePVCReplace=true")

    def expect_new_members(self, inputs, values):
        """Follows the route by its command and by its files. Returns the assignments of its stages."""
        saved, directory = self.new_directory() / "plan.json", self.new_directory()
        plan, words = self.edit(inputs, values)
        followed = harness.plan(*shlex.split(plan["route"]["command"]), "--save-plan", saved)
        self.assertNotIn(followed["verdict"], REJECTED, followed["assessment"])
        members = [step for step in followed["steps"] if "by_hand" in step["tidb"] and step["action"].startswith("scale-")]
        self.assertEqual([step["action"] for step in members], ["scale-in", "scale-out"] * 3)
        self.assertEqual(sorted(step["subject"]["name"] for step in members[::2]), [f"shop-pd-{number}" for number in range(3)])
        harness.run("hplan", "check", saved, inputs)

        self.ask(inputs, "plan", *words, "--stages", directory)
        files = sorted(directory.glob("*.yaml"))
        self.assertEqual(sum("--permanent" in file.read_text() for file in files), 1)
        for file in files:
            self.assertNotIn(self.ask(inputs, "plan", "-f", file, "--permanent")["verdict"], REJECTED)
            inputs = self.state(inputs, "-f", file, "--permanent")
        self.assertTrue(harness.plan("hplan", "check", saved, inputs)["made"])
        self.assertEqual(self.ask(inputs, "plan", "--permanent")["steps"], [])
        return [stage["set"] for stage in plan["route"]["stages"]]

    def test_pd_gets_new_members_on_other_disks(self):
        """maintain-a-kubernetes-node.md"""
        cluster = self.cluster()
        cluster.operator["spec"]["template"]["spec"]["containers"][0]["image"] = "pingcap/tidb-operator:v1.6.1"
        inputs = self.write(cluster)
        self.assertEqual(self.expect_new_members(inputs, {"pd.storageClassName": "fast"}), [["pd.storageClassName=fast"]])
        self.assertIn(["tikv.replicas=0"], self.expect_new_members(inputs, {"pd.storageClassName": "fast", "tikv.storageClassName": "fast"}))

    def local_cluster(self):
        cluster = self.cluster(spares=0, provisioner="local.example.com", has_local_disks=True)
        for pool, count in (("pd", 3), ("tikv", 6), ("tidb", 2)):
            cluster.grow(pool, count, cpus=32)
        for node in cluster.objects:
            if node["kind"] == "Node" and str(node["status"]["allocatable"]["cpu"]) == "32":
                node["metadata"]["labels"]["generation"] = "new"
        return self.write(cluster)

    def test_pd_gets_new_members_on_other_machines(self):
        """maintain-a-kubernetes-node.md"""
        inputs = self.local_cluster()
        self.assertEqual(len(self.expect_new_members(inputs, {"pd.nodeSelector.generation": "new"})), 1)
        self.assertIn(["tikv.replicas=0"], self.expect_new_members(inputs, {"pd.nodeSelector.generation": "new", "tikv.nodeSelector.generation": "new"}))

    def test_a_move_of_the_whole_tidb_cluster_needs_a_clone(self):
        """replace-nodes-for-local-disk.md"""
        stages = self.route(self.local_cluster(), {"nodeSelector.generation": "new"})
        self.assertEqual(stages[1:4], [["tidb.replicas=0"], ["tikv.replicas=0"], ["pd.replicas=0"]])

    def test_an_upgrade_crosses_the_tidb_clusters_in_order(self):
        """upgrade-a-tidb-cluster.md: PD, TiKV and then TiDB"""
        inputs = self.at_version("7.5.6")
        inputs = self.state(inputs, *(f"--set={one}" for one in self.route(inputs, {"tikv.requests.storage": "400Gi"})[0]), "--then", "--set=tikv.replicas=0")
        for values in ({"version": "v8.5.6"}, {"version": "v8.5.6", "shop-tikv-set-2.version": "v8.5.6"}, {"shop-tikv-set-2.version": "v8.5.6"}):
            stages = self.route(inputs, values)
            self.assertEqual([stage[0] for stage in stages], ["pd.version=v8.5.6", "shop-tikv-set-2.version=v8.5.6", "version=v8.5.6"])

        saved, words = self.new_directory() / "plan.json", [[f"--set={one}" for one in stage] for stage in stages]
        self.ask(inputs, "plan", *words[0], "--then", *words[1], "--then", *words[2], "--save-plan", saved)
        for stage in words[:2]:
            inputs = self.state(inputs, *stage)
            self.assertTrue(harness.plan("hplan", "check", saved, inputs)["stage"]["next_may_start"])

    def test_volumes_grow_before_stores_leave(self):
        """scale-a-tidb-cluster.md, and configure-storage-class.md"""
        stages = self.route(self.write(self.cluster(fill=0.55)), {"tikv.replicas": 3, "tikv.requests.storage": "1600Gi"})
        self.assertEqual(stages, [["tikv.requests.storage=1600Gi"], ["tikv.replicas=3"]])


if __name__ == "__main__":
    harness.main()
