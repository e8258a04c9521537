#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Compares htidb's plans for groups with recordings of TiDB Operator v2.0.0. recordings.py describes the files.

A plan matches if all of this holds:

- In each group, each phase adds, restarts, marks and removes the same instances as the operator's corresponding reconcile. New instances
  have random names, so they are only counted.
- A group waits for other components exactly if it did in the recording, and it starts after those components on both sides.
- The same Services, ConfigMaps and volumes change. If the operator updates instances in place, the plan has a step or a note for that.
- The plan blocks exactly the groups that the operator did not finish, or the whole edit if the API server rejected it.

No difference is excused. htidb does not plan SchedulerGroup, so a plan for it must say "Incomplete plan", and it is counted separately."""
import argparse
import collections
import sys

import recordings

OPERATOR = {"scale-out": "out", "cancel-offline": "out", "offline": "in", "delete": "in", "defer-delete": "mark"}
PLAN = {"scale-out": "out", "restart-pod": "restart", "scale-in": "in", "mark-instance": "mark"}
EFFECTS = {"update-configmap": "config-update", "update-service": "service-update", "expand-volume": "claim-resize"}
TITLES = {"PD": "pd", "TSO": "tso", "Scheduling": "scheduling", "TiFlash": "tiflash", "TiKV": "tikv"}
Move = collections.namedtuple("Move", "group time what instance")


def group_of(action):
    return f"{action['component']}/{action['group']}"


def suffix(name):
    return name.rsplit("-", 1)[-1]


def suspends(objects):
    return any(one["spec"].get("suspendAction", {}).get("suspendCompute") for one in objects)


def operator_moves(record):
    """An update is a restart if the operator then deletes the pod. In a group that never finishes, only completed moves count."""
    actions = [action | {"n": one["n"]} for one in record["passes"] for action in one["actions"]]
    if "component" in record:
        actions = [action | {"component": record["component"], "group": action["name"].rsplit("-", 1)[0]} for action in actions]
    did = {(action["do"], action.get("name")) for action in actions}
    removed, updated_at = set(), {}
    for action in actions:
        group, do, name, time = group_of(action), action["do"], action.get("name"), action["n"]
        is_stuck = record.get("objects") and group in record["end"]["unfinished"]
        if do == "update" and record.get("objects"):
            updated_at[name] = time
        elif do == "update" or do == "pod-delete" and name in updated_at:
            yield Move(group, updated_at.pop(name, time), "restart", name)
        elif do == "pod-delete" and name not in removed:
            yield Move(group, time, "stop", "all")
        elif do == "pod-create" and suspends(record["current"]) and time == 1 and ("scale-out", name) not in did:
            yield Move(group, time, "start", "all")
        elif do in OPERATOR and name not in removed:
            if not is_stuck or do == "defer-delete" or ("pod-create" if OPERATOR[do] == "out" else "pod-delete", name) in did:
                yield Move(group, time, OPERATOR[do], name)
            if OPERATOR[do] == "in":
                removed.add(name)


def plan_moves(plan):
    whole_group = {"create-statefulset": ("out", "new"), "stop-pods": ("stop", "all"), "start-pods": ("start", "all")}
    for step in plan["steps"]:
        group, action = step["subject"]["group"], step["action"]
        if action in PLAN:
            yield Move(group, step["phase"], PLAN[action], step["subject"]["name"])
        elif action in whole_group:
            yield from [Move(group, step["phase"], *whole_group[action])] * int(step["detail"].split()[-1])


def by_group(record, moves):
    """For each group, a list with the sorted moves of each reconcile or phase."""
    known = {suffix(item["metadata"]["name"]) for item in record["kube"]["items"]} | {"all"}
    groups = collections.defaultdict(lambda: collections.defaultdict(list))
    for move in moves:
        groups[move.group][move.time].append((move.what, suffix(move.instance) if suffix(move.instance) in known else "new"))
    return {group: [sorted(times[time]) for time in sorted(times)] for group, times in groups.items()}


def order_difference(record, plan, theirs, ours):
    waits = {step["subject"]["group"]: step["waits_for"][0]["text"].replace(",", "").split()
             for step in plan["steps"] if step["action"] == "update-template" and step.get("waits_for")}
    for group in {move.group for move in theirs}:
        first = min(one["n"] for one in record["passes"] for action in one["actions"]
                    if group_of(action) == group and action["do"] in ("update", *OPERATOR, "pod-delete", "pod-create"))
        if (first > 1) != (group in waits):
            return f"{group}: only the {'operator' if first > 1 else 'plan'} waits for other components"
        awaited = {TITLES[word] for word in waits.get(group, []) if word in TITLES}
        for side, moves in (("operator", theirs), ("plan", ours)):
            start = min(move.time for move in moves if move.group == group)
            if any(move.time >= start for move in moves if move.group.split("/")[0] in awaited):
                return f"{group}: the {side} does not wait for {sorted(awaited)}"
    return None


def effect_difference(record, plan, moves):
    """A restart includes the new ConfigMap of its pod. A blocked group stops in the middle of its effects."""
    restarted = {move.instance for move in moves if move.what == "restart"}
    actions = [action for action in recordings.actions(record) if group_of(action) not in record["end"]["unfinished"]]
    steps = {(step["subject"]["group"], EFFECTS[step["action"]]) for step in plan["steps"]
             if step["action"] in EFFECTS and step["subject"]["group"] not in record["end"]["unfinished"]}
    for group, effect in sorted(steps - {(group_of(action), action["do"]) for action in actions}):
        return f"{group}: only the plan has {effect}"
    notes = [note["subject"]["name"] for note in plan["warnings"] if note["code"] in ("N-IN-PLACE", "W-NOT-PLANNED")]
    for action in actions:
        group, do = group_of(action), action["do"]
        own = [path for path in notes if path.lower().startswith(group.replace("/", "group/") + ".")]
        new_pd_address = any(path.startswith("PDGroup/") and path.endswith("ports.client") for path in notes)
        inherits = new_pd_address or action["component"] == "tidb" and any(path.endswith(".bootstrapSQL") for path in notes)
        is_explained = {
            "service-update": False,
            "claim-resize": any(path.endswith(".storage") for path in own),
            "claim-class": any(path.endswith(".volumeAttributesClassName") for path in own),
            "config-update": action.get("name") in restarted or inherits,
            "pod-update": own or inherits,
            "update": action.get("name") in restarted or own or group in dict(steps) or any(path.startswith("Cluster/") for path in notes),
        }
        if not is_explained.get(do, True) and (group, do) not in steps:
            return f"{group}: only the operator has {do}"
    if record["kind"] == "field" and notes and not recordings.actions(record) and not is_incomplete(plan):
        return f"the plan says that {notes[0]} applies in place, but the operator does nothing"
    return None


def is_incomplete(plan):
    return plan["headline"].startswith("Incomplete plan")


def says_no_changes(record, plan):
    is_quiet = plan["result"] == "no_change" or plan["headline"].startswith("No changes")
    return is_quiet and bool(recordings.actions(record) or record.get("rejected"))


def difference(record, plan):
    if "error" in plan:
        return plan["error"]
    rejects = any(block["code"] == "B-IMMUTABLE" for block in plan["blocked"])
    if rejects or record.get("rejected"):
        return None if rejects and record.get("rejected") and not plan["steps"] else f"API server: {record.get('rejected', 'accepted')}"
    theirs, ours = list(operator_moves(record)), list(plan_moves(plan))
    if "component" in record:  # Only one group's updater was recorded.
        ours = [move for move in ours if move.group.startswith(record["component"] + "/")]
    operator, planned = by_group(record, theirs), by_group(record, ours)
    for group in sorted(operator.keys() | planned.keys()):
        if operator.get(group) != planned.get(group):
            return f"{group}:\n    operator {operator.get(group)}\n    plan     {planned.get(group)}"
    if not record.get("objects"):
        return None
    if "while_paused" in record and (record["while_paused"] or all(one["code"] != "W-PAUSED" for one in plan["warnings"])):
        return "the pause is not planned as it was recorded"
    # The operator finishes an edit that it only ignores, although the goal is not reached.
    blocked = sorted({block["subject"]["group"] for block in plan["blocked"] if block.get("gate") != "goal"})
    if blocked != record["end"]["unfinished"] and not suspends(record["desired"]):
        return f"the plan blocks {blocked}, but the operator does not finish {record['end']['unfinished']}"
    return order_difference(record, plan, theirs, ours) or effect_difference(record, plan, theirs)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--bin", required=True, help="the directory of htidb")
    parser.add_argument("--seed", action="append", help="only the scenarios with this seed")
    parser.add_argument("files", nargs="*")
    options = parser.parse_args()
    counts = collections.Counter()
    for record, plan in recordings.planned(options.bin, recordings.selected(options, "recorded_v2")):
        counts["all"] += 1
        problem = difference(record, plan)
        is_planned = "error" not in plan
        if is_planned and says_no_changes(record, plan):
            counts["false"] += 1
            problem = f'"No changes", but {problem}'
        counts["incomplete"] += is_planned and is_incomplete(plan)
        if problem and is_planned and is_incomplete(plan) and record.get("field", "").startswith("SchedulerGroup."):
            counts["not planned"] += 1
            continue
        counts["different" if problem else "same"] += 1
        if problem:
            print(f"{recordings.title(record)}: {problem}")
    print(f"{counts['all']} scenarios: {counts['same']} same, {counts['different']} different, {counts['not planned']} of SchedulerGroup; "
          f"{counts['false']} with a false \"No changes\", {counts['incomplete']} with \"Incomplete plan\"")
    return 1 if counts["different"] or not counts["same"] else 0


if __name__ == "__main__":
    sys.exit(main())
