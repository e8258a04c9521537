# SPDX-License-Identifier: BSD-2-Clause
"""The dangers and blocks that the programs really report during a test. check_dangers.py demands each code among them."""
import atexit
import json
import os
import pathlib

# CTest sets this for the tests that check_dangers.py relies on. A Python program that the test starts must not replace the log.
LOG = os.environ.pop("BALLAST_FINDINGS", None)
seen = set()


def dangers_in(value, is_block=False):
    """Yields their codes from a JSON document, at any depth."""
    if isinstance(value, list):
        for item in value:
            yield from dangers_in(item, is_block)
    elif isinstance(value, dict):
        if "code" in value and (is_block or value.get("severity") == "danger"):
            yield value["code"]
        for key, item in value.items():
            if isinstance(item, (list, dict)):
                yield from dangers_in(item, key == "blocked")


def note(output):
    """Takes the standard output of a program, in any format."""
    if LOG and output and output.startswith("{\n"):
        seen.update(dangers_in(json.JSONDecoder().raw_decode(output)[0]))


def write_log():
    pathlib.Path(LOG).parent.mkdir(exist_ok=True)
    pathlib.Path(LOG).write_text("".join(f"{code}\n" for code in sorted(seen)))


if LOG:
    atexit.register(write_log)
