# SPDX-License-Identifier: BSD-2-Clause
"""A value that a deployer takes from a Secret is in no output and no saved file, and is no change. The test plays Flux and the operators."""
import base64
import itertools
import json
import re

import databases
import harness
import yaml
from appliers import has_helm
from layouts import chart, commit, database, flux, helm_release, thing, write
from server import documents

CANARY = "canary4711"
ENCODED = base64.b64encode(CANARY.encode()).decode()
SOURCES = ["plain", "encrypted", "uncommitted"]
REFERENCE = [{"kind": "Secret", "name": "values"}]


def tidb(namespace, count, value, encoded=None):
    variables = [{"name": "PASSWORD", "value": encoded or value}, {"name": "SINK", "value": f"app:{value}@tcp(sink)/a"}]
    return database(count, namespace=namespace, tidb={"baseImage": f"{value}/tidb", "replicas": 2, "env": variables, "annotations": {"token": value},
                                                      "config": f'[security]\nssl-key = "{value}"\n'})


def fdb(namespace, count, value):
    (cluster,) = documents((databases.EXAMPLES / "fdb.yaml").read_text())
    cluster["metadata"]["namespace"] = namespace
    cluster["spec"]["processCounts"]["storage"] = count
    general = cluster["spec"]["processes"]["general"]
    general["podTemplate"]["spec"]["containers"][0]["env"] = [{"name": "PASSWORD", "value": value}]
    general |= {"customParameters": [f"tls_password={value}"], "volumeClaimTemplate": {"spec": {"storageClassName": value}}}
    return cluster


def files_of(layout, source, namespace, count):
    key, text = ("values.yaml", f"p: {CANARY}") if layout == "chart" else ("P", CANARY)
    secret = thing("Secret", "values", "flux-system", stringData={key: text if source == "plain" else "ENC[AES256_GCM,data:AAAA]"})
    files = {"prod/secret.yaml": None if source == "uncommitted" else secret}
    if layout != "chart":
        return files | {"prod/db.yaml": flux("db", "db", postBuild={"substituteFrom": REFERENCE}),
                        "db/db.yaml": {"tidb": tidb, "fdb": fdb}[layout](namespace, count, "${P}")}
    template = yaml.safe_dump(tidb(namespace, count, "{{.Values.p}}", "{{.Values.p|b64enc}}"))
    return files | chart("db") | {"db/values.yaml": {"p": "example"}, "db/templates/cluster.yaml": template,
                                  "prod/db.yaml": helm_release("db", "db", valuesFrom=REFERENCE)}


def deploy(server, directory, layout, namespace):
    cluster = fdb(namespace, 3, CANARY) if layout == "fdb" else tidb(namespace, 3, CANARY, ENCODED if layout == "chart" else None)
    write(directory, {"live.yaml": cluster})
    databases.apply(server, directory / "live.yaml", namespace)
    if layout != "fdb":
        return [cluster]
    items = [item for item in databases.reconcile_fdb(server, cluster, directory) if item["kind"] in ("Pod", "PersistentVolumeClaim")]
    for item in items:
        if item["kind"] == "Pod":
            server.create(item | {"spec": item["spec"] | {"nodeName": item["metadata"]["name"]}})
            server.start_pod(item, podIP=item["status"]["podIP"])
        else:
            server.create(item | {"spec": {"accessModes": ["ReadWriteOnce"]} | item["spec"]})
    return [cluster, *items]


def check_outputs(server, directory, layout, source, namespace):
    checkout, saved = directory / "checkout", directory / "saved"
    saved.mkdir()
    commit(checkout, files_of(layout, source, namespace, 3))

    def output(*words):
        done = server.run("kubectl-ballast", "plan", "--base=main", "-n", namespace, *words, directory=checkout)
        assert done.returncode == 0, done.stdout + done.stderr
        assert not re.search(f"{CANARY}|{ENCODED}", done.stdout + done.stderr), f"{words} prints the secret"
        leaks = [file.name for file in saved.rglob("*.*") if re.search(f"{CANARY}|{ENCODED}", file.read_text())]
        assert not leaks, f"{leaks} have the secret"
        return done.stdout

    live = ["--no-exec", "--no-nodes"]
    assert json.loads(output(*live, "--json"))["steps"] == [], "an unchanged cluster has steps"

    write(checkout, files_of(layout, source, namespace, 4))
    for access, form in itertools.product([live, ["--offline"]], [["-v"], ["-o", "markdown", "--summary"]]):
        output(*access, *form)
    output("--offline", "--json")
    plan = json.loads(output(*live, "--json", f"--save={saved}/input", f"--save-plan={saved}/plan.json", f"--report={saved}/plan.html"))
    totals = [plan["totals"].get(key, 0) for key in ("added", "restarted", "recreated", "replaced")]
    assert (totals, len(plan["differences"])) == ([1, 0, 0, 0], 1), plan["headline"]

    # A plan that removes the fields shows their live values.
    if layout == "tidb":
        write(checkout, {"db/db.yaml": database(namespace=namespace)})
        assert "env[PASSWORD]" in output(*live, "--json")

    # During a rotation, a pod still has the earlier value.
    if layout == "fdb":
        pod = server.list("Pod", namespace)[0]
        server.delete(pod)
        del pod["metadata"]["resourceVersion"]
        main = pod["spec"]["containers"][0]
        main["env"] = [one for one in main.get("env", []) if one["name"] != "PASSWORD"] + [{"name": "PASSWORD", "value": ENCODED}]
        server.create(pod)
        server.start_pod(pod, podIP=pod["status"]["podIP"])
        output(*live, "-v", f"--save={saved}/rotation")


def check(server, directory, options):
    problems = []
    pairs = list(itertools.product(["tidb", "fdb"] + ["chart"] * has_helm(server), SOURCES))
    # The sample has each layout with another source.
    for layout, source in pairs if options.long or options.only else harness.sample(pairs, len(SOURCES) + 1):
        name = f"{layout}-{source}"
        if not re.search(options.only, name):
            continue
        objects = deploy(server, directory / name, layout, server.namespace(name))
        try:
            check_outputs(server, directory / name, layout, source, name)
        except AssertionError as error:
            problems.append(f"{name}: {str(error)[:2000]}")
        # The garbage collector removes the dependents of a deleted cluster, so they must go first.
        for item in reversed(objects):
            server.delete(item)
    return problems
