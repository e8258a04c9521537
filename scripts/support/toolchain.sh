# SPDX-License-Identifier: BSD-2-Clause
# The compiler, CMake and Python, which must be newer than Debian's. If the machine lacks them, they come from conda-forge.
# shellcheck shell=bash disable=SC2154 # common.sh sets root.

toolchain=$root/build/toolchain
PATH=$root/build/python/bin:$toolchain/bin:$PATH
# Programs that CMake does not link for us, such as the examples, also need the compiler's C++ runtime.
use_runtime() { [ ! -d "$toolchain/runtime" ] || export LD_LIBRARY_PATH=$toolchain/runtime${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}; }
use_runtime

has_compiler() {
  # Clang also needs a recent standard library, which may be that of GCC.
  ${CXX:-c++} -std=c++23 -x c++ -E - >/dev/null 2>&1 <<'SOURCE'
#include <version>
#if (!defined(__clang__) && __GNUC__ < 16) || __cpp_lib_expected < 202211L || !defined(__cpp_lib_ranges_contains)
#error
#endif
SOURCE
}
has_cmake() { cmake -P /dev/stdin <<<'cmake_minimum_required(VERSION 4.4)' >/dev/null 2>&1; }
has_python() { python3 -c 'import sys; sys.exit(sys.version_info < (3, 15))' 2>/dev/null; }

# from_conda_forge TITLE NAME PACKAGE...: installs the packages in the directory NAME of the toolchain, or names what is missing and exits.
from_conda_forge() {
  if [ -n "${BALLAST_NO_INSTALL:-}" ] || ! command -v micromamba >/dev/null; then
    say "Ballast needs $1; put it in PATH, or install micromamba, with which this command gets it from conda-forge"
    exit 1
  fi
  say "installing $1 from conda-forge in $toolchain"
  rm -rf "${toolchain:?}/$2"
  with_progress micromamba create -y -p "$toolchain/$2" -c conda-forge "${@:3}"
  mkdir -p "$toolchain/bin"
  hash -r
}

# wrap_compiler NAME COMMAND...: the wrapper names its files relative to itself, so that the toolchain can be copied.
wrap_compiler() {
  # shellcheck disable=SC2016 # The wrapper expands these.
  printf '#!/bin/sh\ntoolchain=${0%%/*}/..\nexec "$toolchain"/%s "$@"\n' "${*:2}" >"$toolchain/bin/$1"
  chmod +x "$toolchain/bin/$1"
}

# The compiler must use Debian's libraries, but does not know their directories. Its specs would put its own path into every program.
install_compiler() {
  local platform
  platform=$(uname -m)
  from_conda_forge "GCC 16" gcc "gxx_impl_linux-${platform/x86_64/64}=16"
  sed -i -E 's/%\{!static:-rpath [^}]*\}//' "$toolchain"/gcc/lib/gcc/*/*/specs
  wrap_compiler c++ "gcc/bin/$platform-conda-linux-gnu-g++" --sysroot=/ "-idirafter /usr/include/$platform-linux-gnu" \
    "-B/usr/lib/$platform-linux-gnu" "-Wl,-rpath-link,/usr/lib/$platform-linux-gnu:/lib/$platform-linux-gnu"
  ln -sf c++ "$toolchain/bin/g++"
  mkdir -p "$toolchain/runtime"
  ln -sf ../gcc/lib/{libstdc++.so.6,libgcc_s.so.1} "$toolchain/runtime"
  use_runtime
}

install_cmake() {
  from_conda_forge "CMake 4.4" cmake 'cmake>=4.4'
  ln -sf ../cmake/bin/{cmake,cpack,ctest} "$toolchain/bin"
}

# need_build_tools: everything that the programs are built with.
need_build_tools() {
  need "${build_packages[@]}"
  if ! has_compiler; then
    [ -z "${CXX:-}" ] || { say "CXX names $CXX, but Ballast needs GCC 16 or Clang 22"; exit 1; }
    install_compiler
  fi
  has_cmake || install_cmake
}

# need_python: puts a virtual environment with the packages of requirements.txt first in PATH.
need_python() {
  local environment=$root/build/python requirements=$root/scripts/support/requirements.txt
  ! cmp -s "$requirements" "$environment/requirements.txt" || return 0
  if [ -n "${BALLAST_NO_INSTALL:-}" ] && has_python && python3 -c 'import jsonschema, yaml' 2>/dev/null; then return 0; fi
  [ -z "${BALLAST_NO_INSTALL:-}" ] || { say "the tests need Python 3.15 with the packages of scripts/support/requirements.txt"; exit 1; }
  rm -rf "$environment"
  hash -r
  if ! has_python; then
    from_conda_forge "Python 3.15" python python=3.15
    ln -sf ../python/bin/python3 "$toolchain/bin"
  fi
  say "installing the Python packages of the tests in build/python"
  quietly python3 -m venv "$environment"
  with_progress "$environment/bin/pip" install -r "$requirements"
  cp "$requirements" "$environment"
  hash -r
}
