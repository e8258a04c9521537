// SPDX-License-Identifier: BSD-2-Clause
// The bound on the work that a repository can cause. A few lines of a pull request can ask for
// millions of Applications, so every stage that multiplies its input pays here first.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <optional>

#include "core/result.hpp"

namespace ballast::repo {

/// docs/limits.md states the limits.
class Budget {
 public:
  enum Item : std::uint8_t { Deployers, Objects, DatabaseObjects, Bytes };

  /// False from the moment at which any limit is exceeded. The caller then stops, and may leave its
  /// result incomplete, because status() fails the whole run.
  bool spend(Item item, std::size_t amount = 1);
  /// `what` completes "the input has ...".
  void refuse(const std::string& what);
  /// The counts apply to each revision, and the time to the whole run.
  void start_revision() { spent_ = {}; }

  [[nodiscard]] std::chrono::seconds time_left() const;
  [[nodiscard]] Status status() const { return error_ ? fail(*error_) : Status(); }

 private:
  std::array<std::size_t, Bytes + 1> spent_{};
  std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
  std::optional<Error> error_;
};

}  // namespace ballast::repo
