#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Compares the route search with an enumeration, on rejected combinations of two or three edits.

The enumeration plans every order and grouping of the edits with --write-state. Each printed route is followed twice: as its command, and as the
files of --stages. Half of the combinations are given as a manifest.
"""
import argparse
import itertools
import json
import re
import shlex
import sys
import tempfile
from collections import Counter
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "support"))
import harness
from laws.laws import with_nodes
from laws.trials import STOP, Case, Question, plan

ANCHORS = {"fdb": "minor-upgrade", "tidb": "larger-disks"}


def has_accepted_order(case, edits, inputs=None):
    if case.ask(plan(*edits), inputs).level < STOP:
        return True
    firsts = (first for size in range(1, len(edits)) for first in itertools.combinations(edits, size))
    return any(case.ask(plan(*first), inputs).level < STOP
               and has_accepted_order(case, [edit for edit in edits if edit not in first], case.state(plan(*first), inputs)) for first in firsts)


def rejected_combinations(case):
    """No order saves most random combinations. So most are drawn around an edit that often needs a stage of its own, from the edits that may follow it."""
    draw = case.random("combinations")
    active = [edit for edit in case.all_edits if edit.kind != "idle"]
    routine = [edit for edit in active if edit.kind == "routine"]

    def is_rejected(edits):
        paths = [path for edit in edits for path in edit.values]
        return len(paths) == len(set(paths)) and case.ask(plan(*edits)).verdict in ("blocked", "unsafe")

    (anchor,) = (edit for edit in active if edit.name == ANCHORS[case.db])
    partners = draw.sample(active, len(active)) if case.ask(plan(anchor)).level < STOP else []
    for partner in partners:
        if is_rejected([anchor, partner]) and case.ask(plan(partner), case.state(plan(anchor))).level < STOP:
            yield [partner, anchor]
            yield from filter(is_rejected, (draw.sample([anchor, partner, third], 3) for third in draw.sample(routine, 3)))
    yield from filter(is_rejected, (draw.sample(active, size) for size in (2, 3, 3)))


def question_for(case, edits, as_manifest):
    if not as_manifest or any(edit.adds_object for edit in edits):
        return plan(*edits)
    resource = case.cluster.files()["cluster"]
    for edit in edits:
        resource = edit.applied_to(resource)
    return Question(plan(*edits).name, ["plan", "--desired", case.save("desired.json", json.dumps(resource))])


def fault_with_nodes(case, question, route):
    """The route starts with nodes to add. With these, it must need no others."""
    counts = {zone: int(count) for count, zone in re.findall(r"(\d+) in (zone-.)", route["text"])}
    answer = case.ask(question, with_nodes(case, counts))
    again = answer.document.get("route")
    if answer.level == STOP and (not again or again["text"].startswith("add ")):
        return f"with its nodes, the edit gives {answer} and the route {again}"
    return None


def fault_of_route(case, question, route, directory):
    if route["text"].startswith("add "):
        return fault_with_nodes(case, question, route)

    pasted = case.run(*shlex.split(route["command"]), "--json")
    verdicts = [stage["verdict"] for stage in pasted.document.get("stages", [pasted.document])]
    if verdicts != [stage["verdict"] for stage in route["stages"]] or pasted.level == STOP:
        return f"its command gives {pasted}, with the stages {verdicts}"

    state, files = None, sorted(directory.glob("*.yaml"))
    for file in files:
        stage = Question(file.name, ["plan", f"--desired={file}", *{"--permanent"} & set(route["command"].split())])
        if case.ask(stage, state).level == STOP:
            return f"{file.name} gives {case.ask(stage, state)}"
        state = case.state(stage, state)
    if not files:
        return "no file is written"

    again = Question("again", [word.replace("--set=+", "--set=") for word in question.words])
    if not route["end_differs"] and (rest := case.ask(again, state).document.get("differences")):
        return f"its end differs from the request: {rest}"
    return None


def judge(case, edits, counts):
    question, directory = question_for(case, edits, counts["rejected"] % 2), case.new_path("stages")
    # A stage that holds a label of the manifest back repeats its value.
    route = case.ask(question, None, f"--stages={directory}", "--show-values").document.get("route")
    has_order = has_accepted_order(case, edits)
    counts.update(rejected=1, orders=has_order, found=has_order and bool(route), routes=bool(route))
    if has_order and not route:
        print(f"MISSED {case.key}: {question.name}", flush=True)
    if fault := route and fault_of_route(case, question, route, directory):
        counts["broken"] += 1
        print(f"BROKEN {case.key}: {question.name}: {fault}\n  {route['command']}", flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=8, help="of rejected combinations")
    parser.add_argument("--keep", type=Path, help="a new directory for the clusters")
    options = harness.parse_args(parser)

    counts, number = Counter(), 0
    with tempfile.TemporaryDirectory() as work:
        while counts["rejected"] < options.count:
            case = Case(Path(options.keep or work, str(number)), ["fdb", "tidb"][number % 2], options.seed, number)
            for edits in itertools.islice(rejected_combinations(case), options.count - counts["rejected"]):
                judge(case, edits, counts)
            number += 1
    print(f"{counts['rejected']} rejected combinations. {counts['orders']} have an accepted order, and {counts['found']} of these get a route. "
          f"{counts['broken']} of all {counts['routes']} routes fail.")
    return 0 if counts["found"] >= 0.95 * counts["orders"] > 0 and not counts["broken"] else 1


if __name__ == "__main__":
    sys.exit(main())
