// SPDX-License-Identifier: BSD-2-Clause
// One limit of work for all the searches of a command. A search that runs other searches gives each
// a share, so nesting cannot multiply the cost. The unit is one move or placement that is tried,
// and never time, so that the output is the same on every machine.
#pragma once

#include <algorithm>
#include <cassert>
#include <cstdint>
#include <limits>

namespace ballast::ganeti {

class WorkBudget {
 public:
  /// Without a limit, only the searches' own limits apply.
  WorkBudget() = default;
  explicit WorkBudget(std::int64_t work) : left_(work) {}

  /// One of so many equal parts of what is left. Its work and its shortage also count here, so this
  /// budget must outlive it.
  [[nodiscard]] WorkBudget share(std::int64_t parts) {
    assert(parts > 0);
    WorkBudget part(left_ / parts);
    part.whole_ = this;
    return part;
  }

  void spend(std::int64_t work) {
    left_ = std::max<std::int64_t>(0, left_ - work);
    if (whole_ != nullptr) whole_->spend(work);
  }

  /// Ask before a step that cannot be interrupted. If the result is false, leave the step out.
  [[nodiscard]] bool allows(std::int64_t work = 1) {
    if (left_ < work) note_shortage();
    return left_ >= work;
  }

  /// Runs a search that counts `work` down. It gets `wanted`, but at most one of so many equal
  /// parts of what is left.
  template <class Search>
  void lend(std::int64_t& work, std::int64_t wanted, std::int64_t parts, const Search& search) {
    const std::int64_t granted = work = std::min(wanted, left_ / parts);
    search();
    spend(granted - work);
    // short_way() ends a pass when half of its work is gone.
    if (granted < wanted && work <= granted / 2) note_shortage();
  }

  /// Whether some search had to stop early, so that a better result may exist.
  [[nodiscard]] bool has_run_out() const { return has_run_out_; }

 private:
  void note_shortage() {
    has_run_out_ = true;
    if (whole_ != nullptr) whole_->note_shortage();
  }

  std::int64_t left_ = std::numeric_limits<std::int64_t>::max();
  WorkBudget* whole_ = nullptr;
  bool has_run_out_ = false;
};

}  // namespace ballast::ganeti
