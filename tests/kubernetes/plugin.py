# SPDX-License-Identifier: BSD-2-Clause
"""kubectl-ballast: its inputs, its permissions, its saved directory and its errors."""
import json
import os
import re
import shlex
import socket

import databases
from databases import EXAMPLES, NAMESPACE, write_program
from server import ROOT, actions, assumptions, documents, resource, wait_for

MANUAL = (ROOT / "docs/kubernetes.md").read_text()
ACCOUNT_SECTION = MANUAL.partition("\n## Set up a read-only account\n")[2].partition("\n## ")[0]
RBAC = "rbac.authorization.k8s.io/v1"
LIMITED = ["--context", "limited", "-n", NAMESPACE]
SECRET = "apiVersion: v1\nkind: Secret\nmetadata: {name: password}\nstringData: {root: hunter2}\n---\n"
GROWN = (EXAMPLES / "tidb.yaml").read_text().replace("replicas: 2", "replicas: 3")


def blocks(language, text):
    return re.findall(rf"```{language}\n(.*?)```", text, re.DOTALL)


def documented_roles():
    return [item for block in blocks("yaml", MANUAL) for item in documents(block) if item.get("kind") in ("Role", "ClusterRole")]


def grant(server, roles):
    for kind in ("Role", "RoleBinding", "ClusterRole", "ClusterRoleBinding"):
        for item in server.list(kind, NAMESPACE, RBAC, "test"):
            server.delete(item)
    for role in roles:
        name, labels = role["metadata"]["name"], {"test": "yes"}
        server.create(resource(role["kind"], name, NAMESPACE, RBAC, labels, rules=role["rules"]))
        server.create(resource(role["kind"] + "Binding", name, NAMESPACE, RBAC, labels, subjects=[{"kind": "User", "name": "limited"}],
                               roleRef={"kind": role["kind"], "name": name}))


def expect_one_line(done, *parts):
    assert done.returncode == 1 and not done.stdout and done.stderr.count("\n") == 1, f"status {done.returncode}: {done.stderr}"
    assert all(part in done.stderr for part in parts), done.stderr


def test_documented_role(server, directory):
    """The documented roles deny nothing, and the audit log shows only reads, dry runs and exec."""
    grant(server, documented_roles())
    (directory / "all.yaml").write_text(SECRET + GROWN)
    for request in (["plan", "-f", directory / "all.yaml"], ["plan", "-f", EXAMPLES / "tidb-v2.yaml"],
                    ["plan", "orders", "--set", "processCounts.storage=4"]):
        plan = server.plan("kubectl", "ballast", *request, *LIMITED)
        assert not [text for text in assumptions(plan).values() if "denied" in text], assumptions(plan)
        assert "A-CONTEXT" in assumptions(plan), assumptions(plan)
    events = [json.loads(line) for line in (server.directory / "audit.log").read_text().splitlines()]
    seen = set()
    for event in events:
        target = event.get("objectRef", {})
        kind = "exec" if target.get("subresource") == "exec" else "dry run" if "dryRun=All" in event["requestURI"] else event["verb"]
        assert kind in ("get", "list", "dry run", "exec") and target.get("resource") != "secrets", event["requestURI"]
        seen.add(kind)
    assert seen == {"get", "list", "dry run", "exec"}, seen
    print(f"  the audit log has {len(events)} requests: {', '.join(sorted(seen))}")


def test_completion(server, _):
    """kubectl itself calls the script, as it does for a shell."""
    def offered(*words):
        path = f"{ROOT / 'completions'}{os.pathsep}{server.environment['PATH']}"
        *names, directive = server.run("kubectl", "__complete", "ballast", *words, environment={"PATH": path}).stdout.split()
        assert directive == ":4", (words, directive)
        return names

    grant(server, [])
    assert offered("plan", "-n", "kube-s") == offered("plan", "--namespace=kube-s") == ["kube-system"]
    assert offered("plan", "--context", "l") == ["limited"]
    assert offered("drain", "--node", "worker-") == databases.NODES
    in_namespace = offered("analyze", "-n", NAMESPACE, "")
    assert len(in_namespace) == 3 and {"orders", "shop"} < set(in_namespace), in_namespace
    assert offered("plan", f"--namespace={NAMESPACE}", "tc/") == ["tc/shop"]
    assert offered("plan", "-A", "ord") == ["orders"]
    assert offered("plan", "-n", "kube-system", "") == offered("plan", *LIMITED, "") == offered("plan", "--offline", "-n", NAMESPACE, "") == []


