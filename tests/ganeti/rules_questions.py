# SPDX-License-Identifier: BSD-2-Clause
"""The cells of rules_matrix.py for what is asked before money is spent: losses, nodes that leave, added nodes, tiers, forecasts, and the
health of a cluster, each under one rule, as text, document and page. Each method yields what is wrong.
"""
import html
import json
import re

from admin_rules import World
from rules_cluster import DISK, MEMORY, OWN, PRICED

ADDED = f"--add-node=default,1,{DISK},{MEMORY},16,64"
SIZES = ["--disk-template=drbd", "--standard-alloc=10g,2g,1", "--tiered-alloc=20g,4g,1"]


class Questions:
    def __init__(self, matrix, cell, rule, source, text):
        self.matrix, self.cell, self.rule, self.source, self.text = matrix, cell, rule, source, text
        self.rules = source[2:]  # without the snapshot

    def ask_all(self):
        for question in (self.health, self.losses, self.each, self.most, self.leave, self.tier, self.added, self.forecast, self.why_full,
                         self.state_of_record):
            name = (*self.cell, "question", question.__name__)
            if self.matrix.wants(*name):
                self.matrix.cells += 1
                for why in question():
                    self.matrix.fault(name, why)

    def document(self, tool, *words):
        return json.loads(self.matrix.run(tool, *words, "--json").stdout)

    def rows(self, table, tool, *words):
        return self.document(tool, *words)["tables"].get(table, [])

    def named_in_all_forms(self, tool, *words):
        """Beside a node: the options that a document repeats do not count."""
        for form in ("text", "json", "html"):
            said = html.unescape(self.matrix.run(tool, *words, "--format", form).stdout)
            if not re.search(f"({self.rule.told})[^\n<]* (on|to) n\\d| on n\\d, [^\n<]*\\((--)?({self.rule.told})", said):
                yield f"{tool} {' '.join(words)}: the {form} does not name the rule"

    def health(self):
        is_broken = self.rule.name == "apart"
        if self.matrix.run("hcheck", *self.source).returncode != int(is_broken):
            yield "the exit status does not tell whether a rule is broken"
        if is_broken:
            yield from self.named_in_all_forms("hcheck", *self.source)
            if {row["stage"] for row in self.rows("broken_rules", "hcheck", *self.source)} != {"initial"}:
                yield "the simulation does not mend what hbal mends"

    def affected(self, *losses, source=None):
        return self.rows("affected_instances", "hcheck", *(source or self.source), *(f"--what-if={loss}" for loss in losses))

    def losses(self):
        """After a failure, the rules hold as in a recovery; recovery.py compares the two."""
        if self.affected("location=rack:r1") != self.affected("node=n1", "node=n2"):
            yield "a rack is not its nodes"
        for loss in ["node=n1", "location=rack:r1", "group=default", *(["unit=sharedfile/pool@n1"] if "units" in self.cell else [])]:
            rows = self.affected(loss)
            if self.rule.name in ("apart", "together", "reserve"):
                for row, bare in zip(rows, self.affected(loss, source=["-t", "bare.data"]), strict=True):
                    if row["fate"] != bare["fate"] and not re.search(self.rule.told, row["reason"]):
                        yield f"{loss}: the fate of {row['name']} changes, but its reason does not name the rule: {row['reason']}"
            elif self.rule.name in ("excluded", "priced pin"):
                yield from self.redirected(loss, rows)
            elif self.rule.name != "pin":
                if not rows or rows != self.affected(loss, source=["-t", "bare.data"]):
                    yield f"{loss}: the rule changes who runs where"
            elif [row["runs_on"] for row in rows if row["name"] == "s1"] not in ([None], ["n2"]):
                yield f"{loss}: s1 starts against its pin"
        if self.rule.name == "pin":
            yield from self.named_in_all_forms("hcheck", *self.source, "--what-if=location=rack:r1")

    def redirected(self, loss, rows):
        """These rules choose the node on which an instance restarts, but keep none down, because another node has free capacity."""
        if not rows or [row["fate"] for row in rows] != [row["fate"] for row in self.affected(loss, source=["-t", "bare.data"])]:
            yield f"{loss}: the rule changes which instances run"
        places = {row["name"]: row["runs_on"] for row in rows}
        if self.rule.name == "excluded" and "n3" in places.values():
            yield f"{loss}: an instance starts on the excluded node"
        if self.rule.name == "priced pin" and loss.endswith("n1") and places["s1"] != "n2":
            yield f"{loss}: s1 starts against its pin, although n2 is up"

    def each(self):
        alone = sum(row["runs_on"] is None for row in self.affected("node=n1", source=[*self.source, "-O", "n2"]))
        first = self.rows("each_node_gone", "hcheck", *self.source, "-O", "n2", "--what-if=each")[0]
        if not first["down"] == alone == 6 + (self.rule.name == "pin"):
            yield f"{first}, but {alone} are down where it is asked alone"

    def most(self):
        nodes = self.rows("nodes_down_together", "hcheck", *self.source, "--what-if=most")[0]["nodes"].split(", ")
        if len(nodes) != 3 or any(row["runs_on"] is None for row in self.affected(*(f"node={node}" for node in nodes))):
            yield f"{nodes} may not be down together, or more may"

    def leave(self):
        """With a plain instance n3 has to stay, and is the only place for what leaves n1 or n2."""
        small = "z|128|1024|1|running|Y|n3||plain||1|-|N" + ("|1024,drbd8,ssd" if "units" in self.cell else "")
        source = ["-t", self.matrix.write("leave.data", self.text.replace("\n\na1|", f"\n\n{small}\na1|")), *self.rules]
        left = [row["name"] for row in self.rows("nodes_that_may_leave", "hcheck", *source, "--what-if=leave=2")]
        if self.rule.name in ("pin", "excluded", "forbidden", "kept"):
            if left != ["n4"]:
                yield f"{left} leave against the rule"
            yield from self.named_in_all_forms("hcheck", *source, "--what-if=leave=2")
        elif self.document("hbal", *source, "-E", *(f"-O{node}" for node in left))["blocked"] or len(left) < 2 and self.rule not in PRICED:
            yield f"{left} may leave, which is not what hbal finds"

    def tier(self):
        plan = self.document("hcheck", *self.source, "--what-if=tier=s*:" + ("drbd8/ssd" if "units" in self.cell else "drbd"))
        if len({one["subject"]["name"] for one in plan["steps"] + plan["blocked"]}) != 4:
            yield "is silent on an instance"
        world = World(self.text, [] if self.rule in PRICED else self.rule.model)
        world.units = dict.fromkeys(world.place, {"drbd8/ssd"})
        before = [world.harm(rule) for rule in world.rules]
        yield from filter(None, map(world.make, plan["steps"]))
        if [world.harm(rule) for rule in world.rules] != before:
            yield "breaks the rule"

    def added(self):
        """As with a line that is written by hand."""
        line = re.search(r"^n4\|.*\n", self.text, re.MULTILINE)[0]
        by_hand = self.matrix.write("added.data", self.text.replace(line, line + line.replace("n4", "new-1").replace("rack:r2", "")))
        for tool, *words in (["hspace", *SIZES], ["hcheck", "--what-if=location=rack:r1"], ["hcheck", "-O", "n1"]):
            added, written, without = (self.matrix.run(tool, *source, *words).stdout
                                       for source in ([*self.source, ADDED], ["-t", by_hand, *self.rules], self.source))
            if added != written or added == without:
                yield f"{tool} {words[0]} differs from the node written by hand, or does not see it"

    def forecast(self):
        rows = self.rows("forecast", "hspace", "--forecast", "ruled.data", "ruled.data", "--dates=2026-01-01,2026-02-01", *self.rules)
        limits = {row["what"]: row["limit"] for row in rows}
        wanted = {"memory MiB": 4 * (MEMORY - OWN) - {"reserve": 61440, "excluded": MEMORY - OWN}.get(self.rule.name, 0)}
        if "units" in self.cell:
            wanted["unit drbd8/ssd MiB"] = DISK * (3 if self.rule.name in ("excluded", "forbidden") else 4)
        if not wanted.items() <= limits.items():
            yield f"counts with {limits}, where the rule leaves {wanted}"

    def why_full(self):
        if self.rule.name in ("excluded", "forbidden", "reserve"):
            # With larger disks, mirrors can fill the node, and its memory reserve is then not what limits it.
            sizes = [*SIZES, "--standard-alloc=2g,2g,1"] if self.rule.name == "reserve" else SIZES
            for more in ([], ["--thorough"], ["--no-worse"]):
                yield from self.named_in_all_forms("hspace", *self.source, *sizes, "--explain", *more)

    def state_of_record(self):
        """A text file tells the record and adds up: neither option changes what rules make of it."""
        for tool in ("hbal", "hcheck", "hroller"):
            usual, other = (self.matrix.run(tool, *self.source, *more).stdout for more in ([], ["--state-of-record", "--corrected-n1"]))
            if usual != other:
                yield f"{tool} answers otherwise"
