// SPDX-License-Identifier: BSD-2-Clause
// `status` of the snapshot, today's list form, the map form of the design, and the six older
// fields.
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "doc/access.hpp"
#include "fdb/backend/readers.hpp"
#include "fdb/model/counts.hpp"
#include "fdb/model/names.hpp"
#include "kube/object.hpp"

namespace ballast::fdb {
namespace {

using doc::Tree;

std::optional<Time> read_time(const Tree& node, const MapReader& reader, std::string_view key) {
  if (const auto seconds = node.as_int()) return *seconds;
  const auto parsed = node.is_scalar() ? kube::parse_time(node.text()) : std::nullopt;
  if (!parsed)
    reader.complain("F015", node, key,
                    quoted(node.text()) + ": expected a time (RFC 3339 or Unix seconds)");
  return parsed;
}

void read_conditions(MapReader& reader, ProcessGroup& group) {
  constexpr std::string_view kKey = "processGroupConditions";
  if (const Tree* list = reader.raw(kKey); list != nullptr && !list->is_list())
    reader.reject("F004", kKey, "expected a list of conditions");
  for (const MapReader& item : reader.children(kKey)) {
    const Tree* type = item.find("type");
    if (type == nullptr) type = item.find("condition");
    const Tree* when = item.find("timestamp");
    if (type == nullptr) {
      reader.complain("F004", *item.node(), kKey, "a condition without a type");
      continue;
    }
    const auto condition = parse_condition(type->text());
    if (!condition) {
      reader.complain("F009", *type, kKey,
                      quoted(type->text()) + ": expected a condition of a process group");
      continue;
    }
    const auto time = when == nullptr ? std::nullopt : read_time(*when, reader, kKey);
    group.conditions.set(*condition, time.value_or(0));
  }
}

void read_group(MapReader reader, ProcessGroup& group, Time now) {
  reader.texts("addresses", group.addresses);
  std::erase(group.addresses, std::string());
  for (const std::string& address : group.addresses) {
    if (is_address_text(address)) continue;
    reader.reject("F004", "addresses", quoted(address) + ": expected an address");
  }
  reader.text("faultDomain", group.fault_domain);
  reader.boolean("exclusionSkipped", group.exclusion_skipped);
  // Older operators wrote a flag instead of the time.
  const auto read_mark = [&](std::string_view key, std::string_view flag, std::optional<Time>& at) {
    if (const Tree* node = reader.raw(key)) at = read_time(*node, reader, key);
    bool is_set = false;
    reader.boolean(flag, is_set);
    if (!is_set || at) return;
    at = now;
    group.marked_time_unknown = true;
  };
  read_mark("removalTimestamp", "remove", group.marked);
  read_mark("exclusionTimestamp", "excluded", group.excluded);
  read_conditions(reader, group);
  reader.ignore({"processGroupID", "processClass"});
  reader.finish();
}

ProcessGroup new_group(const std::string& id, ProcessClass c) {
  ProcessGroup group;
  group.id = id;
  group.process_class = c;
  if (const auto parsed = parse_group_id(id)) {
    group.number = parsed->number;
    // A hyphenated end of the front that is a class belongs to the class, the rest is the prefix.
    group.prefix = parsed->prefix;
  }
  return group;
}

/// `id_node` is where errors about the ID are reported.
void add_group(const MapReader& status, const Tree& node, const std::string& id,
               const Tree& id_node, Cluster& cluster, std::set<std::string>& seen) {
  const auto reject = [&](std::string_view why) {
    status.complain("F012", id_node, "processGroups", fmt::format("{}: {}", quoted(id), why));
  };
  const auto parsed = parse_group_id(id);
  if (!parsed || !is_address_text(id)) return reject("expected an ID that ends with a number");
  if (!seen.insert(id).second) return reject("the process group is listed more than once");
  MapReader reader(&node, status.path_of("processGroups"), status.context());
  std::string class_name = parsed->class_name;
  reader.text("processClass", class_name);
  const Tree* written = reader.find("processClass");
  const auto c = read_class(class_name, reader, "processClass", written ? *written : id_node);
  if (!c) return;
  ProcessGroup group = new_group(id, *c);
  read_group(std::move(reader), group, cluster.now);
  cluster.groups.push_back(std::move(group));
}

void read_groups(MapReader& status, Cluster& cluster) {
  const Tree* node = status.raw("processGroups");
  if (node == nullptr) return;
  if (node->is_scalar())
    status.reject("F004", "processGroups", "expected a list of process groups, or a mapping by ID");
  std::set<std::string> seen;
  for (const Tree& item : node->items()) {
    if (const Tree* id = item.find("processGroupID"); id != nullptr && id->is_scalar()) {
      add_group(status, item, id->text(), *id, cluster, seen);
    } else {
      status.complain("F004", item, "processGroups", "a process group without processGroupID");
    }
  }
  for (const auto& [id, value] : node->entries())
    add_group(status, value, id, value, cluster, seen);
  std::ranges::sort(cluster.groups, {}, &ProcessGroup::id);
}

/// A name that older fields use: group ID, process ID or pod name.
std::string group_of_name(const Cluster& cluster, const std::string& name) {
  if (cluster.find(name) != nullptr) return name;
  std::string of_process = group_of_process_id(name);
  if (cluster.find(of_process) != nullptr) return of_process;
  const std::string front = cluster.name + "-";
  if (name.rfind(front, 0) == 0) {
    std::string id = name.substr(front.size());
    const auto last = id.rfind('-');
    if (last != std::string::npos) {
      std::string class_part = id.substr(0, last);
      std::replace(class_part.begin(), class_part.end(), '-', '_');
      const auto c = parse_process_class(class_part);
      if (c) id = class_part + id.substr(last);
      if (c && !cluster.spec.group_prefix.empty()) id = cluster.spec.group_prefix + "-" + id;
    }
    return id;
  }
  return parse_group_id(name) && !parse_group_id(of_process) ? name : of_process;
}

ProcessGroup* old_group(Cluster& cluster, const std::string& name) {
  const std::string id = group_of_name(cluster, name);
  const auto c = class_of_id(id);
  return c ? &group_for(cluster, id, *c) : nullptr;
}

/// A field of older operators, with a note of what it is read as. Null unless it is of that kind.
const Tree* old_field(MapReader& reader, std::string_view field, Tree::Kind kind,
                      std::string_view into) {
  const Tree* node = reader.raw(field);
  if (or_null(node).kind() != kind) return nullptr;
  reader.context().note("alias", fmt::format("status.{} is read as {}", field, into));
  return node;
}

void mark_old(ProcessGroup& group, const std::string& address, bool is_complete, Time now) {
  if (!group.marked) {
    group.marked = now;
    group.marked_time_unknown = true;
  }
  if (is_complete && !group.excluded) group.excluded = now;
  if (!address.empty()) append_once(group.addresses, address);
}

void read_pending_removals(MapReader& reader, Cluster& cluster) {
  for (const auto& [id, value] :
       entries_of(old_field(reader, "pendingRemovals", Tree::Kind::Map, "marks"))) {
    if (ProcessGroup* group = old_group(cluster, id))
      mark_old(*group, text_at(value, {"address"}), is_true(value.find("exclusionComplete")),
               cluster.now);
  }
  for (const auto& [pod, address] : entries_of(reader.raw("pendingRemovalsByPod"))) {
    if (ProcessGroup* group = old_group(cluster, pod))
      mark_old(*group, address.text(), false, cluster.now);
  }
}

void read_old_conditions(MapReader& reader, Cluster& cluster) {
  const auto with_time = [&](std::string_view field, Condition condition) {
    for (const auto& [key, when] :
         entries_of(old_field(reader, field, Tree::Kind::Map, name(condition)))) {
      ProcessGroup* group = old_group(cluster, key);
      const auto time = read_time(when, reader, field);
      if (group == nullptr || !time) continue;
      if (group->conditions.has(condition) && group->conditions.since(condition) > *time)
        group->conditions.clear(condition);
      group->conditions.set(condition, *time);
    }
  };
  const auto listed = [&](std::string_view field, Condition condition) {
    const std::string into = std::string(name(condition)) + " with an unknown start time";
    for (const Tree& item : items_of(old_field(reader, field, Tree::Kind::List, into))) {
      if (ProcessGroup* group = old_group(cluster, item.text()))
        group->conditions.set(condition, cluster.now);
    }
  };
  with_time("incorrectProcesses", Condition::IncorrectCommandLine);
  with_time("missingProcesses", Condition::MissingProcesses);
  listed("incorrectPods", Condition::IncorrectPodSpec);
  listed("failingPods", Condition::PodFailing);
}

void read_densities(MapReader& reader, std::string_view key, std::vector<int>& list) {
  const Tree* node = reader.raw(key);
  if (node == nullptr) return;
  if (!node->is_list()) return reader.reject("F004", key, "expected a list of numbers");
  std::set<int> values;
  for (const Tree& item : node->items()) {
    const auto value = item.as_int();
    if (!value || *value < 0 || *value > 100) {
      reader.complain(value ? "F005" : "F004", item, key,
                      quoted(item.text()) + ": expected a number from 0 to 100");
      continue;
    }
    values.insert(static_cast<int>(*value));
  }
  list.assign(values.begin(), values.end());
  if (list.size() > 5)
    reader.reject("F013", key,
                  fmt::format("the list has {} values: expected at most 5", list.size()));
}

/// Each entry holds the generation in which its state was last seen; later than the last success
/// means that work is under way. Groups that only wait to be forgotten do not count.
void read_generations(MapReader& reader, Cluster& cluster) {
  const Tree* node = reader.raw("generations");
  if (node == nullptr || !node->is_map()) return;
  const std::int64_t success = value_at(*node, {"reconciled"}).as_int().value_or(0);
  cluster.status.is_reconciled = success > 0 && success == cluster.generation;
  for (const auto& [state, generation] : node->entries()) {
    if (state == "reconciled" || state == "hasPendingRemoval") continue;
    if (generation.as_int().value_or(0) > success) cluster.status.work_under_way.push_back(state);
  }
}

void read_old_counts(MapReader& reader, ClusterStatus& status) {
  const Tree* node = old_field(reader, "processCounts", Tree::Kind::Map,
                               "a consistency check of the process groups");
  if (node != nullptr) status.counts.emplace();
  for (const auto& [key, value] : entries_of(node)) {
    const std::string field = "processCounts." + key;
    const auto c = read_class(key, reader, field, value);
    const std::int64_t count = value.as_int().value_or(-1);
    if (c && count >= 0 && count <= 1'000'000) {
      (*status.counts)[index(*c)] = static_cast<int>(count);
    } else if (c) {
      reader.complain("F005", value, field, quoted(value.text()) + ": expected a number of groups");
    }
  }
}

void read_fields(MapReader& reader, Cluster& cluster) {
  ClusterStatus& status = cluster.status;
  std::string running;
  reader.any_text("runningVersion", running);
  if (const auto version = parse_version(running)) {
    status.running_version = *version;
  } else if (!running.empty()) {
    reader.reject("F006", "runningVersion", quoted(running) + ": expected x.y.z");
  }
  reader.boolean("configured", status.is_configured);
  reader.text("connectionString", status.connection_string);
  if (const Tree* configuration = reader.raw("databaseConfiguration")) {
    // The database tells more than anybody can wish for.
    status.configuration = read_configuration(configuration, "status.databaseConfiguration",
                                              normalised_configuration(cluster.spec),
                                              reader.context().without_notes(), true);
  }
  status.required = {false, false};
  MapReader required = reader.map("requiredAddresses");
  required.boolean("tls", status.required.tls);
  required.boolean("nonTLS", status.required.non_tls);
  if (!status.required.tls && !status.required.non_tls)
    status.required = {cluster.spec.enable_tls, !cluster.spec.enable_tls};
  read_densities(reader, "storageServersPerDisk", status.storage_densities);
  read_densities(reader, "logServersPerDisk", status.log_densities);
  std::vector<std::string> images;
  reader.texts("imageTypes", images);
  for (const std::string& image : images)
    status.image_types.push_back(image == "unified" ? ImageType::Unified : ImageType::Split);
  std::sort(status.image_types.begin(), status.image_types.end());
  reader.ignore({"health", "hasIncorrectConfigMap", "hasIncorrectServiceConfig",
                 "needsNewCoordinators", "hasListenIPsForAllPods", "desiredProcessGroups",
                 "reconciledProcessGroups", "maintenanceModeInfo"});
  std::vector<std::string> denied;
  reader.map("locks").texts("lockDenyList", denied);
  cluster.database.lock_denied.insert(denied.begin(), denied.end());
  read_generations(reader, cluster);
  read_old_counts(reader, status);
}

}  // namespace

ProcessGroup& group_for(Cluster& cluster, const std::string& id, ProcessClass fallback) {
  const auto at = std::ranges::lower_bound(cluster.groups, id, {}, &ProcessGroup::id);
  if (at != cluster.groups.end() && at->id == id) return *at;
  return *cluster.groups.insert(at, new_group(id, fallback));
}

void read_status(const doc::Tree* node, Cluster& cluster, const ReadContext& context) {
  MapReader reader(node, "status", context);
  read_fields(reader, cluster);
  read_groups(reader, cluster);
  const bool has_both = reader.has("processGroups") &&
                        (reader.has("pendingRemovals") || reader.has("pendingRemovalsByPod"));
  if (has_both) {
    context.note("alias-conflict",
                 "both status.pendingRemovals and status.processGroups are set; a "
                 "process group that either one marks is treated as marked");
  }
  read_pending_removals(reader, cluster);
  read_old_conditions(reader, cluster);
  cluster.given.status = !cluster.groups.empty();
  if (cluster.given.status && !reader.has("configured")) cluster.status.is_configured = true;
  reader.finish();
}

}  // namespace ballast::fdb
