# SPDX-License-Identifier: BSD-2-Clause
"""Runs the installed pd-server and tikv-server on loopback, with the flags of TiDB Operator's start scripts.

    with Pd(root / "pd") as pd, Tikv(root / "tikv", pd, config) as tikv:
        pd.start()
        tikv.start()
        tikv.restart(other_config)  # This raises Exited, with the fatal log line, if TiKV rejects the settings.

A configuration is TOML text, or a dict whose keys may be nested or dotted. TiKV gets exactly the given configuration. A server keeps its
ports and data across restarts, and nothing restarts it by itself. A test that runs under UNSHARE, and calls enable_loopback(), can reach
no other host, whatever the settings say."""
import json
import os
import pathlib
import random
import re
import shutil
import socket
import subprocess
import time
import urllib.request

import harness

# The PID namespace ends all servers together with their scenario, however that ends.
UNSHARE = ["unshare", *([] if os.geteuid() == 0 else ["--map-root-user"]), "--net", "--mount", "--pid", "--mount-proc", "--kill-child"]
START_SECONDS, GRACE_SECONDS = 180, 30
PD_CONFIG = {"dashboard.enable-telemetry": False, "pd-server.dashboard-address": "none",
             # A busy machine must not cost the only member its leadership.
             "lease": 60}
HTTP = urllib.request.build_opener(urllib.request.ProxyHandler({}))


class Exited(Exception):
    """A server exited while it started. The message is its fatal log line."""


def require_programs():
    missing = [name for name in ("tikv-server", "pd-server", "pd-ctl") if not shutil.which(name)]
    if missing:
        harness.skip(f"needs {', '.join(missing)} on PATH. Install TiUP (https://tiup.io), run `tiup install tikv:v8.5.5 pd:v8.5.5 ctl:v8.5.5`, "
                     "and add the directories ~/.tiup/components/{tikv,pd,ctl}/v8.5.5 to PATH.")


def find_program(name):
    return shutil.which(name, path=os.pathsep.join([os.environ["PATH"], "/usr/sbin", "/sbin"]))


def require_namespaces():
    if not (find_program("ip") and find_program("unshare")):
        harness.skip("needs ip and unshare. Install the packages iproute2 and util-linux.")
    if subprocess.run([*UNSHARE, "true"], check=False).returncode:
        harness.skip("cannot create network, mount and PID namespaces. Run the test as root.")


def enable_loopback():
    subprocess.run([find_program("ip"), "link", "set", "lo", "up"], check=True)


def installed_version():
    """Returns TiKV's release, such as "8.5.5"."""
    return re.search(r"Release Version:\s*v?(\d+\.\d+\.\d+)", subprocess.check_output(["tikv-server", "--version"], text=True))[1]


def flatten(config, prefix=""):
    flat = {}
    for key, value in config.items():
        flat |= flatten(value, f"{prefix}{key}.") if isinstance(value, dict) else {prefix + key: value}
    return flat


def to_toml(config):
    if isinstance(config, str):
        return config
    tables = {}
    for path, value in flatten(config).items():
        table, _, key = path.rpartition(".")
        tables.setdefault(table, []).append(f"{key} = {json.dumps(value)}\n")
    return "".join((f"[{table}]\n" if table else "") + "".join(lines) for table, lines in sorted(tables.items()))


def fetch(url, body=None, method=None):
    with HTTP.open(urllib.request.Request(url, None if body is None else json.dumps(body).encode(), method=method), timeout=30) as response:
        return response.read().decode()


