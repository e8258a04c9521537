# SPDX-License-Identifier: BSD-2-Clause
"""Judges for hsqueeze and hroller. The model in tests/model/maintenance.py must find the fault in the result of htools, and none in ours.

A judge returns our outcome with the corrected part replaced by that of htools, or None if it does not apply. The rest must still agree."""
import dataclasses
import pathlib
import re
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "model"))
import maintenance
from ganeti_rules import MIRRORED, SHARED, sections
from takeovers import Cluster

OUTPUT_OPTIONS = ("-C", "-S", "-X", "-v", "-q", "--no-headers", "--print-moves", "--one-step-only")


def has_option(case, *prefixes):
    return any(word.startswith(prefixes) for word in case.arguments())


def asking(case, *words):
    """The case with other options for the output."""
    kept = [option for option in case.words if not option[0].startswith(OUTPUT_OPTIONS)]
    return dataclasses.replace(case, words=kept + [[word] for word in words])


def decoded(content):
    return content.decode(errors="surrogateescape")


def input_of(case, pair):
    """The cluster as a text snapshot. htools converts the other sources, and applies -O."""
    if "cluster.data" in case.files and not has_option(case, "-O"):
        return decoded(case.for_reference().contents()["cluster.data"])
    text = decoded(pair.run_reference(asking(case, "-Sinput")).written.get("input.original", b""))
    offline = [option[1] for option in case.words if option[0] == "-O"]
    return with_rows(text, lambda row: [*row[:7], "Y", *row[8:]] if row[0] in offline else row) if text else None


def with_rows(text, change_node, keeps_instance=lambda row: True):
    blocks = sections(text)
    blocks[1] = ["|".join(row) for row in (change_node(line.split("|")) for line in blocks[1]) if row]
    blocks[2] = [line for line in blocks[2] if keeps_instance(line.split("|"))]
    return "\n".join("".join(line + "\n" for line in block) for block in blocks)


# hsqueeze

FLAG_COMMANDS = re.compile(rb"(?m)^ *\n *echo O(ff|n)line Commands\n((?: +\{ (?:test|socat) .*\n)+)")


def flag_commands(case, reference, ours):
    """Ganeti powers off only offline nodes, and moves nothing to them. The commands of htools never change that flag."""
    def stripped(text):
        for state, lines in FLAG_COMMANDS.findall(text):
            flagged = re.findall(rb"--offline=%s \S+ (\S+); \} \|\| exit 1$" % {b"ff": b"yes", b"n": b"no"}[state], lines, re.MULTILINE)
            if flagged != re.findall(rb"gnt-node power -f o%s (\S+)" % state, text):
                return text
        return FLAG_COMMANDS.sub(b"", text)

    rest = dataclasses.replace(ours, stdout=stripped(ours.stdout), written={name: stripped(text) for name, text in ours.written.items()})
    return rest if case.tool == "hsqueeze" and rest != ours else None


def is_powered_off(row):
    return "?" in row[1:7] or (row[7] == "Y" and float(row[1]) == 0)


def group_alone(text, uuid):
    """One node group, with so much capacity on its powered-off nodes that htools does not take them for full."""
    group = Cluster(text).group

    def change_node(row):
        if row[8] != uuid:
            return None
        return [row[0], "9000000", "0", "8000000", "9000000", "8000000", "9000", "Y", *row[8:]] if is_powered_off(row) else row

    return with_rows(text, change_node, lambda row: group[row[6]] == uuid)


def share_of(plan, cluster, uuid):
    on, off = ([node for node in nodes if cluster.group[node] == uuid] for nodes in (plan.on, plan.off))
    return maintenance.Squeeze(on, [job for job in plan.jobs if cluster.group[cluster.instances[job[0]].primary] == uuid], off)


def is_shorter_drain(cluster, mine, theirs):
    """Whether both only power nodes off, and ours switches at least as many and moves only their instances and those of offline nodes."""
    def is_drained(node):
        return node in mine.off or (node and cluster.nodes[node].is_off)

    moved = [cluster.instances[name] for name, _ in mine.jobs]
    only_drains = all(is_drained(one.primary) or is_drained(one.secondary) for one in moved)
    return not mine.on and not theirs.on and only_drains and len(mine.off) >= max(1, len(theirs.off))


def copies_off_an_offline_node(cluster, plan):
    return not plan.on and any(cluster.nodes[cluster.instances[name].primary].is_off and "replace-disks" in dict(commands) for name, commands in plan.jobs)


