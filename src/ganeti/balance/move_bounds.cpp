// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/balance/move_bounds.hpp"

#include <algorithm>
#include <cmath>
#include <map>

#include "core/numbers.hpp"
#include "ganeti/balance/sources.hpp"
#include "ganeti/model/move_trials.hpp"
#include "ganeti/score/running.hpp"
#include "ganeti/score/sheet.hpp"

namespace ballast::ganeti {

namespace {

/// What the nodes other than the target do to one deviation, and what the target receives.
struct Transfer {
  double spread = 0;    ///< added to n times the sum of squares, at least
  double low_sum = 0;   ///< added to the sum, at least
  double high_sum = 0;  ///< and at most
  double amount = 0;

  void add(const Transfer& other) {
    spread += other.spread;
    low_sum += other.low_sum;
    high_sum += other.high_sum;
  }
};

}  // namespace

class MoveBounds::Impl {
 public:
  Impl(const Cluster& cluster, const State& state, const Part& part, const BalanceOptions& options)
      : cluster_(cluster),
        state_(state),
        layout_(fast::make_screen_layout(cluster, state, part)),
        sheet_(cluster, state, part.nodes),
        builder_(cluster, state, layout_),
        reader_(cluster, state, options, layout_) {
    builder_.centre();
    measure();
  }

  void moved(InstanceId instance, const Placement& before) {
    const Placement& now = state_[instance];
    for (const NodeId node : {before.primary, before.secondary, now.primary, now.secondary}) {
      if (node.is_none()) continue;
      sheet_.update(node);
      builder_.update(node);
    }
    builder_.follow();
    std::vector<InstanceId> affected;
    reader_.moved(instance, before, affected);
    measure();
  }

  [[nodiscard]] bool covers(InstanceId id) const {
    return layout_.class_of[id.index()] >= 0 && !reader_.cannot_move(id) &&
           reader_.irregularity(id).empty();
  }

  void bound_kind(InstanceId id, MoveKind kind, std::vector<double>& bounds) const {
    const fast::Amounts& amounts = amounts_of(id);
    const MoveEnds ends = ends_of(kind);
    std::vector<Transfer> transfers(layout_.channels.size());
    for (std::size_t c = 0; c < transfers.size(); ++c) {
      const double on_secondary = amounts.is_mirrored ? amounts.secondary[c] : 0;
      const auto share = [&](MoveEnd end) {
        return ends.primary == end ? amounts.primary[c] : ends.secondary == end ? on_secondary : 0;
      };
      transfers[c] = change_of(c, state_[id].primary, share(MoveEnd::Primary) - amounts.primary[c]);
      transfers[c].add(
          change_of(c, state_[id].secondary, share(MoveEnd::Secondary) - on_secondary));
      transfers[c].amount = share(MoveEnd::Target);
    }
    const std::span one(&id, 1);
    const double rest =
        least_rest(one, ends.secondary == MoveEnd::Secondary ? amounts.reserved : 0);
    for (std::size_t t = 0; t < bounds.size(); ++t) {
      if (is_regular_target(one, t)) bounds[t] = rest + deviations_at(transfers, t);
    }
  }

  void bound_set(std::span<const InstanceId> ids, double limit, std::vector<double>& bounds) const {
    const std::vector<Transfer> transfers = set_transfers(ids, NodeId());
    if (may_overflow(ids, transfers)) return;
    const double rest = least_rest(ids, 0);
    const bool is_hopeless = rest + least_deviations(transfers) > limit;
    for (std::size_t t = 0; t < bounds.size(); ++t) {
      if (is_regular_target(ids, t))
        bounds[t] = is_hopeless ? kInfinity : rest + deviations_at(transfers, t);
    }
    for (const InstanceId id : ids) {
      const NodeId secondary = state_[id].secondary;
      const std::size_t t = position_of(secondary);
      if (t < bounds.size() && is_regular_target(ids, t))
        bounds[t] = rest + deviations_at(set_transfers(ids, secondary), t);
    }
  }

 private:
  /// Over all targets, of one channel.
  struct Extremes {
    double slope = kInfinity;  ///< the least of scale * (lean - shift)
    double low_scale = kInfinity;
    double high_scale = -kInfinity;
  };

