// SPDX-License-Identifier: BSD-2-Clause
#include <algorithm>

#include "ballast/fdb/model/cluster.hpp"
#include "ballast/fdb/model/process_group.hpp"

namespace ballast::fdb {
namespace {

std::optional<std::int64_t> sum_over(const std::vector<Process>& processes,
                                     std::optional<std::int64_t> Process::*field) {
  std::optional<std::int64_t> sum;
  for (const Process& process : processes) add_known(sum, process.*field);
  return sum;
}

}  // namespace

bool ProcessGroup::is_coordinator() const {
  return std::ranges::any_of(processes, &Process::is_coordinator);
}

bool ProcessGroup::has_excluded_process() const {
  return std::ranges::any_of(processes, &Process::is_excluded);
}

int ProcessGroup::reporting() const {
  return static_cast<int>(std::ranges::count(processes, false, &Process::is_incomplete));
}

std::optional<std::int64_t> ProcessGroup::stored_bytes() const {
  return sum_over(processes, &Process::stored_bytes);
}

std::optional<std::int64_t> ProcessGroup::used_bytes() const {
  return sum_over(processes, &Process::used_bytes);
}

const ProcessGroup* Cluster::find(std::string_view id) const {
  const auto found = std::ranges::lower_bound(groups, id, {}, &ProcessGroup::id);
  return found != groups.end() && found->id == id ? &*found : nullptr;
}

}  // namespace ballast::fdb
