#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""A summary leaves out nothing grave, and hfdb and htidb are used in the same way."""
import csv
import json
import os
import pathlib
import re
import shutil
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness

SAMPLES = pathlib.Path(os.environ.get("BALLAST_SHARED") or harness.ROOT.parent / "shared") / "samples"
DENSITY, LEDGER = harness.ROOT / "data/fdb/density", harness.ROOT / "data/tidb/ledger"
NOW = ("--now", "2026-03-01T12:00:00Z")
EFFECTS = dict(line.split("\t")[:2] for table in (harness.ROOT / "src/report/systems").glob("*.tsv") for line in table.read_text().splitlines())
# A summary shows these warnings as a part of its headline, of a cause, or of its list of stopped instances.
SHOWN_OTHERWISE = {"W-UNHEALTHY", "left-unhealthy", "STOPPED"}
IRREVERSIBLE = re.compile(r"(mark-for-removal|delete-process-group-resources|expand-volume|failover-replace) |scale-in (tikv|tiflash)/")
DISCONNECTS = re.compile(r"(restart-pod|scale-in|move-pod|stop-pods?) (tidb|tiproxy)/")


def omissions(plan, has):
    """What the JSON plan has and its summary lacks. `has` searches the summary for a text."""
    required = []
    for warning in plan["warnings"]:
        code, effect = warning["code"], EFFECTS.get(warning["code"])
        if warning["severity"] != "danger":
            if code == "unbounded-replacement" or effect == "outage":
                required.append("Clients: an outage" if effect else "Extra capacity:")
                continue
            if warning["severity"] == "note" or effect in ("routine", "assumes") or code in SHOWN_OTHERWISE:
                continue
        if not has(code) and not any(has(other["text"]) for other in plan["warnings"] if other["code"] == code):
            yield f"lacks the {warning['severity']} {code}"
    steps = [f"{step['action']} {step['subject'].get('group', '')}" for step in plan["steps"]]
    if any(map(IRREVERSIBLE.match, steps)):
        required.append("Cannot be undone:")
    if any(map(DISCONNECTS.match, steps)):
        required.append("open connections are closed")
    if any(warning["code"] in ("recovery", "bounce-all") for warning in plan["warnings"]) and any("before" in pod for pod in plan["pods"]):
        required.append("transactions pause")
    yield from (f"does not say {text!r}" for text in required if not has(text))


def screen(*command, **options):
    done = harness.run(*command, status=(0, 3), env={"COLUMNS": "80"}, **options)
    return done.stderr + done.stdout


def prose(*command):
    return " ".join(screen(*command).split())


def progress(report):
    parts = {}
    for row in report["tables"]["progress"]:
        parts[row["part"]] = f"{parts.get(row['part'], '')} {row['text']}".strip()
    return parts


class WithScratch(unittest.TestCase):
    def setUp(self):
        self.scratch = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def samples(self, name):
        if not (SAMPLES / name).is_dir():
            self.skipTest(f"samples/{name} is missing; see tests/README.md")
        return SAMPLES / name


