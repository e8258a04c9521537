# SPDX-License-Identifier: BSD-2-Clause
"""Judges for the numbers that htools gets wrong. Each one first shows the mistake on the case's input, without asking Ballast.

A judge then corrects the output of htools, or runs both programs again on an input that avoids the mistake. `agrees(case, reference, ours)`
says whether two outcomes are equal, or differ only in other known ways."""
import collections
import copy
import dataclasses
import json
import pathlib
import re
import sys

from support import live

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "model"))
from ganeti_rules import LOCAL, USES_MEMORY, sections
from takeovers import Cluster

SOURCE_OPTIONS = ("-t", "-m", "-L", "--simulate", "--static-kvm-node-memory")


def options(case, *prefixes):
    return [option for option in case.words if option and option[0].startswith(prefixes)]


def without(case, *prefixes):
    return dataclasses.replace(case, words=[option for option in case.words if option not in options(case, *prefixes)])


def with_words(case, *words, **changes):
    return dataclasses.replace(case, words=case.words + list(words), **changes)


def text_of(content):
    return content.decode(errors="surrogateescape")


def bytes_of(text):
    return text.encode(errors="surrogateescape")


def rows(text, section):
    return [line.split("|") for line in sections(text)[section]]


def joined(text, nodes, instances):
    blocks = sections(text)
    blocks[1:3] = (["|".join(row) for row in block] for block in (nodes, instances))
    return "\n".join("".join(line + "\n" for line in block) for block in blocks)


def is_called(full_name, name):
    return full_name == name or full_name.startswith(name + ".")


def snapshot_of(case, pair):
    """The input as a text snapshot, converted by htools. It is None if htools cannot read the input."""
    source = options(case, *SOURCE_OPTIONS) + [["-m", option[0]] for option in options(case, "file://.")] + [["-S", "input"]]
    # hbal saves nothing of a cluster without instances.
    savers = [dataclasses.replace(case, tool="hbal", words=source + [["-l0"]]), dataclasses.replace(case, tool="hsqueeze", words=source)]
    for saver in [with_words(without(case, "-S"), ["-S", "input"])] if case.tool == "hail" else savers:
        written = pair.run_reference(saver).written
        if content := written.get("input.original") or written.get("input.pre-ialloc"):
            return text_of(content)
    return None


# -S: htools saves the free memory from before the moves.

def memory_in_use(instances):
    used = collections.Counter()
    for row in instances:
        if row[4] in USES_MEMORY and row[12] != "Y" and row[6] != row[7]:
            used[row[6]] += int(row[1])
    return used


def with_free_memory(text, earlier_instances):
    nodes, instances = rows(text, 1), rows(text, 2)
    before, after = memory_in_use(earlier_instances), memory_in_use(instances)
    for row in nodes:
        if float(row[1]) > 0:
            row[3] = str(int(row[3]) + before[row[0]] - after[row[0]])
    return joined(text, nodes, instances)


def is_new(row):
    return row[0].startswith("new-")


def stale_free_memory(case, reference, ours, agrees):
    first = next((content for name, content in reference.written.items() if name.endswith((".original", ".pre-ialloc"))), b"")
    written = dict(reference.written)
    for name, content in reference.written.items():
        if content and name.endswith((".balanced", ".squeezed", ".post-ialloc", ".tiered", ".standard")):
            earlier = rows(text_of(first), 2) if first else [row for row in rows(text_of(content), 2) if not is_new(row)]
            written[name] = bytes_of(with_free_memory(text_of(content), earlier))
    return written != reference.written and agrees(case, dataclasses.replace(reference, written=written), ours)


# N+1: htools compares the reserve with the reported free memory, which includes what the guests have not touched yet.

def missed_n1_failures(text):
    """For each node that fails N+1 unnoticed, the most free memory that it may report for htools to notice."""
    cluster = Cluster(text)
    reserves = {name: cluster.shortfall(name) - 1 + cluster.memory[name] for name in cluster.nodes if cluster.shortfall(name)}
    return {name: reserve - 1 for name, reserve in reserves.items() if max(0, cluster.memory[name]) < reserve <= cluster.nodes[name].free_memory}


