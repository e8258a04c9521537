// SPDX-License-Identifier: BSD-2-Clause
// What PD reports about its own scheduling, and which placement rules apply to which Regions.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "doc/tree.hpp"
#include "kube/objects.hpp"
#include "kube/scheduling_state.hpp"
#include "tidb/model/spec.hpp"

namespace ballast::operators {
struct ObjectHealth;
}

namespace ballast::tidb {

/// Seconds since 1970-01-01T00:00:00Z.
using Time = std::int64_t;

enum class StoreState : std::uint8_t { Up, Disconnected, Down, Offline, Tombstone };
std::string_view name_of(StoreState state);
std::optional<StoreState> store_state_named(std::string_view name);

/// A TiKV store as PD knows it. `id` 0: assumed, not known.
struct Store {
  std::uint64_t id = 0;
  std::string pod;
  StoreState state = StoreState::Up;
  bool tiflash = false;
  bool peer = false;       // of another TidbCluster
  bool in_status = false;  // the operator's status tells of it
  std::optional<Time> since;
  std::optional<std::int64_t> leaders;
  std::optional<std::int64_t> leaders_before;  // before the restart that goes on
  std::optional<std::int64_t> regions;
  std::optional<std::int64_t> used_bytes;
  std::optional<std::int64_t> capacity_bytes;
  std::optional<std::int64_t> available_bytes;
  std::map<std::string, std::string> labels;
  std::string host{};                        // from its address; empty: not known
  std::optional<std::int64_t> region_mib{};  // the size of its Regions before compression
  std::string version{};                     // as PD reports it; empty: not known
  bool is_slow = false;                      // PD reports that it cannot keep up
};

/// PD's location labels down to its isolation level, such as {"region", "zone"}. Empty: no level.
using Isolation = std::vector<std::string>;

/// A PD placement rule: how many replicas must be on stores with certain labels.
struct PlacementRule {
  std::string name;  // "GROUP/ID"
  std::int64_t count = 0;
  std::vector<Requirement> constraints;
  Isolation isolation{};
  std::vector<std::string> location_labels{};
  bool is_voter = true;
  bool may_lead = true;
  std::string group{};
  std::int64_t index = 0;
  bool overrides = false;
  std::string start_key{};  ///< in lower-case hexadecimal, which sorts like the bytes
  std::string end_key{};    ///< exclusive; empty for the end of the key space
};

/// A PD member.
struct Member {
  std::uint64_t id = 0;  // 0: not known
  std::string name;      // the pod's name
  bool healthy = true;
  bool peer = false;  // of another TidbCluster
  std::optional<Time> since;
  std::string pd_name{};  // its name in PD; empty: the pod's name
};

/// A record of the failover module.
struct Failure {
  std::string pod;
  std::uint64_t id = 0;  // member or store
  std::optional<Time> created;
  bool member_deleted = false;
  bool host_down = false;
  bool store_deleted = false;
};

/// Whether operator v1 adds a pod for the record. For PD, v1.6 first deletes the failed member.
bool adds_pod(const Failure& failure, Component component, Profile profile);

struct Claim {
  std::string name;
  std::string uid;
  std::string pod;        // pod-name annotation
  bool deferred = false;  // marked for deletion before the ordinal is used again
  std::string storage_class;
  std::string volume;  // bound volume
  std::optional<std::int64_t> request_bytes;
  bool is_foreign = false;  // of another workload, by its labels or by the pod that mounts it
  std::optional<std::int64_t> capacity_bytes{};
  std::optional<Time> created{};
  std::string modified_class{};    // whose parameters the operator has applied to the disk
  std::optional<Time> modified{};  // when the operator last began to change the volume
};

struct LivePod {
  std::string name;
  std::int64_t ordinal = 0;
  bool updated = true;
  /// Of an older revision whose template is the wished one: where the wish is written, the
  /// StatefulSet takes that revision again, and the pod is up to date without a restart.
  bool has_wished = false;
  bool ready = true;
  bool ready_known = false;
  bool scheduled = true;
  bool healthy = true;  // TiDB member
  bool running = true;  // v2: its pod runs
  bool deleting = false;
  bool marked = false;  // v2: to be deleted when a roll-out is done
  std::optional<Time> created;
  std::optional<Time> ready_since;
  std::optional<Time> not_ready_since;
  std::optional<Time> unhealthy_since;
  std::string waiting_reason;
  std::string node;
  std::string revision;
  std::string image;  // of the component's container; empty: not known
  std::optional<std::uint64_t> store_label;
  std::optional<Time> no_store_since;
  std::optional<Time> evict_begin;
  std::optional<Time> evict_end;
  /// v1.6: a person's annotation evict-leader: `none` or `delete-pod`; empty: there is none. It
  /// goes with the pod.
  std::string asked_eviction;
  std::optional<Time> scale_in_time;      // its removal has begun
  std::optional<std::uint64_t> priority;  // v2: lowest leaves first; none: last
  std::int64_t cpu_milli = 0;
  std::int64_t memory_bytes = 0;
  bool requests_known = false;
  bool is_primary = false;  // v2 TSO
  /// v2: it includes the topology of the instance. None if the pod's spec is not known.
  std::optional<std::map<std::string, std::string>> node_selector{};
  bool was_oom_killed = false;    // the last run of one of its containers
  std::optional<Time> crashed{};  // when one of its containers last stopped and was restarted
  /// The names of its volumes that are PVCs. None if the pod's volumes are not known.
  std::optional<std::vector<std::string>> claim_templates{};
  bool asks_replacement = false;  // it has the annotation replace-volume

