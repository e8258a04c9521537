# SPDX-License-Identifier: BSD-2-Clause
"""Random Ganeti sites in which the features meet: node groups, racks, storage units, all kinds of instances, tags and placement rules."""
import collections

GIB = 1024
POLICY = "|2048,1,1024,1,1,1|128,1,128,1,0,0;65536,16,1048576,16,8,12|drbd,plain,rbd,sharedfile|4.0|32.0"
UNITS = {"drbd": "drbd8,vg", "plain": "lvm-vg,vg", "rbd": "rados,pool", "sharedfile": "sharedfile,/srv"}
CLUSTER_TAGS = ["htools:iextags:service", "htools:nlocation:rack", "htools:migration:cpu", "ballast:pin:gpu"]


class Group:
    """Only the first nodes have local disks, so that hsqueeze can power the others off."""

    def __init__(self, rng, name, nodes, load):
        self.rng, self.name = rng, name
        self.memory = {f"{name}{i}": rng.choice([64, 96, 96, 128]) * GIB for i in range(nodes)}
        self.cpus, self.space = rng.choice([8, 16, 32]), rng.choice([600, 4000]) * GIB
        racks, generations = rng.choice([0, 2, 3]), rng.choice([0, 0, 0, 2])
        self.tags = {node: [f"rack:{i % racks}" for _ in range(racks > 0)] + [f"cpu:{rng.randrange(2)}" for _ in range(generations > 0)]
                     for i, node in enumerate(self.memory)}
        self.standby = list(self.memory)[nodes - rng.choice([0, 0, 1, 2]) * (nodes > 4):]
        self.online = [node for node in self.memory if node not in self.standby]
        self.with_disks = self.online[:rng.choice([0, 2, 3, nodes])]
        self.used, self.stored, self.instances = collections.Counter(), collections.Counter(), []
        self.placed_tags = set()
        weights = [rng.choice([0.2, 1, 1, 3]) for _ in self.online]
        for _ in range(30 * nodes):
            if self.used.total() < load * sum(self.memory[node] for node in self.online):
                self.add(rng.choices(self.online, weights)[0])

    def add(self, node):
        rng, number = self.rng, len(self.instances)
        tag = rng.choices(["", f"service:{self.name}{rng.randrange(4)}", f"gpu:{node}", f"ballast:apart:{self.name}{rng.randrange(2)}",
                           f"ballast:together:{self.name}{number}"], [70, 20, 2, 4, 4])[0]
        # A few exclusion conflicts exist from the start.
        if tag and (node, tag) in self.placed_tags and (not tag.startswith("service") or rng.random() < 0.9):
            return
        self.placed_tags.add((node, tag))
        if tag.startswith("gpu"):
            self.tags[node].append(tag)
        is_set = "together" in tag
        for _ in range(1 + is_set):
            memory, disk = rng.choice([2, 4, 4, 8, 8, 16, 24]) * GIB, rng.choice([10, 20, 80]) * GIB
            template = rng.choice(["rbd", "rbd", "sharedfile"] + ["drbd", "drbd", "plain"] * (node in self.with_disks and not is_set))
            secondary = rng.choice([other for other in self.with_disks if other != node]) if template == "drbd" else ""
            holders = [one for one in (node, secondary) if one and template in ("drbd", "plain")]
            if self.used[node] + memory >= self.memory[node] - GIB or any(self.stored[one] + disk >= self.space for one in holders):
                return
            runs = rng.random() < 0.95
            self.used[node] += memory * runs
            self.stored.update(dict.fromkeys(holders, disk))
            self.instances.append((f"{self.name}-vm{len(self.instances)}|{memory}|{disk}|{rng.choice([1, 2, 4])}|{'running' if runs else 'ADMIN_down'}|Y|"
                                   f"{node}|{secondary}|{template}|{tag}|1|-|N", f"|{disk},{UNITS[template]}", "|migration=failover" * (rng.random() < 0.02)))

    def node_lines(self, has_master, has_units):
        for node, memory in self.memory.items():
            role = "Y" if node in self.standby else "M" if has_master and node == self.online[0] else "N"
            tags, free = ",".join(self.tags[node] + ["htools:standby:auto"] * (role == "Y")), self.space - self.stored[node]
            units = f"|{free},{self.space},drbd8,vg;{free},{self.space},lvm-vg,vg;{2**24},{2**25},rados,pool;{2**24},{2**25},sharedfile,/srv"
            yield (f"{node}|{memory}|{GIB}|{memory - GIB - self.used[node]}|{self.space}|{free}|{self.cpus}|{role}|uuid-{self.name}|12|{tags}|N|0|1|1.0"
                   + units * has_units)


def mixed_site(rng, load, nodes=(3, 9), groups=(1, 2)):
    """The text snapshot. `load` is the range of the memory in use, and `nodes` that of the size of a group. It need not be healthy."""
    parts = [Group(rng, name, rng.randint(*nodes), rng.uniform(*load)) for name in "abc"[:rng.randint(*groups)]]
    has_units = rng.random() < 0.5
    return "\n".join([*(f"{part.name}|uuid-{part.name}|preferred||" for part in parts), "",
                      *(line for part in parts for line in part.node_lines(part is parts[0], has_units)), "",
                      *(line + disks * has_units + parameters for part in parts for line, disks, parameters in part.instances), "",
                      *CLUSTER_TAGS, "", POLICY, *(part.name + POLICY for part in parts), ""])
