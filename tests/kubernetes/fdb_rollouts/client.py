# SPDX-License-Identifier: BSD-2-Clause
"""A client that commits and reads all the time. Each transaction also reads the system keys that show what the operator has done."""
import dataclasses
import itertools
import random
import time

from fdb_binding import Transaction

BATCHES, KEYS_PER_BATCH, VALUE_BYTES = 40, 25, 4000
INTERVAL_SECONDS = 0.2


@dataclasses.dataclass
class Sample:
    time: float  # When the commit was acknowledged.
    epoch: bytes  # Every recovery changes it.
    exclusions: set
    connection_string: str
    regions: dict


class Client:
    def __init__(self, database):
        self.database = database
        self.generator = random.Random(0)
        self.committed = {}
        self.samples = []

    def run(self):
        for batch in range(BATCHES):
            items = {b"%03d/data/%03d" % (batch, i): self.generator.randbytes(VALUE_BYTES) for i in range(KEYS_PER_BATCH)}
            self.database.transact(Transaction.write, items)
            self.committed |= items
        for number in itertools.count():
            items = {b"%03d/probe/%08d" % (number % BATCHES, number): self.generator.randbytes(16)}
            state = self.database.transact(self.probe, items)
            self.committed |= items
            self.samples.append(Sample(time.time(), *state))
            time.sleep(INTERVAL_SECONDS)

    def probe(self, transaction, items):
        key = self.generator.choice(list(self.committed))
        assert transaction.read(key) == {key: self.committed[key]}, f"the committed key {key} was lost or changed"
        transaction.write(items)
        epoch = b"".join(transaction.read(b"\xff/globals/lastEpochEnd").values())  # A new database lacks this key.
        (connection_string,) = transaction.read(b"\xff/coordinators").values()
        exclusions = {name.split(b"/")[3].decode() for name in transaction.read(b"\xff/conf/excluded") if name.count(b"/") == 3}
        return epoch, exclusions, connection_string.decode(), transaction.read(b"\xff/conf/regions")

    def lost_keys(self):
        expected, stored = dict(self.committed), {}
        for batch in range(BATCHES):
            stored |= self.database.transact(Transaction.read, b"%03d/" % batch)
        return [key for key, value in expected.items() if stored.get(key) != value]
