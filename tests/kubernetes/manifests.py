# SPDX-License-Identifier: BSD-2-Clause
"""A manifest that was applied and not edited plans no change, and a one-line edit plans only that change.

Each plan is made twice: by the plugin, and by the planner from the manifest and an export of the live objects.
"""
import collections
import concurrent.futures
import json
import re
import tomllib

import yaml
from databases import EXAMPLES, reconcile_fdb
from server import SHARED, actions, as_list, documents

COMPONENTS = ["pd", "tikv", "tidb", "tiflash", "ticdc", "pump", "tiproxy"]
GROWTH = {"scale-out", "add-process-group", "create-pvc", "create-pod", "create-service", "update-configmap", "wait"}


def is_planned(item):
    return item["apiVersion"].split("/")[0] in ("pingcap.com", "core.pingcap.com", "apps.foundationdb.org") and (
        item["kind"] in ("TidbCluster", "Cluster", "FoundationDBCluster") or item["kind"].endswith("Group"))


def manifest_paths(use_public):
    paths = sorted(EXAMPLES.iterdir())
    if use_public:
        samples = SHARED / "samples"
        paths += sorted([*samples.glob("kubernetes/tidb-v1*/*.yaml"), *samples.glob("kubernetes/tidb-v2*/*"), *samples.glob("fdb/a*.yaml")])
    return paths


def toml_text(table, path=()):
    """Sorted and indented, as the operator's TOML encoder writes it."""
    indent = "  " * len(path)
    is_table = {key: isinstance(value, dict) or (isinstance(value, list) and value and isinstance(value[0], dict)) for key, value in table.items()}
    lines = [f"{indent}{key} = {json.dumps(table[key])}\n" for key in sorted(table) if not is_table[key] and table[key] is not None]
    for key in sorted(filter(is_table.get, table)):
        header = "[{}]" if isinstance(table[key], dict) else "[[{}]]"
        for inner in [table[key]] if isinstance(table[key], dict) else table[key]:
            lines += [indent + header.format(".".join((*path, key))) + "\n", toml_text(inner, (*path, key))]
    return "".join(lines)


def rewrite_as_operator(server, cluster):
    """The TidbCluster CRD has no status subresource, so TiDB Operator v1 writes the whole object back, with its configs as TOML text."""
    live = server.get(cluster)
    for name in COMPONENTS:
        component = live["spec"].get(name) or {}
        holder, keys = (component.get("config") or {}, ["config", "proxy"]) if name == "tiflash" else (component, ["config"])
        for key in keys:
            if holder.get(key) is None:
                continue
            config = tomllib.loads(holder[key]) if isinstance(holder[key], str) else holder[key]
            if name == "tidb":
                config.setdefault("log", {}).setdefault("file", {}).setdefault("max-backups", 3)
            holder[key] = toml_text(config)
    server.request("PUT", server.path(cluster), live)


def add_one_pod(items, live):
    """Edits the objects in place. Returns the component that grows."""
    for item in items:
        spec = item["spec"]
        if item["kind"] == "FoundationDBCluster":
            count = sum(group["processClass"] == "storage" for group in live["status"]["processGroups"])
            spec.setdefault("processCounts", {})["storage"] = count + 1
            return "storage"
        holder, name = (spec, "tikv") if item["kind"] == "TiKVGroup" else next(
            ((spec[name], name) for name in ("tidb", "tikv", "pd") if item["kind"] == "TidbCluster" and name in spec), (None, None))
        if holder:
            holder["replicas"] += 1
            return name
    raise AssertionError("no component to edit")


class Case:
    def __init__(self, server, path, directory):
        self.server, self.path, self.directory = server, path, directory
        self.files = sorted(path.glob("*.yaml")) if path.is_dir() else [path]
        self.items = [item for file in self.files for item in documents(file.read_text()) if is_planned(item)]
        self.namespace = self.items[0]["metadata"].get("namespace") or directory.name
        self.planner = "hfdb" if self.items[0]["kind"] == "FoundationDBCluster" else "htidb"
        self.live = [item | {"metadata": item["metadata"] | {"namespace": self.namespace}} for item in self.items]

    def write(self, name):
        (self.directory / name).write_text(yaml.safe_dump_all(self.items))
        return self.directory / name

    def plans(self, source, files):
        export = self.directory / "live.json"
        export.write_text(as_list(self.server.get(item) for item in self.live))
        yield "plugin", self.server.plan("kubectl-ballast", "plan", "-n", self.namespace, "-f", source)
        yield "files", self.server.plan(self.planner, "plan", "--current", export, *(f"--desired={file}" for file in files))

    def unchanged(self, when):
        for route, plan in self.plans(self.path, self.files):
            if plan["steps"] or plan.get("blocked"):
                yield f"{when}, {route}: {plan['headline']}"

    def problems(self):
        yield from self.unchanged("unchanged")
        if self.items[0]["kind"] == "TidbCluster":
            for item in self.live:
                rewrite_as_operator(self.server, item)
            yield from self.unchanged("rewritten by the operator")
        component = add_one_pod(self.items, self.server.get(self.live[0]))
        edited = self.write("edited.yaml")
        for route, plan in self.plans(edited, [edited]):
            groups = {step["subject"].get("group", "").split("/")[0] for step in plan["steps"] if step["action"] not in ("wait", "update-configmap")}
            if not set(actions(plan)) <= GROWTH or groups != {component} or plan.get("blocked"):
                yield f"more {component} pods, {route}: {plan['headline']} {sorted(set(actions(plan)))}"


def run_case(case):
    """Returns the problems, or None if the manifest cannot be tested."""
    server, name = case.server, case.path.name
    applied = server.run("kubectl", "apply", "-n", case.namespace, "-f", case.write("planned.yaml"))
    problems = None
    try:
        if applied.returncode != 0:
            print(f"  {name}: the CRD rejects it: {applied.stderr.strip()[-160:]}")
            assert case.path.parent != EXAMPLES, "our own example was rejected"
        elif case.planner == "hfdb" and reconcile_fdb(server, case.live[0], case.directory) is None:
            print(f"  {name}: skipped, because it cannot be created without the other clusters of its database")
        else:
            problems = [f"{name}: {problem}" for problem in case.problems()]
    except AssertionError as error:
        problems = [f"{name}: {error}"]
    for item in case.live:
        server.delete(item | {"metadata": {"namespace": case.namespace}})
    (case.directory / "problems.json").write_text(json.dumps(problems))
    return problems


def check(server, directory, options):
    by_namespace = collections.defaultdict(list)
    for number, path in enumerate(path for path in manifest_paths(options.public) if re.search(options.only, str(path))):
        (directory / f"m{number}").mkdir()
        case = Case(server, path, directory / f"m{number}")
        by_namespace[case.namespace].append(case)
    for namespace in by_namespace.keys() - {"default"}:
        server.namespace(namespace)
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        results = [result for batch in pool.map(lambda cases: list(map(run_case, cases)), by_namespace.values()) for result in batch]
    planned = [result for result in results if result is not None]
    print(f"  {len(planned)} of {len(results)} manifests were applied and planned")
    return [problem for result in planned for problem in result]
