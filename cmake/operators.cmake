# SPDX-License-Identifier: BSD-2-Clause
# Checks data/operators/releases.tsv and turns its rows into constants. docs/internals/adding-a-release.md describes the data.

# ballast_operator_releases(LIBRARY): operator_releases.inc declares the constants, and fdb_releases.inc converts them to hfdb's type.
# The numbers have an object of their own in LIBRARY, so that only a new name recompiles code.
function(ballast_operator_releases library)
  set(data "${PROJECT_SOURCE_DIR}/data/operators")
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${data}/releases.tsv")
  file(STRINGS "${data}/releases.tsv" rows)
  set(declarations "#pragma once\n#include <array>\n")
  set(definitions "#include \"operator_releases.inc\"\n")
  set(conversions "")
  set(line 0)
  foreach(row IN LISTS rows)
    math(EXPR line "${line} + 1")
    if(line EQUAL 1 OR row MATCHES "^tidb1\tfields\t[0-9. ]+\t[^:\t]+: [^\t]+$")
      continue()
    elseif(NOT row MATCHES "^((fdb|tidb)[12]?)\t([A-Z][A-Za-z]+)\t([0-9]+\\.[0-9]+\\.[0-9]+)\t.")
      message(FATAL_ERROR "${data}/releases.tsv:${line}: expected an operator, a name, a release X.Y.Z and a meaning, separated by tabs")
    endif()

    set(scope "ballast::releases::${CMAKE_MATCH_1}")
    set(name "k${CMAKE_MATCH_3}")
    string(REPLACE "." ", " numbers "${CMAKE_MATCH_4}")
    string(APPEND declarations "namespace ${scope} { extern const std::array<int, 3> ${name}; }\n")
    string(APPEND definitions "constinit const std::array<int, 3> ${scope}::${name}{${numbers}};\n")
    if(CMAKE_MATCH_1 STREQUAL "fdb")
      string(APPEND conversions "inline const Version ${name}{${scope}::${name}[0], ${scope}::${name}[1], ${scope}::${name}[2]};\n")
    endif()

    set(schema "${CMAKE_MATCH_2}-${CMAKE_MATCH_4}.json")
    if(name MATCHES "^k(Recorded|Newest)$" AND NOT EXISTS "${data}/${schema}")
      message(FATAL_ERROR "${data}/releases.tsv:${line}: ${schema} is missing; write it with scripts/support/derive_schema.py")
    endif()
  endforeach()

  set(directory "${CMAKE_CURRENT_BINARY_DIR}/embedded")
  file(CONFIGURE OUTPUT "${directory}/operator_releases.inc" CONTENT "@declarations@" @ONLY)
  file(CONFIGURE OUTPUT "${directory}/operator_releases.cpp" CONTENT "@definitions@" @ONLY)
  file(CONFIGURE OUTPUT "${directory}/fdb_releases.inc" CONTENT "@conversions@" @ONLY)
  target_sources(${archive_of_${library}} PRIVATE "${directory}/operator_releases.cpp")
  target_include_directories(${archive_of_${library}} PUBLIC "$<BUILD_INTERFACE:${directory}>")
endfunction()
