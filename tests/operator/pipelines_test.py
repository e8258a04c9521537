#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Inputs are recognized by content, the database's status alone gives an answer, and hplan after feeds the next tool."""
import argparse
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

ORDERS = "data/fdb/orders"
BILLING = "data/tidb/billing"
FORMATS = ("text", "brief", "json", "markdown", "html")


def documents_in(path):
    text, found = pathlib.Path(path).read_text().strip(), []
    while text:
        document, end = json.JSONDecoder().raw_decode(text)
        found.append(document)
        text = text[end:].strip()
    return found


def fdb_on_plain_hosts():
    """The sample's status without all that the operator adds to it."""
    [status] = documents_in(f"{ORDERS}/status.json")
    for process in status["cluster"]["processes"].values():
        process["locality"] = {key: process["locality"][key] for key in ("machineid", "zoneid")}
    return status


def pd_on_plain_hosts():
    """The sample's responses, with one host for each zone's member and stores."""
    text = "\n".join(json.dumps(document) for document in documents_in(f"{BILLING}/pd.json"))
    return re.sub(r"billing-(?:pd|tikv)-(\d)\.[a-z.-]+", lambda name: f"10.0.0.{int(name[1]) % 3 + 1}", text)


class Pipes(unittest.TestCase):
    bin = None
    samples = None

    def setUp(self):
        self.tmp = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def shell(self, command, status=0, text=None):
        env = os.environ | {"BALLAST_CONFIG": "", "COLUMNS": "1000", "PATH": f"{self.bin}:{os.environ['PATH']}", "T": str(self.tmp)}
        done = subprocess.run(["bash", "-o", "pipefail", "-c", command], input=text or "", capture_output=True, text=True, check=False, env=env)
        self.assertIn(done.returncode, status if isinstance(status, tuple) else (status,), f"{command}\n{done.stdout}{done.stderr}")
        return done

    def answer(self, command, status=0, text=None):
        return json.loads(self.shell(command + " --json", status, text).stdout)


class Arguments(Pipes):
    def test_every_way_to_give_the_inputs_yields_one_plan(self):
        for tool, sample, edit in (("hfdb", ORDERS, "processCounts.storage=4"), ("htidb", BILLING, "tikv.replicas=5")):
            expected = self.answer(f"{tool} plan --current {sample} --set {edit}")
            self.assertEqual(expected["verdict"], "safe")
            self.shell(f"rm -rf $T/*; mkdir $T/a $T/b; cp {sample}/*.yaml $T/a; cp {sample}/*.json $T/b")
            for inputs in (sample, f"{sample}/*", "$T/b $T/a", "$T/a - < $T/b/*", "$T/b/* --current $T/a"):
                with self.subTest(tool=tool, inputs=inputs):
                    found = self.answer(f"{tool} plan {inputs} --set {edit}")
                    self.assertEqual((found["verdict"], found["steps"]), (expected["verdict"], expected["steps"]))

    def test_one_stream_may_mix_objects_and_responses(self):
        for tool, sample, edit in (("hfdb", ORDERS, "processCounts.storage=7"), ("htidb", BILLING, "tikv.replicas=9")):
            self.shell(f"{tool} plan {sample} --set {edit} --json | hplan after --current {sample} - > $T/state.json")
            files = json.loads((self.tmp / "state.json").read_text())["files"]
            text = "\n".join(json.dumps(one) for name, documents in files.items() if name != "desired.yaml" for one in documents)
            self.assertEqual(self.answer(f"{tool} status -", text=text)["summary"]["verdict"], "healthy")

    def test_a_further_manifest_is_the_desired_state(self):
        self.shell(f"htidb plan {BILLING} --set tikv.replicas=9 --stages $T/stages; cat $T/stages/*.yaml > $T/new.yaml")
        for option in ("", "-f"):
            self.assertIn("tikv pods 6 -> 9", self.shell(f"htidb plan {BILLING} {option} $T/new.yaml").stdout)

    def test_a_wrong_argument_is_never_skipped(self):
        self.shell(f"htidb plan {BILLING} --set tikv.replicas=9 --json > $T/plan.json; echo '{{\"a\": 1}}' > $T/other.json")
        for command, status, part in (
            ("hfdb status -", 1, "the input is empty"),
            (f"hfdb status {ORDERS} {BILLING}/pd.json", 1, "use htidb"),
            (f"htidb status {ORDERS}/status.json", 1, "use hfdb"),
            (f"htidb status {BILLING} $T/other.json", 1, "not an input that Ballast knows"),
            ("htidb status $T/plan.json", 1, "use hplan after"),
            (f"hfdb status {ORDERS} data/fdb/density", 1, "already describes the cluster"),
            (f"hfdb drain node-2 {ORDERS}", 1, "--node node-2"),
            (f"hfdb plan {ORDERS} version=7.4.1", 1, "--set 'version=7.4.1'"),
            ("hplan $T/plan.json", 1, "hplan show"),
        ):
            with self.subTest(command):
                self.assertIn(part, self.shell(command, status).stderr)


