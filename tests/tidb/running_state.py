#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""htidb judges an edit by what runs, which can differ from the current spec."""
import json
import unittest

from manifests import NOW, Htidb, codes, edited, groups, part, run_tests, subjects, tidb_cluster


def running(component, config="", env=(), labels=None, **pod):
    """The StatefulSet and the ConfigMap that the operator last wrote."""
    name = f"shop-{component}"
    main = {"name": component, "image": f"pingcap/{component}:v8.5.1", "env": list(env)}
    containers = [main, {"name": "slowlog"}] if component == "tidb" else [main]
    volumes = [{"name": "config", "configMap": {"name": f"{name}-1234567"}}]
    template = {"metadata": {"labels": labels or {}}, "spec": {"containers": containers, "volumes": volumes} | pod}
    applied = {"pingcap.com/last-applied-configuration": json.dumps({"template": template})}
    spec = {"replicas": tidb_cluster()["spec"][component]["replicas"], "template": template}
    return [{"kind": "StatefulSet", "metadata": {"name": name, "annotations": applied}, "spec": spec},
            {"kind": "ConfigMap", "metadata": {"name": f"{name}-1234567"}, "data": {"config-file": config}}]


def stores(count, used_gib, first="Up", regions=900):
    """The first store has the given state and number of Regions."""
    sizes = {"capacity": "100GiB", "available": f"{100 - used_gib}GiB", "used_size": f"{used_gib}GiB"}
    return {"stores": [{"store": {"id": i + 1, "address": f"shop-tikv-{i}.shop-tikv-peer.db.svc:20160", "state_name": "Up" if i else first},
                        "status": sizes | {"region_count": 900 if i else regions}} for i in range(count)]}


def plan(*assignments, **files):
    return Htidb().plan(*(f"--set={one}" for one in assignments), **{"current": tidb_cluster()} | files)


def text(*assignments, **files):
    done = Htidb().run("plan", *(f"--set={one}" for one in assignments), **{"current": tidb_cluster()} | files)
    assert done.returncode in (0, 3), done.stderr
    return " ".join(done.stdout.split())


def resumed(path, value, kube, *assignments):
    """The operator stores a config as TOML text, and would drop newer settings from a mapping."""
    component, is_setting, setting = path.partition(".config.")
    if is_setting:
        table, _, key = setting.rpartition(".")
        path, value = f"{component}.config", (f"[{table}]\n" if table else "") + f"{key} = {json.dumps(value)}\n"
    return plan("paused=false", *assignments, current=edited(tidb_cluster(paused=True), f"spec.{path}", value), kube=kube)


class PendingEdits(unittest.TestCase):
    def test_an_unsafe_edit_is_blocked_until_it_is_reverted(self):
        for component, path, value, old, code in [
            ("tikv", "tikv.config.storage.api-version", 2, "1", "U-CONFIG-SETTING"),
            ("tidb", "tidb.config.port", 3306, "4000", "U-CONFIG-SETTING"),
            ("pd", "tlsCluster.enabled", True, "false", "U-FIELD-CHANGE"),
        ]:
            with self.subTest(path):
                self.assertIn(code, codes(resumed(path, value, running(component))))
                self.assertNotIn(code, codes(resumed(path, value, running(component), f"{path}={old}")))

    def test_a_setting_that_already_runs_is_not_blocked(self):
        self.assertNotIn("U-CONFIG-SETTING", codes(resumed("tikv.config.storage.api-version", 2, running("tikv", "[storage]\napi-version = 2"))))

    def test_a_field_restarts_pods_until_it_runs(self):
        spread = {"topologyKey": "zone", "maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule", "labelSelector": {"matchLabels": {"a": "b"}}}
        unlimited = [{"name": "CAPACITY", "value": "0"}]
        for path, value, applied in [
            ("tikv.config.security.redact-info-log", True, {"config": "[security]\nredact-info-log = true\nca-path = '/ca.crt'"}),
            ("tikv.config.log.file.max-backups", 3, {"config": "[log.file]\nmax-backups = 3"}),
            ("tikv.labels", {"app.kubernetes.io/part-of": "a"}, {"labels": {"app.kubernetes.io/part-of": "a", "app.kubernetes.io/name": "b"}}),
            ("topologySpreadConstraints", [{"topologyKey": "zone"}], {"topologySpreadConstraints": [spread]}),
            ("tikv.limits.storage", "80Gi", {"env": [{"name": "CAPACITY", "value": "80GB"}]}),
            ("tikv.limits.storage", "80G", {"env": [{"name": "CAPACITY", "value": "76293MB"}]}),
        ]:
            with self.subTest(path):
                plans = [resumed(path, value, running("tikv", env=unlimited)), resumed(path, value, running("tikv", **applied)),
                         resumed("paused", True, running("tikv", **applied))]
                self.assertEqual([len(subjects(one, "restart-pod")) for one in plans], [4, 0, 4])

    def test_an_edit_that_the_operator_has_not_applied(self):
        current = edited(tidb_cluster(), "spec.tidb.config.token-limit", 9) | {"status": {"tidb": {"phase": "Normal"}}}
        default = "[log.file]\nmax-backups = 3"
        self.assertIn("W-NOT-SETTLED", codes(plan(current=current, kube=running("tidb", default))))
        self.assertIn("No changes", text(current=current, kube=running("tidb", "token-limit = 9\n" + default)))

    def test_stages_wait_for_a_running_rollout(self):
        rolling = {"phase": "Upgrade", "statefulSet": {"replicas": 4, "currentRevision": "a", "updateRevision": "b"}}
        current = [tidb_cluster() | {"status": {"tikv": rolling}}, part()]
        self.assertIn("wait for the rollout of shop-tikv", text("big.version=v8.5.2", current=current))
        self.assertNotIn("wait for the rollout", text("version=v8.5.2", "big.version=v8.5.2", current=[tidb_cluster(), part()]))


