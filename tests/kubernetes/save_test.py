#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""kubectl ballast --save: what it keeps of each object, and which files it may replace."""
import json
import os
import re
import resource as limits
import shutil

from recorded import PluginTest, example, main, owned, pod, tidb_labels
from server import resource


def annotated(kind, name, labels=None, **fields):
    item = resource(kind, name, "db", labels=labels, **fields)
    item["metadata"]["annotations"] = {"note": f"secret-of-{name}."}
    return item


class Content(PluginTest):
    def expect_whole(self, items, cluster="tc/shop"):
        done = self.save("--no-exec", cluster=cluster)
        self.assertIn(done.returncode, (0, 3), done.stderr)
        text = "".join(file.read_text() for file in self.saved.iterdir())
        self.assertEqual(set(re.findall(r"secret-of-([\w-]+)\.", text)), {item["metadata"]["name"] for item in items})
        return text

    def test_tidb_v1(self):
        version = "pingcap.com/v1alpha1"
        sets = [owned(annotated("StatefulSet", f"{name}-tikv", tidb_labels("tikv"), spec={"replicas": 3}), "TidbCluster", name, version)
                for name in ("shop", "shop-tikv")]
        own = [*self.pods, owned(pod("shop-discovery-1-a", tidb_labels("discovery")), "ReplicaSet", "shop-discovery-1")]
        others = [pod("shop-api", {"app": "shop"}), pod("shop-tidb-proxy", tidb_labels("tidb", manager="Helm")),
                  owned(pod("shop-monitor-0", tidb_labels("monitor")), "StatefulSet", "shop-monitor"),
                  owned(pod("shop-tidb-backup", tidb_labels("tidb")), "Job", "backup"),
                  owned(pod("shop-tikv-tikv-0", tidb_labels("tikv")), "StatefulSet", "shop-tikv-tikv"),
                  pod("other-tikv-0", tidb_labels("tikv")), pod("my-shop-tikv-0", tidb_labels("tikv", "my-shop"))]
        claims = [annotated("PersistentVolumeClaim", "tikv-shop-tikv-0", tidb_labels("tikv")),
                  annotated("PersistentVolumeClaim", "shop-uploads", spec={"volumeName": "volume-7"})]
        node = annotated("Node", "worker", status={"allocatable": {"cpu": "8", "memory": "8Gi"}})
        storage_class = annotated("StorageClass", "fast", provisioner="disks.example", parameters={"key": "secret-of-storage."})
        self.serve(pods=own + others, statefulsets=[*sets, annotated("StatefulSet", "shop-cache")], persistentvolumeclaims=claims,
                   nodes=[node], storageclasses=[storage_class])
        text = self.expect_whole([*own, sets[0], claims[0]])
        for needed in ("shop-api", "volume-7", "disks.example"):
            self.assertIn(needed, text)

    def test_config_maps_are_read_while_edits_can_wait(self):
        own = owned(annotated("ConfigMap", "shop-tikv-313", tidb_labels("tikv")), "TidbCluster", "shop", "pingcap.com/v1alpha1")
        self.serve(configmaps=[own, annotated("ConfigMap", "shop-settings")])
        self.expect_whole(self.pods)
        self.serve(tidbclusters=[example("tidb.yaml")[0] | {"status": {"pd": {"phase": "Upgrade"}}}])
        self.expect_whole([*self.pods, own])

    def test_the_service_of_tidb_is_compared(self):
        cluster = example("tidb.yaml")
        cluster[0]["spec"]["tidb"]["service"] = {"type": "NodePort"}
        own = owned(annotated("Service", "shop-tidb", tidb_labels("tidb")), "TidbCluster", "shop", "pingcap.com/v1alpha1")
        self.serve(tidbclusters=cluster, services=[own, annotated("Service", "shop-api")])
        self.expect_whole([*self.pods, own])
        self.assertIn("annotations of Service shop-tidb differ", self.save().stdout)
        self.respond("services", "", 'services is forbidden: User "ci" cannot list resource "services"', 1)
        self.assertIn("TiDB's Service (give access to the Services)", " ".join(self.save().stdout.split()))

    def test_instance_label_of_the_tidb_cluster(self):
        cluster = example("tidb.yaml")
        cluster[0]["metadata"]["labels"] = {"app.kubernetes.io/instance": "release"}
        own = [pod("shop-pd-0", tidb_labels("pd", "release"))]
        self.serve(tidbclusters=cluster, pods=[*own, pod("other-pd-0", tidb_labels("pd", "release"))])
        self.expect_whole(own)

    def test_tidb_v2(self):
        def labels(cluster, component):
            return {"pingcap.com/managed-by": "tidb-operator", "pingcap.com/cluster": cluster, "pingcap.com/component": component}

        version = "core.pingcap.com/v1alpha1"
        cluster, *groups = example("tidb-v2.yaml")
        own = [owned(pod("a-pd-abcdef", labels("ledger", "pd")), "PD", "a-abcdef", version)]
        others = [owned(pod("b-pd-abcdef", labels("ledger-eu", "pd")), "PD", "b-abcdef", version),
                  owned(pod("ledger-backup", labels("ledger", "tikv")), "Job", "backup"), pod("ledger-api", {"pingcap.com/cluster": "ledger"})]
        self.serve(clusters=[cluster], pdgroups=groups, pods=own + others)
        self.expect_whole(own, "cluster/ledger")

    def test_foundationdb(self):
        def labels(number):
            return client | {"foundationdb.org/fdb-process-group-id": f"storage-{number}", "foundationdb.org/fdb-process-class": "storage"}

        client = {"foundationdb.org/fdb-cluster-name": "orders"}
        version = "apps.foundationdb.org/v1beta2"
        own = [owned(pod("orders-storage-1", labels(1)), "FoundationDBCluster", "orders", version), pod("orders-storage-2", labels(2))]
        others = [owned(pod("orders-client", client), "ReplicaSet", "client"),
                  owned(pod("orders-eu-storage-3", labels(3)), "FoundationDBCluster", "orders-eu", version)]
        services = [annotated("Service", "orders", client), annotated("Service", "orders-api", client)]
        self.serve(foundationdbclusters=example("fdb.yaml"), pods=own + others, services=services)
        self.expect_whole([*own, services[0]], "fdb/orders")


