# SPDX-License-Identifier: BSD-2-Clause
cmake_minimum_required(VERSION 4.4)
file(STRINGS src/core/version.hpp version_line REGEX "kVersion = ")
string(REGEX MATCH "[0-9]+\\.[0-9]+\\.[0-9]+" version "${version_line}")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS src/core/version.hpp)
project(ballast VERSION "${version}" LANGUAGES CXX DESCRIPTION "Planners for stateful clusters")

# The cross compiler for arm64 may be one release behind.
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16 AND NOT CMAKE_CROSSCOMPILING)
  message(FATAL_ERROR "Ballast needs GCC 16, but ${CMAKE_CXX_COMPILER} is ${CMAKE_CXX_COMPILER_VERSION}. See docs/install.md.")
endif()

option(BALLAST_WERROR "Warnings are errors" OFF)
option(BALLAST_ASSERTIONS "Our assertions and those of the standard library, in any build type" OFF)
option(BALLAST_OPTIMISE_DEBUG "Debug builds with -O1" OFF)
option(BALLAST_FUZZ "Build the fuzz targets (clang only)" OFF)
option(BALLAST_STATIC "Link statically, without an HTTP client (Linux only)" OFF)
option(BALLAST_TESTS "Build the tests" ${PROJECT_IS_TOP_LEVEL})
option(BALLAST_INSTALL "Generate install rules" ${PROJECT_IS_TOP_LEVEL})
set(BALLAST_SANITIZE "" CACHE STRING "Value of -fsanitize=, empty for none")

list(PREPEND CMAKE_MODULE_PATH "${CMAKE_CURRENT_SOURCE_DIR}/cmake")
include(GNUInstallDirs)
include(options)    # the target that carries standard, warnings, sanitizers
include(jobs)       # how many compilers fit into the memory
include(runtime)    # where the programs find the C++ runtime
include(unity)      # how sources are compiled together
include(libraries)  # one library per module, and who may use whom
include(tools)      # one executable per file in src/tools

if(PROJECT_IS_TOP_LEVEL OR BALLAST_INSTALL)
  add_subdirectory(src)
else()
  add_subdirectory(src EXCLUDE_FROM_ALL)  # A parent project builds only the targets that it uses.
endif()
if(BALLAST_TESTS)
  enable_testing()
  add_subdirectory(tests)
endif()
if(BALLAST_FUZZ)
  add_subdirectory(tests/fuzz)
endif()
if(BALLAST_INSTALL)
  include(install)
endif()
if(BALLAST_INSTALL AND PROJECT_IS_TOP_LEVEL)
  include(package)
endif()
