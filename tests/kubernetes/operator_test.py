#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Compares the plans of kubectl-ballast with what a running TiDB Operator v1.6 does after seeded edits.

The operator, Helm, Flux (with --flux) and the Kubernetes control plane are real. The kubelet, the volumes and the database are stand-ins.
Each seed has a namespace of its own, and all seeds run at the same time.
Exit status 77 means that no operator was given, or that the control plane cannot run here.
"""
import argparse
import collections
import concurrent.futures
import gzip
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import traceback
import types

from appliers import has_helm
from rollouts import endpoints, flux, kubelet, sandbox
from rollouts.deployers import DEPLOYERS, deployer_for
from rollouts.replacement import ReplacementTrial
from rollouts.site import Site
from rollouts.trial import Result, Trial
from server import HERE, SHARED, Server, documents, wait_for

SKIP = 77


def install_crds(server, file, others):
    """The operator watches all its kinds. Only TidbCluster keeps its schema, because large schemas slow kubectl and Helm down."""
    crds = documents(gzip.decompress(file.read_bytes()) if file.suffix == ".gz" else file.read_bytes())
    for crd in crds:
        for version in crd["spec"]["versions"] if crd["spec"]["names"]["kind"] != "TidbCluster" else ():
            version["schema"] = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    crds += others
    for crd in crds:
        server.create(crd)
    wait_for("the CRDs are established", lambda: all(
        any(one["type"] == "Established" and one["status"] == "True" for one in server.get(crd)["status"].get("conditions") or []) for crd in crds))


def start_operator(server, binary, log, flags=()):
    command = [binary, *flags, "-workers=30", "-resync-duration=1h", "-kube-client-qps=500", "-kube-client-burst=1000",
               "-tidb-discovery-image=pingcap/tidb-operator:v1.6.6", "-leader-lease-duration=10m", "-leader-renew-deadline=9m", "-leader-retry-period=1m"]
    with log.open("w") as file:
        subprocess.Popen(command, env={"KUBECONFIG": server.environment["KUBECONFIG"], "NAMESPACE": "default", "GOGC": "400"}, stdout=file, stderr=file)


def results_of(trial, options):
    if options.replace:
        return trial.run_replacements()
    return trial.run_route() if options.route else trial.run(options.edits, options.moments)


def run_trial(trial, options):
    results = []
    try:
        for result in results_of(trial, options):
            results.append(result)
            if result.differences or options.verbose:
                head = f"{'DIFFERS' if result.differences else 'matches'}: {trial.site.namespace} {result.name}: {result.description}"
                print("\n  ".join([head, *result.differences]), flush=True)
    except Exception as error:  # The other seeds go on.
        print(f"FAILED: {trial.site.namespace}: {traceback.format_exc()}", flush=True)
        results.append(Result("edit", "", "", [], [str(error)]))
    return results


def report(results):
    for kind in ("edit", "moment"):
        chosen = [result for result in results if result.kind == kind]
        verbs = collections.Counter(verb for result in chosen for verb, _ in result.events)
        if chosen:
            print(f"{sum(not result.differences for result in chosen)} of {len(chosen)} {kind}s match; {sum(bool(result.events) for result in chosen)} "
                  f"were followed by pod events: {dict(verbs)}")
    return 1 if any(result.differences for result in results) or not any(result.events for result in results) else 0


def run_trials(options, directory):
    server = Server(directory / "control-plane", options.bin.resolve())
    seeds = range(options.seed, options.seed + options.seeds)
    sites = {site.namespace: site for seed in seeds for site in [Site(server, f"{deployer_for(options.tool, seed).__name__.lower()}-{seed}")]}
    install_crds(server, options.crds, flux.crds() if options.flux else [])
    if options.flux:
        flux.start(server, options.flux.resolve(), directory)
    endpoints.serve(server, sites)
    endpoints.wrap_kubectl(server, directory)
    kubelet.start(server, sites)
    start_operator(server, options.operator.resolve(), directory / "operator.log")
    trials = [(ReplacementTrial if options.replace else Trial)(site, seed, options.tool, directory) for seed, site in zip(seeds, sites.values(), strict=True)]
    with concurrent.futures.ThreadPoolExecutor(len(trials)) as pool:
        return report([result for results in pool.map(lambda trial: run_trial(trial, options), trials) for result in results])


def control_plane(action, directory):
    return subprocess.run([HERE / "control-plane", action, directory / "control-plane"], check=False).returncode


def install_tools(directory):
    """The sandbox has no network, so the programs are installed before. The first start of a control plane does that."""
    tools = pathlib.Path(os.environ["CONTROL_PLANE_TOOLS"])
    if not (tools / "bin/kube-apiserver").exists() and (control_plane("up", directory) or control_plane("down", directory)):
        return False
    return has_helm(types.SimpleNamespace(kubectl_path=tools / "bin/kubectl"))


def parse_options():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--bin", required=True, type=pathlib.Path)
    parser.add_argument("--operator", type=pathlib.Path, default=os.environ.get("BALLAST_TIDB_OPERATOR") or None,
                        help="the program tidb-controller-manager (default: $BALLAST_TIDB_OPERATOR)")
    parser.add_argument("--crds", type=pathlib.Path, default=os.environ.get("BALLAST_TIDB_CRDS") or SHARED / "samples/kubernetes/crds/tidb-v1.6.6.yaml.gz",
                        help="its manifests/crd.yaml (default: $BALLAST_TIDB_CRDS, or the copy in $BALLAST_SHARED)")
    parser.add_argument("--tool", choices=DEPLOYERS, default="all", help="what deploys the edits; the seeds take turns with its variants")
    parser.add_argument("--flux", type=pathlib.Path, help="the program kustomize-controller, for --tool flux-controller")
    parser.add_argument("--seed", type=int, default=1, help="the first seed")
    parser.add_argument("--seeds", type=int, default=3, help="the number of seeds")
    parser.add_argument("--edits", type=int, default=3, help="the number of edits for each seed")
    parser.add_argument("--moments", type=int, default=1, help="also plan at this many random moments of each rollout")
    parser.add_argument("--route", action="store_true", help="instead of the edits, follow a move to smaller volumes, evictions and an upgrade")
    parser.add_argument("--replace", action="store_true", help="instead of the edits, run a permanent drain and a move of PD; needs --seeds 1")
    parser.add_argument("--keep", action="store_true", help="keep the logs, the plans and their inputs")
    parser.add_argument("--verbose", action="store_true", help="also print what matches")
    parser.add_argument("--inside", type=pathlib.Path, help=argparse.SUPPRESS)
    options = parser.parse_args()
    if (options.tool == "flux-controller") != bool(options.flux):
        parser.error("--tool flux-controller and --flux need each other")
    if options.replace and options.seeds != 1:
        parser.error("--replace cordons a node that all seeds share, so it needs --seeds 1")
    return options


def abort(failure):
    """Without one of its stand-ins, the test could only wait for a timeout."""
    traceback.print_exception(failure.exc_value)
    os._exit(1)


def main():
    options = parse_options()
    if not options.operator:
        print("skipped: give --operator or set BALLAST_TIDB_OPERATOR")
        return SKIP
    for file in filter(None, (options.operator, options.crds, options.flux)):
        if not file.is_file():
            sys.exit(f"{file}: no such file")
    cache = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache")
    os.environ.setdefault("CONTROL_PLANE_TOOLS", str(cache / "ballast/control-plane"))
    if options.inside:
        threading.excepthook = abort
        os.environ["GOGC"] = "400"  # Less garbage collection saves much of the CPU time of the control plane, kubectl and Helm.
        sandbox.start_network(options.inside)
        return control_plane("up", options.inside) or run_trials(options, options.inside)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    directory = pathlib.Path(tempfile.mkdtemp(prefix="ballast-operator-"))
    try:
        if not sandbox.is_available() or not install_tools(directory / "install"):
            print("skipped: this needs unshare, ip, the control plane and Helm")
            return SKIP
        return sandbox.run([sys.executable, *sys.argv, "--inside", directory])
    finally:
        if options.keep:
            print(f"kept {directory}")
        else:
            shutil.rmtree(directory)


if __name__ == "__main__":
    sys.exit(main())
