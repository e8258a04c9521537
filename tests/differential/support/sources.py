# SPDX-License-Identifier: BSD-2-Clause
"""Judges for what Ballast reads differently than htools. Each first finds the fault in the case's input with a model of its own."""
import collections
import dataclasses
import json
import re

from support import known, live, runner

LEAST_EXCESS_OF_FILE_MIB = 1024
EXTENT_MIB = 4
UNCHECKED = re.compile(rb"(?m)^Warning: (\S+: )?(The disks on .* exceed the used space|cannot query the volume groups).*\n(?: .*\n)*")
STEP = re.compile(rb"(?m)^ +\d+\. (\S+) +\S+ +=> \S+ +\S+ a=(.*)$")
BAD_ROLE = re.compile(rb"(?m)^\w+: \S+:(\d+):(\d+): node .* has the unknown role .*\n")
BAD_REPORTS = re.compile(rb"(?m)^\w+: mond\.json: (?:there is no usable \S+ report from|the \S+ reports have no load for) ([^ ,;]+).*\n")
FIRST_SCORE = re.compile(rb"(?s).*?(Initial|Cluster) score: \S+\n")
DROPPED = re.compile(rb"Didn't receive an answer by all MonDs|No CPU information available for")


def is_same(case, reference, ours):
    return runner.compare(case, reference, ours) is None or known.find(case, reference, ours) is not None


def messages(case, outcome):
    return outcome.stdout if case.merged else outcome.stderr


def sections_of(content):
    """The rows of each section of a text snapshot, as lists of columns."""
    sections = [[]]
    for line in runner.cleaned(content, False).decode(errors="surrogateescape").removesuffix("\n").split("\n"):
        if line:
            sections[-1].append(line.split("|"))
        else:
            sections.append([])
    return sections + [[]] * (5 - len(sections))


def snapshot_name(case):
    return "cluster.data" if "cluster.data" in case.files else None


def agrees_after(case, ours, name, content):
    """Whether htools gives our result if one of its files says explicitly what Ballast concludes."""
    corrected = dataclasses.replace(case, files={**case.files, name: content})
    return is_same(corrected, ours.pair.run_reference(corrected), ours)


def inherited_policy(case, _reference, ours):
    name = snapshot_name(case)
    if name is None:
        return False
    sections = sections_of(case.contents()[name])
    of_cluster = [row for row in sections[4] if row[0] == ""]
    owners = {row[0] for row in sections[4]}
    orphans = [group for group in sections[0] if not owners & set(group[:2])]
    if not of_cluster or not orphans:
        return False
    sections[4] = sections[4] + [[group[1], *of_cluster[-1][1:]] for group in orphans]
    text = "\n".join("".join("|".join(row) + "\n" for row in rows) for rows in sections)
    return agrees_after(case, ours, name, text.encode(errors="surrogateescape"))


def unknown_role(case, _reference, ours):
    said = BAD_ROLE.search(messages(case, ours))
    if not said or ours.status != 1 or ours.written or not snapshot_name(case):
        return False
    line = runner.cleaned(case.contents()[snapshot_name(case)], False).split(b"\n")[int(said[1]) - 1]
    columns = line.split(b"|")
    return columns[7] not in (b"Y", b"N", b"M") and len(b"|".join(columns[:7])) + 2 == int(said[2])


def configured_memory(case, _reference, ours):
    try:
        instances = json.loads(case.contents()["instances.json"])
        sizes = [(one, one["beparams"].get("memory", one["beparams"].get("maxmem"))) for one in instances]
        ballooned = [(one, mib) for one, mib in sizes if type(mib) is int and type(one["oper_ram"]) in (int, float) and one["oper_ram"] != mib]
    except (KeyError, TypeError, ValueError, AttributeError):
        return False
    for one, mib in ballooned:
        one["oper_ram"] = mib
    return bool(ballooned) and agrees_after(case, ours, "instances.json", json.dumps(instances).encode())


def usable_reports(content, collector):
    """The data of each node's report. Whether the file as a whole is valid has been decided by both programs."""
    def is_usable(data):
        if not isinstance(data, dict):
            return False
        if "xen" in collector:
            return all(type(load) in (int, float) for load in data.values())
        numbers = [data.get("cpu_number"), data.get("cpu_total"), *(data["cpus"] if isinstance(data.get("cpus"), list) else [None])]
        return all(type(number) in (int, float) for number in numbers)

    first = {entry["node"]: next((one["data"] for one in entry["reports"] if one["name"] == collector), None) for entry in json.loads(content)}
    return {node: data for node, data in first.items() if is_usable(data)}


