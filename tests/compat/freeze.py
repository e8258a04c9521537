#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Records a release: replaces current.json, and adds the files that the release stores in a new directory under releases/.

Run it once after each release, with a checkout and a build of that release. It needs the control plane of tests/kubernetes.
"""
import argparse
import importlib
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

import commands
import observe
import records


def documented_codes(names, source):
    """ballast-codes(7) lists most codes. The others, and the metric names, have a recognizable form or occur in the golden outputs."""
    listed = set(re.findall(r"^\.It Li (\S+)", (source / "man/ballast-codes.7").read_text(), re.M))
    pages = [source / "README.md", *source.glob("docs/*.md"), *source.glob("man/*.[157]")]
    manual = "\n".join(page.read_text() for page in pages)
    outputs = "\n".join(file.read_text(errors="replace") for file in source.glob("tests/golden/*/*/stdout"))
    printed = set(re.findall(r'"(?:code|gate|action)": ?"([\w-]+)"', outputs))
    printed |= set(re.findall(r"(?:\[|^ *|: )([a-z]+(?:-[a-z0-9]+)+)(?:\]$|: )", outputs, re.M))
    form = re.compile(r"[EF]\d{3}|[A-Z](-[A-Z0-9]+)+|(?!BALLAST_)[A-Z]{2,}(_[A-Z0-9]+)+|ballast_[a-z_]+")
    # A name may be only a part of the documented word, because the programs add prefixes such as HTS_.
    return {name for name in names if (name in listed or name in printed or form.fullmatch(name)) and name in manual}


def freeze_saved_directories(stored, programs, source):
    """The plugin's tests run `kubectl ballast --save` against a real control plane, once for each kind of cluster."""
    tests = {"saved-tidb": "test_saved_directory", "saved-fdb": "test_database_status"}
    with tempfile.TemporaryDirectory() as scratch:
        subprocess.run([sys.executable, source / "tests/kubernetes/run.py", "--bin", programs, "--keep", "--only", "|".join(tests.values()), "plugin"],
                       env=dict(os.environ, TMPDIR=scratch), check=True)
        for name, test in tests.items():
            shutil.copytree(next(pathlib.Path(scratch).glob(f"*/plugin/{test}/saved")), stored / name)


def freeze_saved_pool(stored, programs, source):
    """Saves a roll of the node pool that the roll's test sets up on a real control plane. Returns the plan's entry for plans.json."""
    sys.path.insert(0, str(source / "tests/kubernetes"))
    test = importlib.import_module("roll_test")
    test.harness.OPTIONS.bin = programs
    try:
        test.setUpModule()
        test.pool.reset()
        test.server.run(*test.ROLL, "--save", "saved-pool", "--save-plan", "pool.json", directory=stored).check_returncode()
    finally:
        unittest.doModuleCleanups()
    return {"pool": "--current stored/saved-pool"}


def freeze_stored_files(release, programs, source):
    (release / "stored").mkdir()
    freeze_saved_directories(release / "stored", programs, source)
    subprocess.run([sys.executable, observe.HERE / "freeze_roll.py", "--bin", programs, release / "stored/roll.json"], check=True)
    plans = {name: inputs for name, (_, inputs) in commands.PLANS.items()} | freeze_saved_pool(release / "stored", programs, source)
    with observe.workspace(programs, release) as (run, directory):
        for command in [f"{command} --json > stored/{name}.json" for name, (command, _) in commands.PLANS.items()] + commands.WRITERS:
            if (done := run(command)).returncode != 0:
                sys.exit(f"{command}: {done.stderr}")
        shutil.copytree(directory / "stored", release / "stored", dirs_exist_ok=True)
    (release / "plans.json").write_text(json.dumps(plans, indent=1) + "\n")
    records.compress_stored_files(release)


def freeze_facts(release, programs, source):
    """A command that reads stored files has other inputs in each release, so its facts stay with those files."""
    with observe.workspace(programs, release) as (run, _):
        facts = {command: observe.observe(run, command, command in commands.EXACT)
                 for command in observe.option_commands() + commands.EXACT + commands.STRUCTURED}
    facts |= observe.source_facts(source)
    facts["names in the source"] = documented_codes(facts["names in the source"], source)
    for file, reads_stored_files in (release / "facts.json", True), (observe.CURRENT, False):
        part = {subject: sorted(listed) for subject, listed in facts.items() if ("stored/" in subject) == reads_stored_files}
        file.write_text(json.dumps(part, indent=1) + "\n")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", type=lambda text: pathlib.Path(text).resolve(), required=True)
    parser.add_argument("--source", type=lambda text: pathlib.Path(text).resolve(), required=True)
    parser.add_argument("date", help="the day of the release, YYYY-MM-DD")
    parser.add_argument("commit")
    args = parser.parse_args()
    release = observe.HERE / "releases" / f"{args.date}-{args.commit}"
    if release.exists():
        sys.exit(f"{release} exists, and the stored files of a release are never rewritten")
    if release < observe.RELEASES[-1]:
        sys.exit(f"{release.name} must sort after {observe.RELEASES[-1].name}; give a later date")
    release.mkdir()
    (release / "commit").write_text(f"{args.commit}\n")
    freeze_stored_files(release, args.bin, args.source)
    freeze_facts(release, args.bin, args.source)


if __name__ == "__main__":
    main()
