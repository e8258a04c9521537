# SPDX-License-Identifier: BSD-2-Clause
"""Requires "Safe" for recorded changes that were harmless. Otherwise a planner that hedges on everything would pass the replays."""

SAFE = ("safe", "unchanged")


def faults(verdicts, exceptions):
    """Returns a message for each lost "Safe", and for each exception that no longer applies.

    `verdicts` maps each harmless scenario to its verdict. An exception is a verdict, its reason, and the scenarios that must get it."""
    listed = {scenario: (verdict, reason) for verdict, reason, scenarios in exceptions for scenario in scenarios}
    lost = [f'scenario {scenario} was harmless, but is "{verdict}" instead of "safe"'
            for scenario, verdict in verdicts.items() if verdict not in SAFE and scenario not in listed]
    stale = [f'scenario {scenario} is listed as "{verdict}" ({reason}), but is "{verdicts.get(scenario, "not recorded as harmless")}"'
             for scenario, (verdict, reason) in listed.items() if verdicts.get(scenario) != verdict]
    return lost + stale
