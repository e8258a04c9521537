# SPDX-License-Identifier: BSD-2-Clause
# Builds for macOS on Linux, with the compiler and the libraries that scripts/support/macos-root installs. The programs cannot run here.
set(CMAKE_SYSTEM_NAME Darwin)
# CMake sets this flag only on a Mac, and project() clears it, so project() reads this file again at its end.
set(CMAKE_SHARED_LIBRARY_RUNTIME_C_FLAG -Wl,-rpath,)
set(CMAKE_PROJECT_INCLUDE "${CMAKE_CURRENT_LIST_FILE}")
set(CMAKE_SYSTEM_PROCESSOR arm64)
get_filename_component(macos_root "${CMAKE_CURRENT_LIST_DIR}/../build/macos-root" ABSOLUTE)
set(CMAKE_CXX_COMPILER "${macos_root}/c++")
set(CMAKE_AR "${macos_root}/ar" CACHE FILEPATH "")
set(CMAKE_RANLIB "${macos_root}/ranlib" CACHE FILEPATH "")
# CMake insists on this tool, but only installing would run it.
set(CMAKE_INSTALL_NAME_TOOL false CACHE FILEPATH "")

set(CMAKE_FIND_ROOT_PATH "${macos_root}/libraries" "${macos_root}/headers")
set(CMAKE_PREFIX_PATH /)
set(CMAKE_FIND_ROOT_PATH_MODE_PROGRAM NEVER)
set(CMAKE_FIND_ROOT_PATH_MODE_LIBRARY ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_INCLUDE ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_PACKAGE ONLY)
