#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Runs the script of `kubectl ballast roll` on a real control plane, and compares the reading of budgets with the eviction API.

The API server, the scheduler, the controllers and kubectl drain are real. The kubelet, pd-ctl and sleep are stand-ins.
"""
import os
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
from control_plane import start_for_module
from databases import NAMESPACE
from rolls import budgets, objects
from rolls.forwarder import Forwarder
from rolls.memory import outage_reply
from rolls.pool import LABEL, MAX_UNAVAILABLE, NODES, POLL, VOLUMES, Pool
from server import resource, wait_for

ROLL = ["kubectl", "ballast", "roll", "-A"]
FIRST_WAVE = ["a1", "a2"]


def setUpModule():
    global server, pool
    if not shutil.which("jq"):
        raise unittest.SkipTest("the script needs jq")
    server = start_for_module()
    pool = Pool(server, server.directory / "stand-ins")


class PoolTest(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        pool.reset()

    def output_of(self, *command, status=0):
        done = server.run(*command, directory=self.directory)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout

    def set_budgets(self, **changes):
        for name, most in (MAX_UNAVAILABLE | changes).items():
            server.patch(objects.budget(name, NAMESPACE), {"spec": {"maxUnavailable": most}})
        objects.settle(server, NAMESPACE)

    def write_script(self, nodes=(), *options):
        self.nodes = sorted(nodes or NODES)
        script = self.output_of(*ROLL, *(options or [f"--node={node}" for node in nodes]), "-o", "shell")
        self.assertNotIn("A-QUERY-FAILED", script)
        (self.directory / "roll.sh").write_text(script)
        return re.findall(r"^wave \d+ (.+)", script, re.MULTILINE)

    def run_script(self, *options, status, command=("upgrade",), environment=None):
        """The script starts as it would in a terminal, with a process group of its own."""
        self.script = subprocess.Popen(["sh", "roll.sh", "--timeout", "120", "--interval", POLL, *options, *command], cwd=self.directory, text=True,
                                       env=server.environment | (environment or {}), stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                                       start_new_session=True)
        try:
            output = self.script.communicate(timeout=600)[0]
        finally:
            if self.script.returncode is None:
                self.kill()
        self.assertEqual((self.script.returncode, pool.violations, list(pool.hooks)), (status, [], []), output)
        if status > 0 and "To continue" in output:
            self.assert_leftovers_are_named(output)
        return output

    def assert_leftovers_are_named(self, output):
        for node in pool.cordoned():
            self.assertIn(f"kubectl uncordon {node}", output)
        for node in pool.labelled():
            self.assertRegex(output, f"kubectl label node .*{node}.* {LABEL}-")
        for store in pool.pd.evicting:
            self.assertIn(f"scheduler remove evict-leader-scheduler-{store}", output)

    def kill(self, number=signal.SIGKILL):
        os.killpg(self.script.pid, number)

    def assert_nothing_is_left(self):
        self.assertEqual((pool.cordoned(), pool.labelled(), pool.pd.evicting, pool.records()), (set(), set(), set(), []))
        self.assertFalse((self.directory / "roll.sh.state").exists())

    def assert_at_rest_after(self, nodes):
        self.assertEqual(sorted(pool.upgraded), nodes)
        self.assertEqual(sorted(pool.ever_cordoned), nodes)
        self.assertEqual((pool.cordoned(), pool.pd.evicting, pool.pd.lagging), (set(), set(), set()))

    def finish(self, *options):
        self.run_script(*options, status=0)
        self.assert_at_rest_after(self.nodes)
        self.assertEqual(pool.serving(), {*VOLUMES, "shop-tidb-0", "shop-tidb-1"})
        self.assert_nothing_is_left()


class Script(PoolTest):
    def test_finishes(self):
        """One command of pd-ctl fails on the way, with the exit status 0."""
        self.assertEqual(self.write_script(), ["a1 a2", "b1 b2", "c1 c2"])
        pool.hooks["leader transfer"] = lambda: (0, 'Failed to transfer leadership: [500] "no valid pd to transfer etcd leader"\n\n')
        self.finish()

    def test_kuberc_keeps_no_lock(self):
        kuberc = self.directory / ".kube/kuberc"
        kuberc.parent.mkdir()
        kuberc.write_text("apiVersion: kubectl.config.k8s.io/v1beta1\nkind: Preference\n"
                          "defaults: [{command: delete, options: [{name: interactive, default: 'true'}]}]\n")
        environment = {"HOME": str(self.directory)}
        server.create(resource("ConfigMap", "probe", "default"))
        self.assertIn("cancelled", server.run("kubectl", "delete", "configmap", "probe", text="", environment=environment).stdout)

        self.write_script(["c2"])
        self.run_script(status=0, environment=environment)
        self.assert_nothing_is_left()

    def test_resumes_after_a_signal_during_the_command(self):
        """The command succeeds on a1 after the signal and fails on a2, so only a2 may run again."""
        both_run = threading.Barrier(2, action=lambda: self.script.terminate(), timeout=120)

        def end_with(response):
            both_run.wait()
            return response

        self.write_script([*FIRST_WAVE, "b1", "b2"])
        pool.hooks = {"upgrade a1": lambda: end_with(None), "upgrade a2": lambda: end_with((1, ""))}
        self.run_script(status=128 + signal.SIGTERM)
        self.assertEqual((pool.upgraded, pool.cordoned()), (["a1"], set(FIRST_WAVE)))
        self.assertIn("unfinished run", self.run_script(status=2))
        self.finish("--resume")

    def test_resumes_after_a_kill_during_the_preparation(self):
        self.write_script(FIRST_WAVE)
        pool.hooks["scheduler add"] = self.kill
        self.run_script(status=-signal.SIGKILL)
        wait_for("PD has handled the last command", lambda: pool.pd.evicting)
        self.assertEqual((pool.upgraded, pool.cordoned()), ([], set(FIRST_WAVE)))
        self.finish("--resume")

    def test_resumes_after_a_kill_during_the_drain(self):
        """The evicted pods are still in their grace period, and Ready, when the script resumes."""
        def kill_after_the_evictions():
            wait_for("all pods are evicted", lambda: all(map(objects.is_terminating, objects.pods_on(server, FIRST_WAVE))))
            pool.stops_slowly = True
            self.kill()

        self.write_script(FIRST_WAVE)
        pool.hooks["^evict "] = kill_after_the_evictions
        self.run_script(status=-signal.SIGKILL)
        self.assertEqual(pool.upgraded, [])
        self.finish("--resume")

    def test_stops_if_an_unrelated_pod_fails_between_waves(self):
        """The pod is on c2, which belongs to neither wave."""
        self.write_script([*FIRST_WAVE, "b1", "b2"])
        pool.hooks["ballast roll .*--node=b1"] = lambda: pool.set_health("shop-tikv-5", False)
        try:
            self.assertRegex(self.run_script(status=3), r"(?s)Wave 2 is no longer safe.*shop-tikv-5")
            self.assert_at_rest_after(FIRST_WAVE)
        finally:
            pool.set_health("shop-tikv-5", True)
        self.finish("--resume")

    def test_stops_if_a_pod_fails_during_the_preparation(self):
        self.write_script(FIRST_WAVE)
        pool.hooks["scheduler add"] = lambda: pool.set_health("shop-tikv-5", False)
        try:
            self.assertIn("shop-tikv-5 is down", self.run_script(status=3))
        finally:
            pool.set_health("shop-tikv-5", True)
        self.run_script("--abort", status=0)
        self.assertEqual((pool.upgraded, pool.cordoned(), pool.pd.evicting), ([], set(), set()))

    def test_cluster_in_memory_fails_like_kubectl(self):
        """kubectl has cached the server's resources when the outage begins, as it has during a roll."""
        forwarder = Forwarder(server.address.port)
        self.addCleanup(forwarder.close)
        kubectl = [server.kubectl_path, f"--server=https://127.0.0.1:{forwarder.port}"]
        self.output_of(*kubectl, "get", "nodes")
        forwarder.close()
        for call in ("get nodes --output=json", "get pods --all-namespaces --output=json", "get configmap/ballast-roll --ignore-not-found --output=json",
                     "get nodes,namespaces --all-namespaces --output=json",
                     "cordon a1", "drain a1", "label node a1 a=b", "exec shop-pd-0 -- true", "delete configmap ballast-roll --ignore-not-found"):
            with self.subTest(call):
                done = server.run(*kubectl, *call.split())
                self.assertEqual((done.returncode, done.stderr.strip().replace(str(forwarder.port), "6443"), done.stdout), outage_reply(call))

    def test_never_accepts_an_unread_status(self):
        script = self.output_of(*ROLL, "--node=a1", "--no-exec", "-o", "shell")
        self.assertIn("A-NO-DATABASE-STATUS", script)
        self.assertNotRegex(script, "reviewed=.*A-NO-DATABASE-STATUS")

    def test_stops_if_moved_pods_make_a_wave_unsafe(self):
        """Contrary to the plan, the TiDB server of a1 can only move to b2. So the second wave would stop both servers."""
        pool.hooks[" drain "] = lambda: pool.allow_tidb_on("a1", "b1", "b2")
        self.write_script([*FIRST_WAVE, "b1", "b2"])
        self.assertRegex(self.run_script(status=3), r"(?s)Wave 2 is no longer safe.*tidb.*--split")
        self.assert_at_rest_after(FIRST_WAVE)
        self.finish("--resume", "--split")


