# SPDX-License-Identifier: BSD-2-Clause
"""Runs one scenario inside its namespaces, and returns its record.

A snapshot has htidb's inputs at one moment, with the facts that its health report must agree with. The first one is the input of the plan."""
import concurrent.futures
import contextlib
import dataclasses
import json
import os
import re
import time

from . import objects, perform, recording, stage
from .cluster import MAIN, NEW_SET, Cluster, Stalled, Stuck

QUERIES = ["store", "member", "health", "config show", "config placement-rules show", "config placement-rules rule-group show", "store limit",
           "scheduler show", "scheduler config evict-leader-scheduler"]


class Trial:
    def __init__(self, cluster):
        self.cluster, self.snapshots = cluster, {}

    def full_stores(self):
        return [pod.name for pod in self.cluster.serving() if pod.rejects_writes()]

    def snapshot(self, writes_work):
        with concurrent.futures.ThreadPoolExecutor(len(QUERIES)) as pool:
            files = dict(pool.map(lambda query: (query.replace(" ", "-") + ".json", self.cluster.pd.ctl(*query.split())), QUERIES))
        self.cluster.stores = {entry["store"]["id"]: entry for entry in json.loads(files["store.json"])["stores"]}
        # Without the scheduler, pd-ctl prints an error that a user would not save.
        if "store-id-ranges" not in files[recording.EVICTIONS]:
            del files[recording.EVICTIONS]
        files = {name: re.sub(r'"deploy_path": ".*"', '"deploy_path": "/"', text) for name, text in files.items()}
        files |= {name: json.dumps(document) for name, document in objects.files(self.cluster).items()}
        return {"now": int(time.time()), "files": files, "writes_work": writes_work, "full_stores": self.full_stores(),
                "evicted": sorted(self.cluster.evicted), "sizes": self.cluster.sizes()}

    def check(self, state):
        """Waits for the client, and takes a snapshot of the first state of each name. The facts must hold before and after it."""
        while True:
            full_stores = self.full_stores()
            self.cluster.wait_for_client()
            if state in self.snapshots:
                return
            snapshot = self.snapshot(writes_work=True)
            self.cluster.wait_for_client()
            if full_stores == self.full_stores():
                self.snapshots[state] = snapshot
                return

    def observe_start(self):
        try:
            self.check("before")
        except Stalled:
            self.snapshots["before"] = self.snapshot(writes_work=False)
            # The change is then judged by whether writes work after it.
            self.cluster.tolerates_stall = True
        self.cluster.workload.forget_pauses()

    def observe_change(self, steps):
        """Returns the outcome and its cause."""
        cluster, result = self.cluster, ("harmless", "")
        try:
            try:
                perform.Performer(cluster, (lambda _: None) if cluster.tolerates_stall else self.check).perform(steps)
            except Stuck as stuck:
                result = "unfinished", str(stuck)
            cluster.wait_for_measurements()
            if cluster.tolerates_stall:
                cluster.tolerates_stall = False
                cluster.workload.forget_pauses()
            self.check("after")
        except Stalled as stall:
            self.snapshots["stalled"] = self.snapshot(writes_work=False)
            return "harmful", f"the client stalled: {stall}"
        lost = cluster.workload.count_lost_keys()
        return ("harmful", f"{lost} keys are lost") if lost else result

    def run(self):
        cluster, scenario = self.cluster, self.cluster.scenario
        stage.create(cluster)
        stage.disturb(cluster)
        self.observe_start()
        record = {"scenario": dataclasses.asdict(scenario), "snapshots": self.snapshots}
        if scenario.change in ("drain", "roll"):
            record["arguments"] = [scenario.change, *(f"--node={node}" for node in perform.maintained_nodes(scenario))]
        else:
            cluster.specs = {MAIN: scenario.desired} | ({NEW_SET: scenario.new_set} if scenario.new_set else {})
            record["arguments"] = ["plan", "--desired=desired.json"]
            record["desired"] = objects.listed([objects.manifest(name, spec) for name, spec in cluster.specs.items()])
        plan = recording.plan(record)
        cluster.say(f"htidb: {plan['assessment']}")
        record["steps"] = perform.unplanned_steps(scenario) if plan["verdict"] == "blocked" else recording.steps_of(plan)
        outcome, cause = self.observe_change(record["steps"])
        cluster.say(f"outcome: {outcome} {cause}")
        return record | {"observed": {"outcome": outcome, "cause": cause, "longest_pause_ticks": cluster.workload.longest_pause_ticks,
                                      "keys": len(cluster.workload.acknowledged())}}


def run(scenario, root):
    stage.prepare_namespaces(root)
    cluster = Cluster(scenario, root)
    cluster.say(scenario)
    try:
        record = Trial(cluster).run()
    finally:
        for server in [*(pod.server for pod in cluster.pods.values()), cluster.pd]:
            with contextlib.suppress(FileNotFoundError):
                cluster.say("\n    ".join([f"the log of {server.directory.name} ends with:", *server.log().splitlines()[-15:]]))
            server.kill()
    return record | {"seconds": round(time.monotonic() - cluster.began), "cpu_seconds": round(sum(os.times()[:4]))}
