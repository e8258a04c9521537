# SPDX-License-Identifier: BSD-2-Clause
"""The settings of the scenarios. They make the servers cheap and quick to report, and leave the handling of disk space as it is.

htidb finds the same settings in the manifests."""
from . import servers

STORE_LIMIT_PER_MINUTE = 200
PD = servers.PD_CONFIG | {
    "log.level": "warn",
    "replication.location-labels": ["zone", "host"],
    "schedule.patrol-region-interval": "500ms",
    # The default formula follows the free space, which is a minute old. With so few Regions, the balancer would never rest.
    "schedule.region-score-formula-version": "v1",
    "schedule.max-merge-region-size": 0,
}
TIKV = {
    "log.level": "warn",
    "server.grpc-concurrency": 1,
    "server.inspect-network-interval": "0s",
    "readpool.unified.max-thread-count": 1,
    "storage.scheduler-worker-pool-size": 1,
    "storage.scheduler-concurrency": 1024,
    "storage.block-cache.capacity": "64MB",
    "raftstore.apply-pool-size": 1,
    "raftstore.store-pool-size": 1,
    "raftstore.raft-base-tick-interval": "500ms",
    "raftstore.raft-store-max-leader-lease": "4s",
    "raftstore.pd-heartbeat-tick-interval": "5s",
    "raftstore.pd-store-heartbeat-tick-interval": "2s",
    # On a busy machine, frequent inspections would make PD evict the leaders of slow stores.
    "raftstore.inspect-interval": "10s",
    "raftstore.inspect-kvdb-interval": "10s",
    "resolved-ts.enable": False,
    "log-backup.enable": False,
    "resource-control.enabled": False,
    "rocksdb.max-open-files": 256,
    # Both logs count with their full size from the start, which would blur the fill level.
    "raft-engine.target-file-size": "8MB",
    "rocksdb.max-total-wal-size": "16MB",
    "raftdb.max-open-files": 256,
}


def tikv_config(spec):
    return servers.to_toml(TIKV | ({"storage.reserve-space": f"{spec.reserve_mib}MB"} if spec.reserve_mib else {}))
