// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/kubectl/run.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>

#include "../operators/cli/health_report.hpp"
#include "ballast/core/collect.hpp"
#include "ballast/core/file.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/fdb/cli/run.hpp"
#include "ballast/operators/cli/common_settings.hpp"
#include "ballast/tidb/cli/run.hpp"
#include "overview.hpp"
#include "readers.hpp"
#include "save.hpp"

namespace ballast::kubectl {
namespace {

/// The commands in a plan name only the namespace, so they would go to the default context.
void assume_same_context(const Options& options, Capture& capture) {
  Words flags;
  for (const std::string& flag : options.connection_flags) {
    if (flag.starts_with("--context=") || flag.starts_with("--kubeconfig=") ||
        flag.starts_with("--cluster="))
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

void add_cluster_files(Capture& capture) {
  const auto add = [&](const Objects& objects, Words& role, const char* name) {
    ListText list;
    for (doc::Tree object : objects) {
      doc::map_at(object, "metadata").erase("managedFields");
      list.add(object);
    }
    if (!list.empty()) capture.add_file(role, name, list.text());
  };
  add(capture.current, capture.index.current, "current.json");
  add(capture.desired, capture.index.desired, "desired.json");
  // A TidbCluster may join a cluster that is not in this namespace.
  const Objects& objects = capture.desired.empty() ? capture.current : capture.desired;
  if (capture.kind->owner == Operator::TidbV1 && objects.size() == 1)
    capture.index.name = object_name(objects.front());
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

/// Reads the clusters, and runs a planner on each.
class PluginRun {
 public:
  PluginRun(const Options& options, const std::string& temporary, cli::Streams& streams)
      : options_(options),
        planner_flags_(options.planner_flags),
        temporary_(temporary),
        scratch_file_(temporary + "/" + TemporaryDirectory::kScratchFile),
        client_(options.connection_flags, streams),
        streams_(streams) {}

  Result<int> run() {
    if (Status read = read_clusters(); !read) return fail(read.error());
    const bool is_gated_analysis =
        options_.command == "analyze" && options_.fail_on != cli::FailOn::Nothing;
    if (captures_.size() == 1 && !options_.all_namespaces && !is_gated_analysis)
      return present_one(captures_.front());
    // The table writes the metrics of all clusters to one file.
    if (options_.command == "analyze")
      std::erase_if(planner_flags_,
                    [](const auto& flag) { return flag.starts_with("--metrics="); });
    if (captures_.empty() && options_.wants_one_cluster())
      return fail("no TiDB or FoundationDB pod runs on " + join(options_.nodes, ", "));
    return present_overview(options_, mapped(captures_, [&](Capture& one) { return row_of(one); }),
                            streams_);
  }

 private:
  Status read_clusters() {
    auto manifests = read_manifests(options_, client_);
    if (!manifests) return fail(manifests.error());
    auto found = find_clusters(options_, std::move(*manifests), client_, streams_);
    if (!found) return fail(found.error());
    captures_ = std::move(*found);
    if (!options_.selects_by_node()) {
      if (Status one = check_only_one(options_, captures_); !one) return one;
    }
    for (Capture& capture : captures_) {
      if (!capture.is_plannable()) continue;
      if (Status read = read_desired(options_, scratch_file_, client_, capture); !read)
        capture.error = read.error();
    }
    surroundings_ = read_resources(options_, client_, captures_);
    return options_.selects_by_node() ? keep_clusters_on_nodes() : Status();
  }

  /// A cluster whose pods are unknown may be on the nodes, so it stays.
  Status keep_clusters_on_nodes() {
    std::erase_if(captures_, [&](const Capture& capture) {
      const auto is_used = [&](const std::string& node) { return capture.nodes.contains(node); };
      return !capture.error && capture.has_pod_list &&
             std::ranges::none_of(options_.nodes, is_used);
    });
    const auto is_complete = [](const Capture& one) { return !one.error && one.has_pod_list; };
    for (const std::string& node : options_.nodes) {
      if (!surroundings_.node_names.contains(node) && std::ranges::all_of(captures_, is_complete))
        return fail(fmt::format("found no node named {}", quoted(node)));
    }
    return check_only_one(options_, captures_);
  }

  /// Completes the capture and writes it. Its files are large, so they are not kept in memory.
  Status write_input(Capture& capture) {
    if (capture.error) return fail(*capture.error);
    warn_of_default_namespace(options_, capture, streams_);
    read_database_status(options_, client_, capture);
    assume_same_context(options_, capture);
    add_cluster_files(capture);
    surroundings_.add_files(capture, captures_.size() > 1);
    capture.index.now = operators::system_clock();
    std::error_code ignored;
    std::filesystem::remove(scratch_file_, ignored);
    Status written = options_.save.empty() ? write_temporary_capture(capture, temporary_)
                                           : write_capture(capture, options_.save);
    capture.files.clear();
    return written;
  }

  /// `extra` comes before the user's own arguments for the planner.
  int run_planner(const Capture& capture, const Words& extra, cli::Streams& streams) const {
    const bool is_fdb = capture.kind->owner == Operator::Fdb;
    Words words{options_.command == "analyze" && !is_fdb ? "show" : options_.command,
                "--current=" + (options_.save.empty() ? temporary_ : options_.save)};
    for (const std::string& node : options_.nodes) {
      // The planners reject a node that has no pod of the cluster.
      if (!options_.selects_by_node() || !capture.has_pod_list || capture.nodes.contains(node))
        words.push_back("--node=" + node);
    }
    if (options_.fail_on != cli::FailOn::Nothing && options_.command != "analyze")
      words.emplace_back(options_.fail_on == cli::FailOn::Danger ? "--fail-on=danger"
                                                                 : "--fail-on=unchecked");
    append_all(words, extra);
    append_all(words, planner_flags_);
    return is_fdb ? fdb::run({kTool, words}, streams) : tidb::run({kTool, words}, streams);
  }

  Result<int> present_one(Capture& capture) {
    if (Status written = write_input(capture); !written) return fail(written.error());
    if (options_.format == cli::PlanFormat::Text) return run_planner(capture, {}, streams_);
    return run_planner(capture, {fmt::format("--format={}", cli::word_of(options_.format))},
                       streams_);
  }

  Row row_of(Capture& capture) {
    if (capture.is_dropped) return dropped_row(options_, capture);
    if (!capture.deployer.empty()) return unrendered_row(options_, capture);
    if (Status written = write_input(capture); !written)
      return error_row(capture, to_string(written.error()));
    // The row repeats what the planner would print on standard error.
    cli::Streams held;
    held.hold();
    if (options_.command == "analyze") {
      // With --output, the planner prints a report even if it is told to be quiet.
      run_planner(capture, {"--json", "--output=" + scratch_file_}, held);
      return analysis_row(options_, capture, held.take());
    }
    // Only the planner knows whether a plan without steps needs attention. If not, it is quiet.
    const int status = run_planner(
        capture, {"--json", "--quiet-if-nothing", "--save-plan=" + scratch_file_}, held);
    const std::string printed = held.take();
    const bool is_quiet = printed.empty() && status == cli::kDone;
    return plan_row(capture, is_quiet ? read_file(scratch_file_).value_or("") : printed, status,
                    is_quiet);
  }

  const Options& options_;
  Words planner_flags_;
  const std::string& temporary_;
  std::string scratch_file_;
  Client client_;
  cli::Streams& streams_;
  std::vector<Capture> captures_;
  Surroundings surroundings_;
};

}  // namespace

int run(const cli::Invocation& invocation, cli::Streams& streams) {
  Options options;
  if (const auto status = parse_options(invocation.words, options, streams)) return *status;
  const TemporaryDirectory temporary;
  const Result<int> status = temporary.path().empty()
                                 ? fail("cannot create a temporary directory; check TMPDIR")
                                 : PluginRun(options, temporary.path(), streams).run();
  if (!status && options.command == "analyze")
    operators::write_error_metric(
        options.metrics, {{"namespace", options.name_space}, {"cluster", options.cluster}});
  return status ? *status : cli::report_failure(streams, kTool, status.error(), options.is_json);
}

}  // namespace ballast::kubectl
