# SPDX-License-Identifier: BSD-2-Clause
"""Compares "the pods fit" of htidb and hfdb with kube-scheduler. The test plays the operator and the volume provisioner."""
import collections
import json
import time

from scenarios import FdbScenario, TidbScenario
from server import as_list, assumptions, resource, wait_for

BATCH = 50
# Only these excuse a wrong "fits". The assumptions that every plan carries do not.
UNCHECKED = {"A-SCHEDULER-CHOICE", "A-RULE-NOT-MODELLED", "A-IMMEDIATE-BINDING"}
# The scheduler may reject a pod once because it has not seen its claim yet. It retries within a second or two.
SETTLING_SECONDS = 5


def set_storage_classes(server, default):
    server.delete(resource("StorageClass", version="storage.k8s.io/v1"))
    for name in ("local", "zonal", "disk"):
        item = resource("StorageClass", name, version="storage.k8s.io/v1", volumeBindingMode="WaitForFirstConsumer",
                        provisioner="disk.example.com" if name == "disk" else "kubernetes.io/no-provisioner")
        item["metadata"]["annotations"] = {"storageclass.kubernetes.io/is-default-class": str(name == default).lower()}
        server.create(item)


def is_decided(pod):
    return "nodeName" in pod["spec"] or any(one.get("reason") == "Unschedulable" for one in pod["status"].get("conditions", []))


def set_up(server, scenarios, namespace, other_namespace):
    for scenario in scenarios:
        for item in scenario.objects():
            server.create(item)
            if item["kind"] == "Pod" and "other" not in item["metadata"]["name"]:
                server.start_pod(item, podIP=f"192.0.2.{item['metadata']['name'][-1]}")
    wait_for("claims are bound", lambda: all(one["status"]["phase"] == "Bound" for one in server.list("PersistentVolumeClaim", namespace)))
    wait_for("volumes are available", lambda: all(one["status"]["phase"] != "Pending" for one in server.list("PersistentVolume")))
    wait_for("DaemonSets have their pods", lambda: all(
        one["status"].get("observedGeneration") and one["status"]["currentNumberScheduled"] == one["status"]["desiredNumberScheduled"]
        for one in server.list("DaemonSet", other_namespace, "apps/v1")))
    wait_for("their pods are scheduled", lambda: all(map(is_decided, server.list("Pod", other_namespace))))
    # A Pending DaemonSet pod would take the capacity that a restart frees, which the planners do not model.
    for daemon_set in server.list("DaemonSet", other_namespace, "apps/v1"):
        server.request("DELETE", server.path(daemon_set), {"propagationPolicy": "Orphan"})
    wait_for("DaemonSets are deleted", lambda: not server.list("DaemonSet", other_namespace, "apps/v1"))
    for pod in server.list("Pod", other_namespace):
        if "nodeName" not in pod["spec"]:
            server.delete(pod)


def predict(server, scenarios, namespaces, directory):
    """Returns each scenario's plan, and the pods that the operator would create."""
    exported = collections.defaultdict(list)
    for kind, namespace in [("Node", None), ("PersistentVolume", None), ("PersistentVolumeClaim", namespaces[0]),
                            *(("Pod", namespace) for namespace in namespaces)]:
        for item in server.list(kind, namespace, selector="scenario"):
            exported[item["metadata"]["labels"]["scenario"], {"Node": "nodes", "PersistentVolume": "pvs"}.get(kind, "kube")].append(item)
    common = {"nodes": [], "pvs": server.list("StorageClass", version="storage.k8s.io/v1"),
              "kube": [server.get(resource("Namespace", name)) for name in namespaces]}
    plans, events = {}, {}
    for scenario in scenarios:
        (directory / scenario.name).mkdir()
        files = {option: as_list(exported[scenario.name, option] + more) for option, more in common.items()}
        files |= {"current": json.dumps(scenario.cluster(scenario.current)), "desired": json.dumps(scenario.cluster(scenario.desired))}
        for option, text in files.items():
            (directory / scenario.name / f"{option}.json").write_text(text)

        def plan(*options, scenario=scenario):
            return server.plan(scenario.planner, "plan", *(f"--{option}={option}.json" for option in options), directory=directory / scenario.name)

        plans[scenario] = plan(*files)
        events[scenario] = scenario.events(lambda plan=plan: plan("current", "desired", "kube"))
        assert events[scenario], f"{scenario.name}: the edit creates no pod"
    return plans, events


def provision(server, scenarios, namespace):
    by_name = {scenario.name: scenario for scenario in scenarios}
    for claim in server.list("PersistentVolumeClaim", namespace, selector="new"):
        metadata = claim["metadata"]
        node_name = metadata.get("annotations", {}).get("volume.kubernetes.io/selected-node")
        if node_name:
            scenario = by_name[metadata["labels"]["scenario"]]
            node = next(node for node in scenario.nodes if node["metadata"]["name"] == node_name)
            volume = scenario.volume(f"pvc-{metadata['uid']}", "disk", claim["spec"]["resources"]["requests"]["storage"], node, metadata["name"])
            volume["spec"]["claimRef"]["uid"] = metadata["uid"]
            server.create(volume)
            server.patch(claim, {"metadata": {"labels": {"new": None}}})


