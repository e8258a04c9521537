# SPDX-License-Identifier: BSD-2-Clause
# The Debian packages that `cpack` writes to the build directory: ballast (programs and docs) and libballast-dev (libraries and headers).
set(BALLAST_MAINTAINER "The Ballast authors <ballast@example.org>" CACHE STRING "The maintainer field of the Debian packages")
if(NOT "$ENV{BALLAST_MAINTAINER}" STREQUAL "")
  set(BALLAST_MAINTAINER "$ENV{BALLAST_MAINTAINER}")
endif()
set(package_folder "${PROJECT_BINARY_DIR}/generated/package")
file(MAKE_DIRECTORY "${package_folder}")
file(READ "${PROJECT_SOURCE_DIR}/LICENSE" license)
file(CONFIGURE OUTPUT "${package_folder}/copyright" CONTENT "Upstream-Name: ballast\n\n${license}\nFiles: *\nLicense: BSD-2-Clause\n
Files: usr/lib/ballast/runtime/*
Source: GCC ${CMAKE_CXX_COMPILER_VERSION}, https://gcc.gnu.org/releases.html
License: GPL-3+ with the GCC Runtime Library Exception 3.1; see /usr/share/common-licenses/GPL-3\n" @ONLY)
file(TIMESTAMP "${PROJECT_SOURCE_DIR}/CHANGELOG.md" changed "%a, %d %b %Y %H:%M:%S +0000" UTC)
file(WRITE "${package_folder}/changelog"
  "ballast (${PROJECT_VERSION}) unstable; urgency=medium\n\n  * See CHANGELOG.md of this release.\n\n -- ${BALLAST_MAINTAINER}  ${changed}\n")
execute_process(COMMAND gzip -9 -n -f "${package_folder}/changelog")
set(debian_files "${package_folder}/copyright" "${package_folder}/changelog.gz")
install(FILES ${debian_files} DESTINATION "${CMAKE_INSTALL_DATADIR}/doc/ballast" COMPONENT debian EXCLUDE_FROM_ALL)
install(FILES ${debian_files} DESTINATION "${CMAKE_INSTALL_DATADIR}/doc/libballast-dev" COMPONENT debian_dev EXCLUDE_FROM_ALL)
install(FILES completions/_ballast DESTINATION "${CMAKE_INSTALL_DATADIR}/zsh/vendor-completions" COMPONENT debian EXCLUDE_FROM_ALL)
# The hail allocator is linked into this directory, which does not exist without Ganeti.
install(DIRECTORY DESTINATION lib/ganeti/iallocators COMPONENT debian EXCLUDE_FROM_ALL)
# Ganeti has no /usr/bin/hail, so that name needs no diversion.
file(CREATE_LINK ../lib/ballast/bin/hail "${package_folder}/hail" SYMBOLIC)
install(FILES "${package_folder}/hail" DESTINATION "${CMAKE_INSTALL_BINDIR}" COMPONENT debian EXCLUDE_FROM_ALL)

set(CPACK_GENERATOR DEB)
set(CPACK_VERBATIM_VARIABLES ON)
set(CPACK_PACKAGE_NAME ballast)
set(CPACK_PACKAGE_CONTACT "${BALLAST_MAINTAINER}")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "planners for Ganeti, FoundationDB and TiDB clusters")
set(CPACK_DEBIAN_PROGRAMS_PACKAGE_NAME ballast)
set(CPACK_DEBIAN_PROGRAMS_DESCRIPTION [[
Each tool reads a snapshot of a stateful cluster, works out what should move,
be replaced or be converted, and prints a plan with reasons, costs and checks.

This package TAKES OVER the names of Ganeti's htools as soon as it is
installed: hbal, hcheck, hinfo, hroller, hscan, hspace, hsqueeze and the hail
allocator. Ganeti's own programs remain (run "HTOOLS=hbal hbal.ganeti") and get
their names back when the package is removed. harep is not affected.]])
set(CPACK_DEBIAN_LIBRARIES_PACKAGE_NAME libballast-dev)
set(CPACK_DEBIAN_LIBRARIES_PACKAGE_SECTION libdevel)
set(CPACK_DEBIAN_LIBRARIES_PACKAGE_SHLIBDEPS OFF)
set(CPACK_DEBIAN_LIBRARIES_DESCRIPTION "Static libraries, headers and the CMake package for programs that embed\nBallast's planners.")
set(CPACK_DEBIAN_LIBRARIES_PACKAGE_DEPENDS "libfmt-dev, librange-v3-dev, nlohmann-json3-dev, libyaml-cpp-dev, \
libcurl4-openssl-dev, libcli11-dev, libtomlplusplus-dev, zlib1g-dev, libsodium-dev, libutfcpp-dev")
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_STRIP_FILES ON)
set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_COMPONENTS_GROUPING ONE_PER_GROUP)
set(CPACK_COMPONENTS_ALL common beside_ganeti runtime debian Development debian_dev)
foreach(component COMMON BESIDE_GANETI RUNTIME DEBIAN)
  set(CPACK_COMPONENT_${component}_GROUP programs)
endforeach()
foreach(component DEVELOPMENT DEBIAN_DEV)
  set(CPACK_COMPONENT_${component}_GROUP libraries)
endforeach()
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION admin)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_COMPRESSION_TYPE xz)
set(CPACK_DEBIAN_PROGRAMS_PACKAGE_CONTROL_EXTRA "${PROJECT_SOURCE_DIR}/cmake/package/postinst;${PROJECT_SOURCE_DIR}/cmake/package/prerm")
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)
set(CPACK_PRE_BUILD_SCRIPTS "${PROJECT_SOURCE_DIR}/cmake/package/shrink.cmake" "${PROJECT_SOURCE_DIR}/cmake/package/completions.cmake")
include(CPack)
