# SPDX-License-Identifier: BSD-2-Clause
"""Compares the steps of a plan with the observed events and pauses."""
import dataclasses
import itertools

from .manifests import REMOVAL_INTERVAL_SECONDS

VERBS = {"create-pod": "create", "delete-pod": "delete", "delete-process-group-resources": "delete", "kill-processes": "restart",
         "exclude": "exclude", "include": "include", "change-coordinators": "coordinators", "configure-database": "configure"}
ROUND_SECONDS = REMOVAL_INTERVAL_SECONDS / 2
CAUSE_SECONDS = 5  # A recovery belongs to an action if it starts no later than this after it.
STALL_SECONDS = 30  # This is more than "a few seconds", even on a busy machine.


def pausing_steps(plan):
    return {number for warning in plan["warnings"] if warning["code"] == "recovery" for number in warning["steps"]}


def planned(plan):
    """Returns (verb, groups, whether the plan announces a recovery) for each step that can be observed."""
    pausing = pausing_steps(plan)
    return [(VERBS[step["action"]], [one["name"] for one in (step["subject"], *step.get("targets", [])) if one["kind"] != "cluster"], step["n"] in pausing)
            for step in plan["steps"] if step["action"] in VERBS]


def rounds(events):
    """Joins the events of one action, which reaches its pods one after the other."""
    joined = []
    for event in sorted(events, key=lambda event: event.time):
        if joined and joined[-1].verb == event.verb and event.time - joined[-1].time < ROUND_SECONDS:
            joined[-1].groups = sorted({*joined[-1].groups, *event.groups})
        else:
            joined.append(dataclasses.replace(event))
    return joined


def outline(actions, old_groups):
    """Leaves out the two things that the plan calls random: the IDs of new groups, and the order of zones in consecutive deletions."""
    lines = []
    for verb, run in itertools.groupby(actions, key=lambda action: action[0]):
        batches = [groups for _, groups, *_ in run]
        names = sorted(group if group in old_groups else f"new-{group.rpartition('-')[0]}" for groups in batches for group in groups)
        lines.append(f"{verb} {', '.join(names)}" + (f" in {len(batches)} rounds" if len(batches) > 1 else ""))
    return lines


def order_differences(plan, actions, old_groups):
    expected, actual = outline(planned(plan), old_groups), outline([(one.verb, one.groups) for one in actions], old_groups)
    return [f"planned: {ours}; observed: {theirs}" for ours, theirs in itertools.zip_longest(expected, actual, fillvalue="nothing") if ours != theirs]


def pause_differences(plan, actions, pauses, start):
    """Each announced recovery explains one pause. Two of them can share a pause, if the client does not commit between them."""
    recoveries = [pause for pause in pauses if pause.has_recovery]
    unexplained, remaining = list(recoveries), list(actions)
    for verb, _, is_announced in planned(plan):
        action = next((one for one in remaining if one.verb == verb), None)
        if action is None:
            continue
        remaining.remove(action)
        if not is_announced:
            continue
        nearby = [pause for pause in recoveries if pause.start - CAUSE_SECONDS <= action.time <= pause.end]
        if not nearby:
            yield f"the plan announces a recovery for '{verb}', but there was none"
        elif own := [pause for pause in nearby if pause in unexplained]:
            unexplained.remove(own[0])
    for pause in unexplained:
        yield f"the plan does not announce the recovery at {pause.start - start:.1f} s"
    for pause in pauses:
        if pause.end - pause.start > STALL_SECONDS:
            yield f"the client stalled for {pause.end - pause.start:.0f} s at {pause.start - start:.1f} s"
