# SPDX-License-Identifier: BSD-2-Clause
"""The reviewed list of differences from the operator. Each entry: a name, why, when it applies, and what it takes out of both outcomes.

An entry excuses only what it takes out: everything else of the scenario must be equal."""
import dataclasses
import datetime
import re
import typing

from fdb_effects import excluded_at_the_start, leaving_at_the_start, of_operator


@dataclasses.dataclass(frozen=True)
class Difference:
    name: str
    reason: str
    applies: typing.Callable  # (scenario, plan, theirs, ours) -> bool
    without: typing.Callable  # (scenario, plan, theirs, ours) -> (theirs, ours)


def noted_as_sick(plan):
    return {warning["subject"]["name"] for warning in plan["warnings"] if warning["code"] == "left-unhealthy"}


def stays_sick(scenario, plan, theirs, ours):
    """The operator ends with groups that keep a condition, and the plan, which does what is wished, notes each of them."""
    left = {group for group, conditions in scenario["left"].items() if "marked" not in conditions}
    return theirs.end == "stuck" and ours.end == "reconciled" and bool(left) and left == noted_as_sick(plan)


def same_end(_scenario, _plan, theirs, ours):
    return theirs._replace(end=ours.end), ours


def blocks_at(plan, gate):
    return [block for block in plan["blocked"] if block["code"] == gate]


def stops_at(gate):
    return lambda _scenario, plan, _theirs, _ours: bool(blocks_at(plan, gate))


def first_effects(result, count):
    """The outcome as if it were stuck after so many effects."""
    passes = []
    for effects in result.passes:
        if count > 0:
            passes.append(effects[:count])
        count -= len(effects)
    return result._replace(passes=passes, end="stuck", ended=())


def until_the_exclusion(_scenario, _plan, theirs, ours):
    """Both up to the first exclusion that ours does not have: from there on they speak of different clusters."""
    mine = [effect for effects in ours.passes for effect in effects]
    for count, effect in enumerate(effect for effects in theirs.passes for effect in effects):
        if effect.action == "exclude" and effect not in mine:
            return first_effects(theirs, count), first_effects(ours, count)
    return theirs, ours


def until_the_hour_is_over(scenario, plan, theirs, ours):
    """Both up to the time that the plan names for the removal."""
    times = [time for block in blocks_at(plan, "no-address") for time in re.findall(r"without exclusion after (\S+)Z", block["text"])]
    if not times:
        return theirs, ours
    seconds = (datetime.datetime.fromisoformat(min(times)) - datetime.datetime.fromisoformat(scenario["now"].rstrip("Z"))).total_seconds()
    early = of_operator({**scenario, "passes": [effects for effects, at in zip(scenario["passes"], scenario["ats"]) if at <= seconds]})
    return early._replace(end="stuck"), ours


def only_repeats(effects):
    return bool(effects) and all(effect.action in ("set-maintenance", "kill-processes") for effect in effects)


def repeats_at(gate):
    return lambda _scenario, plan, theirs, _ours: only_repeats(theirs.passes[-1] if theirs.passes else []) and bool(blocks_at(plan, gate))


def without_repeating(_scenario, _plan, theirs, ours):
    passes = list(theirs.passes)
    while len(passes) > len(ours.passes) and only_repeats(passes[-1]):
        passes.pop()
    return theirs._replace(passes=passes), ours


def until_the_last_restart(_scenario, _plan, theirs, ours):
    mine = [effect.action for effects in ours.passes for effect in effects]
    count = len(mine) - mine[::-1].index("kill-processes")
    return first_effects(theirs, count), first_effects(ours, count)


def resets_at_once(result):
    return any(effect.action == "reset-maintenance" for effects in result.passes[:1] for effect in effects)


def ends_maintenance_of_others(scenario, _plan, theirs, ours):
    """A storage group of the zone is away, and the operator ends the maintenance all the same."""
    database = scenario["status"]["cluster"]
    there = {process["locality"].get("instance_id") for process in database.get("processes", {}).values()}
    return resets_at_once(theirs) and not resets_at_once(ours) and any(
        group["processClass"] == "storage" and group.get("faultDomain") == database.get("maintenance_zone") and group["processGroupID"] not in there
        for group in scenario["cluster"]["status"]["processGroups"])


