// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/optimizer/annealing.hpp"

#include <algorithm>
#include <array>
#include <cassert>
#include <cmath>
#include <numeric>
#include <optional>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/random.hpp"
#include "ganeti/balance/candidates.hpp"
#include "ganeti/model/placement_rules.hpp"
#include "ganeti/optimizer/effort.hpp"
#include "ganeti/optimizer/harm_order.hpp"
#include "ganeti/optimizer/improve.hpp"
#include "ganeti/optimizer/occupancy.hpp"

namespace ballast::ganeti {
namespace {

/// A restart is the last resort of a repair.
constexpr double kPointsOfInterruption = 1000;
/// The printed score is wanted at any price that the budget allows, so the time only breaks ties.
constexpr double kPriceShareForScore = 0.02;

constexpr double kHottest = 10;
constexpr double kFinalTemperature = 0.1;
/// The steps of a rebalance cost more, so its search needs more heat to get past them.
constexpr double kHeatOfBalancing = 2;
/// The points of a violation rise from the first value to the last. The third ranks the states.
constexpr double kFirstFaultPoints = 3;
constexpr double kLastFaultPoints = 1e4;
constexpr double kRankedFaultPoints = 1e7;
/// From this progress on, the amount of a violation weighs no more than its price.
constexpr double kProgressOfPricing = 0.9;
/// A fuller peak without a repair counts as a violation, below all goals.
constexpr double kFullerFault = 0.01;
/// The toll on the whole budget starts at this share of the aim, and falls to a fraction of that.
constexpr double kFirstToll = 0.1;
constexpr double kLastTollFraction = 0.03;

constexpr std::int64_t kTrialsOfInstance = 700;
constexpr std::int64_t kStarts = 3;
constexpr std::int64_t kLeastTrials = 10'000;
constexpr std::int64_t kMostAnnealed = 24'000'000;  // by all starts together
constexpr std::size_t kMostForRestarts = 300;       // instances
constexpr std::int64_t kTrialsOfRound = 256;
constexpr int kRetries = 3;
/// If no start finds a plan that fits, so many more follow, each with this share of the last one's
/// time.
constexpr std::int64_t kShorterStarts = 3;
constexpr double kShorterShare = 0.7;
constexpr double kProgressOfRetry = 0.8;

/// What the parts of the energy weigh, in points.
struct EnergyWeights {
  double fault = kRankedFaultPoints;
  double excess = kPointsOfExcess;
  double toll = 0;
};

/// None: the instance stays.
using Choice = std::optional<Move>;

struct Mobile {
  InstanceId id;
  Placement home;
  MoveKinds kinds;
  std::array<Charge, kMoveKinds.size()> charges{};  ///< by row_index()
  std::array<bool, kMoveKinds.size()> is_allowed{};
  /// All others that a rule keeps on its primary node, by InstanceId.
  std::vector<InstanceId> companions{};
  Choice choice{};
  double price = 0;  ///< of the choice
  double toll = 0;   ///< the share of the budget that the choice takes

  [[nodiscard]] Placement at(const Choice& made) const { return made ? after(home, *made) : home; }
};

class Annealer {
 public:
  /// `ledger` is the part of the budget that the search may use.
  Annealer(const MoveProblem& problem, Pursuit pursuit, Ledger ledger, std::uint64_t seed);

  [[nodiscard]] double mean_relations() const { return occupancy_.mean_relations(); }
  /// The number of instances that the search starts its trials with.
  [[nodiscard]] std::size_t breadth() const { return starters_.size(); }

  /// Runs the schedule from `first_progress` to its end, and stays in the best state that it met.
  /// `report` gets the progress, and ends the run by returning false.
  void run(std::int64_t trials, double first_progress, const std::function<bool(double)>& report);

  [[nodiscard]] std::vector<MoveSequence> blocks() const;
  /// Takes these moves back, and rules out their kind for the instance.
  void ban(const std::vector<MoveSequence>& blocks);

 private:
  static constexpr std::size_t kNone = std::numeric_limits<std::size_t>::max();

  struct Change {
    std::size_t mobile;
    Choice choice;
    double price = 0;
    double toll = 0;
  };

  void add_mobile(InstanceId id);
  void choose_starters();
  [[nodiscard]] bool may_choose(const Mobile& mobile, Move move) const;
  [[nodiscard]] double aim() const;
  [[nodiscard]] bool is_needlessly_fuller() const;
  /// The default weights rank the states.
  [[nodiscard]] double energy(const EnergyWeights& weights = {}) const;

