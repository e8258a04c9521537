// SPDX-License-Identifier: BSD-2-Clause
// The doctor's checks of instances that should be apart.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <range/v3/range/conversion.hpp>
#include <range/v3/view/concat.hpp>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "ganeti/balance/candidates.hpp"
#include "ganeti/cli/doctor.hpp"
#include "ganeti/explain/explain.hpp"
#include "ganeti/model/messages.hpp"
#include "ganeti/planning/goals.hpp"

namespace ballast::ganeti::doctor {

// Takes instances with one exclusion tag apart that run on one node, conflict after conflict: each
// is looked at in the state that the moves for the ones before it give, so that all commands hold
// together.

struct Conflict {
  NodeId node;
  TagId tag;
  std::vector<InstanceId> instances;  ///< primaries of the node with the tag, in index order
};

namespace {

struct Advice {
  std::vector<std::string> commands{};
  std::vector<std::string> reasons{};  ///< for the commands that only make room
  std::string obstacle{};              ///< what keeps the commands from being enough

  void add_to(Finding& finding) const {
    finding.action = obstacle;
    if (commands.empty()) return;

    finding.action = fmt::format("{}{}{}{}", obstacle.empty() ? "to fix it" : "to fix a part of it",
                                 reasons.empty() ? "" : " (" + join(reasons, "; ") + ")",
                                 obstacle.empty() ? "" : " (then " + obstacle + ")",
                                 ", run: " + join(commands, " && "));
    finding.commands = commands;
    for (const std::string& reason : reasons) finding.commands.push_back("# " + reason);
    if (!obstacle.empty()) finding.commands.push_back("# then " + obstacle);
  }
};

class Parting {
 public:
  Parting(const Patient& patient, const Part& part)
      : patient_(patient), part_(part), state_(patient.state) {}

  /// The commands that leave one of the conflict's instances on the node, as many as can be had,
  /// and what keeps the others there.
  Advice advice(const Conflict& conflict);

 private:
  struct Way {
    InstanceId instance;
    ExplainedMove move;
  };
  struct Ways {
    std::optional<Way> legal;
    std::optional<Way> forbidden;
  };

  [[nodiscard]] std::vector<InstanceId> still_together(const Conflict& conflict) const;
  [[nodiscard]] Ways best_ways(std::vector<InstanceId> instances, NodeId node) const;
  void go(const Way& way, Advice& told);
  bool go_after_another(const Way& way, Advice& told);
  [[nodiscard]] std::string what_keeps(const std::optional<Way>& forbidden) const;
  [[nodiscard]] std::optional<InstanceId> in_the_way(const Way& way) const;

