# SPDX-License-Identifier: BSD-2-Clause
# An adaptive unity build. Large translation units make the first build cheap (see units.cmake), but every edit expensive.
#
# In a quick build, each unit therefore has two parts: the sources that are being edited, and all others. When a source of the large
# part changes, that part must be compiled anyway. Only then is the unit divided again, and its uncommitted sources go into the small
# part. Further edits of those compile only the small part, and a commit compiles nothing. Every source is in exactly one part, so the
# linker still finds missing and duplicate definitions.
#
# A build step divides the unit, so plain ninja adapts too. A unit without its state file is whole, as in a new build directory.
# CMake's own UNITY_BUILD cannot do this, and its absolute paths would make the files differ between checkouts for ccache.

# The dev preset compiles file by file, so that no file depends on what another includes.
option(BALLAST_UNITY "Compile each unit of cmake/units.cmake as one file" ON)

# ballast_join(TARGET NAME [ISOLATED] [OPTIONS FLAG...] SOURCES FILE...): adds the unit NAME to TARGET.
# The sources are below the current source directory, which must be on the include path.
function(ballast_join target name)
  cmake_parse_arguments(PARSE_ARGV 2 arg ISOLATED "" "OPTIONS;SOURCES")
  string(REPLACE "${CMAKE_CURRENT_SOURCE_DIR}/" "" sources "${arg_SOURCES}")
  set(unit "${PROJECT_BINARY_DIR}/joined/${name}")
  set(step "${CMAKE_CURRENT_FUNCTION_LIST_DIR}/steps/join.cmake")
  add_custom_command(OUTPUT "${unit}.state" BYPRODUCTS "${unit}.cpp" "${unit}-edited.cpp"
    COMMAND "${CMAKE_COMMAND}" "-DUNIT=${unit}" "-DSOURCES=${sources}" -DADAPTIVE=${BALLAST_QUICK_BUILD} -DISOLATED=${arg_ISOLATED} -P "${step}"
    DEPENDS ${sources} "${step}" "${CMAKE_CURRENT_FUNCTION_LIST_DIR}/isolate.cmake" WORKING_DIRECTORY "${CMAKE_CURRENT_SOURCE_DIR}" VERBATIM)
  ballast_generate_early(${target} "${unit}.state")

  # The scripts estimate the time of a first build from the sizes of its units.
  set(bytes 0)
  foreach(source IN LISTS sources)
    file(SIZE "${CMAKE_CURRENT_SOURCE_DIR}/${source}" size)
    math(EXPR bytes "${bytes} + ${size}")
  endforeach()
  file(WRITE "${unit}.bytes" "${bytes}\n")

  set(parts "${unit}.cpp")
  if(BALLAST_QUICK_BUILD)
    list(APPEND parts "${unit}-edited.cpp")
  endif()
  target_sources(${target} PRIVATE ${parts})
  set_source_files_properties(${parts} PROPERTIES COMPILE_OPTIONS "${arg_OPTIONS}")
endfunction()

# ballast_generate_early(TARGET FILE): a command that belongs only to TARGET would wait until all of its libraries are built.
# Every target waits for all of these cheap commands. The units are then ready at once, and start in the order of their table.
# A parent project runs only the commands of the libraries that it uses.
add_custom_target(ballast_generate)
function(ballast_generate_early target file)
  cmake_path(GET file STEM name)
  add_custom_target(ballast_generate_${name} DEPENDS "${file}")
  if(PROJECT_IS_TOP_LEVEL)
    add_dependencies(ballast_generate ballast_generate_${name})
    add_dependencies(${target} ballast_generate)
  else()
    add_dependencies(${target} ballast_generate_${name})
  endif()
endfunction()

# ballast_compile(TARGET NAME [OPTIONS FLAG...] SOURCES FILE...): like ballast_join, but file by file without BALLAST_UNITY.
function(ballast_compile target name)
  cmake_parse_arguments(PARSE_ARGV 2 arg "" "" "OPTIONS;SOURCES")
  list(LENGTH arg_SOURCES count)
  if(BALLAST_UNITY AND count GREATER 1)
    ballast_join(${ARGV})
  else()
    target_sources(${target} PRIVATE ${arg_SOURCES})
    set_source_files_properties(${arg_SOURCES} PROPERTIES COMPILE_OPTIONS "${arg_OPTIONS}")
  endif()
endfunction()
