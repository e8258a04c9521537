#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Runs hbal in every way that starts threads, for `scripts/check tsan`. ThreadSanitizer reports a race through the exit status."""
import argparse
import os
import pathlib
import pty
import subprocess
import sys
import tempfile

MAKE_CLUSTER = pathlib.Path(__file__).resolve().parents[1] / "bench/make_cluster.py"
# Options of make_cluster.py, and of hbal. The greedy search starts a thread for each 1,500 instances.
CASES = [
    ("40 4600", "--threads=3 -l 12"),
    ("40 3100 --kind mixed --storage --racks 3", "--threads=2 -l 8"),
    ("40 3100 --varied --exclusive --loads loads", "--threads=2 -l 8 -U loads -O node1.example.com"),
    ("12 120", "--threads=2 --search-steps=30000"),
    # With a time limit, both threads read the clock. The progress line of the terminal has a thread of its own.
    ("12 120 --kind mixed --storage --racks 3", "--threads=2 --search=20"),
]


def run_on_a_terminal(command, folder):
    """Returns the exit status and all output."""
    terminal, device = pty.openpty()
    output = b""
    with subprocess.Popen(command, cwd=folder, stdout=device, stderr=device) as run:
        os.close(device)
        try:
            while chunk := os.read(terminal, 4096):
                output += chunk
        except OSError:  # Linux reports the end of a terminal as an error.
            pass
    os.close(terminal)
    return run.returncode, output.decode()


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--hbal", required=True, type=pathlib.Path)
    hbal = parser.parse_args().hbal.absolute()
    if b"__tsan_init" not in hbal.read_bytes():
        sys.exit(f"{hbal} was not built with ThreadSanitizer")
    for shape, options in CASES:
        with tempfile.TemporaryDirectory() as folder:
            cluster = subprocess.check_output([sys.executable, MAKE_CLUSTER, *shape.split()], cwd=folder)
            pathlib.Path(folder, "cluster.data").write_bytes(cluster)
            status, output = run_on_a_terminal([hbal, "-t", "cluster.data", *options.split()], folder)
        if status != 0 or "Solution length=" not in output:
            sys.exit(f"{output}\nhbal {options} failed with status {status} on the cluster {shape}")
        print(f"hbal {options}: no race", flush=True)


if __name__ == "__main__":
    main()
