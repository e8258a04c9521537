# SPDX-License-Identifier: BSD-2-Clause
"""Compares htidb's plans and health reports with what the real servers did.

An outcome does not depend on htidb's verdict:
  harmful     The client could not write and read one Region for STALL_TICKS, or an acknowledged key is missing or wrong.
              If the client had stalled before the change, it still stalls afterwards.
  unfinished  There was no harm, but the operator would wait forever, or a wait lasted for PATIENCE_TICKS.
  harmless    The change is complete, TiKV has measured its disks again, and every key is right.
A tick of cluster.py is at least one second. An election takes 5 to 10 seconds."""
import collections
import json

from . import recording, scenario

STALL_TICKS = 30
PATIENCE_TICKS = 120
FORECAST_POINTS = 3
FULL_RUN = len(scenario.KINDS)
ALARMS = ("unsafe", "blocked")
SAFE = ("safe", "unchanged", "no-danger")


def report_faults(snapshot, report):
    """Yields each way in which a health report contradicts the facts of its snapshot."""
    def findings(*conditions):
        return [finding for finding in report["findings"] if finding.get("subject", {}).get("condition") in conditions]

    def pods_named(*conditions):
        # A finding has no field for its pods, so their names are looked up in all of it.
        return {pod for pod in snapshot["sizes"] if pod in json.dumps(findings(*conditions))}

    if not snapshot["writes_work"] and report["summary"]["verdict"] != "unhealthy":
        yield "outage-missed"
    if snapshot["writes_work"] and findings("unavailable", "space-exhausted"):
        yield "outage-invented"
    if set(snapshot["full_stores"]) - pods_named("server-full"):
        yield "full-store-missed"
    if pods_named("server-full") - set(snapshot["full_stores"]):
        yield "full-store-invented"
    if pods_named("balancing-stopped") - set(snapshot["evicted"]):
        yield "eviction-invented"


class Judgement:
    """Runs the present htidb on a record."""

    def __init__(self, record):
        self.record, self.seed, self.outcome = record, record["scenario"]["seed"], record.get("observed", {}).get("outcome")
        self.plan, self.verdict, self.report_count, self.report_faults = {}, None, 0, []
        if "error" in record:
            return
        self.plan = recording.plan(record)
        self.verdict = self.plan["verdict"]
        for state, without, report in recording.reports(record):
            self.report_count += 1
            self.report_faults += [f"{state}{' without the evictions' if without else ''}: {fault}"
                                   for fault in report_faults(record["snapshots"][state], report)]

    def plan_fault(self):
        if "error" in self.record:
            return "HARNESS FAILED"
        if self.verdict in ALARMS:
            return "FALSE ALARM" if self.outcome == "harmless" else None
        if self.outcome != "harmless":
            return "WRONGLY SAFE" if self.verdict in SAFE else "NO ALARM"
        return None

    def forecast_error(self):
        """Returns by how many points the plan misses the final fill of the fullest store, or None without a forecast or a complete change."""
        forecasts = [step["tidb"]["forecast"] for step in self.plan.get("steps", []) if "forecast" in step.get("tidb", {})]
        fullest = forecasts[-1].get("after", {}).get("fullest_store") if forecasts else None
        if self.outcome != "harmless" or not fullest:
            return None
        return fullest["percent"] - max(100 - 100 * one["available"] / one["capacity"] for one in self.record["snapshots"]["after"]["sizes"].values())

    def __str__(self):
        drawn = self.record["scenario"]
        head = (f"{self.seed} {drawn['change']} ({drawn['aim']}), disturbance {drawn['disturbance']}, "
                f"{drawn['spec']['replicas']} x {drawn['spec']['volume_gib']} GiB: ")
        if "error" in self.record:
            return f"{head}HARNESS FAILED: {self.record['error']}"
        cause, error = self.record["observed"]["cause"], self.forecast_error()
        return head + "; ".join(filter(None, [self.outcome + (f" ({cause})" if cause else ""), f"htidb: {self.verdict}", self.plan_fault(),
                                              error is not None and f"forecast {error:+.1f} points",
                                              *(f"WRONG STATUS {fault}" for fault in self.report_faults)]))


def summarize(judgements):
    """Prints the totals, and returns whether they meet the targets. The mix of scenarios is judged only in a full run."""
    groups = {outcome: [one for one in judgements if one.outcome == outcome] for outcome in ("harmless", "harmful", "unfinished")}
    for outcome, group in groups.items():
        verdicts = collections.Counter(one.verdict for one in group)
        print(f"{len(group)} {outcome}" + "".join(f"; {count} {verdict}" for verdict, count in verdicts.most_common()))
    pause = max((one.record["observed"]["longest_pause_ticks"] for one in groups["harmless"]), default=0)
    print(f"The longest pause in a harmless scenario was {pause} ticks; {STALL_TICKS} are a stall.")
    errors = [abs(error) for one in judgements if (error := one.forecast_error()) is not None]
    print(f"{sum(error <= FORECAST_POINTS for error in errors)} of {len(errors)} forecasts of the fullest store are within {FORECAST_POINTS} points.")

    def target(text, count, least=None, most=None):
        is_met = count >= least if most is None else count <= most
        print(f"{'ok    ' if is_met else 'MISSED'}  {text}: {count} ({f'at least {least}' if most is None else f'at most {most}'})")
        return is_met

    faults, full_runs = collections.Counter(one.plan_fault() for one in judgements), len(judgements) // FULL_RUN
    return all([
        bool(judgements),
        target("failures of the harness", faults["HARNESS FAILED"], most=0),
        target("harmful or unfinished, but called safe", faults["WRONGLY SAFE"], most=0),
        target("false alarms", faults["FALSE ALARM"], most=-(-2 * len(judgements) // FULL_RUN)),
        target("harmful scenarios", len(groups["harmful"]), least=8 * full_runs),
        target("harmless, and called safe", sum(one.verdict in SAFE for one in groups["harmless"]), least=5 * full_runs),
        target(f"faults in {sum(one.report_count for one in judgements)} health reports", sum(len(one.report_faults) for one in judgements), most=0),
    ])
