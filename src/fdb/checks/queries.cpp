// SPDX-License-Identifier: BSD-2-Clause
// The questions besides an edit: `analyze`, `drain` and `fix-addresses`.
#include "fdb/checks/queries.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <limits>
#include <set>
#include <tuple>

#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "fdb/checks/conditions.hpp"
#include "fdb/checks/drain.hpp"
#include "fdb/checks/states.hpp"
#include "fdb/model/names.hpp"
#include "fdb/simulation/database/space.hpp"
#include "fdb/simulation/operator/coordinators.hpp"
#include "fdb/simulation/operator/exclude.hpp"
#include "fdb/simulation/operator/reconcilers.hpp"
#include "fdb/simulation/operator/spread.hpp"
#include "plan/gate.hpp"

namespace ballast::fdb {
namespace {

std::vector<ClassHealth> classes_of(const World& world) {
  PerClass<ClassHealth> all{};
  PerClass<std::set<std::string>> zones;
  for (const Member& group : world.groups) {
    ClassHealth& own = all[index(group.process_class)];
    add_known(own.stored_bytes, group.stored_bytes());
    if (group.is_marked()) {
      ++own.leaving;
      continue;
    }
    ++own.groups;
    own.unhealthy += group.conditions.any() ? 1 : 0;
    if (!group.fault_domain.empty()) zones[index(group.process_class)].insert(group.fault_domain);
  }
  std::vector<ClassHealth> rows;
  for (std::size_t i = 0; i < kClassCount; ++i) {
    ClassHealth& own = all[i];
    own.process_class = class_at(i);
    own.wanted = world.wanted[i];
    own.zones = static_cast<int>(zones[i].size());
    if (own.wanted > 0 || own.groups > 0 || own.leaving > 0) rows.push_back(own);
  }
  return rows;
}

std::vector<RunningExclusion> exclusions_of(const World& world) {
  std::vector<RunningExclusion> list;
  for (const Member& group : world.groups) {
    if (!is_excluded_already(world.db, group) || group.exclusion_skipped) continue;
    RunningExclusion exclusion{group.id, group.is_marked(), false, std::nullopt};
    if (world.db.is_given) {
      exclusion.is_complete = std::ranges::none_of(group.processes, &Process::has_role);
      exclusion.bytes_left =
          exclusion.is_complete ? std::optional<std::int64_t>(0) : group.stored_bytes();
    }
    list.push_back(std::move(exclusion));
  }
  return list;
}

std::vector<TerminatingResource> terminating_of(const World& world) {
  std::vector<TerminatingResource> list;
  const std::int64_t patience = world.spec.automation.ignore_terminating_seconds;
  for (const Member& group : world.groups) {
    const auto since = group.conditions.has(Condition::ResourcesTerminating)
                           ? std::optional(group.conditions.since(Condition::ResourcesTerminating))
                           : std::nullopt;
    const auto add = [&](const char* what, std::optional<Time> from) {
      list.push_back({group.id, what, from, from && world.now - *from > patience});
    };
    if (group.pod && group.pod->terminating_since) add("pod", group.pod->terminating_since);
    if (group.volume && group.volume->is_terminating) add("volume claim", since);
  }
  return list;
}

}  // namespace

Analysis analysis_of(const World& now, const Simulation& rest,
                     const judge::Conditions& conditions) {
  const Database& db = now.snapshot->database;
  const Assessment& state = *rest.world.states.front().assessment;
  Analysis result;
  result.is_known = db.is_given;
  result.is_available = db.is_available;
  result.primary = db.active_primary;
  result.coordinators_total = static_cast<int>(db.coordinators.size());
  result.coordinators_reachable =
      static_cast<int>(std::ranges::count(db.coordinators, true, &CoordinatorState::is_reachable));
  if (db.coordinators_given) result.coordinators = check_coordinators(now).problem;
  for (const Member& group : now.groups) {
    if (!group.is_marked() && group.conditions.any())
      result.unhealthy.push_back(
          group.id + ": " +
          joined(group.conditions.list(), ", ", [](Condition c) { return name(c); }));
  }
  result.classes = classes_of(now);
  result.exclusions = exclusions_of(now);
  result.terminating = terminating_of(now);
  result.maintenance_zone = db.maintenance_zone;
  result.left = remaining_differences(now);
  result.commits = state.commits || is_seen_working(db);
  result.is_readable = state.is_readable || is_seen_working(db);
  result.zone_failures = state.is_readable ? std::max(0, state.zone_failures) : 0;
  if (!unmodelled_mode(db).empty())
    result.zone_failures = std::max(0, db.zone_failures.value_or(0));
  result.replication = state.missing;
  if (state.missing.empty() && db.replicas_remaining == std::vector<int>())
    result.replication = "not known, because the data distributor is starting";
  if (state.missing.empty() && std::ranges::any_of(now.groups, &Member::has_unverified_data))
    result.replication = "not known, because a storage server is down";
  const auto percent = [](double share) { return std::llround(100 * std::clamp(share, 0.0, 1.0)); };
  if (const auto fullest = state.fullest_disk()) result.fullest_disk_percent = percent(*fullest);
  if (state.fullest) result.fullest_storage_percent = percent(*state.fullest);
  result.peak_disk_percent = peak_fill_percent(rest);
  result.unconverted_servers =
      unconverted_servers(live_configuration(now.db, now.spec), workers_of(now));
  for (const TraceStep& step : rest.steps) {
    if (step.action == Action::Blocked) {
      result.blocked.push_back(step.gate + (step.observed.empty() ? "" : ": " + step.observed));
    } else {
      ++result.steps;
    }
  }
  for (const judge::Condition& one : conditions) {
    using judge::Kind;
    if (grade_of(one.kind) < judge::Grade::Progress) continue;
    const bool is_danger = one.kind == Kind::DangerAhead || one.kind == Kind::Unavailable ||
                           one.kind == Kind::BeyondTolerance;
    (is_danger ? result.dangers : result.problems).push_back({one.codes.report, one.clause()});
  }
  return result;
}

Analysis analyse(const Cluster& snapshot, const ClusterSpec& desired, const PlanOptions& options) {
  const Planned rest = make_plan(snapshot, desired, options, snapshot.generation);
  World now = make_world(snapshot, desired, options);
  const judge::Diagnosis diagnosis = diagnose(now, {judge::Purpose::Health}, &rest);
  update_status(now);
  return analysis_of(now, rest.simulation, diagnosis.conditions);
}

namespace {

std::optional<int> step_with(const std::vector<TraceStep>& steps, Action action,
                             const std::string& id) {
  for (std::size_t i = 0; i < steps.size(); ++i) {
    if (action == Action::Exclude && !excludes_servers(steps[i])) continue;
    const auto& targets = steps[i].targets;
    if (steps[i].action == action && contains(targets, id)) return static_cast<int>(i) + 1;
  }
  return std::nullopt;
}

DrainedGroup drained_group(const ProcessGroup& group, const std::vector<TraceStep>& steps) {
  const auto removed = step_with(steps, Action::DeleteResources, group.id);
  auto excluded = step_with(steps, Action::Exclude, group.id);
  // What is excluded once it is gone was not emptied.
  if (removed && excluded && *excluded > *removed) excluded.reset();
  return {group.id,
          group.process_class,
          zone_of_group(group),
          group.stored_bytes(),
          group.is_leaving(),
          excluded,
          removed};
}

}  // namespace

Drain follow_drain(const Cluster& cluster, const ClusterSpec& desired,
                   const std::vector<std::string>& groups, const std::vector<TraceStep>& steps) {
  Drain drain;
  drain.fault_tolerance = desired.redundancy().fault_tolerance;
  for (const std::string& id : groups) {
    if (const ProcessGroup* group = cluster.find(id))
      drain.groups.push_back(drained_group(*group, steps));
  }
  std::ranges::stable_sort(drain.groups, {}, [](const DrainedGroup& group) {
    constexpr int kNever = std::numeric_limits<int>::max();
    return std::tuple(group.removed_at.value_or(kNever), group.excluded_at.value_or(kNever));
  });
  drain.weak_moments = follow_copies(cluster, drain.fault_tolerance, steps).moments;
  return drain;
}

std::vector<std::string> groups_on_node(const Cluster& cluster, std::string_view node) {
  const auto is_there = [&](const ProcessGroup& g) { return !node.empty() && host_of(g) == node; };
  return filtered(cluster.groups, is_there, &ProcessGroup::id);
}

std::vector<std::string> groups_in_zone(const Cluster& cluster, std::string_view zone) {
  const std::set<std::string> ids = zone_members(cluster, zone).groups;
  const auto is_there = [&](const ProcessGroup& group) { return ids.contains(group.id); };
  return filtered(cluster.groups, is_there, &ProcessGroup::id);
}

std::vector<DrainPart> select_groups(const Cluster& cluster, const DrainSelection& selection,
                                     const PlanOptions& options) {
  std::vector<DrainPart> parts;
  for (const std::string& node : selection.nodes)
    parts.push_back({"--node", node, "node " + node, groups_on_node(cluster, node)});
  for (const std::string& zone : selection.zones)
    parts.push_back({"--zone", zone, "zone " + zone, groups_in_zone(cluster, zone)});
  for (const ProcessClass c : selection.classes) {
    const std::string text(name(c));
    const auto is_of_class = [c](const ProcessGroup& group) { return group.process_class == c; };
    parts.push_back({"--class", text, "class " + text,
                     filtered(cluster.groups, is_of_class, &ProcessGroup::id)});
  }
  if (!selection.conditions.empty()) {
    World world = make_world(cluster, cluster.spec, options);
    update_status(world);
    for (const Condition condition : selection.conditions) {
      const std::string text(name(condition));
      const auto has_it = [&](const Member& group) { return group.conditions.has(condition); };
      parts.push_back(
          {"--condition", text, "condition " + text, filtered(world.groups, has_it, &Member::id)});
    }
  }
  for (const auto& [key, value] : selection.node_labels) {
    const auto has_label = [&, key = key, value = value](const ProcessGroup& group) {
      const auto node = cluster.node_labels.find(host_of(group));
      if (node == cluster.node_labels.end()) return false;
      const auto label = node->second.find(key);
      return label != node->second.end() && label->second == value;
    };
    parts.push_back({"--node-label", key + "=" + value, "nodes with " + key + "=" + value,
                     filtered(cluster.groups, has_label, &ProcessGroup::id)});
  }
  return parts;
}

std::vector<std::string> groups_of(const std::vector<DrainPart>& parts) {
  std::set<std::string> ids;
  for (const DrainPart& part : parts) ids.insert(part.groups.begin(), part.groups.end());
  return {ids.begin(), ids.end()};
}

ClusterSpec with_removals(ClusterSpec spec, const std::vector<std::string>& groups) {
  for (const std::string& id : groups) append_once(spec.groups_to_remove, id);
  return spec;
}

namespace {

const ProcessGroup* holder_of(const Cluster& cluster, const std::string& host) {
  return find_where(cluster.groups, [&](const ProcessGroup& group) {
    return contains(group.addresses, host) ||
           (group.pod && contains(group.pod->public_ips, host)) ||
           host == cluster.dns_name(pod_name(cluster.name, group.process_class, group.number),
                                    cluster.spec.routing);
  });
}

/// Where the group is now: what its pod says, else the latest address that the status knows.
std::string host_now(const ProcessGroup& group, const std::string& before) {
  // A DNS name follows its pod.
  if (!contains(group.addresses, before) && !(group.pod && contains(group.pod->public_ips, before)))
    return before;
  if (group.pod && !group.pod->public_ips.empty()) return group.pod->public_ips.front();
  return group.addresses.empty() ? before : group.addresses.back();
}

std::vector<plan::Remedy> steps_for(const Cluster& cluster, const std::string& connection) {
  const std::string kubectl = "kubectl -n " + shell_word(cluster.name_space) + " ";
  const auto patch = [&](const std::string& target, const std::string& document) {
    return fmt::format("{}patch {} --type merge -p {}", kubectl, target, shell_quoted(document));
  };
  const std::string object = "foundationdbcluster " + shell_quoted(cluster.name);
  std::vector<plan::Remedy> steps;
  steps.push_back({"Pause the operator", {}, {patch(object, R"({"spec":{"skip":true}})")}});
  plan::Remedy files{
      "Write the new connection string to each pod and restart its processes", {}, {}};
  const bool is_plain = consists_of(connection, "_:@.,-");
  const std::string command = fmt::format("echo {} > /var/fdb/data/fdb.cluster && pkill fdbserver",
                                          is_plain ? connection : shell_quoted(connection));
  std::string probe;
  for (const ProcessGroup& group : cluster.groups) {
    if (!group.pod || group.pod->phase != Phase::Running) continue;
    files.commands.push_back(fmt::format("{}exec {} -c foundationdb -- sh -c {}", kubectl,
                                         shell_quoted(group.pod->name), shell_quoted(command)));
    if (probe.empty()) {
      probe = fmt::format(
          "{}exec {} -c foundationdb -- fdbcli -C /var/fdb/data/fdb.cluster --timeout 10 --exec "
          "'status minimal' | grep -q 'The database is available'",
          kubectl, shell_quoted(group.pod->name));
    }
  }
  steps.push_back(std::move(files));
  steps.push_back(
      {"Update the ConfigMap, for pods that start later",
       {},
       {patch("configmap " + shell_quoted(config_map_name(cluster.name)),
              fmt::format(R"({{"data":{{"cluster-file":{}}}}})", plan::jq_text(connection)))}});
  steps.push_back({"Update the connection string in the status",
                   {},
                   {patch(object + " --subresource=status",
                          fmt::format(R"({{"status":{{"connectionString":{}}}}})",
                                      plan::jq_text(connection)))}});
  // With no running pod there is nothing to ask, and the operator must stay paused.
  steps.push_back({"Wait until the database is available, and stop after 60 attempts",
                   {},
                   {fmt::format("tries=0; until {}; do tries=$((tries + 1)); [ \"$tries\" -lt 60 ] "
                                "|| {{ echo 'The database is still unavailable; the operator stays "
                                "paused.' >&2; exit 1; }}; sleep 5; done",
                                probe.empty() ? "false" : probe)}});
  steps.push_back({"Resume the operator", {}, {patch(object, R"({"spec":{"skip":null}})")}});
  return steps;
}

}  // namespace

FixedAddresses fix_addresses(const Cluster& cluster) {
  FixedAddresses fixed;
  fixed.before = cluster.status.connection_string;
  fixed.after = fixed.before;
  auto connection = parse_connection_string(fixed.before);
  if (!connection) return fixed;
  for (Address& address : connection->coordinators) {
    FixedCoordinator row{to_string(address), "", to_string(address)};
    if (const ProcessGroup* group = holder_of(cluster, address.host)) {
      row.group = group->id;
      address.host = host_now(*group, address.host);
      row.after = to_string(address);
    }
    fixed.coordinators.push_back(std::move(row));
  }
  fixed.after = to_string(*connection);
  if (fixed.changes() && repair_obstacle(cluster, fixed).empty())
    fixed.steps = steps_for(cluster, fixed.after);
  return fixed;
}

std::string repair_obstacle(const Cluster& cluster, const FixedAddresses& fixed) {
  const Database& db = cluster.database;
  const bool is_known = db.is_given && db.coordinators_given;
  if (is_known && db.quorum_reachable) return "";
  std::vector<std::string> unknown;
  std::vector<std::string> without_pod;
  for (const FixedCoordinator& row : fixed.coordinators) {
    const auto answers = [&](const CoordinatorState& one) {
      return one.is_reachable && to_string(one.address) == row.before;
    };
    if (is_known && std::ranges::any_of(db.coordinators, answers)) continue;
    const ProcessGroup* group = cluster.find(row.group);
    if (group == nullptr) {
      // The other objects of the database repair their own coordinators.
      if (!cluster.spec.shares_database()) unknown.push_back(row.before);
    } else if (!group->pod || group->pod->public_ips.empty()) {
      without_pod.push_back(group->id);
    }
  }
  const std::size_t all = fixed.coordinators.size();
  const std::size_t found = all - unknown.size() - without_pod.size();
  if (found > all / 2) {
    if (fixed.changes() || !is_known) return "";
    return fmt::format(
        "No quorum of the coordinators is reachable, but none of this cluster's has a new address. "
        "Check their processes, the network and the TLS settings{}.",
        cluster.spec.shares_database()
            ? ", and run fix-addresses for the other clusters of the database"
            : "");
  }
  std::string text = fmt::format(
      "Only {} of {} coordinators can be located, and a quorum needs {}.", found, all, all / 2 + 1);
  if (!without_pod.empty())
    text += fmt::format(" First start the pods of {}.", listed(without_pod));
  if (!unknown.empty()) {
    text += fmt::format(
        " No process group has or had the address {}. Find the pods that have coordination-* files "
        "below /var/fdb/data, and put their addresses into the connection string by hand.",
        listed(unknown));
  }
  return text;
}

}  // namespace ballast::fdb
