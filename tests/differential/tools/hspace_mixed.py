# SPDX-License-Identifier: BSD-2-Clause
"""Cases of hspace with new DRBD instances on healthy clusters that also have plain and shared storage."""
import pathlib
import random
import sys

from support import runner

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "model"))
from takeovers import healthy_cluster


def case(seed):
    rng = random.Random(seed)
    text = healthy_cluster(rng, groups=rng.choice([1, 1, 2]), nodes=(3, 4), load=(0.1, 0.5), restarting=0)
    words = [["-t", "cluster.data"], ["--disk-template=drbd"], [f"--standard-alloc=20g,{rng.choice([4, 8, 16])}g,1"], ["--tiered-alloc=256m,12g,1"]]
    return runner.Case("hspace", seed, {"cluster.data": text.encode()}, words + [["--machine-readable"]] * (seed % 2))
