# SPDX-License-Identifier: BSD-2-Clause
"""Compares hfdb's predictions with the observed outcomes.

An outcome does not depend on hfdb's verdict:
  harmful   A transaction failed for STALL_SECONDS, or an acknowledged key is missing or wrong.
  refused   There was no harm, but fdbcli kept rejecting a command, or the change was incomplete and no data moved for PATIENCE_SECONDS.
  harmless  The change is complete, the database has settled, and every key is right.
Seconds are those of clock.py."""
import collections

STALL_SECONDS = 25
PATIENCE_SECONDS = 25
PEAK_POINTS = 10
FULL_RUN = 60
ALARMS = ("unsafe", "blocked")
SAFE = ("safe", "unchanged", "no-danger")


def names_pause(plan):
    weakest = plan.get("weakest") or []
    return (any(warning["code"] == "recovery" for warning in plan.get("warnings", []))
            or any(margin["what"] == "availability" for margin in ([weakest] if isinstance(weakest, dict) else weakest)))


def has_unnamed_pause(record):
    return record["observed"]["outcome"] == "harmless" and record["observed"]["recoveries"] > 0 and not record["predicted"]["names_pause"]


def prediction(plan, performed):
    return {"verdict": plan["verdict"], "assessment": plan.get("assessment", ""), "peak_percent": performed["totals"].get("fullest_disk_percent"),
            "open_checks": [check["code"] for check in plan.get("checks", []) if check["result"] == "not_checked"], "names_pause": names_pause(performed)}


def is_alarm(record):
    return record["predicted"]["verdict"] in ALARMS


def is_safe(record):
    return record["predicted"]["verdict"] in SAFE


def peak_is_close(record):
    predicted = record["predicted"]["peak_percent"]
    return predicted is not None and abs(predicted - record["observed"]["peak_percent"]) <= PEAK_POINTS


def describe(record):
    scenario = record["scenario"]
    head = (f"{scenario['seed']:>4} {scenario['disturbance']}, {scenario['change']}, {scenario['replicas']} replicas on "
            f"{scenario['storage_pods']}x{scenario['servers_per_pod']}, {scenario['fill']:.0%} full{', small logs' if scenario['log_space'] else ''}: ")
    if "error" in record:
        return head + "HARNESS FAILED: " + record["error"]
    observed, predicted = record["observed"], record["predicted"]
    parts = [observed["outcome"] + (f" ({observed['cause']})" if observed["cause"] else ""), f"hfdb: {predicted['verdict']}"]
    if predicted["open_checks"]:
        parts.append("open: " + ", ".join(predicted["open_checks"]))
    if observed["data_moved"]:
        parts.append(f"peak {observed['peak_percent']:.0f}, predicted {predicted['peak_percent']}" + ("" if peak_is_close(record) else " (OFF)"))
    if has_unnamed_pause(record):
        parts.append("unnamed recovery")
    if observed["outcome"] == "harmless" and is_alarm(record):
        parts.append("FALSE ALARM")
    elif observed["outcome"] != "harmless" and not is_alarm(record):
        parts.append("WRONGLY SAFE" if is_safe(record) else "NO ALARM")
    return head + "; ".join(parts)


def summarize(records):
    """Prints the totals, and returns whether they meet the targets. The mix of scenarios is judged only in a full run."""
    judged = [record for record in records if "error" not in record]
    harmful, refused, harmless = ([record for record in judged if record["observed"]["outcome"] == name] for name in ("harmful", "refused", "harmless"))
    moved = [record for record in judged if record["observed"]["data_moved"]]
    for name, group in (("harmless", harmless), ("harmful", harmful), ("refused or never finished", refused)):
        verdicts = collections.Counter(record["predicted"]["verdict"] for record in group)
        print(f"{len(group)} {name}" + "".join(f"; {count} {verdict}" for verdict, count in verdicts.most_common()))
    print(f"{sum(map(is_safe, harmless))} harmless scenarios are called safe; {sum(not is_alarm(one) for one in harmful)} harmful ones got no alarm")
    print(f"{sum(map(has_unnamed_pause, harmless))} harmless scenarios had a recovery although the plan names no pause")

    def target(text, count, group, least=None, most=None):
        is_met = count >= least if most is None else count <= most
        print(f"{'ok    ' if is_met else 'MISSED'}  {text}: {count} of {len(group)} ({f'at least {least}' if most is None else f'at most {most}'})")
        return is_met

    def percent(share, group):
        return -(-share * len(group) // 100)

    quarter = percent(25, records) if len(records) >= FULL_RUN else 0
    passes = sum(not is_alarm(record) and not record["predicted"]["open_checks"] for record in harmless)
    return all([
        bool(records),
        target("failures of the harness", len(records) - len(judged), records, most=0),
        target("harmful, but called safe", sum(map(is_safe, harmful)), harmful, most=0),
        target("refused, but called safe", sum(map(is_safe, refused)), refused, most=0),
        target("false alarms", sum(map(is_alarm, harmless)), harmless, most=percent(5, records)),
        target("harmful scenarios", len(harmful), records, least=quarter),
        target("degraded or half-changed starts", sum(record["scenario"]["disturbance"] != "none" for record in judged), records, least=quarter),
        target("harmless, and passed without an open check", passes, harmless, least=percent(80, harmless)),
        target(f"moved data, with the peak predicted within {PEAK_POINTS} points", sum(map(peak_is_close, moved)), moved, least=percent(90, moved)),
    ])
