# SPDX-License-Identifier: BSD-2-Clause
"""The reviewed list of differences from the reference. Each entry: a name, why, and when it applies.

An entry excuses only what it names: everything else of the case must be equal."""
import dataclasses
import re
import typing
import unicodedata

from support import allocation_faults, greedy_faults, maintenance_faults, miscounts, runner, sources, syntax


@dataclasses.dataclass(frozen=True)
class Difference:
    name: str
    reason: str
    applies: typing.Callable  # (case, reference, ours) -> bool


CRASH = b"CallStack (from HasCallStack)"


def is_crash(outcome):
    return outcome.status == 1 and CRASH in outcome.stderr


def same_but_stderr(reference, ours):
    return reference.status == ours.status and reference.stdout == ours.stdout


def crash_is_one_line_in_between(case, reference, ours):
    """Both streams in one place: the reference's unfinished line is glued to what follows; apart from our one line, nothing is new."""
    new = [line for line in ours.stdout.splitlines() if line not in reference.stdout]
    is_ours = len(new) == 1 and new[0].startswith(case.tool.encode() + b": ")
    return case.merged and reference.status == ours.status == 1 and CRASH in reference.stdout and is_ours


def crash_is_one_line(case, reference, ours):
    """The reference dies in the middle: its output until then and its exit status are kept, standard error ends in one line of ours."""
    written_alike = all(ours.written.get(name) in (content, None) for name, content in reference.written.items())
    return is_crash(reference) and same_but_stderr(reference, ours) and written_alike and b"CallStack" not in ours.stderr


def null_disk_is_zero(case, reference, ours):
    """hail reads a null total_disk or free_disk as 0, where the reference refuses the document."""
    refused = any(text in reference.stderr for text in (b"key 'total_disk': Unable to read Double", b"key 'free_disk': Unable to read Int"))
    has_null = any(b"_disk\": null" in content for content in case.contents().values())
    return case.tool == "hail" and reference.status == 1 and refused and has_null


def unwrapped(text):
    """Blanks and line ends of a run as one blank, none at the start of a line or before it."""
    return re.sub(rb"\s+", b" ", text)


def wrapped_value(case, reference, ours):
    """A long value inside an error message: the reference breaks it over lines, ours keeps the message on one."""
    shown = b"Cannot convert value '"
    if shown not in reference.stderr + reference.stdout or reference.status != ours.status:
        return False
    return all(unwrapped(r) == unwrapped(o) for r, o in ((reference.stderr, ours.stderr), (reference.stdout, ours.stdout)))


def reference_takes_too_long(case, reference, ours):
    """hspace tries thousands of sizes one by one; the reference needs minutes for some, so there is no answer to compare with."""
    return case.tool == "hspace" and reference.status == -1 and ours.status == 0


EXPLANATION = re.compile(rb"(Instance .*|  .*|Smallest change .*|Moving .*|No single move .*)\n")


def explained_in_between(case, reference, ours):
    """With -v ours explains on standard error: one block of whole lines, all else is the reference's."""
    if case.tool != "hail" or ["-v"] not in case.words or reference.written != ours.written or not same_but_stderr(reference, ours):
        return False
    theirs, mine = reference.stderr.splitlines(keepends=True), ours.stderr.splitlines(keepends=True)
    same = next((i for i, pair in enumerate(zip(theirs, mine)) if pair[0] != pair[1]), min(len(theirs), len(mine)))
    block = mine[same:same + len(mine) - len(theirs)]
    return mine[:same] + mine[same + len(block):] == theirs and all(EXPLANATION.fullmatch(line) for line in block)


ADVICE = re.compile(rb" \((HTTP status \d+: |the node does not respond; )[^\n]*\)(?=\n)")


def advice_after_an_error(case, reference, ours):
    """Without the advice in parentheses, ours is the same, or differs only in how a long value is wrapped."""
    plain = dataclasses.replace(ours, stdout=ADVICE.sub(b"", ours.stdout), stderr=ADVICE.sub(b"", ours.stderr))
    return plain != ours and (plain == reference or wrapped_value(case, reference, plain))


