#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Plans the scenarios that `scripts/test-live fdb --record=FILE` has recorded, and compares the verdicts with what the real database did.

It prints the targets of the live test, but fails only for a result that is wrong and is not listed below."""
import argparse
import pathlib
import shlex
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "live"))
import harness
from fdb import judge, recording

# The forecast is just above the limit, and the real peak was 84 %.
FALSE_ALARMS = {1352969}
# The recovery could have put both logs on the drained pods, as it did for seed 1352998.
FALSE_ALARMS |= {142073}
# A storage server was down already. The drain of another one then needs --allow-unsafe, as a roll does.
FALSE_ALARMS |= {266980, 813757, 1352941}
# The logs had space for less than ten minutes, which is a danger, but the data healed sooner.
FALSE_ALARMS |= {1352956}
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
    unexpected = [record for record in records if not is_as_expected(record)]
    for record in unexpected:
        print("unexpected:", judge.describe(record))
    print(f"{len(records)} scenarios, {len(unexpected)} unexpected")
    return 0 if records and not unexpected else 1


if __name__ == "__main__":
    sys.exit(main())
