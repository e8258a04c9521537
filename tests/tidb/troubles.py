#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""htidb names the causes of stuck clusters, and the accepted settings that lead to them."""
import json
import unittest

from manifests import NOW, Htidb, codes, edited, groups, run_tests, subjects, tidb_cluster

EARLY, STOPPED, LATE = "2025-01-01T00:00:00Z", "2025-03-01T10:00:00Z", "2025-03-01T10:05:00Z"


def pod(name, **status):
    """A pod that is Ready unless a status is given."""
    labels = {"app.kubernetes.io/instance": "shop", "app.kubernetes.io/component": name.split("-")[1]}
    return {"kind": "Pod", "metadata": {"name": name, "namespace": "db", "labels": labels},
            "spec": {} if status.get("phase") == "Pending" else {"nodeName": "n1"},
            "status": {"phase": "Running", "conditions": [{"type": "Ready", "status": str(not status)}]} | status}


def pods(component, count, **status):
    """The first pod has the status."""
    return [pod(f"shop-{component}-0", **status), *(pod(f"shop-{component}-{i}") for i in range(1, count))]


def waiting(reason="CrashLoopBackOff", last="Error"):
    return {"containerStatuses": [{"state": {"waiting": {"reason": reason}}, "lastState": {"terminated": {"reason": last}}}]}


def claims(component, *times):
    return [{"kind": "PersistentVolumeClaim",
             "metadata": {"name": f"{component}-shop-{component}-{i}", "namespace": "db", "creationTimestamp": time}}
            for i, time in enumerate(times)]


def stores(*states, available="90GiB"):
    return {"stores": [{"store": {"id": i + 1, "address": f"shop-tikv-{i}.shop-tikv-peer.db.svc:20160", "state_name": state},
                        "status": {"capacity": "100GiB", "available": available, "used_size": "10GiB",
                                   "last_heartbeat_ts": NOW if state == "Up" else STOPPED}}
                       for i, state in enumerate(states) if state]}


def members(*ordinals):
    return {"members": [{"name": f"shop-pd-{i}", "member_id": i + 1} for i in ordinals]}


def node(name="n1", ready="True"):
    return {"kind": "Node", "metadata": {"name": name, "labels": {"kubernetes.io/hostname": name}},
            "status": {"allocatable": {"cpu": "8", "memory": "32Gi"}, "conditions": [{"type": "Ready", "status": ready}]}}


def both_states(files):
    """An export alone is not planned if there is nothing to do."""
    current = files.get("current", tidb_cluster())
    return {"current": current, "desired": current} | files


class Case(unittest.TestCase):
    def setUp(self):
        self.htidb = Htidb()

    def text(self, *words, **files):
        done = self.htidb.run(*words, **both_states(files) if words[0] == "plan" else {"current": tidb_cluster()} | files)
        self.assertIn(done.returncode, (0, 3), done.stderr)
        return " ".join(done.stdout.split())

    def plan(self, *assignments, **files):
        return self.htidb.plan(*(f"--set={one}" for one in assignments), **{"current": tidb_cluster()} | files)


