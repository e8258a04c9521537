// SPDX-License-Identifier: BSD-2-Clause
// The columns of the text format that have a syntax of their own.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cassert>
#include <charconv>
#include <utility>

#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "ganeti/backend/text.hpp"
#include "ganeti/model/ganeti_release.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/storage_units.hpp"

namespace ballast::ganeti {
namespace {

constexpr std::string_view kMigrationKey = "migration";
constexpr std::string_view kMinmemKey = "minmem";
constexpr std::string_view kAdminStateKey = "admin_state";
constexpr std::string_view kFirmwareKey = "firmware_size";
constexpr std::array kInstanceKeys{kMigrationKey, kMinmemKey, kAdminStateKey, kFirmwareKey};
constexpr std::string_view kResyncKey = "resync-rate";
constexpr std::string_view kBandwidthKey = "migration_bandwidth";
constexpr std::string_view kVersionKey = "software_version";

/// The value of the surplus column NAME=VALUE.
std::optional<std::string_view> find_parameter(const Fields& fields, std::string_view name) {
  for (std::string_view column : split(fields.rest, '|')) {
    if (column.starts_with(name) && column.substr(name.size()).starts_with('='))
      return column.substr(name.size() + 1);
  }
  return std::nullopt;
}

std::unexpected<Error> bad_parameter(const Fields& fields, Place place, std::string_view name,
                                     std::string_view value, std::string_view expected) {
  place.column += static_cast<std::size_t>(value.data() - fields.rest.data());
  return fail(fmt::format("{} is {}, but must be {}", name, quoted(value), expected),
              std::move(place));
}

Status read_amount(const Fields& fields, const Place& place, std::string_view name,
                   std::int64_t least, std::optional<std::int64_t>& amount) {
  const auto text = find_parameter(fields, name);
  if (!text) return {};
  amount = parse_count<std::int64_t>(*text);
  if (amount >= least) return {};
  return bad_parameter(fields, place, name, *text,
                       fmt::format("a whole number of at least {}", least));
}

template <class T>
std::string parameter_column(std::string_view name, const std::optional<T>& value) {
  return value ? fmt::format("|{}={}", name, *value) : "";
}

/// Splits the firmware disk off the one disk that stands for all disks of the instance.
Status read_firmware(const Fields& fields, const Place& place, Instance& instance) {
  assert(instance.disks.size() == 1);
  const auto text = find_parameter(fields, kFirmwareKey);
  if (!text) return {};
  const std::int64_t mib = parse_count<std::int64_t>(*text).value_or(0);
  if (mib < 1 || mib > instance.disk_mib)
    return bad_parameter(fields, place, kFirmwareKey, *text,
                         "a part of the total disk size in MiB");
  Disk& data = instance.disks.front();
  data.size_mib = data.taken_mib = instance.disk_mib - mib;
  Disk firmware;
  firmware.size_mib = firmware.taken_mib = mib;
  if (data.spindles) firmware.spindles = 0;
  firmware.is_firmware = true;
  instance.disks.push_back(std::move(firmware));
  return {};
}

}  // namespace

Status read_instance_parameters(Fields& fields, const Place& place, Instance& instance) {
  if (const auto text = find_parameter(fields, kMigrationKey)) {
    const auto* word = std::ranges::find(kMigrationWords, *text);
    if (word == kMigrationWords.end())
      return bad_parameter(fields, place, kMigrationKey, *text, "live, non-live or failover");
    instance.migration = static_cast<Migration>(word - kMigrationWords.begin());
  }
  if (const auto text = find_parameter(fields, kAdminStateKey)) {
    const auto status = status_of_admin_state(*text);
    if (!status) return bad_parameter(fields, place, kAdminStateKey, *text, "up, down or offline");
    if (instance.is_node_reported_down() && status != InstanceStatus::Running)
      instance.hidden_status = status;
  }
  if (Status read = read_firmware(fields, place, instance); !read) return read;
  // An instance whose disks are unknown has no column for them.
  const std::size_t equals = fields.rest.find('=');
  fields.has_rest =
      equals == std::string_view::npos || !contains(kInstanceKeys, fields.rest.substr(0, equals));
  return read_amount(fields, place, kMinmemKey, 1, instance.min_memory_mib);
}

Status read_policy_parameters(const Fields& fields, const Place& place, Cluster& cluster,
                              Group* group) {
  if (group != nullptr) return read_amount(fields, place, kResyncKey, 1, group->resync_kib_per_s);
  cluster.ganeti_version = find_parameter(fields, kVersionKey).value_or("");
  return read_amount(fields, place, kBandwidthKey, 0, cluster.migration_mib_per_s);
}

std::string ignored_parameter(const Fields& fields, ParameterLine line) {
  constexpr std::array kAll{kMigrationKey, kMinmemKey,    kAdminStateKey, kFirmwareKey,
                            kResyncKey,    kBandwidthKey, kVersionKey};
  std::vector<std::string_view> expected;
  if (line == ParameterLine::Instance) expected.assign(kInstanceKeys.begin(), kInstanceKeys.end());
  if (line == ParameterLine::ClusterPolicy) expected = {kBandwidthKey, kVersionKey};
  if (line == ParameterLine::GroupPolicy) expected = {kResyncKey};
  bool is_escaped = false;
  for (const std::string_view column : split(fields.rest, '|')) {
    const std::string_view name = column.substr(0, column.find('='));
    // The entries of storage units and disks have commas, and may contain an escaped bar.
    if (std::exchange(is_escaped, column.ends_with('\\')) || contains(name, ',')) continue;
    std::string advice;
    if (name == column) {
      if (!nearest(name.substr(0, name.find_first_of(": ")), kAll) &&
          (name.empty() || !contains(kMigrationWords, name)))
        continue;
      advice = "write a parameter as NAME=VALUE";
    } else if (std::erase(expected, name) > 0) {
      continue;
    } else {
      advice = contains(kAll, name) ? "the parameter is repeated, or belongs on another line"
                                    : "no parameter has this name" + did_you_mean(name, expected);
    }
    return fmt::format("the column {} is ignored: {}", quoted(column), advice);
  }
  return "";
}

std::string instance_parameters(const Instance& instance) {
  std::optional<std::string_view> migration;
  std::optional<std::string_view> admin_state;
  if (instance.migration != Migration::Unknown) migration = word_of(instance.migration);
  if (instance.hidden_status)
    admin_state = instance.hidden_status == InstanceStatus::AdminDown ? "down" : "offline";
  return parameter_column(kMigrationKey, migration) +
         parameter_column(kMinmemKey, instance.min_memory_mib) +
         parameter_column(kAdminStateKey, admin_state);
}

std::string firmware_parameter(const Instance& instance) {
  const Disk* disk = find_by(instance.disks, true, &Disk::is_firmware);
  if (disk == nullptr) return "";
  // Without storage units, the disks of an allocator request have only their size.
  const std::int64_t metadata = has_secondary(instance.disk_template) ? kDrbdMetadataMib : 0;
  const std::int64_t mib =
      disk->taken_mib > 0 ? disk->taken_mib + disk->meta_mib : disk->size_mib + metadata;
  return parameter_column(kFirmwareKey,
                          mib > 0 && mib <= instance.disk_mib ? std::optional(mib) : std::nullopt);
}

std::string policy_parameters(const Cluster& cluster, const Group* group) {
  if (group != nullptr) return parameter_column(kResyncKey, group->resync_kib_per_s);
  // The version is whatever the master said, and must not break the line.
  const std::string version =
      cluster.ganeti_version.substr(0, cluster.ganeti_version.find_first_of("|\r\n"));
  return parameter_column(kBandwidthKey, cluster.migration_mib_per_s) +
         parameter_column(kVersionKey, version.empty() ? std::nullopt : std::optional(version));
}

bool has_parameters(const Cluster& cluster) {
  return !policy_parameters(cluster, nullptr).empty() ||
         std::ranges::any_of(
             cluster.groups,
             [](const Group& group) { return group.resync_kib_per_s.has_value(); }) ||
         std::ranges::any_of(cluster.instances, [](const Instance& instance) {
           return !instance_parameters(instance).empty();
         });
}

namespace {

InstanceSpec read_spec(RowReader& row, const std::string& owner, std::string_view text) {
  constexpr std::size_t kColumns = 6;
  const std::vector<std::string_view> parts = split(text, ',');
  row.require(parts.size() >= kColumns, [&] {
    return fmt::format("Invalid ispec data for {}: {}", owner,
                       shown_list(std::span<const std::string_view>(parts)));
  });
  if (row.failed()) return {};
  InstanceSpec spec;
  spec.memory_mib = row.integer(owner + "/memsize", parts[0]);
  spec.cpu_count = row.integer(owner + "/cpucount", parts[1]);
  spec.disk_mib = row.integer(owner + "/disksize", parts[2]);
  spec.disk_count = row.integer(owner + "/diskcount", parts[3]);
  spec.nic_count = row.integer(owner + "/niccount", parts[4]);
  spec.spindle_use = row.integer(owner + "/spindleuse", parts[5]);
  return spec;
}

std::vector<SpecRange> read_ranges(RowReader& row, const std::string& owner,
                                   std::string_view text) {
  const std::vector<std::string_view> parts = split(text, ';');
  row.require(parts.size() % 2 == 0, [&] { return "Odd number of min/max specs for " + owner; });
  std::vector<SpecRange> ranges;
  for (std::size_t i = 0; i + 1 < parts.size() && !row.failed(); i += 2) {
    const InstanceSpec min = read_spec(row, owner + "/minspec", parts[i]);
    const InstanceSpec max = read_spec(row, owner + "/maxspec", parts[i + 1]);
    ranges.push_back({min, max});
  }
  return ranges;
}

std::vector<DiskTemplate> read_policy_templates(RowReader& row, std::string_view text) {
  std::vector<DiskTemplate> templates;
  for (const std::string_view part : split(text, ',')) {
    const std::optional<DiskTemplate> disk_template = parse_disk_template(part);
    row.require(disk_template.has_value(), [&] {
      return "Invalid string value for type DiskTemplate: " + shown_string(part);
    });
    if (row.failed()) break;
    templates.push_back(*disk_template);
  }
  return templates;
}

std::string spec_text(const InstanceSpec& spec) {
  return fmt::format("{},{},{},{},{},{}", spec.memory_mib, spec.cpu_count, spec.disk_mib,
                     spec.disk_count, spec.nic_count, spec.spindle_use);
}

}  // namespace

PolicyReader::PolicyReader(Cluster& cluster)
    : cluster_(cluster), has_own_policy_(cluster.groups.size()) {
  for (const GroupId id : group_ids(cluster)) {
    const Group& group = cluster[id];
    groups_.emplace(group.name, id);
    if (group.uuid != group.name) groups_.emplace(group.uuid, id);
  }
}

Result<Group*> PolicyReader::group_of(const std::string& owner) {
  if (owner.empty()) return nullptr;
  const auto [first, last] = groups_.equal_range(owner);
  if (first == last || std::next(first) != last)
    return fail(fmt::format("Wrong number of elems found with name {}", owner));
  has_own_policy_[first->second.index()] = true;
  return &cluster_.groups[first->second.index()];
}

void PolicyReader::inherit() {
  for (std::size_t i = 0; i < cluster_.groups.size(); ++i) {
    if (!has_own_policy_[i]) cluster_.groups[i].policy = cluster_.policy;
  }
}

Status PolicyReader::read(std::string_view line, Place place) {
  constexpr std::size_t kColumns = 6;
  const Fields fields = split_fields(line, kColumns);
  if (fields.count < kColumns) {
    const std::vector<std::string_view> parts = split(line, '|');
    return fail(fmt::format("Invalid ipolicy data: '{}'",
                            shown_list(std::span<const std::string_view>(parts))));
  }
  const std::string owner(fields.at[0]);
  RowReader row(owner);
  InstancePolicy policy;
  policy.standard = read_spec(row, owner + "/stdspec", fields.at[1]);
  policy.ranges = read_ranges(row, owner, fields.at[2]);
  policy.disk_templates = read_policy_templates(row, fields.at[3]);
  policy.vcpu_ratio = row.real(owner + "/vcpu_ratio", fields.at[4]);
  policy.spindle_ratio = row.real(owner + "/spindle_ratio", fields.at[5]);
  if (row.failed()) return fail(row.error());
  const Result<Group*> group = group_of(owner);
  if (!group) return fail(group.error());
  (*group == nullptr ? cluster_.policy : (*group)->policy) = std::move(policy);
  place.column += line.size() - fields.rest.size();
  return read_policy_parameters(fields, place, cluster_, *group);
}

std::string policy_line(std::string_view owner, const InstancePolicy& policy) {
  std::string ranges;
  for (const SpecRange& range : policy.ranges) {
    if (!ranges.empty()) ranges += ';';
    ranges += spec_text(range.min) + ';' + spec_text(range.max);
  }
  std::string templates;
  for (const DiskTemplate disk_template : policy.disk_templates) {
    if (!templates.empty()) templates += ',';
    templates += text_of(disk_template);
  }
  return fmt::format("{}|{}|{}|{}|{}|{}", owner, spec_text(policy.standard), ranges, templates,
                     shown(policy.vcpu_ratio), shown(policy.spindle_ratio));
}

namespace {

/// The parameter of a disk entry that is the DRBD metadata of the entry before it.
constexpr std::string_view kMetadataMark = "metadata";
/// The parameter of the entry of a firmware disk.
constexpr std::string_view kFirmwareMark = "firmware";
/// The start of the parameter of a drbd8 unit that names the volume group for new metadata.
constexpr std::string_view kMetavgPrefix = "metavg=";

/// One field with its escapes resolved, and where it began (bytes from the column's start).
struct Field {
  std::string text;
  std::size_t offset = 0;
};

struct Entry {
  std::vector<Field> fields;
  std::string_view raw;
  std::size_t offset = 0;
};

/// Entries separated or ended by ';', fields by ','. A backslash makes the next character literal;
/// a bare
/// '|' ends the column.
class ColumnReader {
 public:
  ColumnReader(std::string_view column, const Place& place, std::string_view what)
      : column_(column), place_(place), what_(what) {}

