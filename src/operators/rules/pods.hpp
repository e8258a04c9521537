// SPDX-License-Identifier: BSD-2-Clause
// The rules for the pod templates of every operator.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "doc/access.hpp"
#include "operators/rules/rule.hpp"

namespace ballast::operators {

/// No database process starts in less memory.
inline constexpr std::int64_t kLeastServerBytes = 100'000'000;

/// The pod that an operator builds for a process class or a component. Of what the operator adds
/// itself, it has the containers, volumes, mounts and ports, which the user's fields can refer to.
struct DatabasePod {
  doc::Tree manifest;  ///< with `metadata` and `spec`
  std::string main;    ///< the name of the container that runs the database
  /// The PVCs, Services and ConfigMaps that come with the pod, each with its `kind`.
  std::vector<doc::Tree> objects{};
  /// The memory that the operator's own containers need to start, by their names.
  std::map<std::string, std::int64_t> least_bytes{};
  /// The memory to which the database limits itself, if that does not follow the container's limit.
  std::optional<std::int64_t> most_bytes{};
  std::vector<std::string> data_directories{};  ///< empty if the pod stores nothing
  std::string
      image{};  ///< of the main container. The manifest has placeholders for the operator's images.
  bool has_official_image = false;
  bool uses_cluster_dns = true;

  [[nodiscard]] const doc::Tree& spec() const { return value_at(manifest, {"spec"}); }
  /// With the init containers.
  [[nodiscard]] std::vector<const doc::Tree*> containers() const;
  /// A null tree if there is none.
  [[nodiscard]] const doc::Tree& container(std::string_view name) const;
  /// Of a container, in bytes or thousandths of a CPU; 0 if it has none. `kind` is "limits" or
  /// "requests".
  [[nodiscard]] std::int64_t amount(std::string_view name, std::string_view kind,
                                    std::string_view resource) const;

  friend bool operator==(const DatabasePod&, const DatabasePod&) = default;
};

struct PodEdit {
  std::string name;                   ///< for findings: "shop-tikv", "class storage"
  std::optional<DatabasePod> before;  ///< none if no such pod runs
  DatabasePod after;
  bool starts_pods = false;  ///< whether the plan creates or recreates such a pod

  /// Whether any rule looks at it.
  [[nodiscard]] bool is_relevant() const { return starts_pods || before != after; }
};

using PodRule = Rule<const PodEdit>;

/// What the API server rejects.
std::span<const PodRule> validation_rules();

/// Runs all rules for pods.
void check_pods(std::span<const PodEdit> edits, plan::System system,
                std::vector<plan::Warning>& warnings);

/// Claims a difference if a rule for pods covers it. `field` has no list items, and starts at the
/// pod or at one of its objects. The caller must pass that pod to check_pods().
void claim_pod_field(plan::Difference& difference, std::string_view field, plan::System system);

/// The kinds and names of the objects without which a pod does not start. `spec` is that of a pod,
/// or of a custom resource with the same fields at any depth.
using References = std::vector<std::pair<std::string_view, std::string>>;
References referenced_objects(const doc::Tree& spec);

/// The rules that all operators share.
Registry shared_rules();

}  // namespace ballast::operators
