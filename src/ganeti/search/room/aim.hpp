// SPDX-License-Identifier: BSD-2-Clause
// The aim of making room: a state in which the allocator accepts the new instance.
#pragma once

#include "ballast/ganeti/search/balance/short_way.hpp"
#include "ballast/ganeti/search/room/make_room.hpp"
#include "lack.hpp"

namespace ballast::ganeti {

class RoomAim final : public WayAim {
 public:
  /// All arguments outlive it; what it does is taken from `work`.
  RoomAim(const Cluster& cluster, const State& state, const Part& part,
          const BalanceOptions& options, const AllocateRequest& question,
          const AllocatorOptions& how, std::int64_t& work);

  Help promise_of(InstanceId instance, std::size_t moves_left) override;
  Help help_of(InstanceId instance, const MoveEffect& effect) override;
  void moved(InstanceId instance, const Placement& before) override;
  bool is_reached() override;

  [[nodiscard]] const RoomLack& lack() const { return lack_; }
  /// Where the allocator put the instance when it last accepted it.
  [[nodiscard]] const std::vector<NodeId>& nodes() const { return nodes_; }

 private:
  [[nodiscard]] bool opens_a_place(InstanceId instance);

  const Cluster& cluster_;
  const State& state_;
  const AllocateRequest& question_;
  const AllocatorOptions& how_;
  std::int64_t& work_;
  RoomLack lack_;
  bool has_place_;  ///< by the figures of single nodes
  /// By InstanceId: without it one of its nodes could take a role that it cannot take now. None:
  /// not asked since its nodes changed.
  std::vector<std::optional<bool>> opens_a_role_;
  std::vector<NodeId> nodes_;
};

}  // namespace ballast::ganeti
