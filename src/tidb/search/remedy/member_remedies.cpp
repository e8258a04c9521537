// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/core/strings.hpp"
#include "ballast/core/words.hpp"
#include "ballast/tidb/search/remedy/parts.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace ballast::tidb {

namespace {

constexpr std::string_view kForce = "tidb.pingcap.com/force-upgrade=true";

void quorum(Candidates& into, const Input& input, const Line& block) {
  const std::vector<std::string> sick = sick_members(input);
  if (!sick.empty()) {
    into.add(fmt::format("apply the same edit after {} {} repaired or replaced", join(sick, ", "),
                         of_count(sick.size(), "is", "are")),
             {}, {}, {}, heal_members);
    add_slots(into, input, block, sick, "remove the unhealthy members instead");
  }
  if (input.options.profile == Profile::V2) {
    into.add(fmt::format("change one PD group at a time: {} first, and the others in later edits",
                         block.set),
             {Loss::Effort, "two edits"}, {}, {},
             [c = component_of(block), set = block.set](Input& changed) {
               for (SetSpec& other : changed.desired.of(c)) {
                 const LiveSet* live = changed.live.find(c, other.name);
                 if (other.name != set && live != nullptr) other = live->spec;
               }
             });
  }
  add_old_replicas(into, input, block);
}

/// Whether PD's template is what keeps it down: its pods restart for a new one, or cannot start.
bool template_is_the_cause(const Input& input, Component c) {
  return std::ranges::any_of(input.live.of(c), [&](const LiveSet& live) {
    const SetSpec* spec = input.desired.find(c, live.name);
    const bool changes = spec != nullptr && !restart_fields(live.spec, *spec).empty();
    return changes && (live.rolling() || std::ranges::any_of(live.pods, [](const LivePod& pod) {
                         return !pod.waiting_reason.empty();
                       }));
  });
}

void no_quorum(Candidates& into, const Input& input, const Line& block) {
  const bool template_helps =
      template_is_the_cause(input, component_of(block)) && !input.desired.force_upgrade;

  into.add(fmt::format("{}bring back {}", template_helps ? "" : "no edit can fix this; ",
                       join(sick_members(input), ", ")),
           {Loss::None, ""}, {}, {}, heal_members);
  if (template_helps) {
    into.add("if the template is the cause, correct it and set the force-upgrade annotation",
             {Loss::Service, "all PD pods of the set may restart at once"}, {},
             {annotate(input, std::string(kForce))},
             [](Input& changed) { changed.desired.force_upgrade = true; });
  }
  into.add("if their data is lost, rebuild PD with pd-recover",
           {Loss::Service, "PD is unavailable meanwhile, and its settings are reset"}, {}, {},
           heal_members);
}

void in_use(Candidates& into, const Input& input, const Line& block) {
  add_old_replicas(into, input, block);
  std::vector<std::string> keys;
  for (const Component c : kAllComponents) {
    if (!row_of(c).depends_on.contains(component_of(block))) continue;
    for (const SetSpec& set : input.desired.of(c)) {
      if (set.replicas > 0) keys.push_back(set_key(input.desired, c, set.name, "replicas") + "=0");
    }
  }
  into.add("scale the other components to 0 first, and PD in a second edit",
           {Loss::Data, "the cluster and all its data are lost"}, std::move(keys), {},
           [pd = component_of(block)](Input& changed) {
             for (SetSpec& set : changed.desired.of(pd)) {
               const LiveSet* live = changed.live.find(pd, set.name);
               if (live != nullptr) set.replicas = live->replicas;
             }
             for (const Component c : kAllComponents) {
               if (!row_of(c).depends_on.contains(pd)) continue;
               for (SetSpec& set : changed.desired.of(c)) set.replicas = 0;
             }
           });
}

void check(Candidates& into, const Input& input) {
  into.add("remove the check annotation",
           {Loss::Redundancy, "PD tolerates no further failure during a restart"}, {},
           {annotate(input, "tidb.pingcap.com/pd-check-quorum-before-upgrade-")},
           [](Input& changed) { changed.desired.check_pd_quorum = false; });
  into.add("repair the member", {}, {}, {}, heal_members);
}

}  // namespace

void member_remedies(Candidates& into, const Input& input, const Line& block) {
  const std::string& code = block.code;
  if (code == "U-PD-QUORUM") quorum(into, input, block);
  if (code == "B-PD-NO-QUORUM") no_quorum(into, input, block);
  if (code == "B-PD-IN-USE") in_use(into, input, block);
  if (code == "B-PD-UNHEALTHY") into.add("repair the named member first", {}, {}, {}, heal_members);
  if (code == "B-PD-CHECK") check(into, input);
  if (code == "B-NOT-SYNCED") {
    into.add("plan again with current output of pd-ctl, or wait until the operator has synced", {},
             {}, {}, [](Input& changed) {
               changed.live.synced = {};
               changed.live.optional_synced = {};
             });
  }
}

}  // namespace ballast::tidb