  void measure() {
    const fast::Arrays& a = builder_.arrays();
    const double score = sheet_.total();
    plain_ = sheet_.plain_part();
    // Far above the rounding of the few operations here, and far below any gain that matters.
    constexpr double kMargin = 1e-9;
    plain_ -= kMargin * (std::abs(score) + std::abs(plain_) + 1);
    extremes_.assign(layout_.channels.size(), {});
    for (std::size_t c = 0; c < extremes_.size(); ++c) {
      Extremes& all = extremes_[c];
      for (std::size_t t = 0; t < a.count; ++t) {
        const double scale = a.scale[c * a.stride + t];
        all = {std::min(all.slope, scale * (a.lean[c * a.stride + t] - a.deviations[c].shift)),
               std::min(all.low_scale, scale), std::max(all.high_scale, scale)};
      }
    }
  }

  [[nodiscard]] const fast::Amounts& amounts_of(InstanceId id) const {
    return layout_.classes[static_cast<std::size_t>(layout_.class_of[id.index()])];
  }
  [[nodiscard]] std::size_t position_of(NodeId node) const {
    return node.is_none() ? layout_.targets.size()
                          : static_cast<std::size_t>(layout_.position[node.index()]);
  }

  // The amounts are wrong for a target that lacks a unit of the instance, or has excess space.
  [[nodiscard]] bool is_regular_target(std::span<const InstanceId> ids, std::size_t t) const {
    if (!cluster_.has_storage) return true;
    const fast::Arrays& a = builder_.arrays();
    for (const InstanceId id : ids) {
      const std::vector<double>& units = amounts_of(id).units;
      for (std::size_t u = 0; u < units.size(); ++u) {
        if (units[u] >= 0 && a.hard.units[u * a.stride + t] == -1) return false;
      }
    }
    return !fast::has_excess_space(state_[layout_.targets[t]]);
  }

  // The free fraction of a storage unit stops at 1, which the instances may reach only together.
  [[nodiscard]] bool may_overflow(std::span<const InstanceId> ids,
                                  const std::vector<Transfer>& transfers) const {
    const fast::Arrays& a = builder_.arrays();
    for (std::size_t c = 0; c < transfers.size(); ++c) {
      if (layout_.channels[c].unit.is_none()) continue;
      const auto overflows = [&](NodeId node) {
        const std::size_t cell = c * a.stride + position_of(node);
        return position_of(node) < a.count &&
               a.value[cell] - transfers[c].amount * a.scale[cell] > 1;
      };
      for (const InstanceId id : ids) {
        if (overflows(state_[id].primary) || overflows(state_[id].secondary)) return true;
      }
    }
    return false;
  }

  [[nodiscard]] Transfer change_of(std::size_t channel, NodeId node, double amount) const {
    const fast::Arrays& a = builder_.arrays();
    const fast::Deviation& deviation = a.deviations[channel];
    const std::size_t cell = position_of(node) * layout_.width + channel;
    const double d = amount * a.node_scale[cell];
    return {d * (a.node_lean[cell] - deviation.shift + deviation.count * d), d, d, 0};
  }

  // Each mirrored instance gives up its disks on the primary or on the secondary, whichever is
  // better. Amounts that leave the same node only add to the squares, so they are bounded apart.
  [[nodiscard]] std::vector<Transfer> set_transfers(std::span<const InstanceId> ids,
                                                    NodeId target) const {
    const NodeId primary = state_[ids.front()].primary;
    std::vector<Transfer> transfers(layout_.channels.size());
    for (std::size_t c = 0; c < transfers.size(); ++c) {
      Transfer& all = transfers[c];
      double from_primary = 0;
      for (const InstanceId id : ids) {
        const fast::Amounts& amounts = amounts_of(id);
        const double disk = amounts.is_mirrored ? amounts.secondary[c] : 0;
        from_primary += amounts.primary[c] - disk;
        if (disk == 0 || state_[id].secondary == target) continue;
        const Transfer x = change_of(c, primary, -disk);
        const Transfer y = change_of(c, state_[id].secondary, -disk);
        all.add({std::min(x.spread, y.spread), std::min(x.low_sum, y.low_sum),
                 std::max(x.high_sum, y.high_sum), 0});
        all.amount += disk;
      }
      all.add(change_of(c, primary, -from_primary));
      all.amount += from_primary;
    }
    return transfers;
  }

