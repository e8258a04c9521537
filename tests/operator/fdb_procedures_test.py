#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""The verdict of hfdb for each procedure in the manual of the FoundationDB operator, release 2.33.

    fdb_procedures_test.py --bin DIR [--show] [--count-warnings] [WORD ...]

Each procedure is planned twice with complete inputs: on a healthy database, and with one storage pod down for 20 minutes while the data heals.
The expected verdicts come from the source of the operator and of FoundationDB, not from hfdb. In the second state, the operator waits for the
replicas before it deletes a pod or configures the database, but not before it restarts all processes (controllers/bounce_processes.go).
A WORD selects the procedures whose section or edit contains it."""
import argparse
import collections
import dataclasses
import json
import pathlib
import sys

from evidence_inputs import NOW, stamp
from fdb_sites import (
    ZONE,
    client_section,
    connection_string,
    database_files,
    manifest,
    merged,
    node_list,
    operator_deployment,
    run,
    storage_classes,
)

# The operator finishes, and the change costs no fault tolerance. If a pod is down, the verdict may name that as an existing problem.
SAFE = "safe"
# The operator touches no pod, no process and no database configuration.
NO_STEPS = "unchanged"
# The operator finishes, but the outcome depends on something that no input shows, such as the contents of an image or a certificate.
OPEN = "unchecked"
CAUTION, UNSAFE, BLOCKED = "caution", "unsafe", "blocked"
REJECTED = "rejected"  # hfdb exits with an error, and gives no verdict.

BASE = {"version": "7.3.63", "databaseConfiguration": {"redundancy_mode": "double", "storage": 6}}


@dataclasses.dataclass
class Procedure:
    section: str  # "page: heading"
    name: str
    edit: dict  # a merge patch of the spec
    healthy: str
    degraded: str | None  # None if no database exists yet
    before: dict = dataclasses.field(default_factory=dict)  # a merge patch of BASE
    sites: dict | None = None  # instead of BASE; the first object is edited, and is new if its spec is None
    words: tuple = ()
    inputs: object = None  # a function that changes the files


def pods(spec=None, of="general", metadata=None, **main):
    """A patch with a pod template. `main` has the fields of the container "foundationdb"."""
    template = {"spec": {"containers": [{"name": "foundationdb", **main}], **(spec or {})}} | ({"metadata": metadata} if metadata else {})
    return {"processes": {of: {"podTemplate": template}}}


def volumes(**spec_by_class):
    return {"processes": {of: {"volumeClaimTemplate": {"spec": spec}} for of, spec in spec_by_class.items()}}


def env(**values):
    return [{"name": name, "value": value} for name, value in values.items()]


def automation(**fields):
    return {"automationOptions": fields}


def database(**fields):
    return {"databaseConfiguration": fields}


def images(*configs):
    return {"mainContainer": {"imageConfigs": list(configs)}}


def both(*patches):
    result = {}
    for patch in patches:
        result = merged(result, patch)
    return result


def with_operator(**fields):
    def change(files):
        files["kube"]["items"][-1] = operator_deployment(**fields)
    return change


def with_clients(*libraries):
    def change(files):
        files["status"]["cluster"]["clients"] = client_section([("web", 3, libraries)])
    return change


def with_taint(key):
    def change(files):
        files["nodes"]["items"][0]["spec"] = {"taints": [{"key": key, "effect": "NoSchedule", "timeAdded": stamp(NOW - 7200)}]}
    return change


def with_node_memory(amount):
    def change(files):
        for node in files["nodes"]["items"]:
            node["status"]["allocatable"]["memory"] = amount
    return change


def as_kind(kind):
    def change(files):
        files["current"] = files["desired"] = manifest("bank", {"version": "7.3.63", "clusterName": "bank"}) | {"kind": kind}
    return change


def peers_set(**fields):
    return tuple(word for key, value in fields.items() for word in ("--peer-set", f"databaseConfiguration.{key}={json.dumps(value)}"))


MORE_MEMORY = pods(resources={"requests": {"cpu": "2", "memory": "16Gi"}, "limits": {"cpu": "2", "memory": "16Gi"}})
SOME_RESOURCES = pods(resources={"requests": {"cpu": "1", "memory": "8Gi"}})
KNOB = {"processes": {"general": {"customParameters": ["knob_always_causal_read_risky=1"]}}}
UPGRADE = {"version": "7.4.5"}
OLD_LABEL, NEW_LABEL = {"team": "bank"}, {"database": "bank"}
CLASS_LABEL, ID_LABEL = "foundationdb.org/fdb-process-class", "foundationdb.org/fdb-process-group-id"
APART = {"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"foundationdb.org/fdb-cluster-name": "bank", CLASS_LABEL: "storage"}}}
ACCOUNT = {"serviceAccountName": "fdb"}
NODE_WATCH = pods(ACCOUNT, env=env(ENABLE_NODE_WATCH="true"))

CERTIFICATE = {"env": env(FDB_TLS_CERTIFICATE_FILE="/certs/tls.crt", FDB_TLS_KEY_FILE="/certs/tls.key"),
    "volumeMounts": [{"name": "certs", "mountPath": "/certs"}]}
CERTIFICATES = both(pods({"volumes": [{"name": "certs", "secret": {"secretName": "fdb-certs"}}]}, **CERTIFICATE), {"trustedCAs": ["first"]})
TLS = both(CERTIFICATES, {"mainContainer": {"enableTls": True}})

THREE_HALLS = both(BASE, NODE_WATCH, database(redundancy_mode="three_data_hall", storage=9, logs=9),
                   {"processes": {"general": {"customParameters": ["locality_data_hall=$NODE_LABEL_TOPOLOGY_KUBERNETES_IO_ZONE"]}}},
                   *(pods(ACCOUNT | {"topologySpreadConstraints": [{"maxSkew": 1, "topologyKey": ZONE, "whenUnsatisfiable": "DoNotSchedule",
                                                                    "labelSelector": {"matchLabels": {CLASS_LABEL: of}}}]}, of,
                                                                        env=env(ENABLE_NODE_WATCH="true"))
                     for of in ("storage", "log")))
NO_PODS = {"processCounts": {"storage": -1, "log": -1, "stateless": -1}}


def joined(coordinators, **patches):
    """Objects of one database, each with its name as the prefix of its process groups."""
    seed = {"seedConnectionString": connection_string(coordinators)}
    return {name: both(BASE, seed, {"processGroupIDPrefix": name}, patch) for name, patch in patches.items()}


def first(name, sites):
    return {name: sites[name]} | sites


def hall(zone, mode):
    return both({"dataHall": zone}, database(redundancy_mode=mode), pods({"nodeSelector": {ZONE: zone}}))


def halls(mode, coordinators, **others):
    return joined(coordinators, **{f"hall{zone}": hall(zone, mode) for zone in "abc"}, **others)


def regions(*priorities):
    return [{"datacenters": [{"id": f"dc{2 * i + 1}", "priority": priority}, {"id": f"dc{2 * i + 2}", "priority": 1, "satellite": 1}],
             "satellite_logs": 3, "satellite_redundancy_mode": "one_satellite_double"} for i, priority in enumerate(priorities)]


def own_nodes(site):
    """Data centers and Kubernetes clusters share no node."""
    return pods({"nodeSelector": {"example.com/rack": f"r{site}"}})


def data_centers(coordinators, configuration):
    satellite = {"processCounts": {"storage": -1, "stateless": -1, "log": 4}}
    return joined(coordinators, **{f"dc{i}": both({"dataCenter": f"dc{i}"}, own_nodes(i), configuration, {} if i % 2 else satellite) for i in (1, 2, 3, 4)})


LOGS = ["log-1", "log-2", "log-3"]
RENAMED = joined({"bank": LOGS}, bank={}, vault={})
KUBERNETES_CLUSTERS = joined({f"zone{i}": ["log-1"] for i in (1, 2, 3)}, **{
    f"zone{i}": both(database(storage=12, logs=5), {"faultDomain": {"key": "foundationdb.org/kubernetes-cluster", "value": f"zone{i}", "zoneIndex": i,
        "zoneCount": 3}}, own_nodes(i))
    for i in (1, 2, 3)})
BESIDE_ORIGINAL = halls("double", {"bank": LOGS}, bank={})
WITHOUT_ORIGINAL = halls("double", {f"hall{zone}": ["log-1"] for zone in "abc"})
IN_HALLS = halls("three_data_hall", {f"hall{zone}": LOGS for zone in "abc"})
ONE_REGION = database(regions=[{"datacenters": [{"id": "dc1", "priority": 1}]}])
WITH_SATELLITE = database(regions=regions(1))
TWO_REGIONS = database(regions=regions(1, 0), usable_regions=2)
BEFORE_REGIONS = data_centers({"dc1": LOGS}, ONE_REGION)
IN_REGIONS = data_centers({"dc1": LOGS} | {f"dc{i}": LOGS[:2] for i in (2, 3, 4)}, TWO_REGIONS)

P = Procedure
PROCEDURES = [
    P("getting_started: Creating a Cluster", "create a cluster", BASE, SAFE, None, sites={"bank": None}),

    # When one class shrinks, the operator also removes every group that does not report yet (controllers/choose_removals.go).
    P("scaling: Managing Process Counts", "more logs and fewer stateless pods", {"processCounts": {"storage": 6, "log": 5, "stateless": 4}}, CAUTION, CAUTION),
    # The other classes take over the roles, and compete with them.
    P("scaling: Managing Process Counts", "run no stateless pods", {"processCounts": {"stateless": -1}}, CAUTION, CAUTION),
    P("scaling: Growing a Cluster", "recruit more roles", database(storage=8, logs=4, proxies=5, resolvers=2), SAFE, SAFE),
    P("scaling: Shrinking a Cluster", "6 to 4 storage pods", database(storage=4), SAFE, SAFE),
    P("scaling: Changing Replication Mode", "double to triple", database(redundancy_mode="triple"), SAFE, SAFE),

    P("customization: Running Multiple Storage Servers per Pod", "two servers", {"storageServersPerPod": 2}, SAFE, SAFE),
    P("customization: Customizing the Volumes", "another storage class", volumes(general={"storageClassName": "fast"}), SAFE, SAFE),
    P("customization: Customizing the Volumes", "larger volumes", volumes(general={"resources": {"requests": {"storage": "256G"}}}), SAFE, SAFE),
    P("customization: Customizing the Volumes", "a storage class for each process class",
      volumes(log={"storageClassName": "fast"}, storage={"storageClassName": "slow"}), SAFE, SAFE),
    P("customization: Customizing Your Pods", "more resources", MORE_MEMORY, SAFE, SAFE),
    P("customization: Customizing Your Pods", "another container",
      pods({"containers": [{"name": "foundationdb"}, {"name": "forwarder", "image": "example/forwarder"}]}), OPEN, OPEN),
    P("customization: Customizing the FoundationDB Image", "another repository", images({"baseImage": "registry.example/fdb"}), OPEN, OPEN),
    P("customization: Customizing the FoundationDB Image", "a fixed tag", images({"tag": "build-1"}), OPEN, OPEN),
    P("customization: Customizing the FoundationDB Image", "a tag for each version",
      images({"version": "7.3.63", "tag": "build-1"}, {"version": "7.3.69", "tag": "build-2"}), OPEN, OPEN),
    P("customization: Customizing the FoundationDB Image", "a suffix", images({"tagSuffix": "-slim"}), OPEN, OPEN),
    P("customization: Pod Update Strategy", "replace all pods", both(MORE_MEMORY, automation(podUpdateStrategy="Replace")), SAFE, SAFE),
    P("customization: Pod Update Strategy", "recreate all pods", both(MORE_MEMORY, automation(podUpdateStrategy="Delete")), SAFE, SAFE),
    # No input shows whether the network routes the new addresses, also from a pod to its own service.
    P("customization: Service IPs", "use service IPs", {"routing": {"publicIPSource": "service"}}, OPEN, OPEN),
    P("customization: Pod IPs", "use pod IPs", {"routing": {"publicIPSource": "pod"}}, OPEN, OPEN, before={"routing": {"publicIPSource": "service"}}),
    P("customization: Resource Labeling", "1. add the new label", {"labels": {"resourceLabels": OLD_LABEL | NEW_LABEL}}, SAFE, SAFE,
      before={"labels": {"matchLabels": OLD_LABEL}}),
    P("customization: Resource Labeling", "2. select by it", {"labels": {"matchLabels": {"team": None} | NEW_LABEL}}, SAFE, SAFE,
      before={"labels": {"matchLabels": OLD_LABEL, "resourceLabels": OLD_LABEL | NEW_LABEL}}),
    P("customization: Resource Labeling", "3. drop the old label", {"labels": {"resourceLabels": None}}, NO_STEPS, SAFE,
      before={"labels": {"matchLabels": NEW_LABEL, "resourceLabels": OLD_LABEL | NEW_LABEL}}),
    P("customization: Per-Resource Labels", "1. add a class label", {"labels": {"processClassLabels": [CLASS_LABEL, "class"]}}, SAFE, SAFE),
    P("customization: Per-Resource Labels", "2. drop the old class label", {"labels": {"processClassLabels": ["class"]}}, SAFE, SAFE,
      before={"labels": {"processClassLabels": [CLASS_LABEL, "class"]}}),
    P("customization: Per-Resource Labels", "1. add an ID label", {"labels": {"processGroupIDLabels": [ID_LABEL, "group"]}}, SAFE, SAFE),
    P("customization: Per-Resource Labels", "2. drop the old ID label", {"labels": {"processGroupIDLabels": ["group"]}}, NO_STEPS, SAFE,
      before={"labels": {"processGroupIDLabels": [ID_LABEL, "group"]}}),
    P("customization: Unified vs Split Images", "use the split image", {"imageType": "split"}, SAFE, SAFE),

    P("fault_domains: Single-Kubernetes Replication", "write out the default",
      {"faultDomain": {"key": "kubernetes.io/hostname", "valueFrom": "spec.nodeName"}}, NO_STEPS, SAFE),
    # The operator groups the pods by the new variable. No running pod reports it, so all storage pods form one zone (controllers/update_pods.go).
    P("fault_domains: fault domain from node label", "racks as zones",
      {"faultDomain": {"key": "example.com/rack", "valueFrom": "$NODE_LABEL_EXAMPLE_COM_RACK"}}, UNSAFE, UNSAFE, before=NODE_WATCH),
    P("fault_domains: Using kubernetes failure zones", "a variable of your own",
      both({"faultDomain": {"key": ZONE, "valueFrom": "$RACK"}, "sidecarVariables": ["RACK"]},
           pods(env=[{"name": "RACK", "valueFrom": {"fieldRef": {"fieldPath": "metadata.annotations['rack']"}}}])), UNSAFE, UNSAFE),
    P("fault_domains: Overriding pod anti-affinity", "one storage pod for each node",
      pods({"affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [APART]}}}, "storage"), SAFE, SAFE),
    P("fault_domains: Multi-Kubernetes Replication", "grow one of three clusters", {"processCounts": {"storage": 15}}, SAFE, SAFE, sites=KUBERNETES_CLUSTERS),
    P("fault_domains: Fake Replication", "each pod as a zone", {"faultDomain": {"key": "foundationdb.org/none"}}, CAUTION, CAUTION),
    P("fault_domains: Three-Data-Hall Replication", "create a cluster", THREE_HALLS, SAFE, None, sites={"bank": None}),
    P("fault_domains: Three-Data-Hall Replication", "grow it", database(storage=12), SAFE, SAFE, sites={"bank": THREE_HALLS}),
    P("fault_domains: Migrating an existing cluster", "1-5. create a paused clone", BESIDE_ORIGINAL["halla"] | {"skip": True}, CAUTION, CAUTION,
      sites={"halla": None, "bank": BESIDE_ORIGINAL["bank"]}),
    P("fault_domains: Migrating an existing cluster", "6. start the clone", BESIDE_ORIGINAL["halla"], SAFE, SAFE,
      sites={"halla": None, "bank": BESIDE_ORIGINAL["bank"]}),
    P("fault_domains: Migrating an existing cluster", "7-8. empty the original", NO_PODS, SAFE, SAFE, sites=first("bank", BESIDE_ORIGINAL)),
    P("fault_domains: Migrating an existing cluster", "9. three_data_hall for all clones", database(redundancy_mode="three_data_hall"), SAFE, SAFE,
      sites=WITHOUT_ORIGINAL, words=peers_set(redundancy_mode="three_data_hall")),
    P("fault_domains: Migrating an existing cluster", "10. drop the seed", {"seedConnectionString": None}, NO_STEPS, SAFE, sites=IN_HALLS),
    # After the loss of two more hosts, the data of this hall would no longer fit.
    P("fault_domains: Migrating an existing cluster", "11. shrink a clone", {"processCounts": {"storage": 4, "log": 4, "stateless": 3}}, CAUTION, CAUTION,
      sites=IN_HALLS),
    P("fault_domains: Multi-Region Replication", "1. create the first data center",
      both(BASE, ONE_REGION, {"dataCenter": "dc1", "processGroupIDPrefix": "dc1"}),
      SAFE, None, sites={"dc1": None}),
    P("fault_domains: Multi-Region Replication", "2. add a satellite", data_centers({"dc1": LOGS}, WITH_SATELLITE)["dc2"], SAFE, SAFE,
      sites={"dc2": None, "dc1": BEFORE_REGIONS["dc1"]}, words=peers_set(regions=regions(1))),
    P("fault_domains: Multi-Region Replication", "3. configure both regions", TWO_REGIONS, SAFE, SAFE, sites=BEFORE_REGIONS,
      words=peers_set(regions=regions(1, 0), usable_regions=2)),
    P("fault_domains: Coordinating Global", "use locks", {"processGroupIDPrefix": "dc1", "lockOptions": {"disableLocks": False}}, NO_STEPS, SAFE,
      before={"processGroupIDPrefix": "dc1"}),
    P("fault_domains: Coordinating Global", "upgrade all data centers", UPGRADE, SAFE, UNSAFE, sites=IN_REGIONS, words=("--peer-set", "version=7.4.5")),
    # The restart needs the new binaries in every data center.
    P("fault_domains: Coordinating Global", "upgrade only one", UPGRADE, BLOCKED, BLOCKED, sites=IN_REGIONS),
    P("fault_domains: Synchronization Mode For Coordination", "global mode", automation(synchronizationMode="global"), NO_STEPS, SAFE, sites=IN_REGIONS,
      words=("--peer-set", "automationOptions.synchronizationMode=global")),
    P("fault_domains: Deny List", "deny another operator", {"lockOptions": {"denyList": [{"id": "dc2"}]}}, NO_STEPS, SAFE, sites=IN_REGIONS),
    P("fault_domains: Deny List", "allow it again", {"lockOptions": {"denyList": [{"id": "dc2", "allow": True}]}}, NO_STEPS, SAFE,
      sites=IN_REGIONS | {"dc1": both(IN_REGIONS["dc1"], {"lockOptions": {"denyList": [{"id": "dc2"}]}})}),
    P("fault_domains: Coordinator selection", "only storage pods", {"coordinatorSelection": [{"processClass": "storage", "priority": 10}]}, SAFE, SAFE),

    P("operations: Replacing a Process", "replace a storage pod", {"processGroupsToRemove": ["storage-1"]}, SAFE, SAFE),
    # This knob skips a check that reads depend on. No input shows whether the applications can do without it.
    P("operations: Adding a Knob", "add a knob", KNOB, OPEN, UNSAFE),
    P("operations: Upgrading a Cluster", "a new minor version", UPGRADE, SAFE, UNSAFE),
    P("operations: Upgrading a Cluster", "a new patch", {"version": "7.3.69"}, SAFE, SAFE),
    P("operations: Upgrading a Cluster", "an older patch", {"version": "7.3.57"}, SAFE, SAFE),
    P("operations: Upgrading a Cluster", "an older minor version", {"version": "7.1.67"}, BLOCKED, BLOCKED),
    P("operations: Upgrading a Cluster", "ignore the operator's own client", both(UPGRADE, automation(ignoreLogGroupsForUpgrade=["fdb-kubernetes-operator"])),
      SAFE, UNSAFE),
    P("operations: Renaming a Cluster", "1. create the new object", RENAMED["vault"], SAFE, SAFE, sites={"vault": None, "bank": RENAMED["bank"]}),
    P("operations: Renaming a Cluster", "1. create it on full nodes", RENAMED["vault"], BLOCKED, BLOCKED, sites={"vault": None, "bank": RENAMED["bank"]},
      inputs=with_node_memory("7Gi")),
    P("operations: Renaming a Cluster", "2. empty the old object", NO_PODS, SAFE, SAFE, sites=RENAMED),
    P("operations: Renaming a Cluster", "5. drop the prefix", {"processGroupIDPrefix": None}, SAFE, SAFE, before={"processGroupIDPrefix": "vault"}),
    P("operations: Sharding for the operator", "label the resources", {"labels": {"resourceLabels": {"shard": "one"}}}, SAFE, SAFE),
    P("operations: Maintenance", "set and reset the maintenance mode",
      both(MORE_MEMORY, automation(maintenanceModeOptions={"UseMaintenanceModeChecker": True})), SAFE, SAFE),
    P("operations: Maintenance", "only reset it", automation(maintenanceModeOptions={"resetMaintenanceMode": True}), NO_STEPS, SAFE),
    P("operations: Delaying the shutdown of the Pod", "delay it by 90 s",
      pods({"terminationGracePeriodSeconds": 100}, metadata={"annotations": {"foundationdb.org/delay-shutdown": "90s"}}), SAFE, SAFE),
    P("operations: Recover Lost Quorum Of Coordinators", "pause the operator", {"skip": True}, CAUTION, CAUTION),

    P("replacements_and_deletions: Replacements and Deletions", "a prefix", {"processGroupIDPrefix": "new"}, SAFE, SAFE),
    P("replacements_and_deletions: Replacements and Deletions", "a node selector", pods({"nodeSelector": {"pool": "fdb"}}), SAFE, SAFE),
    P("replacements_and_deletions: Replacements and Deletions", "more resources by replacement, two at a time",
      both(MORE_MEMORY, {"replaceInstancesWhenResourcesChange": True}, automation(maxConcurrentReplacements=2)), SAFE, SAFE, before=SOME_RESOURCES),
    P("replacements_and_deletions: Automatic Replacements for ProcessGroups in Undesired State", "after 10 minutes",
      automation(replacements={"enabled": True, "failureDetectionTimeSeconds": 600}), NO_STEPS, SAFE),
    P("replacements_and_deletions: Automatic Replacement of Pods with SecurityContext changes", "another user",
      pods({"securityContext": {"runAsUser": 4059, "runAsGroup": 4059, "fsGroup": 4059}}), SAFE, SAFE,
      before=pods({"securityContext": {"runAsUser": 0}}), inputs=with_operator(args=["--replace-on-security-context-change=true"])),
    P("replacements_and_deletions: Example Setup 1", "replace pods on a tainted node",
      automation(replacements={"enabled": True, "taintReplacementTimeSeconds": 1800,
          "taintReplacementOptions": [{"key": "example.com/maintenance", "durationInSeconds": 3600}]}),
      SAFE, SAFE, inputs=with_taint("example.com/maintenance")),
    P("replacements_and_deletions: Example Setup 2", "ignore one taint",
      automation(replacements={"enabled": True, "taintReplacementOptions": [{"key": "*", "durationInSeconds": 3600},
          {"key": "example.com/noise", "durationInSeconds": 2**63 - 1}]}),
      NO_STEPS, SAFE, inputs=with_taint("example.com/noise")),
    P("replacements_and_deletions: Example Setup 3", "ignore all taints", automation(replacements={"taintReplacementOptions": None}), NO_STEPS, SAFE,
      before=automation(replacements={"enabled": True, "taintReplacementOptions": [{"key": "*", "durationInSeconds": 3600}]})),
    P("replacements_and_deletions: Deletion mode", "all pods at once", both(MORE_MEMORY, automation(deletionMode="All")), UNSAFE, UNSAFE),
    P("replacements_and_deletions: Deletion mode", "one pod at a time", both(MORE_MEMORY, automation(deletionMode="ProcessGroup")), SAFE, SAFE),
    # The pod that is down is in the one zone that may have such pods, so the operator recreates it first.
    P("replacements_and_deletions: Limit Zones", "at most one zone", both(MORE_MEMORY, {"maxZonesWithUnavailablePods": 1}), SAFE, SAFE),

    # A Secret that is missing or has the wrong keys keeps the new pods from starting.
    P("tls: TLS Migration", "1. mount the certificates", CERTIFICATES, OPEN, OPEN),
    P("tls: TLS Migration", "2. turn TLS on", {"mainContainer": {"enableTls": True}}, OPEN, UNSAFE, before=CERTIFICATES),
    # The connection string changes, and no input shows whether the clients can follow it.
    P("tls: TLS Migration", "turn TLS off", {"mainContainer": {"enableTls": False}}, OPEN, UNSAFE, before=TLS),
    P("tls: Example Cluster with TLS", "create a cluster", both(BASE, TLS), OPEN, None, sites={"bank": None}),
    P("tls: Defining a CA File", "trust a second CA", {"trustedCAs": ["first", "second"]}, SAFE, SAFE, before=TLS),
    # Running processes reload the CA file, but keep the certificates that the old CA has signed.
    P("tls: Defining a CA File", "replace the only CA", {"trustedCAs": ["second"]}, UNSAFE, UNSAFE, before=TLS),
    P("tls: Peer Verification Rules", "restrict the peers", {"mainContainer": {"peerVerificationRules": "S.CN=bank.example"}}, OPEN, UNSAFE, before=TLS),

    P("debugging: Replacing Pods with the kubectl plugin", "replace the pod that may be down", {"processGroupsToRemove": ["storage-3"]}, SAFE, SAFE),
    # The operator deletes nothing before the replicas are back (controllers/remove_process_groups.go), and then a dead pod holds none.
    P("debugging: Exclusions Failing Due to Missing IP", "skip the exclusion", {"processGroupsToRemoveWithoutExclusion": ["storage-3"]}, UNSAFE, SAFE),
    P("debugging: Reconciliation Not Running", "reconcile without a change", {}, NO_STEPS, SAFE),
    P("debugging: Get the configuration string", "fail over", database(regions=regions(0, 1)), SAFE, SAFE, sites=IN_REGIONS,
      words=peers_set(regions=regions(0, 1))),

    P("upgrades: Pre Upgrade Check Phase", "clients have only the old library", UPGRADE, BLOCKED, BLOCKED, inputs=with_clients("7.3.63")),
    P("upgrades: Pre Upgrade Check Phase", "clients have only an older and a newer library", {"version": "7.3.63"}, UNSAFE, UNSAFE,
      before={"version": "7.1.67"}, inputs=with_clients("7.1.67", "7.4.5")),
    P("warnings: FDB version upgrades", "change the pods during an upgrade", both(UPGRADE, MORE_MEMORY), CAUTION, UNSAFE),
    P("warnings: Resource Requirements", "no requests and no limits", pods(resources={"requests": {"org.foundationdb/empty": "0"}}), SAFE, SAFE),
    # In these two cases, the operator returns an error before its first reconciler (controllers/cluster_controller.go).
    P("operator_customization: Details on FoundationDB Version Compatibility", "the operator lacks the new binaries", UPGRADE, BLOCKED, BLOCKED,
      inputs=with_operator(libraries=["7.1.67", "7.3.63"])),
    P("pod_template_restrictions: Configuration", "a forbidden field", pods({"hostNetwork": True}), BLOCKED, BLOCKED,
      inputs=with_operator(args=["--allow-host-network=false"])),
    P("backup: Example Continuous Backup", "a backup", {}, REJECTED, REJECTED, inputs=as_kind("FoundationDBBackup")),
    P("backup: Restoring a Backup", "a restore", {}, REJECTED, REJECTED, inputs=as_kind("FoundationDBRestore")),
]


def files_of(procedure, program, is_degraded):
    sites = procedure.sites or {"bank": merged(BASE, procedure.before)}
    name, spec = next(iter(sites.items()))
    running = {key: value for key, value in sites.items() if value is not None}
    files = database_files(program, running, is_degraded) if running else {"kube": operator_deployment(), "nodes": node_list(), "pvs": storage_classes()}
    if spec is not None:
        files["desired"] = manifest(name, merged(spec, procedure.edit))
    else:
        files |= ({"peer-0": files["current"]} if running else {}) | {"current": manifest(name, procedure.edit)}
    if procedure.inputs:
        procedure.inputs(files)
    return files


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", type=pathlib.Path, required=True)
    parser.add_argument("--show", action="store_true", help="print the plans that have a wrong verdict")
    parser.add_argument("--count-warnings", action="store_true", help="print how many healthy plans have each warning")
    parser.add_argument("words", nargs="*")
    options = parser.parse_args()
    program = options.bin.resolve() / "hfdb"
    results, warnings = collections.Counter(), collections.Counter()
    for procedure in PROCEDURES:
        title = f"{procedure.section}: {procedure.name}"
        if options.words and not any(word in title for word in options.words):
            continue
        for state, expected in (("healthy", procedure.healthy), ("degraded", procedure.degraded)):
            if expected is None:
                continue
            files = files_of(procedure, program, state == "degraded")
            done = run(program, files, "plan", *procedure.words, "--json")
            plan = json.loads(done.stdout)
            verdict = REJECTED if done.returncode == 1 else plan["verdict"]
            is_right = verdict == expected or (state, expected, verdict) == ("degraded", SAFE, "existing-problem")
            results[state, is_right] += 1
            if state == "healthy":
                warnings.update({warning["code"] for warning in plan.get("warnings", [])})
            if not is_right:
                print(f"FAIL {title} ({state}): {verdict}, expected {expected}. {plan.get('assessment') or plan.get('message')}")
            if not is_right and options.show:
                print(run(program, files, "plan", *procedure.words).stdout)
    for state in ("healthy", "degraded"):
        print(f"{state}: {results[state, True]} of {results[state, True] + results[state, False]} verdicts are right")
    if options.count_warnings:
        print(*(f"{count:3} {code}" for code, count in warnings.most_common()), sep="\n")
    return 0 if results and all(is_right for _, is_right in results) else 1


if __name__ == "__main__":
    sys.exit(main())
