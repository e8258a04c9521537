# SPDX-License-Identifier: BSD-2-Clause
"""Compares htidb's verdicts on edits of a healthy, completely described cluster with what the real store did."""
import collections
import json
import pathlib

import complete_clusters
import harness
import safe_verdicts
from tikv import servers

NOW = 1_800_000_000
STOPPED = ("unsafe", "blocked")
MOST_STOPPED_SHARE = 0.02
RECORDING = pathlib.Path(__file__).with_name("recording.jsonl")
# The edits that worked but are not "Safe", by their line in RECORDING.
NOT_SAFE = [
    ("unsafe", "a size without a unit limits the pending compactions to 30 bytes", [182]),
    ("caution", "a size has no unit", [37]),
    ("caution", "the value is zero or negative, unlike the default",
     [18, 26, 29, 32, 44, 48, 65, 73, 83, 98, 118, 122, 124, 134, 141, 147, 160, 168, 187, 196, 198]),
    ("caution", "the value differs from the default by a factor of 10 or more", [31, 77, 85, 93, 97, 99, 150, 154, 171, 175, 180, 191, 192]),
    ("unchecked", "the tables cannot judge the setting", [105, 169, 185, 190]),
]


class Planner:
    def __init__(self, server, directory):
        self.base, self.directory = server["base"], directory
        self.cluster = complete_clusters.Tidb(harness.ROOT / "data", 0, NOW)
        self.tikv = self.cluster.resource["spec"]["tikv"]
        self.tikv |= {"config": servers.to_toml(self.base), "limits": server["limits"], "requests": {"storage": self.tikv["requests"]["storage"]}}
        self.cluster.write(directory)
        for file in (directory / "files").iterdir():
            file.write_text(file.read_text().replace("8.5.5", server["version"]))
        self.cluster.resource["spec"]["version"] = "v" + server["version"]

    def plan(self, changes):
        self.tikv["config"] = servers.to_toml(self.base | changes)
        desired = self.directory / "desired.json"
        desired.write_text(json.dumps(self.cluster.resource))
        return harness.plan("htidb", "plan", "--current", self.directory / "files", "--desired", desired, "--now", self.cluster.stamp())


def report(server, trials, directory, is_stored):
    """Prints the comparison, and returns whether the targets are met. NOT_SAFE applies only to the stored recording."""
    planner, counts, harmless = Planner(server, directory), collections.Counter(), {}
    for line, trial in enumerate(trials, 2):
        verdict, fails = planner.plan(trial["set"])["verdict"], trial["failure"] is not None
        counts[verdict, fails] += 1
        if not fails:
            harmless[line] = verdict
        if fails != (verdict in STOPPED):
            print(f"{verdict}: {json.dumps(trial['set'])}: {trial['failure'] or 'the store works'}")
    print(f"{'verdict':12} works fails")
    for verdict in sorted({verdict for verdict, _ in counts}):
        print(f"{verdict:12} {counts[verdict, False]:5} {counts[verdict, True]:5}")
    faults = safe_verdicts.faults(harmless, NOT_SAFE) if is_stored else []
    print(*faults, f"{len(trials)} edits", sep="\n")
    # Without this control, a gap in the inputs would rule out "Safe", and so hide every miss.
    assert planner.plan({"gc.batch-keys": 256})["verdict"] == "safe"
    return not faults and counts["safe", True] == 0 and sum(counts[verdict, False] for verdict in STOPPED) <= MOST_STOPPED_SHARE * len(harmless)
