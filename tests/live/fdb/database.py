# SPDX-License-Identifier: BSD-2-Clause
"""Watches a running database and its client, and waits for conditions."""
import json
import math
import threading
import time

import fdb_binding
from fdb_binding import FdbError, Transaction

from . import scale
from .client import PROBES, Client
from .clock import Clock
from .judge import PATIENCE_SECONDS, STALL_SECONDS
from .servers import find_library
from .status import Status

POLL_SECONDS = 3


class Harm(Exception):
    """The client has stalled, or a key is lost."""


class Refusal(Exception):
    """The database rejects a command, or the change makes no more progress."""


class Database:
    def __init__(self, servers, timeline, has_small_pairs):
        self.servers = servers
        self.clock = Clock()
        self.status = Status({})
        self._connection = fdb_binding.Database(find_library(), servers.cluster_file)
        self.client = Client(self._connection, self.clock, has_small_pairs)
        self.teams = []  # The addresses of the servers of some shards, as of read_teams().
        self._timeline = timeline
        self._started = time.monotonic()
        self._threads = []
        self._layouts = set()
        self._stored = {}
        self._progress_at = self._reacted_at = self._polled = 0
        self.begin_measurement()
        self.in_background(self._monitor)

    def in_background(self, function, *arguments):
        self._threads.append(threading.Thread(target=function, args=arguments, daemon=True))
        self._threads[-1].start()

    def note(self, text):
        print(f"{time.monotonic() - self._started:4.0f} {self.clock.now:4.0f}  {text}", file=self._timeline, flush=True)

    def begin_measurement(self):
        self._peak = (0, "")
        self._log_peak = 0
        self._generations = {self.status.cluster.get("generation")}
        self._stored_before = dict(self._stored)
        self._stored_most = {}
        self.client.longest_pause = 0

    def measurement(self):
        generations = self._generations - {None} or {0}
        moved = sum(max(0, most - self._stored_before.get(server, 0)) for server, most in self._stored_most.items())
        return {"peak_percent": round(self._peak[0], 1), "fullest_pod": self._peak[1], "moved_bytes": moved, "data_moved": moved > scale.DATA_BYTES / 10,
                "log_peak_percent": round(self._log_peak, 1),
                # A recovery raises the generation by two.
                "recoveries": (max(generations) - min(generations) + 1) // 2,
                "longest_pause_seconds": round(max(self.client.longest_pause, self.client.pause()), 1), "lost_keys": len(self.client.lost)}

    def _monitor(self):
        while True:
            pods = self.servers.running()
            self.clock.tick([pid for pod in pods for pid in pod.pids()])
            for pod in pods:
                pod.restart_exited()
                fill = 100 * pod.used_kib() / pod.disk_kib
                if fill > self._peak[0] and pod.has_storage_files():
                    self._peak = (fill, pod.name)
                if pod.process_class == "log":
                    self._log_peak = max(self._log_peak, fill)
                self._peak = max(self._peak, (self.status.memory_percent(pod), pod.name))
            time.sleep(0.5)

    def poll(self, seconds=12):
        try:
            (text,) = self._connection.transact(Transaction.get, [b"\xff\xff/status/json"], seconds=seconds)
            status = Status(json.loads(self.servers.scrub(text.decode())))
        except FdbError:
            status = Status({})
        self.status, self._polled = status, time.monotonic()
        self._generations.add(status.cluster.get("generation"))
        self._stored |= status.stored_bytes()
        for server, size in status.stored_bytes().items():
            self._stored_most[server] = max(size, self._stored_most.get(server, 0))
        # Progress is a size that a server has not had before, so a shard that moves back and forth is none.
        layout = {(server, size // 100_000) for server, size in status.stored_bytes().items()}
        if not layout <= self._layouts or time.monotonic() < self._reacted_at:
            self._layouts |= layout
            self._progress_at = self.clock.now
        self._note_status()
        return status

    def snapshot(self):
        """Returns the status that fdbcli would print. Like a user, it asks again if the cluster controller has not responded."""
        return self.status if self.poll().configuration or self.poll().configuration else self.poll(seconds=60)

    def _note_status(self):
        def describe(pod):
            stored = "".join(f"/{size / 1e6:.1f}" for size in self.status.stored_bytes(pod).values())
            if memory := self.status.memory_percent(pod):
                stored += f"/memory:{memory:.0f}%"
            return f"{pod.name}=" + ("down" if pod.down_since else f"{pod.used_kib() / pod.disk_kib:.0%}{stored}")

        status = self.status
        self.note(f"{status.state.get('name')} replicas={status.state.get('min_replicas_remaining')} generation={status.cluster.get('generation')} "
                  f"shards={status.data.get('partitions_count')} moving={status.moving_bytes()} limit={status.limit} pause={self.client.pause():.0f} "
                  f"writes={len(self.client.writes)} "
                  + " ".join(describe(pod) for pod in self.servers.pods.values() if pod.process_class != "stateless"))

    def _check_client(self):
        if not all(thread.is_alive() for thread in self._threads):
            raise RuntimeError("a thread of the harness has failed")
        if self.client.lost:
            raise Harm(f"{len(self.client.lost)} keys are lost")
        if max(self.client.pause(), self.client.longest_pause) > STALL_SECONDS:
            raise Harm(f"the client could not {self.client.operation}")

    def wait(self, condition):
        """Returns True once a new status meets the condition, or False if data has stopped moving. Raises Harm."""
        self._layouts.clear()
        self._progress_at = self.clock.now
        polls = []
        while not condition(self.poll()):
            self._check_client()
            # A request for the status can hang during a recovery, so time alone is weak evidence.
            polls = [at for at in polls if at >= self._progress_at] + ([self.clock.now] if self.status.configuration else [])
            if self.clock.now > self._progress_at + PATIENCE_SECONDS * (1 if len(polls) >= 5 else 4):
                return False
            time.sleep(POLL_SECONDS)
        return True

    def hold(self, until, condition):
        """Changes nothing until the monotonic time, or until a new status meets the condition. Raises Harm."""
        while time.monotonic() < until and not condition(self.poll()):
            self._check_client()
            time.sleep(max(0, min(2 * POLL_SECONDS, until - time.monotonic())))

    def require(self, what, condition):
        if not self.wait(condition):
            raise Refusal(f"waited in vain for {what}")

    def command(self, text):
        """Runs fdbcli. Like the operator, it tries again after an error."""
        for _ in range(4):
            succeeded, output = self.servers.fdbcli(text)
            self.note(f"fdbcli {text}: {' '.join(output.split())[:200]}")
            if succeeded:
                return
            self._check_client()
            time.sleep(POLL_SECONDS)
            self.wait(lambda status: status.recovered)
        raise Refusal(f"{text.split()[0]}: " + next((line for line in output.splitlines() if "ERROR" in line), output))

    def probe(self, all_keys=False):
        """Holds the present state until the client has committed, and has read from every shard. Raises Harm."""
        (self.client.request_all_keys if all_keys else self.client.request_probes)()
        while self.client.requested:
            self._check_client()
            time.sleep(0.2)
            if time.monotonic() > self._polled + 2 * POLL_SECONDS:
                self.poll()
        self._check_client()

    def expect_reaction(self):
        """Notes that the data distributor's timer for a failed server may have started."""
        self._reacted_at = time.monotonic() + scale.REACTION_SECONDS + 4

    def stop(self, pods):
        self.note("stop " + " ".join(pod.name for pod in pods))
        for pod in pods:
            pod.stop()
        if any(pod.has_storage_files() for pod in pods):
            self.expect_reaction()

    def start(self, pods, spec):
        self.note("start " + " ".join(pod.name for pod in pods))
        for pod in pods:
            pod.start(spec)
        if len(self.servers.running()) == len(self.servers.pods):
            self._reacted_at = 0
        self.require("the pods to report", lambda status: all(map(status.reports, pods)))

    def expire_maintenance(self):
        self._check_client()
        if zone := self.snapshot().cluster.get("maintenance_zone"):
            self.command(f"maintenance on {zone} 1")
            self.require("the end of the maintenance", lambda status: status.available and "maintenance_zone" not in status.cluster)
            self.expect_reaction()

    def holds_storage(self, pods):
        """Reads the server list, because the status omits a dead server that still owns data."""
        try:
            listed = self._connection.transact(Transaction.read, b"\xff/serverList/", seconds=5)
            return any(pod.dns.encode() in server for server in listed.values() for pod in pods)
        except FdbError:
            return True

    def read_teams(self):
        self.teams = [self._connection.transact(Transaction.addresses, key, seconds=30) for key in PROBES[::3]]

    def settle(self, until=math.inf):
        """Waits until the database has finished, or given up, what it does by itself, but not beyond the monotonic time."""
        quiet_polls = 0

        def is_settled(status):
            nonlocal quiet_polls
            down = [pod for pod in self.servers.pods.values() if pod.down_since]
            is_off = status.cluster.get("data_distribution_disabled")
            may_heal = not is_off and self.holds_storage([pod for pod in down if pod.node != status.cluster.get("maintenance_zone")])
            may_wiggle = status.configuration.get("perpetual_storage_wiggle") and not status.is_migrated()
            is_quiet = status.available and (is_off or status.moving_bytes() == 0) and not may_heal and not may_wiggle
            quiet_polls = quiet_polls + 1 if is_quiet else 0
            return (quiet_polls >= 3 and time.monotonic() > self._reacted_at) or time.monotonic() + POLL_SECONDS > until

        self.note("settled" if self.wait(is_settled) else "no more progress")
