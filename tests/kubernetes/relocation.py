# SPDX-License-Identifier: BSD-2-Clause
"""Compares where a roll expects the pods of three hosts to end with the nodes that kube-scheduler picks.

The test plays kubectl drain and the StatefulSet controller. The volumes can be mounted on any node.
Equal nodes tie, so a placement counts as the planned one if each component has the same numbers of pods on its hosts.
"""
import collections
import json

from rolls import objects
from rolls.pool import labels_of
from server import as_list, resource, wait_for

REPLICAS = {"pd": 3, "tikv": 3, "tidb": 2}
REPETITIONS = 3
# The number of empty nodes, whether the pods have a required anti-affinity, and the options of the roll.
SCENARIOS = {"one-wave": (0, False, ["--node=host-1"]), "forced": (0, False, ["--allow-unsafe"]), "anti-affinity": (0, True, []), "spare": (1, False, [])}


def spread(nodes):
    """`nodes` has the node of each pod."""
    counts = collections.Counter((pod.split("-")[1], node) for pod, node in nodes.items())
    return sorted((component, count) for (component, _), count in counts.items())


class SmallPool:
    def __init__(self, server, name, spares, has_rule):
        self.server, self.namespace, self.has_rule = server, server.namespace(f"relocation-{name}"), has_rule
        for number in range(3 + spares):
            server.patch(server.create(objects.node(f"host-{number}", {})), {"spec": {"taints": None}})
        for component in REPLICAS:
            server.create(resource("Service", component, self.namespace, spec={"clusterIP": "None", "selector": labels_of(component)}))
        self.homes = {f"shop-{component}-{i}": f"host-{i}" for component, count in REPLICAS.items() for i in range(count)}

        for pod in self.homes:
            if claim := self.claim_of(pod):
                size, common = {"storage": "100Gi"}, {"accessModes": ["ReadWriteOnce"], "storageClassName": ""}
                server.create(resource("PersistentVolume", f"{name}-{pod}", spec=common | {
                    "capacity": size, "nfs": {"server": "localhost", "path": "/"}, "claimRef": {"namespace": self.namespace, "name": claim}}))
                server.create(resource("PersistentVolumeClaim", claim, self.namespace, spec=common | {"resources": {"requests": size}}))
        wait_for("the volumes are bound", lambda: all(one["status"]["phase"] == "Bound" for one in server.list("PersistentVolumeClaim", self.namespace)))

    @staticmethod
    def claim_of(pod):
        component = pod.split("-")[1]
        return f"{component}-{pod}" if component != "tidb" else None

    def rules(self, component):
        term = {"labelSelector": {"matchLabels": {"app.kubernetes.io/component": component}}, "topologyKey": objects.HOSTNAME}
        return {"affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}} if self.has_rule else {}

    def create(self, pod, **spec):
        component, claim = pod.split("-")[1], self.claim_of(pod)
        main = {"name": component, "image": f"pingcap/{component}:v8.5.5", "resources": {"requests": {"cpu": "1", "memory": "4Gi"}}}
        volumes = [{"name": component, "persistentVolumeClaim": {"claimName": claim}}] if claim else []
        self.server.create(resource("Pod", pod, self.namespace, labels=labels_of(component),
                                    spec={"containers": [main], "volumes": volumes, **self.rules(component), **spec}))

    def pods(self):
        return self.server.list("Pod", self.namespace)

    def nodes(self):
        return {pod["metadata"]["name"]: pod["spec"].get("nodeName") for pod in self.pods()}

    def reset(self):
        self.server.delete(resource("Pod", None, self.namespace))
        for pod, node in self.homes.items():
            self.create(pod, nodeName=node)
        for pod in self.pods():
            self.server.start_pod(pod)

    def plan(self, directory, options):
        spec = {component: {"baseImage": f"pingcap/{component}", "replicas": replicas, "config": {}, **self.rules(component),
                            "requests": {"cpu": "1", "memory": "4Gi"} | ({} if component == "tidb" else {"storage": "100Gi"})}
                for component, replicas in REPLICAS.items()}
        directory.mkdir()
        cluster = resource("TidbCluster", "shop", self.namespace, "pingcap.com/v1alpha1", spec=spec | {"version": "v8.5.5"})
        (directory / "current.json").write_text(json.dumps(cluster))
        (directory / "pods.json").write_text(as_list(self.pods() + self.server.list("PersistentVolumeClaim", self.namespace)))
        (directory / "nodes.json").write_text(as_list(self.server.list("Node")))
        (directory / "volumes.json").write_text(as_list(self.server.list("PersistentVolume")))
        return self.server.plan("htidb", "roll", "--current", directory, *options)

    def take_down(self, node):
        self.server.patch(resource("Node", node), {"spec": {"unschedulable": True}})
        wait_for("the scheduler has seen the cordon", lambda: self.is_rejected(node))
        evicted = [pod for pod, host in self.nodes().items() if host == node]
        for pod in evicted:
            self.server.delete(resource("Pod", pod, self.namespace))
        for pod in evicted:
            self.create(pod)
        wait_for("the scheduler has tried each pod",
                 lambda: all("nodeName" in pod["spec"] or objects.has_condition(pod, "PodScheduled", "False") for pod in self.pods()))
        self.server.patch(resource("Node", node), {"spec": {"unschedulable": None}})
        wait_for("each pod has a node", lambda: all(self.nodes().values()))

    def is_rejected(self, node):
        """Whether the scheduler refuses a pod that can run only on the node."""
        spec = {"containers": [{"name": "main", "image": "probe"}], "nodeSelector": {objects.HOSTNAME: node}}
        probe = self.server.create(resource("Pod", "probe", self.namespace, spec=spec))
        wait_for("the scheduler has tried the probe", lambda: self.server.get(probe)["status"].get("conditions"))
        is_pending = "nodeName" not in self.server.get(probe)["spec"]
        self.server.delete(probe)
        return is_pending


def check(server, directory, _options):
    problems = []
    for name, (spares, has_rule, options) in SCENARIOS.items():
        server.delete(resource("Node"))
        pool = SmallPool(server, name, spares, has_rule)
        pool.reset()
        plan = pool.plan(directory / name, options)
        planned = {pod.split("/")[1]: place.get("node_after", place["node"]) for pod, place in plan["objects"]["pod"].items()}
        waves = [[step["subject"], *step.get("targets", [])] for step in plan["steps"] if step["action"] == "drain-node"]
        assert waves and all(len(wave) == 1 for wave in waves), plan["assessment"]

        exact = 0
        for _ in range(REPETITIONS):
            pool.reset()
            for (node,) in waves:
                pool.take_down(node["name"])
            real = pool.nodes()
            exact += real == planned
            if spread(real) != spread(planned):
                problems.append(f"{name}: the pods end as {real}, but the plan has {planned}")
        print(f"  {name}: {exact} of {REPETITIONS} rolls end on exactly the planned nodes")
        server.delete(resource("Pod", None, pool.namespace))
    return problems
