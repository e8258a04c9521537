# SPDX-License-Identifier: BSD-2-Clause
"""Writes the Kubernetes objects that the operator would keep for the running pods."""
import hashlib
import json
import time

from .servers import NODES, hall_of
from .spec import quantity, resources

DAY_SECONDS = 86400


def timestamp(seconds):
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(seconds))


def process_group(pod, spec):
    group = {"processGroupID": pod.name, "processClass": pod.process_class, "addresses": [pod.ip], "faultDomain": pod.node}
    if pod.marked_at:
        group["removalTimestamp"] = timestamp(pod.marked_at)
    conditions = {"MissingProcesses": pod.down_since, "PodPending": pod.is_evicted, "IncorrectCommandLine": pod.parameters != spec.parameters,
                  "IncorrectPodSpec": pod.cpus != spec.cpus(pod.process_class)}
    if present := [name for name, is_present in conditions.items() if is_present]:
        group["processGroupConditions"] = [{"type": name, "timestamp": int(pod.down_since or time.time())} for name in present]
    return group


def cluster_object(spec, servers, status, generation):
    health = {"available": status.available, "healthy": status.client.get("database_status", {}).get("healthy", False),
              "fullReplication": status.cluster.get("full_replication", False)}
    defaults = {"log_routers": -1, "remote_logs": -1, "usable_regions": 1, "perpetual_storage_wiggle": 0, "storage_migration_type": "disabled"}
    pods = servers.owned_by(spec)
    configuration = {key: status.configuration.get(key, value) for key, value in spec.configuration().items()}
    densities = {spec.servers_per_pod, *(pod.servers for pod in pods if pod.process_class == "storage")}
    generations = {"reconciled": generation}
    if any(pod.marked_at for pod in pods):
        generations = {"reconciled": generation - 1, "needsShrink": generation}
    return {"apiVersion": "apps.foundationdb.org/v1beta2", "kind": "FoundationDBCluster",
            "metadata": {"name": spec.cluster_name(), "namespace": "db", "generation": generation},
            "spec": spec.document(),
            "status": {"runningVersion": spec.version, "configured": True, "connectionString": servers.cluster_file.read_text().split()[-1],
                       "hasListenIPsForAllPods": True, "requiredAddresses": {"nonTLS": True}, "storageServersPerDisk": sorted(densities),
                       "logServersPerDisk": [1], "imageTypes": ["unified"], "health": health, "databaseConfiguration": defaults | configuration,
                       "generations": generations, "processGroups": [process_group(pod, spec) for pod in pods]}}


def metadata(name, pod):
    return {"name": name, "namespace": "db", "creationTimestamp": timestamp(time.time() - DAY_SECONDS),
            "labels": {"foundationdb.org/fdb-cluster-name": pod.cluster_name, "foundationdb.org/fdb-process-class": pod.process_class,
                       "foundationdb.org/fdb-process-group-id": pod.name}}


def pod_object(pod, spec):
    fields = {"FDB_PUBLIC_IP": "status.podIP", "FDB_POD_IP": "status.podIP", "FDB_MACHINE_ID": "spec.nodeName", "FDB_ZONE_ID": "spec.nodeName"}
    values = {"FDB_CLUSTER_FILE": "/var/dynamic-conf/fdb.cluster", "FDB_INSTANCE_ID": pod.name, "FDB_DNS_NAME": pod.dns}
    if pod.servers > 1:
        values["STORAGE_SERVERS_PER_POD"] = str(pod.servers)
    environment = [{"name": name, "value": value} for name, value in values.items()]
    environment += [{"name": name, "valueFrom": {"fieldRef": {"fieldPath": path}}} for name, path in fields.items()] + spec.environment()
    image, sidecar = f"foundationdb/fdb-kubernetes-monitor:{spec.version}", {"cpu": "100m", "memory": "256Mi"}
    containers = [{"name": "foundationdb", "image": image, "env": environment, "resources": resources(pod.cpus)},
                  {"name": "foundationdb-kubernetes-sidecar", "image": image, "resources": {"requests": sidecar, "limits": sidecar}}]
    volume = {"emptyDir": {}} if pod.process_class == "stateless" else {"persistentVolumeClaim": {"claimName": f"shop-{pod.name}-data"}}
    annotations = {"foundationdb.org/public-ip-source": "pod", "foundationdb.org/image-type": "unified", "foundationdb.org/ip-family": "0"}
    pod_spec = {"hostname": f"shop-{pod.name}", "subdomain": pod.cluster_name, "containers": containers, "volumes": [{"name": "data"} | volume]}
    status = {"phase": "Pending"}
    if not pod.is_evicted:
        pod_spec["nodeName"] = annotations["foundationdb.org/current-node"] = pod.node
        status = {"phase": "Running", "podIP": pod.ip, "podIPs": [{"ip": pod.ip}],
                  "containerStatuses": [{"name": container["name"], "ready": True} for container in containers]}
    return {"apiVersion": "v1", "kind": "Pod", "metadata": metadata(f"shop-{pod.name}", pod) | {"annotations": annotations}, "spec": pod_spec, "status": status}


def volume_objects(pod):
    name, size = f"shop-{pod.name}-data", {"storage": quantity(pod.disk_kib)}
    # The operator replaces a process group if this hash differs from that of the template.
    template = json.dumps({"accessModes": ["ReadWriteOnce"], "resources": {"requests": size}}, separators=(",", ":")) + "\n"
    annotations = {"foundationdb.org/last-applied-spec": hashlib.sha256(template.encode()).hexdigest()}
    common = {"accessModes": ["ReadWriteOnce"], "storageClassName": "standard"}
    return [{"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": metadata(name, pod) | {"annotations": annotations},
             "spec": common | {"resources": {"requests": size}, "volumeName": f"pv-{name}"}, "status": {"phase": "Bound", "capacity": size}},
            {"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": f"pv-{name}"},
             "spec": common | {"capacity": size, "claimRef": {"name": name, "namespace": "db"}}, "status": {"phase": "Bound"}}]


def node_object(name, spec, is_cordoned):
    labels = {"kubernetes.io/hostname": name} | ({"topology.kubernetes.io/zone": hall_of(name)} if spec.topology == "halls" else {})
    return {"apiVersion": "v1", "kind": "Node", "metadata": {"name": name, "labels": labels}, "spec": {"unschedulable": True} if is_cordoned else {},
            "status": {"allocatable": {"cpu": "32", "memory": "256Gi", "pods": "110"}, "conditions": [{"type": "Ready", "status": "True"}]}}


def kube_objects(spec, servers):
    items = [{"apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "provisioner": "disk.example.com", "volumeBindingMode": "WaitForFirstConsumer",
              "metadata": {"name": "standard", "annotations": {"storageclass.kubernetes.io/is-default-class": "true"}}}]
    cordoned = {pod.node for pod in servers.pods.values() if pod.is_evicted}
    # Each data center is a Kubernetes cluster of its own.
    foreign = {pod.node for pod in servers.pods.values() if pod.data_center != spec.data_center}
    items += [node_object(name, spec, name in cordoned) for number in range(1, NODES + 1) if (name := f"node-{number}") not in foreign]
    for pod in servers.owned_by(spec):
        items += [pod_object(pod, spec), *([] if pod.process_class == "stateless" else volume_objects(pod))]
    return {"apiVersion": "v1", "kind": "List", "items": items}
