# SPDX-License-Identifier: BSD-2-Clause
"""An instance with disks in two volume groups is drained, converted, moved disk by disk and grown. After each change, LVM must have the
predicted free space and the same data. Then its node loses power, and the recovery needs a migration to make room."""
import json
import re

from . import guide
from .cluster import GUESTS, free_mib_in, name_of, number_of, require, say
from .crash import statuses
from .drain import IN_SYNC

NAME = "files"
# A node has the memory for one such instance, but not for two.
LARGE_MIB = 400


def on_disks(cluster, command):
    """The output of the command for each disk, whose device replaces {}."""
    devices = [line.split(":") for line in cluster.must(f"gnt-instance activate-disks {NAME}").splitlines() if ":disk/" in line]
    require(len(devices) == 2, f"the disks are {devices}")
    return [cluster.must(command.format(path), number_of(node)) for node, _, path in devices]


def checksums(cluster):
    return on_disks(cluster, "head -c 1M {} | md5sum")


def require_state(cluster, predicted, groups, data):
    """`groups` are those of the instance's logical volumes: for DRBD, the data and the metadata of each disk in turn."""
    real = cluster.free_mib()
    require(real == predicted, f"the plan predicts the free space {predicted}, but vgs shows {real}")
    found = re.findall(r"logical_id: (\w+)/", cluster.must(f"gnt-instance info --static {NAME}"))
    require(found == groups.split(), f"the volumes are in {found}")
    require(checksums(cluster) == data, "the data has changed")
    say(f"volumes in {groups}; free MiB as predicted: {real}")


def carry_out(cluster, command, by_script=True):
    """Returns the free space that the plan predicts."""
    say(command)
    cluster.must(f"{command} --save-plan plan.json")
    predicted = free_mib_in(cluster.must("hplan after -L plan.json 2>/dev/null"))
    cluster.must("hplan show --format shell plan.json > plan.sh && sh plan.sh" if by_script else f"{command} -X")
    return predicted


def grow(cluster, mib):
    predicted = cluster.free_mib()
    too_much = min(predicted[node, "ssd"] for node in cluster.placement()[NAME]) + 1
    for command in (f"hbal -L -l 0 --make-room instance={NAME},disk1=+{too_much}", f"gnt-instance grow-disk {NAME} 1 {too_much}m"):
        done = cluster.run(command)
        require(done.status == 1 and "ssd" in done.output, f"the disk cannot grow that much:\n{done}")
    plan = json.loads(cluster.must(f"hbal -L --make-room instance={NAME},disk1=+{mib},memory={LARGE_MIB} --json 2>/dev/null"))
    notes = {note["code"]: note["text"] for note in plan["notes"]}
    say(notes["ROOM"])
    cluster.must(notes["GROW_COMMAND"])
    return predicted | {(int(node), group): int(left) for left, group, node in re.findall(r"(\d+) MiB of drbd8/(\w+) on node(\d)", notes["ROOM"])}


def recover(cluster):
    dead, mirror = cluster.placement()[NAME]
    done = cluster.add_instance("blocker", f"-t drbd --disk 0:size=16 -B memory={LARGE_MIB} -n {name_of(mirror)}:{name_of(GUESTS[-1])}")
    require(done.status == 0, str(done))
    try:
        cluster.power_off(dead)
        cluster.must(f"gnt-node modify -O yes --auto-promote {name_of(dead)}")
        done = cluster.run(f"gnt-instance failover -f {NAME}")
        require(done.status != 0 and "memory" in done.output, f"a failover alone should lack memory:\n{done}")
        say(cluster.must("hbal -L --recover -X"))
        placement, mirrors = cluster.placement(), cluster.mirrors()
        require(set(statuses(cluster).values()) == {"running"}, f"the instances are {statuses(cluster)}")
        require(placement["blocker"] == (GUESTS[-1], mirror) and dead not in placement[NAME], f"the placement is {placement}")
        require([state for states in mirrors.values() for state in states] == [IN_SYNC] * 6, f"the mirrors are {mirrors}")
    finally:
        cluster.power_on()
        cluster.must(f"gnt-node modify --force -O no {name_of(dead)} && gnt-node modify --force -C no --auto-promote {name_of(dead)}")


def change(cluster, programs, random):
    cluster.clear()
    cluster.must("gnt-cluster modify -D drbd:metavg=xenvg,dynamic-resync=false")
    home = name_of(random.choice(GUESTS[:-1]))
    done = cluster.add_instance(NAME, f"-t plain --disk 0:size={random.randint(16, 24)},vg=ssd --disk 1:size={random.randint(25, 33)} -n {home}")
    require(done.status == 0, str(done))
    guide.prepare(cluster, programs)
    cluster.control("copy", cluster.master, "/usr/local/bin", programs / "hplan")
    on_disks(cluster, "dd if=/dev/urandom of={} bs=1M count=1 conv=fsync")
    data = checksums(cluster)
    require_state(cluster, carry_out(cluster, f"hbal -L -O {home} -E --move-non-redundant", by_script=False), "ssd xenvg", data)
    require(number_of(home) not in cluster.placement()[NAME], "the drain has left the instance behind")
    for target, groups in (("drbd", "ssd xenvg xenvg xenvg"), ("ssd,disk=1", "ssd xenvg ssd xenvg"), ("ssd,from=xenvg,disk=0", "ssd ssd ssd xenvg")):
        require_state(cluster, carry_out(cluster, f"hcheck -L --what-if tier={NAME}:{target}"), groups, data)
    require_state(cluster, grow(cluster, random.randint(5, 20)), groups, data)
    recover(cluster)
    require(checksums(cluster) == data, "the recovery has changed the data")
