#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Checks on a real kube-scheduler that no pod stays Pending after a "Safe" drain or roll, nor after one that only needs review.

Each scenario is a random, healthy database on nodes of its own, some of which got a taint after the pods had started. The test plays
kubectl drain and the controllers that recreate the pods. It also carries out the rejected drains, to show that it can see a Pending pod.
Exit status 77 means that the control plane cannot be installed here.
"""
import argparse
import collections
import contextlib
import dataclasses
import itertools
import pathlib
import random
import signal
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "operator"))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
from complete_clusters import HOST, ZONE
from laws.clusters import draw_shape
from laws.trials import ROLL, STOP, Workspace, build, drain
from pod_edits_test import control_plane
from rolls.objects import has_condition
from server import resource, wait_for

CSI_HOST = "topology.topolvm.io/node"
# The node label to which each kind of volume is tied. The driver of a node's disks can have a label of its own.
VOLUME_KINDS = {"local": HOST, "csi": CSI_HOST, "zonal": ZONE}
CORDON = {"key": "node.kubernetes.io/unschedulable", "effect": "NoSchedule"}
MAINTENANCE = {"key": "maintenance", "effect": "NoSchedule"}
HARMLESS_TAINTS = [{"key": "pool", "value": "db", "effect": "NoSchedule"}, MAINTENANCE | {"effect": "PreferNoSchedule"}]
# The command, and the nodes that repel the pods. "node" is one of the busiest, and a drain takes it down. So does "crowded", which also fills the others.
PATTERNS = [("drain", "zone"), ("drain", "node"), ("drain", "crowded"), ("drain", "other node"), ("roll", "node"), ("roll", "crowded"), ("roll", "spare node")]
COMBINATIONS = list(itertools.product(["fdb", "tidb"], PATTERNS, VOLUME_KINDS))
BATCH = len(COMBINATIONS)  # the scenarios on one control plane
RETRY_SECONDS = 25  # The scheduler's backoff is at most 10 s.


def millicores(amount):
    return int(amount[:-1]) if amount.endswith("m") else 1000 * int(amount)


class Scenario:
    def __init__(self, seed, number):
        draw = random.Random(f"{seed} {number}")
        self.name = f"pool{number}"
        db, (self.command, self.pattern), self.kind = COMBINATIONS[number % len(COMBINATIONS)]
        shape = draw_shape(db, draw)
        self.cluster = build(dataclasses.replace(shape, pool=self.name, has_local_disks=self.kind != "zonal", has_budgets=False, spares=max(shape.spares, 1)))
        hosts = list(self.cluster.host_of.values())
        self.target = max(draw.sample(hosts, len(hosts)), key=hosts.count)
        self.tie_volumes(draw)
        self.add_taints(draw)
        if self.pattern == "crowded":
            self.crowd_nodes()
        self.waves = []

    def tie_volumes(self, draw):
        for node in self.cluster.of_kind("Node"):
            node["metadata"]["labels"][CSI_HOST] = node["metadata"]["name"]
        for volume in self.cluster.of_kind("PersistentVolume"):
            spec = volume["spec"]
            (term,) = spec["nodeAffinity"]["required"]["nodeSelectorTerms"][0]["matchExpressions"]
            term["key"] = VOLUME_KINDS[self.kind]
            csi = {"driver": "disks.example.com", "volumeHandle": volume["metadata"]["name"]}
            spec |= {"local": {"path": "/mnt"}} if self.kind == "local" else {"csi": csi}
            if self.kind == "zonal" and draw.random() < 0.3:  # Old volumes have a label instead.
                volume["metadata"]["labels"] = {ZONE: term["values"][0]}
                del spec["nodeAffinity"]

    def add_taints(self, draw):
        cluster = self.cluster
        tainted = {"zone": [node for node in cluster.nodes if cluster.zone_of[node] == cluster.zone_of[self.target]],
                   "node": [self.target],
                   "crowded": [self.target],
                   "other node": [draw.choice([node for node in cluster.nodes if node != self.target])],
                   "spare node": cluster.nodes[-1:]}[self.pattern]
        for node in cluster.of_kind("Node"):
            node["spec"]["taints"] = [MAINTENANCE] if node["metadata"]["name"] in tainted else draw.sample(HARMLESS_TAINTS, draw.randint(0, 1))

    def crowd_nodes(self):
        """Leaves capacity on only one node, where each pod of the target fits, but not all of them."""
        cluster, used = self.cluster, collections.defaultdict(list)
        for name, node in cluster.host_of.items():
            used[node].append(sum(millicores(one["resources"]["requests"]["cpu"]) for one in cluster.pod(name)["spec"]["containers"]))
        others = [node for node in cluster.nodes if node != self.target]
        refuge = min(others, key=lambda node: (cluster.zone_of[node] != cluster.zone_of[self.target], sum(used[node])))
        for node in others:
            free = 1000 * cluster.node_cpus - sum(used[node]) - (max(used[self.target]) if node == refuge else 0)
            cluster.pod(f"agent-{node}")["spec"]["containers"][0]["resources"]["requests"]["cpu"] = f"{max(free, 0)}m"

    def create(self, server, item, **spec):
        """Returns the stored spec. An object with an owner that does not exist would be deleted."""
        metadata = {key: value for key, value in item["metadata"].items() if key in ("name", "namespace", "labels")}
        return server.create(item | {"metadata": metadata, "spec": item["spec"] | spec})["spec"]

    def set_up(self, server):
        """The planner gets the specs as the API server stores them, and the status that a kubelet and an operator would report."""
        server.namespace(self.name)
        pods = [self.cluster.pod(name) for name in self.cluster.host_of]
        # A PVC that comes before its volume is bound only at the controller's next periodic check.
        for item in self.cluster.of_kind("Node", "PersistentVolume") + self.cluster.of_kind("PersistentVolumeClaim") + pods:
            item["spec"] = self.create(server, item)
        for node in self.cluster.nodes:
            self.create(server, self.cluster.pod(f"agent-{node}"))

    def plan(self, directory):
        work, question = Workspace(directory / self.name), ROLL if self.command == "roll" else drain(self.target)
        self.answer = work.run(self.cluster.tool, *question.words, f"--current={work.write('inputs', self.cluster.files())}", "--json")
        assert self.answer.verdict != "error", self.answer.errors
        self.outcome = "Safe" if self.answer.verdict == "safe" else "rejected" if self.answer.level == STOP else "to review"
        if self.command == "drain":
            self.waves = [[self.target]]
        elif self.outcome != "rejected":
            steps = [step for step in self.answer.steps if step["action"] == "drain-node"]
            self.waves = [[node["name"] for node in (step["subject"], *step.get("targets", []))] for step in steps]
            assert set(self.cluster.host_of.values()) <= set(itertools.chain(*self.waves)), "the roll leaves out a node"

    def cordon(self, server, nodes, is_cordoned):
        """The node controller, which would add the taint, does not run."""
        for name in nodes:
            node = self.cluster.find("Node", name)
            server.patch(node, {"spec": {"unschedulable": is_cordoned, "taints": node["spec"].get("taints", []) + [CORDON] * is_cordoned}})

    def evict(self, server, nodes):
        pods = [self.cluster.pod(pod["metadata"]["name"]) for pod in server.list("Pod", self.name) if pod["spec"].get("nodeName") in nodes]
        for pod in pods:
            server.delete(pod)
        for pod in pods:
            self.create(server, pod, nodeName="")


def pending_pods(server, scenarios):
    names = {scenario.name for scenario in scenarios}
    pods = server.request("GET", "/api/v1/pods?fieldSelector=spec.nodeName%3D")["items"]
    return [pod for pod in pods if pod["metadata"]["namespace"] in names]


def await_cordon(server, node):
    """The scheduler learns of nodes in order, so it knows all cordons when it rejects a pod for the last one."""
    tolerations = [{"key": taint["key"], "operator": "Exists"} for taint in HARMLESS_TAINTS]
    spec = {"containers": [{"name": "main", "image": "probe"}], "nodeSelector": {HOST: node}, "tolerations": tolerations}

    def is_rejected():
        probe = server.create(resource("Pod", "probe", "db", spec=spec))
        wait_for("the scheduler has tried the probe", lambda: server.get(probe)["status"].get("conditions"))
        is_pending = "nodeName" not in server.get(probe)["spec"]
        server.delete(probe)
        return is_pending

    wait_for("the scheduler has seen the cordons", is_rejected)


def carry_out(server, scenarios):
    """Takes the waves of all scenarios down side by side. A scenario ends at its first pod that stays Pending."""
    for index in range(max(len(scenario.waves) for scenario in scenarios)):
        stuck = {pod["metadata"]["namespace"] for pod in pending_pods(server, scenarios)}
        waves = {scenario: scenario.waves[index] for scenario in scenarios if index < len(scenario.waves) and scenario.name not in stuck}
        if not waves:
            return
        for scenario, nodes in waves.items():
            scenario.cordon(server, nodes, True)
        await_cordon(server, nodes[-1])

        for scenario, nodes in waves.items():
            scenario.evict(server, nodes)
        wait_for("the scheduler has tried each pod", lambda: all(has_condition(pod, "PodScheduled", "False") for pod in pending_pods(server, scenarios)))

        for scenario, nodes in waves.items():
            scenario.cordon(server, nodes, False)
        accepted = [scenario for scenario in waves if scenario.outcome != "rejected"]
        with contextlib.suppress(TimeoutError):  # The caller reports these pods.
            wait_for("each pod has a node", lambda accepted=accepted: not pending_pods(server, accepted), RETRY_SECONDS)


def run_batch(server, scenarios, directory):
    """Returns the scheduler's messages for the Pending pods of each scenario."""
    for scenario in scenarios:
        scenario.set_up(server)
        scenario.plan(directory)
    names = {scenario.name for scenario in scenarios}
    wait_for("the PVCs are bound", lambda: all(
        one["status"]["phase"] == "Bound" for one in server.list("PersistentVolumeClaim") if one["metadata"]["namespace"] in names), 40)
    carry_out(server, scenarios)

    messages = collections.defaultdict(list)
    for pod in pending_pods(server, scenarios):
        messages[pod["metadata"]["namespace"]].append(f"{pod['metadata']['name']}: {pod['status']['conditions'][0]['message']}")
    return messages


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=5 * BATCH if harness.IS_LONG else BATCH, help="the number of scenarios")
    parser.add_argument("--keep", type=pathlib.Path, help="a new directory for the planners' inputs")
    options = harness.parse_args(parser)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))

    counts = collections.Counter()
    for numbers in itertools.batched(range(options.count), BATCH, strict=False):
        scenarios = [Scenario(options.seed, number) for number in numbers]
        with tempfile.TemporaryDirectory(prefix="ballast-pending-") as name, control_plane(pathlib.Path(name, "control-plane")) as server:
            messages = run_batch(server, scenarios, options.keep or pathlib.Path(name))
        for scenario in scenarios:
            pending = messages[scenario.name]
            counts[scenario.kind, f"{scenario.outcome} {scenario.command}" + " with a Pending pod" * bool(pending)] += 1
            if pending and scenario.outcome != "rejected":
                print(f"BROKEN {scenario.name}, {scenario.kind} volumes, waves {scenario.waves}", *pending, scenario.cluster.shape, sep="\n    ")

    for kind in VOLUME_KINDS:
        print(f"{kind}: " + ", ".join(f"{count} {result}" for (own, result), count in sorted(counts.items()) if own == kind))
    missing = [key for key in itertools.product(VOLUME_KINDS, ("Safe drain", "Safe roll", "rejected drain with a Pending pod")) if not counts[key]]
    for kind, result in missing:
        print(f"No scenario with {kind} volumes was a {result}. Raise --count.")
    return 1 if missing or any(not result.startswith("rejected") and "Pending" in result for _, result in counts) else 0


if __name__ == "__main__":
    sys.exit(main())
