#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""With storage units, capacity and the goals decide where hail, hspace, a drain and a tier move put an instance."""
import json
import pathlib
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
from unequal_cluster import GIB, Cluster, Instance, Node


def nodes(racks="", **ssd_gib):
    return {name: Node({"ssd": size * GIB, "hdd": 4000 * GIB}, rack=racks[i:i + 1]) for i, (name, size) in enumerate(ssd_gib.items())}


def on(where, gib, **more):
    """Each node has a name of one letter."""
    return Instance({"ssd": gib * GIB}, tuple(where), template="plain" if len(where) == 1 else "drbd", **more)


def many(count, where, gib):
    return {f"{where}{i}": on(where, gib) for i in range(count)}


def run(tool, cluster, *args):
    with tempfile.NamedTemporaryFile("w") as file:
        file.write(cluster.text())
        file.flush()
        return harness.run(tool, "-t", file.name, *args).stdout


def plan(tool, cluster, *args):
    return json.loads(run(tool, cluster, *args, "--json"))


def hail(cluster, wanted):
    return json.loads(harness.run("hail", "-", input=cluster.request(wanted)).stdout)["result"]


def warnings(document):
    return [one["code"] for one in document["warnings"]]


class Allocation(unittest.TestCase):
    def test_units_fill_evenly_and_cron_leaves_them_so(self):
        cluster = Cluster(nodes(a=500, b=500, c=1500, d=1500))
        for i in range(28):
            self.assertTrue(cluster.add(f"vm{i}", on("", 50), [hail(cluster, on("", 50))]))
        self.assertLess(cluster.fullest(), 0.81)
        self.assertEqual(plan("hbal", cluster, "--minimize=cost")["steps"], [])

    def test_every_request_avoids_a_full_unit(self):
        cluster = Cluster(nodes(a=1000, b=1000, c=1000, d=1000, e=102), many(3, "cd", 10) | many(3, "dc", 10) | {"db": on("ab", 100)})
        self.assertNotIn("e", hail(cluster, on("", 100)))
        self.assertNotIn("e", hail(cluster, on("a", 100)))
        self.assertIn(hail(cluster, {"type": "relocate", "name": "db", "required_nodes": 1, "relocate_from": ["b"]}), (["c"], ["d"]))
        moved, _, _ = hail(cluster, {"type": "node-evacuate", "instances": ["db"], "evac_mode": "all"})
        self.assertCountEqual(moved[0][2], "cd")

    def test_no_node_is_added_for_what_fits(self):
        # All 12 fit only if each has one half on c. It is the fullest node, so an allocator avoids it.
        # The old instance fits nowhere else, so the group fails global N+1 from the start.
        cluster = Cluster(nodes(a=690, b=690, c=6000), {"old": on("c", 4790)})
        found = plan("hspace", cluster, "--nodes-for=12", "--add-node=a", "--disk-template=drbd", "--standard-alloc=100g@ssd,1g,1", "--no-worse")
        self.assertEqual(found["summary"]["nodes_to_add"], 0)

    def test_a_count_of_nodes_says_if_it_fills_their_units(self):
        for size, is_full in ((102, True), (200, False)):
            text = run("hspace", Cluster(nodes(a=size, b=size)), "--nodes-for=2", "--add-node=a", "--disk-template=drbd", "--standard-alloc=50g@ssd,1g,1")
            self.assertEqual("95 % full on 2 nodes" in " ".join(text.split()), is_full, text)


