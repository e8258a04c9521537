# SPDX-License-Identifier: BSD-2-Clause
"""Brings a database into the state from which a scenario is planned, and chooses the details of the change."""
import fcntl
import os
import shutil
import time
from dataclasses import replace

from . import scale
from .client import WRITERS
from .database import Database, Harm, Refusal
from .servers import installed_version
from .spec import HALL_VARIABLE, PRIMARY, REMOTE, SATELLITE, Spec

DRAINS = {"drain-storage": (1, 0), "drain-two-storage": (2, 0), "drain-log": (0, 1), "drain-two-logs": (0, 2), "drain-storage-and-log": (1, 1)}
DRAINED_DATA_CENTERS = {"drain-primary": PRIMARY, "drain-satellite": SATELLITE, "drain-remote": REMOTE}


def whole_pages(kib):
    return int(kib) // 4 * 4


def first_spec(scenario):
    knobs = scale.KNOBS | (scale.LOAD_KNOBS if scenario.write_rate else {})
    parameters = [f"knob_{name}={value}" for name, value in knobs.items()]
    logs = scenario.replicas + scenario.extra_logs
    log_pods = logs + 1
    if scenario.topology == "halls":
        parameters.append(f"locality_data_hall={HALL_VARIABLE}")
        log_pods = 6  # Any two halls must have two each.
    return Spec(version=installed_version(), replicas=scenario.replicas, logs=logs, storage_pods=scenario.storage_pods, log_pods=log_pods,
                stateless_pods=scenario.stateless_pods, servers_per_pod=scenario.servers_per_pod, parameters=tuple(parameters),
                topology=scenario.topology, engine=scenario.engine,
                data_center=DRAINED_DATA_CENTERS.get(scenario.change, PRIMARY) if scenario.topology == "regions" else "")


