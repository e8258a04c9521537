#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""bench_questions.py --bin DIR [--limit SECONDS] [WORD...]: what else hbal is asked of large clusters, as a Markdown table; with
words, the rows that have one of them. Clusters are named as in bench_hbal.py; `-O 20` takes the first twenty nodes as offline.
"""
import os
import re
import tempfile

import measured
from bench_hbal import generate

ROWS = {
    "1000x10000": ["--only-above memory=80%", "--only-above memory=50%", "--make-room memory=32g", "--make-room memory=32g,disk=700g",
                   "--make-room memory=32g,disk=1000g"],
    "1000x10000-mixed": ["--repair -O 2", "--repair -O 20", "--repair --reserve memory=20%", "--make-room memory=32g,disk=1000g,template=plain"],
    "1000x10000+storage": ["--repair -O 20", "--make-room memory=32g,disk=300g --default-storage drbd8=ssd"],
    "1000x10000-paired": ["--repair --together pair"],
    "10000x100000-grouped": ["-G group7"],
    "10240x102400": ["-l 0"],
}


def words_of(question):
    return re.sub(r"-O (\d+)", lambda count: " ".join(f"-O node{n + 1}" for n in range(int(count[1]))), question).split()


def cells(run):
    if run is None:
        return ["-"] * 3
    steps = "no way" if run.status else str(run.output.count(b" => "))
    return [f"{run.cpu:.3g}", f"{run.mib:.0f}", steps]


def main():
    parser = measured.parser(__doc__, 60)
    parser.add_argument("words", nargs="*", default=[""])
    args = parser.parse_args()
    print("| cluster | question | CPU s | peak MiB | steps |\n|---|---|---|---|---|")
    for cluster, questions in ROWS.items():
        asked = [one for one in questions if any(word in f"{cluster} {one}" for word in args.words)]
        with tempfile.NamedTemporaryFile(suffix=".data") as file:
            if asked:
                generate(cluster, file.name)
            for question in asked:
                run = measured.least([os.path.join(args.bin, "hbal"), "-t", file.name, *words_of(question)], args.limit, (0, 1))
                print("| " + " | ".join([cluster, f"`{question}`", *cells(run)]) + " |", flush=True)


if __name__ == "__main__":
    main()
