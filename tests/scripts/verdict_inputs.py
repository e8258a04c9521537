#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""A verdict claims only what its inputs show.

With complete input, the usual changes of a healthy cluster are "Safe" and fit on one screen. For every subset of the inputs, no check that needs a
missing one has passed, and --fail-on agrees with the verdict.
"""
import argparse
import itertools
import json
import os
import pathlib
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
DENSITY, TIDB, TIERS = ROOT / "data/fdb/density", ROOT / "data/tidb", ROOT / "data/ganeti/two-tiers.data"
MORE_CPU = "processes.storage.podTemplate.spec.containers=[{name: foundationdb, resources: {requests: {cpu: 2, memory: 8Gi}}}]"
FDB_EDITS = ("version=7.4.1", "processCounts.storage=5", MORE_CPU)
TIDB_EDITS = ("pd.image=pingcap/pd:v2.1.1", "tikv.replicas=4", "tikv.resources.requests.cpu=2")
# The checks that cannot pass without each input.
NEEDS = {
    "status": {"fault-tolerance", "quorum", "replicas", "free-space", "clients"},
    "pods": {"fault-tolerance", "replicas", "service", "scheduling"},
    "nodes": {"scheduling"},
    "storage": {"storage-units"},
}


def node(number):
    name = f"node-{number}"
    return {"apiVersion": "v1", "kind": "Node", "metadata": {"name": name, "labels": {"kubernetes.io/hostname": name}},
            "status": {"allocatable": {"cpu": "64", "memory": "256Gi", "pods": "110"}}}


class Trial:
    def __init__(self, bin_folder):
        self.bin, self.problems = bin_folder, []

    def run(self, tool, *words):
        environment = os.environ | {"BALLAST_CONFIG": "", "COLUMNS": "80"}
        return subprocess.run([self.bin / tool, *words], capture_output=True, text=True, env=environment, check=False)

    def expect(self, is_right, command, problem):
        if not is_right:
            self.problems.append(f"{' '.join(map(str, command))}: {problem}")

    def complete(self, command):
        done = self.run(*command, "--fail-on=unchecked")
        lines = done.stdout.splitlines()
        self.expect(done.returncode == 0 and any(line.startswith("Safe: ") for line in lines), command, "not safe\n" + done.stdout + done.stderr)
        self.expect(all(len(line) <= 80 for line in lines), command, "wider than the screen\n" + done.stdout)

    def without(self, command, missing):
        done = self.run(*command, "--json", "--fail-on=unchecked")
        checks = json.loads(done.stdout)["checks"]
        passed = {check["code"] for check in checks if check["result"] == "passed"}
        for name in missing:
            self.expect(not passed & NEEDS[name], command, f"{passed & NEEDS[name]} passed without the {name}")
        is_open = any(check["result"] != "passed" for check in checks)
        self.expect(done.returncode == (3 if is_open else 0), command, f"exit status {done.returncode}")
        self.expect(any("needs" in check for check in checks) or missing == ("status",), command, "no missing input is reported")
        self.expect(self.run(*command, "--fail-on=danger").returncode == 0, command, "a missing input counts as a danger")

    def subsets(self, command, inputs):
        """`inputs` has, for each input, the arguments with it and without it."""
        for count in range(len(inputs) + 1):
            for missing in itertools.combinations(inputs, count):
                words = [*command, *(word for name, sides in inputs.items() for word in sides[name in missing])]
                if missing:
                    self.without(words, missing)
                else:
                    self.complete(words)


def tidb_inputs(scratch):
    classes = scratch / "local-class.json"
    classes.write_text(json.dumps({"kind": "StorageClass", "provisioner": "kubernetes.io/no-provisioner",
                                   "volumeBindingMode": "WaitForFirstConsumer", "metadata": {"name": "local-storage"}}))
    state, infra = TIDB / "state/fig1-healthy", TIDB / "state/infra"
    return {"status": ([f"--pd={path}" for path in sorted(state.glob("pd-*.json"))], []),
            "pods": (["--kube", state / "kube.json", "--kube", infra / "pods-other.json"], []),
            "nodes": (["--nodes", infra / "nodes.json", "--pvs", infra / "pvs-fig1.json", "--pvs", classes], [])}


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", required=True, type=pathlib.Path)
    trial = Trial(parser.parse_args().bin.resolve())
    with tempfile.TemporaryDirectory() as scratch:
        nodes = pathlib.Path(scratch) / "nodes.json"
        nodes.write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": [node(number) for number in range(1, 21)]}))
        classes = pathlib.Path(scratch) / "classes.json"
        classes.write_text(json.dumps({"kind": "StorageClass", "provisioner": "csi.example.com", "volumeBindingMode": "WaitForFirstConsumer",
                                       "metadata": {"name": "standard", "annotations": {"storageclass.kubernetes.io/is-default-class": "true"}}}))
        volumes = pathlib.Path(scratch) / "volumes.json"
        claims = [one for one in json.loads((DENSITY / "pods.json").read_text())["items"] if one["kind"] == "PersistentVolumeClaim"]
        volumes.write_text(json.dumps({"kind": "List", "items": [
            {"kind": "PersistentVolume", "metadata": {"name": claim["spec"]["volumeName"]}, "status": {"phase": "Bound"}} for claim in claims]}))
        fdb = {"status": (["--status", DENSITY / "status.json"], []), "pods": (["--kube", DENSITY / "pods.json"], []),
               "nodes": (["--nodes", nodes, "--pvs", classes, "--pvs", volumes], [])}
        for edit in FDB_EDITS:
            trial.subsets(["hfdb", "plan", "--current", DENSITY / "cluster.yaml", "--operator-version=2.33", "--set", edit], fdb)
        for edit in TIDB_EDITS:
            trial.subsets(["htidb", "plan", "--current", TIDB / "figures/values-fig1.yaml", "--set", edit], tidb_inputs(pathlib.Path(scratch)))
        trial.subsets(["hbal", "-t", TIERS, "--summary"], {"storage": ([], ["--ignore-storage"])})
        trial.complete(["hbal", "-t", ROOT / "data/ganeti/office.data", "--summary"])
    print("\n".join(trial.problems) or "Every verdict matches its inputs.")
    return 1 if trial.problems else 0


if __name__ == "__main__":
    sys.exit(main())
