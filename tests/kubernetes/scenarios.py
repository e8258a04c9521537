# SPDX-License-Identifier: BSD-2-Clause
"""Random placement scenarios: nodes, unrelated pods, volumes, a running database, and an edit of it.

Many scenarios share one API server. A taint keeps the pods of each on its own nodes, and each has its own topology keys.
"""
import copy
import hashlib
import json
import random

from server import resource

REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution"
HOSTNAME = "kubernetes.io/hostname"


def match(key, operator, *values):
    return {"key": key, "operator": operator, **({"values": list(values)} if values else {})}


class Scenario:
    """Subclasses supply `spec`, `pod_spec`, `pod_labels`, `claims_of`, `current_pods`, `cluster` and `events`."""

    def __init__(self, seed, namespace, other_namespace, default_class):
        self.random = random.Random(seed)
        self.name, self.namespace, self.other_namespace, self.default_class = f"s{seed}", namespace, other_namespace, default_class
        self.mark = {"scenario": self.name}
        self.zone_key, self.host_key = f"{self.name}.example.com/zone", f"{self.name}.example.com/host"
        self.toleration = {"key": "scenario", "value": self.name}
        self.nodes = [self.node(i) for i in range(self.random.randint(4, 8))]
        self.storage_class = self.random.choice(["local", "zonal", "disk", "disk", None])

    def chance(self, percent):
        return self.random.random() * 100 < percent

    def node(self, i):
        name, pick = f"{self.name}-n{i}", self.random.choice
        labels = self.mark | {HOSTNAME: name if self.chance(70) else f"host-{name}", self.host_key: name,
                              "disk": pick(["ssd", "ssd", "ssd", "hdd"]), "generation": pick("345")}
        if self.chance(94):
            labels[self.zone_key] = "abc"[i % 3] if self.chance(80) else pick("abc")
        taints = [self.toleration | {"effect": "NoSchedule"}]
        if self.chance(12):
            taints.append({"key": "dedicated", "value": "db", "effect": pick(["NoSchedule", "NoExecute", "PreferNoSchedule"])})
        allocatable = {"cpu": pick(["4", "8", "8", "16", "7500m"]), "memory": pick(["16Gi", "32Gi", "30G"]),
                       "ephemeral-storage": pick(["20Gi", "100Gi"]), "pods": pick(["110"] * 7 + ["2"])}
        if self.chance(60):
            allocatable["example.com/nic"] = pick("12")
        return resource("Node", name, labels=labels, spec={"taints": taints, "unschedulable": self.chance(6)},
                        status={"allocatable": allocatable, "capacity": allocatable, "conditions": [{"type": "Ready", "status": "True"}]})

    def resources(self, cpus, memories):
        amounts = {"cpu": self.random.choice(cpus), "memory": self.random.choice(memories)}
        if self.chance(15):
            amounts["ephemeral-storage"] = self.random.choice(["5Gi", "15Gi", "50Gi"])
        if self.chance(25):
            return {"limits": amounts | ({"example.com/nic": "1"} if self.chance(25) else {})}
        return {"requests": amounts}

    def small_container(self, name):
        return {"name": name, "image": "helper", "resources": self.resources(["100m", "500m", "1", "2"], ["256Mi", "1Gi", "4Gi"])}

    def init_containers(self):
        return [self.small_container(f"init-{i}") | ({"restartPolicy": "Always"} if self.chance(50) else {})
                for i in range(self.random.randint(1, 3))]

    def term(self, labels):
        return {"topologyKey": self.random.choice([HOSTNAME, HOSTNAME, self.zone_key]), "labelSelector": {"matchLabels": labels}}

    def across_namespaces(self, term):
        return term | self.random.choice([{}, {"namespaces": [self.other_namespace]}, {"namespaceSelector": {}},
                                          {"namespaceSelector": {"matchLabels": {"team": "web"}}}])

    def other_pod(self, i):
        spec = {"nodeName": self.random.choice(self.nodes)["metadata"]["name"], "containers": [self.small_container("main")]}
        if self.chance(25):
            spec["initContainers"] = self.init_containers()
        if self.chance(20):
            port = self.random.choice([20160, 4000, 9100])
            spec["containers"][0]["ports"] = [{"containerPort": port, "hostPort": port, "protocol": self.random.choice(["TCP", "TCP", "UDP"])}]
        if self.chance(12):
            term = self.term(self.pod_labels(None)) | self.random.choice([{}, {"namespaces": [self.namespace]}, {"namespaceSelector": {}}])
            spec["affinity"] = {"podAntiAffinity": {REQUIRED: [term]}}
        labels = self.mark | {"app": self.random.choice(["web", "cache"])}
        return resource("Pod", f"{self.name}-other-{i}", self.random.choice([self.namespace, self.other_namespace]), labels=labels, spec=spec)

    def daemon_set(self):
        labels = self.mark | {"app": "agent"}
        container = {"name": "agent", "image": "agent", "resources": {"requests": {"cpu": self.random.choice(["500m", "1"])}}}
        spec = {"containers": [container], "tolerations": [self.toleration], "nodeSelector": self.mark}
        return resource("DaemonSet", f"{self.name}-agent", self.other_namespace, "apps/v1", self.mark,
                        spec={"selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": spec}})

    def pod_rules(self):
        """Random scheduling fields of a PodSpec, other than containers and spread constraints."""
        rules, affinity = {"tolerations": [self.toleration]}, {}
        if self.chance(40):
            rules["tolerations"].append(self.random.choice([{"key": "dedicated", "operator": "Exists"},
                                                            {"key": "dedicated", "value": "db", "effect": "NoSchedule"}]))
        if self.chance(15):
            rules["nodeSelector"] = {"disk": "ssd"}
        if self.chance(18):
            name = self.random.choice(self.nodes)["metadata"]["name"]
            terms = [{"matchExpressions": [match(self.zone_key, "In", "a", "b")]}, {"matchExpressions": [match("generation", "Gt", "3")]},
                     {"matchExpressions": [match("disk", "NotIn", "hdd")]}, {"matchFields": [match("metadata.name", "NotIn", name)]}]
            affinity["nodeAffinity"] = {REQUIRED: {"nodeSelectorTerms": self.random.sample(terms, self.random.randint(1, 2))}}
        if self.chance(28):
            own = self.term(self.pod_labels(None))
            affinity["podAntiAffinity"] = {REQUIRED: [own if self.chance(55) else self.across_namespaces(self.term(self.mark | {"app": "web"}))]}
        if self.chance(12):
            own = self.term(self.pod_labels(None))
            affinity["podAffinity"] = {REQUIRED: [own if self.chance(30) else self.across_namespaces(self.term(self.mark | {"app": "cache"}))]}
        if affinity:
            rules["affinity"] = affinity
        if self.chance(15):
            rules["hostNetwork"] = True
        if self.chance(20):
            rules["initContainers"] = self.init_containers()
        return rules

    def spread(self):
        rule = {"topologyKey": self.random.choice([self.zone_key, self.zone_key, self.host_key]), "maxSkew": self.random.choice([1, 1, 2])}
        if self.chance(20):
            rule["minDomains"] = self.random.choice([2, 4])
        if self.chance(25):
            rule["nodeAffinityPolicy"] = "Ignore"
        return rule

    def volume(self, name, storage_class, size, node, claim=None):
        labels = node["metadata"]["labels"]
        key = self.zone_key if storage_class != "local" and self.zone_key in labels else HOSTNAME
        spec = {"capacity": {"storage": size}, "accessModes": ["ReadWriteOnce"], "storageClassName": storage_class,
                "csi": {"driver": "disk.example.com", "volumeHandle": name},
                "nodeAffinity": {"required": {"nodeSelectorTerms": [{"matchExpressions": [match(key, "In", labels[key])]}]}}}
        if claim:
            spec["claimRef"] = {"namespace": self.namespace, "name": claim}
        return resource("PersistentVolume", name, labels=self.mark, spec=spec)

    def claim(self, name, storage_class, size, labels):
        spec = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": size}}}
        return resource("PersistentVolumeClaim", name, self.namespace, labels=self.mark | labels,
                        spec=spec | ({"storageClassName": storage_class} if storage_class else {}))

    def pod(self, spec, name):
        pod_spec = self.pod_spec(copy.deepcopy(spec), name)
        pod_spec["volumes"] = [{"name": f"v{i}", "persistentVolumeClaim": {"claimName": claim["metadata"]["name"]}}
                               for i, claim in enumerate(self.claims_of(spec, name))]
        return resource("Pod", name, self.namespace, labels=self.mark | self.pod_labels(name), spec=pod_spec)

    def objects(self):
        """Everything that exists before the edit."""
        yield from self.nodes
        yield from (self.other_pod(i) for i in range(self.random.randint(1, 7)))
        for name, node in self.current_pods():
            for claim in self.claims_of(self.current, name):
                spec, claim_name = claim["spec"], claim["metadata"]["name"]
                spec["volumeName"] = f"bound-{claim_name}"
                spec.setdefault("storageClassName", self.default_class or "disk")
                yield self.volume(spec["volumeName"], spec["storageClassName"], spec["resources"]["requests"]["storage"], node, claim_name)
                yield claim
            pod = self.pod(self.current, name)
            pod["spec"]["nodeName"] = node["metadata"]["name"]
            yield pod
        storage_class = self.storage_class or self.default_class
        for i in range(self.random.randint(2, 12) if storage_class in ("local", "zonal") else 0):
            yield self.volume(f"{self.name}-free-{i}", storage_class, self.random.choice(["20Gi", "50Gi", "100Gi", "100Gi"]),
                              self.random.choice(self.nodes))
        if self.chance(20):
            yield self.daemon_set()


