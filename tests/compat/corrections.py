# SPDX-License-Identifier: BSD-2-Clause
"""Recorded results that were corrected on purpose. Each entry is an fnmatch pattern for a line of run.py, and the reason.

A line about current.json starts with "current: ". Remove its entry when the next release replaces that record.
A line about stored files starts with the directory of their release, and its entry stays.
"""

# Recorded commands that need an upgrade step of the changelog. With it, all their results must hold.
UPGRADED = {
    **{command: f"{command} --fail-on never" for command in (
        "htidb show --current stored/saved-tidb --json", "htidb status --current stored/saved-tidb --json")},
    **{command: f"{command} --permanent" for command in ("hfdb drain --current stored/saved-fdb --node worker-1 --format brief",)},
}

CORRECTED = {
    "current: hcheck * --json: lost: exit status 1": "An unhealthy cluster gives status 3, as it does with the default of --fail-on spelled out.",
    "current: hail -t office.data new-instance.json: lost: output of 1 lines, *": "The text of FailN1 now ends with the instance that has no place.",
    **{f"*-a4a716e5: {line}": "That release passed a roll during a pending restart of all pods, which its own status called unhealthy."
       for line in ("hplan check --current stored/saved-pool stored/pool.json --json: lost: exit status 0",
                    'plan pool * fails its check: All 44 steps are valid. The verdict is now "not safe"; *')},
    **{f"*: htidb drain --current stored/saved-tidb --node worker-1 --json: lost: {fact}":
       "Those releases failed a check for a pod that only waits for its drained node. Only a failed check has an origin."
       for fact in ("code .checks[[]].result = failed", "key .checks[[]].origin: string")},
    **{f"*-{release}: htidb plan * --goal hosts=2 --json: lost: code .warnings[[]].code = W-GOAL-PLACEMENT":
       "Those releases warned without trying other placements. The edit now reaches the goal with each plausible one."
       for release in ("92a1ade0", "a2836a8e")},
}
