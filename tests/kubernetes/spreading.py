# SPDX-License-Identifier: BSD-2-Clause
"""Compares what htidb says about the scheduler's choice with the nodes that kube-scheduler picks.

The test plays the StatefulSet controller on unevenly loaded nodes, and counts the pods of each zone and host itself.
If a component loses a survival, the plan must have said that it does or that it may.
"""
import collections
import json
import random
import time

from server import as_list, resource

ZONE, HOST = "topology.kubernetes.io/zone", "kubernetes.io/hostname"
WARNINGS = {"W-SCHEDULER-CHOICE", "W-PD-ISOLATION-LOST", "W-SINGLE-HOST", "W-SURVIVAL-LOST"}
REPETITIONS = 3


class Scenario:
    def __init__(self, server, seed):
        draw = random.Random(seed)
        self.server, self.namespace = server, server.namespace(f"spread-{seed}")
        self.zone_of = {f"spread-{seed}-{number}": "abc"[number % 3] for number in range(draw.randint(4, 9))}
        self.component = draw.choice(["pd", "tidb"])
        self.replicas = {"pd": 3, "tikv": 3, "tidb": 2}
        self.rule = draw.choice(["none", "none", "none", "spread", "avoid-hosts", "prefer-zone"])

        for node, zone in self.zone_of.items():
            size = {"cpu": "16", "memory": "64Gi", "pods": "110"}
            item = resource("Node", node, labels={HOST: node, ZONE: zone},
                            status={"allocatable": size, "capacity": size, "conditions": [{"type": "Ready", "status": "True"}]})
            server.patch(server.create(item), {"spec": {"taints": None}})
            self.start(f"other-{node}", {}, draw.choice([1, 1, 4, 8, 11]), nodeName=node)
        for component, replicas in self.replicas.items():
            server.create(resource("Service", component, self.namespace, spec={"clusterIP": "None", "selector": self.labels(component)}))
            for ordinal, node in zip(range(replicas), self.zone_of, strict=False):
                self.start_member(component, ordinal, nodeName=node)

    @staticmethod
    def labels(component):
        values = {"name": "tidb-cluster", "managed-by": "tidb-operator", "instance": "db", "component": component}
        return {f"app.kubernetes.io/{key}": value for key, value in values.items()}

    def rules(self, component):
        selector, preferred = {"labelSelector": {"matchLabels": self.labels(component)}}, "preferredDuringSchedulingIgnoredDuringExecution"
        zone_a = {"matchExpressions": [{"key": ZONE, "operator": "In", "values": ["a"]}]}
        return {
            "none": {},
            "spread": {"topologySpreadConstraints": [{"topologyKey": ZONE, "maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule", **selector}]},
            "avoid-hosts": {"affinity": {"podAntiAffinity": {preferred: [{"weight": 50, "podAffinityTerm": {"topologyKey": HOST, **selector}}]}}},
            "prefer-zone": {"affinity": {"nodeAffinity": {preferred: [{"weight": 10, "preference": zone_a}]}}},
        }[self.rule]

    def start(self, name, labels, cpus, container="main", **spec):
        main = {"name": container, "image": f"pingcap/{container}:v8.5.5", "resources": {"requests": {"cpu": str(cpus), "memory": f"{4 * cpus}Gi"}}}
        pod = self.server.create(resource("Pod", name, self.namespace, labels=labels, spec={"containers": [main], **spec}))
        deadline = time.monotonic() + 60
        while "nodeName" not in pod["spec"]:
            assert time.monotonic() < deadline, f"{self.namespace}: {name} gets no node"
            time.sleep(0.02)
            pod = self.server.get(pod)
        self.server.start_pod(pod)

    def start_member(self, component, ordinal, **spec):
        self.start(f"db-{component}-{ordinal}", self.labels(component), 1, component, **self.rules(component), **spec)

    def stop(self, ordinal):
        self.server.delete(resource("Pod", f"db-{self.component}-{ordinal}", self.namespace))

    def warnings(self, directory):
        spec = {"version": "v8.5.5"}
        for component, replicas in self.replicas.items():
            rules = {"topologySpreadConstraints": [{"topologyKey": ZONE}]} if self.rule == "spread" else self.rules(component)
            requests = {"cpu": "1", "memory": "4Gi"} | ({} if component == "tidb" else {"storage": "100Gi"})
            spec[component] = {"baseImage": f"pingcap/{component}", "replicas": replicas, "requests": requests, "config": {}, **rules}
        directory.mkdir()
        (directory / "current.json").write_text(json.dumps(resource("TidbCluster", "db", self.namespace, "pingcap.com/v1alpha1", spec=spec)))
        (directory / "pods.json").write_text(as_list(self.server.list("Pod", self.namespace)))
        (directory / "nodes.json").write_text(as_list(self.server.list("Node")))

        edit = "pd.replicas=5" if self.component == "pd" else "tidb.annotations.restart=now"
        plan = self.server.plan("htidb", "plan", "--current", directory, "--set", edit)
        assert plan["steps"] and not plan.get("blocked"), plan["assessment"]
        return WARNINGS & {warning["code"] for warning in plan["warnings"]}

    def survives_edit(self):
        """Makes the edit and reverts it. Every scenario survives a zone before."""
        ordinals = (3, 4) if self.component == "pd" else (1, 0)
        for ordinal in ordinals:
            if self.component == "tidb":
                self.stop(ordinal)
            self.start_member(self.component, ordinal)
        pods = self.server.list("Pod", self.namespace, selector=f"app.kubernetes.io/component={self.component}")
        most = max(collections.Counter(self.zone_of[pod["spec"]["nodeName"]] for pod in pods).values())

        for ordinal in ordinals:
            self.stop(ordinal)
            if self.component == "tidb":
                self.start_member("tidb", ordinal, nodeName=list(self.zone_of)[ordinal])
        return len(pods) - most >= (3 if self.component == "pd" else 1)


def check(server, directory, options):
    counts, problems = collections.Counter(), []
    for seed in range(options.seed, options.seed + options.scenarios):
        server.delete(resource("Node"))
        scenario = Scenario(server, seed)
        is_named = bool(scenario.warnings(directory / str(seed)))
        is_lost = not all(scenario.survives_edit() for _ in range(REPETITIONS))
        server.delete(resource("Pod", None, scenario.namespace))
        counts[is_lost, is_named] += 1
        if is_lost and not is_named:
            problems.append(f"seed {seed}: {scenario.component} no longer survives a zone, and the plan does not say so")

    print(f"  from seed {options.seed}: {counts[True, True]} of {counts[True, True] + counts[True, False]} losses were named; "
          f"{counts[False, True]} of {counts[False, True] + counts[False, False]} other plans have a warning")
    if not counts[True, True] or counts[False, True] >= counts[False, False]:
        problems.append("the plans do not tell the losses from the other outcomes")
    return problems
