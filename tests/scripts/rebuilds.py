#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""What an edit compiles again, in a tiny project with Ballast's CMake modules and scripts, and with the real compiler, git and ccache."""
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness

FILES = {
    "CMakeLists.txt": """cmake_minimum_required(VERSION 4.4)
project(tiny LANGUAGES CXX)
include(cmake/options.cmake)
include(cmake/unity.cmake)
add_subdirectory(src)
""",
    "src/CMakeLists.txt": """file(GLOB sources CONFIGURE_DEPENDS *.cpp)
add_executable(tiny)
target_link_libraries(tiny ballast_options)
ballast_compile(tiny unit SOURCES ${sources})
""",
    "src/a.cpp": "int a() { return 1; }\n",
    "src/b.cpp": "int b() { return 10; }\n",
    "src/main.cpp": "#include <assert.h>\nint a();\nint b();\nint main() { assert(a() > 0); return a() + b(); }\n",
}
COMMIT = "git add . ':!build' && git -c user.name=test -c user.email=test@example.org -c commit.gpgsign=false commit -qm change"
BOTH_PARTS = {"unit", "unit-edited"}


class Rebuilds(unittest.TestCase):
    def setUp(self):
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        inherited = {name: value for name, value in os.environ.items() if not re.match("CCACHE_|GIT_|CMAKE_CXX_COMPILER_LAUNCHER", name)}
        self.environment = inherited | {"CCACHE_DIR": str(directory / "cache"), "LC_ALL": "C"}
        self.root = directory / "a checkout"
        for name in ("cmake", "scripts/support"):
            shutil.copytree(harness.ROOT / name, self.root / name)
        shutil.copy(harness.ROOT / "CMakePresets.json", self.root)
        (self.root / "src").mkdir()
        for name, text in FILES.items():
            (self.root / name).write_text(text)
        self.shell(f"git init -q && {COMMIT} && build release")

    def shell(self, line, status=0):
        done = subprocess.run(["bash", "-c", f". scripts/support/common.sh; {line}; exit"], cwd=self.root, env=self.environment,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        self.assertEqual(done.returncode, status, done.stdout)
        return done.stdout

    def edit(self, name, text):
        (self.root / "src" / name).write_text(text + "\n")

    def expect_build(self, parts, result):
        self.assertEqual(set(re.findall(r"Building CXX .*/([\w-]+)\.cpp\.o", self.shell("ninja -C build/release"))), parts)
        self.shell("build/release/bin/tiny", status=result)

    def test_edited_files_leave_their_unit_and_return_with_its_next_compilation(self):
        self.edit("a.cpp", "int a() { return 2; }")
        self.expect_build(BOTH_PARTS, 12)
        self.edit("a.cpp", "int a() { return 3; }")
        self.expect_build({"unit-edited"}, 13)
        self.edit("new.cpp", "int c() { return 0; }")
        self.expect_build({"unit-edited"}, 13)

        self.shell(COMMIT)
        self.expect_build(set(), 13)
        self.edit("b.cpp", "int b() { return 20; }")
        self.expect_build(BOTH_PARTS, 23)
        self.assertEqual(self.shell("cat build/release/joined/unit-edited.cpp"), '#include "b.cpp"\n')

        self.shell("rm build/release/joined/*.state")
        self.expect_build(BOTH_PARTS, 23)
        self.expect_build(set(), 23)

        self.shell("rm -rf .git")
        self.edit("a.cpp", "int a() { return 4; }")
        self.expect_build({"unit"}, 24)

    def test_no_error_is_hidden(self):
        self.edit("a.cpp", "")
        self.assertRegex(self.shell("build release", status=1), "undefined (symbol|reference)")
        self.edit("a.cpp", "int a() { return 1; }\nint b() { return 1; }")
        self.assertRegex(self.shell("build release", status=1), "duplicate symbol|multiple definition")
        self.edit("a.cpp", "int a() { return 0; }")
        self.assertIn("a() > 0", self.shell("build release; ulimit -c 0; build/release/bin/tiny", status=134))

        self.edit("a.cpp", "int a() { int spare; return 1; }")
        for step in ("true", "true", "ninja -C build/release clean"):
            self.assertIn("-Wunused-variable", self.shell(f"{step}; build release; show_warnings release", status=1))
        self.shell("git checkout -q src; build release; show_warnings release")
        self.assertIn("unknown", self.shell("find build -name unit.cpp.o.log -delete; show_warnings release", status=1))

    def test_an_edit_during_the_compilation_is_newer_than_the_object(self):
        compiler = "sh -c 'sleep 0.1; touch src/a.cpp a.o' compiler"
        self.shell(f"CCACHE_DISABLE=1 sh cmake/steps/compile.sh / {compiler} -o a.o; [[ -f a.o && src/a.cpp -nt a.o ]]")

    def test_nothing_is_compiled_twice(self):
        self.shell("export BALLAST_WERROR=ON CXXFLAGS=-O0; configure release BALLAST_TESTS=ON; configure optimized")
        self.expect_build(set(), 11)

        if not shutil.which("ccache"):
            self.skipTest("sharing objects between checkouts needs ccache")
        self.shell("git clone -q . ../some/clone && ccache --zero-stats")
        self.root = self.root.parent / "some/clone"
        counters = dict(line.split("\t") for line in self.shell("build release 2>/dev/null; ccache --print-stats").splitlines())
        self.assertEqual(int(counters["direct_cache_hit"]) + int(counters["preprocessed_cache_hit"]), len(BOTH_PARTS))

        # The cached list of dependencies must name the files of the clone.
        self.edit("a.cpp", "int a() { return 5; }")
        self.shell(COMMIT)
        self.expect_build({"unit"}, 15)


if __name__ == "__main__":
    harness.main()
