# SPDX-License-Identifier: BSD-2-Clause
# ballast_options: language standard, warnings and sanitizers, for every target of ours and for no other.
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/bin")
if(PROJECT_IS_TOP_LEVEL AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
  set(CMAKE_CXX_COMPILER_LAUNCHER sh "${CMAKE_CURRENT_LIST_DIR}/steps/compile.sh" "${PROJECT_SOURCE_DIR}")
endif()

# The linter and the hardening test read the compile commands.
if(PROJECT_IS_TOP_LEVEL)
  set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
endif()

add_library(ballast_options INTERFACE)
target_compile_features(ballast_options INTERFACE cxx_std_23)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # Ballast has no modules, and newer CMake would scan every source for them.
target_include_directories(ballast_options INTERFACE "${PROJECT_SOURCE_DIR}/include" "${PROJECT_SOURCE_DIR}/src")
# Scores must equal the reference's to the last bit: no fused multiply-add, no value-changing optimisation.
target_compile_options(ballast_options INTERFACE -ffp-contract=off)
# Integers wrap as the reference's do.
target_compile_options(ballast_options INTERFACE -fwrapv)

option(BALLAST_QUICK_BUILD "Optimize little, keep the assertions, and compile edited files apart" OFF)
target_compile_options(ballast_options INTERFACE
  -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wsign-conversion -Wold-style-cast -Wnon-virtual-dtor -Woverloaded-virtual -Wformat=2)
if(CMAKE_BUILD_TYPE STREQUAL "Debug")
  # When it optimizes, GCC reports impossible null pointers inside std::vector.
  target_compile_options(ballast_options INTERFACE -Wnull-dereference)
endif()
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  target_compile_options(ballast_options INTERFACE
    -Wduplicated-cond -Wduplicated-branches -Wlogical-op -Wuseless-cast -Wzero-as-null-pointer-constant)
  # GCC takes an included source for a header, in which local types would be a mistake.
  target_compile_options(ballast_options INTERFACE -Wno-subobject-linkage)
  # GCC's garbage collector finds little to free in a large unit. Starting it at 1 GiB saves time and adds little to the peak.
  target_compile_options(ballast_options INTERFACE --param=ggc-min-heapsize=1048576)
endif()
if(BALLAST_WERROR)
  target_compile_options(ballast_options INTERFACE -Werror)
endif()
if(BALLAST_QUICK_BUILD)
  # -O1 compiles half as long again, and saves the tests much less than that. -O0 compiles no faster.
  target_compile_options(ballast_options INTERFACE -Og)
endif()
if(BALLAST_ASSERTIONS OR BALLAST_QUICK_BUILD)
  target_compile_options(ballast_options INTERFACE -UNDEBUG)
endif()
if(BALLAST_ASSERTIONS)
  target_compile_definitions(ballast_options INTERFACE _GLIBCXX_ASSERTIONS)
endif()
# What people run is built so that a mistake of ours ends the program instead of being used: stacks and calls are guarded,
# the linker's tables are read-only, and the libraries check what they are asked for. The HOT units of units.cmake,
# which weigh moves, go without the checks of the C++ library.
option(BALLAST_HARDEN "Hardening of optimised builds" ON)
set(BALLAST_IS_HARDENED OFF)
if(BALLAST_HARDEN AND NOT BALLAST_SANITIZE AND CMAKE_BUILD_TYPE MATCHES "^(Release|RelWithDebInfo|MinSizeRel)$")
  set(BALLAST_IS_HARDENED ON)
  target_compile_options(ballast_options INTERFACE -fstack-protector-strong -fPIE)
  target_compile_definitions(ballast_options INTERFACE _FORTIFY_SOURCE=2 _GLIBCXX_ASSERTIONS)
endif()
# These flags are for ELF programs. The linker of macOS hardens its programs by default.
if(BALLAST_IS_HARDENED AND NOT APPLE)
  if(CMAKE_SYSTEM_PROCESSOR MATCHES "x86_64|AMD64|i.86")
    target_compile_options(ballast_options INTERFACE -fcf-protection=full)
  elseif(CMAKE_SYSTEM_PROCESSOR MATCHES "aarch64|arm64")
    target_compile_options(ballast_options INTERFACE -mbranch-protection=standard)
  endif()
  target_link_options(ballast_options INTERFACE $<$<NOT:$<BOOL:${BALLAST_STATIC}>>:-pie> -Wl,-z,relro,-z,now,-z,noexecstack)
endif()
# Only some compilers leave out unused libraries by default. Loading libcurl would slow down every start.
if(LINUX)
  target_link_options(ballast_options INTERFACE LINKER:--as-needed)
endif()
if(BALLAST_STATIC)
  target_link_options(ballast_options INTERFACE -static-pie)
endif()
if(BALLAST_OPTIMISE_DEBUG)
  target_compile_options(ballast_options INTERFACE -O1)
endif()
if(BALLAST_SANITIZE)
  set(sanitize "-fsanitize=${BALLAST_SANITIZE}" -fno-sanitize-recover=all -fno-omit-frame-pointer)
  if(BALLAST_FUZZ)
    # Edges guide the fuzzer. A call at each comparison would make it, and every test of this build, several times slower.
    list(APPEND sanitize -fsanitize=fuzzer-no-link -fno-sanitize-coverage=trace-cmp,indirect-calls,stack-depth)
  endif()
  target_compile_options(ballast_options INTERFACE ${sanitize})
  target_link_options(ballast_options INTERFACE ${sanitize})
  # Without the checkout's path in the line tables, checkouts share these objects too.
  target_compile_options(ballast_options INTERFACE "-fdebug-prefix-map=${PROJECT_SOURCE_DIR}=.")
endif()

# After a small edit, most of the time goes into linking the programs.
if(BALLAST_QUICK_BUILD AND PROJECT_IS_TOP_LEVEL)
  include(CheckLinkerFlag)
  check_linker_flag(CXX -fuse-ld=mold BALLAST_HAS_MOLD)
  if(BALLAST_HAS_MOLD)
    target_link_options(ballast_options INTERFACE -fuse-ld=mold LINKER:--build-id=none)  # Computing the ID takes a quarter of the time.
  endif()
endif()
