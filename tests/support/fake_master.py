# SPDX-License-Identifier: BSD-2-Clause
"""A Ganeti master in memory. It answers LUXI queries, runs the jobs of -X on its own state, and writes allocator requests.

Like Ganeti, it reports disk space only for the default volume group, and never says which volume group a disk is in.
tests/live/execute_live.py and storage_live.py check the same behaviour on a real Ganeti."""
import copy
import json

import servers

LEAST = {"memory-size": 128, "cpu-count": 1, "disk-size": 1, "disk-count": 0, "nic-count": 0, "spindle-use": 0}
MOST = dict(zip(LEAST, [32768, 8, 1048576, 16, 8, 12], strict=True))
POLICY = {"minmax": [{"min": LEAST, "max": MOST}], "std": {**LEAST, "memory-size": 1024, "disk-size": 1024, "spindle-use": 1},
          "disk-templates": ["drbd", "plain", "sharedfile", "rbd", "ext"], "vcpu-ratio": 4.0, "spindle-ratio": 32.0}
DEFAULT_GROUP = "xenvg"
METADATA = 128


class JobFailure(Exception):
    def __init__(self, message, kind="OpPrereqError"):
        super().__init__(message)
        self.result = [kind, [message, "wrong_state"]]


class FakeMaster:
    def __init__(self, volume_groups, hypervisor="xen-pvm"):
        """`volume_groups` maps each node's name to the sizes of its volume groups in MiB."""
        self.nodes = {}
        for name, groups in volume_groups.items():
            self.add_node(name, groups)
        self.hypervisor, self.instances, self.tags = hypervisor, {}, []
        self.version = "3.0.2"
        self.hvparams = {"kvm": {"migration_mode": "live", "migration_bandwidth": 32}, "xen-pvm": {"migration_mode": "live"},
                         "xen-hvm": {"migration_mode": "non-live"}}
        self.drbd = {"resync-rate": 61440, "dynamic-resync": False, "c-max-rate": 61440}
        self.groups = {"uuid-a": {"name": "default", "diskparams": {}}}
        self.sets, self.jobs = [], {}  # the job sets as submitted; [status, results] by job ID
        self.opcodes = {}  # by job ID
        self.logs = {}  # by job ID: (seconds, text) of its last opcode
        self.on_submit = self.on_poll = self.on_read = lambda: None
        self.rejected = {}  # instance or node name -> error message of its jobs

    def add_node(self, name, groups):
        self.nodes[name] = {"groups": dict(groups), "offline": False, "drained": False, "tags": [], "powered": True,
                            "boot_polls": 0, "responds": True, "fields": {}}  # fields replace those of a query

    def add(self, name, template, nodes, disks=(), memory=2048, forthcoming=False, tags=()):
        """`disks` are (size, volume group). DRBD metadata goes to the default group, as with Ganeti's default disk parameters."""
        self.instances[name] = {"template": template, "nodes": list(nodes), "disks": list(disks), "memory": memory,
                                "forthcoming": forthcoming, "tags": list(tags), "running": not forthcoming, "mirror": "in sync",
                                "fields": {}}

    def places(self):
        return {name: list(instance["nodes"]) for name, instance in self.instances.items()}

    def free(self, node, group):
        used = 0
        for instance in self.instances.values():
            if node in instance["nodes"] and instance["template"] in ("plain", "drbd") and not instance["forthcoming"]:
                used += sum(size for size, place in instance["disks"] if place == group)
                used += METADATA * len(instance["disks"]) if instance["template"] == "drbd" and group == DEFAULT_GROUP else 0
        return self.nodes[node]["groups"][group] - used

    @staticmethod
    def usage(instance):
        return sum(size + (METADATA if instance["template"] == "drbd" else 0) for size, _ in instance["disks"])

    def node_row(self, name):
        node = self.nodes[name]
        guests = sum(one["memory"] for one in self.instances.values() if one["nodes"][0] == name and not one["forthcoming"])
        own = 4096
        live = {"mtotal": 65536, "mnode": own + guests if self.hypervisor == "kvm" else own, "mfree": 65536 - own - guests, "ctotal": 16,
                "cnos": 1, "dtotal": node["groups"][DEFAULT_GROUP], "dfree": self.free(name, DEFAULT_GROUP)}
        return {"name": name, "offline": node["offline"], "drained": node["drained"], "vm_capable": True, "group.uuid": node.get("group.uuid", "uuid-a"),
                "tags": node["tags"], "ndp/spindle_count": 12, "ndp/exclusive_storage": False, "ndp/cpu_speed": 1.0,
                **(live if node["responds"] and not node["offline"] else {}), **node["fields"]}

    def instance_row(self, name):
        one = self.instances[name]
        return {"name": name, "disk_usage": self.usage(one), "be/memory": one["memory"], "be/vcpus": 1, "pnode": one["nodes"][0],
                "admin_state": "up" if one["running"] else "down", "disks_active": one["running"],
                "status": "running" if one["running"] else "ADMIN_down", "snodes": one["nodes"][1:], "tags": one["tags"],
                "be/auto_balance": True, "disk_template": one["template"], "be/spindle_use": 1, "forthcoming": one["forthcoming"],
                "disk.sizes": [size for size, _ in one["disks"]], "disk.spindles": [None] * len(one["disks"]),
                "be/always_failover": False, "hypervisor": self.hypervisor, **one["fields"]}

    def job_row(self, number):
        opcodes = self.opcodes[number]
        subjects = [opcode.get("instance_name") or opcode.get("node_name") for opcode in opcodes]
        return {"id": number, "status": self.jobs[number][0], "opresult": self.jobs[number][1], "ops": opcodes,
                "oplog": [[[0, [seconds, 0], "message", text] for seconds, text in self.logs.get(number, [])]],
                "summary": [opcode["OP_ID"][3:] + (f"({subject})" if subject else "") for opcode, subject in zip(opcodes, subjects, strict=True)]}

    def device_status(self, name, node):
        """As LUInstanceQueryData reports a DRBD device: path, major, minor, sync percent, remaining time, degraded, local disk."""
        one = self.instances[name]
        if not one["running"] or self.nodes[node]["offline"]:
            return None
        if not self.nodes[node]["responds"]:
            raise JobFailure(f"Can't compute disk status for {name}: Error 7: Failed connect")
        return ["/dev/drbd0", 147, 0, 50.0 if one["mirror"] == "syncing" else None, None, one["mirror"] != "in sync", 1]

    def disk_objects(self, name):
        def volume(group):
            return {"dev_type": "plain", "logical_id": [group, "lv"], "children": []}
        template = self.instances[name]["template"]
        return [volume(group) if template == "plain" else
                {"dev_type": template, "logical_id": [group, "/srv/shared/x"], "children": [volume(group), volume(DEFAULT_GROUP)]}
                for _, group in self.instances[name]["disks"]]

    def configuration(self):
        """The parts of config.data that name volume groups."""
        disks = {f"{name}-{i}": disk for name in self.instances for i, disk in enumerate(self.disk_objects(name))}
        return {"cluster": {"volume_group_name": DEFAULT_GROUP}, "nodes": {f"uuid-{name}": {"name": name} for name in self.nodes},
                "instances": {f"uuid-{name}": {"name": name, "disks": [f"{name}-{i}" for i in range(len(one["disks"]))]}
                              for name, one in self.instances.items()}, "disks": disks}

    def request(self, request):
        """An allocator request. Its objects are in reverse order, because Ganeti's are not sorted."""
        names = {"mtotal": "total_memory", "mnode": "reserved_memory", "mfree": "free_memory", "dtotal": "total_disk", "dfree": "free_disk",
                 "ctotal": "total_cpus", "cnos": "reserved_cpus"}
        nodes = {name: {"group": "uuid-a", "ndparams": {"exclusive_storage": False, "spindle_count": 12}, "total_spindles": 0,
                        "free_spindles": 0, **{names.get(key, key): value for key, value in self.node_row(name).items()}}
                 for name in reversed(self.nodes)}
        instances = {name: {"tags": one["tags"], "admin_state": "up", "vcpus": 1, "memory": one["memory"], "spindle_use": 1, "nics": [],
                            "nodes": one["nodes"], "disk_template": one["template"], "disk_space_total": self.usage(one),
                            "disks": [{"size": size, "mode": "rw", "spindles": None} for size, _ in one["disks"]]}
                     for name, one in reversed(self.instances.items())}
        group = {"name": "default", "alloc_policy": "preferred", "networks": [], "tags": [], "ipolicy": POLICY}
        return {"version": 2, "cluster_name": "c", "cluster_tags": self.tags, "enabled_hypervisors": [self.hypervisor], "ipolicy": POLICY,
                "nodegroups": {"uuid-a": group}, "nodes": nodes, "instances": instances, "request": request}

    def luxi(self, message):
        call = json.loads(message)
        return servers.encoded({"success": True, "result": getattr(self, "call_" + call["method"])(*call["args"])})

    def call_Query(self, what, fields, _):
        if what == "node":
            self.on_read()
        rows = {"node": map(self.node_row, self.nodes), "instance": map(self.instance_row, self.instances),
                "job": map(self.job_row, self.jobs),
                "group": [{"uuid": uuid, "alloc_policy": "preferred", "ipolicy": POLICY, "tags": [], **group}
                          for uuid, group in self.groups.items()]}[what]
        return {"fields": [], "data": [[[0, row[f]] if f in row else [1 if f == "storage" else 2, None] for f in fields] for row in rows]}

    def call_QueryClusterInfo(self):
        return {"name": "c", "master": next(iter(self.nodes)), "tags": self.tags, "ipolicy": POLICY, "default_hypervisor": self.hypervisor,
                "enabled_disk_templates": ["drbd", "plain", "rbd", "ext"], "software_version": self.version, "hvparams": self.hvparams,
                "enabled_hypervisors": [self.hypervisor], "diskparams": {"drbd": self.drbd}}

    def call_SubmitJob(self, opcodes):
        return self.run_job(opcodes)

    def call_SubmitManyJobs(self, jobs):
        self.sets.append(copy.deepcopy(jobs))
        answers = [[True, self.run_job(job)] for job in jobs]
        return self.on_submit() or answers

    def call_QueryJobs(self, ids, fields):
        """on_poll may return a status that the jobs of a job set show for now."""
        status = self.on_poll() if fields == ["status"] and self.job_row(ids[0])["summary"] != ["INSTANCE_QUERY_DATA"] else None
        return [[status or self.job_row(i).get(field) for field in fields] for i in ids]

    def call_CancelJob(self, number, _):
        if self.jobs[number][0] == "queued":
            self.jobs[number][0] = "canceled"
        return [True, ""]

    def run_job(self, opcodes):
        status, results = "success", []
        try:
            for opcode in opcodes:
                subject = opcode.get("instance_name") or opcode.get("node_name")
                if subject in self.rejected:
                    raise JobFailure(self.rejected[subject])
                results.append(getattr(self, opcode["OP_ID"].lower())(opcode))
        except JobFailure as failure:
            status = "error"
            results.append(failure.result)
        self.jobs[len(self.jobs) + 1] = [status, results]
        self.opcodes[len(self.jobs)] = opcodes
        return len(self.jobs)

    def op_node_query_storage(self, opcode):
        return [[node, group, size, self.free(node, group)]
                for node in opcode["nodes"] for group, size in self.nodes[node]["groups"].items()]

    def op_instance_query_data(self, opcode):
        result = {name: {"disks": self.disk_objects(name)} for name in opcode["instances"] or self.instances}
        for name in result if not opcode["static"] else []:
            states = {key: self.device_status(name, node) for key, node in zip(("pstatus", "sstatus"), self.instances[name]["nodes"], strict=False)}
            result[name]["disks"] = [{**disk, **states} for disk in result[name]["disks"]]
        return result

    def op_instance_migrate(self, opcode):
        instance = self.instances[opcode["instance_name"]]
        nodes = instance["nodes"][::-1] if instance["template"] == "drbd" else [opcode["target_node"]]
        if self.nodes[nodes[0]]["offline"]:
            raise JobFailure(f"Can't use offline node {nodes[0]}")
        instance["nodes"] = nodes

    op_instance_failover = op_instance_migrate

    def op_instance_replace_disks(self, opcode):
        instance, node = self.instances[opcode["instance_name"]], opcode["remote_node"]
        for size, group in instance["disks"]:
            if group not in self.nodes[node]["groups"] or self.free(node, group) < size:
                raise JobFailure(f"Not enough disk space on target node {node} vg {group}")
        instance["nodes"][1] = node

    def op_tags_set(self, opcode):
        self.nodes[opcode["name"]]["tags"] += opcode["tags"]

    def op_node_set_params(self, opcode):
        name = opcode["node_name"]
        node = self.nodes[name]
        if opcode.get("offline") is False and not node["powered"]:
            raise JobFailure(f"Node {name} needs to be turned on before its offline status can be reset")
        if opcode.get("offline") is False and node["boot_polls"] > 0:
            node["boot_polls"] -= 1
            raise JobFailure(f"Node {name} is being de-offlined but fails to report its version: Connection refused")
        flags = {flag: opcode[flag] for flag in ("offline", "drained") if flag in opcode}
        node.update({"offline": False, "drained": False} if any(flags.values()) else {}, **flags)

    def op_oob_command(self, opcode):
        """A node with the tag no-oob has no out-of-band program."""
        rows = []
        for name in opcode["node_names"]:
            works = "no-oob" not in self.nodes[name]["tags"]
            if works:
                self.nodes[name]["powered"] = opcode["command"] == "power-on"
            rows.append([[0, name], [0 if works else 3, None]])
        return rows
