# SPDX-License-Identifier: BSD-2-Clause
"""A model of a Ganeti cluster with DRBD, reboots and power control, for the scripts that cannot run on the live test cluster.

It rejects what Ganeti 3.0.2 and 3.1.0 reject according to their source (lib/client and lib/cmdlib), and any command or option that
it does not know. There is no terminal, so a command that would ask a question fails. Actions that Ganeti would accept although they
harm an instance are collected in `harm`. Time passes only when a script polls: a boot or a resync takes POLLS of them."""
import dataclasses
import getopt
import shlex

POLLS = 2


class Rejected(Exception):
    pass


def require(condition, message):
    if not condition:
        raise Rejected(message)


def parse(words, short="", long=()):
    """Returns the options as a dictionary, the values of --disk as a list, and the operands."""
    try:
        options, operands = getopt.gnu_getopt(words, short, list(long))
    except getopt.GetoptError as error:
        raise Rejected(str(error)) from error
    return dict(options), [value for name, value in options if name == "--disk"], operands


@dataclasses.dataclass
class Disk:
    group: str
    size: int
    content: str
    name: str = ""


@dataclasses.dataclass
class Instance:
    name: str
    primary: str
    secondary: str
    template: str
    running: bool = True
    disks: list = dataclasses.field(default_factory=list)
    disconnected: bool = False  # one side has no DRBD device, as after a reboot
    resync: int = 0             # polls until the mirror has caught up
    activated: bool = False     # by activate-disks, while the instance is stopped

    @property
    def degraded(self):
        return self.disconnected or self.resync > 0

    def connect(self):
        if self.disconnected:
            self.disconnected, self.resync = False, POLLS


@dataclasses.dataclass
class Node:
    name: str
    offline: bool = False
    drained: bool = False
    powered: bool = True
    shutdown_in: int = 0  # polls until a scheduled reboot begins
    booting: int = 0      # polls until SSH answers; the node daemon needs one more
    tags: set = dataclasses.field(default_factory=set)
    files: set = dataclasses.field(default_factory=set)
    reboots: int = 0

    @property
    def has_ssh(self):
        return self.powered and self.booting <= 1

    @property
    def has_daemon(self):
        return self.powered and self.booting == 0


