// SPDX-License-Identifier: BSD-2-Clause
// Reading the text format.
#include "ganeti/backend/text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <cstdint>
#include <cstring>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "ganeti/backend/json.hpp"

namespace ballast::ganeti {

/// Name -> index, one flat table; a name that is put again means the later index. Its own copies of
/// the names lie side by side, which a cache holds where the lines of a file would not fit.
class NameIndex {
 public:
  explicit NameIndex(std::size_t expected);

  void put(std::string_view name, std::int32_t index);
  /// -1 where the name is not known.
  [[nodiscard]] std::int32_t find(std::string_view name) const;

 private:
  struct Slot {
    std::size_t begin = 0;  ///< in `names_`
    std::uint32_t length = 0;
    std::int32_t index = -1;
  };
  [[nodiscard]] std::size_t slot_of(std::string_view name) const;

  std::string names_;
  std::vector<Slot> slots_;  ///< size: a power of two, at most half full
};

namespace {

std::string shown_fields(std::string_view line) {
  const std::vector<std::string_view> parts = split(line, '|');
  return shown_list(std::span<const std::string_view>(parts));
}

/// `Y` or `N`; anything else fails with `message` and the text.
template <class Message>
bool read_flag(RowReader& row, std::string_view text, Message message) {
  row.require(text == "Y" || text == "N", message);
  return text == "Y";
}

/// What a line of each section looks like. Cluster tags cannot be wrong.
constexpr std::string_view kGroupLine =
    "a node group: NAME|UUID|POLICY|TAGS, where POLICY is preferred, last_resort or unallocable";
constexpr std::string_view kNodeLine =
    "a node: NAME|MEMORY|NODE_MEMORY|FREE_MEMORY|DISK|FREE_DISK|CPUS|ROLE|GROUP_UUID, with sizes "
    "in MiB and without a unit";
constexpr std::string_view kInstanceLine =
    "an instance: NAME|MEMORY|DISK|VCPUS|STATUS|AUTO_BALANCE|PRIMARY|SECONDARY|TEMPLATE|TAGS, such "
    "as web1|4096|20480|2|running|Y|node1|node2|drbd|, with the full names of its nodes";
constexpr std::string_view kPolicyLine =
    "an instance policy: GROUP|STANDARD|MIN;MAX|TEMPLATES|VCPU_RATIO|SPINDLE_RATIO";

std::string sections_hint(std::string_view content, const std::string& file) {
  const std::size_t first = content.find_first_not_of(" \t\r\n");
  if (first == std::string_view::npos) return file + " is empty. hscan writes a snapshot.";
  if (content[first] == '{' || content[first] == '[') {
    return file +
           " looks like JSON, but a text snapshot is expected. Read an allocator request "
           "with -I, and a plan with hplan.";
  }
  if (content.find('\n') == std::string_view::npos && content.find('\r') != std::string_view::npos)
    return file + " has CR line ends. Convert them to LF.";
  return file +
         " must list node groups, nodes, instances and cluster tags, with one empty line "
         "after each of the first three; see ballast-text(5).";
}

class TextReader {
 public:
  TextReader(const Sections& sections, const std::string& file, const TextOptions& options)
      : sections_(sections),
        file_(file),
        options_(options),
        group_index_(sections.at[0].size()),
        node_index_(sections.at[1].size()) {}

  Result<Snapshot> read() {
    if (const Status status = read_all(); !status) return fail(status.error());
    return std::move(snapshot_);
  }

  /// After an error: the line at which it was found.
  [[nodiscard]] std::string hint() const {
    const std::size_t line = sections_.line_number(*line_);
    const bool begins_section = line > 1 && sections_.lines[line - 2].empty();
    const bool has_columns = line_->find('|') != std::string_view::npos;
    return fmt::format("{}:{}: expected {}.{}{} See ballast-text(5).", file_, line, expected_,
                       begins_section ? " An empty line starts the next section." : "",
                       line_->starts_with('#') ? " The format has no comments."
                       : has_columns           ? ""
                                               : " Columns are separated by \"|\".");
  }

 private:
  template <class ReadLine>
  Status read_section(Lines lines, std::string_view expected, ReadLine read_line) {
    expected_ = expected;
    for (const std::string_view& line : lines) {
      line_ = &line;
      if (Status status = read_line(line); !status) return status;
    }
    return {};
  }

