#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""The verdicts on moving stores: another StorageClass, a replacement, a new set, and the edits that follow it."""
import copy
import json
import pathlib
import sys
import unittest

from manifests import Htidb, codes, edited, groups, subjects, tidb_cluster
from pd_model import zoned
from replacement_test import assumed, operator, site

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness

EBS, AZURE, GOOGLE = "ebs.csi.aws.com", "disk.csi.azure.com", "pd.csi.storage.gke.io"
MODIFYING = "-features=VolumeModifying=true"
FASTER = "--set=tikv.storageClassName=fast"
FASTER_GROUP = "--set=kv.template.spec.volumes[data].storageClassName=fast"
INSTANCE, COMPONENT, ZONE = "app.kubernetes.io/instance", "app.kubernetes.io/component", "topology.kubernetes.io/zone"
ADD = "--set=+next.tikv.replicas=3"
EMPTY = "--set=tikv.replicas=0"


def tool():
    return Htidb(harness.OPTIONS.bin)


def storage_class(name, provisioner, expands=True, **parameters):
    default = {"storageclass.kubernetes.io/is-default-class": str(name == "standard").lower()}
    return {"kind": "StorageClass", "metadata": {"name": name, "annotations": default}, "provisioner": provisioner,
            "allowVolumeExpansion": expands, "parameters": parameters}


def classes(old=EBS, new=EBS, **parameters):
    return [storage_class("standard", old), storage_class("fast", new, **parameters)]


def text_of(found, code):
    return " ".join(one["text"] for key in ("blocked", "warnings", "assumptions", "notes") for one in found.get(key, []) if one["code"] == code)


def complete_site(*flags, **files):
    return site(zoned("abc"), operator(*flags)) | files


def state_after(htidb, *words, **files):
    """Returns the arguments that name the written state."""
    done = htidb.run("plan", *words, "--write-state=state", **files)
    assert done.returncode == 0, done.stdout + done.stderr
    return ["--current=state"]


