# SPDX-License-Identifier: BSD-2-Clause
"""What a law works with: a drawn cluster, the questions about it, and the programs' answers."""

import json
import shlex
import subprocess
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path
from random import Random

import harness
from complete_clusters import Json, json_values

from .clusters import DrawnCluster, Edit, Files, Shape, draw_shape
from .faults import FAULTS
from .fdb import DrawnFdb
from .tidb import DrawnTidb

PASS, REVIEW, STOP = 0, 1, 2
LEVELS = {
    "unchanged": PASS, "safe": PASS, "healthy": PASS, "existing-problem": PASS,
    "unchecked": REVIEW, "caution": REVIEW,  # These fail --fail-on unchecked,
    "unsafe": STOP, "blocked": STOP, "unhealthy": STOP, "error": STOP,  # and these --fail-on danger too.
}


@dataclass
class Answer:
    command: list[str]
    status: int
    output: str
    errors: str

    @cached_property
    def document(self) -> Json:
        return dict(json.loads(self.output))

    @property
    def summary(self) -> Json:
        summary = self.document.get("summary")
        return summary if isinstance(summary, dict) else {}

    @property
    def verdict(self) -> str:
        return str(self.document.get("verdict") or self.summary.get("verdict", "error"))

    @property
    def level(self) -> int:
        return LEVELS[self.verdict]

    @property
    def steps(self) -> list[Json]:
        return list(self.document.get("steps", []))

    @property
    def blocks(self) -> list[Json]:
        return list(self.document.get("blocked", []))

    @property
    def dangers(self) -> dict[str, str]:
        return {one["code"]: one["text"] for one in self.document.get("warnings", []) if one["severity"] == "danger"}

    @property
    def causes(self) -> list[str]:
        """The codes of the blocks, or of the dangers, or else of whatever keeps the verdict from being clean."""
        checks = [one for one in self.document.get("checks", []) if one["result"] != "passed"]
        findings = [one for one in self.document.get("findings", []) if one["severity"] != "note"]
        others = {one["code"] for one in checks + findings + self.document.get("errors", [])}
        return sorted({one["code"] for one in self.blocks} or self.dangers or others)

    def __str__(self) -> str:
        return f"{self.verdict} ({', '.join(self.causes)})" if self.causes else self.verdict


class CrashError(Exception):
    """A program ended by a signal or did not end. That breaks every law."""


@dataclass(frozen=True)
class Question:
    name: str
    words: Sequence[str]


@dataclass(frozen=True)
class Trial:
    """One comparison. `text` describes it in case that the law does not hold."""

    holds: bool
    text: str
    answers: Sequence[Answer] = field(default_factory=tuple)


STATUS = Question("status", ["status"])
NO_EDIT = Question("no edit", ["plan"])
ROLL = Question("roll", ["roll"])


def plan(*edits: Edit) -> Question:
    return Question(" + ".join(one.name for one in edits), ["plan", *(word for one in edits for word in one.options)])


def drain(*nodes: str, is_temporary: bool = True) -> Question:
    words = ["drain", *["--permanent"] * (not is_temporary), *(f"--node={node}" for node in nodes)]
    return Question("drain" if is_temporary else "permanent drain", words)


def build(shape: Shape) -> DrawnCluster:
    return DrawnFdb(shape) if shape.db == "fdb" else DrawnTidb(shape)


class Workspace:
    """A directory for inputs, and the answers of the programs that have run."""

    def __init__(self, work: Path) -> None:
        self.work, self.paths = work, 0
        work.mkdir(parents=True, exist_ok=True)
        self.answers: dict[tuple[str, ...], Answer] = {}
        self.saved: dict[tuple[str, str], str] = {}

    def new_path(self, name: str) -> Path:
        self.paths += 1
        return self.work / f"{self.paths}-{name}"

    def write(self, name: str, files: Files) -> Path:
        directory = self.new_path(name)
        directory.mkdir(parents=True)
        for file, value in files.items():
            (directory / f"{file}.json").write_text(json.dumps(value))
        return directory

    def save(self, name: str, text: str) -> str:
        path = self.new_path(name)
        path.write_text(text)
        return str(path)

    def save_once(self, name: str, text: str) -> str:
        """Equal texts share a file, so that equal commands share a run."""
        if (name, text) not in self.saved:
            self.saved[name, text] = self.save(name, text)
        return self.saved[name, text]

    def execute(self, command: list[str]) -> Answer:
        try:
            done = harness.run(*command, status=None, timeout=120)
        except subprocess.TimeoutExpired as error:
            raise CrashError(f"no end: {shlex.join(command)}") from error
        if done.returncode not in range(4):
            raise CrashError(f"exit status {done.returncode}: {shlex.join(command)}")
        return Answer(command, done.returncode, done.stdout, done.stderr)

    def run(self, program: str, *words: str) -> Answer:
        key = (str(harness.program(program)), *words)
        if key not in self.answers:
            self.answers[key] = self.execute(list(key))
        return self.answers[key]


