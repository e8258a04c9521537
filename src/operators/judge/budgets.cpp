// SPDX-License-Identifier: BSD-2-Clause
#include "operators/judge/budgets.hpp"

#include <algorithm>
#include <array>
#include <cassert>
#include <map>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "kube/evictions.hpp"

namespace ballast::judge {
namespace {

using Survives = std::function<bool(const NameSet&)>;

/// A minimal set of at most `most` pods that stops the database, or else none. The last pod of the
/// shortest fatal prefix belongs to such a set, and bisection finds it.
NameSet fatal_pods(const std::vector<std::string>& pods, std::int64_t most,
                   const Survives& survives) {
  NameSet chosen;
  for (auto end = pods.end(); survives(chosen);) {
    const auto last = std::partition_point(pods.begin(), end, [&](const std::string& pod) {
      NameSet down = chosen;
      down.insert(pods.begin(), std::ranges::find(pods, pod) + 1);
      return survives(down);
    });
    if (last == end || std::ssize(chosen) == most) return {};
    chosen.insert(*last);
    end = last;
  }
  return chosen;
}

/// The smallest set may be among the pods of any role, so the search starts at each of them.
NameSet fatal_eviction(std::vector<std::string> pods, std::int64_t most, const Survives& survives) {
  std::ranges::sort(pods);
  const auto role_of = [](std::string_view pod) { return pod.substr(0, pod.rfind('-')); };
  for (auto start = pods.begin(); start != pods.end(); ++start) {
    if (start != pods.begin() && role_of(*start) == role_of(*(start - 1))) continue;
    std::vector<std::string> order(pods.size());
    std::rotate_copy(pods.begin(), start, pods.end(), order.begin());
    if (NameSet fatal = fatal_pods(order, most, survives); !fatal.empty()) return fatal;
  }
  return {};
}

/// The labels with which the operators name the cluster and the role of a pod. No upgrade changes
/// them.
constexpr auto kSelectorLabels = std::to_array<std::pair<const char*, const char*>>({
    {"foundationdb.org/fdb-cluster-name", "foundationdb.org/fdb-process-class"},
    {"pingcap.com/cluster", "pingcap.com/component"},
    {"app.kubernetes.io/instance", "app.kubernetes.io/component"},
});

class BudgetReview {
 public:
  BudgetReview(const State& state, bool has_work) : state_(state), has_work_(has_work) {
    for (const Pod& pod : state.pods) own_.emplace(pod.name, &pod);
    for (const kube::PodPointer& pod : state.objects.pods) {
      if (is_near(pod->name_space)) neighbors_.push_back(pod);
    }
    for (const kube::Allowance& one : evictions_.allowances()) {
      if (is_near(one.budget->meta.name_space)) budgets_.push_back(&one);
    }
  }

  Conditions run() {
    for (const kube::Allowance* one : budgets_) check_alone(*one);
    // An export with neither nodes nor budgets has only the database's own objects.
    const bool lists_budgets = !state_.objects.nodes.empty() || !state_.objects.budgets.empty();
    if (!lists_budgets || contains(state_.assumptions, "A-NO-BUDGETS", &CodedText::code))
      return found_;
    for (const PeerGroup& group : state_.groups) check_together(group);
    // The right budget can depend on the number of pods, which the operator is still changing.
    if (!unprotected_.empty() && (!has_work_ || state_.has_statefulsets))
      add(Kind::BudgetMissing, fmt::format("no PodDisruptionBudget was found for the {} pods",
                                           joined(unprotected_, ", ")));
    if (!found_.empty()) advise(found_.back());
    return found_;
  }

 private:
  using Pods = std::vector<kube::PodPointer>;
  using Budgets = std::vector<const kube::Allowance*>;

  [[nodiscard]] bool is_near(const std::string& name_space) const {
    return state_.name_space.empty() || name_space == state_.name_space;
  }
  static bool covers(const kube::Allowance* one, const kube::PodPointer& pod) {
    return one->budget->selector && selects(*one->budget->selector, pod->labels);
  }
  [[nodiscard]] Pods pods_of(const PeerGroup& group) const {
    return filtered(neighbors_, [&](const kube::PodPointer& pod) {
      const Pod* own = lookup(own_, pod->name);
      return own != nullptr && group.roles.contains(own->role);
    });
  }
  [[nodiscard]] Budgets budgets_of(const Pods& pods) const {
    return filtered(budgets_, [&](const kube::Allowance* one) {
      return std::ranges::any_of(pods, [&](const auto& pod) { return covers(one, pod); });
    });
  }
  void add(Kind kind, std::string text, std::string fix = "") {
    found_.push_back({.text = std::move(text), .fix = std::move(fix), .kind = kind});
  }

