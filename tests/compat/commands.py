# SPDX-License-Identifier: BSD-2-Clause
"""The commands whose results are recorded with each release. They run in a copy of inputs/, with the release's files in stored/."""

FDB = "--current fdb/cluster.yaml --kube fdb/pods.json --status fdb/status.json --now 2026-03-01T12:00:00Z"
TIDB = "--current tidb/values-fig5.yaml --pd tidb/pd-store.json --now 2019-03-04T10:00:00Z"
TIDB_PLAIN = "--current tidb/tidbcluster-fig3.yaml --now 2019-03-04T10:00:00Z"
TIDB_SETS = "--current tidb/09-current.yaml --desired tidb/09-desired.yaml --now 2019-03-04T10:00:00Z"
POOL_TIDB = "--current stored/saved-pool/db_tc_shop"

# Name: (the command that writes the plan, the inputs for `hplan check`).
PLANS = {
    "balance": ("hbal -t office.data -l 4", "-t office.data"),
    "balance-real-options": ("hbal -t office.data -l 1 --max-cpu 8 -e 1 -g 1 --min-gain-limit 1 --stop-at 90", "-t office.data --max-cpu 8"),
    "balance-units": ("hbal -t two-tiers.data -l 3", "-t two-tiers.data"),
    "drain": ("hbal -t office.data -O hv03 -E -l 3 --fail-on never", "-t office.data -O hv03"),
    "recovery": ("hbal -t office.data -O hv03 --recover", "-t office.data -O hv03"),
    "drain-plain": ("hbal -t office.data -O hv05 -E --move-non-redundant", "-t office.data -O hv05"),
    "make-room": ("hbal -t two-tiers.data --make-room instance=search2,disk0=+400g,memory=+8g", "-t two-tiers.data"),
    "tier-of-one-disk": ("hcheck -t two-tiers.data --what-if tier=mail:vg-hdd,disk=0", "-t two-tiers.data"),
    "reboot": ("hroller -t two-tiers.data --ignore-non-redundant --one-step-only", "-t two-tiers.data"),
    "squeeze": ("hsqueeze -t squeeze.data --target-resources=0", "-t squeeze.data"),
    "fdb-density": (f"hfdb plan {FDB} --set storageServersPerPod=2", FDB),
    "fdb-grow": (f"hfdb plan {FDB} --set processCounts.storage=5", FDB),
    "fdb-knob": (f"hfdb plan {FDB} --set 'processes.general.customParameters=[knob_x=1]'", FDB),
    "fdb-named-item": (f"hfdb plan {FDB} --set processes.general.customParameters.knob_max_trace_lines=1000000", FDB),
    "fdb-upgrade": (f"hfdb plan {FDB} --set version=7.3.70", FDB),
    "fdb-outage": (f"hfdb drain {FDB} --node node-2 --temporary", FDB),
    "fdb-replacement": (f"hfdb drain {FDB} --node node-2 --permanent", FDB),
    "fdb-roll": (f"hfdb roll {FDB}", FDB),
    "fdb-timed-roll": (f"hfdb roll {FDB} --node-minutes 4", FDB),
    "fdb-goal": (f"hfdb plan {FDB} --nodes fdb-nodes.yaml --goal data=4", f"{FDB} --nodes fdb-nodes.yaml"),
    "tidb-grow": (f"htidb plan {TIDB_PLAIN} --set tikv.replicas=5", TIDB_PLAIN),
    "tidb-upgrade": (f"htidb plan {TIDB} --desired tidb/values-fig6.yaml", f"{TIDB} --desired tidb/values-fig6.yaml"),
    "tidb-remove-set": (f"htidb plan {TIDB} --desired tidb/06-desired.yaml", f"{TIDB} --desired tidb/06-desired.yaml"),
    "tidb-new-machines": (f"htidb plan {TIDB_SETS}", TIDB_SETS),
    "tidb-goal": (f"htidb plan {POOL_TIDB} --goal hosts=2", POOL_TIDB),
    "tidb-replacement": (f"htidb drain {POOL_TIDB} --node a1 --permanent", POOL_TIDB),
    "tidb-hidden-value": (f"htidb plan {TIDB_PLAIN} --set 'tidb.env[TOKEN].value=secret'", f"{TIDB_PLAIN} --set 'tidb.env[TOKEN].value=secret'"),
    "fdb-procedure": (f"hfdb plan {FDB} --set processCounts.storage=5 --then --set storageServersPerPod=2", FDB),
    "tidb-procedure": (f"htidb plan {POOL_TIDB} --set tidb.replicas=3 --then --set pd.replicas=5", POOL_TIDB),
}

