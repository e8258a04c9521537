// SPDX-License-Identifier: BSD-2-Clause
// The options and the run of hspace.
#include "ganeti/cli/hspace.hpp"

#include <fmt/format.h>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/terminal_layout.hpp"
#include "core/terminal_text.hpp"
#include "ganeti/backend/json.hpp"
#include "ganeti/backend/simulate.hpp"
#include "ganeti/capacity/node_count.hpp"
#include "ganeti/driver/delivery.hpp"
#include "ganeti/driver/load.hpp"
#include "ganeti/driver/option_tables.hpp"
#include "ganeti/driver/sources.hpp"
#include "ganeti/driver/tables.hpp"
#include "ganeti/model/messages.hpp"
#include "ganeti/planning/goals.hpp"
#include "report/document_page.hpp"
#include "report/formats.hpp"
#include "report/text/summary.hpp"

namespace ballast::ganeti::cli {

CapacityOptions capacity_options(const Cluster& cluster, const HspaceSettings& settings,
                                 std::vector<StorageKeyId> units) {
  CapacityOptions options;
  options.disk_template =
      settings.tool.disk_template.value_or(cluster.policy.disk_templates.front());
  options.spindle_use = settings.tool.spindle_use.value_or(cluster.policy.standard.spindle_use);
  options.capacity_checks = settings.capacity_checks;
  options.independent_groups = settings.tool.independent_groups;
  options.accept_existing_errors = settings.tool.accept_existing_errors;
  options.no_worse = settings.tool.no_worse;
  options.max_length = settings.request.options.max_length;
  options.units = std::move(units);
  return options;
}

Result<CapacityOptions> resolved_capacity_options(Cluster& cluster,
                                                  const HspaceSettings& settings) {
  CapacityOptions options = capacity_options(cluster, settings, {});
  auto disks = new_disks(cluster, options.disk_template, settings.tool.disks);
  if (!disks) return fail(disks.error());
  options.disks = std::move(*disks);
  if (!options.disks.empty() && !contains(options.disks, StorageKeyId(), &Disk::unit)) {
    options.units.assign(cluster.groups.size(), options.disks.front().unit);
    return options;
  }
  auto units =
      units_of_new_disks(cluster, defaults_for_new_disks(cluster, settings), options.disk_template);
  if (!units && !options.disks.empty()) {
    return fail(fmt::format(
        "disk {} has no default storage unit; write it as SIZE@UNIT, or use --default-storage. The "
        "storage units are {}",
        std::ranges::find(options.disks, StorageKeyId(), &Disk::unit) - options.disks.begin(),
        unit_names(cluster)));
  }
  if (!units) return fail(units.error());
  options.units = std::move(*units);
  return options;
}

namespace {

std::vector<InstanceSize> tiered_sizes(const InstancePolicy& policy,
                                       const HspaceSettings& settings) {
  if (settings.tool.tiered_size) return {*settings.tool.tiered_size};
  return mapped(policy.ranges, [&](const SpecRange& range) { return size_of(range.max); });
}

/// "Left [0,1]", or "Right [(0,[1]),(1,[0])]" for mirrored instances.
std::string shown_candidates(const Cluster& cluster,
                             const std::vector<CapacityCandidate>& candidates, bool is_pair) {
  const auto index = [&](NodeId node) {
    return std::to_string(node.value() + cluster.first_node_index);
  };
  std::vector<std::string> shown;
  for (const CapacityCandidate& candidate : candidates) {
    std::vector<std::string> partners;
    for (const NodeId node : candidate.secondaries) partners.push_back(index(node));
    shown.push_back(is_pair
                        ? fmt::format("({},[{}])", index(candidate.primary), join(partners, ","))
                        : index(candidate.primary));
  }
  return fmt::format("{} [{}]", is_pair ? "Right" : "Left", join(shown, ","));
}

std::string line_of(CapacityFailure failure, const Output& output) {
  switch (failure) {
    case CapacityFailure::NoOnlineNodes:
      return "Error: failure during allocation: No online nodes\n";
    case CapacityFailure::NotEnoughNodes:
      return "Error: failure during allocation: Not enough online nodes\n";
    case CapacityFailure::NoMemory:
      return output.program() + ": divide by zero\n";
    case CapacityFailure::ReferenceWouldDie:
      return output.role() +
             ": cannot test the failover of a DRBD instance without a secondary node\n";
    case CapacityFailure::TooMany:
      return fmt::format("{}: more than {} instances fit; use -l to limit the run\n", output.role(),
                         ganeti::kMostPlaced);
  }
  return "";
}

/// Empty if -l ended the run.
std::string limit_of(CapacityPlanner& planner, const CapacityOptions& options,
                     const CapacityRun& run) {
  if (!run.is_suppressed && std::cmp_equal(run.filled.placed(), options.max_length)) return "";
  return limit_text(run.filled.cluster, planner.refusals(run));
}

Value capacity_shaping(const HspaceSettings& settings, const CapacityOptions& options) {
  Value shaping = shaping_options(settings);
  shaping.set("disk-template", text_of(options.disk_template));
  shaping.set("spindle-use", options.spindle_use);
  if (!settings.tool.disks.empty()) shaping.set("disks", disks_text(settings.tool.disks));
  return with_recorded(std::move(shaping), hspace_table, settings);
}

}  // namespace

class CapacityPresentation::Impl {
 public:
  Impl(const Snapshot& snapshot, const HspaceSettings& settings, Output& output,
       CapacityOptions options)
      : settings_(settings),
        output_(output),
        found_{snapshot.cluster,
               snapshot.state,
               cluster_totals(snapshot.cluster, snapshot.state),
               std::move(options),
               {},
               {},
               std::nullopt,
               {}},
        text_(found_.cluster, found_.before, found_.options),
        keys_(found_.cluster, found_.before, found_.options),
        planner_(found_.cluster, found_.state, found_.options) {
    output_.say(is_for_machines() ? keys_.cluster() : text_.cluster());
  }

