# SPDX-License-Identifier: BSD-2-Clause
"""An independent model of what the results of hsqueeze and hroller do to a cluster. It reads their output in the format of htools."""
import collections
import dataclasses
import functools
import re

from ganeti_rules import LOCAL, MIRRORED, SHARED, sections
from takeovers import Cluster

IDLE_MOVES = "moves instances in a group where it switches no node"


@dataclasses.dataclass
class Squeeze:
    on: list
    jobs: list  # for each move: the instance, and its commands as (verb, node or None)
    off: list


def read_squeeze(text, commands):
    """`commands` are those of -C, which leave the common suffix out of node names."""
    nodes = [line.split("|")[0] for line in sections(text)[1]]

    def full(alias):
        return alias and next(name for name in nodes if name == alias or name.startswith(alias + "."))

    jobs = [re.findall(r"gnt-instance (\S+)(?: -f)?(?: -n (\S+))? (\S+)$", job, re.MULTILINE) for job in re.split(r"echo job \d+/\d+", commands)[1:]]
    on, off = ([full(alias) for alias in re.findall(rf"gnt-node power -f {state} (\S+)", commands)] for state in ("on", "off"))
    return Squeeze(on, [(job[0][2], [(verb, full(node) or None) for verb, node, _ in job]) for job in jobs], off)


def run_job(cluster, name, commands):
    """Returns whether the primary node has changed on the way."""
    one, has_moved = cluster.instances[name], False
    for verb, node in commands:
        if verb == "replace-disks":
            cluster.put(name, one.primary, node)
        else:
            cluster.put(name, *((node, one.secondary) if node else (one.secondary, one.primary)))
            has_moved = True
    return has_moved


@functools.cache
def least_left(sizes, rooms):
    """How many of the sizes do not fit into the rooms at best."""
    if not sizes:
        return 0
    return min([1 + least_left(sizes[1:], rooms)] + [least_left(sizes[1:], tuple(sorted((*rooms[:i], room - sizes[0], *rooms[i + 1:]))))
                                                     for i, room in enumerate(rooms) if room >= sizes[0] and room not in rooms[:i]])


def left_down(cluster, failed):
    """How many instances stay down at best if the node fails. The DRBD instances start first, the smallest first."""
    if cluster.survives(failed):
        return 0
    room, count = {name: cluster.memory[name] for name in cluster.online() if name != failed}, 0
    leaving = sorted((one for one in cluster.instances.values() if one.primary == failed and one.needs), key=lambda one: one.needs)
    for one in leaving:
        if one.template in MIRRORED and one.secondary in room:
            fits = one.needs <= room[one.secondary]
            room[one.secondary] -= one.needs * fits
            count += not fits
    rooms = sorted(mib for name, mib in room.items() if mib > 0 and cluster.group[name] == cluster.group[failed])
    return count + least_left(tuple(one.needs for one in leaving if one.template in SHARED | {"diskless"}), tuple(rooms))