def test_denied_reads(server, directory):
    """With nothing but a get of the cluster, the plan is the same and names what it assumes."""
    rule = {"apiGroups": ["pingcap.com"], "resources": ["tidbclusters"], "verbs": ["get"]}
    grant(server, [resource("Role", "least", rules=[rule])])
    (directory / "grown.yaml").write_text(GROWN)
    plan = server.plan("kubectl-ballast", "plan", "-f", directory / "grown.yaml", *LIMITED)
    assert actions(plan) == ["scale-out"], actions(plan)
    assert {"A-NO-DRY-RUN", "A-NO-PODS", "A-NO-NODES", "A-NO-CLAIMS", "A-NO-STATEFULSETS"} <= assumptions(plan).keys(), assumptions(plan)
    expect_one_line(server.run("kubectl-ballast", "plan", "-f", EXAMPLES / "fdb.yaml", *LIMITED), "forbidden", "foundationdbclusters")


def test_joined_lists(server, directory):
    """A wrapper that rejects joined lists changes neither the saved objects nor the assumptions, also if kinds are denied."""
    write_program(directory / "bin/kubectl", f"""echo "$*" >> "$CALLS"
for word; do case $word in -*) ;; *,*) [ "$JOINS" = yes ] || exit 1 ;; esac; done
exec {shlex.quote(str(server.kubectl_path))} "$@" """)

    def read(joins):
        calls, saved = directory / "calls", directory / "saved"
        calls.write_text("")
        environment = {"PATH": f"{directory / 'bin'}:{server.environment['PATH']}", "CALLS": str(calls), "JOINS": joins}
        server.plan("kubectl-ballast", "analyze", "tc/shop", "--no-exec", "--save", saved, *LIMITED, environment=environment)
        files = {path.name: json.loads(path.read_text()) for path in saved.glob("*.json")}
        return assumptions(files.pop("index.json")), files, len(calls.read_text().splitlines())

    for denied in ({}, {"persistentvolumeclaims": "A-NO-CLAIMS", "storageclasses": "A-NO-STORAGE-CLASSES"}):
        roles = documented_roles()
        for role in roles:
            role["rules"] = [rule | {"resources": allowed} for rule in role["rules"] if (allowed := sorted(set(rule["resources"]) - denied.keys()))]
        grant(server, roles)
        (assumed, files, count), single = read("yes"), read("no")
        assert (assumed, files) == single[:2], f"single lists give another result if {list(denied)} are denied"
        assert {code for code, text in assumed.items() if "denied" in text} == set(denied.values()), assumed
        assert denied or count == 4, count


def test_inputs(server, directory):
    """Standard input, a directory and a kustomization give the same plan; the running databases need no change."""
    (directory / "shop.yaml").write_text(SECRET + GROWN)
    overlay = directory / "overlay"
    overlay.mkdir()
    (overlay / "shop.yaml").write_text(SECRET + GROWN)
    (overlay / "kustomization.yaml").write_text(f"namespace: {NAMESPACE}\nresources: [shop.yaml]\n")
    done = server.run("kubectl-ballast", "plan", "-f", overlay, "-n", NAMESPACE)
    assert done.returncode == 1 and "use -k" in done.stderr, done.stdout + done.stderr
    for source in (["-f", "-", "-n", NAMESPACE], ["-f", directory, f"-n={NAMESPACE}"], ["-k", overlay]):
        plan = server.plan("kubectl-ballast", "plan", "--no-exec", *source, text=SECRET + GROWN)
        assert actions(plan) == ["scale-out"] and plan["cluster"]["namespace"] == NAMESPACE, (source, actions(plan))
    for name in ("shop", "orders", "ledger"):
        done = server.run("kubectl-ballast", "plan", name, "-f", EXAMPLES, "-n", NAMESPACE, "--no-exec", "--detailed-exit-code")
        assert done.returncode == 0, done.stdout + done.stderr
    plan = server.plan("kubectl-ballast", "plan", "-f", "-", "-n", "not-created-yet", text=GROWN)
    assert "create-statefulset" in actions(plan) and "A-NO-DRY-RUN" in assumptions(plan), (actions(plan), assumptions(plan))