  const Patient& patient_;
  const Part& part_;
  State state_;
};

// Primaries with one exclusion tag on one node: who they are, and what keeps them together.

std::vector<Conflict> conflicts_on(const Patient& patient, NodeId node) {
  std::vector<Conflict> conflicts;
  const NodeState& state = patient.state[node];
  for (const auto& [tag, count] : state.primary_tags) {
    if (count < 2) continue;
    Conflict conflict{node, tag, {}};
    for (const InstanceId id : state.forth_primaries) {
      const std::vector<TagId>& tags = patient.cluster[id].exclusion_tags;
      if (contains(tags, conflict.tag)) conflict.instances.push_back(id);
    }
    auto& ids = conflict.instances;
    std::sort(ids.begin(), ids.end());
    ids.erase(std::unique(ids.begin(), ids.end()), ids.end());
    if (ids.size() > 1) conflicts.push_back(std::move(conflict));
  }
  return conflicts;
}

Finding conflict_finding(const Cluster& cluster, const Conflict& conflict, const Advice& advice) {
  const std::vector<std::string> names = names_of(cluster, conflict.instances);
  const std::string& tag = cluster.symbols[conflict.tag.index()];
  Finding finding;
  finding.severity = Severity::Error;
  finding.code = "exclusion-conflict";
  finding.text = fmt::format("{}: {} share the exclusion tag {} but run on the same node",
                             cluster[conflict.node].name, listed(names), tag);
  finding.subject.set("node", cluster[conflict.node].name)
      .set("tag", tag)
      .set("instances", text_list(names));
  finding.figures.set("instances", names.size());
  advice.add_to(finding);
  return finding;
}

}  // namespace

void list_exclusion_conflicts(const Patient& patient, Findings& findings) {
  for (const NodeId node : node_ids(patient.cluster)) {
    for (const Conflict& conflict : conflicts_on(patient, node))
      findings.push_back(conflict_finding(patient.cluster, conflict, {}));
  }
}

void look_at_exclusion(const Patient& patient, Findings& findings) {
  for (const Part& part : patient.parts) {
    Parting parting(patient, part);
    for (const NodeId node : part.nodes) {
      for (const Conflict& conflict : conflicts_on(patient, node))
        findings.push_back(conflict_finding(patient.cluster, conflict, parting.advice(conflict)));
    }
  }
}

// Members of one service, or both halves of one instance, at one location: what a lost rack takes.

namespace {

void add_commands(std::vector<std::string>& list, std::vector<std::string> commands) {
  for (std::string& command : commands) list.push_back("gnt-instance " + std::move(command));
}

class LocationCheck {
 public:
  LocationCheck(const Patient& patient, const Part& part, Findings& findings)
      : patient_(patient),
        cluster_(patient.cluster),
        part_(part),
        findings_(findings),
        chooser_(patient.cluster, patient.state, part, patient.options) {}

  void run() {
    look_at_members();
    look_at_halves();
  }

 private:
  using Place = std::pair<TagId, TagId>;  ///< location tag, exclusion tag

  [[nodiscard]] std::map<Place, std::vector<InstanceId>> places() const {
    std::map<Place, std::vector<InstanceId>> found;
    for (const InstanceId id : part_.instances) {
      const Node& node = cluster_[patient_.state[id].primary];
      const std::set<TagId> tags(cluster_[id].exclusion_tags.begin(),
                                 cluster_[id].exclusion_tags.end());
      for (const TagId location : node.location_tags) {
        for (const TagId tag : tags) found[{location, tag}].push_back(id);
      }
    }
    return found;
  }

  void look_at_members() {
    for (const auto& [place, instances] : places()) {
      const NodeId first = patient_.state[instances.front()].primary;
      const bool is_one_node = std::ranges::all_of(
          instances, [&](InstanceId id) { return patient_.state[id].primary == first; });
      // On one node it is an exclusion conflict, which has a finding of its own.
      if (instances.size() < 2 || is_one_node) continue;
      const auto names = names_of(cluster_, instances);
      const std::string& location = cluster_.symbols[place.first.index()];
      const std::string& tag = cluster_.symbols[place.second.index()];
      Finding finding;
      finding.severity = Severity::Warning;
      finding.code = "location-conflict";
      finding.text = fmt::format("{} share the exclusion tag {} but run in the same location ({})",
                                 listed(names), tag, location);
      finding.subject.set("location", location).set("tag", tag).set("instances", text_list(names));
      finding.figures.set("instances", names.size());
      parting_moves(place, instances).add_to(finding);
      findings_.push_back(std::move(finding));
    }
  }

  /// Whether a member runs at a location that the node has.
  [[nodiscard]] bool meets_member(NodeId node, const std::vector<InstanceId>& members,
                                  InstanceId except) const {
    for (const InstanceId other : members) {
      if (other == except) continue;
      const auto& there = cluster_[chooser_.state()[other].primary].location_tags;
      for (const TagId location : cluster_[node].location_tags) {
        if (contains(there, location)) return true;
      }
    }
    return false;
  }

