// SPDX-License-Identifier: BSD-2-Clause
// The storage units that query jobs report.
#include "ganeti/backend/storage_query.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <set>
#include <string>
#include <thread>
#include <tuple>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/result.hpp"
#include "ganeti/backend/luxi_client.hpp"
#include "ganeti/backend/objects.hpp"
#include "ganeti/backend/rapi.hpp"
#include "ganeti/backend/storage_overlay.hpp"
#include "ganeti/loading/unlimited_units.hpp"
#include "ganeti/model/storage_units.hpp"

namespace ballast::ganeti {
namespace {

using json::Kind;
using json::Value;

std::string shortened(Value value) {
  constexpr std::size_t kMost = 80;
  std::string text = json::pretty(value);
  if (text.size() > kMost) text = text.substr(0, kMost) + "...";
  return text;
}

std::unexpected<Error> unexpected_value(std::string_view where, Value value,
                                        std::string_view expected) {
  return fail(fmt::format("{}: {}: expected {}", where, shortened(value), expected));
}

/// Ganeti's storage type behind a template, where its storage query knows it.
std::optional<std::string_view> queried_type(DiskTemplate disk_template) {
  switch (disk_template) {
    case DiskTemplate::Drbd:
    case DiskTemplate::Plain:
      return "lvm-vg";
    case DiskTemplate::File:
      return "file";
    case DiskTemplate::SharedFile:
      return "sharedfile";
    case DiskTemplate::Gluster:
      return "gluster";
    default:
      return std::nullopt;
  }
}

std::optional<std::int64_t> size_of(Value value) {
  const auto number = json::to_int(value);
  return number && *number >= 0 ? std::optional(*number) : std::nullopt;
}

/// The text at `index` of a list; none where there is no such.
std::optional<std::string> text_at(Value list, std::uint32_t index) {
  if (list.is_missing() || !list.is(Kind::Array) || list.size() <= index) return std::nullopt;
  Value element = list.first();
  while (index-- > 0) element = element.after();
  return element.is(Kind::String) ? std::optional(element.text()) : std::nullopt;
}

}  // namespace

/// plain: [volume group, volume]; file and the like: [driver, path]; ext: [provider, name]; drbd:
/// in its two children, data and metadata.
std::optional<DiskPlace> disk_place(Value disk) {
  const Value type = disk.member("dev_type");
  const Value id = disk.member("logical_id");
  if (type.is_missing()) return std::nullopt;
  const bool is_firmware = is_firmware_role(disk.member("role"));
  if (type.raw() == "drbd") {
    const Value children = json::optional(disk, "children");
    if (children.is_missing() || !children.is(Kind::Array) || children.size() != 2)
      return std::nullopt;
    const Value data = children.first();
    const Value metadata = data.after();
    if (!data.is(Kind::Object) || !metadata.is(Kind::Object)) return std::nullopt;
    const auto key = text_at(data.member("logical_id"), 0);
    const auto metadata_key = text_at(metadata.member("logical_id"), 0);
    if (!key || !metadata_key) return std::nullopt;
    return DiskPlace{*key, *metadata_key, is_firmware};
  }
  const bool is_first = type.raw() == "plain" || type.raw() == "ext";
  const auto key = text_at(id, is_first ? 0 : 1);
  return key ? std::optional(DiskPlace{*key, {}, is_firmware}) : std::nullopt;
}

void mark_firmware(Instance& instance, const std::vector<DiskPlace>& places) {
  if (places.size() != instance.disks.size()) return;
  for (std::size_t i = 0; i < places.size(); ++i)
    instance.disks[i].is_firmware |= places[i].is_firmware;
}

std::vector<std::string> queried_types(const StorageFacts& facts) {
  std::vector<std::string> types;
  for (const DiskTemplate disk_template : facts.templates) {
    if (const auto type = queried_type(disk_template)) types.emplace_back(*type);
  }
  std::sort(types.begin(), types.end());
  types.erase(std::unique(types.begin(), types.end()), types.end());
  return types;
}

std::string metavg_in(Value diskparams) {
  Value value = diskparams;
  for (const std::string_view key : {"drbd", "metavg"}) {
    if (value.is_missing() || !value.is(Kind::Object)) return {};
    value = value.member(key);
  }
  return !value.is_missing() && value.is(Kind::String) ? value.text() : std::string();
}

bool has_several_volume_groups(const StorageFacts& facts) {
  std::set<std::string_view> names;
  for (const auto& [node, by_type] : facts.places) {
    const auto groups = by_type.find("lvm-vg");
    if (groups == by_type.end()) continue;
    for (const StoragePlace& place : groups->second) names.insert(place.name);
  }
  return names.size() > 1;
}

Status read_templates(StorageFacts& facts, Value cluster_info) {
  const auto templates = json::to_object(cluster_info).and_then([](Value info) {
    return json::required(info, "enabled_disk_templates", json::to_strings);
  });
  if (!templates) return fail("cluster info: " + templates.error().message);
  for (const std::string& name : *templates) {
    if (const auto known = parse_disk_template(name)) facts.templates.push_back(*known);
  }
  facts.default_volume_group =
      json::required(cluster_info, "volume_group_name", json::to_string).value_or("");
  facts.metadata_groups.of_cluster = metavg_in(cluster_info.member("diskparams"));
  return {};
}

Status read_places(StorageFacts& facts, std::string_view type, Value rows,
                   const std::optional<std::string>& node) {
  const std::string where = fmt::format("storage query for {}", type);
  if (!rows.is(Kind::Array)) return unexpected_value(where, rows, "a list of rows");
  const std::uint32_t width = node ? 3 : 4;
  Value row = rows.first();
  for (std::uint32_t left = rows.size(); left > 0; --left, row = row.after()) {
    const std::string_view expected = node ? "[name, size, free]" : "[node, name, size, free]";
    if (!row.is(Kind::Array) || row.size() != width) return unexpected_value(where, row, expected);
    const auto owner = node ? node : text_at(row, 0);
    const Value name = node ? row.first() : row.first().after();
    const auto total = size_of(name.after());
    const auto free = size_of(name.after().after());
    if (!owner || !name.is(Kind::String) || !total || !free || *free > *total)
      return unexpected_value(where, row, expected);
    facts.places[*owner][std::string(type)].push_back({name.text(), *total, *free});
  }
  return {};
}

Status read_details(StorageFacts& facts, Value details) {
  if (!details.is(Kind::Object)) return unexpected_value("instance details", details, "an object");
  Value name = details.first();
  for (std::uint32_t left = details.size(); left > 0; --left, name = name.after().after()) {
    const std::string instance = name.text();
    const std::string where = fmt::format("details of instance {}", instance);
    const Value one = name.after();
    if (!one.is(Kind::Object)) return unexpected_value(where, one, "an object");
    const auto disks = json::required(one, "disks", json::to_list);
    if (!disks) return fail(where + ": " + disks.error().message);
    std::vector<DiskPlace>& places = facts.disks[instance];
    Value disk = disks->first();
    for (std::uint32_t d = disks->size(); d > 0; --d, disk = disk.after()) {
      if (!disk.is(Kind::Object)) return unexpected_value(where, disk, "a disk");
      const auto place = disk_place(disk);
      if (!place) return unexpected_value(where, disk, "a disk with dev_type and logical_id");
      places.push_back(*place);
    }
  }
  return {};
}

Result<std::optional<Value>> job_result(Value status, Value results, std::string_view job) {
  const auto word = json::to_string(status);
  if (!word) return unexpected_value(fmt::format("job {}", job), status, "a status");
  constexpr std::array<std::string_view, 3> kEnded{"success", "error", "canceled"};
  if (!contains(kEnded, *word)) return std::nullopt;
  if (*word != "success")
    return fail(fmt::format("job {} ended as {}: {}", job, *word, shortened(results)));
  if (!results.is(Kind::Array) || results.size() != 1)
    return unexpected_value(fmt::format("job {}", job), results, "one result");
  return results.first();
}

// From what query jobs told to the snapshot's storage units.

namespace {

/// The unit types of one place of Ganeti's type: a volume group serves DRBD and plain disks.
std::vector<std::string_view> unit_types(std::string_view type, const StorageFacts& facts) {
  if (type != "lvm-vg") return {type};
  std::vector<std::string_view> types;
  for (const DiskTemplate disk_template : {DiskTemplate::Drbd, DiskTemplate::Plain}) {
    if (contains(facts.templates, disk_template)) types.push_back(*storage_type_of(disk_template));
  }
  return types;
}

void set_units(Node& node, Cluster& cluster, const StorageFacts& facts) {
  node.storage_told = true;
  node.units.clear();
  const auto places = facts.places.find(node.name);
  if (places == facts.places.end()) return;
  for (const auto& [type, list] : places->second) {
    for (const StoragePlace& place : list) {
      for (const std::string_view unit_type : unit_types(type, facts)) {
        StorageUnit unit;
        unit.key = intern_storage_key(cluster, unit_type, place.name);
        unit.total_mib = place.total_mib;
        unit.free_mib = place.free_mib;
        node.units.push_back(std::move(unit));
      }
    }
  }
  std::sort(node.units.begin(), node.units.end(), [&](const StorageUnit& a, const StorageUnit& b) {
    return cluster[a.key] < cluster[b.key];
  });
}

/// The folder of that type that holds the file: of several the innermost.
std::optional<StorageKeyId> folder_of(const Cluster& cluster, std::string_view type,
                                      std::string_view path) {
  std::optional<StorageKeyId> best;
  for (std::size_t i = 0; i < cluster.storage_keys.size(); ++i) {
    const StorageKey& key = cluster.storage_keys[i];
    const bool holds = key.type == type && path.starts_with(key.key) &&
                       path.substr(key.key.size()).starts_with('/');
    if (holds && (!best || cluster[*best].key.size() < key.key.size())) best = StorageKeyId(i);
  }
  return best;
}

std::optional<StorageKeyId> unit_of(Cluster& cluster, DiskTemplate disk_template,
                                    const std::string& key) {
  const auto type = storage_type_of(disk_template);
  if (!type) return std::nullopt;
  switch (disk_template) {
    case DiskTemplate::Plain:
    case DiskTemplate::Drbd:
    case DiskTemplate::Ext:
      return intern_storage_key(cluster, *type, key);
    case DiskTemplate::File:
    case DiskTemplate::SharedFile:
    case DiskTemplate::Gluster:
      return folder_of(cluster, *type, key);
    default:
      return std::nullopt;
  }
}

/// False: some disk's unit cannot be told, and nothing was changed.
bool set_disks(Instance& instance, Cluster& cluster, const std::vector<DiskPlace>& places) {
  if (places.size() != instance.disks.size()) return false;
  Instance changed = instance;
  for (std::size_t i = 0; i < places.size(); ++i) {
    Disk& disk = changed.disks[i];
    const auto unit = unit_of(cluster, instance.disk_template, places[i].key);
    if (!unit) return false;
    disk.unit = *unit;
    const std::string& metadata = places[i].metadata_key;
    set_takings(cluster, instance.disk_template, disk,
                metadata.empty() ? StorageKeyId() : intern_storage_key(cluster, "drbd8", metadata));
  }
  changed.disks_told = true;
  instance = std::move(changed);
  return true;
}

}  // namespace

void set_metadata_units(Cluster& cluster, const MetadataGroups& names) {
  if (!contains(cluster.storage_keys, "drbd8", &StorageKey::type)) return;
  for (Group& group : cluster.groups) {
    const auto own = names.of_node_group.find(group.uuid);
    const bool has_own = own != names.of_node_group.end() && !own->second.empty();
    const std::string& name = has_own ? own->second : names.of_cluster;
    if (!name.empty()) group.metadata_unit = intern_storage_key(cluster, "drbd8", name);
  }
}

std::vector<std::string> apply_storage(Snapshot& snapshot, const StorageFacts& facts) {
  Cluster& cluster = snapshot.cluster;
  cluster.is_saved_in_full = true;
  for (Node& node : cluster.nodes) {
    if (is_queried(node)) set_units(node, cluster, facts);
  }
  set_metadata_units(cluster, facts.metadata_groups);
  std::vector<std::string> unknown;
  for (Instance& instance : cluster.instances) {
    const auto places = facts.disks.find(instance.name);
    if (instance.disk_template == DiskTemplate::Diskless) continue;
    if (places != facts.disks.end()) mark_firmware(instance, places->second);
    const bool is_set = places != facts.disks.end() && set_disks(instance, cluster, places->second);
    if (!is_set && !contains(kUnreportedTemplates, instance.disk_template))
      unknown.push_back(instance.name);
  }
  return unknown;
}

namespace {

using ObjectsByUuid = std::map<std::string, json::Value>;

/// config.data keeps nodes, instances and disks as objects whose keys are UUIDs.
std::optional<ObjectsByUuid> objects_by_uuid(json::Value root, std::string_view section) {
  const auto all = json::required(root, section, json::to_object);
  if (!all) return std::nullopt;
  ObjectsByUuid objects;
  json::Value key = all->first();
  for (std::uint32_t left = all->size(); left > 0; --left, key = key.after().after()) {
    if (key.after().is(json::Kind::Object)) objects.emplace(key.text(), key.after());
  }
  return objects;
}

std::optional<std::vector<DiskPlace>> configured_places(json::Value instance,
                                                        const ObjectsByUuid& disks) {
  const auto uuids = json::required(instance, "disks", json::to_strings);
  if (!uuids) return std::nullopt;
  std::vector<DiskPlace> places;
  for (const std::string& uuid : *uuids) {
    const auto disk = disks.find(uuid);
    const auto place = disk == disks.end() ? std::nullopt : disk_place(disk->second);
    if (!place) return std::nullopt;
    places.push_back(*place);
  }
  return places;
}

}  // namespace

bool describes(const MasterConfiguration& configuration, const Cluster& cluster) {
  std::set<std::string> names;
  for (const Node& node : cluster.nodes) names.insert(node.name);
  return configuration.nodes == names;
}

std::optional<MasterConfiguration> read_master_configuration(std::string_view text) {
  const auto document = json::Document::parse(text);
  if (!document || !(*document)->root().is(json::Kind::Object)) return std::nullopt;
  const json::Value root = (*document)->root();
  const auto cluster = json::required(root, "cluster", json::to_object);
  const auto nodes = objects_by_uuid(root, "nodes");
  const auto instances = objects_by_uuid(root, "instances");
  const auto disks = objects_by_uuid(root, "disks");
  if (!cluster || !nodes || !instances || !disks) return std::nullopt;
  MasterConfiguration configuration;
  configuration.default_volume_group =
      json::required(*cluster, "volume_group_name", json::to_string).value_or("");
  configuration.metadata_groups.of_cluster = metavg_in(cluster->member("diskparams"));
  for (const auto& [uuid, group] : objects_by_uuid(root, "nodegroups").value_or(ObjectsByUuid()))
    configuration.metadata_groups.of_node_group[uuid] = metavg_in(group.member("diskparams"));
  for (const auto& [uuid, node] : *nodes)
    configuration.nodes.insert(json::required(node, "name", json::to_string).value_or(""));
  for (const auto& [uuid, instance] : *instances) {
    const auto name = json::required(instance, "name", json::to_string);
    auto places = configured_places(instance, *disks);
    if (name && places) configuration.disks.emplace(*name, std::move(*places));
  }
  return configuration;
}

/// Calls `has_ended` (Result<bool>) until it is true, with growing pauses.
template <class HasEnded>
Status wait_for_job(const std::string& job, std::chrono::seconds timeout, HasEnded has_ended) {
  using std::chrono::steady_clock;
  constexpr std::chrono::milliseconds kLongestPause{1000};
  const auto deadline = steady_clock::now() + timeout;
  for (std::chrono::milliseconds pause{50};; pause = std::min(pause * 2, kLongestPause)) {
    const Result<bool> ended = has_ended();
    if (!ended) return fail(ended.error());
    if (*ended) return {};
    if (steady_clock::now() > deadline)
      return fail("job " + job + " did not finish within " + std::to_string(timeout.count()) +
                  " s");
    std::this_thread::sleep_for(pause);
  }
}

namespace {

Result<LuxiReply> call_luxi(LuxiClient& client, std::string_view method,
                            std::string_view arguments) {
  auto answer = client.call(request_text(method, arguments));
  if (!answer) return fail(std::move(answer.error()));
  return parse_luxi_reply(*answer);
}

/// Submits the opcode with these JSON members, and gives its result to `read`.
template <class Read>
Status run_luxi_job(LuxiClient& client, std::string_view members, std::chrono::seconds timeout,
                    Read read) {
  const auto submitted = call_luxi(
      client, "SubmitJob", fmt::format(R"([{{{},"debug_level":0,"dry_run":false}}])", members));
  if (!submitted) return fail(submitted.error());
  const auto id = json::to_int(submitted->result);
  if (!id)
    return fail("the master returned no job ID for a query job: " +
                json::pretty(submitted->result));
  const std::string job = std::to_string(*id);
  bool is_pending = false;
  Status ended = wait_for_job(job, timeout, [&]() -> Result<bool> {
    is_pending = false;
    const auto reply =
        call_luxi(client, "QueryJobs", fmt::format(R"([{}],["status","opresult"])", *id));
    if (!reply) return fail(reply.error());
    const Value rows = reply->result;
    if (!rows.is(json::Kind::Array) || rows.size() != 1 || !rows.first().is(json::Kind::Array) ||
        rows.first().size() != 2)
      return fail(fmt::format("the master does not know job {}", job));
    const Value status = rows.first().first();
    const auto result = job_result(status, status.after(), job);
    if (!result) return fail(result.error());
    is_pending = !*result;
    if (is_pending) return false;
    if (auto done = read(**result); !done) return fail(std::move(done.error()));
    return true;
  });

  // Each run from cron would otherwise leave another job in a stalled queue. Ganeti does not cancel
  // a running job, which ends by itself.
  if (is_pending) std::ignore = call_luxi(client, "CancelJob", job + ",false");
  return ended;
}

std::string node_query(const std::vector<std::string>& nodes, const std::string& type) {
  return fmt::format(R"("OP_ID":"OP_NODE_QUERY_STORAGE","nodes":[{}],"storage_type":{},)"
                     R"("output_fields":["node","name","size","free"],"name":null)",
                     joined(nodes, ",", quoted_for_json), quoted_for_json(type));
}

constexpr std::string_view kInstanceDataQuery =
    R"("OP_ID":"OP_INSTANCE_QUERY_DATA","instances":[],"static":true,"use_locking":false)";

Status query_metadata_groups(LuxiClient& client, MetadataGroups& names) {
  const auto reply = call_luxi(client, "Query", R"("group",["uuid","diskparams"],null)");
  if (!reply) return fail(reply.error());
  const auto rows = luxi_rows(reply->result);
  if (!rows) return fail(rows.error());
  for (const LuxiRow& row : *rows) {
    if (row.size() != 2 || !row[0].value.is(json::Kind::String))
      return fail("query for the disk parameters of node groups: expected [uuid, diskparams]");
    names.of_node_group[row[0].value.text()] = metavg_in(row[1].value);
  }
  return {};
}

}  // namespace

Result<StorageFacts> query_storage(LuxiClient& client, const Cluster& cluster, JobTimeouts timeouts,
                                   std::string_view annotations) {
  const auto deadline = std::chrono::steady_clock::now() + timeouts.total;
  const auto run = [&](std::string_view members, auto read) -> Status {
    const auto left =
        std::chrono::ceil<std::chrono::seconds>(deadline - std::chrono::steady_clock::now());
    if (left.count() <= 0)
      return fail(fmt::format("the query jobs did not finish within {} s", timeouts.total.count()));
    return run_luxi_job(client, fmt::format("{},{}", members, annotations),
                        std::min(timeouts.each, left), read);
  };
  StorageFacts facts;
  const auto info = call_luxi(client, "QueryClusterInfo", "");
  if (!info) return fail(info.error());
  if (auto status = read_templates(facts, info->result); !status) return fail(status.error());
  const std::vector<std::string> nodes = filtered(cluster.nodes, is_queried, &Node::name);
  for (const std::string& type : queried_types(facts)) {
    if (nodes.empty()) break;  // an empty list would mean all
    const auto status = run(node_query(nodes, type), [&](Value rows) {
      return read_places(facts, type, rows, std::nullopt);
    });
    if (!status) return fail(status.error());
  }
  Status status =
      run(kInstanceDataQuery, [&](Value details) { return read_details(facts, details); });
  if (status && has_several_volume_groups(facts))
    status = query_metadata_groups(client, facts.metadata_groups);
  if (!status) return fail(status.error());
  return facts;
}

namespace {

/// Gets a resource and gives its document's root to `read`.
template <class Read>
Status get(const std::string& url, const HttpOptions& options, Read read) {
  auto body = rapi_get(url, options);
  if (!body) return fail(std::move(body.error()));
  const auto document = json::Document::parse(*body);
  if (!document)
    return fail(
        fmt::format("{}: {}", without_password(url), json::with_position(document.error())));
  return read((*document)->root());
}

template <class Read>
Status run_job(const std::string& url, const std::string& resource, const HttpOptions& options,
               Read read) {
  std::string job;
  auto status = get(url + resource, options, [&](Value id) -> Status {
    // Older masters send the number as text.
    job = std::string(id.raw());
    if (job.empty() || job.find_first_not_of("0123456789") != std::string::npos)
      return fail(fmt::format("{}: the response has no job ID: {}", resource, json::pretty(id)));
    return {};
  });
  if (!status) return status;
  return wait_for_job(job, options.timeout, [&]() -> Result<bool> {
    bool has_ended = false;
    const auto asked = get(url + "/2/jobs/" + job, options, [&](Value answer) -> Status {
      const auto object = json::to_object(answer);
      if (!object) return fail(fmt::format("job {}: {}", job, object.error().message));
      const auto word = json::required(*object, "status");
      const auto results = json::required(*object, "opresult");
      if (!word || !results)
        return fail(fmt::format("job {}: {}", job, (word ? results : word).error().message));
      const auto result = job_result(*word, *results, job);
      if (!result) return fail(result.error());
      has_ended = result->has_value();
      return has_ended ? read(**result) : Status();
    });
    if (!asked) return fail(asked.error());
    return has_ended;
  });
}

Status read_metadata_groups(MetadataGroups& names, Value groups) {
  const auto bad = [] { return fail("/2/groups: expected a list of objects with a uuid"); };
  if (!groups.is(json::Kind::Array)) return bad();
  Value group = groups.first();
  for (std::uint32_t left = groups.size(); left > 0; --left, group = group.after()) {
    if (!group.is(json::Kind::Object)) return bad();
    const auto uuid = json::required(group, "uuid", json::to_string);
    if (!uuid) return bad();
    names.of_node_group[*uuid] = metavg_in(group.member("diskparams"));
  }
  return {};
}

}  // namespace

Result<StorageFacts> query_storage(const std::string& url, const Cluster& cluster,
                                   const HttpOptions& options) {
  StorageFacts facts;
  Status status =
      get(url + "/2/info", options, [&](Value info) { return read_templates(facts, info); });
  for (const std::string& type : queried_types(facts)) {
    for (const Node& node : cluster.nodes) {
      if (!status) return fail(status.error());
      if (!is_queried(node)) continue;
      const std::string resource =
          fmt::format("/2/nodes/{}/storage?storage_type={}&output_fields=name,size,free",
                      url_part(node.name), type);
      status = run_job(url, resource, options,
                       [&](Value rows) { return read_places(facts, type, rows, node.name); });
    }
  }
  for (const Instance& instance : cluster.instances) {
    if (!status) return fail(status.error());
    status = run_job(url, fmt::format("/2/instances/{}/info?static=1", url_part(instance.name)),
                     options, [&](Value details) { return read_details(facts, details); });
  }
  if (status && has_several_volume_groups(facts)) {
    status = get(url + "/2/groups?bulk=1", options,
                 [&](Value groups) { return read_metadata_groups(facts.metadata_groups, groups); });
  }
  if (!status) return fail(status.error());
  return facts;
}

}  // namespace ballast::ganeti
