// SPDX-License-Identifier: BSD-2-Clause
// A snapshot from LUXI.
#include "ganeti/backend/luxi.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cassert>
#include <span>
#include <string>

#include "core/contains.hpp"
#include "ganeti/backend/luxi_client.hpp"
#include "ganeti/backend/objects.hpp"
#include "ganeti/model/storage_units.hpp"

namespace ballast::ganeti {

// The rows of LUXI answers. Fields are read in the reference's order, because the first error wins.

std::string node_query(bool ignore_storage);
std::string instance_query();
std::string group_query();

/// Call for all groups, then nodes, then instances, then the cluster information.
class LuxiReader {
 public:
  explicit LuxiReader(bool ignore_storage) : ignore_storage_(ignore_storage) {}

  Status read_group(const LuxiRow& row);
  Status read_node(const LuxiRow& row);
  Status read_instance(const LuxiRow& row);
  Status read_cluster(json::Value info);

  Snapshot take() { return builder_.take(); }

 private:
  bool ignore_storage_;
  SnapshotBuilder builder_;
  MoveParameters parameters_;
};

Result<LuxiAnswers> fetch_luxi(LuxiClient& client, bool ignore_storage) {
  LuxiAnswers answers;
  const auto ask = [&](std::string& target, const std::string& request) -> Status {
    auto answer = client.call(request);
    if (!answer) return fail(std::move(answer.error()));
    target = std::move(*answer);
    return {};
  };
  Status status = ask(answers.nodes, node_query(ignore_storage));
  if (status) status = ask(answers.instances, instance_query());
  if (status) status = ask(answers.cluster, R"({"method":"QueryClusterInfo","args":[]})");
  if (status) status = ask(answers.groups, group_query());
  if (!status) return fail(std::move(status.error()));
  return answers;
}

namespace {

/// Reads each row of a query's answer.
template <class Read>
Status read_rows(std::string_view answer, Read read) {
  const auto reply = parse_luxi_reply(answer);
  if (!reply) return fail(reply.error());
  const auto rows = luxi_rows(reply->result);
  if (!rows) return fail(rows.error());
  for (const LuxiRow& row : *rows) {
    if (auto status = read(row); !status) return status;
  }
  return {};
}

}  // namespace

Result<Snapshot> read_luxi(const LuxiAnswers& answers, bool ignore_storage) {
  LuxiReader reader(ignore_storage);
  Status status =
      read_rows(answers.groups, [&](const LuxiRow& row) { return reader.read_group(row); });
  if (status) {
    status = read_rows(answers.nodes, [&](const LuxiRow& row) { return reader.read_node(row); });
  }
  if (status) {
    status =
        read_rows(answers.instances, [&](const LuxiRow& row) { return reader.read_instance(row); });
  }
  if (!status) return fail(std::move(status.error()));
  const auto cluster = parse_luxi_reply(answers.cluster);
  if (!cluster) return fail(cluster.error());
  status = reader.read_cluster(cluster->result);
  if (!status) return fail(std::move(status.error()));
  return reader.take();
}

namespace {

using json::Value;

// Each list ends with the fields that htools does not ask for: "storage", the last five of an
// instance, and "diskparams".
constexpr std::array<std::string_view, 19> kNodeFields{
    "name",       "mtotal",     "mnode",
    "mfree",      "dtotal",     "dfree",
    "ctotal",     "cnos",       "offline",
    "drained",    "vm_capable", "ndp/spindle_count",
    "group.uuid", "tags",       "ndp/exclusive_storage",
    "sptotal",    "spfree",     "ndp/cpu_speed",
    "storage"};

constexpr std::array<std::string_view, 19> kInstanceFields{
    "name",           "disk_usage",  "be/memory",     "be/vcpus",        "status",
    "pnode",          "snodes",      "tags",          "be/auto_balance", "disk_template",
    "be/spindle_use", "disk.sizes",  "disk.spindles", "forthcoming",     "be/always_failover",
    "hypervisor",     "admin_state", "be/minmem",     "disk.roles"};

constexpr std::array<std::string_view, 6> kGroupFields{"uuid",    "name", "alloc_policy",
                                                       "ipolicy", "tags", "diskparams"};

template <class Inputs, class Fields>
constexpr bool are_queried(const Inputs& inputs, const Fields& fields) {
  return std::ranges::all_of(inputs, [&](const auto& one) { return contains(fields, one.field); });
}
static_assert(are_queried(kNodeInputs, kNodeFields) &&
              are_queried(kInstanceInputs, kInstanceFields));

template <std::size_t N>
std::string query(std::string_view what, const std::array<std::string_view, N>& fields,
                  std::size_t count = N) {
  return fmt::format(R"({{"method":"Query","args":["{}",["{}"],null]}})", what,
                     fmt::join(fields.begin(), fields.begin() + count, "\",\""));
}

/// The cells of a row, by the names of the fields in its query.
struct Cells {
  const LuxiRow& row;
  std::span<const std::string_view> fields;
  std::string_view kind;
  const std::string& name;

  [[nodiscard]] std::size_t index(std::string_view field) const {
    assert(contains(fields, field));
    return static_cast<std::size_t>(std::ranges::find(fields, field) - fields.begin());
  }
  [[nodiscard]] LuxiFields all() const { return {row, kind, name}; }

  template <class Convert>
  auto need(std::string_view field, Convert convert) const {
    auto value = all().bare(index(field), convert);
    if (value) return value;
    // The errors of htools have other names for some fields.
    if (field == "ndp/spindle_count") field = "spindles";
    if (field.starts_with("ndp/") || field == "be/auto_balance")
      field.remove_prefix(field.find('/') + 1);
    value.error() = all().owned(field, value.error());
    return value;
  }

