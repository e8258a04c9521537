#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""installed.py DIR [TEST...]: installs the release files in DIR as a user would, and runs them. It needs root.

`scripts/release test` runs it. A test skips if its file was not built, and the run fails if all tests skip.
"""
import gzip
import hashlib
import json
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import sys
import tarfile
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "tests/kubernetes"), str(ROOT / "tests/support")]

import action_test  # noqa: E402
import check_docs  # noqa: E402
import databases  # noqa: E402
from server import Server  # noqa: E402

DIST = pathlib.Path(sys.argv[1]).resolve()
CACHE = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache") / "ballast"
FDB = "hfdb plan --current data/fdb/density/cluster.yaml --kube data/fdb/density/pods.json --status data/fdb/density/status.json"
NOW = "--now 2026-03-01T12:00:00Z"
# Each command, with a part of its output.
SAMPLES = {
    "htidb plan --current data/tidb/shop/cluster.yaml --set tikv.replicas=5": "tikv pods 3 -> 5",
    f"htidb plan --current data/tidb/shop/cluster.yaml --set version=v8.5.4 {NOW} --json": '"steps"',
    f"{FDB} --set storageServersPerPod=2 {NOW} --json": '"steps"',
    "hplan check -t data/plans/moves.data data/plans/moves.json": "valid",
    "kubectl-ballast plan --offline -f data/tidb/shop/cluster.yaml --previous /dev/null": "Create shop",
}


def run(*command, **how):
    done = subprocess.run([str(word) for word in command], stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False, **how)
    assert done.returncode == 0, f"{shlex.join(map(str, command))}: status {done.returncode}\n{done.stdout[-2000:]}{done.stderr[-2000:]}"
    return done.stdout


def release_file(pattern):
    found = list(DIST.glob(pattern))
    if not found:
        raise unittest.SkipTest(f"{pattern} was not built")
    (file,) = found
    return file


def new_directory(add_cleanup):
    directory = pathlib.Path(tempfile.mkdtemp(prefix="ballast-release-"))
    directory.chmod(0o755)
    add_cleanup(shutil.rmtree, directory)
    return directory


class Archives(unittest.TestCase):
    def unpack(self, architecture):
        root = new_directory(self.addCleanup)
        run("tar", "-xf", release_file(f"*-linux-{architecture}.tar.gz"), "-C", root, "--strip-components=1")
        return root

    def plan_in_empty_root(self):
        """The root has no libraries, no /proc and no /etc."""
        root = self.unpack("amd64")
        (root / "tmp").mkdir()
        (root / "dev").mkdir()
        (root / "dev/null").touch()
        return {command: run(shutil.which("chroot"), root, *f"/bin/{command}".split(), env={}) for command in SAMPLES}

    def test_checksums(self):
        self.assertEqual(len(run("sha256sum", "--check", release_file("SHA256SUMS"), cwd=DIST).splitlines()), len(list(DIST.iterdir())) - 1)

    def test_amd64_plans_in_an_empty_root(self):
        for command, output in self.plan_in_empty_root().items():
            self.assertIn(SAMPLES[command], output)

    def test_arm64_gives_the_same_bytes(self):
        root = self.unpack("arm64")
        for command, expected in self.plan_in_empty_root().items():
            self.assertEqual(run(shutil.which("qemu-aarch64"), *f"bin/{command}".split(), cwd=root, env={"BALLAST_CONFIG": ""}), expected, command)

    def test_http_is_reported_as_missing(self):
        with self.assertRaisesRegex(AssertionError, "static builds have no HTTP client"):
            run("bin/hplan", "check", "-m", "http://127.0.0.1:1", "data/plans/moves.json", cwd=self.unpack("amd64"))

    def test_licenses_are_complete(self):
        licenses = self.unpack("amd64") / "licenses"
        names = {file.name for file in licenses.iterdir()}
        self.assertLessEqual({"glibc.txt", "libstdc++-and-libgcc.txt", "libfmt.txt", "libyaml-cpp.txt", "zlib1g.txt", "libsodium.txt", "libutfcpp.txt"}, names)
        for file in licenses.glob("*.txt"):
            self.assertLessEqual(set(re.findall(r"/usr/share/common-licenses/([\w.-]*\w)", file.read_text())), names, file.name)


class Krew(unittest.TestCase):
    def test_the_plugin_plans_against_a_control_plane(self):
        manifest, archive = release_file("ballast.yaml"), release_file("*-linux-amd64.tar.gz")
        krew = CACHE / "krew/krew"
        if not krew.exists():
            run("go", "install", "sigs.k8s.io/krew/cmd/krew@v0.4.3", env=os.environ | {"GOBIN": str(krew.parent)})
        directory = new_directory(self.addCleanup)
        environment = os.environ | {"KREW_ROOT": str(directory / "krew"), "KREW_NO_UPGRADE_CHECK": "1"}
        run(krew, "install", f"--manifest={manifest}", f"--archive={archive}", env=environment)
        run("bash", "-c", re.search(r"^ +(cp .*)", manifest.read_text(), re.MULTILINE)[1], env=environment)

        control_plane = ROOT / "tests/kubernetes/control-plane"
        run(control_plane, "up", directory / "cluster", env={"CONTROL_PLANE_TOOLS": str(CACHE / "control-plane")} | dict(os.environ))
        self.addCleanup(run, control_plane, "down", directory / "cluster")
        server = Server(directory / "cluster", directory / "krew/bin")
        server.install_crds(use_public=False)
        databases.apply(server, databases.EXAMPLES / "tidb.yaml", server.namespace("db"))
        self.assertIn("tikv pods 3 -> 5", run("kubectl", "ballast", "plan", "shop", "-n", "db", "--set", "tikv.replicas=5", env=server.environment))
        self.assertEqual(run("kubectl", "__complete", "ballast", "plan", "-n", "db", "s", env=server.environment), "shop\n:4\n")


class DockerLoad(unittest.TestCase):
    """Checks what `docker load` requires of the archive. It starts no Docker daemon."""

    def setUp(self):
        image = release_file("*-image-amd64.oci.tar")
        self.name = "ballast:" + image.name.removeprefix("ballast-").removesuffix("-image-amd64.oci.tar")
        self.archive = self.enterContext(tarfile.open(image))

    def document(self, path):
        return json.load(self.archive.extractfile(path))

    def test_the_classic_store_finds_the_name_and_the_layers(self):
        (image,) = self.document("manifest.json")
        self.assertEqual(image["RepoTags"], [self.name])
        digests = ["sha256:" + hashlib.sha256(gzip.decompress(self.archive.extractfile(layer).read())).hexdigest() for layer in image["Layers"]]
        self.assertEqual(digests, self.document(image["Config"])["rootfs"]["diff_ids"])

    def test_the_containerd_store_finds_the_name(self):
        (image,) = self.document("index.json")["manifests"]
        self.assertEqual(image["annotations"]["io.containerd.image.name"], f"docker.io/library/{self.name}")


class Image(action_test.Action):
    """Runs the tests of the gate, with the shell of each job inside the image."""

    # These test the workflow files, or start programs that are not in the image.
    test_actionlint = test_download = None

    @classmethod
    def setUpClass(cls):
        image = release_file("*-image-amd64.oci.tar")
        directory = new_directory(cls.addClassCleanup)
        run("tar", "-xf", image, "-C", directory)
        (tag,) = run("umoci", "list", "--layout", directory).split()
        run("umoci", "unpack", "--image", f"{directory}:{tag}", directory / "bundle")
        cls.root = directory / "bundle/rootfs"
        cls.variables = json.loads((directory / "bundle/config.json").read_text())["process"]["env"]

    def repository(self, files):
        directory = new_directory(self.addCleanup)
        # The mounts exist only in the namespace of one job.
        job = [f"mkdir -p {self.root}{path} && mount --rbind {path} {self.root}{path}" for path in ("/dev", directory, action_test.ACTION)]
        job.append(f'exec {shutil.which("chroot")} {self.root} /usr/bin/env -C "$PWD" {shlex.join(self.variables)} bash "$@"')
        databases.write_program(directory / "bin/bash", f'exec unshare --mount sh -ec {shlex.quote("; ".join(job))} job "$@"')
        repository = action_test.Repository(directory, {"PATH": f"{directory}/bin:{os.environ['PATH']}", "KUBECONFIG": os.devnull}, files)
        self.addCleanup(repository.close)
        return repository

    def test_the_checkout_may_belong_to_another_user(self):
        repository = self.repository(action_test.kustomization(shop=action_test.SHOP))
        run("chown", "-R", "1001", repository.origin)
        self.assertIn("VERSION_CODENAME=trixie", run("bash", "-c", "git status && cat /etc/os-release", cwd=repository.origin, env=repository.environment))


class Debian(unittest.TestCase):
    def check(self, number, codename):
        package = release_file(f"ballast_*_debian{number}_amd64.deb")
        root = new_directory(self.addCleanup) / "root"
        run("mmdebstrap", "--variant=apt", "--include=ganeti-htools", "--skip=cleanup/apt/lists", codename, root)

        def shell(command):
            return run("chroot", root, "bash", "-c", command, env=os.environ | {"LC_ALL": "C.UTF-8", "DEBIAN_FRONTEND": "noninteractive"})

        versions = "for tool in hbal hcheck hinfo hroller hscan hspace hsqueeze /usr/lib/ganeti/iallocators/hail; do $tool --version | head -n 1; done"
        before = shell(versions)
        self.assertEqual(before.count("(ganeti)"), 8, before)
        shutil.copy(package, root / "tmp")
        shell(f"apt-get install -y --no-install-recommends /tmp/{package.name} && ln -s /usr/share/ballast /data")
        self.assertEqual(shell(versions).count("Ballast"), 8)
        examples = list(check_docs.examples(ROOT / "README.md"))
        self.assertTrue(examples)
        for _, command, expected in examples:
            # A blocked plan has a status other than 0.
            output = shell(command + " || true")
            self.assertTrue(check_docs.matches([line.rstrip() for line in expected], [line.rstrip() for line in output.splitlines()]), command + "\n" + output)
        shell("apt-get remove -y ballast")
        self.assertEqual(shell(versions), before)

    def test_12(self):
        self.check(12, "bookworm")

    def test_13(self):
        self.check(13, "trixie")


if __name__ == "__main__":
    result = unittest.main(argv=[sys.argv[0], *sys.argv[2:]], verbosity=2, exit=False).result
    sys.exit(not result.wasSuccessful() or len(result.skipped) >= result.testsRun)
