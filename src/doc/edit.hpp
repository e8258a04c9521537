// SPDX-License-Identifier: BSD-2-Clause
// Changes to trees: assignments, patches and differences.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "doc/tree.hpp"

namespace ballast::doc {

// --set PATH=VALUE and the difference of two specs.

/// Applies `PATH=VALUE` to a document. PATH: keys joined by dots, list elements as [NAME], [INDEX]
/// or [key=value] (the element whose `key` has that value), a dot, bracket, equals sign or
/// backslash in a key behind a backslash. VALUE is a scalar or a flow value of YAML (so 3 is an
/// integer, "3" a string, {a: 1} a map); null or nothing removes the key or element. Missing maps
/// and lists on the way are created. A new name, or the index after the last one, appends an
/// element; any other missing element is an error. On errors the document is unchanged; they have
/// no place. Nodes that are set have no place either.
Status set_path(Tree& document, std::string_view assignment);

/// The same with PATH below a fixed prefix (hfdb: "spec", so that --set storageServersPerPod=2 is
/// the everyday form).
Status set_path_below(Tree& document, std::initializer_list<std::string_view> prefix,
                      std::string_view assignment);

struct Difference {
  std::string path;              ///< "spec.processCounts.storage"
  const Tree* before = nullptr;  ///< nullptr: added; pointers into the compared trees
  const Tree* after = nullptr;   ///< nullptr: removed
};

/// Leaves that differ, in the order of `after`, removed ones last in the order of `before`. Lists
/// are compared by index. Where the kinds differ, or a side is an empty map or list, that is one
/// difference. Paths are written as set_path reads them.
std::vector<Difference> differences(const Tree& before, const Tree& after);

/// `over` laid over `base` as a JSON merge patch (RFC 7386): mappings merge key by key, null
/// removes the key, everything else is replaced. Helm's -f files and kubectl patch --type merge do
/// the same.
Tree merged(const Tree& base, const Tree& over);

// The parts of a path of set_path(), for callers that choose its object or explain its errors.

/// PATH of PATH=VALUE, as it is written. The whole text if it has no value.
std::string_view path_of_assignment(std::string_view assignment);

/// The keys of a path or an assignment, without list items and escapes. A malformed path has empty
/// keys, and the result itself is never empty.
std::vector<std::string> path_keys(std::string_view path);

}  // namespace ballast::doc
