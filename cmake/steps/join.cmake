# SPDX-License-Identifier: BSD-2-Clause
# Writes UNIT.cpp and UNIT-edited.cpp, which together include each of SOURCES once. cmake/unity.cmake explains the design.
# SOURCES are relative to the working directory. UNIT.state lists the edited ones, and its time is that of the last run.
# With ADAPTIVE off, no source counts as edited. With ISOLATED on, each source gets a namespace.
cmake_minimum_required(VERSION 4.4)
include("${CMAKE_CURRENT_LIST_DIR}/../isolate.cmake")

# Without git or a repository, the result is empty.
function(uncommitted_sources result)
  execute_process(COMMAND git diff --name-only --relative HEAD -- ${SOURCES} OUTPUT_VARIABLE changed ERROR_QUIET)
  execute_process(COMMAND git ls-files --others --exclude-standard -- ${SOURCES} OUTPUT_VARIABLE added ERROR_QUIET)
  string(REGEX MATCHALL "[^\n]+" sources "${changed}${added}")
  set(${result} "${sources}" PARENT_SCOPE)
endfunction()

set(edited "")
if(ADAPTIVE AND EXISTS "${UNIT}.state")
  file(READ "${UNIT}.state" edited)
  foreach(source IN LISTS SOURCES)
    if(NOT source IN_LIST edited AND "${CMAKE_CURRENT_SOURCE_DIR}/${source}" IS_NEWER_THAN "${UNIT}.state")
      set(ENV{GIT_OPTIONAL_LOCKS} 0)
      uncommitted_sources(edited)
      break()
    endif()
  endforeach()
endif()

set(stable_code "")
set(edited_code "")
foreach(source IN LISTS SOURCES)
  set(code stable_code)
  if(source IN_LIST edited)
    set(code edited_code)
  endif()
  if(ISOLATED)
    string(MAKE_C_IDENTIFIER "${source}" namespace)
    ballast_isolate(${code} "${source}" ${namespace})
  else()
    string(APPEND ${code} "#include \"${source}\"\n")
  endif()
endforeach()

# file(CONFIGURE) leaves a file untouched if its content stays the same.
file(CONFIGURE OUTPUT "${UNIT}.cpp" CONTENT "@stable_code@" @ONLY)
file(CONFIGURE OUTPUT "${UNIT}-edited.cpp" CONTENT "@edited_code@" @ONLY)
file(WRITE "${UNIT}.state" "${edited}")
