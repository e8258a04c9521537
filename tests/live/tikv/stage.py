# SPDX-License-Identifier: BSD-2-Clause
"""Brings a scenario to the state before its change: the servers run, the Regions are spread evenly, and the disturbance has taken effect."""
import contextlib
import itertools
import urllib.error

from . import client, servers, settings, volume, workload
from .cluster import MAIN, NEW_SET, PADDING, host_of


def prepare_namespaces(root):
    """htidb finds the pod of a store by its address, so the servers need the names that they have on Kubernetes."""
    servers.enable_loopback()
    volume.run("mount", "--no-mtab", "-t", "tmpfs", "tmpfs", root)
    pods = [f"{MAIN}-pd-0"] + [f"{owner}-tikv-{ordinal}" for owner in (MAIN, NEW_SET) for ordinal in range(4)]
    (root / "hosts").write_text("".join(f"127.0.0.1 {host}\n" for host in ["localhost", *map(host_of, pods)]))
    volume.run("mount", "--no-mtab", "--bind", root / "hosts", "/etc/hosts")


def place(cluster, layout):
    """`layout` has the pods of each Region, in the order of the keys. The first pod leads it."""
    def is_placed(region, pods):
        wanted = sorted(pod.store_id for pod in pods)
        if sorted(peer["store_id"] for peer in region["peers"]) != wanted or any(peer["role_name"] != "Voter" for peer in region["peers"]):
            operator = {"name": "transfer-region", "to_store_ids": wanted, "peer_roles": ["voter"] * 3}
        elif region["leader"].get("store_id") != pods[0].store_id:
            operator = {"name": "transfer-leader", "to_store_id": pods[0].store_id}
        else:
            return not region.get("pending_peers")
        # PD rejects the request while the previous one runs.
        with contextlib.suppress(urllib.error.HTTPError):
            cluster.pd.api("operators", operator | {"region_id": region["id"]})
        return False

    def are_placed():
        regions = sorted(cluster.regions, key=lambda region: region["start_key"])
        return len(regions) == len(layout) and all(list(map(is_placed, regions, layout, strict=True)))

    cluster.wait_until("the Regions are in place", are_placed)


def create(cluster):
    cluster.pd.start()
    # Until the Regions are in place, PD must not move them.
    defaults = cluster.pd.api("config/schedule")
    limits = {key: defaults[key] for key in ("replica-schedule-limit", "region-schedule-limit", "leader-schedule-limit")}
    cluster.pd.api("config", dict.fromkeys(limits, 0))
    pods = cluster.add_pods(MAIN)
    isolated = [group for group in itertools.combinations(pods, 3) if len({pod.zone for pod in group}) == 3]
    groups = itertools.islice(itertools.cycle(isolated), workload.REGIONS)
    layout = [group[number % 3:] + group[:number % 3] for number, group in enumerate(groups)]
    # The padding comes first, so that TiKV's first measurement includes it.
    for pod in pods:
        pod.volume.allocate(PADDING, sum(pod in group for group in layout) * cluster.region_bytes)
    cluster.start(pods)
    cluster.say("the stores have started")
    cluster.pd.api("stores/limit", {"rate": settings.STORE_LIMIT_PER_MINUTE})
    client.Client(cluster.pd).split(workload.SPLIT_KEYS)
    place(cluster, layout)
    cluster.pd.api("config", limits)
    cluster.workload = workload.Workload(cluster.pd)
    cluster.wait_for_client()


def disturb(cluster):
    scenario, pods = cluster.scenario, list(cluster.pods.values())
    pod = pods[scenario.disturbed]
    excess_bytes = pod.volume.usage().free - scenario.full_share * scenario.spec.threshold_gib() * volume.GIB
    cluster.say(f"disturbance: {scenario.disturbance}")
    if scenario.disturbance == "store-down":
        pod.is_serving, pod.is_broken = False, True
        pod.server.kill()
        cluster.wait_until("PD misses the store", lambda: cluster.state_of(pod) == "Disconnected")
    elif scenario.disturbance == "store-full":
        pod.volume.allocate("old.log", excess_bytes)
    elif scenario.disturbance == "all-full":
        cluster.region_bytes += excess_bytes / workload.REGIONS
    elif scenario.disturbance == "eviction":
        # A second store loses its leaders for another reason, and must not be called evicted. PD may leave it the last one.
        idle = pods[3 - scenario.disturbed if scenario.disturbed in (0, 3) else 0]
        cluster.begin_eviction(pod)
        cluster.command("store", "weight", idle.store_id, 0, 1)
        cluster.wait_at_most("two stores lead no Region", lambda: not cluster.leads(pod) and not cluster.leads(idle), ticks=20)
    cluster.wait_for_measurements()
