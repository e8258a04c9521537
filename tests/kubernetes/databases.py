# SPDX-License-Identifier: BSD-2-Clause
"""Three databases at rest in one namespace, from the manifests in examples/. The test plays their operators and the kubelet."""
import functools
import json
import shlex

from server import HERE, documents, resource, wait_for

NAMESPACE = "db"
EXAMPLES = HERE / "examples"
NODES = [f"worker-{i}" for i in range(1, 6)]
PD_MEMBERS = [{"name": f"shop-pd-{i}", "member_id": i + 1} for i in range(3)]
PD_RESPONSES = {
    "store": {"count": 3, "stores": [{"store": {"id": i + 1, "address": f"shop-tikv-{i}.shop-tikv-peer.db.svc:20160", "state_name": "Up"},
                                      "status": {"capacity": "100GiB", "available": "90GiB", "used_size": "10GiB", "leader_count": 5}}
                                     for i in range(3)]},
    "member": {"members": PD_MEMBERS, "leader": PD_MEMBERS[1]},
    "health": [member | {"health": True} for member in PD_MEMBERS],
    "placement-rules": [{"group_id": "pd", "id": "default", "role": "voter", "count": 3, "start_key": "", "end_key": ""}],
    "config": {"replication": {"max-replicas": 3}, "schedule": {}},
}


def write_program(path, body):
    path.parent.mkdir(exist_ok=True)
    path.write_text(f"#!/bin/sh\n{body}\n")
    path.chmod(0o755)


def apply(server, file, namespace):
    done = server.run("kubectl", "apply", "-n", namespace, "-f", file)
    assert done.returncode == 0, done.stderr


def reconcile_fdb(server, cluster, directory):
    """Writes the status that hfdb predicts for a new cluster. Returns the pods, claims and services, or None if creation is blocked."""
    (directory / "new.json").write_text(json.dumps(server.get(cluster)))
    if server.plan("hfdb", "plan", "--current", directory / "new.json", "--write-state", directory / "state").get("blocked"):
        return None
    created = documents((directory / "state/cluster.yaml").read_text())[0]
    if created["spec"].get("databaseConfiguration", {}).get("usable_regions", 1) > 1:
        # A seed lists the three coordinators of the first region. At rest, the operators have spread nine over all data centers.
        created["status"]["connectionString"] += "".join(f",log-{i}.other-region.svc.cluster.local:4501" for i in range(6))
    server.patch(cluster, {"status": created["status"]}, "/status")
    return json.loads((directory / "state/kube.json").read_text())["items"]


def add_local_volumes(server):
    storage_class = resource("StorageClass", "local", version="storage.k8s.io/v1", provisioner="kubernetes.io/no-provisioner",
                             volumeBindingMode="WaitForFirstConsumer")
    storage_class["metadata"]["annotations"] = {"storageclass.kubernetes.io/is-default-class": "true"}
    server.create(storage_class)
    for node in NODES:
        allocatable = {"cpu": "16", "memory": "64Gi", "pods": "110", "ephemeral-storage": "100Gi"}
        server.create(resource("Node", node, labels={"kubernetes.io/hostname": node},
                               status={"allocatable": allocatable, "capacity": allocatable, "conditions": [{"type": "Ready", "status": "True"}]}))
        term = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": [node]}]}
        for i in range(6):
            server.create(resource("PersistentVolume", f"{node}-{i}", spec={
                "capacity": {"storage": "500Gi"}, "accessModes": ["ReadWriteOnce"], "storageClassName": "local", "local": {"path": f"/mnt/{i}"},
                "nodeAffinity": {"required": {"nodeSelectorTerms": [term]}}}))


