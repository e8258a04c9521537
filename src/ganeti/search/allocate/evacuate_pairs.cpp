// SPDX-License-Identifier: BSD-2-Clause
#include "evacuate_pairs.hpp"

#include <algorithm>
#include <cmath>
#include <memory>

#include "ballast/core/contains.hpp"
#include "ballast/core/numbers.hpp"
#include "pair_bound.hpp"
#include "pair_scan.hpp"
#include "screen.hpp"

namespace ballast::ganeti::alloc {
namespace {

/// Nodes as one choice of the new primary leaves them, whatever the new secondary.
struct Settled {
  Overlay overlay;
  InstanceRef leaving;  ///< the instance as the last step finds it
  bool force;           ///< of the last step
};

class PairEvacuation {
 public:
  PairEvacuation(const ScopedCluster& scope, const Record& record, std::span<const NodeId> targets,
                 const ScoreSheet& sheet, bool force)
      : scope_(scope),
        record_(record),
        targets_(targets),
        force_(force),
        sheet_(sheet),
        base_(sheet.running()) {}

  std::optional<std::vector<TargetPair>> run() {
    // The first primary that can be shows what becomes of the nodes that are left.
    for (std::size_t i = 0; i < targets_.size() && !left_; ++i) {
      if (!try_primary(i)) return std::nullopt;
    }
    for (const auto& [least, position] : other_primaries()) {
      if (least > screen_.limit()) break;
      if (!try_primary(position)) return std::nullopt;
    }
    auto finalists = screen_.finalists();
    if (!finalists) return std::nullopt;
    std::sort(finalists->begin(), finalists->end());
    std::vector<TargetPair> pairs;
    for (const std::size_t pair : *finalists)
      pairs.emplace_back(targets_[pair / targets_.size()], targets_[pair % targets_.size()]);
    return pairs;
  }

 private:
  /// Offers its pairs; false where the flat loops cannot tell.
  bool try_primary(std::size_t position) {
    const NodeId primary = targets_[position];
    auto half = move_primary(scope_, record_, primary, force_);
    if (!half) return true;
    Settled settled{Overlay(scope_), {}, false};
    if (!settle(std::move(*half), primary, settled)) return false;
    if (!scan_) start_scan(settled);
    Running running = base_;
    if (!scan_->is_usable() || !count(settled, NodeId(), running)) return false;
    if (!left_) {
      first_ = position;
      count(settled, primary, left_.emplace(base_));
      bound_ = std::make_unique<PairBound>(*scan_, running);
    }
    offer_all(position, running);
    return true;
  }

  /// (No pair with it scores less, position) of those behind the first, rising. The steps on the
  /// way are not made: they may refuse the node, but leave no more than roundings on it.
  [[nodiscard]] std::vector<std::pair<double, std::size_t>> other_primaries() const {
    std::vector<std::pair<double, std::size_t>> found;
    NodeState after;
    Running running = base_;
    InstanceRef ref = record_.ref();
    for (std::size_t i = first_ + 1; left_ && i < targets_.size(); ++i) {
      const NodeId primary = targets_[i];
      ref.placement = {primary, NodeId(), 0};
      after = scope_[primary];
      if (add_primary(*scope_.cluster, primary, after, ref, Checks::Hard)) continue;
      running = *left_;
      if (sheet_.has(primary))
        running.update(scan_->values_before(i), running.columns().values_of(primary, after));
      // The error for the bound, for the score, and for these roundings.
      const double least = bound_->lowest(running) - 3 * running.error_of_next();
      if (!(least > screen_.limit())) found.emplace_back(std::isnan(least) ? -kInfinity : least, i);
    }
    std::ranges::sort(found);
    return found;
  }

  void offer_all(std::size_t position, const Running& running) {
    const double error = running.error_of_next();
    const double slack = std::isfinite(error) ? error : 0;
    scan_->scan(targets_[position], running, status_, scores_);
    for (std::size_t i = 0; i < status_.size(); ++i) {
      if (status_[i] != PairScan::kFits || scores_[i] - slack > screen_.limit()) continue;
      screen_.offer(position * targets_.size() + i, {scores_[i], error});
    }
  }

  /// The last step without the new secondary; false where it is refused on the new primary.
  bool settle(Halfway&& half, NodeId primary, Settled& settled) const {
    const Cluster& cluster = *scope_.cluster;
    const NodeId old = half.record.placement.secondary;
    NodeState& on_old = half.overlay.changed_state(old);
    NodeState& on_primary = half.overlay.changed_state(primary);
    remove_primary(cluster, primary, on_primary, half.record.ref());
    remove_secondary(cluster, old, on_old, half.record.ref());
    Record moved = half.record;
    moved.placement = {primary, NodeId(), 0};
    if (add_primary(cluster, primary, on_primary, moved.ref(), true)) return false;
    settled.overlay = std::move(half.overlay);
    settled.leaving = moved.ref();
    settled.force = force_ || cluster[old].is_offline;
    return true;
  }

  void start_scan(const Settled& settled) {
    scan_ = std::make_unique<PairScan>(
        PairScan::Question{scope_, settled.leaving, targets_, targets_, settled.force}, base_);
    if (scan_->is_usable()) scan_->prepare_bound(base_);
  }

  /// All nodes but that one. False where some value is not finite.
  bool count(const Settled& settled, NodeId but, Running& running) const {
    for (const auto& [node, state] : settled.overlay.changed()) {
      if (node == but || !sheet_.has(node)) continue;
      if (!state.location_exclusions.empty()) return false;
      running.update(*scope_.cluster, node, scope_[node], state);
    }
    return running.is_finite();
  }

  const ScopedCluster& scope_;
  const Record& record_;
  std::span<const NodeId> targets_;
  bool force_;
  const ScoreSheet& sheet_;
  Running base_;
  std::unique_ptr<PairScan> scan_;
  std::unique_ptr<PairBound> bound_;
  std::optional<Running> left_;  ///< with the instance nowhere
  std::size_t first_ = 0;        ///< of the primaries that can be
  std::vector<std::int8_t> status_;
  std::vector<double> scores_;
  Screen screen_;
};

}  // namespace

std::optional<std::vector<TargetPair>> promising_pairs(const ScopedCluster& scope,
                                                       const Record& record,
                                                       std::span<const NodeId> targets,
                                                       const ScoreSheet& sheet, bool force) {
  if (targets.size() < 2) return std::vector<TargetPair>();
  // Where a target is one of the nodes that are left, its share depends on the pair.
  const Placement& at = record.placement;
  if (contains(targets, at.primary) || contains(targets, at.secondary)) return std::nullopt;
  return PairEvacuation(scope, record, targets, sheet, force).run();
}

}  // namespace ballast::ganeti::alloc
