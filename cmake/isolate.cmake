# SPDX-License-Identifier: BSD-2-Clause
# ballast_isolate(VARIABLE SOURCE NAMESPACE): appends code that includes SOURCE inside NAMESPACE, so that its names and its main() cannot
# clash with those of other tests. Its headers come first, and their include guards keep them out of the namespace.
# SOURCE is relative to the current source directory, which must be on the include path.
function(ballast_isolate variable source namespace)
  cmake_path(GET source PARENT_PATH directory)
  file(STRINGS "${source}" includes REGEX "^#include ")
  list(TRANSFORM includes REPLACE "\"(\\.\\./.*|[^/]*)\"" "\"${directory}/\\1\"")
  list(JOIN includes "\n" includes)
  file(STRINGS "${source}" own_namespaces REGEX "^namespace ballast")
  set(part "#include \"${source}\"\n")
  if(NOT own_namespaces)
    set(part "${includes}\nnamespace ${namespace} {\n${part}}\n")
  endif()
  set(${variable} "${${variable}}${part}" PARENT_SCOPE)
endfunction()
