# SPDX-License-Identifier: BSD-2-Clause
"""One Kubernetes namespace: what happens to its pods, and the work that the operator waits for.

Pods start and stop, leaders move and stores drain only in `advance`, so the test can hold a rollout at any of these points.
"""
import collections
import json
import re
import threading
import time

from . import kubelet
from .database import Database, split_pod_name

WORK_SECONDS = 0.5
TIMEOUT_SECONDS = 600
# The first of these may have read old objects, and the third starts only after the second has changed nothing.
IDLE_RECONCILES = 3


def owner_of(item):
    return next(((owner["kind"], owner["name"]) for owner in item["metadata"].get("ownerReferences", [])), ("", ""))


def progress_of(item):
    """Leaves out what every reconcile can rewrite: the annotations of a StatefulSet, and the time of a PD pod that has not joined yet."""
    if item["kind"] in ("StatefulSet", "TidbCluster"):
        return re.sub(r'"createdAt": "[^"]*"', "", json.dumps([item["spec"], item.get("status")]))
    return item["metadata"]["resourceVersion"]


class Site:
    def __init__(self, server, namespace):
        self.server, self.namespace = server, namespace
        self.changed = threading.Condition()
        self.objects = {kind: {} for kind in kubelet.WATCHED}
        self.databases = {}
        self.joined = {}
        self.work = collections.deque()
        self.events = []  # ("create" or "delete", pod), in the order of the API server

    def database_of(self, cluster):
        name = self.joined.get(cluster, cluster)
        if name not in self.databases:
            self.databases[name] = Database(self.namespace, self.defer)
        return self.databases[name]

    def defer(self, change_database, report=None):
        self.work.append((time.monotonic() + WORK_SECONDS, change_database, report))

    def restart_idle_count(self):
        with self.changed:
            for database in self.databases.values():
                database.reconciles = 0

    def observe(self, change, item):
        kind, name = item["kind"], item["metadata"]["name"]
        if kind == "Pod" and item["metadata"]["labels"]["app.kubernetes.io/component"] == "discovery":
            return self.run_discovery(change, item)
        with self.changed:
            if kind == "Pod":
                # Each kind has its own watch, so a pod can arrive before the TidbCluster that says which PD it joins.
                self.changed.wait_for(lambda: split_pod_name(name)[0] in self.joined)
            before = self.objects[kind].pop(name, None)
            if change != "DELETED":
                self.objects[kind][name] = item
            if before and change != "DELETED" and progress_of(before) == progress_of(item):
                return None
            if kind == "TidbCluster":
                self.joined[name] = item["spec"].get("cluster", {}).get("name", name)
            if kind == "PersistentVolumeClaim" and "deletionTimestamp" in item["metadata"] and before and "deletionTimestamp" not in before["metadata"]:
                pod = item["metadata"].get("annotations", {}).get("tidb.pingcap.com/pod-name", name)
                self.database_of(item["metadata"]["labels"]["app.kubernetes.io/instance"]).lose_volume(pod)
            if kind == "Pod":
                self.observe_pod(before, item, change == "DELETED")
            self.restart_idle_count()
            self.changed.notify_all()
        return None

    def run_discovery(self, change, pod):
        """Nothing waits for the discovery pod, and plans have no steps for it."""
        if change != "DELETED" and "deletionTimestamp" in pod["metadata"]:
            kubelet.report_stopped(self.server, pod)
        elif change != "DELETED" and "nodeName" in pod["spec"] and pod["status"]["phase"] == "Pending":
            kubelet.report_ready(self.server, pod)

    def observe_pod(self, before, pod, is_gone):
        name = pod["metadata"]["name"]
        database = self.database_of(split_pod_name(name)[0])
        if before is None:
            self.events.append(("create", name))
        elif "deletionTimestamp" in before["metadata"]:
            return
        if is_gone or "deletionTimestamp" in pod["metadata"]:
            self.events.append(("delete", name))
            database.stop(name)
            self.defer(lambda: None, lambda: kubelet.report_stopped(self.server, pod))
        elif "nodeName" in pod["spec"] and (before is None or "nodeName" not in before["spec"]):
            self.defer(lambda: self.is_alive(pod) and database.start(name), lambda: kubelet.report_ready(self.server, pod))

    def is_alive(self, pod):
        metadata = self.objects["Pod"].get(pod["metadata"]["name"], {}).get("metadata", {})
        return metadata.get("uid") == pod["metadata"]["uid"] and "deletionTimestamp" not in metadata

    def is_kubernetes_idle(self):
        sets, pods = self.objects["StatefulSet"].values(), self.objects["Pod"].values()
        return (all(one["status"].get("observedGeneration") == one["metadata"]["generation"] for one in sets)
                and {owner_of(one)[1] for one in sets} >= self.objects["TidbCluster"].keys()
                and all(f"{one['metadata']['name']}-{i}" in self.objects["Pod"] for one in sets for i in range(one["spec"]["replicas"]))
                and all("nodeName" in pod["spec"] for pod in pods)
                and all("deletionTimestamp" in one["metadata"] or name in self.objects.get(kind, ())
                        for one in (*sets, *pods) for kind, name in [owner_of(one)]))

    def is_idle(self):
        """Counts reconciles instead of seconds, so that a busy machine does not end a rollout early. It does not depend on the plan."""
        return self.is_kubernetes_idle() and all(self.database_of(name).reconciles >= IDLE_RECONCILES for name in self.objects["TidbCluster"])

    def wait(self, condition):
        for _ in range(TIMEOUT_SECONDS):
            with self.changed:
                if self.changed.wait_for(condition, 1):
                    return
                one_set_per_cluster = {owner_of(one): one for one in self.objects["StatefulSet"].values()}
            for one in one_set_per_cluster.values():
                self.request_reconcile(one)
        raise TimeoutError("the operator did not become idle")

    def request_reconcile(self, stateful_set):
        """This replaces the periodic resync, which would keep the operator busy with idle namespaces. Nothing reads the field."""
        with kubelet.unless_gone():
            self.server.patch(stateful_set, {"metadata": {"generateName": f"resync-{time.time_ns()}-"}})

    def has_work(self):
        """Waits until there is work, or until the operator has nothing left to do.

        The reconciles of a TidbCluster without PD cannot be counted, and they back off during an eviction, so that must have ended too.
        """
        self.wait(lambda: self.work or (self.is_idle() and not any(one.is_evicting() for one in self.databases.values())))
        return bool(self.work)

    def advance(self):
        due, change_database, report = self.work.popleft()
        time.sleep(max(0, due - time.monotonic()))
        with self.changed:
            change_database()
        if report:
            report()
        self.restart_idle_count()
