# SPDX-License-Identifier: BSD-2-Clause
# Sourced by the scripts: locates the project, and configures and builds it.
# shellcheck shell=bash
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
# The time limit of one test in its long form.
# shellcheck disable=SC2034 # The scripts that source this file use it.
long_test_seconds=7200
cd_root() { cd "$root"; }
say() { echo "${0##*/}: $*" >&2; }
. "$root/scripts/support/dependencies.sh"
. "$root/scripts/support/progress.sh"
. "$root/scripts/support/toolchain.sh"

# print_header: prints the comment at the start of the script, which is its help.
print_header() { sed -n '3,/^[^#]/s/^# //p' "$0"; }

# quietly COMMAND...: shows the command's output only if it fails.
quietly() {
  local log
  log=$(mktemp)
  "$@" >"$log" 2>&1 || { cat "$log" >&2; rm -f "$log"; exit 1; }
  rm -f "$log"
}

# has_settings PRESET NAME=VALUE...: whether the build directory has all of these CMake settings.
has_settings() {
  local setting cache
  cache=$(sed 's/:[A-Z]*=/=/' "$root/build/$1/CMakeCache.txt")
  for setting in "${@:2}"; do grep -Fxq "$setting" <<<"$cache" || return 1; done
}

# configure PRESET [NAME=VALUE...]: only a new directory gets the preset. The settings must not affect the compiler's flags,
# because other flags would compile everything again.
configure() {
  local preset=$1 directory=(--preset "$1")
  shift
  cd_root
  if [ -f "build/$preset/build.ninja" ]; then
    ! has_settings "$preset" "$@" || return 0
    directory=(-B "build/$preset")
  elif [ "$preset" = release ]; then
    # The tests are left out at first, so that scripts/run needs none of their packages.
    set -- BALLAST_QUICK_BUILD=ON BALLAST_TESTS=OFF "$@"
  fi

  say "configuring build/$preset"
  quietly cmake "${directory[@]}" "${@/#/-D}"
}

# objects PRESET TARGET...: prints the object files of the targets, relative to the build directory.
objects() { ninja -C "$root/build/$1" -t commands "${@:2}" | sed -n 's/.* -o \([^ ]*\.o\) -c .*/\1/p'; }

# first_build_seconds PRESET TARGET...: the CPU time of the reference machine for the units that have no object yet.
first_build_seconds() {
  local object unit bytes=0 seconds_per_mb=180
  ! has_settings "$1" BALLAST_QUICK_BUILD=ON || seconds_per_mb=80
  for object in $(objects "$@"); do
    unit=build/$1/joined/$(basename "$object" .cpp.o)
    [[ -f build/$1/$object || ! -f $unit.bytes ]] || bytes=$((bytes + $(<"$unit.bytes")))
  done
  echo $((bytes * seconds_per_mb / 1000000))
}

# build PRESET [TARGET...]
build() {
  local jobs=${CMAKE_BUILD_PARALLEL_LEVEL:-$(nproc)} seconds=0 estimate=''
  configure "$1"
  quietly ninja -C "build/$1" build.ninja
  # The other presets have other compilers or flags, whose cost is unknown.
  case $1 in release | optimized | seeds) seconds=$(first_build_seconds "$@") ;; esac
  if ((seconds > 0)); then
    local fitting
    fitting=$(<"build/$1/compile-jobs")
    ((jobs <= fitting)) || jobs=$fitting
    estimate=" with $jobs at a time: about $(minutes "$seconds" "$jobs") min, unless ccache has the objects"
  fi

  say "building build/$1$estimate"
  with_progress ninja -C "build/$1" -j "$jobs" "${@:2}"
}

# build_tests PRESET: builds everything, and sets `python` to the interpreter of the tests.
build_tests() {
  need_python
  # A launcher such as pyenv's would slow down every start.
  python=$(python3 -c 'import sys; print(sys.executable)')
  configure "$1" BALLAST_TESTS=ON "Python3_EXECUTABLE=$python"
  build "$1" all
}

# show_warnings PRESET: prints what the compiler said about the present objects, and fails if it warned or if that is unknown.
show_warnings() (
  cd "$root/build/$1"
  mapfile -t logs < <(objects "$1" all | sed 's/$/.log/')
  if [ ${#logs[@]} -eq 0 ] || ! messages=$(cat "${logs[@]}" 2>/dev/null); then
    say "the warnings of build/$1 are unknown; they are not saved if CMAKE_CXX_COMPILER_LAUNCHER is set"
    return 1
  fi
  [ -n "$messages" ] || return 0
  echo "$messages" >&2
  # The name of the warning is the same in every language.
  [[ $messages != *'[-W'* && $messages != *'warning:'* ]]
)
