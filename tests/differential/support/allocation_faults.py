# SPDX-License-Identifier: BSD-2-Clause
"""Judges for the faults of htools' failure simulation.

As in miscounts.py, each finds the cause in the input first. Both programs must then agree on an input without the cause."""
import copy
import dataclasses
import re

from support import miscounts, sources

OBSTACLE = re.compile(rb"\. If (\S+) failed, (\S+) \(-?\d+ MiB of memory, -?\d+ MiB of disk\) "
                      rb"could not (?:be recreated|start) on (?:another|its secondary) node")
DECISIONS = re.compile(rb'"result":.*|GN1_FAIL=\d+|evacuateable: \d+|\d+ instances allocated|HTS_(?:ALLOC_COUNT|TSPEC)=.*')
RECREATED = ("plain", "file", "blockdev")  # htools does not count blockdev as shared storage here.
SPEC_KEYS = ("memory-size", "cpu-count", "disk-size", "disk-count", "nic-count", "spindle-use")


def document_of(case):
    return getattr(case.files.get("request.json"), "value", None) if case.tool == "hail" else None


def with_document(case, change):
    changed = copy.deepcopy(case.files["request.json"])
    change(changed.value)
    return dataclasses.replace(case, files={**case.files, "request.json": changed})


def with_sections(case, sections):
    text = "\n".join("".join("|".join(row) + "\n" for row in rows) for rows in sections)
    return dataclasses.replace(case, files={**case.files, "cluster.data": miscounts.bytes_of(text)}, ours_files={})


def named_obstacle(case, reference, ours, agrees):
    named = OBSTACLE.findall(ours.stdout) if case.tool == "hail" and b"FailN1" in ours.stdout else []
    inputs = b"".join(case.contents().values())
    is_simulated = bool(miscounts.options(case, "--simulate"))
    are_known = all((node in inputs or is_simulated) and instance in inputs for node, instance in named)
    return bool(named) and are_known and agrees(case, reference, dataclasses.replace(ours, stdout=OBSTACLE.sub(b"", ours.stdout)))


# The instance policy: a range for exactly one instance lets htools recreate it, and admits next to nothing else.

def exact_range(memory, vcpus, sizes, spindles):
    """The least and the greatest specification, in the order of SPEC_KEYS."""
    return [(memory, vcpus, pick(sizes, default=0), len(sizes), 0, pick(spindles)) for pick in (min, max)]


def is_within(needed, ranges):
    compared = [i for i, key in enumerate(SPEC_KEYS) if key != "nic-count"]
    return any(all(least[i] <= needed[0][i] and needed[1][i] <= most[i] for i in compared) for least, most in ranges)


def admit_in_document(document):
    for one in document["instances"].values():
        if one["disk_template"] not in RECREATED:
            continue
        policy = document["nodegroups"][document["nodes"][one["nodes"][0]]["group"]]["ipolicy"]
        spindles = [one["spindle_use"], sum(disk.get("spindles") or 0 for disk in one["disks"])]
        needed = exact_range(one["memory"], one["vcpus"], [disk["size"] for disk in one["disks"]], spindles)
        if policy["minmax"] and not is_within(needed, [[[limits[end][key] for key in SPEC_KEYS] for end in ("min", "max")] for limits in policy["minmax"]]):
            policy["minmax"] = [*policy["minmax"], {end: dict(zip(SPEC_KEYS, spec, strict=True)) for end, spec in zip(("min", "max"), needed, strict=True)}]
        if one["disk_template"] not in policy["disk-templates"]:
            policy["disk-templates"] = [*policy["disk-templates"], one["disk_template"]]


def admit_in_snapshot(sections):
    groups, nodes, instances, _, policies = sections
    built_in = ["", "128,1,1024,1,1,1", "128,1,1024,1,1,1;32768,8,1048576,16,8,12", "diskless,file,sharedfile,plain,blockdev,drbd,rbd,ext,gluster",
                "4.0", "32.0"]
    for row in (row for row in instances if row[8] in RECREATED):
        uuid = next(node[8] for node in nodes if node[0] == row[6])
        names = next(group[:2] for group in groups if group[1] == uuid)
        own = [line for line in policies if line[0] in names]
        policy = list((own or [line for line in policies if not line[0]] or [built_in])[-1])
        # On a node with exclusive storage, no range admits an instance whose spindles are unknown. Only plain disks take any.
        if row[8] != "plain" and row[11:12] in ([], ["-"]) and any(node[8] == uuid and node[11:12] == ["Y"] for node in nodes):
            row[10:12] = (row[10:11] or ["1"]) * 2
        spindles = [int(value) for value in row[10:12] if value != "-"] or [1]
        needed = exact_range(int(row[1]), int(row[3]), [int(row[2])], spindles)
        specs = [[int(value) for value in spec.split(",")] for spec in policy[2].split(";") if spec]
        is_inside, is_allowed = not specs or is_within(needed, zip(specs[::2], specs[1::2], strict=True)), row[8] in policy[3].split(",")
        if not is_inside:
            policy[2] += "".join(";" + ",".join(map(str, spec)) for spec in needed)
        if not is_allowed:
            policy[3] = f"{policy[3]},{row[8]}".lstrip(",")
        if not (is_inside and is_allowed):
            policies[:] = [line for line in policies if line not in own] + [[uuid, *policy[1:]]]


