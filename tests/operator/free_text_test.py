#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""No output depends on the free text of a manifest or a live object.

Each trial puts canaries into some string fields of the operators' CRDs, and runs the commands twice, with two spellings of the canaries.
No output may have a canary, and both runs must print the same bytes, which also rules out a hash.
"""
import argparse
import copy
import json
import pathlib
import random
import re
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor

import yaml

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
import schema_files
from complete_clusters import KUBECTL, Fdb, Tidb, listed
from schema_fields import key_of, leaves, put

NOW = 1796126400
CANARY = re.compile(r"(?i)(?:zq|xj)7canary(\d+)|\b(?:4711|9342)0(\d{4})\b")
SPELLINGS = (("zq7canary", "47110"), ("xj7canary", "93420"))
# A plan shows these fields, because they hold no free text.
TYPED = re.compile("|".join((
    r".*\.(name|namespace|serviceAccount|id|tag|tagSuffix|\w*Names?|\w*[iI]mage|\w*[vV]ersion)",  # objects, images and versions
    r".*\.(topologyKey|\w*[lL]abelKeys)|\.labels\.\w*(Class|ID)Labels|\.sidecarVariables",  # the names of labels and variables
    r".*\.taintReplacementOptions.*\.key",  # the name of a taint, like that of a label
    r"\.(logGroup|dataCenter|dataHall|faultDomain\.(key|value|valueFrom))|.*\.topology\.note",  # the names of zones and groups
    r"\.(processGroupIDPrefix|processGroupsToRemove\w*|buggify\.blockRemoval)",  # the names of process groups
    r"\.databaseConfiguration\..*(engine|_mode|_type|_locality)",  # FoundationDB's own choices
)))
FORMATS = (["-v"], ["--json"], ["--format=brief"], ["--format=markdown"], ["--format=markdown", "--summary"], ["--format=html"], ["--format=shell"])
BATCH = 8

PARAMETERS = ["tls_password=TEXT", "tls_password=DIGITS", "knob_max_outstanding=TEXT", "knob_unknown=TEXT", "memory=TEXT", "locality_rack=TEXT",
              "tls_password TEXT", "tls_password:TEXT", "tls_password = TEXT", "tls_verify_peers=S.CN=TEXT", "class=TEXT", "trace_format=TEXT"]
CONFIGURATIONS = [
    '[security]\nssl-key = "TEXT"\ncert-path = "/TEXT"\n', '# TEXT\n[log]\nlevel = "info"\n', '[log]\nlevel = "TEXT"\n', 'password = DIGITS\n',
    '[log]\nlevel = TEXT\n', 'password = "TEXT\n', '[log.file]\nmax-size = "TEXT"\n', '[server.labels]\nrack = "TEXT"\n[labels]\nrack = "TEXT"\n',
    '[replication]\nlocation-labels = ["zone"]\nisolation-level = "TEXT"\n', '[storage]\ndata-dir = "/TEXT"\nreserve-space = "TEXT"\n',
    '[security.encryption.master-key]\ntype = "file"\npath = "/TEXT"\n', 'hosts = ["TEXT", "b"]\nkey = """\nTEXT\n"""\n',
    {"security": {"ssl-key": "TEXT"}}, {"log": {"level": "TEXT"}}, {"log": "TEXT"}, {"sinks": [{"uri": "mysql://app:TEXT@db"}]},
]


def fields_of(schema):
    """Yields (path, value) for each field that can hold free text. TEXT and DIGITS stand for the canary."""
    for path, leaf in leaves(schema, {"processes": ["general", "storage"]}):
        if key_of(path) == "config":
            yield from ((path, value) for value in CONFIGURATIONS if isinstance(value, str) or leaf.get("type") != "string")
        elif key_of(path) == "customParameters":
            yield from ((path[:-1], [value]) for value in PARAMETERS)
        elif path[-3:] == ("env", 0, "name"):
            yield path, "LOGIN=TEXT"
        elif leaf.get("type") in ("string", None) and not TYPED.fullmatch("".join(f".{part}" for part in path if part != 0)):
            yield path, "TEXT"
            if path[-3:] == ("env", 0, "value"):
                yield from ((path, value) for value in ("mysql://app:TEXT@db", "first\nTEXT\n", "DIGITS"))


class Sample:
    """A database whose custom resources get the canaries."""

    def __init__(self, tool, operator, resources, edits, cluster=None):
        self.tool, self.resources, self.edits, self.cluster = tool, resources, edits, cluster
        self.schemas = schema_files.specs(operator)

    def fields(self, draw):
        """Fields that end alike, such as those of two components, share their code. One of them stands for all."""
        alike = {}
        for index, resource in enumerate(self.resources):
            for path, value in fields_of(self.schemas[resource["kind"]]):
                is_component = resource["kind"] == "TidbCluster" and len(path) > 1
                if is_component and path[0] in ("pump", "pdms", "ticdc", "tiflash", "tiproxy") and draw.random() < 0.8:
                    continue
                alike.setdefault((path[-4:] if path[-1] != "config" else (index, path), repr(value)), []).append((index, path, value))
        return sorted((draw.choice(fields) for fields in alike.values()), key=repr)

    def with_canaries(self, fields, spelling, side):
        resources = copy.deepcopy(self.resources)
        for number, (index, path, value) in enumerate(fields):
            text = json.dumps(value).replace("TEXT", f"{spelling[0]}{side}{number:03}").replace("DIGITS", f"{spelling[1]}{side}{number:03}")
            resource = resources[index]
            resource["spec"] = put(resource["spec"], self.schemas[resource["kind"]], path, json.loads(text))
        return resources

    def write(self, directory, resources):
        if self.cluster is None:
            (directory / "files").mkdir(parents=True)
            (directory / "files/current.json").write_text(listed(resources))
            return
        cluster = copy.deepcopy(self.cluster)
        cluster.resource = resources[0]
        cluster.write(directory)
        (directory / "kubectl").write_text(KUBECTL)
        (directory / "kubectl").chmod(0o755)


def samples():
    fdb, tidb = Fdb(harness.ROOT / "data", 1, NOW), Tidb(harness.ROOT / "data", 1, NOW)
    groups = list(yaml.safe_load_all((harness.ROOT / "tests/kubernetes/examples/tidb-v2.yaml").read_text()))
    store = next(one["metadata"]["name"] for one in groups if one["kind"] == "TiKVGroup")
    fdb_edits = [["--set=storageServersPerPod=2"], ["--set=version=7.3.70"], ["--set=databaseConfiguration.redundancy_mode=three_data_hall"],
                 ["--set=dataCenter=east"], ["--goal=zone"], ["--set=processCounts.storage=40"], ["--set=imageType=split"]]
    tidb_edits = [["--set=version=v8.5.6", "--set=tikv.replicas=9"], ["--set=tikv.replicas=2"], ["--set=tikv.storageClassName=fast"], ["--goal=zone"],
                  ["--set=tikv.requests.cpu=40"], ["--set=tikv.replicas=7", "--then", "--set=version=v8.5.6"]]
    group_edits = [[f"--set=TiKVGroup/{store}.replicas={count}"] for count in (1, 5)] + [["--set=+TiKVGroup/more.replicas=3"]]
    return [Sample("hfdb", "fdb", [fdb.resource], fdb_edits, fdb), Sample("htidb", "tidb1", [tidb.resource], tidb_edits, tidb),
            Sample("htidb", "tidb2", groups, group_edits)]


def outputs(sample, fields, spelling, seed):
    """Returns all that the commands print and save, apart from whole objects, and whether the inputs were valid."""
    draw, printed = random.Random(seed), {}
    with tempfile.TemporaryDirectory() as name:
        work = pathlib.Path(name)
        live, desired = (sample.with_canaries(fields, spelling, side) for side in (1, 2))
        sample.write(work / "live", live)
        sample.write(work / "plain", sample.resources)
        for file, resources in (("next.yaml", desired), ("plain.yaml", sample.resources)):
            (work / file).write_text(yaml.safe_dump_all({key: one[key] for key in one if key != "status"} for one in resources))

        def run(tool, *words):
            environment = {"API": str(work / "live/api"), "PATH": f"{work}/live:{harness.environment()['PATH']}"}
            now = [] if words[0] == "show" and tool == "hplan" else [f"--now={time.strftime('%Y-%m-%dT%H:%M:%SZ', time.gmtime(NOW))}"]
            done = harness.run(tool, words[0], *now, *words[1:], cwd=work, env=environment, status=(0, 1, 3))
            printed[" ".join((tool, *words))] = done.stdout + done.stderr
            return done.returncode

        edit, change = draw.choice(sample.edits), ["--current=live/files", "-f", "next.yaml"]
        is_valid = run(sample.tool, "plan", *change, "--json", "--save-plan=plan.json") != 1
        run(sample.tool, "plan", "--current=plain/files", "-f", "next.yaml", "--json")
        run(sample.tool, "plan", "--current=live/files", "-f", "plain.yaml", "--json")
        run(sample.tool, "plan", "--current=live/files", "--json", *edit)
        run(sample.tool, "plan", *change, *draw.choice(FORMATS), *edit)
        run(sample.tool, draw.choice(["status", "show"]), "--current=live/files", *draw.choice([["--json"], ["-v"]]))
        if is_valid:
            printed["the saved plan"] = (work / "plan.json").read_text()
            run("hplan", draw.choice(["check", "undo", "resume"]), "plan.json", *change, *draw.choice([["--json"], []]))
        if sample.cluster:
            node = sample.cluster.pod(sample.cluster.target)["spec"]["nodeName"]
            run(sample.tool, *draw.choice([["drain", f"--node={node}"], ["roll"]]), "--current=live/files", *draw.choice(FORMATS))
            run("kubectl-ballast", "plan", "-f", "next.yaml", "-n", sample.cluster.namespace, *draw.choice(FORMATS))
    return printed, is_valid


def leaks_of(sample, fields, seed):
    """An invalid value ends a run early, so such a batch is divided until each valid field has been planned."""
    first, is_valid = outputs(sample, fields, SPELLINGS[0], seed)
    if not is_valid and len(fields) > 1:
        return [leak for half in (fields[::2], fields[1::2]) for leak in leaks_of(sample, half, seed)]

    leaks = []
    for command, text in first.items():
        for line in text.splitlines():
            for found in CANARY.finditer(line):
                path = fields[int((found[1] or found[2])[1:4])][1]
                leaks.append(f"{'.'.join(map(str, path))} is in `{command}`: {line.strip()[:300]}")
    second = {} if leaks else outputs(sample, fields, SPELLINGS[1], seed)[0]
    for command, text in second.items():
        other = next((pair for pair in zip(first[command].splitlines(), text.splitlines(), strict=False) if pair[0] != pair[1]), None)
        if other:
            leaks.append(f"`{command}` depends on one of {[field[1] for field in fields]}: {other[0].strip()[:200]} | {other[1].strip()[:200]}")
    return leaks


def batches_of(sample, draw, count):
    fields = sample.fields(draw)
    # Several values of one field need a batch each.
    paths = [field[:2] for field in fields]
    single = [[field] for field in fields if paths.count(field[:2]) > 1 and field[1][-1] != "value"]
    others = [field for field in fields if [field] not in single]
    draw.shuffle(others)
    mixed = [others[start:start + BATCH] for start in range(0, len(others), BATCH)]
    return [batch for kind in (single, mixed) for batch in (draw.sample(kind, min(count, len(kind))) if count else kind)]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=0 if harness.IS_LONG else 3, help="batches of each kind for each operator; 0 takes all fields")
    options = harness.parse_args(parser)
    draw = random.Random(options.seed)
    trials = [(sample, batch, draw.random()) for sample in samples() for batch in batches_of(sample, draw, options.count)]
    with ThreadPoolExecutor(2) as pool:
        leaks = [leak for found in pool.map(lambda trial: leaks_of(*trial), trials) for leak in found]
    print("\n".join(leaks) or f"seed {options.seed}: no output depends on the text of {sum(len(batch) for _, batch, _ in trials)} fields")
    return 1 if leaks else 0


if __name__ == "__main__":
    sys.exit(main())
