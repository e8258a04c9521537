#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Functions and fields that headers declare and nothing in the product uses.

By names, not by meaning: a name that stands only where it is declared and defined is unused; one that shares its name with something used is not
found, nor is a field that is filled and never read. What only tests use has a line, with its reason, in ONLY_TESTS. The check first finds a planted one."""
import collections
import pathlib
import re
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
PRODUCT = ("include", "src", "examples")
COMMENT = re.compile(r"//[^\n]*|\"(?:\\.|[^\"\\\n])*\"")
WORD = re.compile(r"[A-Za-z_]\w*")
# `type name(` with nothing but the declaration before it
FUNCTION = re.compile(r"^ {0,2}(?:\[\[nodiscard\]\] )?(?:[a-z_][\w:]*|[A-Z][\w:]*|<[^()]*>)[\w:<>,&* ]*?[ &*](\w+)\(")
# `type name;`, `type name = value;`, `type name{};` in a struct
FIELD = re.compile(r"^ {2}(?!return |using |friend |static |typedef |case |else )[\w:][\w:<>,&* ]*[ &*>](\w+)(?: = [^;()]*|\{[^;]*\})?;$")
DEFINITION = re.compile(r"^[\w:<\[][\w:<>,&*\[\] ]*?[ :&*](\w+)\(", re.M)
ONLY_TESTS = {
    "missing_defaults": "finds the gaps in data/settings/defaults.tsv with the evaluator that the product uses",
    "chance": "random numbers of the property tests",
    "balance_plainly": "the search candidate by candidate, which property tests hold the fast one against",
    "doctor_checks": "the list that the unit tests of the doctor's checks go through",
}


def words_of(text):
    return WORD.findall(COMMENT.sub("", text))


def unused_in(headers, sources, tests):
    """Names declared in `headers` (path -> text) that stand nowhere else in `sources`, which include the headers."""
    count = collections.Counter(word for text in sources.values() for word in words_of(text))
    tested = {word for text in tests.values() for word in words_of(text)}
    definitions = {f"{name}(" for path, text in sources.items() if path.endswith(".cpp") for name in DEFINITION.findall(text)}
    for path, text in sorted(headers.items()):
        lines = [COMMENT.sub("", line).rstrip() for line in text.splitlines()]
        for name in sorted({match.group(1) for line in lines if (match := FUNCTION.match(line))} - {"operator"}):
            # Where it is declared, and where it is defined.
            if count[name] <= (2 if f"{name}(" in definitions else 1):
                yield path, name, name in tested
        for name in sorted({match.group(1) for line in lines if (match := FIELD.match(line))}):
            if count[name] == 1:
                yield path, name, name in tested


def texts(*tops):
    return {path.relative_to(ROOT).as_posix(): path.read_text() for top in tops for path in sorted((ROOT / top).rglob("*.[ch]pp"))}


def main():
    planted = {"a.hpp": "struct A {\n  int forgotten = 0;\n  int used = 0;\n};\nint dead(int x);\nint alive(int x);\ntemplate <class T>\nvoid called(T x) {}\n"}
    code = {**planted, "a.cpp": "int dead(int x) { return x; }\nint alive(int x) {\n  called(x);\n  return A{}.used + x;\n}\nint main() { return alive(1); }\n"}
    if sorted(name for _, name, _ in unused_in(planted, code, {})) != ["dead", "forgotten"]:
        print("this check has gone blind: it does not find what was planted")
        return 1
    product = texts(*PRODUCT)
    # src/tools/ganeti_tools.hpp declares what a generated table calls.
    headers = {path: text for path, text in product.items() if path.endswith(".hpp") and not path.startswith("src/tools/")}
    problems = [f"{path}: {name}" + (": only tests use it" if tested else ": nothing uses it")
                for path, name, tested in unused_in(headers, product, texts("tests")) if not (tested and name in ONLY_TESTS)]
    print("\n".join(problems) or f"{len(headers)} headers, everything in them is used")
    return 1 if problems or len(headers) < 100 else 0


if __name__ == "__main__":
    sys.exit(main())
