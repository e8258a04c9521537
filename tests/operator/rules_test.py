#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Runs the failing and the passing examples of every rule through the planners, and compares docs/internals/checks.md with the registry."""
import argparse
import collections
import copy
import fnmatch
import json
import pathlib
import re
import sys
import tempfile

import yaml

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness

PAGE = harness.ROOT / "docs/internals/checks.md"
SAMPLES = {one["kind"]: one for one in yaml.safe_load_all(pathlib.Path(__file__).with_name("rule_samples.yaml").read_text())}
DATABASES = ("FoundationDBCluster", "TidbCluster", "TiKVGroup")
# What a component of a TidbCluster calls the fields of a pod, and which fields of the main container it has.
V1_NAMES = {"securityContext": "podSecurityContext", "serviceAccountName": "serviceAccount", "volumes": "additionalVolumes",
            "containers": "additionalContainers"}
V1_MAIN = {key: key for key in ("env", "envFrom", "imagePullPolicy", "securityContext")} | {"volumeMounts": "additionalVolumeMounts"}


def merged(base, patch):
    """Mappings merge by key, and lists of named items by name. None removes a key."""
    if isinstance(patch, dict):
        base = base if isinstance(base, dict) else {}
        return {key: value for key, value in (base | {key: merged(base.get(key), one) for key, one in patch.items()}).items() if value is not None}
    if isinstance(base, list) and isinstance(patch, list) and all(isinstance(one, dict) and "name" in one for one in base + patch):
        return list(merged({one["name"]: one for one in base}, {one["name"]: one for one in patch}).values())
    return copy.deepcopy(patch)


def parsed(example):
    return yaml.safe_load("{" + example + "}")


def as_component(pod, main):
    fields = pod.get("metadata", {}) | {V1_NAMES.get(key, key): value for key, value in pod.get("spec", {}).items()} | main.pop("resources", {})
    fields |= {name: main.pop(key) for key, name in V1_MAIN.items() if key in main}
    for constraint in fields.get("topologySpreadConstraints", []):
        constraint.pop("whenUnsatisfiable", None)
    return merged(fields, {"additionalContainers": [{"name": "tikv", "image": "pingcap/tikv:v8.5.1", **main}]}) if main else fields


def pod_patch(kind, example):
    """An example has the `metadata` and the `spec` of a pod, and `main` for its main container."""
    is_fdb = kind == "FoundationDBCluster"
    pod = parsed(example.replace("$DATA", "/var/fdb/data" if is_fdb else "/var/lib/tikv"))
    main = pod.pop("main", {})
    if kind == "TidbCluster":
        return {"tikv": as_component(pod, main)}
    pod["spec"] = pod.get("spec", {}) | {"containers": [{"name": "foundationdb" if is_fdb else "tikv", **main}, *pod.get("spec", {}).get("containers", [])]}
    return {"processes": {"general": {"podTemplate": pod}}} if is_fdb else {"template": {"spec": {"overlay": {"pod": pod}}}}


def edited(manifest, rule, example):
    spec = pod_patch(manifest["kind"], example) if rule["sample"] == "Pod" else parsed(example)
    spec.pop("kind", None)
    return merged(manifest, {"metadata": spec.pop("metadata", {}), "spec": spec})


def inputs_of(rule, before, directory):
    """The documents for the planner's options, apart from --desired."""
    patch = parsed(rule["evidence"])
    if rule["needs"] != "the database's status":
        return {"current": before} | {
            "the manifests": {},
            "the nodes": {"nodes": merged(SAMPLES["Node"], patch)},
            "the StorageClasses": {"pvs": merged(SAMPLES["StorageClass"], patch)},
            "the operator's Deployment": {"kube": merged(SAMPLES["Deployment"], {"spec": {"template": {"spec": patch}}})}}[rule["needs"]]
    harness.run("hfdb", "plan", "--current=-", "--write-state", directory / "state", input=json.dumps(before))
    return {"current": yaml.safe_load((directory / "state/cluster.yaml").read_text()),
            "status": merged(json.loads((directory / "state/status.json").read_text()), {"cluster": patch})}


def plan_of(rule, kind, example):
    before = edited(SAMPLES[kind], rule, rule["before"])
    with tempfile.TemporaryDirectory() as name:
        directory = pathlib.Path(name)
        documents = inputs_of(rule, before, directory) | {"desired": edited(before, rule, example)}
        for option, document in documents.items():
            (directory / option).write_text(json.dumps(document))
        tool = "hfdb" if kind == "FoundationDBCluster" else "htidb"
        return tool, harness.plan(tool, "plan", *(f"--{option}={option}" for option in documents), *rule["options"].split(), cwd=directory,
                                  status=(0, 1, 3))


def coverages(plan, patterns):
    """The coverage of the differences in these fields."""
    def spellings(path):
        return re.sub(r"\[[^]]*]", "", path) + ".", path.replace("[", ".").replace("]", "") + "."

    return {one["coverage"] for one in plan["differences"] for pattern in patterns if fnmatch.filter(spellings(one["path"]), f"*.{pattern}.*")}


