#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""The duration of the plan of hbal --minimize=time for office.data, and the CPU time of its search, for the default seed and for others."""
import json
import pathlib

import measured

DATA = pathlib.Path(__file__).resolve().parents[2] / "data/ganeti/office.data"


def main():
    parser = measured.parser(__doc__, 60)
    parser.add_argument("seeds", nargs="*", type=int, default=[1, 100, 200, 300, 400])
    options = parser.parse_args()
    print("| seed | minutes | CPU s |\n|---|---|---|")
    for seed in options.seeds:
        run = measured.run([pathlib.Path(options.bin) / "hbal", "-t", DATA, "--minimize=time", f"--seed={seed}", "--json"])
        print(f"| {seed} | {json.loads(run.output)['totals']['seconds_at_least'] / 60:.0f} | {run.cpu:.1f} |", flush=True)


if __name__ == "__main__":
    main()
