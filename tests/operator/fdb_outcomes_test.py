#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Plans the scenarios that `scripts/test-live fdb --record=FILE` has recorded, and compares the verdicts with what the real database did.

It prints the targets of the live test, but fails only for a result that is wrong and is not listed below.
In the stored recording, a harmless change must also be "Safe", unless NOT_SAFE lists it."""
import argparse
import pathlib
import shlex
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "live"))
import harness
import safe_verdicts
from fdb import judge, recording

# The harmless scenarios that are not "Safe", by seed.
NOT_SAFE = [
    ("unsafe", "the forecast is just above the limit, and the real peak was 84 %", [1352969]),
    ("unsafe", "the logs had space for less than ten minutes, but the data healed sooner", [1352956]),
    ("blocked", "the recovery could have put both logs on the drained pods, as it did for seed 1352998", [142073]),
    ("blocked", "a server was down already, so the drain of another one needs --allow-unsafe", [266980, 813757, 1352941]),
    ("caution", "disk space is tight", [142089, 142092, 266989, 813720, 813732, 813749, 813760, 1352960, 3014560, 3014574]),
    ("caution", "the logs fill unless the pods are back in time", [266962, 266968]),
    ("caution", "log pods must hold replicas", [1352985]),
    ("caution", "processes restart during the maintenance of a zone", [813736]),
    ("caution", "replicas may be missing after an expired maintenance", [266972]),
    ("caution", "the change lowers the number of replicas", [142054]),
    ("unchecked", "the inputs contradict each other", [142072, 813712]),
    ("existing-problem", "a storage server is down", [142046, 142095, 813715, 813766, 1352976, 3014546, 3014566]),
    ("existing-problem", "the last recovery has only reached all_logs_recruited",
     [142050, 142070, 142090, 266981, 266993, 813710, 813730, 813750, 1352950, 1352970, 1352990, 3014530, 3014550, 3014570]),
    ("existing-problem", "a storage server lags", [266965]),
]
FALSE_ALARMS = {seed for verdict, _, seeds in NOT_SAFE if verdict in judge.ALARMS for seed in seeds}
# The storage migration stopped while the client kept working. The plan predicts that, as a caution. In 266964, the memory also reached 98 %.
PAUSED_WIGGLES = {142069, 266964, 266979, 813709, 1352989}
# The machine was too busy to keep up the write rate.
MISSED_LOG_TIMES = {266976}
# The pods stayed away beyond the deadline, and a log disk filled completely.
MISSED_PEAKS = {266988}
# The old servers took data before the new one did.
MISSED_PEAKS |= {142056, 142082}
# A new pod briefly got more than its share.
MISSED_PEAKS |= {3014542}
# A lag blocked the plan and then cleared, so the plan has no forecast.
MISSED_PEAKS |= {3014529}
# These are off by 11 to 14 points, for unknown reasons.
MISSED_PEAKS |= {813716, 813722, 813732, 813763}
# The inputs of these harmless scenarios contradict each other.
OPEN_CHECKS = {142072, 813712}
# The test stopped waiting during two recoveries in a row, just before the database was healthy again.
REFUSED_BUT_SAFE = {813764}


def is_as_expected(record):
    if "error" in record:
        return False
    seed = record["scenario"]["seed"]
    outcome = judge.outcome(record)
    must_pass = (outcome == "harmless" and seed not in FALSE_ALARMS) or seed in REFUSED_BUT_SAFE
    if seed in PAUSED_WIGGLES:
        has_verdict = record["predicted"]["verdict"] == "caution" and "wiggle-paused" in record["predicted"]["warnings"]
    else:
        has_verdict = outcome == "tight" or judge.is_alarm(record) != must_pass
    return (has_verdict
            and (not must_pass or bool(record["predicted"]["open_checks"]) == (seed in OPEN_CHECKS))
            and (not judge.needs_forecast(record) or judge.peak_is_close(record) != (seed in MISSED_PEAKS))
            and (not judge.fills_logs(record) or judge.log_time_is_close(record) != (seed in MISSED_LOG_TIMES))
            and not judge.false_outages([record]) and not judge.missed_outages([record]))


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("recording", nargs="?", type=pathlib.Path, default=pathlib.Path(__file__).with_name("fdb_outcomes.jsonl.xz"))
    parser.add_argument("-v", "--verbose", action="count", default=0, help="print a line for each scenario; twice adds hfdb's assessment")
    parser.add_argument("--extract", nargs=2, metavar=("SEED", "DIR"), help="write the inputs of one scenario and its moments, and print their commands")
    options = harness.parse_args(parser)
    records = recording.read(options.recording)
    if options.extract:
        seed, directory = options.extract[0], pathlib.Path(options.extract[1])
        record = next((record for record in records if str(record["scenario"]["seed"]) == seed and "inputs" in record), None)
        if record is None:
            parser.error(f"{options.recording} has no inputs for seed {seed}")
        directory.mkdir(parents=True, exist_ok=True)
        recording.extract(record, directory)
        print(shlex.join(["hfdb", *record["arguments"]]))
        for index, moment in enumerate(record.get("moments", [])):
            below = directory / f"{index}-{moment['name']}"
            below.mkdir(exist_ok=True)
            recording.extract(moment, below)
            print(f"(cd {below.name} && {shlex.join(['hfdb', 'status', *moment['arguments']])})  # client: {moment['client']}")
        return 0
    for record in records:
        if "error" not in record:
            plan, performed = recording.plans(record)
            record["predicted"] = judge.prediction(plan, performed, recording.reports(record, performed))
        if options.verbose:
            print(judge.describe(record))
        if options.verbose > 1 and "error" not in record:
            print("       " + record["predicted"]["assessment"])
    judge.summarize(records)
    unexpected = [judge.describe(record) for record in records if not is_as_expected(record)]
    if options.recording.samefile(parser.get_default("recording")):
        harmless = [record for record in records if "error" not in record and judge.outcome(record) == "harmless"]
        unexpected += safe_verdicts.faults({record["scenario"]["seed"]: record["predicted"]["verdict"] for record in harmless}, NOT_SAFE)
    for text in unexpected:
        print("unexpected:", text)
    print(f"{len(records)} scenarios, {len(unexpected)} unexpected")
    return 0 if records and not unexpected else 1


if __name__ == "__main__":
    sys.exit(main())
