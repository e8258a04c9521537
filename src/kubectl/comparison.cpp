// SPDX-License-Identifier: BSD-2-Clause
#include "comparison.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "ballast/core/collect.hpp"
#include "ballast/core/find.hpp"
#include "ballast/doc/access.hpp"
#include "ballast/kube/apply.hpp"

namespace ballast::kubectl {
namespace {

/// Every release of a chart changes its version labels, which the operators do not read. With
/// Force=true, Argo CD may recreate an object for any difference.
doc::Tree compared_fields(const Manifest& manifest) {
  doc::Tree object = as_written(manifest.object);
  doc::Tree& metadata = doc::map_at(object, "metadata");
  metadata.erase("namespace");
  if (contains(manifest.sync_options, "Force=true")) return object;
  for (const char* key : {"helm.sh/chart", "chart", "app.kubernetes.io/version"})
    doc::map_at(metadata, "labels").erase(key);
  return object;
}

bool has_equal(const std::vector<Manifest>& manifests, const Manifest& wanted) {
  return std::ranges::any_of(manifests, [&](const Manifest& one) {
    return object_name(one.object) == object_name(wanted.object) &&
           one.sync_options == wanted.sync_options && one.unfollowed == wanted.unfollowed &&
           compared_fields(one) == compared_fields(wanted);
  });
}

/// Which of two different definitions wins depends on the tool.
std::optional<Error> repeated_definition(const std::vector<Manifest>& manifests) {
  for (const Manifest& one : manifests) {
    const Manifest* first = find_where(manifests, [&](const Manifest& other) {
      return qualified_name(other.object) == qualified_name(one.object);
    });
    if (first->object == one.object) continue;
    return Error{fmt::format("{} is also defined at {}; compare one environment at a time",
                             qualified_name(one.object), to_string(first->object.place())),
                 one.object.place()};
  }
  return std::nullopt;
}

}  // namespace

std::vector<std::pair<const Deployer*, Change>> deployer_changes(const Input& input) {
  const auto key_of = [](const Deployer& one) {
    return std::pair(object_namespace(one.object), qualified_name(one.object));
  };
  std::multimap<std::pair<std::string, std::string>, const Deployer*> before;
  for (const Deployer& one : input.base.deployers) before.emplace(key_of(one), &one);
  std::vector<std::pair<const Deployer*, Change>> changes;
  for (const Deployer& one : input.head.deployers) {
    const auto [first, last] = before.equal_range(key_of(one));
    const bool is_same = std::any_of(first, last, [&](const auto& old) {
      return doc::value_at(old.second->object, {"spec"}) == doc::value_at(one.object, {"spec"});
    });
    changes.emplace_back(&one, is_same ? Change::None : Change::AddedOrEdited);
  }
  for (const Deployer& one : input.head.deployers) before.erase(key_of(one));
  for (const auto& one : before) changes.emplace_back(one.second, Change::Removed);
  return changes;
}

std::vector<const Unreadable*> new_unreadable(const Rendering& revision, const Rendering& other) {
  return filtered(
      revision.unreadable,
      [&](const Unreadable& one) {
        return !contains(other.unreadable, one.text, &Unreadable::text);
      },
      [](const Unreadable& one) { return &one; });
}

doc::Tree as_written(doc::Tree manifest) {
  manifest.erase("status");
  doc::Tree& metadata = doc::map_at(manifest, "metadata");
  for (const char* key : {"uid", "generation", "resourceVersion", "creationTimestamp"})
    metadata.erase(key);
  if (doc::Tree* annotations = metadata.find("annotations");
      annotations != nullptr && annotations->is_map())
    annotations->erase(kube::kLastApplied);
  return manifest;
}

Comparison::Comparison(const Options& options, const Input& input,
                       const std::vector<LiveObject>& live)
    : options_(options), input_(input), deployers_(deployer_changes(input)) {
  for (const LiveObject& one : live)
    live_[{one.cluster.name_space, qualified_name(one.object)}] = &one.object;
  for (const Manifest& one : input.base.manifests) {
    base_objects_[{one.name_space, qualified_name(one.object)}] = &one;
    base_clusters_.emplace(cluster_of(one.object, one.name_space), &one);
  }
}

bool Comparison::follow_deployers(Manifest& manifest, const Rendering& revision) const {
  const doc::Tree* live = lookup(live_, {manifest.name_space, qualified_name(manifest.object)});
  bool is_edited = false;
  manifest.sync_options = sync_options_of(manifest.object);
  for (const Deployer& one : revision.deployers) {
    const bool is_own = live == nullptr || options_.is_offline ? one.targets(manifest.name_space)
                                                               : one.deploys(*live);
    if (!is_own) continue;
    for (std::string& option : one.sync_options())
      append_once(manifest.sync_options, std::move(option));
    const Words settings = one.unfollowed_settings();
    append_all(manifest.unfollowed, settings);
    is_edited = is_edited ||
                (!settings.empty() && contains(deployers_, std::pair(&one, Change::AddedOrEdited)));
  }
  append_all(manifest.unfollowed, unfollowed_settings(manifest.object, manifest.sync_options));
  return is_edited;
}

void Comparison::complete(Capture& capture) const {
  const auto [first, last] =
      base_clusters_.equal_range({capture.kind, capture.index.name_space, capture.index.name});
  for (auto one = first; one != last; ++one)
    follow_deployers(capture.base.emplace_back(*one->second), input_.base);
  for (Manifest& one : capture.manifests) {
    if (const Manifest* old = lookup(base_objects_, {one.name_space, qualified_name(one.object)})) {
      one.previous = old->object;
      if (const std::string from = cluster_of(old->object, old->name_space).name;
          from != capture.index.name) {
        capture.unplanned = {Rank::Unsafe,
                             fmt::format("The change moves {} from the cluster {} to {}. Its pods "
                                         "cannot take their data or membership along.",
                                         qualified_name(one.object), from, capture.index.name)};
      }
    }
    if (follow_deployers(one, input_.head) || !has_equal(capture.base, one))
      capture.is_touched = true;
  }
  if (capture.base.size() != capture.manifests.size()) capture.is_touched = true;
  if (options_.compares()) capture.error = repeated_definition(capture.manifests);
}

std::optional<Comparison::Deployed> Comparison::deployed_result(const LiveObject& live) const {
  // The deployers of the input come first, so one that takes over from a removed one counts.
  const auto* found =
      find_where(deployers_, [&](const auto& one) { return one.first->deploys(live.object); });
  if (found == nullptr || options_.is_offline) return std::nullopt;
  const std::string name = qualified_name(found->first->object);
  if (found->second == Change::Removed) {
    return Deployed{
        {Rank::MayBeDeleted,
         fmt::format(
             "The change removes {}, which deploys this cluster and may delete it with all pods.",
             name)}};
  }
  return Deployed{
      {Rank::Unchecked, fmt::format("Not planned: the input has {}, but not the manifests that it "
                                    "deploys. Render them, and add them with -f.",
                                    name)},
      found->second != Change::None};
}

}  // namespace ballast::kubectl
