# SPDX-License-Identifier: BSD-2-Clause
add_custom_target(fuzzers)  # every fuzz target

# ballast_fuzz(NAME LIBRARIES...): a libFuzzer target fuzz_NAME of tests/fuzz/fuzz_NAME.cpp; fuzz_NAME.corpus lists the files it starts from.
function(ballast_fuzz name)
  add_executable(fuzz_${name} "${CMAKE_CURRENT_SOURCE_DIR}/fuzz_${name}.cpp")
  target_link_libraries(fuzz_${name} PRIVATE ${ARGN})
  target_include_directories(fuzz_${name} PRIVATE "${PROJECT_SOURCE_DIR}/tests")
  target_link_options(fuzz_${name} PRIVATE -fsanitize=fuzzer)
  add_dependencies(fuzzers fuzz_${name})
endfunction()

include("${CMAKE_CURRENT_SOURCE_DIR}/list.cmake" OPTIONAL)
