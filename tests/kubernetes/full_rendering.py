# SPDX-License-Identifier: BSD-2-Clause
"""Renders a repository from its known entry points, with every file and without the gate's code. It knows only what layouts.py uses."""
import contextlib
import json
import pathlib
import re
import shutil
import subprocess
import tempfile

import yaml
from action_test import TOOLS
from layouts import ADDRESS, store_patch

FAILURES = (subprocess.CalledProcessError, OSError, LookupError, StopIteration, TypeError, AttributeError, ValueError, yaml.YAMLError)
RESULTS = {}
# What only the live systems know: the clusters of Argo CD, and a Secret that is not in the repository.
CLUSTERS = ["east"]
LIVE_SECRET = {"kind": "Secret", "metadata": {"name": "live"}, "data": {"values.yaml": "enabled: true", "CLUSTER": "east"}}


def objects_in(text):
    return [one for one in yaml.load_all(text, getattr(yaml, "CSafeLoader", yaml.SafeLoader)) if isinstance(one, dict) and "kind" in one]


def run(inputs, *words):
    """Most of a repository is the same after an edit, so a result is kept by the contents of the directories `inputs`."""
    contents = [(str(file.relative_to(one)), file.read_text()) for one in inputs for file in sorted(one.rglob("*")) if file.is_file()]
    key = repr((contents, [word.name if isinstance(word, pathlib.Path) else word for word in words]))
    if key not in RESULTS:
        RESULTS[key] = subprocess.run([TOOLS / words[0], *words[1:]], check=True, capture_output=True, text=True).stdout
    return RESULTS[key]


def entries_of(directory, is_deep=True):
    """What Flux lists in the kustomization that it generates."""
    for path in sorted(directory.iterdir()):
        if path.is_dir() and is_deep:
            yield from [path] if (path / "kustomization.yaml").exists() else entries_of(path)
        elif path.suffix == ".yaml" and objects_in(path.read_text()):
            yield path


def kustomize(directory, edits=None, is_deep=True):
    file = directory / "kustomization.yaml"
    before = file.read_text() if file.exists() else None
    own = yaml.safe_load(before) if before else {"resources": [str(one.relative_to(directory)) for one in entries_of(directory, is_deep)]}
    for key, value in (edits or {}).items():
        own[key] = own.get(key, []) + value if isinstance(value, list) else value
    for name in [one for one in own.get("transformers", []) if one.endswith(".yaml")]:
        # This stands in for a plugin that takes the number of stores from the file that its settings name.
        sizes = yaml.safe_load((directory / yaml.safe_load((directory / name).read_text())["file"]).read_text())
        own |= {"transformers": [], "patches": own.get("patches", []) + store_patch(sizes["stores"])}
    file.write_text(yaml.safe_dump({"resources": []} | own))
    try:
        leaves = any("../" in one.read_text() for one in directory.rglob("kustomization.yaml"))
        return run([directory.parent if leaves else directory], "kubectl", "kustomize", directory)
    finally:
        file.write_text(before) if before else file.unlink()


def helm(chart, values, *flags):
    with tempfile.TemporaryDirectory() as name:
        for number, text in enumerate(values):
            pathlib.Path(name, str(number)).write_text(text)
        files = [word for number in range(len(values)) for word in ("--values", pathlib.Path(name, str(number)))]
        return run([chart, pathlib.Path(name)], "helm", "template", "release", chart, *flags, *files)