def without_the_first_reset(_scenario, _plan, theirs, ours):
    def without(result):
        first = next((effect for effects in result.passes for effect in effects if effect.action == "reset-maintenance"), None)
        passes = [[effect for effect in effects if effect is not first] for effects in result.passes]
        return result._replace(passes=[effects for effects in passes if effects])
    return without(theirs), without(ours)


def moves_no_data(scenario, _plan, theirs, _ours):
    """Excluded before the start, still with the roles of storage servers, and the operator waits for them without end."""
    marked = leaving_at_the_start(scenario)
    keep_roles = {process["locality"].get("instance_id") for process in scenario["status"]["cluster"].get("processes", {}).values() if process.get("roles")}
    return not theirs.passes and theirs.end == "stuck" and bool(scenario["left"]) and set(scenario["left"]) <= (
        marked & excluded_at_the_start(scenario) & keep_roles)


def without_the_leaving(scenario, _plan, theirs, ours):
    """Neither has what becomes of the groups that stay for want of room."""
    left = set(scenario["left"])
    passes = [[effect for effect in effects if not set(effect.targets) <= left] for effects in ours.passes]
    ended = tuple((action, targets) for action, targets in ours.ended if not set(targets) <= left)
    return theirs, ours._replace(passes=[effects for effects in passes if effects], end=theirs.end, ended=ended)


def has_late_files(scenario, _plan, _theirs, _ours):
    return "late-files" in scenario["kind"]


def without_file_timing(_scenario, _plan, theirs, ours):
    """Both as one pass, without the steps that copy files."""
    def flat(result):
        return result._replace(passes=[[effect for effects in result.passes for effect in effects if effect.action != "sync-pod-config"]])
    return flat(theirs), flat(ours)


def added_groups(result):
    return [group for effects in result.passes for effect in effects if effect.action == "add-process-group" for group in effect.targets]


def reuses_an_id(scenario, _plan, theirs, _ours):
    return any(group["processGroupID"] in added_groups(theirs) for group in scenario["cluster"]["status"]["processGroups"])


def with_recorded_ids(_scenario, _plan, theirs, ours):
    recorded = dict(zip(added_groups(ours), added_groups(theirs), strict=False))
    passes = [[effect._replace(targets=tuple(sorted(recorded.get(group, group) for group in effect.targets))) for effect in effects]
              for effects in ours.passes]
    return theirs, ours._replace(passes=passes)


DIFFERENCES = [
    Difference(
        "the ID of a removed group",
        "the recordings give a new group the lowest free ID instead of a random one; a plan never repeats an ID, so its new groups are renamed",
        reuses_an_id,
        with_recorded_ids,
    ),
    Difference(
        "an address that no server has",
        "the operator excludes the IP of a pod whose servers still go by that of its service, and deletes them with their data; a plan stops before",
        stops_at("wrong-address"),
        until_the_exclusion,
    ),
    Difference(
        "a pod that never had an address",
        "after an hour the operator removes it without exclusion; a plan does not wait for that: it stops, names the time and the ways out",
        stops_at("no-address"),
        until_the_hour_is_over,
    ),
    Difference(
        "a sick group stays sick",
        "the operator never calls such a cluster reconciled; a plan that does all that is wished ends well and notes the group that was sick before",
        stays_sick,
        same_end,
    ),
    Difference(
        "pods that a finalizer holds",
        "the operator deletes them again and again, and prolongs the maintenance of their zone or restarts their servers each time; "
        "a plan stops there and says so",
        repeats_at("held-pods"),
        without_repeating,
    ),
    Difference(
        "restarts without end",
        "the operator restarts a marked split-image group forever, because the group keeps its old command line; a plan stops after the first restart",
        repeats_at("restart-loop"),
        until_the_last_restart,
    ),
    Difference(
        "whose maintenance it is",
        "the groups that the operator waits for stand in keys of the database that no status shows; a plan waits for all storage of the zone",
        ends_maintenance_of_others,
        without_the_first_reset,
    ),
    Difference(
        "data that does not move",
        "whether the database gets rid of the data of excluded servers is its own affair; a plan takes it that it does, the recorded one did not",
        moves_no_data,
        without_the_leaving,
    ),
    Difference(
        "files that arrive late",
        "these recordings have a mock pod client that waits for every file, which the real one does not, and their faults could not be replayed; "
        "all other effects and their order are compared",
        has_late_files,
        without_file_timing,
    ),
]
