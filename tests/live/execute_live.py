#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""hbal -X and hsqueeze -X on a real Ganeti, compared with Debian's htools.

Usage: execute_live.py --bin DIR [--keep] [--name NAME]      Exit status: 0 passed, 1 failed, 77 Ganeti is not available.
"""

import json
import re
import socket
import sys

from ganeti_cluster import call, packaged, test_on_cluster
from sources_live import Live as Sources
from sources_live import servers

INSTANCES = 5
OOB_PROGRAM = '#!/bin/sh\necho "$1 $2" >> {log}\n'


class Recorder:
    """Forwards LUXI calls to the master and keeps the submitted job sets. The fake hypervisor reports this machine's free memory, which
    changes all the time, so recorders that share `node_answers` give their programs the same node values."""

    def __init__(self, path, node_answers):
        self.path, self.node_answers, self.sets = path, node_answers, []

    def answer(self, message):
        request = json.loads(message)
        if request["method"] == "SubmitManyJobs":
            self.sets.append(
                [[{**opcode, "reason": [entry[:2] for entry in opcode["reason"]]} for opcode in job] for job in request["args"][0]]
            )
        if message in self.node_answers:
            return self.node_answers[message]
        with socket.socket(socket.AF_UNIX) as master:
            master.connect(str(self.path))
            master.sendall(message + servers.END)
            answer = b""
            while not answer.endswith(servers.END):
                piece = master.recv(1 << 16)
                if not piece:
                    return None
                answer += piece
        if request["method"] == "Query" and request["args"][0] == "node":
            self.node_answers[message] = answer
        return answer


class Live(Sources):
    def recorded(self, run, node_answers, *words):
        recorder, path = Recorder(self.socket, node_answers), self.work / "recorder.sock"
        path.unlink(missing_ok=True)
        with servers.luxi(path, recorder.answer):
            return run("hbal", f"-L{path}", "-X", "--reason", "live test", "--priority", "low", *words), packaged.without_version(recorder.sets)

    def put_back(self, places):
        for name, node in self.places().items():
            if node != places[name]:
                self.cluster.gnt("gnt-instance", "failover", "-f", "-n", places[name], name)

    def compare_with_htools(self):
        start, node_answers = self.places(), {}
        wanted, their_sets = self.recorded(self.reference, node_answers)
        reached = self.places()
        self.check(
            wanted.returncode == 0 and len(their_sets) > 1, f"htools submits {len(their_sets)} job sets", wanted.stdout + wanted.stderr
        )
        self.put_back(start)
        done, our_sets = self.recorded(self.ours, node_answers, "--ignore-storage")
        self.check(done.returncode == 0, "hbal -L -X", done.stdout + done.stderr)
        self.check(our_sets == their_sets, "the same opcodes in the same job sets", f"{our_sets}\n{their_sets}")
        ids = re.compile(r"(?<=Got job IDs ).*")
        self.check(ids.sub("", done.stdout) == ids.sub("", wanted.stdout), "the same output", done.stdout + wanted.stdout)
        promised = {**start, **dict(re.findall(r"^ +\d+\. (\S+) +\S+ +=> (\S+)", done.stdout, re.MULTILINE))}
        self.check(self.places() == promised == reached, "the predicted state is reached", str(self.places()))

    def fail_a_job(self):
        self.cluster.gnt("gnt-filter", "add", "--action=REJECT", '--predicates=[["reason", ["=", "source", "hbal"]]]')
        before = self.places()
        done = self.ours("hbal", f"-L{self.socket}", "-X", "-O", "node2", "-E")
        self.check(
            done.returncode == 1 and "Aborting in job set 1" in done.stderr and self.places() == before,
            f"a job that Ganeti rejects stops the run: {' '.join(done.stderr.split())}",
            done.stdout,
        )
        self.cluster.gnt("gnt-filter", "delete", self.cluster.gnt("gnt-filter", "list", "--no-headers", "-o", "uuid").strip())

    def drain_with_units_rules_and_search(self):
        self.ours("hscan", f"-L{self.socket}", "--storage")
        done = self.ours(
            "hbal",
            f"-L{self.socket}",
            "-X",
            "--storage-from",
            "LOCAL.data",
            "-O",
            "node2",
            "--exclude-nodes",
            "node1",
            "--search-steps",
            "500",
        )
        self.check(
            done.returncode == 0 and "node2" not in self.places().values(),
            "-X with --storage-from, a rule and --search drains node2",
            done.stdout + done.stderr,
        )

    def restart_is_announced(self):
        """Of two running instances that leave a node, Ganeti must shut down exactly the one that the plan names."""
        start, running = self.places(), ["instance1", "instance5"]
        self.put_back({**start, **dict.fromkeys(running, "node2")})
        self.cluster.gnt("gnt-instance", "modify", "-B", "always_failover=true", "instance5")
        done = self.ours("hbal", f"-L{self.socket}", "-X", "-O", "node2", "-E", "--json")
        steps = json.loads(done.stdout)["steps"]
        announced = [step["subject"]["name"] for step in steps if "RESTARTED" in [risk["code"] for risk in step.get("risks", [])]]
        logs = [self.cluster.gnt("gnt-job", "info", job) for ids in re.findall(r"Got job IDs (.*)", done.stderr) for job in ids.split(",")]
        restarted = [re.search(r"instance_name: (\S+)", log)[1] for log in logs if "shutting down instance" in log]
        self.check(
            done.returncode == 0 and len(logs) == len(running) and announced == restarted == ["instance5"],
            f"the plan announces the restart of {announced}, and Ganeti restarts {restarted}",
            done.stderr,
        )
        self.put_back(start)

    def offline_nodes(self):
        lines = self.cluster.gnt("gnt-node", "list", "--no-headers", "--separator=:", "-o", "name,offline").splitlines()
        return [line.split(":")[0] for line in lines if line.endswith(":Y")]

    def squeeze(self):
        program, log = self.work / "oob", self.work / "oob.log"
        program.write_text(OOB_PROGRAM.format(log=log))
        program.chmod(0o755)
        self.cluster.gnt("gnt-cluster", "modify", "--node-parameters", f"oob_program={program}", "--candidate-pool-size=2")
        done = self.ours("hsqueeze", f"-L{self.socket}", "--target-resources=0", "--json")
        moved = [step["subject"]["name"] for step in json.loads(done.stdout)["steps"]]
        self.check("instance5" not in moved, "hsqueeze does not restart the instance with always_failover", done.stdout)
        self.cluster.gnt("gnt-instance", "modify", "-B", "always_failover=false", "instance5")
        done = self.ours("hsqueeze", f"-L{self.socket}", "-X", "--target-resources=0")
        off = self.offline_nodes()
        self.check(
            done.returncode == 0 and off == ["node2", "node3"] and set(self.places().values()) == {"node1"},
            f"hsqueeze -X empties and powers off {off}",
            done.stdout + done.stderr,
        )
        done = self.ours("hsqueeze", f"-L{self.socket}", "-X")
        self.check(done.stdout == "'No action'\n", "the next run leaves them off", done.stdout + done.stderr)
        # No node can hold this many standard instances, so all standby nodes are needed. node3's daemon starts late, as after a boot.
        daemon = ["/usr/lib/ganeti/daemon-util"]
        call(self.cluster.command(*daemon, "stop", "ganeti-noded", node="node3"))
        late_start = " ".join(map(str, ["env", f"GANETI_ROOTDIR={self.cluster.folder}/node3", "GANETI_HOSTNAME=node3", *daemon]))
        program.write_text(
            OOB_PROGRAM.format(log=log) + f'[ "$2" != node3 ] || (sleep 20; {late_start} start ganeti-noded) >/dev/null 2>&1 &\n'
        )
        done = self.ours("hsqueeze", f"-L{self.socket}", "-X", "--minimal-resources", "100000")
        self.check(
            done.returncode == 3 and not self.offline_nodes() and "Waiting for node3 to boot" in done.stdout,
            "hsqueeze -X powers them on, waits for node3, and reports that they are still not enough",
            done.stdout + done.stderr,
        )
        done = self.ours("hsqueeze", f"-L{self.socket}", "-X", "--minimal-resources", "100000")
        self.check(len(set(self.places().values())) == 3, "the next run moves instances there", done.stdout + done.stderr)
        wanted = [f"power-{state} {node}" for state in ("off", "on") for node in off]
        self.check(log.read_text().splitlines() == wanted, "the out-of-band program got these commands", log.read_text())

    def run(self):
        # The nodes report the CPUs of this machine, and all instances have to fit on one.
        self.cluster.gnt("gnt-cluster", "modify", "--ipolicy-vcpu-ratio", "64")
        for number in range(1, INSTANCES + 1):
            self.cluster.add_instance(
                f"instance{number}", "-t", "sharedfile", "-s", "16M", "-B", f"memory={64 * number}M,vcpus=1", "-n", "node1"
            )
        self.cluster.gnt("gnt-instance", "startup", "--force-multiple", "instance1", "instance5")
        self.compare_with_htools()
        self.fail_a_job()
        self.drain_with_units_rules_and_search()
        self.restart_is_announced()
        self.squeeze()


if __name__ == "__main__":
    sys.exit(test_on_cluster(INSTANCES, Live))
