#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""saved_files.py --bin DIR: every reader gives the result of the clean file for a file as people save it, and names what it rejects."""
import argparse
import gzip
import pathlib
import sys

import commands
import observe

# File: a command that reads it as {}.
READERS = {
    "office.data": "hbal -t {} -G office -l 2",
    "load.txt": "hbal -t office.data -U {} -l 2",
    "rules.yaml": "hbal -t office.data --rules {} -l 2",
    "ballast.toml": "BALLAST_CONFIG={} hbal",
    "new-instance.json": "hail {}",
    "stored/balance.json": "hplan show {}",
    "two-tiers.data": "hplan diff {} stored/units.balanced",
    "fdb/cluster.yaml": "hfdb plan --current {} --now 0 --set storageServersPerPod=2 --format brief",
    "fdb/status.json": f"hfdb groups {commands.FDB.replace('fdb/status.json', '{}')}",
    "tidb/tidbcluster-fig3.yaml": "htidb plan --current {} --now 0 --set tikv.replicas=4 --format brief",
    "tidb/pd-store.json": f"htidb show {commands.TIDB.replace('tidb/pd-store.json', '{}')}",
}
LOADS = "ldap1.office.example 9 9 9 9\nci1.office.example 5 1 1 1\n"


def powershell(text):
    return ("\ufeff" + text.replace("\n", "\r\n")).encode("utf-16-le")


FORMS = {
    "a UTF-8 byte order mark": lambda text: ("\ufeff" + text).encode(),
    "CRLF": lambda text: text.replace("\n", "\r\n").encode(),
    "UTF-16 from PowerShell": powershell,
    "big-endian UTF-16": lambda text: ("\ufeff" + text).encode("utf-16-be"),
    "trailing blank lines": lambda text: (text + "\n \n\n").encode(),
    "trailing spaces": lambda text: text.replace("\n", " \n").encode(),
    "gzip in two members": lambda text: gzip.compress(powershell(text)[:100]) + gzip.compress(powershell(text)[100:]),
}

# Words that the error must contain, the file, and a prefix of the command.
REJECTED = [
    ("truncated", gzip.compress(b"x" * 1000)[:-9], ""),
    ("not UTF-8 text", "a: b\n".encode("utf-16-le"), ""),
    ("not UTF-8 text", "a: b\n".encode("utf-32"), ""),
    ("not UTF-8 text", b"\xfd7zXZ\0", ""),
    ("line 2, column 1: the file is not UTF-8 text", b"\xff\xfe\n\0\0\xd8b\0", ""),
    ("input limit of 1 MiB", b"\n" * (2**20 + 1), "BALLAST_MAX_INPUT_MIB=1"),
    ("decompressed file exceeds", gzip.compress(b"\n" * (2**20 + 1)), "BALLAST_MAX_INPUT_MIB=1"),
]


def problems_of(run, directory, file, command):
    text = (directory / file).read_text()
    copy = directory / "copy"

    def result(content, prefix=""):
        copy.write_bytes(content)
        return run(f"{prefix} {command.format('copy')}")

    clean = result(text.encode())
    if clean.returncode != 0 or not clean.stdout:
        yield f"{file}: the clean file fails: {clean.stderr}"
    results = {"a pipe": run(command.format("<(cat copy)"))} if "CONFIG" not in command else {}
    results |= {form: result(convert(text)) for form, convert in FORMS.items()}
    if "CONFIG" in command:
        results["a comment in Latin-1"] = result(b"# caf\xe9\n" + text.encode())
    for form, done in results.items():
        if (done.returncode, done.stdout) != (0, clean.stdout):
            yield f"{file} with {form}: status {done.returncode}, other output: {done.stderr}"
    for cause, content, prefix in REJECTED:
        done = result(content, prefix)
        if done.returncode == 0 or not any(cause in line and "copy" in line for line in done.stderr.splitlines()):
            yield f"{file}: no error names the file and {cause!r}: status {done.returncode}, {done.stderr}"


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", type=lambda text: pathlib.Path(text).resolve(), required=True)
    with observe.workspace(parser.parse_args().bin, observe.RELEASES[-1]) as (run, directory):
        (directory / "load.txt").write_text(LOADS)
        problems = [problem for file, command in READERS.items() for problem in problems_of(run, directory, file, command)]
    print("\n".join(problems) or f"{len(READERS)} readers, {len(FORMS) + 1} forms, {len(REJECTED)} kinds of rejected file")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
