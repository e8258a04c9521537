#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Every code of the operators' planners that can be a danger or a block has a test that expects it.

A code counts as tested if a golden output shows it as a danger or a block, if a test case asserts its presence, or if docs/internals/checks.md lists it,
because each rule's examples run as tests. If the code can also be a mere warning, the assertion must name the severity. Recordings,
lists of known differences and assertions of absence do not count. tests/operator/dangers_test.py is the place for a missing test.
"""
import ast
import csv
import re
import sys

from harness import ROOT

LITERAL = re.compile(r'"([\w-]+)"')
PRINTED = re.compile(r'\b(?:danger|blocked):? ([\w-]+):|"code": ?"([\w-]+)",\s*"severity": ?"danger"|"blocked": ?\[\s*\{\s*"code": ?"([\w-]+)"')
# The source passes the severity of this one as a flag.
RAISED_INDIRECTLY = {"domain-shares-host"}
# These show that each way of finding a dangerous code still works.
EXPECTED = {"tenants-unreadable", "B-GATE", "mode-all", "outage-lag", "unknown-field"}


def raised_in_source():
    for module in ("fdb", "tidb", "operators", "kubectl"):
        for path in (ROOT / "src" / module).rglob("*.?pp"):
            for statement in re.split(r"[;{]\n", path.read_text()):
                if re.search(r"(?<![=!]= )(?<![=!]= plan::)Severity::Danger", statement):
                    yield from LITERAL.findall(statement)


def dangerous_codes():
    """Yields each code, and whether it is always a danger or a block."""
    raised = set(raised_in_source()) | RAISED_INDIRECTLY
    for system in ("fdb", "tidb", "kubernetes"):
        lines = (ROOT / f"src/report/systems/{system}.tsv").read_text().splitlines()
        for row in csv.DictReader(lines, delimiter="\t", quoting=csv.QUOTE_NONE):
            if row["severity"] == "danger" or row["meaning"].startswith("Block"):
                yield row["code"], True
            elif row["code"] in raised or "|" in row["clause"] or re.search(r"\b[Dd]anger\b", f"{row['effect']} {row['meaning']}"):
                yield row["code"], False


def python_assertions(path):
    for function in ast.walk(ast.parse(path.read_text())):
        if isinstance(function, ast.FunctionDef) and function.name.startswith("test_"):
            yield from (ast.unparse(node).replace("'", '"') for node in ast.walk(function) if isinstance(node, ast.Expr))


def assertions():
    for directory in ("operator", "tidb", "kubernetes"):
        for path in (ROOT / "tests" / directory).glob("*.py"):
            yield from (text for text in python_assertions(path) if re.match(r"self\.(assert(?!Not|False)|warning\(|finding\()", text))
    for directory in ("fdb", "tidb", "operators"):
        for path in (ROOT / "tests/unit" / directory).rglob("*_test.cpp"):
            yield from re.findall(r"\b(?:CHECK|REQUIRE)\([^;!]*(?:code|gate|warning|block)[^;!]*;", path.read_text())


def tested_codes(is_always):
    for tool in ("hfdb", "htidb", "kubectl-ballast"):
        for path in (ROOT / "tests/golden" / tool).glob("*/std*"):
            output = path.read_text(errors="replace")
            yield from map("".join, PRINTED.findall(output))
            # A code without a hyphen could be a word of a sentence.
            yield from (word for word in re.findall(r"\w+-[\w-]+", output) if is_always.get(word))
    for text in assertions():
        if " not in " not in text:
            yield from (code for code in LITERAL.findall(text) if is_always.get(code) or "danger" in text.lower())
    for codes in re.findall(r"\| danger:[^|]*\|([^|]*)", (ROOT / "docs/internals/checks.md").read_text()):
        yield from re.findall(r"`([\w-]+)`", codes)


def main():
    codes = dict(dangerous_codes())
    problems = [f"no test expects {code} as a danger or a block" for code in sorted(set(codes) - set(tested_codes(codes)))]
    problems += [f"this test no longer finds {code}" for code in sorted(EXPECTED - set(codes))]
    print("\n".join(problems) or f"all {len(codes)} codes that can be a danger or a block have a test")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
