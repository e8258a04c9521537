#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Checks that leaving out --peer never turns a rejection into "Safe", for every field of the FoundationDBCluster CRD.

Each field gets the value of fdb_fields.json. Further edits copy a field from another object, or make a usual change of the whole database.
For each edit, the seed draws a healthy database of several objects, and the object that is edited."""
import argparse
import functools
import json
import sys
from collections import Counter
from collections.abc import Callable, Iterator
from pathlib import Path
from random import Random

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "support"))
import harness
from complete_clusters import Json
from fdb_fields_test import edited
from fdb_procedures_test import IN_HALLS, IN_REGIONS, KUBERNETES_CLUSTERS, RENAMED, regions
from fdb_sites import database_files, manifest, merged, run
from laws.trials import LEVELS, PASS, STOP

LAYOUTS = {"halls": IN_HALLS, "regions": IN_REGIONS, "kubernetes-clusters": KUBERNETES_CLUSTERS, "renaming": RENAMED}
FIELDS = json.loads((Path(__file__).resolve().parents[1] / "fdb_fields.json").read_text())
USUAL_CHANGES = {
    "failover": {"databaseConfiguration": {"regions": regions(0, 1)}},
    "redundancy": {"databaseConfiguration": {"redundancy_mode": "triple"}},
    "engine": {"databaseConfiguration": {"storage_engine": "ssd-redwood-1", "storage_migration_type": "gradual", "perpetual_storage_wiggle": 1}},
    "patch release": {"version": "7.3.69"},
    "minor release": {"version": "7.4.5"},
    "addresses": {"routing": {"useDNSInClusterFile": False}},
    "coordinators": {"coordinatorSelection": [{"processClass": "storage", "priority": 1}]},
}

Change = Callable[[Json, Json], Json]  # from the spec of the edited object and that of another one


def set_field(path: str, spec: Json, _other: Json) -> Json:
    patch = edited({}, path, FIELDS[path][0])
    return dict(merged(spec, patch))


def copy_field(key: str, spec: Json, other: Json) -> Json:
    return dict(merged(spec, {key: other.get(key)}))


def apply_patch(patch: Json, spec: Json, _other: Json) -> Json:
    return dict(merged(spec, patch))


def changes() -> Iterator[tuple[str, Change]]:
    for path in FIELDS:
        yield path, functools.partial(set_field, path)
    for key in ("dataCenter", "dataHall", "faultDomain", "processGroupIDPrefix"):
        yield f"{key} of another object", functools.partial(copy_field, key)
    for name, patch in USUAL_CHANGES.items():
        yield name, functools.partial(apply_patch, patch)


def chosen_changes(prefixes: list[str]) -> list[tuple[str, Change]]:
    """The short form has a sample of the fields, and all other changes."""
    if prefixes:
        return [(name, change) for name, change in changes() if name.startswith(tuple(prefixes))]
    left_out = set(FIELDS) - set(harness.sample(FIELDS))
    return [(name, change) for name, change in changes() if name not in left_out]


@functools.cache
def files_of(layout: str, own: str) -> Json:
    sites = LAYOUTS[layout]
    return dict(database_files(harness.program("hfdb"), {own: sites[own]} | sites))


def verdict_of(files: Json) -> str:
    done = run(harness.program("hfdb"), files, "plan", "--json")
    assert done.returncode in (0, 1, 3), done.stderr
    return str(json.loads(done.stdout).get("verdict", "error"))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("prefixes", nargs="*", help="only the edits whose names start like this")
    options = harness.parse_args(parser)

    counts: Counter[str] = Counter()
    for name, change in chosen_changes(options.prefixes):
        draw = Random(f"{options.seed} {name}")
        # The templates concern only the pods of one object, and are most of the fields.
        layouts = draw.sample(sorted(LAYOUTS), 1 if "Template." in name and not harness.IS_LONG else len(LAYOUTS))
        for layout in layouts:
            sites = LAYOUTS[layout]
            own, other = draw.sample(sorted(sites), 2)
            files = files_of(layout, own) | {"desired": manifest(own, change(sites[own], sites[other]))}
            alone = verdict_of({option: value for option, value in files.items() if not option.startswith("peer")})
            if LEVELS[alone] > PASS:
                counts["not Safe without peers"] += 1
            elif LEVELS[together := verdict_of(files)] < STOP:
                counts["accepted either way"] += 1
            else:
                counts["broken"] += 1
                print(f"BROKEN {name} in {own} of {layout}: {together} becomes {alone} without --peer", flush=True)
    print(", ".join(f"{count} {name}" for name, count in sorted(counts.items())), f"(seed {options.seed})")
    # A planner that never says "Safe" would obey the law too.
    return 1 if counts["broken"] or not (options.prefixes or counts["accepted either way"]) else 0


if __name__ == "__main__":
    sys.exit(main())
