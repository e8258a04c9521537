#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""--goal on random clusters. The printed edit is planned without --goal, and drain and status then test the state that it leaves.

The inputs are generated, and the states are simulated. For small clusters, an enumeration looks for a cheaper edit.
If the search finds no edit, the enumeration must find none either.
"""
import argparse
import collections
import dataclasses
import itertools
import json
import math
import pathlib
import random
import shutil
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "kubernetes"))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
import roll_pools
from roll_pools import HOST, ZONE
from server import as_list, resource

GIB = 1 << 30
OUTAGES = {"outage", "U-PD-QUORUM", "U-REGION-MAJORITY", "W-SERVICE-EMPTY", "W-WRITES-STOP", "B-DEGRADED"}
ZONE_AS_DOMAIN = [f"faultDomain.key={ZONE}", "faultDomain.valueFrom=$NODE_LABEL_TOPOLOGY_KUBERNETES_IO_ZONE", "automationOptions.deletionMode=ProcessGroup",
                  'processes.general.podTemplate.spec.containers=[{name: foundationdb, env: [{name: ENABLE_NODE_WATCH, value: "true"}]}]']


@dataclasses.dataclass
class Edit:
    sets: list
    settings: dict = dataclasses.field(default_factory=dict)  # of PD
    least_cost: float = 0


class Scenario:
    """A healthy database on nodes with a limited number of pods, and a goal."""

    def __init__(self, rng, directory):
        self.rng, self.directory = rng, directory
        count = rng.choice([1, 2, 3, 3, 3, 3, 4])
        self.zones = {f"n{i:02}": f"z{i % count}" for i in range(rng.randint(4, 12))}
        self.zone, self.hosts, self.growth = rng.choice([(True, 0, 0), (True, 0, 0), (False, 2, 0), (False, 1, 0), (True, 0, 1.5),
                                                         (False, 0, 1.5), (False, 0, 2), (False, 0, 3), (False, 2, 1.5)])
        self.fill, self.slots, self.expands = rng.uniform(0.2, 0.55), rng.choice([3, 4, 110]), rng.random() < 0.6
        self.objects, responses = self.make_database()
        (directory / "in").mkdir()
        for name, response in responses.items():
            (directory / "in" / f"{name}.json").write_text(json.dumps(response))
        for volume in self.of_kind("PersistentVolume"):
            term = volume["spec"]["nodeAffinity"]["required"]["nodeSelectorTerms"][0]["matchExpressions"][0]
            term.update(key=ZONE, values=[self.zones[term["values"][0]]])
            del volume["spec"]["local"]
        storage_class = resource("StorageClass", "local", version="storage.k8s.io/v1", provisioner="disks.example.com",
                                 volumeBindingMode="WaitForFirstConsumer", allowVolumeExpansion=self.expands)
        storage_class["metadata"]["annotations"] = {"storageclass.kubernetes.io/is-default-class": "true"}
        (directory / "in/current.json").write_text(json.dumps(self.objects[0]))
        (directory / "in/kube.json").write_text(as_list(self.of_kind("Pod", "PersistentVolumeClaim")))
        (directory / "in/pvs.json").write_text(as_list([storage_class, *self.of_kind("PersistentVolume")]))
        self.add_nodes({})

    def of_kind(self, *kinds):
        return [one for one in self.objects if one["kind"] in kinds]

    def place(self, count):
        return self.rng.sample(list(self.zones), min(count, len(self.zones)))

    def add_nodes(self, counts):
        self.zones |= {f"new-{zone}-{i + 1}": zone for zone, count in counts.items() for i in range(count)}
        status = {"allocatable": {"cpu": "64", "memory": "512Gi", "pods": str(self.slots)}, "conditions": [{"type": "Ready", "status": "True"}]}
        nodes = [resource("Node", name, labels={HOST: name, ZONE: zone}, status=status) for name, zone in self.zones.items()]
        (self.directory / "in/nodes.json").write_text(as_list(nodes))

    def goals(self):
        return ["--goal=zone"] * self.zone + [f"--goal=hosts={self.hosts}"] * bool(self.hosts) + [f"--goal=data={self.growth}"] * bool(self.growth)

    def ask(self, command, state, *words):
        return harness.plan(self.tool, command, "--current", self.directory / state, *words)

    def carry_out(self, edit):
        """Writes the state after the edit to `out`, and returns its cost. That is None if the plan has a danger or a block."""
        out = self.directory / "out"
        shutil.rmtree(out, ignore_errors=True)
        plan = self.ask("plan", "in", "--write-state", out, *(f"--set={one}" for one in edit.sets))
        if plan["verdict"] in ("unsafe", "blocked"):
            return None
        shutil.copy(self.directory / "in/nodes.json", out)
        self.finish(edit, out)
        totals = plan["totals"]
        size = next((int(one.rpartition("=")[2][:-2]) * GIB for one in edit.sets if one.endswith("Gi")), self.volume)
        pods = sum("after" in pod and pod["group"].startswith(("storage", "tikv")) for pod in plan["pods"])
        return totals.get("added", 0) + max(totals.get("restarted", 0), totals.get("recreated", 0)) / 4 + pods * round(size / self.volume, 1) - self.pods

    def pod_nodes(self):
        items = json.loads((self.directory / "out/kube.json").read_text())["items"]
        return {one["metadata"]["name"]: one["spec"]["nodeName"] for one in items if one["kind"] == "Pod"}

    def status_confirms(self, before):
        after = self.ask("status", "out")["summary"]
        return (after["host_failures"] >= max(self.hosts, before["host_failures"]) and after["growth_factor"] >= self.growth
                and after["survives_zone_loss"] >= (self.zone or before["survives_zone_loss"]))

    def failed_drains(self):
        """Drains each zone, and the busiest hosts together with some others."""
        nodes = [node for node, _ in collections.Counter(self.pod_nodes().values()).most_common()]
        drains = [[node for node in nodes if self.zones[node] == zone] for zone in sorted({self.zones[node] for node in nodes}) if self.zone]
        drains += [nodes[:self.hosts], *(self.rng.sample(nodes, self.hosts) for _ in range(4))] * bool(self.hosts)
        plans = {tuple(some): self.ask("drain", "out", "--temporary", *(f"--node={node}" for node in some)) for some in drains}
        return {some: block["text"] for some, plan in plans.items() for block in plan["blocked"] if block["code"] in OUTAGES}

    def storage_edits(self, count_key, size_key, replaces):
        for more, tenths in itertools.product(range(10), range(30)):
            sets = [f"{count_key}={self.pods + more}"] * bool(more) + [f"{size_key}={math.ceil(self.volume * (10 + tenths) / 10 / GIB)}Gi"] * bool(tenths)
            yield Edit(sets, {}, 2 * more + (self.pods + more) * tenths / 10 + self.pods * (replaces and tenths > 0))

    def edits(self):
        for parts in itertools.product(*self.choices()):
            yield Edit([one for part in parts for one in part.sets], dict(collections.ChainMap(*(part.settings for part in parts))),
                       sum(part.least_cost for part in parts))


class FdbScenario(Scenario):
    tool, volume = "hfdb", 128 * 10**9

    def make_database(self):
        database = None
        while database is None:
            self.mode = self.rng.choice(["single", "double", "double", "double", "triple"])
            nodes = {"storage": self.place(self.rng.randint(3, 8)), "log": self.place(self.rng.randint(3, 4)), "stateless": self.place(self.rng.randint(0, 2))}
            database = roll_pools.make_fdb(self.rng, "db", self.zones, nodes, self.mode)
        self.pods = len(nodes["storage"])
        database.layout.pods = [dataclasses.replace(pod, used=100 * self.fill) if pod.kind == "storage" else pod for pod in database.layout.pods]
        return list(database.objects()), {"status": database.layout.database()}

    def is_enforced(self, edit):
        """Otherwise the database survives a zone only while the pods and the coordinators happen to be spread."""
        return not self.zone or ZONE_AS_DOMAIN[0] in edit.sets

    def finish(self, edit, _out):
        assert not edit.settings

    def choices(self):
        modes = ["single", "double", "triple"]
        yield [Edit([f"databaseConfiguration.redundancy_mode={mode}"]) for mode in modes[modes.index(self.mode):]]
        yield [Edit([])] + [Edit(ZONE_AS_DOMAIN, {}, 3)] * self.zone
        logs = self.objects[0]["spec"]["processCounts"]["log"]
        yield [Edit([f"processCounts.log={logs + more}"], {}, more) for more in range(3 if self.hosts else 1)]
        yield self.storage_edits("processCounts.storage", "processes.storage.volumeClaimTemplate.spec.resources.requests.storage", replaces=True)


class TidbScenario(Scenario):
    tool, volume = "htidb", 100 * GIB

    def make_database(self):
        self.nodes = {"pd": self.place(self.rng.choice([1, 3, 3, 3])), "tikv": self.place(self.rng.randint(3, 7)), "tidb": self.place(self.rng.randint(1, 3))}
        self.pods, self.labels = len(self.nodes["tikv"]), self.rng.choice([["host"], ["zone", "host"], ["zone", "host"]])
        database = roll_pools.Tidb("db", self.zones, self.nodes, 3, self.labels)
        objects, responses = list(database.objects()), database.responses()
        for component in self.nodes:
            objects[0]["spec"][component]["config"] = {}
        self.data = 100 * self.fill * len(database.regions) / max(collections.Counter(itertools.chain(*database.regions)).values())
        self.spread(database, responses["store"]["stores"], 100)
        return objects, responses

    def is_enforced(self, edit):
        """The sets have no scheduling rules, so their new pods can all land in one zone."""
        present = {f"{component}.replicas={len(nodes)}" for component, nodes in self.nodes.items()}
        return not self.zone or all(one in present for one in edit.sets if ".replicas=" in one)

    def spread(self, database, stores, capacity):
        """Gives the stores the replicas of the best isolated Regions. Sizes are in GiB."""
        counts = collections.Counter(itertools.chain(*database.regions))
        for i, store in enumerate(stores):
            share = counts[i] / len(database.regions)
            store["store"]["labels"] = [{"key": key, "value": value} for key, value in zip(database.location_labels, database.location(i), strict=True)]
            store["status"].update(capacity=f"{capacity}GiB", used_size=f"{share * self.data:.3f}GiB",
                                   available=f"{max(0, capacity - share * self.data):.3f}GiB",
                                   region_count=round(3000 * share), leader_count=round(3000 * share / database.replicas))

    def finish(self, edit, out):
        """Does what PD does after the printed commands."""
        if not edit.settings:
            return
        labels, nodes = edit.settings.get("location-labels", ",".join(self.labels)).split(","), self.pod_nodes()
        stores = json.loads((out / "pd-store.json").read_text())
        hosts = [nodes[one["store"]["address"].partition(".")[0]] for one in stores["stores"]]
        database = roll_pools.Tidb("db", self.zones, self.nodes | {"tikv": hosts}, min(len(hosts), int(edit.settings.get("max-replicas", 3))), labels)
        self.spread(database, stores["stores"], next((int(one.rpartition("=")[2][:-2]) for one in edit.sets if one.endswith("Gi")), 100))
        responses = database.responses()
        for name, response in (("store", stores), ("config", responses["config"]), ("rules", responses["placement-rules"])):
            (out / f"pd-{name}.json").write_text(json.dumps(response))

    def choices(self):
        for component, steps in (("pd", (0, 2, 4)), ("tidb", (0, 1, 2))):
            yield [Edit([f"{component}.replicas={len(self.nodes[component]) + more}"], {}, more) for more in steps if not more or self.zone or self.hosts]
        yield [Edit([], {"max-replicas": "5"} if self.hosts > 1 else {})]
        yield [Edit([], {"location-labels": "zone,host"} if self.zone and "zone" not in self.labels else {})]
        yield [one for one in self.storage_edits("tikv.replicas", "tikv.requests.storage", replaces=False) if self.expands or "Gi" not in "".join(one.sets)]


class RandomGoals(unittest.TestCase):
    def assert_unreachable(self, scenario, before):
        scenario.add_nodes(dict.fromkeys(scenario.zones.values(), 6))
        for edit in filter(scenario.is_enforced, scenario.edits()):
            self.assertFalse(scenario.carry_out(edit) is not None and scenario.status_confirms(before), edit)

    def check(self, scenario, counts):
        before = scenario.ask("status", "in")["summary"]
        plan = scenario.ask("plan", "in", *scenario.goals())
        goal = plan["goal"]
        if [one["code"] for one in plan["blocked"]] == ["B-GOAL-UNREACHED"]:
            counts["unreachable"] += 1
            self.assert_unreachable(scenario, before)
            return
        self.assertEqual([one["code"] for one in plan["blocked"]], ["B-GOAL-NODES"] * ("nodes" in goal), plan["blocked"])
        self.assertEqual(plan["options"].get("set", []), goal["set"])
        scenario.add_nodes(goal.get("nodes", {}))
        cost = scenario.carry_out(Edit(goal["set"], dict(one.replace("'", "").split()[-2:] for one in goal["commands"])))
        self.assertIsNotNone(cost, goal)
        self.assertTrue(scenario.status_confirms(before), goal)
        self.assertEqual(scenario.failed_drains(), {}, goal)
        counts.update(["reached"] + ["with an edit"] * bool(goal["set"] + goal["commands"]) + ["with new nodes"] * ("nodes" in goal))
        rivals = [one for one in scenario.edits() if one.least_cost < cost - 0.01]
        if "nodes" in goal or not 0 < len(rivals) <= harness.OPTIONS.rivals:
            return
        counts["enumerated"] += 1
        cheaper = set()
        for rival in rivals:
            other = scenario.carry_out(rival)
            if other is not None and other < cost - 0.01 and scenario.status_confirms(before):
                print(f"{scenario.goals()}: {goal['set']} costs {cost:.2f}, but {rival.sets} costs {other:.2f}")
                cheaper.add("with a cheaper edit" if scenario.is_enforced(rival) else "with a cheaper edit that no zone rule enforces")
        counts.update(cheaper)

    def test_the_edit_reaches_its_goal(self):
        counts = collections.Counter()
        for seed in range(harness.OPTIONS.seed, harness.OPTIONS.seed + harness.OPTIONS.count):
            with tempfile.TemporaryDirectory() as directory:
                scenario = (FdbScenario, TidbScenario)[seed % 2](random.Random(seed), pathlib.Path(directory))
                with self.subTest(seed=seed, tool=scenario.tool, goal=scenario.goals()):
                    self.check(scenario, counts)
        print(dict(counts))
        self.assertLessEqual(counts["with a cheaper edit"], counts["enumerated"] / 10)
        self.assertLessEqual(counts["unreachable"], math.ceil(harness.OPTIONS.count / 10))


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1, help="the first seed")
    parser.add_argument("--count", type=int, default=100 if harness.IS_LONG else 6)
    parser.add_argument("--rivals", type=int, default=150 if harness.IS_LONG else 20, help="enumerate only if at most this many edits can be cheaper")
    harness.main(parser)
