#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""The dangers and blocks that no other test provokes, each with a similar input that is free of it. support/check_dangers.py finds them."""
import json
import pathlib
import sys
import tempfile
import unittest

import yaml

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tidb"))
import harness
from manifests import LOADER, edited, tidb_cluster

DENSITY = harness.ROOT / "data/fdb/density"
SAMPLE = {"current": DENSITY / "cluster.yaml", "kube": DENSITY / "pods.json", "status": DENSITY / "status.json"}
FDB = {option: yaml.load(path.read_text(), LOADER) for option, path in SAMPLE.items()}


def dangers(program, files, *edits):
    with tempfile.TemporaryDirectory() as directory:
        for option, document in files.items():
            pathlib.Path(directory, option).write_text(json.dumps(document))
        done = harness.run(program, "plan", "--json", "--fail-on=danger", *(f"--{option}={option}" for option in files),
                           *(edit if edit.startswith("--") else f"--set={edit}" for edit in edits), cwd=directory, status=(0, 3))
    plan = json.loads(done.stdout)
    found = plan["blocked"] + [warning for warning in plan["warnings"] if warning["severity"] == "danger"]
    return {one["code"] for one in found} if done.returncode == 3 else set()


def fdb(*edits, files=FDB):
    return dangers("hfdb", files, *edits)


def tidb(*edits, **spec):
    return dangers("htidb", {"current": tidb_cluster(**spec)}, *edits)


class Case(unittest.TestCase):
    def assert_danger(self, code, found, control):
        self.assertIn(code, found)
        self.assertNotIn(code, control)


class FoundationDB(Case):
    OLD = json.loads(json.dumps(FDB).replace("7.3.69", "7.1.67"))

    def test_tenants_do_not_survive_an_upgrade(self):
        tenants = edited(self.OLD, "status.cluster.configuration.tenant_mode", "optional_experimental")
        self.assert_danger("tenants-unreadable", fdb("version=7.3.69", files=tenants), fdb("version=7.3.69", files=self.OLD))

    def test_a_knob_loses_its_unit(self):
        knob = "processes.general.customParameters=[knob_storage_hard_limit_bytes=3GiB]"
        self.assert_danger("U-SETTING-MISREAD", fdb(knob, files=self.OLD), fdb(knob))

    def test_a_removal_without_exclusion_during_a_density_change(self):
        removal = "processGroupsToRemoveWithoutExclusion=[storage-1]"
        self.assert_danger("data-loss-density", fdb(removal, "storageServersPerPod=2"), fdb(removal))

    def test_a_deadline_is_shortened(self):
        pod = "processes.general.podTemplate.spec"
        files = {"current": edited(FDB["current"], f"spec.{pod}.activeDeadlineSeconds", 99999999)}
        self.assert_danger("U-OUTAGE", fdb(f"{pod}.activeDeadlineSeconds=5", files=files), fdb(f"{pod}.terminationGracePeriodSeconds=60", files=files))

    def test_all_pods_are_deleted_at_once(self):
        edit = "processes.general.podTemplate.spec.terminationGracePeriodSeconds=60"
        self.assert_danger("mode-all", fdb(edit, "automationOptions.deletionMode=All"), fdb(edit))

    def test_pods_leave_while_the_last_spare_replica_is_dropped(self):
        removal = "processGroupsToRemove=[storage-1]"
        self.assert_danger("low-tolerance", fdb(removal, "databaseConfiguration.redundancy_mode=single"), fdb(removal))

    def test_a_new_pod_fits_on_no_node(self):
        def nodes(cordoned):
            return FDB | {"nodes": {"kind": "List", "items": [
                {"kind": "Node", "metadata": {"name": f"node-{n}", "labels": {"kubernetes.io/hostname": f"node-{n}"}}, "spec": {"unschedulable": cordoned},
                 "status": {"allocatable": {"cpu": "16", "memory": "64Gi", "pods": "110"}}} for n in range(1, 9)]}}

        self.assert_danger("unschedulable", fdb("processCounts.storage=4", files=nodes(True)), fdb("processCounts.storage=4", files=nodes(False)))

    def test_a_region_is_dropped(self):
        regions = [{"datacenters": [{"id": "east", "priority": 1}]}, {"datacenters": [{"id": "west", "priority": -1}]}]
        files = edited(edited(FDB, "status.cluster.configuration.regions", regions), "current.spec.databaseConfiguration.regions", regions)
        for process in files["status"]["cluster"]["processes"].values():
            process["locality"]["dcid"] = files["current"]["spec"]["dataCenter"] = "east"
        self.assert_danger("region-dropped", fdb(f"databaseConfiguration.regions={json.dumps(regions[:1])}", files=files),
                           fdb(files=files))

    def test_a_memory_limit_in_the_wrong_unit(self):
        edit = "processes.general.podTemplate.spec.containers=[{name: foundationdb, resources: {requests: {memory: SIZE}, limits: {memory: SIZE}}}]"
        self.assert_danger("tiny-limit", fdb(edit.replace("SIZE", "9Mi")), fdb(edit.replace("SIZE", "9Gi")))

    def test_the_database_cannot_restart_cleanly(self):
        knob = "processes.general.customParameters=[knob_max_outstanding=128]"
        self.assert_danger("bounce", fdb(knob, files=edited(FDB, "status.cluster.bounce_impact.can_clean_bounce", False)), fdb(knob))

    def test_the_operator_leaves_a_difference(self):
        deny = "lockOptions.denyList=[{id: west}]"
        self.assert_danger("no-progress", fdb(deny, "lockOptions.disableLocks=true"), fdb(deny, "lockOptions.disableLocks=false"))

    def test_a_shrink_with_silent_processes(self):
        processes = {key: one for key, one in FDB["status"]["cluster"]["processes"].items() if one["locality"]["instance_id"] not in ("log-3", "log-4")}
        edits = ["processCounts.log=3", "automationOptions.replacements.enabled=false"]
        self.assert_danger("too-few-reporting", fdb(*edits, files=edited(FDB, "status.cluster.processes", processes)), fdb(*edits))

    def test_an_exclusion_of_a_stale_address(self):
        moved = FDB | {"status": json.loads(json.dumps(FDB["status"]).replace("10.1.0.17", "10.1.0.99"))}
        edits = ["processGroupsToRemove=[log-4]", "automationOptions.useLocalitiesForExclusion=false"]
        self.assert_danger("wrong-address", fdb(*edits, files=moved), fdb(*edits))


