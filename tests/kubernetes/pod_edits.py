# SPDX-License-Identifier: BSD-2-Clause
"""Seeded edits of a pod template, as people write them.

Each field has usual values and slips. The distinction only steers the share of invalid edits: many slips are valid, some usual values
conflict with each other, and nothing here says which.
"""
import dataclasses

OMIT = object()
MAIN = "<main>"  # These three stand for the name of the server's container, and the name and the path of its data volume.
DATA = "<data>"
DATA_PATH = "<data-path>"


@dataclasses.dataclass(eq=False)
class Choice:
    usual: tuple
    slips: tuple


def one(*usual, slips=()):
    return Choice(usual, tuple(slips))


def maybe(*usual, slips=()):
    return one(*[OMIT] * max(len(usual), 1), *usual, slips=slips)


KEY = one("team", "example.com/tier", "cost_center", "node.kubernetes.io/instance-type", "App.Role",
          slips=["cost center", "example.com/a/b", "/tier", "Example.com/tier", "tier-", "k" * 63, "k" * 64, "dedicated=db", "my_org.io/tier"])
VALUE = one("db", "m5.2xlarge", "Data_Platform", "true", "1",
            slips=["Data Platform", "ops@example.com", "a,b", "1.2.3+build", "-db", "v" * 63, "v" * 64, "", "eu/west", "münchen", True, 3])
OBJECT = one("db-extra", "certs.v2", "0-common", slips=["db_extra", "DbExtra", "db/extra", "db-extra-", "db extra", "n" * 70, "", OMIT])
NAME = one("extra", "log-shipper", "s3", slips=["log_shipper", "logShipper", "log.shipper", "extra-", "n" * 64, "2nd", ""])
TOPOLOGY = one("kubernetes.io/hostname", "topology.kubernetes.io/zone", "rack", slips=["", OMIT, "topology zone", "kubernetes.io/zone/"])
PORT = one(9100, 8443, 65535, slips=[0, 65536, 91000, -1, "9100", OMIT])
TARGET_PORT = one(9100, "metrics", slips=[0, 70000, "9100", "http_metrics", "prometheus-metrics", OMIT])
WEIGHT = one(1, 50, 100, slips=[0, 101, 1000, -10, OMIT])
ID = maybe(0, 1000, 65534, slips=[-1, 2**31, 2**31 - 1, "1000"])
MODE = maybe(0o400, 0o644, slips=[400, 644, 777, 0o777, -1])
RELATIVE = one("ca.crt", "conf/extra.toml", slips=["/etc/ca.crt", "../ca.crt", "a/../b", "..data", "a..b", ""])
PULL = one("Always", "IfNotPresent", "Never", slips=["always", "IfNotExists", "ifNotPresent"])
ADDRESS = one("10.0.0.10", "fd00::a", slips=["dns.example.com", "10.0.0.256", "10.0.0.10:53", "10.0.0.0/24", "10.0.0"])

EXPRESSION = one(
    {"key": KEY, "operator": one("In", "NotIn", slips=["in", "Equal", "Exists", "Gt", OMIT]), "values": one([VALUE], ["a", VALUE], slips=[[], OMIT, "db"])},
    {"key": KEY, "operator": one("Exists", "DoesNotExist", slips=["NotExists", "In"]), "values": maybe(slips=[["db"], []])})
SELECTOR = one({"matchLabels": {KEY: VALUE}}, {"matchExpressions": [EXPRESSION]}, slips=[{}, OMIT, {"app": "db"}])
NODE_TERM = one(
    {"matchExpressions": [EXPRESSION]}, {"matchExpressions": [EXPRESSION, EXPRESSION]},
    {"matchExpressions": [{"key": "cores", "operator": one("Gt", "Lt"), "values": one(["8"], slips=[["8", "16"], [], ["many"]])}]},
    {"matchFields": [{"key": one("metadata.name", slips=["spec.nodeName"]), "operator": one("NotIn", slips=["Exists"]),
                      "values": one(["node-1"], slips=[["node-1", "node-2"], ["Node_1"]])}]})
