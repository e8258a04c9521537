#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Other tools drain the pool of roll_test.py, which also gets a FoundationDB cluster. Only what `status` prints protects the databases.

The test of kured needs root, prometheus and a statically linked kured on PATH.
"""
import functools
import http.server
import json
import os
import random
import re
import shutil
import socket
import subprocess
import threading
import unittest
import urllib.request

import roll_test
from databases import NAMESPACE
from roll_pools import make_fdb
from roll_test import PoolTest
from rolls import objects
from rolls.pool import NODES
from server import HERE, resource, wait_for

SEED = int(os.environ.get("BALLAST_SEED", "1"))
TRIES = 20 if roll_test.harness.IS_LONG else 1
STATUS = ["kubectl", "ballast", "status", "-A"]
FDB = make_fdb(random.Random(SEED), "kv", {node: node[0] for node in NODES}, {"storage": NODES[:3], "log": NODES[3:]}, "double")


def setUpModule():
    global server, pool, fdb_pods
    roll_test.setUpModule()
    server, pool = roll_test.server, roll_test.pool
    pool.expects_preparation = False
    server.namespace(FDB.namespace)
    manifest, *items = FDB.objects()
    cluster = server.create(manifest)
    server.patch(cluster, {"status": manifest["status"]}, "/status")
    fdb_pods = [one | {"apiVersion": "v1"} for one in items if one["kind"] == "Pod"]
    for item in items:
        if item["kind"] != "Pod":
            server.create(item)
    for pod in fdb_pods:
        pod["metadata"] |= objects.owned_by(cluster)
        pod["spec"]["containers"][0]["image"] = f"foundationdb/fdb-kubernetes-monitor:{FDB.layout.version}"
    (server.directory / "kv/state").mkdir(parents=True)
    (server.directory / "kv/state/status.json").write_text(json.dumps(FDB.responses()["status"]))


def recover():
    """Brings the nodes back, and recreates the pods of FoundationDB as its operator would."""
    objects.settle(server, FDB.namespace)
    for pod in fdb_pods:
        if pod["metadata"]["name"] not in pool.serving(FDB.namespace):
            server.start_pod(server.create(pod), podIP=pod["status"]["podIP"])
    pool.reset()
    objects.settle(server, FDB.namespace)


def drain_together(nodes, seconds):
    """Returns the nodes that were drained, and the losses. No pod of FoundationDB returns meanwhile, so its last state is the worst."""
    drains = [subprocess.Popen(["kubectl", "drain", node, f"--timeout={seconds}s"], env=server.environment, stdout=subprocess.DEVNULL,
                               stderr=subprocess.DEVNULL) for node in nodes]
    drained = {node for node, drain in zip(nodes, drains, strict=True) if drain.wait() == 0}
    objects.settle(server, NAMESPACE, starts_pods=False)
    down = [pod for pod in FDB.layout.pods if f"db-{pod.name}" not in pool.serving(FDB.namespace)]
    counts = {"coordinators": sum(pod.is_coordinator for pod in down), "logs": sum(pod.has_log for pod in down),
              "storage servers": sum(pod.kind == "storage" for pod in down)}
    losses = pool.violations + [f"FoundationDB lost two {role}" for role, count in counts.items() if count >= 2]
    recover()
    return drained, losses


class Drainers(PoolTest):
    def setUp(self):
        super().setUp()
        for namespace in (NAMESPACE, FDB.namespace):
            server.delete(resource("PodDisruptionBudget", None, namespace, "policy/v1"))
        recover()

    def apply_printed_budgets(self):
        commands = re.findall(r"^  (kubectl .*)", self.output_of(*STATUS), re.MULTILINE)
        self.output_of("sh", "-ec", "\n".join(commands))
        recover()
        self.assertNotIn("N-BUDGET", self.output_of(*STATUS, "--json"))

    def test_parallel_drains(self):
        """Two drains can each take a budget that the other needs. They time out, and are repeated alone, as a provider would do."""
        self.assertRegex("\n".join(drain_together(["a1", "b1"], 60)[1]), "(?s)no majority.*FoundationDB lost")
        server.create(objects.budget("loose", NAMESPACE, selector={"matchLabels": {"app.kubernetes.io/component": "tikv"}}, maxUnavailable=2))
        objects.settle(server, NAMESPACE)
        self.apply_printed_budgets()
        rng, done, count = random.Random(SEED), set(), 0
        for _ in range(TRIES):
            drained, losses = drain_together(rng.sample(NODES, rng.randint(2, len(NODES))), 4)
            self.assertEqual(losses, [])
            done, count = done | drained, count + bool(drained)
        print(f"a drain ended in {count} of {TRIES} parallel tries")
        for node in sorted(set(NODES) - done):
            self.assertEqual(drain_together([node], 60), ({node}, []))

    def start(self, *command, **options):
        log = self.directory / f"{command[0]}.log"
        process = subprocess.Popen(command, stdout=self.enterContext(log.open("w")), stderr=subprocess.STDOUT, **options)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return log

    def start_prometheus(self):
        """It has the alert of the manual, and reads the file of `status --metrics`. Returns its address."""
        class Quiet(http.server.SimpleHTTPRequestHandler):
            def log_message(self, *_):
                pass

        files = http.server.ThreadingHTTPServer(("127.0.0.1", 0), functools.partial(Quiet, directory=self.directory))
        threading.Thread(target=files.serve_forever, daemon=True).start()
        (self.directory / "rules.yaml").write_text(re.search(r"```yaml\n(groups:[^`]*)```", (HERE.parents[1] / "docs/nodes.md").read_text())[1])
        (self.directory / "prometheus.yml").write_text(json.dumps({
            "global": {"scrape_interval": "1s", "evaluation_interval": "1s"}, "rule_files": ["rules.yaml"],
            "scrape_configs": [{"job_name": "b", "metrics_path": "/health.txt", "static_configs": [{"targets": [f"127.0.0.1:{files.server_port}"]}]}]}))
        with socket.create_server(("127.0.0.1", 0)) as free:
            address = f"127.0.0.1:{free.getsockname()[1]}"
        log = self.start("prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=data", f"--web.listen-address={address}", cwd=self.directory)
        wait_for("Prometheus is ready", lambda: "ready to receive" in log.read_text())
        wait_for("the alert has the verdict", lambda: b"verdict" in urllib.request.urlopen(f"http://{address}/api/v1/query?query=ALERTS").read())
        return f"http://{address}"

    def start_kured(self, node, prometheus):
        """kured reads its credentials from a fixed path, so it gets a root of its own. That has no program with which it could reboot."""
        root = self.directory / "root"
        account = root / "var/run/secrets/kubernetes.io/serviceaccount"
        account.mkdir(parents=True)
        (account / "token").write_text(server.token)
        shutil.copy(server.directory / "server.crt", account / "ca.crt")
        shutil.copy(shutil.which("kured"), root)
        (root / "var/run/reboot-required").touch()
        daemons = objects.workload("DaemonSet", "kured", "kube-system", {"app": "kured"}, 0, nodeSelector={"no": "node"})
        del daemons["spec"]["replicas"]
        server.create(daemons)
        return self.start("chroot", root, "/kured", f"--node-id={node}", "--period=2s", "--reboot-delay=24h", "--reboot-command=/none",
                          "--metrics-host=127.0.0.1", "--metrics-port=0", "--drain-timeout=4s", f"--prometheus-url={prometheus}",
                          "--alert-filter-match-only", "--alert-filter-regexp=^DatabaseNotHealthy$",
                          env={"PATH": os.environ["PATH"], "KUBERNETES_SERVICE_HOST": "127.0.0.1", "KUBERNETES_SERVICE_PORT": str(server.address.port)})

    @unittest.skipUnless(shutil.which("kured") and shutil.which("prometheus") and os.geteuid() == 0, "it needs kured, prometheus and root")
    def test_kured_waits_while_a_database_is_degraded(self):
        def write_metrics(file):
            return self.output_of("kubectl", "ballast", "status", "shop", "-n", NAMESPACE, "--metrics", file)

        self.apply_printed_budgets()
        self.addCleanup(pool.set_health, "shop-tikv-5", True)
        operator = server.create(objects.workload("Deployment", "operator", server.namespace("admin"), {"app": "operator"}, 1, nodeName="c1", containers=[
            {"name": "tidb-operator", "image": "pingcap/tidb-operator:v1.6.3", "command": ["/usr/local/bin/tidb-controller-manager"]}]))
        self.addCleanup(server.delete, operator)
        objects.settle(server, "admin")
        self.assertIn("Z: healthy", write_metrics("healthy.txt"))
        pool.pd.stop("shop-tikv-5")  # Its pod stays Ready, so only the alert can hold kured back.
        self.assertNotIn("Z: healthy", write_metrics("health.txt"))
        log = self.start_kured("a2", self.start_prometheus())
        wait_for("kured reports the alert", lambda: log.read_text().count("active alerts") >= 3, 200)
        self.assertEqual(pool.ever_cordoned, set())
        pool.set_health("shop-tikv-5", False)  # The metrics are outdated from here on, so only the budget can.
        (self.directory / "healthy.txt").rename(self.directory / "health.txt")
        wait_for("kured gives up a drain", lambda: "Unable to cordon or drain" in log.read_text())
        self.assertIn("shop-tikv-3", pool.serving())
        pool.pd.start("shop-tikv-5")
        objects.set_ready(server, resource("Pod", "shop-tikv-5", NAMESPACE), True)
        wait_for("kured is about to reboot", lambda: "Delaying reboot" in log.read_text())
        self.assertEqual((objects.pods_on(server, ["a2"]), pool.violations), ([], []))


if __name__ == "__main__":
    roll_test.main()