def with_reported_memory(content, free):
    """A file of any source, in which these nodes report so much free memory."""
    def change(value, name=None):
        if isinstance(value, dict):
            for key in {"mfree", "free_memory"} & value.keys():
                value[key] = free.get(str(value.get("name", name)), value[key])
            for key, member in value.items():
                change(member, key)
        elif isinstance(value, list):
            if len(value) >= len(live.NODE_FIELDS) and isinstance(value[0], list) and str(value[0][-1:] and value[0][-1]) in free:
                value[live.NODE_FIELDS.index("mfree")] = [0, free[value[0][-1]]]
            for member in value:
                change(member)

    if hasattr(content, "value"):
        changed = copy.deepcopy(content)
        change(changed.value)
        return changed
    if hasattr(content, "nodes"):
        changed = copy.deepcopy(content)
        for row in changed.nodes:
            row[3] = str(free.get(row[0], row[3]))
        return changed
    for name, mib in free.items():
        node = re.escape(bytes_of(name))
        content = re.sub(rb"(?m)^(%b(?:\|[^|\n]*){2}\|)[^|\n]*" % node, rb"\g<1>%d" % mib, content)
        content = re.sub(rb'("%b": \{(?:[^{}]|\{[^{}]*\})*"free_memory": )[^,}]*' % node, rb"\g<1>%d" % mib, content)
    return content


N1_COUNT = re.compile(rb"HCHECK_INIT_\w+_N1_FAIL=\d+|initially\n +Nodes not N\+1 happy: \d+|Initial check done: .*|Cluster is N\+1 \w+|Bad nodes: .*")


def untouched_memory(case, reference, ours, agrees):
    """The reported memory is also a term of the score, so only the counts can be compared between the two inputs."""
    text = snapshot_of(case, ours.pair)
    free = missed_n1_failures(text) if text else {}
    corrected = dataclasses.replace(case, files={name: with_reported_memory(content, free) for name, content in case.files.items()})
    if not free or corrected.contents() == case.contents():
        return False
    theirs, mine = ours.pair.run(corrected)
    return agrees(corrected, theirs, mine) and N1_COUNT.findall(ours.stdout + ours.stderr) == N1_COUNT.findall(mine.stdout + mine.stderr)


# hcheck: htools counts offline nodes as instances with an offline secondary, and ignores --min-disk.

def offline_nodes(case, text):
    return {row[0] for row in rows(text, 1) if row[7] == "Y"} | {option[1] for option in options(case, "-O")}


def offline_secondaries(case, text, uuid):
    nodes = offline_nodes(case, text) & {row[0] for row in rows(text, 1) if row[8] == uuid}
    return sum(row[7] in nodes and row[12] != "Y" for row in rows(text, 2))


def nodes_below(case, text, share):
    holders = {node for row in rows(text, 2) if row[8] in LOCAL and row[12] != "Y" for node in row[6:8]} - offline_nodes(case, text)
    return [row[0] for row in rows(text, 1) if row[0] in holders and float(row[4]) > 0 and int(row[5]) < int(share * float(row[4]))]


def groups_with_nodes(text):
    return [row[1] for row in rows(text, 0) if any(node[8] == row[1] for node in rows(text, 1))]


def balancing(case, uuid):
    """The run of hbal that hcheck simulates for this group."""
    return with_words(without(case, "--machine-readable", "--no-simulation", "--no-capacity-checks", "-q", "-v"), ["-G", uuid], tool="hbal")


def after_balancing(case, pair, text, uuid):
    """The cluster after the moves that the hbal of htools prints. They have short names."""
    nodes, instances = rows(text, 1), rows(text, 2)
    for name, places in re.findall(r"(?m)^ +\d+\. (\S+) +\S+ +=> (\S+:\S+)", text_of(pair.run_reference(balancing(case, uuid)).stdout)):
        instance = next(row for row in instances if is_called(row[0], name))
        instance[6:8] = (next(row[0] for row in nodes if is_called(row[0], node)) for node in places.split(":"))
    return joined(text, nodes, instances)