class ClassChange(unittest.TestCase):
    def test_cloud_disks_are_modified_in_place(self):
        for pvs in (classes(type="io2", iops="9000"), classes(AZURE, AZURE, skuName="PremiumV2_LRS")):
            found = tool().plan(FASTER, **complete_site(MODIFYING, pvs=pvs))
            self.assertEqual(found["verdict"], "safe")
            self.assertEqual([step["action"] for step in found["steps"]], ["modify-volume"] * 3)

    def test_each_condition_of_the_operator(self):
        fixed = [storage_class("standard", EBS, expands=False), storage_class("fast", EBS)]
        keeps_iops = [storage_class("standard", EBS, iops="9000"), storage_class("fast", EBS)]
        for flags, pvs, words in (([], classes(), []), ([MODIFYING], classes(GOOGLE, GOOGLE), []), ([MODIFYING], classes("kubernetes.io/aws-ebs"), []),
                                  ([MODIFYING], classes(AZURE, EBS), []), ([MODIFYING], classes(encrypted="true"), []), ([MODIFYING], keeps_iops, []),
                                  ([MODIFYING], classes(AZURE, AZURE), ["--operator-version=v1.6.0"]),
                                  ([MODIFYING, "-cluster-scoped=false", "-cluster-permission-sc"], classes(), []),
                                  ([MODIFYING, "-cluster-scoped=false", "-cluster-permission-pv"], classes(), []),
                                  ([MODIFYING], classes(), ["--set=tikv.requests.storage=400Gi"]),
                                  ([MODIFYING], fixed, ["--set=tikv.requests.storage=2Ti"]),
                                  ([MODIFYING], classes(), ["--set=tikv.volumeAttributesClassName=gold"])):
            with self.subTest(flags=flags, pvs=pvs, words=words):
                found = tool().plan(FASTER, *words, **complete_site(*flags, pvs=pvs))
                self.assertIn("W-CLASS-IGNORED", {one["code"] for one in found["blocked"]})
                self.assertEqual(subjects(found, "modify-volume"), [])

    def test_a_missing_class_stops_the_operator(self):
        found = tool().plan(FASTER, **complete_site(MODIFYING, pvs=classes()[:1]))
        self.assertIn("B-STORAGE-CLASS", {one["code"] for one in found["blocked"]})
        self.assertEqual(subjects(found, "modify-volume"), [])

    def test_a_further_volume(self):
        cluster = edited(tidb_cluster(), "spec.tikv.storageVolumes", [{"name": "raft", "storageSize": "9Gi", "mountPath": "/raft"}])
        edit = "--set=tikv.storageVolumes[raft].storageClassName=fast"
        self.assertEqual(tool().plan(edit, current=cluster, pvs=classes())["verdict"], "blocked")
        found = tool().plan(edit, current=cluster, kube=operator(MODIFYING), pvs=classes())
        self.assertEqual(subjects(found, "modify-volume"), [f"tikv-raft-shop-tikv-{i}" for i in range(4)])

    def test_an_unknown_provisioner_is_neither_safe_nor_blocked(self):
        for found in (tool().plan(FASTER, current=tidb_cluster(), kube=operator(MODIFYING)), tool().plan(FASTER_GROUP, current=groups())):
            self.assertIn("A-PROVISIONER", assumed(found))
            self.assertEqual(found["verdict"], "unchecked")

    def test_the_next_state_has_the_new_class_and_the_waiting_period(self):
        htidb, files = tool(), complete_site(MODIFYING, pvs=classes())
        files["kube"] += [{"kind": "PersistentVolumeClaim", "metadata": {"name": f"tikv-shop-tikv-{i}", "namespace": "db"},
                           "spec": {"storageClassName": "standard"}} for i in range(3)]
        state = state_after(htidb, FASTER, **files)
        self.assertEqual(htidb.plan(*state)["result"], "no_change")
        back = htidb.plan(*state, "--set=tikv.storageClassName=standard")
        self.assertEqual([step["detail"] for step in back["steps"]], ["fast->standard"] * 3)
        self.assertIn("6 h have passed", back["steps"][0]["waits_for"][0]["text"])

    def test_operator_v2(self):
        self.assertEqual(len(subjects(tool().plan(FASTER_GROUP, current=groups(), pvs=classes()), "modify-volume")), 4)
        gated = edited(groups(), [0, "spec", "featureGates"], [{"name": "VolumeAttributesClass"}])
        for current, pvs in ((groups(), classes(GOOGLE, GOOGLE)), (groups(), classes("kubernetes.io/no-provisioner")), (gated, classes())):
            self.assertEqual([one["code"] for one in tool().plan(FASTER_GROUP, current=current, pvs=pvs)["blocked"]], ["W-CLASS-IGNORED"])

    def test_a_further_volume_of_a_group_that_cannot_grow(self):
        current = groups()
        current[2]["spec"]["template"]["spec"]["volumes"].append({"name": "raft", "mounts": [{"mountPath": "/raft"}], "storage": "9Gi"})
        for expands in (True, False):
            found = tool().plan("--set=kv.template.spec.volumes[raft].storage=20Gi", current=current, pvs=storage_class("standard", GOOGLE, expands))
            self.assertEqual(found["verdict"] == "blocked", not expands)


class Topologies(unittest.TestCase):
    def plan(self, before, after, replicas=3):
        def spread(zones, count):
            policies = [{"type": "EvenlySpread", "evenlySpread": {"topologies": [{"topology": {ZONE: zone}} for zone in zones]}}]
            objects = edited(groups(), [2, "spec", "replicas"], count)
            return edited(objects, [2, "spec", "schedulePolicies"], policies) if zones else objects
        return tool().plan(current=spread(before, 3), desired=spread(after, replicas))

    def test_no_instance_moves(self):
        for before, after in (("abc", "abd"), ("ab", "abc")):
            self.assertEqual([one["code"] for one in self.plan(before, after)["blocked"]], ["W-TOPOLOGY-IGNORED"])

    def test_policies_that_the_instances_meet(self):
        for after in ("cba", "abcd"):
            self.assertEqual(codes(self.plan("abc", after)), set())

    def test_a_scale_out_starts_the_move(self):
        found = self.plan("abc", "abd", 4)
        self.assertNotEqual(found["verdict"], "blocked")
        self.assertIn("W-TOPOLOGY-UNEVEN", codes(found))

    def test_unknown_places(self):
        self.assertIn("A-TOPOLOGIES", assumed(self.plan("", "abc")))


class PdReplacement(unittest.TestCase):
    def test_an_old_operator_needs_a_review(self):
        for version, has_race in (("v1.5.5", True), ("v1.6.1", True), ("v1.6.2", False)):
            for component in ("pd", "tikv"):
                found = tool().plan(f"--set={component}.requests.storage=2Ti", f"--operator-version={version}", "--features=VolumeReplacing",
                                    current=tidb_cluster())
                self.assertEqual("v1.6.2" in text_of(found, "W-PD-REPLACEMENT-RACE"), has_race and component == "pd")
                self.assertEqual(found["verdict"] == "caution", has_race and component == "pd")


