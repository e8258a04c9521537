# SPDX-License-Identifier: BSD-2-Clause
"""The faults that a drawn cluster can get."""
from collections.abc import Callable

from .clusters import DrawnCluster


def crash(cluster: DrawnCluster, pod: str) -> None:
    cluster.crash(pod, 100)
    cluster.lose_server(pod)


def delete_claim(cluster: DrawnCluster, pod: str) -> None:
    cluster.claim_of(pod)["metadata"].update(deletionTimestamp=cluster.stamp(600), finalizers=["kubernetes.io/pvc-protection"])


def stop_operator(cluster: DrawnCluster, _pod: str) -> None:
    cluster.operator["spec"]["replicas"], cluster.operator["status"] = 0, {}
    cluster.objects.remove(cluster.pod(cluster.operator_pod))


def press_node(cluster: DrawnCluster, pod: str) -> None:
    node = cluster.node_of(pod)
    node["status"]["conditions"].append({"type": "DiskPressure", "status": "True", "lastTransitionTime": cluster.stamp(300)})
    node["spec"]["taints"] = [{"key": "node.kubernetes.io/disk-pressure", "effect": "NoSchedule"}]


# Each fault gets a pod with data as its victim.
FAULTS: dict[str, Callable[[DrawnCluster, str], None]] = {
    "crashed-pod": crash,
    "crashed-voter": lambda cluster, _: crash(cluster, cluster.coordinators[-1]),
    "server-cut-off": lambda cluster, pod: cluster.lose_server(pod),
    "full-disk": lambda cluster, pod: cluster.fill_disk(pod),
    "slow-server": lambda cluster, pod: cluster.slow_down(pod),
    "no-data-movement": lambda cluster, _: cluster.stop_movement(),
    "deleted-claim": delete_claim,
    "stopped-operator": stop_operator,
    "node-pressure": press_node,
    "paused": lambda cluster, _: cluster.resource["spec"].update({"skip" if cluster.shape.db == "fdb" else "paused": True}),
}
