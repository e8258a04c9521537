#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Runs each kind of script that the Ganeti tools print on a real Ganeti, with standard input closed.

Each kind runs once from start to end. It also runs once with an interruption after every command that changes the cluster, and is
then resumed as its last message advises. DRBD and reboots cannot run here; tests/scripts/ganeti_scripts.py covers them with a model.

Usage: scripts_live.py --bin DIR [--name NAME] [--keep]      Exit status: 0 passed, 1 failed, 77 Ganeti is not available."""
import hashlib
import json
import os
import re
import shlex
import sys

from ganeti_cluster import TWO_GROUPS, call, test_on_cluster

# Runs the real command, and terminates the script after each change that it has not seen before.
INTERRUPTER = """#!/bin/sh
"/usr/sbin/${0##*/}" "$@" || exit
case "$1 ${2:-}" in list* | info* | 'power status') exit ;; esac
grep -qxF "${0##*/} $*" "$SEEN" && exit
echo "${0##*/} $*" >> "$SEEN"
kill -TERM 0
"""
# An out-of-band helper. A virtual node is its node daemon, which starts some seconds after the power is switched on.
POWER = """#!/bin/sh
export GANETI_ROOTDIR={folder}/$2 GANETI_HOSTNAME=$2
case $1 in
  power-status) echo '{{"powered": true}}' ;;
  power-off) /usr/lib/ganeti/daemon-util stop ganeti-noded >/dev/null ;;
  power-on) setsid sh -c 'sleep 8; /usr/lib/ganeti/daemon-util check-and-start ganeti-noded' </dev/null >/dev/null 2>&1 & ;;
esac
"""
# An ExtStorage provider. Ganeti requires a block device, so each volume is a file behind a loop device.
PROVIDER = """#!/bin/sh -e
file=/srv/{name}-$VOL_NAME link=/dev/{name}-$VOL_NAME
case ${{0##*/}} in
  create) truncate -s "${{VOL_SIZE}}M" "$file" ;;
  attach) [ -L "$link" ] || ln -s "$(basename "$(/sbin/losetup --find --show "$file")")" "$link"; printf %s "$link" ;;
  detach) [ ! -L "$link" ] || {{ /sbin/losetup --detach "$(realpath "$link")"; rm "$link"; }} ;;
  remove) rm "$file" ;;
