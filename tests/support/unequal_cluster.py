# SPDX-License-Identifier: BSD-2-Clause
"""A model of a Ganeti node group with unequal nodes and two volume groups. It shares nothing with the planners. Sizes are in MiB."""
import collections
import dataclasses
import json

GIB = 1024
METADATA = 128
POLICY = "|1024,1,10240,1,1,1|128,1,1024,1,0,1;262144,32,8388608,16,8,12|drbd,plain,sharedfile|4.0|32.0"


@dataclasses.dataclass
class Node:
    units: dict
    memory: int = 256 * GIB + 300  # for instances; the odd amount avoids exact fits, which Ganeti rejects
    cpus: int = 48
    rack: str = ""


@dataclasses.dataclass
class Instance:
    disks: dict
    nodes: tuple = ()
    memory: int = 4 * GIB
    vcpus: int = 2
    template: str = "drbd"
    tag: str = ""
    is_running: bool = True

    def takes(self, unit):
        return self.disks[unit] + METADATA * (self.template == "drbd") if unit in self.disks else 0

    def total(self):
        return sum(map(self.takes, self.disks))


@dataclasses.dataclass
class Cluster:
    nodes: dict
    instances: dict = dataclasses.field(default_factory=dict)

    def primaries(self, node):
        return [one for one in self.instances.values() if one.nodes[0] == node]

    def free(self, node, unit):
        return self.nodes[node].units.get(unit, 0) - sum(one.takes(unit) for one in self.instances.values() if node in one.nodes)

    def free_memory(self, node):
        return self.nodes[node].memory - sum(one.memory for one in self.primaries(node) if one.is_running)

    def free_vcpus(self, node):
        return 4 * self.nodes[node].cpus - 1 - sum(one.vcpus for one in self.primaries(node))

    def reserves(self, node):
        peers = collections.Counter()
        for one in self.instances.values():
            if one.nodes[1:] == (node,):
                peers[one.nodes[0]] += one.memory
        return peers

    def spare_memory(self, node):
        return self.free_memory(node) - max(self.reserves(node).values(), default=0)

    def fullest(self):
        return max(1 - self.free(name, unit) / total for name, node in self.nodes.items() for unit, total in node.units.items())

    def is_valid(self, nodes=None):
        """Whether the nodes keep their space, N+1, the vCPU ratio and the exclusion tags."""
        def holds(node):
            tags = [one.tag for one in self.primaries(node) if one.tag]
            return (min(self.free(node, "ssd"), self.free(node, "hdd"), self.spare_memory(node) - 1, self.free_vcpus(node)) >= 0
                    and len(tags) == len(set(tags)))
        return all(map(holds, nodes or self.nodes))

    def add(self, name, instance, choices):
        """Puts the instance on the first valid choice of nodes, and returns whether there is one."""
        for nodes in choices:
            self.instances[name] = dataclasses.replace(instance, nodes=tuple(nodes))
            if self.is_valid(nodes):
                return True
            del self.instances[name]
        return False

    def follow(self, plan):
        """Makes the moves of a plan, none of which may overfill a node."""
        for step in plan["steps"]:
            one = self.instances[step["subject"]["name"]]
            one.nodes = tuple(filter(None, (step["to"]["primary"], step["to"].get("secondary"))))
            assert all(self.free(node, unit) >= 0 for node in one.nodes for unit in one.disks), step
            assert self.free_memory(one.nodes[0]) > 0, step

    def text(self):
        lines = ["main|main|preferred||", ""]
        for name, node in self.nodes.items():
            free = {unit: self.free(name, unit) for unit in node.units}
            units = ";".join(f"{free[unit]},{total},{kind},{unit}" for unit, total in node.units.items() for kind in ("drbd8", "lvm-vg"))
            lines.append(f"{name}|{node.memory + 4096}|4096|{self.free_memory(name)}|{sum(node.units.values())}|{sum(free.values())}|{node.cpus}|"
                         f"{'M' if len(lines) == 2 else 'N'}|main|16|{node.rack and 'rack:' + node.rack}|N|0|1|1.0|{units}")
        lines.append("")
        for name, one in self.instances.items():
            disks = ";".join(f"{one.takes(unit)},{'drbd8' if one.template == 'drbd' else 'lvm-vg'},{unit}" for unit in one.disks)
            lines.append(f"{name}|{one.memory}|{one.total()}|{one.vcpus}|{'running' if one.is_running else 'ADMIN_down'}|Y|{one.nodes[0]}|"
                         f"{''.join(one.nodes[1:])}|{one.template}|{one.tag and 'service:' + one.tag}|1|-|N|{disks}|migration=live")
        return "\n".join([*lines, "", "htools:iextags:service", "htools:nlocation:rack", "", POLICY, "main" + POLICY, ""])

    def request(self, wanted):
        """Ganeti's message to an allocator. `wanted` is a new instance or any other request."""
        def spec(*values):
            return dict(zip(("memory-size", "cpu-count", "disk-size", "disk-count", "nic-count", "spindle-use"), values, strict=True))

        def of_instance(one):
            return {"memory": one.memory, "vcpus": one.vcpus, "tags": [f"service:{one.tag}"] if one.tag else [], "disk_template": one.template,
                    "disk_space_total": one.total(), "spindle_use": 1, "nics": [], "admin_state": "up", "nodes": one.nodes,
                    "disks": [{"size": size, "vg": unit, "metavg": unit} for unit, size in one.disks.items()]}

        def of_node(name, node):
            free = {unit: self.free(name, unit) for unit in node.units}
            return {"offline": False, "drained": False, "group": "main", "vm_capable": True, "tags": [f"rack:{node.rack}"] if node.rack else [],
                    "ndparams": {"exclusive_storage": False, "spindle_count": 16}, "total_memory": node.memory + 4096, "reserved_memory": 4096,
                    "free_memory": self.free_memory(name), "total_disk": sum(node.units.values()), "free_disk": sum(free.values()),
                    "total_cpus": node.cpus, "reserved_cpus": 1, "free_spindles": 0, "total_spindles": 0,
                    "storage": [{"sunit": [kind, unit, []], "free": free[unit], "total": total}
                                for unit, total in node.units.items() for kind in ("drbd8", "lvm-vg")]}

        if isinstance(wanted, Instance):
            wanted = of_instance(wanted) | {"type": "allocate", "name": "new", "required_nodes": 1 + (wanted.template == "drbd")}
        least = spec(128, 1, 1024, 1, 0, 1)
        policy = {"minmax": [{"min": least, "max": spec(262144, 32, 8388608, 16, 8, 12)}], "std": least,
                  "disk-templates": ["drbd", "plain"], "vcpu-ratio": 4.0, "spindle-ratio": 32.0}
        return json.dumps({"version": 2, "cluster_tags": ["htools:iextags:service", "htools:nlocation:rack"], "enabled_hypervisors": ["kvm"],
                           "nodegroups": {"main": {"name": "main", "alloc_policy": "preferred", "networks": [], "ipolicy": policy, "tags": []}},
                           "nodes": {name: of_node(name, node) for name, node in self.nodes.items()}, "ipolicy": policy,
                           "instances": {name: of_instance(one) for name, one in self.instances.items()}, "request": wanted})