def without_node_memory(snapshot):
    groups, nodes, rest = snapshot.split(b"\n\n", 2) if snapshot.count(b"\n\n") >= 2 else (snapshot, b"", b"")
    return groups, re.sub(rb"(?m)^([^|]*\|[^|]*\|)[^|]*", rb"\1", nodes), rest


def corrected_kvm_memory(case, reference, ours):
    """Only the column of the nodes' own memory differs, and only on a KVM cluster."""
    is_kvm = any(b'"default_hypervisor": "kvm"' in content for content in case.contents().values())
    is_corrected = is_kvm and ["--static-kvm-node-memory=0"] not in case.words
    if case.tool != "hscan" or not is_corrected or reference.written.keys() != ours.written.keys():
        return False
    files_agree = all(without_node_memory(reference.written[name]) == without_node_memory(ours.written[name]) for name in ours.written)
    return files_agree and same_but_stderr(reference, ours) and reference.stderr == ours.stderr


def request_names_are_matched(case, reference, ours):
    """The two clusters of these cases are unrelated, so the request's instance is missing or has another position."""
    is_replaced = any(option[0] in ("-t", "--simulate") for option in case.words if option)
    request = case.contents().get("request.json", b"")
    names_instances = any(kind in request for kind in (b'"relocate"', b'"node-evacuate"', b'"change-group"', b'"allocate-secondary"'))
    return case.tool == "hail" and is_replaced and names_instances and ours.status == 1 \
        and b"but the cluster of -t or --simulate has" in ours.stderr + ours.stdout


CHOICE = re.compile(rb"(?<=score: )[\d.]+|node\d+\.lab")
CANDIDATE = re.compile(rb"(?m)^ (node\S+) +(\S+) +([\d.]+) fits")


def ranked_by_capacity(case, reference, ours):
    """Only the chosen nodes and their score differ. htools must still choose a candidate with the lowest score in our --explain."""
    candidates = CANDIDATE.findall(ours.stderr)
    if case.tool != "hail" or not case.ours_files or not candidates or reference.status != ours.status:
        return False
    lowest = min((score for *_, score in candidates), key=float)
    best = [b'["%s"]' % b'","'.join(node for node in nodes if node != b"-") for *nodes, score in candidates if score == lowest]
    printed = re.findall(rb"(?<=score: )[\d.]+", reference.stdout)
    is_best = any(nodes in reference.stdout for nodes in best) and (not printed or lowest in printed)
    return is_best and CHOICE.sub(b"", reference.stdout) == CHOICE.sub(b"", ours.stdout)


VERDICT = re.compile(rb"(?m)^hbal: (Blocked|Not safe).*\n")


def unfinished_or_unsafe(case, reference, ours):
    """Only a drain may be blocked. tests/ganeti/go_ahead.py checks with its own model that instances then stay."""
    stream = "stdout" if case.merged else "stderr"
    verdict = VERDICT.search(getattr(ours, stream))
    is_drain = any(word.startswith(("-E", "--ev", "-X", "--exe")) for word in case.arguments())
    if not verdict or (reference.status, ours.status) != (0, 3) or (verdict[1] == b"Blocked" and not is_drain):
        return False
    rest = dataclasses.replace(ours, status=0, **{stream: VERDICT.sub(b"", getattr(ours, stream), count=1)})
    return rest == reference or find(case, reference, rest) is not None


def script_in_file(case, reference, ours):
    """-CFILE writes the script of --format shell. The commands are compared with those of htools as -C prints them."""
    option = next((option for option in case.words if re.fullmatch("-C[^-].*", option[0])), None)
    if option is None or case.tool not in ("hbal", "hsqueeze"):
        return False
    others = [one for one in case.words if not one[0].startswith(("-C", "--print-commands"))]
    shell = ours.pair.run(dataclasses.replace(case, words=[*others, ["--format=shell"]], merged=False))[1]
    is_unwritable = "/" in option[0]
    if ours.status != (1 if is_unwritable else shell.status) and (ours.status, shell.status) != (0, 3):
        return False
    if ours.written.get(option[0][2:]) != (None if ours.status == 1 else shell.stdout):
        return False
    printed = dataclasses.replace(case, words=[*others, ["-C"]])
    theirs, mine = ours.pair.run(printed)
    return runner.compare(printed, theirs, mine) is None or find(printed, theirs, mine) is not None


