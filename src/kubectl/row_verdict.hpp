// SPDX-License-Identifier: BSD-2-Clause
// The verdict of a row in the plugin's table.
//
// It is the judge's level, and that alone decides the exit status. If the level does not come from
// the checks of a plan, the row also has a cause, which chooses its words and its place in the
// table.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "report/verdict/checks.hpp"

namespace ballast::kubectl {

enum class Cause : std::uint8_t { Checks, Error, Deleted, MayBeDeleted, NotRead, Drift, Health };

struct RowVerdict {
  report::Level level;
  Cause cause = Cause::Checks;

  /// For programs, and for health reports.
  [[nodiscard]] std::string word() const;
  /// For people. A reason may follow after a colon.
  [[nodiscard]] std::string_view label() const;
  /// The position in the table, which starts with the worst.
  [[nodiscard]] std::size_t position() const;

  /// Whether the change or the drain must not start. An error can hide a block.
  [[nodiscard]] bool forbids_start() const {
    return level >= report::Level::Unsafe && cause != Cause::Health;
  }

  friend bool operator==(const RowVerdict&, const RowVerdict&) = default;
};

inline constexpr RowVerdict kErrorRow{report::Level::Unsafe, Cause::Error};
inline constexpr RowVerdict kDeleted{report::Level::Unsafe, Cause::Deleted};
inline constexpr RowVerdict kMayBeDeleted{report::Level::Unsafe, Cause::MayBeDeleted};
inline constexpr RowVerdict kNotRead{report::Level::Unsafe, Cause::NotRead};
inline constexpr RowVerdict kDrift{report::Level::ExistingProblem, Cause::Drift};

}  // namespace ballast::kubectl
