# SPDX-License-Identifier: BSD-2-Clause
"""Small manifests, and a way to run htidb on them, for the tests in this directory."""
import argparse
import atexit
import copy
import json
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

import yaml

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import findings

LOADER = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
NOW = "2025-03-01T12:00:00Z"


def tidb_cluster(name="shop", **spec):
    base = {"version": "v8.5.1", "configUpdateStrategy": "RollingUpdate"}
    if "cluster" not in spec:
        base |= {"pd": {"replicas": 3, "requests": {"storage": "10Gi"}, "config": {}},
                 "tikv": {"replicas": 4, "requests": {"storage": "100Gi"}, "config": {}},
                 "tidb": {"replicas": 2, "config": {}}}
    return {"apiVersion": "pingcap.com/v1alpha1", "kind": "TidbCluster",
            "metadata": {"name": name, "namespace": "db"}, "spec": base | spec}


def part(name="big", replicas=3):
    return tidb_cluster(name, cluster={"name": "shop"}, tikv={"replicas": replicas, "requests": {"storage": "1Ti"}, "config": {}})


def v2_object(kind, name, spec):
    return {"apiVersion": "core.pingcap.com/v1alpha1", "kind": kind, "metadata": {"name": name, "namespace": "db"}, "spec": spec}


def group(kind, name, replicas):
    template = {"version": "v8.5.1"}
    if kind in ("PDGroup", "TiKVGroup", "TiFlashGroup"):
        template["volumes"] = [{"name": "data", "mounts": [{"type": "data"}], "storage": "100Gi"}]
    return v2_object(kind, name, {"cluster": {"name": "shop"}, "replicas": replicas, "template": {"spec": template}})


def groups():
    return [v2_object("Cluster", "shop", {}), group("PDGroup", "meta", 3), group("TiKVGroup", "kv", 4), group("TiDBGroup", "sql", 2)]


def edited(document, path, value):
    """A copy with one value replaced. `path` is a list of keys, or keys joined by dots."""
    result = node = copy.deepcopy(document)
    *parents, last = path.split(".") if isinstance(path, str) else path
    for key in parents:
        node = node[key] if isinstance(node, list) else node.setdefault(key, {})
    node[last] = value
    return result


class Htidb:
    """Runs htidb in a temporary directory. Keyword arguments become input files for the options of the same name."""

    default_bin_directory = None

    def __init__(self, bin_directory=None):
        self.program = pathlib.Path(bin_directory or self.default_bin_directory).resolve() / "htidb"
        self.directory = pathlib.Path(tempfile.mkdtemp())
        atexit.register(shutil.rmtree, self.directory)

    def run(self, *words, **files):
        arguments = []
        for option, content in files.items():
            documents = content if isinstance(content, list) else [content]
            (self.directory / option).write_text("\n".join(map(json.dumps, documents)))
            arguments += [f"--{option}", option]
        return subprocess.run([self.program, *words, *arguments, "--now", NOW], cwd=self.directory, capture_output=True, text=True,
                              check=False)

    def plan(self, *words, **files):
        done = self.run("plan", "--json", *words, **files)
        assert done.returncode in (0, 3), done.stderr
        findings.note(done.stdout)
        return json.loads(done.stdout)

    def convert(self, target, *words, **files):
        done = self.run("convert", "--to", target, *words, **files)
        assert done.returncode == 0, done.stderr
        return list(yaml.load_all(done.stdout, LOADER))


def run_tests(description):
    """Runs the test cases of the main script on the htidb that --bin names."""
    parser = argparse.ArgumentParser(description=description)
    parser.add_argument("--bin", required=True)
    options, rest = parser.parse_known_args()
    Htidb.default_bin_directory = options.bin
    unittest.main(argv=[sys.argv[0], *rest])


def codes(plan):
    return {one["code"] for key in ("warnings", "blocked") for one in plan.get(key, [])}


def subjects(plan, action):
    return [step["subject"]["name"] for step in plan["steps"] if step["action"] == action]
