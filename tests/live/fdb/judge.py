# SPDX-License-Identifier: BSD-2-Clause
"""Compares hfdb's predictions with the observed outcomes.

An outcome does not depend on hfdb's verdict:
  harmful   A transaction failed for STALL_SECONDS, an acknowledged key is missing or wrong, or a disk reached HARM_PERCENT.
  refused   There was no harm, but fdbcli kept rejecting a command, or the change was incomplete and no data moved for PATIENCE_SECONDS.
  tight     The change is complete, but a disk reached LIMIT_PERCENT. That is within the error of a forecast, so no verdict is wrong.
  harmless  The change is complete, the database has settled, and every key is right.
The memory of a server with the memory engine counts as a disk. Seconds are those of clock.py, except for the time that the logs last."""
import collections

from .scenario import STRATA, Scenario

STALL_SECONDS = 25
PATIENCE_SECONDS = 25
PEAK_POINTS = 10
LIMIT_PERCENT = 85
HARM_PERCENT = 94  # No team with such a disk receives data, and one more point stops all writes.
LOG_TIME_PERCENT = 30
FULL_RUN = len(STRATA)
ALARMS = ("unsafe", "blocked")
SAFE = ("safe", "unchanged", "no-danger")


def real_peak(record):
    return max(record["observed"]["peak_percent"], record["observed"].get("log_peak_percent", 0))


def outcome(record):
    if real_peak(record) >= HARM_PERCENT:
        return "harmful"
    seen = record["observed"]["outcome"]
    return "tight" if seen == "harmless" and real_peak(record) >= LIMIT_PERCENT else seen


def margins(plan, what):
    weakest = plan.get("weakest") or []
    return [margin["left"] for margin in ([weakest] if isinstance(weakest, dict) else weakest) if margin["what"] == what]


def log_seconds(plan):
    return min(margins(plan, "log time"), default=None)


def names_pause(plan):
    return any(warning["code"] == "recovery" for warning in plan.get("warnings", [])) or bool(margins(plan, "availability"))


def has_unnamed_pause(record):
    return record["observed"]["outcome"] == "harmless" and record["observed"]["recoveries"] > 0 and not record["predicted"]["names_pause"]


def health(report):
    if report is None:
        return "error"
    if (any(report["summary"].get(key) is False for key in ("is_available", "commits", "is_readable"))
            or any(finding.get("subject", {}).get("condition") == "unavailable" for finding in report["findings"])):
        return "unavailable"
    return report["summary"]["verdict"]


def prediction(plan, performed, reports=()):
    return {"verdict": plan["verdict"], "assessment": plan.get("assessment", ""), "peak_percent": performed["totals"].get("fullest_disk_percent"),
            "open_checks": [check["code"] for check in plan.get("checks", []) if check["result"] == "not_checked"], "names_pause": names_pause(performed),
            "warnings": [warning["code"] for warning in plan.get("warnings", [])],
            "log_seconds": log_seconds(performed), "moments": [{"health": health(report), "check": status} for report, status in reports]}


def moments(records, client):
    """Returns what hfdb and hplan said whenever the client was in that state."""
    return [said | {"name": moment["name"]} for record in records
            for moment, said in zip(record.get("moments", []), record["predicted"]["moments"], strict=True) if moment["client"] == client]


def false_outages(records):
    return [moment for moment in moments(records, "works") if moment["health"] in ("unavailable", "error")]


def missed_outages(records):
    return [moment for moment in moments(records, "stalled") if moment["health"] == "healthy"]


def fills_logs(record):
    return record["observed"].get("log_seconds") is not None


def log_time_is_close(record):
    predicted, real = record["predicted"]["log_seconds"], record["observed"]["log_seconds"]
    return predicted is not None and 100 * abs(predicted - real) <= LOG_TIME_PERCENT * real


def is_alarm(record):
    return record["predicted"]["verdict"] in ALARMS


def is_safe(record):
    return record["predicted"]["verdict"] in SAFE


def needs_forecast(record):
    """A plan whose check of the space is open claims no peak."""
    predicted = record["predicted"]
    return record["observed"]["data_moved"] and not (predicted["peak_percent"] is None and "free-space" in predicted["open_checks"])


def peak_is_close(record):
    predicted = record["predicted"]["peak_percent"]
    return predicted is not None and abs(predicted - real_peak(record)) <= PEAK_POINTS


