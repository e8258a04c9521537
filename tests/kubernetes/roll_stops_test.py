#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""The script of a roll with its lock, its hooks, signals, outages and a changing pool, on the control plane of roll_test.py."""
import pathlib
import re
import shutil
import signal
import subprocess

import roll_test
from roll_test import FIRST_WAVE, ROLL, PoolTest
from rolls import objects
from rolls.forwarder import Forwarder
from rolls.pool import POLL
from server import HERE, resource, wait_for


def setUpModule():
    global server, pool
    roll_test.setUpModule()
    server, pool = roll_test.server, roll_test.pool


def failure():
    return 1, ""


class Stop(PoolTest):
    def lose_directory(self):
        shutil.rmtree(self.directory / "roll.sh.state")

    def fail_on(self, node):
        pool.hooks[f"upgrade {node}"] = failure
        return self.run_script(status=1)

    def abort(self, *options):
        self.run_script("--abort", *options, status=0)
        self.assert_nothing_is_left()

    def add_node(self, name, group="spare", is_ready=True):
        node = objects.node(name, {"pool": group})
        node["status"]["conditions"][0]["status"] = str(is_ready)
        server.create(node)

    def tearDown(self):
        for node in server.list("Node", selector="pool"):
            server.delete(node)


class Abort(Stop):
    def test_node_that_never_returns(self):
        """The machine that ran the script is lost too, so the abort comes from the script of a new, blocked plan."""
        self.write_script(FIRST_WAVE)
        self.assertIn("sh roll.sh --abort", self.fail_on("a2"))
        self.addCleanup(pool.set_node_ready, "a2", True)
        pool.set_node_ready("a2", False)
        self.lose_directory()
        report = " ".join(self.output_of("kubectl", "ballast", "status", "-A").split())
        self.assertIn(" roll has prepared a1", report)
        (self.directory / "roll.sh").write_text(self.output_of(*ROLL, "-o", "shell", status=3))
        self.run_script(status=3)
        pool.hooks["scheduler remove"] = failure
        output = self.run_script("--abort", status=1)
        self.assertEqual((pool.cordoned(), pool.labelled(), pool.pd.evicting), ({"a2"}, {"a2"}, set()))
        self.assert_leftovers_are_named(output)
        self.assertNotRegex(output, "waiting|kubectl uncordon a1|scheduler remove")
        pool.set_node_ready("a2", True)
        self.abort()


