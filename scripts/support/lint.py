#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Runs the linters on the code that CI is responsible for.

tidy:   clang-tidy on every source, header and new C++ test that changed since the last release. Lines that are older than the
        present modules are left out, because many of them predate the checks.
python: ruff on new Python files, and mypy on those outside tests/.
shell:  shellcheck on the shell scripts changed since the last release.

A file is new if it was added after these checks were introduced. A moved file keeps its history, once git knows of the move.
A header that has left include/ballast keeps it too, even if it was merged into the header of the same name in src.
PATH arguments narrow the selection.

Like ccache, tidy remembers the units that have passed in the user's cache directory, for all checkouts. It lints one again if the
linter, its options, or any file that the unit includes has changed.
"""
import argparse
import functools
import hashlib
import json
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor

# Tests and Python files that exist in this commit predate the checks and are not linted.
BEFORE_CHECKS = "5d5f29b4"
# This commit moved all code into the present modules. Older lines of C++ sources are not linted.
REGROUPING = "f175cdf3"
# Each file in these directories has its own main(), so they cannot share a translation unit.
PROGRAMS = ("src/tools", "examples", "tests/property", "tests/fuzz", "tests/bench")
# At its default depth the analyzer takes hours, mostly inside the standard library.
TIDY = "clang-tidy-22"
SHALLOW_ANALYZER = ["-Xclang", "-analyzer-config", "-Xclang", "mode=shallow,max-nodes=5000"]
# These hold what the programs print, or fragments of it. tests/scripts/printed_shell.py checks the whole scripts.
PRINTED_SHELL = ("src/", "tests/golden/", "tests/compat/releases/")
PASSED_UNITS = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache") / "ballast/tidy"


def git(*words: str) -> list[str]:
    done = subprocess.run(["git", *words], capture_output=True, text=True, check=False)
    if done.returncode != 0:
        sys.exit(f"lint: git {' '.join(words)} failed. The checks need the full history.\n{done.stderr}")
    return done.stdout.splitlines()


def in_sources(file: str) -> str:
    return file.replace("include/ballast/", "src/", 1)


@functools.cache
def former_paths(base: str) -> dict[str, list[str]]:
    """The paths in the commit `base` of each file that existed then, by its present path. A merged file has several."""
    paths = {file: [file] for file in git("ls-tree", "-r", "--name-only", base)}
    # The moves are followed one commit at a time, because a file may no longer resemble what it was in `base`.
    options = ("--name-status", "--find-renames", "-l0", "--diff-filter=DR")
    for change in filter(None, git("log", "--reverse", "--topo-order", "--format=", *options, f"{base}..HEAD") + git("diff", *options, "HEAD")):
        _, old, *renamed = change.split("\t")
        new = renamed[0] if renamed else in_sources(old)
        if old in paths and new != old:
            paths.setdefault(new, []).extend(paths.pop(old))
    return paths


def present(*patterns: str) -> list[str]:
    return list(filter(os.path.isfile, git("ls-files", "--cached", "--others", "--exclude-standard", "--", *patterns)))


def added(base: str, *patterns: str) -> list[str]:
    return [file for file in present(*patterns) if file not in former_paths(base)]


def differences(file: str, base: str) -> list[list[str]]:
    """The patch without context from each former path in the commit `base`, in which the file must have existed."""
    return [git("diff", "--unified=0", f"{base}:{former}", "--", file) for former in former_paths(base)[file]]


def changed(base: str, *patterns: str) -> list[str]:
    """The files that were added or edited after the commit `base`. A move alone is no edit."""
    former = former_paths(base)
    edited = set(git("diff", "--name-only", "--no-renames", base, "--", *patterns))
    return [file for file in present(*patterns) if file not in former or (file in edited if former[file] == [file] else any(differences(file, base)))]


def last_release() -> str:
    releases = sorted(pathlib.Path("tests/compat/releases").glob("*/commit"))
    return os.environ.get("BALLAST_BASE") or (releases[-1].read_text().strip() if releases else BEFORE_CHECKS)


def newer_lines(file: str, base: str) -> list[list[int]]:
    """The first and the last number of each run of lines that was written after the commit `base`."""
    def added_lines(patch: list[str]) -> set[int]:
        hunks = [re.match(r"@@ \S+ \+(\d+)(?:,(\d+))?", line) for line in patch]
        return {int(hunk[1]) + offset for hunk in hunks if hunk for offset in range(int(hunk[2] or 1))}

    runs: list[list[int]] = []
    for line in sorted(set.intersection(*map(added_lines, differences(file, base)))):
        if runs and runs[-1][1] == line - 1:
            runs[-1][1] = line
        else:
            runs.append([line, line])
    return runs


def compiler_flags(build: pathlib.Path) -> list[str]:
    """The include paths and definitions of all targets together."""
    flags = {"-std=c++23": None, f"-I{pathlib.Path('tests').resolve()}": None}
    for entry in json.loads((build / "compile_commands.json").read_text()):
        words = shlex.split(entry["command"])
        flags |= {word: None for word in words if word.startswith(("-I", "-DBALLAST_"))}
    return list(flags)


def compiled_sources(build: pathlib.Path) -> dict[str, str]:
    """The unit in which the build compiles each library source, in the order in which the compiler reads them."""
    return {f"src/{source}": part.stem.removesuffix("-edited") for part in sorted(build.glob("joined/ballast_*.cpp"))
            for source in re.findall(r'#include "(.+)"', part.read_text())}


def directory_of(file: str) -> str:
    return os.path.dirname(in_sources(file))


def tidy_program() -> pathlib.Path:
    return pathlib.Path(shutil.which(TIDY) or sys.exit(f"lint: {TIDY} is not installed")).resolve()


def fingerprint(source: pathlib.Path, options: list[str], flags: list[str]) -> str | None:
    """A checksum of everything that decides the result for the source, without the checkout's path. None if its includes are unknown."""
    rule = subprocess.run(["clang++-22", "-M", "-MTunit", *flags, source], capture_output=True, text=True, check=False)
    if rule.returncode != 0:
        return None
    included = shlex.split(rule.stdout.replace("\\\n", " "))[1:]
    files = list(map(pathlib.Path, [__file__, ".clang-tidy", *included]))

    parts = [os.fsencode(word) for word in (str(tidy_program().stat().st_mtime_ns), *options, *flags, *included)]
    parts += [file.read_bytes() for file in files]
    return hashlib.sha256(b"\0".join(parts).replace(os.getcwdb() + b"/", b"")).hexdigest()


