#!/usr/bin/python3 -IS
# SPDX-License-Identifier: BSD-2-Clause
"""Stand-ins for the LVM commands and for blockdev, so that Ganeti can run `plain` instances without a device mapper.

The name that the program is called by selects the command. Each virtual node keeps its volume groups in $GANETI_ROOTDIR/lvm.json:
{"ssd": {"size": MIB, "volumes": {"NAME": {"size": MIB, "tags": []}}}}. A group has one physical volume. A logical volume is a sparse
file /dev/GROUP/NAME in the cluster's private /dev. Only the options that Ganeti 3.0 passes are understood."""
import fcntl
import getopt
import json
import os
import sys

EXTENT_MIB = 4
ALIASES = {"name": "vg_name", "size": "vg_size", "tags": "lv_tags"}


class Failure(Exception):
    pass


def free(group):
    return group["size"] - sum(volume["size"] for volume in group["volumes"].values())


def whole_extents(size):
    """`size` is like 512m or +4096k."""
    kib = int(size[:-1]) * {"k": 1, "m": 1024}[size[-1]]
    return -(-kib // (EXTENT_MIB * 1024)) * EXTENT_MIB


def find(groups, path):
    group, name = path.removeprefix("/dev/").split("/")
    if name not in groups.get(group, {}).get("volumes", {}):
        raise Failure(f'Failed to find logical volume "{group}/{name}"')
    return group, name


def need_space(groups, group, mib):
    if group not in groups:
        raise Failure(f'Volume group "{group}" not found')
    if free(groups[group]) < mib:
        raise Failure(f'Volume group "{group}" has insufficient free space')


def resize_file(group, name, mib):
    os.makedirs(f"/dev/{group}", exist_ok=True)
    with open(f"/dev/{group}/{name}", "ab") as file:
        file.truncate(mib << 20)


def rows(command, groups):
    """Sizes are floats in MiB, everything else is text."""
    for name, group in sorted(groups.items()):
        size, left, device = float(group["size"]), float(free(group)), f"/dev/pv-{name}"
        common = {"vg_name": name, "vg_size": size, "vg_free": left, "vg_attr": "wz--n-", "vg_extent_size": float(EXTENT_MIB),
                  "pv_name": device, "pv_size": size, "pv_free": left, "pv_used": size - left, "pv_attr": "a--", "lv_name": ""}
        if command != "lvs":
            yield common
            continue
        for minor, (lv_name, volume) in enumerate(sorted(group["volumes"].items())):
            yield {**common, "lv_name": lv_name, "lv_size": float(volume["size"]), "lv_attr": "-wi-ao----", "lv_kernel_major": "253",
                   "lv_kernel_minor": str(minor), "stripes": "1", "devices": f"{device}(0)", "lv_tags": ",".join(volume["tags"])}


def report(command, groups, words):
    options, names = getopt.gnu_getopt(words, "o:", ["noheadings", "nosuffix", "unbuffered", "units=", "separator=", "options="])
    options = dict(options)
    fields = [ALIASES.get(field, field) for field in (options.get("-o") or options["--options"]).split(",")]
    scale = 1024 if options.get("--units") == "k" else 1
    missing = set(names)
    for row in rows(command, groups):
        called = {row["vg_name"], row["pv_name"], f"/dev/{row['vg_name']}/{row['lv_name']}"}
        missing -= called
        if not names or called & set(names):
            cells = [f"{row[field] * scale:.2f}" if isinstance(row[field], float) else row[field] for field in fields]
            print("  " + options.get("--separator", " ").join(cells))
    if missing - set(groups):
        raise Failure(f"Failed to find {sorted(missing)}")


def lvcreate(groups, words):
    options, names = getopt.gnu_getopt(words, "W:L:n:i:s")
    options = dict(options)
    group = find(groups, names[0])[0] if "-s" in options else names[0]
    name, size = options["-n"], whole_extents(options["-L"])
    need_space(groups, group, size)
    if name in groups[group]["volumes"]:
        raise Failure(f'Logical Volume "{name}" already exists in volume group "{group}"')
    groups[group]["volumes"][name] = {"size": size, "tags": []}
    resize_file(group, name, size)


def lvremove(groups, words):
    """The file stays: all nodes share /dev, and a moved instance has a volume of this name on its new node."""
    group, name = find(groups, words[-1])
    del groups[group]["volumes"][name]


def lvrename(groups, words):
    group, name = find(groups, f"{words[0]}/{words[1]}")
    groups[group]["volumes"][words[2]] = groups[group]["volumes"].pop(name)
    os.rename(f"/dev/{group}/{name}", f"/dev/{group}/{words[2]}")


def lvchange(groups, words):
    options, names = getopt.gnu_getopt(words, "a:", ["addtag=", "deltag="])
    group, name = find(groups, names[0])
    for option, tag in options:
        if option == "--addtag":
            groups[group]["volumes"][name]["tags"].append(tag)
        elif option == "--deltag":
            groups[group]["volumes"][name]["tags"].remove(tag)


def lvextend(groups, words):
    options, names = getopt.gnu_getopt(words, "L:", ["test", "alloc="])
    options = dict(options)
    group, name = find(groups, names[0])
    more = whole_extents(options["-L"])
    need_space(groups, group, more)
    if "--test" not in options:
        groups[group]["volumes"][name]["size"] += more
        resize_file(group, name, groups[group]["volumes"][name]["size"])


def main(command, words):
    if command == "blockdev":
        with open(words[-1], "rb") as disk:
            print(disk.seek(0, os.SEEK_END) // (512 if words[0] == "--getsize" else 1))
        return
    with open(os.environ["GANETI_ROOTDIR"] + "/lvm.json", "r+") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        groups = json.load(file)
        if command in ("vgs", "pvs", "lvs"):
            report(command, groups, words)
            return
        changes = {change.__name__: change for change in (lvcreate, lvremove, lvrename, lvchange, lvextend)}
        if command not in changes:
            raise Failure(f"{command} has no stand-in")
        changes[command](groups, words)
        file.seek(0)
        file.truncate()
        json.dump(groups, file)


if __name__ == "__main__":
    try:
        main(os.path.basename(sys.argv[0]), sys.argv[1:])
    except Failure as failure:
        print(f"  {failure}", file=sys.stderr)
        sys.exit(5)
