#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""A real node exporter serves every series of a directory that has the metrics of two clusters of each system."""
import pathlib
import shutil
import socket
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.error
import urllib.request

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness

DATA = harness.ROOT / "data"
CLUSTERS = {
    "ganeti": [DATA / "ganeti/office.data", DATA / "ganeti/two-tiers.data"],
    "fdb": [DATA / "fdb/orders", DATA / "fdb/density"],
    "tidb": [DATA / "tidb/billing", DATA / "tidb/ledger"],
    "unreadable": [DATA / "fdb/README.md", DATA / "tidb/README.md"],
}
COMMANDS = {
    "ganeti": ["hbal -t", "hcheck --doctor -t", "hinfo -t", "hspace -t"],
    "fdb": ["hfdb status", "hfdb plan --set processCounts.storage=6"],
    "tidb": ["htidb status", "htidb plan --set tidb.replicas=3"],
    "unreadable": ["hfdb status"],
}


def samples(text):
    return [line for line in text.splitlines() if line.startswith("ballast_")]


def scrape(directory, log):
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        address = f"127.0.0.1:{probe.getsockname()[1]}"
    command = ["prometheus-node-exporter", f"--web.listen-address={address}", "--collector.disable-defaults", "--collector.textfile",
               f"--collector.textfile.directory={directory}"]
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with subprocess.Popen(command, stderr=log) as exporter:
        try:
            while exporter.poll() is None:
                try:
                    return opener.open(f"http://{address}/metrics", timeout=60).read().decode()
                except urllib.error.HTTPError:
                    raise
                except urllib.error.URLError:
                    time.sleep(0.1)
        finally:
            exporter.terminate()
    raise AssertionError(f"the node exporter exited with {exporter.returncode}")


class SharedDirectory(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.directory = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        runs = [(command, cluster) for system, clusters in CLUSTERS.items() for cluster in clusters for command in COMMANDS[system]]
        cls.written = []
        for number, (command, cluster) in enumerate(runs):
            file = cls.directory / f"job-{number}.prom"
            harness.run(*command.split(), cluster, "--metrics", file, status=None)
            cls.written += samples(file.read_text())

    def test_each_series_names_its_cluster_and_is_unique(self):
        series = [line.rsplit(" ", 1)[0] for line in self.written]
        self.assertEqual([one for one in series if 'cluster="' not in one or 'cluster=""' in one], [])
        self.assertEqual(len(set(series)), len(series))

    @unittest.skipUnless(shutil.which("prometheus-node-exporter"), "install the package prometheus-node-exporter")
    def test_exporter_serves_all_series(self):
        with tempfile.TemporaryFile("w+") as log:
            served = scrape(self.directory, log)
            log.seek(0)
            self.assertEqual([line for line in log if "level=error" in line.lower()], [])
        self.assertIn("node_textfile_scrape_error 0", served)
        self.assertEqual(len(samples(served)), len(self.written))


if __name__ == "__main__":
    harness.main()
