// SPDX-License-Identifier: BSD-2-Clause
// What shows that the operator has made a step. IDs of new process groups are guesses (the operator
// draws them), so what is new is told by its class and number.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/strings.hpp"
#include "core/value_types.hpp"
#include "fdb/checks/planner.hpp"
#include "fdb/model/spec.hpp"
#include "kube/object.hpp"
#include "operators/plan/kube_gates.hpp"
#include "plan/gate.hpp"
#include "plan/query.hpp"

namespace ballast::fdb {
namespace {

/// The operator has reconciled the stored spec, and nothing has gone wrong since.
constexpr std::string_view kReconciled =
    R"((.status.generations | del(.hasPendingRemoval)) == {"reconciled": .metadata.generation})";

constexpr std::string_view kStatus = "fdbcli --exec 'status json'";

class GateWriter {
 public:
  GateWriter(const Cluster& snapshot, const std::vector<TraceStep>& steps)
      : snapshot_(snapshot),
        classes_(snapshot),
        kube_(snapshot.name_space),
        object_(kube_.get("foundationdbcluster", snapshot.name)) {
    for (const ProcessGroup& group : snapshot.groups) {
      if (!group.is_marked()) ++staying_[std::string(name(group.process_class))];
    }
    removed_ = targets_of(steps, [](const TraceStep& step) {
      return step.action == Action::MarkForRemoval || step.action == Action::DeleteResources;
    });
  }

  std::vector<plan::Gate> gates_of(const TraceStep& step) {
    ids_.clear();
    new_classes_.clear();
    for (const std::string& id : step.targets) {
      if (snapshot_.find(id) != nullptr) {
        ids_.push_back(id);
      } else if (std::string of = classes_.of(id); !of.empty()) {
        new_classes_.insert(std::move(of));
      }
    }
    add_gates_of(step);
    return std::exchange(gates_, {});
  }

  void add_gates_of(const TraceStep& step) {
    switch (step.action) {
      case Action::CreateConfigMap:
      case Action::UpdateConfigMap:
        return config_map(step);
      case Action::SetStatus:
        return status_fields(step);
      case Action::ConfigureDatabase:
        return configured(step);
      case Action::CreateService:
      case Action::DeleteService:
        return services(step);
      case Action::UpdatePvcMetadata:
        return free_of({"MissingPVC"}, "has the new PVC labels");
      case Action::MarkForRemoval:
        return marked();
      case Action::AddProcessGroup:
        return added(step);
      case Action::CreatePvc:
        return free_of({"MissingPVC"}, "has its PVC");
      case Action::CreatePod:
        new_pods_run();
        return free_of({"MissingPod", "PodPending", "MissingProcesses"},
                       "runs and reports to the database");
      case Action::DeletePod:
        return require_of_groups("the old pods of " + names() + " are gone", list_of("pod"),
                                 fmt::format("{} | all({})", own_items(), is_new_pod()));
      case Action::SyncPodConfig:
        files_differ();
        return free_of({"IncorrectConfigMap"}, "has the new configuration");
      case Action::UpdatePodMetadata:
        return free_of({"IncorrectPodMetadata"}, "has the new labels");
      case Action::UpdateSidecarImage:
        return free_of({"IncorrectSidecarImage"}, "has the new sidecar");
      case Action::KillProcesses:
        restarted();
        return free_of({"IncorrectCommandLine"}, "runs its new command line");
      case Action::Exclude:
        return excluded(step);
      case Action::ChangeCoordinators:
        new_connection_string();
        return coordinators_are_well();
      case Action::DeleteResources:
        return require_of_groups("the pods and PVCs of " + names() + " are gone",
                                 list_of("pod,pvc"), own_items() + " | length == 0");
      case Action::Include:
        return included(step);
      case Action::DropProcessGroup:
        return require_of_groups(
            "the status no longer lists " + names(), object_,
            fmt::format("[.status.processGroups[].processGroupID | select({})] | length == 0",
                        is_target(".")));
      default:
        return;
    }
  }

  [[nodiscard]] plan::Gate reconciled() const {
    return plan::json_gate("the operator has reconciled the cluster", object_, kReconciled);
  }

