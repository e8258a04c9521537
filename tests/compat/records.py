# SPDX-License-Identifier: BSD-2-Clause
"""Packs and unpacks the files that a release stored.

Releases cannot share these files, because each has the version and the checksums of its release. The oldest records hold them uncompressed.
"""
import shutil
import tarfile

ARCHIVE = "stored.tar.xz"


def compress_stored_files(release):
    def without_owner(member):
        member.uid = member.gid = 0
        member.uname = member.gname = ""
        return member

    with tarfile.open(release / ARCHIVE, "w:xz") as archive:
        archive.add(release / "stored", "stored", filter=without_owner)
    shutil.rmtree(release / "stored")


def stored_text(release, name):
    """None if the release has no such file in its archive."""
    if not (release / ARCHIVE).exists():
        return None
    with tarfile.open(release / ARCHIVE) as archive:
        return archive.extractfile(f"stored/{name}").read().decode() if f"stored/{name}" in archive.getnames() else None


def copy_stored_files(release, directory):
    """Creates `stored` in the directory."""
    if (release / ARCHIVE).exists():
        shutil.unpack_archive(release / ARCHIVE, directory)
    else:
        shutil.copytree(release / "stored", directory / "stored")