class TidbScenario(Scenario):
    """Scales out or restarts the TiKV or TiDB pods of a TidbCluster. Pods are built as TiDB Operator 1.6 builds them."""
    planner, blocked_code = "htidb", "U-CAPACITY"

    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.component = self.random.choice(["tikv", "tikv", "tidb"])
        self.volumes = [{"name": "wal", "storageSize": "20Gi", "mountPath": "/wal"}] if self.chance(20) else []
        self.current = self.spec()
        self.scales = self.chance(55)
        self.desired = self.current | {"replicas": 3 + self.random.randint(1, 2)} if self.scales else self.spec() | {"version": "v8.5.3"}

    def spec(self):
        spec = {"baseImage": f"pingcap/{self.component}", "replicas": 3, **self.pod_rules(),
                **self.resources(["500m", "1", "2", "3"], ["1Gi", "4Gi", "8Gi"])}
        if self.component == "tikv":
            spec.setdefault("requests", {})["storage"] = "50Gi"
        if self.storage_class:
            spec["storageClassName"] = self.storage_class
        if self.volumes:
            spec["storageVolumes"] = self.volumes
        if self.chance(25):
            spec["topologySpreadConstraints"] = [self.spread()]
        if self.chance(20):
            spec["additionalContainers"] = [self.small_container("extra")]
        if self.chance(25):
            tailer = self.resources(["100m", "1"], ["1Gi"])
            spec |= {"separateRaftLog": True, "logTailer": tailer} if self.component == "tikv" else {"slowLogTailer": tailer}
        return spec

    def pod_labels(self, _name):
        return {"app.kubernetes.io/name": "tidb-cluster", "app.kubernetes.io/managed-by": "tidb-operator",
                "app.kubernetes.io/instance": self.name, "app.kubernetes.io/component": self.component}

    def pod_spec(self, spec, name):
        resources = {key: {r: amount for r, amount in spec[key].items() if r != "storage"} for key in ("requests", "limits") if key in spec}
        ports = [{"containerPort": port} for port in ([20160] if self.component == "tikv" else [4000, 10080])]
        containers = [{"name": self.component, "image": f"{spec['baseImage']}:{spec.get('version', 'v8.5.2')}", "resources": resources,
                       "ports": ports}, *spec.get("additionalContainers", [])]
        containers += [{"name": "log", "image": "helper", "resources": spec[key]} for key in ("logTailer", "slowLogTailer") if key in spec]
        spread = [rule | {"whenUnsatisfiable": "DoNotSchedule", "labelSelector": {"matchLabels": self.pod_labels(name)}}
                  for rule in spec.get("topologySpreadConstraints", [])]
        return {"containers": containers, "topologySpreadConstraints": spread,
                **{key: spec[key] for key in ("tolerations", "nodeSelector", "affinity", "hostNetwork", "initContainers") if key in spec}}

    def claims_of(self, _spec, pod):
        sizes = {self.component: "50Gi"} if self.component == "tikv" else {}
        sizes |= {f"{self.component}-{volume['name']}": volume["storageSize"] for volume in self.volumes}
        return [self.claim(f"{name}-{pod}", self.storage_class, size, self.pod_labels(pod)) for name, size in sizes.items()]

    def current_pods(self):
        return [(f"{self.name}-{self.component}-{i}", node) for i, node in enumerate(self.random.sample(self.nodes, 3))]

    def cluster(self, spec):
        """PD runs elsewhere, so that only one component needs pods."""
        return resource("TidbCluster", self.name, self.namespace, "pingcap.com/v1alpha1",
                        spec={"version": "v8.5.2", "pdAddresses": ["http://pd.example.com:2379"], self.component: spec})

    def events(self, _plan_without_nodes):
        """Pairs of a pod and whether it is recreated."""
        ordinals = range(3, self.desired["replicas"]) if self.scales else [2, 1, 0]
        return [(f"{self.name}-{self.component}-{i}", not self.scales) for i in ordinals]