class Rendering:
    """`databases` maps (entry point, deployers, namespace, name) to a spec. A deployment that fails yields nothing, and sets `has_failed`."""

    def __init__(self, checkout, entry_points):
        self.databases, self.has_failed = {}, False
        with tempfile.TemporaryDirectory() as name:
            self.root = pathlib.Path(name, "copy")
            shutil.copytree(checkout, self.root, ignore=shutil.ignore_patterns(".git"))
            for self.entry, (directory, values) in entry_points.items():
                self.known = [LIVE_SECRET]
                with self.deployment():
                    path = self.root / directory
                    text = kustomize(path) if values is None else helm(path, [(self.root / one).read_text() for one in values])
                    # Flux's own Kustomization deploys the entry point, so all else depends on it.
                    own = [one["spec"]["path"] for one in objects_in(text)
                           if (one["kind"], one["metadata"]["name"]) == ("Kustomization", "flux-system") and one["apiVersion"]]
                    self.deploy(text, tuple(own), "")

    @contextlib.contextmanager
    def deployment(self):
        try:
            yield
        except FAILURES:
            self.has_failed = True

    def deploy(self, text, chain, namespace):
        objects = objects_in(text)
        self.known += objects
        for one in objects:
            with self.deployment():
                identity = (one["kind"], one["metadata"]["name"])
                reader = {"Kustomization": self.flux, "HelmRelease": self.release, "Application": self.application, "ApplicationSet": self.generate}
                if one["kind"] == "TidbCluster" and one["apiVersion"]:
                    self.databases[self.entry, chain, one["metadata"].get("namespace", namespace), identity[1]] = one["spec"]
                elif one["kind"] in reader and one["apiVersion"] and identity != ("Kustomization", "flux-system"):
                    reader[one["kind"]](one["spec"], (*chain, identity))

    def data(self, reference):
        return next(one for one in self.known if one["kind"] == reference["kind"] and one["metadata"]["name"] == reference["name"])["data"]

    def flux(self, spec, chain):
        edits = {"patches": spec.get("patches", [])} | ({"namespace": spec["targetNamespace"]} if "targetNamespace" in spec else {})
        text, variables = kustomize(self.root / spec["path"], edits), {}
        for reference in spec.get("postBuild", {}).get("substituteFrom", []):
            variables |= self.data(reference)
        variables |= spec.get("postBuild", {}).get("substitute", {})
        self.deploy(re.sub(r"\$\{(\w+)\}", lambda match: variables.get(match[1], ""), text) if variables else text, chain, "")

    def installed(self, chart):
        """Helm has no cluster here, so each lookup of a ConfigMap is replaced by its result."""
        def result(call):
            found = [one for one in self.known if (one["kind"], one["metadata"].get("namespace"), one["metadata"]["name"]) == ("ConfigMap", *call.groups())]
            return f"fromJson {json.dumps(json.dumps(found[0] if found else {}))}"
        for file in chart.glob("templates/*"):
            file.write_text(re.sub(r'lookup "v1" "ConfigMap" "(\w+)" "(\w+)"', result, file.read_text()))
        return chart

    def release(self, spec, chain):
        chart = spec["chart"]["spec"]
        if chart["sourceRef"]["kind"] != "GitRepository":
            raise LookupError(chart)
        values = [(self.root / one).read_text() for one in chart.get("valuesFiles", [])]
        if values:
            # These files replace the defaults of the chart.
            values.insert(0, "stores: null")
        values += [self.data(one)["values.yaml"] for one in spec.get("valuesFrom", [])] + [json.dumps(spec.get("values", {}))]
        text = helm(self.installed(self.root / chart["chart"]), values, "--is-upgrade")
        for renderer in spec.get("postRenderers", []):
            with tempfile.TemporaryDirectory() as name:
                pathlib.Path(name, "all.yaml").write_text(text)
                text = kustomize(pathlib.Path(name), renderer["kustomize"])
        # Flux's Helm controller uninstalls a release whose chart has another name.
        about = yaml.safe_load((self.root / chart["chart"] / "Chart.yaml").read_text())
        self.deploy(text, (*chain, about["name"]), spec.get("targetNamespace", "flux-system"))

    def application(self, spec, chain):
        source, destination = spec["source"], spec["destination"]
        path, settings = self.root / source["path"], source.get("helm", {})
        if source["repoURL"] != ADDRESS:
            raise LookupError(source)
        # Argo CD's discovery lets a kustomization win over a chart, unless the source has settings for Helm.
        if (path / "Chart.yaml").exists() and ("helm" in source or not (path / "kustomization.yaml").exists()):
            files = [file for one in settings.get("valueFiles", []) for file in (sorted(path.glob(one)) if "*" in one else [path / one])]
            text = helm(path, [file.read_text() for file in files],
                        *(f"--set={one['name']}={one['value']}" for one in settings.get("parameters", [])))
        else:
            text = kustomize(path, source.get("kustomize"), is_deep=False)
        self.deploy(text, (*chain, destination["name"]), destination.get("namespace", ""))

    def generate(self, spec, chain):
        for generator in spec["generators"]:
            for element in self.parameters(generator):
                text = json.dumps(spec["template"] | {"apiVersion": "argoproj.io/v1alpha1", "kind": "Application"})
                self.deploy(re.sub(r"\{\{(\w+)\}\}", r"%(\1)s", text) % element, chain, "")

    def parameters(self, generator):
        if "matrix" in generator:
            clusters, git = generator["matrix"]["generators"]
            return [cluster | yaml.safe_load(file.read_text()) for cluster in self.parameters(clusters)
                    for file in self.root.glob(git["git"]["files"][0]["path"].replace("{{name}}", cluster["name"]))]
        return [{"name": name} for name in CLUSTERS] if "clusters" in generator else generator["list"]["elements"]
