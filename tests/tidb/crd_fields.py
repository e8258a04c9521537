#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Checks htidb against the real CRDs and the public manifests of TiDB Operator (under BALLAST_SHARED; exits 77 without them).

- Every field of the CRDs has a known effect, and only the fields listed in INERT and DEPENDENT give "No changes".
- The plan lists each changed field, or says why it has no effect.
- Every public manifest gives "No changes" against the object that the API server and the operator make of it.
- What `convert` writes has no field that the CRDs lack, and every field that they require.
- With --mutations N: N random combinations of edits give no internal error, and their written state can be read back.
"""
import argparse
import collections
import copy
import gc
import gzip
import json
import os
import pathlib
import random
import re
import shutil
import sys
import tomllib

import yaml
from manifests import LOADER, Htidb, edited, group, groups, part, tidb_cluster

ROOT = pathlib.Path(__file__).resolve().parents[2]
SAMPLES = pathlib.Path(os.environ.get("BALLAST_SHARED", ROOT.parent / "shared")) / "samples" / "kubernetes"
COMPONENTS = {"pd": None, "tikv": None, "tidb": None, "discovery": {}, "ticdc": {"replicas": 1}, "tiproxy": {"replicas": 1},
              "pump": {"replicas": 1, "requests": {"storage": "1Gi"}}, "pdms": [{"name": "tso", "replicas": 1}],
              "tiflash": {"replicas": 1, "storageClaims": [{"resources": {"requests": {"storage": "1Gi"}}}]}}
# A change of these makes the operator do nothing to a healthy cluster at rest.
INERT = {"bootstrapped", "configUpdateStrategy", "evictLeaderTimeout", "failover", "features", "gracefulShutdownTimeout", "initializer",
         "maxFailoverCount", "minReadySeconds", "paused", "recoverFailover", "revisionHistoryLimit", "scalePolicy", "schedulePolicies",
         "spareVolReplaceReplicas", "startScriptV2FeatureFlags", "updateStrategy", "upgradePolicy",
         "waitLeaderTransferBackTimeout"}
# These take effect only together with another field, which the test's cluster lacks.
DEPENDENT = {"pd.initWaitTime", "pd.mode", "pdms.0.startTimeout", "services", "tiproxy.sslEnableTiDB"}
# The schema says too little about the values of these.
VALUES = {"config": "a = 1\n", "proxy": "a = 1\n", "proxyConfig": "a = 1\n", "version": "v8.5.2", "evictLeaderTimeout": "5m",
          "waitLeaderTransferBackTimeout": "5m", "gracefulShutdownTimeout": "5m", "separateSlowLog": False, "storageSize": "7Gi",
          "startScriptVersion": "v2", "requests": {"cpu": "7", "storage": "100Gi"}, "limits": {"cpu": "7"}}


def load_schemas():
    schemas = {}
    gc.disable()  # The collector would scan the growing tree again and again.
    for version in ("v1.6.6", "v2.0.0"):
        with gzip.open(SAMPLES / "crds" / f"tidb-{version}.yaml.gz") as file:
            for crd in filter(None, yaml.load_all(file, LOADER)):
                schemas[crd["spec"]["names"]["kind"]] = crd["spec"]["versions"][0]["schema"]["openAPIV3Schema"]
    gc.freeze()
    gc.enable()
    return schemas


def sample(name, schema, depth=0):
    """A value that is not the default."""
    kind = schema.get("type")
    if "enum" in schema:
        return schema["enum"][-1]
    if name in VALUES and "properties" not in schema:
        return VALUES[name]
    if kind == "array":
        return [sample(name, schema["items"], depth)]
    if "properties" in schema:
        keys = list(schema["properties"]) if depth == 0 else schema.get("required") or list(schema["properties"])[:1]
        return {key: sample(key, schema["properties"][key], depth + 1) for key in keys}
    if kind == "object":
        return {"a": sample("a", schema.get("additionalProperties", {}), depth + 1)}
    return {"boolean": True, "integer": 7, "string": "a"}.get(kind, "7")


def field_edits(schemas):
    """Yields (objects, path, value) for every field of the spec, of each component and of each group."""
    for key, schema in schemas["TidbCluster"]["properties"]["spec"]["properties"].items():
        if key not in COMPONENTS:
            yield [tidb_cluster()], [0, "spec", key], sample(key, schema)
            continue
        base = tidb_cluster() if COMPONENTS[key] is None else tidb_cluster(**{key: COMPONENTS[key]})
        if key == "pdms":
            base["spec"]["pd"]["mode"] = "ms"  # The operator ignores the microservices in any other mode.
        for field, inner in schema.get("items", schema)["properties"].items():
            value = "scheduling" if field == "name" else sample(field, inner)
            yield [base], [0, "spec", key, *([0] if key == "pdms" else []), field], value
    for key, schema in schemas["Cluster"]["properties"]["spec"]["properties"].items():
        yield groups(), [0, "spec", key], sample(key, schema)
    for kind in sorted(kind for kind in schemas if kind.endswith("Group")):
        objects = [one for one in groups() if one["kind"] != kind] + [group(kind, "it", 3)]
        spec = schemas[kind]["properties"]["spec"]["properties"]
        template = spec["template"]["properties"]
        fields = [([key], schema) for key, schema in spec.items() if key not in ("template", "cluster")]
        fields += [(["template", half, key], schema) for half in template for key, schema in template[half]["properties"].items()]
        for path, schema in fields:
            value = sample(path[-1], schema)
            volumes = objects[-1]["spec"]["template"]["spec"].get("volumes", [])
            if path[-1] == "volumes":
                value += volumes
            if path[-1] == "overlay":  # The CRD allows only the names of volumes here.
                value["volumeClaims"] = [value["volumeClaims"][0] | {"name": one["name"]} for one in volumes]
            yield objects, [len(objects) - 1, "spec", *path], value


def is_inert(path):
    # These components have no data volume, so their classes apply only to storageVolumes.
    is_unused_class = path[-1] in ("storageClassName", "volumeAttributesClassName") and path[2] in ("tidb", "ticdc", "tiproxy", "pdms")
    return path[-1] in INERT or is_unused_class or ".".join(map(str, path[2:])) in DEPENDENT


def is_listed(plan, path):
    """Whether the differences, or a warning or block about a whole object, name the field. One without an effect must say why."""
    # Another name is another set, whose pods are listed.
    key = "replicas" if path[2:] == ["pdms", 0, "name"] else path[-1]
    listed = [one["path"] for one in plan["differences"] if one["coverage"] != "no-effect" or one["reason"]]
    subjects = [one.get("subject", {}).get("name", "") for one in plan["warnings"] + plan["blocked"]]
    return any(key in re.split(r"[.\[]", one) for one in listed + subjects) or any(one.startswith("SchedulerGroup/") for one in subjects)


def check_fields(htidb, schemas):
    count = 0
    for objects, path, value in field_edits(schemas):
        count += 1
        name = f"{objects[path[0]]['kind']} {'.'.join(map(str, path[1:]))}"
        done = htidb.run("plan", "--json", current=objects, desired=edited(objects, path, value))
        if done.returncode not in (0, 3):
            yield f"{name}: {done.stderr}"
        elif "does not know its effect" in done.stdout or "W-UNKNOWN-KEY" in done.stdout:
            yield f"{name}: not classified"
        elif json.loads(done.stdout)["headline"].startswith("No changes") and not is_inert(path):
            yield f"{name}: gives No changes"
        elif not is_listed(json.loads(done.stdout), path):
            yield f"{name}: not among the differences"
    print(f"{count} fields")


def with_defaults(value, schema):
    if isinstance(value, list):
        return [with_defaults(item, schema.get("items", {})) for item in value]
    if not isinstance(value, dict):
        return value
    properties = schema.get("properties", {})
    value = {key: one["default"] for key, one in properties.items() if "default" in one} | value
    return {key: with_defaults(item, properties.get(key, {})) for key, item in value.items()}


def as_toml(table, prefix=""):
    lines = []
    for key, value in sorted(table.items()):
        name = prefix + json.dumps(key)
        lines.append(as_toml(value, name + ".") if isinstance(value, dict) else f"{name} = {json.dumps(value)}\n")
    return "".join(lines)


def written_back(cluster):
    """The object after operator v1 has stored it: every configuration is TOML text, and TiDB's has a default."""
    cluster = copy.deepcopy(cluster)
    for name in ("pd", "tikv", "tidb"):
        block = cluster["spec"].get(name) or {}
        if block.get("config") is not None:
            config = tomllib.loads(block["config"]) if isinstance(block["config"], str) else block["config"]
            if name == "tidb":
                config.setdefault("log", {}).setdefault("file", {}).setdefault("max-backups", 3)
            block["config"] = as_toml(config)
    return cluster


