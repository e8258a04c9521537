#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Checks every #include against the allowed direction of dependencies, which is the table of src/CMakeLists.txt and also the linker's.
The modules are those of ARCHITECTURE.md."""
import pathlib
import posixpath
import re
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]

LIBRARY = re.compile(r"^ballast_library\((\w+)\s+([\w/]+)\s+([^)]*)\)", re.M)


def read_table():
    """The table of src/CMakeLists.txt: folder -> the folders that it may include, and the outside libraries that it links itself."""
    text = (ROOT / "src/CMakeLists.txt").read_text()
    rows = {f"ballast_{name}": (folder, words.split()) for name, folder, words in LIBRARY.findall(text)}

    def reached(words):
        folders = set()
        for word in words:
            if word in rows:
                folders |= {rows[word][0]} | reached(rows[word][1])
        return folders

    allowed = {folder: reached(words) for folder, words in rows.values()}
    outside = {folder: set(words) for folder, words in rows.values()}
    return allowed, outside


ALLOWED, LINKED = read_table()

# header of an outside library -> what a folder has to link itself to use it
OUTSIDE = {"nlohmann/": "nlohmann_json::nlohmann_json", "yaml-cpp/": "yaml-cpp", "toml++/": "tomlplusplus::tomlplusplus", "curl/": "CURL::libcurl"}
# header -> folders that may use it
STREAMS = {"iostream": {"cli"}, "fstream": set()}
# A search neither prints nor reads.
NO_STREAMS = {"cstdio", "iostream", "fstream", "ostream", "print"}

SEARCHES = {f"ganeti/{name}" for name in ("balance", "allocate", "capacity", "planning", "optimizer", "maintenance")} | {
    f"{system}/{name}" for system in ("fdb", "tidb") for name in ("simulation", "checks")}

# An engine reads no file, clock or variable.
ENGINES = {f"{system}/{name}" for system in ("operators", "fdb", "tidb") for name in ("engine", "state")}
OUTSIDE_WORLD = NO_STREAMS | {"filesystem", "chrono", "ctime", "cstdlib", "unistd.h", "sys/stat.h", "core/file.hpp", "core/input.hpp",
                              "operators/input/files.hpp"}

INCLUDE = re.compile(r'^\s*#\s*include\s*[<"]([^>"]+)[>"]')


def folder_of(header):
    """The module of the file. A module includes its subdirectories."""
    directory = posixpath.dirname(header) or "."
    return next((module for module in ALLOWED if directory.startswith(module + "/")), directory)


def problems_of(path, folder):
    for number, line in enumerate(path.read_text().splitlines(), 1):
        match = INCLUDE.match(line)
        if not match:
            continue
        target = match.group(1)
        where = f"{path.relative_to(ROOT)}:{number}"
        if '"' in line and target.endswith(".hpp"):
            is_public = target.startswith("ballast/")
            used = folder_of(target.removeprefix("ballast/"))
            if ".." in target or not (ROOT / ("include" if is_public else "src") / target).is_file():
                yield f"{where}: {target} is no path from include or src; relative paths are not for our own code"
            elif not is_public and path.is_relative_to(ROOT / "include"):
                yield f"{where}: an installed header may not include {target}"
            elif folder in ALLOWED and used not in (folder, ".") and used not in ALLOWED[folder]:
                yield f"{where}: {folder} may not include {used} ({target})"
        if folder not in ALLOWED:  # Programs and the top-level headers may use everything.
            continue
        for prefix, library in OUTSIDE.items():
            if target.startswith(prefix) and library not in LINKED[folder]:
                yield f"{where}: {folder} may not include <{target}>"
        if folder not in STREAMS.get(target, {folder}):
            yield f"{where}: {folder} may not include <{target}>"
        if folder in SEARCHES and target in NO_STREAMS:
            yield f"{where}: a search may not include <{target}>"
        if folder in ENGINES and target in OUTSIDE_WORLD:
            yield f"{where}: an engine may not include {target}"


def told_folders():
    """The first column of ARCHITECTURE.md's table of folders, {a,b} taken apart."""
    told = set()
    for cell in re.findall(r"^\| `([^`]+)`", (ROOT / "ARCHITECTURE.md").read_text().split("\n## ")[1], re.M):
        before, _, rest = cell.partition("{")
        inside, _, after = rest.partition("}")
        told |= {before + one + after for one in inside.split(",")}
    return told


def main():
    problems = [f"ARCHITECTURE.md: {folder} stands there or in src/CMakeLists.txt alone" for folder in sorted(told_folders() ^ set(ALLOWED))]
    files = 0
    for top in ("include/ballast", "src"):
        for path in sorted((ROOT / top).rglob("*.[ch]pp")):
            folder = folder_of(path.relative_to(ROOT / top).as_posix())
            if folder not in (*ALLOWED, "tools", "."):
                problems.append(f"{path.relative_to(ROOT)}: the table of src/CMakeLists.txt has no line for {folder}")
                continue
            files += 1
            problems.extend(problems_of(path, folder))
    print("\n".join(problems) or f"{files} files, every include goes the allowed way")
    return 1 if problems or not files else 0


if __name__ == "__main__":
    sys.exit(main())
