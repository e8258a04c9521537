#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""hfdb and what surrounds the database: clients, backups, tenants, and coordinators that cannot be found."""
import argparse
import json
import pathlib
import random
import sys
import unittest

from fdb_sites import client_section, database_files, run

OPTIONS = argparse.Namespace()
SPEC = {"version": "7.1.67", "processCounts": {"storage": 3, "log": 4, "stateless": 2}}
OLD = ["7.1.67"]


class Case(unittest.TestCase):
    spec = SPEC

    def setUp(self):
        self.files = database_files(OPTIONS.bin / "hfdb", {"bank": self.spec})
        self.cluster = self.files["status"]["cluster"]

    def hfdb(self, *words):
        self.done = run(OPTIONS.bin / "hfdb", self.files, *words)
        return self.done.stdout

    def upgrade(self, *words):
        """Maps the codes of the warnings and blocks to them."""
        self.plan = json.loads(self.hfdb("plan", "--set", "version=7.3.63", "--json", *words))
        return {one["code"]: one for one in self.plan["warnings"] + self.plan["blocked"]}

    def add_backup(self, paused=False, **tag):
        agent = {"version": "7.1.67", "networkAddress": "10.8.0.1"}
        default = {"current_status": "is differential", "running_backup": True, "last_restorable_seconds_behind": 12.5}
        self.cluster["layers"] = {"backup": {"instances": {"a": agent}, "paused": paused, "tags": {"default": default | tag}}}


class Upgrade(Case):
    def test_random_clients_against_their_true_libraries(self):
        rng, verdicts = random.Random(1), set()
        sets = [["7.1.67", "7.3.63"], ["7.1.67", "7.3.69"], ["7.1.67", "7.3.63", "7.3.69"], ["7.1.67", "7.3.63", "7.4.5"], ["7.1.67", "7.4.5"], OLD]
        for _ in range(25):
            groups = [(f"app{i}", rng.choice([1, 3, 30]), libraries) for i, libraries in enumerate(rng.sample(sets, rng.choice([1, 2, 3])))]
            self.cluster["clients"] = client_section(groups, sample=rng.choice([2, 100]))
            found = self.upgrade()
            lacking = {name for name, _, libraries in groups if not any(one.startswith("7.3.") for one in libraries)}
            verdicts.add(self.plan["verdict"])
            self.assertIn(self.plan["verdict"], ("blocked", "unsafe", "unchecked") if lacking else ("safe", "unchecked"), groups)
            if len({one for _, _, libraries in groups for one in libraries if one.startswith("7.3.")}) < 2:
                self.assertNotEqual(self.plan["verdict"], "unchecked", groups)
            for name in {name for name, _, _ in groups} - lacking:
                self.assertNotIn(name, found.get("clients-cut-off", {}).get("text", ""), groups)
        self.assertLessEqual({"safe", "unsafe", "blocked"}, verdicts)

    def test_count_exceeds_the_sample(self):
        self.cluster["clients"] = client_section([("web", 50, ["7.1.67", "7.3.63", "7.4.5"]), ("batch", 7, ["7.1.67", "7.4.5"])])
        self.assertRegex(self.upgrade()["clients-cut-off"]["text"], r"^7 connected clients have no library for 7\.3 and will lose access\.")

    def test_ignored_log_group_hides_others_from_the_operator(self):
        self.cluster["clients"] = client_section([("fdb-kubernetes-operator", 2, OLD), ("batch", 1, OLD)], sample=2)
        self.assertRegex(self.upgrade()["clients-cut-off"]["text"], "^1 connected client has")

    def test_backup_agents(self):
        self.add_backup()
        self.assertIn("spec.version of the FoundationDBBackup to 7.3.63", self.upgrade()["backup-agents"]["text"])
        self.assertEqual(self.plan["verdict"], "caution")
        self.cluster["clients"] = client_section([("default", ["10.8.0.1:40000"], OLD)])
        block = self.upgrade()["client-versions"]
        self.assertIn("backup agent", block["text"])
        self.assertIn("FoundationDBBackup", block["remedies"][0]["text"])
        self.assertNotIn("clients-cut-off", self.upgrade("--set", "automationOptions.ignoreLogGroupsForUpgrade=[default]"))

    def test_tenants(self):
        for mode, verdict in (("disabled", "safe"), ("optional_experimental", "unsafe")):
            self.cluster["configuration"]["tenant_mode"] = mode
            self.upgrade()
            self.assertEqual(self.plan["verdict"], verdict)


