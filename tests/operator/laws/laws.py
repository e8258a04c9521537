# SPDX-License-Identifier: BSD-2-Clause
"""The laws. None needs to know the right verdict.

A law is a function that asks related questions and yields a Trial for each comparison.
Verdicts are compared by the levels of --fail-on, so "unsafe" equals "blocked".
"""
import json
import math
import re
import subprocess
from bisect import bisect_left
from collections import Counter
from collections.abc import Iterator
from dataclasses import replace
from itertools import pairwise
from pathlib import Path
from random import Random
from typing import Any

import harness
import yaml
from complete_clusters import Json

from .clusters import COUNT_PATH, SIZE_PATH, Edit
from .trials import NO_EDIT, PASS, ROLL, STATUS, STOP, Answer, Case, Law, Question, Trial, agree, build, drain, no_better, objects_in, plan

# The same question has the same answer.


def shuffled(value: Any, draw: Random, key: str = "") -> Any:
    if isinstance(value, dict):
        return {name: shuffled(value[name], draw, name) for name in draw.sample(list(value), len(value))}
    if not isinstance(value, list):
        return value
    # Not processGroups: the operator removes the last ones first.
    is_set = key in ("items", "stores", "members", "health", "roles", "conditions", "log_interfaces")
    return [shuffled(one, draw) for one in (draw.sample(value, len(value)) if is_set else value)]


def order(case: Case, draw: Random) -> Iterator[Trial]:
    """The order of objects, stores, processes and keys does not matter."""
    inputs, files = case.either(draw)
    other = case.write("shuffled", shuffled(files, draw))
    for question in draw.sample(case.questions, 3):
        yield agree(question.name, case.ask(question, inputs), case.ask(question, other))


def names(case: Case, draw: Random) -> Iterator[Trial]:
    """The names of the cluster, its namespace, the nodes and the zones do not matter."""
    twin = build(replace(case.shape, naming=draw.randint(1, 999)))
    other = case.write("renamed", twin.files())
    growing = [plan(one) for one in case.all_edits if one.name in ("scale-out", "more-members", "new-set") and one not in case.edits]
    for question, renamed in zip(case.questions + growing, case.questions_about(twin) + growing, strict=True):
        yield agree(question.name, case.ask(question), case.ask(renamed, other))


def manifest(case: Case, draw: Random) -> Iterator[Trial]:
    """--set has the verdict and the totals of the same edit in a manifest."""
    for edit in draw.sample([one for one in case.edits if not one.adds_object], 1):
        desired = edit.applied_to(case.cluster.resource)
        del desired["status"], desired["metadata"]["uid"], desired["metadata"]["generation"]
        file = case.save("desired.yaml", yaml.dump(desired, Dumper=yaml.CSafeDumper))
        one, other = case.ask(plan(edit)), case.ask(NO_EDIT, None, f"--desired={file}")
        is_equal = one.verdict == other.verdict and one.document.get("totals") == other.document.get("totals")
        yield Trial(is_equal, f"{edit.name}: {one} becomes {other}, or the totals differ", (one, other))


def formats(case: Case, draw: Random) -> Iterator[Trial]:
    """The text, the exit status, the metric and the saved plan have the verdict of the JSON."""
    inputs, _ = case.either(draw)
    question = draw.choice([one for one in [*case.questions, ROLL] if one is not STATUS])
    answer = case.ask(question, inputs)
    if answer.verdict == "error":
        return
    form, metrics = draw.choice(["text", "markdown", "html", "shell"]), case.new_path("metrics.prom")
    shown = case.run(f"h{case.db}", *question.words, f"--current={inputs}", f"--format={form}", "--fail-on=unchecked", f"--metrics={metrics}")
    opening = re.split("[:.,]", answer.document["assessment"])[0]
    what = f"{question.name} as {form}: {answer}, but"
    yield Trial(shown.status == (0 if answer.level == PASS else 3), f"{what} exit status {shown.status}", (answer, shown))
    yield Trial(opening in shown.output, f"{what} the output lacks '{opening}'", (answer, shown))
    yield Trial(f'verdict="{answer.verdict}"' in metrics.read_text(), f"{what} the metric differs", (answer, shown))
    again = case.run("hplan", "show", case.save("plan.json", answer.output))
    yield Trial(opening in again.output, f"{what} hplan show lacks '{opening}'", (answer, again))


