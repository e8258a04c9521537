# SPDX-License-Identifier: BSD-2-Clause
# report/pool.cpp joins the files of this directory into one script, so they share their variables.

# The record of a run, which is also the lock.
#
# The script works on files in $state, and copies them to one ConfigMap before each stage. Only one process can create
# that ConfigMap, and each update first tests its holder. A process that has lost the lock therefore starts no further
# stage. The lock never expires, because no clock can tell whether a node's upgrade is still running.
#
#   run, serial   the ID of the run, and the number of its updates     cluster   the UID of the namespace kube-system
#   pid           the processes; absent after an orderly stop          nodes     those of the plan
#   wave.json     the steps of the unfinished wave                     drained   when its drain began, once it has ended
#   undone        the undo commands that have succeeded                hook      exists if --prepare began the run
#   upgraded      the names in done/, on which the command succeeded
record_files='run cluster nodes hook wave.json drained undone upgraded'
record_name='ConfigMap kube-system/ballast-roll'

record_call() { verb=$1 && shift && kubectl -n kube-system "$verb" configmap ballast-roll "$@"; }
field() { say "$record" | jq -r --arg key "$1" '.data[$key] // "" | rtrimstr("\n")'; }
kept() { cat "$state/$1" 2>/dev/null || :; }
has_progress() { [ -e "$state/wave.json" ] || [ -n "$(ls "$state/done" 2>/dev/null)" ]; }

# The label on the nodes keeps two rolls apart too, so an account that may only drain can do without the record.
go_on_without_record() {
  case $operation:$(kept run):$1 in
    run::*Forbidden* | resume::*Forbidden* | abort::*Forbidden* | check::*Forbidden*) has_record=no ;;
    *) refuse 1 "$record_name cannot be used: $1" ;;
  esac
  warn "Warning: this account may not use $record_name, so there is no lock, and no other machine can continue a run."
}
read_record() {
  record=$(record_call get --ignore-not-found -o json 2>/dev/null) || go_on_without_record "$(record_call get 2>&1)"
  [ -z "$record" ] || [ "$(field version)" = 1 ] || refuse 1 "$record_name is not a record of version 1"
}
# record_json FILTER [FORMER_HOLDER]
record_json() {
  filter=$1
  ls "$state/done" >"$state/upgraded"
  set -- --arg version 1 --arg former "${2:-}" --arg holder "$holder" --arg machine "$machine" --arg serial $((serial + 1))
  for file in pid $record_files; do [ ! -e "$state/$file" ] || set -- "$@" --rawfile "$file" "$state/$file"; done
  jq -cn "$@" "\$ARGS.named | del(.former) | $filter"
}
count_update() { serial=$((serial + 1)) && say "$serial" >"$state/serial"; }
# write_record FORMER_HOLDER
write_record() {
  [ "$has_record" = yes ] || return 0
  record_json "[{op: \"test\", path: \"/data/holder\", value: \$former}, {op: \"replace\", path: \"/data\", value: .}]" "$1" \
    >"$state/patch.json" && record_call patch --type=json "--patch-file=$state/patch.json" >/dev/null && count_update
}
save_once() {
  ! write_record "$holder" || return 0
  if record=$(record_call get --ignore-not-found -o json 2>/dev/null) && [ "$(field holder)" != "$holder" ]; then
    has_record=no
    stop 3 "This process has lost the lock: $record_name was deleted or taken over."
  fi
  return 1
}
save() { retry save_once || stop 1 "Failed to update $record_name."; }
delete_record() {
  [ "$has_record" = no ] || { write_record "$holder" && record_call delete --ignore-not-found >/dev/null; } || return 1
  rm -f "$state/run"
}

create_record() {
  say "$holder" >"$state/run"
  if [ "$has_record" = yes ] && errors=$(record_json '{apiVersion: "v1", kind: "ConfigMap", data: .,
      metadata: {namespace: "kube-system", name: "ballast-roll"}}' | kubectl create -f - 2>&1); then
    count_update
    return
  fi
  rm "$state/run"
  case $has_record:$errors in
    no:*) ;;
    *AlreadyExists*) refuse 3 "another roll has just taken the lock, $record_name" ;;
    *) go_on_without_record "$errors" ;;
  esac
}
is_directory_current() { [ -e "$state/run" ] && [ "$(kept serial)" -ge "$(field serial)" ] 2>/dev/null; }
take_over_record() {
  if ! is_directory_current; then
    for file in $record_files; do
      field "$file" >"$state/$file"
      [ -n "$(kept "$file")" ] || rm "$state/$file"
    done
    for node in $(kept upgraded); do : >"$state/done/${node##*/}"; done
  fi
  serial=$(field serial | tr -cd 0-9)
  write_record "$(field holder)" || refuse 3 "the lock, $record_name, could not be taken"
}

