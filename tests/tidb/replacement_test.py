#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""The flags in the operator's Deployment, and the checks of a volume replacement. operator/tidb/replacements.py compares its steps with the operator."""
import json
import pathlib
import sys
import unittest

from manifests import NOW, Htidb, codes, edited, part, subjects, tidb_cluster
from pd_clusters import change, forecast, node, store
from pd_model import zoned

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness

PROGRAM = "/usr/local/bin/tidb-controller-manager"
GATE = "-features=VolumeReplacing=true"
GROW = "--set=tikv.requests.storage=1000Gi"
CHART = ["-tidb-backup-manager-image=backup", "-tidb-discovery-image=operator", "-cluster-scoped=true", "-auto-failover=true", "-v=2",
         *(f"-cluster-permission-{kind}=true" for kind in ("node", "pv", "sc")),
         *(f"-{name}-failover-period=5m" for name in ("pd", "tikv", "tiflash", "tidb", "dm-master", "dm-worker"))]


def operator(*flags, name="operator", namespace="admin", **fields):
    container = {"name": "tidb-operator", "image": "pingcap/tidb-operator:v1.6.6", "command": [PROGRAM, *flags]} | fields
    return {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": name, "namespace": namespace},
            "spec": {"replicas": 1, "template": {"spec": {"containers": [container]}}}, "status": {"readyReplicas": 1}}


def site(stores, *operators):
    """The stores spread over the zones, and each zone has a free node."""
    files = change(stores)
    del files["desired"]
    files["kube"] += operators or [operator(GATE)]
    files["nodes"] += [node(f"free-{zone}", zone) for zone in "abc"]
    files["pvs"]["allowVolumeExpansion"] = True
    for pod in files["kube"][:len(stores)]:
        pod["metadata"]["labels"] |= {"app.kubernetes.io/name": "tidb-cluster", "app.kubernetes.io/managed-by": "tidb-operator"}
    files["current"]["spec"]["tikv"]["topologySpreadConstraints"] = [{"topologyKey": "topology.kubernetes.io/zone"}]
    return files


def plan(*words, **files):
    return Htidb(harness.OPTIONS.bin).plan(*words, **{"current": tidb_cluster(), "kube": operator(GATE)} | files)


def actions(found):
    return [(step["action"], step["subject"]["name"]) for step in found["steps"]]


def assumed(found):
    return {one["code"] for one in found["assumptions"]}


class Flags(unittest.TestCase):
    def assert_replaces(self, expected, deployment, *words):
        with self.subTest(deployment=deployment, words=words):
            found = plan(GROW, *words, kube=deployment)
            self.assertEqual((bool(subjects(found, "scale-in")), bool(subjects(found, "expand-volume"))), (expected, not expected))
            self.assertNotIn("A-OPERATOR-FLAGS", assumed(found))

    def test_the_spellings_of_go_and_kubernetes(self):
        variables = [{"name": "ON", "value": "T"}, {"name": "GATES", "value": "VolumeReplacing=$(ON)"}]
        for deployment in (operator("--features", "StableScheduling=false, VolumeReplacing = 1,"), operator(args=["-v", "2", "-test-mode", GATE]),
                           operator(GATE, "-features=AutoScaling=true"), operator("-features=$(GATES)", env=variables)):
            self.assert_replaces(True, deployment)

    def test_flags_that_do_not_count(self):
        for flags in ([GATE, "-features=VolumeReplacing=false"], ["--", GATE], ["-auto-failover", "false", GATE], [GATE, "-selector=team=other"]):
            self.assert_replaces(False, operator(*flags))
        self.assert_replaces(False, operator(GATE), "--operator-version=v1.5.0")

    def test_options_take_precedence_and_are_recorded(self):
        self.assert_replaces(True, operator(), "--features=VolumeReplacing")
        self.assert_replaces(False, operator(GATE), "--features=VolumeReplacing=false")

        tool = Htidb(harness.OPTIONS.bin)
        saved = tool.plan(GROW, "--features=VolumeReplacing=false", "--auto-failover=true", current=tidb_cluster(), kube=operator(GATE))
        self.assertIn("auto_failover", saved["options"])
        (tool.directory / "plan.json").write_text(json.dumps(saved))
        harness.run("hplan", "check", "plan.json", "--current=current", "--kube=kube", cwd=tool.directory, status=(0,))

    def test_only_what_is_unknown_leaves_a_check_open(self):
        self.assertEqual(plan(GROW, **site(zoned("abc"), operator(*CHART)))["verdict"], "safe")
        for operators in ([operator("-features=Future=true")], [operator("-future")], [operator("-features=$(SECRET)")],
                          [operator(command=["sh", "-c", f"{PROGRAM} {GATE}"])], [operator(), operator(GATE, name="other")]):
            with self.subTest(operators=operators):
                found = plan(GROW, **site(zoned("abc"), *operators))
                self.assertIn("A-OPERATOR-FLAGS", assumed(found))
                self.assertNotEqual(found["verdict"], "safe")

    def test_failover(self):
        for component in ("tikv", "tiflash"):
            cluster = tidb_cluster(tiflash={"replicas": 4, "storageClaims": [{"resources": {"requests": {"storage": "9Gi"}}}]})
            stores = {str(i + 1): {"id": str(i + 1), "podName": f"shop-{component}-{i}", "state": "Up" if i else "Down",
                                   "lastTransitionTime": "2025-03-01T11:00:00Z"} for i in range(4)}
            cluster["status"] = {component: {"stores": stores}}
            for flag, words, count in (("-auto-failover", [], 1), ("--auto-failover=0", [], 0), ("-auto-failover=false", ["--auto-failover=true"], 1),
                                       (f"-{component}-failover-period=1h30m", [], 0)):
                self.assertEqual(len(subjects(plan(*words, current=cluster, desired=cluster, kube=operator(flag)), "failover-mark")), count, (component, flag))

    def test_delete_slots(self):
        desired = edited(edited(tidb_cluster(), "spec.tikv.replicas", 3), ["metadata", "annotations", "tikv.tidb.pingcap.com/delete-slots"], "[1]")
        self.assertEqual(subjects(plan(desired=desired, kube=operator("-features=AdvancedStatefulSet=true")), "scale-in"), ["shop-tikv-1"])


