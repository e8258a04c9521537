// SPDX-License-Identifier: BSD-2-Clause
// The edits that `htidb plan --goal` tries. operators/engine/goal.hpp explains the search.
#include "operators/engine/goal.hpp"

#include <algorithm>

#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "tidb/backend/load.hpp"
#include "tidb/checks/drain.hpp"
#include "tidb/checks/remedies.hpp"
#include "tidb/checks/replay.hpp"
#include "tidb/checks/resilience.hpp"
#include "tidb/checks/survival.hpp"
#include "tidb/engine/questions.hpp"
#include "tidb/simulation/pd/assessment.hpp"
#include "tidb/simulation/pd/store_labels.hpp"
#include "tidb/simulation/v1/engine.hpp"

namespace ballast::tidb {
namespace {

using operators::GoalChoice;
using operators::Ladder;

/// Whether the template leaves the scheduler no choice that would crowd one zone.
bool decides_zones(const SetSpec& set) {
  const auto is_zone = [](const std::string& key) { return is_short_for("zone", key); };
  if (!set.spread.empty() || !pinned_value(set, node_keys_of("zone")).empty()) return true;
  const kube::PodPointer& pod = set.placement.pod;
  return pod &&
         (std::ranges::any_of(pod->spread,
                              [&](const auto& one) { return is_zone(one.term.topology_key); }) ||
          std::ranges::any_of(pod->anti_affinity, is_zone, &kube::PodTerm::topology_key));
}

/// Whether every store can take any data. How far that can grow then does not depend on where it
/// is.
bool is_one_pool(const Input& input, const StoreChanges& tikv) {
  const auto& rules = tikv.rules.sets;
  if (!tikv.has_sizes || has_unseen_peers(input, Component::Tikv) || rules.size() != 1 ||
      rules[0].size() != 1)
    return false;

  const auto is_up = [](const StoreLoad& store) { return store.state == StoreState::Up; };
  return rules[0][0].constraints.empty() && std::ssize(tikv.stores) >= rules[0][0].count &&
         std::ranges::all_of(tikv.stores, is_up);
}

/// The edits of one component. The ladders keep copies of it, and the input must outlive them.
class ComponentEdits {
 public:
  ComponentEdits(const Input& input, const operators::Goal& goal, Component component,
                 std::vector<std::string> zones)
      : input_(input),
        goal_(goal),
        component_(component),
        zones_(std::move(zones)),
        sets_(filtered(
            input.desired.of(component), [](const SetSpec& one) { return one.replicas > 0; },
            [](const SetSpec& one) { return &one; })) {}

  [[nodiscard]] std::vector<Ladder> ladders() const {
    if (sets_.empty()) return {};
    if (row_of(component_).holds_regions()) return store_ladders();
    return row_of(component_).is_member() ? member_ladders() : server_ladders();
  }

 private:
  static constexpr std::int64_t kMostServers = 12;
  static constexpr std::int64_t kMostMembers = 7;

  [[nodiscard]] bool has_groups() const { return input_.desired.form == Form::Groups; }
  [[nodiscard]] std::int64_t pods() const { return total_replicas(input_.desired.of(component_)); }

  /// To survive a zone must not depend on the scheduler's luck.
  [[nodiscard]] bool may_scale() const { return !goal_.survives_zone || has_zone_rules(); }

  [[nodiscard]] bool has_zone_rules() const {
    return std::ranges::all_of(sets_, [](const SetSpec* one) { return decides_zones(*one); });
  }

  [[nodiscard]] bool may_pin() const {
    return (has_groups() || adds_tidb_cluster(input_.desired)) && zones_.size() > 1 &&
           !contains(zones_, "");
  }

  template <class T>
  [[nodiscard]] std::string assignment(const SetSpec& set, const std::string& key,
                                       const T& value) const {
    return fmt::format("{}={}", set_key(input_.desired, component_, set.name, key), value);
  }

  /// Each pod goes to the set that has the fewest.
  [[nodiscard]] GoalChoice scaled_sets(std::int64_t more) const {
    auto replicas = mapped(sets_, [](const SetSpec* one) { return one->replicas; });
    for (std::int64_t i = 0; i < more; ++i) ++*std::ranges::min_element(replicas);
    GoalChoice choice{.pods = more};
    std::vector<std::string> zone_rules;
    std::vector<std::string> host_rules;
    for (std::size_t i = 0; i < sets_.size(); ++i) {
      const SetSpec& set = *sets_[i];
      if (replicas[i] == set.replicas) continue;
      choice.set.push_back(assignment(set, "replicas", replicas[i]));
      if (zones_.size() > 1 && !goal_.survives_zone && !decides_zones(set))
        zone_rules.push_back(spread_rule(input_.desired, set, kube::kZoneLabel));
      add_host_rule(set, set_key(input_.desired, component_, set.name, pod_prefix()), host_rules);
    }
    if (zone_rules.empty() && host_rules.empty()) return choice;

    // Operator v1 adds pods before it changes the template, so only new sets can have new rules.
    if (has_groups() || sets_.front()->claim_templates.empty()) {
      choice.offer_rules(zone_rules);
      choice.offer_rules(host_rules);
    } else if (may_pin()) {
      const GoalChoice pinned = pinned_sets(more, 0);
      choice.spread_sets = {pinned.set};
      append_all(choice.spread_sets, pinned.spread_sets);
    }
    return choice;
  }

