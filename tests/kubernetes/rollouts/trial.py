# SPDX-License-Identifier: BSD-2-Clause
"""Plans and applies the edits of one seed, one after the other, in a namespace of its own."""
import dataclasses
import json
import random
import shlex

from routes import Route
from server import ApiError, resource, wait_for

from . import compare
from .database import split_pod_name
from .deployers import deployer_for
from .edits import VERSIONS, History


@dataclasses.dataclass
class Result:
    kind: str  # "edit" or "moment"
    name: str
    description: str
    events: list
    differences: list


class Trial:
    def __init__(self, site, seed, tool, directory):
        self.site, self.server, self.directory = site, site.server, directory / site.namespace
        self.history = History(random.Random(seed))
        self.generator = random.Random(f"moments-{seed}")
        self.deployer = deployer_for(tool, seed)(self.server, site.namespace, self.directory)
        # A read-only account plans from the status alone.
        self.flags = ["--no-exec"] if seed // 2 % 2 else []

    def plan(self, name, rendering):
        """The operator does not stop for what the planner finds unsafe, so the plan must not stop there either."""
        # The plugin saves the input of only one cluster.
        save = [] if "blog" in {*self.history.clusters, *self.site.objects["TidbCluster"]} else ["--save", self.directory / name]
        output = self.server.plan("kubectl-ballast", "plan", "-f", "-", "-n", self.site.namespace, "--allow-unsafe", "--no-nodes", *self.flags, *save,
                                  *self.deployer.plan_flags(self.history), text=rendering)
        (self.directory / f"{name}.json").write_text(json.dumps(output))
        return output

    def deploy(self):
        self.deployer.deploy()
        self.site.restart_idle_count()

    def install(self):
        self.server.namespace(self.site.namespace)
        self.deployer.render(self.history.manifests())
        self.deploy()
        self.site.wait(lambda: self.site.objects["TidbCluster"].keys() == self.history.clusters.keys())
        count = sum(block["replicas"] for one in self.history.manifests() for block in one["spec"].values() if "replicas" in str(block))
        # A TidbCluster without PD backs off while PD starts, so the operator can look idle before it has created all pods.
        while len(self.site.objects["Pod"]) < count:
            self.site.wait(lambda: self.site.work)
            self.site.advance()
        self.finish_work()
        assert len(self.site.objects["Pod"]) == count, f"{self.site.namespace}: the operator created {sorted(self.site.objects['Pod'])}"

    def clean_up_after(self, cluster):
        """Without its old volumes and stores, a cluster of the same name can be added again."""
        for name, claim in list(self.site.objects["PersistentVolumeClaim"].items()):
            if claim["metadata"]["labels"]["app.kubernetes.io/instance"] == cluster:
                self.server.delete(resource("PersistentVolumeClaim", name, self.site.namespace))
        with self.site.changed:
            self.site.database_of(cluster).forget(cluster)
            self.site.databases.pop(cluster, None)
        self.site.restart_idle_count()
        self.site.wait(self.site.is_idle)

    def plan_moment(self, name, rendering):
        """The operator goes on until it has to wait for the work that is held back. Returns the name, the position and the restarts."""
        self.site.wait(self.site.is_idle)
        position = len(self.site.events)
        events, _ = compare.planned(self.plan(name, rendering), [])
        assert position == len(self.site.events), f"{self.site.namespace}: pods changed while the rollout was held"
        return name, position, compare.restarts(events)

    def run_edit(self, name, moment_count):
        clusters_before = set(self.history.clusters)
        description = "; ".join(self.history.edit())
        rendering = self.deployer.render(self.history.manifests())
        expected, whole_sets = compare.planned(self.plan(name, rendering), list(self.site.objects["Pod"]))
        # Each restart is at least two pieces of work: the old pod stops, and the new one starts.
        work = len(expected) + len(compare.restarts(expected)) if compare.restarts(expected) else 0
        holds = self.generator.sample(range(work), min(work, moment_count))
        self.site.events.clear()
        self.deploy()
        moments, done = [], 0
        while self.site.has_work():
            if done in holds:
                moments.append(self.plan_moment(f"{name}-moment-{done}", rendering))
            self.site.advance()
            done += 1
        actual = compare.observed(self.site.events)
        yield Result("edit", name, description, actual, compare.differences(expected, actual, whole_sets))
        for moment, position, restarts in moments:
            following = compare.restarts(compare.observed(self.site.events, position))
            yield Result("moment", moment, description, following, compare.differences(restarts, following))
        for cluster in clusters_before - self.history.clusters.keys():
            self.clean_up_after(cluster)

    def follow_route(self, name, assignment):
        directory = self.directory / name
        directory.mkdir()
        route = Route(self.server, directory, ["shop", "-n", self.site.namespace, "--no-nodes"], [assignment])
        faults = route.check(0, "finished")
        for number, (stage, file) in enumerate(zip(route.stages, route.files, strict=True), 1):
            expected, whole_sets = compare.planned(stage | {"kind": "plan"}, list(self.site.objects["Pod"]))
            self.site.events.clear()
            self.deployer.run("kubectl", "apply", "-f", file)
            self.site.wait(lambda: self.site.work)
            faults += route.check(number, "running")
            self.finish_work()

            actual = compare.observed(self.site.events)
            faults += route.check(number, "finished") + compare.differences(expected, actual, whole_sets)
            yield Result("edit", f"{name}-stage-{number}", route.command, actual, faults)
            faults = []

    def finish_work(self):
        while self.site.has_work():
            self.site.advance()

    def create_budgets(self):
        report = self.server.plan("kubectl-ballast", "status", "shop", "-n", self.site.namespace)
        (missing,) = [one for one in report["findings"] if one["code"] == "N-BUDGET-MISSING"]
        for command in missing["action"].split(" && "):
            self.deployer.run(*shlex.split(command))

    def evict(self, name):
        """Returns False if a PodDisruptionBudget forbids the eviction."""
        pod = resource("Pod", name, self.site.namespace)
        try:
            self.server.request("POST", self.server.path(pod) + "/eviction", resource("Eviction", name, self.site.namespace, "policy/v1"))
        except ApiError as error:
            if '"DisruptionBudget"' not in str(error):
                raise
            return False
        return True

    def check_evictions(self, stores):
        """The first store stays down until the held work is done, so the second eviction must fail."""
        self.site.events.clear()
        # The status of a budget lags behind its pods.
        wait_for(f"the eviction of {stores[0]}", lambda: self.evict(stores[0]))
        faults = [f"{stores[1]} could be evicted while {stores[0]} was down"] if self.evict(stores[1]) else []
        self.site.wait(lambda: self.site.work)
        self.finish_work()
        return Result("edit", "evictions", "evict two of the new stores", compare.observed(self.site.events), faults)

    def run_route(self):
        """Volumes cannot shrink, so the stores must move to a new set. That set must keep its budget, and take part in an upgrade."""
        self.install()
        self.create_budgets()
        old_pods = set(self.site.objects["Pod"])
        yield from self.follow_route("move", "tikv.requests.storage=95Gi")
        yield self.check_evictions(sorted(self.site.objects["Pod"].keys() - old_pods))

        yield from self.follow_route("upgrade", f"version={VERSIONS[-1]}")
        images = {name: pod["spec"]["containers"] for name, pod in self.site.objects["Pod"].items() if split_pod_name(name)[0] != "blog"}
        behind = [f"{name} does not run {VERSIONS[-1]}" for name, containers in images.items()
                  if not any(one["image"].endswith(VERSIONS[-1]) for one in containers)]
        yield Result("edit", "versions", "all pods of the database are upgraded", [], behind)

    def run(self, edit_count, moment_count):
        self.install()
        for number in range(1, edit_count + 1):
            yield from self.run_edit(f"edit-{number}", moment_count)
