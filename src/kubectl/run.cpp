// SPDX-License-Identifier: BSD-2-Clause
#include "kubectl/run.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <span>
#include <utility>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "doc/access.hpp"
#include "kube/evictions.hpp"
#include "kube/new_nodes.hpp"
#include "kubectl/capture.hpp"
#include "kubectl/cluster_result.hpp"
#include "kubectl/gate/comparison.hpp"
#include "kubectl/overview.hpp"
#include "kubectl/read/other_pods.hpp"
#include "kubectl/read/readers.hpp"
#include "kubectl/roll/roll.hpp"
#include "operators/cli/planner.hpp"
#include "operators/cli/settings.hpp"
#include "operators/input/map_reader.hpp"

namespace ballast::kubectl {
namespace {

/// The commands in a plan name only the namespace, so they would go to the default context.
void assume_same_context(const Options& options, Capture& capture) {
  Words flags;
  for (const std::string& flag : options.connection_flags) {
    if (flag.starts_with("--context=") || flag.starts_with("--kubeconfig=") ||
        flag.starts_with("--cluster=") || flag.starts_with("--server="))
      flags.push_back(flag);
  }
  if (flags.empty() || options.command == "analyze") return;
  capture.assume("A-CONTEXT", fmt::format("printed kubectl commands are run against the same "
                                          "cluster as this plan ({})",
                                          fmt::join(flags, " ")));
}

/// A manifest without a namespace often belongs to another one than the context's. Its plan would
/// create a second cluster.
void warn_of_default_namespace(const Options& options, const Capture& capture,
                               cli::Streams& streams) {
  const auto has_namespace = [](const Manifest& one) {
    return !object_namespace(one.object).empty();
  };
  if (!capture.current.empty() || !options.name_space.empty() ||
      std::ranges::any_of(capture.manifests, has_namespace))
    return;
  streams.err(fmt::format(
      "{}: warning: the manifest has no namespace, and the current one has no cluster named {}, so "
      "the plan creates it. If the cluster runs in another namespace, add -n NAMESPACE.\n",
      kTool, capture.index.name));
}

Status check_only_one(const Options& options, const std::vector<Capture>& captures) {
  if (!options.wants_one_cluster() || captures.size() < 2) return {};
  std::set<std::string> labels;
  std::set<std::string> namespaces;
  for (const Capture& capture : captures) {
    labels.insert(capture.label());
    namespaces.insert(capture.index.name_space);
  }
  if (labels.size() == 1) {
    return fail(fmt::format("found {} in the namespaces {}; choose one with -n", *labels.begin(),
                            fmt::join(namespaces, ", ")));
  }
  const std::string& option = options.one_cluster_option;
  return fail(fmt::format("found {} clusters{}; name one of {}", captures.size(),
                          option.empty() ? "" : ", but " + option + " needs one",
                          fmt::join(labels, ", ")));
}

/// Without a base revision, manifests that have no database are a mistake.
Status check_has_database(const Options& options, const Input& input) {
  const Rendering& head = input.head;
  if (!head.manifests.empty() || !options.has_manifests() || options.compares()) return {};
  if (!head.unreadable.empty()) return fail(head.unreadable.front().error);
  if (!input.reading->head.failures.empty())
    return fail(input.reading->head.failures.front().error);
  Words sources = options.kustomization.empty() ? options.files : Words{options.kustomization};
  std::ranges::replace(sources, std::string("-"), std::string("standard input"));
  return fail(fmt::format(
      "found no FoundationDBCluster, TidbCluster or TiDB group in {}; {}", join(sources, ", "),
      head.deployers.empty()
          ? "if the change removes the last one, give the base revision with --previous"
          : "give the manifests that " + qualified_name(head.deployers.front().object) +
                " deploys"));
}

/// Prints the table of decided rows. Returns their `status`, unless that fails.
int report_rows(const Options& options, std::vector<Row> rows, int status, cli::Streams& streams) {
  const Status printed = present_overview(options, std::move(rows), streams);
  return printed ? status : cli::report_failure(streams, kTool, printed.error(), false);
}

/// Reads the clusters, and asks a planner about each.
class PluginRun {
 public:
  PluginRun(const Options& options, const std::string& temporary, cli::Streams& streams)
      : options_(options),
        scratch_file_(temporary + "/" + TemporaryDirectory::kScratchFile),
        client_(options.connection_flags, streams),
        streams_(streams) {}