def exit_status(case: Case, draw: Random) -> Iterator[Trial]:
    """Without an option, the planner and hplan exit with 3 in every format exactly if the change must not go ahead. Its script then makes no step."""
    inputs, _ = case.either(draw)
    for question in [*case.questions, ROLL]:
        answer = case.ask(question, inputs)
        if answer.verdict == "error":
            continue
        wanted = 3 if answer.level == STOP else 0
        form = draw.choice(["text", "brief", "markdown", "html", *["shell"] * (question is not STATUS)])
        runs = [answer, case.run(f"h{case.db}", *question.words, f"--current={inputs}", f"--format={form}")]
        if question is not STATUS:
            script = case.run("hplan", "show", case.save("plan.json", answer.output), "--format=shell")
            runs += [script, case.hplan("check", answer, inputs)]
        for run in runs:
            yield Trial(run.status == wanted, f"{question.name}: {answer}, but exit status {run.status}", (answer, run))

        if wanted and question is not STATUS:
            words = ["true"] if question is ROLL else []
            done = subprocess.run(["sh", case.save("plan.sh", script.output), *words], capture_output=True, text=True, check=False, timeout=60,
                                  env=harness.environment({"BALLAST_TIMEOUT": "0"}))
            yield Trial((done.returncode, done.stdout) == (3, ""), f"{question.name}: {answer}, but its script prints {done.stdout + done.stderr}", (script,))
            relaxed = case.ask(question, inputs, "--fail-on=never")
            yield Trial(relaxed.status == 0, f"{question.name}: --fail-on never exits with {relaxed.status}", (relaxed,))


def applied(case: Case, _draw: Random) -> Iterator[Trial]:
    """An edit does not become safer by being applied, as long as the operator has not acted."""
    for edit in case.edits:
        before = case.ask(plan(edit))
        is_visible = not any(".config." in path for path in edit.values)  # The clusters have no ConfigMaps.
        if before.level > PASS and before.verdict != "error" and is_visible and not edit.adds_object:
            resource = edit.applied_to(case.cluster.resource)
            resource["metadata"]["generation"] += 1
            inputs = case.write("applied", {**case.cluster.files(), "cluster": resource})
            yield no_better(edit.name, before, case.ask(NO_EDIT, inputs))


# A worse situation has no better answer.


def loses_only_a_zone(answer: Answer) -> bool:
    """Whether the plan's only finding is that the database no longer survives the loss of a zone."""
    findings = [check for check in answer.document.get("checks", []) if check["result"] != "passed"]
    domains, hosts = answer.document.get("fault_domains"), answer.document.get("tolerance")
    return (len(findings) == 1 and any(one["code"] == "W-SURVIVAL-LOST" for one in answer.document["warnings"])
            and bool(domains and hosts) and hosts["after"] >= hosts["before"])


def coordinators_after(answer: Answer) -> list[str]:
    return sorted(answer.document["after"].get("coordinators", []))


def fault(case: Case, _draw: Random) -> Iterator[Trial]:
    """A fault never improves a verdict, and status notices it.

    Beside a failed coordinator, the operator chooses other new ones. If they survive the loss of a zone, the plan rightly lacks that warning.
    """
    status = case.ask(STATUS, case.faulty)
    yield Trial(status.level > PASS, f"{case.fault}: status says {status}", (status,))
    for question in case.questions:
        if (healthy := case.ask(question)).level == PASS:
            continue
        faulty = case.ask(question, case.faulty)
        if faulty.level == PASS and loses_only_a_zone(healthy) and coordinators_after(healthy) != coordinators_after(faulty):
            end = case.ask(STATUS, case.state(question, case.faulty))
            yield Trial(end.summary.get("survives_zone_loss") is True, f"{question.name} with {case.fault}: a lost zone is hidden", (faulty, end))
        else:
            yield no_better(f"{question.name} with {case.fault}", healthy, faulty)


