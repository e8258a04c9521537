#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""A real Ganeti (Debian package, fake hypervisor, virtual cluster mode) in network and mount namespaces of this machine.

A cluster has a name, and lives in /var/tmp/NAME. Its allocator plugin, OS definitions, SSH keys, LVM stand-ins and /dev are private
mounts, so clusters with different names can run side by side. close() stops its daemons by process id and removes everything.

To use one by hand: ganeti_cluster.py [--name NAME] up | down | run COMMAND..."""
import argparse
import json
import os
import pathlib
import shlex
import shutil
import signal
import subprocess
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import packaged  # noqa: E402

NETWORK = "192.0.2"
SETUP = pathlib.Path("/usr/lib/ganeti/tools/vcluster-setup")
NEEDED = ["ganeti", "openssh-server", "net-tools", "iproute2"]
LIMITS = ("min:disk-size=0,cpu-count=1,disk-count=0,memory-size=1,nic-count=0,spindle-use=0/"
          "max:disk-size=1048576,cpu-count=8,disk-count=16,memory-size=32768,nic-count=8,spindle-use=12")
# For each node, the size of each volume group in MiB. xenvg is the cluster's default group. The third node has no ssd.
TWO_GROUPS = [{"xenvg": 102400, "ssd": 51200}, {"xenvg": 102400, "ssd": 51200}, {"xenvg": 409600}]
# Debian's maintainer scripts enable and start services through these programs only.
SERVICE_TOOLS = ["/usr/sbin/update-rc.d", "/usr/sbin/invoke-rc.d", "/usr/bin/deb-systemd-helper", "/usr/bin/deb-systemd-invoke"]


class Unavailable(Exception):
    """Ganeti cannot be had here; the message says why."""


def call(words, **options):
    return subprocess.run(words, capture_output=True, text=True, stdin=subprocess.DEVNULL, check=False, **options)


def must(words, **options):
    done = call(words, **options)
    if done.returncode != 0:
        raise RuntimeError(f"{' '.join(map(str, words))}: exit {done.returncode}\n{done.stdout}{done.stderr}")
    return done.stdout


def install():
    """Installs Ganeti if it is missing, without starting or enabling a service or a cron job."""
    if os.geteuid() != 0:
        raise Unavailable("needs root (network namespace, daemons)")
    if shutil.which("gnt-cluster", path=os.environ["PATH"] + ":/usr/sbin:/sbin") and shutil.which("sshd", path="/usr/sbin"):
        return
    environment = {**os.environ, "DEBIAN_FRONTEND": "noninteractive"}
    masks = "".join(f"mount --bind /bin/true {tool}; " for tool in SERVICE_TOOLS if os.path.exists(tool))
    without_services = ["unshare", "--mount", "sh", "-ec", masks + 'exec "$@"', "sh"]
    apt = ["apt-get", "install", "-y", "-qq", "--no-install-recommends", "-o", "Dpkg::Options::=--path-exclude=/etc/cron.d/*", *NEEDED]
    for words in (["apt-get", "update", "-qq"], without_services + apt):
        done = call(words, env=environment)
        if done.returncode != 0:
            raise Unavailable("the Debian package ganeti cannot be installed: " + done.stderr.strip().rpartition("\n")[2])


class GanetiCluster:
    """`volume_groups` is like TWO_GROUPS; with it, `plain` is the first disk template. `templates` enables further ones, such as ext."""

    def __init__(self, nodes=3, name="ballast-live", volume_groups=None, templates=()):
        self.nodes, self.name, self.folder = nodes, name, pathlib.Path("/var/tmp") / name
        self.volume_groups = volume_groups
        self.templates = [*(["plain"] if volume_groups else []), "file", "sharedfile", "diskless", *templates]
        self.socket = self.folder / "node1/var/run/ganeti/socket/ganeti-query"
        os.environ["PATH"] += ":/usr/sbin:/sbin"

    def command(self, *words, node="node1"):
        """The argument list that runs `words` on a node of the cluster; for call() or subprocess.Popen."""
        return ["ip", "netns", "exec", self.name, self.folder / "enter", "env", f"GANETI_ROOTDIR={self.folder / node}",
                f"GANETI_HOSTNAME={node}", *words]

    def inside(self, words, **options):
        """Runs a command in the cluster's namespaces, on no particular node. Raises if it fails."""
        return must(["ip", "netns", "exec", self.name, self.folder / "enter", *words], **options)

    def gnt(self, *words):
        """Runs a command on the master node and returns its output. Raises if it fails."""
        return must(self.command(*words), cwd=self.folder)

    def add_instance(self, name, *words):
        """Adds an instance that is stopped and has no OS and no NIC. `words` give its template, disks and node."""
        return call(self.command("gnt-instance", "add", "--no-install", "--no-start", "--no-name-check", "--no-ip-check", "--no-nics",
                                 "-o", "noop+default", *words, name))

    def open(self, instances):
        """Starts the cluster. The names instance1 to instanceN resolve, but no instance exists yet."""
        if self.folder.exists():
            self.close()
        self.folder.mkdir(parents=True)
        self.folder.chmod(0o755)
        self.make_mounts()
        self.make_network(instances)
        self.start_login()
        self.inside([SETUP, "-c", str(self.nodes), "-i", str(instances), "-p", NETWORK, "-n", "lo", "-N", "-E", self.folder],
                    cwd=self.folder)
        self.make_storage()
        self.make_os()
        self.initialise()

    def make_mounts(self):
        """Writes the script `enter`. `ip netns exec` gives each command a mount namespace, so its mounts never reach the machine."""
        mounts = {"lvm": "/sbin/lvm", "iallocators": "/usr/lib/ganeti/iallocators", "srv": "/srv", "ssh": pathlib.Path.home() / ".ssh"}
        shutil.copy(pathlib.Path(__file__).with_name("fake_lvm.py"), self.folder / "lvm")
        for name in ("iallocators", "srv", "ssh", "dev", "dev/pts", "dev/shm"):
            (self.folder / name).mkdir()
        mounts["ssh"].mkdir(mode=0o700, exist_ok=True)
        devices = ("null", "zero", "full", "random", "urandom", "tty", "ptmx", "fd", "stdin", "stdout", "stderr")
        must(["cp", "-a", *(f"/dev/{name}" for name in devices), *pathlib.Path("/dev").glob("loop*"), self.folder / "dev"])
        pairs = [(self.folder / name, target) for name, target in mounts.items()]
        pairs += [(self.folder / "lvm", "/sbin/blockdev"), ("/dev/pts", self.folder / "dev/pts"), (self.folder / "dev", "/dev")]
        lines = [shlex.join(["mount", "-n", "--rbind", str(source), str(target)]) for source, target in pairs]
        (self.folder / "enter").write_text("\n".join(["#!/bin/sh -e", *lines, 'exec "$@"\n']))
        (self.folder / "enter").chmod(0o755)
        self.use_plugin(packaged.hail())

    def make_network(self, instances):
        hosts = ["127.0.0.1 localhost", f"{NETWORK}.1 cluster"]
        hosts += [f"{NETWORK}.{9 + i} node{i}" for i in range(1, self.nodes + 1)]
        hosts += [f"{NETWORK}.{99 + i} instance{i}" for i in range(1, instances + 1)]
        own = pathlib.Path("/etc/netns") / self.name
        own.mkdir(parents=True, exist_ok=True)
        (own / "hosts").write_text("\n".join(hosts) + "\n")
        call(["ip", "netns", "add", self.name])
        self.inside(["ip", "link", "set", "lo", "up"])
        for i in range(1, self.nodes + 1):
            self.inside(["ip", "addr", "replace", f"{NETWORK}.{9 + i}/32", "dev", "lo"])
        self.inside(["ip", "route", "replace", f"{NETWORK}.0/24", "dev", "lo"])

    def start_login(self):
        """Adding a node logs in to it: a server of the namespace's own, with its own list of keys."""
        home = self.folder / "ssh"
        pathlib.Path("/run/sshd").mkdir(exist_ok=True)
        must(["ssh-keygen", "-q", "-t", "rsa", "-b", "2048", "-N", "", "-f", home / "id_rsa"])
        must(["ssh-keygen", "-q", "-t", "rsa", "-b", "2048", "-N", "", "-f", self.folder / "host_key"])
        shutil.copy(home / "id_rsa.pub", self.folder / "authorized_keys")
        self.inside(["/usr/sbin/sshd", "-h", self.folder / "host_key", "-o", f"PidFile={self.folder}/sshd.pid", "-o", "StrictModes=no",
                     "-o", "PermitRootLogin=yes", "-o", f"AuthorizedKeysFile={self.folder}/authorized_keys"])

    def make_storage(self):
        for i in range(1, self.nodes + 1):
            root = self.folder / f"node{i}"
            (root / "lvm.json").write_text(json.dumps(
                {name: {"size": size, "volumes": {}} for name, size in (self.volume_groups[i - 1] if self.volume_groups else {}).items()}))
            names = ["/srv/ganeti/file-storage", "/srv/ganeti/shared-file-storage"]
            (root / "etc/ganeti/file-storage-paths").write_text("\n".join(names) + "\n")
            for name in names:
                (root / name.lstrip("/")).mkdir(parents=True, exist_ok=True)

    def make_os(self):
        system = self.folder / "srv/ganeti/os/noop"
        system.mkdir(parents=True, exist_ok=True)
        for name, text in (("ganeti_api_version", "20\n"), ("variants.list", "default\n"), ("parameters.list", "")):
            (system / name).write_text(text)
        for name in ("create", "import", "export", "rename", "verify"):
            (system / name).write_text("#!/bin/sh\nexit 0\n")
            (system / name).chmod(0o755)

    def initialise(self):
        self.gnt("gnt-cluster", "init", "--no-etc-hosts", "--no-ssh-init", "--master-netdev=lo",
                 "--enabled-disk-templates=" + ",".join(self.templates), "--file-storage-dir=/srv/ganeti/file-storage",
                 "--shared-file-storage-dir=/srv/ganeti/shared-file-storage", "--enabled-hypervisors=fake",
                 f"--ipolicy-bounds-specs={LIMITS}", "cluster")
        self.gnt("gnt-cluster", "modify", "--default-iallocator=hail")
        for i in range(2, self.nodes + 1):
            self.gnt("gnt-node", "add", "--no-ssh-key-check", f"node{i}")

    def use_plugin(self, program):
        """From now on Ganeti calls `program` as hail."""
        link = self.folder / "iallocators/hail"
        link.unlink(missing_ok=True)
        link.symlink_to(program)

    def processes(self):
        listed = call(["ip", "netns", "pids", self.name]).stdout.split()
        return [int(pid) for pid in listed]

    def close(self):
        for sign in (signal.SIGTERM, signal.SIGKILL):
            for pid in self.processes():
                try:
                    os.kill(pid, sign)
                except ProcessLookupError:
                    pass
            time.sleep(1)
        # A failed test can leave the loop devices of its ExtStorage volumes attached.
        for volume in filter(pathlib.Path.is_file, self.folder.glob("srv/*")):
            for device in call(["losetup", "--noheadings", "--output=NAME", "--associated", volume]).stdout.split():
                call(["losetup", "--detach", device])
        call(["ip", "netns", "del", self.name])
        shutil.rmtree(pathlib.Path("/etc/netns") / self.name, ignore_errors=True)
        shutil.rmtree(self.folder, ignore_errors=True)


