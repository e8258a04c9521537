# SPDX-License-Identifier: BSD-2-Clause
"""Runs htidb on the record of a scenario.

A record has the scenario, the snapshots, htidb's arguments, the performed steps and the outcome, or else the error of the harness. It has no
verdict, so any later htidb can be judged by it. fdb/recording.py reads and writes the files."""
import json
import pathlib
import tempfile

import harness

EVICTIONS = "scheduler-config-evict-leader-scheduler.json"
# These actions do nothing to a running server.
BOOKKEEPING = ("create-configmap", "update-configmap", "delete-configmap", "create-service", "create-discovery", "update-template", "maintain-node")


def extract(record, state, directory, without=None):
    """Writes the inputs of one snapshot, and returns the arguments that name them from within `directory`."""
    snapshot = record["snapshots"][state]
    (directory / state).mkdir(parents=True, exist_ok=True)
    for name, text in snapshot["files"].items():
        if name != without:
            (directory / state / name).write_text(text)
    if "desired" in record:
        (directory / "desired.json").write_text(json.dumps(record["desired"], indent=1))
    return [f"--current={state}", f"--now={snapshot['now']}"]


def run(record, state, arguments, without=None):
    with tempfile.TemporaryDirectory() as directory:
        return harness.plan("htidb", *arguments, *extract(record, state, pathlib.Path(directory), without), cwd=directory)


def plan(record):
    return run(record, "before", record["arguments"])


def reports(record):
    """Yields each state with its health report, and again without the optional list of evicted stores."""
    for state in record["snapshots"]:
        for without in [None, EVICTIONS] if EVICTIONS in record["snapshots"][state]["files"] else [None]:
            yield state, without, run(record, state, ["status"], without)


def steps_of(plan):
    return [[step["action"], *(one["name"] for one in [step["subject"], *step.get("targets", [])])]
            for step in plan["steps"] if step["action"] not in BOOKKEEPING]
