# SPDX-License-Identifier: BSD-2-Clause
"""Checks that every field of the operator's CRD has a known effect.

    fdb_fields_test.py --bin DIR [--crd] [PATH_PREFIX ...]

fdb_fields.json has a row for each scalar field of the spec: the value that it was set to, and what operator 2.33 then did with the unified
and with the split image. hfdb must plan the same kinds of actions, report the field as not modelled, or reject a value that the operator rejects.
Fields inside a pod or PVC spec were not reconciled one by one. Their rows say whether the operator's hash of the pod or PVC changed.
The plan must also list the field among its differences.

--crd instead checks that the rows cover the real CRD. tests/README.md says where to put it."""
import argparse
import collections
import copy
import gzip
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import schema_files

HERE = pathlib.Path(__file__).resolve().parent
SCHEMA = schema_files.specs("fdb")["FoundationDBCluster"]
SKIPPED = 77
BASE = {"version": "7.3.63", "processCounts": {"storage": 3, "log": 3, "stateless": -1}}
COMPARED = {"mark-for-removal", "add-process-group", "delete-pod", "kill-processes", "configure-database", "update-configmap",
            "update-pod-metadata", "update-pvc-metadata", "create-service", "delete-service"}
# The mock accepted these edits. FoundationDB rejects regions while the storage servers have no dcid, as in BASE.
REJECTED_BY_DATABASE = "databaseConfiguration.regions[]."


def scalar_paths(schema, path=""):
    """Paths such as "processes.*.customParameters[]"."""
    children = [(f"{path}.{key}".lstrip("."), child) for key, child in schema.get("properties", {}).items()]
    if "items" in schema:
        children.append((path + "[]", schema["items"]))
    if isinstance(schema.get("additionalProperties"), dict):
        children.append((path + ".*", schema["additionalProperties"]))
    if not children:
        yield path, schema
    for child_path, child in children:
        yield from scalar_paths(child, child_path)


def edited(spec, path, value):
    """`spec` with the field set. A dictionary as the value holds the field and the siblings that it needs."""
    spec = copy.deepcopy(spec)
    path = path.replace("processes.*", "processes.general").replace("resources.limits.*", "resources.limits.cpu")
    steps = path.replace("resources.requests.*", "resources.requests.cpu").replace("*", "key").split(".")
    node = spec
    for step in steps[:-1]:
        if step.endswith("[]"):
            name = {"containers[]": "foundationdb", "initContainers[]": "foundationdb-kubernetes-init"}.get(step)
            node[step[:-2]] = [{"name": name} if name else {}]
            node = node[step[:-2]][0]
        else:
            node = node.setdefault(step, {})
    if isinstance(value, dict):
        node.update(value)
    else:
        node[steps[-1].removesuffix("[]")] = [value] if steps[-1].endswith("[]") else value
    return completed(spec, SCHEMA)


def completed(value, schema):
    """`value` with the fields that the CRD requires, which the operator's mock did without."""
    if value is None:
        value = {"object": {}, "array": [], "string": "xy"}.get(schema.get("type"), 1)
    if isinstance(value, list):
        return [completed(item, schema["items"]) for item in value]
    if not isinstance(value, dict):
        return value
    value = dict.fromkeys(schema.get("required", [])) | value
    return {key: completed(inner, schema.get("additionalProperties") or schema["properties"][key]) for key, inner in value.items()}


def plan_of(binary, folder, before, after):
    """The plan, or None if hfdb rejects the desired spec."""
    # The mock sidecar has every variable. A real one fails on a listed variable that is not set, so both specs set it.
    env = [{"name": name, "value": "a"} for name in after.get("sidecarVariables", [])]
    pod = {"containers": [{"name": "foundationdb-kubernetes-sidecar", "env": env}], "initContainers": [{"name": "foundationdb-kubernetes-init", "env": env}]}
    for name, spec in (("current", before), ("desired", after)):
        if env:
            spec = {**spec, "processes": {"general": {"podTemplate": {"spec": pod}}}}
        manifest = {"apiVersion": "apps.foundationdb.org/v1beta2", "kind": "FoundationDBCluster", "metadata": {"name": "c"}, "spec": spec}
        (folder / name).write_text(json.dumps(manifest))
    done = subprocess.run([binary, "plan", "--json", "--current", folder / "current", "--desired", folder / "desired"],
                          capture_output=True, text=True, timeout=60, check=False)
    if done.returncode == 1 and "desired:1:" in done.stderr:
        return None
    assert done.returncode in (0, 3) and "unknown-field" not in done.stderr, done.stderr
    return json.loads(done.stdout)


