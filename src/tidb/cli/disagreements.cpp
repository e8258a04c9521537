// SPDX-License-Identifier: BSD-2-Clause
#include "parts.hpp"

#include "../model/pd_scheduling.hpp"
#include "ballast/core/strings.hpp"

#include <fmt/format.h>

#include <set>

namespace ballast::tidb {

namespace {

class Finder {
 public:
  explicit Finder(const Input& input) : input_(input) {
    for (const LiveSet& set : all_sets(input.live)) {
      for (const LivePod& pod : set.pods) pods_.insert(pod.name);
    }
  }

  std::vector<report::Finding> find() {
    for (const Remark& doubt : input_.live.doubts) say(doubt.code.c_str(), "{}", doubt.text);
    for (const Remark& one : input_.live.assumptions)
      findings_.push_back({report::Severity::Note, one.code, one.text});
    for (const Component c : kAllComponents) sets(c);
    for (const std::string& pod : input_.live.pods_without_set)
      say("pod-without-set", "pod {} belongs to no set", pod);
    stores();
    members();
    claims();
    health();
    for (const Remark& cause : stuck_causes(input_))
      say(cause.code.c_str(), "{}: {}", cause.subject, cause.text);
    for (const std::string& text : symptoms(input_)) say("W-NOT-SETTLED", "{}", text);
    if (input_.desired.paused) say("W-PAUSED", "the cluster is paused, so no edit is applied");
    return std::move(findings_);
  }

 private:
  template <class... Parts>
  void say(const char* code, fmt::format_string<Parts...> text, Parts&&... parts) {
    findings_.push_back(
        {report::Severity::Warning, code, fmt::format(text, std::forward<Parts>(parts)...)});
  }

  void sets(Component c) {
    const ClusterSpec& spec = input_.desired;
    for (const SetSpec& set : spec.of(c)) {
      const LiveSet* live = input_.live.find(c, set.name);
      if (live == nullptr) {
        if (input_.live.exists)
          say("set-not-running", "{}/{}: StatefulSet {} does not exist", name_of(c), set.name,
              set.statefulset);
        continue;
      }
      const std::int64_t target = set.replicas + static_cast<std::int64_t>(live->failures.size());
      if (live->replicas != set.replicas && live->replicas != target) {
        say("replicas-differ", "{}/{}: the spec has {} replicas, but the StatefulSet has {}",
            name_of(c), set.name, set.replicas, live->replicas);
      }
      if (const auto fields = restart_fields(live->spec, set); !fields.empty()) {
        say("template-differs", "{}/{}: the running template differs in {}", name_of(c), set.name,
            join(fields, ", "));
      }
      if (live->generation_pending)
        say("status-outdated", "{}/{}: the status is older than the StatefulSet", name_of(c),
            set.name);
    }
    for (const LiveSet& live : input_.live.of(c)) {
      if (spec.find(c, live.name) == nullptr)
        say("set-not-specified", "{}: StatefulSet {} exists but is not in the spec", name_of(c),
            live.statefulset);
    }
  }

  void stores() {
    if (!input_.live.stores_known) return;
    std::set<std::string> with_store;
    for (const Store& store : input_.live.stores) {
      if (store.tiflash || store.state == StoreState::Tombstone) continue;
      with_store.insert(store.pod);
      if (!pods_.contains(store.pod) && !store.peer)
        say("store-without-pod", "store {} ({}) has no pod", store.id, store.pod);
    }
    for (const LivePod& pod : all_pods(input_.live, Component::Tikv)) {
      if (!with_store.contains(pod.name)) say("pod-without-store", "pod {} has no store", pod.name);
    }
  }

  void members() {
    if (!input_.live.members_known) return;
    for (const Member& member : input_.live.members) {
      if (!pods_.contains(member.name) && !member.peer)
        say("member-without-pod", "member {} has no pod", member.name);
    }
    for (const LivePod& pod : all_pods(input_.live, Component::Pd)) {
      if (input_.live.member_of(pod.name) == nullptr)
        say("pod-without-member", "pod {} has no member", pod.name);
    }
  }

  void health() {
    for (const Store& store : input_.live.stores) {
      if (has_failed(store.state))
        say("store-unhealthy", "store {} ({}) is {}", store.id, store.pod, name_of(store.state));
    }
    for (const Member& member : input_.live.members) {
      if (!member.healthy) say("member-unhealthy", "PD member {} is unhealthy", member.name);
    }
    for (const LiveSet& set : all_sets(input_.live)) {
      for (const LivePod& pod : set.pods) {
        if (!pod.ready) say("pod-not-ready", "pod {} is not Ready", pod.name);
      }
    }
  }

  void claims() {
    const std::set<std::string> used = used_claims(input_.live);
    for (const Claim& claim : input_.live.claims) {
      const bool ours = claim.name.find("-" + input_.desired.name + "-") != std::string::npos;
      if (ours && !claim.is_foreign && !used.contains(claim.name))
        say("claim-left-over", "PVC {} is left over, {}", claim.name,
            claim.deferred ? "marked for deletion" : "not marked for deletion");
    }
  }

  const Input& input_;
  std::set<std::string> pods_;
  std::vector<report::Finding> findings_;
};

}  // namespace

std::vector<report::Finding> disagreements(const Input& input) { return Finder(input).find(); }

void add_input_remarks(const Live& live, plan::Plan& plan) {
  for (const Remark& doubt : live.doubts)
    plan.warnings.push_back({doubt.code, plan::Severity::Warning, doubt.text, {}, {}});
  for (const Remark& one : live.assumptions) plan.assumptions.push_back({one.code, one.text});
}

}  // namespace ballast::tidb
