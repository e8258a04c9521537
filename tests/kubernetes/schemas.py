# SPDX-License-Identifier: BSD-2-Clause
"""The API server accepts what htidb writes after a random --set."""
import random
import sys

from proposals import SETS, Proposals, objects_in
from server import ROOT, documents

sys.path.insert(0, str(ROOT / "tests/support"))
import schema_files

VALUES = ["1", "0644", "-1", "0.5", "1e3", "yes", "true", "text", "1Gi", "{}", "[]", "[a]", "{a.b/c: 1}", "[{name: a}]", "null"]


def random_path(schema, rng):
    name, inner = rng.choice(list(schema["properties"].items()))
    if inner.get("properties") and rng.random() < 0.9:
        return f"{name}.{random_path(inner, rng)}"
    if "additionalProperties" in inner:
        return f"{name}.{rng.choice(['example.com/a.b', 'pingcap.com/a', 'zone'])}"
    return name + ("x" if rng.random() < 0.03 else "")


def random_edits(server, directory, schemas, rng, count):
    proposals, accepted = Proposals(server, directory, "schemas"), 0
    for form in ("clusters", "groups"):
        source = proposals.stored(documents((SETS / f"{form}.yaml").read_text()))
        current = proposals.manifests(source, form)
        for _ in range(count):
            item = rng.choice(current)
            prefix = f"{item['kind']}/{item['metadata']['name']}." if form == "groups" else ""
            assignment = f"--set={prefix}{random_path(schemas[item['kind']], rng)}={rng.choice(VALUES)}"
            stages = proposals.new_path()
            done = server.run("htidb", "plan", "--current", source, assignment, "--stages", stages)
            if "internal error" in done.stderr or done.returncode not in (0, 1, 3):
                yield f"{assignment}: {done.stderr}"
            if done.returncode == 1:
                continue
            accepted += 1
            yield from proposals.rejections(f"{assignment}, stages", [current, *(objects_in(path.read_text()) for path in sorted(stages.glob("*.yaml")))])
            converted = server.run("htidb", "convert", "--to", "groups", "--current", source, assignment)
            yield from proposals.rejections(f"{assignment}, as groups", [objects_in(converted.stdout)])
    print(f"  htidb accepted {accepted} of {2 * count} assignments, and {proposals.objects} objects were applied")


def check(server, directory, options):
    if not options.public:
        print("  skipped: it needs --long and the operators' CRDs")
        return []
    ours = schema_files.specs("tidb1") | schema_files.specs("tidb2")
    print(f"  seed {options.seed}")
    return list(random_edits(server, directory, ours, random.Random(options.seed), options.scenarios))
