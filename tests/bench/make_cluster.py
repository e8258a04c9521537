#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Writes a random cluster in the text format to standard output: same arguments, same bytes.

make_cluster.py NODES INSTANCES [--seed N] [--kind KIND] [--storage] [--varied] [--racks N] [--exclusive] [--loads FILE]

Kinds: drbd (all mirrored, placed at random), mixed (a fair mix of templates and node sizes, exclusion tags on some),
new (a tenth of the nodes is empty), half (half of the nodes is empty), skewed (three node sizes), drained (two nodes
are offline), paired (three in ten instances share a tag pair:N with another), grouped (groups of 200 nodes), shared (all on
rbd), light (the same on nodes four times as large).
Memory is filled to 60 per cent or less and disk to 55, and no node fails N+1.
"""
import argparse
import math
import sys

SIZES = [(1024, 10240, 1), (2048, 20480, 1), (4096, 51200, 2), (8192, 102400, 4)]
WEIGHTS = [45, 30, 17, 8]
VARIED_SIZES = [(512, 10240, 1), (1024, 20480, 1), (2048, 20480, 2), (4096, 40960, 2), (8192, 81920, 4), (16384, 163840, 8),
                (12288, 307200, 4)]
VARIED_WEIGHTS = [22, 24, 22, 14, 9, 6, 3]
EXCLUSIVE_SPINDLES = 48
POOL_MIB = 2**30


class Random:
    """splitmix64, so that the bytes depend on no library."""

    def __init__(self, seed):
        self.state = seed & (2**64 - 1)

    def next(self):
        self.state = (self.state + 0x9E3779B97F4A7C15) & (2**64 - 1)
        z = self.state
        z = ((z ^ (z >> 30)) * 0xBF58476D1CE4E5B9) & (2**64 - 1)
        z = ((z ^ (z >> 27)) * 0x94D049BB133111EB) & (2**64 - 1)
        return z ^ (z >> 31)

    def below(self, bound):
        return self.next() % bound

    def share(self):
        """Above 0 and below 1."""
        return (self.below(2**32) + 0.5) / 2**32

    def weighted(self, weights):
        point = self.below(sum(weights))
        for index, weight in enumerate(weights):
            if point < weight:
                return index
            point -= weight
        return len(weights) - 1


class Node:
    def __init__(self, index, factor):
        self.name = f"node{index + 1}.example.com"
        self.factor = factor
        self.group = "default"
        self.empty = False
        self.offline = False
        self.memory_used = 0
        self.disk_used = 0
        self.disks = 0
        self.cpus_used = 1
        self.peers = {}
        self.units_used = {}


def make_nodes(args, rnd):
    nodes = []
    for index in range(args.nodes):
        factor = 1.0
        if args.kind in ("mixed", "skewed"):
            factor = (0.7, 1.0, 1.6)[rnd.weighted([30, 50, 20])]
        nodes.append(Node(index, factor))
    empty = {"new": args.nodes // 10, "half": args.nodes // 2}.get(args.kind, 0)
    for node in nodes[args.nodes - empty:]:
        node.empty = True
    return nodes


def template_of(args, rnd):
    if args.kind in ("shared", "light"):
        return "rbd"
    if args.kind != "mixed":
        return "drbd"
    return ("drbd", "plain", "rbd", "sharedfile")[rnd.weighted([70, 10, 12, 8])]


def size_of(args, rnd):
    if not args.varied:
        return SIZES[rnd.weighted(WEIGHTS)]
    memory, disk, cpus = VARIED_SIZES[rnd.weighted(VARIED_WEIGHTS)]
    if rnd.below(4) == 0:
        return memory + 256 * (1 + rnd.below(4)), disk * (2, 3, 4, 6)[rnd.below(4)] // 2, cpus
    return memory, disk, cpus


def write_loads(path, instances, rnd):
    """CPU and memory load follow the instance's size; disk and network load are exponentially distributed."""
    with open(path, "w") as file:
        for inst in instances:
            loads = (inst["cpus"] * rnd.share() * rnd.share(), inst["memory"] / 1024 * math.sqrt(rnd.share()),
                     -math.log(rnd.share()), -math.log(rnd.share()) / 2)
            file.write(inst["name"] + "".join(f" {load:.3f}" for load in loads) + "\n")


def make_instances(args, rnd):
    instances = []
    for index in range(args.instances):
        memory, disk, cpus = size_of(args, rnd)
        tags = ""
        if args.kind == "mixed" and rnd.below(10) < 2:
            tags = f"svc:{rnd.below(max(1, args.instances // 8))}"
        if args.kind == "paired" and index < args.instances * 3 // 10:
            tags = f"pair:{index // 2}"
        unit = "ssd" if rnd.below(10) < 3 else "hdd"
        instances.append({"name": f"inst{index + 1}.example.com", "memory": memory, "disk": disk, "cpus": cpus,
                          "template": template_of(args, rnd), "tags": tags, "unit": unit})
    return instances