def start_tidb(server):
    apply(server, EXAMPLES / "tidb.yaml", NAMESPACE)
    cluster = server.get(resource("TidbCluster", "shop", NAMESPACE, "pingcap.com/v1alpha1"))
    for component in ("pd", "tikv", "tidb"):
        spec = cluster["spec"][component]
        labels = {"app.kubernetes.io/name": "tidb-cluster", "app.kubernetes.io/managed-by": "tidb-operator",
                  "app.kubernetes.io/instance": "shop", "app.kubernetes.io/component": component}
        container = {"name": component, "image": f"pingcap/{component}:v8.5.2", "resources": {"requests": {"cpu": spec["requests"]["cpu"]}}}
        claims = [{"metadata": {"name": component}, "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": size}}}}
                  for name, size in spec["requests"].items() if name == "storage"]
        item = resource("StatefulSet", f"shop-{component}", NAMESPACE, "apps/v1", labels, spec={
            "replicas": spec["replicas"], "selector": {"matchLabels": labels}, "podManagementPolicy": "Parallel", "volumeClaimTemplates": claims,
            "updateStrategy": {"type": "RollingUpdate", "rollingUpdate": {"partition": spec["replicas"]}},
            "template": {"metadata": {"labels": labels}, "spec": {"containers": [container]}}})
        item["metadata"]["ownerReferences"] = [{"apiVersion": cluster["apiVersion"], "kind": "TidbCluster", "name": "shop",
                                                "uid": cluster["metadata"]["uid"], "controller": True}]
        server.create(item)
    wait_for("the TiDB pods are scheduled", lambda: sum("nodeName" in pod["spec"] for pod in server.list("Pod", NAMESPACE)) == 8)
    for pod in server.list("Pod", NAMESPACE):
        server.start_pod(pod)
    wait_for("the StatefulSets are ready", lambda: all(
        one["status"].get("readyReplicas") == one["spec"]["replicas"] for one in server.list("StatefulSet", NAMESPACE, "apps/v1")))


def start_tidb_v2(server):
    apply(server, EXAMPLES / "tidb-v2.yaml", NAMESPACE)
    for group in documents((EXAMPLES / "tidb-v2.yaml").read_text())[1:]:
        group["metadata"]["namespace"] = NAMESPACE
        name, count, component = group["metadata"]["name"], group["spec"]["replicas"], group["kind"].removesuffix("Group").lower()
        counts = dict.fromkeys(["replicas", "readyReplicas", "currentReplicas", "updatedReplicas"], count)
        server.patch(group, {"status": counts | {"observedGeneration": 1, "currentRevision": "r1", "updateRevision": "r1", "version": "v8.5.2",
                                                 "selector": f"pingcap.com/group={name}"}}, "/status")
        for i in range(count):
            labels = {"pingcap.com/cluster": "ledger", "pingcap.com/component": component, "pingcap.com/group": name,
                      "pingcap.com/instance": f"{name}-abcde{i}", "pingcap.com/instance-revision-hash": "r1"}
            pod = resource("Pod", f"{name}-{component}-abcde{i}", NAMESPACE, labels=labels,
                           spec={"nodeName": NODES[i], "containers": [{"name": component, "image": f"pingcap/{component}:v8.5.2"}]})
            server.create(pod)
            server.start_pod(pod)


def start_fdb(server, directory, manifest=EXAMPLES / "fdb.yaml"):
    apply(server, manifest, NAMESPACE)
    items = reconcile_fdb(server, resource("FoundationDBCluster", "orders", NAMESPACE, "apps.foundationdb.org/v1beta2"), directory)
    for i, pod in enumerate(item for item in items if item["kind"] == "Pod"):
        pod["spec"]["nodeName"] = NODES[i % len(NODES)]
        server.create(pod)
        server.start_pod(pod, podIP=pod["status"]["podIP"])
    for item in items:
        if item["kind"] == "PersistentVolumeClaim":
            server.create(item | {"spec": {"accessModes": ["ReadWriteOnce"]} | item["spec"]})
        elif item["kind"] == "Service":
            server.create(item | {"spec": {"clusterIP": "None"}})


@functools.cache
def start(server):
    """Starts the databases once. Returns a directory with stand-ins for fdbcli and pd-ctl, which report that all is well."""
    directory = server.directory.parent / "databases"
    directory.mkdir()
    server.namespace(NAMESPACE)
    add_local_volumes(server)
    start_tidb(server)
    start_tidb_v2(server)
    start_fdb(server, directory)
    return write_tools(directory)


def write_tools(directory):
    """`directory` is the one that start_fdb() was given."""
    cases = "".join(f'  *" {query} "*) echo {shlex.quote(json.dumps(response))} ;;\n' for query, response in PD_RESPONSES.items())
    write_program(directory / "bin/pd-ctl", f'case " $* " in\n{cases}  *) echo "[]" ;;\nesac')
    write_program(directory / "bin/fdbcli", f"cat {shlex.quote(str(directory / 'state/status.json'))}")
    return directory / "bin"
