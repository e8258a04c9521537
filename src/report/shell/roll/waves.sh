# SPDX-License-Identifier: BSD-2-Clause
# report/pool.cpp joins the files of this directory into one script, so they share their variables.

# The stages of a wave. They work on $nodes.

check() {
  ! ask "$1" || return 0
  [ -z "$retries" ] || [ "$(reasons)" = "$objections" ] || say "  checking again, because $(reasons | head -n 1)"
  objections=$(reasons)
  return 1
}
# afresh CHECK...: nothing disruptive may follow a check that began over a minute ago. So a slow check is repeated, and
# must then leave 15 s of that minute.
afresh() {
  for most in 25 45; do
    checked_at=$(date +%s)
    "$@" || return 1
    [ "$(seconds_since "$checked_at")" -gt "$most" ] || return 0
    [ "$most" = 45 ] || say "  checking again, because the check took over $most s"
  done
  objections='the check takes over 45 s, so its result is outdated when it arrives'
  return 1
}
reject() { stop 3 "$rejection:" "$objections"; }

describe() {
  case $1 in
    label | cordon) say "the $1 of $2" ;;
    pd-priority) say "the lower leader priority of $3 in $2" ;;
    pd-leader) say "the move of the PD leader to $3 in $2" ;;
    *eviction) say "the eviction of Region leaders from store $3 in $2" ;;
    isolation) say "the check of all Regions in $2" ;;
    coordinators) say "the change of the coordinators in $2" ;;
    maintenance) say "maintenance mode for zone $3 in $2" ;;
    rebalancing-pause) say "the pause of rebalancing in $2" ;;
  esac
}

# An autoscaler may remove a node at any time, which then needs neither a label nor a cordon.
try_to_apply() { apply "$@" || { has 'label cordon' "$1" && ask is-applied "$*"; }; }
must_apply() {
  say "  preparing: $(describe "$@")"
  retry try_to_apply "$@" || stop 1 "Failed to prepare $(describe "$@")."
  has 'label cordon pd-priority rebalancing-pause' "$1" || await 'the preparation has taken effect' is-applied "$*"
}
# Each call plans the wave again. It records the facts before any change, so that they can be undone after any interruption.
prepare() {
  retry check may-prepare || reject
  cp "$output" "$scratch/plan" || stop 1 "Failed to write $scratch/plan."
  # shellcheck disable=SC2016 # This awk program drops repeated lines.
  edit_facts awk '!seen[$0]++' - "$scratch/plan"
  nodes=$(values node)
  save
  each 'label cordon pd-priority pd-leader eviction lasting-eviction isolation coordinators maintenance rebalancing-pause' \
    must_apply "$scratch/plan"
}
# The last check follows the label and the cordon. So of two rolls without a common lock, at least one sees the other.
prepare_and_check() {
  prepare
  save "$@"
  afresh check may-drain
}

# kubectl drain repeats a refused eviction until its time limit, so it gets only a slice of the minute after the check.
drain_slice() {
  slice=$((55 - $(seconds_since "$checked_at"))) sliced_at=$(date +%s)
  for most in 30 $((timeout - $(seconds_since "$down_since"))); do slice=$((slice < most ? slice : most)); done
  slice=$((slice > 0 ? slice : 1))
  for node in $(values node "$output"); do
    say "  draining $node"
    exec_drain "$node" "$slice" </dev/null >>"$log" 2>&1 &
    drains="$drains $!"
    note_processes "$processes $!"
  done

  watch "$drains" $((slice + 3))
  has_failed=no
  for job in $drains; do wait "$job" 2>/dev/null || has_failed=yes; done
  drains=''
  note_processes $$
  rm -f "$scratch/late"
  [ "$has_failed" = no ]
}
# A slice that has used up its time costs no attempt, because a budget or a slow pod can hold up a drain for long.
try_to_drain() {
  prepare_and_check unlisted || return 1
  objections='' down_since=${down_since:-$(date +%s)}
  until drain_slice; do
    [ "$(seconds_since "$down_since")" -lt "$timeout" ] || stop 1 "The drain of $nodes has not ended within $timeout s."
    [ "$(seconds_since "$sliced_at")" -ge "$slice" ] && afresh check may-drain || return 1
  done
}
drain() {
  retry try_to_drain || { [ -z "$objections" ] || reject; stop 1 "Failed to drain $nodes."; }
  note drained "$down_since"
}

