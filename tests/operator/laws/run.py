#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Checks the laws of laws.py on random clusters of both databases. Each cluster gets four edits, a drain and a fault.

Without --count, --case or --law, the short form draws 6 clusters of each database, and gives each of them half of the laws.
"""
import argparse
import json
import shlex
import shutil
import sys
import tempfile
from collections import Counter
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "support"))
import harness
from laws.laws import LAWS
from laws.trials import Case, CrashError, Law, Trial


def name_of(law: Law) -> str:
    return law.__name__.replace("_", "-")


def trials_of(law: Law, case: Case) -> list[Trial]:
    try:
        return list(law(case, case.random(name_of(law))))
    except CrashError as error:
        return [Trial(False, str(error))]
    except (KeyError, json.JSONDecodeError, FileNotFoundError) as error:
        return [Trial(False, f"an output lacks what the law reads: {error!r}", list(case.answers.values())[-1:])]


def print_failures(options: argparse.Namespace, case: Case, number: int, law: str, failures: list[Trial]) -> None:
    for trial in failures:
        print(f"BROKEN {law} {case.db} {number}: {trial.text}")
        for answer in trial.answers if options.keep else ():
            print("    " + shlex.join(answer.command))
    if not options.keep:
        words = [sys.argv[0], "--bin", options.bin, "--seed", options.seed,
                 "--db", case.db, "--case", number, "--law", law, "--keep", f"{law}-{case.db}-{number}"]
        print("    " + shlex.join(map(str, words)))


def judge(options: argparse.Namespace, laws: list[Law], work: Path) -> int:
    databases = [options.db] if options.db else ["fdb", "tidb"]
    tried: Counter[tuple[str, str]] = Counter()
    broken: Counter[tuple[str, str]] = Counter()
    is_sample = not (options.count or options.case or options.law)
    for number in options.case or range(options.count or (30 if harness.IS_LONG else 6)):
        for db in databases:
            case = Case(work / f"{db}-{number}", db, options.seed, number)
            for law in harness.sample(laws, 2, number + 1) if is_sample else laws:
                trials = trials_of(law, case)
                tried[name_of(law), db] += bool(trials)
                if failures := [one for one in trials if not one.holds]:
                    broken[name_of(law), db] += 1
                    print_failures(options, case, number, name_of(law), failures)
            if options.keep:
                (case.work / "commands.txt").write_text("\n".join([f"# {case.shape}", *map(shlex.join, case.answers), ""]))
            else:
                shutil.rmtree(case.work)
    print("Clusters that break a law, of those to which it applied:")
    for name in map(name_of, laws):
        print(f"  {name:16}" + "".join(f"{db:>8} {broken[name, db]:3} of {tried[name, db]:3}" for db in databases))
    print(f"{len({name for name, _ in broken})} of {len(laws)} laws broken, in {broken.total()} of {tried.total()} checks (seed {options.seed})")
    # A law that applies to no cluster cannot fail.
    idle = [name for name in map(name_of, laws) if not any(tried[name, db] for db in databases)] if is_sample and not options.db else []
    for name in idle:
        print(f"The law {name} applied to no cluster.")
    return 1 if broken or idle or not tried.total() else 0


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, help="the number of clusters of each database, with all laws")
    parser.add_argument("--db", choices=["fdb", "tidb"], help="only this database")
    parser.add_argument("--law", action="append", help="only this law; repeatable")
    parser.add_argument("--case", action="append", type=int, help="only the cluster with this number; repeatable")
    parser.add_argument("--keep", type=Path, help="a new directory for the inputs; failures then print the programs' commands")
    options = harness.parse_args(parser)

    laws = {name_of(law): law for law in LAWS}
    if set(options.law or ()) - set(laws):
        parser.error(f"the laws are: {', '.join(laws)}")
    if options.keep and options.keep.exists():
        parser.error(f"{options.keep} exists already")
    chosen = [laws[name] for name in options.law or laws]
    if options.keep:
        return judge(options, chosen, options.keep)
    with tempfile.TemporaryDirectory() as work:
        return judge(options, chosen, Path(work))


if __name__ == "__main__":
    sys.exit(main())
