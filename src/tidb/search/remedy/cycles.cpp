// SPDX-License-Identifier: BSD-2-Clause
#include "blocked_set.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace ballast::tidb {

namespace {

/// Failover only looks at sets that have reached their number (v1), so what would repair a set
/// waits for its scaling.
bool failover_waits(const Input& input) {
  return input.options.auto_failover && input.options.profile != Profile::V2;
}

std::vector<std::string> scale_in_of_store(const Input& input, const Line& block) {
  const std::string removal = fmt::format("scale-in of {}", block.object);
  const std::string stores = fmt::format("more than {} Up stores", input.max_replicas);
  const auto down = std::ranges::find_if(input.live.stores, [](const Store& s) {
    return s.state == StoreState::Down && !s.tiflash && !s.peer;
  });
  if (down != input.live.stores.end() && failover_waits(input)) {
    return {removal, stores, fmt::format("a failover pod for {}", down->pod),
            fmt::format("{} at its desired replica count", set_label(block))};
  }
  return {removal, stores, "one more TiKV pod",
          fmt::format("{} at its desired replica count, which is lower", set_label(block))};
}

std::vector<std::string> quorum_cycle(const Input& input, const Line& block) {
  const BlockedSet at{input, block};
  const bool leaves =
      at.live != nullptr && (at.spec == nullptr || at.spec->replicas < at.live->replicas);
  if (!leaves || sick_members(input).empty() || !failover_waits(input)) return {};
  return {fmt::format("scale-in of {}", block.object), "a majority of healthy members",
          "the unhealthy members replaced by failover",
          fmt::format("{} at its desired replica count", set_label(block))};
}

/// A failover pod that finds no node is wanted until the failed pod is well, which is restarted
/// after it.
std::vector<std::string> failover_pod_without_node(const Input& input, const Line& block) {
  if (block.code != "B-UPGRADED-NOT-WELL" || !block.component) return {};
  const BlockedSet at{input, block};
  const LivePod* pod = at.pod();
  if (at.spec == nullptr || pod == nullptr || pod->scheduled ||
      std::ranges::binary_search(ordinals(at.spec->replicas, at.spec->slots), pod->ordinal))
    return {};
  for (const Failure& failure : at.live->failures) {
    const LivePod* failed = find_by(at.live->pods, failure.pod, &LivePod::name);
    if (failed == nullptr || failed->updated) continue;
    return {fmt::format("restart of {}", failed->name), fmt::format("{} healthy", block.object),
            fmt::format("a node for {}, or its removal", block.object),
            fmt::format("the failure record of {} dropped", failed->name),
            fmt::format("{} healthy", failed->name)};
  }
  return {};
}

}  // namespace

std::vector<std::string> cycle_of(const Input& input, const Line& block) {
  const std::string& code = block.code;
  if (code == "B-TIKV-MAXREPLICAS" || code == "U-TIKV-MAXREPLICAS")
    return scale_in_of_store(input, block);
  if (code == "U-PD-QUORUM") return quorum_cycle(input, block);
  if (code == "B-PD-NO-QUORUM" && failover_waits(input)) {
    return {"a majority of healthy members", "the unhealthy members replaced by failover"};
  }
  if (code == "B-STALE-CLAIM") {
    // Only the scale-in of a pod marks its claims.
    return {fmt::format("scale-out to {}", block.object), "its leftover PVC deleted",
            "the PVC marked for deletion", fmt::format("a scale-in of {}", block.object)};
  }
  if (auto circle = failover_pod_without_node(input, block); !circle.empty()) return circle;
  if (code == "B-UPGRADED-NOT-WELL" && input.options.profile == Profile::V10) {
    return {"every further restart", fmt::format("{} healthy", block.object),
            fmt::format("{} replaced by failover", block.object), "the end of the upgrade"};
  }
  return {};
}

}  // namespace ballast::tidb
