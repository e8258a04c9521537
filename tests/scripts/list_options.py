#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Every list option of every tool gives the same result from the command line, the environment and the configuration file.

The options are taken from each tool's --help, so a new one fails this test until it has items in ITEMS.
Usage: list_options.py --bin DIR
"""
import argparse
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
CLUSTER = """main|g1|preferred||

ash|65536|1024|29696|204800|174080|16|M|g1|8|a:1|N|0|1|1.0|87040,102400,drbd8,ssd;87040,102400,lvm-vg,hdd
elm|65536|1024|64512|204800|174080|16|N|g1|8|b:1|N|0|1|1.0|87040,102400,drbd8,ssd;87040,102400,lvm-vg,hdd
fir|65536|1024|64512|204800|204800|16|N|g1|8||N|0|1|1.0|102400,102400,drbd8,ssd;102400,102400,lvm-vg,hdd
oak|65536|1024|64512|204800|204800|16|N|g1|8||N|0|1|1.0|102400,102400,drbd8,ssd;102400,102400,lvm-vg,hdd

shop|16384|10240|2|running|Y|ash|elm|drbd|a:1|1|-|N
wiki|16384|10240|2|running|Y|ash|elm|drbd|a:1,b:1|1|-|N
mail|2048|10240|2|running|Y|ash|elm|drbd|b:1|1|-|N

