// SPDX-License-Identifier: BSD-2-Clause
// What a target placement and the search for it cost.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <limits>
#include <optional>
#include <utility>
#include <vector>

#include "ganeti/model/cluster.hpp"
#include "ganeti/score/metrics.hpp"

namespace ballast::ganeti {

// What a plan spends, and what that must be worth.

/// What it takes to bring an instance, or all of them, from the start to an end.
struct Cost {
  std::int64_t steps = 0;
  std::int64_t mib = 0;
};

/// What a step and a copied MiB must be worth, in score.
struct Prices {
  double per_step = 0;
  double per_mib = 0;

  [[nodiscard]] double of(const Cost& cost) const {
    return per_step * static_cast<double>(cost.steps) + per_mib * static_cast<double>(cost.mib);
  }
};

// What tags add to the score of an end state: primaries with a common exclusion tag on one node, or
// on nodes with a common location tag. Forthcoming ones count on one node only.

class EndTags {
 public:
  /// `nodes`: the online ones; their places in it are the indices below.
  EndTags(const Cluster& cluster, const State& start, const std::vector<NodeId>& nodes);

  /// The instance becomes (`sign` 1) or stops being (-1) a primary of the node.
  void shift(const Instance& instance, std::size_t node, int sign);
  [[nodiscard]] double score() const;
  /// Conflicts on one node beyond those that it had at the start: no step may make them.
  [[nodiscard]] std::int64_t new_conflicts() const { return new_conflicts_; }

 private:
  void count(std::size_t node, TagId tag, bool is_forthcoming, int sign);

  struct OnNode {
    std::vector<TagId> locations;
    std::vector<std::pair<TagId, std::int64_t>> counts;
    std::int64_t conflicts = 0;
    std::int64_t conflicts_at_start = 0;
  };
  std::vector<OnNode> nodes_;
  TagPairs pairs_;
  std::int64_t conflicts_ = 0;
  std::int64_t new_conflicts_ = 0;
  std::int64_t pair_conflicts_ = 0;
};

// How far a search has come that has so many trials and so much time.

/// Seconds since the search began: the only thing it takes from outside. Called from several
/// threads.
using Clock = std::function<double()>;

/// Called now and then while the search goes on: the score of the end state that it looks at, and
/// how many it has tried. May be empty.
using SearchSeen = std::function<void(double score, std::int64_t trials)>;

class Pace {
 public:
  /// From now to `until` on the clock.
  Pace(std::int64_t trials, double until, const Clock& clock)
      : trials_(trials), clock_(clock), begin_(clock()), length_(until - begin_) {}

  /// From 0 to 1; none: it is over.
  [[nodiscard]] std::optional<double> progress(std::int64_t trials) const {
    const double time = length_ > 0 ? (clock_() - begin_) / length_ : 1;
    if (trials >= trials_ || time >= 1) return std::nullopt;
    return std::max(static_cast<double>(trials) / static_cast<double>(trials_),
                    (time - kPatience) / (1 - kPatience));
  }
  [[nodiscard]] double seconds() const { return length_; }

 private:
  // The clock hurries a search only where it is late by this share: otherwise trials alone count,
  // and the plan does not depend on the machine.
  static constexpr double kPatience = 0.15;

  std::int64_t trials_;
  const Clock& clock_;
  double begin_;
  double length_;
};

// A limit that a walk may pass for a while, at a price that keeps it near.

/// At a hard limit only exchanges can pass, and most changes are refused unseen. So it begins a
/// little wider and narrows to its own figure; what is used costs a toll, which rises as long as
/// that is more than the limit and falls as long as it is less.
class Toll {
 public:
  static constexpr std::int64_t kNoLimit = std::numeric_limits<std::int64_t>::max();

  explicit Toll(std::int64_t limit) : limit_(limit), most_(limit) {}

  /// `usual`: what a unit costs to begin with. `progress` from 0 to 1.
  void follow(std::int64_t used, double usual, double progress);
  /// In place of the usual price.
  void begin_with(double price) { first_price_ = price; }
  /// The limit itself, and no price.
  void end();

  [[nodiscard]] double of(std::int64_t used) const { return price_ * static_cast<double>(used); }
  [[nodiscard]] std::int64_t limit() const { return limit_; }
  /// What may be used for the time being.
  [[nodiscard]] std::int64_t most() const { return most_; }

 private:
  std::int64_t limit_;
  std::int64_t most_;
  std::optional<double> first_price_;
  double price_ = 0;
};

}  // namespace ballast::ganeti
