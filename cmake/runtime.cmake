# SPDX-License-Identifier: BSD-2-Clause
# A compiler from outside the distribution has a newer C++ runtime than the system. The installed programs then get a private copy,
# in the component `runtime`, so that they run on machines without that compiler.
if(NOT LINUX OR BALLAST_STATIC OR NOT PROJECT_IS_TOP_LEVEL)
  return()
endif()

foreach(name libstdc++.so.6 libgcc_s.so.1)
  execute_process(COMMAND "${CMAKE_CXX_COMPILER}" -print-file-name=${name} OUTPUT_VARIABLE library OUTPUT_STRIP_TRAILING_WHITESPACE)
  file(REAL_PATH "${library}" real_library)
  if(IS_ABSOLUTE "${library}" AND NOT real_library MATCHES "^(/usr)?/lib")
    cmake_path(GET library PARENT_PATH CMAKE_BUILD_RPATH)
    # The Debian package has the Ganeti tools in lib/ballast/bin.
    set(CMAKE_INSTALL_RPATH "$ORIGIN/../lib/ballast/runtime" "$ORIGIN/../runtime")
    install(FILES "${real_library}" DESTINATION lib/ballast/runtime RENAME ${name} COMPONENT runtime)
  endif()
endforeach()
