#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""bench_route.py --bin DIR [--limit SECONDS] [PODS...]: rejected edits with their search for a route, as a Markdown table.

Seven tenths of the pods hold data, on volumes that are half full. The ratios compare each edit with two accepted ones, a scale-in and an upgrade.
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


def edits_of(db, stores):
    fewer, half = stores - stores // 21 * 3, stores // 6 * 3
    if db == "fdb":
        return {"scale in": [f"processCounts.storage={fewer}"],
                "upgrade": ["version=7.4.5"],
                "upgrade, density": ["version=7.4.5", "storageServersPerPod=2"],
                "upgrade, density, scale in": ["version=7.4.5", "storageServersPerPod=2", f"processCounts.storage={fewer}"],
                "downgrade, density, scale in": ["version=7.1.67", "storageServersPerPod=2", f"processCounts.storage={fewer}"]}
    halving = [f"tikv.replicas={half}", "tikv.requests.storage=1500Gi"]
    return {"scale in": [f"tikv.replicas={fewer}"],
            "upgrade": ["version=v8.5.6"],
            "half the stores, larger volumes": halving,
            "the same with an upgrade": [*halving, "version=v8.5.6"],
            "the same with a downgrade": [*halving, "version=v7.5.6"]}


def measure(args, db, pods, directory):
    stores, voters = pods * 7 // 30 * 3, max(5, pods // 10) if db == "fdb" else 5
    shape = Shape(db, hosts=stores, spares=stores // 7, data_pods=stores, voters=voters, servers=pods - stores - voters, fill=0.5,
                  domain="host" if db == "fdb" else "zone", is_unified=db == "fdb", has_zone_rule=db == "tidb")
    for name, value in build(shape).files().items():
        pathlib.Path(directory, f"{name}.json").write_text(json.dumps(value))

    runs = {}
    for name, assignments in edits_of(db, stores).items():
        command = [f"{args.bin}/h{db}", "plan", "--current", directory, "--json", *(f"--set={assignment}" for assignment in assignments)]
        runs[name] = measured.least(command, args.limit, (0, 3))

    for name, run in runs.items():
        cells = ["-"] * 5
        if run:
            plan = json.loads(run.output)
            cells = [plan["verdict"], len(plan["route"]["stages"]) if "route" in plan else "-", f"{run.cpu:.2f}"]
            cells += [f"{run.cpu / runs[other].cpu:.1f}" if runs[other] else "-" for other in ("scale in", "upgrade")]
        print(f"| h{db} | {pods} | {name} | " + " | ".join(map(str, cells)) + " |", flush=True)


def main():
    parser = measured.parser(__doc__, 120)
    parser.add_argument("pods", nargs="*", type=int, default=[300])
    args = parser.parse_args()

    print("| tool | pods | edit | verdict | stages of the route | CPU, s | ratio to the scale-in | ratio to the upgrade |\n|---|---|---|---|---|---|---|---|")
    for pods in args.pods:
        for db in ("fdb", "tidb"):
            with tempfile.TemporaryDirectory() as directory:
                measure(args, db, pods, directory)


if __name__ == "__main__":
    main()
