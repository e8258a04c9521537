#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""From two manifests, hfdb and htidb list every difference, stop the known mistakes, and pass ordinary edits."""
import argparse
import copy
import json
import pathlib
import subprocess
import sys
import tempfile
import unittest

FDB = {"apiVersion": "apps.foundationdb.org/v1beta2", "kind": "FoundationDBCluster", "metadata": {"name": "shop", "namespace": "db"},
       "spec": {"version": "7.3.63", "processes": {"general": {"podTemplate": {"spec": {"containers": [
           {"name": "foundationdb", "resources": {"requests": {"cpu": "2", "memory": "16Gi"}}}]}}}}}}
TIDB = {"apiVersion": "pingcap.com/v1alpha1", "kind": "TidbCluster", "metadata": {"name": "shop", "namespace": "db"},
        "spec": {"version": "v8.5.1", "configUpdateStrategy": "RollingUpdate",
                 "pd": {"replicas": 3, "requests": {"storage": "10Gi"}, "config": "lease = 5\n"},
                 "tikv": {"replicas": 3, "requests": {"storage": "100Gi"}, "limits": {"memory": "16Gi"}, "config": ""},
                 "tidb": {"replicas": 2, "config": "", "service": {"type": "NodePort"}}}}
GROUP = {"apiVersion": "core.pingcap.com/v1alpha1", "kind": "TiKVGroup", "metadata": {"name": "kv", "namespace": "db"},
         "spec": {"cluster": {"name": "shop"}, "replicas": 3, "template": {"spec": {
             "version": "v8.5.2", "resources": {"memory": "8Gi"}, "volumes": [{"name": "data", "mounts": [{"type": "data"}], "storage": "100Gi"}]}}}}
PARAMETERS = "processes.general.customParameters"
CONTAINER = "processes.general.podTemplate.spec.containers.0"


def edited(manifest, **values):
    """A copy in which each dotted path below spec has the value, or is removed if that is None."""
    result = copy.deepcopy(manifest)
    for path, value in values.items():
        *parents, last = path.split(".")
        node = result["spec"]
        for key in parents:
            node = node[int(key)] if isinstance(node, list) else node.setdefault(key, {})
        if value is None:
            del node[last]
        else:
            node[last] = value
    return result


class Case(unittest.TestCase):
    bin = None

    def run_tool(self, before, after, *words):
        tool = "hfdb" if after["kind"] == "FoundationDBCluster" else "htidb"
        with tempfile.TemporaryDirectory() as directory:
            for name, manifest in (("before", before), ("after", after)):
                (pathlib.Path(directory) / name).write_text(json.dumps(manifest, indent=1))
            return subprocess.run([self.bin / tool, "plan", "--current=before", "--desired=after", *words], cwd=directory,
                                  capture_output=True, text=True, check=False)

    def plan(self, before, values, *words):
        done = self.run_tool(before, edited(before, **values), "--json", "--fail-on=danger", *words)
        self.assertIn(done.returncode, (0, 3), done.stderr)
        return json.loads(done.stdout) | {"fails": done.returncode == 3}

    def assert_results(self, plan, *expected):
        """The results of the checks of settings, versions and input that have not passed."""
        found = {(check["code"], "danger" if check.get("danger") else check["result"]) for check in plan["checks"]
                 if check["code"] in ("settings", "version", "input", "other") and check["result"] != "passed"}
        self.assertEqual(found, set(expected), plan.get("assessment"))
        self.assertEqual(plan["fails"], any(result == "danger" for _, result in found), plan.get("assessment"))

    def warning(self, plan, code):
        texts = [one["text"] for one in plan["warnings"] if one["code"] == code]
        self.assertTrue(texts, plan["warnings"])
        return " ".join(texts)


def coverage(plan):
    return {one["path"].removeprefix("spec."): one["coverage"] for one in plan["differences"]}


