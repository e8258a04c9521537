# SPDX-License-Identifier: BSD-2-Clause
"""Restarts a real store with edited settings, each time on a copy of the same data."""
import contextlib
import json
import pathlib
import random
import re
import shutil
import threading

from tikv import client, servers

from .edits import DATA_DIRECTORY, SIZES

# These settings make a start cheap, and let it succeed under a low limit of open files.
BASE = {"rocksdb.max-open-files": 256, "raftdb.max-open-files": 256, "storage.reserve-space": "0MB", "storage.reserve-raft-space": "0MB",
        "storage.scheduler-concurrency": 2048, "storage.txn-status-cache-capacity": 51200, "log.level": "error"}
CPUS = 2
START_SECONDS, PATIENCE_SECONDS = 120, 60
# An extreme value must not exhaust the machine, so the test ends such a server as a container's limits would.
MOST_KIB, MOST_THREADS = 4 << 20, 3000
# Titan keeps the largest value in a blob file.
VALUES = {b"key-%d" % size: random.Random(size).randbytes(size) for size in (10, 2000, 40000)}


class Store:
    def __init__(self, pd, tikv):
        self.pd, self.tikv = pd, tikv
        tikv.environment["TIKV_CPU_CORES_QUOTA"] = str(CPUS)

    def prepare(self, base):
        """Writes and saves the data. Returns what htidb must know of the server, and the configuration that the server reports."""
        self.pd.start()
        self.tikv.start(base)
        with contextlib.closing(client.Client(self.pd)) as session:
            for key, value in VALUES.items():
                session.put(key, value)
            session.compact(self.tikv.address)
        config = servers.flatten(json.loads(self.tikv.status("config?full=true").replace(str(self.tikv.data), DATA_DIRECTORY)))
        for server in (self.tikv, self.pd):
            server.stop()
            shutil.copytree(server.data, server.directory / "saved")
        # TiKV gives its block cache 45 % of the memory that it sees.
        count, unit = re.fullmatch(r"(\d+)(\D+)", config["storage.block-cache.capacity"]).groups()
        limits = {"cpu": str(CPUS), "memory": f"{round(int(count) * SIZES[unit] / 0.45 / 2**20)}Mi"}
        return {"version": servers.installed_version(), "limits": limits, "base": base}, config

    def failure_with(self, config):
        """Returns why the store does not work with this configuration, or None."""
        restore(self.tikv)
        if not self.pd.is_running():
            restore(self.pd)
            self.pd.start()
        known = self.labels_and_regions()
        self.tikv.start(servers.to_toml(config).replace(DATA_DIRECTORY, str(self.tikv.data)), wait=False)
        finished = threading.Event()
        guard = threading.Thread(target=self.enforce_limits, args=(finished,))
        guard.start()
        try:
            self.tikv.wait_until_ready(START_SECONDS)
            return self.read_and_write() or self.exit_reason()
        except (servers.Exited, TimeoutError, client.RequestFailed) as error:
            return self.exit_reason() or str(error).replace(str(self.tikv.directory), ".")
        finally:
            finished.set()
            guard.join()
            self.tikv.kill()
            # PD must not remember a label or a split that the next copy of the store lacks.
            if self.labels_and_regions() != known:
                self.pd.kill()

    def labels_and_regions(self):
        return self.pd.stores()[0]["store"].get("labels"), self.pd.api("regions")["count"]

    def exit_reason(self):
        """TiKV can exit before its logger has written the reason, and the last line is then about something else."""
        line = self.tikv.fatal_line()
        return f"exit status {self.tikv.process.returncode}" if line and "[ERROR]" in line else line

    def read_and_write(self):
        with contextlib.closing(client.Client(self.pd, PATIENCE_SECONDS)) as session:
            for key, value in VALUES.items():
                session.put(b"new-" + key, value)
                if session.get(key) != value or session.get(b"new-" + key) != value:
                    return "a value is lost"
        return None

    def enforce_limits(self, finished):
        while not finished.wait(0.1):
            with contextlib.suppress(OSError):
                status = dict(re.findall(r"(\w+):\s+(\d+)", pathlib.Path(f"/proc/{self.tikv.process.pid}/status").read_text()))
                if int(status.get("VmRSS", 0)) > MOST_KIB or int(status.get("Threads", 0)) > MOST_THREADS:
                    self.tikv.process.kill()


def restore(server):
    shutil.rmtree(server.data)
    shutil.copytree(server.directory / "saved", server.data)


@contextlib.contextmanager
def created(directory):
    with servers.Pd(directory / "pd", {"replication.max-replicas": 1, "log.level": "warn"}) as pd, servers.Tikv(directory / "tikv", pd) as tikv:
        yield Store(pd, tikv)
