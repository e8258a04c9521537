// SPDX-License-Identifier: BSD-2-Clause
// Removes from a manifest what never reaches the operator: the fields that the CRD lacks, and the
// invalid values of a manifest that an edit corrects.
#pragma once

#include <string>
#include <vector>

#include "ballast/core/remark.hpp"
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

/// Applies the corrections of `desired` to the values of `current` at which `errors` are, so that
/// the edit that repairs a manifest can be planned. Returns an assumption for each.
std::vector<Remark> take_corrections(doc::Tree& current, const doc::Tree& desired,
                                     const std::vector<Diagnostic>& errors);

}  // namespace ballast::operators
