# SPDX-License-Identifier: BSD-2-Clause
"""Runs one scenario from the first server to the last key."""
import dataclasses
import functools
import os
import random
import time
import traceback

from . import judge, objects, perform, recording, stage
from .database import Harm, Refusal
from .servers import Servers
from .spec import set_options
from .status import trimmed


def run(scenario, root, images, timeline):
    """Returns the scenario's record."""
    record = {"scenario": dataclasses.asdict(scenario)}
    print(scenario, "Columns: elapsed seconds, seconds without waits for a CPU, event or status. Pods: disk used/MB of each server.", sep="\n", file=timeline)
    started = time.monotonic()
    servers = Servers(root)
    try:
        plan_and_perform(scenario, servers, images, timeline, record)
    except Exception as error:
        traceback.print_exc(file=timeline)
        record["error"] = servers.scrub(f"{type(error).__name__}: {error}")
    for pod in servers.running():
        pod.stop()
    return record | {"seconds": round(time.monotonic() - started), "cpu_seconds": round(sum(os.times()[:4]))}


def plan_and_perform(scenario, servers, images, timeline, record):
    rng = random.Random(f"details {scenario.seed}")
    database, spec = stage.create(scenario, servers, images, timeline)
    spec = stage.disturb(scenario.disturbance, database, spec, rng)
    if scenario.change in stage.DRAINS:
        pods = stage.drained_pods(scenario.change, servers, rng)
        arguments = ["drain", "--temporary", *(word for pod in pods for word in ("--node", pod.node))]
        change = functools.partial(perform.drain, database, spec, pods=pods)
    else:
        desired = stage.desired_spec(scenario.change, spec, servers, rng)
        arguments = ["plan", *set_options(spec.document(), desired.document())]
        change = perform.Operator(database, desired).perform

    status = database.snapshot()
    database.begin_measurement()
    record["arguments"] = [*arguments, "--current", "cluster.json", "--kube", "kube.json", "--status", "status.json", "--now", objects.timestamp(time.time())]
    record["inputs"] = {"cluster.json": objects.cluster_object(spec, servers, status), "kube.json": objects.kube_objects(spec, servers),
                        "status.json": trimmed(status.document)}
    plan, performed = recording.plans(record)
    record["predicted"] = judge.prediction(plan, performed)
    database.note(f"hfdb: {record['predicted']}")
    must_migrate = scenario.change == "engine" or (scenario.change == "no-edit" and spec.migrates)
    outcome, cause = observe(database, lambda: change(performed), must_migrate)
    record["observed"] = {"outcome": outcome, "cause": cause} | database.measurement()
    database.note(f"observed: {record['observed']}")


def observe(database, change, must_migrate):
    """Returns the outcome and its cause. The first harm ends the scenario."""
    refusal = ""
    try:
        try:
            change()
        except Refusal as error:
            refusal = str(error)
        database.expire_maintenance()
        database.settle()
        database.probe(all_keys=True)
    except Harm as harm:
        return "harmful", str(harm)
    if must_migrate and not refusal and not database.snapshot().is_migrated():
        refusal = "the storage migration has stopped"
    return "refused" if refusal else "harmless", refusal
