# SPDX-License-Identifier: BSD-2-Clause
"""Checks that the conditions of hfdb's watch scripts are false before their steps and true at the end.

    fdb_watch_test.py --bin DIR

The conditions are run with jq on the sample cluster, and on the state that --write-state says the plan leaves."""
import argparse
import copy
import functools
import json
import pathlib
import shlex
import shutil
import subprocess
import sys
import tempfile

import yaml

SAMPLE = pathlib.Path(__file__).resolve().parents[2] / "data/fdb/density"
EDITS = ["processes.general.customParameters=[knob_x=1]", "storageServersPerPod=2", "logGroup=other"]
KINDS = {"pod": "Pod", "pvc": "PersistentVolumeClaim", "service": "Service"}
# These steps leave evidence outside the operator's status, so they cannot look done while the operator idles.
OBSERVED = {"mark-for-removal", "delete-pod", "kill-processes", "exclude", "change-coordinators",
            "delete-process-group-resources", "drop-process-group"}


def read_state(cluster, objects, status):
    return {"cluster": yaml.safe_load(cluster.read_text()), "objects": json.loads(objects.read_text())["items"], "status": json.loads(status.read_text())}


@functools.cache
def jq_accepts(command, text):
    """Many steps share a condition, and jq is slow to start."""
    done = subprocess.run(command, input=text, capture_output=True, text=True, check=False)
    assert done.returncode in (0, 1), (command, done.stderr)
    return done.returncode == 0


def holds(gate, state):
    """None if the state lacks the object that the condition reads."""
    words = shlex.split(gate["command"].removeprefix("answer=$("))
    if words[0] == "fdbcli":
        document = state["status"]
    elif words[4] == "foundationdbcluster":
        document = state["cluster"]
    elif words[4] == "configmap":
        return None
    else:
        kinds = [KINDS[kind] for kind in words[4].split(",")]
        document = {"items": [item for item in state["objects"] if item["kind"] in kinds]}
    return jq_accepts(tuple(words[words.index("jq"):]), json.dumps(document, default=str))


def with_generations(state, spec, generation, generations):
    state = copy.deepcopy(state)
    state["cluster"]["spec"] = spec
    state["cluster"]["metadata"]["generation"] = generation
    state["cluster"]["status"]["generations"] = generations
    return state


def check(binary, edit, folder):
    files = [SAMPLE / name for name in ("cluster.yaml", "pods.json", "status.json")]
    command = [binary, "plan", "--current", files[0], "--kube", files[1], "--status", files[2], "--set", edit, "--json", "--write-state", folder]
    steps = json.loads(subprocess.run(command, capture_output=True, text=True, check=True).stdout)["steps"]
    start = read_state(*files)
    end = read_state(*(folder / name for name in ("cluster.yaml", "kube.json", "status.json")))
    old, spec = start["cluster"]["metadata"]["generation"], end["cluster"]["spec"]
    unedited = with_generations(start, start["cluster"]["spec"], old, {"reconciled": old})
    unseen = with_generations(start, spec, old + 1, {"reconciled": old})
    idle = with_generations(start, spec, old + 1, {"reconciled": old, "hasUnhealthyProcess": old + 1})
    done = with_generations(end, spec, old + 1, {"reconciled": old + 1})

    def passes(step, state):
        return all(holds(gate, state) is not False for gate in step["done_when"])

    if passes(steps[0], unedited) or passes(steps[0], unseen):
        yield "the first step passes before the operator has seen the edit"
    for step in steps:
        if not step.get("done_when"):
            yield f"step {step['n']} has no condition"
        elif (step["action"] in OBSERVED or step is steps[-1]) and passes(step, idle):
            yield f"step {step['n']} ({step['action']}) passes although the operator has done nothing"
        elif not passes(step, done):
            yield f"step {step['n']} ({step['action']}) does not pass at the end: {[g['text'] for g in step['done_when'] if holds(g, done) is False]}"


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--bin", required=True, type=pathlib.Path)
    args = parser.parse_args()
    if not shutil.which("jq"):
        print("skipped: jq is not installed")
        return 77
    with tempfile.TemporaryDirectory() as folder:
        problems = [f"{edit}: {text}" for i, edit in enumerate(EDITS) for text in check(args.bin / "hfdb", edit, pathlib.Path(folder, str(i)))]
    print("\n".join(problems) or f"{len(EDITS)} plans checked")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
