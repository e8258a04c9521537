#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""bench_commands.py --bin DIR [--limit SECONDS] [WORD...]: commands that run many searches, at 40 and 400 nodes with ten instances
per node. With words, only the rows that contain one of them.
"""
import os
import subprocess
import sys
import tempfile

import measured

HERE = os.path.dirname(os.path.abspath(__file__))
SIZES = [40, 400]
# Command: options of make_cluster.py.
ROWS = {
    "hsqueeze": "--kind light",
    "hspace --disk-template plain --default-storage lvm-vg=hdd": "--kind mixed --storage",
    "hspace --disk-template drbd --default-storage drbd8=hdd": "--kind mixed --storage",
    "hbal --together pair": "--kind paired",
    "hbal --only-storage drbd8/ssd": "--storage",
    "hbal --explain group": "",
    "hcheck --what-if=leave=3": "",
    "hroller --force --json": "",
    "hcheck --doctor": "--kind mixed --varied --racks 4",
    "hcheck --no-simulation": "--kind shared --varied --exclusive",
    "hcheck --what-if most": "--kind shared --varied",
    "hbal -O node1 --explain node=node1 -v": "--kind mixed --varied",
    "hbal --max-per-node 200g": "--kind mixed --varied",
    "hspace --thorough --disk-template drbd": "--kind mixed --varied",
    "hspace --explain --disk-template plain": "--kind mixed --varied",
}


def main():
    parser = measured.parser(__doc__, 60)
    parser.add_argument("words", nargs="*", default=[""])
    args = parser.parse_args()
    print("| command |" + "".join(f" {nodes} nodes: CPU s | MiB at {nodes} |" for nodes in SIZES) + "\n|" + "---|" * (1 + 2 * len(SIZES)))
    for command, shape in ROWS.items():
        if not any(word in command for word in args.words):
            continue
        tool, *options = command.split()
        cells = []
        for nodes in SIZES:
            with tempfile.NamedTemporaryFile(suffix=".data") as file:
                subprocess.run([sys.executable, os.path.join(HERE, "make_cluster.py"), str(nodes), str(10 * nodes), *shape.split()],
                               stdout=file, check=True)
                run = measured.least([os.path.join(args.bin, tool), "-t", file.name, *options], args.limit, (0, 1, 3) if tool == "hcheck" else (0,))
            cells += [f"{run.cpu:.2f}", f"{run.mib:.0f}"] if run else [f"not finished in {args.limit}", "-"]
        print(f"| `{command}` | " + " | ".join(cells) + " |", flush=True)


if __name__ == "__main__":
    main()
