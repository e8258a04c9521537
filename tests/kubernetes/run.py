#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Tests kubectl-ballast, hfdb and htidb against a real etcd, API server, controller manager and scheduler.

The short form uses the small CRDs in crds.yaml. --long uses the operators' own CRDs and example manifests if BALLAST_SHARED has them.
Exit status 77 means that the control plane cannot be installed here.
"""
import argparse
import importlib
import os
import pathlib
import random
import shutil
import signal
import subprocess
import sys
import tempfile
import time

from server import HERE, SHARED, Server

STAGES = ["manifests", "plugin", "appliers", "gate", "canaries", "scripts", "proposals", "schemas", "placement", "spreading", "relocation"]


def run_stages(options, directory):
    server = Server(directory / "control-plane", options.bin.resolve())
    options.public = options.long and (SHARED / "samples/kubernetes").is_dir()
    if options.long and not options.public:
        print(f"skipping the public CRDs and manifests: {SHARED} has none")
    if set(options.stages) - {"placement", "spreading", "relocation"}:
        server.install_crds(options.public)
    problems = []
    for stage in options.stages:
        print(f"{stage}:", flush=True)
        (directory / stage).mkdir()
        start = time.monotonic()
        found = importlib.import_module(stage).check(server, directory / stage, options)
        for problem in found:
            print(f"  FAILED: {problem}")
        print(f"  {len(found)} problems, {time.monotonic() - start:.0f} s", flush=True)
        problems += found
    return 1 if problems else 0


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", required=True, type=pathlib.Path)
    parser.add_argument("--long", action="store_true", help="all public manifests, and 300 placement scenarios on fresh seeds")
    parser.add_argument("--seed", type=int, help="the first seed of the placement scenarios and the applied edits")
    parser.add_argument("--scenarios", type=int, help="the number of placement scenarios; each tool gets one applied edit for 30 of them")
    parser.add_argument("--only", default="", help="only the manifests, plugin tests and appliers whose names match this regular expression")
    parser.add_argument("--keep", action="store_true", help="keep the inputs and logs")
    parser.add_argument("stages", nargs="*", metavar="STAGE", help=", ".join(STAGES))
    options = parser.parse_args()
    if not set(options.stages) <= set(STAGES):
        parser.error(f"the stages are {', '.join(STAGES)}")
    options.stages = options.stages or STAGES
    options.scenarios = options.scenarios or (300 if options.long else 30)
    options.seed = options.seed or (random.randrange(10**6, 10**7) if options.long else 1)
    cache = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache")
    os.environ.setdefault("CONTROL_PLANE_TOOLS", str(cache / "ballast/control-plane"))
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    directory = pathlib.Path(tempfile.mkdtemp(prefix="ballast-kubernetes-"))
    try:
        status = subprocess.run([HERE / "control-plane", "up", directory / "control-plane"], check=False).returncode
        return status or run_stages(options, directory)
    finally:
        subprocess.run([HERE / "control-plane", "down", directory / "control-plane"], check=False)
        if options.keep:
            print(f"kept {directory}")
        else:
            shutil.rmtree(directory)


if __name__ == "__main__":
    sys.exit(main())
