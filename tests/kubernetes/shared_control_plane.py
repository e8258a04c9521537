#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""CI's tests on a real control plane: starts one, and runs the short form of each test on it.

Exit status 77 means that the control plane cannot be installed here.
"""
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import control_plane
import harness
from server import HERE

# A roll takes all nodes and namespaces, so it needs the empty cluster. The others mind only their own objects.
TESTS = ("roll_test.py", "run.py canaries", "pod_edits_test.py", "pending_test.py", "admission_test.py")


def main():
    options = harness.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    failed = []
    with tempfile.TemporaryDirectory(prefix="ballast-kubernetes-") as name, control_plane.running(pathlib.Path(name)):
        # Each long form is a test of its own.
        environment = os.environ | {control_plane.SHARED_VARIABLE: name, "BALLAST_LONG": ""}
        for test in TESTS:
            script, *words = test.split()
            start = time.monotonic()
            status = subprocess.run([sys.executable, HERE / script, "--bin", options.bin, *words], env=environment, check=False).returncode
            print(f"{test}: exit status {status} after {time.monotonic() - start:.0f} s", flush=True)
            if status:
                failed.append(test)
    print(f"failed: {', '.join(failed)}" if failed else f"all {len(TESTS)} tests pass")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
