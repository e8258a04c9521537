# SPDX-License-Identifier: BSD-2-Clause
# One library target for each module. The table in src/CMakeLists.txt is the allowed direction of dependencies, and
# tests/support/check_includes.py checks every #include against it.
find_package(nlohmann_json REQUIRED)
find_package(range-v3 REQUIRED)
find_package(CLI11 REQUIRED)
find_package(Threads REQUIRED)
# The releases of utfcpp give its CMake target different names.
find_path(UTFCPP_INCLUDE_DIR utf8.h PATH_SUFFIXES utf8cpp REQUIRED)
if(BALLAST_STATIC)
  include(static)
else()
  find_package(fmt REQUIRED)
  find_package(yaml-cpp REQUIRED)
  find_package(tomlplusplus REQUIRED)
  find_package(CURL REQUIRED)
  find_package(ZLIB REQUIRED)
endif()
find_package(Sodium REQUIRED)
if(NOT TARGET yaml-cpp)  # Release 0.8 moved the target into a namespace.
  add_library(yaml-cpp INTERFACE IMPORTED)
  target_link_libraries(yaml-cpp INTERFACE yaml-cpp::yaml-cpp)
endif()

# ballast_unit(KIND LIBRARY...): see units.cmake.
function(ballast_unit kind)
  foreach(name IN LISTS ARGN)
    if(name STREQUAL ARGV1 OR NOT BALLAST_UNITY)
      set(archive ballast_${name})
      ballast_archive(${archive} ${kind})
      ballast_exported(${archive} private_${name})
    else()
      add_library(ballast_${name} ALIAS ${archive})
    endif()
    set(archive_of_ballast_${name} ${archive} PARENT_SCOPE)
  endforeach()
endfunction()

# ballast_archive(TARGET KIND): a static library with the options for its kind of unit.
function(ballast_archive target kind)
  add_library(${target} STATIC)
  target_link_libraries(${target} PUBLIC $<BUILD_INTERFACE:ballast_options>)
  set_property(GLOBAL APPEND PROPERTY BALLAST_ARCHIVES ${target})
  if(BALLAST_IS_HARDENED AND kind STREQUAL "HOT")
    target_compile_options(${target} PRIVATE -U_GLIBCXX_ASSERTIONS)
  endif()
  if(BALLAST_FUZZ AND kind STREQUAL "HOT")
    target_compile_options(${target} PRIVATE -O1)
  endif()
endfunction()

