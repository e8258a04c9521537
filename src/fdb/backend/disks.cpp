// SPDX-License-Identifier: BSD-2-Clause
#include "fdb/backend/disks.hpp"

#include <algorithm>
#include <cmath>
#include <string>
#include <utility>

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

double free_bytes(const Process* process) {
  return static_cast<double>(process->disk_free_bytes.value_or(0));
}

double taken_bytes(const Process* process) { return disk_bytes(*process) - free_bytes(process); }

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

/// A counter is 0 if the file system has no block device.
bool have_counters(const Process& first, const Process& second) {
  return first.disk_writes > 0 && second.disk_writes > 0;
}

bool counters_differ(const Process& first, const Process& second) {
  // Each process measures every 5 s.
  constexpr double kSecondsApart = 10;
  return have_counters(first, second) &&
         std::abs(first.disk_writes - second.disk_writes) >
             kSecondsApart * std::max(first.disk_writes_per_second, second.disk_writes_per_second);
}

bool may_share_disk(const Process& first, const Process& second) {
  if (!first.disk_id.empty() && !second.disk_id.empty()) return first.disk_id == second.disk_id;
  const double size = disk_bytes(first);
  return !counters_differ(first, second) && size > 0 &&
         std::abs(size - disk_bytes(second)) <= 0.01 * size &&
         std::abs(taken_bytes(&first) - taken_bytes(&second)) <= 0.05 * size;
}

/// The free bytes of one disk differ only by what was written between two measurements.
bool may_share_free_space(const Process& first, const Process& second) {
  if (!first.disk_id.empty() && !second.disk_id.empty() && first.disk_id != second.disk_id)
    return false;
  return !counters_differ(first, second) && disk_bytes(first) > 0 &&
         std::abs(free_bytes(&first) - free_bytes(&second)) <= 0.001 * disk_bytes(first);
}

/// Containers can have machine IDs of their own, although they write to one device.
bool may_share_machine(const Process& first, const Process& second) {
  return first.machine_or_zone() == second.machine_or_zone() ||
         (first.zone == second.zone && have_counters(first, second) &&
          disk_bytes(first) == disk_bytes(second) && may_share_free_space(first, second));
}

/// Each process joins the first group in which it is related to a member.
std::vector<DiskUsers> related_groups(const DiskUsers& processes,
                                      bool (*are_related)(const Process&, const Process&)) {
  std::vector<DiskUsers> groups;
  for (Process* process : processes) {
    const auto group = std::ranges::find_if(groups, [&](const DiskUsers& users) {
      return std::ranges::any_of(users, [&](auto* user) { return are_related(*user, *process); });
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

void resize_disk(Process& process, std::int64_t more_bytes) {
  if (!process.disk_total_bytes) return;
  const std::int64_t size = *process.disk_total_bytes;
  const std::int64_t resized = std::llround(
      std::clamp(static_cast<double>(size) + static_cast<double>(more_bytes), 0.0, 1e18));
  for (auto* total :
       {&process.disk_total_bytes, &process.store_total_bytes, &process.log_total_bytes}) {
    // The store of a memory engine reports its memory instead of the disk.
    if (*total && std::abs(static_cast<double>(**total) - static_cast<double>(size)) <=
                      0.01 * static_cast<double>(size))
      *total = resized;
  }
}

/// A dataset of a pool, as in ZFS, reports its own files plus the free space of the whole pool as
/// its size. If the processes do that, this gives each the size of the pool.
void join_pool(const DiskUsers& users) {
  const auto range_of = [&](const auto& bytes_of) {
    const auto [least, most] = std::ranges::minmax(mapped(users, bytes_of));
    return most - least;
  };
  // Equal disks have exactly the same size, and so has one dataset unless another one grows.
  constexpr double kClearRatio = 4;
  const double noise = range_of(free_bytes);
  if (range_of([](const Process* user) { return disk_bytes(*user); }) <= kClearRatio * noise)
    return;

  // Neighbours with the same used bytes share a dataset, unless their files exceed those bytes.
  double taken = 0;
  double explained = 0;
  const Process* previous = nullptr;
  for (const Process* user : users) {
    explained += explained_share(user);
    if (previous == nullptr || taken_bytes(user) - taken_bytes(previous) > noise ||
        (explained > kMostExplained && !report_same_bytes(user, previous))) {
      taken += taken_bytes(user);
      explained = explained_share(user);
    }
    previous = user;
  }

  for (Process* user : users) {
    user->pooled_bytes = std::llround(std::clamp(taken - taken_bytes(user), 0.0, 1e18));
    resize_disk(*user, user->pooled_bytes);
  }
  const bool is_certain = std::ranges::none_of(users, &std::string::empty, &Process::disk_id);
  if (is_certain) count_compression(users);
  put_on_one_disk(users, is_certain);
}

void divide_machine(const DiskUsers& processes) {
  for (const DiskUsers& users : related_groups(processes, may_share_free_space)) join_pool(users);
  const DiskUsers rest = filtered(processes, [](const Process* one) { return one->disk.empty(); });
  std::ranges::for_each(related_groups(rest, may_share_disk), divide_similar_disks);
}

}  // namespace

void identify_disks(std::vector<Process*> processes) {
  std::ranges::stable_sort(processes, {}, taken_bytes);
  std::ranges::for_each(related_groups(filtered(processes, may_use_disk), may_share_machine),
                        divide_machine);
}

void put_on_own_disk(ForeignProcess& other) {
  other.process.disk = other.group;
  resize_disk(other.process, -std::exchange(other.process.pooled_bytes, 0));
}

}  // namespace ballast::fdb
