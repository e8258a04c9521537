# SPDX-License-Identifier: BSD-2-Clause
"""Writes the inputs of htidb for a cluster that is described by its stores and placement rules."""
from manifests import Htidb, edited, tidb_cluster

MIB = 1 << 20
# Like the stand-in for TiKV in the recordings, these stores reserve no space.
NO_RESERVE = {"storage": {"reserve-space": "0MB"}}
STORE_FIELDS = ("pod", "state", "labels", "capacity_mib", "available_mib", "used_mib", "regions", "region_mib", "leaders", "limit")


def store(ordinal, zone=None, gib=100, **fields):
    """A TiKV store of 500 GiB with `gib` of data in Regions of 96 MiB, which take 32 MiB on disk."""
    labels = {"host": f"node-{ordinal}"} | ({"zone": zone} if zone else {})
    return {"pod": f"tikv-{ordinal}", "state": "Up", "labels": labels, "capacity_mib": 500 * 1024, "available_mib": (500 - gib) * 1024,
            "used_mib": gib * 1024, "regions": gib * 32, "region_mib": gib * 32 * 96, "leaders": None, "limit": 15} | fields


def rule(name="pd/default", count=3, role="voter", keys=("", ""), labels=("zone", "host"), isolation="", **where):
    """`where` has the fields index and override, the allowed values of labels, or with the prefix not_ the forbidden ones."""
    group, rule_id = name.split("/")
    fields = {key: where.pop(key) for key in ("index", "override") if key in where}
    return fields | {"group_id": group, "id": rule_id, "role": role, "count": count, "start_key": keys[0], "end_key": keys[1],
                     "location_labels": list(labels), "isolation_level": isolation,
                     "label_constraints": [{"key": key.removeprefix("not_"), "op": "notIn" if key.startswith("not_") else "in", "values": list(values)}
                                           for key, values in where.items()]}


def store_list(stores):
    def entry(number, one):
        component = one["pod"].split("-")[0]
        return {"store": {"id": number, "address": f"shop-{one['pod']}.shop-{component}-peer.db.svc:20160", "state_name": one["state"],
                          "labels": [{"key": key, "value": value} for key, value in one["labels"].items()]},
                "status": {"capacity": f"{one['capacity_mib']}MiB", "available": f"{one['available_mib']}MiB", "used_size": f"{one['used_mib']}MiB",
                           "region_count": one["regions"], "region_size": one["region_mib"], "leader_count": one["leaders"]}}
    return {"stores": [entry(number, one) for number, one in enumerate(stores, 1)]}


def pod(name, is_ready=True):
    labels = {"app.kubernetes.io/instance": "shop", "app.kubernetes.io/component": name.split("-")[0]}
    return {"kind": "Pod", "metadata": {"name": f"shop-{name}", "namespace": "db", "labels": labels}, "spec": {"nodeName": f"of-{name}"},
            "status": {"phase": "Running", "conditions": [{"type": "Ready", "status": str(is_ready)}]}}


def inputs(stores, rules=None, more=(), replicas=3, **schedule):
    """The files for Htidb.run. `more` is further output of pd-ctl, and `schedule` has settings of PD."""
    cluster = tidb_cluster()
    counts = {name: sum(one["pod"].startswith(f"{name}-") for one in stores) for name in ("tikv", "tiflash")}
    cluster["spec"]["tikv"] = {"replicas": counts["tikv"], "maxFailoverCount": 0, "requests": {"storage": "500Gi"}, "config": NO_RESERVE}
    if counts["tiflash"]:
        cluster = edited(cluster, "spec.tiflash", {"replicas": counts["tiflash"], "maxFailoverCount": 0,
                                                   "storageClaims": [{"resources": {"requests": {"storage": "500Gi"}}}]})
    config = {"replication": {"max-replicas": replicas, "location-labels": "zone,host", "enable-placement-rules": "true"},
              "schedule": {key.replace("_", "-"): value for key, value in schedule.items()}}
    limits = {str(number): {"add-peer": one["limit"], "remove-peer": one["limit"]} for number, one in enumerate(stores, 1) if one["limit"]}
    pods = [pod(one["pod"], one["state"] in ("Up", "Offline")) for one in stores] + [pod(f"pd-{i}") for i in range(3)] + [pod("tidb-0"), pod("tidb-1")]
    return {"current": cluster, "kube": pods, "pd": [store_list(stores), config, rules or [rule()], *([limits] if limits else []), *more]}


def plan(edit, *arguments, **keywords):
    return Htidb().plan(*(f"--set={one}" for one in edit.split()), **inputs(*arguments, **keywords))


def judgement(found):
    """"alarm", "open" or "passes". It leaves out the problems that the cluster has with or without the change."""
    checks = [check for check in found["checks"] if check.get("origin") != "inherited"]
    if found["result"] == "blocked" or any(check["result"] == "failed" for check in checks):
        return "alarm"
    return "open" if any(check["result"] == "not_checked" for check in checks) else "passes"


def forecast(found):
    return next((step["tidb"]["forecast"] for step in found["steps"] if "forecast" in step["tidb"]), None)


def node(name, zone):
    labels = {"kubernetes.io/hostname": name, "topology.kubernetes.io/zone": zone}
    return {"kind": "Node", "metadata": {"name": name, "labels": labels},
            "status": {"allocatable": {"cpu": "16", "memory": "64Gi", "pods": "110"}, "conditions": [{"type": "Ready", "status": "True"}]}}


def change(stores, added=(), removed=0, labels=("zone", "host"), isolation="", **schedule):
    """All inputs for a change of stores. Each pair of a zone and a size in GiB in `added` becomes a TidbCluster with one store on a
    node of its own. The stores keep only the `labels` that PD asks for, and their nodes have the zones."""
    listed = [one | {"labels": {key: value for key, value in one["labels"].items() if key in labels}} for one in stores]
    members = [{"name": f"shop-pd-{i}", "member_id": i + 1, "health": True} for i in range(3)]
    files = inputs(listed, [rule(labels=labels, isolation=isolation)], [{"members": members, "leader": members[0]}, members], **schedule)
    files["pd"][1]["replication"] |= {"location-labels": ",".join(labels), "isolation-level": isolation}
    files["desired"] = [edited(files["current"], "spec.tikv.replicas", len(stores) - removed)]
    zones = {f"of-{one['pod']}": one["labels"]["zone"] for one in stores}
    files["nodes"] = [node(name, zones.get(name, "a")) for name in (one["spec"]["nodeName"] for one in files["kube"])]
    files["pvs"] = {"kind": "StorageClass", "provisioner": "disks.example.org",
                    "metadata": {"name": "standard", "annotations": {"storageclass.kubernetes.io/is-default-class": "true"}}}
    for i, (zone, gib) in enumerate(added):
        tikv = {"replicas": 1, "requests": {"storage": f"{gib}Gi"}, "config": NO_RESERVE, "nodeSelector": {"kubernetes.io/hostname": f"new-{i}"}}
        files["desired"].append(tidb_cluster(f"new{i}", cluster={"name": "shop"}, tikv=tikv))
        files["nodes"].append(node(f"new-{i}", zone))
    return files
