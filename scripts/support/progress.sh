# SPDX-License-Identifier: BSD-2-Clause
# Says how long a build or a test run will take on this machine, and how far a silent command is.
# shellcheck shell=bash

# The scripts state costs in CPU seconds of a reference machine, on which probe_ms prints this.
reference_probe_ms=1000

# probe_ms: the CPU time that this machine needs to parse two standard headers.
probe_ms() {
  local TIMEFORMAT=%3U seconds
  seconds=$({ time ${CXX:-c++} -std=c++23 -fsyntax-only -x c++ - <<<$'#include <format>\n#include <ranges>' >/dev/null 2>&1; } 2>&1) || :
  echo $((10#${seconds//[^0-9]/}))
}

# minutes SECONDS JOBS: the wait on this machine for work that takes SECONDS on one core of the reference machine.
minutes() { echo $((($1 * $(probe_ms) / reference_probe_ms / $2 + 59) / 60)); }

# report_progress: copies its input, and says on descriptor 3 how long that has lasted and how many steps ninja has left.
# A terminal gets one line that changes each second. Anything else gets a new line every 30 seconds.
report_progress() {
  local line status steps='' start=$SECONDS interval=30 format='%s\n' clear=''
  if [ -t 3 ] && [ "${TERM:-dumb}" != dumb ]; then interval=1 format='\r%s\033[K' clear='\r\033[K'; fi
  local due=$((start + interval))

  while :; do
    status=0
    IFS= read -r -t 1 line || status=$?
    printf %s "$line"
    # A status above 128 only means that the second is over.
    if ((status == 0)); then echo; elif ((status <= 128)); then break; fi

    [[ ! $line =~ ^\[([0-9]+)/([0-9]+)\] ]] || steps=", steps left: $((BASH_REMATCH[2] - BASH_REMATCH[1]))"
    ((SECONDS >= due)) || continue
    due=$((SECONDS + interval))
    printf -v line '%s: running for %d min %02d s%s' "${0##*/}" $(((SECONDS - start) / 60)) $(((SECONDS - start) % 60)) "$steps"
    # shellcheck disable=SC2059 # The format is one of the two above.
    printf "$format" "$line" >&3
  done
  printf %b "$clear" >&3
}

watched() { NINJA_STATUS='[%f/%t] ' "$@" 2>&1 | report_progress; }

# with_progress COMMAND...: like quietly, for a long command. It must not ask a question, because the progress would hide it.
with_progress() { quietly watched "$@" 3>&2; }
