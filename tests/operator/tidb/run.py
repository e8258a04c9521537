#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Plans of htidb against what TiDB Operator was seen to do, scenario by scenario.

recordings.py describes the scenarios in recorded/. compare.py and effects.py compare them with the plans, and known.py lists what may differ.

The comparison is tested too: each plan must fail it once the restart and scale steps of one component are removed."""
import argparse
import collections
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent))
import compare  # noqa: E402
import effects  # noqa: E402
import events  # noqa: E402
import known  # noqa: E402
import recordings  # noqa: E402


def mutants(case):
    """The plan without the restart and scale steps of one component, for each component that the recording shows such steps of."""
    for c in events.COMPONENTS:
        steps = [s for s in case.plan["steps"] if s["tidb"]["component"] != c or s["action"] not in ("restart-pod", "scale-in", "scale-out")]
        is_recorded = any(e[0] == c and e[1] in ("restart", "in", "out", "evict-begin") for e in case.operator)
        if is_recorded and len(steps) < len(case.plan["steps"]):
            yield c, compare.Case(case.record, case.plan | {"steps": [step | {"n": n} for n, step in enumerate(steps, 1)]})


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", required=True, help="folder of htidb")
    parser.add_argument("--seed", action="append", help="only this scenario")
    parser.add_argument("--show", action="store_true", help="both accounts of what differs")
    parser.add_argument("--strict", action="store_true", help="excuse nothing")
    parser.add_argument("files", nargs="*")
    args = parser.parse_args()
    plans = list(recordings.planned(args.bin, recordings.selected(args, "recorded")))
    needed, caught, problems, excused = collections.Counter(), collections.Counter(), [], 0
    mismatches = 0
    for record, plan in plans:
        where = recordings.title(record)
        if "error" in plan:
            problems.append(f"{where}: rejected: {plan['error'][:200]}")
            continue
        if effects.says_no_changes(record, plan):
            problems.append(f"{where}: NO CHANGES, but the operator acts: {sorted({(a['component'], a['do']) for a in recordings.actions(record)})}")
            continue
        case = compare.Case(record, plan)
        for c, mutant in mutants(case):
            if known.remaining_difference(mutant)[0] is None:
                problems.append(f"{where}: the comparison still passes without the {c} steps")
            else:
                caught[c] += 1
        difference, entries = (case.difference(), []) if args.strict else known.remaining_difference(case)
        expected = None if args.strict else known.MISMATCHES.get((record["file"], record["seed"]))
        problems += [f"{where}: the plan differs without {code}" for code in known.missing_flags(plan, entries, bool(expected))]
        if expected:
            mismatches += 1
            problems += [f"{where}: known.py expects '{expected}', not '{difference}'"] * (difference != expected)
        elif difference is None:
            needed.update(entries)
            excused += bool(entries)
        else:
            problems.append(f"{where}: {difference}" + ("\n" + case.account() if args.show else ""))
    if not (args.files or args.seed or args.strict):
        problems += [f"known.py: no recording needs {entry.__name__}" for entry in known.KNOWN if entry.__name__ not in needed]
    print("\n".join(problems + [f"known: {name}: {count}" for name, count in sorted(needed.items())]))
    incomplete = sum(plan.get("headline", "").startswith("Incomplete plan") for _, plan in plans)
    print(f"{len(plans)} scenarios, {incomplete} with an incomplete plan, {excused} with a known difference, "
          f"{mismatches} known mismatches, {len(problems)} problems; mutants caught: {dict(caught)}")
    return 1 if problems or not plans else 0


if __name__ == "__main__":
    sys.exit(main())
