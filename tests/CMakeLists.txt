# SPDX-License-Identifier: BSD-2-Clause
find_package(doctest REQUIRED)
find_package(Python3 3.15 REQUIRED COMPONENTS Interpreter)

# ballast_generated_source(TARGET NAME CODE): adds the file NAME.cpp with this code.
function(ballast_generated_source target name code)
  file(CONFIGURE OUTPUT "${name}.cpp" CONTENT "@code@" @ONLY)
  target_sources(${target} PRIVATE "${CMAKE_CURRENT_BINARY_DIR}/${name}.cpp")
endfunction()

add_library(test_support STATIC)
target_include_directories(test_support PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}")
ballast_generated_source(test_support test_files
  "namespace ballast::test { extern const char* const kTestsDirectory = R\"(${CMAKE_CURRENT_SOURCE_DIR})\"; }\n")
target_link_libraries(test_support PRIVATE ballast_options)

add_custom_target(units)  # every unit test
add_library(unit_main STATIC support/unit_main.cpp)
target_link_libraries(unit_main PUBLIC doctest::doctest ballast_options)
# Optimising thousands of assertions takes minutes and saves milliseconds; the libraries under test stay as they are.
target_compile_options(unit_main PUBLIC -O0)
# ballast_unit_tests(NAME LIBRARIES AREA...): every tests/unit/AREA/**_test.cpp in the program unit_NAME.
function(ballast_unit_tests name libraries)
  list(TRANSFORM ARGN REPLACE "(.+)" "unit/\\1/*_test.cpp")
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" ${ARGN})
  add_executable(unit_${name})
  ballast_join(unit_${name} unit_${name} ISOLATED SOURCES ${sources})
  target_link_libraries(unit_${name} PRIVATE ${libraries} unit_main test_support)
  add_dependencies(units unit_${name})
  add_test(NAME unit/${name} COMMAND unit_${name})
  set_tests_properties(unit/${name} PROPERTIES LABELS unit)
endfunction()

ballast_unit_tests(common "ballast_operators_cli;ballast_operators_rules" core plan report cli doc kube operators)
ballast_unit_tests(repository ballast_repository repository)
ballast_unit_tests(ganeti ballast_ganeti_cli ganeti)
ballast_unit_tests(databases "ballast_fdb_cli;ballast_tidb_cli" fdb tidb engines)

# ballast_properties(GROUP LIBRARIES NAME[=SEEDS]...): tests/property/NAME.cpp becomes the program property_NAME, which takes
# [SEEDS] [FIRST_SEED]. The programs of a group are links to one executable. The test runs only SEEDS seeds unless BALLAST_LONG is set.
function(ballast_properties group libraries)
  set(sources "")
  set(code "")
  set(table "")
  file(MAKE_DIRECTORY "${CMAKE_RUNTIME_OUTPUT_DIRECTORY}")
  foreach(entry IN LISTS ARGN)
    string(REPLACE "=" ";" short_seeds "${entry}")
    list(POP_FRONT short_seeds name)
    set(program "${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/property_${name}")
    list(APPEND sources property/${name}.cpp)
    string(APPEND code "namespace property_${name}_cpp { int main(int, char**); }\n")
    string(APPEND table "  {\"property_${name}\", property_${name}_cpp::main},\n")
    file(CREATE_LINK properties_${group} "${program}" SYMBOLIC)
    add_test(NAME property/${name} COMMAND sh -c [[test -z "$BALLAST_LONG" || set --; exec "$0" "$@"]] "${program}" ${short_seeds})
    set_tests_properties(property/${name} PROPERTIES LABELS property SKIP_RETURN_CODE 77)
  endforeach()
  string(APPEND code "#include \"support/by_name.hpp\"\n"
    "int main(int argc, char** argv) { return ballast::test::run_by_name(argc, argv, {\n${table}}); }\n")
  add_executable(properties_${group})
  ballast_generated_source(properties_${group} properties_${group} "${code}")
  ballast_join(properties_${group} properties_${group} ISOLATED SOURCES ${sources})
  target_link_libraries(properties_${group} PRIVATE ${libraries} test_support)
endfunction()
include("${CMAKE_CURRENT_SOURCE_DIR}/property/list.cmake" OPTIONAL)

# ballast_script_test(NAME LABEL SCRIPT [ARGS...]): a Python check; 77 means skipped.
function(ballast_script_test name label script)
  add_test(NAME ${name} COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/${script}" ${ARGN}
           WORKING_DIRECTORY "${CMAKE_SOURCE_DIR}")
  set_tests_properties(${name} PROPERTIES LABELS ${label} SKIP_RETURN_CODE 77)
endfunction()

# The database planners save their plans here for the tests that require the fixture golden_plans, so each of their cases runs only once.
set(golden_plans "${CMAKE_CURRENT_BINARY_DIR}/golden-plans")