  [[nodiscard]] const char* pod_prefix() const {
    return has_groups() ? "template.spec.overlay.pod.spec." : "";
  }

  /// Keeps the pods of all sets on different hosts, unless `model` has such rules of its own.
  void add_host_rule(const SetSpec& model, const std::string& path,
                     std::vector<std::string>& rules) const {
    if (!model.placement.anti_affinity.empty()) return;
    rules.push_back(
        fmt::format("{}affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution="
                    "[{{topologyKey: {}, labelSelector: {{matchLabels: {{{}/component: {}}}}}}}]",
                    path, kube::kHostLabel, has_groups() ? "pingcap.com" : "app.kubernetes.io",
                    name_of(component_)));
  }

  /// Each pod goes to a new set in the zone that has the fewest. The first set loses `fewer` pods.
  [[nodiscard]] GoalChoice pinned_sets(std::int64_t more, std::int64_t fewer) const {
    std::map<std::string, std::int64_t> counts;
    for (const LiveSet& set : input_.live.of(component_)) {
      for (const LivePod& pod : set.pods) {
        const Machine* node = find_by(input_.live.nodes, pod.node, &Machine::name);
        const bool leaves = set.name == sets_.front()->name && pod.ordinal >= set.replicas - fewer;
        if (node != nullptr && !leaves) ++counts[kube::availability_zone(node->labels)];
      }
    }
    std::map<std::string, std::int64_t> added;
    for (std::int64_t i = 0; i < more; ++i)
      ++added[std::ranges::min(
          zones_, {}, [&](const auto& zone) { return counts[zone] + lookup(added, zone); })];
    GoalChoice choice{.pods = more};
    std::vector<std::string> rules;
    for (const auto& [zone, replicas] : added) {
      const std::string name = set_name_in(zone);
      const std::string start = has_groups()
                                    ? fmt::format("{}/{}", row_of(component_).group_kind, name)
                                    : fmt::format("{}.{}", name, name_of(component_));
      choice.set.push_back(fmt::format("+{}.replicas={}", start, replicas));
      choice.set.push_back(
          fmt::format("{}.{}nodeSelector.{}={}", start, pod_prefix(), kube::kZoneLabel, zone));
      add_host_rule(*sets_.front(), start + "." + pod_prefix(), rules);
    }
    if (fewer > 0)
      choice.set.push_back(assignment(*sets_.front(), "replicas", sets_.front()->replicas - fewer));
    choice.offer_rules(rules);
    return choice;
  }

  [[nodiscard]] std::string set_name_in(std::string zone) const {
    for (char& c : zone)
      c = std::isalnum(static_cast<unsigned char>(c)) == 0 ? '-'
                                                           : static_cast<char>(std::tolower(c));
    // A name that ends in a number after the component would be that of a pod.
    std::string name = fmt::format("{}-{}-{}", input_.desired.name, zone, name_of(component_));
    while (input_.desired.find(component_, name) != nullptr) name += "-more";
    return name;
  }

  [[nodiscard]] std::vector<Ladder> server_ladders() const {
    GoalChoice spread;
    for (const SetSpec* set : sets_) {
      if (!goal_.survives_zone || decides_zones(*set)) continue;
      spread.set.push_back(spread_rule(input_.desired, *set, kube::kZoneLabel));
    }
    return {{kMostServers, [*this, spread](std::int64_t more) {
               GoalChoice choice = scaled_sets(more);
               choice.add(spread);
               return choice;
             }}};
  }

  /// Only odd numbers of members are tried, because one more adds no tolerance.
  [[nodiscard]] std::vector<Ladder> member_ladders() const {
    const std::int64_t first = 1 - pods() % 2;
    const std::int64_t top = std::max<std::int64_t>(0, (kMostMembers - pods()) / 2);
    std::vector<Ladder> all;
    if (may_scale())
      all.push_back({top, [*this, first](std::int64_t n) { return scaled_sets(first + 2 * n); }});
    for (std::int64_t fewer = 0;
         may_pin() && fewer < std::min(kMostMembers, sets_.front()->replicas); ++fewer)
      all.push_back({top, [*this, first, fewer](std::int64_t n) {
                       return pinned_sets(first + fewer + 2 * n, fewer);
                     }});
    return all;
  }