def fewer_inputs(case: Case, draw: Random) -> Iterator[Trial]:
    """Leaving an input out never turns a failure into a pass. Without the operator or budgets, it may."""
    inputs, files = case.either(draw)
    optional = sorted(set(files) & {"pods", "nodes", "volumes", "status-json", "store", "member", "config-show", "config-placement-rules-show"})
    for question in case.questions:
        complete = case.ask(question, inputs)
        for name in draw.sample(optional, 3 if complete.level == STOP else 0):
            answer = case.ask(question, case.write(f"no-{name}", {key: files[key] for key in files if key != name}))
            yield Trial(answer.level > PASS, f"{question.name} without {name}: {complete} becomes {answer}", (complete, answer))


def extra_edit(case: Case, draw: Random) -> Iterator[Trial]:
    """Adding a label, a logging setting or a patch upgrade to an edit never hides its danger."""
    may_cure = case.fault in ("crashed-pod", "crashed-voter", "server-cut-off")  # by a restart
    inputs = case.healthy if may_cure else case.either(draw)[0]
    extras = [one for one in case.all_edits if one.kind == "idle" or one.name == "patch-upgrade"]
    for edit in case.edits:
        if (alone := case.ask(plan(edit), inputs)).level == STOP:
            both = plan(edit, draw.choice([one for one in extras if not set(one.values) & set(edit.values)]))
            yield no_better(both.name, alone, case.ask(both, inputs))


def more_nodes(case: Case, draw: Random) -> Iterator[Trial]:
    """Draining one more node at the same time is never safer."""
    inputs, _ = case.either(draw)
    nodes = draw.sample(sorted(set(case.cluster.host_of.values())), 3)
    is_temporary = case.db == "tidb" or draw.random() < 0.6
    questions = [drain(*nodes[: count + 1], is_temporary=is_temporary) for count in range(len(nodes))]
    for fewer, more in pairwise(questions):
        if (answer := case.ask(fewer, inputs)).level > PASS:
            yield no_better(fewer.name, answer, case.ask(more, inputs))


# One command keeps the promise of another.


def tolerance(case: Case, draw: Random) -> Iterator[Trial]:
    """status says that a host or a zone may fail exactly if the drain of each one keeps the database up."""
    inputs = case.write("no-budgets", build(replace(case.shape, has_budgets=False)).files())
    status = case.ask(STATUS, inputs)
    if status.summary["growth_factor"] < 1:  # It says itself that the replicas of a failed host would not fit.
        return
    hosts, failures = sorted(set(case.cluster.host_of.values())), status.summary["host_failures"]
    for nodes in [draw.sample(hosts, failures) for _ in range(2 if failures else 0)]:
        answer = case.ask(drain(*nodes), inputs)
        yield Trial(answer.level < STOP, f"survives {failures} hosts, but their drain is {answer}", (status, answer))
    drains = (case.ask(Question("zone", ["drain", "--temporary", f"--zone={zone}"]), inputs) for zone in case.cluster.zones)
    stopped = next((one for one in drains if one.level == STOP), None)
    if status.summary["survives_zone_loss"]:
        yield Trial(not stopped, f"survives a zone, but its drain is {stopped}", (status, stopped or status))
    else:
        yield Trial(bool(stopped), "does not survive a zone, but each one may be drained", (status,))


