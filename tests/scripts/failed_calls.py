#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Fails each outside call of a printed script in turn, once and for good. The script must never get ahead of the cluster.

The failures of kubectl 1.34 were observed. The others follow the sources of Ganeti 3.0.2 and FoundationDB 7.3,
and pd-ctl's habit of printing an error with status 0."""
import copy
import functools
import json
import os
import pathlib
import re
import shlex
import shutil
import signal
import subprocess
import sys
import unittest

from ganeti_scripts import READ_ONLY, STAND_IN, Master, cluster_before, scratch_directory, script_environment, serving, state_of

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness

PROGRAMS = ("gnt-cluster", "gnt-instance", "gnt-job", "gnt-node", "kubectl", "fdbcli", "pd-ctl", "sleep", "jq")
JQ_STAND_IN = STAND_IN.replace('"$@"', '"$(cat)" "$@"')
TWO_NODES = """main|u1|preferred||

n1|32768|1024|29696|200000|195000|8|M|u1|16||N|0|1|1.0
n2|32768|1024|31744|200000|195000|8|N|u1|16||N|0|1|1.0

a|2048|5000|1|running|Y|n1|n2|drbd||1|-|N


"""


def prints(output, status=0):
    return f"printf %s {shlex.quote(output if isinstance(output, str) else json.dumps(output, indent=1))}; exit {status}"


def fdb_status(available=True, **cluster):
    return {"client": {"database_status": {"available": available}, "coordinators": {"quorum_reachable": available}}, "cluster": cluster}


def failures_of(words):
    """The ways in which a call fails, each as the shell code of the stand-in."""
    if "fdbcli" in words:
        return [prints(fdb_status(available=False, layers={"_valid": False})),
                prints(fdb_status(messages=[{"name": "unreadable_configuration"}], processes={}))]
    if any(word.endswith("pd-ctl") for word in words):
        return [prints('Failed to get store: [500] "redirect failed"\n')]
    if words[0] == "kubectl":
        output = {"apiVersion": "v1", "items": [], "kind": "List", "metadata": {"resourceVersion": ""}}
        is_list = "-l" in words or words[-4] == "get"
        return ["echo 'The connection to the server was refused' >&2; " + prints(output if is_list else "", 1)]

    no_master = "echo 'Cannot communicate with the master daemon.' >&2; exit 1"
    if words[:2] == ["gnt-cluster", "command"]:
        return [no_master, prints(f"{'-' * 48}\nnode: {words[3]}\nssh: No route to host\nreturn code = 255\n")]
    return [no_master]


def every_call(calls):
    return range(len(calls))


@functools.cache
def jq_reply(text, *arguments):
    done = subprocess.run(["jq", *arguments], input=text, capture_output=True, text=True, check=False)
    return f"printf %s {shlex.quote(done.stderr)} >&2; {prints(done.stdout, done.returncode)}"


class CachedJq:
    """Runs the real jq once for each input and filter, because jq 1.6 takes 37 ms to start. All other calls go to the cluster."""

    def __init__(self, cluster):
        self.cluster = cluster

    def reply(self, words):
        return jq_reply(*words[1:]) if words[0] == "jq" else self.cluster.reply(words)


class Outage:
    """Stands between a script and a cluster. The call with the given index fails, and if it `lasts`, so does every repetition."""

    def __init__(self, cluster, index=None, failure="", lasts=False):
        self.cluster, self.index, self.failure, self.lasts = copy.deepcopy(cluster), index, failure, lasts
        self.calls, self.broken = [], None

    def reply(self, words):
        if words[0] == "sleep":
            return self.cluster.reply(words)
        self.calls.append(words)
        if len(self.calls) - 1 == self.index or (self.lasts and words == self.broken):
            self.broken = words
            return self.failure
        return self.cluster.reply(words)


class Ganeti(Master):
    """Also records the changes that Ganeti rejects, because their precondition was false."""

    def reply(self, words):
        reply = super().reply(words)
        if reply.endswith("exit 1") and not READ_ONLY.match(shlex.join(words)):
            self.cluster.harm.append(f"rejected: {shlex.join(words)}")
        return reply


class Operator:
    """Finishes one of its `actions` whenever the script sleeps, and reports that in the script's output."""
    actions = ()

    def __init__(self):
        self.left = list(self.actions)

    def reply(self, words):
        if words[0] != "sleep":
            return prints(self.output(words))
        return f"echo finished {self.left.pop(0)}" if self.left else "exit 0"


