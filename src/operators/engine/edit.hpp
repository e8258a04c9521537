// SPDX-License-Identifier: BSD-2-Clause
// What the engine knows about an edit besides its plan, so that it can divide and rewrite the edit
// without knowing the database.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/plan.hpp"
#include "doc/tree.hpp"
#include "kube/successor.hpp"
#include "operators/engine/proposal.hpp"
#include "operators/input/sources.hpp"
#include "operators/judge/survival.hpp"
#include "operators/rules/settings.hpp"

namespace ballast::engine {

/// A custom resource of the database, or a values file.
struct EditedObject {
  std::string prefix{};  ///< starts its paths in --set; empty for the main object
  doc::Tree before{};    ///< the current spec; null if the object is new
  doc::Tree manifest{};  ///< the desired object; null if it is deleted
  bool is_peer = false;  ///< --set cannot reach it

  [[nodiscard]] const doc::Tree& after() const;
};

struct EditFacts {
  std::vector<EditedObject> objects{};
  /// Other objects that belong into the written stages, such as the budget of a new set.
  std::vector<doc::Tree> companions{};
  plan::Peak growth{};
  bool shows_progress = false;  ///< the inputs show whether the operator has finished
  bool shows_pods = false;      ///< the inputs list its pods, StatefulSets or running servers
  /// How the inputs contradict the desired spec. It is set only for a plan without changes.
  std::string contradiction{};
  operators::SpreadAdvice spread{};
  /// That of the main object's namespace. Null if nothing restricts it.
  std::shared_ptr<const kube::Admission> admission{};
  /// Those of which the plan creates pods or PVCs, if something restricts their namespace.
  std::vector<kube::Workload> workloads{};
  /// The edit without which the end state would block a later restart. It has no assignments if
  /// there is no such trap. Every fix and route that leads there ends with it.
  Proposal follow_up{};

  // These are set only for Request::wants_proposals.

  /// The fixes are tried in this order.
  std::vector<Proposal> proposals{};
  /// The fields with which the user holds the operator back. To postpone one would defeat it.
  std::vector<std::string> guards{};
  /// The fields that can rely on other changes, as the switch for TLS does on the certificates.
  std::vector<std::string> switches{};
  /// A routine edit that needs spare capacity. A route that needs review must leave it possible.
  Assignments later_edit{};
};

struct FieldChange {
  std::string path;  ///< as --set takes it
  doc::Tree from;
  doc::Tree to;
};

/// The smallest assignments that turn one spec into the other. `prefix` starts each path.
std::vector<FieldChange> field_changes(const std::string& prefix, const doc::Tree& before,
                                       const doc::Tree& after);

/// The changes to one object that exists before and after the edit. A field that a manifest omits
/// counts only if the plan sees a difference, because a stored object has defaults.
std::vector<FieldChange> effective_changes(const EditedObject& object, const EditFacts& facts,
                                           const plan::Plan& plan);

inline bool is_version(std::string_view path) {
  return path == "version" || path.ends_with(".version");
}

/// The changes that give a field a new version.
std::vector<FieldChange> version_changes(std::span<const EditedObject> objects);

/// The releases at which the documented upgrade path stops between these two.
std::vector<std::string> upgrade_stops(operators::Server server, std::string from,
                                       const std::string& to);

/// Passes through those releases. It has no stages if the path is direct.
Proposal intermediate_releases(operators::Server server, std::span<const EditedObject> objects);

std::string assignment_of(const std::string& path, const doc::Tree& value);
std::string assigned_path(std::string_view assignment);

/// Whether one path is the other or lies below it, however each names its object. All items of a
/// list count as one field.
bool overlap(std::string_view first, std::string_view second, const EditFacts& facts);

/// Whether the edit changes anything that none of these assignments reaches.
bool has_other_changes(const Assignments& assignments, const EditFacts& facts,
                       const plan::Plan& plan);

/// The options of a stage for a shell.
std::string stage_options(const operators::StageEdit& edit);

}  // namespace ballast::engine
