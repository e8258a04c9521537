// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti/backend/luxi/mirrors.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "ballast/core/collect.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/shell.hpp"
#include "lenient.hpp"
#include "request.hpp"

namespace ballast::ganeti {
namespace {

using FaultKind = MirrorFault::Kind;

/// A query job locks its instances and their nodes, so it must be short.
constexpr std::size_t kInstancesPerQuery = 20;
constexpr std::string_view kReplaceDisks = "INSTANCE_REPLACE_DISKS";
constexpr std::string_view kActivateDisks = "INSTANCE_ACTIVATE_DISKS";

/// The order is by severity: the worst disk decides.
enum class DiskSync { Inactive, InSync, Syncing, Degraded };

/// A status is [path, major, minor, sync percent, estimated time, is degraded, local disk status],
/// or null if the node has no such device (LUInstanceQueryData).
DiskSync sync_of_disk(const ballast::Value& disk) {
  const ballast::Value& primary = lenient::member(disk, "pstatus");
  const ballast::Value& secondary = lenient::member(disk, "sstatus");
  if (primary.is_null() && secondary.is_null()) return DiskSync::Inactive;
  if (!lenient::element(primary, 3).is_null() || !lenient::element(secondary, 3).is_null())
    return DiskSync::Syncing;
  const ballast::Value no(false);
  const bool is_whole = lenient::element(primary, 5) == no && lenient::element(secondary, 5) == no;
  return is_whole ? DiskSync::InSync : DiskSync::Degraded;
}

class MirrorReader {
 public:
  MirrorReader(const LuxiMaster& master, std::vector<QueuedJob> queue, Layout layout)
      : master_(master), queue_(std::move(queue)), layout_(std::move(layout)) {}

  std::vector<MirrorFault> read(const std::vector<std::string>& names,
                                std::optional<std::chrono::seconds> limit) {
    std::vector<std::string> active;
    for (const std::string& name : names) {
      const Layout::Guest guest = lookup(layout_.instances, name);
      if (guest.secondary.empty() || is_busy(name)) continue;
      if (!guest.may_use_disks && has_failed_copy(name)) continue;
      if (!has_offline_node(name) && guest.may_use_disks) active.push_back(name);
    }
    for (std::size_t first = 0; first < active.size(); first += kInstancesPerQuery) {
      const std::size_t count = std::min(kInstancesPerQuery, active.size() - first);
      query(std::span(active).subspan(first, count), limit);
    }
    return std::move(faults_);
  }

 private:
  // Each of the predicates records the fault that it finds.

  bool is_busy(const std::string& name) {
    const QueuedJob* busy = find_where(queue_, [&](const QueuedJob& job) {
      return !job.has_ended() && std::ranges::any_of(job.operations, [&](const auto& operation) {
        return operation.changes_layout() && operation.is_on(name);
      });
    });
    if (busy == nullptr) return false;
    faults_.push_back({name, FaultKind::Syncing,
                       fmt::format("job {} is still changing {}", busy->id, name),
                       fmt::format("To follow it, run: gnt-job watch {}", busy->id)});
    return true;
  }

  bool has_offline_node(const std::string& name) {
    const Layout::Guest& guest = layout_.instances.at(name);
    const bool is_primary = lookup(layout_.nodes, guest.primary).is_offline;
    if (!is_primary && !lookup(layout_.nodes, guest.secondary).is_offline) return false;
    faults_.push_back(
        {name, FaultKind::NodeOffline,
         fmt::format("{} has no mirror, because its {} node {} is offline", name,
                     is_primary ? "primary" : "secondary",
                     is_primary ? guest.primary : guest.secondary),
         is_primary ? "Bring the node back, or run: gnt-instance failover " + shell_operand(name)
                    : "Bring the node back, or replace it with hbal -E."});
    return true;
  }

  /// The newest opcode that copied the disks, or that waited for their resync, decides.
  bool has_failed_copy(const std::string& name) {
    const auto is_copy = [&](const QueuedJob::Operation& operation) {
      return operation.name == kReplaceDisks && operation.is_on(name);
    };
    const auto oldest = std::ranges::find_if(queue_, [&](const QueuedJob& job) {
      return job.status != "success" && std::ranges::any_of(job.operations, is_copy);
    });
    std::int64_t failed = 0;
    for (auto job = oldest; job != queue_.end(); ++job) {
      for (std::size_t i = 0; i < job->operations.size(); ++i) {
        const QueuedJob::Operation& operation = job->operations[i];
        if (is_copy(operation)) {
          failed = after_copy(*job, i, failed);
        } else if (operation.name == kActivateDisks && operation.is_on(name) &&
                   job->status == "success" &&
                   lenient::as<bool>(lenient::member(detail(*job, "ops", i), "wait_for_sync"))) {
          failed = 0;
        }
      }
    }
    if (failed == 0) return false;
    add_degraded(name, fmt::format("job {} failed to copy the disks of {}, and they are not active",
                                   failed, name));
    return true;
  }

