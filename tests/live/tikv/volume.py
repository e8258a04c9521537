# SPDX-License-Identifier: BSD-2-Clause
"""A volume is an XFS file system of its real size, on a sparse image.

Files that are allocated but never written fill it without using memory. TiKV therefore sees realistic sizes, with its default reserve and its
real placeholder file. XFS grows while it is mounted, as a PersistentVolume does. The loop device is released with the mount namespace."""
import os
import shutil
import subprocess

from . import servers

GIB = 1 << 30


def run(program, *arguments):
    return subprocess.check_output([servers.find_program(program), *map(str, arguments)], text=True).strip()


class Volume:
    def __init__(self, path, size_gib):
        self.path, self.image = path, path.with_suffix(".img")
        self.image.touch()
        os.truncate(self.image, size_gib * GIB)
        run("mkfs.xfs", "-q", "-m", "rmapbt=0", "-l", "size=64m", self.image)
        run("mount", "--no-mtab", "-o", "loop", self.image, path)

    def grow(self, size_gib):
        os.truncate(self.image, size_gib * GIB)
        run("losetup", "--set-capacity", run("findmnt", "--noheadings", "--output=SOURCE", self.path))
        run("xfs_growfs", self.path)

    def usage(self):
        return shutil.disk_usage(self.path)

    def size_of(self, name):
        return (self.path / name).stat().st_size if (self.path / name).exists() else 0

    def allocate(self, name, size_bytes):
        """Grows or shrinks a file."""
        size, old = int(size_bytes), self.size_of(name)
        (self.path / name).parent.mkdir(exist_ok=True)
        with open(self.path / name, "ab") as file:
            if size > old:
                os.posix_fallocate(file.fileno(), old, size - old)
            elif size < old:
                file.truncate(size)
