# SPDX-License-Identifier: BSD-2-Clause
"""The parts of a GitOps repository, and random layouts made of them. A repository maps paths to texts, objects or lists of objects."""
import dataclasses
import json
import os
import subprocess

import yaml

ADDRESS = "https://git.example.invalid/team/fleet.git"
GIT_SOURCE = {"kind": "GitRepository", "name": "flux-system"}


def thing(kind, name, namespace=None, api="v1", **fields):
    return {"apiVersion": api, "kind": kind, "metadata": {"name": name} | ({"namespace": namespace} if namespace else {})} | fields


def database(stores=3, name="shop", namespace="db", **spec):
    def component(image, replicas, **more):
        return {"baseImage": f"pingcap/{image}", "replicas": replicas, "config": ""} | more
    return thing("TidbCluster", name, namespace, "pingcap.com/v1alpha1", spec={
        "version": "v8.5.2", "configUpdateStrategy": "RollingUpdate", "pd": component("pd", 3, requests={"storage": "10Gi"}),
        "tikv": component("tikv", stores, requests={"storage": "100Gi"}, storageClassName="fast"), "tidb": component("tidb", 2)} | spec)


def flux(name, path, **spec):
    return thing("Kustomization", name, "flux-system", "kustomize.toolkit.fluxcd.io/v1",
                 spec={"interval": "5m", "path": f"./{path}", "prune": True, "sourceRef": GIT_SOURCE} | spec)


def helm_release(name, chart, source=None, about=None, **spec):
    return thing("HelmRelease", name, "flux-system", "helm.toolkit.fluxcd.io/v2",
                 spec={"chart": {"spec": {"chart": chart, "sourceRef": source or GIT_SOURCE} | (about or {})}} | spec)


def application(name, path, namespace="db", cluster="in-cluster", deletes=True, **source):
    """With `deletes`, it prunes by itself and has the finalizer that deletes its objects."""
    one = thing("Application", name, "argocd", "argoproj.io/v1alpha1",
                spec={"destination": {"name": cluster, "namespace": namespace}, "source": {"repoURL": ADDRESS, "path": path} | source})
    if deletes:
        one["metadata"]["finalizers"] = ["resources-finalizer.argocd.argoproj.io"]
        one["spec"]["syncPolicy"] = {"automated": {"prune": True}}
    return one


def application_set(generator, template, **spec):
    return thing("ApplicationSet", "all", "argocd", "argoproj.io/v1alpha1",
                 spec={"generators": [generator], "template": {key: template[key] for key in ("metadata", "spec")}} | spec)


def bootstrap(directory):
    source = thing("GitRepository", "flux-system", "flux-system", "source.toolkit.fluxcd.io/v1", spec={"url": ADDRESS, "ref": {"branch": "main"}})
    return {f"{directory}/flux-system/kustomization.yaml": {"resources": ["sync.yaml"]},
            f"{directory}/flux-system/sync.yaml": [source, flux("flux-system", directory)]}


def chart(directory, stores=3):
    template = yaml.safe_dump(database("STORES", namespace=None)).replace("STORES", "{{ .Values.stores }}")
    return {f"{directory}/Chart.yaml": {"apiVersion": "v2", "name": "data", "version": "1.0.0"},
            f"{directory}/values.yaml": {"stores": stores}, f"{directory}/templates/cluster.yaml": template}


def store_patch(stores):
    return [{"target": {"kind": "TidbCluster"}, "patch": json.dumps([{"op": "replace", "path": "/spec/tikv/replicas", "value": stores}])}]


def web(color):
    return {"web/kustomization.yaml": {"namespace": "web", "resources": ["settings.yaml"]}, "README.md": f"kind: TidbCluster is {color}",
            "web/settings.yaml": thing("ConfigMap", "web", data={"color": color}), "web/broken.yaml": f"kind: Service\n{{{{- {color} }}}}: ["}


def write(directory, files):
    """None removes a file."""
    for name, content in files.items():
        path = directory / name
        path.parent.mkdir(parents=True, exist_ok=True)
        if content is None:
            path.unlink(missing_ok=True)
        else:
            path.write_text(content if isinstance(content, str) else yaml.safe_dump_all(content if isinstance(content, list) else [content]))


