#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""A roll has no more waves and restarts than two rolls in a row, of which the first takes the empty nodes."""

import argparse
import collections
import dataclasses
import pathlib
import random
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
from complete_clusters import owned_by
from laws.clusters import Shape, draw_shape
from laws.trials import build
from outages_test import waves
from survival_test import Clusters

REJECTED = ("unsafe", "blocked")


def cost(plan):
    return len(waves(plan)), plan["totals"].get("restarted", 0)


class Tidb(Clusters):
    db = "tidb"

    def test_random_pools(self):
        seen = collections.Counter()
        for seed in range(harness.OPTIONS.seed, harness.OPTIONS.seed + harness.OPTIONS.count):
            draw = random.Random(f"{self.db} {seed}")
            cluster = build(dataclasses.replace(draw_shape(self.db, draw), spares=draw.randint(1, 6), naming=draw.randint(0, 9)))
            inputs, limit = self.write(cluster), draw.choice([[], [], ["--max-nodes=2"]])
            used = set(cluster.host_of.values())
            first, second, whole = (self.ask(inputs, "roll", *limit, *(f"--node={node}" for node in nodes))
                                    for nodes in (set(cluster.nodes) - used, used, ()))
            if second["verdict"] in REJECTED:
                continue
            seen["pods move" if any("node_after" in pod for pod in whole["objects"]["pod"].values()) else "pods return"] += 1
            with self.subTest(seed=seed):
                self.assertNotIn(whole["verdict"], REJECTED)
                for own, *parts in zip(cost(whole), cost(first), cost(second), strict=True):
                    self.assertLessEqual(own, sum(parts), (waves(whole), waves(second)))
        self.assertGreater(seen["pods move"], harness.OPTIONS.count / 3, seen)

    def pool(self):
        return build(Shape(self.db, hosts=6, spares=3, replicas=3 if self.db == "tidb" else 2, voters=3 if self.db == "tidb" else 4))

    def test_nodes_that_accept_no_pod_need_no_wave_of_their_own(self):
        cluster = self.pool()
        for node in cluster.nodes[6:]:
            cluster.find("Node", node)["spec"]["taints"] = [{"key": "reserved", "effect": "NoSchedule"}]
        for wave in waves(self.ask(self.write(cluster), "roll")):
            self.assertTrue(set(wave) & set(cluster.nodes[:6]), wave)

    def test_another_application_keeps_some_pods(self):
        cluster = self.pool()
        for node in cluster.nodes[7:]:
            metadata = {"name": f"web-{node}", "namespace": "web", "ownerReferences": [owned_by("apps/v1", "ReplicaSet", "web")]}
            cluster.add_running_pod(metadata, {"containers": [{"name": "web", "image": "example.com/web:1"}]}, node)
        planned = waves(self.ask(self.write(cluster), "roll"))
        self.assertEqual(planned[0], cluster.nodes[6:8])

    def test_one_wave_stays_whole(self):
        """The script of a saved roll plans each wave again, and earlier releases mixed empty nodes with others."""
        cluster = self.pool()
        nodes = [cluster.nodes[1], cluster.nodes[6]]
        self.assertEqual(waves(self.ask(self.write(cluster), "roll", *(f"--node={node}" for node in nodes))), [nodes])


class Fdb(Tidb):
    db = "fdb"


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=100 if harness.IS_LONG else 10)
    harness.main(parser)
