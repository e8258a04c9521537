// SPDX-License-Identifier: BSD-2-Clause
// The headline of a plan.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>
#include <string_view>
#include <vector>

#include "ballast/core/contains.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/plan/changes.hpp"
#include "ballast/tidb/checks/remedies.hpp"
#include "ballast/tidb/simulation/input.hpp"
#include "core/notations.hpp"
#include "tidb/cli/parts.hpp"
#include "tidb/model/live.hpp"
#include "tidb/simulation/assessment.hpp"

namespace ballast::tidb {
namespace {

constexpr std::size_t kMostNames = 4;  // in one line

std::string names_of(const std::vector<std::string>& names) { return listed(names, kMostNames); }

/// Whether something is wished that the operator, or this planner, does nothing about.
bool is_short_of_wish(const Outcome& outcome) {
  constexpr std::array<std::string_view, 8> kCodes = {
      "W-CLASS-IGNORED", "W-COMPONENT-DROPPED", "W-NOT-PLANNED",    "W-SLOT-UNUSED",
      "W-SLOTS-IGNORED", "W-STORAGE-IGNORED",   "W-STORAGE-SHRINK", "W-SERVICE-REWRITTEN"};
  return std::ranges::any_of(outcome.warnings, [&](const plan::Warning& warning) {
    return contains(kCodes, warning.code);
  });
}

class Ailments {
 public:
  Ailments(const Input& input, const Outcome& outcome) : input_(input), outcome_(outcome) {}

  std::vector<std::string> find() {
    unreached();
    members();
    stores();
    offline_stores();
    lost_copies();
    evictions();
    pods();
    limits();
    records();
    if (found_.empty() && outcome_.steps.empty()) {
      const auto pods = mapped(stuck_causes(input_), &Remark::subject);
      if (!pods.empty()) found_.push_back("see the warnings about " + names_of(pods));
      if (pods.empty() && !symptoms(input_).empty()) found_.emplace_back("see the warnings");
      phases();
    }
    return std::move(found_);
  }

 private:
  void phases() {
    for (const Component c : kAllComponents) {
      if (const std::string& phase = input_.live.phase_of(c);
          !input_.live.of(c).empty() && (phase == "Scale" || phase == "Upgrade"))
        found_.push_back(fmt::format("{} is still in the phase {}", name_of(c), phase));
    }
  }

  /// What is told of members and stores is then of an earlier time.
  void unreached() {
    const bool runs = !input_.live.of(Component::Pd).empty();
    if ((runs && input_.live.synced_of(Component::Pd) == false) ||
        contains(input_.live.remarks, "W-PD-UNREACHED", &Remark::code))
      found_.emplace_back("the operator cannot reach PD (status.pd.synced is false)");
  }

  void members() {
    const std::vector<std::string> sick = sick_members(input_);
    const bool nameless = contains(outcome_.warnings, "W-MEMBER-NAMELESS", &plan::Warning::code);
    if (nameless) found_.emplace_back("PD lists a member that has not started");
    if (sick.empty()) return;
    const auto all = static_cast<std::int64_t>(input_.live.members.size());
    std::string text =
        fmt::format("{} of {} PD members unhealthy ({})", sick.size(), all, names_of(sick));
    if (pd_quorum(input_.live).spare() == 0) text += ", one more loss stops PD";
    found_.push_back(std::move(text));
  }

  void stores() {
    for (const StoreState state : {StoreState::Down, StoreState::Disconnected}) {
      std::vector<std::string> names;
      for (const Store& store : input_.live.stores) {
        if (store.state == state && !store.tiflash && !store.peer)
          names.push_back(fmt::format("store {} on {}", store.id, store.pod));
      }
      if (names.empty()) continue;
      found_.push_back(fmt::format("{} {} ({})", ballast::counted(names.size(), "store"),
                                   name_of(state), names_of(names)));
    }
  }

