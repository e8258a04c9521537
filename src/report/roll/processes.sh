# SPDX-License-Identifier: BSD-2-Clause
# report/pool.cpp joins the files of this directory into one script, so they share their variables.

# Retries, waits, and the processes that run beside the script.

# The terminal may be gone, and the script must still stop in order.
say() { printf '%s\n' "$*" 2>/dev/null || :; }
warn() { say "$*" >&2; }
# has LIST WORD
has() { case " $1 " in *" $2 "*) ;; *) return 1 ;; esac; }
holds() { (eval "$1") >/dev/null 2>&1 </dev/null; }
# kill also fails for the process of another account.
is_alive() { { kill -0 "$1" 2>/dev/null || ps -p "$1" >/dev/null 2>&1; } && ! ps -o stat= -p "$1" 2>/dev/null | awk '/Z/ { z = 1 } END { exit !z }'; }

# Each limit of the databases is reported once, when the pods have been down for that long.
report_deadlines() {
  while [ -n "$deadlines" ] && [ $(($(date +%s) - down_since)) -ge "${deadlines%% *}" ]; do
    warn "Warning: the wave has taken over ${deadlines%% *} s. If pods are still down, $(say "${deadlines#* }" | head -n 1)."
    deadlines=$(say "$deadlines" | sed 1d)
  done
}
# await CONDITION TEST [ADVICE]
await() {
  since=$(date +%s) is_first=yes
  until errors=$( (eval "$2") 2>&1 >/dev/null </dev/null); do
    [ "$is_first" = no ] || say "    waiting until $1"
    is_first=no
    report_deadlines
    [ $(($(date +%s) - since)) -lt "$timeout" ] ||
      stop 4 "Timed out after $timeout s, waiting until $1. ${3:-See kubectl ballast status -A.} $errors"
    sleep "$interval"
  done
}
# A database rejects commands for a moment after its leader has changed. An outage of the API server costs only one attempt.
retry() {
  for _ in $retries; do
    ! "$@" || return 0
    await 'the API server responds' 'kubectl version'
    sleep "$interval"
  done
  "$@"
}
# attempt COMMAND SKIP_IF
attempt() { { [ -n "$2" ] && holds "$2"; } || (eval "$1") </dev/null; }
# run COMMAND SKIP_IF TITLE
run() { retry attempt "$1" "$2" || stop 1 "Failed: $3"; }

# drain_once [NODE COMMAND]...: each drain replaces its subshell, so that a signal to that process reaches kubectl.
drain_once() {
  seconds_left=$((down_since + timeout - $(date +%s)))
  [ "$has_failed" = no ] || [ "$seconds_left" -gt 0 ] || stop 1 "The drain of $wave_nodes has not ended within $timeout s."
  # The wait since the last attempt may have taken long.
  for one in $wave_nodes; do
    [ "$is_checked" = yes ] || is_empty "$one" || { check "$wave_nodes" true; break; }
  done
  is_checked=no
  list_nodes || return 1
  while [ $# -gt 0 ]; do
    if has "$present" "$1"; then
      launch='exec' eval "$2 --timeout=$((seconds_left > 0 ? seconds_left : 1))s" </dev/null &
      drains="$drains $!"
      say $! >>"$state/pid"
    fi
    shift 2
  done
  has_failed=no
  for job in $drains; do
    while is_alive "$job"; do report_deadlines; sleep 1; done
    wait "$job" || has_failed=yes
    drains=${drains#" $job"}
  done
  say $$ >"$state/pid"
  [ "$has_failed" = no ]
}
# The shell makes a background process ignore Ctrl-C. kubectl may also be a wrapper with a child.
end_drains() {
  for job in $drains; do
    pkill -P "$job" 2>/dev/null || :
    kill "$job" 2>/dev/null || :
  done
  for job in $drains; do wait "$job" 2>/dev/null || :; done
  drains=''
}

# No signal for the script reaches a process in another session. macOS has perl, but no setsid.
detach() {
  ! command -v setsid >/dev/null || exec setsid "$@"
  ! command -v perl >/dev/null || exec perl -MPOSIX -e 'setsid; exec @ARGV' "$@"
  trap '' HUP
  exec "$@"
}
# upgrade NODE COMMAND...: the relays keep reading if the script's output is closed, so the command never fails to write.
upgrade() {
  # shellcheck disable=SC2016 # The inner shell expands these.
  detach sh -c '
    relay() { cat 2>/dev/null || cat >/dev/null; }
    {
      { (shift && "$@") 3>&- && : >"$0/done/$1"; echo $? >"$0/ended/$1"; } 2>&1 >&3 | relay >&2
    } 3>&1 | relay' "$state" "$@" "$1" </dev/null &
  upgrades="$upgrades $1:$!"
  say $! >>"$state/pid"
}
# A node must not be left in the middle of its upgrade, so a command that takes too long is reported and never ended.
await_upgrades() {
  next_report=$timeout
  while [ -n "$upgrades" ]; do
    running=''
    for job in $upgrades; do
      [ -s "$state/ended/${job%:*}" ] || ! is_alive "${job#*:}" || running="$running $job"
    done
    [ "$running" = "$upgrades" ] || [ -z "$running" ] || write_record "$holder" 2>/dev/null || :
    upgrades=$running
    report_deadlines
    if [ $(($(date +%s) - upgrades_since)) -gt "$next_report" ]; then
      for job in $upgrades; do
        warn "Warning: your command for ${job%:*} has run for over $next_report s. To end it: kill -TERM -${job#*:}"
      done
      next_report=$((2 * next_report + 1))
    fi
    [ -z "$upgrades" ] || sleep 1
  done
}