def test_rejected_value_is_not_quoted(server, _directory):
    """The API server quotes the value that it rejects, which may be a password."""
    (cluster,) = documents(GROWN)
    cluster["metadata"]["labels"] = {"login": 'made-up "pass": a, b'}
    done = server.run("kubectl-ballast", "plan", "-f", "-", "-n", NAMESPACE, "--no-exec", text=json.dumps(cluster))
    expect_one_line(done, "metadata.labels: Invalid value: (not shown): a valid label")
    assert "made-up" not in done.stderr, done.stderr


def test_set_removes_a_field_that_was_never_applied(server, _directory):
    cluster = resource("TidbCluster", "shop", NAMESPACE, "pingcap.com/v1alpha1")
    server.patch(cluster, {"spec": {"paused": True}})
    try:
        plan = server.plan("kubectl-ballast", "plan", "tc/shop", "-n", NAMESPACE, "--no-exec", "--set=paused=null", "--set=tidb.replicas=3")
    finally:
        server.patch(cluster, {"spec": {"paused": None}})
    assert actions(plan) == ["scale-out"] and not plan.get("blocked"), plan["headline"]


def test_saved_directory(server, directory):
    """Pods of other namespaces take capacity, and are saved without their environment."""
    server.namespace("batch")
    for node in databases.NODES:
        container = {"name": "job", "image": "job", "env": [{"name": "TOKEN", "value": "hunter2"}], "resources": {"limits": {"cpu": "9"}}}
        server.create(resource("Pod", node, "batch", spec={"nodeName": node, "containers": [container]}))
    try:
        request = ["kubectl-ballast", "plan", "tc/shop", "-n", NAMESPACE, "--no-exec", "--set", "tidb.requests.cpu=8"]
        plan = server.plan(*request, "--save", directory / "saved", "--save-plan", directory / "plan.json")
        assert not server.plan(*request, "--no-nodes").get("blocked")
    finally:
        server.delete(resource("Pod", None, "batch"))
    assert [block["code"] for block in plan["blocked"]] == ["U-CAPACITY"], plan["headline"]
    assert server.plan("htidb", "plan", "--current", directory / "saved") == plan
    assert not any("hunter2" in file.read_text() for file in (directory / "saved").iterdir())
    expect_one_line(server.run(*request, "--save", directory), "expected an empty directory")


def local_exec(server, directory, tools):
    """There is no kubelet, so a wrapper runs the commands of exec from `tools` and leaves all other calls to kubectl. Returns its environment."""
    write_program(directory / "bin/kubectl", f"""[ "$1" = exec ] || exec {shlex.quote(str(server.kubectl_path))} "$@"
while [ "$1" != -- ]; do shift; done
program=$2; shift 2
echo "WARNING: a line before the JSON"
exec {shlex.quote(str(tools))}/"${{program##*/}}" "$@" """)
    return {"PATH": os.pathsep.join([str(directory / "bin"), server.environment["PATH"]])}


def test_database_status(server, directory):
    path = local_exec(server, directory, databases.start(server))
    plan = server.plan("kubectl-ballast", "plan", "tc/shop", "-n", NAMESPACE, "--set", "version=v8.5.3", environment=path)
    assert not {"A-NO-DATABASE-STATUS", "A-LEADER", "A-STORES"} & assumptions(plan).keys(), assumptions(plan)
    plan = server.plan("kubectl-ballast", "drain", "--permanent", "fdb/orders", "-n", NAMESPACE, "--node", "worker-1", "--save", directory / "saved",
                       environment=path)
    assert "exclude" in actions(plan) and not {"A-NO-DATABASE-STATUS", "database-assumed"} & assumptions(plan).keys(), assumptions(plan)
    assert server.plan("hfdb", "drain", "--permanent", "--current", directory / "saved", "--node", "worker-1") == plan
    for name in ("fdb/orders", "tc/shop"):
        done = server.run("kubectl-ballast", "analyze", name, "-n", NAMESPACE, environment=path)
        assert done.returncode == 0 and name.split("/")[1] in done.stdout, done.stderr


