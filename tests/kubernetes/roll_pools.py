# SPDX-License-Identifier: BSD-2-Clause
"""Node pools with healthy databases, and a stand-in for kubectl that serves them from files."""
import collections
import dataclasses
import functools
import hashlib
import itertools
import json
import math
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "operator"))
from databases import PD_RESPONSES, write_program
from fdb_layouts import REPLICAS, Layout, Pod
from recorded import owned, tidb_labels
from server import READY, as_list, resource

HOST, ZONE = "kubernetes.io/hostname", "topology.kubernetes.io/zone"
COORDINATORS = {"single": 1, "double": 3, "triple": 5, "three_data_hall": 9}
DEFAULT_CLAIM = b'{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"128G"}}}\n'
KUBECTL = """for word; do case $word in --namespace=*) namespace=${word#*=} ;; -*) ;; *) file=${word%%.*} ;; esac; done
case "$*" in
  api-resources*) exit ;;
  *fdbcli*) file=status ;;
  *rule-group*) echo '[{"id": "pd"}]'; exit ;;
  *"scheduler show") echo '["balance-region-scheduler"]'; exit ;;
  *placement-rules*) file=placement-rules ;;
  *"config show") file=config ;;
  *metadata.namespace!=*) namespace=apps ;;
esac
[ ! -f "$FILES/$namespace/$file" ] || exec cat "$FILES/$namespace/$file"
echo '{"kind": "List", "items": []}'"""


def running_pod(name, namespace, labels, node, container):
    spec = {"nodeName": node, "containers": [{"name": container, "resources": {"requests": {"cpu": "100m"}}}]}
    return resource("Pod", name, namespace, labels=labels, spec=spec, status=READY)


def with_volume(pod, claim):
    """The pod with a PVC and a local volume, so that it cannot start on another node."""
    namespace, size = pod["metadata"]["namespace"], {"storage": "100Gi"}
    volume, common = f"{namespace}-{claim}", {"storageClassName": "local", "accessModes": ["ReadWriteOnce"]}
    pod["spec"]["volumes"] = [{"name": "data", "persistentVolumeClaim": {"claimName": claim}}]
    term = {"matchExpressions": [{"key": HOST, "operator": "In", "values": [pod["spec"]["nodeName"]]}]}
    return [pod, resource("PersistentVolumeClaim", claim, namespace, labels=pod["metadata"]["labels"], status={"phase": "Bound", "capacity": size},
                          spec=common | {"volumeName": volume, "resources": {"requests": size}}),
            resource("PersistentVolume", volume, status={"phase": "Bound"}, spec=common | {
                "capacity": size, "local": {"path": f"/mnt/{volume}"}, "claimRef": {"namespace": namespace, "name": claim},
                "nodeAffinity": {"required": {"nodeSelectorTerms": [term]}}})]


@dataclasses.dataclass
class Budget:
    namespace: str
    name: str
    labels: dict
    nodes: list  # one entry for each pod
    field: str
    value: int | str

    @property
    def allowed(self):
        """Kubernetes rounds percentages up in both fields."""
        count = self.value if isinstance(self.value, int) else math.ceil(int(self.value[:-1]) * len(self.nodes) / 100)
        return min(count, len(self.nodes)) if self.field == "maxUnavailable" else max(0, len(self.nodes) - count)

    def objects(self):
        count = len(self.nodes)
        status = {"expectedPods": count, "currentHealthy": count, "desiredHealthy": count - self.allowed, "disruptionsAllowed": self.allowed}
        yield resource("PodDisruptionBudget", self.name, self.namespace, "policy/v1", status=status,
                       spec={"selector": {"matchLabels": self.labels}, self.field: self.value})


@dataclasses.dataclass
class Workload:
    name: str
    nodes: list

    def budget(self, *limit):
        return Budget("apps", self.name, {"app": self.name}, self.nodes, *limit)

    def objects(self):
        for i, node in enumerate(self.nodes):
            pod = running_pod(f"{self.name}-{i}", "apps", {"app": self.name}, node, "app")
            yield from with_volume(owned(pod, "StatefulSet", self.name), f"data-{self.name}-{i}")


@dataclasses.dataclass
class Fdb:
    namespace: str
    layout: Layout
    is_reconciled: bool = True  # The operator replaces each PVC that lacks the hash of its template.

    def budget(self, *limit):
        labels = {"foundationdb.org/fdb-cluster-name": "db", "foundationdb.org/fdb-process-class": "storage"}
        return Budget(self.namespace, "storage", labels, [pod.node for pod in self.layout.pods if pod.kind == "storage"], *limit)

    def objects(self):
        yield self.layout.resource() | {"metadata": {"name": "db", "namespace": self.namespace}}
        for pod, item in zip(self.layout.pods, self.layout.kube()["items"], strict=True):
            item["metadata"]["namespace"] = self.namespace
            item["spec"]["containers"] = [{"name": "foundationdb"}]
            item["status"] |= READY
            owned(item, "FoundationDBCluster", "db", "apps.foundationdb.org/v1beta2")
            items = [item] if pod.kind == "stateless" else with_volume(item, f"db-{pod.name}-data")
            if self.is_reconciled and pod.kind != "stateless":
                items[1]["metadata"]["annotations"] = {"foundationdb.org/last-applied-spec": hashlib.sha256(DEFAULT_CLAIM).hexdigest()}
                items[1]["spec"]["resources"]["requests"]["storage"] = "128G"
            yield from items

    def responses(self):
        status = self.layout.database()
        del status["client"]["timestamp"]  # The plugin would warn that the fixed time is stale.
        return {"status": status}