  OrExit<void> tell_scope() {
    if (settings_.output.verbosity <= 3) return {};
    std::vector<std::string_view> nodes;
    for (const NodeId node : planner_.bad_nodes()) nodes.push_back(found_.cluster[node].name);
    if (!nodes.empty()) output_.note(fmt::format("Bad nodes: {}\n", shown_list(nodes)));
    const auto bad = planner_.bad_groups();
    if (!bad) return fail(bad.error());
    std::vector<std::string_view> groups;
    for (const GroupId group : *bad) groups.push_back(found_.cluster[group].name);
    if (!groups.empty()) output_.note(fmt::format("Bad groups: {}\n", shown_list(groups)));
    const auto candidates = planner_.candidates();
    if (!candidates) return fail(candidates.error());
    output_.note(fmt::format("Allocatable nodes: {}\n",
                             shown_candidates(found_.cluster, *candidates, is_pair())));
    return {};
  }

  OrExit<void> tell_tiered() {
    const std::vector<InstanceSize> sizes = tiered_sizes(found_.cluster.policy, settings_);
    if (sizes.empty())
      return std::unexpected(output_.fail_with("Empty list of specs received from the cluster"));
    if (shows_only_standard_run()) return {};
    if (settings_.tool.thorough) return tell_thorough(sizes);
    auto run = planner_.tiered(sizes);
    if (!run) return fail(run.error());
    return tell(RunKind::Tiered, sizes.front(), std::move(*run));
  }

  OrExit<void> tell_standard() {
    const InstanceSize size = standard_size();
    auto run = planner_.fixed(size);
    if (!run) return fail(run.error());
    if (auto told = tell(RunKind::Standard, size, std::move(*run)); !told) return told;
    return tell_units(size);
  }

  OrExit<void> tell_more() {
    if (found_.thorough && !is_for_machines()) output_.say(fitted(thorough_text(found_)));
    if (!settings_.tool.explain) return {};
    for (const CapacityAnswer& answer : found_.answers) {
      auto nodes = planner_.why_full(answer.run);
      if (!nodes) return fail(nodes.error());
      found_.why.push_back(
          {answer.kind, answer.run.last_size, answer.run.is_suppressed, std::move(*nodes)});
      if (!is_for_machines()) output_.say(fitted(why_text(found_, found_.why.back())));
    }
    return {};
  }

  int end() {
    if (is_for_machines()) output_.say("HTS_OK=1\n");

    // The files get the whole result, even if only a summary is printed.
    OutputSettings how = settings_.output;
    if (prints_summary()) {
      output_.document(how.format == Format::Brief ? summary_text() : summary_markdown());
      how.format = Format::Text;
    }
    if (shows_only_summary()) return ballast::cli::kDone;
    const report::Document document =
        capacity_document(found_, capacity_shaping(settings_, found_.options));
    const auto delivered = deliver_document(document, [&] { return page(); }, how, output_);
    return delivered ? ballast::cli::kDone : delivered.error();
  }