class StatusAlone(Pipes):
    def assert_agrees(self, alone, whole):
        for key in ("is_available", "host_failures", "zone_failures", "pd_member_failures", "tolerated_failure"):
            if key in alone and key in whole:
                self.assertEqual(alone[key], whole[key], key)
        self.assertNotEqual(alone["verdict"], "healthy")
        if whole["verdict"] == "unhealthy":
            self.assertEqual(alone["verdict"], "unhealthy")

    def test_the_samples_agree_with_all_their_inputs(self):
        for tool, sample, response, key in (("hfdb", ORDERS, "status.json", "host_failures"), ("htidb", BILLING, "pd.json", "tolerated_failure")):
            alone = self.answer(f"{tool} status - < {sample}/{response}")["summary"]
            self.assertEqual(alone["verdict"], "unchecked")
            self.assertIn(key, alone)
            self.assert_agrees(alone, self.answer(f"{tool} status {sample}")["summary"])
            self.assertEqual(self.shell(f"{tool} status {sample}/{response} --now 2026-12-01T12:00:00Z --quiet-if-nothing").stdout, "")

    def test_real_statuses_of_foundationdb(self):
        statuses = [*self.samples.glob("fdb-recordings/*/status.json"), *self.samples.glob("fdb/public/**/*.json")]
        if not statuses:
            self.skipTest("the recordings are not beside the checkout")
        for path in statuses:
            with self.subTest(str(path)):
                alone = self.answer(f"hfdb status - < {path}", (0, 3))["summary"]
                has_manifest = path.name == "status.json"
                whole = self.answer(f"hfdb status {path.parent}", (0, 3))["summary"] if has_manifest else {"verdict": "unhealthy", "is_available": False}
                self.assert_agrees(alone, whole)

    def test_real_outputs_of_pd_ctl(self):
        expected = {"healthy": "unchecked", "tombstone": "unchecked", "no-leader": "unhealthy", "no-quorum": "unhealthy",
                    "not-bootstrapped": "unhealthy", "one-member-down": "unhealthy", "unstarted-member": "unhealthy"}
        directories = [path for path in self.samples.glob("pd-recordings/*") if path.is_dir()]
        if not directories:
            self.skipTest("the recordings are not beside the checkout")
        for path in directories:
            with self.subTest(path.name):
                verdict = self.answer(f"htidb status {path}", (0, 3))["summary"]["verdict"]
                self.assertEqual(verdict, self.answer(f"htidb status {path}/*", (0, 3))["summary"]["verdict"])
                self.assertEqual(verdict, expected.get(path.name, verdict))
                self.assertNotEqual(verdict, "healthy")

    def test_the_configuration_of_pd_alone_is_no_sign_of_health(self):
        config = next(one for one in documents_in(f"{BILLING}/pd.json") if "replication" in one)
        self.assertIn("neither the stores nor", self.shell("htidb status - --quiet-if-nothing", text=json.dumps(config)).stdout)

    def test_a_running_exclusion_is_reported(self):
        status = fdb_on_plain_hosts()
        next(one for one in status["cluster"]["processes"].values() if one["locality"]["machineid"] == "node-2")["excluded"] = True
        self.assertRegex(self.shell("hfdb status -", text=json.dumps(status)).stdout, "(?s): caution .*the exclusion of .* has not finished")

    def test_a_storage_server_that_the_status_omits_blocks_a_drain(self):
        status = fdb_on_plain_hosts()
        processes = status["cluster"]["processes"]
        del processes[next(key for key, process in processes.items() if process["locality"]["machineid"] == "node-1")]
        summary = self.answer("hfdb status -", (0, 3), json.dumps(status))["summary"]
        self.assertEqual((summary["verdict"], summary["host_failures"]), ("unhealthy", 0))
        self.assertEqual(self.answer("hfdb drain --temporary --node node-2 -", 3, json.dumps(status))["verdict"], "blocked")

    def test_a_drain_is_blocked_when_it_is_with_all_inputs(self):
        hosts = [f"--node node-{first} --node node-{second}" for first, second in ((1, 1), (4, 4), (1, 2), (4, 5), (2, 5), (4, 9))]
        verdicts = set()
        for nodes in hosts:
            whole = self.answer(f"hfdb drain --temporary {nodes} {ORDERS}", (0, 3))["verdict"]
            for status in (documents_in(f"{ORDERS}/status.json")[0], fdb_on_plain_hosts()):
                alone = self.answer(f"hfdb drain --temporary {nodes} -", (0, 3), json.dumps(status))["verdict"]
                self.assertEqual(alone, "unchecked" if whole == "safe" else whole, nodes)
                verdicts.add(alone)
        self.assertLessEqual({"unchecked", "blocked"}, verdicts)

    def test_a_drain_of_tidb_counts_the_members_and_stores_of_a_host(self):
        one = self.answer("htidb drain --node 10.0.0.1 -", text=pd_on_plain_hosts())
        self.assertEqual(one["verdict"], "unchecked")
        self.assertEqual(one["totals"]["restarted"], 3)
        self.assertEqual([code for code in (entry["code"] for entry in one["assumptions"]) if code.endswith("-HOSTS")], ["A-TIDB-HOSTS"])
        two = self.answer("htidb drain --node 10.0.0.1 --node 10.0.0.2 -", 3, pd_on_plain_hosts())
        self.assertLessEqual({"U-PD-QUORUM", "U-REGION-MAJORITY"}, {block["code"] for block in two["blocked"]})
        self.assertRegex(" ".join(self.shell(f"htidb drain --zone east {BILLING}/pd.json").stdout.split()), "Not checked: .*PD members")
        self.shell(f"htidb drain --zone east --zone west {BILLING}/pd.json", 3)

    def test_no_format_has_a_kubernetes_command(self):
        for command in (f"hfdb drain --temporary --node node-4 {ORDERS}/status.json", f"htidb drain --zone east {BILLING}/pd.json"):
            for options in [f"--format {name}" for name in (*FORMATS, "shell")] + ["-v"]:
                self.assertNotRegex(self.shell(f"{command} {options}").stdout, r"kubectl [-a-z]", f"{command} {options}")
        for command in (f"hfdb status {ORDERS}/status.json", f"htidb status {BILLING}/pd.json"):
            for name in FORMATS:
                self.assertNotIn("kubectl", self.shell(f"{command} --format {name}").stdout)

    def test_other_questions_need_the_manifest(self):
        for command in ("plan --set version=7.4.1", "drain --permanent --node node-2", "roll", "status --set version=7.4.1"):
            self.assertIn("FoundationDBCluster", self.shell(f"hfdb {command} {ORDERS}/status.json", 1).stderr)
        for command in ("plan --set version=v8.5.6", "roll", "convert --to groups"):
            self.assertIn("TidbCluster", self.shell(f"htidb {command} {BILLING}/pd.json", 1).stderr)

    def test_an_unknown_host_is_not_an_empty_one(self):
        self.assertIn("node-1 to node-9", self.shell(f"hfdb drain --temporary --node nod {ORDERS}/status.json", 1).stderr)
        self.assertIn("10.0.0.3", self.shell("htidb drain --node 10.0.0.9 -", 1, pd_on_plain_hosts()).stderr)