# ballast_library(NAME FOLDER DEPS...): the sources are those in src/FOLDER and its subdirectories; DEPS are our libraries or outside targets.
function(ballast_library name folder)
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/src/${folder}/*.cpp")
  set(archive "${archive_of_ballast_${name}}")
  if(NOT archive)
    message(FATAL_ERROR "Add the library ${name} to a unit in cmake/units.cmake.")
  endif()
  ballast_sources(ballast_${name} ${sources})
  foreach(dependency IN LISTS ARGN)
    if(NOT "${archive_of_${dependency}}" STREQUAL archive)
      target_link_libraries(${archive} PUBLIC ${dependency})
    endif()
  endforeach()
endfunction()

# ballast_sources(LIBRARY SOURCE...): adds sources to the archive that holds LIBRARY.
function(ballast_sources library)
  set_property(GLOBAL APPEND PROPERTY BALLAST_SOURCES ${ARGN})
  set_property(TARGET ${archive_of_${library}} APPEND PROPERTY BALLAST_SOURCES ${ARGN})
endfunction()

# ballast_embed(LIBRARY NAME FILE...): defines the set NAME of core/embedded.hpp in an object of LIBRARY.
function(ballast_embed library name)
  set(output "${CMAKE_CURRENT_BINARY_DIR}/embedded/${name}.cpp")
  set(step "${CMAKE_CURRENT_FUNCTION_LIST_DIR}/steps/embed.cmake")
  add_custom_command(OUTPUT "${output}" COMMAND "${CMAKE_COMMAND}" "-DOUTPUT=${output}" -DNAME=${name} "-DFILES=${ARGN}" -P "${step}"
    DEPENDS ${ARGN} "${step}" WORKING_DIRECTORY "${CMAKE_CURRENT_SOURCE_DIR}" VERBATIM)
  ballast_generate_early(${archive_of_${library}} "${output}")
  target_sources(${archive_of_${library}} PRIVATE "${output}")
endfunction()

# ballast_api(NAME LIBRARY): the target Ballast::NAME, which programs link. It shows them only the public headers.
function(ballast_api name library)
  add_library(ballast_${name} INTERFACE)
  add_library(Ballast::${name} ALIAS ballast_${name})
  target_link_libraries(ballast_${name} INTERFACE "$<LINK_ONLY:${archive_of_${library}}>")
  target_include_directories(ballast_${name} INTERFACE
    "$<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/include>" $<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}>)
  target_compile_features(ballast_${name} INTERFACE cxx_std_23)
  ballast_exported(ballast_${name} ${name})
endfunction()

# ballast_exported(TARGET NAME): the installed package has the target as Ballast::NAME. It must name the archives too, because they are static.
function(ballast_exported target name)
  set_target_properties(${target} PROPERTIES EXPORT_NAME ${name})
  set_property(GLOBAL APPEND PROPERTY BALLAST_LIBRARIES ${target})
endfunction()

# ballast_compile_libraries(HOT_LOOPS SOURCE...): call this once the libraries have all of their sources.
# The hot loops decide how long a search takes, so they form a unit with options of its own.
function(ballast_compile_libraries)
  cmake_parse_arguments(PARSE_ARGV 0 arg "" "" HOT_LOOPS)
  list(TRANSFORM arg_HOT_LOOPS PREPEND "${PROJECT_SOURCE_DIR}/src/")
  get_property(known GLOBAL PROPERTY BALLAST_SOURCES)
  foreach(source IN LISTS arg_HOT_LOOPS)
    if(NOT source IN_LIST known)
      message(FATAL_ERROR "No library has the hot loop ${source}.")
    endif()
  endforeach()

  set(level -O3)
  set(fewer_passes "")
  if(BALLAST_QUICK_BUILD)
    set(level -O1)
    if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
      # These passes of -Og only polish the machine code, and take a twentieth of the compile time.
      set(fewer_passes -fno-combine-stack-adjustments -fno-compare-elim -fno-cprop-registers -fno-dse -fno-forward-propagate
        -fno-guess-branch-probability -fno-reorder-blocks -fno-shrink-wrap -fno-split-wide-types -fira-algorithm=priority -fira-region=one)
    endif()
  endif()

  get_property(archives GLOBAL PROPERTY BALLAST_ARCHIVES)
  foreach(archive IN LISTS archives)
    get_target_property(sources ${archive} BALLAST_SOURCES)
    set(hot_loops ${sources})
    list(REMOVE_ITEM sources ${arg_HOT_LOOPS})
    list(REMOVE_ITEM hot_loops ${sources})

    ballast_compile(${archive} ${archive} OPTIONS ${fewer_passes} SOURCES ${sources})
    if(hot_loops)
      ballast_compile(${archive} ${archive}_loops OPTIONS ${level} -fno-math-errno -fno-trapping-math SOURCES ${hot_loops})
    endif()
  endforeach()
endfunction()

# ballast_prefer_inner_loops(PROGRAM): the linker keeps the first copy of an inline function, so the best-optimized copies go first.
function(ballast_prefer_inner_loops program)
  if(NOT APPLE)
    target_link_options(${program} PRIVATE
      "LINKER:--whole-archive,$<TARGET_FILE:ballast_ganeti_model>,$<TARGET_FILE:ballast_ganeti_loading>,--no-whole-archive")
  endif()
endfunction()

# Stops where a source lies in a folder that no line of the table names: it would silently be left out.
function(ballast_no_source_forgotten)
  file(GLOB_RECURSE forgotten CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/src/*.cpp")
  get_property(sources GLOBAL PROPERTY BALLAST_SOURCES)
  list(REMOVE_ITEM forgotten ${sources})
  if(forgotten)
    list(JOIN forgotten "\n  " names)
    message(FATAL_ERROR "sources that no library or tool takes:\n  ${names}")
  endif()
endfunction()