  void check_alone(const kube::Allowance& allowance) {
    std::vector<std::string> covered;
    for (const auto& node : allowance.pods)
      append_all(covered, mapped(node.second, &kube::PodRules::name));
    std::erase_if(covered, [&](const std::string& pod) { return !own_.contains(pod); });
    if (covered.empty()) return;
    const auto reject = [&](Kind kind, const std::string& clause, std::string fix = "") {
      add(kind, fmt::format("PodDisruptionBudget {} {}", allowance.name(), clause), std::move(fix));
      wrong_.insert(&allowance);
    };
    if (allowance.at_best == 0) {
      reject(Kind::BudgetBlocks, "blocks every eviction, so kubectl drain hangs", allowance.fix());
    } else if (std::ranges::any_of(
                   covered, [&](const auto& pod) { return allowance.shared.contains(pod); })) {
      reject(Kind::BudgetBlocks,
             "shares pods with another budget, which blocks every eviction of them");
    } else if (const NameSet fatal = fatal_eviction(covered, allowance.now, state_.survives);
               !fatal.empty()) {
      reject(Kind::BudgetTooLoose,
             fmt::format("allows {}, but the database does not survive the loss of {}",
                         counted(allowance.now, "eviction"), joined(fatal, " and ")));
    }
  }

  void check_together(const PeerGroup& group) {
    const Pods pods = pods_of(group);
    const Budgets budgets = budgets_of(pods);
    bool has_gap = false;
    for (const kube::PodPointer& pod : pods) {
      if (std::ranges::any_of(budgets, [&](const auto* one) { return covers(one, pod); })) continue;
      unprotected_.insert(own_.at(pod->name)->role);
      has_gap = true;
    }
    const std::int64_t allowed = sum_of(budgets, &kube::Allowance::now);
    const bool add_up = budgets.size() > 1 && allowed > group.tolerated;
    if (add_up && !has_wrong(budgets)) {
      add(Kind::BudgetTooLoose, fmt::format("the PodDisruptionBudgets {} together allow {}, but "
                                            "the database is sure to survive only {}",
                                            listed(mapped(budgets, &kube::Allowance::name), 3),
                                            counted(allowed, "eviction"), group.tolerated));
    }
    if (has_gap || add_up) wrong_.insert(budgets.begin(), budgets.end());
  }

  [[nodiscard]] bool has_wrong(const Budgets& budgets) const {
    return std::ranges::any_of(budgets, [&](const auto* one) { return wrong_.contains(one); });
  }

  /// Empty unless the operator's labels select exactly these pods.
  [[nodiscard]] std::string selector_for(const Pods& pods) const {
    const auto term = [&](const char* key) {
      NameSet values;
      for (const kube::PodPointer& pod : pods) values.insert(lookup(pod->labels, key));
      return values.size() == 1 ? fmt::format("{}={}", key, *values.begin())
                                : fmt::format("{} in ({})", key, joined(values, ","));
    };
    for (const auto& [cluster, role] : kSelectorLabels) {
      std::string text = term(cluster) + "," + term(role);
      const auto selector = kube::parse_selector(text);
      if (selector && pods == filtered(neighbors_, [&](const auto& pod) {
                        return selects(*selector, pod->labels);
                      }))
        return text;
    }
    return "";
  }

  /// How many evictions at a time the drain of each node needs.
  [[nodiscard]] std::map<std::string, std::int64_t> demands_of(const Pods& pods) const {
    const kube::VolumeBinder volumes(std::make_shared<const kube::SchedulingState>(state_.objects));
    const bool knows_volumes = !state_.objects.volumes.empty() && !state_.objects.nodes.empty();
    std::map<std::string, std::int64_t> demands;
    NameSet with_movable_pod;
    for (const kube::PodPointer& pod : pods) {
      const bool stays = !pod->claims.empty() && (!knows_volumes || volumes.bound_node(*pod));
      if (stays || with_movable_pod.insert(pod->node).second) ++demands[pod->node];
    }
    return demands;
  }