def violations(value, schema, path):
    if isinstance(value, list) and schema.get("type") == "array":
        for item in value:
            yield from violations(item, schema["items"], path + "[]")
    elif isinstance(value, dict) and "properties" in schema:
        yield from (f"{path}.{key} is missing" for key in schema.get("required", []) if key not in value)
        for key, item in value.items():
            if key in schema["properties"]:
                yield from violations(item, schema["properties"][key], f"{path}.{key}")
            else:
                yield f"{path}.{key} is unknown"
    elif value is not None and not isinstance(value, {"object": dict, "array": list, "string": str, "integer": int, "boolean": bool}
                                              .get(schema.get("type"), object)):
        yield f"{path} is not of type {schema['type']}"


def public_manifests():
    sources = [[path] for path in sorted((SAMPLES / "tidb-v1.6.6").glob("*.yaml"))]
    sources += [sorted(directory.glob("*.yaml")) for directory in sorted((SAMPLES / "tidb-v2.0.0").iterdir())]
    for paths in sources:
        yield paths[0], [document for path in paths for document in yaml.load_all(path.read_text(), LOADER) if document]


def check_public(htidb, schemas):
    count = 0
    for name, documents in public_manifests():
        count += 1
        live = [with_defaults(one, schemas[one["kind"]]) for one in documents if one["kind"] in schemas]
        live = [edited(written_back(one), "metadata.resourceVersion", "1") for one in live]
        done = htidb.run("plan", "--detailed-exit-code", "--json", current=live, desired=documents)
        if done.returncode != 0:
            yield f"{name}: {done.stderr}{json.loads(done.stdout or '{}').get('headline')}"
        elif differences := json.loads(done.stdout)["differences"]:
            yield f"{name}: {differences}"
    print(f"{count} public manifests")


