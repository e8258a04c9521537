// SPDX-License-Identifier: BSD-2-Clause
// What a change touches and deletes.
#include "kubectl/gate/comparison.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "doc/edit.hpp"
#include "kube/object.hpp"
#include "kubectl/apply/applier.hpp"
#include "kubectl/gate/dependencies.hpp"
#include "kubectl/read/readers.hpp"
#include "repository/deletion.hpp"

namespace ballast::kubectl {
namespace {

/// With Force=true, Argo CD may recreate an object for any difference.
doc::Tree compared_fields(const Manifest& manifest) {
  doc::Tree object = as_written(manifest.object);
  doc::map_at(object, "metadata").erase("namespace");
  return contains(manifest.sync_options, "Force=true") ? object
                                                       : repo::without_chart_labels(object);
}

bool has_equal(const std::vector<Manifest>& manifests, const Manifest& wanted) {
  return std::ranges::any_of(manifests, [&](const Manifest& one) {
    return object_name(one.object) == object_name(wanted.object) &&
           one.sync_options == wanted.sync_options && one.unfollowed == wanted.unfollowed &&
           one.origin.unfollowed == wanted.origin.unfollowed &&
           compared_fields(one) == compared_fields(wanted);
  });
}

/// Which of two different definitions wins depends on the tool. With `counts_copies`, equal ones in
/// two environments count too.
std::optional<Error> repeated_definition(const std::vector<Manifest>& manifests,
                                         bool counts_copies = false) {
  const auto place_of = [](const Manifest& one) {
    return one.source.empty() ? one.object.place() : Place{one.source};
  };
  for (const Manifest& one : manifests) {
    const Manifest* first = find_where(manifests, [&](const Manifest& other) {
      return qualified_name(other.object) == qualified_name(one.object);
    });
    const bool is_elsewhere = first->origin.root != one.origin.root ||
                              first->origin.destination != one.origin.destination;
    if (first->object == one.object && !(counts_copies && is_elsewhere)) continue;
    return Error{fmt::format("{} is also defined at {}; compare one environment at a time",
                             qualified_name(one.object), to_string(place_of(*first))),
                 place_of(one)};
  }
  return std::nullopt;
}

/// Whether a spec or a status has replicas, in the block of a component or of its StatefulSet.
bool has_replicas(const doc::Tree& node) {
  return std::ranges::any_of(node.items(), has_replicas) ||
         std::ranges::any_of(node.entries(), [](const auto& entry) {
           return entry.first == "replicas" ? entry.second.as_int() != 0
                                            : has_replicas(entry.second);
         });
}

/// A TidbCluster that was scaled to 0 has handed its data and its PD members over to others.
bool is_emptied(const doc::Tree& object) {
  return text_at(object, {"kind"}) == "TidbCluster" &&
         !has_replicas(doc::value_at(object, {"spec"})) &&
         !has_replicas(doc::value_at(object, {"status"}));
}

bool runs_pd(const doc::Tree& object) {
  return has_replicas(doc::value_at(object, {"spec", "pd"}));
}

/// The deployers of both revisions. Without a base revision, all of them count as added.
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

}  // namespace

Words edited_fields(const Capture& capture) {
  Words paths;
  const auto name_of = [](const Manifest& one) { return qualified_name(one.object); };
  for (const auto* manifests : {&capture.base, &capture.manifests}) {
    for (const std::string& name : mapped(*manifests, name_of)) {
      if (contains(capture.base, name, name_of) != contains(capture.manifests, name, name_of))
        paths.push_back(name);
    }
  }
  for (const Manifest& one : capture.manifests) {
    for (const Manifest& old : capture.base) {
      if (qualified_name(old.object) != qualified_name(one.object)) continue;
      for (const doc::Difference& found :
           doc::differences(compared_fields(old), compared_fields(one)))
        append_once(paths, found.path);
      if (old.sync_options != one.sync_options || old.unfollowed != one.unfollowed ||
          old.origin.unfollowed != one.origin.unfollowed)
        append_once(paths, "the deployer's settings");
    }
  }
  return paths;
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
  append_all(manifest.sync_options, manifest.origin.sync_options);
  for (const Deployer& one : revision.deployers) {
    if (!manifest.origin.deployers.empty()) break;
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
  for (const auto& annotation : repo::hook_annotations(manifest))
    manifest.unfollowed.push_back("the annotation " + annotation.first);
  return is_edited;
}

bool Comparison::takes_over(const Manifest& manifest, const std::string& origin) const {
  const std::string name = "TidbCluster/" + origin;
  const doc::Tree* own = lookup(live_, {manifest.name_space, qualified_name(manifest.object)});
  const doc::Tree* live = lookup(live_, {manifest.name_space, name});
  // Whatever stays with the origin would be left without PD, or would start a new database.
  const auto stays_behind = [&](const Manifest& one) {
    return cluster_of(one.object, one.name_space) ==
               ClusterId{cluster_kind(manifest.object), manifest.name_space, origin} &&
           !is_emptied(as_written(one.object));
  };
  return doc::value_at(manifest.object, {"spec", "cluster"}).is_null() && own != nullptr &&
         runs_pd(*own) && live != nullptr && is_emptied(*live) &&
         std::ranges::none_of(input_.head.manifests, stays_behind);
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
          from != capture.index.name && !takes_over(one, from)) {
        capture.unplanned = {{report::Level::Unsafe},
                             fmt::format("The change moves {} from the cluster {} to {}. Its pods "
                                         "cannot take their data or membership along.",
                                         qualified_name(one.object), from, capture.index.name)};
      }
    }
    if (follow_deployers(one, input_.head) || !has_equal(capture.base, one))
      capture.is_touched = true;
  }
  if (capture.base.size() != capture.manifests.size()) capture.is_touched = true;
  if (!options_.compares() && std::ranges::all_of(capture.manifests, [](const Manifest& one) {
        return one.origin.deployers.empty();
      }))
    return;
  capture.error = repeated_definition(capture.manifests);
  if (const auto earlier =
          repeated_definition(capture.base, capture.base.size() > capture.manifests.size());
      earlier && !capture.error)
    capture.unplanned = {
        kMayBeDeleted,
        "The change removes one of two clusters with this name. In the base revision, " +
            to_string(*earlier)};
}

