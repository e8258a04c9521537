#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Random edits, moves and deletions of any file of a random repository. The gate must agree with a full rendering by kustomize and Helm."""
import argparse
import collections
import os
import pathlib
import random
import re
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
import yaml
from action_test import install_tools
from full_rendering import Rendering
from layouts import ADDRESS, Layout, application, application_set, chart, database, flux, helm_release, store_patch, thing, web, write
from repository_test import Gate

EDITS_PER_LAYOUT = 5


def draw_repository(rng):
    """The layout, its files, and its entry points by name, as (directory, values files or None if it is no chart)."""
    layout = Layout.draw(rng)
    while layout.package not in ("plain", "overlay", "chart"):
        layout = Layout.draw(rng)
    files, entries = web("red"), {}
    del files["web/broken.yaml"]
    for name, stores in (("staging", 5), ("prod", 4))[not layout.has_staging:]:
        files |= layout.packaged(name, stores, "")
        entries[name] = (f"{layout.top}apps/{name}", None)
        if layout.deployer != "none":
            entries[name] = (f"{layout.top}clusters/{name}", [] if layout.parent == "chart" else None)
            files |= layout.deployed(name, stores, "")
            if layout.parent in ("none", "bootstrap"):
                files[f"{entries[name][0]}/web.yaml"] = flux("web", "web") if layout.deployer == "flux" else application("web", "web", "web", name)
        elif layout.package == "chart":
            del entries[name]
            entries["defaults"] = (f"{layout.top}apps/base", [])
            if layout.place == "values file":
                entries[name] = (f"{layout.top}apps/base", [f"{layout.top}apps/{name}/sizes.yaml"])
    return layout, files | {"web/service.yaml": thing("Service", "web", "web", spec={"ports": [{"port": 8}]})}, entries


def draw_incomplete_repository(rng):
    """The same for a layout with an input that the gate cannot evaluate, or that it has to evaluate in a special way."""
    folder, template = rng.choice(["env", "db/env", "deploy/sizes"]), "db/templates/cluster.yaml"
    plain = chart("db") | {f"{folder}/east.yaml": {"stores": 5}}
    guarded = plain | {template: "{{ if .Values.enabled }}\n" + plain[template] + "{{ end }}"}
    secret = [{"kind": "Secret", "name": "live"}]

    def with_stores(expression):
        return chart("db") | {template: plain[template].replace(".Values.stores", expression), "prod/data.yaml": helm_release("data", "db")}

    def with_values(name):
        return application("data", "db", helm={"valueFiles": [f"../{folder}/{name}.yaml"]})

    def with_transformer(entry):
        return {"prod/kustomization.yaml": {"resources": ["db.yaml"], "transformers": [entry]}, "prod/db.yaml": database()}

    matrix = {"matrix": {"generators": [{"clusters": {}}, {"git": {"repoURL": ADDRESS, "files": [{"path": folder + "/{{name}}.yaml"}]}}]}}
    layouts = {
        "layers": guarded | {f"{folder}/common.yaml": {"enabled": True}},
        "wildcard": plain | {"prod/data.yaml": with_values("*")},
        "cluster generator": plain | {"prod/data.yaml": application_set({"clusters": {}}, with_values("{{name}}"))},
        "git generator": plain | {"prod/data.yaml": application_set(matrix, application("data", "db", helm={"parameters": [
            {"name": "stores", "value": "{{stores}}"}]}))},
        "variable": plain | {"prod/apps.yaml": flux("apps", "apps", postBuild={"substituteFrom": secret}),
                             "apps/data.yaml": helm_release("data", "db", about={"valuesFiles": [folder + "/${CLUSTER}.yaml"]})},
        "secret values": guarded | {"prod/data.yaml": helm_release("data", "db", valuesFrom=secret, values={"stores": 5})},
        "lookup": with_stores('dig "data" "stores" 3 (lookup "v1" "ConfigMap" "db" "sizes")') | {
            "prod/sizes.yaml": thing("ConfigMap", "sizes", "db", data={"stores": "5"})},
        "upgrade": with_stores("ternary .Values.stores 5 .Release.IsUpgrade"),
        "plugin": with_transformer("sizes.yaml") | {"prod/sizes.yaml": thing("Sizes", "sizes", api="example.org/v1", file=f"../{folder}/east.yaml"),
                                                    f"{folder}/east.yaml": {"stores": 5}},
        "transformer": with_transformer(f"../{folder}") | {f"{folder}/kustomization.yaml": {"resources": ["sizes.yaml"]},
                                                           f"{folder}/sizes.yaml": thing("PatchTransformer", "sizes", api="builtin", **store_patch(5)[0])},
    }
    name = rng.choice(list(layouts))
    return name, layouts[name], {"prod": ("db", [f"{folder}/common.yaml", f"{folder}/east.yaml"]) if name == "layers" else ("prod", None)}


def without_one_part(rng, text):
    documents = list(yaml.safe_load_all(text))
    node = documents
    while True:
        key = rng.choice(list(node) if isinstance(node, dict) else range(len(node)))
        if not isinstance(node[key], dict | list) or not node[key] or (node is not documents and rng.random() < 0.3):
            del node[key]
            return yaml.safe_dump_all(documents)
        node = node[key]


