#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""bench_goal.py --bin DIR [--limit SECONDS] [PODS...]: `htidb plan --goal data=4` on generated clusters, as a Markdown table.

Seven tenths of the pods are TiKV stores, each on a node of its own in one of three zones. Their volumes are 30 % full, and can grow.
"""
import json
import pathlib
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "kubernetes"))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import measured
import roll_pools
from server import as_list, resource


def write_cluster(pods, directory):
    stores = pods * 7 // 30 * 3
    zones = {f"n{i:04}": f"z{i % 3}" for i in range(stores + stores // 7)}
    nodes = list(zones)
    database = roll_pools.Tidb("db", zones, {"pd": nodes[:5], "tikv": nodes[:stores], "tidb": nodes[:pods - stores - 5]}, 3, ["zone", "host"])
    database.regions = [(i, i + 1, i + 2) for i in range(0, stores, 3)]

    objects = list(roll_pools.Pool(zones, [database], [], [], set(zones)).objects())
    (cluster,) = (item for item in objects if item["kind"] == "TidbCluster")
    objects.remove(cluster)
    for component in database.nodes:
        cluster["spec"][component]["config"] = {}
    disks = resource("StorageClass", "local", version="storage.k8s.io/v1", provisioner="disks.example.com",
                     volumeBindingMode="WaitForFirstConsumer", allowVolumeExpansion=True)
    disks["metadata"]["annotations"] = {"storageclass.kubernetes.io/is-default-class": "true"}
    for item in objects:
        item.get("spec", {}).pop("local", None)
    (directory / "kube.json").write_text(as_list([disks, *objects]))

    responses = database.responses()
    for store in responses["store"]["stores"]:
        store["status"].update(available="70GiB", used_size="30GiB", region_count=900, leader_count=300)
    for name, document in {"current": cluster, **responses}.items():
        (directory / f"{name}.json").write_text(json.dumps(document))


def main():
    parser = measured.parser(__doc__, 300)
    parser.add_argument("pods", nargs="*", type=int, default=[30, 300])
    args = parser.parse_args()

    print("| pods | CPU, s | peak, MiB | edit |\n|---|---|---|---|")
    for pods in args.pods:
        with tempfile.TemporaryDirectory() as directory:
            write_cluster(pods, pathlib.Path(directory))
            run = measured.run([pathlib.Path(args.bin) / "htidb", "plan", "--current", directory, "--goal=data=4", "--json"], args.limit, (0, 3))
        figures = f"{run.cpu:.2f} | {run.mib:.0f} | {' '.join(json.loads(run.output)['goal']['set'])}" if run else "- | - | -"
        print(f"| {pods} | {figures} |", flush=True)


if __name__ == "__main__":
    main()