class Cluster:
    def __init__(self, nodes, instances, default_group="xenvg"):
        self.nodes = {node.name: node for node in nodes}
        self.instances = {instance.name: instance for instance in instances}
        self.default_group, self.harm = default_group, []

    @staticmethod
    def named(things, name):
        found = [things[name]] if name in things else [thing for full, thing in things.items() if full.startswith(name + ".")]
        require(len(found) == 1, f"'{name}' is not known")
        return found[0]

    def usable(self, name):
        node = self.named(self.nodes, name)
        require(not node.offline, f"Can't use offline node: {node.name}")
        require(node.has_daemon, f"Error while contacting node {node.name}")
        return node

    def run(self, words):
        """Returns the output of a command, or raises Rejected."""
        name = "socat" if words[0] == "socat" else f"{words[0].removeprefix('gnt-')}_{words[1].replace('-', '_')}"
        require(hasattr(self, name), f"unknown command: {shlex.join(words)}")
        return getattr(self, name)(words[1 if words[0] == "socat" else 2:]) or ""

    def pass_time(self):
        for node in self.nodes.values():
            node.booting = max(0, node.booting - 1)
            if node.shutdown_in == 1:
                self.reboot(node)
            node.shutdown_in = max(0, node.shutdown_in - 1)
        for instance in self.instances.values():
            instance.resync = max(0, instance.resync - 1)

    def reboot(self, node):
        node.booting, node.reboots = POLLS + 1, node.reboots + 1
        node.files = {file for file in node.files if not file.startswith("/run/")}
        for instance in self.instances.values():
            if not instance.running or node.name not in (instance.primary, instance.secondary):
                continue
            if instance.primary == node.name:
                self.harm.append(f"{node.name} rebooted under {instance.name}")
            instance.disconnected = True

    # gnt-instance

    def instance_list(self, words):
        options, _, (name,) = parse(words, "o:", ["no-headers", "separator=", "units="])
        one = self.named(self.instances, name)
        fields = {"pnode": one.primary, "snodes": one.secondary, "disk_template": one.template, "disk.count": len(one.disks),
                  "status": "running" if one.running else "ADMIN_down", "admin_state": "up" if one.running else "down",
                  "disks_active": "Y" if one.running or one.activated else "N", "forthcoming": "N"}
        for number in range(16):
            disk = one.disks[number] if number < len(one.disks) else None
            fields[f"disk.size/{number}"] = disk.size if disk else "-"
            fields[f"disk.name/{number}"] = disk.name if disk and disk.name else "-"
        return self.row(fields, options)

    @staticmethod
    def row(fields, options):
        wanted = options["-o"].split(",")
        require(set(wanted) <= set(fields), f"unknown fields in {wanted}")
        return options.get("--separator", " ").join(str(fields[field]) for field in wanted) + "\n"

    def instance_info(self, words):
        options, _, names = parse(words, "", ["static"])
        lines = []
        for one in (self.named(self.instances, name) for name in names):
            is_live = "--static" not in options and one.secondary and (one.running or one.activated)
            if is_live:
                self.usable(one.primary)
                self.usable(one.secondary)
            for number, disk in enumerate(one.disks):
                lines += [f"    - disk/{number}: {one.template}, size {disk.size}M", "      access mode: rw"]
                if is_live:
                    progress = "*RECOVERING* 50.00%, ETA 9s" if one.resync else "in sync"
                    lines.append(f"      on primary: /dev/drbd0 (147:0) {progress}, status {'*DEGRADED*' if one.degraded else 'ok'}")
                if one.template == "drbd":
                    lines += [f"          logical_id: {disk.group}/id.disk{number}_{part}" for part in ("data", "meta")]
                elif one.template == "plain":
                    lines.append(f"      logical_id: {disk.group}/id.disk{number}")
        return "".join(line + "\n" for line in lines)

    def relocate(self, words, is_live):
        options, _, (name,) = parse(words, "fn:")
        require("-f" in options, "Continue?")
        one = self.named(self.instances, name)
        require(one.template not in ("plain", "file"), f"Instance's disk layout '{one.template}' does not allow this")
        require("-n" in options or one.template == "drbd", "a target node is needed for shared storage")
        require(one.running or not is_live, "Can't migrate, please use failover")
        target = self.usable(options.get("-n", one.secondary))
        require(one.template != "drbd" or target.name == one.secondary, "Instances with disk types drbd cannot be migrated to arbitrary nodes")
        require(target.name != one.primary, "Cannot migrate instance to its primary")
        require(not (one.running and one.degraded), "Disk 0 is degraded or not fully synchronized on target node")
        if one.degraded:
            self.harm.append(f"{one.name} was failed over to an incomplete copy")
        one.primary, one.secondary = target.name, one.primary if one.secondary else ""

    def instance_migrate(self, words):
        self.relocate(words, is_live=True)

    def instance_failover(self, words):
        self.relocate(words, is_live=False)

    def instance_move(self, words):
        options, _, (name,) = parse(words, "fn:")
        require("-f" in options, "Continue?")
        one, target = self.named(self.instances, name), self.usable(options["-n"])
        require(one.template in ("plain", "file"), "not suitable for copying")
        require(target.name != one.primary, f"Instance {one.name} is already on the node")
        one.primary = target.name

    def instance_replace_disks(self, words):
        options, _, (name,) = parse(words, "n:")
        one, target = self.named(self.instances, name), self.usable(options["-n"])
        require(one.template == "drbd", "Can only run replace disks for DRBD8-based instances")
        require(target.name not in (one.primary, one.secondary), "The specified node is already a node of the instance")
        self.usable(one.primary)
        one.secondary, one.disconnected, one.resync = target.name, False, 0

    def instance_shutdown(self, words):
        one = self.named(self.instances, *parse(words)[2])
        one.running = one.activated = False

    def instance_startup(self, words):
        one = self.named(self.instances, *parse(words)[2])
        self.usable(one.primary)
        if any(not disk.content for disk in one.disks):
            self.harm.append(f"{one.name} was started with an empty disk")
        one.running = True
        one.connect()

    def instance_activate_disks(self, words):
        options, _, (name,) = parse(words, "", ["wait-for-sync"])
        one = self.named(self.instances, name)
        for node in filter(None, (one.primary, one.secondary)):
            self.usable(node)
        one.activated = not one.running
        one.connect()
        if "--wait-for-sync" in options:
            one.resync = 0
        return "".join(f"{one.primary}:disk/{number}:/dev/{one.name}/{number}\n" for number in range(len(one.disks)))

    def instance_deactivate_disks(self, words):
        one = self.named(self.instances, *parse(words)[2])
        require(not one.running, "Instance is running, can't shutdown block devices")
        one.activated = False

    def instance_modify(self, words):
        options, changes, (name,) = parse(words, "t:n:", ["ignore-ipolicy", "no-wait-for-sync", "disk="])
        one = self.named(self.instances, name)
        require(bool(changes) != ("-t" in options), "Disk template conversion and other disk changes not supported at the same time")
        for change in changes:
            self.change_disk(one, change)
        if changes:
            return
        template = options["-t"]
        require(not one.running, "cannot change disk template")
        require(template != one.template, f"Instance already has disk template {template}")
        require(("-n" in options) == (template == "drbd"), "Changing the disk template to a mirrored one requires a secondary node")
        for disk in one.disks:
            disk.group = (disk.group or self.default_group) if template in ("plain", "drbd") else ""
        one.secondary = self.usable(options["-n"]).name if template == "drbd" else ""
        require(one.secondary != one.primary, "Given new secondary node is the same as the primary node")
        one.template, one.resync = template, POLLS + 1 if "--no-wait-for-sync" in options else 0

    def change_disk(self, one, change):
        where, _, rest = change.partition(":")
        action, *pairs = rest.split(",")
        values = dict(pair.split("=") for pair in pairs)
        require(set(values) <= {"name", "vg", "metavg", "size", "mode"}, f"Unknown parameter in {change}")
        names = [disk.name for disk in one.disks]
        if action == "add":
            require(values["name"] not in names, "disk name already used")
            require(values["mode"] == "rw" and values["size"].isdigit() and int(where) <= len(one.disks), f"Invalid disk {change}")
            one.disks.insert(int(where), Disk(values["vg"], int(values["size"]), "", values["name"]))
        elif action == "remove":
            require(not one.running, "can't remove volume from a running instance without using hotplug")
            removed = one.disks.pop(int(where))
            if removed.content not in [disk.content for disk in one.disks]:
                self.harm.append(f"the only copy of {removed.content} was removed")
        else:
            require(action == "modify", f"Unknown operation in {change}")
            one.disks[int(where)].name = "" if values["name"].lower() == "none" else values["name"]

    # gnt-node

    def node_list(self, words):
        options, _, (name,) = parse(words, "o:", ["no-headers", "separator="])
        node = self.named(self.nodes, name)
        boot_id = "*" if node.offline else f"{node.reboots:08x}-0000-4000-8000-000000000000" if node.has_daemon else "?"
        return self.row({"offline": "Y" if node.offline else "N", "bootid": boot_id,
                         "pinst_cnt": sum(one.primary == node.name for one in self.instances.values()),
                         "sinst_cnt": sum(one.secondary == node.name for one in self.instances.values())}, options)

    def node_list_tags(self, words):
        return "".join(tag + "\n" for tag in sorted(self.named(self.nodes, *parse(words)[2]).tags))

    def node_add_tags(self, words):
        name, tag = parse(words)[2]
        self.named(self.nodes, name).tags.add(tag)

    def node_remove_tags(self, words):
        name, tag = parse(words)[2]
        node = self.named(self.nodes, name)
        require(tag in node.tags, f"Tag(s) '{tag}' not found")
        node.tags.remove(tag)

    def node_modify(self, words):
        options, _, (name,) = parse(words, "", ["offline=", "drained=", "auto-promote", "force"])
        node = self.named(self.nodes, name)
        if options.get("--offline") == "no":
            require("--force" in options, "You are setting this node online manually. Continue?")
            require(node.powered, f"Node {name} needs to be turned on before its offline status can be reset")
            require(node.has_daemon, f"Node {name} is being de-offlined but fails to report its version")
            node.offline = False
            return
        require("--auto-promote" in options, "Not enough master candidates, please pass auto promote option")
        node.offline, node.drained = "--offline" in options, options.get("--drained") == "yes"

    def node_power(self, words):
        options, _, (action, name) = parse(words, "f")
        node = self.named(self.nodes, name)
        if action == "on" and not node.powered:
            node.powered, node.booting = True, POLLS + 1
        if action == "off":
            require("-f" in options, "Do you want to continue?")
            require(node.offline, "Not enough master candidates, please pass auto promote option")
            self.harm += [f"{node.name} was powered off under {one.name}" for one in self.instances.values()
                          if node.name in (one.primary, one.secondary)]
            node.powered = False

    # gnt-cluster, and socat

    def socat(self, words):
        require(words[:2] == ["-u", "/dev/null"], "unknown use of socat")
        _, name, port = words[2].split(",")[0].split(":")
        require(port == "1811" and name in self.nodes and self.nodes[name].has_daemon, "Connection refused")

    def cluster_info(self, _):
        return f"Cluster parameters:\n  lvm volume group: {self.default_group}\n"

    def cluster_command(self, words):
        """Like the real command, this succeeds whatever happens on the node, and skips an offline node."""
        options, _, (line,) = parse(words, "n:")
        node = self.named(self.nodes, options["-n"])
        if node.offline:
            return ""
        status = 255 if not node.has_ssh else 0 if all(self.remote(node, shlex.split(part)) for part in line.split(" && ")) else 1
        return f"{'-' * 48}\nnode: {node.name}\n\nreturn code = {status}\n"

    def device(self, node, path):
        _, _, name, number = path.split("/")
        one = self.instances[name]
        require(one.primary == node.name and one.activated, f"{path}: No such file or directory")
        return one.disks[int(number)]

    def remote(self, node, words):
        """Runs one command on a node; true if it succeeds."""
        match words:
            case ["true"]:
                pass
            case ["touch", file]:
                node.files.add(file)
            case ["rm", "-f", file]:
                node.files.discard(file)
            case ["test", "!", "-e", file]:
                return file not in node.files
            case ["find", file, "-mtime", "-1", "|", "grep", "-q", "."]:
                return file in node.files
            case ["shutdown", "-r", "+1"]:
                self.harm += [f"{node.name} was told to reboot while {one.name} was not in sync" for one in self.instances.values()
                              if one.running and one.degraded and one.primary == node.name]
                node.shutdown_in = POLLS
            case ["dd", source, target, *_]:
                self.device(node, target.removeprefix("of=")).content = self.device(node, source.removeprefix("if=")).content
            case ["cmp", "-n", _, one, other]:
                return self.device(node, one).content == self.device(node, other).content
            case _:
                raise Rejected(f"unknown remote command: {words}")
        return True
