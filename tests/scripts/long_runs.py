#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Long runs: time limits, closed pipes, the progress line, and the note about the slow search. No test here measures time. A run that
must stop is given a job that would take days, and TIMEOUT only keeps a failure from hanging."""
import argparse
import json
import os
import pathlib
import pty
import select
import subprocess
import sys
import tempfile

MAKE_CLUSTER = pathlib.Path(__file__).resolve().parents[1] / "bench/make_cluster.py"
TIMEOUT = 300


def cluster(folder, nodes, *options):
    path = folder / "cluster.data"
    path.write_bytes(subprocess.check_output([sys.executable, MAKE_CLUSTER, str(nodes), str(10 * nodes), *options]))
    return path


def plan_of(tools, path, *options):
    run = subprocess.run([tools / "hbal", "-t", path, "--json", *options], capture_output=True, text=True, check=True)
    return json.loads(run.stdout), run.stderr


def run_into_closed_pipe(command):
    reader, writer = os.pipe()
    os.close(reader)
    try:
        subprocess.run(command, stdout=writer, check=True, timeout=TIMEOUT)
    finally:
        os.close(writer)


def time_limit_cuts_the_greedy_plan(tools, folder):
    path = cluster(folder, 20)
    whole, cut = plan_of(tools, path)[0], plan_of(tools, path, "--search=0.000000001")[0]
    assert 0 < len(cut["steps"]) < len(whole["steps"])
    assert all(a["subject"] == b["subject"] and a["to"] == b["to"] for a, b in zip(cut["steps"], whole["steps"], strict=False))
    assert any("incomplete" in note["text"] for note in cut["notes"])


def time_limit_holds_on_a_large_cluster(tools, folder):
    """The whole greedy plan has thousands of steps. After the limit, neither it nor the lower bound is continued."""
    loads = folder / "loads"
    path = cluster(folder, 1000, "--varied", "--loads", loads)
    output = subprocess.check_output([tools / "hbal", "-t", path, "-U", loads, "--search=0.000000001"], text=True)
    assert "Solution length=8\n" in output and "this plan is incomplete" in output, output
    assert "within 8 steps" not in output, output


def closed_pipe_stops_the_greedy_plan(tools, folder):
    """With mixed exclusive storage the slow search is used, so the whole plan would take hours."""
    path = cluster(folder, 300, "--exclusive")
    path.write_text(path.read_text().replace("|48||Y|", "|48||N|", 1))
    for options in ([], ["--json"]):
        run_into_closed_pipe([tools / "hbal", "-t", path, *options])


def closed_pipe_stops_a_search(tools, folder):
    run_into_closed_pipe([tools / "hbal", "-t", cluster(folder, 20), "--search-steps=1000000000000"])


def closed_pipe_leaves_files_complete(tools, folder):
    path, saved = cluster(folder, 20), folder / "plan.json"
    run_into_closed_pipe([tools / "hbal", "-t", path, "--save-plan", saved])
    assert len(json.loads(saved.read_text())["steps"]) == len(plan_of(tools, path)[0]["steps"])


def expect_on_a_terminal(command, text):
    terminal, device = pty.openpty()
    seen = b""
    with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=device) as run:
        while text not in seen and select.select([terminal], [], [], TIMEOUT)[0]:
            seen += os.read(terminal, 4096)
        run.terminate()
    os.close(terminal)
    os.close(device)
    assert text in seen, seen


def silent_work_shows_on_a_terminal(tools, folder):
    expect_on_a_terminal([tools / "hsqueeze", "-t", cluster(folder, 1000, "--kind", "light")], b"hsqueeze: working")
    expect_on_a_terminal([tools / "hbal", "-t", cluster(folder, 20), "--minimize=time", "--search-steps=100000000"], b" % done")


def verbose_names_the_slow_search(tools, folder):
    path = cluster(folder, 6, "--exclusive")
    assert "slow search" not in plan_of(tools, path, "-v")[1]
    path.write_text(path.read_text().replace("|48||Y|", "|48||N|", 1))
    assert "slow search for all moves: only one of the nodes node1.example.com and node2.example.com" in plan_of(tools, path, "-v")[1]
    assert "slow search" not in plan_of(tools, path)[1]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", required=True, type=pathlib.Path)
    tools = parser.parse_args().bin.resolve()
    for test in (time_limit_cuts_the_greedy_plan, time_limit_holds_on_a_large_cluster, closed_pipe_stops_the_greedy_plan,
                 closed_pipe_stops_a_search, closed_pipe_leaves_files_complete, verbose_names_the_slow_search, silent_work_shows_on_a_terminal):
        with tempfile.TemporaryDirectory() as folder:
            test(tools, pathlib.Path(folder))
        print(f"{test.__name__}: passed", flush=True)


if __name__ == "__main__":
    main()