class Stores(unittest.TestCase):
    def test_the_data_of_lost_stores_also_needs_space(self):
        current = edited(tidb_cluster(), "spec.tikv.replicas", 5)
        for state, regions, fits in (("Up", 900, True), ("Offline", 900, False), ("Down", 900, False), ("Down", 0, True)):
            found = codes(plan("tikv.replicas=4", current=current, pd=stores(5, 56, state, regions)))
            self.assertEqual("W-DRAIN-NO-ROOM" not in found, fits, state)

    def test_the_limit_of_a_new_store_is_its_capacity(self):
        for limit, fits in (("20Gi", False), ("900Gi", True)):
            found = codes(plan("+big.tikv.requests.storage=1Ti", f"big.tikv.limits.storage={limit}", "tikv.replicas=0", pd=stores(4, 50)))
            self.assertEqual("W-DRAIN-NO-ROOM" not in found, fits, limit)

    def test_a_failover_pod_stays_until_it_is_recovered(self):
        current = edited(tidb_cluster(), "status.tikv.failureStores.1", {"podName": "shop-tikv-0", "storeID": "1", "createdAt": NOW})
        current["status"]["tikv"]["failoverUID"] = "f00d"
        for edit, after in (("version=v8.5.2", 5), ("tikv.replicas=5", 6), ("tikv.recoverFailover=true", 4)):
            self.assertEqual(plan(edit, current=current, pd=stores(5, 10))["after"]["tikv/default"]["replicas"], after, edit)

    def test_an_expansion_is_safe_only_with_its_storage_class(self):
        default = {"name": "ssd", "annotations": {"storageclass.kubernetes.io/is-default-class": "true"}}
        pvs = {"kind": "StorageClass", "metadata": default, "allowVolumeExpansion": True}
        for current, edit in ((tidb_cluster(), "tikv.requests.storage=1Ti"), (groups(), "kv.template.spec.volumes[0].storage=1Ti")):
            self.assertIn("whether the volumes can grow", text(edit, current=current))
            self.assertNotIn("whether the volumes can grow", text(edit, current=current, pvs=pvs))


class Connections(unittest.TestCase):
    def test_a_joining_cluster_needs_the_same_tls_setting(self):
        for main, joining in ((False, False), (False, True), (True, False), (True, True)):
            found = codes(plan(current=tidb_cluster(tlsCluster={"enabled": main}), desired=edited(part(), "spec.tlsCluster.enabled", joining)))
            self.assertEqual("U-TLS-MISMATCH" in found, main != joining)
        self.assertNotIn("U-TLS-MISMATCH", codes(plan("+olap.tidb.replicas=2", current=tidb_cluster(tlsCluster={"enabled": True}))))

    def test_the_port_of_a_group_must_also_be_in_its_config(self):
        port = "sql.template.spec.server.ports.client.port=3306"
        self.assertIn("U-CONFIG-SETTING", codes(plan(port, current=groups())))
        self.assertNotIn("U-CONFIG-SETTING", codes(plan(port, "sql.template.spec.config.port=3306", current=groups())))

    def test_source_ranges(self):
        for cidr, is_valid in (("10.0.0.0/24", True), (" fd00::/64", True), ("10.0.0/24", False), ("10.0.0.0/33", False), ("10.0.0.0", False),
                               ("10.0. 0.0/24", False)):
            self.assertEqual("B-INVALID-SPEC" not in codes(plan(f"tidb.service.loadBalancerSourceRanges=['{cidr}']")), is_valid, cidr)


if __name__ == "__main__":
    run_tests(__doc__)
