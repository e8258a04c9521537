#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""-X under the job filters of gnt-filter(8). Usage: job_filters.py --bin DIR [TEST...]"""
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from fake_master import FakeMaster, JobFailure
from master_test import MasterTest, main

REASON = 'change "4711"'
QUERIES = {"OP_INSTANCE_QUERY_DATA", "OP_NODE_QUERY_STORAGE"}


class FilteredMaster(FakeMaster):
    """Cancels the jobs that `rejects` selects, as the action REJECT does."""

    def __init__(self, rejects, group="xenvg"):
        super().__init__({f"n{i}": {"xenvg": 204800, "ssd": 102400} for i in range(1, 6)})
        self.rejects = rejects
        for i in range(4):
            self.add(f"db{i}", "drbd", ["n1", "n2"], [(4096, group)], memory=4096)

    def run_job(self, opcodes):
        if not any(map(self.rejects, opcodes)):
            return super().run_job(opcodes)
        self.jobs[len(self.jobs) + 1] = ["canceled", [None] * len(opcodes)]
        self.opcodes[len(self.jobs)] = opcodes
        return len(self.jobs)


class Filters(MasterTest):
    def test_every_job_has_the_reason_and_the_priority(self):
        for tool in ("hbal", "hsqueeze"):
            master = FilteredMaster(lambda opcode: REASON not in [text for _, text, _ in opcode["reason"]], "ssd")
            self.succeed(tool, "-X", f"--reason={REASON}", "--priority=high", master=master)
            opcodes = [opcode for job in master.opcodes.values() for opcode in job]
            self.assertEqual({(opcode["priority"], *opcode["reason"][0][:2]) for opcode in opcodes}, {(-10, tool, REASON)})
            self.assertLess(QUERIES, {opcode["OP_ID"] for opcode in opcodes})

    def test_rejected_query_stops_the_run_before_a_move(self):
        master = FilteredMaster(lambda opcode: opcode["OP_ID"] in QUERIES)
        done = self.run_tool("hbal", "-X", master=master)
        self.assertEqual((done.returncode, master.sets), (1, []))
        self.assertIn("gnt-filter list", done.stderr)
        self.assertNotIn("not in sync", done.stderr)

    def test_failed_query_says_nothing_about_the_mirrors(self):
        def fail(_):
            raise JobFailure("no answer")

        master = FilteredMaster(lambda _: False)
        master.op_instance_query_data = fail
        done = self.run_tool("hbal", "-X", master=master)
        self.assertEqual(done.returncode, 1)
        self.assertRegex(done.stderr, "could not be checked:\n.*no answer")
        self.assertNotIn("not in sync", done.stderr)


if __name__ == "__main__":
    main()
