#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Checks which files and lines scripts/support/lint.py selects after a move, in a temporary git repository."""
import contextlib
import os
import pathlib
import shutil
import sys
import tempfile
import unittest
from unittest import mock

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "scripts/support"))
import lint  # noqa: E402

LINES = 10
OLD_FILES = ("src/a/one.cpp", "tests/unit/one_test.cpp", "scripts/one.py", "scripts/one.sh")


def append(file, word, count=1):
    path = pathlib.Path(file)
    path.parent.mkdir(parents=True, exist_ok=True)
    with path.open("a") as content:
        content.writelines(f"{word} {number}\n" for number in range(count))


def move(old, new):
    os.renames(old, new)
    lint.git("add", "--all")


def commit():
    lint.git("add", "--all")
    lint.git("-c", "user.name=Test", "-c", "user.email=test@example.org", "commit", "--message=Change")
    return lint.git("rev-parse", "HEAD")[0]


def release():
    os.environ["BALLAST_BASE"] = commit()


def selected(linter):
    """The runs of lines of each selected file, or None for the whole file."""
    lint.former_paths.cache_clear()
    files, lines = lint.selection(linter, False)
    return {file: lines.get(file) for file in files}


class Moves(unittest.TestCase):
    def setUp(self):
        # A git hook sets variables that would lead git to the real repository.
        variables = {"PATH": os.environ["PATH"], "GIT_CONFIG_NOSYSTEM": "1"}
        self.enterContext(mock.patch.dict(os.environ, variables, clear=True))
        self.enterContext(contextlib.chdir(self.enterContext(tempfile.TemporaryDirectory())))
        lint.git("init")
        for file in OLD_FILES:
            append(file, file, LINES)
        release()
        lint.BEFORE_CHECKS = lint.REGROUPING = os.environ["BALLAST_BASE"]

    def test_a_move_alone_selects_nothing(self):
        append("src/a/one.cpp", "released")
        append("src/a/two.cpp", "released", LINES)
        release()
        for file in (*OLD_FILES, "src/a/two.cpp"):
            move(file, "/moved/".join(os.path.split(file)))
        self.assertEqual([selected(linter) for linter in ("tidy", "python", "shell")], [{}] * 3)
        commit()
        self.assertEqual([selected(linter) for linter in ("tidy", "python", "shell")], [{}] * 3)

    def test_old_lines_stay_exempt_after_a_large_edit_and_two_moves(self):
        append("src/a/one.cpp", "a much longer line than the old ones", 3 * LINES)
        release()
        move("src/a/one.cpp", "src/a/b/one.cpp")
        commit()
        move("src/a/b/one.cpp", "src/a/c/first.cpp")
        append("src/a/c/first.cpp", "edit")
        self.assertEqual(selected("tidy"), {"src/a/c/first.cpp": [[LINES + 1, 4 * LINES + 1]]})

    def test_a_moved_file_is_linted_if_it_was_new_or_edited(self):
        for file in ("src/a/two.cpp", "tests/unit/two_test.cpp", "scripts/two.py", "scripts/one.sh"):
            append(file, file, LINES)
            commit()
            move(file, "/moved/".join(os.path.split(file)))
        self.assertEqual(selected("tidy"), {"src/a/moved/two.cpp": None, "tests/unit/moved/two_test.cpp": None})
        self.assertEqual(selected("python"), {"scripts/moved/two.py": None})
        self.assertEqual(selected("shell"), {"scripts/moved/one.sh": None})

    def test_old_lines_of_both_headers_stay_exempt_after_their_merge(self):
        append("include/ballast/a/one.hpp", "public", LINES)
        append("src/a/one.hpp", "private", LINES)
        release()
        lint.REGROUPING = os.environ["BALLAST_BASE"]
        os.remove("include/ballast/a/one.hpp")
        append("src/a/one.hpp", "public", LINES)
        append("src/a/one.hpp", "edit")
        commit()
        self.assertEqual(selected("tidy"), {"src/a/one.hpp": [[2 * LINES + 1, 2 * LINES + 1]]})

    def test_another_file_at_the_old_path_is_new(self):
        move("src/a/one.cpp", "src/a/b/one.cpp")
        commit()
        append("src/a/one.cpp", "other")
        self.assertEqual(selected("tidy"), {"src/a/one.cpp": None})


if __name__ == "__main__":
    if not shutil.which("git"):
        print("skipped: git is not installed")
        sys.exit(77)
    unittest.main()
