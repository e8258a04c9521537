# SPDX-License-Identifier: BSD-2-Clause
"""The few calls of FoundationDB's C API that the tests need."""
import contextlib
import ctypes
import itertools
import struct
import threading

API_VERSION = 710
READ_SYSTEM_KEYS = 302
TIMEOUT = 500
WANT_ALL = -2


class Pointer(ctypes.c_void_p):
    """ctypes converts a plain c_void_p to an integer, and would truncate it in the next call."""


class KeyValue(ctypes.Structure):
    _pack_ = 4
    _fields_ = [("key", Pointer), ("key_length", ctypes.c_int), ("value", Pointer), ("value_length", ctypes.c_int)]


class FdbError(Exception):
    """Its argument is FoundationDB's error code."""


def check(code):
    if code:
        raise FdbError(code)


class Transaction:
    def __init__(self, api, database):
        self.api, self.handle = api, Pointer()
        check(api.fdb_database_create_transaction(database, ctypes.byref(self.handle)))

    @contextlib.contextmanager
    def future_of(self, function, *arguments):
        function.restype = Pointer
        future = function(self.handle, *arguments)
        try:
            yield future
        finally:
            self.api.fdb_future_destroy(future)

    def wait(self, future):
        check(self.api.fdb_future_block_until_ready(future) or self.api.fdb_future_get_error(future))

    @contextlib.contextmanager
    def result_of(self, function, *arguments):
        with self.future_of(function, *arguments) as future:
            self.wait(future)
            yield future

    def get(self, keys):
        """Reads the keys concurrently. Returns their values, with None for a missing key."""
        values = []
        with contextlib.ExitStack() as stack:
            for future in [stack.enter_context(self.future_of(self.api.fdb_transaction_get, key, len(key), False)) for key in keys]:
                is_present, value, length = ctypes.c_int(), Pointer(), ctypes.c_int()
                self.wait(future)
                check(self.api.fdb_future_get_value(future, *map(ctypes.byref, (is_present, value, length))))
                values.append(ctypes.string_at(value, length.value) if is_present else None)
        return values

    def addresses(self, key):
        """Returns the addresses of the storage servers that hold the key."""
        strings, count = ctypes.POINTER(ctypes.c_char_p)(), ctypes.c_int()
        with self.result_of(self.api.fdb_transaction_get_addresses_for_key, key, len(key)) as future:
            check(self.api.fdb_future_get_string_array(future, ctypes.byref(strings), ctypes.byref(count)))
            return {address.decode() for address in strings[:count.value]}

    def write(self, items):
        for key, value in items.items():
            self.api.fdb_transaction_set(self.handle, key, len(key), value, len(value))

    def read(self, prefix):
        """Returns all keys that start with the prefix, with their values."""
        stem = prefix.rstrip(b"\xff")
        items, end = {}, stem[:-1] + bytes([stem[-1] + 1])
        for iteration in itertools.count(1):
            begin = max(items) + b"\0" if items else prefix
            selectors = (begin, len(begin), False, 1, end, len(end), False, 1)
            rows, count, has_more = ctypes.POINTER(KeyValue)(), ctypes.c_int(), ctypes.c_int()
            with self.result_of(self.api.fdb_transaction_get_range, *selectors, 0, 0, WANT_ALL, iteration, False, False) as future:
                check(self.api.fdb_future_get_keyvalue_array(future, *map(ctypes.byref, (rows, count, has_more))))
                items |= {ctypes.string_at(row.key, row.key_length): ctypes.string_at(row.value, row.value_length) for row in rows[:count.value]}
            if not has_more:
                return items


class Database:
    def __init__(self, library, cluster_file):
        self.api, self.handle = ctypes.CDLL(str(library)), Pointer()
        check(self.api.fdb_select_api_version_impl(API_VERSION, API_VERSION))
        check(self.api.fdb_setup_network())
        threading.Thread(target=self.api.fdb_run_network, daemon=True).start()
        check(self.api.fdb_create_database(bytes(cluster_file), ctypes.byref(self.handle)))

    def transact(self, function, *arguments, seconds=0):
        """Calls function(transaction, *arguments) and commits, with FoundationDB's standard retries. Raises FdbError after `seconds`, unless 0."""
        transaction = Transaction(self.api, self.handle)
        try:
            check(self.api.fdb_transaction_set_option(transaction.handle, TIMEOUT, struct.pack("<q", seconds * 1000), 8))
            while True:
                try:
                    check(self.api.fdb_transaction_set_option(transaction.handle, READ_SYSTEM_KEYS, None, 0))
                    value = function(transaction, *arguments)
                    with transaction.result_of(self.api.fdb_transaction_commit):
                        return value
                except FdbError as error:
                    with transaction.result_of(self.api.fdb_transaction_on_error, *error.args):
                        continue
        finally:
            self.api.fdb_transaction_destroy(transaction.handle)