def test_on_cluster(instances, make_test, **shape):
    """Exit status of a live test: make_test(cluster, folder of our tools) gives what has run() and then `problems`. 77: no Ganeti here.

    `shape` goes to GanetiCluster."""
    parser = argparse.ArgumentParser()
    parser.add_argument("--bin", required=True)
    parser.add_argument("--keep", action="store_true", help="leave the cluster running")
    parser.add_argument("--name", default="ballast-live", help="name of the cluster's namespace and of its directory in /var/tmp")
    args = parser.parse_args()
    try:
        install()
    except Unavailable as why:
        print(f"skipped: {why}")
        return 77
    cluster = GanetiCluster(name=args.name, **shape)
    try:
        cluster.open(instances=instances)
        test = make_test(cluster, pathlib.Path(args.bin).absolute())
        test.run()
    finally:
        if not args.keep:
            cluster.close()
    print(f"{len(test.problems)} problems")
    return 1 if test.problems else 0


def main():
    parser = argparse.ArgumentParser(description="Starts, uses or removes a Ganeti cluster of three nodes with two volume groups.")
    parser.add_argument("--name", default="ballast-live")
    parser.add_argument("--templates", default="", help="further disk templates, separated by commas")
    parser.add_argument("verb", choices=["up", "down", "run"])
    parser.add_argument("words", nargs=argparse.REMAINDER)
    args = parser.parse_args()
    cluster = GanetiCluster(name=args.name, volume_groups=TWO_GROUPS, templates=[name for name in args.templates.split(",") if name])
    if args.verb == "run":
        return subprocess.call(cluster.command(*args.words))
    if args.verb == "down":
        cluster.close()
        return 0
    install()
    cluster.open(instances=20)
    print(f"LUXI socket: {cluster.socket}")
    return 0


if __name__ == "__main__":
    sys.exit(main())