class StuckClusters(Case):
    def assert_cause(self, cause, **files):
        self.assertIn(cause, self.text("show", **files))
        plan = self.text("plan", **files)
        self.assertIn(cause, plan)
        self.assertNotIn("No changes", plan)

    def test_a_healthy_cluster_has_no_cause(self):
        files = {"kube": pods("tikv", 4), "pd": stores(*["Up"] * 4), "nodes": node()}
        self.assertIn("no problem found", self.text("show", **files))
        self.assertEqual(codes(self.plan(**files)), set())

    def test_tombstone(self):
        self.assert_cause("store 1 is Tombstone", desired=tidb_cluster(), pd=stores("Tombstone", "Up", "Up", "Up"))

    def test_full_store(self):
        self.assert_cause("95% full", pd=stores(*["Up"] * 4, available="5GiB"))
        self.assert_cause("100% full", pd=stores(*["Down"] * 4, available="0B"))

    def test_a_ready_pod_that_pd_does_not_know(self):
        kube, pd = pods("tikv", 4), stores(None, "Up", "Up", "Up")
        self.assert_cause("has not registered", kube=kube, pd=pd)
        self.assertNotIn("W-POD-STUCK", codes(self.plan(kube=edited(kube, [0, "metadata", "creationTimestamp"], NOW), pd=pd)))
        self.assert_cause("has not registered", kube=pods("pd", 3), pd=members(1, 2))

    def test_components_that_were_never_created(self):
        current = tidb_cluster() | {"status": {"pd": {"synced": False}, "tikv": {}, "tidb": {}}}
        kube = [{"kind": "StatefulSet", "metadata": {"name": "shop-pd"}, "spec": {"replicas": 3}}, *pods("pd", 3)]
        self.assertIn("shop-tikv does not exist", self.text("show", current=current, kube=kube))
        self.assertIn("B-COMPONENT-DOWN", codes(self.plan(current=current, kube=kube, pd=members(0, 1, 2))))
        plan = self.plan(current=edited(current, "status.pd.synced", True), kube=kube)
        self.assertEqual(subjects(plan, "create-statefulset"), ["shop-tikv", "shop-tidb"])

    def test_only_the_operator_cannot_reach_pd(self):
        self.assert_cause("NetworkPolic", current=tidb_cluster() | {"status": {"pd": {"synced": False}}}, pd=members(0, 1, 2))

    def test_foreign_annotations_of_the_service(self):
        kube = {"kind": "Service", "metadata": {"name": "shop-tidb", "annotations": {"a": "b", "pingcap.com/last-applied-configuration": "{}"}}}
        current = edited(tidb_cluster(), "spec.tidb.service.type", "NodePort")
        self.assert_cause("annotations of Service", current=current, desired=current, kube=kube)
        annotated = edited(tidb_cluster(), "spec.tidb.service.annotations.a", "b")
        self.assertEqual(codes(self.plan(current=annotated, desired=annotated, kube=kube)), set())

    def test_container(self):
        self.assert_cause("OOMKilled", kube=pods("tidb", 2, **waiting(last="OOMKilled")))
        self.assert_cause("cannot be pulled", kube=pods("tidb", 2, **waiting("ErrImagePull")))

    def test_lost_node(self):
        self.assert_cause("node n1 is not Ready", kube=pods("tidb", 2, phase="Running"), nodes=node(ready="Unknown"))

    def test_pending(self):
        kube = pods("tidb", 2, phase="Pending")
        self.assert_cause("stays Pending", current=edited(tidb_cluster(), "spec.tidb.requests.cpu", "6"), kube=kube, nodes=node())
        self.assert_cause("that mine is running", current=tidb_cluster(schedulerName="mine"), kube=kube)

    def test_replaced_volume(self):
        kube, pd = pods("tikv", 4, **waiting()), stores("Down", "Up", "Up", "Up")
        self.assert_cause("store 1 has its address", kube=kube + claims("tikv", LATE, EARLY, EARLY, EARLY), pd=pd)
        self.assertNotIn("W-POD-STUCK", codes(self.plan(kube=kube + claims("tikv", *[EARLY] * 4), pd=pd)))

    def test_volume_of_an_earlier_cluster(self):
        kube = pods("tikv", 4, **waiting()) + claims("tikv", EARLY, LATE, LATE, LATE) + claims("pd", *[STOPPED] * 3)
        self.assert_cause("cluster IDs", kube=kube, pd=stores(None, "Up", "Up", "Up"))

    def test_removed_member(self):
        self.assert_cause("not a member of PD", kube=pods("pd", 3, **waiting()), pd=members(1, 2))

    def test_setting(self):
        self.assert_cause("no Pump", current=edited(tidb_cluster(), "spec.tidb.binlogEnabled", True), kube=pods("tidb", 2, **waiting()))

    def test_show_says_why_the_operator_does_nothing(self):
        self.assertIn("is paused", self.text("show", current=tidb_cluster(paused=True)))
        self.assertIn("operator rejects", self.text("show", current=edited(tidb_cluster(), "spec.tidb.additionalContainers", [{"name": "a"}])))


def with_status(**status):
    return tidb_cluster() | {"status": status}


def condition(kind, holds):
    return {"conditions": [{"type": kind, "status": str(holds), "reason": "Why", "message": "because"}]}