 private:
  /// How many instances of the standard size fit, and what stops the next one.
  std::string answer_line(const CapacityAnswer& answer) {
    const CapacityRun& run = answer.run;
    if (run.is_suppressed) {
      const auto names =
          mapped(planner_.bad_nodes(), [&](NodeId node) { return found_.cluster[node].alias; });
      return fmt::format(
          "No more instances fit, because N+1 already fails{}. Run hbal --repair first, or add "
          "--no-worse.",
          names.empty() ? "" : " on " + listed(names));
    }
    const std::size_t placed = run.filled.placed();
    const std::string count =
        fmt::format("{} {}", counted(placed, "more instance"), of_count(placed, "fits", "fit"));
    if (answer.limit.empty()) return fmt::format("At least {}; -l stops the count there.", count);
    return fmt::format("{}; the limit is {}.", count, answer.limit);
  }

  std::string summary_text() {
    const CapacityAnswer& standard = found_.answers.back();
    std::vector<std::string> lines{
        answer_line(standard),
        fmt::format("Each instance has {} disk, {} of memory, {} and the disk template {} (see "
                    "--standard-alloc and --disk-template).",
                    found_.options.disk_template == DiskTemplate::Diskless
                        ? "no"
                        : size_text(standard.size.disk_mib * kBytesPerMib) + " of",
                    size_text(standard.size.memory_mib * kBytesPerMib),
                    counted(standard.size.vcpus, "vCPU"), text_of(found_.options.disk_template))};
    if (found_.options.disk_template == DiskTemplate::Diskless && settings_.tool.standard_size &&
        standard_size().disk_mib > 0)
      lines.emplace_back(
          "Warning: the disk size of --standard-alloc is ignored. To count instances with disks, "
          "give another --disk-template.");
    if (asks_for_tiers()) {
      const std::size_t placed = found_.answers.front().run.filled.placed();
      lines.push_back(fmt::format("With decreasing sizes instead, {} {}.",
                                  counted(placed, "instance"), of_count(placed, "fits", "fit")));
    }
    append_all(lines, mapped(why_findings(found_), &Finding::text));
    return fitted(join(lines, "\n") + "\n");
  }

  std::string summary_markdown() {
    const CapacityAnswer& standard = found_.answers.back();
    report::Document document;
    document.tool = "hspace";
    document.summary.set("disk_of_each_instance_bytes", standard.size.disk_mib * kBytesPerMib)
        .set("memory_of_each_instance_bytes", standard.size.memory_mib * kBytesPerMib)
        .set("vcpus_of_each_instance", standard.size.vcpus)
        .set("disk_template", text_of(found_.options.disk_template));
    if (asks_for_tiers())
      document.summary.set("instances_of_decreasing_size",
                           found_.answers.front().run.filled.placed());
    document.findings = why_findings(found_);
    return report::fit_to_comment(
        ballast::cli::render_document(document, {answer_line(standard), "", {}}, Format::Markdown));
  }

  [[nodiscard]] bool asks_for_tiers() const {
    return settings_.tool.tiered_size || settings_.tool.thorough;
  }

  [[nodiscard]] bool prints_summary() const {
    const OutputSettings& how = settings_.output;
    return how.summary && (how.format == Format::Brief || how.format == Format::Markdown);
  }

  /// Whether no file or listing needs more than the summary does.
  [[nodiscard]] bool shows_only_summary() const {
    const OutputSettings& how = settings_.output;
    return prints_summary() && !how.report_file && !how.metrics_file && !how.save_file &&
           !how.node_fields && how.verbosity <= 1;
  }

  [[nodiscard]] bool shows_only_standard_run() const {
    return shows_only_summary() && !asks_for_tiers() && !settings_.tool.explain;
  }

  /// The cluster now, and after the last run.
  [[nodiscard]] report::DocumentPage page() const {
    report::DocumentPage page;
    page.headline = capacity_headline(found_);
    const Snapshot now{found_.cluster, found_.state, {}};
    const FilledCluster* filled =
        found_.answers.empty() ? nullptr : &found_.answers.back().run.filled;
    page.nodes = filled == nullptr ? nodes_at_a_glance(now, now.cluster, now.state)
                                   : nodes_at_a_glance(now, filled->cluster, filled->state);
    return page;
  }

