// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include "ballast/kube/volume_binder.hpp"
#include "ballast/tidb/search/basis/input.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace ballast::tidb {

/// The volumes of a TiDB cluster, as kube::VolumeBinder sees them. An index is that of a volume in
/// the input.
class Volumes {
 public:
  explicit Volumes(const Live& live);

  /// The node to which a claim of the pod ties it by a local volume; empty: it may go anywhere.
  std::string bound_node(const SetSpec& set, const std::string& pod) const;
  /// Whether a new claim of the set needs a local volume: its class has some.
  bool needs_local(const SetSpec& set) const;
  /// The smallest free volume for a claim of the set on the node, then by name.
  std::optional<std::size_t> free_for(const SetSpec& set, std::string_view node) const;

  void take(std::size_t index) { binder_.set_available(index, false); }
  void give_back(std::size_t index) { binder_.set_available(index, true); }
  const std::string& name(std::size_t index) const { return state_->volumes[index].name; }

  /// Free volumes of a node: "local-storage 200Gi" -> how many.
  std::map<std::string, std::int64_t> free_on(std::string_view node) const;

 private:
  std::optional<std::size_t> node_index(std::string_view name) const;

  std::string namespace_;
  std::shared_ptr<const kube::SchedulingState> state_;
  kube::VolumeBinder binder_;
};

}  // namespace ballast::tidb