  /// Missing if the row has no value for the field.
  [[nodiscard]] Value if_good(std::string_view field) const {
    const std::size_t at = index(field);
    return at < row.size() ? all().bare(at, to_itself).value_or(Value()) : Value();
  }
};

/// Checks the length of a row and reads its name. A recorded response may lack up to `extra`
/// fields at its end.
Status start_row(const Cells& cells, std::string_view what, std::size_t extra, std::string& name) {
  if (cells.row.size() > cells.fields.size() || cells.row.size() < cells.fields.size() - extra)
    return fail(fmt::format("Invalid {} query result: {}", what, row_text(cells.row)));
  auto found = cells.all().bare(cells.index("name"), json::to_string);
  if (!found) return fail(fmt::format("Parsing new {}: {}", what, found.error().message));
  name = std::move(*found);
  return {};
}

}  // namespace

std::string node_query(bool ignore_storage) {
  return query("node", kNodeFields, kNodeFields.size() - (ignore_storage ? 1 : 0));
}
std::string instance_query() { return query("instance", kInstanceFields); }
std::string group_query() { return query("group", kGroupFields); }

Status LuxiReader::read_group(const LuxiRow& row) {
  Group group;
  const Cells cells{row, kGroupFields, "Group", group.name};
  if (auto status = start_row(cells, "group", 1, group.name); !status) return status;
  FieldReader data(cells);
  data.read(group.uuid, "uuid");
  data.read(group.alloc_policy, "alloc_policy");
  data.read(group.policy, "ipolicy");
  data.read(group.tags, "tags");
  if (!data) return fail(data.error());
  parameters_.add_group(cells.if_good("diskparams"));
  builder_.add(std::move(group));
  return {};
}

Status LuxiReader::read_node(const LuxiRow& row) {
  constexpr std::int64_t kNoData = 2;  // The status of a cell that the node did not report.
  Node node;
  const Cells cells{row, kNodeFields, "Node", node.name};
  if (auto status = start_row(cells, "node", 1, node.name); !status) return status;
  FieldReader data(cells);
  NodeFlags flags{.is_silent = json::to_int(row[cells.index("mtotal")].status) == kNoData};
  data.read(flags.is_offline, "offline");
  data.read(flags.is_drained, "drained");
  data.read(flags.is_vm_capable, "vm_capable");
  data.take(node.group, builder_.group_of(data.get<std::string>("group.uuid"), node.name));
  data.read(node.tags, "tags");
  data.read(node.has_exclusive_storage, "ndp/exclusive_storage");
  data.read(node.cpu_speed, "ndp/cpu_speed");
  // A value of local storage stays 0, whatever is wrong with it.
  const auto read_storage = [&](auto& target, std::string_view key) {
    FieldReader(cells).read(target, key);
  };
  read_live_node(node, flags, data, data, read_storage, {.spindle_count = "ndp/spindle_count"});
  if (!data) return fail(data.error());
  if (const Value units = cells.if_good("storage"); !ignore_storage_ && !units.is_missing()) {
    if (auto status = read_storage_list(node, units, builder_.cluster()); !status) return status;
  }
  builder_.add(std::move(node));
  return {};
}

Status LuxiReader::read_instance(const LuxiRow& row) {
  Instance instance;
  const Cells cells{row, kInstanceFields, "Instance", instance.name};
  if (auto status = start_row(cells, "instance", 5, instance.name); !status) return status;
  FieldReader data(cells);
  data.read(instance.disk_mib, "disk_usage");
  data.read(instance.memory_mib, "be/memory");
  data.read(instance.vcpus, "be/vcpus");
  Placement placement;
  data.take(placement.primary, builder_.node_of(data.get<std::string>("pnode"), instance.name));
  if (const auto others = data.get<std::vector<std::string>>("snodes"); !others.empty())
    data.take(placement.secondary, builder_.node_of(others.front(), instance.name));
  data.read(instance.status, "status");
  data.read(instance.tags, "tags");
  data.read(instance.auto_balance, "be/auto_balance");
  data.read(instance.disk_template, "disk_template");
  data.read(instance.spindle_use, "be/spindle_use");
  const auto sizes = data.get<std::vector<std::int64_t>>("disk.sizes");
  Value listed;
  data.take(listed, cells.all().bare(cells.index("disk.spindles"), to_itself));
  if (!data) return fail(data.error());
  const auto spindles = to_optional_ints(listed);
  if (!spindles) return fail(cells.all().owned("disk.spindles", spindles.error()));
  instance.disks = disks_of(sizes, *spindles, cells.if_good("disk.roles"));
  data.read(instance.is_forthcoming, "forthcoming");
  if (!data) return fail(data.error());
  set_usual_takings(instance);
  read_start_parameters(cells.if_good("admin_state"), cells.if_good("be/minmem"), instance);
  parameters_.add_instance(cells.if_good("be/always_failover"), cells.if_good("hypervisor"));
  builder_.add(std::move(instance), placement);
  return {};
}

Status LuxiReader::read_cluster(Value info) {
  if (!info.is(json::Kind::Object)) return fail("Cannot parse cluster info, not a JSON record");
  FieldReader data(Owned{info, "Parsing cluster info", {}});
  data.read(builder_.cluster().tags, "tags");
  data.read(builder_.cluster().policy, "ipolicy");
  const auto master = data.get<std::string>("master");
  const auto hypervisor = data.get<std::string>("default_hypervisor", to_hypervisor);
  if (!data) return fail(data.error());
  parameters_.apply(info, builder_.cluster());
  return builder_.set_cluster(hypervisor, master);
}

}  // namespace ballast::ganeti