def create(scenario, servers, images, timeline):
    """Returns a healthy database with data, and the spec of the cluster object that will change."""
    spec = first_spec(scenario)
    pods = [servers.add(one.group_name(name, number), one) for one in spec.objects() for name, count in one.counts().items() for number in range(1, count + 1)]
    servers.cluster_file.write_text("shop:first@" + ",".join(servers.choose_coordinators(spec)) + "\n")
    database = Database(servers, timeline, scenario.uses_memory())
    # Loading and balancing the data would be half of a scenario's cost, so clusters of the same shape start from copies of the same disks.
    image = images / "-".join(map(str, (spec.topology, spec.engine, spec.replicas, spec.logs, spec.storage_pods, spec.servers_per_pod, scenario.uses_memory())))
    stateful = [pod for pod in pods if pod.process_class != "stateless"]
    with open(image.with_suffix(".lock"), "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not image.exists():
            load(database, pods, spec)
            for pod in stateful:
                shutil.copytree(pod.disk, image.with_suffix(f".{scenario.seed}") / pod.name)
            image.with_suffix(f".{scenario.seed}").rename(image)
    for pod in stateful:
        shutil.copytree(image / pod.name, pod.disk, dirs_exist_ok=True)
    spec = shrink_disks(scenario, servers, spec)
    database.start(pods, spec)
    database.in_background(database.client.run)
    database.require("a healthy database", lambda status: status.recovered and status.has_fault_tolerance() and status.moving_bytes() == 0
                     and status.data.get("total_kv_size_bytes", 0) >= scale.DATA_BYTES)
    if scenario.change == "drain-teammate":
        database.read_teams()  # Later, the database would heal in the time that this takes.
    if scenario.write_rate:
        for writer in range(WRITERS):
            database.in_background(database.client.write_steadily, scenario.write_rate, writer)
        time.sleep(12)  # The rates in the status are those of an earlier interval.
    database.probe()
    return database, spec


def load(database, pods, spec):
    """Creates the database, writes the data, and stops the pods when it is balanced."""
    # A log's file would keep the size of the whole load, so temporary pods take it.
    logs = [pod for pod in pods if pod.process_class == "log"]
    loaders = [database.servers.add(one.group_name("log", 20 - index), one) for one in spec.objects()
               for index in range(spec.log_pods if spec.topology == "halls" else spec.logs)]
    for pod in pods + loaders:
        pod.start(spec)
    database.command("configure new " + spec.configure_arguments())
    database.command("exclude FORCE no_wait " + " ".join(pod.ip for pod in logs))
    database.require("the storage servers", lambda status: status.has_fault_tolerance()
                     and len(status.roles("storage")) >= spec.storage_pods * spec.servers_per_pod)
    database.client.load()
    database.require("the shards", lambda status: status.data.get("partitions_count", 0) > 20)
    database.require("the splits", lambda status: status.moving_bytes() == 0)
    database.command("include all; exclude FORCE no_wait " + " ".join(pod.ip for pod in loaders))
    database.require("the new logs", lambda status: status.recovered and not any(status.roles("log", pod) for pod in loaders))
    for pod in loaders:
        database.servers.remove(pod)
    database.command("include all")
    database.settle()
    database.stop(pods)
    # SQLite's write-ahead log also keeps its largest size. An idle server uses only the first few pages.
    for path in (path for pod in pods for path in pod.disk.glob("*/storage-*.sqlite-wal")):
        os.truncate(path, min(path.stat().st_size, scale.WAL_BYTES))


def shrink_disks(scenario, servers, spec):
    """All scenarios have the same data, and the size of the disks sets the fill level."""
    def most_used_kib(process_class):
        return max(pod.used_kib() for pod in servers.pods.values() if pod.process_class == process_class)

    if scenario.uses_memory():
        kib = whole_pages(scale.MEMORY_BYTES * spec.replicas / spec.storage_pods / scenario.fill / 1024)
        spec = replace(spec, parameters=(*spec.parameters, f"storage_memory={kib}KiB"))
    else:
        spec = replace(spec, storage_kib=whole_pages(most_used_kib("storage") / scenario.fill))
    if scenario.log_seconds:
        spec = replace(spec, log_kib=whole_pages(most_used_kib("log") + scenario.log_seconds * scenario.write_rate / 1024))
    if scenario.log_space is not None:
        spec = replace(spec, log_kib=whole_pages(most_used_kib("log") + scenario.log_space * scale.DATA_BYTES / 1024))
    for pod in servers.pods.values():
        pod.resize(spec.disk_kib(pod.process_class))
    return spec


def disturb(name, database, spec, rng):
    """Returns the spec after the disturbance."""
    database.note(f"disturbance: {name}")
    victim = rng.choice(database.servers.running("log" if name == "log-dead" else "storage"))
    try:
        match name:
            case "none":
                pass
            case "reconfigured":
                spec = replace(spec, commit_proxies=2)
                database.command("configure " + spec.configure_arguments())
            case "wiggling":
                spec = replace(spec, engine="ssd-redwood-1", migrates=True)
                database.command("configure " + spec.configure_arguments())
                database.wait(lambda status: status.moving_bytes())
            case "excluding":
                spec = replace(spec, storage_pods=spec.storage_pods - 1)
                begin_removal(database, victim, spec)
            case "hall-down":
                database.stop([pod for pod in database.servers.running() if pod.site == victim.site])
                database.probe()
                database.settle()
            case _:
                fail_pod(name, database, victim, spec, rng)
    except Harm as harm:
        database.note(f"before the plan: {harm}")
    return spec


def begin_removal(database, pod, spec):
    pod.marked_at = time.time()
    replace_coordinator(database, pod, spec)
    try:
        database.command(f"exclude no_wait locality_instance_id:{pod.name}")
    except Refusal:
        return  # A marked group whose exclusion is rejected is a half-changed database too.
    database.wait(lambda status: status.moving_bytes())


def replace_coordinator(database, pod, spec):
    if pod.dns in database.servers.cluster_file.read_text():
        database.command("coordinators " + " ".join(database.servers.choose_coordinators(spec)))
        database.wait(lambda status: status.recovered)


def fail_pod(name, database, pod, spec, rng):
    if name.startswith("maintenance"):
        database.command(f"maintenance on {pod.node} 3600")
    elif name == "distribution-off":
        database.command("datadistribution off")
    share = sum(database.status.stored_bytes(pod).values())

    def is_healing(status):
        # Rebalancing copies the data of a dead server too, and would finish this small job before the status says "healing".
        stored = sum(size for other in database.servers.running() for size in status.stored_bytes(other).values())
        return status.moving_bytes() and (not status.state.get("healthy") or stored > spec.replicas * scale.DATA_BYTES - 0.75 * share)

    database.stop([pod])
    time.sleep(rng.uniform(2, 5))
    database.probe()
    if name in ("storage-unnoticed", "storage-healing"):
        if name == "storage-healing":
            database.wait(is_healing)
        # The operator's condition gets the age that it would have with the default timers.
        pod.down_since = time.time() - scale.SPEEDUP * min(time.time() - pod.down_since, 4 * scale.REACTION_SECONDS)
        return
    # The other states last, so they can have any age below the operator's two hours of failure detection.
    pod.down_since -= rng.uniform(120, 3000)
    replace_coordinator(database, pod, spec)
    # At that age, a recovery that the failure has caused is over.
    database.wait(lambda status: status.recovered and (name == "distribution-off" or status.moving_bytes() is not None))
    if name == "maintenance-expired":
        database.expire_maintenance()
    elif name in ("storage-healed", "log-dead"):
        database.settle()


def drained_pods(change, database, spec, rng):
    """Returns the pods, and the options of hfdb that select them."""
    running = [pod for pod in database.servers.owned_by(spec) if not pod.down_since]
    if change == "drain-hall" or change in DRAINED_DATA_CENTERS:
        site = rng.choice(running).site
        return [pod for pod in running if pod.site == site], ["--zone", site]
    if change == "drain-teammate":
        # Two of many servers rarely share one of these few shards, so the outcome of a random choice would be luck.
        down = {address for pod in database.servers.pods.values() if pod.down_since for address in pod.addresses()}
        teams = [team for team in database.teams if team & down]
        pods = [max(running, key=lambda pod: sum(not team.isdisjoint(pod.addresses()) for team in teams))]
    else:
        pods = [pod for name, count in zip(("storage", "log"), DRAINS[change], strict=True)
                for pod in rng.sample([pod for pod in running if pod.process_class == name], count)]
    return pods, [word for pod in pods for word in ("--node", pod.node)]


def desired_spec(change, spec, servers, rng):
    def any_pod(process_class):
        return (rng.choice([pod.name for pod in servers.owned_by(spec) if pod.process_class == process_class]),)

    edits = {
        "no-edit": {},
        "shrink": {"storage_pods": spec.storage_pods - 1},
        "grow": {"storage_pods": spec.storage_pods + 1},
        "replace-storage": {"remove": any_pod("storage")},
        "replace-log": {"remove": any_pod("log")},
        "density": {"servers_per_pod": 3 - spec.servers_per_pod},
        "smaller-volumes": {"storage_kib": whole_pages(spec.storage_kib * rng.uniform(0.5, 0.85))},
        "redundancy": {"replicas": 3, "logs": 3, "log_pods": 4} if spec.replicas == 2 else {"replicas": 2},
        "engine": {"engine": "ssd-redwood-1", "migrates": True},
        "to-memory": {"engine": "memory", "migrates": True},
        "knob": {"parameters": (*spec.parameters, "knob_max_trace_lines=2000000")},
        "recreate": {"storage_cpus": 3},
    }
    return replace(spec, **edits[change])
