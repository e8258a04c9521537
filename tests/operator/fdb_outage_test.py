#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Compares `hfdb drain --temporary` with a brute-force model on small random databases.

The model shares nothing with hfdb's. It lists every set of servers that a replication policy accepts, and tries every set of failures."""
import argparse
import collections
import copy
import dataclasses
import itertools
import os
import pathlib
import random
import re
import sys

from fdb_layouts import REPLICAS, Layout, Pod

# A policy is a list of levels, each with the number of different values and the locality, as in FoundationDB's PolicyAcross.
STORAGE = {mode: [(count, "zone")] for mode, count in REPLICAS.items()} | {"three_data_hall": [(3, "hall")]}
LOGS = STORAGE | {"three_data_hall": [(2, "hall"), (2, "zone")]}
ONE_SATELLITE, TWO_SATELLITES = [(1, "center"), (2, "zone")], [(2, "center"), (2, "zone")]
# For each mode, the policies that a recovery tries in turn, and the one that a commit waits for if the first is in use.
SATELLITES = {"one_satellite_single": ([[(1, "center")]], [(1, "center")]), "one_satellite_double": ([ONE_SATELLITE], ONE_SATELLITE),
              "two_satellite_safe": ([TWO_SATELLITES, ONE_SATELLITE], TWO_SATELLITES), "two_satellite_fast": ([TWO_SATELLITES, ONE_SATELLITE], ONE_SATELLITE)}


def accepts(policy, team):
    if not policy:
        return len(team) == 1
    (count, locality), *inner = policy
    places = collections.defaultdict(list)
    for pod in team:
        places[getattr(pod, locality)].append(pod)
    return len(places) == count and all(accepts(inner, members) for members in places.values())


def teams(policy, pods):
    size = 1
    for count, _ in policy:
        size *= count
    return [frozenset(team) for team in itertools.combinations(pods, size) if accepts(policy, team)]


@dataclasses.dataclass
class Region:
    main: str
    satellites: list
    satellite_mode: str
    priority: int


class Model:
    def __init__(self, layout, regions):
        self.pods, self.mode, self.regions = layout.pods, layout.mode, regions
        self.data = [teams(STORAGE[self.mode], [pod for pod in self.pods if pod.center == region.main and pod.kind == "storage"]) for region in regions]
        self.logs = self.log_teams(regions[0], [pod for pod in self.pods if pod.has_log])
        self.primaries = [(region, self.recruits(region)) for region in regions if region.priority >= 0]

    def recruits(self, region):
        """The teams from which a recovery needs one, for the region's own logs and for its satellite logs."""
        pods = [pod for pod in self.pods if pod.kind != "stateless"]
        needs = [teams(LOGS[self.mode], [pod for pod in pods if pod.center == region.main])]
        if region.satellite_mode:
            in_satellites = [pod for pod in pods if pod.center in region.satellites]
            needs.append([team for policy in SATELLITES[region.satellite_mode][0] for team in teams(policy, in_satellites)])
        return needs

    def log_teams(self, region, pods):
        """The teams that may be the only ones with some write, for each kind of log that has every write."""
        sets = [teams(LOGS[self.mode], [pod for pod in pods if pod.center == region.main])]
        if region.satellite_mode:
            tried, awaited = SATELLITES[region.satellite_mode]
            in_satellites = [pod for pod in pods if pod.center in region.satellites]
            sets.append(teams(awaited, in_satellites) or teams(tried[-1], in_satellites))
        return sets

    def next_primary(self, down):
        return next((region for region, needs in self.primaries if all(any(not team & down for team in sets) for sets in needs)), None)

    def recovered(self, down):
        after = copy.copy(self)
        after.logs = self.log_teams(self.next_primary(down), [pod for pod in self.pods if pod.kind != "stateless" and pod not in down])
        return after

    def with_new_logs(self, down):
        """A change of the coordinators causes a recovery, which uses storage pods only if the log pods do not suffice."""
        after = copy.copy(self)
        pods = {pod for pod in self.pods if pod.kind == "log"}
        if not all(any(team <= pods for team in sets) for region in self.regions for sets in self.recruits(region)):
            pods |= {pod for pod in self.pods if pod.kind == "storage"}
        after.logs = self.log_teams(self.regions[0], pods - down)
        return after

    def is_available(self, down, coordinators):
        def is_whole(sets):
            return not any(team <= down for team in sets)

        has_quorum = 2 * len(coordinators - down) > len(coordinators)
        return has_quorum and any(map(is_whole, self.data)) and any(map(is_whole, self.logs)) and self.next_primary(down) is not None

    def members(self, locality, values):
        return {pod for pod in self.pods if getattr(pod, locality) in values}

    def tolerated(self, locality, most, down, coordinators):
        values = sorted({getattr(pod, locality) for pod in self.pods})
        for count in range(1, most + 1):
            for failed in itertools.combinations(values, min(count, len(values))):
                if not self.is_available(down | self.members(locality, failed), coordinators):
                    return count - 1
        return most


