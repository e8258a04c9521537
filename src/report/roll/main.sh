# SPDX-License-Identifier: BSD-2-Clause
# report/pool.cpp joins the files of this directory into one script, so they share their variables.

# The command line, and the loop over the waves.

usage() {
  cat <<END
usage: sh $0 [OPTION...] COMMAND [ARG...]
       sh $0 [OPTION...] --check|--prepare|--restore NODE...
       sh $0 --abort
Checks each wave against the live cluster, prepares the databases, drains the nodes, and runs
COMMAND ARG... NODE for all nodes of the wave at once. COMMAND must return only when the node is back.
  --resume            continue the unfinished run, from any machine
  --abort             end it instead: undo all that can be undone at once, and list the rest
  --force             take the run over from a process that was killed on another machine
  --split             divide a wave whose nodes can no longer go down together, instead of stopping
  --no-replacement    if COMMAND removes a node, do not wait for a new one
  --timeout SECONDS   the limit of each wait (default 3600)
  --interval SECONDS  the time between two polls (default 10)
For a hook of another tool, which drains the nodes itself:
  --check NODE...     say whether the nodes may go down now; this changes nothing
  --prepare NODE...   take the lock, check and cordon the nodes, and prepare the databases
  --restore NODE...   wait for the nodes and the databases, revert the preparation, and release the lock
Exit status: 0 done, 1 a command failed, 2 wrong usage, 3 not safe, 4 a wait timed out.
END
}
wrong_usage() { warn "$0: $1"; usage >&2; exit 2; }
# refuse STATUS REASON, before the run has begun.
refuse() { warn "$0: $2."; exit "$1"; }

# stop STATUS REASON
stop() {
  trap '' HUP INT TERM
  set +e
  end_drains
  warn "$2"
  [ "$is_locked" = yes ] || exit "$1"
  list_leftovers
  [ "$operation" = abort ] || warn "To continue: sh $0 $again"
  ! has_progress || warn "To undo what is left and release the lock: sh $0 --abort"
  # A second interrupt ends the script at once. The commands then finish alone, and the run stays locked.
  trap - INT TERM
  [ -z "$upgrades" ] || warn "Waiting for the commands that are still running."
  await_upgrades
  unlock
  exit "$1"
}
clean_up() {
  [ "$is_locked" = no ] || (stop 1 "Stopped by an unexpected error.") || :
  [ "$is_directory_temporary" = no ] || rm -rf "$state"
}

# hook NODE...: each call has a directory of its own, because hooks can run at the same time and on any machine.
hook() {
  for node in "$@"; do
    case $node in '' | -* | *[!a-z0-9.-]*) wrong_usage "'$node': expected the name of a node; options come first" ;; esac
  done
  named=$(printf '%s\n' "$@" | LC_ALL=C sort -u | paste -s -d ' ' -)
  state=$(mktemp -d) is_directory_temporary=yes is_hook=yes split=never
  again="--$operation $named" rejection="$named cannot go down now"
  look_up_run
  if [ -n "$record" ] && [ "$(field hook)" != "$named" ]; then
    [ "$operation" = restore ] || refuse_other_run
    for node in $named; do ! has "$recorded_nodes" "$node" || refuse_other_run; done
    record=''
  fi
  if [ "$operation" != restore ] && [ -z "$record" ]; then
    must_list_nodes
    for node in $named; do has "$present" "$node" || refuse 1 "found no node named $node"; done
  fi
  "hook_$operation"
}
begin_named_wave() {
  check "$named" false
  [ -e "$state/live.json" ] || stop 1 "The nodes have left the cluster."
  begin_wave
}
hook_check() {
  if [ -n "$recorded_nodes" ]; then
    field wave.json >"$state/wave.json"
    check "$named" true
  else
    begin_named_wave
  fi
  perform verify
  say "$named can go down now, once --prepare has succeeded."
}
hook_prepare() {
  say "$named" >"$state/hook"
  lock
  [ -e "$state/wave.json" ] || begin_named_wave
  # A controller calls its hook again and again, also when its own drain has stopped the pods.
  for one in $wave_nodes; do
    if [ -z "$recorded_nodes" ] || ! is_empty "$one"; then prepare; break; fi
  done
  unlock
  say "$named can be drained now. Afterwards, run: sh $0 --restore $named"
}
hook_restore() {
  [ -n "$record" ] || { refuse_unrecorded_labels "$named"; say "No preparation is recorded for $named."; return; }
  lock
  [ ! -e "$state/wave.json" ] || restore
  end_run
  say "Restored $named."
}

