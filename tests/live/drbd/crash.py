# SPDX-License-Identifier: BSD-2-Clause
"""A node loses power, and hbal --recover brings its instances back. Ganeti refuses to start one of them."""
import json
import re

from . import guide, rebalance
from .cluster import GUESTS, name_of, require, say
from .drain import IN_SYNC

HOOK = "/etc/ganeti/hooks/instance-migrate-pre.d/refuse"
RECOVER = "hbal -L -G default --recover"
# This disk is copied for long enough to be measured.
SLOW_DISK_MIB = 64


def statuses(cluster):
    return dict(map(str.split, cluster.must("gnt-instance list --no-headers -o name,status").splitlines()))


def create(cluster, dead, other):
    """`broken` has the least memory, so it is the first to start. `elastic` fits nowhere with its maxmem."""
    for name, options, nodes in (("broken", "-t drbd --disk 0:size=16 -B memory=8", (dead, other)),
                                 ("web", f"-t drbd --disk 0:size={SLOW_DISK_MIB} -B auto_balance=false", (dead, other)),
                                 ("retired", "-t drbd --disk 0:size=16 --no-start", (dead, other)),
                                 ("elastic", "-t diskless", (dead,))):
        done = cluster.add_instance(name, f"{options} -n {':'.join(map(name_of, nodes))}")
        require(done.status == 0, str(done))
    cluster.must("gnt-instance modify --force -B maxmem=1024 elastic")


def require_measured_rate(cluster):
    cluster.must("gnt-job autoarchive all")
    plan = json.loads(cluster.must(f"{RECOVER} --json 2>/dev/null"))
    rates = [one["text"] for one in plan["assumptions"] if one["code"] == "MEASURED_RATE"]
    require(rates, f"the archived jobs gave no rate: {plan['assumptions']}")
    say(f"copied at {rebalance.RESYNC_KIB_PER_S} KiB/s; the next plan assumes {rates[0]}")


def recover(cluster, programs, random):
    cluster.clear()
    cluster.must("gnt-cluster modify -D drbd:metavg=xenvg,dynamic-resync=false")
    dead, other = random.sample(GUESTS, 2)
    create(cluster, dead, other)
    guide.prepare(cluster, programs)
    try:
        cluster.must(f"""mkdir -p $(dirname {HOOK}) && printf '#!/bin/sh\\n[ "$GANETI_INSTANCE_NAME" != broken ]\\n' >{HOOK} && chmod +x {HOOK}""")
        rebalance.throttle(cluster)
        cluster.power_off(dead)
        cluster.must(f"gnt-node modify -O yes --auto-promote {name_of(dead)}")
        # The rate is far too high, so that the running copy has to correct the estimate.
        done = cluster.run(f"{RECOVER} --rate 100 -X")
        say(f"node{dead} lost power: {done}")
        require(done.status == 1 and re.search("broken is still down: job .*refuse rejected it", done.output), "the run does not say what is down, and why")
        expected = {"broken": "ERROR_nodeoffline", "web": "running", "retired": "ADMIN_down", "elastic": "running"}
        require(statuses(cluster) == expected, f"the instances are {statuses(cluster)}")
        cluster.must("gnt-instance activate-disks retired")
        placement, mirrors = cluster.placement(), cluster.mirrors()
        require([name for name, nodes in placement.items() if dead in nodes] == ["broken"], f"the placement is {placement}")
        require(all(states.count(IN_SYNC) == (placement["web"] + placement["retired"]).count(node) for node, states in mirrors.items()),
                f"the mirrors are {mirrors}")
        rebalance.restore(cluster)
        # It may have taken the memory that was meant for `broken`.
        cluster.remove_instance("elastic")
        del expected["elastic"]
        require_measured_rate(cluster)
        cluster.must(f"rm {HOOK} && {RECOVER} -X")
        require(statuses(cluster) == {**expected, "broken": "running"}, f"after the second run, the instances are {statuses(cluster)}")
    finally:
        cluster.must(f"rm -f {HOOK}")
        rebalance.restore(cluster)
        cluster.power_on()
        # Ganeti makes the node a master candidate when it returns.
        cluster.must(f"gnt-node modify --force -O no {name_of(dead)} && gnt-node modify --force -C no --auto-promote {name_of(dead)}")
