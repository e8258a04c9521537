#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""The parts of scripts/release that compile nothing: its arguments, the krew manifest, the checksums and its workflow."""
import hashlib
import os
import pathlib
import re
import subprocess
import tempfile
import unittest

import yaml

ROOT = pathlib.Path(__file__).resolve().parents[2]
VERSION = re.search(r'kVersion = "(.*)"', (ROOT / "src/core/version.hpp").read_text())[1]
URL = "https://example.org/a#b"


class Manifest(unittest.TestCase):
    def setUp(self):
        temporary = tempfile.TemporaryDirectory(prefix="with space")
        self.addCleanup(temporary.cleanup)
        self.output = pathlib.Path(temporary.name)

    def release(self, *words):
        return subprocess.run([ROOT / "scripts/release", "--output", self.output, *words], env=os.environ | {"BALLAST_NO_INSTALL": "1"},
                              capture_output=True, text=True, check=False)

    def test_each_archive_is_listed_with_its_checksum(self):
        expected = {}
        for architecture in ("arm64", "amd64"):
            archive = self.output / f"ballast-{VERSION}-linux-{architecture}.tar.gz"
            archive.write_text(architecture)
            expected[architecture] = (f"{URL}/{archive.name}", hashlib.sha256(archive.read_bytes()).hexdigest())
            self.assertEqual(self.release("--url", URL + "/", "krew").returncode, 0)
            spec = yaml.safe_load((self.output / "ballast.yaml").read_text())["spec"]
            self.assertEqual(spec["version"], f"v{VERSION}")
            self.assertEqual({one["selector"]["matchLabels"]["arch"]: (one["uri"], one["sha256"]) for one in spec["platforms"]}, expected)
            files = sorted(file for file in self.output.iterdir() if file.name != "SHA256SUMS")
            self.assertEqual((self.output / "SHA256SUMS").read_text().splitlines(),
                             [f"{hashlib.sha256(file.read_bytes()).hexdigest()}  {file.name}" for file in files])

    def test_bad_requests_write_nothing(self):
        for words, status, text in (([], 2, "needs --url"), (["--url", "example.org", "krew"], 2, "needs --url"), (["rpm"], 2, "unknown argument"),
                                    (["--url", URL, "krew"], 1, "has no archive"), (["image"], 1, "has no amd64 archive")):
            with self.subTest(words):
                done = self.release(*words)
                self.assertEqual((done.returncode, text in done.stderr, list(self.output.iterdir())), (status, True, []), done.stderr)


class Workflow(unittest.TestCase):
    def test_a_manual_run_cannot_publish(self):
        # BaseLoader keeps the key `on` a string.
        workflow = yaml.load((ROOT / ".github/workflows/release.yml").read_text(), yaml.BaseLoader)
        self.assertIn("workflow_dispatch", workflow["on"])
        rehearsed = {name: job.get("permissions", workflow["permissions"]) for name, job in workflow["jobs"].items()
                     if job.get("if") != "github.event_name == 'push'"}
        self.assertEqual(rehearsed, {"check": {"contents": "read"}, "build": {"contents": "read"}})


if __name__ == "__main__":
    unittest.main()