def check_conversions(htidb, schemas):
    inputs = [(path, list(yaml.load_all(path.read_text(), LOADER))) for path in sorted((ROOT / "data/tidb/figures").glob("*"))]
    inputs += [one for one in public_manifests() if one[1][0]["kind"] == "TidbCluster"]
    for name, documents in inputs:
        if any(next(violations(one, schemas["TidbCluster"], ""), None) for one in documents if one.get("kind") == "TidbCluster") and \
                SAMPLES in name.parents:
            continue
        for target in ("clusters", "groups"):
            done = htidb.run("convert", "--to", target, current=documents)
            if done.returncode != 0 and "semantic version" not in done.stderr:
                yield f"{name} to {target}: {done.stderr}"
            for one in yaml.load_all(done.stdout, LOADER):
                yield from (f"{name} to {target}: {text}" for text in violations(one, schemas[one["kind"]], one["kind"]))


def mutation_bases(schemas):
    """Clusters with the edits that apply to each: one for each component, one of each version with all of them, and a heterogeneous one."""
    whole_v1 = tidb_cluster(**{key: block for key, block in COMPONENTS.items() if block is not None})
    whole_v1["spec"]["pd"]["mode"] = "ms"
    whole_v1["spec"]["pdms"] = [{"name": "tso", "replicas": 2}]
    kinds = sorted(kind for kind in schemas if kind.endswith("Group"))
    whole_v2 = groups() + [group(kind, kind.lower(), 2) for kind in kinds]
    edits = {}
    for objects, path, value in field_edits(schemas):
        kind = objects[path[0]]["kind"]
        edits.setdefault(json.dumps(objects), []).append((path, value))
        if kind == "TidbCluster":
            edits.setdefault(json.dumps([whole_v1]), []).append((path, value))
        else:
            index = 0 if kind == "Cluster" else len(groups()) + kinds.index(kind)
            edits.setdefault(json.dumps(whole_v2), []).append(([index, *path[1:]], value))
    edits[json.dumps([tidb_cluster(), part()])] = edits[json.dumps([tidb_cluster()])]
    return edits


