#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""A plausible guess gets a hint, and the reports of a density conversion and a bin packing show their subject first."""
import argparse
import os
import pathlib
import shlex
import subprocess
import sys
import tempfile
import unittest
import unittest.mock

FDB = "hfdb plan --current data/fdb/orders"
TIDB = "htidb plan --current data/tidb/billing"
SPREAD = "hfdb spread --current data/fdb/orders --domains 3"
HBAL = "hbal -t data/ganeti/office.data"
CLAIM = "processes.general.volumeClaimTemplate.spec"

# The command, its exit status, and a part of its output.
OPTIONS = [
    (f"{TIDB} -o json", 1, "--format json"),
    (f"{FDB} -ojson", 1, "--format json"),
    (f"{FDB} --dry-run=client", 1, "every run is a dry run"),
    ("hbal --dry-run", 2, "unrecognized option `--dry-run'\nHint: every run without -X"),
    ("hbal -f cluster.data", 2, "unrecognized option `-f'\nHint: use -t FILE"),
    ("hail -f request.json", 2, "give the request as an argument"),
    ("hplan show --file plan.json", 1, "give the plan and the snapshot as arguments"),
    (f"{HBAL} --drain hv03", 2, "-O NODE -E"),
    (f"{HBAL} --max-moves 3", 2, "-l N"),
    (f"{HBAL} --skip-instances db1", 2, "--exclude-instances"),
    ("hbal plan --current cluster.data", 2, "use -t FILE"),
    ("hspace --memory 8g", 2, "--standard-alloc=DISK,MEMORY,VCPUS"),
    ("hcheck -t data/fdb/orders", 1, "use hfdb or htidb"),
    ("hfdb replace data/fdb/orders storage-1", 1, "processGroupsToRemove=[ID]"),
    ("hfdb spread data/fdb/orders 3", 1, "--domains 3"),
    ("hfdb groups data/fdb/orders --class storage", 1, "grep"),
    ("htidb diff old.yaml new.yaml", 1, "htidb plan OLD -f NEW"),
    ("hplan apply plan.json", 1, "show --format shell"),
    ("hplan show data/fdb/README.md", 1, "add --json"),
    ("kubectl-ballast diff", 1, "kubectl ballast plan with -f"),
    ("kubectl-ballast plan --dry-run", 1, "every run is a dry run"),
]
VALUES = [
    (f"{HBAL} --max-time 4 --summary", 0, "limited to 4 s"),
    (f"{HBAL} --max-data 500 --minimize=cost", 0, "limited to 500.0 MiB"),
    ("hspace -t data/ganeti/office.data --standard-alloc 8g,100g,2 --summary", 0, "the order is DISK,MEMORY,VCPUS"),
    (f"{TIDB} --report /dev/null/plan.md", 1, "--report writes HTML"),
    (f"{TIDB} --save-plan /dev/null/plan.html", 1, "--save-plan writes JSON"),
    (f"{TIDB} --output /dev/null/plan.json", 1, "use --format json"),
    (f"{TIDB} --set tidb.replicas=+3", 0, "does not add"),
    (f"{FDB} --version 7.4.5", 0, "--set version="),
]
ASSIGNMENTS = [
    (f"{FDB} --set replicas=7", 1, 'did you mean "processCounts.storage"?'),
    (f"{FDB} --set requests.storage=1Ti", 1, f'did you mean "{CLAIM}.resources.requests.storage"?'),
    (f"{FDB} --set processCounts.logs=6", 1, "such as storage, log"),
    (f"{FDB} --set processGroupsToRemove=storage-1", 1, "in brackets"),
    (f"{TIDB} --set tidb.env.GOGC=200", 1, "env[GOGC]"),
    (f"{TIDB} --set tikv.replicas=7,tidb.replicas=3", 1, "repeat --set"),
    (f"{TIDB} --set version=v8.5.6,tikv.replicas=7", 1, "repeat --set"),
    (f"{FDB} --set 'logGroup=a, spec.processCounts.log=5'", 1, "repeat --set"),
    (f"{FDB} --set 'processGroupsToRemove=[log-1,log-2],skip=true'", 1, "repeat --set"),
    (f"{FDB} --set mainContainer.peerVerificationRules=S.CN=a,S.O=b", 0, "peerVerificationRules"),
    (f"{TIDB} --set tikv.annotations.a=app=b,version=1", 0, "app=b,version=1"),
    (f"{TIDB} --set 'tikv.annotations.a=\"b,version=1\"'", 0, "b,version=1"),
    (f"{TIDB} --set tikv.requests.storage=1TB", 1, "did you mean 1T or 1Ti?"),
    (f"{TIDB} --set 'tikv.limits.memory=8 GiB'", 1, "did you mean 8Gi?"),
    (f"{FDB} --set {CLAIM}.resources.requests.storage=500gb", 1, "did you mean 500G or 500Gi?"),
    (f"{TIDB} --set tikv.storage=1Ti", 1, 'did you mean "tikv.requests.storage"?'),
    (f"{TIDB} --set tikv.resources.requests.storage=1Ti", 1, 'did you mean "tikv.requests.storage"?'),
    (f"{TIDB} --set +big.tikv.storage=1Ti", 1, 'did you mean "+big.tikv.requests.storage"?'),
    (f"{TIDB} --set TiKV.replicas=7", 1, 'did you mean "tikv.replicas"?'),
    (f"{TIDB} --set tikv.requests.Storage=1Ti", 1, 'did you mean "storage"?'),
    (f"{FDB} --set redundancy_mode=triple", 1, 'did you mean "databaseConfiguration.redundancy_mode"?'),
    (f"{FDB} --set DesiredFaultDomains=3", 1, 'did you mean "faultDomain.distribution.desiredFaultDomains"?'),
    (f"{FDB} --set {CLAIM}.storage=1Ti", 1, f'did you mean "{CLAIM}.resources.requests.storage"?'),
]
MISLEADING_EDITS = [
    (f"{FDB} --set faultDomain.distribution.desiredFaultDomains=3", 0, "faultDomain.distribution.enabled=true"),
    (f"{FDB} --set 'processGroupsToRemove=[orders-storage-2]'", 0, "process group ID, storage-2"),
    (f"{FDB} --set storageServersPerDisk=2 --json", 0, '"not-in-crd"'),
    (f"{FDB} --set storageServerPerDisk=2 --json", 0, '"not-in-crd"'),
]


