// SPDX-License-Identifier: BSD-2-Clause
// What the eviction API lets `kubectl drain` do.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "kube/scheduling_state.hpp"
#include "kube/volume_binder.hpp"

namespace ballast::kube {

/// Kubernetes sets these taints on a node while it is cordoned or down.
inline constexpr auto kOutageTaints = std::to_array<std::string_view>(
    {"node.kubernetes.io/unschedulable", "node.kubernetes.io/unreachable",
     "node.kubernetes.io/not-ready"});

/// Whether a node with these labels runs an API server or a member of etcd.
bool is_control_plane(const Labels& labels);

DisruptionBudget read_disruption_budget(const doc::Tree& object);

/// Reads the argument of `kubectl -l`, such as "pool=db,zone in (a,b),!spot".
Result<Selector> parse_selector(std::string_view text);

/// kubectl drain leaves the pods of DaemonSets and the static pods alone.
bool is_drained(const PodRules& pod);

/// A PodDisruptionBudget with the pods that it selects.
struct Allowance {
  const DisruptionBudget* budget = nullptr;
  std::size_t listed = 0;    ///< its pods in the input
  std::int64_t now = 0;      ///< the Ready pods that may be evicted
  std::int64_t at_best = 0;  ///< the same if all pods are Ready
  bool is_met = true;        ///< it has the Ready pods that it asks for
  bool lacks_scale = false;  ///< Kubernetes cannot compute it, because no owner has a replica count
  std::map<std::string, std::vector<PodPointer>> pods{};  ///< those that a drain evicts, by node
  std::set<std::string> shared{};  ///< the pods that another budget selects too

  /// NAMESPACE/NAME.
  [[nodiscard]] std::string name() const;
  /// How much of `now` the drain of the node uses.
  [[nodiscard]] std::int64_t demand_of(const std::string& node) const;
  [[nodiscard]] std::string fix() const;
};

struct Hang {
  std::string text;
  std::string fix;
};

/// Set if the control plane, or etcd on nodes of its own, would lose its majority while the nodes
/// are down. Fewer than three nodes lose it in any maintenance, so a single node is always allowed.
std::optional<Hang> control_plane_loss(const std::vector<Machine>& all,
                                       const std::set<std::string>& nodes);

/// Ends the cordon and the outage of the node.
void bring_back(Machine& node);

/// The state must outlive it.
class Evictions {
 public:
  explicit Evictions(const SchedulingState& state);

  [[nodiscard]] const std::vector<Allowance>& allowances() const { return allowances_; }
  [[nodiscard]] std::vector<const Allowance*> allowances_on(
      const std::set<std::string>& nodes) const;
  /// Why a drain of the nodes together may never end. More pods than a budget allows are no reason
  /// if they can leave one after the other.
  [[nodiscard]] std::vector<Hang> hangs(const std::set<std::string>& nodes) const;
  /// From now on, the budgets count the pod on the node `to`.
  void move(const std::string& name_space, const std::string& pod, const std::string& from,
            const std::string& to);

 private:
  [[nodiscard]] std::int64_t count_stranded(const std::vector<PodPointer>& pods,
                                            const std::set<std::string>& cordoned) const;

  const SchedulingState& state_;
  std::vector<Allowance> allowances_;
  std::map<std::string, std::set<std::size_t>> by_node_;
};

}  // namespace ballast::kube
