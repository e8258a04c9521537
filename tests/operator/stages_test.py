#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Procedures of several edits, the routes to rejected edits, and the files and checks of both."""

import itertools
import json
import pathlib
import shlex
import sys

import jsonschema
import yaml

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import fdb_procedures_test as manual
import fdb_sites
import harness
from laws.clusters import Shape
from laws.trials import build
from survival_test import Clusters

DATA = pathlib.Path(__file__).resolve().parents[2] / "data"
BILLING, ORDERS = DATA / "tidb/billing", DATA / "fdb/orders"
REJECTED = ("unsafe", "blocked")
SHRINK = ["--set=tikv.replicas=3", "--set=tikv.requests.storage=1600Gi"]


def verdicts(plan):
    return [stage["verdict"] for stage in plan["stages"]]


def assignments(route):
    return [stage["set"] for stage in route["stages"]]


class Stages(Clusters):
    def save(self, *documents):
        path = self.new_directory() / "file.yaml"
        path.write_text(yaml.safe_dump_all(documents))
        return path

    def accepted(self, plan, count):
        self.assertEqual(len(plan["stages"]), count, plan["assessment"])
        self.assertNotIn(plan["verdict"], REJECTED, plan["assessment"])
        return plan

    def route(self, inputs, *words):
        """The edit must be rejected, and both the command and the files of its route must pass."""
        directory = self.new_directory()
        plan = self.ask(inputs, "plan", *words, "--stages", directory)
        self.assertIn(plan["verdict"], REJECTED)
        self.assertIn("route", list(plan), plan["assessment"])
        route = plan["route"]
        self.assertNotIn(harness.plan(*shlex.split(route["command"]))["verdict"], REJECTED)
        self.assertIn(route["command"], harness.run(f"h{self.db}", "plan", "--current", inputs, *words, status=(0, 3)).stdout)

        self.assertGreaterEqual(len(list(directory.glob("*.yaml"))), len(route["stages"]))
        for file in sorted(directory.glob("*.yaml")):
            self.assertNotRegex(file.read_text(), r"(?m)^status:|uid:|resourceVersion|generation:|last-applied|ballast/")
            self.assertNotIn(self.ask(inputs, "plan", "--desired", file)["verdict"], REJECTED)
            inputs = self.state(inputs, "--desired", file)
        return route

    def ask(self, inputs, command, *words):
        return harness.plan(f"h{self.db}", command, "--current", inputs, *words)

    def saved(self, inputs, *words):
        path = self.new_directory() / "plan.json"
        self.ask(inputs, "plan", *words, "--save-plan", path)
        return path

    def progress(self, saved, inputs, *words):
        done = harness.run("hplan", "check", saved, "--current", inputs, *words, "--json", status=(0, 3))
        stage = json.loads(done.stdout)["stage"]
        if stage["applied"] < stage["count"] or stage["state"] == "finished":
            self.assertEqual(done.returncode == 0, stage["next_may_start"] or stage["applied"] == stage["count"])
        return stage["applied"], stage["state"], stage["next_may_start"]

    def check_progress(self, inputs, first, second):
        words = [first, "--then", second]
        saved = self.saved(inputs, *words)
        steps = len(json.loads(saved.read_text())["stages"][0]["steps"])
        self.assertEqual(self.progress(saved, inputs), (0, "finished", True))
        self.assertEqual(self.progress(saved, self.state(inputs, *words, "--stop-after=1")), (1, "running", False))
        self.assertEqual(self.progress(saved, self.state(inputs, first)), (1, "finished", True))
        self.assertEqual(self.progress(saved, self.state(inputs, *words, f"--stop-after={steps + 1}")), (2, "running", False))
        self.assertEqual(self.progress(saved, self.state(inputs, *words)), (2, "finished", False))