  Result<std::vector<Entry>> read() {
    std::vector<Entry> entries;
    while (at_ < column_.size() && column_[at_] != '|') {
      Entry entry;
      entry.offset = at_;
      if (const Status status = read_entry(entry); !status) return fail(status.error());
      entries.push_back(std::move(entry));
      if (column_.substr(at_).starts_with(';')) ++at_;
    }
    return entries;
  }

  [[nodiscard]] std::unexpected<Error> bad(const Entry& entry, std::size_t offset,
                                           std::string_view why) const {
    Place place = place_;
    place.column += offset;
    return fail(fmt::format("{} entry {}: {}", what_, quoted(entry.raw), why), std::move(place));
  }

 private:
  Status read_entry(Entry& entry) {
    entry.fields.push_back({{}, at_});
    std::size_t problem = std::string_view::npos;
    std::string_view why;
    for (; at_ < column_.size(); ++at_) {
      char c = column_[at_];
      if (c == ';' || c == '|') break;
      if (c == ',') {
        entry.fields.push_back({{}, at_ + 1});
        continue;
      }
      if (c == '\\' && at_ + 1 == column_.size()) {
        problem = at_;
        why = "the entry ends with a backslash";
        continue;
      }
      if (c == '\\') c = column_[++at_];
      if (static_cast<unsigned char>(c) < 0x20 || c == 0x7f) {
        problem = at_;
        why = "the entry contains a control character";
      }
      entry.fields.back().text += c;
    }
    entry.raw = column_.substr(entry.offset, at_ - entry.offset);
    if (problem != std::string_view::npos) return bad(entry, problem, why);
    return {};
  }

