# SPDX-License-Identifier: BSD-2-Clause
"""Tier moves are interrupted after each kind of command. The script of hplan resume must end with a running instance, synchronized
mirrors, the same data, and the free space that the saved plan predicts."""
import json

from . import guide
from .cluster import GUESTS, free_mib_in, name_of, require, say
from .crash import statuses
from .disks import NAME, checksums, on_disks, require_state
from .drain import IN_SYNC

# The target, the last command that runs, and the volume groups afterwards.
INTERRUPTIONS = (("drbd", "modify -t drbd", "xenvg xenvg xenvg xenvg"),
                 ("ssd,disk=0", ":add,", "ssd xenvg xenvg xenvg"),
                 ("ssd,disk=1", ":remove", "ssd xenvg ssd xenvg"),
                 ("plain", "shutdown", "ssd ssd"))


def run_until(cluster, last):
    for command in json.loads(cluster.must("cat plan.json"))["steps"][0]["commands"]:
        if command["use"] == "hand":
            cluster.must(command["text"])
            if last in command["text"]:
                break
    require(set(statuses(cluster).values()) == {"ADMIN_down"}, f"the instance is not down after '{last}'")


def interrupt_tier_moves(cluster, programs, random):
    cluster.clear()
    cluster.must("gnt-cluster modify -D drbd:metavg=xenvg,dynamic-resync=false")
    sizes = f"--disk 0:size={random.randint(16, 24)} --disk 1:size={random.randint(16, 24)}"
    done = cluster.add_instance(NAME, f"-t plain {sizes} -n {name_of(random.choice(GUESTS[:-1]))}")
    require(done.status == 0, str(done))
    guide.prepare(cluster, programs)
    cluster.control("copy", cluster.master, "/usr/local/bin", programs / "hplan")
    on_disks(cluster, "dd if=/dev/urandom of={} bs=1M count=1 conv=fsync")
    data = checksums(cluster)

    for target, last, groups in INTERRUPTIONS:
        # The last guest has no ssd, so it must not get the mirror.
        cluster.must(f"hcheck -L -O {name_of(GUESTS[-1])} --what-if tier={NAME}:{target} --save-plan plan.json")
        predicted = free_mib_in(cluster.must("hplan after -L plan.json 2>/dev/null"))
        run_until(cluster, last)
        say(cluster.must("hplan resume -L plan.json"))
        cluster.must("hplan resume -L --shell plan.json > rest.sh && sh rest.sh")

        require(set(statuses(cluster).values()) == {"running"}, f"the instance is down after '{last}' and the resumed plan")
        mirrors = [state for states in cluster.mirrors().values() for state in states]
        require(mirrors == [IN_SYNC] * (0 if target == "plain" else 4), f"the mirrors are {mirrors}")
        require_state(cluster, predicted, groups, data)