class Summaries(WithScratch):
    def test_real_edits_omit_nothing_grave(self):
        edits = self.samples("edits")
        for row in csv.DictReader((edits / "index.tsv").read_text().splitlines(), delimiter="\t", quoting=csv.QUOTE_NONE):
            command = ("h" + row["system"], "plan", "--current", "before.yaml", "--desired", "after.yaml", *NOW)
            plan = harness.plan(*command, cwd=edits / row["id"], status=(0, 1, 3))
            if plan["kind"] == "plan":
                text = screen(*command, cwd=edits / row["id"])
                self.assertEqual([], list(omissions(plan, " ".join(text.split()).__contains__)), text)

    def test_order_of_consequences(self):
        self.assertRegex(prose("hfdb", "plan", "--current", DENSITY, "--set", "storageServersPerPod=2", *NOW),
                         r"1 -> 2.* Cannot be undone: .* pause twice.* new connection string.* 3 pods, 3.3 CPU, 24.8 GiB memory, 357.6 GiB disk.*"
                         r" \+ Create .* Plan: .* No danger found")

    def test_a_refused_plan_still_answers_for_undo_and_clients(self):
        self.assertIn("To undo: reverting the edit may not be enough",
                      prose("hfdb", "plan", "--current", DENSITY, "--set", "databaseConfiguration.redundancy_mode=single"))
        self.assertRegex(prose("htidb", "drain", "--current", LEDGER, "--node", "node-1", "--node", "node-2"), "Can be undone: .* Clients: an outage")
        self.assertRegex(prose("htidb", "plan", "--current", LEDGER, "--set", "tikv.replicas=2"), "Cannot be undone: .* Clients: ")
        self.assertRegex(prose("hfdb", "plan", "--current", DENSITY, "--set", "version=7.1.67"),
                         "Can be undone: .* before the change is blocked.* Clients: .* before the change is blocked")
        self.assertRegex(prose("hfdb", "drain", "--temporary", "--current", DENSITY, "--node", "node-1", "--node", "node-2"),
                         "Can be undone: .* Clients: an outage")
        self.assertNotIn("Can be undone", prose("htidb", "plan", "--current", LEDGER, "--set", "tikv.dataSubDir=other"))

    def test_a_long_summary_states_its_consequences_once(self):
        command = ("htidb", "drain", "--current", LEDGER, "--zone", "east")
        self.assertRegex(" ".join(screen(*command).splitlines()), "^Drain zone east .* Can be undone: .* Clients: ")
        self.assertEqual(1, harness.run(*command).stdout.count("Clients:"))

    def test_a_cause_appears_once_even_if_the_verdict_stands_alone(self):
        cause, saved = "allows 1 eviction, but", self.scratch / "plan.json"
        inputs = ("--current", harness.ROOT / "data/fdb/orders", "--now", "2026-12-01T12:00:00Z")
        self.assertEqual(1, prose("hfdb", "drain", "--temporary", "--zone", "west", *inputs, "--save-plan", saved).count(cause))
        self.assertIn(cause, prose("hplan", "check", saved, *inputs))

    def test_a_fact_is_stated_once(self):
        data = harness.ROOT / "data"
        orders, billing = ("hfdb", "plan", data / "fdb/orders"), ("htidb", "plan", data / "tidb/billing")
        for command, fact in (
                (orders, "nothing to do|No changes"),
                ((*orders, "--set", "version=7.1.60"), "fdbcli"),
                ((*orders, "--set", "databaseConfiguration.redundancy_mode=single"), "now, but not afterwards"),
                ((*billing, "--set", "tikv.replicas=9", "--then", "--set", "version=v8.5.6"), "GiB to copy"),
                (("hbal", "-t", data / "ganeti/office.data", "-O", "hv06", "-E", "--summary"), "exclusion tag"),
                (("hroller", "-t", data / "ganeti/two-tiers.data", "--summary"), "[Dd]owntime"),
                (("hcheck", "-t", data / "ganeti/two-tiers.data", "-q", "--doctor"), "gnt-instance modify"),
                (("hcheck", "-t", data / "ganeti/two-tiers.data", "--doctor", "--summary"), "gnt-instance modify"),
                (("hsqueeze", "-t", data / "ganeti/office.data", "--summary"), "Nothing to do|no danger"),
                (("hsqueeze", "-t", data / "ganeti/office.data", "--summary"), "hv01, hv02 fail N.1"),
                (("hcheck", "-t", data / "ganeti/two-tiers.data", "--what-if", "tier=mail:vg-hdd", "--summary"), "390.4 GiB")):
            with self.subTest(command):
                self.assertEqual(1, len(re.findall(fact, prose(*command))), screen(*command))

    def test_the_doctor_reports_a_failed_takeover_once(self):
        for words in ((), ("--summary",)):
            done = harness.run("hcheck", "-t", harness.ROOT / "data/ganeti/office.data", "--doctor", *words, status=3)
            self.assertEqual(1, done.stdout.count("if hv01 fails"), done.stdout)

    def test_the_commands_of_a_drain_are_in_order(self):
        for tool, sample, undo in (("hfdb", "fdb/orders", "maintenance off"), ("htidb", "tidb/billing", "scheduler remove")):
            command = (tool, "drain", harness.ROOT / "data" / sample, "--node", "node-2")
            self.assertRegex(prose(*command), f"Before: .*kubectl cordon.* Drain: .*kubectl drain.* Afterwards: .*kubectl uncordon.*{undo}")
            self.assertIn("`kubectl uncordon node-2`", screen(*command, "--format", "markdown", "--summary"))

    def test_a_block_does_not_hide_a_possible_outage(self):
        edits = ("--set", "pd.replicas=2", "--set", "tikv.requests.storage=400Gi")
        self.assertRegex(prose("htidb", "plan", harness.ROOT / "data/tidb/billing", *edits), "Danger: .* Why it is blocked: .* an outage cannot be ruled out")

    def test_the_commands_of_a_goal_count_for_undo_and_copying(self):
        text = prose("htidb", "plan", harness.ROOT / "data/tidb/billing", "--goal", "hosts=2")
        self.assertRegex(text, "max-replicas 5 .*Can be undone: revert the edit, and restore the settings")
        self.assertNotIn("no data to copy", text)

    def test_a_lost_zone_does_not_hide_that_one_member_stops_pd(self):
        self.assertRegex(prose("htidb", "plan", harness.ROOT / "data/tidb/billing", "--set", "pd.replicas=2"), "W-PD-SMALL.*W-PD-ISOLATION-LOST")

    def test_a_certain_outage_is_not_a_possibility(self):
        text = prose("hfdb", "drain", "--temporary", harness.ROOT / "data/fdb/orders", "--zone", "north")
        self.assertIn("Clients: an outage of", text)
        self.assertNotIn("cannot be ruled out", text)

    def test_a_fix_lowers_only_the_request_that_is_too_large(self):
        plan = harness.plan("htidb", "plan", harness.ROOT / "data/tidb/billing", "--set", "tikv.requests.cpu=64", status=3)
        self.assertIn(["tikv.requests.cpu=16"], [remedy.get("set") for remedy in plan["blocked"][0]["remedies"]])

    def test_a_rate_gives_the_rebalancing_a_time(self):
        command = ("hfdb", "plan", harness.ROOT / "data/fdb/orders", "--set", "processCounts.storage=7")
        self.assertIn("plus copying", prose(*command))
        self.assertNotIn("plus copying", prose(*command, "--rate", 80))

    def test_a_procedure_sums_up_what_several_stages_do(self):
        text = prose("htidb", "plan", harness.ROOT / "data/tidb/billing", "--set", "tikv.replicas=9", "--then", "--set", "tikv.replicas=6")
        *stages, total = map(float, re.findall(r"([\d.]+) GiB to copy", text))
        self.assertEqual(2, len(stages))
        self.assertAlmostEqual(sum(stages), total, delta=0.1)

    def test_the_upgrade_of_one_hall_depends_on_the_others(self):
        halls = harness.ROOT / "data/fdb/halls"
        alone = ("hfdb", "plan", "--current", halls / "hall-a.yaml", "--status", halls / "status.json", "--set", "version=7.4.1")
        peers = ("--peer", halls / "hall-b.yaml", "--peer", halls / "hall-c.yaml", "--peer-set", "version=7.4.1")
        for command, is_open in ((alone, True), (alone + peers, False)):
            self.assertEqual(is_open, any(check.get("needs") == "--peer" for check in harness.plan(*command)["checks"]))

    def test_guessed_nodes_do_not_promise_the_survival_of_a_zone(self):
        upgrade = ("hfdb", "plan", "--current", harness.ROOT / "data/fdb/orders", "--set", "version=7.4.1")
        for words in (("--then", "--set", "databaseConfiguration.redundancy_mode=triple"), ("--goal", "hosts=2")):
            with self.subTest(words):
                self.assertTrue(harness.plan(*upgrade, *words)["fault_domains"]["after"]["survives_zone_loss"])
                self.assertNotIn("availability zone", prose(*upgrade, *words))

    def test_only_some_upgrades_can_be_undone(self):
        self.assertIn("does not downgrade to 7.3", prose("hfdb", "plan", "--current", DENSITY, "--set", "version=7.4.1"))
        self.assertNotIn("does not downgrade", prose("hfdb", "plan", "--current", DENSITY, "--set", "version=7.3.79"))
        self.assertIn("Cannot be undone: the older", prose("htidb", "plan", "--current", LEDGER, "--set", "version=v8.1.0"))
        self.assertIn("Cannot be undone: TiDB", prose("htidb", "plan", "--current", LEDGER, "--set", "version=v8.5.6"))

    def test_fault_tolerance_is_a_number(self):
        for command, numbers in ((("hfdb", "plan", "--set", "databaseConfiguration.redundancy_mode=triple"), (1, 1, 2)),
                                 (("hfdb", "drain", "--node", "node-2", "--permanent"), (1, 1, 1)), (("hfdb", "drain", "--node", "node-2"), (1, 0, 1)),
                                 (("htidb", "plan", "--set", "tikv.replicas=5"), (1, 0, 0)), (("htidb", "plan", "--set", "version=v8.5.6"), (1, 0, 1)),
                                 (("htidb", "plan", "--set", "tidb.replicas=3"), (1, 1, 1)), (("htidb", "drain", "--zone", "east"), (1, 0, 1))):
            plan = harness.plan(*command, "--current", DENSITY if command[0] == "hfdb" else LEDGER)
            self.assertEqual(("zone", *numbers), tuple(plan["tolerance"].values()), command)
        self.assertNotIn("tolerance", harness.plan("htidb", "plan", "--current", LEDGER / "cluster.yaml", "--set", "version=v8.5.6"))

    def test_pods_before_and_after(self):
        pods = {pod["name"]: pod for pod in harness.plan("htidb", "plan", "--current", LEDGER, "--set", "tikv.replicas=5")["pods"]}
        self.assertNotIn("after", pods["ledger-tikv-5"])
        self.assertEqual([{"zone": "north", "disk_percent": fill} for fill in (50, 80)], [pods["ledger-tikv-2"][side] for side in ("before", "after")])

    def test_an_empty_store_list_shows_no_size(self):
        (self.scratch / "stores.json").write_text('{"count": 0, "stores": []}')
        self.assertIn("an unknown amount of data",
                      prose("htidb", "plan", "--current", LEDGER / "cluster.yaml", "--pd", self.scratch / "stores.json", "--set", "tikv.replicas=7"))

    def test_a_removal_without_an_end_has_no_time(self):
        text = prose("htidb", "plan", "--current", LEDGER / "cluster.yaml", "--pd", LEDGER / "pd.json", "--set", "tikv.replicas=3")
        self.assertIn("W-DRAIN-NO-ROOM", text)
        self.assertNotIn("--rate", text)