def test_read_only_account(server, directory):
    """A comment without a base revision, by an account with only the documented read-only role."""
    grant(server, [role for role in documented_roles() if role["metadata"]["name"] == "ballast-read"])
    overlay = directory / "clusters/prod"
    overlay.mkdir(parents=True)
    (overlay / "kustomization.yaml").write_text(f"namespace: {NAMESPACE}\nresources: [all.yaml]\n")
    shop, orders = ((EXAMPLES / name).read_text() for name in ("tidb.yaml", "fdb.yaml"))

    def run_job(*manifests):
        (overlay / "all.yaml").write_text(SECRET + "---\n".join(manifests))
        done = server.run("kubectl", "ballast", "plan", "-k", overlay, "-A", "--fail-on=danger", "-o", "markdown", "--summary", "--context=limited")
        rows = re.findall(r"^\| db \| (\S+) \| ([^|]+) \|", done.stdout, re.MULTILINE)
        return [done.returncode, *map(" ".join, rows)]

    shrunk, broken = (json.dumps(one | {"spec": one["spec"] | {"tikv": one["spec"]["tikv"] | {"replicas": count}}}) + "\n"
                      for one in documents(shop) for count in (2, "many"))
    for manifest, status, verdict in ((GROWN, 0, "no danger found"), (shrunk, 3, "blocked"), (broken, 1, "error")):
        result = run_job(manifest, orders)
        assert result == [status, f"tc/shop {verdict}", "fdb/orders no changes"], result
    live = [resource("TidbCluster", "shop", NAMESPACE, "pingcap.com/v1alpha1"),
            resource("FoundationDBCluster", "orders", NAMESPACE, "apps.foundationdb.org/v1beta2")]
    try:
        for cluster in live:
            server.patch(cluster, {"metadata": {"annotations": {"argocd.argoproj.io/tracking-id": "prod:x"}}})
        result = run_job(shop)
        assert result == [3, "fdb/orders not safe: may be deleted", "tc/shop no changes"], result
    finally:
        for cluster in live:
            server.patch(cluster, {"metadata": {"annotations": {"argocd.argoproj.io/tracking-id": None}}})


def create_documented_account(server, directory):
    """Runs the manual's commands, and returns the path of the kubeconfig."""
    (role,) = blocks("yaml", ACCOUNT_SECTION)
    (directory / "ballast-read.yaml").write_text(role)
    done = server.run("bash", "-eo", "pipefail", "-c", "".join(blocks("sh", ACCOUNT_SECTION)), directory=directory)
    assert done.returncode == 0, done.stderr
    return directory / "ballast.kubeconfig"


def test_documented_account(server, directory):
    """The manual's commands make a kubeconfig that has only the token, and that can do what the manual shows."""
    (session,) = blocks("console no-run", ACCOUNT_SECTION)
    grant(server, [])
    try:
        kubeconfig = create_documented_account(server, directory)
        assert server.token not in kubeconfig.read_text() and kubeconfig.stat().st_mode & 0o077 == 0
        *questions, (analyze, _) = re.findall(r"^\$ (.*)\n(.*)", session, re.MULTILINE)
        for command, expected in questions:
            wait_for(f"{command} prints {expected}", lambda command=command, expected=expected:
                     server.run(*command.split(), directory=directory).stdout.strip() == expected, 10)
        done = server.run(*analyze.split(), directory=directory)
        assert questions and done.returncode == 0 and re.search(r"fdb/orders +unchecked .*exec was denied", done.stdout), done.stdout + done.stderr
    finally:
        server.run("kubectl", "delete", "clusterrole,clusterrolebinding", "ballast-read")


def test_drain_of_all_clusters(server, directory):
    """Every database pod that the API server has on the node is in a plan, and those with local volumes stay Pending."""
    pods = server.list("Pod", NAMESPACE)
    node = next(pod["spec"]["nodeName"] for pod in pods if pod["metadata"]["name"] == "shop-tikv-0")
    path = local_exec(server, directory, databases.start(server))
    rows = server.plan("kubectl-ballast", "drain", "--node", node, "--allow-unsafe", environment=path)["tables"]["clusters"]
    steps = [(step["action"], step["subject"]["name"]) for row in rows for step in row["document"]["steps"]]
    assert ("stop-pod", "shop-tikv-0") in steps, steps
    planned = {name if action.endswith("-pod") else f"orders-{name}" for action, name in steps if action in ("stop-pod", "move-pod", "stop-processes")}
    planned |= {f"orders-{target['name']}" for row in rows for step in row["document"]["steps"] for target in step.get("targets", [])}
    on_node = {pod["metadata"]["name"] for pod in pods if pod["spec"].get("nodeName") == node}
    assert on_node <= planned, (on_node, planned)