may_run() { check may-stop && objections='' && ask are-empty; }
confirm_nodes() { objections='' && save unlisted && afresh may_run; }
# run_commands COMMAND...
run_commands() {
  if ! retry confirm_nodes; then
    [ -z "$objections" ] || stop 3 "Your command was not started, because $nodes cannot go down now:" "$objections"
    stop 1 "It is not confirmed that the nodes are cordoned and empty:" "$(reasons)"
  fi
  empty=$(values node "$output") upgrades_since=$(date +%s) next_report=$timeout failures=''
  [ -z "$empty" ] || note started "$empty"
  for node in $empty; do
    say "  running your command for $node"
    rm -f "$state/ended/$node"
    upgrade "$node" "$@"
  done
  write_lock "$holder" || :
  await_upgrades
  note_processes $$

  for node in $empty; do
    has "$(values 'done')" "$node" || failures="$failures${failures:+, }$node (status $(cat "$state/ended/$node" || say unknown))"
  done
  [ -z "$failures" ] || stop 1 "Your command failed for $failures."
}

try_to_revert() {
  if has 'eviction maintenance' "$1"; then
    # PD rejects a second removal, and the maintenance may be that of somebody else by now.
    ask is-reverted "$*" || { [ $? -eq 3 ] && revert "$@" && ask is-reverted "$*"; } || return 1
  else
    revert "$@" || ask is-reverted "$*" || return 1
  fi
  say "  undone: $(describe "$@")"
  forget "$@"
}
must_revert() { retry try_to_revert "$@" || stop 1 "Failed to undo $(describe "$@"): $(reasons)"; }
restore() {
  forget drained "$(values drained)"
  save
  await 'the nodes are Ready' are-ready
  each cordon must_revert
  await 'the pods are back' are-back
  each 'pd-priority maintenance rebalancing-pause' must_revert

  for seconds in $(values settling); do
    say "    waiting $seconds s, in which the databases would notice a server that is not back with its data"
    pause "$seconds"
  done
  await 'the servers have caught up' have-caught-up
  each eviction must_revert
  await 'the next wave has the full fault tolerance' are-redundant
  down_since='' reported=''

  await 'the pool is complete' are-replaced
  [ ! -s "$output" ] || say "  replaced by $(values replacement "$output")"
  edit_facts cat - "$output"
  each label must_revert
  end_wave
}

undo() {
  if [ "$1" = cordon ] && ! ask may-uncordon "$*"; then
    warn "  $2 stays cordoned: $(reasons)"
  elif [ "$1" != label ] || ! has "$(values cordon)" "$2"; then
    try_to_revert "$@" || { warn "  Failed to undo $(describe "$@"): $(reasons)"; has_failed=yes; }
  fi
}
# Restores what it can at once. The label stays where `kubectl ballast status` still has something to report.
undo_wave() {
  forget drained "$(values drained)"
  has_failed=no
  each 'cordon pd-priority maintenance rebalancing-pause eviction' undo
  [ "$has_failed" = yes ] || each label undo
  if [ "$has_failed" = yes ] || [ -n "$(values cordon)" ]; then stop 1 "Not everything could be undone."; fi
}
list_leftovers() {
  has_wave || { warn "This run has left no node cordoned and no database prepared."; return 0; }
  warn "These commands undo the rest of the wave${context:+, in the context $context}${connection:+, if you add$connection}:"
  only_prints=yes
  each 'cordon pd-priority maintenance rebalancing-pause eviction' revert
  each label revert
  only_prints=no
  [ -z "$(values maintenance)" ] || warn "End the maintenance only if it is still that of this wave's zone."
  [ "$operation" != abort ] ||
    warn "If they are no longer needed, remove the label, delete $state, and run: kubectl -n kube-system delete configmap ballast-roll"
}
