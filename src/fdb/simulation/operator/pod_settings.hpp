// SPDX-License-Identifier: BSD-2-Clause
// The settings of the whole cluster that end up in every pod.
#pragma once

#include <string_view>
#include <vector>

#include "fdb/simulation/operator/pods.hpp"

namespace ballast::fdb {

struct PodSetting {
  std::string_view path;
  Value value;
  /// `value` is the effective value of the field at `path`, with its default filled in.
  bool is_effective = true;
  std::string_view container{};  ///< set if `value` is the image of this container
};

std::vector<PodSetting> pod_settings(const ClusterSpec& spec);

}  // namespace ballast::fdb