def test_errors(server, directory):
    temporary = directory / "tmp"
    temporary.mkdir()

    def plan(*words, **environment):
        return server.run(server.binaries / "kubectl-ballast", "plan", "-n", NAMESPACE, *words, environment={"TMPDIR": str(temporary), **environment})

    expect_one_line(plan("shop", PATH=str(temporary)), "kubectl was not found")
    with socket.socket() as closed:  # Bound but not listening, so connections are refused.
        closed.bind(("127.0.0.1", 0))
        port = closed.getsockname()[1]
        (directory / "kubeconfig").write_text((server.directory / "kubeconfig").read_text().replace(f":{server.address.port}", f":{port}"))
        expect_one_line(plan("shop", "--kubeconfig", directory / "kubeconfig"), f"127.0.0.1:{port}", "refused")
    expect_one_line(plan("shop", "--context", "missing"), "missing")
    expect_one_line(plan("tc/shpo"), "found no", "shpo")
    expect_one_line(plan("-f", EXAMPLES, "-o", "shell"), "3 clusters", "tc/shop")
    expect_one_line(plan("tc/shop", "--set", "suspendAction.typo=true"), 'there is no field "typo"')
    (directory / "typo.yaml").write_text(GROWN + "  suspendAction: {typo: true}\n")
    expect_one_line(plan("-f", directory / "typo.yaml"), "typo.yaml", 'unknown field "spec.suspendAction.typo"')
    (directory / "elsewhere.yaml").write_text(GROWN.replace("name: shop", "name: shop\n  namespace: staging"))
    expect_one_line(plan("-f", directory / "elsewhere.yaml"), "namespace staging")
    assert not list(temporary.iterdir()), "temporary files were left behind"


def test_set_takes_the_paths_of_a_plan(server, _directory):
    """The API server accepts the edit, and the plan has the path that was given."""
    memory = "spec.processes.general.podTemplate.spec.containers[foundationdb].resources.requests.memory"
    for cluster, path, value in (("fdb/orders", memory, "16Gi"), ("fdb/orders", "spec.processes.general.customParameters.cache_memory", "3GiB"),
                                 ("tc/shop", "spec.tidb.env[GOGC].value", "200"), ("tc/shop", "spec.tikv.config.log.level", "warn")):
        plan = server.plan("kubectl-ballast", "plan", cluster, "-n", NAMESPACE, "--no-exec", "--set", f"{path}={value}")
        assert any((one["path"], one["to"]) == (path, value) and one["coverage"] != "reported" for one in plan["differences"]), plan["differences"]
        assert all(one["code"] != "A-NO-DRY-RUN" for one in plan["assumptions"]), plan["assumptions"]


def test_messages_name_no_planner_input(server, _directory):
    """The user gave neither the temporary files nor the options that name them."""
    orders = ["kubectl-ballast", "plan", "fdb/orders", "-n", NAMESPACE, "--no-exec"]
    done = server.run(*orders, "--set", "processes.general.customParameters=[no_value]")
    expect_one_line(done, "kubectl-ballast: the desired object: F010 spec.processes.general.customParameters")
    done = server.run(*orders, "--set", "processCounts.storage=4")
    assert done.returncode == 0 and "Not checked" in done.stdout and "--status" not in done.stdout, done.stdout + done.stderr


def test_manifest_without_a_namespace(server, _directory):
    """The cluster runs in another namespace than the context's, so the plan would create a second one."""
    done = server.run("kubectl-ballast", "plan", "-f", "-", "--no-exec", "--no-nodes", text=GROWN)
    assert done.stdout.startswith("Create shop") and "add -n NAMESPACE" in done.stderr, done.stdout + done.stderr
    done = server.run("kubectl-ballast", "plan", "-f", "-", "--no-exec", "-n", NAMESPACE, text=GROWN)
    assert done.returncode == 0 and not done.stderr, done.stderr


def check(server, directory, options):
    databases.start(server)
    problems = []
    for name, test in globals().items():
        if name.startswith("test_") and re.search(options.only, name):
            (directory / name).mkdir()
            try:
                test(server, directory / name)
            except AssertionError as error:
                place = error.__traceback__.tb_next
                problems.append(f"{name}, line {place.tb_lineno}: {str(error)[:700]}")
    return problems
