# SPDX-License-Identifier: BSD-2-Clause
# cpack runs this on its staging directory. Debian compresses manual pages and ships libraries without debug information.
file(GLOB_RECURSE pages "${CPACK_TEMPORARY_INSTALL_DIRECTORY}/*.[157]")
execute_process(COMMAND gzip -9 -n ${pages} COMMAND_ERROR_IS_FATAL ANY)
file(GLOB_RECURSE libraries "${CPACK_TEMPORARY_INSTALL_DIRECTORY}/*.a" "${CPACK_TEMPORARY_INSTALL_DIRECTORY}/*.so.[0-9]")
if(libraries)
  execute_process(COMMAND strip --strip-debug --enable-deterministic-archives ${libraries} COMMAND_ERROR_IS_FATAL ANY)
endif()
