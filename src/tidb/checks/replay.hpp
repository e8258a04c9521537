// SPDX-License-Identifier: BSD-2-Clause
// The independent replay of a plan.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "plan/replay.hpp"
#include "tidb/simulation/input.hpp"
#include "tidb/simulation/pd/assessment.hpp"

namespace ballast::tidb {

/// Applies the steps one by one to what runs, apart from the search, and holds every state against
/// the rules: pods come upwards and leave downwards one at a time, PD keeps a healthy majority and
/// TiKV more Up stores than copies (unless unsafe plans are allowed), a set is empty before it is
/// deleted, and a plan that is not blocked ends in the wished state. The first rule that breaks,
/// with its step; and the weakest moments.
plan::ReplayReport replay(const Input& input, const Outcome& outcome);

/// What there is once the first `count` lines of the outcome are done and every wait has ended
/// well: an input to plan on like any other, with the same wish. Blocked and deferred lines leave
/// nothing. Instances of groups whose name was not known get one. `count` may be more than there
/// are.
Input after_steps(const Input& input, const Outcome& outcome, std::size_t count);

/// How few healthy PD members, Up stores and Ready TiDB pods are left while steps run. Only a
/// wait for a restarted pod makes anything healthy.
class Peers {
 public:
  Peers(const Input& input, const Outcome& outcome);

  void apply(const Line& step);
  /// Of the components from which the steps take away.
  [[nodiscard]] std::vector<plan::Margin> margins() const;

 private:
  /// Those of one component.
  struct Side {
    std::set<std::string> all;
    std::set<std::string> well;
    std::int64_t unnamed = 0;  // well ones that nothing tells apart
    std::int64_t away = 0;     // well ones that restart in this phase
    std::string comes;         // once the newest step is over
    bool is_touched = false;
    std::set<std::string> independent_sets;  // each of them may restart a pod at any time

    [[nodiscard]] std::int64_t left() const;
    [[nodiscard]] std::int64_t total() const;
    void add(const std::string& name, bool is_well);
    void remove(const std::string& name);
    void restart(const std::string& name);
    void empty();
    void settle();
  };

  Side& of(Component c) { return sides_[index_of(c)]; }
  void create(Component c, const Line& step);
  [[nodiscard]] std::int64_t required(Component c) const;

  const Input& input_;
  std::int64_t voters_;  ///< the fewest that a Region has
  PerComponent<Side> sides_;
  const Line* before_ = nullptr;
};

/// What runs, held against rules as steps are applied to it. After the first rule that breaks
/// nothing more is told: the states are then not those of the plan.
class Rules : public plan::StateOf<Line> {
 public:
  Rules(const Input& input, const Outcome& outcome) : input_(input), peers_(input, outcome) {}

  std::optional<plan::Problem> apply(const Line& step) final;
  [[nodiscard]] std::optional<plan::Problem> ending() const final;
  [[nodiscard]] std::vector<plan::Margin> margins() const final { return peers_.margins(); }

 protected:
  virtual void take(const Line& step) = 0;
  /// The rule that the end breaks; empty: none.
  [[nodiscard]] virtual std::string end() const = 0;

  void breaks(std::string rule) { broken_ = std::move(rule); }
  /// Waits that are taken as ending well may heal more than the replay can see.
  [[nodiscard]] bool safe() const {
    return !input_.options.allow_unsafe && !input_.options.assume_healthy;
  }

  void require_majority(std::int64_t healthy, std::int64_t members) {
    if (safe() && members > 0 && healthy < members / 2 + 1) breaks("PD loses its majority");
  }
  void require_stores(std::int64_t up) {
    if (safe() && up < input_.max_replicas && !needs_unseen_peers(input_, Component::Tikv))
      breaks("TiKV has fewer stores than replicas per Region");
  }
  static bool is_member(Component c) { return row_of(c).is_member(); }
  static bool holds_regions(Component c) { return row_of(c).holds_regions(); }

  const Input& input_;

 private:
  Peers peers_;
  std::string broken_;
};

/// Of StatefulSets: operator 1.x.
std::unique_ptr<Rules> set_rules(const Input& input, const Outcome& outcome);
/// Of groups of instances without ordinals (profile v2): one instance of a group moves in a phase,
/// no more than the wished number and the surge exist, and phases never go back.
std::unique_ptr<Rules> group_rules(const Input& input, const Outcome& outcome);

}  // namespace ballast::tidb