class FdbRemoval(Operator):
    actions = ("exclude", "delete-process-group-resources", "include", "drop-process-group")

    def output(self, words):
        has_pod = "delete-process-group-resources" in self.left
        if words[0] == "fdbcli":
            process = {"locality": {"instance_id": "storage-1"}, "excluded": True, "roles": [{"role": "storage"}] * ("exclude" in self.left)}
            excluded = [{"locality": "locality_instance_id:storage-1"}, {"address": "10.1.0.11"}] * ("include" in self.left)
            return fdb_status(processes={"1": process} if has_pod else {}, configuration={"excluded_servers": excluded})
        if "pod,pvc" in words:
            return {"items": [{"metadata": {"labels": {"foundationdb.org/fdb-process-group-id": "storage-1"}}}] * has_pod}
        status = {"generations": {"reconciled": 98 if self.left else 99}, "processGroups": [{"processGroupID": "storage-1"}] * bool(self.left),
                  "connectionString": "new"}
        return {"metadata": {"generation": 99}, "status": status, "data": {}, "items": []}


class TidbScaleIn(Operator):
    actions = ("edit", "delete-store", "scale-in")

    def output(self, words):
        if words[0] == "pd-ctl":
            return {"stores": [{"store": {"id": 6, "state_name": "Offline" if "delete-store" in self.left else "Tombstone"}}]}
        if "pod" in words:
            return "pod/ledger-tikv-5\n" if self.left else ""
        return {"spec": {"tikv": {"replicas": 6 if "edit" in self.left else 5}}}


