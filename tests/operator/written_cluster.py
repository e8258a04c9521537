# SPDX-License-Identifier: BSD-2-Clause
"""A base for tests that change one complete cluster, and give it to its planner, to the plugin and to hplan."""
import json
import pathlib
import shutil
import sys
import tempfile
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
from complete_clusters import KUBECTL

NOW = 1796126400
AT_NOW = time.strftime("--now=%Y-%m-%dT%H:%M:%SZ", time.gmtime(NOW))
FORMATS = ([], ["-v"], ["--json"], ["--format=brief", "--brief-verdict"], ["--format=markdown"], ["--format=markdown", "--summary"],
           ["--format=html"], ["--format=shell"])


class WrittenCluster:
    """A subclass sets `sample`, changes `cluster`, and calls write()."""

    def setUp(self):
        temporary = tempfile.TemporaryDirectory()
        self.addCleanup(temporary.cleanup)
        self.work = pathlib.Path(temporary.name)
        self.cluster = self.sample(harness.ROOT / "data", 1, NOW)
        self.node = self.cluster.pod(self.cluster.target)["spec"]["nodeName"]
        (self.work / "kubectl").write_text(KUBECTL)
        (self.work / "kubectl").chmod(0o755)

    def write(self):
        shutil.rmtree(self.work / "live", ignore_errors=True)
        self.cluster.write(self.work / "live")

    def run_tool(self, *words, status=(0, 3), env=None):
        environment = {"API": str(self.work / "live/api"), "PATH": f"{self.work}:{harness.environment()['PATH']}"}
        return harness.run(*words, cwd=self.work, status=status, env=environment | (env or {}))

    def planner(self, command, *words, **options):
        return self.run_tool(self.cluster.tool, command, "live/files", AT_NOW, *words, **options)

    def plugin(self, command, *words, passed=(), **options):
        scope = [] if "-A" in words else ["-n", self.cluster.namespace]
        return self.run_tool("kubectl-ballast", command, *scope, *words, "--", AT_NOW, *passed, **options)

    def document(self, ask, *words, **options):
        return json.loads(ask(*words, "--json", **options).stdout)


def text_of(done):
    """All that a program has printed, without its line breaks."""
    return " ".join((done.stdout + done.stderr).split())
