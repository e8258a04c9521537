# SPDX-License-Identifier: BSD-2-Clause
"""Two nodes are full and two are new. `compare` balances them with htools and with --minimize=time, `headroom` with --minimize=cost,
and `estimate` times the default plan."""
import json
import time

from . import guide
from .cluster import PATIENCE_S, name_of, number_of, require, say, snapshot_rows
from .drain import is_in_sync

HTOOLS_HBAL = "/usr/bin/hbal"
INSTANCES = 4
DISK_MIB = (16, 16, 32, 64, 128)
# Emulation makes every job slow. The copies are throttled so that, as on real machines, they take a good part of the time.
RESYNC_KIB_PER_S = 1024
DEFAULT_KIB_PER_S = 61440
# At this rate, each copy takes at least twice as long as the rest of its command.
TIMED_DISK_MIB = (64, 96, 128, 160)


def throttle(cluster):
    # DRBD 8.4 keeps to resync-rate only without its controller, and existing devices would keep their old rate.
    cluster.must(f"gnt-cluster modify -D 'drbd:metavg=xenvg,dynamic-resync=false,resync-rate={RESYNC_KIB_PER_S},disk-custom=--c-plan-ahead 0'")


def create(cluster, programs, sizes):
    cluster.clear()
    guide.prepare(cluster, programs)
    throttle(cluster)
    for number, mib in enumerate(sizes):
        nodes = f"{name_of(1 + number % 2)}:{name_of(2 - number % 2)}"
        done = cluster.add_instance(f"instance{number + 1}", f"--no-wait-for-sync -t drbd --disk 0:size={mib} -n {nodes}")
        require(done.status == 0, str(done))
    placement, limit = cluster.placement(), time.monotonic() + PATIENCE_S
    while not is_in_sync(cluster, placement):
        require(time.monotonic() < limit, f"the new mirrors are {cluster.mirrors()}")
        time.sleep(5)


def restore(cluster):
    cluster.must(f"gnt-cluster modify -D drbd:resync-rate={DEFAULT_KIB_PER_S},disk-custom=")


def balance(cluster, hbal):
    """Returns the wall time of a run that has reached the state which it predicted."""
    started = time.monotonic()
    output = cluster.must(f"{hbal} -L -G default -S plan -X")
    seconds = time.monotonic() - started
    placement = cluster.placement()
    predicted = {row[0]: (number_of(row[6]), number_of(row[7])) for row in snapshot_rows(cluster.must("cat plan.balanced"), 2)}
    require(placement == predicted, f"the placement is {placement} instead of {predicted}:\n{output}")
    require(is_in_sync(cluster, placement), f"the mirrors are {cluster.mirrors()}:\n{output}")
    require(any(max(nodes) > 2 for nodes in placement.values()), f"the new nodes are still empty:\n{output}")
    return seconds


def compare(cluster, programs, random):
    sizes = random.choices(DISK_MIB, k=INSTANCES)
    say(f"disks of {sizes} MiB")
    try:
        for hbal in ("hbal --minimize=time", HTOOLS_HBAL):
            create(cluster, programs, sizes)
            say(f"{hbal} -X: {balance(cluster, hbal):.0f} s")
    finally:
        restore(cluster)


def headroom(cluster, programs, random):
    sizes = random.choices(DISK_MIB, k=INSTANCES)
    try:
        create(cluster, programs, sizes)
        seconds = balance(cluster, "hbal --minimize=cost --max-time=1h --save-plan=plan.json")
        say(f"disks of {sizes} MiB, {seconds:.0f} s: {json.loads(cluster.must('cat plan.json'))['headline']}")
        again = json.loads(cluster.must("hbal -L -G default --minimize=cost --max-time=1h --json --output=again.json >/dev/null && cat again.json"))
        require(not again["steps"], f"a second run has more to do: {again['headline']}")
    finally:
        restore(cluster)


def estimate(cluster, programs, random):
    """Reports the estimate against the measured time. The ratio depends on the machine's load, so it is not checked."""
    sizes = random.choices(TIMED_DISK_MIB, k=INSTANCES)
    try:
        create(cluster, programs, sizes)
        say(f"disks of {sizes} MiB, copied at {RESYNC_KIB_PER_S} KiB/s")
        seconds = balance(cluster, "hbal --save-plan=plan.json")
        totals = json.loads(cluster.must("cat plan.json"))["totals"]
        estimated = totals.get("seconds_at_least", 0)
        require(totals["bytes"] > 0 and estimated > 0, f"the plan has no copy or no estimate: {totals}")
        say(f"{totals['steps']} steps: estimated {estimated} s, measured {seconds:.0f} s, ratio {estimated / seconds:.2f}")
    finally:
        restore(cluster)
