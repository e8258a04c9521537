// SPDX-License-Identifier: BSD-2-Clause
// The closed table of remedies: gate by gate, in the order in which they are tried.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <limits>
#include <ranges>
#include <set>
#include <string_view>
#include <utility>

#include "core/contains.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "doc/manifest.hpp"
#include "fdb/checks/remedies.hpp"
#include "fdb/model/counts.hpp"
#include "fdb/simulation/operator/reconcilers.hpp"
#include "fdb/simulation/operator/spread.hpp"
#include "fdb/simulation/operator/upgrade.hpp"
#include "kube/quantity.hpp"
#include "kube/volume_binder.hpp"

namespace ballast::fdb {
namespace {

using plan::Loss;

constexpr int kMostTries = 64;  ///< of one counted remedy
constexpr int kDoublings = 4;   ///< of volumes and of passes
constexpr int kHallHosts = 9;   ///< one coordinator each, three in a hall
constexpr std::size_t kHalls = 3;

class Table : RemedyContext {
 public:
  explicit Table(const RemedyContext& context)
      : RemedyContext(context), edits_(database_remedies(context)) {}

  std::vector<engine::Proposal> edits() {
    struct Line {
      std::string_view gate;
      void (Table::*collect)();
    };
    static constexpr std::array<Line, 23> kLines = {
        {{"exclude-budget", &Table::budget},
         {"replacement-unschedulable", &Table::unschedulable},
         {"no-address", &Table::address},
         {"coordinators", &Table::coordinators},
         {"no-space", &Table::space},
         {"zone-shortage", &Table::zones},
         {"mode-none", &Table::modes},
         {"config-disabled", &Table::disabled},
         {"unavailable-zones", &Table::unavailable_zones},
         {"isolated", &Table::isolated},
         {"held-pods", &Table::held_pods},
         {"block-removal", &Table::block_removal},
         {"maintenance", &Table::maintenance},
         {"client-versions", &Table::clients},
         {"downgrade", &Table::downgrade},
         {"all-processes-ready", &Table::separate_upgrade},
         {"no-convergence", &Table::passes},
         {"replacement-budget", &Table::replacement_budget},
         {"left-unhealthy", &Table::unhealthy},
         {"fault-tolerance", &Table::dead_groups},
         {"unavailable", &Table::unavailable},
         {"generations", &Table::wait},
         {"lag", &Table::wait}}};
    for (const Line& line : kLines) {
      if (line.gate == dead_end.gate) (this->*line.collect)();
    }
    if (dead_end.gate == "unschedulable") missing_capacity();
    if (dead_end.gate == "restart-loop")
      advise("finish the removal first, and change the command line in a second edit");
    return std::move(edits_);
  }

 private:
  /// Of the line that was added last.
  void costs(Loss loss, std::string text) {
    edits_.back().loss = loss;
    edits_.back().cost = std::move(text);
  }
  void add(std::string text, std::string set) {
    edits_.push_back(spec_edit(std::move(text), Loss::None, "", {std::move(set)}));
  }

  void advise(std::string text) { edits_.push_back(advice(std::move(text))); }
  /// Proposes `fix_with(first)`, and the numbers up to `last` as its stronger forms.
  void add_numbered(int first, int last, const std::function<engine::Proposal(int)>& fix_with) {
    engine::Proposal& fix = edits_.emplace_back(fix_with(first));
    for (int number = first + 1; number <= last; ++number) fix.stronger.push_back(fix_with(number));
  }
  /// Proposes the numbers above `from` for the field.
  void count(const std::string& path, const std::string& text, const std::string& cost, int from,
             Loss loss = Loss::Effort) {
    const int tries = std::min(kMostTries, 1 + static_cast<int>(snapshot.groups.size()));
    add_numbered(from + 1, from + tries, [&](int number) {
      return spec_edit(text, loss, cost, {fmt::format("{}={}", path, number)});
    });
  }
  void count_class(ProcessClass c, const std::string& text) {
    count(fmt::format("processCounts.{}", name(c)), text, "more pods, and capacity for them",
          wanted_pods(desired)[index(c)]);
  }
  void count_classes(const std::string& text) {
    for (std::size_t i = 0; i < kClassCount; ++i) {
      if ((dead_end.classes & class_bit(class_at(i))) != 0) count_class(class_at(i), text);
    }
  }
  void remove_groups(std::string text, std::string_view field,
                     const std::vector<std::string>& ids) {
    add(std::move(text), fmt::format("{}=[{}]", field, fmt::join(ids, ",")));
  }
  void replace_groups(std::string text, const std::vector<std::string>& ids) {
    if (ids.empty()) return;
    remove_groups(std::move(text), "processGroupsToRemove", ids);
    costs(Loss::Effort, "their data is copied to other processes");
  }