def git(directory, *words):
    subprocess.run(["git", "-C", directory, "-c", "user.name=test", "-c", "user.email=test@example.org", "-c", "gc.auto=0", *words],
                   env=os.environ | {"GIT_CONFIG_GLOBAL": os.devnull}, check=True, capture_output=True)


def commit(directory, files):
    write(directory, files)
    for words in (["init", "-b", "main"], ["config", "remote.origin.url", ADDRESS], ["add", "-A"], ["commit", "--allow-empty", "-m", "Edit"]):
        git(directory, *words)


# For each way to package a database and each deployer: the places that can hold the number of stores.
PLACES = {
    ("plain", "none"): ["manifest"], ("plain", "argo"): ["manifest"], ("plain", "flux"): ["manifest", "deployer", "variable", "config map"],
    ("overlay", "none"): ["base", "overlay", "patch file", "component", "replacement"],
    ("overlay", "argo"): ["base", "patch file", "deployer"],
    ("overlay", "flux"): ["base", "overlay", "component", "replacement", "deployer", "variable", "config map"],
    ("chart", "none"): ["base", "values file"], ("chart", "argo"): ["base", "values file", "deployer"],
    ("chart", "flux"): ["base", "values file", "deployer", "config map", "post renderer"],
    ("jsonnet", "none"): ["manifest", "values file"], ("jsonnet", "argo"): ["manifest", "values file"],
    ("remote chart", "flux"): ["deployer", "config map"],
}
PARENTS = {"none": ["none"], "flux": ["none", "kustomization", "bootstrap", "nested"], "argo": ["none", "kustomization", "set", "chart"]}