  Result<int> run() {
    if (options_.is_roll() && options_.question.empty()) print_option_notes();
    if (options_.is_roll()) return run_roll(options_, [this] { return pool(); }, client_, streams_);
    if (Status read = read_clusters(); !read) return fail(read.error());
    if (captures_.empty() && options_.wants_one_cluster() && options_.selects_by_node())
      return fail("no TiDB or FoundationDB pod runs on " + options_.drained_text());
    const bool is_table = has_table();

    std::vector<Result<ClusterResult>> results;
    results.reserve(captures_.size());
    for (Capture& capture : captures_) results.push_back(result_of(capture));
    if (!options_.is_offline) share_capacity(results);
    for (std::size_t i = 0; i < results.size(); ++i) {
      if (results[i]) write_files(*results[i], is_table);
      add_row(captures_[i], results[i]);
    }
    const int status = cli::worst_status(
        std::array{decide_rows(options_, rows_), decide_rows(options_, warned_rows_)});
    if (Status used = report_unused(); !used) return fail(used.error());

    // All is decided, so the format only chooses how it is shown.
    if (!is_table && results.front() && results.front()->answer) {
      print_document(captures_.front(), *results.front());
      return status;
    }
    if (!is_table && demands_plan(results.front()))
      return report_errors(captures_.front(), results.front());
    // A script has no table, and must not look like one without steps.
    if (options_.output.format == Format::Shell) {
      const std::string cause =
          rows_.empty() ? "neither revision has a cluster" : summary_of(options_, rows_.front());
      const int failed = cli::report_failure(streams_, kTool, {cause, {}}, false);
      return status == cli::kBlocked ? status : failed;
    }
    print_option_notes();
    warn_of_unwritten_files();
    return report_rows(options_, std::move(rows_), status, streams_);
  }

 private:
  Result<operators::Pool> pool() {
    if (Status read = read_clusters(); !read) return fail(read.error());
    return read_pool(options_, captures_, surroundings_,
                     [this](Capture& one) { return complete(one); });
  }

  /// An unused input may hold the edit, so "no changes" would be a guess.
  Status report_unused() {
    const auto is_change = [](const Row& row) {
      return row.is_touched && row.is_change &&
             (!row.plan || row.plan->result != plan::Outcome::NoChange);
    };
    const bool is_error = !reading_.unused.empty() && options_.command == "plan" &&
                          std::ranges::none_of(rows_, is_change);
    for (const Error& error : std::span(reading_.unused).subspan(is_error ? 1 : 0))
      streams_.err(fmt::format("{}: warning: {}\n", kTool, visible(to_string(error))));
    return is_error ? fail(reading_.unused.front()) : Status();
  }

  [[nodiscard]] bool has_table() const {
    if (captures_.size() != 1 || !rows_.empty() || captures_.front().unplanned) return true;
    if (options_.all_namespaces || !options_.accepted.empty()) return true;
    if (contains(captures_.front().findings, plan::Severity::Danger, &plan::Warning::severity))
      return true;
    if (options_.compares() && prints_comment(options_)) return true;
    // Programs read the other formats, and expect the document of one plan.
    return options_.compares() && !options_.wants_one_cluster() &&
           (options_.output.format == Format::Text || options_.output.format == Format::Markdown);
  }

  Status find_captures() {
    const auto kustomize = [&](const std::string& directory) {
      return client_.kustomize(directory).transform_error(
          [](const Failure& one) { return Error{one.message, {}}; });
    };
    if (Status read = repo::read_revisions(options_, kustomize, reading_); !read) return read;
    if (!reading_.both.warning.empty())
      streams_.err(fmt::format("{}: warning: {}\n", kTool, reading_.both.warning));
    std::vector<Input> inputs = inputs_of(options_, reading_);
    if (Status found = check_has_database(options_, inputs.front()); !found) return found;
    rows_ = input_rows(options_, inputs.front());
    if (options_.wants_one_cluster()) {
      const auto unreadable = new_unreadable(inputs.front().head, inputs.front().base);
      if (!unreadable.empty() && prints_comment(options_)) return {};
      if (!unreadable.empty()) return fail(unreadable.front()->error);
      for (const Row& row : std::exchange(rows_, {})) {
        if (row.verdict.forbids_start() && row.cluster != "-" && row.is_touched)
          return fail(row.summary);
        streams_.err(visible(fmt::format("{}: warning: {}: {}", kTool, row.cluster, row.summary)) +
                     "\n");
        if (options_.cluster.empty()) warned_rows_.push_back(row);
      }
    }
    for (Input& input : inputs) {
      auto found = find_clusters(options_, std::move(input), client_, streams_);
      if (!found) return fail(found.error());
      std::ranges::move(*found, std::back_inserter(captures_));
    }
    if (captures_.empty() && !options_.cluster.empty() && options_.is_offline)
      return fail("the manifests have no cluster named " + options_.cluster);
    if (options_.compares() && captures_.empty() && !reading_.has_database &&
        std::ranges::none_of(rows_, &Row::is_change))
      rows_.push_back(no_database_row(options_, reading_));
    if (options_.skips_untouched())
      std::erase_if(captures_, [](const Capture& one) { return !one.is_touched; });
    return {};
  }

