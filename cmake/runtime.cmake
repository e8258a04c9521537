# SPDX-License-Identifier: BSD-2-Clause
# A compiler from outside the distribution has a newer C++ runtime than the system. The installed programs then get a private copy,
# in the component `runtime`, so that they run on machines without that compiler.
if(NOT LINUX OR BALLAST_STATIC OR NOT PROJECT_IS_TOP_LEVEL)
  return()
endif()

execute_process(COMMAND "${CMAKE_CXX_COMPILER}" -print-file-name=libstdc++.so OUTPUT_VARIABLE library OUTPUT_STRIP_TRAILING_WHITESPACE)
if(NOT IS_ABSOLUTE "${library}")
  return()
endif()
file(REAL_PATH "${library}" library)
cmake_path(GET library PARENT_PATH runtime_directory)
if(runtime_directory MATCHES "^(/usr)?/lib")
  return()
endif()

# The build directory has the layout of an installation. With a search path of its own, CMake would reserve space for the installed
# one with empty entries, and the programs would load libraries from the current directory.
set(CMAKE_BUILD_WITH_INSTALL_RPATH ON)
set(CMAKE_INSTALL_RPATH_USE_LINK_PATH ON)
# The Debian package has the Ganeti tools in lib/ballast/bin.
set(CMAKE_INSTALL_RPATH "$ORIGIN/../lib/ballast/runtime" "$ORIGIN/../runtime")
file(MAKE_DIRECTORY "${PROJECT_BINARY_DIR}/lib/ballast/runtime")
foreach(name libstdc++.so.6 libgcc_s.so.1)
  file(REAL_PATH "${runtime_directory}/${name}" library)
  file(CREATE_LINK "${library}" "${PROJECT_BINARY_DIR}/lib/ballast/runtime/${name}" SYMBOLIC)
  install(FILES "${library}" DESTINATION lib/ballast/runtime RENAME ${name} COMPONENT runtime)
endforeach()
