// SPDX-License-Identifier: BSD-2-Clause
// Operator v2 reconciles all groups concurrently. A group waits for other components only if its
// version changes.
#include "ballast/tidb/search/groups/groups.hpp"
#include "../../model/pd_scheduling.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/find.hpp"
#include "ballast/tidb/search/basis/end_state.hpp"
#include "ballast/tidb/search/basis/versions.hpp"
#include "group_updater.hpp"
#include <algorithm>
#include <limits>
#include <numeric>

namespace ballast::tidb {
namespace {

/// After these blocks, the operator continues with the other groups.
constexpr auto kBlocksOfOneGroup =
    std::to_array<std::string_view>({"B-DELETE-WITH-STORES", "B-GATE", "B-INSTANCE-SYNC"});

class GroupPlanner {
 public:
  explicit GroupPlanner(const Input& input)
      : input_(input), simulation_(input), journal_(simulation_.journal) {}

  Outcome run() {
    review_input();
    // The sets are transitively closed, so sorting by size puts each component after those it waits
    // for.
    auto order = kAllComponents;
    std::ranges::stable_sort(order, {},
                             [](Component c) { return row_of(c).group_upgrades_after.size(); });
    for (const Component c : order) reconcile(c);
    sort_by_pass();
    review_steps();
    warn_totals(input_, journal_);
    warn_downgrades(input_, journal_);
    return simulation_.finish();
  }

 private:
  void review_input() {
    const ClusterSpec& desired = input_.desired;
    journal_.note(
        "N-PARALLEL",
        "groups are reconciled concurrently, and the steps of one phase run at the same time");
    for (const auto* remarks : {&desired.remarks, &input_.live.remarks}) {
      for (const Remark& remark : *remarks) journal_.warn(remark.code, remark.subject, remark.text);
    }
    if (desired.of(Component::Pd).size() > 1 && !input_.options.features.contains("MultiPDGroup")) {
      journal_.warn("W-MULTI-PD-GROUP", desired.name,
                    "more than one PDGroup needs the feature MultiPDGroup");
    }
    if (desired.paused)
      journal_.warn("W-PAUSED", desired.name,
                    "the cluster is paused. The plan shows what happens when it is resumed");
    warn_not_planned(input_, journal_);
    const auto is_down = [](const Store& store) {
      return !store.tiflash && has_failed(store.state);
    };
    if (!std::ranges::all_of(input_.live.members, &Member::healthy) ||
        std::ranges::any_of(input_.live.stores, is_down)) {
      journal_.note("N-NO-FAILOVER",
                    "operator v2 has no failover, so it adds no instance for a failed one");
    }
    add_assumptions(input_, journal_);
  }

  void review_steps() {
    if (contains(journal_.steps, Action::StopPods, &Line::action)) {
      journal_.warn("W-SUSPEND", input_.desired.name,
                    "suspendCompute deletes every pod of the cluster and keeps the volumes. The "
                    "database is unavailable until you resume it");
    }
    const auto depends_on_primary = [&](const Line& step) {
      if (step.action != Action::RestartPod && step.action != Action::ScaleIn) return false;
      const LiveSet* group = input_.live.find(*step.component, step.set);
      return name_of(*step.component) == "tso" && input_.live.pods_known && group != nullptr &&
             group->pods.size() > 1 && std::ranges::none_of(group->pods, &LivePod::is_primary);
    };
    if (std::ranges::any_of(journal_.steps, depends_on_primary)) {
      journal_.assumptions.push_back(
          {"A-TSO-PRIMARY",
           "any TSO instance may be the primary, which the operator takes last (to name it, give "
           "--kube the output of kubectl get tsos -o json)"});
    }
  }

  /// Groups start together. If the existing ones keep too few stores, their scale-in can only
  /// finish once the new groups are up, so those are listed first.
  std::vector<const SetSpec*> in_start_order(const ComponentRules& rules) const {
    std::vector<const SetSpec*> specs;
    std::int64_t kept = 0;
    const auto is_new = [&](const SetSpec* spec) { return rules.initial(spec->name) == nullptr; };
    for (const SetSpec& spec : rules.sets()) {
      specs.push_back(&spec);
      if (!is_new(&spec)) kept += spec.replicas;
    }
    if (rules.row().membership == Membership::TikvStore && kept < input_.max_replicas)
      std::stable_partition(specs.begin(), specs.end(), is_new);
    return specs;
  }

