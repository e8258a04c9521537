#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""The script of a roll fails closed: each of its calls of kubectl, and of the plugin's, fails in turn on a cluster in memory.

In the short form, each test takes another sample of the calls.
"""
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
from rolls import memory, objects
from rolls.memory import Cluster, Fdb, Tidb, is_joined, outage_reply
from rolls.replay import Replay

# Only the pause between two polls moves the script's clock. Functions cost much less than stand-in programs.
# With `replays`, no call hangs, so the watcher of a call blocks on a pipe until the script ends it.
LAUNCH = """
echo $$ >process
date() { read -r now <clock; echo "$now"; }
sleep() {
  case $1:${caller:+${REPLAYS:-}} in
    1:yes) read -r _ <never ;;
    1:*) command sleep 0.05 ;;
    100:*) echo $(($(date) + 100)) >clock; command kubectl sleep ;;
  esac
}
. "$0"
"""
UPGRADE = ("kubectl", "upgrade")


class MemoryTest(unittest.TestCase):
    maxDiff = None
    is_observed = True
    joins_lists = True
    replays = False
    shell = "sh"

    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.script, self.state = self.directory / "roll.sh", self.directory / "roll.sh.state"
        self.server = memory.serve(self.directory)
        self.addCleanup(self.server.server_close)
        self.addCleanup(self.server.shutdown)
        self.environment = {"PATH": f"{self.directory}:{harness.environment()['PATH']}", "LC_ALL": "C", "TMPDIR": str(self.directory)}
        if self.replays:
            os.mkfifo(self.directory / "never")
            self.environment["REPLAYS"] = "yes"
            self.server.replay = Replay(self.directory, harness.environment(self.environment))

    def reset(self, kind):
        self.cluster = self.server.cluster = Cluster(kind)
        self.cluster.joins_lists = self.joins_lists
        shutil.rmtree(self.state, ignore_errors=True)
        (self.directory / "clock").write_text("1000\n")
        return self.cluster

    def write_script(self, status=0, options=("--node=a1",)):
        self.script.write_text(harness.run("kubectl-ballast", "roll", "-A", *options, "-o", "shell", env=self.environment, status=status).stdout)
        self.cluster.calls.clear()

    def begin(self, kind):
        self.reset(kind)
        self.write_script()
        return self.cluster

    def roll(self, *words, status=None):
        done = subprocess.run([self.shell, "-c", LAUNCH, self.script, "--timeout=500", "--interval=100", *words], cwd=self.directory,
                              env=harness.environment(self.environment), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, encoding="utf-8",
                              timeout=120, check=False)
        self.assertEqual(self.server.errors, [])
        if self.is_observed:
            self.assertEqual(self.cluster.violations, [], done.stdout)
        if status is not None:
            self.assertEqual(done.returncode, status, done.stdout)
        return done

    def assert_done(self, output=""):
        cluster = self.cluster
        self.assertEqual((cluster.upgraded, cluster.leftovers(), cluster.evicted, cluster.database.lags()), (["a1"], [], {}, False), output)

    def pass_time(self, seconds):
        clock = self.directory / "clock"
        clock.with_name("later").write_text(f"{int(clock.read_text()) + seconds}\n")
        clock.with_name("later").rename(clock)

    def hold_drains(self, react):
        """A budget refuses each eviction, so kubectl drain uses up its time, until `react` returns False. It gets that time."""
        def perform(words, flags, *rest):
            if words[0] == "drain" and react(seconds := int(flags["--timeout"].removesuffix("s"))):
                self.pass_time(seconds)
                return 1, "error when evicting pods: global timeout reached", ""
            return usual(words, flags, *rest)

        usual, self.cluster.perform = self.cluster.perform, perform

    def once(self, text, action):
        """Runs the action at the next call that has the text. If it returns a reply, the call has no other effect."""
        def intercept(call):
            if text not in call:
                return None
            self.cluster.intercept = lambda _: None
            return action()

        self.cluster.intercept = intercept


class TidbFaults(MemoryTest):
    kind = Tidb
    replays = True

    def selections(self):
        """Single lists make up for a joined one that fails. So the joined calls are tested first, and then all calls without joining."""
        yield is_joined
        self.joins_lists = False
        yield self.is_tested

    def calls_of_a_roll(self, offset=0, prefix=""):
        for is_selected in self.selections():
            self.begin(self.kind)
            self.assert_done(self.roll(*UPGRADE, status=0).stdout)
            self.lock_call = self.cluster.calls.index("create -f=-")
            calls = [(number, call) for number, call in enumerate(self.cluster.calls) if is_selected(call)]
            self.assertTrue(calls)
            yield from harness.sample(((number, call) for number, call in calls if call.startswith(prefix)), offset=offset)

    def is_tested(self, _call):
        return True

    def roll_with(self, is_failing, reply=outage_reply):
        """`is_failing` gets the number of a call and its text."""
        cluster, failed = self.reset(self.kind), []

        def intercept(call):
            if not is_failing(len(cluster.calls) - 1, call):
                return None
            failed.append(call)
            return reply(call)

        cluster.intercept = intercept
        done = self.roll(*UPGRADE)
        self.assertTrue(failed, "no call has failed")
        self.assertNotIn("unexpected error", done.stdout)
        if done.returncode == 0:
            self.assert_done(done.stdout)
        return done

    def test_each_call_fails_once(self):
        for number, call in self.calls_of_a_roll():
            with self.subTest(number=number, call=call):
                done = self.roll_with(lambda at, _, number=number: at == number)
                # Once the script has the lock, it repeats everything except the user's command, which runs beside an update of the lock.
                if number > self.lock_call and self.cluster.calls[number] != "upgrade a1":
                    self.assertEqual(done.returncode, 0, done.stdout)

    def test_each_call_fails_for_good(self):
        """All later calls fail too."""
        for number, call in self.calls_of_a_roll(offset=3):
            with self.subTest(number=number, call=call):
                self.assertNotEqual(self.roll_with(lambda at, _, number=number: at >= number).returncode, 0)

    def test_peer_fails_during_each_call(self):
        """The call has seen the healthy peer, but takes over a minute. In a drain, a budget holds up the evictions for that long."""
        def roll_with_failure(number):
            def respond(*words):
                if is_due := len(cluster.calls) == number and not failed and "drain" in words:
                    self.hold_drains(lambda seconds: seconds <= 60)
                reply = usual(*words)
                if is_due or (len(cluster.calls) == number + 1 and not failed):
                    failed.append(bool(cluster.evicted or cluster.upgraded))
                    cluster.fail(self.kind.peer)
                    self.pass_time(0 if is_due else 70)
                return reply

            cluster, failed = self.reset(self.kind), []
            usual, cluster.respond = cluster.respond, respond
            done = self.roll(*UPGRADE)
            if failed == [False]:
                self.assertEqual((done.returncode, cluster.evicted, cluster.upgraded), (3, {}, []), done.stdout)
            return failed

        outcomes = set()
        for number, call in self.calls_of_a_roll(offset=6):
            with self.subTest(number=number, call=call):
                outcomes.add(*roll_with_failure(number))
        self.assertEqual(outcomes, {False, True})

    def test_database_stops_answering(self):
        """Kubernetes still works, and pd-ctl reports its errors with the status 0."""
        for number, call in self.calls_of_a_roll(prefix="exec "):
            with self.subTest(number=number, call=call):
                self.roll_with(lambda at, text, number=number: at >= number and text.startswith("exec "), lambda _: self.kind.error)

    def test_no_lasting_failure_hides_a_failed_peer(self):
        """The peer fails during the preparation, and so does one kind of call from then on."""
        def roll_without(failing):
            def begin_failures():
                cluster.fail(self.kind.peer)
                cluster.calls.clear()
                cluster.intercept = lambda call: outage_reply(call) if call == failing else None

            cluster = self.reset(self.kind)
            self.once(self.kind.last_preparation, begin_failures)
            self.assertNotEqual(self.roll(*UPGRADE).returncode, 0)
            self.assertEqual(cluster.evicted, {})
            return cluster.calls

        self.begin(self.kind)
        for is_selected in self.selections():
            for call in harness.sample(sorted(filter(is_selected, set(roll_without(None))))):
                with self.subTest(call):
                    roll_without(call)

    def test_peer_that_only_the_unread_status_shows(self):
        def fail_silently():
            cluster.database.stop(self.kind.peer)
            cluster.intercept = lambda call: self.kind.error if call.endswith((" store", " status json")) else None

        cluster = self.begin(self.kind)
        self.once("may-drain", fail_silently)
        self.roll(*UPGRADE, status=3)

    def test_repeated_drain(self):
        """The pods that the first attempt has evicted are no failures, but a peer is."""
        for evicted, peer_fails in ((0, True), (1, True), (1, False), (9, False)):
            def fail_drain(evicted=evicted, peer_fails=peer_fails):
                for pod in self.cluster.pods_on("a1")[:evicted]:
                    self.cluster.evict(pod)
                if peer_fails:
                    self.cluster.fail(self.kind.peer)
                return outage_reply("drain a1")

            with self.subTest(evicted=evicted, peer_fails=peer_fails):
                self.begin(self.kind)
                self.once("drain a1", fail_drain)
                self.roll(*UPGRADE, status=3 if peer_fails else 0)


class FdbFaults(TidbFaults):
    kind = Fdb

    def is_tested(self, call):
        """The other calls are the same for both databases."""
        return call.startswith(("exec ", "drain ", "get foundationdbclusters", "get services", "get pods"))


class Checks(MemoryTest):
    def test_drain_that_leaves_a_pod(self):
        self.begin(Tidb)
        self.once("drain a1", lambda: (0, "", ""))
        self.assertIn("db/db-tikv-0 runs on a1", self.roll(*UPGRADE, status=1).stdout)
        self.assert_done(self.roll("--resume", *UPGRADE, status=0).stdout)

    def test_pod_that_tolerates_the_cordon_returns(self):
        for name, status in (("web-0", 0), ("db-tidb-0", 1)):
            with self.subTest(name):
                spec = self.begin(Tidb).find("Pod", name)["spec"]
                self.once("are-empty", lambda spec=spec: spec.update(nodeName="a1", tolerations=[{"operator": "Exists"}]))
                self.roll("true", status=status)

    def test_hung_call_ends_at_the_timeout(self):
        def hang():
            # The clock must move after the script has read it for this call, and stand still during its next call.
            self.cluster.intercept = lambda _: ended.set()
            while not ended.wait(0.2):
                self.pass_time(100)
            return 0, "", ""

        # A change has a shorter limit, and is then tried in another pod. A drain is checked and started again.
        for text, status in (("region check", 4), ("scheduler add", 0), ("get pods", 4), ("drain a1", 0)):
            with self.subTest(text):
                ended = threading.Event()
                self.addCleanup(ended.set)
                self.begin(Tidb)
                self.once(text, hang)
                self.assertRegex(self.roll(*UPGRADE, status=status).stdout, "within (60|500) s|(?s:draining a1.*){2}")

    def test_waiting_drain_is_checked_after_each_slice(self):
        def react(seconds):
            slices.append((seconds, "--ask=may-drain" in " ".join(self.cluster.calls)))
            self.cluster.calls.clear()
            return len(slices) < held

        for held, status, count in ((10, 0, 10), (99, 1, 17)):
            with self.subTest(held):
                slices = []
                self.begin(Tidb)
                self.hold_drains(react)
                self.roll(*UPGRADE, status=status)
                self.assertEqual((len(slices), max(slices), min(slices)[1]), (count, (30, True), True))

    def test_slow_check(self):
        """The drain gets only what the check has left of its minute."""
        for question, seconds, status, slices in (("may-drain", 40, 0, [15]), ("may-drain", 50, 3, []), ("are-empty", 50, 3, [30])):
            with self.subTest(question=question, seconds=seconds):
                seen = []
                self.begin(Tidb).intercept = lambda call, question=question, seconds=seconds: self.pass_time(seconds * (question in call))
                self.hold_drains(seen.append)
                self.roll(*UPGRADE, status=status)
                self.assertEqual((seen, self.cluster.upgraded), (slices, ["a1"] * (status == 0)))

    def test_lock_that_kubectl_does_not_delete(self):
        self.begin(Tidb).intercept = lambda call: (0, "", "deletion is cancelled") if call.startswith("delete ") else None
        for words in (UPGRADE, ["--abort"]):
            self.assertIn("Failed to delete", self.roll(*words, status=1).stdout)

    def test_node_that_leaves_and_returns(self):
        for is_ready, status, upgraded in ((True, 0, ["w2", "w1"]), (False, 3, ["w2"])):
            with self.subTest(is_ready):
                cluster, returning = self.reset(Tidb), objects.node("w1", {})
                cluster.objects += [returning, objects.node("w2", {})]
                self.write_script(options=["--node=w1", "--node=w2", "--max-nodes=1"])
                cluster.objects.remove(returning)
                returning["status"]["conditions"][0]["status"] = str(is_ready)
                self.once("upgrade w2", lambda cluster=cluster, node=returning: cluster.objects.append(node))
                self.roll(*UPGRADE, status=status)
                self.assertEqual(cluster.upgraded, upgraded)

    def test_control_plane_is_checked_before_the_command(self):
        cluster = self.reset(Tidb)
        cluster.objects += [objects.node(name, {"node-role.kubernetes.io/control-plane": ""}) for name in ("m1", "m2", "m3")]
        ready = cluster.find("Node", "m2")["status"]["conditions"][0]
        self.write_script(options=["--node=m1"])
        self.once("drain m1", lambda: ready.update(status="Unknown"))
        for words in ([], ["--resume"]):
            self.assertIn("control plane", self.roll(*words, *UPGRADE, status=3).stdout)
        self.assertEqual(cluster.upgraded, [])
        ready["status"] = "True"
        self.roll("--resume", *UPGRADE, status=0)
        self.assertEqual(cluster.upgraded, ["m1"])

    def test_repeated_preparation_moves_a_leader_that_has_returned(self):
        pd = self.begin(Tidb).database.pd
        pd.leader = "db-pd-1"
        self.roll("--prepare", "a1", status=0)
        pd.leader = "db-pd-0"
        self.roll("--check", "a1", status=0)
        self.roll("--prepare", "a1", status=0)
        self.assertNotEqual(pd.leader, "db-pd-0")
        self.roll("--restore", "a1", status=0)
        self.assertEqual(self.cluster.leftovers(), [])

    def test_leader_that_returns_before_the_drain(self):
        pd = self.begin(Tidb).database.pd
        self.once("scheduler add", lambda: setattr(pd, "leader", "db-pd-0"))
        self.assert_done(self.roll(*UPGRADE, status=0).stdout)

    def test_status_without_the_storage_roles_ends_no_wait(self):
        settings = self.begin(Fdb).database.settings
        self.once("uncordon", lambda: settings.update(messages=[{"name": "storage_servers_error"}]))
        self.roll(*UPGRADE, status=4)
        self.assertIn("maintenance_zone", settings)

    def test_rejected_preparation_of_an_empty_node_stays_rejected(self):
        cluster = self.begin(Tidb)
        cluster.objects.append(objects.node("spare", {}))
        self.once("cordon spare", lambda: cluster.fail(Tidb.peer))
        for _ in range(2):
            self.roll("--prepare", "spare", status=3)

    def test_control_plane_keeps_its_majority(self):
        for call in ("may-prepare", "may-drain"):
            cluster = self.begin(Tidb)
            cluster.objects += [objects.node(name, {"node-role.kubernetes.io/control-plane": ""}) for name in ("m1", "m2", "m3")]
            self.once(call, lambda: self.cluster.find("Node", "m2")["status"]["conditions"][0].update(status="Unknown"))
            self.assertIn("control plane", self.roll("--prepare", "m1", status=3).stdout)

    def test_drain_of_the_control_plane_without_database_pods(self):
        self.reset(Tidb).objects += [objects.node(name, {"node-role.kubernetes.io/control-plane": ""}) for name in ("m1", "m2", "m3")]
        for nodes, status in ((["m1"], 0), (["m1", "m2"], 3), (["a1", "m1", "m2"], 3)):
            done = harness.run("kubectl-ballast", "drain", "-A", "--temporary", *(f"--node={node}" for node in nodes), env=self.environment, status=status)
            self.assertEqual("control plane" in done.stdout, status == 3)
        allowed = harness.run("kubectl-ballast", "drain", "-A", "--temporary", "--node=m1", "--node=m2", "--allow-unsafe", env=self.environment, status=3)
        self.assertRegex(allowed.stdout, "(?i)control plane.*(unsafe|not safe)")

    def test_command_gets_the_environment_of_the_user(self):
        self.begin(Tidb)
        self.environment |= {"namespace": "my space", "label": "$mine"}
        self.assertIn("<my space|$mine>", self.roll("sh", "-c", 'echo "<$namespace|$label>"', status=0).stdout)

    def test_lock_whose_reply_is_lost_does_not_stay(self):
        def lose_reply(words, *rest):
            reply = perform(words, *rest)
            return outage_reply("create") if words == ["create"] else reply

        perform, self.cluster.perform = self.begin(Tidb).perform, lose_reply
        self.roll(*UPGRADE, status=1)
        self.assertEqual(self.cluster.leftovers(), [])

    def test_failed_query_after_a_signal(self):
        """In a trap of bash, a return without a number has the status from before the trap."""
        def interrupt():
            self.cluster.intercept = outage_reply
            self.cluster.deferred.append(lambda: os.kill(int((self.directory / "process").read_text()), signal.SIGTERM))

        self.shell = "bash"
        self.begin(Tidb)
        self.once("which-left", interrupt)
        self.assertIn("could not be updated", self.roll(*UPGRADE, status=128 + signal.SIGTERM).stdout)

    def test_maintenance_is_confirmed_and_renewed(self):
        settings = self.begin(Fdb).database.settings
        self.once("disable rebalance", settings.clear)
        self.roll("--prepare", "a1", status=0)
        self.assertIn("maintenance_zone", settings)
        self.cluster.calls.clear()
        self.roll("--prepare", "a1", status=0)
        self.assertIn("maintenance on a1 3600", " ".join(self.cluster.calls))

    def test_maintenance_of_somebody_else_stays(self):
        settings = self.begin(Fdb).database.settings
        self.roll("false", status=1)
        settings["maintenance_zone"] = "c1"
        self.cluster.intercept = lambda call: Fdb.error if "status json" in call else None
        self.roll("--abort", status=1)
        self.cluster.intercept = lambda _: None
        self.roll("--abort", status=0)
        self.assertEqual(settings, {"maintenance_zone": "c1"})


if __name__ == "__main__":
    harness.main()
