// SPDX-License-Identifier: BSD-2-Clause
// Weighs the conditions of a cluster against what a command does. conditions.hpp has the design.
#pragma once

#include <optional>
#include <vector>

#include "core/finding.hpp"
#include "operators/judge/conditions.hpp"
#include "report/verdict/verdict.hpp"

namespace ballast::judge {

/// A bounce restarts the processes, but keeps their pods and volumes.
enum class Verb : std::uint8_t { Restarts, Bounces, Evicts, Removes, Awaits };

struct PodEffect {
  Verb verb;
  Pod pod;
  int step;
};

/// What a command does.
struct Effects {
  Effect base;                    ///< Edits or Drains
  std::vector<Effect> whole{};    ///< the others that concern no particular pod
  std::vector<PodEffect> pods{};  ///< in order
  int step = 0;                   ///< the one that stands for the whole plan
  bool leaves_no_spare = false;
  bool finishes = true;
  NameSet nodes{};  ///< of a wave
};

struct Ruling {
  Level base = Level::Irrelevant;  ///< without any particular effect
  Level level = Level::Irrelevant;
  Effect effect = Effect::Edits;  ///< the first that gives the level
  std::vector<int> steps{};       ///< those that give it
};

/// What the effects mean for one condition. `down` are the pods that do not serve now.
Ruling weigh(const Condition& condition, const Effects& effects, const NameSet& down);

/// Adds the findings to a plan that the operator carries out. Call it once the plan has its steps
/// and its fault tolerance.
void judge_edit(const Diagnosis& diagnosis, plan::Plan& plan);

/// Nodes that go down together and come back.
struct Wave {
  NameSet nodes;
  bool fails_over = false;
  bool shows_blocked_steps = false;  ///< a block counts as a danger instead
};

/// Adds the findings to the temporary drain of one database, alone or as a part of a roll. No
/// operator stops halfway here, so a blocked drain loses its steps.
void judge_wave(const Diagnosis& diagnosis, const Wave& wave, plan::Plan& drain);

/// Whether the judge will look at the fault tolerance of a plan.
bool needs_tolerance(const Diagnosis& diagnosis);
/// The blocks that judge_wave() would add.
std::vector<plan::Blocked> blocks_of(const Diagnosis& diagnosis, const NameSet& nodes);
/// The conditions that still forbid a drain once the nodes are prepared: dangers, and stops of
/// peers by somebody else.
Conditions late_obstacles(const Diagnosis& diagnosis, const NameSet& nodes);
/// None unless the table blocks the eviction of the condition's own pods.
std::optional<plan::Blocked> eviction_block(const Condition& condition);

/// The verdict of a health report, from which all its formats and its exit status follow.
class HealthVerdict {
 public:
  explicit HealthVerdict(const Conditions& conditions);

  [[nodiscard]] Grade grade() const { return grade_; }
  [[nodiscard]] report::Health health() const;
  /// Whether cron sends a mail.
  [[nodiscard]] bool needs_attention() const { return grade_ > Grade::Unseen; }

 private:
  Grade grade_ = Grade::Assumed;
};

/// The condition as a health report lists it.
Finding finding_of(const Condition& condition);

}  // namespace ballast::judge