def place(args, rnd, nodes, instances, total_memory, total_disk):
    hosts = [node for node in nodes if not node.empty]

    def fits(node, memory, disk, peer, need):
        reserve = max([0] + [v + (need if k == peer else 0) for k, v in node.peers.items()] + [need])
        return (node.memory_used + memory + reserve < 0.95 * total_memory * node.factor
                and node.disk_used + disk < 0.95 * total_disk * node.factor)

    for inst in instances:
        for _ in range(1000):
            primary = hosts[rnd.below(len(hosts))]
            secondary = hosts[rnd.below(len(hosts))] if inst["template"] == "drbd" else None
            if secondary is primary:
                continue
            local = inst["disk"] if inst["template"] in ("drbd", "plain") else 0
            if not fits(primary, inst["memory"], local, None, 0):
                continue
            if secondary is not None and not fits(secondary, 0, local, primary.name, inst["memory"]):
                continue
            break
        else:
            sys.exit(f"no room for {inst['name']}")
        primary.memory_used += inst["memory"]
        primary.cpus_used += inst["cpus"]
        primary.disk_used += local
        primary.disks += local > 0
        primary.units_used[inst["unit"]] = primary.units_used.get(inst["unit"], 0) + local
        if secondary is not None:
            secondary.disk_used += local
            secondary.disks += 1
            secondary.units_used[inst["unit"]] = secondary.units_used.get(inst["unit"], 0) + local
            secondary.peers[primary.name] = secondary.peers.get(primary.name, 0) + inst["memory"]
        inst["primary"], inst["secondary"] = primary, secondary


def storage_column(node, disk, has_pools):
    entries = []
    for unit, share in (("hdd", 0.8), ("ssd", 0.5)):
        total = int(disk * share)
        entries.append(f"{max(0, total - node.units_used.get(unit, 0))},{total},drbd8,{unit}")
        entries.append(f"{max(0, total - node.units_used.get(unit, 0))},{total},lvm-vg,{unit}")
        if has_pools:
            entries += [f"{POOL_MIB // 2},{POOL_MIB},{kind},{unit}" for kind in ("rados", "sharedfile")]
    return "|" + ";".join(entries)


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("nodes", type=int)
    parser.add_argument("instances", type=int)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--kind", default="drbd",
                        choices=["drbd", "mixed", "new", "half", "skewed", "drained", "paired", "grouped", "shared", "light"])
    parser.add_argument("--storage", action="store_true")
    parser.add_argument("--varied", action="store_true", help="about a hundred instance sizes instead of four")
    parser.add_argument("--racks", type=int, default=0, help="number of location tags")
    parser.add_argument("--exclusive", action="store_true", help="exclusive storage, one spindle per disk")
    parser.add_argument("--loads", metavar="FILE", help="also write measured loads, for hbal -U")
    args = parser.parse_args()
    rnd = Random(args.seed)
    nodes = make_nodes(args, rnd)
    instances = make_instances(args, rnd)
    hosts = sum(node.factor for node in nodes if not node.empty)
    total_memory = int(sum(i["memory"] for i in instances) / 0.6 / hosts / 1024 + 1) * 1024
    copies = sum(i["disk"] * {"drbd": 2, "plain": 1}.get(i["template"], 0) for i in instances)
    total_disk = int(copies / 0.55 / hosts / 1024 + 1) * 1024
    groups = [f"group{g + 1}" for g in range(max(1, args.nodes // 200))] if args.kind == "grouped" else ["default"]
    for g, group in enumerate(groups):
        for node in nodes[g::len(groups)]:
            node.group = group
        place(args, rnd, nodes[g::len(groups)], instances[g::len(groups)], total_memory, total_disk)
    if args.loads:
        write_loads(args.loads, instances, rnd)
    if args.kind == "drained":
        for node in nodes[:2]:
            node.offline = True
    out = [f"{group}|uuid-{group}|preferred||" for group in groups] + [""]
    for index, node in enumerate(nodes):
        growth = 4 if args.kind == "light" else 1
        memory = int(total_memory * node.factor) * growth
        disk = int(total_disk * node.factor)
        tags = f"rack:{index % args.racks}" if args.racks else ""
        spindles = f"{EXCLUSIVE_SPINDLES}|{tags}|Y|{EXCLUSIVE_SPINDLES - node.disks}" if args.exclusive else f"8|{tags}|N|0"
        line = (f"{node.name}|{memory}|0|{memory - node.memory_used}|{disk}|{disk - node.disk_used}|"
                f"{int(16 * node.factor) * growth}|{'Y' if node.offline else 'N'}|uuid-{node.group}|{spindles}|1|1.0")
        out.append(line + (storage_column(node, disk, args.kind in ("mixed", "shared", "light")) if args.storage else ""))
    out.append("")
    types = {"drbd": "drbd8", "plain": "lvm-vg", "rbd": "rados", "sharedfile": "sharedfile"}
    for inst in instances:
        secondary = inst["secondary"].name if inst["secondary"] else ""
        line = (f"{inst['name']}|{inst['memory']}|{inst['disk']}|{inst['cpus']}|running|Y|{inst['primary'].name}|"
                f"{secondary}|{inst['template']}|{inst['tags']}|1|{1 if args.exclusive else '-'}|N")
        if args.storage:
            line += f"|{inst['disk']},{types[inst['template']]},{inst['unit']}"
        out.append(line)
    out.append("")
    if args.kind == "mixed":
        out.append("htools:iextags:svc")
    if args.racks:
        out.append("htools:nlocation:rack")
    out += ["", "|128,1,1024,1,1,1|128,1,1024,1,1,1;32768,8,1048576,16,8,12|"
            "diskless,file,sharedfile,plain,blockdev,drbd,rbd,ext,gluster|4.0|32.0"]
    sys.stdout.write("\n".join(out) + "\n")


if __name__ == "__main__":
    main()