  Status read_clusters() {
    if (Status found = find_captures(); !found) return found;
    if (!options_.selects_by_node()) {
      if (Status one = check_only_one(options_, captures_); !one) return one;
    }
    for (Capture& capture : captures_) {
      if (!capture.is_plannable()) continue;
      if (Status read = read_desired(options_, scratch_file_, client_, capture); !read)
        capture.error = {capture.secrets.concealed(read.error().message), read.error().place,
                         read.error().fault};
    }
    std::error_code ignored;
    std::filesystem::remove(scratch_file_, ignored);
    if (options_.is_offline) return {};
    surroundings_ = read_resources(options_, client_, captures_);
    return options_.selects_by_node() ? keep_clusters_on_nodes() : Status();
  }

  /// Whether the cluster has a pod on a node of the zone, or a fault domain of that name.
  [[nodiscard]] bool is_in_zone(const Capture& capture, const std::string& zone) const {
    const auto is_used = [&](const std::string& node) { return capture.nodes.contains(node); };
    const auto has_domain = [&](const doc::Tree& object) {
      return contains(doc::items_of(object.at({"status", "processGroups"})), zone,
                      [](const doc::Tree& group) { return text_at(group, {"faultDomain"}); });
    };
    return std::ranges::any_of(lookup(surroundings_.nodes_by_zone, zone), is_used) ||
           std::ranges::any_of(capture.current, has_domain);
  }

  /// Only the planners know the other kinds of zone, such as a data hall or the label of a store.
  [[nodiscard]] Words zones_of(const Capture& capture) const {
    return filtered(options_.drain.zones, [&](const std::string& zone) {
      return !known_zones_.contains(zone) || !capture.has_pod_list || is_in_zone(capture, zone);
    });
  }

  /// A planner hears only of the nodes that run its pods, and those of the control plane seldom do.
  void check_control_plane() {
    std::set<std::string> drained;
    for (const kube::Machine& node : surroundings_.control_plane) {
      if (contains(options_.drain.nodes, node.name) ||
          contains(options_.drain.zones, lookup(node.labels, kube::kZoneLabel)))
        drained.insert(node.name);
    }
    const auto judges_all = [&](const Capture& capture) {
      return std::ranges::includes(capture.nodes, drained);
    };

    const auto loss = kube::control_plane_loss(surroundings_.control_plane, drained);
    if (!loss || std::ranges::any_of(captures_, judges_all)) return;
    rows_.push_back({.name_space = "-",
                     .cluster = "control plane",
                     .verdict = {options_.request.mode.allow_unsafe ? report::Level::Unsafe
                                                                    : report::Level::Blocked},
                     .summary = fmt::format("{} cannot go down: {}; {}.", options_.drained_text(),
                                            loss->text, loss->fix),
                     .is_cluster = false});
  }

  /// A cluster whose pods are unknown may be on the nodes, so it stays.
  Status keep_clusters_on_nodes() {
    for (const std::string& zone : options_.drain.zones) {
      if (surroundings_.nodes_by_zone.contains(zone) ||
          std::ranges::any_of(captures_, [&](const Capture& one) { return is_in_zone(one, zone); }))
        known_zones_.insert(zone);
    }
    std::erase_if(captures_, [&](const Capture& capture) {
      const auto is_used = [&](const std::string& node) { return capture.nodes.contains(node); };
      return !capture.error && capture.has_pod_list &&
             std::ranges::none_of(options_.drain.nodes, is_used) && zones_of(capture).empty();
    });
    check_control_plane();
    if (auto row = other_pods_row(options_, surroundings_, captures_)) rows_.push_back(*row);
    const auto is_complete = [](const Capture& one) { return !one.error && one.has_pod_list; };
    for (const std::string& node : options_.drain.nodes) {
      if (!surroundings_.node_names.contains(node) && std::ranges::all_of(captures_, is_complete))
        return fail(fmt::format("found no node named {}", quoted(node)));
    }
    return check_only_one(options_, captures_);
  }