  /// Until the operator has seen the edit, the status shows no work, and most later conditions
  /// would be true already.
  std::vector<plan::Gate> edit_is_seen(const ClusterSpec& desired) {
    constexpr std::size_t kMostFields = 20;
    std::vector<std::string> filters;
    for (const FieldChange& change : changed_fields(snapshot_.spec, desired)) {
      // An object of the old API version stores its fields under other names.
      if (snapshot_.is_v1beta1 || filters.size() == kMostFields) break;
      const SpecField& field = change.after != nullptr ? *change.after : *change.before;
      // The generation below stands in for a value that may be a password.
      if (has_free_text(classified(change.path, field.value()))) continue;
      filters.push_back(fmt::format("{} {} {}", field.jq_path,
                                    change.after != nullptr ? "==" : "!=", field.json));
    }
    // A drain adds groups to the list without a document.
    if (filters.empty() && desired.groups_to_remove != snapshot_.spec.groups_to_remove)
      filters.push_back(fmt::format("({} - (.spec.processGroupsToRemove // [])) == []",
                                    plan::jq_list(desired.groups_to_remove)));
    if (snapshot_.generation > 0 && (!filters.empty() || desired != snapshot_.spec))
      filters.push_back(fmt::format(".metadata.generation > {}", snapshot_.generation));
    if (!filters.empty())
      require("the edit is applied", object_, fmt::format("{}", fmt::join(filters, " and ")));
    require("the operator has seen the spec", object_,
            "([.status.generations[]?] | max) == .metadata.generation");
    return std::exchange(gates_, {});
  }

 private:
  void require(std::string text, std::string_view source, std::string_view filter) {
    if (source == kStatus) return gates_.push_back({std::move(text), status_test(source, filter)});
    gates_.push_back(plan::json_gate(std::move(text), source, filter));
  }
  /// A condition on the step's known groups. It is left out if there are none.
  void require_of_groups(std::string text, std::string_view source, std::string_view filter) {
    if (!ids_.empty()) require(std::move(text), source, filter);
  }
  /// A jq condition: the value at `path` is the ID of one of the step's known groups.
  [[nodiscard]] std::string is_target(std::string_view path) const {
    return fmt::format("{} as $i | {} | index($i)", path, plan::jq_list(ids_));
  }
  [[nodiscard]] std::string names() const { return listed(ids_, 3); }

  [[nodiscard]] std::string list_of(std::string_view kinds) const {
    return fmt::format("{}get {} -l {} -o json", kube_.kubectl(), kinds, label_selector(snapshot_));
  }

  /// A jq list of the listed objects that belong to the step's known groups.
  [[nodiscard]] std::string own_items() const {
    const auto& labels = snapshot_.spec.id_labels;
    const std::string label =
        labels.empty() ? "foundationdb.org/fdb-process-group-id" : labels.front();
    return "[.items[] | select(" + is_target(".metadata.labels[" + plan::jq_text(label) + "]") +
           ")]";
  }

  /// A jq condition on a pod: it was created after the step's pods in the snapshot.
  [[nodiscard]] std::string is_new_pod() const {
    Time newest = 0;
    for (const std::string& id : ids_) {
      const auto& pod = snapshot_.find(id)->pod;
      if (pod) newest = std::max(newest, pod->created.value_or(snapshot_.now - 1));
    }
    return ".metadata.creationTimestamp > " + plan::jq_text(kube::format_time(newest));
  }

  void new_pods_run() {
    // A script that starts late would never see the pod of a group that is removed afterwards.
    const auto staying =
        std::ranges::count_if(ids_, [&](const std::string& id) { return !removed_.contains(id); });
    if (staying == 0) return;
    require("the new pods of " + names() + " run", list_of("pod"),
            fmt::format(R"({} | map(select({} and .status.phase == "Running")) | length >= {})",
                        own_items(), is_new_pod(), staying));
  }

  void files_differ() {
    std::set<std::string> hashes;
    for (const std::string& id : ids_) {
      const auto& pod = snapshot_.find(id)->pod;
      if (pod && !pod->config_hash.empty() && !pod->outdated_seen) hashes.insert(pod->config_hash);
    }
    if (hashes.empty() || !has_new_files_) return;
    require(
        "the pods of " + names() + " have the new files", list_of("pod"),
        fmt::format(
            R"({} | all(.metadata.annotations["foundationdb.org/last-applied-config-map"] as $h | {} | index($h) | not))",
            own_items(), plan::jq_list({hashes.begin(), hashes.end()})));
  }