  Advice parting_moves(const Place& place, const std::vector<InstanceId>& instances) {
    const std::vector<InstanceId> members = filtered(part_.instances, [&](InstanceId id) {
      return contains(cluster_[id].exclusion_tags, place.second);
    });
    Advice advice;
    for (std::size_t round = 1; round < instances.size() && advice.obstacle.empty(); ++round) {
      std::vector<InstanceId> left;
      std::ranges::copy_if(instances, std::back_inserter(left), [&](InstanceId id) {
        return contains(cluster_[chooser_.state()[id].primary].location_tags, place.first);
      });
      if (left.size() < 2) break;
      const auto leaves = [&](InstanceId id, const Placement& after) {
        return !meets_member(after.primary, members, id);
      };
      advise_move(left, leaves, advice);
    }
    return advice;
  }

  /// Makes the best move and adds its commands, or says why there is none.
  void advise_move(const std::vector<InstanceId>& instances, const MoveChooser::Wanted& is_wanted,
                   Advice& advice) {
    if (const auto best = chooser_.best(instances, is_wanted, true)) {
      chooser_.make(*best);
      add_commands(advice.commands, commands_of(cluster_, best->instance, best->move, best->after));
    } else {
      advice.obstacle = why_not(instances, is_wanted);
    }
  }

  /// The best of the forbidden moves, with what forbids it.
  [[nodiscard]] std::string why_not(const std::vector<InstanceId>& instances,
                                    const MoveChooser::Wanted& is_wanted) const {
    const auto best = chooser_.best(instances, is_wanted, false);
    if (!best)
      return "no other location can take one of them; add nodes in another location, or remove a "
             "tag";
    const Instance& instance = cluster_[best->instance];
    return fmt::format("{} cannot move to {}: {}", instance.name,
                       cluster_[best->after.primary].name,
                       refusal_text(cluster_, chooser_.state(), instance, *best->refusal));
  }

  void look_at_halves() {
    for (const InstanceId id : part_.instances) {
      const Placement& at = patient_.state[id];
      if (!has_secondary(cluster_[id].disk_template) || at.secondary.is_none()) continue;
      std::vector<std::string> shared;
      for (const TagId tag : cluster_[at.primary].location_tags) {
        if (contains(cluster_[at.secondary].location_tags, tag))
          shared.push_back(cluster_.symbols[tag.index()]);
      }
      if (shared.empty()) continue;
      Finding finding;
      finding.severity = Severity::Warning;
      finding.code = "location-conflict";
      finding.text =
          fmt::format("{}: primary and secondary are both in {} ({}, {})", cluster_[id].name,
                      listed(shared), cluster_[at.primary].name, cluster_[at.secondary].name);
      finding.subject.set("instance", cluster_[id].name).set("location", text_list(shared));
      finding.figures.set("locations", shared.size());
      spreading_move(id).add_to(finding);
      findings_.push_back(std::move(finding));
    }
  }

  Advice spreading_move(InstanceId id) {
    const auto spreads = [&](InstanceId, const Placement& after) {
      const auto& there = cluster_[after.secondary].location_tags;
      return std::ranges::none_of(cluster_[after.primary].location_tags,
                                  [&](TagId tag) { return contains(there, tag); });
    };
    Advice advice;
    advise_move({id}, spreads, advice);
    return advice;
  }