class Replacement(unittest.TestCase):
    def test_all_data_is_copied_and_no_expansion_is_needed(self):
        files = site(zoned("abcabc"))
        files["pvs"]["allowVolumeExpansion"] = False
        found = plan(GROW, **files)
        self.assertEqual(codes(found), {"W-CLAIM-LEFT"})
        self.assertGreaterEqual(found["totals"]["bytes"], 600 << 30)
        self.assertLess(forecast(found)["after"]["fullest_store"]["percent"], 15)

    def test_the_outline_agrees_with_the_total(self):
        """Two of the spare pods are replaced too."""
        edit = "--set=tikv.requests.storage=400Gi", "--set=enablePVCReplace=true", "--set=tikv.spareVolReplaceReplicas=3"
        text = harness.run("htidb", "plan", harness.ROOT / "data/tidb/billing", *edit).stdout
        self.assertIn("Add 9 pods, one at a time, 11 times in all", text)
        self.assertIn("11 pods to add", text)

    def test_a_store_cannot_drain_into_its_own_successor(self):
        files = site(zoned("abc"))
        # With luck, each new pod starts in the zone of the next old one.
        self.assertTrue({"W-ISOLATION-LOST", "W-PLACEMENT-OPEN"} & codes(plan(GROW, **files)))
        self.assertEqual(codes(plan(GROW, "--set=tikv.spareVolReplaceReplicas=3", **files)), {"W-CLAIM-LEFT"})

        files["nodes"] = [one for one in files["nodes"] if one["metadata"]["name"].startswith(("of-tikv", "free-a"))]
        apart = {"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"app.kubernetes.io/component": "tikv"}}}
        files["current"] = edited(files["current"], "spec.tikv.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution", [apart])
        self.assertIn("W-ISOLATION-LOST", codes(plan(GROW, **files)))

    def test_volumes_can_shrink_if_the_data_fits(self):
        self.assertEqual(codes(plan("--set=tikv.requests.storage=400Gi", **site(zoned("abcabc")))), {"W-CLAIM-LEFT"})
        self.assertIn("W-DRAIN-NO-ROOM", codes(plan("--set=tikv.requests.storage=100Gi", **site(zoned("abcabc")))))

    def test_each_pod_needs_a_new_volume(self):
        files = site(zoned("abc"))
        files["pvs"] = [files["pvs"], {"kind": "StorageClass", "metadata": {"name": "local"}, "provisioner": "kubernetes.io/no-provisioner"}]
        self.assertIn("U-CAPACITY", codes(plan("--set=tikv.storageClassName=local", **files)))
        self.assertIn("B-STORAGE-CLASS", codes(plan("--set=tikv.storageClassName=missing", **files)))
        self.assertIn("W-REPLACEMENT-STALLS", codes(plan("--set=pd.storageClassName=missing", **files)))

    def test_the_limit_of_the_capacity_stays(self):
        self.assertIn("W-CAPACITY-CAPPED", codes(plan(GROW, current=edited(tidb_cluster(), "spec.tikv.limits.storage", "90Gi"))))

    def test_too_few_stores(self):
        found = plan(GROW, "--set=tikv.spareVolReplaceReplicas=0", **site(zoned("abc")))
        self.assertIn("B-NO-SPARE", codes(found))
        self.assertIn("tikv.spareVolReplaceReplicas=3", json.dumps(found["blocked"]))

    def test_a_failed_store(self):
        self.assertIn("B-REPLACEMENT-WAITS", codes(plan(GROW, **site([*zoned("abc"), store(3, "a", state="Down")]))))

    def test_replacements_that_never_end(self):
        shared = edited(tidb_cluster(), "spec.tikv.additionalVolumes", [{"name": "nfs", "persistentVolumeClaim": {"claimName": "backups"}}])
        self.assertIn("U-REPLACEMENT-LOOP", codes(plan(current=shared)))
        self.assertIn("U-REPLACEMENT-LOOP", codes(plan("--set=tikv.storageClassName=fast", kube=operator(GATE, "-cluster-scoped=false", namespace="db"))))
        pump = tidb_cluster(version="v7.5.1", pump={"replicas": 1, "requests": {"storage": "9Gi"}})
        self.assertIn("W-REPLACEMENT-STALLS", codes(plan("--set=pump.requests.storage=20Gi", current=pump)))

    def test_the_field_belongs_to_one_tidb_cluster(self):
        found = plan(GROW, "--set=big.tikv.requests.storage=2Ti", current=[tidb_cluster(), edited(part(), "spec.enablePVCReplace", True)], kube=operator())
        self.assertEqual(subjects(found, "scale-in"), [f"big-tikv-{i}" for i in range(4)])
        self.assertEqual(subjects(found, "expand-volume"), [f"tikv-shop-tikv-{i}" for i in range(4)])


class WrittenStates(unittest.TestCase):
    def test_each_state_has_the_remaining_steps(self):
        volume = "storageVolumes=[{name: log, storageSize: 1Gi, mountPath: /log}]"
        tool, files = Htidb(harness.OPTIONS.bin), site(zoned("abca", 10))
        for number, edit in enumerate([GROW, "--set=pd.requests.storage=5Gi", f"--set=tidb.{volume}", f"--set=tikv.{volume}"]):
            steps = actions(tool.plan(edit, **files))
            self.assertGreater(len(steps), 4)
            for count in sorted({1, 2, 3, 4, len(steps) - 2, len(steps) - 1, len(steps)}):
                with self.subTest(edit=edit, count=count):
                    state = f"state-{number}-{count}"
                    tool.plan(edit, f"--write-state={state}", f"--stop-after={count}", **files)
                    self.assertEqual(actions(tool.plan(f"--current={state}")), steps[count:])

    def test_a_drain_waits_for_the_replacement(self):
        tool = Htidb(harness.OPTIONS.bin)
        tool.plan("--set=pd.requests.storage=20Gi", "--write-state=midway", "--stop-after=4", **site(zoned("abc")))
        self.assertIn("the operator is restarting the pods of shop-pd", tool.run("drain", "--current=midway", "--node=of-pd-2", "--json").stdout)

    def test_hplan_follows_the_steps_and_notices_another_gate(self):
        tool = Htidb(harness.OPTIONS.bin)
        saved = tool.plan(GROW, "--write-state=midway", "--stop-after=5", **site(zoned("abcabc")))
        (tool.directory / "plan.json").write_text(json.dumps(saved))
        tool.plan(GROW, "--write-state=plain", "--stop-after=0", **site(zoned("abcabc"), operator()))
        for state, status in (("midway", 0), ("plain", 3)):
            harness.run("hplan", "check", "plan.json", f"--current={state}", f"--now={NOW}", cwd=tool.directory, status=(status,))


if __name__ == "__main__":
    harness.main()