def tidy_unit(unit: str, files: list[str], lines: dict[str, list[list[int]]], build: pathlib.Path, flags: list[str]) -> bool:
    # The analyzer looks into included sources only if the file's name contains "UnifiedSource".
    joined = build / "tidy" / f"UnifiedSource-{unit.replace('/', '-')}.cpp"
    joined.write_text("".join(f'#include "{pathlib.Path(file).resolve()}"\n' for file in files))
    only = json.dumps([{"name": file} | ({"lines": lines[file]} if file in lines else {}) for file in files])
    command = [TIDY, "--quiet", "--config-file=.clang-tidy", "--header-filter=.*", f"--line-filter={only}", str(joined)]
    key = fingerprint(joined, command, flags)
    if key and (PASSED_UNITS / key).exists():
        return True

    done = subprocess.run([*command, "--", *flags, *SHALLOW_ANALYZER], capture_output=True, text=True, check=False)
    if done.returncode != 0:
        print(f"--- {unit}\n{done.stdout or done.stderr}", flush=True)
    elif key and key == fingerprint(joined, command, flags):
        # The second checksum rules out an edit during the run.
        PASSED_UNITS.mkdir(parents=True, exist_ok=True)
        (PASSED_UNITS / key).touch()
    return done.returncode == 0


def lint_cpp(files: list[str], lines: dict[str, list[list[int]]], build: pathlib.Path, jobs: int) -> bool:
    """Files that are compiled together are linted together, because most of the time goes into the headers that they share."""
    compiled = compiled_sources(build)
    position = {source: index for index, source in enumerate(compiled)}
    unit_of = {directory_of(source): unit for source, unit in reversed(compiled.items())} | compiled
    units: dict[str, list[str]] = {}
    for file in sorted(files, key=lambda file: (position.get(file, -1), file)):
        unit = file if file.startswith(PROGRAMS) else unit_of.get(file) or unit_of.get(directory_of(file), directory_of(file))
        units.setdefault(unit, []).append(file)
    flags = compiler_flags(build)
    (build / "tidy").mkdir(exist_ok=True)
    with ThreadPoolExecutor(jobs) as pool:
        results = []
        for passes in pool.map(lambda unit: tidy_unit(unit, units[unit], lines, build, flags), units):
            results.append(passes)
            print(f"clang-tidy: {len(results)} of {len(units)} units done", flush=True)
    print(f"clang-tidy: {len(files)} files in {len(units)} units, of which {sum(results)} passed")
    return all(results)


