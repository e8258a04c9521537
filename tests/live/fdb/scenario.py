# SPDX-License-Identifier: BSD-2-Clause
"""Draws a scenario from a seed. Nothing here depends on hfdb."""
import dataclasses
import random


@dataclasses.dataclass(frozen=True)
class Scenario:
    seed: int
    replicas: int
    storage_pods: int
    servers_per_pod: int
    stateless_pods: int
    fill: float  # The used share of the fullest storage disk or of the memory engine, before the disturbance.
    log_space: float | None  # The free space of the fullest log disk, as a share of one replica of the data. None means large disks.
    disturbance: str
    change: str
    topology: str = "zones"  # Or "halls" or "regions". With regions, the counts of pods are those of each region.
    engine: str = "ssd-2"
    extra_logs: int = 0  # Logs beyond the number of replicas. Each log then gets only a part of the writes.
    write_rate: int = 0  # Bytes per second.
    log_seconds: int | None = None  # The free space of the fullest log disk, in seconds of all writes.
    absence: str = "short"  # How long drained pods stay down: see perform.Drain.

    def uses_memory(self):
        return self.engine == "memory" or self.change == "to-memory"

    def features(self):
        """Names what sets the scenario apart from a small, idle database in one data center."""
        present = {"write load": self.write_rate, "data halls": self.topology == "halls", "regions": self.topology == "regions",
                   "memory engine": self.uses_memory(), "over 20 servers": self.storage_pods * self.servers_per_pod > 20}
        return [name for name, is_present in present.items() if is_present]


@dataclasses.dataclass(frozen=True)
class Stratum:
    disturbances: tuple
    changes: tuple
    fill: tuple = (0.15, 0.75)
    replicas: tuple = (2, 2, 3)
    spare_pods: tuple = (1, 1, 2)  # Storage pods beyond the number of replicas.
    servers_per_pod: tuple = (1, 1, 1, 2)
    small_logs: float = 0.25  # A probability.
    topology: str = "zones"
    engine: str = "ssd-2"
    extra_logs: int = 0
    load: float = 0  # A probability.
    log_seconds: tuple | None = None
    absence: str = "short"


NONE = ("none",)
REPLICA_MISSING = ("storage-unnoticed", "maintenance", "maintenance-expired", "distribution-off")
RESTARTS = ("knob", "recreate")

# Uniform draws would hardly ever do harm. So consecutive seeds alternate between everyday work and a cluster that has little to spare.
IDLE_STRATA = (
    Stratum(NONE, ("shrink", "smaller-volumes")),
    Stratum(REPLICA_MISSING, ("drain-storage",), replicas=(2,)),
    Stratum(NONE, ("grow", "replace-storage", "density")),
    Stratum(NONE, ("shrink", "smaller-volumes"), fill=(0.6, 0.82), replicas=(2,), spare_pods=(1,), servers_per_pod=(2,)),
    Stratum(("log-dead",), (*RESTARTS, "drain-storage", "replace-log")),
    Stratum(NONE, ("drain-two-storage",), replicas=(3,), spare_pods=(0, 1), servers_per_pod=(1,), small_logs=0.8),
    Stratum(("storage-healed",), (*RESTARTS, "drain-storage", "no-edit"), fill=(0.15, 0.6)),
    Stratum(NONE, ("redundancy",), fill=(0.55, 0.9), replicas=(2,)),
    Stratum(NONE, ("drain-storage", "drain-log", "drain-storage-and-log"), fill=(0.15, 0.9), spare_pods=(0, 1, 2)),
    Stratum(NONE, ("engine",), fill=(0.55, 0.75), replicas=(2,), spare_pods=(1,), servers_per_pod=(1,)),
    Stratum(("reconfigured",), (*RESTARTS, "grow", "replace-log")),
    Stratum(("excluding",), ("no-edit", "knob"), fill=(0.6, 0.82), replicas=(2,), spare_pods=(1,), servers_per_pod=(2,)),
    Stratum(("excluding", "wiggling"), ("no-edit", "knob", "drain-log"), fill=(0.15, 0.6), servers_per_pod=(1,), spare_pods=(1,)),
    Stratum(("none", "none", "log-dead"), ("drain-two-storage", "drain-two-logs"), replicas=(2,)),
    Stratum(NONE, ("engine", "redundancy", "density"), fill=(0.15, 0.6), servers_per_pod=(1,), spare_pods=(1,)),
    Stratum(("storage-unnoticed", "storage-healing", "maintenance-expired"), ("no-edit", "knob", "drain-log"), fill=(0.6, 0.9), spare_pods=(1,)),
    Stratum((*REPLICA_MISSING, "storage-healing"), (*RESTARTS, "grow", "replace-storage", "drain-log"), fill=(0.15, 0.6)),
    Stratum((*REPLICA_MISSING, "storage-healing"), ("drain-storage", "drain-two-storage"), spare_pods=(1,), small_logs=0.5),
    Stratum(NONE, (*RESTARTS, "replace-log", "drain-two-logs", "shrink"), fill=(0.15, 0.9)),
    Stratum(NONE, ("drain-two-storage",), fill=(0.55, 0.9), replicas=(3,), spare_pods=(2,), servers_per_pod=(1,)),
)

