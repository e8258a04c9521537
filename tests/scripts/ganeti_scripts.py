#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Runs the scripts of the Ganeti tools with sh, without standard input, against the model in fake_ganeti.py.

Each script must reach the planned state without harming an instance: in one run, after a failed command, and after an interruption
at a command. Every wait must be able to time out. The short form has a sample of the failures and interruptions of each script.
Usage: ganeti_scripts.py --bin DIR [--only NAME]"""
import argparse
import contextlib
import copy
import itertools
import json
import os
import pathlib
import re
import shlex
import subprocess
import sys
import tempfile
import threading

from fake_ganeti import Cluster, Disk, Instance, Node, Rejected

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[1]
TIERS = "hcheck -t tests/scripts/tiers.data --json --what-if"
PLANS = {
    "hbal short outage": "hbal -t data/ganeti/office.data -O hv03 -E --no-disk-moves --json",
    "hbal with storage units": "hbal -t data/ganeti/split-units.data --json",
    "hbal drain": "hbal -t tests/golden/hbal/evacuation-names-what-stays/cluster.data -O n1 -E --json",
    "hail evacuation": "hail tests/golden/hail/plan-tells-why-instances-stay/request.json --plan /dev/stderr 2>&1 >/dev/null | "
                       "sed '/^The plan has been written/d'",
    "hroller": "hroller -t tests/scripts/mirrors.data --ignore-non-redundant --json",
    "hroller offline": "hroller -t tests/scripts/mirrors.data --offline-maintenance --ignore-non-redundant --json",
    "hroller full evacuation": "hroller -t tests/scripts/mirrors.data --full-evacuation --json",
    "hsqueeze off": "hsqueeze -t tests/golden/hsqueeze/json/cluster.data --json",
    "hsqueeze on": "hsqueeze -t tests/scripts/standby.data --minimal-resources=100 --json",
    "tier plain": f"{TIERS} 'tier=*:lvm-vg/ssd' --default-storage lvm-vg=xenvg",
    "tier drbd": f"{TIERS} 'tier=*:drbd8/ssd' --default-storage lvm-vg=xenvg",
    "tier with unknown default group": f"{TIERS} tier=shared:drbd8/xenvg",
    "hbal": "hbal -t data/ganeti/office.data --json",
    "hroller office": "hroller -t data/ganeti/office.data --force --json",
}
# These plans are long, so the short form only runs their scripts once.
LARGE = ["hbal", "hroller office"]
UNDONE = ["hbal with storage units", "hsqueeze off", "tier drbd"]
MOST_INTERRUPTIONS = 40  # a plan with more commands is interrupted at a few of them only
# Each stand-in hands its words to this process and then executes the shell code of the reply.
STAND_IN = """#!/bin/sh
printf '%s\\0' "${0##*/}" "$@" > "$FAKE/request"
. "$FAKE/reply"
"""
READ_ONLY = re.compile(r"(socat|sleep|gnt-\w+ (list|list-tags|info|power status)|gnt-cluster command -n \S+ (true|'test|'find))\b")


def scratch_directory():
    """Each query of a script rewrites three files, which costs much less in memory than on a disk. The stand-ins must be executable there."""
    is_usable = os.access("/dev/shm", os.W_OK) and not os.statvfs("/dev/shm").f_flag & os.ST_NOEXEC
    return tempfile.TemporaryDirectory(dir="/dev/shm" if is_usable else None)


def install_stand_ins(folder):
    (folder / "bin").mkdir()
    for name in ("gnt-instance", "gnt-node", "gnt-cluster", "gnt-job", "socat", "sleep"):
        (folder / "bin" / name).write_text(STAND_IN)
        (folder / "bin" / name).chmod(0o755)
    os.mkfifo(folder / "request")
    os.mkfifo(folder / "reply")


def script_environment(folder, stand_ins):
    """Without a locale to load, the many short programs of a script start faster."""
    return {"PATH": f"{stand_ins}:{os.defpath}:{os.environ['PATH']}", "FAKE": str(folder), "TMPDIR": str(folder)}


def cluster_before(plan, command):
    """The plan has the placement. A text snapshot adds what it leaves out: status, template, disks and the real offline flag."""
    nodes = {name: Node(name, offline=bool(figures.get("offline"))) for name, figures in plan["before"].items()}
    instances = {name: Instance(name, one["primary"], one.get("secondary", ""), "drbd" if "secondary" in one else "sharedfile",
                                disks=[Disk("xenvg", 1024, name)]) for name, one in plan["objects"]["instance"].items()}
    if snapshot := re.search(r" -t (\S+)", command):
        for row in (line.split("|") for line in (ROOT / snapshot[1]).read_text().splitlines()):
            if row[0] in nodes and len(row) > 8:
                nodes[row[0]].offline, nodes[row[0]].powered = row[7] == "Y", row[7] != "Y"
            elif row[0] in instances:
                one = instances[row[0]]
                one.running, one.template = row[4] == "running", row[8]
                if len(row) > 13 and row[13]:
                    disks = [text.split(",") for text in row[13].split(";")]
                    one.disks = [Disk(key if kind in ("lvm-vg", "drbd8") else "", int(size), f"{one.name}/{i}", "data" * i)
                                 for i, (size, kind, key, *_) in enumerate(disks)]
    return Cluster(nodes.values(), instances.values())


def state_of(cluster):
    instances = {name: (one.primary, one.secondary, one.template, one.running, one.disks) for name, one in cluster.instances.items()}
    return instances, {name: (node.offline, node.powered, node.tags) for name, node in cluster.nodes.items()}


class Master:
    """Answers the commands of a script. `changes` lists those that are not read-only.

    The change with the number `fail_at` fails. At the one with the number `interrupt_at` the script is terminated, and the job stays
    queued for a while, as it does in Ganeti. If `frozen`, time stands still. If `deaf`, changes are confirmed but have no effect.
    `before_change` is called with the words of each change, and may return the reply."""

    def __init__(self, cluster, fail_at=None, interrupt_at=None, frozen=False, deaf=False, before_change=lambda words: None):
        self.cluster, self.changes, self.queued = cluster, [], None
        self.fail_at, self.interrupt_at, self.frozen, self.deaf = fail_at, interrupt_at, frozen, deaf
        self.before_change = before_change

    def finish_job(self):
        if self.queued:
            try:
                self.cluster.run(self.queued)
            except Rejected as why:
                self.cluster.harm.append(f"the job {shlex.join(self.queued)} failed: {why}")
            self.queued = None

    def reply(self, words):
        if words[0] == "sleep":
            self.finish_job()
            if not self.frozen:
                self.cluster.pass_time()
            return "exit 0"
        if words[:2] == ["gnt-job", "list"]:
            return "echo 'success INSTANCE_MIGRATE(a)'" + ("; echo 'running INSTANCE_MIGRATE(b)'" if self.queued else "")
        if not READ_ONLY.match(shlex.join(words)):
            self.finish_job()
            self.changes.append(words)
            if reply := self.before_change(words):
                return reply
            if len(self.changes) == self.fail_at:
                return "echo 'Failure: command execution error' >&2; exit 1"
            if len(self.changes) == self.interrupt_at:
                self.queued = words
                if words[0] == "gnt-cluster":  # a remote command is not a job
                    self.finish_job()
                return "kill -TERM 0"
            if self.deaf:
                return "echo 'return code = 0'"
        try:
            return f"printf %s {shlex.quote(self.cluster.run(words))}"
        except (Rejected, LookupError, ValueError) as why:
            return f"echo {shlex.quote(f'Failure: {why}')} >&2; exit 1"


@contextlib.contextmanager
def serving(master, folder):
    def serve():
        while request := (folder / "request").read_text():
            with contextlib.suppress(BrokenPipeError):
                (folder / "reply").write_text(master.reply(request.split("\0")[:-1]) + "\n")

    server = threading.Thread(target=serve, daemon=True)
    server.start()
    try:
        yield
    finally:
        (folder / "request").write_text("")
        server.join()


class Script:
    """The script of one plan, and the checks on it."""

    def __init__(self, name, plan_text, start, folder, tool):
        self.name, self.plan, self.start, self.folder, self.problems = name, json.loads(plan_text), start, folder, []
        self.end_status = 3 if self.plan["blocked"] else 0
        (folder / "plan.json").write_text(plan_text)
        (folder / "plan.sh").write_text(tool(f"hplan show --shell --fail-on never {folder / 'plan.json'}"))
        self.end = self.changes = None
        self.steps_of_changes = []

    def run(self, master, *arguments):
        command = ["sh", "-c", 'exec sh "$@" <&-', "sh", self.folder / "plan.sh", "--interval", "1", "--timeout", "30", *arguments]
        with serving(master, self.folder), (self.folder / "stdout").open("w") as stdout:
            done = subprocess.run(command, env=script_environment(self.folder, self.folder / "bin"), stdout=stdout, stderr=subprocess.PIPE,
                                  text=True, check=False, start_new_session=True)
        done.stdout = (self.folder / "stdout").read_text()
        return done

    def current_step(self):
        return int(re.findall(r"^step (\d+) of ", (self.folder / "stdout").read_text(), re.MULTILINE)[-1])

    def master(self, **faults):
        return Master(copy.deepcopy(self.start), **faults)

    def expect(self, holds, what, done):
        if not holds:
            self.problems.append(f"{self.name}: {what} (status {done.returncode})\n{done.stdout[-500:]}{done.stderr[-800:]}")
        return holds

    def check(self):
        if not self.check_whole_run() or (self.name in LARGE and not harness.IS_LONG):
            return
        count = len(self.changes)
        for stops in harness.sample(self.passes(range(count) if count <= MOST_INTERRUPTIONS else range(1, count - 1, count // 4)), offset=count):
            self.check_resumed(stops, 143, "interrupt_at")
        for stops in harness.sample(self.passes({0, (count - 1) // 2, count - 1}), offset=count):
            self.check_resumed(stops, 1, "fail_at")
        self.check_timeouts()
        self.check_moved_instance()
        for running in (True, False):
            self.check_power_cut(running)
        self.check_manual_migration()
        self.check_new_instance()
        for arguments in (["--resume-from", "0"], ["--resume-from", str(len(self.plan["steps"]) + 1)], ["--resume-from"], ["7"]):
            master = self.master()
            done = self.run(master, *arguments)
            self.expect(done.returncode == 2 and not master.changes, f"{arguments} is accepted", done)

    def check_whole_run(self):
        master = self.master(before_change=lambda _: self.steps_of_changes.append(self.current_step()))
        done = self.run(master)
        self.end, self.changes = master.cluster, master.changes
        if not self.expect(done.returncode == self.end_status and self.changes and not self.end.harm, f"one run: {self.end.harm}", done):
            return False
        places = {step["subject"]["name"]: step["to"] for step in self.plan["steps"] if "to" in step}
        for name, one in self.end.instances.items():
            before = self.start.instances[name]
            place = places.get(name, {"primary": before.primary, "secondary": before.secondary})
            self.expect((one.primary, one.secondary) == (place["primary"], place.get("secondary", "")), f"{name} is elsewhere", done)
            self.expect([(d.content, d.name, d.size) for d in one.disks] == [(d.content, d.name, d.size) for d in before.disks]
                        and one.running == before.running and not one.degraded, f"{name} is not as it was: {one}", done)
        for step in self.plan["steps"]:
            node = self.end.nodes.get(step["subject"]["name"])
            match step["action"]:
                case "change_tier":
                    unit = next(change["to"] for change in step["changes"] if change["path"] == "storage")
                    one = self.end.instances[step["subject"]["name"]]
                    kind = {"plain": "lvm-vg", "drbd": "drbd8"}[one.template]
                    self.expect(all(f"{kind}/{disk.group}" == unit for disk in one.disks), f"not on {unit}: {one}", done)
                case "reboot":
                    self.expect(node.reboots == 1 and node.has_daemon and not node.files, f"not rebooted: {node}", done)
                case "power_on" | "power_off":
                    self.expect(node.powered == (step["action"] == "power_on") != node.offline, f"not switched: {node}", done)
        return True

    def passes(self, indexes):
        """Distributes changes over as few passes through the plan as possible. Each pass is a list of (step, number of the change in it).

        A pass has at most one change of each step, so every resumed step runs to its end undisturbed."""
        by_step = {}
        for index in sorted(indexes):
            step = self.steps_of_changes[index]
            by_step.setdefault(step, []).append((step, self.steps_of_changes[:index + 1].count(step)))
        return [list(filter(None, stops)) for stops in itertools.zip_longest(*by_step.values())]

    def check_resumed(self, stops, status, fault):
        """Stops the script at each of `stops` with this `fault` of Master, and resumes it as it advises."""
        master, steps, arguments, forgotten = self.master(), [], [], set()

        def arm(_):
            steps.append(self.current_step())
            if (steps[-1], steps.count(steps[-1])) in stops:
                setattr(master, fault, len(master.changes))
        master.before_change = arm
        for stop in stops:
            done = self.run(master, *arguments)
            advice = re.search(rf"--resume-from {stop[0]}\b", done.stderr)
            if not self.expect(done.returncode == status and advice and len(master.changes) == getattr(master, fault),
                               f"{fault} {stop}: the run with {arguments} did not stop there", done):
                return
            arguments = advice[0].split()
            # Only the removal of the marker, which ends a reboot step, makes the script forget a reboot.
            if "rm -f" in master.changes[-1][-1]:
                forgotten.add(Cluster.named(master.cluster.nodes, master.changes[-1][-2]).name)

        done = self.run(master, *arguments)
        cluster = master.cluster
        self.expect(done.returncode == self.end_status and state_of(cluster) == state_of(self.end) and not cluster.harm,
                    f"{fault} {stops}: not resumed {cluster.harm}", done)
        self.expect(all(node.reboots <= 1 or node.name in forgotten for node in cluster.nodes.values()), f"{fault} {stops}: a node rebooted twice", done)

    def check_timeouts(self):
        actions = {step["action"] for step in self.plan["steps"]}
        if actions & {"reboot", "power_on"}:
            done = self.run(self.master(frozen=True), "--timeout", "3")
            self.expect(done.returncode == 4 and "booted" in done.stderr, "a node that never boots is not noticed", done)
        if not any(action.endswith("change_tier") for action in actions):
            done = self.run(self.master(deaf=True), "--timeout", "3")
            self.expect(done.returncode == 4 and "timed out" in done.stderr, "a command without effect is not noticed", done)

    def check_power_cut(self, running):
        """The first copy fails after Ganeti has recorded the new secondary. The node comes back later."""
        copy_words = next((words for words in self.changes if words[1] == "replace-disks"), None)
        if not copy_words:
            return
        master = self.master()
        one, node = Cluster.named(master.cluster.instances, copy_words[-1]), Cluster.named(master.cluster.nodes, copy_words[-2])

        def cut(words):
            if words != copy_words:
                return None
            master.cluster.run(words)
            one.disconnected, one.running, node.powered = True, one.running and running, False
            master.before_change = lambda words: None
            return "exit 1"
        master.before_change = cut
        advice = re.search(r"--resume-from \d+", self.run(master).stderr)[0].split()
        count = len([words for words in master.changes if words[1] != "activate-disks"])
        done = self.run(master, *advice, "--timeout", "2")
        self.expect(done.returncode in (1, 4) and len([words for words in master.changes if words[1] != "activate-disks"]) == count,
                    "the script goes on after a failed copy", done)
        node.powered = True
        if one.running:
            one.connect()  # Ganeti's watcher does this.
        done = self.run(master, *advice)
        self.expect(not master.cluster.harm and not one.degraded and (done.returncode == self.end_status or not running),
                    f"a failed copy is not completed: {master.cluster.harm}", done)

    def check_manual_migration(self):
        """Somebody migrates the instance of the first or the last move just before the last command."""
        moves = [words[-1] for words in self.changes if words[1] in ("migrate", "failover", "replace-disks")]
        for name in {*moves[:1], *moves[-1:]}:
            master = self.master()
            one = Cluster.named(master.cluster.instances, name)
            if not one.secondary:
                continue

            def migrate(_, master=master, one=one):
                if len(master.changes) == len(self.changes):
                    one.primary, one.secondary, master.swapped = one.secondary, one.primary, one.secondary
            master.before_change = migrate
            done = self.run(master, "--timeout", "10")
            self.expect(done.returncode in (1, 4) and one.primary == master.swapped, f"a migration of {name} is missed or undone", done)

    def check_new_instance(self):
        """An instance arrives on a node just before the script takes the node out of service."""
        modify = next((words for words in self.changes if words[:2] == ["gnt-node", "modify"]), None)
        if not modify:
            return
        master = self.master()

        def arrive(words):
            if words == modify:
                master.cluster.instances["late"] = Instance("late", Cluster.named(master.cluster.nodes, words[-1]).name, "", "sharedfile")
        master.before_change = arrive
        done = self.run(master, "--timeout", "2")
        self.expect(done.returncode == 4 and not master.cluster.harm, f"a new instance is not noticed: {master.cluster.harm}", done)

    def check_moved_instance(self):
        step = next((step for step in self.plan["steps"] if "from" in step and step["phase"] == 1), None)
        for arguments in ([], ["--resume-from", str(step["n"])]) if step and step["n"] == 1 and "tier" not in step["action"] else []:
            master = self.master()
            master.cluster.instances[step["subject"]["name"]].primary = "elsewhere"
            done = self.run(master, *arguments)
            self.expect(done.returncode == 1 and "not in the expected state" in done.stderr and not master.changes,
                        "an instance that has moved is not noticed", done)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", required=True)
    parser.add_argument("--only", default="", help="run only the plans whose name contains this")
    arguments = parser.parse_args()
    environment = {**os.environ, "PATH": f"{pathlib.Path(arguments.bin).resolve()}:{os.environ['PATH']}"}

    def tool(command):
        return subprocess.run(["bash", "-c", command], cwd=ROOT, env=environment, capture_output=True, text=True, check=False).stdout

    problems, scripts = [], 0
    with scratch_directory() as scratch:
        folder = pathlib.Path(scratch)
        install_stand_ins(folder)
        for name, command in PLANS.items():
            if arguments.only not in name:
                continue
            text = tool(command)
            script = Script(name, text, cluster_before(json.loads(text), command), folder, tool)
            script.check()
            problems, scripts = problems + script.problems, scripts + 1
            if name in UNDONE and not script.problems:
                snapshot = re.search(r" -t \S+", command)[0]
                back = Script(f"undo of {name}", tool(f"hplan undo --json {snapshot} {folder / 'plan.json'}"), script.end, folder, tool)
                back.check()
                problems, scripts = problems + back.problems, scripts + 1
                if back.end and state_of(back.end) != state_of(script.start):
                    problems.append(f"{back.name}: the cluster is not as it was before the plan")
    print("\n".join(problems) or f"{scripts} scripts")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