  void count_failed(const std::string& text, const std::string& cost) {
    count("automationOptions.replacements.maxConcurrentReplacements", text, cost,
          desired.automation.replacements.max_concurrent);
  }
  void count_replacements(const std::string& text, const std::string& cost) {
    count("automationOptions.maxConcurrentReplacements", text, cost,
          desired.automation.max_concurrent_replacements.value_or(0));
  }

  void budget() {
    const std::string cost = "more data is copied at the same time";
    count_failed("replace more failed process groups at once", cost);
    if (desired.automation.max_concurrent_replacements)
      count_replacements("replace more process groups at once", cost);
    count_classes("add process groups of the class first");
  }

  void replacement_budget() {
    count_replacements("allow a few replacements at a time", "their data is copied");
  }

  void unhealthy() {
    const Replacements& rules = desired.automation.replacements;
    if (!rules.enabled) {
      add("let the operator replace failed process groups",
          "automationOptions.replacements.enabled=true");
      costs(Loss::Effort, "the data of failed process groups is re-replicated");
    } else if (rules.max_concurrent <= 0) {
      count_failed("let the operator replace failed process groups", "");
    }
    replace_groups("replace the process groups now", dead_end.targets);
    exempt_taints();
    wait();
  }

  /// The operator ignores tolerations. Its manual exempts a key by giving it the largest duration.
  void exempt_taints() {
    std::set<std::string> keys;
    for (const std::string& id : dead_end.targets) {
      const Member* group = simulation.world.find(id);
      if (group != nullptr && group->conditions.has(Condition::NodeTaintReplacing))
        keys.insert_range(group->taints | std::views::keys);
    }

    constexpr std::string_view kPath = "automationOptions.replacements.taintReplacementOptions";
    constexpr auto kNever = std::numeric_limits<std::int64_t>::max();
    const std::vector<TaintOption>& rules = desired.automation.replacements.taints;
    std::size_t next = rules.size();
    std::vector<std::string> exempted;
    engine::Assignments sets;
    for (const std::string& key : keys) {
      if (const TaintOption* rule = find_by(rules, key, &TaintOption::key)) {
        if (rule->seconds == kNever) continue;
        sets.push_back(
            fmt::format("{}[{}].durationInSeconds={}", kPath, rule - rules.data(), kNever));
      } else if (contains(rules, "*", &TaintOption::key)) {
        sets.push_back(fmt::format("{}[{}]={{key: {}, durationInSeconds: {}}}", kPath, next++,
                                   doc::flow_text(doc::Tree::string(key)), kNever));
      } else {
        continue;
      }
      exempted.push_back(key);
    }
    if (sets.empty()) return;
    edits_.push_back(
        spec_edit(fmt::format("exempt the {} {}, because the operator ignores tolerations",
                              of_count(exempted.size(), "taint", "taints"), listed(exempted, 3)),
                  Loss::Wish, "the operator replaces no pod for such a taint", std::move(sets)));
  }

  void missing_capacity() {
    const Member* pending =
        dead_end.targets.empty() ? nullptr : simulation.world.find(dead_end.targets.front());
    if (pending != nullptr && snapshot.scheduling && is_stateful(pending->process_class)) {
      const std::string name =
          lookup(desired.of(pending->process_class).volume.fields, "storageClassName");
      if (kube::is_missing_class(*snapshot.scheduling, name))
        return advise(kube::missing_class_advice(*snapshot.scheduling, name));
    }

    if (contains(simulation.steps, Action::MarkForRemoval, &TraceStep::action) &&
        desired.automation.max_concurrent_replacements != 1) {
      add("replace one pod at a time, so that fewer pods run at once",
          "automationOptions.maxConcurrentReplacements=1");
    }
    if (auto nodes = pending == nullptr ? std::nullopt : nodes_for(*pending))
      return edits_.push_back(std::move(*nodes));

    // A recreated pod keeps its volume, which can tie it to a node that is too small.
    if (pending != nullptr && !pending->is_new && pending->volume &&
        !desired.replace_on_resource_change) {
      add("replace the pods instead of recreating them, so that they can move to other nodes",
          "replaceInstancesWhenResourcesChange=true");
      costs(Loss::Effort, "all data of these pods is copied");
    }
    if (engine::Assignments sets = reverted("processes"); !sets.empty()) {
      return edits_.push_back(spec_edit(
          "keep the present pods and volumes, because more nodes of this kind would not help",
          Loss::Wish, "their settings in processes do not change", std::move(sets)));
    }
    edits_.push_back(
        advice("add or free nodes that match the pod template, or relax its requests and rules",
               Loss::Effort));
  }

