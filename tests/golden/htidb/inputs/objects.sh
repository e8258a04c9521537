# Prints small Kubernetes objects and pd-ctl outputs for the cluster shop in the namespace db.

# nodes NAME...
nodes() {
  for name; do
    echo -e "---\n{kind: Node, metadata: {name: $name, labels: {kubernetes.io/hostname: $name}}, status: {allocatable: {cpu: 16, memory: 64Gi, pods: 110}}}"
  done
}

# pods COMPONENT NAME@NODE...: Ready pods.
pods() {
  for pod in "${@:2}"; do
    echo -e "---\n{kind: Pod, metadata: {name: ${pod%@*}, namespace: db, labels: {app.kubernetes.io/instance: shop, app.kubernetes.io/component: $1}},
      spec: {nodeName: ${pod#*@}}, status: {phase: Running, conditions: [{type: Ready, status: 'True'}]}}"
  done
}

# claims CAPACITY NAME[@NODE]...: bound PVCs.
claims() {
  for claim in "${@:2}"; do
    echo -e "---\n{kind: PersistentVolumeClaim, metadata: {name: ${claim%@*}, namespace: db}, spec: {volumeName: pv-${claim%@*}}, status: {capacity: {storage: $1}}}"
  done
}

# volumes CLAIM[@NODE]...: the volumes of those PVCs. A volume with a node is local.
volumes() {
  for claim; do
    affinity="nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [${claim#*@}]}]}]}}"
    [[ $claim = *@* ]] || affinity=
    echo -e "---\n{kind: PersistentVolume, metadata: {name: pv-${claim%@*}}, status: {phase: Bound},
      spec: {capacity: {storage: 100Gi}, claimRef: {namespace: db, name: ${claim%@*}}, $affinity}}"
  done
}

# stores POD[=STATE]...
stores() {
  jq -n '{stores: [$ARGS.positional | to_entries[] | (.value / "=") as [$pod, $state] | {
    store: {id: (.key + 1), address: "\($pod).peer.db.svc:20160", state_name: ($state // "Up")},
    status: {capacity: "100GiB", available: "90GiB", used_size: "10GiB", leader_count: 10, region_count: 30}}]}' --args "$@"
}

# members NAME...: the first is the leader.
members() {
  jq -n '[$ARGS.positional | to_entries[] | {name: .value, member_id: (.key + 1)}] | {members: ., leader: .[0]}' --args "$@"
}