class OneDiff(Case):
    def test_a_default_that_is_written_out_is_no_change(self):
        labels = {"matchLabels": {"foundationdb.org/fdb-cluster-name": "shop"}, "processClassLabels": ["foundationdb.org/fdb-process-class"]}
        for before, values in [(FDB, {"labels": labels, "storageServersPerPod": 1, "databaseConfiguration.redundancy_mode": "double"}),
                               (TIDB, {"tikv.hostNetwork": False, "pd.maxFailoverCount": 3, "tikv.version": "v8.5.1",
                                       "tikv.limits.memory": "16384Mi"})]:
            plan = self.plan(before, values)
            self.assertEqual(plan["verdict"], "unchanged")
            self.assertLessEqual(set(coverage(plan).values()), {"no-effect"})

    def test_a_default_that_overrides_the_cluster_is_a_change(self):
        plan = self.plan(edited(TIDB, hostNetwork=True), {"tikv.hostNetwork": False})
        self.assertEqual(coverage(plan), {"tikv.hostNetwork": "unchecked"})

    def test_a_changed_type_is_a_change(self):
        plan = self.plan(TIDB, {"pd.config": 'lease = "5"\n'})
        self.assertEqual([(one["path"], one["from"], one["to"]) for one in plan["differences"]], [("spec.pd.config.lease", 5, "5")])
        self.assert_results(plan, ("settings", "danger"))

    def test_an_unclaimed_difference_is_named(self):
        for before, path, value, name in [
                (FDB, "mainContainer.imageConfigs", [{"baseImage": "mirror/fdb"}], "imageConfigs"),
                (FDB, CONTAINER + ".env", [{"name": "LEVEL", "value": "1"}], "LEVEL"),
                (FDB, "processes.general.podTemplate.metadata.annotations", {"sidecar.istio.io/inject": "true"}, "inject"),
                (TIDB, "tikv.baseImage", "mirror/tikv", "tikv.baseImage"), (TIDB, "pvReclaimPolicy", "Delete", "pvReclaimPolicy"),
                (TIDB, "tidb.service.type", "ClusterIP", "service.type")]:
            with self.subTest(path):
                plan = self.plan(before, {path: value})
                self.assert_results(plan, ("settings", "not_checked"))
                self.assertIn(name, plan["assessment"])

    def test_an_ordinary_edit_has_no_doubt(self):
        for before, values in [(FDB, {CONTAINER + ".resources.requests.cpu": "3"}), (FDB, {"minimumUptimeSecondsForBounce": 60}),
                               (TIDB, {"tidb.service.type": "LoadBalancer"}), (TIDB, {"tikv.replicas": 5, "tikv.labels": {"team": "a"}}),
                               (TIDB, {"pd.config": "# The lease in seconds.\nlease = 5\n", "tidb.replicas": 3})]:
            with self.subTest(values):
                plan = self.plan(before, values)
                self.assert_results(plan)
                self.assertEqual(set(coverage(plan).values()), {"planned"})

    def test_moving_settings_between_classes_lists_only_their_effect(self):
        before = edited(FDB, **{PARAMETERS: ["knob_max_outstanding=128"]})
        plan = self.plan(before, {PARAMETERS: None} | {f"processes.{name}.customParameters": ["knob_max_outstanding=128"]
                                                       for name in ("storage", "log", "stateless")})
        self.assertEqual(plan["verdict"], "unchanged")

    def test_the_summary_and_the_stored_plan_have_the_same_differences(self):
        after = edited(FDB, **{PARAMETERS: ["knob_max_outstanding=128"]})
        text = " ".join(self.run_tool(FDB, after).stdout.split())
        self.assertIn("customParameters.knob_max_outstanding: not set -> 128 (a performance or logging setting)", text)
        shown = subprocess.run([self.bin / "hplan", "show", "-"], input=self.run_tool(FDB, after, "--json").stdout, capture_output=True,
                               text=True, check=True)
        self.assertEqual(" ".join(shown.stdout.split()), text)