class Files(PluginTest):
    def listing(self):
        return {file.name: os.readlink(file) if file.is_symlink() else file.read_text() for file in self.saved.iterdir()}

    def expect_saved(self, *words):
        done = self.save(*words)
        self.assertEqual(done.returncode, 0, done.stderr)

    def expect_rejected(self, cause, **options):
        before = self.listing()
        done = self.save(**options)
        self.assertEqual((done.returncode, self.listing()), (1, before))
        self.assertIn(cause, done.stderr)

    def save_without_checksums(self):
        self.expect_saved()
        index = self.saved / "index.json"
        index.write_text(re.sub(r',\s*"sha256":\s*\{.*?\}', "", index.read_text()))
        self.assertNotIn("sha256", json.loads(index.read_text()))

    def test_files_are_private_in_an_existing_directory(self):
        self.saved.mkdir(0o755)
        self.expect_saved()
        self.assertEqual({file.stat().st_mode & 0o777 for file in self.saved.iterdir()}, {0o600})

    def test_second_save_replaces_only_the_first(self):
        self.expect_saved()
        for name in ("notes.txt", "status.json"):
            (self.saved / name).write_text("mine")
        self.expect_saved("--no-exec")
        self.assertEqual(self.listing().keys(), {"index.json", "current.json", "kube.json", "notes.txt", "status.json"})

    def test_foreign_index(self):
        self.saved.mkdir()
        (self.saved / "nodes.json").write_text("mine")
        for text in ("", '{"pages":[]}\n', '{"format":1,"files":{"nodes":["nodes.json"]}}\n'):
            (self.saved / "index.json").write_text(text)
            self.expect_rejected("expected an empty directory")

    def test_edited_files(self):
        for name in ("current.json", "index.json"):
            self.expect_saved()
            (self.saved / name).write_text((self.saved / name).read_text().replace("shop", "shoe"))
            self.expect_rejected(name)
            shutil.rmtree(self.saved)

    def test_name_is_taken(self):
        self.expect_saved("--no-exec")
        (self.saved / "pd-store.json").symlink_to(self.directory / "missing")
        self.expect_rejected("pd-store.json")
        self.assertFalse((self.directory / "missing").exists())

    def test_file_was_replaced_by_a_link(self):
        self.expect_saved()
        (self.saved / "kube.json").rename(self.directory / "moved")
        (self.saved / "kube.json").symlink_to(self.directory / "moved")
        self.expect_rejected("kube.json")

    def test_failed_write_keeps_the_earlier_save(self):
        self.expect_saved()
        self.expect_rejected("kube.json", preexec_fn=lambda: limits.setrlimit(limits.RLIMIT_FSIZE, (2000, 2000)))

    def test_save_without_checksums_is_replaced(self):
        self.save_without_checksums()
        self.assertEqual(self.run_tool("htidb", "plan", "--current", self.saved).returncode, 0)
        self.expect_saved("--no-exec")
        self.assertNotIn("pd-store.json", self.listing())

    def test_edited_save_without_checksums(self):
        self.save_without_checksums()
        later = (self.saved / "index.json").stat().st_mtime + 1
        os.utime(self.saved / "kube.json", (later, later))
        self.expect_rejected("kube.json")


class Roll(PluginTest):
    def setUp(self):
        super().setUp()
        self.serve(nodes=[resource("Node", "worker", status={"allocatable": {"cpu": "8", "memory": "8Gi"}})])

    def roll(self, *words, **options):
        return self.run_tool("kubectl-ballast", "roll", "-n", "db", "--save", self.saved, *words, **options)

    def listing(self):
        return {str(file.relative_to(self.saved)): file.read_bytes() for file in self.saved.rglob("*") if file.is_file()}

    def test_files_are_private_in_an_existing_directory(self):
        self.saved.mkdir(0o755)
        self.assertNotEqual(self.roll().returncode, 1)
        self.assertLessEqual({"pool.json", "db_tc_shop/current.json"}, self.listing().keys())
        self.assertEqual([path for path in self.saved.rglob("*") if path.stat().st_mode & 0o077], [])

    def test_failed_write_keeps_the_earlier_save(self):
        self.roll()
        before = self.listing()
        self.serve(tidbclusters=[example("tidb.yaml")[0] | {"status": {"pd": {"phase": "Upgrade"}}}])
        for size in (0, *(len(text) - 1 for text in before.values())):
            done = self.roll(preexec_fn=lambda size=size: limits.setrlimit(limits.RLIMIT_FSIZE, (size, size)))
            self.assertEqual((done.returncode, self.listing()), (1, before))
        self.assertNotEqual(self.roll().returncode, 1)
        self.assertNotEqual(self.listing(), before)

    def test_second_save_removes_the_files_that_it_lacks(self):
        self.roll()
        self.assertIn("db_tc_shop/pd-store.json", self.listing())
        self.roll("--no-exec")
        self.assertNotIn("db_tc_shop/pd-store.json", self.listing())

    def test_foreign_directory(self):
        self.saved.mkdir()
        (self.saved / "pool.json").write_text("mine")
        self.assertIn("expected a new or empty directory", self.roll().stderr)
        self.assertEqual(self.listing(), {"pool.json": b"mine"})


if __name__ == "__main__":
    main()
