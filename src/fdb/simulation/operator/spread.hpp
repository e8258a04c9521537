// SPDX-License-Identifier: BSD-2-Clause
// Spreading processes over zones and logical fault domains.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/result.hpp"
#include "fdb/model/cluster.hpp"
#include "fdb/model/condition.hpp"
#include "fdb/model/process_class.hpp"

namespace ballast::fdb {

// Bin packing of one class over logical fault domains: who is replaced, where new groups go. The
// number of replacements is the least that brings every domain between floor(N / D) and ceil(N /
// D).

/// A group of the class that is not marked.
struct PackingMember {
  std::string id;
  int number = 0;
  std::optional<int> domain;  ///< index; nothing: unbound
  bool wants_replacement = false;
  bool is_coordinator = false;
  std::optional<std::int64_t> stored_bytes;
  std::optional<Time> created;
};

enum class PackingReason : std::uint8_t { Dropped, Unbound, OverMaximum, Rebalance };
/// "fault-domain-dropped" and so on.
std::string_view code(PackingReason reason);

struct PackingVictim {
  std::string id;
  PackingReason reason = PackingReason::Dropped;
};

/// Groups to replace so that `wanted` groups fit `domains` domains, in the order in which the rules
/// find them. Precondition: domains >= 1.
std::vector<PackingVictim> packing_victims(const std::vector<PackingMember>& members, int wanted,
                                           int domains);

/// Domains of `count` new groups, each the least full one, lowest index first. `occupied[z]` counts
/// the groups that stay.
std::vector<int> packing_places(std::vector<int> occupied, int count);

/// `storage-0`: the domain's key, which is also the zone ID of its pods.
std::string domain_key(ProcessClass c, int domain);
/// The index in a key of the class's own form; nothing otherwise.
std::optional<int> domain_of_key(ProcessClass c, std::string_view key);

// Bin packing of all classes over logical fault domains: who is replaced and why, domains before
// and after, hosts, and the rounds in which whole domains can be acted on.

struct SpreadOptions {
  int domains = 1;           ///< at least 1
  bool is_required = false;  ///< the anti-affinity: required or preferred
  bool by_class = false;     ///< its scope: pods of the same class only
};

struct SpreadVictim {
  std::string id;
  std::string from;  ///< key of its domain; empty: unbound
  PackingReason reason = PackingReason::Dropped;
  std::optional<std::int64_t> stored_bytes;
};

struct SpreadNewcomer {
  std::string id;  ///< by the lowest free number
  std::string to;  ///< key of its domain
};

/// A host that holds pods of a second domain; the pods to move are those of the domain that has
/// fewer there.
struct SharedHost {
  std::string host;
  std::string with;                 ///< key of the domain that keeps the host
  std::vector<std::string> groups;  ///< on that host, of this domain
};

struct SpreadDomain {
  std::string key;
  int before = 0;
  int after = 0;
  std::vector<std::string> groups;  ///< unmarked ones of now, by ID
  std::vector<std::string> hosts;   ///< of these, sorted; empty where no pods are known
  std::vector<SharedHost> shares;   ///< in the order of hosts
};

/// Rounds to act on every pod of a class; nothing: it never ends (mode None) or is not known.
struct SpreadRounds {
  std::optional<int> before;
  std::optional<int> after;
};

struct SpreadClass {
  ProcessClass process_class = ProcessClass::Unset;
  int wanted = 0;
  int minimum = 0;
  int maximum = 0;
  std::vector<SpreadDomain>
      domains;  ///< the wanted ones, then dropped ones that hold groups, by index
  std::vector<std::string> unbound;  ///< groups that are bound to no domain
  std::vector<std::string> marked;   ///< leave anyway and are not counted
  std::vector<SpreadVictim> victims;
  std::vector<SpreadNewcomer> newcomers;
  int shrink = 0;  ///< groups beyond `wanted` that stay after the packing and that a shrink takes
                   ///< from the fullest domains
  bool counts_hosts = false;  ///< rounds before count hosts; else observed fault domains
  SpreadRounds removal;       ///< by removalMode
  SpreadRounds recreation;    ///< by deletionMode

  [[nodiscard]] int present() const;  ///< unmarked groups of now
};

struct SpreadWarning {
  std::string code;
  bool is_danger = false;
  std::string text;
};

struct Spread {
  SpreadOptions options;
  std::string topology_key;
  Mode removal_mode = Mode::Zone;
  Mode deletion_mode = Mode::Zone;
  std::int64_t wait_between_removals_seconds = 60;
  bool hosts_known = false;
  std::vector<SpreadClass> classes;  ///< in class order; only those with groups now or wanted
  std::vector<SpreadWarning> warnings;

  [[nodiscard]] int replacements() const;
  /// Sum over the victims; nothing where one of them is not known.
  [[nodiscard]] std::optional<std::int64_t> bytes() const;
};

/// Preconditions: domains >= 1. Uses the groups and pods of `cluster`, everything else of
/// `desired`.
Spread plan_spread(const Cluster& cluster, const ClusterSpec& desired,
                   const SpreadOptions& options);

/// Why the domains cannot be had (fewer than 1 or than the redundancy mode needs; a key that
/// defines the zone itself); empty: they can.
std::string spread_refusal(const ClusterSpec& desired, int domains);

// The operator's choice of a spread-out subset of processes, for survivors of a shrink and for
// coordinators.

struct Candidate {
  std::string id;
  std::string zone;
  std::string data_center;
  std::string data_hall;
  int priority = 0;
  std::size_t group = 0;  ///< the caller's own
};

/// At most so many of one value; nothing: no limit but the count itself.
struct HardLimits {
  std::optional<int> zone;
  std::optional<int> data_center;
  std::optional<int> data_hall;
};

struct ChooseRules {
  bool uses_data_hall = false;
  std::string primary_data_center;  ///< sorted first where it is not empty
  HardLimits limits;
};

/// Positions in `candidates` in the order in which they were taken. Error: "Could only select k
/// processes, but n are required".
Result<std::vector<std::size_t>> choose(const std::vector<Candidate>& candidates, int count,
                                        const ChooseRules& rules);

// What plan_spread is made of.

/// The logical domain that the pod's label or else the status names; nothing: unbound.
std::optional<int> bound_domain(const ProcessGroup& group);
/// `domain`: the logical domain that the group is bound to.
PackingMember packing_member(const ProcessGroup& group, std::optional<int> domain);
/// Node of a pod that was given; empty where there is none.
const std::string& host_of(const ProcessGroup& group);

/// Counts rounds before (hosts, or observed fault domains where no pods were given) and after.
/// `groups`: the unmarked ones of the class.
void add_rounds(SpreadClass& row, const std::vector<const ProcessGroup*>& groups,
                const Automation& automation, bool pods_given);
/// Finds hosts of two domains and says whose pods should move.
void add_shared_hosts(Spread& spread, const Cluster& cluster);
/// Says so if there are too few domains to survive the loss of one; empty otherwise.
std::string domain_shortage(const Redundancy& redundancy, int domains);
void add_warnings(Spread& spread, const Cluster& cluster, const ClusterSpec& desired);

}  // namespace ballast::fdb
