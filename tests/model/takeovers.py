# SPDX-License-Identifier: BSD-2-Clause
"""An independent model of the node failures that a Ganeti cluster survives, and a generator of clusters that survive all.

It reads a text snapshot by ballast-text(5), and shares no code with the planners. The packing is exhaustive, so keep the clusters small.
"""
import functools

from ganeti_rules import MIRRORED, SHARED, Model, sections

GIB = 1024
POLICY = "|1024,1,1024,1,1,1|128,1,128,1,0,0;65536,16,1048576,16,8,12|drbd,plain,rbd,sharedfile|16.0|64.0"


@functools.cache
def packs(sizes, rooms):
    """Whether the sizes, largest first, fit into the rooms."""
    if not sizes:
        return True
    if sum(sizes) > sum(rooms):
        return False
    return any(packs(sizes[1:], tuple(sorted((*rooms[:i], room - sizes[0], *rooms[i + 1:]))))
               for i, room in enumerate(rooms) if room >= sizes[0] and room not in rooms[:i])


class Cluster(Model):
    """Model.apply() replays the steps of a JSON plan with their checks; put() moves an instance without any."""

    def __init__(self, text):
        super().__init__(text)
        _, nodes, instances = ([line.split("|") for line in block] for block in sections(text)[:3])
        self.group = {columns[0]: columns[8] for columns in nodes}
        self.always_fails_over = {columns[0] for columns in instances if "migration=failover" in "|".join(columns[13:])}

    def put(self, name, primary, secondary=None):
        one = self.instances[name]
        self.memory[one.primary] += one.needs
        self.memory[primary] -= one.needs
        one.primary, one.secondary = primary, secondary

    def online(self):
        return [name for name, node in self.nodes.items() if not node.is_off]

    def survives(self, failed):
        """Whether the online nodes of its group can start every running instance of the node whose disks they have."""
        room = {name: self.memory[name] for name in self.online() if name != failed}
        leaving = [one for one in self.instances.values() if one.primary == failed and one.needs]
        for one in leaving:
            if one.template in MIRRORED and one.secondary in room:
                room[one.secondary] -= one.needs
                if room[one.secondary] < 0:
                    return False
        sizes = sorted((one.needs for one in leaving if one.template in SHARED | {"diskless"}), reverse=True)
        return packs(tuple(sizes), tuple(sorted(mib for name, mib in room.items() if mib > 0 and self.group[name] == self.group[failed])))

    def takeovers(self):
        """The online nodes whose failure the cluster survives."""
        return {name for name in self.online() if self.survives(name)}

    def shortfall(self, node):
        """The MiB that the node lacks for the DRBD instances of one failed primary. Ganeti wants one MiB to spare."""
        reserves = [sum(one.memory for one in self.instances.values() if (one.primary, one.secondary) == (primary, node) and one.is_reserved)
                    for primary in self.nodes]
        return max(0, max(reserves) + 1 - self.memory[node])

    def is_restarted_by_a_move(self, name):
        """Ganeti fails such an instance over when it is asked to migrate it."""
        status = self.instances[name].status
        return status == "ERROR_up" or (status == "running" and name in self.always_fails_over)


def random_cluster(rng, templates, groups, nodes, load, restarting):
    group_lines = [f"group{g}|uuid-{g}|preferred||" for g in range(groups)]
    node_lines, instance_lines = [], []
    for g in range(groups):
        total = {f"node{g}{n}": rng.choice([48, 64, 64, 96]) * GIB for n in range(rng.randint(*nodes))}
        free, disk = {name: mib - GIB for name, mib in total.items()}, dict.fromkeys(total, 4000 * GIB)
        weights = [rng.choice([0.1, 1, 1, 3]) for _ in total]
        wanted = rng.uniform(*load) * sum(total.values())
        for _ in range(12 * len(total)):
            memory, size, template = rng.choice([2, 4, 4, 8, 8, 8, 16, 24, 36]) * GIB, rng.choice([10, 20, 50]) * GIB, rng.choice(templates)
            primary = rng.choices(list(total), weights)[0]
            if memory > wanted or memory >= free[primary]:
                continue
            secondary = rng.choice([name for name in total if name != primary]) if template in MIRRORED else ""
            is_running = rng.random() < 0.92
            wanted -= memory
            free[primary] -= memory * is_running
            for name in {primary, secondary} - {""}:
                disk[name] -= size * (template not in SHARED)
            parameters = "|migration=failover" if rng.random() < restarting else ""
            instance_lines.append(f"vm{len(instance_lines)}|{memory}|{size}|1|{'running' if is_running else 'ADMIN_down'}|Y|{primary}|{secondary}"
                                  f"|{template}||1|-|N{parameters}")
        node_lines += [f"{name}|{mib}|{GIB}|{free[name]}|{4000 * GIB}|{disk[name]}|16|{'N' if node_lines or n else 'M'}|uuid-{g}|12||N|0|1|1.0"
                       for n, (name, mib) in enumerate(total.items())]
    return "\n".join([*group_lines, "", *node_lines, "", *instance_lines, "", "", POLICY, *(f"group{g}{POLICY}" for g in range(groups)), ""])


def healthy_cluster(rng, templates=("drbd", "drbd", "plain", "rbd", "rbd", "sharedfile"), groups=1, nodes=(3, 6), load=(0.2, 0.6), restarting=0.1):
    """The text of an unevenly filled cluster that survives the failure of each node and passes N+1.

    `nodes` is the range for each group, `load` that of the memory in use, and `restarting` the share of instances with always_failover."""
    while True:
        text = random_cluster(rng, templates, groups, nodes, load, restarting)
        cluster = Cluster(text)
        if cluster.instances and all(cluster.survives(node) and not cluster.shortfall(node) for node in cluster.nodes):
            return text
