# SPDX-License-Identifier: BSD-2-Clause
"""The commands of the golden cases that only read files, with one input edited and with a random output format."""
import functools
import itertools
import os
import pathlib
import re
import shlex

import small_edits

ROOT = pathlib.Path(__file__).resolve().parents[2]
# Each tool's share of the edits.
WEIGHTS = {"hbal": 5, "hcheck": 3, "hspace": 2, "hroller": 2, "hsqueeze": 1, "hinfo": 1, "hail": 3, "hplan": 2, "hfdb": 5, "htidb": 5}
# Options that reach a server, execute a plan or search until a time limit, in any abbreviation.
UNWANTED = re.compile(r"-[a-zA-Z]*[LmX]|--(l|mas|mon|exe|rapi|conf|sea|see|max-[sdtp]|nev|mov|dat.-|explain-|help|vers)")
OUTPUT = re.compile(r"--(json|shell|html|markdown|brief|summary|machine-readable.*|(format|output|report|metrics|save-plan|plan)(=.*)?)")
TAKES_VALUE = {"--format", "--output", "--report", "--metrics", "--save-plan"}
SOURCE = re.compile(r"-[tI]|--(text-data|ialloc-src|current|desired)")
DOCUMENT_FORMATS = ["text", "brief", "json", "markdown", "html"]
PLAN_FORMATS = [*DOCUMENT_FORMATS, "shell"]
# Any snapshot is also asked these. NODE and INSTANCE stand for names from it.
QUESTIONS = {
    "hbal": ["", "-O NODE -E", "-O NODE --repair", "--explain INSTANCE", "-O NODE --explain node=NODE", "--explain group", "--only-above memory=75%",
             "--make-room memory=8g,disk=20g", "--search=0.1 --max-per-node 50g"],
    "hcheck": ["--doctor", "-O NODE --doctor", "--what-if node=NODE", "--what-if each", "--what-if most", "--what-if leave=2"],
    "hspace": ["-l 30 --explain", "-l 30 --thorough", "-l 30 --no-worse --explain --disk-template plain", "-l 30 --disk-template drbd --explain"],
    "hroller": ["--force", "--force --full-evacuation", "--force --offline-maintenance", "--force --ignore-non-redundant"],
    "hsqueeze": ["", "--minimal-resources 3 --target-resources 4"],
    "hinfo": ["-p --print-instances -v"],
}


def without_output(words):
    return [word for before, word in zip(["", *words], words, strict=False) if not OUTPUT.fullmatch(word) and before not in TAKES_VALUE]


def calls(script):
    """The words of each simple command, after plain variables have been replaced."""
    variables = {"BALLAST_DATA": str(ROOT / "data")}
    for line in script.replace("\\\n", " ").splitlines():
        lexer = shlex.shlex(re.sub(r"\d>", ">", line), posix=True, punctuation_chars=True)
        lexer.whitespace_split = True
        try:
            tokens = [*lexer, ";"]
        except ValueError:
            continue  # A quotation goes on in the next line.
        words = []
        for token in tokens:
            if token.strip("();<>|&"):
                words.append(re.sub(r"\$(\w+)", lambda name: variables.get(name[1], name[0]), token))
                continue
            if len(words) == 1 and "=" in words[0]:
                variables.update([words[0].split("=", 1)])
            elif words:
                yield words
            words = []


def value_of(word):
    return word.split("=", 1)[-1] if word.startswith("--") else word


def input_files(case, words):
    """The files that the command reads, by the position of their word. Empty if it is unfit for editing."""
    files = {n: case / value_of(word) for n, word in enumerate(words) if os.path.isfile(case / value_of(word))}
    others = [word for n, word in enumerate(words) if n not in files]
    # Without a file as its source, a tool may ask the local Ganeti master.
    has_source = words[0] == "hail" or words[1:2] in (["show"], ["diff"]) or any(map(SOURCE.match, words))
    is_unfit = any(UNWANTED.match(word) or re.search(r"\$|^/|=/|\.\.|^-$|\.(json|yaml|data)$", word) for word in others)
    is_large = any(path.stat().st_size > 100_000 for path in files.values())
    return files if has_source and not is_unfit and not is_large else {}


