# SPDX-License-Identifier: BSD-2-Clause
"""A TidbCluster of a given shape, with its edits."""
from collections import Counter
from random import Random

from complete_clusters import ZONE, Json, Tidb

from .clusters import UID, DrawnCluster, Edit, Shape


class DrawnTidb(DrawnCluster, Tidb):
    def __init__(self, shape: Shape) -> None:
        super().__init__(shape)
        self.resource = {
            "apiVersion": "pingcap.com/v1alpha1", "kind": "TidbCluster",
            "metadata": {"name": self.name, "namespace": self.namespace, "uid": UID, "generation": 4},
            "spec": {"version": "v8.5.5", "configUpdateStrategy": "RollingUpdate"},
        }
        self.data_pods = self.add_component("tikv", shape.data_pods, {"cpu": "4", "memory": "16Gi"}, f"{shape.disk_gib}Gi")
        self.coordinators = self.add_component("pd", shape.voters, {"cpu": "1", "memory": "4Gi"}, "10Gi")
        self.add_component("tidb", shape.servers, {"cpu": "4", "memory": "8Gi"}, "")
        self.add_disks()
        self.add_controller_manager()

        self.add_pd_state()
        self.location = {"zone": ["zone", "host"], "host": ["host"], "none": []}[shape.domain]
        self.stores_in = Counter(self.zone_of[self.host_of[pod]] for pod in self.data_pods)
        self.stores = {"count": shape.data_pods, "stores": [self.new_store(pod, number) for number, pod in enumerate(self.data_pods, 1)]}
        self.limits = {str(number + 1): {"add-peer": 15, "remove-peer": 15} for number in range(shape.data_pods)}
        self.config = {"schedule": {"low-space-ratio": 0.8},
                       "replication": {"max-replicas": shape.replicas, "location-labels": ",".join(self.location), "enable-placement-rules": "true"}}
        self.rules = [{"group_id": "pd", "id": "default", "start_key": "", "end_key": "", "role": "voter",
                       "count": shape.replicas, "location_labels": self.location}]

    def add_component(self, component: str, count: int, requests: Json, size: str) -> list[str]:
        name, labels = f"{self.name}-{component}", self.labels(component)
        block = self.resource["spec"][component] = {"baseImage": f"pingcap/{component}", "replicas": count, "config": {}}
        if size:
            block["requests"] = {"storage": size}
        self.add_set(component)

        rules = self.scheduling_rules(labels)
        block.update(rules, requests=requests | block.get("requests", {}))
        if self.shape.has_zone_rule:
            block["topologySpreadConstraints"] = [{"topologyKey": ZONE}]
        template = self.find("StatefulSet", name)["spec"]["template"]["spec"]
        template.update(rules, schedulerName="default-scheduler")
        template["containers"][0]["resources"] = {"requests": requests}

        pods = [f"{name}-{number}" for number in range(count)]
        for pod in pods:
            self.add_pod(pod, self.place(pod))
        if self.shape.has_budgets:
            self.add_budget(name, pods, {"maxUnavailable": 1, "selector": {"matchLabels": labels}})
        return pods

    def new_store(self, pod: str, number: int) -> Json:
        shape, node = self.shape, self.host_of[pod]
        place = {"zone": self.zone_of[node], "host": node}
        used = shape.disk_gib * shape.fill
        if shape.domain == "zone":  # Each zone holds the same amount.
            used *= min(self.stores_in.values()) / self.stores_in[place["zone"]]
        regions = round(30 * used)
        return {
            "store": {"id": number, "address": f"{pod}.{self.name}-tikv-peer.{self.namespace}.svc:20160", "state_name": "Up",
                      "labels": [{"key": key, "value": place[key]} for key in self.location], "version": "8.5.5"},
            "status": {"capacity": f"{shape.disk_gib}GiB", "available": f"{shape.disk_gib * 0.99 - used:.2f}GiB",
                       "used_size": f"{used + shape.disk_gib * 0.01:.2f}GiB", "region_count": regions, "region_size": 96 * regions,
                       "leader_count": regions // shape.replicas, "last_heartbeat_ts": self.stamp(), "slow_score": 1},
        }

    def edits(self, draw: Random) -> list[Edit]:
        shape = self.shape
        component = draw.choice(["pd", "tikv", "tidb"])
        tight = f"{round(shape.disk_gib * shape.fill * draw.uniform(0.9, 1.6))}Gi"
        return [
            Edit("annotation", "idle", {f"{component}.annotations.team": "blue"}),
            Edit("setting", "idle", {"tidb.config.log.level": "warn"}),
            Edit("store-setting", "idle", {"tikv.config.log.level": "warn"}),
            Edit("patch-upgrade", "routine", {"version": "v8.5.6"}),
            Edit("scale-out", "routine", {"tikv.replicas": shape.data_pods + draw.choice([1, 2, 3, 3])}),
            Edit("more-servers", "routine", {"tidb.replicas": shape.servers + draw.randint(1, 2)}),
            Edit("more-members", "routine", {"pd.replicas": shape.voters + 2}),
            Edit("more-cpu", "routine", {f"{component}.requests.cpu": "6"}),
            Edit("more-memory", "routine", {"tikv.requests.memory": "24Gi"}),
            Edit("larger-disks", "routine", {"tikv.requests.storage": f"{shape.disk_gib * 3 // 2}Gi"}),
            Edit("scale-in", "bold", {"tikv.replicas": shape.data_pods - 1}),
            Edit("deep-scale-in", "bold", {"tikv.replicas": draw.randint(2, max(2, shape.data_pods - 2))}),
            Edit("fewer-members", "bold", {"pd.replicas": shape.voters - draw.randint(1, 2)}),
            Edit("fewer-servers", "bold", {"tidb.replicas": shape.servers - 1}),
            Edit("storage-limit", "bold", {"tikv.limits.storage": tight}),
            Edit("new-set", "bold", {"+next.tikv.replicas": draw.choice([shape.replicas, shape.data_pods]), "tikv.replicas": 0,
                                     "next.tikv.requests.storage": draw.choice([tight, *[f"{2 * shape.disk_gib}Gi"] * 2])}),
            Edit("much-cpu", "bold", {f"{component}.requests.cpu": str(shape.cpus - draw.randint(0, 6))}),
            Edit("large-cache", "bold", {"tikv.limits.memory": "16Gi", "tikv.config.storage.block-cache.capacity": "20GB"}),
            Edit("pin-to-zone", "bold", {f"{component}.nodeSelector": {ZONE: self.zones[0]}}),
            Edit("downgrade", "bold", {"version": "v7.5.6"}),
        ]

    def fill_disk(self, pod: str) -> None:
        self.store(pod)["status"]["available"] = f"{self.shape.disk_gib // 10}GiB"

    def slow_down(self, pod: str) -> None:
        self.store(pod)["status"].update(slow_score=100, is_busy=True, pending_peer_count=200)

    def stop_movement(self) -> None:
        self.config["schedule"]["replica-schedule-limit"] = 0
