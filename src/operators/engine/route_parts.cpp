// SPDX-License-Identifier: BSD-2-Clause
#include "operators/engine/route_parts.hpp"
#include "ballast/core/collect.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/kube/quantity.hpp"
#include "core/strings.hpp"
#include <algorithm>
#include <cassert>
#include <fmt/format.h>
#include <limits>

namespace ballast::engine {
namespace {

/// With more parts, the search would spend its trials on the first stage alone.
constexpr std::size_t kMostParts = 6;

PartKind kind_of_change(const FieldChange& change) {
  if (is_version(change.path)) return PartKind::Upgrade;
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
  EditPart taken{.kind = PartKind::Growth};
  for (const EditPart& part : filtered(parts, matches)) absorb(part, taken);
  std::erase_if(parts, matches);
  return taken;
}

class Divider {
 public:
  Divider(const Request& request, const Response& rejected) : facts_(rejected.edit) {
    for (const std::string& assignment : request.sets)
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
                               .kind = kind_of_change(change),
                               .manifest_sets = {assignment_of(change.path, change.to)},
                               .holds = {assignment_of(change.path, change.from)}});
      }
    }
  }

  [[nodiscard]] Division with(const std::vector<Detour>& detours) const {
    Division division = division_;
    std::vector<EditPart>& parts = division.parts;
    const auto concerned = mapped(detours, [&](const Detour& detour) {
      return take_parts(parts, [&](const EditPart& part) {
        return detour.paths.empty() || touches(part, detour.paths);
      });
    });

    // The components of a database are upgraded together.
    for (const PartKind kind :
         {PartKind::Upgrade, PartKind::Other, PartKind::Growth, PartKind::Reduction}) {
      if ((kind == PartKind::Upgrade || parts.size() > kMostParts) &&
          std::ranges::count(parts, kind, &EditPart::kind) > 1) {
        EditPart merged =
            take_parts(parts, [&](const EditPart& part) { return part.kind == kind; });
        parts.push_back(std::move(merged));
      }
    }

    for (std::size_t i = 0; i < detours.size(); ++i) {
      if (!concerned[i].paths.empty()) add_detour(detours[i], concerned[i], division);
    }
    assert(std::ssize(parts) < std::numeric_limits<PartSet>::digits);
    return division;
  }

 private:
  /// An assignment that adds an object belongs with all others for that object.
  static std::string scope_of(const std::string& assignment) {
    if (!assignment.starts_with('+')) return assigned_path(assignment);
    return assignment.substr(1, assignment.find('.'));
  }

  [[nodiscard]] bool touches(const EditPart& part, const std::vector<std::string>& paths) const {
    const auto is_same_field = [&](const std::string& own, const std::string& other) {
      return overlap(own, other, facts_);
    };
    return std::ranges::find_first_of(part.paths, paths, is_same_field) != part.paths.end();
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

  static void add_detour(const Detour& detour, EditPart changes, Division& division) {
    PartSet earlier = 0;
    const auto chain = [&](EditPart part) {
      part.follows = earlier;
      earlier = PartSet{1} << division.parts.size();
      division.parts.push_back(std::move(part));
    };
    const auto inserted = [](const Assignments& sets, PartKind kind) {
      return EditPart{.paths = mapped(sets, scope_of), .kind = kind, .sets = sets};
    };

    for (const Assignments& sets : detour.before) chain(inserted(sets, PartKind::Growth));
    if (detour.drops_changes) changes = {.kind = PartKind::Reduction, .holds = changes.holds};
    std::erase_if(changes.sets, [&](const std::string& own) {
      return contains(detour.beside, assigned_path(own), assigned_path);
    });
    absorb(inserted(detour.beside, changes.kind), changes);
    chain(std::move(changes));
    if (!detour.after.empty()) chain(inserted(detour.after, PartKind::Reduction));
    if (!detour.end.empty()) division.ends.push_back(detour.end);
    if (!detour.avoids.empty()) division.avoids = detour.avoids;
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

std::vector<Division> divisions_of(const Request& request, const Response& rejected) {
  const Divider divider(request, rejected);
  const auto is_alternative = [](const Detour& detour) { return detour.paths.empty(); };

  std::vector<Division> divisions{
      divider.with(filtered(rejected.edit.detours, std::not_fn(is_alternative)))};
  for (const Detour& detour : filtered(rejected.edit.detours, is_alternative))
    divisions.push_back(divider.with({detour}));
  return divisions;
}

}  // namespace ballast::engine
