# SPDX-License-Identifier: BSD-2-Clause
"""Runs the script of `kubectl ballast roll`. The command for each node waits until the client has used the database without that node."""
import json
import shutil
import signal
import subprocess
import time

from server import resource, wait_for

from . import manifests, observe

OUTAGE_SECONDS = 70  # The database reacts to a failed storage server after 60 s.
COMMITS = 20
HOOK = ["sh", "-c", ': >"down/$1"; while [ -e "down/$1" ]; do sleep 1; done', "hook"]


def hold_wave(trial, nodes):
    """Returns the process groups that were down, the number of commits, and what went wrong."""
    pods = trial.server.list("Pod", manifests.NAMESPACE, selector="foundationdb.org/fdb-cluster-name")
    faults = [f"{pod['metadata']['name']} is still on its node" for pod in pods if pod["spec"].get("nodeName") in nodes]
    samples, start = trial.client.samples, time.time()
    wait_for(f"{COMMITS} commits at the end of the wave", lambda: sum(one.time > start + OUTAGE_SECONDS for one in samples) >= COMMITS, 3 * OUTAGE_SECONDS)
    faults += [f"the key {key} was lost" for key in trial.client.lost_keys()]
    groups = [one["processGroupID"] for one in trial.server.get(trial.manifest)["status"]["processGroups"]]
    down = [group for group in groups if f"{manifests.NAME}-{group}" not in trial.containers]
    return down, sum(one.time > start for one in samples), faults


def wipe_disk(trial, group):
    """The upgrade of a cloud node can erase its local disks. The next wave must then wait until the replicas are restored."""
    claim = trial.server.get(resource("PersistentVolumeClaim", f"{manifests.NAME}-{group}-data", manifests.NAMESPACE))
    shutil.rmtree(trial.directory / "disks" / claim["metadata"]["uid"] / "1")


def leftovers(trial):
    status = json.loads(trial.kubectl("exec", "-n", manifests.NAMESPACE, min(name for name in trial.containers if name.startswith(manifests.NAME)),
                                      "-c", "foundationdb", "--", "fdbcli", "--exec", "status json"))["cluster"]
    return [*(f"the status still has {key}" for key in ("maintenance_zone", "data_distribution_disabled_for_rebalance") if key in status),
            *(f"{node['metadata']['name']} is still cordoned" for node in trial.server.list("Node") if node["spec"].get("unschedulable"))]


def start_script(trial, *options):
    with (trial.directory / "roll.log").open("a") as output:
        return subprocess.Popen(["sh", "roll.sh", "--timeout=420", *options, *HOOK], cwd=trial.directory, env=trial.server.environment,
                                stdout=output, stderr=output)


def resume_elsewhere(trial, script):
    """Only the lock tells the second process what the first has prepared."""
    assert script.wait(120) == 128 + signal.SIGTERM, (trial.directory / "roll.log").read_text()
    shutil.rmtree(trial.directory / "roll.sh.state")
    return start_script(trial, "--resume")


def run_roll(trial):
    """Returns the lines that describe the run, and its faults."""
    counts = trial.manifest["spec"]["processCounts"]
    budget = trial.server.create(resource("PodDisruptionBudget", manifests.NAME, manifests.NAMESPACE, "policy/v1", spec={
        "minAvailable": sum(counts.values()) - 4, "selector": {"matchLabels": {"foundationdb.org/fdb-cluster-name": manifests.NAME}}}))
    wait_for("the status of the budget", lambda: trial.server.get(budget)["status"]["disruptionsAllowed"] == 4)
    markers, log, file = trial.directory / "down", trial.directory / "roll.log", trial.directory / "roll.json"
    markers.mkdir()
    (trial.directory / "roll.sh").write_text(trial.kubectl("ballast", "roll", "-A", "-o", "shell", "--save-plan", file))
    verdict = json.loads(file.read_text())["verdict"]
    lines, faults, stopped, first = [], [f"the verdict is '{verdict}'"] * (verdict != "safe"), set(), len(trial.client.samples)
    script = start_script(trial)
    while script.poll() is None:
        time.sleep(1)
        nodes = {marker.name for marker in markers.iterdir()}
        if not nodes or nodes != {node["metadata"]["name"] for node in trial.server.list("Node") if node["spec"].get("unschedulable")}:
            continue
        down, commits, found = hold_wave(trial, nodes)
        lines.append(f"wave {len(lines) + 1}: {commits} commits, and all keys read, without {', '.join(down) or 'any loss'}")
        faults += found
        storage = [group for group in down if group.startswith("storage")]
        is_first_storage = storage and not any(group.startswith("storage") for group in stopped)
        if is_first_storage:
            wipe_disk(trial, storage[0])
            lines[-1] += f"; {storage[0]} comes back empty; the script is interrupted and resumed"
            script.terminate()
        stopped.update(group for group in down if not group.startswith("stateless"))
        for node in nodes:
            (markers / node).unlink()
        if is_first_storage:
            script = resume_elsewhere(trial, script)
    if script.returncode != 0:
        return lines, [*faults, f"the script ended with {script.returncode}:\n{log.read_text()}"]
    if len(stopped) != counts["storage"] + counts["log"]:
        faults.append(f"only these pods were down: {sorted(stopped)}")
    pauses = observe.pauses(trial.client.samples[first:])
    lines.append(f"{sum(one.has_recovery for one in pauses)} recoveries; commits were at most {max(one.end - one.start for one in pauses):.1f} s apart")
    return lines, [*faults, *leftovers(trial), *(f"the key {key} was lost" for key in trial.client.lost_keys())]
