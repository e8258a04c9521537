#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""bench_input.py --bin DIR [--limit SECONDS] [MB]: a plan for a small database in a large export, as a Markdown table.

The export has MB megabytes of other pods with managedFields, indented as kubectl prints them. Reading them takes most of the time.
With BALLAST_BASELINE, the last column has the memory of that build.
"""
import json
import pathlib
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "operator"))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import measured
from laws.clusters import Shape
from laws.trials import build

EDITS = {"fdb": "version=7.4.5", "tidb": "version=v8.5.6"}


def fields_of(value):
    if isinstance(value, list):
        return {f'k:{{"name":"{item["name"]}"}}': {".": {}, **fields_of(item)} for item in value}
    return {f"f:{key}": fields_of(item) for key, item in value.items()} if isinstance(value, dict) else {}


def other_pod(number):
    container = {"image": "registry.example.com/team/app:1.2.3", "env": [{"name": f"SETTING_{i}", "value": f"value-{number}-{i}"} for i in range(12)],
                 "resources": {"requests": {"cpu": "10m", "memory": "16Mi"}}}
    spec = {"containers": [{"name": name, **container} for name in ("app", "proxy")], "terminationGracePeriodSeconds": 30}
    managed = {"manager": "kube-controller-manager", "operation": "Update", "time": "2026-03-01T12:00:00Z", "fieldsV1": fields_of({"spec": spec})}
    metadata = {"name": f"app-{number}", "namespace": f"team-{number % 50}", "uid": f"uid-{number}", "managedFields": [managed]}
    return {"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec, "status": {"phase": "Running"}}


def write_other_pods(path, megabytes):
    """One pod at a time, because a child process starts with the peak memory of its parent."""
    with path.open("w") as file:
        file.write('{"apiVersion": "v1", "kind": "List", "items": [\n')
        number = 0
        while file.tell() < megabytes * 10**6:
            text = json.dumps(other_pod(number), indent=4)
            file.write((",\n" if number else "") + " " * 8 + text.replace("\n", "\n" + " " * 8))
            number += 1
        file.write("\n]}\n")


def measure(args, db, directory):
    shape = Shape(db, hosts=21, spares=3, data_pods=21, voters=5, servers=4, fill=0.5, domain="host" if db == "fdb" else "zone",
                  is_unified=db == "fdb", has_zone_rule=db == "tidb")
    for name, value in build(shape).files().items():
        (directory / f"{name}.json").write_text(json.dumps(value))
    write_other_pods(directory / "other-pods.json", args.megabytes)

    words = ["plan", "--current", str(directory), "--json", f"--set={EDITS[db]}"]
    run = measured.least([f"{args.bin}/h{db}", *words], args.limit, (0, 3))
    before = measured.BASELINE and measured.run_once([f"{measured.BASELINE}/h{db}", *words], args.limit, (0, 3))
    cells = [f"{run.cpu:.2f}", f"{run.mib:.0f}"] if run else ["-", "-"]
    print(f"| h{db} | {args.megabytes} | " + " | ".join([*cells, f"{before.mib:.0f}" if before else "-"]) + " |", flush=True)


def main():
    parser = measured.parser(__doc__, 120)
    parser.add_argument("megabytes", nargs="?", type=int, default=75)
    args = parser.parse_args()

    print("| tool | input, MB | CPU, s | MiB | baseline MiB |\n|---|---|---|---|---|")
    for db in EDITS:
        with tempfile.TemporaryDirectory() as directory:
            measure(args, db, pathlib.Path(directory))


if __name__ == "__main__":
    main()
