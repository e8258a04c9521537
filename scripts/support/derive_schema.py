#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Prints the schema file for data/operators that follows from an operator's CRDs.

Only names, types, constraints and the defaults of strings are kept. docs/internals/adding-a-release.md describes the format.
"""
import argparse
import gc
import gzip
import itertools
import json
import pathlib
import re
import sys
from collections.abc import Iterable
from typing import Any

import yaml  # type: ignore[import-untyped, unused-ignore]

Node = dict[str, Any]
PLANNED_KINDS = re.compile(r"FoundationDBCluster|TidbCluster|Cluster|\w+Group")
LIMITS = ("minLength", "maxLength", "minItems", "maxItems", "minProperties", "maxProperties", "pattern", "x-kubernetes-list-map-keys")
# What an error says instead of a pattern, by the start of the pattern.
PATTERN_WORDS = {
    r"(\d+)\.(\d+)\.(\d+)": "a version such as 7.3.69",
    r"^(([\w-]+)-(\d+)|": "a process group ID such as storage-1",
    r"^([\-._\/a-z0-9A-Z\*])*$": "a taint key or *",
    r"^([\w.-]+:[\w.-]+|0)$": 'KEY:VALUE or "0"',
    r"^[a-z0-9A-Z]([\-._a-z0-9A-Z])*": "at least 2 characters of a-z, A-Z, 0-9 and -._, with a letter or digit at both ends",
    r"^(v)?(0|[1-9]\d*)\.": "a semantic version such as v8.5.2",
    r"^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.": 'lower case letters, digits, "-" and "."',
}


def constraints(node: Node) -> Node:
    if node.get("x-kubernetes-int-or-string"):
        return {}
    kept: Node = {key: node[key] for key in LIMITS if node.get(key, 0) != 0}
    for start, words in PATTERN_WORDS.items():
        if node.get("pattern", "").startswith(start):
            kept["x-expected"] = words
    if node.get("x-kubernetes-list-type") == "set":
        kept["x-kubernetes-list-type"] = "set"
    if rules := node.get("x-kubernetes-validations"):
        kept["x-kubernetes-validations"] = [{"rule": one["rule"]} for one in rules]
    return kept


def scalar(node: Node) -> Node:
    if node.get("x-kubernetes-int-or-string"):
        return {"x-kubernetes-int-or-string": True} | ({"format": "quantity"} if "KMGTPE" in node.get("pattern", "") else {})
    kept: Node = {key: node[key] for key in ("type", "enum", "minimum", "maximum") if key in node}
    # A default can complete the key of a list item, as TCP does for a port.
    if node.get("type") == "string" and node.get("default"):
        kept["default"] = node["default"]
    return kept | ({"format": node["format"]} if node.get("format") in ("int32", "byte", "date-time") else {})


class Types:
    """Stores each distinct type once, under the name of the first field that has it."""

    def __init__(self) -> None:
        self.names: dict[str, str] = {}  # by the JSON of the type

    def add(self, field: str, node: Node) -> str:
        reduced = self.reduce(field, node)
        if reduced:
            reduced |= constraints(node)
        text = json.dumps(reduced, separators=(",", ":"))
        if text not in self.names:
            if reduced.keys() <= {"type", "format", "x-kubernetes-int-or-string"}:
                field = reduced.get("format") or reduced.get("type") or ("intOrString" if reduced else "any")
            elif inner := reduced.get("items") or reduced.get("additionalProperties"):
                field = inner + ("List" if "items" in reduced else "Map")
            candidates = itertools.chain([field], (f"{field}{number}" for number in itertools.count(2)))
            self.names[text] = next(name for name in candidates if name not in self.names.values())
        return self.names[text]

    def reduce(self, field: str, node: Node) -> Node:
        if node.get("x-kubernetes-preserve-unknown-fields") or node.get("additionalProperties") is True:
            return {}
        for key in ("items", "additionalProperties"):
            if node.get(key):
                return {"type": node["type"], key: self.add(field, node[key])}
        if "properties" not in node:
            return scalar(node)
        fields = node["properties"]
        reduced = {"type": "object", "properties": {name: self.add(name, fields[name]) for name in sorted(fields)}}
        # The API server fills in defaults before it looks for required fields.
        required = sorted(name for name in node.get("required", []) if "default" not in fields[name])
        return reduced | ({"required": required} if required else {})


def derive(documents: Iterable[Node]) -> str:
    """The text of the schema file, with one line for each type."""
    crds = {one["spec"]["names"]["kind"]: one["spec"] for one in documents if one.get("kind") == "CustomResourceDefinition"}
    types, entries = Types(), {}
    for kind in sorted(filter(PLANNED_KINDS.fullmatch, crds)):
        (stored,) = (version for version in crds[kind]["versions"] if version["storage"])
        entries[kind] = json.dumps(types.add("spec", stored["schema"]["openAPIV3Schema"]["properties"]["spec"]))
    if not entries:
        raise ValueError("found no CRD of a cluster or a group")
    entries |= {name: text for text, name in types.names.items()}
    return "{\n" + ",\n".join(f'"{name}":{entries[name]}' for name in sorted(entries)) + "\n}\n"


def read(path: pathlib.Path) -> list[Node]:
    with gzip.open(path, "rt") if path.suffix == ".gz" else path.open() as file:
        return [one for one in yaml.load_all(file, getattr(yaml, "CSafeLoader", yaml.SafeLoader)) if isinstance(one, dict)]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("files", nargs="+", type=pathlib.Path, metavar="CRD", help="YAML or JSON, which may be compressed with gzip")
    files = parser.parse_args().files
    gc.disable()  # The collector would scan the growing tree of a large CRD again and again.
    try:
        print(derive(one for path in files for one in read(path)), end="")
    except KeyError as error:
        sys.exit(f"{parser.prog}: a CRD lacks the key {error}; expected apiextensions.k8s.io/v1 with a schema")
    except (OSError, ValueError, yaml.YAMLError) as error:
        sys.exit(f"{parser.prog}: {error}")


if __name__ == "__main__":
    main()