  void find_trouble();
  [[nodiscard]] std::size_t any_resident(NodeId node);
  [[nodiscard]] std::size_t any_mobile();
  [[nodiscard]] NodeId any_target();
  [[nodiscard]] Choice any_choice(const Mobile& mobile, NodeId target);
  [[nodiscard]] Choice choice_to_run_on(const Mobile& mobile, NodeId node);
  [[nodiscard]] Change change_of(std::size_t index, const Choice& choice) const;
  bool put_alone(std::size_t index, const Choice& choice);
  bool put(std::size_t index, const Choice& choice);
  bool propose();

  void book(const Mobile& mobile, const Choice& choice, double sign);
  bool make_changes(bool is_forced);
  void keep_changes();
  void undo_changes();
  void trial(double temperature, const EnergyWeights& weights, double& current);
  void return_to_best();
  void drop_needless();

  const MoveProblem& problem_;
  const Cluster& cluster_;
  Pursuit pursuit_;
  Ledger ledger_;
  bool is_limited_;
  Random random_;
  Occupancy occupancy_;
  double first_violations_ = occupancy_.violations();
  double first_preferences_ = occupancy_.preference_points();
  std::vector<NodeId> targets_;
  std::vector<Mobile> mobiles_;
  std::vector<std::size_t> mobile_of_;               ///< by InstanceId
  std::vector<std::vector<std::size_t>> residents_;  ///< by NodeId, at the start
  std::vector<std::size_t> moved_;                   ///< may also list some that have returned
  std::vector<std::size_t> starters_;
  std::vector<std::size_t> misplaced_;
  std::vector<NodeId> troubled_;  ///< the nodes under most pressure

  /// The printed score, and its numbers for the instances and the nodes.
  std::optional<EndState> score_;
  std::vector<std::size_t> scored_as_;
  std::vector<std::int32_t> node_scored_as_;

  std::vector<Change> changes_;  ///< of this trial
  double price_ = 0;
  double toll_ = 0;
  double price_change_ = 0;
  double toll_change_ = 0;

