# SPDX-License-Identifier: BSD-2-Clause
"""A recording has one JSON line for each scenario: hfdb's inputs and arguments, and the observed outcome or the harness's error."""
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
        (directory / name).write_text(json.dumps(document, indent=1) + "\n")


def plans(record):
    """Returns the plan that a user gets, and the plan to perform, which differs if the first is blocked."""
    with tempfile.TemporaryDirectory() as directory:
        extract(record, pathlib.Path(directory))
        plan = harness.plan("hfdb", *record["arguments"], cwd=directory)
        return plan, harness.plan("hfdb", *record["arguments"], "--allow-unsafe", cwd=directory) if plan["verdict"] == "blocked" else plan
