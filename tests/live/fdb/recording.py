# SPDX-License-Identifier: BSD-2-Clause
"""A recording has one JSON line for each scenario: hfdb's inputs and arguments, and the observed outcome or the harness's error.

Its moments have the inputs and arguments of later times during the change."""
import json
import lzma
import pathlib
import tempfile

import harness


def open_text(path, mode):
    return (lzma.open if path.suffix == ".xz" else open)(path, mode + "t", encoding="utf-8")


def read(path):
    with open_text(path, "r") as lines:
        return sorted(map(json.loads, lines), key=lambda record: record["scenario"]["seed"])


def write(path, records, mode="w"):
    with open_text(path, mode) as lines:
        lines.writelines(json.dumps(record, separators=(",", ":")) + "\n" for record in records)


def extract(record, directory):
    for name, document in record["inputs"].items():
        (directory / name).write_text(json.dumps(document) + "\n")


def plans(record):
    """Returns the plan that a user gets, and the plan to perform, which differs if the first is blocked."""
    with tempfile.TemporaryDirectory() as directory:
        extract(record, pathlib.Path(directory))
        # The inputs have no Deployment, and perform.py waits for each pod as this release does.
        arguments = [*record["arguments"], "--operator-version=2.33.0"]
        plan = harness.plan("hfdb", *arguments, cwd=directory)
        return plan, harness.plan("hfdb", *arguments, "--allow-unsafe", cwd=directory) if plan["verdict"] == "blocked" else plan


def reports(record, plan):
    """Yields the report of `hfdb status` and the exit status of `hplan check` for each moment."""
    for moment in record.get("moments", []):
        with tempfile.TemporaryDirectory() as directory:
            extract({"inputs": moment["inputs"] | {"plan.json": plan}}, pathlib.Path(directory))
            status = harness.run("hfdb", "status", *moment["arguments"], "--json", status=(0, 1, 3), cwd=directory)
            check = harness.run("hplan", "check", *moment["arguments"], "plan.json", status=(0, 1, 3), cwd=directory)
            yield None if status.returncode == 1 else json.loads(status.stdout), check.returncode