@unittest.skipUnless(shutil.which("jq"), "jq is not installed")
class FailedCalls(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(scratch_directory()))
        self.script = self.directory / "plan.sh"
        for name in PROGRAMS:
            (self.directory / name).write_text(JQ_STAND_IN if name == "jq" else STAND_IN)
            (self.directory / name).chmod(0o755)
        os.mkfifo(self.directory / "request")
        os.mkfifo(self.directory / "reply")

    def plan(self, command):
        """Writes the script, and returns the plan."""
        self.script.write_text(harness.run(*command.split(), "--format=shell", "--fail-on=never", cwd=harness.ROOT).stdout)
        return harness.plan(*command.split(), cwd=harness.ROOT)

    def ganeti(self, command):
        return Ganeti(cluster_before(self.plan(command), command))

    def run_script(self, cluster, *options, shell="sh"):
        environment = script_environment(self.directory, self.directory)
        # The stand-in for sleep returns at once, so this allows seven polls.
        command = [shell, self.script, "--interval=100", "--timeout=600", *options]
        with (serving(CachedJq(cluster), self.directory),
              subprocess.Popen(command, env=environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                               start_new_session=True) as process):
            try:
                output = process.communicate(timeout=120)[0]
            except subprocess.TimeoutExpired:
                os.killpg(process.pid, signal.SIGKILL)
                raise
        return subprocess.CompletedProcess(command, process.returncode, output)

    def fail_each_call(self, cluster, check, *options, select=every_call, shell="sh"):
        """`check` gets a run, its cluster, and the cluster after a run without failures. `select` returns the indexes of the calls that fail."""
        healthy = Outage(cluster)
        done = self.run_script(healthy, *options, shell=shell)
        self.assertEqual(done.returncode, 0, done.stdout)
        check(done, healthy.cluster, healthy.cluster)

        def run(outage):
            done = self.run_script(outage, *options, shell=shell)
            self.assertTrue(outage.broken)
            check(done, outage.cluster, healthy.cluster)
            return done

        failures = harness.sample(((index, failure) for index in select(healthy.calls) for failure in failures_of(healthy.calls[index])), 5)
        for index, failure in failures:
            with self.subTest(shlex.join(healthy.calls[index]), index=index):
                once = Outage(cluster, index, failure)
                done = run(once)
                self.assertIn(done.returncode, (0, 1), done.stdout)
                # If the script does not repeat the call, a lasting failure gives the same run.
                if once.broken in once.calls[index + 1:]:
                    done = run(Outage(cluster, index, failure, lasts=True))
                self.assertIn(done.returncode, (1, 4), done.stdout)
        print(f"{self.id()}: {len(failures)} failures, each once and for good")

    def check_ganeti(self, done, master, healthy):
        self.assertEqual(master.cluster.harm, [], done.stdout)
        self.assertEqual(master.changes, healthy.changes[:len(master.changes) if done.returncode else None], done.stdout)
        if done.returncode == 0:
            self.assertEqual(state_of(master.cluster), state_of(healthy.cluster))
            self.assertFalse(any(instance.degraded for instance in master.cluster.instances.values()))

    def check_watch(self, done, operator, _):
        finished, awaited = set(), set()
        for event, action in re.findall(r"^(finished|step \d+ of \d+:) (\S+)", done.stdout, re.MULTILINE):
            if event == "finished":
                finished.add(action)
            else:
                self.assertLessEqual(awaited, finished, done.stdout)
                awaited |= {action} & set(operator.actions)
        self.assertFalse(done.returncode == 0 and operator.left, done.stdout)

    def fail_resumed_calls(self, master, text, **options):
        """Interrupts the script at the first change that contains `text`, and then fails the calls of the resumed run."""
        trial = copy.deepcopy(master)
        self.run_script(trial)
        master.interrupt_at = next(number for number, words in enumerate(trial.changes, 1) if text in shlex.join(words))
        advice = re.search(r"--resume-from \d+", self.run_script(master).stdout)[0]
        self.fail_each_call(master, self.check_ganeti, *advice.split(), **options)

    def test_hbal(self):
        master = self.ganeti("hbal -t data/ganeti/office.data -l 1")
        self.fail_each_call(master, self.check_ganeti)
        self.fail_resumed_calls(master, "replace-disks", shell="bash")

    def test_hroller(self):
        (self.directory / "cluster.data").write_text(TWO_NODES)
        master = self.ganeti(f"hroller -t {self.directory}/cluster.data")
        self.fail_each_call(master, self.check_ganeti)
        self.fail_resumed_calls(master, "shutdown -r", select=lambda _: range(4))

    def test_resumed_tier_move(self):
        master = self.ganeti("hcheck -t tests/scripts/tiers.data --what-if tier=local:drbd8/xenvg")
        self.fail_resumed_calls(master, "startup")

    def test_hfdb(self):
        steps = self.plan("hfdb plan --current data/fdb/density --set processGroupsToRemove=[storage-1]")["steps"]
        first = next(step["n"] for step in steps if step["action"] == "exclude")
        self.fail_each_call(FdbRemoval(), self.check_watch, f"--resume-from={first}")

    def test_htidb(self):
        self.plan("htidb plan --current data/tidb/ledger --set tikv.replicas=5")
        self.fail_each_call(TidbScaleIn(), self.check_watch)

    def test_a_hung_query_ends(self):
        self.plan("htidb plan --current data/tidb/ledger --set tikv.replicas=5")
        done = self.run_script(Outage(TidbScaleIn(), 0, f"exec {shutil.which('sleep')} 1000"), "--timeout=1")
        self.assertEqual(done.returncode, 4, done.stdout)
        self.assertIn("kubectl did not respond", done.stdout)

    def test_an_error_cannot_control_the_terminal(self):
        self.plan("htidb plan --current data/tidb/ledger --set tikv.replicas=5")
        done = self.run_script(Outage(TidbScaleIn(), 0, r"printf 'denied\033[2J' >&2; exit 1"), "--timeout=0")
        self.assertIn("denied?[2J", done.stdout)

    def test_a_backslash_does_not_hide_a_degraded_disk(self):
        master = self.ganeti("hbal -t data/ganeti/office.data -l 1")
        master.cluster.instance_info = lambda _: "kernel_args: \\c\non primary: /dev/drbd0 (147:0) in sync, status *DEGRADED*\n"
        self.assertEqual(self.run_script(master).returncode, 4)

    def test_the_conditions_of_a_wave_fail_on_their_own(self):
        """Released roll scripts run these lines without the functions of today's script."""
        class Down:
            def reply(self, words):
                return failures_of(words)[-1]

        for command in ("hfdb roll --current data/fdb/density", "htidb roll --current data/tidb/ledger"):
            steps = [step for step in harness.plan(*command.split(), cwd=harness.ROOT)["steps"] if step["phase"] == 1]
            lines = {gate["command"] for step in steps for gate in step.get("done_when", [])}
            lines |= {one["skip_if"] for step in steps for one in step.get("commands", []) if "skip_if" in one}
            self.assertTrue(lines)
            for line in sorted(lines):
                with self.subTest(line):
                    self.script.write_text(line)
                    self.assertNotEqual(self.run_script(Down()).returncode, 0)


if __name__ == "__main__":
    harness.main()
