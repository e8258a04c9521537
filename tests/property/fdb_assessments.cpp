// SPDX-License-Identifier: BSD-2-Clause
// Plans again from the files of every state that a plan passes through. The health report must
// agree with the first plan about that state, and a danger that lies ahead must still be reported.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <cstdlib>
#include <set>
#include <span>
#include <string>

#include "ballast/plan.hpp"
#include "fdb/checks/planner.hpp"
#include "fdb/checks/queries.hpp"
#include "fdb/simulation/database/assessment.hpp"

#include "report/verdict/checks.hpp"
#include "support/fdb_files.hpp"

namespace {

using namespace ballast;
using namespace ballast::fdb;
using namespace ballast::fdb_files;

struct Coverage {
  int states = 0;
  int before_full_disks = 0;
  int before_outages = 0;
};

/// Gives the disks a random fill, and the database the amount of data that belongs to it.
void fill_disks(Random& random, World& world) {
  constexpr std::int64_t kDisk = 126'000'000'000;
  const std::int64_t used = kDisk / 100 * random.between(20, 75);
  const std::int64_t stored = used / 5 * 4;
  world.db.total_kv_bytes = stored * world.wanted[index(ProcessClass::Storage)] / 2;
  for (Member& group : world.groups) {
    for (Process& process : group.processes) {
      if (!is_stateful(group.process_class)) continue;
      process.disk_total_bytes = process.disk_free_bytes = kDisk;
      if (!process.has_storage_role) continue;
      process.stored_bytes = stored;
      process.used_bytes = used;
      process.disk_free_bytes = kDisk - used;
      process.engine = "ssd-2";
    }
  }
}

FileCase draw_case(std::uint64_t seed) {
  Random random(seed);
  // A removal without exclusion is a danger of its own, which would hide the loss of any other.
  unsigned features = kAll & ~(kWithoutExclusion | kTls | kOldVersion);
  for (int i = 0; i < 2; ++i) features &= static_cast<unsigned>(random.below(kAll + 1U));
  if (random.below(3) == 0) features |= kSickPod | kVersion;
  FileCase drawn = make_file_case(seed, features, fill_disks);
  const auto maybe = [&](const std::vector<std::string>& sets) {
    if (random.below(4) == 0) append_all(drawn.sets, sets);
  };
  maybe({fmt::format("processCounts.storage={}", random.between(1, 4))});
  maybe({"databaseConfiguration.storage_engine=ssd-redwood-1",
         "databaseConfiguration.storage_migration_type=gradual",
         "databaseConfiguration.perpetual_storage_wiggle=1"});
  maybe({fmt::format("processes.storage.volumeClaimTemplate.spec.resources.requests.storage={}G",
                     random.between(60, 120))});
  return drawn;
}

std::string disagreement(const Assessment& planned, const Analysis& report) {
  const auto text = [](bool commits, bool is_readable, int zones) {
    return fmt::format("commits {}, readable {}, tolerates {}", commits, is_readable, zones);
  };
  const auto ours = text(planned.commits, planned.is_readable, std::max(0, planned.zone_failures));
  const auto theirs = text(report.commits, report.is_readable, report.zone_failures);
  if (ours != theirs) return fmt::format("the plan: {}; the report: {}", ours, theirs);
  // The status of an unavailable database has no sizes.
  if (!report.is_available) return "";
  const auto fill = std::llround(100 * std::min(1.0, planned.fullest.value_or(0)));
  if (fill == report.fullest_disk_percent.value_or(0)) return "";
  return fmt::format("the plan: {} % full; the report: {} %", fill,
                     report.fullest_disk_percent.value_or(0));
}

std::string problem_in(const World& state, const Loaded& again, const World& end, Coverage& seen) {
  const Assessment& planned = *state.states.back().assessment;
  const Analysis report = analyse(again.snapshot, again.desired, {});
  ++seen.states;
  if (auto text = disagreement(planned, report); !text.empty()) return text;
  const plan::Plan plan = make_plan(again.snapshot, again.desired, {}, 1).plan;
  const auto reports = [&](std::string_view code) {
    return std::ranges::any_of(report::review_of(plan).checks, [&](const report::Check& check) {
      return check.code == code && check.is_danger &&
             (!check.is_preexisting || !planned.is_readable);
    });
  };
  // The new plan starts a reconcile at once. If that adds pods, the present state is behind it.
  const bool adds_pods = std::ranges::any_of(plan.steps, [](const plan::Step& step) {
    return step.phase == 1 && step.action == "add-process-group";
  });
  const auto ahead =
      std::span(end.states)
          .subspan(std::min(state.states.size(), end.states.size()) - (adds_pods ? 0 : 1));
  const bool fills_up = std::ranges::any_of(ahead, [&](const AssessedState& one) {
    return one.lasts && one.assessment->forecast.fullest() >
                            std::max(kDangerousShare, planned.fullest.value_or(0)) + 0.01;
  });
  const bool goes_down = std::ranges::any_of(
      ahead, [](const AssessedState& one) { return one.assessment->zone_failures < 0; });
  seen.before_full_disks += fills_up ? 1 : 0;
  seen.before_outages += goes_down ? 1 : 0;
  if (fills_up && !reports("free-space"))
    return "the new plan misses the full disks\n" + render(plan);
  if (fills_up && report.dangers.empty() && report.blocked.empty())
    return "the report misses the full disks";
  if (goes_down && !reports("fault-tolerance")) return "the new plan misses the outage";
  return "";
}

std::string problem_of(std::uint64_t seed, Coverage& seen) {
  const FileCase drawn = draw_case(seed);
  const auto loaded = load_files(drawn.files, drawn.sets);
  if (!loaded) return loaded.error();
  std::set<int> serials;
  for (const TraceStep& step : simulate(loaded->snapshot, loaded->desired, {}).steps) {
    if (step.action != Action::Blocked) serials.insert(step.serial);
  }
  const Simulation first = simulate(loaded->snapshot, loaded->desired, {}, serials);
  int number = 0;
  for (const int serial : serials) {
    ++number;
    const World& state = *first.world.captures.taken.at(serial);
    const auto again = load_files(state_files(*loaded, state), {});
    const std::string text = again ? problem_in(state, *again, first.world, seen) : again.error();
    if (text.empty()) continue;
    return fmt::format("after step {}: {}\n{}\n{}", number, text, joined(drawn.sets, " "),
                       to_brief(first.steps));
  }
  return "";
}

}  // namespace

int main(int argc, char** argv) {
  const std::uint64_t seeds = argc > 1 ? std::strtoull(argv[1], nullptr, 10) : 100;
  const std::uint64_t first = argc > 2 ? std::strtoull(argv[2], nullptr, 10) : 1;
  Coverage seen;
  int failures = 0;
  for (std::uint64_t seed = first; seed < first + seeds; ++seed) {
    const std::string text = problem_of(seed, seen);
    if (text.empty()) continue;
    fmt::print(stderr, "seed {}: {}\n", seed, text);
    ++failures;
  }
  fmt::print("{} plans with {} states; {} before full disks, {} before an outage; {} failures\n",
             seeds, seen.states, seen.before_full_disks, seen.before_outages, failures);
  // The run shows nothing unless both kinds of danger occur.
  return failures == 0 && seen.before_full_disks > 0 && seen.before_outages > 0 ? 0 : 1;
}