  double least_ = 0;
  std::vector<Choice> best_;
  std::vector<std::size_t> unsaved_;  ///< may differ from `best_`
};

Annealer::Annealer(const MoveProblem& problem, Pursuit pursuit, Ledger ledger, std::uint64_t seed)
    : problem_(problem),
      cluster_(problem.cluster),
      pursuit_(pursuit),
      ledger_(std::move(ledger)),
      is_limited_(problem.budget.limits_sum()),
      random_(seed),
      occupancy_(problem, problem.start),
      targets_(target_nodes(cluster_, problem.part)),
      mobile_of_(cluster_.instances.size(), kNone),
      residents_(cluster_.nodes.size()) {
  if (pursuit == Pursuit::Score) {
    score_.emplace(cluster_, problem.start, problem.part, problem.options);
    scored_as_.assign(cluster_.instances.size(), kNone);
    for (std::size_t i = 0; i < score_->count(); ++i) scored_as_[score_->instance(i).index()] = i;
    node_scored_as_.resize(cluster_.nodes.size());
    for (std::size_t n = 0; n < score_->node_count(); ++n)
      node_scored_as_[score_->node(n).index()] = static_cast<std::int32_t>(n);
  }
  for (const InstanceId id : problem.part.instances) add_mobile(id);
  std::erase_if(targets_, [&](NodeId node) { return cluster_[node].takes_nothing; });
  best_.resize(mobiles_.size());
  choose_starters();
}

// In a large group, a repair concerns few instances. Others move only to make room for these, as
// later links of a chain.
void Annealer::choose_starters() {
  const bool is_narrow =
      pursuit_ == Pursuit::Nothing && problem_.part.instances.size() > kMostForRestarts;
  const auto is_violating = [&](NodeId node) {
    return !node.is_none() && occupancy_.is_violating(node);
  };
  for (std::size_t index = 0; index < mobiles_.size(); ++index) {
    const Mobile& mobile = mobiles_[index];
    if (!is_narrow || is_violating(mobile.home.primary) || is_violating(mobile.home.secondary) ||
        occupancy_.is_misplaced(mobile.id))
      starters_.push_back(index);
  }
}

void Annealer::add_mobile(InstanceId id) {
  const Instance& instance = cluster_[id];
  const Placement& home = problem_.start[id];
  // A text snapshot can name a secondary for any template, but EndState has one only for DRBD.
  const bool is_whole = home.secondary.is_none()
                            ? !has_secondary(instance.disk_template)
                            : has_secondary(instance.disk_template) &&
                                  home.secondary != home.primary &&
                                  cluster_[home.secondary].group == cluster_[home.primary].group;
  if (!is_whole || !is_considered(cluster_, problem_.start, problem_.options, id) ||
      instance.is_kept || (cluster_.has_storage && instance.is_unit_unknown) ||
      (score_ && scored_as_[id.index()] == kNone))
    return;

  Mobile mobile{id, home, move_kinds(cluster_, problem_.start, problem_.options, id)};
  const bool may_interrupt = cluster_[home.primary].is_offline ||
                             n1_shortfall(cluster_[home.primary], problem_.start[home.primary]) > 0;
  const auto allow = [&](MoveKind kind) {
    const bool interrupts = cannot_migrate(instance) && kind != MoveKind::ReplaceSecondary;
    mobile.charges[row_index(kind)] = problem_.budget.charge_of(id, kind, home);
    mobile.is_allowed[row_index(kind)] =
        !is_unsafe_copy(cluster_, id, kind, home) &&
        (!interrupts || (may_interrupt && kind != MoveKind::ReplacePrimary));
  };
  if (mobile.kinds.failover) allow(MoveKind::Failover);
  std::ranges::for_each(mobile.kinds.per_target(), allow);
  if (!contains(mobile.is_allowed, true)) return;

  if (!instance.rules.empty()) mobile.companions = companions_of(cluster_, problem_.start, id);
  std::erase(mobile.companions, id);
  mobile_of_[id.index()] = mobiles_.size();
  for (const NodeId node : {home.primary, home.secondary}) {
    if (!node.is_none()) residents_[node.index()].push_back(mobiles_.size());
  }
  mobiles_.push_back(std::move(mobile));
}

// The checks that Occupancy does not make.
bool Annealer::may_choose(const Mobile& mobile, Move move) const {
  const Placement& home = mobile.home;
  if (!mobile.is_allowed[row_index(move.kind)]) return false;
  if (move.kind != MoveKind::Failover &&
      (move.target == home.primary || move.target == home.secondary))
    return false;

  const Placement to = after(home, move);
  const bool passes_through = move.kind == MoveKind::ReplacePrimary;
  if (passes_through && !mobile.choice && !occupancy_.can_run_on_secondary(mobile.id)) return false;
  if (passes_through && check_migration(cluster_, home.primary, home.secondary)) return false;
  if (to.primary != home.primary &&
      check_migration(cluster_, passes_through ? home.secondary : home.primary, to.primary))
    return false;
  if (cluster_.rules.empty()) return true;

  const Instance& instance = cluster_[mobile.id];
  return !check_pins(cluster_, {mobile.id, &instance, home, to}) &&
         (move.target.is_none() || !check_units(cluster_, instance, move.target));
}

double Annealer::aim() const {
  if (pursuit_ == Pursuit::Congestion) return occupancy_.points();
  const double score = score_ ? score_->score() : 0;
  return kPointsOfScore * as_double(std::ssize(targets_)) * score + occupancy_.penalty_points();
}

bool Annealer::is_needlessly_fuller() const {
  return pursuit_ == Pursuit::Congestion && occupancy_.is_above_first_peak() &&
         occupancy_.violations() > first_violations_ - kFullerFault &&
         occupancy_.preference_points() > first_preferences_ - kRoundingOfPoints;
}

double Annealer::energy(const EnergyWeights& weights) const {
  const double faults = occupancy_.violations() + (is_needlessly_fuller() ? kFullerFault : 0);
  return aim() + price_ + price_change_ + weights.toll * (toll_ + toll_change_) +
         weights.fault * faults + weights.excess * occupancy_.excess();
}

// Proposals.

// In a large group, few nodes and instances matter, and chance alone would rarely meet them.
void Annealer::find_trouble() {
  troubled_ = target_nodes(cluster_, problem_.part);
  const auto last = troubled_.begin() +
                    std::min<std::ptrdiff_t>(std::ssize(troubled_), 2 + std::ssize(troubled_) / 50);
  std::partial_sort(troubled_.begin(), last, troubled_.end(), [&](NodeId a, NodeId b) {
    return std::pair(occupancy_.pressure(a), a) > std::pair(occupancy_.pressure(b), b);
  });
  troubled_.erase(last, troubled_.end());

  misplaced_.clear();
  moved_.clear();
  for (std::size_t i = 0; i < mobiles_.size(); ++i) {
    if (occupancy_.is_misplaced(mobiles_[i].id)) misplaced_.push_back(i);
    if (mobiles_[i].choice) moved_.push_back(i);
  }
}

std::size_t Annealer::any_resident(NodeId node) {
  const std::vector<std::size_t>& residents = residents_[node.index()];
  if (residents.empty()) return random_.index(mobiles_.size());
  return residents[random_.index(residents.size())];
}

std::size_t Annealer::any_mobile() {
  const std::size_t dice = random_.index(100);
  if (dice < 20 && !moved_.empty()) return moved_[random_.index(moved_.size())];
  if (dice < 30 && !misplaced_.empty()) return misplaced_[random_.index(misplaced_.size())];
  if (dice >= 85) return any_resident(troubled_[random_.index(troubled_.size())]);
  return starters_[random_.index(starters_.size())];
}

NodeId Annealer::any_target() {
  const NodeId first = targets_[random_.index(targets_.size())];
  const NodeId second = targets_[random_.index(targets_.size())];
  const bool prefers_empty = random_.index(2) == 0;
  return prefers_empty && occupancy_.pressure(second) < occupancy_.pressure(first) ? second : first;
}

// A migration is the cheapest move, so it is tried most often.
Choice Annealer::any_choice(const Mobile& mobile, NodeId target) {
  const std::span<const MoveKind> kinds = mobile.kinds.per_target();
  const std::size_t dice = random_.index(100);
  if (mobile.choice && dice < 35) return std::nullopt;
  if (kinds.empty() || (mobile.kinds.failover && dice < 45)) return Move{MoveKind::Failover, {}};

  const bool keeps_target = dice >= 85 && mobile.choice && !mobile.choice->target.is_none();
  return Move{kinds[random_.index(kinds.size())], keeps_target ? mobile.choice->target : target};
}

Choice Annealer::choice_to_run_on(const Mobile& mobile, NodeId node) {
  if (node == mobile.home.primary) return std::nullopt;
  if (node == mobile.home.secondary) return Move{MoveKind::Failover, {}};
  if (mobile.home.secondary.is_none()) return Move{MoveKind::FailoverToAny, node};
  return Move{random_.index(2) == 0 ? MoveKind::ReplaceAndFailover : MoveKind::ReplacePrimary,
              node};
}

Annealer::Change Annealer::change_of(std::size_t index, const Choice& choice) const {
  if (!choice) return {index, choice};
  const Mobile& mobile = mobiles_[index];
  const Charge& charge = mobile.charges[row_index(choice->kind)];
  double price = points_of(charge) * (score_ ? kPriceShareForScore : 1);
  if (pursuit_ == Pursuit::Congestion) price += kPointsOfBalancingStep;
  if (cannot_migrate(cluster_[mobile.id]) && choice->kind != MoveKind::ReplaceSecondary)
    price += kPointsOfInterruption;
  return {index, choice, price, problem_.budget.left().share_of(charge, mobile.home, *choice)};
}

bool Annealer::put_alone(std::size_t index, const Choice& choice) {
  const Mobile& mobile = mobiles_[index];
  if (choice == mobile.choice || contains(changes_, index, &Change::mobile) ||
      (choice && !may_choose(mobile, *choice)))
    return false;
  changes_.push_back(change_of(index, choice));
  return changes_.back().toll <= 1;
}

bool Annealer::put(std::size_t index, const Choice& choice) {
  if (!put_alone(index, choice)) return false;
  const Mobile& mobile = mobiles_[index];
  const NodeId host = mobile.at(choice).primary;
  if (host == mobile.at(mobile.choice).primary) return true;

  return std::ranges::all_of(mobile.companions, [&](InstanceId id) {
    const std::size_t other = mobile_of_[id.index()];
    return other != kNone && put_alone(other, choice_to_run_on(mobiles_[other], host));
  });
}

// One change, or a chain of them: the next instance makes room for the last one, or takes over what
// that one did.
bool Annealer::propose() {
  changes_.clear();
  std::size_t index = any_mobile();
  NodeId target = any_target();
  for (;;) {
    const Mobile& mobile = mobiles_[index];
    const Choice choice = any_choice(mobile, target);
    if (!put(index, choice)) return false;
    if (random_.index(100) < 55) return true;

    const Placement from = mobile.at(mobile.choice);
    const Placement to = mobile.at(choice);
    const bool by_primary =
        to.secondary.is_none() || (from.primary != to.primary && random_.index(3) > 0);
    const std::size_t dice = random_.index(100);
    if (dice < 20 && !moved_.empty()) {
      index = moved_[random_.index(moved_.size())];
    } else {
      index = any_resident(by_primary ? to.primary : to.secondary);
    }
    target = by_primary ? from.primary : from.secondary;
    if (random_.index(3) == 0 || cluster_[target].is_offline || cluster_[target].takes_nothing)
      target = any_target();
  }
}

// Trials.

void Annealer::book(const Mobile& mobile, const Choice& choice, double sign) {
  if (is_limited_ && choice)
    ledger_.book(mobile.charges[row_index(choice->kind)], mobile.home, *choice, sign);
}

/// Returns whether the new state is allowed. Either way, the changes must then be kept or undone.
bool Annealer::make_changes(bool is_forced) {
  bool is_covered = true;
  for (const Change& change : changes_)
    book(mobiles_[change.mobile], mobiles_[change.mobile].choice, -1);
  for (const Change& change : changes_) {
    const Mobile& mobile = mobiles_[change.mobile];
    if (is_limited_ && change.choice) {
      const Charge& charge = mobile.charges[row_index(change.choice->kind)];
      is_covered = is_covered && ledger_.share_of(charge, mobile.home, *change.choice) <= 1;
    }
    book(mobile, change.choice, 1);
  }
  if (!is_covered && !is_forced) return false;

  for (const Change& change : changes_) {
    const Mobile& mobile = mobiles_[change.mobile];
    occupancy_.place(mobile.id, mobile.at(change.choice));
    price_change_ += change.price - mobile.price;
    toll_change_ += change.toll - mobile.toll;
  }
  if (!occupancy_.keeps_limits() && !is_forced) return false;

  for (const Change& change : std::span(changes_).first(score_ ? changes_.size() : 0)) {
    const Mobile& mobile = mobiles_[change.mobile];
    const Placement at = mobile.at(change.choice);
    score_->place(scored_as_[mobile.id.index()],
                  {node_scored_as_[at.primary.index()],
                   at.secondary.is_none() ? -1 : node_scored_as_[at.secondary.index()]});
  }
  return true;
}

void Annealer::keep_changes() {
  occupancy_.keep();
  if (score_) score_->keep();
  price_ += std::exchange(price_change_, 0);
  toll_ += std::exchange(toll_change_, 0);
  for (const Change& change : changes_) {
    Mobile& mobile = mobiles_[change.mobile];
    if (!mobile.choice) moved_.push_back(change.mobile);
    mobile.choice = change.choice;
    mobile.price = change.price;
    mobile.toll = change.toll;
    unsaved_.push_back(change.mobile);
  }
  if (unsaved_.size() > 2 * mobiles_.size()) {
    unsaved_.resize(mobiles_.size());
    std::iota(unsaved_.begin(), unsaved_.end(), std::size_t{0});
  }

  const double now = energy();
  if (now >= least_ - kRoundingOfPoints || !occupancy_.keeps_limits()) return;
  least_ = now;
  for (const std::size_t index : unsaved_) best_[index] = mobiles_[index].choice;
  unsaved_.clear();
}

void Annealer::undo_changes() {
  occupancy_.take_back();
  if (score_) score_->take_back();
  price_change_ = toll_change_ = 0;
  for (const Change& change : changes_) {
    book(mobiles_[change.mobile], change.choice, -1);
    book(mobiles_[change.mobile], mobiles_[change.mobile].choice, 1);
  }
}

void Annealer::trial(double temperature, const EnergyWeights& weights, double& current) {
  if (!propose()) return;
  if (make_changes(false)) {
    const double next = energy(weights);
    const double rise = (next - current) / temperature;
    if (next - current < kRoundingOfPoints || (rise < 20 && random_.unit() < std::exp(-rise))) {
      current = next;
      return keep_changes();
    }
  }
  undo_changes();
}

void Annealer::return_to_best() {
  changes_.clear();
  for (std::size_t index = 0; index < mobiles_.size(); ++index) {
    if (mobiles_[index].choice != best_[index]) changes_.push_back(change_of(index, best_[index]));
  }
  make_changes(true);
  keep_changes();
}

// Even at the last temperature, a large group has a few moves that gain nothing.
void Annealer::drop_needless() {
  for (std::size_t index = 0; index < mobiles_.size(); ++index) {
    changes_.clear();
    if (!put(index, std::nullopt)) continue;
    const double before = energy();
    if (make_changes(false) && energy() < before - kRoundingOfPoints) {
      keep_changes();
    } else {
      undo_changes();
    }
  }
}

void Annealer::run(std::int64_t trials, double first_progress,
                   const std::function<bool(double)>& report) {
  if (starters_.empty() || targets_.empty()) return;
  least_ = occupancy_.keeps_limits() ? energy() : std::numeric_limits<double>::max();
  best_ = mapped(mobiles_, &Mobile::choice);
  const double hottest = kHottest * (pursuit_ == Pursuit::Congestion ? kHeatOfBalancing : 1);
  const double first_toll = is_limited_ ? kFirstToll * std::abs(aim()) : 0;
  const std::int64_t between_looks =
      std::max<std::int64_t>(4 * kTrialsOfRound, 2 * std::ssize(mobiles_));

  for (std::int64_t done = 0, next_look = 0; done < trials; done += kTrialsOfRound) {
    const double share = as_double(done) / as_double(trials);
    if (done >= next_look) {
      if (!report(share)) break;
      find_trouble();
      next_look = done + between_looks;
    }

    const double progress = std::lerp(first_progress, 1.0, share);
    const double temperature = hottest * std::pow(kFinalTemperature / kHottest, progress);
    const double fault_points =
        kFirstFaultPoints * std::pow(kLastFaultPoints / kFirstFaultPoints, progress);
    const EnergyWeights weights{
        .fault = fault_points,
        .excess = progress < kProgressOfPricing ? kExcessFactor * fault_points : kPointsOfExcess,
        .toll = first_toll * std::pow(kLastTollFraction, progress)};
    double current = energy(weights);
    for (std::int64_t k = 0; k < kTrialsOfRound; ++k) trial(temperature, weights, current);
  }
  return_to_best();
  drop_needless();
}

std::vector<MoveSequence> Annealer::blocks() const {
  std::vector<MoveSequence> blocks;
  for (const Mobile& mobile : mobiles_) {
    if (!mobile.choice) continue;
    MoveSequence block{{mobile.id, *mobile.choice}};
    if (!mobile.companions.empty() && mobile.at(mobile.choice).primary != mobile.home.primary) {
      // The first of the companions brings the others.
      if (mobile.companions.front() < mobile.id) continue;
      for (const InstanceId id : mobile.companions) {
        const Choice& choice = mobiles_[mobile_of_[id.index()]].choice;
        assert(choice);
        block.push_back({id, choice.value_or(Move())});
      }
      for (std::size_t i = 0; i < block.size(); ++i)
        block[i].move.joined = static_cast<std::int32_t>(block.size() - i);
    }
    blocks.push_back(std::move(block));
  }
  return blocks;
}

void Annealer::ban(const std::vector<MoveSequence>& blocks) {
  changes_.clear();
  for (const MoveSequence& block : blocks) {
    for (const auto& [id, move] : block) {
      mobiles_[mobile_of_[id.index()]].is_allowed[row_index(move.kind)] = false;
      changes_.push_back({mobile_of_[id.index()], std::nullopt});
    }
  }
  make_changes(true);
  keep_changes();
}

/// The runs of the Annealer for one problem.
class AnnealingStarts {
 public:
  AnnealingStarts(const MoveProblem& problem, Pursuit pursuit, const SearchControl& control,
                  const Propose& propose)
      : problem_(problem), pursuit_(pursuit), control_(control), propose_(propose) {}

