#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""What a person sees first: the size and the first lines of plans, explanations, comments and --help.

Usage: readability.py --bin DIR
"""
import argparse
import contextlib
import os
import pathlib
import pty
import re
import subprocess
import sys
import tempfile
import termios

ROOT = pathlib.Path(__file__).resolve().parents[2]
OFFICE, TIERS = ROOT / "data/ganeti/office.data", ROOT / "data/ganeti/two-tiers.data"
DENSITY, LEDGER = ROOT / "data/fdb/density", ROOT / "data/tidb/ledger"
FDB = ["--current", DENSITY / "cluster.yaml", "--kube", DENSITY / "pods.json", "--status", DENSITY / "status.json"]
TIDB = ["--current", ROOT / "data/tidb/shop/cluster.yaml"]
BRIEF = ["--format", "brief"]
COLUMNS = 100
ENVIRONMENT = {name: value for name, value in os.environ.items() if not name.startswith("BALLAST_") and name != "COLUMNS"} | {"BALLAST_CONFIG": ""}

# A command, what its first line must say, and the assessment that must start its last paragraph.
PLANS = [
    (["hbal", "-t", TIERS, *BRIEF], "Move 5 instances", "Safe"),
    (["hbal", "-t", TIERS, "-O", "rack2-b", "-E", *BRIEF], "is not fully evacuated",
     "Blocked in part: images still uses an offline or drained node afterwards"),
    (["hbal", "-t", TIERS, "-O", "rack1-a", "-E", *BRIEF], "Drain rack1-a completely", "Needs review"),
    (["hbal", "-t", OFFICE, "--repair", *BRIEF], "Fix N+1 on hv01, hv02", "Safe"),
    (["hcheck", "-t", TIERS, "--what-if", "tier=search2:drbd8/vg-hdd", *BRIEF], "Move 1 instance to drbd8/vg-hdd", "Needs review"),
    (["hroller", "-t", OFFICE, "--ignore-non-redundant", *BRIEF], "Reboot 10 nodes", "Blocked in part"),
    (["hfdb", "plan", *FDB, "--set", "storageServersPerPod=2"], "storage servers per pod 1 -> 2", "No danger found"),
    (["hfdb", "plan", *FDB, "--set", "databaseConfiguration.redundancy_mode=single"], "double -> single", "Not safe"),
    (["hfdb", "drain", *FDB, "--permanent", "--node", "node-2"], "Drain node node-2", "No danger found"),
    (["htidb", "plan", *TIDB, "--set", "version=v8.5.2"], "from v8.5.1 to v8.5.2", "No danger found"),
    (["htidb", "plan", *TIDB, "--set", "pd.replicas=1"], "pd pods 3 -> 1", "Not safe. The danger: with so few members, PD stops if one fails"),
    (["htidb", "plan", *TIDB, "--set", "tidb.replicas=0"], "tidb pods 2 -> 0", "Not safe. The danger: no TiDB server remains"),
    (["htidb", "plan", *TIDB, "--set", "tikv.replicas=2"], "tikv pods 3 -> 2", "Blocked"),
]
EXPLANATIONS = [
    (["hbal", "-t", TIERS, "--explain", "db-orders"], "can move: 4 of 17 moves are allowed"),
    (["hbal", "-t", TIERS, "--explain", "images"], "cannot move"),
    (["hbal", "-t", TIERS, "--explain", "node=rack2-b"], "3 of 4 instances can leave it"),
    (["hcheck", "-t", TIERS, "--what-if", "each"], "4 of 6 nodes can fail"),
]
HELPS = ["hail", "hbal", "hcheck", "hfdb", "hinfo", "hplan", "hroller", "hscan", "hspace", "hsqueeze", "htidb", "kubectl-ballast"]
PLAN = [ROOT / "data/plans/moves.json", "-t", ROOT / "data/plans/moves.data"]
OFFLINE = ["kubectl-ballast", "plan", "--offline", "-A", "-f", DENSITY / "cluster.yaml", "--previous", ROOT / "data/tidb/shop/cluster.yaml"]
REPORTS = [
    ["hcheck", "-t", OFFICE, "-q", "--doctor"],
    ["hcheck", "-t", OFFICE, "--doctor", *BRIEF],
    ["hcheck", "-t", OFFICE, "--what-if", "each"],
    ["hcheck", "-t", OFFICE, "--what-if", "node=hv01"],
    ["hbal", "-t", TIERS, "--explain", "db-orders"],
    ["hspace", "-t", TIERS, "--explain"],
    ["hplan", "check", *PLAN],
    ["hplan", "show", "no-such-plan-with-a-long-name-in-the-current-directory"],
    ["hfdb", "spread", *FDB, "--domains", "2"],
    ["hfdb", "groups", *FDB],
    ["hfdb", "plan", *FDB, "--set", "storageServersPerPod=0x"],
    ["htidb", "show", "--current", LEDGER / "cluster.yaml", "--kube", LEDGER / "pods.yaml", "--pd", LEDGER / "pd.json"],
    OFFLINE,
]
VERBATIM = [
    ["hbal", "-t", OFFICE, "-p", "-C"],
    ["hcheck", "-t", OFFICE, "--doctor", "--format", "markdown"],
    ["hplan", "check", *PLAN, "--json"],
    ["hfdb", "groups", *FDB, "--format", "html"],
    [*OFFLINE, "-o", "brief"],
    [*OFFLINE, "-o", "markdown", "--", "--now=2026-03-01T12:00:00Z"],  # The two runs would otherwise print different times.
]


def words_of(text):
    return set(re.findall(r"\w+", text))


class Checks:
    def __init__(self, bin_folder):
        self.bin, self.problems = bin_folder, []

    def output(self, tool, *words):
        done = subprocess.run([self.bin / tool, *words], capture_output=True, text=True, env=ENVIRONMENT, check=False)
        if done.returncode not in (0, 1, 3) or not done.stdout:
            raise SystemExit(f"{tool} {words}: status {done.returncode}: {done.stderr}")
        return done.stdout

    def on_terminal(self, columns, tool, *words):
        master, slave = pty.openpty()
        termios.tcsetwinsize(slave, (24, columns))
        data = b""
        with subprocess.Popen([self.bin / tool, *words], stdout=slave, stderr=slave, env=ENVIRONMENT | {"NO_COLOR": "1"}):
            os.close(slave)
            with contextlib.suppress(OSError):  # Linux reports the end of a terminal as an error.
                while chunk := os.read(master, 4096):
                    data += chunk
        os.close(master)
        return data.decode().replace("\r\n", "\n")

    def expect(self, is_right, problem, text):
        if not is_right:
            self.problems.append(f"{problem}:\n{text[:3000]}")

    def expect_narrow(self, name, text):
        wide = [line for line in text.splitlines() if len(line) > COLUMNS]
        self.expect(not wide, f"{name} is wider than {COLUMNS} columns", "\n".join(wide))

    def upgrade_of_16_pods(self, folder):
        self.output("hfdb", "plan", *FDB, "--set", "processCounts.stateless=9", "--write-state", folder)
        text = self.output("hfdb", "plan", "--current", folder / "cluster.yaml", "--kube", folder / "kube.json", "--status", folder / "status.json",
                           "--set", "version=7.4.1")
        self.expect("on 16 pods" in text, "the upgrade does not have 16 pods", text)
        self.expect("stateless-1 to stateless-9" in " ".join(text.split()), "the names are not written as runs", text)
        self.expect_narrow("the upgrade", text)
        self.expect(re.search(r"~ Stage .*~ Restart .*\+ Create .*- Delete ", text, re.DOTALL), "the steps are out of order", text)

    def verdicts(self):
        for command, goal, assessment in PLANS:
            text = self.output(*command)
            lines = text.replace("\n  ", " ").splitlines()
            self.expect(goal in text.splitlines()[0], f"the first line does not say {goal!r}", text)
            self.expect(re.match(assessment + "[:,.]", lines[-1]), f"the last paragraph does not say {assessment!r}", text)

    def conclusions(self):
        for command, conclusion in EXPLANATIONS:
            for form in ([], BRIEF):
                text = self.output(*command, *form)
                self.expect(conclusion in text.splitlines()[0], f"the first line does not say {conclusion!r}", text)

    def comment_on_a_huge_plan(self, folder):
        small, large = folder / "small.json", folder / "large.json"
        small.write_text(self.output("hbal", "-t", TIERS, "--json"))
        large.write_bytes(subprocess.check_output([sys.executable, ROOT / "tests/browser/make_large.py", small, "100", "300"]))
        whole = self.output("hplan", "show", "--markdown", large)
        self.expect(len(whole) > 65_536, "the large plan fits a comment even without --summary", whole)
        comment = self.output("hplan", "show", "--markdown", "--summary", large)
        self.expect(len(comment) < 60_000 and comment.startswith("### "), "the comment is too long or has no verdict", comment)

    def terminals(self, folder):
        plan = ["hfdb", "plan", *FDB, "--set", "storageServersPerPod=2"]
        for command in [plan, *([tool, "--help"] for tool in HELPS)]:
            text = self.on_terminal(80, *command)
            self.expect(0 < max(map(len, text.splitlines()), default=0) <= 80, f"{command[0]} does not fit 80 columns", text)
        piped = self.output(*plan)
        self.expect(self.on_terminal(200, *plan) == piped, f"a wide terminal does not get {COLUMNS} columns", piped)
        self.on_terminal(60, *plan, "--output", folder / "plan.txt")
        self.expect((folder / "plan.txt").read_text() == piped, "the terminal's width applies to --output", piped)

    def reports(self):
        for command in REPORTS:
            piped = subprocess.run([self.bin / command[0], *command[1:]], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                                   env=ENVIRONMENT, check=False).stdout
            self.expect(max(map(len, piped.splitlines())) > 80, f"{command} has nothing to wrap", piped)
            for columns in (80, 64):
                text = self.on_terminal(columns, *command)
                self.expect(max(map(len, text.splitlines())) <= columns, f"{command} does not fit {columns} columns", text)
                # A table may leave out the header of a column that is empty. No other word may be lost or broken.
                lost = words_of(piped) - words_of(text)
                self.expect(all(word.isupper() or word == "hosts" for word in lost), f"{command} loses {lost} at {columns} columns", text)

    def errors_of_the_gate(self, folder):
        """The overview has each error, so only a reader who does not see it needs a copy on standard error."""
        manifest = (DENSITY / "cluster.yaml").read_text()
        for name, text, error in (("invalid", manifest.replace("\nspec:\n", "\nspec:\n  storageServersPerPod: many\n"), "spec.storageServersPerPod"),
                                  ("unreadable", manifest + "broken: [\n", "unreadable.yaml:")):
            (folder / f"{name}.yaml").write_text(text)
            gate = ["kubectl-ballast", "plan", "--offline", "-f", folder / f"{name}.yaml", "--previous", DENSITY / "cluster.yaml"]
            shown = self.on_terminal(200, *gate)
            self.expect(shown.count(error) == 1, f"a terminal does not show {error} once", shown)
            piped = subprocess.run([self.bin / gate[0], *gate[1:]], capture_output=True, text=True, env=ENVIRONMENT, check=False)
            self.expect(error in piped.stdout and error in piped.stderr, f"a job does not get {error} on both streams", piped.stdout + piped.stderr)

    def verbatim(self):
        """A wrapped command would run in parts if it were pasted. Scripts read the other outputs, also through ssh -t."""
        command = ["htidb", "plan", *TIDB, "--set", "tikv.replicas=5", "--set", "version=v8.5.2", "-v"]
        lines = [line for line in self.output(*command).splitlines() if "pd-ctl -u" in line]
        text = self.on_terminal(64, *command)
        self.expect(lines and set(lines) <= set(text.splitlines()), "a command is wrapped", text)
        for command in VERBATIM:
            text = self.on_terminal(64, *command)
            self.expect(max(map(len, text.splitlines())) > 64 and text == self.on_terminal(500, *command), f"{command} depends on the width", text)

    def helps(self):
        for tool in HELPS:
            text = self.output(tool, "--help")
            self.expect_narrow(f"{tool} --help", text)
            headings = re.findall(r"^([A-Z][^\n]*):$", text, re.MULTILINE)
            self.expect(len(headings) >= 3 and headings[-1] == "Examples", f"{tool} --help is not grouped or does not end with examples", text)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", required=True, type=pathlib.Path, help="directory of the tools")
    checks = Checks(parser.parse_args().bin.resolve())
    with tempfile.TemporaryDirectory() as scratch:
        checks.upgrade_of_16_pods(pathlib.Path(scratch) / "state")
        checks.comment_on_a_huge_plan(pathlib.Path(scratch))
        checks.terminals(pathlib.Path(scratch))
        checks.errors_of_the_gate(pathlib.Path(scratch))
    checks.verdicts()
    checks.conclusions()
    checks.reports()
    checks.verbatim()
    checks.helps()
    print("\n\n".join(checks.problems) or "All plans, explanations and help texts start as they should.")
    return 1 if checks.problems else 0


if __name__ == "__main__":
    sys.exit(main())
