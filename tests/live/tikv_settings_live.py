#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Restarts a real TiKV with random edits of its settings, reads and writes, and compares the outcomes with htidb's verdicts.

No edit that fails may be "Safe", and at most 2 % of those that work may be stopped.
In the stored recording, an edit that works must be "Safe", unless tikv_settings/judge.py lists it.
Exit status: 0 the targets are met, 1 they are missed, 77 TiKV cannot run here."""
import argparse
import concurrent.futures
import json
import pathlib
import random
import subprocess
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "operator"))
import harness
from tikv import servers
from tikv_settings import edits, judge, store


def run_job(options, job, directory):
    with store.created(directory / str(job)) as subject:
        server, config = subject.prepare(store.BASE)
        failure = subject.failure_with(store.BASE)
        assert failure is None, f"the store fails without an edit: {failure}"
        trials = {}
        for number in range(job, options.count, options.jobs):
            edit = edits.Draw(config, f"{options.seed}/{number}").edit()
            failure = subject.failure_with(store.BASE | edit["set"])
            trials[number] = edit | {"failure": failure and failure.rpartition("config.toml, err ")[2][:160]}
            print(number, json.dumps(trials[number]), file=sys.stderr)
        return server, trials


def run(options, directory):
    """Returns the lines of a recording: the server, and then the trials."""
    print(f"seed {options.seed}", flush=True)
    servers.enable_loopback()
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        jobs = list(pool.map(lambda job: run_job(options, job, directory), range(options.jobs)))
    lines = [jobs[0][0] | {"seed": options.seed}, *(jobs[number % options.jobs][1][number] for number in range(options.count))]
    if options.record:
        options.record.write_text("".join(json.dumps(line) + "\n" for line in lines))
    return lines


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=random.randrange(10**6), help="the seed of the edits (default: random)")
    parser.add_argument("--count", type=int, default=200, help="the number of edits of a live run (default: 200)")
    parser.add_argument("--jobs", type=int, default=1, help="the number of stores that run at once (default: 1)")
    parser.add_argument("--record", type=pathlib.Path, metavar="FILE", help="write the edits and their outcomes")
    parser.add_argument("--replay", type=pathlib.Path, metavar="FILE", help="judge recorded outcomes, without a server")
    parser.add_argument("--isolated", action="store_true", help=argparse.SUPPRESS)
    options = harness.parse_args(parser)
    if not (options.replay or options.isolated):
        servers.require_programs()
        servers.require_namespaces()
        return subprocess.call([*servers.UNSHARE, sys.executable, __file__, "--isolated", *sys.argv[1:]])
    with tempfile.TemporaryDirectory(prefix="tikv-settings-") as name:
        directory = pathlib.Path(name)
        server, *trials = map(json.loads, options.replay.read_text().splitlines()) if options.replay else run(options, directory)
        is_stored = options.replay is not None and options.replay.samefile(judge.RECORDING)
        return 0 if judge.report(server, trials, directory, is_stored) else 1


if __name__ == "__main__":
    sys.exit(main())
