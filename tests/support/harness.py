# SPDX-License-Identifier: BSD-2-Clause
"""What Python tests share: finding the programs, running them, reading a plan, and skipping with a reason.

    sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
    import harness

    class ScaleOut(unittest.TestCase):
        def test_has_steps(self):
            self.assertTrue(harness.plan("hfdb", "plan", "--current", FILE, "--set", "processCounts.storage=6")["steps"])

    if __name__ == "__main__":
        harness.main()

A script without unittest calls parse_args() instead of main().
"""
import argparse
import json
import os
import pathlib
import shlex
import subprocess
import sys
import unittest

import findings

ROOT = pathlib.Path(__file__).resolve().parents[2]
SKIPPED = 77  # CTest reports this exit status as a skipped test.
IS_LONG = bool(os.environ.get("BALLAST_LONG"))  # `scripts/check full` asks for all random seeds and the whole sweeps.
OPTIONS = argparse.Namespace(bin=ROOT / "build" / "release" / "bin")


def parse_args(parser=None):
    """Reads --bin and the options of `parser` into OPTIONS, and returns OPTIONS."""
    parser = parser or argparse.ArgumentParser()
    parser.add_argument("--bin", type=lambda path: pathlib.Path(path).resolve(), help="the directory of the programs (default: build/release/bin)")
    return parser.parse_args(namespace=OPTIONS)


def sample(items, step=10, offset=0):
    """Every `step`-th item of a sweep, and at least one, or all of them in the long form. Another `offset` gives other items."""
    items = list(items)
    return items if IS_LONG or not items else items[offset % min(step, len(items))::step]


def program(name):
    return OPTIONS.bin / name


def environment(changes=None):
    """The programs are on PATH, and the user's Ballast settings, kubeconfig and terminal width have no effect."""
    inherited = {name: value for name, value in os.environ.items() if name not in ("COLUMNS", "HTOOLS", "NO_COLOR", "GANETI_ROOTDIR")}
    path = f"{OPTIONS.bin}{os.pathsep}{os.environ['PATH']}"
    return inherited | {"PATH": path, "BALLAST_CONFIG": "", "KUBECONFIG": os.devnull} | (changes or {})


def run(name, *args, status=0, env=None, **options):
    """Runs one of the programs and returns its CompletedProcess, with the output as text.

    The test fails unless the exit status is `status`: a number, a tuple of numbers, or None for any.
    `env` adds to the environment. Other options, such as `cwd` and `input`, go to subprocess.run.
    """
    command = [str(word) for word in (program(name), *args)]
    streams = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE} | ({} if "input" in options else {"stdin": subprocess.DEVNULL})
    done = subprocess.run(command, env=environment(env), encoding="utf-8", check=False, **(streams | options))
    findings.note(done.stdout)
    if status is not None and done.returncode not in (status if isinstance(status, tuple) else (status,)):
        raise AssertionError(f"{shlex.join(command)} exited with {done.returncode}, expected {status}\n{done.stdout or ''}{done.stderr or ''}")
    return done


def plan(name, *args, status=(0, 3), **options):
    """Runs a program with --json and returns its plan or report. A blocked plan exits with 3, and is returned too."""
    return json.loads(run(name, *args, "--json", status=status, **options).stdout)


def as_saved_input(directory, desired):
    """Turns a written state of TiDB into a directory of kubectl ballast --save. Only there does an omitted object count as deleted."""
    (directory / "desired.yaml").write_text(pathlib.Path(desired).read_text())
    patterns = {"current": "current.*", "desired": "desired.*", "kube": "kube.*", "nodes": "nodes.*", "pvs": "pvs.*", "pd": "pd-*"}
    files = {role: sorted(path.name for path in directory.glob(pattern)) for role, pattern in patterns.items()}
    index = {"format": 1, "kind": "TidbCluster", "files": {role: names for role, names in files.items() if names}}
    (directory / "index.json").write_text(json.dumps(index))


def skip(reason):
    """Ends the script as skipped. The reason says what is missing and how to supply it."""
    print(f"skipped: {reason}")
    sys.exit(SKIPPED)


def main(parser=None):
    """Runs the script's unittest cases, or those that the command line names, and exits."""
    parser = parser or argparse.ArgumentParser()
    parser.add_argument("tests", nargs="*", metavar="CLASS[.TEST]")
    result = unittest.main(argv=[sys.argv[0], *parse_args(parser).tests], exit=False).result
    for reason in sorted({reason for _, reason in result.skipped}):
        print(f"skipped: {reason}")
    if not result.wasSuccessful() or not (result.testsRun or result.skipped):
        sys.exit(1)
    # Skipped classes and subtests are listed too, but testsRun does not count them.
    skipped_tests = sum(type(test).__module__ == "__main__" for test, _ in result.skipped)
    sys.exit(SKIPPED if result.testsRun <= skipped_tests else 0)
