// SPDX-License-Identifier: BSD-2-Clause
// hspace: how many more instances fit.
#include <fmt/format.h>

#include <cstdlib>
#include <filesystem>
#include <string>
#include <vector>

#include "core/numbers.hpp"
#include "ganeti/cli/hspace.hpp"
#include "ganeti/driver/load.hpp"
#include "ganeti/driver/option_tables.hpp"
#include "ganeti/driver/tables.hpp"
#include "ganeti/score/metrics.hpp"
#include "tools/ganeti_tools.hpp"

namespace ballast::tools::hspace {
namespace {

using namespace ganeti::cli;  // NOLINT(google-build-using-namespace): the tool is made of these

const Frame& frame() {
  static const Frame kFrame{
      {"hspace",
       "",
       "Counts how many more instances fit on a cluster, with decreasing sizes and with a fixed "
       "size.",
       {}},
      "",
      true};
  return kFrame;
}

/// What is said on standard error before anything is computed.
void note_opening(const ganeti::Snapshot& snapshot, const HspaceSettings& settings,
                  Output& output) {
  const ganeti::Cluster& cluster = snapshot.cluster;
  const int verbosity = settings.output.verbosity;
  const std::vector<ganeti::NodeId> nodes = whole_part(cluster).nodes;
  if (verbosity > 1 && !cluster.common_suffix.empty()) {
    output.note(
        fmt::format("Note: Stripping common suffix of '{}' from names\n", cluster.common_suffix));
  }
  if (settings.output.node_fields) {
    output.listing(node_listing(cluster, snapshot.state, nodes, *settings.output.node_fields,
                                "Initial cluster status:"));
  }
  if (verbosity > 2) {
    const ganeti::ScoreDetail score = score_detail(cluster, snapshot.state, nodes);
    output.note(fmt::format("Initial coefficients: overall {}\n{}", fixed(score.total, 8),
                            score_table(cluster, score)));
  }
}

/// htools reads the disk first and a plain number as MiB, which is easy to get wrong.
void hint_at_odd_size(const std::optional<ganeti::InstanceSize>& size, Output& output) {
  constexpr std::int64_t kLeastMemoryMib = 128;  // of Ganeti's default instance policy
  if (!size) return;
  const bool is_swapped = size->disk_mib > 0 && size->memory_mib > size->disk_mib;
  if (!is_swapped && size->memory_mib >= kLeastMemoryMib) return;
  output.hint(fmt::format(
      "warning: each instance has {} of disk and {} of memory; the order is DISK,MEMORY,VCPUS, as "
      "in 100g,8g,2",
      size_text(size->disk_mib * kBytesPerMib), size_text(size->memory_mib * kBytesPerMib)));
}

std::string_view hint_at_argument(const std::vector<std::string>& words,
                                  const std::string& argument, const cli::Streams& streams) {
  std::error_code ignored;
  if (std::filesystem::exists(argument, ignored))
    return "Read one snapshot with -t FILE. Only --forecast takes files as arguments.";
  return words.front() == argument ? subcommand_hint(streams)
                                   : "An option takes one value, and an optional value must be "
                                     "attached, as in -pFIELDS or --machine-readable=yes.";
}

}  // namespace

int run(const ballast::cli::Invocation& invocation, ballast::cli::Streams& streams) {
  // Sites set this variable for the other tools, and it must not replace the output of htools.
  unsetenv("BALLAST_SUMMARY");
  auto started = start_tool(frame(), hspace_table, invocation, streams);
  if (!started) return started.error();
  const HspaceSettings& settings = started->settings;
  Output& output = started->output;
  if (settings.tool.forecast) return tell_forecast(started->arguments, settings, output);
  if (!started->arguments.empty()) {
    return output.with_hint(
        output.fail_with("This program doesn't take any arguments."),
        hint_at_argument(invocation.words, started->arguments.front(), streams));
  }
  if (settings.output.summary && settings.output.machine_readable)
    return output.wrong_usage("--summary and --machine-readable cannot be used together");
  if (!output.is_text() && settings.output.machine_readable) {
    return output.wrong_usage(fmt::format(
        "{} and --machine-readable cannot be used together",
        output.json() ? "--json"
                      : fmt::format("--format {}", ballast::cli::word_of(settings.output.format))));
  }

  hint_at_odd_size(settings.tool.standard_size, output);
  hint_at_odd_size(settings.tool.tiered_size, output);
  if (settings.tool.wanted_instances) return tell_nodes_needed(settings, output);
  auto snapshot = load_snapshot(settings, output);
  if (!snapshot) return snapshot.error();
  if (const auto limited = apply_limits(*snapshot, settings.limits, output); !limited)
    return limited.error();
  if (snapshot->cluster.policy.disk_templates.empty()) {
    return output.with_hint(output.fail_with("null list of disk templates received from cluster"),
                            "The instance policy allows no disk template. Add one with gnt-cluster "
                            "modify --ipolicy-disk-templates.");
  }
  note_opening(*snapshot, settings, output);

  auto presentation = CapacityPresentation::begin(*snapshot, settings, output);
  if (!presentation) return presentation.error();
  if (const auto told = presentation->tell_scope(); !told) return told.error();
  if (const auto told = presentation->tell_tiered(); !told) return told.error();
  if (const auto told = presentation->tell_standard(); !told) return told.error();
  if (const auto told = presentation->tell_more(); !told) return told.error();
  return presentation->end();
}

}  // namespace ballast::tools::hspace