  Status read_all() {
    Cluster& cluster = snapshot_.cluster;
    cluster.nodes.reserve(sections_.at[1].size());
    snapshot_.state.nodes.reserve(sections_.at[1].size());
    cluster.instances.reserve(sections_.at[2].size());
    snapshot_.state.placements.reserve(sections_.at[2].size());
    Status status =
        read_section(sections_.at[0], kGroupLine, std::bind_front(&TextReader::read_group, this));
    if (status)
      status =
          read_section(sections_.at[1], kNodeLine, std::bind_front(&TextReader::read_node, this));
    if (status)
      status = read_section(sections_.at[2], kInstanceLine,
                            std::bind_front(&TextReader::read_instance, this));
    if (!status) return status;
    cluster.tags.assign(sections_.at[3].begin(), sections_.at[3].end());
    PolicyReader policies(cluster);
    status = read_section(sections_.at[4], kPolicyLine, [&](const std::string_view& line) {
      check_surplus(split_fields(line, 6), line.starts_with('|') ? ParameterLine::ClusterPolicy
                                                                 : ParameterLine::GroupPolicy);
      return policies.read(line, {file_, sections_.line_number(line), 1});
    });
    policies.inherit();
    cluster.is_saved_in_full = has_parameters(cluster);
    return status;
  }

  /// A generated file repeats its mistake on every line, so only the first few are reported.
  void warn(const char* code, const std::string& text) {
    constexpr std::size_t kMostWarnings = 10;
    if (snapshot_.input_warnings.size() == kMostWarnings) return;
    snapshot_.input_warnings.push_back(
        {code, fmt::format("{}:{}: {}", file_, sections_.line_number(*line_), text)});
  }

  void check_surplus(const Fields& fields, ParameterLine line) {
    if (!fields.has_rest) return;
    if (const std::string text = ignored_parameter(fields, line); !text.empty())
      warn("UNKNOWN_COLUMN", text);
  }

  Status read_group(std::string_view line);
  Status read_node(const std::string_view& line);
  Status read_instance(const std::string_view& line);
  static void read_node_numbers(RowReader& row, const Fields& fields, Node& node);
  Status read_units(const std::string_view& line, const Fields& fields, Node& node);
  Status read_disks(const std::string_view& line, const Fields& fields, Instance& instance);
  [[nodiscard]] Place place_of(const std::string_view& line, std::string_view column) const {
    return {file_, sections_.line_number(line),
            static_cast<std::size_t>(column.data() - line.data()) + 1};
  }
  NodeId read_node_name(RowReader& row, std::string_view text, std::string_view instance);

