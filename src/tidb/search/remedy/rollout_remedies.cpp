// SPDX-License-Identifier: BSD-2-Clause
#include "../../model/pd_scheduling.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/kube/quantity.hpp"
#include "ballast/tidb/search/basis/versions.hpp"
#include "blocked_set.hpp"

#include <fmt/format.h>

namespace ballast::tidb {

namespace {

/// The values that lead back, as --set takes them; nothing where one of them does not fit a line.
std::vector<std::string> old_values(const BlockedSet& at, const SetSpec& now, const SetSpec& spec) {
  std::vector<std::string> keys;
  const bool grouped = at.input.desired.form == Form::Groups;
  const auto add = [&](const std::string& name, const std::string& value) {
    keys.push_back(at.assignment(name, value));
  };
  for (const std::string& field : restart_fields(now, spec)) {
    if (field == "image" && spec.has_base_image) {
      const auto tag = now.image.rfind(':');
      if (tag == std::string::npos) return {};
      if (!spec.image.starts_with(now.image.substr(0, tag + 1)))
        add("baseImage", now.image.substr(0, tag));
      add("version", now.image.substr(tag + 1));
    } else if (field == "image" && !grouped) {
      add("image", now.image);
    } else if (field == "version" && grouped) {
      add("template.spec.version", now.version);
    } else if (field == "requests") {
      add(at.requests_key() + ".cpu", kube::format_cpu(now.placement.cpu_milli));
      if (now.placement.memory_bytes > 0)
        add(at.requests_key() + ".memory", kube::format_bytes(now.placement.memory_bytes));
    } else {
      return {};
    }
  }
  return keys;
}

/// The pod runs, and nothing else is in its way.
void make_well(Input& changed, Component c, const std::string& set, const std::string& name) {
  LiveSet* live = changed.live.find(c, set);
  if (live == nullptr) return;
  for (LivePod& pod : live->pods) {
    if (pod.name == name) pod.mark_ready();
  }
  if (Member* member = changed.live.member_of(name)) member->healthy = true;
  if (Store* store = changed.live.store_of(c, name)) store->state = StoreState::Up;
}

/// A change of the input in which the blocked pod has recovered.
std::function<void(Input&)> recovery(const BlockedSet& at) {
  return [c = at.component, set = at.block.set, name = at.block.object](Input& changed) {
    make_well(changed, c, set, name);
  };
}

/// A pod that finds no node: room for it, or nobody who wants it any longer.
void without_node(Candidates& into, const BlockedSet& at) {
  into.add(fmt::format("add a node that fits {} ({} cpu, {} memory)", at.block.object,
                       kube::format_cpu(at.spec->placement.cpu_milli),
                       kube::format_bytes(at.spec->placement.memory_bytes)),
           {Loss::Effort, "more hardware"}, {}, {}, recovery(at));
  if (!row_of(at.component).is_store() || at.live->failures.empty() || at.spec->recover_failover)
    return;
  into.add("repair the failed stores and set recoverFailover, so that the failover pod is removed",
           {Loss::Effort, "the operator removes it only when all desired pods are healthy"},
           {at.assignment("recoverFailover", true)}, {},
           [c = at.component, set = at.block.set, failures = at.live->failures](Input& changed) {
             for (const Failure& failure : failures) make_well(changed, c, set, failure.pod);
             if (SetSpec* wished = wished_set(changed, c, set)) wished->recover_failover = true;
           });
}

void not_well(Candidates& into, const BlockedSet& at) {
  const LivePod* pod = at.pod();
  if (at.spec == nullptr || pod == nullptr) return;
  if (!pod->scheduled) without_node(into, at);
  const auto fields =
      at.before == nullptr ? std::vector<std::string>{} : restart_fields(*at.before, *at.spec);
  if (at.before != nullptr && !fields.empty()) {
    SetSpec reverted = *at.before;
    reverted.replicas = at.spec->replicas;
    into.add(fmt::format("revert the last change ({})", join(fields, ", ")),
             {Loss::Wish, "the change is not applied"}, old_values(at, *at.before, *at.spec), {},
             at.edit([reverted](SetSpec& set) { set = reverted; }));
  }
  if (!pod->scheduled) return;
  // Any other template makes the stuck pod an outdated one, which is restarted in its turn.
  into.add("correct the template, so that the operator restarts the pod again",
           {Loss::Effort, "you must find the cause first"}, {}, {},
           at.edit([](SetSpec& set) { set.pod_template["image"] = "corrected"; }));
  // The same template again: only where it is not the template that keeps the pod down.
  if (pod->waiting_reason.empty()) {
    into.add("if the template is correct, delete the pod so that it is recreated",
             {Loss::Service, fmt::format("{} stays unavailable meanwhile", pod->name)}, {},
             {kubectl(at.input, "delete pod " + pod->name)}, recovery(at));
  }
}

void data_sub_dir(Candidates& into, const BlockedSet& at) {
  const std::string old = at.live == nullptr ? "" : at.live->spec.data_sub_dir;
  into.add("revert dataSubDir", {Loss::Wish, "the data directory does not change"},
           {at.assignment("dataSubDir", old.empty() ? "null" : old)}, {},
           at.edit([old](SetSpec& set) { set.data_sub_dir = old; }));
}

/// Groups: an older component keeps the newer one back.
void version_gate(Candidates& into, const Input& input, const Line& block) {
  const SetSpec* held = input.desired.find(component_of(block), block.set);
  if (held == nullptr) return;
  std::vector<std::string> keys;
  for (const Component c : kAllComponents) {
    if (!row_of(held->component).group_upgrades_after.contains(c)) continue;
    for (const SetSpec& group : input.desired.of(c)) {
      const auto version = parse_version(group.version);
      if (version && *version < parse_version(held->version).value_or(*version))
        keys.push_back(fmt::format("{}={}",
                                   set_key(input.desired, c, group.name, "template.spec.version"),
                                   held->version));
    }
  }
  into.add("upgrade the earlier components to the same version",
           {Loss::Effort, "they are upgraded, too"}, std::move(keys), {},
           [before = held->component, version = held->version](Input& changed) {
             for (const Component c : kAllComponents) {
               if (!row_of(before).group_upgrades_after.contains(c)) continue;
               for (SetSpec& group : changed.desired.of(c)) {
                 group.version = version;
                 group.pod_template["version"] = version;
               }
             }
           });
  into.add("set the Cluster's spec.upgradePolicy to NoConstraints, which disables the order",
           {Loss::Service, "incompatible versions may run together"}, {}, {},
           [](Input& changed) { changed.desired.no_constraints = true; });
}

void in_the_way(Candidates& into, const Input& input, const Line& block) {
  if (block.code == "B-GATE" && input.options.profile == Profile::V2)
    return version_gate(into, input, block);
  into.add("wait until the earlier component has finished, or repair it", {}, {}, {},
           [blocked = component_of(block)](Input& changed) {
             heal_members(changed);
             changed.live.other_phases.clear();
             for (Store& store : changed.live.stores) {
               if (has_failed(store.state)) store.state = StoreState::Up;
             }
             for (const Component c : kAllComponents) {
               if (!row_of(blocked).depends_on.contains(c)) continue;
               for (LivePod& pod : all_pods(changed.live, c)) pod.ready = true;
             }
           });
}

void drain_before_deletion(Candidates& into, const Input& input, const Line& block) {
  SetSpec empty = input.live.find(component_of(block), block.set)->spec;
  empty.replicas = 0;
  into.add(fmt::format("keep {} and scale it to 0, wait until its pods are gone, and only then "
                       "delete it; --stages writes this order",
                       block.set),
           {Loss::Effort, "a second edit"}, {}, {},
           [empty](Input& changed) { changed.desired.of(empty.component).push_back(empty); });
}

void repair_template(Candidates& into, const BlockedSet& at) {
  if (at.spec->group->overlay_lacks_spec) {
    into.add("give overlay.pod a spec", {},
             {at.assignment("template.spec.overlay.pod.spec", "{containers: []}")}, {},
             at.edit([](SetSpec& set) { set.group->overlay_lacks_spec = false; }));
  }
  if (at.live == nullptr || !at.live->spec.group) return;
  if (at.live->spec.group->volume_bytes != at.spec->group->volume_bytes) {
    into.add("keep the sizes of the volumes; for smaller ones, add a group and scale this one to 0",
             {}, {}, {}, at.edit([was = at.live->spec](SetSpec& set) {
               set.group->volume_bytes = was.group->volume_bytes;
               set.storage_bytes = was.storage_bytes;
             }));
  }
  if (at.live->spec.group->gates != at.spec->group->gates) {
    into.add("enable only FeatureModification first, and the other gates when all groups have it",
             {Loss::Effort, "a second edit"}, {}, {},
             [c = at.component, set = at.block.set](Input& changed) {
               changed.live.find(c, set)->spec.group->can_modify_gates = true;
             });
  }
}

}  // namespace

void rollout_remedies(Candidates& into, const Input& input, const Line& block) {
  const std::string& code = block.code;
  if (code == "B-UPGRADED-NOT-WELL") not_well(into, {input, block});
  if (code == "B-DELETE-WITH-STORES") drain_before_deletion(into, input, block);
  if (code == "B-INSTANCE-SYNC") repair_template(into, {input, block});
  if (code == "U-DATA-SUBDIR") data_sub_dir(into, {input, block});
  if (code == "B-GATE" || code == "B-COMPONENT-DOWN") in_the_way(into, input, block);
}

}  // namespace ballast::tidb
