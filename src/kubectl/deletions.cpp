// SPDX-License-Identifier: BSD-2-Clause
#include "readers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "applier.hpp"
#include "ballast/core/collect.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/listed.hpp"
#include "ballast/core/words.hpp"

namespace ballast::kubectl {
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
  return object_name(holder) == resource_of(*one.cluster.kind, one.object);
}

/// What happens to objects that their tool no longer finds in its input.
Unplanned pruning_of(const Options& options, const Omitted& omitted, std::string_view them) {
  const std::string_view tool = title_of(omitted.tool);
  if (omitted.is_kept) {
    return {Rank::Caution,
            fmt::format(
                "An annotation makes {} keep {}, but no manifest describes the running cluster.",
                tool, them)};
  }
  if (is_helm(omitted.tool)) {
    return {Rank::Deleted,
            fmt::format("{} deletes {} with all pods{}.", tool, them,
                        omitted.is_removed ? "" : " if the input is the whole release")};
  }
  if (options.is_offline && options.applied_by.empty())
    return {Rank::Deleted,
            fmt::format("Helm, and any tool that prunes, deletes {} with all pods.", them)};
  return {Rank::MayBeDeleted,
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
  std::erase_if(omitted, [&](const Omitted& one) {
    return !releases.contains({one.tool, one.release});
  });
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
  const auto add = [&](const LiveObject& one, const doc::Tree& deleted) {
    const Tool tool = choose_applier(options, one.object).tool;
    removed.push_back({qualified_name(one.object), tool, release_of(tool, one.object), true,
                       one.cluster, true, is_protected_from_pruning(tool, deleted),
                       &deleted == &one.object ? "" : qualified_name(deleted)});
  };
  std::set<std::string> remaining;
  for (const doc::Tree& holder : input.head.holders) remaining.insert(qualified_name(holder));
  for (const doc::Tree& holder : input.base.holders) {
    if (remaining.contains(qualified_name(holder))) continue;
    for (const LiveObject& one : live) {
      if (!holds(holder, one)) continue;
      add(one, holder);
      if (removed.back().is_kept) removed.pop_back();
    }
  }
  for (const LiveObject& one : live) {
    if (before.erase({one.cluster.name_space, qualified_name(one.object)}) > 0)
      add(one, one.object);
  }
  // An object that was not found may still exist, for example in another context.
  for (const Manifest& one : input.base.manifests) {
    if (before.erase({one.name_space, qualified_name(one.object)}) == 0) continue;
    const LiveObject unseen{cluster_of(one.object, one.name_space), one.object};
    add(unseen, unseen.object);
  }
  return removed;
}

bool is_dropped(const Capture& capture) {
  return std::ranges::any_of(capture.omitted, [&](const Omitted& one) {
    return capture.manifests.empty() || !one.holder.empty() ||
           (one.is_removed && !one.is_kept && one.name == root_of(capture));
  });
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