  void run() {
    std::int64_t starts = is_small() ? kStarts : 1;
    const bool has_window = problem_.budget.limits_effort() && problem_.budget.window().seconds;
    if (has_window) starts += kStarts - 1;

    SearchProgress& progress = control_.progress;
    const double end = std::lerp(progress.done, 1.0, 0.7);
    for (std::int64_t start = 0; start < starts && !control_.is_over(); ++start) {
      const double share = 1 / as_double(starts - start);
      const double now = control_.clock();
      run_start(control_.options.seed * 1000 + static_cast<std::uint64_t>(start), starts,
                std::lerp(progress.done, end, share), now + (control_.until - now) * share);
    }

    // What is left of a plan that had to be cut is often worse than the plan for a shorter window.
    for (std::int64_t start = starts; has_window && start < starts + kShorterStarts; ++start) {
      if (has_whole_plan_ || control_.is_over()) break;
      time_share_ *= kShorterShare;
      run_start(control_.options.seed * 1000 + static_cast<std::uint64_t>(start), starts,
                progress.done, control_.until);
    }
  }

 private:
  [[nodiscard]] bool is_small() const { return problem_.part.instances.size() <= kMostForRestarts; }

  [[nodiscard]] std::int64_t trials_of(const Annealer& annealer, std::int64_t starts) const {
    std::size_t instances = problem_.part.instances.size();
    if (pursuit_ == Pursuit::Nothing && !is_small()) instances = annealer.breadth();

    // A large group gains more from one long run than from several short ones.
    std::int64_t trials = kTrialsOfInstance * static_cast<std::int64_t>(instances);
    if (!is_small()) trials = std::min(trials * kStarts, kMostAnnealed) / starts;
    trials = control_.options.trials > 0 ? control_.options.trials : std::max(trials, kLeastTrials);
    // A trial takes longer if an instance is tied to hundreds of others.
    return std::llround(as_double(trials) / (1 + annealer.mean_relations() / 100));
  }

