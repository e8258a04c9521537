# SPDX-License-Identifier: BSD-2-Clause
"""A running control plane: direct API access for setting up scenarios, and the programs under test."""
import gzip
import http.client
import json
import os
import pathlib
import ssl
import subprocess
import threading
import time
import urllib.parse

import yaml

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[1]
SHARED = pathlib.Path(os.environ.get("BALLAST_SHARED") or ROOT.parent / "shared")
CLUSTER_SCOPED = {"Node", "Namespace", "PersistentVolume", "StorageClass", "CustomResourceDefinition", "ClusterRole", "ClusterRoleBinding"}
# kubectl and Helm start thousands of times, and need a quarter less CPU time this way.
GO_SETTINGS = {"GOGC": "800", "GOMAXPROCS": "1"}
READY = {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}, {"type": "PodScheduled", "status": "True"}]}


def documents(text):
    return [document for document in yaml.load_all(text, yaml.CSafeLoader) if document]


def as_list(items):
    return json.dumps({"apiVersion": "v1", "kind": "List", "items": list(items)})


def resource(kind, name=None, namespace=None, version="v1", labels=None, **fields):
    metadata = {key: value for key, value in (("name", name), ("namespace", namespace), ("labels", labels)) if value}
    return {"apiVersion": version, "kind": kind, "metadata": metadata, **fields}


def wait_for(what, condition, seconds=120):
    deadline = time.monotonic() + seconds
    while not (value := condition()):
        if time.monotonic() > deadline:
            raise TimeoutError(f"{what} did not happen within {seconds} s")
        time.sleep(0.3)
    return value


class ApiError(Exception):
    pass


class Server:
    def __init__(self, directory, binaries):
        self.directory = directory
        config = yaml.safe_load((directory / "kubeconfig").read_text())
        self.address = urllib.parse.urlparse(config["clusters"][0]["cluster"]["server"])
        self.token = config["users"][0]["user"]["token"]
        self.connection = None
        self.kubectl_path = pathlib.Path((directory / "tools-path").read_text().strip()) / "bin/kubectl"
        self.environment = dict(os.environ, KUBECONFIG=str(directory / "kubeconfig"), KUBECACHEDIR=str(directory / "cache"), BALLAST_CONFIG="",
                                PATH=os.pathsep.join([str(binaries), str(self.kubectl_path.parent), os.environ["PATH"]]), **GO_SETTINGS)
        self.binaries = binaries
        self.last_request = 0.0
        self.lock = threading.Lock()

    def request(self, method, path, body=None):
        with self.lock:
            return self.send(method, path, body)

    def send(self, method, path, body):
        if time.monotonic() - self.last_request > 30:  # The server closes idle connections.
            context = ssl.create_default_context(cafile=self.directory / "server.crt")
            self.connection = http.client.HTTPSConnection(self.address.hostname, self.address.port, context=context, timeout=120)
        content = "application/merge-patch+json" if method == "PATCH" else "application/json"
        self.connection.request(method, path, None if body is None else json.dumps(body, default=str),
                                {"Authorization": f"Bearer {self.token}", "Content-Type": content})
        response = self.connection.getresponse()
        reply = response.read()
        self.last_request = time.monotonic()
        if response.status >= 300:
            raise ApiError(f"{method} {path}: {reply.decode()[:600]}")
        return json.loads(reply)

    @staticmethod
    def path(item, named=True):
        version, kind, metadata = item["apiVersion"], item["kind"], item["metadata"]
        parts = ["/api/v1" if version == "v1" else f"/apis/{version}"]
        if kind not in CLUSTER_SCOPED and "namespace" in metadata:
            parts += ["namespaces", metadata["namespace"]]
        parts.append(kind.lower() + ("es" if kind.endswith("s") else "s"))
        return "/".join(parts + ([metadata["name"]] if named else []))

    def create(self, item):
        return self.request("POST", self.path(item, False), item)

    def ensure(self, item):
        """Creates the object, unless an earlier test on this control plane has."""
        try:
            self.create(item)
        except ApiError as error:
            if '"reason":"AlreadyExists"' not in str(error):
                raise

    def get(self, item):
        return self.request("GET", self.path(item))

    def patch(self, item, patch, subresource=""):
        return self.request("PATCH", self.path(item) + subresource, patch)

    def delete(self, item):
        """Deletes one object at once, or all of its kind if it has no name."""
        self.request("DELETE", self.path(item, "name" in item["metadata"]), {"gracePeriodSeconds": 0})

    def list(self, kind, namespace=None, version="v1", selector=""):
        path = self.path(resource(kind, None, namespace, version), False)
        items = self.request("GET", f"{path}?labelSelector={urllib.parse.quote(selector)}")["items"]
        for item in items:
            item.update(apiVersion=version, kind=kind)
            item["metadata"].pop("managedFields", None)
        return items

    def namespace(self, name, labels=None):
        self.create(resource("Namespace", name, labels=labels))
        return name

    def start_pod(self, pod, **status):
        """There is no kubelet, so the test reports the pod as running."""
        self.patch(pod, {"status": READY | status}, "/status")

    def install_crds(self, use_public):
        if use_public:
            texts = [gzip.decompress(path.read_bytes()) for path in sorted((SHARED / "samples/kubernetes/crds").glob("*.gz"))]
        else:
            texts = [(HERE / "crds.yaml").read_text()]
        crds = [crd for text in texts for crd in documents(text)]
        for crd in crds:
            self.ensure(crd)
        for crd in crds:
            wait_for("the CRD is established", lambda crd=crd: any(
                one["type"] == "Established" and one["status"] == "True" for one in self.get(crd)["status"].get("conditions") or []))

    def run(self, *command, text=None, environment=None, directory=None):
        return subprocess.run([str(word) for word in command], input=text or "", capture_output=True, text=True, check=False, timeout=300,
                              env=self.environment | (environment or {}), cwd=directory)

    def plan(self, *command, **options):
        """Runs a planner or the plugin, and returns its JSON output."""
        done = self.run(*command, "--json", **options)
        if done.returncode not in (0, 3):
            raise AssertionError(f"{' '.join(map(str, command))}: status {done.returncode}: {done.stderr.strip()[:500]}")
        return json.loads(done.stdout)


def actions(plan):
    return [step["action"] for step in plan["steps"]]


def assumptions(plan):
    return {one["code"]: one["text"] for one in plan.get("assumptions", [])}
