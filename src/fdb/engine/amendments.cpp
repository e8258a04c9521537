// SPDX-License-Identifier: BSD-2-Clause
// Amendments that are derived from the edit's own fields: the same change for the other objects of
// the database, the general settings that a class no longer inherits, and a partial revert.
#include <fmt/format.h>

#include <algorithm>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "fdb/engine/questions.hpp"
#include "fdb/model/custom_parameter.hpp"
#include "fdb/model/shared_fields.hpp"
#include "operators/state/writer.hpp"

namespace ballast::fdb {
namespace {

std::string assignment_for(const engine::FieldChange& change) {
  return engine::assignment_of(change.path, change.to);
}

/// The class's own parameters, after the general ones that it does not override.
doc::Tree with_general_parameters(const doc::Tree& general, const doc::Tree& own) {
  const auto name_of = [](const doc::Tree& item) {
    return std::string(split_parameter(item.text()).name);
  };
  std::vector<doc::Tree> items = filtered(general.items(), [&](const doc::Tree& item) {
    return !contains(own.items(), name_of(item), name_of);
  });
  append_all(items, own.items());
  return doc::Tree::list(std::move(items));
}

}  // namespace

std::vector<engine::Proposal> same_edit_for_peers(const LoadedCluster& cluster) {
  const Loaded& own = cluster.loaded;
  const auto changes = engine::field_changes("", own.current_spec, own.desired_spec);

  std::vector<engine::Proposal> proposals;
  for (const SharedField& field : shared_fields()) {
    const std::string desired = field.value(own.desired);
    const auto agrees = [&](const Loaded& peer) { return field.value(peer.desired) == desired; };
    if (std::ranges::all_of(cluster.peers, agrees)) continue;

    // A change can also add the mapping that has the field, whose other fields are not shared.
    engine::Assignments sets;
    for (const engine::FieldChange& change : changes) {
      if (!engine::overlap(change.path, field.path, {})) continue;
      if (change.path.size() >= field.path.size()) {
        sets.push_back(assignment_for(change));
      } else if (const doc::Tree* value =
                     change.to.find(field.path.substr(change.path.size() + 1))) {
        sets.push_back(engine::assignment_of(std::string(field.path), *value));
      }
    }
    if (sets.empty()) continue;
    proposals.push_back({.paths = {std::string(field.path)},
                         .peer_set = std::move(sets),
                         .is_route = true,
                         .end = fmt::format("--peer-set gives the peers the same {}", field.path)});
  }
  return proposals;
}

engine::Assignments reverted_changes(const Loaded& loaded, std::string_view field) {
  if (loaded.snapshot.groups.empty()) return {};
  return filtered(
      engine::field_changes("", loaded.desired_spec, loaded.current_spec),
      [&](const engine::FieldChange& change) { return engine::overlap(change.path, field, {}); },
      assignment_for);
}

engine::Proposal repeated_general_settings(const Loaded& loaded) {
  engine::Proposal proposal;
  for (const auto& [owner, settings] : entries_of(loaded.desired_spec.find("processes"))) {
    for (const auto& [part, own] : settings.entries()) {
      const doc::Tree* general = loaded.desired_spec.at({"processes", "general", part});
      if (general == nullptr || loaded.current_spec.at({"processes", owner, part}) != nullptr)
        continue;

      const std::string path = fmt::format("processes.{}.{}", owner, part);
      engine::Assignments sets;
      if (own.is_map()) {
        sets = mapped(engine::field_changes(path + ".", own, operators::patched(*general, {}, own)),
                      assignment_for);
      } else if (const doc::Tree all = with_general_parameters(*general, own);
                 all.items().size() > own.items().size()) {
        sets = {engine::assignment_of(path, all)};
      }
      if (!sets.empty()) proposal.paths.push_back(path);
      append_all(proposal.set, sets);
    }
  }

  proposal.is_route = !proposal.set.empty();
  proposal.end = fmt::format("{} {} the settings of processes.general", listed(proposal.paths, 3),
                             of_count(proposal.paths.size(), "repeats", "repeat"));
  return proposal;
}

}  // namespace ballast::fdb