def safe_end(case: Case, _draw: Random) -> Iterator[Trial]:
    """After a "Safe" edit, the database still survives the loss of a host or a zone if it did before."""
    before = case.ask(STATUS)
    moving = [one for one in case.all_edits if one.name in ("scale-out", "pin-to-zone") and one not in case.edits]
    for edit in case.edits + moving * before.summary["survives_zone_loss"]:
        if (answer := case.ask(plan(edit))).level == PASS:
            after = case.ask(STATUS, case.state(plan(edit)))
            lost = [key for key in ("host_failures", "survives_zone_loss") if before.summary[key] and not after.summary.get(key, True)]
            yield Trial(not lost, f"{edit.name}: safe, but it costs {' and '.join(lost)}", (answer, before, after))


def promise(case: Case, _draw: Random) -> Iterator[Trial]:
    """The status of the written state has the tolerance and, within 3 points, the fill that the plan promised."""
    for edit, answer in case.accepted_edits():
        after = case.ask(STATUS, case.state(plan(edit)))
        promised, found = answer.document.get("fault_domains", {}).get("after", {}), after.summary
        if "survives_zone_loss" in promised and "survives_zone_loss" in found:
            yield Trial(promised["survives_zone_loss"] == found["survives_zone_loss"],
                        f"{edit.name}: survives_zone_loss is {promised['survives_zone_loss']} only in the plan", (answer, after))
        if case.db == "fdb" and promised.get("unit") == "host" and "host_failures" in found:
            hosts = answer.document["tolerance"]["after"]
            yield Trial(found["host_failures"] >= hosts, f"{edit.name}: {hosts} hosts promised, {found['host_failures']} found", (answer, after))
        peak, fill = answer.document["totals"].get("fullest_disk_percent"), found.get("fullest_disk_percent")
        if peak and fill:
            yield Trial(fill <= peak + 3, f"{edit.name}: a peak of {peak} % promised, {fill} % found", (answer, after))


def cores(pod: Json) -> float:
    requests = [one.get("resources", {}).get("requests", {}).get("cpu", "0") for one in pod["spec"]["containers"]]
    return sum(int(one[:-1]) / 1000 if one.endswith("m") else float(one) for one in requests)


def pods_fit(case: Case, _draw: Random) -> Iterator[Trial]:
    """After an accepted edit, each pod has a node, and no node has more CPU requests than CPUs."""
    for edit, answer in case.accepted_edits():
        pods = [one for one in objects_in(case.state(plan(edit))) if one["kind"] == "Pod"]
        most = max(sum(cores(pod) for pod in pods if pod["spec"].get("nodeName") == node) for node in case.cluster.nodes)
        yield Trial(most <= case.shape.cpus, f"{edit.name}: a node has requests for {most:g} of {case.shape.cpus} CPUs", (answer,))
        yield Trial(all(pod["spec"].get("nodeName") in case.cluster.nodes for pod in pods), f"{edit.name}: a pod has no node", (answer,))


def demanding_edits(case: Case) -> list[Edit]:
    return case.edits + [one for one in case.all_edits if one.name in ("much-cpu", "deep-scale-in") and one not in case.edits]


def fixes(case: Case, _draw: Random) -> Iterator[Trial]:
    """A printed --set gets the verdict that its fix announces."""
    for edit in demanding_edits(case):
        answer = case.ask(plan(edit))
        for fix in [fix for block in answer.blocks for fix in block.get("remedies", [])]:
            if fix.get("set") and not fix.get("commands") and "blocked_by" not in fix:
                fixed = case.ask(plan(edit), None, *(f"--set={assignment}" for assignment in fix["set"]))
                is_announced = fixed.verdict == "unsafe" and "not safe" in fix["text"]
                yield Trial(fixed.level < STOP or is_announced, f"{edit.name}: the fix for {answer} gives {fixed}", (answer, fixed))


def with_nodes(case: Case, counts: dict[str, int]) -> Path:
    cluster = build(case.shape)
    for zone, count in counts.items():
        for number in range(count):
            cluster.add_node(f"new-{zone}-{number}", zone)
    return case.write("more-nodes", cluster.files())


