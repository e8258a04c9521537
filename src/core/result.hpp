// SPDX-License-Identifier: BSD-2-Clause
// What our own code needs to return errors.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "ballast/result.hpp"

namespace ballast {

/// For functions that only succeed or fail.
using Status = Result<void>;

/// Use: `return fail("...");` in a function that returns Result<T>.
inline std::unexpected<Error> fail(std::string message, Place place = {}) {
  return std::unexpected<Error>(Error{std::move(message), std::move(place), Fault::Input});
}
inline std::unexpected<Error> fail(Error error) { return std::unexpected<Error>(std::move(error)); }

/// `text` in double quotes, cut after 60 characters with "...", control characters and invalid
/// UTF-8 as \xNN: fit for one line. An object, as a function would lose against std::quoted
/// wherever <iomanip> is included.
struct Quote {
  std::string operator()(std::string_view text) const;
};
inline constexpr Quote quoted;  // NOLINT(readability-identifier-naming): called as a function

}  // namespace ballast
