# SPDX-License-Identifier: BSD-2-Clause
"""Compares the pods that hfdb expects to be down together with those that operator 2.33 deleted together.

    fdb_deletions_test.py --bin DIR [SEED ...]

Each line of fdb_deletions.jsonl is one edit of a healthy cluster. docs/internals/validation-methods.md describes how they were recorded.

    before, edit   settings, which spec_of() turns into a spec
    racks          the rack of each node; `relabelled` has the racks that changed just before the edit, with null for a removed label
    pods           for each process group, its node, its zone and its data hall
    deleted        the pods that the operator deleted to recreate them, as one list for each reconcile
    dead           the process groups whose pods ran no process at the end; "new" stands for all that the edit added
    differs        why hfdb predicts more than the operator did, if it does"""
import argparse
import json
import pathlib
import subprocess
import sys
import tempfile

RECORDING = pathlib.Path(__file__).resolve().parent / "fdb_deletions.jsonl"
PREFIX = "foundationdb.org/"
FAULT_DOMAINS = {
    "host": {},
    "key-only": {"key": "example.com/rack"},
    "rack": {"key": "example.com/rack", "valueFrom": "$NODE_LABEL_EXAMPLE_COM_RACK"},
    "row": {"key": "example.com/rack", "valueFrom": "$NODE_LABEL_EXAMPLE_COM_ROW"},
    "no-such-label": {"key": "example.com/shelf", "valueFrom": "$NODE_LABEL_EXAMPLE_COM_SHELF"},
    "variable": {"valueFrom": "$PLACE"},
    "machine": {"valueFrom": "$FDB_MACHINE_ID"},
    "pod-name": {"valueFrom": "metadata.name"},
    "none": {"key": PREFIX + "none"},
    "cluster": {"key": PREFIX + "kubernetes-cluster", "value": "east"},
}
SPREAD = {"maxSkew": 1, "topologyKey": "topology.kubernetes.io/zone", "whenUnsatisfiable": "DoNotSchedule",
          "labelSelector": {"matchLabels": {PREFIX + "fdb-cluster-name": "c"}}, "matchLabelKeys": [PREFIX + "fdb-process-class"]}
# The operator ran without its waits for the database's uptime.
OPERATOR = {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "operator", "namespace": "db"}, "spec": {"template": {"spec": {"containers": [{
    "name": "manager", "image": "foundationdb/fdb-kubernetes-operator:v2.33.0",
    "args": [f"--minimum-{name}=0" for name in ("recovery-time-for-exclusion", "recovery-time-for-inclusion", "uptime-for-configuration-changes",
                                                "uptime-for-coordinator-change-with-undesired-process",
                                                "uptime-for-coordinator-change-with-missing-process")]}]}}}}


def template_of(words, is_split):
    """`words` name what the template has: watch, place=FIELD, zone=TEXT and memory."""
    env = []
    for word in words:
        name, _, value = word.partition("=")
        if name == "watch":
            env.append({"name": "ENABLE_NODE_WATCH", "value": "true"})
        elif name == "place":
            env.append({"name": "PLACE", "valueFrom": {"fieldRef": {"fieldPath": value}}})
        elif name == "zone":
            env.append({"name": "FDB_ZONE_ID", "value": value})
    main = {"name": "foundationdb", "resources": {"requests": {"cpu": "1", "memory": "9Gi" if "memory" in words else "8Gi"}}}
    if not is_split:
        return {"spec": {"containers": [{**main, "env": env}]}}
    return {"spec": {"containers": [main, {"name": "foundationdb-kubernetes-sidecar", "env": env}],
                     "initContainers": [{"name": "foundationdb-kubernetes-init", "env": env}]}}


def spec_of(settings):
    is_split = settings["image"] == "split"
    processes = {name: {"podTemplate": template_of(settings[name], is_split)} for name in ("general", "storage", "log") if settings.get(name) is not None}
    if settings["redundancy"] == "three_data_hall":
        for one in processes.values():
            one["podTemplate"]["spec"]["topologySpreadConstraints"] = [SPREAD]
    processes["general"]["customParameters"] = settings.get("parameters", [])
    return {"version": "7.3.63", "imageType": settings["image"], "faultDomain": FAULT_DOMAINS[settings["zone"]], "processes": processes,
            "sidecarVariables": settings.get("listed", []), "databaseConfiguration": {"redundancy_mode": settings["redundancy"]},
            "processCounts": dict(zip(("storage", "log", "stateless"), settings["counts"], strict=True)),
            "automationOptions": {"deletionMode": settings.get("mode", "Zone"), "waitBetweenRemovalsSeconds": 0,
                                  "podUpdateStrategy": settings.get("strategy", "ReplaceTransactionSystem")}}


def labels_of(racks, relabelled):
    nodes = {}
    for number, first in enumerate(racks):
        rack = relabelled.get(str(number), first)
        nodes[f"host-{number:02}"] = {"kubernetes.io/hostname": f"host-{number:02}", "topology.kubernetes.io/zone": f"az{number % 3}",
                                      "example.com/row": f"row-{number % 10}", **({} if rack is None else {"example.com/rack": f"rack-{rack}"})}
    return nodes


def nodes_of(record):
    return [{"apiVersion": "v1", "kind": "Node", "metadata": {"name": name, "labels": labels},
             "status": {"allocatable": {"cpu": "64", "memory": "512Gi", "pods": "110"}}}
            for name, labels in labels_of(record["racks"], record.get("relabelled", {})).items()]


