// SPDX-License-Identifier: BSD-2-Clause
// Removes from a manifest what never reaches the operator: the fields that the CRD lacks, and the
// invalid values of a manifest that an edit corrects.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "ballast/core/remark.hpp"
#include "ballast/core/result.hpp"
#include "ballast/doc/tree.hpp"
#include "ballast/operators/input/map_reader.hpp"
#include "ballast/operators/input/schema.hpp"

namespace ballast::operators {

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

/// The message of a violation that --set has caused in `spec`, with that advice if there is any.
std::string message_with_advice(const Violation& violation, const Schema& root,
                                const doc::Tree& spec);

/// The required fields that the list items from --set lack in `object`, whose earlier state is
/// `current`. kubectl replaces a list as a whole, so the API server rejects such an edit. A file
/// may lack required fields, because it can be an excerpt.
std::vector<Violation> fields_left_out(const doc::Tree& object, const doc::Tree& current,
                                       const Schema& spec);

/// Applies the corrections of `desired` to the values of `current` at which `errors` are, so that
/// the edit that repairs a manifest can be planned. Returns an assumption for each.
std::vector<Remark> take_corrections(doc::Tree& current, const doc::Tree& desired,
                                     const std::vector<Diagnostic>& errors);

}  // namespace ballast::operators
