# SPDX-License-Identifier: BSD-2-Clause
"""Complete and consistent input files for a described state of a TiDB or FoundationDB cluster."""
import dataclasses
import datetime
import json
import pathlib
import random
import subprocess
import tempfile

import yaml

DAY, GIB = 86400, 1 << 30
NOW = 1772366400
CREATED = NOW - 60 * DAY
NODES = [f"w{i}" for i in range(8)]


def stamp(time):
    return datetime.datetime.fromtimestamp(time, datetime.UTC).strftime("%Y-%m-%dT%H:%M:%SZ")


@dataclasses.dataclass(frozen=True)
class State:
    system: str  # "fdb", "v1" or "v2"
    stores: int = 4
    down: tuple = ()  # (component, index)
    pods_exist: bool = True  # whether the pods that are down are still listed
    used_gib: int = 20
    max_replicas: int = 3
    rule_count: int = 3
    cordoned: tuple = ()
    free_volumes: int = 1  # on each node
    time: int = NOW
    namespace: str = "db"
    site: int = 1  # a namesake in another Kubernetes cluster has other IDs, addresses and nodes

    def since(self, component, index):
        return self.time - 240 if (component, index) in self.down else CREATED

    def node(self, index):
        return f"{NODES[index % len(NODES)]}-{self.site}"

    def uid(self, name):
        return f"uid-{name}-{self.namespace}-{self.site}"

    def earlier(self):
        """The same cluster 20 days before, when it was smaller, emptier and healthy."""
        return State(self.system, self.stores - 1, max_replicas=self.max_replicas, rule_count=self.rule_count, time=self.time - 20 * DAY)


def components_of(system):
    return ("storage", "log", "stateless") if system == "fdb" else ("tikv", "pd", "tidb")


def random_state(system, rng: random.Random):
    members = [(component, index) for component in components_of(system) for index in range(2)]
    replicas = rng.choice([3, 3, 3, 1, 5])
    return State(system, stores=rng.choice([4, 5]), down=tuple(rng.sample(members, rng.choice([0, 0, 1, 1, 2]))), pods_exist=rng.random() < 0.7,
                 used_gib=rng.choice([20, 20, 74]), max_replicas=replicas, rule_count=rng.choice([replicas, replicas, 4]),
                 cordoned=rng.choice([(), (), (0,), tuple(range(len(NODES)))]), free_volumes=rng.choice([0, 2, 2]))


def condition(kind, holds, since, **more):
    return {"type": kind, "status": str(holds), "lastTransitionTime": stamp(since), **more}


def listed(items):
    return {"apiVersion": "v1", "kind": "List", "items": items}


def infrastructure(state, claims):
    """The nodes, and a local volume for each of `claims`, which maps the name of a PVC to its node."""
    def volume(name, node, claim=None):
        affinity = {"required": {"nodeSelectorTerms": [{"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": [node]}]}]}}
        spec = {"storageClassName": "local", "capacity": {"storage": "200Gi"}, "accessModes": ["ReadWriteOnce"], "nodeAffinity": affinity}
        return {"kind": "PersistentVolume", "metadata": {"name": name}, "status": {"phase": "Bound" if claim else "Available"},
                "spec": spec | ({"claimRef": {"name": claim, "namespace": state.namespace}} if claim else {})}

    names = [state.node(i) for i in range(len(NODES))]
    nodes = [{"kind": "Node", "metadata": {"name": name, "labels": {"kubernetes.io/hostname": name}}, "spec": {"unschedulable": i in state.cordoned},
              "status": {"allocatable": {"cpu": "32", "memory": "256Gi", "pods": "110"},
                         "conditions": [condition("Ready", True, CREATED, lastHeartbeatTime=stamp(state.time - 60))]}}
             for i, name in enumerate(names)]
    local = {"kind": "StorageClass", "provisioner": "kubernetes.io/no-provisioner", "volumeBindingMode": "WaitForFirstConsumer",
             "metadata": {"name": "local", "annotations": {"storageclass.kubernetes.io/is-default-class": "true"}}}
    volumes = [volume(state.uid(claim), node, claim) for claim, node in claims.items()]
    volumes += [volume(f"free-{node}-{i}", node) for node in names for i in range(state.free_volumes)]
    return {"nodes": listed(nodes), "pvs": listed([local, *volumes])}