  /// Those that no step removes; they end only where the others can take their copies.
  void offline_stores() {
    std::vector<std::string> names;
    std::int64_t up = 0;
    for (const Store& store : input_.live.stores) {
      if (store.tiflash || store.peer) continue;
      if (store.state == StoreState::Up) ++up;
      if (store.state != StoreState::Offline) continue;
      const bool leaves = std::ranges::any_of(outcome_.steps, [&](const Line& step) {
        return step.action == Action::ScaleIn && step.object == store.pod;
      });
      if (!leaves) names.push_back(fmt::format("store {} on {}", store.id, store.pod));
    }
    if (names.empty()) return;
    std::string text =
        fmt::format("{} Offline ({})", ballast::counted(names.size(), "store"), names_of(names));
    if (up < input_.max_replicas) {
      text += fmt::format(", which cannot become Tombstone with {} Up and {} replicas per Region",
                          up, input_.max_replicas);
    }
    found_.push_back(std::move(text));
  }

  /// More stores away than the copies of a region survive.
  void lost_copies() {
    if (!input_.live.stores_known || failed_stores(input_.live).empty()) return;
    const Quorum regions = assess(input_.live, tikv_stores(input_, input_.live)).regions;
    if (regions.holds()) return;
    found_.push_back(
        fmt::format("with {} of {} down, Regions may have lost their majority, "
                    "which new pods do not restore",
                    regions.lost, counted(regions.voters, "replica")));
  }

  /// Leaders that are kept away, and no roll-out that would end it.
  void evictions() {
    std::vector<std::string> names;
    if (input_.live.phase[index_of(Component::Tikv)] == "Upgrade") return;
    for (const LiveSet& set : input_.live.of(Component::Tikv)) {
      if (set.rolling()) continue;
      for (const LivePod& pod : set.pods) {
        if (pod.evict_begin && !pod.scale_in_time) names.push_back(pod.name);
      }
    }
    if (names.empty()) return;
    found_.push_back(
        fmt::format("an unfinished eviction keeps Region leaders off {}", names_of(names)));
  }

  void pods() {
    std::vector<std::string> names;
    for (const LiveSet& set : all_sets(input_.live)) {
      for (const LivePod& pod : set.pods) {
        if (!pod.ready || !pod.healthy) names.push_back(pod.name);
      }
    }
    if (names.empty()) return;
    found_.push_back(
        fmt::format("{} not Ready ({})", ballast::counted(names.size(), "pod"), names_of(names)));
  }

  void limits() {
    for (const plan::Warning& warning : outcome_.warnings) {
      if (warning.code == "W-FAILOVER-LIMIT") found_.push_back(warning.text);
    }
  }

  void records() {
    if (input_.options.profile == Profile::V2) return;
    for (const Component c : kComponents) {
      for (const LiveSet& set : input_.live.of(c)) {
        const SetSpec* spec = input_.desired.find(c, set.name);
        if (spec == nullptr || set.failures.empty() || set.replicas <= spec->replicas) continue;
        found_.push_back(fmt::format("{}/{} runs {} pods instead of {} because of {}", name_of(c),
                                     set.name, set.replicas, spec->replicas,
                                     ballast::counted(set.failures.size(), "failover record")));
      }
    }
  }

