// SPDX-License-Identifier: BSD-2-Clause
// The exact score of a set of nodes.
#include "ganeti/score/sheet.hpp"

#include <algorithm>
#include <array>
#include <cassert>
#include <cmath>
#include <utility>

#include "ganeti/score/metrics.hpp"

namespace ballast::ganeti {
namespace {

constexpr bool is_whole_count(MetricId id) {
  return kMetrics[id].statistic == Statistic::Sum && id != MetricId::ReservedTotal;
}

constexpr auto kCountMetrics = [] {
  std::array<MetricId, static_cast<std::size_t>(std::ranges::count_if(kMetricIds, is_whole_count))>
      metrics{};
  std::ranges::copy_if(kMetricIds, metrics.begin(), is_whole_count);
  return metrics;
}();

}  // namespace

void ScoreSheet::recount(Counts& sum, const Counts& before, const Counts& after) {
  for (const MetricId k : kCountMetrics) sum[k] += after[k] - before[k];
}

ScoreSheet::ScoreSheet(const Cluster& cluster, const State& state, std::span<const NodeId> nodes)
    : cluster_(&cluster), tag_pairs_(std::make_shared<TagPairs>()) {
  for (const NodeId node : nodes) add(node, &state[node]);
  fill();
}

ScoreSheet::ScoreSheet(const Cluster& cluster, std::span<const NodeState* const> states,
                       std::span<const NodeId> nodes)
    : cluster_(&cluster), tag_pairs_(std::make_shared<TagPairs>()) {
  for (const NodeId node : nodes) add(node, states[node.index()]);
  fill();
}

void ScoreSheet::add(NodeId node, const NodeState* state) {
  const Node& one = (*cluster_)[node];
  assert(nodes_.empty() || nodes_.back() < node);
  has_locations_ = has_locations_ || !one.location_tags.empty();
  nodes_.push_back(node);
  slots_.push_back({state, one.is_offline ? std::nullopt : std::optional(online_++)});
}

void ScoreSheet::fill() {
  columns_ = std::make_shared<ScoreColumns>(*cluster_, nodes_);
  panels_ = 1 + (columns_->units().size() + kUnitsPerPanel - 1) / kUnitsPerPanel;
  values_.resize(panels_ * online_ * kPanel);
  is_unlike_previous_.assign(online_, 1);
  largest_.resize(panels_ * kPanel);
  masks_.resize((panels_ - 1) * online_ * kPanel);
  std::vector<double> mask(panels_ * kPanel);
  for (std::size_t slot = 0; slot < slots_.size(); ++slot) {
    if (const auto position = slots_[slot].position; position && panels_ > 1) {
      fill_mask(nodes_[slot], mask.data());
      for (std::size_t p = 1; p < panels_; ++p)
        std::copy_n(&mask[p * kPanel], kPanel, &masks_[((p - 1) * online_ + *position) * kPanel]);
    }
    read(slot);
  }
}

std::optional<std::size_t> ScoreSheet::slot_of(NodeId node) const {
  if (node.index() < nodes_.size() && nodes_[node.index()] == node) return node.index();
  const auto found = std::ranges::lower_bound(nodes_, node);
  if (found == nodes_.end() || *found != node) return std::nullopt;
  return static_cast<std::size_t>(found - nodes_.begin());
}

ScoreSheet::Counts ScoreSheet::fill_row(NodeId node, const NodeState& state, double* values) const {
  std::fill_n(values, panels_ * kPanel, 0.0);
  const auto of_node = node_values((*cluster_)[node], state);
  for (std::size_t c = 0; c < kPanelMetrics.size(); ++c) values[c] = of_node[kPanelMetrics[c]];
  const auto units = columns_->units();
  for (std::size_t u = 0; u < units.size(); ++u) {
    if (const auto fraction = unit_fraction(*cluster_, (*cluster_)[node], state, units[u])) {
      values[kPanel + 2 * u] = fraction->now;
      values[kPanel + 2 * u + 1] = fraction->forth;
    }
  }
  Counts counts;
  for (const MetricId k : kCountMetrics) {
    if (ScoreColumns::counts(index_of(k), of_node[k], (*cluster_)[node].is_offline))
      counts[k] = of_node[k];
  }
  return counts;
}

void ScoreSheet::fill_mask(NodeId node, double* mask) const {
  std::fill_n(mask, panels_ * kPanel, 0.0);
  for (const StorageUnit& unit : (*cluster_)[node].units) {
    const auto units = columns_->units();
    const auto found = std::lower_bound(units.begin(), units.end(), unit.key);
    const auto u = static_cast<std::size_t>(found - units.begin());
    mask[kPanel + 2 * u] = mask[kPanel + 2 * u + 1] = 1;
  }
}

void ScoreSheet::update(NodeId node) {
  if (const auto slot = slot_of(node)) read(*slot);
}

void ScoreSheet::read(std::size_t index) {
  const NodeId node = nodes_[index];
  Slot& slot = slots_[index];
  std::vector<double> row(panels_ * kPanel);
  const Counts counts = fill_row(node, *slot.state, row.data());
  recount(counts_sum_, std::exchange(slot.counts, counts), counts);
  if (!slot.position) return;
  update_tag_pairs(slot);
  for (std::size_t i = 0; i < row.size(); ++i)
    largest_[i] = std::max(largest_[i], std::abs(row[i]));
  for (std::size_t p = 0; p < panels_; ++p)
    std::copy_n(&row[p * kPanel], kPanel, &values_[(p * online_ + *slot.position) * kPanel]);
  compare_with_previous(*slot.position);
  compare_with_previous(*slot.position + 1);
}

ScoreSheet::PanelSums ScoreSheet::sums_of(std::size_t panel, std::span<const Row> changed) const {
  const double* rows = panel_values(panel);
  const double* masks = panel_mask(panel);
  PanelSums of{};
  // Visits the runs of unchanged rows and the changed rows between them, in order.
  const auto for_each_run = [&](const auto& visit) {
    std::size_t begin = 0;
    for (const Row& row : changed) {
      assert(begin <= row.position);
      visit(rows + begin * kPanel, begin, row.position - begin);
      visit(row.values + panel * kPanel, row.position, 1);
      begin = row.position + 1;
    }
    visit(rows + begin * kPanel, begin, online_ - begin);
  };
  for_each_run([&](const double* first, std::size_t, std::size_t count) {
    panel::add_rows(first, count, of.sums.data());
  });

  if (masks == nullptr) of.counts.fill(static_cast<double>(online_));
  if (masks != nullptr) panel::add_rows(masks, online_, of.counts.data());
  std::array<double, kPanel> means{};
  for (std::size_t c = 0; c < kPanel; ++c)
    means[c] = of.counts[c] == 0 ? 0 : of.sums[c] / of.counts[c];
  for_each_run([&](const double* first, std::size_t from, std::size_t count) {
    panel::add_squares(first, masks == nullptr ? nullptr : masks + from * kPanel, count,
                       means.data(), of.variances.data());
  });
  for (std::size_t c = 0; c < kPanel; ++c) {
    if (of.counts[c] != 0) of.variances[c] /= of.counts[c];
  }
  return of;
}

void ScoreSheet::update_tag_pairs(Slot& slot) {
  if (!has_locations_) return;
  const TagPairs::Times& now = slot.state->location_exclusions;
  if (slot.tag_pairs == now) return;
  if (tag_pairs_.use_count() > 1) tag_pairs_ = std::make_shared<TagPairs>(*tag_pairs_);
  tag_pairs_->change(slot.tag_pairs, now);
  if (!slot.tag_pairs.empty()) tag_pairs_->drop_unused();
  slot.tag_pairs = now;
}

std::int64_t ScoreSheet::tag_pair_conflicts_with(std::span<const ChangedNode> changed) const {
  if (!has_locations_) return 0;
  TagPairs changes;
  for (const ChangedNode& one : changed) {
    const auto slot = slot_of(one.node);
    if (!slot || !slots_[*slot].position) continue;
    changes.change(slots_[*slot].tag_pairs, one.state->location_exclusions);
  }
  return tag_pairs_->conflicts() + tag_pairs_->change_by(changes);
}

ColumnValues ScoreSheet::results(const Counts& counts, std::int64_t tag_pair_conflicts,
                                 const SumsByPanel& sums) const {
  ColumnValues results(columns_->size());
  for (std::size_t p = 0; p < panels_; ++p) {
    const PanelSums of = sums(p);
    for_each_column(p, [&](std::size_t column, std::size_t at) {
      results[column] = std::sqrt(of.variances[at]);
    });
    if (p == 0)
      results[ScoreColumns::column_of(MetricId::ReservedTotal)] = of.sums[kReservedColumn];
  }
  for (const MetricId k : kCountMetrics) results[ScoreColumns::column_of(k)] = counts[k];
  results[ScoreColumns::column_of(MetricId::LocationExclusion)] =
      static_cast<double>(tag_pair_conflicts);
  return results;
}

ScoreDetail ScoreSheet::detail() const {
  if (online_ == 0) return {};
  const ColumnValues all = results(counts_sum_, tag_pairs_->conflicts(),
                                   [&](std::size_t panel) { return sums_of(panel, {}); });
  const auto value_of = [&](std::size_t column) { return all[column]; };
  ScoreDetail detail;
  detail.has_values = true;
  for (const MetricId k : kMetricIds) detail.values[k] = columns_->metric_value(k, value_of);
  for (std::size_t u = 0; u < columns_->units().size(); ++u) {
    detail.units.push_back({columns_->units()[u],
                            all[columns_->first_unit_of(MetricId::FreeDisk) + u],
                            all[columns_->first_unit_of(MetricId::ForthFreeDisk) + u]});
  }
  detail.total = columns_->score(value_of);
  return detail;
}

double ScoreSheet::plain_part() const {
  double reserved = 0;
  for (std::size_t t = 0; t < online_; ++t) reserved += values_[t * kPanel + kReservedColumn];
  double part = 0;
  const auto add = [&](MetricId metric, double value) { part += weight_of(metric) * value; };
  for (const MetricId k : kCountMetrics) add(k, counts_sum_[k]);
  add(MetricId::LocationExclusion, static_cast<double>(tag_pairs_->conflicts()));
  add(MetricId::ReservedTotal, reserved);
  return part;
}

Running ScoreSheet::running() const {
  std::vector<Running::Aggregate> all(columns_->size());
  for (std::size_t p = 0; p < panels_; ++p) {
    const PanelSums of = sums_of(p, {});
    const auto aggregate = [&](std::size_t at) {
      return Running::Aggregate{of.counts[at], of.sums[at], of.variances[at],
                                largest_[p * kPanel + at]};
    };
    for_each_column(p, [&](std::size_t column, std::size_t at) { all[column] = aggregate(at); });
    if (p == 0) all[ScoreColumns::column_of(MetricId::ReservedTotal)] = aggregate(kReservedColumn);
  }
  for (const MetricId k : kCountMetrics) all[ScoreColumns::column_of(k)].sum = counts_sum_[k];
  return {columns_, std::move(all), tag_pairs_};
}

// The score with a few nodes changed.

namespace {

std::vector<ChangedNode> last_of_each(std::span<const ChangedNode> changed) {
  std::vector<ChangedNode> result;
  result.reserve(changed.size());
  for (std::size_t i = 0; i < changed.size(); ++i) {
    const auto later = changed.subspan(i + 1);
    if (std::ranges::find(later, changed[i].node, &ChangedNode::node) == later.end())
      result.push_back(changed[i]);
  }
  return result;
}

std::vector<ChangedNode> pointers_to(std::span<const MoveEffect::Changed> changed) {
  std::vector<ChangedNode> pointers;
  pointers.reserve(changed.size());
  for (const MoveEffect::Changed& one : changed) pointers.push_back({one.node, &one.state});
  return pointers;
}

}  // namespace

ScoreSheet::Variant ScoreSheet::variant_of(std::span<const ChangedNode> all) const {
  const std::vector<ChangedNode> changed = last_of_each(all);
  Variant variant{counts_sum_, std::vector<double>(changed.size() * panels_ * kPanel), {}, 0};
  for (std::size_t i = 0; i < changed.size(); ++i) {
    const NodeId node = changed[i].node;
    const auto slot = slot_of(node);
    if (!slot) continue;
    double* row = &variant.values[i * panels_ * kPanel];
    recount(variant.counts, slots_[*slot].counts, fill_row(node, *changed[i].state, row));
    if (const auto position = slots_[*slot].position) variant.rows.push_back({*position, row});
  }
  std::ranges::sort(variant.rows, {}, &Row::position);
  variant.tag_pair_conflicts = tag_pair_conflicts_with(changed);
  return variant;
}

ScoreSheet::Variant ScoreSheet::variant_of(std::span<const MoveEffect::Changed> changed) const {
  return variant_of(pointers_to(changed));
}

double ScoreSheet::total_with(std::span<const MoveEffect::Changed> changed) const {
  return total_with(pointers_to(changed));
}

double ScoreSheet::total_with(std::span<const ChangedNode> all) const {
  if (online_ == 0) return 0;
  const Variant variant = variant_of(all);
  return total_of(variant, [&](std::size_t panel) { return sums_of(panel, variant.rows); });
}

double ScoreSheet::total_of(const Variant& variant, const SumsByPanel& sums) const {
  const ColumnValues values = results(variant.counts, variant.tag_pair_conflicts, sums);
  return columns_->score([&](std::size_t column) { return values[column]; });
}

PrefixSums::PrefixSums(std::vector<double> terms)
    : index_(terms.size() + 1), terms_(std::move(terms)) {
  std::uint32_t count = 0;
  for (std::size_t position = 0; position < terms_.size(); ++position) {
    const double term = terms_[count] = terms_[position];
    index_[position + 1] = count += term != 0 ? 1U : 0U;
  }
  terms_.resize(count);
  before_.resize(terms_.size() + 1);
  double sum = 0;
  for (std::size_t i = 0; i < count; ++i) before_[i + 1] = sum += terms_[i];
  for (std::uint32_t i = 0; i < count; ++i) {
    const double bottom = binade_of(before_[i]);
    if (terms_[i] < 0 || !is_in_binade(before_[i + 1], bottom)) {
      crossings_.push_back(i);
    } else if (std::abs(terms_[i] - (before_[i + 1] - before_[i])) == half_unit_of(bottom)) {
      halves_.push_back(i);
    }
  }
  crossings_.push_back(count);
  halves_.push_back(count);
}

double PrefixSums::sum_with(std::span<const Replacement> replacements) const {
  double sum = 0;
  std::size_t from = 0;
  for (const auto& [position, term] : replacements) {
    sum = continued(sum, from, index_[position]) + term;
    from = index_[position + 1];
  }
  return continued(sum, from, terms_.size());
}

double PrefixSums::continued(double sum, std::size_t from, std::size_t to) const {
  while (sum != before_[from]) {
    if (const std::size_t end = end_of_leap(sum, from, to); end > from) {
      sum = before_[end] + (sum - before_[from]);
      from = end;
    }
    if (from == to) return sum;
    sum += terms_[from++];
  }
  return before_[to];
}

// How far `sum` keeps its distance from the plain one.
std::size_t PrefixSums::end_of_leap(double sum, std::size_t from, std::size_t to) const {
  const double plain = before_[from];
  const double bottom = binade_of(plain);
  if (plain < 0 || !is_in_binade(sum, bottom)) return from;
  std::size_t end = std::min(to, *std::ranges::lower_bound(crossings_, from));
  if (has_odd_units(sum) != has_odd_units(plain))
    end = std::min(end, *std::ranges::lower_bound(halves_, from));
  while (!is_in_binade(before_[end] + (sum - plain), bottom)) --end;
  return end;
}

}  // namespace ballast::ganeti
