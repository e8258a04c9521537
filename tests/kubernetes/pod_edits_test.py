#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Compares the planners and the offline gate with a real API server's dry run, on seeded edits of pod fields.

Each must agree with the server on at least 98 % of the edits, and must call no rejected pod safe or free of danger.
Exit status 77 means that the control plane cannot be installed here.
"""
import argparse
import collections
import contextlib
import dataclasses
import json
import pathlib
import random
import signal
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
import operator_pods
import pod_edits
from control_plane import running
from server import ApiError, as_list, resource

TARGETS = {"FoundationDB": ("hfdb", operator_pods.foundationdb), "TiDB v1": ("htidb", operator_pods.tidb_v1), "TiDB v2": ("htidb", operator_pods.tidb_v2)}
REJECTIONS = {"W-INVALID-TEMPLATE", "W-LIMIT-BELOW-REQUEST", "B-INVALID-SPEC", "limit-below-request", "container-image"}
AGREEMENT = 0.98


@dataclasses.dataclass
class Opinion:
    verdict: str
    rejections: list
    other_dangers: list


@contextlib.contextmanager
def control_plane(directory):
    with running(directory) as server:
        # Admission looks these up, and no manifest reveals whether they exist.
        server.ensure(resource("PriorityClass", "database", version="scheduling.k8s.io/v1", value=1000))
        server.ensure(resource("RuntimeClass", "database", version="node.k8s.io/v1", handler="runc"))
        server.ensure(resource("Namespace", "db"))
        yield server


def dry_run(server, template):
    """Why the API server rejects the pod, or None."""
    # This control plane has no admission plugin to fill in the service account.
    pod = operator_pods.overlaid(resource("Pod", "shop-0", "db", spec={"serviceAccountName": "default"}), template)
    try:
        server.request("POST", server.path(pod, False) + "?dryRun=All&fieldValidation=Strict", pod)
    except ApiError as error:
        reason = str(error).partition('"message":"')[2].partition('","reason"')[0].replace('\\"', '"')
        if not any(words in reason for words in ("is invalid", "cannot be handled as a Pod", "PriorityClass", "RuntimeClass")):
            raise
        return reason[:240]
    return None


def opinion_of(plan, verdict):
    opinion = Opinion(verdict, [], [])
    for finding in plan["blocked"] + [warning for warning in plan["warnings"] if warning["severity"] == "danger"]:
        rejects = finding.get("code") in REJECTIONS or finding.get("rule", "").startswith("invalid-")
        (opinion.rejections if rejects else opinion.other_dangers).append(f"{finding.get('code')}: {finding['text']}")
    return opinion


def ask_planner(planner, old, new):
    done = harness.run(planner, "plan", "--current", old, "--desired", new, "--json", status=(0, 1, 3))
    if done.returncode == 1:
        assert "internal error" not in done.stderr + done.stdout, done
        return Opinion("error", [done.stderr.strip() or done.stdout], [])
    plan = json.loads(done.stdout)
    return opinion_of(plan, plan["verdict"])


def ask_gate(old, new):
    done = harness.run("kubectl-ballast", "plan", "--offline", "--previous", old, "-f", new, "--fail-on", "danger", "-o", "json", status=(0, 1, 3))
    [cluster] = json.loads(done.stdout)["tables"]["clusters"]
    if done.returncode == 1:
        return Opinion("error", [cluster["summary"]], [])
    opinion = opinion_of(cluster["document"], cluster["verdict"])
    assert done.returncode or not opinion.rejections, f"the gate passes despite {opinion.rejections}"
    return opinion


def judged_edits(server, build, options):
    """The first edits of the seed that this manifest can express, each with its manifests and the server's reason to reject it."""
    base, pod = build({})
    assert dry_run(server, pod) is None, "the server rejects the unedited pod"
    generator = random.Random(options.seed)
    edits = {}
    while len(edits) < options.count:
        topic, edit = pod_edits.draw(generator)
        if (built := build(edit)) and built[0] != base:
            edits[f"{topic}: {json.dumps(edit)}"] = built
    return [(title, manifests, dry_run(server, pod)) for title, (manifests, pod) in edits.items()]


def compare(target, edits, directory):
    """Prints each difference. Yields a summary for the planner and for the gate, and whether it meets the targets."""
    planner, build = TARGETS[target]
    old, new = directory / "old.json", directory / "new.json"
    old.write_text(as_list(build({})[0]))
    counts = collections.defaultdict(collections.Counter)
    for title, manifests, reason in edits:
        new.write_text(as_list(manifests))
        lines = []
        for tool, opinion in {planner: ask_planner(planner, old, new), "gate": ask_gate(old, new)}.items():
            faults = {"missed": reason and not opinion.rejections, "wrongly rejected": not reason and opinion.rejections,
                      "called safe": reason and opinion.verdict in ("safe", "no-danger", "unchanged"),
                      "other danger": not reason and opinion.other_dangers}
            found = [fault for fault, applies in faults.items() if applies]
            counts[tool].update(found)
            if found:
                lines.append(f"{tool}: {', '.join(found)} ({opinion.verdict}) {'; '.join(opinion.rejections + opinion.other_dangers)[:240]}")
        if lines:
            print(f"{target}, {title}", f"server: {reason or 'valid'}", *lines, sep="\n    ")
    invalid = sum(reason is not None for *_, reason in edits)
    for tool, count in counts.items():
        agreement = (len(edits) - count["missed"] - count["wrongly rejected"]) / len(edits)
        yield (f"{target}, {tool}: {100 * agreement:.1f} % agree. Of {invalid} invalid edits, {count['missed']} missed and {count['called safe']} called safe. "
               f"Of {len(edits) - invalid} valid edits, {count['wrongly rejected']} rejected and {count['other danger']} with another danger.",
               agreement >= AGREEMENT and not count["called safe"])


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=300 if harness.IS_LONG else 20,
                        help="the number of distinct edits for each kind of manifest (default: 20, or 300 with BALLAST_LONG=1)")
    options = harness.parse_args(parser)
    if options.count < 1:
        parser.error("--count must be positive")
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    with tempfile.TemporaryDirectory(prefix="ballast-pod-edits-") as name:
        directory = pathlib.Path(name)
        with control_plane(directory / "control-plane") as server:
            edits = {target: judged_edits(server, build, options) for target, (_, build) in TARGETS.items()}
        results = [result for target in TARGETS for result in compare(target, edits[target], directory)]
    for summary, passes in results:
        print("ok:" if passes else "FAILED:", summary)
    return 0 if all(passes for _, passes in results) else 1


if __name__ == "__main__":
    sys.exit(main())
