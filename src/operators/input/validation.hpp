// SPDX-License-Identifier: BSD-2-Clause
// Decides whether the API server accepts a cluster or a group. The planners and the plugin share
// this decision.
//
// An object is judged as an update of its earlier version. Like the API server, which calls this
// validation ratcheting, it lets an invalid value pass while that value is unchanged. The earlier
// version may be an excerpt, so a required field that both versions lack passes too.
#pragma once

#include <string>
#include <vector>

#include "core/result.hpp"
#include "doc/tree.hpp"
#include "operators/input/crds.hpp"

namespace ballast::operators {

/// A reason for the API server to reject an object.
struct Violation {
  enum class Kind {
    Type,       ///< a value of the wrong type
    Unquoted,   ///< a number or a boolean instead of a string
    Value,      ///< out of range, none of the choices, or against a pattern or a rule
    Size,       ///< a string, a list or a mapping that is too long or too short
    Duplicate,  ///< a list item with the key of an earlier one
    Stray,      ///< a key outside the spec that no object has
    Unknown,    ///< a key in the spec that the schema lacks
    Missing,    ///< a required key is absent
  };
  Kind kind = Kind::Type;
  std::string path;
  std::string message;
  Place place;                ///< without a line if the value comes from --set
  FreeText value{""};         ///< of a scalar
  bool is_unchanged = false;  ///< the earlier version has this wrong type too

  [[nodiscard]] bool is_wrong_type() const { return kind == Kind::Type || kind == Kind::Unquoted; }
  /// The place does not count.
  friend bool operator==(const Violation& a, const Violation& b) {
    return a.path == b.path && a.message == b.message && a.value == b.value;
  }
};

/// Why the API server rejects `object` as the next version of `known`, which is null for a new
/// object. A wrong type is reported even if it is unchanged, because no planner can read it.
/// `spec` is the schema of `crd`, to which a planner may have added the proposed fields.
std::vector<Violation> rejections(const doc::Tree& object, const doc::Tree& known,
                                  const Schema& spec, const Crd& crd);

/// An object that a planner has read, after all edits.
struct PlannedObject {
  const doc::Tree& object;
  const doc::Tree& known;
  /// A version of `object` that needs only the right types, such as one that the plugin has
  /// validated before --set. May be null.
  const doc::Tree* accepted = nullptr;
  /// `known` comes from a cluster or a state directory. Earlier releases wrote numbers and booleans
  /// instead of strings there, so such a value may stay.
  bool is_stored = false;
};

/// The rejections at which a planner stops. It plans an unknown field of a file as a danger
/// instead, so only those of --set are among them.
std::vector<Violation> input_errors(const PlannedObject& planned, const Schema& spec,
                                    const Crd& crd);

/// The values of the wrong type in a document that no API server sees. Null counts as absent,
/// except in a list. `path` is the path of `value`, and may be empty.
std::vector<Violation> wrong_types(const doc::Tree& value, const Schema& schema,
                                   const std::string& path);

/// The message of a violation that --set has caused in `spec`, with path_advice() if there is any.
std::string message_with_advice(const Violation& violation, const Schema& root,
                                const doc::Tree& spec);

}  // namespace ballast::operators