POD_TERM = {"topologyKey": TOPOLOGY, "labelSelector": SELECTOR, "namespaces": maybe(["db"], slips=[["DB"], ["*"], ["db.prod"]])}
REQUIRED, PREFERRED = (f"{word}DuringSchedulingIgnoredDuringExecution" for word in ("required", "preferred"))
EFFECT = maybe("NoSchedule", "PreferNoSchedule", "NoExecute", slips=["Noschedule", "NoScheduling", ""])
TOLERATION = one(
    {"key": one(KEY, slips=[OMIT]), "operator": maybe("Equal", slips=["Equals", "Exists", "In"]), "value": VALUE, "effect": EFFECT},
    {"key": maybe(KEY), "operator": one("Exists", slips=["exists", OMIT]), "effect": EFFECT},
    {"key": "node.kubernetes.io/unreachable", "operator": "Exists", "effect": one("NoExecute", slips=["NoSchedule", OMIT]),
     "tolerationSeconds": one(30, 0, slips=[-1, "30s"])})
SPREAD = {"topologyKey": TOPOLOGY, "maxSkew": one(1, 2, slips=[0, -1, OMIT]), "labelSelector": SELECTOR, "minDomains": maybe(OMIT, 3, slips=[0]),
          "whenUnsatisfiable": one("DoNotSchedule", "ScheduleAnyway", slips=["DoNotschedule", OMIT]),
          "nodeAffinityPolicy": maybe("Honor", "Ignore", slips=["Honour"])}

KEY_REFERENCE = {"name": OBJECT, "key": one("password", "tls.crt", "API_KEY", slips=["api key", "certs/ca", "", OMIT]), "optional": maybe(True)}
FIELD = {"fieldPath": one("metadata.name", "metadata.namespace", "metadata.labels['team']",
                          slips=["spec.nodeName", "status.hostIP", "status.podIp", "spec.hostname", "metadata.labels", "metadata.labels.team"])}
SOURCE = one({"secretKeyRef": KEY_REFERENCE}, {"configMapKeyRef": KEY_REFERENCE}, {"fieldRef": FIELD},
             {"resourceFieldRef": {"resource": one("limits.cpu", "requests.memory", slips=["cpu", "limit.memory"]),
                                   "divisor": maybe("1", slips=["1Mi", "1m", "2"])}},
             slips=[{}, {"fieldRef": FIELD, "secretKeyRef": KEY_REFERENCE}])
VARIABLE = one("MALLOC_CONF", "http_proxy", "log.level", slips=["LEVEL=debug", "", "LOG LEVEL", "2FA", "GRÖSSE", OMIT])
ENV = [one({"name": VARIABLE, "value": one("on", "a b=c", "", slips=[1, True, OMIT])},
           {"name": VARIABLE, "valueFrom": SOURCE, "value": maybe(slips=["on", ""])})]
ENV_FROM = [one({one("secretRef", "configMapRef"): {"name": OBJECT}, "prefix": maybe("DB_", slips=["DB=", "1_"])},
                slips=[{"prefix": "DB_"}, {"secretRef": {"name": "a"}, "configMapRef": {"name": "b"}}])]

