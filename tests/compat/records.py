# SPDX-License-Identifier: BSD-2-Clause
"""Reduces the record of a release to what the release adds. The tests read all records, so a fact needs to be in only one of them.

`earlier` is always the list of the earlier records' directories. Stored files cannot be shared, because each has the version and the
checksums of its release. They are compressed instead, except in the records up to 0.5.0.
"""
import json
import re
import shutil
import tarfile

ARCHIVE = "stored.tar.xz"


def lines_of(earlier, *names):
    return {line for release in earlier for name in names if (release / name).exists() for line in (release / name).read_text().splitlines()}


def added_targets(targets, earlier):
    known = lines_of(earlier, "targets.txt")
    return "".join(f"{target}\n" for target in targets if target not in known)


def added_uses(program, earlier):
    """`program` is from freeze_api.py, which gives each header and each use a line of its own."""
    known = {line for line in lines_of(earlier, "api.inc", "api_shapes.inc") if line.startswith(("#include", "  "))}
    added = "".join(f"{line}\n" for line in program.splitlines() if line not in known)
    return re.sub(r"\nvoid \w+\(\) \{\n\}\n", "", added)


def reads_stored_files(subject):
    return "stored/" in subject


def depends_on_workspace(subject):
    """Each tool keeps the metrics of the others in out.prom, so every record lists all commands that write it, in their order."""
    return reads_stored_files(subject) or "out.prom" in subject


def added_facts(facts, earlier):
    """A command that reads stored files has another input in each release, so only its JSON keys can be known already."""
    known = {(subject, fact) for release in earlier for subject, listed in json.loads((release / "facts.json").read_text()).items()
             for fact in listed if fact.startswith("key ") or not reads_stored_files(subject)}
    added = {subject: sorted(fact for fact in listed if (subject, fact) not in known) for subject, listed in facts.items()}
    return json.dumps({subject: listed for subject, listed in added.items() if listed or depends_on_workspace(subject)}, indent=1) + "\n"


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