def added_nodes(case: Case, _draw: Random) -> Iterator[Trial]:
    """If the fix is a number of nodes, these end the block. If it names no zone, each zone gets that number."""
    for edit in demanding_edits(case):
        answer = case.ask(plan(edit))
        texts = " ".join(one["text"] for block in answer.blocks for one in block.get("remedies", []) if "blocked_by" not in one)
        if found := re.search(r"add \d+ nodes? like node-\d+ \((.*?)\)(?!, but)", texts):
            counts = {zone: int(count) for count, zone in re.findall(r"(\d+) in ([\w-]+)", found[1])}
        elif (found := re.search(r"add (\d+) nodes? with (\d+)(m?) allocatable cpu", texts)) and int(found[2]) / (1000 if found[3] else 1) <= case.shape.cpus:
            counts = dict.fromkeys(case.cluster.zones, int(found[1]))
        else:
            continue
        fixed = case.ask(plan(edit), with_nodes(case, counts))
        yield Trial(fixed.causes != answer.causes, f"{edit.name}: still {fixed} after '{found[0]}'", (answer, fixed))


def stepwise(case: Case, _draw: Random) -> Iterator[Trial]:
    """The smallest scale-in that must not go ahead is not "Safe" if its last pod is removed separately."""
    counts = range(case.shape.data_pods - 1, 0, -1)
    cuts = [plan(Edit(f"to {count} pods", "bold", {COUNT_PATH[case.db]: count})) for count in counts]
    edge = bisect_left(cuts, True, key=lambda cut: case.ask(cut).level == STOP)
    if 0 < edge < len(cuts):
        whole, last = case.ask(cuts[edge]), case.ask(cuts[edge], case.state(cuts[edge - 1]))
        yield Trial(last.verdict != "safe", f"{cuts[edge].name}: {whole} at once, but {last} in two steps", (whole, case.ask(cuts[edge - 1]), last))


def reaches(goal: str, summary: Json) -> bool:
    name, _, number = goal.partition("=")
    key = {"zone": "survives_zone_loss", "hosts": "host_failures", "data": "growth_factor"}[name]
    return bool(summary.get(key, 0) >= 0.97 * float(number or 1))


def drawn_goal(case: Case) -> str:
    draw, now = case.random("goal"), case.ask(STATUS).summary
    growth = f"data={max(1, now['growth_factor']) * draw.uniform(1.1, 1.8):.1f}"
    return draw.choice([growth, *(goal for goal in ("zone", "hosts=2") if not reaches(goal, now))])


def goal_reached(case: Case, _draw: Random) -> Iterator[Trial]:
    """With the nodes that it asks for, the edit of --goal passes as an ordinary plan, and its state shows the goal."""
    goal = drawn_goal(case)
    answer = case.ask(NO_EDIT, None, f"--goal={goal}")
    found = answer.document.get("goal", {})
    if not found.get("set"):
        return
    inputs = with_nodes(case, found["nodes"]) if found.get("nodes") else case.healthy
    edit = Question(goal, ["plan", *(f"--set={one}" for one in found["set"])])
    again = case.ask(edit, inputs)
    yield Trial(again.level < STOP, f"{goal}: its edit is {again}", (answer, again))
    if again.level < STOP and not found.get("commands"):
        after = case.ask(STATUS, case.state(edit, inputs))
        yield Trial(reaches(goal, after.summary), f"{goal}: status does not show the goal after its edit", (answer, again, after))


