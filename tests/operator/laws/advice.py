#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Follows every fix and route of random rejected edits, on random clusters of both databases.

The law: Ballast accepts each step. Afterwards nothing is blocked, and a restart and an upgrade are no worse than before.
A fix may be rejected only for another problem of the cluster or of the edit, and must say so. One that needs a person, such as a repair, must end the block on
the repaired cluster. advice_test.py follows the advice that no random edit gets.
"""
import argparse
import math
import re
import shlex
import shutil
import sys
import tempfile
from collections import Counter
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "support"))
import harness
from laws.clusters import COUNT_PATH, SIZE_PATH, Edit
from laws.faults import FAULTS
from laws.trials import LEVELS, NO_EDIT, PASS, REVIEW, STOP, Case, Question, build, objects_in, plan

EDITS_OF_A_CLUSTER = 5
# No advice can return the margin that these edits give up, so after them a later change may need review. It must still be accepted.
GIVE_UP_CAPACITY = {"scale-in", "deep-scale-in", "no-stores", "storage-limit", "fewer-logs", "smaller-disks", "pin-to-zone", "much-cpu"}
LATER_CHANGES = {
    "fdb": {"restart": ["processes.general.customParameters[{parameters}]=knob_max_trace_lines=3000000"], "upgrade": ["version={}"]},
    "tidb": {"restart": ["annotations.restarted=yes"], "upgrade": ["version={}"]},
}
NEXT_RELEASE = {"7.1.67": "7.1.68", "7.3.70": "7.3.71", "7.4.5": "7.4.6", "v7.5.6": "v7.5.7", "v8.5.6": "v8.5.7"}
FIRST_UPGRADE = {"fdb": "7.3.70", "tidb": "v8.5.6"}


class BrokenError(Exception):
    pass


def demanding_edits(case):
    """The edits that the other laws lack, because they are seldom accepted."""
    shape = case.shape
    if case.db == "fdb":
        taints = [{"key": "*", "durationInSeconds": 3600}]
        return [Edit("halls", "bold", {"databaseConfiguration.redundancy_mode": "three_data_hall"}),
                Edit("many-pods", "bold", {COUNT_PATH["fdb"]: 4 * shape.data_pods}),
                Edit("taints", "bold", {"automationOptions.replacements.taintReplacementOptions": taints})]
    return [Edit("smaller-disks", "bold", {SIZE_PATH["tidb"]: f"{shape.disk_gib * 9 // 10}Gi"}),
            Edit("wal", "bold", {"tikv.storageVolumes": [{"name": "wal", "storageSize": "50Gi", "mountPath": "/wal"}]}),
            Edit("no-stores", "bold", {COUNT_PATH["tidb"]: 0}),
            Edit("many-stores", "bold", {COUNT_PATH["tidb"]: 3 * shape.data_pods}),
            Edit("big-machines", "bold", {"tikv.requests.cpu": str(shape.cpus + 8)}),
            Edit("big-members", "bold", {"pd.requests.cpu": str(shape.cpus + 8)}),
            Edit("smaller-member-disks", "bold", {"pd.requests.storage": "8Gi"})]


def sets(name, assignments, peer_sets=()):
    return Question(name, ["plan", *(f"--set={one}" for one in assignments), *(f"--peer-set={one}" for one in peer_sets)])


def rejections(answer):
    return {block["code"] for block in answer.blocks} | set(answer.dangers)


class Follower:
    """A user who has typed some edits on a cluster, which may have a fault."""

    def __init__(self, case, edits, has_fault):
        self.case, self.edits, self.has_fault = case, edits, has_fault
        self.start = case.faulty if has_fault else case.healthy
        self.question = plan(*edits)
        self.answer = case.ask(self.question, self.start, "--show-values")

    def with_nodes(self, text, prefix="new"):
        """The inputs with the nodes that the text asks for. They have the present size, unless it names a larger one."""
        case = self.case
        found = re.search(r"\badd (\d+) nodes?\b", text)
        if not found:
            return self.start
        cluster = build(case.shape)
        if self.has_fault:
            FAULTS[case.fault](cluster, case.random("victim").choice(cluster.data_pods))

        counts = Counter()
        for count, zone in re.findall(r"(\d+) in (zone-.|new-zone-\d+)", text):
            counts[zone] += int(count)
        if not counts:
            counts = dict.fromkeys(cluster.zones, int(found[1]))
        for amount, unit in re.findall(r"([\d.]+)(m?) allocatable cpu", text):
            cluster.node_cpus = max(cluster.node_cpus, math.ceil(float(amount) / (1000 if unit else 1)))
        for zone, count in counts.items():
            for number in range(count):
                cluster.add_node(f"{prefix}-{zone}-{number}", zone)
        return case.write("more-nodes", cluster.files())

    def with_later_nodes(self, state, text, prefix):
        """A copy of a written state that also has these nodes, with their pods and volumes."""
        known = {item["metadata"]["name"] for item in objects_in(self.start)}
        items = [item for item in objects_in(self.with_nodes(text, prefix)) if item["metadata"]["name"] not in known]
        copy = self.case.write("later-nodes", {prefix: {"apiVersion": "v1", "kind": "List", "items": items}})
        return shutil.copytree(state, copy, dirs_exist_ok=True)

    def end_of(self, stages, state):
        for stage in stages:
            if (answer := self.case.ask(stage, state)).level == STOP:
                raise BrokenError(f"{shlex.join(stage.words)} gives {answer}")
            state = self.case.state(stage, state)
        return state

    def level_of(self, change, state, is_edited):
        """A change that needs stages is as good as the worst stage of its route."""
        edited = next((edit.values["version"] for edit in self.edits if "version" in edit.values), None)
        release = NEXT_RELEASE[edited] if edited and is_edited else FIRST_UPGRADE[self.case.db]
        # The new knob must not take the place of the data hall, which is the only parameter that advice adds.
        parameters = int(any("locality_data_hall=" in file.read_text() for file in state.iterdir()))
        answer = self.case.ask(sets(change, [one.format(release, parameters=parameters) for one in LATER_CHANGES[self.case.db][change]]), state)
        route = answer.document.get("route")
        # A cluster whose restart needs a fix first is the trap that this law looks for.
        if route and change == "upgrade":
            return min(answer.level, max(LEVELS[stage["verdict"]] for stage in route["stages"])), answer
        return answer.level, answer

    def check_end(self, state, announced):
        """An accepted part of the user's own edit may make later changes worse, and so may advice that needs review."""
        case = self.case
        if (rest := case.ask(NO_EDIT, state)).level == STOP and case.ask(NO_EDIT, self.start).level < STOP:
            raise BrokenError(f"without an edit, its end is {rest}")

        if GIVE_UP_CAPACITY & {edit.name for edit in self.edits}:
            announced = REVIEW
        accepted = [edit for edit in self.edits if case.ask(plan(edit), self.start).level < STOP]
        befores = [(self.start, False), *((case.state(plan(edit), self.start), "version" in edit.values) for edit in accepted)]
        for change in LATER_CHANGES[case.db]:
            level, answer = self.level_of(change, state, True)
            if level > announced and all(level > self.level_of(change, *before)[0] for before in befores):
                raise BrokenError(f"afterwards, the {change} is {answer}")

    def follow_route(self, route):
        stages = [sets("stage", stage.get("set", []), stage.get("peer_set", [])) for stage in route["stages"]]
        if route["command"].endswith(" --permanent"):
            stages = [Question(stage.name, [*stage.words, "--permanent"]) for stage in stages]
        at_once, *later = re.split(r"\bafter stage (\d+), ", route["text"].split("With those nodes")[0])
        state, done = self.with_nodes(at_once), 0
        for count, text in zip(map(int, later[::2]), later[1::2], strict=True):
            state, done = self.with_later_nodes(self.end_of(stages[done:count], state), text, f"after-{count}"), count
        self.check_end(self.end_of(stages[done:], state), max(LEVELS[stage["verdict"]] for stage in route["stages"]))
        return "routes"

    def follow_fix(self, block, fix):
        """Returns the kind of the fix."""
        case, text = self.case, fix["text"]
        inputs = self.with_nodes(text)
        if fix.get("commands"):
            return "with commands, not followed"
        if not fix.get("set") and inputs == self.start:
            return self.follow_prose(block, text)

        fixed = Question("fix", [*self.question.words, *sets("", fix.get("set", [])).words[1:]])
        answer = case.ask(fixed, inputs)
        if "blocked_by" in fix or "; not safe: " in text:
            if answer.level < STOP and inputs == self.start:
                raise BrokenError(f"it is announced as rejected, but is {answer}")
            known = rejections(self.answer) | {warning["code"] for warning in self.answer.document.get("warnings", [])}
            if not self.has_fault and fix.get("set") and not rejections(answer) <= known:
                raise BrokenError(f"it is {answer}, although neither the cluster nor the edit has that problem")
            return "announced as not enough"
        later = [sets("follow-up", shlex.split(words)[1::2]) for words in re.findall(r"; afterwards, [^(]*\((--set [^)]*)\)", text)]
        self.check_end(self.end_of([fixed, *later], inputs), answer.level if "needs review" in text else PASS)
        return "fixes"

    def follow_prose(self, block, text):
        if found := re.fullmatch(r"revert spec\.([\w.]+).*", text):
            rest = [edit for edit in self.edits if found[1] not in edit.values]
            if block["code"] in rejections(reverted := self.case.ask(plan(*rest), self.start)):
                raise BrokenError(f"the rest of the edit is {reverted}")
            return "reverts"
        if not self.has_fault:
            raise BrokenError("it names no edit that can be planned")
        repaired = self.case.ask(self.question)
        if block["code"] in {one["code"] for one in repaired.blocks}:
            raise BrokenError(f"on the repaired cluster, the edit is {repaired}")
        return "repairs"

    def follow_warning(self, code, text):
        """The warning names the stores to add in each zone. It does not promise nodes for them."""
        counts = re.findall(r"(\d+) stores? in (zone-.)", text)
        inputs = self.with_nodes("add 1 node " + ", ".join(f"{count} in {zone}" for count, zone in counts))
        added = sets("new sets", [one for count, zone in counts
                                  for one in (f"+{zone}.tikv.replicas={count}", f"{zone}.tikv.nodeSelector.topology.kubernetes.io/zone={zone}")])
        if code in rejections(answer := self.case.ask(self.question, self.end_of([added], inputs))):
            raise BrokenError(f"afterwards, the edit is {answer}")
        return "warnings"

    def follow_all(self, counts):
        document = self.answer.document
        advice = [(fix["text"], lambda block=block, fix=fix: self.follow_fix(block, fix)) for block in self.answer.blocks for fix in block.get("remedies", [])]
        # If the operator stops early, a warning concerns only the steps before that.
        is_whole = not any(block["code"].startswith("B-") for block in self.answer.blocks)
        advice += [(text, lambda code=code, text=text: self.follow_warning(code, text))
                   for code, text in self.answer.dangers.items() if "To avoid this, first add" in text and not self.has_fault and is_whole]
        if route := document.get("route"):
            advice.append((route["text"], lambda: self.follow_route(route)))
        counts["rejected edits"] += 1
        counts["without advice"] += not advice
        for text, follow in advice:
            try:
                counts[follow()] += 1
            except BrokenError as error:
                counts["broken"] += 1
                print(f"BROKEN {self.case.key}: {self.question.name}: {self.answer}\n  advice: {text}\n  {error}")
                print("  " + shlex.join(self.answer.command), flush=True)


