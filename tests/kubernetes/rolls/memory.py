# SPDX-License-Identifier: BSD-2-Clause
"""A cluster in memory, for tests that run the script of a roll hundreds of times. The script and the plugin are real.

As in pool.py, slow work happens only while the script sleeps between two polls, and the observer knows nothing of the plan.
"""
import contextlib
import copy
import json
import os
import random
import re
import socketserver
import threading
import traceback

import roll_pools
from server import READY, as_list, resource

from . import objects
from .pd_ctl import REGIONS, PdCtl
from .pool import LABEL, NODES

ZONES = {node: node[0] for node in NODES}
KUBECTL = r"""#!/bin/bash
case " $* " in
  *" create "*) read -r -N 99999999 input ;;
  *" --ask=may-start "* | *" --ask=is-lock-lost "*) ;;
  *" --ask="*) [ -z "$REPLAYS" ] || read -r -N 99999999 input ;;
esac
printf -v request '%s\037' "$input" "$@"
exec 3<>/dev/tcp/127.0.0.1/PORT && printf '%s\0' "$request" >&3
read -r status <&3 && IFS= read -r -d '' errors <&3
[ "$status" != plugin ] || exec kubectl-ballast "${@:2}" 3<&-
[ -z "$errors" ] || echo "$errors" >&2
read -r -N 99999999 output <&3
printf %s "$output"
exit "$status"
"""


def outage_reply(call):
    """The status, standard error and standard output of kubectl without a server. roll_test.py compares them with the real ones."""
    is_list = re.match(r"get [a-z0-9.,]+( -|$)", call) and "json" in call
    empty = {"apiVersion": "v1", "items": [], "kind": "List", "metadata": {"resourceVersion": ""}}
    errors = "The connection to the server 127.0.0.1:6443 was refused - did you specify the right host or port?"
    if is_list:
        errors = "\n".join(errors for _ in call.split()[1].split(","))
    return 1, errors, json.dumps(empty, indent=4) + "\n" if is_list else ""


def is_joined(call):
    return bool(re.match(r"get \S+,", call))


def name_of(item):
    return item["metadata"]["name"]


class Tidb:
    """The node a1 has a store, a TiDB server, and the PD leader, which has a higher priority."""

    peer = "db-tikv-1"
    last_preparation = "scheduler add"
    error = 0, "", 'Failed to get the response: [500] "[PD:apiutil:ErrRedirectNoLeader]redirect finds no leader"\n'
    sample = roll_pools.Tidb("db", ZONES, {"tikv": NODES, "pd": NODES[:3], "tidb": NODES[:2]}, 3, ["zone"])

    def __init__(self, defer):
        self.pd = PdCtl("db", defer, {f"db-{kind}-{i}": node[0] for kind in ("tikv", "pd") for i, node in enumerate(self.sample.nodes[kind])})
        self.priorities = {"db-pd-0": 5}
        self.start, self.stop = self.pd.restart, self.pd.stop

    def run(self, command):
        if "leader_priority" in command:
            self.priorities[command[-2]] = int(command[-1])
            return "Success!"
        response = self.pd.run(" ".join(command[2:]))
        if command[2:] == ["member"]:
            for member in response["members"]:
                member["leader_priority"] = self.priorities.get(member["name"], 0)
        return response

    def harm_of_stopping(self, pod):
        up = self.pd.running - self.pd.lagging - {pod}
        quorums = [set(self.pd.members), *({self.pd.stores[store]["pod"] for store in region} for region in REGIONS)]
        if any(len(voters & up) < 2 for voters in quorums):
            yield f"a majority was lost with {pod}"
        if pod == self.pd.leader or self.pd.leader_count(self.pd.store_of(pod)):
            yield f"{pod} stopped as a leader"

    def is_prepared(self):
        return bool(self.pd.evicting) or self.priorities != {"db-pd-0": 5}

    def lags(self):
        return bool(self.pd.lagging)