def corrections_of_squeeze(case, pair):
    """Why ours may differ; empty if it may not. In each group, it must be the plan of htools for that group alone, unless that one is at fault."""
    text = input_of(case, pair)
    mine = pair.run(asking(case, "-C"))[1]
    if text is None or mine.status != 0:
        return set()
    cluster, plan = Cluster(text), maintenance.read_squeeze(text, decoded(mine.stdout))
    keeps_reserve = "--target-resources=0" not in case.arguments()
    if maintenance.squeeze_faults(text, plan, keeps_reserve):
        return set()

    reasons = {"groups"} if len(set(cluster.group.values())) > 1 else set()
    reasons |= {"powered off"} if any(is_powered_off(line.split("|")) for line in sections(text)[1]) else set()
    split = {cluster.group[node] for one in cluster.instances.values() if one.secondary and cluster.group[one.primary] != cluster.group[one.secondary]
             for node in (one.primary, one.secondary)}
    for uuid in set(cluster.group.values()) - split:  # No snapshot can hold half of an instance.
        alone = group_alone(text, uuid)
        options = [option for option in asking(case, "-C").words if not option[0].startswith(("-t", "-L"))]
        theirs = pair.run_reference(dataclasses.replace(case, files={"alone": alone.encode(errors="surrogateescape")}, words=[["-talone"], *options],
                                                        service=type(case).service))
        their_plan = maintenance.read_squeeze(alone, decoded(theirs.stdout))
        if theirs.status == 0 and their_plan == share_of(plan, cluster, uuid):
            continue
        if theirs.status != 0:
            return set()
        if faults := maintenance.squeeze_faults(text, their_plan, keeps_reserve):
            reasons.add("idle moves" if faults == {maintenance.IDLE_MOVES} else "harm")
        elif is_shorter_drain(cluster, share_of(plan, cluster, uuid), their_plan):
            reasons.add("drain")
        elif share_of(plan, cluster, uuid) == maintenance.Squeeze([], [], []) and copies_off_an_offline_node(cluster, their_plan):
            reasons.add("no copies")
        else:
            return set()
    return reasons


def squeeze_judge(reason):
    def judge(case, reference, ours):
        if case.tool != "hsqueeze" or not has_option(case, "-t", "-L"):
            return None
        candidates = [re.findall(rb"(?m)^O\w+ candidates: .*", one.stdout) for one in (reference, ours)]
        # Without a master, -X fails exactly if there is something to do, and -S then saves no result.
        failure = b"Error: hsqueeze: Execution of commands possible only on LUXI\n"
        statuses = [0 if failure in one.stderr else one.status for one in (reference, ours)]
        messages = [re.sub(rb"The cluster state after hsqueeze .*\n", b"", one.stderr.replace(failure, b"")) for one in (reference, ours)]
        if any(theirs != mine for theirs, mine in (candidates, statuses, messages)):
            return None
        written = {name: text for name, text in reference.written.items() if not name.endswith(".original")}
        written |= {name: text for name, text in ours.written.items() if name.endswith(".original")}
        rest = dataclasses.replace(ours, status=reference.status, stdout=reference.stdout, stderr=reference.stderr, written=written)
        return rest if rest != ours and reason in corrections_of_squeeze(case, ours.pair) else None
    return judge


DEATH = re.compile(rb"hsqueeze: IntMap.!: key -1 is not an element of the map\n(.*\n){2}")


def missing_secondary_stays(case, reference, ours):
    """htools dies when it tries to rebalance a DRBD instance without a secondary. A drain need not touch that instance."""
    if case.tool != "hsqueeze" or not DEATH.search(reference.stderr) or (text := input_of(case, ours.pair)) is None:
        return None
    mine, cluster = ours.pair.run(asking(case, "-C"))[1], Cluster(text)
    plan = maintenance.read_squeeze(text, decoded(mine.stdout))
    lonely = {name for name, one in cluster.instances.items() if one.template in MIRRORED and not one.secondary}
    if mine.status != 0 or not lonely or plan.on or lonely & {name for name, _ in plan.jobs} \
            or maintenance.squeeze_faults(text, plan, "--target-resources=0" not in case.arguments()):
        return None
    return reference


# hroller

ERROR = re.compile(rb"(?m)^Error: .*\n")
STAYS = re.compile(rb"(?m)^Warning: (\S+) is (stopped|not mirrored) while (\S+) reboots, because .*\n")


def listings(case, pair):
    """The groups and moves of htools and ours, None for an error, and our standard error."""
    both = pair.run(asking(case, "--print-moves", "--no-headers"))
    return *(maintenance.read_reboots(decoded(one.stdout)) if one.status == 0 else None for one in both), both[1].stderr


def rebooted(groups):
    return sorted(node for nodes, _ in groups for node in nodes)


