// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace ballast::ganeti {

/// Name -> index, one flat table; a name that is put again means the later index. Its own copies of
/// the names lie side by side, which a cache holds where the lines of a file would not fit.
class NameIndex {
 public:
  explicit NameIndex(std::size_t expected);

  void put(std::string_view name, std::int32_t index);
  /// -1 where the name is not known.
  [[nodiscard]] std::int32_t find(std::string_view name) const;

 private:
  struct Slot {
    std::size_t begin = 0;  ///< in `names_`
    std::uint32_t length = 0;
    std::int32_t index = -1;
  };
  [[nodiscard]] std::size_t slot_of(std::string_view name) const;

  std::string names_;
  std::vector<Slot> slots_;  ///< size: a power of two, at most half full
};

}  // namespace ballast::ganeti
