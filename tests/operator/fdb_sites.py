# SPDX-License-Identifier: BSD-2-Clause
"""Complete inputs for a FoundationDB database that one or more FoundationDBCluster objects run.

hfdb creates the objects, so that the pods have the hashes of their specs. The nodes, localities, roles, disks, clients and the operator's
Deployment are added here."""
import copy
import functools
import json
import os
import pathlib
import re
import subprocess
import tempfile

import yaml
from evidence_inputs import CREATED, GIB, NOW, condition, listed, stamp

ZONE = "topology.kubernetes.io/zone"
DOWN_FOR = 1200
USED_SHARE = 0.3
REPLICAS = {"single": 1, "double": 2, "triple": 3, "three_data_hall": 3}
# Node i is in zone "abc"[i % 3], and in one of six racks.
NODES = {f"w{i}": {"kubernetes.io/hostname": f"w{i}", ZONE: "abc"[i % 3], "example.com/rack": f"r{i % 6}", "pool": "fdb"} for i in range(36)}


def merged(base, patch):
    """A JSON merge patch."""
    if not isinstance(patch, dict):
        return copy.deepcopy(patch)
    result = copy.deepcopy(base) if isinstance(base, dict) else {}
    for key, value in patch.items():
        if value is None:
            result.pop(key, None)
        else:
            result[key] = merged(result.get(key), value)
    return result


def manifest(name, spec):
    return {"apiVersion": "apps.foundationdb.org/v1beta2", "kind": "FoundationDBCluster", "metadata": {"name": name, "namespace": "db"}, "spec": spec}


def node_list():
    return listed([{"kind": "Node", "metadata": {"name": name, "labels": labels},
                    "status": {"allocatable": {"cpu": "32", "memory": "256Gi", "pods": "110"},
                               "conditions": [condition("Ready", True, CREATED, lastHeartbeatTime=stamp(NOW - 30))]}} for name, labels in NODES.items()])


def storage_classes():
    return listed([{"kind": "StorageClass", "provisioner": "csi.example.com", "volumeBindingMode": "WaitForFirstConsumer",
                    "metadata": {"name": name, "annotations": {"storageclass.kubernetes.io/is-default-class": str(name == "standard").lower()}}}
                   for name in ("standard", "fast", "slow")])


def bind_claims(kube):
    """Binds each PVC to a network volume, and returns the volumes with the storage classes."""
    volumes = []
    for claim in (item for item in kube["items"] if item["kind"] == "PersistentVolumeClaim"):
        name = claim["spec"]["volumeName"] = "pv-" + claim["metadata"]["name"]
        volumes.append({"kind": "PersistentVolume", "metadata": {"name": name}, "status": {"phase": "Bound"},
                        "spec": {"capacity": claim["spec"]["resources"]["requests"], "csi": {"driver": "csi.example.com", "volumeHandle": name},
                                 "claimRef": {key: claim["metadata"][key] for key in ("name", "namespace")}}})
    return listed(volumes + storage_classes()["items"])


def operator_deployment(libraries=("7.1.67", "7.3.63", "7.4.5"), args=()):
    certificate = [{"name": f"FDB_TLS_{kind}_FILE", "value": f"/certs/{kind.lower()}.pem"} for kind in ("CERTIFICATE", "KEY", "CA")]
    pod = {"containers": [{"name": "manager", "image": "foundationdb/fdb-kubernetes-operator:v2.33.0", "args": list(args), "env": certificate}],
           "initContainers": [{"name": f"init-{i}", "image": f"foundationdb/fdb-kubernetes-monitor:{version}"} for i, version in enumerate(libraries)]}
    return {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "operator", "namespace": "db"},
        "spec": {"replicas": 1, "template": {"spec": pod}}}


def client_section(groups, sample=20):
    """`groups` has tuples of a log group, its addresses or their number, and their libraries. Like FoundationDB, this counts all and lists `sample`."""
    def protocol(version):
        return "fdb00b0{}{}000000".format(*version.split("."))

    everyone = [({"address": address, "log_group": log_group}, versions) for g, (log_group, addresses, versions) in enumerate(groups)
                for address in ([f"10.9.{g}.{i + 1}:40000" for i in range(addresses)] if isinstance(addresses, int) else addresses)]
    entries, seen = [], set()
    for version in sorted({version for _, versions in everyone for version in versions}):
        having = [client for client, versions in everyone if version in versions]
        newest = [client for client, versions in everyone if max(map(protocol, versions)) == protocol(version)]
        entries.append({"client_version": version, "protocol_version": protocol(version), "count": len(having), "connected_clients": having[:sample]})
        if newest and protocol(version) not in seen:
            entries[-1] |= {"max_protocol_count": len(newest), "max_protocol_clients": newest[:sample]}
        seen.add(protocol(version))
    return {"count": len(everyone), "supported_versions": entries}


