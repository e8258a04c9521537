#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""bench_plugin.py --bin DIR [--limit SECONDS] [EDIT-NODES-PODS...]: CPU seconds and peak memory of kubectl-ballast, as a Markdown table.
kubectl is replaced by a script that prints prepared files, so the figures are the plugin's own share. The TiDB cluster has 30 stores.
EDIT is upgrade (every pod is recreated and 6 stores are added) or blocked (the new stores do not fit, and remedies are tried).
EDIT may also be a number of clusters, each in its own namespace and with 6 stores, that are all upgraded and get another store.
A second table compares 20 and 200 clusters on as many nodes, for plan, for analyze and for --offline; the row "growth" selects it.
There is no other program to compare with; --reference is accepted and not used.
"""
import itertools
import json
import os
import pathlib
import sys
import tempfile
import textwrap
from concurrent.futures import ThreadPoolExecutor

import measured

ROWS = ["upgrade-200-4000", "blocked-200-4000", "20-200-4000", "growth"]
REPLICAS = {"pd": 3, "tikv": 30, "tidb": 10}
KUBECTL = """#!/bin/sh
case "$*" in
  apply*) for word in "$@"; do case $word in --namespace=*) file=desired-${word#*=} ;; esac; done ;;
  *--field-selector*) file=others ;;
  "get nodes,"*) file=joined ;;
  *) for word in "$@"; do case $word in get | -*) ;; *) file=$word ;; esac; done ;;