class Grammar(WithScratch):
    def test_files_are_recognized_by_content(self):
        for tool, source, edit, files in (("hfdb", DENSITY, "storageServersPerPod=2", {"--kube": "pods.json", "--status": "status.json"}),
                                          ("htidb", LEDGER, "tikv.replicas=5", {"--kube": "pods.yaml", "--pd": "pd.json"})):
            directory = self.scratch / tool
            directory.mkdir()
            (directory / "README.md").write_text("# Notes: a: b\n")
            for n, path in enumerate(source.iterdir()):
                shutil.copy(path, directory / f"{n}{'.out' if path.suffix == '.json' else ''}")
            options = [word for option, name in files.items() for word in (option, source / name)]
            expected = harness.plan(tool, "plan", "--current", source / "cluster.yaml", *options, "--set", edit, *NOW, "--save-plan", directory / "plan.json")
            found = harness.plan(tool, "plan", "--current", directory, "--set", edit, *NOW)
            (skipped,) = (one for one in found["assumptions"] if one["code"] == "A-SKIPPED-FILES")
            self.assertRegex(skipped["text"], "plan.json")
            found["assumptions"].remove(skipped)
            self.assertEqual(expected | {"seal": ""}, found | {"seal": ""})
            harness.run("hplan", "check", directory / "plan.json", "--current", directory, *NOW, status=3 if expected["verdict"] == "unsafe" else 0)

    def test_one_file_can_have_all_objects(self):
        node = {"apiVersion": "v1", "kind": "Node", "metadata": {"name": "node-0", "labels": {"topology.kubernetes.io/zone": "east"}},
                "status": {"allocatable": {"cpu": "8", "memory": "8Gi"}}}
        documents = [(LEDGER / name).read_text() for name in ("cluster.yaml", "pods.yaml")] + [json.dumps(node)]
        (self.scratch / "current.yaml").write_text("\n---\n".join(documents))
        self.assertEqual({"zone": "east"}, harness.plan("htidb", "plan", "--current", self.scratch)["pods"][0]["before"])

    def test_cron_hears_of_an_input_that_was_not_collected(self):
        shutil.copytree(harness.ROOT / "data/fdb/orders", self.scratch, dirs_exist_ok=True)
        command = ("hfdb", "status", self.scratch, "--now", "2026-12-01T12:00:00Z", "--quiet-if-nothing")
        self.assertEqual("", screen(*command))
        (self.scratch / "status.json").write_text("")
        self.assertRegex(screen(*command), "status.json.*the input is empty")

    def test_a_directory_is_never_half_understood(self):
        shutil.copytree(LEDGER, self.scratch, dirs_exist_ok=True)
        other = self.scratch / "other.yaml"
        for content in ("Error from server (Forbidden)", '{"stores": [', (LEDGER / "cluster.yaml").read_text()):
            other.write_text(content)
            self.assertIn("other.yaml", harness.run("htidb", "plan", "--current", self.scratch, status=1).stderr)
        harness.run("htidb", "plan", "--current", self.scratch, "--desired", other)

    def test_a_drain_first_says_whether_it_can_be_undone(self):
        for command, start in ((("hfdb", "--current", DENSITY, "--permanent"), "Cannot be undone"), (("hfdb", "--current", DENSITY), "Can be undone"),
                               (("htidb", "--current", LEDGER, "--temporary", "--node", "node-1", "--allow-unsafe"), "Can be undone")):
            text = screen(*command, "drain", "--node", "node-2")
            self.assertTrue(re.findall(r"^\S.*", text, re.MULTILINE)[1].startswith(start), text)

    def test_misleading_options_get_a_warning(self):
        for words, warning in ((["--all"], "--allow-unsafe"), (["--assume"], "--assume-healthy"), (["--output", "json"], "a file named json"),
                               (["--allow-unsafe", "--verb", "--output", "plan.txt"], "^$")):
            self.assertRegex(harness.run("htidb", "plan", "--current", LEDGER, *words, cwd=self.scratch).stderr, warning)

    def test_an_edit_of_a_manifest_is_judged_for_a_running_cluster(self):
        (self.scratch / "new.yaml").write_text(json.dumps({"apiVersion": "apps.foundationdb.org/v1beta2", "kind": "FoundationDBCluster",
                                                           "metadata": {"name": "a"}, "spec": {"version": "7.3.43", "storageServersPerDisk": 1}}))
        command = ("hfdb", "plan", "--current", self.scratch, "--set", "version=7.1.67", "--fail-on", "danger")
        self.assertIn("the operator does not downgrade", harness.plan(*command, status=3)["blocked"][0]["text"])
        self.assertEqual(1, prose(*command).count("is read as"))


