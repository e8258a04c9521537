# SPDX-License-Identifier: BSD-2-Clause
# Writes OUTPUT, which defines the set NAME of src/core/embedded.hpp with the content of FILES.
cmake_minimum_required(VERSION 4.4)

set(rows "")
foreach(file IN LISTS FILES)
  cmake_path(GET file FILENAME name)
  file(READ "${file}" content)
  string(APPEND rows "{\"${name}\", R\"embedded(${content})embedded\"sv},\n")
endforeach()

file(WRITE "${OUTPUT}" "#include \"core/embedded.hpp\"
#pragma GCC diagnostic ignored \"-Woverlength-strings\"
namespace ballast::embedded {
using namespace std::string_view_literals;
constexpr File kFiles[] = {
${rows}};
constinit const Files ${NAME} = kFiles;
}
")
