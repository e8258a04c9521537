# SPDX-License-Identifier: BSD-2-Clause
"""No decision depends on the wording of a plan.

Replaces every sentence of a plan with an opaque token. The checks, the verdict, the labels and grouping of the summary, and the exit status
must stay the same. verdict_formats.py applies this check to the plans of all golden cases.
"""
import hashlib
import json
import re

PROSE_KEYS = {"text", "headline", "assessment", "cause", "condition", "substeps", "cycle", "required", "observed"}
VERDICTS = ("Safe", "Needs review", "Not safe", "Blocked", "Other findings", "Existing problem", "Not checked", "Passed")
LABELS = ("Danger", "Warning", "Risk", "Why it is blocked", "Downtime", "Assumed", "Note", "Later", "To start", "Fix", "Not enough by itself", "Deadlock",
          "Can be undone", "Cannot be undone", "Clients", "Extra capacity")
LABEL = re.compile(rf"^(?:({'|'.join(VERDICTS)})(?=[:,. ])|\s*- (?:\*\*)?({'|'.join(LABELS)}):|- \*\*([\d,-]+)\.)", re.MULTILINE)
encode = json.JSONEncoder(ensure_ascii=False).encode


def scrambled(value, tokens, is_prose=False):
    """Equal sentences get equal tokens."""
    if isinstance(value, dict):
        return {key: scrambled(item, tokens, key in PROSE_KEYS) for key, item in value.items()}
    if isinstance(value, list):
        return [scrambled(item, tokens, is_prose) for item in value]
    return tokens.setdefault(value, f"<{len(tokens)}>") if is_prose and isinstance(value, str) and value else value


class SpelledFloat(float):
    """Keeps the spelling of a JSON number, on which the checksum of a plan depends."""

    def __init__(self, text):
        self.text = text


def canonical(value):
    if isinstance(value, dict):
        return "{" + ",".join(f"{encode(key)}:{canonical(value[key])}" for key in sorted(value)) + "}"
    if isinstance(value, list):
        return "[" + ",".join(map(canonical, value)) + "]"
    return value.text if isinstance(value, SpelledFloat) else encode(value)


def with_checksum(plan):
    """A wrong checksum would turn the verdict into "Needs review", and so hide the decisions."""
    content = {key: value for key, value in plan.items() if key != "seal"}
    return plan | {"seal": hashlib.sha256(canonical(content).encode()).hexdigest()}


def decisions(plan, comment):
    checks = [{key: item for key, item in check.items() if key != "text"} for check in plan["checks"]]
    labels = LABEL.findall(re.sub(r"^\*\*", "", comment.stdout.split("\n", 1)[1], flags=re.MULTILINE))
    return comment.returncode, plan["verdict"], checks, labels


def prose_problems(plan, comment, show):
    """`show(text, *options)` runs hplan show, which derives the checks and the verdict again. `comment` is its result for the plan's own comment."""
    text = json.dumps(with_checksum(scrambled(plan, {})))
    plain = decisions(plan, comment)
    opaque = decisions(json.loads(show(text, "--json").stdout), show(text, "--markdown", "--summary", "--fail-on=danger"))
    if plain != opaque:
        yield f"a decision depends on the wording:\n  {plain}\n  {opaque}"