  void unschedulable() {
    const auto is_pending = [&](const ProcessGroup& group) {
      const bool is_meant = (dead_end.classes & class_bit(group.process_class)) != 0;
      return is_meant && !group.is_marked() && group.pod && !group.pod->unschedulable.empty();
    };
    advise("free capacity for the pods: " + dead_end.observed);
    replace_groups("remove the pending process groups, so that the operator creates new ones",
                   filtered(snapshot.groups, is_pending, &ProcessGroup::id));
  }

  void address() {
    const auto& is_full = snapshot.database.full_replication;
    if (!is_full.value_or(true) || lacks_fault_tolerance(simulation.world)) return;
    const int tolerance = desired.redundancy().fault_tolerance;
    remove_groups(
        is_full
            ? fmt::format("remove without exclusion; the data is fully replicated and the fault "
                          "tolerance is {}",
                          tolerance)
            : "remove without exclusion, but only if you know that the data is fully replicated",
        "processGroupsToRemoveWithoutExclusion", dead_end.targets);
    costs(Loss::Redundancy, "their data has one replica fewer until it is re-replicated");
    edits_.back().yields_to.reset();
  }

  [[nodiscard]] std::set<std::string> zone_names() const {
    std::set<std::string> zones;
    for (const ProcessGroup& group : snapshot.groups) {
      if (is_stateful(group.process_class) && !group.fault_domain.empty())
        zones.insert(group.fault_domain);
    }
    return zones;
  }

  void coordinators() {
    const std::string& key = desired.fault_domain.key;
    const bool own_zones = !options.existing_zones &&
                           (key == "kubernetes.io/hostname" || key == "foundationdb.org/none");
    if (own_zones) {
      count_class(ProcessClass::Log, "add log pods, each in its own zone");
      count_class(ProcessClass::Storage, "add storage pods, each in its own zone");
    }
    if (!desired.coordinator_selection.empty()) {
      add("allow coordinators in every class that has a volume", "coordinatorSelection=null");
      costs(Loss::Wish, "coordinatorSelection no longer applies");
    }
    if (desired.database.redundancy_mode != "triple") return;
    const int available = static_cast<int>(stateful_hosts(snapshot).size());
    add(fmt::format("use double redundancy, which needs 3 coordinators in 3 zones (three_data_hall "
                    "with hosts as fault domains needs {} hosts: {} available, {} spare)",
                    kHallHosts, available, std::max(0, available - kHallHosts)),
        "databaseConfiguration.redundancy_mode=double");
    costs(Loss::Redundancy,
          "2 replicas instead of 3, so the database survives the loss of 1 zone instead of 2");
    edits_.back().yields_to.reset();
    if (available >= kHallHosts && zone_names().size() >= kHalls) edits_.push_back(data_halls());
  }

  void space() {
    count_class(ProcessClass::Storage, "use enough storage pods to hold the data");
    larger_volumes();
    const auto groups = static_cast<int>(
        std::ranges::count(snapshot.groups, ProcessClass::Storage, &ProcessGroup::process_class));
    if (wanted_pods(desired)[index(ProcessClass::Storage)] < groups) {
      add("keep the current number of storage pods",
          fmt::format("processCounts.storage={}", groups));
      costs(Loss::Wish, "the number of pods does not fall");
    }
  }

  void larger_volumes() {
    const ProcessSettings& now = desired.processes[index(ProcessClass::Storage)];
    if (now.volume.bytes <= 0) return;
    const std::string scope = now.volume_is_general ? "general" : "storage";
    for (int i = 1; i <= kDoublings; ++i) {
      const std::int64_t bytes = now.volume.bytes << i;
      add("use larger volumes, which replaces the pods",
          fmt::format("processes.{}.volumeClaimTemplate.spec.resources.requests.storage={}", scope,
                      kube::format_bytes(bytes)));
      costs(Loss::Effort, "all data of these pods is copied");
    }
  }

  void zones() {
    if (desired.uses_distribution()) {
      count("faultDomain.distribution.desiredFaultDomains", "use more fault domains",
            "pods are replaced, and their data is copied",
            desired.fault_domain.distribution.domains);
    }
    count_classes("ask for more pods of this class");
  }

  void modes() {
    add("remove one zone at a time", "automationOptions.removalMode=Zone");
    add("recreate one zone at a time", "automationOptions.deletionMode=Zone");
  }

  void disabled() {
    add("let the operator configure the database", "automationOptions.configureDatabase=true");
    add("let the operator restart processes", "automationOptions.killProcesses=true");
    costs(Loss::Service, "clients see a recovery when the processes restart");
  }

  void unavailable_zones() {
    count("maxZonesWithUnavailablePods", "accept more zones with unavailable pods",
          "the operator continues while more zones are down, and another one could fail",
          desired.max_unavailable_zones.value_or(0), Loss::Redundancy);
  }

