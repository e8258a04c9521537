# SPDX-License-Identifier: BSD-2-Clause
"""The samples fdb/density and tidb/ledger, completed so that every command has all its inputs, and a stand-in for kubectl that serves them.

The classes also build the objects of the random clusters in laws/, and those that describe the real servers of live/tikv.
"""
from __future__ import annotations

import copy
import json
import random
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml

Json = dict[str, Any]
DAY = 86400
ZONE = "topology.kubernetes.io/zone"
HOST = "kubernetes.io/hostname"
ZONES = ("east", "west", "north")


def read_yaml(path: Path) -> Json:
    return yaml.load(path.read_text(), getattr(yaml, "CSafeLoader", yaml.SafeLoader))


def listed(items: list[Json]) -> str:
    return json.dumps({"apiVersion": "v1", "kind": "List", "items": items})


def owned_by(version: str, kind: str, name: str) -> Json:
    return {"apiVersion": version, "kind": kind, "name": name, "controller": True}


class Cluster:
    """A healthy cluster. `victim` is the data pod that a test makes fail, and `target` is one in another zone."""

    db: str
    tool: str
    name: str
    namespace: str
    operator_namespace: str
    restart: list[str]
    removal: list[str]
    victim: str
    target: str
    data_pods: list[str]
    coordinators: list[str]  # or the members of PD
    resource: Json
    node_cpus = 16  # with 4 GiB of memory for each
    operator_node = "spare-east"

    def __init__(self, now: int) -> None:
        self.now = now
        self.objects: list[Json] = []
        self.budgets: list[tuple[Json, list[str]]] = []  # each with its pods
        self.withheld: set[str] = set()  # "database" or "pods"
        self.extra_answers: dict[str, Any] = {}

    def stamp(self, age: int = 0) -> str:
        return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(self.now - age))

    def of_kind(self, *kinds: str) -> list[Json]:
        return [one for one in self.objects if one["kind"] in kinds]

    def find(self, kind: str, name: str) -> Json:
        return next(one for one in self.of_kind(kind) if one["metadata"]["name"] == name)

    def pod(self, name: str) -> Json:
        return self.find("Pod", name)

    def node_of(self, pod: str) -> Json:
        return self.find("Node", self.pod(pod)["spec"]["nodeName"])

    def claim_of(self, pod: str) -> Json:
        volume = self.pod(pod)["spec"]["volumes"][0]
        return self.find("PersistentVolumeClaim", volume["persistentVolumeClaim"]["claimName"])

    def add_node(self, name: str, zone: str) -> None:
        size = {"cpu": str(self.node_cpus), "memory": f"{4 * self.node_cpus}Gi", "pods": "110"}
        ready = {"type": "Ready", "status": "True", "lastHeartbeatTime": self.stamp(20)}
        self.objects.append({
            "apiVersion": "v1", "kind": "Node", "spec": {},
            "metadata": {"name": name, "labels": {HOST: name, ZONE: zone}},
            "status": {"allocatable": size, "capacity": size, "conditions": [ready]},
        })

    def add_running_pod(self, metadata: Json, spec: Json, node: str) -> Json:
        pod = copy.deepcopy({"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": {**spec, "nodeName": node}, "status": {"phase": "Running"}})
        self.objects.append(pod)
        self.set_ready(metadata["name"], True, 10 * DAY)
        return pod

    def add_claim(self, pod: Json, volume: str, metadata: Json, spec: Json) -> None:
        pod["spec"]["volumes"] = [{"name": volume, "persistentVolumeClaim": {"claimName": metadata["name"]}}]
        self.objects.append({"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": metadata, "spec": spec,
                             "status": {"phase": "Bound", "capacity": spec["resources"]["requests"]}})

    def set_ready(self, pod: str, is_ready: bool, age: int) -> None:
        status = self.pod(pod)["status"]
        status["conditions"] = [
            {"type": "PodScheduled", "status": "True"},
            {"type": "Ready", "status": str(is_ready), "lastTransitionTime": self.stamp(age)},
        ]
        status["containerStatuses"] = [
            {"name": one["name"], "ready": is_ready, "restartCount": 0, "state": {"running": {}}}
            for one in self.pod(pod)["spec"]["containers"]
        ]

    def crash(self, pod: str, age: int = 600) -> None:
        self.set_ready(pod, False, age)
        container = self.pod(pod)["status"]["containerStatuses"][0]
        container.update(restartCount=7, state={"waiting": {"reason": "CrashLoopBackOff"}})

    def lose_node(self, node: Json, age: int) -> None:
        node["status"]["conditions"] = [{
            "type": "Ready", "status": "Unknown", "reason": "NodeStatusUnknown",
            "lastHeartbeatTime": self.stamp(age + 40), "lastTransitionTime": self.stamp(age),
        }]
        node["spec"]["taints"] = [
            {"key": "node.kubernetes.io/unreachable", "effect": effect, "timeAdded": self.stamp(age)}
            for effect in ("NoSchedule", "NoExecute")
        ]

    def add_volumes(self, is_local: bool = False) -> None:
        """Gives each claim a network disk in the zone of its pod, or a disk of its node."""
        self.objects = [one for one in self.objects if one["kind"] not in ("PersistentVolume", "StorageClass")]
        self.objects.append({
            "apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "allowVolumeExpansion": True,
            "metadata": {"name": "disks", "annotations": {"storageclass.kubernetes.io/is-default-class": "true"}},
            "provisioner": "disks.example.com", "volumeBindingMode": "WaitForFirstConsumer",
        })
        for pod in [one["metadata"]["name"] for one in self.of_kind("Pod") if one["spec"].get("volumes")]:
            claim = self.claim_of(pod)
            claim["spec"].update(storageClassName="disks", volumeName=f"pv-{pod}")
            key = HOST if is_local else ZONE
            term = {"key": key, "operator": "In", "values": [self.node_of(pod)["metadata"]["labels"][key]]}
            self.objects.append({
                "apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": f"pv-{pod}"},
                "spec": {
                    "accessModes": ["ReadWriteOnce"], "capacity": claim["status"]["capacity"],
                    "claimRef": {"namespace": self.namespace, "name": claim["metadata"]["name"]},
                    "nodeAffinity": {"required": {"nodeSelectorTerms": [{"matchExpressions": [term]}]}},
                    "storageClassName": "disks",
                },
                "status": {"phase": "Bound"},
            })

    def add_operator(self, name: str, labels: Json, spec: Json) -> None:
        meta = {"name": name, "namespace": self.operator_namespace, "labels": labels}
        self.operator: Json = {
            "apiVersion": "apps/v1", "kind": "Deployment", "metadata": meta,
            "spec": {"replicas": 1, "selector": {"matchLabels": labels},
                     "template": {"metadata": {"labels": labels}, "spec": spec}},
            "status": {"replicas": 1, "readyReplicas": 1, "conditions": [{"type": "Available", "status": "True"}]},
        }
        self.operator_pod = f"{name}-5d9c7-x2k4q"
        owner = owned_by("apps/v1", "ReplicaSet", f"{name}-5d9c7")
        self.objects += [self.operator, {
            "apiVersion": "v1", "kind": "Pod", "status": {"phase": "Running"},
            "metadata": {**meta, "name": self.operator_pod, "ownerReferences": [owner]},
            "spec": {**spec, "nodeName": self.operator_node},
        }]
        self.set_ready(self.operator_pod, True, 10 * DAY)

    def add_budget(self, name: str, pods: list[str], spec: Json) -> Json:
        budget = {"apiVersion": "policy/v1", "kind": "PodDisruptionBudget", "metadata": {"name": name, "namespace": self.namespace}, "spec": spec}
        self.objects.append(budget)
        self.budgets.append((budget, pods))
        return budget

    def add_data_budget(self, labels: Json) -> None:
        self.budget = self.add_budget("data", self.data_pods, {"minAvailable": len(self.data_pods) - 1, "selector": {"matchLabels": labels}})

    def settle(self) -> None:
        """Does what the controllers of Kubernetes do after a change of the pods."""
        for budget, names in self.budgets:
            pods = [one for one in self.of_kind("Pod") if one["metadata"]["name"] in names]
            healthy = sum(is_ready(one) and "deletionTimestamp" not in one["metadata"] for one in pods)
            wanted = budget["spec"].get("minAvailable", len(pods) - budget["spec"].get("maxUnavailable", 0))
            budget["status"] = {
                "expectedPods": len(pods), "currentHealthy": healthy, "desiredHealthy": wanted,
                "disruptionsAllowed": max(0, healthy - wanted),
            }

    def answers(self) -> dict[str, Any]:
        """The output of fdbcli or pd-ctl, by the words of the command."""
        raise NotImplementedError

    def fill(self, pod: str, share: float) -> None:
        raise NotImplementedError

    def lose_server(self, pod: str) -> None:
        """The database has noticed that the server of this pod does not answer."""
        raise NotImplementedError

    def write(self, directory: Path) -> None:
        self.settle()
        files = directory / "files"
        files.mkdir(parents=True)
        (files / "current.json").write_text(json.dumps(self.resource))
        (files / "nodes.json").write_text(listed(self.of_kind("Node")))
        (files / "pvs.json").write_text(listed(self.of_kind("PersistentVolume", "StorageClass")))
        if "pods" not in self.withheld:
            (files / "kube.json").write_text(listed([one for one in self.objects if "namespace" in one["metadata"]]))
        api = directory / "api"
        api.mkdir()
        for words, answer in ({} if "database" in self.withheld else self.answers()).items():
            text = answer if isinstance(answer, str) else json.dumps(answer, indent=1)
            for folder in (files, api):
                (folder / f"{words.replace(' ', '-')}.json").write_text(text)
        by_resource: dict[str, list[Json]] = {}
        for one in [self.resource, *self.objects]:
            kind = one["kind"].lower()
            by_resource.setdefault(kind + ("es" if kind.endswith("s") else "s"), []).append(one)
        for resource, items in by_resource.items():
            own = [one for one in items if one["metadata"].get("namespace", self.namespace) == self.namespace]
            (api / f"{resource}.all").write_text(listed(items))
            (api / f"{resource}.own").write_text(listed(own))
            (api / f"{resource}.other").write_text(listed([one for one in items if one not in own]))
        if "pods" in self.withheld:
            (api / "pods.denied").touch()