class Status(WithScratch):
    def test_recordings(self):
        """Each has the zone failures that the database tolerated, or None if it was down, and the repair or removal that ran."""
        recordings = self.samples("fdb-recordings")
        for name, (zones, work) in {
                "healthy": (1, ""), "just-configured": (1, ""), "storage-just-killed": (0, ""), "storage-down-unnoticed": (0, ""),
                "healing": (0, "restoring"), "maintenance": (0, ""), "density-excluding": (1, "excluding"), "two-servers-per-pod": (1, ""),
                "quorum-lost": (None, ""), "logs-lost": (None, ""), "hall-down": (1, ""), "two-regions": (1, ""), "storage-on-log-pods": (2, "")}.items():
            with self.subTest(name):
                report = harness.plan("hfdb", "status", "--current", recordings / name)
                summary, parts = report["summary"], progress(report)
                self.assertEqual(zones, summary["zone_failures"] if summary["commits"] else None)
                self.assertEqual(name in ("healthy", "two-regions", "two-servers-per-pod"), summary["verdict"] == "healthy")
                self.assertEqual(work, "".join(re.findall("restoring|excluding", parts.get("now", ""))))
                self.assertEqual(work == "excluding", not parts.get("change", "None").startswith("None"))

    def test_halfway_through_a_density_change(self):
        harness.run("hfdb", "plan", "--current", DENSITY, "--set", "storageServersPerPod=2", "--write-state", self.scratch, "--stop-after", 8)
        parts = progress(harness.plan("hfdb", "status", "--current", self.scratch))
        self.assertRegex(parts["change"], "storage-1, storage-2, storage-3 .* servers per pod 1 -> 2")
        self.assertIn("3 old pods remain", parts["done"])
        self.assertEqual("excluding storage-1, storage-2, storage-3: 89.4 GiB left", parts["now"])

    def test_after_each_step_of_an_upgrade(self):
        command = ("htidb", "plan", "--current", LEDGER, "--set", "version=v8.5.6")
        steps = harness.plan(*command)["steps"]
        for count in range(len(steps)):
            harness.run(*command, "--write-state", self.scratch, "--stop-after", count)
            report = harness.plan("htidb", "status", "--current", self.scratch)
            restarted = sum(step["action"] == "restart-pod" for step in steps[:count])
            self.assertEqual((restarted, 11), (report["summary"]["pods_done"], report["summary"]["pods_desired"]))
            if restarted == 6:
                self.assertIn("from v8.5.5 to v8.5.6 (tikv, tidb)", progress(report)["change"])
                self.assertIn("ledger-tikv: 3 pods left", progress(report)["now"])

    def test_a_store_that_rejects_writes_is_unhealthy(self):
        stores, _ = json.JSONDecoder().raw_decode((LEDGER / "pd.json").read_text())
        path = self.scratch / "stores.json"
        for capacity, available, status in (("500GiB", "0B", 3), ("500GiB", "24GiB", 3), ("500GiB", "26GiB", 0), ("0B", "0B", 0)):
            stores["stores"][0]["status"].update(capacity=capacity, available=available)
            path.write_text(json.dumps(stores))
            report = harness.plan("htidb", "status", "--current", LEDGER, "--pd", path, *NOW, "--fail-on=danger", status=status)
            self.assertEqual(status == 3, any(finding["code"] == "store-unhealthy" for finding in report["findings"]))

    def test_a_problem_that_the_plan_reports_needs_attention(self):
        stores, _ = json.JSONDecoder().raw_decode((LEDGER / "pd.json").read_text())
        for store in stores["stores"]:
            store["status"].update(capacity="2000GiB", available="1750GiB")
        inputs = (LEDGER / "cluster.yaml", LEDGER / "pods.yaml", "--pd", self.scratch / "stores.json", *NOW)
        for state, verdict in (("Up", "unchecked"), ("Offline", "caution")):
            stores["stores"][5]["store"]["state_name"] = state
            (self.scratch / "stores.json").write_text(json.dumps(stores))
            self.assertEqual(verdict, harness.plan("htidb", "status", *inputs)["summary"]["verdict"])
        self.assertRegex(harness.run("htidb", "status", *inputs, "--quiet-if-nothing").stdout, "problem .*ledger-tikv-5.*Offline")

    def test_halfway_through_a_store_removal(self):
        harness.run("htidb", "plan", "--current", LEDGER, "--set", "tikv.replicas=5", "--write-state", self.scratch, "--stop-after", 0, status=3)
        path = self.scratch / "pd-store.json"
        stores = json.loads(path.read_text())
        stores["stores"][5]["store"].update(state=1, state_name="Offline")
        stores["stores"][5]["status"].update(region_count=3750, used_size="125GiB", available="375GiB")
        stores["stores"][2]["status"].update(region_count=11250, used_size="375GiB", available="125GiB")
        path.write_text(json.dumps(stores))
        report = harness.plan("htidb", "status", "--current", self.scratch)
        parts = progress(report)
        self.assertIn("tikv pods 6 -> 5", parts["change"])
        self.assertEqual("removing store 6 on ledger-tikv-5: 3750 Regions and 125.0 GiB left", parts["now"])
        self.assertEqual("until store 6 is Tombstone", parts["waiting"])
        self.assertEqual({"level": "zone", "count": 1}, report["summary"]["tolerated_failure"])
        self.assertIn("W-ISOLATION-LOST", [finding["code"] for finding in report["findings"]])


if __name__ == "__main__":
    harness.main()
