// SPDX-License-Identifier: BSD-2-Clause
// The text format (man/ballast-text.5).
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "core/result.hpp"
#include "ganeti/model/cluster.hpp"
#include "ganeti/model/snapshot.hpp"

namespace ballast::ganeti {

struct TextOptions {
  bool ignore_storage = false;  ///< node column 16 and instance column 14 are not even parsed
};

/// Errors in the reference's words where it has them (without place); storage errors with file,
/// line, column.
Result<Snapshot> read_text(std::string_view content, const std::string& file,
                           const TextOptions& options);
/// The same. After an error in the reference's words, `hint` names the line and what it should be.
Result<Snapshot> read_text(std::string_view content, const std::string& file,
                           const TextOptions& options, std::string& hint);

/// The snapshot's current figures, in the format that read_text reads; storage columns only where
/// the snapshot has storage.
std::string write_text(const Cluster& cluster, const State& state);
/// The same with the nodes and instances of one part only (all groups, tags and policies). None for
/// a node needed by name that is not in the part: the index of that node (the reference dies
/// there).
std::expected<std::string, NodeId> write_text(const Cluster& cluster, const State& state,
                                              const Part& part);

/// A "name cpu mem disk net" file. Errors in the reference's words, without "can't parse
/// utilisation data: ", and with their place.
Result<std::vector<Utilisation>> read_utilisation(std::string_view content,
                                                  const std::string& file = {});

// Reading the text format.

// Lines, sections and fields of the text format.

using Lines = std::span<const std::string_view>;

/// Groups, nodes, instances, cluster tags, policies; the last may be empty because it is missing.
struct Sections {
  std::vector<std::string_view> lines;  ///< of the whole file, empty ones too
  std::array<Lines, 5> at;

  /// Counted from 1; `line` must be one of `lines`' elements.
  [[nodiscard]] std::size_t line_number(const std::string_view& line) const {
    return static_cast<std::size_t>(&line - lines.data()) + 1;
  }
};

/// Fails with the reference's words where there are fewer than four sections.
Result<Sections> split_sections(std::string_view content);

/// The first fields of a line, and what follows the last bar that was looked at.
struct Fields {
  static constexpr std::size_t kMost = 15;
  std::array<std::string_view, kMost> at;
  std::size_t count = 0;
  bool has_rest = false;
  std::string_view rest;  ///< after bar number `most`

  /// The field, or `missing` where the line ends earlier.
  [[nodiscard]] std::string_view get(std::size_t index, std::string_view missing) const {
    return index < count ? at[index] : missing;
  }
};
Fields split_fields(std::string_view line, std::size_t most);

/// The place and byte of the first error that first_invalid_utf8 found.
Error invalid_utf8(std::string_view content, std::size_t offset, const std::string& file);

std::vector<std::string> comma_list(std::string_view text);

/// Reads the fields of one row; after the first error all further reads are harmless and the error
/// stays.
class RowReader {
 public:
  explicit RowReader(std::string_view label) : label_(label) {}

  std::int64_t integer(std::string_view text) { return integer(label_, text); }
  double real(std::string_view text) { return real(label_, text); }
  std::int64_t integer(std::string_view label, std::string_view text);
  double real(std::string_view label, std::string_view text);

  /// `message` is called only where the condition does not hold.
  template <class Make>
  void require(bool holds, Make message) {
    if (!holds && !failed()) error_ = Error{message(), {}, Fault::Input};
  }
  void fail_with(Error error) {
    if (!failed()) error_ = std::move(error);
  }

  [[nodiscard]] bool failed() const { return error_.has_value(); }
  /// Precondition: failed().
  [[nodiscard]] const Error& error() const { return *error_; }

 private:
  std::string_view label_;
  std::optional<Error> error_;
};

// The columns NAME=VALUE that may end the line of an instance or a policy.

/// `place` is where the surplus of `fields` begins. Afterwards, `fields.has_rest` is false if the
/// surplus begins with a parameter.
Status read_instance_parameters(Fields& fields, const Place& place, Instance& instance);
/// `group` is null for the cluster's policy.
Status read_policy_parameters(const Fields& fields, const Place& place, Cluster& cluster,
                              Group* group);

enum class ParameterLine : std::uint8_t { Instance, ClusterPolicy, GroupPolicy, Other };

/// Describes the first surplus column that resembles a parameter, but is not read on such a line.
/// Empty if there is none.
std::string ignored_parameter(const Fields& fields, ParameterLine line);

// Each column starts with its bar. Unknown values have none.
std::string instance_parameters(const Instance& instance);
/// For a row that does not list the disks.
std::string firmware_parameter(const Instance& instance);
std::string policy_parameters(const Cluster& cluster, const Group* group);

/// Whether any parameter is known.
bool has_parameters(const Cluster& cluster);

/// Reads the policy section of a cluster whose groups are known.
class PolicyReader {
 public:
  explicit PolicyReader(Cluster& cluster);

  /// One line: sets the cluster's policy (empty owner) or a group's. `place` is its start.
  Status read(std::string_view line, Place place);
  /// After the last line: gives the cluster's policy to the groups that have none, as Ganeti does.
  void inherit();

 private:
  /// Null for the cluster. A group is marked as having its own policy.
  Result<Group*> group_of(const std::string& owner);

  Cluster& cluster_;
  /// Name or UUID -> each group that has it.
  std::unordered_multimap<std::string, GroupId> groups_;
  std::vector<bool> has_own_policy_;  ///< by GroupId
};

/// The line without its end.
std::string policy_line(std::string_view owner, const InstancePolicy& policy);

// Node column 16 (storage) and instance column 14 (disks).

/// The units of one node, numbered in `cluster`. `column` is what follows the 15th bar of the line,
/// `place` where it begins.
Result<std::vector<StorageUnit>> read_storage_column(std::string_view column, const Place& place,
                                                     Cluster& cluster);
/// The disks of one instance; `column` follows the 13th bar.
Result<std::vector<Disk>> read_disks_column(std::string_view column, const Place& place,
                                            Cluster& cluster);

/// Moves the parameter "metavg=NAME" of the node's units to the metadata unit of its group.
void take_metadata_unit(Node& node, Cluster& cluster);

std::string storage_column(const Cluster& cluster, const Node& node, const NodeState& state);
std::string disks_column(const Cluster& cluster, const Instance& instance);

}  // namespace ballast::ganeti