def budget(name, *instances):
    selector = {"matchLabels": {COMPONENT: "tikv"}, "matchExpressions": [{"key": INSTANCE, "operator": "In", "values": list(instances)}]}
    return {"apiVersion": "policy/v1", "kind": "PodDisruptionBudget", "metadata": {"name": name, "namespace": "db"},
            "spec": {"maxUnavailable": 1, "selector": selector}}


def protected_site(*budgets):
    files = complete_site()
    files["kube"] += budgets
    return files


def joined(cluster):
    return tidb_cluster("next", cluster={"name": "shop"}, tikv=copy.deepcopy(cluster["spec"]["tikv"]))


class NewSet(unittest.TestCase):
    def test_without_protections_the_move_is_safe(self):
        found = tool().plan(ADD, "--then", EMPTY, **complete_site())
        self.assertEqual(found["verdict"], "safe")
        self.assertIn("{name: next}", text_of(found, "N-MONITOR-ENTRY"))
        self.assertIn("[N-MONITOR-ENTRY]", tool().run("plan", ADD, "--then", EMPTY, **complete_site()).stdout)

    def test_the_budget_stays_behind(self):
        found = tool().plan(ADD, "--then", EMPTY, **protected_site(budget("guard", "shop")))
        for stage in found["stages"]:
            self.assertEqual(stage["verdict"], "caution")
            self.assertIn("guard", text_of(stage, "W-BUDGET-LOST"))

    def test_budgets_that_need_no_change(self):
        elsewhere = edited(budget("guard", "shop"), "metadata.namespace", "other")
        for budgets in ([budget("guard", "shop", "next")], [budget("guard", "shop"), budget("new", "next")], [budget("guard", "blog")], [elsewhere]):
            self.assertEqual(tool().plan(ADD, **protected_site(*budgets))["verdict"], "safe", budgets)

    def test_a_budget_in_the_desired_manifests_counts_and_reaches_the_next_state(self):
        for added, names in ((budget("guard", "shop", "next"), ["guard"]), (budget("new", "next"), ["guard", "new"])):
            del added["metadata"]["namespace"]
            htidb, files = tool(), protected_site(budget("guard", "shop"))
            files["desired"] = [files["current"], joined(files["current"]), added]
            self.assertEqual(htidb.plan(**files)["verdict"], "safe")
            self.assertEqual(htidb.plan(*state_after(htidb, **files), EMPTY)["verdict"], "safe")
            objects = json.loads((htidb.directory / "state/kube.json").read_text())["items"]
            self.assertEqual([one["metadata"]["name"] for one in objects if one["kind"] == "PodDisruptionBudget"], names)

    def test_the_budget_of_a_group(self):
        guard = edited(budget("guard"), "spec.selector", {"matchLabels": {"pingcap.com/group": "kv"}})
        found = tool().plan("--set=+TiKVGroup/next.replicas=3", current=groups(), kube=guard)
        self.assertIn("pingcap.com/group=next", text_of(found, "W-BUDGET-LOST"))

    def test_selectors_of_the_old_name(self):
        def term(*instances):
            return {"topologyKey": "kubernetes.io/hostname", "labelSelector": budget("", *instances)["spec"]["selector"]}
        required, preferred = (f"affinity.podAntiAffinity.{kind}DuringSchedulingIgnoredDuringExecution" for kind in ("required", "preferred"))
        for path, value, is_stale in ((required, [term("shop")], True), (preferred, [{"weight": 1, "podAffinityTerm": term("shop")}], True),
                                      ("topologySpreadConstraints", [{"topologyKey": ZONE, "matchLabels": {INSTANCE: "shop"}}], True),
                                      (required, [term("shop", "next")], False), (required, [term("shop"), term("next")], False),
                                      (required, [term("blog")], False), ("topologySpreadConstraints", [{"topologyKey": ZONE}], False)):
            cluster = tidb_cluster()
            found = tool().plan(current=cluster, desired=[cluster, edited(joined(cluster), f"spec.tikv.{path}", value)])
            self.assertEqual("W-SELECTOR-STALE" in codes(found), is_stale, value)

    def test_the_names_of_the_secrets(self):
        found = tool().plan(ADD, current=tidb_cluster(tlsCluster={"enabled": True}))
        self.assertIn("Secrets next-tikv-cluster-secret, next-cluster-client-secret;", text_of(found, "A-TLS-SECRETS"))
        found = tool().plan("--set=+TiKVGroup/next.replicas=3", current=edited(groups(), [0, "spec", "tlsCluster"], {"enabled": True}))
        self.assertIn("Secret next-tikv-cluster-secret;", text_of(found, "A-TLS-SECRETS"))