  std::string_view column_;
  const Place& place_;
  std::string_view what_;
  std::size_t at_ = 0;
};

/// Empty text where the field is a size; else why it is not one.
std::string_view read_size(const std::string& text, std::int64_t& size) {
  const char* const end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, size);
  if (error == std::errc::result_out_of_range) return "is too large";
  if (error != std::errc() || stop != end) return "is not a number";
  if (size < 0) return "is negative";
  return {};
}

std::vector<std::string> parameters_from(const Entry& entry, std::size_t first) {
  std::vector<std::string> parameters;
  for (std::size_t i = first; i < entry.fields.size(); ++i)
    parameters.push_back(entry.fields[i].text);
  return parameters;
}

Status read_sizes(const ColumnReader& reader, const Entry& entry,
                  std::initializer_list<std::string_view> names,
                  std::initializer_list<std::int64_t*> sizes) {
  const std::size_t needed = names.size() + 2;
  if (entry.fields.size() < needed) {
    return reader.bad(entry, entry.offset,
                      fmt::format("it has {} field{}, but needs at least {}", entry.fields.size(),
                                  entry.fields.size() == 1 ? "" : "s", needed));
  }
  for (std::size_t i = 0; i < names.size(); ++i) {
    const Field& field = entry.fields[i];
    const std::string_view why = read_size(field.text, *sizes.begin()[i]);
    if (!why.empty())
      return reader.bad(entry, field.offset, fmt::format("{} {}", names.begin()[i], why));
  }
  const Field& type = entry.fields[names.size()];
  if (type.text.empty()) return reader.bad(entry, type.offset, "type is empty");
  return {};
}

bool is_drbd(const Cluster& cluster, StorageKeyId unit) { return cluster[unit].type == "drbd8"; }

/// Whether `metadata` can be the DRBD metadata of `disk`.
bool can_belong_to(const Cluster& cluster, const Disk& metadata, const Disk& disk) {
  return metadata.size_mib == kDrbdMetadataMib && is_drbd(cluster, metadata.unit) &&
         is_drbd(cluster, disk.unit) && !adds_metadata(disk);
}

/// Earlier releases did not mark metadata in another volume group. An entry of 128 MiB is a disk
/// only if such an entry follows it, because it would otherwise have no space for data. That is why
/// the list is read backwards.
void join_unmarked_metadata(const Cluster& cluster, std::vector<Disk>& disks) {
  for (std::size_t i = disks.size(); i-- > 1;) {
    const Disk& last = disks[i];
    if (adds_metadata(last) || last.unit == disks[i - 1].unit ||
        !can_belong_to(cluster, last, disks[i - 1]))
      continue;
    set_takings(cluster, DiskTemplate::Drbd, disks[i - 1], last.unit);
    disks.erase(disks.begin() + static_cast<std::ptrdiff_t>(i));
  }
}

void append_escaped(std::string& text, std::string_view part) {
  for (const char c : part) {
    if (c == ',' || c == ';' || c == '|' || c == '\\') text += '\\';
    text += c;
  }
}

void append_key(std::string& text, const StorageKey& key,
                const std::vector<std::string>& parameters) {
  text += ',';
  append_escaped(text, key.type);
  text += ',';
  append_escaped(text, key.key);
  for (const std::string& parameter : parameters) {
    text += ',';
    append_escaped(text, parameter);
  }
}

}  // namespace