# ballast_golden(TOOL): one test runs all golden cases of a tool, because starting Python takes longer than most cases.
function(ballast_golden tool)
  if(tool MATCHES "^(hfdb|htidb)$")
    set(saving --plans "${golden_plans}")
  endif()
  if(EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/golden/${tool}")
    ballast_script_test(golden/${tool} golden support/golden.py --bin "${CMAKE_BINARY_DIR}/bin" ${saving} ${tool})
  endif()
endfunction()

get_property(tools GLOBAL PROPERTY BALLAST_TOOLS)
get_property(links GLOBAL PROPERTY BALLAST_TOOL_LINKS)
foreach(tool IN LISTS tools links)
  ballast_golden(${tool})
endforeach()
set_tests_properties(golden/hfdb golden/htidb PROPERTIES FIXTURES_SETUP golden_plans)
ballast_script_test(structure/includes structure support/check_includes.py)
ballast_script_test(structure/names structure support/check_names.py)
ballast_script_test(structure/metric-words structure support/check_metric_words.py)
ballast_script_test(structure/root structure support/check_root.py)
ballast_script_test(structure/metrics structure support/check_metrics.py)
get_property(programs GLOBAL PROPERTY BALLAST_TOOLS)
list(TRANSFORM programs REPLACE "(.+)" "$<TARGET_FILE:\\1>")
ballast_script_test(structure/hardening hardening support/check_hardening.py --hardened ${BALLAST_IS_HARDENED}
  --commands "${CMAKE_BINARY_DIR}/compile_commands.json" ${programs})
ballast_script_test(fuzz/by-grammar fuzz fuzz/by_grammar.py --bin "${CMAKE_BINARY_DIR}/bin")
if(BALLAST_SANITIZE OR CMAKE_BUILD_TYPE STREQUAL "Debug")
  set(unmeasured --unmeasured)
endif()
ballast_script_test(fuzz/growth fuzz fuzz/growth.py --bin "${CMAKE_BINARY_DIR}/bin" ${unmeasured})
ballast_script_test(fuzz/bombs fuzz fuzz/bombs.py --bin "${CMAKE_BINARY_DIR}/bin" ${unmeasured})
ballast_script_test(golden/options golden support/check_options.py --bin "${CMAKE_BINARY_DIR}/bin")
foreach(area ganeti fdb tidb plan operator api docs compat dangers)
  include("${CMAKE_CURRENT_SOURCE_DIR}/${area}.cmake" OPTIONAL)
endforeach()

# These seeds recreate a new pod together with an old one of its zone, or delete a pod before it has started.
foreach(seed 7300146 7300224 8400159)
  add_test(NAME property/fdb_edits-${seed} COMMAND "${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/property_fdb_edits" 1 ${seed})
  set_tests_properties(property/fdb_edits-${seed} PROPERTIES LABELS property)
endforeach()

# In seed 66, an excluded server is down while another restarts. In 71, a server is excluded while new pods start.
# Seed 65 has the outage that every run needs.
add_test(NAME property/fdb_assessments-65 COMMAND "${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/property_fdb_assessments" 7 65)
set_tests_properties(property/fdb_assessments-65 PROPERTIES LABELS property)

# CTest starts with the highest COST. The quick tests come first, and then the others from the longest to the shortest.
get_directory_property(quick_tests TESTS)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS tiers.tsv)
file(STRINGS tiers.tsv rows)
list(FILTER rows EXCLUDE REGEX "^#|^quick\t[0-9]+$")
foreach(row IN LISTS rows)
  string(REGEX MATCH "^(slow|sweep|control-plane|full)\t([0-9]+)\t(.+)$" matched "${row}")
  set(name "${CMAKE_MATCH_3}")
  if(NOT matched)
    message(FATAL_ERROR "tests/tiers.tsv: \"${row}\": expected the tier (slow, sweep, control-plane or full), the seconds and a test, separated by tabs")
  elseif(NOT name IN_LIST quick_tests)
    message(FATAL_ERROR "tests/tiers.tsv: no test is named ${name}, or it has two rows")
  endif()
  set_tests_properties(${name} PROPERTIES COST ${CMAKE_MATCH_2})
  set_property(TEST ${name} APPEND PROPERTY LABELS ${CMAKE_MATCH_1})
  list(REMOVE_ITEM quick_tests ${name})
endforeach()
set_tests_properties(${quick_tests} PROPERTIES COST 100000)
set_property(TEST ${quick_tests} APPEND PROPERTY LABELS quick)
foreach(tool IN LISTS tools links)
  if(NOT tool STREQUAL "htools" AND NOT golden/${tool} IN_LIST quick_tests)
    message(FATAL_ERROR "The quick tests must cover every program. Give ${tool} golden cases, and leave them out of tests/tiers.tsv.")
  endif()
endforeach()

# Stand-ins and golden cases start python3 thousands of times. They get the interpreter of the tests, which also bypasses slow
# launchers such as pyenv's.
file(GENERATE OUTPUT python/python3 CONTENT "#!/bin/sh\nexec '${Python3_EXECUTABLE}' \"$@\"\n" FILE_PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE)
# The expected output is wrapped at the default width.
get_directory_property(all_tests TESTS)
set_property(TEST ${all_tests} APPEND PROPERTY ENVIRONMENT_MODIFICATION COLUMNS=unset: "PATH=path_list_prepend:${CMAKE_CURRENT_BINARY_DIR}/python")