def has_same_standard_run(case, corrected, pair):
    """If the policy forbids the template of the new instances, the correction admits them too, and the original must place none."""
    before, after = (miscounts.filled(one, pair)[1]["standard"] for one in (case, corrected))
    placed = miscounts.placed(after)
    is_forbidden = placed and not any(placed[0][8] in row[3].split(",") for row in miscounts.rows(before, 4)[1:])
    return miscounts.placed(before) == ([] if is_forbidden else placed)


def outside_policy(case, reference, ours, agrees):
    if case.tool not in ("hail", "hcheck", "hspace") or reference.status == 2:
        return False
    if "cluster.data" in case.files:
        sections = sources.sections_of(case.contents()["cluster.data"])
        admitted = copy.deepcopy(sections)
        admit_in_snapshot(admitted)
        corrected = with_sections(case, admitted) if admitted != sections else case
    else:
        corrected = with_document(case, admit_in_document) if document_of(case) else case
    if corrected.contents() == case.contents():
        return False
    theirs, mine = ours.pair.run(corrected)
    # Each range is also a size at which the tiered run of hspace starts.
    is_unchanged = has_same_standard_run(case, corrected, ours.pair) if case.tool == "hspace" else mine.stdout == ours.stdout
    return is_unchanged and mine.status == ours.status and agrees(corrected, theirs, mine)


# Offline nodes: htools restarts and recreates instances on them.

def has_closed_target(text, case):
    """Whether an offline node has memory, and its group an instance that does not fail over to a secondary, or may get one."""
    closed = miscounts.offline_nodes(case, text)
    group_of = {row[0]: row[8] for row in miscounts.rows(text, 1)}
    groups = {row[8] for row in miscounts.rows(text, 1) if row[0] in closed and float(row[1]) > 0}
    return bool(groups) and (case.tool != "hcheck" or any(row[8] != "drbd" and group_of[row[6]] in groups for row in miscounts.rows(text, 2)))


def with_full_nodes(content, names):
    """These nodes keep their memory, but no instance can use it."""
    if hasattr(content, "value"):
        changed = copy.deepcopy(content)
        for name in names:
            changed.value["nodes"][name]["free_memory"] = 0
        return changed
    sections = sources.sections_of(content if isinstance(content, bytes) else content.render())
    for row in sections[1]:
        row[3] = "0" if row[0] in names else row[3]
    return miscounts.bytes_of("\n".join("".join("|".join(row) + "\n" for row in rows) for rows in sections))


def offline_targets(case, reference, ours, agrees):
    """Both must agree if the offline nodes have no free memory. That leaves our result as it is, unless it also ends a DRBD failover."""
    if case.tool not in ("hail", "hcheck", "hspace") or reference.status == 2:
        return False
    is_simulated = case.tool == "hspace" and miscounts.options(case, "--simulate")
    text = miscounts.filled(miscounts.with_words(case, ["-l", "0"]), ours.pair)[1]["standard"] if is_simulated else miscounts.snapshot_of(case, ours.pair)
    if not text or not has_closed_target(text, case):
        return False
    closed = {row[0] for row in miscounts.rows(text, 1) if float(row[1]) > 0} & miscounts.offline_nodes(case, text)
    source = case
    if is_simulated:
        source = miscounts.with_words(miscounts.without(case, "--simulate", "-t"), ["-t", "cluster.data"],
                                      files={**case.files, "cluster.data": miscounts.bytes_of(text)})
    name = next((name for name in ("cluster.data", "request.json") if name in source.files), None)
    if name is None:
        return False
    corrected = dataclasses.replace(source, files={**source.files, name: with_full_nodes(source.files[name], closed)})
    theirs, mine = ours.pair.run(corrected)
    if not agrees(corrected, theirs, mine):
        return False
    unchecked = miscounts.with_words(case, ["--no-capacity-checks"])
    is_secondary = any(row[7] in closed for row in miscounts.rows(text, 2))
    return DECISIONS.findall(mine.stdout) == DECISIONS.findall(ours.stdout) or (is_secondary and agrees(unchecked, *ours.pair.run(unchecked)))


# Split instances: htools looks for the secondary among the nodes of one group.

def split_instances(case, reference, ours, agrees):
    if b"CallStack" not in reference.stdout + reference.stderr or case.tool not in ("hail", "hcheck", "hspace"):
        return False
    if "cluster.data" in case.files:
        sections = sources.sections_of(case.contents()["cluster.data"])
        group_of = {row[0]: row[8] for row in sections[1]}
        whole = [row for row in sections[2] if not row[7] or group_of[row[6]] == group_of[row[7]]]
        corrected = with_sections(case, [*sections[:2], whole, *sections[3:]]) if whole != sections[2] else case
    else:
        def drop(document):
            document["instances"] = {name: one for name, one in document["instances"].items()
                                     if len({document["nodes"][node]["group"] for node in one["nodes"]}) == 1}
        corrected = with_document(case, drop) if document_of(case) else case
    has_result = ours.status == 0 or b"Cluster is not healthy" in ours.stdout
    return has_result and corrected.contents() != case.contents() and agrees(corrected, *ours.pair.run(corrected))


# hail -S: after an allocation in one group, htools has forgotten the nodes of the others.

def unsaved_groups(case, reference, ours, agrees):
    document, saved = document_of(case), ours.written.get("out.post-ialloc")
    if not document or not saved or document["request"]["type"] not in ("allocate", "multi-allocate"):
        return False

    def has_all(text):
        return all(f"\n{name}|".encode() in text for name in (*document["nodes"], *document["instances"]))

    unsaved = miscounts.without(case, "-S")
    return has_all(saved) and not has_all(reference.written.get("out.post-ialloc", b"")) and agrees(unsaved, *ours.pair.run(unsaved))
