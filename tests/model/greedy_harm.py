# SPDX-License-Identifier: BSD-2-Clause
"""An independent model of the harm that the steps of hbal's text do, by hbal(1) and gnt-instance(8)."""
import dataclasses
import re

from ganeti_rules import sections
from takeovers import Cluster

STEP = re.compile(r"(?m)^ *\d+\. (\S+) +\S+ +=> (\S+) +\S+ a=(.*)$")
NODE_IS_DOWN = {"ERROR_nodedown", "ERROR_nodeoffline"}


@dataclasses.dataclass(frozen=True)
class Step:
    instance: str
    primary: str
    secondary: str
    legs: tuple  # "f", "fa" or "r" for each command


class Replay(Cluster):
    """`offline` are the nodes of -O, and `exclusive` the prefixes of --exclusion-tags."""

    def __init__(self, text, offline=(), exclusive=(), guards_takeovers=True):
        super().__init__(text)
        blocks = sections(text)
        self.crashed = {name for name, node in self.nodes.items() if node.is_off and node.total <= 0}
        self.crashed |= {one.primary for one in self.instances.values() if self.nodes[one.primary].is_off and one.status in NODE_IS_DOWN}
        for name in offline:
            self.nodes[full_name(name, self.nodes)].is_off = True
        prefixes = [*exclusive, *(tag.removeprefix("htools:iextags:") for tag in blocks[3] if tag.startswith("htools:iextags:"))]
        self.exclusion_tags = {row[0]: [tag for tag in row[9].split(",") if tag.startswith(tuple(prefix + ":" for prefix in prefixes))]
                               for row in (line.split("|") for line in blocks[2])}
        self.guarded = self.takeovers() if guards_takeovers else set()

    def steps_in(self, output):
        def step(name, place, moves):
            primary, _, secondary = place.partition(":")
            one = self.instances[full_name(name, self.instances)]
            return Step(one.name, full_name(primary, self.nodes), full_name(secondary, self.nodes) if secondary else one.secondary,
                        tuple(leg.partition(":")[0] for leg in moves.split()))
        return [step(*found) for found in STEP.findall(output)]

    def is_down(self, one):
        return one.needs > 0 and self.nodes[one.primary].is_off and (self.nodes[one.primary].total <= 0 or one.status in NODE_IS_DOWN)

    def has_conflict(self, one):
        tags = [tag for other in self.instances.values() if other.primary == one.primary for tag in self.exclusion_tags[other.name]]
        return any(tags.count(tag) > 1 for tag in self.exclusion_tags[one.name])

    def evacuates(self, step):
        one = self.instances[step.instance]
        leaves_secondary = one.secondary and self.nodes[one.secondary].is_off and one.secondary not in (step.primary, step.secondary)
        return bool(leaves_secondary) or (self.nodes[one.primary].is_off and step.primary != one.primary)

    def make(self, step):
        """Makes the step, and returns its harm."""
        one = self.instances[step.instance]
        source, was_down, evacuates, has_conflict = one.primary, self.is_down(one), self.evacuates(step), self.has_conflict(one)
        shortfall, is_source_off = self.shortfall(source), self.nodes[source].is_off
        self.put(step.instance, step.primary, step.secondary)
        lost = self.guarded - self.takeovers() if self.guarded else set()
        self.guarded -= lost

        failovers = len(step.legs) - step.legs.count("r")
        restarts = self.is_restarted_by_a_move(step.instance) or (one.needs > 0 and step.instance in self.always_fails_over)
        is_needed = is_source_off or has_conflict or self.shortfall(source) < shortfall
        return {harm for harm, is_done in {
            "copies from a node that is down": step.legs[0] == "r" and (was_down or (is_source_off and self.nodes[source].total <= 0)),
            "restarts for balance": (restarts and failovers > is_needed) or (was_down and failovers > 1),
            "ends a takeover": lost and not evacuates,
            "evacuates at the cost of a takeover": lost and evacuates,
            "overfills a node": was_down and step.primary != source and self.memory[step.primary] < 0,
        }.items() if is_done}

    def starts_before_a_copy(self, steps):
        """How many of the instances that are down the steps start before they copy any disk."""
        started = set()
        for step in steps:
            one = self.instances[step.instance]
            if one.needs and one.primary in self.crashed and step.legs[0] != "r":
                started.add(one.name)
            if "r" in step.legs:
                break
        return len(started)


def full_name(short, names):
    """The tools leave out the domain that all names share."""
    return short if short in names else next(name for name in names if name.startswith(short + "."))
