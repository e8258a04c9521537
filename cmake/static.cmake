# SPDX-License-Identifier: BSD-2-Clause
# The libraries of BALLAST_STATIC, under their usual target names. Debian's CMake packages describe only the shared ones.
set(ZLIB_USE_STATIC_LIBS ON)
find_package(ZLIB REQUIRED)

find_library(Sodium_LIBRARY libsodium.a REQUIRED)

find_library(YAML_CPP_ARCHIVE libyaml-cpp.a REQUIRED)
add_library(yaml-cpp STATIC IMPORTED)
set_target_properties(yaml-cpp PROPERTIES IMPORTED_LOCATION "${YAML_CPP_ARCHIVE}" INTERFACE_COMPILE_DEFINITIONS YAML_CPP_STATIC_DEFINE)

# Debian has no archives of fmt and toml++, but both work as headers alone.
add_library(fmt::fmt INTERFACE IMPORTED)
target_compile_definitions(fmt::fmt INTERFACE FMT_HEADER_ONLY)
add_library(tomlplusplus::tomlplusplus INTERFACE IMPORTED)

# Debian's libcurl cannot be linked statically, because its Kerberos libraries have no archives. Only the Ganeti backends use HTTP.
add_library(CURL::libcurl INTERFACE IMPORTED)
target_compile_definitions(CURL::libcurl INTERFACE BALLAST_WITHOUT_HTTP)
