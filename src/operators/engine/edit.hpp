// SPDX-License-Identifier: BSD-2-Clause
// What the engine knows about an edit besides its plan, so that it can divide and rewrite the edit
// without knowing the database.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/doc/tree.hpp"
#include "ballast/plan/plan.hpp"
#include "operators/input/sources.hpp"
#include "operators/judge/survival.hpp"

namespace ballast::engine {

using operators::Assignments;

/// A custom resource of the database, or a values file.
struct EditedObject {
  std::string prefix{};  ///< starts its paths in --set; empty for the main object
  doc::Tree before{};    ///< the current spec; null if the object is new
  doc::Tree manifest{};  ///< the desired object; null if it is deleted
  bool is_peer = false;  ///< --set cannot reach it

  [[nodiscard]] const doc::Tree& after() const;
};

/// Intermediate edits that a database proposes for a rejected edit.
struct Detour {
  /// The fields whose changes it concerns. Without any, it is an alternative for the whole edit.
  std::vector<std::string> paths{};
  std::vector<Assignments> before{};  ///< stages that precede those changes, in order
  Assignments beside{};               ///< in the same stage
  Assignments after{};                ///< in a later stage
  bool drops_changes = false;         ///< `beside` takes their place
  std::string end{};                  ///< a clause about what stays different from the request
  /// An assumption that no stage may need. An accepted edit that has it gets this alternative too.
  std::string_view avoids{};
};

struct EditFacts {
  std::vector<EditedObject> objects{};
  std::vector<Detour> detours{};
  /// The fields with which the user holds the operator back. To postpone one would defeat it.
  std::vector<std::string> guards{};
  plan::Peak growth{};
  bool shows_progress = false;  ///< the inputs show whether the operator has finished

  /// For each fix of the first block, its plan if assignments alone cannot express it; else null.
  std::vector<std::function<plan::Plan()>> manual_fixes{};
  operators::SpreadAdvice spread{};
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
