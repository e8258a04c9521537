#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Writes the lists of ballast-codes(7) from the tables in src/report/systems. With --check, only compares them."""
import argparse
import csv
import pathlib
import re
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
PAGE = ROOT / "man/ballast-codes.7"
SECTIONS = {"GANETI": "ganeti", "HPLAN": "hplan", "KUBERNETES": "kubernetes", "FOUNDATIONDB": "fdb", "TIDB": "tidb"}
EFFECTS = {
    "": "", "routine": "", "outage": "", "qualifies": "", "unmet": "",
    "confirms": "This passes the {}.", "fails": "This fails the {}.", "existing": "This counts for the {} as a problem that existed before the change.",
    "fails-if-danger": "If this is a danger, it fails the {}.", "worsens": "This fails the {}, because the change worsens an existing problem.",
    "cures": "The plan fixes the existing problems that are reported as {names}.",
    **dict.fromkeys(("unchecked", "unseen", "assumes", "denied", "lacks"), "The {} cannot be made."),
    "premise": "The {} cannot be made, but the verdict does not count that as an open check.",
    "doubts": "The {} cannot be made, nor can any other check that needs evidence about the cluster.",
}
MARKUP = re.compile(r"(`[^`]+`|\b[a-z][\w-]*\([1578]\))([.,;:)]*) *")


def rows_of(table: str) -> list[dict[str, str]]:
    with (ROOT / f"src/report/systems/{table}.tsv").open(newline="") as file:
        return list(csv.DictReader(file, delimiter="\t", quoting=csv.QUOTE_NONE))


def macro(match: re.Match[str]) -> str:
    word, punctuation = match.groups()
    call = f".Ql {word[1:-1]}" if word.startswith("`") else f".Xr {word[:-3]} {word[-2]}"
    return "\n" + " ".join([call, *punctuation]) + "\n"


def checks_of(row: dict[str, str], table: str) -> list[str]:
    """A code about missing evidence affects the checks that need it. The codes of the table "kubernetes" occur in every system."""
    names = row["checks"].split()
    if row["effect"] not in ("assumes", "denied", "lacks"):
        return names
    checks = [one["check"] for one in rows_of("evidence") if table in (one["system"], "kubernetes") and set(names) & set(one["evidence"].split())]
    assert checks, f"no check needs the evidence of {row['code']}"
    return list(dict.fromkeys(checks))


def entry(row: dict[str, str], table: str) -> str:
    text = row["meaning"]
    if sentence := EFFECTS[row["effect"]]:
        *others, last = (f"`{check}`" for check in checks_of(row, table))
        names = f"{', '.join(others)} and {last}" if others else last
        text += " " + sentence.format(f"{'checks' if others else 'check'} {names}", names=names)
    text = MARKUP.sub(macro, re.sub(r"(?<=\.) (?=[A-Z`])", "\n", text.replace(" // ", "\n.Pp\n")))
    return "".join(line.strip() + "\n" for line in [f".It Li {row['code']}", *text.splitlines()] if line.strip())


def generated(page: str) -> str:
    for section, table in SECTIONS.items():
        start = page.index("\n", page.index("\n.Bl ", page.index(f"\n.Sh {section}\n")) + 1) + 1
        rows = sorted(rows_of(table), key=lambda row: row["code"].lower())
        page = page[:start] + "".join(entry(row, table) for row in rows) + page[page.index("\n.El\n", start) + 1:]
    return page


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--check", action="store_true")
    page = PAGE.read_text()
    if not parser.parse_args().check:
        PAGE.write_text(generated(page))
    elif generated(page) != page:
        print("man/ballast-codes.7 differs from the tables; run scripts/support/codes_page.py")
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
