// SPDX-License-Identifier: BSD-2-Clause
#include "operators/engine/route_parts.hpp"
#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "kube/quantity.hpp"
#include <algorithm>
#include <array>
#include <cassert>
#include <fmt/format.h>
#include <limits>
#include <utility>

namespace ballast::engine {
namespace {

/// With more parts, the search would spend its trials on the first stage alone.
constexpr std::size_t kMostParts = 6;

PartKind kind_of_change(const FieldChange& change, const EditFacts& facts) {
  if (is_version(change.path)) return PartKind::Upgrade;
  const auto has_change = [&](const std::string& field) {
    return overlap(field, change.path, facts);
  };
  if (std::ranges::any_of(facts.switches, has_change)) return PartKind::Switch;

  const auto from = kube::parse_quantity(change.from.text());
  const auto to = kube::parse_quantity(change.to.text());
  if (!from || !to) return PartKind::Other;
  return to->milli > from->milli ? PartKind::Growth : PartKind::Reduction;
}

void absorb(const EditPart& other, EditPart& part) {
  for (const auto list : {&EditPart::paths, &EditPart::sets, &EditPart::peer_sets,
                          &EditPart::manifest_sets, &EditPart::holds})
    append_all(part.*list, other.*list);
  part.kind = std::max(part.kind, other.kind);
  part.must_be_first = part.must_be_first || other.must_be_first;
}

/// Removes the parts that match, and returns them as one.
template <class Matches>
EditPart take_parts(std::vector<EditPart>& parts, Matches matches) {
  EditPart taken{.kind = PartKind::Prerequisite};
  for (const EditPart& part : filtered(parts, matches)) absorb(part, taken);
  std::erase_if(parts, matches);
  return taken;
}

/// An assignment that adds an object belongs with all others for that object.
std::string scope_of(const std::string& assignment) {
  if (!assignment.starts_with('+')) return assigned_path(assignment);
  return assignment.substr(1, assignment.find('.'));
}

/// Merges the parts of one kind that have the same key.
template <class KeyOf>
void merge_parts(std::vector<EditPart>& parts, PartKind kind, KeyOf merge_key) {
  for (const EditPart& sample :
       filtered(parts, [&](const auto& part) { return part.kind == kind; })) {
    EditPart merged = take_parts(parts, [&](const EditPart& part) {
      return part.kind == kind && merge_key(part) == merge_key(sample);
    });
    parts.push_back(std::move(merged));
  }
}

/// Parts of different kinds are never merged, so the order of the manuals is always possible.
void limit_parts(std::vector<EditPart>& parts) {
  const auto no_key = [](const EditPart&) { return 0; };
  const auto top_field = [](const EditPart& part) {
    return part.paths.front().substr(0, part.paths.front().find('.'));
  };
  constexpr std::array kKinds{PartKind::Other, PartKind::Growth, PartKind::Reduction,
                              PartKind::Switch};

  // The components of a database are upgraded together.
  merge_parts(parts, PartKind::Upgrade, no_key);
  for (const PartKind kind : kKinds) {
    if (parts.size() > kMostParts) merge_parts(parts, kind, top_field);
  }
  for (const PartKind kind : kKinds) {
    if (parts.size() > kMostParts) merge_parts(parts, kind, no_key);
  }
}

class Divider {
 public:
  Divider(const Request& request, const Response& rejected) : facts_(rejected.edit) {
    for (const std::string& assignment : request.selection.sets)
      add({.paths = {scope_of(assignment)}, .sets = {assignment}});
    for (const std::string& assignment : request.peer_sets)
      add({.paths = {assigned_path(assignment)}, .peer_sets = {assignment}});

    for (const EditedObject& object : facts_.objects) {
      if (object.is_peer) continue;
      if (object.before.is_null()) {
        add_unless_assigned(
            {.paths = {object.prefix}, .kind = PartKind::Growth, .must_be_first = true});
      } else if (object.manifest.is_null()) {
        add_retirement(object);
      } else {
        for (const FieldChange& change : effective_changes(object, facts_, rejected.plan.value()))
          add_unless_assigned({.paths = {change.path},
                               .kind = kind_of_change(change, facts_),
                               .manifest_sets = {assignment_of(change.path, change.to)},
                               .holds = {assignment_of(change.path, change.from)}});
      }
    }
  }

