# SPDX-License-Identifier: BSD-2-Clause
"""A real control plane for a test. Below shared_control_plane.py, the tests get the same one, with what the earlier ones have left."""
import contextlib
import os
import pathlib
import subprocess
import tempfile
import unittest
import warnings

import harness
from server import HERE, Server

SHARED_VARIABLE = "BALLAST_CONTROL_PLANE"


@contextlib.contextmanager
def running(directory):
    """Yields the Server. A control plane of the test's own keeps its state and its logs in `directory`."""
    if shared := os.environ.get(SHARED_VARIABLE):
        yield Server(pathlib.Path(shared), harness.OPTIONS.bin)
        return

    cache = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache")
    os.environ.setdefault("CONTROL_PLANE_TOOLS", str(cache / "ballast/control-plane"))
    try:
        started = subprocess.run([HERE / "control-plane", "up", directory], check=False)
        if started.returncode == harness.SKIPPED:
            harness.skip("the control plane cannot be installed; it needs micromamba and conda-forge")
        started.check_returncode()
        yield Server(directory, harness.OPTIONS.bin)
    finally:
        subprocess.run([HERE / "control-plane", "down", directory], check=False)


def start_for_module():
    directory = pathlib.Path(unittest.enterModuleContext(tempfile.TemporaryDirectory(prefix="ballast-kubernetes-")))
    warnings.simplefilter("ignore", ResourceWarning)  # The watches keep their connections until the process ends.
    return unittest.enterModuleContext(running(directory))