def stops_after_a_failure(case, _, ours):
    return dataclasses.replace(ours, stdout=ours.stdout.replace(b"Commands to run:\n  set -e\n", b"Commands to run:\n")) if case.tool == "hsqueeze" else None


def unhealthy_without_simulation(case, _, ours):
    is_asked = case.tool == "hcheck" and ["--no-simulation"] in case.words and b"HCHECK_INIT_CLUSTER_NEED_REBALANCE=1" in ours.stdout
    return dataclasses.replace(ours, status=0) if is_asked and ours.status == 1 and b"HCHECK_OK=1" in ours.stdout else None


def unread_cluster(case, reference, ours):
    if case.tool != "hscan" or (reference.status, ours.status) != (2, 1) or b"Command line error" in reference.stderr + reference.stdout:
        return False
    rest = dataclasses.replace(ours, status=2)
    return rest == reference or find(case, reference, rest) is not None


def and_the_rest(judge):
    """For a judge that returns our outcome with the corrected part replaced by that of htools, or None."""
    def applies(case, reference, ours):
        rest = judge(case, reference, ours)
        return rest is not None and rest != ours and (rest == reference or find(case, reference, rest) is not None)
    return applies


def failed_instance_needs_memory(case, reference, ours):
    corrected = greedy_faults.with_failed_instances_down(case) if reference.status == 0 else None
    if corrected is None:
        return False
    theirs, mine = ours.pair.run(corrected)
    return mine.stdout == ours.stdout and (runner.compare(corrected, theirs, mine) is None or find(corrected, theirs, mine) is not None)


def miscount(judge):
    """A judge of miscounts.py. It is not asked again about what it has corrected itself."""
    def applies(case, reference, ours):
        def agrees(other, theirs, mine):
            other = dataclasses.replace(other, corrected=(*case.corrected, judge))
            return runner.compare(other, theirs, mine) is None or find(other, theirs, mine) is not None
        return judge not in case.corrected and judge(case, reference, ours, agrees)
    return applies


SELECTED_GROUP = re.compile(rb"(?m)^Selected node group: (.*)$")
STEP = re.compile(rb"(?m)^ +\d+\. .* a=.*$")


def groups_of_the_task(case, reference, ours):
    """htools asks for -G although a drain, a node or an instance is given. With -G, each group that ours has chosen must agree with htools.

    The output for one group must be that of -G. Several groups share -l, and start the instances of crashed nodes first, so only then may
    their steps differ. tests/ganeti/groups.py checks the choice of the groups."""
    has_task = any(option[0] in ("-E", "-O") or re.match("--select-instances=.", option[0]) for option in case.words if option)
    groups = SELECTED_GROUP.findall(ours.stdout)
    if case.tool != "hbal" or not has_task or b"Found multiple node groups" not in reference.stdout + reference.stderr:
        return False
    if not groups:  # A plan for several groups is replayed by name, so a broken snapshot is still an error.
        return ours.status == 1 and re.search(rb"this output needs (unique names|two different nodes)\n", ours.stdout + ours.stderr) is not None
    alone = []
    for group in groups:
        named = dataclasses.replace(case, words=[*case.words, ["-G", group.decode()]])
        theirs, mine = ours.pair.run(named)
        if runner.compare(named, theirs, mine) is not None and find(named, theirs, mine) is None:
            return False
        alone.append(without_added_warnings(named, mine))
    if alone == [ours]:
        return True
    is_joined = re.search(rb"\n\nGroup size ", ours.stdout) is not None
    is_limited = any(option[0].startswith(("-l", "--max-l")) for option in case.words if option)
    has_crash = b" that are down, and restore " in ours.stdout or b" that is down, and restore " in ours.stdout
    return is_joined and (is_limited or has_crash or STEP.findall(ours.stdout) == [step for mine in alone for step in STEP.findall(mine.stdout)])


