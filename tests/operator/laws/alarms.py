#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Counts how often an ordinary edit, drain or roll of a healthy cluster is not "Safe", by cause.

This is a measurement and no law: some of the alarms are right, for example if the nodes are full.
"""

import argparse
import sys
import tempfile
from collections import Counter, defaultdict
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "support"))
import harness
from laws.trials import ROLL, STATUS, Answer, Case, Question, drain, plan


def ordinary_questions(case: Case) -> list[tuple[str, Question]]:
    draw = case.random("alarms")
    node = draw.choice(sorted(set(case.cluster.host_of.values())))
    edits = draw.sample([one for one in case.all_edits if one.kind != "bold"], 4)
    return [*(("edit", plan(one)) for one in edits), ("drain", drain(node)), ("roll", ROLL)]


def cause_of(answer: Answer) -> str:
    texts = sorted({one["text"] for one in answer.document.get("checks", []) if one["result"] != "passed"})
    return str(answer) if answer.blocks else f"{answer.verdict}: {'; '.join(texts)}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=40, help="the number of clusters of each database")
    parser.add_argument("--keep", type=Path, help="a new directory for the inputs")
    options = harness.parse_args(parser)

    asked: Counter[str] = Counter()
    alarms: dict[str, dict[str, list[str]]] = defaultdict(lambda: defaultdict(list))
    with tempfile.TemporaryDirectory() as work:
        for db in ("fdb", "tidb"):
            for number in range(options.count):
                case = Case(Path(options.keep or work, f"{db}-{number}"), db, options.seed, number)
                for kind, question in ordinary_questions(case) if case.ask(STATUS).verdict == "healthy" else ():
                    asked[f"{db} {kind}"] += 1
                    if (answer := case.ask(question)).verdict != "safe":
                        alarms[f"{db} {kind}"][cause_of(answer)].append(f"{number}/{question.name}")
    for group, count in asked.items():
        print(f"{group}: {sum(map(len, alarms[group].values()))} of {count} are not safe")
        for cause, cases in alarms[group].items():
            print(f"  {len(cases):3} {cause} [{' '.join(cases)}]")


if __name__ == "__main__":
    main()
