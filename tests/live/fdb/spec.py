# SPDX-License-Identifier: BSD-2-Clause
"""The fields of a FoundationDBCluster that the scenarios vary."""
import dataclasses
import json

from . import scale


@dataclasses.dataclass(frozen=True)
class Spec:
    version: str
    replicas: int
    logs: int
    storage_pods: int
    log_pods: int
    stateless_pods: int
    servers_per_pod: int
    storage_kib: int = scale.LARGE_DISK_KIB
    log_kib: int = scale.LARGE_DISK_KIB
    commit_proxies: int = 1
    migrates: bool = False  # To Redwood, with the perpetual wiggle.
    parameters: tuple = tuple(f"knob_{name}={value}" for name, value in scale.KNOBS.items())
    storage_cpus: int = 2  # A change recreates the storage pods.
    remove: tuple = ()

    def counts(self):
        return {"storage": self.storage_pods, "log": self.log_pods, "stateless": self.stateless_pods}

    def disk_kib(self, process_class):
        return {"storage": self.storage_kib, "log": self.log_kib}.get(process_class, scale.LARGE_DISK_KIB)

    def configuration(self):
        migration = {"storage_engine": "ssd-redwood-1", "storage_migration_type": "gradual", "perpetual_storage_wiggle": 1}
        return {"redundancy_mode": {2: "double", 3: "triple"}[self.replicas], "storage_engine": "ssd-2", "logs": self.logs,
                "commit_proxies": self.commit_proxies, "grv_proxies": 1, "resolvers": 1} | (migration if self.migrates else {})

    def configure_arguments(self):
        words = [value if key in ("redundancy_mode", "storage_engine") else f"{key}={value}" for key, value in self.configuration().items()]
        return " ".join([*words, "usable_regions=1 log_routers=-1 remote_logs=-1"])

    def cpus(self, process_class):
        return self.storage_cpus if process_class == "storage" else 2

    def document(self):
        def templates(process_class):
            return {"podTemplate": {"spec": {"containers": [{"name": "foundationdb", "resources": resources(self.cpus(process_class))}]}},
                    "volumeClaimTemplate": {"spec": {"resources": {"requests": {"storage": quantity(self.disk_kib(process_class))}}}}}

        return {"version": self.version, "imageType": "unified", "databaseConfiguration": self.configuration(),
                "processCounts": {name: count or -1 for name, count in self.counts().items()}, "storageServersPerPod": self.servers_per_pod,
                "processes": {"general": {"customParameters": list(self.parameters)} | templates("log"), "storage": templates("storage")},
                } | ({"processGroupsToRemove": list(self.remove)} if self.remove else {})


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
