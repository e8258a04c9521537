// SPDX-License-Identifier: BSD-2-Clause
#include "operators/judge/placement.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "kube/evictions.hpp"
#include "kube/successor.hpp"
#include "report/verdict/verdict.hpp"

namespace ballast::operators {
namespace {

/// In calls of the scheduler's filters, for the courses beside the planned one.
constexpr std::size_t kCourseBudget = 50'000;

constexpr const char* kNoReturn = "W-NO-RETURN";
const CodedText kUnknownVolumes{
    "A-NOT-LOCAL", "evicted pods with volumes crowd no other node (the volumes were not given)"};
const CodedText kUnknownNodes{"A-SURVIVAL",
                              "the evicted pods crowd no other node or zone (no nodes were given)"};

/// Deleting a pod once more repairs such a loss, so it is no danger, not even for PD.
Survival after_eviction(Survival survival) {
  const auto advice = [](std::string_view fix) {
    return fmt::format(
        "Evicted pods stay where they start again. First {}, or delete the moved pods afterwards, "
        "one at a time",
        fix);
  };
  survival.host_advice = advice(kPlacementFix);
  for (SurvivalChange& change : survival.changes) {
    change.zone_code = kSurvivalLost;
    change.zone_advice = advice("add a topology spread constraint for the zones");
  }
  return survival;
}

/// The pods on `nodes` that must move, because their nodes would not accept them again. Those that
/// fit nowhere are left out, because the judge of the outage blocks their eviction anyway.
std::vector<kube::PodPointer> displaced_pods(const kube::SchedulingState& objects,
                                             const NameSet& nodes) {
  std::map<std::string, kube::Machine> returned;
  for (const kube::Machine& node : objects.nodes) {
    if (nodes.contains(node.name)) kube::bring_back(returned[node.name] = node);
  }
  auto pods = filtered(objects.pods, [&](const kube::PodPointer& pod) {
    const auto node = returned.find(pod->node);
    return node != returned.end() && kube::is_drained(*pod) &&
           !kube::node_mismatch(node->second, *pod).empty();
  });
  if (pods.empty()) return pods;

  kube::Successors successors(objects);
  std::erase_if(pods, [&](const kube::PodPointer& pod) {
    return !successors.obstacles({.stopped = pod.get()}).empty();
  });
  return pods;
}

/// Each displaced pod fits on another node, but other evicted pods can take that place first.
void add_lost_place(PoolDatabase& database, const std::string& id,
                    const std::vector<kube::PodPointer>& displaced, Aftermath& aftermath) {
  for (const auto& [own, pod] : database.recreated_pods()) {
    const auto is_it = [&](const kube::PodPointer& one) {
      return one->name == pod.rules.name && one->name_space == pod.rules.name_space;
    };
    const kube::PodPointer* given = own == id ? find_where(displaced, is_it) : nullptr;
    if (given == nullptr) continue;
    append_once(
        aftermath.losses,
        plan::Warning{kNoReturn,
                      plan::Severity::Danger,
                      fmt::format("{}/{} may not start again: {} no longer accepts it, and other "
                                  "evicted pods can take its only other place. Remove the taint, "
                                  "restore the labels, or add a node",
                                  pod.rules.name_space, pod.rules.name, (*given)->node),
                      {},
                      {}});
  }
}

}  // namespace

void judge_aftermath(const Aftermath& aftermath, plan::Plan& drain) {
  if (drain.steps.empty()) return;
  for (const CodedText& one : aftermath.assumptions) append_once(drain.assumptions, one);
  if (aftermath.survival) add_open_survival(*aftermath.survival, drain);

  for (const plan::Warning& loss : aftermath.losses)
    drain.warnings.emplace_back(loss).steps = {drain.steps.back().n};
  if (aftermath.losses.empty() && !aftermath.threats.empty()) {
    add_scheduler_choice(aftermath.threats.front().text, false, "", drain);
  } else if (!aftermath.losses.empty() && aftermath.is_avoidable &&
             aftermath.losses.front().code != kNoReturn) {
    add_scheduler_choice(report::first_clause(aftermath.losses.front().text), true, "", drain);
  }
}

PoolPlacement::PoolPlacement(const Pool& pool, const NameSet& nodes, bool explains)
    : pool_(pool), explains_(explains) {
  NameSet listed_nodes;
  for (const kube::Machine& node : pool.objects.nodes) listed_nodes.insert(node.name);

  std::vector<kube::RecreatedPod> pods;
  for (std::size_t database = 0; database < pool.databases.size(); ++database) {
    if (common_nodes(pool.databases[database]->facts().nodes, nodes).empty()) continue;
    for (auto& [id, pod] : pool.databases[database]->recreated_pods()) {
      if (listed_nodes.contains(pod.rules.node)) {
        owners_.push_back({database, id});
        pods.push_back(std::move(pod));
      } else {
        unlisted_.push_back({database, pod.rules.node, !pod.rules.claims.empty()});
      }
    }
  }

  const Course planned{{pool.objects, std::move(pods)},
                       std::vector<Standing>(pool.databases.size())};
  const std::size_t cost = planned.relocator.cost(nodes);
  const std::size_t others = cost == 0 ? 0 : kCourseBudget / cost;
  courses_.assign(std::min<std::size_t>(1 + others, kube::kPlausibleStrategies), planned);
  for (std::size_t i = 0; i < courses_.size(); ++i)
    courses_[i].relocator.follow(kube::kFirstPlausible + i);
}

/// By database. The cluster objects of one database also get the moves of each other.
std::map<std::size_t, Destinations> PoolPlacement::moves_in(
    const std::vector<kube::Eviction>& evictions) const {
  std::map<std::size_t, Destinations> moves;
  for (const kube::Eviction& eviction : evictions) {
    if (eviction.to == eviction.from) continue;
    const Owner& owner = owners_[eviction.pod];
    const std::string& identity = pool_.databases[owner.database]->facts().identity;
    for (std::size_t database = 0; database < pool_.databases.size(); ++database) {
      const DatabaseFacts& facts = pool_.databases[database]->facts();
      if (database == owner.database ||
          (facts.knows_siblings && !identity.empty() && facts.identity == identity))
        moves[database][owner.id] = &pool_.objects.nodes[eviction.to];
    }
  }
  return moves;
}

void PoolPlacement::follow_course(std::size_t index, Survivals& known, Trial& trial) {
  const bool is_planned = index == 0;
  Course& course = courses_[index];
  trial.evictions.push_back(course.relocator.drain(trial.nodes, explains_ && is_planned));
  std::map<std::size_t, Standing>& changed = trial.changed.emplace_back();

  for (const auto& [database, moved] : moves_in(trial.evictions.back())) {
    Standing& standing = changed[database] = course.standings[database];
    for (const auto& [id, node] : moved) standing.away[id] = node;
    const auto [survival, is_new] = known.try_emplace({database, standing.away});
    if (is_new)
      survival->second = after_eviction(pool_.databases[database]->survival(standing.away));

    Aftermath& aftermath = trial.aftermaths[database];
    for (plan::Warning& loss : lost_survivals(survival->second)) {
      if (standing.lost.emplace(loss.code, loss.subject.name).second)
        (is_planned ? aftermath.losses : aftermath.threats).push_back(std::move(loss));
    }
    if (!is_planned) continue;
    aftermath.moved = moved;
    aftermath.survival = survival->second;
  }

  for (std::size_t database = 0; database < trial.aftermaths.size(); ++database) {
    const auto standing = changed.find(database);
    const bool has_lost =
        !(standing == changed.end() ? course.standings[database] : standing->second).lost.empty();
    trial.aftermaths[database].is_avoidable |= !has_lost;
  }
}

const PoolPlacement::Trial& PoolPlacement::trial_of(const NameSet& nodes) {
  if (trial_ && trial_->nodes == nodes) return *trial_;
  Trial& trial = trial_.emplace(Trial{nodes});
  trial.aftermaths.resize(pool_.databases.size());

  // Most courses lead to the same placement.
  Survivals known;
  for (std::size_t index = 0; index < courses_.size(); ++index) follow_course(index, known, trial);

  // A loss of the planned course needs a review already.
  for (std::size_t database = 0; database < trial.aftermaths.size(); ++database) {
    if (!courses_.front().standings[database].lost.empty())
      trial.aftermaths[database].threats.clear();
  }
  return trial;
}

Harm PoolPlacement::harm_of(const NameSet& nodes) {
  Harm harm = Harm::None;
  for (const Aftermath& aftermath : trial_of(nodes).aftermaths) {
    if (!aftermath.losses.empty()) return Harm::Planned;
    if (!aftermath.threats.empty()) harm = Harm::Possible;
  }
  return harm;
}

std::vector<Aftermath> PoolPlacement::advance(const NameSet& nodes) {
  Trial trial = trial_of(nodes);
  trial_.reset();
  for (std::size_t index = 0; index < courses_.size(); ++index) {
    courses_[index].relocator.commit(trial.evictions[index]);
    for (auto& [database, standing] : trial.changed[index])
      courses_[index].standings[database] = std::move(standing);
  }

  for (const kube::Eviction& eviction : trial.evictions.front()) {
    const Owner& owner = owners_[eviction.pod];
    Aftermath& aftermath = trial.aftermaths[owner.database];
    aftermath.fates[owner.id] = eviction;
    for (const CodedText& one : courses_.front().relocator.assumptions(eviction))
      append_once(aftermath.assumptions, one);
    if (eviction.fate == kube::Fate::Unknown) append_once(aftermath.assumptions, kUnknownVolumes);
  }

  const auto displaced = displaced_pods(pool_.objects, nodes);
  for (const kube::Eviction& eviction : trial.evictions | std::views::join) {
    if (displaced.empty() || eviction.fate != kube::Fate::Pending || eviction.to != eviction.from)
      continue;
    const Owner& owner = owners_[eviction.pod];
    add_lost_place(*pool_.databases[owner.database], owner.id, displaced,
                   trial.aftermaths[owner.database]);
  }

  // The diagnosis reports a node that is missing from a list of nodes.
  for (const UnlistedPod& pod : unlisted_) {
    if (!nodes.contains(pod.node)) continue;
    std::vector<CodedText>& assumptions = trial.aftermaths[pod.database].assumptions;
    if (pool_.objects.nodes.empty()) append_once(assumptions, kUnknownNodes);
    if (pool_.objects.volumes.empty() && pod.has_volume) append_once(assumptions, kUnknownVolumes);
  }
  return std::move(trial.aftermaths);
}

}  // namespace ballast::operators
