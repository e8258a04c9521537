# SPDX-License-Identifier: BSD-2-Clause
"""The base class and main function of tests that run the tools against a FakeMaster."""
import argparse
import contextlib
import os
import pathlib
import subprocess
import tempfile
import unittest

import packaged
import servers

HTOOLS = packaged.htools()


class MasterTest(unittest.TestCase):
    bin = pathlib.Path()

    def setUp(self):
        folder = tempfile.TemporaryDirectory(prefix="master-")
        self.addCleanup(folder.cleanup)
        self.work = pathlib.Path(folder.name)
        # GANETI_ROOTDIR keeps the tools away from the socket and the configuration of a real master on this machine.
        self.environment = {"PATH": os.environ["PATH"], "LC_ALL": "C.UTF-8", "BALLAST_CONFIG": "", "GANETI_ROOTDIR": str(self.work),
                            "BALLAST_STOP_FILE": str(self.work / "stop"), "BALLAST_INTERVAL": "0"}
        self.process = None

    def run_tool(self, tool, *words, master=None, htools=False, stdout=subprocess.PIPE):
        """With `master`, the tool gets -L. While it runs, it is self.process. `htools` runs Debian's program instead of ours."""
        socket = self.work / "luxi"
        socket.unlink(missing_ok=True)
        command = [HTOOLS if htools else self.bin / tool, *([f"-L{socket}"] if master else []), *words]
        with servers.luxi(socket, master.luxi) if master else contextlib.nullcontext(), \
                subprocess.Popen(command, cwd=self.work, env={**self.environment, "HTOOLS": tool}, text=True, stdin=subprocess.DEVNULL,
                                 stdout=stdout, stderr=subprocess.PIPE) as self.process:
            try:
                output, errors = self.process.communicate(timeout=300)
            finally:
                self.process.kill()
        return subprocess.CompletedProcess(command, self.process.returncode, output, errors)

    def succeed(self, tool, *words, **options):
        done = self.run_tool(tool, *words, **options)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--bin", type=pathlib.Path, required=True)
    args, rest = parser.parse_known_args()
    MasterTest.bin = args.bin.resolve()
    result = unittest.main(argv=["test", *rest], exit=False).result
    for _, reason in result.skipped:
        print(f"skipped: {reason}")
    raise SystemExit(not result.wasSuccessful())