class FieldsOutsideTheCrd(Case):
    MISTAKES = (
        (FDB, "automationOptions.minimumUptimeSecondsForBounce", 60, "spec.minimumUptimeSecondsForBounce"),
        (FDB, CONTAINER + ".storageClassName", "fast", "volumeClaimTemplate.spec.storageClassName"),
        (FDB, CONTAINER + ".resources.limit", {"cpu": "4"}, '"limits"'),
        (FDB, "customParameters", ["knob_max_outstanding=128"], "spec.processes.general.customParameters"),
        (FDB, "instancesToRemove", ["storage-1"], '"processGroupsToRemove"'),
        (TIDB, "tidb.nodeSelecter", {"disk": "ssd"}, '"nodeSelector"'),
        (TIDB, "tikv.resources", {"requests": {"cpu": "4"}}, "spec.tikv.requests"),
        (TIDB, "tikv.podSecurityContext", {"fsGrup": 1}, '"fsGroup"'))

    def test_a_new_field_fails_the_gate_without_steps(self):
        for before, path, value, advice in self.MISTAKES:
            with self.subTest(path):
                plan = self.plan(before, {path: value})
                self.assert_results(plan, ("input", "danger"))
                self.assertIn(advice, " ".join(one["text"] for one in plan["warnings"]))
                self.assertEqual(plan["result"], "changes")
                self.assertEqual(plan["steps"], [])

    def test_removing_the_field_passes(self):
        for before, path, value, _ in self.MISTAKES:
            with self.subTest(path):
                self.assert_results(self.plan(edited(before, **{path: value}), {path: None}))

    def test_a_misplaced_field_takes_effect_when_it_is_moved(self):
        plan = self.plan(edited(FDB, customParameters=["cache_memory=2.5GiB"]), {"customParameters": None, PARAMETERS: ["cache_memory=2.5GiB"]})
        self.assert_results(plan, ("settings", "danger"))

    def test_a_field_that_stays_does_not_fail_another_edit(self):
        self.assert_results(self.plan(edited(TIDB, **{"tidb.nodeSelecter": {"disk": "ssd"}}), {"tidb.replicas": 3}))
        self.assert_results(self.plan(edited(FDB, colour="red"), {"processCounts.storage": 5}))

    def test_a_newer_operator_may_have_the_field(self):
        for before, version in [(FDB, "2.40.0"), (TIDB, "v1.7.0")]:
            plan = self.plan(before, {"newFeature": True}, "--operator-version", version)
            self.assertEqual(plan["verdict"], "unchecked")
            self.assertRegex(plan["headline"], r"^Incomplete plan.*spec\.newFeature")

    def test_the_repair_of_an_invalid_manifest_is_planned(self):
        self.assert_results(self.plan(edited(FDB, **{"processCounts.storge": 5}), {"processCounts.storge": None, "processCounts.storage": 5}))
        self.assert_results(self.plan(edited(FDB, **{PARAMETERS: ["datadir=/x"]}), {PARAMETERS: None}))
        for before, path, wrong, right in [(FDB, "databaseConfiguration.redundancy_mode", "tripple", "triple"), (TIDB, "tidb.replicas", "two", 2)]:
            with self.subTest(path):
                invalid = edited(before, **{path: wrong})
                self.assert_results(self.plan(invalid, {path: right}), ("input", "not_checked"))
                self.assertEqual(self.run_tool(invalid, invalid).returncode, 1)
                self.assertEqual(self.run_tool(before, invalid).returncode, 1)

    def test_a_proposed_format_says_so_first(self):
        plan = self.plan(TIDB, {"tikv.extra": [{"name": "big", "replicas": 3}]})
        self.assertRegex(plan["headline"], "^Proposal .no released operator accepts")
        self.assertTrue(plan["steps"])
        self.assertFalse(plan["fails"])


