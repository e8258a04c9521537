// SPDX-License-Identifier: BSD-2-Clause
// The lowest margins of a plan as full statements. A safe margin must not read like a violation.
#include <fmt/format.h>

#include <optional>

#include "ballast/core/words.hpp"
#include "ballast/report/words.hpp"
#include "sentences.hpp"

namespace ballast::report {
namespace {

std::string zones_statement(const std::string& down, std::int64_t zones) {
  if (zones < 0)
    return fmt::format("with {} down, more zones are down than the database tolerates", down);
  return fmt::format("with {} down, {} may fail", down,
                     zones == 0 ? "no further zone" : counted(zones, "more zone"));
}

std::string quorum_statement(const std::string& where, std::int64_t left, std::int64_t required) {
  const std::string_view verb = of_count(left, "is", "are");
  if (where == "pd")
    return fmt::format("{} {} healthy; a quorum needs {}", counted(left, "PD member"), verb,
                       required);
  // Plans of several clusters put "namespace/name: " before the place.
  const std::size_t colon = where.rfind(": ");
  const std::size_t start = colon == std::string::npos ? 0 : colon + 2;
  return fmt::format("{}{} of {} {} reachable; a quorum needs {}", where.substr(0, start), left,
                     where.substr(start), verb, required);
}

std::string replicas_statement(const std::string& where, std::int64_t left, std::int64_t required) {
  const std::string up =
      fmt::format("{} {} up", counted(left, member_noun(where)), of_count(left, "is", "are"));
  if (where != "tikv") return fmt::format("{}; the service needs {}", up, required);
  return fmt::format("{}; a Region needs {} of its {}", up, required / 2 + 1,
                     counted(required, "replica"));
}

std::string space_statement(const plan::Weakest& margin, std::int64_t left, std::int64_t required) {
  const std::string minimum = required == 0 ? "" : "; the minimum is " + size_text(required);
  if (margin.what == "free space")
    return fmt::format("{} of disk space is free on {}{}", size_text(left), margin.where, minimum);
  if (left < 0) {
    return fmt::format("{} is {} short of its N+1 memory reserve", margin.where,
                       size_text(left).substr(1));
  }
  return fmt::format("{} has {} of memory free beyond its N+1 reserve{}", margin.where,
                     size_text(left), minimum);
}

std::optional<std::string> known_statement(const plan::Weakest& margin) {
  if (margin.where.empty()) return std::nullopt;
  if (margin.what == "redundancy" && margin.left.is_null())
    return "redundancy is reduced for " + margin.where;
  if (margin.what == "availability" && margin.left.is_string())
    return fmt::format("{}, which causes {}", margin.where, value_text(margin.left));
  const auto* left = margin.left.get<std::int64_t>();
  if (left == nullptr) return std::nullopt;
  const auto* given = margin.required.get<std::int64_t>();
  const std::int64_t required = given == nullptr ? 0 : *given;
  if (margin.what == "redundancy") return zones_statement(margin.where, *left);
  if (margin.what == "quorum") return quorum_statement(margin.where, *left, required);
  if (margin.what == "replicas") return replicas_statement(margin.where, *left, required);
  if (margin.what == "free memory" || margin.what == "free space")
    return space_statement(margin, *left, required);
  return std::nullopt;
}

}  // namespace

std::string weakest_text(const plan::Weakest& weakest) {
  const bool is_during = weakest.left.is_null() || weakest.what == "availability";
  std::string text =
      weakest.step ? fmt::format("{} step {}: ", is_during ? "during" : "after", *weakest.step)
                   : "before the first step: ";
  if (const auto statement = known_statement(weakest)) return text + *statement;
  text += weakest.what;
  if (!weakest.where.empty()) text += " on " + weakest.where;
  if (!weakest.left.is_null()) text += " is " + value_text(weakest.left);
  if (!weakest.required.is_null() && weakest.required != Value(0))
    text += "; the minimum is " + value_text(weakest.required);
  return text;
}

}  // namespace ballast::report