def observe(server, events, namespace):
    """Creates the pods of each scenario one after another. Returns the scheduler's message for scenarios with a Pending pod."""
    pending, waiting, rejected_since = {}, {}, {}
    queues = {scenario: collections.deque(pods) for scenario, pods in events.items()}

    def advance():
        for scenario, queue in queues.items():
            if queue and scenario not in waiting and scenario not in pending:
                name, is_recreated = queue.popleft()
                pod = scenario.pod(scenario.desired, name)
                pod["metadata"]["labels"]["new"] = "yes"
                if is_recreated:
                    server.delete(pod)
                for claim in [] if is_recreated else scenario.claims_of(scenario.desired, name):
                    claim["metadata"]["labels"]["new"] = "yes"
                    server.create(claim)
                server.create(pod)
                waiting[scenario] = name
        time.sleep(0.5)
        provision(server, events, namespace)
        pods = {pod["metadata"]["name"]: pod for pod in server.list("Pod", namespace, selector="new")}
        reserved = {claim["metadata"]["name"] for claim in server.list("PersistentVolumeClaim", namespace) if claim["spec"].get("volumeName")}
        for scenario, name in list(waiting.items()):
            pod = pods[name]
            if "nodeName" in pod["spec"]:
                del waiting[scenario]
            elif is_decided(pod):
                state = (name, len(reserved & {claim["metadata"]["name"] for claim in scenario.claims_of(scenario.desired, name)}))
                if time.monotonic() - rejected_since.setdefault(state, time.monotonic()) > SETTLING_SECONDS:
                    pending[scenario] = f"{waiting.pop(scenario)}: {pod['status']['conditions'][0]['message']}"
        return not waiting and all(scenario in pending or not queue for scenario, queue in queues.items())

    wait_for("all pods are scheduled or rejected", advance, 600)
    return pending


def run_batch(server, seeds, default_class, directory):
    namespaces = server.namespace(f"db-{seeds[0]}"), server.namespace(f"other-{seeds[0]}", {"team": "web"})
    set_storage_classes(server, default_class)
    scenarios = [(FdbScenario if seed % 3 == 0 else TidbScenario)(seed, *namespaces, default_class) for seed in seeds]
    set_up(server, scenarios, *namespaces)
    plans, events = predict(server, scenarios, namespaces, directory)
    pending = observe(server, events, namespaces[0])
    for namespace in namespaces:
        server.delete(resource("Pod", None, namespace))
    server.delete(resource("Node"))
    return [(scenario, plans[scenario], pending.get(scenario)) for scenario in scenarios]


def check(server, directory, options):
    seeds = range(options.seed, options.seed + options.scenarios)
    counts, problems = collections.Counter(), []
    server.delete(resource("Node"))  # The nodes of earlier stages have no taint and would take any pod.
    for i in range(0, len(seeds), BATCH):
        for scenario, plan, rejection in run_batch(server, seeds[i:i + BATCH], ["local", "disk", "zonal", None][i // BATCH % 4], directory):
            blocks = plan.get("blocked", [])
            if any(block["code"] != scenario.blocked_code for block in blocks):
                problems.append(f"{scenario.name}: blocked for another reason: {blocks[0]['code']}")
            counts["pending"] += bool(rejection)
            if bool(blocks) == bool(rejection):
                counts["agree"] += 1
            elif blocks:
                counts["false blocks"] += 1
                print(f"  {scenario.name}: {scenario.planner} blocks, but all pods were scheduled: {json.dumps(blocks[0])[:300]}")
            else:
                named = sorted(UNCHECKED & assumptions(plan).keys())
                counts["named" if named else "unnamed"] += 1
                print(f"  {scenario.name}: {scenario.planner} says that the pods fit, assuming {named}; {rejection[:300]}")
            counts["caveats"] += not blocks and bool(UNCHECKED & assumptions(plan).keys())
    print(f"  seeds {seeds[0]} to {seeds[-1]}: {counts['agree']} of {len(seeds)} agree; {counts['pending']} had a Pending pod; "
          f"{counts['false blocks']} false blocks; wrong \"fits\": {counts['named']} with and {counts['unnamed']} without a named assumption; "
          f"{counts['caveats']} plans that fit name one")
    if counts["unnamed"]:
        problems.append(f"{counts['unnamed']} plans say that a Pending pod fits and name no unchecked rule")
    # The scheduler breaks ties at random, so a short run gets the same allowance as a run of 100.
    if len(seeds) - counts["agree"] > 0.02 * max(len(seeds), 100):
        problems.append("fewer than 98 % of the scenarios agree with kube-scheduler")
    if not 0 < counts["pending"] < len(seeds):
        problems.append("the scenarios do not cover both outcomes")
    return problems