class Reports(PoolTest):
    def tearDown(self):
        self.set_budgets()

    def test_status_notes_budgets(self):
        loose = [({name: 2}, ["N-BUDGET-TOO-LOOSE"]) for name in MAX_UNAVAILABLE]
        for changes, codes in (({}, []), ({"pd": 0}, ["N-BUDGET-BLOCKS"]), *loose):
            with self.subTest(changes):
                self.set_budgets(**{"tikv": 1} | changes)
                self.assertEqual(re.findall(r"N-BUDGET[A-Z-]+", self.output_of("kubectl", "ballast", "status", "-A", "--json")), codes)
                self.assertEqual(re.findall(r"PodDisruptionBudget\s+db/(\w+)", self.output_of("kubectl", "ballast", "status", "-A")), list(changes))

    def test_hplan_checks_a_saved_roll(self):
        def check(status):
            server.plan(*ROLL, "--save", self.directory / "saved")
            return self.output_of("hplan", "check", "plan.json", "--current", "saved", status=status)

        self.output_of(*ROLL, "--save", "saved", "--save-plan", "plan.json")
        self.output_of("hplan", "check", "plan.json", "--current", "saved")
        self.set_budgets(tikv=1)
        self.assertIn("db/tikv", check(status=3))
        self.set_budgets()
        pool.set_health("shop-pd-2", False)
        try:
            self.assertIn("shop-pd-2", check(status=3))
        finally:
            pool.set_health("shop-pd-2", True)
        check(status=0)


