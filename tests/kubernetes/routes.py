# SPDX-License-Identifier: BSD-2-Clause
"""Follows the route that the plugin prints for a rejected edit, under a running operator."""
import json
import shlex


class Route:
    def __init__(self, server, directory, cluster, assignments):
        """`cluster` has the plugin's arguments that select it."""
        self.server, self.directory, self.cluster = server, directory, cluster
        rejected = self.ask("kubectl", "ballast", "plan", *cluster, *(f"--set={assignment}" for assignment in assignments), "--stages", directory / "stages")
        assert "route" in rejected, rejected["assessment"]
        self.command = rejected["route"]["command"]
        self.stages = self.ask(*shlex.split(self.command), "--save-plan", directory / "route.json")["stages"]
        self.files = sorted((directory / "stages").glob("*.yaml"))
        assert len(self.files) == len(self.stages) > 1

    def ask(self, *command, statuses=(0, 3)):
        done = self.server.run(*command, "--json")
        assert done.returncode in statuses, done.stdout + done.stderr
        return json.loads(done.stdout)

    def check(self, applied, state):
        """Returns how `hplan check` differs from this progress. It must accept the cluster between two stages."""
        inputs = self.directory / f"stage-{applied}-{state}"
        self.ask("kubectl", "ballast", "plan", *self.cluster, "--save", inputs)
        done = self.server.run("hplan", "check", self.directory / "route.json", "--current", inputs, "--json")
        expected = {"applied": applied, "count": len(self.stages), "state": state, "next_may_start": state == "finished" and applied < len(self.stages)}
        found = json.loads(done.stdout).get("stage")

        # A store that is still starting does not count, so a later stage that needs it is blocked until then.
        statuses = (0, 3) if state == "running" else (0,)
        if done.returncode in statuses and found == expected:
            return []
        return [f"hplan check exits with {done.returncode} and reports {found}; expected {expected}"]
