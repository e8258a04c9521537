// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/kubectl/run.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <utility>

#include "ballast/core/collect.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/terminal_text.hpp"
#include "ballast/doc/access.hpp"
#include "ballast/operators/cli/settings.hpp"
#include "ballast/operators/input/map_reader.hpp"
#include "ballast/report/formats.hpp"
#include "fdb/cli/settings.hpp"
#include "kubectl/acceptance.hpp"
#include "kubectl/capture.hpp"
#include "kubectl/comparison.hpp"
#include "kubectl/origins.hpp"
#include "kubectl/overview.hpp"
#include "kubectl/readers.hpp"
#include "kubectl/roll.hpp"
#include "operators/cli/planner.hpp"
#include "repository/secrets.hpp"
#include "tidb/cli/settings.hpp"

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

/// A comparison says once what it assumes about all that it did not read. With cluster access,
/// --fail-on unchecked asks for each of those checks instead.
void add_premise(const Options& options, Capture& capture) {
  if (options.is_offline) {
    return capture.assume(kPremise,
                          "each cluster is healthy, runs the base revision, and has enough node "
                          "capacity and disk space (no cluster was read)");
  }
  static constexpr auto kUnread =
      std::to_array<std::string_view>({"A-NO-DATABASE-STATUS", "A-NO-NODES", "A-NO-OTHER-PODS",
                                       "A-NO-PODS", "A-NO-STATEFULSETS", "A-NO-VOLUMES"});
  const auto is_denied = [](const Remark& one) { return contains(kUnread, one.code); };
  if (!options.compares() || options.fail_on == cli::FailOn::Unchecked ||
      std::ranges::none_of(capture.index.assumptions, is_denied))
    return;
  std::erase_if(capture.index.assumptions, [](const Remark& one) { return one.code == kNoDryRun; });
  capture.assume(kPremise,
                 "what this account did not read is healthy and has enough capacity, and the API "
                 "server accepts what the CRDs allow");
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

struct PlannerErrors {
  std::vector<operators::Diagnostic> all;
  bool are_captured = false;   ///< one of them was in a captured file, which the user has not seen
  bool are_in_current = true;  ///< all of them are in the live objects, or in the base revision
};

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
    if (options_.is_roll())
      return run_roll(
          options_, [this] { return pool(); }, client_, streams_);
    if (Status read = read_clusters(); !read) return fail(read.error());
    if (!has_table()) return present_one(captures_.front());
    // The table writes the metrics of all clusters to one file.
    if (options_.command == "analyze")
      std::erase_if(planner_flags_,
                    [](const auto& flag) { return flag.starts_with("--metrics="); });
    if (captures_.empty() && options_.wants_one_cluster() && options_.selects_by_node())
      return fail("no TiDB or FoundationDB pod runs on " + options_.drained_text());
    for (Capture& capture : captures_) {
      Row& row = rows_.emplace_back(row_of(capture));
      row.is_touched = capture.is_touched;
      row.accepted = capture.accepted;
      if (prints_comment(options_) && !capture.unplanned) row.free_text = free_text_of(capture);
    }
    // A script has no table, and must not look like one without steps.
    if (options_.format == cli::PlanFormat::Shell)
      return fail(rows_.empty() ? "neither revision has a cluster" : rows_.front().summary);
    return present_overview(options_, std::move(rows_), streams_);
  }

 private:
  Result<operators::Pool> pool() {
    if (Status read = read_clusters(); !read) return fail(read.error());
    return read_pool(
        options_, captures_, surroundings_, [this](Capture& one) { return complete(one); },
        temporary_);
  }

  [[nodiscard]] bool has_table() const {
    if (captures_.size() != 1 || !rows_.empty() || captures_.front().unplanned) return true;
    if (options_.all_namespaces || !options_.accepted.empty()) return true;
    if (contains(captures_.front().findings, plan::Severity::Danger, &plan::Warning::severity))
      return true;
    if (options_.command == "analyze") return options_.fail_on != cli::FailOn::Nothing;
    if (options_.compares() && prints_comment(options_)) return true;
    // Programs read the other formats, and expect the document of one plan.
    return options_.compares() && !options_.wants_one_cluster() &&
           (options_.format == cli::PlanFormat::Text ||
            options_.format == cli::PlanFormat::Markdown);
  }

  Status find_captures() {
    const auto kustomize = [&](const std::string& directory) {
      return client_.kustomize(directory).map_error([](const Failure& one) {
        return Error{one.message, {}};
      });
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
        if (row.rank <= Rank::NotRead && row.cluster != "-" && row.is_touched)
          return fail(row.summary);
        streams_.err(visible(fmt::format("{}: warning: {}: {}", kTool, row.cluster, row.summary)) +
                     "\n");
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
    return filtered(options_.zones, [&](const std::string& zone) {
      return !known_zones_.contains(zone) || !capture.has_pod_list || is_in_zone(capture, zone);
    });
  }

  /// A cluster whose pods are unknown may be on the nodes, so it stays.
  Status keep_clusters_on_nodes() {
    for (const std::string& zone : options_.zones) {
      if (surroundings_.nodes_by_zone.contains(zone) ||
          std::ranges::any_of(captures_, [&](const Capture& one) { return is_in_zone(one, zone); }))
        known_zones_.insert(zone);
    }
    std::erase_if(captures_, [&](const Capture& capture) {
      const auto is_used = [&](const std::string& node) { return capture.nodes.contains(node); };
      return !capture.error && capture.has_pod_list &&
             std::ranges::none_of(options_.nodes, is_used) && zones_of(capture).empty();
    });
    const auto is_complete = [](const Capture& one) { return !one.error && one.has_pod_list; };
    for (const std::string& node : options_.nodes) {
      if (!surroundings_.node_names.contains(node) && std::ranges::all_of(captures_, is_complete))
        return fail(fmt::format("found no node named {}", quoted(node)));
    }
    return check_only_one(options_, captures_);
  }

  [[nodiscard]] const std::string& directory() const {
    return options_.save.empty() ? temporary_ : options_.save;
  }

  Status complete(Capture& capture) {
    if (capture.error) return fail(*capture.error);
    if (!options_.is_offline) {
      warn_of_default_namespace(options_, capture, streams_);
      read_database_status(options_, client_, capture);
      assume_same_context(options_, capture);
    }
    add_cluster_files(capture);
    capture.index.now = operators::system_clock();
    return {};
  }

  /// The surroundings are large, so they are added only to a copy that is not kept.
  Status write_input(Capture capture, Surroundings::Extent extent) const {
    surroundings_.add_files(capture, extent);
    capture.secrets.conceal_files(capture.files);
    for (Remark& assumption : capture.index.assumptions)
      assumption.text = capture.secrets.concealed(assumption.text);
    std::error_code ignored;
    std::filesystem::remove(scratch_file_, ignored);
    return options_.save.empty() ? write_temporary_capture(capture, temporary_)
                                 : write_capture(capture, options_.save);
  }

  /// `extra` comes before the user's own arguments for the planner.
  operators::Results run_planner(const Capture& capture, const Words& extra,
                                 cli::Streams& streams) const {
    const bool is_fdb = capture.kind->owner == Operator::Fdb;
    Words words{options_.shows_progress                    ? "status"
                : options_.command == "analyze" && !is_fdb ? "show"
                                                           : options_.command,
                "--current=" + directory()};
    for (const std::string& node : options_.nodes) {
      // The planners reject a node that has no pod of the cluster.
      if (!options_.selects_by_node() || !capture.has_pod_list || capture.nodes.contains(node))
        words.push_back("--node=" + node);
    }
    if (options_.is_temporary) words.emplace_back("--temporary");
    for (const std::string& zone : zones_of(capture)) words.push_back("--zone=" + zone);
    if (options_.fail_on != cli::FailOn::Nothing && options_.command != "analyze")
      words.emplace_back(options_.fail_on == cli::FailOn::Danger ? "--fail-on=danger"
                                                                 : "--fail-on=unchecked");
    if (const auto& [from, to] = capture.operator_versions; !to.empty())
      words.push_back(fmt::format("--operator-version={}:{}", from, to));
    append_all(words, extra);
    append_all(words, planner_flags_);
    return (is_fdb ? fdb::run_for_results : tidb::run_for_results)({kTool, words}, streams);
  }

  [[nodiscard]] operators::Results results_of(const Capture& capture,
                                              const Words& extra = {}) const {
    cli::Streams unprinted;
    unprinted.hold();
    return run_planner(capture, extra, unprinted);
  }

  /// The errors of a planner with the user's places.
  [[nodiscard]] PlannerErrors errors_in(const Capture& capture,
                                        const operators::Results& results) const {
    PlannerErrors errors{results.errors};
    for (operators::Diagnostic& one : errors.all) {
      const auto own = user_place(options_, capture, directory(), one.place);
      errors.are_captured = errors.are_captured || own;
      errors.are_in_current = errors.are_in_current && one.place.file.ends_with("/current.json");
      one.message = with_user_places(options_, capture, directory(), std::move(one.message));
      one.place = own.value_or(one.place);
    }
    return errors;
  }

  Result<int> present_one(Capture& capture) {
    for (const plan::Warning& one : capture.findings)
      capture.assume(one.code, "this does no harm: " + one.text);
    Status ready = complete(capture);
    if (ready) ready = write_input(capture, Surroundings::Extent::Whole);
    if (!ready) return fail(ready.error());
    Words format;
    if (options_.format != cli::PlanFormat::Text)
      format = {fmt::format("--format={}", cli::word_of(options_.format))};
    streams_.hold();
    const operators::Results results = run_planner(capture, format, streams_);
    const int status = results.status;
    if (status == cli::kFailed) {
      const PlannerErrors errors = errors_in(capture, results);
      if (!options_.one_cluster_option.empty() || !are_errors_inherited(capture, errors))
        return report_errors(capture, errors);
      streams_.forget();
      streams_.release();
      return present_overview(options_, {inherited_error_row(capture, errors)}, streams_);
    }
    streams_.release();
    if (capture.is_touched || status == cli::kDone ||
        (status == cli::kWrongUsage && !options_.detailed_exit_code))
      return status;
    streams_.err(fmt::format(
        "{}: note: the change does not touch {}, so this plan does not affect the exit status\n",
        kTool, capture.label()));
    return cli::kDone;
  }

  /// Replaces the held output of a planner that has failed, if it points into the captured files.
  Result<int> report_errors(const Capture& capture, const PlannerErrors& errors) {
    const bool is_comment =
        options_.format == cli::PlanFormat::Markdown && options_.command == "plan";
    if (errors.are_captured || is_comment) streams_.forget();
    streams_.release();
    const Words lines = operators::lines_of(errors.all);
    if (is_comment && options_.style.summary)
      return fail(free_text_of(capture).withheld(join(lines, " ")));
    if (is_comment) return fail(join(lines, " "));
    if (!errors.are_captured) return cli::kFailed;
    for (const std::string& line : lines) streams_.err(fmt::format("{}: {}\n", kTool, line));
    if (options_.is_json) {
      const auto listed = mapped(errors.all, [](const operators::Diagnostic& one) {
        return report::ListedError{one.code, one.path, one.message, one.place};
      });
      streams_.out(report::errors_to_json(join(lines, "\n"), listed,
                                          capture.kind->owner == Operator::Fdb ? "hfdb" : "htidb",
                                          cli::kFailed));
    }
    return cli::kFailed;
  }

  Row row_of(Capture& capture) {
    if (capture.unplanned) return unplanned_row(options_, capture, *capture.unplanned);
    if (Status ready = complete(capture); !ready)
      return error_row(capture, to_string(ready.error()));
    add_premise(options_, capture);
    // A sample would have only some nodes of a zone.
    const bool is_sampled =
        captures_.size() > 1 && options_.zones.empty() && surroundings_.can_sample(capture);
    Row row = planned_row(capture,
                          is_sampled ? Surroundings::Extent::Sample : Surroundings::Extent::Merged);
    if (is_sampled && may_lack_nodes(row)) row = planned_row(capture, Surroundings::Extent::Merged);
    if (row.plan && !row.plan->blocked.empty() && !options_.accepted.empty()) {
      look_past_block(capture, *row.plan);
      if (prints_comment(options_)) row.plan = free_text_of(capture).for_comment(*row.plan);
    }
    capture.files.clear();
    if (!row.plan) return row;
    for (plan::Warning& one : row.plan->warnings)
      one.text = with_user_places(options_, capture, directory(), std::move(one.text));
    return row;
  }

  /// The directory must still hold the input of `plan`.
  void look_past_block(const Capture& capture, plan::Plan& plan) const {
    constexpr int kMostBlocks = 5;
    Words words{"--allow-unsafe"};
    for (int passed = 0; passed < kMostBlocks; ++passed) {
      const auto continued = results_of(capture, words).plan;
      if (!continued) break;
      add_later_dangers(*continued, plan);
      if (passed == 0) add_later_blocks(*continued, plan);
      // The rest of the edit runs once somebody has lifted the block, and no review sees it then.
      const Words fix = smallest_fix(*continued);
      if (fix.empty()) return;
      for (const std::string& assignment : fix) words.push_back("--set=" + assignment);
    }
    plan.assumptions.push_back({"A-BEHIND-BLOCK", "the steps behind the block are safe"});
  }

  Row planned_row(const Capture& capture, Surroundings::Extent extent) {
    if (Status written = write_input(capture, extent); !written)
      return error_row(capture, to_string(written.error()));
    operators::Results results = results_of(capture);
    if (results.health) return analysis_row(options_, capture, *results.health);
    if (results.plan) return plan_row(options_, capture, std::move(*results.plan), results);
    const PlannerErrors errors = errors_in(capture, results);
    if (errors.all.empty()) return error_row(capture, "the planner gave no result");
    const std::string text = join(operators::lines_of(errors.all), " ");
    // The change that repairs an invalid manifest must be able to pass.
    if (options_.is_offline && errors.are_in_current && capture.is_touched &&
        !is_invalid_alone(capture))
      return unplanned_row(
          options_, capture,
          {Rank::Unchecked, "Not compared: the base revision is invalid at " + text});
    if (are_errors_inherited(capture, errors)) return inherited_error_row(capture, errors);
    return error_row(capture, text);
  }

  /// Whether each error is about an unknown value, or is also one of the base revision.
  bool are_errors_inherited(const Capture& capture, const PlannerErrors& errors) {
    if (!options_.compares() || !capture.is_touched || errors.all.empty()) return false;
    const auto errors_of = [&](const std::vector<Manifest>& manifests) {
      Capture alone;
      alone.kind = capture.kind;
      alone.index.kind = capture.index.kind;
      alone.index.name = capture.index.name;
      alone.desired = mapped(manifests, [](const Manifest& one) { return as_written(one.object); });
      add_cluster_files(alone);
      const bool is_written =
          !manifests.empty() && options_.save.empty() && write_temporary_capture(alone, temporary_);
      return is_written ? results_of(alone).errors : std::vector<operators::Diagnostic>();
    };

    // A planner can stop at the errors of the base revision, before it reads the new one.
    std::vector<operators::Diagnostic> found = errors_of(capture.manifests);
    append_all(found, errors.all);
    const auto key_of = [](const operators::Diagnostic& one) { return one.path + one.message; };
    const Words earlier = mapped(errors_of(capture.base), key_of);
    return std::ranges::all_of(found, [&](const operators::Diagnostic& one) {
      return !one.place.file.empty() &&
             (repo::has_placeholder(one.message) || contains(earlier, key_of(one)));
    });
  }

  [[nodiscard]] Row inherited_error_row(const Capture& capture, const PlannerErrors& errors) const {
    return unplanned_row(options_, capture,
                         {Rank::Unchecked,
                          "Not planned, because a value is not known or is also "
                          "invalid in the base revision: " +
                              to_string(errors.all.back())});
  }

  /// Whether the planner also rejects the manifests as those of a new cluster.
  bool is_invalid_alone(Capture capture) {
    capture.index.current.clear();
    return !write_input(capture, Surroundings::Extent::Whole) ||
           results_of(capture).status == cli::kFailed;
  }

  const Options& options_;
  Words planner_flags_;
  const std::string& temporary_;
  std::string scratch_file_;
  Client client_;
  cli::Streams& streams_;
  repo::Reading reading_;
  std::vector<Capture> captures_;
  std::vector<Row> rows_;
  Surroundings surroundings_;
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
  if (!status && options.command == "analyze")
    operators::write_error_metric(
        options.metrics, {{"namespace", options.name_space}, {"cluster", options.cluster}});
  // A job that posts the output must not leave an outdated comment, or none.
  if (!status && options.format == cli::PlanFormat::Markdown && options.command == "plan")
    return present_overview(options, {input_row(to_string(status.error()))}, streams);
  return status ? *status : cli::report_failure(streams, kTool, status.error(), options.is_json);
}

}  // namespace ballast::kubectl
