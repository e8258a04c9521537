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
  --force             take the run over although it is not proved that its processes have ended
  --split             divide a wave whose nodes can no longer go down together, instead of stopping
  --no-replacement    if COMMAND removes a node, do not wait for a new one
  --timeout SECONDS   the limit of each wait and query (default 3600); a query gets at least 10
  --interval SECONDS  the time between two polls (default 10)
For a hook of another tool, which drains the nodes itself:
  --check NODE...     say whether the nodes may go down now; this changes nothing
  --prepare NODE...   take the lock, check and cordon the nodes, and prepare the databases
  --restore NODE...   wait for the nodes and the databases, revert the preparation, and release the lock
Exit status: 0 done, 1 a command failed, 2 wrong usage, 3 not safe, 4 a wait or a query timed out.
END
}
wrong_usage() { warn "$0: $1"; usage >&2; exit 2; }
# Another shell does not take a function of this script for the program.
need() { sh -c 'command -v "$0"' "$1" >/dev/null || stop 1 "$0: $1 was not found."; }

# stop STATUS LINE...
stop() {
  trap '' HUP INT TERM
  set +e
  status=$1 is_ending=yes timeout=10
  shift
  end_processes "$watcher $caller $drains"
  drains=''
  for line; do warn "$line"; done
  if [ "$is_locked" = maybe ]; then
    is_locked=no
    delete_lock || warn "$lock_name may have been created. If so, release it with $self --abort."
  fi
  [ "$is_locked" = yes ] || exit "$status"

  list_leftovers
  [ "$operation" = abort ] || warn "To continue: $self $again"
  ! has_progress || warn "To undo what is left and release the lock: $self --abort"
  # A second interrupt ends the script at once. The commands then finish alone, and the run stays locked.
  trap 'rm -rf "$scratch"' EXIT
  trap 'exit "$status"' INT TERM
  [ -z "$upgrades" ] || warn "Waiting for the commands that are still running."
  await_upgrades
  unlock
  rm -rf "$scratch"
  exit "$status"
}
clean_up() {
  [ "$is_locked" = no ] || stop 1 "Stopped by an unexpected error."
  rm -rf "$scratch"
}

# hook NODE...
hook() {
  for node; do
    case $node in '' | -* | *[!a-z0-9.-]*) wrong_usage "'$node': expected the name of a node; options come first" ;; esac
  done
  nodes=$* directory='' again="--$operation $*" rejection="$* cannot go down now"
  look_up_run
  case $operation in
    check)
      check may-go || reject
      say "$* can go down now, once --prepare has succeeded." ;;
    prepare)
      lock
      # A controller calls its hook again and again, also when its own drain has stopped the pods.
      if [ -z "$(values cleared)" ] || ! ask are-empty; then
        forget cleared "$(values cleared)"
        retry prepare_and_check || reject
        note cleared "$*"
      fi
      unlock
      say "$* can be drained now. Afterwards, run: $self --restore $*" ;;
    restore)
      [ "$proceeding" != unrecorded ] || { say "No preparation is recorded for $*."; return 0; }
      lock
      ! has_wave || restore
      end_run
      say "Restored $*." ;;
  esac
}

