// SPDX-License-Identifier: BSD-2-Clause
// What the monitoring daemons of the nodes measured.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/result.hpp"
#include "ganeti/backend/transport.hpp"
#include "ganeti/model/snapshot.hpp"

namespace ballast::ganeti {

enum class Collector { CpuAverage, XenCpuAverage };

/// "cpu-avg-load", "xen-cpu-avg-load": as the daemon names it.
std::string_view name_of(Collector collector);

/// One node's usable report: the first field or the second, as the collector has it.
struct Measurement {
  double cpu_total = 0;  ///< load of all CPUs
  std::map<std::string, double> cpu_by_instance;
};

/// Usable reports by node name; nodes that have none are missing.
using Measurements = std::map<std::string, Measurement>;

/// A file of reports of all nodes. Errors in the reference's words, without "can't parse MonD data:
/// ".
Result<Measurements> read_monitoring_file(std::string_view text, Collector collector);

/// One report, as a daemon gives it; none: not usable.
std::optional<Measurement> read_monitoring_answer(std::string_view body, Collector collector);

/// Asks the daemon of every node that is up, in turn.
Measurements fetch_measurements(const Cluster& cluster, Collector collector,
                                const HttpOptions& options);

/// Replaces the assumed CPU loads with the measured ones. It is an error if a node that is up, or
/// for Xen an instance that runs on one, has no measurement. Instances on other nodes keep their
/// assumed load, and stopped Xen instances have none.
Status apply_measurements(Snapshot& snapshot, const Measurements& measurements,
                          Collector collector);

}  // namespace ballast::ganeti
