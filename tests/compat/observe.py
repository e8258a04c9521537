# SPDX-License-Identifier: BSD-2-Clause
"""Turns what the programs offer into facts: short strings that stay true as long as nothing is removed or changes its meaning."""
import contextlib
import hashlib
import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile

import records

HERE = pathlib.Path(__file__).resolve().parent
CURRENT = HERE / "current.json"
RELEASES = sorted((HERE / "releases").iterdir())
# The values of these keys are identifiers that programs compare.
CODE_KEYS = {"code", "action", "result", "gate", "rule", "kind", "format", "version", "severity", "system"}
SUBCOMMANDS = {"hfdb": ["plan", "groups", "spread", "analyze", "drain", "fix-addresses", "status", "roll"],
               "htidb": ["plan", "drain", "show", "convert", "status", "roll"],
               "hplan": ["show", "check", "resume", "undo", "after", "diff"], "kubectl-ballast": ["plan", "analyze", "drain", "status", "roll"]}
GANETI_TOOLS = ["hail", "hbal", "hcheck", "hinfo", "hroller", "hscan", "hspace", "hsqueeze"]


@contextlib.contextmanager
def workspace(programs, release):
    """Yields a function that runs a shell command in a copy of the inputs and the release's stored files, and that directory."""
    environment = dict(os.environ, PATH=f"{programs}:{os.environ['PATH']}", LC_ALL="C.UTF-8", BALLAST_CONFIG="")
    environment.pop("HTOOLS", None)
    with tempfile.TemporaryDirectory() as name:
        directory = pathlib.Path(name)
        shutil.copytree(HERE / "inputs", directory, dirs_exist_ok=True)
        records.copy_stored_files(release, directory)

        def run(command):
            return subprocess.run(["bash", "-c", command], cwd=directory, env=environment, stdin=subprocess.DEVNULL, capture_output=True,
                                  text=True, timeout=300, check=False)

        yield run, directory


def json_facts(value, path=""):
    if isinstance(value, dict):
        for key, item in value.items():
            yield from json_facts(item, f"{path}.{key}")
    elif isinstance(value, list):
        yield f"key {path}: list"
        for item in value:
            yield from json_facts(item, f"{path}[]")
    else:
        kind = {bool: "boolean", int: "number", float: "number", str: "string"}.get(type(value), "null")
        yield f"key {path}: {kind}"
        if path.rpartition(".")[2] in CODE_KEYS and path != ".findings[].action":  # A finding's action is advice in prose.
            yield f"code {path} = {value}"


def line_facts(line):
    if metric := re.match(r"(ballast_\w+)(?:\{(.*)\})? \S+$", line):
        labels = re.findall(r'(\w+)="', metric[2] or "")
        # Labels that say where a series comes from may follow its recorded ones.
        while True:
            yield f"metric {metric[1]}({', '.join(labels)})"
            if not labels or labels.pop() not in ("cluster", "group", "namespace", "tool"):
                break
    elif line.startswith("# TYPE "):
        yield line[2:]
    elif "\t" in line:
        # The last column of a `brief` row is prose.
        columns = line.split("\t")
        yield f"row of {len(columns)} columns: {' | '.join(columns[:-1])}"


def output_facts(done, is_exact):
    facts = {f"exit status {done.returncode}"}
    if is_exact:
        facts.add(f"output of {len(done.stdout.splitlines())} lines, SHA-256 {hashlib.sha256(done.stdout.encode()).hexdigest()[:16]}")
    elif done.stdout.startswith("{"):
        facts.update(json_facts(json.loads(done.stdout)))
    elif not done.stdout:
        facts.add("no output")
    else:
        facts.update(fact for line in done.stdout.splitlines() for fact in line_facts(line))
    return facts


def option_commands():
    words = GANETI_TOOLS + [f"{tool} {subcommand}".strip() for tool, names in SUBCOMMANDS.items() for subcommand in ["", *names]]
    return [f"{command} --help-completion" for command in words]


def option_facts(done):
    """Each line of --help-completion is like "-p,--print-nodes none" or "--format choices=text,json"."""
    facts = set()
    for line in done.stdout.splitlines():
        forms, _, kind = line.partition(" ")
        if forms.startswith("choices="):
            facts.update(f"subcommand {name}" for name in forms.removeprefix("choices=").split(","))
        for form in forms.split(",") if forms.startswith("-") else []:
            facts.add(f"option {form}, the same as {forms.split(',')[-1]}" if form != forms.split(",")[-1] else f"option {form}")
            if kind != "none":
                facts.add(f"option {form} takes a value")
            if kind.startswith("choices="):
                facts.update(f"option {form} takes {choice}" for choice in kind.removeprefix("choices=").split(","))
    return facts


def observe(run, command, is_exact):
    done = run(command)
    return option_facts(done) if command.endswith("--help-completion") else output_facts(done, is_exact)


def schema_facts(node, path):
    if isinstance(node, dict):
        for key, item in node.items():
            if key in ("enum", "required", "type", "const") and not isinstance(item, dict):
                yield from (f"{path} {key} {value}" for value in (item if isinstance(item, list) else [item]))
            else:
                yield from [f"{path}/{key}"] if path.endswith("/properties") else []
                yield from schema_facts(item, f"{path}/{key}")
    elif isinstance(node, list):
        for item in node:
            yield from schema_facts(item, path)


def source_facts(source):
    """Schema entries, and the one-word strings and the codes with an effect in the source: they include the many codes that no frozen command provokes."""
    schemas = {fact for file in (source / "data").glob("*.schema.json") for fact in schema_facts(json.loads(file.read_text()), file.name)}
    text = "\n".join(file.read_text() for top in ("src", "include") for file in (source / top).rglob("*.[ch]pp"))
    tabled = {line.split("\t")[0] for file in (source / "src").rglob("*.tsv") for line in file.read_text().splitlines()[1:] if line.split("\t")[1]}
    return {"schemas": schemas, "names in the source": set(re.findall(r'"([\w-]+)"', text)) | tabled}
