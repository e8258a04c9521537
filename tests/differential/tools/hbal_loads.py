# SPDX-License-Identifier: BSD-2-Clause
"""Cases of hbal with measured loads, half of them on exclusive storage. Some have enough nodes for the gain cache."""
import random

from support import cluster, runner

SPINDLES = 24


def make_cluster(rng):
    made = cluster.Cluster()
    count = rng.randint(17, 18) if rng.random() < 0.25 else rng.randint(3, 6)
    is_exclusive = rng.random() < 0.5
    used = [[0, 0, 0] for _ in range(count)]
    for index in range(rng.randint(6, 12)):
        primary, secondary = rng.sample(range(min(count, 5)), 2)
        template = rng.choice(["drbd", "drbd", "drbd", "rbd", "plain"])
        memory, disk, spindles = 256 * rng.randint(1, 12), 1024 * rng.randint(1, 40), rng.randint(1, 2)
        is_forthcoming = rng.random() < 0.1
        made.instances.append([f"inst{index}", str(memory), str(disk), str(rng.randint(1, 4)), "running", "Y", f"node{primary}",
                               f"node{secondary}" if template == "drbd" else "", template, rng.choice(["", "", "svc:a", "svc:b"]),
                               "1", str(spindles), "Y" if is_forthcoming else "N"])
        if is_forthcoming:
            continue
        used[primary][0] += memory
        for node in {"drbd": [primary, secondary], "plain": [primary]}.get(template, []):
            used[node][1] += disk
            used[node][2] += spindles
    for index, (memory, disk, spindles) in enumerate(used):
        total, room = max(rng.choice([16384, 32768]), memory + 1024), rng.choice([500000, 800000])
        made.nodes.append([f"node{index}", str(total), "0", str(total - memory), str(room), str(room - disk), rng.choice(["8", "16"]),
                           "Y" if index == 1 and rng.random() < 0.2 else "N", "uuid", str(SPINDLES), f"rack:{index % 3}",
                           "Y" if is_exclusive else "N", str(SPINDLES - spindles), "1", "1.0"])
    made.groups = [["default", "uuid", "preferred", "", ""]]
    made.tags = [[tag] for tag in ("htools:iextags:svc", "htools:nlocation:rack") if rng.random() < 0.4]
    return made


def case(seed):
    rng = random.Random(seed)
    snapshot = make_cluster(rng)
    loads = "".join(name + "".join(f" {rng.expovariate(1):.3f}" for _ in range(4)) + "\n" for name in snapshot.instance_names())
    return runner.Case("hbal", seed, {"cluster.data": snapshot, "util": loads.encode()}, [["-t", "cluster.data"], ["-U", "util"], ["-l", "6"]])
