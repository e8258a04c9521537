// SPDX-License-Identifier: BSD-2-Clause
// Warnings of a plan as they are found: what each look at the plan gets and adds to.
#pragma once

#include <memory>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "ballast/plan.hpp"
#include "fdb/model/cluster.hpp"
#include "fdb/simulation/simulate.hpp"
#include "operators/rules/diff.hpp"
#include "operators/rules/pods.hpp"

namespace ballast::fdb {

class WarningList {
 public:
  WarningList(const Cluster& of_snapshot, const ClusterSpec& wish, const PlanOptions& with_options,
              const Simulation& traced)
      : snapshot(of_snapshot), desired(wish), options(with_options), simulation(traced) {
    int last = 0;
    for (const TraceStep& step : simulation.steps)
      numbers_.push_back(step.action == Action::Blocked ? 0 : ++last);
  }

  const Cluster& snapshot;
  const ClusterSpec& desired;
  const PlanOptions& options;
  const Simulation& simulation;

  void add(std::string code, plan::Severity severity, std::string text, std::vector<int> steps = {},
           const std::string& subject = {}) {
    plan::Warning warning{std::move(code), severity, std::move(text), std::move(steps), {}};
    if (!subject.empty()) warning.subject = {"process_group", subject, ""};
    found_.push_back(std::move(warning));
  }
  /// Adds the warning only if there are such steps.
  void add_for(std::vector<int> steps, std::string code, plan::Severity severity,
               std::string text) {
    if (!steps.empty()) add(std::move(code), severity, std::move(text), std::move(steps));
  }
  /// Like add() and add_for(), with the severity that the table of codes has.
  void warn(const std::string& code, std::string text, std::vector<int> steps = {},
            const std::string& subject = {});
  void warn_for(std::vector<int> steps, const std::string& code, std::string text);
  /// The world before the first step. It is built once, because hashing the configurations is slow.
  const World& start() {
    if (!start_) start_ = std::make_shared<const World>(make_world(snapshot, desired, options));
    return *start_;
  }
  /// Gives start() its result. The world must outlive the list.
  void share_start(const World& world) { start_ = {std::shared_ptr<const World>(), &world}; }
  /// Number of each step of the trace in the plan; 0 for dead ends.
  [[nodiscard]] const std::vector<int>& numbers() const { return numbers_; }
  /// `step` must be an element of simulation.steps.
  [[nodiscard]] int number_of(const TraceStep& step) const {
    return numbers_.at(static_cast<std::size_t>(&step - simulation.steps.data()));
  }

  /// Numbers of the steps that fit.
  template <class Fits>
  [[nodiscard]] std::vector<int> steps_with(Fits fits) const {
    const auto is_meant = [&](const TraceStep& step) { return number_of(step) != 0 && fits(step); };
    return filtered(simulation.steps, is_meant, [&](const auto& step) { return number_of(step); });
  }
  [[nodiscard]] std::vector<int> steps_of(Action action) const {
    return steps_with([action](const TraceStep& step) { return step.action == action; });
  }
  void add_all(const std::vector<plan::Warning>& warnings) { append_all(found_, warnings); }
  std::vector<plan::Warning> take() { return std::move(found_); }

 private:
  std::shared_ptr<const World> start_;
  std::vector<int> numbers_;
  std::vector<plan::Warning> found_;
};

/// A group whose resources are deleted although no exclusion came before.
struct UnemptiedRemoval {
  std::string id;
  int step = 0;  ///< its number in the plan
};
std::vector<UnemptiedRemoval> unemptied_removals(const WarningList& list);

// The looks, in the order in which their warnings are told.

void warn_of_destruction(WarningList& list);   ///< whole classes, copies, regions, all servers
void warn_of_removals(WarningList& list);      ///< without exclusion, or by a silent shrink
void warn_of_servers(WarningList& list);       ///< localities, start settings, clients
void warn_of_modes(WarningList& list);         ///< how many go at once, and whether any may
void warn_of_coordinators(WarningList& list);  ///< moves, churn, spare zones
void warn_of_replacements(
    WarningList& list);                      ///< what is replaced, why, and how much room it needs
void warn_of_recoveries(WarningList& list);  ///< restarts, pauses, waits, early exclusions
void warn_of_zones(WarningList& list);       ///< fewer than replicas or coordinators need
void warn_of_space(WarningList& list);
void warn_of_operator_rules(WarningList& list);
void warn_of_configuration(WarningList& list);
void warn_of_snapshot(WarningList& list);  ///< what is sick, stale, inconsistent or unchecked
void warn_of_zone_order(WarningList& list);

using ClusterRule = operators::Rule<WarningList>;

/// Runs the rules whose evidence the snapshot has.
void apply_rules(std::span<const ClusterRule> rules, WarningList& list);

/// The classes that have pods in the desired state.
std::vector<ProcessClass> desired_classes(const WarningList& list);

/// Makes a rule of a function that judges one class.
template <void (*Check)(WarningList&, ProcessClass, operators::RuleFindings&)>
void each_class(WarningList& list, operators::RuleFindings& found) {
  for (const ProcessClass c : desired_classes(list)) Check(list, c, found);
}

doc::Tree pod_spec_of(const PodTemplate& pod);
/// With `metadata` and `spec`, and with the operator's own containers.
doc::Tree pod_manifest(const ClusterSpec& spec, ProcessClass c);
std::vector<operators::PodEdit> pod_edits(const WarningList& list);

/// The rules that only FoundationDB has.
operators::Registry own_rules();
void enlist_process_rules(operators::Registry& registry);
void enlist_operator_rules(operators::Registry& registry);
void enlist_field_rules(operators::Registry& registry);

/// What a new protocol version does to the clients, the backup agents and the tenants.
void warn_of_upgrade(WarningList& list);

// What an edit of a FoundationDBCluster changes, and which rule accounts for each difference.

/// Sets Plan::differences, and adds their warnings. The steps of the plan must be final.
void review_differences(const Cluster& snapshot, const ClusterSpec& desired, plan::Plan& plan);

/// Adds what the rules find against each operators::Baseline. Call it after review_differences().
void check_against_running(WarningList& list, plan::Plan& plan);

/// Where a part of a class's settings is written: in its own entry on either side, or in general.
std::string path_in_class(const ClusterSpec& old, const ClusterSpec& desired, ProcessClass c,
                          std::string_view part);

/// The customParameters of a class.
operators::Configuration server_settings(const ClusterSpec& spec, ProcessClass c);

/// The bytes that a size parameter gives all servers of one pod together; 0 if that is not known.
std::int64_t size_in_pod(const ClusterSpec& spec, ProcessClass c, std::string_view parameter);

bool has_official_images(const ClusterSpec& spec);

/// The certificates in trustedCAs, without white space. An entry may hold several.
std::set<std::string> trusted_certificates(const ClusterSpec& spec);

std::vector<plan::Warning> all_warnings(WarningList& list);

}  // namespace ballast::fdb