def lint_python(files: list[str]) -> bool:
    typed = [file for file in files if not file.startswith("tests/")]
    commands = [["ruff", "check", "--no-cache", "--line-length=160", "--select=E,F,W,B,UP", "--target-version=py315", *files]] if files else []
    commands += [["mypy", "--strict", f"--cache-dir={os.devnull}", *typed]] if typed else []
    return all([subprocess.run(command, check=False).returncode == 0 for command in commands])


def is_shell_script(file: str) -> bool:
    if file.startswith(PRINTED_SHELL) or not os.path.isfile(file):
        return False
    with open(file, "rb") as content:
        return file.endswith((".sh", ".bash")) or re.match(rb"#!.*\b(ba|da)?sh\b", content.readline()) is not None


def lint_shell(files: list[str]) -> bool:
    print(f"shellcheck: {len(files)} files", flush=True)
    return not files or subprocess.run(["shellcheck", "--external-sources", "--source-path=SCRIPTDIR", *files], check=False).returncode == 0


def selection(linter: str, takes_all: bool) -> tuple[list[str], dict[str, list[list[int]]]]:
    """The files to lint, and the runs of lines for those that are linted only in part."""
    if linter == "python":
        return added(BEFORE_CHECKS, "*.py"), {}
    if linter == "shell":
        return list(filter(is_shell_script, changed(last_release()))), {}

    sources = [f"{directory}/*.[ch]pp" for directory in ("src", "include", "examples")]
    tests = added(BEFORE_CHECKS, "tests/*.[ch]pp")
    if takes_all:
        return git("ls-files", *sources) + tests, {}
    files = changed(last_release(), *sources)
    lines = {file: newer_lines(file, REGROUPING) for file in files if file in former_paths(REGROUPING)}
    recent = changed(last_release(), "tests/*.[ch]pp")
    return [file for file in files if file not in lines or lines[file]] + [file for file in tests if file in recent], lines


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", type=pathlib.Path, default=pathlib.Path("build/release"), help="a finished build")
    parser.add_argument("--jobs", type=int, default=os.cpu_count())
    parser.add_argument("--all", action="store_true", help="every source and header, changed or not")
    parser.add_argument("linter", choices=["tidy", "python", "shell"])
    parser.add_argument("paths", nargs="*", metavar="PATH")
    args = parser.parse_args()
    os.chdir(git("rev-parse", "--show-toplevel")[0])
    files, lines = selection(args.linter, args.all)
    prefixes = tuple(args.paths) or ("",)
    files = [file for file in files if file.startswith(prefixes) or directory_of(file).startswith(prefixes)]
    if args.linter == "tidy":
        return 0 if lint_cpp(files, lines, args.build, args.jobs) else 1
    return 0 if (lint_python(files) if args.linter == "python" else lint_shell(files)) else 1


if __name__ == "__main__":
    sys.exit(main())
