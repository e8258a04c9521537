#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""bench_route.py --bin DIR [--seed N] [--db DB] [--keep DIR] [--limit SECONDS] [PODS...]: what a rejected edit and a goal cost, as a Markdown table.

Seven tenths of the pods hold data, on network volumes or local disks. The edits are those of tests/operator/laws, and some that need a route.
The ratios compare each one that is rejected with an accepted scale-out. A peak of memory is never below that of this script.
"""
import concurrent.futures
import json
import pathlib
import random
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "operator"))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import measured
from laws.clusters import COUNT_PATH, Shape
from laws.trials import build

GOALS = ("zone", "hosts=2", "data=3")


def combined_edits(db, stores):
    fewer, half = stores - stores // 21 * 3, stores // 6 * 3
    if db == "fdb":
        return {"upgrade, density": ["version=7.4.5", "storageServersPerPod=2"],
                "upgrade, density, scale in": ["version=7.4.5", "storageServersPerPod=2", f"processCounts.storage={fewer}"],
                "downgrade, density, scale in": ["version=7.1.67", "storageServersPerPod=2", f"processCounts.storage={fewer}"]}
    halving = [f"tikv.replicas={half}", "tikv.requests.storage=1500Gi"]
    return {"smaller volumes": ["tikv.requests.storage=450Gi"],
            "more and smaller stores": [f"tikv.replicas={2 * stores}", "tikv.requests.storage=400Gi"],
            "half the stores, larger volumes": halving,
            "the same with an upgrade": [*halving, "version=v8.5.6"],
            "the same with a downgrade": [*halving, "version=v7.5.6"]}


def write_cluster(db, pods, has_local_disks, seed, directory):
    """Returns the options of each question by its name. The accepted scale-out is the first."""
    draw = random.Random(f"{seed} {db} {pods} {has_local_disks}")
    stores, voters = pods * 7 // 30 * 3, max(5, pods // 10) if db == "fdb" else 5
    cluster = build(Shape(db, hosts=stores, spares=stores // 21 * 3, data_pods=stores, voters=voters, servers=pods - stores - voters,
                          fill=round(draw.uniform(0.3, 0.55), 2), domain="host" if db == "fdb" else "zone", is_unified=db == "fdb",
                          has_zone_rule=db == "tidb", has_local_disks=has_local_disks, layout=draw.randint(1, 999)))
    directory.mkdir(parents=True)
    for name, value in cluster.files().items():
        (directory / f"{name}.json").write_text(json.dumps(value))

    questions = {"scale-out": [f"--set={COUNT_PATH[db]}={stores + 3}"]}
    questions |= {edit.name: edit.options for edit in cluster.edits(draw) if edit.kind != "idle" and edit.name not in questions}
    questions |= {name: [f"--set={one}" for one in assignments] for name, assignments in combined_edits(db, stores).items()}
    return questions | {f"`--goal {goal}`": [f"--goal={goal}"] for goal in GOALS}


def measure(args, db, pods, has_local_disks, directory):
    # Another process builds the cluster, because each measured program starts with the peak of memory of this one.
    with concurrent.futures.ProcessPoolExecutor(1) as pool:
        questions = pool.submit(write_cluster, db, pods, has_local_disks, args.seed, directory).result()

    accepted = None
    for name, options in questions.items():
        command = [f"{args.bin}/h{db}", "plan", "--current", directory, "--json", *options]
        run = (measured.run if accepted else measured.least)(command, args.limit, (0, 3))
        if accepted and run and run.status == 0 and not options[0].startswith("--goal"):
            continue
        accepted = accepted or run
        cells = ["-"] * 6
        if run:
            plan = json.loads(run.output)
            fixes = sum(len(block.get("remedies", [])) for block in plan.get("blocked", []))
            cells = [plan["verdict"], fixes, len(plan["route"]["stages"]) if "route" in plan else "-",
                     f"{run.cpu:.2f}", f"{run.cpu / accepted.cpu:.1f}", f"{run.mib / accepted.mib:.1f}"]
        print(f"| h{db} | {pods} | {'local' if has_local_disks else 'network'} | {name} | " + " | ".join(map(str, cells)) + " |", flush=True)


def main():
    parser = measured.parser(__doc__, 120)
    parser.add_argument("pods", nargs="*", type=int, default=[30, 300])
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--db", choices=["fdb", "tidb"], help="only this database")
    parser.add_argument("--keep", type=pathlib.Path, help="a new directory for the clusters")
    args = parser.parse_args()

    print("| tool | pods | disks | edit | verdict | fixes | stages of the route | CPU, s | ratio of CPU | ratio of memory |\n" + "|---" * 10 + "|")
    with tempfile.TemporaryDirectory() as work:
        for pods in args.pods:
            for db in [args.db] if args.db else ["fdb", "tidb"]:
                for has_local_disks in (False, True):
                    measure(args, db, pods, has_local_disks, pathlib.Path(args.keep or work, f"{db}-{pods}-{'local' if has_local_disks else 'network'}"))


if __name__ == "__main__":
    main()