@functools.cache
def created(program, text):
    with tempfile.TemporaryDirectory() as directory:
        done = subprocess.run([program, "plan", "--current", "-", "--write-state", directory, "--now", stamp(CREATED), "--fail-on=never"],
                              input=text, text=True, capture_output=True, check=False)
        assert done.returncode == 0, done.stdout + done.stderr
        texts = [pathlib.Path(directory, name).read_text() for name in ("cluster.yaml", "kube.json", "status.json")]
    return json.dumps([yaml.safe_load(texts[0]), json.loads(texts[1]), json.loads(texts[2])])


class Site:
    """One object. The pods of a class take the nodes in turn, so they are spread evenly over the zones."""

    def __init__(self, program, name, spec, index):
        # Each object gets addresses of its own.
        text = re.sub(r"198\.1([89])\.", rf"10.{index + 1}\1.", created(program, json.dumps(manifest(name, spec))))
        self.name, self.spec = name, spec
        self.resource, self.kube, self.status = json.loads(text)
        self.resource["metadata"] |= {"uid": f"uid-{name}", "generation": 1, "creationTimestamp": stamp(CREATED)}
        self.resource["status"]["generations"] = {"reconciled": 1}
        self.groups = {group["processGroupID"]: group for group in self.resource["status"]["processGroups"]}
        selector = spec.get("processes", {}).get("general", {}).get("podTemplate", {}).get("spec", {}).get("nodeSelector", {})
        nodes = [node for node, labels in NODES.items() if spec.get("dataHall") in (None, labels[ZONE]) and selector.items() <= labels.items()]
        first = {"storage": 0, "log": 6, "stateless": 3}
        self.nodes = {key: nodes[(9 * index + first[group["processClass"]] + int(key.split("-")[-1]) - 1) % len(nodes)] for key, group in self.groups.items()}
        self.processes = {f"{name}-{key}": process for key, process in self.status["cluster"]["processes"].items()}
        for key, group in self.groups.items():
            group["faultDomain"] = spec.get("faultDomain", {}).get("value", self.nodes[key])
        for item in self.kube["items"]:
            self.describe_object(item)
        for process in self.processes.values():
            self.describe_process(process)

    def group_of(self, item):
        return next((value for value in item["metadata"].get("labels", {}).values() if value in self.groups), None)

    def describe_object(self, item):
        item["metadata"]["ownerReferences"] = [{"kind": "FoundationDBCluster", "name": self.name, "uid": f"uid-{self.name}", "controller": True}]
        if item["kind"] == "Pod":
            item["spec"]["nodeName"] = self.nodes[self.group_of(item)]
            item["status"]["conditions"] = [condition("Ready", True, CREATED + 60)]

    def describe_process(self, process):
        locality = process["locality"]
        node = self.nodes[locality["instance_id"]]
        locality |= {"machineid": node, "zoneid": self.groups[locality["instance_id"]]["faultDomain"]}
        if "locality_data_hall" in process["command_line"]:
            locality["data_hall"] = NODES[node][ZONE]
        for key, value in locality.items():
            process["command_line"] = re.sub(rf"--locality_{key}=\S*", f"--locality_{key}={value}", process["command_line"])
        total = 119 * GIB
        used = int(USED_SHARE * total) if process["class_type"] == "storage" else GIB
        process |= {"uptime_seconds": NOW - CREATED - 100, "disk": {"free_bytes": total - used, "total_bytes": total}, "roles": []}
        if process["class_type"] == "storage":
            process["roles"].append({"role": "storage", "stored_bytes": used, "kvstore_used_bytes": used, "kvstore_free_bytes": total - used,
                                     "kvstore_available_bytes": total - used, "kvstore_total_bytes": total})
        else:
            process["roles"].append({"role": "log" if process["class_type"] == "log" else "commit_proxy"})

    def stop(self, key):
        self.groups[key]["processGroupConditions"] = [{"type": kind, "timestamp": NOW - DOWN_FOR} for kind in ("MissingProcesses", "PodFailing")]
        self.processes = {name: process for name, process in self.processes.items() if process["locality"]["instance_id"] != key}
        pod = next(item for item in self.kube["items"] if item["kind"] == "Pod" and self.group_of(item) == key)
        pod["status"]["conditions"] = [condition("Ready", False, NOW - DOWN_FOR)]
        pod["status"]["containerStatuses"][0]["ready"] = False