class Hints(unittest.TestCase):
    bin = None

    def call(self, command):
        tool, *words = shlex.split(command)
        return subprocess.run([self.bin / tool, *words], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False,
                              env=os.environ | {"BALLAST_CONFIG": "", "COLUMNS": "1000"})

    def assert_rows(self, rows):
        for command, status, part in rows:
            with self.subTest(command):
                done = self.call(command)
                self.assertEqual(done.returncode, status, done.stdout)
                self.assertIn(part, done.stdout if "\n" in part else " ".join(done.stdout.split()))

    def test_options_of_other_tools(self):
        self.assert_rows(OPTIONS)

    def test_assignments(self):
        self.assert_rows(ASSIGNMENTS)

    def test_misleading_edits(self):
        self.assert_rows(MISLEADING_EDITS)

    def test_joined_assignments_do_not_print_the_value(self):
        self.assertNotIn("hunter2", self.call(f"{TIDB} --set tikv.annotations.password=hunter2,tikv.replicas=7").stdout)

    def test_values_that_mean_something_else(self):
        self.assert_rows(VALUES)

    def test_manifest_without_a_status_is_edited_as_a_running_cluster(self):
        with tempfile.NamedTemporaryFile("w") as manifest:
            print("{apiVersion: apps.foundationdb.org/v1beta2, kind: FoundationDBCluster, metadata: {name: a}, spec: {version: 7.3.63}}",
                  file=manifest, flush=True)
            for edit, status in (("storageServersPerPod=2", 0), ("version=7.1.67", 3)):
                done = self.call(f"hfdb plan {manifest.name} --set {edit} --fail-on danger")
                self.assertEqual(done.returncode, status, done.stdout)
                self.assertEqual(self.call(f"hfdb plan -f {manifest.name} --set {edit} --fail-on danger").returncode, 0)

    def test_rejected_plan_says_so_first(self):
        self.assertRegex(self.call(f"{FDB} --set version=7.1.67").stdout, r"^\[Blocked\] ")
        self.assertRegex(self.call("htidb plan data/tidb/ledger --set tikv.replicas=5").stdout, r"^\[Not safe\] ")
        self.assertNotRegex(self.call(f"{TIDB} --set tidb.replicas=3").stdout, r"^\[")

    def test_hplan_takes_any_spelling_of_the_snapshot(self):
        for command, snapshot in ((f"{HBAL} -l 2", HBAL.split()[-1]), (f"{TIDB} --set tidb.replicas=3", TIDB.split()[-1])):
            with self.subTest(snapshot), tempfile.NamedTemporaryFile() as plan:
                self.call(f"{command} --save-plan {plan.name}")
                spellings = (f"-t {snapshot} {plan.name}", f"--current {snapshot} {plan.name}", f"{snapshot} {plan.name}", f"{plan.name} {snapshot}")
                results = {(done.returncode, done.stdout) for done in (self.call(f"hplan after {words}") for words in spellings)}
                self.assertEqual([status for status, _ in results], [0])

    def test_groups_from_a_status_alone(self):
        def rows(inputs):
            return [line.split()[:6] for line in self.call(f"hfdb groups {inputs}").stdout.splitlines() if line.startswith(("log-", "storage-"))]
        self.assertEqual(len(rows("data/fdb/orders")), 9)
        self.assertEqual(rows("data/fdb/orders/status.json"), rows("data/fdb/orders"))

    def test_quiet_default_keeps_the_json_of_a_diff(self):
        with unittest.mock.patch.dict(os.environ, BALLAST_QUIET_IF_NOTHING="true"):
            self.assertEqual(self.call("hplan diff data/plans/moves.data data/plans/moves.data").stdout, "")
            self.assertRegex(self.call("hplan diff data/plans/moves.data data/plans/moves.data --json").stdout, "^{")

    def test_spread_starts_with_cost_and_benefit(self):
        text = self.call(SPREAD).stdout
        self.assertRegex(" ".join(text.split("\n\n")[0].split()), "9 pods .*140.8 GiB.* saves 2 rounds")
        self.assertEqual(text.lower().count("proposal"), 1)

    def pages(self, command):
        """The report up to its consequences, and the same from the saved plan."""
        with tempfile.TemporaryDirectory() as directory:
            self.call(f"{command} --report {directory}/page.html --save-plan {directory}/plan.json")
            pages = [pathlib.Path(directory, "page.html").read_text(), self.call(f"hplan show --html {directory}/plan.json").stdout]
        return [page[page.index("<main>"):page.index("<h2>Consequences")] for page in pages]

    def test_density_report_shows_the_servers(self):
        for top in self.pages(f"{FDB} --set storageServersPerPod=2"):
            self.assertEqual((top.count("1 server<"), top.count("2 servers<"), top.count("Cannot be undone")), (5, 5, 1))

    def test_packing_report_shows_domains_and_rounds(self):
        for top in self.pages(SPREAD):
            self.assertRegex(top, "<h1>[^<]*3 logical fault domains")
            self.assertIn("<b>storage-0</b>", top)
            self.assertIn("5 → 3 rounds (2 saved)", top)
            self.assertNotIn('class="box', top)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", required=True, type=pathlib.Path)
    options, rest = parser.parse_known_args()
    Hints.bin = options.bin.resolve()
    unittest.main(argv=[sys.argv[0], *rest])
