#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""The messages and exit statuses that Ganeti's own shell tests demand, on clusters of our own.

There is no update mode. If a row fails, Ganeti's tests fail too, so correct the program. Where Debian's htools is installed, it must
pass the same rows, which keeps the table true.
"""
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
import packaged
from allocator_request import ALLOCATION, description, request_of

TOOLS = ("hail", "hbal", "hcheck", "hinfo", "hroller", "hscan", "hspace", "hsqueeze")
POLICY = "1024,1,1024,1,1,1|128,1,512,1,1,1;8192,4,65536,4,4,4|drbd,plain,rbd|4.0|32.0"


def snapshot(nodes, instances=(), groups=("g",), cpus=8):
    """A node has 16 GiB, and is NAME[,ROLE[,GROUP[,TAG]]]. An instance is (GiB, template, primary, secondary)."""
    node_rows = []
    for node in nodes.split():
        name, role, group, tag = (*node.split(","), *("N", groups[0], "")[node.count(","):])
        free = 16384 - sum(1024 * size for size, _, primary, _ in instances if primary == name)
        disk = 500000 - sum(2048 for _, template, *hosts in instances if name in hosts and template != "rbd")
        node_rows.append(f"{name}|16384|0|{free}|500000|{disk}|{cpus}|{role}|uuid-{group}|4|{tag}|N|0|1")
    domain = "".join(nodes.split()[0].split(",")[0].partition(".")[1:])
    instance_rows = [f"vm{number}{domain}|{1024 * size}|2048|1|running|Y|{primary}|{secondary}|{template}||1|-"
                     for number, (size, template, primary, secondary) in enumerate(instances)]
    sections = [[f"{group}|uuid-{group}|preferred||" for group in groups], node_rows, instance_rows, [], [f"{owner}|{POLICY}" for owner in ("", *groups)]]
    return "\n".join("".join(f"{row}\n" for row in section) for section in sections)


RING = [(2, "drbd", "a", "b"), (2, "drbd", "b", "c"), (2, "drbd", "c", "a")]
SNAPSHOTS = {
    "even": snapshot("a,M b c", RING),
    "uneven": snapshot("a,M b c", [(2, "drbd", "a", "b")] * 3),
    "empty": snapshot("a,M b c"),
    "no-master": snapshot("a b c", RING),
    "two-masters": snapshot("a,M b,M c", RING),
    "two-groups": snapshot("a,M b c", RING, groups=("g", "h")),
    "split": snapshot("a,M b c d,N,h e,N,h", [(2, "drbd", "a", "d"), *[(2, "drbd", "a", "b")] * 3], groups=("g", "h")),
    "tight": snapshot("a,M b c", [(6, "drbd", "a", "b")] * 2 + [(6, "drbd", "b", "c")]),
    "tight-group": snapshot("a,M b c d,N,h e,N,h", [(6, "drbd", "a", "b")] * 2 + [(6, "drbd", "b", "c")], groups=("g", "h")),
    "pair": snapshot("a,M b", [(2, "drbd", "a", "b")]),
    "local": snapshot("a,M b", [(2, "plain", "a", ""), (2, "plain", "b", "")]),
    "busy-cpus": snapshot("a,M b", [(1, "drbd", "a", "b")] * 10 + [(1, "drbd", "b", "a")] * 4, cpus=1),
    # The large instance of c fits on no other node.
    "shared": snapshot("a,M b c", [(4, "rbd", "a", "")] * 2 + [(4, "rbd", "b", "")] * 2 + [(10, "rbd", "c", "")]),
    "idle": snapshot("a,M b c d", [(1, "rbd", name, "") for name in "abcd"]),
    "standby": snapshot("a,M b c,Y,g,htools:standby:auto", [(4, "rbd", name, "") for name in "aaabbb"] + [(3, "rbd", name, "") for name in "ab"]),
    "domain": snapshot("a.example.org,M b.example.org", [(2, "drbd", "a.example.org", "b.example.org")]),
    "unknown-node": snapshot("a,M b", [(2, "drbd", "gone", "b")]),
    "lost-memory": snapshot("a,M b").replace("b|16384|0|16384|500000|500000", "b|16384|0|9000|500000|400000"),
}


def exclusive(document):
    for node in document["nodes"].values():
        node["ndparams"]["exclusive_storage"] = True
    return document


TAGGED = request_of(SNAPSHOTS["local"], ALLOCATION | description("plain", 1024, 2048) | {"required_nodes": 1, "tags": ["web:a"]})
TAGGED["cluster_tags"] = ["htools:iextags:web"]
for instance in TAGGED["instances"].values():
    instance["tags"] = ["web:a"]
EVACUATION = {"type": "node-evacuate", "instances": ["vm0"], "evac_mode": "secondary-only"}
RELOCATION = {"type": "relocate", "name": "vm0", "required_nodes": 1, "relocate_from": ["b"], "disk_space_total": 2048}
REQUESTS = {
    "allocate": request_of(SNAPSHOTS["even"], ALLOCATION),
    "large-disk": request_of(SNAPSHOTS["even"], ALLOCATION | description("drbd", 1024, 99999)),
    "exclusive": exclusive(request_of(SNAPSHOTS["empty"], ALLOCATION)),
    "stopped": request_of(SNAPSHOTS["even"].replace("running", "ADMIN_down"), ALLOCATION),
    "groups": request_of(SNAPSHOTS["split"].replace("|a|d|", "|a|c|"), ALLOCATION),
    "tagged": TAGGED,
    "relocate": request_of(SNAPSHOTS["even"], RELOCATION),
    "nameless": request_of(SNAPSHOTS["even"], RELOCATION | {"name": 7}),
    "evacuate": request_of(SNAPSHOTS["even"], EVACUATION),
    "evacuate-exclusive": exclusive(request_of(SNAPSHOTS["even"], EVACUATION)),
    "secondary": request_of(SNAPSHOTS["local"], {"type": "allocate-secondary", "name": "vm0"}),
}

# Each row has a shell command, its exit status, and the regular expressions that its output and its errors must contain.
ROWS = [
    *((f"{tool} {option}", 0, ".", "") for tool in TOOLS for option in ("--version", "--help", "--help-completion")),
    *((f"{tool} --no-such-option", 2, "", "") for tool in TOOLS),
    *((f"{tool} stray", 1, "", r"\AError: This program doesn't take any arguments\.\n\Z") for tool in ("hbal", "hcheck", "hinfo", "hroller", "hspace")),
    *((tool, 1, "", "") for tool in ("hail", "hbal", "hinfo", "hroller", "hspace")),

    ("hbal -t /dev/null -m localhost", 1, "", r"\AError: Only one of the rapi, luxi, and data files options should be given\.\n\Z"),
    *((f"{tool} -t unknown-node", 1, "", "Unknown node 'gone' for instance vm0") for tool in ("hbal", "hinfo", "hspace")),
    *((f"{tool} -t lost-memory", 0, "", "node b is missing .* ram and .* disk") for tool in ("hbal", "hinfo")),
    *((f"{tool} -t domain -v -v", 0, r"Stripping common suffix of '\.example\.org' from names", "") for tool in ("hbal", "hinfo")),

    ("hail /dev/null", 1, "", "Invalid JSON"),
    ("echo '[]' | hail -", 1, "", "Unable to read JSObject"),
    ("echo '{}' | hail -", 1, "", "key 'request' not found"),
    ("""echo '{"request": 0}' | hail -""", 1, "", "key 'request'"),
    ("hail nameless", 1, "", "key 'name': Unable to read String"),
    ("hail allocate", 0, r'"success":true,.*successes 6, failures 0.*,"result":\["[abc]","[abc]"\]', ""),
    ("hail --restrict-allocation-to a,b allocate", 0, r'successes 2,.*"result":\["[ab]","[ab]"\]', ""),
    ("hail --simu p,8,8T,16g,16 allocate", 0, '"success":true,', ""),
    ("hail -t uneven allocate", 0, '"success":true,', ""),
    ("hail groups", 0, '"success":true,"info":"Request successful: Selected group: [gh],', ""),
    ("hail large-disk", 0, '"success":false,.*FailDisk: 6', ""),
    ("hail exclusive", 0, '"success":false,.*FailSpindles: 6"', ""),
    ("hail tagged", 0, '"success":false,.*FailTags: 2', ""),
    ("hail --ignore-soft-errors tagged", 0, '"success":true', ""),
    ("hail relocate", 0, r'"success":true,.*,"result":\["c"\]', ""),
    ("hail secondary", 0, 'successes 1, failures 0.*"result":"b"', ""),
    ("hail evacuate", 0, '"success":true,"info":"Request successful: 0 instances failed to move and 1 were moved successfully"', ""),
    ("hail evacuate-exclusive", 0, '"success":true,"info":"Request successful: 1 instances failed to move and 0 were moved successfully",.*FailSpindles', ""),
    ("hail -v -v stopped", 0, "", "runSt = StatusDown"),
    ("hail -v -v -v -p allocate -S s >/dev/null && ! diff -q s.pre-ialloc s.post-ialloc", 0, "differ", ""),

    ("hbal --priority=abc", 1, "", "Unknown priority"),
    ("hbal -t uneven -X", 1, "", r"\AError: hbal: Execution of commands possible only on LUXI\n\Z"),
    ("hbal -t uneven -C --prio low", 0, "(?s)Cluster score improved from .* to .*Solution length=[1-9].*gnt-instance (failover|migrate|replace-disks)", ""),
    ("hbal -t uneven -Ccommands >/dev/null && cat commands", 0, "gnt-instance (failover|migrate|replace-disks)", ""),
    ("hbal -t uneven -C --min-gain 10000 --min-gain-limit 10000", 0, "No solution found", ""),
    ("hbal -t uneven -S s >/dev/null && hbal -t s.balanced", 0, "Nothing to do, exiting|No solution found", ""),
    ("hbal -t uneven -S s >/dev/null && hbal -t s.original -S again >/dev/null && diff s.original again.original", 0, r"\A\Z", ""),
    ("hbal -t idle --ignore-dynu", 0, "Cluster is already well balanced", ""),
    ("hbal -t uneven --print-nodes=name,pcnt", 0, "", "Final cluster status:\n Name pcnt\n a       1\n b       1\n c       1"),
    ("hbal -t tight", 0, r"Initial check done: 1 bad nodes, 3 bad instances\.", ""),
    ("hbal -t tight", 0, r"Cluster is not N\+1 happy, continuing but no guarantee that the cluster will end N\+1 happy\.", r"\A\Z"),
    ("hbal -t busy-cpus", 0, "(?s)(?=.*Solution length=0)(?=.*consider using the --ignore-soft-errors option)", ""),
    ("hbal -t busy-cpus --ignore-soft-errors", 0, "Solution length=[1-9]", ""),
    ("hbal -t shared --ignore-dynu -O c", 0, "No solution found", ""),
    ("hbal -t uneven --evac-mode -O a", 0, r"vm. a:b => b:c +[\d.]+ a=f r:c", ""),
    ("hbal -t two-groups -G h", 0, "Group size 0 nodes, 0 instances", ""),
    ("hbal -t two-groups -G nowhere", 1, "", ""),
    ("hbal -t split", 1, "", "Found multiple node groups"),
    ("hbal -t split -G g -O a -v", 0, "Cluster score improved", "Found instances belonging to multiple node groups:"),
    *((f"hbal -t even --{option}-instances nobody", 1, "", "Unknown instance") for option in ("exclude", "select")),
    ("echo a >loads; hbal -t even -U loads", 1, "", "Cannot parse line"),
    ("echo vm0 cpu 1 1 1 >loads; hbal -t even -U loads", 1, "", "cannot parse string 'cpu'"),
    ("echo nobody 2 2 2 2 >loads; hbal -t even -U loads", 0, "", ""),

    ("hcheck -t even", 0, r"No need to rebalance cluster, no problems found\.", ""),
    ("hcheck -t even --machine-readable", 0, "(?s)HCHECK_INIT_CLUSTER_NEED_REBALANCE=0.*HCHECK_OK=1", ""),
    ("hcheck -t tight", 1, r"Cluster needs rebalancing\.", ""),
    ("hcheck -t tight --no-simulation", 0, r"Running in no-simulation mode\.", ""),
    ("hcheck -t shared", 1, "(?s)Nodes not directly evacuateable: 1.*Cluster is not healthy: True", ""),
    ("hcheck -t shared --machine-readable", 1, "(?s)HCHECK_INIT_CLUSTER_GN1_FAIL=1.*HCHECK_INIT_CLUSTER_NEED_REBALANCE=1", ""),
    ("hcheck -t shared --no-capacity-checks", 0, "Cluster is not healthy: False", ""),

    ("hroller -t no-master", 1, "", "Error: No master node found"),
    ("hroller -f -t two-masters", 1, "", "Error: Found more than one master node"),
    ("hroller --skip-non-redundant -t local", 1, "", r"\AError: Cannot create node graph\n\Z"),
    ("hroller --full-evacuation -t pair", 1, "", r"\AError: Not enough capacity to move secondaries\n\Z"),
    ("hroller --no-headers -t even", 0, r"\A[bc]\n[bc]\na\n\Z", ""),
    ("hroller --no-headers --ignore-non-redundant -t local", 0, r"\Ab,a\n\Z", ""),
    ("hroller --no-headers --full-evacuation --one-step-only --print-moves -t even", 0, r"\A[abc]\n(  vm. [abc] [abc]\n)+\Z", ""),

    ("hspace --simu p,4,8T,64g,16 --machine-readable --disk-template drbd -l 8", 0, "(?m)^HTS_OK=1$", ""),
    ("hspace -t empty --machine-readable --no-capacity-checks >shell && . ./shell && "
     "echo $HTS_TSPEC / $HTS_ALLOC_INSTANCES $HTS_TRL_INST_CNT $HTS_TRL_SPN_FREE $HTS_FIN_SPN_FREE", 0, r"\A8192,65536,4,4=\d+ .*/( \d+){4}\n", ""),
    ("hspace -t empty -pname,pcnt", 0, "", "Tiered allocation status:\n Name pcnt\n a "),
    ("hspace -t tight-group -v -v -v", 0, " 0 instances allocated", r'Bad groups: \["g"\]'),
    ("hspace -t tight-group --independent-groups", 0, r" [1-9]\d* instances allocated", ""),
    ("hspace -t tight --accept-existing", 0, r" [1-9]\d* instances allocated", ""),

    ("hsqueeze -v -t idle", 0, "Offline candidates: [bcd],[bcd],[bcd]", ""),
    ("hsqueeze --no-headers -t idle", 0, r"\A([bcd]\n)+\Z", ""),
    ("hsqueeze -t idle -C", 0, "(?s)gnt-instance migrate -f -n . vm.*gnt-node add-tags . htools:standby:auto.*gnt-node power -f off .", ""),
    ("hsqueeze -v -t standby --minimal-resources=2", 0, "Online candidates: c", ""),
    ("hsqueeze -t standby --minimal-resources=2 -C", 0, "(?s)gnt-node power -f on c.*gnt-instance migrate -f -n c vm", ""),
    ("hsqueeze -t standby --minimal-resources=0", 0, "No action", ""),
    ("hsqueeze -v -t standby --minimal-resources=90 --target-resources=99", 0, "will not yield enough capacity", ""),
]


class Contract(unittest.TestCase):
    def check_rows(self, program):
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name, text in (SNAPSHOTS | {name: json.dumps(request) for name, request in REQUESTS.items()}).items():
            (directory / name).write_text(text)
        (directory / "bin").mkdir()
        for tool in TOOLS:
            (directory / "bin" / tool).symlink_to(program)
        # Without a source, the tools look for a master below this directory, and not for one of this machine.
        environment = harness.environment({"PATH": f"{directory}/bin{os.pathsep}{os.defpath}", "GANETI_ROOTDIR": str(directory)})

        for command, status, output, errors in ROWS:
            with self.subTest(command):
                done = subprocess.run(["sh", "-c", command], cwd=directory, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                                      check=False)
                self.assertEqual(done.returncode, status, done.stdout + done.stderr)
                for text, pattern in ((done.stdout, output), (done.stderr, errors)):
                    if pattern:
                        self.assertRegex(text, pattern)

    def test_ballast(self):
        self.check_rows(harness.program("htools"))

    @unittest.skipUnless(packaged.htools().is_file(), "Debian's htools is not installed")
    def test_htools(self):
        self.check_rows(packaged.htools())


if __name__ == "__main__":
    harness.main()