def goal_cheapest(case: Case, _draw: Random) -> Iterator[Trial]:
    """No cheaper mix of more pods and larger volumes reaches a goal for the data. docs/procedures.md has the costs."""
    shape, goal = case.shape, drawn_goal(case)
    if not goal.startswith("data="):
        return

    def price(more: int, tenths: int) -> float:
        replaced = shape.data_pods if tenths and case.db == "fdb" else 0
        return 2 * more + replaced + (shape.data_pods + more) * tenths / 10

    answer = case.ask(NO_EDIT, None, f"--goal={goal}")
    values = dict(one.split("=", 1) for one in answer.document.get("goal", {}).get("set", []))
    size = int(values.get(SIZE_PATH[case.db], f"{shape.disk_gib}Gi").removesuffix("Gi"))
    added = answer.document["totals"].get("added", 0) if case.db == "tidb" else int(values.get(COUNT_PATH["fdb"], shape.data_pods)) - shape.data_pods
    least = math.inf if answer.level == STOP else price(added, round(10 * size / shape.disk_gib) - 10)
    for more in range(3):  # For each number of pods, the largest volumes that are still cheaper decide.
        tenths = max((one for one in range(21) if price(more, one) < least - 0.01), default=-1)
        if tenths < 0 or more == tenths == 0:
            continue
        larger = {SIZE_PATH[case.db]: f"{shape.disk_gib * (10 + tenths) // 10}Gi"} if tenths else {}
        edit = plan(Edit("rival", "routine", {COUNT_PATH[case.db]: shape.data_pods + more, **larger}))
        after = case.ask(STATUS, case.state(edit))
        is_enough = after.summary.get("growth_factor", 0) >= 1.03 * float(goal.partition("=")[2]) and all(
            after.summary.get(key, 0) >= case.ask(STATUS).summary[key] for key in ("host_failures", "survives_zone_loss")
        )
        yield Trial(not is_enough or case.ask(edit).level > PASS,
                    f"{goal}: {answer} at the price {least}, but {more} more pods and {10 * tenths} % more space suffice", (answer, after))


def progress(case: Case, draw: Random) -> Iterator[Trial]:
    """hplan check accepts the state after any step of an accepted plan, and status does not call it unhealthy."""
    for edit, answer in case.accepted_edits():
        step = draw.choice(answer.steps)
        state = case.state(plan(edit), None, f"--stop-after={step['n']}")
        check = case.hplan("check", answer, state)
        yield Trial(check.status == 0, f"{edit.name}, after {step['action']}: hplan check exits with {check.status}, {check}", (answer, check))
        if answer.level == PASS:
            status = case.ask(STATUS, state)
            yield Trial(status.level < STOP, f"{edit.name}, after {step['action']}: status says {status}", (answer, status))


def reverted(case: Case, edit: Edit) -> Answer:
    """Plans the old manifest on the state after the edit."""
    old = {key: value for key, value in case.cluster.resource.items() if key != "status"}
    old["metadata"] = {key: old["metadata"][key] for key in ("name", "namespace")}
    return case.ask(NO_EDIT, case.state(plan(edit)), "--desired=" + case.save("old.json", json.dumps(old)))


def undo(case: Case, _draw: Random) -> Iterator[Trial]:
    """hplan undo restores the number of pods, and is no more hopeful than the old manifest on the written state."""
    for edit, answer in case.accepted_edits():
        back = case.hplan("undo", answer, case.healthy)
        if back.level == STOP:
            continue
        change = sum(one.document["totals"].get("added", 0) - one.document["totals"].get("removed", 0) for one in (answer, back))
        yield Trial(change == 0, f"{edit.name}: the undo ends with {change:+} pods", (answer, back))
        direct = reverted(case, edit)
        yield Trial(direct.level < STOP, f"{edit.name}: the undo is {back}, but the old manifest is {direct}", (answer, back, direct))


