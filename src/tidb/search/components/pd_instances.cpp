// SPDX-License-Identifier: BSD-2-Clause
// Operator v2 does not check PD's quorum, and it updates all PD groups concurrently. So the planner
// also counts the members that other groups restart in the same pass.
#include "ballast/core/words.hpp"
#include "pd.hpp"
#include <algorithm>

namespace ballast::tidb {

/// For an instance without a known name, this is any member of the group, preferably a healthy one.
Member* PdRules::member_of(const SetSpec& group, const std::string& pod) const {
  if (Member* member = live_.member_of(pod); member != nullptr || !pod.ends_with('?'))
    return member;
  Member* best = nullptr;
  for (Member& member : live_.members) {
    if (member.name.starts_with(group.statefulset + "-") &&
        (best == nullptr || (!best->healthy && member.healthy)))
      best = &member;
  }
  return best;
}

bool PdRules::may_remove_instance(const InstanceRef& instance) {
  const Member* member = member_of(instance.group, instance.pod);
  if (member == nullptr) return true;
  const std::int64_t marked = std::ranges::count_if(instance.marked, [&](const std::string& pod) {
    const Member* other = member_of(instance.group, pod);
    return other != nullptr && other->healthy;
  });
  const std::int64_t healthy =
      live_.healthy_members() - marked - restarting_[journal_.pass] - (member->healthy ? 1 : 0);
  return check_removal(at(instance.group.name, instance.pod), healthy, members() - 1 - marked);
}

void PdRules::remove_instance(const InstanceRef& instance, Line& step) {
  step.substeps = {"if it is leader: transfer to the peer healthy longest", "delete the member"};
  const Member* member = member_of(instance.group, instance.pod);
  if (member == nullptr) return;
  if (live_.leader == member->name) live_.leader.clear();
  live_.members.erase(live_.members.begin() + (member - live_.members.data()));
}

bool PdRules::restart_instance(const InstanceRef& instance, Line& step) {
  if (members() > 0 && members() < 3) {
    journal_.warn("W-PD-SMALL", "pd",
                  fmt::format("with only {}, PD is unavailable during each restart",
                              counted(members(), "PD member")));
  }
  Member* member = member_of(instance.group, instance.pod);
  if (member != nullptr && member->healthy) {
    const std::int64_t down = ++restarting_[journal_.pass];
    if (!check_restart(at(instance.group.name, instance.pod), live_.healthy_members() - down,
                       down > 1 ? ": another PD group restarts an instance at the same time" : ""))
      return false;
  }
  step.substeps.emplace_back("if it is leader: transfer to the peer healthy longest");
  if (member != nullptr) member->healthy = true;
  if (live_.leader == instance.pod) live_.leader.clear();
  return true;
}

std::string PdRules::danger_of_removing(std::int64_t count) const {
  const std::int64_t after = members();
  const std::int64_t before = after + count;
  return fmt::format(
      "{} PD members are removed at once ({} -> {}). Until PD has deleted them, its quorum is {} "
      "of {}, and only {} keep running; {}",
      count, before, after, majority_of(before), before, after,
      after < 3 ? "afterwards PD tolerates no failure"
                : fmt::format("afterwards the quorum is {} of {}", majority_of(after), after));
}

}  // namespace ballast::tidb