class Settings(Case):
    def test_a_value_that_the_server_rejects_is_a_danger(self):
        for before, path, value in [(FDB, PARAMETERS, ["cache_memory=2.5GiB"]), (FDB, PARAMETERS, ["memory=8Gi"]),
                                    (FDB, PARAMETERS, ["cache_memory=9GiB"]), (TIDB, "tikv.config", "[raftstore]\napply-pool-size = 'two'\n"),
                                    (TIDB, "pd.config", "lease = 5\n[schedule]\nleader-schedule-limit = 'x'\n")]:
            with self.subTest(value):
                plan = self.plan(before, {path: value})
                self.assertTrue(plan["fails"])
                self.warning(plan, "U-SETTING-REJECTED")

    def test_what_is_ignored_is_a_warning_with_the_correction(self):
        for before, path, value, advice in [(FDB, PARAMETERS, ["knob_fetch_keys_parallelism_bytes=5e6"], "5000000"),
                                            (FDB, PARAMETERS, ["knob_max_outstandng=128"], "knob_max_outstanding"),
                                            (TIDB, "tikv.config", "[raftstore]\napply-pool-sise = 3\n", "apply-pool-size"),
                                            (TIDB, "tikv.config", {"log": {"level": "warn"}}, "TOML text")]:
            with self.subTest(value):
                plan = self.plan(before, {path: value})
                self.assert_results(plan, ("settings", "failed"))
                self.assertIn(advice, self.warning(plan, "W-SETTING-IGNORED"))

    def test_a_dropped_setting_is_not_quiet(self):
        done = self.run_tool(edited(TIDB, **{"tikv.config": {}}), edited(TIDB, **{"tikv.config": {"log": {"level": "warn"}}}), "--quiet-if-nothing")
        self.assertIn("W-SETTING-IGNORED", done.stdout)
        self.assertNotIn("Restart", done.stdout)

    def test_a_mapping_that_the_operator_cannot_decode_is_blocked(self):
        self.assertEqual(self.plan(TIDB, {"tikv.config": {"storage": {"reserve-space": 0}}})["verdict"], "blocked")
        self.assert_results(self.plan(TIDB, {"tikv.config": {"storage": {"reserve-space": "1GB"}}}))

    def test_valid_tuning_passes_and_is_named(self):
        for before, path, value, name in [(FDB, PARAMETERS, ["cache_memory=3GiB"], "cache_memory"),
                                          (TIDB, "tikv.config", "[raftstore]\napply-pool-size = 3\n", "apply-pool-size")]:
            plan = self.plan(before, {path: value})
            self.assert_results(plan)
            self.assertEqual(set(coverage(plan).values()), {"tuning"})
            self.assertIn(name, plan["assessment"])

    def test_another_spelling_of_a_parameter_has_no_doubt(self):
        self.assert_results(self.plan(edited(FDB, **{PARAMETERS: ["cache-memory=3GiB"]}), {PARAMETERS: ["cache_memory=3GiB"]}))

    def test_zero_is_a_warning(self):
        self.warning(self.plan(FDB, {PARAMETERS: ["knob_max_outstanding=0"]}), "W-SETTING-UNUSUAL")

    def test_a_sensitive_setting_stays_unchecked_by_name(self):
        plan = self.plan(TIDB, {"tidb.config": "[security]\nskip-grant-table = true\n"})
        self.assertNotEqual(coverage(plan)["tidb.config.security.skip-grant-table"], "tuning")
        self.assertIn("skip-grant-table", json.dumps([plan["checks"], plan["warnings"]]))

    def test_memory_is_compared_with_the_container(self):
        caches = edited(FDB, **{PARAMETERS: ["memory=12GiB", "cache_memory=6GiB"]})
        self.assert_results(self.plan(caches, {"storageServersPerPod": 2}), ("settings", "failed"))
        self.assertTrue(self.plan(caches, {"storageServersPerPod": 3})["fails"])
        self.assert_results(self.plan(edited(caches, storageServersPerPod=3), {"storageServersPerPod": 2}))
        self.assertTrue(self.plan(TIDB, {"tikv.config": "[storage.block-cache]\ncapacity = '20GB'\n"})["fails"])
        self.warning(self.plan(TIDB, {"tikv.config": "memory-usage-limit = '20GB'\n"}), "W-SETTINGS-CONFLICT")

    def test_a_cache_that_does_not_fit_may_not_grow(self):
        full = edited(TIDB, **{"tikv.config": "[storage.block-cache]\ncapacity = '16GB'\n"})
        self.assertTrue(self.plan(full, {"tikv.config": "[storage.block-cache]\ncapacity = '64GB'\n"})["fails"])
        self.assertFalse(self.plan(full, {"tikv.replicas": 4})["fails"])

    def test_the_resources_of_a_group_are_its_limits(self):
        self.assertTrue(self.plan(GROUP, {"template.spec.config": "[storage.block-cache]\ncapacity = '12GB'\n"})["fails"])
        self.assert_results(self.plan(GROUP, {"template.spec.config": "[storage.block-cache]\ncapacity = '4GB'\n"}))

    def test_a_pod_that_cannot_start_is_a_danger(self):
        for before, path, value in [(FDB, CONTAINER + ".name", "fdb"), (FDB, CONTAINER + ".resources.requests.memory", "8m"),
                                    (TIDB, "tikv.limits.memory", "8M"), (TIDB, "tikv.imagePullPolicy", "always")]:
            with self.subTest(path):
                self.assertTrue(self.plan(before, {path: value})["fails"])

    def test_the_operator_keeps_a_whole_float_of_a_mapping(self):
        self.assertFalse(self.plan(TIDB, {"pd.config": {"schedule": {"tolerant-size-ratio": 5.0}}})["fails"])

    def test_settings_after_invalid_toml_are_not_checked(self):
        plan = self.plan(edited(TIDB, **{"tikv.config": "[storage\n"}), {"tikv.config": "[storage]\nreserve-space = '2GB'\n"})
        self.assertEqual(coverage(plan)["tikv.config"], "unchecked")

    def test_reserved_space_is_compared_with_the_volume(self):
        self.assertIn("reserve-space", self.warning(self.plan(TIDB, {"tikv.config": "[storage]\nreserve-space = '200GB'\n"}), "W-SETTINGS-CONFLICT"))

    def test_the_engine_of_the_wiggle_rewrites_the_data(self):
        wiggle = edited(FDB, databaseConfiguration={"perpetual_storage_wiggle": 1, "storage_migration_type": "gradual"})
        engine = {"databaseConfiguration.perpetual_storage_wiggle_engine": "ssd-rocksdb-v1"}
        self.warning(self.plan(wiggle, engine), "wiggle-engine")
        self.assert_results(self.plan(FDB, engine))


