# SPDX-License-Identifier: BSD-2-Clause
"""Performs a plan as the operator or an administrator would. Timers are skipped, but preconditions are kept."""
import itertools
import math
import shlex
import time

from . import judge, scale
from .database import Refusal
from .status import Status

# These steps change only Kubernetes objects that the processes do not depend on.
BOOKKEEPING = {"add-process-group", "blocked", "create-configmap", "create-pvc", "create-service", "drop-process-group", "set-status", "sync-pod-config",
               "update-configmap", "update-pod-metadata", "update-pvc-metadata", "update-service"}
# The test takes a snapshot after the first step with each of these actions.
WATCHED = {"create-pod", "delete-pod", "exclude", "configure-database", "kill-processes"}


def fdbcli_commands(lines):
    return [shlex.split(line)[2] for line in lines if line.startswith("fdbcli --exec ")]


class Drain:
    """Takes pods down with the plan's commands. The scenario's absence says when they return:

    short     when the database has done all that it does about the outage, or at the plan's deadline if that is earlier
    deadline  at the plan's deadline, or when the database has replaced their servers, after which the logs keep nothing for them
    endless   only if the logs outlast any expectation; the maintenance is extended, to measure how long they last"""

    def __init__(self, database, spec, pods, scenario):
        self.database, self.spec, self.pods, self.scenario = database, spec, pods, scenario

    def perform(self, plan, witness):
        database = self.database
        commands = fdbcli_commands(plan.get("start_commands", []))
        for command in commands:
            is_extended = self.scenario.absence == "endless" and command.startswith("maintenance on")
            database.command(command.rpartition(" ")[0] + " 3600" if is_extended else command)
            database.probe()
        database.stop(self.pods)
        stopped = time.monotonic()
        for pod in self.pods:
            pod.is_evicted = True
        try:
            witness.look("stopped")
            self._stay_down(stopped, judge.log_seconds(plan))
            witness.look("away")
        finally:
            witness.facts["absent_seconds"] = round(time.monotonic() - stopped)
            if self.scenario.write_rate and database.measurement()["log_peak_percent"] >= judge.LIMIT_PERCENT:
                witness.facts["log_seconds"] = self._seconds_of_writes(stopped)
        database.start(self.pods, self.spec)
        for prefix, undo in (("maintenance on", "maintenance off"), ("datadistribution disable rebalance", "datadistribution enable rebalance")):
            if any(command.startswith(prefix) for command in commands):
                database.command(undo)
        witness.look("returned")

    def _stay_down(self, stopped, planned_seconds):
        deadline = math.inf if planned_seconds is None or self.scenario.absence == "endless" else stopped + planned_seconds
        if self.scenario.absence == "short":
            self.database.settle(deadline)
        else:
            self.database.hold(min(deadline, stopped + 3 * self.scenario.log_seconds), lambda _: not self.database.holds_storage(self.pods))

    def _seconds_of_writes(self, stopped):
        """Returns when the write load fell below half its rate for good, or None if it has not. A throttled database still lets a few commits through."""
        window = 10
        count = round(window * self.scenario.write_rate / scale.VALUE_BYTES / 2)
        times = self.database.client.writes
        last = max((end for begin, end in zip(times, times[count:], strict=False) if end - begin <= window), default=stopped)
        return round(last - stopped) if time.monotonic() > last + window else None


