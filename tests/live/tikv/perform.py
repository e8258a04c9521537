# SPDX-License-Identifier: BSD-2-Clause
"""Performs a change on the real servers, as TiDB Operator v1.6 and `kubectl drain` do.

A step is an action of htidb's plan with the names of its objects. If the plan is blocked, the steps are those that happen when a user goes ahead
anyway. Either way, a step waits only for what the operator's upgrader and scaler wait for. A stopped pod stays down until the client has
succeeded or stalled, because a real restart can take minutes."""
from . import objects
from .cluster import MAIN, NEW_SET, Stuck

# The operator goes on if an eviction of leaders times out: after 25 hours in a restart, and after 5 minutes in a scale-in.
EVICTION_TICKS = 25
MAX_REPLICAS = 3


def unplanned_steps(scenario):
    spec, desired = scenario.spec, scenario.desired
    if scenario.change in ("drain", "roll"):
        actions = ["cordon-node", "drain-node"] + ["uncordon-node"] * (scenario.change == "roll")
        return [[action, node] for node in maintained_nodes(scenario) for action in actions]
    pods = [f"{MAIN}-tikv-{ordinal}" for ordinal in range(spec.replicas)]
    steps = [["create-statefulset", f"{NEW_SET}-tikv"]] if scenario.new_set else []
    steps += [["scale-in", pod] for pod in reversed(pods[desired.replicas:])]
    if desired.volume_gib != spec.volume_gib:
        steps += [["expand-volume", f"tikv-{pod}"] for pod in pods]
    if objects.pod_template(desired) != objects.pod_template(spec):
        steps += [["restart-pod", pod] for pod in reversed(pods)]
    return steps


def maintained_nodes(scenario):
    return [f"node-{MAIN}-{ordinal}" for ordinal in ([scenario.drained] if scenario.change == "drain" else range(scenario.spec.replicas))]


class Performer:
    """Each action is a method. `check` is called with the name of each intermediate state, and waits for the client."""

    def __init__(self, cluster, check):
        self.cluster, self.check = cluster, check

    def perform(self, steps):
        for action, *names in steps:
            self.cluster.say(" ".join(["step:", action, *names]))
            getattr(self, action.replace("-", "_"))(*names)

    def start(self, pods):
        self.cluster.start(pods)
        self.cluster.wait_until("the started stores are Up", lambda: all(self.cluster.state_of(pod) == "Up" for pod in pods))

    def create_statefulset(self, name):
        owner = name.removesuffix("-tikv")
        self.cluster.templates[owner] = self.cluster.specs[owner]
        self.start(self.cluster.add_pods(owner))

    def expand_volume(self, claim):
        pod = self.cluster.pods[claim.removeprefix("tikv-")]
        pod.volume_gib = self.cluster.specs[pod.owner].volume_gib
        pod.volume.grow(pod.volume_gib)

    def evict_leaders(self, name):
        pod = self.cluster.pods[name]
        self.cluster.begin_eviction(pod)
        self.cluster.wait_at_most(f"{name} leads no Region", lambda: not self.cluster.leads(pod), EVICTION_TICKS)

    def return_leaders(self, name):
        self.cluster.end_eviction(self.cluster.pods[name])

    def restart_pod(self, name):
        """The upgrader checks only the pods that it has already restarted. A failed pod with a lower ordinal does not hold it up."""
        pod = self.cluster.pods[name]
        self.cluster.templates[pod.owner] = self.cluster.specs[pod.owner]
        self.evict_leaders(name)
        if pod.is_broken:
            raise Stuck(f"the operator waits for {name}, which never becomes Ready")
        pod.stop()
        pod.spec = self.cluster.specs[pod.owner]
        self.check("pod-down")
        self.start([pod])
        self.return_leaders(name)

    def scale_in(self, name):
        cluster, pod = self.cluster, self.cluster.pods[name]
        if sum(cluster.state_of(other) == "Up" for other in cluster.pods.values() if other is not pod) < MAX_REPLICAS:
            raise Stuck(f"the operator keeps {name}, because too few other stores are Up")
        if cluster.leads(pod):
            self.evict_leaders(name)
        cluster.command("store", "delete", pod.store_id)
        self.check("store-offline")
        cluster.wait_until(f"{name} is a Tombstone", lambda: cluster.state_of(pod) == "Tombstone")
        self.return_leaders(name)
        cluster.pods.pop(name).server.kill()

    def cordon_node(self, *nodes):
        self.cluster.cordoned.update(nodes)

    def uncordon_node(self, *nodes):
        self.cluster.cordoned.difference_update(nodes)

    def drain_node(self, *nodes):
        pods = [pod for pod in self.cluster.serving() if pod.node in nodes]
        for pod in pods:
            pod.stop()
        self.check("pod-down")
        for pod in pods:
            pod.node = pod.node.replace("node-", "spare-")
        self.start(pods)

    def move_pod(self, name):
        self.drain_node(self.cluster.pods[name].node)

    def wait(self, *_):
        """The waits of a roll end when no replica lags."""
        self.cluster.wait_until("no peer is pending", lambda: not any(region.get("pending_peers") for region in self.cluster.regions))
