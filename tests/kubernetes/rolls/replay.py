# SPDX-License-Identifier: BSD-2-Clause
"""Runs the plugin only once for each question and sequence of responses, because hundreds of rolls differ in a single call.

The cluster still receives every call that the plugin would make. At the first response that is new, the real plugin starts, gets the
responses so far, and continues on the cluster.
"""
import collections
import os
import re
import subprocess


class Step:
    """The plugin either makes a call, whose response selects the next step, or ends with a result. A new step has neither."""

    def __init__(self):
        self.call = self.result = None
        self.following = collections.defaultdict(Step)


class Replay:
    def __init__(self, directory, environment):
        self.directory, self.environment = directory, environment
        self.questions = collections.defaultdict(Step)
        self.step, self.history = None, []

    def respond(self, cluster, text, *arguments):
        if self.step:
            return self.respond_to_plugin(cluster, arguments)
        reply = cluster.respond(text, *arguments)
        return self.answer(cluster, text, arguments) if reply[0] == "plugin" and text else reply

    def answer(self, cluster, text, arguments):
        # Only the questions about the lock depend on the script's process ID, and those are never replayed.
        step, history = self.questions[arguments, re.sub(r"(?m)^(process|run) \d+", r"\1", text)], []
        while step.call:
            reply = cluster.respond("", *step.call)
            history.append((step.call, reply))
            step = step.following[reply]
        if step.result:
            return step.result

        self.step, self.history = step, history
        done = subprocess.run(["kubectl-ballast", *arguments[1:]], input=os.fsencode(text), cwd=self.directory, env=self.environment,
                              capture_output=True, check=False)
        step, self.step = self.step, None
        assert not self.history, "the plugin has made fewer calls after the same responses"
        assert done.returncode >= 0, f"the plugin has crashed: {done.stderr}"
        step.result = done.returncode, os.fsdecode(done.stderr).removesuffix("\n"), os.fsdecode(done.stdout)
        return step.result

    def respond_to_plugin(self, cluster, arguments):
        if self.history:
            call, reply = self.history.pop(0)
            assert call == arguments, "the plugin has made another call after the same responses"
            return reply
        reply = cluster.respond("", *arguments)
        self.step.call = arguments
        self.step = self.step.following[reply]
        return reply
