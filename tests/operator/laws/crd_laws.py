# SPDX-License-Identifier: BSD-2-Clause
"""Three laws that hold for every field of the CRDs. Each takes a FieldCase, and yields its comparisons."""
import glob
import re
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from fnmatch import fnmatchcase
from functools import cached_property
from random import Random
from typing import Any

from complete_clusters import Json

from .crd_databases import TROUBLES, Database
from .crd_edits import COMPONENTS, Field, fields_of
from .trials import PASS, STOP, Answer, Trial, Workspace, no_better

Setting = tuple[Field, Any]
HARMLESS: dict[str, dict[str, Any]] = {
    "fdb": {"processes.*.podTemplate.metadata.labels.note": "blue", "processes.*.podTemplate.spec.terminationGracePeriodSeconds": 60,
            "processes.*.volumeClaimTemplate.metadata.annotations.note": "blue", "automationOptions.ignoreTerminatingPodsSeconds": 700},
    "tidb1": {"annotations.note": "blue", "*.labels.note": "blue", "*.terminationGracePeriodSeconds": 60, "*.maxFailoverCount": 4,
              "*.evictLeaderTimeout": "2000m"},
    "tidb2": {"*.template.metadata.annotations.note": "blue", "*.template.spec.overlay.pod.spec.terminationGracePeriodSeconds": 60,
              "revisionHistoryLimit": 20},
}
# These restart pods, which is harmless only in a healthy database.
RESTARTS = re.compile(r".*terminationGracePeriodSeconds|(\*\.template\.metadata\.)?annotations\.note|\*\.labels\.note")
# Operator v2 applies these only to new pods. So a restart is no unrelated change, but the remedy.
NEEDS_RESTART = {"featureGates", "*.schedulePolicies"}
# The findings that an input answers, because it shows what they suspect.
ANSWERS = {
    "status": ["not-checked *", "space-unchecked *", "clients-unchecked *", "unchecked spec.faultDomain.*"],
    "nodes-Node": ["unchecked spec.faultDomain.*"],  # With the status, they show whether a process gets another zone.
    # Without the pods, an estimate stands in for their scheduling, and the counts in a group's status for their health.
    "kube-Pod": ["W-TOO-FEW-NODES *", "W-NOT-SETTLED unsettled *"],
    # A class without a provisioner needs free volumes. With them, a plan can also replace a pod whose disk is full or deleted.
    "pvs-PersistentVolume": ["unschedulable", "U-CAPACITY", "tight-space * warning", "W-VOLUME-LOST * warning"],
    "pvs-StorageClass": ["unchecked *.storageClassName"],
}
SEVERITIES = {"note": [], "warning": ["warning"], "danger": ["warning", "danger"]}  # A warning may become a danger, but not the reverse.
OWN_TEMPLATE_NOTES = {"own-template", "N-OWN-SETTING"}


def applied(resources: list[Json], settings: list[Setting]) -> list[Json]:
    for field, value in settings:
        resources = field.set(resources, value)
    return resources


def with_harmless(operator: str, resources: list[Json], name: str) -> list[Json]:
    return fields_of(operator)[name].set(resources, HARMLESS[operator][name])


def findings(answer: Answer) -> set[tuple[str, ...]]:
    """Each starts with its code. A listed field and its lack of a check count as findings too."""
    document = answer.document
    found: set[tuple[str, ...]] = {(one["code"],) for one in answer.blocks + document.get("errors", [])}
    found |= {(one["code"], one.get("rule", ""), one.get("subject", {}).get("name", ""), severity)
              for one in document.get("warnings", []) for severity in SEVERITIES[one["severity"]]}
    for one in document.get("differences", []):
        found |= {("listed", one["path"])} | ({("unchecked", one["path"])} if one["coverage"] == "unchecked" else set())
    return found


def keeps_findings(what: str, one: Answer, other: Answer, excused: list[str]) -> Trial:
    """`excused` has patterns for the findings that may go. So may a warning about a kind of step that the other plan does not take."""
    actions, taken = {step["n"]: step["action"] for step in one.steps}, {step["action"] for step in other.steps}
    moot = {warning["code"] for warning in one.document.get("warnings", []) if {actions[number] for number in warning.get("steps", [])} - taken}
    lost = sorted(" ".join(finding).strip() for finding in findings(one) - findings(other) if finding[0] not in moot)
    lost = [finding for finding in lost if not any(fnmatchcase(finding, pattern) for pattern in excused)]
    return Trial(not lost, f"{what} removes {lost[:3]}", (one, other))


