# SPDX-License-Identifier: BSD-2-Clause
"""Nodes, workloads and budgets, and the wait for their controllers."""
from server import resource, wait_for

HOSTNAME = "kubernetes.io/hostname"


def node(name, labels, pods=110):
    capacity = {"cpu": "16", "memory": "64Gi", "pods": str(pods)}
    return resource("Node", name, labels={HOSTNAME: name} | labels,
                    status={"allocatable": capacity, "capacity": capacity, "conditions": [{"type": "Ready", "status": "True"}]})


def workload(kind, name, namespace, labels, replicas, **pod_spec):
    template = {"metadata": {"labels": labels}, "spec": {"containers": [{"name": "web", "image": "web"}]} | pod_spec}
    return resource(kind, name, namespace, "apps/v1", labels, spec={"replicas": replicas, "selector": {"matchLabels": labels}, "template": template})


def budget(name, namespace, **spec):
    return resource("PodDisruptionBudget", name, namespace, "policy/v1", spec=spec)


def owned_by(owner):
    reference = {key: owner[key] for key in ("apiVersion", "kind")} | {key: owner["metadata"][key] for key in ("name", "uid")}
    return {"ownerReferences": [reference | {"controller": True}]}


def is_terminating(pod):
    return "deletionTimestamp" in pod["metadata"]


def has_condition(pod, kind, status):
    return any((one["type"], one["status"]) == (kind, status) for one in pod["status"].get("conditions", []))


def is_serving(pod):
    return has_condition(pod, "Ready", "True") and not is_terminating(pod)


def set_ready(server, pod, is_ready):
    server.patch(pod, {"status": {"conditions": [{"type": "Ready", "status": str(is_ready)}]}}, "/status")


def pods_on(server, nodes, namespace=None):
    return [pod for pod in server.list("Pod", namespace) if pod["spec"].get("nodeName") in nodes]


def settle(server, namespace, starts_pods=True):
    """Waits until the scheduler and the controllers have reacted to the pods. With `starts_pods`, it also waits for the kubelet."""
    def is_settled():
        pods = server.list("Pod", namespace)

        def is_placed(pod):
            if "nodeName" not in pod["spec"]:
                return has_condition(pod, "PodScheduled", "False")
            return not starts_pods or pod["status"]["phase"] == "Running"

        def is_current(item):
            labels, status = item["spec"].get("selector", {}).get("matchLabels", {}), item["status"]
            serving = [is_serving(pod) for pod in pods if labels.items() <= pod["metadata"]["labels"].items()]
            if item["kind"] != "PodDisruptionBudget":
                return (len(serving), sum(serving)) == (item["spec"]["replicas"], status.get("readyReplicas", 0))
            if not status["expectedPods"]:  # The budget selects nothing, or the controller cannot count its pods.
                return "conditions" in status
            return (status["observedGeneration"], status["currentHealthy"], status.get("disruptedPods")) == (item["metadata"]["generation"], sum(serving), None)

        kinds = {"StatefulSet": "apps/v1", "Deployment": "apps/v1", "PodDisruptionBudget": "policy/v1"}
        return (all(is_placed(pod) and not is_terminating(pod) for pod in pods)
                and all(is_current(item) for kind, version in kinds.items() for item in server.list(kind, namespace, version)))

    wait_for(f"the controllers are idle in {namespace}", is_settled)
