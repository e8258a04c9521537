// SPDX-License-Identifier: BSD-2-Clause
// The schemas of the operators' custom resources, and what follows from them for manifests and for
// --set.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <string>
#include <string_view>
#include <vector>

#include "core/result.hpp"
#include "doc/tree.hpp"
#include "operators/input/map_reader.hpp"

namespace ballast::operators {

struct Schema;

/// What a CRD demands of a value besides its type.
struct Constraints {
  /// In characters of a string, items of a list, or keys of a mapping.
  std::size_t least_size = 0;
  std::size_t most_size = std::numeric_limits<std::size_t>::max();
  std::string pattern{};
  std::string pattern_in_words{};  ///< empty for a user's CRD
  std::string format{};
  std::string default_text{};
  bool is_set = false;                   ///< the items of a list are unique
  std::vector<std::string> item_keys{};  ///< the fields that tell the items of a list apart
  std::vector<std::string> rules{};      ///< in CEL
  const Schema* key = nullptr;           ///< of each key of a Map
};

/// The type of a value. Pointers to the results of schema_named stay valid.
struct Schema {
  enum class Type {
    Any,
    String,
    Boolean,
    Integer,
    IntOrString,
    Quantity,
    List,
    Map,
    Object,
    Number
  };
  struct Field {
    std::string_view name;
    const Schema* schema = nullptr;
    bool is_required = false;
  };

  Type type = Type::Any;
  std::int64_t least = 0;           ///< of an Integer
  std::int64_t most = 0;            ///< of an Integer
  std::string_view choices = {};    ///< of a String, separated by "|"; empty if any string is valid
  const Schema* element = nullptr;  ///< of a List or a Map, and of an Object that may be a list
  std::vector<Field> fields = {};   ///< of an Object
  Constraints constraints = {};

  /// The schema of the value at `key`; null if this schema has no such key.
  [[nodiscard]] const Schema* find(std::string_view key) const;
};

/// The schema of `spec` for a kind such as "TidbCluster", or a type of data/operators/other.json.
/// An unknown name gives a schema that accepts anything.
const Schema& schema_named(std::string_view name);

/// Rewrites PATH=VALUE for doc::set_path. What follows the name of a map of strings or quantities
/// becomes one key, and VALUE gets the type of its field. What the schema does not describe stays
/// as it is.
std::string typed_assignment(const Schema& root, std::string_view assignment);

// Removes from a manifest what never reaches the operator: the fields that the CRD lacks, and the
// invalid values of a manifest that an edit corrects.

struct UnknownField {
  std::vector<std::string> keys;  ///< from the root, without list indexes
  std::string path;               ///< "spec.tolerations[0].efect"
  doc::Tree value;
  std::string advice;  ///< "; did you mean ...?", or empty if no real field is close
};

/// Removes the keys that `schema` lacks, as the API server does if it does not reject the object.
/// `keep` can save a key that another release of the CRD has.
std::vector<UnknownField> prune(doc::Tree& value, const Schema& schema, const std::string& path,
                                bool (*keep)(const UnknownField&) = nullptr);

/// The same field in another list of pruned fields, whatever its position in a list; else null.
const UnknownField* same_field(const std::vector<UnknownField>& fields, const UnknownField& like);

/// Rejects the mistakes in PATH=VALUE that would pass as a valid edit: several assignments with
/// commas between them, as Helm takes them, and a resource such as "Memory". The message starts
/// with "--set" and omits the value, which may be a secret.
Status check_assignment(const Schema& root, std::string_view assignment);

/// "; did you mean PATH?" if the last key of `path` is a field at another level of `root`, or in
/// another case. Fields that `spec` has are preferred. `prefix` is put before each suggested path.
std::string path_advice(const Schema& root, const doc::Tree& spec, std::string_view path,
                        std::string_view prefix = "");

/// Applies the corrections of `desired` to the values of `current` at which `errors` are, so that
/// the edit that repairs a manifest can be planned. Returns an assumption for each.
std::vector<CodedText> take_corrections(doc::Tree& current, const doc::Tree& desired,
                                        const std::vector<Diagnostic>& errors);

}  // namespace ballast::operators
