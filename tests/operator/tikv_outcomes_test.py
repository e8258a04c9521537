#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Runs htidb on the scenarios that `scripts/test-live tikv --record=FILE` has recorded, and compares the results with what the real TiKV did.

It fails if a target of the live test is missed, or for any wrong result that is not listed below.
In the stored recording, a harmless change must also be "Safe", unless NOT_SAFE lists it."""
import argparse
import pathlib
import shlex
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "live"))
import harness
import safe_verdicts
from fdb.recording import read
from tikv import judge, recording

# The drained store shares its zone with the failed one, so no Region has both. htidb blocks the drain of any peer of a failed store.
KNOWN_FAULTS = {338988: "FALSE ALARM"}
# The rollout starts with a pod that keeps crashing. htidb only warns about the wait, and a restart could cure the pod.
KNOWN_FAULTS |= dict.fromkeys([1, 27], "NO ALARM")
# Writes had stopped before, and limits.storage keeps the larger volumes from helping. htidb warns about both.
KNOWN_FAULTS |= dict.fromkeys([22, 338992], "NO ALARM")
# The harmless scenarios that are not "Safe", by seed.
NOT_SAFE = [
    ("blocked", "the false alarm in KNOWN_FAULTS", [338988]),
    ("caution", "a store can run out of space", [3, 4, 6, 9, 16, 21, 24, 338991, 338994, 339003, 339006]),
    ("caution", "the stores cannot use their larger volumes", [15, 338985]),
    ("existing-problem", "a full store rejects writes", [26, 338996]),
    ("existing-problem", "a store is almost full", [10, 338980]),
    ("existing-problem", "an evict-leader-scheduler is left over", [25, 338995]),
]


def surprise_in(judgement):
    if judgement.report_faults or judgement.plan_fault() != KNOWN_FAULTS.get(judgement.seed):
        return "unexpected"
    if judgement.verdict in judge.SAFE and recording.steps_of(judgement.plan) != judgement.record["steps"]:
        return "the plan has other steps than those that were performed"
    return None


def extract(record, directory):
    print(shlex.join(["htidb", *record["arguments"], *recording.extract(record, "before", directory)]))
    for state in record["snapshots"]:
        print(shlex.join(["htidb", "status", *recording.extract(record, state, directory)]))


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("recording", nargs="?", type=pathlib.Path, default=pathlib.Path(__file__).with_name("tikv_outcomes.jsonl.xz"))
    parser.add_argument("-v", "--verbose", action="count", default=0, help="print a line for each scenario; twice adds htidb's assessment")
    parser.add_argument("--extract", nargs=2, metavar=("SEED", "DIR"), help="write the inputs of one scenario, and print the commands to run there")
    options = harness.parse_args(parser)
    records = read(options.recording)
    if options.extract:
        seed, directory = options.extract
        record = next((record for record in records if str(record["scenario"]["seed"]) == seed and "snapshots" in record), None)
        if record is None:
            parser.error(f"{options.recording} has no inputs for seed {seed}")
        extract(record, pathlib.Path(directory))
        return 0
    judgements = [judge.Judgement(record) for record in records]
    for judgement in judgements if options.verbose else []:
        print(judgement)
        if options.verbose > 1:
            print("       " + judgement.plan.get("assessment", ""))
    meets_targets = judge.summarize(judgements)
    surprises = [f"{surprise}: {judgement}" for judgement in judgements if (surprise := surprise_in(judgement))]
    if options.recording.samefile(parser.get_default("recording")):
        surprises += safe_verdicts.faults({one.seed: one.verdict for one in judgements if one.outcome == "harmless"}, NOT_SAFE)
    for surprise in surprises:
        print(surprise)
    print(f"{len(records)} scenarios, {len(surprises)} unexpected")
    return 0 if meets_targets and not surprises else 1


if __name__ == "__main__":
    sys.exit(main())
