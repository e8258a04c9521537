#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""fetch_content.py BUILD_DIR [--whole]: a project fetches Ballast from a local git URL, builds against it and runs.

The project links Ballast::plan. With --whole it also builds examples/embed, which compiles all Ganeti libraries and takes minutes.
"""
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
PROJECT = """cmake_minimum_required(VERSION 3.25)
project(user LANGUAGES CXX)
enable_testing()
include(FetchContent)
FetchContent_Declare(ballast GIT_REPOSITORY file://{repository} GIT_TAG main)
FetchContent_MakeAvailable(ballast)
add_executable(user main.cpp)
target_link_libraries(user PRIVATE Ballast::plan)
target_compile_options(user PRIVATE -Werror)
add_executable(embed EXCLUDE_FROM_ALL ${{ballast_SOURCE_DIR}}/examples/embed/main.cpp)
target_link_libraries(embed PRIVATE {embed_libraries})
"""
# The cast is an error if Ballast's warning flags leak into the project.
MAIN = """#include <ballast/plan/plan.hpp>
#include <iostream>
int main(int argc, char**) { std::cout << to_string(ballast::plan::Outcome::Changes) << (long)argc; }
"""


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
    libraries = " ".join(re.findall(r"Ballast::\w+", (ROOT / "examples/embed/CMakeLists.txt").read_text()))
    with tempfile.TemporaryDirectory() as name:
        project = pathlib.Path(name)
        make_repository(project / "repository")
        (project / "CMakeLists.txt").write_text(PROJECT.format(repository=project / "repository", embed_libraries=libraries))
        (project / "main.cpp").write_text(MAIN)
        build = project / "build"
        run("cmake", "-S", project, "-B", build, "-G", "Ninja", f"-DCMAKE_CXX_COMPILER={compiler}")
        run("cmake", "--build", build)
        if (output := run(build / "user")) != "changes1":
            sys.exit(f"the program printed {output!r}")
        if list(build.rglob("libballast_tidb*")) or list(build.glob("CPack*")):
            sys.exit("the project built or packaged parts of Ballast that it does not use")
        if "--whole" in sys.argv:
            run("cmake", "--build", build, "--target", "embed")
            print(run(build / "embed", ROOT / "data/ganeti/office.data"))
    print("fetched, built and run")


if __name__ == "__main__":
    main()
