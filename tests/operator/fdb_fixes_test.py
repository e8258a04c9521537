#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Follows the advice that adds nodes, or that names a remedy of the FoundationDB operator."""

import json
import pathlib
import re
import shlex
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
from laws.clusters import Shape
from laws.trials import build
from survival_test import Clusters, warnings

REJECTED = ("unsafe", "blocked")
STORAGE = "processes.storage.podTemplate.spec"
HALLS = "--set=databaseConfiguration.redundancy_mode=three_data_hall"
TAINT_RULES = "automationOptions.replacements.taintReplacementOptions"


def sets(*assignments):
    return [f"--set={assignment}" for assignment in assignments]


def fixes(plan):
    return [fix for block in plan["blocked"] for fix in block.get("remedies", []) if "blocked_by" not in fix]


def named_zones(text):
    return [zone for count, zone in re.findall(r"(\d+) in (zone-\w)", text) for _ in range(int(count))]


class Nodes(Clusters):
    db = "fdb"

    def grown(self, shape, zones, **allocatable):
        """Each new node gets the DaemonSet pod that the others have."""
        cluster = build(shape)
        for number, zone in enumerate(zones):
            cluster.add_node(f"added-{number}", zone)
            cluster.find("Node", f"added-{number}")["status"]["allocatable"].update(allocatable)
        return self.write(cluster)

    def test_route_to_three_data_halls_names_the_missing_nodes(self):
        for hosts, has_host_rule, domain in (6, False, "host"), (8, False, "host"), (6, True, "host"), (6, False, "zone"):
            with self.subTest(hosts=hosts, has_host_rule=has_host_rule, domain=domain):
                shape = Shape("fdb", hosts=hosts, spares=0, voters=5, replicas=2, is_unified=True, has_host_rule=has_host_rule, domain=domain)
                route = self.ask(self.grown(shape, []), "plan", HALLS)["route"]
                zones = named_zones(route["text"])
                if not has_host_rule:
                    self.assertEqual(len(zones), 9 - hosts, route["text"])
                stages = [word for stage in route["stages"] for word in ("--then", *sets(*stage["set"]))][1:]
                self.assertNotIn(self.ask(self.grown(shape, zones), "plan", *stages)["verdict"], REJECTED)
                self.assertIn(self.ask(self.grown(shape, zones[1:]), "plan", *stages)["verdict"], REJECTED)

    def test_fewest_nodes_for_a_scale_out(self):
        shape = Shape("fdb", spares=0, voters=5, has_host_rule=True)
        edit = sets("processCounts.storage=11")
        zones = named_zones(fixes(self.ask(self.grown(shape, []), "plan", *edit))[0]["text"])
        self.assertEqual(zones, ["zone-a", "zone-a", "zone-b", "zone-b", "zone-c"])
        self.assertEqual([bool(self.ask(self.grown(shape, some), "plan", *edit)["blocked"]) for some in (zones, zones[1:])], [False, True])

    def test_node_of_the_stated_size_fits_exactly(self):
        resources = f"{STORAGE}.containers[foundationdb].resources"
        for shape, edit in ((Shape("fdb", voters=5), sets(f"{resources}.requests.cpu=24", f"{resources}.limits.cpu=24")),
                            (Shape("tidb"), sets("tidb.requests.cpu=24"))):
            with self.subTest(shape.db):
                self.db = shape.db
                (text,) = (fix["text"] for fix in fixes(self.ask(self.grown(shape, []), "plan", *edit)) if "allocatable" in fix["text"])
                cpu, memory = re.search(r"(\d+)m allocatable cpu, (\w+) allocatable memory", text).groups()
                exact, smaller = (self.ask(self.grown(shape, named_zones(text), cpu=f"{milli}m", memory=memory), "plan", *edit)
                                  for milli in (int(cpu), int(cpu) - 1))
                self.assertEqual((bool(exact["blocked"]), bool(smaller["blocked"])), (False, True), text)

    def test_no_node_helps_a_pod_with_a_local_volume(self):
        resources = f"{STORAGE}.containers[foundationdb].resources"
        inputs = self.write(voters=5, spares=9, has_local_disks=True)
        for cpus, expected in (15, "replaceInstancesWhenResourcesChange=true"), (24, f"{resources}.requests.cpu=\"1\""):
            edit = sets(f"{resources}.requests.cpu={cpus}", f"{resources}.limits.cpu={cpus}")
            (fix,) = fixes(self.ask(inputs, "plan", *edit))
            self.assertIn(expected, fix["set"])
            self.assertNotIn(self.ask(inputs, "plan", *edit, *sets(*fix["set"]))["verdict"], REJECTED)


