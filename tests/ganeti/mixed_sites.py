#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""hail and the failure simulation on sites with several node groups, old instances and firmware disks."""
import json
import pathlib
import random
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
from random_site import FIRMWARE, GIB, Instance, Node, Site

POLICY = "4096,2,20480,1,1,1|128,1,1024,1,0,1;65536,8,102400,1,8,12|drbd,plain,rbd|4.0|32.0"


def empty_site(has_units=True, is_exclusive=False):
    """Two groups of three nodes, with 60 GiB of memory and 1,000 GiB of disk each. The policy allows one disk of 1 to 100 GiB."""
    site = Site(random.Random(0))
    site.has_units, site.hypervisor, site.tags, site.instances = has_units, "xen-pvm", [], []
    site.groups = {name: {"policy": POLICY, "alloc_policy": "preferred"} for name in "ab"}
    site.nodes = [Node(f"{group}{number}", group, 64 * GIB, 16, {"ssd": 1000 * GIB}, [], is_exclusive) for group in "ab" for number in range(3)]
    return site


def instance(name, template, memory_gib=4, disk_gib=20, is_uefi=False):
    place = "pool" if template == "rbd" else "ssd"
    return Instance(name, template, memory_gib * GIB, 1, [(disk_gib * GIB, place, "data")] + [(FIRMWARE, place, "firmware")] * is_uefi, [])


def put(site, one, *nodes):
    one.nodes = [node for name in nodes for node in site.nodes if node.name == name]
    site.instances.append(one)


def wanted(site, one, **keys):
    return {"name": one.name, "required_nodes": 1 + (one.template == "drbd")} | site.description(one, site.has_units) | keys