def random_pods(rng, mode, regions):
    """Pods on nodes, with one to three nodes in a zone. Several pods may share a node."""
    places = [("", f"hall{i}") for i in range(rng.choice([3, 3, 4]))] if mode == "three_data_hall" else [(region.main, "") for region in regions]
    places += [(center, "") for region in regions for center in region.satellites]
    pods, numbers = [], itertools.count(1)
    for center, hall in places:
        is_satellite = center.startswith("sat")
        for zone in range(rng.randint(2, 3) if hall or is_satellite else REPLICAS[mode] + rng.randint(0, 3)):
            for _ in range(rng.randint(1, 3)):
                name = f"{center}{hall}z{zone}"
                kind = "log" if is_satellite else rng.choice(["storage", "storage", "log", "log", "stateless"])
                pods.append(Pod(kind, next(numbers), f"{name}n{rng.randint(1, 2)}", name, hall, center, is_own=center == regions[0].main))
    return pods


def random_database(rng):
    """A layout and its regions, or None if its pods cannot run the database."""
    mode = rng.choice(["single", "double", "double", "triple", "triple", "three_data_hall", "three_data_hall"])
    regions, configuration, spec = [Region("", [], "", 0)], {"redundancy_mode": mode, "storage_engine": "ssd-2"}, {}
    if mode in ("double", "triple") and rng.random() < 0.5:
        satellite_mode = rng.choice(["", *SATELLITES])
        count = 0 if not satellite_mode else 2 if satellite_mode.startswith("two") else rng.randint(1, 2)
        regions = [Region(f"dc{i}", [f"sat{i}{k}" for k in range(count)], satellite_mode, priority) for i, priority in enumerate([1, rng.choice([0, 0, -1])])]
        configuration |= {"usable_regions": 2, "regions": [
            {"datacenters": [{"id": region.main, "priority": region.priority}, *({"id": center, "satellite": 1} for center in region.satellites)]}
            | ({"satellite_redundancy_mode": satellite_mode} if satellite_mode else {}) for region in regions]}
        spec = {"dataCenter": "dc0"}
    pods = random_pods(rng, mode, regions)
    stateful = [pod for pod in pods if pod.kind != "stateless"]
    coordinators = rng.sample(stateful, min(len(stateful), rng.choice([1, 3, 5, 5, 9, 9])))
    # A pod that is down reports no hall, so another pod of its zone must.
    may_fail = [pod for pod in stateful if pod.is_own and pod.kind == "storage" and sum(other.zone == pod.zone for other in pods) > 1]
    down = rng.sample(may_fail, 1) if may_fail and rng.random() < 0.25 else []
    pods = [dataclasses.replace(pod, is_coordinator=pod in coordinators, is_down=pod in down,
                                has_log=pod not in down and rng.random() < {"log": 0.9, "storage": 0.2, "stateless": 0}[pod.kind]) for pod in pods]
    # Each region stores the same data. Fewer bytes would show that a server is down.
    servers = collections.Counter(pod.center for pod in pods if pod.kind == "storage")
    pods = [dataclasses.replace(pod, used=40 / servers[pod.center]) if pod.kind == "storage" else pod for pod in pods]
    layout = Layout(pods, configuration, spec)
    model = Model(layout, regions)
    is_running = all(model.data) and all(model.logs) and model.is_available({pod for pod in pods if pod.is_down}, {pod for pod in pods if pod.is_coordinator})
    return (layout, model) if is_running else None