def is_ready(pod: Json) -> bool:
    return any(one["type"] == "Ready" and one["status"] == "True" for one in pod["status"]["conditions"])


class Fdb(Cluster):
    """The sample with five storage pods, and with its coordinators on log pods."""

    db, tool, name, namespace, operator_namespace = "fdb", "hfdb", "sample-cluster", "fdb", "fdb"
    restart = [f"--set=processes.storage.podTemplate.spec.{one}" for one in ("terminationGracePeriodSeconds=60", "containers=[]")]
    removal = ["--set", "processCounts.storage=4"]
    replicas = 2

    def __init__(self, data: Path, seed: int, now: int) -> None:
        super().__init__(now)
        sample = data / "fdb" / "density"
        self.resource = read_yaml(sample / "cluster.yaml")
        self.objects = json.loads((sample / "pods.json").read_text())["items"]
        self.status: Json = json.loads((sample / "status.json").read_text())
        self.status["client"]["timestamp"] = now
        for number in (4, 5):
            self.clone_storage(number)
        self.resource["spec"]["processCounts"]["storage"] = 5
        self.coordinators = [f"{self.name}-log-{number}" for number in (2, 3, 4)]
        self.move_coordinators()
        self.data_pods = [f"{self.name}-storage-{number}" for number in range(1, 6)]
        draw = random.Random(seed)
        self.victim, self.target = draw.sample(self.data_pods[:4], 2)
        share = draw.uniform(0.15, 0.3)
        for number in range(1, 10):
            self.add_node(f"node-{number}", ZONES[number % 3])
        for zone in ZONES:
            self.add_node(f"spare-{zone}", zone)
        owner = {key: self.resource[key] for key in ("apiVersion", "kind")}
        owner.update(name=self.name, uid=self.resource["metadata"]["uid"], controller=True)
        for pod in self.of_kind("Pod"):
            pod["metadata"].update(ownerReferences=[owner], creationTimestamp=self.stamp(10 * DAY))
            self.set_ready(pod["metadata"]["name"], True, 10 * DAY)
        for name in self.data_pods:
            self.fill(name, share)
        self.add_volumes()
        watch = {"name": "WATCH_NAMESPACE", "valueFrom": {"fieldRef": {"fieldPath": "metadata.namespace"}}}
        self.add_operator("fdb-operator", {"app": "fdb-operator"}, {
            "initContainers": [{"name": "binaries", "image": "foundationdb/fdb-kubernetes-monitor:7.3.69"}],
            "containers": [{"name": "manager", "env": [watch], "image": "foundationdb/fdb-kubernetes-operator:v2.33.0"}],
        })
        self.add_data_budget({"foundationdb.org/fdb-cluster-name": self.name, "foundationdb.org/fdb-process-class": "storage"})

    def clone_storage(self, number: int) -> None:
        def clone(value: Json) -> Json:
            text = json.dumps(value).replace("storage-3", f"storage-{number}").replace("node-3", f"node-{number + 4}")
            copied: Json = json.loads(text.replace("10.1.0.13", f"10.1.0.{number + 14}"))
            return copied

        pod = f"{self.name}-storage-3"
        self.objects += [clone(self.pod(pod)), clone(self.claim_of(pod))]
        self.resource["status"]["processGroups"].append(clone(self.group(pod)))
        process = clone(self.process(pod))
        process["locality"]["processid"] = str(number) * 32
        process["roles"][-1]["id"] = str(number) * 16
        self.status["cluster"]["processes"][str(number) * 32] = process

    def move_coordinators(self) -> None:
        for process in self.status["cluster"]["processes"].values():
            process["roles"] = [role for role in process["roles"] if role["role"] != "coordinator"]
        self.process(self.coordinators[-1])["roles"] = []  # The database has only three logs.
        for pod, entry in zip(self.coordinators, self.status["client"]["coordinators"]["coordinators"], strict=True):
            self.process(pod)["roles"].append({"role": "coordinator"})
            entry["address"] = self.process(pod)["address"]
        text = "sample_cluster:Xq3Zk9LmT0@" + ",".join(self.process(pod)["address"] for pod in self.coordinators)
        self.status["cluster"]["connection_string"] = self.resource["status"]["connectionString"] = text

    def id_of(self, pod: str) -> str:
        return pod.removeprefix(self.name + "-")

    def group(self, pod: str) -> Json:
        groups: list[Json] = self.resource["status"]["processGroups"]
        return next(one for one in groups if one["processGroupID"] == self.id_of(pod))

    def processes_of(self, pod: str) -> list[Json]:
        return [one for one in self.status["cluster"]["processes"].values() if one["locality"]["instance_id"] == self.id_of(pod)]

    def process(self, pod: str) -> Json:
        return self.processes_of(pod)[0]

    def add_condition(self, pod: str, kind: str, age: int) -> None:
        self.group(pod).setdefault("processGroupConditions", []).append({"type": kind, "timestamp": self.now - age})

    def answers(self) -> dict[str, Any]:
        return {"status json": self.status}

    def fill(self, pod: str, share: float) -> None:
        process = self.process(pod)
        used = int(process["disk"]["total_bytes"] * share)
        free = process["disk"]["free_bytes"] = process["disk"]["total_bytes"] - used
        process["roles"][-1].update(
            stored_bytes=used * 4 // 5, kvstore_used_bytes=used, kvstore_free_bytes=free, kvstore_available_bytes=free
        )
        total = sum(self.process(one)["roles"][-1]["kvstore_used_bytes"] for one in self.data_pods)
        self.status["cluster"]["data"].update(total_disk_used_bytes=total, total_kv_size_bytes=total * 2 // 5)

    def lose_server(self, pod: str) -> None:
        process, cluster = self.process(pod), self.status["cluster"]
        lost = [cluster["processes"].pop(one["locality"]["processid"]) for one in self.processes_of(pod)]
        self.add_condition(pod, "MissingProcesses", 90)
        self.status["client"]["database_status"]["healthy"] = False
        self.resource["status"]["health"]["healthy"] = False
        cluster["fault_tolerance"]["max_zone_failures_without_losing_availability"] = self.replicas - 2
        for entry in self.status["client"]["coordinators"]["coordinators"]:
            entry["reachable"] &= entry["address"] != process["address"] and not entry["address"].startswith(pod + ".")
        if pod in self.data_pods:
            state = {"healthy": False, "min_replicas_remaining": self.replicas - 1, "name": "healing"}
            cluster["data"]["state"] = state
            cluster["data"]["team_trackers"][0].update(state=state, unhealthy_servers=len(lost))
            cluster["data"]["moving_data"].update(highest_priority=800, in_queue_bytes=process["roles"][-1]["stored_bytes"])
            cluster["fault_tolerance"]["max_zone_failures_without_losing_data"] = self.replicas - 2


class Tidb(Cluster):
    """The sample with emptier stores, and with the objects and answers that it lacks."""

    db, tool, name, namespace, operator_namespace = "tidb", "htidb", "ledger", "db", "tidb-admin"
    restart = ["--set", "version=v8.5.6"]
    removal = ["--set", "tikv.replicas=5"]

    def __init__(self, data: Path, seed: int, now: int) -> None:
        super().__init__(now)
        sample = data / "tidb" / "ledger"
        self.resource = read_yaml(sample / "cluster.yaml")
        self.resource["metadata"].update(uid="7c1f0a52-0000-4000-8000-000000000002", generation=4)
        self.stores, self.config, self.rules, self.limits = json_values((sample / "pd.json").read_text())
        self.data_pods = [f"ledger-tikv-{number}" for number in range(6)]
        self.coordinators = [f"ledger-pd-{number}" for number in range(3)]
        draw = random.Random(seed)
        self.victim, self.target = draw.sample(self.data_pods[3:5], 2)
        share = draw.uniform(0.15, 0.3)
        for number in range(6):
            self.add_node(f"node-{number}", ZONES[number % 3])
        for zone in ZONES:
            self.add_node(f"spare-{zone}", zone)
        for component in ("pd", "tikv", "tidb"):
            self.add_set(component)
        for pod in read_yaml(sample / "pods.yaml")["items"]:
            self.add_pod(pod["metadata"]["name"], pod["spec"]["nodeName"])
        for name in self.data_pods:
            self.store(name)["store"]["version"] = "8.5.5"
            self.store(name)["status"].update(last_heartbeat_ts=self.stamp(5), slow_score=1)
            self.fill(name, share)
        self.add_pd_state()
        self.add_volumes()
        self.add_controller_manager()
        self.add_data_budget(self.labels("tikv"))

    def add_pd_state(self) -> None:
        self.schedulers = ["balance-leader-scheduler", "balance-region-scheduler"]
        self.members: list[Json] = [
            {"name": name, "member_id": 101 + number, "health": True,
             "client_urls": [f"http://{name}.{self.name}-pd-peer.{self.namespace}.svc:2379"],
             "peer_urls": [f"http://{name}.{self.name}-pd-peer.{self.namespace}.svc:2380"]}
            for number, name in enumerate(self.coordinators)
        ]

    def add_controller_manager(self) -> None:
        labels = {"app.kubernetes.io/name": "tidb-operator", "app.kubernetes.io/component": "controller-manager"}
        self.add_operator("tidb-controller-manager", labels, {"containers": [{
            "name": "tidb-operator", "image": "pingcap/tidb-operator:v1.6.6",
            "command": ["/usr/local/bin/tidb-controller-manager", "-cluster-scoped=true"],
        }]})

    def labels(self, component: str) -> Json:
        values = {"name": "tidb-cluster", "managed-by": "tidb-operator", "instance": self.name, "component": component}
        return {f"app.kubernetes.io/{key}": value for key, value in values.items()}

    def add_set(self, component: str) -> None:
        wanted, name, labels = self.resource["spec"][component], f"{self.name}-{component}", self.labels(component)
        owner = owned_by("pingcap.com/v1alpha1", "TidbCluster", self.name)
        claim = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": wanted.get("requests")}}
        self.objects.append({
            "apiVersion": "apps/v1", "kind": "StatefulSet",
            "metadata": {"name": name, "namespace": self.namespace, "generation": 2, "labels": labels,
                         "ownerReferences": [{**owner, "uid": self.resource["metadata"]["uid"]}]},
            "spec": {
                "replicas": wanted["replicas"], "selector": {"matchLabels": labels},
                "updateStrategy": {"type": "RollingUpdate", "rollingUpdate": {"partition": 0}},
                "template": {"metadata": {"labels": labels},
                             "spec": {"containers": [{"name": component, "image": f"pingcap/{component}:{self.resource['spec']['version']}"}]}},
                "volumeClaimTemplates": [{"metadata": {"name": component}, "spec": claim}] if "requests" in wanted else [],
            },
            "status": {"observedGeneration": 2, "currentRevision": f"{name}-old", "updateRevision": f"{name}-old"},
        })

    def add_pod(self, name: str, node: str) -> None:
        owner = self.find("StatefulSet", name.rpartition("-")[0])
        template = copy.deepcopy(owner["spec"]["template"])
        meta = {"name": name, "namespace": self.namespace, "creationTimestamp": self.stamp(10 * DAY), **template["metadata"]}
        pod = self.add_running_pod(meta, template["spec"], node)
        pod["metadata"]["labels"]["controller-revision-hash"] = owner["status"]["currentRevision"]
        pod["metadata"]["ownerReferences"] = [owned_by("apps/v1", "StatefulSet", owner["metadata"]["name"])]
        for claim in copy.deepcopy(owner["spec"]["volumeClaimTemplates"]):
            volume = claim["metadata"]["name"]
            self.add_claim(pod, volume, {**meta, "name": f"{volume}-{name}", "annotations": {"tidb.pingcap.com/pod-name": name}}, claim["spec"])

    def store(self, pod: str) -> Json:
        stores: list[Json] = self.stores["stores"]
        return next(one for one in stores if one["store"]["address"].startswith(pod + "."))

    def set_status(self, owner: Json) -> Json:
        """Counts the pods of a StatefulSet into its status, and returns the status of its component."""
        name, state = owner["metadata"]["name"], owner["status"]
        pods = [one for one in self.of_kind("Pod") if one["metadata"]["name"].startswith(name + "-")]
        revisions = [one["metadata"]["labels"]["controller-revision-hash"] for one in pods]
        state.update(
            replicas=len(pods),
            readyReplicas=sum(map(is_ready, pods)),
            currentReplicas=revisions.count(state["currentRevision"]),
            updatedReplicas=revisions.count(state["updateRevision"]),
        )
        phase = "Normal" if state["currentRevision"] == state["updateRevision"] else "Upgrade"
        return {"phase": phase, "statefulSet": state}

    def settle(self) -> None:
        """Also writes the status of the StatefulSets and of the TidbCluster."""
        super().settle()
        status = {owner["metadata"]["name"].removeprefix(self.name + "-"): self.set_status(owner) for owner in self.of_kind("StatefulSet")}
        status["pd"].update(synced=True, leader={"name": self.members[0]["name"]}, members={
            one["name"]: {"name": one["name"], "id": str(one["member_id"]), "health": one["health"],
                          "lastTransitionTime": self.stamp(10 * DAY if one["health"] else 90)}
            for one in self.members
        })
        status["tikv"].update(synced=True, bootStrapped=True, stores={
            str(store["id"]): {"id": str(store["id"]), "podName": pod, "state": store["state_name"],
                               "lastTransitionTime": self.stamp(10 * DAY if store["state_name"] == "Up" else 90)}
            for pod in self.data_pods for store in [self.store(pod)["store"]]
        })
        self.resource["status"] = status

    def answers(self) -> dict[str, Any]:
        members = [{key: value for key, value in one.items() if key != "health"} for one in self.members]
        return {
            "store": self.stores,
            "member": {"header": {"cluster_id": 7300000000000000001}, "members": members, "leader": members[0]},
            "health": [{key: value for key, value in one.items() if key != "peer_urls"} for one in self.members],
            "config show": self.config,
            "config placement-rules show": self.rules,
            "store limit": self.limits,
            "scheduler show": self.schedulers,
            **self.extra_answers,
        }

    def fill(self, pod: str, share: float) -> None:
        used = round(500 * share)
        self.store(pod)["status"].update(
            available=f"{500 - used}GiB", used_size=f"{used}GiB", region_size=2880 * used,
            region_count=30 * used, leader_count=10 * used,
        )

    def lose_server(self, pod: str) -> None:
        if pod in self.coordinators:
            self.members[self.coordinators.index(pod)]["health"] = False
            return
        self.store(pod)["store"]["state_name"] = "Disconnected"
        self.store(pod)["status"].update(last_heartbeat_ts=self.stamp(110), leader_count=0)


def json_values(text: str) -> Iterator[Any]:
    while text := text.lstrip():
        value, end = json.JSONDecoder().raw_decode(text)
        text = text[end:]
        yield value


KUBECTL = r"""#!/bin/sh
verb=$1 what= scope=own words=
shift
deny() { echo "Error from server (Forbidden): $1 is forbidden: User \"ci\" cannot use resource \"$1\"" >&2; exit 1; }
while [ $# -gt 0 ]; do
  case $1 in
    --all-namespaces) scope=all ;;
    --field-selector=*) scope=other ;;
    --patch-file=*) exec sed -e '1s/^\[//' -e '$s/\]$//' -e '0,/"value"/s//"spec"/' "${1#*=}" ;;
    --) shift 2; break ;;
    -*) ;;
    *) what=${what:-${1%%.*}} ;;
  esac
  shift
done
if [ "$verb" = exec ]; then
  [ "$1" = -u ] && shift 2
  for word in $*; do case $word in -*) ;; *) words=$words${words:+-}$word ;; esac; done
  [ -f "$API/$words.json" ] && exec cat "$API/$words.json"
  [ -f "$API/store.json" ] && exec echo '[]'
  deny pods/exec
fi
[ -f "$API/$what.denied" ] && deny "$what"
[ -f "$API/$what.$scope" ] && exec cat "$API/$what.$scope"
echo '{"kind": "List", "items": []}'
"""
