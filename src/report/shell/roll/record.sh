# SPDX-License-Identifier: BSD-2-Clause
# report/pool.cpp joins the files of this directory into one script, so they share their variables.

# The facts of a run, and their copy in a ConfigMap, which is also the lock.
#
# Only one process can create that ConfigMap, and each update first tests its holder. A process that has lost the lock
# therefore starts no further stage. The lock never expires, because no clock can tell whether an upgrade still runs.
lock_name='ConfigMap kube-system/ballast-roll'

# values KIND [FILE]: the other words of all facts that start so.
values() { awk -v start="$1 " 'index($0, start) == 1 { printf "%s%s", n++ ? " " : "", substr($0, length(start) + 1) }' "${2:-$state/facts}"; }
# each KINDS FUNCTION [FILE]
each() {
  while read -r fact; do
    # shellcheck disable=SC2086 # The words of the fact become the arguments.
    if has "$1" "${fact%% *}"; then "$2" $fact; fi
  done <"${3:-$state/facts}"
}
# edit_facts FILTER...
edit_facts() { { "$@" <"$state/facts" >"$state/next" && mv "$state/next" "$state/facts"; } || stop 1 "Failed to write $state/facts."; }
note() { say "$*" >"$scratch/note" && edit_facts cat - "$scratch/note"; }
forget() { edit_facts grep -vxF "$*"; }
end_wave() { edit_facts grep -E '^(run|cluster|pool|hook|done|replacement) '; }
has_wave() { grep -q '^node ' "$state/facts"; }
has_progress() { grep -Eq '^(node|done) ' "$state/facts"; }
# After --force, the directory can belong to another process.
note_processes() {
  processes=$1
  ! grep -qsxF "$holder" "$state/holder" || say "$processes" >"$state/pid"
}

json_text() { sed 's/\\/\\\\/g; s/$/\\n/' "$1" | tr -d '\n'; }
lock_data() {
  printf '{"version": "2", "holder": "%s", "machine": "%s", "pid": "%s", "facts": "%s"}' \
    "$holder" "$machine" "$processes${1:+ $1}" "$(json_text "$state/facts")"
}
create_lock() {
  note run "$holder"
  printf '{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"namespace": "kube-system", "name": "ballast-roll"}, "data": %s}' \
    "$(lock_data)" >"$input"
  # The server can create it although the call fails or is interrupted.
  is_locked=maybe
  ! change create -f - || return 0
  case $operation:$(cat "$log") in
    *'(AlreadyExists)'*) is_locked=no && stop 3 "Another roll has just taken the lock, $lock_name." ;;
    abort:*'(Forbidden)'*) has_lock=no && forget run "$holder" ;;
    *'(Forbidden)'*) is_locked=no && stop 1 "This account may not create $lock_name, and a roll does not start without its lock." ;;
    *) stop 1 "Failed to create $lock_name." ;;
  esac
}
# write_lock FORMER_HOLDER [unlisted]: the last word tells others that processes may start whose IDs the lock lacks.
write_lock() {
  [ "$has_lock" = yes ] || return 0
  printf '[{"op": "test", "path": "/data/holder", "value": "%s"}, {"op": "replace", "path": "/data", "value": %s}]' \
    "$1" "$(lock_data "${2:-}")" >"$input" &&
    change -n kube-system patch configmap ballast-roll --type=json "--patch-file=$input"
}
delete_lock() {
  [ "$has_lock" = yes ] || return 0
  # The status of kubectl proves neither that the lock is gone nor that it stays.
  { write_lock "$holder" && change -n kube-system delete configmap ballast-roll --ignore-not-found; } || :
  ask is-lock-lost "holder $holder" || return 1
  forget run "$(values run)"
}
try_to_save() {
  ! write_lock "$holder" "$1" || return 0
  ask is-lock-lost "holder $holder" || return 1
  has_lock=no
  stop 3 "This process has lost the lock: $lock_name was deleted or taken over."
}
save() { retry try_to_save "${1:-}" || stop 1 "Failed to update $lock_name."; }

# The plugin reads the lock and the directory. It prints how to proceed, and then the facts with which to continue.
look_up_run() {
  need kubectl
  need kubectl-ballast
  # A change of the current context must not redirect a run that has begun.
  if [ -n "$directory" ] && [ -e "$directory/context" ]; then
    context=$(cat "$directory/context")
  elif call "$timeout" config current-context 2>/dev/null; then
    context=$(cat "$output")
  fi
  ask may-start || stop $? "$0 cannot start: $(reasons | grep . || say 'the plugin has given no answer. If it is older than this script, update it.')"
  read -r proceeding former_holder <"$output"
  sed 1d "$output" >"$state/facts"
}
lock() {
  case $proceeding in
    create-lock) create_lock ;;
    take-lock) write_lock "$former_holder" || stop 3 "The lock, $lock_name, could not be taken." ;;
    without-lock) has_lock=no ;;
    ended) rm -r "$directory"; stop 2 "The run of $directory was ended from elsewhere, so that directory is deleted." ;;
    *) stop 1 "The plugin has not said how to proceed." ;;
  esac
  is_locked=yes
  [ "$operation" = abort ] || retries='1 2 3 4 5'

  # Hooks keep no directory, because they can run at the same time and on any machine.
  [ -n "$directory" ] || return 0
  mkdir -p "$directory/ended"
  cp "$state/facts" "$directory/next"
  mv "$directory/next" "$directory/facts"
  state=$directory
  say $$ >"$state/pid"
  say "$context" >"$state/context"
  say "$machine" >"$state/machine"
  say "$holder" >"$state/holder"
  # The facts replace these files of earlier releases.
  rm -rf "$state/done" "$state/wave.json"
}
# A run that has done nothing must not hold up other rolls.
unlock() {
  is_locked=no
  note_processes ''
  if has_progress; then write_lock "$holder"; else delete_lock; fi ||
    warn "$lock_name could not be updated, so another machine needs --force."
}
end_run() {
  retry delete_lock || stop 1 "Failed to delete $lock_name."
  is_locked=no
  [ -z "$directory" ] || rm -r "$directory"
}