# Run only when a release is recorded: they write the other stored files.
WRITERS = [
    "hbal -t two-tiers.data -l 2 -S stored/units",
    f"hfdb plan {FDB} --set storageServersPerPod=2 --stop-after 8 --write-state stored/fdb-state",
    f"htidb plan {TIDB_PLAIN} --set tikv.replicas=5 --stop-after 1 --write-state stored/tidb-state",
    f"htidb plan {POOL_TIDB} --set tidb.replicas=3 --write-state stored/tidb-next",
    f"hplan after {FDB} stored/fdb-grow.json > stored/fdb-stream.json",
    *(f"{PLANS[f'{system}-procedure'][0]} --stages stored/{system}-stages" for system in ("fdb", "tidb")),
]

# The whole standard output is an interface, because it equals that of htools or is a stored format.
EXACT = [
    "hbal -t office.data -l 5 -C -p",
    "hbal -t two-tiers.data --no-disk-moves",
    "hbal -t office.data -l 4 --rules rules.yaml | grep a=",
    "hbal -t office.data -l 8 --rules every-rule.yaml | grep a=",
    "BALLAST_CONFIG=ballast.toml hbal",
    "BALLAST_CONFIG=unquoted.toml hbal",
    "BALLAST_CONFIG=unquoted.toml hspace",
    "BALLAST_CONFIG=every-type.toml hbal | grep a=",
    "BALLAST_CONFIG=every-type.toml hcheck -t office.data",
    "hbal -t stored/units.balanced -l 0 -S again >/dev/null; cat again.original",
    "hcheck -t office.data --machine-readable",
    "hspace -t office.data --machine-readable --disk-template drbd",
    "hroller -t office.data --ignore-non-redundant --print-moves",
    "hail -t office.data new-instance.json",
    "hscan file://saved-answers >/dev/null; cat file:__saved-answers.data",
]

FDB_STATE = "--current stored/fdb-state/cluster.yaml --kube stored/fdb-state/kube.json --status stored/fdb-state/status.json"
TIDB_STATE = "--current stored/tidb-state/current.yaml --desired stored/tidb-state/desired.yaml --kube stored/tidb-state/kube.json"
GATE = "kubectl-ballast plan --offline --fail-on danger --previous tidb/tidbcluster-fig3.yaml -f fdb/cluster.yaml"