def draw_edit(rng, root, files):
    kind = rng.choice(["number", "number", "word", "part", "move", "delete"])
    pattern = {"number": r"(?<![\w./])\d(?![\w.])", "word": r"\b(db|shop|data|red|fast|sizes|web)\b"}.get(kind, "")
    name = rng.choice([one for one in sorted(files) if re.search(pattern, (root / one).read_text())])
    text = (root / name).read_text()
    if pattern:
        word = rng.choice(list(re.finditer(pattern, text)))
        return kind, {name: text[:word.start()] + (rng.choice("2467") if kind == "number" else "other") + text[word.end():]}
    if kind == "move":
        directory = rng.choice(["archive", *sorted({os.path.dirname(one) for one in files if "/templates/" not in one})])
        target = os.path.join(directory, os.path.basename(name))
        return kind, {name: None, target if target not in files else os.path.join(directory, "moved.yaml"): text}
    if kind != "delete" and name.endswith(".yaml") and "{{ " not in text:
        return "part", {name: without_one_part(rng, text)}
    return "delete", {name: None}


class RandomEdits(Gate):
    def compare(self, before, after, result, is_certain, is_of_web):
        """Returns what the rendering shows. `is_certain` is false if the repository does not say where its entry points are now."""
        old, new = before.databases, after.databases
        clusters = [row for row in self.rows if row["cluster"].startswith("tc/")]
        # A broken file of another application stops the whole deployment, and so leaves its databases as they are.
        if old == new or (after.has_failed and is_of_web):
            self.assertIn(result[0], (0, 2))
            self.assertEqual([row["summary"] for row in clusters if row["document"] and row["document"]["steps"]], [])
            return "equal"
        self.assertNotEqual(result[0], 0)
        if after.has_failed:
            return "broken"
        if old.keys() - new.keys():
            self.assertIn(result[0], (1, 3) if is_certain else (1, 2, 3))
            return "lost"
        edited = [key for key in old if old[key] != new[key]]
        if old.keys() == new.keys() and all(row["document"] for row in clusters) and clusters:
            self.assertEqual(len(clusters), len(edited))
        stores = [tuple(one[key].get("tikv", {}).get("replicas") for one in (old, new)) for key in edited]
        expected = sorted(pair for pair in stores if pair[0] != pair[1])
        if all(isinstance(count, int) for pair in stores for count in pair) and result[0] != 1:
            planned = [one for row in clusters for one in (row["document"] or {}).get("differences", []) if one["path"] == "spec.tikv.replicas"]
            self.assertEqual(sorted((int(one["from"]), int(one["to"])) for one in planned), expected)
            if any(count < 3 for _, count in expected):
                self.assertEqual(result[0], 3)
        return "edited"

    def test_gate_agrees_with_a_full_rendering(self):
        counts = collections.Counter()
        for seed in range(harness.OPTIONS.seed, harness.OPTIONS.seed + harness.OPTIONS.count):
            rng = random.Random(seed)
            layout, files, entries = draw_repository(rng)
            self.start(files)
            before = Rendering(self.root, entries)
            self.assertEqual((before.has_failed, len(before.databases)), (False, len(entries)), layout)
            for kind, edit in [draw_edit(rng, self.root, files) for _ in range(EDITS_PER_LAYOUT)]:
                write(self.root, edit)
                after = Rendering(self.root, entries)
                result = self.gate(edit)
                with self.subTest(seed=seed, layout=layout, edit=edit, result=result, text=self.text):
                    is_of_web = all("web" in name or name.endswith("/moved.yaml") for name in edit)
                    shown = self.compare(before, after, result, kind != "move" or layout.parent in ("bootstrap", "nested"), is_of_web)
                    counts[f"{shown} (status {result[0]})"] += 1
        print(f"{counts.total()} of {harness.OPTIONS.count * EDITS_PER_LAYOUT} agree: {dict(sorted(counts.items()))}")

    def test_gate_is_not_silent_about_what_it_cannot_evaluate(self):
        counts = collections.Counter()
        for seed in range(harness.OPTIONS.seed, harness.OPTIONS.seed + harness.OPTIONS.count):
            rng = random.Random(seed)
            layout, files, entries = draw_incomplete_repository(rng)
            self.start(files)
            before = Rendering(self.root, entries)
            self.assertEqual((before.has_failed, len(before.databases)), (False, 1), layout)
            self.assertEqual(self.gate(web("red"))[0], 0, (layout, self.text))

            for _, edit in [draw_edit(rng, self.root, files) for _ in range(EDITS_PER_LAYOUT)]:
                write(self.root, edit)
                differs = Rendering(self.root, entries).databases != before.databases
                status = self.gate(edit)[0]
                counts[f"{'different' if differs else 'equal'} (status {status})"] += 1
                with self.subTest(seed=seed, layout=layout, edit=edit):
                    self.assertFalse(differs and status == 0, self.text)
        print(f"{counts.total()} edits of incomplete renderings: {dict(sorted(counts.items()))}")


if __name__ == "__main__":
    install_tools()
    parser = argparse.ArgumentParser()
    parser.add_argument("--seed", type=int, default=0)
    parser.add_argument("--count", type=int, default=10 if harness.IS_LONG else 2, help=f"the number of layouts, each with {EDITS_PER_LAYOUT} edits")
    harness.main(parser)
