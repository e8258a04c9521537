# SPDX-License-Identifier: BSD-2-Clause
# The build fails unless each public header compiles alone, with only what a program gets from a target of the API.
file(GLOB_RECURSE headers CONFIGURE_DEPENDS RELATIVE "${PROJECT_SOURCE_DIR}/include" "${PROJECT_SOURCE_DIR}/include/*.hpp")
add_library(public_headers OBJECT)
foreach(header IN LISTS headers)
  ballast_generated_source(public_headers "alone/${header}" "#include <${header}>\n")
endforeach()
target_link_libraries(public_headers PRIVATE Ballast::ganeti)
target_compile_options(public_headers PRIVATE -O0 -Wall -Wextra -Wpedantic)

# The other headers take minutes, so only scripts/check builds this target.
file(GLOB_RECURSE headers CONFIGURE_DEPENDS RELATIVE "${PROJECT_SOURCE_DIR}/src" "${PROJECT_SOURCE_DIR}/src/*.hpp")
add_library(private_headers OBJECT EXCLUDE_FROM_ALL)
foreach(header IN LISTS headers)
  ballast_generated_source(private_headers "alone/${header}" "#include \"${header}\"\n")
endforeach()
target_link_libraries(private_headers PRIVATE ballast_kubectl ballast_ganeti_cli)
target_compile_options(private_headers PRIVATE -O0 -g0)

add_executable(ask_library api/ask_library.cpp)
target_link_libraries(ask_library PRIVATE Ballast::ganeti Ballast::fdb Ballast::tidb ballast_options)
ballast_script_test(api/agreement api api/agreement_test.py --bin "${CMAKE_BINARY_DIR}/bin")
