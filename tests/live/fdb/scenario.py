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
    fill: float  # The used share of the fullest storage disk, before the disturbance.
    log_space: float | None  # The free space of the fullest log disk, as a share of one replica of the data. None means large disks.
    disturbance: str
    change: str


@dataclasses.dataclass(frozen=True)
class Stratum:
    disturbances: tuple
    changes: tuple
    fill: tuple = (0.15, 0.75)
    replicas: tuple = (2, 2, 3)
    spare_pods: tuple = (1, 1, 2)  # Storage pods beyond the number of replicas.
    servers_per_pod: tuple = (1, 1, 1, 2)
    small_logs: float = 0.25  # A probability.


NONE = ("none",)
REPLICA_MISSING = ("storage-unnoticed", "maintenance", "maintenance-expired", "distribution-off")
RESTARTS = ("knob", "recreate")

# Uniform draws would hardly ever do harm. So consecutive seeds alternate between everyday work and a cluster that has little to spare.
STRATA = (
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


def draw(seed):
    rng = random.Random(f"scenario {seed}")
    stratum = STRATA[seed % len(STRATA)]
    replicas = rng.choice(stratum.replicas)
    return Scenario(seed=seed, replicas=replicas, storage_pods=replicas + rng.choice(stratum.spare_pods),
                    servers_per_pod=rng.choice(stratum.servers_per_pod), stateless_pods=rng.choice((0, 1, 1)),
                    fill=round(rng.uniform(*stratum.fill), 3),
                    log_space=round(rng.uniform(0.35, 0.9), 3) if rng.random() < stratum.small_logs else None,
                    disturbance=rng.choice(stratum.disturbances), change=rng.choice(stratum.changes))