DIFFERENCES = [
    Difference("-CFILE writes the script of --format shell", "the script of htools succeeds although its plan has failed", script_in_file),
    Difference("the commands of hsqueeze -C stop after a failure", "those of htools go on to the power-off", and_the_rest(stops_after_a_failure)),
    Difference("hcheck --no-simulation --machine-readable fails for an unhealthy cluster", "no test of Ganeti needs status 0",
               and_the_rest(unhealthy_without_simulation)),
    Difference("hbal finds the node groups of a task", "htools asks for -G even for the drain of a named node", groups_of_the_task),
    Difference("hbal exits with 3 and prints the verdict", "a drain leaves instances, or a step copies from a node that is down", unfinished_or_unsafe),
    Difference("hscan exits with 1 for a cluster that it cannot read", "status 2 never means an error in a task", unread_cluster),
    Difference("with storage units, capacity decides instead of the score",
               "the score would fill small volume groups first; ballast-storage(7) has the order", ranked_by_capacity),
    Difference("hsqueeze -C marks nodes offline and online", "Ganeti rejects the commands of htools without that",
               and_the_rest(maintenance_faults.flag_commands)),
    Difference("hsqueeze keeps the goals of a repair, and restarts no instance", "the plan of htools does harm",
               and_the_rest(maintenance_faults.squeeze_judge("harm"))),
    Difference("hsqueeze leaves a group alone if it switches no node there", "htools rebalances it, which can copy terabytes",
               and_the_rest(maintenance_faults.squeeze_judge("idle moves"))),
    Difference("hsqueeze only drains the nodes that it powers off", "htools also rebalances the nodes that stay, and copies disks for that",
               and_the_rest(maintenance_faults.squeeze_judge("drain"))),
    Difference("hsqueeze drains beside a DRBD instance without a secondary", "htools dies while it rebalances that instance",
               and_the_rest(maintenance_faults.missing_secondary_stays)),
    Difference("hsqueeze keeps the nodes on if only a disk copy gets an instance off an offline node", "that repair is left to hbal",
               and_the_rest(maintenance_faults.squeeze_judge("no copies"))),
    Difference("hsqueeze plans each node group alone", "htools moves instances across groups, and counts the capacity of other groups",
               and_the_rest(maintenance_faults.squeeze_judge("groups"))),
    Difference("a node that is powered off is not full", "htools wants it back right after it has powered it off",
               and_the_rest(maintenance_faults.squeeze_judge("powered off"))),
    Difference("hroller names the instances that cannot leave", "htools does not say that the reboot stops them",
               and_the_rest(maintenance_faults.unnamed_stops)),
    Difference("hroller migrates instances on shared storage", "htools counts them as non-redundant, and stops them or skips their nodes",
               and_the_rest(maintenance_faults.shared_instances_migrate)),
    Difference("hroller reserves the memory of DRBD instances", "htools gives it to other instances",
               and_the_rest(maintenance_faults.reboot_judge("gives the memory of a DRBD instance away"))),
    Difference("hroller empties only the nodes that reboot", "htools also empties those in between, lists them as an empty group, or fails for them",
               and_the_rest(maintenance_faults.reboot_judge("moves an instance off a node that does not reboot", "has an empty group",
                                                            "rejects a possible reboot"))),
    Difference("hroller lists only possible moves", "htools ignores migration tags and the way back",
               and_the_rest(maintenance_faults.reboot_judge("has an impossible move", "moves an instance to a node that reboots"))),
    Difference("advice after an error", "ours adds the HTTP status and the option that helps, or how to mark a dead node offline",
               advice_after_an_error),
    Difference("hscan writes the corrected memory of KVM nodes",
               "3.0.2 writes the reported value, which counts guests twice; Ganeti 3.1.0 fixed this too", corrected_kvm_memory),
    Difference("hail -t matches the request by name",
               "htools looks the request's positions up in the other cluster, and answers about other instances",
               request_names_are_matched),
    Difference("the reference does not end within the time limit",
               "tiers of a size that shrinks in thousands of steps; nothing is compared", reference_takes_too_long),
    Difference("an explanation under -v",
               "ours says why instances fit or not, which the reference does not; all other lines are its own", explained_in_between),
    Difference("a file that is not text has one error", "htools dies in its runtime, or reads a zero byte as part of a name", syntax.not_text),
    Difference("JSON follows RFC 8259", "nlohmann_json has its own words, and rejects some malformed text that htools reads", syntax.not_json),
    Difference("JSON need not start with a bracket", "htools rejects white space before it", syntax.any_top_level),
    Difference("a message shows a value as JSON", "htools shows Haskell's notation", syntax.value_as_json),
    Difference("a long value in an error message stays on one line",
               "the reference wraps a value of a LUXI answer at a page width; one line is what scripts and logs can use",
               wrapped_value),
    Difference("a group without a policy line has the cluster's policy", "htools gives it the built-in one", sources.inherited_policy),
    Difference("an unknown node role is an error", "htools counts the node as online", sources.unknown_role),
    Difference("the remote API gives the configured memory", "htools counts what a ballooned instance has now", sources.configured_memory),
    Difference("incomplete monitoring data is used or rejected", "htools drops all of it and goes on", sources.incomplete_reports),
    Difference("disks outside the default volume group are not copied", "htools checks the space of another group", sources.unchecked_disks),
    Difference("null disk figures are 0",
               "nodes without LVM report null; the reference cannot read such documents, ours can (users' reports)",
               null_disk_is_zero),
    Difference("one line where the reference crashes",
               "a missing node (drbd without secondary) ends the reference with an internal "
               "message; ours says which instance and node in one line, and writes no incomplete file",
               lambda *both: crash_is_one_line(*both) or crash_is_one_line_in_between(*both)),
    Difference("hbal keeps a takeover", "a step of htools ends it", greedy_faults.plan_judge("ends a takeover", greedy_faults.LAST_RESORT)),
    Difference("hbal restarts no instance for balance", "a step of htools does", greedy_faults.plan_judge("restarts for balance")),
    Difference("hbal copies nothing from a node that is down", "a step of htools does", greedy_faults.plan_judge("copies from a node that is down")),
    Difference("hbal first starts the instances that are down", "htools starts fewer before its first copy",
               greedy_faults.plan_judge("starts too few instances before a copy")),
    Difference("hbal counts the memory of a failed instance on a crashed node", "its failover starts it", failed_instance_needs_memory),
    Difference("hbal -C migrates an instance that it has started", "the commands of htools restart it",
               and_the_rest(greedy_faults.started_instances_migrate)),
    Difference("hcheck simulates the plan without harm", "a step of htools does harm", and_the_rest(greedy_faults.simulated_plan)),
    Difference("-S saves the new free memory", "htools saves the values from before the moves", miscount(miscounts.stale_free_memory)),
    Difference("N+1 is checked with unallocated memory",
               "htools trusts the reported free memory, and misses nodes that cannot take over", miscount(miscounts.untouched_memory)),
    Difference("hcheck counts instances with an offline secondary, and full disks",
               "htools counts offline nodes instead, and ignores --min-disk", miscount(miscounts.health_counts)),
    Difference("-l is an exact limit of hspace",
               "htools subtracts the instances of earlier sizes several times, and crashes with 0", miscount(miscounts.inexact_limit)),
    Difference("hspace prints its keys if instances are forthcoming", "htools reports an internal inconsistency", miscount(miscounts.uncounted_forthcoming)),
    Difference("hspace tests new DRBD instances", "htools counts instances that its hail rejects", miscount(miscounts.untested_drbd)),
    Difference("hail moves nothing to an offline or drained secondary", "Ganeti rejects that job", miscount(miscounts.failover_to_closed_node)),
    Difference("hail evacuates in place if new pairs of nodes do not fit",
               "htools fails although the node can be emptied", miscount(miscounts.evacuation_in_place)),
    Difference("FailN1 names the instance without a place", "htools only counts the candidates", miscount(allocation_faults.named_obstacle)),
    Difference("the failure simulation ignores the instance policy", "one old instance blocks all allocation in htools; Ganeti 4.0 fixed this too",
               miscount(allocation_faults.outside_policy)),
    Difference("no instance of a failed node goes to an offline or drained node", "htools counts such a node as a place, and misses N+1 failures",
               miscount(allocation_faults.offline_targets)),
    Difference("hail -S saves all groups", "htools drops the nodes of the other groups, or crashes", miscount(allocation_faults.unsaved_groups)),
    Difference("an instance that is split between groups can fail over", "htools crashes", miscount(allocation_faults.split_instances)),
]


