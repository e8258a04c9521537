// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/capacity/tiers.hpp"

#include <algorithm>
#include <array>
#include <cassert>
#include <functional>
#include <utility>

#include "ganeti/balance/limits.hpp"

namespace ballast::ganeti::alloc {
namespace {

/// The figure that shrinks for a reason. It never gets smaller than one step.
struct Shrinking {
  FailReason reason;
  std::int64_t InstanceSize::* figure;
  std::int64_t step;
  /// The share of the figure that one leap may cover while only the global N+1 test fails.
  double tested_leap = 0;

  [[nodiscard]] std::int64_t steps_left(const InstanceSize& size) const {
    return std::max<std::int64_t>(0, size.*figure / step - 1);
  }
  [[nodiscard]] InstanceSize after(InstanceSize size, std::int64_t steps) const {
    assert(steps >= 0 && steps <= steps_left(size));
    size.*figure -= steps * step;
    return size;
  }
};

constexpr std::array kShrinkings{
    Shrinking{FailReason::Mem, &InstanceSize::memory_mib, 64},
    Shrinking{FailReason::Disk, &InstanceSize::disk_mib, 256, 1.0 / 32},
    Shrinking{FailReason::Cpu, &InstanceSize::vcpus, 1},
    Shrinking{FailReason::Spindles, &InstanceSize::spindles, 1}};

/// Null if a smaller size does not help against the reason.
const Shrinking* shrinking_for(FailReason reason) {
  const auto* found = std::ranges::find(kShrinkings, reason, &Shrinking::reason);
  return found == kShrinkings.end() ? nullptr : found;
}

std::int64_t count_for(const ReasonCounts& counts, FailReason reason) {
  return counts[static_cast<std::size_t>(reason)];
}

/// The most frequent reason is first. Of equally frequent ones, htools prefers the later.
std::array<FailReason, kReasonCount> by_frequency(const ReasonCounts& counts) {
  std::array<FailReason, kReasonCount> reasons{};
  for (std::size_t r = 0; r < kReasonCount; ++r) reasons[r] = static_cast<FailReason>(r);
  std::ranges::sort(reasons, std::greater(), [&](FailReason reason) {
    return std::pair(count_for(counts, reason), reason);
  });
  return reasons;
}

class TierSearch {
 public:
  TierSearch(const Cluster& cluster, const State& state, const CapacityScene& scene,
             CapacityFiller::Limit limit)
      : cluster_(cluster), options_(scene.options), limit_(limit), filler_(cluster, state, scene) {}

  CapacityRun run(std::span<const InstanceSize> sizes) {
    for (const InstanceSize& first : sizes) {
      for (std::optional<InstanceSize> size = first; size; size = back_up()) descend(*size);
      if (is_at_limit()) break;
    }
    return {filler_.take(), last_.failures, false, last_.size};
  }

 private:
  struct Tier {
    InstanceSize size;
    ReasonCounts failures{};
    std::vector<bool> band;  ///< as band_of()
  };

  [[nodiscard]] bool is_at_limit() const {
    return limit_ && std::cmp_equal(*limit_, filler_.placed());
  }

  /// On which side of each bound of the policies the size is. They treat all sizes of a band alike.
  [[nodiscard]] std::vector<bool> band_of(const InstanceSize& size) const {
    const Wanted wanted(cluster_, options_, size);
    const Instance& instance = wanted.of(GroupId(0));
    std::vector<bool> sides;
    for (const Group& group : cluster_.groups) {
      for (const SpecRange& range : group.policy.ranges) {
        const auto note = [&](std::int64_t value, std::int64_t InstanceSpec::* bound) {
          sides.insert(sides.end(), {(value < range.min.*bound), (value > range.max.*bound)});
        };
        note(instance.memory_mib, &InstanceSpec::memory_mib);
        note(instance.vcpus, &InstanceSpec::cpu_count);
        note(instance.disk_spindles().value_or(0), &InstanceSpec::spindle_use);
        for (const Disk& disk : instance.disks) note(disk.size_mib, &InstanceSpec::disk_mib);
      }
    }
    return sides;
  }

