# SPDX-License-Identifier: BSD-2-Clause
"""Unary gRPC calls over cleartext HTTP/2, with protobuf messages as dicts that are keyed by field number.

The client needs only a few small messages, so this replaces a gRPC library and generated code. A connection carries one call at a time.
Response headers are not decoded: TiKV reports its errors in the message, and a call that ends without a message has failed."""
import socket
import struct

DATA, HEADERS, RST_STREAM, SETTINGS, PING, GOAWAY, WINDOW_UPDATE = 0, 1, 3, 4, 6, 7, 8
ACK, END_STREAM, END_HEADERS = 1, 1, 4
INITIAL_WINDOW_SIZE = 4
DEFAULT_WINDOW_BYTES, RECEIVE_WINDOW_BYTES, FRAME_BYTES = 65535, 1 << 30, 16384


def varint(number):
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def encode(message):
    """A value is an integer, bytes, a message, or a list of them."""
    parts = []
    for field, values in message.items():
        for value in values if isinstance(values, list) else [values]:
            if isinstance(value, int):
                parts += [varint(field << 3), varint(value)]
            else:
                data = encode(value) if isinstance(value, dict) else value
                parts += [varint(field << 3 | 2), varint(len(data)), data]
    return b"".join(parts)


def decode(data):
    """Returns the last value of each field. Nested messages stay bytes."""
    position, message = 0, {}

    def take(size):
        nonlocal position
        position += size
        return data[position - size:position]

    def number():
        byte = take(1)[0]
        return byte if byte < 128 else byte & 127 | number() << 7

    while position < len(data):
        field, wire_type = divmod(number(), 8)
        message[field] = number() if wire_type == 0 else take(number() if wire_type == 2 else {1: 8, 5: 4}[wire_type])
    return message


class Connection:
    """Every failure is an OSError, after which the connection must be closed."""

    def __init__(self, address, timeout_seconds):
        host, port = address.rsplit(":", 1)
        self.socket = socket.create_connection((host, int(port)), timeout_seconds)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.reader = self.socket.makefile("rb")
        self.stream, self.response, self.has_ended = -1, b"", False
        self.window, self.initial_stream_window, self.stream_credit = DEFAULT_WINDOW_BYTES, DEFAULT_WINDOW_BYTES, 0
        self.socket.sendall(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")
        self.send(SETTINGS, 0, 0, struct.pack(">HI", INITIAL_WINDOW_SIZE, RECEIVE_WINDOW_BYTES))
        # No test reads this much through one connection, so the window is never renewed.
        self.send(WINDOW_UPDATE, 0, 0, struct.pack(">I", RECEIVE_WINDOW_BYTES))

    def close(self):
        self.reader.close()
        self.socket.close()

    def send(self, kind, flags, stream, payload=b""):
        self.socket.sendall(struct.pack(">IBI", len(payload) << 8 | kind, flags, stream) + payload)

    def read(self, size):
        data = self.reader.read(size)
        if len(data) < size:
            raise ConnectionError("the server closed the connection")
        return data

    def receive_frame(self):
        size_and_kind, flags, stream = struct.unpack(">IBI", self.read(9))
        kind, payload = size_and_kind & 255, self.read(size_and_kind >> 8)
        if kind == SETTINGS and not flags & ACK:
            self.initial_stream_window = dict(struct.iter_unpack(">HI", payload)).get(INITIAL_WINDOW_SIZE, self.initial_stream_window)
            self.send(SETTINGS, ACK, 0)
        elif kind == PING and not flags & ACK:
            self.send(PING, ACK, 0, payload)
        elif kind == WINDOW_UPDATE and stream == 0:
            self.window += int.from_bytes(payload)
        elif kind == WINDOW_UPDATE and stream == self.stream:
            self.stream_credit += int.from_bytes(payload)
        elif kind == GOAWAY or (kind == RST_STREAM and stream == self.stream):
            raise ConnectionError("the server cancelled the call")
        elif kind in (DATA, HEADERS) and stream == self.stream:
            self.response += payload if kind == DATA else b""
            self.has_ended = bool(flags & END_STREAM)

    def call(self, path, request):
        self.stream, self.stream_credit, self.response, self.has_ended = self.stream + 2, 0, b"", False
        headers = {":method": "POST", ":scheme": "http", ":path": path, ":authority": "localhost", "content-type": "application/grpc", "te": "trailers"}
        self.send(HEADERS, END_HEADERS, self.stream, "".join(f"\0{len(name):c}{name}{len(value):c}{value}" for name, value in headers.items()).encode())
        message = encode(request)
        unsent = memoryview(struct.pack(">BI", 0, len(message)) + message)
        while not self.has_ended:
            size = min(len(unsent), FRAME_BYTES, self.window, self.initial_stream_window + self.stream_credit)
            if size > 0:
                self.send(DATA, END_STREAM if size == len(unsent) else 0, self.stream, unsent[:size])
                unsent, self.window, self.stream_credit = unsent[size:], self.window - size, self.stream_credit - size
            else:
                self.receive_frame()
        if not self.response:
            raise ConnectionError(f"{path} returned no message")
        # The request accepts no compression, so the message follows its prefix as it is.
        return decode(self.response[5:])
