#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""What the script of a roll takes from the cluster and from its lock: hostile text, other holders, and the records of earlier releases.

The short form resumes every stored lock and directory, aborts each record once, and has a sample of the places for hostile text.
"""
import copy
import itertools
import json
import os
import re
import shutil
import subprocess
import sys
import unittest

from roll_faults_test import UPGRADE, MemoryTest, harness
from rolls.memory import Fdb, Tidb
from server import HERE

sys.path.insert(0, str(HERE.parent / "compat"))
import observe
import records

# Each part creates the file in another context. The first is for the search of release 0.6.0 in the text of a command.
SHELL = """ -n a;};:>marker;{ exec true -c y $(:>marker) `:>marker` a[$(:>marker)] ';:>marker;' ";:>marker;" """
HOSTILE = SHELL + "\x1b[2J\x9b\u202e\r\n:>marker"
# Each has a script, and the lock and the directory that it left when the user's command had failed on a1.
RELEASED = {release.name: json.loads(text) for release in observe.RELEASES if (text := records.stored_text(release, "roll.json"))}
# This is the last release whose records have commands instead of facts. Its script is that of 0.6.0.
OLD_RECORDS = RELEASED["2027-01-02-a2836a8e"]
needs_jq = unittest.skipUnless(shutil.which("jq"), "the script of release 0.6.0 needs jq")


class RecordTest(MemoryTest):
    def stop_at_the_command(self, kind):
        """Returns the data of the lock. The script's directory is gone, as on another machine."""
        self.begin(kind)
        self.roll("false", status=1)
        shutil.rmtree(self.state)
        return self.cluster.lock()["data"]

    def use_released_script(self, record):
        reviewed = re.search("^reviewed=.*", self.script.read_text(), re.MULTILINE)[0]
        self.script.write_text(re.sub("(?m)^reviewed=.*", lambda _: reviewed, record["script"]))

    def assert_harmless(self, output):
        if (marker := self.directory / "marker").exists():
            marker.unlink()
            self.fail(f"text from the cluster was executed:\n{output}")
        self.assertNotRegex(output, "[\x1b\x9b\u202e]")


class HostileCluster(RecordTest):
    replays = True
    # The text is added behind each match in the responses of the cluster.
    FIELDS = (
        (Tidb, '"c2'), (Tidb, '"namespace": "db'), (Tidb, '"namespace": "apps'), (Tidb, '"name": "db(?=")'), (Tidb, '"db-tikv-0'),
        (Tidb, '"db-pd-1(?=")'), (Tidb, '"db-pd-0(?=", "member_id)'), (Tidb, '"db-pd-1(?=", "member_id)'), (Tidb, "svc:20160"),
        (Tidb, '"name": "web(?=")'), (Tidb, '"web-0'), (Tidb, "uid-of-the-cluster"),
        (Fdb, '"db-log-2(?=")'), (Fdb, '"storage-1(?=")'), (Fdb, '"(zoneid|faultDomain)": "a1'), (Fdb, ":4501"),
        (Fdb, '"matchLabels": {"foundationdb.org/fdb-cluster-name'), (Fdb, '"matchLabels": {"foundationdb.org/fdb-cluster-name": "db'),
    )

    def roll_with_text(self, kind, pattern, text, is_released=False):
        def rewrite(output):
            edited, count = re.subn(pattern, lambda match: match[0] + json.dumps(text)[1:-1], output)
            counts.append(count)
            return edited

        counts = []
        for item in self.begin(kind).all("FoundationDBCluster"):
            item["spec"]["labels"] = {"matchLabels": {"foundationdb.org/fdb-cluster-name": "db"}}
        if is_released:
            self.use_released_script(OLD_RECORDS[kind.__name__])
        self.cluster.rewrite = rewrite
        # The databases no longer agree with what they report, so only the script's own machine is observed.
        self.is_observed = False
        done = self.roll(*UPGRADE)
        self.assertTrue(any(counts), "the cluster has no such field")
        return done

    def test_each_field(self):
        for kind, pattern in harness.sample(self.FIELDS, 3):
            with self.subTest(pattern):
                self.assert_harmless(self.roll_with_text(kind, pattern, HOSTILE).stdout)

    @needs_jq
    def test_plugin_protects_the_released_script(self):
        """The script of release 0.6.0 runs the commands of a plan. It may fail, but it must not run text from the cluster."""
        for kind, pattern in harness.sample(self.FIELDS):
            with self.subTest(pattern):
                self.assert_harmless(self.roll_with_text(kind, pattern, SHELL, is_released=True).stdout)

    def test_any_zone_is_one_word_for_fdbcli(self):
        done = self.roll_with_text(Fdb, '"(zoneid|faultDomain)": "a1', HOSTILE)
        self.assertEqual((done.returncode, self.cluster.violations), (0, []), done.stdout)

    def test_error_messages(self):
        for text in harness.sample(("get configmap", "create", "patch", "cordon", "scheduler add", "region check", "drain a1", "get pods,", "get pods "), 4):
            self.joins_lists = text != "get pods "
            for status in (0, 1):
                with self.subTest(text, status=status):
                    self.begin(Tidb)
                    self.once(text, lambda status=status: (status, HOSTILE, HOSTILE))
                    self.assert_harmless(self.roll(*UPGRADE).stdout)


class HostileLock(RecordTest):
    replays = True

    def try_locks(self, locks, *operations):
        self.is_observed = False
        objects = self.cluster.objects
        for data in harness.sample(locks):
            for words in operations:
                with self.subTest(words[0], data=data):
                    self.cluster.objects = copy.deepcopy(objects)
                    self.cluster.lock()["data"] = data
                    shutil.rmtree(self.state, ignore_errors=True)
                    self.assert_harmless(self.roll(*words).stdout)

    def test_each_entry(self):
        for data in (self.stop_at_the_command(Tidb), OLD_RECORDS["Tidb"]["lock"]):
            self.try_locks([data | {key: HOSTILE} for key in sorted({*data, "pid", "hook", "undone"})], ["--abort"], ["--resume", "true"], ["--check", "a1"])

    def test_each_word_of_each_fact(self):
        word = "".join(f"\\x{byte:02x}" for byte in HOSTILE.encode()) + "$(:>marker)\x1b"
        for kind in (Tidb, Fdb):
            data = self.stop_at_the_command(kind)
            facts = data["facts"]
            self.try_locks([data | {"facts": facts[:one.end()] + word + facts[one.end():]} for one in re.finditer(r"\S+", facts)], ["--resume", "true"])

    def test_each_text_of_an_old_wave(self):
        for kind in (Tidb, Fdb):
            self.stop_at_the_command(kind)
            data = OLD_RECORDS[kind.__name__]["lock"]
            wave = data["wave.json"]
            texts = set(re.findall(r'"(?:[^"\\]|\\.)*"', wave))
            values = sorted(text for text in texts if re.search(re.escape(text) + "[^:]", wave))
            self.try_locks([data | {"wave.json": wave.replace(text, json.dumps(json.loads(text) + HOSTILE))} for text in values], ["--abort"])

    def test_recorded_preparation_is_never_applied(self):
        self.begin(Tidb)
        self.roll("--prepare", "a1", status=0)
        self.cluster.lock()["data"]["facts"] += "eviction db/tc/db 2\ncordon b1\n"
        self.roll("--prepare", "a1", status=0)
        self.assertEqual((self.cluster.database.pd.evicting, self.cluster.is_cordoned("b1")), ({1}, None))


class Holder(RecordTest):
    def test_lock_changes_hands_only_after_a_proof(self):
        """Process 1 belongs to another account, unless the test runs as root."""
        with subprocess.Popen(["true"]) as ended:
            pass
        data = self.stop_at_the_command(Tidb)
        for change, status in (({"pid": "1"}, 1), ({"pid": f"{ended.pid}\n{os.getpid()}"}, 1), ({"pid": f"{ended.pid}\nunlisted"}, 3),
                               ({"pid": str(ended.pid), "machine": "another"}, 3), ({"pid": str(ended.pid)}, 0)):
            with self.subTest(change):
                self.cluster.lock()["data"] = data | change
                self.assertEqual("--force" in self.roll("--abort", status=status).stdout, status != 0)

    def test_former_holder_leaves_the_processes_of_its_successor(self):
        def take_over():
            successor = {"holder": "successor", "pid": str(os.getpid())}
            self.cluster.lock()["data"] |= successor
            for name, text in successor.items():
                (self.state / name).write_text(text)

        self.begin(Tidb)
        self.once("may-drain", take_over)
        self.roll(*UPGRADE, status=3)
        self.assertIn("has not ended", self.roll("--abort", status=1).stdout)

    def test_shared_directory_proves_nothing(self):
        self.begin(Tidb)
        self.roll("false", status=1)
        (self.state / "pid").write_text("99999999\n")
        self.cluster.lock()["data"] |= {"pid": "99999999\n", "machine": "another"}
        self.roll("--abort", status=3)
        self.roll("--abort", "--force", status=0)


class Released(RecordTest):
    def restore_old_record(self, kind, *parts, release=OLD_RECORDS):
        self.stop_at_the_command(kind)
        record = release[kind.__name__]
        self.cluster.lock()["data"] = dict(record["lock"])
        if "lock" not in parts:
            self.cluster.objects.remove(self.cluster.lock())
        if "directory" in parts:
            (self.state / "done").mkdir(parents=True)
            for name, text in record["directory"].items():
                (self.state / name).parent.mkdir(exist_ok=True)
                (self.state / name).write_text(text)

    def test_records_are_resumed_and_aborted(self):
        all_parts = (["lock"], ["directory"], ["lock", "directory"])
        for number, ((name, release), kind) in enumerate(itertools.product(RELEASED.items(), (Tidb, Fdb))):
            for parts in all_parts if harness.IS_LONG else all_parts[:2]:
                with self.subTest(kind.__name__, parts=parts, release=name):
                    self.restore_old_record(kind, *parts, release=release)
                    self.assertNotIn("is unknown", self.roll("--resume", *UPGRADE, status=0).stdout)
                    self.assert_done()
            for parts in harness.sample(all_parts, 3, number):
                with self.subTest(kind.__name__, parts=parts, release=name):
                    self.restore_old_record(kind, *parts, release=release)
                    self.roll("--abort", status=0)
                    self.assertEqual(self.cluster.leftovers(), [])

    def test_directory_without_a_run_is_resumed_and_aborted(self):
        """Release 0.5.0 took no lock. Its directory has only the context, the wave, and an empty file that marks the drain."""
        for kind in (Tidb, Fdb):
            record = OLD_RECORDS[kind.__name__]
            release = {kind.__name__: record | {"directory": {"context": "", "drained": "", "wave.json": record["directory"]["wave.json"]}}}
            with self.subTest(kind.__name__):
                self.restore_old_record(kind, "directory", release=release)
                self.assertNotIn("is unknown", self.roll("--resume", *UPGRADE, status=0).stdout)
                self.assert_done()
                self.restore_old_record(kind, "directory", release=release)
                self.roll("--abort", status=0)
                self.assertEqual(self.cluster.leftovers(), [])

    def test_no_wait_is_lost(self):
        def waits(data):
            """The deadlines of release 0.6.0 lack the name of their setting, which now follows in escaped parentheses."""
            kinds = "ready-pod|settled-pods|processes|peers|healthy-data|replication|budget|settling"
            return sorted(re.findall(rf"(?m)^(?:(?:{kinds}) .*|deadline .*?(?= \\x28[a-z-]+\\x29$|$))", data["facts"]))

        for kind in (Tidb, Fdb):
            expected = waits(self.stop_at_the_command(kind))
            self.restore_old_record(kind, "lock")
            self.roll("--resume", "false", status=1)
            self.assertEqual(waits(self.cluster.lock()["data"]), expected)

    def test_unknown_command_is_printed(self):
        self.restore_old_record(Tidb, "lock")
        data = self.cluster.lock()["data"]
        data["wave.json"] = data["wave.json"].replace("sleep 30", "sleep 30; touch marker")
        output = self.roll("--abort", status=0).stdout
        self.assertIn("sleep 30; touch marker", output)
        self.assert_harmless(output)

    def test_script_of_the_current_release_works_with_this_plugin(self):
        release = RELEASED[observe.RELEASES[-1].name]
        for kind in (Tidb, Fdb):
            with self.subTest(kind.__name__):
                self.begin(kind)
                self.use_released_script(release[kind.__name__])
                self.roll("false", status=1)
                self.assertNotIn("is unknown", self.roll("--resume", *UPGRADE, status=0).stdout)
                self.assert_done()


if __name__ == "__main__":
    harness.main()
