# SPDX-License-Identifier: BSD-2-Clause
"""A Ganeti site with node groups, racks, exclusion tags, and DRBD and rbd instances, which changes a little each day. Sizes are in GiB."""
import collections
import copy
import dataclasses

GIB = 1024
POLICY = "|1024,1,10240,1,1,1|128,1,1024,1,0,1;524288,64,8388608,16,8,12|drbd,plain,rbd|4.0|32.0"


@dataclasses.dataclass
class Host:
    memory: int = 128
    space: int = 4000
    rack: str = ""
    group: str = "main"


@dataclasses.dataclass
class Machine:
    memory: int
    primary: str
    secondary: str = ""
    disk: int = 20
    tag: str = ""
    template: str = ""
    migrates: bool = True

    def __post_init__(self):
        self.template = self.template or ("drbd" if self.secondary else "rbd")


@dataclasses.dataclass
class Site:
    hosts: dict
    machines: dict

    def allocated(self, host):
        return sum(one.memory for one in self.machines.values() if one.primary == host)

    def memory_share(self, host):
        """With the N+1 reserve."""
        peers = collections.Counter()
        for one in self.machines.values():
            peers[one.primary] += one.memory * (one.secondary == host)
        return (self.allocated(host) + max(peers.values(), default=0)) / self.hosts[host].memory

    def stored(self, host):
        return sum(one.disk for one in self.machines.values() if one.template != "rbd" and host in (one.primary, one.secondary))

    def disk_share(self, host):
        return self.stored(host) / self.hosts[host].space

    def peak(self, group="main"):
        return max(max(self.memory_share(name), self.disk_share(name)) for name, host in self.hosts.items() if host.group == group)

    def groups(self):
        return sorted({host.group for host in self.hosts.values()})

    def after(self, plan):
        end = copy.deepcopy(self)
        for step in plan["steps"]:
            one = end.machines[step["subject"]["name"]]
            one.primary, one.secondary = step["to"]["primary"], step["to"].get("secondary") or ""
        return end

    def text(self):
        hosts = []
        for name, host in self.hosts.items():
            free, total = (host.space - self.stored(name)) * GIB, host.space * GIB
            hosts.append(f"{name}|{host.memory * GIB}|0|{(host.memory - self.allocated(name)) * GIB}|{total}|{free}|64|N|u-{host.group}|32|"
                         f"{host.rack and 'rack:' + host.rack}|N|0|1|1.0|{free},{total},drbd8,vg;{free},{total},lvm-vg,vg;{2**32},{2**33},rados,pool")
        units = {"drbd": "drbd8,vg", "plain": "lvm-vg,vg", "rbd": "rados,pool"}
        machines = [f"{name}|{one.memory * GIB}|{one.disk * GIB}|1|running|Y|{one.primary}|{one.secondary}|{one.template}|"
                    f"{one.tag and 'service:' + one.tag}|1|-|N|{one.disk * GIB},{units[one.template]}" + "|migration=failover" * (not one.migrates)
                    for name, one in self.machines.items()]
        sections = [[f"{group}|u-{group}|preferred||" for group in self.groups()], hosts, machines,
                    ["htools:iextags:service", "htools:nlocation:rack"], [POLICY, *(group + POLICY for group in self.groups())]]
        return "\n\n".join("\n".join(lines) for lines in sections) + "\n"

    def add(self, rng, name, group, shared):
        """Puts a random instance on random nodes of the group, if they keep N+1, their racks apart and some free space."""
        names = [name for name, host in self.hosts.items() if host.group == group]
        primary, secondary = rng.choices(names, [self.hosts[name].memory for name in names], k=2)
        tag = f"{group}{rng.randrange(2 * len(names))}" if rng.random() < 0.15 else ""
        rivals = [one.primary for one in self.machines.values() if tag and one.tag == tag]
        is_shared = rng.random() < shared
        racks = [self.hosts[host].rack for host in rivals + [secondary] * (not is_shared)]
        if self.hosts[primary].rack in racks:
            return
        self.machines[name] = Machine(rng.choices([1, 2, 4, 8, 16, 32], [1, 3, 4, 4, 2, 1])[0], primary, "" if is_shared else secondary,
                                      rng.choice([10, 20, 40, 80, 160, 320]), tag, migrates=rng.random() > 0.05)
        if any(self.memory_share(host) >= 0.99 or self.disk_share(host) > 0.93 for host in (primary, secondary)):
            del self.machines[name]

    def change(self, rng, name):
        """One day removes an instance, or adds one."""
        if rng.random() < 0.5:
            del self.machines[rng.choice(list(self.machines))]
            return
        for _ in range(30):
            if name not in self.machines:
                self.add(rng, name, rng.choice(self.groups()), 0.3)


def random_site(rng, load, groups=("main",), sizes=(6, 12)):
    """`load` is the share of the memory that the instances use, without the N+1 reserves."""
    site = Site({}, {})
    for group in groups:
        hosts = {f"{group}{i}": Host(128 * size, 2500 * size, f"r{i % 3}", group)
                 for i in range(rng.randint(*sizes)) for size in [rng.choice([1, 1, 2])]}
        site.hosts |= hosts
        shared = rng.choice([0, 0.3, 0.6])
        for number in range(100 * len(hosts)):
            if sum(map(site.allocated, hosts)) >= load * sum(host.memory for host in hosts.values()):
                break
            site.add(rng, f"{group}-vm{number}", group, shared)
    return site
