# SPDX-License-Identifier: BSD-2-Clause
"""Runs the plugin on fixed responses, for the tests whose subject is not the API server."""
import argparse
import json
import os
import pathlib
import shlex
import subprocess
import tempfile
import unittest

from databases import EXAMPLES, PD_RESPONSES, write_program
from server import READY, as_list, documents, resource

# The start of a stand-in for one resource. Like kubectl, it answers a joined call with the lists that succeed, and fails if any has failed.
JOINING = r"""names= flags= everywhere= items= status=0
for part; do
  case $1:$part in get:--all-namespaces) everywhere=$part ;; get:-*) flags="$flags $part" ;; get:*,*) names=$part, ;; esac
done
if [ -n "$names" ]; then
  while [ -n "$names" ]; do
    name=${names%%,*} names=${names#*,}
    case $name in nodes | namespaces | persistentvolumes | storageclasses.*) scope= ;; *) scope=$everywhere ;; esac
    list=$("$0" get "$name" $scope $flags) || status=1
    list=${list#*\[}
    list=${list%\]*}
    items=$items${items:+${list:+,}}$list
  done
  printf '{"kind": "List", "items": [%s]}' "$items"
  exit $status
fi
"""
KUBECTL = JOINING + """for word; do case $word in -*) ;; *) last=$word ;; esac; done
case "$*" in
  api-resources*) echo pdgroups.core.pingcap.com; exit ;;
  *--all-namespaces*) last=none ;;
  *rule-group*) last=rule-group ;;
  *"scheduler show") last=schedulers ;;
  *placement-rules*) last=placement-rules ;;
  *"config show") last=config ;;
  *fdbcli*) last=fdbcli ;;
esac
file=$RESPONSES/${last%%.*}
for word; do [ ! -f "$file@$word" ] || file=$file@$word; done
if [ -f "$file" ]; then . "$file"; else echo '{"kind": "List", "items": []}'; fi"""


def owned(item, kind, name, version="apps/v1"):
    item["metadata"]["ownerReferences"] = [{"apiVersion": version, "kind": kind, "name": name, "controller": True}]
    return item


def pod(name, labels, container="app"):
    """The environment names the pod, so that a test can find which pods were saved whole."""
    containers = [{"name": container, "env": [{"name": "PASSWORD", "value": f"secret-of-{name}."}]}]
    return resource("Pod", name, "db", labels=labels, spec={"containers": containers}, status=READY)


def tidb_labels(component, instance="shop", manager="tidb-operator"):
    labels = {"name": "tidb-cluster", "managed-by": manager, "instance": instance, "component": component}
    return {f"app.kubernetes.io/{key}": value for key, value in labels.items()}


def example(name):
    items = documents((EXAMPLES / name).read_text())
    for item in items:
        item["metadata"]["namespace"] = "db"
    return items


class PluginTest(unittest.TestCase):
    """Starts with the TidbCluster shop, whose pods and PD are healthy."""

    binaries = pathlib.Path()

    def setUp(self):
        temporary = tempfile.TemporaryDirectory()
        self.addCleanup(temporary.cleanup)
        self.directory = pathlib.Path(temporary.name)
        self.saved = self.directory / "saved"
        write_program(self.directory / "bin/kubectl", KUBECTL)
        self.pods = [pod(f"shop-{component}-{i}", tidb_labels(component), component)
                     for component, count in (("pd", 3), ("tikv", 3), ("tidb", 2)) for i in range(count)]
        self.serve(tidbclusters=example("tidb.yaml"), pods=self.pods)
        for query, response in PD_RESPONSES.items():
            self.respond(query, json.dumps(response))

    def respond(self, query, output, errors="", status=0):
        """QUERY@POD sets the response of one pod."""
        (self.directory / query).write_text(f"printf %s {shlex.quote(output)}; printf %s {shlex.quote(errors)} >&2; exit {status}")

    def serve(self, **lists):
        for name, items in lists.items():
            self.respond(name, as_list(items))

    def run_tool(self, tool, *words, **options):
        environment = dict(os.environ, BALLAST_CONFIG="", RESPONSES=str(self.directory), PATH=f"{self.directory}/bin:{os.environ['PATH']}")
        return subprocess.run([self.binaries / tool, *words], env=environment, capture_output=True, text=True, check=False, umask=0o022, **options)

    def save(self, *words, cluster="tc/shop", **options):
        return self.run_tool("kubectl-ballast", "plan", cluster, "-n", "db", "--save", self.saved, *words, **options)


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--bin", required=True, type=pathlib.Path)
    options, rest = parser.parse_known_args()
    PluginTest.binaries = options.bin.resolve()
    unittest.main(argv=[parser.prog, *rest])
