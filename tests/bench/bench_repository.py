#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""bench_repository.py --bin DIR [LAYOUT...]: what kubectl ballast plan --offline --base costs for a one-line change, as a Markdown table.
A repository has ten manifests for each application, and a database in every tenth one. The change adds a store to one database.
LAYOUT is plain, kustomize (one kustomization includes those of all applications) or flux (each also has a Flux Kustomization).
The times include git and kustomize. Ten times the manifests should take at most twelve times as long.
"""
import pathlib
import sys
import tempfile
import time

import measured
import yaml

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "kubernetes"))
import layouts


def repository(layout, manifests):
    container = {"name": "web", "image": "web:1", "env": [{"name": f"SETTING_{i}", "value": str(i)} for i in range(20)]}
    texts = [yaml.safe_dump(layouts.thing(kind, "NAME", "SPACE", api, **fields)) for kind, api, fields in (
        ("Deployment", "apps/v1", {"spec": {"template": {"spec": {"containers": [container]}}}}),
        ("Service", "v1", {"spec": {"selector": {"app": "NAME"}, "ports": [{"port": 80}]}}),
        ("ConfigMap", "v1", {"data": {f"key{i}": "value" for i in range(20)}}))]
    files, applications = {}, [f"app{i}" for i in range(manifests // 10)]
    for number, name in enumerate(applications):
        own = {f"part{i}.yaml": texts[i % 3].replace("NAME", f"{name}-{i}").replace("SPACE", name) for i in range(10)}
        if number % 10 == 0:
            own["part0.yaml"] = layouts.database(3, name, name)
        if layout != "plain":
            own["kustomization.yaml"] = {"resources": list(own)}
        files |= {f"apps/{name}/{path}": content for path, content in own.items()}
    if layout == "kustomize":
        files["apps/kustomization.yaml"] = {"resources": applications}
    if layout == "flux":
        files |= layouts.bootstrap("prod") | {f"prod/{name}.yaml": layouts.flux(name, f"apps/{name}") for name in applications}
    return files


def measure(args, layout, manifests):
    with tempfile.TemporaryDirectory() as name:
        root, files = pathlib.Path(name), repository(layout, manifests)
        layouts.commit(root, files)
        # git hashes a file again as long as it is as young as the index.
        time.sleep(1)
        layouts.git(root, "status")
        layouts.write(root, {"apps/app0/part0.yaml": layouts.database(4, "app0", "app0")})
        gate = [pathlib.Path(args.bin).resolve() / "kubectl-ballast", "plan", "--offline", "--base=main", "--detailed-exit-code"]
        return measured.least(["env", "-C", root, *gate], args.limit, (2,))


def main():
    parser = measured.parser(__doc__, 60)
    parser.add_argument("layouts", nargs="*", default=["plain", "kustomize", "flux"])
    args = parser.parse_args()
    print("| layout | 1,000 manifests, CPU s | 10,000, CPU s | ratio | peak, MiB |\n|---|---|---|---|---|")
    for layout in args.layouts:
        small, large = (measure(args, layout, manifests) for manifests in (1_000, 10_000))
        figures = small and large and f"{small.cpu:.3f} | {large.cpu:.3f} | {large.cpu / small.cpu:.1f} | {large.mib:.0f}"
        print(f"| {layout} | {figures or '- | - | - | -'} |", flush=True)


if __name__ == "__main__":
    main()