@dataclasses.dataclass
class Tidb:
    namespace: str
    zones: dict  # of each node
    nodes: dict  # of the pods of each component
    replicas: int
    location_labels: list

    def location(self, store):
        node = self.nodes["tikv"][store]
        return [{"zone": self.zones[node], "host": node}[label] for label in self.location_labels]

    @functools.cached_property
    def regions(self):
        """Every set of stores with PD's best isolation score has Regions."""
        def isolation(stores):
            pairs = list(itertools.combinations(map(self.location, stores), 2))
            return [sum(a[level] != b[level] for a, b in pairs) for level in range(len(self.location_labels))]

        scores = {stores: isolation(stores) for stores in itertools.combinations(range(len(self.nodes["tikv"])), self.replicas)}
        best = max(scores.values())
        return [stores for stores, score in scores.items() if score == best]

    def budget(self, *limit):
        return Budget(self.namespace, "tikv", tidb_labels("tikv", "db"), self.nodes["tikv"], *limit)

    def objects(self):
        spec = {component: {"baseImage": f"pingcap/{component}", "replicas": len(nodes), "requests": {} if component == "tidb" else {"storage": "100Gi"}}
                for component, nodes in self.nodes.items()}
        yield resource("TidbCluster", "db", self.namespace, "pingcap.com/v1alpha1", spec={"version": "v8.5.2"} | spec)
        for component, nodes in self.nodes.items():
            for i, node in enumerate(nodes):
                pod = running_pod(f"db-{component}-{i}", self.namespace, tidb_labels(component, "db"), node, component)
                yield from [pod] if component == "tidb" else with_volume(pod, f"{component}-db-{component}-{i}")

    def responses(self):
        counts = collections.Counter(itertools.chain(*self.regions))
        stores = [{"store": {"id": i + 1, "address": f"db-tikv-{i}.db-tikv-peer.{self.namespace}.svc:20160", "state_name": "Up",
                             "labels": [{"key": key, "value": value} for key, value in zip(self.location_labels, self.location(i), strict=True)]},
                   "status": {"capacity": "100GiB", "available": "99GiB", "used_size": "1GiB", "leader_count": counts[i],
                              "region_count": counts[i] * self.replicas}} for i in range(len(self.nodes["tikv"]))]
        members = [{"name": f"db-pd-{i}", "member_id": i + 1} for i in range(len(self.nodes["pd"]))]
        return {"store": {"count": len(stores), "stores": stores}, "member": {"members": members, "leader": members[0]},
                "limit": {store["store"]["id"]: {"add-peer": 15, "remove-peer": 15} for store in stores},
                "health": [member | {"health": True} for member in members],
                "placement-rules": [PD_RESPONSES["placement-rules"][0] | {"count": self.replicas, "location_labels": self.location_labels}],
                "config": {"replication": {"max-replicas": self.replicas, "location-labels": ",".join(self.location_labels)}, "schedule": {}}}


def select_coordinators(mode, pods):
    """The first pods that the operator accepts: stateful, one in a zone, and three in a data hall. The set is empty if there are too few."""
    selected = []
    for pod in pods:
        if pod.kind != "stateless" and all(pod.zone != other.zone for other in selected):
            if not pod.hall or sum(pod.hall == other.hall for other in selected) < 3:
                selected.append(pod)
            if len(selected) == COORDINATORS[mode]:
                return set(selected)
    return set()


def make_fdb(rng, namespace, zones, nodes, mode, domain=HOST):
    """`nodes` lists the nodes of each process class. Returns None if the pods cannot run the database."""
    has_halls = mode == "three_data_hall"
    pods = [Pod(kind, i, node, node if domain == HOST else zones[node], zones[node] * has_halls, used=1)
            for kind, places in nodes.items() for i, node in enumerate(places, 1)]

    def suffice_for_logs(some):
        halls = collections.Counter(hall for hall, _ in {(pod.hall, pod.zone) for pod in some})
        return sum(count >= 2 for count in halls.values()) >= 2 if has_halls else halls.total() >= REPLICAS[mode]

    coordinators = select_coordinators(mode, rng.sample(pods, len(pods)))
    storage, logs = ([pod for pod in pods if pod.kind == kind] for kind in ("storage", "log"))
    if not coordinators or len({pod.hall or pod.zone for pod in storage}) < REPLICAS[mode]:
        return None
    if not suffice_for_logs(logs):
        logs += storage
    elif mode != "single" and suffice_for_logs(logs[1:]) and rng.random() < 0.5:
        logs = logs[1:]
    pods = [dataclasses.replace(pod, is_coordinator=pod in coordinators, has_log=pod in logs) for pod in pods]
    fault_domain = {"key": domain} | ({"valueFrom": "$ZONE"} if domain == ZONE else {})
    return Fdb(namespace, Layout(pods, {"redundancy_mode": mode, "storage_engine": "ssd-2"}, {"faultDomain": fault_domain}))


