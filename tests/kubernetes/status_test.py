#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""The plugin's handling of errors of pd-ctl and fdbcli. The texts follow the source code of those programs."""
import json

from databases import PD_RESPONSES
from recorded import PluginTest, example, main, pod
from server import assumptions

EXITED = "command terminated with exit code 1\n"
DISABLED = '[412] "[PD:placement:ErrPlacementDisabled]placement rules feature is disabled"\n\n'


class StatusTest(PluginTest):
    cluster, planner = "tc/shop", "htidb"

    def unchecked(self):
        """The assumptions about the database. The text and a replay of the saved directory must have them too."""
        done = self.save("--json", cluster=self.cluster)
        self.assertIn(done.returncode, (0, 3), done.stderr)
        plan = json.loads(done.stdout)
        found = {code: text for code, text in assumptions(plan).items() if "DATABASE-STATUS" in code or "RULES" in code}
        summary, replayed = (" ".join(self.run_tool(self.planner, "plan", "--current", self.saved, *more).stdout.split()) for more in ([], ["-v"]))
        for code, text in found.items():
            self.assertIn(code, summary)
            self.assertIn(" ".join(text.split()), replayed)
        return found


class Pd(StatusTest):
    def test_rules_are_switched_off(self):
        for output in (DISABLED, '[412] "placement rules feature is disabled"\n'):
            self.respond("placement-rules", output)
            self.assertEqual(self.unchecked(), {})
        self.respond("placement-rules", "", EXITED, 1)
        self.respond("config", json.dumps({"replication": {"max-replicas": 3, "enable-placement-rules": "false"}}))
        self.assertEqual(self.unchecked(), {})

    def test_file_with_rules_switched_off(self):
        self.save()
        (self.saved / "pd-rules.json").write_text(DISABLED)
        self.assertEqual(self.run_tool("htidb", "plan", "--current", self.saved).returncode, 0)

    def test_rules_query_fails(self):
        for response in (('[500] "no leader"\n',), ("[503] no leader\n",), ("no leader\n", EXITED, 1), ("", "no leader\n")):
            self.respond("placement-rules", *response)
            self.assertRegex(self.unchecked()["A-NO-PLACEMENT-RULES"], "placement-rules show failed in shop-pd-1: .*no leader")

    def test_one_query_fails(self):
        errors = {"store": 'Failed to get store: [500] "TiKV cluster not bootstrapped"', "health": '[500] "etcdserver: request timed out"',
                  "member": '{"header": {"error": {"type": 1, "message": "no leader"}}}', "config": "Failed to get config: [503] no leader"}
        for query, error in errors.items():
            self.respond(query, error + "\n")
            self.assertIn(error, self.unchecked()["A-NO-DATABASE-STATUS"])
            self.assertTrue((self.saved / "pd-rules.json").exists())
            self.respond(query, json.dumps(PD_RESPONSES[query]))

    def test_failed_query_is_not_quiet(self):
        self.assertEqual(self.save("--quiet-if-nothing", "--fail-on", "unchecked").stdout, "")
        self.respond("health", '[500] "no leader"\n')
        self.assertIn("Not checked", self.save("--quiet-if-nothing").stdout)
        self.assertEqual(self.save("--fail-on", "unchecked").returncode, 3)
        self.assertEqual(self.save("--quiet-if-nothing", "--no-exec").stdout, "")

    def test_store_limits_and_schedulers(self):
        limits = {str(store): {"add-peer": 40, "remove-peer": 15} for store in (1, 2, 3)}
        self.respond("limit", json.dumps(limits))
        self.respond("rule-group", '[{"id": "pd"}]')
        self.respond("schedulers", '["balance-region-scheduler", "evict-leader-scheduler"]')
        self.respond("evict-leader-scheduler", '{"store-id-ranges": {"2": []}, "batch": 3}')
        self.assertIn("keeps Region leaders away from store 2", " ".join(self.save().stdout.split()))
        self.assertEqual(json.loads((self.saved / "pd-limits.json").read_text()), limits)
        self.assertTrue((self.saved / "pd-rule-groups.json").exists())

    def test_store_limits_are_optional(self):
        for query in ("limit", "schedulers", "rule-group"):
            self.respond(query, "[503] no leader\n")
        self.assertEqual(self.save("--quiet-if-nothing", "--fail-on", "unchecked").stdout, "")
        self.assertFalse((self.saved / "pd-limits.json").exists())

    def test_pd_that_the_operator_cannot_reach(self):
        def is_outage(*words):
            report = json.loads(self.run_tool("kubectl-ballast", "status", self.cluster, "-n", "db", "--json", *words).stdout)
            return "no-pd-response" in [finding["code"] for finding in report["findings"]]

        self.serve(tidbclusters=[example("tidb.yaml")[0] | {"status": {"pd": {"synced": False}}}])
        self.assertFalse(is_outage())
        self.assertTrue(is_outage("--no-exec"))
        self.serve(tidbclusters=[example("tidb.yaml")[0] | {"status": {"pd": {"synced": False}, "tikv": {}, "tidb": {}}}], pods=self.pods[:3],
                   statefulsets=[{"kind": "StatefulSet", "metadata": {"name": "shop-pd", "labels": self.pods[0]["metadata"]["labels"]}}])
        self.assertFalse(is_outage("--no-exec"), "the cluster is being created")

    def test_second_pod_responds(self):
        self.respond("store@shop-pd-0", "Failed to get store: [503] no leader\n")
        self.assertEqual(self.unchecked(), {})

    def test_restart_is_not_a_deletion_of_the_pod(self):
        self.save()
        done = self.run_tool("htidb", "plan", "--current", self.saved, "--set", "version=v8.5.3", "--json")
        self.assertIn("restart-pod", done.stdout)
        self.assertNotRegex(done.stdout, "kubectl[^\"]* delete pod")