class Symptoms(Case):
    def assert_symptom(self, symptom, sick, healthy):
        """A symptom rules out "No changes" and "Safe". Its healthy counterpart does not."""
        edit = "--set=" + ("sql.replicas=1" if isinstance(sick.get("current"), list) else "tidb.replicas=1")
        self.assertIn(symptom, self.text("show", **sick))
        self.assertIn(symptom, self.text("plan", **sick))
        self.assertNotIn("No changes", self.text("plan", **sick))
        self.assertIn("Existing problem", self.text("plan", edit, **sick))
        self.assertIn("No changes", self.text("plan", **healthy))
        self.assertNotIn("Existing problem", self.text("plan", edit, **healthy))

    def assert_only_first(self, symptom, build, sick, healthy):
        with self.subTest(symptom):
            self.assert_symptom(symptom, build(sick), build(healthy))

    def test_the_operators_status(self):
        self.assert_only_first("not Ready (Why: because)", lambda x: {"current": with_status(**condition("Ready", x))}, False, True)
        self.assert_only_first("not Synced", lambda x: {"current": edited(groups(), [2, "status"], condition("Synced", x))}, False, True)
        self.assert_only_first("volumes of tikv", lambda x: {"current": with_status(tikv=condition("ComponentVolumeResizing", x))}, True, False)
        self.assert_only_first("status.tikv.synced", lambda x: {"current": with_status(tikv={"synced": x})}, False, True)
        self.assert_only_first("3 of 4 pods", lambda x: {"current": with_status(tikv={"statefulSet": {"replicas": 4, "readyReplicas": x}})}, 3, 4)
        second = edited(groups(), [2, "metadata", "generation"], 2)
        self.assert_only_first("has not seen", lambda x: {"current": edited(second, [2, "status", "observedGeneration"], x)}, 1, 2)

    def test_a_cluster_that_is_being_deleted(self):
        current = edited(with_status(), "metadata.deletionTimestamp", LATE)
        self.assertRegex(self.text("show", current=current), "Z: unhealthy .*is being deleted")
        self.assertEqual(self.plan("tidb.replicas=1", current=current)["verdict"], "unsafe")

    def test_pods(self):
        def crashed(time):
            last = {"lastState": {"terminated": {"reason": "OOMKilled", "finishedAt": time}}}
            return {"kube": edited(pods("tikv", 4), [0, "status", "containerStatuses"], [last])}
        self.assert_only_first("OOMKilled", crashed, "2025-03-01T11:30:00Z", EARLY)
        self.assert_only_first("new PD member needs it", lambda x: {"kube": pod("shop-discovery-a", **x)}, waiting(), {})
        self.assert_symptom("is Terminating", {"kube": edited(pods("tikv", 5), [4, "metadata", "deletionTimestamp"], LATE)}, {"kube": pods("tikv", 4)})

    def test_volumes(self):
        claim, *others = (one | {"spec": {"resources": {"requests": {"storage": "100Gi"}}}} for one in claims("tikv", *[EARLY] * 4))
        self.assert_only_first("smaller than its request", lambda x: {"kube": [edited(claim, "status.capacity.storage", x), *others]}, "50Gi", "120Gi")
        self.assert_only_first("is Lost", lambda x: {"kube": [edited(claim, "status.phase", x), *others]}, "Lost", "Bound")
        deleted = edited(claim, "metadata.deletionTimestamp", LATE)
        self.assert_only_first("loses the data", lambda x: {"kube": edited(deleted, "metadata.name", x)}, "tikv-shop-tikv-0", "uploads")

    def test_pd(self):
        busy = edited(stores(*["Up"] * 4), ["stores", 1, "status", "leader_count"], 500)
        self.assert_only_first("no Region leaders", lambda x: {"pd": edited(busy, ["stores", 0, "status", "leader_count"], x)}, 0, 400)
        current = edited(tidb_cluster(), "spec.pd.config.replication.max-replicas", 3)
        self.assert_only_first("PD keeps 1", lambda x: {"current": current, "desired": current, "pd": {"replication": {"max-replicas": x}}}, 1, 3)

    def test_tiflash(self):
        current = tidb_cluster(tiflash={"replicas": 1, "maxFailoverCount": 0, "storageClaims": [{"resources": {"requests": {"storage": "1Ti"}}}]})

        def files(state):
            return {"current": edited(current, "status.tiflash.stores.9", {"id": "9", "podName": "shop-tiflash-0", "state": state})}
        self.assert_only_first("TiFlash store 9 (shop-tiflash-0) is Offline", files, "Offline", "Up")

    def test_service(self):
        current = edited(tidb_cluster(), "spec.tidb.service.type", "NodePort")
        service = {"kind": "Service", "metadata": {"name": "shop-tidb"}}
        self.assert_only_first("has type ClusterIP", lambda x: {"current": current, "desired": current, "kube": service | {"spec": {"type": x}}},
                               "ClusterIP", "NodePort")

    def test_a_rollout_or_a_suspension_explains_the_conditions(self):
        rolling = {"phase": "Upgrade", "statefulSet": {"replicas": 2, "currentRevision": "shop-tidb-a", "updateRevision": "shop-tidb-b"}}
        suspended = tidb_cluster(suspendAction={"suspendStatefulSet": True}) | {"status": condition("Ready", False)}
        for current in (with_status(tidb=rolling, **condition("Ready", False)), suspended):
            self.assertNotIn("W-NOT-SETTLED", codes(self.plan(current=current, desired=current)))

    def test_a_phase_that_does_not_end(self):
        self.assertIn("tidb is still in the phase Scale", self.text("plan", current=with_status(tidb={"phase": "Scale"})))


