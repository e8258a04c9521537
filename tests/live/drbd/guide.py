# SPDX-License-Identifier: BSD-2-Clause
"""The setup section of docs/ganeti.md, run as it is written there, and followed by a master failover."""
import pathlib
import re
import subprocess
import tempfile
import textwrap

from .cluster import CANDIDATES, NODES, STORAGE_FILE, require, say

GUIDE = pathlib.Path(__file__).resolve().parents[3] / "docs/ganeti.md"
REFRESH = "/etc/cron.daily/ballast-storage"
SNAPSHOT = pathlib.PurePath(STORAGE_FILE)


def shell_blocks():
    """The commands that install the package, those that replace it, and those to run on the master."""
    section = GUIDE.read_text().split("\n## Set up ")[1].split("\n## ")[0]
    blocks = [textwrap.dedent(block) for block in re.findall(r"^ *```sh\n(.*?)^ *```", section, re.S | re.M)]
    return blocks[0], blocks[1], "".join(blocks[2:])


def uninstall(cluster):
    cluster.on_each("dpkg --purge ballast && rm -rf ballast_*.deb /usr/local/bin/h* /usr/local/lib/ganeti", CANDIDATES)
    cluster.on_each(f"rm -rf /var/lib/ballast {REFRESH}", NODES)
    cluster.must("gnt-cluster modify --default-iallocator-params ''")


def install_programs(cluster, programs, nodes):
    """Does what scripts/install does with the programs, because the nodes have no compiler."""
    with tempfile.TemporaryDirectory() as directory:
        for component in ("ganeti", "runtime"):
            subprocess.run(["cmake", "--install", programs.parent, "--prefix", directory, "--strip", "--component", component],
                           stdout=subprocess.DEVNULL, check=True)
        for node in nodes:
            cluster.control("copy", node, "/usr/local", *pathlib.Path(directory).iterdir())
    cluster.on_each("set -e\n" + shell_blocks()[1], nodes)


def install_package(cluster, programs, nodes):
    """Packages the build that the programs are in. Compression would only cost time."""
    with tempfile.TemporaryDirectory() as directory:
        done = subprocess.run(["cpack", "-B", directory, "-D", "CPACK_COMPONENTS_ALL=common;beside_ganeti;runtime;debian",
                               "-D", "CPACK_DEBIAN_COMPRESSION_TYPE=none"], cwd=programs.parent, capture_output=True, text=True, check=False)
        require(done.returncode == 0, f"cpack failed in {programs.parent}:\n{done.stdout}{done.stderr}")
        for node in nodes:
            cluster.control("copy", node, "/root", *pathlib.Path(directory).glob("ballast_*.deb"))
    cluster.on_each("set -e\n" + shell_blocks()[0], nodes)


def prepare(cluster, programs):
    """Sets Ballast up on the master alone, which is enough for the other scenarios."""
    install_programs(cluster, programs, [cluster.master])
    cluster.must(f"mkdir -p {SNAPSHOT.parent} && hscan -L --storage -d {SNAPSHOT.parent}")


def require_known_groups(cluster):
    free = cluster.require_true_free_space()
    # Only hail's own check can reject this disk with the name of the unit: it fits in the default volume group of every node.
    too_large = max(mib for (_, group), mib in free.items() if group == "ssd") + 4
    done = cluster.add_instance("large", f"--no-install -t plain --disk 0:size={too_large},vg=ssd")
    require(done.status != 0 and "iallocator 'hail'" in done.output and "lvm-vg/ssd" in done.output, f"hail does not know ssd:\n{done}")
    done = cluster.add_instance("small", "--no-install -t plain --disk 0:size=64,vg=ssd")
    require(done.status == 0, str(done))


def require_nightly_refresh(cluster):
    """A volume that Ganeti does not know makes the snapshot stale, until the job has run with the environment of cron."""
    cluster.must("lvcreate -qy -Zn -L 200 -n foreign ssd", 2)
    before = cluster.must(f"cat {SNAPSHOT}")
    printed = cluster.on_each("env -i PATH=/usr/bin:/bin HOME=/root run-parts --regex '^ballast' /etc/cron.daily", NODES)
    require(not any(printed.values()), f"cron would send mail: {printed}")
    copies = set(cluster.on_each(f"cat {SNAPSHOT}", NODES).values())
    require(len(copies) == 1 and before not in copies, "the nightly job did not give every node a new snapshot")
    cluster.require_true_free_space()


def follow(install, cluster, programs, _random):
    cluster.clear()
    uninstall(cluster)
    install(cluster, programs, CANDIDATES)
    cluster.must("set -e\n" + shell_blocks()[2])
    say(f"set up on node{cluster.master}")
    done = cluster.add_instance("first", "--no-install -t plain --disk 0:size=100,vg=ssd")
    require(done.status == 0, str(done))
    cluster.fail_master_over()
    require_known_groups(cluster)
    say(f"after the failover to node{cluster.master}, hbal and hail know the volume groups")
    require_nightly_refresh(cluster)
    say("the nightly job refreshes the snapshot on every node")
