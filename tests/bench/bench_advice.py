#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""bench_advice.py --bin DIR [--seed N] [--nodes N...] [--limit SECONDS] [WORD...]: what advice costs, as a Markdown table; with
words, the rows that have one of them.

Each site has two volume groups, three shared pools, four racks, exclusion tags and 15 instances for each node.
A rejected `hail --explain` and `hbal --repair` have a target in CPU seconds. hspace may take 5 times the CPU time and 3 times
the memory of a plain count: with a pool, that is the same command with --ignore-storage, and for --nodes-for it is
`hspace --summary` on the cluster with the added nodes. A peak of memory is never below that of this script.
"""
import collections
import json
import os
import random
import tempfile

import measured

GIB = 1024
RACKS = 4
SIZES = [(2, 20, 1), (4, 50, 2), (8, 100, 2), (16, 200, 4)]  # GiB of memory, GiB of disk, vCPUs
NODES = [(192, 2000, 6000), (256, 2800, 7000)]  # GiB of memory, of ssd and of hdd
POOLS = {"sharedfile": "sharedfile", "gluster": "gluster", "rbd": "rados"}  # storage types by disk template
POLICY = "|4096,2,40960,1,1,1|1024,1,1024,1,1,1;262144,64,4194304,16,8,12|drbd,plain,sharedfile,gluster,rbd|4.0|32.0"
POOL_FREE_MIB = 2**32
HAIL_SECONDS = {20: 1, 200: 5}
REPAIR_SECONDS = 3


def site(count, seed, groups=1, shared=0.0, conflicts=0, giant_gib=0):
    """`shared` is the share of instances on rbd, and `conflicts` the number that run beside one with the same exclusion tag.
    `giant_gib` adds that memory to the first node, and an rbd instance that uses it."""
    rng = random.Random(f"{seed} {count}")
    totals = [dict(zip(("memory", "ssd", "hdd"), rng.choice(NODES), strict=True)) for _ in range(count)]
    used = [collections.Counter() for _ in range(count)]
    group_of = [node * groups // count for node in range(count)]
    instances = []

    def add(memory, disk, vcpus, unit, primary, secondary, tag):
        used[primary]["memory"] += memory
        if secondary is None:
            where, storage = "|rbd", "rados,pool"
        else:
            where, storage = f"node{secondary}|drbd", f"drbd8,{unit}"
            used[primary][unit] += disk
            used[secondary][unit] += disk
        instances.append(f"vm{len(instances)}|{memory * GIB}|{disk * GIB}|{vcpus}|running|Y|node{primary}|{where}|{tag}|1|-|N|"
                         f"{disk * GIB},{storage}")

    if giant_gib:
        totals[0]["memory"] += giant_gib
        add(giant_gib, 100, 8, None, 0, None, "")
    for number in range(15 * count):
        memory, disk, vcpus = rng.choices(SIZES, [25, 30, 30, 15])[0]
        unit, primary = rng.choice(["ssd", "ssd", "hdd", "hdd", "hdd"]), number % count
        others = [node for node in range(count) if group_of[node] == group_of[primary] and node % RACKS != primary % RACKS]
        secondary = min(rng.sample(others, 3), key=lambda node: used[node][unit] / totals[node][unit])
        # Neighbours are in different racks, so a service breaks no rule unless a conflict is added to it.
        tag = f"service:{number // 2}" if number < 3 * count else ""
        if 3 * count <= number < 3 * count + 2 * conflicts and number % 2 == 0:
            tag = f"service:{primary // 2}"
        add(memory, disk, vcpus, unit, primary, None if rng.random() < shared else secondary, tag)

    nodes = []
    for node, total in enumerate(totals):
        free = {key: (total[key] - used[node][key]) * GIB for key in total}
        units = [f"{free[unit]},{total[unit] * GIB},drbd8,{unit}" for unit in ("ssd", "hdd")]
        units += [f"{POOL_FREE_MIB},{2 * POOL_FREE_MIB},{kind},pool" for kind in POOLS.values()]
        nodes.append(f"node{node}|{total['memory'] * GIB}|4096|{free['memory'] - 4096}|{total['hdd'] * GIB}|{free['hdd']}|48|"
                     f"{'N' if node else 'M'}|uuid{group_of[node]}|12|rack:{node % RACKS}|N|0|1|1.0|{';'.join(units)}")
    sections = [[f"group{group}|uuid{group}|preferred||" for group in range(groups)], nodes, instances,
                ["htools:iextags:service", "htools:nlocation:rack"], [POLICY] + [f"group{group}{POLICY}" for group in range(groups)]]
    return "\n\n".join("\n".join(lines) for lines in sections) + "\n"


def wanted(memory_gib, disk_gib, name="new", tags=()):
    return {"type": "allocate", "name": name, "memory": memory_gib * GIB, "vcpus": 8, "spindle_use": 1, "disk_template": "drbd",
            "disks": [{"size": disk_gib * GIB, "mode": "rw", "vg": "ssd"}], "disk_space_total": disk_gib * GIB + 128,
            "required_nodes": 2, "nics": [], "tags": list(tags)}


def message(request):
    """For hail -t, which takes the cluster from a snapshot."""
    return json.dumps({"version": 2, "cluster_name": "site", "cluster_tags": [], "enabled_hypervisors": ["kvm"], "nodegroups": {},
                       "nodes": {}, "instances": {}, "request": request})


# By obstacle: the arguments of site(), and the request.
REJECTED = {
    "disk": ({}, wanted(32, 2700)),
    "memory": ({}, wanted(240, 100)),
    "memory and disk, with a tag": ({}, wanted(200, 2300, tags=["service:1"])),
    "disk, in 4 groups": ({"groups": 4}, wanted(32, 2700)),
    "global N+1": ({"shared": 0.3, "giant_gib": 300}, wanted(16, 100)),
    "disk, for 3 instances": ({}, {"type": "multi-allocate", "group_name": "group0",
                                    "instances": [wanted(32, 2700, f"new{n}") for n in range(3)]}),
}


class Bench:
    def __init__(self, args, count, directory):
        self.args, self.count, self.directory = args, count, directory

    def write(self, name, text):
        path = os.path.join(self.directory, name)
        with open(path, "w") as file:
            file.write(text)
        return path

    def run(self, tool, words, **shape):
        snapshot = self.write("site.data", site(self.count, self.args.seed, **shape))
        return measured.least([os.path.join(self.args.bin, tool), "-t", snapshot, *words], self.args.limit, (0, 1, 3))

    def is_asked(self, question):
        return any(word in question for word in self.args.words)

    def row(self, question, run, target):
        cells = [f"{run.cpu:.2f}", f"{run.mib:.0f}"] if run else ["-", "-"]
        print("| " + " | ".join([str(self.count), question, *cells, target]) + " |", flush=True)

    def compared(self, question, run, plain):
        ratios = f"{run.cpu / plain.cpu:.1f} times the CPU time, {run.mib / plain.mib:.1f} times the memory" if run and plain else "-"
        self.row(question, run, ratios)

    def hail(self):
        for obstacle, (shape, request) in REJECTED.items():
            if self.is_asked(question := f"`hail --explain`: {obstacle}"):
                run = self.run("hail", ["--explain", self.write("request.json", message(request))], **shape)
                self.row(question, run, f"at most {HAIL_SECONDS[self.count]} s" if self.count in HAIL_SECONDS else "")

    def nodes_for(self):
        questions = [("disk", "drbd", "400g@ssd,4g,1", 2), ("memory", "drbd", "20g@hdd,32g,2", 4), ("memory", "rbd", "20g,16g,2", 15),
                     ("memory", "rbd", "20g,8g,2", 50)]
        for limit, template, size, for_each_node in questions:
            instances = min(10_000, for_each_node * self.count)
            if self.is_asked(question := f"`hspace --nodes-for {instances}`: {template}, {limit}"):
                words = ["--disk-template", template, "--standard-alloc", size]
                run = self.run("hspace", [*words, f"--nodes-for={instances}", "--add-node=node1", "--json"])
                added = run and json.loads(run.output)["summary"]["nodes_to_add"]
                plain = added and self.run("hspace", [*words, f"--add-node=node1,{added}", "--summary"])
                self.compared(f"{question}, {added} nodes", run, plain)

    def pools(self):
        for template in POOLS:
            for more in ["--summary", "--explain"]:
                if self.is_asked(question := f"`hspace {more}`: {template} pool"):
                    words = ["--disk-template", template, "--standard-alloc=40g,8g,2", more]
                    self.compared(question, self.run("hspace", words), self.run("hspace", [*words, "--ignore-storage"]))

    def repair(self):
        if self.is_asked(question := "`hbal --repair`: 8 tag conflicts"):
            self.row(question, self.run("hbal", ["--repair"], conflicts=8), f"at most {REPAIR_SECONDS} s")


def main():
    parser = measured.parser(__doc__, 60)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--nodes", type=int, nargs="+", default=[20, 200])
    parser.add_argument("words", nargs="*", default=[""])
    args = parser.parse_args()
    print("| nodes | question | CPU s | peak MiB | target, or comparison with a plain count |\n|---|---|---|---|---|")
    for count in args.nodes:
        with tempfile.TemporaryDirectory() as directory:
            bench = Bench(args, count, directory)
            for part in (bench.hail, bench.nodes_for, bench.pools, bench.repair):
                part()


if __name__ == "__main__":
    main()
