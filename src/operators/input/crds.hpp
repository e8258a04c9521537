// SPDX-License-Identifier: BSD-2-Clause
// Which CRD applies to an object, and which fields it rejects. The planners and the plugin share
// this decision.
#pragma once

#include <map>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "core/result.hpp"
#include "operators/input/schema.hpp"

namespace ballast::operators {

/// Whether the schema allows the field. `keys` have no list indexes.
bool has_field(const Schema& schema, std::span<const std::string> keys);

/// Whether the object is the CRD of a cluster or a group.
bool is_operator_crd(const doc::Tree& object);

/// What is known about the CRD of one object. It is valid as long as the Crds that returned it.
struct Crd {
  const Schema* spec = nullptr;      ///< from the user's CRD, or else from the newest built-in one
  const Schema* recorded = nullptr;  ///< the fields whose effect the planners know
  bool is_newer = false;             ///< the real CRD is newer than `spec`, and may have any field
  bool is_older = false;  ///< only its pod and PVC templates are known to be those of `spec`

  [[nodiscard]] bool has(const UnknownField& field) const { return has_field(*spec, field.keys); }
  [[nodiscard]] bool may_have(const UnknownField& field) const { return is_newer || has(field); }
  /// The fields that an edit adds to a spec, but that the API server rejects or drops.
  [[nodiscard]] std::vector<UnknownField> rejected_fields(doc::Tree before, doc::Tree after,
                                                          const std::string& path) const;
};

class SchemaStore;

class Crds {
 public:
  Crds();

  /// Reads a CRD of the user, which replaces an earlier one. Ignores all other objects.
  Status add(const doc::Tree& object);
  /// The operator's release, such as "v1.7.0-alpha.1". It matters only without the user's CRD.
  void set_release(std::string release) { release_ = std::move(release); }

  [[nodiscard]] Crd of(const doc::Tree& object) const;
  /// `base` with the fields, choices and bounds of the object's CRD. The result may be `base`
  /// itself.
  const Schema& extended(const Schema* base, const doc::Tree& object);

 private:
  std::shared_ptr<SchemaStore> store_;
  std::map<std::pair<std::string, std::string>, const Schema*> own_;  ///< by apiVersion and kind
  std::string release_;
};

}  // namespace ballast::operators
