// SPDX-License-Identifier: BSD-2-Clause
// Searches in text that need not be valid YAML, such as a template or a program.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace ballast::repo {

enum class FileType : std::uint8_t {
  Manifest,  ///< YAML or JSON
  Template,  ///< in a language that generates manifests, such as Jsonnet
  Code,      ///< a program or a script
  Inert,     ///< documentation, tests, media or checksums
  Other
};

std::string_view extension_of(std::string_view path);
FileType type_of(std::string_view path);

inline constexpr const char* kArgoSecretType = "argocd.argoproj.io/secret-type";

/// A text that defines such an object has its mention. Other texts may have it too.
struct Mentions {
  bool database = false;
  bool database_operator = false;  ///< or its CRDs
  bool deployer = false;           ///< any object of Flux or Argo CD
  bool local_deployer = false;     ///< one that can lead to files of the checkout
  bool cluster_secret = false;     ///< which registers a Kubernetes cluster in Argo CD

  [[nodiscard]] bool any() const { return database || database_operator || deployer; }
};

Mentions mentions_in(std::string_view text);

bool has_text(std::string_view text, std::string_view part);
/// `parts` are separated by spaces.
bool has_any(std::string_view text, std::string_view parts);
bool is_one_of(std::string_view word, std::string_view words);
/// Whether `name` occurs, and is not just a part of a longer name.
bool has_name(std::string_view text, std::string_view name);

std::string replaced_all(std::string text, std::string_view from, std::string_view to);

inline std::string first_of(std::string text, std::string fallback) {
  return text.empty() ? std::move(fallback) : std::move(text);
}

/// Whether the rules of a .gitignore or a .sourceignore exclude a file below its directory.
bool is_ignored(const std::string& path, std::string_view rules);

/// The identifier after each occurrence of `lead`.
std::vector<std::string_view> words_after(std::string_view text, std::string_view lead);
/// The lines of `script` that assign a variable to which `text` refers as $NAME or ${NAME}.
std::string assignments_for(std::string_view text, std::string_view script);

/// The first word of each value of `key` in YAML or JSON, which need not be valid.
std::vector<std::string_view> values_of(std::string_view text, std::string_view key);

/// Whether text in any language defines an object of a database, as opposed to mentioning one.
bool declares_database(std::string_view text);
/// The same, or it names a chart that seems to be that of a database.
bool defines_database(std::string_view text);
/// Whether the text is a Kubernetes object, as opposed to values or settings that may contain one.
bool is_object_text(std::string_view text);
/// For the name of a chart, a release or a directory.
bool names_database(std::string_view name);
bool names_operator(std::string_view name);

/// Whether a database can depend on an object of this kind, or be affected by it.
bool is_related_kind(std::string_view kind);

}  // namespace ballast::repo
