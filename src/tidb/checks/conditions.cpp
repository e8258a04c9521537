// SPDX-License-Identifier: BSD-2-Clause
#include "tidb/checks/conditions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "tidb/checks/drain.hpp"
#include "tidb/checks/releases.hpp"
#include "tidb/checks/resilience.hpp"
#include "tidb/checks/rules.hpp"
#include "tidb/checks/workloads.hpp"
#include "tidb/model/live.hpp"
#include "tidb/simulation/pd/assessment.hpp"
#include "tidb/simulation/review.hpp"
#include "tidb/simulation/v1/class_lookup.hpp"

namespace ballast::tidb {
namespace {

using judge::Kind;

/// The reader finds this one, because it then replaces the operator's status with PD's answers.
constexpr std::string_view kPdUnreached = "W-PD-UNREACHED";

struct Examined {
  const Input& input;
  const Live& live;
  const ClusterSpec& spec;  ///< the one that the operator works towards
  bool has_work;
  bool is_changing;  ///< the operator has begun to roll or scale a set, and is not done
  StoreChanges tikv = tikv_stores(input, live);
};

bool is_changing_set(const Live& live, const LiveSet& set) {
  const std::string& phase = live.phase_of(set.component);
  return set.rolling() || set.replicas != set.spec.replicas + std::ssize(set.failures) ||
         phase == "Scale" || phase == "Upgrade";
}

bool keeps_pod(const ClusterSpec& cluster, const LiveSet& set, const LivePod& pod) {
  const SetSpec* spec = cluster.find(set.component, set.name);
  if (spec == nullptr) return false;
  // Operator v2 may remove any instance of a group that shrinks.
  if (spec->group) return !pod.marked && !pod.deleting && set.replicas <= spec->replicas;
  return std::ranges::binary_search(ordinals(spec->replicas, spec->slots), pod.ordinal);
}

std::string store_text(const Store& store) {
  return fmt::format("{}store {} ({})", store.tiflash ? "TiFlash " : "", store.id, store.pod);
}

std::string role_of(const Store& store) { return store.tiflash ? "tiflash" : "tikv"; }

judge::Pod judged_pod(const Examined& at, const LiveSet& set, const LivePod& own) {
  const ComponentRow& row = row_of(set.component);
  judge::Pod pod{own.name,
                 own.name,
                 std::string(row.name),
                 own.node,
                 row.is_member() || row.holds_regions(),
                 row.is_store()};
  if (!own.ready || !own.healthy) pod.failure = fmt::format("pod {} is not Ready", own.name);
  pod.is_awaited = own.node.empty() && !own.created && is_changing_set(at.live, set);
  if (const Store* store = at.live.store_of(set.component, own.name)) {
    pod.is_leaving = store->state == StoreState::Tombstone && !keeps_pod(at.spec, set, own);
    pod.is_prepared = is_evicted(at.live, *store) && !set.rolling();
    pod.is_given_up = store->state == StoreState::Down;
    pod.is_dispensable = pod.is_given_up && store->regions == 0;
  }
  for (const std::string& name : set.spec.claim_templates)
    pod.claims.push_back(claim_name(name, own.name));
  return pod;
}

/// If the input has the PVCs of some pods of a set, it has all that exist.
void mark_missing_claims(const Live& live, std::span<judge::Pod> pods) {
  std::set<std::string_view> given;
  for (const Claim& claim : live.claims) given.insert(claim.name);
  for (std::size_t i = 0; !pods.empty() && i < pods.front().claims.size(); ++i) {
    const auto has_it = [&](const judge::Pod& pod) { return given.contains(pod.claims.at(i)); };
    if (std::ranges::none_of(pods, has_it)) continue;
    for (judge::Pod& pod : pods) pod.lacks_claim |= !has_it(pod) && !pod.is_awaited;
  }
}

/// How the operator's status shows that PD does not respond; empty if it does not, or if pd-ctl got
/// a response. The pods of a PD without a leader stay Ready. Operator v1 then keeps the last health
/// of the members, and v2 counts no instance as ready.
std::string_view sign_of_silent_pd(const Examined& at) {
  // The status is the same before the first start, and while the cluster is suspended.
  const bool should_serve =
      !all_pods(at.live, Component::Pd).empty() &&
      std::ranges::any_of(all_pods(at.live, Component::Tikv), &LivePod::ready);
  if (!should_serve || at.live.store_labels_known) return "";
  if (at.live.synced_of(Component::Pd) == false) return "status.pd.synced is false";

  const auto is_silent = [](const LiveSet& set) {
    return set.spec.group && set.ready_replicas == 0;
  };
  if (at.live.members_known || !std::ranges::all_of(at.live.of(Component::Pd), is_silent))
    return "";
  return "no instance of a PDGroup is ready";
}

void find_lost_majorities(const Examined& at, judge::Conditions& found) {
  const Quorum pd = pd_quorum(at.live);
  if (at.live.members_known && pd.voters > 0 && !pd.holds()) {
    found.push_back(
        {.text = fmt::format("PD has no quorum: {} of {} members are down", pd.lost, pd.voters),
         .pods = pd.down,
         .codes = {"no-pd-quorum"}});
  } else if (const Remark* outage = find_by(at.live.remarks, kNoPdResponse, &Remark::code)) {
    found.push_back({.text = outage->text, .codes = {outage->code}});
  } else if (const std::string_view sign = sign_of_silent_pd(at); !sign.empty()) {
    found.push_back({.text = fmt::format("PD does not respond to the operator ({})", sign),
                     .fix = "check with pd-ctl that PD has a leader",
                     .codes = {"no-pd-response"}});
  }
  if (!at.live.stores_known || failed_stores(at.live).empty()) return;
  const Quorum regions = assess(at.live, at.tikv).regions;
  if (regions.holds()) return;
  found.push_back(
      {.text = fmt::format("a Region can have {} of its {} on {}, and then has no "
                           "majority, which new pods do not restore",
                           regions.lost, counted(regions.voters, "voter"), listed(regions.down)),
       .pods = regions.down,
       .codes = {"no-region-majority"}});
}

void find_failed_servers(const Examined& at, judge::Conditions& found) {
  for (const Store& store : at.live.stores) {
    if (has_failed(store.state))
      found.push_back({fmt::format("{} is {}", store_text(store), name_of(store.state)),
                       {store.pod},
                       "",
                       role_of(store),
                       {"store-unhealthy"}});
  }
  for (const Member& member : at.live.members) {
    if (!member.healthy)
      found.push_back({fmt::format("PD member {} is unhealthy", member.name),
                       {member.name},
                       "",
                       "pd",
                       {"member-unhealthy"}});
  }
}

void find_missing_voters(const Examined& at, judge::Conditions& found) {
  PodNames down = terminating_pods(at.live);
  if (const Quorum pd = pd_quorum(at.live, down); pd.lost > 0)
    found.push_back({fmt::format("PD has {} of its {} without {}", pd.voters - pd.lost,
                                 counted(pd.voters, "vote"), listed(pd.down)),
                     pd.down, "", "pd"});
  down.merge(failed_stores(at.live));
  // PD has already replaced the replicas of a failed store that has no Regions.
  const auto lacks_replicas = [&](const Store& store) {
    return !store.tiflash && store.state != StoreState::Tombstone && down.contains(store.pod) &&
           (store.state == StoreState::Up || store.regions != 0);
  };
  if (auto pods = filtered(at.live.stores, lacks_replicas, &Store::pod); !pods.empty()) {
    found.push_back(
        {fmt::format("the replicas on {} are down", listed(pods)), std::move(pods), "", "tikv"});
  } else if (at.live.stores_known && at.live.up_stores() == 0 &&
             std::ranges::any_of(all_pods(at.live, Component::Tikv), &LivePod::ready)) {
    found.push_back({"no TiKV store is Up"});
  }
}

void find_stuck_pods(const Examined& at, judge::Conditions& found) { found = stuck_pods(at.input); }

/// Running pods prove nothing about a ConfigMap that is updated in place.
void find_rejected_settings(const Examined& at, judge::Conditions& found) {
  for (const LiveSet& set : all_sets(at.live)) {
    if (set.spec.config_rollout || set.pods.empty() || !at.live.pods_known) continue;
    const auto settings = settings_in_pod(at.spec, set.spec);
    if (!settings || settings->settings.entries().empty()) continue;
    operators::Configuration defaults = *settings;
    defaults.settings = {};
    for (const operators::SettingFinding& one : operators::compare_settings(defaults, *settings)) {
      if (one.judgement == operators::Judgement::Rejected)
        found.push_back({fmt::format("the pods of {} cannot start again because of {}: {}",
                                     set.statefulset, one.name, one.text),
                         mapped(set.pods, &LivePod::name)});
    }
  }
}

void find_full_stores(const Examined& at, judge::Conditions& found) {
  for (const Store& store : at.live.stores) {
    if (store.state == StoreState::Offline || store.state == StoreState::Tombstone ||
        !store.available_bytes || store.capacity_bytes <= 0)
      continue;
    const double used = 1 - static_cast<double>(*store.available_bytes) /
                                static_cast<double>(store.capacity_bytes.value_or(1));
    if (used <= at.live.low_space_ratio) continue;
    found.push_back({.text = fmt::format("its store is {:.0f}% full", 100 * used),
                     .pods = {store.pod},
                     .fix = store.state == StoreState::Up
                                ? "PD moves no Region to it. Grow its volume, or add stores"
                                : "if it cannot start, grow its volume",
                     .role = role_of(store),
                     .subject = store.pod});
  }
}

/// A store that PD has emptied takes part in no commit.
bool takes_part(const StoreLoad& store) {
  return store.state == StoreState::Up || (store.state == StoreState::Offline && store.weight > 0);
}

void find_unknown_space(const Examined& at, judge::Conditions& found) {
  const auto is_in_doubt = [](const StoreLoad& store) {
    return takes_part(store) && store.space && store.space->may_have_larger_reserve;
  };
  if (const auto pods = filtered(at.tikv.stores, is_in_doubt, &StoreLoad::pod); !pods.empty())
    found.push_back(
        {.text = fmt::format("{} started with a storage.reserve-space that allows writes",
                             listed(pods, 3)),
         .role = "tikv",
         .codes = {"A-STORE-RESERVE"}});
  const auto is_unsized = [](const StoreLoad& store) {
    return takes_part(store) && store.weight > 0 && !store.space;
  };
  // Without any list of stores, the missing evidence says more.
  if (!at.live.stores_known || std::ranges::none_of(at.tikv.stores, is_unsized)) return;
  found.push_back({.text = "the stores have enough free space to accept writes",
                   .role = "tikv",
                   .codes = {at.live.store_labels_known ? "A-STORE-SIZES" : "A-STORE-SPACE"}});
}

/// Stores usually fill up together, so one condition stands for all, with the values of the worst.
template <class Predicate>
void add_space_condition(const Examined& at, Predicate applies, std::string_view effect,
                         judge::Conditions& found) {
  std::vector<std::size_t> stores;
  for (std::size_t i = 0; i < at.tikv.stores.size(); ++i) {
    const StoreLoad& store = at.tikv.stores[i];
    if (takes_part(store) && store.space && std::invoke(applies, *store.space)) stores.push_back(i);
  }
  if (stores.empty()) return;
  std::ranges::stable_sort(
      stores, {}, [&](std::size_t i) { return at.tikv.stores[i].space.value().headroom_bytes(); });
  const auto pods = mapped(stores, [&](std::size_t i) { return at.tikv.stores[i].pod; });
  const StoreSpace& space = at.tikv.stores[stores.front()].space.value();
  const LiveSet* set = at.live.find(Component::Tikv, at.tikv.sets[stores.front()]);
  std::string fix = pods.size() == 1 ? "grow its volume" : "grow the volumes";
  if (set != nullptr && space.settings().limit_bytes > 0)
    fix += fmt::format(" and raise {}", limit_field(set->spec));
  std::string text = fmt::format("{} has {}{}, so {}", pods.front(), space.text(),
                                 set == nullptr ? " by default" : "", effect);
  if (pods.size() > 1)
    text += fmt::format(" (likewise {})", listed(std::vector(pods.begin() + 1, pods.end()), 3));
  found.push_back({std::move(text), pods, std::move(fix), "tikv"});
}

void find_stores_near_threshold(const Examined& at, judge::Conditions& found) {
  const auto is_near = [](const StoreSpace& space) {
    return space.is_near_threshold() && !space.rejects_writes();
  };
  add_space_condition(at, is_near, "a little more data or a restart can stop its writes", found);
}

void find_rejecting_stores(const Examined& at, judge::Conditions& found) {
  add_space_condition(at, &StoreSpace::rejects_writes, "it rejects writes", found);
}

void find_stopped_writes(const Examined& at, judge::Conditions& found) {
  if (std::ranges::none_of(at.tikv.stores, &StoreLoad::rejects_writes)) return;
  const Assessment state = assess(at.live, at.tikv);
  if (state.writes.holds() || !state.regions.holds()) return;
  found.push_back(
      {.text = fmt::format(
           "writes fail, because a Region has up to {} of its {} on full or failed stores",
           state.writes.lost, counted(state.writes.voters, "voter")),
       .role = "tikv"});
}

void find_slow_stores(const Examined& at, judge::Conditions& found) {
  for (const Store& store : at.live.stores) {
    if (store.is_slow && store.state == StoreState::Up)
      found.push_back({store_text(store) + " is slow or busy, so its replicas lag",
                       {store.pod},
                       "wait until it has caught up",
                       role_of(store)});
  }
}

void find_stopped_scheduling(const Examined& at, judge::Conditions& found) {
  for (const StoppingSetting& one : pd_scheduling_of(at.live).stopping_settings) {
    if (one.stops_replicas)
      found.push_back(
          {fmt::format("PD repairs and moves no replica while {} is {}", one.name, one.value),
           {},
           "run: " +
               pdctl(at.input, fmt::format("config set {} {}", one.name, one.default_value))});
  }
}

void find_stopped_balancing(const Examined& at, judge::Conditions& found) {
  if (std::string text = balancer_obstacle(at.input);
      !text.empty() && !are_replicas_stopped(at.input))
    found.push_back({std::move(text)});
  // A rollout evicts the leaders of each store itself.
  if (at.has_work && at.live.phase_of(Component::Tikv) == "Upgrade") return;
  const PdScheduling& pd = pd_scheduling_of(at.live);
  if (pd.has_evictions == true && pd.evicted_stores.empty() && !at.is_changing)
    found.push_back(
        {"an evict-leader-scheduler keeps Region leaders away from some store",
         {},
         "to see which, give the output of pd-ctl scheduler config evict-leader-scheduler"});
  for (const LiveSet& set : at.live.of(Component::Tikv)) {
    for (const LivePod& pod : set.pods) {
      const Store* store = at.live.store_of(pod.name);
      if (set.rolling() || store == nullptr || store->state != StoreState::Up) continue;
      if (is_evicted(at.live, *store)) {
        found.push_back(
            {fmt::format("an evict-leader-scheduler keeps Region leaders away from store {} on {}",
                         store->id, pod.name),
             {pod.name},
             "after the maintenance, run: " +
                 pdctl(at.input,
                       fmt::format("scheduler remove evict-leader-scheduler-{}", store->id))});
      } else if (pod.evict_begin && !pod.scale_in_time) {
        found.push_back(
            {"an unfinished eviction keeps Region leaders off " + pod.name, {pod.name}});
      }
    }
  }
}

void find_stores_without_leaders(const Examined& at, judge::Conditions& found) {
  // With few Regions, or with rules beyond those for TiKV and TiFlash, a store may have no leader.
  const auto has_many = [](const Store& store) { return store.leaders >= 100; };
  if (at.is_changing || pd_scheduling_of(at.live).rules.size() > 2 ||
      std::ranges::none_of(at.live.stores, has_many))
    return;
  for (const Store& store : at.live.stores) {
    if (store.peer || store.tiflash || store.state != StoreState::Up || store.leaders != 0 ||
        store.regions == 0 || is_evicted(at.live, store))
      continue;
    found.push_back({store_text(store) + " has no Region leaders",
                     {store.pod},
                     pd_scheduling_of(at.live).has_evictions
                         ? ""
                         : "look for an evict-leader-scheduler in pd-ctl scheduler show"});
  }
}

void find_kept_offline_stores(const Examined& at, judge::Conditions& found) {
  for (const LiveSet& set : all_sets(at.live)) {
    for (const LivePod& pod : set.pods) {
      const Store* store = at.live.store_of(set.component, pod.name);
      if (store == nullptr || store->state != StoreState::Offline || !keeps_pod(at.spec, set, pod))
        continue;
      if (const auto& asked = at.input.options.by_hand; asked && asked->pods.contains(pod.name))
        continue;
      std::string text = store_text(*store) +
                         (is_pd_only(at.live) ? " is being removed"
                                              : " is Offline, although the spec keeps its pod");
      if (!store->tiflash && at.live.up_stores() < at.input.max_replicas)
        text += fmt::format(", and cannot become Tombstone with {} Up and {} replicas per Region",
                            at.live.up_stores(), at.input.max_replicas);
      found.push_back({std::move(text),
                       {pod.name},
                       "to keep the store, run: " +
                           pdctl(at.input, fmt::format("store cancel-delete {}", store->id))});
    }
  }
}

/// The operator does not know of a drain, and may stop another pod at the same time.
void find_rollouts(const Examined& at, judge::Conditions& found) {
  for (const LiveSet& set : all_sets(at.live)) {
    const SetSpec* spec = at.spec.find(set.component, set.name);
    const bool is_due =
        spec != nullptr && !at.spec.paused && !restart_fields(set.spec, *spec).empty();
    if (!set.rolling() && at.live.phase_of(set.component) != "Upgrade" && !is_due &&
        !set.is_replacing)
      continue;
    const ComponentRow& row = row_of(set.component);
    found.push_back({"the operator is restarting the pods of " + set.statefulset,
                     {},
                     "before a drain, wait until it has finished",
                     row.is_member() || row.holds_regions() ? "" : std::string(row.name)});
  }
}

/// What the operator and Kubernetes report as unfinished. During a change, that is expected.
std::vector<std::string> reported_unfinished(const Examined& at) {
  // The operator does not call a suspended cluster Ready.
  if (!at.input.current || std::ranges::any_of(all_sets(*at.input.current), &SetSpec::suspended))
    return {};
  std::vector<std::string> texts = at.live.symptoms;
  for (const LiveSet& set : all_sets(at.live)) {
    const std::string_view name = name_of(set.component);
    if (!at.live.pods_known && set.ready_replicas.value_or(set.replicas) < set.replicas)
      texts.push_back(fmt::format("{} has {} of {} pods Ready", set.statefulset,
                                  set.ready_replicas.value_or(0), set.replicas));
    if (at.live.synced_of(set.component) == false && set.component == Component::Pd) {
      if (sign_of_silent_pd(at).empty())
        append_once(texts, "the operator cannot reach PD (status.pd.synced is false)");
    } else if (at.live.synced_of(set.component) == false && set.replicas > 0) {
      append_once(texts, fmt::format("status.{}.synced is false", name));
    }
    const std::string& phase = at.live.phase_of(set.component);
    if (phase == "Scale" || phase == "Upgrade")
      append_once(texts, fmt::format("{} is still in the phase {}", name, phase));
  }
  return texts;
}

void find_unfinished_sets(const Examined& at, judge::Conditions& found) {
  const auto add = [&](const char* code, std::string text) {
    found.push_back({.text = std::move(text), .codes = {code, "not-reconciled"}});
  };
  for (const SetSpec& set : all_sets(at.spec)) {
    const std::string label = fmt::format("{}/{}", name_of(set.component), set.name);
    const LiveSet* live = at.live.find(set.component, set.name);
    if (live == nullptr) {
      if (at.live.exists && !set.suspended)
        add("set-not-running",
            fmt::format("{}: StatefulSet {} does not exist", label, set.statefulset));
      continue;
    }
    if (live->replicas != set.replicas &&
        live->replicas != set.replicas + std::ssize(live->failures))
      add("replicas-differ", fmt::format("{}: the spec has {} replicas, but the StatefulSet has {}",
                                         label, set.replicas, live->replicas));
    if (const auto fields = restart_fields(live->spec, set); !fields.empty())
      add("template-differs",
          fmt::format("{}: the running template differs in {}", label, join(fields, ", ")));
    if (live->generation_pending)
      add("status-outdated", label + ": the status is older than the StatefulSet");
  }
  for (std::string& text : at.is_changing ? reported_unfinished(at) : std::vector<std::string>())
    add("W-NOT-SETTLED", std::move(text));
}

void find_coming_troubles(const Examined& at, judge::Conditions& found) {
  const auto problems = store_problems(at.input);
  for (const plan::Warning& one : problems)
    found.push_back({.text = one.text, .codes = {one.code}, .subject = one.subject.name});
  for (const Component component : {Component::Pd, Component::Tikv}) {
    // The problems of the stores cover what their labels show.
    if (row_of(component).holds_regions() && !problems.empty()) continue;
    if (const std::string host = decisive_host(at.input, at.tikv, component); !host.empty())
      found.push_back(
          {.text = fmt::format(
               "the loss of one host can stop the database, and several {} pods share {}",
               name_of(component), host),
           .codes = {"majority-on-host"}});
  }
}

/// PD regularly makes each Offline store without Regions a Tombstone (checkStores in its source).
void find_unburied_stores(const Examined& at, judge::Conditions& found) {
  constexpr std::int64_t kPatienceS = 3600;
  for (const Store& store : at.live.stores) {
    if (store.state != StoreState::Offline || store.regions != 0) continue;
    // Only the status of a TidbCluster dates the state. PD reports just the last heartbeat.
    const bool is_dated = store.in_status && !store.tiflash && store.since;
    if (is_dated && at.input.options.now - store.since.value_or(0) < kPatienceS) continue;
    found.push_back({.text = store_text(store) + " is still Offline, although it has no Regions",
                     .fix = "if that lasts, look for leftover replicas: " +
                            pdctl(at.input, fmt::format("region store {}", store.id))});
  }
}

void find_release_gaps(const Examined& at, judge::Conditions& found) {
  for (const auto& [kind, older, newer] : release_gaps(at.live, at.spec)) {
    if (kind != ReleaseGap::Kind::Existing) continue;
    found.push_back(
        {.text = fmt::format("{} runs {}, an older release series than the {} of {}",
                             older.statefulset, older.before, newer.before, newer.statefulset),
         .fix = "upgrade " + older.statefulset,
         .codes = {"W-VERSION-SKEW"}});
  }
}

void find_unsettled_sets(const Examined& at, judge::Conditions& found) {
  find_unburied_stores(at, found);
  find_release_gaps(at, found);
  if (const Remark* one = find_by(at.live.remarks, kPdUnreached, &Remark::code))
    found.push_back({.text = one->text, .codes = {one->code}});
  for (std::string& text : at.is_changing ? std::vector<std::string>() : reported_unfinished(at))
    found.push_back({std::move(text)});
  for (const LiveSet& set : all_sets(at.live)) {
    const SetSpec* spec = at.spec.find(set.component, set.name);
    if (spec == nullptr || spec->group || set.failures.empty() || set.replicas <= spec->replicas)
      continue;
    found.push_back({fmt::format("{}/{} runs {} pods instead of {} because of {}",
                                 name_of(set.component), set.name, set.replicas, spec->replicas,
                                 counted(set.failures.size(), "failover record")),
                     filtered(
                         set.pods, [&](const auto& pod) { return !keeps_pod(at.spec, set, pod); },
                         &LivePod::name)});
  }
  const auto written = at.input.current ? at.input.current->max_replicas : std::nullopt;
  if (written && at.live.max_replicas && written != at.live.max_replicas &&
      written == at.spec.max_replicas)
    found.push_back(
        {fmt::format("PD keeps {} replicas of each Region, not the {} of the spec, which it read "
                     "only at its first start",
                     *at.live.max_replicas, *written),
         {},
         "use pd-ctl config set"});
}

void find_unmatched_servers(const Live& live, const PodNames& pods, judge::Conditions& found) {
  const auto add = [&](const char* code, std::string text) {
    found.push_back({.text = std::move(text), .codes = {code}});
  };
  PodNames with_store;
  for (const Store& store : live.stores) {
    if (store.tiflash || store.state == StoreState::Tombstone) continue;
    with_store.insert(store.pod);
    if (live.stores_known && !pods.contains(store.pod) && !store.peer)
      add("store-without-pod", store_text(store) + " has no pod");
  }
  for (const LivePod& pod : all_pods(live, Component::Tikv)) {
    if (live.stores_known && !with_store.contains(pod.name))
      add("pod-without-store", fmt::format("pod {} has no store", pod.name));
  }
  if (!live.members_known) return;
  for (const Member& member : live.members) {
    if (!pods.contains(member.name) && !member.peer)
      add("member-without-pod", fmt::format("member {} has no pod", member.name));
  }
  for (const LivePod& pod : all_pods(live, Component::Pd)) {
    if (live.member_of(pod.name) == nullptr)
      add("pod-without-member", fmt::format("pod {} has no member", pod.name));
  }
}

/// Running pods do not need their classes, so nothing else shows this before the next rollout.
void find_missing_classes(const Examined& at, judge::Conditions& found) {
  std::map<std::string, std::vector<std::string>> claims;
  for (const LiveSet& set : at.live.of(Component::Tikv)) {
    for (const LivePod& pod : set.pods) {
      if (const auto missing = missing_claim_class(at.input, set, pod))
        append_once(claims[missing->name], missing->claim);
    }
  }
  for (const auto& [name, own] : claims) {
    const std::string cause =
        name.empty()
            ? fmt::format("no StorageClass is set for {}", listed(own, 3))
            : fmt::format("the StorageClass {} of {} does not exist", name, listed(own, 3));
    found.push_back({.text = cause + ", so the operator cannot restart TiKV",
                     .codes = {"storage-class-missing"}});
  }
}

void find_mismatches(const Examined& at, judge::Conditions& found) {
  const auto note = [&](const std::string& code, std::string text) {
    found.push_back({.text = std::move(text), .codes = {code}});
  };
  PodNames pods;
  for (const LiveSet& set : all_sets(at.live)) {
    for (const LivePod& pod : set.pods) pods.insert(pod.name);
    if (at.spec.find(set.component, set.name) == nullptr)
      note("set-not-specified", fmt::format("{}: StatefulSet {} exists but is not in the spec",
                                            name_of(set.component), set.statefulset));
  }
  for (const std::string& pod : at.live.pods_without_set)
    note("pod-without-set", fmt::format("pod {} belongs to no set", pod));
  find_unmatched_servers(at.live, pods, found);
  find_missing_classes(at, found);
  const std::set<std::string> used = used_claims(at.live);
  for (const Claim& claim : at.live.claims) {
    const bool is_ours = claim.name.contains("-" + at.spec.name + "-");
    if (is_ours && !claim.is_foreign && !used.contains(claim.name))
      note("claim-left-over", fmt::format("PVC {} is left over, {}marked for deletion", claim.name,
                                          claim.deferred ? "" : "not "));
  }
  for (const auto* remarks : {&at.spec.remarks, &at.live.remarks}) {
    for (const Remark& one : *remarks) {
      if (!one.code.starts_with("A-") && one.code != kPdUnreached && one.code != kNoPdResponse)
        note(one.code, one.text);
    }
  }
}

constexpr auto kTidbDetectors = std::to_array<judge::Detector<Examined>>({
    {Kind::Unavailable, find_lost_majorities},
    {Kind::BeyondTolerance, nullptr,
     "PD runs no transaction that could contradict a lost majority"},
    {Kind::ServerFailed, find_failed_servers},
    {Kind::ReplicasMissing, find_missing_voters},
    {Kind::ReplicasUnverified, nullptr, "PD counts the Regions of a store that is down"},
    {Kind::LowTolerance, nullptr,
     "PD reports no tolerance; a zone that is exposed is trouble ahead"},
    {Kind::Healing, nullptr, "PD repairs only the replicas of a store that it lists as failed"},
    {Kind::Maintenance, nullptr, "a store is prepared by the eviction of its leaders"},
    {Kind::PodStuck, find_stuck_pods},
    {Kind::StartFails, find_rejected_settings},
    {Kind::SpaceLow, find_full_stores},
    {Kind::SpaceUnknown, find_unknown_space},
    {Kind::LoadUnknown, nullptr, "no check of an outage depends on the write rate"},
    {Kind::ReserveNear, find_stores_near_threshold},
    {Kind::ServerFull, find_rejecting_stores},
    {Kind::SpaceExhausted, find_stopped_writes},
    {Kind::LogSpaceLow, nullptr, "each store keeps its own Raft log"},
    {Kind::LogTimeShort, nullptr, "a Raft log is truncated even if a peer is down"},
    {Kind::LogsFilling, nullptr, "a Raft log is truncated even if a peer is down"},
    {Kind::ServerLags, find_slow_stores},
    {Kind::RegionLags, nullptr, "all sites replicate synchronously"},
    {Kind::DiskErrors, nullptr, "TiKV stops at an I/O error, so its store fails"},
    {Kind::MovementStopped, find_stopped_scheduling},
    {Kind::BalancingStopped, find_stopped_balancing},
    {Kind::NoLeaders, find_stores_without_leaders},
    {Kind::UnplannedRemoval, find_kept_offline_stores},
    {Kind::RolloutRunning, find_rollouts},
    {Kind::ChangeUnfinished, find_unfinished_sets},
    {Kind::TroubleAhead, find_coming_troubles},
    {Kind::Locked, nullptr, "TiDB has no lock of the whole database"},
    {Kind::BackupLags, nullptr, "a backup is a resource of its own, which htidb does not read"},
    {Kind::Unsettled, find_unsettled_sets},
    {Kind::Mismatch, find_mismatches},
});

std::vector<judge::PeerGroup> peer_groups(const Examined& at) {
  std::vector<judge::PeerGroup> groups;
  for (const ComponentRow& row : kComponentTable) {
    judge::PeerGroup group{fmt::format("{}-{}", at.spec.name, row.name), {std::string(row.name)}};
    if (row.is_member()) {
      group.tolerated = pd_quorum(at.live).spare();
      group.is_partial = std::ranges::any_of(at.live.members, &Member::peer);
    } else if (row.holds_regions()) {
      group.tolerated = (fewest_voters(at.live, at.input.max_replicas) - 1) / 2;
      group.is_partial = std::ranges::any_of(
          at.live.stores, [](const Store& one) { return one.peer && !one.tiflash; });
    } else {
      // Each set of TiDB servers can have a Service of its own.
      const auto is_single = [](const LiveSet& set) {
        return set.component == Component::Tidb && set.pods.size() == 1;
      };
      group.tolerated = std::ranges::any_of(at.live.of(row.component), is_single) ? 0 : 1;
    }
    // With fewer stores than replicas, a Region has a voter on each of them.
    const std::int64_t others = std::ssize(all_pods(at.live, row.component)) - 1;
    group.tolerated = std::min(group.tolerated, row.holds_regions() ? others / 2 : others);
    if (others >= 0) groups.push_back(std::move(group));
  }
  return groups;
}

/// A store that starts empty gets a new ID, and PD rejects it while the old store has its address.
void mark_stores_without_volume(const Live& live, judge::Conditions& conditions) {
  for (judge::Condition& one : conditions) {
    const auto is_its_store = [&](const Store& store) {
      return store.state != StoreState::Tombstone && contains(one.pods, store.pod);
    };
    if (one.kind != Kind::VolumeMissing || std::ranges::none_of(live.stores, is_its_store))
      continue;
    one.prevents_return = true;
    one.fix = "restore the PVC, or remove the store before its pod stops";
  }
}

void add_evidence(const Input& input, judge::State& state) {
  const Live& live = input.live;
  for (const Remark& one : live.doubts) state.doubts.push_back({one.code, one.text});
  for (const auto* remarks : {&live.assumptions, &input.desired.remarks, &live.remarks}) {
    for (const Remark& one : *remarks) {
      if (one.code.starts_with("A-")) state.assumptions.push_back({one.code, one.text});
    }
  }
  if (!live.pods_known) state.assumptions.push_back({"A-PODS", "the pods are Ready"});
  if (!live.members_known && !live.of(Component::Pd).empty())
    state.assumptions.push_back({"A-MEMBERS", "the PD members are healthy"});
  if (!live.stores_known && !live.of(Component::Tikv).empty())
    state.assumptions.push_back({"A-STORES", "the stores are Up"});

  // The groups of operator v2 list neither members nor stores, but count only the healthy ones.
  const auto is_ready = [](const LiveSet& set) {
    return set.spec.group && set.ready_replicas >= set.replicas;
  };
  if (std::ranges::all_of(live.of(Component::Pd), is_ready)) state.vouched_for.insert("A-MEMBERS");
  if (std::ranges::all_of(live.of(Component::Tikv), is_ready)) state.vouched_for.insert("A-STORES");
}

}  // namespace

judge::Diagnosis diagnose(const Input& input, const judge::Question& question, bool has_work,
                          const std::vector<CodedText>& assumptions) {
  const Live& live = input.live;
  // A directory may also hold an edit that nobody has applied, which does not concern a drain.
  const bool is_drain = question.purpose == judge::Purpose::Drain;
  const Examined at{input, live, is_drain && input.current ? *input.current : input.desired,
                    has_work,
                    has_work && std::ranges::any_of(all_sets(live), [&](const LiveSet& set) {
                      return is_changing_set(live, set);
                    })};
  judge::State state{plan::System::Tidb, input.desired.ns.empty() ? live.ns : input.desired.ns,
                     input.options.now};
  for (const LiveSet& set : all_sets(live)) {
    const std::size_t first = state.pods.size();
    const auto workload = running_workload(input, set);
    for (const LivePod& pod : set.pods)
      state.pods.emplace_back(judged_pod(at, set, pod)).workload = workload;
    mark_missing_claims(live, std::span(state.pods).subspan(first));
  }
  for (const std::string& name : live.pods_without_set)
    state.pods.push_back({.id = name, .name = name, .role = "", .is_leaving = true});
  state.groups = peer_groups(at);
  state.has_pods = live.pods_known;
  state.is_database_only = is_pd_only(live);
  state.health = live.object_health;
  state.objects = scheduling_objects(live);
  if (at.spec.paused) state.pause_field = "spec.paused";
  state.has_statefulsets = input.options.profile != Profile::V2;
  add_evidence(input, state);
  append_all(state.assumptions, assumptions);
  // Only a health report asks which evictions the budgets should prevent.
  const bool needs_layout =
      question.purpose == judge::Purpose::Health && !state.objects.budgets.empty();
  const ReplicaLayout layout = layout_of(needs_layout ? at.tikv : StoreChanges{});
  state.survives = [&](const PodNames& down) { return outages_of(live, layout, down).empty(); };
  judge::Diagnosis diagnosis = judge::diagnose_with<kTidbDetectors>(at, state, question);
  mark_stores_without_volume(live, diagnosis.conditions);
  return diagnosis;
}

}  // namespace ballast::tidb