  [[nodiscard]] Division with(std::vector<Proposal> proposals) const {
    Division division = division_;
    const auto is_replacement = [](const Proposal& one) { return one.effect.has_value(); };
    if (const Proposal* replacement = find_where(proposals, is_replacement)) {
      division.replacement = *replacement;
      division.has_proposals = true;
    }
    std::erase_if(proposals, is_replacement);

    const auto concerned = mapped(proposals, [&](const Proposal& proposal) {
      return take_parts(division.parts,
                        [&](const EditPart& part) { return is_concerned(part, proposal); });
    });
    // A prerequisite repeats the whole list to which it adds an item, so a later change of that
    // list would remove the item again.
    std::vector<EditPart> repeated(proposals.size());
    for (std::size_t i = 0; i < proposals.size(); ++i) {
      const Proposal& proposal = proposals[i];
      if (concerned[i].paths.empty() || proposal.before.empty()) continue;
      const std::vector<std::string> paths = mapped(proposal.before.front(), scope_of);
      repeated[i] = take_parts(division.parts, [&](const EditPart& part) {
        return !proposal.drops_changes && touches(part, paths);
      });
    }
    limit_parts(division.parts);

    for (std::size_t i = 0; i < proposals.size(); ++i) {
      if (!concerned[i].paths.empty())
        add_proposal(proposals[i], concerned[i], repeated[i], division);
    }
    assert(std::ssize(division.parts) < std::numeric_limits<PartSet>::digits);
    return division;
  }

 private:
  [[nodiscard]] bool touches(const EditPart& part, const std::vector<std::string>& paths) const {
    const auto is_same_field = [&](const std::string& own, const std::string& other) {
      return overlap(own, other, facts_);
    };
    return std::ranges::find_first_of(part.paths, paths, is_same_field) != part.paths.end();
  }

  /// An upgrade keeps its own stage, unless the proposal is about it or it is the whole edit.
  [[nodiscard]] bool is_concerned(const EditPart& part, const Proposal& proposal) const {
    if (proposal.paths.empty())
      return part.kind != PartKind::Upgrade || division_.parts.size() == 1;
    return touches(part, proposal.paths) &&
           (part.kind != PartKind::Upgrade || is_version(proposal.paths.front()));
  }

  /// Assignments to one field depend on their order, so they stay together.
  void add(const EditPart& part) {
    EditPart merged = take_parts(division_.parts,
                                 [&](const EditPart& known) { return touches(known, part.paths); });
    absorb(part, merged);
    // A new or deleted object has all fields, but holds nothing back.
    if (!merged.paths.front().ends_with('.') && touches(merged, facts_.guards))
      merged.must_be_first = true;
    division_.parts.push_back(std::move(merged));
  }

  void add_unless_assigned(const EditPart& part) {
    EditPart* assigned = find_where(division_.parts, [&](const EditPart& known) {
      return !known.sets.empty() && touches(known, part.paths);
    });
    if (assigned == nullptr) return add(part);
    assigned->kind = part.kind;
  }

  /// No assignment deletes an object, so a route only empties it.
  void add_retirement(const EditedObject& object) {
    EditPart part{.paths = {object.prefix}, .kind = PartKind::Reduction};
    const auto scale_in = [&](const std::string& path, const doc::Tree& block) {
      const doc::Tree* replicas = block.find("replicas");
      if (replicas == nullptr || replicas->as_int() == 0) return;
      part.sets.push_back(path + "replicas=0");
      part.holds.push_back(assignment_of(path + "replicas", *replicas));
    };
    scale_in(object.prefix, object.before);
    for (const auto& [key, block] : object.before.entries())
      scale_in(object.prefix + key + ".", block);
    if (part.sets.empty()) return;

    add(part);
    division_.ends.push_back(
        fmt::format("{} has no pods, and you can delete it", trimmed(object.prefix, ".")));
  }

