# SPDX-License-Identifier: BSD-2-Clause
"""Six nodes in three zones with a TiDB cluster and a Deployment, and an observer that knows nothing of the plan.

Database pods start, leaders move and stores catch up only when the script sleeps between two polls, so the script needs its waits
on a machine of any speed.
"""
import contextlib
import json
import os
import re
import shlex
import socketserver
import threading
import traceback

from databases import EXAMPLES, NAMESPACE
from rollouts import kubelet
from server import documents, resource, wait_for

from . import objects
from .pd_ctl import REGIONS, PdCtl

NODES = ["a1", "b1", "c1", "a2", "b2", "c2"]  # The letter is the zone.
VOLUMES = {f"shop-{component}-{i}": NODES[i] for component, count in (("tikv", 6), ("pd", 3)) for i in range(count)}
MAX_UNAVAILABLE = {"pd": 1, "tikv": 2, "tidb": 1}
POLL = "3"
LABEL = "ballast/prepared"
STAND_IN = """#!/usr/bin/env bash
ask() {{
  exec 3<>/dev/tcp/127.0.0.1/{port} && echo "${{0##*/}} $*" >&3 && read -r status <&3 && cat <&3 && return "$status"
}}
export GOGC=off GOMAXPROCS=1  # kubectl starts hundreds of times, and needs less CPU time this way.
case "${{0##*/}} $*" in
  "sleep 1") exec /bin/sleep 0.5 ;;  # The script polls its own processes.
  kubectl*" exec "* | sleep* | upgrade*) ask "$@" ;;
  "kubectl ballast roll "* | kubectl*" drain "*) ask "$@" && exec {kubectl} "$@" ;;
  *disruptionbudgets*) set -o pipefail; {kubectl} "$@" | ${{BUDGET_FILTER:-cat}} ;;
  *) exec {kubectl} "$@" ;;
esac
"""


