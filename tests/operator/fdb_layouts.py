# SPDX-License-Identifier: BSD-2-Clause
"""Input files for a FoundationDB database whose pods are listed one by one, with their localities and sizes."""
import dataclasses
import json
import pathlib
import subprocess
import tempfile

GIB = 1 << 30
NOW = 1772366400
REPLICAS = {"single": 1, "double": 2, "triple": 3, "three_data_hall": 3}


@dataclasses.dataclass(frozen=True)
class Pod:
    kind: str
    number: int
    node: str
    zone: str
    hall: str = ""
    center: str = ""
    is_own: bool = True  # whether it belongs to the object that hfdb reads
    is_down: bool = False
    is_coordinator: bool = False
    is_terminating: bool = False
    has_log: bool = False
    used: float = 20  # GiB, like the next two
    disk: float = 100
    memory: float = 0  # storage_memory, under a memory engine
    engine: str = ""

    @property
    def name(self):
        return f"{'' if self.is_own else 'other-'}{self.kind}-{self.number}"

    @property
    def ip(self):
        return f"10.{int(self.is_own)}.{('storage', 'log', 'stateless').index(self.kind) + 3 * (self.number // 256)}.{self.number % 256}"


@dataclasses.dataclass
class Layout:
    pods: list
    configuration: dict
    spec: dict = dataclasses.field(default_factory=dict)
    version: str = "7.3.63"
    replicas_left: int | None = None  # by default, the pods that are down still lack their replicas
    status: dict = dataclasses.field(default_factory=dict)

    @property
    def mode(self):
        return self.configuration["redundancy_mode"]

    def own(self):
        return [pod for pod in self.pods if pod.is_own]

    def connection(self):
        return "db:abc@" + ",".join(f"{pod.ip}:4501" for pod in self.pods if pod.is_coordinator)

    def resource(self):
        counts = {kind: sum(pod.kind == kind for pod in self.own()) or -1 for kind in ("storage", "log", "stateless")}
        missing = [{"type": "MissingProcesses", "timestamp": NOW - 1200}]
        groups = [{"processGroupID": pod.name, "processClass": pod.kind, "addresses": [pod.ip], "faultDomain": pod.zone,
                   "processGroupConditions": missing * pod.is_down} for pod in self.own()]
        spec = {"version": self.version, "processCounts": counts, "databaseConfiguration": self.configuration,
                "routing": {"useDNSInClusterFile": False}} | self.spec
        return {"apiVersion": "apps.foundationdb.org/v1beta2", "kind": "FoundationDBCluster", "metadata": {"name": "db", "namespace": "db"}, "spec": spec,
                "status": {"configured": True, "runningVersion": self.version, "connectionString": self.connection(), "processGroups": groups}}

    def kube(self):
        def item(pod):
            labels = {"foundationdb.org/fdb-cluster-name": "db", "foundationdb.org/fdb-process-class": pod.kind,
                      "foundationdb.org/fdb-process-group-id": pod.name}
            deletion = {"deletionTimestamp": "2026-03-01T11:59:55Z"} if pod.is_terminating else {}
            return {"kind": "Pod", "metadata": {"name": f"db-{pod.name}", "namespace": "db", "labels": labels, "annotations": annotations} | deletion,
                    "spec": {"nodeName": pod.node}, "status": {"phase": "Running", "podIP": pod.ip}}

        annotations = {"foundationdb.org/image-type": "unified"}
        return {"kind": "List", "items": [item(pod) for pod in self.own()]}

    def process(self, pod):
        used, size = int(pod.used * GIB), int((pod.memory or pod.disk) * GIB)
        storage = {"role": "storage", "stored_bytes": used, "kvstore_used_bytes": used, "kvstore_free_bytes": size - used, "kvstore_total_bytes": size,
                   "storage_metadata": {"storage_engine": pod.engine}}
        locality = {"instance_id": pod.name, "process_id": pod.name + "-1", "zoneid": pod.zone, "machineid": pod.node,
                    "data_hall": pod.hall, "dcid": pod.center}
        return {"address": f"{pod.ip}:4501", "class_type": pod.kind, "version": self.version, "uptime_seconds": 90000,
                "locality": {key: value for key, value in locality.items() if value},
                "disk": {"free_bytes": int(pod.disk * GIB) - used, "total_bytes": int(pod.disk * GIB)},
                "roles": [storage] * (pod.kind == "storage") + [{"role": "log"}] * pod.has_log + [{"role": "coordinator"}] * pod.is_coordinator}

    def database(self):
        replicas = REPLICAS[self.mode]
        lost = len({pod.zone for pod in self.pods if pod.is_down and pod.kind == "storage"})
        left = replicas - lost if self.replicas_left is None else self.replicas_left
        logs = replicas + (self.mode == "three_data_hall")
        size = sum(pod.used for pod in self.pods if pod.kind == "storage") * GIB / replicas / self.configuration.get("usable_regions", 1)
        state = {"healthy": left == replicas, "name": "healthy" if left == replicas else "healing", "min_replicas_remaining": left}
        coordinators = [{"address": f"{pod.ip}:4501", "reachable": not pod.is_down} for pod in self.pods if pod.is_coordinator]
        return {"client": {"timestamp": NOW, "database_status": {"available": True, "healthy": left == replicas},
                           "coordinators": {"quorum_reachable": True, "coordinators": coordinators}},
                "cluster": {"configuration": self.configuration, "processes": {pod.name: self.process(pod) for pod in self.pods if not pod.is_down},
                            "recovery_state": {"name": "fully_recovered", "seconds_since_last_recovered": 90000},
                            "logs": [{"log_replication_factor": logs, "log_fault_tolerance": logs - 1}],
                            "data": {"total_kv_size_bytes": int(size), "state": state}} | self.status}

    def run(self, program, command, *arguments):
        """The JSON document that hfdb prints. Only a drain gets the pods, which it needs to find the nodes."""
        documents = {"current": self.resource(), "status": self.database()} | ({"kube": self.kube()} if command == "drain" else {})
        with tempfile.TemporaryDirectory() as directory:
            for name, document in documents.items():
                pathlib.Path(directory, name).write_text(json.dumps(document))
            inputs = [f"--{name}={name}" for name in documents]
            result = subprocess.run([program, command, *inputs, "--json", *arguments], cwd=directory, capture_output=True, text=True, check=False)
        assert result.returncode in (0, 3), result.stdout + result.stderr
        return json.loads(result.stdout)