class Pods(Case):
    """rules_test.py runs the examples of each rule. These tests cover how the planners build the pods for them."""

    def test_every_object_that_gets_a_covered_field_is_examined(self):
        labels = {"team": "Data Platform"}
        for before, path, value in [
                (FDB, "processes.stateless.podTemplate.metadata.labels", labels), (FDB, "processes.log.volumeClaimTemplate.metadata.labels", labels),
                (FDB, "configMap.metadata.labels", labels), (FDB, "labels.resourceLabels", labels),
                (FDB, "processes.general.volumeClaimTemplate.spec.storageClassName", "Fast_SSD"),
                (TIDB, "labels", labels), (TIDB, "discovery.labels", labels), (TIDB, "tidb.service.labels", labels),
                (TIDB, "tidb.slowLogTailer.requests", {"mem": "1Gi"}),
                (GROUP, "template.metadata.labels", labels)]:
            with self.subTest(path):
                self.warning(self.plan(before, {path: value}), "W-INVALID-TEMPLATE")

    def test_an_invalid_template_counts_until_it_is_repaired(self):
        for base, labels, count in [(FDB, "processes.general.podTemplate.metadata.labels", "processCounts.storage"), (TIDB, "tikv.labels", "tikv.replicas")]:
            invalid = edited(base, **{labels: {"team": "a b"}})
            self.warning(self.plan(invalid, {count: 7}), "W-INVALID-TEMPLATE")
            self.assert_results(self.plan(invalid, {labels: {"team": "a"}}))

    def test_the_write_ahead_log_must_stay_on_its_volume(self):
        def volumes(path):
            return {"tikv.storageVolumes": [{"name": "wal", "storageSize": "9Gi", "mountPath": path}]}

        unused = edited(TIDB, **volumes("/wal"))
        self.assertFalse(self.plan(unused, volumes("/log"))["fails"])
        self.warning(self.plan(edited(unused, **{"tikv.config": "[rocksdb]\nwal-dir = '/wal/kv'\n"}), volumes("/log")), "U-DATA-LOSS")

    def test_a_volume_with_the_name_of_the_data_volume(self):
        self.warning(self.plan(FDB, {"processes.general.podTemplate.spec.volumes": [{"name": "data", "emptyDir": {}}]}), "U-DATA-LOSS")
        self.assertFalse(self.plan(TIDB, {"tikv.additionalVolumes": [{"name": "tikv", "emptyDir": {}}]})["fails"])

    def test_the_image_of_the_database_is_examined(self):
        for before, path, value in [(TIDB, "tidb.baseImage", "pingcap/tidb:v8.5.1"), (GROUP, "template.spec.image", "PingCAP/TiKV"),
                                    (FDB, "mainContainer.imageConfigs", [{"baseImage": "https://example.com/fdb"}])]:
            self.warning(self.plan(before, {path: value}), "U-DOES-NOT-START")

    def test_an_overlay_sets_the_limits_of_the_server(self):
        def limits(**amounts):
            return {"template.spec.overlay.pod.spec.containers": [{"name": "tikv", "resources": {"limits": amounts}}]}

        before = edited(GROUP, **{"template.spec.config": "[storage]\nscheduler-worker-pool-size = 8\n"}, **limits(cpu="8"))
        self.assert_results(self.plan(before, limits(cpu="16", memory="9Gi")))
        self.warning(self.plan(before, limits(cpu="4")), "U-SETTING-REJECTED")

    def test_a_new_storage_class_is_not_safe_without_the_classes(self):
        self.assert_results(self.plan(GROUP, {"template.spec.volumes.0.storageClassName": "made-up"}), ("settings", "not_checked"))

    def test_resuming_a_suspended_cluster_starts_its_pods(self):
        suspended = edited(TIDB, suspendAction={"suspendStatefulSet": True})
        self.assertTrue(self.plan(suspended, {"suspendAction": None})["steps"])
        self.assertEqual(self.plan(suspended, {})["steps"], [])


