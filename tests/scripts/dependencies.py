#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Checks what scripts/support/dependencies.sh installs, with a PATH on which apt-get and dpkg-deb only record and simulate."""
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
UTILITIES = ("awk", "chmod", "dirname", "env", "grep", "mktemp", "rm")
# The package "daemon" depends on "daemon-common", which ships a systemd unit. "helper-common" has one too, but no script to enable it.
FAKES = {
    "id": "echo 0",
    "dpkg-deb": """case "$1 $2" in
  -I*/helper-common_*) exit 1 ;;
  */daemon-common_* | */helper-common_*) echo ./lib/systemd/system/daemon.service ;;
  *) echo ./usr/bin/tool ;;
esac""",
    "apt-get": """for last; do :; done
case "$*" in
  update* | *--download-only*) echo "prepared" >>"$CALLS" ;;
  "install -s"*) echo "Inst $last (1.0 Debian)"; echo "Inst $last-common (1.0 Debian)" ;;
  *) echo "installed $last" >>"$CALLS" ;;
esac""",
}


def run(line, has_apt=True, **variables):
    """Returns the exit status, the messages and the recorded apt-get calls of one line of shell."""
    with tempfile.TemporaryDirectory() as name:
        directory = pathlib.Path(name)
        for utility in UTILITIES:
            (directory / utility).symlink_to(shutil.which(utility))
        for program, body in FAKES.items():
            if has_apt or program != "apt-get":
                (directory / program).write_text(f"#!/bin/sh\n{body}\n")
                (directory / program).chmod(0o755)
        calls = directory / "calls"
        calls.touch()
        done = subprocess.run([shutil.which("bash"), "-c", f'. "$1"; {line}', "script", ROOT / "scripts/support/common.sh"],
                              env={"PATH": name, "CALLS": str(calls), **variables}, capture_output=True, text=True, check=False)
        return done.returncode, done.stderr, calls.read_text()


class Dependencies(unittest.TestCase):
    def test_no_package_manager_runs_if_everything_is_present(self):
        self.assertEqual(run("need gawk=command:awk; want grep=command:grep"), (0, "", ""))

    def test_missing_packages_are_listed_if_they_cannot_be_installed(self):
        line = "need gawk=command:awk first=command:absent second=file:/absent"
        for status, messages, calls in (run(line, has_apt=False), run(line, BALLAST_NO_INSTALL="1")):
            self.assertEqual((status, calls), (1, ""))
            self.assertIn("are missing (Debian's package names): first second\n", messages)

    def test_everything_that_apt_adds_is_printed(self):
        status, messages, calls = run("need tool=command:absent")
        self.assertEqual(status, 0)
        self.assertIn("2 new packages in all: tool tool-common\n", messages)
        self.assertIn("installed tool", calls)

    def test_a_package_that_pulls_in_a_service_is_not_installed(self):
        for function, expected_status in (("need", 1), ("want", 0)):
            status, messages, calls = run(f"{function} daemon=command:absent")
            self.assertEqual(status, expected_status)
            self.assertIn("would add a service: daemon-common\n", messages)
            self.assertNotIn("installed", calls)

    def test_a_unit_that_nothing_enables_is_no_service(self):
        self.assertIn("installed helper", run("need helper=command:absent")[2])

    def test_every_script_names_its_dependencies_with_a_probe(self):
        for script in (ROOT / ".ci/run", *(path for path in (ROOT / "scripts").iterdir() if path.is_file())):
            for words in re.findall(r"(?m)(?:^ *|[{&] |=yes )(?:need|want) ([^&\n]+)", script.read_text()):
                for word in words.split():
                    self.assertRegex(word, r"_packages\[@\]|=(command|file|header):", script)

    def test_the_development_package_depends_on_every_library(self):
        _, libraries, _ = run('echo "${library_packages[@]%%=*}" >&2')
        depends = re.search(r'LIBRARIES_PACKAGE_DEPENDS "([^"]+)"', (ROOT / "cmake/package.cmake").read_text())[1]
        self.assertCountEqual(re.findall(r"[\w-]+", depends), libraries.split())


if __name__ == "__main__":
    unittest.main()
