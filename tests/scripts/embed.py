#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""embed.py BUILD_DIR: installs into an empty folder, builds examples/embed against that alone, and compares its plans with the tools'."""
import json
import pathlib
import re
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
SNAPSHOT = ROOT / "data/ganeti/office.data"
EDITS = {"fdb": (ROOT / "data/fdb/density/cluster.yaml", "processCounts.storage=9"),
         "tidb": (ROOT / "data/tidb/figures/tidbcluster-fig3.yaml", "tikv.replicas=7")}


def actions(plan):
    return [(step["action"], step["subject"]["name"]) for step in plan["steps"]]


def run(*command):
    done = subprocess.run([str(word) for word in command], capture_output=True, text=True, check=False)
    if done.returncode != 0:
        sys.exit(f"{' '.join(map(str, command))}: status {done.returncode}\n{done.stdout}{done.stderr}")
    return done.stdout


def main():
    build = pathlib.Path(sys.argv[1]).resolve()
    cache = (build / "CMakeCache.txt").read_text()
    compiler = re.search(r"^CMAKE_CXX_COMPILER:\w+=(.*)$", cache, re.M).group(1)
    flags = [f"-DCMAKE_CXX_COMPILER={compiler}", "-DCMAKE_BUILD_TYPE=Debug"]
    if sanitize := re.search(r"^BALLAST_SANITIZE:\w+=(.+)$", cache, re.M):
        flags.append(f"-DCMAKE_CXX_FLAGS=-fsanitize={sanitize.group(1)}")
    with tempfile.TemporaryDirectory() as folder:
        prefix = pathlib.Path(folder) / "prefix"
        example = pathlib.Path(folder) / "example"
        run("cmake", "--install", build, "--prefix", prefix, "--component", "Development")
        run("cmake", "-S", ROOT / "examples/embed", "-B", example, f"-DCMAKE_PREFIX_PATH={prefix}", *flags)
        run("cmake", "--build", example)
        said = run(example / "embed", SNAPSHOT)
        for system, (manifest, edit) in EDITS.items():
            ours = json.loads(run(example / f"embed-{system}", manifest, edit))
            tools = json.loads(run(build / f"bin/h{system}", "plan", "--current", manifest, "--set", edit, "--json"))
            if not ours["steps"] or actions(ours) != actions(tools):
                print(f"embed-{system} finds {actions(ours)}, h{system} {actions(tools)}")
                return 1
    steps = [line.split()[-1] for line in said.splitlines() if re.match(r"\d+\. ", line)]
    listed = run(build / "bin/hbal", "-t", SNAPSHOT, "--min-disk=0")
    wanted = [line.split()[1] for line in listed.splitlines() if re.match(r"\s+\d+\. ", line)]
    if not steps or [name.split(".")[0] for name in steps] != [name.split(".")[0] for name in wanted]:
        print(f"the example finds {steps}, hbal {wanted}\n{said}")
        return 1
    print(f"built against the installation, {len(steps)} steps as hbal has them")
    return 0


if __name__ == "__main__":
    sys.exit(main())