def rejected_edits(case):
    draw = case.random("advice")
    edits = [edit for edit in case.all_edits if edit.kind != "idle"] + demanding_edits(case)
    bold = [edit for edit in edits if edit.kind == "bold"]
    for first in draw.sample(bold, len(bold)):
        second = draw.choice(edits)
        is_pair = draw.random() < 0.3 and not set(first.values) & set(second.values)
        follower = Follower(case, [first, second] if is_pair else [first], draw.random() < 0.2)
        if follower.answer.verdict in ("blocked", "unsafe"):
            yield follower


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=200 if harness.IS_LONG else 16, help="of rejected edits")
    parser.add_argument("--db", choices=["fdb", "tidb"], help="only this database")
    parser.add_argument("--first", type=int, default=0, help="the number of the first cluster")
    parser.add_argument("--keep", type=Path, help="a new directory for the clusters")
    options = harness.parse_args(parser)

    counts, number = Counter(), options.first
    with tempfile.TemporaryDirectory() as work:
        while counts["rejected edits"] < options.count:
            case = Case(Path(options.keep or work, str(number)), options.db or ["fdb", "tidb"][number % 2], options.seed, number)
            for _, follower in zip(range(min(EDITS_OF_A_CLUSTER, options.count - counts["rejected edits"])), rejected_edits(case), strict=False):
                follower.follow_all(counts)
            if not options.keep:
                shutil.rmtree(case.work)
            number += 1
    print("; ".join(f"{kind}: {count}" for kind, count in counts.items()))
    return 1 if counts["broken"] or not counts["fixes"] + counts["routes"] else 0


if __name__ == "__main__":
    sys.exit(main())
