// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include "rules.hpp"
#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace ballast::tidb {

/// PD keeps a Raft quorum and has a leader. The forced upgrade is in pd_forced_upgrade.cpp.
class PdRules final : public ComponentRules {
 public:
  explicit PdRules(Simulation& simulation) : ComponentRules(simulation, Component::Pd) {}

  [[nodiscard]] bool is_healthy(const LivePod& pod) const override;
  [[nodiscard]] bool is_available() const override;
  bool before_sync() override { return force_upgrade() && (expect_return() || require_quorum()); }
  bool before_resume(const SetSpec& spec) override;
  bool before_add(const LiveSet& live, Line& step) override;
  bool before_scale_in(const LiveSet& /*live*/, std::span<const std::int64_t> /*batch*/) override {
    return force_upgrade();
  }
  bool before_remove(LiveSet& live, const LivePod& pod, Line& step) override;
  bool before_restart(const SetSpec& spec, LiveSet& live, LivePod& pod, Line& step) override;
  std::set<std::string> fail_over() override;
  void review_spec() override;
  void review_plan() override;

  bool may_remove_instance(const InstanceRef& instance) override;
  void remove_instance(const InstanceRef& instance, Line& step) override;
  bool restart_instance(const InstanceRef& instance, Line& step) override;
  [[nodiscard]] std::string danger_of_removing(std::int64_t count) const override;

 private:
  [[nodiscard]] std::int64_t members() const { return std::ssize(live_.members); }
  [[nodiscard]] std::int64_t unstarted() const;
  [[nodiscard]] bool is_healthy_member(const std::string& pod) const;
  [[nodiscard]] bool is_quorum_lost() const;
  /// The running sets: first the desired ones, then the removed ones if `with_removed`.
  [[nodiscard]] std::vector<const LiveSet*> running_sets(bool with_removed) const;
  void warn_if_too_small_to_restart();
  bool expect_return();
  bool require_quorum();
  bool require_unused(const Target& target);
  /// Rejects a removal that leaves `healthy` of `remaining` members, if that is no majority.
  bool check_removal(const Target& target, std::int64_t healthy, std::int64_t remaining);
  /// Rejects a restart during which `healthy` members are no majority.
  bool check_restart(const Target& target, std::int64_t healthy, std::string_view cause = "");
  [[nodiscard]] std::string healthy_member_outside(const LiveSet& live, bool with_removed) const;
  [[nodiscard]] std::string successor_for_restart(const LiveSet& live, std::int64_t ordinal) const;
  void hand_over_before_removal(const LiveSet& live, const LivePod& pod, Line& step);
  void transfer_leader(const std::string& from, const std::string& to, Line& step);
  void replace_member(LiveSet& live, LivePod& pod, Failure& failure);

  [[nodiscard]] bool may_force() const;
  bool force_upgrade();
  bool force_template(const SetSpec& spec, LiveSet& live);
  void force_replicas(const SetSpec& spec, LiveSet& live);

  [[nodiscard]] Member* member_of(const SetSpec& group, const std::string& pod) const;

  std::map<int, std::int64_t> restarting_;  ///< v2: healthy members that restart, by pass
};

constexpr std::int64_t majority_of(std::int64_t members) { return members / 2 + 1; }

}  // namespace ballast::tidb
