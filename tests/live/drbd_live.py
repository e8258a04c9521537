#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Tests the Ganeti tools on real DRBD and LVM, in the emulated machines of vm-cluster.

Exit status: 0 passed, 1 failed, 77 the cluster cannot run here."""
import argparse
import fnmatch
import os
import pathlib
import random
import sys
import time
from functools import partial

from drbd import allocation, crash, disks, drain, guide, rebalance, resume, volume_groups
from drbd.cluster import DIRECTORY, Cluster, Failure

SCENARIOS = {
    **{f"{name}-{event.__name__.replace('_', '-')}": partial(event, kind)
       for name, kind in (("script", drain.ByScript), ("exec", drain.ByExec))
       for event in (drain.manual_migration, drain.killed, drain.power_cut)},
    "crash": crash.recover,
    "disks": disks.change,
    "resume": resume.interrupt_tier_moves,
    "guide-source": partial(guide.follow, guide.install_programs),
    "guide-package": partial(guide.follow, guide.install_package),
    "allocation": allocation.allocate,
    "rebalance": rebalance.compare,
    "volume-groups": volume_groups.balance_without_file,
    "headroom": rebalance.headroom,
    "estimate": rebalance.estimate,
}


def passes(name, cluster, programs, seed):
    print(f"{name}, seed {seed}", flush=True)
    started = time.monotonic()
    try:
        cluster.wait_for_jobs()
        SCENARIOS[name](cluster, programs, random.Random(f"{name} {seed}"))
    except Failure as failure:
        print(f"FAILED  {name}: {failure}", flush=True)
        return False
    print(f"ok      {name} ({time.monotonic() - started:.0f} s)", flush=True)
    return True


def main():
    parser = argparse.ArgumentParser(description=__doc__, epilog="Scenarios: " + ", ".join(SCENARIOS))
    parser.add_argument("--bin", required=True, type=pathlib.Path, help="the programs; guide-package needs the bin directory of a build")
    parser.add_argument("--seed", type=int, default=random.randrange(10**6), help="default: a new one")
    parser.add_argument("--only", action="append", metavar="PATTERN", help="run the scenarios that match, such as 'exec-*'; repeatable")
    parser.add_argument("--keep", action="store_true", help="leave the cluster running; the next run uses it")
    args = parser.parse_args()
    for pattern in args.only or []:
        if not fnmatch.filter(SCENARIOS, pattern):
            parser.error(f"no scenario matches '{pattern}'; the scenarios are {', '.join(SCENARIOS)}")
    names = [name for name in SCENARIOS if any(fnmatch.fnmatch(name, pattern) for pattern in args.only or ["*"])]
    if os.geteuid() != 0:
        print("skipped: needs root (network namespace, chroot)")
        return 77
    cluster = Cluster()
    try:
        cluster.open()
        failed = [name for name in names if not passes(name, cluster, args.bin.absolute(), args.seed)]
    finally:
        if not args.keep:
            cluster.control("down")
    print(f"{len(names) - len(failed)} passed, {len(failed)} failed; {DIRECTORY}/commands.log has every command and its output")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