  /// The ID of the job whose copy is incomplete after opcode `index` of `job`, or 0.
  [[nodiscard]] std::int64_t after_copy(const QueuedJob& job, std::size_t index,
                                        std::int64_t before) const {
    if (job.status == "success" || detail(job, "opstatus", index) == ballast::Value("success"))
      return 0;
    // A killed job marks all its opcodes as failed, but has no exception as their result.
    const auto exception = [&](std::size_t i) {
      return lenient::as<std::string>(lenient::element(detail(job, "opresult", i), 0));
    };
    const bool has_not_started = job.status == "canceled" || exception(index) == "OpPrereqError" ||
                                 (index > 0 && !exception(index - 1).empty());
    return has_not_started ? before : job.id;
  }

  /// The part of a job's field that belongs to one opcode; null if it cannot be read.
  [[nodiscard]] ballast::Value detail(const QueuedJob& job, std::string_view field,
                                      std::size_t index) const {
    const auto values = master_.job_field({job.id}, field);
    return values ? lenient::element(values->front(), index) : ballast::Value();
  }

  void query(std::span<const std::string> names, std::optional<std::chrono::seconds> limit) {
    const auto outcome = master_.run_query(
        fmt::format(R"({{"OP_ID":"OP_INSTANCE_QUERY_DATA","instances":[{}],"static":false,)"
                    R"("use_locking":true,"priority":0,"reason":[]}})",
                    joined(names, ",", quoted_for_json)),
        limit);
    const bool has_data = outcome && outcome->status == "success" && !outcome->results.empty();
    for (const std::string& name : names) {
      const ballast::Value& disks = lenient::member(
          lenient::member(has_data ? outcome->results.front() : lenient::kNull, name), "disks");
      if (disks.is_list()) {
        judge(name, lenient::elements(disks));
        continue;
      }
      const std::string why = outcome ? outcome->message() : outcome.error().message;
      faults_.push_back(
          {name, FaultKind::Unknown,
           fmt::format("the state of the disks of {} cannot be read{}{}", name,
                       why.empty() ? "" : ": ", why),
           "If a node is down, mark it offline. For details, run: gnt-instance info " +
               shell_operand(name)});
    }
  }

  void judge(const std::string& name, const ValueList& disks) {
    DiskSync worst = DiskSync::Inactive;
    for (const ballast::Value& disk : disks) worst = std::max(worst, sync_of_disk(disk));
    if (worst == DiskSync::Inactive) has_failed_copy(name);
    if (worst == DiskSync::Degraded)
      add_degraded(name, fmt::format("the disks of {} are degraded", name));
    if (worst == DiskSync::Syncing) {
      faults_.push_back({name, FaultKind::Syncing,
                         fmt::format("the disks of {} are still synchronizing", name),
                         "To see the progress, run: gnt-instance info " + shell_operand(name)});
    }
  }

  void add_degraded(const std::string& name, std::string text) {
    const Layout::Guest& guest = layout_.instances.at(name);
    faults_.push_back(
        {name, FaultKind::Degraded, std::move(text),
         fmt::format("If {} or {} is down, mark it offline and replace it with hbal -E. Otherwise "
                     "run: gnt-instance activate-disks --wait-for-sync {}",
                     guest.primary, guest.secondary, shell_operand(name))});
  }

  const LuxiMaster& master_;
  std::vector<QueuedJob> queue_;
  Layout layout_;
  std::vector<MirrorFault> faults_;
};

}  // namespace

Result<std::vector<MirrorFault>> find_mirror_faults(const LuxiMaster& master,
                                                    const std::vector<std::string>& names,
                                                    std::optional<std::chrono::seconds> limit) {
  if (names.empty()) return {};
  auto queue = master.queue();
  if (!queue) return fail(queue.error());
  auto layout = master.layout();
  if (!layout) return fail(layout.error());
  return MirrorReader(master, std::move(*queue), std::move(*layout)).read(names, limit);
}

}  // namespace ballast::ganeti
