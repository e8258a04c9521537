# SPDX-License-Identifier: BSD-2-Clause
"""The allocator request that Ganeti would write for the cluster of a text snapshot with one disk for each instance."""
SPEC_KEYS = ("memory-size", "cpu-count", "disk-size", "disk-count", "nic-count", "spindle-use")


def description(template, memory, disk):
    return {"disk_template": template, "memory": memory, "vcpus": 1, "disk_space_total": disk, "disks": [{"size": disk, "mode": "rw"}],
            "spindle_use": 1, "nics": [], "tags": []}


ALLOCATION = {"type": "allocate", "name": "new", "required_nodes": 2, **description("drbd", 4096, 20480)}


def policy_of(columns):
    standard, least, most = (dict(zip(SPEC_KEYS, map(int, text.split(",")), strict=True)) for text in (columns[1], *columns[2].split(";")))
    return {"std": standard, "minmax": [{"min": least, "max": most}], "disk-templates": columns[3].split(","), "vcpu-ratio": float(columns[4]),
            "spindle-ratio": float(columns[5])}


def node_of(columns):
    """A node that the snapshot marks as offline is drained."""
    sizes = dict(zip(("total_memory", "reserved_memory", "free_memory", "total_disk", "free_disk", "total_cpus"), map(int, columns[1:7]), strict=True))
    return {**sizes, "reserved_cpus": 1, "offline": False, "drained": columns[7] == "Y", "vm_capable": True, "group": columns[8], "tags": [],
            "ndparams": {"exclusive_storage": False, "spindle_count": int(columns[9])}, "total_spindles": 0, "free_spindles": 0}


def request_of(text, request, without_instances=()):
    """`without_instances` names further nodes, which are not vm_capable."""
    groups, nodes, instances, *_ = ([line.split("|") for line in block.splitlines()] for block in text.split("\n\n"))
    policy = policy_of(text.splitlines()[-1].split("|"))
    return {"version": 2, "cluster_name": "cluster", "cluster_tags": [], "enabled_hypervisors": ["xen-pvm"], "ipolicy": policy, "request": request,
            "nodegroups": {row[1]: {"name": row[0], "alloc_policy": row[2], "networks": [], "tags": [], "ipolicy": policy} for row in groups},
            "nodes": {row[0]: node_of(row) for row in nodes} | {name: node_of(nodes[0]) | {"vm_capable": False} for name in without_instances},
            "instances": {row[0]: {**description(row[8], int(row[1]), int(row[2])), "nodes": [name for name in row[6:8] if name],
                                   "admin_state": "up" if row[4] == "running" else "down"} for row in instances}}