  const Sections& sections_;
  const std::string& file_;
  const TextOptions& options_;
  NameIndex group_index_;
  NameIndex node_index_;
  const std::string_view* line_ = nullptr;  ///< the line being read
  std::string_view expected_;
  bool has_storage_ = false;  ///< some node read so far tells its units
  Snapshot snapshot_;
};

Status TextReader::read_group(std::string_view line) {
  constexpr std::size_t kNeeded = 4;
  const Fields fields = split_fields(line, kNeeded + 1);
  if (fields.count < kNeeded)
    return fail(fmt::format("Invalid/incomplete group data: '{}'", shown_fields(line)));
  const std::optional<AllocPolicy> policy = parse_alloc_policy(fields.at[2]);
  if (!policy)
    return fail("Invalid string value for type AllocPolicy: " + shown_string(fields.at[2]));
  check_surplus(fields, ParameterLine::Other);
  Group group;
  group.name = fields.at[0];
  group.uuid = fields.at[1];
  group.alloc_policy = *policy;
  group.tags = comma_list(fields.at[3]);
  group.networks = comma_list(fields.get(4, ""));
  group_index_.put(fields.at[1], static_cast<std::int32_t>(snapshot_.cluster.groups.size()));
  snapshot_.cluster.groups.push_back(std::move(group));
  return {};
}

void TextReader::read_node_numbers(RowReader& row, const Fields& fields, Node& node) {
  node.total_mem = row.real(fields.at[1]);
  node.node_mem = row.integer(fields.at[2]);
  node.free_mem = row.integer(fields.at[3]);
  node.total_disk = row.real(fields.at[4]);
  node.reported_free_disk = row.integer(fields.at[5]);
  node.total_cpu = row.real(fields.at[6]);
  node.os_cpus = row.integer(fields.get(13, "1"));
  node.total_spindles = row.integer(fields.get(9, "1"));
  node.cpu_speed = row.real(fields.get(14, "1.0"));
  node.reported_free_spindles = row.integer(fields.get(12, "0"));
  const std::string_view exclusive = fields.get(11, "N");
  node.has_exclusive_storage = read_flag(row, exclusive, [&] {
    return fmt::format("Invalid exclusive_storage value for node '{}': {}", node.name, exclusive);
  });
  node.is_offline = fields.at[7] == "Y";
  node.is_master = fields.at[7] == "M";
  node.tags = comma_list(fields.get(10, ""));
}

Status TextReader::read_node(const std::string_view& line) {
  constexpr std::size_t kNeeded = 9;
  const Fields fields = split_fields(line, Fields::kMost);
  if (fields.count < kNeeded)
    return fail(fmt::format("Invalid/incomplete node data: '{}'", shown_fields(line)));
  const std::int32_t group = group_index_.find(fields.at[8]);
  if (group < 0)
    return fail(fmt::format("Unknown group '{}' for node {}", fields.at[8], fields.at[0]));
  check_surplus(fields, ParameterLine::Other);
  Node node;
  node.name = fields.at[0];
  node.group = GroupId(group);
  if (std::find(fields.at.begin() + 1, fields.at.begin() + 7, "?") != fields.at.begin() + 7) {
    node.is_offline = true;
    node.os_cpus = 0;
    node.total_spindles = 0;
  } else {
    RowReader row(fields.at[0]);
    read_node_numbers(row, fields, node);
    if (row.failed()) return fail(row.error());
    if (!node.is_offline && !node.is_master && fields.at[7] != "N") {
      return fail(fmt::format("node {} has the unknown role {}; write Y for offline, M for the "
                              "master, or N for another online node",
                              node.name, quoted(fields.at[7])),
                  place_of(line, fields.at[7]));
    }
    if (Status status = read_units(line, fields, node); !status) return status;
  }
  node_index_.put(fields.at[0], static_cast<std::int32_t>(snapshot_.cluster.nodes.size()));
  snapshot_.state.nodes.push_back(initial_state(node));
  snapshot_.cluster.nodes.push_back(std::move(node));
  snapshot_.node_lines.push_back(sections_.line_number(line));
  return {};
}

Status TextReader::read_units(const std::string_view& line, const Fields& fields, Node& node) {
  if (!fields.has_rest || options_.ignore_storage) return {};
  auto units = read_storage_column(fields.rest, place_of(line, fields.rest), snapshot_.cluster);
  if (!units) return fail(std::move(units.error()));
  node.units = std::move(*units);
  take_metadata_unit(node, snapshot_.cluster);
  node.storage_told = true;
  has_storage_ = true;
  return {};
}

/// Precondition: the instance has the one disk that columns 3 and 12 describe; its spindles go to
/// the first disk that is told. Where no node tells storage, the column is a surplus one.
Status TextReader::read_disks(const std::string_view& line, const Fields& fields,
                              Instance& instance) {
  if (!fields.has_rest || !has_storage_) return {};
  auto disks = read_disks_column(fields.rest, place_of(line, fields.rest), snapshot_.cluster);
  if (!disks) return fail(std::move(disks.error()));
  const std::optional<std::int64_t> spindles = instance.disks.front().spindles;
  instance.disks = std::move(*disks);
  instance.disks_told = true;
  for (Disk& disk : instance.disks) {
    if (spindles) disk.spindles = &disk == instance.disks.data() ? *spindles : 0;
  }
  return {};
}

NodeId TextReader::read_node_name(RowReader& row, std::string_view text,
                                  std::string_view instance) {
  const std::int32_t index = node_index_.find(text);
  row.require(index >= 0,
              [&] { return fmt::format("Unknown node '{}' for instance {}", text, instance); });
  return NodeId(index);
}

Status TextReader::read_instance(const std::string_view& line) {
  constexpr std::size_t kNeeded = 10;
  Fields fields = split_fields(line, kNeeded + 3);
  if (fields.count < kNeeded)
    return fail(fmt::format("Invalid/incomplete instance data: '{}'", shown_fields(line)));
  check_surplus(fields, ParameterLine::Instance);
  const std::string_view name = fields.at[0];
  RowReader row(name);
  Instance instance;
  Placement placement;
  instance.name = name;
  placement.primary = read_node_name(row, fields.at[6], name);
  if (!fields.at[7].empty()) placement.secondary = read_node_name(row, fields.at[7], name);
  instance.memory_mib = row.integer(fields.at[1]);
  instance.disk_mib = row.integer(fields.at[2]);
  instance.vcpus = row.integer(fields.at[3]);
  const std::optional<InstanceStatus> status = parse_instance_status(fields.at[4]);
  row.require(status.has_value(), [&] {
    return "Invalid string value for type InstanceStatus: " + shown_string(fields.at[4]);
  });
  instance.auto_balance = read_flag(row, fields.at[5], [&] {
    return fmt::format("Invalid auto_balance value '{}' for instance {}", fields.at[5], name);
  });
  const std::optional<DiskTemplate> disk_template = parse_disk_template(fields.at[8]);
  row.require(disk_template.has_value(), [&] {
    return fmt::format("Instance {}: Invalid string value for type DiskTemplate: {}", name,
                       shown_string(fields.at[8]));
  });
  instance.spindle_use = row.integer(fields.get(10, "1"));
  const std::string_view spindles = fields.get(11, "-");
  Disk disk;
  if (spindles != "-") disk.spindles = row.integer(spindles);
  const std::string_view forthcoming = fields.get(12, "N");
  instance.is_forthcoming = read_flag(row, forthcoming, [&] {
    return fmt::format("Invalid forthcoming value '{}' for instance {}", forthcoming, name);
  });
  row.require(!(disk_template == DiskTemplate::Drbd && placement.primary == placement.secondary),
              [&] {
                return fmt::format("Instance {} has same primary and secondary node - {}", name,
                                   fields.at[6]);
              });
  if (row.failed()) return fail(row.error());
  instance.status = *status;
  instance.disk_template = *disk_template;
  instance.tags = comma_list(fields.at[9]);
  disk.size_mib = instance.disk_mib;
  disk.taken_mib = instance.disk_mib;
  instance.disks.push_back(std::move(disk));
  if (fields.has_rest) {
    if (Status read = read_instance_parameters(fields, place_of(line, fields.rest), instance);
        !read)
      return read;
  }
  if (Status told = read_disks(line, fields, instance); !told) return told;
  snapshot_.cluster.instances.push_back(std::move(instance));
  snapshot_.state.placements.push_back(placement);
  snapshot_.instance_lines.push_back(sections_.line_number(line));
  return {};
}

}  // namespace

Result<Snapshot> read_text(std::string_view content, const std::string& file,
                           const TextOptions& options) {
  std::string hint;
  return read_text(content, file, options, hint);
}

Result<Snapshot> read_text(std::string_view content, const std::string& file,
                           const TextOptions& options, std::string& hint) {
  if (const std::size_t bad = first_invalid_utf8(content); bad != std::string_view::npos) {
    return fail(invalid_utf8(content, bad, file));
  }
  const Result<Sections> sections = split_sections(content);
  if (!sections) {
    hint = sections_hint(content, file);
    return fail(sections.error());
  }
  TextReader reader(*sections, file, options);
  Result<Snapshot> snapshot = reader.read();
  if (!snapshot && snapshot.error().place.file.empty()) hint = reader.hint();
  return snapshot;
}

NameIndex::NameIndex(std::size_t expected) : slots_(std::bit_ceil(2 * expected + 2)) {}

std::size_t NameIndex::slot_of(std::string_view name) const {
  const std::size_t mask = slots_.size() - 1;
  std::size_t slot = std::hash<std::string_view>{}(name)&mask;
  while (slots_[slot].index >= 0 &&
         std::string_view(names_).substr(slots_[slot].begin, slots_[slot].length) != name)
    slot = (slot + 1) & mask;
  return slot;
}

void NameIndex::put(std::string_view name, std::int32_t index) {
  slots_[slot_of(name)] = {names_.size(), static_cast<std::uint32_t>(name.size()), index};
  names_ += name;
}

std::int32_t NameIndex::find(std::string_view name) const { return slots_[slot_of(name)].index; }

namespace {

std::vector<std::string_view> split_lines(std::string_view content) {
  std::vector<std::string_view> lines;
  while (!content.empty()) {
    const std::size_t end = content.find('\n');
    // No Ganeti name or tag ends in a space. Keeping one would silently disable a cluster tag.
    const std::string_view line = content.substr(0, end);
    lines.push_back(line.substr(0, line.find_last_not_of(" \t\r") + 1));
    if (end == std::string_view::npos) break;
    content.remove_prefix(end + 1);
  }
  return lines;
}

}  // namespace

Result<Sections> split_sections(std::string_view content) {
  constexpr std::size_t kNeeded = 4;
  Sections sections;
  sections.lines = split_lines(content);
  const Lines all(sections.lines);
  std::size_t count = all.empty() ? 0 : 1;
  std::size_t begin = 0;
  for (std::size_t i = 0; i < all.size() && count <= sections.at.size(); ++i) {
    if (!all[i].empty()) continue;
    sections.at[count - 1] = all.subspan(begin, i - begin);
    begin = i + 1;
    ++count;
  }
  if (count < kNeeded) {
    return fail(
        fmt::format("Invalid format of the input file: {} sections instead of 4 or more", count));
  }
  if (count <= sections.at.size()) sections.at[count - 1] = all.subspan(begin);
  return sections;
}

Fields split_fields(std::string_view line, std::size_t most) {
  Fields fields;
  const char* begin = line.data();
  const char* const end = begin + line.size();
  while (fields.count < most) {
    const auto left = static_cast<std::size_t>(end - begin);
    const void* bar = left == 0 ? nullptr : std::memchr(begin, '|', left);
    if (bar == nullptr) {
      fields.at[fields.count++] = {begin, left};
      return fields;
    }
    const char* const stop = static_cast<const char*>(bar);
    fields.at[fields.count++] = {begin, static_cast<std::size_t>(stop - begin)};
    begin = stop + 1;
  }
  fields.has_rest = true;
  fields.rest = {begin, static_cast<std::size_t>(end - begin)};
  return fields;
}

std::vector<std::string> comma_list(std::string_view text) {
  if (text.empty()) return {};
  const std::vector<std::string_view> parts = split(text, ',');
  return {parts.begin(), parts.end()};
}

std::int64_t RowReader::integer(std::string_view label, std::string_view text) {
  if (failed()) return 0;
  Result<std::int64_t> value = parse_int(label, text);
  if (value) return *value;
  fail_with(std::move(value.error()));
  return 0;
}

double RowReader::real(std::string_view label, std::string_view text) {
  if (failed()) return 0;
  Result<double> value = parse_double(label, text);
  if (value) return *value;
  fail_with(std::move(value.error()));
  return 0;
}

namespace {

std::vector<std::string_view> split_at_spaces(std::string_view line) {
  constexpr std::string_view kSpaces = " \t\r";
  std::vector<std::string_view> fields;
  for (std::size_t begin = line.find_first_not_of(kSpaces); begin != std::string_view::npos;) {
    const std::size_t end = line.find_first_of(kSpaces, begin);
    fields.push_back(line.substr(begin, end - begin));
    begin = line.find_first_not_of(kSpaces, end);
  }
  return fields;
}

}  // namespace

Error invalid_utf8(std::string_view content, std::size_t offset, const std::string& file) {
  const std::string_view before = content.substr(0, offset);
  const std::size_t newline = before.rfind('\n');
  const auto lines = static_cast<std::size_t>(std::count(before.begin(), before.end(), '\n'));
  const std::size_t column = newline == std::string_view::npos ? offset : offset - newline - 1;
  return Error{fmt::format("byte {} is not UTF-8", quoted(content.substr(offset, 1))),
               {file, lines + 1, column + 1},
               Fault::Input};
}

Result<std::vector<Utilisation>> read_utilisation(std::string_view content,
                                                  const std::string& file) {
  constexpr std::size_t kColumns = 5;
  if (const std::size_t bad = first_invalid_utf8(content); bad != std::string_view::npos) {
    return fail(invalid_utf8(content, bad, file));
  }
  std::vector<Utilisation> entries;
  for (std::size_t number = 1; !content.empty(); ++number) {
    const std::size_t end = content.find('\n');
    const std::string_view line = content.substr(0, end);
    content.remove_prefix(end == std::string_view::npos ? content.size() : end + 1);
    const std::vector<std::string_view> fields = split_at_spaces(line);
    if (fields.empty()) continue;
    const Place place{file, number, 1};
    if (fields.size() != kColumns) return fail(fmt::format("Cannot parse line {}", line), place);
    RowReader row(fields[0]);
    Utilisation entry{std::string(fields[0]), {}};
    entry.load.cpu = row.real(fields[1]);
    entry.load.mem = row.real(fields[2]);
    entry.load.disk = row.real(fields[3]);
    entry.load.net = row.real(fields[4]);
    if (row.failed()) return fail(row.error().message, place);
    entries.push_back(std::move(entry));
  }
  return entries;
}

}  // namespace ballast::ganeti
