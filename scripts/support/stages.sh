# SPDX-License-Identifier: BSD-2-Clause
# Runs the stages of a long check. Only a required stage that fails stops the others. The script ends with a table of all.
# shellcheck shell=bash
stage_results=$(mktemp)

# stage NAME COMMAND...: records the result and the time of the command.
stage() {
  local name=$1 result=passed times TIMEFORMAT='%R %U %S'
  shift
  # A stage of .ci/run that calls the same stage of scripts/check is announced once.
  [ "${ANNOUNCED_STAGE:-}" = "$name" ] || say "stage $name"

  # A function ignores `set -e` if its status is tested with `if` or `||`.
  set +e
  { times=$({ time { (set -e; export ANNOUNCED_STAGE=$name; "$@") >&3 2>&4 3>&- 4>&-; }; } 2>&1); } 3>&1 4>&2
  local status=$?
  set -e

  [ "$status" -eq 0 ] || { result=FAILED; say "stage $name failed"; }
  echo "$name $result ${times##*$'\n'}" >>"$stage_results"
}

# required_stage NAME COMMAND...: like stage, but ends the script if the command fails.
required_stage() {
  stage "$@"
  ! grep -q "^$1 FAILED " "$stage_results" || exit 1
}

# The exit trap. A table of one stage would only repeat the exit status.
report_stages() {
  local status=$?
  if [ "$(wc -l <"$stage_results")" -gt 1 ]; then
    printf '\n%-14s %-7s %9s %9s\n' stage result elapsed CPU
    awk '{ printf "%-14s %-7s %7.0f s %7.0f s\n", $1, $2, $3, $4 + $5 }' "$stage_results"
    printf '%-22s %7d s\n' total "$SECONDS"
  fi
  ! grep -q ' FAILED ' "$stage_results" || status=1
  rm -f "$stage_results"
  exit "$status"
}
trap report_stages EXIT