def describe(record):
    scenario = record["scenario"]
    head = (f"{scenario['seed']:>4} {scenario['disturbance']}, {scenario['change']}, {scenario['replicas']} replicas on "
            f"{scenario['storage_pods']}x{scenario['servers_per_pod']}, {scenario['fill']:.0%} full{', small logs' if scenario['log_space'] else ''}"
            + "".join(f", {feature}" for feature in Scenario(**scenario).features()) + ": ")
    if "error" in record:
        return head + "HARNESS FAILED: " + record["error"]
    observed, predicted = record["observed"], record["predicted"]
    parts = [outcome(record) + (f" ({observed['cause']})" if observed["cause"] else ""), f"hfdb: {predicted['verdict']}"]
    if predicted["open_checks"]:
        parts.append("open: " + ", ".join(predicted["open_checks"]))
    if needs_forecast(record):
        parts.append(f"peak {real_peak(record):.0f}, predicted {predicted['peak_percent']}" + ("" if peak_is_close(record) else " (OFF)"))
    if fills_logs(record):
        parts.append(f"the logs lasted {observed['log_seconds']} s, predicted {predicted['log_seconds']}" + ("" if log_time_is_close(record) else " (OFF)"))
    parts += [f"WRONGLY {moment['health'].upper()} at '{moment['name']}'" for moment in false_outages([record]) + missed_outages([record])]
    if has_unnamed_pause(record):
        parts.append("unnamed recovery")
    if outcome(record) == "harmless" and is_alarm(record):
        parts.append("FALSE ALARM")
    elif outcome(record) in ("harmful", "refused") and not is_alarm(record):
        parts.append("WRONGLY SAFE" if is_safe(record) else "NO ALARM")
    return head + "; ".join(parts)


def summarize(records):
    """Prints the totals, and returns whether they meet the targets. The mix of scenarios is judged only in a full run."""
    judged = [record for record in records if "error" not in record]
    harmful, refused, tight, harmless = ([one for one in judged if outcome(one) == name] for name in ("harmful", "refused", "tight", "harmless"))
    filled = list(filter(fills_logs, judged))
    moved = list(filter(needs_forecast, judged))
    for name, group in (("harmless", harmless), ("tight", tight), ("harmful", harmful), ("refused or never finished", refused)):
        verdicts = collections.Counter(record["predicted"]["verdict"] for record in group)
        print(f"{len(group)} {name}" + "".join(f"; {count} {verdict}" for verdict, count in verdicts.most_common()))
    print(f"{sum(map(is_safe, harmless))} harmless scenarios are called safe; {sum(not is_alarm(one) for one in harmful)} harmful ones got no alarm")
    print(f"{sum(map(has_unnamed_pause, harmless))} harmless scenarios had a recovery although the plan names no pause")
    for text, group in (("of harmless plans that were called safe", moments(filter(is_safe, harmless), "works")),
                        ("with a stalled client", moments(judged, "stalled"))):
        print(f"hplan check accepted {sum(moment['check'] == 0 for moment in group)} of {len(group)} moments {text}")

    def target(text, count, group, least=None, most=None):
        is_met = count >= least if most is None else count <= most
        print(f"{'ok    ' if is_met else 'MISSED'}  {text}: {count} of {len(group)} ({f'at least {least}' if most is None else f'at most {most}'})")
        return is_met

    def percent(share, group):
        return -(-share * len(group) // 100)

    is_full = len(records) >= FULL_RUN
    quarter = percent(25, records) if is_full else 0
    passes = sum(not is_alarm(record) and not record["predicted"]["open_checks"] for record in harmless)
    return all([
        bool(records),
        target("failures of the harness", len(records) - len(judged), records, most=0),
        target("harmful, but called safe", sum(map(is_safe, harmful)), harmful, most=0),
        target("refused, but called safe", sum(map(is_safe, refused)), refused, most=0),
        target("false alarms", sum(map(is_alarm, harmless)), harmless, most=percent(5, records)),
        target("moments of a working database, called unavailable", len(false_outages(judged)), moments(judged, "works"), most=0),
        target("moments with a stalled client, called healthy", len(missed_outages(judged)), moments(judged, "stalled"), most=0),
        target("scenarios that filled the logs", len(filled), records, least=5 if is_full else 0),
        target(f"of those, with the time predicted within {LOG_TIME_PERCENT} %", sum(map(log_time_is_close, filled)), filled, least=percent(80, filled)),
        target("harmful scenarios", len(harmful), records, least=quarter),
        target("degraded or half-changed starts", sum(record["scenario"]["disturbance"] != "none" for record in judged), records, least=quarter),
        target("harmless, and passed without an open check", passes, harmless, least=percent(80, harmless)),
        target(f"moved data, with the peak predicted within {PEAK_POINTS} points", sum(map(peak_is_close, moved)), moved, least=percent(90, moved)),
    ])