  void run_start(std::uint64_t seed, std::int64_t starts, double done_after, double until) {
    Ledger ledger = problem_.budget.left();
    ledger.transfer_seconds *= time_share_;
    for (double& seconds : ledger.seconds) seconds *= time_share_;
    Annealer annealer(problem_, pursuit_, std::move(ledger), seed);
    const std::int64_t trials = trials_of(annealer, starts);

    SearchProgress& progress = control_.progress;
    const double done_before = progress.done;
    annealer.run(trials, 0, [&](double share) {
      progress.done = std::lerp(done_before, done_after, share);
      if (progress.show) progress.show(progress.done);
      return control_.clock() < until;
    });

    for (int retry = 0;; ++retry) {
      const HarmlessOrder order = harmless_order(order_task(problem_), annealer.blocks());
      const bool fits = offer(order.steps, retry == 0);
      has_whole_plan_ |= fits && retry == 0 && order.stuck.empty();
      if (order.stuck.empty() || retry == kRetries || control_.clock() >= until) return;
      annealer.ban(order.stuck);
      annealer.run(trials / 10, kProgressOfRetry, [&](double) { return control_.clock() < until; });
    }
  }

  /// Returns whether all steps fit the budget.
  bool offer(const Steps& steps, bool adapts) {
    OrderTask task = order_task(problem_);
    task.may_make = harmless_moves(task);
    const Window& window = problem_.budget.window();
    BalanceResult plan{steps, {}};
    order_for_time(task, window.rate_mib, plan);

    const bool fits = problem_.budget.allows(plan.steps);
    if (adapts && window.seconds) {
      const double ratio = as_double(*window.seconds) /
                           as_double(1 + seconds_of(problem_.cluster, plan.steps, window));
      time_share_ = std::min(1.0, time_share_ * (fits ? 1.05 : std::clamp(ratio, 0.5, 0.92)));
    }
    if (!fits) {
      plan = fitting_steps(problem_, plan.steps, task.may_make);
      cut(task.cluster, task.start, task.part, task.options,
          steps_within(task, plan.steps, Harm::None), plan);
    }
    propose_(plan);
    return fits;
  }

  const MoveProblem& problem_;
  Pursuit pursuit_;
  const SearchControl& control_;
  const Propose& propose_;
  double time_share_ = 1;        ///< of the ledger's time that the next start may use
  bool has_whole_plan_ = false;  ///< A start has found moves that all have an order, and fit.
};

}  // namespace

void anneal(const MoveProblem& problem, Pursuit pursuit, const SearchControl& control,
            const Propose& propose) {
  if (problem.options.max_length != 0) AnnealingStarts(problem, pursuit, control, propose).run();
}

}  // namespace ballast::ganeti