@functools.cache
def commands():
    """For each tool, its commands as (words, input files)."""
    found = {tool: [] for tool in WEIGHTS}
    for script in sorted(ROOT.glob("tests/golden/*/*/cmd")):
        status = script.with_name("exit")
        if status.exists() and status.read_text().strip() in ("1", "2") and script.parts[-3] != "hcheck":
            continue  # Its input is already rejected.
        for words in map(without_output, calls(script.read_text(errors="replace"))):
            files = input_files(script.parent, words) if words and words[0] in WEIGHTS else {}
            if files:
                found[words[0]].append((words, files))
    return found


def snapshot_question(rng, tool):
    """One of QUESTIONS about the snapshot of any Ganeti tool's command."""
    while True:
        words, files = rng.choice(commands()[rng.choice(sorted(QUESTIONS))])
        path = files.get(words.index("-t") + 1) if "-t" in words else None
        sections = path.read_text(errors="replace").split("\n\n") if path else []
        if len(sections) > 2:
            break
    node, instance = (rng.choice(section.split("\n")).split("|")[0] for section in sections[1:3])
    names = {"NODE": node, "node=NODE": f"node={node}", "INSTANCE": instance}
    return [tool, "-t", "", *(names.get(word, word) for word in rng.choice(QUESTIONS[tool]).split())], {2: path}


def output_options(rng, words):
    tool, text = words[0], " ".join(words)
    if tool == "hail":
        return rng.choice([[], ["--explain"], ["--explain", "-v"], ["--plan=plan.json", "--report", "out.html"]])
    if tool == "hplan" and words[1] in ("check", "after"):
        return rng.choice([[], ["--json"]]) if words[1] == "check" else []
    is_plan = (tool in ("hroller", "hsqueeze") or (tool == "hbal" and "--explain" not in text) or "tier=" in text
               or words[1] in ("plan", "drain", "resume", "undo") or (tool, words[1]) == ("hplan", "show"))
    if not is_plan and tool in ("hfdb", "htidb"):
        return rng.choice([[], ["--json"]]) if words[1] != "convert" else []
    options = ["--format", rng.choice(PLAN_FORMATS if is_plan else DOCUMENT_FORMATS)]
    if tool not in ("hplan", "hroller", "hsqueeze"):
        options += rng.choice([[], ["--metrics", "out.prom"]])
    return options + (["--save-plan", "plan.json"] if is_plan and tool != "hplan" else [])


def edited_command(rng, folder):
    """Writes the inputs into the folder, and returns the words of the command."""
    tool = rng.choices(list(WEIGHTS), list(WEIGHTS.values()))[0]
    words, files = snapshot_question(rng, tool) if tool in QUESTIONS and rng.random() < 0.5 else rng.choice(commands()[tool])
    words, chosen = list(words), rng.choice(sorted(files))
    for n, path in files.items():
        text = path.read_text(errors="surrogateescape")
        name = f"input{n}{path.suffix}"
        (folder / name).write_text(small_edits.edited(rng, text) if n == chosen else text, errors="surrogateescape")
        words[n] = words[n].removesuffix(value_of(words[n])) + name
    return words + output_options(rng, words)


def plan_command(rng, words):
    """An hplan command for the plan that `words` saved."""
    passed_on = ("-t", "-I", "--current", "--kube", "--status", "--pd", "--nodes", "--now")
    sources = [word for pair in itertools.pairwise(words) if pair[0] in passed_on for word in pair]
    actions = ["show", "show", "check", "resume", "undo", *([] if "--current" in sources else ["after"])]
    action = rng.choice(actions) if any(map(SOURCE.match, sources)) else "show"
    command = ["hplan", action, *([] if action == "show" else sources), "plan.json"]
    return command + output_options(rng, command)