  void reconcile(Component c) {
    ComponentRules& rules = *(rules_[index_of(c)] = make_rules(simulation_, c));
    std::vector<GroupUpdater>& groups = groups_[index_of(c)];
    for (const SetSpec* spec : in_start_order(rules))
      groups.emplace_back(simulation_, rules, spec, rules.initial(spec->name));
    for (const std::string& name : rules.removed_sets())
      groups.emplace_back(simulation_, rules, nullptr, rules.initial(name));
    const Line* block = find_where(journal_.steps, [&](const Line& line) {
      return line.action == Action::Blocked && !contains(kBlocksOfOneGroup, line.code) &&
             rules.row().group_upgrades_after.contains(*line.component);
    });
    journal_.pass = 1;
    const std::string stop_code = block == nullptr ? "" : block->code;
    for (GroupUpdater& group : groups) {
      GroupState& state = group.state();
      journal_.summary.push_back(
          {c, state.spec().name, state.live == nullptr ? 0 : state.live->replicas, state.target()});
      if (stop_code.empty()) {
        group.follow_suspension();
        group.update_services();
        if (!state.done) wait_for_predecessors(state);
      } else if (group.has_work()) {
        journal_.defer({c, state.spec().name}, stop_code);
      }
    }
    if (!stop_code.empty()) return;
    const auto is_done = [](const GroupUpdater& group) { return group.state().done; };
    for (journal_.pass = 1; !std::ranges::all_of(groups, is_done); ++journal_.pass) {
      for (GroupUpdater& group : groups) {
        if (!is_done(group) && group.state().start <= journal_.pass && !group.take_turn()) return;
      }
    }
  }

  /// A version change starts when the predecessors are done. It never starts if one of them stays
  /// at an older version.
  void wait_for_predecessors(GroupState& group) {
    if (input_.desired.no_constraints || !contains(group.fields, "version")) return;
    const ComponentSet predecessors = row_of(group.component).group_upgrades_after;
    for (const Line& step : journal_.steps) {
      if (!is_step(step) || !predecessors.contains(*step.component)) continue;
      group.start = std::max(group.start, step.phase + 1);
      group.follows_others = true;
    }
    const auto desired = parse_version(group.desired->version);
    for (const Component c : kAllComponents) {
      if (!predecessors.contains(c)) continue;
      for (const GroupUpdater& updater : groups_[index_of(c)]) {
        const GroupState& other = updater.state();
        const SetSpec& reached = other.gated ? other.live->spec : other.spec();
        const auto version = parse_version(reached.version);
        const bool is_older = other.desired != nullptr && version && version < desired;
        if (!is_older && !other.gated && !other.stuck) continue;
        journal_.block(
            {group.component, group.spec().name},
            {"B-GATE",
             fmt::format(
                 "{}/{} must be {} first", name_of(c), other.spec().name,
                 is_older ? fmt::format("at {} or newer", group.desired->version) : "up to date"),
             is_older ? fmt::format("it {} at {}", other.gated ? "stays" : "is specified",
                                    reached.version)
                      : "it is blocked"});
        group.gated = group.done = true;
        return;
      }
    }
  }

  /// Interleaves the steps of the components, and renumbers the steps that warnings refer to.
  void sort_by_pass() {
    Outcome& outcome = journal_;
    std::vector<std::size_t> order(outcome.steps.size());
    std::iota(order.begin(), order.end(), std::size_t{0});
    std::ranges::stable_sort(order, {}, [&](std::size_t i) {
      return is_step(outcome.steps[i]) ? outcome.steps[i].phase : std::numeric_limits<int>::max();
    });
    std::vector<Line> sorted;
    std::vector<int> numbers(order.size() + 1);
    for (const std::size_t i : order) {
      sorted.push_back(std::move(outcome.steps[i]));
      numbers[i + 1] = static_cast<int>(sorted.size());
    }
    outcome.steps = std::move(sorted);
    for (plan::Warning& warning : outcome.warnings) {
      for (int& line : warning.steps) {
        if (line < std::ssize(numbers)) line = numbers[static_cast<std::size_t>(line)];
      }
      std::ranges::sort(warning.steps);
    }
  }

  const Input& input_;
  Simulation simulation_;
  Journal& journal_;
  PerComponent<std::unique_ptr<ComponentRules>> rules_;
  PerComponent<std::vector<GroupUpdater>> groups_;
};

}  // namespace

Outcome plan_groups(const Input& input) { return GroupPlanner(input).run(); }

}  // namespace ballast::tidb
