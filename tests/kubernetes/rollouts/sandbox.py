# SPDX-License-Identifier: BSD-2-Clause
"""Linux namespaces in which the operator can reach only this test, and which end all their processes when the test ends."""
import os
import socket
import subprocess
import threading

UNSHARE = ["unshare", "--net", "--pid", "--mount-proc", "--kill-child", *([] if os.geteuid() == 0 else ["--map-root-user"])]


def is_available():
    try:
        return subprocess.run([*UNSHARE, "ip", "link", "set", "lo", "up"], check=False).returncode == 0
    except FileNotFoundError:
        return False


def run(command):
    return subprocess.run([*UNSHARE, *command], check=False).returncode


def name_in(question):
    labels = []
    while length := question[0]:
        labels.append(question[1:length + 1].decode())
        question = question[length + 1:]
    return ".".join(labels)


def answer_dns_queries(listener, address_of):
    """A name has one IPv4 address and no other record. It does not exist if `address_of` returns None."""
    record = b"\xc0\x0c\0\1\0\1\0\0\0\x3c\0\4"
    while True:
        query, client = listener.recvfrom(1500)
        question = query[12:query.index(0, 12) + 5]
        address = address_of(name_in(question))
        answer = record + socket.inet_aton(address) if address and question.endswith(b"\0\1\0\1") else b""
        flags = b"\x85\x80" if address else b"\x85\x83"
        listener.sendto(query[:2] + flags + bytes([0, 1, 0, bool(answer), 0, 0, 0, 0]) + question + answer, client)


def start_network(directory, address_of=lambda _name: "127.0.0.1"):
    assert os.getpid() == 1, "this changes the network and the mounts, so it must run in the sandbox"
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    (directory / "resolv.conf").write_text("nameserver 127.0.0.1\n")
    subprocess.run(["mount", "--bind", directory / "resolv.conf", "/etc/resolv.conf"], check=True)
    listener = socket.socket(type=socket.SOCK_DGRAM)
    listener.bind(("127.0.0.1", 53))
    threading.Thread(target=answer_dns_queries, args=[listener, address_of], daemon=True).start()