Result<std::vector<StorageUnit>> read_storage_column(std::string_view column, const Place& place,
                                                     Cluster& cluster) {
  ColumnReader reader(column, place, "storage");
  const Result<std::vector<Entry>> entries = reader.read();
  if (!entries) return fail(entries.error());
  std::vector<StorageUnit> units;
  for (const Entry& entry : *entries) {
    StorageUnit unit;
    if (const Status status =
            read_sizes(reader, entry, {"free", "total"}, {&unit.free_mib, &unit.total_mib});
        !status) {
      return fail(status.error());
    }
    if (unit.free_mib > unit.total_mib) {
      return reader.bad(entry, entry.offset,
                        fmt::format("free space ({} MiB) exceeds the total ({} MiB)", unit.free_mib,
                                    unit.total_mib));
    }
    unit.key = intern_storage_key(cluster, entry.fields[2].text, entry.fields[3].text);
    unit.parameters = parameters_from(entry, 4);
    if (std::any_of(units.begin(), units.end(),
                    [&](const StorageUnit& other) { return other.key == unit.key; })) {
      return reader.bad(
          entry, entry.offset,
          fmt::format("the node already has a storage unit {}", to_string(cluster[unit.key])));
    }
    units.push_back(std::move(unit));
  }
  return units;
}

