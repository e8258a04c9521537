# SPDX-License-Identifier: BSD-2-Clause
"""No watch script gets past a step while the edit is not applied, and the API server accepts every printed kubectl command."""
import json
import os
import re
import shlex

import databases
from databases import NAMESPACE, write_program

EDITS = [
    ("tc/shop", ["version=v8.5.3"]),
    ("tc/shop", ["tikv.replicas=2"]),
    ("cluster/ledger", ["kv.template.spec.resources.cpu=2"]),
    ("fdb/orders", ["processes.general.customParameters=[knob_x=1]"]),
    ("tc/shop", ["tidb.replicas=3"]),
    ("tc/shop", ["tidb.replicas=1"]),
    ("tc/shop", ["pd.replicas=1"]),
    ("tc/shop", ["tikv.requests.cpu=64"]),
    ("tc/shop", ["tikv.requests.storage=200Gi"]),
    ("tc/shop", ["tikv.config.storage.reserve-space=2GB"]),
    ("tc/shop", ["tidb.service.type=NodePort"]),
    ("tc/shop", ["suspendAction.suspendStatefulSet=true"]),
    ("cluster/ledger", ["sql.replicas=1"]),
    ("cluster/ledger", ["kv.replicas=4"]),
    ("cluster/ledger", ["sql.template.spec.resources.cpu=2"]),
    ("cluster/ledger", ["meta.template.spec.version=v8.5.3"]),
    ("fdb/orders", ["processCounts.storage=4"]),
    ("fdb/orders", ["storageServersPerPod=2"]),
    ("fdb/orders", ["version=7.3.70"]),
    ("fdb/orders", ["databaseConfiguration.redundancy_mode=triple", "processCounts.log=5"]),
    ("fdb/orders", ["processGroupsToRemove=[storage-1]"]),
    ("fdb/orders", ["routing.publicIPSource=service"]),
]
# Runs the real kubectl so that it neither writes nor waits, and logs what it rejects.
CHECKING_KUBECTL = r"""
extra=--request-timeout=20s
for word; do
  shift
  case $word in
    -w | --watch) continue ;;
    annotate | apply | cordon | create | delete | drain | label | patch | scale | taint | uncordon) extra=--dry-run=server ;;
    wait | rollout) extra=--timeout=1s ;;
    --timeout=*) word=--timeout=1s ;;
    --) set -- "$@" "$extra"; extra= ;;
  esac
  set -- "$@" "$word"
done
{real} "$@" $extra 2>>{log}
"""
# Objects that a plan creates do not exist yet, and without a kubelet exec ends at the API server.
EXPECTED_ERRORS = re.compile(r"\(NotFound\)|^No resources found|timed out waiting|no preferred addresses found|^Defaulted container|^Warning:")


def printed_commands(value):
    if isinstance(value, str) and re.match(r"(\w+=\$\(|test .*\$\(|! )?kubectl ", value):
        yield value
    elif isinstance(value, (list, dict)):
        for inner in value.values() if isinstance(value, dict) else value:
            yield from printed_commands(inner)


def rejected_commands(server, commands, directory, tools):
    log = directory / "errors"
    write_program(directory / "checking/kubectl",
                  CHECKING_KUBECTL.replace("{real}", shlex.quote(str(server.kubectl_path))).replace("{log}", shlex.quote(str(log))))
    path = os.pathsep.join([str(directory / "checking"), str(tools), server.environment["PATH"]])
    # Commands that differ only in numbers are of one kind.
    kinds = {re.sub(r"\d+", "0", command): command for command in sorted(commands)}
    for command in kinds.values():
        log.write_text("")
        done = server.run("sh", "-c", command, environment={"PATH": path}, directory=directory)
        errors = [line for line in log.read_text().splitlines() if line and not EXPECTED_ERRORS.search(line)]
        errors += [line for line in done.stderr.splitlines() if "compile error" in line or line.startswith("sh:")]
        if errors:
            yield f"rejected: {command[:200]}: {errors[0][:200]}"
    print(f"  {len(kinds)} kinds of printed commands were run")


def check(server, directory, _options):
    tools = databases.start(server)
    problems, commands, scripts = [], set(), 0
    requests = [["plan", name, *(f"--set={assignment}" for assignment in assignments)] for name, assignments in EDITS]
    for request in [*requests, ["drain", "--permanent", "fdb/orders", "--node", databases.NODES[0]]]:
        label = " ".join(request)
        made = server.run("kubectl-ballast", *request, "-n", NAMESPACE, "--no-exec", "-o", "shell", "--fail-on=never", "--save-plan", directory / "plan.json")
        if made.returncode not in (0, 3):
            problems.append(f"{label}: {made.stderr.strip()}")
            continue
        plan = json.loads((directory / "plan.json").read_text())
        commands.update(printed_commands(plan))
        if not plan["steps"] and not plan.get("blocked"):
            problems.append(f"{label}: the plan is empty")
        (directory / "watch.sh").write_text(made.stdout)
        done = server.run("sh", directory / "watch.sh", "--timeout", "0", "--interval", "1",
                          environment={"PATH": os.pathsep.join([str(tools), server.environment["PATH"]])})
        scripts += 1
        # Status 4 is a wait that timed out. Any other status would mean that the script did not get as far as looking.
        if done.returncode == 0 or (plan["steps"] and done.returncode != 4) or re.search(r"^step 2 of", done.stdout, re.MULTILINE):
            problems.append(f"{label}: status {done.returncode} without the edit: {(done.stdout + done.stderr).strip()[-200:]}")
    print(f"  {scripts} scripts were run without their edit")
    return problems + list(rejected_commands(server, commands, directory, tools))
