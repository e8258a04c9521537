// SPDX-License-Identifier: BSD-2-Clause
// What the plugin has read, and how it is saved.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/directory_writer.hpp"
#include "kubectl/apply/applier.hpp"
#include "kubectl/apply/manifests.hpp"
#include "kubectl/apply/unknown_values.hpp"
#include "kubectl/client.hpp"
#include "kubectl/cluster_kinds.hpp"
#include "kubectl/read/fdbcli_choice.hpp"
#include "kubectl/row_verdict.hpp"
#include "operators/input/files.hpp"
#include "operators/input/saved_input.hpp"
#include "operators/input/sources.hpp"

namespace ballast::kubectl {

/// Builds the text of a List for --save, one item per line.
class ListText {
 public:
  void add(const doc::Tree& object) { add_json(doc::emit_json(object)); }
  void add_json(std::string_view object);
  [[nodiscard]] bool empty() const { return items_.empty(); }
  [[nodiscard]] std::string text() const;

 private:
  std::string items_;
};

struct ClusterId {
  const ClusterKind* kind = nullptr;
  std::string name_space;  ///< empty: that of the context, whose name is not known
  std::string name;
  friend auto operator<=>(const ClusterId&, const ClusterId&) = default;
};

inline ClusterId cluster_of(const doc::Tree& object, const std::string& name_space) {
  return {cluster_kind(object), name_space, cluster_name(object, name_space)};
}

/// The result for a cluster that no planner can judge.
struct Unplanned {
  RowVerdict verdict{report::Level::Unchecked};
  std::string summary;
};

/// One input of a planner.
struct CapturedInput {
  operators::FileList role;
  doc::Tree document;
  std::string response{};  ///< as the database's own program printed it; empty for objects
};
/// By the name of the file in which --save stores each.
using CapturedInputs = std::map<std::string, CapturedInput>;
inline constexpr const char* kCrdFile = "crds.json";

/// With --offline, the manifests of the base revision stand for the live objects.
struct LiveObject {
  ClusterId cluster;
  doc::Tree object;
};

/// An object that the manifests lack, and that its tool may therefore delete.
struct Omitted {
  std::string name;  ///< KIND/NAME
  Tool tool;
  std::string release;
  bool is_in_release = false;  ///< it is known to share its release with an object of the manifests
  ClusterId cluster{};
  bool is_removed = false;  ///< the change removes it from the base revision
  bool is_kept = false;     ///< an annotation tells the tool not to delete it
  std::string holder{};     ///< the Namespace or CRD whose removal takes it along, as KIND/NAME
  std::optional<repo::Deletion> deletion{};  ///< what its deployers in the repository do with it
  bool is_new_hook = false;  ///< the change removes it, or its holder, by making it a hook
};

struct Capture {
  const ClusterKind* kind = nullptr;
  Objects current;  ///< empty if the cluster does not exist yet
  Objects desired;  ///< empty if nothing is edited
  std::vector<ReadyPod> ready_pods;
  std::vector<Omitted> omitted;
  operators::SavedInput index;
  CapturedInputs inputs;
  std::vector<Manifest> manifests;
  std::optional<Error> error;  ///< why the cluster cannot be planned
  std::optional<Unplanned> unplanned;
  std::vector<Manifest> base;   ///< its manifests in --previous
  bool is_touched = true;       ///< false if both revisions say the same about the cluster
  Words accepted;               ///< the findings that were waived before it was planned
  std::set<std::string> nodes;  ///< those that run its pods
  bool has_pod_list = false;    ///< the pods of its namespace could be listed
  std::map<std::size_t, doc::Tree> own_objects;           ///< whole, by their keys in Surroundings
  std::shared_ptr<UserCrds> crds;                         ///< shared by all captures
  std::string environment;                                ///< empty unless it has a namesake
  std::vector<plan::Warning> findings;                    ///< about what the planner does not see
  std::pair<std::string, std::string> operator_versions;  ///< before and after; empty if not known
  std::string status_failure;  ///< why the status of the database, or a part, was not read
  LiveSecrets secrets;
  Words config_maps;  ///< the names of those that are deployed with its manifests
  Objects quotas;     ///< the ResourceQuotas, LimitRanges and Namespace that are deployed likewise
  Objects budgets;    ///< the PodDisruptionBudgets that are deployed with a TiDB cluster

  /// KIND/NAME, as the plugin accepts it.
  [[nodiscard]] std::string label() const {
    return std::string(kind->short_name) + "/" + index.name +
           (environment.empty() ? "" : "@" + environment);
  }
  [[nodiscard]] bool is_plannable() const { return !error && !unplanned; }
  void assume(std::string code, std::string text) {
    index.assumptions.push_back({std::move(code), std::move(text)});
  }
  void add_input(const std::string& file, CapturedInput input) {
    (index.*input.role).push_back(file);
    inputs.insert_or_assign(file, std::move(input));
  }
  /// Adds a List, unless there are no objects.
  void add_objects(const std::string& file, operators::FileList role, Objects objects);
};

/// The value of --accept for a finding of the row with this namespace and KIND/NAME.
inline std::string acceptance(const std::string& name_space, const std::string& label,
                              std::string_view finding) {
  return (name_space.empty() ? "" : name_space + "/") + label + "=" + std::string(finding);
}

/// A private directory that is removed at the end, and also on SIGINT, SIGTERM and SIGHUP. Only one
/// may exist at a time, and it may hold only kScratchFile.
class TemporaryDirectory {
 public:
  static constexpr const char* kScratchFile = "manifest.yaml";

  TemporaryDirectory();
  ~TemporaryDirectory();
  TemporaryDirectory(const TemporaryDirectory&) = delete;
  TemporaryDirectory(TemporaryDirectory&&) = delete;
  TemporaryDirectory& operator=(const TemporaryDirectory&) = delete;
  TemporaryDirectory& operator=(TemporaryDirectory&&) = delete;

  /// Empty if the directory could not be created.
  [[nodiscard]] const std::string& path() const { return path_; }

 private:
  std::string path_;
};

/// The index and the other files that --save writes.
operators::StateFiles saved_files(const Capture& capture);
/// The change that write_capture() would make to save these files.
Result<DirectoryChange> saving_change(operators::StateFiles files, const std::string& directory);
/// Whether the directory is missing, or has only what an interrupted writer leaves behind.
bool is_unused_directory(const std::string& directory);

/// Writes the files and the index, readable only by their owner. The directory must be new, be
/// empty, or hold an earlier capture. Only unchanged files of that capture are replaced or removed,
/// and only after all new files have been written.
Status write_capture(const Capture& capture, const std::string& directory);

}  // namespace ballast::kubectl
