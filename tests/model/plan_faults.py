# SPDX-License-Identifier: BSD-2-Clause
"""Measures from the JSON of a Ganeti plan what hbal ranks above its aim: the goals that it leaves unmet, and the harm of its steps."""
import collections
import re

NEARLY_FULL = 0.95


def warnings_of(plan, *codes):
    return [warning for warning in plan.get("warnings", []) if warning["code"] in codes]


def online_nodes(plan, moment):
    return {name: node for name, node in plan[moment].items() if not node.get("offline")}


def volume_groups(node):
    """The used and the total bytes. The drbd8 and the lvm-vg unit of one name are one volume group."""
    gauges = node.get("storage_bytes", {"/disk": node["disk_bytes"]})
    return {unit.split("/", 1)[1]: [gauge["used"], gauge["total"]] for unit, gauge in gauges.items()
            if gauge["total"] and unit.startswith(("drbd8/", "lvm-vg/", "/"))}


def placement_faults(plan):
    """Their number, and then their amount."""
    offline = [node for node in plan["after"].values() if node.get("offline")]
    left = sum(node["primaries"] + node["secondaries"] for node in offline)
    failing = [node for node in online_nodes(plan, "after").values() if not node["n_plus_one"]]
    lack = sum((node["memory_bytes"]["used"] + node["memory_reserved_bytes"]) / node["memory_bytes"]["total"] - 1 for node in failing)
    others = len(warnings_of(plan, "EXCLUSION_CONFLICT", "RATIO_EXCEEDED"))
    return left + len(failing) + others, round(left + sum(node["primaries"] for node in offline) + lack + others, 4)


def space_faults(plan):
    """Their number, and then their amount."""
    shares = [used / total for node in online_nodes(plan, "after").values() for used, total in volume_groups(node).values()]
    excess = [share - NEARLY_FULL for share in shares if share >= NEARLY_FULL]
    return len(excess), round(sum(excess), 6)


def filling_steps(plan):
    groups = {name: volume_groups(node) for name, node in online_nodes(plan, "before").items()}
    count = 0
    for step in plan["steps"]:
        amounts = collections.Counter()
        for unit, size in step["ganeti"].get("storage_units", {"/disk": step["cost"]["bytes"]}).items():
            amounts[unit.split("/", 1)[1]] += size
        before, after = set(step["from"].values()), set(step["to"].values())
        for name in (before ^ after) & groups.keys():
            for group in amounts.keys() & groups[name].keys():
                gauge = groups[name][group]
                gauge[0] += amounts[group] if name in after else -amounts[group]
                count += name in after and amounts[group] > 0 and gauge[0] >= NEARLY_FULL * gauge[1]
    return count


def lacking_memory(plan):
    """The MiB that the steps add to what the online nodes lack for N+1, also while an instance passes through its secondary node."""
    guests = {name: dict(guest) for name, guest in plan["objects"]["instance"].items()}
    free = collections.Counter({name: node["memory_bytes"]["total"] - node["memory_bytes"]["used"] for name, node in plan["before"].items()})

    def shortfall(node):
        peers = collections.Counter()
        for guest in guests.values():
            peers[guest["primary"]] += guest["memory_bytes"] * (guest.get("secondary") == node)
        return max(0, max(peers.values()) - free[node] + 2**20)

    added = 0
    for step in plan["steps"]:
        guest, old, new = guests[step["subject"]["name"]], step["from"], step["to"]
        nodes = {*old.values(), *new.values()} & online_nodes(plan, "before").keys()
        first = {node: shortfall(node) for node in nodes}
        deepest = dict(first)
        passes_through = "secondary" in old and old["secondary"] == new["secondary"]
        for place in [{"primary": old.get("secondary"), "secondary": old["primary"]}] * passes_through + [new]:
            free[guest["primary"]] += guest["memory_bytes"]
            guest.update(place)
            free[guest["primary"]] -= guest["memory_bytes"]
            deepest = {node: max(mib, shortfall(node)) for node, mib in deepest.items()}
        added += sum(deepest[node] - first[node] for node in nodes)
    return added >> 20


def nodes_without_takeover(*codes):
    """The warnings list the nodes, as in "if one of a, b, c and 2 more fails"."""
    def count(plan):
        lists = [re.match(r"if (?:one of )?(.*?)(?: and (\d+) more)? fails", warning["text"]) for warning in warnings_of(plan, *codes)]
        return sum(len(re.split(", | and ", found[1])) + int(found[2] or 0) for found in lists)
    return count


def count_of(*codes):
    return lambda plan: len(warnings_of(plan, *codes))


# The words with which the note of a plan names a rule, and how far a plan is from keeping it.
RULES = {
    "leaves fewer instances on the drained nodes": lambda plan: len(plan.get("blocked", [])),
    "fixes more placement rules": count_of("RULE_BROKEN"),
    "leaves fewer N+1 failures": placement_faults,
    "lets the other nodes take over": nodes_without_takeover("NO_TAKEOVER", "NO_TAKEOVER_NOW"),
    "leaves the storage units less nearly full": space_faults,
    "leaves fewer location conflicts": count_of("LOCATION_CONFLICT"),
    "takes less of the memory that the nodes need for N+1": lacking_memory,
    "keeps the capacity to take over": nodes_without_takeover("NO_TAKEOVER", "NO_TAKEOVER_MEANWHILE"),
    "fills fewer storage units": filling_steps,
}


def kept_rules(plan, greedy):
    """The rules that the plan's note names, and on which it is measurably better than the greedy plan."""
    note = " ".join(note["text"] for note in plan.get("notes", []) if note["code"] == "MINIMIZED")
    return [words for words, measure in RULES.items() if words in note and measure(plan) < measure(greedy)]
