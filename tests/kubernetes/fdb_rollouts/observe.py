# SPDX-License-Identifier: BSD-2-Clause
"""What really happened, according to the API server, the monitors and the database. Nothing here reads the plan or the operator's reports."""
import dataclasses
import itertools
import json
import re
import time

from rollouts.kubelet import changes

from .manifests import NAME


@dataclasses.dataclass
class Event:
    time: float
    verb: str
    groups: list


@dataclasses.dataclass
class Pause:
    """The time between two commits of the client."""
    start: float
    end: float
    has_recovery: bool


def group_of(pod_name):
    return pod_name.removeprefix(f"{NAME}-")


def record_pods(server, events):
    deleted = set()
    for change, pod in changes(server, "Pod"):
        metadata = pod["metadata"]
        if change == "ADDED":
            events.append(Event(time.time(), "create", [group_of(metadata["name"])]))
        elif (change == "DELETED" or "deletionTimestamp" in metadata) and metadata["uid"] not in deleted:
            deleted.add(metadata["uid"])
            events.append(Event(time.time(), "delete", [group_of(metadata["name"])]))


def restarts(containers):
    """Yields an event for each fdbserver that has exited in a pod that still runs."""
    for pod, by_name in list(containers.items()):
        for line in by_name["foundationdb"].log.read_text().splitlines() if "foundationdb" in by_name else ():
            if '"Subprocess terminated"' in line:
                yield Event(json.loads(line)["ts"], "restart", [group_of(pod)])


def groups_by_address(pods):
    return {pod["status"]["podIP"]: group_of(pod["metadata"]["name"]) for pod in pods}


def excluded_groups(sample, addresses):
    """The operator excludes a group by its locality. Before it deletes a log group, it also excludes the address of the same group."""
    return {addresses.get(one, one.removeprefix("locality_instance_id:")) for one in sample.exclusions}


def database_events(samples, addresses):
    for before, after in itertools.pairwise(samples):
        old, new = excluded_groups(before, addresses), excluded_groups(after, addresses)
        for verb, groups in (("exclude", new - old), ("include", old - new)):
            if groups:
                yield Event(after.time, verb, sorted(groups))
        if before.regions != after.regions:
            yield Event(after.time, "configure", [])
        if before.connection_string != after.connection_string:
            yield Event(after.time, "coordinators", sorted(map(group_of, re.findall(r"[@,]([^.]+)", after.connection_string))))


def pauses(samples):
    return [Pause(before.time, after.time, before.epoch != after.epoch) for before, after in itertools.pairwise(samples)]