def sides(case: Case, _draw: Random) -> Iterator[Trial]:
    """Without the plan's manifest, hplan check passes only once the edit is applied. From then on, hplan undo plans the old manifest or asks for it."""
    for edit, _ in case.accepted_edits():
        if edit.adds_object:
            continue
        resource = case.cluster.resource
        old, new = ({key: value for key, value in one.items() if key != "status"} for one in (resource, edit.applied_to(resource)))
        earlier, desired = (f"--desired={case.save('manifest.json', json.dumps(one))}" for one in (old, new))
        saved, end = case.ask(NO_EDIT, None, desired), case.state(plan(edit))
        unapplied, finished = case.hplan("check", saved, case.healthy), case.hplan("check", saved, end)
        yield Trial(unapplied.status == 1, f"{edit.name}: nothing is applied, but the check exits with {unapplied.status}", (saved, unapplied))
        yield Trial(finished.status != 1, f"{edit.name}: all is applied, but the check fails: {finished.errors}", (saved, finished))

        direct, back = case.ask(NO_EDIT, end, earlier), case.hplan("undo", saved, end)
        if back.status == 1:
            back = case.run("hplan", "undo", case.save("plan.json", saved.output), f"--current={end}", earlier, "--json")
        is_same = (back.verdict, back.document.get("totals")) == (direct.verdict, direct.document.get("totals"))
        yield Trial(is_same, f"{edit.name}: the undo is {back}, but the old manifest is {direct}, or the totals differ", (saved, back, direct))


# A written state stands for the cluster.


def state_complete(case: Case, _draw: Random) -> Iterator[Trial]:
    """A written state keeps the objects that the edit does not concern."""
    question = plan(case.idle_edit(case.random("idle")))
    if (answer := case.ask(question)).level < STOP:
        before, after = (Counter(one["kind"] for one in objects_in(path)) for path in (case.healthy, case.state(question)))
        yield Trial(not before - after, f"the state lacks objects: {', '.join(sorted(before - after))}", (answer,))


def state_settled(case: Case, _draw: Random) -> Iterator[Trial]:
    """The state after a "Safe" edit of a healthy cluster plans no changes, and is healthy."""
    for edit, answer in case.accepted_edits():
        if answer.level == PASS and case.ask(STATUS).level == PASS:
            again, status = (case.ask(question, case.state(plan(edit))) for question in (NO_EDIT, STATUS))
            # TiDB Operator keeps the PVC of a removed pod, and status is right to say so.
            yield Trial(again.verdict == "unchanged" and (status.level == PASS or status.causes == ["claim-left-over"]),
                        f"{edit.name}: then the plan is {again}, and status {status}", (answer, again, status))


def sequence(case: Case, _draw: Random) -> Iterator[Trial]:
    """An edit has the same verdict on the state that a label or a logging setting has left."""
    first = case.idle_edit(case.random("idle"))
    if case.ask(plan(first)).level == PASS:
        for edit in case.edits[1:]:
            yield agree(f"{edit.name} after {first.name}", case.ask(plan(edit)), case.ask(plan(edit), case.state(plan(first))))


# Taking nodes down gets the same answer from every command.


def one_wave(node: str) -> Question:
    return Question("roll", ["roll", f"--node={node}"])


def drain_is_wave(case: Case, draw: Random) -> Iterator[Trial]:
    """The temporary drain of a node has the level of the roll of only that node."""
    inputs, _ = case.either(draw)
    for node in draw.sample(case.cluster.nodes, 3):
        yield agree(f"drain, then roll of {node}", case.ask(drain(node), inputs), case.ask(one_wave(node), inputs))


def evicted(case: Case, draw: Random) -> Iterator[Trial]:
    """On few hosts with network volumes, the pods of a drained node join others. If each target costs the tolerance of a host, no command passes."""
    hosts = (2 * case.shape.replicas - 1 if case.db == "fdb" else case.shape.voters) + draw.choice([0, 0, 1])
    shape = replace(case.shape, zones=1, domain="host", hosts=hosts, spares=0, cpus=64, data_pods=hosts, layout=0, fill=case.shape.fill / 2,
                    has_local_disks=False, has_host_rule=False, has_zone_rule=False, has_budgets=False)
    cluster = build(shape)
    inputs, node = case.write("small-pool", cluster.files()), cluster.host_of[cluster.coordinators[-1]]

    ends = [case.write("vacated", build(replace(shape, vacated=(node, target))).files()) for target in cluster.nodes if target != node]
    had = case.ask(STATUS, inputs).summary["host_failures"]
    left = max(case.ask(STATUS, end).summary["host_failures"] for end in ends)
    yield no_better(f"drain, then roll of one of {hosts} hosts", case.ask(drain(node), inputs), case.ask(one_wave(node), inputs))
    # With one more host, FoundationDB's operator would choose other coordinators, and PD would move the replicas apart again.
    is_lasting = hosts <= (len(cluster.coordinators) if case.db == "fdb" else shape.replicas)
    for question in (drain(node), one_wave(node), ROLL) if is_lasting and left < had else ():
        answer = case.ask(question, inputs)
        yield Trial(answer.level > PASS, f"the {question.name} on {hosts} hosts is {answer}, but then {left} instead of {had} hosts may fail", (answer,))


