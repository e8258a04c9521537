// SPDX-License-Identifier: BSD-2-Clause
// The loops that only map, filter, add up, join or look up.
#pragma once

#include "ballast/value.hpp"
#include "core/contains.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <functional>
#include <optional>

namespace ballast {

/// `convert(element)` of each element that satisfies `keep`.
template <class Range, class Predicate, class Convert = std::identity>
auto filtered(Range&& range, Predicate keep, Convert convert = {}) {
  std::vector<std::decay_t<decltype(std::invoke(convert, *std::begin(range)))>> result;
  for (auto&& element : range) {
    if (std::invoke(keep, element)) result.push_back(std::invoke(convert, element));
  }
  return result;
}

template <class Range, class Convert>
auto mapped(Range&& range, Convert convert) {
  const auto all = [](const auto& /*element*/) { return true; };
  return filtered(range, all, convert);
}

template <class Range, class Convert = std::identity>
std::string joined(const Range& range, std::string_view separator, Convert convert = {}) {
  return fmt::format("{}", fmt::join(mapped(range, convert), separator));
}

template <class Range, class Convert = std::identity>
auto sum_of(const Range& range, Convert convert = {}) {
  decltype(+std::invoke(convert, *std::begin(range))) sum{};
  for (const auto& element : range) sum += std::invoke(convert, element);
  return sum;
}

template <class Range, class Convert = std::identity>
Value value_list(const Range& range, Convert convert = {}) {
  return mapped(range, [&](const auto& element) { return Value(std::invoke(convert, element)); });
}

template <class T>
Value value_or_null(const std::optional<T>& value) {
  return value ? Value(*value) : Value();
}

/// The value of `key`, or `fallback` if the map has no such key.
template <class Map>
typename Map::mapped_type lookup(const Map& map, const typename Map::key_type& key,
                                 typename Map::mapped_type fallback = {}) {
  const auto found = map.find(key);
  return found == map.end() ? std::move(fallback) : found->second;
}

template <class T, class Range>
void append_all(std::vector<T>& list, const Range& more) {
  list.insert(list.end(), more.begin(), more.end());
}

template <class T>
void append_once(std::vector<T>& list, std::type_identity_t<T> value) {
  if (!contains(list, value)) list.push_back(std::move(value));
}

/// Adds to a sum that stays unknown until one of its terms is known.
inline void add_known(std::optional<std::int64_t>& sum, std::optional<std::int64_t> term) {
  if (term) sum = sum.value_or(0) + *term;
}

}  // namespace ballast
