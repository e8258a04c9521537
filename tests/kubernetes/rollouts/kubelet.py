# SPDX-License-Identifier: BSD-2-Clause
"""Stand-ins for the kubelet and a volume provisioner, and the watches that drive them."""
import contextlib
import http.client
import json
import ssl
import threading
import time

from server import READY, ApiError, resource

WATCHED = {"Pod": "v1", "PersistentVolumeClaim": "v1", "StatefulSet": "apps/v1", "TidbCluster": "pingcap.com/v1alpha1"}


def add_storage_class(server):
    storage_class = resource("StorageClass", "fast", version="storage.k8s.io/v1", provisioner="ballast.test/stand-in")
    storage_class["metadata"]["annotations"] = {"storageclass.kubernetes.io/is-default-class": "true"}
    server.create(storage_class)


def add_nodes(server, pool="db"):
    room = {"cpu": "10000", "memory": "100Ti", "pods": "2000"}
    for node in (f"{'worker' if pool == 'db' else pool}-{number}" for number in (1, 2, 3)):
        server.create(resource("Node", node, labels={"kubernetes.io/hostname": node, "pool": pool, "disk": "ssd"},
                               status={"allocatable": room, "capacity": room, "conditions": [{"type": "Ready", "status": "True"}]}))


def provision(server, claim):
    reference = {key: claim["metadata"][key] for key in ("name", "namespace", "uid")}
    server.create(resource("PersistentVolume", f"pvc-{reference['uid']}", spec={
        "capacity": claim["spec"]["resources"]["requests"], "accessModes": ["ReadWriteOnce"], "claimRef": reference,
        "storageClassName": claim["spec"].get("storageClassName", "fast"), "csi": {"driver": "ballast.test", "volumeHandle": reference["uid"]}}))


@contextlib.contextmanager
def unless_gone():
    """The object can have been deleted or replaced since it was seen."""
    try:
        yield
    except ApiError as error:
        if not any(reason in str(error) for reason in ('"NotFound"', '"Conflict"', "metadata.uid")):
            raise


def report_ready(server, pod):
    with unless_gone():
        server.patch(pod, {"metadata": {"uid": pod["metadata"]["uid"]}, "status": READY}, "/status")


def report_stopped(server, pod):
    with unless_gone():
        server.request("DELETE", server.path(pod), {"gracePeriodSeconds": 0, "preconditions": {"uid": pod["metadata"]["uid"]}})


def changes(server, kind, api_version="v1"):
    """Yields ("ADDED", "MODIFIED" or "DELETED", object) for all namespaces, and never ends."""
    path = server.path(resource(kind, version=api_version), named=False)
    context = ssl.create_default_context(cafile=server.directory / "server.crt")
    version = "0"
    while True:  # The server ends each watch after some time.
        connection = http.client.HTTPSConnection(server.address.hostname, server.address.port, context=context)
        connection.request("GET", f"{path}?watch=true&resourceVersion={version}", headers={"Authorization": f"Bearer {server.token}"})
        response = connection.getresponse()
        if response.status == http.HTTPStatus.TOO_MANY_REQUESTS:  # The cache of a new CRD is not ready yet.
            time.sleep(1)
            continue
        assert response.status == http.HTTPStatus.OK, response.read()
        for line in response:
            event = json.loads(line)
            assert event["type"] != "ERROR", event
            item = event["object"]
            version = item["metadata"]["resourceVersion"]
            yield event["type"], item


def watch(server, kind, sites):
    for change, item in changes(server, kind, WATCHED[kind]):
        if kind == "PersistentVolumeClaim" and change == "ADDED":
            provision(server, item)
        sites[item["metadata"]["namespace"]].observe(change, item)


def start(server, sites):
    add_storage_class(server)
    add_nodes(server)
    for kind in WATCHED:
        threading.Thread(target=watch, args=[server, kind, sites], daemon=True).start()