class SiteTest(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def run_tool(self, *words, **options):
        return harness.run(*words, cwd=self.folder, env={"GANETI_ROOTDIR": str(self.folder)}, **options)

    def hail(self, site, request, *options, with_units=True):
        (self.folder / "site.data").write_text(site.text())
        (self.folder / "request.json").write_text(json.dumps(site.request(request, with_units and site.has_units)))
        return json.loads(self.run_tool("hail", *options, "request.json").stdout)

    def allocate(self, site, one, *options, **keys):
        return self.hail(site, {"type": "allocate"} | wanted(site, one, **keys), *options)


class NamedGroup(SiteTest):
    def test_every_template_is_placed_in_the_group(self):
        site = empty_site()
        put(site, instance("old", "rbd"), "b0")
        for template in ("rbd", "drbd", "plain"):
            request = {"type": "allocate"} | wanted(site, instance("new", template), group_name="b")
            for options in ([], ["--explain"], ["-S", "saved"]):
                response = self.hail(site, request, "--storage-from=site.data", *options, with_units=False)
                self.assertEqual({node[0] for node in response["result"]}, {"b"}, (template, options))
        saved = (self.folder / "saved.post-ialloc").read_text()
        self.assertTrue(all(f"\n{name}|" in saved for name in ("a0", "b0", "old", "new")), saved)

    def test_the_other_groups_do_not_change_the_response(self):
        outcomes = set()
        for seed in range(60 if harness.IS_LONG else 20):
            rng = random.Random(seed)
            site = empty_site(has_units=seed % 2)
            for number in range(rng.randint(8, 22)):
                group, template = rng.choice("abb"), rng.choice(["drbd", "plain", "rbd"])
                one, nodes = instance(f"vm{number}", template, rng.choice([4, 8, 24])), rng.sample([node for node in site.nodes if node.group == group], 2)
                if one.memory < site.free_memory(nodes[0]):
                    put(site, one, *(node.name for node in nodes[:1 + (template == "drbd")]))
            new = instance("new", rng.choice(["drbd", "plain", "rbd"]), rng.choice([1, 8, 24]))
            whole = self.allocate(site, new, group_name="b")
            site.instances = [one for one in site.instances if one.nodes[0].group == "b"]
            self.assertEqual(whole, self.allocate(site, new, group_name="b"), seed)
            outcomes.add(whole["success"])
        self.assertEqual(outcomes, {True, False})

    def test_an_instance_that_is_split_between_groups_blocks_nothing(self):
        site = empty_site()
        put(site, instance("split", "drbd"), "b0", "a0")
        self.assertTrue(self.allocate(site, instance("new", "drbd"), group_name="b")["success"])

    def test_each_instance_of_a_batch_names_its_group(self):
        site = empty_site()
        batch = [wanted(site, instance(f"new{i}", "rbd"), group_name=group) for i, group in enumerate("bbab")]
        placed, failed = self.hail(site, {"type": "multi-allocate", "instances": batch})["result"]
        self.assertEqual(([nodes[0][0] for _, nodes in sorted(placed)], failed), (list("bbab"), []))

    def test_the_advice_for_a_batch_moves_none_of_its_instances(self):
        site = empty_site()
        batch = [wanted(site, instance(f"new{i}", "rbd", memory_gib=gib), group_name="a") for i, gib in enumerate((20, 20, 20, 50))]
        response = self.hail(site, {"type": "multi-allocate", "instances": batch}, "--explain", "--no-capacity-checks")
        self.assertEqual([name for name, _ in response["result"][1]], ["new3"])

    def test_a_batch_on_dedicated_nodes_uses_each_node_once(self):
        site = empty_site(has_units=False, is_exclusive=True)
        batch = [wanted(site, instance(f"new{i}", "plain", memory_gib=40)) for i in range(4)]
        for group, count in (({"group_name": "b"}, 3), ({}, 4)):
            placed, _ = self.hail(site, {"type": "multi-allocate", "instances": batch} | group)["result"]
            self.assertEqual((len(placed), len({nodes[0] for _, nodes in placed})), (count, count))


class FailureSimulation(SiteTest):
    def test_an_instance_outside_the_policy_can_be_recreated(self):
        for is_exclusive in (False, True):
            site = empty_site(is_exclusive=is_exclusive)
            put(site, instance("backup", "plain", disk_gib=400), "a0")
            self.assertTrue(self.allocate(site, instance("new", "plain"), group_name="a")["success"])
            self.assertIn("HCHECK_INIT_CLUSTER_GN1_FAIL=0\n", self.run_tool("hcheck", "-t", "site.data", "--machine-readable").stdout)
            space = self.run_tool("hspace", "-t", "site.data", "--disk-template=plain", "--standard-alloc=20g,4g,1", "-l", "3", "--json")
            self.assertEqual(json.loads(space.stdout)["summary"]["standard_instances"], 3)

    def test_an_offline_or_drained_node_takes_over_nothing(self):
        for template in ("plain", "rbd"):
            site = empty_site()
            put(site, instance("first", template, memory_gib=40), "a0")
            put(site, instance("second", template, memory_gib=40), "a1")
            for site.nodes[2].state, failing in (("online", 0), ("drained", 2)):
                self.assertEqual(self.allocate(site, instance("new", template), group_name="a")["success"], not failing)
                keys = self.run_tool("hcheck", "-t", "site.data", "--machine-readable", "--no-simulation", "--fail-on=never").stdout
                self.assertIn(f"HCHECK_INIT_CLUSTER_GN1_FAIL={failing}\n", keys)

    def test_the_policy_still_applies_to_a_new_instance(self):
        self.assertIn("FailDisk", self.allocate(empty_site(), instance("new", "plain", disk_gib=400))["info"])

    def test_a_failure_names_the_instance_without_a_place(self):
        site = empty_site()
        put(site, instance("backup", "plain", disk_gib=600), "a0")
        for node in ("a1", "a2"):
            put(site, instance(f"filler-{node}", "plain", disk_gib=450), node)
        site.groups["b"]["alloc_policy"] = "unallocable"
        sentence = ". If a0 failed, backup (4096 MiB of memory, 614400 MiB of disk) could not be recreated on another node"
        for template in ("drbd", "plain", "rbd"):
            for keys in ({}, {"group_name": "a"}):
                response = self.allocate(site, instance("new", template), **keys)
                self.assertFalse(response["success"])
                self.assertRegex(response["info"], "FailN1: [36]")
                self.assertTrue(response["info"].endswith(sentence), response["info"])


class Explanations(SiteTest):
    def test_a_rule_that_keeps_an_instance_refuses_its_secondary(self):
        site = empty_site()
        put(site, instance("vm", "plain"), "a0")
        (self.folder / "rules.json").write_text(json.dumps({"rules": [{"keep-instances": ["vm"]}]}))
        (self.folder / "request.json").write_text(json.dumps(site.request({"type": "allocate-secondary", "name": "vm"}, with_units=True)))
        self.assertIn("2 x FailTags: rule 1: it must stay on a0 [a0]", self.run_tool("hail", "--explain", "--rules=rules.json", "request.json").stderr)


class CrashedNode(SiteTest):
    """The node a1 is offline. The snapshot still has its figures, so only the state of its instances shows that it is down."""

    def actions(self, site, name, *options):
        site.nodes[1].state = "offline"
        (self.folder / "site.data").write_text(site.text())
        plan = json.loads(self.run_tool("hbal", "-t", "site.data", "-G", "a", "--json", *options, status=(0, 3)).stdout)
        return [step["action"] for step in plan["steps"] if step["subject"]["name"] == name]

    def test_an_instance_leaves_by_way_of_a_secondary_where_it_may_not_stay(self):
        site = empty_site(has_units=False)
        site.nodes.append(Node("a3", "a", 64 * GIB, 16, {"ssd": 1000 * GIB}, [], False))
        put(site, instance("web1", "drbd"), "a1", "a0")
        put(site, instance("web2", "plain"), "a0")
        for one in site.instances:
            one.tags = ["service:web"]
        site.tags, site.nodes[2].tags = ["ballast:pin:gpu"], ["gpu:yes"]
        site.instances[0].tags.append("gpu:yes")
        for name in ("db1", "db2"):
            put(site, instance(name, "drbd"), "a1", "a2")
        self.assertEqual(self.actions(site, "web1", "-E", "--apart=service"), ["replace_primary"])

    def test_a_repair_copies_nothing_from_it(self):
        site = empty_site()
        put(site, instance("db", "drbd", memory_gib=16), "a1", "a0")
        put(site, instance("large", "plain", memory_gib=50), "a0")
        self.assertEqual(self.actions(site, "db", "--repair"), [])


class RandomFindings(unittest.TestCase):
    """Faults that random_commands.py has found. Its sites are kept in `sites`, so that the generator can change."""

    def ask(self, tool, site, words):
        sites = pathlib.Path(__file__).resolve().parent / "sites"
        return harness.run(tool, "-t", f"{site}.data", *words.split(), cwd=sites, env={"GANETI_ROOTDIR": str(sites)}, status=(0, 3)).stdout

    def test_a_rule_for_locations_forgets_the_nodes_that_are_not_added(self):
        words = "--disk-template=drbd --standard-alloc=100g@ssd,8g,1 --nodes-for=20 --add-node=a5.example --no-worse --rules=added-nodes.json"
        self.assertIn("20 more instances", self.ask("hspace", "added-nodes", f"{words} --format=markdown"))

    def test_the_search_leaves_an_instance_whose_nodes_are_both_down(self):
        plan = json.loads(self.ask("hbal", "both-nodes-down", "--search --search-steps=300 --json"))
        self.assertNotIn("vm9.example", [step["subject"]["name"] for step in plan["steps"]])

    def test_a_repair_copies_nothing_from_a_crashed_node(self):
        plan = json.loads(self.ask("hbal", "crashed-node", "--minimize=cost --search-steps=300 --no-instance-moves --exclude-nodes=b3.example --json"))
        self.assertNotIn("vm69.example", [step["subject"]["name"] for step in plan["steps"]])

    def test_a_repair_counts_the_offline_secondary_of_a_split_instance(self):
        self.assertIn("Selected node group: b", self.ask("hbal", "split-instance", "--repair -C -v -v"))

    def test_a_reboot_returns_the_members_of_a_broken_rule(self):
        self.assertIn("vm5 ", self.ask("hroller", "broken-rule", "--skip-non-redundant --summary -v"))


class Firmware(SiteTest):
    def uefi_site(self, template, has_units=True):
        site = empty_site(has_units)
        put(site, instance("uefi", template, disk_gib=100, is_uefi=True), *["a0", "a1"][:1 + (template == "drbd")])
        return site

    def policy_findings(self, *source):
        report = json.loads(self.run_tool("hcheck", *source, "--doctor", "--json", status=(0, 3)).stdout)
        return [finding for finding in report["findings"] if finding["code"] == "instance-against-policy"]

    def test_the_instance_changes_its_group(self):
        request = {"type": "change-group", "instances": ["uefi"], "target_groups": []}
        for template in ("drbd", "rbd"):
            site = self.uefi_site(template)
            self.assertEqual(len(self.hail(site, request)["result"][0]), 1)
            site.instances[0].disks[1] = (FIRMWARE, site.instances[0].disks[1][1], "data")
            self.assertEqual(self.hail(site, request)["result"][0], [])

    def test_snapshots_keep_the_role(self):
        for template in ("drbd", "plain", "rbd"):
            for has_units in (False, True):
                self.hail(self.uefi_site(template, has_units), {"type": "multi-allocate", "instances": []}, "-S", "first")
                self.run_tool("hail", "-t", "first.pre-ialloc", "-S", "second", "request.json")
                for source in (["-I", "request.json"], ["-t", "site.data"], ["-t", "first.pre-ialloc"], ["-t", "second.pre-ialloc"]):
                    self.assertEqual(self.policy_findings(*source), [], (template, has_units, source))
                self.assertEqual((self.folder / "first.pre-ialloc").read_text(), (self.folder / "second.pre-ialloc").read_text())

    def test_it_does_not_grow_if_the_snapshot_lists_no_disks(self):
        text = self.uefi_site("plain", has_units=False).text()
        self.assertIn("firmware disk", self.run_tool("hbal", "-t", "-", "--make-room=instance=uefi,disk1=+1g", input=text, status=1).stderr)

    def test_a_wrong_size_in_a_snapshot_is_an_error(self):
        text = self.uefi_site("plain", has_units=False).text().replace("firmware_size=32", "firmware_size=200000")
        self.assertRegex(self.run_tool("hinfo", "-t", "-", input=text, status=1).stderr, r':11:\d+: firmware_size is "200000"')

    def test_only_the_data_disk_grows_or_is_copied(self):
        site = self.uefi_site("plain")
        site.instances[0].disks = [(FIRMWARE, "ssd", "firmware"), (20 * GIB, "ssd", "data")]
        for node in site.nodes:
            node.places["hdd"] = 1000 * GIB
        (self.folder / "site.data").write_text(site.text())
        grow = ["hbal", "-t", "site.data", "-G", "a", "--summary", "--make-room"]
        self.assertIn("grow-disk uefi 1 1024m", self.run_tool(*grow, "instance=uefi,disk=+1g").stdout)
        self.assertIn("firmware disk", self.run_tool(*grow, "instance=uefi,disk0=+1g", status=1).stderr)
        move = ["hcheck", "-t", "site.data", "--json", "--what-if"]
        self.assertEqual(len(json.loads(self.run_tool(*move, "tier=uefi:hdd,disk=1", status=(0, 3)).stdout)["steps"]), 1)
        whole = self.run_tool(*move, "tier=uefi:hdd", status=(1, 3)).stdout
        self.assertEqual(json.loads(whole)["steps"], [])
        self.assertIn("disk 0 holds its firmware", whole)


if __name__ == "__main__":
    harness.main()