class Site(Cluster):
    """A cluster with its tags and ratios, by ballast-text(5), ballast-rules(5) and the goals in hbal(1)."""

    def __init__(self, text):
        super().__init__(text)
        groups, nodes, instances, self.cluster_tags, policies = [*sections(text), []][:5]
        self.node_rows, self.instance_rows = ({line.split("|")[0]: (line + "|" * 16).split("|") for line in block} for block in (nodes, instances))
        ratios = {row[0]: float(row[4]) for row in (line.split("|") for line in policies)}
        self.vcpu_ratio = {uuid: ratios.get(name, ratios.get(uuid, ratios.get("", 4.0))) for name, uuid, *_ in (line.split("|") for line in groups)}

    def chosen(self, tags, marker):
        """Those of the comma-separated tags whose prefix the cluster tag with this marker names."""
        prefixes = tuple(tag.removeprefix(marker) + ":" for tag in self.cluster_tags if tag.startswith(marker))
        return {tag for tag in tags.split(",") if tag.startswith(prefixes)}

    def racks(self, node):
        return self.chosen(self.node_rows[node][10], "htools:nlocation:") if node else set()

    def allows(self, name, node):
        """Whether the pins of the instance let it use the node."""
        return self.chosen(self.instance_rows[name][9], "ballast:pin:") <= self.chosen(self.node_rows[node][10], "ballast:pin:")

    def fellows(self, name, rule):
        """The other instances that share a tag ballast:RULE:... with this one."""
        tags = {tag for tag in self.instance_rows[name][9].split(",") if tag.startswith(f"ballast:{rule}:")}
        return [one for one in self.instances.values() if one.name != name and tags & set(self.instance_rows[one.name][9].split(","))]

    def violations(self):
        """The size of each violation of a goal of hbal --repair, apart from N+1 and the takeovers. Each key starts with its kind."""
        found, services, vcpus = collections.Counter(), collections.defaultdict(list), collections.Counter()
        for name, one in self.instances.items():
            vcpus[one.primary] += int(self.instance_rows[name][3]) * (one.status != "ADMIN_offline" and not one.is_forthcoming)
            for tag in self.chosen(self.instance_rows[name][9], "htools:iextags:"):
                services[self.group[one.primary], tag].append(one.primary)
            found["breaks a pin", name] = sum(not self.allows(name, node) for node in (one.primary, one.secondary) if node)
            found["joins instances that stay apart", name] = sum(other.primary == one.primary for other in self.fellows(name, "apart"))
            found["parts instances that stay together", name] = sum(other.primary != one.primary for other in self.fellows(name, "together"))
            found["causes a location conflict", name] = sum(self.choices(self.group[one.primary], rack) > 1
                                                            for rack in self.racks(one.primary) & self.racks(one.secondary))
        for (group, tag), hosts in services.items():
            for node in set(hosts) & set(self.online()):
                found["causes an exclusion conflict", node, tag] = hosts.count(node) - 1
            for rack, count in collections.Counter(rack for node in set(hosts) for rack in self.racks(node)).items():
                found["causes a location conflict", group, tag, rack] = count - -(-len(hosts) // self.choices(group, rack))
        for node in self.online():
            row = self.node_rows[node]
            found["exceeds the vCPU ratio", node] = vcpus[node] + int(row[13] or 1) - float(row[6]) * self.vcpu_ratio[self.group[node]]
        return +found

    def choices(self, group, rack):
        """How many locations of this kind the group has. The nodes without one are one more."""
        kind = rack.rpartition(":")[0]
        return len({tag for node in self.nodes if self.group[node] == group
                    for tag in [tag for tag in self.racks(node) if tag.rpartition(":")[0] == kind] or [None]})


def squeeze_faults(text, plan, keeps_reserve=True):
    """The set of the kinds of harm that the plan does."""
    start, cluster, faults = Site(text), Site(text), set()
    for site in (start, cluster):
        for name, one in site.instances.items():
            if one.template in SHARED and not any(site.allows(name, node) for node in site.nodes if node != one.primary):
                one.template = "plain"  # No other node may take it over.

    def protection(now):
        return {(node, "ends a takeover") for node in now.takeovers()} | {(node, "breaks N+1") for node in now.online() if not now.shortfall(node)}

    def losses(had):
        return {kind for node, kind in had - protection(cluster) if not cluster.nodes[node].is_off}

    had = protection(start)
    for node in plan.on:
        cluster.nodes[node].is_off = False
    for name, commands in plan.jobs:
        one = cluster.instances[name]
        source = one.primary
        is_rescue = start.nodes[source].is_off and source not in plan.on
        is_down = is_rescue and (start.nodes[source].total <= 0 or (one.needs and one.status in ("ERROR_nodedown", "ERROR_nodeoffline")))
        if is_down and commands[0][0] == "replace-disks":
            faults.add("copies from a node that is down")
        if len(commands) == 3 and ((is_down and one.needs) or cluster.is_restarted_by_a_move(name)):
            faults.add("restarts an instance")
        if run_job(cluster, name, commands) and cluster.is_restarted_by_a_move(name) and not start.nodes[start.instances[name].primary].is_off:
            faults.add("restarts an instance")
        if any(cluster.group[node] != cluster.group[source] for _, node in commands if node):
            faults.add("crosses groups")
        if is_rescue:  # An instance has to leave a node that is offline, whatever that costs.
            had &= protection(cluster)
        elif keeps_reserve:
            faults |= losses(had)
    for node in plan.off:
        cluster.nodes[node].is_off = True
        if cluster.held_by(cluster.nodes[node]) or any(one.is_forthcoming for one in start.held_by(start.nodes[node])):
            faults.add("powers off a node that is in use")
        if not any(cluster.group[other] == cluster.group[node] for other in cluster.online()):
            faults.add("powers off a whole group")
    for group in {cluster.group[node] for node in plan.off if keeps_reserve}:
        faults |= losses({(node, kind) for node, kind in protection(start) if cluster.group[node] == group})
        before, after = (sum(left_down(now, node) for node in now.online() if now.group[node] == group) for now in (start, cluster))
        if after > before:
            faults.add("leaves more instances down after a failure")

    # An earlier run can have powered a node on, without knowing its size.
    fresh = [node for node in start.online() if "htools:standby:" in start.node_rows[node][10] and not start.held_by(start.nodes[node])]
    switched = {cluster.group[node] for node in plan.on + plan.off + fresh}
    if any(start.group[start.instances[name].primary] not in switched for name, _ in plan.jobs):
        faults.add(IDLE_MOVES)
    return faults | {kind for kind, *_ in cluster.violations() - start.violations()}


def read_reboots(listing):
    """The output of hroller --print-moves --no-headers: for each group its nodes, and the new (primary, secondary) by instance."""
    groups = []
    for line in listing.splitlines():
        if line.startswith("  "):
            name, primary, secondary = [*line.split(), None][:3]
            groups[-1][1][name] = (primary, secondary)
        else:
            groups.append((line.split(",") if line else [], {}))
    return groups


class Reboot(Site):
    """The cluster while one group reboots."""

    def __init__(self, text, nodes):
        super().__init__(text)
        self.rebooting_nodes = nodes
        _, rows, instances, tags = sections(text)[:4]
        prefixes = tuple(tag.removeprefix("htools:migration:") + ":" for tag in tags if tag.startswith("htools:migration:"))
        allowed = [tag.removeprefix("htools:allowmigration:").split("::", 1) for tag in tags if re.match("htools:allowmigration:.*::", tag)]
        rows = [(row + "|" * 10).split("|") for row in rows]
        self.sends = {row[0]: {tag for tag in row[10].split(",") if tag.startswith(prefixes)} for row in rows}
        self.receives = {node: own | {old for old, new in allowed if new in own} for node, own in self.sends.items()}
        self.is_exclusive = {row[0]: row[11] == "Y" for row in rows}
        self.has_spindles = {row[0]: row[11].isdigit() for row in ((line + "|" * 3).split("|") for line in instances)}

    def can_run(self, one, target):
        """Whether the instance can go there and come back. Like htools, this leaves 1 MiB of memory and of disk space on a node."""
        if self.nodes[target].is_off or not (self.sends[one.primary] <= self.receives[target] and self.sends[target] <= self.receives[one.primary]):
            return False
        has_disks = self.disk[one.primary] > 0 and (self.has_spindles[one.name] or not (self.is_exclusive[one.primary] or self.is_exclusive[target]))
        needs_disks = one.template in LOCAL and target != one.secondary
        return one.is_forthcoming or (self.memory[target] > one.needs and self.memory[one.primary] > 0 and (has_disks or not needs_disks))

    def mirrored(self):
        """The DRBD instances that still run on the nodes that reboot."""
        return [one for one in self.instances.values() if one.runs and one.template in MIRRORED and one.primary in self.rebooting_nodes]

    def demands(self, room=None):
        """The MiB that these instances need on each secondary. With `room`, only those that can migrate there count, one after the other."""
        wanted = {}
        for one in self.mirrored():
            total = wanted.get(one.secondary, 0) + one.needs
            if room is None or (total < room.memory[one.secondary] and room.can_run(room.instances[one.name], one.secondary)):
                wanted[one.secondary] = total
        return wanted


def needless_stops(text, plan):
    """The instances that a JSON plan stops, although they could migrate if their node rebooted alone."""
    needless = []
    for stop in (step for step in plan["steps"] if step["action"] == "stop"):
        cluster = Reboot(text, [])
        one = cluster.instances[stop["subject"]["name"]]
        for step in plan["steps"]:
            is_same_reboot = step["ganeti"]["reboot_group"] == stop["ganeti"]["reboot_group"] and step["reason"]["code"] == "EMPTY_NODE"
            if is_same_reboot and step["from"]["primary"] == one.primary:
                cluster.put(step["subject"]["name"], step["to"]["primary"], step["to"].get("secondary"))
        moving = [one, *(other for other in cluster.fellows(one.name, "together") if other.primary == one.primary)]
        targets = [one.secondary] if one.template in MIRRORED else [
            node for node in cluster.nodes if one.template in SHARED and node != one.primary and cluster.group[node] == cluster.group[one.primary]]
        if any(cluster.can_run(one, node) and cluster.allows(one.name, node) and cluster.memory[node] > sum(other.needs for other in moving)
               and all(other.primary != node for other in cluster.fellows(one.name, "apart")) for node in targets):
            needless.append(one.name)
    return needless


def reboot_faults(text, groups, migrates=True):
    """The set of the kinds of fault in a listing. `migrates`: the DRBD instances are to keep running."""
    faults = set()
    for nodes, moves in groups:
        start, cluster = Reboot(text, nodes), Reboot(text, nodes)
        if not nodes:
            faults.add("has an empty group")
        for name, (primary, secondary) in moves.items():
            one = cluster.instances[name]
            if one.primary not in nodes and one.secondary not in nodes:
                faults.add("moves an instance off a node that does not reboot")
            elif primary in nodes or secondary in nodes:
                faults.add("moves an instance to a node that reboots")
            elif primary != one.primary and not start.can_run(start.instances[name], primary):
                faults.add("has an impossible move")
            cluster.put(name, primary, secondary)
        taken = {node for node in cluster.nodes if cluster.memory[node] < start.memory[node]}
        if any(cluster.memory[node] < 0 for node in taken):
            faults.add("overfills a node")
        if migrates and any(cluster.memory[node] <= mib for node, mib in cluster.demands(start).items() if node in taken):
            faults.add("gives the memory of a DRBD instance away")
    return faults
