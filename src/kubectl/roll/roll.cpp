// SPDX-License-Identifier: BSD-2-Clause
// `kubectl ballast roll`: one plan for all clusters.
#include "kubectl/roll/roll.hpp"

#include <algorithm>
#include <map>

#include "core/collect.hpp"
#include "core/directory_writer.hpp"
#include "core/find.hpp"
#include "doc/access.hpp"
#include "kube/object.hpp"
#include "kubectl/origins.hpp"
#include "kubectl/roll/questions.hpp"
#include "operators/cli/planner.hpp"
#include "operators/cli/saved_pool.hpp"
#include "operators/rules/checked_field.hpp"
#include "report/verdict/system_table.hpp"

namespace ballast::kubectl {
namespace {

constexpr operators::Program kRollProgram{kTool, "E020", "E015"};

Result<operators::Pool> pool_of_capture(const Options& options, const Capture& capture) {
  const auto call = options.planners.call(capture.kind->owner);
  if (!call) return fail(join(operators::error_lines(call.error()), " "));
  const auto inputs = Origins().planner_inputs(options, capture, call->frontend.settings.inputs);
  if (!inputs) return fail(inputs.error());

  engine::Answer answer = call->frontend.answer(*inputs, call->request);
  if (answer) return std::move(answer->pool).value();
  return fail(join(operators::error_lines(answer.error()), " "));
}

/// A roll is one plan for both databases, so the stricter of their defaults applies. No default can
/// allow an unsafe wave.
operators::Settings roll_settings(const Options& options) {
  operators::Settings settings = static_cast<const operators::Settings&>(options);
  const cli::ExitPolicy policy = options.planners.policy(nullptr);
  settings.output.fail_on = policy.fail_on;
  settings.output.detailed_exit_code = policy.reports_work;

  engine::Roll& roll = settings.roll;
  for (const Operator owner : {Operator::Fdb, Operator::TidbV1}) {
    const engine::Roll& own = options.planners.settings(owner).roll;
    if (own.max_nodes && (!roll.max_nodes || own.max_nodes < roll.max_nodes))
      roll.max_nodes = own.max_nodes;
    roll.node_minutes = std::max(roll.node_minutes, own.node_minutes);
  }
  return settings;
}

/// The files of each database, by the name of its subdirectory.
using SavedDatabases = std::map<std::string, operators::StateFiles>;

/// One change covers all databases, so that a failed save cannot mix two states.
Result<DirectoryChange> pool_change(const std::string& directory, std::string index,
                                    SavedDatabases databases) {
  if (!operators::is_saved_pool(directory) && !is_unused_directory(directory))
    return fail("expected a new or empty directory, or one that roll --save has written",
                {directory});

  DirectoryChange change;
  change.files.emplace_back(operators::kPoolFile, std::move(index));
  for (auto& database : databases) {
    auto part = saving_change(std::move(database.second), directory + "/" + database.first);
    if (!part) return fail(part.error());
    const std::string prefix = database.first + "/";
    for (auto& [name, text] : part->files)
      change.files.emplace_back(prefix + name, std::move(text));
    for (const std::string& name : part->removed) change.removed.push_back(prefix + name);
  }
  return change;
}

/// What a cluster lacks only for its scheduling concerns the whole pool, or does not matter here.
void take_pool_assumptions(Capture& capture, operators::Pool& pool) {
  std::erase_if(capture.index.assumptions, [&](const CodedText& one) {
    if (one.code == "A-NO-BUDGETS") append_once(pool.assumptions, one);
    if (one.code == "A-NO-OTHER-PODS")
      append_once(pool.assumptions,
                  {"A-NO-BUDGETS",
                   "the pods of other namespaces can be evicted (listing them was denied)"});
    return report::has_trait(one.code, report::Trait::NotInRoll);
  });
}

/// The CRD allows any text here, but no pod can have such a label. The labels become part of a
/// command, and the script of release 0.6.0 would run some of that text.
Status check_match_labels(const Capture& capture) {
  using operators::Syntax;
  for (const doc::Tree& object : capture.current) {
    for (const auto& [key, value] : doc::entries_of(object.at({"spec", "labels", "matchLabels"}))) {
      std::string_view demand = unmet_demand(Syntax::LabelKey, key);
      if (demand.empty() && !value.text().empty())
        demand = unmet_demand(Syntax::LabelValue, value.text());
      if (!demand.empty())
        return fail(fmt::format("spec.labels.matchLabels: {} {}", quoted(key), demand));
    }
  }
  return {};
}

/// The planners check the names of a database's own objects, but these reach a script too.
Status check_pool_names(const kube::SchedulingState& objects) {
  Words names = mapped(objects.nodes, &kube::Machine::name);
  for (const kube::DisruptionBudget& budget : objects.budgets)
    names.push_back(budget.meta.name_space);
  const std::string* invalid = find_where(names, std::not_fn(kube::is_object_name));
  if (invalid == nullptr) return {};
  return fail(quoted(*invalid) + " is not a valid name of a node or a namespace");
}

Value recorded_options(const Options& options, const operators::Settings& settings) {
  Value recorded =
      cli::with_recorded(Value::map(), shared_rows, settings, cli::KeyStyle::Underscores);
  if (!options.drain.nodes.empty()) recorded.set("node", text_list(options.drain.nodes));
  // The script must reach the same cluster, but a plan must not hold a secret.
  const Words connection = filtered(options.connection_flags,
                                    [](const auto& flag) { return !flag.starts_with("--token="); });
  if (!connection.empty()) recorded.set("connection", text_list(connection));
  return recorded;
}

}  // namespace

Result<operators::Pool> read_pool(const Options& options, std::vector<Capture>& captures,
                                  const Surroundings& surroundings,
                                  const std::function<Status(Capture&)>& complete) {
  if (!surroundings.has_nodes())
    return fail(
        captures.front().error.value_or(Error{"found no nodes; check that you may list them", {}}));
  if (Status valid = check_pool_names(surroundings.pool); !valid) return fail(valid.error());
  const bool saves = !options.save.empty();
  SavedDatabases saved;
  operators::Pool pool{{}, {}, surroundings.pool, {}, surroundings.cluster_uid};
  for (Capture& listed : captures) {
    Capture capture = std::move(listed);
    operators::UnreadDatabase unread{
        capture.index.name_space + "/" + capture.label(), "",
        capture.has_pod_list && !capture.error ? std::optional(capture.nodes) : std::nullopt};
    Status ready = capture.unplanned ? fail(capture.unplanned->summary) : complete(capture);
    if (ready) ready = check_match_labels(capture);
    // A plan can name what it assumes in the place of a response, but a running script cannot.
    if (ready && !options.question.empty() && !capture.status_failure.empty())
      ready = fail(capture.status_failure);
    if (!ready) {
      pool.unread.emplace_back(unread).reason = to_string(ready.error());
      continue;
    }
    take_pool_assumptions(capture, pool);
    // A wave counts its pods as down until the nodes are back, so the other nodes do not matter.
    surroundings.add_inputs(capture, Surroundings::Extent::Own);
    if (saves) saved[operators::saved_name(unread.label)] = saved_files(capture);
    if (auto one = pool_of_capture(options, capture)) {
      pool.databases.push_back(std::move(one->databases.front()));
    } else {
      const bool lacks_status =
          !capture.status_failure.empty() && capture.kind->owner == Operator::Fdb;
      pool.unread.emplace_back(unread).reason =
          lacks_status ? capture.status_failure : to_string(one.error());
    }
  }
  if (!saves) return pool;

  const Status written = change_directory(options.save, [&] {
    return pool_change(options.save,
                       operators::saved_pool_text(pool, surroundings.pool_text.text()),
                       std::move(saved));
  });
  if (!written) return fail(written.error());
  return pool;
}

Result<int> run_roll(const Options& options, const std::function<Result<operators::Pool>()>& read,
                     Client& client, cli::Streams& streams) {
  if (!options.question.empty())
    return answer_script(
        options.question,
        {.client = client,
         .streams = streams,
         .read_pool = read,
         .settings = {options.request.mode.allow_unsafe, options.roll.node_minutes},
         .nodes = {options.drain.nodes.begin(), options.drain.nodes.end()}});

  if (const std::string error = options.planners.defaults_error(nullptr); !error.empty())
    return fail(error);
  auto pool = read();
  if (!pool) return fail(pool.error());

  const operators::Settings settings = roll_settings(options);
  const auto response =
      engine::answer_roll(std::move(*pool), {.question = settings.roll_of_nodes(),
                                             .mode = settings.request.mode,
                                             .tool = kTool,
                                             .options = recorded_options(options, settings)});
  if (!response) return fail(response.error());
  if (!settings.output.file.empty()) streams.write_to(settings.output.file);
  streams.keep_colour(settings.output.style().colour);
  const auto answer = operators::Output(kRollProgram, settings.output, streams).deliver(*response);
  if (!answer) return fail(answer.error().front().message, answer.error().front().place);
  return *answer;
}

}  // namespace ballast::kubectl
