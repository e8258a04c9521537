// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include "ballast/operators/plan/journal.hpp"
#include "ballast/tidb/search/basis/input.hpp"
#include "ballast/tidb/search/basis/outcome.hpp"
#include <string>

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

/// A step in which the operator waits for the pod to become Ready.
Line make_wait(Target pod, std::string reason, plan::Wait wait);

/// Records what the simulated operator does. Planning continues after a block, because other
/// components may proceed.
///
/// Throughout the simulation, a function that returns false has recorded a block, and its caller
/// stops reconciling that component.
class Journal : public operators::Journal<Outcome> {
 public:
  explicit Journal(const Input& input)
      : Shared(input.options.assume_healthy, input.options.allow_unsafe), input_(&input) {}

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

  /// Ignores a second warning with the same code and subject.
  void warn(std::string code, std::string subject, std::string text);
  [[nodiscard]] bool has_steps(Component component) const;
  /// The block that ends the v1 reconcile with an error, so that later components are skipped; null
  /// if there is none.
  [[nodiscard]] const Line* fatal_block() const;
  /// Sorts the warnings and returns the result.
  Outcome finish();

  int pass = 0;  ///< v2: the reconcile that new steps belong to, from 1

 private:
  using Shared = operators::Journal<Outcome>;

  [[nodiscard]] Line make_block(Target target, Violation violation) const;

  const Input* input_;
};

}  // namespace ballast::tidb
