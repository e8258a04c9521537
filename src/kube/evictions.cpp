// SPDX-License-Identifier: BSD-2-Clause
// What the eviction API lets `kubectl drain` do.
#include "kube/evictions.hpp"

#include <algorithm>
#include <array>
#include <cctype>

#include "core/collect.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "kube/object.hpp"
#include "kube/scheduler.hpp"

namespace ballast::kube {
namespace {

bool is_label_text(std::string_view text) {
  return std::ranges::all_of(text, [](unsigned char c) {
    return std::isalnum(c) != 0 || contains(std::string_view("-_./"), c);
  });
}

std::optional<Requirement> parse_requirement(std::string_view text) {
  using Op = Requirement::Op;
  constexpr auto kOperators = std::to_array<std::pair<std::string_view, Op>>(
      {{"!=", Op::NotIn}, {"==", Op::In}, {"=", Op::In}, {" notin", Op::NotIn}, {" in", Op::In}});
  const bool is_negated = text.starts_with('!');
  Requirement rule{std::string(trimmed(text.substr(is_negated ? 1 : 0))),
                   is_negated ? Op::DoesNotExist : Op::Exists,
                   {}};
  for (const auto& [word, op] : kOperators) {
    const std::size_t at = text.substr(0, text.find('(')).find(word);
    if (at == std::string_view::npos) continue;
    const std::string_view rest = trimmed(text.substr(at + word.size()));
    rule = {std::string(trimmed(text.substr(0, at))), op, {std::string(rest)}};
    if (!word.starts_with(' ')) break;
    if (!rest.starts_with('(') || !rest.ends_with(')')) return std::nullopt;
    rule.values = mapped(split(rest.substr(1, rest.size() - 2), ','),
                         [](std::string_view value) { return std::string(trimmed(value)); });
    break;
  }
  const bool is_valid = !rule.key.empty() && is_label_text(rule.key) &&
                        std::ranges::all_of(rule.values, is_label_text);
  return is_valid ? std::optional(rule) : std::nullopt;
}

bool is_serving(const PodPointer& pod) { return pod->is_ready && !pod->is_terminating; }

/// "2", or a percentage of `all`, rounded up.
std::optional<std::int64_t> share_of(std::string_view text, std::int64_t all) {
  if (!text.ends_with('%')) return parse_count<std::int64_t>(text);
  const auto percent = parse_count<std::int64_t>(text.substr(0, text.size() - 1));
  if (!percent || *percent > 100) return std::nullopt;
  return (*percent * all + 99) / 100;
}

/// A budget without exactly one valid limit allows no eviction.
bool is_readable(const DisruptionBudget& budget) {
  std::string limit = budget.min_available + budget.max_unavailable;
  const bool is_share = limit.ends_with('%');
  if (is_share) limit.pop_back();
  const auto number = parse_count<std::int32_t>(limit);
  return number && (!is_share || *number <= 100) &&
         (budget.min_available.empty() || budget.max_unavailable.empty());
}

/// Computes what the disruption controller would, unless the status has its result.
Allowance allowance_for(const DisruptionBudget& budget, const std::vector<PodPointer>& pods) {
  const bool needs_scale = !budget.max_unavailable.empty() || budget.min_available.ends_with('%');
  const auto is_unscaled = [](const PodPointer& pod) {
    // Under TiDB Operator v2, each pod belongs to an instance of its own.
    return pod->labels.contains("pingcap.com/instance") ||
           pod->controller == "FoundationDBCluster" || pod->controller == "";
  };
  const std::int64_t all = budget.expected_pods.value_or(std::ssize(pods));
  const std::int64_t ready = std::ranges::count_if(pods, is_serving);
  const std::int64_t least = is_readable(budget) ? budget.least_of(all) : all;
  Allowance allowance{&budget, pods.size()};
  allowance.lacks_scale =
      needs_scale && (budget.expected_pods ? all == 0 : std::ranges::any_of(pods, is_unscaled));
  allowance.is_met = ready >= least && least > 0 && !allowance.lacks_scale;
  if (!allowance.lacks_scale) {
    allowance.now = std::max<std::int64_t>(0, budget.allowed.value_or(ready - least));
    allowance.at_best = std::max(allowance.now, all - least);
  }
  for (const PodPointer& pod : pods) {
    if (is_drained(*pod) && !pod->is_pending) allowance.pods[pod->node].push_back(pod);
  }
  return allowance;
}

/// A pod that is not Ready may go as long as the budget is met.
bool uses_up(const Allowance& allowance, const PodPointer& pod) {
  return pod->is_ready || !(allowance.is_met || allowance.budget->evicts_unhealthy);
}

/// Nodes of which a majority must stay up.
struct Quorum {
  std::string_view name;
  std::string_view roles;  ///< each distribution has its own