class Tidb:
    """The cluster "shop". With operator v2, its groups are called meta, kv and sql."""

    def __init__(self, state):
        self.state = state
        self.is_v2 = state.system == "v2"
        self.counts = {"pd": 3, "tikv": state.stores, "tidb": 2}
        self.cluster_id = 7724815208610465123 + state.site * 10**12 + len(state.namespace) * 10**9

    def owner(self, component):
        return {"pd": "meta", "tikv": "kv", "tidb": "sql"}[component] if self.is_v2 else "shop"

    def pod_name(self, component, index):
        return f"{self.owner(component)}-{component}-{f'abcde{index}' if self.is_v2 else index}"

    def host(self, component, index):
        return f"{self.pod_name(component, index)}.{self.owner(component)}-{component}-peer.{self.state.namespace}.svc"

    def is_up(self, component, index):
        return (component, index) not in self.state.down

    def store_id(self, index):
        return self.state.site * 100 + index

    def metadata(self, name, **more):
        return {"name": name, "namespace": self.state.namespace, "uid": self.state.uid(name), "creationTimestamp": stamp(CREATED), **more}

    def labels(self, component):
        if self.is_v2:
            return {"pingcap.com/cluster": "shop", "pingcap.com/component": component, "pingcap.com/cluster-id": str(self.cluster_id)}
        return {"app.kubernetes.io/instance": "shop", "app.kubernetes.io/component": component}

    def set_status(self, component):
        count = self.counts[component]
        ready = sum(self.is_up(component, i) for i in range(count))
        existing = count if self.state.pods_exist or self.is_v2 else ready
        return {"observedGeneration": count, "replicas": existing, "readyReplicas": ready,
                "updatedReplicas": existing, "currentRevision": f"shop-{component}-r1", "updateRevision": f"shop-{component}-r1"}

    def tidb_cluster(self):
        def entry(component, index, **fields):
            return fields | {"lastTransitionTime": stamp(self.state.since(component, index))}

        spec = {"version": "v8.5.1", "configUpdateStrategy": "RollingUpdate"}
        status = {"clusterID": str(self.cluster_id)}
        for component, count in self.counts.items():
            spec[component] = {"baseImage": f"pingcap/{component}", "replicas": count, "config": ""}
            spec[component] |= {} if component == "tidb" else {"requests": {"storage": "100Gi"}}
            status[component] = {"synced": True, "phase": "Normal", "statefulSet": self.set_status(component)}
        for component in ("pd", "tidb"):
            status[component]["members"] = {
                self.pod_name(component, i): entry(component, i, id=str(self.cluster_id + 10**6 * (i + 1)), health=self.is_up(component, i))
                for i in range(self.counts[component])}
        status["pd"]["leader"] = {"name": self.pod_name("pd", 2)}
        status["tikv"]["stores"] = {
            str(self.store_id(i)): entry("tikv", i, id=str(self.store_id(i)), podName=self.pod_name("tikv", i), ip=self.host("tikv", i),
                                         state="Up" if self.is_up("tikv", i) else "Disconnected") for i in range(self.state.stores)}
        return {"apiVersion": "pingcap.com/v1alpha1", "kind": "TidbCluster", "metadata": self.metadata("shop"), "spec": spec, "status": status}

    def groups(self):
        def resource(kind, name, spec, status):
            return {"apiVersion": "core.pingcap.com/v1alpha1", "kind": kind, "metadata": self.metadata(name), "spec": spec, "status": status}

        objects = [resource("Cluster", "shop", {}, {"id": str(self.cluster_id)})]
        for component, kind in {"pd": "PDGroup", "tikv": "TiKVGroup", "tidb": "TiDBGroup"}.items():
            template = {"version": "v8.5.1"}
            template |= {} if component == "tidb" else {"volumes": [{"name": "data", "mounts": [{"type": "data"}], "storage": "100Gi"}]}
            spec = {"cluster": {"name": "shop"}, "replicas": self.counts[component], "template": {"spec": template}}
            objects.append(resource(kind, self.owner(component), spec, self.set_status(component)))
        return listed(objects)

    def kube(self):
        items, claims = [], {}
        for component, count in self.counts.items():
            containers = [{"name": component, "image": f"pingcap/{component}:v8.5.1"}]
            if not self.is_v2:
                owner = {"kind": "TidbCluster", "name": "shop", "uid": self.state.uid("shop"), "controller": True}
                items.append({"kind": "StatefulSet", "spec": {"replicas": count, "template": {"spec": {"containers": containers}}},
                              "metadata": self.metadata(f"shop-{component}", labels=self.labels(component), generation=count, ownerReferences=[owner]),
                              "status": self.set_status(component)})
            for i in range(count):
                name, is_up = self.pod_name(component, i), self.is_up(component, i)
                # Operator v2 recreates a pod at once, and htidb knows its instances only by their pods.
                if is_up or self.state.pods_exist or self.is_v2:
                    items.append({"kind": "Pod", "metadata": self.metadata(name, labels=self.labels(component)),
                                  "spec": {"nodeName": self.state.node(i), "containers": containers},
                                  "status": {"phase": "Running", "conditions": [condition("Ready", is_up, self.state.since(component, i))]}})
                if component != "tidb":
                    claim = f"{'data' if self.is_v2 else component}-{name}"
                    claims[claim] = self.state.node(i)
                    items.append({"kind": "PersistentVolumeClaim", "metadata": self.metadata(claim, labels=self.labels(component)),
                                  "status": {"phase": "Bound"},
                                  "spec": {"storageClassName": "local", "volumeName": self.state.uid(claim), "resources": {"requests": {"storage": "100Gi"}}}})
        return items, claims

    def files(self):
        state = self.state
        stores = [{"store": {"id": self.store_id(i), "address": f"{self.host('tikv', i)}:20160",
                             "state_name": "Up" if self.is_up("tikv", i) else "Disconnected"},
                   "status": {"capacity": "100GiB", "available": f"{100 - state.used_gib}GiB", "used_size": f"{state.used_gib}GiB", "region_count": 60,
                              "last_heartbeat_ts": stamp(state.time - (5 if self.is_up("tikv", i) else 270))}} for i in range(state.stores)]
        members = [{"name": self.pod_name("pd", i).replace("meta-pd", "meta"), "member_id": self.cluster_id + 10**6 * (i + 1),
                    "client_urls": [f"http://{self.host('pd', i)}:2379"]} for i in range(3)]
        items, claims = self.kube()
        return {"current": self.groups() if self.is_v2 else self.tidb_cluster(), "kube": listed(items),
                "pd-stores": {"count": len(stores), "stores": stores},
                "pd-members": {"header": {"cluster_id": self.cluster_id}, "members": members, "leader": members[2]},
                "pd-health": [member | {"health": self.is_up("pd", i)} for i, member in enumerate(members)],
                "pd-config": {"replication": {"max-replicas": state.max_replicas, "enable-placement-rules": "true"}, "schedule": {"low-space-ratio": 0.8}},
                "pd-rules": [{"group_id": "pd", "id": "default", "role": "voter", "count": state.rule_count}]} | infrastructure(state, claims)