@dataclasses.dataclass
class Layout:
    package: str
    deployer: str
    place: str
    parent: str
    has_staging: bool
    top: str
    harm: str

    @classmethod
    def draw(cls, rng):
        package, deployer, place = rng.choice([(*key, place) for key, places in PLACES.items() for place in places])
        harms = ["stores"] * 3 + ["files"] * (package != "remote chart") + ["unlisted"] * (package == "overlay")
        harms += ["deployer", "namespace"] * (deployer != "none")
        return cls(package, deployer, place, rng.choice(PARENTS[deployer]), rng.random() < 0.5, rng.choice(["", "deploy/", "a/b/"]), rng.choice(harms))

    def files(self, is_harmed):
        return (self.environment("staging", "") if self.has_staging else {}) | self.environment("prod", self.harm if is_harmed else "")

    def environment(self, name, harm):
        stores = 2 if harm == "stores" else 3
        files = self.packaged(name, stores, harm)
        if harm == "files":
            files = dict.fromkeys(path for path in files if self.package != "overlay" or "/prod/" in path) | {
                path: content for path, content in files.items() if self.package == "overlay" and "/prod/" not in path}
        return files | (self.deployed(name, stores, harm) if self.deployer != "none" else {})

    def packaged(self, name, stores, harm):
        own, shared = f"{self.top}apps/{name}", f"{self.top}apps/base"
        written = {"manifest": stores, "base": stores, "variable": "${STORES}", "config map": "${STORES}"}.get(self.place, 3)
        manifest = database(written, namespace=None)
        if self.package == "plain":
            return {f"{own}/db.yaml": manifest}
        if self.package == "jsonnet":
            text = json.dumps(manifest) + (" + {spec+: {tikv+: import 'size.libsonnet'}}" if self.place == "values file" else "")
            return {f"{own}/main.jsonnet": text, f"{own}/size.libsonnet": f"{{replicas: {stores if self.place == 'values file' else 3}}}"}
        if self.package == "chart":
            return chart(shared, stores if self.place == "base" else 3) | ({f"{own}/sizes.yaml": {"stores": stores}} if self.place == "values file" else {})
        if self.package == "remote chart":
            return {}
        edits = {"overlay": {"patches": store_patch(stores)}, "patch file": {"patches": [{"path": "size.yaml"}]}, "component": {"components": ["size"]}}
        more = {"patch file": {f"{own}/size.yaml": thing("TidbCluster", "shop", None, manifest["apiVersion"], spec={"tikv": {"replicas": stores}})},
                "component": {f"{own}/size/kustomization.yaml": {"apiVersion": "kustomize.config.k8s.io/v1alpha1", "kind": "Component",
                                                                 "patches": store_patch(stores)}}}
        source = thing("ConfigMap", "count", data={"stores": str(stores)})
        source["metadata"]["annotations"] = {"config.kubernetes.io/local-config": "true"}
        more["replacement"] = {f"{own}/count.yaml": source}
        edits["replacement"] = {"resources": ["../base", "count.yaml"], "replacements": [{
            "source": {"kind": "ConfigMap", "name": "count", "fieldPath": "data.stores"},
            "targets": [{"select": {"kind": "TidbCluster"}, "fieldPaths": ["spec.tikv.replicas"]}]}]}
        overlay = {"resources": []} if harm == "unlisted" else {"resources": ["../base"]} | edits.get(self.place, {})
        return {f"{shared}/db.yaml": manifest, f"{shared}/kustomization.yaml": {"resources": ["db.yaml"]},
                f"{own}/kustomization.yaml": overlay} | more.get(self.place, {})

    def pointer(self, name, stores, namespace):
        own, shared = f"{self.top}apps/{name}", f"{self.top}apps/base"
        sizes = [{"kind": "ConfigMap", "name": "sizes"}]
        if self.deployer == "argo" and self.package == "chart":
            helm = {"values file": {"valueFiles": [f"../{name}/sizes.yaml"]}, "deployer": {"parameters": [{"name": "stores", "value": str(stores)}]}}
            return application("data", shared, namespace, name, helm=helm.get(self.place, {}))
        if self.deployer == "argo":
            return application("data", own, namespace, name, **({"kustomize": {"patches": store_patch(stores)}} if self.place == "deployer" else {}))
        if "chart" in self.package:
            spec = {"deployer": {"values": {"stores": stores}}, "config map": {"valuesFrom": sizes},
                    "values file": {"about": {"valuesFiles": [f"{own}/sizes.yaml"]}},
                    "post renderer": {"postRenderers": [{"kustomize": {"patches": store_patch(stores)}}]}}
            where = (shared,) if self.package == "chart" else ("tidb-cluster", {"kind": "HelmRepository", "name": "charts"})
            return helm_release("data", *where, targetNamespace=namespace, **spec.get(self.place, {}))
        spec = {"deployer": {"patches": store_patch(stores)}, "variable": {"postBuild": {"substitute": {"STORES": str(stores)}}},
                "config map": {"postBuild": {"substituteFrom": sizes}}}
        return flux("data", own, targetNamespace=namespace, **spec.get(self.place, {}))

    def deployed(self, name, stores, harm):
        root = f"{self.top}clusters/{name}"
        home = {"nested": f"{self.top}teams/{name}", "chart": f"{root}/templates"}.get(self.parent, root)
        pointer = self.pointer(name, stores, "other" if harm == "namespace" else "db")
        if self.parent == "set":
            path, pointer["spec"]["source"]["path"] = pointer["spec"]["source"]["path"], "{{where}}"
            pointer = application_set({"list": {"elements": [{"where": path}]}}, pointer)
        files = {f"{home}/data.yaml": pointer}
        if self.place == "config map":
            data = {"values.yaml": f"stores: {stores}"} if "chart" in self.package else {"STORES": str(stores)}
            files[f"{home}/sizes.yaml"] = thing("ConfigMap", "sizes", "flux-system", data=data)
        if self.parent in ("kustomization", "nested"):
            files[f"{home}/kustomization.yaml"] = {"resources": [os.path.basename(path) for path in files][harm == "deployer":]}
        elif harm == "deployer":
            files[f"{home}/data.yaml"] = None
        parents = {"bootstrap": bootstrap(root), "nested": bootstrap(root) | {f"{root}/team.yaml": flux("team", home)},
                   "chart": {f"{root}/Chart.yaml": {"apiVersion": "v2", "name": "apps", "version": "1.0.0"}}}
        return files | parents.get(self.parent, {})
