# SPDX-License-Identifier: BSD-2-Clause
"""An independent model of a node drain that htidb plans. It reads the nodes of the pods from the input, not from the plan."""

import collections

EVICTIONS = ("move-pod", "stop-pod")
COMPONENTS = ("pd", "tikv", "tidb", "tiflash", "ticdc", "tiproxy", "pump")


def replay_replacement(nodes, cordoned, replaced, steps):
    """Each member and store of the nodes leaves, and each set ends with its size. No set ever lacks two pods."""
    removed, change = set(), collections.Counter()
    for step in steps:
        name, group = step["subject"]["name"], step["subject"].get("group")
        if step["action"] == "cordon-node":
            cordoned.add(name)
        elif cordoned != nodes:
            return f"step {step['n']} comes before all nodes are cordoned"
        elif step["action"] in ("scale-in", "scale-out"):
            change[group] += 1 if step["action"] == "scale-out" else -1
            removed |= {name} if step["action"] == "scale-in" else set()
            if change[group] < -1:
                return f"step {step['n']} removes a second pod of {group}"
    if replaced - removed:
        return f"it does not replace {sorted(replaced - removed)}"
    return next((f"{group} ends with {count:+} pods" for group, count in change.items() if count), None)


def replay(pods, words, plan, unschedulable):
    """None, or the rule that the plan breaks. `pods` are the Pod objects of the cluster, and `unschedulable` names its cordoned nodes."""
    if plan["result"] == "blocked":
        return "a blocked drain has steps" if plan["steps"] else None
    words = [part for word in words for part in word.split("=", 1)]
    nodes = {value for option, value in zip(words, words[1:], strict=False) if option == "--node"}
    component_of = {pod["metadata"]["name"]: pod["metadata"].get("labels", {}).get("app.kubernetes.io/component") for pod in pods}
    drained = {pod["metadata"]["name"] for pod in pods if pod["spec"].get("nodeName") in nodes}
    drained = {name for name in drained if component_of[name] in COMPONENTS}
    if "--permanent" in words:
        return replay_replacement(nodes, nodes & unschedulable, {name for name in drained if component_of[name] in ("pd", "tikv", "tiflash")}, plan["steps"])
    cordoned, evicted = set(), set()
    for step in plan["steps"]:
        name = step["subject"]["name"]
        if step["action"] == "cordon-node":
            cordoned.add(name)
        elif cordoned != nodes:
            return f"step {step['n']} comes before all nodes are cordoned"
        elif step["action"] in EVICTIONS:
            evicted.add(name)
        elif evicted:
            return f"step {step['n']} moves leaders after the drain has started"
    if evicted != drained:
        return f"it evicts {sorted(evicted)}, but the nodes run {sorted(drained)}"
    members = {name for name, component in component_of.items() if component == "pd"}
    if members & evicted and 2 * len(members - evicted) <= len(members) and "--allow-unsafe" not in words:
        return "PD loses its majority"
    return None