  /// Why no budget can be printed for the group; empty if one can.
  [[nodiscard]] std::string obstacle(const PeerGroup& group, const Pods& pods) const {
    const std::string roles = joined(group.roles, ", ");
    if (group.is_partial)
      return fmt::format("one budget must cover the {} pods of all cluster objects of the database",
                         roles);
    const auto is_running = [&](const Pod& pod) {
      return group.roles.contains(pod.role) && pod.failure.empty() && !pod.is_leaving &&
             !pod.is_prepared;
    };
    const auto all = std::ranges::count_if(
        state_.pods, [&](const Pod& pod) { return group.roles.contains(pod.role); });
    if (all != std::ssize(pods) || all != std::ranges::count_if(state_.pods, is_running))
      return "to get a suitable budget, run status again when no pod is down, leaving or under "
             "maintenance";
    if (has_work_ && !state_.has_statefulsets)
      return "the budget depends on the number of pods, so status prints it when the operator has "
             "finished";
    // A server can fail while its pod stays Ready, which no budget notices.
    if (group.tolerated > 0 && !budgets_.empty() &&
        !fatal_eviction(mapped(pods, &kube::PodRules::name), 1, state_.survives).empty())
      return "evict no pod until the database has recovered";
    if (group.tolerated <= 0)
      return fmt::format(
          "no budget suits the {} pods, because the loss of one can already cause an outage",
          roles);
    if (selector_for(pods).empty())
      return "write budgets that allow 1 eviction yourself, because the usual labels do not select "
             "the pods";
    return "";
  }

  [[nodiscard]] std::string creation(const PeerGroup& group, const Pods& pods,
                                     std::int64_t allowed) const {
    assert(allowed >= 1 && allowed <= group.tolerated);
    std::string name = group.name;
    for (int n = 2;
         contains(budgets_, name, [](const auto* one) { return one->budget->meta.name; }); ++n)
      name = fmt::format("{}-{}", group.name, n);
    // Kubernetes can count the desired pods only if their owner has a replica count.
    return fmt::format("kubectl -n {} create poddisruptionbudget {} {} --selector={}",
                       shell_word(pods.front()->name_space), shell_word(name),
                       state_.has_statefulsets
                           ? fmt::format("--max-unavailable={}", allowed)
                           : fmt::format("--min-available={}", std::ssize(pods) - allowed),
                       shell_quoted(selector_for(pods)));
  }

  /// A pod with two budgets cannot be evicted, so the old ones are deleted last, and only if no pod
  /// still needs them.
  void advise(Condition& last) {
    std::vector<std::string> advice;
    NameSet replaced;
    Budgets old;
    for (const PeerGroup& group : state_.groups) {
      const Pods pods = pods_of(group);
      const Budgets budgets = budgets_of(pods);
      if (pods.empty() || (!budgets.empty() && !has_wrong(budgets))) continue;
      if (std::string text = obstacle(group, pods); !text.empty()) {
        append_once(advice, std::move(text));
        continue;
      }
      std::int64_t allowed = 1;
      std::vector<std::string> crowded;
      for (const auto& [node, demand] : demands_of(pods)) {
        if (demand > group.tolerated) {
          crowded.push_back(node);
        } else {
          allowed = std::max(allowed, demand);
        }
      }
      if (!crowded.empty())
        advice.push_back(fmt::format(
            "any safe budget holds up the drain of {}, unless their {} pods can start elsewhere",
            listed(crowded, 3), joined(group.roles, ", ")));
      last.commands.push_back(creation(group, pods, allowed));
      replaced.insert(group.roles.begin(), group.roles.end());
      for (const kube::Allowance* one : budgets) append_once(old, one);
    }
    for (const kube::Allowance* one : old) {
      const kube::ObjectMeta& meta = one->budget->meta;
      if (std::ranges::any_of(neighbors_, [&](const auto& pod) {
            return covers(one, pod) && needs_old_budget(*pod, replaced);
          })) {
        advice.push_back(fmt::format("narrow {} to the pods without a new budget", one->name()));
      } else {
        last.commands.push_back(fmt::format("kubectl -n {} delete poddisruptionbudget {}",
                                            shell_word(meta.name_space), shell_word(meta.name)));
      }
    }
    if (!last.fix.empty()) advice.insert(advice.begin(), last.fix);
    last.fix = joined(advice, "; ");
  }

  [[nodiscard]] bool needs_old_budget(const kube::PodRules& pod,
                                      const NameSet& replaced_roles) const {
    const Pod* own = lookup(own_, pod.name);
    return own == nullptr || (!replaced_roles.contains(own->role) &&
                              std::ranges::any_of(state_.groups, [&](const PeerGroup& one) {
                                return one.roles.contains(own->role);
                              }));
  }

  const State& state_;
  bool has_work_;
  const kube::Evictions evictions_{state_.objects};
  std::map<std::string, const Pod*> own_;
  Pods neighbors_;  ///< all pods of the namespace
  Budgets budgets_;
  std::set<const kube::Allowance*> wrong_;
  NameSet unprotected_;  ///< roles
  Conditions found_;
};

}  // namespace

Conditions budget_conditions(const State& state, const Question& question) {
  return BudgetReview(state, question.rest != nullptr && !question.rest->steps.empty()).run();
}

}  // namespace ballast::judge