class Lock(Stop):
    def test_second_roll_is_refused(self):
        """The second script starts when the first has made its last check. No budget would keep them apart."""
        results = []
        (self.directory / "second.sh").write_text(self.output_of(*ROLL, "--node=a2", "-o", "shell"))
        self.write_script(["b1"])
        pool.hooks[" drain b1"] = lambda: results.append(server.run("sh", "second.sh", "--interval", POLL, "upgrade", directory=self.directory))
        self.finish()
        self.assertEqual(results[0].returncode, 3)
        self.assertIn("another roll is unfinished, and has prepared b1", results[0].stderr)

    def test_rolls_that_start_together(self):
        for node in ("a2", "b1"):
            (self.directory / node).write_text(self.output_of(*ROLL, f"--node={node}", "-o", "shell"))
        scripts = [subprocess.Popen(["sh", node, "--interval", POLL, "upgrade"], cwd=self.directory, env=server.environment,
                                    stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) for node in ("a2", "b1")]
        self.assertEqual((sorted(one.wait(300) for one in scripts), len(pool.upgraded), pool.violations), ([0, 3], 1, []))
        self.assert_nothing_is_left()

    def test_node_that_is_prepared_by_hand_meanwhile(self):
        def prepare():
            server.patch(resource("Node", "b1"), {"spec": {"unschedulable": True}})
            pool.pd.begin_eviction(2)

        self.write_script(["a2"])
        pool.hooks["scheduler add"] = prepare
        done = server.run("sh", "roll.sh", "--interval", POLL, "upgrade", directory=self.directory)
        self.assertEqual((done.returncode, "b1 is cordoned and prepared" in done.stderr, pool.upgraded), (3, True, []))
        self.run_script("--abort", status=0)
        self.assertEqual((pool.cordoned(), pool.pd.evicting), ({"b1"}, {2}))

    def test_another_machine_resumes_after_a_kill(self):
        for node in ("s1", "s2"):
            self.add_node(node)
        self.write_script(["s1", "s2"], "-l", "pool=spare", "--max-nodes=1")
        pool.hooks[" drain s2"] = self.kill
        self.run_script(status=-signal.SIGKILL)
        outdated = shutil.move(self.directory / "roll.sh.state", self.directory / "outdated")
        server.patch(pool.records()[0], {"data": {"machine": "another"}})
        self.assertIn("--force", self.run_script("--resume", status=3))
        self.finish("--resume", "--force")
        shutil.move(outdated, self.directory / "roll.sh.state")
        self.assertIn("ended from elsewhere", self.run_script("--resume", status=2))

    def test_process_that_has_lost_the_lock_drains_nothing(self):
        self.write_script(["a2"])
        pool.hooks["scheduler add"] = lambda: server.delete(pool.records()[0])
        self.assertIn("has lost the lock", self.run_script(status=3))
        self.assertIn("shop-tikv-3", pool.serving())
        self.abort()

    def test_other_identities(self):
        self.write_script(["a2"])
        file = self.directory / "roll.sh"
        script = file.read_text()
        uid = server.get(resource("Namespace", "kube-system"))["metadata"]["uid"]
        file.write_text(script.replace(uid, "staging"))
        for options in ([], ["--resume"], ["--abort"]):
            self.assertIn("another Kubernetes cluster", self.run_script(*options, status=3))
        file.write_text(script.replace(server.list("TidbCluster", version="pingcap.com/v1alpha1")[0]["metadata"]["uid"], "staging"))
        self.assertIn("instead of staging", self.run_script("--check", command=["a2"], status=3))
        self.assertEqual(pool.ever_cordoned, set())
        self.assert_nothing_is_left()

    def test_other_control_plane_with_the_same_context_name(self):
        other = self.directory / "other"
        self.addCleanup(subprocess.run, [HERE / "control-plane", "down", other], check=False)
        subprocess.run([HERE / "control-plane", "up", other], check=True)
        self.write_script(["a2"])
        self.assertIn("another Kubernetes cluster", self.run_script(status=3, environment={"KUBECONFIG": str(other / "kubeconfig")}))

    def test_roles(self):
        """The account of an earlier release may not write the record. The role of the manual allows that."""
        rbac = "rbac.authorization.k8s.io"
        rules = [{"apiGroups": ["apps", "policy", "pingcap.com", "core.pingcap.com", "apps.foundationdb.org", "storage.k8s.io"],
                  "resources": ["*"], "verbs": ["list"]},
                 {"apiGroups": [""], "resources": ["nodes", "pods", "namespaces", "services", "persistentvolumes", "persistentvolumeclaims"],
                  "verbs": ["get", "list", "patch"]}]
        server.create(resource("ClusterRole", "drainer", version=f"{rbac}/v1", rules=rules))
        self.output_of("kubectl", "create", "clusterrolebinding", "drainer", "--clusterrole=drainer", "--user=limited")
        self.add_node("s1")
        self.write_script(["s1"], "--node=s1", "--context=limited")
        self.assertIn("ballast-roll cannot be used", self.run_script(status=1))
        self.assert_nothing_is_left()
        role = re.search(r"```yaml\n([^`]*name: ballast-roll[^`]*)```", (HERE.parents[1] / "docs/nodes.md").read_text())[1]
        server.run("kubectl", "create", "-f", "-", text=role).check_returncode()
        self.output_of("kubectl", "-n", "kube-system", "create", "rolebinding", "roll", "--role=ballast-roll", "--user=limited")
        self.run_script(status=0)
        self.assert_nothing_is_left()


class Hooks(Stop):
    def hook(self, operation, *nodes, status=0):
        return self.run_script(f"--{operation}", command=nodes, status=status)

    def test_each_operation_alone(self):
        self.write_script()
        self.hook("check", "a2")
        self.hook("check", "a2", "b1", status=3)
        self.hook("check", "a9", status=1)
        self.assertEqual(pool.ever_cordoned, set())
        self.hook("prepare", "a2")
        self.assertEqual((pool.cordoned(), pool.pd.evicting), ({"a2"}, {4}))
        for operation in ("check", "prepare"):
            self.hook(operation, "b1", status=3)
        self.hook("restore", "b1")
        self.output_of("kubectl", "drain", "a2", "--timeout=60s")
        self.hook("prepare", "a2")
        self.hook("restore", "a2")
        self.assertEqual(("shop-tikv-3" in pool.serving(), pool.pd.lagging), (True, set()))
        self.assert_nothing_is_left()

    def test_outage_that_appears_after_the_preparation(self):
        """With every pod still running, PD moves a store to another zone, so the two stores can share Regions."""
        self.write_script()
        self.hook("prepare", *FIRST_WAVE)
        self.addCleanup(pool.pd.zones.update, dict(pool.pd.zones))
        pool.pd.zones["shop-tikv-3"] = "d"
        self.assertIn("can lose 2 of its 3 replicas", self.hook("check", *FIRST_WAVE, status=3))
        (self.directory / "roll.sh").write_text(self.output_of(*ROLL, "--node=a2", "-o", "shell", status=3))
        self.assertIn("not in this script's plan", self.run_script("--abort", status=3))
        server.delete(pool.records()[0])
        self.assertIn("kubectl uncordon a1 a2", self.hook("restore", *FIRST_WAVE, status=1))