esac
"""
DEFAULT_GROUP = ["--default-storage", "lvm-vg=xenvg"]


def write_program(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    path.chmod(0o755)


class Live:
    def __init__(self, cluster, tools):
        self.cluster, self.tools, self.problems = cluster, tools, []
        self.work = cluster.folder / "work"
        self.work.mkdir(exist_ok=True)

    def check(self, holds, text, shown=""):
        print(("ok      " if holds else "FAILED  ") + text + (f"\n{shown}" if not holds and shown else ""), flush=True)
        if not holds:
            self.problems.append(text)

    def prepare(self):
        folder = self.cluster.folder
        for name in ("gnt-instance", "gnt-node", "gnt-cluster"):
            write_program(self.work / "interrupting" / name, INTERRUPTER)
        for name in ("nas1", "nas2"):
            provider = folder / "srv/ganeti/extstorage" / name
            for script in ("create", "remove", "grow", "attach", "detach", "setinfo", "verify"):
                write_program(provider / script, PROVIDER.format(name=name))
            (provider / "parameters.list").write_text("")
        (folder / "node1/var/log/ganeti/extstorage").mkdir(mode=0o750, exist_ok=True)
        write_program(self.work / "power", POWER.format(folder=folder))
        self.cluster.gnt("gnt-cluster", "modify", "--node-parameters", f"oob_program={self.work / 'power'}")
        # The cluster was set up without Ganeti's SSH configuration, so it does not know its own host key yet.
        (folder / "node1/var/lib/ganeti/known_hosts").write_text("cluster " + (folder / "host_key.pub").read_text())

    def add(self, name, *words, start=False):
        done = self.cluster.add_instance(name, *words)
        if done.returncode != 0:
            raise RuntimeError(done.stdout + done.stderr)
        if start:
            self.cluster.gnt("gnt-instance", "startup", name)

    def listed(self, tool, fields, *names):
        return self.cluster.gnt(tool, "list", "--no-headers", "--separator=:", "-o", fields, *names).split()

    def tool(self, name, *words):
        done = call(self.cluster.command(self.tools / name, *words), cwd=self.work)
        if done.returncode not in (0, 3) or not done.stdout:
            raise RuntimeError(f"{name} {words}: {done.stderr}")
        return done.stdout

    def run_script(self, title, text, interrupt):
        (self.work / "plan.sh").write_text(text)
        (self.work / "seen").write_text("")
        path = f"{self.work / 'interrupting'}:" * interrupt + os.environ["PATH"]
        arguments, interruptions = [], 0
        while True:
            done = call(self.cluster.command(f"PATH={path}", f"SEEN={self.work / 'seen'}", "sh", "-c", 'exec sh plan.sh "$@" <&-', "sh",
                                             "--interval", "1", "--timeout", "300", *arguments), cwd=self.work, start_new_session=True)
            advice = re.search(r"--resume-from \d+", done.stderr)
            if done.returncode != 143 or not advice:
                break
            arguments, interruptions = advice[0].split(), interruptions + 1
        self.check(done.returncode == 0 and "steps are done" in done.stdout and (interruptions > 0) == interrupt,
                   f"{title} runs to its end after {interruptions} interruptions", done.stdout + done.stderr)

    def run_plan(self, title, *words, interrupt):
        self.run_script(title, self.tool(*words, "--format", "shell", "--save-plan", "plan.json"), interrupt)
        return json.loads((self.work / "plan.json").read_text())

    def undo(self, title, *words, interrupt):
        self.run_script(f"undo of {title}", self.tool("hplan", "undo", "--shell", *words, "plan.json"), interrupt)

    def scan(self):
        self.tool("hscan", "-L", "--storage")
        return ["-t", "LOCAL.data"]

    def devices(self, name):
        return [line.split(":")[2] for line in self.cluster.gnt("gnt-instance", "activate-disks", name).split()]

    def file_of(self, device):
        """The cluster has private mounts of /dev and /srv."""
        return self.cluster.folder / device.lstrip("/")

    def fill_disks(self, name):
        for device in self.devices(name):
            with self.file_of(device).open("r+b") as disk:
                content = os.urandom(len(disk.read()))
                disk.seek(0)
                disk.write(content)

    def identity(self, name):
        """What a tier move must keep: the instance, its state and settings, and the order, names, modes and content of its disks."""
        info = self.cluster.gnt("gnt-instance", "info", "--static", name)
        return (self.listed("gnt-instance", "uuid,status,pnode,disk.sizes,disk.names", name), re.findall(r"access mode: \w+", info),
                re.findall(r"\w+: default .*", info),
                [hashlib.sha256(self.file_of(device).read_bytes()).hexdigest() for device in self.devices(name)])

    def check_moved(self, name, before, where):
        devices = self.devices(name)
        self.check(self.identity(name) == before and all(where in device for device in devices),
                   f"{name} is unchanged, and its disks are in {where}", f"{before}\n{self.identity(name)}\n{devices}")

    def change_volume_group(self):
        """The name is not in DNS and the instance exceeds the policy. Either would make an import fail."""
        name = "notindns.example"
        self.add(name, "-t", "plain", "--disk", "0:size=8M", "--disk", "1:size=12M,name=data,mode=ro", "-n", "node1", "-B", "vcpus=16",
                 "--ignore-ipolicy", start=True)
        self.fill_disks(name)
        before = self.identity(name)
        self.run_plan("a move to another volume group", "hcheck", *self.scan(), "--what-if", f"tier={name}:lvm-vg/ssd", interrupt=False)
        self.check_moved(name, before, "/dev/ssd/")
        self.undo("that move", *self.scan(), interrupt=True)
        self.check_moved(name, before, "/dev/xenvg/")
        self.cluster.gnt("gnt-instance", "remove", "-f", name)

    def change_template(self):
        self.add("instance1", "-t", "sharedfile", "-s", "8M", "-n", "node1")
        self.fill_disks("instance1")
        before = self.identity("instance1")
        self.run_plan("a conversion with a copy", "hcheck", *self.scan(), *DEFAULT_GROUP, "--what-if", "tier=instance1:lvm-vg/ssd",
                      interrupt=True)
        self.check_moved("instance1", before, "/dev/ssd/")
        self.undo("that conversion", *self.scan(), *DEFAULT_GROUP, interrupt=False)
        self.check_moved("instance1", before, "shared-file-storage")
        self.cluster.gnt("gnt-instance", "remove", "-f", "instance1")

    def scan_with_providers(self, provider):
        """Ganeti reports no units for ExtStorage, so they are added to the snapshot."""
        self.scan()
        groups, nodes, instances, *rest = (self.work / "LOCAL.data").read_text().split("\n\n")
        nodes = "\n".join(line + ";1000,1000,ext,nas1;1000,1000,ext,nas2" for line in nodes.splitlines())
        instances = "|".join([*instances.split("|")[:13], f"8,ext,{provider}"])
        (self.work / "LOCAL.data").write_text("\n\n".join([groups, nodes, instances, *rest]))
        return ["-t", "LOCAL.data"]

    def change_provider(self):
        if not os.path.exists("/dev/loop-control"):
            print("skipped a change of provider: this machine has no loop devices")
            return
        self.add("instance2", "-t", "ext", "--disk", "0:size=8M,provider=nas1", "-n", "node1")
        self.fill_disks("instance2")
        before = self.identity("instance2")
        self.run_plan("a change of provider", "hcheck", *self.scan_with_providers("nas1"), "--what-if", "tier=instance2:ext/nas2",
                      interrupt=False)
        self.check_moved("instance2", before, "/dev/nas2-")
        self.undo("that change", *self.scan_with_providers("nas2"), interrupt=True)
        self.check_moved("instance2", before, "/dev/nas1-")
        self.cluster.gnt("gnt-instance", "remove", "-f", "instance2")

    def check_places(self, plan):
        wanted = {step["subject"]["name"]: step["to"]["primary"] for step in plan["steps"] if "to" in step}
        now = dict(line.split(":") for line in self.listed("gnt-instance", "name,pnode"))
        self.check(wanted and wanted.items() <= now.items(), "the instances are where the plan put them", f"{wanted}\n{now}")

    def drain(self):
        """One instance is migrated and one is failed over."""
        self.add("instance3", "-t", "sharedfile", "-s", "8M", "-n", "node2", start=True)
        self.add("instance4", "-t", "sharedfile", "-s", "8M", "-n", "node2")
        self.check_places(self.run_plan("a drain by hbal", "hbal", "-L", "-O", "node2", "-E", interrupt=False))
        self.undo("that drain", "-L", interrupt=True)
        self.check(self.listed("gnt-instance", "pnode,status") == ["node2:running", "node2:ADMIN_down"], "both instances are back")

    def follow_doctor(self):
        self.cluster.gnt("gnt-instance", "remove", "-f", "instance4")
        self.cluster.gnt("gnt-node", "modify", "--drained=yes", "node2")
        self.cluster.gnt("gnt-group", "modify", "--ipolicy-disk-templates=plain", "default")
        for code in ("instance-against-policy", "primary-on-drained-node"):
            findings = json.loads(self.tool("hcheck", "-L", "--doctor", "--json"))["findings"]
            advice = next(finding["action"] for finding in findings if finding["code"] == code)
            words = shlex.split(advice.rpartition(" run: ")[2])[:4]
            done = call(self.cluster.command("sh", "-c", 'exec "$@" <&-', "sh", *words))
            self.check(done.returncode == 0 and code not in self.tool("hcheck", "-L", "--doctor", "--json"),
                       f"{shlex.join(words)} fixes {code}", done.stdout + done.stderr)
        self.cluster.gnt("gnt-node", "modify", "--drained=no", "node2")

    def switch_power(self):
        """With a pool of two master candidates, Ganeti sets a candidate offline only with --auto-promote."""
        self.cluster.gnt("gnt-cluster", "modify", "--candidate-pool-size=2")
        for interrupt in (False, True):
            # Ganeti reports no capacity for an offline node, so the way back is planned on the snapshot from before.
            snapshot = self.scan()
            plan = self.run_plan("powering off", "hsqueeze", *snapshot, "--target-resources=0", interrupt=interrupt)
            self.check(self.listed("gnt-node", "offline") == ["N", "Y", "Y"], "two nodes are offline", str(plan["steps"]))
            self.undo("powering off", *snapshot, interrupt=not interrupt)
            self.check(all(re.fullmatch(r"N:\d+\S*:", line) for line in self.listed("gnt-node", "offline,mtotal,tags")),
                       "all nodes are online, answer, and have no standby tag")

    def run(self):
        self.prepare()
        for scenario in (self.change_volume_group, self.change_template, self.change_provider, self.drain, self.follow_doctor, self.switch_power):
            scenario()


if __name__ == "__main__":
    sys.exit(test_on_cluster(4, Live, volume_groups=TWO_GROUPS, templates=["ext"]))