def check_outage(program, layout, model, locality, values):
    """Returns the outcome and the differences."""
    words = ["drain", "--temporary", *(f"--{'node' if locality == 'node' else 'zone'}={value}" for value in values)]
    plan = layout.run(program, *words)
    # The model knows only availability. If that holds, a pod that is down already still blocks the drain of its peers.
    if {one["code"] for one in plan["blocked"]} == {"B-DEGRADED"}:
        assert any(pod.is_down for pod in layout.pods), plan["blocked"]
        plan = layout.run(program, *words, "--allow-unsafe")
    before = {pod for pod in layout.pods if pod.is_down}
    down = before | model.members(locality, values)
    old = coordinators = {pod for pod in layout.pods if pod.is_coordinator}
    for command in plan.get("start_commands", []):
        if addresses := re.findall(r"([\d.]+):4501", command):
            coordinators = model.members("ip", addresses)
    most = {"single": 0, "double": 1}.get(layout.mode, 2)
    units = {"nodes": ("node", most), "zones": ("zone", most)}
    units |= {key: (field, 1) for key, field in (("data_halls", "hall"), ("data_centers", "center")) if getattr(layout.pods[0], field)}
    found = dict(plan["before"]["tolerance"], available=plan["result"] != "blocked")
    expected = {key: model.tolerated(*units[key], before, old) for key in units}
    expected["available"] = (model if coordinators == old else model.with_new_logs(before)).is_available(down, coordinators)
    if found["available"] and expected["available"] and down != before:
        found["after"], recovered = plan["after"]["tolerance"], model.recovered(down)
        expected["after"] = {key: recovered.tolerated(*units[key], down, coordinators) for key in units}
    outcome = "unavailable" if not expected["available"] else "available" if coordinators == old else "available with other coordinators"
    return outcome, [] if found == expected else [f"{locality} {values}: hfdb {found}, model {expected}"]


def check_spare_log_of_peer(program):
    """The outage needs new coordinators, and their recovery can put both logs on the two pods that stop."""
    pods = [Pod("log", i, f"n{i}", f"z{i}", is_own=i != 2, is_coordinator=i <= 3, has_log=i in (1, 3)) for i in range(1, 6)]
    pods += [Pod("storage", i, f"n{i}", f"z{i}") for i in range(6, 9)]
    layout = Layout(pods, {"redundancy_mode": "double", "storage_engine": "ssd-2"})
    return check_outage(program, layout, Model(layout, [Region("", [], "", 0)]), "zone", ["z1", "z2"])[1]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", required=True, type=pathlib.Path)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--seeds", type=int, default=14 if os.environ.get("BALLAST_LONG") else 5)
    options = parser.parse_args()
    outcomes, differences = collections.Counter(), check_spare_log_of_peer(options.bin.resolve() / "hfdb")
    for seed in range(options.seed, options.seed + options.seeds):
        rng = random.Random(seed)
        layout, model = next(filter(None, (random_database(rng) for _ in itertools.count())))
        for locality in ("node", "zone", "hall", "center"):
            values = sorted({getattr(pod, locality) for pod in (layout.own() if locality == "node" else layout.pods)} - {""})
            pairs = [rng.sample(values, 2) for _ in range(2)] if len(values) > 1 else []
            for failed in [[value] for value in values] + pairs:
                outcome, found = check_outage(options.bin.resolve() / "hfdb", layout, model, locality, failed)
                outcomes[outcome] += 1
                differences += [f"seed {seed}, {layout.mode}: {text}" for text in found]
    print(f"{outcomes.total()} outages of {options.seeds} databases: {dict(outcomes)}; {len(differences)} differences", *differences[:20], sep="\n")
    # The comparison shows nothing unless all three outcomes occur.
    return 1 if differences or len(outcomes) < 3 else 0


if __name__ == "__main__":
    sys.exit(main())
