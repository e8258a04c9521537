# SPDX-License-Identifier: BSD-2-Clause
"""Finds the installed programs of FoundationDB and its operator, and lays them out as in their container images."""
import dataclasses
import os
import pathlib
import re
import shutil
import subprocess

OPERATOR_IMAGE = "foundationdb/fdb-kubernetes-operator"
SERVER_IMAGE = "foundationdb/fdb-kubernetes-monitor"


class Missing(Exception):
    pass


@dataclasses.dataclass
class Image:
    entrypoint: str
    files: dict  # Maps a path in the container to a pathlib.Path of this machine, or to the file's text.
    environment: dict


def find(variable, description, *defaults):
    if given := os.environ.get(variable):
        if not os.path.exists(given):
            raise SystemExit(f"{variable}: {given}: no such file or directory")
        return pathlib.Path(given).resolve()
    for path in defaults:
        if path and os.path.exists(path):
            return pathlib.Path(path).resolve()
    raise Missing(f"set {variable} to {description}")


class Installation:
    def __init__(self):
        self.operator = find("BALLAST_FDB_OPERATOR", f"a copy of /manager from the image {OPERATOR_IMAGE}")
        self.crds = find("BALLAST_FDB_CRDS", "the directory config/crd/bases of the operator's release")
        self.monitor = find("BALLAST_FDB_MONITOR", f"fdb-kubernetes-monitor from the image {SERVER_IMAGE}", shutil.which("fdb-kubernetes-monitor"))
        self.fdbserver = find("BALLAST_FDBSERVER", "fdbserver, or install foundationdb-server", shutil.which("fdbserver"), "/usr/sbin/fdbserver")
        self.fdbcli = find("BALLAST_FDBCLI", "fdbcli, or install foundationdb-clients", shutil.which("fdbcli"))
        self.library = find("BALLAST_FDB_LIBRARY", "libfdb_c.so, or install foundationdb-clients",
                            *(self.fdbcli.parent.parent / name / "libfdb_c.so" for name in ("lib", "lib64")))
        self.version = re.search(r"\(v(\d+\.\d+\.\d+)", subprocess.check_output([self.fdbserver, "--version"], text=True))[1]

    def images(self):
        minor_version = self.version.rpartition(".")[0]
        return {
            OPERATOR_IMAGE: Image(
                "/manager",
                {"/manager": self.operator, f"/usr/bin/fdb/{minor_version}/fdbcli": self.fdbcli, "/usr/local/lib/libfdb_c.so": self.library},
                {"FDB_BINARY_DIR": "/usr/bin/fdb", "FDB_NETWORK_OPTION_EXTERNAL_CLIENT_DIRECTORY": "/usr/bin/fdb", "LD_LIBRARY_PATH": "/usr/local/lib"}),
            SERVER_IMAGE: Image(
                "/usr/bin/fdb-kubernetes-monitor",
                {"/usr/bin/fdb-kubernetes-monitor": self.monitor, "/usr/bin/fdbserver": self.fdbserver, "/usr/bin/fdbcli": self.fdbcli,
                 "/var/fdb/version": self.version},
                {}),
        }
