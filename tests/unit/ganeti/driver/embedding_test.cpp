// SPDX-License-Identifier: BSD-2-Clause
#include <doctest/doctest.h>

#include <string>

#include "ballast/ganeti.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "support/test_files.hpp"

namespace ballast::ganeti {
namespace {

using ballast::cli::FailOn;
using ballast::cli::fails;

Result<std::vector<plan::Plan>> plans_for(const std::string& name) {
  return load_text_file(ballast::test::test_file("unit/ganeti/driver/" + name))
      .and_then(plan_balancing);
}

TEST_CASE("the library repairs a broken rule although the group is balanced") {
  const auto plans = plans_for("shared_node.data");
  REQUIRE(plans);
  REQUIRE(plans->size() == 1);
  const plan::Plan& plan = plans->front();
  CHECK(plan.steps.size() == 2);
  CHECK(contains(plan.notes, "RULE_MENDED", &CodedText::code));
  // Afterwards, the rule keeps each node from taking over the instances of the other.
  CHECK(fails(plan, FailOn::Unchecked));
  CHECK_FALSE(fails(plan, FailOn::Danger));
}

TEST_CASE("a missing file and a null handle are errors") {
  const auto missing = plans_for("missing.data");
  REQUIRE_FALSE(missing);
  CHECK(to_string(missing.error()).find("missing.data") != std::string::npos);
  CHECK_FALSE(plan_balancing(nullptr));
}

}  // namespace
}  // namespace ballast::ganeti
