// SPDX-License-Identifier: BSD-2-Clause
// What Kubernetes and PD do when operator v1 edits a StatefulSet.
#pragma once

#include "simulation.hpp"
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace ballast::tidb {

class StatefulSetControl : public ComponentView {
 public:
  using ComponentView::ComponentView;

  /// Finds a node for each new pod. Returns nothing if the plan is rejected, and an empty list if
  /// the nodes are unknown.
  [[nodiscard]] std::optional<std::vector<Capacity::Placed>> schedule(
      const SetSpec& spec, const std::vector<std::int64_t>& ordinals) const;
  [[nodiscard]] bool check_data_directory(const SetSpec& spec, const LiveSet& live) const;
  /// Rejects a template whose pods would start on an empty directory, lack a volume or fit on no
  /// node.
  [[nodiscard]] bool check_template(const SetSpec& spec, const LiveSet& live) const;

  /// A step that adds (`change` is 1) or removes (-1) one pod. The caller adds the reason.
  [[nodiscard]] Line scale_step(const LiveSet& live, std::int64_t ordinal,
                                std::int64_t change) const;
  void add_pod(const SetSpec& spec, LiveSet& live, std::int64_t ordinal) const;
  void remove_pod(LiveSet& live, std::int64_t ordinal) const;
  /// Invalidates `live` and every other pointer to a running set of the component.
  void erase_set(const LiveSet& live) const;

  /// A new pod joins PD as a member or a store, if the component has those.
  void register_pod(const std::string& pod) const;

 private:
  [[nodiscard]] std::int64_t total_target() const;
};

}  // namespace ballast::tidb
