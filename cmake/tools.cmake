# SPDX-License-Identifier: BSD-2-Clause
# ballast_tools(LIBRARIES NAME...): one executable from src/tools/NAME.cpp and NAME_*.cpp each, where the first exists.
add_custom_target(tools)  # every executable of the suite

function(ballast_tools libraries)
  foreach(tool IN LISTS ARGN)
    file(GLOB main CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/src/tools/${tool}.cpp")
    file(GLOB parts CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/src/tools/${tool}_*.cpp")
    set_property(GLOBAL APPEND PROPERTY BALLAST_SOURCES ${main} ${parts})
    if(main)
      add_executable(${tool})
      target_link_libraries(${tool} PRIVATE ballast_options ${libraries})
      ballast_compile(${tool} ${tool} SOURCES ${main} ${parts})
      add_dependencies(tools ${tool})
      set_property(GLOBAL APPEND PROPERTY BALLAST_TOOLS ${tool})
    endif()
  endforeach()
endfunction()

# ballast_ganeti_program(TARGET LIBRARY NAME...): an executable that runs the tool whose name it was started by, as Ganeti's htools does.
function(ballast_ganeti_program target library)
  set(main "${PROJECT_SOURCE_DIR}/src/tools/htools.cpp")
  set(generated "${PROJECT_BINARY_DIR}/generated/${target}")
  list(TRANSFORM ARGN REPLACE "(.+)" "    {\"\\1\", \\1::run},\n")
  list(JOIN ARGN "" table)
  file(CONFIGURE OUTPUT "${generated}/ganeti_tools.inc" CONTENT "${table}")
  set_property(GLOBAL APPEND PROPERTY BALLAST_SOURCES "${main}")
  add_executable(${target} "${main}")
  target_include_directories(${target} PRIVATE "${generated}")
  target_link_libraries(${target} PRIVATE ballast_options ${library})
  ballast_prefer_inner_loops(${target})
endfunction()

# ballast_ganeti_tools(LIBRARY NAME...): the executable htools, and a symbolic link to it for each name.
function(ballast_ganeti_tools library)
  ballast_ganeti_program(htools ${library} ${ARGN})
  set_property(GLOBAL APPEND PROPERTY BALLAST_TOOLS htools)
  foreach(tool IN LISTS ARGN)
    add_custom_command(
      OUTPUT "${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/${tool}"
      COMMAND "${CMAKE_COMMAND}" -E create_symlink htools "${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/${tool}"
      DEPENDS htools)
    add_custom_target(${tool} ALL DEPENDS "${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/${tool}")
    add_dependencies(tools ${tool})
    set_property(GLOBAL APPEND PROPERTY BALLAST_TOOL_LINKS ${tool})
  endforeach()
endfunction()

# ballast_ganeti_tools_alone(LIBRARY NAME...): src/tools/NAME.cpp, which defines NAME::run, is compiled once, with LIBRARY.
# The target NAME-alone builds only that tool, in the directory `alone`. By default, it is not part of `all`.
function(ballast_ganeti_tools_alone library)
  foreach(tool IN LISTS ARGN)
    ballast_sources(${library} "${PROJECT_SOURCE_DIR}/src/tools/${tool}.cpp")
    ballast_ganeti_program(${tool}-alone ${library} ${tool})
    set_target_properties(${tool}-alone PROPERTIES
      EXCLUDE_FROM_ALL ON OUTPUT_NAME ${tool} RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/alone")
  endforeach()
endfunction()
