# SPDX-License-Identifier: BSD-2-Clause
"""A clock that stands still while a server waits for a CPU, so that a busy machine does not look like a stalled database."""
import os
import pathlib
import time


class Clock:
    def __init__(self):
        self.now = 0.0
        self._ticked = time.monotonic()
        self._waited = {}

    def tick(self, pids):
        waited = {}
        for pid in (os.getpid(), *pids):
            try:
                waited[pid] = int(pathlib.Path(f"/proc/{pid}/schedstat").read_text().split()[1]) / 1e9
            except OSError:
                continue  # The process has exited.
        lost = max((seconds - self._waited.get(pid, 0) for pid, seconds in waited.items()), default=0)
        elapsed = time.monotonic() - self._ticked
        # The lower limit lets a scenario end although a server spins. The upper limit ignores a pause of the whole machine.
        self.now += min(max(elapsed - lost, elapsed / 4), 2)
        self._ticked += elapsed
        self._waited = waited
