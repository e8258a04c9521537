# SPDX-License-Identifier: BSD-2-Clause
"""A client of TiKV's transactional API, which TiDB uses. The raw API would hide a full store, because it accepts writes until half of the
reserve is used up. Each write is a transaction of its own, with a timestamp from the clock that PD shares.

The client caches the Regions and stores from PD's HTTP API, and sends each request to the leader of the key's Region. If that store is unreachable
or is not the leader, it tries the other peers, as TiDB does; this also wakes a hibernating Region. The field numbers are those of kvrpcpb.proto,
errorpb.proto and metapb.proto. Keys and values are bytes. Each thread needs its own client."""
import time

from . import wire

REGION_ERRORS = {2: "not_leader", 3: "region_not_found", 4: "key_not_in_region", 5: "epoch_not_match", 6: "server_is_busy", 7: "stale_command",
                 9: "raft_entry_too_large", 15: "disk_full"}
TRY_NEXT_PEER = ("not_leader", "region_not_found", "unreachable", "timeout")
LATEST_VERSION, LOCK_MILLISECONDS = 2**64 - 1, 3000


class RequestFailed(Exception):
    """`kind` is a value of REGION_ERRORS, or "region_error", "error", "timeout", "unreachable" or "no_region"."""

    def __init__(self, kind, message):
        super().__init__(f"{kind}: {message}")
        self.kind = kind


def timestamp():
    return (time.time_ns() << 18) // 10**6


def memcomparable(key):
    """Returns a key in the encoding that the bounds of Regions have."""
    groups = [key[start:start + 8] for start in range(0, len(key) + 1, 8)]
    return b"".join(group.ljust(8, b"\0") + bytes([247 + len(group)]) for group in groups)


def contains(region, key):
    return bytes.fromhex(region["start_key"]) <= key and (not region["end_key"] or key < bytes.fromhex(region["end_key"]))


class Client:
    """A request is repeated for `patience_seconds`, and then raises RequestFailed. One call to a store may take `timeout_seconds`."""

    def __init__(self, pd, patience_seconds=60, timeout_seconds=10):
        self.pd, self.patience_seconds, self.timeout_seconds = pd, patience_seconds, timeout_seconds
        self.regions, self.addresses, self.connections = [], {}, {}

    def put(self, key, value):
        start = timestamp()
        response = self.request("KvPrewrite", key, {2: {2: key, 3: value}, 3: key, 4: start, 5: LOCK_MILLISECONDS, 13: True})
        # TiKV may decline to commit in one phase.
        if not response.get(4):
            self.request("KvCommit", key, {2: start, 3: key, 4: timestamp()})

    def get(self, key):
        """Returns None if the key does not exist."""
        response = self.request("KvGet", key, {2: key, 3: LATEST_VERSION})
        return None if response.get(4) else response.get(3, b"")

    def split(self, keys):
        """Starts a new Region at each key. All keys must be in one Region."""
        self.request("SplitRegion", min(keys), {3: sorted(keys)})

    def compact(self, address):
        """Makes one store write its memtable to SST files and compact them, as `tikv-ctl compact` does."""
        for column_family in (b"default", b"write"):
            self.call(address, "/debugpb.Debug/Compact", {1: 1, 2: column_family, 5: 1})

    def close(self):
        while self.connections:
            self.connections.popitem()[1].close()

    def request(self, method, key, fields):
        deadline = time.monotonic() + self.patience_seconds
        while True:
            try:
                return self.ask_peers(self.region_of(key), method, fields)
            except RequestFailed:
                self.regions = []
                if time.monotonic() >= deadline:
                    raise
                time.sleep(0.5)

    def region_of(self, key):
        if not self.regions:
            try:
                self.regions = self.pd.api("regions")["regions"]
                self.addresses |= {entry["store"]["id"]: entry["store"]["address"] for entry in self.pd.stores()}
            except OSError as error:
                raise RequestFailed("no_region", error) from error
        for region in self.regions:
            if contains(region, memcomparable(key)):
                return region
        raise RequestFailed("no_region", f"PD knows no Region for {key}")

    def ask_peers(self, region, method, fields):
        failures = []
        for peer in sorted(region["peers"], key=lambda peer: peer["id"] != region.get("leader", {}).get("id")):
            try:
                response = self.ask_peer(region, peer, method, fields)
                region["leader"] = peer
                return response
            except RequestFailed as failure:
                if failure.kind not in TRY_NEXT_PEER:
                    raise
                failures.append(failure)
        raise failures[0]

    def ask_peer(self, region, peer, method, fields):
        if peer["store_id"] not in self.addresses:
            raise RequestFailed("unreachable", f"PD does not list store {peer['store_id']}")
        context = {1: region["id"], 2: {1: region["epoch"]["conf_ver"], 2: region["epoch"]["version"]}, 3: {1: peer["id"], 2: peer["store_id"]}}
        response = self.call(self.addresses[peer["store_id"]], f"/tikvpb.Tikv/{method}", {1: context} | fields)
        if 1 in response:
            error = wire.decode(response[1])
            kind = next((name for field, name in REGION_ERRORS.items() if field in error), "region_error")
            raise RequestFailed(kind, error.get(1, b"").decode(errors="replace"))
        if method.startswith("Kv") and response.get(2):
            raise RequestFailed("error", response[2].decode(errors="replace"))
        return response

    def call(self, address, path, request):
        try:
            if address not in self.connections:
                self.connections[address] = wire.Connection(address, self.timeout_seconds)
            return self.connections[address].call(path, request)
        except OSError as error:
            if address in self.connections:
                self.connections.pop(address).close()
            raise RequestFailed("timeout" if isinstance(error, TimeoutError) else "unreachable", f"{address}: {error}") from error