  /// How many steps lead to the next size that must be tried, from 1 to `most`. `size` has just
  /// failed, and `goes_on` says whether the path keeps its direction after such failures.
  template <class GoesOn>
  std::int64_t steps_to_take(const InstanceSize& size, const ReasonCounts& failures,
                             const Shrinking& way, std::int64_t most, const GoesOn& goes_on) {
    assert(most >= 1 && most <= way.steps_left(size));
    const bool has_room = count_for(failures, FailReason::N1) > 0;
    // The filler takes a pair that fails the test to fail with all larger sizes, too.
    if (has_room && !filler_.is_hopeless() && !filler_.tests_pairs())
      most = static_cast<std::int64_t>(way.tested_leap * static_cast<double>(most));
    if (most <= 1) return 1;

    const std::vector<bool> band = band_of(size);
    const auto can_skip = [&](std::int64_t steps) {
      const InstanceSize smaller = way.after(size, steps);
      if (band_of(smaller) != band) return false;
      const ReasonCounts counts = filler_.failures_if_full(smaller);
      if (!goes_on(counts)) return false;
      if (count_for(counts, FailReason::N1) == 0) return true;
      return has_room && (filler_.is_hopeless() || !filler_.fits(smaller));
    };
    if (can_skip(most)) return most;
    return can_skip(1) ? last_accepted(1, most, can_skip) : 1;
  }

  /// Fills with ever smaller sizes, until the most frequent reason allows no further step.
  void descend(InstanceSize size) {
    for (;;) {
      const auto before = static_cast<std::int64_t>(filler_.placed());
      const ReasonCounts failures = filler_.fill(size, limit_ ? *limit_ - before : limit_);
      last_ = {size, failures, band_of(size)};
      if (std::cmp_greater(filler_.placed(), before) || is_at_limit()) tiers_.clear();
      if (is_at_limit()) return;
      // The first tier stays, because the run reports its failures if nothing else fits.
      if (tiers_.size() > 1 && tiers_.back().band == last_.band) tiers_.pop_back();
      tiers_.push_back(last_);

      const FailReason reason = by_frequency(failures).front();
      const Shrinking* way = shrinking_for(reason);
      if (way == nullptr || way->steps_left(size) == 0) return;
      const auto leads = [&](const ReasonCounts& counts) {
        return by_frequency(counts).front() == reason;
      };
      size = way->after(size, steps_to_take(size, failures, *way, way->steps_left(size), leads));
    }
  }

  /// A size that fits and is smaller than one of the tiers in one figure.
  std::optional<InstanceSize> back_up() {
    while (!tiers_.empty()) {
      last_ = std::move(tiers_.back());
      tiers_.pop_back();
      for (const FailReason reason : by_frequency(last_.failures)) {
        const Shrinking* way = shrinking_for(reason);
        if (way == nullptr || filler_.is_hopeless()) continue;
        if (const auto fitting = first_fitting(last_.size, *way)) return fitting;
      }
    }
    return std::nullopt;
  }

  std::optional<InstanceSize> first_fitting(InstanceSize size, const Shrinking& way) {
    const auto occurs = [&](const ReasonCounts& counts) {
      return count_for(counts, way.reason) > 0;
    };
    // htools never tries the smallest size here.
    while (way.steps_left(size) > 0) {
      const Attempt attempt = filler_.ask(size);
      if (attempt.placed) return size;
      const std::int64_t most = way.steps_left(size) - 1;
      if (most == 0 || !occurs(attempt.failures)) break;
      size = way.after(size, steps_to_take(size, attempt.failures, way, most, occurs));
    }
    return std::nullopt;
  }

  const Cluster& cluster_;
  const CapacityOptions& options_;
  CapacityFiller::Limit limit_;
  CapacityFiller filler_;
  std::vector<Tier> tiers_;  ///< the path since the last instance was placed
  Tier last_;                ///< whose failures the run reports
};

}  // namespace

CapacityRun fill_in_tiers(const Cluster& cluster, const State& state, const CapacityScene& scene,
                          std::span<const InstanceSize> sizes, CapacityFiller::Limit limit) {
  assert(!sizes.empty());
  return TierSearch(cluster, state, scene, limit).run(sizes);
}

}  // namespace ballast::ganeti::alloc
