# SPDX-License-Identifier: BSD-2-Clause
"""Compares htidb's verdicts on edits of a healthy, completely described cluster with what the real store did."""
import collections
import json

import complete_clusters
import harness
from tikv import servers

NOW = 1_800_000_000
STOPPED = ("unsafe", "blocked")
MOST_STOPPED_SHARE = 0.02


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


def report(server, trials, directory):
    """Prints the comparison, and returns whether the targets are met."""
    planner, counts = Planner(server, directory), collections.Counter()
    for trial in trials:
        verdict, fails = planner.plan(trial["set"])["verdict"], trial["failure"] is not None
        counts[verdict, fails] += 1
        if fails != (verdict in STOPPED):
            print(f"{verdict}: {json.dumps(trial['set'])}: {trial['failure'] or 'the store works'}")
    print(f"{'verdict':12} works fails")
    for verdict in sorted({verdict for verdict, _ in counts}):
        print(f"{verdict:12} {counts[verdict, False]:5} {counts[verdict, True]:5}")
    working = sum(trial["failure"] is None for trial in trials)
    # Without this control, a gap in the inputs would rule out "Safe", and so hide every miss.
    assert planner.plan({"gc.batch-keys": 256})["verdict"] == "safe"
    return counts["safe", True] == 0 and sum(counts[verdict, False] for verdict in STOPPED) <= MOST_STOPPED_SHARE * working