  /// It is scheduled, running, Ready and healthy.
  void mark_ready();
};

/// A running StatefulSet.
struct LiveSet {
  Component component{};
  std::string name;
  std::string statefulset;
  std::int64_t replicas = 0;
  std::vector<LivePod> pods;  // ascending ordinals
  std::optional<std::int64_t> partition;
  std::string current_revision;
  std::string update_revision;
  std::optional<std::int64_t> ready_replicas;
  std::optional<std::int64_t> updated_replicas;
  bool generation_pending = false;
  bool rolling_update = true;  // false: OnDelete, or no rollingUpdate
  bool seen = false;           // the StatefulSet was given by --kube
  /// The running template; the fields that --kube does not show come from the current spec.
  SetSpec spec;
  std::vector<Failure> failures;
  bool is_replacing = false;  // its status has volReplaceInProgress

  LivePod* pod(std::int64_t ordinal);
  const LivePod* pod(std::int64_t ordinal) const;
  bool rolling() const;
  /// v1.6: whether a pod that comes now starts on the older template. While a set scales, its
  /// partition is above all of its pods.
  bool gives_old_template() const;
  /// The number of pods that operator v1 adds for the failure records.
  std::int64_t failover_pods(Profile profile) const;
  /// Scales a StatefulSet out by one pod, which may start on the older template.
  LivePod& add_pod(LivePod pod, const SetSpec& desired, Profile profile);
  /// In v1.6, a reconcile that scales also raises the partition above all pods.
  void reset_partition(Profile profile);
};

/// Other pods on the nodes: they only take room.
struct OtherPod {
  std::string name;
  std::string node;
  std::int64_t cpu_milli = 0;
  std::int64_t memory_bytes = 0;
};

struct Volume {
  std::string name;
  std::string node;  // empty: not local
  std::string storage_class;
  std::int64_t bytes = 0;
  bool available = true;
  std::string claim;  // bound to
};

/// What decides whether the operator can modify the volumes of a StorageClass.
struct VolumeClass {
  std::string name;
  std::string provisioner;
  Fields parameters;
  bool is_default = false;
  std::string created;  // of several default classes, the newest applies
};

using kube::Machine;
using kube::Taint;

struct PdScheduling;

/// What runs now.
struct Live {
  bool exists = false;  // false: a new cluster
  std::string ns;
  PerComponent<std::vector<LiveSet>> sets;
  PerComponent<std::string> phase;
  PerComponent<std::optional<bool>> synced;  // status.<c>.synced, unless pd-ctl replaces it
  std::vector<Store> stores;                 // ascending id
  std::vector<Member> members;               // by name
  std::string leader;                        // name of the PD leader; empty: not known
  bool stores_known = false;
  bool members_known = false;
  bool bootstrapped = true;  // TiKV
  std::string failover_uid;
  std::vector<std::string> asked_evictions;  // TiKV pods of status.tikv.evictLeader
  std::vector<Claim> claims;                 // by name
  bool pods_known = false;
  std::map<std::string, std::string> other_phases;  // tiflash, pump, ...
  /// Suspended: it has no StatefulSets, its volumes and the rest of its objects are there.
  PerComponent<bool> suspended{};
  std::optional<std::int64_t> max_replicas;
  std::vector<std::string> location_labels;
  double low_space_ratio = 0.8;
  std::vector<Machine> nodes;
  bool nodes_known = false;
  std::vector<Volume> volumes;
  bool volumes_known = false;
  std::vector<OtherPod> other_pods;
  std::vector<std::string> pods_without_set;
  Time newest = 0;  // newest time in the inputs; 0: none
  std::vector<Remark> remarks;
  /// The scheduling details of the pods, claims and volumes above; may be null.
  std::shared_ptr<const kube::SchedulingState> scheduling;
  bool placement_rules_enabled = false;  // PD's configuration says so
  bool store_labels_known = false;       // the stores come from pd-ctl, not from a status

