// SPDX-License-Identifier: BSD-2-Clause
#include "fdb/checks/shared_database.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/strings.hpp"
#include "fdb/model/shared_fields.hpp"

namespace ballast::fdb {
namespace sharing {
namespace {

using Objects = std::span<const ObjectWish>;

bool is_new(const ObjectWish& object) { return object.snapshot->groups.empty(); }

bool changes_prefix(const ObjectWish& object) {
  return object.desired.group_prefix != object.snapshot->spec.group_prefix;
}

/// The IDs of the process groups that run in the database, but belong to none of the objects.
std::vector<std::string> unknown_groups(Objects objects) {
  const auto is_unknown = [&](const ForeignProcess& other) {
    return !other.is_assumed && !other.group.empty() &&
           std::ranges::none_of(objects, [&](const ObjectWish& object) {
             return object.snapshot->find(other.group) != nullptr;
           });
  };
  return filtered(objects.front().snapshot->database.foreign, is_unknown, &ForeignProcess::group);
}

/// A status omits the processes of an object that is down, but not its coordinators.
bool may_lack_objects(Objects objects) {
  if (!unknown_groups(objects).empty()) return true;
  const Cluster& first = *objects.front().snapshot;
  const Database& db = first.database;
  if (db.is_given && db.lists_processes &&
      std::ranges::all_of(db.coordinators, &CoordinatorState::is_reachable))
    return false;
  return objects.size() == 1 &&
         (first.spec.shares_database() || !first.spec.seed_connection_string.empty());
}

/// An edit that was applied already shows only in the steps.
bool is_edited(const SharedField& field, Objects objects, const plan::Plan& plan) {
  if (field.path == "databaseConfiguration" && !is_new(objects.front()) &&
      contains(plan.steps, "configure-database", &plan::Step::action))
    return true;
  return std::ranges::any_of(objects, [&](const ObjectWish& object) {
    return field.value(object.snapshot->spec) != field.value(object.desired);
  });
}

void check_agreement(Objects objects, plan::Plan& plan) {
  const auto is_disputed = [&](const SharedField& field) {
    const std::string first = field.value(objects.front().desired);
    const auto differs = [&](const ObjectWish& one) { return field.value(one.desired) != first; };
    return std::ranges::any_of(objects, differs) &&
           (is_edited(field, objects, plan) || std::ranges::any_of(objects, is_new));
  };
  const auto disputed = filtered(shared_fields(), is_disputed, &SharedField::path);
  if (disputed.empty()) return;

  const std::string fields = joined(disputed, " and ");
  const std::string fix =
      fmt::format("give all objects the same {}, and plan that with --peer-set", fields);
  if (!plan.blocked.empty()) plan.blocked.front().remedies.push_back({fix, {}, {}});
  const std::string text = fmt::format(
      "The FoundationDBClusters differ in {}, which each operator applies to the whole database.",
      fields);
  plan.warnings.push_back({"objects-disagree",
                           plan::Severity::Warning,
                           plan.blocked.empty() ? text + " To avoid that, " + fix + "." : text,
                           {},
                           {}});
}

void check_prefixes(Objects objects, plan::Plan& plan) {
  const std::vector<std::string> unknown = unknown_groups(objects);
  for (const ObjectWish& object : objects) {
    if (!is_new(object) && !changes_prefix(object)) continue;
    const std::string& prefix = object.desired.group_prefix;
    const auto has_prefix = [&](const std::string& id) {
      const auto parsed = parse_group_id(id);
      return parsed && parsed->prefix == prefix;
    };
    const auto uses_prefix = [&](const ObjectWish& other) {
      return &other != &object &&
             (other.desired.group_prefix == prefix ||
              std::ranges::any_of(other.snapshot->groups, has_prefix, &ProcessGroup::id));
    };
    if (std::ranges::none_of(unknown, has_prefix) && std::ranges::none_of(objects, uses_prefix))
      continue;

    const std::string text = fmt::format(
        "{} gets the same processGroupIDPrefix as another FoundationDBCluster of the database. "
        "Both operators can then hold the lock at once, and their process group IDs can collide. "
        "Give each object its own prefix.",
        object.snapshot->name);
    return plan.warnings.push_back({"prefix-taken", plan::Severity::Danger, text, {}, {}});
  }
}

/// The loader checks the seeds of objects that are given together.
void check_seed(Objects objects, plan::Plan& plan) {
  const ObjectWish& object = objects.front();
  if (!is_new(object) || object.snapshot->given.status ||
      !object.desired.seed_connection_string.empty())
    return;
  if (!unknown_groups(objects).empty()) {
    plan.warnings.push_back({"seed-missing",
                             plan::Severity::Danger,
                             "Without seedConnectionString, the operator creates a second, empty "
                             "database instead of joining the one whose status was given.",
                             {},
                             {}});
  } else if (object.desired.shares_database()) {
    plan.assumptions.push_back(
        {"first-object",
         "this is the first FoundationDBCluster of its database. Without seedConnectionString, it "
         "creates a new database instead of joining the others"});
  }
}

void assume_missing_objects(Objects objects, plan::Plan& plan) {
  if (!may_lack_objects(objects)) return;

  const bool names_upgrade = contains(plan.assumptions, "peers-upgraded", &CodedText::code);
  const auto needs_others = [&](const SharedField& field) {
    return is_edited(field, objects, plan) && !(names_upgrade && field.path == "version");
  };
  if (const auto edited = filtered(shared_fields(), needs_others, &SharedField::path);
      !edited.empty()) {
    plan.assumptions.push_back(
        {"peers-agree",
         fmt::format("the other FoundationDBClusters of the database get the same {}. Otherwise "
                     "their operators work against this one",
                     joined(edited, " and "))});
  }
  // The processes in a status show the other prefixes.
  if (changes_prefix(objects.front()) && unknown_groups(objects).empty()) {
    plan.assumptions.push_back(
        {"peers-agree",
         "no other FoundationDBCluster of the database has the new processGroupIDPrefix"});
  }
}

}  // namespace
}  // namespace sharing

void check_shared_database(std::span<const ObjectWish> objects, plan::Plan& plan) {
  if (objects.size() > 1) {
    sharing::check_agreement(objects, plan);
  } else {
    sharing::check_seed(objects, plan);
  }
  sharing::check_prefixes(objects, plan);
  sharing::assume_missing_objects(objects, plan);
}

}  // namespace ballast::fdb