class Tidb(Stages):
    db = "tidb"

    def half_full(self):
        return self.write(domain="zone", fill=0.55)

    def manifest(self, **tikv):
        cluster = build(Shape("tidb", domain="zone")).files()["cluster"]
        del cluster["status"]
        cluster["spec"]["tikv"] |= tikv
        return cluster

    def test_a_stage_is_the_plan_on_the_written_state(self):
        plan = self.ask(BILLING, "plan", "--set=tikv.replicas=9", "--then", "--set=version=v8.5.6")
        alone = self.ask(self.state(BILLING, "--set=tikv.replicas=9"), "plan", "--set=version=v8.5.6")
        for key in ("steps", "verdict", "checks"):
            self.assertEqual(plan["stages"][1][key], alone[key])
        self.assertEqual([step["n"] for step in plan["steps"]], list(range(1, 4 + len(alone["steps"]))))

    def test_the_peak_counts_what_earlier_stages_keep(self):
        for counts, peak in (((3, 5), 3), ((5, 2, 4), 3)):
            words = " --then ".join(f"--set=tidb.replicas={count}" for count in counts).split()
            self.assertEqual(self.ask(self.half_full(), "plan", *words)["totals"]["extra"]["pods"], peak)

    def test_the_worst_stage_decides_and_a_block_ends_the_plan(self):
        directory = self.new_directory()
        plan = self.ask(BILLING, "plan", "--set=tidb.replicas=4", "--then", "--set=tikv.replicas=2", "--then", "--set=version=v8.5.6", "--stages", directory)
        self.assertEqual((plan["verdict"], verdicts(plan)), ("blocked", ["safe", "blocked"]))
        self.assertEqual(list(directory.iterdir()), [])
        plan = self.ask(BILLING, "plan", "--set=version=v7.5.6", "--then", "--set=tidb.replicas=4")
        self.assertEqual((plan["verdict"], verdicts(plan)), ("unsafe", ["unsafe", "unchecked"]))

    def test_every_format_and_a_saved_plan(self):
        words = ["--set=tidb.env=[{name: PASSWORD, value: correct-horse}]", "--then", "--set=tidb.env[0].value=battery-staple", "--set=tikv.replicas=9"]
        saved = self.saved(BILLING, *words)
        for options in (["--format=text"], ["--format=shell"], ["--format=html"], ["--format=markdown"], ["--format=markdown", "--summary"]):
            text = harness.run("htidb", "plan", "--current", BILLING, *words, *options).stdout
            self.assertIn("Stage 2", text)
            self.assertEqual(text, harness.run("hplan", "show", saved, *options).stdout)
        lines = harness.run("htidb", "plan", "--current", BILLING, *words, "--format=brief").stdout.splitlines()
        self.assertEqual([int(line.split()[0]) for line in lines], [step["n"] for step in json.loads(saved.read_text())["steps"]])

    def test_an_edited_procedure_is_not_safe(self):
        saved = self.saved(BILLING, "--set=tidb.replicas=4", "--then", "--set=version=v8.5.6")
        self.assertEqual(harness.plan("hplan", "show", saved)["verdict"], "safe")
        saved.write_text(saved.read_text().replace("v8.5.6", "v8.5.7"))
        self.assertNotEqual(harness.plan("hplan", "show", saved)["verdict"], "safe")

    def test_errors_name_their_stage(self):
        start = ["htidb", "plan", "--current", BILLING, "--set=tikv.replicas=9", "--then"]
        self.assertIn("a stage is empty", harness.run(*start, status=1).stderr)
        self.assertIn("(stage 2)", harness.run(*start, "--set=tikv.replikas=3", status=1).stderr)

    def test_two_upgrades_and_a_new_set(self):
        self.accepted(self.ask(BILLING, "plan", "--set=version=v8.5.6", "--then", "--set=version=v8.5.7"), 2)
        self.accepted(self.ask(BILLING, "plan", "--set=+big.tikv.requests.storage=1Ti", "--then", "--set=tikv.replicas=0"), 2)

    def test_a_clone_takes_over(self):
        inputs = self.write(zones=1, spares=12)
        original = json.loads((inputs / "cluster.json").read_text())
        clone = {key: original[key] for key in ("apiVersion", "kind", "spec")} | {"metadata": {"name": "clone", "namespace": original["metadata"]["namespace"]}}
        joining = clone | {"spec": clone["spec"] | {"cluster": {"name": "shop"}}}
        plan = self.ask(inputs, "plan", "--desired", self.save(joining), "--then", "--set=tidb.replicas=0", "--then", "--set=tikv.replicas=0",
                        "--then", "--set=pd.replicas=0", "--then", "--desired", self.save(clone))
        self.accepted(plan, 5)

    def test_volumes_grow_before_stores_leave(self):
        route = self.route(self.half_full(), *SHRINK)
        self.assertEqual((assignments(route), route["end_differs"]), ([["tikv.requests.storage=1600Gi"], ["tikv.replicas=3"]], False))

    def test_the_first_stage_holds_back_a_change_of_the_manifest(self):
        manifest = self.manifest(replicas=3)
        manifest["spec"]["tikv"]["requests"]["storage"] = "1600Gi"
        self.assertEqual(assignments(self.route(self.half_full(), "--desired", self.save(manifest))), [["tikv.replicas=6"], ["tikv.replicas=3"]])

    def test_a_route_repeats_an_assignment_of_the_user(self):
        route = self.route(self.half_full(), *SHRINK, "--set=tidb.env=[{name: PASSWORD, value: hunter}]")
        self.assertIn("value: hunter", route["command"])

    def test_a_blocked_goal_is_not_written(self):
        directory = self.new_directory()
        self.expect(self.ask(BILLING, "plan", "--goal=data=40", "--stages", directory), "blocked")
        self.assertEqual(list(directory.iterdir()), [])

    def test_the_commands_of_a_goal_belong_to_its_stage(self):
        saved = self.saved(BILLING, "--goal=hosts=2", "--then", "--set=version=v8.5.6")
        self.expect(json.loads(saved.read_text())["stages"][1], "unchecked", "A-GOAL-SETTINGS")
        self.assertEqual(self.progress(saved, self.state(BILLING, "--goal=hosts=2")), (1, "running", False))

    def test_an_intermediate_release(self):
        inputs = self.half_full()
        version = json.loads((inputs / "cluster.json").read_text())["spec"]["version"]
        for file in inputs.iterdir():
            file.write_text(file.read_text().replace(version[1:], "5.4.3"))
        route = self.route(inputs, "--set=version=v8.5.6")
        self.assertEqual(assignments(route), [["version=v8.1.2"], ["version=v8.5.6"]])
        self.assertIn("first set version=v8.1.2; then set version=v8.5.6", route["text"])

    def test_smaller_volumes_need_a_new_set(self):
        route = self.route(BILLING, "--set=tikv.requests.storage=400Gi")
        self.assertEqual((assignments(route)[1], route["end_differs"]), (["tikv.replicas=0"], True))

    def test_the_files_of_a_route_are_announced(self):
        for size, is_route in (("400Gi", True), ("600Gi", False)):
            done = harness.run("htidb", "plan", "--current", BILLING, f"--set=tikv.requests.storage={size}", "--stages", self.new_directory(), status=(0, 3))
            self.assertEqual("follow the route" in done.stderr, is_route, done.stderr)
            self.assertEqual("--then --set 'tikv=null' --save-plan" in done.stderr, is_route, done.stderr)

    def test_a_budget_with_a_minimum_gets_a_second_one(self):
        cluster, directory = build(Shape("tidb", domain="zone")), self.new_directory()
        cluster.add_data_budget(cluster.labels("tikv"))
        inputs = self.write(cluster)
        self.ask(inputs, "plan", "--set=tikv.requests.storage=400Gi", "--stages", directory)
        budget = list(yaml.safe_load_all((directory / "01-stage.yaml").read_text()))[-1]
        self.assertEqual((budget["metadata"]["name"], budget["spec"]["maxUnavailable"]), ("shop-tikv-set-2-tikv", 1))
        self.expect(self.ask(inputs, "plan", "-f", directory / "01-stage.yaml"), "safe")

    def test_the_stages_of_a_route_start_with_its_missing_nodes(self):
        directory = self.new_directory()
        self.ask(self.write(domain="zone", has_host_rule=True, spares=0), "plan", "--set=tikv.requests.storage=400Gi", "--stages", directory)
        self.assertRegex((directory / "01-stage.yaml").read_text(), r"^# Before you apply this file, add 6 nodes .*2 in zone-a")

    def test_a_set_is_emptied_before_its_deletion(self):
        inputs = self.state(self.write(domain="zone"), "--set=+big.tikv.replicas=3")
        harness.as_saved_input(inputs, self.save(self.manifest()))
        self.assertEqual(assignments(self.route(inputs)), [["big.tikv.replicas=0"]])

    def test_no_order_saves_a_downgrade(self):
        directory = self.new_directory()
        self.assertNotIn("route", self.ask(BILLING, "plan", "--set=version=v7.5.6", "--set=tidb.replicas=4", "--stages", directory))
        self.assertEqual(list(directory.iterdir()), [])

    def test_a_fix_keeps_enough_stores_for_the_data(self):
        inputs = self.half_full()
        self.assertEqual(self.ask(inputs, "plan", "--set=tikv.replicas=3")["blocked"][0]["code"], "W-DRAIN-NO-ROOM")
        fixes = self.ask(inputs, "plan", "--set=tikv.replicas=2")["blocked"][0]["remedies"]
        self.assertEqual([fix["set"] for fix in fixes if fix["text"].startswith("stay at")], [["tikv.replicas=6"]])
        self.assertFalse([fix for fix in fixes if "blocked_by" in fix])

    def test_a_misspelt_class(self):
        (fix,) = self.ask(BILLING, "plan", "--set=+big.tikv.storageClassName=disk")["blocked"][0]["remedies"]
        self.assertIn("the nearest is disks", fix["text"])

    def test_progress(self):
        self.check_progress(BILLING, "--set=tikv.replicas=9", "--set=version=v8.5.6")

    def test_progress_of_a_manifest_and_a_later_set(self):
        inputs, manifest = self.write(domain="zone", spares=6), self.manifest()
        manifest["spec"]["version"] = "v8.5.6"
        first = ["-f", self.save(manifest)]
        words = [*first, "--then", "--set=+big.tikv.replicas=6"]
        saved = self.saved(inputs, *words, "--then", "--set=tikv.replicas=0")
        self.assertEqual(self.progress(saved, self.state(inputs, *words), *first), (2, "finished", True))

    def test_a_stage_runs_until_its_last_pod_has_started(self):
        inputs, first = self.half_full(), "--set=tidb.replicas=3"
        saved, state = self.saved(inputs, first, "--then", "--set=tikv.replicas=9"), self.state(inputs, first)
        objects = json.loads((state / "kube.json").read_text())
        (pod,) = (one for one in objects["items"] if one["kind"] == "Pod" and one["metadata"]["name"].endswith("-tidb-2"))
        pod["metadata"]["creationTimestamp"] = json.loads(saved.read_text())["now"]
        pod["status"] = {"phase": "Running", "conditions": [{"type": "Ready", "status": "False"}]}
        (state / "kube.json").write_text(json.dumps(objects))
        self.assertEqual(self.progress(saved, state), (1, "running", False))

    def test_a_stage_runs_while_a_pod_terminates(self):
        first = "--set=tikv.replicas=9"
        saved, state = self.saved(BILLING, first, "--then", "--set=version=v8.5.6"), self.state(BILLING, first)
        objects = json.loads((state / "kube.json").read_text())
        (pod,) = (one for one in objects["items"] if one["kind"] == "Pod" and one["metadata"]["name"].endswith("-tikv-8"))
        pod["metadata"]["deletionTimestamp"] = json.loads(saved.read_text())["now"]
        (state / "kube.json").write_text(json.dumps(objects))
        self.assertEqual(self.progress(saved, state), (1, "running", False))

    def test_the_json_follows_the_schemas(self):
        saved = self.saved(BILLING, "--set=tikv.replicas=9", "--then", "--set=version=v8.5.6")
        for name, document in [("plan", json.loads(saved.read_text())), ("plan", self.ask(self.half_full(), "plan", *SHRINK)),
                               ("check", harness.plan("hplan", "check", saved, "--current", BILLING))]:
            self.assertTrue({"stages", "route", "stage"} & set(document))
            jsonschema.validate(document, json.loads((DATA / f"{name}.schema.json").read_text()))

    def test_a_stage_that_reverts_another_has_not_run_at_the_start(self):
        inputs = self.half_full()
        self.assertEqual(self.progress(self.saved(inputs, "--set=tidb.replicas=4", "--then", "--set=tidb.replicas=2"), inputs), (0, "finished", True))

    def test_a_misspelled_class_of_a_running_set(self):
        self.assertIn("the nearest is disks", json.dumps(self.ask(BILLING, "plan", "--set=tikv.storageClassName=diks")["blocked"]))

    def test_a_finished_round_trip_does_not_start_again(self):
        words = ["--set=tikv.replicas=9", "--then", "--set=tikv.replicas=6"]
        self.assertEqual(self.progress(self.saved(BILLING, *words), self.state(BILLING, *words)), (0, "unknown", False))

    def test_the_next_stage_must_still_fit(self):
        first = "--set=tidb.replicas=3"
        saved = self.saved(self.write(domain="zone"), first, "--then", "--set=tikv.replicas=3")
        self.assertEqual(self.progress(saved, self.state(self.half_full(), first)), (1, "finished", False))

    def test_a_check_needs_the_manifests_and_the_pods(self):
        inputs, first, later = self.half_full(), "--set=tidb.replicas=3", ["--then", "--desired", self.save(self.manifest(replicas=9))]
        saved, state = self.saved(inputs, first, *later), self.state(inputs, first)
        self.assertIn("stage 2 was planned from manifests", harness.run("hplan", "check", saved, "--current", state, status=1).stderr)
        self.assertEqual(self.progress(saved, state, *later), (1, "finished", True))
        for other in (["--then", "--desired", self.save(self.manifest())], [*later, "--set=tikv.replicas=6"]):
            self.assertIn("with another edit", harness.run("hplan", "check", saved, "--current", state, *other, status=1).stderr)
        self.assertEqual(self.progress(saved, state / "current.yaml", *later), (1, "unknown", False))