def one_per_node(labels, node_label):
    rule = {"labelSelector": {"matchLabels": labels}, "topologyKey": objects.HOSTNAME}
    return {"nodeSelector": {node_label: "yes"}, "affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [rule]}}}


def labels_of(component):
    return {"app.kubernetes.io/name": "tidb-cluster", "app.kubernetes.io/managed-by": "tidb-operator",
            "app.kubernetes.io/instance": "shop", "app.kubernetes.io/component": component}


def create_objects(server):
    server.install_crds(use_public=False)
    for name in NODES:
        server.create(objects.node(name, {"topology.kubernetes.io/zone": name[0], "web": "yes" if name.endswith("2") else "no"}))
    server.create(resource("StorageClass", "local", version="storage.k8s.io/v1", provisioner="kubernetes.io/no-provisioner"))
    for pod, node in VOLUMES.items():
        term = {"matchExpressions": [{"key": objects.HOSTNAME, "operator": "In", "values": [node]}]}
        server.create(resource("PersistentVolume", pod, spec={
            "capacity": {"storage": "100Gi"}, "accessModes": ["ReadWriteOnce"], "storageClassName": "local", "local": {"path": f"/mnt/{pod}"},
            "claimRef": {"namespace": NAMESPACE, "name": f"{pod.split('-')[1]}-{pod}"}, "nodeAffinity": {"required": {"nodeSelectorTerms": [term]}}}))
    cluster = documents((EXAMPLES / "tidb.yaml").read_text())[0]
    cluster["metadata"]["namespace"] = server.namespace(NAMESPACE)
    cluster["spec"]["tikv"]["replicas"] = len(NODES)
    # A spec that differs from the StatefulSets would be a pending rollout, during which no roll is safe.
    for component in MAX_UNAVAILABLE:
        del cluster["spec"][component]["requests"]["cpu"]
    cluster["spec"]["tidb"] |= one_per_node(labels_of("tidb"), "tidb")
    cluster = server.create(cluster)
    for component, most in MAX_UNAVAILABLE.items():
        spec = cluster["spec"][component]
        labels = labels_of(component)
        item = objects.workload("StatefulSet", f"shop-{component}", NAMESPACE, labels, spec["replicas"],
                                containers=[{"name": component, "image": f"pingcap/{component}:{cluster['spec']['version']}"}])
        item["metadata"] |= objects.owned_by(cluster)
        item["spec"]["podManagementPolicy"] = "Parallel"
        if size := spec.get("requests", {}).get("storage"):
            item["spec"]["volumeClaimTemplates"] = [{"metadata": {"name": component}, "spec": {
                "accessModes": ["ReadWriteOnce"], "storageClassName": "local", "resources": {"requests": {"storage": size}}}}]
        else:
            item["spec"]["template"]["spec"] |= one_per_node(labels, "tidb")
        server.create(item)
        server.create(objects.budget(component, NAMESPACE, selector={"matchLabels": labels}, maxUnavailable=most))
    labels = {"app": "web"}
    server.create(objects.workload("Deployment", "web", server.namespace("web"), labels, 2, **one_per_node(labels, "web")))
    server.create(objects.budget("web", "web", selector={"matchLabels": labels}, minAvailable=1))


class Call(socketserver.StreamRequestHandler):
    def handle(self):
        status, output = 1, ""
        with self.server.pool.recording_errors():
            status, output = self.server.pool.respond(self.rfile.readline().decode().strip())
        with contextlib.suppress(ConnectionError):  # A hook may have killed the caller.
            self.wfile.write(f"{status}\n{output}".encode())


class Pool:
    """`hooks` maps a regular expression to a function that runs once, before the first matching call of a stand-in or "evict POD".

    If the function returns an exit status and an output, the call has no other effect.
    """

    def __init__(self, server, programs):
        self.server, self.lock = server, threading.RLock()
        self.hooks, self.deferred, self.violations, self.upgraded, self.ever_cordoned = {}, [], [], [], set()
        self.stops_slowly, self.expects_preparation = False, True
        self.pd = PdCtl(NAMESPACE, self.deferred.append, {pod: node[0] for pod, node in VOLUMES.items()})
        listener = socketserver.ThreadingTCPServer(("127.0.0.1", 0), Call)
        listener.pool, listener.daemon_threads = self, True
        programs.mkdir()
        for name in ("kubectl", "sleep", "upgrade"):
            (programs / name).write_text(STAND_IN.format(port=listener.server_address[1], kubectl=shlex.quote(str(server.kubectl_path))))
            (programs / name).chmod(0o755)
        server.environment["PATH"] = f"{programs}{os.pathsep}{server.environment['PATH']}"
        create_objects(server)
        for target in (listener.serve_forever, self.play_kubelet, self.watch_nodes):
            threading.Thread(target=target, daemon=True).start()

    @contextlib.contextmanager
    def recording_errors(self):
        try:
            yield
        except Exception:
            self.violations.append(traceback.format_exc())

    def require(self, condition, violation):
        if not condition:
            self.violations.append(violation)

    def run_hook(self, event):
        with self.lock:
            hook = self.hooks.pop(next((pattern for pattern in self.hooks if re.search(pattern, event)), None), None)
        return hook and hook()

    def serving(self, namespace=NAMESPACE):
        return {pod["metadata"]["name"] for pod in self.server.list("Pod", namespace) if objects.is_serving(pod)}

    def cordoned(self):
        return {node["metadata"]["name"] for node in self.server.list("Node") if node["spec"].get("unschedulable")}

    def labelled(self):
        return {node["metadata"]["name"] for node in self.server.list("Node", selector=LABEL)}

    def records(self):
        return [one for one in self.server.list("ConfigMap", "kube-system") if one["metadata"]["name"] == "ballast-roll"]

    def set_node_ready(self, node, is_ready):
        objects.set_ready(self.server, resource("Node", node), is_ready)

    def watch_nodes(self):
        with self.recording_errors():
            for _, node in kubelet.changes(self.server, "Node"):
                if node["spec"].get("unschedulable"):
                    self.ever_cordoned.add(node["metadata"]["name"])

    def play_kubelet(self):
        evicted = set()
        with self.recording_errors():
            for change, pod in kubelet.changes(self.server, "Pod"):
                metadata = pod["metadata"]
                if change == "DELETED" or "nodeName" not in pod["spec"] or metadata["uid"] in evicted:
                    continue
                if objects.is_terminating(pod):
                    evicted.add(metadata["uid"])
                    self.run_hook(f"evict {metadata['name']}")
                    self.terminate(pod)
                elif pod["status"]["phase"] == "Pending" and metadata["namespace"] != NAMESPACE:
                    kubelet.report_ready(self.server, pod)

    def terminate(self, pod):
        def stop():
            if pod["metadata"]["namespace"] in (NAMESPACE, "web") and objects.has_condition(pod, "DisruptionTarget", "True"):
                self.check_eviction(pod["metadata"]["name"])
                # If the disruption controller misses the old pod's end, it counts the new pod of that name as evicted for 2 minutes.
                wait_for("the disruption controller has seen the eviction", lambda: not any(
                    pod["metadata"]["name"] in one["status"].get("disruptedPods", {})
                    for one in self.server.list("PodDisruptionBudget", NAMESPACE, "policy/v1")))
            self.pd.stop(pod["metadata"]["name"])
            kubelet.report_stopped(self.server, pod)

        with self.lock:
            if self.stops_slowly:
                self.deferred.append(stop)
            else:
                stop()

    def check_eviction(self, pod):
        up = self.serving() - self.pd.lagging
        if self.expects_preparation:
            self.require(pod != self.pd.leader, f"{pod} stopped as the PD leader")
            self.require(not self.pd.leader_count(self.pd.store_of(pod)), f"{pod} stopped with Region leaders")
        for voters in (set(self.pd.members), *({self.pd.stores[store]["pod"] for store in region} for region in REGIONS)):
            self.require(len(voters & up) >= 2, f"{sorted(voters)} had no majority when {pod} stopped")
        self.require(up - VOLUMES.keys(), f"no TiDB server was left when {pod} stopped")
        self.require(self.serving("web"), f"no web server was left when {pod} stopped")

    def advance(self):
        """Does the work that takes time in a real cluster."""
        with self.lock:
            self.stops_slowly = False
            for _ in range(len(self.deferred)):
                self.deferred.pop(0)()
            for pod in objects.pods_on(self.server, NODES, NAMESPACE):
                if pod["status"]["phase"] == "Pending":
                    self.pd.restart(pod["metadata"]["name"])
                    kubelet.report_ready(self.server, pod)
        objects.settle(self.server, NAMESPACE, starts_pods=False)
        objects.settle(self.server, "web")

    def respond(self, call):
        """Returns the exit status and the output of a stand-in."""
        if response := self.run_hook(call):
            return response
        if call == f"sleep {POLL}":
            self.advance()
        elif call.startswith("upgrade "):
            node = call.split()[-1]
            self.require(node in self.cordoned() and not objects.pods_on(self.server, [node]), f"{node} was upgraded while it was in use")
            self.upgraded.append(node)
        elif " -- fdbcli " in call:
            return 0, (self.server.directory / re.search(r"--namespace=(\S+)", call)[1] / "state/status.json").read_text()
        elif " exec " in call:
            pod, words = re.search(r" (shop-pd-\d) .*-- /pd-ctl --pd=\S+ (.+)", call).groups()
            with self.lock:
                if pod not in self.pd.running:
                    return 1, ""
                output = self.pd.run(words)
            return 0, (output if isinstance(output, str) else json.dumps(output, indent=2)) + "\n"
        return 0, ""

    def set_health(self, pod, is_healthy):
        (self.pd.start if is_healthy else self.pd.stop)(pod)
        objects.set_ready(self.server, resource("Pod", pod, NAMESPACE), is_healthy)
        objects.settle(self.server, NAMESPACE)

    def allow_tidb_on(self, *nodes):
        for node in NODES:
            self.server.patch(resource("Node", node), {"metadata": {"labels": {"tidb": "yes" if node in nodes else None}}})

    def reset(self):
        """Restores a healthy pool, also after a failed test. The TiDB servers run on a1 and b1, and may move to c1."""
        def is_healthy():
            for pod in self.server.list("Pod", NAMESPACE, selector="app.kubernetes.io/component=tidb"):
                if pod["spec"].get("nodeName") not in (None, "a1", "b1"):
                    self.server.delete(pod)
            self.advance()
            servers = [pod for pod in objects.pods_on(self.server, ["a1", "b1"], NAMESPACE) if pod["metadata"]["name"] not in VOLUMES]
            return len(servers) == 2 and len(self.serving()) == len(VOLUMES) + 2 and len(self.serving("web")) == 2 and not self.deferred

        self.hooks.clear()
        for record in self.records():
            self.server.delete(record)
        for node in self.cordoned() | self.labelled():
            self.server.patch(resource("Node", node), {"metadata": {"labels": {LABEL: None}}, "spec": {"unschedulable": None}})
        self.allow_tidb_on("a1", "b1")
        wait_for("the pool is healthy", is_healthy)
        self.allow_tidb_on("a1", "b1", "c1")
        self.pd.leader, self.pd.lagging = "shop-pd-0", set()
        for store in self.pd.stores:
            self.pd.end_eviction(store)
        self.violations, self.upgraded, self.ever_cordoned = [], [], set()
