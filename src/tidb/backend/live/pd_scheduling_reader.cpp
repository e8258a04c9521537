// SPDX-License-Identifier: BSD-2-Clause
// Reads what pd-ctl prints about PD's scheduling: rules, store limits, schedulers and settings.
#include <algorithm>
#include <array>

#include "../field_reader.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/numbers.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/tidb/backend/pd_config.hpp"
#include "pd_output.hpp"

namespace ballast::tidb {
namespace {

using doc::Tree;

/// A rule, or a bundle of rules as `config placement-rules rule-bundle load` prints it.
bool is_placement_rule(const Tree& node) {
  return node.find("group_id") != nullptr &&
         (node.find("count") != nullptr || node.find("rules") != nullptr);
}

std::optional<Requirement::Op> constraint_op(const std::string& name) {
  if (name == "in") return Requirement::Op::In;
  if (name == "notIn") return Requirement::Op::NotIn;
  if (name == "exists") return Requirement::Op::Exists;
  if (name == "notExists") return Requirement::Op::DoesNotExist;
  return std::nullopt;
}

bool is_rule_group(const Tree& node) {
  return node.find("id") != nullptr && std::ranges::all_of(node.entries(), [](const auto& entry) {
           const auto& [key, value] = entry;
           return key == "id" || key == "index" || key == "override";
         });
}

bool is_scheduler_name(const Tree& node) {
  return !node.is_map() && !node.is_list() && node.text().find("-scheduler") != std::string::npos;
}

bool is_limit_list(const Tree& node) {
  if (node.entries().empty()) return false;
  const auto& [id, limits] = node.entries().front();
  return limits.find("add-peer") != nullptr;
}

void read_rule(const Tree& item, PdScheduling& into, Diagnostics& errors) {
  FieldReader fields(&item, "", errors);
  RangedRule rule;
  rule.group = fields.string("group_id");
  if (const Tree* bundle = fields.find("rules")) {
    into.groups[rule.group] = {fields.number("group_index").value_or(0),
                               is_true(fields.find("group_override"))};
    for (const Tree& one : bundle->items()) read_rule(one, into, errors);
    return;
  }
  rule.name = rule.group + "/" + fields.string("id");
  rule.count = std::min(fields.number("count").value_or(0), kMostReplicas);
  rule.location_labels = label_list(fields.value("location_labels"));
  rule.isolation = isolation_of(fields.value("location_labels"), fields.string("isolation_level"));
  rule.is_voter = fields.string("role") != "learner";
  rule.may_lead = rule.is_voter && fields.string("role") != "follower";
  rule.index = fields.number("index").value_or(0);
  rule.overrides = is_true(fields.find("override"));
  rule.start_key = lower_case(fields.string("start_key"));
  rule.end_key = lower_case(fields.string("end_key"));
  for (const MapReader& one : fields.children("label_constraints")) {
    if (const auto op = constraint_op(one.string("op"))) {
      rule.constraints.push_back({one.string("key"), *op, label_list(one.value("values"))});
    } else {
      fields.complain("E015", *one.node(), "label_constraints",
                      "op must be in, notIn, exists or notExists");
    }
  }
  into.rules.push_back(std::move(rule));
}

void read_limits(const Tree& limits, PdScheduling& into, Diagnostics& errors) {
  // PD takes this for no limit, and 0 too.
  constexpr double kUnlimited = 1e8;
  for (const auto& [key, entry] : limits.entries()) {
    const auto id = parse_number<std::uint64_t>(key);
    const auto limit = value_at(entry, {"add-peer"}).as_double();
    if (!id || !limit || !(*limit >= 0)) {
      errors.add("E015", "store-limit",
                 "expected a store ID with an add-peer limit of 0 or more, found " + quoted(key),
                 entry.place());
      continue;
    }
    into.add_peer_limits[*id] =
        *limit == 0 ? kUnlimited : std::clamp(*limit, 1 / kUnlimited, kUnlimited);
  }
}

void read_schedulers(const Tree& names, PdScheduling& into) {
  constexpr std::string_view kEviction = "evict-leader-scheduler";
  into.has_evictions = std::ranges::any_of(
      names.items(), [&](const Tree& name) { return name.text().starts_with(kEviction); });
}

}  // namespace

Isolation isolation_of(const Tree& labels, const std::string& level) {
  Isolation keys = label_list(labels);
  const auto last = std::ranges::find(keys, level);
  keys.erase(last == keys.end() ? keys.begin() : last + 1, keys.end());
  return keys;
}

bool read_scheduling(const Tree& document, PdScheduling& into, Diagnostics& errors) {
  const Tree& first = document.items().empty() ? document : document.items().front();
  if (is_placement_rule(first)) {
    if (!document.is_list()) read_rule(document, into, errors);
    for (const Tree& item : document.items()) read_rule(item, into, errors);
  } else if (document.is_list() && is_rule_group(first)) {
    into.are_groups_known = true;
    for (const Tree& item : document.items()) {
      FieldReader fields(&item, "", errors);
      into.groups[fields.string("id")] = {fields.number("index").value_or(0),
                                          is_true(fields.find("override"))};
    }
  } else if (document.is_list() && is_scheduler_name(first)) {
    read_schedulers(document, into);
  } else if (const Tree* ranges = document.find("store-id-ranges")) {
    for (const auto& [id, unused] : ranges->entries())
      into.evicted_stores.insert(parse_number<std::uint64_t>(id).value_or(0));
  } else if (is_limit_list(document)) {
    read_limits(document, into, errors);
  } else {
    return false;
  }
  return true;
}

void read_schedule_settings(const Tree& schedule, PdScheduling& into, Diagnostics& errors) {
  static const std::array<StoppingSetting, 3> kStopping{{
      {"halt-scheduling", "true", "false", true, true},
      {"replica-schedule-limit", "0", "64", true, false},
      {"leader-schedule-limit", "0", "4", false, true},
  }};
  append_all(into.stopping_settings, filtered(kStopping, [&](const StoppingSetting& setting) {
               return text_at(schedule, {setting.name}) == setting.value;
             }));
  if (text_at(schedule, {"store-limit-version"}) == "v2") into.has_flow_control = true;
  read_limits(value_at(schedule, {"store-limit"}), into, errors);
}

}  // namespace ballast::tidb
