// SPDX-License-Identifier: BSD-2-Clause
#include "fdb/backend/disks.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <string>

#include "core/collect.hpp"

namespace ballast::fdb {
namespace {

using DiskUsers = std::vector<Process*>;

// On real servers, the files of a shared disk were at most 1.00 of its used bytes, and those of two
// disks at least 1.78. The margins cover figures that were measured at different times.
constexpr double kLeastExplained = 0.85;
constexpr double kMostExplained = 1.15;

double disk_bytes(const Process& process) {
  return static_cast<double>(process.disk_total_bytes.value_or(0));
}

double taken_bytes(const Process* process) {
  return disk_bytes(*process) - static_cast<double>(process->disk_free_bytes.value_or(0));
}

/// The part of its disk's used bytes that the process's own files explain.
double explained_share(const Process* process) {
  const double files = static_cast<double>(process->used_bytes.value_or(0)) +
                       static_cast<double>(process->log_file_bytes);
  return std::max(0.0, files) / std::max(1.0, taken_bytes(process));
}

bool may_use_disk(const Process* process) {
  const ProcessClass c = process->process_class;
  return c == ProcessClass::Unset || c == ProcessClass::Storage || is_log_class(c) ||
         process->has_storage_role || process->has_log_role;
}

bool may_share_disk(const Process& first, const Process& second) {
  if (!first.disk_id.empty() && !second.disk_id.empty()) return first.disk_id == second.disk_id;

  // Each process measures every 5 s. A counter is 0 if the file system has no block device.
  constexpr double kSecondsApart = 10;
  const bool has_counters = first.disk_writes > 0 && second.disk_writes > 0;
  if (has_counters &&
      std::abs(first.disk_writes - second.disk_writes) >
          kSecondsApart * std::max(first.disk_writes_per_second, second.disk_writes_per_second))
    return false;

  const double size = disk_bytes(first);
  return size > 0 && std::abs(size - disk_bytes(second)) <= 0.01 * size &&
         std::abs(taken_bytes(&first) - taken_bytes(&second)) <= 0.05 * size;
}

/// The groups of one machine's processes that nothing but the sizes of their files tells apart.
std::vector<DiskUsers> similar_disks(const DiskUsers& processes) {
  std::vector<DiskUsers> groups;
  for (Process* process : processes) {
    const auto group = std::ranges::find_if(groups, [&](const DiskUsers& users) {
      return std::ranges::any_of(users,
                                 [&](auto* user) { return may_share_disk(*user, *process); });
    });
    (group == groups.end() ? groups.emplace_back() : *group).push_back(process);
  }
  return groups;
}

/// Separate disks hardly ever have the same number of used bytes.
bool report_same_bytes(const Process* first, const Process* second) {
  return taken_bytes(first) == taken_bytes(second);
}

/// The processes must be sorted by their used bytes, so that those of one disk are neighbours.
std::vector<DiskUsers> fewest_disks(const DiskUsers& processes) {
  std::vector<DiskUsers> disks(1);
  double unplaced = sum_of(processes, explained_share);
  for (Process* process : processes) {
    const DiskUsers& last = disks.back();
    const double explained = sum_of(last, explained_share);
    const bool is_complete = explained >= kLeastExplained &&
                             report_same_bytes(last.front(), last.back()) &&
                             !report_same_bytes(last.back(), process);
    // A disk that looks complete takes the next process only if it can take all the rest.
    if (explained + (is_complete ? unplaced : explained_share(process)) > kMostExplained)
      disks.emplace_back();
    disks.back().push_back(process);
    unplaced -= explained_share(process);
  }
  return disks;
}

void put_on_one_disk(const DiskUsers& users, bool is_certain) {
  for (Process* user : users) {
    user->disk = to_string(users.front()->addresses.front());
    user->is_disk_assumed = !is_certain && users.size() > 1;
  }
}

/// A forecast adds up the sizes of files, so a disk that compresses them counts as larger.
void count_compression(const DiskUsers& users) {
  constexpr double kLargestRatio = 100;
  const double ratio = sum_of(users, explained_share);
  if (ratio <= kMostExplained || ratio > kLargestRatio) return;

  const auto enlarge = [&](std::optional<std::int64_t>& bytes) {
    if (bytes) bytes = std::llround(std::clamp(ratio * static_cast<double>(*bytes), 0.0, 1e18));
  };
  for (Process* user : users) {
    // The store of a memory engine reports its memory instead of the disk.
    if (user->store_total_bytes == user->disk_total_bytes) {
      enlarge(user->store_total_bytes);
      enlarge(user->store_free_bytes);
    }
    enlarge(user->disk_total_bytes);
    enlarge(user->disk_free_bytes);
  }
}

void divide_similar_disks(const DiskUsers& processes) {
  if (std::ranges::none_of(processes, &std::string::empty, &Process::disk_id)) {
    count_compression(processes);
    return put_on_one_disk(processes, true);
  }
  // A file system that compresses can hold more than its used bytes, so the sums prove nothing.
  if (std::ranges::max(mapped(processes, explained_share)) > kMostExplained)
    return put_on_one_disk(processes, false);

  const std::vector<DiskUsers> disks = fewest_disks(processes);
  for (const DiskUsers& users : disks) {
    // With foreign files, another division could explain the used bytes as well.
    const bool is_distinct = disks.size() == 1 || report_same_bytes(users.front(), users.back());
    put_on_one_disk(users, is_distinct && sum_of(users, explained_share) >= kLeastExplained);
  }
}

}  // namespace

void identify_disks(std::vector<Process*> processes) {
  std::ranges::stable_sort(processes, {}, taken_bytes);
  std::map<std::string, DiskUsers> machines;
  for (Process* process : filtered(processes, may_use_disk))
    machines[process->machine_or_zone()].push_back(process);

  for (const auto& [machine, users] : machines)
    std::ranges::for_each(similar_disks(users), divide_similar_disks);
}

}  // namespace ballast::fdb
