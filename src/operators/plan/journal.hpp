// SPDX-License-Identifier: BSD-2-Clause
// What a simulated operator does, and how that becomes a plan.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "ballast/plan.hpp"
#include "ballast/value.hpp"
#include "core/collect.hpp"
#include "plan/effects.hpp"

namespace ballast::operators {

// A plan as it grows: steps, what they wait for, what is in the way.

/// Something is in the way.
struct Block {
  std::string code;  ///< of the operator's rule ("B-...") or the planner's own ("U-...")
  plan::Subject subject;
  std::string demand{};  ///< what would have to hold, in words
  Value required{};
  Value observed{};
};

/// Codes begin with "B-" where the operator's own rules block, with "U-" where the planner refuses.
bool is_refusal(std::string_view code);
/// Gates of all operators are named in one style, small words with hyphens: "B-PD-IN-USE" stops at
/// "pd-in-use". A code in that style is its gate.
std::string gate_of(std::string_view code);

// What a simulated operator does, in terms that do not depend on the system, and the conversion of
// a simulation to a plan.

struct Event {
  /// A step has no number and no phase yet. A text is a change that the operator does not reach
  /// until the block with its code is resolved.
  std::variant<plan::Step, plan::Blocked, CodedText> what;
  bool is_concurrent = false;  ///< the step runs in the phase of the previous step
  std::optional<int> phase{};  ///< overrides that, for an operator that numbers its reconciles
};

/// Adds the standard text and the name of the gate.
plan::Blocked to_blocked(Block block);

/// Returns the number of the new step, or 0 if the event is not a step.
int append(plan::Plan& plan, Event event);

/// Sets the result and the totals. Pods are counted by the actions create-*, delete-*, restart-*.
void set_totals(plan::Plan& plan);

/// Converts the records of a simulation to the steps, blocks, warnings and totals of `plan`.
/// `describe(record, number)` returns the Event of a record; `number` is the one it gets if it is a
/// step. `warnings` refer to records by position, from 1.
template <class Record, class Describe>
void to_plan(const std::vector<Record>& records, std::vector<plan::Warning> warnings,
             Describe describe, plan::Plan& plan) {
  std::vector<int> numbers{0};
  for (const Record& record : records)
    numbers.push_back(append(plan, describe(record, static_cast<int>(plan.steps.size()) + 1)));
  for (plan::Warning& warning : warnings) {
    for (int& step : warning.steps)
      step = step < std::ssize(numbers) ? numbers[static_cast<std::size_t>(step)] : 0;
    std::erase(warning.steps, 0);
    plan.warnings.push_back(std::move(warning));
  }
  set_totals(plan);
}

// The journal in which a simulation records steps, waits and blocks.

/// The content of a journal. `Record` is Event, or a system's own record if its replay needs more
/// facts than a plan has.
template <class Record>
struct Log {
  std::vector<Record> steps;            ///< including waits and blocks
  std::vector<plan::Warning> warnings;  ///< they refer to `steps` by position, from 1
  std::vector<CodedText> notes;
  std::vector<CodedText> assumptions;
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

/// Tells by one text whether two models are the same: what a plan depends on goes in, in a fixed
/// order, one line each.
class Fingerprint {
 public:
  /// Without a line break.
  void add(std::string_view text) { text_.append(text); }
  void line(std::string_view text) { text_.append(text).push_back('\n'); }
  /// "KEY=VALUE".
  template <class T>
  void put(std::string_view key, const T& value) {
    line(fmt::format("{}={}", key, value));
  }
  /// "KEY.NAME=VALUE" for each entry of a map of texts.
  template <class Map>
  void put_all(std::string_view key, const Map& entries) {
    for (const auto& [name, value] : entries) line(fmt::format("{}.{}={}", key, name, value));
  }
  /// For a text that may have a password, which could be guessed from a hash. Only its place among
  /// the distinct hidden texts counts, which still shows whether two parts of the inputs agree.
  void hide(std::string_view text);
  /// The same for each value of a map of texts.
  template <class Map>
  void hide_all(const Map& entries) {
    for (const auto& [name, value] : entries) {
      add(name);
      hide(value);
    }
  }
  /// The entries of a map of fields whose values are not free text.
  void put_typed(const std::map<std::string, std::string>& fields);
  /// SHA-256 of the lines, in hexadecimal digits.
  [[nodiscard]] std::string hex() const;

 private:
  std::string text_;
  std::map<std::string, std::size_t, std::less<>> hidden_;
};

}  // namespace ballast::operators