  void restarted() {
    // The status has a clock of its own. Without it, the time of the snapshot may be made up.
    if (!snapshot_.database.timestamp) return;
    require_of_groups(
        "the processes of " + names() + " have restarted", kStatus,
        fmt::format(".client.timestamp as $now | "
                    "[.cluster.processes[] | select({}) | $now - .uptime_seconds >= {}] | all",
                    is_target(".locality.instance_id"), *snapshot_.database.timestamp));
  }

  void configured(const TraceStep& step) {
    require("the database has the desired configuration", object_,
            ".status.configured == true and .status.generations.needsConfigurationChange == null");
    // The operator calls the cluster reconciled while the database is still copying.
    if (step.awaited_mode.empty()) return;
    require(fmt::format("the database has placed all replicas as {} requires", step.awaited_mode),
            kStatus,
            fmt::format(".cluster.configuration.redundancy_mode == {} and "
                        ".cluster.data.state.healthy == true",
                        plan::jq_text(step.awaited_mode)));
  }

  void new_connection_string() {
    require("the connection string has changed", object_,
            fmt::format("(.status.connectionString // \"\") != {}",
                        plan::jq_text(snapshot_.status.connection_string)));
  }

  void services(const TraceStep& step) {
    if (step.classes != 0) return free_of({"MissingService"}, "has its service");
    const bool exists = step.action == Action::CreateService;
    require(fmt::format("the headless service {}", exists ? "exists" : "is deleted"),
            list_of("service"),
            fmt::format("any(.items[]; .metadata.name == {}){}", plan::jq_text(snapshot_.name),
                        exists ? "" : " | not"));
  }

  /// Some values last only while the operation runs, so its end counts, too.
  void status_fields(const TraceStep& step) {
    if (step.changes.empty()) return new_connection_string();
    const plan::Change& change = step.changes.front();
    const auto* text = change.to.get<std::string>();
    if (text == nullptr) return;
    const std::string_view words = change.key == "requiredAddresses" ? "keys" : "map(tostring)";
    require(fmt::format("{} is {}", change.path, *text), object_,
            fmt::format("((.{} // []) | {} | sort) == ({} | split(\",\") | sort) or {}",
                        change.path, words, plan::jq_text(*text), kReconciled));
  }

  void config_map(const TraceStep& step) {
    std::vector<std::string> filters;
    for (const std::string& key : step.keys_added)
      filters.push_back(fmt::format("(.data | has({}))", plan::jq_text(key)));
    for (const std::string& key : step.keys_removed)
      filters.push_back(fmt::format("(.data | has({}) | not)", plan::jq_text(key)));
    for (const plan::Change& change : step.changes) {
      const auto* before = change.from.get<std::string>();
      const bool is_verbatim = change.owner == "cluster-file" || change.owner == "running-version";
      if (before == nullptr || !is_verbatim) continue;
      filters.push_back(
          fmt::format(".data[{}] != {}", plan::jq_text(change.owner), plan::jq_text(*before)));
      has_new_files_ = true;
    }
    const std::string& map = step.targets.front();
    if (!filters.empty()) {
      require(fmt::format("ConfigMap {} has changed", map), kube_.get("configmap", map),
              fmt::format("{}", fmt::join(filters, " and ")));
    }
    require("ConfigMap " + map + " is up to date", object_,
            ".status.hasIncorrectConfigMap != true");
  }

  void marked() {
    for (const std::string& id : ids_) --staying_[classes_.of(id)];
    require_of_groups(
        names() + ": marked for removal, or already removed", object_,
        fmt::format("[.status.processGroups[] | select({}) | .removalTimestamp != null] | all",
                    is_target(".processGroupID")));
  }

  void added(const TraceStep& step) {
    for (const std::string& id : step.targets) ++staying_[classes_.of(id)];
    for (const std::string& of : new_classes_) {
      const int count = staying_[of];
      require(fmt::format("{} of class {} will remain",
                          counted(std::int64_t{count}, "process group"), of),
              object_,
              fmt::format("[.status.processGroups[] | select(.processClass == {} and "
                          ".removalTimestamp == null)] | length >= {}",
                          plan::jq_text(of), count));
    }
  }

