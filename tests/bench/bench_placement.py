#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""How well the tools use unequal nodes with storage units.

fill       the share of the capacity at which hail first refuses, and at which a unit first is 95 % full
speed      the CPU time of hail and of a drain on 640 nodes
nodes-for  hspace --nodes-for against an integer program (HiGHS, from SciPy)
drain      hbal -E against that program, which may give the instances of the node any other nodes
cron       60 days with three changes each, and the cron line at night

With BALLAST_BASELINE=DIR, the tools in DIR get the same clusters.
"""
import collections
import copy
import dataclasses
import functools
import itertools
import json
import pathlib
import random
import statistics
import subprocess
import sys
import tempfile

import measured

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from unequal_cluster import GIB, Cluster, Instance, Node

SMALL = Node({"ssd": 2000 * GIB, "hdd": 4000 * GIB})
SHAPES = {
    "equal": (SMALL, SMALL),
    "HDD on half": (SMALL, Node({"ssd": 2000 * GIB})),
    "half twice as large": (SMALL, Node({"ssd": 4000 * GIB, "hdd": 8000 * GIB}, 2 * SMALL.memory, 96)),
    "half with three times the SSD": (Node({"ssd": 1000 * GIB, "hdd": 4000 * GIB}), Node({"ssd": 3000 * GIB, "hdd": 4000 * GIB})),
}


def row(*cells):
    print("|", " | ".join(map(str, cells)), "|", flush=True)


def shaped(shape, count):
    return Cluster({f"n{i:03}": SHAPES[shape][i % 2] for i in range(count)})


def random_instance(rng):
    memory = rng.choice([1, 2, 4, 4, 8, 8, 16, 32])
    disks = {"ssd": rng.choice([10, 20, 20, 50, 50, 80, 100, 200]) * GIB}
    if rng.random() < 0.3:
        disks["hdd"] = rng.choice([100, 200, 300, 500]) * GIB
    return Instance(disks, memory=memory * GIB, vcpus=max(1, min(8, memory // 2)))


def output(tools, name, *args, text):
    with tempfile.NamedTemporaryFile("w") as file:
        file.write(text)
        file.flush()
        return json.loads(subprocess.run([f"{tools}/{name}", *args, file.name], capture_output=True, check=False).stdout)


def by_hail(tools, cluster, name, instance):
    response = output(tools, "hail", text=cluster.request(instance))
    if response["success"]:
        assert cluster.add(name, instance, [response["result"]]), response
    return response["success"]


def by_emptiest(cluster, name, instance):
    """The pair whose fullest resource is least full afterwards."""
    disk = {key: max(1 - (cluster.free(key, unit) - instance.takes(unit)) / node.units.get(unit, 1) for unit in instance.disks)
            for key, node in cluster.nodes.items()}
    memory = {key: 1 - (cluster.spare_memory(key) - instance.memory) / node.memory for key, node in cluster.nodes.items()}
    pairs = sorted(itertools.permutations(cluster.nodes, 2), key=lambda pair: sorted([disk[pair[0]], disk[pair[1]], memory[pair[0]]], reverse=True))
    return cluster.add(name, instance, pairs)


def upper_bound(cluster, stream):
    """How many instances of the stream fit into the sums of all nodes."""
    nodes = cluster.nodes.values()
    limits = [([2 * one.takes(unit) for one in stream], sum(node.units.get(unit, 0) for node in nodes)) for unit in ("ssd", "hdd")]
    limits.append(([one.memory for one in stream], sum(node.memory for node in nodes) - max(node.memory for node in nodes)))
    return min(sum(used <= total for used in itertools.accumulate(amounts)) for amounts, total in limits)


def fill(builds, seed):
    placers = {name: functools.partial(by_hail, tools) for name, tools in builds.items()} | {"emptiest nodes": by_emptiest}
    for shape, (label, place) in itertools.product(SHAPES, placers.items()):
        refused, full = [], []
        for number in range(24):
            rng = random.Random(f"{seed} {shape} {number}")
            cluster, stream = shaped(shape, 6), [random_instance(rng) for _ in range(400)]
            below = 0
            for i, instance in enumerate(stream):
                if not place(cluster, f"vm{i}", instance):
                    break
                below += cluster.fullest() < 0.95
            refused.append(len(cluster.instances) / upper_bound(cluster, stream))
            full.append(below / upper_bound(cluster, stream))
        row(shape, label, f"refuses at {statistics.median(refused):.1%}", f"a unit is full at {statistics.median(full):.1%}")


def speed(builds, seed):
    rng = random.Random(seed)
    cluster = shaped("half twice as large", 640)
    names = list(cluster.nodes)
    for i in range(5 * len(names)):
        cluster.add(f"vm{i}", random_instance(rng), [rng.sample(names, 2)])
    leaving = [name for name, one in cluster.instances.items() if names[1] in one.nodes]
    cases = {
        "hail, DRBD": (["hail"], cluster.request(random_instance(rng))),
        "hail, plain": (["hail"], cluster.request(Instance({"ssd": 50 * GIB}, template="plain"))),
        "hail, evacuation": (["hail"], cluster.request({"type": "node-evacuate", "instances": leaving, "evac_mode": "all"})),
        "hbal -E": (["hbal", "-E", "-O", names[1], "-t"], cluster.text()),
    }
    for label, ((tool, *args), text) in cases.items():
        with tempfile.NamedTemporaryFile("w") as file:
            file.write(text)
            file.flush()
            row(label, f"{measured.least([pathlib.Path(builds['this build'], tool), *args, file.name]).cpu:.3f} s")


def fits(cluster, wanted):
    """Whether the (instance, count) pairs can be added so that the cluster stays valid. None if the solver gives up."""
    from scipy import optimize

    columns = [(k, one, nodes) for k, (one, _) in enumerate(wanted) for nodes in itertools.permutations(cluster.nodes, 1 + (one.template == "drbd"))]
    rows = [([k == j for j, _, _ in columns], count, count) for k, (_, count) in enumerate(wanted)]
    for node in cluster.nodes:
        rows += [([one.takes(unit) * (node in at) for _, one, at in columns], 0, cluster.free(node, unit)) for unit in ("ssd", "hdd")]
        rows.append(([one.vcpus * (at[0] == node) for _, one, at in columns], 0, cluster.free_vcpus(node)))
        rows += [([one.memory * (at[0] == node or at == (peer, node)) for _, one, at in columns], 0,
                  cluster.free_memory(node) - cluster.reserves(node)[peer] - 1) for peer in cluster.nodes]
        rows += [([one.tag == tag and at[0] == node for _, one, at in columns], 0, all(other.tag != tag for other in cluster.primaries(node)))
                 for tag in sorted({one.tag for one, _ in wanted if one.tag})]
    matrix, low, high = zip(*rows, strict=True)
    result = optimize.milp([0] * len(columns), integrality=1, constraints=optimize.LinearConstraint(matrix, low, high), options={"time_limit": 5})
    return {0: True, 2: False}.get(result.status)


def random_cluster(rng, share, plain=0.0):
    """4 to 8 nodes of random sizes, with instances on random nodes up to a share of the capacity."""
    def node(has_hdd):
        size = rng.choice([1, 1, 2])
        units = {"ssd": rng.choice([1000, 1000, 2000]) * GIB} | ({"hdd": rng.choice([2000, 4000]) * GIB} if has_hdd else {})
        return Node(units, size * 96 * GIB + 300, size * 24)

    cluster = Cluster({f"n{i:03}": node(i < 3 or rng.random() < 0.7) for i in range(rng.randint(4, 8))})
    stream = [dataclasses.replace(random_instance(rng), template="plain" if rng.random() < plain else "drbd",
                                  tag=f"s{i // 12}" if i % 4 == 0 else "") for i in range(300)]
    for i, one in enumerate(stream[:int(share * upper_bound(cluster, stream))]):
        cluster.add(f"vm{i}", one, (rng.sample(list(cluster.nodes), 1 + (one.template == "drbd")) for _ in range(20)))
    return cluster


def nodes_for(builds, seed):
    surplus = {label: collections.Counter() for label in builds}
    for number in range(30):
        rng = random.Random(f"{seed} {number}")
        cluster, count = random_cluster(rng, rng.uniform(0.4, 0.7)), rng.randint(20, 60)
        one = Instance(rng.choice([{"ssd": 100 * GIB}, {"ssd": 50 * GIB, "hdd": 200 * GIB}]), memory=rng.choice([4, 8, 16]) * GIB)
        size = "+".join(f"{mib}m@{unit}" for unit, mib in one.disks.items()) + f",{one.memory}m,2"
        # A size that the solver cannot decide counts against hspace.
        least = next(added for added in itertools.count() if fits(
            Cluster(cluster.nodes | {f"new{i}": cluster.nodes["n000"] for i in range(added)}, cluster.instances), [(one, count)]) is not False)
        for label, tools in builds.items():
            found = output(tools, "hspace", f"--nodes-for={count}", "--add-node=n000", "--disk-template=drbd", f"--standard-alloc={size}",
                           "--json", "-t", text=cluster.text())
            surplus[label][found["summary"]["nodes_to_add"] - least] += 1
    for label, counts in surplus.items():
        row("nodes-for", label, f"{counts[0]} of 30 equal the optimum", f"at most {max(counts)} more, at least {min(counts)}")


def drain(builds, seed):
    emptied, valid, possible = collections.Counter(), collections.Counter(), 0
    for number in range(150):
        rng = random.Random(f"{seed} {number}")
        cluster = random_cluster(rng, rng.uniform(0.6, 0.9), plain=0.1)
        node = rng.choice(list(cluster.nodes)[1:])
        rest = Cluster({name: one for name, one in cluster.nodes.items() if name != node},
                       {name: one for name, one in cluster.instances.items() if node not in one.nodes})
        if not fits(rest, [(one, 1) for one in cluster.instances.values() if node in one.nodes]):
            continue
        possible += 1
        for label, tools in builds.items():
            after = copy.deepcopy(cluster)
            after.follow(output(tools, "hbal", "-O", node, "-E", "--move-non-redundant", "--json", "-t", text=cluster.text()))
            is_empty = all(node not in one.nodes for one in after.instances.values())
            emptied[label] += is_empty
            valid[label] += is_empty and after.is_valid()
    for label in builds:
        row("drain", label, f"{emptied[label]} of {possible} finished", f"{valid[label]} with N+1, ratios and tags")


def change(tools, cluster, name, rng):
    """Creates, removes or grows an instance."""
    kind, new = rng.random(), random_instance(rng)
    # This choice is mostly the same for two builds even if one of them has refused an instance.
    victim = min(cluster.instances, key=lambda other: random.Random(f"{kind} {other}").random())
    old = cluster.instances[victim]
    if kind < 0.4:
        by_hail(tools, cluster, name, new)
    elif kind < 0.8:
        del cluster.instances[victim]
    elif all(cluster.free(node, "ssd") > 20 * GIB for node in old.nodes):
        old.disks = old.disks | {"ssd": old.disks["ssd"] + 20 * GIB}


def cron(builds, seed):
    for label, tools in builds.items():
        total = collections.Counter()
        for shape in list(SHAPES)[1:]:
            rng = random.Random(f"{seed} {shape}")
            cluster, stream = shaped(shape, 6), [random_instance(rng) for _ in range(400)]
            for i, one in enumerate(stream[:int(0.6 * upper_bound(cluster, stream))]):
                cluster.add(f"vm{i}", one, (rng.sample(list(cluster.nodes), 2) for _ in range(20)))
            counts = collections.Counter()
            for day in range(60):
                for i in range(3):
                    change(tools, cluster, f"day{day}-{i}", rng)
                plan = output(tools, "hbal", "--minimize=cost", "--max-time=4h", "--json", "-t", text=cluster.text())
                cluster.follow(plan)
                for step in plan["steps"]:
                    commands = json.dumps(step["commands"])
                    counts["GiB copied"] += commands.count("replace-disks") * cluster.instances[step["subject"]["name"]].total() // GIB
                    counts["migrations"] += commands.count("gnt-instance migrate")
                counts["mornings with a full unit"] += cluster.fullest() >= 0.95
            row(shape, label, *(f"{count} {what}" for what, count in sorted(counts.items())))
            total.update(counts)
        row("cron, all shapes", label, *(f"{count} {what}" for what, count in sorted(total.items())))


def main():
    parts = {"fill": fill, "speed": speed, "nodes-for": nodes_for, "drain": drain, "cron": cron}
    parser = measured.parser(__doc__, 60)
    parser.add_argument("--only", choices=parts, action="append")
    parser.add_argument("--seed", type=int, default=1)
    args = parser.parse_args()
    builds = {"this build": args.bin} | ({"baseline": measured.BASELINE} if measured.BASELINE else {})
    for name in args.only or parts:
        parts[name](builds, args.seed)


if __name__ == "__main__":
    main()
