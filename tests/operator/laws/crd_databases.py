# SPDX-License-Identifier: BSD-2-Clause
"""A running database for each operator that has every component of its CRDs, and the troubles that it can be in."""
import copy
import json
from collections.abc import Callable
from dataclasses import dataclass, field
from functools import cached_property

import harness
import yaml
from complete_clusters import Cluster, Json, listed
from evidence_inputs import CREATED, GIB, NOW, State, files_of, stamp

from .trials import Answer, Workspace

Inputs = dict[str, Json]  # The part of a name before the hyphen is the option that takes the document.
SYSTEMS = {"fdb": "fdb", "tidb1": "v1", "tidb2": "v2"}
IMAGES = {"fdb": "foundationdb/fdb-kubernetes-operator:v2.33.0", "tidb1": "pingcap/tidb-operator:v1.6.6", "tidb2": "pingcap/tidb-operator:v2.0.0"}
# Still older releases could not have created these databases.
OLDER_IMAGES = {IMAGES["fdb"]: "foundationdb/fdb-kubernetes-operator:v2.2.0", IMAGES["tidb1"]: "pingcap/tidb-operator:v1.6.1"}
VERSION = "v8.1.1"  # It has both Pump and the microservices of PD.
DISK = {"requests": {"storage": "100Gi"}}
DATA_VOLUME = {"volumes": [{"name": "data", "mounts": [{"type": "data"}], "storage": "100Gi"}]}


def complete_fdb(resources: list[Json]) -> None:
    """The storage class has a copy of the general settings, so that an edit can reach both."""
    pod = {"serviceAccountName": "fdb", "containers": [{"name": "foundationdb"}]}
    general = {"podTemplate": {"spec": pod}, "volumeClaimTemplate": {"spec": {"resources": DISK}}, "customParameters": ["knob_min_trace_severity=10"]}
    resources[0]["spec"]["processes"] = {"general": general, "storage": general}


def complete_tidb1(resources: list[Json]) -> None:
    parts = {"tiflash": {"storageClaims": [{"resources": DISK}]}, "ticdc": {}, "pump": DISK, "tiproxy": DISK | {"version": "v1.3.2"}}
    resources[0]["spec"] |= {name: {"baseImage": f"pingcap/{name}", "replicas": 2, "config": {}} | fields for name, fields in parts.items()}
    resources[0]["spec"]["pd"]["mode"] = "ms"
    resources[0]["spec"]["pdms"] = [{"name": "tso", "baseImage": "pingcap/pd", "replicas": 2, "config": {}}]


def complete_tidb2(resources: list[Json]) -> None:
    """SchedulerGroup is the former name of SchedulingGroup, and has no other fields."""
    parts = {"TiFlash": DATA_VOLUME, "TiCDC": {}, "TSO": {}, "Scheduling": {}, "TiProxy": {"version": "v1.3.2"}}
    for name, fields in parts.items():
        spec = {"cluster": {"name": "shop"}, "replicas": 2, "template": {"spec": {"version": VERSION} | fields}}
        metadata = {"name": name.lower(), "namespace": "db"}
        resources.append({"apiVersion": resources[0]["apiVersion"], "kind": f"{name}Group", "metadata": metadata, "spec": spec})


COMPLETIONS = {"fdb": complete_fdb, "tidb1": complete_tidb1, "tidb2": complete_tidb2}


def taint_nodes(inputs: Inputs) -> None:
    for node in inputs["nodes-Node"]["items"]:
        node["spec"] = {"taints": [{"key": "maintenance", "effect": "NoSchedule"}]}


def use_up_volumes(inputs: Inputs) -> None:
    volumes = inputs["pvs-PersistentVolume"]
    volumes["items"] = [one for one in volumes["items"] if "claimRef" in one["spec"]]


def lose_server(inputs: Inputs) -> None:
    if "status" in inputs:
        cluster = inputs["status"]["cluster"]
        key = next(key for key, one in cluster["processes"].items() if one["class_type"] == "storage")
        group_id = cluster["processes"].pop(key)["locality"]["instance_id"]
        group = next(one for one in inputs["current"]["items"][0]["status"]["processGroups"] if one["processGroupID"] == group_id)
        group["processGroupConditions"], name = [{"type": "MissingProcesses", "timestamp": NOW}], f"bank-{group_id}"
        cluster["data"]["state"] = {"healthy": False, "min_replicas_remaining": 1, "name": "healing"}
    else:
        store = inputs["pd-store"]["stores"][0]["store"]
        store["state_name"], name = "Disconnected", store["address"].partition(".")[0]
    pod = next(one for one in inputs["kube-Pod"]["items"] if one["metadata"]["name"] == name)
    pod["status"] = {"phase": "Running", "conditions": [{"type": "Ready", "status": "False"}]}


def fill_disks(inputs: Inputs) -> None:
    for process in inputs["status"]["cluster"]["processes"].values() if "status" in inputs else ():
        process["disk"] = {"free_bytes": 3 * GIB, "total_bytes": 100 * GIB}
        for role in process["roles"]:
            role |= {"kvstore_free_bytes": 3 * GIB} if role["role"] == "storage" else {}
    for store in inputs["pd-store"]["stores"] if "pd-store" in inputs else ():
        store["status"] |= {"capacity": "100GiB", "available": "3GiB", "used_size": "97GiB"}


def delete_claims(inputs: Inputs) -> None:
    for claim in inputs["kube-PersistentVolumeClaim"]["items"]:
        claim["metadata"] |= {"deletionTimestamp": stamp(NOW), "finalizers": ["kubernetes.io/pvc-protection"]}