@dataclasses.dataclass
class Pool:
    zones: dict  # of each node
    databases: list
    workloads: list
    budgets: list
    selected: set
    max_nodes: int = 0
    is_full: bool = False  # No node takes another pod, so even those without a volume wait for their nodes.

    def options(self):
        return ["--selector=pool=db"] * (self.selected != set(self.zones)) + [f"--max-nodes={self.max_nodes}"] * bool(self.max_nodes)

    def objects(self):
        items = [item for part in self.databases + self.workloads + self.budgets for item in part.objects()]
        counts = collections.Counter(item["spec"]["nodeName"] for item in items if item["kind"] == "Pod")
        for node, zone in self.zones.items():
            capacity = {"cpu": "64", "memory": "512Gi", "pods": str(counts[node] if self.is_full else 110)}
            yield resource("Node", node, labels={HOST: node, ZONE: zone, "pool": "db" if node in self.selected else "other"},
                           status={"allocatable": capacity, "conditions": [{"type": "Ready", "status": "True"}]})
        yield from items

    def write(self, directory):
        """Writes kubectl, which reads the directory from $FILES, and a list of each kind for the whole cluster and for each namespace."""
        write_program(directory / "kubectl", KUBECTL)
        lists = collections.defaultdict(list, {directory / "poddisruptionbudgets": []})
        for item in self.objects():
            for namespace in {"", item["metadata"].get("namespace", "")}:
                lists[directory / namespace / f"{item['kind'].lower()}s"].append(item)
        for path, items in lists.items():
            path.parent.mkdir(exist_ok=True)
            path.write_text(as_list(items))
        for database in self.databases:
            for query, response in database.responses().items():
                (directory / database.namespace / query).write_text(json.dumps(response))


def place(rng, zones, count):
    """Pods mostly avoid each other, as with a preferred anti-affinity."""
    nodes = rng.sample(list(zones), len(zones))
    return rng.choices(nodes, k=count) if rng.random() < 0.15 else list(itertools.islice(itertools.cycle(nodes), count))


def random_database(rng, namespace, zones):
    if rng.random() < 0.4:
        replicas = rng.choice([3, 3, 5])
        counts = {"pd": rng.choice([3, 5]), "tikv": replicas + rng.randint(0, 3), "tidb": rng.randint(2, 3)}
        nodes = {component: place(rng, zones, count) for component, count in counts.items()}
        return Tidb(namespace, zones, nodes, replicas, rng.choice([[], ["host"], ["zone"], ["zone", "host"]]))
    fits_halls = len(zones) >= 9 and len(set(zones.values())) == 3
    mode = rng.choices(list(REPLICAS), [1, 5, 6, 20 * fits_halls])[0]
    has_halls = mode == "three_data_hall"
    counts = {"storage": REPLICAS[mode] + rng.randint(0, 3) + 3 * has_halls, "log": rng.randint(1, REPLICAS[mode] + 2) + 3 * has_halls,
              "stateless": rng.randint(0, 2)}
    nodes = {kind: place(rng, zones, count) for kind, count in counts.items()}
    return make_fdb(rng, namespace, zones, nodes, mode, HOST if has_halls else rng.choice([HOST, ZONE]))


def random_pool(rng):
    count = rng.choice([3, 3, 4, 5, 6])
    zones = {f"n{i}": f"z{i % count}" for i in range(rng.choice([4, 5, 6, 7, 8, 8, 9, 9, 10, 10]))}
    databases = [next(filter(None, (random_database(rng, f"db{i}", zones) for _ in itertools.count()))) for i in range(rng.randint(1, 3))]
    workloads = [Workload(f"app{i}", place(rng, zones, rng.randint(2, 5))) for i in range(rng.choice([0, 0, 1, 2]))]
    limits = [("maxUnavailable", value) for value in (1, 1, 2, 2, "34%")] + [("minAvailable", value) for value in (1, 2, "50%")]
    budgets = [part.budget(*rng.choice(limits)) for part in workloads + [database for database in databases if rng.random() < 0.3]]
    selected = rng.sample(list(zones), rng.randint(3, len(zones) - 1)) if rng.random() < 0.2 else zones
    return Pool(zones, databases, workloads, budgets, set(selected), rng.randint(2, 3) if rng.random() < 0.2 else 0, is_full=True)


def names(entry):
    return [item["name"] for item in (entry["subject"], *entry.get("targets", []))]


def waves(plan):
    return [names(step) for step in plan["steps"] if step["action"] == "drain-node"]
