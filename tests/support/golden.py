#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Golden cases: a command and the exact bytes it must give.

tests/golden/TOOL/CASE/ holds `cmd` (shell line; the tools are on PATH, the current folder is a scratch copy of the case) and inputs
(one that several cases of a tool read stands in tests/golden/TOOL/inputs, and each case links to it);
`stdout` (absent: must be empty), `stderr` (absent: must be empty), `exit` (absent: 0), `want/NAME` (a file that must exist afterwards with these bytes).
`statuses` lists the nonzero exit statuses of all tool calls, which a pipe or a later line would hide (absent: none, other than `exit`).
A case must expect some output or a nonzero exit status. Otherwise it would pass even if the tools did nothing.
A line `# needs: shared` in cmd skips the case where other projects' sample data is absent ($BALLAST_SHARED points there).
Where the tools print their own version, the expected output may have any version, so a release changes no case.
With --plans DIR, the cases run in DIR/TOOL/CASE, and hfdb and htidb save their plans there. Other tests read them with saved_calls().
Usage: golden.py --bin DIR [--update] [--plans DIR] [TOOL[/CASE] ...]
"""
import argparse
import contextlib
import difflib
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor

ROOT = pathlib.Path(__file__).resolve().parents[2]
GOLDEN = ROOT / "tests" / "golden"
RESULTS = {"cmd", "stdout", "stderr", "exit", "statuses", "want"}
TOOLS = "hail hbal hcheck hfdb hinfo hplan hroller hscan hspace hsqueeze htidb".split()
TIMEOUT = 600  # builds with sanitizers, on busy machines
VERSION = re.search(rb'kVersion = "(.+)"', (ROOT / "src/core/version.hpp").read_bytes())[1]
VERSION_FIELD = re.compile(rb'("tool_version": "|\(Ballast\) version |\b(?:Ballast|%b) )(\d+\.\d+\.\d+)' % "|".join(TOOLS).encode())
CHECKSUM_FIELD = re.compile(rb'("seal": ")[0-9a-f]{64}')
SAVING = r'''local call={calls}/$BASHPID-$((++calls_so_far)); printf '%s\0' "$PWD" {tool} "$@" >"$call.words"; BALLAST_SAVE_PLAN=$call.json '''


def shared_folder():
    folder = pathlib.Path(os.environ.get("BALLAST_SHARED") or ROOT.parent / "shared")
    return folder if (folder / "samples/fdb/public").is_dir() else None


def environment(bin_folder):
    env = {k: v for k, v in os.environ.items() if k not in ("COLUMNS", "HTOOLS", "NO_COLOR", "GANETI_ROOTDIR")}
    env["PATH"] = f"{bin_folder}:{env['PATH']}"
    env["LC_ALL"] = "C.UTF-8"
    env["BALLAST_DATA"] = str(ROOT / "data")
    env["BALLAST_CONFIG"] = ""  # no options of this machine
    env["BALLAST_BRIEF_VERDICT"] = "true"  # The cases check the warnings that a terminal would show.
    shared = shared_folder()
    if shared:
        env["BALLAST_SHARED"] = str(shared)
    return env


def status_recorder(log, calls=None):
    """Shell functions that run each tool and log its exit status if that is not 0.

    In the directory `calls`, each call of hfdb and htidb leaves its words and its plan. As a default option, --save-plan adds only that file.
    """
    def function(tool):
        saving = SAVING.format(calls=shlex.quote(str(calls)), tool=tool) if calls and tool in ("hfdb", "htidb") else ""
        return f'{tool}() {{ {saving}command {tool} "$@" || {{ local status=$?; echo "{tool} $status" >>{shlex.quote(str(log))}; return $status; }}; }}\n'

    return "unset BASH_ENV\n" + "".join(map(function, TOOLS))


def saved_calls(plans, tool):
    """The name of the case, the working directory, the command and the text of the plan, for each plan that --plans has saved."""
    def read(saved):
        directory, *command = os.fsdecode(saved.with_suffix(".words").read_bytes()).split("\0")[:-1]
        return f"{tool}/{saved.parents[1].name}", pathlib.Path(directory), command, saved.read_text(errors="replace")

    return sorted(map(read, plans.glob(f"{tool}/*/calls/*.json")))


def hidden_statuses(log, status):
    lines = sorted(log.read_text().splitlines())  # The commands of a pipeline end in any order.
    is_only_exit = len(lines) == 1 and lines[0].endswith(f" {status}")
    return b"" if is_only_exit else "".join(f"{line}\n" for line in lines).encode()


def execute(case, bin_folder, plans=None):
    kept = plans and plans / case.relative_to(GOLDEN)
    if kept:
        (kept / "calls").mkdir(parents=True)
    with contextlib.nullcontext(kept) if kept else tempfile.TemporaryDirectory() as scratch:
        work = pathlib.Path(scratch) / "case"
        shutil.copytree(case, work, ignore=lambda folder, names: RESULTS & set(names) if folder == str(case) else [])
        log, recorder = pathlib.Path(scratch) / "statuses", pathlib.Path(scratch) / "recorder.sh"
        log.touch()
        recorder.write_text(status_recorder(log, kept and kept / "calls"))
        done = subprocess.run(["bash", str(case / "cmd")], cwd=work, env=dict(environment(bin_folder), BASH_ENV=str(recorder)), stdin=subprocess.DEVNULL,
                              capture_output=True, timeout=TIMEOUT, check=False)
        # The command of a route repeats the paths of its inputs.
        stdout, stderr = (text.replace(bytes(ROOT / "data"), b"$BALLAST_DATA") for text in (done.stdout, done.stderr))
        got = {"stdout": stdout, "stderr": stderr, "exit": f"{done.returncode}\n".encode()}
        got["statuses"] = hidden_statuses(log, done.returncode)
        want = case / "want"
        for name in sorted(p.name for p in want.iterdir()) if want.is_dir() else []:
            produced = work / name
            got[f"want/{name}"] = produced.read_bytes() if produced.is_file() else b"(no such file)\n"
        return got


def expected(case, name):
    path = case / name
    if path.is_file():
        return path.read_bytes()
    return b"0\n" if name == "exit" else b""


def with_expected_version(got, want):
    """The output with the present version replaced by the one that `want` has in the same field."""
    versions = (match[2] for match in VERSION_FIELD.finditer(want))

    def replace(match):
        recorded = next(versions, match[2])
        return match[1] + recorded if match[2] == VERSION else match[0]

    masked = VERSION_FIELD.sub(replace, got)
    if masked == got:
        return got
    # The checksum of a plan covers its version.
    checksums = (match[0] for match in CHECKSUM_FIELD.finditer(want))
    return CHECKSUM_FIELD.sub(lambda match: next(checksums, match[0]), masked)


def difference(name, want, got):
    lines = difflib.unified_diff(want.decode("utf-8", "backslashreplace").splitlines(),
                                 got.decode("utf-8", "backslashreplace").splitlines(),
                                 f"expected {name}", f"got {name}", lineterm="")
    return "\n".join(list(lines)[:60]) or f"{name}: only line ends or a final newline differ"


def update(case, got):
    for name, content in got.items():
        path = case / name
        if content != (b"0\n" if name == "exit" else b""):
            path.write_bytes(content)
        elif path.exists():
            path.unlink()


def is_silent(got):
    return all(content == (b"0\n" if name == "exit" else b"") for name, content in got.items())


def check(case, args):
    if "# needs: shared" in (case / "cmd").read_text() and not shared_folder():
        return "skipped", ""
    try:
        got = execute(case, args.bin, args.plans)
    except subprocess.TimeoutExpired:
        return "failed", f"no end after {TIMEOUT} s"
    for name, content in got.items():
        masked = with_expected_version(content, expected(case, name))
        if not args.update or masked == expected(case, name):
            got[name] = masked
    wanted = got if args.update else {name: expected(case, name) for name in got}
    if is_silent(wanted):
        return "failed", "the case expects no output and exit status 0, so it cannot tell whether the tool ran; make cmd print a result"
    if args.update:
        update(case, got)
        return "passed", ""
    wrong = [difference(name, wanted[name], content) for name, content in got.items() if wanted[name] != content]
    return ("failed", "\n".join(wrong)) if wrong else ("passed", "")


def selected(names):
    exact = {n for n in names if (GOLDEN / n / "cmd").is_file()}
    cases = sorted(p.parent for p in GOLDEN.glob("*/*/cmd"))
    if not names:
        return cases

    def is_meant(case):
        name = case.relative_to(GOLDEN).as_posix()
        return name in exact or any(name.startswith(n if "/" in n else n + "/") for n in names if n not in exact)

    return [c for c in cases if is_meant(c)]


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--bin", type=lambda p: str(pathlib.Path(p).resolve()), required=True)
    parser.add_argument("--update", action="store_true")
    parser.add_argument("--plans", type=lambda p: pathlib.Path(p).resolve())
    parser.add_argument("names", nargs="*")
    args = parser.parse_args()
    cases = selected(args.names)
    for tool in {case.parent.name for case in cases} if args.plans else ():
        shutil.rmtree(args.plans / tool, ignore_errors=True)
    count = {"passed": 0, "failed": 0, "skipped": 0}
    failures = []
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        for case, (verdict, text) in zip(cases, pool.map(lambda c: check(c, args), cases)):
            count[verdict] += 1
            if verdict == "failed":
                failures.append((case.relative_to(GOLDEN).as_posix(), text))
    if failures:
        print(f"failed: {' '.join(name for name, _ in failures)}\n")  # first: a report may be cut off
    for name, text in failures:
        print(f"--- {name}\n{text}\n")
    if count["skipped"]:
        print(f"skipped: {count['skipped']} cases need the public files in $BALLAST_SHARED/samples/fdb")
    print(f"{count['passed']} passed, {count['failed']} failed, {count['skipped']} skipped")
    if not cases:
        print("no such case")
        return 1
    return 1 if count["failed"] else (77 if count["skipped"] and not count["passed"] else 0)


if __name__ == "__main__":
    sys.exit(main())