Result<std::vector<Disk>> read_disks_column(std::string_view column, const Place& place,
                                            Cluster& cluster) {
  ColumnReader reader(column, place, "disks");
  const Result<std::vector<Entry>> entries = reader.read();
  if (!entries) return fail(entries.error());
  std::vector<Disk> disks;
  for (const Entry& entry : *entries) {
    Disk disk;
    if (const Status status = read_sizes(reader, entry, {"size"}, {&disk.size_mib}); !status) {
      return fail(status.error());
    }
    disk.taken_mib = disk.size_mib;
    disk.unit = intern_storage_key(cluster, entry.fields[1].text, entry.fields[2].text);
    disk.parameters = parameters_from(entry, 3);
    disk.is_firmware = std::erase(disk.parameters, kFirmwareMark) > 0;
    if (!contains(disk.parameters, kMetadataMark)) {
      disks.push_back(std::move(disk));
    } else if (!disks.empty() && can_belong_to(cluster, disk, disks.back())) {
      set_takings(cluster, DiskTemplate::Drbd, disks.back(), disk.unit);
    } else {
      return reader.bad(entry, entry.offset,
                        "metadata must be 128 MiB of type drbd8, and follow a disk of that type");
    }
  }
  join_unmarked_metadata(cluster, disks);
  return disks;
}

