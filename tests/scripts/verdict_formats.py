#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Every format shows the verdict, the checks, the warnings and the consequences that the JSON has.

Renders the plans of the golden cases in every format, and checks them with verdict_prose.py. The short form takes a sample of each
system's plans with each verdict.
Then runs the planners themselves in every format, which must not change the plan.
"""
import argparse
import collections
import html
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor

from summaries import omissions
from verdict_prose import SpelledFloat, prose_problems

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import golden
import harness

# --save-plan changes what these print, so their golden cases run again here.
GANETI_PLANNERS = ("hbal", "hroller", "hsqueeze")
FULL_FORMATS = {"text -v": ["-v"], "markdown": ["--markdown"], "html": ["--html"], "shell": ["--shell"]}
SUMMARIES = {"text": [], "comment": ["--markdown", "--summary"]}
OPENINGS = {"safe": "Safe", "existing-problem": ("Needs review: no danger found in the change", "Needs review. Existing problem", "Needs review, assuming"),
            "unchecked": ("No danger found", "Needs review. ", "Needs review: no danger found in the change"),
            "caution": "Needs review", "unsafe": "Not safe", "blocked": "Blocked"}
DENSITY = "--current data/fdb/density/cluster.yaml --kube data/fdb/density/pods.json --status data/fdb/density/status.json --now 2026-11-28T12:00:00Z"
FIG1 = "--current data/tidb/figures/values-fig1.yaml --kube data/tidb/state/fig1-healthy/kube.json --now 2026-11-28T12:00:00Z"
COMMANDS = (f"hfdb plan {DENSITY} --set version=7.4.1", f"hfdb drain {DENSITY} --node node-2", f"htidb plan {FIG1} --set tikv.replicas=2",
            f"htidb plan {FIG1} --set pd.image=pingcap/pd:v2.0.0", "hbal -t data/ganeti/office.data")
# A call that rejects the additional option still leaves no plan, which is all that matters here.
SAVE = '{0}() {{ command {0} "$@" --save-plan "$(mktemp -p "$PLANS")"; }}\n'


def plans_of(case, bin_folder):
    with tempfile.TemporaryDirectory() as name:
        scratch = pathlib.Path(name)
        shutil.copytree(case, scratch / "case")
        (scratch / "plans").mkdir()
        (scratch / "save.sh").write_text("unset BASH_ENV\n" + "".join(SAVE.format(tool) for tool in GANETI_PLANNERS))
        environment = dict(golden.environment(bin_folder), BASH_ENV=str(scratch / "save.sh"), PLANS=str(scratch / "plans"))
        subprocess.run(["bash", "cmd"], cwd=scratch / "case", env=environment, stdin=subprocess.DEVNULL, capture_output=True, check=False)
        return sorted(text for path in (scratch / "plans").iterdir() if (text := path.read_text(errors="replace")))


def golden_plans(bin_folder, saved):
    """Returns each distinct plan with the name of a case that has it, and the number of cases."""
    cases = harness.sample(golden.selected(GANETI_PLANNERS), 5)
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        found = zip(cases, pool.map(lambda case: plans_of(case, bin_folder), cases), strict=True)
        texts = [(case.relative_to(golden.GOLDEN), text) for case, own in found for text in own]
    texts += [(name, text) for tool in ("hfdb", "htidb") for name, _, _, text in golden.saved_calls(saved, tool)]
    plans = [(name, json.loads(text, parse_float=SpelledFloat)) for name, text in texts]
    return list({plan["seal"]: (name, plan) for name, plan in plans}.values()), len(cases) + len(golden.selected(("hfdb", "htidb")))


def sample_of(plans):
    alike = collections.defaultdict(list)
    for name, plan in plans:
        alike[plan["system"], plan["verdict"]].append((name, plan))
    return [one for group in alike.values() for one in harness.sample(group)]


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
        if name != "comment":
            return letters(without_domain(text, plan)) in shown
        # A comment shortens very long sentences.
        return letters(without_domain(text, plan))[:400] in shown

    # The summary for a terminal prints the details before the verdict.
    if not all(map(has, plan.get("assessment", "").split(". ") if name == "text" else [plan.get("assessment", "")])):
        yield "another verdict"
    warnings = [warning for warning in plan["warnings"] if warning["severity"] != "note"]
    if name in FULL_FORMATS:
        for check in plan["checks"]:
            if not has(f"{check['code']} {check['result']} {check['text'] if check['result'] != 'failed' else check['origin']}"):
                yield f"lacks the check {check['code']}"
        # The steps and the code of a warning stand before the clause that has its command.
        yield from (f"lacks the warning {warning['code']}" for warning in warnings if not all(map(has, re.split(r"[.,;] (?=(?:\w+ )?run: )", warning["text"]))))
        return
    yield from omissions(plan, has)
    # The overview of the HTML report links each of its numbers to the step that has it.
    if (labels := step_labels(name, output)) != overview[:len(labels)] and overview:
        yield f"numbers its steps {labels}, but the HTML report has {overview}"


def plan_problems(plan, bin_folder):
    text, overview, environment = json.dumps(plan), [], golden.environment(bin_folder)

    def show(document, *words):
        return subprocess.run([bin_folder / "hplan", "show", *words, "-"], input=document, capture_output=True, text=True, errors="replace",
                              env=environment, check=False)

    if plan["verdict"] != "unchanged" and not plan.get("assessment", "").startswith(OPENINGS[plan["verdict"]]):
        yield f"the verdict {plan['verdict']} has the assessment {plan.get('assessment')}"
    for name, words in (FULL_FORMATS | SUMMARIES).items():
        level = "danger" if name in SUMMARIES else "unchecked"
        done = show(text, *words, f"--fail-on={level}")
        fails = plan["verdict"] in ("unsafe", "blocked", *(("unchecked", "caution") if level == "unchecked" else ()))
        if done.returncode != (3 if fails else 0) or done.stderr:
            yield f"{name}: status {done.returncode} for the verdict {plan['verdict']} {done.stderr}"
        if name == "html":
            overview = step_labels(name, done.stdout)
        if name == "comment":
            yield from prose_problems(plan, done, show)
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
            if f'ballast_plan_verdict{{verdict="{plan["verdict"]}",' not in metrics.read_text():
                yield f"{command} --format {name}: the metrics have another verdict"
    if len(plans) > 1:
        yield f"{command}: the plan depends on the format"


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", required=True, type=pathlib.Path)
    parser.add_argument("--plans", required=True, type=pathlib.Path, help="where golden.py --plans has saved those of hfdb and htidb")
    options = parser.parse_args()
    bin_folder = options.bin.resolve()
    plans, cases = golden_plans(bin_folder, options.plans)
    rendered = sample_of(plans)
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        problems = [problem for own in pool.map(lambda one: [f"{one[0]}: {text}" for text in plan_problems(one[1], bin_folder)], rendered)
                    for problem in own]
    problems += [problem for command in COMMANDS for problem in planner_problems(command, bin_folder)]
    if len(plans) < cases / 3:
        problems.append(f"{cases} cases gave only {len(plans)} plans")
    if missing := set(OPENINGS) - {plan["verdict"] for _, plan in rendered}:
        problems.append(f"no golden plan has the verdicts {missing}")
    print("\n".join(problems) or f"rendered {len(rendered)} of {len(plans)} plans; each has one verdict in all formats, whatever its wording")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
