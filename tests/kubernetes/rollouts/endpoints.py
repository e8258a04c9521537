# SPDX-License-Identifier: BSD-2-Clause
"""Routes the operator's HTTP requests, and the plugin's calls of pd-ctl, to the stand-in for each database."""
import contextlib
import http.server
import json
import pathlib
import re
import select
import shlex
import socket
import threading

from databases import write_program

from .database import PORTS, split_pod_name

PD_CTL = {"store": "stores", "member": "members", "health": "health", "config show": "config", "config placement-rules show": "config/rules"}
# The further commands of a printed script, with the requests that pd-ctl makes for them.
SCRIPT_COMMANDS = {
    r"store (\d+)": ("GET", "store/{}"), r"store delete (\d+)": ("DELETE", "store/{}"), r"member delete id (\d+)": ("DELETE", "members/id/{}"),
    r"member leader transfer (\S+)": ("POST", "leader/transfer/{}"), r"scheduler remove (\S+)": ("DELETE", "schedulers/{}"),
    r"scheduler add evict-leader-scheduler (\d+)": ("POST", "schedulers"),
}


def ask_as_pd_ctl(database, command):
    if command in PD_CTL:
        return database.ask_pd("GET", f"v1/{PD_CTL[command]}")
    for pattern, (method, path) in SCRIPT_COMMANDS.items():
        if match := re.fullmatch(pattern, command):
            body = {"store_id": int(match[1])} if path == "schedulers" else None
            return database.ask_pd(method, f"v1/{path.format(match[1])}", body)
    return 404, "the stand-in for PD lacks this command"


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    wbufsize = -1
    disable_nagle_algorithm = True

    def handle(self):
        """PD embeds etcd on the same port. The operator looks for stale TiDB entries there, and finds none in that of the control plane."""
        if self.connection.recv(3, socket.MSG_PEEK) != b"PRI":
            super().handle()
            return
        with socket.create_connection(self.server.etcd) as etcd, contextlib.suppress(ConnectionError):
            peers = {etcd: self.connection, self.connection: etcd}
            while data := (source := select.select(peers, [], [])[0][0]).recv(65536):
                peers[source].sendall(data)

    def route(self, body):
        if self.path == "/exec":
            words = body.decode().split()
            namespace = next(word for word in words if word.startswith("--namespace=")).partition("=")[2]
            _exec, pod, _program, *query = (word for word in words if not word.startswith("-"))
            site = self.server.sites[namespace]
            with site.changed:
                return ask_as_pd_ctl(site.database_of(split_pod_name(pod)[0]), " ".join(query))
        if self.path == "/pd-ctl":
            cluster, namespace, command = re.fullmatch(r"-u http://(.+)-pd\.(.+):2379 (.+)", body.decode()).groups()
            site = self.server.sites[namespace]
            with site.changed:
                return ask_as_pd_ctl(site.database_of(cluster), command)
        # The host is CLUSTER-pd.NAMESPACE or POD.SERVICE.NAMESPACE, with or without ".svc".
        labels = self.headers["Host"].partition(":")[0].removesuffix(".svc").split(".")
        cluster = labels[0].removesuffix("-pd") if len(labels) == 2 else split_pod_name(labels[0])[0]
        site = self.server.sites[labels[-1]]
        with site.changed:
            site.changed.notify_all()
            return site.database_of(cluster).ask(labels[0], self.command, self.path, json.loads(body or "null"))

    def respond(self):
        status, value = self.route(self.rfile.read(int(self.headers.get("Content-Length", 0))))
        body = (value if isinstance(value, str) else json.dumps(value)).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_GET = do_POST = do_DELETE = respond

    def log_message(self, *_):
        pass


class Listener(http.server.ThreadingHTTPServer):
    request_queue_size = 128


def serve(server, sites):
    etcd_command = pathlib.Path("/proc", (server.directory / "etcd.pid").read_text().strip(), "cmdline").read_text()
    etcd_port = int(re.search(r"--listen-client-urls\0http://127.0.0.1:(\d+)", etcd_command)[1])
    for port in PORTS:
        listener = Listener(("127.0.0.1", port), Handler)
        listener.sites, listener.etcd = sites, ("127.0.0.1", etcd_port)
        threading.Thread(target=listener.serve_forever, daemon=True).start()


def wrap_kubectl(server, directory):
    """There is no kubelet to serve exec, so a wrapper sends those commands here and leaves all others to kubectl."""
    write_program(directory / "bin/kubectl", f"""[ "$1" = exec ] || exec {shlex.quote(str(server.kubectl_path))} "$@"
exec curl --silent --fail --noproxy '*' --data-raw "$*" http://127.0.0.1:2379/exec""")
    write_program(directory / "bin/pd-ctl", """exec curl --silent --fail --noproxy '*' --data-raw "$*" http://127.0.0.1:2379/pd-ctl""")
    server.environment["PATH"] = f"{directory / 'bin'}:{server.environment['PATH']}"