  /// A command for each pod of the dead end, and what it makes of the pod.
  template <class Apply>
  void change_pods(std::string text, std::string_view command, std::string cost, Apply apply) {
    engine::Proposal edit = advice(std::move(text));
    for (const std::string& id : dead_end.targets) {
      const ProcessGroup* group = snapshot.find(id);
      if (group == nullptr || !group->pod) continue;
      edit.commands.push_back(fmt::format(fmt::runtime(command), shell_word(snapshot.name_space),
                                          shell_word(group->pod->name)));
    }
    if (edit.commands.empty()) return;
    edit.effect = FixEffect([ids = dead_end.targets, apply](Cluster& cluster, PlanOptions&) {
      for (ProcessGroup& group : cluster.groups) {
        if (group.pod && contains(ids, group.id)) apply(*group.pod);
      }
    });
    edit.cost = std::move(cost);
    edits_.push_back(std::move(edit));
  }

  void isolated() {
    change_pods("remove the annotation",
                "kubectl -n {} annotate pod {} foundationdb.org/isolate-process-group-",
                "the pods are no longer kept for debugging",
                [](Pod& pod) { pod.is_isolated = false; });
  }

  void held_pods() {
    change_pods(
        "remove the finalizers, once their cleanup is done",
        R"(kubectl -n {} patch pod {} --type=merge -p '{{"metadata":{{"finalizers":null}}}}')",
        "any unfinished cleanup is skipped", [](Pod& pod) { pod.is_held = false; });
  }

  void block_removal() {
    add("allow the removal of the process groups", "buggify.blockRemoval=null");
    costs(Loss::Wish, "the process groups that buggify.blockRemoval protected are removed");
  }

  void maintenance() {
    add("end the maintenance mode",
        "automationOptions.maintenanceModeOptions.resetMaintenanceMode=true");
  }

  void clients() {
    std::set<std::string> names(desired.automation.ignored_log_groups.begin(),
                                desired.automation.ignored_log_groups.end());
    const World& world = simulation.world;
    bool has_agent = false;
    bool has_application = false;
    for (const Client& client : unsupported_clients(world)) {
      names.insert(client.second);
      const bool is_agent = is_backup_agent(world, client);
      has_agent = has_agent || is_agent;
      has_application = has_application || (!is_agent && pod_of_client(world, client).empty());
    }
    if (has_application) advise("upgrade these clients first");
    // An agent has a single library, so it cannot be upgraded before the database.
    add(has_application ? "ignore these clients if you know that they are not needed"
        : has_agent ? "ignore their log group, and set the version of the FoundationDBBackup right "
                      "after the restart"
                    : "end the fdbcli sessions in these pods, or ignore their log group",
        fmt::format("automationOptions.ignoreLogGroupsForUpgrade=[{}]", fmt::join(names, ",")));
    if (has_application) {
      costs(Loss::Service, "these clients cannot reach the database after the upgrade");
    } else if (has_agent) {
      costs(Loss::Effort, "backups stop until the agents run the new version");
    }
  }

  void downgrade() {
    const Version running = snapshot.status.running_version;
    add("stay on the running version", "version=" + to_string(running));
    costs(Loss::Wish, "the version does not change");
  }

  void separate_upgrade() {
    const Version running = snapshot.status.running_version;
    add("make the other changes first, and upgrade in a second edit",
        "version=" + to_string(running));
  }

  void passes() {
    for (int i = 1; i <= kDoublings; ++i) {
      const int most = std::max(1, simulation.world.passes) << i;
      engine::Proposal& edit = edits_.emplace_back(advice("allow more reconciles"));
      edit.commands = {fmt::format("hfdb plan --max-passes {}", most)};
      edit.effect =
          FixEffect([most](Cluster&, PlanOptions& changed) { changed.max_passes = most; });
    }
  }

  void dead_groups() {
    const auto is_dead = [&](const ProcessGroup& group) {
      return !group.is_marked() && group.processes.empty() && snapshot.given.database;
    };
    replace_groups("remove the process groups that do not report to the database",
                   filtered(snapshot.groups, is_dead, &ProcessGroup::id));
    wait();
  }

  void wait() { advise("wait until this has cleared, then plan again"); }

  void unavailable() {
    advise(
        "bring the database back first, then plan again. Check that its pods are running, and read "
        "the output of status details in fdbcli");
  }

  std::vector<engine::Proposal> edits_;
};

}  // namespace

std::vector<engine::Proposal> fixes_for(const RemedyContext& context) {
  if (needs_quorum(context)) return database_remedies(context);
  std::vector<engine::Proposal> edits = Table(context).edits();
  std::ranges::stable_sort(edits, {}, &engine::Proposal::loss);
  return edits;
}

}  // namespace ballast::fdb
