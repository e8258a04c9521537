# SPDX-License-Identifier: BSD-2-Clause
# report/pool.cpp joins the files of this directory into one script, so they share their variables.

# All that the script changes in the cluster, apart from its lock.
#
# The plugin only reads. It answers questions by its exit status, and describes a wave in facts: lines of plain words,
# such as "eviction db/tc/shop 4". A fact chooses one of the actions here, and supplies its arguments.

# apply KIND WORD...
apply() {
  case $1 in
    label) change label node "$2" "$label=true" --overwrite ;;
    cordon) change cordon "$2" ;;
    pd-priority) in_pod "$2" member leader_priority -- "$3" "$4" ;;
    pd-leader) in_pod "$2" member leader transfer "$3" ;;
    eviction | lasting-eviction) in_pod "$2" scheduler add evict-leader-scheduler "$3" ;;
    coordinators) in_pod "$2" "coordinators $(say "$3" | tr , ' ')" ;;
    maintenance) in_pod "$2" "maintenance on $3 $4" ;;
    rebalancing-pause) in_pod "$2" 'datadistribution disable rebalance' ;;
  esac
}

# revert KIND WORD...
revert() {
  case $1 in
    label) change label node "$2" "$label-" ;;
    cordon) change uncordon "$2" ;;
    pd-priority) in_pod "$2" member leader_priority -- "$3" "$5" ;;
    eviction) in_pod "$2" scheduler remove "evict-leader-scheduler-$3" ;;
    maintenance) in_pod "$2" 'maintenance off' ;;
    rebalancing-pause) in_pod "$2" 'datadistribution enable rebalance' ;;
  esac
}

# exec_drain NODE SECONDS
exec_drain() { exec_kubectl drain "$1" --ignore-daemonsets --delete-emptydir-data "--timeout=${2}s"; }

# in_pod DATABASE ARG...: runs the database's client in the first pod in which that succeeds.
in_pod() {
  namespace=${1%%/*} clients=$(values "clients $1") tls=/var/lib/pd-tls
  program=${clients%% *}
  shift
  case $program in
    fdbcli) set -- -c foundationdb -- fdbcli --timeout=40 --exec "$@" ;;
    pd-ctl) set -- -c pd -- /pd-ctl --pd=http://127.0.0.1:2379 "$@" ;;
    pd-ctl-tls) set -- -c pd -- /pd-ctl --pd=https://127.0.0.1:2379 "--cacert=$tls/ca.crt" "--cert=$tls/tls.crt" "--key=$tls/tls.key" "$@" ;;
    *) return 1 ;;
  esac
  for pod in ${clients#* }; do
    change -n "$namespace" exec "$pod" "$@" || continue
    # pd-ctl exits with 0 after a failure too.
    if [ "$only_prints" = yes ] || [ "$program" = fdbcli ] || grep -q Success "$output"; then return 0; fi
    escape <"$output"
  done
  return 1
}