def unreached(partial: Answer, complete: Answer) -> list[str]:
    """A plan ends at its block. If an input reveals an earlier one, the plan loses the later blocks, and the findings about later states."""
    ends = [{(block["code"], block.get("subject", {}).get("name")) for block in answer.blocks} for answer in (partial, complete)]
    if not complete.blocks or ends[0] == ends[1]:
        return []
    taken = [(step["action"], step["subject"]) for step in complete.steps]
    skipped = {step["n"] for step in partial.steps if (step["action"], step["subject"]) not in taken}
    later = [one for one in partial.document.get("warnings", []) if "rule" not in one or (one.get("steps") and skipped >= set(one["steps"]))]
    return [code for code, _ in ends[0]] + [f"{warning['code']} *" for warning in later]


def ignored_fields(complete: Answer) -> list[str]:
    """The operator's pod shows its release. A field that this release lacks moves from the list into a warning."""
    paths = [one["subject"]["name"] for one in complete.document.get("warnings", []) if one["code"] == "W-FIELD-IGNORED" and "subject" in one]
    return [f"{kind} {glob.escape(path)}*" for path in paths for kind in ("listed", "unchecked")]


@dataclass
class Change:
    name: str
    database: Database
    desired: list[Json]


class FieldCase:
    """One edit of some fields of one part. The laws share its changes and their answers."""

    def __init__(self, work: Workspace, base: Database, fields: list[Field], draw: Random) -> None:
        self.work, self.base, self.path = work, base, fields[0].places[0].path
        self.trouble = draw.choice(["healthy"] * 4 + list(TROUBLES))
        self.troubled = base.with_trouble(self.trouble)
        choices = [[(field, value) for value in draw.sample(field.values(), len(field.values()))] for field in fields]
        self.settings = [settings[0] for settings in choices]
        self.invalid = 0
        if not self.is_valid(self.settings):
            self.keep_valid(choices)

    def keep_valid(self, choices: list[list[Setting]]) -> None:
        """An input error hides all else. So each field gets a value and places that the planner accepts, if there are any."""
        valid: list[Setting] = []
        for settings in choices:
            field, value = settings[0]
            if setting := next((one for one in settings if self.is_valid([*valid, one])), None):
                valid.append(setting)
            elif len(field.places) > 1 and (places := [one for one in field.places if self.is_valid([*valid, (field.at([one]), value)])]):
                valid.append((field.at(places), value))
        self.invalid = len(choices) - len(valid)
        self.settings = valid or self.settings

    def is_valid(self, settings: list[Setting]) -> bool:
        return self.troubled.plan(self.work, applied(self.base.resources, settings)).verdict != "error"

    @cached_property
    def changes(self) -> list[Change]:
        """Setting the fields, and the reverse edit."""
        edited = applied(self.base.resources, self.settings)
        changes = [Change(f"setting ({self.trouble})", self.troubled, edited)]
        if self.is_valid(self.settings) and (after := self.base.after(self.work, edited)):
            with suppress(LookupError, StopIteration):  # The edit may have removed the object that gets the trouble.
                after = after.with_trouble(self.trouble)
            changes.append(Change(f"reverting ({self.trouble})", after, self.base.resources))
        return changes


def harmless_change(case: FieldCase, draw: Random) -> Iterator[Trial]:
    """Adding a harmless change never removes a finding or a listed field, and never improves the verdict."""
    operator, keys = case.base.operator, {field.name.split(".")[-1] for field, _ in case.settings}
    may_restart = case.trouble == "healthy" and case.settings[0][0].part not in NEEDS_RESTART
    names = [name for name in HARMLESS[operator] if name.split(".")[-1] not in keys and (may_restart or not RESTARTS.fullmatch(name))]
    # The edit may itself set the only field that is harmless in this database.
    for change in case.changes if names else ():
        name = draw.choice(names)
        alone = change.database.plan(case.work, change.desired)
        both = change.database.plan(case.work, with_harmless(operator, change.desired, name))
        yield keeps_findings(f"{change.name} with {name}", alone, both, [])
        yield no_better(f"{change.name} with {name}", alone, both)