def mutation(generator, base, edits):
    current = desired = json.loads(base)
    for path, value in generator.sample(edits, generator.randint(1, 4)):
        desired = edited(desired, path, value)
        if generator.random() < 0.2:
            current = edited(current, path, value)
    for one in desired:
        for block in [one["spec"], *one["spec"].values(), *one["spec"].get("pdms", [])]:
            if isinstance(block, dict) and "replicas" in block and generator.random() < 0.25:
                block["replicas"] = generator.randint(0, 5)
    if len(desired) > 1 and generator.random() < 0.15:
        del desired[generator.randrange(1, len(desired))]
    return (desired, current) if generator.random() < 0.3 else (current, desired)


def check_mutations(htidb, schemas, count, seed):
    edits = mutation_bases(schemas)
    bases = [base for base in edits for _ in edits[base]]
    state = htidb.directory / "state"
    planned = collections.Counter()
    for number in range(seed, seed + count):
        generator = random.Random(number)
        base = generator.choice(bases)
        current, desired = mutation(generator, base, edits[base])
        words = [f"--format={generator.choice(['brief', 'json', 'shell', 'text'])}"] + ["--allow-unsafe"] * generator.randint(0, 1)
        shutil.rmtree(state, ignore_errors=True)
        done = htidb.run("plan", *words, "--write-state", state, f"--stop-after={generator.randint(0, 12)}", current=current, desired=desired)
        if done.returncode not in (0, 3) or "internal error" in done.stderr:
            yield f"mutation {number}: status {done.returncode}: {done.stderr}"
            continue
        # Each file is named after the option that reads it.
        done = htidb.run("plan", *words, *(f"--{path.stem.split('-')[0]}={path}" for path in sorted(state.glob("[!.]*"))))
        if done.returncode not in (0, 3) or "internal error" in done.stderr:
            yield f"mutation {number}, reading its state: status {done.returncode}: {done.stderr}"
            continue
        planned["v1" if current[0]["kind"] == "TidbCluster" else "v2"] += 1
    print(f"planned and read back: {planned['v1']} for v1, {planned['v2']} for v2")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--bin", required=True)
    parser.add_argument("--mutations", type=int, nargs="?", const=200 if os.environ.get("BALLAST_LONG") else 25,
                        help="run only this many random mutations (default: 25, or 200 with BALLAST_LONG=1)")
    parser.add_argument("--seed", type=int, default=1)
    options = parser.parse_args()
    if not (SAMPLES / "crds").is_dir():
        print(f"skipped: {SAMPLES} does not exist")
        return 77
    htidb, schemas = Htidb(options.bin), load_schemas()
    if options.mutations:
        problems = list(check_mutations(htidb, schemas, options.mutations, options.seed))
    else:
        problems = [*check_fields(htidb, schemas), *check_public(htidb, schemas), *check_conversions(htidb, schemas)]
    print(*problems, f"{len(problems)} problems", sep="\n")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
