#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Every code of the operators' planners that can be a danger or a block is provoked by a test.

A code counts only if a program has really reported it as a danger or a block in this run: in the plan of a golden case, or in the JSON
that one of the tests in the list of dangers.cmake has received. tests/operator/dangers_test.py is the place for a missing one.
"""
import argparse
import csv
import json
import pathlib
import re
import sys

import findings
import golden
from harness import ROOT

LITERAL = re.compile(r'"([\w-]+)"')
# The source passes the severity of this one as a flag.
RAISED_INDIRECTLY = {"domain-shares-host"}
# No program reports these. Their rows describe the plans that users have stored.
ONLY_STORED = {"blocked-if-running", "fails-if-running"}
# These show that each way of finding a dangerous code still works.
EXPECTED = {"tenants-unreadable", "B-GATE", "mode-all", "outage-lag", "unknown-field"}


def raised_in_source():
    for module in ("fdb", "tidb", "operators", "kubectl"):
        for path in (ROOT / "src" / module).rglob("*.?pp"):
            for statement in re.split(r"[;{]\n", path.read_text()):
                if re.search(r"(?<![=!]= )(?<![=!]= plan::)Severity::Danger", statement):
                    yield from LITERAL.findall(statement)


def dangerous_codes():
    raised = set(raised_in_source()) | RAISED_INDIRECTLY
    for system in ("fdb", "tidb", "kubernetes"):
        lines = (ROOT / f"src/report/systems/{system}.tsv").read_text().splitlines()
        for row in csv.DictReader(lines, delimiter="\t", quoting=csv.QUOTE_NONE):
            is_always = row["severity"] == "danger" or row["meaning"].startswith("Block")
            if is_always or row["code"] in raised or "|" in row["clause"] or re.search(r"\b[Dd]anger\b", f"{row['effect']} {row['meaning']}"):
                yield row["code"]


def provoked_codes(plans, logs):
    for tool in ("hfdb", "htidb"):
        for *_, text in golden.saved_calls(plans, tool):
            yield from findings.dangers_in(json.loads(text))
    for log in logs:
        yield from log.read_text().split()


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--plans", required=True, type=pathlib.Path, help="where golden.py --plans has saved them")
    parser.add_argument("logs", nargs="*", type=pathlib.Path, help="written by findings.py")
    options = parser.parse_args()
    codes = set(dangerous_codes()) - ONLY_STORED
    problems = [f"no test provokes {code} as a danger or a block" for code in sorted(codes - set(provoked_codes(options.plans, options.logs)))]
    problems += [f"this test no longer finds {code}" for code in sorted(EXPECTED - codes)]
    print("\n".join(problems) or f"all {len(codes)} codes that can be a danger or a block were provoked")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
