# SPDX-License-Identifier: BSD-2-Clause
# One library target for each directory. The table in src/CMakeLists.txt is the allowed direction of dependencies, and
# tests/support/check_includes.py checks every #include against it.
find_package(tl-expected REQUIRED)
find_package(nlohmann_json REQUIRED)
find_package(range-v3 REQUIRED)
find_package(CLI11 REQUIRED)
find_package(Threads REQUIRED)
if(BALLAST_STATIC)
  include(static)
else()
  find_package(fmt REQUIRED)
  find_package(yaml-cpp REQUIRED)
  find_package(tomlplusplus REQUIRED)
  find_package(CURL REQUIRED)
  find_package(ZLIB REQUIRED)
endif()
if(NOT TARGET yaml-cpp)  # Release 0.8 moved the target into a namespace.
  add_library(yaml-cpp INTERFACE IMPORTED)
  target_link_libraries(yaml-cpp INTERFACE yaml-cpp::yaml-cpp)
endif()

# Our tests and examples inherit the warnings and hardening flags. A parent project must not.
if(PROJECT_IS_TOP_LEVEL)
  set(BALLAST_OPTIONS_SCOPE PUBLIC)
else()
  set(BALLAST_OPTIONS_SCOPE PRIVATE)
endif()

function(ballast_unit kind)
  foreach(name IN LISTS ARGN)
    set(kind_of_ballast_${name} ${kind} PARENT_SCOPE)
    set(archive_of_ballast_${name} ballast_${name} PARENT_SCOPE)
    if(BALLAST_UNITY)
      set(archive_of_ballast_${name} ballast_${ARGV1} PARENT_SCOPE)
    endif()
  endforeach()
endfunction()
include(units)

# ballast_archive(TARGET): a static library with the options of its unit's kind.
function(ballast_archive target)
  add_library(${target} STATIC)
  target_link_libraries(${target} ${BALLAST_OPTIONS_SCOPE} $<BUILD_INTERFACE:ballast_options>)
  ballast_unity(${target})
  if(kind_of_${target} STREQUAL "COLD")
    ballast_cold(${target})
    return()
  endif()
  if(BALLAST_IS_HARDENED)
    target_compile_options(${target} PRIVATE -U_GLIBCXX_ASSERTIONS)
  endif()
  if(BALLAST_QUICK_BUILD OR BALLAST_FUZZ)
    # With less optimization, a search costs more than its compilation saves.
    target_compile_options(${target} PRIVATE -O1)
  endif()
endfunction()

# ballast_library(NAME FOLDER DEPS...): sources are src/FOLDER/*.cpp; DEPS are our libraries or outside targets.
function(ballast_library name folder)
  file(GLOB sources CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/src/${folder}/*.cpp")
  set(archive "${archive_of_ballast_${name}}")
  if(NOT sources)
    ballast_bundle(${name} ${ARGN})
    return()
  elseif(NOT archive)
    message(FATAL_ERROR "Add the library ${name} to a unit in cmake/units.cmake.")
  elseif(archive STREQUAL "ballast_${name}")
    ballast_archive(${archive})
    ballast_exported(${name} PUBLIC)
  else()
    ballast_bundle(${name} ${archive})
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
  target_sources(${archive_of_${library}} PRIVATE ${ARGN})
endfunction()

# ballast_subdirectories(name folder SUBDIRECTORY...): the private files of a large library are grouped in these subdirectories.
function(ballast_subdirectories name folder)
  foreach(subdirectory IN LISTS ARGN)
    file(GLOB sources CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/src/${folder}/${subdirectory}/*.cpp")
    ballast_sources(ballast_${name} ${sources})
  endforeach()
endfunction()

# ballast_bundle(NAME DEPS...): several rooms under one name, for those that use them all.
function(ballast_bundle name)
  add_library(ballast_${name} INTERFACE)
  target_link_libraries(ballast_${name} INTERFACE ${ARGN})
  ballast_exported(${name} INTERFACE)
endfunction()

# Others that embed the planners link it as Ballast::NAME, here and after an installation alike.
function(ballast_exported name visibility)
  add_library(Ballast::${name} ALIAS ballast_${name})
  set_target_properties(ballast_${name} PROPERTIES EXPORT_NAME ${name})
  target_include_directories(ballast_${name} ${visibility}
    "$<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/include>" $<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}>)
  target_compile_features(ballast_${name} ${visibility} cxx_std_20)
  set_property(GLOBAL APPEND PROPERTY BALLAST_LIBRARIES ballast_${name})
endfunction()

# ballast_hot_loops(SOURCE...): sources below src whose loops decide how long a search takes.
function(ballast_hot_loops)
  list(TRANSFORM ARGN PREPEND "${PROJECT_SOURCE_DIR}/src/")
  set(sources ${ARGN})
  if(BALLAST_UNITY)
    # CMake would compile each source with options of its own separately.
    set_source_files_properties(${ARGN} PROPERTIES HEADER_FILE_ONLY ON)
    list(TRANSFORM ARGN REPLACE "(.+)" "#include \"\\1\"\n")
    list(JOIN ARGN "" includes)
    set(sources "${CMAKE_CURRENT_BINARY_DIR}/hot_loops.cpp")
    file(CONFIGURE OUTPUT "${sources}" CONTENT "@includes@" @ONLY)
    target_sources(ballast_ganeti_model PRIVATE "${sources}")
  endif()
  set_source_files_properties(${sources} PROPERTIES COMPILE_OPTIONS "-O3;-fno-math-errno;-fno-trapping-math")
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
