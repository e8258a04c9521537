# SPDX-License-Identifier: BSD-2-Clause
"""Runs pods as fdbserver processes. Each pod has a loopback address and a tmpfs, in the namespaces of one scenario."""
import ctypes.util
import itertools
import os
import pathlib
import re
import shutil
import subprocess
import threading
import time

from .spec import DATA_CENTERS, HALL_VARIABLE

NODES = 48  # Enough for every pod and its replacement to have a node of its own.
PREFIXES = ("", *(f"{name}-" for name in DATA_CENTERS))
CLASSES = ("storage", "log", "stateless")
# The PID namespace ends all servers together with their scenario, however that ends.
UNSHARE = ["unshare", *([] if os.geteuid() == 0 else ["--map-root-user"]), "--net", "--mount", "--pid", "--mount-proc", "--kill-child"]


def find_program(name):
    return shutil.which(name, path=os.pathsep.join([os.environ["PATH"], "/usr/sbin", "/sbin"]))


def find_library():
    """Returns the client library, which is in the same package as fdbcli."""
    beside = pathlib.Path(find_program("fdbcli")).resolve().parents[1] / "lib" / "libfdb_c.so"
    return str(beside) if beside.exists() else ctypes.util.find_library("fdb_c")


def installed_version():
    return re.search(r"\(v(\d+\.\d+\.\d+)", subprocess.check_output([find_program("fdbserver"), "--version"], text=True))[1]


def mount(*arguments):
    subprocess.run(["mount", "--no-mtab", *arguments], check=True)


def split_name(name):
    """Returns the prefix, the class and the number of a process group."""
    return re.fullmatch(r"(.*-|)(\w+)-(\d+)", name).groups()


def ip_of(name):
    prefix, process_class, number = split_name(name)
    return f"127.{1 + PREFIXES.index(prefix)}.{CLASSES.index(process_class)}.{number}"


def dns_of(name):
    service = f"shop-{split_name(name)[0]}".rstrip("-")
    return f"shop-{name}.{service}.db.svc.cluster.local"


def hall_of(node):
    return f"az{1 + int(node.removeprefix('node-')) % 3}"


class Pod:
    """A process group. Its processes restart when they exit, as they do under the monitor."""

    def __init__(self, name, node, root, spec):
        self.name, self.node, self.process_class = name, node, split_name(name)[1]
        self.data_center, self.cluster_name = spec.data_center, spec.cluster_name()
        self.site = hall_of(node) if spec.topology == "halls" else spec.data_center
        self.is_evicted = False
        self.ip, self.dns = ip_of(name), dns_of(name)
        self.root = root / name
        self.disk = self.root / "var/fdb/data"
        self.seed_file = root / "var/dynamic-conf/fdb.cluster"
        self.disk_kib = spec.disk_kib(self.process_class)
        self.servers = spec.servers_per_pod if self.process_class == "storage" else 1
        self.parameters, self.cpus = spec.parameters, spec.cpus(self.process_class)
        self.down_since = self.marked_at = None  # Unix times.
        self._processes = {}
        self._not_before = {}
        self._lock = threading.Lock()
        self.disk.mkdir(parents=True, exist_ok=True)
        (self.root / "var/log/fdb-trace-logs").mkdir(parents=True, exist_ok=True)
        mount("-t", "tmpfs", "-o", f"size={self.disk_kib}k", "tmpfs", self.disk)

    def addresses(self):
        return [f"{self.ip}:{4501 + 2 * index}" for index in range(self.servers)]

    def expanded_parameters(self):
        return [parameter.replace(HALL_VARIABLE, self.site) for parameter in self.parameters]

    def pids(self):
        with self._lock:
            return [process.pid for process in self._processes.values()]

    def start(self, spec):
        with self._lock:
            self.parameters, self.down_since, self.is_evicted = spec.parameters, None, False
            self.cpus = spec.cpus(self.process_class)
            for number in range(1, self.servers + 1):
                self._spawn(number)

    def stop(self):
        with self._lock:
            for process in self._processes.values():
                process.kill()
                process.wait()
            self._processes.clear()
            self.down_since = self.down_since or time.time()

    def restart_exited(self):
        with self._lock:
            for number, process in self._processes.items():
                if process.poll() is not None and time.monotonic() > self._not_before[number]:
                    self._spawn(number)

    def resize(self, kib):
        mount("-o", f"remount,size={kib}k", self.disk)
        self.disk_kib = kib

    def used_kib(self):
        return shutil.disk_usage(self.disk).used // 1024

    def has_storage_files(self):
        return any(self.disk.glob("*/storage-*"))

    def _spawn(self, number):
        address = f"[{self.ip}]:{4499 + 2 * number}"
        options = [f"cluster_file={self.disk}/fdb.cluster", f"seed_cluster_file={self.seed_file}", f"public_address={address}",
                   f"class={self.process_class}", f"logdir={self.root}/var/log/fdb-trace-logs", f"loggroup={self.cluster_name}",
                   f"datadir={self.disk}/{number}", f"locality_process_id={self.name}-{number}", f"locality_instance_id={self.name}",
                   f"locality_machineid={self.node}", f"locality_zoneid={self.node}", f"listen_address={address}", *self.expanded_parameters(),
                   *([f"locality_dcid={self.data_center}"] if self.data_center else []), f"locality_dns_name={self.dns}"]
        self._not_before[number] = time.monotonic() + 5
        self._processes[number] = subprocess.Popen(["/usr/bin/fdbserver", *(f"--{option}" for option in options)], cwd=self.root,
                                                   executable=find_program("fdbserver"), stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL)


