// SPDX-License-Identifier: BSD-2-Clause
#include "evidence.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <cstdlib>
#include <set>

#include "ballast/core/collect.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/listed.hpp"
#include "ballast/core/visible.hpp"
#include "ballast/kube/object.hpp"

namespace ballast::operators {
namespace {

/// Collecting the files by hand takes a few minutes, and the clocks of the machines differ.
constexpr std::int64_t kOneMomentSeconds = 600;
constexpr std::size_t kMostRemarks = 10;

std::string file_and_line(Place place) {
  place.column = 0;
  return to_string(place);
}

/// jq rounds the 64-bit IDs of PD to doubles, and such a file is still about the same cluster.
std::string comparable_id(const std::string& value) {
  const bool is_number = value.find_first_not_of("0123456789") == std::string::npos;
  return is_number ? fmt::format("{}", std::strtod(value.c_str(), nullptr)) : value;
}

bool is_newer_than(const Statement& one, const Statement& other) {
  if (one.revision && other.revision && one.revision != other.revision)
    return one.revision > other.revision;
  const auto time = std::max(one.since, one.seen);
  if (!time) return false;
  // The operator records a transition only after it has seen it, and would have recorded a later
  // one.
  if (other.is_copy) return other.since && time >= other.since;
  return other.seen && time > other.seen;
}

void append_remarks(std::vector<Remark>& list, std::string_view code,
                    const std::vector<std::string>& texts) {
  for (std::size_t i = 0; i < std::min(texts.size(), kMostRemarks); ++i)
    list.push_back({std::string(code), visible(texts[i])});
  if (texts.size() > kMostRemarks)
    list.back().text +=
        fmt::format(" ({} more differences are not listed)", texts.size() - kMostRemarks);
}

}  // namespace

void InputEvidence::identify(std::string_view key, const Place& place,
                             std::vector<std::string> values) {
  std::erase(values, "");
  if (values.empty()) return;
  std::set<std::string> seen;
  std::erase_if(values, [&](const std::string& value) { return !seen.insert(value).second; });
  const auto [first, is_first] = identities_.try_emplace(std::string(key), Identity{place, values});
  if (is_first) return;
  std::set<std::string> known;
  for (const std::string& value : first->second.values) known.insert(comparable_id(value));
  const auto is_known = [&](const std::string& one) { return known.contains(comparable_id(one)); };
  if (std::ranges::any_of(values, is_known)) return;
  std::string text =
      fmt::format("it has the {} {}, but {} has {}", key, listed(values, 2),
                  file_and_line(first->second.place), listed(first->second.values, 2));
  // The plugin cannot have read another cluster, and must still work if PD was rebuilt.
  if (are_simultaneous_)
    return contradict(fmt::format("{} does not match the cluster: {}", file_and_line(place), text));
  if (!contains(foreign_, place.file, [](const Error& one) { return one.place.file; }))
    foreign_.push_back({std::move(text), place});
}

void InputEvidence::reject_foreign(std::string_view cluster, std::string_view code,
                                   Diagnostics& errors) const {
  for (const Error& one : foreign_) {
    errors.add(std::string(code), "",
               fmt::format("this input is not about the cluster {}: {}", cluster, one.message),
               one.place);
  }
}

void InputEvidence::mentions(std::int64_t time, const Place& place) {
  if (!newest_ || time > newest_->time) newest_ = {time, place};
}

void InputEvidence::taken_at(std::int64_t time, const Place& place, std::int64_t slack_s) {
  assert(slack_s >= 0);
  mentions(time, place);
  taken_.push_back({time, place, slack_s});
}

std::optional<std::int64_t> InputEvidence::find_outdated() {
  assert(outdated_.empty() && (taken_.empty() || newest_));
  for (const Moment& one : taken_) {
    // Any number can stand for a time, so integers could overflow.
    const double age_s = static_cast<double>(newest_->time) - static_cast<double>(one.time);
    if (age_s <= static_cast<double>(one.slack_s + kOneMomentSeconds)) continue;
    outdated_.push_back(fmt::format("{} is from {}, but {} already has the time {}",
                                    file_and_line(one.place), kube::format_time(one.time),
                                    file_and_line(newest_->place),
                                    kube::format_time(newest_->time)));
  }
  if (outdated_.empty()) return std::nullopt;
  are_simultaneous_ = false;
  return newest_->time;
}

bool InputEvidence::prefers_second(std::string_view subject, const Statement& first,
                                   const Statement& second) {
  assert(first.harm >= 0 && second.harm >= 0);
  if (first.value == second.value || (first.harm > 0 && first.harm == second.harm)) return false;
  if (are_simultaneous_ && first.is_copy != second.is_copy) return first.is_copy;
  const bool is_second_newer = is_newer_than(second, first);
  const bool is_certain = is_second_newer != is_newer_than(first, second);
  const bool takes_second = is_certain ? is_second_newer : second.harm > first.harm;
  const Statement& used = takes_second ? second : first;
  const Statement& other = takes_second ? first : second;
  std::string text =
      fmt::format("{} is {} ({}{}), not {} ({})", subject, used.value, file_and_line(used.place),
                  is_certain ? ", which is newer" : "", other.value, file_and_line(other.place));
  // A status that lags is normal, and does not show that the custom resource is old. A generation
  // that it lacks does, because the operator itself makes that change.
  if (is_certain && other.is_copy && !other.revision) {
    lags_.push_back(std::move(text));
  } else {
    contradict("the inputs disagree, and the plan assumes that " + text);
  }
  return takes_second;
}

void InputEvidence::contradict(std::string text) { conflicts_.push_back(std::move(text)); }

std::vector<Remark> InputEvidence::doubts() const {
  std::vector<Remark> list;
  append_remarks(list, kOutdated, outdated_);
  append_remarks(list, conflict_code_, conflicts_);
  return list;
}

std::vector<Remark> InputEvidence::assumptions() const {
  std::vector<Remark> list;
  append_remarks(list, kStatusBehind, lags_);
  return list;
}

}  // namespace ballast::operators