  /// PD copies its replication settings only to the default rule, so other rules get no advice.
  [[nodiscard]] std::vector<GoalChoice> replication_choices() const {
    const StoreChanges stores = tikv_stores(input_, input_.live);
    std::vector<GoalChoice> choices(1);
    if (stores.rules.sets.size() != 1 || stores.rules.sets[0].size() != 1) return choices;
    const PlacementRule& rule = stores.rules.sets[0][0];
    if (!rule.name.empty() && rule.name != "pd/default") return choices;
    const std::int64_t failures = std::max<std::int64_t>(goal_.hosts, goal_.survives_zone ? 1 : 0);
    if (rule.count <= 2 * failures)
      choices[0].settings["max-replicas"] = std::to_string(2 * failures + 1);
    if (failures > 0 && !stores.labels.empty() && rule.location_labels != stores.labels) {
      choices.push_back(choices[0]);
      choices[0].settings["location-labels"] = join(stores.labels, ",");
    }
    return choices;
  }

  [[nodiscard]] GoalChoice larger_volumes(std::int64_t tenths) const {
    std::string key =
        input_.desired.form == Form::Values ? "resources.requests.storage" : "requests.storage";
    if (has_groups()) key = "template.spec.volumes[data].storage";
    GoalChoice choice;
    for (const SetSpec* set : sets_) {
      if (tenths > 0)
        choice.set.push_back(
            assignment(*set, key, operators::grown_volume(set->storage_bytes.value_or(0), tenths)));
    }
    return choice;
  }

  /// A lower bound on the disk space that the goal needs in addition, in volumes. It assumes that
  /// the data spreads evenly, and that no host fails. It is 0 unless all stores share the data.
  [[nodiscard]] double least_volumes(std::int64_t volume_bytes) const {
    const StoreChanges tikv = tikv_stores(input_, input_.live);
    if (component_ != Component::Tikv || !is_one_pool(input_, tikv)) return 0;

    // A grown volume is rounded up to whole GiB, and a store on a shared disk reports all of that.
    const auto largest = static_cast<double>(volume_bytes + (std::int64_t{1} << 30));
    const auto is_larger = [&](const StoreLoad& store) { return store.capacity_bytes > largest; };
    if (std::ranges::any_of(tikv.stores, is_larger)) return 0;

    // This share of a volume is taken for TiKV's placeholder file, so less of a larger one is data.
    constexpr double kPlaceholderShare = 0.01;
    const double used = sum_of(tikv.stores, &StoreLoad::data_bytes) +
                        kPlaceholderShare * sum_of(tikv.stores, &StoreLoad::capacity_bytes);
    const double capacity =
        goal_.growth * used / (tikv.low_space_ratio + goal_.growth * kPlaceholderShare);
    return capacity / largest - static_cast<double>(pods());
  }

  [[nodiscard]] std::vector<Ladder> store_ladders() const {
    const auto volume = std::ranges::max(
        mapped(sets_, [](const SetSpec* one) { return one->storage_bytes.value_or(0); }));
    std::vector<Ladder> all;
    for (const GoalChoice& replication : replication_choices()) {
      for (const bool pins : {false, true}) {
        if (pins ? !may_pin() : !may_scale() && may_pin()) continue;
        const auto choice = [*this, replication, pins](std::int64_t more, std::int64_t tenths) {
          // A new set is a copy, so the size must be assigned first.
          GoalChoice one = larger_volumes(tenths);
          one.add(pins ? pinned_sets(more, 0) : scaled_sets(more));
          one.add(replication);
          return one;
        };
        append_all(all, storage_ladders(goal_, pods(), volume, choice));
      }
    }

    const double least = least_volumes(volume);
    for (Ladder& ladder : all) ladder.least_volumes = least;
    return all;
  }

