# SPDX-License-Identifier: BSD-2-Clause
"""The kubelet's /exec endpoint, to which the API server forwards `kubectl exec`. It speaks enough SPDY/3.1 for a command without input."""
import contextlib
import http.server
import json
import ssl
import struct
import subprocess
import urllib.parse
import zlib

PORT = 10250
SYN_STREAM, SYN_REPLY = 0x80030001, 0x80030002
FIN = 1


def outcome(exit_status):
    if exit_status == 0:
        return {"status": "Success"}
    return {"status": "Failure", "reason": "NonZeroExitCode", "details": {"causes": [{"reason": "ExitCode", "message": str(exit_status)}]}}


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def send_frame(self, type_or_stream, data, flags=0):
        self.wfile.write(struct.pack(">II", type_or_stream, flags << 24 | len(data)) + data)

    def accept_streams(self):
        """Returns the streams for the outcome, stdout and stderr. The client opens them in this order, so their headers are not decoded."""
        streams, compressor = [], zlib.compressobj()
        while len(streams) < 3:
            frame_type, length = struct.unpack(">II", self.rfile.read(8))
            stream = self.rfile.read(length & 0xFFFFFF)[:4]
            if frame_type == SYN_STREAM:
                no_headers = compressor.compress(bytes(4)) + compressor.flush(zlib.Z_SYNC_FLUSH)
                self.send_frame(SYN_REPLY, stream + no_headers)
                streams.append(int.from_bytes(stream, "big"))
        return streams

    def do_POST(self):
        url = urllib.parse.urlparse(self.path)
        *_, pod, name = url.path.split("/")
        query = urllib.parse.parse_qs(url.query)
        container = self.server.containers.get(pod, {}).get(name)
        if not container or query.keys() != {"command", "output", "error"}:
            self.send_error(http.HTTPStatus.BAD_REQUEST, "The container must be running, and stdin and terminals are not supported")
            return
        self.send_response(http.HTTPStatus.SWITCHING_PROTOCOLS)
        self.send_header("Connection", "Upgrade")
        self.send_header("Upgrade", "SPDY/3.1")
        self.send_header("X-Stream-Protocol-Version", "v4.channel.k8s.io")
        self.end_headers()
        self.close_connection = True
        streams = self.accept_streams()
        process = container.spawn(query["command"], subprocess.PIPE)
        output = process.communicate()
        for stream, data in zip(streams, [json.dumps(outcome(process.returncode)).encode(), *output], strict=True):
            self.send_frame(stream, data, FIN)
        with contextlib.suppress(OSError):
            self.rfile.read()  # Closing before the client does could discard output.

    do_GET = do_POST

    def log_message(self, *_):
        pass


def serve(server, containers):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(server.directory / "server.crt", server.directory / "server.key")
    listener = http.server.ThreadingHTTPServer(("127.0.0.1", PORT), Handler)
    listener.socket = context.wrap_socket(listener.socket, server_side=True)
    listener.containers = containers
    listener.serve_forever()