class FdbScenario(Scenario):
    """Adds or recreates storage pods of a FoundationDBCluster."""
    planner, blocked_code = "hfdb", "unschedulable"

    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.hosts = self.random.sample(self.nodes, 3)
        self.current = self.spec()
        self.desired = self.current | {"count": 3 + self.random.randint(1, 2)}
        if self.chance(45):
            self.desired = self.spec()
            # Another node selector would replace the process groups instead of recreating their pods.
            self.desired["pod"].pop("nodeSelector", None)
            self.current["pod"].pop("nodeSelector", None)
            self.desired["pod"]["containers"][0]["env"] = [{"name": "EDITED", "value": "1"}]

    def spec(self):
        main = self.resources(["500m", "1", "2", "3"], ["1Gi", "4Gi", "8Gi"])
        main.setdefault("requests", dict(main.get("limits", {})))
        sidecar = {"requests": {"cpu": "100m", "memory": "256Mi"}}
        pod = self.pod_rules() | {"containers": [{"name": "foundationdb", "resources": main},
                                                 {"name": "foundationdb-kubernetes-sidecar", "resources": sidecar}]}
        if self.chance(20):
            pod["containers"].append(self.small_container("exporter") | {"ports": [{"containerPort": 9100, "hostPort": 9100}]})
        if self.chance(30):
            pod["topologySpreadConstraints"] = [self.spread() | {
                "whenUnsatisfiable": "DoNotSchedule", "labelSelector": {"matchLabels": self.pod_labels(None)},
                "nodeTaintsPolicy": self.random.choice(["Honor", "Ignore"])}]
        return {"count": 3, "pod": pod}

    def pod_labels(self, name):
        labels = {"foundationdb.org/fdb-cluster-name": self.name, "foundationdb.org/fdb-process-class": "storage"}
        return labels | ({"foundationdb.org/fdb-process-group-id": name.removeprefix(f"{self.name}-")} if name else {})

    def pod_spec(self, spec, _name):
        pod = spec["pod"]
        for container in pod["containers"]:
            container.setdefault("image", "foundationdb/fdb-kubernetes-monitor:7.3.69")
        pod.setdefault("affinity", {}).setdefault("podAntiAffinity", {})["preferredDuringSchedulingIgnoredDuringExecution"] = [
            {"weight": 1, "podAffinityTerm": {"topologyKey": HOSTNAME, "labelSelector": {"matchLabels": self.pod_labels(None)}}}]
        return pod

    def claims_of(self, _spec, pod):
        claim = self.claim(f"{pod}-data", self.storage_class, "50Gi", self.pod_labels(pod))
        digest = hashlib.sha256(json.dumps(claim["spec"], separators=(",", ":")).encode() + b"\n").hexdigest()
        claim["metadata"]["annotations"] = {"foundationdb.org/last-applied-spec": digest}
        return [claim]

    def pod(self, spec, name):
        pod = super().pod(spec, name)
        pod["metadata"]["annotations"] = {"foundationdb.org/image-type": "unified"}
        return pod

    def current_pods(self):
        return [(f"{self.name}-storage-{i + 1}", node) for i, node in enumerate(self.hosts)]

    def cluster(self, spec):
        claim = {"resources": {"requests": {"storage": "50Gi"}}} | ({"storageClassName": self.storage_class} if self.storage_class else {})
        configuration = {"redundancy_mode": "single", "storage_engine": "ssd-2", "usable_regions": 1, "logs": 1, "proxies": 3, "resolvers": 1,
                         "log_routers": -1, "remote_logs": -1}
        coordinator = f"{self.name}-storage-1.{self.name}.{self.namespace}.svc.cluster.local"
        groups = [{"processGroupID": f"storage-{i + 1}", "processClass": "storage", "addresses": [f"192.0.2.{i + 1}"],
                   "faultDomain": node["metadata"]["name"]} for i, node in enumerate(self.hosts)]
        return resource("FoundationDBCluster", self.name, self.namespace, "apps.foundationdb.org/v1beta2", spec={
            "version": "7.3.69", "processCounts": {"storage": spec["count"], "log": -1, "stateless": -1}, "databaseConfiguration": configuration,
            "automationOptions": {"podUpdateStrategy": "Delete", "deletionMode": "ProcessGroup"},
            "processes": {"general": {"podTemplate": {"spec": spec["pod"]}, "volumeClaimTemplate": {"spec": claim}}}}, status={
            "configured": True, "connectionString": f"test:abcdefgh@{coordinator}:4501", "databaseConfiguration": configuration,
            "health": {"available": True, "healthy": True, "fullReplication": True}, "hasListenIPsForAllPods": True, "imageTypes": ["unified"],
            "requiredAddresses": {"nonTLS": True}, "runningVersion": "7.3.69", "processGroups": groups})

    def events(self, plan_without_nodes):
        existing = dict(self.current_pods())
        steps = plan_without_nodes()["steps"]
        assert not any(step["action"] == "mark-for-removal" for step in steps), f"{self.name}: process groups are replaced"
        pods = [f"{self.name}-{group['name']}" for step in steps if step["action"] == "create-pod"
                for group in (step["subject"], *step.get("targets", []))]
        return [(pod, pod in existing) for pod in pods]