def missing_input(case: FieldCase, draw: Random) -> Iterator[Trial]:
    """Adding an input removes no finding that it does not answer. Leaving one out never turns a rejection into "Safe"."""
    for change in case.changes:
        complete = change.database.plan(case.work, change.desired)
        names = sorted(change.database.inputs)
        # Most fields share their rejection with many others, so only the first one is worth a run without each input.
        rejection = (case.trouble, complete.verdict, *complete.causes)
        is_new = complete.level == STOP and rejection not in case.base.rejections
        case.base.rejections.add(rejection)
        for name in names if is_new else draw.sample(names, 1):
            partial = change.database.plan(case.work, change.desired, without=name)
            if partial.verdict != "error":  # Some inputs cannot be read without another one.
                excused = ANSWERS.get(name, []) + unreached(partial, complete) + (ignored_fields(complete) if name == "kube-Pod" else [])
                yield keeps_findings(f"{change.name}: adding {name}", partial, complete, excused)
            if complete.level == STOP:
                yield Trial(partial.level > PASS, f"{change.name} without {name}: {complete} becomes {partial}", (complete, partial))


def fdb_drops(case: FieldCase) -> list[Json] | None:
    """The general template applies only to the storage class, so that both edits change the same pods."""
    if case.path[0] != "processes":
        return None
    part, spec = case.path[2], case.base.resources[0]["spec"]
    without = spec["processes"]["general"]
    general = applied(case.base.resources, case.settings)[0]["spec"]["processes"]["general"]
    if part == "customParameters":
        general = without | {part: without[part] + general[part]}
    others = {"log": without, "stateless": without}
    return [spec | {"processes": others | own} for own in ({"general": general}, {"general": without}, {"general": general, "storage": {part: without[part]}})]


# An empty list overrides nothing, so these items stay. Labels, annotations and node selectors are merged, and cannot be dropped.
KEPT_IN_TIDB = {
    "affinity": {}, "dnsConfig": {}, "podSecurityContext": {}, "imagePullSecrets": [{"name": "kept"}],
    "tolerations": [{"key": "kept", "operator": "Exists"}], "topologySpreadConstraints": [{"topologyKey": "kubernetes.io/hostname"}],
}


def tidb_drops(case: FieldCase) -> list[Json] | None:
    """The cluster's value applies only to TiKV, so that both edits change the same pods."""
    part = case.path[0]
    if part not in KEPT_IN_TIDB:
        return None
    kept, spec = KEPT_IN_TIDB[part], case.base.resources[0]["spec"]
    added = applied(case.base.resources, case.settings)[0]["spec"][part]
    general = kept + added if isinstance(kept, list) else added
    spec = spec | {name: spec.get(name, {}) | {part: kept} for name in COMPONENTS - {"tikv", "pdms"}} | {"pdms": [one | {part: kept} for one in spec["pdms"]]}
    return [spec | {part: general}, spec | {part: kept}, spec | {part: general, "tikv": spec["tikv"] | {part: kept}}]


def judgement(answer: Answer) -> set[tuple[str, ...]]:
    """Leaves out whose template a path leads through."""
    found = {tuple(re.sub(r"^(spec\.)?(processes\.\w+\.|tikv\.)?", "", part) for part in finding) for finding in findings(answer)}
    return found | {("verdict", answer.verdict), ("steps", *(step["action"] for step in answer.steps))}


def own_template(case: FieldCase, _draw: Random) -> Iterator[Trial]:
    """Dropping a setting through a class's own template is judged like deleting it, and the plan says that the template replaces the general one.

    The groups of TiDB Operator v2 inherit no template."""
    drops = {"fdb": fdb_drops, "tidb1": tidb_drops}.get(case.base.operator)
    if not drops or not (specs := drops(case)):
        return
    current, *edits = ([case.base.resources[0] | {"spec": spec}] for spec in specs)
    if not (database := case.base.after(case.work, current)):
        return
    deleted, dropped = (database.plan(case.work, edit) for edit in edits)
    is_lost = any("from" in one and "to" not in one and one["coverage"] != "no-effect" for one in deleted.document.get("differences", []))
    if deleted.verdict == "unchanged":  # The plans list the written fields, which differ.
        yield Trial(dropped.verdict == "unchanged", f"dropping is {dropped}, but deleting it changes nothing", (deleted, dropped))
        return
    unequal = sorted(judgement(deleted) ^ judgement(dropped))
    yield Trial(not unequal, f"dropping and deleting differ in {str(unequal[:4])[:400]}", (deleted, dropped))
    if is_lost:
        notes = {one["code"] for one in dropped.document.get("notes", [])}
        yield Trial(bool(notes & OWN_TEMPLATE_NOTES), "dropping gets no note on the template", (dropped,))


LAWS = [harmless_change, missing_input, own_template]
