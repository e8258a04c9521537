// SPDX-License-Identifier: BSD-2-Clause
// The fast search for the best step.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "ganeti/balance/balance.hpp"
#include "ganeti/balance/chords.hpp"
#include "ganeti/balance/gain_cache.hpp"
#include "ganeti/balance/sources.hpp"
#include "ganeti/score/running.hpp"
#include "ganeti/score/tied_totals.hpp"

namespace ballast::ganeti::fast {

// Ties between moves that only replace a secondary.
//
// If disks count as whole spindles, thousands of such moves change the same values in the same way,
// only on different nodes. Their scores differ by rounding alone, so no screen separates them. One
// of them yields the lowest score that any of them can have. Once a move has reached that score,
// the later ones need not be scored (docs/internals/screens.md, section 6).

/// For one thread. Instances are given by their index among the movable ones, and targets by their
/// position.
class SecondaryTies {
 public:
  /// One bit for each known tie.
  using Set = std::uint8_t;
  struct Inputs {
    const Cluster& cluster;
    const State& state;
    const Layout& layout;
    const Arrays& arrays;
    const SourceReader& reader;
    const ScoreSheet& sheet;
    std::span<const Movable> movable;
    std::span<const SourcePlace> places;
  };

  /// Valid for one step.
  explicit SecondaryTies(const Inputs& inputs);

  /// Records the tie that this move belongs to, if there is one.
  void learn(std::size_t index, std::size_t target, const MoveEffect& effect);
  /// The ties that the instance takes part in, and in which no score is below `score`. If
  /// `wins_draw`, no score may be equal either.
  [[nodiscard]] Set lost(std::size_t index, double score, bool wins_draw);
  /// Whether the move belongs to one of these ties, which the instance takes part in.
  [[nodiscard]] bool contains(Set ties, std::size_t index, std::size_t target) const {
    return (ties & by_target_[target]) != 0 &&
           has_same_counts(ties & by_target_[target], index, target);
  }

 private:
  struct Tie {
    const Amounts* amounts;
    std::size_t secondary;  ///< position
    double count_change;
    double least_score;
  };

  [[nodiscard]] Set ties_of(std::size_t index);
  [[nodiscard]] bool has_same_counts(Set ties, std::size_t index, std::size_t target) const;
  [[nodiscard]] bool is_calm(std::size_t position) const;
  [[nodiscard]] bool are_alike(const Amounts& amounts, std::size_t a, std::size_t b) const;
  [[nodiscard]] bool changes_only_disks(std::size_t index) const;
  [[nodiscard]] bool keeps_reserve(std::size_t index, std::size_t target) const;
  [[nodiscard]] double count_change(std::size_t index, std::size_t target) const;
  [[nodiscard]] const Amounts& class_amounts(std::size_t index) const {
    return in_.layout.classes[static_cast<std::size_t>(in_.places[index].amounts)];
  }

  Inputs in_;
  TiedTotals totals_;
  std::vector<Tie> ties_;
  std::vector<Set> by_target_;
  std::optional<std::pair<std::size_t, Set>> last_;  ///< the last answer of ties_of()
};

// Chooses between the two screens by the work that they have done. Both lead to the same plan.

/// The ski-rental rule: it changes to the other screen once staying has cost more than changing.
/// Costs are estimated nanoseconds, derived from counts and not from a clock.
class ScreenChoice {
 public:
  /// `cache_step` is a first estimate of one step with the gain cache, and `change` is the cost of
  /// filling the cache.
  ScreenChoice(Screen wanted, double cache_step, double change)
      : is_fixed_(wanted != Screen::Automatic),
        uses_cache_(wanted == Screen::GainCache),
        other_step_(cache_step),
        change_(change) {}

  [[nodiscard]] bool uses_cache() const { return uses_cache_; }

  void count_step(double cost) {
    if (is_fixed_) return;
    spent_ += cost;
    steps_ += 1;
    if (spent_ <= steps_ * other_step_) spent_ = steps_ = 0;
    if (spent_ - steps_ * other_step_ <= change_) return;
    other_step_ = spent_ / steps_;
    spent_ = steps_ = 0;
    uses_cache_ = !uses_cache_;
  }

 private:
  bool is_fixed_;
  bool uses_cache_;
  double other_step_;  ///< the last known cost of a step with the other screen
  double change_;
  double spent_ = 0;  ///< since this screen was last the cheaper one
  double steps_ = 0;
};

// The fast search for the best step: bounds leave few candidates, and these are decided by the
// model and the full sum.

/// The best candidate so far; `order` counts an instance's candidates in the reference's order.
struct Best {
  StepChoice choice;
  std::size_t order = 0;
  double score = 0;  ///< with the price of rules
};

/// Works on one state, which may change between the calls as `moved` reports.
class FastFinder final : public StepFinder {
 public:
  /// Precondition: is_ordinary.
  FastFinder(const Cluster& cluster, const State& state, const Part& part,
             const BalanceOptions& options, Screen screen);

  StepChoice best(double current, const MoveCheck& allows) override;
  void moved(InstanceId instance, const Placement& before) override;
  void get_ready_during(const std::function<void()>& task) override;