std::optional<Comparison::Deployed> Comparison::deployed_result(const LiveObject& live) const {
  // The deployers of the input come first, so one that takes over from a removed one counts.
  const auto* found =
      find_where(deployers_, [&](const auto& one) { return one.first->deploys(live.object); });
  if (found == nullptr || options_.is_offline) return std::nullopt;
  const std::string name = qualified_name(found->first->object);
  if (found->second == Change::Removed) {
    return Deployed{
        {kMayBeDeleted,
         fmt::format(
             "The change removes {}, which deploys this cluster and may delete it with all pods.",
             name)}};
  }
  return Deployed{{{report::Level::Unchecked},
                   fmt::format("Not planned: the input has {}, but not the manifests that it "
                               "deploys. Render them, and add them with -f.",
                               name)},
                  found->second != Change::None};
}

namespace {

using ObjectKey = std::pair<std::string, std::string>;  ///< the namespace and KIND/NAME

std::set<ObjectKey> keys_of(const std::vector<Manifest>& manifests) {
  std::set<ObjectKey> keys;
  for (const Manifest& one : manifests) keys.emplace(one.name_space, qualified_name(one.object));
  return keys;
}

std::string root_of(const Capture& capture) {
  return fmt::format("{}/{}", capture.kind->kind, capture.index.name);
}

bool holds(const doc::Tree& holder, const LiveObject& one) {
  if (text_at(holder, {"kind"}) == "Namespace")
    return object_name(holder) == one.cluster.name_space;
  return text_at(holder, {"kind"}) == "CustomResourceDefinition" &&
         object_name(holder) == resource_of(*one.cluster.kind, one.object);
}

/// What happens to objects that their tool no longer finds in its input.
Unplanned pruning_of(const Options& options, const Omitted& omitted, std::string_view them) {
  if (omitted.deletion == repo::Deletion::Automatic)
    return {kDeleted, fmt::format("The deployment deletes {} with all pods.", them)};
  if (omitted.deletion == repo::Deletion::OnRequest)
    return {kMayBeDeleted, fmt::format("A sync with pruning deletes {} with all pods.", them)};
  if (omitted.deletion == repo::Deletion::Never)
    return {{report::Level::Caution},
            fmt::format("The deployment keeps {}, but no manifest describes the running cluster.",
                        them)};
  const std::string_view tool = title_of(omitted.tool);
  if (omitted.is_kept) {
    return {{report::Level::Caution},
            fmt::format(
                "An annotation makes {} keep {}, but no manifest describes the running cluster.",
                tool, them)};
  }
  if (is_helm(omitted.tool)) {
    return {kDeleted, fmt::format("{} deletes {} with all pods{}.", tool, them,
                                  omitted.is_removed ? "" : " if the input is the whole release")};
  }
  if (options.is_offline && options.applied_by.empty())
    return {kDeleted,
            fmt::format("Helm, and any tool that prunes, deletes {} with all pods.", them)};
  return {kMayBeDeleted,
          fmt::format("{} deletes {} with all pods if pruning is enabled.", tool, them)};
}

}  // namespace

