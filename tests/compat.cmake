# SPDX-License-Identifier: BSD-2-Clause
# What earlier releases offered is frozen under compat/releases; see "Compatibility" in CONTRIBUTING.md.
ballast_script_test(compat/programs compat compat/run.py --bin "${CMAKE_BINARY_DIR}/bin")
ballast_script_test(compat/inputs compat compat/saved_files.py --bin "${CMAKE_BINARY_DIR}/bin")

# The build fails if a released target, header or declaration is gone or has changed its type.
file(GLOB programs CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/compat/releases/*/*.inc")
foreach(program IN LISTS programs)
  cmake_path(GET program PARENT_PATH directory)
  cmake_path(GET directory FILENAME release)
  cmake_path(GET program STEM name)
  file(STRINGS "${directory}/targets.txt" targets)
  set_source_files_properties("${program}" PROPERTIES LANGUAGE CXX)
  add_executable(${name}_${release} "${program}")
  target_include_directories(${name}_${release} PRIVATE "${CMAKE_CURRENT_SOURCE_DIR}")
  target_link_libraries(${name}_${release} PRIVATE ${targets})
  target_compile_options(${name}_${release} PRIVATE -w -O0 -g0)
endforeach()
