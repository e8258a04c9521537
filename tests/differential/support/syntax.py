# SPDX-License-Identifier: BSD-2-Clause
"""The differences from htools for input that is not text or not JSON. Python's own decoders judge the input."""
import json
import math
import re

from support import sources

HASKELL_VALUE = re.compile(rb"\(?\bJS(Null|Bool|Rational|String \(|Array \[|Object \()|(?<=Invalid JSON value )\(?-?\d")
TOP_LEVEL = b"Invalid JSON: a JSON text a serialized object or array at the top level."


def is_text(content):
    return b"\0" not in content and content.decode(errors="ignore").encode() == content


def finite(number):
    if not math.isfinite(float(number)):
        raise ValueError(number)


def is_json(content):
    """RFC 8259, without unpaired surrogates and numbers beyond a double."""
    try:
        value = json.loads(content.decode("utf-8-sig"), parse_float=finite, parse_int=finite, parse_constant=finite, object_pairs_hook=list)
        json.dumps(value, ensure_ascii=False).encode()
    except ValueError:
        return False
    return True


def printed(outcome):
    return outcome.stdout + outcome.stderr


def documents(case):
    return {name: content for name, content in case.contents().items() if not name.endswith((".data", ".txt"))}


def not_text(case, _reference, ours):
    is_rejected = ours.status == 1 and b"the file is not UTF-8 text" in printed(ours)
    return is_rejected and not all(map(is_text, case.contents().values()))


def not_json(case, _reference, ours):
    is_rejected = ours.status == 1 and re.search(rb"[Ii]nvalid JSON: ", printed(ours)) is not None
    return is_rejected and not all(map(is_json, documents(case).values()))


def any_top_level(case, reference, ours):
    """htools wants a bracket as the first byte. Ballast skips white space, and reports a scalar as a value of the wrong type."""
    if TOP_LEVEL not in printed(reference):
        return False
    for name, content in documents(case).items():
        if not is_json(content) or content.startswith((b"{", b"[")):
            continue
        if content.lstrip().startswith((b"{", b"[")):
            return sources.agrees_after(case, ours, name, content.lstrip())
        return ours.status == 1 and b"Unable to read " in printed(ours)
    return False


def value_as_json(_case, reference, ours):
    """Both fail with the same words up to the value."""
    value = HASKELL_VALUE.search(printed(reference))
    return bool(value) and ours.status == 1 and printed(ours).startswith(printed(reference)[:value.start()])