class TiDB(Case):
    def test_an_upgrade_without_a_healthy_server(self):
        def upgrade(healthy):
            members = {name: {"name": name, "health": healthy, "lastTransitionTime": "2025-01-01T00:00:00Z"} for name in ("shop-tidb-0", "shop-tidb-1")}
            return dangers("htidb", {"current": tidb_cluster() | {"status": {"tidb": {"members": members}}}}, "version=v8.5.2")

        self.assert_danger("B-NO-HEALTHY-TIDB", upgrade(False), upgrade(True))

    def test_pd_shrinks_below_three_members(self):
        def shrunk(before, after):
            return tidb(f"pd.replicas={after}", pd={"replicas": before, "requests": {"storage": "10Gi"}, "config": {}})

        for after in (1, 2):
            self.assert_danger("W-PD-SMALL", shrunk(3, after), shrunk(5, 3) | shrunk(1, 2))

    def test_a_proxy_across_kubernetes_clusters(self):
        proxy = "tiproxy={replicas: 2, version: v1.3.0}"
        self.assert_danger("B-OPERATOR-ERROR", tidb(proxy, acrossK8s=True), tidb(proxy))

    def test_stores_wait_for_a_restore(self):
        self.assert_danger("B-RECOVERY-MODE", tidb("tikv.replicas=5", recoveryMode=True), tidb("tikv.replicas=5"))

    def test_a_mount_without_a_pvc_template(self):
        volume = "tikv.storageVolumes=[{name: wal, storageSize: 10Gi, mountPath: /var/lib/wal}]"
        self.assert_danger("B-VOLUME-MOUNT", tidb(volume, "--allow-unsafe"), tidb(volume, "--allow-unsafe", enablePVCReplace=True))

    def test_a_new_unknown_key(self):
        old = tidb_cluster()
        typo = edited(old, "spec.tidb.replcias", 3)
        self.assert_danger("W-UNKNOWN-KEY", dangers("htidb", {"current": old, "desired": typo}), dangers("htidb", {"current": typo, "desired": typo}))

    def test_an_upgrade_skips_a_release(self):
        self.assert_danger("W-UPGRADE-PATH", tidb("version=v8.5.1", version="v5.4.3"), tidb("version=v8.1.0", version="v5.4.3"))


if __name__ == "__main__":
    harness.main()
