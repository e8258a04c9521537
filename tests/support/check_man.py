#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Compares the manual pages with the programs.

Every page passes mandoc's lint, if mandoc is installed, and refers only to Ballast pages that exist.

man/TOOL.1 names exactly the options that `TOOL --help-completion` prints, long and short. It either describes an option in an entry of its own,
or lists it under COMMON OPTIONS after a reference to the page that has the entry. No description is repeated in two pages.

Each example (a `.Dl` line below EXAMPLES that begins with the tool's name) is the command of a golden case. In a literal display, `$ COMMAND` is run
in the source tree, and the lines after it must be its standard output and standard error. hbal must load the snapshot in ballast-text.5.
Usage: check_man.py --bin DIR
"""
import argparse
import collections
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
SHARED = "ballast-options.7"


def lint(page):
    if not shutil.which("mandoc"):
        print("skipped: mandoc is not installed")
        return []
    done = subprocess.run(["mandoc", "-T", "lint", "-W", "warning", str(page)], capture_output=True, text=True, check=False)
    return [line for line in done.stdout.splitlines() if line.strip()]


def options_of_program(program):
    """Long and short options, as the completion list prints them: "-p,--print-nodes none"."""
    done = subprocess.run([program, "--help-completion"], capture_output=True, text=True, check=True, timeout=60)
    found = set()
    for line in done.stdout.splitlines():
        for form in line.split(" ")[0].split(","):
            if form.startswith("-"):
                found.add(form)
    return found


def flags(text):
    return {"-" + name for name in re.findall(r"\bFl (\S+)", text)}


def entries(text):
    """The options that a page describes, each with its description. An entry begins `.It Fl p Ns Oo Ar FIELDS Oc , Fl -print-nodes`."""
    return {option: body for head, body in re.findall(r"^(\.It Fl .*)\n((?:(?!\.It |\.El).*\n)*)", text, re.MULTILINE) for option in flags(head)}


def section(text, title):
    return text.partition(f"\n.Sh {title}\n")[2].partition("\n.Sh ")[0]


def references(text):
    """(file name of a page, option) for each option that is listed under COMMON OPTIONS."""
    for paragraph in section(text, "COMMON OPTIONS").split("\n.Pp\n"):
        for name, number in re.findall(r"^\.Xr (\S+) (\d)", paragraph, re.MULTILINE):
            yield from ((f"{name}.{number}", option) for option in flags(paragraph))


def problems_of_sharing(pages):
    texts = {page.name: page.read_text() for page in pages}
    described = {name: entries(text) for name, text in texts.items()}
    users = collections.Counter()
    for name, text in texts.items():
        for target, option in references(text):
            users[target, option] += 1
            if option not in described.get(target, {}):
                yield f"{name}: {target} has no entry for {option}"
            if option in described[name]:
                yield f"{name}: {option} has an entry and is also listed as common"
        for target in re.findall(r"^\.Xr (ballast-\S+) (\d)", text, re.MULTILINE):
            if ".".join(target) not in texts:
                yield f"{name}: there is no page {'.'.join(target)}"
    for option in described[SHARED]:
        if users[SHARED, option] < 2:
            yield f"{SHARED}: fewer than two tools list {option}"
    first = {}
    for name, found in described.items():
        for entry in found.items():
            # kubectl-ballast has its own option syntax, so its page stands alone.
            if name != "kubectl-ballast.1" and first.setdefault(entry, name) != name:
                yield f"{name}: the description of {entry[0]} repeats {first[entry]}; move it to {SHARED}"


def examples(text, tool):
    return [line[4:] for line in section(text, "EXAMPLES").splitlines() if line.startswith(f".Dl {tool} ")]


def golden_commands(tool):
    commands = set()
    for cmd in (ROOT / "tests" / "golden" / tool).glob("*/cmd"):
        commands.update(line.strip() for line in cmd.read_text().splitlines())
    return commands


def problems_of_tool(page, program):
    text, tool = page.read_text(), page.stem
    documented = set(entries(text)) | {option for _, option in references(text)}
    known = options_of_program(program)
    for option in sorted(known - documented):
        yield f"{page.name}: option {option} is missing"
    for option in sorted(documented - known):
        yield f"{page.name}: option {option} does not exist"
    commands = golden_commands(tool)
    for example in examples(text, tool):
        if example not in commands:
            yield f"{page.name}: the example is no golden case: {example}"


def displays(page):
    """Lines of each literal display, with roff's escapes resolved."""
    lines = None
    for line in page.read_text().splitlines():
        if line.startswith(".Bd -literal"):
            lines = []
        elif line == ".Ed" and lines is not None:
            yield lines
            lines = None
        elif lines is not None:
            lines.append(line.replace("\\&", "").replace("\\e", "\\"))


def run(command, env):
    done = subprocess.run(command, shell=True, cwd=ROOT, env=env, text=True, stdin=subprocess.DEVNULL,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    return done.stdout.splitlines()


def check_commands(page, lines, env):
    """(number of commands, what is wrong)"""
    starts = [i for i, line in enumerate(lines) if line.startswith("$ ")]
    wrong = []
    for start, end in zip(starts, starts[1:] + [len(lines)]):
        expected = lines[start + 1:end]
        got = run(lines[start][2:], env)
        if got != expected:
            wrong.append(f"{page.name}: {lines[start]}\n  expected {expected}\n  got      {got}")
    return len(starts), wrong


def check_snapshot(page, lines, env):
    with tempfile.NamedTemporaryFile("w", suffix=".data") as file:
        file.write("\n".join(lines) + "\n")
        file.flush()
        got = run(f"hbal -t {file.name} -l0", env)
    return [] if got[:1] == ["Loaded 2 nodes, 1 instances"] else [f"{page.name}: the example does not load: {got[:3]}"]


def problems_of_displays(page, env):
    """(number of commands, what is wrong)"""
    count, wrong = 0, []
    for lines in displays(page):
        if page.name == "ballast-text.5":
            wrong += check_snapshot(page, lines, env)
            continue
        commands, faults = check_commands(page, lines, env)
        count += commands
        wrong += faults
    return count, wrong


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--bin", type=pathlib.Path, required=True)
    folder = parser.parse_args().bin.absolute()
    env = dict(os.environ, LC_ALL="C.UTF-8", COLUMNS="", PATH=f"{folder}{os.pathsep}{os.environ['PATH']}")
    env.pop("HTOOLS", None)
    pages = sorted((ROOT / "man").glob("*.[157]"))
    count, problems = 0, list(problems_of_sharing(pages))
    for page in pages:
        problems += lint(page)
        program = folder / page.stem
        if page.suffix == ".1" and program.exists():
            problems += problems_of_tool(page, str(program))
        commands, faults = problems_of_displays(page, env)
        count += commands
        problems += faults
    for problem in problems:
        print(problem)
    print(f"{len(pages)} pages, {count} commands with output, {len(problems)} problems")
    return 1 if problems or not pages or not count else 0


if __name__ == "__main__":
    sys.exit(main())
