# SPDX-License-Identifier: BSD-2-Clause
"""Where the distribution's Ganeti is. Debian puts each release in a directory of its own, such as 3.0 or 3.1."""
import json
import pathlib
import re


def htools():
    """The program of the newest installed release. If there is none, the path does not exist."""
    releases = pathlib.Path("/usr/lib/ganeti")
    return max(releases.glob("[0-9]*/usr/bin/htools"), default=releases / "VERSION/usr/bin/htools")


def hail():
    return htools().parents[1] / "lib/ganeti/iallocators/hail"


def without_version(jobs):
    """htools puts its own version into the comment and the default reason of each opcode."""
    return json.loads(re.sub(r'\(ganeti\) version [^ "]+', "(ganeti) version", json.dumps(jobs)))
