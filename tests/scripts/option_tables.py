#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Checks what follows from the option tables: recording, the options that a plan may set, and the help.

A plan is saved with each option that changes how the cluster is loaded, and `hplan check` must accept it without that option.
The options are taken from the sections of --help, so a new one fails this test until it has an example below.
Usage: option_tables.py --bin DIR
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
NODES = ["ash", "elm", "fir", "oak"]
INSTANCES = ["db", "mail", "shop", "wiki"]
LOADING_SECTIONS = ["Read the cluster", "Set placement rules", "Adjust the cluster model", "Use measured load"]
REQUEST = "-I request.json"
# Option: (the source, the words to plan with).
GANETI_EXAMPLES = {
    "apart": ("-t c.data", "--apart=a"),
    "default-storage": ("-t c.data", "--default-storage=drbd8=ssd"),
    "dynu-file": ("-t c.data", "-U 1.load -U 2.load"),
    "exclude-instances": ("-t c.data", "--exclude-instances=db,mail"),
    "exclude-nodes": ("-t c.data", "--exclude-nodes=fir,oak"),
    "exclusion-tags": ("-t c.data", "--exclusion-tags=a,b"),
    "forbid-unit": ("-t c.data", "--forbid-unit=drbd8/ssd@fir"),
    "group": ("-t c.data", "-G main"),
    "ignore-dynu": ("-t c.data", "--ignore-dynu"),
    "ignore-soft-errors": ("-t c.data", "--ignore-soft-errors"),
    "ignore-storage": ("-t c.data", "--ignore-storage"),
    "max-cpu": ("-t c.data", "--max-cpu=2"),
    "min-disk": ("-t c.data", "--min-disk=0.1"),
    "mond": ("-t c.data", "--mond --mond-data=mond.json"),
    "mond-data": ("-t c.data", "--mond=yes --mond-data=mond.json"),
    "mond-xen": ("-t c.data", "--mond --mond-data=mond.json --mond-xen"),
    "offline": ("-t c.data", "-O elm"),
    "pin": ("-t c.data", "--pin=a"),
    "reserve": ("-t c.data", "--reserve=drbd8/ssd=1g --reserve=memory=2g"),
    "rules": ("-t c.data", "--rules=c.rules"),
    "select-instances": ("-t c.data", "--select-instances=db,mail"),
    "static-kvm-node-memory": (REQUEST, "--static-kvm-node-memory=0"),
    "storage-from": (REQUEST, "--storage-from=c.data"),
    "together": ("-t c.data", "--together=a"),
    "worst-load": ("-t c.data", "-U 1.load -U 2.load --worst-load"),
}
NOT_REAPPLIED = {
    "the user of hplan chooses the source": "text-data master luxi ialloc-src timeout answer-limit rapi-ca rapi-any-name rapi-user-file",
    "the plan is valid only once the real nodes exist": "add-node",
    "it has no effect": "exit-on-missing-mond-data state-of-record corrected-n1",
}
OPERATOR_INPUTS = {
    "hfdb": ("--current data/fdb/density/cluster.yaml --status data/fdb/density/status.json --now 2026-11-28T12:00:00Z", "processCounts.log=5"),
    "htidb": ("--current data/tidb/shop/cluster.yaml --now 2026-11-28T12:00:00Z", "tikv.replicas=5"),
}
# A flag needs no example.
OPERATOR_EXAMPLES = {
    "auto-failover": "false", "configmap-style": "short", "create-mode": "ramp", "default-name-style": "plain", "distribution-scope": "class",
    "features": "AdvancedStatefulSet,MultiPDGroup", "ids": "random-note", "max-passes": "500", "max-replicas": "1", "new-pod-zones": "existing",
    "operator-flag": "minimum-recovery-time-for-exclusion=7", "hfdb operator-version": "2.20", "htidb operator-version": "v1.5.4",
    "order": "tikv=default", "parallel": "2", "pd-failover-period": "1m", "pd-url": "http://pd.example:2379", "hfdb profile": "original-design",
    "htidb profile": "v1.0", "rate": "50", "scale-order": "set-order", "stuck-after": "1m", "tidb-failover-period": "1m", "tikv-failover-period": "1m",
}
SUBCOMMANDS = {
    **{tool: [] for tool in ("hail", "hbal", "hcheck", "hinfo", "hroller", "hscan", "hspace", "hsqueeze")},
    "hfdb": ["plan", "groups", "analyze", "spread", "drain", "roll", "fix-addresses"],
    "htidb": ["plan", "drain", "roll", "show", "convert"],
    "hplan": ["show", "check", "resume", "undo", "after", "diff"],
    "kubectl-ballast": ["plan", "analyze", "drain", "roll"],
}
TWO_SCREENS = 48
ENTRY = re.compile(r"^  (?:-\w, |    )--([\w-]+)(\S*)", re.MULTILINE)


