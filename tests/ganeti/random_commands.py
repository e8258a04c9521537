#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Random commands of every Ganeti tool that reads a snapshot or a request, on random valid sites.

No command may end with a signal, a failed assertion or an internal error, and all JSON must parse. hail must answer each request.
Most commands must give a result, so that errors of usage cannot hide a crash. The slowest commands are listed, but not judged.
"""
import argparse
import collections
import json
import pathlib
import random
import re
import resource
import shlex
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
from random_site import TEMPLATES, Site

COMMANDS_PER_SITE = 10
INTERNAL = re.compile(r"internal error:|internal inconsistency|Assertion|terminate called|Sanitizer|runtime error:")
FORMATS = ([], [], ["--json"], ["--json"], ["--format=brief"], ["--format=markdown"], ["--format=html"], ["-v", "-v"])
LISTINGS = (*FORMATS, ["--metrics=out.prom"])
REPORTS = (*LISTINGS, ["--summary"], ["--report=out.html"])
PLANS = (*FORMATS, ["--summary"], ["--summary", "-v"], ["--summary", "--parallel=3"], ["--format=shell"], ["--report=out.html"], ["--save-plan=out.json"])


class Commands:
    """Draws command lines for one site, and writes the files that they name into `folder`."""

    def __init__(self, rng, folder):
        self.rng, self.folder, self.site = rng, folder, Site(rng)
        (folder / "site.data").write_text(self.site.text())

    def node(self):
        return self.rng.choice(self.site.nodes).name

    def instance(self):
        return self.rng.choice(self.site.instances).name if self.site.instances else "none"

    def group(self):
        return self.rng.choice(self.site.nodes).group

    def some(self, *options, chance=0.12):
        return [word for option in options if self.rng.random() < chance for word in option.split()]

    def one(self, *options):
        return self.rng.choice(options).split()

    def unit(self):
        return self.rng.choice(["drbd8/ssd", "drbd8/hdd", "lvm-vg/ssd", "lvm-vg/hdd"])

    def with_units(self, *options):
        return options if self.site.has_units else ()

    def write(self, name, document):
        (self.folder / name).write_text(json.dumps(document))
        return name

    def source(self):
        if self.rng.random() < 0.75:
            return ["-t", "site.data"]
        return ["-I", self.write("source.json", self.site.request({"type": "multi-allocate", "instances": []}, self.site.has_units))]

    def rules(self):
        rules = [{"pin": [self.instance()], "to": ["tag:rack:0"]}, {"apart": {"tag": "service"}, "per": "rack"}, {"apart": "vm1*", "price": 0.5},
                 {"together": [self.instance(), self.instance()]}, {"exclude-nodes": [self.node()]}, {"keep-instances": [self.instance()]},
                 {"reserve-memory": "10%", "group": self.group()}, *self.with_units({"forbid-units": [self.unit()], "on": [self.node()]})]
        path = self.write("rules.json", {"rules": self.rng.sample(rules, self.rng.randint(1, 3))})
        return self.some(f"--rules={path}", chance=0.2) + self.some("--apart=service", f"--exclude-nodes={self.node()}", chance=0.05)

    def limits(self):
        return self.rules() + self.some("--min-disk=0.1", "--max-cpu=3", "--reserve=50g", "--reserve=memory=2g", "--ignore-storage", chance=0.05)

    def hbal(self):
        node, unit = self.node(), self.unit()
        task = self.one("", f"-O {node} -E", f"-O {node} -E --no-disk-moves", f"-O {node} -E --move-non-redundant", "--repair", "--recover",
                        f"-O {node} -E --minimize=data --search-steps=300", "--minimize=cost --search-steps=300", "--search --search-steps=300",
                        "--only-above=memory=70%", f"--explain={self.instance()}", f"--explain=node={node}", "--explain=group",
                        "--make-room=memory=8g", f"--make-room=instance={self.instance()},memory=+4g",
                        *self.with_units(f"--only-storage={unit}", "--make-room=memory=8g,disk=200g@ssd"))
        options = self.some("-l 3", "--no-instance-moves", f"--exclude-instances={self.instance()}", "--ignore-soft-errors", "-p", "-C", "-S out",
                            f"--add-node={self.node()}", "--restricted-migration", chance=0.05)
        group = ["-G", self.group()] if not task or self.rng.random() < 0.1 else []
        return [*self.source(), *task, *group, *options, *self.limits(), *self.rng.choice(PLANS)]

    def hspace(self):
        template = self.rng.choice(("drbd", "drbd", "plain", "rbd", *TEMPLATES))
        place = self.rng.choice(["@ssd", "@hdd"]) if self.site.has_units and template in ("drbd", "plain") else ""
        size = f"{self.rng.choice([20, 100])}g{place},{self.rng.choice([2, 8])}g,{self.rng.choice([1, 4])}"
        task = self.one("", "", "--explain", "--machine-readable", "--thorough", f"--nodes-for=20 --add-node={self.node()}",
                        "--tiered-alloc=200g,16g,4")
        options = self.some("--independent-groups", "--accept-existing-errors", "--no-capacity-checks", "--no-worse", f"-O {self.node()}", "-l 7")
        form = [] if "--machine-readable" in task else self.rng.choice(REPORTS)
        return [*self.source(), f"--disk-template={template}", f"--standard-alloc={size}", *task, *options, *self.limits(), *form]

    def hcheck(self):
        tiers = self.with_units(f"unit={self.unit()}", f"tier={self.instance()}:{self.unit()}")
        loss = self.rng.choice([f"node={self.node()}", f"group={self.group()}", "location=rack:0", "each", "most", "leave=1", *tiers])
        task = self.one("", "--doctor", "--doctor", "--machine-readable", f"--what-if={loss}", f"--what-if={loss}", f"--what-if={loss}")
        options = self.some("--no-simulation", f"-O {self.node()}", f"--add-node={self.node()}", "--no-capacity-checks", "--no-disk-moves")
        return [*self.source(), *task, *options, *self.limits(), *([] if "--machine-readable" in task else self.rng.choice(REPORTS))]

    def hinfo(self):
        return [*self.source(), *self.some("-p", "--print-instances", "--ignore-storage"), *self.rng.choice(LISTINGS)]

    def hroller(self):
        task = self.one("", "", "--skip-non-redundant", "--ignore-non-redundant", "--ignore-non-redundant")
        options = self.some("--offline-maintenance", "--full-evacuation", "--one-step-only", "--print-moves", "--node-tags=rack:0",
                            f"-G {self.group()}", f"-O {self.node()}", chance=0.2)
        source = self.source()
        # A request does not say which node is the master.
        return [*source, *["--force"] * ("-I" in source), *task, *options, *self.rules(), *self.rng.choice(PLANS)]

    def hsqueeze(self):
        options = self.some("--minimal-resources=0.5", "--minimal-resources=4 --target-resources=6", "--target-resources=1", "-C", chance=0.2)
        return ["-t", "site.data", *options, *self.rules(), *self.rng.choice(PLANS)]

    def new_instance(self, name):
        group = self.group()
        template = self.rng.choice(self.site.groups[group]["templates"])
        # A request for a kind of storage that no node of the group lists is an error.
        if template == "file" and self.site.has_units and not any("/srv/file" in node.places for node in self.site.nodes if node.group == group):
            template = "plain"
        instance = self.site.new_instance(name, template)
        described = {"name": name, "required_nodes": 1 + (instance.template == "drbd")} | self.site.description(instance, self.site.has_units)
        return described | ({"group_name": group} if self.rng.random() < 0.5 else {})

    def request(self):
        rng, instances = self.rng, self.site.instances
        kind = rng.choice(["allocate", "allocate", "allocate", "multi-allocate"]
                          + ["relocate", "node-evacuate", "change-group", "allocate-secondary"] * bool(instances))
        if kind == "allocate":
            return {"type": kind} | self.new_instance("new.example")
        if kind == "multi-allocate":
            group = {"group_name": self.group()} if rng.random() < 0.3 else {}
            return {"type": kind, "instances": [self.new_instance(f"new{i}.example") for i in range(rng.randint(1, 6))]} | group
        instance = rng.choice([one for one in instances if kind == "allocate-secondary" and one.template == "plain"] or instances)
        if kind in ("relocate", "allocate-secondary"):
            return {"type": kind, "name": instance.name, "required_nodes": 1, "relocate_from": [instance.nodes[-1].name]}
        if kind == "change-group":
            targets = [f"uuid-{name}" for name in self.site.groups if rng.random() < 0.3]
            return {"type": kind, "instances": [one.name for one in self.site.on(instance.nodes[0])[:4]], "target_groups": targets}
        mode, roles = rng.choice([("primary-only", slice(1)), ("secondary-only", slice(1, 2)), ("all", slice(2))])
        node = rng.choice(instance.nodes)
        return {"type": kind, "evac_mode": mode, "instances": [one.name for one in instances if node in one.nodes[roles]]}

    def hail(self):
        request = self.request()
        units = self.one("", "--storage-from=site.data", "-t site.data") if self.site.has_units else []
        options = self.some("--explain", "--explain", "--ignore-soft-errors", "--no-capacity-checks", "--evacuate-in-place", "-p", "-S out", "-v -v",
                            "--save-explanation=out.json", f"--restrict-allocation-to={self.node()},{self.node()}", "--reserve=50g")
        if request["type"] in ("relocate", "node-evacuate", "change-group"):
            options += self.some("--plan=plan.json", "--report=out.html", chance=0.3)
        return [*units, *options, *self.rules(), self.write("request.json", self.site.request(request, self.site.has_units and not units))]

    def draw(self):
        tool = self.rng.choice(["hail", "hail", "hail", "hbal", "hbal", "hspace", "hcheck", "hcheck", "hinfo", "hroller", "hsqueeze"])
        return [tool, *getattr(self, tool)()]


def fault_of(command, done):
    if done.returncode not in (0, 1, 2, 3):
        return f"status {done.returncode}"
    if found := INTERNAL.search(done.stdout + done.stderr):
        return found[0]
    if command[0] == "hail" and done.returncode:
        return "no response"
    if command[0] == "hail" or ("--json" in command and done.stdout):
        try:
            json.loads(done.stdout)
        except ValueError as error:
            return f"invalid JSON: {error}"
    return None


def has_result(command, done):
    """The text of hcheck ends with status 1 for an unhealthy cluster, which is a result too."""
    return done.returncode in (0, 3) or (command[0] == "hcheck" and done.stdout != "" and '"error"' not in done.stdout[:200])


def cpu_seconds():
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1, help="the seed of the first site")
    parser.add_argument("--count", type=int, default=3000 if harness.IS_LONG else 400, help="the number of commands")
    parser.add_argument("--keep", type=pathlib.Path, help="write the inputs to this directory")
    parser.add_argument("--errors", action="store_true", help="list the commands that end with an ordinary error")
    options = harness.parse_args(parser)
    faults, times, tried, answered = 0, [], collections.Counter(), collections.Counter()
    with tempfile.TemporaryDirectory() as name:
        folder = options.keep or pathlib.Path(name)
        folder.mkdir(parents=True, exist_ok=True)
        for number in range(options.count):
            seed, place = options.seed + number // COMMANDS_PER_SITE, number % COMMANDS_PER_SITE
            if place == 0:
                commands = Commands(random.Random(seed), folder)
            command = commands.draw()
            shown = f"{shlex.join(command)}  (--seed {seed} --count {place + 1}; {len(commands.site.nodes)} nodes)"
            before = cpu_seconds()
            done = harness.run(*command, status=None, cwd=folder, env={"GANETI_ROOTDIR": str(folder)}, timeout=600)
            times.append((cpu_seconds() - before, shown))
            tried[command[0]] += 1
            answered[command[0]] += has_result(command, done)
            if fault := fault_of(command, done):
                faults += 1
                print(f"FAULT {fault}: {shown}\n{done.stderr[-500:]}", flush=True)
            elif options.errors and not has_result(command, done):
                print(f"error {done.stderr.strip()[-300:] or done.stdout[:300]!r}: {shown}", flush=True)
    times.sort(reverse=True)
    # hbal's searches would hide every other slow command.
    for seconds, shown in times[:10] + [one for one in times[10:] if not one[1].startswith("hbal")][:5]:
        print(f"{seconds:6.2f} CPU s  {shown}")
    print(f"{len(times)} commands, {faults} faults. Results:", ", ".join(f"{tool} {answered[tool]} of {tried[tool]}" for tool in sorted(tried)))
    is_telling = all(answered[tool] >= tried[tool] / 2 for tool in tried if tried[tool] >= COMMANDS_PER_SITE)
    return 0 if is_telling and not faults else 1


if __name__ == "__main__":
    sys.exit(main())
