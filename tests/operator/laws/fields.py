#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Checks the laws of crd_laws.py on the fields of the CRDs. The seed picks the fields, their values and the trouble that the database is in."""
import argparse
import shlex
import shutil
import sys
import tempfile
from collections import Counter
from itertools import batched, groupby
from pathlib import Path
from random import Random

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "support"))
import harness
import schema_files
from laws.crd_databases import Database, complete_database
from laws.crd_edits import Field, fields_of
from laws.crd_laws import HARMLESS, LAWS, FieldCase, with_harmless
from laws.run import name_of
from laws.trials import Workspace


def chosen_fields(options: argparse.Namespace, operator: str) -> list[Field]:
    """Most fields are details of volumes and probes. So a sample takes half of its fields from those with a short path."""
    fields = [field for name, field in fields_of(operator).items() if name.startswith(tuple(options.prefixes or [""]))]
    if options.prefixes or not 0 < options.count < len(fields):
        return fields
    draw = Random(f"{options.seed} {operator}")
    fields.sort(key=lambda field: field.name.count("."))
    short, long = fields[: len(fields) // 4], fields[len(fields) // 4 :]
    return draw.sample(short, min(len(short), options.count // 2)) + draw.sample(long, min(len(long), options.count - options.count // 2))


def batches(fields: list[Field], size: int) -> list[list[Field]]:
    return [list(batch) for _, part in groupby(fields, lambda field: field.part) for batch in batched(part, size, strict=False)]


def check_harmless_changes(work: Workspace, base: Database) -> None:
    """A planner that never says "Safe" would obey the laws too."""
    for name in HARMLESS[base.operator]:
        answer = base.plan(work, with_harmless(base.operator, base.resources, name))
        assert answer.verdict in ("safe", "unchanged"), f"{name} is not harmless: {answer}\n{shlex.join(answer.command)}"


def check_fields(options: argparse.Namespace, work: Workspace, base: Database, fields: list[Field]) -> Counter[str]:
    key = f"{options.seed} {base.operator} {fields[0].name}"
    case = FieldCase(work, base, fields, Random(key))
    counts = Counter({"fields": len(fields), "with no valid value": case.invalid})
    for law in LAWS:
        for trial in law(case, Random(f"{key} {name_of(law)}")):
            counts[name_of(law)] += 1
            if not trial.holds:
                counts["broken"] += 1
                print(f"BROKEN {name_of(law)} {base.operator} {fields[0].name}: {trial.text}", flush=True)
                for answer in trial.answers if options.keep else ():
                    print("    " + shlex.join(answer.command))
    return counts


def judge(options: argparse.Namespace, directory: Path) -> int:
    total: Counter[str] = Counter()
    for operator in options.operator or schema_files.OPERATORS:
        work = Workspace(directory / operator)
        base = complete_database(work, operator)
        check_harmless_changes(work, base)
        counts: Counter[str] = Counter()
        for fields in batches(chosen_fields(options, operator), options.batch):
            own = Workspace(work.new_path("field"))
            counts += check_fields(options, own, base, fields)
            if not options.keep:
                shutil.rmtree(own.work)
        print(f"{operator}: " + ", ".join(f"{count} {name}" for name, count in counts.items()), f"(seed {options.seed})", flush=True)
        total += counts
    if total["broken"] and not options.keep:
        print(f"To see the commands, add: --seed {options.seed} --operator OPERATOR --keep DIR FIELD")
    return 1 if total["broken"] or not total["fields"] else 0


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=100 if harness.IS_LONG else 14, help="the number of fields for each operator; 0 takes all")
    parser.add_argument("--batch", type=int, default=1, help="set up to this many neighboring fields in one edit, which is faster")
    parser.add_argument("--operator", action="append", choices=schema_files.OPERATORS, help="only this operator; repeatable")
    parser.add_argument("--keep", type=Path, help="a new directory for the inputs; failures then print the programs' commands")
    parser.add_argument("prefixes", nargs="*", help="only the fields whose names start like this")
    options = harness.parse_args(parser)
    if options.keep:
        return judge(options, options.keep)
    with tempfile.TemporaryDirectory() as work:
        return judge(options, Path(work))


if __name__ == "__main__":
    sys.exit(main())
