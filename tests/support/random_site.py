# SPDX-License-Identifier: BSD-2-Clause
"""A random valid Ganeti site in which the features meet, as a text snapshot and as the cluster of an allocator request."""
import dataclasses

from allocator_request import policy_of

GIB = 1024
METADATA = 128
FIRMWARE = 32
TEMPLATES = ("drbd", "plain", "file", "rbd", "sharedfile", "ext", "diskless")
# The storage type and the keys of each template. Ganeti reports no capacity for rbd and ext.
UNITS = {"drbd": ("drbd8", ("ssd", "hdd")), "plain": ("lvm-vg", ("ssd", "hdd")), "file": ("file", ("/srv/file",)),
         "sharedfile": ("sharedfile", ("/srv/shared",))}
POOL_MIB = 8000 * GIB


@dataclasses.dataclass
class Node:
    name: str
    group: str
    memory: int
    cpus: int
    places: dict  # MiB by volume group or directory
    tags: list
    is_exclusive: bool
    state: str = "online"


@dataclasses.dataclass
class Instance:
    name: str
    template: str
    memory: int
    vcpus: int
    disks: list  # (MiB, volume group or directory, role)
    tags: list
    nodes: list = dataclasses.field(default_factory=list)
    is_up: bool = True
    is_forthcoming: bool = False
    migration: str = "live"

    def taken(self, place=None):
        """The space on each of its nodes, in one place or in all."""
        return sum(size + METADATA * (self.template == "drbd") for size, where, _ in self.disks if place in (None, where))