ADDED_WARNING = re.compile(rb"Warning: (-U: ignoring \d+ lines? that|-U: \S+ contains no|the plan leaves \d+ instances? on|--min-disk is a fraction) .*\n")
ADDED_VERDICT = re.compile(rb"(?m)^h(bal|roller|squeeze): (No danger found|Needs review|Blocked).*\n")
HINT = re.compile(rb"(?m)^Hint: .*\n")


def without_added_warnings(case, ours):
    """Ballast warns on standard error about input that has no effect, and a drain that leaves instances behind.
    It adds a verdict below "Safe", which tests/scripts/one_answer.py checks, and follows an error with one hint."""
    stream = "stdout" if case.merged else "stderr"
    text = ADDED_WARNING.sub(b"", getattr(ours, stream))
    text = ADDED_VERDICT.sub(b"", text, count=1) if ours.status != 3 else text
    return dataclasses.replace(ours, **{stream: HINT.sub(b"", text, count=1) if ours.status == 1 else text})


def with_escapes(outcome):
    """Ballast prints control and format characters as \\uXXXX, and bytes that are not UTF-8 as \\xXX. Written files keep them."""
    def shown(character):
        is_hidden = character not in "\n\t" and unicodedata.category(character) in ("Cc", "Cf", "Zl", "Zp")
        return f"\\u{ord(character):04x}" if is_hidden else character

    def escaped(stream):
        return "".join(map(shown, stream.decode(errors="backslashreplace"))).encode()

    return dataclasses.replace(outcome, stdout=escaped(outcome.stdout), stderr=escaped(outcome.stderr))


