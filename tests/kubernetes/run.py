#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Tests kubectl-ballast, hfdb and htidb against a real etcd, API server, controller manager and scheduler.

The short form uses the small CRDs in crds.yaml. --long uses the operators' own CRDs and example manifests if BALLAST_SHARED has them.
Exit status 77 means that the control plane cannot be installed here.
"""
import argparse
import importlib
import pathlib
import random
import shutil
import signal
import sys
import tempfile
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import control_plane
import harness
from server import SHARED

STAGES = ["manifests", "plugin", "appliers", "gate", "canaries", "scripts", "proposals", "schemas", "placement", "spreading", "relocation"]


def run_stages(server, options, directory):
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
    parser.add_argument("--long", action="store_true", help="all public manifests, and 300 placement scenarios on fresh seeds")
    parser.add_argument("--seed", type=int, help="the first seed of the placement scenarios and the applied edits")
    parser.add_argument("--scenarios", type=int, help="the number of placement scenarios; each tool gets one applied edit for 30 of them")
    parser.add_argument("--only", default="", help="only the manifests, plugin tests and appliers whose names match this regular expression")
    parser.add_argument("--keep", action="store_true", help="keep the inputs and logs")
    parser.add_argument("stages", nargs="*", metavar="STAGE", help=", ".join(STAGES))
    options = harness.parse_args(parser)
    if not set(options.stages) <= set(STAGES):
        parser.error(f"the stages are {', '.join(STAGES)}")
    options.stages = options.stages or STAGES
    options.scenarios = options.scenarios or (300 if options.long else 30)
    options.seed = options.seed or (random.randrange(10**6, 10**7) if options.long else 1)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    directory = pathlib.Path(tempfile.mkdtemp(prefix="ballast-kubernetes-"))
    try:
        with control_plane.running(directory / "control-plane") as server:
            return run_stages(server, options, directory)
    finally:
        if options.keep:
            print(f"kept {directory}")
        else:
            shutil.rmtree(directory)


if __name__ == "__main__":
    sys.exit(main())