  std::string tiflash_failover_uid;

  Isolation isolation{};           // of PD's configuration; placement rules have their own
  std::string operator_version{};  // the image tag of the discovery pod; empty: not known
  /// The StorageClasses without allowVolumeExpansion. The empty name stands for the default class.
  std::vector<std::string> fixed_size_classes{};
  /// What the objects report as unfinished or wrong, in addition to the health of pods and stores.
  std::vector<std::string> symptoms{};
  std::string uid{};                  // of the main custom resource; empty: not known
  std::string cluster_id{};           // PD's; empty: not known
  bool replication_known = false;     // PD's configuration or --max-replicas was given
  bool placement_rules_off = false;   // the output of pd-ctl says so
  std::vector<Remark> doubts{};       // warnings about inputs that are outdated or disagree
  std::vector<Remark> assumptions{};  // about what the given inputs lack
  std::shared_ptr<const PdScheduling> pd_scheduling{};  // may be null
  std::string earlier_operator{};  // empty unless the change upgrades it to operator_version
  std::shared_ptr<const operators::ObjectHealth> object_health{};  // may be null
  std::vector<VolumeClass> classes{};                              // empty: not known

  const std::vector<LiveSet>& of(Component c) const { return sets[index_of(c)]; }
  std::vector<LiveSet>& of(Component c) { return sets[index_of(c)]; }
  const std::string& phase_of(Component c) const { return phase[index_of(c)]; }
  std::string& phase_of(Component c) { return phase[index_of(c)]; }
  const std::optional<bool>& synced_of(Component c) const { return synced[index_of(c)]; }
  std::optional<bool>& synced_of(Component c) { return synced[index_of(c)]; }
  const bool& suspended_of(Component c) const { return suspended[index_of(c)]; }
  bool& suspended_of(Component c) { return suspended[index_of(c)]; }
  LiveSet* find(Component component, std::string_view set);
  const LiveSet* find(Component component, std::string_view set) const;
  /// Adds a set without pods that runs `spec`.
  LiveSet& add_set(const SetSpec& spec);
  Store* store_of(std::string_view pod);
  const Store* store_of(std::string_view pod) const;
  /// The TiKV or TiFlash store of the pod; null if the component has no stores.
  Store* store_of(Component component, std::string_view pod);
  const Store* store_of(Component component, std::string_view pod) const;
  /// Adds an Up store for a new pod, and forgets the Tombstones of its predecessors.
  Store& add_store(Component component, const std::string& pod);
  Member* member_of(std::string_view pod);
  const Member* member_of(std::string_view pod) const;
  /// The pod is Ready, its member is healthy, and its store is Up unless it is being removed.
  void mark_healthy(Component component, LivePod& pod);
  /// Adds the claim if there is none of this name.
  Claim& claim_named(const std::string& name);
  /// Of TiKV alone.
  std::int64_t up_stores() const;
  std::int64_t healthy_members() const;
};

/// The sets of all components of a Live or a ClusterSpec, in the order of the component table.
template <class Cluster>
auto all_sets(Cluster& cluster) {
  std::vector<decltype(std::ref(cluster.of(Component{}).front()))> sets;
  for (const Component c : kAllComponents)
    sets.insert(sets.end(), cluster.of(c).begin(), cluster.of(c).end());
  return sets;
}

/// The pods of all sets of a component.
template <class State>
auto all_pods(State& live, Component c) {
  std::vector<decltype(std::ref(live.of(c).front().pods.front()))> pods;
  for (auto& set : live.of(c)) pods.insert(pods.end(), set.pods.begin(), set.pods.end());
  return pods;
}

/// The names of the PVCs that the pods of all sets mount.
std::set<std::string> used_claims(const Live& live);

/// Pod name without its ordinal, and the ordinal; nothing where there is none.
std::optional<std::pair<std::string, std::int64_t>> split_pod_name(std::string_view pod);

using StoreLabels = std::map<std::string, std::string>;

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
  std::vector<PlacementRule> rules;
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
using RuleSet = std::vector<PlacementRule>;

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

/// A pod that is not Ready does not count, because it does not show that its revision works.
inline bool runs_older_revision(const LivePod& pod) { return !pod.updated && pod.ready; }

}  // namespace ballast::tidb