  /// `repeated` has the user's changes that join the first stage of the proposal.
  static void add_proposal(const Proposal& proposal, EditPart changes, EditPart repeated,
                           Division& division) {
    PartSet earlier = 0;
    const auto chain = [&](EditPart part) {
      part.follows = earlier;
      earlier = PartSet{1} << division.parts.size();
      division.parts.push_back(std::move(part));
    };

    // Stages that take the place of the user's changes add what those would have changed.
    const bool is_upgrade = changes.kind == PartKind::Upgrade;
    PartKind kind_before = proposal.drops_changes ? PartKind::Growth : PartKind::Prerequisite;
    if (is_upgrade) kind_before = PartKind::Upgrade;
    for (const Assignments& sets : proposal.before) {
      EditPart part = std::exchange(repeated, {});
      absorb(inserted_part(sets, kind_before), part);
      part.kind = kind_before;
      chain(std::move(part));
    }

    if (proposal.drops_changes)
      changes = {.kind = is_upgrade ? PartKind::Upgrade : PartKind::Reduction,
                 .holds = changes.holds};
    std::erase_if(changes.sets, [&](const std::string& own) {
      return contains(proposal.set, assigned_path(own), assigned_path);
    });
    absorb(inserted_part(proposal.set, changes.kind), changes);
    append_all(changes.peer_sets, proposal.peer_set);
    // No input shows whether the switch relies on the other changes, as a CA does on the
    // certificates. If it needs a stage of preparation anyway, it waits for them too.
    for (std::size_t i = 0; i < division.parts.size(); ++i) {
      if (changes.kind == PartKind::Switch && !proposal.before.empty() &&
          division.parts[i].kind == PartKind::Other)
        earlier |= PartSet{1} << i;
    }
    chain(std::move(changes));
    for (const Assignments& sets : proposal.after) chain(inserted_part(sets, PartKind::Reduction));

    division.has_proposals = true;
    if (proposal.new_nodes.count > 0)
      division.nodes = {.text = proposal.text, .new_nodes = proposal.new_nodes};
    if (!proposal.end.empty()) division.ends.push_back(proposal.end);
    if (!proposal.avoids.empty()) division.avoids = proposal.avoids;
  }

  const EditFacts& facts_;
  Division division_;
};

}  // namespace

StageEdit Division::stage(PartSet done, PartSet next) const {
  assert(next != 0 && (done & next) == 0);
  StageEdit edit;
  Assignments holds;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    const EditPart& part = parts[i];
    if ((next >> i & 1U) == 0) {
      if (done == 0) append_all(holds, part.holds);
      continue;
    }
    if (done != 0) append_all(edit.sets, part.manifest_sets);
    append_all(edit.sets, part.sets);
    append_all(edit.peer_sets, part.peer_sets);
  }

  std::erase_if(holds, [&](const std::string& hold) {
    return contains(edit.sets, assigned_path(hold), assigned_path);
  });
  edit.sets.insert(edit.sets.begin(), holds.begin(), holds.end());
  return edit;
}

EditPart inserted_part(const Assignments& sets, PartKind kind) {
  return {.paths = mapped(sets, scope_of), .kind = kind, .sets = sets};
}

std::vector<Division> divisions_of(const Request& request, const Response& rejected) {
  const Divider divider(request, rejected);
  const std::vector<Proposal>& proposals = rejected.edit.proposals;
  const auto is_for_whole_edit = [](const Proposal& proposal) { return proposal.paths.empty(); };
  const std::vector<Proposal> for_fields = filtered(proposals, std::not_fn(is_for_whole_edit));

  std::vector<Division> divisions;
  for (const Proposal& proposal : filtered(proposals, is_for_whole_edit)) {
    std::vector<Proposal> all = for_fields;
    all.push_back(proposal);
    divisions.push_back(divider.with(all));
  }
  divisions.push_back(divider.with(for_fields));
  if (divisions.back().has_proposals) divisions.push_back(divider.with({}));
  return divisions;
}

}  // namespace ballast::engine
