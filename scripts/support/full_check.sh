# SPDX-License-Identifier: BSD-2-Clause
# The stages of `scripts/check full`, and the record of those that have passed.
# shellcheck shell=bash disable=SC2154 # common.sh sets root and long_test_seconds.

# The cheap stages and those that find the most come first. .github/workflows/full.yml has a job for each.
full_stages=(sweeps long seeds tsan asan fuzz clang dev arm64 macos manual)

# record_directory: a result holds only for the exact content of the checkout, so git's ID of that content names the directory.
# All checkouts of a user share the records.
record_directory() (
  scratch=$(mktemp -d)
  trap 'rm -rf "$scratch"' EXIT
  export GIT_INDEX_FILE=$scratch/index
  git read-tree HEAD && git add --all && tree=$(git write-tree) && echo "${XDG_CACHE_HOME:-$HOME/.cache}/ballast/check/$tree"
)

# missing_stages: prints the stages that have not passed on the present content.
missing_stages() {
  local name records
  records=$(record_directory) || return 1
  for name in "${full_stages[@]}"; do [ -f "$records/$name.passed" ] || echo "$name"; done
}

# skipped_in_full_check: prints the tests that the stages have skipped on the present content, with the reasons.
skipped_in_full_check() { cat "$(record_directory)"/*.skipped 2>/dev/null || :; }

# forget_if_changed NAME RECORDS: fails, and deletes the stage's records, unless the checkout still has their content.
forget_if_changed() {
  [ "$(record_directory)" != "$2" ] || return 0
  rm -f "$2/$1".*
  say "the checkout changed during the stage $1, so its results do not count"
  exit 1
}

# recorded NAME COMMAND...: runs the command unless the stage NAME has passed without skipping a test.
# The command may note its finished parts in the file $stage_log, and leave them out when it runs again.
recorded() {
  local name=$1 records stage_log
  records=$(record_directory)
  if [[ -f $records/$name.passed && ! -s $records/$name.skipped ]]; then
    say "$name has passed on this content; to repeat it, delete $records/$name.*"
    return 0
  fi

  stage_log=$records/$name.log
  mkdir -p "$records"
  rm -f "$records/$name.passed"
  touch "$stage_log"
  # The trap also runs after a failure or an interruption, before which a part may have passed on other content.
  (
    trap 'forget_if_changed "$name" "$records"' EXIT
    "${@:2}"
  )
  touch "$records/$name.passed"
}

# resumed_ctest CTEST-ARG...: leaves out the tests that have passed in $stage_log. CTest's own -F would also leave out the failed ones.
resumed_ctest() {
  local passed=${stage_log%.log}.tests report=${stage_log%.log}.xml if_none=error
  sed -nE 's/^ *[0-9]+\/[0-9]+ Test +#[0-9]+: ([^ ]+) \.* +Passed .*/\1/p' "$stage_log" >"$passed"
  [ ! -s "$passed" ] || if_none=ignore
  ctest "--no-tests=$if_none" --exclude-from-file "$passed" --output-on-failure -j "$(nproc)" --timeout "$long_test_seconds" --output-junit "$report" "$@" |
    tee -a "$stage_log" || return 1
  python3 "$root/scripts/support/skipped_tests.py" "$report" | tee "${stage_log%.log}.skipped"
}