def find(case, reference, ours):
    ours = without_added_warnings(case, ours)
    if ours == reference:
        return "an added warning, or a hint below an error"
    reference = with_escapes(reference)
    if ours == reference:
        return "control characters are escaped"
    for difference in DIFFERENCES:
        if difference.applies(case, reference, ours):
            return difference.name
    return None


# Ballast repeats the errors of Haskell's libraries as Debian 12 has them. The rest applies only to a reference from a newer compiler.
GHC = (9, 0)
REWORDED = [(rb": withFile: ", b": openFile: "), (rb"\(cannot decode byte sequence starting from \d+\)", b"(invalid byte sequence)"),
            (rb"\(cannot encode character '\\\d+'\)", b"(invalid character)"), (rb"<socket: \d+>", b"<socket: N>"),
            (rb"(?<=: empty list\n)CallStack \(from HasCallStack\):\n(  .*\n)+", b"")]
JSON_TOKEN = re.compile(rb'"(?:[^"\\]|\\.)*"|(?<=[:,\[])\s*([-\d][-+.\deE]*)')
JSON_NUMBER = re.compile(rb"-?(0|[1-9]\d*)(\.\d+)?([eE][-+]?\d+)?")


def reworded(outcome):
    def plain(text):
        for pattern, words in REWORDED:
            text = re.sub(pattern, words, text)
        return text
    return dataclasses.replace(outcome, stdout=plain(outcome.stdout), stderr=plain(outcome.stderr))


def has_malformed_number(case):
    documents = [content for content in case.contents().values() if content.lstrip().startswith((b"{", b"["))]
    return any(number and not JSON_NUMBER.fullmatch(number) for content in documents for number in JSON_TOKEN.findall(content))


def find_with_newer_libraries(case, reference, ours):
    reference, ours = reworded(reference), reworded(ours)
    if ours == reference:
        return "a newer Haskell runtime words an error differently"
    is_rejected = any(b"Unable to parse JSON" in one.stdout + one.stderr for one in (reference, ours))
    if is_rejected and has_malformed_number(case):
        return "a newer JSON library accepts other malformed numbers, such as 01 instead of 1."
    return find(case, reference, ours)
