# SPDX-License-Identifier: BSD-2-Clause
"""Describes the running cluster as the Kubernetes objects that TiDB Operator v1.6 would keep for it.

The objects have the shapes of complete_clusters.py. Each TiKV pod has a network disk, a node of its own, and a spare node in the same zone.
There is no PodDisruptionBudget, as by default, and no TiDB server."""
import dataclasses
import functools
import time

import complete_clusters
from complete_clusters import ZONE

from . import servers, settings
from .cluster import MAIN, NEW_SET, ZONES

installed_version = functools.cache(servers.installed_version)


def manifest(name, spec):
    tikv = {"baseImage": "pingcap/tikv", "replicas": spec.replicas, "config": settings.tikv_config(spec),
            "requests": {"storage": f"{spec.volume_gib}Gi"}, "topologySpreadConstraints": [{"topologyKey": ZONE}],
            "annotations": {"tidb.pingcap.com/restartedAt": f"2026-01-0{spec.revision + 1}T00:00"}}
    if spec.limit_gib:
        tikv["limits"] = {"storage": f"{spec.limit_gib}Gi"}
    pd = {"baseImage": "pingcap/pd", "replicas": 1, "requests": {"storage": "10Gi"}, "config": servers.to_toml(settings.PD)}
    return {"apiVersion": "pingcap.com/v1alpha1", "kind": "TidbCluster", "metadata": {"name": name, "namespace": "db"},
            "spec": {"version": f"v{installed_version()}", "configUpdateStrategy": "RollingUpdate", "pvReclaimPolicy": "Retain", "tikv": tikv}
            | ({"pd": pd} if name == MAIN else {"cluster": {"name": MAIN}})}


def pod_template(spec):
    """Returns the part of a spec whose change restarts the pods."""
    return dataclasses.replace(spec, replicas=0, volume_gib=0)


def listed(items):
    return {"apiVersion": "v1", "kind": "List", "items": items}


class Snapshot(complete_clusters.Tidb):
    """`name` and `resource` are those of the TidbCluster that is being added."""

    def __init__(self, cluster):
        complete_clusters.Cluster.__init__(self, int(time.time()))
        self.cluster, self.resources = cluster, []
        self.add_nodes()
        for name, spec in cluster.specs.items():
            self.name, self.resource = name, manifest(name, spec) | {"status": {}}
            self.resource["metadata"]["uid"] = f"7c1f0a52-0000-4000-8000-{len(self.resources):012}"
            self.resources.append(self.resource)
            if name == MAIN:
                self.add_pd()
            if name in cluster.templates:
                self.add_tikv()
        self.add_volumes()
        self.add_controller_manager()
        for pod in cluster.pods.values():
            if pod.node in cluster.cordoned and not pod.is_serving and not pod.is_broken:
                del self.pod(pod.name)["spec"]["nodeName"]

    def add_nodes(self):
        zones = ZONES[:self.cluster.scenario.zones]
        self.add_node("node-pd", zones[0])
        self.add_node("spare-east", zones[0])  # This is where complete_clusters.py puts the operator.
        for owner, spec in ((MAIN, self.cluster.scenario.spec), (NEW_SET, self.cluster.scenario.new_set)):
            for ordinal in range(spec.replicas if spec else 0):
                for kind in ("node", "spare"):
                    self.add_node(f"{kind}-{owner}-{ordinal}", zones[ordinal % len(zones)])
        for name in self.cluster.cordoned:
            self.find("Node", name)["spec"] = {"unschedulable": True, "taints": [{"key": "node.kubernetes.io/unschedulable", "effect": "NoSchedule"}]}

    def add_pd(self):
        name = self.cluster.pd.name
        self.add_set("pd")
        self.add_pod(name, "node-pd")
        member = {"name": name, "id": str(self.cluster.pd.api("leader")["member_id"]), "health": True}
        self.resource["status"]["pd"] = self.set_status(self.find("StatefulSet", f"{MAIN}-pd")) | {"synced": True, "leader": member, "members": {name: member}}

    def add_tikv(self):
        pods = [pod for pod in self.cluster.pods.values() if pod.owner == self.name]
        self.add_set("tikv")
        owner = self.find("StatefulSet", f"{self.name}-tikv")
        owner["spec"]["replicas"] = len(pods)
        outdated = [pod for pod in pods if pod_template(pod.spec) != pod_template(self.cluster.templates[self.name])]
        if outdated:
            owner["status"]["updateRevision"] = f"{self.name}-tikv-new"
            owner["spec"]["updateStrategy"]["rollingUpdate"]["partition"] = len(outdated)
        for pod in pods:
            self.add_tikv_pod(pod, owner["status"]["currentRevision" if pod in outdated else "updateRevision"])
        stores = {str(pod.store_id): {"id": str(pod.store_id), "podName": pod.name, "state": self.cluster.state_of(pod), "lastTransitionTime": self.stamp(10)}
                  for pod in pods}
        status = self.resource["status"]["tikv"] = self.set_status(owner) | {"synced": True, "bootStrapped": True}
        for key, store in stores.items():
            status.setdefault("tombstoneStores" if store["state"] == "Tombstone" else "stores", {})[key] = store
        if len(pods) != self.resource["spec"]["tikv"]["replicas"]:
            status["phase"] = "Scale"

    def add_tikv_pod(self, pod, revision):
        self.add_pod(pod.name, pod.node)
        described, claim = self.pod(pod.name), self.claim_of(pod.name)
        described["metadata"]["labels"] |= {"controller-revision-hash": revision, "tidb.pingcap.com/store-id": str(pod.store_id)}
        described["spec"]["containers"][0]["env"] = [{"name": "CAPACITY", "value": pod.capacity_flag()}]
        claim["spec"]["resources"]["requests"] = claim["status"]["capacity"] = {"storage": f"{pod.volume_gib}Gi"}
        if pod.is_broken:
            self.crash(pod.name)
        elif not pod.is_serving:
            described["metadata"]["creationTimestamp"] = self.stamp(5)
            described["status"] = {"phase": "Pending", "conditions": []}


def files(cluster):
    snapshot = Snapshot(cluster)
    return {"current.json": listed(snapshot.resources), "nodes.json": listed(snapshot.of_kind("Node")),
            "pvs.json": listed(snapshot.of_kind("PersistentVolume", "StorageClass")),
            "kube.json": listed([one for one in snapshot.objects if "namespace" in one["metadata"]])}
