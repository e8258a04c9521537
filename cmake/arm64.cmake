# SPDX-License-Identifier: BSD-2-Clause
# Builds for arm64 on any other machine, and runs what was built under qemu. scripts/support/arm64-root installs the compiler
# and the libraries.
set(CMAKE_SYSTEM_NAME Linux)
set(CMAKE_SYSTEM_PROCESSOR aarch64)
set(CMAKE_LIBRARY_ARCHITECTURE aarch64-linux-gnu)

get_filename_component(arm64_root "${CMAKE_CURRENT_LIST_DIR}/../build/arm64-root" ABSOLUTE)
set(CMAKE_CXX_COMPILER "${arm64_root}.compiler/bin/aarch64-conda-linux-gnu-g++")
set(CMAKE_SYSROOT "${arm64_root}")
set(CMAKE_FIND_ROOT_PATH_MODE_PROGRAM NEVER)
set(CMAKE_FIND_ROOT_PATH_MODE_LIBRARY ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_INCLUDE ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_PACKAGE ONLY)
# This compiler does not know Debian's multiarch directories.
set(CMAKE_CXX_FLAGS_INIT "-idirafter ${arm64_root}/usr/include/aarch64-linux-gnu -B${arm64_root}/usr/lib/aarch64-linux-gnu")
set(CMAKE_EXE_LINKER_FLAGS_INIT "-Wl,-rpath-link,${arm64_root}/usr/lib/aarch64-linux-gnu:${arm64_root}/lib/aarch64-linux-gnu")
set(CMAKE_CROSSCOMPILING_EMULATOR qemu-aarch64 -L "${arm64_root}")
