# SPDX-License-Identifier: BSD-2-Clause
"""The few calls of FoundationDB's C API that the client needs."""
import contextlib
import ctypes
import struct
import threading
from ctypes import byref, c_int, c_void_p

API_VERSION = 710
READ_SYSTEM_KEYS, TIMEOUT = 302, 500
WANT_ALL = -2


class DatabaseError(Exception):
    pass


class KeyValue(ctypes.Structure):
    _pack_ = 4
    _fields_ = [("key", c_void_p), ("key_length", c_int), ("value", c_void_p), ("value_length", c_int)]


def check(api, code):
    if code:
        raise DatabaseError(api.fdb_get_error(code).decode())


class Connection:
    def __init__(self, library, cluster_file):
        self._api = api = ctypes.CDLL(library)
        api.fdb_get_error.restype = ctypes.c_char_p
        for function in (api.fdb_transaction_get, api.fdb_transaction_get_range, api.fdb_transaction_commit):
            function.restype = c_void_p
        check(api, api.fdb_select_api_version_impl(API_VERSION, API_VERSION))
        check(api, api.fdb_setup_network())
        threading.Thread(target=api.fdb_run_network, daemon=True).start()
        self._handle = c_void_p()
        check(api, api.fdb_create_database(bytes(cluster_file), byref(self._handle)))

    @contextlib.contextmanager
    def transaction(self, seconds=5):
        """A single attempt, with the default priority."""
        handle = c_void_p()
        check(self._api, self._api.fdb_database_create_transaction(self._handle, byref(handle)))
        with contextlib.ExitStack() as cleanup:
            cleanup.callback(self._api.fdb_transaction_destroy, handle)
            check(self._api, self._api.fdb_transaction_set_option(handle, TIMEOUT, struct.pack("<q", seconds * 1000), 8))
            check(self._api, self._api.fdb_transaction_set_option(handle, READ_SYSTEM_KEYS, None, 0))
            yield Transaction(self._api, handle, cleanup)


class Transaction:
    def __init__(self, api, handle, cleanup):
        self._api, self._handle, self._cleanup = api, handle, cleanup

    def read(self, keys):
        """Returns the values, with None for a missing key."""
        values = []
        for future in [self._own(self._api.fdb_transaction_get(self._handle, key, len(key), 0)) for key in keys]:
            present, value, length = c_int(), c_void_p(), c_int()
            self._wait(future)
            check(self._api, self._api.fdb_future_get_value(future, byref(present), byref(value), byref(length)))
            values.append(ctypes.string_at(value, length.value) if present else None)
        return values

    def read_prefix(self, prefix):
        """Returns the values of a range that fits in one response."""
        end = prefix[:-1] + bytes([prefix[-1] + 1])
        future = self._own(self._api.fdb_transaction_get_range(self._handle, prefix, len(prefix), 0, 1, end, len(end), 0, 1, 0, 0, WANT_ALL, 0, 0, 0))
        pairs, count, more = ctypes.POINTER(KeyValue)(), c_int(), c_int()
        self._wait(future)
        check(self._api, self._api.fdb_future_get_keyvalue_array(future, byref(pairs), byref(count), byref(more)))
        assert not more
        return [ctypes.string_at(pair.value, pair.value_length) for pair in pairs[:count.value]]

    def commit(self, writes):
        for key, value in writes.items():
            self._api.fdb_transaction_set(self._handle, key, len(key), value, len(value))
        self._wait(self._own(self._api.fdb_transaction_commit(self._handle)))

    def _own(self, address):
        self._cleanup.callback(self._api.fdb_future_destroy, c_void_p(address))
        return c_void_p(address)

    def _wait(self, future):
        check(self._api, self._api.fdb_future_block_until_ready(future))
        check(self._api, self._api.fdb_future_get_error(future))
