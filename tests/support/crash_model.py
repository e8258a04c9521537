# SPDX-License-Identifier: BSD-2-Clause
"""Small, tight clusters with two volume groups and DRBD, plain and shared disks, and an independent model of their recovery.

The checks are those of Ganeti's TLMigrateInstance and TLReplaceDisks. Sizes are in MiB."""
import copy
import dataclasses
import json
import subprocess

GROUPS = ("hdd", "ssd")


@dataclasses.dataclass
class Guest:
    memory: int
    disk: int
    group: str
    template: str
    primary: str
    secondary: str = ""
    is_up: bool = True
    minmem: int = 0
    tags: str = ""


@dataclasses.dataclass
class Cluster:
    memory: dict
    space: dict  # by node and volume group
    guests: dict
    crashed: tuple = ()

    def online(self):
        return [node for node in self.memory if node not in self.crashed]

    def free(self, node):
        return self.memory[node] - sum(one.memory for one in self.guests.values() if one.primary == node and one.is_up)

    def free_space(self, node, group):
        return self.space[node, group] - sum(one.disk for one in self.guests.values()
                                             if one.group == group and one.template != "sharedfile" and node in (one.primary, one.secondary))

    def reserved(self, node):
        return max(sum(one.memory for one in self.guests.values() if (one.primary, one.secondary) == (peer, node)) for peer in self.memory)

    def down(self):
        return [name for name, one in self.guests.items() if one.is_up and one.primary in self.crashed]

    def bare(self):
        return [name for name, one in self.guests.items() if one.secondary in self.crashed and one.primary not in self.crashed]

    def hosts_of(self, one):
        return [node for node in self.online() if one.template == "sharedfile" or node in (one.primary, one.secondary)]

    def mirrors_of(self, one):
        return [node for node in self.online() if node != one.primary and self.free_space(node, one.group) >= one.disk]

    def without(self, *nodes):
        return dataclasses.replace(copy.deepcopy(self), crashed=nodes)

    def can_lose(self, node):
        """An exact packing of the node's instances, without migrations."""
        def fits(guests, free):
            if not guests:
                return True
            one = guests[0]
            hosts = [one.secondary] if one.secondary else {mib: host for host, mib in free.items()}.values()
            return any(free[host] >= one.memory and fits(guests[1:], {**free, host: free[host] - one.memory}) for host in hosts)
        guests = [one for one in self.guests.values() if one.primary == node and one.is_up and one.template != "plain"]
        free = {host: self.free(host) for host in self.online() if host != node}
        return sum(one.memory for one in guests) <= sum(free.values()) and fits(sorted(guests, key=lambda one: (not one.secondary, -one.memory)), free)

    def is_redundant(self):
        return all(map(self.can_lose, self.online()))

    def run(self, step):
        """Applies a step of a recovery, which is one command."""
        one, to = self.guests[step["subject"]["name"]], step["to"]
        if to["primary"] == one.primary:
            assert one.primary not in self.crashed and one.secondary in self.crashed and to["secondary"] in self.mirrors_of(one), step
        else:
            assert to["primary"] in self.hosts_of(one) and not step["cost"]["bytes"], step
            if one.is_up:
                assert self.free(to["primary"]) >= ((one.primary in self.crashed and one.minmem) or one.memory), step
                one.memory = min(one.memory, self.free(to["primary"]))
        self.place(step)

    def place(self, step):
        one = self.guests[step["subject"]["name"]]
        one.primary, one.secondary = step["to"]["primary"], step["to"].get("secondary", "")

    def text(self):
        lines = ["main|g|preferred||", ""]
        for node, memory in self.memory.items():
            units = [f"{self.free_space(node, group)},{self.space[node, group]},{kind},{group}" for group in GROUPS for kind in ("drbd8", "lvm-vg")]
            disk = f"{sum(self.space[node, group] for group in GROUPS)}|{sum(self.free_space(node, group) for group in GROUPS)}"
            lines.append(f"{node}|0|0|0|0|0|0|Y|g|8" if node in self.crashed else
                         f"{node}|{memory}|0|{self.free(node)}|{disk}|32|N|g|8||N|0|1|1.0|{';'.join(units)};{2**29},{2**30},sharedfile,pool")
        lines.append("")
        for name, one in self.guests.items():
            status = "ERROR_nodeoffline" if one.primary in self.crashed else "running" if one.is_up else "ADMIN_down"
            unit = {"drbd": f"drbd8,{one.group}", "plain": f"lvm-vg,{one.group}", "sharedfile": "sharedfile,pool"}[one.template]
            lines.append(f"{name}|{one.memory}|{one.disk}|2|{status}|Y|{one.primary}|{one.secondary}|{one.template}|{one.tags}|1|-|N|{one.disk},{unit}"
                         f"|admin_state={'up' if one.is_up else 'down'}|minmem={one.minmem or one.memory}")
        return "\n".join(lines) + "\n\n"

    def ask(self, tool, *words):
        done = subprocess.run([tool, "-t", "/dev/stdin", "--json", *words], input=self.text(), capture_output=True, text=True, check=False)
        assert done.stdout and "error" not in (answer := json.loads(done.stdout)), done.stdout + done.stderr
        return answer

    def add(self, rng, name, shared, stopped=0, keeps_n1=True):
        """Puts a random instance on random nodes, if it fits there."""
        template = rng.choices(["drbd", "plain", "sharedfile"], [0.95 - shared, 0.05, shared])[0]
        nodes = rng.sample(list(self.memory), 2 if template == "drbd" else 1)
        one = self.guests[name] = Guest(rng.choice([1, 2, 2, 4, 4, 6, 8, 8, 12, 16, 24, 32]) * 1024, rng.choice([10, 20, 20, 50, 100, 200, 500]) * 1024,
                                        rng.choice(GROUPS), template, *nodes, is_up=rng.random() >= stopped)
        if any(self.free(node) <= self.reserved(node) * keeps_n1 or self.free_space(node, one.group) <= 0 for node in nodes):
            del self.guests[name]


def random_cluster(rng, fill, shared, stopped=0, keeps_n1=True, space_gib=(1500, 2000, 4000)):
    """3 to 12 nodes. `fill` is the share of the memory in use that is aimed at, without that of the node n0."""
    nodes = [f"n{i}" for i in range(rng.randint(3, 12))]
    cluster = Cluster({node: rng.choice([64, 96, 128]) * 1024 + rng.choice([0, 512]) for node in nodes},
                      {(node, group): rng.choice(space_gib) * 1024 + 4 for node in nodes for group in GROUPS}, {})
    goal = fill * (sum(cluster.memory.values()) - cluster.memory["n0"])
    for number in range(30 * len(nodes)):
        cluster.add(rng, f"vm{number}", shared, stopped, keeps_n1)
        if (used := sum(one.memory for one in cluster.guests.values() if one.is_up)) > goal:
            del cluster.guests[f"vm{number}"]
        elif used > 0.99 * goal:
            break
    return cluster


def random_crash(rng, kind):
    """The kinds are: it passed DRBD's N+1, it was filled without regard to that, and the same with stopped instances."""
    return random_cluster(rng, rng.uniform(0.82, 0.97), rng.choice([0, 0.1, 0.3]), 0.12 * (kind == 2), kind == 0).without("n0")


def judge_verdict(cluster, plan):
    """Applies the plan. Returns whether its check of N+1 passed, and whether each state was redundant."""
    states = [cluster.is_redundant()]
    for step in plan["steps"]:
        cluster.place(step)
        states.append(cluster.is_redundant())
    return all(check["result"] == "passed" for check in plan.get("checks", []) if check["code"] == "n-plus-one"), states