class Remedies(Clusters):
    db = "fdb"

    def cluster(self, **shape):
        return build(Shape("fdb", **{"voters": 5, "spares": 9, "is_unified": True} | shape))

    def followed(self, plan):
        return harness.plan(*shlex.split(plan["route"]["command"]), cwd=harness.ROOT / "data/fdb/halls")

    def test_tolerated_taint_is_exempted(self):
        cluster = self.cluster(pool="db")
        for node in cluster.of_kind("Node"):
            node["spec"]["taints"] = [{"key": "pool", "effect": "NoSchedule"}]
        inputs = self.write(cluster)
        for key in "'*'", "pool":
            with self.subTest(key):
                rule = sets(f"{TAINT_RULES}=[{{key: {key}, durationInSeconds: 3600}}]")
                (fix,) = fixes(self.ask(inputs, "plan", *rule))
                self.assertIn("exempt the taint pool", fix["text"])
                self.assertNotIn(self.ask(self.state(inputs, *rule, *sets(*fix["set"])), "plan")["verdict"], REJECTED)
                groups = [group["processGroupID"] for group in cluster.groups.values()]
                self.expect(self.ask(inputs, "plan", *rule, *sets(f"processGroupsToRemove={json.dumps(groups)}")), "blocked")

    def test_pod_leaves_a_taint_that_it_does_not_tolerate(self):
        cluster = self.cluster()
        cluster.find("Node", "node-01")["spec"]["taints"] = [{"key": "repair", "effect": "NoSchedule"}]
        plan = self.ask(self.write(cluster), "plan", *sets(f"{TAINT_RULES}=[{{key: '*', durationInSeconds: 60}}]"))
        self.assertEqual((plan["blocked"], plan["totals"]["replaced"]), ([], 2))

    def test_peers_get_the_same_edit(self):
        for edit in "databaseConfiguration.logs=5", "version=7.4.1":
            with self.subTest(edit):
                plan = harness.plan("hfdb", "plan", "--current=hall-a.yaml", "--peer=hall-b.yaml", "--peer=hall-c.yaml", "--status=status.json",
                                    "--now=2026-03-01T12:00:00Z", *sets(edit), cwd=harness.ROOT / "data/fdb/halls")
                self.assertEqual([(stage["set"], stage["peer_set"]) for stage in plan["route"]["stages"]], [([edit], [edit])])
                self.assertNotIn(self.followed(plan)["verdict"], REJECTED)

    def test_class_repeats_the_general_template(self):
        general = "processes.general.podTemplate"
        inputs = self.state(self.write(self.cluster()), *sets(
            "processes.storage=null", f"{general}={{spec: {{serviceAccountName: fdb, containers: [{{name: foundationdb}}]}}}}"))
        plan = self.ask(inputs, "plan", *sets(f"{STORAGE}.terminationGracePeriodSeconds=60"))
        self.expect(plan, "unchecked", "pod-permissions")
        self.assertIn(f"{STORAGE}.serviceAccountName=fdb", plan["route"]["stages"][0]["set"])
        self.expect(self.followed(plan), "safe")

    def test_class_repeats_the_general_parameters(self):
        inputs = self.state(self.write(self.cluster()), *sets("processes.general.customParameters=[locality_rack=a, knob_max_trace_lines=1000000]"))
        plan = self.ask(inputs, "plan", "--show-values", *sets("processes.storage.customParameters=[knob_max_trace_lines=2000000]"))
        self.assertEqual(plan["route"]["stages"][0]["set"], ['processes.storage.customParameters=["locality_rack=a","knob_max_trace_lines=2000000"]'])
        self.expect(self.followed(plan), "safe")

    def test_new_user_gets_new_volumes(self):
        inputs, edit = self.write(self.cluster(zones=1, has_host_rule=True)), sets(f"{STORAGE}.securityContext.runAsUser=7")
        self.assertIn("set fsGroup and run the operator with --replace-on-security-context-change", json.dumps(self.ask(inputs, "plan", *edit)))
        fs_group = sets(*(f"processes.{kind}.podTemplate.spec.securityContext.fsGroup=7" for kind in ("storage", "log")))
        self.expect(self.ask(inputs, "plan", *edit, *fs_group, "--operator-flag=replace-on-security-context-change=true"), "safe")

    def test_new_version_gets_an_image_entry(self):
        pinned = "{tag: 7.3.69-own}"
        inputs = self.state(self.write(self.cluster()), *sets(f"mainContainer.imageConfigs=[{pinned}]"))
        (entry,) = re.findall(r"start mainContainer.imageConfigs with the entry (\{.*?\})",
                              warnings(self.ask(inputs, "plan", "--set=version=7.4.5"))["not-modelled"])
        self.expect(self.ask(inputs, "plan", *sets("version=7.4.5", f"mainContainer.imageConfigs=[{entry.replace('TAG', '7.4.5-own')}, {pinned}]")), "safe")

    def test_scale_in_after_a_scale_out_depends_on_random_ids(self):
        inputs, out, back = self.write(self.cluster()), "--set=processCounts.storage=8", "--set=processCounts.storage=6"
        self.assertIn("random-removal", json.dumps(self.ask(inputs, "plan", out, "--then", back)))
        self.assertNotIn("random-removal", json.dumps(self.ask(inputs, "plan", "--set=processCounts.storage=5")))

    def test_gradual_migration_needs_the_wiggle(self):
        inputs = self.write(self.cluster())
        edit = sets("databaseConfiguration.storage_engine=ssd-redwood-1", "databaseConfiguration.storage_migration_type=gradual")
        plan = self.ask(inputs, "plan", *edit)
        self.expect(plan, "caution", "engine-stays")
        self.assertEqual(plan["totals"]["bytes"], 0)
        self.assertGreater(self.ask(inputs, "plan", *edit, "--set=databaseConfiguration.perpetual_storage_wiggle=1")["totals"]["bytes"], 0)

    def test_blocked_spread_shows_its_own_plan(self):
        """Three domains cannot have five coordinators, so the engine tries more storage pods."""
        cluster = self.cluster()
        cluster.resource["spec"]["coordinatorSelection"] = [{"processClass": "storage"}]
        inputs = self.write(cluster)
        done = harness.run("hfdb", "spread", "--current", inputs, "--domains=3", "--json", status=3)
        self.assertEqual([row["wanted"] for row in json.loads(done.stdout)["tables"]["classes"] if row["class"] == "storage"], [6])


