#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Performs hfdb's plans on a real FoundationDB while a client commits and reads, and compares the verdicts with the outcomes.

Exit status: 0 the targets are met, 1 they are missed, 77 FoundationDB cannot run here."""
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
import harness
from fdb import judge, recording, scenario, servers, trial

TIMEOUT_SECONDS = 1800


def check_machine():
    if not (servers.find_program("fdbserver") and servers.find_program("fdbcli") and servers.find_library()):
        harness.skip("needs fdbserver, fdbcli and libfdb_c.so of FoundationDB 7.3. Install the packages foundationdb-clients and foundationdb-server "
                     "from https://github.com/apple/foundationdb/releases. The test does not use the service that they start.")
    if not (servers.find_program("ip") and servers.find_program("unshare")):
        harness.skip("needs ip and unshare. Install the packages iproute2 and util-linux.")
    if subprocess.run([*servers.UNSHARE, "true"], check=False).returncode:
        harness.skip("cannot create network, mount and PID namespaces. Run the test as root.")


def run_in_namespaces(seed, options):
    with tempfile.TemporaryDirectory(prefix="ballast-fdb-") as root, open(options.timelines / f"{seed}.txt", "w") as timeline:
        command = [*servers.UNSHARE, sys.executable, __file__, f"--bin={options.bin}", f"--seed={seed}", f"--inside={root}", f"--images={options.images}"]
        try:
            return json.loads(subprocess.check_output(command, stderr=timeline, timeout=TIMEOUT_SECONDS))
        except subprocess.TimeoutExpired:
            error = f"no outcome within {TIMEOUT_SECONDS} s"
        except subprocess.CalledProcessError as failure:
            error = f"exit status {failure.returncode}"
    return {"scenario": dataclasses.asdict(scenario.draw(seed)), "error": error}


def run_all(options):
    records = []
    pool = concurrent.futures.ThreadPoolExecutor(options.jobs)
    # A drain that lasts until its deadline takes most of the run's time, so it starts first.
    seeds = sorted(range(options.seed, options.seed + options.count), key=lambda seed: scenario.draw(seed).absence != "deadline")
    try:
        for done in concurrent.futures.as_completed([pool.submit(run_in_namespaces, seed, options) for seed in seeds]):
            records.append(done.result())
            print(judge.describe(records[-1]), flush=True)
            if options.record:
                recording.write(options.record, records[-1:], mode="a" if len(records) > 1 else "w")
    finally:
        pool.shutdown(cancel_futures=True)
    if options.record:
        # One stream compresses much better than one for each record.
        recording.write(options.record, recording.read(options.record))
    return records


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=random.randrange(10**6), help="the first seed (default: a new one)")
    parser.add_argument("--count", type=int, default=judge.FULL_RUN, help="the number of consecutive seeds (default: %(default)s)")
    parser.add_argument("--jobs", type=int, default=min(3 * os.cpu_count(), 8), help="scenarios at a time, with 1 GiB of memory each (default: %(default)s)")
    parser.add_argument("--record", type=pathlib.Path, metavar="FILE", help="write the inputs and outcomes; compressed if the name ends in .xz")
    parser.add_argument("--timelines", type=pathlib.Path, metavar="DIR", default=harness.ROOT / "build" / "fdb-timelines",
                        help="where to write each scenario's steps and disk usage (default: build/fdb-timelines)")
    parser.add_argument("--inside", type=pathlib.Path, help=argparse.SUPPRESS)
    parser.add_argument("--images", type=pathlib.Path, metavar="DIR", help="keep the loaded disks for later runs; empty it if scale.py changes")
    options = harness.parse_args(parser)
    if options.count < 1 or options.jobs < 1:
        parser.error("--count and --jobs must be at least 1")
    if options.inside:
        print(json.dumps(trial.run(scenario.draw(options.seed), options.inside, options.images, sys.stderr)), flush=True)
        os._exit(0)  # A stalled client never returns from the library.
    check_machine()
    options.timelines.mkdir(parents=True, exist_ok=True)
    print(f"FoundationDB {servers.installed_version()}, seeds {options.seed} to {options.seed + options.count - 1}, timelines in {options.timelines}",
          flush=True)
    with tempfile.TemporaryDirectory(prefix="ballast-fdb-images-") as images:
        options.images = options.images or pathlib.Path(images)
        options.images.mkdir(parents=True, exist_ok=True)
        records = run_all(options)
    print(f"{sum(record.get('cpu_seconds', 0) for record in records)} CPU seconds")
    return 0 if judge.summarize(records) else 1


if __name__ == "__main__":
    sys.exit(main())