ITEMS = maybe([{"key": one("ca", slips=["", OMIT]), "path": RELATIVE, "mode": MODE}])
VOLUMES = [
    {"emptyDir": one({}, {"medium": maybe("Memory", slips=["memory"]), "sizeLimit": one("1Gi", slips=["1GB", "-1Gi"])}, slips=[OMIT]),
     "hostPath": maybe(slips=[{"path": "/mnt"}])},
    {"configMap": {"name": OBJECT, "items": ITEMS, "defaultMode": MODE}},
    {"secret": {one("secretName", slips=["name"]): OBJECT, "items": ITEMS, "defaultMode": MODE}},
    {"hostPath": {"path": one("/mnt/disks", slips=["", "/mnt/../etc", "mnt"]), "type": maybe("Directory", "FileOrCreate", slips=["Dir", "directory"])}},
    {"persistentVolumeClaim": {"claimName": OBJECT}},
    {"nfs": {"server": one("nfs.example.com", slips=["", OMIT]), "path": one("/backup", slips=["backup"])}},
    {"downwardAPI": {"items": [{"path": RELATIVE, "fieldRef": one(FIELD, slips=[OMIT])}]}},
    {"projected": {"sources": [one({"secret": {"name": OBJECT, "items": ITEMS}},
                                   {"serviceAccountToken": {"path": RELATIVE, "expirationSeconds": maybe(3600, slips=[60, 600])}})]}},
    {"csi": {"driver": one("secrets-store.csi.k8s.io", slips=["", "secrets store"]), "readOnly": True}},
    {"ephemeral": {"volumeClaimTemplate": {"spec": {"accessModes": one(["ReadWriteOnce"], slips=[["RWO"], OMIT]),
                                                    "resources": one({"requests": {"storage": one("10Gi", slips=["0"])}}, slips=[OMIT])}}}},
]
SCRATCH = {"name": "scratch", "emptyDir": {}}
MOUNT = {"name": one("scratch", slips=["scrach", "Scratch", DATA, ""]), "mountPath": one("/scratch", "/etc/extra", slips=[DATA_PATH, "", "scratch", OMIT]),
         "subPath": maybe(RELATIVE), "subPathExpr": maybe(slips=["$(HOSTNAME)"]), "readOnly": maybe(True),
         "mountPropagation": maybe("HostToContainer", "None", slips=["Bidirectional", "Shared"])}
CONTAINER_PORT = {"containerPort": PORT, "protocol": maybe("TCP", "UDP", slips=["tcp", "HTTP"]), "hostPort": maybe(OMIT, 9100, slips=[70000]),
                  "name": maybe("metrics", "http-2", slips=["prometheus-metrics", "http_metrics", "Metrics", "9100", "a--b", "status"])}

EXEC = {"command": one(["sh", "-c", "true"], slips=[[], OMIT, "true"])}
HTTP = {"port": TARGET_PORT, "path": maybe("/health", slips=["health"]), "scheme": maybe("HTTPS", slips=["https", "TCP"]),
        "httpHeaders": maybe([{"name": one("X-Probe", slips=["X Probe", "Host:"]), "value": "1"}])}
TIMING = {"initialDelaySeconds": maybe(0, 30, slips=[-1, "30s"]), "periodSeconds": maybe(10, slips=[0, -10]), "timeoutSeconds": maybe(5, slips=[0.5, 60]),
          "successThreshold": maybe(1, slips=[2, 3]), "failureThreshold": maybe(3, slips=[-1, 0]), "terminationGracePeriodSeconds": maybe(slips=[0, 60])}
PROBE = one({"exec": EXEC} | TIMING, {"httpGet": HTTP} | TIMING, {"tcpSocket": {"port": TARGET_PORT}} | TIMING, {"grpc": {"port": PORT}} | TIMING,
            slips=[TIMING, {"exec": EXEC, "httpGet": HTTP}])
HOOK = one({"exec": EXEC}, {"httpGet": HTTP}, {"sleep": {"seconds": one(5, slips=[-1, 0, 120])}}, slips=[{}, {"exec": EXEC, "httpGet": HTTP}])
PROFILE = maybe({"type": one("RuntimeDefault", "Unconfined", slips=["runtime/default", "Localhost"]), "localhostProfile": maybe(slips=["db.json"])},
                {"type": "Localhost", "localhostProfile": one("db.json", slips=["/profiles/db.json", "../db.json"])})
SECURITY = {"runAsUser": ID, "runAsGroup": ID, "allowPrivilegeEscalation": one(False, False, OMIT), "privileged": maybe(False, slips=[True]),
            "capabilities": maybe({"drop": ["ALL"], "add": maybe(["SYS_RESOURCE"], slips=[["CAP_SYS_ADMIN"], ["SYS_ADMIN"]])}),
            "seccompProfile": PROFILE, "readOnlyRootFilesystem": maybe(True, slips=["true"])}