class ServiceAddresses(Case):
    spec = SPEC | {"routing": {"publicIPSource": "service"}}

    def test_client_in_an_own_pod(self):
        pod = next(item for item in self.files["kube"]["items"] if item["kind"] == "Pod")
        pod["status"]["podIP"] = "10.6.0.1"
        self.cluster["clients"] = client_section([("bank", ["10.6.0.1:40000"], OLD)])
        block = self.upgrade()["client-versions"]
        self.assertIn("own pod " + pod["metadata"]["name"], block["text"])
        self.assertIn("fdbcli", block["remedies"][0]["text"])


class Backups(Case):
    def test_analyze(self):
        days = {"last_restorable_seconds_behind": 3 * 86400.0}
        for fields, text in (({}, ": healthy"), (days, "default lags"), ({"paused": True}, "default is paused"),
                             (days | {"running_backup": False, "current_status": "has been completed"}, ": healthy"),
                             ({"running_backup": False, "current_status": "has errored"}, "default has failed")):
            self.add_backup(**fields)
            self.assertIn(text, self.hfdb("analyze"))


class DnsNames(Case):
    def lose_quorum(self):
        client = self.files["status"]["client"]
        client["database_status"] = {"available": False, "healthy": False}
        client["coordinators"] = {"quorum_reachable": False, "coordinators": [one | {"reachable": False} for one in client["coordinators"]["coordinators"]]}
        self.files["status"]["cluster"] = {}

    def assert_not_repairable(self, text):
        self.assertIn(text, self.hfdb("fix-addresses"))
        self.assertEqual(self.done.returncode, 3)
        self.assertIn("not-repairable", self.hfdb("fix-addresses", "--json"))
        self.assertRegex(self.hfdb("fix-addresses", "--format", "shell"), r">&2\nexit 1\n$")

    def test_addresses_are_not_the_cause(self):
        self.assertIn("Nothing needs to change", self.hfdb("fix-addresses"))
        self.assertEqual(self.done.returncode, 0)
        self.lose_quorum()
        self.assert_not_repairable("none of this cluster's has a new address")

    def test_the_connection_string_cannot_leave_its_comment(self):
        del self.files["status"]
        status = self.files["current"]["status"]
        status["processGroups"][0]["addresses"].insert(0, "10.7.0.1")
        status["connectionString"] = "a\necho injected #:random@10.7.0.1:4501"
        head, commands = self.hfdb("fix-addresses", "--format", "shell").split("set -e\n")
        self.assertIn("pkill", commands)
        self.assertEqual([line for line in head.splitlines() if not line.startswith("#")], [])

    def test_pods_are_gone(self):
        del self.files["status"]
        self.files["kube"]["items"] = [item for item in self.files["kube"]["items"] if item["metadata"]["name"] not in ("bank-log-1", "bank-log-2")]
        self.assert_not_repairable("start the pods of log-1, log-2")

    def test_addresses_of_no_group(self):
        del self.files["status"]
        self.files["current"]["status"]["connectionString"] = "bank:random@10.7.0.1:4501,10.7.0.2:4501,10.7.0.3:4501"
        self.assert_not_repairable("Only 0 of 3 coordinators")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", type=lambda text: pathlib.Path(text).resolve(), required=True)
    _, rest = parser.parse_known_args(namespace=OPTIONS)
    unittest.main(argv=[sys.argv[0], *rest])
