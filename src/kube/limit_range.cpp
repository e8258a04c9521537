// SPDX-License-Identifier: BSD-2-Clause
#include "kube/limit_range.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <optional>
#include <string_view>

#include "core/collect.hpp"
#include "doc/access.hpp"
#include "kube/object.hpp"
#include "kube/quantity.hpp"
#include "kube/quota.hpp"

namespace ballast::kube {
namespace limit_ranger {
namespace {

using doc::Tree;

std::vector<Tree> items_of_type(const Tree& range, std::string_view type) {
  return filtered(items_of(range.at({"spec", "limits"})),
                  [&](const Tree& item) { return text_at(item, {"type"}) == type; });
}

void add_absent_amounts(const Tree* from, Tree& to) {
  for (const auto& [resource, amount] : entries_of(from)) {
    if (value_at(to, {resource}).is_null()) to.set(resource, amount);
  }
}

/// A manifest lacks what the API server derives when it stores the LimitRange: the default limit
/// from the maximum, and the default request from that limit or else from the minimum.
void add_defaults(const Tree& range, Tree& resources) {
  for (const Tree& item : items_of_type(range, "Container")) {
    for (const char* key : {"default", "max"})
      add_absent_amounts(item.find(key), map_at(resources, "limits"));
    for (const char* key : {"defaultRequest", "default", "max", "min"})
      add_absent_amounts(item.find(key), map_at(resources, "requests"));
  }
}

std::string limit_amount_text(std::string_view resource, double amount) {
  return resource == "cpu" ? format_cpu(std::llround(amount * 1000))
                           : format_bytes(std::llround(amount));
}

/// Compares the amounts of a container, a pod or a PVC with one item of a LimitRange.
class ItemCheck {
 public:
  ItemCheck(const Tree& range, std::string subject, QuotaAmounts amounts,
            std::vector<std::string>& found)
      : range_(text_at(range, {"metadata", "name"})),
        subject_(std::move(subject)),
        amounts_(std::move(amounts)),
        found_(found) {}

  /// A PVC has no limit, so its maximum applies to the request.
  void run(const Tree& item, bool needs_limit) {
    for (const auto& [resource, least] : amounts_as_written(item.find("min"))) {
      const std::string rule = "at least " + limit_amount_text(resource, least);
      if (!require("requests", resource, rule)) continue;
      for (const char* kind : {"requests", "limits"}) {
        if (amount(kind, resource).value_or(least) < least - kAmountTolerance)
          report(kind, resource, rule);
      }
    }

    for (const auto& [resource, most] : amounts_as_written(item.find("max"))) {
      const std::string rule = "at most " + limit_amount_text(resource, most);
      if (needs_limit && !require("limits", resource, rule)) continue;
      for (const char* kind : {"limits", "requests"}) {
        if (amount(kind, resource).value_or(most) <= most + kAmountTolerance) continue;
        report(kind, resource, rule);
        break;
      }
    }

    for (const auto& [resource, ratio] : amounts_as_written(item.find("maxLimitRequestRatio"))) {
      const std::string rule = fmt::format("a limit of at most {:g} times the request", ratio);
      if (!require("requests", resource, rule) || !require("limits", resource, rule)) continue;
      const double request = amount("requests", resource).value_or(0);
      const double limit = amount("limits", resource).value_or(0);
      if (request == 0 || limit == 0 ||
          std::round(limit * 1000) / std::round(request * 1000) * 1000 > std::round(ratio * 1000))
        report("limits", resource, rule);
    }
  }

 private:
  [[nodiscard]] std::optional<double> amount(std::string_view kind,
                                             const std::string& resource) const {
    const auto found = amounts_.find(fmt::format("{}.{}", kind, resource));
    return found == amounts_.end() ? std::nullopt : std::optional(found->second);
  }

  bool require(std::string_view kind, const std::string& resource, const std::string& rule) {
    const bool is_stated = amount(kind, resource).has_value();
    if (!is_stated) report(kind, resource, rule);
    return is_stated;
  }

  void report(std::string_view kind, const std::string& resource, const std::string& rule) {
    const auto stated = amount(kind, resource);
    const std::string has =
        stated ? fmt::format("{}.{} {}", kind, resource, limit_amount_text(resource, *stated))
               : fmt::format("no {}.{}", kind, resource);
    found_.push_back(
        fmt::format("{} has {}, but the LimitRange {} demands {}", subject_, has, range_, rule));
  }