def input_files():
    units = "87040,102400,drbd8,ssd;87040,102400,lvm-vg,hdd"
    nodes = [f"{name}|65536|1024|{31744 if name == 'ash' else 64512}|204800|174080|16|{'M' if name == 'ash' else 'N'}|g1|8|a:1|N|0|1|1.0|{units}"
             for name in NODES]
    instances = [f"{name}|8192|1024|2|running|Y|ash|elm|drbd|{'a:1' if name in INSTANCES[:2] else ''}|1|-|N" for name in INSTANCES]
    policy = {"disk-templates": ["drbd"], "spindle-ratio": 32, "vcpu-ratio": 4}
    size = {"cpu-count": 1, "disk-count": 1, "disk-size": 1024, "memory-size": 128, "nic-count": 1, "spindle-use": 1}
    policy |= {"std": size, "minmax": [{"min": size, "max": {key: 100000 for key in size}}]}
    request = {
        "version": 2, "cluster_name": "c", "cluster_tags": [], "enabled_hypervisors": ["kvm"], "ipolicy": policy,
        "nodegroups": {"g1": {"name": "main", "alloc_policy": "preferred", "ipolicy": policy, "networks": [], "tags": []}},
        "nodes": {name: {"group": "g1", "offline": False, "drained": False, "vm_capable": True, "tags": [],
                         "ndparams": {"exclusive_storage": False, "spindle_count": 8}, "total_memory": 65536, "reserved_memory": 1024,
                         "free_memory": 31744 if name == "ash" else 64512, "total_disk": 204800, "free_disk": 174080, "total_cpus": 16,
                         "reserved_cpus": 0, "total_spindles": 8, "free_spindles": 8} for name in NODES},
        "instances": {name: {"memory": 8192, "vcpus": 2, "disk_space_total": 1024, "disks": [{"size": 1024, "spindles": 1}], "disk_template": "drbd",
                             "spindle_use": 1, "admin_state": "up", "nodes": ["ash", "elm"], "tags": [], "nics": []} for name in INSTANCES},
        "request": {"type": "relocate", "name": "db", "required_nodes": 1, "relocate_from": ["elm"], "disk_space_total": 1024},
    }

    def report(name, data):
        return {"name": name, "version": "B", "format_version": 1, "timestamp": 1, "category": None, "kind": 0, "data": data}

    loads = [{"node": name, "reports": [report("cpu-avg-load", {"cpu_number": 1, "cpus": [0.5], "cpu_total": 0.2 + 0.2 * index}),
                                        report("xen-cpu-avg-load", {one: 0.1 + 0.2 * i for i, one in enumerate(INSTANCES)})]}
             for index, name in enumerate(NODES)]
    return {
        "c.data": "\n".join(["main|g1|preferred||", "", *nodes, "", *instances, "", ""]),
        "request.json": json.dumps(request),
        "mond.json": json.dumps(loads),
        "1.load": "shop 2 1 1 1\n",
        "2.load": "shop 4 1 1 1\nwiki 3 1 1 1\n",
        "c.rules": "rules:\n- exclude-nodes: [fir]\n",
    }


def options_in(help_text, sections):
    """Long name -> whether it takes a value."""
    blocks = {block.partition(":\n")[0]: block for block in help_text.split("\n\n")}
    return {name: bool(value) for section in sections for name, value in ENTRY.findall(blocks.get(section, ""))}


