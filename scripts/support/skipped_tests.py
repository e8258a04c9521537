#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""skipped_tests.py REPORT: lists what a CTest run skipped and why, from its JUnit report.

A test gives its reasons in lines that begin with "skipped: ". If it was skipped as a whole without one, its last line is the reason.
"""
import sys
from collections.abc import Iterator
from xml.etree import ElementTree

PREFIX = "skipped: "


def skipped_tests(report: str) -> Iterator[str]:
    for test in ElementTree.parse(report).iter("testcase"):
        lines = test.findtext("system-out", "").strip().splitlines()
        reasons = [line.removeprefix(PREFIX) for line in lines if line.startswith(PREFIX)]
        is_whole = test.find("skipped") is not None
        if is_whole:
            reasons = reasons or lines[-1:] or ["no reason given"]
        for reason in reasons:
            yield f"  {test.get('name')}{'' if is_whole else ' (in part)'}: {reason}"


if __name__ == "__main__":
    if found := sorted(set(skipped_tests(sys.argv[1]))):
        print("\nSkipped (tests/README.md lists the optional files):", *found, sep="\n")
