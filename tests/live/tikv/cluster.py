# SPDX-License-Identifier: BSD-2-Clause
"""One PD member and the TiKV pods of a scenario, inside its namespaces, with the clock that all waits use.

The Regions hold only the client's keys. Their nominal size is a padding file on each store, which follows the replicas that PD places there.
It lies among the snapshots, because TiKV counts that directory as used space.

A tick lasts one second, plus the time until PD and every running store have answered a request. On a starved machine, ticks get longer."""
import collections
import contextlib
import re
import sys
import time

from . import judge, servers, settings, volume, workload

MAIN, NEW_SET = "shop", "next"
ZONES = "abcd"
PADDING, PLACEHOLDER = "snap/padding", "space_placeholder_file"
# The real files of a store are smaller than this, and any Region or change of size is larger.
TOLERANCE_BYTES = 160 << 20


class Stalled(Exception):
    """The client has failed on one Region for judge.STALL_TICKS."""


class Stuck(Exception):
    """A wait has lasted for judge.PATIENCE_TICKS."""


def host_of(pod):
    return f"{pod}.{pod.rpartition('-')[0]}-peer.db.svc"


def bytes_of(size):
    number, prefix = re.fullmatch(r"([\d.e+]+)([KMGT]?)i?B", size).groups()
    return round(float(number) * 1024 ** ["", "K", "M", "G", "T"].index(prefix))


class Pod:
    """`spec` is the one that the pod was started with. A broken pod crashes whenever it starts."""

    def __init__(self, cluster, owner, ordinal, spec):
        self.name, self.owner, self.spec, self.volume_gib = f"{owner}-tikv-{ordinal}", owner, spec, spec.volume_gib
        self.zone, self.node = ZONES[ordinal % cluster.scenario.zones], f"node-{owner}-{ordinal}"
        self.server = servers.Tikv(cluster.root / self.name, cluster.pd, host=host_of(self.name))
        self.volume = volume.Volume(self.server.data, spec.volume_gib)
        self.store_id, self.is_serving, self.is_broken = None, False, False

    def capacity_flag(self):
        return f"{self.spec.limit_gib}GB" if self.spec.limit_gib else "0"

    def launch(self):
        self.server.capacity = self.capacity_flag()
        self.server.labels = {"zone": self.zone, "host": self.node}
        self.server.start(settings.tikv_config(self.spec), wait=False)

    def wait_until_serving(self):
        self.server.wait_until_ready()
        self.store_id, self.is_serving = self.server.store()["store"]["id"], True

    def stop(self):
        self.is_serving = False
        self.server.stop()

    def rejects_writes(self):
        """Returns TiKV's own last statement about its disk."""
        return self.is_serving and ["Normal", *re.findall(r"disk usage \w+->(\w+)", self.server.log())][-1] != "Normal"

    def is_measured(self, status):
        """Returns whether PD's status of the store shows the volume as it is now."""
        usage = self.volume.usage()
        capacity = min(usage.total, self.spec.limit_gib * volume.GIB) if self.spec.limit_gib else usage.total
        free = min(usage.free, max(0, capacity - self.volume.size_of(PADDING) - self.volume.size_of(PLACEHOLDER)))
        # PD prints four digits.
        return all(abs(bytes_of(status[key]) - real) < TOLERANCE_BYTES + real / 1000 for key, real in (("capacity", capacity), ("available", free)))


class Cluster:
    """`specs` has the applied spec of each TidbCluster, and `templates` the one that its StatefulSet has reached."""

    def __init__(self, scenario, root):
        self.scenario, self.root, self.began = scenario, root, time.monotonic()
        self.pd = servers.Pd(root / "pd", settings.PD, name=f"{MAIN}-pd-0", host=host_of(f"{MAIN}-pd-0"))
        self.specs, self.templates = {MAIN: scenario.spec}, {MAIN: scenario.spec}
        self.pods, self.cordoned, self.evicted = {}, set(), set()
        self.region_bytes = scenario.data_gib * volume.GIB / workload.REGIONS
        self.workload, self.tolerates_stall = None, False
        self.stores, self.regions = {}, []

    def say(self, text):
        print(f"{time.monotonic() - self.began:4.0f} s  {text}", file=sys.stderr, flush=True)

    def add_pods(self, owner):
        pods = [Pod(self, owner, ordinal, self.specs[owner]) for ordinal in range(self.specs[owner].replicas)]
        self.pods |= {pod.name: pod for pod in pods}
        return pods

    def start(self, pods):
        for pod in pods:
            pod.launch()
        for pod in pods:
            pod.wait_until_serving()

    def serving(self):
        return [pod for pod in self.pods.values() if pod.is_serving]

    def state_of(self, pod):
        return self.stores[pod.store_id]["store"]["state_name"] if pod.store_id in self.stores else "Tombstone"

    def leads(self, pod):
        return any(region["leader"].get("store_id") == pod.store_id for region in self.regions)

    def command(self, *words):
        output = self.pd.ctl(*words)
        assert "Success" in output, f"pd-ctl {words}: {output}"

    def begin_eviction(self, pod):
        self.command("scheduler", "add", "evict-leader-scheduler", pod.store_id)
        self.evicted.add(pod.name)

    def end_eviction(self, pod):
        if pod.name in self.evicted:
            self.command("scheduler", "remove", f"evict-leader-scheduler-{pod.store_id}")
            self.evicted.remove(pod.name)

    def tick(self):
        time.sleep(1)
        self.stores = {entry["store"]["id"]: entry for entry in self.pd.stores()}
        self.regions = self.pd.api("regions")["regions"]
        for pod in self.serving():
            if self.state_of(pod) != "Tombstone":
                pod.server.wait_until_ready()
        if self.workload:
            replicas = collections.Counter(peer["store_id"] for region in self.regions for peer in region["peers"])
            for pod in self.serving():
                pod.volume.allocate(PADDING, replicas[pod.store_id] * self.region_bytes)
            self.workload.tick()
            if failures := self.workload.failures_lasting(judge.STALL_TICKS // 3):
                self.say(f"the client fails: {', '.join(failures)}")
            if (failures := self.workload.failures_lasting(judge.STALL_TICKS)) and not self.tolerates_stall:
                raise Stalled(", ".join(failures))

    def wait_until(self, text, condition, ticks=judge.PATIENCE_TICKS):
        for _ in range(ticks):
            self.tick()
            if condition():
                return self.say(text)
        raise Stuck(f"waited in vain until {text}")

    def wait_at_most(self, text, condition, ticks):
        with contextlib.suppress(Stuck):
            self.wait_until(text, condition, ticks)

    def wait_for_client(self):
        now = time.monotonic()
        self.wait_until("the client has written and read every Region", lambda: self.workload.has_succeeded_since(now))

    def wait_for_measurements(self):
        """TiKV measures its disk at the start, and then once a minute."""
        self.wait_until("PD shows the present free space", lambda: all(pod.is_measured(self.stores[pod.store_id]["status"]) for pod in self.serving()),
                        ticks=3 * 60)

    def sizes(self):
        return {pod.name: {key: bytes_of(self.stores[pod.store_id]["status"][key]) for key in ("capacity", "available", "used_size")}
                | {"placeholder": pod.volume.size_of(PLACEHOLDER)} for pod in self.serving() if pod.store_id in self.stores}
