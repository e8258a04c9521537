// SPDX-License-Identifier: BSD-2-Clause
// What the name and the text of a file suggest before it is parsed or rendered.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/doc/tree.hpp"

namespace ballast::kubectl::repo {

enum class FileType : std::uint8_t {
  Manifest,  ///< YAML or JSON
  Template,  ///< in a language that generates manifests, such as Jsonnet
  Inert,     ///< documentation, media or checksums
  Other
};

FileType type_of(std::string_view path);

/// These err on the side of yes, because they decide what is rendered.
struct Signs {
  bool of_database = false;
  bool of_operator = false;  ///< or of its CRDs
  bool of_deployer = false;  ///< or of a patch for one

  [[nodiscard]] bool any() const { return of_database || of_operator || of_deployer; }
};

Signs signs_in(std::string_view text);

bool has_text(std::string_view text, std::string_view part);
/// `parts` are separated by spaces.
bool has_any(std::string_view text, std::string_view parts);
bool is_one_of(std::string_view word, std::string_view words);
/// Whether `name` occurs, and is not just a part of a longer name.
bool has_name(std::string_view text, std::string_view name);

std::string replaced_all(std::string text, std::string_view from, std::string_view to);

/// The first word of each value of `key` in YAML or JSON, which need not be valid.
std::vector<std::string_view> values_of(std::string_view text, std::string_view key);

/// Whether text in any language defines an object of a database, as opposed to mentioning one.
bool declares_database(std::string_view text);
/// Whether the text names a chart that seems to be that of a database.
bool has_database_chart(std::string_view text);
/// Whether the text is a Kubernetes object, as opposed to values or settings that may contain one.
bool is_object_text(std::string_view text);
/// For the name of a chart, a release or a directory.
bool names_database(std::string_view name);
bool names_operator(std::string_view name);
/// Whether the container runs the FoundationDB operator, or the controller of TiDB Operator.
bool runs_operator(const doc::Tree& container);

/// Whether a database can depend on an object of this kind, or be affected by it.
bool is_related_kind(std::string_view kind);

}  // namespace ballast::kubectl::repo
