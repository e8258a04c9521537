#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Compares the planners with a real API server's dry run, on seeded combinations of pods, LimitRanges, Pod Security levels and quotas.

The planners must reject exactly the pods that the server rejects. The pods follow the source of the FoundationDB operator 2.33.0 and of
TiDB Operator 1.6.6 and 2.0.0. Exit status 77 means that the control plane cannot be installed here.
"""
import argparse
import collections
import json
import pathlib
import random
import signal
import sys
import tempfile
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
import operator_pods
from pod_edits_test import control_plane
from server import ApiError, as_list, resource

AMOUNTS = {"cpu": ["100m", "500m", "1", "2", "4"], "memory": ["256Mi", "1Gi", "4Gi", "16Gi", "32Gi"]}
HARDENED = {"allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]}}
HARDENED_POD = {"runAsNonRoot": True, "runAsUser": 1000, "fsGroup": 1000, "seccompProfile": {"type": "RuntimeDefault"}}
CONTAINER_SETTINGS = [
    {"privileged": True, "allowPrivilegeEscalation": True}, {"allowPrivilegeEscalation": True}, {"runAsUser": 0}, {"runAsNonRoot": False},
    {"capabilities": {"drop": ["ALL"], "add": ["NET_BIND_SERVICE"]}}, {"capabilities": {"drop": ["ALL"], "add": ["CHOWN"]}},
    {"capabilities": {"add": ["SYS_ADMIN"]}}, {"seccompProfile": {"type": "Unconfined"}}, {"appArmorProfile": {"type": "Unconfined"}},
    {"seLinuxOptions": {"type": "container_engine_t"}}, {"seLinuxOptions": {"user": "root"}}]
POD_SETTINGS = [{"runAsNonRoot": False}, {"runAsUser": 0}, {"seccompProfile": {"type": "Unconfined"}},
                *({"sysctls": [{"name": name, "value": "1"}]} for name in ("net.core.somaxconn", "net.ipv4.tcp_keepalive_time", "net.ipv4.tcp_syncookies"))]
VOLUMES = [{"hostPath": {"path": "/mnt"}}, {"nfs": {"server": "files", "path": "/"}}, {"emptyDir": {}}]


def draw_resources(draw, sizes):
    """`sizes` are indexes into AMOUNTS."""
    resources = {"requests": {}, "limits": {}}
    for name, amounts in AMOUNTS.items():
        for kind, size in zip(resources, sorted(draw.choices(sizes, k=2)), strict=True):
            if draw.random() < 0.8:
                resources[kind][name] = amounts[size]
    return {kind: amounts for kind, amounts in resources.items() if amounts}


def draw_context(draw, hardened, settings):
    return (hardened if draw.random() < 0.9 else {}) | (draw.choice(settings) if draw.random() < 0.2 else {})


def draw_settings(draw):
    containers = {name: {"resources": draw_resources(draw, sizes), "securityContext": draw_context(draw, HARDENED, CONTAINER_SETTINGS)}
                  for name, sizes in (("main", [2, 3]), ("helper", [0, 1]))}
    spec = {"securityContext": draw_context(draw, HARDENED_POD, POD_SETTINGS)}
    if draw.random() < 0.05:
        spec["hostNetwork"] = True
        spec["securityContext"].pop("sysctls", None)
    if draw.random() < 0.2:
        spec["volumes"] = [{"name": "extra"} | draw.choice(VOLUMES)]
    return containers["main"], containers["helper"], spec


def foundationdb(draw):
    main, helper, spec = draw_settings(draw)
    containers = [main | {"name": "foundationdb"}, helper | {"name": "foundationdb-kubernetes-sidecar"}]
    manifests, _ = operator_pods.foundationdb({})
    manifests[0]["spec"]["processes"]["general"]["podTemplate"] = {"spec": spec | {"containers": containers}}

    def with_defaults(container, cpu, memory):
        requests = container["resources"].get("requests", {"cpu": cpu, "memory": memory})
        return container | {"resources": {"requests": requests, "limits": container["resources"].get("limits", requests)}}
    return manifests, spec | {"containers": [with_defaults(containers[0], "1", "8Gi"), with_defaults(containers[1], "100m", "256Mi")]}


def tidb_v1(draw):
    main, helper, spec = draw_settings(draw)
    manifests, _ = operator_pods.tidb_v1({})
    tikv = manifests[0]["spec"]["tikv"]
    tikv.pop("limits")
    tikv |= operator_pods.overlaid({"requests": {"storage": "10Gi"}}, main["resources"])
    tikv |= {operator_pods.V1_POD_FIELDS.get(key, key): value for key, value in spec.items()} | {"securityContext": main["securityContext"]}
    containers = [main | {"name": "tikv"}]
    if draw.random() < 0.5:
        tikv |= {"separateRocksDBLog": True, "logTailer": helper["resources"] | {"securityContext": helper["securityContext"]}}
        containers.append(helper | {"name": "rocksdblog"})
    if "sysctls" in spec["securityContext"] and draw.random() < 0.5:
        tikv["annotations"] = {"tidb.pingcap.com/sysctl-init": "true"}
        spec = spec | {"securityContext": spec["securityContext"] | {"sysctls": []},
                       "initContainers": [{"name": "init", "resources": main["resources"], "securityContext": {"privileged": True}}]}
    return manifests, spec | {"containers": containers}


def tidb_v2(draw):
    main, helper, spec = draw_settings(draw)
    overlay = spec | {"containers": [{"name": "tikv", "securityContext": main["securityContext"]}],
                      "initContainers": [helper | {"name": "ti-prestop-checker"}]}
    manifests, pod = operator_pods.tidb_v2({"spec": overlay})
    return manifests, pod["spec"]


TARGETS = [("hfdb", operator_pods.foundationdb, foundationdb), ("htidb", operator_pods.tidb_v1, tidb_v1), ("htidb", operator_pods.tidb_v2, tidb_v2)]


def draw_limits(draw):
    items = []
    for kind, keys in (("Container", ["min", "defaultRequest", "default", "max"]), ("Pod", ["min", "max"])):
        item = collections.defaultdict(dict)
        for name, amounts in AMOUNTS.items():
            sizes = sorted([0, *draw.choices(range(5), k=len(keys) - 2), draw.choice([3, 4, 4])])
            for key, size in zip(keys, sizes, strict=True):
                if draw.random() < 0.2:
                    item[key][name] = amounts[size]
            if draw.random() < 0.08:
                item["maxLimitRequestRatio"][name] = draw.choice(["1", "2", "4"])
        if item:
            items.append({"type": kind} | item)
    return items


def create_namespace(server, name, draw):
    """Returns its objects, as the server stores them."""
    labels = {}
    if draw.random() < 0.6:
        labels["pod-security.kubernetes.io/enforce"] = draw.choice(["privileged", "baseline", "restricted"])
        labels["pod-security.kubernetes.io/enforce-version"] = draw.choice(["latest", "latest", "v1.18", "v1.22", "v1.28", "v1.31"])
    objects = [server.create(resource("Namespace", name, labels=labels))]
    while len(objects) == 1:
        limits = resource("LimitRange", "limits", name, spec={"limits": draw_limits(draw)})
        try:
            stored = server.create(limits)
        except ApiError as error:
            if "is invalid" not in str(error):
                raise
            continue
        # A manifest lacks the defaults that the server derives.
        objects.append(draw.choice([limits, stored]))
    if draw.random() < 0.4:
        keys = draw.sample(["cpu", "requests.memory", "limits.cpu", "limits.memory"], draw.randint(1, 2))
        hard = dict.fromkeys(keys, "1T")
        quota = server.create(resource("ResourceQuota", "team", name, spec={"hard": hard}))
        objects.append(server.patch(quota, {"status": {"hard": hard, "used": dict.fromkeys(keys, "0")}}, "/status"))
    return objects


def dry_run(server, namespace, spec):
    """Why the API server rejects the pod, or None."""
    spec = spec | {key: [{"image": "any"} | one for one in spec.get(key, [])] for key in ("containers", "initContainers")}
    pod = resource("Pod", "shop-0", namespace, spec=spec)
    try:
        server.request("POST", server.path(pod, False) + "?dryRun=All&fieldValidation=Strict", pod)
    except ApiError as error:
        if not any(words in str(error) for words in ("is forbidden", "must be less than or equal to")):
            raise
        return str(error).partition('"message":"')[2][:300]
    return None


def rejections(planner, old, new, objects, directory):
    namespace = objects[0]["metadata"]["name"]
    for name, items in (("old", old), ("new", new)):
        (directory / f"{name}.json").write_text(as_list(one | {"metadata": one["metadata"] | {"namespace": namespace}} for one in items))
    (directory / "kube.json").write_text(as_list(objects))
    done = harness.run(planner, "plan", "--current", directory / "old.json", "--desired", directory / "new.json", "--kube", directory / "kube.json",
                       "--json", status=(0, 3))
    plan = json.loads(done.stdout)
    return [one["text"] for one in plan["warnings"] + plan["blocked"] if one["code"] in ("U-ADMISSION", "U-QUOTA", "limit-below-request")]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=1500 if harness.IS_LONG else 150,
                        help="the number of combinations (default: 150, or 1500 with BALLAST_LONG=1)")
    options = harness.parse_args(parser)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    draw = random.Random(options.seed)
    counts = collections.Counter()
    with tempfile.TemporaryDirectory(prefix="ballast-admission-") as name:
        directory = pathlib.Path(name)
        with control_plane(directory / "control-plane") as server:
            cases = [(TARGETS[number % 3], create_namespace(server, f"db-{number}", draw)) for number in range(options.count)]
            time.sleep(1)  # The admission plugins read from caches.
            drawn = [(planner, base({})[0], *build(draw), objects) for (planner, base, build), objects in cases]
            reasons = [dry_run(server, objects[0]["metadata"]["name"], spec) for *_, spec, objects in drawn]
        for (planner, old, new, spec, objects), reason in zip(drawn, reasons, strict=True):
            found = rejections(planner, old, new, objects, directory)
            result = "differ" if bool(found) != bool(reason) else "rejected by both" if found else "admitted by both"
            counts[result] += 1
            if result == "differ":
                print(f"{planner}: {found}", f"server: {reason}", json.dumps(spec), as_list(objects), sep="\n    ")
    print(", ".join(f"{count} {result}" for result, count in sorted(counts.items())))
    return 0 if set(counts) == {"admitted by both", "rejected by both"} else 1


if __name__ == "__main__":
    sys.exit(main())
