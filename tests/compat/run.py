#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""run.py --bin DIR: everything in current.json is still offered, and everything that a release under releases/ stored still opens.

This test has no update mode. If a recorded result is changed on purpose, list it with the reason in corrections.py.
"""
import argparse
import fnmatch
import json
import pathlib
import sys

import corrections
import observe


def lost_facts(record, run, known):
    """`known` has the facts of the subjects that are not commands. The commands run in their recorded order, because some share out.prom."""
    for subject, facts in json.loads(record.read_text()).items():
        is_exact = any(fact.startswith("output of") for fact in facts)
        observed = known[subject] if subject in known else observe.observe(run, corrections.UPGRADED.get(subject, subject), is_exact)
        yield from (f"{subject}: lost: {fact}" for fact in facts if fact not in observed)


def as_other_tools_save_it(value):
    """Reverses the keys and writes 2.0 as 2, as jq, Go and databases may."""
    if isinstance(value, dict):
        return {key: as_other_tools_save_it(value[key]) for key in sorted(value, reverse=True)}
    if isinstance(value, list):
        return [as_other_tools_save_it(item) for item in value]
    return int(value) if isinstance(value, float) and value.is_integer() else value


def stored_plan_problems(release, run, directory):
    for name, inputs in json.loads((release / "plans.json").read_text()).items():
        plan = json.loads((directory / f"stored/{name}.json").read_text())
        (directory / "resaved.json").write_text(json.dumps(as_other_tools_save_it(plan)))
        for file in (f"stored/{name}.json", "resaved.json"):
            shown = run(f"hplan show --json --show-values --fail-on never {file}")
            if shown.returncode != 0 or shown.stderr or {**json.loads(shown.stdout), "seal": ""} != {**plan, "seal": ""}:
                yield f"plan {name} ({file}) does not open whole: {shown.stderr}"
            checked = run(f"hplan check {inputs} {file}")
            is_still_blocked = plan["result"] == "blocked" and checked.returncode == 3 and "steps are valid." in checked.stdout.partition("\n")[0]
            if checked.returncode != 0 and not is_still_blocked:
                yield f"plan {name} ({file}) fails its check: {checked.stdout}{checked.stderr}"


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", type=lambda text: pathlib.Path(text).resolve(), required=True)
    programs = parser.parse_args().bin
    with observe.workspace(programs, observe.RELEASES[-1]) as (run, _):
        problems = [f"current: {problem}" for problem in lost_facts(observe.CURRENT, run, observe.source_facts(observe.HERE.parents[1]))]
    for release in observe.RELEASES:
        with observe.workspace(programs, release) as (run, directory):
            found = *lost_facts(release / "facts.json", run, {}), *stored_plan_problems(release, run, directory)
            problems += [f"{release.name}: {problem}" for problem in found]
    for pattern in corrections.CORRECTED:
        corrected = [problem for problem in problems if fnmatch.fnmatchcase(problem, pattern)]
        problems = [problem for problem in problems if problem not in corrected]
        if not corrected:
            problems.append(f"corrections.py: nothing matches {pattern!r}; remove it")
    print("\n".join(problems) or f"the current record holds, and the stored files of {len(observe.RELEASES)} records open")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
