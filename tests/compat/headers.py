#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Checks that the public surface does not grow by accident.

Every header in include/ must be API (api_headers.txt, which lists the entry headers and all that they include) or frozen (part of a
recorded release, or the successor of such a header in cmake/forwarders.tsv).
"""
import pathlib
import re
import sys

HERE = pathlib.Path(__file__).resolve().parent
INCLUDE = HERE.parents[1] / "include"
ENTRY_HEADERS = {"ballast/fdb.hpp", "ballast/ganeti.hpp", "ballast/tidb.hpp"}
# Several libraries share these headers. No release offers them, and freeze.py does not record them. Do not add to this list.
INTERNAL_HEADERS = {
    "ballast/core/wrap_width.hpp",
    "ballast/doc/manifest.hpp",
    "ballast/ganeti/backend/master.hpp",
    "ballast/operators/input/schema.hpp",
    "ballast/operators/input/stored_values.hpp",
    "ballast/report/checks.hpp",
}


def includes_of(path):
    return set(re.findall(r'^#include "(ballast/[^"]+)"', path.read_text(), re.M))


def reached_from(headers):
    reached = headers.union(*(includes_of(INCLUDE / header) for header in headers))
    return headers if reached == headers else reached_from(reached)


def main():
    present = {path.relative_to(INCLUDE).as_posix() for path in INCLUDE.rglob("*") if path.is_file()}
    listed = set((HERE / "api_headers.txt").read_text().split())
    api = reached_from(ENTRY_HEADERS)
    rows = [line.split("\t") for line in (INCLUDE.parent / "cmake/forwarders.tsv").read_text().splitlines() if line.startswith("ballast/")]
    forwarders = dict(rows)
    frozen = {forwarders.get(header, header) for record in HERE.glob("releases/*/*.inc") for header in includes_of(record)}
    faults = {
        "is released or the successor of a forwarder, but is missing": (frozen | set(forwarders.values())) - present,
        "hides the forwarder of the same name": present & forwarders.keys(),
        "is neither API nor frozen; put it in src/": present - api - frozen - INTERNAL_HEADERS,
        "is included by the API, but is not in tests/compat/api_headers.txt": api - listed,
        "is in tests/compat/api_headers.txt, but no entry header includes it": listed - api,
        "is listed as internal, but is missing, API or frozen": INTERNAL_HEADERS - (present - api - frozen),
    }
    problems = [f"include/{header} {fault}" for fault, headers in faults.items() for header in sorted(headers)]
    print("\n".join(problems) or f"{len(api)} API headers, {len(frozen - api)} frozen, {len(INTERNAL_HEADERS)} internal")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