def control_plane(case: Case, draw: Random) -> Iterator[Trial]:
    """If one of three nodes of the control plane has failed, every command rejects the outage of another. So it does for two healthy ones."""
    for has_failure in (True, False):
        cluster = build(replace(case.shape, spares=2))
        node, other = draw.choice(cluster.nodes[:-2]), cluster.nodes[-2]
        cluster.add_control_plane([node, other, cluster.nodes[-1]], cluster.nodes[-1] * has_failure)
        inputs = case.write("control-plane", cluster.files())
        for question in (drain(node), drain(other), one_wave(node)) if has_failure else (drain(node, other),):
            answer = case.ask(question, inputs)
            yield Trial(answer.level == STOP, f"the control plane would lose its majority, but the {question.name} is {answer}", (answer,))


def stored_bytes(case: Case, files: dict[str, Json]) -> float:
    """The data of all storage servers or stores."""
    if case.db == "fdb":
        return sum(role.get("stored_bytes", 0) for process in files["status-json"]["cluster"]["processes"].values() for role in process["roles"])
    sizes = [store["status"]["used_size"] for store in files["store"]["stores"]]
    return sum(float(size[:-3]) * 1024 ** ("KMGT".index(size[-3]) + 1) for size in sizes if size.endswith("iB"))


def grown(case: Case, _draw: Random) -> Iterator[Trial]:
    """After a scale-out, the new pods hold data. So the outage of as many new hosts as there are replicas is not safe, and a revert copies data.

    PD needs time to even out its stores, so the revert must copy only a third of an even share.
    """
    shape, cluster = case.shape, build(replace(case.shape, spares=6, has_budgets=False))
    inputs = case.write("roomy", cluster.files())
    counts = (shape.data_pods + max(3, shape.replicas), shape.data_pods)
    grow, revert = (plan(Edit(f"to {count} pods", "routine", {COUNT_PATH[case.db]: count})) for count in counts)
    if (answer := case.ask(grow, inputs)).level == STOP:
        return
    state = case.state(grow, inputs)
    old = {one["metadata"]["name"] for one in objects_in(inputs) if one["kind"] == "Pod"}
    new = [one["spec"]["nodeName"] for one in objects_in(state) if one["kind"] == "Pod" and one["metadata"]["name"] not in old]
    domains = {cluster.zone_of[node] if shape.domain == "zone" else node: node for node in new}
    if len(domains) >= shape.replicas:
        outage = case.ask(drain(*list(domains.values())[: shape.replicas]), state)
        yield Trial(outage.level == STOP, f"the outage of {shape.replicas} new hosts is {outage}", (answer, outage))
    if (back := case.ask(revert, state)).level < STOP:
        share = stored_bytes(case, cluster.files()) * len(new) / (shape.data_pods + len(new))
        moved = back.document["totals"].get("bytes", 0)
        yield Trial(moved >= share / 3, f"the revert is {back} and copies {moved} bytes, but the new pods hold about {share:.0f}", (answer, back))


LAWS: list[Law] = [
    order, names, manifest, formats, exit_status, applied, fault, fewer_inputs, extra_edit, more_nodes, tolerance, safe_end,
    promise, pods_fit, fixes, added_nodes, stepwise, goal_reached, goal_cheapest, progress, undo, sides,
    state_complete, state_settled, sequence, drain_is_wave, evicted, control_plane, grown,
]
