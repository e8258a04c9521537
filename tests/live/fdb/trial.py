# SPDX-License-Identifier: BSD-2-Clause
"""Runs one scenario from the first server to the last key."""
import dataclasses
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


def capture(servers, status, spec, generation):
    """Returns hfdb's input files for the present state, and the options that read them."""
    return {"arguments": ["--current", "cluster.json", "--kube", "kube.json", "--status", "status.json", "--now", objects.timestamp(time.time())],
            "inputs": {"cluster.json": objects.cluster_object(spec, servers, status, generation),
                       "kube.json": objects.kube_objects(spec, servers), "status.json": trimmed(status.document)}}


class Witness:
    """Collects moments of a change: the inputs for `hfdb status` and `hplan check`, and what the client could do at that time."""

    def __init__(self, database, spec, generation):
        self.database, self.spec, self.generation = database, spec, generation
        self.moments = []
        self.facts = {}  # Measurements that only the performer of the change can make.

    def _add(self, name, status):
        self.database.note(f"moment {len(self.moments)}: {name}")
        self.moments.append({"name": name, "client": "unknown"} | capture(self.database.servers, status, self.spec, self.generation))
        return self.moments[-1]

    def look(self, name):
        """The database works if the client commits and reads every shard before and after the snapshot, without a long pause between. Raises Harm."""
        self.database.probe()
        pauses = self.database.client.long_pauses
        status = self.database.snapshot()
        moment = self._add(name, status)
        self.database.probe()
        # A snapshot can fall entirely into a short recovery, and then shows no working database.
        if self.database.client.long_pauses == pauses and (status.available or "commit_seconds" in status.cluster.get("latency_probe", {})):
            moment["client"] = "works"

    def look_at_harm(self):
        moment = self._add("harm", self.database.poll(seconds=30))
        if self.database.client.pause() > judge.STALL_SECONDS:
            moment["client"] = "stalled"


def plan_and_perform(scenario, servers, images, timeline, record):
    rng = random.Random(f"details {scenario.seed}")
    database, spec = stage.create(scenario, servers, images, timeline)
    spec = stage.disturb(scenario.disturbance, database, spec, rng)
    if scenario.change.startswith("drain-"):
        desired = spec
        pods, selection = stage.drained_pods(scenario.change, database, spec, rng)
        arguments = ["drain", "--temporary", *selection]
        change = perform.Drain(database, spec, pods, scenario).perform
    else:
        desired = stage.desired_spec(scenario.change, spec, servers, rng)
        arguments = ["plan", *set_options(spec.document(), desired.document())]
        change = perform.Operator(database, desired).perform

    record |= capture(servers, database.snapshot(), spec, generation=2)
    record["arguments"][:0] = arguments
    database.begin_measurement()
    plan, performed = recording.plans(record)
    database.note(f"hfdb: {judge.prediction(plan, performed)}")
    must_migrate = desired.engine != spec.engine or (scenario.change == "no-edit" and spec.migrates)
    witness = Witness(database, desired, generation=2 if desired == spec else 3)
    outcome, cause = observe(database, lambda: change(performed, witness), must_migrate, witness)
    record["observed"] = {"outcome": outcome, "cause": cause} | database.measurement() | witness.facts
    database.note(f"observed: {record['observed']}")
    if outcome == "harmful":
        witness.look_at_harm()
    record["moments"] = witness.moments
    record["predicted"] = judge.prediction(plan, performed, recording.reports(record, performed))


def observe(database, change, must_migrate, witness):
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
        witness.look("end")
    except Harm as harm:
        return "harmful", str(harm)
    if must_migrate and not refusal and not database.snapshot().is_migrated():
        refusal = "the storage migration has stopped"
    return "refused" if refusal else "harmless", refusal
