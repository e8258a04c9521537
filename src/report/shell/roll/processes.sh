# SPDX-License-Identifier: BSD-2-Clause
# report/pool.cpp joins the files of this directory into one script, so they share their variables.

# Calls, waits, and the processes that run beside the script.

# The terminal may be gone, and the script must still stop in order.
say() { printf '%s\n' "$*" 2>/dev/null || :; }
warn() { say "$*" >&2; }
escape() { LC_ALL=C cat -v >&2 || :; }
# has LIST WORD
has() { case " $1 " in *" $2 "*) ;; *) return 1 ;; esac; }
seconds_since() { say $(($(date +%s) - $1)); }
quote() {
  for word; do
    case $word in '' | *[!A-Za-z0-9_./:=-]*) word="'$(say "$word" | sed "s/'/'\\\\''/g")'" ;; esac
    printf ' %s' "$word"
  done
}

is_running() { kill -0 "$1" 2>/dev/null; }
with_descendants() {
  say "$1"
  for child in $(pgrep -P "$1" 2>/dev/null); do with_descendants "$child"; done
}
# A background process ignores Ctrl-C, and kubectl may be a wrapper with children.
end_processes() {
  # shellcheck disable=SC2046 # Each word is a process ID.
  kill -KILL $(for job in $1; do with_descendants "$job"; done) 2>/dev/null || :
}
# watch PROCESSES SECONDS: shows what they add to the log, which is open as descriptor 4, and ends them at the limit.
watch() {
  watched_since=$(date +%s)
  for job in $1; do
    while is_running "$job"; do
      sleep 1 >/dev/null 2>&1
      escape <&4
      [ -z "$drains" ] || report_deadlines
      [ "$(seconds_since "$watched_since")" -le "$2" ] || { : >"$scratch/late"; end_processes "$1"; return 0; }
    done
  done
}

# call SECONDS ARG...: runs kubectl in the background, so that neither the limit nor a signal has to wait for it.
call() {
  limit=$(($1 > 10 ? $1 : 10)) result=0
  shift
  exec_kubectl "$@" <"$input" >"$output" 2>>"$log" &
  caller=$!
  watch "$caller" "$limit" &
  watcher=$!
  wait "$caller" || result=$?
  { kill -KILL "$watcher"; wait "$watcher"; } 2>/dev/null || :
  caller='' watcher=''
  escape <&4

  if [ -e "$scratch/late" ]; then
    rm "$scratch/late"
    say "no response within $limit s from kubectl$(quote "$@")" >"$output"
    [ "$limit" -lt "$timeout" ] || [ "$is_ending" = yes ] || stop 4 "Timed out: $(reasons)"
    return 4
  fi
  return "$result"
}
change() {
  [ "$only_prints" = no ] || { warn "  kubectl$(quote "$@")"; return 0; }
  call $((timeout < 60 ? timeout : 60)) "$@" || { escape <"$output"; return 1; }
}

# ask QUESTION [FACT]: asks about $nodes. Only status 0 means yes, and only 3 means no. $output has facts or reasons.
ask() {
  printf '%s\n' 'version 1' "reviewed $reviewed" "operation $operation" "directory $directory" "process $$" "machine $machine" \
    "force $force" "split $split" "replacement $awaits_replacement" "subject ${2:-}" '' | cat - "$state/facts" >"$input" || return 1
  set -- "--ask=$1" ${allow_unsafe:+"$allow_unsafe"} ${node_minutes:+"--node-minutes=$node_minutes"}
  for name in $nodes; do set -- "$@" "--node=$name"; done
  call "$timeout" ballast roll -A "$@" || return $?
  [ ! -s "$output" ] || ! LC_ALL=C grep -q -e "[^A-Za-z0-9_.,:/=@' \\-]" -e ' -[^0-9]' "$output" ||
    stop 1 "The plugin's answer is not a list of plain words."
}
reasons() { cat "$output"; }

pause() {
  sleep "$1" &
  caller=$!
  wait "$caller"
  caller=''
}
# await CONDITION QUESTION [FACT]
await() {
  since=$(date +%s) is_first=yes
  until ask "$2" "${3:-}"; do
    [ "$is_first" = no ] || say "    waiting until $1 ($(reasons | head -n 1))"
    is_first=no
    report_deadlines
    [ "$(seconds_since "$since")" -lt "$timeout" ] ||
      stop 4 "Timed out after $timeout s, waiting until $1:" "$(reasons)" "See kubectl ballast status -A."
    pause "$interval"
  done
}
# A database rejects commands for a moment after its leader has changed. An outage of the API server costs only one attempt.
retry() {
  for _ in $retries; do
    ! "$@" || return 0
    await 'the API server responds' which-left
    pause "$interval"
  done
  "$@"
}
# Each limit of the databases is reported once, when the pods have been down for that long.
report_deadlines() {
  [ -n "$down_since" ] || return 0
  while read -r kind seconds effect; do
    if [ "$kind" = deadline ] && ! has "$reported" "$seconds" && [ "$(seconds_since "$down_since")" -ge "$seconds" ]; then
      warn "Warning: the wave has taken over $seconds s. If pods are still down, $effect."
      reported="$reported $seconds"
    fi
  done <"$state/facts"
}

# No signal for the script reaches a process in another session. macOS has perl, but no setsid.
detach() {
  for BALLAST_NAME in $BALLAST_NAMES; do export "$BALLAST_NAME=$(printenv "BALLAST_SAVED_$BALLAST_NAME")"; done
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
      { (shift && "$@") 3>&- && echo "done $1" >>"$0/facts"; echo $? >"$0/ended/$1"; } 2>&1 >&3 | relay >&2
    } 3>&1 | relay' "$state" "$@" "$1" </dev/null 4<&- &
  upgrades="$upgrades $1:$!"
  note_processes "$processes $!"
}
# A node must not be left in the middle of its upgrade, so a command that takes too long is reported and never ended.
await_upgrades() {
  while [ -n "$upgrades" ]; do
    sleep 1
    running=''
    for job in $upgrades; do
      [ -s "$state/ended/${job%:*}" ] || ! is_running "${job#*:}" || running="$running $job"
    done
    [ "$running" = "$upgrades" ] || [ -z "$running" ] || write_lock "$holder" || :
    upgrades=$running

    report_deadlines
    if [ "$(seconds_since "$upgrades_since")" -gt "$next_report" ]; then
      for job in $upgrades; do
        warn "Warning: your command for ${job%:*} has run for over $next_report s. To end it: kill -TERM -${job#*:}"
      done
      next_report=$((2 * next_report + 1))
    fi
  done
}
