# SPDX-License-Identifier: BSD-2-Clause
"""A container as a process group with its own root directory. It shares the sandbox's network and the machine's libraries."""
import contextlib
import functools
import operator
import os
import pathlib
import shutil
import signal
import subprocess

HOST_DIRECTORIES = ["/dev", "/etc", "/lib", "/lib64", "/proc", "/sys", "/usr/lib", "/usr/lib64"]


def mount(*arguments):
    assert os.getpid() == 1, "mounts must stay in the sandbox, because the test deletes its directory afterwards"
    subprocess.run(["mount", *arguments], check=True)


def add_file(target, source):
    target.parent.mkdir(parents=True, exist_ok=True)
    if isinstance(source, str):
        target.write_text(source)
        return
    if source.is_dir():
        target.mkdir()
    else:
        target.touch()
    mount("--rbind", source, target)


def value_of(variable, pod):
    if "valueFrom" not in variable:
        return variable.get("value", "")
    return functools.reduce(operator.getitem, variable["valueFrom"]["fieldRef"]["fieldPath"].split("."), pod)


class Container:
    def __init__(self, root, pod, spec, image, volumes):
        """Starts the container. `volumes` maps the names of the pod's volumes to directories."""
        self.root, self.log = root, root.with_suffix(".log")
        self.environment = {"PATH": "/usr/bin"} | image.environment | {one["name"]: value_of(one, pod) for one in spec.get("env", [])}
        host = {path: pathlib.Path(path) for path in HOST_DIRECTORIES if os.path.exists(path)}
        mounts = {one["mountPath"]: volumes[one["name"]] for one in spec.get("volumeMounts", [])}
        (root / "tmp").mkdir(parents=True)
        for path, source in (host | image.files | mounts).items():
            add_file(root / path.lstrip("/"), source)
        with self.log.open("w") as log:
            self.process = self.spawn([*spec.get("command", [image.entrypoint]), *spec.get("args", [])], log)

    def spawn(self, command, output):
        return subprocess.Popen([shutil.which("unshare"), f"--root={self.root}", *command], env=self.environment, process_group=0,
                                stdin=subprocess.DEVNULL, stdout=output, stderr=output)

    def stop(self, grace_seconds):
        self.process.terminate()
        with contextlib.suppress(subprocess.TimeoutExpired):
            self.process.wait(grace_seconds)
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.process.pid, signal.SIGKILL)
