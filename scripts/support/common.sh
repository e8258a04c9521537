# SPDX-License-Identifier: BSD-2-Clause
# Sourced by the scripts: locates the project, and configures and builds it.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
cd_root() { cd "$root"; }
say() { echo "${0##*/}: $*" >&2; }
. "$root/scripts/support/dependencies.sh"

# quietly COMMAND...: shows the command's output only if it fails.
quietly() {
  local log
  log=$(mktemp)
  "$@" >"$log" 2>&1 || { cat "$log" >&2; rm -f "$log"; exit 1; }
  rm -f "$log"
}

# configure PRESET [CMAKE-ARG...]: without arguments, an existing configuration is kept.
configure() {
  cd_root
  [ $# -gt 1 ] || [ ! -f "build/$1/build.ninja" ] || return 0
  say "configuring build/$1"
  quietly cmake --preset "$@"
}

# configure_release [CMAKE-ARG...]: a new build is a quick one. It also leaves the tests out, so that it needs none of their packages.
configure_release() {
  [ -f "$root/build/release/build.ninja" ] || set -- -DBALLAST_QUICK_BUILD=ON -DBALLAST_TESTS=OFF "$@"
  configure release "$@"
}

# build PRESET [TARGET...]
build() {
  configure "$1"
  say "building build/$1 (the first time takes some minutes)"
  quietly ninja -C "build/$1" -j "${CMAKE_BUILD_PARALLEL_LEVEL:-$(nproc)}" "${@:2}"
}
