// SPDX-License-Identifier: BSD-2-Clause
// Finds the differences between the two sides that the simulation has no steps for, so that none
// of them ends in "Nothing to do".
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "doc/access.hpp"
#include "tidb/backend/fields.hpp"
#include "tidb/backend/readers.hpp"
#include "tidb/model/live.hpp"

namespace ballast::tidb {

struct KubeData;

class EditList {
 public:
  /// Adds an edit, unless one with the same code and path is already there.
  Edit& add(Edit::Kind kind, std::string code, std::string path, std::string text);
  void unknown(const std::string& path);
  /// `advice` is that of operators::UnknownField.
  void not_in_crd(const std::string& path, std::string advice);
  void in_place(const std::string& path, std::string_view note);
  void ignored(const std::string& path, std::string_view note);
  void immutable(const std::string& path);
  void unplanned(const std::string& path, std::string_view note);

  /// Classifies every key that differs between two mappings by the field table of `scope`.
  void compare(Scope scope, std::string_view component, const doc::Tree& before,
               const doc::Tree& after, const std::string& path);

  /// Reports changes to the sections of PD's configuration that PD stores at its first start.
  void compare_pd_config(const doc::Tree& before, const doc::Tree& after, const std::string& path);

  /// Blocks a new configuration that is not TOML, or that changes a setting the operator needs.
  /// `before` is null for a new set. The settings of `running`, if given, replace those of
  /// `before`.
  void compare_config(std::string_view component, bool is_v2, const doc::Tree& before,
                      const doc::Tree& after, const std::string& path,
                      const SetSpec* running = nullptr);
  /// Reports new keys of a `metadata` mapping that Kubernetes does not have.
  void compare_metadata(const doc::Tree& before, const doc::Tree& after, const std::string& path);

  std::vector<Edit> take() { return std::move(edits_); }

 private:
  void classify(const Field& field, const std::string& path);

  std::vector<Edit> edits_;
};

/// The keys of two mappings whose values differ. Null and empty values count as absent.
std::vector<std::string> changed_keys(const doc::Tree& before, const doc::Tree& after);

struct PrunedFields {
  std::vector<Edit> edits;
  std::vector<Remark> remarks;  ///< about the unknown fields that the edit does not add
  bool has_changed = false;     ///< whether the specs must be read again
};
/// Removes from both normalized sides what the API server and the operator drop, and the fields
/// whose effect is unknown. With `is_accepted`, a field that the CRD lacks is only unplanned.
PrunedFields prune_fields(Documents& current, Documents& desired, const Documents& written_current,
                          const Documents& written_desired, bool is_accepted);
/// Rejects the values of the `config` mappings in `spec` that operator v1 cannot decode.
void reject_mapping_types(const doc::Tree& spec, const std::string& path, EditList& edits);

/// The image tag of the operator that runs the cluster; empty if no pod shows it.
std::string running_operator(const KubeData& kube, const Documents& desired, std::string_view ns);
/// Removes the fields that this release of operator v1 lacks from both normalized sides, and
/// returns the changes to them as ignored.
std::vector<Edit> drop_newer_fields(std::string_view version, Documents& current,
                                    Documents& desired);

// Both sides must be normalized and valid.

/// For the volumes of one v1 component. With `replaces`, the simulation covers most edits.
void volume_edits(Component component, const doc::Tree& before, const doc::Tree& after,
                  const std::string& path, bool replaces, EditList& edits);
/// For TidbClusters and values files.
std::vector<Edit> cluster_edits(const Documents& current, const Documents& desired,
                                const SpecOptions& options, const Live& live);
/// The fields of the desired TidbClusters that fail the validation of operator v1.6.
std::vector<Edit> invalid_fields(const Documents& current, const Documents& desired);
/// The configurations that operator v1 cannot parse. `side` must not be normalized.
std::vector<Edit> unreadable_configs(const Documents& side);
/// For a Cluster and its groups.
std::vector<Edit> group_edits(const Documents& current, const Documents& desired);

/// A group cannot move to another cluster. This reverts such edits in `desired`, so that it can be
/// read, and returns them as rejected.
std::vector<Edit> undo_group_moves(const Documents& current, Documents& desired);

/// Some changed values of each object, by which a script can tell that the edit was applied. Empty
/// for the forms that no released operator accepts.
std::vector<AppliedValue> applied_values(const Documents& current, const Documents& desired);

}  // namespace ballast::tidb
