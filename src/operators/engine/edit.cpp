// SPDX-License-Identifier: BSD-2-Clause
#include "operators/engine/edit.hpp"
#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "doc/access.hpp"
#include "doc/edit.hpp"
#include <algorithm>
#include <fmt/format.h>
#include <set>

namespace ballast::engine {
namespace {

std::string escaped_key(std::string_view key) {
  std::string escaped;
  for (const char c : key) {
    if (contains(std::string_view(".[]=\\"), c)) escaped += '\\';
    escaped += c;
  }
  return escaped;
}

/// Empty unless it is a list whose items all have a name of their own.
std::vector<std::string> item_names(const doc::Tree& list) {
  auto names = mapped(list.items(), [](const doc::Tree& item) { return text_at(item, {"name"}); });
  if (contains(names, "") || std::set(names.begin(), names.end()).size() != names.size()) return {};
  return names;
}

void add_field_changes(const std::string& path, const doc::Tree& before, const doc::Tree& after,
                       std::vector<FieldChange>& changes) {
  if (before == after) return;
  if (before.is_map() && after.is_map())
    return append_all(changes, field_changes(path + ".", before, after));

  // The order of the items can matter, so an added or removed one repeats the whole list.
  const std::vector<std::string> names = item_names(after);
  if (names.empty() || names != item_names(before)) return changes.push_back({path, before, after});
  for (std::size_t i = 0; i < names.size(); ++i) {
    // A number alone would be an index.
    const bool is_number = names[i].find_first_not_of("0123456789") == std::string::npos;
    add_field_changes(
        fmt::format("{}[{}{}]", path, is_number ? "name=" : "", escaped_key(names[i])),
        before.items()[i], after.items()[i], changes);
  }
}

/// The path with the prefix of its object, cut at the first list, and with a final dot.
std::string field_key(std::string_view path, const EditFacts& facts) {
  const auto skip = [&](std::string_view start) {
    const bool is_there = !start.empty() && path.starts_with(start);
    if (is_there) path.remove_prefix(start.size());
    return is_there;
  };
  skip("+");

  std::string key;
  for (const EditedObject& object : facts.objects) {
    // A group takes priority over the Cluster of the same name, and a field over the main object.
    const std::string name = text_at(object.manifest, {"metadata", "name"});
    const bool goes_by_name =
        !object.prefix.starts_with("Cluster/") && object.after().find(name) == nullptr;
    if (!skip(object.prefix) && !(goes_by_name && skip(name + "."))) continue;
    key = object.prefix;
    break;
  }

  skip("spec.");
  key += path.substr(0, path.find('['));
  std::erase(key, '\\');
  return key.ends_with('.') ? key : key + ".";
}

}  // namespace

const doc::Tree& EditedObject::after() const {
  return manifest.find("kind") != nullptr ? value_at(manifest, {"spec"}) : manifest;
}

std::vector<FieldChange> field_changes(const std::string& prefix, const doc::Tree& before,
                                       const doc::Tree& after) {
  std::vector<std::string> keys = mapped(after.entries(), &doc::Tree::Entry::first);
  for (const doc::Tree::Entry& entry : before.entries()) append_once(keys, entry.first);

  std::vector<FieldChange> changes;
  for (const std::string& key : keys)
    add_field_changes(prefix + escaped_key(key), value_at(before, {key}), value_at(after, {key}),
                      changes);
  return changes;
}

std::vector<FieldChange> effective_changes(const EditedObject& object, const EditFacts& facts,
                                           const plan::Plan& plan) {
  return filtered(field_changes(object.prefix, object.before, object.after()),
                  [&](const FieldChange& change) {
                    const auto is_same_field = [&](const plan::Difference& difference) {
                      return overlap(difference.change.path, change.path, facts);
                    };
                    return !change.to.is_null() || !plan.differences ||
                           std::ranges::any_of(*plan.differences, is_same_field);
                  });
}

std::vector<FieldChange> version_changes(std::span<const EditedObject> objects) {
  std::vector<FieldChange> changes;
  for (const EditedObject& object : objects) {
    if (object.before.is_null()) continue;
    for (FieldChange& change : field_changes(object.prefix, object.before, object.after())) {
      if (!is_version(change.path) || change.to.is_null()) continue;
      // A component without a version of its own has that of the cluster.
      if (change.from.is_null()) change.from = value_at(object.before, {"version"});
      changes.push_back(std::move(change));
    }
  }
  return changes;
}

std::vector<std::string> upgrade_stops(operators::Server server, std::string from,
                                       const std::string& to) {
  const std::string prefix = to.starts_with('v') ? "v" : "";
  std::vector<std::string> stops;
  while (true) {
    const std::string via = operators::upgrade_path(server, from, to).via;
    if (via.empty() || prefix + via == from) return stops;
    from = stops.emplace_back(prefix + via);
  }
}

Proposal intermediate_releases(operators::Server server, std::span<const EditedObject> objects) {
  Proposal proposal;
  for (const FieldChange& change : version_changes(objects)) {
    proposal.paths.push_back(change.path);
    const auto stops = upgrade_stops(server, change.from.text(), change.to.text());
    proposal.before.resize(std::max(proposal.before.size(), stops.size()));
    for (std::size_t i = 0; i < stops.size(); ++i)
      proposal.before[i].push_back(change.path + "=" + stops[i]);
  }
  return proposal;
}

std::string assignment_of(const std::string& path, const doc::Tree& value) {
  const bool is_plain = value.as_string() && doc::emit_yaml(value) == value.text() + "\n";
  return path + "=" + (is_plain ? value.text() : doc::emit_json(value));
}

std::string assigned_path(std::string_view assignment) {
  return std::string(doc::path_of_assignment(assignment));
}

bool overlap(std::string_view first, std::string_view second, const EditFacts& facts) {
  const std::string first_key = field_key(first, facts);
  const std::string second_key = field_key(second, facts);
  return first_key.starts_with(second_key) || second_key.starts_with(first_key);
}

bool has_other_changes(const Assignments& assignments, const EditFacts& facts,
                       const plan::Plan& plan) {
  const auto is_assigned = [&](const std::string& path) {
    return std::ranges::any_of(assignments, [&](const std::string& assignment) {
      return overlap(assigned_path(assignment), path, facts);
    });
  };
  return std::ranges::any_of(facts.objects, [&](const EditedObject& object) {
    if (object.before.is_null() || object.manifest.is_null()) return !is_assigned(object.prefix);
    return !std::ranges::all_of(effective_changes(object, facts, plan), is_assigned,
                                &FieldChange::path);
  });
}

std::string stage_options(const operators::StageEdit& edit) {
  std::vector<std::string> options;
  for (const operators::Source& manifest : edit.desired)
    options.push_back("--desired " + shell_word(manifest.name()));
  for (const std::string& assignment : edit.sets)
    options.push_back("--set " + shell_word(assignment));
  for (const std::string& assignment : edit.peer_sets)
    options.push_back("--peer-set " + shell_word(assignment));
  return join(options, " ");
}

}  // namespace ballast::engine
