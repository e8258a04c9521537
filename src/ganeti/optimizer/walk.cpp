// SPDX-License-Identifier: BSD-2-Clause
// Simulated annealing over target placements.
#include "ganeti/optimizer/walk.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "ganeti/optimizer/end_costs.hpp"

namespace ballast::ganeti {
namespace {

constexpr std::int64_t kTrialsBetweenLooks = 256;  // at the clock, and at the limits
constexpr double kColdest = 1.0 / 40;              // of the temperature at the beginning
constexpr double kSoftShare = 0.5;                 // of the walk: walls can be passed
constexpr int kHardnessSteps = 5;
constexpr double kSoftest = 0.1;
constexpr double kBlur = 20;  // usual instances out of place, at the beginning
// A change of a usual size pays so much of its toll, to begin with.
constexpr double kUsualToll = 0.3;
// Trials. Shorter ones have no time for tolls to settle, nor for a detour by a soft reserve.
constexpr std::int64_t kLongWalk = 40000;
constexpr std::int64_t kLooksBetweenExtremes = 16;
constexpr double kAbove = 4;              // what passing the most score costs
constexpr double kPolishShare = 1.0 / 4;  // of a walk's time, after it
constexpr double kFree = 1e-9;            // walls below this are rounding
constexpr double kAsMuch = 1e-12;         // so are differences of scores
constexpr double kWeightTravel = 60;      // how far the score's weight can move, as a logarithm

constexpr double kColdestIfShort = 1.0 / 6;
constexpr std::int64_t kLooksIfShort = 1200;
constexpr double kScoreHeatIfShort = 0.3;  // in points of the score, divided by the number of nodes

std::int64_t trials_between_looks(const WalkOptions& options) {
  if (!options.is_short || options.score_weight <= 0) return kTrialsBetweenLooks;
  return std::clamp<std::int64_t>(options.trials / kLooksIfShort, 16, kTrialsBetweenLooks);
}

double cooling(const WalkOptions& options, double progress) {
  return std::pow(options.is_short ? kColdestIfShort : kColdest, progress);
}

double eighth_power(double x) { return (x * x * x * x) * (x * x * x * x); }

}  // namespace

Walk::Walk(EndState& ends, const WalkOptions& options, std::uint64_t seed)
    : ends_(ends),
      options_(options),
      rnd_(seed),
      steps_(options.most.steps),
      mib_(options.most.mib),
      best_worth_(kNothing),
      known_(ends.count()),
      place_in_displaced_(ends.count(), -1),
      place_in_primaries_(ends.count(), -1),
      place_in_secondaries_(ends.count(), -1),
      primaries_(ends.node_count()),
      secondaries_(ends.node_count()) {
  for (std::size_t i = 0; i < ends.count(); ++i) {
    best_.push_back(ends.spot(i));
    note(i);
  }
  record();
  usual_change_ = usual_change();
}

void Walk::begin(const Clock& clock) {
  for (std::size_t i = 0; i < ends_.count(); ++i) {
    if (ends_.spot(i) == known_[i]) continue;
    note(i);
    unsaved_.push_back(i);
  }
  return_to_limits(clock);
  for (const std::size_t i : displaced_) occupy(i, known_[i], 1);
  record();
}

// What costs least by going home does, until the limits hold.
void Walk::return_to_limits(const Clock& clock) {
  while (!is_within() && !displaced_.empty()) {
    std::size_t best = displaced_.front();
    double least = kNothing;
    const bool is_over = clock() >= options_.until;
    for (const std::size_t i : displaced_) {
      if (is_over) break;
      ends_.place(i, ends_.home(i));
      const double value = ends_.score() + ends_.walls();
      if (value < least) {
        least = value;
        best = i;
      }
      ends_.take_back();
    }
    ends_.place(best, ends_.home(best));
    ends_.keep();
    note(best);
    unsaved_.push_back(best);
  }
}

void Walk::occupy(std::size_t i, const Spot& spot, double sign) {
  const Spot& home = ends_.home(i);
  if (options_.node_seconds.of({1, 1}) == 0 || spot == home) return;
  const double seconds = sign * options_.node_seconds.of(ends_.cost(i, spot));
  const auto if_new = [&](std::int32_t node) {
    return node == home.primary || node == home.secondary ? -1 : node;
  };
  for (const std::int32_t node :
       {home.primary, home.secondary, if_new(spot.primary), if_new(spot.secondary)}) {
    if (node < 0) continue;
    double& busy = busy_[static_cast<std::size_t>(node)];
    busy_powers_ += eighth_power(busy + seconds) - eighth_power(busy);
    busy += seconds;
  }
}

double Walk::priced(double score) const {
  // Unlike the maximum, the 8-norm falls when one of several equally busy nodes is relieved.
  if (score_weight_ > 0)
    return options_.prices.of(ends_.total()) +
           std::sqrt(std::sqrt(std::sqrt(std::max(0.0, busy_powers_))));
  return score + options_.prices.per_step * static_cast<double>(ends_.total().steps) +
         options_.prices.per_mib * static_cast<double>(ends_.total().mib);
}

double Walk::worth() const { return priced(ends_.score()); }

// In the end a plan must not score worse than the step-by-step one, whatever the prices.
double Walk::objective() const {
  const double score = ends_.blurred_score();
  if (score_weight_ > 0) {
    const double missed = std::max(0.0, score - options_.most_score);
    return priced(score) + score_weight_ * (score + missed + ends_.walls());
  }
  const double above = hardness_ == 1 ? std::max(0.0, score - options_.most_score) : 0;
  const Cost& used = ends_.total();
  return priced(score) + steps_.of(used.steps) + mib_.of(used.mib) + ends_.walls() + kAbove * above;
}

bool Walk::is_within() const {
  return ends_.total().steps <= options_.most.steps && ends_.total().mib <= options_.most.mib;
}

// Within the limits with what is proposed, or on the way back to them.
bool Walk::keeps_limits() const {
  Cost after = ends_.total();
  for (const auto& [i, spot] : proposed_) {
    const Cost now = ends_.cost(i);
    const Cost then = ends_.cost(i, spot);
    after.steps += then.steps - now.steps;
    after.mib += then.mib - now.mib;
  }
  const Cost& before = ends_.total();
  return (after.steps <= steps_.most() || after.steps < before.steps) &&
         (after.mib <= mib_.most() || after.mib < before.mib);
}

bool Walk::place_proposed() {
  if (!keeps_limits()) return false;
  for (const auto& [i, spot] : proposed_) {
    occupy(i, known_[i], -1);
    occupy(i, spot, 1);
    ends_.place(i, spot);
  }
  return true;
}

void Walk::take_back() {
  for (const auto& [i, spot] : proposed_) {
    occupy(i, spot, -1);
    occupy(i, known_[i], 1);
  }
  ends_.take_back();
}

namespace {

/// Lists that lose an entry by moving the last one to its place.
void take_out(std::vector<std::size_t>& list, std::vector<std::int32_t>& places, std::size_t i) {
  const auto place = static_cast<std::size_t>(places[i]);
  list[place] = list.back();
  places[list.back()] = static_cast<std::int32_t>(place);
  list.pop_back();
  places[i] = -1;
}

void put_in(std::vector<std::size_t>& list, std::vector<std::int32_t>& places, std::size_t i) {
  places[i] = static_cast<std::int32_t>(list.size());
  list.push_back(i);
}

}  // namespace

// Keeps the lists of who is where.
void Walk::note(std::size_t i) {
  const Spot& now = ends_.spot(i);
  Spot& known = known_[i];
  if (now.primary != known.primary) {
    if (known.primary >= 0)
      take_out(primaries_[static_cast<std::size_t>(known.primary)], place_in_primaries_, i);
    put_in(primaries_[static_cast<std::size_t>(now.primary)], place_in_primaries_, i);
  }
  if (now.secondary != known.secondary) {
    if (known.secondary >= 0)
      take_out(secondaries_[static_cast<std::size_t>(known.secondary)], place_in_secondaries_, i);
    put_in(secondaries_[static_cast<std::size_t>(now.secondary)], place_in_secondaries_, i);
  }
  known = now;
  const bool is_home = now == ends_.home(i);
  const bool is_listed = place_in_displaced_[i] >= 0;
  if (is_home && is_listed) take_out(displaced_, place_in_displaced_, i);
  if (!is_home && !is_listed) put_in(displaced_, place_in_displaced_, i);
}

void Walk::trial() {
  proposed_.clear();
  if (!propose() || !place_proposed()) return;
  const double after = objective();
  const double rise = after - current_;
  const bool is_taken =
      rise <= 0 || (rise < 40 * temperature_ && rnd_.unit() < std::exp(-rise / temperature_));
  is_taken ? accept(after) : take_back();
}

void Walk::accept(double after) {
  ends_.keep();
  current_ = after;
  for (const auto& [i, spot] : proposed_) {
    note(i);
    unsaved_.push_back(i);
  }
  if (unsaved_.size() > 2 * ends_.count()) {  // long without a best: each once is enough
    unsaved_.resize(ends_.count());
    std::iota(unsaved_.begin(), unsaved_.end(), std::size_t{0});
  }
  record();
}

void Walk::record() {
  const double score = ends_.score();
  if (!is_within() || ends_.walls() > kFree || score > options_.most_score + kFree) return;
  const double now = priced(score);
  if (now >= best_worth_ - kFree) return;
  best_worth_ = now;
  for (const std::size_t i : unsaved_) best_[i] = ends_.spot(i);
  unsaved_.clear();
}

// What changes for the worse cost at the start, in the middle of all.
double Walk::usual_change() {
  if (ends_.count() == 0 || ends_.target_count() < 2) return 0;
  std::vector<double> rises;
  const double before = worth() + ends_.walls();
  for (int k = 0; k < 400; ++k) {
    proposed_.clear();
    if (put_somewhere(any())) {
      ends_.place(proposed_.front().first, proposed_.front().second);
      const double rise = worth() + ends_.walls() - before;
      if (rise > 0) rises.push_back(rise);
    }
    ends_.take_back();
  }
  if (rises.empty()) return 1e-3;
  const auto middle = rises.begin() + static_cast<std::ptrdiff_t>(rises.size() / 2);
  std::nth_element(rises.begin(), middle, rises.end());
  return *middle;
}

void Walk::set_tolls(const Prices& tolls) {
  steps_.begin_with(tolls.per_step);
  mib_.begin_with(tolls.per_mib);
}

void Walk::follow_limits(double progress) {
  const double usual = kUsualToll * usual_change_;
  const auto steps = static_cast<double>(std::max<std::int64_t>(1, steps_.limit()));
  const auto mib = static_cast<double>(std::max<std::int64_t>(1, mib_.limit()));
  steps_.follow(ends_.total().steps, usual, progress);
  mib_.follow(ends_.total().mib, usual * steps / mib, progress);
}

// The weight rises while the goal is missed and falls while it is met, which keeps the walk near
// the boundary. The temperature is measured in the effort of the plan's average step.
void Walk::follow_score(double progress) {
  const double rate = std::min(options_.is_short ? 0.2 : 0.05,
                               kWeightTravel * static_cast<double>(trials_between_looks(options_)) /
                                   static_cast<double>(options_.trials));
  const bool is_met = ends_.score() <= options_.most_score + kFree && ends_.walls() <= kFree;
  score_weight_ = std::clamp(score_weight_ * std::exp(is_met ? -rate : rate),
                             options_.score_weight / 1e3, options_.score_weight * 1e3);
  busy_powers_ = 0;  // Rounding errors must not accumulate.
  for (const double busy : busy_) busy_powers_ += eighth_power(busy);
  const auto steps = static_cast<double>(std::max<std::int64_t>(1, ends_.total().steps));
  const double heat = options_.heat * cooling(options_, progress);
  temperature_ = heat * worth() / steps;
  // With few nodes, one move changes the score so much that the effort alone would freeze the walk.
  if (options_.is_short)
    temperature_ +=
        heat * kScoreHeatIfShort * score_weight_ / static_cast<double>(ends_.target_count());
}

void Walk::set_progress(double progress) {
  temperature_ = hot_ * cooling(options_, progress);
  const double soft =
      std::floor(std::min(1.0, progress / kSoftShare) * kHardnessSteps) / kHardnessSteps;
  const double hardness = options_.heat < 1 ? 1 : kSoftest + (1 - kSoftest) * soft;
  if (hardness != hardness_) {
    hardness_ = hardness;
    ends_.set_hardness(hardness);
  }
  ends_.set_blur(options_.heat < 1 ? 0 : kBlur * (1 - progress) * (1 - progress));
  if (options_.trials >= kLongWalk || score_weight_ > 0 || options_.is_short) guide(progress);
  if (score_weight_ > 0) follow_score(progress);
  ends_.read_slopes();
  current_ = objective();
  if (options_.seen) options_.seen(ends_.score(), trials_);
}

void Walk::guide(double progress) {
  ends_.watch_passage();
  ends_.set_softness(options_.softness * (1 - progress) * (1 - progress));
  if (score_weight_ == 0) follow_limits(progress);
  if (trials_ % (trials_between_looks(options_) * kLooksBetweenExtremes) == 0)
    ends_.find_extremes(extremes_);
}

void Walk::run(const Clock& clock) {
  begin(clock);
  if (ends_.count() == 0 || ends_.target_count() < 2) return;
  hot_ = options_.heat * usual_change_;
  const Pace pace(options_.trials, options_.until, clock);
  while (const auto progress = pace.progress(trials_)) {
    set_progress(*progress);
    for (const std::int64_t look =
             std::min(options_.trials, trials_ + trials_between_looks(options_));
         trials_ < look; ++trials_)
      trial();
  }
  polish(clock, options_.until + kPolishShare * pace.seconds());
}

bool Walk::improve_by(std::size_t i, const Spot& spot) {
  const double worth_before = worth();
  const Cost before = ends_.total();
  proposed_.clear();
  if (!put(i, spot) || !place_proposed()) return false;
  const Cost& now = ends_.total();
  const double rise = worth() - worth_before;
  // Worth more, or as much at less cost.
  const bool is_cheaper = now.steps <= before.steps && now.mib <= before.mib &&
                          (now.steps < before.steps || now.mib < before.mib);
  if (ends_.walls() <= kFree && is_within() && ends_.score() <= options_.most_score + kFree &&
      (rise < -kFree || (rise <= kAsMuch && is_cheaper))) {
    accept(objective());
    return true;
  }
  take_back();
  return false;
}

// From the best: what can go home, or there at less cost, does where the prices say so.
void Walk::polish(const Clock& clock, double until) {
  if (best_worth_ == kNothing) return;  // the next walk begins where this one ended
  for (std::size_t i = 0; i < ends_.count(); ++i) {
    if (ends_.spot(i) == best_[i]) continue;
    occupy(i, known_[i], -1);
    occupy(i, best_[i], 1);
    ends_.place(i, best_[i]);
    note(i);
  }
  ends_.set_hardness(1);
  ends_.set_blur(0);
  ends_.set_softness(0);
  steps_.end();
  mib_.end();
  unsaved_.clear();
  bool is_changed = true;
  while (is_changed) {
    is_changed = false;
    for (std::size_t i = 0; i < ends_.count(); ++i) {
      const Spot home = ends_.home(i);
      if (ends_.spot(i) == home) continue;
      if (clock() >= until) return;
      if (improve_by(i, home)) {
        is_changed = true;
        continue;
      }
      if (!ends_.is_mirrored(i)) continue;
      const Spot now = ends_.spot(i);
      for (const std::int32_t node : {now.primary, now.secondary}) {
        for (const Spot& spot : {Spot{home.primary, node}, Spot{node, home.secondary},
                                 Spot{node, home.primary}, Spot{home.secondary, node}})
          is_changed = improve_by(i, spot) || is_changed;
      }
    }
  }
}

namespace {

constexpr double kSlack = 0.1;      // beyond the limit, at the beginning
constexpr double kFollow = 0.05;    // change of the price at one look, at most, as a logarithm
constexpr double kFarOff = 0.1;     // share of the limit: from there on it changes by the most
constexpr double kCheapest = 1e-4;  // of the usual price
constexpr double kDearest = 1e3;

}  // namespace

void Toll::follow(std::int64_t used, double usual, double progress) {
  if (limit_ == kNoLimit || limit_ == 0) return;
  const auto limit = static_cast<double>(limit_);
  most_ = limit_ + static_cast<std::int64_t>(kSlack * std::max(0.0, 1 - progress) * limit);
  if (price_ == 0) price_ = first_price_.value_or(usual);
  const double beyond = (static_cast<double>(used) / limit - 1) / kFarOff;
  price_ *= std::exp(kFollow * std::clamp(beyond, -1.0, 1.0));
  price_ = std::clamp(price_, kCheapest * usual, kDearest * usual);
}

void Toll::end() {
  most_ = limit_;
  price_ = 0;
}

}  // namespace ballast::ganeti