  /// None of the groups that stay is in one of these conditions.
  void free_of(const std::vector<std::string>& conditions, std::string_view what) {
    const auto add = [&](const std::string& who, const std::string& which) {
      require(
          fmt::format("{}: each {}", who, what), object_,
          fmt::format("[.status.processGroups[] | select(.removalTimestamp == null) | select({}) | "
                      ".processGroupConditions[]? | .type | select(. as $c | {} | index($c))] | "
                      "length == 0",
                      which, plan::jq_list(conditions)));
    };
    if (!ids_.empty()) add(names(), is_target(".processGroupID"));
    for (const std::string& of : new_classes_)
      add("class " + of, ".processClass == " + plan::jq_text(of));
  }

  /// Excluded, and no server holds data or the log any more.
  void excluded(const TraceStep& step) {
    if (!excludes_servers(step)) return;
    require_of_groups(names() + ": excluded and empty, or already removed", kStatus,
                      fmt::format("[.cluster.processes[] | select({}) | .excluded == true and "
                                  "([.roles[]?.role] | all(. == \"coordinator\"))] | all",
                                  is_target(".locality.instance_id")));
    // The status omits a process that is down, so only the operator can confirm its exclusion.
    const auto silent = filtered(ids_, [&](const std::string& id) {
      const ProcessGroup* group = snapshot_.find(id);
      return group != nullptr && group->processes.empty();
    });
    if (silent.empty()) return;
    require(listed(silent, 3) + ": the operator has confirmed the exclusion", object_,
            fmt::format("[.status.processGroups[] | select(.processGroupID as $i | {} | index($i)) "
                        "| .exclusionTimestamp != null] | all",
                        plan::jq_list(silent)));
  }

  void coordinators_are_well() {
    require("a quorum of coordinators is reachable, and none of them is excluded", kStatus,
            ".client.coordinators.quorum_reachable == true and ([.cluster.processes[] | "
            "select(.excluded == true) | .roles[]? | select(.role == \"coordinator\")] | length == "
            "0)");
  }

  void included(const TraceStep& step) {
    if (step.included.empty()) return;
    require("the database no longer lists them as excluded", kStatus,
            fmt::format("[.cluster.configuration.excluded_servers[]? | (.locality // .address) | "
                        "select(. as $e | {} | index($e))] | length == 0",
                        plan::jq_list(step.included)));
  }

  const Cluster& snapshot_;
  GroupClasses classes_;
  operators::KubeGates kube_;
  std::string object_;                  ///< prints the cluster's object
  std::map<std::string, int> staying_;  ///< groups that are not marked, by class
  std::vector<std::string> ids_;        ///< the targets of the step at hand that the snapshot has
  std::set<std::string> new_classes_;   ///< the classes of its other targets
  std::vector<plan::Gate> gates_;       ///< of the step at hand
  std::set<std::string> removed_;       ///< by any step of the plan
  bool has_new_files_ = false;          ///< an earlier step changed a file that every pod has
};

}  // namespace

std::string status_test(std::string_view query, std::string_view filter) {
  // fdbcli exits with 0 even if it reaches no server. After each of these messages, the status
  // omits exclusions, the maintenance zone or roles (fdbserver/Status.actor.cpp).
  constexpr std::string_view kIsComplete =
      R"(.client.database_status.available and all(.cluster.messages[]?.name; )"
      R"(IN("unreadable_configuration", "full_replication_timeout", "storage_servers_error", )"
      R"("log_servers_error") | not))";
  const std::string test = plan::jq_test(fmt::format("{} and ({})", kIsComplete, filter));

  // fdbcli can print warnings before the JSON.
  return plan::checked_pipe(query, "sed -n '/^{/,$p' | " + test);
}

void add_gates(const Cluster& snapshot, const ClusterSpec& desired, const Simulation& simulation,
               plan::Plan& plan) {
  if (plan.steps.empty()) return;
  GateWriter writer(snapshot, simulation.steps);
  std::size_t n = 0;
  for (const TraceStep& step : simulation.steps) {
    if (step.action != Action::Blocked) plan.steps[n++].done_when = writer.gates_of(step);
  }
  if (simulation.ending == Ending::Reconciled)
    plan.steps.back().done_when.push_back(writer.reconciled());
  // A wait leaves no trace of its own. It is over once the next step shows.
  for (std::size_t i = plan.steps.size() - 1; i-- > 0;) {
    if (plan.steps[i].done_when.empty()) plan.steps[i].done_when = plan.steps[i + 1].done_when;
  }
  const std::vector<plan::Gate> start = writer.edit_is_seen(desired);
  auto& first = plan.steps.front().done_when;
  first.insert(first.begin(), start.begin(), start.end());
}

}  // namespace ballast::fdb
