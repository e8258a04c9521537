// SPDX-License-Identifier: BSD-2-Clause
// The operator reconciles each TidbCluster, and each v2 group, without looking at the others.
#include <fmt/format.h>

#include "ballast/core/find.hpp"
#include "ballast/core/listed.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/words.hpp"
#include "ballast/tidb/search/basis/end_state.hpp"
#include "ballast/tidb/search/basis/versions.hpp"
#include "checks.hpp"

namespace ballast::tidb {
namespace {

bool restarts(const Outcome& outcome, const LiveSet& set) {
  return std::ranges::any_of(outcome.steps, [&](const Line& line) {
    return line.action == Action::RestartPod && line.component == set.component &&
           line.set == set.name;
  });
}

/// `tolerated` is the number of pods that may be down at once.
void check_overlap(const Input& input, Outcome& outcome, Component c, std::int64_t tolerated,
                   std::string_view effect) {
  const auto sets = filtered(
      input.live.of(c), [&](const LiveSet& set) { return restarts(outcome, set); },
      &LiveSet::statefulset);
  if (std::ssize(sets) <= std::max<std::int64_t>(1, tolerated)) return;
  // No stage can hold back what the operator already has to do.
  const auto is_under_way = [&](const LiveSet& set) {
    const SetSpec* current = input.current ? input.current->find(c, set.name) : nullptr;
    return set.rolling() || (current != nullptr && !restart_fields(set.spec, *current).empty());
  };
  const auto busy = filtered(input.live.of(c), is_under_way, &LiveSet::statefulset);
  const std::string wait =
      busy.empty() ? "" : ", and first wait for the rollout of " + join(busy, ", ");
  add_warning(outcome, "W-RESTART-TOGETHER", std::string(name_of(c)),
              fmt::format("{} restart independently, so {} pods can be down at once and {}. Use "
                          "--stages to change one set at a time{}",
                          join(sets, ", "), sets.size(), effect, wait));
}

/// A TiDB Service selects only the pods of its own TidbCluster or group.
void check_services(const Input& input, Outcome& outcome) {
  const bool is_v1 = input.desired.form == Form::Hetero;
  const std::int64_t total = total_replicas(input.desired.of(Component::Tidb));
  for (const LiveSet& set : input.live.of(Component::Tidb)) {
    const SetSpec* spec = input.desired.find(Component::Tidb, set.name);
    const std::int64_t left = spec == nullptr ? 0 : spec->replicas;
    // If no other set has pods, the margin of TiDB already shows the outage.
    if (total == left || set.pods.empty() || (is_v1 && set.spec.service.empty())) continue;
    if (left > 0 && !(is_v1 && left == 1 && restarts(outcome, set))) continue;
    add_warning(outcome, "W-SERVICE-EMPTY", set.statefulset,
                fmt::format("this Service has no pod {}. Move its clients to another Service first",
                            left == 0 ? "afterwards" : "during the restart"));
  }
}

/// Each TidbCluster has its own version. PD also lists the stores of those that were not given.
void check_versions_left_behind(const Input& input, Outcome& outcome) {
  const SetSpec* upgraded = nullptr;
  for (const LiveSet& set : all_sets(input.live)) {
    const SetSpec* spec = input.desired.find(set.component, set.name);
    // TiProxy has its own version numbers.
    if (spec != nullptr && set.component != Component::Tiproxy && !set.pods.empty() &&
        parse_version(set.spec.version) &&
        parse_version(spec->version) > parse_version(set.spec.version))
      upgraded = spec;
  }
  if (upgraded == nullptr) return;
  std::map<std::string, std::vector<std::string>> by_version;
  const auto compare = [&](const std::string& statefulset, Component c,
                           const std::string& version) {
    const std::string suffix = fmt::format("-{}", name_of(c));
    if (statefulset.ends_with(suffix) && parse_version(version) &&
        parse_version(version) < parse_version(upgraded->version))
      append_once(by_version[version.starts_with('v') ? version : "v" + version],
                  statefulset.substr(0, statefulset.size() - suffix.size()));
  };
  for (const SetSpec& spec : all_sets(input.desired)) {
    if (input.desired.form == Form::Hetero && spec.name != upgraded->name && spec.replicas > 0 &&
        spec.component != Component::Tiproxy)
      compare(spec.statefulset, spec.component, spec.version);
  }
  for (const Store& store : input.live.stores) {
    const Component c = store.tiflash ? Component::Tiflash : Component::Tikv;
    const auto split = split_pod_name(store.pod.substr(0, store.pod.find('.')));
    if (split && store.state != StoreState::Tombstone && input.desired.form != Form::Groups &&
        (store.peer || !contains(input.live.of(c), split->first, &LiveSet::statefulset)))
      compare(split->first, c, store.version);
  }
  for (const auto& [version, names] : by_version) {
    add_warning(
        outcome, "W-VERSION-LEFT-BEHIND", names.front(),
        fmt::format(
            "{} {} on {}, because each TidbCluster has its own version. Upgrade {} to {} next",
            listed(names), of_count(names.size(), "stays", "stay"), version,
            of_count(names.size(), "it", "them"), upgraded->version));
  }
}

}  // namespace

void check_independent_sets(const Input& input, Outcome& outcome) {
  const Form form = input.desired.form;
  check_versions_left_behind(input, outcome);
  if ((form != Form::Hetero && form != Form::Groups) || outcome.made().empty()) return;
  check_services(input, outcome);
  check_overlap(input, outcome, Component::Tikv,
                (fewest_voters(input.live, input.max_replicas) - 1) / 2,
                "Regions can lose their majority");
  // For groups, the simulation itself counts concurrent PD restarts and keeps the upgrade order.
  if (form == Form::Groups) return;
  check_overlap(input, outcome, Component::Pd,
                input.live.healthy_members() - std::ssize(input.live.members) / 2 - 1,
                "PD can lose its quorum");
  const auto upgraded = filtered(all_sets(input.live), [&](const LiveSet& set) {
    const SetSpec* spec = input.desired.find(set.component, set.name);
    return spec != nullptr && spec->version != set.spec.version && !set.pods.empty();
  });
  for (const LiveSet& set : upgraded) {
    for (const LiveSet& first : upgraded) {
      if (first.name != set.name && row_of(set.component).upgrades_after.contains(first.component))
        add_warning(
            outcome, "W-UPGRADE-ORDER", set.statefulset,
            fmt::format("its upgrade does not wait for {}; use --stages", first.statefulset));
    }
  }
}

}  // namespace ballast::tidb