def with_simulation(case, pair, groups):
    """htools simulates only if it finds a problem, so it gets one more group with an offline node."""
    first, second, rest = case.for_reference().contents()["cluster.data"].split(b"\n\n", 2)
    content = first + b"\nextra|extra|preferred||\n\n" + second + b"\nextra|1|0|1|1|1|1|Y|extra\n\n" + rest
    outcome = pair.run_reference(dataclasses.replace(case, files={**case.files, "cluster.data": content}))
    extra = rb"\nStatistics for group extra .*\n(    .*\n)+|HCHECK_\w*GROUP_(UUID_%d|%d_\w+)=.*\n" % (groups, groups)
    return dataclasses.replace(outcome, stdout=re.sub(extra, b"", outcome.stdout))


def without_simulation(case, pair):
    outcome = pair.run_reference(with_words(case, ["--no-simulation"]))
    return dataclasses.replace(outcome, stdout=outcome.stdout.replace(b"Running in no-simulation mode.", b"No need to rebalance cluster, no problems found."))


def with_counts(stdout, initial, final, is_unhealthy):
    """The blocks are in a fixed order: the groups and the cluster, and then the same after the rebalancing."""
    counts = iter([*initial, sum(initial), *final, sum(final)])
    stdout = re.sub(rb"(secondary node offline: |_OFFLINE_SEC=)\d+", lambda found: b"%b%d" % (found[1], next(counts)), stdout)
    stdout = re.sub(rb"(?<=Cluster is not healthy: )\w+", str(is_unhealthy).encode(), stdout)
    return re.sub(rb"(?<=_NEED_REBALANCE=)\d", b"%d" % is_unhealthy, stdout)


FULL_DISK = re.compile(rb"Warning: the disk is (over )?\d+ % full on .*\n")


def health_counts(case, reference, ours, agrees):
    pair = ours.pair
    text = snapshot_of(case, pair) if case.tool == "hcheck" and reference.status != 2 else None
    if not text:
        return False
    uuids = groups_with_nodes(text)
    share = next((float(option[0].split("=")[1]) for option in options(case, "--min-disk=")), 0)
    initial, low = [offline_secondaries(case, text, uuid) for uuid in uuids], nodes_below(case, text, share)
    if share:
        warnings = len(FULL_DISK.findall(ours.stderr))
        ours = dataclasses.replace(ours, stderr=FULL_DISK.sub(b"", ours.stderr) if warnings == len(low) else ours.stderr)
    if not low and not offline_nodes(case, text):
        return False

    # The other counts are those of htools. If it crashes on them, it prints no verdict.
    keys = pair.run_reference(with_words(case, ["--machine-readable"], ["--no-simulation"]))
    others = sum(map(int, re.findall(rb"INIT_CLUSTER_(?!OFFLINE_SEC|NEED)\w+=(\d+)", keys.stdout)))
    is_unhealthy, simulates = bool(others or sum(initial) or low), not options(case, "--no-simulation")
    expected = reference
    if simulates and keys.status == 0 and is_unhealthy != bool(reference.status):
        expected = with_simulation(case, pair, len(rows(text, 0))) if is_unhealthy else without_simulation(case, pair)
    final = [offline_secondaries(case, after_balancing(case, pair, text, uuid), uuid) for uuid in uuids] if simulates and is_unhealthy else initial
    expected = dataclasses.replace(expected, stdout=with_counts(expected.stdout, initial, final, is_unhealthy))
    return agrees(case, expected, ours)


# hspace

RUNS = ("tiered", "standard")


def filled(case, pair):
    """For htools and for Ballast, the snapshot after each run."""
    outcomes = pair.run(with_words(case, ["--machine-readable"], ["-S", "filled"]))
    return [{run: text_of(outcome.written.get(f"filled.{run}", b"\n\n\n\n")) for run in RUNS} for outcome in outcomes]


def placed(text):
    return [row for row in rows(text, 2) if is_new(row)]