class Fdb:
    """The node a1 has a storage server and a log of a database with double redundancy."""

    peer = "db-storage-2"
    last_preparation = "disable rebalance"
    error = 1, "command terminated with exit code 1", "Specified timeout reached -- exiting...\n"
    sample = roll_pools.make_fdb(random.Random(2), "db", ZONES, {"storage": NODES[:4], "log": ["a1", *NODES[3:]]}, "double")

    def __init__(self, defer):
        self.defer, self.down, self.lagging, self.settings = defer, set(), set(), {}
        self.stop = self.down.add

    def start(self, pod):
        self.down.discard(pod)
        self.lagging.add(pod)
        self.defer(self.lagging.clear)

    def status(self):
        status = self.sample.responses()["status"]
        processes = status["cluster"]["processes"]
        for key, process in list(processes.items()):
            pod = "db-" + process["locality"]["instance_id"]
            if pod in self.down:
                del processes[key]
            for role in process["roles"] * (pod in self.lagging):
                role["data_lag"] = {"seconds": 30}
        status["cluster"] |= self.settings
        return status

    def run(self, command):
        assert not re.search('[;"]', command[-1]), f"fdbcli would split {command[-1]}"
        match command[-1].split(" "):
            case ["status", "json"]:
                return self.status()
            case ["maintenance", "on", zone, _]:
                self.settings["maintenance_zone"] = zone.encode().decode("unicode_escape").encode("latin-1").decode()
            case ["maintenance", "off"]:
                self.settings.pop("maintenance_zone", None)
            case ["datadistribution", "disable", "rebalance"]:
                self.settings["data_distribution_disabled_for_rebalance"] = True
            case ["datadistribution", "enable", "rebalance"]:
                self.settings.pop("data_distribution_disabled_for_rebalance", None)
            case _:
                raise NotImplementedError(f"the stand-in for fdbcli lacks {command[-1]}")
        return ""

    def harm_of_stopping(self, pod):
        if sum("storage" in one for one in self.down | self.lagging | {pod}) > 1:
            yield f"data was unavailable without {pod}"
        if len(self.settings) < 2:
            yield f"{pod} stopped without its preparation"

    def is_prepared(self):
        return bool(self.settings)

    def lags(self):
        return bool(self.lagging)