def rename_class(inputs: Inputs) -> None:
    inputs["pvs-StorageClass"]["items"][0]["metadata"]["name"] = "other"


def use_older_operator(inputs: Inputs) -> None:
    specs = [one["spec"] for one in inputs["kube-Pod"]["items"]] + [inputs["kube-Deployment"]["items"][0]["spec"]["template"]["spec"]]
    for container in (one for spec in specs for one in spec["containers"] if "image" in one):
        container["image"] = OLDER_IMAGES.get(container["image"], container["image"])


def lose_member(inputs: Inputs) -> None:
    if "status" in inputs:
        inputs["status"]["client"]["coordinators"]["coordinators"][0]["reachable"] = False
    else:
        member = inputs["pd-health"][0]
        member["health"] = False
        # The operator reports it too, in v1 by name and in v2 as a count.
        for resource in inputs["current"]["items"]:
            if resource["kind"] == "TidbCluster":
                resource["status"]["pd"]["members"][member["name"]]["health"] = False
            elif resource["kind"] == "PDGroup":
                resource["status"]["readyReplicas"] -= 1


# Each shows in other inputs, so that each input decides some verdicts.
TROUBLES: dict[str, Callable[[Inputs], None]] = {
    "healthy": lambda _: None, "tainted nodes": taint_nodes, "no free volumes": use_up_volumes, "lost server": lose_server, "lost member": lose_member,
    "full disks": fill_disks, "deleted PVCs": delete_claims, "missing class": rename_class, "older operator": use_older_operator,
}


def by_kind(inputs: Inputs) -> Inputs:
    """Each kind of object becomes an input of its own, so that a law can leave it out."""
    result = {name: document for name, document in inputs.items() if name != "kube"}
    for item in inputs["kube"]["items"]:
        option = {"Node": "nodes", "PersistentVolume": "pvs", "StorageClass": "pvs"}.get(item["kind"], "kube")
        result.setdefault(f"{option}-{item['kind']}", {"apiVersion": "v1", "kind": "List", "items": []})["items"].append(item)
    return result


def running_operator(operator: str, node: str) -> list[Json]:
    cluster = Cluster(NOW)
    cluster.operator_namespace, cluster.operator_node = "db", node
    labels = {"app.kubernetes.io/name": IMAGES[operator].split("/")[1].split(":")[0], "app.kubernetes.io/component": "controller-manager"}
    binaries = [{"name": f"binaries-{minor}", "image": f"foundationdb/fdb-kubernetes-monitor:7.{minor}"} for minor in ("1.57", "3.69")]
    manager = {"name": "manager", "image": IMAGES[operator]} | ({"command": ["/usr/local/bin/tidb-controller-manager"]} if operator == "tidb1" else {})
    cluster.add_operator("operator", labels, {"containers": [manager], "initContainers": binaries * (operator == "fdb")})
    return cluster.objects


@dataclass
class Database:
    operator: str
    resources: list[Json]
    inputs: Inputs
    rejections: set[tuple[str, ...]] = field(default_factory=set)  # those that a law has examined

    def plan(self, work: Workspace, desired: list[Json], *options: str, without: str = "") -> Answer:
        manifests = [{key: one[key] for key in one if key != "status"} for one in desired]
        texts = {name: text for name, text in self.texts.items() if name != without} | {"desired": listed(manifests)}
        words = [f"--{name.partition('-')[0]}={work.save_once(f'{name}.json', text)}" for name, text in texts.items()]
        return work.run("hfdb" if self.operator == "fdb" else "htidb", "plan", *words, "--json", *options)

    @cached_property
    def texts(self) -> dict[str, str]:
        return {name: json.dumps(document) for name, document in self.inputs.items()} | {"current": listed(self.resources)}

    def after(self, work: Workspace, desired: list[Json]) -> Database | None:
        """The state that the planner predicts, so that the pods match the specs. It is None if the edit does not finish."""
        directory = work.new_path("state")
        answer = self.plan(work, desired, f"--write-state={directory}")
        if answer.verdict in ("error", "blocked"):
            return None
        written = {path.stem: json.loads(path.read_text()) for path in directory.glob("*.json") if path.stem != "index"}
        manifests = (directory / ("cluster.yaml" if self.operator == "fdb" else "current.yaml")).read_text()
        return Database(self.operator, list(yaml.load_all(manifests, yaml.CSafeLoader)), by_kind(written))

    def with_trouble(self, trouble: str) -> Database:
        inputs = {name: json.loads(text) for name, text in self.texts.items()}
        for pod in inputs["kube-Pod"]["items"]:
            pod["metadata"]["creationTimestamp"] = stamp(CREATED)  # A young pod that fails would count as starting.
        TROUBLES[trouble](inputs)
        return Database(self.operator, inputs.pop("current")["items"], inputs)


def complete_database(work: Workspace, operator: str) -> Database:
    state = State(SYSTEMS[operator], free_volumes=4)
    inputs = json.loads(json.dumps(files_of(state, harness.OPTIONS.bin)).replace("v8.5.1", VERSION))
    current = inputs.pop("current")
    if operator == "tidb2":  # The mode of its PD cannot change later.
        current["items"][1]["spec"]["template"]["spec"]["mode"] = "ms"
    inputs["kube"]["items"] += running_operator(operator, state.node(0))
    basic = Database(operator, current.get("items", [current]), inputs)
    desired = copy.deepcopy(basic.resources)
    COMPLETIONS[operator](desired)
    complete = basic.after(work, desired)
    assert complete, basic.plan(work, desired)
    return complete
