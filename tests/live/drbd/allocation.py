# SPDX-License-Identifier: BSD-2-Clause
"""Random calls of gnt-instance add -I hail on nearly full volume groups, with one snapshot that is never refreshed."""
import collections
from typing import NamedTuple

from . import guide
from .cluster import GUESTS, require, say

CALLS = 30
GROUPS = ("xenvg", "ssd")
METADATA_MIB = 128
EXTENT_MIB = 4
SMALLEST_DISK_MIB = 16


class Disk(NamedTuple):
    mib: int
    group: str | None
    metavg: str | None

    def option(self, index):
        values = {"size": self.mib, "vg": self.group, "metavg": self.metavg}
        return f"--disk {index}:" + ",".join(f"{key}={value}" for key, value in values.items() if value)


def nodes_that_fit(template, disks, metavg, free):
    """Ganeti demands room for the metadata in the data's volume group, and then creates it in the group of `metavg`."""
    demanded, used = collections.Counter(), collections.Counter()
    overhead = METADATA_MIB if template == "drbd" else 0
    for disk in disks:
        demanded[disk.group or "xenvg"] += disk.mib + overhead
        used[disk.group or "xenvg"] += -(-disk.mib // EXTENT_MIB) * EXTENT_MIB
        used[disk.metavg or metavg] += overhead
    return [node for node in GUESTS if all(free.get((node, group), 0) >= mib for group, mib in (demanded | used).items())]


def free_on_best_nodes(template, group, free):
    """The free space that the one or two best nodes both have."""
    return sorted(mib for (_, name), mib in free.items() if name == group)[-2 if template == "drbd" else -1]


def draw(random, free):
    template = random.choice(["drbd", "drbd", "plain"])
    disks = [Disk(random.randint(SMALLEST_DISK_MIB, 90), random.choice([None, "xenvg", "ssd", "ssd"]),
                  random.choice([None, None, *GROUPS]) if template == "drbd" else None) for _ in range(random.choice([1, 1, 1, 1, 1, 2]))]
    if len(disks) == 1 and random.random() < 0.5:
        # Whether the metadata counts is the question, so aim at both limits.
        overhead = random.choice([METADATA_MIB, METADATA_MIB, 0]) if template == "drbd" else 0
        limit = free_on_best_nodes(template, disks[0].group or "xenvg", free) - overhead
        disks = [disks[0]._replace(mib=max(SMALLEST_DISK_MIB, limit + random.choice([-5, -1, 0, 0, 1])))]
    return template, disks


def fill(cluster, random):
    """Leaves little free space. One node has too little in xenvg for any metadata, and the most in ssd."""
    tight = random.choice(GUESTS[:-1])
    for (node, group), mib in sorted(cluster.free_mib().items()):
        left = {"xenvg": 100, "ssd": 1000}[group] if node == tight else random.randrange(600, 1000, EXTENT_MIB)
        cluster.must(f"lvcreate -qy -Zn -an -L {mib - left} -n filler {group}", node)


def allocate(cluster, programs, random):
    cluster.clear()
    fill(cluster, random)
    guide.prepare(cluster, programs)
    # The mirrors need not be in sync here, and copying is expensive under emulation. So it starts slowly and is paused.
    cluster.must("gnt-cluster modify -D drbd:dynamic-resync=true,c-max-rate=250")
    free, sizes, counts = cluster.free_mib(), {}, collections.Counter()
    for number in range(CALLS):
        metavg = GROUPS[number // 10 % 2]
        # Without its N+1 check, hail may reject only what does not fit.
        checks_capacity = number < 5
        if number % 5 == 0:
            parameters = f"storage-from={guide.SNAPSHOT}" + ("" if checks_capacity else ",-no-capacity-checks")
            cluster.must(f"gnt-cluster modify -D drbd:metavg={metavg} --default-iallocator-params {parameters}")
        while len(sizes) > 1 and any(free_on_best_nodes("drbd", group, free) < 200 for group in GROUPS):
            largest = max(sizes, key=sizes.get)
            cluster.remove_instance(largest)
            del sizes[largest]
            free = cluster.require_true_free_space()
        template, disks = draw(random, free)
        options = " ".join([f"-t {template}", *(disk.option(index) for index, disk in enumerate(disks))])
        name = f"instance{number + 1}"
        done = cluster.add_instance(name, f"--no-install --no-wait-for-sync -I hail {options}")
        say(f"{name}: {options} with drbd:metavg={metavg}: {'created' if done.status == 0 else 'rejected'}")
        counts[template, done.status == 0] += 1
        if done.status != 0:
            require("iallocator 'hail': Request failed" in done.output, f"Ganeti rejects the nodes that hail chose from {free}:\n{done}")
            fitting = nodes_that_fit(template, disks, metavg, free)
            require(checks_capacity or len(fitting) < (2 if template == "drbd" else 1), f"it fits on {fitting} of {free}:\n{done}")
            continue
        if template == "drbd":
            cluster.on_each("for minor in $(awk -F: '/cs:SyncSource/ {print $1}' /proc/drbd); do drbdsetup pause-sync $minor; done")
        before, free = free, cluster.require_true_free_space()
        sizes[name] = sum(before.values()) - sum(free.values())
    say(", ".join(f"{count} {template} {'created' if created else 'rejected'}" for (template, created), count in sorted(counts.items())))
    require(counts["drbd", True] and counts["plain", True], "hail must accept instances of both templates")