class Case(Workspace):
    """One healthy cluster. All laws share its edits and the answers, which saves most runs."""

    def __init__(self, work: Path, db: str, seed: int, number: int) -> None:
        super().__init__(work)
        self.db, self.key = db, f"{seed} {db} {number}"
        self.states: dict[tuple[str, ...], Path] = {}
        self.shape = draw_shape(db, self.random("shape"))
        self.cluster = build(self.shape)
        self.all_edits = self.cluster.edits(self.random("values"))
        self.edits = self.chosen_edits(self.cluster)
        self.questions = self.questions_about(self.cluster)
        self.healthy = self.write("healthy", self.cluster.files())

    def random(self, purpose: str) -> Random:
        return Random(f"{self.key} {purpose}")

    def chosen_edits(self, cluster: DrawnCluster) -> list[Edit]:
        edits, draw = cluster.edits(self.random("values")), self.random("edits")
        calm, bold = [one for one in edits if one.kind != "bold"], [one for one in edits if one.kind == "bold"]
        (first, second), (third, fourth) = draw.sample(calm, 2), draw.sample(bold, 2)
        other = draw.choice([one for one in edits if one.kind != "idle" and not set(one.values) & set(second.values)])
        return [first, third, fourth, Edit(f"{second.name} + {other.name}", "bold", second.values | other.values)]

    def questions_about(self, cluster: DrawnCluster) -> list[Question]:
        node = self.random("node").choice(list(cluster.host_of.values()))
        return [*map(plan, self.chosen_edits(cluster)), drain(node), STATUS]

    def idle_edit(self, draw: Random) -> Edit:
        return draw.choice([one for one in self.all_edits if one.kind == "idle"])

    @cached_property
    def fault(self) -> str:
        return self.random("fault").choice(sorted(FAULTS))

    @cached_property
    def faulty_files(self) -> Files:
        cluster = build(self.shape)
        FAULTS[self.fault](cluster, self.random("victim").choice(cluster.data_pods))
        return cluster.files()

    @cached_property
    def faulty(self) -> Path:
        return self.write(self.fault, self.faulty_files)

    def either(self, draw: Random) -> tuple[Path, Files]:
        """The healthy inputs, or sometimes those with a fault."""
        return (self.faulty, self.faulty_files) if draw.random() < 0.3 else (self.healthy, self.cluster.files())

    def ask(self, question: Question, inputs: Path | None = None, *options: str) -> Answer:
        return self.run(f"h{self.db}", *question.words, f"--current={inputs or self.healthy}", *options, "--json")

    def hplan(self, verb: str, saved: Answer, inputs: Path) -> Answer:
        return self.run("hplan", verb, self.save("plan.json", saved.output), f"--current={inputs}", "--json")

    def accepted_edits(self) -> Iterator[tuple[Edit, Answer]]:
        for edit in self.edits:
            answer = self.ask(plan(edit))
            if answer.level < STOP and answer.steps:
                yield edit, answer

    def state(self, question: Question, inputs: Path | None = None, *options: str) -> Path:
        key = (*question.words, str(inputs), *options)
        if key not in self.states:
            self.states[key] = self.new_path("state")
            self.ask(question, inputs, *options, f"--write-state={self.states[key]}")
        return self.states[key]


def objects_in(directory: Path) -> list[Json]:
    """The items of all Lists of Kubernetes."""
    documents = [value for path in sorted(directory.glob("*.json")) for value in json_values(path.read_text())]
    return [item for document in documents if isinstance(document, dict) for item in document.get("items", [])]


Law = Callable[[Case, Random], Iterator[Trial]]


def agree(what: str, one: Answer, other: Answer) -> Trial:
    return Trial(one.level == other.level, f"{what}: {one} becomes {other}", (one, other))


def no_better(what: str, one: Answer, worse: Answer) -> Trial:
    return Trial(worse.level >= one.level, f"{what}: {one} becomes {worse}", (one, worse))