def inexact_limit(case, reference, ours, agrees):
    """With -l N, a run must place the first N instances of the run without a limit. The tiered run of htools stops earlier, or crashes."""
    limits = options(case, "-l")
    if case.tool != "hspace" or not limits or reference.status == 2:
        return False
    limit = int(limits[-1][1]) if int(limits[-1][1]) >= 0 else None
    unlimited = without(case, "-l")
    (theirs, mine), (all_theirs, all_mine) = filled(case, ours.pair), filled(unlimited, ours.pair)
    has_crashed = b"Prelude.head: empty list" in reference.stdout + reference.stderr
    if placed(theirs["tiered"]) == placed(all_theirs["tiered"])[:limit] and not has_crashed and limit:
        return False
    if any(placed(mine[run]) != placed(all_mine[run])[:limit] for run in RUNS):
        return False
    standard = [outcome.stdout.partition(b"Standard (fixed")[2] + outcome.stdout.partition(b"HTS_SPEC_MEM")[2] for outcome in (reference, ours)]
    is_comparable = reference.status == 0 and placed(all_theirs["standard"]) == placed(all_mine["standard"])
    return (standard[0] == standard[1] or not is_comparable) and agrees(unlimited, *ours.pair.run(unlimited))


def uncounted_forthcoming(case, reference, ours, agrees):
    """htools stops before its last keys, because one of its two counts of the instances leaves out the forthcoming ones."""
    stream = "stdout" if case.merged else "stderr"
    found = re.search(rb"Error: internal inconsistency, allocated \((\d+)\) != counted \((\d+)\)\n+", getattr(reference, stream))
    text = snapshot_of(case, ours.pair) if found else None
    if not text or int(found[1]) - int(found[2]) != sum(row[12] == "Y" for row in rows(text, 2)):
        return False
    for_people = without(case, "--machine-readable")
    return ours.status == 0 and b"HTS_OK=1" in ours.stdout and agrees(for_people, *ours.pair.run(for_people))


def with_first(text, count):
    """The cluster that htools had after so many new DRBD instances."""
    nodes, instances = rows(text, 1), rows(text, 2)
    later = placed(text)[count:]
    for instance in later:
        for node in (row for row in nodes if row[0] in instance[6:8]):
            node[5] = str(int(node[5]) + int(instance[2]))
            node[12] = str(int(node[12]) + (int(instance[11]) if node[11] == "Y" else 0))
    return with_free_memory(joined(text, nodes, [row for row in instances if row not in later]), [row for row in instances if not is_new(row)])


def groups_that_fail(case, pair, text):
    """The groups with a node that cannot be evacuated. This check of htools is the one that its hail applies to a new instance."""
    words = [["-t", "cluster.data"], ["--machine-readable"], ["--no-simulation"]]
    keys = pair.run_reference(dataclasses.replace(case, tool="hcheck", words=words, files={"cluster.data": bytes_of(text)}, merged=False)).stdout
    return {rows(text, 0)[int(index)][1] for index in re.findall(rb"INIT_GROUP_(\d+)_GN1_FAIL=[1-9]", keys)}


def untested_drbd(case, reference, ours, agrees):
    """The first instance that the two programs place differently must be one that the hail of htools would reject."""
    if case.tool != "hspace" or reference.status == 2 or options(case, "--no-capacity-checks"):
        return False
    theirs, mine = filled(case, ours.pair)
    different = [run for run in RUNS if placed(theirs[run]) != placed(mine[run])]
    for run in different:
        same = next(i for i, row in enumerate([*placed(theirs[run]), None]) if [row] != placed(mine[run])[i:i + 1])
        wrong = placed(theirs[run])[same:same + 1]
        group = {row[0]: row[8] for row in rows(theirs[run], 1)}
        if not wrong or wrong[0][8] != "drbd" or group[wrong[0][6]] not in groups_that_fail(case, ours.pair, with_first(theirs[run], same + 1)):
            return False
        # Offline nodes need not be evacuable with that option, and a group that has only DRBD needs no test.
        is_strict = not options(case, "--accept-existing-errors") or not offline_nodes(case, mine[run])
        mixed = {group[row[6]] for row in rows(mine[run], 2) if row[8] != "drbd" and row[12] != "Y"}
        if is_strict and mixed & {group[row[6]] for row in placed(mine[run])} & groups_that_fail(case, ours.pair, mine[run]):
            return False
    untested = with_words(case, ["--no-capacity-checks"])
    return bool(different) and agrees(untested, *ours.pair.run(untested))


