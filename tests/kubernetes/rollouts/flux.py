# SPDX-License-Identifier: BSD-2-Clause
"""Runs Flux's kustomize-controller, with a stand-in for the source-controller that serves each revision as an archive."""
import functools
import hashlib
import http.server
import subprocess
import tarfile
import threading

from server import resource, wait_for

SOURCE, KUSTOMIZE = "source.toolkit.fluxcd.io", "kustomize.toolkit.fluxcd.io"
KINDS = [(SOURCE, "GitRepository", "gitrepositories"), (SOURCE, "OCIRepository", "ocirepositories"), (SOURCE, "Bucket", "buckets"),
         (SOURCE, "ExternalArtifact", "externalartifacts"), (KUSTOMIZE, "Kustomization", "kustomizations")]
PORT = 9090


class Archives(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


def crds():
    """The controller needs no schema. Only its own kind has a status subresource, so that the stand-in can write a source at once."""
    for group, kind, plural in KINDS:
        version = {"name": "v1", "served": True, "storage": True, "subresources": {"status": {}} if group == KUSTOMIZE else {},
                   "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}}
        yield resource("CustomResourceDefinition", f"{plural}.{group}", version="apiextensions.k8s.io/v1",
                       spec={"group": group, "scope": "Namespaced", "names": {"kind": kind, "plural": plural}, "versions": [version]})


def start(server, binary, directory):
    (directory / "archives").mkdir()
    listener = http.server.ThreadingHTTPServer(("127.0.0.1", PORT), functools.partial(Archives, directory=directory / "archives"))
    threading.Thread(target=listener.serve_forever, daemon=True).start()
    with (directory / "flux.log").open("w") as log:
        subprocess.Popen([binary], env={"KUBECONFIG": server.environment["KUBECONFIG"], "RUNTIME_NAMESPACE": "default", "TMPDIR": directory},
                         stdout=log, stderr=log)


def publish(server, namespace, number, file, directory):
    """Makes `file` the revision `number`, counted from 1, and waits until the controller has applied it and pruned the rest."""
    archive = directory / f"archives/{namespace}-{number}.tar.gz"
    with tarfile.open(archive, "w:gz") as tar:
        tar.add(file, file.name)
    revision = f"main@sha1:{number:040x}"
    status = {"artifact": {"url": f"http://127.0.0.1:{PORT}/{archive.name}", "path": archive.name, "revision": revision,
                           "digest": f"sha256:{hashlib.sha256(archive.read_bytes()).hexdigest()}"}}
    sources = f"/apis/{SOURCE}/v1/namespaces/{namespace}/gitrepositories"
    kustomization = resource("Kustomization", "apps", namespace, f"{KUSTOMIZE}/v1", spec={
        "interval": "24h", "retryInterval": "2s", "prune": True, "targetNamespace": namespace, "sourceRef": {"kind": "GitRepository", "name": "apps"}})
    if number == 1:
        server.request("POST", sources, resource("GitRepository", "apps", namespace, f"{SOURCE}/v1", status=status))
        server.create(kustomization)
    else:
        server.request("PATCH", f"{sources}/apps", {"status": status})
    wait_for(f"Flux applies {archive.name}", lambda: server.get(kustomization).get("status", {}).get("lastAppliedRevision") == revision)