class WorkloadBudgets(PoolTest):
    """This class runs last, by its name, because it leaves its nodes in the pool."""

    def blocked_cases(self, budget_filter):
        plan = server.plan(*ROLL, *(f"--node={name}" for name in budgets.CASES), environment={"BUDGET_FILTER": budget_filter})
        self.assertEqual([block for block in plan["blocked"] if block["code"] != "B-BUDGET"], [])
        return {block["subject"]["name"] for block in plan["blocked"]}

    def test_blocks_agree_with_the_eviction_api(self):
        budgets.create(server)
        # Ballast does the arithmetic of the disruption controller only for a budget without a status.
        predictions = {edit: self.blocked_cases(edit) for edit in ("cat", "jq del(..|select(.disruptionsAllowed?!=null))")}
        hanging = {name for name in budgets.CASES if budgets.drain_hangs(server, name)}
        self.assertEqual(hanging, {name for name, case in budgets.CASES.items() if case.hangs})
        for edit, blocked in predictions.items():
            with self.subTest(edit):
                self.assertEqual(blocked, hanging)


def main():
    # A test runner in the background ignores these, and so would every script that it starts.
    signal.signal(signal.SIGINT, signal.default_int_handler)
    signal.signal(signal.SIGHUP, signal.default_int_handler)
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        harness.main()
    finally:
        unittest.doModuleCleanups()  # An interrupted unittest would leave the control plane running.


if __name__ == "__main__":
    main()