def connection_string(coordinators):
    """`coordinators` maps the name of an object to its pods, such as "log-1"."""
    return "bank:random@" + ",".join(f"{name}-{pod}.{name}.db.svc.cluster.local:4501" for name, pods in coordinators.items() for pod in pods)


def database_files(program, specs, is_degraded=False):
    """The input files by the name of their option, where "peer-1" is a --peer. `specs` maps names to specs, and the first is the planned object.

    With `is_degraded`, the third storage pod of the first object that has one has been down for 20 minutes, and the data is healing."""
    sites = [Site(program, name, spec, index) for index, (name, spec) in enumerate(specs.items())]
    status = sites[0].status
    client, cluster = status["client"], status["cluster"]
    stored = sum(role.get("stored_bytes", 0) for site in sites for process in site.processes.values() for role in process["roles"])
    # Each region holds all replicas, and the first site is the primary one.
    primary = sites[:1] if cluster["configuration"].get("regions") else sites
    in_region = sum(role.get("stored_bytes", 0) for site in primary for process in site.processes.values() for role in process["roles"])
    if is_degraded:
        site, key = next((site, key) for site in sites for key in site.groups if key.endswith("storage-3"))
        site.stop(key)
    for site in sites:
        # These files stand for observed ones, and have the status that the written state lacked.
        site.resource["metadata"].get("annotations", {}).pop("ballast/state", None)
        site.resource["status"]["health"] = {"available": True} | ({} if is_degraded else {"healthy": True, "fullReplication": True})
    cluster["processes"] = {key: process for site in sites for key, process in site.processes.items()}
    coordinators = cluster["connection_string"].split("@")[1].split(",")
    for process in cluster["processes"].values():
        if any(address.startswith((process["address"], process["locality"].get("dns_name", "") + ":")) for address in coordinators):
            process["roles"].append({"role": "coordinator"})
    client |= {"timestamp": NOW, "database_status": {"available": True, "healthy": not is_degraded},
               "coordinators": {"quorum_reachable": True, "coordinators": [{"address": address, "reachable": True} for address in coordinators]}}
    replicas = REPLICAS[cluster["configuration"]["redundancy_mode"]]
    left = replicas - is_degraded
    state = {"healthy": not is_degraded, "name": "healing" if is_degraded else "healthy", "min_replicas_remaining": left}
    cluster["recovery_state"]["seconds_since_last_recovered"] = 3600
    cluster |= {"full_replication": not is_degraded, "logs": [{"log_replication_factor": replicas, "log_fault_tolerance": replicas - 1}],
                "data": {"total_kv_size_bytes": in_region // replicas, "total_disk_used_bytes": stored,
                         "state": state, "team_trackers": [{"primary": True, "state": state}]},
                "fault_tolerance": {f"max_zone_failures_without_losing_{what}": left - 1 for what in ("data", "availability")},
                "clients": client_section([("web", 3, ["7.1.67", "7.3.63", "7.4.5"])])}
    kube = listed([item for site in sites for item in site.kube["items"]] + [operator_deployment()])
    return {"current": sites[0].resource, "kube": kube, "status": status, "nodes": node_list(), "pvs": bind_claims(kube)} | {
        f"peer-{i}": site.resource for i, site in enumerate(sites) if i}


def run(program, files, *words):
    with tempfile.TemporaryDirectory() as directory:
        for name, document in files.items():
            pathlib.Path(directory, name).write_text(json.dumps(document))
        inputs = [word for name in files for word in ("--" + name.split("-")[0], name)]
        return subprocess.run([program, *words, *inputs, "--now", stamp(NOW)], cwd=directory, capture_output=True, text=True,
                              env=os.environ | {"BALLAST_CONFIG": ""}, check=False)