refuse_if_alive() {
  for job in $1; do
    [ "$job" = $$ ] || ! is_alive "$job" || [ "$force" = yes ] ||
      refuse 1 "process $job of this run has not ended. If that is another process by now, add --force"
  done
}
refuse_if_running() {
  [ -n "$(field pid)" ] || return 0
  if [ "$(field machine)" = "$machine" ]; then
    refuse_if_alive "$(field pid)"
  elif [ "$force" = no ] && ! is_directory_current; then
    refuse 3 "$(field holder) holds the lock. If that process and its commands have ended, add --force"
  fi
}
refuse_other_run() {
  advice='Continue it with its own script and --resume, or end it with --abort'
  [ -z "$(field hook)" ] || advice='End it with --restore or --abort'
  [ -z "$(field pid)" ] || advice='Wait for it. If its process was killed, use --resume or --abort'
  refuse 3 "another roll is unfinished${recorded_nodes:+, and has prepared $recorded_nodes}. $(field holder) has written $record_name. $advice"
}
# The script of one pool must not run its command on the nodes of another.
refuse_other_pool() {
  [ ! -e "$state/run" ] && [ "$force" = no ] || return 0
  list_nodes || refuse 1 "the nodes cannot be listed"
  for node in $recorded_nodes; do
    has "$planned" "$node" || ! has "$present" "$node" ||
      refuse 3 "the unfinished roll has prepared $node, which is not in this script's plan. Use its own script, or add --force"
  done
  for node in $(field nodes); do ! has "$planned" "$node" || return 0; done
  refuse 3 "the unfinished roll has none of this script's nodes. Use its own script, or add --force"
}
# Names repeat between clusters, and kubeadm even gives all of them one context name.
refuse_other_cluster() {
  expected=$(say "$reviewed" | jq -r '.identities.kubernetes // ""')
  cluster=$(kubectl get namespaces --field-selector=metadata.name=kube-system -o json | jq -r '.items[0].metadata.uid // ""')
  for uid in $expected $(kept cluster); do
    [ -n "$cluster" ] || refuse 1 "the namespace kube-system cannot be read, so the cluster cannot be identified"
    [ "$uid" = "$cluster" ] ||
      refuse 3 "this is another Kubernetes cluster: its namespace kube-system has the UID $cluster instead of $uid. Check the context"
  done
}
# If the nodes still have their label, somebody has only deleted the record, and the directory is all that is left.
drop_outdated_directory() {
  [ -e "$state/run" ] && [ "$(kept run)" != "$(field run)" ] || return 0
  list_nodes -l "$label=true" || refuse 1 "the nodes cannot be listed"
  for node in $(kept wave.json | nodes_of_wave); do
    if has "$present" "$node" && ! has "$recorded_nodes" "$node"; then rm "$state/run" && return; fi
  done
  warn "The run of $state was ended from elsewhere, so that directory is deleted."
  rm -r "$state"
  [ "$operation" = run ] || exit 2
}
# refuse_unrecorded_labels NODES: without a record, only the databases know what was prepared.
refuse_unrecorded_labels() {
  list_nodes -l "$label=true" || refuse 1 "the nodes cannot be listed"
  labelled=''
  for node in $1; do ! has "$present" "$node" || labelled="$labelled $node"; done
  [ -z "$labelled" ] || refuse 1 "no record says how these nodes were prepared:$labelled. Unless a roll without the lock still runs, undo it by hand:
  kubectl uncordon$labelled
  kubectl label node$labelled $label-
Then follow the advice of kubectl ballast status -A"
}

# Reads the record, and changes nothing in the cluster.
look_up_run() {
  # A change of the current context must not redirect a run that has begun.
  context=$(cat "$state/context" 2>/dev/null || kubectl config current-context 2>/dev/null || :)
  refuse_other_cluster
  read_record
  recorded_nodes=$(field wave.json | nodes_of_wave)
  drop_outdated_directory
}
lock() {
  refuse_if_alive "$(kept pid)"
  # Containers can share a host name, but not this namespace of process IDs.
  machine=$({ uname -n; cat /proc/sys/kernel/random/boot_id; readlink /proc/self/ns/pid; } 2>/dev/null | cksum)
  holder="Process $$ on $(uname -n), started at $(date -u +%Y-%m-%dT%H:%M:%SZ),"
  [ -z "$record" ] || refuse_if_running
  [ -d "$state" ] || { mkdir "$state" && is_directory_temporary=yes; } || refuse 1 "$state cannot be created"
  mkdir -p "$state/done" "$state/ended"
  say $$ >"$state/pid"
  say "$context" >"$state/context"
  say "$cluster" >"$state/cluster"
  [ -e "$state/nodes" ] || say "$planned" >"$state/nodes"
  if [ -n "$record" ]; then take_over_record; else create_record; fi
  is_locked=yes is_directory_temporary=$is_hook wave_nodes=$(kept wave.json | nodes_of_wave)
  [ "$operation" = abort ] || retries='1 2 3 4 5'
}
# A run that has done nothing must not hold up other rolls.
unlock() {
  is_locked=no
  rm -f "$state/pid"
  if has_progress; then write_record "$holder"; else delete_record; fi ||
    warn "$record_name could not be updated, so another machine needs --force."
}
end_run() {
  retry delete_record || stop 1 "Failed to delete $record_name."
  is_locked=no
  rm -r "$state"
}
