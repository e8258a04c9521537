// SPDX-License-Identifier: BSD-2-Clause
// Matches claims to volumes, as the VolumeBinding plugin of kube-scheduler does.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/result.hpp"
#include "kube/scheduling_state.hpp"

namespace ballast::kube {

/// Nodes and volumes are identified by their index in the SchedulingState. Copies are cheap.
class VolumeBinder {
 public:
  explicit VolumeBinder(std::shared_ptr<const SchedulingState> state);

  /// The claims of a pod, looked up once for all nodes. It refers to the pod, and is valid until
  /// the binder changes.
  struct Claims {
    /// The nodes that can mount a bound claim, and the refusal for the other nodes.
    std::vector<std::pair<std::vector<NodeTerm>, std::string>> bound;
    std::vector<std::pair<const ClaimRequest*, StorageClass>> unbound;  ///< by ascending size
  };
  [[nodiscard]] Claims claims_of(const PodRules& pod) const;

  struct Match {
    std::string refusal;  ///< empty: the pod's claims can be mounted on the node
    std::map<std::string, std::size_t> volumes;  ///< free volumes to bind, by claim name
  };
  [[nodiscard]] Match match(const Claims& claims, std::size_t node) const;
  void bind(const PodRules& pod, const Match& match);
  /// Deletes a claim. True if its volume becomes available again, which depends on the reclaim
  /// policy.
  bool release(const std::string& name_space, const std::string& claim);

  /// The only node that can mount the pod's bound volumes, if one of them is local.
  [[nodiscard]] std::optional<std::size_t> bound_node(const PodRules& pod) const;
  /// Whether a new claim needs an existing volume, because nothing provisions its class.
  [[nodiscard]] bool needs_local(const ClaimRequest& claim) const;
  /// The available local volumes of a node: "local-storage 200Gi" -> count.
  [[nodiscard]] std::map<std::string, std::int64_t> free_on(std::size_t node) const;
  /// What match() could not check for the pod.
  [[nodiscard]] std::vector<CodedText> assumptions(const PodRules& pod) const;

 private:
  struct Index;

  [[nodiscard]] std::optional<std::size_t> volume_of(const PodRules& pod,
                                                     const ClaimRequest& claim) const;
  [[nodiscard]] const ExistingClaim* existing(const PodRules& pod, const ClaimRequest& claim) const;
  [[nodiscard]] bool is_bound_elsewhere(const PodRules& pod, const ClaimRequest& claim) const;
  [[nodiscard]] StorageClass class_of(const ClaimRequest& claim) const;
  [[nodiscard]] std::string match_unbound(const ClaimRequest& claim,
                                          const StorageClass& storage_class, std::size_t node,
                                          Match& match) const;

  std::shared_ptr<const SchedulingState> state_;
  std::shared_ptr<const Index> index_;
  std::vector<bool> available_;
  std::map<std::string, std::size_t> bound_;  ///< by this binder; the key is "namespace/claim"
  std::set<std::string> provisioned_;         ///< claims that got a new volume; the same key
};

/// Whether the state lists the StorageClasses, and neither they nor a volume have this name.
bool is_missing_class(const SchedulingState& state, const std::string& name);

/// The fix for such a class, which names the nearest one or else all.
std::string missing_class_advice(const SchedulingState& state, const std::string& name);

}  // namespace ballast::kube
