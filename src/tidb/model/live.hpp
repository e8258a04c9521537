// SPDX-License-Identifier: BSD-2-Clause
// What PD reports about its own scheduling, and which placement rules apply to which Regions.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "ballast/core/find.hpp"
#include "ballast/doc/tree.hpp"
#include "ballast/tidb/model/live.hpp"

namespace ballast::tidb {

using StoreLabels = std::map<std::string, std::string>;

/// A placement rule with the fields that decide where it applies.
struct RangedRule : PlacementRule {
  std::vector<std::string> location_labels{};
  bool is_voter = true;
  bool may_lead = true;
  std::string group{};
  std::int64_t index = 0;
  bool overrides = false;
  std::string start_key{};  ///< in lower-case hexadecimal, which sorts like the bytes
  std::string end_key{};    ///< exclusive; empty for the end of the key space
};

struct RuleGroup {
  std::int64_t index = 0;
  bool overrides = false;
};

/// A setting of PD that stops some of its scheduling.
struct StoppingSetting {
  std::string name;
  std::string value;
  std::string default_value;
  bool stops_replicas = false;
  bool stops_leaders = false;
  bool stops_balancer = false;
};

struct BalancerSettings {
  bool has_old_score = false;  ///< region-score-formula-version is not v2
  double high_space_ratio = 0.7;
  double tolerated_regions = 0;  ///< tolerant-size-ratio; with 0, PD chooses it
};

struct PdScheduling {
  std::vector<RangedRule> rules;
  std::map<std::string, RuleGroup> groups;
  bool are_groups_known = false;
  std::map<std::uint64_t, double> add_peer_limits;  ///< new replicas per minute, by store ID
  std::map<std::uint64_t, double> remove_peer_limits;
  std::map<std::uint64_t, double> region_weights;  ///< those that are not 1
  BalancerSettings balancer;
  bool has_balancer = true;  ///< false if the list of the schedulers lacks it
  /// With store-limit-version v2, PD limits snapshots by their duration instead.
  bool has_flow_control = false;
  std::vector<StoppingSetting> stopping_settings;
  /// Whether an evict-leader-scheduler runs; none if the schedulers were not given.
  std::optional<bool> has_evictions;
  std::set<std::uint64_t> evicted_stores;  ///< empty if its configuration was not given
  /// The hosts of the members that were added but never started. They count toward the quorum.
  std::vector<std::string> unstarted_members;
  std::map<std::string, std::int64_t> leader_priorities;  ///< by PD's name of the member
  bool are_settings_known = false;  ///< the section `schedule` of the configuration was given
  bool has_rule_list = false;       ///< false if only single rules or bundles were given
  /// For --write-state: the configuration, and the rules, limits and schedulers, as they were
  /// given.
  doc::Tree config = doc::Tree::map();
  std::vector<doc::Tree> documents;
};

/// The replicas on such a store do not vote.
inline bool has_failed(StoreState state) {
  return state == StoreState::Down || state == StoreState::Disconnected;
}

/// The start of a command that runs pd-ctl inside a pod of PD.
std::vector<std::string> pd_ctl_in_pod(bool uses_tls);

/// Empty values if no output of pd-ctl was given.
const PdScheduling& pd_scheduling_of(const Live& live);

/// Whether an evict-leader-scheduler is known to keep Region leaders away from the store.
bool is_evicted(const Live& live, const Store& store);
/// Also true for a store without leaders, if no input names the stores of such a scheduler.
bool may_be_evicted(const Live& live, const Store& store);

/// Those of PdScheduling that have not become members since.
std::vector<std::string> unstarted_members(const Live& live);

/// 0 unless it was set. PD moves its leadership to the healthy member with the highest priority.
std::int64_t leader_priority(const Live& live, const Member& member);

bool matches(const PlacementRule& rule, const StoreLabels& labels);

/// The rules that apply together to some Regions. Each of their replicas needs its own store.
using RuleSet = std::vector<RangedRule>;

struct EffectiveRules {
  std::vector<RuleSet> sets;  ///< distinct and not empty, in the order of their first keys
  /// The groups that are taken to override others, because their settings were not given.
  std::set<std::string> guessed_groups;
};

/// The rules for the stores of TiKV or of TiFlash. It has no sets if no rules were given.
EffectiveRules effective_rules(const Live& live, bool for_tiflash);

std::int64_t voters_of(const RuleSet& rules);

/// The fewest voters that any Region has: `max_replicas`, unless placement rules were given.
std::int64_t fewest_voters(const Live& live, std::int64_t max_replicas);

/// Whether the output of pd-ctl is the only input. Each pod then stands for a member or a store.
inline bool is_pd_only(const Live& live) {
  return contains(live.assumptions, "A-DATABASE-ONLY", &Remark::code);
}

/// The code of the remark that pd-ctl has printed an outage of PD instead of a response.
inline constexpr const char* kNoPdResponse = "no-pd-response";

}  // namespace ballast::tidb
