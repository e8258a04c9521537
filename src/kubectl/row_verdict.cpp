// SPDX-License-Identifier: BSD-2-Clause
#include "kubectl/row_verdict.hpp"

#include <algorithm>
#include <array>
#include <cassert>

namespace ballast::kubectl {
namespace {

using report::Level;

struct VerdictWords {
  RowVerdict verdict;
  std::string_view label;
  std::string_view word{};  ///< empty if it is that of the level
};

constexpr auto kVerdictWords = std::to_array<VerdictWords>({
    {kErrorRow, "error", "error"},
    {kDeleted, "not safe: deleted", "deleted"},
    {kMayBeDeleted, "not safe: may be deleted", "may-be-deleted"},
    {{Level::Blocked}, "blocked"},
    {{Level::Unsafe}, "not safe"},
    {kNotRead, "not safe: not read", "not-read"},
    {{Level::Unsafe, Cause::Health}, "unhealthy", "unhealthy"},
    {{Level::Caution}, "needs review: a check failed"},
    {{Level::Unchecked}, "needs review: open check"},
    {{Level::ExistingProblem}, "needs review: existing problem"},
    {kDrift, "needs review: drift", "drift"},
    {{Level::NoDanger}, "no danger found"},
    {{Level::Safe}, "safe"},
    {{Level::Unchanged}, "no changes"},
    {{Level::Safe, Cause::Health}, "healthy", "healthy"},
});

}  // namespace

std::size_t RowVerdict::position() const {
  const auto* found = std::ranges::find(kVerdictWords, *this, &VerdictWords::verdict);
  // A cause without words of its own has those of its level.
  if (found == kVerdictWords.end())
    found = std::ranges::find(kVerdictWords, RowVerdict{level}, &VerdictWords::verdict);
  assert(found != kVerdictWords.end());
  return static_cast<std::size_t>(found - kVerdictWords.begin());
}

std::string RowVerdict::word() const {
  const std::string_view own = kVerdictWords.at(position()).word;
  return std::string(own.empty() ? report::verdict_word(level) : own);
}

std::string_view RowVerdict::label() const { return kVerdictWords.at(position()).label; }

}  // namespace ballast::kubectl
