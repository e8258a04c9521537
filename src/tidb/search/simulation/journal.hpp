// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include "ballast/tidb/search/basis/input.hpp"
#include "ballast/tidb/search/basis/outcome.hpp"
#include <string>
#include <vector>

namespace ballast::tidb {

/// The object that a step or a block is about.
struct Target {
  Component component;
  std::string set;
  std::string object = "-";
};

/// A condition that does not hold.
struct Violation {
  std::string code;
  std::string required;
  std::string observed;
};

Line make_step(Action action, Target target, std::string reason_code, std::string reason,
               std::string detail = "-");

/// Records what the simulated operator does. Planning continues after a block, because other
/// components may proceed.
///
/// Throughout the simulation, a function that returns false has recorded a block, and its caller
/// stops reconciling that component.
class Journal {
 public:
  explicit Journal(const Input& input) : input_(&input) {}

  /// The reference is valid until the next line is recorded.
  Line& emit(Line step);
  /// The operator cannot proceed. Always returns false.
  bool block(Target target, Violation violation);
  /// A block that may clear by itself. With --assume-healthy it becomes a wait.
  bool block_or_wait(Target target, Violation violation);
  /// The operator would proceed, but the step is unsafe. With --allow-unsafe it becomes a warning.
  bool reject(Target target, Violation violation);
  /// The set has changes that the operator does not reach, because of the block `code`.
  void defer(Target target, const std::string& code);

  /// Each of these ignores repetitions.
  void warn(std::string code, std::string subject, std::string text);
  void note(std::string code, std::string text);
  void assume(std::string code, std::string text);

  [[nodiscard]] const std::vector<Line>& steps() const { return outcome.steps; }
  [[nodiscard]] bool has_steps(Component component) const;
  /// The block that ends the v1 reconcile with an error, so that later components are skipped; null
  /// if there is none.
  [[nodiscard]] const Line* fatal_block() const;
  /// The first block of one of the components, unless it only waits for another component.
  [[nodiscard]] const Line* block_in(ComponentSet components) const;
  /// Sorts the warnings and returns the result.
  Outcome finish();

  Outcome outcome;
  int pass = 0;  ///< v2: the reconcile that new steps belong to, from 1

 private:
  const Input* input_;
};

}  // namespace ballast::tidb