def is_stuck(text, groups, name, node):
    """Whether the instance has no way off the node, once the other moves of its group are made."""
    nodes, moves = next(group for group in groups if node in group[0])
    cluster = maintenance.Reboot(text, nodes)
    for moved, place in moves.items():
        cluster.put(moved, *place)
    one = cluster.instances[name]
    if one.primary != node:  # A secondary could not return to a node without free disk space.
        return cluster.disk[node] <= 0
    if one.template in MIRRORED:
        return not cluster.can_run(one, one.secondary) or cluster.demands()[one.secondary] >= cluster.memory[one.secondary]
    for other, mib in cluster.demands(maintenance.Reboot(text, nodes)).items():
        cluster.memory[other] -= mib
    return not any(cluster.can_run(one, other) for other in cluster.nodes if other not in nodes and cluster.group[other] == cluster.group[node])


def unnamed_stops(case, reference, ours):
    stays = STAYS.findall(ours.stderr)
    if case.tool != "hroller" or not stays:
        return None
    text, groups = input_of(case, ours.pair), listings(case, ours.pair)[1]
    if text is None or groups is None or not all(is_stuck(text, groups, decoded(name), decoded(node)) for name, _, node in stays):
        return None
    return dataclasses.replace(ours, stderr=STAYS.sub(b"", ours.stderr))


def reboot_judge(*kinds):
    def judge(case, reference, ours):
        if case.tool != "hroller" or (text := input_of(case, ours.pair)) is None:
            return None
        theirs, mine, warnings = listings(case, ours.pair)
        migrates = has_option(case, "--full-evacuation") or not has_option(case, "--offline-maintenance")
        faults = {"rejects a possible reboot"} if theirs is None else maintenance.reboot_faults(text, theirs, migrates)
        if not faults & set(kinds) or (theirs is None and mine is None):
            return None
        if mine is None:
            if not re.search(rb"(?m)^Error: (Not enough capacity|Failed to migrate)", warnings):
                return None
        elif maintenance.reboot_faults(text, mine, migrates) or (theirs and rebooted(theirs) != rebooted(mine)):
            return None
        graph = re.compile(rb"(?m)^Node Graph: .*\n")
        colourings = [re.findall(rb"(?m)^.*Dsatur: .*", one.stdout) for one in (reference, ours) if one.status == 0]
        if ERROR.sub(b"", reference.stderr) != ERROR.sub(b"", ours.stderr) or graph.findall(reference.stdout) != graph.findall(ours.stdout) \
                or colourings[:1] != colourings[-1:]:
            return None
        rest = dataclasses.replace(ours, status=reference.status, stdout=reference.stdout, stderr=reference.stderr)
        return rest if rest != ours else None
    return judge


def shared_instances_migrate(case, reference, ours):
    """With the two options for non-redundant instances, ours must reboot the nodes that htools does if the shared instances do not exist, and move these."""
    if case.tool != "hroller" or not has_option(case, "--skip-non-redundant", "--ignore-non-redundant") or (text := input_of(case, ours.pair)) is None:
        return None
    shared = [one for one in Cluster(text).instances.values() if one.template in SHARED | {"diskless"}]
    without = with_rows(text, lambda row: row, lambda row: row[0] not in {one.name for one in shared})
    options = [option for option in asking(case).words if option[0].startswith(("-G", "--node-tags", "--skip-non-redundant"))]
    theirs = ours.pair.run_reference(dataclasses.replace(case, files={"without": without.encode(errors="surrogateescape")}, service=type(case).service,
                                                         words=[["-twithout", "-f", "--no-headers", "--ignore-non-redundant"], *options]))
    nodes = rebooted(maintenance.read_reboots(decoded(theirs.stdout)))
    _, mine, warnings = listings(case, ours.pair)
    if not any(one.primary in nodes for one in shared):
        return None
    if mine is None:
        may_fail = has_option(case, "--full-evacuation") or not has_option(case, "--ignore-non-redundant")
        if not may_fail or not re.search(rb"(?m)^Error: (Not enough capacity|Failed to migrate)", warnings):
            return None
    else:
        handled = {name for _, moves in mine for name in moves} | {decoded(name) for name, *_ in STAYS.findall(warnings)}
        migrates = has_option(case, "--full-evacuation") or not has_option(case, "--offline-maintenance")
        if rebooted(mine) != nodes or maintenance.reboot_faults(text, mine, migrates) or any(
                one.runs and one.primary in nodes and one.name not in handled for one in shared):
            return None
    if ERROR.sub(b"", reference.stderr) != ERROR.sub(b"", ours.stderr):
        return None
    return dataclasses.replace(ours, status=reference.status, stdout=reference.stdout, stderr=reference.stderr)