begin_run() {
  look_up_run
  if [ "$operation" = run ]; then
    [ ! -e "$state" ] || wrong_usage "$state records an unfinished run; add --resume or --abort"
    [ -z "$record" ] || refuse_other_run
  elif [ -z "$record" ]; then
    [ -d "$state/done" ] || refuse_unrecorded_labels "$planned"
    [ -d "$state/done" ] || refuse 2 "there is no run to $operation, because neither $state nor $record_name exists"
  elif [ ! -e "$state/run" ] && has_progress; then
    # The directory has a run without a record, so the record is that of another run. No lock may hold up an undo.
    [ "$operation" = abort ] || refuse_other_run
    record='' has_record=no
  else
    [ "$operation" = abort ] || [ -z "$(field hook)" ] || refuse_other_run
    refuse_other_pool
  fi
  lock
}
# The last check is outdated by now. So an interrupted wave goes on only if its nodes are still empty. Otherwise, it is
# undone, checked and started again.
finish_interrupted_wave() {
  say "finishing the interrupted wave: $wave_nodes"
  must_list_nodes
  watch_deadlines "$(kept drained | tr -cd 0-9)"
  for node in $wave_nodes; do
    # A command that has removed its node cannot be repeated, but the pool still needs the replacement.
    [ ! -e "$state/drained" ] || has "$present" "$node" || : >"$state/done/$node"
    [ -e "$state/done/$node" ] || ! has "$present" "$node" || is_empty "$node" || rm -f "$state/drained"
  done
  [ ! -e "$state/drained" ] || run_commands
  restore
}
# wave NUMBER NODE...
wave() {
  number=$1 rejection="Wave $1 is no longer safe, and its nodes were not drained"
  shift
  while :; do
    left=''
    for node in "$@"; do [ -e "$state/done/$node" ] || has "$skipped" "$node" || left="$left $node"; done
    [ -n "$left" ] || return 0
    say "wave $number of $waves:$left"
    check "$left" false
    for node in $left; do
      has "$present" "$node" || { say "  skipping $node, which has left the cluster"; skipped="$skipped $node"; }
    done
    [ -e "$state/live.json" ] || return 0
    begin_wave
    prepare
    perform drain
    run_commands
    restore
  done
}
finish() {
  joined=''
  if [ "$can_grow" = yes ]; then
    must_list_nodes ${selector:+"--selector=$selector"}
    for node in $present; do has "$planned" "$node" || [ -e "$state/done/$node" ] || joined="$joined $node"; done
  fi
  end_run
  [ -z "$skipped" ] || say "These nodes have left the cluster, and were skipped:$skipped"
  [ -z "$joined" ] || warn "Warning: these nodes have joined the pool, and were not upgraded:$joined. If they need it, roll them with --node."
}

operation=run force=no split=no awaits_replacement=yes timeout=${BALLAST_TIMEOUT:-3600} interval=${BALLAST_INTERVAL:-10} flags=''
state=$0.state context='' record='' has_record=yes serial=0 is_locked=no is_hook=no is_directory_temporary=no
launch='command' retries='' errors='' drains='' upgrades='' deadlines='' skipped='' maintain=''
while [ $# -gt 0 ]; do
  case $1 in
    -h | --help) usage; exit 0 ;;
    --resume | --abort | --check | --prepare | --restore)
      case $operation$1 in
        run* | resume--resume | resume--abort | abort--resume | abort--abort) operation=${1#--} ;;
        *) wrong_usage "--$operation and $1 cannot be used together" ;;
      esac ;;
    --force) force=yes ;;
    --split) split=yes flags="$flags $1" ;;
    --no-replacement) awaits_replacement=no flags="$flags $1" ;;
    --timeout=*) timeout=${1#*=} ;;
    --interval=*) interval=${1#*=} ;;
    --timeout | --interval) [ $# -gt 1 ] || wrong_usage "$1 needs a value"; eval "${1#--}=\$2"; shift ;;
    --) shift; break ;;
    -*) wrong_usage "$1: unknown option" ;;
    *) break ;;
  esac
  shift
done
for number in "$timeout" "$interval"; do
  case $number in '' | *[!0-9]* | ??????????*) wrong_usage "'$number': expected a whole number of seconds" ;; esac
done
# Arithmetic would take a leading zero for an octal number.
timeout=$(say "$timeout" | sed 's/^0*\(.\)/\1/')
need() { command -v "$1" >/dev/null || refuse 1 "$1 was not found"; }
trap clean_up EXIT
trap : PIPE
trap 'stop 129 "Interrupted."' HUP
trap 'stop 130 "Interrupted."' INT
trap 'stop 143 "Interrupted."' TERM

# A plan without waves has nothing to start, but its script can still end the run that blocks it.
case $operation:$waves in
  run:0) ;;
  abort:*)
    need jq
    begin_run
    [ ! -e "$state/wave.json" ] || undo_wave
    end_run
    say "The run has ended, and nothing is left to undo. Pods may still be starting; see kubectl ballast status -A."
    exit 0 ;;
  run:* | resume:*)
    [ $# -gt 0 ] || wrong_usage "the command for each node is missing"
    for tool in kubectl-ballast jq "$1"; do need "$tool"; done
    for word in "$@"; do maintain="$maintain $(printf %s "$word" | jq -Rrs @sh)"; done
    again="--resume --timeout $timeout --interval $interval$flags$maintain"
    begin_run
    say "$reviewed" | jq -e '.identities != {}' >/dev/null ||
      warn "Warning: the plan has no UIDs, so only the names show that this is the right cluster."
    [ -z "$(kept upgraded)" ] || say "done earlier: $(paste -s -d ' ' "$state/upgraded")"
    [ ! -e "$state/wave.json" ] || finish_interrupted_wave
    [ "$waves" -gt 0 ] || stop 3 "This script has no waves, because its plan was blocked. First write it again, from a new plan." ;;
  *)
    [ $# -gt 0 ] || wrong_usage "--$operation needs a node"
    for tool in kubectl-ballast jq; do need "$tool"; done
    hook "$@"
    exit 0 ;;
esac
