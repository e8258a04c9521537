#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Puts an example of every kind in the judge's table to all commands of both databases, and expects what the table says.

The kinds, their grades and their levels are read from src/operators/judge/table.cpp. A kind needs no example for a database that declares it impossible.
The short form checks the health report of every kind, and a third of its plans.
"""
import argparse
import functools
import json
import pathlib
import re
import sys
import tempfile
import time
import unittest

from complete_clusters import KUBECTL, Fdb, Tidb

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness

SOURCE = harness.ROOT / "src"
EFFECTS = re.findall(r"^  (\w+),", re.search(r"enum class Effect .*?};", (SOURCE / "operators/judge/table.hpp").read_text(), re.DOTALL)[0], re.MULTILINE)
ROWS = re.findall(r'{(\w+), +"([\w-]+)", +Grade::(\w+), +"([^"]+)"', (SOURCE / "operators/judge/table.cpp").read_text())
TABLE = {name: (enumerator, grade, dict(zip(EFFECTS, cells.replace(" ", ""), strict=True))) for enumerator, name, grade, cells in ROWS}
VERDICTS = ["unchanged", "safe", "no-danger", "existing-problem", "unchecked", "caution", "unsafe", "blocked"]
LEAST_VERDICT = {"U": "unchecked", "E": "existing-problem", "X": "existing-problem", "C": "caution", "D": "unsafe", "B": "blocked"}
HEALTH = ["healthy", "unchecked", "caution", "unhealthy"]
HEALTH_OF = {"Assumed": "healthy", "Note": "healthy", "Unseen": "unchecked", "Unchecked": "unchecked", "Unhealthy": "unhealthy"}
EXAMPLES = {}


def is_impossible(kind, db):
    return re.search(rf"Kind::{TABLE[kind][0]},\s+nullptr", (SOURCE / db / "checks/conditions.cpp").read_text()) is not None


def example(*kinds, is_of_victim=True, plugin=None, also=None):
    """`plugin` is True if only the plugin can meet the kind, and False if it cannot. `also` is the health that a side effect of the example gives."""
    def register(function):
        for kind in kinds:
            EXAMPLES[kind] = (function, is_of_victim, plugin, also)
    return register


def fdb_status(cluster):
    return cluster.status["cluster"]


def remove_operator(cluster):
    cluster.objects.remove(cluster.operator)
    cluster.objects.remove(cluster.pod(cluster.operator_pod))


def stop_victim(cluster):
    cluster.set_ready(cluster.victim, False, 30)
    cluster.lose_server(cluster.victim)


def apply_edit(cluster, **fields):
    cluster.resource["metadata"]["generation"] += 1
    cluster.resource["spec"].update(fields)


example("operator-not-given", plugin=False)(remove_operator)
example("operator-not-found", plugin=True)(remove_operator)


@example("cluster-deleted")
def _(cluster):
    cluster.resource["metadata"]["deletionTimestamp"] = cluster.stamp(60)


@example("operator-down")
def _(cluster):
    cluster.crash(cluster.operator_pod)


@example("operator-elsewhere", plugin=False)
def _(cluster):
    for spec in (cluster.operator["spec"]["template"]["spec"], cluster.pod(cluster.operator_pod)["spec"]):
        spec["containers"][0]["args"] = ["--label-selector=team=other"]


@example("paused")
def _(cluster):
    cluster.resource["spec"]["skip" if cluster.db == "fdb" else "paused"] = True


@example("node-not-ready")
def _(cluster):
    cluster.lose_node(cluster.node_of(cluster.victim), 60)


@example("node-pressure")
def _(cluster):
    cluster.node_of(cluster.victim)["status"]["conditions"].append({"type": "DiskPressure", "status": "True"})


@example("eviction-pending")
def _(cluster):
    cluster.node_of(cluster.victim)["spec"]["taints"] = [{"key": "retired", "effect": "NoExecute"}]


@example("going-down", "roll-unfinished")
def _(cluster):
    node = cluster.node_of(cluster.victim)
    node["spec"]["unschedulable"] = True
    node["metadata"]["labels"]["ballast/prepared"] = "true"


@example("nodes-not-given", plugin=False)
def _(cluster):
    cluster.withheld.add("nodes")


@example("node-not-listed")
def _(cluster):
    cluster.objects.remove(cluster.node_of(cluster.victim))


@example("pod-failed", "server-failed", "replicas-missing")
def _(cluster):
    cluster.crash(cluster.victim)
    cluster.lose_server(cluster.victim)


@example("pod-abandoned")
def _(cluster):
    cluster.set_ready(cluster.victim, False, 3600)
    if cluster.db == "tidb":
        cluster.store(cluster.victim)["store"]["state_name"] = "Down"
        cluster.store(cluster.victim)["status"].update(region_count=0, leader_count=0)
        return
    lost = cluster.process(cluster.victim)
    fdb_status(cluster)["processes"] = {key: one for key, one in fdb_status(cluster)["processes"].items() if one is not lost}
    fdb_status(cluster)["data"]["total_kv_size_bytes"] //= 2  # The other servers hold all of that.
    cluster.add_condition(cluster.victim, "MissingProcesses", 3600)


@example("pod-crashed")
def _(cluster):
    cluster.pod(cluster.victim)["status"]["containerStatuses"][0]["lastState"] = {"terminated": {"reason": "OOMKilled", "finishedAt": cluster.stamp(300)}}


@example("pod-starting", "replicas-away")
def _(cluster):
    cluster.pod(cluster.victim)["metadata"]["creationTimestamp"] = cluster.stamp(30)
    stop_victim(cluster)


@example("pod-terminating")
def _(cluster):
    cluster.pod(cluster.victim)["metadata"]["deletionTimestamp"] = cluster.stamp(-20)


@example("planned-outage")
def _(cluster):
    cluster.node_of(cluster.victim)["spec"]["unschedulable"] = True
    stop_victim(cluster)


@example("pod-stranded")
def _(cluster):
    cluster.add_volumes(is_local=True)
    cluster.node_of(cluster.victim)["spec"]["taints"] = [{"key": "retired", "effect": "NoSchedule"}]


@example("volume-lost")
def _(cluster):
    cluster.claim_of(cluster.victim)["metadata"]["deletionTimestamp"] = cluster.stamp(600)


@example("volume-missing", also="unhealthy")
def _(cluster):
    cluster.objects.remove(cluster.claim_of(cluster.victim))


@example("volume-short")
def _(cluster):
    cluster.claim_of(cluster.victim)["status"]["capacity"] = {"storage": "1Gi"}


@example("claims-not-given")
def _(cluster):
    cluster.objects = [one for one in cluster.objects if one["kind"] != "PersistentVolumeClaim"]


@example("budget-blocks")
def _(cluster):
    cluster.budget["spec"]["minAvailable"] += 1


@example("budget-missing")
def _(cluster):
    cluster.objects.remove(cluster.budget)


@example("budget-too-loose")
def _(cluster):
    cluster.budget["spec"]["minAvailable"] = 1


@example("inputs-in-doubt", plugin=False)
def _(cluster):
    if cluster.db == "fdb":
        cluster.status["client"]["timestamp"] -= 3 * 3600
        return
    for pod in cluster.data_pods:
        cluster.store(pod)["status"]["last_heartbeat_ts"] = cluster.stamp(3 * 3600)


@example("evidence-missing", plugin=True, also="caution")
def _(cluster):
    cluster.withheld.add("pods")


@example("evidence-optional")
def _(cluster):
    cluster.withheld.add("database")


@example("change-blocked")
def _(cluster):
    if cluster.db == "fdb":
        apply_edit(cluster, processCounts=cluster.resource["spec"]["processCounts"] | {"storage": 4}, automationOptions={"removalMode": "None"})
    else:
        apply_edit(cluster, tikv=cluster.resource["spec"]["tikv"] | {"replicas": 2})


@example("danger-ahead")
def _(cluster):
    if cluster.db == "fdb":
        apply_edit(cluster, processGroupsToRemoveWithoutExclusion=["storage-1", "storage-2"])
    else:
        apply_edit(cluster, version="v7.1.0")


@example("unavailable")
def _(cluster):
    if cluster.db == "fdb":
        fdb_status(cluster)["messages"] = [{"name": "commit_probe_timeout"}]
        return
    for pod in cluster.coordinators[1:]:
        cluster.lose_server(pod)


@example("beyond-tolerance")
def _(cluster):
    fdb_status(cluster)["latency_probe"] = {"read_seconds": 0.001, "commit_seconds": 0.01}
    fdb_status(cluster)["logs"][0]["log_fault_tolerance"] = -1


@example("replicas-unverified", also="unhealthy")
def _(cluster):
    EXAMPLES["pod-abandoned"][0](cluster)
    del fdb_status(cluster)["data"]["total_kv_size_bytes"]


@example("log-time-short", is_of_victim=False)
def _(cluster):
    fdb_status(cluster)["workload"] = {"bytes": {"written": {"hz": 1e10}}}


@example("logs-filling")
def _(cluster):
    EXAMPLES["log-time-short"][0](cluster)
    stop_victim(cluster)


@example("low-tolerance", is_of_victim=False)
def _(cluster):
    fdb_status(cluster)["fault_tolerance"]["max_zone_failures_without_losing_availability"] = 0


@example("healing", is_of_victim=False)
def _(cluster):
    fdb_status(cluster)["data"]["state"].update(healthy=False, name="healing")


@example("maintenance")
def _(cluster):
    fdb_status(cluster).update(maintenance_zone=cluster.process(cluster.victim)["locality"]["zoneid"], maintenance_seconds_remaining=3000)


@example("pod-stuck", also="unhealthy")
def _(cluster):
    stop_victim(cluster)
    status = cluster.pod(cluster.victim)["status"]
    if cluster.db == "fdb":
        status.update(phase="Pending", conditions=[{"type": "PodScheduled", "status": "False", "reason": "Unschedulable"}])
    else:
        status["containerStatuses"][0]["state"] = {"waiting": {"reason": "ImagePullBackOff"}}


@example("space-low")
def _(cluster):
    cluster.fill(cluster.victim, 0.87)


@example("space-exhausted")
def _(cluster):
    if cluster.db == "fdb":
        fdb_status(cluster).setdefault("qos", {})["performance_limited_by"] = {"name": "storage_server_min_free_space"}
    else:
        for pod in cluster.data_pods:
            cluster.fill(pod, 0.97)


@example("start-fails")
def _(cluster):
    cluster.resource["spec"]["tikv"]["config"] = '[storage]\nreserve-space = "2Gi"\n'


@example("server-full")
def _(cluster):
    cluster.fill(cluster.victim, 0.97)


@example("reserve-near")
def _(cluster):
    cluster.fill(cluster.victim, 0.945)


@example("space-unknown", is_of_victim=False)
def _(cluster):
    if cluster.db == "tidb":
        cluster.store(cluster.victim)["status"].update(capacity="0B", available="0B")
        return
    fdb_status(cluster)["workload"] = {"bytes": {"written": {"hz": 1e6}}}
    process = cluster.process(cluster.coordinators[0])
    del process["disk"]
    process["roles"] = [{key: value for key, value in role.items() if not key.endswith("_bytes")} for role in process["roles"]]


@example("load-unknown", is_of_victim=False)
def _(cluster):
    fdb_status(cluster).pop("workload", None)


@example("log-space-low", is_of_victim=False)
def _(cluster):
    disk = cluster.process(cluster.coordinators[0])["disk"]
    disk["free_bytes"] = disk["total_bytes"] // 8
    for role in cluster.process(cluster.coordinators[0])["roles"]:
        if "kvstore_total_bytes" in role:
            role["kvstore_free_bytes"] = role["kvstore_available_bytes"] = role["kvstore_total_bytes"] // 8


@example("server-lags")
def _(cluster):
    if cluster.db == "fdb":
        fdb_status(cluster).setdefault("qos", {})["worst_data_lag_storage_server"] = {"seconds": 400}
    else:
        cluster.store(cluster.victim)["status"]["slow_score"] = 100


@example("region-lags")
def _(cluster):
    fdb_status(cluster)["datacenter_lag"] = {"seconds": 400}


@example("disk-errors")
def _(cluster):
    cluster.process(cluster.victim)["messages"] = [{"name": "io_error"}]


@example("movement-stopped")
def _(cluster):
    if cluster.db == "fdb":
        fdb_status(cluster)["data_distribution_disabled"] = True
    else:
        cluster.config["schedule"]["replica-schedule-limit"] = 0


@example("balancing-stopped")
def _(cluster):
    if cluster.db == "fdb":
        fdb_status(cluster)["data_distribution_disabled_for_rebalance"] = True
    else:
        cluster.schedulers.remove("balance-region-scheduler")


@example("no-leaders")
def _(cluster):
    cluster.store(cluster.victim)["status"]["leader_count"] = 0


@example("unplanned-removal", also="unhealthy")
def _(cluster):
    if cluster.db == "fdb":
        cluster.process(cluster.victim)["excluded"] = True
    else:
        cluster.store(cluster.victim)["store"]["state_name"] = "Offline"


@example("rollout-running", "change-unfinished", is_of_victim=False)
def _(cluster):
    if cluster.db == "fdb":
        apply_edit(cluster, processes={"storage": {"podTemplate": {"spec": {"terminationGracePeriodSeconds": 45, "containers": []}}}})
        for pod in cluster.data_pods:
            cluster.add_condition(pod, "IncorrectPodSpec", 60)
    else:
        apply_edit(cluster, tikv=cluster.resource["spec"]["tikv"] | {"version": "v8.5.6"}, pd=cluster.resource["spec"]["pd"] | {"version": "v8.5.6"})


@example("trouble-ahead", also="unhealthy")
def _(cluster):
    if cluster.db == "fdb":
        cluster.process(cluster.victim)["roles"][-1]["storage_metadata"] = {"storage_engine": "ssd-redwood-1"}
        return
    for pod in cluster.data_pods[1::3]:
        cluster.store(pod)["store"]["state_name"] = "Offline"


@example("locked")
def _(cluster):
    fdb_status(cluster)["database_lock_state"] = {"locked": True}


@example("backup-lags")
def _(cluster):
    fdb_status(cluster)["layers"] = {"backup": {"tags": {"default": {"running_backup": True, "last_restorable_seconds_behind": 7200}}}}


@example("unsettled")
def _(cluster):
    if cluster.db == "fdb":
        fdb_status(cluster).setdefault("qos", {})["performance_limited_by"] = {"name": "storage_server_write_queue_size"}
    else:
        cluster.config["replication"]["max-replicas"] = 2
        cluster.resource["spec"]["pd"]["config"] = {"replication": {"max-replicas": 3}}


@example("mismatch")
def _(cluster):
    cluster.objects.append({"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "tikv-ledger-tikv-9", "namespace": "db"}})


def is_stop(verdict):
    return verdict in ("unsafe", "blocked", "error")


class Commands:
    """Asks about one cluster, from files or through the plugin. The inputs never change, so each command runs only once."""

    def __init__(self, cluster, directory):
        self.cluster, self.directory = cluster, directory
        self.run, self.check = functools.cache(self._run), functools.cache(self._check)
        cluster.write(directory)
        if "nodes" in cluster.withheld:
            (directory / "files/nodes.json").unlink()
        (directory / "kubectl").write_text(KUBECTL)
        (directory / "kubectl").chmod(0o755)

    def _check(self, saved_plan, status):
        harness.run("hplan", "check", saved_plan, "--current", self.directory / "files", status=status)

    def _run(self, *words, is_plugin=False):
        if not is_plugin:
            return harness.run(self.cluster.tool, *words, "--current", self.directory / "files", status=None)
        environment = {"API": str(self.directory / "api"), "PATH": f"{self.directory}:{harness.environment()['PATH']}"}
        scope = [self.cluster.name, "-n", self.cluster.namespace] if words[0] == "plan" else ["-A"]
        return harness.run("kubectl-ballast", *words, *scope, env=environment, status=None)

    def ask(self, *words, is_plugin=False):
        """The verdict, the document and the exit status with --fail-on danger."""
        done = self.run(*words, "--json", "--fail-on", "danger", is_plugin=is_plugin)
        document = json.loads(done.stdout)
        for row in document.get("tables", {}).get("clusters", []):
            return row["verdict"], row.get("document") or {}, done.returncode
        if document.get("format") == "ballast-error":
            return "error", document, done.returncode
        return document.get("verdict") or document["summary"]["verdict"], document, done.returncode


class Kinds(unittest.TestCase):
    def setUp(self):
        temporary = tempfile.TemporaryDirectory()
        self.addCleanup(temporary.cleanup)
        self.work = pathlib.Path(temporary.name)

    def test_every_kind_has_an_example_and_a_row_in_the_manual(self):
        self.assertGreater(len(TABLE), 40)
        self.assertEqual(set(EXAMPLES), set(TABLE))
        rows = dict(re.findall(r"^\| `([\w-]+)` \| (healthy|unchecked|caution|unhealthy) \|", (harness.ROOT / "docs/checks.md").read_text(), re.MULTILINE))
        self.assertEqual(rows, {kind: HEALTH_OF.get(grade, "caution") for kind, (_, grade, _) in TABLE.items()})

    def test_fdb(self):
        self.check_database(Fdb)

    def test_tidb(self):
        self.check_database(Tidb)

    def check_database(self, build):
        def fresh():
            return build(harness.ROOT / "data", harness.OPTIONS.seed, int(time.time()))

        @functools.cache
        def changed_by(change):
            """Kinds with the same example share its outputs."""
            cluster = fresh()
            change(cluster)
            return Commands(cluster, pathlib.Path(tempfile.mkdtemp(dir=self.work)))

        healthy = Commands(fresh(), self.work / "healthy")
        self.assertEqual(healthy.ask("status")[0], "healthy")
        for name, (words, _) in self.questions(healthy.cluster, True).items():
            self.assertIn(healthy.ask(*words, "--save-plan", self.work / f"{name}.json")[0], ("safe", "unchanged"), name)
        for number, kind in enumerate(harness.OPTIONS.kind or TABLE):
            if not is_impossible(kind, build.db):
                with self.subTest(kind):
                    commands = changed_by(EXAMPLES[kind][0])
                    self.check_health(kind, commands)
                    questions = self.questions(healthy.cluster, EXAMPLES[kind][1]).items()
                    for name, (words, effects) in questions if harness.OPTIONS.kind else harness.sample(questions, 3, number):
                        self.check_plan(kind, commands, name, words, effects)

    @staticmethod
    def questions(cluster, is_of_victim):
        """The words of each command, with the effects that it certainly has."""
        def drain(pod):
            return ["drain", "--temporary", "--node", cluster.pod(pod)["spec"]["nodeName"]]

        recreation = ["NeedsRecreation"] if cluster.db == "fdb" else []
        return {"nothing": (["plan"], ["Edits"]),
                "restart": (["plan", *cluster.restart], ["Edits", "NeedsOperator", *(["RestartsIt"] if is_of_victim else ["RestartsPeer"])]),
                "removal": (["plan", *cluster.removal], ["NeedsOperator", "MovesData", "Shrinks"]),
                "drain-peer": (drain(cluster.target), ["Drains", "EvictsPeer", "StopsLastSpare", *recreation]),
                "drain-it": (drain(cluster.victim), [*(["EvictsIt"] if is_of_victim else []), *recreation])}

    def check_health(self, kind, commands):
        _, _, plugin, also = EXAMPLES[kind]
        grade = TABLE[kind][1]
        least = HEALTH_OF.get(grade, "caution")
        for is_plugin in (False, True) if plugin is None else (bool(plugin),):
            verdict, report, status = commands.ask("status", is_plugin=is_plugin)
            self.assertIn(kind, [one.get("subject", {}).get("condition") for one in report["findings"] + report.get("assumptions", [])], report["findings"])
            self.assertIn(verdict, (least, also), report["findings"])
            self.assertEqual(status, 3 if verdict == "unhealthy" else 0)
            mail = commands.run("status", "--quiet-if-nothing", is_plugin=is_plugin).stdout
            self.assertEqual(bool(mail), grade not in ("Assumed", "Note", "Unseen"), mail)
        if plugin:
            return
        metrics = commands.directory / "health.prom"
        done = commands.run("analyze" if commands.cluster.db == "fdb" else "show", "--metrics", metrics, "--detailed-exit-code")
        self.assertRegex(done.stdout.splitlines()[0], rf"Z: {verdict}\b")
        self.assertIn(f'verdict="{verdict}"', metrics.read_text())
        self.assertEqual(done.returncode, {"caution": 2, "unhealthy": 3}.get(verdict, 0))

    def check_plan(self, kind, commands, name, words, effects):
        plugin = EXAMPLES[kind][2]
        verdict, plan, status = commands.ask(*words, is_plugin=bool(plugin))
        # The FoundationDB operator replaces a failed process group by itself.
        deleted = tuple(step["subject"]["name"] for step in plan.get("steps", []) if step["action"] == "delete-process-group-resources")
        if commands.cluster.victim.endswith(deleted):
            effects = ["RemovesIt" if effect in ("Edits", "RestartsIt") else effect for effect in effects]
        cells = [TABLE[kind][2][effect] for effect in effects]
        what = f"{name}: {verdict}: {plan.get('checks') or plan}"
        if verdict == "error":
            # A drain needs the nodes of the pods, and that of FoundationDB also needs the status.
            self.assertTrue(words[0] == "drain" and commands.cluster.withheld, what)
            return
        self.assertEqual(status, 3 if is_stop(verdict) else 0, what)
        for cell in cells:
            self.assertGreaterEqual(VERDICTS.index(verdict), VERDICTS.index(LEAST_VERDICT.get(cell, "unchanged")), what)
        if "A" in cells and plan["steps"]:
            self.assertTrue({"A-NODES", "A-OPERATOR", "log-rate-unknown"} & {one["code"] for one in plan["assumptions"]}, what)
        if TABLE[kind][1] in ("Assumed", "Note", "Unseen") and "B" not in TABLE[kind][2].values():
            self.assertFalse(is_stop(verdict), what)
        if words[0] == "drain":
            _, roll, roll_status = commands.ask("roll", *words[2:], is_plugin=bool(plugin))
            if (kind, name) == ("node-not-listed", "drain-it"):
                # A drain judges the pods that name the node. A roll also cordons the node, so it accepts only listed ones.
                error = {"code": "F018" if commands.cluster.db == "fdb" else "E020", "message": f'found no node named "{words[-1]}"'}
                self.assertEqual((roll_status, roll.get("errors")), (1, [error]))
            else:
                self.assertEqual(roll_status, status, f"roll and {what}")
        if plugin is None and name in ("restart", "drain-peer"):
            self.assertEqual(commands.ask(*words, is_plugin=True)[2], status, f"the plugin and {what}")
        if not plugin and is_stop(verdict):
            commands.check(self.work / f"{name}.json", status=3)


class Variants(unittest.TestCase):
    """Further ways into a kind, with the code of the danger or the block."""

    def drain(self, build, change, is_of_victim=False):
        cluster = build(harness.ROOT / "data", harness.OPTIONS.seed, int(time.time()))
        node = cluster.pod(cluster.victim if is_of_victim else cluster.target)["spec"]["nodeName"]
        change(cluster)
        with tempfile.TemporaryDirectory() as directory:
            commands = Commands(cluster, pathlib.Path(directory) / "cluster")
            self.assertIn(commands.ask("status")[0], ("caution", "unhealthy"))
            plan = commands.ask("drain", "--temporary", "--node", node)[1]
        return {"blocked": {one["code"] for one in plan["blocked"]}, "danger": {one["code"] for one in plan["warnings"] if one["severity"] == "danger"}}

    def test_codes_of_dangers(self):
        self.assertIn("W-CLUSTER-DELETED", self.drain(Fdb, EXAMPLES["cluster-deleted"][0])["danger"])
        self.assertIn("W-WRITES-STOP", self.drain(Tidb, EXAMPLES["space-exhausted"][0])["danger"])
        self.assertIn("W-WRITES-STOP", self.drain(Tidb, EXAMPLES["server-full"][0])["blocked"])

    def test_volume_that_is_being_deleted(self):
        def delete(cluster):
            cluster.find("PersistentVolume", cluster.claim_of(cluster.victim)["spec"]["volumeName"])["metadata"]["deletionTimestamp"] = cluster.stamp(60)

        self.assertIn("W-VOLUME-LOST", self.drain(Fdb, delete, is_of_victim=True)["danger"])
        self.assertTrue(self.drain(Tidb, delete, is_of_victim=True)["danger"])

    def test_peer_that_is_about_to_be_evicted(self):
        changes = (lambda one: one.node_of(one.victim)["metadata"].update(deletionTimestamp=one.stamp(5)),
                   lambda one: one.node_of(one.victim)["spec"].update(taints=[{"key": "karpenter.sh/disrupted", "effect": "NoSchedule"}]),
                   lambda one: one.pod(one.victim)["status"]["conditions"].append({"type": "DisruptionTarget", "status": "True"}))
        for build in (Fdb, Tidb):
            for change in changes:
                self.assertEqual(self.drain(build, change)["blocked"], {"B-DEGRADED"})

    def test_peer_that_the_database_still_lists_between_its_crashes(self):
        for build in (Fdb, Tidb):
            self.assertTrue(self.drain(build, lambda one: one.crash(one.victim))["blocked"])

    def test_recoveries_that_do_not_finish(self):
        self.assertEqual(self.drain(Fdb, lambda one: fdb_status(one)["recovery_state"].update(active_generations=40))["blocked"], {"B-DEGRADED"})

    def test_commits_that_time_out(self):
        self.assertIn("unavailable", self.drain(Fdb, lambda one: fdb_status(one).update(messages=[{"name": "commit_timeout"}]))["danger"])


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1, help="draws the two pods and the fill of the disks")
    parser.add_argument("--kind", action="append", help="test only this kind")
    harness.main(parser)
