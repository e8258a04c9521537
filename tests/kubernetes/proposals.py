# SPDX-License-Identifier: BSD-2-Clause
"""The API server accepts, with the operators' own CRDs and strict validation, every manifest that htidb writes or proposes.

These are the output of `convert`, the files of --stages in their order, the manifests of --write-state, and the result of each remedy's
assignments. The kubectl commands of remedies and stages are run. The planner's input is the objects as the API server returns them.
"""
import json
import re

from server import ROOT, SHARED, ApiError, as_list, documents, resource

SETS = ROOT / "tests/tidb/several_sets"
EDITS = {
    "clusters": [["version=v8.5.2", "tidb.replicas=3"], ["tikv.config.log.level=warn", "tidb.requests.cpu=0.5"],
                 ["tiflash={replicas: 2, storageClaims: [{resources: {requests: {storage: 1Gi}}}]}", "tiflash.config.proxy.log-level=warn",
                  "ticdc.replicas=2", "tiproxy.replicas=1", "pump={replicas: 1, requests: {storage: 1Gi}}"],
                 ["pd.mode=ms", "pdms=[{name: tso, replicas: 2}]", "pdms[tso].config.log.level=warn"],
                 ["suspendAction.suspendStatefulSet=true"], ["+more.pd.replicas=2", "pd.replicas=1"]],
    "groups": [[f"{name}.template.spec.version=v8.5.2" for name in ("meta", "kv", "sql")], ["meta.replicas=5"],
               ["kv.template.spec.config.log.level=warn", "sql.template.spec.resources.cpu=0.5"],
               ["shop.suspendAction.suspendCompute=true"], ["+PDGroup/more.replicas=2"]]}
BLOCKED = {
    "clusters": [["tikv.replicas=2"], ["pd.replicas=0"], ["tikv.replicas=9"], ["tikv.dataSubDir=data"],
                 ["+big.tikv.requests.cpu=24", "big.tikv.requests.memory=8Gi"]],
    "groups": [["kv.replicas=2"], ["kv.replicas=9"], ["sql.template.spec.version=v8.5.2"],
               ["+TiKVGroup/big.template.spec.resources={cpu: 24, memory: 8Gi}"],
               ["sql.schedulePolicies=[{type: EvenlySpread, evenlySpread: {topologies: [{topology: {pool: old}}]}}]", "sql.replicas=3",
                "sql.template.spec.overlay.pod.metadata.labels.a=b"]]}
NO_QUORUM = [{"name": f"shop-pd-{i}", "member_id": i + 1, "health": i == 0} for i in range(3)]
CRASHING = [resource("Pod", f"shop-pd-{i}", status={"containerStatuses": [{"state": {"waiting": {"reason": "CrashLoopBackOff"}}}]})
            for i in range(3)]


def objects_in(text):
    return [item for document in documents(text) for item in document.get("items", [document])]


def as_options(assignments):
    return [f"--set={one}" for one in assignments]