class After(Pipes):
    HALLS = "--current data/fdb/halls/hall-a.yaml --peer data/fdb/halls/hall-b.yaml --peer data/fdb/halls/hall-c.yaml --status data/fdb/halls/status.json"

    def test_the_stream_gives_the_answers_of_the_written_state(self):
        for tool, inputs, edit, question in (
            ("htidb", f"--current {BILLING}", "--set tikv.replicas=9", "--set version=v8.5.6"),
            ("htidb", f"--current {BILLING}", "--set tikv.replicas=9 --then --set version=v8.5.6", "--set tikv.replicas=6"),
            ("htidb", f"--current {BILLING}", "--goal data=2", "--set tidb.replicas=3"),
            ("hfdb", f"--current {ORDERS}", "--set storageServersPerPod=2", "--set version=7.4.1"),
            ("hfdb", self.HALLS, "--set processCounts.storage=4", "--set version=7.4.1 --peer-set version=7.4.1"),
        ):
            with self.subTest(edit):
                self.shell(f"rm -rf $T/*; {tool} plan {inputs} {edit} --write-state $T/state --json | hplan after {inputs} - > $T/state.json")
                expected = self.answer(f"{tool} plan $T/state {question}")
                self.assertTrue(expected["steps"])
                for state in ("- < $T/state.json", "--current $T/state.json"):
                    found = self.answer(f"{tool} plan {state} {question}")
                    self.assertEqual((found["verdict"], found["steps"]), (expected["verdict"], expected["steps"]))

    def test_a_stream_can_be_compared(self):
        self.shell(f"htidb plan {BILLING} --set tikv.replicas=7 --json | hplan after --current {BILLING} - > $T/state.json")
        self.assertIn("billing-tikv-6", self.shell(f"hplan diff {BILLING} $T/state.json").stdout)

    def test_a_plan_that_cannot_finish_has_no_state(self):
        self.shell(f"htidb plan {BILLING} --set tikv.replicas=2 --json > $T/plan.json", 3)
        done = self.shell(f"hplan after --current {BILLING} $T/plan.json", 3)
        self.assertEqual(done.stdout, "")
        self.assertIn("max-replicas", done.stderr)

    def test_a_missing_manifest_does_not_pass_for_the_result(self):
        self.shell("echo 'spec: {tikv: {replicas: 7}}' > $T/patch.yaml")
        self.shell(f"htidb plan {BILLING} -f $T/patch.yaml --json > $T/plan.json")
        self.assertIn("with -f", self.shell(f"hplan after --current {BILLING} $T/plan.json", 1).stderr)
        self.shell(f"hplan after --current {BILLING} -f $T/patch.yaml $T/plan.json | htidb status -")

    def test_the_state_after_an_unsafe_plan_is_not_healthy(self):
        done = self.shell("htidb plan data/tidb/ledger --set tikv.replicas=5 --json | hplan after --current data/tidb/ledger - | htidb status - --json", 3)
        self.assertIn("Not safe", done.stderr)
        self.assertIn("A-UNSAFE-STATE", done.stdout)


