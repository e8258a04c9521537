# SPDX-License-Identifier: BSD-2-Clause
"""A port on loopback that leads to the API server, so that a test can cut off one client while its observer keeps watching."""
import contextlib
import select
import socket
import threading


class Forwarder:
    def __init__(self, target_port):
        # This socket never listens. It keeps other programs from getting the port during an outage.
        self.reservation = socket.socket()
        self.reservation.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        self.reservation.bind(("127.0.0.1", 0))
        self.target_port, self.port, self.sockets = target_port, self.reservation.getsockname()[1], []
        self.open()

    def open(self):
        listener = socket.create_server(("127.0.0.1", self.port))
        self.sockets = [listener]
        threading.Thread(target=self.accept, args=(listener,), daemon=True).start()

    def close(self):
        for one in self.sockets:
            with contextlib.suppress(OSError):
                one.shutdown(socket.SHUT_RDWR)

    def accept(self, listener):
        with listener, contextlib.suppress(OSError):
            while True:
                self.sockets.append(listener.accept()[0])
                threading.Thread(target=self.forward, args=(self.sockets[-1],), daemon=True).start()

    def forward(self, client):
        with client, socket.create_connection(("127.0.0.1", self.target_port)) as target, contextlib.suppress(OSError):
            while data := (source := select.select([client, target], [], [])[0][0]).recv(65536):
                (target if source is client else client).sendall(data)
