# SPDX-License-Identifier: BSD-2-Clause
# Limits the compilers that Ninja runs at once to those that fit into the machine's memory, whatever -j says.

# ballast_compile_jobs(RESULT MEMORY_MIB): the largest units need about 3.3 GiB each, and the system keeps 1 GiB.
function(ballast_compile_jobs result memory_mib)
  math(EXPR jobs "(${memory_mib} - 1024) / 3300")
  if(jobs LESS 1)
    set(jobs 1)
  endif()
  set(${result} ${jobs} PARENT_SCOPE)
endfunction()

# ballast_memory(RESULT CGROUP_DIRECTORY): the memory in MiB. A container sees that of its host, but may use only what its cgroup allows.
function(ballast_memory result cgroup)
  cmake_host_system_information(RESULT memory_mib QUERY TOTAL_PHYSICAL_MEMORY)
  foreach(file memory.max memory/memory.limit_in_bytes)
    if(IS_READABLE "${cgroup}/${file}")
      file(STRINGS "${cgroup}/${file}" limit REGEX "^[0-9]+$")
      if(limit)
        math(EXPR limit_mib "${limit} >> 20")
        if(limit_mib LESS memory_mib)
          set(memory_mib ${limit_mib})
        endif()
      endif()
    endif()
  endforeach()
  set(${result} ${memory_mib} PARENT_SCOPE)
endfunction()

# A parent project schedules its own build.
if(PROJECT_IS_TOP_LEVEL)
  ballast_memory(memory_mib /sys/fs/cgroup)
  ballast_compile_jobs(jobs ${memory_mib})
  set_property(GLOBAL APPEND PROPERTY JOB_POOLS compile=${jobs})
  set(CMAKE_JOB_POOL_COMPILE compile)
  # The scripts read this for their estimate.
  file(WRITE "${PROJECT_BINARY_DIR}/compile-jobs" "${jobs}\n")
endif()
