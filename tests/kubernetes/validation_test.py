#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Compares the planners and the offline gate with a real API server's dry run, on seeded edits of the operators' own CRDs.

Both must reject each edit that the server rejects, and their validation must pass each edit that it admits. Some edits start from an
invalid object, which was stored before its CRD had a schema. Exit status 77 means that the control plane or the CRDs are missing.
"""
import argparse
import collections
import gzip
import json
import pathlib
import random
import signal
import sys
import tempfile
import typing

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
import manifest_edits
import operator_pods
from pod_edits_test import control_plane
from server import SHARED, ApiError, as_list, documents, resource, wait_for

TARGETS = [("hfdb", "fdb", operator_pods.foundationdb), ("htidb", "tc", operator_pods.tidb_v1), ("htidb", "cluster", operator_pods.tidb_v2)]
KINDS = {"FoundationDBCluster", "TidbCluster", "Cluster", "PDGroup", "TiKVGroup", "TiDBGroup"}
POD = ("processes", "general", "podTemplate", "spec")
TWICE = [{"name": "A", "value": "1"}, {"name": "A", "value": "2"}]
# The target, the object, a path below its spec, the stored value, and the values that the edits put there.
STORED = [
    (0, 0, ("processGroupIDPrefix",), "x", ["y"]),
    (0, 0, ("processGroupsToRemove",), ["storage"], [["storage", "log-1"], ["log-1"]]),
    (0, 0, (*POD, "containers", 0, "env"), TWICE, [[*TWICE, {"name": "B"}, {"name": "B"}]]),
    (0, 0, (*POD, "volumes"), [{"name": "a", "emptyDir": {"sizeLimit": 0.5}}],
     [[{"name": "b", "emptyDir": {}}, {"name": "a", "emptyDir": {"sizeLimit": 0.5}}], [{"name": "a", "emptyDir": {"sizeLimit": 1.5}}]]),
    (1, 0, ("tikv", "requests", "cpu"), 2.5, [3.5, "3.5"]),
    (1, 0, ("tikv", "topologySpreadConstraints"), [{"topologyKey": "a"}] * 2, [[{"topologyKey": "b"}] * 2]),
    (2, 3, ("template", "spec", "server", "labels"), {"zone": "a"}, [{"zone": "a", "rack": "b"}, {"rack": "b"}]),
    (2, 1, ("replicas",), 3, [5]),
]


class Case(typing.NamedTuple):
    target: int
    old: list
    index: int  # of the edited object; beyond `old` for a new one
    new: dict
    about: object


def read_crds():
    paths = sorted((SHARED / "samples/kubernetes/crds").glob("*.gz"))
    if not paths:
        harness.skip("the operators' CRDs are missing; see tests/README.md")
    texts = (text for path in paths for text in gzip.decompress(path.read_bytes()).decode().split("\n---\n"))
    # Parsing the CRDs of the other kinds would take most of the test's time.
    wanted = (text for text in texts if any(f"\n    kind: {kind}\n" in text for kind in KINDS))
    return {crd["spec"]["names"]["kind"]: crd for text in wanted for crd in documents(text)}


def schema_of(crd):
    return crd["spec"]["versions"][0]["schema"]["openAPIV3Schema"]["properties"]["spec"]


def dry_run(server, item, is_new):
    """Why the API server rejects the object, or None."""
    if not is_new:
        item = item | {"metadata": item["metadata"] | {"resourceVersion": server.get(item)["metadata"]["resourceVersion"]}}
    try:
        server.request("POST" if is_new else "PUT", server.path(item, not is_new) + "?dryRun=All&fieldValidation=Strict", item)
    except ApiError as error:
        if not any(words in str(error) for words in ("is invalid", "cannot be handled as")):
            raise
        return str(error).partition('"message":"')[2][:300]
    return None


def base(target, namespace):
    return [one | {"metadata": one["metadata"] | {"namespace": namespace}} for one in TARGETS[target][2]({})[0]]


def with_value(item, crds, path, value):
    return item | {"spec": manifest_edits.edited(item["spec"], schema_of(crds[item["kind"]]), path, lambda *_: value)}


def stored_cases(server, crds):
    """Stores the objects of STORED under CRDs without a schema, and then installs the real ones."""
    for crd in crds.values():
        version = {key: crd["spec"]["versions"][0][key] for key in ("name", "served", "storage")}
        version["schema"] = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
        server.create(crd | {"spec": crd["spec"] | {"versions": [version]}})
    for crd in crds.values():
        wait_for("the CRD is established", lambda crd=crd: any(
            one["type"] == "Established" and one["status"] == "True" for one in server.get(crd)["status"].get("conditions") or []))

    objects = []
    for number, (target, index, path, value, _) in enumerate(STORED):
        items = base(target, server.namespace(f"stored-{number}"))
        if target == 2:
            items[1]["spec"]["bootstrapped"] = False
        items[index] = with_value(items[index], crds, path, value)
        objects.append([server.create(one) for one in items])

    for crd in crds.values():
        server.patch(crd, {"spec": crd["spec"]})
    for kind, crd in crds.items():
        version = f"{crd['spec']['group']}/{crd['spec']['versions'][0]['name']}"
        wait_for("the schema applies", lambda kind=kind, version=version: dry_run(server, resource(kind, "a", "db", version, other=1), True))

    for (target, index, path, _, values), created in zip(STORED, objects, strict=True):
        old = [server.get(one) for one in created]
        item = old[index]
        yield Case(target, old, index, item | {"metadata": item["metadata"] | {"labels": {"team": "a"}}}, f"a label beside {path}")
        yield from (Case(target, old, index, with_value(item, crds, path, value), (path, value)) for value in values)


def drawn_cases(server, crds, draw, count):
    bases = [base(target, "db") for target in range(len(TARGETS))]
    bases[2][1]["spec"]["bootstrapped"] = True  # The operator would have set it.
    for item in (one for items in bases for one in items):
        server.create(item)
    paths = {kind: manifest_edits.paths_by_constraint(schema_of(crd)) for kind, crd in crds.items()}

    for number in range(count):
        target = number % len(TARGETS)
        old = bases[target]
        index = draw.randrange(len(old))
        item, choice = old[index], draw.random()
        if item["kind"] in ("TiKVGroup", "TiDBGroup") and draw.random() < 0.3:
            name = draw.choice(["more", "more", "more", "More", "a" * 40, "a" * 41])
            item, index = item | {"metadata": item["metadata"] | {"name": name}}, len(old)
        if choice < 0.15:
            new = manifest_edits.edit_outside_spec(draw, item)
        elif choice < 0.35 and item["kind"].endswith("Group"):
            new = manifest_edits.edit_for_rule(draw, item)
        else:
            new = manifest_edits.edit_field(draw, item, schema_of(crds[item["kind"]]), draw.choice(draw.choice(paths[item["kind"]])))
        yield Case(target, old, index, new, json.dumps(new, ensure_ascii=False)[:1500])


def outcome(done):
    """A planner reports an immutable or an unknown field in its plan, and all else as an error."""
    if done.returncode == 1:
        return "error"
    return "finding" if any(words in done.stdout for words in ("B-IMMUTABLE", '"rejected_field"')) else "passed"


def compare(case, reason, directory):
    """Returns the result, and the output of the programs."""
    planner, resource_name, _ = TARGETS[case.target]
    old, new = directory / "old.json", directory / "new.json"
    old.write_text(as_list(case.old))
    new.write_text(as_list([*case.old[:case.index], case.new, *case.old[case.index + 1:]]))
    gate = ["kubectl-ballast", "plan", "--offline", "--previous", old, "-f", new, "--json"]
    # A new group may name another cluster, and the planner then needs a choice.
    choice = [] if reason else ["--name", "shop"]
    runs = [harness.run(*command, status=(0, 1, 3)) for command in ([planner, "plan", old, "-f", new, *choice, "--json"], gate)]
    output = [f"{outcome(one)}: {one.stderr.strip()[:400]}" for one in runs]
    outcomes = {outcome(one) for one in runs}
    if reason and case.index < len(case.old) and case.old[case.index]["spec"].get("cluster") != case.new["spec"].get("cluster"):
        # The gate plans each cluster alone, and reports a group that changes its cluster as not safe.
        return "rejected by all" if all(one.returncode for one in runs) else "differ", output
    if reason:
        return "differ" if "passed" in outcomes else "rejected by all", output
    if outcomes == {"passed"}:
        return "admitted by all", output

    # The operators cannot use everything that their CRDs allow. Such an error remains if the validation is waived.
    waived = harness.run(*gate, "--accept", f"{case.new['metadata']['namespace']}/{resource_name}/shop=schema", status=(0, 1, 3))
    is_unusable = outcomes == {"error"} and waived.returncode == 1 and runs[1].stderr.splitlines()[0] in waived.stderr
    return "admitted, but unusable" if is_unusable else "differ", output


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=3000 if harness.IS_LONG else 300,
                        help="the number of edits (default: 300, or 3000 with BALLAST_LONG=1)")
    parser.add_argument("--verbose", action="store_true", help="also print the edits that only the operator cannot use")
    options = harness.parse_args(parser)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    crds = read_crds()
    counts = collections.Counter()
    with tempfile.TemporaryDirectory(prefix="ballast-validation-") as name:
        directory = pathlib.Path(name)
        with control_plane(directory / "control-plane") as server:
            cases = [*stored_cases(server, crds), *drawn_cases(server, crds, random.Random(options.seed), options.count)]
            reasons = [dry_run(server, case.new, case.index == len(case.old)) for case in cases]
        for case, reason in zip(cases, reasons, strict=True):
            result, output = compare(case, reason, directory)
            counts[result] += 1
            if result == "differ" or (options.verbose and result == "admitted, but unusable"):
                print(f"{result}: {case.about}", f"server: {reason}", *output, sep="\n    ")
    print("; ".join(f"{count} {result}" for result, count in sorted(counts.items())))
    is_balanced = min(counts["admitted by all"], counts["rejected by all"]) >= len(cases) / 4
    return 0 if is_balanced and not counts["differ"] else 1


if __name__ == "__main__":
    sys.exit(main())