class Fdb:
    """The cluster "bank". hfdb creates it, so that its pods have the hashes of its spec."""

    def __init__(self, state, program):
        self.state = state
        manifest = {"apiVersion": "apps.foundationdb.org/v1beta2", "kind": "FoundationDBCluster", "metadata": {"name": "bank", "namespace": state.namespace},
                    "spec": {"version": "7.1.57", "databaseConfiguration": {"redundancy_mode": "double"},
                             "processCounts": {"storage": state.stores, "log": 4, "stateless": 3}}}
        with tempfile.TemporaryDirectory() as directory:
            subprocess.run([program, "plan", "--current", "-", "--write-state", directory, "--now", stamp(CREATED)], input=json.dumps(manifest),
                           text=True, capture_output=True, check=True)
            texts = [pathlib.Path(directory, name).read_text() for name in ("cluster.yaml", "kube.json", "status.json")]
        if (state.site, state.namespace) != (1, "db"):
            texts = [text.replace("198.1", "10.1").replace(":random@", ":other@") for text in texts]
        if state.site != 1:
            texts = [text.replace("cluster.local", "site2.local") for text in texts]
        self.resource = yaml.load(texts[0], getattr(yaml, "CSafeLoader", yaml.SafeLoader))
        self.kube, self.status = json.loads(texts[1]), json.loads(texts[2])
        self.groups = {group["processGroupID"]: group for group in self.resource["status"]["processGroups"]}
        self.nodes = {name: state.node(int(name.split("-")[1]) - 1) for name in self.groups}
        self.down = {f"{component}-{index + 1}" for component, index in state.down}
        self.lost_zones = len({self.nodes[name] for name in self.down if not name.startswith("stateless")})

    def describe_resource(self):
        self.resource["metadata"] |= {"uid": self.state.uid("bank"), "generation": self.state.stores, "creationTimestamp": stamp(CREATED)}
        health = {"available": self.lost_zones < 2, "healthy": not self.lost_zones, "fullReplication": not self.lost_zones}
        self.resource["status"] |= {"health": {key: True for key, holds in health.items() if holds}, "generations": {"reconciled": self.state.stores}}
        for name, group in self.groups.items():
            group["faultDomain"] = self.nodes[name]
            if name in self.down:
                kinds = ("MissingProcesses", "PodFailing" if self.state.pods_exist else "MissingPod")
                group["processGroupConditions"] = [{"type": kind, "timestamp": self.state.time - 240} for kind in kinds]

    def describe_objects(self):
        claims = {}
        for item in list(self.kube["items"]):
            metadata = item["metadata"]
            metadata["ownerReferences"] = [{"kind": "FoundationDBCluster", "name": "bank", "uid": self.state.uid("bank"), "controller": True}]
            name = metadata.get("labels", {}).get("foundationdb.org/fdb-process-group-id")
            if item["kind"] == "PersistentVolumeClaim":
                claims[metadata["name"]] = self.nodes[name]
                item["spec"] |= {"storageClassName": "local", "volumeName": self.state.uid(metadata["name"])}
            elif item["kind"] == "Pod":
                is_up = name not in self.down
                item["spec"]["nodeName"] = self.nodes[name]
                item["status"]["conditions"] = [condition("Ready", is_up, CREATED + 60 if is_up else self.state.time - 250)]
                item["status"]["containerStatuses"][0]["ready"] = is_up
                if not is_up and not self.state.pods_exist:
                    self.kube["items"].remove(item)
        return claims

    def describe_database(self):
        client, cluster = self.status["client"], self.status["cluster"]
        client["timestamp"] = self.state.time
        client["database_status"] = {"available": self.lost_zones < 2, "healthy": not self.lost_zones}
        for coordinator in client["coordinators"]["coordinators"]:
            coordinator["reachable"] = coordinator["address"].split(".")[0].removeprefix("bank-") not in self.down
        used = self.state.used_gib * GIB
        for key, process in list(cluster["processes"].items()):
            name = process["locality"]["instance_id"]
            process |= {"uptime_seconds": self.state.time - CREATED - 100, "disk": {"free_bytes": 100 * GIB - used, "total_bytes": 100 * GIB},
                        "command_line": process["command_line"].replace(f"zone-of-{name}", self.nodes[name])}
            process["locality"] |= {"zoneid": self.nodes[name], "machineid": self.nodes[name]}
            if name.startswith("storage"):
                process["roles"].append({"role": "storage", "stored_bytes": used, "kvstore_used_bytes": used, "kvstore_free_bytes": 100 * GIB - used,
                                         "kvstore_total_bytes": 100 * GIB})
            if name in self.down:
                del cluster["processes"][key]
        left = 2 - self.lost_zones
        cluster["recovery_state"]["seconds_since_last_recovered"] = 3600
        cluster |= {"full_replication": left == 2, "logs": [{"log_replication_factor": 2, "log_fault_tolerance": left - 1}],
                    "data": {"total_kv_size_bytes": used * self.state.stores // 2, "state": {"healthy": left == 2, "min_replicas_remaining": left}}}

    def files(self):
        self.describe_resource()
        self.describe_database()
        return infrastructure(self.state, self.describe_objects()) | {"current": self.resource, "kube": self.kube, "status": self.status}


def files_of(state, bin_directory):
    """Maps a name such as "kube" or "pd-stores" to its document. The part before the hyphen is the option."""
    return (Fdb(state, bin_directory / "hfdb") if state.system == "fdb" else Tidb(state)).files()
