# SPDX-License-Identifier: BSD-2-Clause
"""The application: for each Region, a thread writes a new key and reads it back, every few seconds.

Pauses are counted in the ticks of cluster.py, so that a starved machine does not look like a stalled database."""
import itertools
import threading
import time

from . import client

SPLIT_KEYS = [b"b", b"c", b"d"]
# PD creates the last four Regions itself, at the bounds of the default keyspace.
PREFIXES = [b"a", *SPLIT_KEYS, b"r\0\0\0", b"s", b"x\0\0\0", b"y"]
REGIONS = len(PREFIXES)
INTERVAL_SECONDS = 2


def value_of(key):
    return key[::-1] * 8


class Writer(threading.Thread):
    def __init__(self, pd, prefix):
        super().__init__(daemon=True)
        self.client, self.prefix = client.Client(pd, patience_seconds=0, timeout_seconds=5), prefix
        self.acknowledged, self.misread = [], []
        self.last_success_began, self.paused_ticks, self.failures = 0, 0, []
        self.start()

    def run(self):
        for number in itertools.count():
            key, began = self.prefix + b"-%06d" % number, time.monotonic()
            try:
                self.client.put(key, value_of(key))
                self.acknowledged.append(key)
                if self.client.get(key) != value_of(key):
                    self.misread.append(key)
                self.last_success_began, self.paused_ticks, self.failures = began, 0, []
            except client.RequestFailed as failure:
                self.failures.append(failure.kind)
            time.sleep(INTERVAL_SECONDS)


class Workload:
    def __init__(self, pd):
        self.pd, self.writers, self.longest_pause_ticks = pd, [Writer(pd, prefix) for prefix in PREFIXES], 0

    def tick(self):
        for writer in self.writers:
            assert writer.is_alive(), "a thread of the client has crashed"
            writer.paused_ticks += 1
            self.longest_pause_ticks = max(self.longest_pause_ticks, writer.paused_ticks)

    def forget_pauses(self):
        self.longest_pause_ticks = 0
        for writer in self.writers:
            writer.paused_ticks = 0

    def failures_lasting(self, ticks):
        """Returns the latest kinds of failure of the Regions that have paused for so long."""
        return sorted({kind for writer in self.writers if writer.paused_ticks >= ticks for kind in writer.failures[-1:]})

    def has_succeeded_since(self, moment):
        return all(writer.last_success_began > moment for writer in self.writers)

    def acknowledged(self):
        return [key for writer in self.writers for key in writer.acknowledged]

    def count_lost_keys(self):
        reader = client.Client(self.pd)
        lost = {key for key in self.acknowledged() if reader.get(key) != value_of(key)}
        return len(lost.union(*(writer.misread for writer in self.writers)))