void take_metadata_unit(Node& node, Cluster& cluster) {
  for (StorageUnit& unit : node.units) {
    const auto named = std::ranges::find_if(
        unit.parameters, [](const std::string& one) { return one.starts_with(kMetavgPrefix); });
    if (named == unit.parameters.end() || !is_drbd(cluster, unit.key)) continue;
    cluster.groups[node.group.index()].metadata_unit =
        intern_storage_key(cluster, "drbd8", named->substr(kMetavgPrefix.size()));
    unit.parameters.erase(named);
  }
}

std::string storage_column(const Cluster& cluster, const Node& node, const NodeState& state) {
  const StorageKeyId metadata = cluster[node.group].metadata_unit;
  const bool has_choice = std::ranges::count(cluster.storage_keys, "drbd8", &StorageKey::type) > 1;
  std::string text;
  for (const StorageUnit& unit : node.units) {
    const bool is_set =
        unit.capacity >= 0 && static_cast<std::size_t>(unit.capacity) < state.capacities.size();
    const std::int64_t free = is_set ? state.capacity(unit.capacity).free_mib : unit.free_mib;
    if (!text.empty()) text += ';';
    text += fmt::format("{},{}", free, unit.total_mib);
    append_key(text, cluster[unit.key], unit.parameters);
    if (has_choice && !metadata.is_none() && is_drbd(cluster, unit.key))
      append_escaped(text += ',', std::string(kMetavgPrefix) + cluster[metadata].key);
  }
  return text;
}

std::string disks_column(const Cluster& cluster, const Instance& instance) {
  std::string text;
  for (const Disk& disk : instance.disks) {
    if (disk.unit.is_none()) continue;
    if (!text.empty()) text += ';';
    // A request may put a DRBD disk on a unit of another type, which cannot carry the mark.
    const bool is_marked = adds_metadata(disk) && is_drbd(cluster, disk.unit);
    text += std::to_string(adds_metadata(disk) && !is_marked ? disk.taken_mib + disk.meta_mib
                                                             : disk.size_mib);
    append_key(text, cluster[disk.unit], disk.parameters);
    if (disk.is_firmware) append_escaped(text += ',', kFirmwareMark);
    if (!is_marked) continue;
    text += ';' + std::to_string(kDrbdMetadataMib);
    append_key(text, cluster[disk.meta_unit.is_none() ? disk.unit : disk.meta_unit],
               {std::string(kMetadataMark)});
  }
  return text;
}

}  // namespace ballast::ganeti
