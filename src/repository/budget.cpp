// SPDX-License-Identifier: BSD-2-Clause
#include "repository/budget.hpp"

#include <fmt/format.h>

namespace ballast::repo {
namespace {

constexpr std::chrono::seconds kLongestRun{600};

/// In the order of Budget::Item.
constexpr auto kLimits = std::to_array<std::pair<std::size_t, std::string_view>>({
    {10'000, "deployers and generated parameter sets"},
    {100'000, "rendered objects"},
    {2'000, "objects of databases"},
    {std::size_t{128} << 20U, "bytes of manifests"},
});

}  // namespace

bool Budget::spend(Item item, std::size_t amount) {
  const auto& [most, noun] = kLimits.at(item);
  spent_.at(item) += amount;
  if (spent_.at(item) > most) refuse(fmt::format("more than {} {}", most, noun));
  if (time_left().count() <= 0)
    refuse(fmt::format("more than can be rendered in {} s", kLongestRun.count()));
  return !error_;
}

void Budget::refuse(const std::string& what) {
  if (!error_) error_ = Error{"the input has " + what + "; limit the search with -f", {}};
}

std::chrono::seconds Budget::time_left() const {
  return kLongestRun - std::chrono::duration_cast<std::chrono::seconds>(
                           std::chrono::steady_clock::now() - start_);
}

}  // namespace ballast::repo
