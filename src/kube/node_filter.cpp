// SPDX-License-Identifier: BSD-2-Clause
#include "kube/node_filter.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/strings.hpp"
#include "kube/limit_range.hpp"
#include "kube/quantity.hpp"

namespace ballast::kube {
namespace {

const std::string* label_value(const Labels& labels, const std::string& key) {
  const auto found = labels.find(key);
  return found == labels.end() ? nullptr : &found->second;
}

bool ports_conflict(const HostPort& a, const HostPort& b) {
  return a.port == b.port && a.protocol == b.protocol &&
         (a.address.empty() || b.address.empty() || a.address == b.address);
}

}  // namespace

NodeFilter::NodeFilter(const SchedulingState& state, const std::vector<NodeLoad>& loads,
                       const VolumeBinder& volumes, const PodRules& pod,
                       const std::vector<std::size_t>* near)
    : state_(state), loads_(loads), volumes_(volumes), pod_(pod), claims_(volumes.claims_of(pod)) {
  for (std::size_t i = 0; i < (near != nullptr ? near->size() : loads.size()); ++i) {
    const std::size_t node = near != nullptr ? (*near)[i] : i;
    for (const PodPointer& other : loads[node].pods) count_affinity(state.nodes[node], *other);
  }
  for (const SpreadConstraint& constraint : pod.spread) spread_.push_back(count_spread(constraint));
}

bool NodeFilter::term_matches(const PodTerm& term, const PodRules& owner,
                              const PodRules& other) const {
  // The namespace is tested first, because it rules out most pods of a large cluster cheaply.
  const bool is_listed = term.namespaces.empty() && !term.namespace_selector
                             ? owner.name_space == other.name_space
                             : contains(term.namespaces, other.name_space);
  if (!is_listed && !term.namespace_selector) return false;
  if (!term.selector || !selects(*term.selector, other.labels)) return false;
  const auto agrees = [&](const std::string& key, bool wants_equal) {
    const std::string* own = label_value(owner.labels, key);
    const std::string* theirs = label_value(other.labels, key);
    return own == nullptr || (theirs != nullptr && *own == *theirs) == wants_equal;
  };
  for (const std::string& key : term.match_label_keys) {
    if (!agrees(key, true)) return false;
  }
  for (const std::string& key : term.mismatch_label_keys) {
    if (!agrees(key, false)) return false;
  }
  if (is_listed || !term.namespace_selector) return is_listed;
  const auto known = state_.namespaces.find(other.name_space);
  return selects(*term.namespace_selector,
                 known != state_.namespaces.end()
                     ? known->second
                     : Labels{{"kubernetes.io/metadata.name", other.name_space}});
}

void NodeFilter::count_affinity(const Machine& node, const PodRules& other) {
  const auto mark = [&](Domains& domains, const PodTerm& term) {
    if (const std::string* value = label_value(node.labels, term.topology_key))
      domains[term.topology_key].insert(*value);
  };
  const std::string* avoided_key = nullptr;
  for (const PodTerm& term : pod_.anti_affinity) {
    if (!term_matches(term, pod_, other)) continue;
    mark(avoided_, term);
    avoided_key = &term.topology_key;
  }
  // Anti-affinity is usually mutual, and a domain that the pod avoids needs no second reason.
  for (const PodTerm& term : other.anti_affinity) {
    if (avoided_key != nullptr && *avoided_key == term.topology_key) continue;
    if (term_matches(term, other, pod_)) mark(repelled_, term);
  }
  // kube-scheduler counts a pod for affinity only if it matches all terms.
  for (const PodTerm& term : pod_.affinity) {
    if (!term_matches(term, pod_, other)) return;
  }
  for (const PodTerm& term : pod_.affinity) mark(attracted_, term);
}

NodeFilter::SpreadCounts NodeFilter::count_spread(const SpreadConstraint& constraint) const {
  const PodTerm& term = constraint.term;
  SpreadCounts counts;
  counts.matches_itself = term_matches(term, pod_, pod_);
  // kube-scheduler counts no running pod for an empty selector.
  const bool counts_pods =
      term.selector && (!term.selector->empty() || !term.match_label_keys.empty());
  for (std::size_t i = 0; i < loads_.size(); ++i) {
    const Machine& node = state_.nodes[i];
    const bool has_all_keys = std::ranges::all_of(pod_.spread, [&](const SpreadConstraint& any) {
      return node.labels.contains(any.term.topology_key);
    });
    if (!has_all_keys) continue;
    if (constraint.honors_node_affinity && !matches_node_affinity(node, pod_)) continue;
    if (constraint.honors_taints && untolerated_taint(node, pod_.tolerations) != nullptr) continue;
    counts.by_domain[node.labels.at(term.topology_key)] +=
        std::ranges::count_if(loads_[i].pods, [&](const PodPointer& other) {
          return counts_pods && !other->is_terminating && term_matches(term, pod_, *other);
        });
  }
  if (!counts.by_domain.empty() && std::ssize(counts.by_domain) >= constraint.min_domains) {
    counts.minimum = std::ranges::min_element(counts.by_domain, {}, [](const auto& domain) {
                       return domain.second;
                     })->second;
  }
  return counts;
}

std::vector<std::string> NodeFilter::short_resources(std::size_t node) const {
  std::vector<std::string> names;
  for (const auto& [name, amount] : pod_.requests) {
    if (name == kEphemeralStorage && !state_.nodes[node].other_resources.contains(name)) continue;
    if (amount > 0 && amount > amount_of(loads_[node].free, name)) names.push_back(name);
  }
  return names;
}

std::string NodeFilter::port_refusal(std::size_t node) const {
  for (const HostPort& port : pod_.ports) {
    for (const PodPointer& other : loads_[node].pods) {
      for (const HostPort& used : other->ports) {
        if (ports_conflict(port, used)) return fmt::format("host port {} in use", port.port);
      }
    }
  }
  return "";
}

std::string NodeFilter::topology_refusal(const Machine& node) const {
  const auto is_in = [&](const Domains::value_type& domains) {
    const std::string* value = label_value(node.labels, domains.first);
    return value != nullptr && domains.second.contains(*value);
  };
  if (std::ranges::any_of(avoided_, is_in)) return "pod anti-affinity not satisfied";
  if (std::ranges::any_of(repelled_, is_in)) return "anti-affinity of a running pod not satisfied";
  for (const PodTerm& term : pod_.affinity) {
    if (!node.labels.contains(term.topology_key)) return "pod affinity not satisfied";
    // The first pod of a group with affinity to itself may go anywhere.
    if (attracted_.empty() && term_matches(term, pod_, pod_)) continue;
    const auto domains = attracted_.find(term.topology_key);
    if (domains == attracted_.end() || !is_in(*domains)) return "pod affinity not satisfied";
  }
  for (std::size_t i = 0; i < spread_.size(); ++i) {
    const std::string& key = pod_.spread[i].term.topology_key;
    const std::string* domain = label_value(node.labels, key);
    if (domain == nullptr) return fmt::format("no label {} for topology spread", key);
    const std::int64_t count =
        amount_of(spread_[i].by_domain, *domain) + (spread_[i].matches_itself ? 1 : 0);
    if (count - spread_[i].minimum > pod_.spread[i].max_skew)
      return fmt::format("topology spread over {} not satisfied", key);
  }
  return "";
}

std::string NodeFilter::refusal(std::size_t node) const {
  const Machine& machine = state_.nodes[node];
  if (std::string text = node_mismatch(machine, pod_); !text.empty()) return text;
  if (const auto names = short_resources(node); !names.empty()) return names.front();
  if (machine.max_pods && std::ssize(loads_[node].pods) >= *machine.max_pods)
    return "too many pods";
  if (std::string text = port_refusal(node); !text.empty()) return text;
  if (std::string text = volumes_.match(claims_, node).refusal; !text.empty()) return text;
  return topology_refusal(machine);
}

bool NodeFilter::accepts(std::size_t node) const {
  // A bound volume usually rules out all nodes but one, so it is tested first.
  const auto can_mount = [&](const auto& bound) {
    return selects(bound.first, state_.nodes[node]);
  };
  return std::ranges::all_of(claims_.bound, can_mount) && refusal(node).empty();
}

std::vector<std::size_t> NodeFilter::feasible_nodes() const {
  std::vector<std::size_t> feasible;
  for (std::size_t node = 0; node < loads_.size(); ++node) {
    if (accepts(node)) feasible.push_back(node);
  }
  return feasible;
}

std::string NodeFilter::shortage(const std::string& resource, std::int64_t free) const {
  const auto show = resource == "cpu" ? format_cpu : format_bytes;
  return fmt::format("insufficient {}: {} requested{}, at most {} free", resource,
                     show(amount_of(pod_.requests, resource)),
                     with_defaults_text(lookup(pod_.defaulted_by, resource)),
                     show(std::max<std::int64_t>(free, 0)));
}

std::string NodeFilter::explain(const std::string& otherwise) const {
  std::vector<std::string> parts;
  if (const auto node = volumes_.bound_node(pod_)) {
    const std::string first = refusal(*node);
    if (!pod_.requests.contains(first)) parts.push_back(first.empty() ? otherwise : first);
    for (const std::string& resource : short_resources(*node))
      parts.push_back(shortage(resource, amount_of(loads_[*node].free, resource)));
    return fmt::format("its local volume binds the pod to {}, which is not available ({})",
                       state_.nodes[*node].name, join(parts, "; "));
  }
  std::map<std::string, std::int64_t> counts;
  Resources most_free;
  for (std::size_t node = 0; node < loads_.size(); ++node) {
    const std::string reason = refusal(node);
    ++counts[reason.empty() ? otherwise : reason];
    if (pod_.requests.contains(reason))
      most_free[reason] = std::max(most_free[reason], amount_of(loads_[node].free, reason));
  }
  std::set<std::pair<std::int64_t, std::string>> by_count;
  for (const auto& [reason, count] : counts)
    by_count.emplace(-count,
                     most_free.contains(reason) ? shortage(reason, most_free[reason]) : reason);
  for (const auto& [count, text] : by_count)
    parts.push_back(fmt::format("{} ({})", counted(-count, "node"), text));
  return fmt::format("0/{} nodes are available: {}", loads_.size(), join(parts, ", "));
}

}  // namespace ballast::kube
