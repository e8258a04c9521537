# SPDX-License-Identifier: BSD-2-Clause
"""Judges for the greedy plan. The model in tests/model/greedy_harm.py must find harm in the plan of htools, and none in ours.

Both outputs must be equal up to the step in which the plans part."""
import dataclasses
import pathlib
import re
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "model"))
from ganeti_rules import sections  # noqa: E402
from greedy_harm import STEP, Replay  # noqa: E402

LAST_RESORT = "evacuates at the cost of a takeover"
POLICY_LINES = re.compile(r"(?m)^(The cluster contains \d+ policy-violating|Continuing, but the set of moves).*\n")
OPTIONS_OF_HCHECK = ("--machine-readable", "--no-simulation", "--no-capacity-checks")


def decoded(content):
    return content.decode(errors="surrogateescape")


def values(case, name):
    return [option[1] if len(option) > 1 else option[0].partition("=")[2] for option in case.words if option[0].partition("=")[0] == name]


def snapshot_of(case, pair):
    if "cluster.data" in case.files:
        return decoded(case.for_reference().contents()["cluster.data"])
    # The cases of hscan show that both programs convert a live cluster alike.
    saving = dataclasses.replace(case, words=[*case.words, ["-Sinput"]])
    return decoded(pair.run(saving)[1].written.get("input.original", b""))


def replay_of(case, text):
    exclusive = [prefix for prefixes in values(case, "--exclusion-tags")[-1:] for prefix in prefixes.split(",")]
    return Replay(text, values(case, "-O"), exclusive, guards_takeovers="--ignore-soft-errors" not in case.arguments())


def harm_of_each(case, text, steps):
    replay = replay_of(case, text)
    return [replay.make(step) for step in steps]


def faults_of_htools(case, reference, ours):
    """Why the plan of hbal may differ from that of htools; empty if it may not."""
    if case.tool != "hbal" or not STEP.search(decoded(reference.stdout + ours.stdout)) or ours.status == 2:
        return set()
    text = snapshot_of(case, ours.pair)
    start = replay_of(case, text)
    outputs = decoded(reference.stdout), decoded(ours.stdout)
    theirs, mine = map(start.steps_in, outputs)
    my_harm = harm_of_each(case, text, mine)
    if theirs == mine or any(harm - {LAST_RESORT} for harm in my_harm):
        return set()

    # The line about policies counts crashed nodes, which a recovery leaves out.
    before = [POLICY_LINES.sub("", output.partition("Trying to min")[0]) for output in outputs]
    if before[0] != before[1] and "Trying to min" in outputs[0] and not case.merged:
        return set()
    if start.crashed:
        # A recovery has its own order of starts, so the plans can part before the harmful step.
        if whole_starts(case, ours.pair, start, 1) > whole_starts(case, ours.pair, start, 0):
            return {"starts too few instances before a copy"}
        if harm := set().union(*harm_of_each(case, text, theirs)) - {LAST_RESORT}:
            return harm

    same = next((i for i, pair in enumerate(zip(theirs, mine, strict=False)) if pair[0] != pair[1]), min(len(theirs), len(mine)))
    lines = [[found[0] for found in STEP.finditer(output)][:same] for output in outputs]
    if same == len(theirs) or lines[0] != lines[1]:
        return set()
    harm = harm_of_each(case, text, theirs[:same + 1])[-1]
    has_other_way = same < len(mine) and mine[same].instance == theirs[same].instance and not my_harm[same]
    return harm if has_other_way else harm - {LAST_RESORT}


def whole_starts(case, pair, start, side):
    """A plan with -l is the beginning of the whole plan."""
    words = [option for option in case.words if not option[0].startswith(("-l", "--max-l"))]
    return start.starts_before_a_copy(start.steps_in(decoded(pair.run(dataclasses.replace(case, words=words))[side].stdout)))


def plan_judge(*faults):
    return lambda case, reference, ours: bool(faults_of_htools(case, reference, ours) & set(faults))


def simulated_plan(case, reference, ours):
    """hcheck simulates the plan of hbal, so only its results after that may differ."""
    if case.tool != "hcheck" or "--no-simulation" in case.arguments() or ours.status == 2:
        return None
    shared = [option for option in case.words if not option[0].startswith(OPTIONS_OF_HCHECK)]
    for line in sections(snapshot_of(case, ours.pair))[0]:
        balancing = dataclasses.replace(case, tool="hbal", words=[*shared, ["-G", line.partition("|")[2].partition("|")[0]]])
        if has_harmful_step(balancing, ours.pair.run_reference(balancing), ours.pair):
            return dataclasses.replace(ours, stdout=before_simulation(ours.stdout) + reference.stdout[len(before_simulation(reference.stdout)):])
    return None


def has_harmful_step(case, reference, pair):
    if not STEP.search(output := decoded(reference.stdout)):
        return False
    text = snapshot_of(case, pair)
    return any(harm_of_each(case, text, replay_of(case, text).steps_in(output)))


def before_simulation(output):
    return re.split(rb"Statistics for group .* after rebalancing|Cluster statistics after rebalancing|HCHECK_FINAL_", output)[0]


def with_failed_instances_down(case):
    """A failover also starts an instance that had failed before its node crashed, but htools counts no memory for it.

    Returns the case in which such instances have the status of their neighbours, or None if there are none."""
    text = decoded(case.for_reference().contents().get("cluster.data", b""))
    if case.tool != "hbal" or "|ERROR_down|" not in text:
        return None
    crashed = Replay(text).crashed
    rows = [line.split("|") for line in text.split("\n")]
    failed = [row for row in rows if len(row) > 8 and row[4] == "ERROR_down" and row[6] in crashed]
    for row in failed:
        row[4] = "ERROR_nodeoffline"
    corrected = "\n".join(map("|".join, rows)).encode(errors="surrogateescape")
    return dataclasses.replace(case, files={**case.files, "cluster.data": corrected}, ours_files={}) if failed else None


def started_instances_migrate(case, reference, ours):
    """htools fails an instance over again after an earlier step has started it. Returns our outcome with its commands."""
    def as_failover(found):
        one = start.instances[next(name for name in start.instances if name == found[2] or name.startswith(found[2] + "."))]
        if not start.is_down(one):
            return found[0]
        return f"gnt-instance failover -f {'' if one.template == 'drbd' else f'-n {found[1]} '}{found[2]}"

    def changed(content):
        return re.sub(r"gnt-instance migrate --allow-failover -f -n (\S+) (\S+)", as_failover, decoded(content)).encode(errors="surrogateescape")

    if case.tool != "hbal" or b"--allow-failover" not in b"".join([ours.stdout, *ours.written.values()]):
        return None
    start = replay_of(case, snapshot_of(case, ours.pair))
    rest = dataclasses.replace(ours, stdout=changed(ours.stdout), written={name: changed(content) for name, content in ours.written.items()})
    return rest if rest != ours and reference.status != 2 else None
