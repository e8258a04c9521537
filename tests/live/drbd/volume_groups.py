# SPDX-License-Identifier: BSD-2-Clause
"""hbal -L -X on two volume groups, without the storage file. Node 4 has no ssd, and that of node 3 has space for one disk."""
import time

from . import guide, rebalance
from .cluster import NODES, PATIENCE_S, name_of, number_of, require, say, snapshot_rows
from .drain import is_in_sync

DISK_MIB = 32
GROUP_OF = {"fast1": "ssd", "fast2": "ssd", "fast3": "ssd", "slow": "xenvg"}


def create(cluster, programs):
    cluster.clear()
    guide.install_programs(cluster, programs, [cluster.master])
    cluster.on_each(f"rm -rf {guide.SNAPSHOT.parent} {guide.REFRESH}", NODES)
    cluster.must(f"lvcreate -qy -Zn -L {cluster.free_mib()[3, 'ssd'] - DISK_MIB * 3 // 2} -n foreign ssd", 3)
    for name, group in GROUP_OF.items():
        disk = f"0:size={DISK_MIB},vg={group},metavg=xenvg"
        done = cluster.add_instance(name, f"--no-wait-for-sync -t drbd --disk {disk} -n {name_of(1)}:{name_of(2)}")
        require(done.status == 0, str(done))
    placement, limit = cluster.placement(), time.monotonic() + PATIENCE_S
    while not is_in_sync(cluster, placement):
        require(time.monotonic() < limit, f"the new mirrors are {cluster.mirrors()}")
        time.sleep(5)


def ssd_disks_on_new_nodes(placement):
    return [sum(node in nodes for name, nodes in placement.items() if GROUP_OF[name] == "ssd") for node in (3, 4)]


def balance_without_file(cluster, programs, _random):
    create(cluster, programs)
    cluster.must("hbal -L -G default --ignore-storage -S blind")
    blind = {row[0]: (number_of(row[6]), number_of(row[7])) for row in snapshot_rows(cluster.must("cat blind.balanced"), 2)}
    on_small, on_missing = ssd_disks_on_new_nodes(blind)
    require(on_small > 1 or on_missing > 0, f"the scenario proves nothing, because the plan without storage units fits too: {blind}")

    cluster.require_true_free_space(options="")
    seconds = rebalance.balance(cluster, "hbal")
    placement = cluster.placement()
    require(ssd_disks_on_new_nodes(placement) == [1, 0], f"exactly one ssd disk should have moved, to node 3: {placement}")
    cluster.require_true_free_space(options="")
    say(f"balanced in {seconds:.0f} s: {placement}")