  [[nodiscard]] bool is_for_machines() const { return settings_.output.machine_readable; }
  [[nodiscard]] bool is_pair() const { return has_secondary(found_.options.disk_template); }

  [[nodiscard]] InstanceSize standard_size() const {
    return settings_.tool.standard_size.value_or(size_of(found_.cluster.policy.standard));
  }

  OrExit<void> tell_thorough(const std::vector<InstanceSize>& sizes) {
    auto found = planner_.thorough(sizes, standard_size());
    if (!found) return fail(found.error());
    if (!found->run.is_suppressed) {
      found_.thorough = ThoroughFigures{found->worth, found->usual_worth, found->standard_placed,
                                        std::move(found->smaller), found->is_complete};
    }
    return tell(RunKind::Tiered, sizes.front(), std::move(found->run));
  }

  [[nodiscard]] std::unexpected<Exit> fail(CapacityFailure failure) {
    const bool is_abnormal =
        failure != CapacityFailure::NoOnlineNodes && failure != CapacityFailure::NotEnoughNodes;
    if (is_abnormal) output_.flush();
    return std::unexpected(output_.fail(line_of(failure, output_)));
  }

  OrExit<void> tell(RunKind kind, const InstanceSize& size, CapacityRun&& run) {
    CapacityAnswer answer{kind, size, std::move(run), {}, {}, {}};
    answer.limit = limit_of(planner_, found_.options, answer.run);
    answer.totals = cluster_totals(answer.run.filled.cluster, answer.run.filled.state);
    const auto candidates = planner_.candidates();
    if (candidates) answer.refusals = refusing_units(answer.run, found_.options, *candidates);
    found_.answers.push_back(std::move(answer));
    return tell(found_.answers.back());
  }

  OrExit<void> tell(const CapacityAnswer& answer) {
    const bool is_tiered = answer.kind == RunKind::Tiered;
    const FilledCluster& filled = answer.run.filled;
    const OutputSettings& wishes = settings_.output;
    output_.say(is_for_machines() ? keys_.size(answer.kind, answer.size)
                                  : text_.size(answer.kind, answer.size));
    if (wishes.verbosity > 1) output_.listing(text_.map(answer));
    if (wishes.node_fields) {
      output_.listing(node_listing(
          filled.cluster, filled.state, whole_part(filled.cluster).nodes, *wishes.node_fields,
          is_tiered ? "Tiered allocation status:" : "Standard allocation status:"));
    }
    if (wishes.save_file) {
      const auto saved = save_cluster(
          filled.cluster, filled.state, *wishes.save_file + (is_tiered ? ".tiered" : ".standard"),
          is_tiered ? "after tiered allocation" : "after standard allocation", output_);
      if (!saved) return saved;
    }
    return tell_results(answer);
  }

  OrExit<void> tell_results(const CapacityAnswer& answer) {
    if (is_for_machines()) {
      output_.say(keys_.results(answer));
      return {};
    }
    output_.say(text_.results(answer));
    return {};
  }

  /// With storage: how many fit where the disks ask for each unit of their type in turn.
  OrExit<void> tell_units(const InstanceSize& size) {
    if (found_.options.units.empty() || shows_only_summary()) return {};
    const Cluster& cluster = found_.cluster;
    for (std::size_t k = 0; k < cluster.storage_keys.size(); ++k) {
      const StorageKeyId unit(k);
      if (cluster[unit].type != storage_type_of(found_.options.disk_template)) continue;
      // Disks that name their units go nowhere else.
      const std::vector<Disk>& disks = found_.options.disks;
      if (!disks.empty() && !contains(disks, StorageKeyId(), &Disk::unit) &&
          !contains(disks, unit, &Disk::unit))
        continue;
      CapacityOptions options = found_.options;
      options.units.assign(options.units.size(), unit);
      if (options.units == found_.options.units) {
        const CapacityAnswer& standard = found_.answers.back();
        found_.units.push_back({unit, standard.run.filled.placed(), standard.limit});
        continue;
      }
      CapacityPlanner planner(cluster, found_.state, options);
      if (const auto run = planner.fixed(size))
        found_.units.push_back({unit, run->filled.placed(), limit_of(planner, options, *run)});
    }
    if (!is_for_machines()) output_.say(unit_capacity_table(found_));
    return {};
  }

