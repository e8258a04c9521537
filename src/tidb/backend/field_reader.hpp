// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <fmt/format.h>

#include "ballast/kube/documents.hpp"
#include "ballast/operators/input/map_reader.hpp"
#include "ballast/tidb/backend/canonical.hpp"
#include "ballast/tidb/backend/documents.hpp"

namespace ballast::tidb {

using operators::MapReader;

/// The shared reader of mappings, with the value types and the error codes of htidb. Anything but
/// a mapping reads as an empty one.
class FieldReader : public MapReader {
 public:
  FieldReader(const doc::Tree* node, std::string path, Diagnostics& errors)
      : MapReader(lenient(node, std::move(path),
                          {&errors, nullptr, nullptr, {"E015", "E015", "E015"}})) {}

  [[nodiscard]] FieldReader child(std::string_view key) const {
    return {find(key), path_of(key), errors()};
  }

  /// Calls `visit(name, reader)` for each entry of the mapping at `key`.
  template <class Visit>
  void each(std::string_view key, Visit visit) {
    for (const auto& [name, value] : entries_of(raw(key)))
      visit(name, FieldReader(&value, fmt::format("{}.{}", path_of(key), name), errors()));
  }

  std::optional<std::int64_t> number(std::string_view key) {
    return whole_number(raw(key), path_of(key), errors());
  }
  /// The ID of a store or member; 0 if it is absent.
  std::uint64_t id(std::string_view key) {
    return known_id(raw(key), path_of(key), errors()).value_or(0);
  }
  std::optional<std::int64_t> units(std::string_view key) {
    return quantity_units(raw(key), path_of(key), errors());
  }
  /// Also raises `newest` to the time that it returns.
  std::optional<std::int64_t> time(std::string_view key, std::int64_t& newest) {
    const auto read = time_of(raw(key));
    if (read) newest = std::max(newest, *read);
    return read;
  }
  /// Reads a Kubernetes resource list. An absent amount is 0.
  void cpu_and_memory(std::int64_t& cpu_milli, std::int64_t& memory_bytes) {
    cpu_milli = quantity_milli(raw("cpu"), path_of("cpu"), errors()).value_or(0);
    memory_bytes = units("memory").value_or(0);
  }

 private:
  [[nodiscard]] Diagnostics& errors() const { return *context().errors; }
};

inline constexpr std::int64_t kMostReplicas = 10000;  // what a plan can still be read for

/// The replicas of a set; 0 after an error. `found` describes the value in that error.
inline std::int64_t replica_count(const doc::Tree& node, const std::string& path,
                                  const std::string& found, Diagnostics& errors) {
  const auto number = node.as_int();
  if (number >= 0 && number <= kMostReplicas) return *number;
  errors.add("E007", path,
             number > kMostReplicas
                 ? fmt::format("at most {} replicas can be planned, found {}", kMostReplicas, found)
                 : "replicas must be a whole number, 0 or more, found " + found,
             node.place());
  return 0;
}

inline std::string invalid_name(const std::string& name, std::size_t longest) {
  return fmt::format("{} is not a valid name (lower case letters, digits and \"-\", at most {})",
                     quoted(name), longest);
}

inline std::string name_in_use(const std::string& name, const std::string& path) {
  return fmt::format("name {} is already used by {}", quoted(name), path);
}

/// The objects of a file, with each List replaced by its items. Empty after an error.
inline std::vector<doc::Tree> parse_objects(const SourceText& source, std::string_view expected,
                                            Diagnostics& errors) {
  return kube::flatten_lists(
      parse_source(source, expected, errors).value_or(std::vector<doc::Tree>()));
}

/// Reports a document that is none of the expected ones. `file` is the place of an empty document.
inline void reject_document(const doc::Tree& document, const std::string& file, std::string message,
                            Diagnostics& errors) {
  errors.add("E015", "-", std::move(message),
             document.place().file.empty() ? Place{file, 1, 1} : document.place());
}

}  // namespace ballast::tidb