def check_saved_plan(run, planner, inputs, key):
    """The problems of a plan that must record `key` and pass its check."""
    made = run(f"{planner} --save-plan plan.json")
    if made.returncode != 0:
        yield f"{planner}: status {made.returncode}: {made.stderr}"
        return
    plan = json.loads(pathlib.Path("plan.json").read_text())
    if not plan["steps"]:
        yield f"{planner}: the plan has no steps, so its check proves little"
    rules = [rule.split()[0].removeprefix("--") for rule in plan["options"].get("own-rules", [])]
    if key != "profile" and key not in [*plan["options"], *rules]:
        yield f"{planner}: the plan does not record {key}"
    checked = run(f"hplan check {inputs} --json plan.json")
    if checked.returncode != 0 or "not applied" in checked.stderr or not json.loads(checked.stdout)["same_snapshot"]:
        yield f"{planner}: hplan check gives status {checked.returncode}: {checked.stderr}{run(f'hplan check {inputs} plan.json').stdout}"


def ganeti_problems(run):
    listed = {name for tool in ("hbal", "hroller", "hsqueeze") for name in options_in(run(f"{tool} --help").stdout, LOADING_SECTIONS)}
    exempt = set(" ".join(NOT_REAPPLIED.values()).split())
    yield from (f"--{name}: add an example to GANETI_EXAMPLES" for name in sorted(listed - exempt - set(GANETI_EXAMPLES)))
    yield from (f"--{name}: it is exempt, but no loading section lists it" for name in sorted(exempt - listed))
    for name, (source, words) in GANETI_EXAMPLES.items():
        yield from check_saved_plan(run, f"hbal {source} {words}", source, name)


def operator_problems(run):
    for tool, (inputs, edit) in OPERATOR_INPUTS.items():
        options = options_in(run(f"{tool} plan --help").stdout, ["Rules"])
        if not options:
            yield f"{tool}: --help has no section Rules"
        for name, takes_value in options.items():
            value = OPERATOR_EXAMPLES.get(f"{tool} {name}", OPERATOR_EXAMPLES.get(name))
            if takes_value and value is None:
                yield f"{tool} --{name}: add an example to OPERATOR_EXAMPLES"
                continue
            option = f"--{name}={value}" if takes_value else f"--{name}"
            yield from check_saved_plan(run, f"{tool} plan {inputs} --set {edit} {option}", inputs, name.replace("-", "_"))
        plan = json.loads(run(f"{tool} plan {inputs} --set {edit} --json").stdout)
        for key in ("config", "kube", "output", "save_plan", "write_state"):
            pathlib.Path("edited.json").write_text(json.dumps(plan | {"options": plan["options"] | {key: "elsewhere"}}))
            checked = run(f"hplan check {inputs} edited.json")
            if checked.returncode != 1 or "does not accept from a plan" not in checked.stderr:
                yield f"{tool}: a plan may set {key}: status {checked.returncode}: {checked.stderr}"


def help_problems(run):
    for tool, subcommands in SUBCOMMANDS.items():
        listed_somewhere = set()
        for command in [tool, *(f"{tool} {name}" for name in subcommands)]:
            short, full = run(f"{command} -h").stdout, run(f"{command} --help").stdout
            common, every = ({name for name, _ in ENTRY.findall(text)} for text in (short, full))
            if len(short.splitlines()) > TWO_SCREENS:
                yield f"{command} -h: {len(short.splitlines())} lines"
            if command != "kubectl-ballast" and not (len(common) > 1 and common < every):
                yield f"{command} -h must list some, but not all, of the options of --help"
            listed_somewhere |= every
        completed = {line.split()[0].split("--")[1].rstrip(",") for line in run(f"{tool} --help-completion").stdout.splitlines() if "--" in line}
        yield from (f"{tool}: no help lists --{name}" for name in sorted(completed - listed_somewhere))


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", required=True, type=pathlib.Path)
    programs = parser.parse_args().bin.resolve()
    environment = {name: value for name, value in os.environ.items() if not name.startswith("BALLAST_") and name != "COLUMNS"}

    def run(command):
        tool, *words = command.split()
        return subprocess.run([programs / tool, *words], env=environment | {"BALLAST_CONFIG": ""}, stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, check=False)

    with tempfile.TemporaryDirectory() as directory:
        os.chdir(directory)
        pathlib.Path("data").symlink_to(ROOT / "data")
        for name, text in input_files().items():
            pathlib.Path(name).write_text(text)
        problems = [*ganeti_problems(run), *operator_problems(run), *help_problems(run)]
    print("\n".join(problems) or "every loading option is recorded and reapplied")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
