# SPDX-License-Identifier: BSD-2-Clause
"""The fields of a FoundationDBCluster that the scenarios vary."""
import dataclasses
import json

from . import scale

PRIMARY, SATELLITE, REMOTE = DATA_CENTERS = ("dc1", "dc2", "dc3")
REGIONS = [{"datacenters": [{"id": PRIMARY, "priority": 1}, {"id": SATELLITE, "priority": 1, "satellite": 1}],
            "satellite_logs": 2, "satellite_redundancy_mode": "one_satellite_double"},
           {"datacenters": [{"id": REMOTE, "priority": 0}]}]
HALL_VARIABLE = "$NODE_LABEL_TOPOLOGY_KUBERNETES_IO_ZONE"


@dataclasses.dataclass(frozen=True)
class Spec:
    version: str
    replicas: int
    logs: int
    storage_pods: int
    log_pods: int
    stateless_pods: int
    servers_per_pod: int
    parameters: tuple
    topology: str
    engine: str
    data_center: str  # Empty without regions.
    storage_kib: int = scale.LARGE_DISK_KIB
    log_kib: int = scale.LARGE_DISK_KIB
    commit_proxies: int = 1
    migrates: bool = False  # To `engine`, with the perpetual wiggle.
    storage_cpus: int = 2  # A change recreates the storage pods.
    remove: tuple = ()

    def cluster_name(self):
        return f"shop-{self.data_center}" if self.data_center else "shop"

    def objects(self):
        """Returns the specs of all cluster objects of the database. With regions, each data center has its own."""
        return [dataclasses.replace(self, data_center=name) for name in DATA_CENTERS] if self.data_center else [self]

    def group_name(self, process_class, number):
        return f"{self.data_center}-{process_class}-{number}".lstrip("-")

    def counts(self):
        if self.data_center == SATELLITE:
            return {"storage": 0, "log": self.log_pods, "stateless": 0}
        return {"storage": self.storage_pods, "log": self.log_pods, "stateless": self.stateless_pods}

    def coordinators(self):
        return 2 * self.replicas - 1 if self.topology == "zones" else 9

    def environment(self):
        return [{"name": "ENABLE_NODE_WATCH", "value": "true"}] if self.topology == "halls" else []

    def disk_kib(self, process_class):
        return {"storage": self.storage_kib, "log": self.log_kib}.get(process_class, scale.LARGE_DISK_KIB)

    def configuration(self):
        mode = "three_data_hall" if self.topology == "halls" else {2: "double", 3: "triple"}[self.replicas]
        fields = {"redundancy_mode": mode, "storage_engine": self.engine, "logs": self.logs, "commit_proxies": self.commit_proxies,
                  "grv_proxies": 1, "resolvers": 1}
        if self.migrates:
            fields |= {"storage_migration_type": "gradual", "perpetual_storage_wiggle": 1}
        if self.data_center:
            fields |= {"usable_regions": 2, "log_routers": self.logs, "remote_logs": self.logs, "regions": REGIONS}
        return fields

    def configure_arguments(self):
        fields = {"usable_regions": 1, "log_routers": -1, "remote_logs": -1} | self.configuration()
        if "regions" in fields:
            fields["regions"] = json.dumps(fields["regions"], separators=(",", ":")).replace('"', r'\"')
        return " ".join([fields.pop("redundancy_mode"), fields.pop("storage_engine"), *(f"{key}={value}" for key, value in fields.items())])

    def cpus(self, process_class):
        return self.storage_cpus if process_class == "storage" else 2

    def document(self):
        def templates(process_class):
            container = {"name": "foundationdb", "resources": resources(self.cpus(process_class))} | without_empty({"env": self.environment()})
            return {"podTemplate": {"spec": {"containers": [container]}},
                    "volumeClaimTemplate": {"spec": {"resources": {"requests": {"storage": quantity(self.disk_kib(process_class))}}}}}

        return {"version": self.version, "imageType": "unified", "databaseConfiguration": self.configuration(),
                "processCounts": {name: count or -1 for name, count in self.counts().items()}, "storageServersPerPod": self.servers_per_pod,
                "processes": {"general": {"customParameters": list(self.parameters)} | templates("log"), "storage": templates("storage")},
                } | without_empty({"processGroupsToRemove": list(self.remove), "dataCenter": self.data_center, "processGroupIDPrefix": self.data_center})


def without_empty(fields):
    return {key: value for key, value in fields.items() if value}


def quantity(kib):
    return f"{kib}Ki" if kib % 1024 else f"{kib // 1024}Mi"


def resources(cpus):
    return dict.fromkeys(("requests", "limits"), {"cpu": str(cpus), "memory": "16Gi"})


def set_options(before, after, prefix=""):
    """Yields the options of hfdb that turn one document into the other."""
    for key, value in after.items():
        if isinstance(value, dict):
            yield from set_options(before.get(key, {}), value, f"{prefix}{key}.")
        elif before.get(key) != value:
            yield from ("--set", f"{prefix}{key}={value if isinstance(value, str) else json.dumps(value)}")
