// SPDX-License-Identifier: BSD-2-Clause
#include "reserve_prices.hpp"

#include <cstring>
#include <limits>

namespace ballast::ganeti {

namespace {

/// Neighbouring ranks, in one register: no branch depends on an entry.
using Four = float __attribute__((vector_size(4 * sizeof(float))));
Four four_at(const float* ranks) {
  Four four;
  std::memcpy(&four, ranks, sizeof four);
  return four;
}

/// These ranks once the entry has taken its place.
Four inserted(const float* ranks, float entry) {
  const Four all = Four{} + entry;
  const Four above = four_at(ranks - 1);
  const Four here = four_at(ranks);
  const Four comes = above < all ? above : all;
  return here > comes ? here : comes;
}

}  // namespace

ReservePrices::ReservePrices(const EndState& ends) : ends_(ends), largest_(ends.node_count()) {
  for (std::size_t node = 0; node < largest_.size(); ++node) read(static_cast<std::int32_t>(node));
}

void ReservePrices::set_weights(double first, double fall) {
  for (float& weight : weights_) {
    weight = static_cast<float>(weight_of(MetricId::ReservedTotal) * first);
    first *= fall;
  }
}

ReservePrices::Largest ReservePrices::with(const Largest& largest, float entry) {
  Largest result = largest;
  for (std::size_t rank = 1; rank <= kRanks; rank += 4) {
    const Four four = inserted(&largest[rank], entry);
    std::memcpy(&result[rank], &four, sizeof four);
  }
  return result;
}

ReservePrices::Largest ReservePrices::without(const Largest& largest, float entry) {
  Largest result = largest;
  for (std::size_t rank = 1; rank <= kRanks; rank += 4) {
    const Four here = four_at(&largest[rank]);
    const Four four = here > entry ? here : four_at(&largest[rank + 1]);
    std::memcpy(&result[rank], &four, sizeof four);
  }
  return result;
}

void ReservePrices::read(std::int32_t node) {
  Largest largest{std::numeric_limits<float>::max()};
  for (const auto& [primary, memory] : ends_.peers(static_cast<std::size_t>(node)))
    largest = with(largest, static_cast<float>(memory));
  largest_[static_cast<std::size_t>(node)] = largest;
}

float ReservePrices::entry_of(const Spot& spot) const {
  for (const auto& [primary, memory] : ends_.peers(static_cast<std::size_t>(spot.secondary))) {
    if (primary == spot.primary) return static_cast<float>(memory);
  }
  return 0;
}

void ReservePrices::lift(std::size_t i) {
  lifted_ = ends_.spot(i);
  need_ = static_cast<float>(ends_.need(i));
  const float entry = entry_of(lifted_);
  companions_ = entry - need_;
  left_behind_ = without(largest_[static_cast<std::size_t>(lifted_.secondary)], entry);
  if (companions_ > 0) left_behind_ = with(left_behind_, companions_);
}

double ReservePrices::price(std::int32_t node, const Largest& largest, float entry) const {
  Four sum{};
  for (std::size_t rank = 1; rank <= kRanks; rank += 4)
    sum +=
        four_at(&weights_[rank - 1]) * (inserted(&largest[rank], entry) - four_at(&largest[rank]));
  return static_cast<double>((sum[0] + sum[2]) + (sum[1] + sum[3])) *
         ends_.share_of_mib(static_cast<std::size_t>(node));
}

double ReservePrices::alone_on(std::int32_t node) const {
  return price(node, others_on(node), need_);
}

double ReservePrices::surcharge(const Spot& spot) const {
  const float companions = spot == lifted_ ? companions_ : entry_of(spot);
  if (companions <= 0) return 0;
  const std::int32_t node = spot.secondary;
  const Largest rest = without(others_on(node), companions);
  return price(node, rest, companions + need_) - price(node, rest, companions) - alone_on(node);
}

}  // namespace ballast::ganeti