SYSCTL = {"name": one("net.core.somaxconn", "net.ipv4.tcp_keepalive_time", "kernel/shm_rmid_forced",
                      slips=["net.core.somaxconn=1024", "Net.Core.Somaxconn", "net..core", "net.*", ""]), "value": one("1024", slips=[1024])}


def resources(requests, limits):
    return {"resources": {"requests": {"cpu": "2", "memory": "16Gi"} | requests, "limits": {"cpu": "4", "memory": "24Gi"} | limits}}


def added(**fields):
    return {"name": "agent", "image": "busybox:1.36"} | fields


def container(fields, **spec):
    """The fields go to the server's container or to an added one."""
    return {"spec": {"containers": [one({"name": MAIN} | fields, {"name": MAIN} | fields, added() | fields)]} | spec}


ADDED = added(name=one(NAME, slips=[MAIN]), image=one("busybox", "registry.example.com:5000/ops/agent:1.2", slips=[OMIT, "", "busybox ", "BusyBox"]),
              imagePullPolicy=maybe(PULL), terminationMessagePolicy=maybe("FallbackToLogsOnError", slips=["Logs"]))
TOPICS = {
    "labels": {"metadata": {"labels": {KEY: VALUE}}},
    "annotations": {"metadata": {"annotations": one({KEY: one("any text, even {this}", "9100", slips=[9100, False])}, {KEY: "true"},
                                                    {"controller.kubernetes.io/pod-deletion-cost": one("100", "-5", slips=["high", "1.5"])})}},
    "CPU and memory": container(resources(
        {"cpu": one("1", "2500m", 4, slips=["8", "4001m", "-1", "2 cores"]), "memory": one("16Gi", "20G", slips=["32Gi", "16GB", "16gi", "25G"])},
        {"cpu": one("4", 6, slips=["500m", "4m", OMIT]), "memory": one("24Gi", "32G", slips=["16G", "24Mi", "24GiB", OMIT])})),
    "other resources": one(
        container(resources({"ephemeral-storage": maybe("1Gi", slips=["20Gi"])},
                            {one("ephemeral-storage", slips=["ephemeralStorage", "disk", "mem", "storage"]): one("10Gi", slips=["500Mi"])})),
        container(resources({"example.com/nic": maybe("2", slips=["1"])}, {"example.com/nic": one("2", slips=["500m", OMIT])})),
        container(resources({"hugepages-2Mi": maybe("1Gi", slips=["512Mi"])}, {"hugepages-2Mi": one("1Gi", slips=["3Mi", OMIT])}))),
    "nodeSelector": {"spec": {"nodeSelector": {KEY: VALUE}}},
    "tolerations": {"spec": {"tolerations": one([TOLERATION], [TOLERATION, TOLERATION])}},
    "node affinity": {"spec": {"affinity": {"nodeAffinity": one({REQUIRED: {"nodeSelectorTerms": one([NODE_TERM], slips=[[], OMIT])}},
                                                                {PREFERRED: [{"weight": WEIGHT, "preference": NODE_TERM}]})}}},
    "pod affinity": {"spec": {"affinity": {one("podAffinity", "podAntiAffinity"): one(
        {REQUIRED: [POD_TERM]}, {PREFERRED: [{"weight": WEIGHT, "podAffinityTerm": POD_TERM}]}, slips=[{PREFERRED: [POD_TERM]}])}}},
    "spread": {"spec": {"topologySpreadConstraints": one([SPREAD], slips=[[SPREAD, SPREAD]])}},
    "env": container({"env": ENV}),
    "envFrom": container({"envFrom": ENV_FROM}),
    "volume names": {"spec": {"volumes": [SCRATCH, {"name": one(NAME, slips=["scratch", "config"]), "emptyDir": {}}]}},
    "volume sources": {"spec": {"volumes": [one(*[{"name": "extra"} | source for source in VOLUMES])]}},
    "mounts": container({"volumeMounts": one([MOUNT], slips=[[MOUNT, MOUNT]])}, volumes=one([SCRATCH], slips=[OMIT])),
    "ports": container({"ports": [CONTAINER_PORT, maybe({"name": one("admin", slips=["metrics"]), "containerPort": 9200, "hostPort": maybe(slips=[9100])})]}),
    "probes": container({one("livenessProbe", "readinessProbe", "startupProbe"): PROBE}),
    "lifecycle": container({"lifecycle": {one("postStart", "preStop"): HOOK}}),
    "container security": container({"securityContext": SECURITY}),
    "pod security": {"spec": {"securityContext": {"runAsUser": ID, "fsGroup": ID, "supplementalGroups": maybe([4059, ID]), "seccompProfile": PROFILE,
                                                  "fsGroupChangePolicy": maybe("OnRootMismatch", "Always", slips=["Never", "onRootMismatch"])}}},
    "sysctls": {"spec": {"securityContext": {"sysctls": one([SYSCTL], slips=[[SYSCTL, SYSCTL]])}, "hostNetwork": maybe(slips=[True])}},
    "DNS": {"spec": {"dnsPolicy": maybe("ClusterFirst", "ClusterFirstWithHostNet", slips=["None", "clusterFirst", "ClusterFirstWithHostNetwork"]),
                     "dnsConfig": {"nameservers": maybe([ADDRESS], slips=[[f"10.0.0.{n}" for n in range(1, 5)]]),
                                   "searches": maybe([one("svc.cluster.local", "example.com.", slips=["Example.com", "*.example.com", "a.com b.com"])]),
                                   "options": [{"name": one("ndots", slips=["", OMIT]), "value": one("2", slips=[2])}]}}},
    "host aliases": {"spec": {"hostAliases": [{"ip": ADDRESS, "hostnames": [one("backup", "s3.example.com", slips=["S3", "s3_backup", "s3:9000"])]}]}},
    "references": {"spec": one({"serviceAccountName": OBJECT}, {"imagePullSecrets": [{"name": OBJECT}]}, {"schedulerName": OBJECT},
                               {one("priorityClassName", "runtimeClassName"): one("database", slips=["Database", "high_priority", "high priority"])})},
    "added containers": {"spec": {"containers": one([ADDED], slips=[[added(), added()]])}},
    "init containers": {"spec": {"containers": maybe(slips=[[added()]]), "initContainers": [one(
        ADDED, added(readinessProbe=maybe(slips=[PROBE]), lifecycle=maybe(slips=[{"preStop": HOOK}]), env=maybe(ENV)),
        added(restartPolicy=one("Always", slips=["always", "OnFailure", OMIT]), startupProbe=maybe(PROBE)),
        added(volumeMounts=[{"name": one(DATA, slips=["storage", "data"]), "mountPath": "/data"}]))]}},
    "pull policy": container({"imagePullPolicy": PULL}),
    "grace period": {"spec": {"terminationGracePeriodSeconds": one(60, 600, slips=[0, -1, "60s", "60", 1.5])}},
}


def resolve(shape, choose):
    while isinstance(shape, Choice):
        shape = choose(shape)
    if isinstance(shape, dict):
        return {resolve(key, choose): value for key, inner in shape.items() if (value := resolve(inner, choose)) is not OMIT}
    if isinstance(shape, list):
        return [value for inner in shape if (value := resolve(inner, choose)) is not OMIT]
    return shape


def draw(random):
    """Returns a topic and a partial pod. It has at most one slip, so that one mistake does not hide another."""
    topic = random.choice(list(TOPICS))
    wanted = int(random.random() < 0.65)
    slips = []

    def choose(choice):
        if wanted and choice.slips and random.random() < 0.15:
            slips.append(choice)
            return random.choice(choice.slips)
        return random.choice(choice.usual)

    while True:
        slips.clear()
        edit = resolve(TOPICS[topic], choose)
        if len(slips) == wanted:
            return topic, edit