class Settings(Case):
    def test_fields_for_other_programs_are_not_checked(self):
        current = edited(tidb_cluster(), "spec.tidb.service.type", "LoadBalancer")
        for edit, is_checked in [
            ("tidb.annotations.sidecar.istio.io/inject='true'", False),
            ("tidb.annotations.owner=ann", True), ("tidb.requests.cpu=2", True),
            ("tidb.annotations.tidb.pingcap.com/restartedAt=now", True),
        ]:
            with self.subTest(edit):
                self.assertEqual("the change to" not in self.text("plan", f"--set={edit}", current=current), is_checked)
        self.assertIn("the change to annotations.scheme", self.text("plan", "--set=tidb.service.annotations.scheme=internal", current=current))

    def test_the_rules_for_pods_see_sidecars_and_mounts(self):
        self.assertIn("the container slowlog cannot start", self.text("plan", "--set=tidb.slowLogTailer.limits.memory=5Mi"))
        self.assertIn("fit in less memory", self.text("plan", "--set=tidb.slowLogTailer.limits.memory=50Mi"))
        mount = "tidb.additionalVolumeMounts=[{name: a, mountPath: /a}]"
        self.assertIn("W-INVALID-TEMPLATE", codes(self.plan(mount)))
        self.assertNotIn("W-INVALID-TEMPLATE", codes(self.plan(mount, "tidb.additionalVolumes=[{name: a, emptyDir: {}}]")))

    def test_changefeeds_are_not_checked(self):
        current = tidb_cluster(ticdc={"replicas": 2})
        for edit, stops in (("ticdc.labels.team=db", True), ("ticdc.replicas=1", True), ("ticdc.replicas=3", False), ("tidb.replicas=1", False)):
            self.assertEqual("whether TiCDC's changefeeds move" in self.text("plan", f"--set={edit}", current=current), stops, edit)

    def test_conflicts_and_their_fixes(self):
        for *edit, fix in [
            ("tikv.limits.memory=8Gi", "tikv.config.storage.block-cache.capacity=8GB", "tikv.limits.memory=16Gi"),
            ("pd.limits.memory=4000m", "pd.limits.memory=4000M"),
            ("tidb.podSecurityContext.sysctls=[{name: net.core.somaxconn, value: '9'}]", "tidb.annotations.tidb.pingcap.com/sysctl-init='true'"),
            ("tidb.podSecurityContext.runAsNonRoot=true", "tidb.podSecurityContext.runAsUser=1000"),
            ("podSecurityContext.runAsUser=1000", "podSecurityContext.fsGroup=1000"),
            ("tikv.config.security.cert-allowed-cn=a", "tikv.config.security.cert-allowed-cn=[a]"),
            ("hostNetwork=true", "dnsPolicy=ClusterFirst", "dnsPolicy=ClusterFirstWithHostNet"),
            ("tikv.annotations.runmode=debug", "tikv.annotations.runmode=normal"),
            ("tidb.binlogEnabled=true", "pump={replicas: 1, requests: {storage: 1Gi}}"),
            ("tidb.config.graceful-wait-before-shutdown=60", "tidb.terminationGracePeriodSeconds=90"),
            ("tidb.service.mysqlNodePort=30400", "tidb.service.type=NodePort"),
        ]:
            with self.subTest(edit):
                self.assertIn("W-SETTINGS-CONFLICT", codes(self.plan(*edit)))
                self.assertNotIn("W-SETTINGS-CONFLICT", codes(self.plan(*edit, fix)))

    def test_a_conflict_that_already_runs_is_not_repeated(self):
        self.assertNotIn("W-SETTINGS-CONFLICT", codes(self.plan("version=v8.5.2", current=tidb_cluster(podSecurityContext={"runAsUser": 1}))))

    def test_a_new_set_needs_the_operators_ports(self):
        self.assertIn("U-CONFIG-SETTING", codes(self.plan("+olap.tidb.config.port=3306")))
        self.assertIn("U-CONFIG-SETTING", codes(self.plan("+TiDBGroup/olap.template.spec.config.port=3306", current=groups())))

    def test_time_zone(self):
        self.assertIn("SET GLOBAL time_zone", self.text("plan", "--set=timezone=Asia/Tokyo"))

    def test_a_bug_of_an_older_release(self):
        for release, has_bug in (("v1.4.3", True), ("v1.4.4", False)):
            self.assertEqual("every reconcile" in self.text("plan", "--set=tidb.version=mine", "--operator-version", release), has_bug)


