#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""bench_threads.py --bin DIR [--runs N] [WORK...]: wall seconds of hbal at 1000x10000 with one thread and with two, the least of five
runs each, as a Markdown table. WORK is that of --search-steps, 0 the step-by-step plan. It needs two cores with nothing else to do.
"""
import os
import sys
import tempfile
import time

import measured
from bench_hbal import generate


def timed(command):
    started = time.monotonic()
    output = measured.run(command).output
    return time.monotonic() - started, output


def main():
    parser = measured.parser(__doc__, 600)
    parser.add_argument("--runs", type=int, default=5)
    parser.add_argument("work", nargs="*", type=int, default=[0, 40_000_000])
    args = parser.parse_args()
    print("| 1000x10000 | one thread, wall s | two threads | share |\n|---|---|---|---|")
    with tempfile.NamedTemporaryFile(suffix=".data") as file:
        generate("1000x10000", file.name)
        for work in args.work:
            how = [f"--search-steps={work}"] if work else []
            command = [os.path.join(args.bin, "hbal"), "-t", file.name, *how]
            (one, plan), (two, other) = (min(timed([*command, f"--threads={n}"]) for _ in range(args.runs)) for n in (1, 2))
            if plan != other:
                sys.exit("bench: the plan depends on the threads")
            print(f"| {f'`{how[0]}`' if how else 'step by step'} | {one:.2f} | {two:.2f} | {two / one:.2f} |", flush=True)


if __name__ == "__main__":
    main()
