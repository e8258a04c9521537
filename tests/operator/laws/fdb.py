# SPDX-License-Identifier: BSD-2-Clause
"""A FoundationDB cluster of a given shape, with its edits."""
import json
from collections import Counter
from random import Random

from complete_clusters import ZONE, Fdb, Json, owned_by

from .clusters import NOW, OLD, SIZE_PATH, UID, DrawnCluster, Edit, Shape, digest

GIB = 2**30


class DrawnFdb(DrawnCluster, Fdb):
    def __init__(self, shape: Shape) -> None:
        super().__init__(shape)
        self.replicas, self.operator_namespace = shape.replicas, self.namespace
        self.processes: dict[str, list[Json]] = {}
        self.groups: dict[str, Json] = {}
        self.image_type = "unified" if shape.is_unified else "split"
        counts = {"storage": shape.data_pods, "log": shape.voters, "stateless": shape.servers}
        self.classes = [kind for kind, count in counts.items() if count]
        pods = {kind: [self.add_group(kind, number + 1) for number in range(count)] for kind, count in counts.items()}
        self.data_pods = pods["storage"]
        self.coordinators = pods["log"][1 - 2 * shape.replicas :]  # The last one has no log, so its loss needs no recovery.
        self.logs = pods["log"][:3]
        self.configuration = {
            "redundancy_mode": "double" if shape.replicas == 2 else "triple", "storage_engine": "ssd-2",
            "usable_regions": 1, "logs": 3, "proxies": 3, "resolvers": 1, "log_routers": -1, "remote_logs": -1,
        }
        self.assign_roles(pods["stateless"] or pods["log"])
        self.status = self.database_status()
        self.resource = self.custom_resource(counts)

        self.add_disks()
        self.add_operator("operator", {"app": "fdb-operator"}, {
            "initContainers": [{"name": f"binaries-{number}", "image": f"foundationdb/fdb-kubernetes-monitor:{version}"}
                               for number, version in enumerate(("7.3.69", "7.4.5"))],
            "containers": [{"name": "manager", "image": "foundationdb/fdb-kubernetes-operator:v2.33.0"}],
        })
        stateful = pods["storage"] + pods["log"]
        most_on_a_node = max(Counter(self.host_of[pod] for pod in stateful).values())
        if shape.has_budgets:
            self.add_budget(self.name, stateful, {"minAvailable": len(stateful) - most_on_a_node, "selector": {
                "matchLabels": {"foundationdb.org/fdb-cluster-name": self.name},
                "matchExpressions": [{"key": "foundationdb.org/fdb-process-class", "operator": "In", "values": ["log", "storage"]}],
            }})

    def labels(self, kind: str) -> Json:
        return {"foundationdb.org/fdb-cluster-name": self.name, "foundationdb.org/fdb-process-class": kind}

    def containers(self, cpu: int = 1, memory_gib: int = 8) -> list[Json]:
        size = {"cpu": str(cpu), "memory": f"{memory_gib}Gi"}
        small = {"cpu": "100m", "memory": "256Mi"}
        watch = {"env": [{"name": "ENABLE_NODE_WATCH", "value": "true"}]} if self.shape.domain == "zone" else {}
        return [{"name": "foundationdb", "resources": {"requests": size, "limits": size}, **watch},
                {"name": "foundationdb-kubernetes-sidecar", "resources": {"requests": small, "limits": small}}]

    def density(self, kind: str) -> int:
        return self.shape.density if kind == "storage" else 1

    def template(self, kind: str) -> Json:
        return {"containers": self.containers(1, 8 * self.density(kind)), **self.scheduling_rules(self.labels(kind))}

    def dns_name(self, pod: str) -> str:
        return f"{pod}.{self.name}.{self.namespace}.svc.cluster.local"

    def pod_spec(self, kind: str, group: str) -> Json:
        spec = self.template(kind)
        main, sidecar = spec["containers"]
        main["image"], sidecar["image"] = "foundationdb/foundationdb:7.3.69", "foundationdb/foundationdb-kubernetes-sidecar:7.3.69-1"
        fields = {"FDB_PUBLIC_IP": "status.podIP", "FDB_POD_IP": "status.podIP", "FDB_MACHINE_ID": "spec.nodeName"}
        if self.shape.domain == "host":
            fields["FDB_ZONE_ID"] = "spec.nodeName"
        values = {"FDB_INSTANCE_ID": group}
        if self.density(kind) > 1:
            values["STORAGE_SERVERS_PER_POD"] = str(self.density(kind))
        if self.shape.is_unified:
            main["image"] = sidecar["image"] = "foundationdb/fdb-kubernetes-monitor:7.3.69"
            values["FDB_DNS_NAME"] = self.dns_name(f"{self.name}-{group}")
            spec.update(hostname=f"{self.name}-{group}", subdomain=self.name)
        variables = (main if self.shape.is_unified else sidecar).setdefault("env", [])
        variables += [{"name": key, "valueFrom": {"fieldRef": {"fieldPath": path}}} for key, path in fields.items()]
        variables += [{"name": key, "value": value} for key, value in values.items()]
        return spec

    def add_group(self, kind: str, number: int) -> str:
        group, pod = f"{kind}-{number}", f"{self.name}-{kind}-{number}"
        node = self.place(pod)
        ip = "10.1.{}.{}".format(*divmod(len(self.host_of) + 10, 250))
        labels = {**self.labels(kind), "foundationdb.org/fdb-process-group-id": group}
        notes = {"last-applied-spec": digest(pod), "last-applied-config-map": digest(kind), "public-ip-source": "pod",
                 "image-type": self.image_type, "ip-family": "0", "current-node": node}
        metadata = {"name": pod, "namespace": self.namespace, "creationTimestamp": self.stamp(OLD), "labels": labels,
                    "annotations": {f"foundationdb.org/{key}": value for key, value in notes.items()},
                    "ownerReferences": [owned_by("apps.foundationdb.org/v1beta2", "FoundationDBCluster", self.name) | {"uid": UID}]}
        created = self.add_running_pod(metadata, self.pod_spec(kind, group), node)
        created["status"].update(podIP=ip, podIPs=[{"ip": ip}])
        if kind != "stateless":
            claim = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": f"{self.shape.disk_gib}Gi"}}}
            applied = {"foundationdb.org/last-applied-spec": digest(json.dumps(claim, separators=(",", ":")) + "\n")}
            self.add_claim(created, "data", {"name": f"{pod}-data", "namespace": self.namespace, "labels": labels, "annotations": applied}, claim)

        domain = self.zone_of[node] if self.shape.domain == "zone" else node
        self.groups[pod] = {"processGroupID": group, "processClass": kind, "addresses": [ip], "faultDomain": domain}
        self.processes[pod] = [self.new_process(pod, index + 1) for index in range(self.density(kind))]
        return pod

    def new_process(self, pod: str, number: int) -> Json:
        group, is_unified = self.groups[pod], self.shape.is_unified
        kind, ip, port = group["processClass"], group["addresses"][0], 4499 + 2 * number
        locality = {"instance_id": group["processGroupID"], "machineid": self.host_of[pod], "zoneid": group["faultDomain"]}
        is_numbered = is_unified or self.density(kind) > 1
        if is_numbered:
            locality = {"process_id": f"{group['processGroupID']}-{number}", **locality}
        address = f"[{ip}]:{port}" if is_unified else f"{ip}:{port}"
        arguments = [
            "cluster_file=/var/fdb/data/fdb.cluster", "seed_cluster_file=/var/dynamic-conf/fdb.cluster",
            f"public_address={address}", f"class={kind}", "logdir=/var/log/fdb-trace-logs", f"loggroup={self.name}",
            "datadir=/var/fdb/data" + f"/{number}" * is_numbered,
            *(f"locality_{key}={value}" for key, value in locality.items()), f"listen_address={address}",
        ]
        if is_unified:
            locality["dns_name"] = self.dns_name(pod)
            arguments.append(f"locality_dns_name={self.dns_name(pod)}")
        total = self.shape.disk_gib * GIB * 49 // 50
        free = total - (int(total * self.shape.fill) if kind == "storage" else GIB // 3)
        return {
            "address": f"{ip}:{port}", "class_source": "command_line", "class_type": kind, "excluded": False,
            "command_line": " --".join(["/usr/bin/fdbserver", *(arguments if is_unified else sorted(arguments))]),
            "disk": {"busy": 0.01, "free_bytes": free, "total_bytes": total},
            "fault_domain": group["faultDomain"], "machine_id": self.host_of[pod], "messages": [], "roles": [],
            "locality": {**locality, "processid": digest(f"{ip}:{port}")[:32]},
            "run_loop_busy": 0.02, "uptime_seconds": OLD, "version": "7.3.69",
        }

    def assign_roles(self, stateless: list[str]) -> None:
        for pod in self.data_pods + self.logs:
            for process in self.processes[pod]:
                total, free = process["disk"]["total_bytes"], process["disk"]["free_bytes"]
                used = (total - free) // len(self.processes[pod])
                role = {"role": process["class_type"], "id": digest(process["address"])[:16], "kvstore_used_bytes": used,
                        "kvstore_free_bytes": free, "kvstore_available_bytes": free, "kvstore_total_bytes": total}
                if pod in self.logs:
                    role.update(kvstore_used_bytes=used // 3, queue_disk_used_bytes=used * 2 // 3, input_bytes={"hz": 2e6},
                                queue_disk_available_bytes=free, queue_disk_total_bytes=total)
                else:
                    role.update(stored_bytes=used * 4 // 5, data_lag={"seconds": 1.2}, durability_lag={"seconds": 5.0})
                process["roles"].append(role)
        for pod in self.coordinators:
            self.processes[pod][0]["roles"].append({"role": "coordinator"})
        others = ("cluster_controller", "master", "commit_proxy", "commit_proxy", "grv_proxy", "resolver", "ratekeeper", "data_distributor")
        for number, name in enumerate(others):
            self.processes[stateless[number % len(stateless)]][0]["roles"].append({"role": name})

    def database_status(self) -> Json:
        replicas = self.shape.replicas
        addresses = [f"{self.dns_name(pod)}:4501" if self.shape.is_unified else self.processes[pod][0]["address"]
                     for pod in self.coordinators]
        used = sum(one["roles"][0]["kvstore_used_bytes"] for pod in self.data_pods for one in self.processes[pod])
        size = used * 4 // 5 // replicas
        state = {"healthy": True, "min_replicas_remaining": replicas, "name": "healthy"}
        logs = [{"address": one["address"], "healthy": True, "id": one["roles"][0]["id"]}
                for pod in self.logs for one in self.processes[pod]]
        return {"client": {
            "coordinators": {"coordinators": [{"address": one, "reachable": True} for one in addresses], "quorum_reachable": True},
            "database_status": {"available": True, "healthy": True}, "messages": [], "timestamp": NOW,
        }, "cluster": {
            "bounce_impact": {"can_clean_bounce": True}, "database_available": True, "full_replication": True,
            "configuration": {**self.configuration, "commit_proxies": 2, "grv_proxies": 1, "log_engine": "ssd-2",
                              "perpetual_storage_wiggle": 0, "storage_migration_type": "disabled", "excluded_servers": []},
            "connection_string": f"{self.name.replace('-', '_')}:Xq3Zk9LmT0@{','.join(addresses)}",
            "data": {"moving_data": {"highest_priority": 0, "in_flight_bytes": 0, "in_queue_bytes": 0}, "state": state,
                     "team_trackers": [{"primary": True, "state": state, "unhealthy_servers": 0}],
                     "total_disk_used_bytes": used, "total_kv_size_bytes": size,
                     "partitions_count": size // 126_000_000, "average_partition_size_bytes": 126_000_000},
            "fault_tolerance": {f"max_zone_failures_without_losing_{what}": replicas - 1 for what in ("availability", "data")},
            "generation": 12, "incompatible_connections": [], "messages": [],
            "logs": [{"current": True, "epoch": 12, "log_fault_tolerance": replicas - 1, "log_replication_factor": replicas,
                      "log_interfaces": logs, "log_write_anti_quorum": 0, "possibly_losing_data": False}],
            "qos": {"worst_data_lag_storage_server": {"seconds": 1.2}, "worst_durability_lag_storage_server": {"seconds": 5.0},
                    "worst_queue_bytes_log_server": 12144, "worst_queue_bytes_storage_server": 1996,
                    "performance_limited_by": {"name": "workload"}},
            "recovery_state": {"active_generations": 1, "name": "fully_recovered", "seconds_since_last_recovered": OLD},
            "processes": {one["locality"]["processid"]: one for processes in self.processes.values() for one in processes},
            "workload": {"bytes": {"written": {"hz": 2e6}}},
        }}

    def custom_resource(self, counts: dict[str, int]) -> Json:
        shape = self.shape
        volume = {"volumeClaimTemplate": {"spec": {"resources": {"requests": {"storage": f"{shape.disk_gib}Gi"}}}}}
        spec = {
            "version": "7.3.69", "imageType": self.image_type, "storageServersPerPod": shape.density,
            "processCounts": {kind: count or -1 for kind, count in counts.items()},
            "databaseConfiguration": {"redundancy_mode": self.configuration["redundancy_mode"]},
            "routing": {"useDNSInClusterFile": shape.is_unified},
            "processes": {"general": volume, **{kind: {"podTemplate": {"spec": self.template(kind)}} for kind in self.classes}},
        }
        if shape.domain == "zone":
            spec["faultDomain"] = {"key": ZONE, "valueFrom": "$NODE_LABEL_TOPOLOGY_KUBERNETES_IO_ZONE"}
        return {
            "apiVersion": "apps.foundationdb.org/v1beta2", "kind": "FoundationDBCluster", "spec": spec,
            "metadata": {"name": self.name, "namespace": self.namespace, "generation": 3, "uid": UID},
            "status": {
                "runningVersion": "7.3.69", "configured": True, "hasListenIPsForAllPods": True,
                "connectionString": self.status["cluster"]["connection_string"], "requiredAddresses": {"nonTLS": True},
                "storageServersPerDisk": [shape.density], "logServersPerDisk": [1], "imageTypes": [self.image_type],
                "health": {"available": True, "healthy": True, "fullReplication": True}, "generations": {"reconciled": 3},
                "databaseConfiguration": self.configuration, "processGroups": list(self.groups.values()),
            },
        }

    def edits(self, draw: Random) -> list[Edit]:
        shape, pod = self.shape, "processes.storage.podTemplate"
        size, memory = SIZE_PATH["fdb"], 8 * shape.density
        other_mode = "triple" if shape.replicas == 2 else "double"
        return [
            Edit("label", "idle", {f"{pod}.metadata.labels.team": "blue"}),
            Edit("setting", "idle", {"processes.general.customParameters": ["knob_max_trace_lines=2000000"]}),
            Edit("grace-period", "idle", {f"{pod}.spec.terminationGracePeriodSeconds": 60}),
            Edit("patch-upgrade", "routine", {"version": "7.3.70"}),
            Edit("minor-upgrade", "routine", {"version": "7.4.5"}),
            Edit("scale-out", "routine", {"processCounts.storage": shape.data_pods + draw.randint(1, 3)}),
            Edit("more-logs", "routine", {"processCounts.log": shape.voters + 1}),
            Edit("more-cpu", "routine", {f"{pod}.spec.containers": self.containers(2, memory)}),
            Edit("larger-disks", "routine", {size: f"{shape.disk_gib * 3 // 2}Gi"}),
            Edit("replace-one", "routine", {"processGroupsToRemove": [f"{draw.choice(['storage', 'log'])}-{draw.randint(1, 3)}"]}),
            Edit("scale-in", "bold", {"processCounts.storage": shape.data_pods - 1}),
            Edit("deep-scale-in", "bold", {"processCounts.storage": draw.randint(1, shape.data_pods - 2)}),
            Edit("fewer-logs", "bold", {"processCounts.log": draw.randint(1, 3)}),
            Edit("smaller-disks", "bold", {size: f"{round(shape.disk_gib * shape.fill * draw.uniform(0.9, 1.5))}Gi"}),
            Edit("density", "bold", {"storageServersPerPod": 3 - shape.density}),
            Edit("redundancy", "bold", {"databaseConfiguration.redundancy_mode": draw.choice([other_mode, other_mode, "single"])}),
            Edit("engine", "bold", {"databaseConfiguration.storage_engine": "ssd-redwood-1"}),
            Edit("much-cpu", "bold", {f"{pod}.spec.containers": self.containers(shape.cpus - draw.randint(0, 3), memory)}),
            Edit("little-memory", "bold", {f"{pod}.spec.containers": self.containers(1, draw.choice([1, 2, 4]))}),
            Edit("pin-to-zone", "bold", {f"{pod}.spec.nodeSelector": {ZONE: self.zones[0]}}),
            Edit("downgrade", "bold", {"version": "7.1.67"}),
        ]

    def lose_server(self, pod: str) -> None:
        super().lose_server(pod)
        self.status["cluster"]["fault_tolerance"]["max_zone_failures_without_losing_data"] = self.replicas - 2  # also for a coordinator

    def fill_disk(self, pod: str) -> None:
        for process in self.processes[pod]:
            free = process["disk"]["free_bytes"] = process["disk"]["total_bytes"] // 10
            process["roles"][0].update(kvstore_free_bytes=free, kvstore_available_bytes=free)

    def slow_down(self, pod: str) -> None:
        lag = {"seconds": 900.0, "versions": 900_000_000}
        self.processes[pod][0]["roles"][0].update(data_lag=lag, durability_lag=lag)
        self.status["cluster"]["qos"].update(worst_data_lag_storage_server=lag, worst_durability_lag_storage_server=lag)

    def stop_movement(self) -> None:
        self.status["cluster"]["data_distribution_disabled"] = True
