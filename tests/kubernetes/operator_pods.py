# SPDX-License-Identifier: BSD-2-Clause
"""Writes a partial pod into each operator's manifest, and builds the pod that the operator would create from it.

The pods follow the source of the FoundationDB operator 2.33.0 and of TiDB Operator 1.6.6 and 2.0.0. They have only the parts with which an
edit can conflict: containers, volumes, mounts, ports, resources and hooks. Each function returns the manifests and the pod, or None if
the manifest cannot express the edit.
"""
import json
import re

from pod_edits import DATA, DATA_PATH, MAIN
from server import resource

SIZE = {"cpu": "2", "memory": "16Gi"}
RESOURCES = {"requests": SIZE, "limits": SIZE}
MERGE_KEYS = {"containers": "name", "initContainers": "name", "volumes": "name", "volumeMounts": "mountPath", "ports": "containerPort"}
V1_POD_FIELDS = {"securityContext": "podSecurityContext", "serviceAccountName": "serviceAccount", "volumes": "additionalVolumes",
                 "containers": "additionalContainers"}


def named(edit, main, data, data_path):
    return json.loads(json.dumps(edit).replace(MAIN, main).replace(DATA, data).replace(DATA_PATH, data_path))


def overlaid(base, patch, field=None):
    """Merges like an overlay of TiDB Operator v2: an item joins the base's item with its key, and an empty string changes nothing."""
    if isinstance(base, dict) and isinstance(patch, dict):
        return base | {key: overlaid(base.get(key), value, key) for key, value in patch.items()}
    if base and (key := MERGE_KEYS.get(field)):
        items = list(base)
        positions = {item[key]: index for index, item in enumerate(base)}
        for item in patch:
            if (index := positions.get(item.get(key))) is None:
                items.append(item)
            else:
                items[index] = overlaid(items[index], item)
        return items
    return base if base and patch == "" else patch


def mounts(paths):
    return [{"name": name, "mountPath": path} for name, path in paths.items()]


def volumes(names):
    return [{"name": name, "emptyDir": {}} for name in names]


def with_missing(items, defaults):
    return items + [default for default in defaults if all(item.get("name") != default["name"] for item in items)]


def foundationdb(edit):
    paths = {"data": "/var/fdb/data", "config-map": "/var/dynamic-conf", "shared-binaries": "/var/fdb/shared-binaries",
             "fdb-trace-logs": "/var/log/fdb-trace-logs"}
    edit = named(edit, "foundationdb", "data", paths["data"])
    template = overlaid({"spec": {"containers": [{"name": "foundationdb", "resources": RESOURCES}]}}, edit)
    main, *others = template["spec"]["containers"]
    if "image" in main:  # The operator has its own rules for the server's image.
        return None
    main = main | {"image": "fdb", "volumeMounts": with_missing(main.get("volumeMounts", []), mounts(paths))}
    spec = template["spec"] | {"containers": [main, *others, {"name": "foundationdb-kubernetes-sidecar", "image": "fdb"}],
                               "volumes": with_missing(template["spec"].get("volumes", []), volumes(paths))}
    cluster = {"version": "7.3.69", "imageType": "unified", "processes": {"general": {"podTemplate": template}}}
    return [resource("FoundationDBCluster", "shop", "db", "apps.foundationdb.org/v1beta2", spec=cluster)], template | {"spec": spec}


def tidb_v1(edit):
    paths = {"annotations": "/etc/podinfo", "tikv": "/var/lib/tikv", "config": "/etc/tikv", "startup-script": "/usr/local/bin"}
    edit = named(edit, "tikv", "tikv", paths["tikv"])
    spec = edit.get("spec", {})
    main = spec.pop("containers")[0] if spec.get("containers", [{}])[0].get("name") == "tikv" else {}
    if {"hostAliases", "runtimeClassName"} & set(spec) or set(main) - {"name", "resources", "env", "envFrom", "volumeMounts", "securityContext",
                                                                       "imagePullPolicy"}:
        return None
    for variable in main.get("env", []):  # The operator is stricter than Kubernetes about these, and builds no pod.
        if not re.fullmatch(r"(?!\d)[-.\w]*", variable.get("name", ""), re.ASCII) or {"fieldRef", "resourceFieldRef"} & set(variable.get("valueFrom", {})):
            return None
    for constraint in spec.get("topologySpreadConstraints", []):
        for fixed in ("whenUnsatisfiable", "labelSelector"):
            constraint.pop(fixed, None)
    amounts = main.pop("resources", RESOURCES)
    tikv = edit.get("metadata", {}) | {V1_POD_FIELDS.get(key, key): value for key, value in spec.items()}
    tikv |= {"additionalVolumeMounts" if key == "volumeMounts" else key: value for key, value in main.items() if key != "name"}
    tikv |= overlaid({"requests": {"storage": "10Gi"}}, amounts)
    cluster = {"version": "v8.5.2", "configUpdateStrategy": "RollingUpdate"}
    for name, fields in {"pd": {"requests": {"storage": "10Gi"}}, "tikv": tikv, "tidb": {}}.items():
        cluster[name] = {"baseImage": f"pingcap/{name}", "replicas": 3, "config": {}} | fields

    main |= {"name": "tikv", "image": "tikv", "ports": [{"name": "server", "containerPort": 20160}],
             "volumeMounts": mounts(paths) + main.get("volumeMounts", []),
             "resources": {kind: {name: amount for name, amount in values.items() if name != "storage"} for kind, values in amounts.items()}}
    spec |= {"containers": [main, *spec.get("containers", [])], "volumes": volumes(paths) + spec.get("volumes", []),
             "topologySpreadConstraints": [item | {"maxSkew": max(item.get("maxSkew", 1), 1), "whenUnsatisfiable": "DoNotSchedule"}
                                           for item in spec.get("topologySpreadConstraints", [])]}
    return [resource("TidbCluster", "shop", "db", "pingcap.com/v1alpha1", spec=cluster)], edit | {"spec": spec}


def tidb_v2(edit):
    paths = {"ti-config": "/etc/tikv", "ti-prestop-checker": "/prestop", "ti-vol-data": "/var/lib/tikv"}
    edit = named(edit, "tikv", "ti-vol-data", paths["ti-vol-data"])
    version = "core.pingcap.com/v1alpha1"
    disk = {"volumes": [{"name": "data", "mounts": [{"type": "data"}], "storage": "50Gi"}]}
    groups = {"PD": disk, "TiKV": disk | {"resources": SIZE} | ({"overlay": {"pod": edit}} if edit else {}), "TiDB": {}}
    manifests = [resource("Cluster", "shop", "db", version, spec={})]
    for name, fields in groups.items():
        group = {"cluster": {"name": "shop"}, "replicas": 3, "template": {"spec": {"version": "v8.5.2"} | fields}}
        manifests.append(resource(f"{name}Group", name.lower(), "db", version, spec=group))
    main = {"name": "tikv", "image": "tikv", "resources": RESOURCES, "volumeMounts": mounts(paths), "lifecycle": {"preStop": {"exec": {"command": ["sh"]}}},
            "ports": [{"name": "client", "containerPort": 20160}, {"name": "status", "containerPort": 20180}]}
    spec = {"containers": [main], "initContainers": [{"name": "ti-prestop-checker", "image": "checker"}], "volumes": volumes(paths),
            "terminationGracePeriodSeconds": 65535}
    return manifests, overlaid({"spec": spec}, edit)
