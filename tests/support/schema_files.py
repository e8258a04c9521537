# SPDX-License-Identifier: BSD-2-Clause
"""Reads the releases and the schemas of data/operators."""
import json
import pathlib

DATA = pathlib.Path(__file__).resolve().parents[2] / "data/operators"
OPERATORS = ("fdb", "tidb1", "tidb2")


def release(operator, name):
    rows = (line.split("\t") for line in (DATA / "releases.tsv").read_text().splitlines())
    return next(row[2] for row in rows if row[:2] == [operator, name])


def schema_file(operator, name):
    return DATA / f"{operator.rstrip('12')}-{release(operator, name)}.json"


def specs(operator):
    """The recorded schema of each kind, as plain OpenAPI."""
    types = json.loads(schema_file(operator, "Recorded").read_text())

    def expanded(name):
        node = types[name]
        node = node | {key: expanded(node[key]) for key in ("items", "additionalProperties") if key in node}
        return node | ({"properties": {key: expanded(inner) for key, inner in node["properties"].items()}} if "properties" in node else {})

    return {kind: expanded(name) for kind, name in types.items() if isinstance(name, str)}
