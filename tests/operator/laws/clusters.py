# SPDX-License-Identifier: BSD-2-Clause
"""The shape of a random, healthy cluster, and what both databases add to complete_clusters.py to build one.

A cluster is a pure function of its Shape, so a law can build it again with one thing changed. No real cluster produced the objects.
"""
import hashlib
import json
from dataclasses import dataclass
from random import Random
from typing import Any

from complete_clusters import DAY, HOST, ZONE, Cluster, Json, owned_by

Files = dict[str, Any]  # a JSON value for each file name
NOW = 1796126400
OLD = 10 * DAY  # the age of everything that is settled
UID = "5a4c0f1e-3f0b-4c53-9d0e-000000000007"
COUNT_PATH = {"fdb": "processCounts.storage", "tidb": "tikv.replicas"}
SIZE_PATH = {"fdb": "processes.storage.volumeClaimTemplate.spec.resources.requests.storage", "tidb": "tikv.requests.storage"}


@dataclass(frozen=True)
class Shape:
    db: str
    zones: int = 3
    hosts: int = 6  # the nodes over which the pods are spread
    spares: int = 3  # further, empty nodes
    cpus: int = 16  # of a node, which has 4 GiB of memory for each
    data_pods: int = 6
    voters: int = 3  # PD members, or log pods
    servers: int = 2  # TiDB servers, or stateless pods
    replicas: int = 3
    domain: str = "host"  # what keeps the replicas apart: "zone", "host" or, for TiDB, "none"
    disk_gib: int = 500
    fill: float = 0.3
    has_local_disks: bool = False
    has_budgets: bool = False
    has_host_rule: bool = False  # required anti-affinity between pods of one kind
    has_zone_rule: bool = False  # topology spread over the zones
    is_unified: bool = False  # FoundationDB: the unified image and DNS names
    density: int = 1  # FoundationDB: storage servers per pod
    layout: int = 0  # another number shuffles the pods with data among their nodes
    naming: int = 0  # another number gives other names, which also sort differently
    vacated: tuple[str, str] | None = None  # the pods of the first node run on the second
    pool: str = ""  # names the database, its namespace and its nodes; the pods select these nodes and tolerate the taint `pool`