  Status complete(Capture& capture) {
    if (capture.error) return fail(*capture.error);
    if (!options_.is_offline) {
      warn_of_default_namespace(options_, capture, streams_);
      read_database_status(options_, client_, capture);
      assume_same_context(options_, capture);
    }
    add_cluster_inputs(capture);
    capture.index.now = operators::system_clock();
    return {};
  }

  [[nodiscard]] ClusterOptions options_of(const Capture& capture) const {
    ClusterOptions cluster;
    // The planners reject a node or a zone that has no pod of the cluster.
    if (options_.selects_by_node() && capture.has_pod_list)
      cluster.foreign_nodes = filtered(
          options_.drain.nodes, [&](const auto& node) { return !capture.nodes.contains(node); });
    const Words zones = zones_of(capture);
    cluster.foreign_zones =
        filtered(options_.drain.zones, [&](const auto& zone) { return !contains(zones, zone); });
    if (const auto& [from, to] = capture.operator_versions; !to.empty())
      cluster.operator_version = from + ":" + to;
    return cluster;
  }

  [[nodiscard]] Surroundings::Extent extent_for(const Capture& capture) const {
    using Extent = Surroundings::Extent;
    if (captures_.size() == 1) return options_.all_namespaces ? Extent::Merged : Extent::Whole;
    // A sample would have only some nodes of a zone.
    return options_.drain.zones.empty() && surroundings_.can_sample(capture) ? Extent::Sample
                                                                             : Extent::Merged;
  }

  Result<ClusterResult> result_of(Capture& capture) {
    if (capture.unplanned) return ClusterResult{.unplanned = capture.unplanned};
    if (Status ready = complete(capture); !ready) return fail(ready.error());
    auto result = ask_planner(options_, capture, options_of(capture), surroundings_,
                              extent_for(capture), origins_);
    capture.inputs.clear();
    return result;
  }

  void share_capacity(std::vector<Result<ClusterResult>>& results) const {
    std::vector<engine::SharingPlan> plans;
    for (std::size_t i = 0; i < results.size(); ++i) {
      if (results[i] && results[i]->answer && results[i]->answer->plan)
        plans.push_back({&*results[i]->answer->plan, captures_[i].is_touched});
    }
    engine::share_capacity(plans, options_.command == "drain");
  }

  void write_files(ClusterResult& result, bool is_table) {
    if (!result.answer || !result.call) return;
    operators::Frontend& frontend = result.call->frontend;
    operators::OutputOptions& settings = frontend.settings.output;
    // The table writes the metrics of all clusters to one file.
    if (is_table && result.answer->health) settings.metrics.clear();
    // Only a default can name one file for several plans.
    for (const std::string& file :
         std::set{settings.report, settings.saved_plan, settings.metrics}) {
      if (result.answer->plan && !file.empty() && ++writes_[file] == 2)
        streams_.err(fmt::format("{}: warning: {} gets only the last of several plans\n", kTool,
                                 visible(file)));
    }

    if (const auto written = frontend.output(streams_).write_files(*result.answer); !written)
      result.answer = std::unexpected(written.error());
  }

  /// A deleted cluster has no plan, so the files may still be those of an earlier run.
  void warn_of_unwritten_files() {
    const auto has_plan = [](const Row& row) { return row.plan.has_value(); };
    if (options_.command == "analyze" || std::ranges::any_of(rows_, has_plan)) return;

    static_cast<void>(
        operators::Output({kTool, "", ""}, options_.output, streams_).write_files({}));
    if (!options_.save.empty() && std::ranges::none_of(captures_, &Capture::is_plannable))
      streams_.err(
          fmt::format("{}: warning: --save has no effect, because there is no plan\n", kTool));
  }

