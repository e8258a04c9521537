#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""An unmodified Ganeti with two volume groups, set up as docs/ganeti.md describes. The snapshot is taken once and never refreshed.

Usage: storage_live.py --bin DIR [--keep] [--name NAME]      Exit status: 0 passed, 1 failed, 77 Ganeti is not available.
"""

import json
import sys

from ganeti_cluster import NETWORK, TWO_GROUPS, call, test_on_cluster
from sources_live import Live as Sources

DISK_MIB = 5120  # ten fill half of the two ssd groups, which is the most that N+1 allows
FILE = ["--storage-from", "LOCAL.data"]


class Live(Sources):
    def on_master(self, tool, *words):
        return call(self.cluster.command(self.folder / tool, *words), cwd=self.work)

    def add(self, name, mib=DISK_MIB):
        return self.cluster.add_instance(name, "-t", "plain", "--disk", f"0:size={mib}M,vg=ssd", "-B", "memory=64M,vcpus=1")

    def real_free_space(self):
        lines = self.cluster.gnt(
            "gnt-node", "list-storage", "-t", "lvm-vg", "--no-headers", "--separator=:", "--units=m", "-o", "node,name,free"
        )
        return {(node, group): int(free) for node, group, free in (line.split(":") for line in lines.splitlines())}

    def seen_free_space(self, runner, *source):
        done = runner("hbal", *source, "-l", "0", "-S", "seen")
        if done.returncode != 0:
            return done.stderr
        rows = [line.split("|") for line in (self.work / "seen.original").read_text().split("\n\n")[1].splitlines()]
        units = [(row[0], unit.split(",")) for row in rows for unit in row[15].split(";")]
        return {(node, unit[3]): int(unit[0]) for node, unit in units if unit[2] == "lvm-vg"}

    def allocate(self):
        self.cluster.gnt("gnt-cluster", "modify", "--ipolicy-vcpu-ratio", "64")
        self.cluster.use_plugin(self.folder / "hail")
        done = self.add("instance1")
        self.check("node3" in done.stderr and done.returncode != 0, "without the option, hail picks the node that has no ssd", done.stdout)
        done = self.on_master("hscan", "--storage")
        self.check(done.returncode == 0, "hscan --storage", done.stdout + done.stderr)
        self.cluster.gnt("gnt-cluster", "modify", "--default-iallocator-params", f"storage-from={self.work}/LOCAL.data")
        self.allocate_in_group()
        for number in range(1, 11):
            done = self.add(f"instance{number}")
            self.check(done.returncode == 0, f"gnt-instance add with vg=ssd, {number} of 10", done.stderr)
        self.rejected("instance11", 30720, "needs 30720 MiB in lvm-vg/ssd. Available: 25600 MiB on node")
        self.rejected("instance11", DISK_MIB, "could not be recreated on another node")

    def allocate_in_group(self):
        """Afterwards, the cluster has one node group again."""
        self.cluster.gnt("gnt-group", "add", "second")
        self.cluster.gnt("gnt-group", "assign-nodes", "second", "node2", "node3")
        done = self.cluster.add_instance("instance13", "-t", "sharedfile", "-s", "16M", "-B", "memory=64M,vcpus=1", "-g", "second")
        self.check(done.returncode == 0, "hail places a sharedfile instance in a named group", done.stderr)
        self.check(self.places().get("instance13") in ("node2", "node3"), "on a node of that group", str(self.places()))
        self.cluster.gnt("gnt-instance", "remove", "-f", "instance13")
        self.cluster.gnt("gnt-group", "assign-nodes", "default", "node2", "node3")
        self.cluster.gnt("gnt-group", "remove", "second")

    def rejected(self, name, mib, reason):
        done = self.add(name, mib)
        self.check(
            done.returncode != 0 and "iallocator 'hail'" in done.stderr and reason in done.stderr,
            f"hail rejects {name} with {mib} MiB: {' '.join(done.stderr.split())}",
        )

    def fill_up(self):
        self.cluster.gnt("gnt-cluster", "modify", "--default-iallocator-params", f"storage-from={self.work}/LOCAL.data,-no-capacity-checks")
        for name in ("instance14", "instance15"):
            done = self.add(name, 25600)
            self.check(done.returncode == 0, f"without the N+1 check, {name} takes all that is left on one node", done.stderr)
        self.rejected("instance11", 4, "needs 4 MiB in lvm-vg/ssd. Available: 0 MiB on node")

    def change_without_hail(self):
        self.cluster.gnt("gnt-instance", "remove", "-f", "instance1")
        done = self.add("instance11")
        self.check(done.returncode == 0, "after a removal, the eleventh fits", done.stderr)
        self.cluster.gnt("gnt-instance", "remove", "-f", "instance2")
        done = self.cluster.add_instance("instance12", "-t", "plain", "--disk", "0:size=1001M,vg=xenvg", "-B", "memory=64M", "-n", "node1")
        self.check(done.returncode == 0, "an instance is added to the default volume group without hail", done.stderr)
        real = self.real_free_space()
        for name, seen in (
            ("hbal -L on the master", self.seen_free_space(self.on_master, "-L", *FILE)),
            ("hbal -L without the file", self.seen_free_space(self.on_master, "-L")),
            ("hbal -m without the master's configuration", self.seen_free_space(self.ours, "-m", f"{NETWORK}.10", *FILE)),
        ):
            self.check(seen == real, f"{name} has the free space of gnt-node list-storage", f"{seen}\n{real}")

    def evacuate_shared(self):
        """The request reports the space of another template than that of the instance."""
        done = self.cluster.add_instance("instance13", "-t", "sharedfile", "-s", "16M", "-B", "memory=64M,vcpus=1")
        self.check(done.returncode == 0, "hail still places a sharedfile instance", done.stderr)
        before = self.places()["instance13"]
        self.cluster.gnt("gnt-instance", "failover", "-f", "-I", "hail", "instance13")
        self.check(self.places()["instance13"] != before, "and relocates it")
        done = self.on_master(
            "hspace",
            "-L",
            "--storage-from",
            "LOCAL.data",
            "--default-storage",
            "lvm-vg=ssd",
            "--disk-template",
            "plain",
            "--standard-alloc",
            "2g,64m,1",
            "--no-capacity-checks",
            "--machine-readable",
        )
        self.check(
            "HTS_ALLOC_INSTANCES=2\n" in done.stdout, "hspace fits two 2 GiB disks into the 5 GiB that are free", done.stdout + done.stderr
        )
        done = self.on_master("hcheck", "-L", "--storage-from", "LOCAL.data", "--json")
        self.check(json.loads(done.stdout)["kind"] == "report" and "stale" not in done.stderr, "hcheck reads it", done.stdout + done.stderr)

    def stall_queue(self):
        self.cluster.gnt("gnt-filter", "add", "--action=PAUSE", '--predicates=[["opcode", ["=", "OP_ID", "OP_NODE_QUERY_STORAGE"]]]')
        done = self.on_master("hcheck", "-L", "--no-simulation", "--machine-readable")
        self.check("HCHECK_OK=1" in done.stdout and "within 10 s" in done.stderr, "hcheck does not wait for a paused job", done.stdout + done.stderr)
        statuses = self.cluster.gnt("gnt-job", "list", "--no-headers", "-o", "status").split()
        self.check(statuses[-1] == "canceled", "and cancels it", str(statuses[-3:]))

    def run(self):
        self.allocate()
        self.fill_up()
        self.change_without_hail()
        self.evacuate_shared()
        self.stall_queue()


if __name__ == "__main__":
    sys.exit(test_on_cluster(15, Live, volume_groups=TWO_GROUPS))