def draw_shape(db: str, draw: Random) -> Shape:
    zones = draw.choice([1, 3, 3, 3])
    if db == "fdb":
        replicas = draw.choice([2, 2, 3])
        domain = "zone" if zones == 3 and replicas == 2 and draw.random() < 0.4 else "host"
        data_pods, voters, servers = draw.randint(2 * replicas - 1, 10), replicas + 2, draw.choice([0, 3, 5])
    else:
        replicas = draw.choice([3, 3, 3, 3, 5])
        domain = draw.choice(["zone", "zone", "zone", "host", "none"] if zones == 3 else ["host", "none"])
        data_pods = draw.choice([3, 3, 4, 5, 6, 6, 7, 9, 12] if replicas == 3 else [6, 9])
        voters, servers = max(replicas, draw.choice([3, 3, 3, 5])), draw.randint(2, 4)
    is_stacked = data_pods >= 6 and domain != "none" and draw.random() < 0.25  # two pods with data on a node
    hosts = max(voters, servers, (data_pods + 1) // 2 if is_stacked else data_pods + draw.choice([0, voters]))
    return Shape(
        db, zones, hosts + -hosts % zones, draw.choice([0, 1, 3, 3, 6]), draw.choice([16, 32] if is_stacked else [10, 16, 32]),
        data_pods, voters, servers, replicas, domain, draw.choice([100, 250, 500, 1000]),
        fill=round(draw.uniform(0.1, 0.65), 2),
        has_local_disks=draw.random() < 0.3,
        has_budgets=draw.random() < 0.5,
        has_host_rule=not is_stacked and draw.random() < (0.2 if db == "fdb" else 0.5),
        has_zone_rule=zones > 1 and draw.random() < (0.6 if domain == "zone" else 0.2),
        is_unified=db == "fdb" and (domain == "zone" or draw.random() < 0.5),
        density=draw.choice([1, 1, 1, 2]) if db == "fdb" else 1,
        layout=draw.choice([0, draw.randint(1, 999)]),
    )


@dataclass(frozen=True)
class Edit:
    """`values` has paths below spec. The kind is "idle" (changes no size or place), "routine" or "bold"."""

    name: str
    kind: str
    values: Json

    @property
    def options(self) -> list[str]:
        return [f"--set={path}={value if isinstance(value, str) else json.dumps(value)}"
                for path, value in self.values.items()]

    @property
    def adds_object(self) -> bool:
        return any(path.startswith("+") for path in self.values)

    def applied_to(self, resource: Json) -> Json:
        edited: Json = json.loads(json.dumps(resource))
        for path, value in self.values.items():
            component, _, setting = path.partition(".config.")
            if setting:  # As TOML text, because TiDB Operator drops some keys of a mapping.
                block = edited["spec"][component]
                table, _, key = setting.rpartition(".")
                block["config"] = f"{block['config'] or ''}[{table}]\n{key} = {json.dumps(value)}\n"
                continue
            *parents, key = path.split(".")
            place = edited["spec"]
            for parent in parents:
                place = place.setdefault(parent, {})
            place[key] = value
        return edited


def digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()


class DrawnCluster(Cluster):
    """Node number i is in zone i modulo the number of zones."""

    def __init__(self, shape: Shape) -> None:
        Cluster.__init__(self, NOW)  # The constructor of each database would read its sample.
        self.shape = shape
        self.name, self.namespace = ("parcel-eu", "stage") if shape.naming else ("shop", "db")
        self.zones = ["zone-a", "zone-b", "zone-c"][: shape.zones]
        self.nodes = [f"node-{number:02}" for number in range(shape.hosts + shape.spares)]
        if shape.naming:
            self.zones = ["az-" + digest(f"{shape.naming}{zone}")[:4] for zone in self.zones]
            self.nodes = ["pool-" + digest(f"{shape.naming}{node}")[:6] for node in self.nodes]
        if shape.pool:
            self.name = self.namespace = shape.pool
            self.nodes = [f"{shape.pool}-{node}" for node in self.nodes]
        self.zone_of = {node: self.zones[number % shape.zones] for number, node in enumerate(self.nodes)}
        self.host_of: dict[str, str] = {}  # for the pods of the database
        self.slots = list(range(shape.data_pods))
        if shape.layout:
            Random(shape.layout).shuffle(self.slots)

        self.node_cpus, self.operator_node = shape.cpus, self.nodes[0]
        for node in self.nodes:
            self.add_node(node, self.zone_of[node])

    def add_node(self, name: str, zone: str) -> None:
        super().add_node(name, zone)
        self.find("Node", name)["metadata"]["labels"]["pool"] = self.shape.pool or "db"
        agent = {"name": "agent", "image": "example.com/agent:1", "resources": {"requests": {"cpu": "100m"}}}
        metadata = {"name": f"agent-{name}", "namespace": "kube-system", "ownerReferences": [owned_by("apps/v1", "DaemonSet", "agent")]}
        self.add_running_pod(metadata, {"containers": [agent]}, name)

    def place(self, pod: str) -> str:
        """Goes round the nodes. The pods with data come first."""
        node = self.nodes[(self.slots.pop(0) if self.slots else len(self.host_of)) % self.shape.hosts]
        former, target = self.shape.vacated or (node, node)
        self.host_of[pod] = target if node == former else node
        return self.host_of[pod]

    def add_disks(self) -> None:
        self.add_volumes(self.shape.has_local_disks)
        if self.shape.has_local_disks:
            self.find("StorageClass", "disks").update(provisioner="local.example.com", allowVolumeExpansion=False)

    def scheduling_rules(self, labels: Json) -> Json:
        rules: Json = {}
        selector = {"labelSelector": {"matchLabels": labels}}
        if self.shape.pool:
            rules.update(nodeSelector={"pool": self.shape.pool}, tolerations=[{"key": "pool", "operator": "Exists"}])
        if self.shape.has_host_rule:
            terms = [{**selector, "topologyKey": HOST}]
            rules["affinity"] = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": terms}}
        if self.shape.has_zone_rule:
            spread = {**selector, "topologyKey": ZONE, "maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule"}
            rules["topologySpreadConstraints"] = [spread]
        return rules

    def add_control_plane(self, nodes: list[str], failed: str = "") -> None:
        for name in nodes:
            self.find("Node", name)["metadata"]["labels"]["node-role.kubernetes.io/control-plane"] = ""
        if failed:
            self.find("Node", failed)["status"]["conditions"][0]["status"] = "Unknown"

    def files(self) -> Files:
        """Each kind of input has a file of its own, so that a law can leave it out."""
        self.settle()
        files = {"cluster": self.resource} | {words.replace(" ", "-"): answer for words, answer in self.answers().items()}
        homes = {"Node": "nodes", "PersistentVolume": "volumes", "StorageClass": "volumes", "PodDisruptionBudget": "budgets"}
        for item in self.objects:
            is_operator = item is self.operator or item["metadata"]["name"] == self.operator_pod
            home = "operator" if is_operator else homes.get(item["kind"], "pods")
            files.setdefault(home, {"apiVersion": "v1", "kind": "List", "items": []})["items"].append(item)
        return files

    def edits(self, draw: Random) -> list[Edit]:
        raise NotImplementedError

    def fill_disk(self, pod: str) -> None:
        raise NotImplementedError

    def slow_down(self, pod: str) -> None:
        raise NotImplementedError

    def stop_movement(self) -> None:
        raise NotImplementedError
