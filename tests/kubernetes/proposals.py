# SPDX-License-Identifier: BSD-2-Clause
"""The API server accepts, with strict validation, every manifest that htidb writes or proposes.

These are the output of `convert`, the files of --stages in their order, and the result of each remedy's assignments.
"""
import json
import re

from server import ROOT, SHARED, ApiError, documents

SETS = ROOT / "tests/tidb/several_sets"
BLOCKED = {"clusters": [["tikv.replicas=2"], ["pd.replicas=0"], ["tikv.requests.cpu=24"], ["tikv.replicas=5"]],
           "groups": [["kv.replicas=2"], ["kv.template.spec.resources.cpu=24"], ["kv.replicas=5"]]}


class Proposals:
    def __init__(self, server, directory):
        self.server, self.directory = server, directory
        self.namespace = server.namespace("proposals")
        self.count = 0

    def rejections(self, name, versions):
        """Applies each list of objects over the one before it, and then deletes them all."""
        live = {}
        try:
            for item in (item for items in versions for item in items):
                item = item | {"metadata": item["metadata"] | {"namespace": self.namespace}}
                path = self.server.path(item)
                self.count += 1
                if path in live:
                    item["metadata"]["resourceVersion"] = live[path]["metadata"]["resourceVersion"]
                    live[path] = self.server.request("PUT", path + "?fieldValidation=Strict", item)
                else:
                    live[path] = self.server.request("POST", self.server.path(item, False) + "?fieldValidation=Strict", item)
        except ApiError as error:
            return [f"{name}: {error}"]
        finally:
            for item in live.values():
                self.server.delete(item)
        return []

    def convert(self, source, target, assignments=()):
        return self.server.run("htidb", "convert", "--to", target, "--current", source, *(f"--set={one}" for one in assignments))

    def conversions(self, sources):
        for source in sources:
            originals = [item for item in documents(source.read_text()) if item.get("kind") == "TidbCluster"]
            if SHARED in source.parents and self.rejections("", [originals]):
                continue  # The CRD rejects the example itself.
            for target in ("clusters", "groups"):
                done = self.convert(source, target)
                if done.returncode != 0 and "semantic version" not in done.stderr:
                    yield f"{source.name} to {target}: {done.stderr}"
                yield from self.rejections(f"{source.name} to {target}", [documents(done.stdout)])

    def edits(self, form):
        source = SETS / f"{form}.yaml"
        current = documents(source.read_text())
        request = ["htidb", "plan", "--current", source, "--nodes", SETS / "nodes.yaml"]
        for name, use in documents((SETS / "uses.yaml").read_text())[0].items():
            stages = self.directory / f"{form} {name}"
            self.server.plan(*request, "--stages", stages, *(f"--set={one}" for one in use[form]))
            yield from self.rejections(stages.name, [current, *(documents(path.read_text())[0]["items"] for path in sorted(stages.iterdir()))])
        for assignments in BLOCKED[form]:
            plan = self.server.plan(*request, *(f"--set={one}" for one in assignments))
            remedies = [remedy["set"] for block in plan["blocked"] for remedy in block.get("remedies", []) if remedy.get("set")]
            if not remedies:
                yield f"{form} {assignments}: no remedy with assignments"
            for remedy in remedies:
                done = self.convert(source, form, assignments + remedy)
                if done.returncode != 0:
                    yield f"remedy {json.dumps(remedy)}: {done.stderr}"
                yield from self.rejections(f"remedy {json.dumps(remedy)}", [current, documents(done.stdout)])


def check(server, directory, options):
    sources = sorted((ROOT / "data/tidb/figures").iterdir()) + [SETS / "clusters.yaml"]
    if options.public:
        sources += sorted(SHARED.glob("samples/kubernetes/tidb-v1*/*.yaml"))
    proposals = Proposals(server, directory)
    problems = [*proposals.conversions(source for source in sources if re.search(options.only, str(source))),
                *proposals.edits("clusters"), *proposals.edits("groups")]
    print(f"  {proposals.count} objects were applied")
    return problems
