# SPDX-License-Identifier: BSD-2-Clause
"""The pull-request gate, compared with what Helm and kubectl apply --prune then delete."""
import json
import re

import databases
from action_test import CART, GROWN, SHOP, WEB, Repository
from appliers import has_helm
from databases import EXAMPLES, NAMESPACE
from plugin import documented_roles, grant
from server import documents, resource, wait_for

KINDS = {"tc": ("TidbCluster", "pingcap.com/v1alpha1"), "fdb": ("FoundationDBCluster", "apps.foundationdb.org/v1beta2"),
         "cluster": ("Cluster", "core.pingcap.com/v1alpha1")}
ORDERS, LEDGER = ((EXAMPLES / name).read_text() for name in ("fdb.yaml", "tidb-v2.yaml"))
KEPT = CART.replace("name: cart", "name: cart\n  annotations: {helm.sh/resource-policy: keep}")
CHANGES = {
    "only-cluster": ([SHOP], []), "rename": ([SHOP], [CART]), "one-of-three": ([SHOP, ORDERS, LEDGER], [SHOP, LEDGER]),
    "all-kinds": ([SHOP, ORDERS, LEDGER], []), "kept": ([SHOP, KEPT], [SHOP]), "scale-out": ([SHOP], [GROWN]),
}
RELEASE = "release"


def live_clusters(server, namespace):
    return {f"{short}/{item['metadata']['name']}" for short, (kind, version) in KINDS.items() for item in server.list(kind, namespace, version)}


def deploy(server, tool, directory, namespace):
    apply = ["kubectl", "apply", "-f", directory / "templates", "--prune"]
    allowed = [f"--prune-allowlist={version}/{kind}" for kind, version in KINDS.values()]
    command = {"helm": ["helm", "upgrade", "--install", RELEASE, directory], "applyset": [*apply, f"--applyset={RELEASE}"],
               "prune": [*apply, "--all", *allowed]}[tool]
    homes = {f"HELM_{name}_HOME": str(directory.parent / "helm") for name in ("CACHE", "CONFIG", "DATA")}
    done = server.run(*command, "-n", namespace, environment=homes | {"KUBECTL_APPLYSET": "true"})
    assert done.returncode == 0, done.stderr


def compare_deletions(server, directory, tool, before, after):
    """With and without cluster access, the dangers are the clusters that the tool deletes. Returns their number."""
    namespace = server.namespace(directory.name)
    manifests = directory / "templates/all.yaml"
    manifests.parent.mkdir(parents=True)
    (directory / "Chart.yaml").write_text("{apiVersion: v2, name: databases, version: 1.0.0}")
    (directory / "base.yaml").write_text("---\n".join([WEB, *before]))
    manifests.write_text("---\n".join([WEB, *before]))
    deploy(server, tool, directory, namespace)
    live = live_clusters(server, namespace)
    manifests.write_text("---\n".join([WEB, *after]))
    named = []
    for access in (["--offline", f"--applied-by={'helm' if tool == 'helm' else 'kubectl'}"], ["-A", "--context=limited"]):
        done = server.run("kubectl-ballast", "plan", "-f", manifests, "--previous", directory / "base.yaml", "-n", namespace, "--fail-on=danger",
                          "--json", *access)
        rows = json.loads(done.stdout)["tables"]["clusters"]
        named.append((done.returncode, {row["cluster"] for row in rows if row["verdict"] in ("deleted", "may-be-deleted")}))
    deploy(server, tool, directory, namespace)
    deleted = live - live_clusters(server, namespace)
    for kind, version in KINDS.values():
        server.delete(resource(kind, None, namespace, version))
    assert named == [(3 if deleted else 0, deleted)] * 2, f"named {named}, deleted {deleted}"
    return len(deleted)


def check_troubled_rollout(server, directory):
    """The action, with the read-only role, while a merged upgrade waits for a store that is down."""
    cluster = resource("TidbCluster", "shop", NAMESPACE, "pingcap.com/v1alpha1")
    stores = {str(i + 1): {"id": str(i + 1), "podName": f"shop-tikv-{i}", "state": "Up" if i else "Down"} for i in range(3)}
    pod = resource("Pod", "shop-tikv-0", NAMESPACE)
    upgraded = SHOP.replace("v8.5.2", "v8.5.3")
    directory.mkdir()
    (config,) = documents((server.directory / "kubeconfig").read_text())
    (directory / "kubeconfig").write_text(json.dumps(config | {"current-context": "limited"}))
    repository = Repository(directory, server.environment | {"KUBECONFIG": str(directory / "kubeconfig")}, {"db/shop.yaml": upgraded, "db/web.yaml": WEB})
    inputs = {"path": "db", "namespace": NAMESPACE, "cluster": "true"}
    try:
        server.patch(cluster, {"spec": {"version": "v8.5.3"}})
        server.patch(cluster, {"status": {"tikv": {"synced": True, "stores": stores}}})
        server.start_pod(pod, conditions=[{"type": "Ready", "status": "False"}])
        done = server.run("kubectl-ballast", "plan", "-f", repository.origin / "db", "-n", NAMESPACE, "-A", "--context=limited", "--fail-on=danger")
        assert done.returncode == 3, f"the rollout is not in trouble: {done.stdout}{done.stderr}"
        repository.commit({"db/web.yaml": WEB.replace("red", "blue")})
        result = (repository.run_action(inputs), repository.rows(), repository.api.comments)
        assert result == (0, ["tc/shop needs review: existing problem"], []), repository.summary
        repository.commit({"db/shop.yaml": SHOP.replace("v8.5.2", "v8.5.4")})
        assert repository.run_action(inputs) == 3 and "permission" not in repository.summary, repository.summary
    finally:
        repository.close()
        server.start_pod(pod)
        server.patch(cluster, {"spec": {"version": "v8.5.2"}, "status": None})


def check_failed_discovery(server, _directory):
    """An aggregated API without its server takes the place of the CRD's group."""
    service = resource("APIService", "v1alpha1.pingcap.com", version="apiregistration.k8s.io/v1")
    managed = {"kube-aggregator.kubernetes.io/automanaged": None}

    def is_served():
        return "tidbclusters" in server.run("kubectl", "api-resources").stdout

    server.patch(service, {"metadata": {"labels": managed}, "spec": {"service": {"name": "absent", "namespace": "default"}, "insecureSkipTLSVerify": True}})
    try:
        wait_for("discovery fails", lambda: not is_served())
        done = server.run("kubectl-ballast", "analyze", "-A", "--no-exec")
        assert done.returncode == 1 and re.search(r"tc/\* +error", done.stdout), done.stdout + done.stderr
    finally:
        server.delete(service)  # The API server registers the group of the CRD again.
        wait_for("discovery works", is_served)


def check(server, directory, options):
    databases.start(server)
    grant(server, [role for role in documented_roles() if role["metadata"]["name"] == "ballast-read"])
    tools = ["applyset", "prune"]
    if has_helm(server):
        tools.append("helm")
    else:
        print("  skipping Helm, which micromamba could not install")
    tests = {f"{tool}-{name}": (compare_deletions, tool, *change) for tool in tools for name, change in CHANGES.items()}
    tests |= {"rollout": (check_troubled_rollout,), "discovery": (check_failed_discovery,)}
    problems, deleted = [], 0
    for name, (test, *arguments) in tests.items():
        try:
            if re.search(options.only, name):
                deleted += test(server, directory / name, *arguments) or 0
        except AssertionError as error:
            problems.append(f"{name}: {str(error)[:2000]}")
    print(f"  {deleted} deleted clusters were named as dangers")
    return problems