def problem_of(rule, tool, plan, must_fail):
    """Returns None if the example behaves as it should."""
    if not plan["differences"]:
        return "the example changes nothing"
    if not must_fail and "unchecked" in coverages(plan, rule["fields"].split()):
        return "a field of the rule is not checked"
    if rule["judges_field"]:
        found = {one["coverage"] for one in plan["differences"]} & {"unchecked", "reported"}
    elif rule[tool].startswith(("A-", "N-")):
        found = [one["text"] for one in plan.get("assumptions", []) + plan.get("notes", []) if one["code"] == rule[tool]]
    else:
        found = {(one["code"], one["severity"]) for one in plan.get("warnings", []) if one.get("rule") == rule["name"]}
        if must_fail and found and (rule[tool], rule["severity"]) not in found:
            return f"the finding is {found}, but not a {rule['severity']}"
    if bool(found) != must_fail:
        return f"the rule finds {found or 'nothing'}"
    if must_fail and rule["severity"] == "danger" and not any(check.get("danger") for check in plan["checks"]):
        return "the danger does not reach the verdict"
    return None


def problems_of(rule):
    unproven = set(rule["fields"].split())
    unplanned = set(rule["failing"].split("\n"))
    for kind in DATABASES if rule["sample"] == "Pod" else [parsed(rule["before"]).get("kind", rule["sample"])]:
        for example, must_fail in [*((line, True) for line in rule["failing"].split("\n")), (rule["passing"], False)]:
            try:
                tool, plan = plan_of(rule, kind, example)
            except (AssertionError, yaml.YAMLError) as error:
                yield f"{kind} with {example}: {error}"
                continue
            if plan["kind"] == "error":
                # Some CRDs reject a mistake before its pod exists. The example must then reach the rule through another CRD.
                if not (must_fail and {one["code"] for one in plan["errors"]} <= {"E015", "F009"}):
                    yield f"{kind} with {example}: {plan['message']}"
                continue
            unplanned.discard(example)
            # A TidbCluster has only some of the fields of a pod.
            if rule["sample"] == "Pod" and kind == "TidbCluster" and any(one["code"] == "W-UNKNOWN-KEY" for one in plan.get("warnings", [])):
                print(f"{rule['name']}: a TidbCluster has no field for {example}")
            elif problem := problem_of(rule, tool, plan, must_fail):
                yield f"{kind} with {example}: {problem}"
            unproven -= {pattern for pattern in unproven if must_fail and coverages(plan, [pattern])}
    yield from (f"every CRD rejects {example}" for example in sorted(unplanned))
    yield from (f"it covers {pattern}, but no failing example changes that field" for pattern in sorted(unproven))


def generated(page, rules):
    def quoted(words):
        return ", ".join(f"`{word}`" for word in dict.fromkeys(words))

    text = page[:page.index(f"\n### {rules[0]['scope']}\n")]
    for scope in dict.fromkeys(rule["scope"] for rule in rules):
        text += f"\n### {scope}\n\n| rule | finding | result | code | covers |\n|---|---|---|---|---|\n"
        for rule in sorted((rule for rule in rules if rule["scope"] == scope), key=lambda rule: rule["name"]):
            needs = "" if rule["needs"] == "the manifests" else f" (needs {rule['needs']})"
            codes = quoted([] if rule["judges_field"] else [rule["hfdb"], rule["htidb"]])
            text += f"| `{rule['name']}` | {rule['summary']}{needs} | {rule['consequence']} | {codes} | {quoted(rule['fields'].split())} |\n"
    return text


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--update", action="store_true", help="rewrite the tables of docs/internals/checks.md")
    parser.add_argument("names", nargs="*", metavar="RULE", help="run only the examples of these rules")
    options = harness.parse_args(parser)
    rules = [json.loads(line) for line in harness.run("list_rules").stdout.splitlines()]
    names = collections.Counter(rule["name"] for rule in rules)
    if unknown := set(options.names) - set(names):
        parser.error(f"no rule is named {', '.join(sorted(unknown))}; build the target rules first")
    problems = [f"{name}: a name must be unique, in lower case with hyphens" for name, count in names.items()
                if count > 1 or not re.fullmatch(r"[a-z0-9]+(-[a-z0-9]+)+", name)]
    chosen = [rule for rule in rules if rule["name"] in (options.names or names)]
    problems += [f"{rule['name']}: {problem}" for rule in chosen for problem in problems_of(rule)]
    if options.update:
        PAGE.write_text(generated(PAGE.read_text(), rules))
    elif PAGE.read_text() != generated(PAGE.read_text(), rules):
        problems.append("docs/internals/checks.md differs from the registry; run this script with --update")
    print("\n".join(problems) or f"all examples pass (rules tested: {len(chosen)})")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