class Prose(Clusters):
    """Advice that names an edit, but has no assignments."""

    db = "fdb"

    def advice(self, plan):
        return " ".join(fix["text"] for fix in fixes(plan))

    def test_removal_before_a_new_command_line(self):
        inputs = self.write(voters=5, data_pods=7, hosts=9)
        removal, knob = sets("processGroupsToRemove=[storage-4]", "processes.general.customParameters=[knob_max_trace_lines=2000000]")
        self.assertIn("finish the removal first", self.advice(self.ask(inputs, "plan", removal, knob)))
        self.assertNotIn(self.ask(inputs, "plan", removal, "--then", knob)["verdict"], REJECTED)

    def test_double_redundancy_allows_a_roll(self):
        single = self.state(self.write(voters=5, replicas=2), *sets("databaseConfiguration.redundancy_mode=single"))
        self.assertIn("set redundancy_mode to double", self.advice(self.ask(single, "roll")))
        double = sets("databaseConfiguration.redundancy_mode=double")
        self.assertNotIn(self.ask(single, "plan", *double)["verdict"], REJECTED)
        self.assertNotIn(self.ask(self.state(single, *double), "roll")["verdict"], REJECTED)

    def test_nearest_storage_class(self):
        inputs, field = self.write(voters=5, spares=9), "processes.general.volumeClaimTemplate.spec.storageClassName"
        (name,) = re.findall(r"the nearest is (\w+)", self.advice(self.ask(inputs, "plan", *sets(f"{field}=diskz"))))
        self.assertNotIn(self.ask(inputs, "plan", *sets(f"{field}={name}"))["verdict"], REJECTED)

    def test_label_for_the_selector_of_the_operator(self):
        cluster = build(Shape("fdb", voters=5))
        cluster.operator["spec"]["template"]["spec"]["containers"][0]["args"] = ["--label-selector=shard=one"]
        cluster.resource["metadata"]["labels"] = {"shard": "one"}
        edit = sets("labels.resourceLabels.shard=one")
        self.assertIn("with kubectl label, and set it in labels.resourceLabels", self.advice(self.ask(self.write(cluster), "plan", *edit)))
        for item in cluster.of_kind("Pod") + cluster.of_kind("PersistentVolumeClaim"):
            item["metadata"].setdefault("labels", {})["shard"] = "one"
        self.assertNotIn(self.ask(self.write(cluster), "plan", *edit)["verdict"], REJECTED)


if __name__ == "__main__":
    harness.main()
