#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Compares the plans of `kubectl ballast` with what the FoundationDB operator does to a database, while a client commits and reads.

The operator, the servers, their monitor and the Kubernetes control plane are real. The kubelet, with volumes and DNS, is a stand-in.
Exit status 77 means that one of these is missing, or that the control plane cannot run here:

  BALLAST_FDB_OPERATOR  the program /manager of the operator's image
  BALLAST_FDB_CRDS      the directory config/crd/bases of the same release
  BALLAST_FDB_MONITOR   fdb-kubernetes-monitor (default: from PATH)
  BALLAST_FDBSERVER     fdbserver (default: from PATH)
  BALLAST_FDBCLI        fdbcli (default: from PATH)
  BALLAST_FDB_LIBRARY   libfdb_c.so (default: in ../lib or ../lib64, relative to fdbcli)
"""
import argparse
import os
import pathlib
import shutil
import signal
import sys
import tempfile
import threading

from fdb_rollouts.installation import Installation, Missing
from fdb_rollouts.kubelet import Kubelet
from fdb_rollouts.manifests import EDITS, prepare_roll
from fdb_rollouts.roll import run_roll
from operator_test import abort, control_plane
from rollouts import sandbox
from server import Server

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
from fdb_rollouts.trial import Trial


def run_edits(options, installation, directory):
    dns_records = {}
    sandbox.start_network(directory, dns_records.get)
    if status := control_plane("up", directory):
        return status
    server = Server(directory / "control-plane", options.bin)
    kubelet = Kubelet(server, installation.images(), dns_records, directory)
    kubelet.start()
    trial = Trial(server, installation, kubelet.containers, directory)
    if options.roll:
        prepare_roll(trial.manifest["spec"], options.roll)
    trial.install(options.release)
    if options.roll:
        lines, faults = run_roll(trial)
        print(f"{'FAILED' if faults else 'passed'}: roll with {options.roll} redundancy", *lines, *faults, sep="\n  ", flush=True)
        return 1 if faults else 0
    if options.route:
        lines, differences = trial.run_route()
        print(f"{'DIFFERS' if differences else 'matches'}: route", *lines, *differences, sep="\n  ", flush=True)
        return 1 if differences else 0
    names, matches = dict.fromkeys(options.edit or EDITS), 0
    for name in names:
        lines, differences = trial.run_edit(name)
        print(f"{'DIFFERS' if differences else 'matches'}: {name}", *lines, *differences, sep="\n  ", flush=True)
        matches += not differences
    print(f"{matches} of {len(names)} edits match", flush=True)
    return 0 if matches == len(names) else 1


def install_control_plane(directory):
    """The sandbox has no network, so the programs are installed before. The first start of a control plane does that."""
    cache = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache")
    tools = pathlib.Path(os.environ.setdefault("CONTROL_PLANE_TOOLS", str(cache / "ballast/control-plane")))
    return (tools / "bin/kube-apiserver").exists() or not (control_plane("up", directory) or control_plane("down", directory))


def parse_options():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--edit", action="append", choices=EDITS, help="make only this edit; repeatable")
    parser.add_argument("--roll", choices=["double", "triple"], help="instead of the edits, roll all nodes of a database with this redundancy")
    parser.add_argument("--route", action="store_true", help="instead of the edits, follow the route to a rejected edit")
    parser.add_argument("--release", default="2.33.0", help="the operator's release, which the plugin reads from the image tag (default: %(default)s)")
    parser.add_argument("--keep", action="store_true", help="keep the logs, the plans and their inputs")
    parser.add_argument("--inside", type=pathlib.Path, help=argparse.SUPPRESS)
    return harness.parse_args(parser)


def main():
    options = parse_options()
    try:
        installation = Installation()
    except Missing as reason:
        harness.skip(reason)
    if options.inside:
        threading.excepthook = abort
        os.environ["GOGC"] = "400"  # Less garbage collection saves much of the CPU time of the control plane and kubectl.
        # A normal exit would run the destructors of libfdb_c while the client still uses it.
        os._exit(run_edits(options, installation, options.inside))
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    directory = pathlib.Path(tempfile.mkdtemp(prefix="ballast-fdb-operator-"))
    try:
        if not sandbox.is_available() or not install_control_plane(directory / "install"):
            harness.skip("this needs unshare, ip, permission to create namespaces, and micromamba to install the control plane")
        return sandbox.run([sys.executable, *sys.argv, "--inside", directory])
    finally:
        if options.keep:
            print(f"kept {directory}")
        else:
            shutil.rmtree(directory)


if __name__ == "__main__":
    sys.exit(main())
