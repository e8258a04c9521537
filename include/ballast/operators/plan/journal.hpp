// SPDX-License-Identifier: BSD-2-Clause
// The journal in which a simulation records steps, waits and blocks.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "ballast/core/collect.hpp"
#include "ballast/operators/plan/event.hpp"

namespace ballast::operators {

/// The content of a journal. `Record` is Event, or a system's own record if its replay needs more
/// facts than a plan has.
template <class Record>
struct Log {
  std::vector<Record> steps;            ///< including waits and blocks
  std::vector<plan::Warning> warnings;  ///< they refer to `steps` by position, from 1
  std::vector<plan::CodedText> notes;
  std::vector<plan::CodedText> assumptions;
};

/// `Content` is a Log, or a struct with at least its members. A function that returns a bool says
/// whether the operator proceeds.
template <class Content = Log<Event>>
class Journal : public Content {
 public:
  using Record = typename decltype(Content::steps)::value_type;

  Journal() = default;
  /// The arguments are the options of the same names.
  Journal(bool assume_healthy, bool allow_unsafe)
      : assume_healthy_(assume_healthy), allow_unsafe_(allow_unsafe) {}

  /// The reference is valid until the next record is added.
  Record& record(Record step) { return this->steps.emplace_back(std::move(step)); }

  /// A block that may clear by itself. With --assume-healthy, `wait` is recorded instead.
  bool block_or_wait(Record block, Record wait) {
    record(std::move(assume_healthy_ ? wait : block));
    return assume_healthy_;
  }

  /// The operator would take an unsafe step. With --allow-unsafe, `danger` is recorded instead.
  bool reject(Record block, plan::Warning danger) {
    if (allow_unsafe_) {
      this->warnings.push_back(std::move(danger));
    } else {
      record(std::move(block));
    }
    return allow_unsafe_;
  }

  /// Both ignore repetitions.
  void note(std::string code, std::string text) {
    append_once(this->notes, {std::move(code), std::move(text)});
  }
  void assume(std::string code, std::string text) {
    append_once(this->assumptions, {std::move(code), std::move(text)});
  }

  // An operator that polls records the same wait in every reconcile. Such a wait stays open until
  // it is released, and a later one may replace it. These functions need is_open_wait(Record).

  typename std::vector<Record>::iterator first_open_step() {
    auto& all = this->steps;
    closed_ = std::min(closed_, all.size());
    while (closed_ < all.size() && !is_open_wait(all[closed_])) ++closed_;
    return all.begin() + static_cast<std::ptrdiff_t>(closed_);
  }

  /// Removes the open waits that match, as if they had never been recorded.
  template <class Predicate>
  void drop_waits(Predicate matches) {
    const auto is_dropped = [&](const Record& step) { return is_open_wait(step) && matches(step); };
    const auto first = first_open_step();
    this->steps.erase(std::remove_if(first, this->steps.end(), is_dropped), this->steps.end());
  }

  /// Sets `is_released` in the open waits that match.
  template <class Predicate>
  void release_waits(Predicate matches) {
    std::for_each(first_open_step(), this->steps.end(), [&](Record& step) {
      if (is_open_wait(step) && matches(step)) step.is_released = true;
    });
  }

 private:
  bool assume_healthy_ = false;
  bool allow_unsafe_ = false;
  std::size_t closed_ = 0;  ///< none of the first `closed_` records is an open wait
};

}  // namespace ballast::operators
