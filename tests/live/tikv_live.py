#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Performs htidb's plans on a real TiKV while a client writes and reads, and compares the verdicts and health reports with the outcomes.

Each scenario runs in namespaces of its own, with loopback as its only network. In tikv/, scenario.py draws it, stage.py sets it up, perform.py
acts as the operator, trial.py records what happens, and judge.py compares that with htidb.

Exit status: 0 the targets are met, 1 they are missed, 77 TiKV cannot run here."""
import argparse
import concurrent.futures
import dataclasses
import json
import os
import pathlib
import random
import subprocess
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "operator"))
import harness
from fdb import recording
from tikv import judge, scenario, servers, trial

TIMEOUT_SECONDS = 1800


def check_machine():
    servers.require_programs()
    if os.geteuid() != 0 or not os.path.exists("/dev/loop-control"):
        harness.skip("needs root and loop devices, for the volumes of the stores.")
    if not servers.find_program("mkfs.xfs"):
        harness.skip("needs mkfs.xfs. Install the package xfsprogs.")
    servers.require_namespaces()


def run_in_namespaces(seed, options):
    with tempfile.TemporaryDirectory(prefix="ballast-tikv-") as root, open(options.timelines / f"{seed}.txt", "w") as timeline:
        command = [*servers.UNSHARE, sys.executable, __file__, f"--bin={options.bin}", f"--seed={seed}", f"--inside={root}"]
        try:
            return json.loads(subprocess.check_output(command, stderr=timeline, timeout=TIMEOUT_SECONDS))
        except subprocess.TimeoutExpired:
            error = f"no outcome within {TIMEOUT_SECONDS} s"
        except subprocess.CalledProcessError as failure:
            error = f"exit status {failure.returncode}"
    return {"scenario": dataclasses.asdict(scenario.draw(seed)), "error": error}


def run_all(options):
    judgements = []
    pool = concurrent.futures.ThreadPoolExecutor(options.jobs)
    try:
        for done in concurrent.futures.as_completed([pool.submit(run_in_namespaces, options.seed + index, options) for index in range(options.count)]):
            if options.record:
                recording.write(options.record, [done.result()], mode="a" if judgements else "w")
            judgements.append(judge.Judgement(done.result()))
            print(judgements[-1], flush=True)
    finally:
        pool.shutdown(cancel_futures=True)
    if options.record:
        # One stream compresses much better than one for each record.
        recording.write(options.record, recording.read(options.record))
    return judgements


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=random.randrange(10**6), help="the first seed (default: a new one)")
    parser.add_argument("--count", type=int, default=judge.FULL_RUN, help="the number of consecutive seeds (default: %(default)s)")
    parser.add_argument("--jobs", type=int, default=min(2 * os.cpu_count(), 8), help="scenarios at a time, with 2 GiB of memory each (default: %(default)s)")
    parser.add_argument("--record", type=pathlib.Path, metavar="FILE",
                        help="write the inputs and outcomes for tests/operator/tikv_outcomes_test.py; compressed if the name ends in .xz")
    parser.add_argument("--timelines", type=pathlib.Path, metavar="DIR", default=harness.ROOT / "build" / "tikv-timelines",
                        help="where to write each scenario's steps and last log lines (default: build/tikv-timelines)")
    parser.add_argument("--inside", type=pathlib.Path, help=argparse.SUPPRESS)
    options = harness.parse_args(parser)
    if options.count < 1 or options.jobs < 1:
        parser.error("--count and --jobs must be at least 1")
    if options.inside:
        # The scenario mounts over /etc/hosts, which must stay private to it.
        if os.getpid() != 1:
            parser.error("--inside works only in the namespaces that the test creates")
        print(json.dumps(trial.run(scenario.draw(options.seed), options.inside)))
        return 0
    check_machine()
    options.timelines.mkdir(parents=True, exist_ok=True)
    print(f"TiKV {servers.installed_version()}, seeds {options.seed} to {options.seed + options.count - 1}, timelines in {options.timelines}", flush=True)
    judgements = run_all(options)
    print(f"{sum(one.record.get('cpu_seconds', 0) for one in judgements)} CPU seconds")
    return 0 if judge.summarize(judgements) else 1


if __name__ == "__main__":
    sys.exit(main())
