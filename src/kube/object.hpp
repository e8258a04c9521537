// SPDX-License-Identifier: BSD-2-Clause
// Reading, writing and applying a single object.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "doc/access.hpp"
#include "doc/tree.hpp"

namespace ballast::kube {

/// ObjectMeta of a Kubernetes object, for looking things up. Missing parts are empty.
struct ObjectMeta {
  std::string api_version;
  std::string kind;
  std::string name;
  std::string name_space;
  std::string uid;
  std::map<std::string, std::string> labels;
  std::map<std::string, std::string> annotations;
  std::string creation_timestamp;
  std::string deletion_timestamp;
  std::int64_t generation = 0;
};

/// Errors: not a map, `metadata` no map, names, labels or annotations that are no strings.
Result<ObjectMeta> read_metadata(const doc::Tree& object);

/// A name of Kubernetes: lower case letters, digits, "-" and ".", at most 253, a letter or digit at
/// both ends. So nothing in it is anything to a shell, and it never begins an option.
bool is_object_name(std::string_view name);

/// Seconds since the epoch of an RFC 3339 time ("2026-03-01T12:00:00Z", fractions are dropped,
/// offsets accepted); none where it is no such time.
std::optional<std::int64_t> parse_time(std::string_view text);
std::string format_time(std::int64_t seconds);

// Documents of Kubernetes, to be written.

doc::Tree text(std::string_view value);
/// RFC 3339, from seconds since the epoch.
doc::Tree time_text(std::int64_t seconds);
/// A mapping of texts, from a map or a list of pairs.
template <class Pairs>
doc::Tree texts(const Pairs& pairs) {
  doc::Tree map = doc::Tree::map();
  for (const auto& [key, value] : pairs) map.set(key, text(value));
  return map;
}

// Sets the key of a map, unless there is nothing to set.
void put(doc::Tree& map, std::string_view key, std::string_view value);
void put(doc::Tree& map, std::string_view key, std::optional<std::int64_t> number);
void put_time(doc::Tree& map, std::string_view key, std::optional<std::int64_t> seconds);

/// apiVersion, kind and metadata: the name and, unless it is empty, the namespace.
doc::Tree object(std::string_view version, std::string_view kind, std::string_view name,
                 std::string_view name_space);
/// As kubectl prints several.
doc::Tree list_of(std::vector<doc::Tree> objects);
/// `resources` of a container or a claim: its requests.
doc::Tree requests(std::vector<std::pair<std::string, doc::Tree>> amounts);

// What kubectl and the API server do to a manifest before an operator sees it.

inline constexpr std::string_view kLastApplied = "kubectl.kubernetes.io/last-applied-configuration";

/// The custom resource that `kubectl apply` stores when `manifest` is applied to `live`: a
/// three-way JSON merge patch. Fields of `live` that were never applied are kept, including status
/// and the last-applied annotation. Lists are replaced whole. Values keep their file positions.
///
/// Returns `manifest` unchanged if `live` has no last-applied annotation, or if `manifest` carries
/// a different one, which marks it as the output of a dry run. Fails if the annotation is not a
/// JSON object.
Result<doc::Tree> apply_manifest(const doc::Tree& live, const doc::Tree& manifest);

/// One `default:` of a CRD schema.
struct CrdDefault {
  /// Keys joined by dots. Before the last key, `*` matches every key, `a|b` matches either key, and
  /// a `[]` suffix matches every element of a list: "spec.pd|tikv.additionalContainers[].name".
  std::string_view path;
  /// A YAML value: "30", "TCP", "{}".
  std::string_view value;
};

/// Sets each default whose parent mapping exists and whose key is absent or null, as the API server
/// does. Rows apply in order, so a row can fill a mapping that an earlier row created.
void apply_defaults(doc::Tree& document, std::span<const CrdDefault> defaults);

using doc::items_of;

inline std::vector<std::string> strings_of(const doc::Tree* list) {
  std::vector<std::string> strings;
  for (const doc::Tree& item : items_of(list)) strings.push_back(item.text());
  return strings;
}

}  // namespace ballast::kube
