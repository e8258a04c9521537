# SPDX-License-Identifier: BSD-2-Clause
# What earlier releases offered is frozen under compat/releases; see "Compatibility" in CONTRIBUTING.md.
ballast_script_test(compat/programs compat compat/run.py --bin "${CMAKE_BINARY_DIR}/bin")
ballast_script_test(compat/both-releases compat compat/both_releases.py --bin "${CMAKE_BINARY_DIR}/bin")
ballast_script_test(compat/inputs compat compat/saved_files.py --bin "${CMAKE_BINARY_DIR}/bin")
ballast_script_test(compat/stored-values compat compat/stored_values.py --bin "${CMAKE_BINARY_DIR}/bin")

# The build fails if a released target, header or declaration is gone or has changed its type, if a small struct has a new field, or if a
# function has its first overload.
# The records are joined from the oldest to the newest, so that none sees the headers of a later release.
foreach(name api api_search)
  file(GLOB records CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/compat/releases/*/${name}.inc")
  set(code "int main() {}\n")
  set(all_targets "")
  foreach(record IN LISTS records)
    cmake_path(GET record PARENT_PATH directory)
    file(STRINGS "${directory}/commit" commit)
    file(STRINGS "${directory}/targets.txt" targets)
    list(APPEND all_targets ${targets})
    ballast_join(code "${record}" release_${commit})
    if(EXISTS "${directory}/${name}_shapes.inc")
      ballast_join(code "${directory}/${name}_shapes.inc" shapes_${commit})
    endif()
  endforeach()
  ballast_joined_program(released_${name} "${code}" ${all_targets})
  target_compile_options(released_${name} PRIVATE -w -O0 -g0)
endforeach()

# A program that was written against a release must also give the results of that release.
file(GLOB programs CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/compat/releases/*/program.cpp")
foreach(program IN LISTS programs)
  cmake_path(GET program PARENT_PATH directory)
  cmake_path(GET directory FILENAME release)
  add_executable(program_${release} "${program}")
  target_link_libraries(program_${release} PRIVATE Ballast::ganeti Ballast::fdb Ballast::tidb)
  target_compile_options(program_${release} PRIVATE -O0 -g0)
  ballast_script_test(compat/program-${release} compat compat/program.py "${directory}" $<TARGET_FILE:program_${release}>)
endforeach()

# Any two installed headers can be included together. Each pair occurs in both orders.
file(GLOB_RECURSE headers CONFIGURE_DEPENDS RELATIVE "${PROJECT_SOURCE_DIR}/include" "${PROJECT_SOURCE_DIR}/include/*.hpp")
# Each also compiles alone, and so does every forwarder, which includes one of them. Only scripts/check builds this target.
add_library(headers_alone OBJECT EXCLUDE_FROM_ALL)
foreach(header IN LISTS headers)
  file(CONFIGURE OUTPUT "alone/${header}.cpp" CONTENT "#include \"${header}\"\n")
  target_sources(headers_alone PRIVATE "${CMAKE_CURRENT_BINARY_DIR}/alone/${header}.cpp")
endforeach()
target_link_libraries(headers_alone PRIVATE Ballast::ganeti Ballast::fdb Ballast::tidb)
target_compile_options(headers_alone PRIVATE -O0 -g0)
list(TRANSFORM headers REPLACE "(.+)" "#include \"\\1\"\n")
add_library(all_headers OBJECT)
foreach(order forward backward)
  list(JOIN headers "" includes)
  file(CONFIGURE OUTPUT "all_headers_${order}.cpp" CONTENT "${includes}")
  target_sources(all_headers PRIVATE "${CMAKE_CURRENT_BINARY_DIR}/all_headers_${order}.cpp")
  list(REVERSE headers)
endforeach()
target_link_libraries(all_headers PRIVATE Ballast::ganeti Ballast::fdb Ballast::tidb)
target_compile_options(all_headers PRIVATE -O0 -g0)
