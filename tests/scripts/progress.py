#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""A long command shows its progress, an estimate follows the machine, and a build stays within the memory."""
import os
import pathlib
import pty
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness

# The loop of report_progress reads the clock after each line, so a `read` that moves the clock replaces the wait.
START = """. scripts/support/common.sh
read() { builtin read "$@"; local status=$?; SECONDS=$((SECONDS + 20)); return $status; }
build() { printf '[1/9] a\\n[2/9] b\\n[3/9] c\\nerror: no end'; return "$1"; }
"""


def shell(line, **streams):
    return subprocess.run(["bash", "-c", START + line, "run"], cwd=harness.ROOT, env=os.environ | {"TERM": "xterm"}, text=True, check=False, **streams)


class Progress(unittest.TestCase):
    def test_a_pipe_gets_a_line_now_and_then(self):
        done = shell("with_progress build 0", capture_output=True)
        self.assertEqual((done.returncode, done.stdout), (0, ""))
        self.assertRegex(done.stderr, r"\A(run: running for \d+ min \d\d s(, steps left: [678])?\n)+\Z")
        self.assertIn("steps left", done.stderr)

    def test_a_terminal_gets_one_line_that_is_erased(self):
        ours, theirs = pty.openpty()
        self.addCleanup(os.close, ours)
        self.addCleanup(os.close, theirs)
        self.assertEqual(shell("with_progress build 0", stderr=theirs).returncode, 0)
        os.write(theirs, b"end")
        shown = b""
        while not shown.endswith(b"end"):
            shown += os.read(ours, 4096)
        self.assertRegex(shown.decode(), r"\A(\rrun: running [^\n\r]+\x1b\[K){3,}\r\x1b\[Kend\Z")

    def test_a_failure_shows_the_whole_output(self):
        done = shell("with_progress build 7; echo unreachable", capture_output=True)
        self.assertEqual((done.returncode, done.stdout), (1, ""))
        self.assertTrue(done.stderr.endswith("[1/9] a\n[2/9] b\n[3/9] c\nerror: no end"), done.stderr)

    def test_an_estimate_scales_with_the_machine_and_the_jobs(self):
        for factor, jobs, minutes in ((1, 1, 10), (3, 1, 30), (3, 2, 15)):
            done = shell(f"probe_ms() {{ echo $(({factor} * reference_probe_ms)); }}; minutes 600 {jobs}", capture_output=True)
            self.assertEqual(done.stdout, f"{minutes}\n")
        self.assertGreater(int(shell("probe_ms", capture_output=True).stdout), 0)


class Memory(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def result_of(self, call):
        script = self.directory / "script.cmake"
        script.write_text(f'include("{harness.ROOT}/cmake/jobs.cmake")\n{call}\nmessage("${{result}}")\n')
        return int(subprocess.run(["cmake", "-P", script], capture_output=True, text=True, check=True).stderr)

    def test_jobs(self):
        self.assertEqual([self.result_of(f"ballast_compile_jobs(result {mib})") for mib in (512, 4096, 7900, 16000)], [1, 1, 2, 4])

    def test_a_container_has_the_memory_of_its_cgroup(self):
        call = f'ballast_memory(result "{self.directory}")'
        machine = self.result_of(call)
        (self.directory / "memory").mkdir()
        for name, unlimited in (("memory.max", "max"), ("memory/memory.limit_in_bytes", "9223372036854771712")):
            for limit, mib in ((300 << 20, 300), (unlimited, machine)):
                (self.directory / name).write_text(f"{limit}\n")
                self.assertEqual(self.result_of(call), mib)


if __name__ == "__main__":
    harness.main()
