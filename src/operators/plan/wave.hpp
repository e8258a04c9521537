// SPDX-License-Identifier: BSD-2-Clause
// The steps for nodes that go down together and come back. A temporary drain is one such wave, and
// a roll has several.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "ballast/plan.hpp"
#include "operators/plan/roll_facts.hpp"

namespace ballast::operators {

using NameSet = std::set<std::string>;

/// A step that the user performs or waits for.
struct Task {
  std::string action;
  std::vector<plan::Subject> subjects;
  std::string reason;
  std::vector<plan::Command> commands{};
  std::vector<plan::Gate> done_when{};
};

/// A list of one command that the user runs.
std::vector<plan::Command> by_hand(std::string text, std::string skip_if = "");

/// What a database needs around a wave, in order.
struct Procedure {
  std::vector<Task> preparations;
  std::vector<Task> restorations;  ///< once the nodes are uncordoned
  /// How long the database then takes to notice a server that is not back. All share one pause.
  int settling_seconds = 0;
  std::vector<Task> completions;  ///< after that pause
  std::map<std::int64_t, std::string>
      deadlines;  ///< what happens if a pod is down for so many seconds
  /// The same preparations and waits, for the script of a roll. Each lacks its first word, which is
  /// the label of the database.
  RollFacts facts;
};

class WaveWriter {
 public:
  /// `wave` is the phase of all steps. Without it, each step has a phase of its own.
  explicit WaveWriter(plan::Plan& plan, int wave = 0) : plan_(plan), wave_(wave) {}

  plan::Step& add(const Task& task);
  void cordon(const NameSet& nodes);
  void cordon_zone(const std::string& zone, const std::string& selector);
  /// Without `is_step`, the plan only lists the commands.
  void prepare(Task task, bool is_step = true);
  void restore(Task task) { procedure_.restorations.push_back(std::move(task)); }
  void complete(Task task, int settling_seconds = 0);
  void add_fact(FactKind kind, std::vector<std::string> words = {}) {
    procedure_.facts.push_back({kind, std::move(words)});
  }
  void limit_time(std::int64_t seconds, std::string effect) {
    procedure_.deadlines[seconds] = std::move(effect);
  }

  /// A drain ends when the pods have stopped, so notes give the remaining commands. `when` is the
  /// moment for kubectl drain.
  void end_with_notes(std::string_view when, bool has_empty_dir, const std::string& ending);
  /// Adds the steps from the drain to the end of the wave, and returns the number of the drain.
  int end_with_steps(const NameSet& nodes, std::string detail);

  [[nodiscard]] const Procedure& procedure() const { return procedure_; }

 private:
  void list_commands(const Task& task);

  plan::Plan& plan_;
  int wave_;
  NameSet cordoned_;
  std::vector<std::string> selectors_;  ///< as arguments of kubectl
  Procedure procedure_;
};

/// One database in one wave.
struct WavePart {
  plan::Plan drain;  ///< once it is judged, its findings are those of the wave
  Procedure procedure;
  std::optional<std::int64_t> margin;  ///< further failures that it survives; none if no pod stops
  std::string margin_text;             ///< "no other zone"
  bool fails_over = false;             ///< another region becomes the primary one
  /// The open checks that a later wave can have once these pods have really moved. The script of a
  /// roll makes those checks itself.
  std::vector<CodedText> later_checks{};
};

plan::Blocked block_with_fix(std::string code, std::string text, std::string fix);

}  // namespace ballast::operators