ROOMY = {"fill": (0.15, 0.55), "replicas": (2,), "servers_per_pod": (1,), "small_logs": 0}
HALLS = ROOMY | {"topology": "halls", "replicas": (3,), "spare_pods": (3,), "extra_logs": 1, "load": 0.5}
REGIONS = ROOMY | {"topology": "regions", "spare_pods": (1,), "load": 0.5}
MEMORY = ROOMY | {"engine": "memory", "spare_pods": (1,)}
LARGE = ROOMY | {"spare_pods": (20,)}
LOADED = ROOMY | {"load": 1}
FILLS_LOGS = {"load": 1, "log_seconds": (60, 110), "absence": "endless"}

FEATURE_STRATA = (
    Stratum(NONE, ("drain-storage",), **LOADED, log_seconds=(760, 860), absence="deadline"),
    Stratum(NONE, ("drain-primary",), **REGIONS),
    Stratum(NONE, ("to-memory",), **ROOMY | {"fill": (0.25, 1.2), "spare_pods": (1,)}),
    Stratum(NONE, ("drain-storage",), **ROOMY | FILLS_LOGS),
    Stratum(NONE, ("drain-hall",), **HALLS),
    Stratum(NONE, ("engine",), **MEMORY),
    Stratum(("maintenance", "maintenance-expired", "maintenance-expired"), ("drain-teammate",), **LARGE),
    Stratum(NONE, ("drain-storage",), **ROOMY | FILLS_LOGS | {"replicas": (3,)}),
    Stratum(NONE, ("drain-remote",), **REGIONS | FILLS_LOGS),
    Stratum(NONE, ("density", "replace-storage", "shrink"), **LOADED),
    Stratum(("hall-down",), ("drain-storage", "drain-log"), **HALLS),
    Stratum(NONE, ("drain-storage",), **ROOMY | FILLS_LOGS | {"spare_pods": (2,), "extra_logs": 1}),
    Stratum(("none", "storage-healed"), ("drain-storage", "replace-storage", "shrink"), **LARGE),
    Stratum(NONE, ("shrink", "replace-storage", "drain-storage"), **MEMORY | {"fill": (0.25, 0.75)}),
    Stratum(NONE, ("drain-hall",), **HALLS | FILLS_LOGS),
    Stratum(("storage-healed", "log-dead", "reconfigured"), ("knob", "grow", "replace-log"), **LOADED),
    Stratum(NONE, ("drain-satellite", "drain-remote", "drain-storage", "replace-storage"), **REGIONS),
    Stratum(NONE, ("drain-storage", "drain-storage-and-log"), **ROOMY | FILLS_LOGS),
    Stratum(NONE, ("drain-storage-and-log", "drain-two-storage", "knob", "grow"), **HALLS),
    Stratum(NONE, ("drain-storage", "drain-log", "drain-storage-and-log"), **LOADED),
)
STRATA = [stratum for pair in zip(FEATURE_STRATA, IDLE_STRATA, strict=True) for stratum in pair]


def draw(seed):
    rng = random.Random(f"scenario {seed}")
    stratum = STRATA[seed % len(STRATA)]
    replicas = rng.choice(stratum.replicas)
    return Scenario(seed=seed, replicas=replicas, storage_pods=replicas + rng.choice(stratum.spare_pods),
                    servers_per_pod=rng.choice(stratum.servers_per_pod), stateless_pods=rng.choice((0, 1, 1)) if stratum.topology == "zones" else 1,
                    fill=round(rng.uniform(*stratum.fill), 3),
                    log_space=round(rng.uniform(0.35, 0.9), 3) if rng.random() < stratum.small_logs else None,
                    disturbance=rng.choice(stratum.disturbances), change=rng.choice(stratum.changes),
                    topology=stratum.topology, engine=stratum.engine, extra_logs=stratum.extra_logs, absence=stratum.absence,
                    write_rate=1000 * rng.randint(100, 240) if rng.random() < stratum.load else 0,
                    log_seconds=rng.randint(*stratum.log_seconds) if stratum.log_seconds else None)
