# SPDX-License-Identifier: BSD-2-Clause
"""The cluster of vm-cluster: commands on its nodes, and its true state as Ganeti, LVM and DRBD report it."""
import os
import pathlib
import re
import shlex
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

VM_CLUSTER = pathlib.Path(__file__).resolve().parents[1] / "vm-cluster"
DIRECTORY = pathlib.Path(os.environ.get("VM_CLUSTER_DIR", "/var/tmp/vm-cluster"))
GUESTS = (1, 2, 3, 4)
CANDIDATES = (5, 6)
NODES = GUESTS + CANDIDATES
PATIENCE_S = 1200
STORAGE_FILE = "/var/lib/ballast/LOCAL.data"


class Failure(Exception):
    """A scenario cannot go on."""


def require(condition, text):
    if not condition:
        raise Failure(text)


def say(text):
    print(f"  {time.strftime('%T')} {text}", flush=True)


def name_of(node):
    return f"node{node}.example"


def number_of(name):
    return int(re.search(r"\d+", name)[0])


def snapshot_rows(text, section):
    return [line.split("|") for line in text.split("\n\n")[section].splitlines()]


def free_mib_in(snapshot):
    """The free space of each (node, volume group)."""
    units = [(number_of(row[0]), unit.split(",")) for row in snapshot_rows(snapshot, 1) for column in row[15:16] for unit in column.split(";") if unit]
    return {(node, unit[3]): int(unit[0]) for node, unit in units if unit[2] == "lvm-vg"}


class Process:
    """A shell command on a node. wait() sets `status` and `output`, and appends both to the file commands.log."""

    def __init__(self, node, command):
        self.node, self.command, self.started = node, command, time.monotonic()
        self.status, self.output = None, ""
        self.ssh = subprocess.Popen([VM_CLUSTER, "run", str(node), command], text=True, stdin=subprocess.DEVNULL,
                                    stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def is_running(self):
        return self.ssh.poll() is None

    def wait(self, is_logged=True):
        try:
            self.output = self.ssh.communicate(timeout=PATIENCE_S)[0]
        except subprocess.TimeoutExpired:
            raise Failure(f"'{self.command}' did not end within {PATIENCE_S} s") from None
        self.status = self.ssh.returncode
        if is_logged:
            with (DIRECTORY / "commands.log").open("a") as log:
                log.write(f"{time.strftime('%T')} ({time.monotonic() - self.started:.0f} s) {self}\n")
        return self

    def __str__(self):
        return f"node{self.node}# {self.command}\n{self.output}[status {self.status}]"


class Cluster:
    def __init__(self):
        self.master, self.powered_off = CANDIDATES[0], set()

    @staticmethod
    def control(*words):
        done = subprocess.run([VM_CLUSTER, *map(str, words)], stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, check=False)
        require(done.returncode == 0, f"vm-cluster {words[0]} failed")

    def open(self):
        """Starts the cluster, unless an earlier run has kept it."""
        if not (DIRECTORY / "disks").exists():
            self.control("up")
        (DIRECTORY / "commands.log").write_text("")
        self.master = number_of(self.must("cat /var/lib/ganeti/ssconf_master_node"))

    def start(self, command, node=None):
        return Process(node or self.master, command)

    def run(self, command, node=None):
        return self.start(command, node).wait()

    def must(self, command, node=None):
        done = self.run(command, node)
        require(done.status == 0, str(done))
        return done.output

    def on_each(self, command, nodes=GUESTS):
        """The output of a command on each of the nodes that have power."""
        nodes = [node for node in nodes if node not in self.powered_off]
        with ThreadPoolExecutor() as pool:
            return dict(zip(nodes, pool.map(lambda node: self.must(command, node), nodes), strict=True))

    def power_off(self, node):
        self.control("stop-node", node)
        self.powered_off.add(node)

    def power_on(self):
        while self.powered_off:
            self.control("start-node", self.powered_off.pop())

    def fail_master_over(self):
        self.master = next(node for node in CANDIDATES if node != self.master)
        self.must("gnt-cluster master-failover")

    def add_instance(self, name, options):
        return self.run(f"gnt-instance add -o noop+default --no-name-check --no-ip-check --no-nics {options} {name}")

    def remove_instance(self, name):
        self.must(f"gnt-instance remove -f --shutdown-timeout=0 {name}")

    def clear(self):
        """Removes every instance and every logical volume."""
        with ThreadPoolExecutor(2) as pool:
            list(pool.map(self.remove_instance, self.placement()))
        self.on_each("lvremove -qf $(vgs --noheadings -o vg_name)")

    def placement(self):
        """For each instance, its primary node and then its secondary node, if any."""
        rows = (line.split() for line in self.must("gnt-instance list --no-headers -o name,pnode,snodes").splitlines())
        return {name: tuple(map(number_of, nodes)) for name, *nodes in rows}

    def free_mib(self):
        """The free space of each (node, volume group), from vgs."""
        listed = self.on_each("vgs --noheadings --nosuffix --units m -o vg_name,vg_free")
        return {(node, group): int(float(free)) for node, text in listed.items() for group, free in map(str.split, text.splitlines())}

    def computed_free_mib(self, options):
        """The same, as hbal computes it. It saves nothing if the cluster has no instance."""
        self.must(f"rm -f seen.original && hbal -L -l 0 -S seen {options}")
        return free_mib_in(self.must("cat seen.original"))

    def require_true_free_space(self, options=f"--storage-from={STORAGE_FILE}"):
        """By default, this checks what hail computes from the storage file. Without the option, hbal would query the nodes."""
        real, computed = self.free_mib(), self.computed_free_mib(options)
        require(computed == real, f"hbal computes the free space {computed}, but vgs shows {real}")
        return real

    def mirrors(self):
        """For each node, the connection state and the disk states of its DRBD devices."""
        return {node: re.findall(r"cs:(\w+) ro:\S+ ds:(\S+)", text) for node, text in self.on_each("cat /proc/drbd").items()}

    def control_sync(self, verb):
        """Pauses or resumes the copies of all DRBD devices. drbdsetup fails for a device that is already in that state."""
        self.on_each(f"for minor in $(awk -F: '/ ds:/ {{print $1}}' /proc/drbd); do drbdsetup {verb}-sync $minor || true; done")

    def running_opcodes(self, logged=""):
        """The instance of each running opcode that has logged this text. Reading the queue is much cheaper than gnt-job."""
        query = '.ops[] | select(.status == "running" and (.log | tostring | contains($text))) | .input.instance_name // empty'
        command = f"grep -l '\"running\"' /var/lib/ganeti/queue/job-* | xargs -r jq -r --arg text {shlex.quote(logged)} {shlex.quote(query)}"
        return self.start(f"exec 2>/dev/null; {command}").wait(is_logged=False).output.split()  # temporary files come and go

    def has_jobs(self):
        return bool({"queued", "waiting", "running"} & set(self.must("gnt-job list --no-headers -o status").split()))

    def wait_for_jobs(self):
        limit = time.monotonic() + PATIENCE_S
        while self.has_jobs():
            require(time.monotonic() < limit, "a Ganeti job does not end")
            time.sleep(5)
