# SPDX-License-Identifier: BSD-2-Clause
"""Budgets for which the eviction API decides whether a node can be drained. Each case has a namespace and a node of its name, and a spare node."""
import dataclasses

from databases import EXAMPLES, reconcile_fdb
from server import ApiError, documents, resource, wait_for

from . import objects

LABELS = {"app": "web"}
REPLICAS = 3


@dataclasses.dataclass
class Case:
    hangs: bool
    spec: dict
    budgets: int = 1
    on_node: int = 1
    can_move: bool = True
    unready: tuple = ()  # These are indexes of pods, and the pods on the node come first.
    is_fdb: bool = False


def selecting(operator, *values):
    return {"maxUnavailable": 0, "selector": {"matchExpressions": [{"key": "app", "operator": operator, "values": values}]}}


ALWAYS = {"unhealthyPodEvictionPolicy": "AlwaysAllow"}
CASES = {
    "min-2": Case(False, {"minAvailable": 2}),
    "min-3": Case(True, {"minAvailable": 3}),
    "min-66-percent": Case(False, {"minAvailable": "66%"}),
    "min-67-percent": Case(True, {"minAvailable": "67%"}),
    "max-1": Case(False, {"maxUnavailable": 1}),
    "max-0": Case(True, {"maxUnavailable": 0}),
    "max-1-percent": Case(False, {"maxUnavailable": "1%"}),
    "max-0-percent": Case(True, {"maxUnavailable": "0%"}),
    "no-limit": Case(True, {}),
    "in": Case(True, selecting("In", "api", "web")),
    "not-in": Case(False, selecting("NotIn", "web")),
    "exists": Case(True, selecting("Exists")),
    "does-not-exist": Case(False, selecting("DoesNotExist")),
    "empty-selector": Case(True, {"maxUnavailable": 0, "selector": {}}),
    "no-selector": Case(False, {"maxUnavailable": 0, "selector": None}),
    "unready-met": Case(False, {"minAvailable": 2}, unready=(0,)),
    "unready-unmet": Case(True, {"minAvailable": 3}, unready=(0,)),
    "unready-always": Case(False, {"minAvailable": 3} | ALWAYS, unready=(0,)),
    "unready-elsewhere": Case(True, {"minAvailable": 2} | ALWAYS, unready=(1,)),
    "unready-min-0": Case(True, {"minAvailable": 0}, unready=(0, 1, 2)),
    "two-budgets": Case(True, {"minAvailable": 1}, budgets=2),
    "two-budgets-always": Case(True, {"minAvailable": 1} | ALWAYS, budgets=2, unready=(0,)),
    "pair-moves": Case(False, {"maxUnavailable": 1}, on_node=2),
    "pair-stranded": Case(True, {"maxUnavailable": 1}, on_node=2, can_move=False),
    "pair-allowed": Case(False, {"maxUnavailable": 2}, on_node=2, can_move=False),
    "fdb-max-1": Case(True, {"maxUnavailable": 1}, is_fdb=True),
    "fdb-min-50-percent": Case(True, {"minAvailable": "50%"}, is_fdb=True),
    "fdb-min-2": Case(False, {"minAvailable": 2}, is_fdb=True),
}


def create_pods(server, name, case):
    server.namespace(name)
    server.create(objects.node(name, {"case": name}, pods=case.on_node))
    if not case.is_fdb:
        server.create(objects.workload("Deployment", "web", name, LABELS, REPLICAS, nodeSelector={"case": name}))
        return
    cluster = server.create(documents((EXAMPLES / "fdb.yaml").read_text())[0] | {"metadata": {"name": "orders", "namespace": name}})
    (server.directory / name).mkdir()
    for pod in (item for item in reconcile_fdb(server, cluster, server.directory / name) if item["kind"] == "Pod"):
        pod["metadata"] |= objects.owned_by(cluster)
        pod["metadata"]["labels"] |= LABELS if "storage" in pod["metadata"]["name"] else {}
        pod["spec"]["nodeName"] = name if pod["metadata"]["name"] == "orders-storage-1" else f"{name}-spare"
        server.create(pod)


def create(server):
    """Each stage covers all cases, so that their waits overlap. A spare node is added only when the first node is full."""
    def running(name, count):
        wait_for(f"{count} pods run in {name}", lambda: sum(map(objects.is_serving, server.list("Pod", name))) >= count)
        return sorted(server.list("Pod", name), key=lambda pod: pod["spec"].get("nodeName") != name)

    for name, case in CASES.items():
        create_pods(server, name, case)
    for name, case in CASES.items():
        running(name, case.on_node)
        server.create(objects.node(f"{name}-spare", {"case": name}, pods=REPLICAS if case.can_move else REPLICAS - case.on_node))
    for name, case in CASES.items():
        pods = running(name, REPLICAS)
        for i in case.unready:
            objects.set_ready(server, pods[i], False)
        for i in range(case.budgets):
            server.create(objects.budget(f"budget-{i}", name, **{"selector": {"matchLabels": LABELS}} | case.spec))
    for name in CASES:
        objects.settle(server, name)


def drain_hangs(server, name):
    """Evicts the pods as kubectl drain does. A refusal is final when the controllers are idle, so no time limit is needed."""
    server.patch(resource("Node", name), {"spec": {"unschedulable": True}})
    while pods := objects.pods_on(server, [name], name):
        objects.settle(server, name)
        eviction = resource("Eviction", pods[0]["metadata"]["name"], name, "policy/v1", deleteOptions={"gracePeriodSeconds": 0})
        try:
            server.request("POST", server.path(pods[0]) + "/eviction", eviction)
        except ApiError as error:
            if "disruption budget" not in str(error) and "more than one PodDisruptionBudget" not in str(error):
                raise
            return True
    return False
