#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""stored_values.py --bin DIR: invalid values that earlier releases stored keep their meaning, and are an error in any other file.

Those releases copied such values from the user's manifest without a check. This test inserts them into the directories that they stored.
"""
import argparse
import json
import pathlib
import sys

import commands
import observe

TIDB_STATE = f"htidb plan {commands.TIDB_STATE} --now 0"
FDB_STATE = f"hfdb plan {commands.FDB_STATE}"
TIDB_SAVED = "htidb plan --current stored/saved-tidb"
FDB_SAVED = "hfdb plan --current stored/saved-fdb"
TIDB_CURRENT, TIDB_DESIRED = "tidb-state/current.yaml", "tidb-state/desired.yaml"


def in_spec(file, text):
    """An edit is a file, a text in it, and its replacement."""
    return (file, "\nspec:\n", f"\nspec:\n{text}\n") if file.endswith(".yaml") else (file, '"spec":{', f'"spec":{{{text},')


def saved_set(directory, assignment):
    return f"{directory}/index.json", '"set":[]', f'"set":["{assignment}"]'


SUSPENDED = in_spec(TIDB_DESIRED, '  suspendAction:\n    suspendStatefulSet: "yes"')
SIDECAR = in_spec("fdb-state/cluster.yaml", '  sidecarContainer:\n    enableReadinessProbe: "yes"')
PAUSED = in_spec("saved-tidb/desired.json", '"paused":"yes"')
# The edits leave the steps of the command as they are.
ACCEPTED = [
    (TIDB_STATE, [SUSPENDED]),
    (TIDB_STATE, [in_spec(file, '  paused: "on"') for file in (TIDB_CURRENT, TIDB_DESIRED)]),
    (TIDB_STATE, [in_spec(file, '  podSecurityContext:\n    runAsUser: "1_000"\n    sysctls: none') for file in (TIDB_CURRENT, TIDB_DESIRED)]),
    (TIDB_STATE, [(TIDB_DESIRED, "\nmetadata:\n", "\nmetadata:\n  labels:\n    tier: 1\n")]),
    (FDB_STATE, [SIDECAR]),
    (f"{FDB_STATE} --set processCounts.log=5", [SIDECAR]),
    (TIDB_SAVED, [PAUSED]),
    (TIDB_SAVED, [saved_set("saved-tidb", "paused=maybe")]),
    (FDB_SAVED, [in_spec("saved-fdb/current.json", '"updatePodsByReplacement":"yes"')]),
    (FDB_SAVED, [saved_set("saved-fdb", "sidecarContainer.enableReadinessProbe=maybe")]),
]
# The last edit, or the command, shows that an earlier release did not store the value.
REJECTED = [
    (TIDB_STATE, [SUSPENDED, (TIDB_DESIRED, "\nspec:\n", "\n# Edited.\nspec:\n")]),
    (TIDB_STATE, [SUSPENDED, ("tidb-state/kube.json", "{", "{\n    ")]),
    (f"{TIDB_STATE} --set paused=maybe", []),
    (FDB_STATE, [SIDECAR, ("fdb-state/cluster.yaml", "\nmetadata:\n", '\nmetadata:\n  resourceVersion: "7"\n')]),
    (TIDB_SAVED, [PAUSED, ("saved-tidb/index.json", '"set":', '"sha256":{},"set":')]),
    (f"{TIDB_SAVED} --set paused=maybe", []),
    (f"{FDB_SAVED} --set sidecarContainer.enableReadinessProbe=maybe", []),
]


def run_edited(programs, release, command, edits):
    with observe.workspace(programs, release) as (run, directory):
        for name, old, new in edits:
            file = directory / "stored" / name
            text = file.read_text()
            assert old in text, f"{name} lacks {old!r}"
            file.write_text(text.replace(old, new, 1))
        return run(f"{command} --json --fail-on never")


def steps(done):
    return [(step["action"], step["subject"]) for step in json.loads(done.stdout)["steps"]]


def problems_of(programs, release):
    def is_applicable(command):
        return all((release / word).exists() for word in command.split() if word.startswith("stored/"))

    for command, edits in (case for case in ACCEPTED if is_applicable(case[0])):
        clean, done = run_edited(programs, release, command, []), run_edited(programs, release, command, edits)
        if done.returncode != clean.returncode or done.returncode == 1:
            yield f"{edits} does not open: {done.stderr}"
        elif steps(done) != steps(clean) or "A-STORED-VALUE" not in done.stdout or "A-STORED-VALUE" in clean.stdout:
            yield f"{edits} changes the steps, or the plan does not report it"
    for command, edits in (case for case in REJECTED if is_applicable(case[0])):
        done = run_edited(programs, release, command, edits)
        if done.returncode != 1 or "expected true or false" not in done.stdout + done.stderr:
            yield f"{command} accepts {edits}: {done.stderr}"


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", type=lambda text: pathlib.Path(text).resolve(), required=True)
    programs = parser.parse_args().bin
    # Later releases check the values before they store them.
    releases = [release for release in observe.RELEASES if release.name.endswith(("5d5f29b4", "81da0b17"))]
    problems = [f"{release.name}: {problem}" for release in releases for problem in problems_of(programs, release)]
    print("\n".join(problems) or f"{len(ACCEPTED)} stored values open, {len(REJECTED)} others are rejected")
    return 1 if problems or not releases else 0


if __name__ == "__main__":
    sys.exit(main())