class PendingEdits(Case):
    """PD is upgrading, so TiDB's StatefulSet may still have the template of an earlier spec."""

    def restarts(self, fields, main, spec):
        probe = {"tcpSocket": {"port": 4000}, "initialDelaySeconds": 10}
        container = {"name": "tidb", "image": "pingcap/tidb:v8.5.1", "readinessProbe": probe} | main
        template = {"spec": {"containers": [container, {"name": "slowlog"}]} | spec}
        applied = {"pingcap.com/last-applied-configuration": json.dumps({"template": template})}
        kube = {"kind": "StatefulSet", "metadata": {"name": "shop-tidb", "annotations": applied}, "spec": {"replicas": 2, "template": template}}
        current = with_status(pd={"phase": "Upgrade"})
        for path, value in fields.items():
            current = edited(current, f"spec.{path}", value)
        return len(subjects(self.htidb.plan("--allow-unsafe", current=current, kube=kube), "restart-pod"))

    def test_a_field_restarts_pods_until_the_template_has_it(self):
        own = {"name": "init", "image": "busybox"}
        copier = {"name": "check", "image": "probe:1", "args": ["cp /check /var/lib/customized-startup-probe/check"]}
        startup = {"exec": {"command": ["/var/lib/customized-startup-probe/check", "-v"]}, "successThreshold": 1, "periodSeconds": 5}
        for fields, main, spec in [
            ({"tidb.readinessProbe.type": "command"}, {"readinessProbe": {"exec": {"command": ["curl"]}, "initialDelaySeconds": 10}}, {}),
            ({"tidb.readinessProbe.initialDelaySeconds": 0}, {"readinessProbe": {"tcpSocket": {"port": 4000}}}, {}),
            ({"tidb.initContainers": [own]}, {}, {"initContainers": [own | {"resources": {}}]}),
            ({"tidb.customizedStartupProbe": {"image": "probe:1", "binaryName": "check", "args": ["-v"], "periodSeconds": 5, "successThreshold": 2}},
             {"startupProbe": startup}, {"initContainers": [copier]}),
            ({"tlsCluster.enabled": True}, {}, {"volumes": [{"name": "tidb-tls"}]}),
            ({"tidb.tlsClient.enabled": True}, {}, {"volumes": [{"name": "tidb-server-tls"}]}),
        ]:
            with self.subTest(fields):
                self.assertEqual([self.restarts(fields, {}, {}), self.restarts(fields, main, spec), self.restarts({}, main, spec)], [2, 0, 2])

    def test_a_default_that_is_written_out_is_no_edit(self):
        self.assertEqual(self.restarts({"tidb.readinessProbe": {"type": "tcp", "initialDelaySeconds": 10}}, {}, {}), 0)


class Groups(Case):
    def test_a_starting_instance_makes_the_order_uncertain(self):
        for status in ({}, {"phase": "Running"}):
            kube = [pod("kv-tikv-aaaaaa", **status), *(pod(f"kv-tikv-{letter * 6}") for letter in "bcd")]
            plan = self.plan("kv.template.spec.resources.cpu=2", current=groups(), kube=kube)
            self.assertEqual("W-STEPS-UNCERTAIN" in codes(plan), bool(status))

    def test_a_marked_instance_does_not_count_in_its_topology(self):
        spread = [{"type": "EvenlySpread", "evenlySpread": {"topologies": [{"topology": {"zone": zone}} for zone in "ab"]}}]
        current = edited(edited(groups(), [3, "spec", "schedulePolicies"], spread), [3, "spec", "replicas"], 3)
        kube = [edited(pod(f"sql-tidb-{name}0000"), "spec.nodeSelector.zone", name[0]) for name in ("a1", "a2", "b1", "b2")]
        kube[1]["metadata"]["annotations"] = {"core.pingcap.com/defer-delete": "true"}
        plan = self.plan("sql.replicas=2", current=current, kube=kube)
        self.assertCountEqual(subjects(plan, "scale-in"), ["sql-tidb-a20000", "sql-tidb-b10000"])


if __name__ == "__main__":
    run_tests(__doc__)