# hail

def evacuation_of(case):
    document = getattr(case.files.get("request.json"), "value", None)
    return document if case.tool == "hail" and document and document["request"]["type"] in ("node-evacuate", "change-group") else None


def result_of(outcome):
    """The moved instances, the failed ones, and the jobs."""
    try:
        return json.loads(outcome.stdout)["result"] or None
    except ValueError:
        return None


def full_name(document, name):
    return next(known for known in document["instances"] if is_called(known, name))


def closed_nodes(document):
    return {name for name, node in document["nodes"].items() if node["offline"] or node["drained"] or not node["vm_capable"]}


def ganeti_accepts(document, result):
    """Replays the jobs. Ganeti rejects an offline or drained target, and the result must say where the jobs end."""
    for (name, _, expected), job in zip(result[0], result[2], strict=True):
        nodes = list(document["instances"][name]["nodes"])
        for opcode in job:
            if opcode["OP_ID"] == "OP_INSTANCE_REPLACE_DISKS":
                nodes[1] = target = opcode["remote_node"]
            else:
                nodes = [opcode["target_node"]] if len(expected) == 1 else nodes[::-1]
                target = nodes[0]
            if target in closed_nodes(document) or len(set(nodes)) < len(nodes):
                return False
        if nodes != expected:
            return False
    return True


def failover_to_closed_node(case, reference, ours, agrees):
    """htools fails over to the secondary without looking at its state."""
    document, theirs, mine = evacuation_of(case), result_of(reference), result_of(ours)
    if not (document and theirs and mine):
        return False
    closed, mode = closed_nodes(document), document["request"].get("evac_mode", "all")

    def is_affected(name):
        nodes = document["instances"][full_name(document, name)]["nodes"]
        return len(nodes) == 2 and nodes[1] in closed and (mode == "primary-only" or (mode == "all" and nodes[0] in closed))

    names = document["request"]["instances"]
    affected = {full_name(document, name) for name in names if is_affected(name)}
    if not affected or not ganeti_accepts(document, mine) or len(mine[0]) + len(mine[1]) != len(names):
        return False
    rest = copy.deepcopy(case.files["request.json"])
    rest.value["request"]["instances"] = [name for name in names if not is_affected(name)]
    reduced = dataclasses.replace(case, files={**case.files, "request.json": rest})
    return agrees(reduced, *ours.pair.run(reduced))


def evacuation_in_place(case, reference, ours, agrees):
    """In the mode "all", htools gives up on instances for which Ballast has valid jobs that leave the evacuated nodes."""
    document, theirs, mine = evacuation_of(case), result_of(reference), result_of(ours)
    if not (document and theirs and mine) or document["request"].get("evac_mode") != "all" or len(mine[1]) >= len(theirs[1]):
        return False
    common = set.intersection(*(set(document["instances"][full_name(document, name)]["nodes"]) for name in document["request"]["instances"]))
    evacuated = closed_nodes(document) | (common if len(common) == 1 else set())
    cluster = Cluster(snapshot_of(case, ours.pair))
    for name, _, nodes in mine[0]:
        cluster.put(name, *nodes)
    has_memory = all(cluster.memory[nodes[0]] >= 0 or nodes[0] == document["instances"][name]["nodes"][0] for name, _, nodes in mine[0])
    is_empty = not any(evacuated & set(nodes) for *_, nodes in mine[0])
    return has_memory and is_empty and ganeti_accepts(document, mine) and len(mine[0]) + len(mine[1]) == len(theirs[0]) + len(theirs[1])
