// SPDX-License-Identifier: BSD-2-Clause
// Released functions that no program calls.
#include <algorithm>

#include "tidb/simulation/scheduling.hpp"

namespace ballast::tidb {

void Outcome::wave_through(const std::string& code, const std::string& object,
                           const std::string& required, const std::string& observed) {
  Line line;
  line.object = object;
  warnings.push_back(danger_of(blocked(std::move(line), code, required, observed), steps.size()));
}

bool matches_all(const std::vector<Requirement>& requirements,
                 const std::map<std::string, std::string>& labels) {
  return kube::selects(requirements, labels);
}

Volumes::Volumes(const Live& live)
    : namespace_(live.ns.empty() ? "default" : live.ns),
      state_(std::make_shared<const kube::SchedulingState>(scheduling_state(live, namespace_))),
      binder_(state_) {}

std::optional<std::size_t> Volumes::node_index(std::string_view name) const {
  const auto found = std::ranges::find(state_->nodes, name, &Machine::name);
  if (found == state_->nodes.end()) return std::nullopt;
  return static_cast<std::size_t>(found - state_->nodes.begin());
}

std::string Volumes::bound_node(const SetSpec& set, const std::string& pod) const {
  const auto node = binder_.bound_node(pod_rules(set, namespace_, pod));
  return node ? state_->nodes[*node].name : "";
}

bool Volumes::needs_local(const SetSpec& set) const {
  const kube::PodRules pod = pod_rules(set, namespace_, "");
  return std::ranges::any_of(pod.claims,
                             [&](const auto& claim) { return binder_.needs_local(claim); });
}

std::optional<std::size_t> Volumes::free_for(const SetSpec& set, std::string_view node) const {
  const auto index = node_index(node);
  if (!index) return std::nullopt;
  const kube::PodRules pod = pod_rules(set, namespace_, "");
  const auto match = binder_.match(binder_.claims_of(pod), *index);
  if (!match.refusal.empty() || match.volumes.empty()) return std::nullopt;
  return match.volumes.begin()->second;
}

std::map<std::string, std::int64_t> Volumes::free_on(std::string_view node) const {
  const auto index = node_index(node);
  return index ? binder_.free_on(*index) : std::map<std::string, std::int64_t>();
}

}  // namespace ballast::tidb
