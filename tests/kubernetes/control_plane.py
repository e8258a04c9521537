# SPDX-License-Identifier: BSD-2-Clause
"""A real control plane that lasts for the unittest cases of one module."""
import os
import pathlib
import subprocess
import tempfile
import unittest
import warnings

import harness
from server import HERE, Server


def start_for_module():
    cache = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache")
    os.environ.setdefault("CONTROL_PLANE_TOOLS", str(cache / "ballast/control-plane"))
    directory = pathlib.Path(unittest.enterModuleContext(tempfile.TemporaryDirectory(prefix="ballast-kubernetes-")))
    unittest.addModuleCleanup(subprocess.run, [HERE / "control-plane", "down", directory], check=False)
    started = subprocess.run([HERE / "control-plane", "up", directory], check=False)
    if started.returncode == harness.SKIPPED:
        raise unittest.SkipTest("the control plane cannot be installed; it needs micromamba and conda-forge")
    started.check_returncode()
    warnings.simplefilter("ignore", ResourceWarning)  # The watches keep their connections until the process ends.
    return Server(directory, harness.OPTIONS.bin)