  const HspaceSettings& settings_;
  Output& output_;
  CapacityFindings found_;
  CapacityText text_;
  CapacityKeys keys_;
  CapacityPlanner planner_;
};

CapacityPresentation::CapacityPresentation(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
CapacityPresentation::~CapacityPresentation() = default;
CapacityPresentation::CapacityPresentation(CapacityPresentation&&) noexcept = default;
CapacityPresentation& CapacityPresentation::operator=(CapacityPresentation&&) noexcept = default;

OrExit<CapacityPresentation> CapacityPresentation::begin(Snapshot& snapshot,
                                                         const HspaceSettings& settings,
                                                         Output& output) {
  auto options = resolved_capacity_options(snapshot.cluster, settings);
  if (!options) return std::unexpected(output.fail_at(options.error()));
  return CapacityPresentation(
      std::make_unique<Impl>(snapshot, settings, output, std::move(*options)));
}

OrExit<void> CapacityPresentation::tell_scope() { return impl_->tell_scope(); }
OrExit<void> CapacityPresentation::tell_tiered() { return impl_->tell_tiered(); }
OrExit<void> CapacityPresentation::tell_standard() { return impl_->tell_standard(); }
OrExit<void> CapacityPresentation::tell_more() { return impl_->tell_more(); }
int CapacityPresentation::end() { return impl_->end(); }

// hspace --nodes-for. A source can be read only once, so it is loaded with all nodes that may be
// needed, and each trial leaves out the last of them.

namespace {

constexpr std::size_t kMostAdditions = 1000;

/// What to know about a count that is enough, as sentences with a leading space.
std::string tightness_text(const NodeCount::Enough& enough, const HspaceSettings& settings) {
  if (enough.repacked > 0) {
    return fmt::format(
        " The fit is tight: for the last {}, earlier ones may have to move (hbal --make-room).",
        counted(enough.repacked, "instance"));
  }
  const FilledCluster& end = enough.filled;
  if (!end.cluster.has_storage) return "";
  const auto space = space_goal(end.cluster);
  const std::int64_t full_nodes =
      std::ranges::count_if(whole_part(end.cluster).nodes, [&](NodeId node) {
        return !end.cluster[node].is_offline && space->of_node(node, end.state[node]).count > 0;
      });
  if (full_nodes == 0) return "";
  const double most = std::min<double>(kNearlyFullPercent, 100 * (1 - settings.limits.min_disk));
  return fmt::format(" Afterwards, a storage unit is at least {} % full on {}.", fixed(most, 0),
                     counted(full_nodes, "node"));
}

Exit tell_count(const Snapshot& snapshot, const CapacityOptions& options, const InstanceSize& size,
                const NodeCount& count, const HspaceSettings& settings, Output& output) {
  const auto& [placed, enough, too_few] = count;
  const std::string wanted = counted(options.max_length, "more instance");
  CapacityFindings findings{snapshot.cluster, snapshot.state, {}, options, {}, {}, {}, {}};
  std::string headline = fmt::format("No node has to be added for {}.", wanted);
  std::string limit;
  if (too_few) {
    const CapacityWhy why{RunKind::Standard, size, too_few->is_suppressed, too_few->why};
    const std::size_t fitting = placed.at(too_few->added);
    limit = limit_text(snapshot.cluster, too_few->refusals);
    headline = enough ? fmt::format("Add {} for {}.", counted(enough->added, "node"), wanted)
                      : fmt::format("No number of such nodes was found for {}.", wanted);
    headline +=
        fmt::format(" With {}, {} {}; the limit is {}.", counted(too_few->added, "new node"),
                    fitting, of_count(fitting, "fits", "fit"), limit);
    if (!why.nodes.empty()) findings.why.push_back(why);
  }
  if (enough) headline += tightness_text(*enough, settings);
  if (const auto failing = std::ranges::count_if(whole_part(snapshot.cluster).nodes,
                                                 [&](NodeId node) {
                                                   return !snapshot.cluster[node].is_offline &&
                                                          snapshot.state[node].fails_n1;
                                                 });
      failing > 0) {
    headline += fmt::format(
        " N+1 fails on {} already, which only moves can repair: run hbal with -S NAME, and ask "
        "again with -t NAME.balanced.",
        counted(static_cast<std::size_t>(failing), "node"));
  }
  output.say(fitted(headline + "\n" +
                    (findings.why.empty() ? "" : why_text(findings, findings.why.front()))));
  report::Document document;
  document.tool = "hspace";
  document.options = capacity_shaping(settings, options);
  document.summary.set("nodes_to_add", enough ? Value(enough->added) : Value())
      .set("limited_by", limit.empty() ? Value() : Value(limit))
      .set("instances_needing_moves", enough ? enough->repacked : 0);
  document.findings = why_findings(findings);
  document.tables.push_back(
      {"added_nodes", {"nodes", "instances"}, mapped(placed, [](const auto& trial) {
         return ValueList{trial.first, trial.second};
       })});
  const auto delivered = deliver_document(
      document, [&] { return report::DocumentPage{headline, "", {}}; }, settings.output, output);
  if (!delivered) return delivered.error();
  return enough ? ballast::cli::kDone : ballast::cli::kFailed;
}

}  // namespace

Exit tell_nodes_needed(const HspaceSettings& settings, Output& output) {
  const std::vector<std::string>& specs = settings.limits.added_nodes;
  const std::vector<std::string_view> fields =
      specs.empty() ? std::vector<std::string_view>() : split(specs.back(), ',');
  if (fields.empty() || (fields.size() > 1 && fields[1] != "1"))
    return output.wrong_usage(
        "--nodes-for needs one node as the model: --add-node NODE, or --add-node "
        "GROUP,1,DISK,MEMORY,CPUS");
  if (settings.output.machine_readable)
    return output.wrong_usage(
        "--nodes-for cannot be used with --machine-readable; use --json instead");
  const auto wanted = static_cast<std::size_t>(settings.tool.wanted_instances.value_or(0));
  const std::size_t most = std::min(kMostAdditions, 2 * wanted + kMostIdleAdditions);
  HspaceSettings loaded = settings;
  loaded.limits.added_nodes.resize(specs.size() - 1 + most, specs.back());
  auto snapshot = load_snapshot(loaded, output);
  if (!snapshot) return snapshot.error();
  if (const auto limited = apply_limits(*snapshot, settings.limits, output); !limited)
    return limited.error();
  Cluster& cluster = snapshot->cluster;
  if (cluster.policy.disk_templates.empty())
    return output.fail_with("the instance policy allows no disk template");
  auto options = resolved_capacity_options(cluster, settings);
  if (!options) return output.fail_at(options.error());
  options->max_length = static_cast<std::int64_t>(wanted);
  const InstanceSize size = settings.tool.standard_size.value_or(size_of(cluster.policy.standard));
  const auto count = count_nodes(cluster, snapshot->state, most, *options, size);
  if (!count) return output.fail(line_of(count.error(), output));
  return tell_count(*snapshot, *options, size, *count, settings, output);
}

namespace {

Status set_template(HspaceSettings& settings, MaybeText value) {
  settings.tool.disk_template = parse_disk_template(value.value_or(""));
  if (settings.tool.disk_template) return {};
  return fail("Invalid string value for type DiskTemplate: " + shown_string(value.value_or("")));
}

Status set_spindle_use(std::optional<std::int64_t>& into, MaybeText value) {
  std::int64_t spindles = 0;
  Status read = set_int(spindles, "parsing spindle-use", value);
  if (!read) return read;
  if (spindles < 0) return fail("Invalid value of the spindle-use (expected >= 0)");
  into = spindles;
  return {};
}

Option instance_size_value(HspaceSettings::Own& own, std::optional<InstanceSize>& size,
                           const char* kind, std::string value_name) {
  const auto read = [&own, &size, kind](MaybeText value) -> Status {
    std::string text(value.value_or(""));
    const std::string first = text.substr(0, text.find(','));
    const bool has_other =
        (&size == &own.standard_size ? own.tiered_size : own.standard_size).has_value();
    if (!has_other) own.disks.clear();
    if (first.find_first_of("+@", 1) != std::string::npos) {
      auto disks = parse_disks(first);
      if (!disks) return fail(disks.error());
      if (!own.disks.empty() && own.disks != *disks)
        return fail(
            "both runs divide their disk size in the same way, so list the disks in only one of "
            "--standard-alloc and --tiered-alloc");
      own.disks = std::move(*disks);
      text.replace(0, first.size(), std::to_string(sum_of(own.disks, &DiskSpec::size_mib)));
    }
    return read_instance_size(kind, text).transform([&](auto given) { size = given; });
  };
  return field::custom(std::move(value_name), "string", read).as_list(ListKind::Joined);
}

}  // namespace

// clang-format off
OptionTable hspace_table(HspaceSettings& s) {
  return {
      // The result records the template and the spindles that were used, which may be the policy's.
      {"disk-template", "hspace:3", common(kTaskHeading), InPlan::No,
       field::custom("TEMPLATE", "choices=diskless,file,sharedfile,plain,blockdev,drbd,rbd,ext,gluster", std::bind_front(set_template, std::ref(s)))
           .then([&s] { s.load.new_disk_template = s.tool.disk_template; }),
       "disk template of the new instances"},
      {"spindle-use", "hspace:4", kTaskHeading, InPlan::No,
       field::parsed(s.tool.spindle_use, "SPINDLES", "float", set_spindle_use), "spindles that each new instance uses"},
      {"independent-groups", "hspace:11", kTaskHeading, InPlan::Recorded,
       field::flag(s.tool.independent_groups), "treat each node group independently"},
      {"accept-existing-errors", "hspace:12", kTaskHeading, InPlan::Recorded,
       field::flag(s.tool.accept_existing_errors), "accept existing N+1 violations, but add no new ones"},
      {"standard-alloc", "hspace:19", common(kTaskHeading), InPlan::No,
       instance_size_value(s.tool, s.tool.standard_size, "standard", "STDSPEC"), "size of the standard run's instances: disk,memory,vcpus[,spindles]; several disks as 20g@ssd+1t@hdd"},
      {"tiered-alloc", "hspace:20", kTaskHeading, InPlan::No,
       instance_size_value(s.tool, s.tool.tiered_size, "tiered", "TSPEC"), "first size of the tiered run's instances: disk,memory,vcpus[,spindles]"},
      {"no-worse", "hspace", common(kTaskHeading), InPlan::Recorded,
       field::flag(s.tool.no_worse), "tolerate nodes that already cannot be evacuated, unless allocation makes that worse"},
      {"thorough", "hspace", kTaskHeading, InPlan::Recorded,
       field::flag(s.tool.thorough), "search for the best sizes of the tiered run"},
      {"explain", "hspace", common(kTaskHeading), InPlan::No,
       field::flag(s.tool.explain).then([&s] { s.load.speaks_by_name = true; }), "explain what prevents one more instance at the end of each run"},
      {"forecast", "hspace", common(kTaskHeading), InPlan::Recorded,
       field::flag(s.tool.forecast), "estimate when the cluster will be full, from the snapshots OLD... NEW"},
      Option{"nodes-for", "hspace", common(kTaskHeading), InPlan::Recorded,
       field::integer(s.tool.wanted_instances, "N", {1, 10'000}), "count the nodes like that of --add-node that N more instances of the standard size need"}
          .excluding({"forecast", "thorough"}),
      {"dates", "hspace", kTaskHeading, InPlan::No,
       comma_separated(s.tool.dates, "DATE,...", "string"), "with --forecast: the dates of the snapshots, instead of those in their file names"},
  };
}
// clang-format on

namespace {

Result<std::int64_t> read_size(std::string_view kind, std::string_view what,
                               std::string_view text) {
  auto size = parse_size(text);
  if (!size) return fail(fmt::format("{} specs {}: {}", kind, what, size.error().message));
  return size;
}

}  // namespace

Result<InstanceSize> read_instance_size(std::string_view kind, std::string_view text) {
  const std::vector<std::string_view> items = split(text, ',');
  if (items.size() != 3 && items.size() != 4) {
    return fail(fmt::format("Invalid {} specification: '{}', expected disk,ram,cpu", kind, text));
  }
  const auto disk = read_size(kind, "disk", items[0]);
  if (!disk) return fail(disk.error());
  const auto memory = read_size(kind, "memory", items[1]);
  if (!memory) return fail(memory.error());
  const auto vcpus = parse_int(fmt::format("{} specs cpus", kind), items[2]);
  if (!vcpus) return fail(vcpus.error());
  const auto spindles =
      parse_int(fmt::format("{} specs spindles", kind), items.size() > 3 ? items[3] : "1");
  if (!spindles) return fail(spindles.error());
  return InstanceSize{*memory, *disk, *vcpus, *spindles};
}

}  // namespace ballast::ganeti::cli