esac
[ -f "$FILES/$file" ] || file=empty
exec cat "$FILES/$file"
"""
TIME = "2026-01-01T00:00:00Z"


def pod(name, namespace, labels, node, container, cpu):
    """About as large as kubectl prints the pod of a typical Deployment."""
    mounts = [{"name": f"config-{i}", "mountPath": f"/etc/app/{i}", "readOnly": True} for i in range(4)]
    probe = {"httpGet": {"path": "/healthz", "port": 8080, "scheme": "HTTP"}, "periodSeconds": 10, "timeoutSeconds": 1, "failureThreshold": 3}
    containers = [{"name": one, "image": f"pingcap/{one}:v8.5.2", "imagePullPolicy": "IfNotPresent", "volumeMounts": mounts,
                   "env": [{"name": f"SETTING_{i}", "value": f"value-{i}"} for i in range(10)], "livenessProbe": probe, "readinessProbe": probe,
                   "ports": [{"containerPort": 8080, "protocol": "TCP"}], "resources": {"requests": {"cpu": amount, "memory": "1Gi"}}}
                  for one, amount in ((container, cpu), ("proxy", "100m"))]
    statuses = [{"name": one["name"], "ready": True, "restartCount": 0, "state": {"running": {"startedAt": TIME}}, "image": one["image"],
                 "imageID": "sha256:" + "a" * 64, "containerID": "containerd://" + "b" * 64, "volumeMounts": mounts} for one in containers]
    conditions = [{"type": kind, "status": "True", "lastProbeTime": None, "lastTransitionTime": TIME}
                  for kind in ("PodReadyToStartContainers", "Initialized", "Ready", "ContainersReady", "PodScheduled")]
    return {"apiVersion": "v1", "kind": "Pod",
            "metadata": {"name": name, "namespace": namespace, "labels": labels, "creationTimestamp": TIME, "uid": "0" * 36,
                         "annotations": {"prometheus.io/scrape": "true", "checksum/config": "c" * 64}},
            "spec": {"nodeName": node, "containers": containers, "schedulerName": "default-scheduler", "dnsPolicy": "ClusterFirst",
                     "volumes": [{"name": one["name"], "configMap": {"name": one["name"], "defaultMode": 420}} for one in mounts],
                     "tolerations": [{"key": f"node.kubernetes.io/{key}", "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 300}
                                     for key in ("not-ready", "unreachable")]},
            "status": {"phase": "Running", "conditions": conditions, "containerStatuses": statuses, "podIP": "192.0.2.1"}}


def node(i, cores):
    labels = {"kubernetes.io/hostname": f"n{i}", "topology.kubernetes.io/zone": f"z{i % 3}"} | {f"example.com/label-{k}": "x" for k in range(15)}
    return {"apiVersion": "v1", "kind": "Node", "metadata": {"name": f"n{i}", "labels": labels},
            "status": {"allocatable": {"cpu": str(cores), "memory": "128Gi", "pods": "110"},
                       "images": [{"names": [f"example.com/image-{k}@sha256:" + "d" * 64], "sizeBytes": 10**8} for k in range(50)]}}


def cluster(version, stores, cpu, namespace):
    spec = {name: {"baseImage": f"pingcap/{name}", "replicas": count, "requests": {"cpu": "4", "storage": "100Gi"}} for name, count in REPLICAS.items()}
    term = {"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"app.kubernetes.io/component": "tikv"}}}
    spec["tikv"] |= {"replicas": stores, "requests": {"cpu": cpu, "storage": "100Gi"},
                     "topologySpreadConstraints": [{"topologyKey": "topology.kubernetes.io/zone"}],
                     "affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}}
    return {"apiVersion": "pingcap.com/v1alpha1", "kind": "TidbCluster", "metadata": {"name": "shop", "namespace": namespace},
            "spec": {"version": version, **spec}}


def write_list(path, items):
    """Writes one item at a time, because the peak memory of this process would count for its child."""
    with path.open("w") as file:
        file.write('{"apiVersion": "v1", "kind": "List", "items": [')
        for i, item in enumerate(items):
            file.write((",\n" if i else "\n") + textwrap.indent(json.dumps(item, indent=4), " " * 8))
        file.write("]}\n")


def prepare(folder, edit, nodes, pods, cores=32):
    namespaces = [f"db-{i}" for i in range(int(edit))] if edit.isdigit() else ["db"]
    stores, added = (6, 1) if edit.isdigit() else (30, 6)
    places = [(namespace, name, i) for namespace in namespaces for name, count in (REPLICAS | {"tikv": stores}).items() for i in range(count)]
    own = (pod(f"shop-{name}-{i}", namespace, {f"app.kubernetes.io/{key}": value for key, value in
                                               (("instance", "shop"), ("component", name), ("managed-by", "tidb-operator"))},
               f"n{n % nodes}", name, "4") for n, (namespace, name, i) in enumerate(places))
    others = (pod(f"app-{i}", f"team-{i % 40}", {"app": f"app-{i % 300}", "pod-template-hash": "5d4f8c7b9", "tier": "web"},
                  f"n{i % nodes}", "app", "500m") for i in range(pods - len(places)))
    # Several namespaces share one list of all pods.
    write_list(folder / "pods", own if len(namespaces) == 1 else itertools.chain(own, others))
    write_list(folder / "others", others)
    write_list(folder / "nodes", (node(i, cores) for i in range(nodes)))
    system = {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "kube-system"}}
    write_list(folder / "joined", itertools.chain((node(i, cores) for i in range(nodes)), [system]))
    write_list(folder / "empty", [])
    write_list(folder / "tidbclusters.pingcap.com", [cluster("v8.5.2", stores, "4", namespace) for namespace in namespaces])
    desired = [cluster("v8.5.3", stores + added, "30" if edit == "blocked" else "4", namespace) for namespace in namespaces]
    write_list(folder / "desired", desired)
    for namespace, one in zip(namespaces, desired, strict=True):
        (folder / f"desired-{namespace}").write_text(json.dumps(one))
    (folder / "kubectl").write_text(KUBECTL)
    (folder / "kubectl").chmod(0o755)


def run_on_first_core(folder, words, count, limit):
    os.sched_setaffinity(0, [min(os.sched_getaffinity(0))])
    command = ["env", "-C", folder, f"FILES={folder}", f"PATH={folder}{os.pathsep}{os.environ['PATH']}", *words]
    return [measured.run_once(command, limit, (0,)) for _ in range(count)]


def growth(program, limit):
    """One run for 200 clusters shares a core with ten for 20, so that other load slows both sizes alike."""
    commands = {"plan -A": ["plan", "-A", "-f", "desired", "--no-exec"], "analyze -A": ["analyze", "-A", "--no-exec"],
                "plan --offline": ["plan", "-f", "desired", "--previous", "tidbclusters.pingcap.com", "--offline"]}

    def mean_seconds(folder, words, count):
        runs = run_on_first_core(folder, [program, *words], count, limit)
        return all(runs) and sum(run.cpu for run in runs) / count

    print("\n| command | 20 clusters, CPU s | 200 clusters, CPU s | ratio |\n|---|---|---|---|")
    with tempfile.TemporaryDirectory() as small, tempfile.TemporaryDirectory() as large, ThreadPoolExecutor(2) as pool:
        for folder, clusters in ((small, 20), (large, 200)):
            prepare(pathlib.Path(folder), str(clusters), clusters, 20 * clusters, cores=128)
        for name, words in commands.items():
            few, many = pool.map(mean_seconds, (small, large), (words, words), (10, 1))
            print(f"| {name} | " + (f"{few:.3f} | {many:.3f} | {many / few:.1f} |" if few and many else "- | - | - |"), flush=True)


def main():
    parser = measured.parser(__doc__, 60)
    parser.add_argument("rows", nargs="*")
    args = parser.parse_args()
    print("| edit | nodes | pods | kubectl output, MiB | CPU, s | peak, MiB | exit |\n|---|---|---|---|---|---|---|")
    path = os.environ["PATH"]
    for row in args.rows or ROWS:
        if row == "growth":
            growth(pathlib.Path(args.bin).resolve() / "kubectl-ballast", args.limit)
            continue
        edit, nodes, pods = row.split("-")
        with tempfile.TemporaryDirectory() as name:
            folder = pathlib.Path(name)
            prepare(folder, edit, int(nodes), int(pods))
            size = sum(file.stat().st_size for file in folder.iterdir() if file.name != "joined") / 2**20
            os.environ.update(FILES=name, PATH=f"{name}{os.pathsep}{path}")
            result = measured.least([pathlib.Path(args.bin) / "kubectl-ballast", "plan", "-f", folder / "desired", "--no-exec"], args.limit, (0, 3))
        figures = f"{result.cpu:.3f} | {result.mib:.1f} | {result.status}" if result else "- | - | -"
        print(f"| {edit}{' clusters' * edit.isdigit()} | {nodes} | {pods} | {size:.0f} | {figures} |", flush=True)


if __name__ == "__main__":
    sys.exit(main())
