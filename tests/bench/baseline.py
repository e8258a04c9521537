# SPDX-License-Identifier: BSD-2-Clause
"""Compares the CPU time of a command with that of the same command of another build."""
import math
import os
import pathlib
import sys
from concurrent.futures import ThreadPoolExecutor

# Short commands are repeated until both builds together have used about this many CPU seconds.
SECONDS = 1
MOST_PAIRS = 30


def run_together(commands, run):
    """The speed of a virtual machine changes within seconds. Processes that share one core all see the same speed."""
    core = {max(os.sched_getaffinity(0))}
    with ThreadPoolExecutor(len(commands), initializer=os.sched_setaffinity, initargs=(0, core)) as pool:
        return list(pool.map(run, commands))


def compare(command, directory, run):
    """Prints the ratio to standard error, and returns the first result of `command`. `run` returns None if a command fails."""
    other = [pathlib.Path(directory) / pathlib.Path(command[0]).name, *command[1:]]
    pairs = [run_together([command, other], run)]
    if all(pairs[0]):
        count = min(MOST_PAIRS, math.ceil(SECONDS / (0.001 + sum(one.cpu for one in pairs[0]))))
        # The process that starts first warms the caches for the other, so they take turns.
        pairs += [run_together([command, other], run) if turn % 2 == 0 else run_together([other, command], run)[::-1] for turn in range(1, count)]
    if not all(map(all, pairs)):
        result = f"unknown ({'the baseline' if all(ours for ours, _ in pairs) else 'this build'} failed or exceeded the limit)"
    else:
        ours, theirs = (sum(one.cpu for one in runs) / len(pairs) for runs in zip(*pairs, strict=True))
        result = f"{ours / theirs:.2f} ({ours:.3f} s, baseline {theirs:.3f} s)"
    print(f"CPU ratio {result}:", *(os.path.basename(word) for word in command), file=sys.stderr, flush=True)
    return pairs[0][0]
