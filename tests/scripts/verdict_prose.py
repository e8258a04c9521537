#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""No decision depends on the wording of a plan.

Runs the golden cases of the planners, collects their plans, and replaces every sentence in them with an opaque token. The checks, the verdict,
the labels and grouping of the summary, and the exit status must stay the same. Without BALLAST_LONG, a sample of the cases runs.
"""
import argparse
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import golden

PLANNERS = ("hbal", "hroller", "hsqueeze", "hfdb", "htidb")
PROSE_KEYS = {"text", "headline", "assessment", "cause", "condition", "substeps", "cycle", "required", "observed"}
VERDICTS = ("Safe", "Needs review", "Not safe", "Blocked", "Other findings", "Existing problem", "Not checked", "Passed")
LABELS = ("Danger", "Warning", "Risk", "Cause", "Downtime", "Assumed", "Note", "Later", "To start", "Fix", "Not enough by itself", "Deadlock",
          "Can be undone", "Cannot be undone", "Clients", "Extra capacity")
LABEL = re.compile(rf"^(?:({'|'.join(VERDICTS)})(?=[:,. ])|\s*- (?:\*\*)?({'|'.join(LABELS)}):|- \*\*([\d,-]+)\.)", re.MULTILINE)
# A call that rejects the additional option still leaves no plan, which is all that matters here.
SAVE = '{0}() {{ command {0} "$@" --save-plan "$(mktemp -p "$PLANS")"; }}\n'


def plans_of(case, bin_folder):
    with tempfile.TemporaryDirectory() as name:
        scratch = pathlib.Path(name)
        shutil.copytree(case, scratch / "case")
        (scratch / "plans").mkdir()
        (scratch / "save.sh").write_text("unset BASH_ENV\n" + "".join(SAVE.format(tool) for tool in PLANNERS))
        environment = dict(golden.environment(bin_folder), BASH_ENV=str(scratch / "save.sh"), PLANS=str(scratch / "plans"))
        subprocess.run(["bash", "cmd"], cwd=scratch / "case", env=environment, stdin=subprocess.DEVNULL, capture_output=True, check=False)
        return [json.loads(text) for path in (scratch / "plans").iterdir() if (text := path.read_text(errors="replace"))]


def scrambled(value, tokens, is_prose=False):
    """Equal sentences get equal tokens."""
    if isinstance(value, dict):
        return {key: scrambled(item, tokens, key in PROSE_KEYS) for key, item in value.items()}
    if isinstance(value, list):
        return [scrambled(item, tokens, is_prose) for item in value]
    return tokens.setdefault(value, f"<{len(tokens)}>") if is_prose and isinstance(value, str) and value else value


def decisions(plan, bin_folder):
    # Both forms get a wrong checksum, so the warning about it is the same in both.
    text = json.dumps(plan | {"seal": "0" * 64})

    def show(*words):
        return subprocess.run([f"{bin_folder}/hplan", "show", *words, "-"], input=text, capture_output=True, text=True, errors="replace",
                              env=golden.environment(bin_folder), check=False)

    shown = show("--json", "--fail-on=danger")
    checks = [{key: item for key, item in check.items() if key != "text"} for check in json.loads(shown.stdout)["checks"]]
    comment = show("--markdown", "--summary").stdout.split("\n", 1)[1]
    return shown.returncode, checks, LABEL.findall(re.sub(r"^\*\*", "", comment, flags=re.MULTILINE))


def check(case, bin_folder):
    pairs = [(decisions(plan, bin_folder), decisions(scrambled(plan, {}), bin_folder)) for plan in plans_of(case, bin_folder)]
    return len(pairs), [f"{case.relative_to(golden.GOLDEN)}:\n  {plain}\n  {opaque}" for plain, opaque in pairs if plain != opaque]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", required=True, type=pathlib.Path)
    bin_folder = parser.parse_args().bin.resolve()
    cases = golden.sample(PLANNERS, one_in=24)
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        results = list(pool.map(lambda case: check(case, bin_folder), cases))
    problems = [problem for _, found in results for problem in found]
    count = sum(plans for plans, _ in results)
    if count < len(results) / 3:
        problems.append(f"{len(results)} cases gave only {count} plans")
    print("\n".join(problems) or f"{count} plans have the same verdict without their sentences")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