class Fdb(Stages):
    db = "fdb"

    def committed_manifest(self):
        stored = yaml.safe_load((ORDERS / "cluster.yaml").read_text())
        return {key: stored[key] for key in ("apiVersion", "kind", "spec")} | {"metadata": {"name": "orders"}}

    def test_two_upgrades(self):
        self.assertEqual(verdicts(self.ask(ORDERS, "plan", "--set=version=7.3.79", "--then", "--set=version=7.4.5")), ["safe", "safe"])

    def test_a_paused_operator_gets_all_stages_at_once(self):
        first, second = ["--set=skip=true", "--set=storageServersPerPod=2"], "--set=version=7.4.5"
        self.assertNotIn("route", list(self.ask(ORDERS, "plan", *first, second)))
        self.assertIn("is paused", harness.run("hfdb", "plan", "--current", ORDERS, *first, "--then", second, status=1).stderr)

    def test_a_region_is_added_with_the_peers(self):
        program, words = harness.program("hfdb"), []
        for settings in ({"regions": manual.regions(1, -1)}, {"usable_regions": 2}, {"regions": manual.regions(1, 0)}):
            peers = manual.peers_set(**settings)
            words += ["--then", *peers, *(word.replace("--peer-set", "--set") for word in peers)]
        done = fdb_sites.run(program, fdb_sites.database_files(program, manual.BEFORE_REGIONS), "plan", *words[1:], "--json")
        self.assertNotIn("unchanged", verdicts(self.accepted(json.loads(done.stdout), 3)))

    def test_a_route_is_in_every_format(self):
        blocked, for_review = "--set=storageServersPerPod=2", "--set=processes.general.podTemplate.spec.terminationGracePeriodSeconds=90"
        formats = [[], ["-v"], *([f"--format={name}"] for name in ("brief", "shell", "html", "markdown")), ["--format=markdown", "--summary"]]
        for edit, earlier, options in itertools.product((blocked, for_review), ([], ["--set=processCounts.stateless=6", "--then"]), formats):
            with self.subTest(edit=edit, earlier=earlier, options=options):
                done = harness.run("hfdb", "plan", ORDERS, *earlier, edit, "--set=version=7.4.5", *options, "--brief-verdict", status=(0, 3))
                self.assertIn("use 2 stages", done.stdout + done.stderr)

    def test_a_fix_grows_until_it_is_accepted(self):
        size = "processes.general.volumeClaimTemplate.spec.resources.requests.storage"
        (fix,) = (fix for fix in self.ask(ORDERS, "plan", f"--set={size}=10Gi")["blocked"][0]["remedies"] if size in fix["set"][0])
        self.assertNotIn(self.ask(ORDERS, "plan", f"--set={fix['set'][0]}")["verdict"], REJECTED)

    def test_an_upgrade_goes_alone(self):
        route = self.route(ORDERS, "--set=version=7.4.5", "--set=storageServersPerPod=2")
        self.assertEqual(assignments(route), [["version=7.4.5"], ["storageServersPerPod=2"]])

    def test_localities_come_first(self):
        inputs = self.write(hosts=12, data_pods=9, voters=9, is_unified=True, has_zone_rule=True)
        for edit in ("redundancy_mode=three_data_hall", "regions=[{datacenters: [{id: dc1, priority: 1}]}]"):
            route = self.route(inputs, f"--set=databaseConfiguration.{edit}")
            self.assertEqual((assignments(route)[0][0].split("=")[0].split(".")[-1], route["end_differs"]), ("customParameters[0]", True))

    def test_the_unified_image_replaces_no_variable_in_the_field_data_hall(self):
        inputs = self.write(hosts=12, data_pods=9, voters=9, is_unified=True, has_zone_rule=True)
        mode = "--set=databaseConfiguration.redundancy_mode=three_data_hall"
        _, *watch = assignments(self.route(inputs, mode))[0]
        words = ["--set=dataHall=$NODE_LABEL_TOPOLOGY_KUBERNETES_IO_ZONE", *(f"--set={one}" for one in watch), "--then", mode]
        self.assertIn(self.ask(inputs, "plan", *words)["verdict"], REJECTED)

    def test_a_later_stage_keeps_the_prerequisite(self):
        inputs, directory = self.write(hosts=12, spares=12, data_pods=9, voters=9, is_unified=True, has_zone_rule=True), self.new_directory()
        self.ask(inputs, "plan", "--set=databaseConfiguration.redundancy_mode=three_data_hall",
                 "--set=processes.general.customParameters=[knob_max_trace_lines=2000000]",
                 "--set=processes.storage.podTemplate.spec.containers[foundationdb].env=[{name: MINE, value: x}]", "--stages", directory)
        processes = yaml.safe_load(max(directory.glob("*.yaml")).read_text())["spec"]["processes"]
        self.assertEqual([item["name"] for item in processes["storage"]["podTemplate"]["spec"]["containers"][0]["env"]], ["MINE", "ENABLE_NODE_WATCH"])
        self.assertEqual(len(processes["general"]["customParameters"]), 2)

    def test_a_danger_on_a_running_cluster_counts_without_a_status(self):
        manifest = self.committed_manifest()
        manifest["spec"] |= manual.TLS
        plan = harness.plan("hfdb", "plan", self.save(manifest), "--set=trustedCAs=[second]")
        self.assertEqual(plan["verdict"], "unsafe")

    def test_fewer_replacements_fit_on_the_spare_nodes(self):
        inputs = self.write(has_host_rule=True, spares=3)
        route = self.ask(inputs, "plan", "--set=storageServersPerPod=2")["route"]
        self.assertNotIn("pods-pending", json.dumps(self.accepted(harness.plan(*shlex.split(route["command"])), 2)))
        limit = "automationOptions.maxConcurrentReplacements"
        self.assertEqual(assignments(route), [["storageServersPerPod=2", f"{limit}=1"], [f"{limit}=null"]])
        self.assertIn("pods-pending", json.dumps(self.ask(inputs, "plan", "--set=storageServersPerPod=2", f"--set={limit}=2")))

    def test_no_route_postpones_a_guard(self):
        for guard in ("buggify.blockRemoval=[storage-1]", "automationOptions.removalMode=None"):
            plan = self.ask(ORDERS, "plan", "--set=processGroupsToRemove=[storage-1]", f"--set={guard}")
            self.assertEqual((plan["verdict"], plan.get("route")), ("blocked", None))

    def test_a_goal_is_checked_and_written(self):
        directory = self.new_directory()
        goal = self.ask(ORDERS, "plan", "--goal=zone", "--stages", directory)
        self.assertNotIn("unchecked", [difference["coverage"] for difference in goal["differences"]])
        self.expect(goal, "caution", "pod-permissions")
        self.assertEqual(self.ask(ORDERS, "plan", "--desired", directory / "01-stage.yaml")["steps"], goal["steps"])

    def test_a_misspelt_class(self):
        (fix,) = self.ask(ORDERS, "plan", "--set=processes.general.volumeClaimTemplate.spec.storageClassName=disk")["blocked"][0]["remedies"]
        self.assertIn("the nearest is disks", fix["text"])

    def test_an_unknown_amount_of_data_has_no_total(self):
        plan = self.ask(ORDERS / "cluster.yaml", "plan", "--set=processCounts.stateless=12", "--then", "--set=storageServersPerPod=2")
        self.assertEqual([one["totals"].get("bytes") for one in (*plan["stages"], plan)], [0, None, None])

    def test_progress(self):
        self.check_progress(ORDERS, "--set=storageServersPerPod=2", "--set=version=7.4.5")

    def test_a_stage_runs_until_the_old_groups_are_included(self):
        first = "--set=storageServersPerPod=2"
        saved = self.saved(ORDERS, first, "--then", "--set=processCounts.storage=4")
        steps = json.loads(saved.read_text())["stages"][0]["steps"]
        last = max(step["n"] for step in steps if step["action"] == "include")
        self.assertEqual(self.progress(saved, self.state(ORDERS, first, f"--stop-after={last - 1}")), (1, "running", False))

    def test_a_goal_adds_a_variable_without_repeating_the_others(self):
        containers = "processes.general.podTemplate.spec.containers"
        inputs = self.state(ORDERS, f"--set={containers}=[{{name: foundationdb, env: [{{name: PASSWORD, value: hunter}}]}}]")
        for later in ([], ["--then", "--set=version=7.4.5"]):
            saved = self.saved(inputs, "--goal=zone", *later)
            self.assertIn(f"{containers}[foundationdb].env[ENABLE_NODE_WATCH].value=true", json.loads(saved.read_text())["goal"]["set"])
            self.assertNotIn("hunter", saved.read_text())


if __name__ == "__main__":
    harness.main()