# The exit status, JSON keys and codes, `brief` rows and metric names are interfaces; prose is not.
STRUCTURED = [
    *(f"{command} --json" for command, _ in PLANS.values()),
    *(f"{command} --format brief" for name, (command, _) in PLANS.items() if name.startswith(("fdb", "tidb"))),
    *(f"{command} --metrics out.prom >/dev/null && cat out.prom"
      for command in ("hbal -t two-tiers.data", "hinfo -t two-tiers.data",
                      "hspace -t office.data --disk-template drbd", PLANS["fdb-grow"][0], PLANS["tidb-grow"][0])),
    "hcheck -t office.data --metrics out.prom >/dev/null; cat out.prom",
    *(f"{command} --detailed-exit-code >/dev/null" for command, _ in PLANS.values()),
    f"hfdb plan {FDB_STATE} --now 2026-03-01T12:20:00Z --format brief",
    f"htidb plan {TIDB_STATE} --now 2019-03-04T10:00:00Z --format brief",
    "htidb plan --current stored/saved-tidb --json",
    "htidb show --current stored/saved-tidb --json --fail-on never",
    "hfdb drain --current stored/saved-fdb --node worker-1 --format brief --permanent",
    "hfdb groups --current stored/saved-fdb --json",
    f"BALLAST_CONFIG=every-type.toml htidb plan {TIDB_PLAIN}",
    f"BALLAST_CONFIG=ballast.toml hfdb plan {FDB} --set processCounts.storage=4",
    "hbal -t two-tiers.data --explain mail --json",
    "hbal -t two-tiers.data -e 100 --detailed-exit-code --quiet-if-nothing",
    "hcheck -t office.data --doctor --json",
    "hcheck -t two-tiers.data --what-if node=rack2-b --json",
    "hinfo -t two-tiers.data --json",
    "hspace -t office.data --disk-template drbd --json",
    "hplan check -t office.data stored/balance.json --json",
    "hplan check -t office.data -O hv10 stored/balance.json --json",
    "hplan resume -t office.data stored/balance.json --json",
    "hplan undo -t office.data stored/balance.json --json",
    "hplan diff stored/balance.json stored/drain.json --json --detailed-exit-code",
    f"hfdb plan {FDB} --detailed-exit-code --json",
    f"hfdb plan {FDB} --profile seed --set storageServersPerPod=2 --format brief",
    f"hfdb analyze {FDB} --json",
    f"hfdb groups {FDB} --json",
    f"hfdb spread {FDB} --domains 3 --json",
    f"htidb show {TIDB} --kube tidb/kube.json --json",
    f"htidb plan {TIDB_PLAIN} --detailed-exit-code --json -f tidb/tidbcluster-fig3.yaml",
    "htidb plan --current tidb/14-current.yaml --desired tidb/14-desired.yaml --now 0 --json",
    f"{GATE} --json",
    f"{GATE} --accept tidb/tc/demo=deleted --json",
    f"hfdb analyze {FDB} --metrics out.prom >/dev/null; cat out.prom",
    "htidb drain --current stored/saved-tidb --node worker-1 --json",
    "hbal -t two-tiers.data --minimize=time --json",
    "hbal -t two-tiers.data --minimize=cost --json",
    f"hfdb status {FDB} --json",
    "hfdb plan --current fdb --now 2026-03-01T12:00:00Z --set processCounts.storage=4 --format brief",
    f"BALLAST_CONFIG=subcommands.toml hfdb plan {FDB} --set processCounts.storage=4",
    "htidb status --current stored/saved-tidb --json --fail-on never",
    "hplan check --current stored/saved-pool stored/pool.json --json",
    *(f"{command} --metrics own.prom >/dev/null; cat own.prom && rm own.prom" for command in (f"hfdb status {FDB}", f"htidb status {POOL_TIDB}")),
    "hplan diff fdb stored/fdb-state --json --detailed-exit-code",
    "hplan diff two-tiers.data stored/units.balanced --json",
    "hspace -t two-tiers.data --nodes-for 25 --add-node rack1-a --disk-template drbd --standard-alloc 100g@vg-ssd+500g@vg-hdd,8g,4 --json",
    "htidb status stored/tidb-next --json",
    "hfdb status - --json < stored/fdb-stream.json",
    "hfdb status - --json < fdb/status.json",
    f"hplan after {FDB} stored/fdb-grow.json | jq 'del(.files)'",
    f"hplan check {FDB} stored/fdb-procedure.json --json",
    *(f"{planner} -f stored/{system}-stages/01-stage.yaml --then -f stored/{system}-stages/02-stage.yaml --format brief"
      for system, planner in (("fdb", f"hfdb plan {FDB}"), ("tidb", f"htidb plan {POOL_TIDB}"))),
    f"htidb plan {POOL_TIDB} --set tikv.requests.storage=1Gi --json",
    "hplan diff office.data office.data --quiet-if-nothing",
    "hplan check office.data stored/balance.json --json",
    "hplan check --current office.data stored/balance.json --json",
    "hfdb groups fdb/status.json --json",
    f"hfdb plan {FDB} --set 'processes.general.podTemplate.spec.containers[foundationdb].resources.requests.memory=16Gi' --json",
    "hcheck -t two-tiers.data --doctor --fail-on unchecked >/dev/null",
    f"hfdb drain {FDB} --node node-2 --json",
    f"htidb plan {TIDB_PLAIN} --set 'tidb.env[TOKEN].value=secret' --show-values --json",
    *(f"htidb plan {TIDB_PLAIN} --set pd.replicas=1 {option} >/dev/null" for option in ("", "--fail-on never")),
    "hbal -t missing.data --json",
    "hfdb plan --current missing.yaml --json",
    "htidb plan --current missing.yaml --json",
    "hplan show missing.json --json",
    *(f"{tool} --no-such-option >/dev/null" for tool in ("hbal", "hail", "hcheck", "hinfo", "hroller", "hscan", "hspace", "hsqueeze",
                                                          "hfdb plan", "htidb plan", "hplan show")),
]