class Operator:
    def __init__(self, database, desired):
        self.database, self.servers, self.desired = database, database.servers, desired

    def perform(self, plan, witness):
        unseen = set(WATCHED)
        for step in plan["steps"]:
            if step["action"] not in BOOKKEEPING:
                self._step(step)
            if step["action"] in unseen:
                unseen.remove(step["action"])
                witness.look(step["action"])
        if self.desired.migrates:
            self.database.wait(lambda status: len(status.engines()) > 1 or status.is_migrated())
            witness.look("migrating")
        # The outcome must not depend on where hfdb stops.
        self._finish()

    def _step(self, step):
        names = [subject["name"] for subject in (step["subject"], *step.get("targets", [])) if subject["kind"] == "process_group"]
        pods = [self.servers.pods[name] for name in names if name in self.servers.pods]
        command = "; ".join(fdbcli_commands(command["text"] for command in step.get("commands", []) if command["use"] != "watch"))
        self.database.note(f"step {step['n']}: {step['action']} {' '.join(names)} ({step['reason']['code']})")
        match step["action"]:
            case "wait":
                self._wait(step["reason"]["code"])
            case "mark-for-removal":
                for pod in pods:
                    pod.marked_at = time.time()
            case "create-pod":
                self._create(names)
            case "delete-pod":
                self._delete(pods)
            case "delete-process-group-resources":
                self._remove(pods)
            case "kill-processes":
                self._restart(pods, command)
            case "configure-database":
                # A plan need not print this command.
                self._configure(command or "configure " + self.desired.configure_arguments())
            case "exclude" | "include" | "change-coordinators" | "set-maintenance" | "reset-maintenance":
                self.database.command(command)
            case action:
                raise NotImplementedError(f"the harness cannot perform the action {action}")

    def _wait(self, reason):
        """The steps check their own preconditions. Only a long wait matters, because the database acts meanwhile."""
        if reason in ("maintenance", "failure-detection"):
            self.database.expire_maintenance()
        if reason in ("maintenance", "failure-detection", "healing"):
            self.database.settle()

    def _create(self, names):
        self.database.start([self.servers.pods.get(name) or self.servers.add(name, self.desired) for name in names], self.desired)

    def _require(self, what, condition):
        """The operator waits for longer than any maintenance lasts."""
        if self.database.status.cluster.get("maintenance_zone") and not self.database.wait(condition):
            self.database.expire_maintenance()
        self.database.require(what, condition)

    def _delete(self, pods):
        self._require("fault tolerance", Status.has_fault_tolerance)
        self.database.stop(pods)
        self.database.probe()

    def _remove(self, pods):
        self._require("the exclusion", lambda status: status.recovered and not any(status.roles("log", pod) for pod in pods)
                      and not self.database.holds_storage(pods))
        self._require("fault tolerance", Status.has_fault_tolerance)
        for pod in pods:
            self.servers.remove(pod)
        self.database.probe()

    def _restart(self, pods, command):
        self._require("a clean restart", lambda status: status.cluster.get("bounce_impact", {}).get("can_clean_bounce"))
        for pod in pods:
            pod.parameters = self.desired.parameters
        self.database.command(command)
        self.database.require("the restart", lambda status: all(status.reports(pod) for pod in pods if not pod.down_since))
        self.database.probe()

    def _configure(self, command):
        self._require("healthy data", lambda status: status.available and status.state.get("healthy"))
        self.database.command(command)
        self.database.expect_reaction()

    def _finish(self):
        """Tries what the desired spec still needs, in the operator's order. Nothing is left after a complete plan."""
        self.database.note("end of the plan")
        self._match_counts()
        self.database.require("the configuration", lambda status: status.configuration)
        if not self.desired.configuration().items() <= self.database.status.configuration.items():
            self._configure("configure " + self.desired.configure_arguments())
        leaving = [pod for pod in self.servers.pods.values() if pod.marked_at]
        localities = [f"locality_instance_id:{pod.name}" for pod in leaving]
        excluded = {entry.get("locality") for entry in self.database.status.configuration.get("excluded_servers", [])}
        if missing := [locality for locality in localities if locality not in excluded]:
            self.database.command("exclude no_wait " + " ".join(missing))
        staying = [pod for pod in self.servers.running() if not pod.marked_at]
        self._repair_coordinators(staying)
        if stale := [pod for pod in staying if pod.parameters != self.desired.parameters]:
            self._restart(stale, f"kill; kill {' '.join(address for pod in stale for address in pod.addresses())}; sleep 5")
        for pod in staying:
            if pod.cpus != self.desired.cpus(pod.process_class):
                self._delete([pod])
                self._create([pod.name])
        if leaving:
            self._remove(leaving)
            self.database.command("include " + " ".join(localities))

    def _match_counts(self):
        def is_wanted(pod):
            return (not pod.marked_at and pod.name not in self.desired.remove and pod.disk_kib == self.desired.disk_kib(pod.process_class)
                    and (pod.process_class != "storage" or pod.servers == self.desired.servers_per_pod))

        for process_class, count in self.desired.counts().items():
            pods = [pod for pod in self.servers.owned_by(self.desired) if pod.process_class == process_class]
            staying = list(filter(is_wanted, pods))[:count]
            for pod in set(pods) - set(staying):
                pod.marked_at = time.time()
            taken = {*self.servers.pods, *self.desired.remove}
            free = (name for number in itertools.count(1) if (name := self.desired.group_name(process_class, number)) not in taken)
            if len(staying) < count:
                self._create(itertools.islice(free, count - len(staying)))

    def _repair_coordinators(self, staying):
        current = {coordinator["address"] for coordinator in self.database.status.coordinators}
        count = self.desired.coordinators()
        if len(current) == count and current <= {f"{pod.dns}:{port}" for pod in staying for port in (4501, 4503)}:
            return
        chosen = self.servers.choose_coordinators(self.desired)
        if len(chosen) < count:
            raise Refusal("too few pods can be coordinators")
        self.database.command("coordinators " + " ".join(chosen))
