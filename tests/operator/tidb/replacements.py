#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Compares the plans of volume replacements with what the running TiDB Operator v1.6.6 did.

tests/kubernetes/record_replacements.py has made the recording. Each component must have the same events in the same order,
from the edit on, and from each moment at which a store was Offline.
"""
import argparse
import pathlib
import re
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent))
import recordings  # noqa: E402

SUBSTEPS = {r"delete .*store.* in PD": "store-delete", r"delete member ": "member-delete", r"evict leaders ": "evict",
            r"delete PVC ([\w-]+)$": "claim-delete", r"delete StatefulSet ([\w-]+)": "set-delete"}
POD_EVENTS = {"scale-out": ["create"], "scale-in": ["delete"], "restart-pod": ["delete", "create"]}


def planned_events(plan):
    for step in plan["steps"]:
        pod = step["subject"]["name"]
        for text in step.get("substeps", []):
            for pattern, verb in SUBSTEPS.items():
                if match := re.match(pattern, text):
                    yield verb, match[1] if match.groups() else pod
        yield from ((verb, pod) for verb in POD_EVENTS.get(step["action"], []))


def without_last_return(events, plan):
    """One step stands for the replacement of TiKV's last spare pod, and for the removal of its empty successor."""
    for step in plan["steps"]:
        if step["reason"]["code"] == "VOLUME_REPLACED" and any(text.startswith("lower replicas") for text in step.get("substeps", [])):
            pod = step["subject"]["name"]
            end = events.index(("delete", pod)) + 1
            assert [event for event in events if event[1] == pod][-1] == ("delete", pod), f"{pod} stays"
            return events[:end] + [event for event in events[end:] if event[1] != pod]
    return events


def events_under_way(snapshot):
    """A step stays in the plan until its pod is gone or Ready, so the plan also has these earlier events."""
    for kind, verb in (("PersistentVolumeClaim", "claim-delete"), ("Pod", "delete")):
        yield from ((verb, item["metadata"]["name"]) for item in snapshot["kube"] if item["kind"] == kind and "deletionTimestamp" in item["metadata"])
    yield from (("create", item["metadata"]["name"]) for item in snapshot["kube"] if item["kind"] == "Pod" and item["status"]["phase"] == "Pending")


def plan_at(program, record, snapshot):
    container = {"name": "tidb-operator", "command": ["tidb-controller-manager", *record["flags"]]}
    operator = {"kind": "Deployment", "metadata": {"name": "operator"}, "spec": {"template": {"spec": {"containers": [container]}}}}
    now = max(item["metadata"]["creationTimestamp"] for item in snapshot["kube"])
    return recordings.plan_of(program, {"now": now, "options": [], "current": snapshot["current"], "desired": {"spec": record["edit"]},
                                        "kube": [*snapshot["kube"], operator]})


def differences(program, record, snapshot):
    plan = plan_at(program, record, snapshot)
    if "error" in plan:
        yield plan["error"]
        return
    seen = without_last_return([*events_under_way(snapshot), *map(tuple, record["events"][snapshot["position"]:])], plan)
    for component in ("pd", "tikv", "tidb"):
        planned, actual = ([" ".join(event) for event in events if f"demo-{component}" in event[1]] for events in (planned_events(plan), seen))
        if planned != actual:
            yield f"\n  plan:     {', '.join(planned)}\n  operator: {', '.join(actual)}"


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", required=True, type=pathlib.Path)
    parser.add_argument("file", nargs="?", default=recordings.HERE / "replacements.jsonl.xz")
    options = parser.parse_args()

    records = list(recordings.read([options.file]))
    moments = [(record, snapshot) for record in records for snapshot in record["snapshots"]]
    problems = [f"{record['name']} after {snapshot['position']} events: {text}"
                for record, snapshot in moments for text in differences(options.bin / "htidb", record, snapshot)]
    print(*problems, f"{len(records)} scenarios, {len(moments)} plans, {len(problems)} problems", sep="\n")
    return 1 if problems or not records else 0


if __name__ == "__main__":
    sys.exit(main())
