// SPDX-License-Identifier: BSD-2-Clause
#include "plan/new_groups.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"

namespace ballast::plan {
namespace {

constexpr const char* kProcessGroup = "process_group";

bool is_ordinal(std::string_view text) {
  return !text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos;
}

std::string host_in(const Value& address) {
  const auto* text = address.get<std::string>();
  return text == nullptr ? "" : text->substr(0, text->rfind(':', text->rfind(":tls") - 1));
}

/// "shop-log-7.shop.db.svc:4501" gives "shop-log", and an IP address gives "".
std::string class_in_address(const Value& address) {
  const auto* text = address.get<std::string>();
  if (text == nullptr) return "";
  const std::string pod = text->substr(0, text->find('.'));
  const std::size_t dash = pod.rfind('-');
  return dash != std::string::npos && is_ordinal(pod.substr(dash + 1)) ? pod.substr(0, dash) : "";
}

/// The name of a pod ends with the class and the number of its group, and a dot follows it in a DNS
/// name. In the placeholder for its IP address, a space or an angle bracket does.
void remove_id(std::string& address, const Subject& group) {
  const std::string number = group.name.substr(group.name.rfind('-') + 1);
  std::string ending = "-" + group.group + "-" + number;
  std::ranges::replace(ending, '_', '-');
  for (const char* next : {".", " ", ">"}) {
    if (const std::size_t at = address.find(ending + next); at != std::string::npos)
      address.replace(at + ending.size() - number.size(), number.size(), "new");
  }
}

Value coordinators_without(const ValueList& coordinators, const std::vector<Subject>& groups) {
  std::vector<std::string> addresses;
  for (const Value& coordinator : coordinators) {
    const auto* text = coordinator.get<std::string>();
    std::string& address = addresses.emplace_back(text == nullptr ? "" : *text);
    for (const Subject& group : groups) remove_id(address, group);
  }
  std::ranges::sort(addresses);
  return text_list(addresses);
}

/// The class and the zone of each pod at the end of the plan.
std::multiset<std::pair<std::string, std::string>> final_places(const Plan& plan) {
  std::multiset<std::pair<std::string, std::string>> places;
  for (const PlacedPod& pod : plan.pods) {
    if (pod.after) places.emplace(pod.group, pod.after->zone);
  }
  return places;
}

}  // namespace

std::vector<Subject> objects_of(const Step& step) {
  std::vector<Subject> objects{step.subject};
  append_all(objects, step.targets);
  return objects;
}

GroupIds invented_ids(const Plan& plan) {
  GroupIds ids;
  for (const Step& step : plan.steps) {
    if (step.action != "add-process-group") continue;
    for (const Subject& group : objects_of(step)) ids.insert(group.name);
  }
  return ids;
}

GroupIds real_ids(const Plan& planned, const Plan& today) {
  GroupIds ids;
  for (const PlacedPod& pod : planned.pods) ids.insert(pod.name);
  // Early plans list no pods, but have an inventory or at least their steps.
  const Value* inventory = planned.objects.find(kProcessGroup);
  if (ids.empty() && inventory != nullptr && inventory->is_map()) {
    for (const auto& group : *inventory->get<ValueMap>()) ids.insert(group.first);
  }
  for (const Step& step : planned.steps) {
    for (const Subject& object : objects_of(step)) ids.insert(object.name);
  }

  for (const Plan* plan : {&planned, &today}) {
    for (const std::string& id : invented_ids(*plan)) ids.erase(id);
  }
  return ids;
}

Subject unnamed(Subject group) {
  if (group.kind == kProcessGroup) group.name = "new " + group.group;
  return group;
}

Plan without_ids(Plan plan, const GroupIds& ids) {
  std::vector<Subject> groups;
  for (PlacedPod& pod : plan.pods) {
    if (!ids.contains(pod.name)) continue;
    pod.name = unnamed(groups.emplace_back(Subject{kProcessGroup, pod.name, pod.group})).name;
  }
  if (const Value* addresses = plan.after.find("coordinators"); addresses && addresses->is_list())
    plan.after.set("coordinators", coordinators_without(*addresses->get<ValueList>(), groups));

  for (Step& step : plan.steps) {
    std::vector<Subject> objects = objects_of(step);
    for (Subject& object : objects) {
      if (ids.contains(object.name)) object = unnamed(object);
    }
    std::ranges::sort(objects, {}, &Subject::name);
    step.subject = objects.front();
    step.targets.assign(objects.begin() + 1, objects.end());
  }
  return plan;
}

bool has_open_coordinators(const Plan& planned) {
  return contains(planned.steps, "add-process-group", &Step::action) &&
         contains(planned.steps, "change-coordinators", &Step::action);
}

bool is_choice_of_coordinators(const Drift& drift, const Plan& planned, const Plan& today) {
  if (!drift.name.ends_with("coordinators")) return false;
  // If the operator has yet to choose, the comparison of that step judges its choice.
  if (contains(today.steps, "change-coordinators", &Step::action)) return true;

  const auto* before = drift.planned.get<ValueList>();
  const auto* now = drift.found.get<ValueList>();
  if (before == nullptr || now == nullptr || before->size() != now->size()) return false;
  // The IP address of a pod that did not exist yet is a placeholder in angle brackets.
  const auto is_placeholder = [](const Value& address) {
    return address.is_string() && address.get<std::string>()->starts_with('<');
  };
  if (std::ranges::any_of(*before, is_placeholder)) return true;
  // The operator lists them in any order, and takes any one of the servers in a pod.
  if (contains(planned.steps, "change-coordinators", &Step::action) &&
      std::ranges::is_permutation(*before, *now, {}, host_in, host_in))
    return true;
  if (!has_open_coordinators(planned)) return false;

  // With the pods in the same places, any order of the IDs gives each class as many coordinators.
  const std::vector<std::string> planned_classes = mapped(*before, class_in_address);
  const std::vector<std::string> classes = mapped(*now, class_in_address);
  return contains(planned_classes, "") || contains(classes, "") ||
         final_places(planned) != final_places(today) ||
         std::ranges::is_permutation(planned_classes, classes);
}

}  // namespace ballast::plan