  std::string range_;
  std::string subject_;
  QuotaAmounts amounts_;
  std::vector<std::string>& found_;
};

/// The validation of a pod runs after the defaults. The rules for pod templates report a request
/// above a limit that the container states itself.
void check_default_limits(const Tree& container, std::span<const Tree> ranges,
                          std::vector<std::string>& found) {
  for (const auto& [resource, request] :
       amounts_as_written(container.at({"resources", "requests"}))) {
    if (!value_at(container, {"resources", "limits", resource}).is_null()) continue;
    for (const Tree& range : ranges) {
      Tree defaults = Tree::map();
      add_defaults(range, defaults);
      const QuotaAmounts limits = amounts_as_written(defaults.find("limits"));
      if (!limits.contains(resource)) continue;
      if (request > limits.at(resource) + kAmountTolerance)
        found.push_back(fmt::format(
            "the container {} has requests.{} {}, but the LimitRange {} gives it a limit of {}",
            text_at(container, {"name"}), resource, limit_amount_text(resource, request),
            text_at(range, {"metadata", "name"}),
            limit_amount_text(resource, limits.at(resource))));
      break;
    }
  }
}

}  // namespace
}  // namespace limit_ranger

doc::Tree with_default_amounts(doc::Tree spec, std::span<const doc::Tree> ranges) {
  for (const char* list : {"containers", "initContainers"}) {
    if (!value_at(spec, {list}).is_list()) continue;
    for (doc::Tree& container : spec.find(list)->items()) {
      if (!container.is_map()) continue;
      // A limit becomes the missing request before any LimitRange is applied.
      doc::Tree& resources = map_at(container, "resources");
      const doc::Tree limits = value_at(resources, {"limits"});
      limit_ranger::add_absent_amounts(&limits, map_at(resources, "requests"));
      for (const doc::Tree& range : ranges) limit_ranger::add_defaults(range, resources);
    }
  }
  return spec;
}

std::string limit_range_behind(const std::string& key, const doc::Tree& spec,
                               std::span<const doc::Tree> ranges) {
  const auto amount_with = [&](std::span<const doc::Tree> applied) {
    return lookup(pod_amounts(with_default_amounts(spec, applied)), key);
  };
  for (std::size_t i = 0; i < ranges.size(); ++i) {
    if (amount_with(ranges.first(i + 1)) > amount_with({}))
      return text_at(ranges[i], {"metadata", "name"});
  }
  return "";
}

std::string with_defaults_text(const std::string& limit_range) {
  return limit_range.empty() ? "" : " with the defaults of the LimitRange " + limit_range;
}

std::vector<DefaultRequest> default_requests(const doc::Tree& spec,
                                             std::span<const doc::Tree> ranges) {
  if (ranges.empty()) return {};
  const Resources stated = read_pod_rules(spec).requests;
  const Resources admitted = read_pod_rules(with_default_amounts(spec, ranges)).requests;

  std::vector<DefaultRequest> defaults;
  for (const auto& [resource, amount] : admitted) {
    if (amount <= amount_of(stated, resource)) continue;
    defaults.push_back({.resource = resource,
                        .amount = amount,
                        .limit_range = limit_range_behind("requests." + resource, spec, ranges)});
  }
  return defaults;
}

void raise_requests(PodRules& pod, std::span<const DefaultRequest> defaults) {
  for (const DefaultRequest& request : defaults) {
    if (request.amount <= amount_of(pod.requests, request.resource)) continue;
    pod.requests[request.resource] = request.amount;
    pod.defaulted_by[request.resource] = request.limit_range;
  }
}

std::vector<std::string> pod_limit_violations(const doc::Tree& spec,
                                              std::span<const doc::Tree> ranges) {
  using limit_ranger::ItemCheck;
  std::vector<std::string> found;
  for (const doc::Tree* container : all_containers(spec))
    limit_ranger::check_default_limits(*container, ranges, found);

  const doc::Tree admitted = with_default_amounts(spec, ranges);
  for (const doc::Tree& range : ranges) {
    for (const doc::Tree& item : limit_ranger::items_of_type(range, "Container")) {
      for (const doc::Tree* container : all_containers(admitted)) {
        ItemCheck(range, "the container " + text_at(*container, {"name"}),
                  container_amounts(*container), found)
            .run(item, true);
      }
    }
    for (const doc::Tree& item : limit_ranger::items_of_type(range, "Pod"))
      ItemCheck(range, "the pod", pod_amounts(admitted), found).run(item, true);
  }
  return found;
}

std::vector<std::string> claim_limit_violations(std::int64_t bytes,
                                                std::span<const doc::Tree> ranges) {
  std::vector<std::string> found;
  for (const doc::Tree& range : ranges) {
    for (const doc::Tree& item : limit_ranger::items_of_type(range, "PersistentVolumeClaim")) {
      limit_ranger::ItemCheck(range, "a PVC", {{"requests.storage", static_cast<double>(bytes)}},
                              found)
          .run(item, false);
    }
  }
  return found;
}

bool has_valid_amounts(const doc::Tree& range) {
  for (const doc::Tree& item : items_of(range.at({"spec", "limits"}))) {
    for (const auto& field : item.entries()) {
      for (const auto& amount : field.second.entries()) {
        if (!is_valid_amount(amount.second.text())) return false;
      }
    }
  }
  return true;
}

}  // namespace ballast::kube
