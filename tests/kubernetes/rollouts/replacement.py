# SPDX-License-Identifier: BSD-2-Clause
"""Runs the printed scripts that replace stores and PD members, and checks the saved plan whenever the database has work to do."""
import json
import shlex
import subprocess
import time

from server import resource

from . import compare, kubelet
from .trial import Result, Trial


class ReplacementTrial(Trial):
    def ask(self, *words):
        return self.server.plan("kubectl", "ballast", *words, "-n", self.site.namespace)

    def identities(self):
        """The ID of the member or store of each pod."""
        with self.site.changed:
            database = self.site.database_of("shop")
            return database.members | {store["pod"]: number for number, store in database.stores.items() if store["state"] != "Tombstone"}

    def check(self, saved):
        """Returns the number of finished steps, and what is wrong."""
        inputs = self.directory / f"inputs-{time.time_ns()}"
        self.ask("status", "shop", "--save", inputs)
        done = self.server.run("hplan", "check", saved, "--current", inputs, "--json")
        if done.returncode != 0:
            return 0, [f"hplan check of {inputs.name} exits with {done.returncode}: {done.stderr or json.loads(done.stdout)['summary']}"]
        return len(json.loads(done.stdout).get("made", [])), []

    def run_script(self, saved):
        """A piece of work stays undone until the operator and the script have had time to react to the previous one."""
        script = saved.with_suffix(".sh")
        script.write_text(self.server.run("hplan", "show", saved, "--format", "shell").stdout)
        faults, progress = [], []
        with saved.with_suffix(".log").open("w") as log:
            shell = subprocess.Popen(["sh", script, "--interval=1", "--timeout=300"], env=self.server.environment, stdout=log, stderr=log)
        while shell.poll() is None:
            time.sleep(2)
            for one in list(self.site.objects["StatefulSet"].values())[:1]:
                self.site.request_reconcile(one)
            if self.site.work:
                made, problems = self.check(saved)
                progress.append(made)
                faults += problems
                self.site.advance()
        if shell.returncode != 0:
            return [*faults, f"the script exits with {shell.returncode}: {saved.with_suffix('.log').read_text()[-600:]}"]

        self.finish_work()
        made, problems = self.check(saved)
        print(f"{self.site.namespace} {saved.stem}: hplan check counted {[*progress, made]} finished steps", flush=True)
        steps = json.loads(saved.read_text())["steps"]
        return faults + problems + ([] if made == len(steps) else [f"only {made} of {len(steps)} steps count as done"])

    def replaced_since(self, before):
        return sorted(pod for pod, number in self.identities().items() if before.get(pod) != number)

    def drain(self):
        nodes = {name: pod["spec"]["nodeName"] for name, pod in self.site.objects["Pod"].items() if name in self.identities()}
        node = min({nodes[pod] for pod in nodes if "-pd-" in pod} & {nodes[pod] for pod in nodes if "-tikv-" in pod})
        saved, before = self.directory / "drain.json", self.identities()
        plan = self.ask("drain", "shop", "--node", node, "--permanent", "--save-plan", saved)
        self.site.events.clear()
        faults = self.run_script(saved)

        actual = compare.observed(self.site.events)
        faults += compare.differences(compare.observed(compare.planned(plan, [])[0]), actual)
        if self.replaced_since(before) != sorted(pod for pod in nodes if nodes[pod] == node):
            faults.append(f"the new members and stores are {self.replaced_since(before)}")
        faults += [f"{pod} is still on {node}" for pod in self.identities() if self.site.objects["Pod"][pod]["spec"]["nodeName"] == node]
        return Result("edit", "drain", plan["headline"], actual, faults + self.site.database_of("shop").lost_servers)

    def tie_pd_to_its_nodes(self):
        for name in ("shop-pd-0", "shop-pd-1", "shop-pd-2"):
            host = {"key": "kubernetes.io/hostname", "operator": "In", "values": [self.site.objects["Pod"][name]["spec"]["nodeName"]]}
            volume = resource("PersistentVolume", self.site.objects["PersistentVolumeClaim"][f"pd-{name}"]["spec"]["volumeName"])
            self.server.patch(volume, {"spec": {"nodeAffinity": {"required": {"nodeSelectorTerms": [{"matchExpressions": [host]}]}}}})

    def move_pd(self):
        """The new pool cannot mount the old volumes, and a volume cannot shrink."""
        self.tie_pd_to_its_nodes()
        kubelet.add_nodes(self.server, "big")
        saved, before, stages = self.directory / "route.json", self.identities(), self.directory / "stages"
        rejected = self.ask("plan", "shop", "--set=pd.nodeSelector.pool=big", "--set=pd.requests.storage=50Gi", "--stages", stages)
        plan = self.server.plan(*shlex.split(rejected["route"]["command"]), "--save-plan", saved)
        self.site.events.clear()
        (file,) = stages.glob("*.yaml")
        self.deployer.run("kubectl", "apply", "-f", file)
        faults = self.run_script(saved)

        # The rollout creates each pod again, which leaves it Pending, and then the script does.
        actual = compare.observed(self.site.events)
        faults += compare.differences([event for event in compare.observed(compare.planned(plan, [])[0]) for _ in range(2)], actual)
        members = ["shop-pd-0", "shop-pd-1", "shop-pd-2"]
        if self.replaced_since(before) != members:
            faults.append(f"the new members are {self.replaced_since(before)}")
        for name in members:
            node = self.site.objects["Pod"][name]["spec"]["nodeName"]
            size = self.site.objects["PersistentVolumeClaim"][f"pd-{name}"]["spec"]["resources"]["requests"]["storage"]
            if not node.startswith("big") or size != "50Gi":
                faults.append(f"{name} has {size} on {node}")
        return Result("edit", "route", rejected["route"]["text"], actual, faults + self.site.database_of("shop").lost_servers)

    def run_replacements(self):
        shop = self.history.clusters["shop"]
        self.history.clusters = {"shop": shop}
        shop.values = {path: values[0] for path, values in shop.required.items()}
        for component in ("pd", "tikv"):
            rule = {"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"app.kubernetes.io/component": component}}}
            shop.values[f"{component}.affinity"] = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [rule]}}
        self.install()
        kubelet.add_nodes(self.server, "spare")
        yield self.drain()
        yield self.move_pd()