  [[nodiscard]] double deviations_at(const std::vector<Transfer>& transfers, std::size_t t) const {
    const fast::Arrays& a = builder_.arrays();
    double sum = 0;
    for (std::size_t c = 0; c < transfers.size(); ++c) {
      const Transfer& one = transfers[c];
      const fast::Deviation& deviation = a.deviations[c];
      const std::size_t cell = t * layout_.width + c;
      const double d = one.amount * a.node_scale[cell];
      const double drift = std::max(one.high_sum + d, -(one.low_sum + d));
      sum += value_at(deviation,
                      one.spread + d * (a.node_lean[cell] - deviation.shift + deviation.count * d) -
                          drift * drift);
    }
    return sum;
  }

  /// For a target that is the best one in every channel.
  [[nodiscard]] double least_deviations(const std::vector<Transfer>& transfers) const {
    double sum = 0;
    for (std::size_t c = 0; c < transfers.size(); ++c) {
      const Transfer& one = transfers[c];
      const fast::Deviation& deviation = builder_.arrays().deviations[c];
      const double low = one.amount * extremes_[c].low_scale;
      const double high = one.amount * extremes_[c].high_scale;
      const double drift = std::max(one.high_sum + high, -(one.low_sum + low));
      sum += value_at(deviation, one.spread + one.amount * extremes_[c].slope +
                                     deviation.count * std::min(low * low, high * high) -
                                     drift * drift);
    }
    return sum;
  }

  /// The counts and reserved memory at their best. The score never falls when a node reserves more,
  /// so only what the secondaries may release is counted. Each of them keeps at least `kept` MiB.
  [[nodiscard]] double least_rest(std::span<const InstanceId> ids, double kept) const {
    const fast::Arrays& a = builder_.arrays();
    const NodeId primary = state_[ids.front()].primary;
    double rest = plain_ - failing_on(primary);
    std::map<NodeId, double> released;
    for (const InstanceId id : ids) {
      rest -= reader_.most_saved(id);
      if (amounts_of(id).is_mirrored) released[state_[id].secondary] += amounts_of(id).reserved;
    }
    const fast::Deviation& deviation = a.reserved_deviation;
    double change = 0;
    double sum = 0;
    for (const auto& [node, memory] : released) {
      rest -= failing_on(node);
      double left = kept;
      for (const auto& [peer, entry] : state_[node].peers)
        left = std::max(left, as_double(entry) - (peer == primary ? memory : 0));
      const std::size_t s = position_of(node);
      const double d = std::min(0.0, left - a.reserved[s]) * a.reserved_scale[s];
      change += d * (a.reserved_lean[s] - deviation.shift + deviation.count * d);
      sum += d;
    }
    return rest + value_at(deviation, change - sum * sum) + fast::kReservedPrice * sum;
  }

  [[nodiscard]] double failing_on(NodeId node) const {
    const std::size_t t = position_of(node);
    const fast::Arrays& a = builder_.arrays();
    return t < a.count ? weight_of(MetricId::FailingN1) * a.failing[t] * a.residents[t] : 0;
  }

  const Cluster& cluster_;
  const State& state_;
  fast::Layout layout_;
  ScoreSheet sheet_;
  fast::ArrayBuilder builder_;
  fast::SourceReader reader_;
  double plain_ = 0;
  std::vector<Extremes> extremes_;  ///< by channel
};

MoveBounds::MoveBounds(const Cluster& cluster, const State& state, const Part& part,
                       const BalanceOptions& options)
    : targets_(target_nodes(cluster, part).size()) {
  if (is_more_reserve_worse(static_cast<double>(targets_)) &&
      fast::is_ordinary(cluster, state, part))
    impl_ = std::make_unique<Impl>(cluster, state, part, options);
}

MoveBounds::~MoveBounds() = default;

void MoveBounds::moved(InstanceId instance, const Placement& before) {
  if (impl_) impl_->moved(instance, before);
}

std::vector<double> MoveBounds::of_kind(InstanceId instance, MoveKind kind) const {
  std::vector<double> bounds(targets_, -kInfinity);
  if (impl_ && impl_->covers(instance)) impl_->bound_kind(instance, kind, bounds);
  return bounds;
}

std::vector<double> MoveBounds::of_set(std::span<const InstanceId> instances, double limit) const {
  // The margins for rounding allow for a few changed nodes only.
  constexpr std::size_t kMostMembers = 8;
  std::vector<double> bounds(targets_, -kInfinity);
  if (impl_ && !instances.empty() && instances.size() <= kMostMembers &&
      std::ranges::all_of(instances, [this](InstanceId id) { return impl_->covers(id); }))
    impl_->bound_set(instances, limit, bounds);
  return bounds;
}

}  // namespace ballast::ganeti
