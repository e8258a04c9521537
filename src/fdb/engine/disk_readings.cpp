// SPDX-License-Identifier: BSD-2-Clause
// If the status cannot show whether some processes share a disk, the question is answered for both
// readings, so that the guess decides no verdict. fdb/backend/disks.hpp says when that happens.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/strings.hpp"
#include "fdb/backend/disks.hpp"
#include "fdb/engine/questions.hpp"
#include "operators/engine/progress.hpp"
#include "report/verdict/checks.hpp"
#include "report/verdict/verdict.hpp"

namespace ballast::fdb {
namespace {

constexpr const char* kDisksUnknown = "disks-unknown";

std::string doubt_text(const std::vector<std::string>& hosts, std::string_view if_shared,
                       std::string_view if_separate) {
  return fmt::format(
      "the status cannot show whether the processes on {} share a disk. If they do, {}; if not, "
      "{}. "
      "Set locality_disk_id for each process",
      listed(hosts, 3), if_shared, if_separate);
}

/// Rounding alone can cause a difference of one point.
bool differ_clearly(std::int64_t percent, std::int64_t other) {
  return std::max(percent, other) - std::min(percent, other) > 1;
}

/// Without other inputs the level is at least Unchecked, so the one that people read counts too.
auto concern_of(const plan::Plan& plan) {
  const report::Review review = report::review_of(plan);
  return std::pair(review.level, report::shown_level(review));
}

plan::Plan plan_for_both(plan::Plan shared, plan::Plan separate,
                         const std::vector<std::string>& hosts) {
  const auto result_of = [](const plan::Plan& plan) {
    const auto& peak = plan.totals.fullest_disk_percent;
    return fmt::format("the verdict is \"{}\"{}", report::verdict_label(concern_of(plan).second),
                       peak ? fmt::format(" and the fullest disk peaks at {} %", *peak) : "");
  };
  const std::string text = doubt_text(hosts, result_of(shared), result_of(separate));
  const auto [lower, higher] =
      std::minmax({shared.totals.fullest_disk_percent, separate.totals.fullest_disk_percent});
  shared.totals.fullest_disk_percent = separate.totals.fullest_disk_percent = higher;

  if (concern_of(shared) == concern_of(separate)) {
    shared.assumptions.push_back(
        {"disks-assumed", fmt::format("the processes on {} share a disk, which does not change the "
                                      "verdict",
                                      listed(hosts, 3))});
    if (differ_clearly(lower.value_or(0), higher.value_or(0)))
      shared.notes.push_back({"disks-differ", text});
    return shared;
  }

  // The tolerance is a promise, so it is that of the smaller capacity.
  if (shared.tolerance && separate.tolerance) separate.tolerance = shared.tolerance;
  plan::Plan& milder = concern_of(shared) < concern_of(separate) ? shared : separate;
  milder.warnings.push_back({kDisksUnknown, plan::Severity::Warning, text, {}, {}});
  return std::move(milder);
}

operators::HealthReport health_for_both(operators::HealthReport shared,
                                        operators::HealthReport separate,
                                        const std::vector<std::string>& hosts) {
  const auto fill_of = [](const operators::HealthReport& health) {
    const Value* percent = health.document.summary.find("fullest_disk_percent");
    const auto* number = percent == nullptr ? nullptr : percent->get<std::int64_t>();
    return number == nullptr ? std::int64_t{0} : *number;
  };
  const bool fills_differ = differ_clearly(fill_of(shared), fill_of(separate));
  const auto result_of = [&](const operators::HealthReport& health) {
    return fmt::format(
        "{}the database {}survives the loss of {}",
        fills_differ ? fmt::format("the fullest disk is at {} %, and ", fill_of(health)) : "",
        health.verdict().health() > report::Health::Unchecked ? "has a problem and " : "",
        counted(health.resilience.hosts.value_or(0), "host"));
  };
  const std::string text = doubt_text(hosts, result_of(shared), result_of(separate));
  if (shared.verdict().health() == separate.verdict().health() &&
      shared.resilience.hosts == separate.resilience.hosts) {
    if (fills_differ) shared.facts += operators::status_line("note", text);
    return shared;
  }

  // As in a plan, the promises are those of the smaller capacity.
  separate.resilience = shared.resilience;
  operators::HealthReport& milder =
      separate.verdict().health() < shared.verdict().health() ? separate : shared;
  milder.facts += operators::status_line("not checked", text);
  milder.conditions.push_back({.text = "the disks have enough free space, shared or not",
                               .codes = {kDisksUnknown},
                               .kind = judge::Kind::EvidenceMissing});
  return std::move(milder);
}

}  // namespace

engine::Answer respond_for_any_disks(const LoadedCluster& cluster) {
  const auto answer_for = [](const LoadedCluster& reading) {
    return std::visit([&](const auto& question) { return respond(reading, question); },
                      reading.request.question);
  };
  std::vector<std::string> hosts;
  for (const ForeignProcess& other : cluster.loaded.snapshot.database.foreign) {
    if (other.process.is_disk_assumed) append_once(hosts, other.process.machine_or_zone());
  }
  engine::Answer shared = answer_for(cluster);
  if (!shared || hosts.empty()) return shared;

  LoadedCluster with_own_disks = cluster;
  for (ForeignProcess& other : with_own_disks.loaded.snapshot.database.foreign) {
    if (other.process.is_disk_assumed) put_on_own_disk(other);
  }
  engine::Answer separate = answer_for(with_own_disks);
  if (!separate) return separate;

  std::ranges::sort(hosts);
  if (shared->plan && separate->plan)
    shared->plan = plan_for_both(std::move(*shared->plan), std::move(*separate->plan), hosts);
  if (shared->health && separate->health)
    shared->health =
        health_for_both(std::move(*shared->health), std::move(*separate->health), hosts);
  return shared;
}

}  // namespace ballast::fdb