def volume(claim):
    return {"kind": "PersistentVolume", "metadata": {"name": f"pvc-{claim}"}, "status": {"phase": "Bound"},
            "spec": {"storageClassName": "standard", "capacity": {"storage": "1Ti"}, "claimRef": {"namespace": "db", "name": claim}}}


class AfterTheMove(unittest.TestCase):
    ORDER = "in this order: shop-pd, next-tikv, shop-tidb"

    @classmethod
    def setUpClass(cls):
        cls.htidb, files = tool(), complete_site()
        files["current"]["spec"]["version"] = "v8.1.2"
        files["pvs"] = [files["pvs"], *(volume(f"{name}-shop-{name}-{i}") for name in ("pd", "tikv") for i in range(3))]
        cls.state = state_after(cls.htidb, ADD, "--then", EMPTY, **files)

    def plan(self, edit):
        return self.htidb.plan(*self.state, *(word if word == "--then" else f"--set={word}" for word in edit.split()))

    def test_an_upgrade_in_order_is_safe(self):
        found = self.plan("pd.version=v8.5.6 --then next.version=v8.5.6 --then version=v8.5.6 tikv=null")
        self.assertEqual([one["verdict"] for one in (found, *found["stages"])], ["safe"] * 4)
        self.assertEqual([stage["headline"].rsplit(" ", 1)[1] for stage in found["stages"]], ["(pd).", "(tikv).", "(tidb)."])
        self.assertIn("in this order: next-tikv, shop-tidb", text_of(found["stages"][0], "W-VERSION-LEFT-BEHIND"))

    def test_any_other_order_needs_a_review_and_names_the_whole_order(self):
        for edit, code in (("version=v8.5.6 tikv=null", "W-VERSION-SKEW"), ("next.version=v8.5.6", "W-VERSION-SKEW"),
                           ("version=v8.5.6 tikv=null next.version=v8.5.6", "W-UPGRADE-ORDER")):
            found = self.plan(edit)
            self.assertEqual(found["verdict"], "caution", edit)
            self.assertIn(self.ORDER, text_of(found, code))
            self.assertNotIn("W-VERSION-LEFT-BEHIND", codes(found))
        self.assertEqual(self.plan("pd.version=v8.5.6 tikv=null --then version=v8.5.6")["verdict"], "caution")

    def test_an_edit_that_reaches_no_store(self):
        for edit in ("tikv.config.log.level=warn", "tikv.requests.cpu=2", "version=v8.1.3", "tikv.requests.storage=2Ti"):
            found = self.plan(edit)
            self.assertIn(found["verdict"], ("caution", "blocked"), edit)
            self.assertIn("next-tikv", text_of(found, "W-SET-UNUSED"))
            self.assertNotIn("W-SET-UNUSED", codes(self.plan(f"{edit} next.{edit}")))

    def test_a_new_template_for_the_empty_set_stops_the_operator(self):
        """The running operator v1.6.6 never upgraded TiDB in this procedure."""
        stages = "pd.version=v8.5.6 --then next.version=v8.5.6 --then version=v8.5.6"
        last = self.plan(stages)["stages"][-1]
        self.assertEqual([one["code"] for one in last["blocked"]], ["B-EMPTY-TIKV"])
        self.assertEqual(subjects(last, "restart-pod"), [])
        self.assertIn("tikv=null", json.dumps(last["blocked"][0]["remedies"]))

        for way in (f"tikv=null --then {stages}", f"{stages} tikv.version=v8.1.2", f"{stages} tikv=null --then tidb.replicas=3"):
            self.assertEqual(self.plan(way)["verdict"], "safe", way)

    def test_the_empty_block_can_be_removed(self):
        self.assertEqual(codes(self.plan("tikv=null")), {"N-IN-PLACE"})
        self.assertEqual(self.plan("tikv=null --then tidb.replicas=2")["stages"][1]["result"], "no_change")
        self.assertIn("W-COMPONENT-DROPPED", codes(self.plan("next.tikv=null next.tidb.replicas=1 next.tidb.config={}")))


if __name__ == "__main__":
    harness.main()
