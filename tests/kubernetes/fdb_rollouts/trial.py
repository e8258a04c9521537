# SPDX-License-Identifier: BSD-2-Clause
"""Creates the database, and then plans and applies one edit after the other."""
import json
import time

from routes import Route
from server import documents, wait_for

from fdb_binding import Database

from . import compare, manifests, observe
from .client import Client
from .kubelet import in_background

TIMEOUT_SECONDS = 420
QUIET_SECONDS = 12  # The database has settled after this time without a recovery.


def timeline(actions, pauses, start):
    lines = [(one.time, f"{one.verb} {', '.join(one.groups)}") for one in actions]
    lines += [(one.start, f"recovery: no commit for {one.end - one.start:.1f} s") for one in pauses if one.has_recovery]
    return [f"{moment - start:6.1f} s  {text}" for moment, text in sorted(lines)]


class Trial:
    def __init__(self, server, installation, containers, directory):
        self.server, self.installation, self.containers, self.directory = server, installation, containers, directory
        self.manifest = manifests.cluster(installation.version)
        self.pod_events = []
        self.client = None

    def kubectl(self, *arguments, text=None):
        done = self.server.run("kubectl", *arguments, text=text)
        assert done.returncode == 0, f"kubectl {arguments[0]}: {done.stderr}"
        return done.stdout

    def install(self, release):
        for file in sorted(self.installation.crds.glob("*.yaml")):
            for crd in documents(file.read_text()):
                self.server.create(crd)
        self.kubectl("wait", "crd", "--all", "--for=condition=Established", "--timeout=120s")
        self.server.namespace(manifests.NAMESPACE)
        self.server.create(manifests.operator(release))
        in_background(observe.record_pods, self.server, self.pod_events)
        self.apply()
        cluster_file = self.directory / "fdb.cluster"
        cluster_file.write_text(self.server.get(self.manifest)["status"]["connectionString"])
        self.client = Client(Database(self.installation.library, cluster_file))
        in_background(self.client.run)
        self.settle()

    def is_reconciled(self):
        """The operator calls a generation reconciled while removed groups still wait for their inclusion, so those are checked too."""
        cluster = self.server.get(self.manifest)
        status = cluster.get("status", {})
        return (status.get("generations") == {"reconciled": cluster["metadata"]["generation"]}
                and not any("removalTimestamp" in group or group.get("processGroupConditions") for group in status["processGroups"]))

    def apply(self):
        self.kubectl("apply", "-f", "-", text=json.dumps(self.manifest))
        wait_for("the end of the reconciliation", self.is_reconciled, TIMEOUT_SECONDS)

    def settle(self):
        samples, now = self.client.samples, time.time()

        def is_quiet():
            times = [one.time for one in samples if one.epoch == samples[-1].epoch]
            return times and times[-1] > max(now, times[0] + QUIET_SECONDS)

        wait_for(f"{QUIET_SECONDS} s of commits without a recovery", is_quiet)

    def plan(self, name):
        inputs, file = self.directory / name, self.directory / f"{name}.json"
        done = self.server.run("kubectl", "ballast", "plan", "-f", "-", "--save", inputs, "--save-plan", file, text=json.dumps(self.manifest))
        assert done.returncode in (0, 3), done.stderr
        file.with_suffix(".txt").write_text(done.stdout)
        assert (inputs / "status.json").exists(), f"the plugin did not get the status of the database:\n{done.stdout}"
        return json.loads(file.read_text())

    def addresses(self):
        return observe.groups_by_address(self.server.list("Pod", manifests.NAMESPACE, selector="foundationdb.org/fdb-cluster-name"))

    def run_edit(self, name):
        """Returns the lines that describe the run, and its differences from the plan."""
        manifests.EDITS[name](self.manifest["spec"], set(self.addresses().values()))
        return self.follow(name, self.plan(name))

    def run_route(self):
        """Returns the same as run_edit(). Each stage is compared with the plan that was made before the first."""
        route = Route(self.server, self.directory, [manifests.NAME, "-n", manifests.NAMESPACE], manifests.REJECTED_EDIT)
        lines, differences = [route.command], route.check(0, "finished")
        # No rule vouches for locality_dcid, which the first stage adds and the second removes.
        for number, (stage, file) in enumerate(zip(route.stages, route.files, strict=True), 1):
            (self.manifest,) = documents(file.read_text())
            described, different = self.follow(f"stage-{number}", stage, "unchecked")
            lines += described
            differences += different + route.check(number, "finished")
        return lines, differences

    def follow(self, name, plan, verdict="safe"):
        addresses = self.addresses()
        groups = set(addresses.values())
        start, first_sample = time.time(), len(self.client.samples) - 1
        self.apply()
        seconds = time.time() - start
        self.settle()
        samples = self.client.samples[first_sample:]
        events = [*self.pod_events, *observe.restarts(self.containers), *observe.database_events(samples, addresses)]
        actions, pauses = compare.rounds(one for one in events if one.time >= start), observe.pauses(samples)
        assert actions, f"the edit '{name}' had no effect"
        differences = [*compare.order_differences(plan, actions, groups), *compare.pause_differences(plan, actions, pauses, start)]
        if plan["verdict"] != verdict:
            differences.append(f"the edit is harmless, but the verdict is '{plan['verdict']}'")
        minimum = plan["totals"].get("seconds_at_least", 0)
        if seconds < minimum:
            differences.append(f"the operator took {seconds:.0f} s, which is less than the plan's minimum")
        if lost := self.client.lost_keys():
            differences.append(f"{len(lost)} committed keys were lost, such as {lost[0]}")
        if (result := self.plan(f"after-{name}")["result"]) != "no_change":
            differences.append(f"the operator has finished, but a new plan has the result '{result}'")
        summary = (f"took {seconds:.0f} s (planned: at least {minimum:.0f} s); "
                   f"recoveries: {sum(one.has_recovery for one in pauses)} (planned: {len(compare.pausing_steps(plan))}); "
                   f"{len(pauses)} commits, at most {max(one.end - one.start for one in pauses):.1f} s apart")
        return [summary, *timeline(actions, pauses, start)], differences