std::vector<Omitted> find_omitted(const Options& options, const std::vector<Manifest>& manifests,
                                  const std::vector<LiveObject>& live, const Words& unlisted) {
  if (manifests.empty()) return {};
  std::set<std::pair<Tool, std::string>> releases;
  const std::set<ObjectKey> described = keys_of(manifests);
  // kubectl prunes only the members of an ApplySet.
  const auto prunes = [](const auto& one) {
    return one.first != Tool::Kubectl || !one.second.empty();
  };
  std::vector<Omitted> omitted;
  for (const LiveObject& found : live) {
    const doc::Tree& object = found.object;
    const Applier applier = detect_applier(object);
    const std::string release = release_of(applier.tool, object);
    if (described.contains({found.cluster.name_space, qualified_name(object)})) {
      releases.emplace(applier.tool, release);
    } else if (prunes(std::pair(applier.tool, release)) &&
               !is_protected_from_pruning(applier.tool, object) &&
               choose_applier(options, object).tool == applier.tool) {
      omitted.push_back({qualified_name(object), applier.tool, release, false, found.cluster});
    }
  }
  // If nothing in the input exists yet, it could be any release, with its cluster renamed.
  if (releases.empty()) return omitted;
  std::erase_if(omitted,
                [&](const Omitted& one) { return !releases.contains({one.tool, one.release}); });
  for (Omitted& one : omitted) one.is_in_release = !one.release.empty();
  const auto* pruning = find_where(releases, prunes);
  if (pruning == nullptr) return omitted;
  for (const std::string& kind : unlisted)
    omitted.push_back({fmt::format("a {} that could not be listed", kind), pruning->first, ""});
  return omitted;
}

std::vector<Omitted> find_removed(const Options& options, const Input& input,
                                  const std::vector<LiveObject>& live) {
  std::set<ObjectKey> before = keys_of(input.base.manifests);
  for (const ObjectKey& key : keys_of(input.head.manifests)) before.erase(key);
  std::vector<Omitted> removed;
  const auto add = [&](const LiveObject& one, const doc::Tree& deleted,
                       const repo::Document& written) {
    const Tool tool = choose_applier(options, one.object).tool;
    removed.push_back({qualified_name(one.object), tool, release_of(tool, one.object), true,
                       one.cluster, true, is_protected_from_pruning(tool, deleted),
                       &deleted == &one.object ? "" : qualified_name(deleted)});
    const auto removal = repo::removal_of(written, nullptr, input.reading->head);
    removed.back().is_new_hook = written.becomes != repo::Hook::None;
    if (!removal || (removed.back().is_kept && written.becomes != repo::Hook::Recreated)) return;
    removed.back().deletion = removal->deletion;
    removed.back().is_kept = removal->deletion == repo::Deletion::Never;
  };
  for (const repo::ObjectChange& change : input.reading->changes) {
    if (change.before == nullptr) continue;
    const doc::Tree& holder = change.before->object;
    for (const LiveObject& one : live) {
      if (!holds(holder, one)) continue;
      const Manifest* manifest = find_where(input.base.manifests, [&](const Manifest& old) {
        return cluster_of(old.object, old.name_space) == one.cluster;
      });
      const repo::Document& database = manifest != nullptr ? *manifest : *change.before;
      if (!is_lost_to(*input.reading, change, database) ||
          !concerns(*input.reading, change, database))
        continue;
      add(one, holder, *change.before);
      if (removed.back().is_kept) removed.pop_back();
    }
  }
  for (const LiveObject& one : live) {
    const ObjectKey key{one.cluster.name_space, qualified_name(one.object)};
    const auto key_of = [](const Manifest& old) {
      return ObjectKey{old.name_space, qualified_name(old.object)};
    };
    if (before.erase(key) > 0) add(one, one.object, *find_by(input.base.manifests, key, key_of));
  }
  // An object that was not found may still exist, for example in another context.
  for (const Manifest& one : input.base.manifests) {
    if (before.erase({one.name_space, qualified_name(one.object)}) == 0) continue;
    const LiveObject unseen{cluster_of(one.object, one.name_space), one.object};
    add(unseen, unseen.object, one);
  }
  return removed;
}

bool is_dropped(const Capture& capture) {
  return std::ranges::any_of(capture.omitted, [&](const Omitted& one) {
    return capture.manifests.empty() || !one.holder.empty() ||
           (one.is_removed && !one.is_kept && one.name == root_of(capture));
  });
}

