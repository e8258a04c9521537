// SPDX-License-Identifier: BSD-2-Clause
// The options that only hfdb has.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "fdb/model/condition.hpp"
#include "fdb/model/process_class.hpp"
#include "fdb/model/version.hpp"

namespace ballast::fdb {

/// Which flow is planned: the released operator, or the flow of the first design document.
enum class Profile : std::uint8_t { Today, Seed };

/// Flags of the operator's own process that change its answers; values are its defaults, times in
/// seconds.
struct OperatorFlags {
  std::int64_t recovery_for_exclusion = 120;
  std::int64_t recovery_for_inclusion = 600;
  std::int64_t uptime_for_undesired_coordinator = 300;
  std::int64_t uptime_for_missing_coordinator = 120;
  std::int64_t uptime_for_configuration = 60;
  std::int64_t terminal_pod_age = 30;
  std::optional<double> high_run_loop_busy;
  bool replace_on_security_context = false;
  bool recovery_state = true;
  bool restart_incompatible = true;
  std::vector<std::string> given{};  ///< NAME=VALUE of each flag that was set
};

/// How the numbers of new groups are told. Both show the lowest free ones; the note says from what
/// the operator draws.
enum class NewIds : std::uint8_t { Lowest, RandomNote };

struct Options {
  Profile profile = Profile::Today;
  Version operator_version{};  ///< carries out the plan; if unknown, the running one does
  Version running_operator{};  ///< if unknown, it is inferred from the objects
  OperatorFlags flags;
  bool existing_zones = false;  ///< new pods land in the zone with the fewest groups of their class
  NewIds ids = NewIds::Lowest;
  std::optional<int> max_passes;
  bool spreads_by_class{};    ///< the anti-affinity of logical fault domains covers one class
  bool assumes_recoveries{};  ///< after every exclusion and inclusion, whatever the roles

  // A drain selects these besides the nodes and the zones of its request.
  std::vector<ProcessClass> drained_classes;
  std::vector<Condition> drained_conditions;
  std::vector<std::pair<std::string, std::string>> drained_node_labels;  ///< key, value

  std::optional<std::int64_t> domains;  ///< of spread
  std::string status_file;              ///< of groups --write-status

  [[nodiscard]] bool is_seed() const { return profile == Profile::Seed; }
};

}  // namespace ballast::fdb