class Proposals:
    def __init__(self, server, directory, namespace="proposals"):
        self.server, self.directory = server, directory
        self.namespace = server.namespace(namespace)
        self.live = {}
        self.objects = self.commands = self.directories = 0

    def apply(self, item):
        item = item | {"metadata": item["metadata"] | {"namespace": self.namespace}}
        path = self.server.path(item)
        self.objects += 1
        if path not in self.live:
            self.live[path] = self.server.request("POST", self.server.path(item, False) + "?fieldValidation=Strict", item)
            return
        item["metadata"]["resourceVersion"] = self.server.get(item)["metadata"]["resourceVersion"]
        self.live[path] = self.server.request("PUT", path + "?fieldValidation=Strict", item)

    def delete_all(self):
        while self.live:
            self.server.delete(self.live.popitem()[1])

    def rejections(self, name, versions, commands=()):
        """Applies each list of objects over the one before it, runs the commands, and then deletes all objects."""
        try:
            for item in (item for items in versions for item in items):
                self.apply(item)
            for command in commands:
                self.commands += 1
                if (done := self.server.run("sh", "-c", command)).returncode != 0:
                    return [f"{name}: {command}: {done.stderr}"]
        except ApiError as error:
            return [f"{name}: {error}"]
        finally:
            self.delete_all()
        return []

    def stored(self, items):
        """Writes the objects to a file, as the API server returns them after the operator has bootstrapped PD."""
        for item in items:
            self.apply(item | {"spec": item["spec"] | {"bootstrapped": True}} if item["kind"] == "PDGroup" else item)
        path = self.new_path()
        path.write_text(as_list(self.live.values()))
        self.delete_all()
        return path

    def new_path(self):
        self.directories += 1
        return self.directory / str(self.directories)

    def converted(self, name, source, target, assignments=(), before=()):
        done = self.server.run("htidb", "convert", "--to", target, "--desired", source, *as_options(assignments))
        # Groups cannot express an image tag such as "latest".
        if done.returncode != 0 and "semantic version" not in done.stderr:
            return [f"{name} to {target}: {done.stderr}"]
        return self.rejections(f"{name} to {target}", [before, objects_in(done.stdout)])

    def conversions(self, sources):
        for source in sources:
            originals = [item for item in documents(source.read_text()) if item.get("kind") == "TidbCluster"]
            if SHARED in source.parents and self.rejections("", [originals]):
                continue  # The CRD rejects the example itself.
            for target in ("clusters", "groups"):
                yield from self.converted(source.name, source, target)

    def written_files(self, name, current, request):
        stages = self.new_path()
        steps = len(self.server.plan(*request, "--stages", stages)["steps"])
        texts = [path.read_text() for path in sorted(stages.glob("*.yaml"))]
        if not texts:
            yield f"{name}: no stages"
        commands = [command + " --dry-run=server" for text in texts for command in re.findall(r"run: (kubectl .*)", text)]
        yield from self.rejections(f"{name}, stages", [current, *map(objects_in, texts)], commands)
        for stop in sorted({steps // 2, steps}):
            state = self.new_path()
            self.server.plan(*request, "--write-state", state, f"--stop-after={stop}")
            versions = [objects_in((state / file).read_text()) for file in ("current.yaml", "desired.yaml")]
            yield from self.rejections(f"{name}, state after step {stop}", versions)

    def remedies(self, name, form, source, assignments, words):
        current = self.manifests(source, form)
        plan = self.server.plan("htidb", "plan", "--current", source, *as_options(assignments), *words)
        remedies = [remedy for block in plan["blocked"] for remedy in block.get("remedies", [])]
        commands = [command for remedy in remedies for command in remedy.get("commands", []) if " annotate tc " in command]
        if not commands and not any(remedy.get("set") for remedy in remedies):
            yield f"{name}: no remedy changes a manifest"
        yield from self.rejections(name, [current], commands)
        for remedy in (remedy["set"] for remedy in remedies if remedy.get("set")):
            yield from self.converted(f"{name}, remedy {remedy}", source, form, assignments + remedy, current)

    def manifests(self, source, form, assignments=()):
        return objects_in(self.server.run("htidb", "convert", "--to", form, "--current", source, *as_options(assignments)).stdout)

    def edits(self, form):
        source = self.stored(documents((SETS / f"{form}.yaml").read_text()))
        current = self.manifests(source, form)
        uses = [use[form] for use in documents((SETS / "uses.yaml").read_text())[0].values()]
        for assignments in uses + EDITS[form]:
            name = f"{form} {assignments}"
            yield from self.written_files(name, current, ["htidb", "plan", "--current", source, *as_options(assignments)])
            yield from self.converted(name, source, form, assignments, current)
            if form == "clusters":
                yield from self.converted(name, source, "groups", assignments)
        with_more = self.manifests(source, form, ["+more.tikv.replicas=3" if form == "clusters" else "+TiKVGroup/more.replicas=3"])
        yield from self.written_files(f"{form}, deletion", with_more, ["htidb", "plan", "--current", self.stored(with_more), "--desired", source])
        for assignments in BLOCKED[form]:
            yield from self.remedies(f"{form} {assignments}", form, source, assignments, ["--nodes", SETS / "nodes.yaml"])
        if form == "clusters":
            health, pods = self.new_path(), self.new_path()
            pods.write_text(as_list(CRASHING))
            health.write_text(json.dumps(NO_QUORUM))
            yield from self.remedies("PD without a quorum", form, source, ["pd.version=v8.5.2"], ["--pd", health, "--kube", pods])


def check(server, directory, options):
    if not options.public:
        print("  skipped: it needs --long and the operators' CRDs")
        return []
    sources = [*sorted((ROOT / "data/tidb/figures").iterdir()), *sorted(SHARED.glob("samples/kubernetes/tidb-v1*/*.yaml"))]
    proposals = Proposals(server, directory)
    problems = [*proposals.conversions(source for source in sources if re.search(options.only, str(source))),
                *proposals.edits("clusters"), *proposals.edits("groups")]
    print(f"  {proposals.objects} objects were applied, and {proposals.commands} commands were run")
    return problems