  const Input& input_;
  const Outcome& outcome_;
  std::vector<std::string> found_;
};

}  // namespace

Counts count(const Outcome& outcome) {
  Counts counts;
  for (const Line& step : outcome.steps) {
    if (step.action == Action::CreateStatefulSet) counts.added += step.count;
    if (step.action == Action::DeleteStatefulSet) counts.removed += step.count;
    if (step.action == Action::ScaleOut) counts.added += step.replicas_after - step.replicas_before;
    if (step.action == Action::ScaleIn) ++counts.removed;
    if (step.action == Action::RestartPod) ++counts.restarted;
    if (!is_step(step)) continue;
    counts.bytes += step.bytes.value_or(0);
    counts.bytes_known = counts.bytes_known && step.bytes.has_value();
    for (const plan::Wait& wait : step.waits) counts.seconds += wait.seconds_at_least.value_or(0);
  }
  return counts;
}

std::vector<std::string> never_reached(const Outcome& outcome) {
  constexpr std::array<std::string_view, 3> kCodes = {"W-CLASS-IGNORED", "W-STORAGE-IGNORED",
                                                      "W-STORAGE-SHRINK"};
  std::vector<std::string> sets;
  for (const plan::Warning& warning : outcome.warnings) {
    if (contains(kCodes, warning.code)) append_once(sets, warning.subject.name);
  }
  return sets;
}

namespace {

/// The pods that are not Ready, or whose member or store has failed.
std::set<std::string> failed_pods(const Input& input) {
  const std::vector<std::string> members = sick_members(input);
  std::set<std::string> pods(members.begin(), members.end());
  for (const Store& store : input.live.stores) {
    if (has_failed(store.state)) pods.insert(store.pod);
  }
  for (const LiveSet& set : all_sets(input.live)) {
    for (const LivePod& pod : set.pods) {
      if (!pod.ready || !pod.healthy) pods.insert(pod.name);
    }
  }
  return pods;
}

/// Removals whose data find no room: their wait may have no end.
std::string without_end(const Outcome& outcome) {
  std::vector<std::string> pods;
  for (const plan::Warning& warning : outcome.warnings) {
    if (warning.code == "W-DRAIN-NO-ROOM") pods.push_back(warning.subject.name);
  }
  if (pods.empty()) return "";
  return fmt::format(" The removal of {} may never finish: the other stores lack free capacity.",
                     names_of(pods));
}

}  // namespace

bool is_settled(const Input& input, const Outcome& outcome) {
  return outcome.steps.empty() && !is_short_of_wish(outcome) &&
         Ailments(input, outcome).find().empty();
}

std::string unhealthy_text(const Input& input, const Outcome& outcome) {
  const std::string ill = join(Ailments(input, outcome).find(), "; ");
  return ill.empty() ? "" : fmt::format(" Unhealthy now: {}.", ill);
}

void add_health_findings(const Input& input, const Outcome& outcome, plan::Plan& plan) {
  const std::vector<std::string> ailments = Ailments(input, outcome).find();
  std::set<std::string> failed = failed_pods(input);
  // The steps clear leftovers such as failover records.
  if (ailments.empty() || (failed.empty() && !plan.steps.empty())) return;
  add_plan_warning(plan, {"W-UNHEALTHY", "", join(ailments, "; ")});
  const auto failed_at_start = std::ssize(failed);
  std::int64_t replaced = 0;
  std::int64_t replaced_stores = 0;
  std::vector<int> early_restarts;
  for (const plan::Step& step : plan.steps) {
    // After a restart or a wait, the operator continues only if the pod is healthy.
    const bool replaces = step.action == "scale-in" || step.action == "failover-replace";
    const bool restarts = step.action == "restart-pod";
    if ((replaces || restarts || step.action == "wait") && failed.erase(step.subject.name) > 0) {
      replaced += replaces ? 1 : 0;
      replaced_stores += replaces && step.subject.group.starts_with("tikv/") ? 1 : 0;
    } else if (restarts && !failed.empty()) {
      early_restarts.push_back(step.n);
    }
  }
  const auto has = [&](const char* code) {
    return contains(plan.warnings, code, &plan::Warning::code);
  };
  if (!early_restarts.empty() && !has("W-RESTART-WITH-DOWN")) {
    plan.warnings.push_back({"W-RESTART-WHILE-UNHEALTHY",
                             plan::Severity::Warning,
                             "pods restart before the cluster has recovered. Repair it first",
                             std::move(early_restarts),
                             {}});
  }
  // With more failures than the replicas tolerate, new pods do not bring the Regions back.
  if (plan.blocked.empty() && replaced > 0 && replaced == failed_at_start &&
      replaced_stores <= (fewest_voters(input.live, input.max_replicas) - 1) / 2)
    plan.notes.push_back(
        {"N-FAILED-PODS-REMOVED", "the plan removes or replaces every failed pod"});
}

std::string headline(const Input& input, const Outcome& outcome, const plan::Plan& plan) {
  const std::string refused = names_of(never_reached(outcome));
  const std::string unhealthy = unhealthy_text(input, outcome);
  if (!outcome.steps.empty())
    return goal_text(input, outcome, plan) + without_end(outcome) + unhealthy;
  if (!refused.empty()) return fmt::format("Change the volumes of {}.{}", refused, unhealthy);
  if (is_short_of_wish(outcome))
    return "No steps, but the desired state is not reached: see the warnings." + unhealthy;
  if (!unhealthy.empty())
    return fmt::format("No steps, but the cluster is unhealthy: {}.",
                       join(Ailments(input, outcome).find(), "; "));
  const auto& suspended = input.live.suspended;
  // htidb(1) promises the first two words.
  return fmt::format(
      "No changes. Nothing to do: the cluster {}.",
      contains(suspended, true) ? "is suspended, as its spec says" : "matches the desired state");
}

namespace {

/// Components that go from one version to another.
struct VersionMove {
  std::string from;
  std::string to;
  std::vector<std::string> components;
};

std::string old_version(const Input& input, const LiveSet& set, const std::string& to) {
  std::string from = version_in(set.spec);
  // During an upgrade, only the outdated pods still show where it began.
  for (const LivePod& pod : set.pods) {
    const std::string tag(split_image_name(pod.image).tag.value_or(""));
    if (from == to && !pod.updated && parse_version(tag) && parse_version(tag) < parse_version(to))
      from = tag;
  }
  // If their images are not known, a set that has yet to start shows it.
  const auto is_unknown = [](const LivePod& pod) { return !pod.updated && pod.image.empty(); };
  if (from == to && std::ranges::any_of(set.pods, is_unknown)) {
    for (const LiveSet& other : all_sets(input.live)) {
      const SetSpec* goal = input.desired.find(other.component, other.name);
      if (from == to && goal != nullptr && version_in(*goal) == to) from = version_in(other.spec);
    }
  }
  return from;
}

/// From the specs and not from the steps, so a blocked upgrade is named too.
std::vector<VersionMove> version_moves(const Input& input) {
  std::vector<VersionMove> moves;
  for (const LiveSet& set : all_sets(input.live)) {
    const SetSpec* desired = input.desired.find(set.component, set.name);
    if (desired == nullptr) continue;
    const std::string to = version_in(*desired);
    const std::string from = old_version(input, set, to);
    if (from.empty() || to.empty() || from == to) continue;
    auto move = std::ranges::find_if(
        moves, [&](const VersionMove& known) { return known.from == from && known.to == to; });
    if (move == moves.end()) move = moves.insert(moves.end(), {from, to, {}});
    append_once(move->components, std::string(name_of(set.component)));
  }
  return moves;
}

std::string summary_label(const SetSummary& set) {
  const std::string component(name_of(set.component));
  return set.set == "default" || set.set == component ? component : component + "/" + set.set;
}

/// Whether the set changes its size only because failover adds or removes pods.
bool is_failover_size(const Input& input, const SetSummary& set) {
  const LiveSet* live = input.live.find(set.component, set.set);
  const SetSpec* current = input.current ? input.current->find(set.component, set.set) : nullptr;
  const SetSpec* desired = input.desired.find(set.component, set.set);
  return live != nullptr && current != nullptr && desired != nullptr &&
         current->replicas == desired->replicas &&
         (!live->failures.empty() || set.wished > desired->replicas);
}

/// "tikv pods 3 -> 5", or "3 tikv" for a new cluster.
std::vector<std::string> size_changes(const Input& input, const Outcome& outcome) {
  std::vector<std::string> parts;
  for (const SetSummary& set : outcome.summary) {
    if (set.now == set.wished || is_failover_size(input, set)) continue;
    parts.push_back(input.live.exists
                        ? fmt::format("{} pods {} -> {}", summary_label(set), set.now, set.wished)
                        : fmt::format("{} {}", set.wished, summary_label(set)));
  }
  return parts;
}

/// If no setting explains the plan, the reason of its first step does.
std::string first_reason(const Outcome& outcome) {
  for (const Line& line : outcome.steps) {
    if (is_step(line) && !line.reason.empty())
      return fmt::format("{}: {}", line.object, line.reason);
  }
  return "";
}

}  // namespace

std::string goal_text(const Input& input, const Outcome& outcome, const plan::Plan& plan) {
  constexpr std::size_t kMostSets = 4;
  const std::string cluster = plan::cluster_label(plan);
  const std::string sizes = listed(size_changes(input, outcome), kMostSets);
  if (!input.live.exists)
    return fmt::format("Create {}{}.", cluster, sizes.empty() ? "" : " with these pods: " + sizes);
  std::vector<std::string> suspended;
  for (const Line& line : outcome.steps) {
    if (line.reason_code == "SUSPENDED" && line.component)
      append_once(suspended, std::string(name_of(*line.component)));
  }
  if (!suspended.empty()) return fmt::format("Suspend {} in {}.", join(suspended, ", "), cluster);
  const std::vector<VersionMove> moves = version_moves(input);
  std::vector<plan::Change> fields = plan::changed_fields(plan);
  if (fields.empty() && !plan.blocked.empty()) {
    const plan::Subject& subject = plan.blocked.front().subject;
    if (subject.kind == "field" && moves.empty() && sizes.empty())
      return fmt::format("Change {} of {}.", subject.name, cluster);
  }
  std::erase_if(fields, [&](const plan::Change& change) {
    const bool is_tag = change.path.ends_with("version") ||
                        (change.path.ends_with("image") && !change.path.ends_with("helper.image"));
    return (change.path.ends_with(".replicas") &&
            change.path.find("config") == std::string::npos) ||
           (!moves.empty() && is_tag);
  });
  for (plan::Change& change : fields) {
    // One line of a file means little without the others, so only the file is named.
    if (change.kind == plan::ChangeKind::Line) change = {change.owner, "", ""};
    for (const std::string_view rules : {".affinity", ".tolerations"}) {
      if (const std::size_t at = change.path.find(rules); at != std::string::npos)
        change = {change.path.substr(0, at + rules.size()), "", ""};
    }
  }
  std::string changes = plan::changes_in_short(fields);
  changes = sizes + (sizes.empty() || changes.empty() ? "" : "; ") + changes;
  if (!moves.empty()) {
    const auto parts = mapped(moves, [](const VersionMove& move) {
      return fmt::format("from {} to {} ({})", move.from, move.to, join(move.components, ", "));
    });
    const auto has_warning = [&](std::string_view code) {
      return contains(plan.warnings, code, &plan::Warning::code);
    };
    const char* verb = has_warning("W-DOWNGRADE")         ? "Downgrade"
                       : has_warning("W-VERSION-UNKNOWN") ? "Switch"
                                                          : "Upgrade";
    return fmt::format("{} {} {}.{}", verb, cluster, listed(parts, 2),
                       changes.empty() ? "" : " Also: " + changes + ".");
  }
  if (!changes.empty()) return fmt::format("Change {}: {}.", cluster, changes);
  const std::string reason = first_reason(outcome);
  return reason.empty() ? fmt::format("Reconcile {} with its spec.", cluster)
                        : fmt::format("Reconcile {}, starting with {}.", cluster, reason);
}

}  // namespace ballast::tidb
