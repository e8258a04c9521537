#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Compares htidb with what a real PD did in recorded changes of stores, and prints the figures of docs/validation.md.
docs/internals/pd-model.md describes the recordings."""
import collections
import json
import pathlib
import sys
import unittest

from manifests import Htidb, run_tests
from pd_clusters import STORE_FIELDS, change, forecast, judgement, plan, rule

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "live"))
import safe_verdicts

RECORDINGS = pathlib.Path(__file__).with_name("pd_recordings.jsonl")
# The harmless scenarios that are not "Safe", by seed.
NOT_SAFE = [
    ("unsafe", "Regions have one voter, and a store is Down", [20131]),
    ("unchecked", "the data may not fit in the worst case", [20033, 20047, 20058, 20073, 20128, 20164, 20179, 20183, 20184, 21001]),
    ("existing-problem", "a store is Disconnected or Down",
     [20001, 20017, 20025, 20039, 20054, 20056, 20057, 20066, 20072, 20080, 20082, 20093, 20103, 20106, 20110, 20111, 20121, 20122, 20129,
      20142, 20150, 20155, 20171, 20180, 20188, 21008, 21013, 21015, 21017, 21019, 21035]),
    ("existing-problem", "a store is Offline, although the spec keeps its pod",
     [20022, 20028, 20030, 20037, 20049, 20059, 20067, 20075, 20077, 20087, 20088, 20089, 20109, 20113, 20140, 20151, 20163, 20182, 20186,
      21016, 21031]),
    ("existing-problem", "an evict-leader-scheduler is left over", [21028]),
    ("existing-problem", "Regions do not survive the failure of a zone", [20185]),
]
NOT_SAFE_WITH_BALANCER = [
    ("existing-problem", "Regions do not survive the failure of a zone", [1123676, 1123679, 1123691, 1123694, 1123706, 1123721, 1123724]),
]


def predicted(record):
    stores = [dict(zip(STORE_FIELDS, row, strict=True)) for row in record["stores"]]
    more = [record["groups"], {"store-id-ranges": dict.fromkeys(record["evicted"], [])}]
    return plan(record["edit"], stores, [rule(**one) for one in record["rules"]], more, record["max_replicas"])


def is_harmful(outcome):
    return outcome["result"] != "finished" or any(before == 0 < after for before, after in outcome["exposed"].values())


def harmless_verdicts(runs):
    return {record["seed"]: found["verdict"] for record, found in runs if not is_harmful(record["outcome"])}


class Recordings(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.runs = [(record, predicted(record)) for record in map(json.loads, RECORDINGS.read_text().splitlines())]

    def test_verdicts(self):
        seeds = collections.defaultdict(list)
        for record, found in self.runs:
            if not record["timed"]:
                word = "safe" if found["verdict"] == "safe" else judgement(found)
                seeds[is_harmful(record["outcome"]), word].append(record["seed"])
        for (harmful, word), listed in sorted(seeds.items()):
            print("harmful" if harmful else "harmless", word, len(listed))
        total = sum(map(len, seeds.values()))
        harmless = sum(len(listed) for (harmful, _), listed in seeds.items() if not harmful)
        self.assertEqual(seeds[True, "safe"] + seeds[True, "passes"], [])
        self.assertLessEqual(len(seeds[False, "alarm"]), 0.03 * total, seeds[False, "alarm"])
        self.assertGreaterEqual(len(seeds[False, "safe"] + seeds[False, "passes"]), 0.8 * harmless)

    def test_harmless_changes_are_safe(self):
        self.assertEqual(safe_verdicts.faults(harmless_verdicts(self.runs), NOT_SAFE), [])

    def test_times_and_fullest_stores(self):
        timed = [(record, found) for record, found in self.runs if record["timed"]]
        missed = []
        for record, found in timed:
            outcome = record["outcome"]
            ratio = found["totals"].get("seconds_at_least", 0) / outcome["seconds"]
            points = forecast(found)["after"]["fullest_store"]["percent"] - outcome["fullest_percent"] if forecast(found) else 100
            expected = found["totals"].get("seconds_expected", 0) / outcome["seconds"]
            print(f"seed {record['seed']}: {expected:.2f} times the time, at least {ratio:.2f}, {points:+.1f} points")
            self.assertLessEqual(ratio, 1, record["seed"])
            if abs(ratio - 1) > 0.2 or abs(points) > 5:
                missed.append(record["seed"])
        self.assertGreaterEqual(len(timed), 20)
        self.assertLessEqual(len(missed), len(timed) // 10, missed)


class WithTheBalancer(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        records = map(json.loads, RECORDINGS.with_name("pd_balancer_recordings.jsonl").read_text().splitlines())
        cls.runs = [(one, Htidb().plan(**change([dict(zip(STORE_FIELDS, row, strict=True)) for row in one["stores"]], **one["change"]))) for one in records]

    def test_verdicts(self):
        counts = collections.Counter((is_harmful(record["outcome"]), judgement(found)) for record, found in self.runs)
        print("harmful, judgement:", dict(counts))
        self.assertGreaterEqual(len(self.runs), 60)
        self.assertEqual(counts[True, "passes"], 0)
        self.assertLessEqual(counts[False, "alarm"], 2)
        self.assertLessEqual(counts[False, "open"], len(self.runs) // 10)

    def test_harmless_changes_are_safe(self):
        self.assertEqual(safe_verdicts.faults(harmless_verdicts(self.runs), NOT_SAFE_WITH_BALANCER), [])

    def test_peaks_and_times(self):
        finished = [(record["outcome"], found["totals"]) for record, found in self.runs if record["outcome"]["result"] == "finished"]
        peaks = sum(abs(totals.get("fullest_disk_percent", 0) - outcome["peak_percent"]) <= 5 for outcome, totals in finished)
        times = sum(abs(totals.get("seconds_expected", 0) - outcome["seconds"]) <= 0.3 * outcome["seconds"] for outcome, totals in finished)
        print(f"of {len(finished)} finished changes, {peaks} peaks are within 5 points, and {times} times within 30 %")
        self.assertGreaterEqual(peaks, 0.9 * len(finished))
        self.assertGreaterEqual(times, 0.8 * len(finished))
        self.assertEqual([outcome for outcome, totals in finished if totals.get("seconds_at_least", 0) > outcome["seconds"]], [])


if __name__ == "__main__":
    run_tests(__doc__)
