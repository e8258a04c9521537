#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""fetch_content.py BUILD_DIR: a project fetches Ballast from a local git URL, and compiles the programs of examples/embed against it.

With BALLAST_LONG, it also links and runs them. That compiles all libraries, and takes minutes.
"""
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
PROJECT = """cmake_minimum_required(VERSION 4.4)
project(user LANGUAGES CXX)
enable_testing()
include(FetchContent)
FetchContent_Declare(ballast GIT_REPOSITORY file://{repository} GIT_TAG main)
FetchContent_MakeAvailable(ballast)
add_library(user OBJECT user.cpp)
target_link_libraries(user PRIVATE Ballast::ganeti)
target_compile_options(user PRIVATE -Werror)
{programs}"""
# The cast is an error if Ballast's warning flags leak into the project.
USER = """#include <ballast/ganeti.hpp>
#if __has_include("core/result.hpp")
#error The project sees the private headers.
#endif
long widened(int number) { return (long)number; }
"""
RUNS = {"embed": [ROOT / "data/ganeti/office.data"], "embed-fdb": [ROOT / "data/fdb/orders", "processCounts.storage=9"],
        "embed-tidb": [ROOT / "data/tidb/billing", "tikv.replicas=9"]}


def run(*command):
    done = subprocess.run([str(word) for word in command], capture_output=True, text=True, check=False)
    if done.returncode != 0:
        sys.exit(f"{' '.join(map(str, command))}: status {done.returncode}\n{done.stdout}{done.stderr}")
    return done.stdout


def make_repository(repository):
    """The repository holds the working tree's build files and no tests, so configuring them would fail."""
    for name in ("cmake", "data/operators", "data/settings", "examples", "include", "src"):
        shutil.copytree(ROOT / name, repository / name)
    shutil.copy(ROOT / "CMakeLists.txt", repository)
    git = ["git", "-C", repository, "-c", "user.name=test", "-c", "user.email=test@example.org", "-c", "commit.gpgsign=false"]
    for words in (["init", "-q", "-b", "main"], ["add", "."], ["commit", "-qm", "Ballast"]):
        run(*git, *words)


def main():
    compiler = re.search(r"^CMAKE_CXX_COMPILER:\w+=(.*)$", pathlib.Path(sys.argv[1], "CMakeCache.txt").read_text(), re.M)[1]
    programs = (ROOT / "examples/embed/CMakeLists.txt").read_text().partition("find_package(Ballast REQUIRED)")[2]
    sources = dict(re.findall(r"add_executable\((\S+) (\S+)\)", programs))
    with tempfile.TemporaryDirectory() as name:
        project = pathlib.Path(name)
        make_repository(project / "repository")
        shutil.copytree(ROOT / "examples/embed", project, dirs_exist_ok=True)
        (project / "CMakeLists.txt").write_text(PROJECT.format(repository=project / "repository", programs=programs))
        (project / "user.cpp").write_text(USER)
        build = project / "build"
        run("cmake", "-S", project, "-B", build, "-G", "Ninja", f"-DCMAKE_CXX_COMPILER={compiler}")
        run("ninja", "-C", build, *(f"CMakeFiles/{target}.dir/{source}.o" for target, source in (sources | {"user": "user.cpp"}).items()))
        if "ballast_tidb" in run("ninja", "-C", build, "-t", "commands", "embed") or list(build.glob("CPack*")):
            sys.exit("the project builds or packages parts of Ballast that it does not use")

        if os.environ.get("BALLAST_LONG"):
            run("ninja", "-C", build, "-j", os.cpu_count())
            for program, arguments in RUNS.items():
                if not run(build / program, *arguments):
                    sys.exit(f"{program} printed nothing")
    print(f"fetched, and compiled {', '.join(sources.values())}")


if __name__ == "__main__":
    main()