class Fdb(StatusTest):
    cluster, planner = "fdb/orders", "hfdb"

    def setUp(self):
        super().setUp()
        labels = {"foundationdb.org/fdb-cluster-name": "orders", "foundationdb.org/fdb-process-class": "storage"}
        self.serve(foundationdbclusters=example("fdb.yaml"),
                   pods=[pod(f"orders-storage-{i}", labels | {"foundationdb.org/fdb-process-group-id": f"storage-{i}"}) for i in (1, 2)])

    @staticmethod
    def status(available, *messages):
        return json.dumps({"client": {"database_status": {"available": available}, "messages": [{"name": name} for name in messages]}, "cluster": {}})

    def test_no_status(self):
        for response in (("Could not retrieve status json.\n\n",), ("{}\n",), ("", "Specified timeout reached -- exiting...\n" + EXITED, 1)):
            self.respond("fdbcli", *response)
            self.assertIn("".join(response[:2]).splitlines()[0], self.unchecked()["A-NO-DATABASE-STATUS"])

    def test_incomplete_status(self):
        self.respond("fdbcli", self.status(False, "status_incomplete_timeout"))
        self.assertIn("status_incomplete_timeout", self.unchecked()["A-PARTIAL-DATABASE-STATUS"])

    def test_first_pod_is_cut_off(self):
        self.respond("fdbcli@orders-storage-1", self.status(False, "quorum_not_reachable"))
        self.respond("fdbcli", self.status(True))
        self.assertEqual(self.unchecked(), {})
        self.assertNotIn("quorum_not_reachable", (self.saved / "status.json").read_text())

    def serve_upgrade(self, running, tags, sidecar="7.4.5-1", image_type="split"):
        """The spec asks for 7.4.5, and `tags` are those of the pods' main images. No fdbcli reaches a coordinator yet."""
        (cluster,) = example("fdb.yaml")
        cluster["spec"]["version"], cluster["metadata"]["generation"] = "7.4.5", 2
        cluster["status"] = {"runningVersion": running, "generations": {"reconciled": 1}}
        pods = []
        for number, tag in enumerate(tags, 1):
            labels = {"cluster-name": "orders", "process-class": "storage", "process-group-id": f"storage-{number}"}
            item = pod(f"orders-storage-{number}", {f"foundationdb.org/fdb-{key}": value for key, value in labels.items()})
            item["metadata"] |= {"annotations": {"foundationdb.org/image-type": image_type}, "creationTimestamp": f"2026-01-0{number}T00:00:00Z"}
            item["spec"]["containers"] = [{"name": "foundationdb", "image": f"registry:5000/fdb:{tag}"},
                                          {"name": "foundationdb-kubernetes-sidecar", "image": f"sidecar:{sidecar}"}]
            pods.append(item)
        self.serve(foundationdbclusters=[cluster], pods=pods)
        self.respond("fdbcli", self.status(False, "quorum_not_reachable"))

    def saved_availability(self):
        self.save(cluster=self.cluster)
        self.assertTrue((self.saved / "index.json").exists())
        file = self.saved / "status.json"
        return json.loads(file.read_text())["client"]["database_status"]["available"] if file.exists() else None

    def test_pod_with_the_running_version(self):
        self.respond("fdbcli@orders-storage-3", self.status(True))
        for tags in (["7.3.69", "7.3.69", "7.4.5-own@sha256:00", "7.3.69", "7.3.69"], ["blue", "blue", "green"]):
            self.serve_upgrade("7.4.5", tags)
            self.assertTrue(self.saved_availability(), tags)

    def test_fdbcli_that_the_sidecar_has_copied(self):
        for image_type, directory in (("split", "/var/dynamic-conf"), ("unified", "/var/fdb/shared-binaries")):
            for running in ("7.3.69", "7.4.5"):
                self.serve_upgrade(running, ["7.3.69"] * 3, image_type=image_type)
                script = self.directory / "fdbcli"
                script.write_text(f"case $* in *{directory}/bin/7.4.5/fdbcli*) echo '{self.status(True)}'; exit ;; esac; {script.read_text()}")
                self.assertTrue(self.saved_availability(), (image_type, running))

    def test_only_a_certain_version_proves_an_outage(self):
        for running, tag, sidecar, expected in (("7.4.5", "7.3.69", "7.3.69-1", None), ("7.3.69", "7.3.69", "7.4.5-1", None), ("7.4.5", "blue", "blue", None),
                                                ("7.4.5", "7.4.4", "7.4.5-1", False), ("7.3.69", "7.3.69", "7.3.69-1", False)):
            self.serve_upgrade(running, [tag] * 2, sidecar)
            self.assertIs(self.saved_availability(), expected, (running, tag, sidecar))


if __name__ == "__main__":
    main()
