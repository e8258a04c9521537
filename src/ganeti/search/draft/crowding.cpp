// SPDX-License-Identifier: BSD-2-Clause
#include "crowding.hpp"

#include <algorithm>
#include <utility>

namespace ballast::ganeti {

namespace {

constexpr double kRent = 3;  // times what is missed

}  // namespace

Crowding::Crowding(const EndState& ends)
    : ends_(ends), rents_(ends.node_count()), missed_(ends.node_count()) {
  Both sum{1, 1};
  for (std::size_t i = 0; i < ends.count(); ++i) {
    sizes_.push_back(
        {ends.memory(i), ends.is_mirrored(i) ? static_cast<double>(ends.copy_mib(i)) : 0});
    sum = {sum.memory + sizes_[i].memory, sum.disk + sizes_[i].disk};
  }
  const auto count = static_cast<double>(ends.count());
  for (Both& size : sizes_) size = {size.memory * count / sum.memory, size.disk * count / sum.disk};
}

void Crowding::refuse(std::size_t i, std::size_t node, double gain) {
  const auto what = ends_.has_disk(i, node) ? &Both::memory : &Both::disk;
  missed_[node].*what = std::max(missed_[node].*what, gain / std::max(1.0, sizes_[i].*what));
}

void Crowding::follow(double rate) {
  for (std::size_t node = 0; node < rents_.size(); ++node) {
    for (const auto what : {&Both::memory, &Both::disk})
      rents_[node].*what +=
          rate * (kRent * std::exchange(missed_[node].*what, 0) - rents_[node].*what);
  }
}

}  // namespace ballast::ganeti
