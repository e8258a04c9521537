// SPDX-License-Identifier: BSD-2-Clause
// How operator v1 replaces volumes, with enablePVCReplace or the feature gate VolumeReplacing.
//
// The operator adds the spare pods, and only then recreates the StatefulSet, so that they get the
// old volumes too. It takes each outdated pod out of the database, lowest ordinal first, and
// deletes it with its PVCs. Kubernetes recreates the pod on empty volumes. At last the spare pods
// leave.
//
// For PD and for the scheduler, each pod is removed and added. The plan therefore has a scale-in
// and a scale-out for it, both with Line::replaces_volumes, and all checks of those steps apply.
#pragma once

#include <cstdint>
#include <vector>

#include "tidb/simulation/v1/engine.hpp"

namespace ballast::tidb {

inline constexpr const char* kVolumeReplaced = "VOLUME_REPLACED";

class VolumeReplacer : public Reconciler {
 public:
  using Reconciler::Reconciler;

  /// Adds the spare pods to the targets of the sets. It runs before the scaler.
  bool begin();
  /// Replaces the volumes and removes the spare pods.
  bool replace();

 protected:
  /// Takes the pod out of the database, deletes it with its PVCs, and lets it return.
  bool renew_volumes(LiveSet& live, std::int64_t ordinal);
  bool remove_spares(const SetSpec& spec);
  [[nodiscard]] bool has_joined(const LivePod& pod) const;

 private:
  [[nodiscard]] bool can_start(const SetSpec& spec, const LiveSet& live) const;
  [[nodiscard]] bool check_end(const SetSpec& spec, const LiveSet& live) const;
  [[nodiscard]] bool gives_old_volumes(const SetSpec& spec, const LiveSet& live) const;
  bool await_new_pods(const SetSpec& spec, LiveSet& live);
  [[nodiscard]] std::vector<std::int64_t> outdated_pods(const SetSpec& spec,
                                                        const LiveSet& live) const;
  bool replace_set(const SetSpec& spec, LiveSet& live);
  bool recreate_set(const SetSpec& spec, LiveSet& live);
  bool require_healthy(LiveSet& live, const LivePod& leaving);
  bool delete_pod(LiveSet& live, std::int64_t ordinal, bool returns);
  bool recreate_pod(LiveSet& live, std::int64_t ordinal);
};

/// Adds what the steps of a replacement leave open. It runs after the forecast of the stores.
void review_replacements(const Input& input, Outcome& outcome);

}  // namespace ballast::tidb
