// SPDX-License-Identifier: BSD-2-Clause
// The options that several Ganeti tools share.
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cli/exit_policy.hpp"
#include "cli/options.hpp"
#include "cli/plan_output.hpp"
#include "core/strings.hpp"
#include "ganeti/backend/json.hpp"
#include "ganeti/engine/engine.hpp"
#include "ganeti/loading/pipeline.hpp"

namespace ballast::ganeti::cli {

// What the command lines of several Ganeti tools can say. Options of one tool alone stand in the
// header of that tool.

/// Where the snapshot comes from. Absent: not given; an empty RAPI address counts as not given (as
/// in the reference).
struct SourceSettings {
  std::optional<std::string> text_file;
  std::string rapi_address;
  std::optional<std::string> luxi_socket;  ///< empty: the default socket
  std::optional<std::string> allocator_file;
  std::vector<std::string> simulated;  ///< in the order of the command line
  std::string rapi_ca_file;            ///< see HttpOptions::ca_file
  bool rapi_any_host_name = false;
  std::optional<std::string> rapi_user_file;       ///< "USER PASSWORD"
  std::int64_t timeout_seconds = 60;               ///< of each answer from a network or socket
  std::int64_t most_answer_bytes = 1'000'000'000;  ///< of each answer, likewise
  bool query_storage = false;                      ///< hscan: storage units by query jobs
  std::optional<std::string> storage_file{};       ///< --storage-from
};

/// What is added to the snapshot while it is loaded.
struct LoadSettings {
  std::vector<std::string> utilisation_files;
  bool worst_utilisation = false;  ///< the largest of several figures counts, not their mean
  bool speaks_by_name = false;     ///< the tool explains: names have to be unique
  bool ignore_dynamic = false;
  bool monitoring = false;
  std::optional<std::string> monitoring_file;
  bool monitoring_xen = false;
  std::vector<std::string> exclusion_prefixes;
  std::vector<std::string> selected_instances;
  std::vector<std::string> excluded_instances;
  std::int64_t static_kvm_memory = 4096;
  std::vector<StorageKey> default_storage;
  bool ignore_storage = false;
  std::optional<DiskTemplate> new_disk_template{};  ///< of the instances that hspace adds
  bool corrected_n1 = true;  ///< It changes nothing, but "no" gets a warning.
  bool recovers = false;     ///< PipelineOptions::recovers
};

/// What changes the loaded snapshot before anything is computed.
struct LimitSettings {
  std::vector<std::string> offline_nodes;
  std::optional<double> max_cpu;
  double min_disk = 0;
  std::vector<Reserve> reserves;
  std::vector<RuleSpec> rules;           ///< of the command line
  std::vector<std::string> rule_files;   ///< in the order of the command line
  std::vector<std::string> added_nodes;  ///< GROUP,COUNT,DISK,MEMORY,CPUS[,SPINDLES]
};

struct OutputSettings {
  int verbosity = 1;
  std::optional<std::vector<std::string>> node_fields;  ///< absent: no node listing
  bool print_instances = false;
  bool no_headers = false;
  std::optional<std::string> commands_file;  ///< empty or "-": standard output
  std::optional<std::string> save_file;
  bool machine_readable = false;
  Format format = Format::Text;
  std::optional<std::string> output_file;  ///< in place of standard output
  bool detailed_exit_code = false;
  std::optional<std::string> report_file;
  std::optional<std::string> plan_file;     ///< the plan as JSON, whatever is printed
  std::optional<std::string> metrics_file;  ///< for Prometheus
  bool quiet_if_nothing = false;            ///< say nothing where there is nothing to do
  bool summary = false;                     ///< Markdown: short enough for a pull-request comment
  std::optional<ballast::cli::FailOn> fail_on{};

  [[nodiscard]] ballast::cli::ExitPolicy policy() const { return ballast::cli::policy_of(*this); }
  [[nodiscard]] bool is_json() const { return format == Format::Json; }
  /// Whether -C prints its commands, or else writes a script.
  [[nodiscard]] bool prints_commands() const { return commands_file == "" || commands_file == "-"; }
  [[nodiscard]] bool writes_script() const { return commands_file && !prints_commands(); }
  /// Whether a plan is printed or written in another format than the text of htools.
  [[nodiscard]] bool shows_plan() const {
    return format != Format::Text || report_file || plan_file || metrics_file || writes_script();
  }
  /// A form for people other than the tool's own text is made, printed or written to a file: it
  /// needs a headline.
  [[nodiscard]] bool wants_page() const {
    return report_file.has_value() || (format != Format::Text && !is_json());
  }
};

struct Settings {
  SourceSettings source;
  LoadSettings load;
  LimitSettings limits;
  OutputSettings output;
  /// Only hbal has options for all of it. The other tools use its `options` and its window.
  MoveRequest request;
  std::optional<std::string> group;  ///< name or UUID
  bool execute = false;              ///< -X
  bool capacity_checks = true;
  std::optional<std::string> job_reason{};  ///< --reason
  int job_priority = 0;                     ///< --priority as Ganeti counts it: lower runs first
  /// hplan: the long names of the given options. Even a default value replaces a recorded one.
  std::vector<std::string> given_options{};
};

// Small readers of option values, for the catalogue's tables.

using MaybeText = std::optional<std::string_view>;
using ballast::cli::Takes;

/// The parser guarantees a value where an option needs one.
inline std::string text_of_value(MaybeText value) { return std::string(value.value_or("")); }

inline std::vector<std::string> comma_list(MaybeText value) {
  std::vector<std::string> items;
  for (const std::string_view item : split(value.value_or(""), ',')) items.emplace_back(item);
  return items;
}

inline Status set_double(double& target, std::string_view label, MaybeText value) {
  const auto number = parse_double(label, value.value_or(""));
  if (!number) return fail(number.error());
  target = *number;
  return {};
}

inline Status set_int(std::int64_t& target, std::string_view label, MaybeText value) {
  const auto number = parse_int(label, value.value_or(""));
  if (!number) return fail(number.error());
  target = *number;
  return {};
}

/// "yes", "no"; no value: yes.
inline Status set_choice(bool& target, MaybeText value) {
  if (value && *value != "yes" && *value != "no") {
    return fail(fmt::format("Invalid choice '{}', pass one of 'yes' or 'no'", *value));
  }
  target = value != std::optional<std::string_view>("no");
  return {};
}

}  // namespace ballast::ganeti::cli