class Cluster:
    """`intercept` gets each call, and may return a reply in its place. `rewrite` edits the output of all others."""

    def __init__(self, kind):
        self.deferred, self.calls, self.violations, self.upgraded = [], [], [], []
        self.evicted, self.joins_lists = {}, True
        self.intercept, self.rewrite = lambda call: None, lambda output: output
        self.database = kind(self.deferred.append)
        web = roll_pools.Workload("web", NODES[:2])
        self.objects = copy.deepcopy([
            *(objects.node(node, {roll_pools.ZONE: zone}) for node, zone in ZONES.items()),
            resource("Namespace", metadata={"name": "kube-system", "uid": "uid-of-the-cluster"}),
            *kind.sample.objects(), *web.objects(), *web.budget("minAvailable", 1).objects()])

    def all(self, kind):
        return [item for item in self.objects if item["kind"] == kind]

    def find(self, kind, name):
        return next((item for item in self.all(kind) if name_of(item) == name), None)

    def lock(self):
        return self.find("ConfigMap", "ballast-roll")

    def pods_on(self, node):
        return [pod for pod in self.all("Pod") if pod["spec"].get("nodeName") == node]

    def is_cordoned(self, node):
        return self.find("Node", node).get("spec", {}).get("unschedulable")

    def leftovers(self):
        nodes = [node for node in NODES if self.is_cordoned(node) or LABEL in self.find("Node", node)["metadata"]["labels"]]
        return nodes + ["a preparation"] * self.database.is_prepared() + ["the lock"] * bool(self.lock())

    def fail(self, pod):
        self.database.stop(pod)
        self.find("Pod", pod)["status"] = self.find("Pod", pod)["status"] | {"conditions": [{"type": "Ready", "status": "False"}]}

    def evict(self, pod):
        self.violations += self.database.harm_of_stopping(name_of(pod))
        self.database.stop(name_of(pod))
        self.evicted[name_of(pod)] = pod["spec"].pop("nodeName"), pod["status"]
        pod["status"] = {"phase": "Pending"}

    def advance(self):
        for _ in range(len(self.deferred)):
            self.deferred.pop(0)()
        for name, (node, status) in list(self.evicted.items()):
            if not self.is_cordoned(node):
                pod = self.find("Pod", name)
                pod["spec"]["nodeName"], pod["status"] = node, status | READY
                self.database.start(name)
                del self.evicted[name]

    def get(self, flags, kinds, *names):
        kinds = {kind.split(".")[0] for kind in kinds.split(",")}
        found = [item for item in self.objects if kinds & {item["kind"].lower() + ending for ending in ("", "s", "es")}]
        if namespace := flags.get("-n") or flags.get("--namespace"):
            found = [item for item in found if "--all-namespaces" in flags or item["metadata"].get("namespace", namespace) == namespace]
        for part, key, relation, value in re.findall(r"(\w+)\.(\w+)(!?=)([^,]+)", flags.get("--field-selector", "")):
            found = [item for item in found if (item[part].get(key) == value) == (relation == "=")]
        for key, value in re.findall("([^,=]+)=([^,]*)", flags.get("-l") or flags.get("--selector", "")):
            found = [item for item in found if item["metadata"].get("labels", {}).get(key) == value]
        return "".join(json.dumps(item) for item in found if name_of(item) in names) if names else as_list(found)

    def perform(self, words, flags, command, text):
        output = ""
        match words:
            case ["ballast", *_]:
                return "plugin", "", ""
            case ["get", kind, *names]:
                output = self.get(flags, *kind.split("/"), *names)
            case ["exec", pod]:
                if pod in self.evicted or not self.find("Pod", pod):
                    return 1, f"Error from server (BadRequest): pod {pod} does not have a host assigned", ""
                response = self.database.run(command)
                output = (response if isinstance(response, str) else json.dumps(response)) + "\n"
            case ["cordon" | "uncordon" | "drain" as verb, node]:
                self.find("Node", node)["spec"] = {"unschedulable": verb != "uncordon"}
                for pod in self.pods_on(node) * (verb == "drain"):
                    self.evict(pod)
            case ["label", "node", node, label]:
                labels = self.find("Node", node)["metadata"]["labels"]
                labels.pop(LABEL, None)
                labels |= {} if label.endswith("-") else {LABEL: "true"}
            case ["create"]:
                if self.lock():
                    return 1, "Error from server (AlreadyExists)", ""
                self.objects.append(json.loads(text))
            case ["patch", "configmap", "ballast-roll"]:
                with open(flags["--patch-file"]) as file:
                    test, replacement = json.load(file)
                if not self.lock() or self.lock()["data"]["holder"] != test["value"]:
                    return 1, "The request is invalid: the server rejected our request due to an error in our request", ""
                self.lock()["data"] = replacement["value"]
            case ["delete", "configmap", "ballast-roll"]:
                self.objects = [item for item in self.objects if item is not self.lock()]
            case ["upgrade", node]:
                if not self.is_cordoned(node) or self.pods_on(node):
                    self.violations.append(f"{node} was upgraded while it was in use")
                self.upgraded.append(node)
            case _:
                assert words[0] in ("config", "version", "api-resources"), f"the stand-in for kubectl lacks {words}"
        return 0, "", self.rewrite(output)

    def respond(self, text, *arguments):
        try:
            return self.dispatch(text, arguments)
        except Exception:
            self.violations.append(traceback.format_exc())
            return 1, "", ""

    def dispatch(self, text, arguments):
        """The tests add two subcommands to kubectl: `sleep` lets time pass, and `upgrade` is the user's command."""
        if arguments == ("sleep",):
            self.advance()
            return 0, "", ""
        words, flags, rest = [], {}, iter(arguments)
        for word in rest:
            if word == "--":
                break
            if word in ("-n", "-o", "-l", "-c", "-f"):
                flags[word] = next(rest)
            elif word.startswith("-"):
                flags[word.partition("=")[0]] = word.partition("=")[2]
            else:
                words.append(word)
        command = list(rest)
        if is_joined(" ".join(words)) and not self.joins_lists:
            return 1, "error: one of the lists has failed", as_list([])
        self.calls.append(" ".join([*words, *(f"{key}={value}" for key, value in flags.items() if key not in ("--patch-file", "--timeout")), *command]))
        return self.intercept(self.calls[-1]) or self.perform(words, flags, command, text)


class Call(socketserver.BaseRequestHandler):
    def handle(self):
        cluster, replay, request = self.server.cluster, self.server.replay, b""
        while not request.endswith(b"\0"):
            if not (part := self.request.recv(65536)):
                return
            request += part
        words = os.fsdecode(request).split("\37")[:-1]
        status, errors, output = replay.respond(cluster, *words) if replay else cluster.respond(*words)
        with contextlib.suppress(ConnectionError):  # The script ends a call that hangs.
            self.request.sendall(os.fsencode(f"{status}\n{errors}\0{output}"))


def serve(directory):
    """Puts a kubectl into the directory, which works on the attribute `cluster` of the returned server."""
    server = socketserver.ThreadingTCPServer(("127.0.0.1", 0), Call)
    server.daemon_threads, server.replay = True, None
    server.errors = []
    server.handle_error = lambda *_: server.errors.append(traceback.format_exc())
    (directory / "kubectl").write_text(KUBECTL.replace("PORT", str(server.server_address[1])))
    (directory / "kubectl").chmod(0o755)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return server