class Signals(Stop):
    def test_interrupt_ends_a_drain_that_a_budget_holds_up(self):
        def hold_up():
            self.set_budgets(tikv=0)
            pool.hooks["evict web"] = interrupt

        def interrupt():
            processes.extend((self.directory / "roll.sh.state/pid").read_text().split())
            self.kill(signal.SIGINT)

        processes = []
        node = server.list("Pod", "web")[0]["spec"]["nodeName"]
        self.addCleanup(self.set_budgets)
        self.write_script([node])
        pool.hooks[" drain "] = hold_up
        self.run_script(status=128 + signal.SIGINT)
        self.assertEqual([pathlib.Path("/proc", one).exists() for one in processes], [False, False])
        self.assertTrue(objects.pods_on(server, [node], "db"))
        self.abort()

    def test_command_survives_the_loss_of_the_terminal(self):
        self.add_node("s1")
        self.write_script(["s1"])
        command = ": >started; until [ -e go ]; do sleep 1; done; seq 100000 && seq 100000 >&2 && upgrade $0"
        self.script = subprocess.Popen(["sh", "roll.sh", "sh", "-c", command], cwd=self.directory, env=server.environment,
                                       stdout=subprocess.PIPE, stderr=subprocess.STDOUT, start_new_session=True)
        self.addCleanup((self.directory / "go").touch)
        wait_for("the command runs", (self.directory / "started").exists)
        self.script.stdout.close()
        self.kill(signal.SIGHUP)
        self.assertIn("has not ended", server.run("sh", "roll.sh", "--abort", directory=self.directory).stderr)
        (self.directory / "go").touch()
        self.assertEqual((self.script.wait(120), pool.upgraded), (128 + signal.SIGHUP, ["s1"]))
        self.lose_directory()
        self.finish("--resume")

    def test_slow_command_is_reported(self):
        """The clock jumps by 400 s during the command, which ends when the script has read the clock a few times."""
        (self.directory / "date").write_text('#!/bin/sh\n[ -e late ] || exec /bin/date "$@"\necho >>late\nexec /bin/date -d "400 seconds" "$@"\n')
        (self.directory / "date").chmod(0o755)
        self.write_script(["c1"])
        output = self.run_script(status=1, command=["sh", "-c", ": >late; until [ $(wc -l <late) -gt 5 ]; do sleep 1; done; false"],
                                 environment={"PATH": f"{self.directory}:{server.environment['PATH']}"})
        self.assertRegex(output, "over 300 s.*can replace a PD member")
        self.assertIn("your command for c1 has run for over 120 s", output)
        self.assertNotIn("gives up a store", output)

    def test_outage_of_the_api_server_during_a_drain(self):
        """It lasts for more polls than a command has attempts."""
        def cut():
            # An eviction that is cut off after the check of its budget uses up that budget for 2 minutes, which is the script's timeout.
            wait_for("all evictions have been granted", lambda: all(map(objects.is_terminating, objects.pods_on(server, ["a2"]))))
            pool.hooks |= {f"^sleep {POLL}(?#{i})": lambda: (0, "") for i in range(7)} | {f"^sleep {POLL}$": forwarder.open}
            forwarder.close()

        forwarder = Forwarder(server.address.port)
        self.addCleanup(forwarder.close)
        self.write_script(["a2"], "--node=a2", f"--server=https://127.0.0.1:{forwarder.port}")
        pool.hooks["evict shop-tikv-3"] = cut
        self.finish()


class ChangingPool(Stop):
    def test_nodes_leave_join_and_are_replaced(self):
        """s1 is replaced, s2 leaves before its wave, and s3 leaves when it is cordoned. The node of another pool is no replacement."""
        def replace():
            for node in ("s1", "s2"):
                server.delete(resource("Node", node))
            self.add_node("unrelated", "other")
            pool.hooks[f"^sleep {POLL}"] = lambda: self.add_node("t1", is_ready=False)
            pool.hooks[f"^sleep {POLL}$"] = lambda: pool.set_node_ready("t1", True)
            return 0, ""

        def change():
            self.assertEqual(pool.hooks, {}, "the replacement is not Ready")
            server.delete(resource("Node", "s3"))
            self.add_node("newcomer")

        for node in ("s1", "s2", "s3"):
            self.add_node(node)
        self.write_script([], "-l", "pool=spare", "--max-nodes=1")
        pool.hooks |= {"upgrade s1": replace, " drain s3": change}
        output = self.run_script(status=0)
        for text in ("replaced by t1", "were skipped: s2 s3", "were not upgraded: newcomer."):
            self.assertIn(text, output)
        self.assertEqual(pool.upgraded, [])
        self.assert_nothing_is_left()

    def test_replacement_that_never_comes(self):
        self.add_node("s1")
        self.write_script(["s1"])
        self.assertIn("--no-replacement", self.run_script("--timeout=0", command=["kubectl", "delete", "node"], status=4))
        self.run_script("--resume", "--no-replacement", status=0)
        self.assert_nothing_is_left()


if __name__ == "__main__":
    roll_test.main()