  const Input& input_;
  operators::Goal goal_;
  Component component_;
  std::vector<std::string> zones_;
  std::vector<const SetSpec*> sets_;  ///< those that have pods
};

/// The stores once PD has placed the replicas as its new settings demand.
void apply_replication(const std::map<std::string, std::string>& settings, StoreChanges& stores) {
  if (settings.empty() || stores.stores.empty() || stores.rules.sets.empty() ||
      stores.rules.sets[0].empty())
    return;
  PlacementRule& rule = stores.rules.sets.at(0).at(0);
  if (settings.contains("location-labels")) rule.location_labels = stores.labels;
  const std::int64_t before = rule.count;
  rule.count = parse_number<std::int64_t>(lookup(settings, "max-replicas")).value_or(before);
  stores.has_counts = false;
  for (StoreLoad& store : stores.stores) {
    const double more =
        store.data_bytes * static_cast<double>(rule.count - before) / static_cast<double>(before);
    store.data_bytes += more;
    store.available_bytes -= more;
    store.weight = store.state == StoreState::Up ? 1 : 0;
  }
}

engine::OrErrors<Loaded> with_new_nodes(engine::OrErrors<Loaded> loaded,
                                        const kube::SchedulingState& added) {
  if (!loaded) return loaded;
  append_all(loaded->live.nodes, added.nodes);
  for (const kube::PersistentVolume& volume : added.volumes) {
    const Machine* node = find_where(
        added.nodes, [&](const Machine& one) { return selects(volume.node_terms, one); });
    if (node != nullptr)
      loaded->live.volumes.push_back(
          {volume.name, node->name, volume.storage_class, volume.bytes, true, ""});
  }
  return loaded;
}

operators::GoalTrial tidb_trial(const LoadedCluster& cluster, const operators::Goal& goal,
                                const GoalChoice& choice, const kube::SchedulingState& added,
                                std::uint64_t strategy) {
  operators::Selection selection = cluster.selection;
  append_all(selection.sets, choice.set);
  const auto loaded =
      with_new_nodes(load_edit(cluster.inputs, selection, cluster.options, cluster.loaded), added);
  if (!loaded) return {};

  const auto input = std::make_shared<Input>(cluster.input_of(*loaded));
  input->options.allow_unsafe = false;
  input->options.wants_advice = false;
  input->options.scheduler_strategy = strategy;
  operators::GoalTrial trial;
  trial.plan = [input] {
    const Outcome outcome = plan_cluster(*input);
    return plan_of(*input, outcome, replay(*input, outcome).weakest, Value::map());
  };
  const Outcome outcome = plan_steps(*input);
  if (const Line* block = outcome.first_block()) {
    trial.lacks_nodes = block->code == "U-CAPACITY";
    return trial;
  }

  trial.other_placements = [input, scheduler = outcome.scheduler] {
    return other_placements(*input, scheduler.get());
  };

  const auto resilience_after = [&](bool may_settle) {
    Outcome steps;
    steps.steps = outcome.steps;
    Input after = after_steps(*input, steps, outcome.steps.size());
    move_data(*input, outcome.steps, outcome.steps.size(), after.live, may_settle);
    for (const Line& line : outcome.steps) move_restarted_pod(line, after.live);
    StoreChanges stores = tikv_stores(after, after.live);
    apply_replication(choice.settings, stores);
    return component_resilience(after, stores);
  };
  // Balancing is expensive, and cannot help a pool that is too small.
  if (choice.pods > 0 && choice.volumes > 0 &&
      is_one_pool(*input, tikv_stores(*input, input->live))) {
    trial.components = resilience_after(false);
    if (weakest_of(trial.components).growth_factor().value_or(goal.growth) < goal.growth)
      return trial;
  }
  trial.components = resilience_after(true);
  return trial;
}

}  // namespace

engine::Answer respond(LoadedCluster cluster, const engine::Goal& goal) {
  const Input input = cluster.input();
  operators::GoalSpace space{resilience_of(input), scheduling_objects(input.live),
                             mapped(all_pods(input.live, Component::Tikv), &LivePod::node)};
  space.ladders = [&](const std::vector<std::string>& zones) {
    return mapped(kServingComponents,
                  [&](Component one) { return ComponentEdits(input, goal, one, zones).ladders(); });
  };
  space.simulate = [&](const GoalChoice& choice, const kube::SchedulingState& added,
                       std::uint64_t strategy) {
    return tidb_trial(cluster, goal, choice, added, strategy);
  };
  space.spread_rules = mapped(kServingComponents, [&](Component component) {
    return filtered(
        input.desired.of(component), std::not_fn(decides_zones),
        [&](const SetSpec& set) { return spread_rule(input.desired, set, kube::kZoneLabel); });
  });
  space.setting_command = pdctl(input, "config set");
  space.limits = "the search changes no placement rule, and no node selector of a running set";

  const plan::Plan* saved = cluster.request.saved;
  const auto found = saved != nullptr ? confirm_goal(goal, space, *saved)
                                      : search_goal(goal, space, *cluster.request.budget);
  if (!found) return engine::rejection({"E015", "--goal", found.error().message});

  // The request of a saved plan has these assignments already.
  if (saved == nullptr) append_all(cluster.selection.sets, found->edit.set);
  auto edited =
      with_new_nodes(load_inputs(cluster.inputs, cluster.selection, cluster.options), found->added);
  if (!edited) return std::unexpected(edited.error());
  cluster.loaded = std::move(*edited);
  engine::Answer response = respond(cluster, engine::Edit());
  if (response) found->add_to(response->plan.value());
  return response;
}

}  // namespace ballast::tidb
