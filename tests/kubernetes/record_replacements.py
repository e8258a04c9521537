#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Records how a running TiDB Operator v1.6 replaces volumes, for tests/operator/tidb/replacements.py.

It uses the sandbox and the stand-ins of operator_test.py, and appends one line to the output for each scenario:

  events      [verb, name] in the order in which they were seen
  snapshots   the inputs of htidb, before the edit and whenever a store is Offline, with the number of events until then
  edit        the patch of the spec
  unfinished  the components whose status still had volReplaceInProgress at the end
"""
import argparse
import concurrent.futures
import json
import os
import pathlib
import sys
import tempfile
import threading
import time

import operator_test
from rollouts import endpoints, kubelet, sandbox
from rollouts.database import Database
from rollouts.site import Site
from server import Server, resource

QUIET_SECONDS = 45
LOG = [{"name": "log", "storageSize": "1Gi", "mountPath": "/log"}]


def sized(size, **fields):
    return {"requests": {"storage": size}, **fields}


# Each scenario has its differences from the common spec, and its edit.
WITH_GATE = {
    "larger": ({}, {"tikv": sized("200Gi")}),
    "class": ({}, {"tikv": {"storageClassName": "slow", "spareVolReplaceReplicas": 2}}),
    "no-spare": ({"tikv": {"replicas": 4}}, {"tikv": sized("50Gi", spareVolReplaceReplicas=0)}),
    "new-volume": ({}, {"tikv": {"storageVolumes": LOG}}),
    "pd": ({}, {"pd": sized("20Gi")}),
    "tidb": ({"tidb": {"replicas": 2, "storageVolumes": LOG}}, {"tidb": {"storageVolumes": None}}),
    "scale-out": ({}, {"tikv": sized("200Gi", replicas=4)}),
    "scale-in": ({"tikv": {"replicas": 5}}, {"tikv": sized("200Gi", replicas=3)}),
    "two-stores": ({"tikv": {"replicas": 2}}, {"tikv": sized("200Gi")}),
    "upgrade": ({}, {"version": "v8.5.3", "tikv": sized("200Gi")}),
}
WITH_FIELD = {
    "field": ({}, {"enablePVCReplace": True, "pd": sized("20Gi"), "tikv": sized("200Gi")}),
    "config": ({}, {"enablePVCReplace": True, "tikv": sized("200Gi", config='[log]\nlevel = "warn"\n')}),
}


class RecordingDatabase(Database):
    def __init__(self, site):
        super().__init__(site.namespace, site.defer)
        self.events = site.events

    def ask_pd(self, method, path, body=None):
        members, up = set(self.members), [store for store in self.stores.values() if store["state"] == "Up"]
        evicting = set(self.evicting)
        response = super().ask_pd(method, path, body)
        self.events += [("member-delete", name) for name in members - self.members.keys()]
        self.events += [("store-delete", store["pod"]) for store in up if store["state"] == "Offline"]
        self.events += [("evict", self.stores[number]["pod"]) for number in self.evicting - evicting]
        return response


class RecordingSite(Site):
    def __init__(self, server, namespace):
        super().__init__(server, namespace)
        self.database = self.databases["demo"] = RecordingDatabase(self)

    def observe(self, change, item):
        name = item["metadata"]["name"]
        before = self.objects[item["kind"]].get(name)
        is_deleted = change == "DELETED" or "deletionTimestamp" in item["metadata"]
        if item["kind"] != "Pod" and before and is_deleted and "deletionTimestamp" not in before["metadata"]:
            self.events.append(("set-delete" if item["kind"] == "StatefulSet" else "claim-delete", name))
        super().observe(change, item)

    def snapshot(self):
        kinds = ("StatefulSet", "Pod", "PersistentVolumeClaim")
        with self.changed:
            return {"position": len(self.events), "current": self.objects["TidbCluster"]["demo"],
                    "kube": [item for kind in kinds for item in self.objects[kind].values()]}

    def settle(self, is_done=lambda: False):
        """Yields a snapshot for each store that drains. The operator polls only once a minute, so this wakes it."""
        last_work, seen = time.monotonic(), set()
        while time.monotonic() - last_work < QUIET_SECONDS and not is_done():
            time.sleep(2)
            with self.changed:
                marked = [pod for pod in self.objects["Pod"].values() if "tidb.pingcap.com/replace-volume" in pod["metadata"].get("annotations", {})]
                woken = [*self.objects["StatefulSet"].values()][:1] + marked
                offline = {number for number, store in self.database.stores.items() if store["state"] == "Offline"} - seen
                reported = self.status().get("tikv", {}).get("stores", {})
                pending = len(self.work)
            for item in woken:
                self.request_reconcile(item)
            if any(reported[str(number)]["state"] != "Offline" for number in offline):
                continue

            if offline:
                seen |= offline
                yield self.snapshot()
            for _ in range(pending):
                self.advance()
                last_work = time.monotonic()

    def status(self):
        return self.objects["TidbCluster"].get("demo", {}).get("status", {})

    def is_ready(self):
        return any(one["status"] == "True" for one in self.status().get("conditions", [])) and self.is_idle()


def record(site, differences, edit):
    spec = {"pd": sized("10Gi", replicas=3), "tikv": sized("100Gi", replicas=3), "tidb": {"replicas": 1}}
    spec = {name: block | {"baseImage": f"pingcap/{name}", "config": ""} | differences.get(name, {}) for name, block in spec.items()}
    spec |= {"version": "v8.5.2", "configUpdateStrategy": "RollingUpdate"}
    cluster = resource("TidbCluster", "demo", site.namespace, "pingcap.com/v1alpha1", spec=spec)
    site.server.namespace(site.namespace)
    site.server.create(cluster)
    while not site.is_ready():
        list(site.settle(site.is_ready))

    site.events.clear()
    first = site.snapshot()
    site.server.patch(cluster, {"spec": edit})
    snapshots = [first, *site.settle()]
    unfinished = [name for name in ("pd", "tikv", "tidb") if site.status()[name].get("volReplaceInProgress")]
    print(site.namespace, unfinished, *(" ".join(event) for event in site.events), sep=", ", flush=True)
    return {"name": site.namespace, "edit": edit, "events": site.events, "snapshots": snapshots, "unfinished": unfinished}


def record_all(options):
    scenarios, flags = (WITH_FIELD, []) if options.field else (WITH_GATE, ["-features=VolumeReplacing=true"])
    server = Server(options.inside / "control-plane", options.inside)
    sites = {name: RecordingSite(server, name) for name in scenarios}
    operator_test.install_crds(server, options.crds, [])
    endpoints.serve(server, sites)
    kubelet.start(server, sites)
    server.create(resource("StorageClass", "slow", version="storage.k8s.io/v1", provisioner="ballast.test/stand-in"))
    operator_test.start_operator(server, options.operator.resolve(), options.inside / "operator.log", flags)

    with concurrent.futures.ThreadPoolExecutor(len(sites)) as pool, options.output.open("a") as output:
        for one in pool.map(lambda name: record(sites[name], *scenarios[name]), sites):
            for item in (item for snapshot in one["snapshots"] for item in [snapshot["current"], *snapshot["kube"]]):
                item["metadata"].pop("managedFields", None)
            print(json.dumps(one | {"flags": flags}), file=output, flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--operator", type=pathlib.Path, required=True, help="the program tidb-controller-manager")
    parser.add_argument("--crds", type=pathlib.Path, required=True, help="its manifests/crd.yaml")
    parser.add_argument("--field", action="store_true", help="the scenarios with enablePVCReplace instead of those with the feature gate")
    parser.add_argument("--inside", type=pathlib.Path, help=argparse.SUPPRESS)
    parser.add_argument("output", type=pathlib.Path)
    options = parser.parse_args()
    if options.inside:
        threading.excepthook = operator_test.abort
        os.environ["GOGC"] = "400"
        sandbox.start_network(options.inside)
        return operator_test.control_plane("up", options.inside) or record_all(options)
    with tempfile.TemporaryDirectory(prefix="ballast-operator-") as directory:
        return sandbox.run([sys.executable, *sys.argv, "--inside", directory])


if __name__ == "__main__":
    sys.exit(main())