  [[nodiscard]] Row row_of(const Capture& capture, const Result<ClusterResult>& result) const {
    if (!result) return error_row(capture, to_string(result.error()));
    if (result->unplanned) return unplanned_row(capture, *result->unplanned);
    const engine::Answer& answer = result->answer;
    if (!answer) return error_row(capture, join(operators::error_lines(answer.error()), " "));
    return answer->health ? analysis_row(capture, *answer->health)
                          : plan_row(options_, capture, answer->plan.value());
  }

  void add_row(const Capture& capture, const Result<ClusterResult>& result) {
    Row& row = rows_.emplace_back(row_of(capture, result));
    row.kind = capture.kind;
    row.is_touched = capture.is_touched;
    row.accepted = capture.accepted;
  }

  /// With a single cluster, its planner prints these remarks about ignored options and defaults.
  void print_option_notes() {
    std::vector<std::string> notes;
    for (const Operator owner : {Operator::Fdb, Operator::TidbV1}) {
      const auto call = options_.planners.call(owner);
      if (!call) continue;
      for (const std::string& note : call->parsed.notes) append_once(notes, note);
    }
    for (const std::string& note : notes) streams_.err(fmt::format("{}: {}\n", kTool, note));
  }

  /// Prints the plan or the report of the only cluster, as its planner would.
  void print_document(const Capture& capture, ClusterResult& result) {
    Planners::Call& call = result.call.value();
    operators::start_output(call.frontend.database->program, call.parsed,
                            call.frontend.settings.output, streams_);
    call.frontend.output(streams_).print(*result.answer);

    const auto& plan = result.answer->plan;
    if (capture.is_touched || !plan ||
        cli::exit_status(cli::standing_of(*plan), options_.planners.policy(capture.kind)) ==
            cli::kDone)
      return;
    streams_.err(fmt::format(
        "{}: note: the change does not touch {}, so this plan does not affect the exit status\n",
        kTool, capture.label()));
  }

  /// Whether no row can stand in for the missing plan of the only cluster.
  [[nodiscard]] bool demands_plan(const Result<ClusterResult>& result) const {
    if (!options_.one_cluster_option.empty() || (result && !result->call)) return true;
    if (result && result->unplanned) return false;
    return options_.wants_one_cluster() || captures_.front().is_touched;
  }

  Result<int> report_errors(const Capture& capture, const Result<ClusterResult>& result) {
    if (!result) return fail(result.error());
    const auto& errors = result->answer.error();
    if (options_.output.format == Format::Markdown && options_.command == "plan" &&
        errors.front().fault != Fault::Usage) {
      return fail(join(operators::error_lines(errors), " "));
    }

    // Invalid options can have kept the planner from seeing the flags.
    operators::OutputOptions settings = options_.planners.settings(capture.kind->owner).output;
    if (options_.is_json) settings.format = Format::Json;
    if (options_.command == "analyze") {
      operators::write_error_metric(
          settings.metrics, {{"namespace", options_.name_space}, {"cluster", options_.cluster}});
    }
    return operators::report_errors(options_.planners.program(capture.kind->owner), settings,
                                    errors, streams_);
  }

  const Options& options_;
  std::string scratch_file_;
  Client client_;
  cli::Streams& streams_;
  repo::Reading reading_;
  std::vector<Capture> captures_;
  std::vector<Row> rows_;
  std::vector<Row> warned_rows_;  ///< they count, although the output has room for only one cluster
  std::map<std::string, int> writes_;  ///< by file
  Surroundings surroundings_;
  Origins origins_;
  std::set<std::string> known_zones_;  ///< empty if the user has named the cluster
};

}  // namespace

int run(const cli::Invocation& invocation, cli::Streams& streams) {
  Options options;
  if (const auto status = parse_options(invocation.words, options, streams)) return *status;
  const TemporaryDirectory temporary;
  const Result<int> status = temporary.path().empty()
                                 ? fail("cannot create a temporary directory; check TMPDIR")
                                 : PluginRun(options, temporary.path(), streams).run();
  if (!status && options.command == "analyze") {
    for (const std::string& file : options.planners.metrics_files(nullptr))
      operators::write_error_metric(
          file, {{"namespace", options.name_space}, {"cluster", options.cluster}});
  }
  // A job that posts the output must not leave an outdated comment, or none.
  if (!status && options.output.format == Format::Markdown && options.command == "plan")
    return report_rows(options, {input_row(to_string(status.error()))}, cli::kFailed, streams);
  return status ? *status : cli::report_failure(streams, kTool, status.error(), options.is_json);
}

}  // namespace ballast::kubectl
