// SPDX-License-Identifier: BSD-2-Clause
// The parts from which run.cpp and to_plan.cpp put the answers of htidb together.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/core/error.hpp"
#include "ballast/core/result.hpp"
#include "ballast/core/value.hpp"
#include "ballast/plan/plan.hpp"
#include "ballast/report/document.hpp"
#include "ballast/tidb/backend/load.hpp"
#include "ballast/tidb/cli/settings.hpp"
#include "ballast/tidb/simulation/input.hpp"
#include "operators/cli/progress.hpp"
#include "tidb/checks/rules.hpp"

namespace ballast::tidb {

/// A plan with the fields that depend only on the input.
plan::Plan plan_head(const Input& input, Value options);

/// Sets the pods, the fault tolerance and the extra capacity of a plan that has its steps. The pods
/// in `stopped` are down together for a while.
void add_layout(const Input& input, std::span<const Line> lines,
                const std::set<std::string>& stopped, plan::Plan& plan);

/// What the steps of a plan come to.
struct Counts {
  std::int64_t added = 0;  // pods
  std::int64_t removed = 0;
  std::int64_t restarted = 0;
  std::int64_t bytes = 0;
  std::int64_t seconds = 0;
  bool bytes_known = true;
};
Counts count(const Outcome& outcome);

/// The StatefulSets that never reach their desired state, because their storage cannot change.
std::vector<std::string> never_reached(const Outcome& outcome);

/// The first line of a plan: what changes, and what is unhealthy now.
std::string headline(const Input& input, const Outcome& outcome, const plan::Plan& plan);
/// Whether the cluster is healthy and in its desired state.
bool is_settled(const Input& input, const Outcome& outcome);
/// " Unhealthy now: ...", or nothing.
std::string unhealthy_text(const Input& input, const Outcome& outcome);

/// Adds what is unhealthy now as a finding, and says whether the steps worsen or cure it.
void add_health_findings(const Input& input, const Outcome& outcome, plan::Plan& plan);

/// The first sentence of a plan that has steps or is blocked: what changes from what to what.
std::string goal_text(const Input& input, const Outcome& outcome, const plan::Plan& plan);

/// The text below the headline: one line per component with its sets and their current and desired
/// replicas, and the totals of the manual steps.
std::string text_head(const std::vector<SetSummary>& sets, const plan::Plan& plan);

/// A jq function that converts a Kubernetes quantity to a number.
inline constexpr std::string_view kJqQuantity =
    R"jq(def amount: tostring | capture("^(?<n>[0-9.]+([eE][-+]?[0-9]+)?)(?<u>[A-Za-z]*)$") | )jq"
    R"jq((.n | tonumber) * {"m": 1e-3, "": 1, "k": 1e3, "M": 1e6, "G": 1e9, "T": 1e12, "Ki": 1024, )jq"
    R"jq("Mi": 1048576, "Gi": 1073741824, "Ti": 1099511627776, "Pi": 1125899906842624}[.u] )jq"
    R"jq(* 1000 | round; )jq";

/// A jq filter that is true of a TOML text that sets `key` to `value`, in whatever table.
std::string jq_sets_toml(std::string_view key, std::string_view value);

/// One condition for each edited object. It holds once the edit is applied to the cluster.
std::vector<plan::Gate> edit_gates(const Input& input);

/// What shows that the step is made; empty where nothing lasting can be seen from outside.
/// `earlier` are the lines before it. The first step also waits until the edit is applied.
std::vector<plan::Gate> gates_of(const Input& input, std::span<const Line> earlier,
                                 const Line& step);

/// Reads the files that the settings name into settings.load; the first that cannot be read.
std::optional<Error> read_files(Settings& settings);

/// Loads what read_files() has read. As in kubectl, a repeated key of a desired file overrides the
/// earlier one; that adds an assumption to the settings.
tl::expected<Loaded, std::vector<Diagnostic>> load_files(Settings& settings, bool is_rollback);

/// What is planned on. Without --now: the newest time that the input tells, else the clock.
Input input_of(const Loaded& loaded, const Settings& settings);

/// Writes DIR/01-COMPONENT-SET.yaml and so on: one file per set that changes, in plan order, each
/// with the changes of all sets so far. The last one means the same as the desired file.
tl::expected<void, std::vector<Diagnostic>> write_stages(const std::string& directory,
                                                         const Outcome& outcome,
                                                         const Documents& current,
                                                         const Documents& desired,
                                                         const LoadRequest& request);

/// `htidb convert`: prints the desired state in the format that --to names. Settings that this
/// format cannot express are listed on standard error.
operators::Answer convert(const Settings& settings, const Loaded& loaded, cli::Streams& streams);

/// What there is: sets, services, pods, stores, members, failures, and below them what does not
/// agree.
report::Document show(const Input& input);

/// The same for people; tables without rows are left out.
std::string show_text(const Input& input, const report::Document& document);
/// Adds the progress of `rest`, the plan from the present state, and returns the text of `status`.
std::string status_text(const Input& input, const Outcome& outcome, const plan::Plan& rest,
                        report::Document& document, bool has_tables);
std::string namespace_of_cluster(const Input& input);

/// sets, services, pods, stores, members and failures, in the order of sets; null for what is not
/// given. Store and member ids are texts (they need 64 bits).
std::vector<report::DataTable> show_tables(const Input& input);

/// One finding per thing that does not fit: specification against StatefulSet, pods without a set,
/// stores or members without a pod, pods without a store, left-over claims, a status older than the
/// objects.
std::vector<report::Finding> disagreements(const Input& input);
/// Adds what the comparison of the inputs found to the warnings and assumptions of a plan.
void add_input_remarks(const Live& live, plan::Plan& plan);

/// Why pods and stores of the running cluster do not recover by themselves. Each subject is a pod.
std::vector<Remark> stuck_causes(const Input& input);
/// The other signs that the cluster is not what its spec describes. A rollout also causes some.
std::vector<std::string> symptoms(const Input& input);

}  // namespace ballast::tidb
