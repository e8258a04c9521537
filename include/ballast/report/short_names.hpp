// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace ballast::report {

/// Names without the ending, from a dot on, that all of them have.
class ShortNames {
 public:
  explicit ShortNames(const std::vector<std::string>& names);
  [[nodiscard]] std::string_view shown(std::string_view name) const;
  /// A text in which the ending is left out wherever a name ends.
  [[nodiscard]] std::string shorten(std::string text) const;
  /// ".example.com"; empty: none.
  [[nodiscard]] const std::string& ending() const { return ending_; }

 private:
  std::string ending_;
};

}  // namespace ballast::report