 private:
  class CacheExaminer;
  /// What the new secondary reserves for the new primary already: mostly nothing, and slow to look
  /// up.
  enum class Peers : std::uint8_t { Ignored, Counted };
  struct Candidate {
    double bound;
    MoveKind kind;
    NodeId target;
    std::size_t position;
  };
  /// Moves of one kind: of one instance, or of all instances of a block.
  struct Entry {
    double bound;
    MoveKind kind;
    std::size_t index;
    friend bool operator<(const Entry& a, const Entry& b) { return a.bound < b.bound; }
  };
  /// Neighbours among the movable, all of one box.
  struct alignas(kCacheLine) Block {
    std::size_t begin;
    std::size_t end;
    std::int32_t box;
    std::array<double, kKinds> least;  ///< of what the bounds say of its instances
  };
  /// What a member of the team needs besides.
  struct alignas(kCacheLine) Scratch {
    Best best;
    std::size_t work = 0;        ///< numbers looked at in this step, about
    std::size_t rejected = 0;    ///< candidates of this step that the model has rejected
    std::int64_t irregular = 0;  ///< this member's share of the count of irregular instances
    std::vector<Entry> open_blocks;
    std::vector<Candidate> candidates;
    std::vector<std::uint32_t> open_targets;
    std::size_t equals =
        0;  ///< candidates of this step that have proved no better than what there was
    std::optional<TiedTotals> tied;     ///< once they are many
    std::size_t equal_secondaries = 0;  ///< of the equals, those that only replace a secondary
    std::optional<SecondaryTies> ties;  ///< once these are many
    std::vector<double> source;
    std::vector<double> source_delta;
  };

  /// Instances of a member's blocks that are still to be looked at, lowest bound first. Who is
  /// done with its own takes those of others.
  struct alignas(kCacheLine) Queue {
    std::vector<Entry> instances;
    std::atomic<std::size_t> next = 0;
    std::atomic<bool> is_filled = false;
  };

  void make_blocks();
  void read_source(std::size_t index, Scratch& scratch);
  void read_deviations();
  /// Each returns its estimated cost in nanoseconds.
  double search_by_chords();
  double search_by_cache();
  void rebuild(double current);
  void follow();
  void set_block(Block& block) const;
  void note_work(std::size_t work);
  void get_ready();
  void follow_blocks(std::size_t member);
  void search();
  void fill_queue(std::size_t member);
  void find_blocks(std::size_t member);
  void open_block(const Entry& block, Queue& queue) const;
  void work_off(Queue& queue, Scratch& scratch);
  void lower_limit(double score);
  void try_first(const Entry& entry, Scratch& scratch);
  void search_entry(const Entry& entry, Scratch& scratch);
  void collect(const Entry& entry, Scratch& scratch) const;
  /// It points into `scratch`.
  CandidateJob job_of(std::size_t index, MoveKind kind, Scratch& scratch) const;
  [[nodiscard]] double candidate_bound(std::size_t index, MoveKind kind, std::size_t position,
                                       const CandidateJob& job) const;
  [[nodiscard]] double reserved_part(std::size_t index, MoveKind kind, std::size_t position,
                                     Peers peers, double& failing) const;
  [[nodiscard]] bool has_room(const Movable& movable, MoveKind kind, std::size_t position) const;
  /// Scores the move exactly unless it loses a tie; false only if the model rejects it.
  bool confirm(InstanceId instance, const Candidate& candidate, Scratch& scratch);
  void learn_tie(std::size_t index, std::size_t position, const MoveEffect& effect,
                 Scratch& scratch);
  /// The ties in which the instance cannot beat the best move with a target from `position` on.
  [[nodiscard]] SecondaryTies::Set lost_ties(std::size_t index, std::size_t position,
                                             Scratch& scratch) const;
  void search_irregular(double current, Best& best) const;
  void search_excess_targets(Scratch& scratch);
  [[nodiscard]] static std::size_t order_of(MoveKind kind, std::size_t position);

  const Cluster& cluster_;
  const State& state_;
  const BalanceOptions& options_;
  Team team_;
  Layout layout_;
  bool can_ignore_peers_ = is_more_reserve_worse(static_cast<double>(layout_.targets.size()));
  ScoreSheet sheet_;
  PlainFinder plain_;
  ArrayBuilder builder_;
  SourceReader reader_;
  std::vector<Movable> movable_;
  std::vector<SourcePlace> places_;
  std::vector<Block> blocks_;                 ///< dealt out to the members in turn
  std::vector<NodeId> moved_nodes_;           ///< that the arrays have not read yet
  std::vector<InstanceId> affected_;          ///< by moves on other nodes; not read yet
  std::vector<std::size_t> changed_targets_;  ///< to be bounded again
  std::vector<std::size_t> block_of_;         ///< movable -> block
  std::vector<std::size_t> changed_;          ///< movable instances to be read again
  bool is_stale_ = true;                      ///< the bounds are to be rebuilt
  std::size_t usual_work_ = 0;                ///< of the first steps after a rebuild
  std::size_t excess_work_ = 0;               ///< more than usual, since then
  std::vector<std::int32_t> movable_of_;      ///< InstanceId -> index into movable_, -1: none
  Bounds bounds_;
  std::optional<GainCache> cache_;  ///< while it is in use
  std::size_t cache_age_ = 0;       ///< in steps
  ScreenChoice screen_;
  std::vector<double> spread_;
  std::vector<double> factor_;
  std::vector<double> squeeze_;
  double plain_part_ = 0;
  double tolerance_ = 0;
  double current_ = 0;  ///< the score before the step that is sought
  MoveCheck allows_;    ///< in that step
  /// No candidate above this is the best. Members of the team lower it as they go: what they look
  /// at hangs on who was first, what they find does not.
  alignas(kCacheLine) std::atomic<double> limit_ = 0;
  std::vector<Queue> queues_;     ///< by member
  std::vector<Scratch> scratch_;  ///< by member
};

}  // namespace ballast::ganeti::fast