class Summaries(Pipes):
    def test_a_long_summary_loses_nothing_and_repeats_no_line(self):
        lines = self.shell(f"COLUMNS=80 hfdb plan {ORDERS} --goal zone").stdout.splitlines()
        self.assertTrue(lines[0].startswith("To survive the loss of an availability zone"))
        self.assertIn("  + Create 9 pods: log-5 to log-8, storage-6 to storage-10.", lines)
        labelled = [line for line in lines if re.match(r"[A-Z][a-z ]+: ", line)]
        self.assertEqual(len(labelled), len(set(labelled)))

    def test_a_blocked_drain_still_names_its_edit(self):
        self.shell(f"hfdb plan {ORDERS} --set automationOptions.removalMode=None --write-state $T/state")
        self.assertIn("  spec.processGroupsToRemove: none -> storage-2", self.shell("hfdb drain --permanent --node node-2 $T/state", 3).stdout)

    def test_several_values_are_in_one_list(self):
        lines = self.shell(f"htidb plan {BILLING} --set tikv.limits.memory=20Gi --set tidb.replicas=3").stdout.splitlines()
        self.assertNotRegex(lines[0], r"\d")
        self.assertCountEqual(lines[1:3], ["  spec.tidb.replicas: 2 -> 3", "  spec.tikv.limits.memory: not set -> 20Gi"])


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", required=True, type=pathlib.Path)
    options, rest = parser.parse_known_args()
    Pipes.bin = options.bin.resolve()
    Pipes.samples = pathlib.Path(os.environ.get("BALLAST_SHARED") or "../shared").resolve() / "samples"
    unittest.main(argv=[sys.argv[0], *rest])