  [[nodiscard]] bool includes(const Labels& labels) const {
    return std::ranges::any_of(split(roles, ' '), [&](std::string_view role) {
      return labels.contains(fmt::format("node-role.kubernetes.io/{}", role));
    });
  }
};

constexpr auto kQuorums = std::to_array<Quorum>(
    {{"the control plane", "control-plane controlplane master"}, {"etcd", "etcd"}});

std::optional<Hang> majority_loss(const Quorum& quorum, const std::vector<Machine>& all,
                                  const std::set<std::string>& nodes) {
  std::size_t members = 0;
  std::size_t drained = 0;
  std::vector<std::string> failed;
  for (const Machine& node : all) {
    if (!quorum.includes(node.labels)) continue;
    ++members;
    if (nodes.contains(node.name)) {
      ++drained;
    } else if (!node.ready) {
      failed.push_back(node.name);
    }
  }

  const std::size_t down = drained + failed.size();
  if (drained == 0 || down == 1 || 2 * down < members) return std::nullopt;
  if (!failed.empty())
    return Hang{
        fmt::format("{} has a node that is not Ready, and would lose its majority", quorum.name),
        "repair or delete " + listed(failed)};
  return Hang{fmt::format("{} would lose {} of its {} nodes", quorum.name, drained, members),
              "take them down one at a time"};
}

}  // namespace

std::int64_t DisruptionBudget::least_of(std::int64_t all) const {
  if (const auto least = share_of(min_available, all)) return *least;
  const auto away = share_of(max_unavailable, all);
  return away ? std::max<std::int64_t>(all - *away, 0) : 0;
}

DisruptionBudget read_disruption_budget(const doc::Tree& object) {
  DisruptionBudget budget{meta_of(object), text_at(object, {"spec", "minAvailable"}),
                          text_at(object, {"spec", "maxUnavailable"}),
                          read_selector(object.at({"spec", "selector"})),
                          text_at(object, {"spec", "unhealthyPodEvictionPolicy"}) == "AlwaysAllow"};
  if (budget.meta.name_space.empty()) budget.meta.name_space = "default";
  const auto number = [&](const char* key) {
    return parse_count<std::int32_t>(text_at(object, {"status", key}));
  };
  const bool has_failed =
      contains(mapped(read_conditions(object.at({"status", "conditions"})), &Condition::reason),
               "SyncFailed");
  if (has_failed) {
    budget.allowed = budget.expected_pods = 0;
  } else if (number("observedGeneration").value_or(0) >= budget.meta.generation) {
    budget.allowed = number("disruptionsAllowed");
    budget.expected_pods = number("expectedPods");
  }
  return budget;
}

Result<Selector> parse_selector(std::string_view text) {
  Selector selector;
  for (std::string_view rest = text; !rest.empty();) {
    const std::size_t end = rest.find(',', rest.find('(') < rest.find(',') ? rest.find(')') : 0);
    const auto rule = parse_requirement(trimmed(rest.substr(0, end)));
    if (!rule) return fail(quoted(text) + ": expected a label selector, such as pool=db,zone!=a");
    selector.push_back(*rule);
    rest = end == std::string_view::npos ? "" : rest.substr(end + 1);
  }
  return selector;
}

bool is_drained(const PodRules& pod) {
  return !pod.is_terminating && pod.controller != "DaemonSet" && pod.controller != "Node";
}

bool is_control_plane(const Labels& labels) {
  return std::ranges::any_of(kQuorums, [&](const Quorum& one) { return one.includes(labels); });
}

std::optional<Hang> control_plane_loss(const std::vector<Machine>& all,
                                       const std::set<std::string>& nodes) {
  for (const Quorum& quorum : kQuorums) {
    if (auto loss = majority_loss(quorum, all, nodes)) return loss;
  }
  return std::nullopt;
}

void bring_back(Machine& node) {
  node.ready = true;
  node.unschedulable = false;
  std::erase_if(node.taints, [](const Taint& one) { return contains(kOutageTaints, one.key); });
}

std::string Allowance::name() const { return budget->meta.name_space + "/" + budget->meta.name; }

std::int64_t Allowance::demand_of(const std::string& node) const {
  const auto found = pods.find(node);
  if (found == pods.end()) return 0;
  return std::ranges::count_if(found->second, [&](const auto& pod) { return uses_up(*this, pod); });
}

std::string Allowance::fix() const {
  if (!is_readable(*budget))
    return "set either minAvailable or maxUnavailable, to a number or a percentage";
  if (lacks_scale)
    return "set minAvailable to a number, because maxUnavailable and percentages need an owner "
           "with a replica count";
  if (now < at_best) return "wait until all its pods are Ready";
  return now > 0 ? "spread its pods over more nodes, or allow more evictions"
                 : "lower its minAvailable, raise its maxUnavailable, or add a replica";
}

Evictions::Evictions(const SchedulingState& state) : state_(state) {
  std::map<std::string_view, std::vector<PodPointer>> by_namespace;
  for (const PodPointer& pod : state.pods) by_namespace[pod->name_space].push_back(pod);
  std::map<const PodRules*, std::size_t> first_budget;
  for (const DisruptionBudget& budget : state.budgets) {
    const auto pods = filtered(by_namespace[budget.meta.name_space], [&](const PodPointer& pod) {
      return budget.selector && selects(*budget.selector, pod->labels);
    });
    Allowance allowance = allowance_for(budget, pods);
    for (const PodPointer& pod : pods) {
      const auto [first, is_new] = first_budget.try_emplace(pod.get(), allowances_.size());
      if (is_new) continue;
      allowance.shared.insert(pod->name);
      allowances_[first->second].shared.insert(pod->name);
    }
    for (const auto& node : allowance.pods) by_node_[node.first].insert(allowances_.size());
    allowances_.push_back(std::move(allowance));
  }
}

std::vector<const Allowance*> Evictions::allowances_on(const std::set<std::string>& nodes) const {
  std::set<std::size_t> indexes;
  for (const std::string& node : nodes) indexes.merge(lookup(by_node_, node));
  return mapped(indexes, [&](std::size_t i) { return &allowances_[i]; });
}

void Evictions::move(const std::string& name_space, const std::string& pod, const std::string& from,
                     const std::string& to) {
  for (const std::size_t i : lookup(by_node_, from)) {
    Allowance& allowance = allowances_[i];
    std::vector<PodPointer>& former = allowance.pods[from];
    const auto found = std::ranges::find(former, pod, &PodRules::name);
    if (allowance.budget->meta.name_space != name_space || found == former.end()) continue;

    allowance.pods[to].push_back(*found);
    by_node_[to].insert(i);
    former.erase(found);
    if (former.empty()) by_node_[from].erase(i);
  }
}

std::int64_t Evictions::count_stranded(const std::vector<PodPointer>& pods,
                                       const std::set<std::string>& cordoned) const {
  SchedulingState rest = state_;
  for (Machine& node : rest.nodes) node.unschedulable |= cordoned.contains(node.name);
  std::erase_if(rest.pods, [&](const PodPointer& pod) { return contains(pods, pod); });
  Scheduler scheduler(std::move(rest), pods.front()->name_space);
  std::int64_t stranded = 0;
  for (const PodPointer& pod : pods) {
    const bool may_be_local = !pod->claims.empty() && state_.volumes.empty();
    if (may_be_local || pod->controller.value_or("").empty() || !pod->is_ready ||
        !scheduler.schedule({pod}, {}))
      ++stranded;
  }
  return stranded;
}

std::vector<Hang> Evictions::hangs(const std::set<std::string>& nodes) const {
  std::vector<Hang> found;
  for (const Allowance* allowance : allowances_on(nodes)) {
    std::vector<PodPointer> pods;
    for (const std::string& node : nodes) append_all(pods, lookup(allowance->pods, node));
    const auto add = [&](const std::string& text, std::string fix) {
      found.push_back(
          {fmt::format("PodDisruptionBudget {} {}", allowance->name(), text), std::move(fix)});
    };
    if (std::ranges::any_of(
            pods, [&](const auto& pod) { return allowance->shared.contains(pod->name); })) {
      add("shares a pod with another budget, and Kubernetes evicts no such pod",
          "narrow the selectors until each pod has one budget");
      continue;
    }
    std::erase_if(pods, [&](const PodPointer& pod) { return !uses_up(*allowance, pod); });
    if (std::ssize(pods) <= allowance->now) continue;
    if (allowance->now == 0) {
      add("allows no eviction", allowance->fix());
    } else if (count_stranded(pods, nodes) >= allowance->now) {
      add(fmt::format("allows {}, but the drain needs {}, so it hangs if an evicted pod cannot "
                      "start on another node",
                      counted(allowance->now, "eviction"), pods.size()),
          allowance->fix());
    }
  }
  return found;
}

}  // namespace ballast::kube
