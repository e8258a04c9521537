#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""hbal -X and hsqueeze -X on random clusters where other jobs run and things fail, at any call to the master.

Status 0 must mean that, after the tool's last job, the cluster was in the planned state with all mirrors in sync. No node in use may be
powered off. A run that fails is repeated, as a user would, under the same rules. A run that nothing disturbs must succeed, or skip only
what it cannot do. Time passes only with the tool's calls, so a seed always gives the same run.

Every other run of hbal executes by dependencies. No two of its jobs may then work on one node, nor more copies run than it allows.

Usage: execute_seeded.py --bin DIR [--seeds N] [--first SEED]      48 seeds by default, 2,000 with BALLAST_LONG=1."""
import argparse
import collections
import contextlib
import json
import os
import pathlib
import random
import select
import signal
import socket
import subprocess
import sys
import tempfile

from busy_master import BusyMaster

END = b"\x03"
MOST_CALLS = 20_000
EVENTS = [*["migrate", "create"] * 3, "copy", "remove", "drain", "drop", "outage", "kill job", "power cut", "resync", "signal", "second run"]


def random_cluster(rng, tool, scale):
    names = [f"n{i}" for i in range(scale * rng.randint(3, 6))]
    master = BusyMaster({name: {"xenvg": 400000} for name in names}, rng)
    is_crowded = tool == "hsqueeze" and rng.random() < 0.25
    hosts = names[:2] if is_crowded else names[:rng.randint(2, len(names))]
    for i in range(8 if is_crowded else scale * rng.randint(2, 8)):
        is_drbd = not is_crowded and rng.random() < (0.8 if tool == "hbal" else 0.15)
        nodes = [hosts[i % 2]] if is_crowded else rng.sample(hosts, 2 if is_drbd else 1)
        master.add(f"i{i}", "drbd" if is_drbd else "sharedfile", nodes, [(rng.choice([1024, 10240]), "xenvg")],
                   memory=15200 if is_crowded else rng.choice([1024, 2048, 4096]))
        master.instances[f"i{i}"]["running"] = is_crowded or rng.random() < 0.8
    for name in names[2:] if is_crowded else []:
        master.nodes[name].update(offline=True, powered=False, tags=["htools:standby:auto"], boot_polls=rng.randrange(3))
    words, node = [], rng.choice(names[1:])
    kind = rng.choice(["balance", "balance", "preview", "drained", "dead"]) if tool == "hbal" else "balance"
    if kind != "balance":
        words = ["-E"] * rng.randrange(2) + (["-O", node] if kind == "preview" else [])
        master.nodes[node].update(drained=kind == "drained", offline=kind == "dead")
    if kind == "dead":
        master.cut_power(node)
    return master, words, kind


class Scenario:
    def __init__(self, seed, binaries, directory):
        self.rng = random.Random(seed)
        self.tool = "hbal" if seed % 2 else "hsqueeze"
        self.parallel = 1 + seed // 8 % 3 if seed % 4 == 3 else None
        # Steps overlap only if there are enough nodes.
        self.master, words, self.kind = random_cluster(self.rng, self.tool, 3 if self.parallel else 1)
        if self.parallel:
            words += [f"--parallel={self.parallel}", *["--minimize=time", "--search-steps=5000"] * (seed // 4 % 2)]
        self.nodes_of_job = {}
        self.directory, self.problems, self.log = directory, [], []
        self.command = [binaries / self.tool, f"-L{directory / 'luxi'}", "-X", "--json", *words]
        # Most seeds have few kinds of events, because one that ends the run would hide the others.
        self.events = self.rng.sample(EVENTS, self.rng.choice([1, 1, 2, len(EVENTS)]))
        self.event_rate, self.master.failure_rate = self.rng.choice([(0, 0), (0, 0.4), (0.01, 0), (0.03, 0), (0.03, 0), (0.02, 0.2)])
        self.history, self.own_jobs, self.process, self.listener, self.planned_on = [], [], None, None, None
        self.drops = 0  # the number of calls that will get no response
        self.submitter = None  # the process that holds the lock for certain

    def state(self):
        """The layout, as a plan describes it, and whether every mirror is in sync."""
        master = self.master
        instances = {name: (tuple(one["nodes"]), one["memory"]) for name, one in master.instances.items()}
        whole = all(one["mirror"] == "in sync" and all(map(master.is_up, one["nodes"]))
                    for one in master.instances.values() if one["template"] == "drbd")
        nodes = {name: (node["offline"], node["drained"], node["powered"], node["responds"]) for name, node in master.nodes.items()}
        return instances, nodes, whole

    def disturb(self):
        rng, master = self.rng, self.master
        name, (node, other) = rng.choice([*master.instances, "gone"]), rng.sample(list(master.nodes), 2)
        empty = [one for one in master.nodes if not any(one in nodes for nodes in master.places().values())]
        node = rng.choice([node, *(one for one in empty if one != other)])  # An empty node attracts new instances.
        is_drbd = name in master.instances and master.instances[name]["template"] == "drbd"
        jobs = {"migrate": {"OP_ID": "OP_INSTANCE_MIGRATE", "instance_name": name, **({} if is_drbd else {"target_node": node})},
                "create": {"OP_ID": "OP_INSTANCE_CREATE", "instance_name": f"new{len(master.jobs)}", "target_node": node,
                           "remote_node": rng.choice([other, None])},
                "copy": {"OP_ID": "OP_INSTANCE_REPLACE_DISKS", "instance_name": name if is_drbd else "gone", "remote_node": node},
                "remove": {"OP_ID": "OP_INSTANCE_REMOVE", "instance_name": name},
                "drain": {"OP_ID": "OP_NODE_SET_PARAMS", "node_name": node, "drained": not master.nodes[node]["drained"]}}
        event = rng.choice(self.events)
        self.log.append(f"{event} ({name}, {node})")
        if event in jobs:
            master.run_job([jobs[event]])
        elif event in ("drop", "outage"):
            self.drops = 1 if event == "drop" else rng.randint(2, 12)
        elif event == "kill job" and master.workers:
            master.kill(rng.choice(list(master.workers)))
        elif event == "power cut" and node != "n0":
            master.cut_power(node)
        elif event == "resync" and is_drbd and master.instances[name]["running"] and master.instances[name]["mirror"] == "in sync":
            master.instances[name]["mirror"] = rng.choice(["syncing", "degraded"])
        elif event == "signal":
            self.process.send_signal(rng.choice([signal.SIGTERM, signal.SIGKILL]))
            self.process.wait()
        elif event == "second run" and self.submitter is self.process:
            self.run_second()

    def run_second(self):
        """The first run waits for a response meanwhile."""
        count = len(self.master.sets)
        with self.start("second") as second:
            self.serve(second, lambda message: self.master.tick() or self.master.luxi(message))
        if second.returncode == 0 or len(self.master.sets) != count:
            self.problems.append("a second run was not rejected")

    def respond(self, message):
        # Changes do most harm when they race with the tool's own jobs.
        if self.rng.random() < self.event_rate * (25 if b"SubmitManyJobs" in message else 1):
            self.disturb()
        self.master.tick()
        is_dropped, self.drops = self.drops > 0, max(0, self.drops - 1)
        if is_dropped and self.rng.random() < 0.5:
            return None
        response = self.master.luxi(message)
        if b"SubmitManyJobs" in message:
            self.own_jobs += [number for _, number in json.loads(response[:-1])["result"]]
            self.log += [str(self.master.job_row(number)["summary"]) for number in self.own_jobs[-len(self.master.sets[-1]):]]
            self.submitter = self.process
            self.check_running()
        if b"SubmitManyJobs" in message or any(number in self.master.workers for number in self.own_jobs):
            self.history.clear()
        else:
            self.history.append(self.state())
        if b'"be/vcpus"' in message:
            self.planned_on = self.state()
        return None if is_dropped else response

    def check_running(self):
        master = self.master
        running = [number for number in self.own_jobs if number in master.workers] if self.parallel else []
        for number in running:
            opcodes = master.opcodes[number]
            nodes = master.instances.get(opcodes[0]["instance_name"], {}).get("nodes", [])
            self.nodes_of_job.setdefault(number, {*nodes, *(op.get(key) for op in opcodes for key in ("target_node", "remote_node"))} - {None})
        nodes = [node for number in running for node in self.nodes_of_job[number]]
        # Somebody else may have moved an instance between the tool's last check and its job.
        if len(nodes) > len(set(nodes)) and not self.event_rate:
            self.problems.append(f"the jobs {running} share a node")
        if sum(any("remote_node" in op for op in master.opcodes[number]) for number in running) > (self.parallel or 0):
            self.problems.append(f"the jobs {running} are too many copies")

    def start(self, name):
        environment = {"BALLAST_CONFIG": "", "BALLAST_INTERVAL": "0", "GANETI_ROOTDIR": str(self.directory),
                       "BALLAST_STOP_FILE": str(self.directory / "stop")}
        with open(self.directory / f"{name}.out", "w") as output, open(self.directory / f"{name}.err", "w") as errors:
            return subprocess.Popen(self.command, env=environment, cwd=self.directory, stdin=subprocess.DEVNULL, stdout=output, stderr=errors)

    def serve(self, process, respond):
        """The tools use one connection at a time, so no thread is needed."""
        calls = 0
        try:
            while (is_called := select.select([self.listener], [], [], 0.005)[0]) or process.poll() is None:
                if not is_called:
                    continue
                with self.listener.accept()[0] as connection, contextlib.suppress(ConnectionError):
                    received = b""
                    while piece := connection.recv(1 << 16):
                        received += piece
                        if not received.endswith(END):
                            continue
                        calls += 1
                        assert calls < MOST_CALLS, "the tool does not end"
                        response, received = respond(received[:-1]), b""
                        if response is None:
                            break
                        connection.sendall(response)
        except BaseException:
            process.kill()
            raise

    def run_once(self):
        self.history, self.own_jobs = [], []
        with self.start("first") as self.process:
            self.serve(self.process, self.respond)
        status, errors = self.process.returncode, (self.directory / "first.err").read_text()
        self.log.append(f"status {status}\n{errors}")
        if status not in (0, 1, 3, -signal.SIGTERM, -signal.SIGKILL) or "internal error" in errors or (status == 1 and not errors):
            self.problems.append("the tool crashed or failed silently")
        if status == 0:
            self.check_success(json.loads((self.directory / "first.out").read_text()))
        return status

    def check_success(self, plan):
        instances, switched = dict(self.planned_on[0]), {}
        for step in plan["steps"]:
            name = step["subject"]["name"]
            if "to" in step:
                instances[name] = (tuple(filter(None, map(step["to"].get, ("primary", "secondary")))), instances[name][1])
            else:
                switched[name] = (step["action"] == "power_off", False, step["action"] == "power_on")

        def is_planned(state):
            return state[0] == instances and state[2] and all(
                (node[0] or node[3]) and node[:3] == switched.get(name, node[:3]) for name, node in state[1].items())
        if not any(map(is_planned, self.history)):
            self.problems.append(f"status 0, but the plan predicts {instances} and {switched}, and the state is {self.state()}")

    def check_undisturbed(self, status):
        master = self.master
        if any(master.jobs[number][0] != "success" and "NODE_SET" not in master.opcodes[number][0]["OP_ID"] for number in self.own_jobs):
            self.problems.append("a job that had to fail was submitted")
        if status != 0 and (self.kind != "dead" or self.state()[2] and "skipping" not in self.log[-1]):
            self.problems.append("an undisturbed run failed")

    def run(self):
        """Returns the exit statuses."""
        (self.directory / "luxi").unlink(missing_ok=True)
        with socket.socket(socket.AF_UNIX) as self.listener:
            self.listener.bind(str(self.directory / "luxi"))
            self.listener.listen()
            statuses = [self.run_once()]
            if not self.event_rate and not self.master.failure_rate:
                self.check_undisturbed(statuses[0])
            elif statuses[0] != 0:
                if self.rng.random() < 0.7:
                    self.event_rate = self.master.failure_rate = 0
                statuses.append(self.run_once())
        # Jobs outlive a tool that was killed.
        while self.master.workers:
            self.master.tick()
        self.problems += self.master.harm
        return statuses


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", type=pathlib.Path, required=True)
    parser.add_argument("--seeds", type=int, default=2000 if os.environ.get("BALLAST_LONG") else 48)
    parser.add_argument("--first", type=int, default=1)
    options = parser.parse_args()
    counts, failures = collections.Counter(), 0
    with tempfile.TemporaryDirectory(prefix="execute-") as directory:
        for seed in range(options.first, options.first + options.seeds):
            scenario = Scenario(seed, options.bin.resolve(), pathlib.Path(directory))
            counts.update(f"{scenario.tool} {'succeeded' if status == 0 else 'stopped'}" for status in scenario.run())
            if scenario.problems:
                failures += 1
                print(f"seed {seed}: {scenario.tool} {scenario.command[4:]}", *scenario.problems, *scenario.log, sep="\n  ")
    print(f"{failures} of {options.seeds} seeds failed. Runs: {dict(sorted(counts.items()))}")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
