# SPDX-License-Identifier: BSD-2-Clause
"""A stand-in for the kubelets of all nodes. Each pod gets a loopback address and its DNS name. Probes and resource limits are ignored."""
import collections
import ipaddress
import threading
import time

from rollouts.kubelet import add_storage_class, changes, report_stopped, unless_gone
from server import READY, resource

from . import exec_endpoint
from .container import Container
from .installation import Image
from .volumes import Volumes

NODE_COUNT = 12
ACCOUNT_DIRECTORY = "/var/run/secrets/kubernetes.io/serviceaccount"


def in_background(function, *arguments):
    threading.Thread(target=function, args=arguments, daemon=True).start()


def node(name):
    capacity = {"cpu": "8", "memory": "64Gi", "pods": "110"}
    return resource("Node", name, labels={"kubernetes.io/hostname": name}, status={
        "allocatable": capacity, "capacity": capacity, "conditions": [{"type": "Ready", "status": "True"}],
        "addresses": [{"type": "InternalIP", "address": "127.0.0.1"}], "daemonEndpoints": {"kubeletEndpoint": {"Port": exec_endpoint.PORT}}})


def running_status(pod, address):
    now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    return READY | {"podIP": address, "podIPs": [{"ip": address}], "startTime": now, "containerStatuses": [
        {"name": one["name"], "image": one["image"], "imageID": "", "ready": True, "restartCount": 0, "state": {"running": {"startedAt": now}}}
        for one in pod["spec"]["containers"]]}


class Kubelet:
    def __init__(self, server, images, dns_records, directory):
        self.server, self.images, self.dns_records, self.directory = server, images, dns_records, directory
        self.volumes = Volumes(server, directory / "disks")
        self.containers = {}  # The running containers, by the names of the pod and the container.
        self.turns = collections.defaultdict(threading.Lock)

    def start(self):
        add_storage_class(self.server)
        for number in range(1, NODE_COUNT + 1):
            self.server.create(node(f"node-{number}"))
        in_background(self.volumes.provision_claims)
        in_background(self.volumes.follow_config_maps)
        in_background(exec_endpoint.serve, self.server, self.containers)
        in_background(self.follow_pods)

    def follow_pods(self):
        addresses = ipaddress.ip_network("127.1.0.0/16").hosts()
        deletions = {}
        for change, pod in changes(self.server, "Pod"):
            uid = pod["metadata"]["uid"]
            if "nodeName" not in pod["spec"]:
                continue
            if uid not in deletions:
                deletions[uid] = threading.Event()
                in_background(self.run_in_turn, pod, str(next(addresses)), deletions[uid])
            if change == "DELETED" or "deletionTimestamp" in pod["metadata"]:
                deletions[uid].set()

    def image_for(self, spec, address):
        """Adds access to the API server. The pods share one network, so each monitor must serve its metrics on its own address."""
        image, api = self.images[spec["image"].partition(":")[0]], self.server.address
        files = {f"{ACCOUNT_DIRECTORY}/token": self.server.token, f"{ACCOUNT_DIRECTORY}/ca.crt": (self.server.directory / "server.crt").read_text()}
        environment = {"KUBERNETES_SERVICE_HOST": api.hostname, "KUBERNETES_SERVICE_PORT": str(api.port), "LISTEN_ADDRESS": f"{address}:8081"}
        return Image(image.entrypoint, image.files | files, image.environment | environment)

    def run_in_turn(self, pod, address, deletion):
        """The pods of the operator listen on the same port, so an evicted one must stop before its successor starts."""
        with self.turns[pod["metadata"].get("generateName") or pod["metadata"]["name"]]:
            self.run_pod(pod, address, deletion)

    def run_pod(self, pod, address, deletion):
        spec, name, namespace = pod["spec"], pod["metadata"]["name"], pod["metadata"]["namespace"]
        assert "initContainers" not in spec, f"{name}: init containers are not supported"
        directory = self.directory / "pods" / f"{name}-{address}"
        dns_name = f"{spec.get('hostname')}.{spec.get('subdomain')}.{namespace}.svc.cluster.local"
        pod["status"] = running_status(pod, address)
        volumes = {one["name"]: self.volumes.prepare(one, namespace, directory) for one in spec.get("volumes", [])}
        self.containers[name] = {one["name"]: Container(directory / one["name"], pod, one, self.image_for(one, address), volumes) for one in spec["containers"]}
        if "subdomain" in spec:
            self.dns_records[dns_name] = address
        with unless_gone():
            self.server.patch(pod, {"status": pod["status"]}, "/status")
        while not deletion.wait(1):
            for container in self.containers[name].values():
                assert container.process.poll() is None, f"a container of {name} exited:\n{container.log.read_text()[-2000:]}"
        for container in self.containers.pop(name).values():
            container.stop(spec["terminationGracePeriodSeconds"])
        self.dns_records.pop(dns_name, None)
        report_stopped(self.server, pod)