class Drain(unittest.TestCase):
    def tight(self):
        """The only packing is 50 + 50 on b and 40 + 30 + 30 on c."""
        instances = {f"vm{i}": on("ax", gib) for i, gib in enumerate((50, 50, 40, 30))}
        return Cluster(nodes(a=171, b=101, c=101, x=1000), instances | {"local": on("x", 30)})

    def test_a_tight_drain_finishes(self):
        for more in ([], ["--minimize=data"]):
            cluster = self.tight()
            cluster.follow(plan("hbal", cluster, "-O", "x", "-E", "--move-non-redundant", *more))
            self.assertEqual(cluster.free("x", "ssd"), 1000 * GIB)
            self.assertTrue(cluster.is_valid())

    def test_options_still_limit_it(self):
        def moved(*more):
            return [step["subject"]["name"] for step in plan("hbal", self.tight(), "-O", "x", "-E", "--fail-on=never", *more)["steps"]]
        self.assertCountEqual(moved(), ["vm0", "vm1", "vm2", "vm3"])
        self.assertEqual(len(moved("-l", "2")), 2)
        self.assertEqual(moved("--no-disk-moves"), [])
        self.assertNotIn("vm0", moved("--exclude-instances=vm0"))

    def test_it_fills_no_unit_without_need(self):
        cluster = Cluster(nodes(a=1000, b=102, c=1000, x=1000), many(4, "c", 10) | {"db": on("ax", 100)})
        cluster.follow(plan("hbal", cluster, "-O", "x", "-E"))
        self.assertCountEqual(cluster.instances["db"].nodes, "ac")

    def test_repair_is_advised_before_hardware(self):
        cluster = Cluster(nodes(a=1000, b=120, c=60, x=1000), {"db": on("ax", 100), "other": on("ab", 50)})
        for node in cluster.nodes.values():
            del node.units["hdd"]
        for more in ([], ["--ignore-storage"]):
            self.assertRegex(run("hbal", cluster, "-O", "x", "--explain", "node=x", *more), r"(?s)Fix: use --repair.*add \d+ MiB")

        cluster.instances["local"] = on("x", 200)
        repair = plan("hbal", cluster, "-O", "x", "--repair", "--move-non-redundant")
        cluster.follow(repair)
        self.assertEqual((repair["blocked"], cluster.free("x", "ssd")), ([], 1000 * GIB))

    def test_a_repair_that_is_not_enough_is_named_too(self):
        cluster = Cluster(nodes(a=1000, b=60, x=1000), {"db": on("ax", 100)})
        self.assertRegex(run("hbal", cluster, "-O", "x", "--explain", "node=x"), r"(?s)--repair does not.*add \d+ MiB")


class TierMove(unittest.TestCase):
    def mirror(self, cluster, target):
        return plan("hcheck", cluster, "--what-if", f"tier=db:{target}")["steps"][0]["to"]["secondary"]

    def test_a_new_mirror_keeps_the_goals(self):
        instances = {"db": on("a", 100), "other": on("c", 300)}
        self.assertEqual(self.mirror(Cluster(nodes("112", a=1000, b=1000, c=1000), instances), "drbd"), "c")
        self.assertEqual(self.mirror(Cluster(nodes(a=1000, b=102, c=1000), instances), "drbd"), "c")

    def test_a_mirror_stays_unless_it_fills_a_unit(self):
        instances = {"db": Instance({"hdd": 100 * GIB}, ("a", "b")), "stopped": on("b", 1, memory=300 * GIB, is_running=False)}
        self.assertEqual(self.mirror(Cluster(nodes(a=1000, b=200, c=1000), instances), "ssd"), "b")
        self.assertEqual(self.mirror(Cluster(nodes(a=1000, b=104, c=1000), instances), "ssd"), "c")


class Goals(unittest.TestCase):
    def test_location_conflicts_are_reported_and_repaired(self):
        for instances in ({"db": on("ab", 10)}, {"dns1": on("ac", 10, tag="dns"), "dns2": on("bd", 10, tag="dns")}):
            cluster = Cluster(nodes("1122", a=100, b=100, c=100, d=100), instances)
            self.assertIn("LOCATION_CONFLICT", warnings(plan("hbal", cluster, "-l", "0")))
            repair = plan("hbal", cluster, "--repair")
            self.assertEqual((len(repair["steps"]), warnings(repair)), (1, []))

    def test_an_unavoidable_location_is_no_conflict(self):
        instances = {where: on(where, 10, tag="dns") for where in ("ac", "bd", "ca")}
        for racks in ("1111", "1122"):
            self.assertEqual(warnings(plan("hbal", Cluster(nodes(racks, a=100, b=100, c=100, d=100), instances), "-l", "0")), [])

    def test_a_growth_that_fills_a_unit_needs_review(self):
        cluster = Cluster(nodes(a=100, b=100), {"db": on("ab", 10)})
        self.assertIn("Needs review", run("hbal", cluster, "--make-room", "instance=db,disk0=+87g", "--summary"))
        self.assertNotIn("Needs review", run("hbal", cluster, "--make-room", "instance=db,disk0=+80g", "--summary"))


if __name__ == "__main__":
    harness.main()