std::optional<Unplanned> retirement_of(const Capture& capture,
                                       const std::vector<LiveObject>& live) {
  const ClusterId cluster{capture.kind, capture.index.name_space, capture.index.name};
  const auto own = filtered(
      live, [&](const LiveObject& one) { return one.cluster == cluster; }, &LiveObject::object);
  if (own.empty() || !capture.manifests.empty() || !std::ranges::all_of(own, is_emptied) ||
      std::ranges::any_of(capture.omitted, [](const Omitted& one) { return !one.holder.empty(); }))
    return std::nullopt;
  // The operator never empties a whole database, so something else must have the data.
  const doc::Tree& spec = doc::value_at(own.front(), {"spec"});
  // A detached clone no longer names its origin, so only PD's cluster ID shows that they belong
  // together.
  const std::string id = text_at(own.front(), {"status", "clusterID"});
  const auto succeeds = [&](const LiveObject& one) {
    return !id.empty() && text_at(one.object, {"status", "clusterID"}) == id && runs_pd(one.object);
  };
  if (spec.find("cluster") == nullptr && !doc::is_true(spec.find("acrossK8s")) &&
      std::ranges::none_of(live, succeeds))
    return std::nullopt;
  const std::string removal = "The change removes " + listed(mapped(own, qualified_name));
  if (std::ranges::all_of(own, [](const doc::Tree& one) { return one.find("status") != nullptr; }))
    return Unplanned{{report::Level::NoDanger}, removal + ", whose pods are gone."};
  return Unplanned{{report::Level::Unchecked},
                   removal +
                       ", which was scaled to 0. Not checked: whether that has finished. "
                       "Remaining pods would be deleted before their data has moved."};
}

Unplanned deletion_of(const Options& options, const Capture& capture,
                      const std::vector<ClusterId>& created) {
  const Omitted& worst = *std::ranges::min_element(capture.omitted, {}, &Omitted::is_kept);
  Words names;
  for (const Omitted& one : capture.omitted) {
    if (one.is_kept == worst.is_kept) append_once(names, one.name);
  }
  Unplanned result = pruning_of(options, worst, of_count(names.size(), "it", "them"));
  result.summary = fmt::format(
      "{} {}{}. {}", worst.is_removed ? "The change removes" : "The input lacks",
      worst.holder.empty() ? "" : worst.holder + ", which holds ", listed(names), result.summary);
  if (worst.is_new_hook)
    result.summary += " The cause is the new hook annotation: a hook is no part of the deployment.";
  if (!capture.base.empty() && !capture.base.front().origin.deployers.empty())
    result.summary +=
        fmt::format(" Its deployer was {}.", capture.base.front().origin.deployers.back().label());
  const ClusterId* successor = find_where(created, [&](const ClusterId& one) {
    return one.kind == capture.kind &&
           (one.name_space == capture.index.name_space || one.name == capture.index.name);
  });
  if (successor != nullptr) {
    result.summary += fmt::format(
        " A cluster cannot be renamed or moved: {}{} starts without its data.", successor->name,
        successor->name_space == capture.index.name_space ? ""
        : successor->name_space.empty()                   ? " without a namespace"
                                        : " in the namespace " + quoted(successor->name_space));
  }
  return result;
}

bool plan_deletions(Capture& capture) {
  // The planners cannot delete a whole cluster, and an input without it is often only an excerpt.
  const bool has_cluster = !contains(capture.omitted, root_of(capture), &Omitted::name);
  Words removed;
  Words deleted;
  std::map<Tool, Words> unknown;
  for (const Omitted& one : capture.omitted) {
    const auto is_it = [&](const doc::Tree& object) { return qualified_name(object) == one.name; };
    if (one.is_kept) continue;
    // Flux and Argo CD prune only if that is enabled in an object that is not read here, but
    // whoever removes an object from the base revision means to delete it.
    if (one.is_removed) {
      if (std::erase_if(capture.desired, is_it) > 0) removed.push_back(one.name);
    } else if (is_helm(one.tool) && one.is_in_release && has_cluster &&
               std::erase_if(capture.desired, is_it) > 0) {
      deleted.push_back(one.name);
    } else {
      unknown[one.tool].push_back(one.name);
    }
  }
  // htidb deletes what is missing only if the rest has the main object, and with v2 also a group.
  const bool is_whole = contains(capture.desired, root_of(capture), qualified_name) &&
                        (capture.kind->owner != Operator::TidbV2 || capture.desired.size() > 1);
  if (!is_whole && !(removed.empty() && deleted.empty())) return false;
  if (!removed.empty()) {
    capture.assume("A-DELETED", fmt::format("the deployment deletes {}, which the change removes",
                                            listed(removed, removed.size())));
  }
  if (!deleted.empty()) {
    capture.assume("A-DELETED",
                   fmt::format("the input is the whole Helm release, so Helm deletes {}",
                               listed(deleted, deleted.size())));
  }
  for (const auto& [tool, names] : unknown) {
    capture.assume(
        "A-DELETION-NOT-PLANNED",
        fmt::format("{0} does not delete {1}, which the input lacks; it deletes {2} if {3}",
                    title_of(tool), listed(names, names.size()),
                    of_count(names.size(), "that object", "those objects"),
                    is_helm(tool) ? "the input is the whole release"
                                  : "the input is complete and pruning is enabled"));
  }
  return true;
}

}  // namespace ballast::kubectl
