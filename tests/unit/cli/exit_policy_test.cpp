// SPDX-License-Identifier: BSD-2-Clause
#include "cli/exit_policy.hpp"
#include <array>
#include <doctest/doctest.h>
#include <vector>

using namespace ballast;
using cli::FailOn;
using report::Level;

namespace {

/// The statuses with --fail-on never, danger and unchecked.
std::vector<int> statuses_of(const cli::Standing& standing, cli::ExitPolicy policy = {}) {
  std::vector<int> statuses;
  for (const FailOn level : {FailOn::Never, FailOn::Danger, FailOn::Unchecked}) {
    policy.fail_on = level;
    statuses.push_back(cli::exit_status(standing, policy));
  }
  return statuses;
}

}  // namespace

TEST_CASE("each value of --fail-on is a threshold") {
  for (const Level level : {Level::Unchanged, Level::Safe, Level::NoDanger, Level::ExistingProblem})
    CHECK(statuses_of({level}) == std::vector{0, 0, 0});
  CHECK(statuses_of({Level::Unchecked}) == std::vector{0, 0, 3});
  CHECK(statuses_of({Level::Caution}) == std::vector{0, 0, 3});
  CHECK(statuses_of({Level::Unsafe}) == std::vector{0, 3, 3});
  CHECK(statuses_of({Level::Blocked}) == std::vector{0, 3, 3});
  CHECK(cli::exit_status({Level::Unsafe}, {}) == 3);
}

TEST_CASE("an error outweighs a failure, which outweighs work") {
  const cli::ExitPolicy detailed{.reports_work = true};
  CHECK(statuses_of({.has_work = true}) == std::vector{0, 0, 0});
  CHECK(statuses_of({.level = Level::Caution, .has_work = true}, detailed) == std::vector{2, 2, 3});
  CHECK(statuses_of({.level = Level::Blocked, .is_error = true}) == std::vector{1, 1, 1});

  CHECK(cli::worst_status({}) == 0);
  CHECK(cli::worst_status(std::array{2, 3, 0}) == 3);
  CHECK(cli::worst_status(std::array{3, 1, 2}) == 1);
}

TEST_CASE("an unhealthy cluster is a danger, and missing evidence is no work") {
  const cli::ExitPolicy detailed{.reports_work = true};
  CHECK(statuses_of(cli::standing_of(report::Health::Healthy), detailed) == std::vector{0, 0, 0});
  CHECK(statuses_of(cli::standing_of(report::Health::Unchecked), detailed) == std::vector{0, 0, 3});
  CHECK(statuses_of(cli::standing_of(report::Health::Caution), detailed) == std::vector{2, 2, 3});
  CHECK(statuses_of(cli::standing_of(report::Health::Unhealthy), detailed) == std::vector{2, 3, 3});
}

TEST_CASE("an edit that the operator applies without a step is work") {
  plan::Plan edit;
  edit.system = plan::System::Tidb;
  edit.result = plan::Outcome::NoChange;
  CHECK_FALSE(cli::standing_of(edit).has_work);
  edit.result = plan::Outcome::Changes;
  CHECK(cli::standing_of(edit).has_work);
}

TEST_CASE("the stricter policy has the demands of both") {
  const cli::ExitPolicy both =
      cli::stricter_policy({FailOn::Unchecked, false}, {FailOn::Danger, true});
  CHECK(both.fail_on == FailOn::Unchecked);
  CHECK(both.reports_work);
}
