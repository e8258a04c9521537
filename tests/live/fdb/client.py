# SPDX-License-Identifier: BSD-2-Clause
"""A client that commits and reads across the whole key range, and remembers what the database has acknowledged."""
import collections
import itertools
import random
import time

from fdb_binding import FdbError, Transaction

from . import scale

# Small keys between the large values. Even the smallest shard has one.
PROBES = [b"%05d/probe" % index for index in range(0, scale.VALUES, 4)]
SMALL_KEYS = [b"%05d/small/%d" % (index % scale.VALUES, index) for index in range(scale.SMALL_PAIRS)]
LONG_PAUSE_SECONDS = 3
WRITERS = 3  # With several commits in flight, the write rate does not depend on their latency.


def batches(keys, size):
    """Splits the keys so that each batch is spread over the whole range."""
    count = -(-len(keys) // size)
    return [keys[start::count] for start in range(count)]


class Client:
    def __init__(self, connection, clock, has_small_pairs):
        self._connection, self._clock = connection, clock
        rng = random.Random(0)
        self._expected = dict.fromkeys(PROBES, b"probe") | {b"%05d" % index: rng.randbytes(scale.VALUE_BYTES) for index in range(scale.VALUES)}
        self._small_keys = sorted(SMALL_KEYS) if has_small_pairs else []
        self._expected |= dict.fromkeys(self._small_keys[::300], b"small")
        self._waiting_since = None
        self.writes = []  # The monotonic time of each commit of the write load.
        self.requested = collections.deque()  # Batches of keys that are read without a rest.
        self.lost = set()
        self._commits = 0
        self.longest_pause = 0.0
        self.long_pauses = 0
        self.operation = "commit"

    def pause(self):
        """The seconds for which the current transaction has been tried."""
        since = self._waiting_since
        return 0 if since is None else self._clock.now - since

    def request_probes(self):
        self.requested.extend(batches(PROBES, 30))

    def request_all_keys(self):
        self.requested.extend(batches(list(self._expected), 30))

    def load(self):
        for keys in batches(list(self._expected), 10):
            self._transact([], {key: self._expected[key] for key in keys})
        for start in range(0, len(self._small_keys), 1000):
            self._connection.transact(Transaction.write, dict.fromkeys(self._small_keys[start:start + 1000], b"small"))

    def write_steadily(self, rate, writer):
        """Rewrites the large values, so that the logs grow and the data does not. All writers together write `rate` bytes per second."""
        interval = scale.VALUE_BYTES / rate
        due = time.monotonic() + writer * interval
        for index in itertools.count(writer, WRITERS):
            time.sleep(max(0, due - time.monotonic()))
            key = b"%05d" % (index * 191 % scale.VALUES)  # The stride spreads consecutive writes over the shards.
            self._connection.transact(Transaction.write, {key: self._expected[key]})
            self.writes.append(time.monotonic())
            # A burst after a pause would falsify the rate in the status.
            due = max(due + WRITERS * interval, time.monotonic() - 0.5)

    def run(self):
        rng = random.Random(0)
        routine = itertools.cycle(batches(PROBES, 5))
        while True:
            write = {b"%05d/%d" % (rng.randrange(scale.VALUES), self._commits): rng.randbytes(8)}
            if self.requested:
                self._transact(self.requested[0], write)
                self.requested.popleft()
            else:
                self._transact(next(routine), write)
                time.sleep(1.5)
            self._commits += 1

    def _transact(self, keys, writes):
        """Retries with the same keys, so that one unreadable shard stalls the client."""
        self._waiting_since = self._clock.now
        while True:
            try:
                self.operation = "commit"
                self._connection.transact(Transaction.write, writes, seconds=5)
                self._expected.update(writes)
                self.operation = "read"
                values = self._connection.transact(Transaction.get, keys, seconds=5)
                self.lost.update(key for key, value in zip(keys, values, strict=True) if value != self._expected[key])
                break
            except FdbError:
                time.sleep(0.3)
        self.long_pauses += self.pause() > LONG_PAUSE_SECONDS
        self.longest_pause = max(self.longest_pause, self.pause())
        self._waiting_since = None