def inputs_of(record):
    """The cluster, its pods and its status, with no more than the recording has."""
    spec = spec_of(record["before"])
    groups, pods, processes, coordinators = [], [], {}, []
    for number, (group, (node, zone, hall)) in enumerate(record["pods"].items(), 1):
        kind, ip, dns = group.split("-")[0], f"10.0.0.{number}", f"c-{group}.c.db.svc.cluster.local"
        groups.append({"processGroupID": group, "processClass": kind, "addresses": [ip], "faultDomain": zone})
        pods.append({"apiVersion": "v1", "kind": "Pod", "spec": {"nodeName": f"host-{node:02}"}, "status": {"phase": "Running", "podIP": ip}, "metadata": {
            "name": "c-" + group, "namespace": "db", "annotations": {PREFIX + "image-type": spec["imageType"], PREFIX + "last-applied-config-map": "0"},
            "labels": {PREFIX + "fdb-cluster-name": "c", PREFIX + "fdb-process-class": kind, PREFIX + "fdb-process-group-id": group}}})
        is_coordinator = group in record["coordinators"]
        coordinators += [dns + ":4501"] * is_coordinator
        processes[group] = {"address": ip + ":4501", "class_type": kind, "version": spec["version"], "uptime_seconds": 60000,
                            "roles": [{"role": kind}] * (kind != "stateless") + [{"role": "coordinator"}] * is_coordinator,
                            "locality": {"instance_id": group, "zoneid": zone, "dns_name": dns, **({"data_hall": hall} if hall else {})}}
    cluster = {"apiVersion": "apps.foundationdb.org/v1beta2", "kind": "FoundationDBCluster", "metadata": {"name": "c", "namespace": "db", "generation": 1},
               "spec": spec,
               "status": {"configured": True, "runningVersion": spec["version"], "generations": {"reconciled": 1}, "processGroups": groups,
                          "hasListenIPsForAllPods": True, "connectionString": "c:id@" + ",".join(coordinators)}}
    status = {"client": {"database_status": {"available": True, "healthy": True},
                         "coordinators": {"quorum_reachable": True, "coordinators": [{"address": one, "reachable": True} for one in coordinators]}},
              "cluster": {"processes": processes}}
    return cluster, pods, status


def prediction(binary, record, cluster, objects, status):
    """The sets of pods that hfdb expects to be deleted together, and the groups that it expects to run no process."""
    objects = [*objects, OPERATOR]
    documents = {"current": cluster, "desired": {**{key: cluster[key] for key in ("apiVersion", "kind")}, "metadata": {"name": "c", "namespace": "db"},
                                                 "spec": spec_of({**record["before"], **record["edit"]})},
                 "status": status, "kube": {"kind": "List", "items": objects}, "nodes": {"kind": "List", "items": nodes_of(record)}}
    with tempfile.TemporaryDirectory() as directory:
        command = [str(binary), "plan", "--json", "--write-state", f"{directory}/end"]
        for option, document in documents.items():
            pathlib.Path(directory, option).write_text(json.dumps(document))
            command += ["--" + option, f"{directory}/{option}"]
        done = subprocess.run(command, capture_output=True, text=True, timeout=120, check=False)
        if done.returncode not in (0, 3):
            raise RuntimeError(f"seed {record['seed']}: {done.stderr or done.stdout}")
        objects, status = (json.loads(pathlib.Path(directory, "end", name).read_text()) for name in ("kube.json", "status.json"))
    deleted = [sorted(target["name"] for target in [step["subject"], *step.get("targets", [])])
               for step in json.loads(done.stdout)["steps"] if step["action"] == "delete-pod"]
    pods = {one["metadata"]["name"].removeprefix("c-") for one in objects["items"] if one["kind"] == "Pod"}
    return deleted, pods - {process["locality"]["instance_id"] for process in status["cluster"].get("processes", {}).values()}


def compare(record, deleted, dead):
    """Returns "same", "more" if everything that was down together is down together in the prediction too, or "fewer"."""
    dead = {group if group in record["pods"] else "new" for group in dead}
    if sorted(deleted) == sorted(record["deleted"]) and dead == set(record["dead"]):
        return "same"
    is_covered = all(any(set(batch) <= set(predicted) for predicted in deleted) for batch in record["deleted"])
    return "more" if is_covered and dead >= set(record["dead"]) else "fewer"


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--bin", required=True, type=pathlib.Path)
    parser.add_argument("seeds", nargs="*", type=int)
    args = parser.parse_args()
    records = [record for record in map(json.loads, RECORDING.read_text().splitlines()) if not args.seeds or record["seed"] in args.seeds]
    failed = 0
    for record in records:
        deleted, dead = prediction(args.bin / "hfdb", record, *inputs_of(record))
        result = compare(record, deleted, dead)
        if result != ("more" if "differs" in record else "same"):
            failed += 1
            print(f"seed {record['seed']}: {result}\n  operator: {record['deleted']}, dead {record['dead']}\n  hfdb:     {deleted}, dead {sorted(dead)}")
    print(f"{len(records)} edits, {failed} differ")
    return 1 if failed or not records else 0


if __name__ == "__main__":
    sys.exit(main())