  const Patient& patient_;
  const Cluster& cluster_;
  const Part& part_;
  Findings& findings_;
  MoveChooser chooser_;  ///< with the moves of the findings before
};

}  // namespace

void look_at_locations(const Patient& patient, Findings& findings) {
  const bool has_any = std::ranges::any_of(
      patient.cluster.nodes, [](const Node& node) { return !node.location_tags.empty(); });
  if (!has_any) return;
  for (const Part& part : patient.parts) LocationCheck(patient, part, findings).run();
}

namespace {

// Each trial move takes time in proportion to the instances on its nodes. Without these limits,
// the advice for a crowded node would take quadratic time or more.
constexpr std::size_t kMostCandidates = 32;
constexpr std::size_t kMostOnTarget = 500;

bool is_crowded(const NodeState& node) {
  return node.primaries.size() + node.secondaries.size() > kMostOnTarget;
}

void sort_by_memory(const Cluster& cluster, std::vector<InstanceId>& instances) {
  std::stable_sort(instances.begin(), instances.end(), [&](InstanceId a, InstanceId b) {
    return cluster[a].memory_mib < cluster[b].memory_mib;
  });
}

}  // namespace

Advice Parting::advice(const Conflict& conflict) {
  Advice told;
  // Each round takes one instance away; with soft errors ignored another may come back meanwhile.
  for (std::size_t round = 1; round < conflict.instances.size(); ++round) {
    const auto left = still_together(conflict);
    if (left.size() < 2) break;
    const Ways ways = best_ways(left, conflict.node);
    if (ways.legal) {
      go(*ways.legal, told);
    } else if (!ways.forbidden || !go_after_another(*ways.forbidden, told)) {
      told.obstacle = what_keeps(ways.forbidden);
      break;
    }
  }
  return told;
}

std::vector<InstanceId> Parting::still_together(const Conflict& conflict) const {
  return filtered(conflict.instances,
                  [&](InstanceId id) { return state_[id].primary == conflict.node; });
}

/// The best moves that take one of the instances off the node. Small instances fit most easily.
Parting::Ways Parting::best_ways(std::vector<InstanceId> instances, NodeId node) const {
  std::erase_if(instances, [&](InstanceId id) {
    return !is_considered(patient_.cluster, state_, patient_.options, id);
  });
  if (instances.size() > kMostCandidates) {
    sort_by_memory(patient_.cluster, instances);
    instances.resize(kMostCandidates);
  }
  Ways best;
  for (const InstanceId id : instances) {
    for (ExplainedMove& move :
         explained_moves(patient_.cluster, state_, part_, patient_.options, id)) {
      if (move.after.primary == node || !move.score) continue;
      // Another node with the same tag is no way out, whatever else stands there.
      if (move.refusal && move.refusal->rule == Rule::ExclusionTag) continue;
      std::optional<Way>& place = move.refusal ? best.forbidden : best.legal;
      if (!place || *move.score < *place->move.score) place = Way{id, std::move(move)};
    }
  }
  return best;
}

void Parting::go(const Way& way, Advice& told) {
  auto effect = evaluate(patient_.cluster, state_, way.instance, way.move.move,
                         patient_.options.ignore_soft_errors);
  add_commands(told.commands,
               commands_of(patient_.cluster, way.instance, way.move.move, effect->placement));
  apply(state_, way.instance, std::move(*effect));
}

/// Two steps, where one instance on the target has somewhere to go.
bool Parting::go_after_another(const Way& way, Advice& told) {
  if (is_crowded(state_[way.move.after.primary])) return false;
  auto made = make_way(patient_.cluster, state_, part_, patient_.options,
                       {way.instance, way.move.move, *way.move.refusal});
  if (!made) return false;
  add_commands(told.commands, commands_of(patient_.cluster, made->other, made->move, made->after));
  const Cluster& cluster = patient_.cluster;
  told.reasons.push_back(fmt::format(
      "{0} can move to {1} after {2} has left; until then, {3}", cluster[way.instance].name,
      cluster[way.move.after.primary].name, cluster[made->other].name, way.move.why));
  state_ = std::move(made->state);
  go(way, told);
  return true;
}

std::string Parting::what_keeps(const std::optional<Way>& forbidden) const {
  if (!forbidden)
    return "every node already has that tag: add a node, or remove the tag from one instance";
  const Cluster& cluster = patient_.cluster;
  const std::string& name = cluster[forbidden->instance].name;
  const std::string& target = cluster[forbidden->move.after.primary].name;
  if (const auto other = in_the_way(*forbidden))
    return fmt::format("{} cannot move to {}: {}; it could if {} moved away", name, target,
                       forbidden->move.why, cluster[*other].name);
  return fmt::format("{} cannot move to {}, the best node without that tag: {}", name, target,
                     forbidden->move.why);
}

/// The smallest instance on the target whose leaving would let the move pass.
std::optional<InstanceId> Parting::in_the_way(const Way& way) const {
  const Cluster& cluster = patient_.cluster;
  const NodeId target = way.move.after.primary;
  const NodeState& full = state_[target];
  if (is_crowded(full)) return std::nullopt;
  auto others = ranges::views::concat(full.primaries, full.secondaries) | ranges::to<std::vector>();
  sort_by_memory(cluster, others);
  State trial = state_;
  for (const InstanceId other : others) {
    if (other == way.instance) continue;
    const InstanceRef ref{other, &cluster[other], state_[other], false};
    trial[target] = full;
    if (state_[other].primary == target)
      remove_primary(cluster, target, trial[target], ref);
    else
      remove_secondary(cluster, target, trial[target], ref);
    if (evaluate(cluster, trial, way.instance, way.move.move, patient_.options.ignore_soft_errors))
      return other;
  }
  return std::nullopt;
}

// Rules of administrators that are broken.

namespace {

std::optional<double> price_of(const Cluster& cluster, const Breach& breach) {
  if (breach.rule < 0) return std::nullopt;
  return cluster.rules[breach.rule].price;
}

}  // namespace

void look_at_rules(const Patient& patient, Findings& findings) {
  for (const Part& part : patient.parts) {
    for (const Breach& breach : breaches_of(patient.cluster, patient.state, part)) {
      const auto price = price_of(patient.cluster, breach);
      Finding finding;
      finding.severity = price ? Severity::Note : Severity::Error;
      finding.code = price ? "rule-with-price-broken" : "rule-broken";
      finding.text = breach_text(patient.cluster, patient.state, breach);
      if (price) {
        finding.text += fmt::format(" (penalty: {} each)", shown(*price));
        finding.figures.set("price", *price);
      }
      const auto names = names_of(patient.cluster, breach.instances);
      if (!names.empty()) finding.subject.set("instances", text_list(names));
      if (!breach.node.is_none()) finding.subject.set("node", patient.cluster[breach.node].name);
      finding.figures.set("instances", names.size());
      finding.action =
          price ? "run hbal with the same rules; it fixes this if that lowers the score"
                : "run hbal --repair with the same rules; it fixes this or explains why it cannot";
      findings.push_back(std::move(finding));
    }
  }
}

void look_at_goals(const Patient& patient, Findings& findings) {
  const Cluster& cluster = patient.cluster;
  const auto report = [&](std::string_view code, const Violation& violation) {
    const Value node(cluster[violation.node].name);
    // The check of htools may have reported the node already, with more details.
    Finding* finding = find_where(findings, [&](const Finding& known) {
      const Value* name = known.subject.find("node");
      return known.code == code && violation.unit.is_none() && name != nullptr && *name == node;
    });
    if (finding == nullptr) {
      finding = &findings.emplace_back();
      finding->severity = Severity::Warning;
      finding->code = code;
      finding->text = violation.text;
      finding->subject.set("node", node);
      if (!violation.unit.is_none())
        finding->subject.set("unit", to_string(cluster[violation.unit]));
    }
    finding->action =
        fmt::format("run hbal --repair{}; it fixes this or explains why it cannot",
                    cluster[violation.node].low_disk > 0 ? " with the same --min-disk" : "");
  };
  for (const Part& part : patient.parts) {
    for (const GoalRow& goal : goal_table()) {
      if (goal.finding.empty()) continue;
      for (const Violation& one : goal.violations(cluster, patient.state, part))
        report(goal.finding, one);
    }
  }
}

}  // namespace ballast::ganeti::doctor