def classify(plan, recorded):
    """The class of the field, or None if hfdb disagrees with the operator."""
    if plan is None or recorded == "rejected":
        return "rejected" if plan is None and recorded == "rejected" else None
    if any(warning["code"] == "not-modelled" for warning in plan["warnings"]):
        return "not modelled" if plan["result"] != "no_change" else None
    actions = {step["action"] for step in plan["steps"]} & COMPARED
    if recorded == "":
        return "no effect" if not plan["steps"] and not plan["blocked"] else None
    if recorded in ("pod-hash", "pvc-hash"):
        # A changed pod is recreated or replaced, depending on the field. A changed PVC is always replaced.
        return "planned" if "mark-for-removal" in actions or (recorded == "pod-hash" and "delete-pod" in actions) else None
    words = set(recorded.split())
    is_same_end = ("stuck" in words) == (plan["result"] == "blocked")
    return "planned" if is_same_end and actions == words & COMPARED else None


def is_listed(plan, path, value):
    """Whether the differences have the field, or the value that it is part of. One without an effect must say why."""
    keys = [key.removesuffix("[]") for key in path.split(".") if key != "*"]
    for one in plan["differences"]:
        # The name of a new list item appears in the paths of its other fields.
        own = one["path"].replace(f"{keys[-2]}[{value}].", f"{keys[-2]}.name.") if path.endswith("[].name") else one["path"]
        listed = re.sub(r"\[[^]]*\]", "", own).removeprefix("spec.").replace("processes.general", "processes").split(".")
        if listed[:len(keys)] == keys[:len(listed)] and (one["coverage"] != "no-effect" or one["reason"]):
            return True
    return False


def check_coverage(rows):
    crd = pathlib.Path(os.environ.get("BALLAST_SHARED") or HERE.parents[2] / "shared") / "samples/kubernetes/crds/fdb-v2.33.0.yaml.gz"
    if not crd.is_file():
        print(f"skipped: {crd} does not exist")
        return SKIPPED
    import yaml
    version = next(yaml.load_all(gzip.decompress(crd.read_bytes()), getattr(yaml, "CSafeLoader", yaml.SafeLoader)))["spec"]["versions"][-1]
    paths = {path for path, _ in scalar_paths(version["schema"]["openAPIV3Schema"]["properties"]["spec"])}
    for path in sorted(paths ^ set(rows)):
        print(f"{path}: {'has no row' if path in paths else 'is not in the CRD'}")
    print(f"{len(paths)} fields in the CRD, {len(paths - set(rows))} without a classification")
    return 0 if paths == set(rows) else 1


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--bin", required=True, type=pathlib.Path)
    parser.add_argument("--crd", action="store_true")
    parser.add_argument("prefixes", nargs="*")
    args = parser.parse_args()
    rows = json.loads((HERE / "fdb_fields.json").read_text())
    if args.crd:
        return check_coverage(rows)
    counts = collections.Counter()
    with tempfile.TemporaryDirectory() as folder:
        for path, (value, effects) in rows.items():
            if args.prefixes and not path.startswith(tuple(args.prefixes)):
                continue
            for image, recorded in effects.items():
                base = {**BASE, "imageType": image}
                plan = plan_of(args.bin / "hfdb", pathlib.Path(folder), base, edited(base, path, value))
                if path.startswith(REJECTED_BY_DATABASE):
                    found = "rejected by the database" if [block["code"] for block in plan["blocked"]] == ["configure-refused"] else None
                else:
                    found = classify(plan, recorded)
                if plan is not None and not is_listed(plan, path, value):
                    counts["wrong"] += 1
                    print(f"{path} = {json.dumps(value)} ({image}): not among {[one['path'] for one in plan['differences']]}", flush=True)
                counts[found or "wrong"] += 1
                if not found:
                    ours = "rejected" if plan is None else sorted({step["action"] for step in plan["steps"]} & COMPARED) + [plan["result"]]
                    print(f"{path} = {json.dumps(value)} ({image}): the operator: {recorded or 'nothing'}; hfdb: {ours}", flush=True)
    print(", ".join(f"{count} {name}" for name, count in sorted(counts.items())))
    return 1 if counts["wrong"] or not counts else 0


if __name__ == "__main__":
    sys.exit(main())
