// SPDX-License-Identifier: BSD-2-Clause
// The screen for the first steps of a drain.
#include "ganeti/balance/evacuation.hpp"

#include <algorithm>
#include <cmath>
#include <tuple>

#include "core/numbers.hpp"
#include "ganeti/balance/candidates.hpp"
#include "ganeti/balance/kernels.hpp"
#include "ganeti/balance/limits.hpp"
#include "ganeti/model/tags.hpp"
#include "ganeti/score/metrics.hpp"
#include "ganeti/score/running.hpp"
#include "ganeti/score/sheet.hpp"

namespace ballast::ganeti::fast {
namespace {

// Above these limits the general search is faster.
constexpr std::size_t kMostEvacuationTargets = 1000;
constexpr std::size_t kMostGroupTargetPairs = 65536;

constexpr bool is_online_sum(MetricId metric) {
  return kMetrics[metric].statistic == Statistic::Sum && kMetrics[metric].scope == Scope::Online;
}

constexpr bool is_load_metric(MetricId metric) {
  const Demand demand = kMetrics[metric].demand;
  return demand == Demand::CpuLoad || demand == Demand::MemLoad || demand == Demand::DiskLoad ||
         demand == Demand::NetLoad;
}

std::size_t most_groups(std::size_t targets) {
  return targets == 0 || targets > kMostEvacuationTargets ? 0 : kMostGroupTargetPairs / targets;
}

}  // namespace

Evacuator::Evacuator(const Cluster& cluster, const State& state, const Part& part,
                     const BalanceOptions& options)
    : cluster_(cluster),
      state_(state),
      targets_(target_nodes(cluster, part)),
      groups_(group_evacuees(cluster, state, part, options, most_groups(targets_.size()))),
      is_usable_(!groups_.empty()),
      score_(cluster, part.nodes) {
  if (!is_usable_) return;
  for (const InstanceId id : part.instances) {
    const Load& load = cluster[id].load;
    largest_load_ = std::max({largest_load_, load.cpu, load.mem, load.disk, load.net});
  }
  const std::size_t count = targets_.size();
  values_.resize(count);
  arrivals_.assign(groups_.size(),
                   {std::vector<PerMetric<double>>(count), {}, std::vector<double>(count)});
  estimates_.resize(groups_.size() * count);
  for (std::size_t t = 0; t < count; ++t) read_target(t);
  const ScoreSheet sheet(cluster, state, part.nodes);
  totals_ = sheet.detail().values;
  make_columns(sheet.running());
  for (std::size_t t = 0; t < count; ++t) fill_columns(t);
}

void Evacuator::read_target(std::size_t target) {
  const NodeId id = targets_[target];
  values_[target] = node_values(cluster_[id], state_[id]);
  for (std::size_t g = 0; g < groups_.size(); ++g) {
    const EvacueeGroup& group = groups_[g];
    if (group.members.empty()) continue;
    scratch_ = state_[id];
    const InstanceRef ref{group.members.front(), &group.model, group.placement, false};
    const bool is_rejected = add_primary(cluster_, id, scratch_, ref, Checks::Hard) ||
                             check_reserve(cluster_, id, state_[id], scratch_);
    PerMetric<double>& after = arrivals_[g].after[target];
    after = is_rejected ? values_[target] : node_values(cluster_[id], scratch_);
    double counts = is_rejected ? kInfinity : 0;
#pragma GCC unroll 32
    for (const MetricId metric : kMetricIds) {
      if (is_online_sum(metric))
        counts += weight_of(metric) * (after[metric] - values_[target][metric]);
    }
    arrivals_[g].counts[target] = counts;
  }
}

void Evacuator::make_columns(const Running& running) {
  const auto is_always = [&](const auto& holds) {
    for (const Arrivals& arrivals : arrivals_) {
      if (!std::ranges::equal(values_, arrivals.after, holds)) return false;
    }
    return true;
  };
  for (const MetricId metric : kMetricIds) {
    const auto stays = [&](const auto& now, const auto& next) {
      return now[metric] == next[metric];
    };
    if (!is_deviation(metric) || is_always(stays)) continue;
    auto column = std::ranges::find_if(columns_, [&](const Column& other) {
      return is_always([&](const auto& now, const auto& next) {
        return now[metric] == now[other.metric] && next[metric] == next[other.metric];
      });
    });
    if (column == columns_.end())
      column = columns_.insert(column,
                               {metric, 0, running[metric], std::vector<double>(targets_.size())});
    column->weight += weight_of(metric);
    column_of_[metric] = static_cast<std::size_t>(column - columns_.begin());
  }
  for (Arrivals& arrivals : arrivals_) arrivals.columns.resize(columns_.size() * targets_.size());
  batches_.resize(columns_.size());
  chosen_sums_.resize(columns_.size());
}

// The columns were derived from the first state, so each new value is checked against them.
void Evacuator::fill_columns(std::size_t target) {
  const PerMetric<double>& now = values_[target];
  for (Column& column : columns_) column.values[target] = now[column.metric];
  for (std::size_t g = 0; g < groups_.size(); ++g) {
    if (groups_[g].members.empty()) continue;
    const PerMetric<double>& next = arrivals_[g].after[target];
    for (std::size_t c = 0; c < columns_.size(); ++c) {
      Column& column = columns_[c];
      const double value = next[column.metric];
      arrivals_[g].columns[c * targets_.size() + target] = value;
      column.now.largest = std::max(column.now.largest, std::abs(value));
      column.largest_change = std::max(column.largest_change, std::abs(value - now[column.metric]));
    }
#pragma GCC unroll 32
    for (const MetricId metric : kMetricIds) {
      if (!is_deviation(metric)) continue;
      const auto& column = column_of_[metric];
      if (next[metric] != (column ? next[columns_[*column].metric] : now[metric]))
        is_usable_ = false;
    }
  }
}

double Evacuator::others_bound(double current) const {
  constexpr double kMargin = 1e-9;
  // A move changes the load of at most three nodes.
  const double load_gain = 2 * largest_load_ / std::sqrt(static_cast<double>(targets_.size()));
  double bound = current - kMargin * (1 + std::abs(current));
#pragma GCC unroll 32
  for (const MetricId metric : kMetricIds) {
    if (kMetrics[metric].scope == Scope::Offline) continue;
    bound -= weight_of(metric) *
             (is_load_metric(metric) ? std::min(totals_[metric], load_gain) : totals_[metric]);
  }
  return bound;
}

double Evacuator::estimate(double current) {
  const std::size_t count = targets_.size();
  double error = 8 * kMetricCount * kUlp * (std::abs(current) + 1);
  double unchanged =
      current - weight_of(MetricId::OfflineAll) - weight_of(MetricId::OfflinePrimary);
  for (const Column& column : columns_) {
    unchanged -= column.weight * totals_[column.metric];
    error += column.weight *
             deviation_error(column.now, column.largest_change / std::sqrt(column.now.count));
  }
  for (std::size_t g = 0; g < groups_.size(); ++g) {
    if (groups_[g].members.empty()) continue;
    double* row = &estimates_[g * count];
    std::ranges::transform(arrivals_[g].counts, row, [=](double one) { return unchanged + one; });
    for (std::size_t c = 0; c < columns_.size(); ++c) {
      const Column& column = columns_[c];
      add_estimates(column.now, column.weight, column.values, &arrivals_[g].columns[c * count],
                    row);
    }
  }
  return error;
}

InstanceId Evacuator::first_without_conflict(std::size_t group, std::size_t target) const {
  const NodeState& node = state_[targets_[target]];
  for (const InstanceId id : groups_[group].members) {
    if (std::ranges::none_of(cluster_[id].exclusion_tags,
                             [&](TagId tag) { return primaries_with(node, tag) > 0; }))
      return id;
  }
  return {};
}

void Evacuator::collect(double error, double& bound) {
  const std::size_t count = targets_.size();
  for (bool is_complete = false; !is_complete;) {
    is_complete = true;
    candidates_.clear();
    const double least = smallest(estimates_.data(), estimates_.size());
    if (!(least < bound)) return;
    const auto is_close = [most = least + 2 * error](double one) { return one <= most; };
    for (auto at = std::ranges::find_if(estimates_, is_close); at != estimates_.end();
         at = std::find_if(at + 1, estimates_.end(), is_close)) {
      const auto cell = static_cast<std::size_t>(at - estimates_.begin());
      const InstanceId instance = first_without_conflict(cell / count, cell % count);
      if (instance.is_none()) {
        bound = std::min(bound, least - error + weight_of(MetricId::ExclusionTags));
        estimates_[cell] = kInfinity;
        is_complete = false;
      } else {
        candidates_.push_back({instance, cell / count, cell % count});
      }
    }
  }
}

// An unmirrored instance reserves no memory, so all sums that change are of whole numbers.
PerMetric<double> Evacuator::totals_after(const Candidate& candidate) const {
  const PerMetric<double>& after = arrivals_[candidate.group].after[candidate.target];
  PerMetric<double> totals = totals_;
#pragma GCC unroll 32
  for (const MetricId metric : kMetricIds) {
    if (is_online_sum(metric)) totals[metric] += after[metric] - values_[candidate.target][metric];
  }
  totals[MetricId::OfflineAll] -= 1;
  totals[MetricId::OfflinePrimary] -= 1;
  return totals;
}

void Evacuator::score_exactly(std::span<const Candidate> batch) {
  for (std::size_t c = 0; c < columns_.size(); ++c) {
    for (std::size_t l = 0; l < batch.size(); ++l) {
      batches_[c].position[l] = static_cast<double>(batch[l].target);
      batches_[c].value[l] =
          arrivals_[batch[l].group].columns[c * targets_.size() + batch[l].target];
    }
    batches_[c].size = batch.size();
    sum_batch(columns_[c].values, batches_[c]);
  }
  for (std::size_t l = 0; l < batch.size(); ++l) {
    Candidate next = batch[l];
    PerMetric<double> totals = totals_after(next);
#pragma GCC unroll 32
    for (const MetricId metric : kMetricIds) {
      if (const auto& column = column_of_[metric]; is_deviation(metric) && column)
        totals[metric] = batches_[*column].deviation[l];
    }
    next.score = score_.score([&](std::size_t column) { return totals.items[column]; });
    const auto order = [](const Candidate& one) {
      return std::tie(one.score, one.instance, one.target);
    };
    if (chosen_ && order(*chosen_) < order(next)) continue;
    chosen_ = next;
    chosen_totals_ = totals;
    for (std::size_t c = 0; c < columns_.size(); ++c) {
      chosen_sums_[c].sum = batches_[c].sum[l];
      chosen_sums_[c].variance = batches_[c].variance[l];
    }
  }
}

std::optional<StepChoice> Evacuator::best(double current) {
  if (!is_usable_) return std::nullopt;
  double bound = others_bound(current);
  collect(estimate(current), bound);
  chosen_.reset();
  for (std::span<const Candidate> rest = candidates_; !rest.empty();) {
    const std::size_t size = std::min(rest.size(), ReplacementBatch::kSize);
    score_exactly(rest.first(size));
    rest = rest.subspan(size);
  }
  if (!chosen_ || !(chosen_->score < bound)) return std::nullopt;
  return StepChoice{StepChoice::Kind::Found,
                    chosen_->instance,
                    {MoveKind::FailoverToAny, targets_[chosen_->target]},
                    chosen_->score};
}

void Evacuator::moved() {
  const std::size_t count = targets_.size();
  auto& members = groups_[chosen_->group].members;
  members.erase(std::ranges::find(members, chosen_->instance));
  if (members.empty()) std::fill_n(&estimates_[chosen_->group * count], count, kInfinity);
  totals_ = chosen_totals_;
  for (std::size_t c = 0; c < columns_.size(); ++c) {
    columns_[c].now.sum = chosen_sums_[c].sum;
    columns_[c].now.variance = chosen_sums_[c].variance;
  }
  read_target(chosen_->target);
  fill_columns(chosen_->target);
}

namespace {

bool is_member(const EvacueeGroup& group, const Instance& instance, const Placement& placement) {
  const auto fields = [](const Instance& one) {
    return std::tie(one.memory_mib, one.vcpus, one.load, one.status, one.desired_locations);
  };
  return fields(group.model) == fields(instance) &&
         group.model.disk_spindles() == instance.disk_spindles() &&
         group.placement.location_score == placement.location_score &&
         limits::demands_of(group.model) == limits::demands_of(instance);
}

bool repeats_a_tag(const Instance& instance) {
  return std::ranges::any_of(instance.exclusion_tags, [&](TagId tag) {
    return std::ranges::count(instance.exclusion_tags, tag) > 1;
  });
}

}  // namespace

std::vector<EvacueeGroup> group_evacuees(const Cluster& cluster, const State& state,
                                         const Part& part, const BalanceOptions& options,
                                         std::size_t most) {
  const auto any_node_has = [&](std::vector<TagId> Node::* tags) {
    return std::ranges::any_of(part.nodes, [&](NodeId id) { return !(cluster[id].*tags).empty(); });
  };
  if (cluster.has_storage || !cluster.rules.empty() || any_node_has(&Node::migration_tags))
    return {};
  const bool has_locations = any_node_has(&Node::location_tags);
  const auto is_offline = [&](NodeId node) { return !node.is_none() && cluster[node].is_offline; };
  std::vector<EvacueeGroup> groups;
  for (const InstanceId id : part.instances) {
    const Instance& instance = cluster[id];
    const Placement& placement = state[id];
    // A forthcoming instance does not count on an offline node, so its moves are ordinary ones.
    if ((!is_offline(placement.primary) && !is_offline(placement.secondary)) ||
        instance.is_forthcoming || !is_considered(cluster, state, options, id))
      continue;
    const MoveKinds kinds = move_kinds(cluster, state, options, id);
    if (kinds.count == 0 && !kinds.failover) continue;
    if (!placement.secondary.is_none() || kinds.failover || kinds.count != 1 ||
        kinds.kinds.front() != MoveKind::FailoverToAny || repeats_a_tag(instance) ||
        (has_locations && !instance.exclusion_tags.empty()) ||
        !std::ranges::binary_search(part.nodes, placement.primary))
      return {};
    auto group = std::ranges::find_if(
        groups, [&](const EvacueeGroup& one) { return is_member(one, instance, placement); });
    if (group == groups.end()) {
      if (groups.size() == most) return {};
      group = groups.insert(group, {instance, placement, {}});
      group->model.exclusion_tags.clear();
    }
    group->members.push_back(id);
  }
  return groups;
}

}  // namespace ballast::ganeti::fast
