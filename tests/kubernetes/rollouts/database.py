# SPDX-License-Identifier: BSD-2-Clause
"""A stand-in for one TiDB database: PD's members and stores, and the status ports of the other components."""
import itertools
import re

PORTS = [2379, 8301, 10080, 20180, 20292]
STORE_PORTS = {"tikv": 20160, "tiflash": 3930}
RULE = {"group_id": "pd", "id": "default", "role": "voter", "count": 3, "start_key": "", "end_key": ""}
CONFIG = {"replication": {"max-replicas": 3}, "schedule": {}}


def split_pod_name(pod):
    """Returns the TidbCluster and the component."""
    return tuple(pod.rsplit("-", 2)[:2])


class Database:
    """`defer` takes work that is slow in a real database. The caller decides when it is done."""

    def __init__(self, namespace, defer):
        self.namespace, self.defer = namespace, defer
        self.ids = itertools.count(1)
        self.running = set()
        self.members, self.stores = {}, {}
        self.evicting = set()
        self.leader = None
        self.reconciles = 0
        self.lost_servers = []

    def host(self, pod):
        return f"{pod}.{pod.rsplit('-', 1)[0]}-peer.{self.namespace}.svc"

    def store_of(self, pod):
        return next((store for store in self.stores.values() if store["pod"] == pod and store["state"] != "Tombstone"), None)

    def member_named(self, number):
        return next(name for name, own in self.members.items() if own == number)

    def start(self, pod):
        self.running.add(pod)
        component = split_pod_name(pod)[1]
        if component == "pd" and pod not in self.members:
            self.members[pod] = next(self.ids)
        if component in STORE_PORTS and not self.store_of(pod):
            number = next(self.ids)
            self.stores[number] = {"id": number, "pod": pod, "component": component, "state": "Up", "has_leaders": component == "tikv"}

    def stop(self, pod):
        self.running.discard(pod)

    def lose_volume(self, pod):
        if pod in self.members or self.store_of(pod):
            self.lost_servers.append(f"the volume of {pod} was deleted while PD still counted on it")

    def forget(self, cluster):
        """Removes the stores of a deleted TidbCluster, as an administrator would."""
        self.stores = {number: store for number, store in self.stores.items() if split_pod_name(store["pod"])[0] != cluster}

    def has_quorum(self):
        healthy = sorted(self.running & self.members.keys())
        if self.leader not in healthy:
            self.leader = healthy[0] if healthy else None
        return 2 * len(healthy) > len(self.members)

    def member_json(self, name):
        return {"name": name, "member_id": self.members[name], "client_urls": [f"http://{self.host(name)}:2379"]}

    def leader_count(self, store):
        return 10 if store and store["has_leaders"] and store["pod"] in self.running else 0

    def store_json(self, store):
        is_disconnected = store["state"] == "Up" and store["pod"] not in self.running
        return {"store": {"id": store["id"], "address": f"{self.host(store['pod'])}:{STORE_PORTS[store['component']]}",
                          "labels": [{"key": "engine", "value": "tiflash"}] if store["component"] == "tiflash" else [],
                          "state_name": "Disconnected" if is_disconnected else store["state"]},
                "status": {"capacity": "100GiB", "available": "99GiB", "used_size": "1GiB", "leader_count": self.leader_count(store)}}

    def list_stores(self, tombstones):
        stores = [self.store_json(store) for store in self.stores.values() if (store["state"] == "Tombstone") == tombstones]
        return {"count": len(stores), "stores": stores}

    def is_evicting(self):
        return any(store["state"] == "Up" and store["pod"] in self.running for number, store in self.stores.items() if number in self.evicting)

    def begin_eviction(self, number):
        if number not in self.evicting:
            self.evicting.add(number)
            self.defer(lambda: self.stores[number].update(has_leaders=number not in self.evicting))

    def end_eviction(self, number):
        self.evicting.discard(number)
        self.stores[number]["has_leaders"] = True

    def drain(self, number):
        if self.stores[number]["state"] == "Up":
            self.stores[number]["state"] = "Offline"
            self.defer(lambda: self.stores[number].update(state="Tombstone"))

    def pd_routes(self, body):
        return {
            "GET v1/health": lambda: [self.member_json(name) | {"health": name in self.running} for name in self.members],
            "GET v1/members": lambda: {"header": {"cluster_id": 1}, "members": [self.member_json(name) for name in self.members],
                                       "leader": self.member_json(self.leader)},
            "GET v1/leader": lambda: self.member_json(self.leader),
            "GET v1/cluster": lambda: {"id": 1},
            "GET v1/config": lambda: CONFIG,
            "GET v1/config/rules": lambda: [RULE],
            r"GET v1/stores(\?state=2)?": lambda query: self.list_stores(bool(query)),
            r"GET v1/store/(\d+)": lambda number: self.store_json(self.stores[int(number)]),
            "GET v1/schedulers": lambda: [f"evict-leader-scheduler-{number}" for number in self.evicting],
            "GET v2/ready": dict,
            "POST v1/config/replicate": dict,
            "POST v1/schedulers": lambda: self.begin_eviction(body["store_id"]),
            "POST v1/leader/transfer/(.+)": lambda name: setattr(self, "leader", name),
            r"DELETE v1/schedulers/evict-leader-scheduler-(\d+)": lambda number: self.end_eviction(int(number)),
            r"DELETE v1/store/(\d+)": lambda number: self.drain(int(number)),
            "DELETE v1/members/name/(.+)": self.members.pop,
            r"DELETE v1/members/id/(\d+)": lambda number: self.members.pop(self.member_named(int(number))),
        }

    def ask_pd(self, method, path, body=None):
        if not self.has_quorum():
            return 503, "no leader"
        for pattern, handler in self.pd_routes(body).items():
            if match := re.fullmatch(pattern, f"{method} {path}"):
                return 200, handler(*match.groups())
        raise NotImplementedError(f"the stand-in for PD lacks {method} {path}")

    def ask_pod(self, pod, path):
        if pod not in self.running:
            return 503, "not running"
        component = split_pod_name(pod)[1]
        responses = {
            ("tikv", "/metrics"): f'tikv_raftstore_region_count{{type="leader"}} {self.leader_count(self.store_of(pod))}\n',
            ("tiflash", "/tiflash/store-status"): "Running",
            ("tidb", "/status"): {}, ("tidb", "/upgrade/start"): "success!", ("tidb", "/upgrade/finish"): "success!",
            ("ticdc", "/status"): {"id": pod, "version": "v8.5.0", "is_owner": False}, ("ticdc", "/api/v1/captures"): [],
        }
        return 200, responses[component, path]

    def ask(self, host, method, path, body):
        """Returns the status and the body of the response to the operator."""
        if not path.startswith("/pd/api/"):
            return self.ask_pod(host, path)
        self.reconciles += path == "/pd/api/v1/health"  # Each reconcile asks this once.
        return self.ask_pd(method, path.removeprefix("/pd/api/"), body)