class Servers:
    """The pods of one cluster, each on its own node. Use it only in a process that UNSHARE has started."""

    def __init__(self, root):
        assert os.getpid() == 1, "the scenario must have its own namespaces"
        self.root = root
        self.pods = {}
        self._nodes = (f"node-{number}" for number in itertools.count(1))
        subprocess.run([find_program("ip"), "link", "set", "lo", "up"], check=True)
        mount("-t", "tmpfs", "tmpfs", root)
        # fdbserver keeps its machine ID in shared memory.
        mount("-t", "tmpfs", "tmpfs", "/dev/shm")
        names = [f"{prefix}{process_class}-{number}" for prefix in PREFIXES for process_class in CLASSES for number in range(1, NODES)]
        (root / "hosts").write_text("127.0.0.1 localhost\n" + "".join(f"{ip_of(name)} {dns_of(name)}\n" for name in names))
        mount("--bind", root / "hosts", "/etc/hosts")
        self.cluster_file = root / "var/dynamic-conf/fdb.cluster"
        self.cluster_file.parent.mkdir(parents=True)

    def add(self, name, spec):
        # Other threads iterate over the pods, so the dictionary is replaced instead of changed.
        self.pods = self.pods | {name: Pod(name, next(self._nodes), self.root, spec)}
        return self.pods[name]

    def remove(self, pod):
        self.pods = {name: other for name, other in self.pods.items() if other is not pod}
        pod.stop()

    def running(self, process_class=None):
        return [pod for pod in self.pods.values() if not pod.down_since and process_class in (None, pod.process_class)]

    def owned_by(self, spec):
        return [pod for pod in self.pods.values() if pod.data_center == spec.data_center]

    def choose_coordinators(self, spec):
        """Like the operator, it takes at most three from a data hall or a data center."""
        pods = []
        for pod in self.running("log") + self.running("storage"):
            if not pod.marked_at and (not pod.site or sum(other.site == pod.site for other in pods) < 3):
                pods.append(pod)
        return [f"{pod.dns}:4501" for pod in pods[:spec.coordinators()]]

    def fdbcli(self, command):
        """Returns whether the command succeeded, and its output."""
        try:
            done = subprocess.run([find_program("fdbcli"), "-C", self.cluster_file, "--exec", command], text=True, timeout=60, check=False,
                                  stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        except subprocess.TimeoutExpired:
            return False, "no response within 60 s"
        return done.returncode == 0, self.scrub(done.stdout.strip())

    def scrub(self, text):
        """Replaces the paths of this machine with the paths inside a pod."""
        return re.sub(re.escape(str(self.root)) + r"(/[a-z0-9-]+-\d+)?", "", text)