class Server:
    """`directory` holds the configuration file, the log of all starts, and the data in data/."""

    def __init__(self, directory, config, host):
        self.directory, self.config, self.host = pathlib.Path(directory).resolve(), config, host
        self.data, self.config_file, self.log_file = (self.directory / name for name in ("data", "config.toml", "log.txt"))
        self.data.mkdir(parents=True, exist_ok=True)
        self.process, self.log_offset, self.port_locks = None, 0, []
        # No proxy or cloud credentials of the user reach the server.
        self.environment = {"PATH": os.environ["PATH"], "HOME": str(self.directory), "TMPDIR": str(self.directory), "TZ": "UTC"}

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.kill()
        for lock in self.port_locks:
            lock.close()

    def free_port(self):
        """The port stays free during a restart: it is below the ephemeral range, and a UDP socket reserves its number against other tests."""
        for port in random.SystemRandom().sample(range(21000, 32000), 100):
            lock = socket.socket(type=socket.SOCK_DGRAM)
            try:
                lock.bind(("127.0.0.1", port))
                socket.create_server(("127.0.0.1", port)).close()
            except OSError:
                lock.close()
            else:
                self.port_locks.append(lock)
                return port
        raise OSError("found no free port on 127.0.0.1")

    def start(self, config=None, wait=True):
        assert not self.is_running()
        self.config = self.config if config is None else config
        self.config_file.write_text(to_toml(self.config))
        with open(self.log_file, "ab") as log:
            self.log_offset = log.tell()
            self.process = subprocess.Popen(self.command(), stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd=self.directory, env=self.environment)
        if wait:
            self.wait_until_ready()

    def wait_until_ready(self, seconds=START_SECONDS):
        """Raises Exited or TimeoutError."""
        deadline = time.monotonic() + seconds
        while self.is_running():
            try:
                return self.probe()
            except OSError as error:
                if time.monotonic() > deadline:
                    raise TimeoutError(f"{self.directory.name} is not ready after {seconds} s") from error
                time.sleep(0.25)
        raise Exited(self.fatal_line())

    def is_running(self):
        return self.process is not None and self.process.poll() is None

    def stop(self):
        """Ends the server as the kubelet does."""
        if self.is_running():
            self.process.terminate()
            try:
                self.process.wait(GRACE_SECONDS)
            except subprocess.TimeoutExpired:
                self.kill()

    def kill(self):
        if self.is_running():
            self.process.kill()
            self.process.wait()

    def restart(self, config=None, wait=True):
        self.stop()
        self.start(config, wait)

    def log(self):
        """Returns the output since the last start."""
        return self.log_file.read_bytes()[self.log_offset:].decode(errors="replace")

    def fatal_line(self):
        """Returns why the server exited, without the time and the directory, or None if it has not exited."""
        if self.process is None or self.is_running():
            return None
        log = self.log().replace(str(self.directory), ".").strip()
        # Before its logger is set up, TiKV panics or prints a plain last line.
        found = re.search(r'\[FATAL\] (?:\[\S+\] )?(.*)', log) or re.search(r"panicked at .*:\n(.*)", log) or re.search(r'(.*"FATAL".*)', log)
        line = found[1] if found else log.rpartition("\n")[2]
        return line.partition(" [backtrace=")[0][:1000] or f"exit status {self.process.returncode}"


class Pd(Server):
    """The only member of a PD cluster. A dict adds to PD_CONFIG. `host` is the advertised name, which must resolve to 127.0.0.1."""

    def __init__(self, directory, config=None, name="pd", host="127.0.0.1"):
        super().__init__(directory, config if isinstance(config, str) else PD_CONFIG | flatten(config or {}), host)
        self.name, self.port, self.peer_port = name, self.free_port(), self.free_port()
        self.url = f"http://127.0.0.1:{self.port}"

    def command(self):
        peer_url = f"http://{self.host}:{self.peer_port}"
        return ["pd-server", f"--data-dir={self.data}", f"--name={self.name}", f"--peer-urls=http://127.0.0.1:{self.peer_port}",
                f"--advertise-peer-urls={peer_url}", f"--client-urls={self.url}", f"--advertise-client-urls=http://{self.host}:{self.port}",
                f"--config={self.config_file}", f"--initial-cluster={self.name}={peer_url}"]

    def probe(self):
        if not (self.api("leader") or {}).get("name"):
            raise ConnectionError("PD has no leader")

    def api(self, path, body=None, method=None):
        """Calls /pd/api/v1/PATH, by POST if there is a body. Every failure is an OSError."""
        return json.loads(fetch(f"{self.url}/pd/api/v1/{path}", body, method) or "null")

    def stores(self):
        return self.api("stores")["stores"]

    def ctl(self, *words):
        """Returns the output of pd-ctl, which exits with 0 after most errors."""
        return subprocess.run(["pd-ctl", "-u", self.url, *map(str, words)], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              text=True, env=self.environment, timeout=120, check=True).stdout


class Tikv(Server):
    """A store. `capacity` is the operator's rendering of limits.storage, such as "10GB", and `labels` is a dict. Both apply at the next start."""

    def __init__(self, directory, pd, config="", capacity="0", labels=None, host="127.0.0.1"):
        super().__init__(directory, config, host)
        self.pd, self.capacity, self.labels = pd, capacity, labels or {}
        self.port, self.status_port = self.free_port(), self.free_port()
        self.address = f"{host}:{self.port}"

    def command(self):
        labels = ["--labels", ",".join(f"{key}={value}" for key, value in self.labels.items())] if self.labels else []
        return ["tikv-server", f"--pd={self.pd.url}", f"--advertise-addr={self.address}", f"--addr=127.0.0.1:{self.port}",
                f"--status-addr=127.0.0.1:{self.status_port}", f"--data-dir={self.data}", f"--capacity={self.capacity}",
                f"--config={self.config_file}", *labels]

    def probe(self):
        # The status server is the last part that TiKV starts.
        self.status("status")

    def status(self, path):
        """Returns a page of the status server, such as "config" or "metrics"."""
        return fetch(f"http://127.0.0.1:{self.status_port}/{path}")

    def store(self):
        """Returns PD's entry with the keys "store" and "status", or None if the store is unknown or a tombstone."""
        return next((entry for entry in self.pd.stores() if entry["store"]["address"] == self.address), None)
