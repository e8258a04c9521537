// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include "rules.hpp"
#include <cstdint>
#include <set>
#include <string>
#include <vector>

namespace ballast::tidb {

/// What TiKV and TiFlash share: each pod runs a store, which PD drains before the pod is removed.
class StoreRules : public ComponentRules {
 public:
  using ComponentRules::ComponentRules;

  [[nodiscard]] bool is_healthy(const LivePod& pod) const override;
  bool before_remove(LiveSet& live, const LivePod& pod, Line& step) override;
  std::set<std::string> fail_over() override;
  [[nodiscard]] std::vector<Failure> remaining_failures(const SetSpec& spec,
                                                        const LiveSet& live) const override;
  void remove_instance(const InstanceRef& instance, Line& step) override;
  bool restart_instance(const InstanceRef& instance, Line& step) override;

 protected:
  /// Deletes the store in PD and waits until it is Tombstone.
  virtual void drain(const Store& store, const LivePod& pod, Line& step);
  [[nodiscard]] virtual std::int64_t failover_period_s() const = 0;
  /// Whether failover.recoverByUID names the current failover.
  [[nodiscard]] virtual bool is_recovery_requested(const SetSpec& spec) const = 0;

  [[nodiscard]] bool owns(const Store& store) const {
    return store.tiflash == (row_.membership == Membership::TiflashStore);
  }
  /// Null if the pod has no store or only a Tombstone.
  [[nodiscard]] Store* active_store(const std::string& pod) const;
  /// For a v2 instance without a known name, this is any store of the group, preferably an Up one.
  [[nodiscard]] Store* instance_store(const SetSpec& group, const std::string& pod) const;
  /// The store ID for a command. If it is unknown, this is a shell expression that looks it up.
  [[nodiscard]] std::string id_argument(const Store& store) const;
  [[nodiscard]] static std::string describe(const Store& store);

 private:
  bool remove_without_store(const LiveSet& live, const LivePod& pod);
};

}  // namespace ballast::tidb
