# SPDX-License-Identifier: BSD-2-Clause
"""The volumes of pods: a tmpfs of the requested size for each PVC, empty directories, and ConfigMaps that follow their object."""
import threading

from rollouts.kubelet import changes, provision
from server import resource

from .container import mount
from .manifests import LOCAL_CLASS


def local_volume(claim, node):
    reference = {key: claim["metadata"][key] for key in ("name", "namespace", "uid")}
    term = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": [node]}]}
    return resource("PersistentVolume", f"pvc-{reference['uid']}", spec={
        "capacity": claim["spec"]["resources"]["requests"], "accessModes": ["ReadWriteOnce"], "storageClassName": LOCAL_CLASS, "claimRef": reference,
        "local": {"path": "/mnt/disk"}, "nodeAffinity": {"required": {"nodeSelectorTerms": [term]}}})


def project(config_map, source, directory):
    """Replaces each file atomically, as the kubelet does."""
    for item in source["items"]:
        file, text = directory / item["path"], config_map["data"].get(item["key"])
        if text is not None and (not file.exists() or file.read_text() != text):
            (directory / "..new").write_text(text)
            (directory / "..new").replace(file)


class Volumes:
    def __init__(self, server, directory):
        self.server, self.directory = server, directory
        self.projections = []
        self.lock = threading.Lock()

    def provision_claims(self):
        self.server.create(resource("StorageClass", LOCAL_CLASS, version="storage.k8s.io/v1", provisioner="ballast.test/stand-in",
                                    volumeBindingMode="WaitForFirstConsumer"))
        pinned = set()
        for change, claim in changes(self.server, "PersistentVolumeClaim"):
            if change == "ADDED":
                disk = self.directory / claim["metadata"]["uid"]
                disk.mkdir(parents=True)
                mount("-t", "tmpfs", "-o", f"size={claim['spec']['resources']['requests']['storage'].removesuffix('i')}", "tmpfs", disk)
                if claim["spec"]["storageClassName"] != LOCAL_CLASS:
                    provision(self.server, claim)
            node = claim["metadata"].get("annotations", {}).get("volume.kubernetes.io/selected-node")
            if node and claim["metadata"]["uid"] not in pinned:
                pinned.add(claim["metadata"]["uid"])
                self.server.create(local_volume(claim, node))

    def follow_config_maps(self):
        for _, config_map in changes(self.server, "ConfigMap"):
            with self.lock:
                for source, directory in self.projections:
                    if source["name"] == config_map["metadata"]["name"]:
                        project(config_map, source, directory)

    def prepare(self, volume, namespace, pod_directory):
        """Returns the directory to mount."""
        if source := volume.get("persistentVolumeClaim"):
            return self.directory / self.server.get(resource("PersistentVolumeClaim", source["claimName"], namespace))["metadata"]["uid"]
        directory = pod_directory / "volumes" / volume["name"]
        directory.mkdir(parents=True)
        if source := volume.get("configMap"):
            with self.lock:
                project(self.server.get(resource("ConfigMap", source["name"], namespace)), source, directory)
                self.projections.append((source, directory))
        else:
            assert "emptyDir" in volume, f"unsupported volume: {volume}"
        return directory
