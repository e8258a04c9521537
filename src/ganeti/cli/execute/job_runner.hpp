// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "ballast/ganeti/cli/options/start.hpp"

namespace ballast::ganeti::cli {

using Opcode = nlohmann::ordered_json;

struct Job {
  std::string subject;  ///< for messages: the names of the instance or the nodes
  std::vector<Opcode> opcodes;
};

/// Jobs that run in parallel. The next set starts when all of them have succeeded.
struct JobSet {
  std::vector<Job> jobs;
  /// Stopping before this set would leave a change half done, so a request to stop has to wait.
  bool continues_previous = false;
  /// The only job marks a node online. It is repeated while the node does not answer yet.
  bool waits_for_boot = false;
  /// The last opcode of the only job is an out-of-band command, whose job succeeds even if the
  /// command did not.
  bool switches_power = false;
};

/// Submits the sets in order and waits for each. See execute.hpp for the result.
Exit run_job_sets(const std::vector<JobSet>& sets, const Settings& settings, Output& output);

}  // namespace ballast::ganeti::cli