class Site:
    def __init__(self, rng, most_nodes=20):
        self.rng = rng
        self.has_units = rng.random() < 0.7
        self.hypervisor = rng.choice(["kvm", "xen-pvm"])
        self.tags = [tag for tag in ("htools:iextags:service", "htools:nlocation:rack", "htools:migration:cpu", "htools:desiredlocation:rack",
                                     "ballast:pin:gpu") if rng.random() < 0.35]
        self.groups, self.nodes, self.instances = {}, [], []
        count = rng.choice([1, 2, 2, 2, 3])
        for name in "abc"[:count]:
            self.add_group(name, rng.randint(0 if name == "c" else 1 if name == "b" else 2, most_nodes // count))
        load = rng.choice([0.1, 0.3, 0.5, 0.7, 0.95])
        for number in range(int(load * sum(node.memory for node in self.nodes) / (6 * GIB))):
            self.try_to_add(number)
        for node in self.nodes[1:]:
            node.state = rng.choices(["online", "offline", "drained"], [16, 1, 1])[0]
            if not self.on(node) and rng.random() < 0.3:
                node.state = rng.choice(["offline", "not vm_capable"])
                node.tags.append("htools:standby:auto")

    def add_group(self, name, size):
        rng = self.rng
        templates = rng.choice([["drbd"], ["rbd"], ["drbd", "plain"], ["drbd", "plain", "rbd"], rng.sample(TEMPLATES, 4), list(TEMPLATES)])
        is_exclusive = rng.random() < 0.08
        most = rng.choice(["32768,8,1048576", "131072,32,4194304", "8192,4,102400"])
        allowed = ",".join(TEMPLATES if rng.random() < 0.8 else templates)
        policy = f"4096,2,20480,1,1,1|128,1,1024,1,0,1;{most},16,8,12|{allowed}|{rng.choice([2.0, 4.0, 8.0])}|{rng.choice([4.0, 32.0])}"
        self.groups[name] = {"templates": ["plain"] if is_exclusive else templates, "policy": policy,
                             "alloc_policy": rng.choices(["preferred", "last_resort", "unallocable"], [8, 1, 1])[0]}
        for number in range(size):
            places = {"ssd": rng.choice([500, 1000, 2000]) * GIB}
            if self.has_units:
                places |= {place: 2000 * GIB for place in ("hdd", "/srv/file") if rng.random() < 0.8} | {"/srv/shared": POOL_MIB}
            tags = [f"rack:{number % 3}", f"cpu:{'old' if rng.random() < 0.15 else 'new'}"] + ["gpu:yes"] * (rng.random() < 0.3)
            self.nodes.append(Node(f"{name}{number}.example", name, rng.choice([32, 64, 64, 128]) * GIB, rng.choice([8, 16, 32]), places, tags,
                                   is_exclusive))

    def new_instance(self, name, template):
        rng = self.rng
        places = UNITS[template][1] if template in UNITS else ("pool",)
        if not self.has_units:
            places = ("ssd",) if template in ("drbd", "plain") else ("pool",)
        count = 0 if template == "diskless" else rng.choice([1, 1, 2])
        disks = [(rng.choice([1, 10, 20, 50, 100, 300]) * GIB, rng.choice(places), "data") for _ in range(count)]
        if disks and rng.random() < 0.15:
            disks.append((FIRMWARE, disks[0][1], "firmware"))
        chances = {f"service:{rng.randrange(6)}": 0.25, f"rack:{rng.randrange(3)}": 0.05, "gpu:yes": 0.03,
                   f"ballast:apart:{rng.randrange(3)}": 0.04, f"ballast:together:{rng.randrange(3)}": 0.03}
        return Instance(name, template, rng.choice([1, 2, 4, 4, 8, 16]) * GIB, rng.choice([1, 2, 4]), disks,
                        [tag for tag, chance in chances.items() if rng.random() < chance])

    def try_to_add(self, number):
        """Only the hard limits hold, so the site may break N+1, its policies and its rules."""
        rng = self.rng
        primary = rng.choice(self.nodes)
        instance = self.new_instance(f"vm{number}.example", rng.choice(self.groups[primary.group]["templates"]))
        nodes = [primary]
        if instance.template == "drbd":
            # An interrupted change of group leaves an instance split between two groups.
            is_split = rng.random() < 0.01
            others = [node for node in self.nodes if node is not primary and not node.is_exclusive and (is_split or node.group == primary.group)]
            if not others:
                return
            nodes.append(rng.choice(others))
        places = {place for _, place, _ in instance.disks} - {"pool"}
        if instance.memory >= self.free_memory(primary) or any(instance.taken(place) >= self.free(node, place) for node in nodes for place in places):
            return
        instance.nodes = nodes
        instance.is_up = rng.random() < 0.9
        instance.is_forthcoming = rng.random() < 0.02
        instance.migration = rng.choices(["live", "failover"], [12, 1])[0]
        self.instances.append(instance)

    def on(self, node):
        return [instance for instance in self.instances if any(node is one for one in instance.nodes)]

    def free(self, node, place):
        users = self.instances if place == "/srv/shared" else self.on(node)
        return node.places.get(place, 0) - sum(instance.taken(place) for instance in users if not instance.is_forthcoming)

    def free_memory(self, node):
        running = (one for one in self.instances if one.nodes[0] is node and one.is_up and not one.is_forthcoming)
        return node.memory - 4 * GIB - sum(instance.memory for instance in running)

    def units(self, node):
        """Rows of free space, total, storage type and key."""
        return [(self.free(node, key), node.places[key], kind, key) for kind, keys in UNITS.values() for key in keys if key in node.places]

    def free_spindles(self, node):
        return 200 - sum(len(instance.disks) for instance in self.on(node)) if node.is_exclusive else 0

    def node_row(self, node):
        role = "M" if node is self.nodes[0] else "N" if node.state == "online" else "Y"
        row = [node.name, node.memory, 4 * GIB, self.free_memory(node), node.places["ssd"], self.free(node, "ssd"), node.cpus, role,
               f"uuid-{node.group}", 200 if node.is_exclusive else 8, ",".join(node.tags), "NY"[node.is_exclusive], self.free_spindles(node), 1, 1.0]
        return row + [";".join(",".join(map(str, unit)) for unit in self.units(node))] * self.has_units

    def instance_row(self, instance):
        primary, *secondary = instance.nodes
        status = "ERROR_nodeoffline" if primary.state == "offline" else "running" if instance.is_up else "ADMIN_down"
        row = [instance.name, instance.memory, instance.taken(), instance.vcpus, status, "Y", primary.name, "".join(one.name for one in secondary),
               instance.template, ",".join(instance.tags), 1, len(instance.disks) if primary.is_exclusive else "-", "NY"[instance.is_forthcoming]]
        metadata = METADATA * (instance.template == "drbd")
        if self.has_units and instance.template in UNITS:
            row.append(";".join(f"{size + metadata},{UNITS[instance.template][0]},{place}" + ",firmware" * (role == "firmware")
                                for size, place, role in instance.disks))
        elif instance.disks and instance.disks[-1][2] == "firmware":
            row.append(f"firmware_size={FIRMWARE + metadata}")
        return [*row, f"migration={instance.migration}"]

    def text(self):
        sections = ([[name, f"uuid-{name}", group["alloc_policy"], "", ""] for name, group in self.groups.items()],
                    map(self.node_row, self.nodes), map(self.instance_row, self.instances), [[tag] for tag in self.tags],
                    [["", self.groups["a"]["policy"]]] + [[name, group["policy"]] for name, group in self.groups.items()])
        return "\n".join("".join("|".join(map(str, row)) + "\n" for row in section) for section in sections)

    def node_object(self, node, with_units):
        described = {"offline": node.state == "offline", "drained": node.state == "drained", "vm_capable": node.state != "not vm_capable",
                     "group": f"uuid-{node.group}", "tags": node.tags, "ndparams": {"exclusive_storage": node.is_exclusive, "spindle_count": 8}}
        if node.state in ("offline", "not vm_capable"):
            return described
        described |= {"total_memory": node.memory, "reserved_memory": 4 * GIB, "free_memory": self.free_memory(node), "total_disk": node.places["ssd"],
                      "free_disk": self.free(node, "ssd"), "total_cpus": node.cpus, "reserved_cpus": 1,
                      "total_spindles": 200 * node.is_exclusive, "free_spindles": self.free_spindles(node)}
        if with_units:
            described["storage"] = [{"sunit": [kind, key, []], "free": free, "total": total} for free, total, kind, key in self.units(node)]
        return described

    def description(self, instance, with_units):
        def disk(size, place, role):
            unit = {"vg": place} if with_units and instance.template in ("drbd", "plain") else {}
            return {"size": size, "mode": "rw", "spindles": 1, "role": role} | unit
        return {"disk_template": instance.template, "memory": instance.memory, "vcpus": instance.vcpus, "disk_space_total": instance.taken(),
                "disks": [disk(*one) for one in instance.disks], "spindle_use": 1, "nics": [], "tags": instance.tags}

    def request(self, request, with_units):
        """Without units, this is the document that Ganeti writes."""
        groups = {f"uuid-{name}": {"name": name, "alloc_policy": group["alloc_policy"], "networks": [], "tags": [],
                                   "ipolicy": policy_of(["", *group["policy"].split("|")])} for name, group in self.groups.items()}
        instances = {one.name: self.description(one, with_units) | {"nodes": [node.name for node in one.nodes], "forthcoming": one.is_forthcoming,
                                                                    "admin_state": "up" if one.is_up else "down"} for one in self.instances}
        return {"version": 2, "cluster_name": "site.example", "cluster_tags": self.tags, "enabled_hypervisors": [self.hypervisor],
                "ipolicy": groups["uuid-a"]["ipolicy"], "nodegroups": groups, "instances": instances, "request": request,
                "nodes": {node.name: self.node_object(node, with_units) for node in self.nodes}}