"""
FILES = {
    "c.data": CLUSTER,
    "1.load": "shop 2 1 1 1\n",
    "2.load": "wiki 3 1 1 1\n",
    "1.rules": "rules:\n- exclude-nodes: [fir]\n",
    "2.rules": "rules:\n- exclude-nodes: [oak]\n",
    "nodes.json": json.dumps({"kind": "List", "items": [
        {"apiVersion": "v1", "kind": "Node", "metadata": {"name": f"node-{n}", "labels": {"rack": f"r{n}"}}} for n in (1, 2)]}),
}
FDB = "--current data/fdb/density/cluster.yaml --status data/fdb/density/status.json --now 2026-11-28T12:00:00Z"
TIDB = "--current data/tidb/figures/values-fig5.yaml --now 2026-11-28T12:00:00Z"
HALL = "--current data/fdb/halls/hall-a.yaml --now 2026-11-28T12:00:00Z"
STATE = "data/tidb/state/fig5-healthy"
# The command line to which an option is added. "TOOL OPTION" takes precedence over "TOOL".
COMMANDS = {
    "hail": "-t c.data data/ganeti/new-instance.json",
    "hbal": "-t c.data --json",
    "hbal print-nodes": "-t c.data",
    "hbal verbose": "-t c.data",
    "hbal quiet": "-t c.data -v -v -v",
    "hcheck": "-t c.data --json",
    "hinfo": "-t c.data",
    "hroller": "-t c.data --json",
    "hscan": "file://data/ganeti/saved-answers",
    "hspace": "-t c.data -l 2 --json",
    "hspace simulate": "-l 2 --json",
    "hspace dates": "--forecast c.data c.data --json",
    "hsqueeze": "-t c.data --json",
    "hplan": "check -t c.data 1.plan",
    **{f"hplan {name}": f"resume tidb.plan {TIDB} --json" for name in ("set", "kube", "pd")},
    "hplan peer": f"resume hall.plan {HALL} --json",
    "hplan peer-set": f"resume hall.plan {HALL} --peer data/fdb/halls/hall-b.yaml --json",
    "hfdb": f"plan {FDB} --json",
    "hfdb goal": "plan --current data/fdb/density --nodes nodes.json --json",
    "hfdb peer": f"plan {HALL} --json",
    "hfdb peer-set": f"plan {HALL} --peer data/fdb/halls/hall-b.yaml --json",
    **{f"hfdb {name}": f"drain {FDB} --permanent --kube data/fdb/density/pods.json --json" for name in ("node", "zone", "class", "condition")},
    "hfdb node-label": f"drain {FDB} --permanent --kube data/fdb/density/pods.json --nodes nodes.json --json",
    "htidb": f"plan {TIDB} --json",
    "htidb features": f"plan {TIDB} --set tidb.replicas=3 --json",
    "htidb node": f"drain {TIDB} --kube {STATE}/kube.json --json",
    "htidb zone": f"drain {TIDB} --kube {STATE}/kube.json --pd {STATE}/pd-store.json --json",
}
ITEMS = {
    "add-node": ["main,1,200g,64g,16", "main,2,100g,32g,8"],
    "apart": ["a", "b"],
    "class": ["log", "storage"],
    "condition": ["MissingPod", "PodFailing"],
    "dates": ["2026-01-01", "2026-02-01"],
    "default-storage": ["drbd8=ssd", "lvm-vg=hdd"],
    "dynu-file": ["1.load", "2.load"],
    "exclude-instances": ["shop", "wiki"],
    "exclude-nodes": ["fir", "oak"],
    "exclusion-tags": ["a", "b"],
    "features": ["AdvancedStatefulSet", "MultiPDGroup"],
    "forbid-unit": ["drbd8/ssd@fir", "drbd8/ssd@oak"],
    "goal": ["data=1.5", "hosts=1"],
    "kube": ["data/fdb/density/pods.json", f"{STATE}/kube.json"],
    "make-room": ["memory=40g", "vcpus=2"],
    "htidb node": ["n1", "n2"],
    "node": ["node-1", "node-2"],
    "node-label": ["rack=r1", "rack=r2"],
    "node-tags": ["a:1", "b:1"],
    "offline": ["fir", "oak"],
    "only-above": ["memory=40%", "disk=10%"],
    "operator-flag": ["minimum-recovery-time-for-exclusion=7", "enable-recovery-state=false"],
    "order": ["tikv=a,b", "tidb=c,d"],
    "pd": [f"{STATE}/pd-store.json", f"{STATE}/pd-health.json"],
    "peer": ["data/fdb/halls/hall-b.yaml", "data/fdb/halls/hall-c.yaml"],
    "peer-set": ["processCounts.log=5", "processCounts.storage=6"],
    "pin": ["a", "b"],
    "print-nodes": ["name", "fmem"],
    "quiet": [True, True],
    "reserve": ["drbd8/ssd=1g", "memory=2g"],
    "restrict-allocation-to": ["fir", "oak"],
    "rules": ["1.rules", "2.rules"],
    "select-instances": ["shop", "wiki"],
    "hfdb set": ["processCounts.log=5", "processCounts.stateless=9"],
    "set": ["tikv.replicas=5", "tidb.replicas=4"],
    "simulate": ["p,2,1t,64g,16", "p,3,1t,32g,8"],
    "since": ["1.plan", "2.plan"],
    "standard-alloc": ["10g", "1g", "2"],
    "tiered-alloc": ["10g", "1g", "2"],
    "together": ["a", "b"],
    "verbose": [True, True],
    "what-if": ["node=ash", "node=elm"],
    "htidb zone": ["az-1", "az-2"],
    "zone": ["node-1", "node-2"],
}
ENTRY = re.compile(r"^  (?:-\w, |    )--(?P<name>[\w-]+)(?P<value>\S*)(?P<help>.*(?:\n {8,}.*)*)", re.MULTILINE)


def list_options(help_text):
    """Name -> whether one use takes all items, separated by commas."""
    options = {}
    for entry in ENTRY.finditer(help_text):
        if re.search(r"repeat(able|ed)", entry["help"]):
            options[entry["name"]] = False
        elif re.search(r",|LIST|INSTS|FIELDS", entry["value"]) or re.search(r"[a-zA-Z]\[?,[a-z]", entry["help"]):
            options[entry["name"]] = True
    return options


def arguments(name, items, is_joined):
    return [f"--{name}" if item is True else f"--{name}={item}" for item in ([",".join(items)] if is_joined else items)]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", required=True, type=pathlib.Path)
    programs = parser.parse_args().bin.resolve()
    problems, tried, effective = [], set(), set()
    with tempfile.TemporaryDirectory() as temporary:
        directory = pathlib.Path(temporary)
        (directory / "data").symlink_to(ROOT / "data")
        for name, text in FILES.items():
            (directory / name).write_text(text)

        def run(tool, words, **variables):
            environment = {name: value for name, value in os.environ.items() if not name.startswith("BALLAST_")}
            done = subprocess.run([programs / tool, *words], cwd=directory, env={**environment, "BALLAST_CONFIG": "", **variables},
                                  stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
            return done.returncode, done.stdout, done.stderr

        for plan, instance in (("1.plan", "shop"), ("2.plan", "wiki")):
            run("hbal", ["-t", "c.data", "--select-instances", instance, "--save-plan", plan])
        run("htidb", f"plan {TIDB} --set tikv.replicas=6 --save-plan tidb.plan".split())
        run("hfdb", f"plan {HALL} --set processCounts.storage=7 --save-plan hall.plan".split())
        for tool in (name for name in COMMANDS if " " not in name):
            options = list_options(run(tool, ["--help"])[1])
            if not options:
                problems.append(f"{tool}: --help shows no list option")
            for name, is_joined in options.items():
                items = ITEMS.get(f"{tool} {name}", ITEMS.get(name))
                if items is None:
                    problems.append(f"{tool} --{name}: add two items to ITEMS, and as_list() to its row")
                    continue
                base = COMMANDS.get(f"{tool} {name}", COMMANDS[tool]).split()
                expected = run(tool, base + arguments(name, items, is_joined))
                variable = "BALLAST_" + name.upper().replace("-", "_")
                (directory / "ballast.toml").write_text(f"[{tool}]\n{name} = {json.dumps(items, indent=2)}\n")
                sources = [{"BALLAST_CONFIG": "ballast.toml"}, {variable: json.dumps(items)}]
                if is_joined or name == "offline":
                    sources.append({variable: ",".join(items)})
                for source in sources:
                    if (found := run(tool, base, **source)) != expected:
                        problems.append(f"{tool} --{name} from {source}: status {found[0]}, expected {expected[0]}\n{found[2]}")
                tried.add(name)
                # Equal results prove nothing unless the first item changes the result.
                if name not in effective and run(tool, base + arguments(name, items[1:], is_joined)) != expected:
                    effective.add(name)
    problems += [f"--{name}: its first item has no effect on any tool" for name in sorted(tried - effective)]
    problems += [f"--{name}: no tool's help shows it as a list" for name in ITEMS if name.split()[-1] not in tried]
    print("\n".join(problems) or f"{len(tried)} list options agree")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
