# SPDX-License-Identifier: BSD-2-Clause
"""The operator's Deployment, a small FoundationDBCluster, and the edits of its spec."""
from server import resource

from .installation import OPERATOR_IMAGE

NAME, NAMESPACE = "shop", "db"
LOCAL_CLASS = "local"
REMOVAL_INTERVAL_SECONDS = 8
WAIT_FLAGS = [
    "minimum-recovery-time-for-exclusion=10",
    # Like the default, this outlasts all deletions. If it ends among them, the number of inclusions depends on timing.
    # It may have begun before the edit, and each conflicting update of the cluster's status delays the operator by a minute.
    "minimum-recovery-time-for-inclusion=240",
    "minimum-uptime-for-coordinator-change-with-undesired-process=10s",
    "minimum-uptime-for-coordinator-change-with-missing-process=10s",
    "minimum-uptime-for-configuration-changes=10s",
]
# These fit shards and files to a small tmpfs, and let many servers share a busy processor.
KNOBS = ["disable_posix_kernel_aio=1", "min_shard_bytes=500000", "sqlite_chunk_size_pages=128", "min_available_space=1000000",
         "run_loop_profiling_interval=0", "connection_monitor_timeout=8", "metric_update_rate=0.5", "start_transaction_batch_interval_min=0.005"]


def operator(release):
    labels = {"app": "fdb-operator"}
    flags = ["enable-leader-election=false", f"watch-namespace={NAMESPACE}", *WAIT_FLAGS]
    container = {"name": "manager", "image": f"{OPERATOR_IMAGE}:v{release}", "args": [f"--{flag}" for flag in flags]}
    return resource("Deployment", "fdb-operator", NAMESPACE, "apps/v1", spec={
        "selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": {"containers": [container]}}})


def cluster(version):
    return resource("FoundationDBCluster", NAME, NAMESPACE, "apps.foundationdb.org/v1beta2", spec={
        "version": version,
        "databaseConfiguration": {"redundancy_mode": "double", "storage_engine": "ssd-2", "commit_proxies": 1, "grv_proxies": 1, "logs": 2},
        "processCounts": {"storage": 4, "log": 3, "stateless": 1},
        "minimumUptimeSecondsForBounce": 10,
        "automationOptions": {"waitBetweenRemovalsSeconds": REMOVAL_INTERVAL_SECONDS},
        "processes": {"general": {"customParameters": [f"knob_{knob}" for knob in KNOBS],
                                  "volumeClaimTemplate": {"spec": {"resources": {"requests": {"storage": "2Gi"}}}}}}})


def prepare_roll(spec, mode):
    """With local volumes, a pod stays down for as long as its node does."""
    spec["processes"]["general"]["volumeClaimTemplate"]["spec"]["storageClassName"] = LOCAL_CLASS
    if mode == "triple":
        spec["databaseConfiguration"] |= {"redundancy_mode": mode, "logs": 3}
        spec["processCounts"] |= {"storage": 5, "log": 5}


def change_knob(spec, _groups):
    spec["processes"]["general"]["customParameters"].append("knob_max_trace_lines=2000000")


def replace_log(spec, groups):
    spec["processGroupsToRemove"] = [min(group for group in groups if group.startswith("log-"))]


def shrink(spec, _groups):
    spec["processCounts"]["storage"] -= 1


def convert_density(spec, _groups):
    spec["storageServersPerPod"] = 2


EDITS = {"knob": change_knob, "replacement": replace_log, "shrink": shrink, "density": convert_density}
# The processes have no data center yet, so the region needs a stage of its own.
REJECTED_EDIT = ["databaseConfiguration.regions=[{datacenters: [{id: dc1, priority: 1}]}]", "processCounts.storage=5"]