def incomplete_reports(case, reference, ours):
    """htools drops all data. Ballast must name a gap on an online node, or else use the data."""
    if "--mond-data" not in case.arguments() or not DROPPED.search(messages(case, reference)):
        return False
    collector = "xen-cpu-avg-load" if "--mond-xen" in case.arguments() else "cpu-avg-load"
    reports = usable_reports(case.contents()["mond.json"], collector)
    _, nodes, instances, *_ = sections_of(case.contents()[snapshot_name(case)])
    online = {row[0] for row in nodes if row[7] != "Y" and "?" not in row[1:7]}
    running = {row[0] for row in instances if row[4] in ("running", "ERROR_up") and row[12:13] != ["Y"]}
    loads = {name for row in nodes for name in reports.get(row[0], {})}
    gaps = online - set(reports)
    if not gaps and "xen" in collector:
        gaps = {row[0] for row in instances if row[6] in online and row[0] in running} - loads
    if gaps:
        said = BAD_REPORTS.search(messages(case, ours))
        return ours.status == 1 and not ours.stdout and bool(said) and said[1].decode() in gaps

    # The complete file says what Ballast assumes: a load of 1 for each instance that is not measured, or none if Xen has stopped it.
    report = {"name": collector, "version": "B", "format_version": 1, "timestamp": 1, "kind": 0}
    if "xen" in collector:
        assumed = {row[0]: int(row[0] in running) for row in instances if row[0] not in loads}
        data = {row[0]: {**reports.get(row[0], {}), **assumed} for row in nodes}
    else:
        own = collections.Counter(row[6] for row in instances if row[12:13] != ["Y"])
        data = {row[0]: reports.get(row[0], {"cpu_number": 1, "cpus": [], "cpu_total": own[row[0]]}) for row in nodes}
    complete = json.dumps([{"node": node, "reports": [{**report, "data": one}]} for node, one in data.items()]).encode()
    if agrees_after(case, ours, "mond.json", complete):
        return True

    # htools shares a node's load out by vCPUs, so no file gives each instance of an unmeasured node the load 1. The first score is the same.
    if "xen" in collector or all(row[6] in reports for row in instances):
        return False
    corrected = ours.pair.run_reference(dataclasses.replace(case, files={**case.files, "mond.json": complete}))
    wanted = FIRST_SCORE.match(corrected.stdout)
    return bool(wanted) and ours.stdout.startswith(wanted[0]) and ours.status == corrected.status


def disks_and_space(case):
    """(name, template, MiB, number of disks, nodes) of the existing instances; the used MiB of each node; the excess that counts."""
    contents = case.contents()
    if name := snapshot_name(case):
        _, nodes, instances, *_ = sections_of(contents[name])
        return ([(row[0], row[8], int(row[2]), 1, row[6:8]) for row in instances if row[12:13] != ["Y"]],
                {row[0]: float(row[4]) - int(row[5]) for row in nodes if "?" not in row[1:7] and float(row[4]) > 0}, LEAST_EXCESS_OF_FILE_MIB)
    if "nodes.json" in contents:
        nodes, instances = json.loads(contents["nodes.json"]), json.loads(contents["instances.json"])
    elif "node.reply" in contents:
        nodes, instances = ([dict(zip(fields, (cell[1] for cell in row), strict=False)) for row in json.loads(contents[file])["result"]["data"]]
                            for file, fields in (("node.reply", live.NODE_FIELDS), ("instance.reply", live.INSTANCE_FIELDS)))
    else:
        return [], {}, 1
    return ([(one["name"], one["disk_template"], one["disk_usage"], len(one["disk.sizes"]), [one["pnode"], *one["snodes"][:1]])
             for one in instances if one.get("forthcoming") is not True],
            {node["name"]: node["dtotal"] - (node.get("dfree") or 0) for node in nodes if not node["offline"] and (node.get("dtotal") or 0) > 0}, 1)


def outside_default_group(case):
    """The disk template of each instance that the used space of the default volume group does not account for."""
    try:
        instances, used, least = disks_and_space(case)
    except (IndexError, KeyError, TypeError, ValueError):
        return {}
    local = [one for one in instances if one[1] in ("drbd", "plain")]
    excess = {node: sum(mib for _, _, mib, _, nodes in local if node in nodes) - mib_used for node, mib_used in used.items()}
    exceeded = {node for node, mib in excess.items() if mib >= least}
    matching = {node for node, mib in excess.items() if -least - EXTENT_MIB * sum(count for *_, count, nodes in local if node in nodes) < mib < least}
    return {name: template for name, template, _, _, nodes in local if exceeded & set(nodes) and not matching & set(nodes)}


def unchecked_disks(case, reference, ours):
    """With --ignore-storage, ours must agree with htools. Without it, hbal's plan is the same up to the first copy of such a disk."""
    outside = outside_default_group(case)
    if not outside or "--ignore-storage" in case.for_ours().arguments():
        return False
    blind_case = dataclasses.replace(case, ours_words=[*case.ours_words, ["--ignore-storage"]])
    blind = known.without_added_warnings(case, ours.pair.run(blind_case)[1])
    if not is_same(blind_case, reference, blind):
        return False
    stream = "stdout" if case.merged else "stderr"
    if dataclasses.replace(ours, **{stream: UNCHECKED.sub(b"", messages(case, ours))}) == blind:
        return True
    if case.tool != "hbal":
        moved_template = {"hroller": "plain", "hcheck": "drbd", "hsqueeze": "drbd"}.get(case.tool)
        return moved_template in outside.values()

    def is_unchecked_copy(step):
        return b"r:" in step[1] and any((name + ".").startswith(step[0].decode(errors="replace") + ".") for name in outside)

    theirs, mine = STEP.findall(blind.stdout), STEP.findall(ours.stdout)
    first = next((i for i, step in enumerate(theirs) if is_unchecked_copy(step)), None)
    return first is not None and mine[:first] == theirs[:first] and not any(map(is_unchecked_copy, mine))
