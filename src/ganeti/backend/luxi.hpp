// SPDX-License-Identifier: BSD-2-Clause
// Ganeti's local query socket (LUXI): four queries on one connection.
#pragma once

#include <chrono>
#include <string>

#include "core/result.hpp"
#include "ganeti/backend/luxi_client.hpp"
#include "ganeti/model/snapshot.hpp"

namespace ballast::ganeti {

/// The answers as the master sent them, without the end byte.
struct LuxiAnswers {
  std::string nodes;
  std::string instances;
  std::string cluster;
  std::string groups;
};

/// Asks nodes, instances, cluster information, groups, in this order. Besides the fields that
/// htools asks for, the queries have those that Ganeti's move code reads. Without `ignore_storage`,
/// nodes are also asked for the field "storage", which is unknown if the master does not have it.
Result<LuxiAnswers> fetch_luxi(LuxiClient& client, bool ignore_storage);

/// Errors in the reference's words; the first of groups, nodes, instances, cluster information,
/// master counts.
Result<Snapshot> read_luxi(const LuxiAnswers& answers, bool ignore_storage);

}  // namespace ballast::ganeti
