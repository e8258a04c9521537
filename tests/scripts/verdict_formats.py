#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Every format shows the verdict, the checks, the warnings and the consequences that the JSON has.

Renders the plans of the golden cases in every format: all with BALLAST_LONG, and otherwise enough to cover every trait of a sample of the cases.
Then runs the planners themselves in every format, which must not change the plan.
"""
import argparse
import html
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor

from summaries import DISCONNECTS, IRREVERSIBLE, omissions
from verdict_prose import PLANNERS, golden, plans_of

FULL_FORMATS = {"text -v": ["-v"], "markdown": ["--markdown"], "html": ["--html"], "shell": ["--shell"]}
SUMMARIES = {"text": [], "comment": ["--markdown", "--summary"]}
OPENINGS = {"safe": "Safe", "existing-problem": "Needs review: no danger found in the change",
            "unchecked": ("No danger found", "Needs review. ", "Needs review: no danger found in the change"),
            "caution": "Needs review", "unsafe": "Not safe", "blocked": "Blocked"}
DENSITY = "--current data/fdb/density/cluster.yaml --kube data/fdb/density/pods.json --status data/fdb/density/status.json --now 2026-11-28T12:00:00Z"
FIG1 = "--current data/tidb/figures/values-fig1.yaml --kube data/tidb/state/fig1-healthy/kube.json --now 2026-11-28T12:00:00Z"
COMMANDS = (f"hfdb plan {DENSITY} --set version=7.4.1", f"hfdb drain {DENSITY} --node node-2", f"htidb plan {FIG1} --set tikv.replicas=2",
            f"htidb plan {FIG1} --set pd.image=pingcap/pd:v2.0.0", "hbal -t data/ganeti/office.data")


def letters(text):
    """What remains of a text whatever wraps, escapes or marks it up."""
    return re.sub(r"[^0-9A-Za-z]+", "", re.sub(r"\\(?:x[0-9a-fA-F]{2}|u\{?[0-9a-fA-F]{4}\}?|[nrt](?![a-z]))", "", text))


def visible_text(name, output, plan):
    if name == "html":
        output = html.unescape(re.sub(r"<[^>]*>", "", output))
    elif name in ("markdown", "comment"):
        output = html.unescape(output)
    return letters(without_domain(output, plan))


def without_domain(text, plan):
    """Some formats leave out the domain that all Ganeti nodes share."""
    domain = os.path.commonprefix([name[::-1] for name in plan.get("before", {})])[::-1] if plan["system"] == "ganeti" else ""
    for start in (match.start() for match in re.finditer(r"\.", domain)):
        text = text.replace(domain[start:], "")
    return text


def step_labels(name, output):
    patterns = {"comment": r"^- \*\*([\d,-]+)\.\*\* ", "text": r"^ +([\d,-]+)\. ", "html": r'^<dt><a href="#s\d+">(\d[\d,-]*)</a>'}
    return re.findall(patterns[name], output, re.MULTILINE)


def format_problems(name, output, plan, overview):
    shown = visible_text(name, output, plan)

    def has(text):
        # A comment shortens very long sentences.
        return letters(without_domain(text, plan))[:400 if name == "comment" else None] in shown

    # The summary for a terminal prints the details before the verdict.
    if not all(map(has, plan.get("assessment", "").split(". ") if name == "text" else [plan.get("assessment", "")])):
        yield "another verdict"
    warnings = [warning for warning in plan["warnings"] if warning["severity"] != "note"]
    if name in FULL_FORMATS:
        for check in plan["checks"]:
            if not has(f"{check['code']} {check['result']} {check['text'] if check['result'] != 'failed' else check['origin']}"):
                yield f"lacks the check {check['code']}"
        yield from (f"lacks the warning {warning['code']}" for warning in warnings if not has(warning["text"]))
        return
    yield from omissions(plan, has)
    # The overview of the HTML report links each of its numbers to the step that has it.
    if (labels := step_labels(name, output)) != overview[:len(labels)] and overview:
        yield f"numbers its steps {labels}, but the HTML report has {overview}"


def traits(plan):
    """The kinds of content that the formats must show."""
    found = {("verdict", plan["verdict"], plan["tool"], bool(plan["steps"]))}
    found |= {("check", one["code"], one["result"], one.get("origin")) for one in plan["checks"]}
    found |= {("warning", one["code"], one["severity"]) for one in plan["warnings"]}
    found |= {("block", one.get("code")) for one in plan["blocked"]}
    found |= {("step", one["action"], bool(IRREVERSIBLE.match(step)), bool(DISCONNECTS.match(step)))
              for one in plan["steps"] for step in [f"{one['action']} {one['subject'].get('group', '')}"]}
    # A format may have to escape these.
    found |= {("character", one) for one in set(json.dumps(plan, ensure_ascii=False)) if not (one.isascii() and one.isalnum())}
    return {(plan["system"], *trait) for trait in found}


def covering(named_plans):
    """Yields the shortest plan with each trait."""
    seen = set()
    for name, plan in sorted(named_plans, key=lambda one: (len(one[1]["steps"]), one[0], one[1]["headline"])):
        if new := traits(plan) - seen:
            seen |= new
            yield name, plan


def plan_problems(plan, bin_folder):
    text, overview = json.dumps(plan), []
    if plan["verdict"] != "unchanged" and not plan.get("assessment", "").startswith(OPENINGS[plan["verdict"]]):
        yield f"the verdict {plan['verdict']} has the assessment {plan.get('assessment')}"
    for name, words in (FULL_FORMATS | SUMMARIES).items():
        level = "danger" if name in SUMMARIES else "unchecked"
        done = subprocess.run([bin_folder / "hplan", "show", *words, f"--fail-on={level}", "-"], input=text, capture_output=True, text=True,
                              errors="replace", env=golden.environment(bin_folder), check=False)
        fails = plan["verdict"] in ("unsafe", "blocked", *(("unchecked", "caution") if level == "unchecked" else ()))
        if done.returncode != (3 if fails else 0) or done.stderr:
            yield f"{name}: status {done.returncode} for the verdict {plan['verdict']} {done.stderr}"
        if name == "html":
            overview = step_labels(name, done.stdout)
        yield from (f"{name}: {problem}" for problem in format_problems(name, done.stdout, plan, overview))


def planner_problems(command, bin_folder):
    plans = set()
    with tempfile.TemporaryDirectory() as scratch:
        saved, metrics = pathlib.Path(scratch) / "plan.json", pathlib.Path(scratch) / "plan.prom"
        for name in ("text", "brief", "json", "shell", "markdown", "html"):
            done = subprocess.run([*command.split(), "--format", name, "--save-plan", saved, "--metrics", metrics], cwd=golden.ROOT,
                                  env=golden.environment(bin_folder), capture_output=True, text=True, check=False)
            plan = json.loads(saved.read_text())
            plans.add(json.dumps({key: value for key, value in plan.items() if key not in ("now", "seal")}))
            # The default text of hbal is that of htools.
            shown = visible_text(name, done.stdout + done.stderr, plan)
            if (command.split()[0], name) != ("hbal", "text") and not all(
                    letters(sentence) in shown for sentence in without_domain(plan["assessment"], plan).split(". ")):
                yield f"{command} --format {name}: another verdict"
            if f'ballast_plan_verdict{{verdict="{plan["verdict"]}"}} 1' not in metrics.read_text():
                yield f"{command} --format {name}: the metrics have another verdict"
    if len(plans) > 1:
        yield f"{command}: the plan depends on the format"


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", required=True, type=pathlib.Path)
    bin_folder = parser.parse_args().bin.resolve()
    cases = golden.sample(PLANNERS, one_in=12)
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        found = pool.map(lambda case: plans_of(case, bin_folder), cases)
        plans = {plan["seal"]: (case.relative_to(golden.GOLDEN), plan) for case, own in zip(cases, found, strict=True) for plan in own}
        chosen = list(plans.values() if os.environ.get("BALLAST_LONG") else covering(plans.values()))
        problems = [problem for own in pool.map(lambda one: [f"{one[0]}: {text}" for text in plan_problems(one[1], bin_folder)], chosen)
                    for problem in own]
    problems += [problem for command in COMMANDS for problem in planner_problems(command, bin_folder)]
    if missing := set(OPENINGS) - {plan["verdict"] for _, plan in plans.values()}:
        problems.append(f"no golden plan has the verdicts {missing}")
    print("\n".join(problems) or f"rendered {len(chosen)} of {len(plans)} plans; each has one verdict in all formats")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