class Upgrades(Case):
    def test_a_documented_path_passes(self):
        self.assert_results(self.plan(edited(TIDB, version="v7.5.1"), {"version": "v8.5.1"}))
        self.assert_results(self.plan(edited(FDB, version="7.1.57"), {"version": "7.3.63"}))

    def test_a_path_that_skips_a_release_is_reported(self):
        self.assert_results(self.plan(edited(TIDB, version="v5.4.3"), {"version": "v8.5.1"}), ("version", "danger"))
        self.assert_results(self.plan(edited(FDB, version="7.1.57"), {"version": "7.4.5"}), ("version", "failed"))

    def test_a_setting_that_the_new_series_removes_is_reported(self):
        plan = self.plan(edited(TIDB, version="v7.5.1", **{"tidb.config": "[binlog]\nwrite-timeout = '20s'\n"}), {"version": "v8.5.1"})
        self.assertIn("binlog", self.warning(plan, "W-SETTING-IGNORED"))

    def test_an_upgrade_that_ends_a_misreading_passes(self):
        self.assert_results(self.plan(edited(FDB, version="7.1.57", **{PARAMETERS: ["knob_fetch_keys_parallelism_bytes=5e6"]}), {"version": "7.3.63"}))

    def test_a_downgrade_through_the_image_is_a_danger(self):
        self.warning(self.plan(GROUP, {"template.spec.image": "pingcap/tikv:v7.5.0"}), "W-DOWNGRADE")

    def test_unknown_versions_are_never_safe(self):
        for before, version in [(edited(TIDB, version="nightly"), "latest"), (TIDB, "nightly"), (TIDB, "v8.5.1-rc.1"), (TIDB, "v12.1.0"), (FDB, "9.1.0")]:
            with self.subTest(version):
                plan = self.plan(before, {"version": version})
                self.assertIn(("version", "not_checked"), {(check["code"], check["result"]) for check in plan["checks"]})


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", required=True, type=pathlib.Path)
    options, rest = parser.parse_known_args()
    Case.bin = options.bin.resolve()
    unittest.main(argv=[sys.argv[0], *rest])
