// SPDX-License-Identifier: BSD-2-Clause
// The options that only htidb has.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tidb/model/spec.hpp"

namespace ballast::tidb {

struct Options {
  // These say how to read the inputs. What is not given follows from them.
  std::string cluster;
  std::optional<Profile> given_profile;
  std::string operator_version;
  std::optional<DefaultName> default_name;
  ConfigMapName config_map = ConfigMapName::StatefulSet;
  std::optional<std::int64_t> max_replicas;
  std::vector<std::string> orders;  ///< COMPONENT=A,B

  /// What the command line says instead of the operator's Deployment: the names of the flags whose
  /// values are below, and the feature gates.
  std::set<std::string> given_flags;
  std::map<std::string, bool> given_features;

  bool set_order = false;  // scale set by set; else out first
  bool ramp = false;       // create new sets with 0 replicas
  bool auto_failover = true;
  PerComponent<std::int64_t> failover_period_s = [] {
    PerComponent<std::int64_t> periods{};
    periods.fill(300);
    return periods;
  }();
  std::int64_t stuck_after_s = 600;
  std::string pd_url;  ///< empty: the address of PD's Service

  std::string convert_to;  ///< of convert: "list", "clusters" or "groups"
};

}  // namespace ballast::tidb