# The last check is outdated by now. So an interrupted wave goes on only if its nodes are still empty. Otherwise, it is
# undone, checked and started again.
finish_interrupted_wave() {
  nodes=$(values node) down_since=$(values drained)
  say "finishing the interrupted wave: $nodes"
  if [ -n "$down_since" ] && { ask are-empty || [ $? -ne 3 ]; }; then run_commands "$@"; fi
  restore
}
# roll_wave COMMAND...: with --split, each turn of the loop can take only some of the $members.
roll_wave() {
  while :; do
    nodes='' finished="$(values 'done') $skipped"
    for node in $members; do has "$finished" "$node" || nodes="$nodes $node"; done
    [ -n "$nodes" ] || return 0

    await 'the API server responds' which-left
    for node in $(values node "$output"); do
      say "skipping $node, which has left the cluster"
      skipped="$skipped $node"
    done
    [ ! -s "$output" ] || continue

    say "$title:$nodes"
    drain
    run_commands "$@"
    restore
  done
}
# roll_returned COMMAND...: a node that was skipped can register again, and then gets a wave of its own.
roll_returned() {
  while [ -n "$skipped" ]; do
    nodes=$skipped skipped='' members=''
    await 'the API server responds' which-left
    for node in $nodes; do
      if [ -n "$members" ] || has "$(values node "$output")" "$node"; then skipped="$skipped $node"; else members=$node; fi
    done
    [ -n "$members" ] || return 0

    title='extra wave for a node that has returned' rejection="$members has returned to the cluster, but cannot go down now"
    roll_wave "$@"
  done
}
# roll COMMAND...
roll() {
  again="--resume --timeout $timeout --interval $interval$flags$(quote "$@")"
  look_up_run
  lock
  [ -z "$(values 'done')" ] || say "done earlier: $(values 'done')"
  ! has_wave || finish_interrupted_wave "$@"
  [ "$wave_count" -gt 0 ] || stop 3 "This script has no waves, because its plan was blocked. First write it again, from a new plan."
  [ -z "$refusal" ] || stop 3 "$verdict" "$refusal"

  say "As reviewed: $verdict"
  while read -r _ number members; do
    title="wave $number of $wave_count" rejection="Wave $number is no longer safe, so its drain was not started or not continued"
    roll_wave "$@"
  done <<END
$waves
END
  roll_returned "$@"

  await 'the API server responds' which-joined
  joined=$(values node "$output")
  end_run
  [ -z "$skipped" ] || say "These nodes have left the cluster, and were skipped:$skipped"
  [ -z "$joined" ] || warn "Warning: these nodes have joined the pool, and were not upgraded: $joined. If they need it, roll them with --node."
}

operation=run force=no split=no awaits_replacement=yes timeout=${BALLAST_TIMEOUT:-3600} interval=${BALLAST_INTERVAL:-10} flags=''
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
    --timeout) [ $# -gt 1 ] || wrong_usage "$1 needs a value"; timeout=$2; shift ;;
    --interval) [ $# -gt 1 ] || wrong_usage "$1 needs a value"; interval=$2; shift ;;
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

scratch=$(mktemp -d)
directory=$0.state state=$scratch input=$scratch/input output=$scratch/output log=$scratch/log
has_lock=yes is_locked=no only_prints=no context='' retries='' caller='' watcher='' drains='' upgrades=''
self="sh$(quote "$0")" processes=$$ is_ending=no nodes='' skipped='' objections='' down_since='' reported=''
trap clean_up EXIT
trap : PIPE
trap 'stop 129 "Interrupted."' HUP
trap 'stop 130 "Interrupted."' INT
trap 'stop 143 "Interrupted."' TERM
touch "$state/facts" "$input" "$log"
exec 4<"$log"
holder=$(say "$$@$(uname -n),$(date -u +%Y-%m-%dT%H:%M:%SZ)" | tr -cd 'A-Za-z0-9@.,:-')
# Containers can share a host name, but not this namespace of process IDs.
machine=$({ uname -n; cat /proc/sys/kernel/random/boot_id; readlink /proc/self/ns/pid; } 2>/dev/null | cksum)

# A plan without waves has nothing to start, but its script can still end the run that blocks it.
case $operation:$wave_count in
  run:0) ;;
  run:* | resume:*)
    [ "$operation" = resume ] || [ -z "$refusal" ] || stop 3 "$verdict" "$refusal"
    [ $# -gt 0 ] || wrong_usage "the command for each node is missing"
    need "$1"
    roll "$@" ;;
  abort:*)
    is_ending=yes
    look_up_run
    lock
    undo_wave
    end_run
    say "The run has ended. Pods may still be starting; see kubectl ballast status -A."
    exit 0 ;;
  *)
    [ $# -gt 0 ] || wrong_usage "--$operation needs a node"
    hook "$@"
    exit 0 ;;
esac
